package gate

import (
	"math"
	"slices"
	"strings"
	"testing"

	"hotslot/internal/rule"
	"hotslot/internal/run/experiment"
	"hotslot/internal/scenario"
	"hotslot/internal/testutil/tier"
	"hotslot/result"
)

const sessions = `
seeds    = 3
duration = "300ms"
[workload.sessions]
kind  = "keys"
keys  = "session:%d"
count = 20_000
rate  = "9k/s"
mix   = { get = 0.8, set = 0.2 }
`

// standard has the default tolerance.
var standard = Options{Tolerance: 0.05}

func parse(t testing.TB, text string) *scenario.Scenario {
	t.Helper()
	s, err := scenario.Parse("test.toml", []byte(text), scenario.Options{})
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func run(t testing.TB, s *scenario.Scenario) *result.Result {
	t.Helper()
	r, err := experiment.Run(t.Context(), s, experiment.Options{})
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// compareSaved judges two results without their scenarios.
func compareSaved(before, after *result.Result, o Options) *result.Changes {
	r := ownRuns([2]*scenario.Scenario{}, [2]*result.Result{before, after})
	return r.decide(o, false)
}

// changeIn returns the change of a metric in the first strategy, or a change without a verdict.
func changeIn(c *result.Changes, metric string) result.MetricChange {
	all := c.Strategies[0].Metrics
	if i := slices.IndexFunc(all, func(m result.MetricChange) bool { return m.Metric.String() == metric }); i >= 0 {
		return all[i]
	}
	return result.MetricChange{WithinTolerance: true}
}

// resultWith returns a result in which a metric has the given values for consecutive seeds.
func resultWith(name string, firstSeed uint64, values ...float64) *result.Result {
	var key result.MetricKey
	_ = key.UnmarshalText([]byte(name)) // accepts any text
	r := &result.Result{Strategies: make([]result.Strategy, 1)}
	for i, v := range values {
		run := result.SeedMetrics{Seed: firstSeed + uint64(i), Values: map[result.MetricKey]float64{key: v}}
		r.Seeds = append(r.Seeds, run.Seed)
		r.Strategies[0].Runs = append(r.Strategies[0].Runs, run)
	}
	return r
}

// A key does not become hot because other traffic leaves its node.
func TestCompareIgnoresKeyOnQuieterNode(t *testing.T) {
	tier.Slow(t)
	const file = "cluster.replicas = 1\nworkload.likes = { kind = 'counter', key = 'likes', rate = '600/s' }\n"
	text := strings.Replace(file+sessions, "300ms", "2s", 1)
	before := run(t, parse(t, text))
	after := run(t, parse(t, "client.read_from = 'replica'\n"+text))
	isHot := func(r *result.Result) bool {
		return r.Strategies[0].Diagnostic(result.Suspicious, rule.HotKey) != nil
	}
	if isHot(before) || !isHot(after) {
		t.Fatal("the key must stand out only with replica reads")
	}
	for _, f := range compareSaved(before, after, standard).Strategies[0].NewFindings {
		if f.Rule == rule.HotKey {
			t.Errorf("new finding: %s", f.Message)
		}
	}
}

func TestCompareReportsNewFindings(t *testing.T) {
	before := run(t, parse(t, sessions))
	if c := compareSaved(before, run(t, parse(t, sessions)), Options{}); c.Verdict != result.Pass ||
		changeIn(c, "p99").Verdict != result.IsSame {
		t.Errorf("equal inputs differ: %+v", c)
	}
	wide := run(t, parse(t, strings.Replace(sessions, "session:%d", "{session}:%d", 1)))
	c := compareSaved(before, wide, standard)
	got, p99 := c.Strategies[0], changeIn(c, "p99")
	if n := got.NewFindings; c.Verdict != result.Fail || len(n) != 1 || n[0].Subjects[0].Name != "slot 14721" {
		t.Errorf("all keys in one slot: %s, new %+v", c.Verdict, n)
	}
	before.Auto = new(result.AutoSeeds) // widens the intervals
	if c := compareSaved(before, wide, standard); !(changeIn(c, "p99").After.High > p99.After.High) {
		t.Errorf("automatic seeds did not widen the interval: %+v", changeIn(c, "p99"))
	}
	if c := compareSaved(wide, before, standard); c.Verdict != result.Pass ||
		len(c.Strategies[0].ResolvedFindings) != 1 {
		t.Errorf("and back: %s, %+v", c.Verdict, c.Strategies[0].ResolvedFindings)
	}
}

func TestCompareSeedBySeed(t *testing.T) {
	type values = []float64
	for _, test := range []struct {
		name, metric string
		was, is      values
		firstSeed    uint64 // of the second result; that of the first is 1
		want         result.Difference
		allowed      bool
	}{
		{"each seed is 2% slower", "p99", values{10, 20, 30}, values{10.2, 20.4, 30.6}, 1, result.IsWorse, true},
		{"each seed is 10% slower", "p50", values{10, 11, 12}, values{11, 12.1, 13.2}, 1, result.IsWorse, false},
		{"few seeds that agree", "p99", values{200, 200}, values{900, 1400}, 1, result.IsWorse, false},
		{"seeds disagree", "p99", values{10, 20, 30}, values{12, 18, 31}, 1, result.IsUnclear, true},
		{"other seeds", "p99", values{10, 20, 30}, values{10.2, 20.4, 30.6}, 7, result.IsUnclear, true},
		{"other seeds, far apart", "p50", values{10, 11, 12}, values{30, 31, 32}, 7, result.IsWorse, false},
		{"one other seed", "p99", values{10}, values{20}, 7, result.IsUnclear, true},
		{"one seed", "p50", values{10}, values{9}, 1, result.IsBetter, true},
		{"60 µs more", "p99", values{240, 240}, values{300, 301}, 1, result.IsWorse, true},
		{"110 µs more", "p99", values{240, 240}, values{350, 351}, 1, result.IsWorse, false},
		{"less is served", "throughput", values{100}, values{50}, 1, result.IsWorse, false},
		{"twice the use of an idle CPU", "node.utilization.max", values{0.01}, values{0.02}, 1, result.IsWorse, true},
		{"from nothing", "errors.rate", values{0, 0}, values{0.001, 0.03}, 1, result.IsWorse, false},
		{"a few more keys", "stored_keys", values{1}, values{16}, 1, result.IsSame, true},
		{"no longer measured", "cost", values{100}, nil, 1, result.IsUnknown, true},
	} {
		was, is := resultWith(test.metric, 1, test.was...), resultWith(test.metric, test.firstSeed, test.is...)
		got := changeIn(compareSaved(was, is, standard), test.metric)
		if got.Verdict != test.want || got.WithinTolerance != test.allowed {
			t.Errorf("%s: got %+v", test.name, got)
		}
		if math.IsInf(float64(got.Change), 0) != (test.was[0] == 0) {
			t.Errorf("%s: a change of %v", test.name, got.Change)
		}
	}
}

func TestCompareOtherCurrency(t *testing.T) {
	was, is := resultWith("cost", 1, 100), resultWith("cost", 1, 15_000)
	was.Currency, is.Currency = "$", "JPY"
	if got := changeIn(compareSaved(was, is, standard), "cost"); got.Verdict != result.IsUnknown {
		t.Errorf("got %+v", got)
	}
}

// A lower offered load is not a regression, and a node that is less busy than before is
// not a new finding.
func TestCompareOtherLoads(t *testing.T) {
	of := func(offered, served, cpu float64, findings ...result.Diagnostic) *result.Result {
		return &result.Result{
			Strategies: []result.Strategy{
				{
					Name:       "now",
					Seeds:      1,
					Offered:    offered,
					Throughput: result.Mean{Mean: served},
					Overloaded: served < offered,
					Runs:       resultWith("throughput", 1, served, served).Strategies[0].Runs,
					Nodes: []result.Node{
						{ID: "primary 0", Role: "primary", Utilization: cpu},
					},
					Diagnostics: findings,
				},
			},
		}
	}
	busy := result.Diagnostic{
		Rule:     rule.CPUImbalance,
		Severity: result.Suspicious,
		Seeds:    1,
		Subjects: []result.Ref{{Kind: result.NodeRef, Name: "primary 0"}},
		Values:   map[string]float64{result.Utilization: 0.92},
	}
	for _, test := range []struct {
		name       string
		was, is    *result.Result
		throughput result.Difference
		verdict    result.Verdict
	}{
		{"less is offered", of(400, 390, 1), of(300, 300, 0.92, busy), result.FollowsOfferedLoad, result.Pass},
		{"less is offered, and not served", of(400, 390, 1), of(300, 250, 1), result.IsWorse, result.Fail},
		{"more is offered", of(300, 300, 0.5), of(400, 400, 0.7), result.FollowsOfferedLoad, result.Pass},
		{"more is offered, and less served", of(300, 300, 0.5), of(400, 200, 0.7), result.IsWorse, result.Fail},
		{"more is carried", of(400, 300, 1), of(500, 500, 0.7), result.IsBetter, result.Pass},
		{"a node is busier than before", of(300, 300, 0.5), of(300, 300, 0.92, busy), result.IsSame, result.Fail},
	} {
		c := compareSaved(test.was, test.is, standard)
		if got := c.Strategies[0].Metrics[0].Verdict; got != test.throughput || c.Verdict != test.verdict {
			t.Errorf("%s: throughput is %s, and all %s; new: %v",
				test.name, got, c.Verdict, c.Strategies[0].NewFindings)
		}
	}
}

// A failover is better than a shard that stays down, but worse than no fault.
func TestCompareOutages(t *testing.T) {
	of := func(outage float64, findings ...result.Diagnostic) *result.Result {
		r := resultWith("outage.longest", 1, outage)
		r.Strategies[0].Diagnostics = findings
		return r
	}
	down := of(28e6, result.Diagnostic{
		Rule:     rule.NoReplica,
		Area:     result.Topology,
		Severity: result.Failing,
		Weight:   0.3,
	})
	replaced := of(5e6, result.Diagnostic{
		Rule:     rule.NodeDown,
		Area:     result.Topology,
		Severity: result.Failing,
		Weight:   0.05,
	},
		result.Diagnostic{Rule: rule.Unanswered})
	if c := compareSaved(down, replaced, standard); c.Verdict != result.Pass {
		t.Errorf("after a shard that stays down: %+v", c)
	}
	if c := compareSaved(of(0), replaced, standard); c.Verdict != result.Fail {
		t.Errorf("after no fault: %+v", c)
	}
}

// With other seeds, a default objective fails a comparison only if each of several seeds misses it.
func TestNewlyMissedObjectives(t *testing.T) {
	for _, test := range []struct {
		isDefault, isPaired bool
		failed, seeds       int
		want                int
	}{
		{false, false, 1, 1, 1}, {false, false, 1, 3, 1},
		{true, false, 1, 1, 0}, {true, false, 2, 3, 0}, {true, false, 3, 3, 1},
		{true, true, 1, 1, 1},
	} {
		var before result.Threshold
		before.Expr, before.IsDefault = "overloaded == 0", test.isDefault
		before.Verdict, before.N = result.Pass, test.seeds
		after := before
		after.Verdict, after.FailedSeeds = result.Fail, test.failed
		var k comparer
		k.Paired = test.isPaired
		outcome := &result.Strategy{}
		got := k.misses(limits{outcome: outcome, thresholds: []result.Threshold{before}},
			limits{outcome: outcome, thresholds: []result.Threshold{after}})
		if len(got) != test.want {
			t.Errorf("%+v: %d objectives fail", test, len(got))
		}
	}
}

// A seed in which an event does not take place must not erase what the others show.
func TestMetricThatSomeSeedsLack(t *testing.T) {
	for _, test := range []struct {
		name       string
		lacking    [2][]int // the indexes of the seeds, before and after
		wantStatus result.Status
	}{
		{"both lack it", [2][]int{{2}, {2}}, result.StatusFailed},
		{"each lacks another", [2][]int{{0}, {3}}, result.StatusFailed},
		{"no pair has it", [2][]int{{0, 1}, {2, 3}}, result.StatusFailed},
		{"too few to tell", [2][]int{{0, 1, 2}, {1, 2, 3}}, result.StatusWarned},
	} {
		both := [2]*result.Result{
			resultWith("p99", 1, 1000, 1010, 1020, 1030), resultWith("p99", 1, 9000, 9010, 9020, 9030),
		}
		for i, r := range both {
			for _, seed := range test.lacking[i] {
				clear(r.Strategies[0].Runs[seed].Values)
			}
		}
		if got := compareSaved(both[0], both[1], standard).Status(); got != test.wantStatus {
			t.Errorf("%s: got the status %d, want %d", test.name, got, test.wantStatus)
		}
	}
}
