package cluster

import (
	"testing"
	"time"

	"hotslot/sim"
	"hotslot/workloads"
)

// An EXPIRE is not slow because the MSET before it was. The sum of four exponential latencies has its P99 at 10.0 times
// their mean; if the second round trip repeated the first, it would be at 13.3.
func TestSecondPassHasItsOwnLatency(t *testing.T) {
	c := setup(t, 1, workloads.Spec{Kind: "batch", KeyPattern: "key:%d", Count: 100, Command: "mset", Size: 1, Rate: 5000})
	c.Demands[0].Batch.ThenExpire = true
	c.Network.OneWay, c.Duration = sim.Exponential(time.Millisecond), 2*time.Second
	cl := New(c)
	run(t, cl)
	if p99 := cl.Recorders[0].Latency.Quantile(0.99); p99 < 9500*time.Microsecond || p99 > 10700*time.Microsecond {
		t.Errorf("P99 %v, want 10 ms", p99)
	}
}
