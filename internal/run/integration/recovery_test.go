package integration

import (
	"testing"

	"hotslot/result"
)

// The cluster has not recovered while any slot is unserved, whatever state the
// surviving nodes report, and even if there are none.
func TestRecoveryRequiresAllSlots(t *testing.T) {
	r := run(t, parse(t, `
duration = "20s"
warmup   = "1s"
[cluster]
replicas     = 1
node_timeout = "1s"
[event.slow]
at         = "1s"
do         = "slow-command"
node       = "primary 0"
block_time = "20ms"
[event.kill]
at    = "5s"
do    = "kill"
node  = "all"
[event.again]
at        = "never"
do        = "restart"
node      = "all"
keep_data = true
[strategy.all-are-dead]
[strategy.all-come-back.event.again]
at = "8s"
[strategy.half-open]
event.kill.node               = ["primary 0", "replica 0.0"]
cluster.require_full_coverage = false
[strategy.alone]
cluster.kind = "standalone"
[strategy.replaced.event.kill]
node = "primary 0"
[strategy.nothing-happens.event]
kill.at = "never"
slow.at = "never"
[assertions]
all-are-dead    = ["failover.recovered == never", "recovery_time == never"]
half-open       = ["failover.recovered == never", "recovery_time == never", "nodes.cluster_down == 0"]
alone           = ["failover.recovered == never", "recovery_time == never"]
all-come-back   = ["failover.recovered in [3s, 8s]", "failover.recovered{event: again} in [0s, 5s]"]
replaced        = ["failover.recovered in [1.5s, 4s]", "failover.recovered >= self.failover.converged",
	"recovery_time <= self.failover.recovered"]
nothing-happens = ["failover.recovered == 0", "failover.promoted == never"]
`), Options{})
	for _, th := range r.Assertions {
		if th.Verdict != result.Pass {
			t.Errorf("%s: %s: %+v", th.Strategy, th.Expr, th.Value)
		}
	}
	if len(r.Assertions) != 14 {
		t.Errorf("%d thresholds", len(r.Assertions))
	}
}

func TestSlowCommandAtTheEndIsNoOutage(t *testing.T) {
	r := run(t, parse(t, `
duration = "2s"
cluster.replicas = 1
workload.w = { kind = "keys", keys = "k:%d", count = 100, rate = "500/s" }
workload.slow = { kind = "keys", keys = ["r"], mix = { eval = 1 }, script = ["get"], script_time = "900ms",
	rate = "0.0001/s", steps = [{ at = "2.6s", rate = "100/s" }] }
assertions."*" = ["recovery_time == 0"]
`), Options{})
	if th := r.Assertions[0]; th.Verdict != result.Pass {
		t.Errorf("recovery_time is %v, want 0", th.Value)
	}
}
