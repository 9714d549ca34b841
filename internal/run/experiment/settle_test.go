package experiment

import (
	"strings"
	"sync/atomic"
	"testing"

	"hotslot/internal/testutil/tier"
	"hotslot/result"
	"hotslot/sim/checker"
)

// stampede passes for 10 s, but the keys of its job expire together at 31 s.
const stampede = `origin = { query_time = "100ms", concurrency = 4, ttl = "1h" }
workload.w = { kind = "keys", keys = "k:%d", count = 200, rate = "100/s" }
workload.job = { kind = "burst", keys = "k:%d", count = 200, size = 200, every = "24h", command = "setex", ttl = "30s" }
`

// failover recovers in about 4.5 s, and in 3.5 s with this seed.
const failover = `seed = 8
duration = "8s"
cluster = { replicas = 1, node_timeout = "2s" }
workload.w = { kind = "keys", keys = "k:%d", count = 100, rate = "100/s" }
event.crash = { at = "2s", do = "kill", node = "primary 0" }
`

func TestSettling(t *testing.T) {
	const p99, recovery = "slo = ['p99 < 200ms']\n", "slo = ['recovery_time < 3800ms']\n"
	const absent = "workload.x = { kind = 'keys', keys = 'x', prefill = 0, rate = '20/s', mix = { exists = 1 } }\n"
	ttl := func(d string) string { return strings.Replace(stampede, "30s", d, 1) }
	quick := strings.NewReplacer("100ms", "1ms", "100/s", "50/s").Replace(stampede)
	brief := strings.NewReplacer("30s", "70m", "1h", "24h").Replace(quick)
	for _, test := range []struct {
		name, text string
		settling   Settling
		verdict    result.Verdict
		inDoubt    bool
		duration   float64
		addsSeeds  bool
		runs       int // simulations, unless it is 0
	}{
		{name: "no doubt", text: p99 + ttl("48h"), verdict: result.Pass, duration: 10, runs: 1},
		{name: "the longer run is not repeated", text: p99 + stampede,
			verdict: result.Fail, duration: 40, runs: 2},
		{name: "stated duration", text: p99 + "duration = '10s'\n" + stampede,
			verdict: result.Inconclusive, duration: 10},
		{name: "only tested", text: p99 + stampede, settling: TestDoubts,
			verdict: result.Inconclusive, duration: 10},
		{name: "kept", text: p99 + stampede, settling: KeepDoubts,
			verdict: result.Pass, inDoubt: true, duration: 10},
		{name: "window", text: "slo = ['p99 from 1s to 11s < 200ms']\n" + stampede,
			verdict: result.Pass, duration: 10, runs: 1},
		{name: "over the budget", text: p99 + ttl("20h"),
			verdict: result.Pass, inDoubt: true, duration: 10, runs: 1},
		{name: "harmless", text: "slo = ['p99 < 10s']\n" + stampede, verdict: result.Pass, duration: 10, runs: 2},
		{name: "diluted by the longer run", text: p99 + ttl("15m"), verdict: result.Inconclusive, duration: 10},
		{name: "diluted by a longer period", text: "slo = ['hit_rate > 90%']\n" + brief,
			verdict: result.Inconclusive, duration: 10},

		{name: "count of one incident", text: "slo = ['misses < 150']\nduration = '2s'\n" + quick,
			verdict: result.Inconclusive, duration: 2},
		{name: "count in each period", text: "slo = ['misses < 700', 'p99 < 10s']\n" + absent + stampede,
			verdict: result.Pass, duration: 10, runs: 2},
		{name: "count at its usual rate", text: "slo = ['misses < 700', 'p99 < 10s']\n" + absent + ttl("5m"),
			verdict: result.Pass, duration: 10, runs: 2},

		{name: "lucky seed", text: recovery + failover, verdict: result.Fail, duration: 8, addsSeeds: true},
		{name: "stated seeds", text: recovery + "seeds = 1\n" + failover,
			verdict: result.Inconclusive, duration: 8},
		{name: "the mean passes", text: "slo = ['recovery_time < 5250ms']\n" + failover,
			verdict: result.Pass, duration: 8},
		{name: "far from the limit", text: failover, verdict: result.Pass, duration: 8, runs: 1},
	} {
		t.Run(test.name, func(t *testing.T) {
			t.Parallel()
			var runs atomic.Int64
			r := run(
				t,
				parse(t, test.text),
				Options{Settling: test.settling, Checked: func(checker.Coverage) { runs.Add(1) }},
			)
			slo := &r.Strategies[0].SLO
			if slo.Verdict != test.verdict || slo.IsInDoubt() != test.inDoubt {
				t.Errorf("got %s with %+v, want %s", slo.Verdict, slo.Doubts, test.verdict)
			}
			if r.Duration != test.duration || len(r.Seeds) > 1 != test.addsSeeds {
				t.Errorf("got %d seeds of %v s", len(r.Seeds), r.Duration)
			}
			if test.runs > 0 && int(runs.Load()) != test.runs {
				t.Errorf("got %d runs, want %d", runs.Load(), test.runs)
			}
		})
	}
}

// A stall of 1 s delays 3% of the operations in 10 s, but under 1% of those in 70 s.
func TestLongerRunDoesNotDiluteAnotherMiss(t *testing.T) {
	r := run(t, parse(t, "slo = ['p99 < 200ms']\n"+stampede+`[strategy.stalls]
workload.job.ttl = "48h"
event.stall = { at = "5s", do = "stall", node = "primary 0", block_time = "1s" }
[strategy.postpones]
workload.job.ttl = "60s"`), Options{})
	if stalls, postpones := &r.Strategies[0].SLO, &r.Strategies[1].SLO; stalls.Verdict != result.Fail ||
		postpones.IsMet() {
		t.Errorf("got %s and %s in %v s, want a miss and no pass", stalls.Verdict, postpones.Verdict, r.Duration)
	}
}

// The keys of the job miss once, which is a fifth of the reads in 10 s but only 5% of those in 40 s.
func TestLongerRunDoesNotDiluteAnAssertion(t *testing.T) {
	r := run(t, parse(t, "slo = ['p99 < 200ms']\n"+stampede+`[strategy.postpones]
[strategy.absorbs]
workload.job.ttl = "1s"
origin.concurrency = 40
[assertions]
absorbs = ["hit_rate > 90%"]`), Options{})
	if got := r.Assertions[0]; got.Verdict != result.Fail {
		t.Errorf("got %s at %v in %v s, want a failure", got.Verdict, got.Value, r.Duration)
	}
}

// The budget covers one test of the doubt that both fixes have, and it must go to the cheaper fix.
func TestBestStrategyIsSettledFirst(t *testing.T) {
	tier.Slow(t)
	r := run(t, parse(t, "slo = ['p99 < 5ms', 'hit_rate > 50%']\n"+strings.Replace(stampede, "30s", "5h", 1)+`
[strategy.baseline]
network.latency = "20ms"
[strategy.add-shards]
cluster.primaries = 6
origin = { query_time = "1ms", ttl = "24h" }
[strategy.free]
origin = { query_time = "1ms", ttl = "24h" }`), Options{})
	if r.Order[1] != "free" || r.Strategy("free").SLO.IsInDoubt() || !r.Strategy("add-shards").SLO.IsInDoubt() {
		t.Errorf("got the order %v, and %+v for free", r.Order, r.Strategy("free").SLO.Doubts)
	}
}

// The longer run has about 4,100 operations and the job.
func TestSettlingCountsItsOperations(t *testing.T) {
	r := run(t, parse(t, "slo = ['p99 < 10s']\n"+stampede), Options{})
	if got := r.Unreported; got.Operations < 4000 || got.Seconds != 41 {
		t.Errorf("got %+v, want the work of the longer run", got)
	}
}
