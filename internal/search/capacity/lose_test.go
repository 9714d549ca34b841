package capacity

import (
	"cmp"
	"math"
	"slices"
	"testing"
	"time"

	"hotslot/internal/patch"
	"hotslot/internal/testutil/tier"
	"hotslot/result"
)

// threeZones keeps each of three primaries 30% busy. The application never retries.
const threeZones = `
duration = "200ms"
warmup   = "20ms"
cluster  = { primaries = 3, replicas = 1, zones = 3, node_timeout = "5s", require_full_coverage = false }
node     = { costs = { profile = "round-100k" } }
client   = { refresh_interval = "200ms", timeout = "300ms" }
workload.w = { kind = "keys", keys = "k:%d", count = 10_000, rate = "90k/s", mix = { get = 0.8, set = 0.2 } }
`

func lose(t *testing.T, s *Searcher, q Query, nodes string) *result.Check {
	t.Helper()
	c, err := s.Lose(t.Context(), q, nodes)
	if err != nil {
		t.Fatal(err)
	}
	return c
}

// Requests to a silent host time out, which must not count against the cluster once it has recovered.
func TestLoseCountsRequests(t *testing.T) {
	tier.Slow(t)
	t.Parallel()
	c := lose(t, newSearcher(threeZones, "node.costs.speed=0.1"), Query{Load: 0.1}, "zone 0")
	f := c.Failure
	near := func(got, want, tolerance float64) bool { return math.Abs(got/want-1) <= tolerance }
	if !c.SLO.IsMet() || !f.Recovered || f.Outage < 5 || f.Recovery < f.Outage || !near(f.CPU, 0.3, 0.1) {
		t.Errorf("got %+v and the miss %+v, want a recovery after the node timeout at 30%% CPU", f, c.Miss())
	}
	if want := 3000 * f.Recovery; !near(f.FailedRequests, want, 0.15) {
		t.Errorf("FailedRequests = %.0f, want about %.0f", f.FailedRequests, want)
	}
}

func TestLose(t *testing.T) {
	const (
		cluster = `
cluster = { primaries = 3, replicas = 1, zones = 3, node_timeout = "1s", require_full_coverage = false }
`
		closedLoop = cluster + `slo = "p99 < 5ms"
workload.w = { kind = "keys", keys = "k:%d", count = 100, workers = 4, think_time = "5ms", mix = { get = 1.0 } }`
		lossy = threeZones + `workload.bad = { kind = "batch", keys = "b:%d", count = 100, size = 8, rate = "900/s" }`
		// A consumer that is blocked on a silent host never notices, unless it has a timeout of its own.
		blocked = cluster + `client.timeout = "2s"
workload.w = { kind = "keys", keys = "k:%d", count = 1000, rate = "600/s", mix = { get = 1 } }
workload.jobs = { kind = "queue", keys = ["jobs"], rate = "39/s", consumers = 28, processing_time = "500ms" }`
		buffered = cluster + `workload.w = { kind = "counter", key = "c", rate = "500/s", flush_interval = "200ms" }`
		primary  = result.BusiestPrimary
	)
	long := []string{"slow failover", "slow failover that is allowed", "too little capacity",
		"errors that the SLO allows", "no majority", "workers time out", "closed loop without a replica",
		"requests hang forever", "flushes keep failing"}
	for _, test := range []struct {
		name, file, nodes string
		load              float64
		set               []string
		misses            string // the metric, or "" if it passes
	}{
		{"no replica", threeZones, primary, 0.02, []string{"cluster.replicas=0"}, "recovery_time"},
		{"no majority", threeZones, "zone 0", 0.02, []string{"cluster.primaries=4"}, "recovery_time"},
		{"slow failover", threeZones, primary, 0.02, []string{"cluster.node_timeout=65s"}, "recovery_time"},
		{"slow failover that is allowed", threeZones, primary, 0.02,
			[]string{"cluster.node_timeout=65s", "slo=recovery_time < 2m"}, ""},
		{"requests hang forever", threeZones, "zone 0", 0.02, []string{"client.timeout=0s"}, "unanswered"},
		{"strict limit", threeZones, primary, 0.02, []string{"slo=recovery_time < 3s"}, "recovery_time"},
		{"too little capacity", threeZones, primary, 0.03,
			[]string{"client.read_from=any", `workload.w.keys="{a}%d"`, "node.costs.speed=0.02"}, "recovery_time"},
		{"closed loop", closedLoop, primary, 1, nil, ""},
		{"closed loop without a replica", closedLoop, primary, 1, []string{"cluster.replicas=0"}, "recovery_time"},
		{"workers hang", closedLoop, "zone 0", 1, []string{"client.timeout=0s"}, "recovery_time"},
		{"workers time out", closedLoop, "zone 0", 1, []string{"client.timeout=100ms"}, ""},
		{"errors that the SLO allows", lossy, primary, 0.1,
			[]string{"client.split=none", "slo=['errors.rate < 5%', 'workloads.failing <= 1']"}, ""},
		{"flushes recover", buffered, primary, 1, nil, ""},
		{"flushes keep failing", buffered, primary, 1, []string{"client.refresh_on_error=false"}, "recovery_time"},
		{"lost flushes", buffered, primary, 1, []string{"slo=lost_writes < 100"}, "lost_writes"},
		{"lost flushes alone", buffered, primary, 1, []string{"slo=buffer.lost < 100"}, "buffer.lost"},
		{"consumers hang", blocked, "zone 1", 1, []string{"cluster.require_full_coverage=true"}, "overloaded"},
	} {
		t.Run(test.name, func(t *testing.T) {
			if slices.Contains(long, test.name) {
				tier.Slow(t)
			}
			t.Parallel()
			c := lose(t, newSearcher(test.file, test.set...), Query{Load: test.load}, test.nodes)
			if got := cmp.Or(c.Miss(), new(result.Threshold)); got.Quantity.Metric.String() != test.misses {
				t.Errorf("misses %q after %+v, want %q", got.Expr, c.Failure, test.misses)
			}
		})
	}
	for _, nodes := range []string{"zone 7", "client 0", "clients"} {
		if _, err := newSearcher(threeZones).LoseAtLightLoad(t.Context(), Query{}, nodes); err == nil {
			t.Errorf("no error for %q, which selects no nodes", nodes)
		}
	}
}

// Consumers with little time to spare are still behind long after the failover, but only if their queue
// was in the zone. A light load must show which zone that is.
func TestWorstFailureCountsQueues(t *testing.T) {
	tier.Slow(t)
	t.Parallel()
	s := newSearcher(`
cluster  = { primaries = 3, replicas = 1, zones = 3, node_timeout = "2s", require_full_coverage = false }
client   = { refresh_interval = "200ms", timeout = "1s", retries = 20, retry_on = ["TIMEOUT", "CONNECTION"] }
slo = ["queue.wait.p99 < 500ms", "recovery_time < 20s"]
workload.w    = { kind = "keys", keys = "k:%d", count = 1000, rate = "5k/s", mix = { get = 1 } }
workload.jobs = { preset = "sidekiq", rate = "380/s", consumers = 40, processing_time = "100ms" }
`)
	light, err := s.LoseAtLightLoad(t.Context(), Query{}, "zone 0", "zone 1", "zone 2")
	if err != nil || !light.Passed() {
		t.Fatalf("got %+v, %v; want a recovery at a light load", light, err)
	}
	for i, l := range light {
		c := lose(t, s, Query{}, l.Failure.Nodes)
		if hasQueue := i == 0; c.SLO.IsMet() == hasQueue || (c.Failure.FinalBacklog > 380) != hasQueue {
			t.Errorf("failure %d is %+v, and misses %+v", i, c.Failure, c.Miss())
		}
	}
}

// At this load, the commands of Jedis use up their time while they wait for a connection to a silent node. It still
// reloads the slot map, as real Jedis does; see docs/design/clients.md.
func TestLoseWithExhaustedPools(t *testing.T) {
	tier.Slow(t)
	t.Parallel()
	s := newSearcher(`
cluster    = { primaries = 11, replicas = 1, zones = 3 }
client     = { library = "jedis", processes = 1 }
workload.w = { kind = "keys", keys = "k:%d", count = 10_000, rate = "18k/s", mix = { get = 1 } }
`)
	for _, set := range []patch.Patch{nil, patch.Set("client.refresh_interval", time.Second)} {
		if c := lose(t, s, Query{Patch: set}, "zone 0"); !c.SLO.IsMet() {
			t.Errorf("with %q: got %+v, which misses %+v", set, c.Failure, c.Miss())
		}
	}
}

// The defaults on consumers and on bandwidth, and an SLO on the wait of jobs, do not double the work.
func TestFailureTakesOneRun(t *testing.T) {
	failing, err := newSearcher(`
cluster       = { primaries = 3, replicas = 1, zones = 3 }
node.type     = "cache.r7g.large"
slo  = "queue.wait.p99 < 500ms"
workload.w    = { kind = "keys", keys = "k:%d", count = 1000, rate = "100k/s", mix = { get = 1 } }
workload.jobs = { preset = "sidekiq", rate = "10/s", consumers = 4, processing_time = "100ms" }
`).failure(Query{}, "zone 0")
	if err != nil {
		t.Fatal(err)
	}
	if got := new(failing.JudgedAfter(35 * time.Second)).Operations(); got < 3.5e6 || got > 4.5e6 {
		t.Errorf("40 s at 100k ops/s take %g operations", got)
	}
}

// A failure does not merge with an event of the same name, from which it would inherit a restart.
func TestFailureKeepsEventsOfScenario(t *testing.T) {
	s := newSearcher(threeZones + `
event.failure         = { at = "50ms", do = "kill", node = "primary 0", for = "10ms" }
event.another-failure = { at = "90ms", do = "kill", node = "primary 1", for = "10ms" }`)
	failure, err := s.failure(Query{}, "zone 2")
	if err != nil {
		t.Fatal(err)
	}
	saved, err := s.scenario.Export(new(failure.AtLightLoad()).PlainRun())
	if err != nil {
		t.Fatal(err)
	}
	lasting := map[time.Duration]int{}
	for _, e := range parseScenario(t, saved).Strategies[0].Settings.Events {
		lasting[e.For]++
	}
	if lasting[10*time.Millisecond] != 2 || lasting[0] != 1 {
		t.Errorf("the events by duration are %v, want the scenario's two and a permanent one", lasting)
	}
}

func TestTargetNamesWhatFailuresLeaveOut(t *testing.T) {
	target, err := newSearcher(threeZones).Target(Query{Kill: "zone 0"})
	if err != nil || !slices.Equal(target.LeftOutOfFailures, []string{"lost_writes == 0"}) {
		t.Errorf("got %q, %v; want only the limit on lost writes", target.LeftOutOfFailures, err)
	}
}

// In proportion to the load, the job would have one operation, which may go to a healthy node.
func TestLightLoadKeepsJobs(t *testing.T) {
	tier.Slow(t)
	s := newSearcher(
		threeZones + `workload.job = { kind = "burst", keys = "j:%d", count = 99, size = 40, every = "1h" }`,
	)
	checks, err := s.LoseAtLightLoad(t.Context(), Query{AtWorstTime: true}, "zone 0")
	if err != nil {
		t.Fatal(err)
	}
	if rate := checks[0].Strategy.Workloads[1].Errors.Rate; rate < 0.2 || rate > 0.5 {
		t.Errorf("%.2f of the job's operations fail, want about a third", rate)
	}
}

// With more keys at the same rate, a round would take longer than its interval.
func TestLightLoadKeepsPaceOfJobs(t *testing.T) {
	tier.Slow(t)
	s := newSearcher(threeZones +
		`workload.job = { kind = "burst", keys = "j:%d", count = 99, size = 40, every = "1s", rate_limit = "41/s" }`)
	if _, err := s.LoseAtLightLoad(t.Context(), Query{}, "zone 0"); err != nil {
		t.Fatal(err)
	}
}
