package integration

import (
	"testing"

	"hotslot/result"
)

// Timeline metrics can select all primaries or all replicas, and can measure time from
// the first event of a given kind.
func TestTimelineSelectors(t *testing.T) {
	r := run(t, parse(t, `
duration = "14s"
warmup   = "1s"
[cluster]
primaries    = 3
replicas     = 1
node_timeout = "1s"
[event.kill]
at = "5s"
do = "kill"
node = "primary 0"
[strategy.a]
[assertions]
a = [
  "timeline.count{kind: fail} == 5",
  "timeline.count{kind: fail, node: primaries} == 2",
  "timeline.count{kind: fail, node: replicas} == 3",
  "timeline.count{kind: fail, node: primary 0} == 0",
  "timeline.first{kind: election-won, node: primaries} == never",
  "timeline.first{kind: election-won, node: replicas, event: kill} < 5s",
  "failover.election{event: election-scheduled} in [500ms, 1110ms]",
  "failover.promoted{event: election-started} < 100ms",
  "failover.promoted{event: epoch-collision} == never",
]
`), Options{})
	for _, th := range r.Assertions {
		if th.Verdict != result.Pass {
			t.Errorf("%s: %+v", th.Expr, th.Value)
		}
	}
	if len(r.Assertions) != 9 {
		t.Errorf("%d thresholds", len(r.Assertions))
	}
}

// A replica that is promoted after a window is still a replica in it, even if operations hang until then.
func TestRolesInAWindow(t *testing.T) {
	checkThresholds(t, `
seeds    = 1
duration = "4s"
cluster  = { replicas = 1, node_timeout = "1s" }
client   = { timeout = "0s" }
[workload.w]
kind  = "keys"
keys  = "user:%d"
count = 1000
rate  = "900/s"
mix   = { get = 1 }
[event.lose]
at   = "1500ms"
do   = "crash-host"
node = "primary 0"
[assertions]
baseline = ["promotions == 1", "node.max_over_mean from 0s to 1600ms < 1.15", "nodes.used after lose for 100ms == 2"]
`)
}
