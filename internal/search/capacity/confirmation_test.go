package capacity

import (
	"fmt"
	"strings"
	"testing"

	"hotslot/internal/run/experiment"
	"hotslot/internal/run/lab"
	"hotslot/internal/scenario"
	"hotslot/internal/testutil/tier"
	"hotslot/result"
)

func search(t *testing.T, file string, o Options) (*scenario.Scenario, []result.StrategyCapacity) {
	t.Helper()
	s, err := scenario.Read("testdata/"+file+".toml", scenario.Options{})
	if err != nil {
		t.Fatal(err)
	}
	c, err := Search(t.Context(), s, o)
	if err != nil {
		t.Fatal(err)
	}
	return s, c.Strategies
}

func TestRareSlowCommand(t *testing.T) {
	tier.Slow(t)
	t.Parallel()
	_, found := search(t, "rare-slow-command", Options{Options: lab.Options{Operations: 4e6}})
	if c := found[0]; c.Factor[0] >= 1 || c.Certainty == result.ShortRuns {
		t.Errorf("the SLO holds up to %v (%s), but a plain run misses it at today's load", c.Factor, c.Certainty)
	}
}

// A job that is due only after the run must not be left out of the answer.
func TestBurstThatIsNotDue(t *testing.T) {
	tier.Slow(t)
	t.Parallel()
	if _, found := search(t, "hourly-burst", Options{Options: lab.Options{Operations: 8e6}}); found[0].Factor[1] > 1 {
		t.Errorf("the SLO holds up to %v, but the burst breaks it at today's load", found[0].Factor)
	}
}

func TestStaggeredBursts(t *testing.T) {
	tier.Slow(t)
	t.Parallel()
	_, found := search(t, "staggered-bursts", Options{Load: 1, Vary: Primaries, From: 3, To: 3})
	if together, staggered := found[0].RequiredValue, found[1].RequiredValue; together != 0 || staggered != 3 {
		t.Errorf("got %d primaries together and %d staggered, want none and 3", together, staggered)
	}
}

func TestPeakAfterFailure(t *testing.T) {
	tier.Slow(t)
	t.Parallel()
	_, found := search(t, "spike-after-failure", Options{Kill: result.BusiestPrimary})
	if steady, spike := found[0].Factor[0], found[1].Factor[0]; steady >= 1 || spike > 1.1*steady {
		t.Errorf("got %v for the steady load and %v for the spike, want the same load below 1", steady, spike)
	}
}

// The runs of an answer are an ordinary scenario, whose text alone reproduces it.
func TestSavedRunsRepeatTheAnswer(t *testing.T) {
	tier.Slow(t)
	t.Parallel()
	s, err := with(parseScenario(t, oneNode), "duration=300ms", "load=0.5", "slo=p99 < 400us")
	if err != nil {
		t.Fatal(err)
	}
	found, err := Search(t.Context(), s, Options{})
	if err != nil {
		t.Fatal(err)
	}
	c := found.Strategies[0]
	saved, err := s.Export(append(c.Runs, c.LimitRuns...)...)
	if err != nil || c.Certainty != result.Confirmed {
		t.Fatalf("the answer is %s, and Export returns %v", c.Certainty, err)
	}
	r, err := experiment.Run(t.Context(), parseScenario(t, saved), experiment.Options{})
	if err != nil {
		t.Fatal(err)
	}
	// The run above the maximum has missed the SLO in its first seed, and says so.
	first := parseScenario(t, saved)
	first.Seeds = 1
	probe, err := experiment.Run(t.Context(), first, experiment.Options{})
	if err != nil || !strings.Contains(saved, "add --seed 1 --seeds 1") {
		t.Fatalf("got %v for:\n%s", err, saved)
	}
	at, above := r.Strategy("baseline-at-max"), probe.Strategy("baseline-above-max")
	if above.SLO.Verdict != result.Fail {
		t.Errorf("the run above the maximum is %s", above.SLO.Verdict)
	}
	if at.Throughput.Mean != float64(c.Rate[0]) || above.Offered != float64(c.Rate[1]) {
		t.Errorf("got %v and %v ops/s, want %v:\n%s", at.Throughput.Mean, above.Offered, c.Rate, saved)
	}
	for _, th := range r.Assertions {
		if th.Verdict != result.Pass || th.Strategy != at.Name {
			t.Errorf("%s: %s is %s", th.Strategy, th.Expr, th.Verdict)
		}
	}
	if len(r.Assertions) != len(c.Limits) {
		t.Errorf("got %d thresholds, want the %d limits", len(r.Assertions), len(c.Limits))
	}
}

// An answer is only as certain as its plain runs allow.
func TestBudgetLimitsCertainty(t *testing.T) {
	t.Parallel()
	s, err := with(parseScenario(t, oneNode), "duration=400ms", "seeds=1")
	if err != nil {
		t.Fatal(err)
	}
	// A run at the limit has about 52,000 operations, and a short one half as many.
	for operations, want := range map[float64]result.Certainty{
		6e4: result.ShortRuns,
		3e5: result.Bounded,
		2e6: result.Confirmed,
	} {
		o := lab.Options{Operations: operations, Simulate: formula{}.simulate}
		c, err := Search(t.Context(), s, Options{Options: o})
		if err != nil {
			t.Fatal(err)
		}
		if got := c.Strategies[0].Certainty; got != want || c.IsConfirmed() != (want == result.Confirmed) {
			t.Errorf("with %g operations, the answer is %s, want %s", operations, got, want)
		}
	}
}

// The maximum load holds in longer runs with other seeds.
func TestLuckySeed(t *testing.T) {
	tier.Slow(t)
	t.Parallel()
	s, found := search(t, "rare-script", Options{})
	low := float64(found[0].Factor[0])
	longer, err := with(s, fmt.Sprint("load=", low), "seed=100", "seeds=5", "duration=60s")
	if err != nil {
		t.Fatal(err)
	}
	r, err := experiment.Run(t.Context(), longer, experiment.Options{})
	if err != nil {
		t.Fatal(err)
	}
	if got := r.Strategies[0]; !got.SLO.IsMet() {
		t.Errorf("at the lower end of %v, P99 is %+v", found[0].Factor, got.Latency.P99)
	}
}

// A node with TLS serves 77,000 GETs per second. Opening its 1,000 connections would take more than a second.
func TestColdStartIsNotCapacity(t *testing.T) {
	tier.Slow(t)
	t.Parallel()
	s := parseScenario(t, `
duration = "300ms"
warmup = "100ms"
slo = ["p99 < 5ms"]
cluster.primaries = 1
node.tls = true
client = { library = "go-redis", processes = 100 }
workload.app = { kind = "keys", keys = "k:%d", count = 10_000, rate = "30k/s", mix = { get = 1 } }`)
	c, err := searcherOf(s).MaxThroughput(t.Context(), Query{})
	if err != nil || c.Rate[0] < 50e3 || c.Certainty != result.Confirmed {
		t.Errorf("got %v ops/s (%s) and %v, want over 50,000", c.Rate, c.Certainty, err)
	}
}

// The flushes send as many commands as there are increments, but only after the first 3 s.
func TestUnsettledAnswer(t *testing.T) {
	tier.Slow(t)
	t.Parallel()
	s := parseScenario(t, `
duration = "1s"
slo = ["node.utilization.max < 50%"]
cluster.primaries = 1
client.processes = 1000
node.costs = { profile = "round-100k", commands = { incr = "100us", incrby = "100us" } }
workload.app = { kind = "keys", keys = "k:%d", count = 1e5, rate = "3k/s", mix = { incr = 1 }, flush_interval = "3s" }`)
	for set, want := range map[string]result.Certainty{
		"seeds=1":   result.Confirmed,
		"warmup=1s": result.StartDependent,
	} {
		s, err := with(s, set)
		if err != nil {
			t.Fatal(err)
		}
		c, err := searcherOf(s).MaxThroughput(t.Context(), Query{})
		if err != nil || c.Certainty != want || c.Rate[0] > 5000 || c.Rate[0] < 4000 {
			t.Errorf("%s: got %v ops/s (%s) and %v, want about 4,500 (%s)", set, c.Rate, c.Certainty, err, want)
		}
	}
}
