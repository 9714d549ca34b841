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
	lc := LocalCache{background: background{Client: &Client{sched: sim.NewScheduler[wire.Message]()}}}
	lc.cacheFills.asking = awaited[uint32]{}
	id := func(op wire.OpID) wire.OpID { // each fill has another number
		_, m := lc.writeAwaited(0, lc.cacheFills.add(&cacheFill{op: wire.Op{ID: op}}), wire.GET)
		lc.cacheFills.asking.take(m.ID)
		return m.ID
	}
	if first, other := id(7), id(8); first == other || first != id(7) {
		t.Error("the identity does not follow from the operation")
	}
}

// Strategies share the draws of a delivery, whatever else is under way. Two that are under way never share an identity.
func TestIdentityOfDeliveries(t *testing.T) {
	var quiet, busy LocalCache
	for _, lc := range []*LocalCache{&quiet, &busy} {
		lc.background.Client = &Client{sched: sim.NewScheduler[wire.Message]()}
		lc.buffers.deliveries = awaited[delivery]{}
	}
	id := func(lc *LocalCache, key wire.Key) wire.OpID {
		_, m := lc.consign(100, 1, key, 0, wire.INCR, 1, 50)
		return m.ID
	}
	other := id(&busy, 8)
	first := id(&busy, 7)
	if first != id(&quiet, 7) || first == other || first == id(&busy, 7) {
		t.Error("the identity does not follow from the writes, or is that of another delivery")
	}
}
