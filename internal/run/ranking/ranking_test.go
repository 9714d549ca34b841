package ranking

import (
	"math"
	"slices"
	"testing"

	"hotslot/internal/metric"
	"hotslot/internal/rule"
	"hotslot/internal/run/diagnosis"
	"hotslot/result"
)

// healthy returns a strategy that serves all of 100k ops/s, after applying the changes to it.
func healthy(name string, changes ...func(*result.Strategy)) result.Strategy {
	s := result.Strategy{Name: name, Seeds: 1, Offered: 100_000, Throughput: result.One(100_000),
		Hardware: result.Hardware{"node.maxmemory": 8e9},
		Nodes:    []result.Node{{Utilization: 0.3}}, Cost: result.Cost{Machines: 3},
		Workloads: []result.Workload{{Name: "w", Offered: 100_000, Throughput: 100_000, Work: 100_000}}}
	s.SLO = result.SLO{Verdict: result.Pass, Distance: 1}
	for _, change := range changes {
		change(&s)
	}
	return s
}

type change = func(*result.Strategy)

func misses(distance float64) change {
	return func(s *result.Strategy) { s.SLO = result.SLO{Verdict: result.Fail, Distance: distance} }
}

func hot(s *result.Strategy) {
	s.Nodes[0].Utilization = 0.95
	s.Diagnostics = []result.Diagnostic{{Rule: "hot-key", Area: result.MainThread, Severity: result.Warning}}
}

func costs(machines int, price float64) change {
	return func(s *result.Strategy) { s.Cost.Machines, s.Cost.PricePerMonth = machines, price }
}

// checkOrder checks that the strategies, which start with the baseline, are put back in order after being reversed.
func checkOrder(t *testing.T, all ...result.Strategy) {
	t.Helper()
	var want []string
	for _, s := range all {
		want = append(want, s.Name)
	}
	slices.Reverse(all)
	r := &result.Result{Strategies: all, Baseline: len(all) - 1}
	Order(r)
	if !slices.Equal(r.Order, want) {
		t.Errorf("got  %q\nwant %q", r.Order, want)
	}
}

func TestOrder(t *testing.T) {
	caveats := func(all ...string) change { return func(s *result.Strategy) { s.Caveats = all } }
	conditional := caveats("only if keys may expire")
	doesLess := func(s *result.Strategy) { s.Workloads[0].Work = 1 }
	cpu := func(share float64) change { return func(s *result.Strategy) { s.Nodes[0].Utilization = share } }
	checkOrder(t,
		healthy("baseline", hot, misses(100)),
		healthy("free"),
		healthy("stale reads", func(s *result.Strategy) { s.Cost.StaleRate = 0.1 }),
		healthy("asks for less", conditional, doesLess, func(s *result.Strategy) { s.AsksForLess = []string{"w"} }),
		healthy("conditional and stale", conditional, func(s *result.Strategy) { s.Cost.StaleRate = 0.1 }),
		healthy("two caveats", caveats("only if keys may expire", "only if one key gets that load")),
		healthy("no relief", cpu(0.88)),
		healthy("larger nodes", func(s *result.Strategy) { s.Hardware = result.Hardware{"node.maxmemory": 16e9} }),
		healthy("more machines", costs(6, 0)),
		healthy("no headroom", hot),
		healthy("does less", doesLess),
		healthy("nearly enough", misses(2), costs(6, 0)),
		healthy("helps on a condition", misses(3), conditional),
		healthy("helps", misses(50)),
		healthy("refuted", func(s *result.Strategy) { s.Refuted = true }),
		healthy("hardly helps", misses(95)),
		healthy("worse", misses(300)),
	)
}

// If the baseline meets the SLO, a strategy must improve its indicator to come first.
func TestOrderWithoutAMiss(t *testing.T) {
	checkOrder(t, healthy("baseline", hot), healthy("more machines", costs(6, 0)), healthy("useless", hot))
}

// A closed loop is judged by its throughput, of which more is better.
func TestOrderByThroughput(t *testing.T) {
	serves := func(rate float64) change {
		return func(s *result.Strategy) {
			s.Offered, s.Throughput = 0, result.One(rate)
			s.Runs = []result.SeedMetrics{{Values: map[result.MetricKey]float64{{ID: metric.Throughput}: rate}}}
		}
	}
	checkOrder(t, healthy("baseline", serves(100_000)), healthy("faster", serves(200_000)),
		healthy("slower", serves(50_000)))
}

// Cross-zone transfer can cost more than extra machines.
func TestPriceOutweighsMachines(t *testing.T) {
	checkOrder(t, healthy("today", misses(9), costs(3, 900)), healthy("machines", costs(4, 1050)),
		healthy("transfer", costs(3, 2000)))
}

// A strategy must leave at most 1/1.2 of the baseline's miss, which is the part of its distance beyond 1.
func TestImproves(t *testing.T) {
	cpu := func(share float64) change { return func(s *result.Strategy) { s.Nodes[0].Utilization = share } }
	refuted := func(s *result.Strategy) { s.Refuted = true }
	for _, tt := range []struct {
		base, s result.Strategy
		want    bool
	}{
		{healthy("", misses(1.01)), healthy("meets the SLO"), true},
		{healthy("", misses(13)), healthy("is refuted", refuted), false},
		{healthy("", misses(13)), healthy("leaves 9.9 of 12", misses(10.9)), true},
		{healthy("", misses(13)), healthy("leaves 10.1 of 12", misses(11.1)), false},
		{healthy("", misses(1.1)), healthy("halves a small miss", misses(1.05)), true},
		{healthy("", hot), healthy("starts to miss", misses(1.01)), false},
		{healthy("", hot), healthy("takes 95% CPU to 85%", cpu(0.85)), true},
		{healthy("", hot), healthy("takes 95% CPU to 87%", cpu(0.87)), false},
	} {
		NewBaseline(&tt.base).Assess(&tt.s)
		if tt.s.Improves != tt.want {
			t.Errorf("a strategy that %s: got %t, want %t", tt.s.Name, tt.s.Improves, tt.want)
		}
	}
}

func TestExcess(t *testing.T) {
	const never = 1e6
	for _, tt := range []struct {
		name         string
		op           result.Op
		limit, value result.Number
		unit         string
		want         float64
	}{
		{"above an upper limit", result.Less, 2, 6, "", 3},
		{"below a lower limit", result.Greater, 8, 2, "", 4},
		{"beyond the limit in only some seeds", result.Less, 2, 1, "", 1},
		{"a count that must be 0", result.Equal, 0, 4, "", 5},
		{"a share that must be 0", result.Equal, 0, 0.5, "%", 501},
		{"nothing of what is required", result.Greater, 8, 0, "", never},
		{"no value", result.Less, 2, result.Number(math.NaN()), "", never},
	} {
		s := healthy("s")
		missed := result.Threshold{Limit: tt.limit, Value: tt.value, Unit: tt.unit, Verdict: result.Fail}
		missed.Condition = result.Condition{Quantity: result.Quantity{Metric: metric.P99}, Op: tt.op, Low: tt.limit}
		if got := Excess(&s, &missed); got != tt.want {
			t.Errorf("%s: got %v, want %v", tt.name, got, tt.want)
		}
	}
}

// An alternative may miss the SLO by twice as much as the best strategy, whatever it costs.
func TestComesClose(t *testing.T) {
	base, best := healthy("baseline", hot, misses(100)), healthy("best", hot, misses(3))
	b := NewBaseline(&base)
	b.Assess(&best)
	for distance, want := range map[float64]bool{5.9: true, 6.1: false} {
		s := healthy("s", hot, misses(distance), costs(30, 0))
		b.Assess(&s)
		if got := b.ComesClose(&s, &best); got != want {
			t.Errorf("with a distance of %v instead of 3: got %t, want %t", distance, got, want)
		}
	}
}

func TestIndicatorsExist(t *testing.T) {
	indicators := map[result.Rule]metric.ID{rule.Burst: metric.LongestBusy, rule.LongPipeline: metric.LongestBusy}
	for _, r := range diagnosis.All() {
		if r.Indicator != (metric.ID{}) {
			indicators[r.Name] = r.Indicator
		}
	}
	values := map[result.MetricKey]float64{} // A run has only the compared metrics.
	for _, id := range metric.Compared() {
		values[result.MetricKey{ID: id}] = 1
	}
	for cause, want := range indicators {
		s := healthy("s")
		s.Diagnostics = []result.Diagnostic{{Rule: cause, Severity: result.Failing}}
		s.Runs = []result.SeedMetrics{{Values: values}}
		if in := indicatorFor(&s); in.Metric.ID != want || in.Name == "" {
			t.Errorf("%s: got %+v, want a name for %s", cause, in, want)
		}
	}
}

// Between strategies that meet the SLO at the same cost, a clearly better outcome decides, unless it has a trade-off.
func TestNoneRanksBelowOneThatItBeats(t *testing.T) {
	strategy := func(name string, p99 float64, tradeOffs ...result.TradeOff) *result.Strategy {
		s := &result.Strategy{Name: name, Improves: true, TradeOffs: tradeOffs}
		s.SLO.Verdict, s.SLO.Distance, s.Latency.P99.Mean = result.Pass, 1, p99
		return s
	}
	b := &Baseline{
		strategy:  strategy("baseline", 1e6),
		Indicator: result.Indicator{Metric: result.MetricKey{ID: metric.P99}},
	}
	all := []*result.Strategy{
		strategy("slow", 50_000), strategy("similar", 45_000), strategy("fast", 5000),
		strategy("fastest", 1000, result.TradeOff{Kind: result.StaleReads}),
	}
	Sort(b, all, func(s *result.Strategy) *result.Strategy { return s })
	var got []string
	for _, s := range all {
		got = append(got, s.Name)
	}
	if want := []string{"fast", "slow", "similar", "fastest"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
