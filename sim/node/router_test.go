package node

import (
	"testing"
	"time"

	"hotslot/sim/migration"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

func TestRedirects(t *testing.T) {
	h := newHarness(t, clustered("redis-7.0", 1))
	const primary, other, replica = 0, 1, 3
	for _, tt := range []struct {
		node int
		m    wire.Message
		want wire.Status
	}{
		{primary, get, wire.OK},
		{primary, withFlags(get, wire.FlagCrossSlot), wire.CrossSlot},
		{other, get, wire.Moved},
		{other, withFlags(get, wire.FlagAsking), wire.Moved},
		{other, wire.Message{Command: wire.PING}, wire.OK},
		{replica, get, wire.Moved},
		{replica, withFlags(get, wire.FlagReadonly), wire.OK},
		{replica, withFlags(set, wire.FlagReadonly), wire.Moved},
		{replica, wire.Message{Command: wire.EVAL, Flags: wire.FlagReadonly}, wire.ReadOnly},
		{replica, wire.Message{Command: wire.SPUBLISH}, wire.OK},
	} {
		if r := h.expect(tt.want, tt.node, tt.m); r.Status == wire.Moved && r.To != primary {
			t.Errorf("node %d redirects to node %d, want %d", tt.node, r.To, primary)
		}
	}
}

func TestRedirectsDuringMigration(t *testing.T) {
	const source, target = 0, 1
	const moved, remaining wire.Key = 1, 2
	mget := wire.Message{Command: wire.MGET}
	for version, partlyMoved := range map[string]wire.Status{"redis-6.2": wire.Ask, "redis-7.0": wire.TryAgain} {
		h := newHarness(t, clustered(version, 0))
		h.openSlot(source, target)
		h.order(source, migration.AdminCommand{Command: wire.MIGRATE, Node: target, Keys: []wire.Key{moved}})

		h.expect(wire.OK, source, get, remaining)
		if r := h.expect(wire.Ask, source, get, moved); r.To != target {
			t.Errorf("ASK names node %d, want %d", r.To, target)
		}
		h.expect(partlyMoved, source, mget, moved, remaining)
		h.expect(wire.Moved, target, get, moved)
		h.expect(wire.OK, target, withFlags(get, wire.FlagAsking), moved)
		h.expect(wire.TryAgain, target, withFlags(mget, wire.FlagAsking), moved, remaining)
	}
}

func TestClusterDown(t *testing.T) {
	h := newHarness(t, clustered("redis-7.0", 0))
	h.isolate(0)
	h.advance(3 * time.Second)
	h.expect(wire.ClusterDown, 0, get)
	h.expect(wire.ClusterDown, 0, set)
	h.expect(wire.ClusterDown, 0, wire.Message{Command: wire.GET, Slot: slots.Count - 1}) // rather than MOVED
	h.expect(wire.OK, 0, wire.Message{Command: wire.PING})
	h.expect(wire.OK, 0, wire.Message{Command: wire.SPUBLISH})

	h.Gossip.AllowReadsWhenDown = true
	h.expect(wire.OK, 0, get)
	h.expect(wire.DownReadonly, 0, set)

	h.heal()
	h.advance(6 * time.Second)
	h.expect(wire.OK, 0, set)
}
