package cluster

import (
	"testing"
	"time"

	"hotslot/sim"
	"hotslot/workloads"
)

// The EXPIRE that follows an MSET must draw its own network latency. The P99 of the sum
// of four independent exponential latencies is 10.0 times the mean of one. It would be
// 13.3 times if the second round trip reused the latencies of the first.
func TestFollowUpExpireDrawsOwnLatency(t *testing.T) {
	c := workloadConfig(t, 1, workloads.Spec{
		Kind:       "batch",
		KeyPattern: "key:%d",
		Count:      100,
		Command:    "mset",
		Size:       1,
		Rate:       5000,
	})
	c.Workloads[0].Batch.ThenExpire = true
	c.Network.Latency, c.Duration = sim.Exponential(time.Millisecond), 2*time.Second
	cl := New(c)
	run(t, cl)
	if p99 := cl.Recorders[0].Latency.Quantile(0.99); p99 < 9500*time.Microsecond || p99 > 10700*time.Microsecond {
		t.Errorf("P99 %v, want 10 ms", p99)
	}
}
