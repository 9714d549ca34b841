package integration

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"hotslot/result"
)

// checkThresholds runs a scenario and checks that all of its thresholds pass.
func checkThresholds(t *testing.T, text string) *result.Result {
	t.Helper()
	r := run(t, parse(t, text), Options{})
	for _, th := range r.Assertions {
		if th.Verdict != result.Pass {
			t.Errorf("%s: %s: %+v", th.Strategy, th.Expr, th.Value)
		}
	}
	return r
}

// Without a client timeout, operations wait forever for a reply, a connection or a coalesced read. They count as
// errors, just like those that time out, and are no overload.
func TestUnanswered(t *testing.T) {
	checkThresholds(t, `
duration = "2s"
warmup   = "0s"
[workload.w]
kind  = "keys"
keys  = "k:%d"
count = 10
rate  = "1k/s"
[event.lose]
at   = "500ms"
do   = "crash-host"
node = "all"
[strategy.waits]
[strategy.pool.client]
connections = 1
processes   = 1
[strategy.coalesces.client.cache]
coalesce = "wait"
[strategy.times-out.client]
timeout = "50ms"
[assertions]
"*"       = ["errors.rate in [70%, 80%]", "errors.rate from 0s to 400ms == 0", "errors.rate from 600ms to 2s == 100%",
             "overloaded == 0", "p50 == never", "p99 from 0s to 400ms < 1ms"]
waits     = ["unanswered in [1400, 1600]", "findings{rule: unanswered} == 1"]
pool      = ["unanswered in [1400, 1600]"]
coalesces = ["unanswered in [1400, 1600]"]
times-out = ["unanswered == 0", "findings{rule: unanswered} == 0"]
`)
}

// A third of the slots are still down when the run ends, so the outage is only a lower bound.
func TestLowerBounds(t *testing.T) {
	want := map[string]result.Verdict{
		"outage.longest < 10s":                        result.Inconclusive,
		"outage.longest in [100ms, 1s] in every seed": result.Inconclusive,
		"outage.longest < 100ms":                      result.Fail,
		"outage.longest > 100ms":                      result.Pass,
		"outage.longest > 2s":                         result.Inconclusive,
		"outage.longest in [2s, 30s]":                 result.Inconclusive,
		"outage.longest != 5s":                        result.Inconclusive,
		"outage.slot_seconds < 1M":                    result.Inconclusive,
		"outage.slot_seconds from 0s to 900ms < 1M":   result.Pass,
		"max < 1ms":                                   result.Pass,
		"outage.longest < 10 * self.max":              result.Fail,
		"max > 0.00001 * self.outage.longest":         result.Inconclusive,
	}
	r := run(t, parse(t, `
duration   = "1s"
warmup     = "0s"
workload.w = { kind = "keys", keys = "k:%d", count = 100, rate = "1k/s" }
event.lose = { at = "500ms", do = "crash-host", node = "primary 0" }
assertions."*" = ["`+strings.Join(slices.Sorted(maps.Keys(want)), `", "`)+`"]`), Options{})
	if len(r.Assertions) != len(want) {
		t.Fatalf("%d thresholds were evaluated, want %d", len(r.Assertions), len(want))
	}
	for _, got := range r.Assertions {
		if got.Verdict != want[got.Expr] {
			t.Errorf("%s: %s (%s), want %s", got.Expr, got.Verdict, got.Reason, want[got.Expr])
		}
	}
}

// An overloaded node would answer eventually, so queued operations are not errors.
func TestOverloadIsNotAnError(t *testing.T) {
	checkThresholds(t, `
duration = "1s"
[node]
costs = { profile = "round-100k", speed = 0.1 }
[workload.w]
kind = "counter"
key  = "k"
rate = "20k/s"
[assertions]
"*" = ["overloaded == 1", "unanswered == 0", "errors.rate == 0"]
`)
}

// A write queue that grows throughout the run is reported as an overload. A queue that
// drains as fast as it fills is not.
func TestGrowingQueue(t *testing.T) {
	r := checkThresholds(t, `
duration = "2s"
[workload.w]
kind = "counter"
key  = "k"
rate = "10k/s"
queue_rate = "5k/s"
[strategy.grows]
[strategy.keeps-up.workload.w]
queue_rate = "12k/s"
[assertions]
grows    = ["overloaded == 1", "findings{rule: client-backlog} == 1"]
keeps-up = ["overloaded == 0", "findings{rule: client-backlog} == 0"]
`)
	if n := r.Strategies[0].Client.Queued; n < 14000 || n > 16000 {
		t.Errorf("%g writes are queued, want about 15,000 (5,000/s for 3 s)", n)
	}
}

// Operations that are waiting for a long event loop iteration are not errors, wherever
// in the iteration the run ends.
func TestLongCycles(t *testing.T) {
	checkThresholds(t, `
node.costs = { profile = "round-100k", speed = 0.05 }
workload.w = { kind = "counter", key = "k", rate = "7k/s" }
vary.duration = ["2s", "2250ms", "2500ms", "2750ms", "3s"]
assertions."*" = ["overloaded == 1", "errors.rate == 0"]
assertions.baseline-duration-3s = ["findings{rule: long-cycle} == 1"]`)
}
