package node

import (
	"math"
	"testing"
	"time"

	"hotslot/sim"
	"hotslot/sim/cost"
	"hotslot/sim/wire"
)

// The timer is rearmed after its callback, and poll timeouts are rounded up and expire late, so
// the timer drifts. On lightly loaded servers, ten ticks were measured at 1005.8 ms.
func TestCronDrift(t *testing.T) {
	const seconds = 60
	s := standalone("redis-7.0")
	s.costs, _, _ = cost.Profile("redis-7.0.15")
	s.duration = seconds * time.Second
	h := newHarness(t, s)
	before, random := h.nodes[0].cron.loops, sim.NewStream(1, "requests")
	for i := range uint64(seconds * 50) {
		h.send(sim.Time(i)*20*ms+sim.Time(sim.Below(random.At(i), 2e7)), 0, wire.Message{Command: wire.PING})
	}
	h.run()
	if got := seconds * 1e4 / float64(h.nodes[0].cron.loops-before); math.Abs(got-1005.8) > 1 {
		t.Errorf("ten ticks take %.1f ms, want 1005.8", got)
	}
}
