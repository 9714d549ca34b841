package node

import (
	"math"
	"testing"
	"time"

	"hotslot/internal/scenario/schema"
	"hotslot/sim"
	"hotslot/sim/cost"
	"hotslot/sim/wire"
)

// Timers are armed anew when their callback has ended, and polls end a whole number of milliseconds after they began, a
// little late. On servers that were asked for something now and then, ten ticks took 1005.8 ms.
func TestTicksDrift(t *testing.T) {
	const seconds = 60
	costs, _, _ := cost.Profile("redis-7.0.15")
	p := newPlayer(cast{Replication: schema.Default[Replication](), until: seconds * time.Second, version: "redis-7.0",
		costs: costs, quiet: true})
	began, asked := p.nodes[0].timers.loops, sim.NewStream(1, "requests")
	for i := range uint64(seconds * 50) {
		at := sim.Time(i)*sim.Time(20*time.Millisecond) + sim.Time(sim.Below(asked.At(i), 2e7))
		p.request(at, 0, wire.Message{Command: wire.PING})
	}
	p.run()
	if ten := seconds * 1e4 / float64(p.nodes[0].timers.loops-began); math.Abs(ten-1005.8) > 1 {
		t.Errorf("ten ticks take %.1f ms", ten)
	}
}
