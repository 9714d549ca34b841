package integration

import (
	"fmt"
	"testing"

	"hotslot/internal/rule"
)

// Limits that are never reached change nothing, whichever threads are running.
func TestGenerousHostLimitsChangeNothing(t *testing.T) {
	for _, version := range []string{"redis-7.2", "redis-8", "valkey-9"} {
		r := run(t, parse(t, fmt.Sprintf(`
duration = "1500ms"
warmup   = "0s"
cluster  = { version = %q, primaries = 1, replicas = 1, extra_data = "20MB" }
node     = { io_threads = 3, save = "1 1", repl_diskless_sync_delay = "0s" }
workload.steady = { kind = "keys", keys = "k:%%d", count = 100, rate = "2k/s", mix = { get = 0.5, set = 0.5 } }
workload.bursts = { kind = "burst", keys = "k:%%d", count = 100, command = "get", size = 200, every = "100ms" }
event.resync    = { at = "100ms", do = "restart", node = "replica 0.0" }
strategy.unlimited = {}
strategy.generous  = { cluster.cores = 5, node.cpu_limit = 5 }
`, version)), Options{})
		want, got := &r.Strategies[0], &r.Strategies[1]
		if got.Latency.Mean != want.Latency.Mean || got.Nodes[0].Utilization != want.Nodes[0].Utilization {
			t.Errorf("%s: mean latency = %v µs and utilization = %v, want %v µs and %v", version,
				got.Latency.Mean, got.Nodes[0].Utilization, want.Latency.Mean, want.Nodes[0].Utilization)
		}
	}
}

// UNLINK returns at once, but the thread that frees the value uses up the quota.
func TestLazyFreeUsesQuota(t *testing.T) {
	s := run(t, parse(t, `
duration = "1s"
warmup   = "0s"
cluster.kind   = "standalone"
node.cpu_limit = "500m"
workload.steady = { kind = "keys", keys = "k:%d", count = 100, rate = "1k/s" }
workload.unlink = { kind = "burst", keys = ["big"], type = "hash", elements = 1_000_000, command = "unlink",
	size = 1, from = "100ms", every = "1h" }
`), Options{}).Strategies[0]
	if n := s.Nodes[0]; n.ThrottledPeriods < 0.5 || s.Latency.Max < 45e3 || s.Latency.Max > 60e3 {
		t.Errorf("%.0f%% of periods are throttled and the longest request takes %v µs, "+
			"want at least half and about 50 ms",
			100*n.ThrottledPeriods, s.Latency.Max)
	}
}

// burstingNode sends 50 MB/s with a baseline of 16 MB/s, so its credit lasts for a minute.
const burstingNode = `
duration = "2s"
cluster.primaries = 1
network = { node_bandwidth = "16MB/s", node_burst = { bandwidth = "5Gbit/s", credit = "2040MB" } }
workload.a = { kind = "keys", keys = "k:%d", count = 100, rate = "1k/s", value_size = "50KB" }
`

func TestShortRunReportsCreditExhaustion(t *testing.T) {
	s := run(t, parse(t, burstingNode), Options{}).Strategies[0]
	n := s.Nodes[0]
	if n.CreditRunsOutS < 55 || n.CreditRunsOutS > 65 || n.BaselineLoad < 3 || n.BytesOut < 48e6 || n.BytesOut > 52e6 {
		t.Errorf("the credit runs out after %v s at %v times the baseline and %v B/s, want about 60 s, 3.1 and 50 MB/s",
			n.CreditRunsOutS, n.BaselineLoad, n.BytesOut)
	}
	if d := s.SLO; d.IsMet() || s.Cause().Rule != rule.BandwidthCredits {
		t.Errorf("the problems are %v and the causes are %+v, want unsustainable bandwidth", d.Verdict, s.Diagnostics)
	}
}
