package capacity

import (
	"math"
	"testing"

	"hotslot/internal/testutil/tier"
)

// threeZones keeps each of three primaries 30% busy. The application never retries.
const threeZones = `
duration = "200ms"
warmup   = "20ms"
cluster  = { primaries = 3, replicas = 1, zones = 3, node_timeout = "5s", require_full_coverage = false }
node     = { costs = { profile = "round-100k" } }
client   = { refresh_interval = "200ms" }
workload.w = { kind = "keys", keys = "k:%d", count = 10_000, rate = "90k/s", mix = { get = 0.8, set = 0.2 } }
`

// Requests to a silent host never get
// a reply, which must not count against the cluster once it has recovered.
func TestCheckFailureCountsRequests(t *testing.T) {
	tier.Slow(t)
	t.Parallel()
	f, err := newSearcher(threeZones).CheckFailure(t.Context(), Query{Kill: "zone 0"})
	if err != nil {
		t.Fatal(err)
	}
	near := func(got, want, tolerance float64) bool { return math.Abs(got/want-1) <= tolerance }
	if !f.Survives || !f.Recovers || !f.Confirmed || f.Outage < 5 || f.Recovery < f.Outage || !near(f.CPU, 0.3, 0.1) {
		t.Errorf("got survives %v after %v s at %.2f CPU, confirmed %v, want a recovery after the node timeout at 0.3",
			f.Survives, f.Recovery, f.CPU, f.Confirmed)
	}
	if want := 30_000 * f.Recovery; !near(f.FailedRequests, want, 0.15) {
		t.Errorf("FailedRequests = %.0f, want about %.0f", f.FailedRequests, want)
	}
}

func TestCheckFailureWithoutRecovery(t *testing.T) {
	tier.Slow(t)
	t.Parallel()
	for name, q := range map[string]Query{
		"no replica": {
			Kill: BusiestPrimary,
			Set:  []string{"cluster.replicas=0", "cluster.node_timeout=1s"},
			Load: 0.1,
		},
		"no majority": {Kill: "zone 0", Set: []string{"cluster.primaries=4", "cluster.node_timeout=1s"}, Load: 0.1},
		"too little capacity": {
			Kill: BusiestPrimary,
			Set: []string{"client.read_from=any", "cluster.node_timeout=1s", `workload.w.keys="{a}%d"`,
				"node.costs.speed=0.1"},
			Load: 0.14,
		},
	} {
		f, err := newSearcher(threeZones).CheckFailure(t.Context(), q)
		if err != nil {
			t.Fatal(err)
		}
		if f.Survives || f.Recovers || f.Recovery != 0 || f.Limit.SLO.Expr == "" {
			t.Errorf("%s: got survives %v, recovers %v after %v s, limit %q",
				name, f.Survives, f.Recovers, f.Recovery, f.Limit.SLO.Expr)
		}
	}
	for _, kill := range []string{"zone 7", "client 0", "clients"} {
		if _, err := newSearcher(threeZones).CheckFailure(t.Context(), Query{Kill: kill}); err == nil {
			t.Errorf("no error for %q, which selects no nodes", kill)
		}
	}
}

// A closed loop has no implicit limits, and a latency SLO holds even if a third of the
// operations fail at once, or if the workers hang.
func TestCheckFailureWithClosedLoop(t *testing.T) {
	t.Parallel()
	const closedLoop = `
duration = "500ms"
warmup   = "20ms"
cluster  = { primaries = 3, replicas = 1, zones = 3, node_timeout = "1s", require_full_coverage = false }
capacity = { slo = "p99 < 5ms" }
workload.w = { kind = "keys", keys = "k:%d", count = 100, workers = 4, think_time = "5ms", mix = { get = 1.0 } }
`
	for _, test := range []struct {
		name, kill, set string
		survives        bool
	}{
		{"failover", BusiestPrimary, "cluster.replicas=1", true},
		{"no replica", BusiestPrimary, "cluster.replicas=0", false},
		{"workers hang", "zone 0", "client.timeout=0s", false},
		{"workers time out", "zone 0", "client.timeout=100ms", true},
	} {
		c, err := newSearcher(closedLoop).
			Size(t.Context(), Query{Kill: test.kill, Set: []string{test.set}}, Range{Primaries, 3, 3})
		if err != nil {
			t.Errorf("%s: %v", test.name, err)
		} else if f := c.Failure; f.Survives != test.survives || (c.RequiredValue > 0) != test.survives ||
			(f.Recovery > 0) != test.survives {
			t.Errorf("%s: got %d primaries, survives %v after %v s (%s), want survives %v",
				test.name, c.RequiredValue, f.Survives, f.Recovery, f.Limit.SLO.Expr, test.survives)
		}
	}
}

// Errors that the scenario's own SLO allows do not count against the recovery.
func TestCheckFailureHonorsErrorSLO(t *testing.T) {
	t.Parallel()
	lossy := threeZones + `workload.bad = { kind = "batch", keys = "b:%d", count = 100, size = 8, rate = "900/s" }`
	q := Query{
		Kill: BusiestPrimary,
		Load: 0.1,
		Set:  []string{"client.split=none", "cluster.node_timeout=1s"},
	}
	f, err := newSearcher(lossy, "capacity.slo=errors.rate < 5%").CheckFailure(t.Context(), q)
	if err != nil {
		t.Fatal(err)
	}
	if !f.Survives || f.After.Errors.Rate < 0.005 {
		t.Errorf("got survives %v (%s) with an error rate of %v, want true with about 0.01",
			f.Survives, f.Limit.SLO.Expr, f.After.Errors.Rate)
	}
}

// A failure that is too large for its allowance gets an estimate, which has a verdict but no numbers.
func TestCheckFailureOfLargeCluster(t *testing.T) {
	tier.Slow(t)
	t.Parallel()
	q := Query{
		Kill:      BusiestPrimary,
		Load:      30,
		Set:       []string{"cluster.primaries=90", "cluster.node_timeout=2s"},
		Allowance: NewAllowance(1e6),
	}
	f, err := newSearcher(threeZones).CheckFailure(t.Context(), q)
	if err != nil {
		t.Fatal(err)
	}
	if !f.Survives || f.Confirmed || f.FailedRequests != 0 || f.Recovery != 0 || f.Run.Thresholds == nil {
		t.Errorf("got %+v, want an estimate that the cluster survives, and the run that would confirm it", f)
	}
	if n := len(f.After.Nodes); n > maxGossipingNodes {
		t.Errorf("the estimate simulates %d nodes, want at most %d", n, maxGossipingNodes)
	}
}

// Consumers with little time to spare are still behind long after the failover, but only if their queue
// was in the zone. Producers retry, so that the jobs of the outage arrive late instead of being lost.
func TestCheckFailureFindsBacklog(t *testing.T) {
	t.Parallel()
	s := newSearcher(`
cluster  = { primaries = 3, replicas = 1, zones = 3, node_timeout = "2s", require_full_coverage = false }
client   = { refresh_interval = "200ms", timeout = "1s", retries = 20, retry_on = ["TIMEOUT", "CONNECTION"] }
capacity = { slo = "queue.wait.p99 < 500ms" }
workload.w    = { kind = "keys", keys = "k:%d", count = 1000, rate = "500/s", mix = { get = 1 } }
workload.jobs = { preset = "sidekiq", rate = "380/s", consumers = 40, processing_time = "100ms" }
`)
	healthy, err := s.Check(t.Context(), Query{})
	if err != nil || !healthy.Passed {
		t.Fatalf("got %+v, %v; want a healthy cluster", healthy, err)
	}
	zones, err := s.ZonesByRisk(Query{}, healthy.Nodes)
	if err != nil || len(zones) != 3 {
		t.Fatalf("ZonesByRisk = %q, %v; want three zones", zones, err)
	}
	for i, zone := range zones {
		f, err := s.CheckFailure(t.Context(), Query{Kill: zone})
		if err != nil {
			t.Fatal(err)
		}
		if hasQueue := i == 0; f.Survives == hasQueue || (len(f.Backlogs) > 0) != hasQueue {
			t.Fatalf("%s: got survives %v (%s) with backlogs %+v", zone, f.Survives, f.Limit.SLO.Expr, f.Backlogs)
		}
		for _, b := range f.Backlogs {
			// The consumers have 20 jobs per second to spare.
			if want := b.Jobs / 20; b.JobsLeft == 0 || b.Seconds < want/2 || b.Seconds > 2*want {
				t.Errorf("got %+v, want it to clear in about %.0f s", b, want)
			}
		}
	}
}

// A consumer that is blocked on a silent host never notices, unless it has a timeout of its own.
func TestCheckFailureWithStuckConsumers(t *testing.T) {
	t.Parallel()
	s := newSearcher(`
cluster = { primaries = 3, replicas = 1, zones = 3, node_timeout = "1s" }
client  = { timeout = "2s" }
workload.w    = { kind = "keys", keys = "k:%d", count = 1000, rate = "600/s", mix = { get = 1 } }
workload.jobs = { kind = "queue", keys = ["jobs"], rate = "39/s", consumers = 28, processing_time = "500ms" }
`)
	f, err := s.CheckFailure(t.Context(), Query{Kill: "zone 1"})
	if err != nil {
		t.Fatal(err)
	}
	if f.Survives || f.Recovers || !math.IsInf(f.BacklogTime(), 1) {
		t.Errorf("got survives %v with backlogs %+v, want one that keeps growing", f.Survives, f.Backlogs)
	}
}

// At this load, the commands of Jedis use up their time while they wait for a connection to a silent node, so
// it never reloads the slot map. A thinned load from all processes would leave it enough connections.
func TestEstimateFindsExhaustedPools(t *testing.T) {
	tier.Slow(t)
	t.Parallel()
	s := newSearcher(`
cluster    = { primaries = 11, replicas = 1, zones = 3 }
client     = { library = "jedis", processes = 50 }
workload.w = { kind = "keys", keys = "k:%d", count = 10_000, rate = "900k/s", mix = { get = 1 } }
`)
	for _, set := range [][]string{nil, {"client.refresh_interval=1s"}} {
		f, err := s.CheckFailure(t.Context(), Query{Kill: "zone 0", Set: set, Fidelity: Estimated})
		if err != nil {
			t.Fatal(err)
		}
		if want := set != nil; f.Survives != want {
			t.Errorf("with %q: got survives %v (%s), want %v", set, f.Survives, f.Limit.SLO.Expr, want)
		}
	}
}

// The implicit limits on consumers and on bandwidth, and an SLO on the wait of jobs, do not double the work.
func TestFailureTakesOneRun(t *testing.T) {
	const file = `
seeds      = 1
cluster    = { primaries = 3, replicas = 1, zones = 3 }
node       = { type = "cache.r7g.large" }
workload.w = { kind = "keys", keys = "k:%d", count = 1000, rate = "100k/s", mix = { get = 1 } }
`
	const queue = `
capacity.slo  = "queue.wait.p99 < 500ms"
workload.jobs = { preset = "sidekiq", rate = "10/s", consumers = 4, processing_time = "100ms" }
`
	const oneRun = 40 * 100e3 // operations: two node timeouts, an election and a window
	for set, runs := range map[string]float64{
		queue:                                   1,
		"client.read_from='any'":                2,
		"proxy={ pods = 2 }":                    1,
		"proxy={ pods = 2, read_from = 'any' }": 2,
	} {
		s := newSearcher(file + set)
		got := s.FailureShare(Query{Kill: "zone 0", Allowance: NewAllowance(oneRun), Fidelity: Estimated})
		if got < 0.8*runs || got > 1.2*runs {
			t.Errorf("with %s, a failure takes %.2f runs, want %g", set, got, runs)
		}
	}
}
