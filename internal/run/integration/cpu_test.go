package integration

import (
	"math"
	"testing"

	"hotslot/result"
)

// Each primary serves 2k of its 4k ops/s.
const halfBusy = `duration = "9s"
slo = ["cpu < 60%"]
cluster = { primaries = 3, replicas = 1, node_timeout = "1s" }
node.costs = { profile = "round-100k", speed = 0.04 }
workload.w = { kind = "keys", keys = "k:%d", count = 20_000, rate = "6k/s", mix = { get = 1 } }
`

func TestCPU(t *testing.T) {
	for _, test := range []struct {
		name, text string
		cpu        float64
		verdict    result.Verdict
	}{
		{"steady", "", 0.5, result.Pass},
		{"an outage does not dilute it", `event.e = { at = "3s", do = "kill", node = "primary 0" }`, 0.5, result.Pass},
		{"loading does not count", `node.load_rate = "100KB/s"
event.e = { at = "2s", do = "restart", node = "replica 0.0" }`, 0.5, result.Pass},
		{"a late step", `workload.more = { kind = "counter", key = "c", rate = "1/s", steps = [
{ at = "8s", rate = "1k/s" }] }`, 0.75, result.Fail},
		{"a backlog drains", `event.e = { at = "8s", do = "stall", node = "primary 0", block_time = "300ms" }`,
			0.53, result.Pass},
		{"a backlog remains", `event.e = { at = "8.7s", do = "stall", node = "primary 0", block_time = "700ms" }`,
			0.57, result.Inconclusive},
		{"too short to tell", `event.e = { at = "9.4s", do = "stall", node = "primary 0", block_time = "300ms" }`,
			0.53, result.Inconclusive},
	} {
		t.Run(test.name, func(t *testing.T) {
			t.Parallel()
			s := &run(t, parse(t, halfBusy+test.text), Options{}).Strategies[0]
			limit, shown := s.SLO.Thresholds[0], s.BusiestCPU().Utilization
			if limit.Verdict != test.verdict || float64(limit.Value) != shown || math.Abs(shown-test.cpu) > 0.05 {
				t.Errorf("got %s with %v, shown as %v, want %s with %v",
					limit.Verdict, limit.Value, shown, test.verdict, test.cpu)
			}
		})
	}
}
