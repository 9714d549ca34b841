package node

import (
	"testing"
	"time"

	"hotslot/sim"
	"hotslot/sim/keyspace"
	"hotslot/sim/wire"
)

// Blocking depends only on the command, its timeout and its key. These nodes know of no job queue.
func TestBlockingCommand(t *testing.T) {
	const ms, pushAt = time.Millisecond, 300 * time.Millisecond
	brpop, _ := wire.ParseCommand("brpop")
	for _, tt := range []struct {
		name       string
		elements   uint32
		timeout    time.Duration
		from, to   time.Duration // when the reply must arrive
		getsAValue bool
	}{
		{"element available", 1, wire.NoTimeout, 0, ms, true},
		{"woken by a push", 0, wire.NoTimeout, pushAt, pushAt + ms, true},
		{"times out", 0, 50 * ms, 50 * ms, 50*ms + cronPeriod + ms, false},
		{"does not wait", 0, 0, 0, ms, false},
	} {
		h := newHarness(t, clustered("redis-7.0", 1).withCollection(keyspace.List, tt.elements))
		if tt.elements == 0 {
			h.nodes[0].DB().Delete(0)
		}
		pop := h.send(0, 0, wire.Message{Command: brpop, TTL: tt.timeout})
		h.send(sim.Time(pushAt), 0, wire.Message{Command: wire.LPUSH, Size: 10})
		r := h.await(pop)
		took, gotValue := r.at.Sub(0), r.Flags&wire.FlagNil == 0
		if took < tt.from || took > tt.to || gotValue != tt.getsAValue {
			t.Errorf("%s: reply after %v, with a value: %t; want %v to %v, %t",
				tt.name, took, gotValue, tt.from, tt.to, tt.getsAValue)
		}
	}
}
