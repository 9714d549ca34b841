package capacity

import (
	"fmt"
	"math"
	"math/rand/v2"
	"testing"

	"hotslot/internal/metric"
	"hotslot/internal/run/lab"
	"hotslot/internal/scenario"
	"hotslot/internal/testutil/tier"
	"hotslot/result"
)

// newSearcher returns a Searcher for a scenario's text.
func newSearcher(text string, set ...string) *Searcher {
	s, err := scenario.Parse("f.toml", []byte(text), scenario.Options{Set: set})
	if err != nil {
		panic(err)
	}
	return searcherOf(s)
}

func searcherOf(s *scenario.Scenario) *Searcher {
	return NewSearcher(lab.New(lab.Options{Operations: lab.DefaultOperations}), s)
}

// With a steady load, an estimate of the maximum throughput is within 5% of what plain runs show.
func TestEstimateAgreesWithPlainRuns(t *testing.T) {
	tier.Slow(t)
	for i := range 4 {
		t.Run(fmt.Sprint(i), func(t *testing.T) {
			t.Parallel()
			r := rand.New(rand.NewPCG(uint64(i), 1))
			s := newSearcher(randomScenario(r))
			found := map[Fidelity]*result.StrategyCapacity{}
			for _, f := range []Fidelity{Estimated, Confirmed} {
				c, err := s.MaxThroughput(t.Context(), Query{Fidelity: f})
				if err != nil {
					t.Fatal(err)
				}
				found[f] = c
			}
			plain, estimate := float64(found[Confirmed].Factor[1]), float64(found[Estimated].Factor[1])
			if found[Confirmed].Certainty != result.Confirmed || !(math.Abs(estimate/plain-1) <= 0.05) {
				t.Errorf("the maximum load is %v (%s), estimated as %v; want both within 5%%",
					plain, found[Confirmed].Certainty, estimate)
			}
		})
	}
}

func TestHiddenMissOnlyRefutesLaterChecks(t *testing.T) {
	s := newSearcher(`
slo = ["p90{workload: w} < 50ms"]
origin = { query_time = "20ms", concurrency = 4, ttl = "1h" }
workload.w = { kind = "keys", keys = "k:%d", count = 1000, rate = "500/s", mix = { get = 1 } }
workload.job = { kind = "burst", keys = "k:%d", count = 1000, size = 1000, every = "24h", command = "setex" }
[strategy]
late.workload.job.ttl = "100s"
early.workload.job.ttl = "3s"
`)
	for _, q := range []Query{
		{Strategy: "late", Fidelity: Confirmed},
		{Strategy: "late", Fidelity: Normal, Load: 1.1},    // Only a longer run shows its miss.
		{Strategy: "early", Fidelity: Normal, Load: 0.8},   // A longer run would dilute its miss.
		{Strategy: "late", Fidelity: Confirmed, Load: 0.8}, // Only a period of the longer run misses.
	} {
		checks, err := s.Check(t.Context(), q)
		if err != nil {
			t.Fatal(err)
		}
		if checks.Passed() {
			t.Errorf("%+v passes, want a miss", q)
		}
	}
}

// randomScenario returns a cluster that is limited by a hot key, CPU, bandwidth or latency.
func randomScenario(r *rand.Rand) string {
	pick := func(choices ...string) string { return choices[r.IntN(len(choices))] }
	return fmt.Sprintf(`
duration = "500ms"
warmup   = "100ms"
cluster  = { primaries = %d, replicas = %s, zones = 3, node_timeout = "1s" }
node     = { costs = { profile = %s } }
network  = { latency = { within = "60us", between = "400us" }, node_bandwidth = %q }
client   = { zones = [0, 1, 2], read_from = %q, %s }
slo = %q
[workload.w]
kind       = "keys"
keys       = "k%d:%%d"
count      = %s
popularity = %q
rate       = "100k/s"
mix        = { get = 0.8, set = 0.2 }
`, 3+r.IntN(3), pick("1", "1", "1", "1", "0"), pick(`"round-100k"`, `"network", speed = 0.5`),
		pick("10Gbit/s", "10Gbit/s", "80Mbit/s"),
		pick("primary", "primary", "any"),
		pick(`timeout = "0s"`, `timeout = "200ms"`, `timeout = "500ms", retries = 3`, `library = "lettuce"`,
			`library = "go-redis"`),
		pick("p99 < 2ms", "p99 < 10ms", "mean < 1ms", "node.utilization.max < 80%"),
		r.IntN(1000), pick("3000", "80_000", "400_000"), pick("uniform", "zipf(0.8)", "zipf(1.1)", "hot-key(0.3)"))
}

// Opening the connection pools takes longer than the warm-up of a short run, but is not part
// of the steady state that the run stands for.
func TestShortRunExcludesConnectionSetup(t *testing.T) {
	t.Parallel()
	c, err := newSearcher(`
cluster  = { primaries = 12 }
client   = { library = "go-redis", processes = 500 }
network  = { latency = "500us" }
slo = "p99 < 2ms"
workload.w = { kind = "keys", keys = "k:%d", count = 10_000, rate = "500k/s", mix = { get = 1.0 } }
`).Check(t.Context(), Query{Fidelity: Estimated})
	if err != nil {
		t.Fatal(err)
	}
	if !c.Passed() {
		t.Errorf("violates %s with a P99 of %.0f µs, want a single round trip",
			c[0].Miss().Expr, c[0].P99)
	}
}

// The consumers of a split queue serve all of its shards. The
// totals must not depend on how the runs start.
func TestSplitQueueInShortRuns(t *testing.T) {
	tier.Slow(t)
	t.Parallel()
	s := newSearcher(`
duration = "3s"
cluster  = { primaries = 8, replicas = 1, zones = 3 }
client   = { zones = [0, 1, 2] }
workload.w    = { kind = "keys", keys = "k:%d", count = 10_000, rate = "15k/s", mix = { get = 1.0 } }
workload.jobs = { preset = "sidekiq", rate = "500/s", shards = 16, consumers = 160, processing_time = "160ms" }
`)
	c, err := s.MaxThroughput(t.Context(), Query{Load: 2})
	if err != nil || c.Factor[0] > 2 {
		t.Errorf("got a maximum load of %v, %v; the consumers can take 2 times the jobs", c.Factor, err)
	}
	var transfer []float64
	for _, f := range []Fidelity{Estimated, Normal} {
		check, err := s.Check(t.Context(), Query{Fidelity: f})
		if err != nil {
			t.Fatal(err)
		}
		transfer = append(transfer, check[0].Strategy.Cost.ZoneBytes)
	}
	if ratio := transfer[0] / transfer[1]; ratio < 0.9 || ratio > 1.1 {
		t.Errorf("the cross-zone traffic is %.0f B/s in short runs, but %.0f B/s in a full one",
			transfer[0], transfer[1])
	}
}

// A confirmation whose mean meets a limit, but whose confidence interval does not, gets more seeds if they fit in
// the budget. If they do not, that is no error.
func TestInconclusiveConfirmation(t *testing.T) {
	tier.Slow(t)
	const file = `
duration = "1s"
seeds = 1
node.costs = { profile = "round-100k", speed = 0.05 }
cluster.primaries = 1
workload.w = { kind = "keys", keys = "k:%d", count = 100, rate = "3500/s" }`
	confirm := func(limit result.Number, budget float64) (*result.Check, *Searcher) {
		s := newSearcher(file, fmt.Sprintf("slo=p99 < %.0fus", limit))
		s.Lab.Budget = budget
		checks, err := s.Check(t.Context(), Query{})
		if err != nil || checks.Find(result.MarginRun) == nil {
			t.Fatalf("with a limit of %.0f µs: got %d runs and the error %v", limit, len(checks), err)
		}
		return checks.Find(result.MarginRun), s
	}
	ample, s := confirm(1e5, lab.DefaultOperations)
	p99 := ample.SLO.Find(result.Quantity{Metric: metric.P99})
	limit := (p99.Value + 9*p99.CI95[1]) / 10
	if c, _ := confirm(limit, lab.DefaultOperations); c.Run.Seeds != 10 {
		t.Errorf("the confirmation has %d seeds, want 10", c.Run.Seeds)
	}
	if c, _ := confirm(
		limit,
		1.1*(lab.DefaultOperations-s.Lab.Budget),
	); c.Run.Seeds != 3 ||
		c.SLO.Verdict != result.Inconclusive {
		t.Errorf("with a small budget, it is %s in %d seeds, want inconclusive in 3", c.SLO.Verdict, c.Run.Seeds)
	}
}
