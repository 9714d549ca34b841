package node

import (
	"slices"
	"strings"
	"testing"
	"time"

	"hotslot/sim"
	"hotslot/sim/keyspace"
	"hotslot/sim/migration"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// openSlot starts to migrate slot 0.
func (h *harness) openSlot(source, target int) {
	h.t.Helper()
	h.setSlot(target, wire.Importing, source)
	h.setSlot(source, wire.Migrating, target)
}

// setSlot runs CLUSTER SETSLOT for slot 0 and checks that it succeeds.
func (h *harness) setSlot(node int, action wire.SlotAction, other int) {
	h.t.Helper()
	a := h.order(node, migration.AdminCommand{Command: wire.SETSLOT, Action: action, Node: slots.Owner(other)})
	if a.Failed() {
		h.t.Fatalf("SETSLOT %v on node %d failed: %+v", action, node, a)
	}
}

// checkKeys checks the number of keys that each node has in slot 0.
func (h *harness) checkKeys(want ...int) {
	h.t.Helper()
	var got []int
	for _, n := range h.nodes {
		got = append(got, n.DB().CountKeysInSlot(0))
	}
	if !slices.Equal(got, want) {
		h.t.Errorf("keys per node = %v, want %v", got, want)
	}
}

// checkOwner checks that all nodes agree on the owner of slot 0.
func (h *harness) checkOwner(want slots.Owner) {
	h.t.Helper()
	for _, n := range h.nodes {
		if got := n.SlotMap()[0]; n.Up() && got != want {
			h.t.Errorf("node %d assigns slot 0 to node %d, want %d", n.ID(), got, want)
		}
	}
}

func TestMigrateSlot(t *testing.T) {
	const expiry = sim.Time(time.Hour)
	for _, version := range []string{"redis-7.0", "valkey-8.0"} { // Valkey 8 replicates SETSLOT.
		h := newHarness(t, clustered(version, 1).withKeys(func(k *keyspace.Keys) {
			k.ExpireAt = slices.Repeat([]sim.Time{expiry}, keyCount)
		}))
		h.openSlot(0, 1)
		if _, got := h.nodes[3].GossipState().MigratingTo(0); got != (version == "valkey-8.0") {
			t.Errorf("%s: the source's replica knows of the migration: %v", version, got)
		}
		if view := h.order(0, migration.AdminCommand{Command: wire.ClusterNodes}).View; len(view.Open) != 1 {
			t.Errorf("%s: CLUSTER NODES lists open slots %v, want one", version, view.Open)
		}
		for h.order(0, migration.AdminCommand{Command: wire.COUNTKEYSINSLOT}).Count > 0 {
			keys := h.order(0, migration.AdminCommand{Command: wire.GETKEYSINSLOT, Count: 30}).Keys
			a := h.order(0, migration.AdminCommand{Command: wire.MIGRATE, Node: 1, Keys: keys})
			if a.Failed() || a.Bytes != int64(len(keys))*valueBytes {
				t.Fatalf("%s: MIGRATE of %d keys returned %+v", version, len(keys), a)
			}
		}
		h.setSlot(1, wire.AssignToNode, 1)
		h.setSlot(0, wire.AssignToNode, 1)
		h.advance(2 * time.Second)
		h.checkKeys(0, keyCount, 0, 0, keyCount, 0)
		h.checkOwner(1)
		h.checkNoLeaks()
		if got := h.nodes[1].DB().Expires.At[0]; got != expiry {
			t.Errorf("%s: the key expires at %v on the target, want %v", version, got, expiry)
		}
	}
}

func TestMigrateErrors(t *testing.T) {
	h := newHarness(t, clustered("redis-7.0", 0))
	h.openSlot(0, 1)
	for _, step := range []struct {
		copy, replace bool
		want          wire.Status
	}{
		{copy: true, want: wire.OK},
		{want: wire.BusyKey},
		{replace: true, want: wire.OK},
		{want: wire.NoKey},
	} {
		o := migration.AdminCommand{
			Command: wire.MIGRATE,
			Node:    1,
			Keys:    []wire.Key{7},
			Copy:    step.copy,
			Replace: step.replace,
		}
		if got := h.order(0, o).Status; got != step.want {
			t.Errorf("%+v: MIGRATE returned %v", step, got)
		}
	}
}

// MIGRATE blocks the source until the target answers or the timeout expires.
func TestMigrateTimeout(t *testing.T) {
	const timeout = 300 * time.Millisecond
	h := newHarness(t, clustered("redis-7.0", 0))
	h.nodes[0].EnableCommandStats()
	h.openSlot(0, 1)
	start := h.Sched.Now()
	h.nodes[1].Pause(start)
	o := &migration.AdminCommand{Command: wire.MIGRATE, Node: 1, Keys: []wire.Key{7}, Timeout: timeout}
	h.sendOrder(0, o)
	h.advance(time.Millisecond)
	if waited := h.expect(wire.OK, 0, get, 7).at.Sub(start); waited < timeout || o.Reply.Status != wire.IOError {
		t.Errorf("GET waited %v and MIGRATE returned %v; want at least %v and IOERR", waited, o.Reply.Status, timeout)
	}
	if log := h.nodes[0].Info(h.Sched.Now(), "slowlog get"); strings.Count(log, `"migrate"`) != 1 {
		t.Errorf("SLOWLOG does not list MIGRATE exactly once:\n%s", log)
	}
}

func TestAtomicMigration(t *testing.T) {
	slot0 := []slots.Range{{First: 0, Last: 0}}
	for version, o := range map[string]migration.AdminCommand{
		"valkey-9":  {Command: wire.MIGRATESLOTS, To: 0, Node: 1, Ranges: slot0},
		"redis-8.4": {Command: wire.MIGRATIONIMPORT, To: 1, Node: 0, Ranges: slot0},
	} {
		t.Run(version, func(t *testing.T) {
			h := newHarness(t, clustered(version, 1))
			if a := h.order(int(o.To), o); a.Failed() {
				t.Fatalf("%v returned %+v", o.Command, a)
			}
			exported := false
			for i := 0; h.do(0, set, wire.Key(i%keyCount)).Status == wire.OK; i++ {
				exported = exported || h.nodes[0].IsExporting()
			}
			h.advance(2 * time.Second)
			if !exported || h.nodes[0].IsExporting() {
				t.Errorf("Exports = %v during the migration and %v after it", exported, h.nodes[0].IsExporting())
			}
			h.checkKeys(0, keyCount, 0, 0, keyCount, 0)
			h.checkOwner(1)
			h.expect(wire.Moved, 0, get)
			h.checkNoLeaks()
		})
	}
}
