package ranking

import (
	"math"
	"reflect"
	"slices"
	"testing"

	"pgregory.net/rapid"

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

// limited returns a change that adds a limit of 1 on a metric, with its value in each seed.
func limited(id metric.ID, isDefault bool, values ...float64) change {
	return func(s *result.Strategy) {
		t := result.Threshold{Limit: 1, Values: values, Verdict: result.Pass}
		t.Condition = result.Condition{Quantity: result.QuantityOf(id), Op: result.Less, Low: 1, IsDefault: isDefault}
		for _, v := range values {
			t.Value += result.Number(v / float64(len(values)))
		}
		if t.Value >= 1 {
			t.Verdict, s.SLO.Verdict = result.Fail, result.Fail
			s.SLO.Distance *= float64(t.Value)
		}
		s.SLO.Thresholds = append(s.SLO.Thresholds, t)
	}
}

// uses returns a change that states an objective, whose value in each seed is the given multiple of its limit.
func uses(factors ...float64) change { return limited(metric.MaxLatency, false, factors...) }

func cpu(share float64) change { return func(s *result.Strategy) { s.Nodes[0].Utilization = share } }

func caveat(kind result.CaveatKind) change {
	return func(s *result.Strategy) { s.Caveats = s.Caveats.With(result.Caveat{Kind: kind, Text: "a clause"}) }
}

func doesLess(s *result.Strategy) { s.Workloads[0].Work = 1 }

func hasLessLoad(s *result.Strategy) {
	s.OtherQuestion = []result.TradeOff{{Kind: result.OtherLoad, Value: 0.5}}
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

func TestMuchLowerLatencyBreaksATie(t *testing.T) {
	p99 := func(us float64) change { return func(s *result.Strategy) { s.Latency.P99 = result.One(us) } }
	checkOrder(t, healthy("baseline", uses(100)),
		healthy("b", p99(400)), healthy("c", p99(300)), healthy("a", p99(3000)))
}

func TestNodesOnTheSameMachinesAreNotFree(t *testing.T) {
	nodes := func(n int) change { return func(s *result.Strategy) { s.Cost.SharingNodes = n - s.Cost.Machines } }
	checkOrder(t, healthy("baseline", uses(100), nodes(6)),
		healthy("with a condition", nodes(6), caveat(result.Conditional)), healthy("more nodes", nodes(9)))
}

func TestOrder(t *testing.T) {
	fine := uses(0.5)
	checkOrder(
		t,
		healthy("baseline", hot, uses(100)),
		healthy("wide margin", uses(0.1), caveat(result.SideEffect)),
		healthy("a name that comes first", uses(0.52)),
		healthy("the same but for noise", fine),
		healthy("busy", fine, cpu(0.88)),
		healthy("conditional", uses(0.1), caveat(result.Conditional)),
		healthy(
			"larger nodes",
			fine,
			func(s *result.Strategy) { s.Hardware = result.Hardware{"node.maxmemory": 16e9} },
		),
		healthy("more machines", fine, costs(6, 0)),
		healthy("risks data", fine, caveat(result.DataRisk)),
		healthy("no headroom", fine, hot),
		healthy("misses only a default", fine, limited(metric.LostWrites, true, 20)),
		healthy("nearly enough", uses(1.9), costs(6, 0)),
		healthy("helps on a condition", uses(3), caveat(result.Conditional)),
		healthy("helps", uses(50)),
		healthy("does less", fine, doesLess),
		healthy("last resort", fine, caveat(result.LastResort)),
		healthy("another question", fine, hasLessLoad),
		healthy("refuted", fine, caveat(result.FailedRetest)),
		healthy("hardly helps", uses(95)),
		healthy("worse", uses(300)),
	)
}

// drawStrategy returns a strategy in which every term of the order varies, with values on both sides of its steps.
func drawStrategy(t *rapid.T, name string) result.Strategy {
	s := healthy(
		name,
		uses(rapid.Float64Range(0, 5).Draw(t, "objective")),
		cpu(rapid.Float64Range(0, 1).Draw(t, "cpu")),
		costs(rapid.IntRange(3, 4).Draw(t, "machines"), 0),
	)
	others := []change{
		hot, doesLess, hasLessLoad, limited(metric.LostWrites, true, 3), limited(metric.ErrorsRate, true, math.NaN()),
		caveat(result.Conditional), caveat(result.DataRisk), caveat(result.LastResort), caveat(result.FailedRetest),
	}
	for _, change := range rapid.SliceOfN(rapid.SampledFrom(others), 0, 2).Draw(t, "changes") {
		change(&s)
	}
	return s
}

func TestOrderIsTotalAndIgnoresTheFile(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var all []result.Strategy
		for _, name := range []string{"baseline", "a", "b", "c", "d", "e", "f", "g"} {
			all = append(all, drawStrategy(t, name))
		}
		r := &result.Result{Strategies: slices.Clone(all)}
		other := &result.Result{Strategies: rapid.Permutation(all).Draw(t, "file")}
		other.Baseline = slices.IndexFunc(
			other.Strategies,
			func(s result.Strategy) bool { return s.Name == "baseline" },
		)
		Order(r)
		Order(other)
		if !slices.Equal(r.Order, other.Order) || !reflect.DeepEqual(r.Decision, other.Decision) {
			t.Fatalf("got %q and %v, but in another file %q and %v", r.Order, r.Decision, other.Order, other.Decision)
		}
		// In a total order, each strategy precedes all later ones, and not only its neighbor.
		b, sorted := &Baseline{r.Indicator, &r.Strategies[0]}, r.Ordered()[1:]
		for i, x := range sorted {
			for _, y := range sorted[i+1:] {
				if b.Compare(x, y) >= 0 || b.Compare(y, x) <= 0 {
					t.Fatalf("%s is listed before %s, but does not precede it", x.Name, y.Name)
				}
			}
		}
	})
}

func TestDecision(t *testing.T) {
	for want, second := range map[result.Term][]change{
		result.ByWork:    {uses(0.34), doesLess},
		result.ByVerdict: {uses(2)},
		result.ByDuration: {uses(0.1), func(s *result.Strategy) {
			s.SLO.Verdict = result.Inconclusive
			s.SLO.Doubts = result.Doubts{{Root: result.TimeRoot, Effect: result.Voids}}
		}},
		result.ByCertainty: {uses(0.9), func(s *result.Strategy) { s.SLO.Verdict = result.Inconclusive }},
		result.ByHeadroom:  {uses(0.34), hot},
		result.ByDataRisk:  {uses(0.34), func(s *result.Strategy) { s.Cost.Buffered = 1000 }},
		result.ByCost:      {uses(0.1), costs(4, 0)},
		result.ByCondition: {uses(0.1), caveat(result.Conditional)},
		result.ByMargin:    {uses(0.7)},
		result.ByName:      {uses(0.36)}, // It is a step further, but not clearly worse.
	} {
		r := &result.Result{Strategies: []result.Strategy{
			healthy("baseline", uses(100)), healthy("second", second...), healthy("winner", uses(0.34)),
		}}
		Order(r)
		if r.Decision == nil || *r.Decision != (result.Decision{RunnerUp: "second", Term: want}) {
			t.Errorf("got %+v, want a decision by %s", r.Decision, want)
		}
	}
}

func TestChooseCapacity(t *testing.T) {
	handles := func(name string, load result.Number, machines int) result.StrategyCapacity {
		return result.StrategyCapacity{Name: name, Certainty: result.Confirmed, Factor: [2]result.Number{load},
			Footprint: result.Footprint{Machines: machines}}
	}
	lighter := handles("lighter", 9, 3)
	lighter.OtherQuestion = []result.TradeOff{{Kind: result.OtherLoad, Value: 0.1}}
	for want, second := range map[result.Term]result.StrategyCapacity{
		result.ByCapacity: handles("second", 1, 3),
		result.ByCost:     handles("second", 2.05, 12),
		result.ByName:     handles("second", 1.95, 6),
	} {
		c := &result.Capacity{Strategies: []result.StrategyCapacity{lighter, second, handles("winner", 2, 6)}}
		ChooseCapacity(c)
		if c.Winner != "winner" || *c.Decision != (result.Decision{RunnerUp: "second", Term: want}) {
			t.Errorf("got %s and %+v, want a decision by %s", c.Winner, c.Decision, want)
		}
	}
}

// Larger machines cost more, as they do in a run.
func TestCapacityCountsLargerMachines(t *testing.T) {
	handles := func(name string, load result.Number, memory float64) result.StrategyCapacity {
		return result.StrategyCapacity{Name: name, Certainty: result.Confirmed, Factor: [2]result.Number{load},
			IsBaseline: name == "baseline",
			Footprint:  result.Footprint{Machines: 3, Hardware: result.Hardware{"node.maxmemory": memory}}}
	}
	c := &result.Capacity{
		Strategies: []result.StrategyCapacity{handles("big", 2, 64), handles("baseline", 1, 1), handles("split", 2, 1)},
	}
	ChooseCapacity(c)
	if c.Winner != "split" || c.Decision.Term != result.ByCost {
		t.Errorf("got %s and %+v, want split by its cost", c.Winner, c.Decision)
	}
}

func TestCapacityRespectsThePurpose(t *testing.T) {
	c := &result.Capacity{Strategies: []result.StrategyCapacity{
		{Name: "baseline", IsBaseline: true, Certainty: result.Confirmed},
		{Name: "split", Certainty: result.Confirmed, Factor: [2]result.Number{2},
			Caveats: result.Caveats{{Kind: result.BreaksPurpose, Text: "a clause"}}},
	}}
	ChooseCapacity(c)
	if c.Winner != "" {
		t.Errorf("got %s, want no winner", c.Winner)
	}
}

// Three machines with more memory cost less than six, until they have more memory in total.
func TestMemoryIsNotFree(t *testing.T) {
	has := func(h result.Hardware) change { return func(s *result.Strategy) { s.Hardware = h } }
	checkOrder(t,
		healthy("baseline", uses(9)),
		healthy("twice the memory", has(result.Hardware{"node.maxmemory": 16e9})),
		healthy("twice the machines", costs(6, 0)),
		healthy("three times the memory", has(result.Hardware{"node.maxmemory": 24e9})),
		healthy("no limit", has(nil)),
	)
}

// A faster CPU has no price, so nothing shows that more machines cost more.
func TestDecisionAgainstUnpricedHardware(t *testing.T) {
	speed := func(x float64) change { return func(s *result.Strategy) { s.Hardware["node.costs.speed"] = x } }
	r := &result.Result{Strategies: []result.Strategy{
		healthy("baseline", uses(9), speed(1), costs(3, 900)),
		healthy("six", speed(1), costs(6, 1800)),
		healthy("fast", speed(2), costs(3, 900)),
	}}
	Order(r)
	if *r.Decision != (result.Decision{RunnerUp: "six", Term: "machines"}) {
		t.Errorf("got %+v, want a decision by the number of machines", r.Decision)
	}
}

// Callers do not wait for a write buffer, so their latency says nothing about its overload.
func TestOverloadedBufferIsNoProgress(t *testing.T) {
	overloaded := func(s *result.Strategy) {
		limited(metric.Overloaded, true, 1)(s)
		t := &s.SLO.Thresholds[len(s.SLO.Thresholds)-1]
		t.Op, t.Low, t.Limit = result.Equal, 0, 0
		s.Overloaded = true
	}
	base := healthy("baseline", uses(500), overloaded)
	base.Throughput, base.Latency.Rising = result.One(60_000), true
	s := healthy("buffer", uses(0.01), overloaded)
	s.Cost.Buffered = 1e6
	if NewBaseline(&base).Improves(&s, &base) {
		t.Error("a buffer that is overloaded too improves on the baseline")
	}
	s.Latency.Rising = true // What remains is another overload, which the run measures.
	if !NewBaseline(&base).Improves(&s, &base) {
		t.Error("a buffer that relieves the callers does not improve on the baseline")
	}
}

// If the baseline meets the SLO, a strategy must improve its indicator to come first.
func TestOrderWithoutAMiss(t *testing.T) {
	checkOrder(t, healthy("baseline", hot), healthy("more machines", costs(6, 0)), healthy("useless", hot))
}

// Ending the errors that the SLO allows is worth neither money nor a risk to data.
func TestOrderWithAllowedErrors(t *testing.T) {
	fails := func(share float64) change {
		return func(s *result.Strategy) {
			s.Errors.Rate = share
			s.Runs = []result.SeedMetrics{{Values: map[result.MetricKey]float64{{ID: metric.ErrorsRate}: share}}}
		}
	}
	checkOrder(t, healthy("baseline", fails(0.16)), healthy("no errors", fails(0)),
		healthy("fewer errors", fails(0.07)), healthy("more machines", fails(0), costs(9, 0)),
		healthy("risky", fails(0), caveat(result.DataRisk)))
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
	checkOrder(t, healthy("today", uses(9), costs(3, 900)), healthy("machines", costs(4, 1050)),
		healthy("transfer", costs(3, 2000)))
}

func TestImproves(t *testing.T) {
	failing := func(s *result.Strategy) { s.Errors.Rate = 0.02 }
	overloaded := func(s *result.Strategy) { s.Overloaded = true }
	serves := func(share float64) change {
		return func(s *result.Strategy) { s.Throughput = result.One(share * s.Offered) }
	}
	halfFails := func(s *result.Strategy) { s.Errors.Rate, s.Throughput = 0.5, result.One(s.Offered/2) }
	fewFail := func(s *result.Strategy) { s.Errors.Rate = 0.0005 }
	offersLess := func(s *result.Strategy) { s.Offered, s.Throughput = s.Offered/4, result.One(s.Offered/4) }
	for _, tt := range []struct {
		base, s result.Strategy
		want    bool
	}{
		{healthy("", uses(1.01)), healthy("meets the SLO", uses(0.99)), true},
		{healthy("", uses(13)), healthy("is refuted", caveat(result.FailedRetest)), false},
		{healthy("", uses(13)), healthy("asks another question", hasLessLoad), false},
		{healthy("", uses(13)), healthy("breaks a purpose", caveat(result.BreaksPurpose)), false},
		{healthy("", uses(13)), healthy("is a last resort", caveat(result.LastResort)), true},
		{healthy("", uses(10)), healthy("gains 21%", uses(7.9)), true},
		{healthy("", uses(10)), healthy("gains 19%", uses(8.1)), false},
		{healthy("", uses(10, 20, 40)), healthy("gains in every seed", uses(7, 14, 28)), true},
		{healthy("", uses(10, 20, 40)), healthy("gains in one seed", uses(12, 22, 15)), false},
		{healthy("", uses(10)), healthy("fails instead of waiting", uses(2), failing), false},
		{healthy("", uses(10)), healthy("gains by falling behind", uses(2), overloaded), false},
		{healthy("", uses(10), halfFails), healthy("falls further behind", uses(2), overloaded, serves(0.4)), false},
		{healthy("", uses(10), halfFails), healthy("lags but serves more", uses(2), overloaded, serves(0.9)), true},
		{healthy("", uses(10), fewFail), healthy("starves a job", uses(2), overloaded, offersLess), false},
		{healthy("", uses(10), overloaded), healthy("is less overloaded", uses(2), overloaded), true},
		{healthy("", hot), healthy("starts to miss", uses(1.01)), false},
		{healthy("", hot), healthy("takes 95% CPU to 84%", cpu(0.84)), true},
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

func TestUnfinishedMigrationIsNoImprovement(t *testing.T) {
	missing := func(distance float64) *result.Strategy {
		s := &result.Strategy{Seeds: 1, SLO: result.SLO{Verdict: result.Fail, Distance: distance}}
		s.Throughput = result.One(1000)
		limit := result.Threshold{Verdict: result.Fail, Limit: 1000, Value: result.Number(1000 * distance)}
		limit.Condition = result.Condition{Quantity: result.Quantity{Metric: metric.P99}, Op: "<", Low: 1000}
		limit.Values = []float64{1000 * distance}
		s.SLO.Thresholds = []result.Threshold{limit}
		return s
	}
	base, finished, unfinished := missing(100), missing(2), missing(2)
	base.Migrations = []result.Migration{{Event: "grow", IsProjected: true}}
	grow := result.Ref{Kind: result.EventRef, Name: "grow"}
	unfinished.SLO.Doubts = result.Doubts{{Kind: result.UnfinishedEvent, Subjects: []result.Ref{grow}}}
	b := NewBaseline(base)
	b.Assess(finished)
	b.Assess(unfinished)
	if !finished.Improves || unfinished.Improves {
		t.Errorf("Improves is %v if the migration ends, and %v if it does not", finished.Improves, unfinished.Improves)
	}
}
