package experiment

import (
	"math"
	"strings"
	"testing"

	"hotslot/internal/diagnosis"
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

func TestCompareReportsNewFindings(t *testing.T) {
	before := run(t, parse(t, sessions), Options{})
	if c := Compare(before, run(t, parse(t, sessions), Options{}), 0); c.Verdict != result.Pass ||
		c.Strategies[0].Metrics[2].Verdict != result.IsSame {
		t.Errorf("equal inputs differ: %+v", c)
	}
	wide := run(t, parse(t, strings.Replace(sessions, "session:%d", "{session}:%d", 1)), Options{})
	c := Compare(before, wide, 0.05)
	got := c.Strategies[0]
	if n := got.NewFindings; c.Verdict != result.Fail || len(n) != 1 || n[0].Subjects[0].Name != "slot 14721" {
		t.Errorf("all keys in one slot: %s, new %+v", c.Verdict, n)
	}
	before.Auto = new(result.AutoSeeds) // widens the intervals
	if c := Compare(before, wide, 0.05); !(c.Strategies[0].Metrics[2].After.High > got.Metrics[2].After.High) {
		t.Errorf("automatic seeds did not widen the interval: %+v", c.Strategies[0].Metrics[2])
	}
	if c := Compare(wide, before, 0.05); c.Verdict != result.Pass || len(c.Strategies[0].ResolvedFindings) != 1 {
		t.Errorf("and back: %s, %+v", c.Verdict, c.Strategies[0].ResolvedFindings)
	}
}

func TestCompareSeedBySeed(t *testing.T) {
	of := func(first uint64, values ...float64) (runs []result.SeedMetrics) {
		for i, v := range values {
			runs = append(runs, result.SeedMetrics{
				Seed:       first + uint64(i),
				P99:        v,
				Throughput: 1000 / v,
				CPU:        v / 1000,
			})
		}
		return runs
	}
	p99, throughput, cpu := comparedMetrics[2], comparedMetrics[0], comparedMetrics[4]
	for _, test := range []struct {
		name    string
		of      comparedMetric
		was, is []result.SeedMetrics
		want    result.Difference
		allowed bool
	}{
		{"each seed is 2% slower", p99, of(1, 10, 20, 30), of(1, 10.2, 20.4, 30.6), result.IsWorse, true},
		{"each seed is a tenth slower", p99, of(1, 10, 11, 12), of(1, 11, 12.1, 13.2), result.IsWorse, false},
		{"seeds disagree", p99, of(1, 10, 20, 30), of(1, 12, 18, 31), result.IsUnclear, true},
		{"other seeds", p99, of(1, 10, 20, 30), of(7, 10.2, 20.4, 30.6), result.IsUnclear, true},
		{"one seed", p99, of(1, 10), of(1, 9), result.IsBetter, true},
		{"less is served", throughput, of(1, 10), of(1, 20), result.IsWorse, false},
		{"an idle CPU works twice as much", cpu, of(1, 10), of(1, 20), result.IsWorse, true},
		{"from nothing", p99, of(1, 0), of(1, 1), result.IsWorse, false},
	} {
		got := test.of.compare(studentMean, test.was, test.is, 0.05)
		if got.Verdict != test.want || got.WithinTolerance != test.allowed {
			t.Errorf("%s: got %+v", test.name, got)
		}
		if math.IsNaN(float64(got.Change)) != (test.was[0].P99 == 0) {
			t.Errorf("%s: a change of %v", test.name, got.Change)
		}
	}
}

// A lower offered load is not a regression, and a node that is less busy than before is
// not a new finding.
func TestCompareOtherLoads(t *testing.T) {
	of := func(offered, served, cpu float64, findings ...result.Diagnostic) *result.Result {
		return &result.Result{
			Strategies: []result.Strategy{{Name: "now", Offered: offered, Throughput: result.Mean{Mean: served},
				Runs:  []result.SeedMetrics{{Seed: 1, Throughput: served}, {Seed: 2, Throughput: served}},
				Nodes: []result.Node{{ID: "primary 0", Role: "primary", Utilization: cpu}}, Diagnostics: findings}},
		}
	}
	busy := result.Diagnostic{
		Rule:     diagnosis.CPUImbalance,
		Severity: result.Suspicious,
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
		c := Compare(test.was, test.is, 0.05)
		if got := c.Strategies[0].Metrics[0].Verdict; got != test.throughput || c.Verdict != test.verdict {
			t.Errorf("%s: throughput is %s, and all %s; new: %v",
				test.name, got, c.Verdict, c.Strategies[0].NewFindings)
		}
	}
}

// If the results of both seeds are much worse, that is a regression, no matter how wide
// the confidence interval is.
func TestFewSeedsThatAgree(t *testing.T) {
	runs := func(a, b float64) *result.Strategy {
		return &result.Strategy{Runs: []result.SeedMetrics{{Seed: 1, P99: a}, {Seed: 2, P99: b}}}
	}
	if c := compareStrategy(studentMean, runs(200, 200), runs(900, 1400), 0.05); !c.Fails() {
		t.Errorf("got %+v", c.Metrics)
	}
}

// A failover is better than a shard that stays down, but worse than no fault.
func TestCompareOutages(t *testing.T) {
	of := func(outage float64, findings ...result.Diagnostic) *result.Strategy {
		return &result.Strategy{Runs: []result.SeedMetrics{{Seed: 1}}, Diagnostics: findings,
			Control: &result.Control{Longest: result.One(outage)}}
	}
	down := of(28e6, result.Diagnostic{
		Rule:     diagnosis.NoReplica,
		Area:     result.Topology,
		Severity: result.Failing,
		Weight:   0.3,
	})
	replaced := of(5e6, result.Diagnostic{
		Rule:     diagnosis.NodeDown,
		Area:     result.Topology,
		Severity: result.Failing,
		Weight:   0.05,
	},
		result.Diagnostic{Rule: diagnosis.Failover})
	if c := compareStrategy(studentMean, down, replaced, 0.05); c.Fails() {
		t.Errorf("after a shard that stays down: %+v", c)
	}
	if c := compareStrategy(studentMean, of(0), replaced, 0.05); !c.Fails() {
		t.Errorf("after no fault: %+v", c)
	}
}
