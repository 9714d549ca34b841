package node

import (
	"testing"
	"time"

	"hotslot/sim"
	"hotslot/sim/cost"
	"hotslot/sim/wire"
)

// One poll returns no more connections than the event loop's table holds.
func TestPollIsBounded(t *testing.T) {
	costs := cost.Model{Cycle: time.Microsecond}
	r := newRig(costs, 0, 0)
	const readyMax = 10000 + 128
	for n := range readyMax + 1 {
		r.request(0, wire.Message{Call: uint32(n)})
	}
	r.run()
	first := 0
	for _, l := range r.log {
		if l.at == sim.Time(time.Microsecond) {
			first++
		}
	}
	if first != readyMax || len(r.log) != readyMax+1 {
		t.Errorf("the first turn answers %d of %d, want %d", first, len(r.log), readyMax)
	}
	if c := (&Config{ReadyMax: 5}); c.readyMost() != 5 {
		t.Error("a setting does not count")
	}
}
