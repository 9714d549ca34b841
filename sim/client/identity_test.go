package client

import (
	"testing"

	"hotslot/sim"
	"hotslot/sim/wire"
)

// Strategies share the draws of an attempt to connect, whatever other pools have tried before.
func TestIdentityOfAttempts(t *testing.T) {
	var quiet, busy dials
	busy.identify(0, 1)
	busy.identify(1, 0)
	if first := quiet.identify(1, 1); first != busy.identify(1, 1) || first == quiet.identify(1, 1) {
		t.Error("the first attempt of a pool has another identity, or the second has the same")
	}
}

// Strategies share the draws of what a cache fill writes, however many fills there were before.
func TestIdentityOfFills(t *testing.T) {
	b := background{Client: &Client{sched: sim.NewScheduler[wire.Message]()}}
	id := func(op wire.OpID) wire.OpID {
		_, m := b.write(0, &cacheFill{generator: new(generator), op: wire.Op{ID: op}}, wire.SET)
		return m.ID
	}
	if first, other := id(7), id(8); first == other || first != id(7) {
		t.Error("the identity does not follow from the operation")
	}
}
