package node

import (
	"testing"

	"hotslot/sim/migration"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

func TestSlotAssignment(t *testing.T) {
	h := newHarness(t, clustered("redis-7.0", 0))
	const slot = 5
	for _, step := range []struct {
		command wire.Command
		want    wire.Refusal
	}{
		{wire.ADDSLOTS, wire.SlotBusy},
		{wire.DELSLOTS, wire.Accepted},
		{wire.DELSLOTS, wire.SlotUnassigned},
		{wire.ADDSLOTS, wire.Accepted},
		{wire.BUMPEPOCH, wire.Accepted},
	} {
		if got := h.order(0, migration.AdminCommand{Command: step.command, Slot: slot}).Refusal; got != step.want {
			t.Errorf("%v returned %v, want %v", step.command, got, step.want)
		}
	}
	h.nodes[0].Admin().DelSlots(h.Sched.Now(), []slots.Range{{First: slot, Last: slot}})
	h.expect(wire.SlotNotServed, 0, wire.Message{Command: wire.GET, Slot: slot})
}

func TestReplicatedSetSlotTimesOut(t *testing.T) {
	h := newHarness(t, clustered("valkey-8.0", 1))
	h.nodes[3].Pause(0)
	a := h.order(0, migration.AdminCommand{Command: wire.SETSLOT, Action: wire.Migrating, Node: 1})
	if _, migrating := h.nodes[0].GossipState().MigratingTo(0); a.Status != wire.NoReplicas || migrating {
		t.Errorf("SETSLOT returned %v and migrating = %v; want NOREPLICAS and false", a.Status, migrating)
	}
}

func TestClusterSlotsReplyIsCached(t *testing.T) {
	for version, wantCached := range map[string]bool{"redis-7.0": false, "valkey-8.0": true} {
		h := newHarness(t, clustered(version, 1))
		query := wire.Message{Command: wire.ClusterSlots}
		first, second := h.do(0, query), h.do(0, query)
		if cached := second.ExecTime < first.ExecTime; cached != wantCached || second.Size != first.Size {
			t.Errorf("%s: the replies take %v and %v and have %d and %d bytes",
				version, first.ExecTime, second.ExecTime, first.Size, second.Size)
		}
	}
}
