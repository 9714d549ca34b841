package stretch_test

import (
	"cmp"
	"math"
	"os"
	"strings"
	"testing"

	"hotslot/internal/metric"
	"hotslot/internal/rule"
	"hotslot/internal/run/experiment"
	"hotslot/internal/scenario"
	"hotslot/internal/testutil/tier"
	"hotslot/result"
)

func run(t *testing.T, text string, set ...string) *result.Strategy {
	t.Helper()
	s, err := scenario.Parse("long.toml", []byte(text), scenario.Options{Set: set})
	if err != nil {
		t.Fatal(err)
	}
	r, err := experiment.Run(t.Context(), s, experiment.Options{Settling: experiment.KeepDoubts})
	if err != nil {
		t.Fatal(err)
	}
	return &r.Strategies[0]
}

// A workCase changes a scenario, and has the answer that was worked out on paper.
type workCase struct {
	name, text, set string // set holds overrides, separated by semicolons
	verdict         result.Verdict
	shown           result.WorkPart // empty for the first run
	seconds         float64         // projected, within 10%; 0 if it is not checked
}

func (c workCase) check(t *testing.T, base string) *result.Strategy {
	s := run(t, base+c.text, strings.FieldsFunc(c.set, func(r rune) bool { return r == ';' })...)
	if s.SLO.Verdict != c.verdict {
		t.Errorf(
			"got %s, want %s; misses %+v, doubts %+v",
			s.SLO.Verdict,
			c.verdict,
			s.SLO.With(result.Fail),
			s.SLO.Doubts,
		)
	}
	if got := cmp.Or(s.Stretch, new(result.Stretch)).Part; got != c.shown && c.verdict == result.Fail {
		t.Errorf("the result shows the part %q, want %q", got, c.shown)
	}
	if got := projectedSeconds(s); c.seconds > 0 && math.Abs(got/c.seconds-1) > 0.1 {
		t.Errorf("the projected time is %.0f s, want %.0f s", got, c.seconds)
	}
	return s
}

func projectedSeconds(s *result.Strategy) float64 {
	if w := s.Workload("job"); w != nil && w.Job.IsProjected {
		return w.Job.Duration / 1e6
	}
	if len(s.Migrations) > 0 && s.Migrations[0].IsProjected {
		return s.Migrations[0].Duration.Mean / 1e6
	}
	return 0
}

func checkAll(t *testing.T, base string, cases []workCase) {
	for _, c := range cases {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			c.check(t, base)
		})
	}
}

// scaleOut moves 4,096 slots of about 12 keys. Each takes 11 round trips of 2 ms, or 90 s in all. Slot 11298, which has
// the tag {d}, is among the last third.
const scaleOut = `duration = "4s"
slo = ["p99 < 20ms"]
network.latency = "1ms"
workload.w = { kind = "keys", keys = "k:%d", count = 200_000, rate = "1k/s" }
event.grow = { at = "1s", do = "scale-out", node = "added 0", batch_size = 100 }
`

const drain = "event.grow.do=drain;event.grow.node=primary 2;"

// evictingDrain leaves primary 0 with 133,000 keys, of which about 10,000 do not fit.
const evictingDrain = drain + "event.grow.to=primary 0;workload.w.value_size=1KB;node.maxmemory=135MB;" +
	"node.maxmemory_policy=allkeys-lru;"

func TestPassShowsTheHarmAtTheEnd(t *testing.T) {
	s := workCase{set: evictingDrain, verdict: result.Pass}.check(t, scaleOut)
	if s.Diagnostic(result.Minor, rule.Eviction) == nil {
		t.Errorf("got %+v, want evictions", s.Diagnostics)
	}
}

func TestLaterMissKeepsTheCauseOfAnEarlierOne(t *testing.T) {
	s := workCase{
		text:    `event.stall = { at = "2s", do = "stall", node = "primary 1", block_time = "200ms" }`,
		set:     evictingDrain + "slo=['max < 100ms', 'evicted_keys == 0']",
		verdict: result.Fail, shown: result.FullTargetPart,
	}.check(t, scaleOut)
	if d := s.Diagnostic(result.Info, rule.Unknown); d != nil {
		t.Error(d.Message)
	}
}

func TestMemoryIsComparedAtTheEnd(t *testing.T) {
	s := workCase{set: evictingDrain + "node.maxmemory=300MB", verdict: result.Pass}.check(t, scaleOut)
	if got := s.Runs[0].Values[result.QuantityOf(metric.MemoryUtilizationMax).Key()]; got < 0.45 {
		t.Errorf("the fullest node is at %.2f, want about 145 of 300 MB", got)
	}
}

// A whole run evicts 14,500 keys, in the last part of the moves to each target.
func TestLateEvictionsDoNotPass(t *testing.T) {
	set := drain + "event.grow.batch_size=10;network.latency=300us;workload.w.count=100000;" +
		"workload.w.value_size=900B;node.maxmemory=48MB;node.maxmemory_policy=allkeys-lru;slo=['evicted_keys < 12000']"
	workCase{set: set, verdict: result.Inconclusive}.check(t, scaleOut)
}

// Two primaries at 40% CPU become one at 80%. The pauses keep the migration itself cheap.
func TestCPUAfterDrain(t *testing.T) {
	const drain = `duration = "4s"
cluster.primaries = 2
node.costs = { profile = "round-100k", speed = 0.1 }
workload.w = { kind = "keys", keys = "k:%d", count = 50_000, rate = "8k/s", mix = { get = 1 } }
event.shrink = { at = "2s", do = "drain", node = "primary 1", pause = "100ms" }
`
	s := run(t, drain)
	if cpu := s.BusiestCPU().Utilization; math.Abs(cpu-0.8) > 0.03 || math.Abs(s.CPUAfterMigration-0.8) > 0.03 {
		t.Errorf("the busiest CPU is %.2f, and %.2f afterward, want 0.8", cpu, s.CPUAfterMigration)
	}
	s = run(t, drain+`slo = ["cpu < 75%", "cpu after migration-done for 1s < 75%", "cpu < 85%"]`)
	if len(s.SLO.With(result.Fail)) != 2 || len(s.SLO.With(result.Inconclusive)) > 0 {
		t.Errorf("got %+v, want misses of the two limits of 75%%", s.SLO.Thresholds)
	}
}

func TestResharding(t *testing.T) {
	checkAll(t, scaleOut, []workCase{
		{name: "even", verdict: result.Pass, seconds: 90},
		{name: "still joining", set: "duration=1s", verdict: result.Pass, seconds: 90},
		{name: "pauses", set: "event.grow.pause=100ms", verdict: result.Pass, seconds: 500},
		{name: "too slow", set: "slo=['migration.duration < 60s']", verdict: result.Fail},
		// Nearly all of the migration is at the higher rate, but only the last second of the first run is.
		{name: "load that rises", verdict: result.Fail, shown: result.TypicalPart,
			set: "workload.w.steps=[{at='4s',rate='3k/s'}];slo=['offered_load during grow < 2700/s']"},
		{name: "near its limit", set: "slo=['migration.duration < 100s']", verdict: result.Inconclusive},
		{name: "state at the end", set: "slo=['slots.open == 0', 'node.slots.max < 4100']", verdict: result.Pass},
		{name: "big key", verdict: result.Fail, shown: result.BigKeyPart, text: `workload.big = { kind = "keys",
			keys = "{d}:index", type = "hash", elements = 600_000, rate = "0/s" }`},
		// The source serializes the hash, and then waits for the target. Only the sum exceeds the limit.
		{name: "outage of a big key", set: "slo=['outage.longest < 800ms', 'p99 < 5s']", verdict: result.Fail,
			shown: result.BigKeyPart, text: `workload.big = { kind = "keys", keys = "{d}:index", type = "hash",
			elements = 600_000, rate = "0/s" }`},
		{name: "hot tag", set: "slo=['tryagain.count == 0']", verdict: result.Fail, shown: result.HotSlotPart,
			text: `workload.tag = { kind = "batch", keys = "{d}:%d", count = 2000, size = 5, rate = "200/s" }`},
		// Such a client ends up with MOVED for a quarter of its requests, and gets about 11,000 in all.
		{name: "slot map that is never updated", set: "client.on_moved=ignore;slo=['moved.count < 7000']",
			verdict: result.Fail},
		// A node serves about 630 ops/s, and the target ends up with 667.
		{name: "drain that overloads", verdict: result.Fail, shown: result.LastPart,
			set: drain + "event.grow.to=primary 0;node.costs.speed=0.0035;slo=['p99 < 1s']"},
		{name: "drain that fills a node", verdict: result.Fail, shown: result.FullTargetPart,
			set: drain + "event.grow.to=primary 0;workload.w.value_size=1KB;node.maxmemory=135MB"},
		{name: "drain that evicts", verdict: result.Fail, shown: result.FullTargetPart,
			set: evictingDrain + "slo=['findings{rule: eviction} == 0']"},
		// The larger hash is on another node than the carts.
		{name: "second big key", set: "slo=['max{workload: cart} < 30ms']", verdict: result.Fail,
			shown: result.BigKeyPart, text: `
			workload.cart = { kind = "keys", keys = "{c}:%d", count = 100, slots = [16000], rate = "500/s" }
			workload.a = { kind = "keys", keys = "a", type = "hash", elements = 200_000, slots = [6500], rate = "0/s" }
			workload.b = { kind = "keys", keys = "{d}", type = "hash", elements = 100_000, rate = "0/s" }`},
		{name: "no findings", set: "slo=['findings == 0']", verdict: result.Pass},
		// The hash delays about 2% of the operations in four seconds, whatever has happened before.
		{name: "big key after a harmless fault", verdict: result.Fail, shown: result.BigKeyPart, text: `
			workload.big = { kind = "keys", keys = "{d}", type = "hash", elements = 120_000, rate = "0/s" }
			event.stall = { at = "2s", do = "stall", node = "primary 0", block_time = "1ms" }`},
		{name: "one stall", set: "slo=['p99 < 5s']", verdict: result.Pass, seconds: 92,
			text: `event.stall = { at = "2.5s", do = "stall", node = "added 0", block_time = "2s" }`},
		{name: "event after the end", verdict: result.Fail, shown: result.LastPart,
			text: `event.stall = { after = "migration-done", do = "stall", node = "added 0", block_time = "1s" }`},
		{name: "fault that the run does not reach", verdict: result.Inconclusive,
			text: `event.stall = { at = "60s", do = "stall", node = "primary 0", block_time = "1s" }`},
		{name: "atomic", verdict: result.Inconclusive,
			set: "cluster.version=valkey-9.0;event.grow.tool=atomic;cluster.extra_data=60GB;slo=['p99 < 1s']"},
	})
}

func TestEventAfterTheEndCountsAsTested(t *testing.T) {
	s := run(
		t,
		scaleOut+`event.stall = { after = "migration-done", do = "stall", node = "added 0", block_time = "1ms" }`,
	)
	if d := s.Diagnostic(result.Info, rule.MissedEvent); d != nil || !s.SLO.IsMet() {
		t.Errorf("got %s with %+v, want a plain pass", s.SLO.Verdict, d)
	}
}

func TestHalfMovedSlotHasNoMisplacedKeys(t *testing.T) {
	if s := run(t, scaleOut, "cluster.extra_data=60GB"); len(s.MisplacedKeys) > 0 {
		t.Errorf("got %+v", s.MisplacedKeys)
	}
}

func TestNodesThatStartInTheClusterAreCounted(t *testing.T) {
	if s := run(t, scaleOut, "duration=1s"); s.Cost.Machines != 4 {
		t.Errorf("got %v machines, want 4", s.Cost.Machines)
	}
}

func TestLargeCacheStaysSampled(t *testing.T) {
	set := []string{"workload.w.count=30000000", "workload.w.popularity=zipf(0.9)", "node.maxmemory=1GB",
		"node.maxmemory_policy=allkeys-lru"}
	s, err := scenario.Parse("long.toml", []byte(scaleOut), scenario.Options{Set: set})
	if err != nil {
		t.Fatal(err)
	}
	if got := s.Strategies[0].Settings.Distorted(scenario.DistortsHits); len(got) != 1 {
		t.Errorf("the workloads %v have a sample in doubt, want w", got)
	}
}

func TestLargeBackfillStaysSampled(t *testing.T) {
	set := []string{"workload.job.keys=new:%d", "workload.job.prefill=0", "workload.job.count=30000000",
		"workload.job.size=30000000"}
	s, err := scenario.Parse("long.toml", []byte(backfill), scenario.Options{Set: set})
	if err != nil {
		t.Fatal(err)
	}
	if got := s.Strategies[0].Settings.Workload("job").StoredKeys(); got > 5_000_000 {
		t.Errorf("each stretch sets up %d keys", got)
	}
}

func TestDrainOfLostNodeGetsNoTime(t *testing.T) {
	s := run(t, scaleOut+`event.crash = { at = "3s", do = "crash-host", node = "primary 2" }`,
		"event.grow.do=drain", "event.grow.node=primary 2")
	if got := projectedSeconds(s); got != 0 {
		t.Errorf("the projected time is %.0f s", got)
	}
}

func TestShortWorkRunsWhole(t *testing.T) {
	s := run(t, strings.TrimPrefix(scaleOut, `duration = "4s"`), "workload.w.rate=100/s", "event.grow.count=1000")
	if m := s.Migrations[0]; m.IsProjected || m.SeedsCompleted != 1 {
		t.Errorf("got %+v, want a whole migration", m)
	}
}

// backfill has one worker, whose 90,000 round trips of 2 ms take 180 s.
const backfill = `duration = "2s"
slo = ["p99 < 5ms"]
network.latency = "1ms"
workload.api = { kind = "keys", keys = "k:%d", count = 90_000, rate = "1k/s", mix = { get = 1 } }
workload.job = { kind = "burst", keys = "k:%d", count = 90_000, command = "set", size = 90_000,
	every = "24h", workers = 1 }
`

func TestJob(t *testing.T) {
	const fills = "workload.job.keys=new:%d;workload.job.prefill=0;workload.job.value_size=1KB;node.maxmemory=30MB;"
	const purges = "workload.job.command=del;slo=['hit_rate > 30%'];"
	checkAll(t, backfill, []workCase{
		{name: "full speed", verdict: result.Pass, seconds: 180},
		{name: "throttled", set: "workload.job.rate_limit=50/s", verdict: result.Pass, seconds: 1800},
		// The job adds 500 ops/s, but only to the last tenth of the run.
		{name: "starts late", set: "workload.job.from=2.8s;slo=['offered_load < 1400/s']", verdict: result.Fail,
			shown: result.TypicalPart},
		{name: "overruns its interval", set: "workload.job.every=60s", verdict: result.Fail},
		{name: "fills memory", set: fills, verdict: result.Fail, shown: result.LastPart},
		{name: "evicts", set: fills + "node.maxmemory_policy=allkeys-lru;slo=['evicted_keys < 1000000']",
			verdict: result.Pass},
		// The job replaces all memory every 90 s, and api reads each of its keys every 900 s.
		{name: "evicts the keys of others", verdict: result.Fail, shown: result.TypicalPart,
			set: fills + "node.maxmemory=16MB;node.maxmemory_policy=allkeys-lru;workload.api.rate=100/s;" +
				"slo=['hit_rate > 35%']"},
		{name: "link that stays slow", set: "slo=['job.duration < 260s']", verdict: result.Fail, seconds: 360,
			text: `event.slow = { at = "2.5s", do = "degrade-link", node = "all", from = "clients", latency = "1ms" }`},
		{name: "purges", set: purges, verdict: result.Fail, shown: result.LastPart},
		{name: "purges keys that come back", set: purges + "workload.job.rate_limit=50/s", verdict: result.Pass,
			text: `origin = { query_time = "100us", concurrency = 10 }`},
		{
			name:    "big key",
			set:     "workload.job.command=del",
			verdict: result.Fail,
			shown:   result.BigKeyPart,
			text: `workload.big = { kind = "keys", keys = "k:70000", type = "set",
				elements = 2_000_000, rate = "0/s" }`,
		},
		// Each node takes in about 15 MB/s, so its credit lasts for a minute.
		{name: "uses up burst credit", verdict: result.Inconclusive, set: "workload.job.keys=new:%d;" +
			"workload.job.value_size=100KB;network.node_bandwidth=5MB/s;" +
			"network.node_burst={bandwidth='1GB/s',credit='600MB'}"},
		{
			name:    "spike",
			verdict: result.Inconclusive,
			text: `workload.spike = { kind = "burst", keys = "s:%d", count = 100, size = 6000,
				over = "60s", every = "24h" }`,
		},
	})
}

// A third of the job's keys fit, so it evicts a key for at least two thirds of its 90,000 writes.
func TestJobThatRewritesEvictedKeys(t *testing.T) {
	set := "workload.job.keys=new:%d;workload.job.value_size=1KB;node.maxmemory=15MB;workload.api.count=100;" +
		"node.maxmemory_policy=allkeys-lru;slo=['evicted_keys < 40000']"
	s := workCase{set: set, verdict: result.Fail}.check(t, backfill)
	if d := s.Cause(); d == nil || d.Rule != rule.Eviction {
		t.Errorf("the cause is %+v, want eviction", d)
	}
}

// The verdicts and the times are those of whole runs with version 1.0.0.
func TestAgreesWithWholeRuns(t *testing.T) {
	tier.Slow(t)
	for _, c := range []workCase{
		{name: "even", verdict: result.Pass, seconds: 45},
		{name: "zipf", verdict: result.Pass, seconds: 45},
		{name: "large-batches", verdict: result.Fail, seconds: 28},
		{name: "busy", verdict: result.Pass, seconds: 73},
		{name: "big-key", verdict: result.Fail, shown: result.BigKeyPart, seconds: 51},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			text, err := os.ReadFile("testdata/" + c.name + ".toml")
			if err != nil {
				t.Fatal(err)
			}
			c.set = "duration=6s"
			c.check(t, string(text))
		})
	}
}
