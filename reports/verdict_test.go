package reports

import (
	"math"
	"strings"
	"testing"

	"hotslot/result"
)

// The first screen says that an event never happened, with a workload and without one.
func TestMissedEvents(t *testing.T) {
	for _, idle := range []bool{false, true} {
		r := &result.Result{Strategies: []result.Strategy{{Name: "a", Idle: idle, Seeds: 1, Findings: []result.Finding{
			{Rule: missedEvent, Text: "event kill never happened"}}}, {Name: "b", Idle: idle, Seeds: 1}}}
		var b strings.Builder
		if err := Text(&b, r, Style{}); err != nil {
			t.Fatal(err)
		}
		if want := "Event kill never happened (in a)."; strings.Count(b.String(), want) != 1 {
			t.Errorf("idle %t: %q is not told once:\n%s", idle, want, &b)
		}
	}
}

// A workload with a rate of zero has no workers.
func TestLoad(t *testing.T) {
	for want, s := range map[string]result.Strategy{
		"none":                {},
		"closed-loop workers": {Throughput: result.One(10)},
		"10 ops/s offered":    {Throughput: result.One(10), Offered: 10},
	} {
		if got := load(&s); !strings.HasPrefix(got, want) {
			t.Errorf("%q, want %q", got, want)
		}
	}
}

func TestCause(t *testing.T) {
	two := []result.Node{{Role: "primary"}, {Role: "primary"}}
	for _, tt := range []struct {
		of   result.Bottleneck
		want string
	}{
		{result.Bottleneck{Kind: result.ByNode, Node: "primary 0", Use: 1, Others: 2},
			"Primary 0 is at 100% CPU, along with 2 other primaries."},
		{result.Bottleneck{Kind: result.ByBurst, Node: "primary 0", Use: 1, FromS: 1, ToS: 2, Workload: "nightly"},
			"Primary 0 is at 100% CPU from 1 s to 2 s, during a burst from workload nightly."},
		{result.Bottleneck{Kind: result.ByFork, Node: "primary 0", LongestUs: 482_000, Others: 1},
			"Forking for a snapshot blocks each primary for up to 482 ms, which delays all other commands."},
		{result.Bottleneck{Kind: result.ByFault, Text: "primary 0 is down", Others: 1},
			"Primary 0 is down. This also affects 1 other node."},
	} {
		if got := cause(&result.Strategy{Diagnosis: result.Diagnosis{Bottleneck: tt.of}, Nodes: two}); got != tt.want {
			t.Errorf("%q, want %q", got, tt.want)
		}
	}
}

// A primary that a fork blocked for a while did not fail over.
func TestNoFailover(t *testing.T) {
	blocked, failed := &result.Control{Longest: result.One(480e3)}, &result.Control{PFAIL: result.One(2e6)}
	r := &result.Result{Strategies: []result.Strategy{{Name: "blocked", Control: blocked}, {Name: "failed", Control: failed}}}
	if rows := failovers(r).table.Rows; len(rows) != 1 || rows[0][0] != "failed" {
		t.Errorf("failovers are %q", rows)
	}
}

// What is not known stays empty: latencies if no operation succeeds, and ratios to a baseline with another load. The
// name of the file stands in for a title.
func TestEmptyCells(t *testing.T) {
	against := &result.Comparison{Throughput: result.Mean{Mean: 7.97, Low: 7.97, High: 7.97, N: 1}}
	r := &result.Result{Scenario: result.Scenario{File: "a.toml"}, Strategies: []result.Strategy{
		{Name: "dead", Seeds: 1, Latency: result.Latency{P50: 77}, Errors: result.Errors{Rate: 1}},
		{Name: "other", Seeds: 1, Throughput: result.One(10), Comparison: against}}}
	for i := range r.Strategies {
		r.Strategies[i].Diagnosis.Reference = r.Strategies[i].Name
	}
	var b strings.Builder
	if err := Text(&b, r, Style{}); err != nil {
		t.Fatal(err)
	}
	if got := b.String(); !strings.HasPrefix(got, "a.toml ") || strings.Count(got, "a.toml") != 1 ||
		strings.Contains(got, "77") || strings.Contains(got, "7.97") {
		t.Errorf("wrote:\n%s", got)
	}
}

// What helps against a burst is told by what it is judged by.
func TestProgress(t *testing.T) {
	ref := &result.Strategy{Diagnosis: result.Diagnosis{Problems: []result.Problem{result.NearLimit}}}
	s := &result.Strategy{Diagnosis: result.Diagnosis{Outcome: result.Helps}}
	s.Latency.P99, s.Throughput, ref.Throughput = result.One(85_200), result.One(10), result.One(10)
	if got := progress(s, ref); got != "P99 85.2 ms" {
		t.Errorf("%q", got)
	}
}

// A strategy under which the same burst has another slot as its cause has not moved on.
func TestSameBurst(t *testing.T) {
	ref, s := &result.Strategy{}, &result.Strategy{}
	ref.Diagnosis.Bottleneck = result.Bottleneck{Kind: result.ByBurst, Workload: "nightly", Slot: -1}
	s.Diagnosis.Bottleneck = result.Bottleneck{Kind: result.BySlot, Workload: "nightly", Slot: 7}
	if got, want := limitedBy(s, ref), "the burst from nightly still saturates a node"; got != want {
		t.Errorf("%q, want %q", got, want)
	}
}

// A strategy that only got better is not called worse.
func TestWorseThanBefore(t *testing.T) {
	c := &result.Changes{Verdict: result.Fail, Strategies: []result.StrategyChanges{
		{Name: "quicker", Metrics: []result.MetricChange{{Metric: "p99", Unit: "us", Verdict: result.IsBetter, Allowed: true}}},
		{Name: "slower", Metrics: []result.MetricChange{{Metric: "p99", Unit: "us", Verdict: result.IsWorse}}},
		{Name: "wider", NewFindings: []result.Finding{{Text: "a slot holds all keys"}}},
	}}
	var b strings.Builder
	if err := Changes(&b, c, Style{}); err != nil || !strings.Contains(b.String(), "Regression in slower and wider.") {
		t.Errorf("%v, %s", err, b.String())
	}
}

func TestAnOutageThatIsNotOver(t *testing.T) {
	s := &result.Strategy{Control: &result.Control{Longest: result.One(8e6), Uncovered: 5461}}
	if got := unavailable(s); got != "slots are unavailable for ≥ 8.00 s" {
		t.Error(got)
	}
}

func TestAnnotationsHaveNoControlCharacters(t *testing.T) {
	if got := githubText("a\x1b[2J\nb"); got != "a [2J%0Ab" {
		t.Errorf("%q", got)
	}
}

func TestWorstSeed(t *testing.T) {
	of := func(name string, worst float64) result.Strategy {
		return result.Strategy{Name: name, Control: &result.Control{Longest: result.One(5.8e6)},
			Runs: []result.SeedFigure{{Seed: 1, Outage: 5e6}, {Seed: 11, Outage: worst}}}
	}
	got := caveats(&result.Result{Strategies: []result.Strategy{of("near", 6e6), of("far", 17.2e6)}})
	if len(got) != 1 || got[0].text != "far: an outage of 17.2 s with seed 11." {
		t.Errorf("got %q", got)
	}
}

func TestOtherDuration(t *testing.T) {
	got := changesSections(&result.Changes{Duration: [2]float64{30, 15}})[0].lines
	if len(got) != 2 || got[1].label != "DURATION" {
		t.Errorf("got %q", got)
	}
}

// Users of a data grid know members and threads.
func TestWordsOfAGrid(t *testing.T) {
	s := &result.Strategy{Members: 3, Diagnosis: result.Diagnosis{Bottleneck: result.Bottleneck{Kind: result.ByKey,
		Node: "primary 11", Use: 1, Others: 1, CommandShare: 0.5, Key: "db:primary 1", Slot: -1}}}
	want := "Thread 3 of member 2 is at 100% CPU, along with 1 other thread: 50% of its commands are for one key, db:primary 1."
	if got := cause(s); got != want {
		t.Errorf("%q, want %q", got, want)
	}
	if got := spoken(s, "replica 4.0"); got != "backup 0 of thread 1 of member 1" {
		t.Errorf("got %q", got)
	}
}

// A strategy that helps says with what, if all that is told of it is bad.
func TestHelpsWithLostWrites(t *testing.T) {
	ref := &result.Strategy{Cost: result.Cost{LostWrites: 10},
		Diagnosis: result.Diagnosis{Problems: []result.Problem{result.LostWrites}}}
	s := &result.Strategy{Diagnosis: result.Diagnosis{Outcome: result.Helps}}
	ref.Throughput.Mean = 1
	if got := progress(s, ref); got != "no lost writes" {
		t.Errorf("got %q", got)
	}
}

// What never happened was measured all the same.
func TestNeverInJUnit(t *testing.T) {
	if got := observed(&result.Result{}, result.Threshold{Value: result.Number(math.NaN()), Never: true}); got != "never" {
		t.Errorf("got %q", got)
	}
}

// A strategy is worse for its latency, not for a limit that its reference misses too.
func TestWorseBesideALimit(t *testing.T) {
	var ref result.Strategy
	ref.Diagnosis = result.Diagnosis{Problems: []result.Problem{result.MissesLimits}, Missed: []string{"memory.max < 1MB"}}
	s := ref
	s.Diagnosis.Outcome, s.Latency.P99 = result.Worse, result.One(950)
	if got, want := reason(&s, &ref), "P99 950 µs, and still violates memory.max < 1MB"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
