package cli

import (
	"slices"
	"testing"

	"hotslot/internal/metric"
	"hotslot/internal/testutil/tier"
	"hotslot/result"
)

// A limit on one workload leaves the default in place for the other, all of whose operations fail.
func TestScopedLimitLoosensNothingElse(t *testing.T) {
	file := write(t, t.TempDir(), "f.toml", `
duration = "1s"
slo = ["errors.rate{workload: web} < 1%"]
workload.web = { kind = "keys", keys = "web:%d", count = 1000, rate = "2k/s" }
workload.orders = { kind = "batch", keys = "o:%d", count = 99, size = 5, command = "mget", split = "none",
	rate = "1k/s" }
`)
	isDefaultOfOrders := func(c result.Condition) bool {
		return c.Quantity.Metric == metric.ErrorsRate && c.Quantity.Selector["workload"] == "orders" &&
			c.Low == 0.001 && c.Label == "error rate of orders"
	}
	if missed := missedObjective(t, file); !isDefaultOfOrders(missed.Condition) || missed.Value != 1 {
		t.Errorf("run misses %+v, want the default error rate of orders", missed)
	}
	s := decode[result.Capacity](t, call("capacity", file, "--format", "json")).Strategies[0]
	if !s.NoLoadPasses() || s.Certainty != result.Confirmed || !isDefaultOfOrders(s.Limit.SLO) {
		t.Errorf("capacity found %v, limited by %+v; want every load to miss that objective", s.Factor, s.Limit.SLO)
	}
}

// missedObjective runs a scenario, and returns the first objective that its first strategy misses.
func missedObjective(t *testing.T, file string) result.Threshold {
	t.Helper()
	r := decode[result.Result](t, wantStatus(t, exitFailed, "run --format json "+file))
	missed := r.Strategies[0].SLO.With(result.Fail)
	if len(missed) == 0 {
		t.Fatalf("no objective is missed: %+v", r.Strategies[0].SLO)
	}
	return missed[0]
}

// Searches apply a lower bound on the hit ratio, and name the objectives that they cannot apply.
func TestLowerBounds(t *testing.T) {
	tier.Slow(t)
	file := write(t, t.TempDir(), "f.toml", `
duration = "2s"
cluster = { primaries = 3, replicas = 1, zones = 3, node_timeout = "1s" }
node = { maxmemory = "1MB", maxmemory_policy = "allkeys-lru", costs.speed = 0.02 }
workload.w = { kind = "keys", keys = "k:%d", count = 6000, value_size = 1000, rate = "300/s" }
slo = ["hit_rate > 95%", "throughput > 100/s"]
`)
	if missed := missedObjective(t, file); missed.Expr != "hit_rate > 95%" || missed.Label != "hit ratio" {
		t.Errorf("run misses %s, want the hit ratio", missed.Expr)
	}
	t.Run("advise", func(t *testing.T) {
		tried := decode[result.Advice](t, call("advise", file, "--format", "json")).Result
		if s := tried.Strategy("more-memory"); s == nil || !s.SLO.IsMet() {
			t.Errorf("more-memory does not meet the SLO, or is not among %q", tried.Order)
		}
	})
	t.Run("capacity", func(t *testing.T) {
		s := decode[result.Capacity](t, call("capacity", file, "--format", "json")).Strategies[0]
		if !s.NoLoadPasses() || s.Certainty != result.Confirmed || s.Limit.SLO.Expr != "hit_rate > 95%" {
			t.Errorf("found %v, limited by %s; want every load to miss the hit ratio", s.Factor, s.Limit.SLO.Expr)
		}
		if !slices.Equal(s.LeftOut, []string{"throughput > 100/s"}) {
			t.Errorf("left out %q, want the limit on throughput", s.LeftOut)
		}
	})
	t.Run("review", func(t *testing.T) {
		got := call("review", file, "--max-operations", "3M", "--format", "markdown").out
		contains(t, "review", got, "% ✗ | 95% |") // today's hit ratio
		contains(t, "review", got, "| 100% |")    // that of the option
	})
}
