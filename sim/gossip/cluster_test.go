package gossip

import (
	"slices"
	"testing"
	"time"

	"hotslot/internal/scenario/schema"
	"hotslot/sim"
	"hotslot/sim/slots"
	"hotslot/sim/versions"
)

// TestClaimsMatchTable checks that cached claims and slot counts stay consistent with the
// table as slots change owner at random.
func TestClaimsMatchTable(t *testing.T) {
	const nodes = 5
	cl := cluster{nodes: newNodes(&Env{Config: schema.Default[Config](), Names: make([]Name, nodes)}, 0)}
	cl.unassignedSlots = slots.Count
	cl.table = slots.SingleOwner(slots.None)
	draws := sim.NewStream(1, "test/owners")
	for i := range uint64(3000) {
		d := draws.At(i)
		slot, to := slots.Slot(d%64*200), slots.Owner(d>>32%(nodes+1))
		if to == nodes {
			to = slots.None
		}
		old := cl.claimOf(0)
		changes := old.Has(slot) != (to == 0)
		cl.setOwner(singleSlot(slot), to)
		if agrees := cl.claimMatches(0, old); agrees == changes {
			t.Fatalf("step %d: after moving slot %d to node %d, claimMatches(old claim) = %v", i, slot, to, agrees)
		}
		assigned := 0
		for node := range slots.Owner(nodes) {
			assigned += cl.Slots(node)
			if c := cl.claimOf(node); c.Len() != cl.Slots(node) || c.Has(slot) != (node == to) {
				t.Fatalf("step %d: node %d claims %d slots but owns %d", i, node, c.Len(), cl.Slots(node))
			}
		}
		if assigned+cl.unassignedSlots != slots.Count {
			t.Fatalf("step %d: %d assigned + %d unassigned slots, want 16384 in total", i, assigned, cl.unassignedSlots)
		}
	}
}

// TestTableIsCopiedOnWrite checks that nodes share the layout's table until one of them
// changes it.
func TestTableIsCopiedOnWrite(t *testing.T) {
	behavior, _, _ := versions.Lookup("redis-7.0")
	env := &Env{Config: config(5 * time.Second), Behavior: behavior, Names: make([]Name, 2)}
	layout := &Layout{Slots: slots.Even(2), PrimaryOf: []slots.Owner{0, 1}, Epochs: []uint64{1, 2}}
	one, other := New(env, 0, layout), New(env, 1, layout)
	view := one.Table()
	if view != other.Table() {
		t.Error("nodes do not share the initial table")
	}
	one.TableCopied = func(table *slots.Table) { view = table }
	one.setOwner(singleSlot(0), 1)
	one.setOwner(singleSlot(1), 1)
	if view[0] != 1 || view[1] != 1 || *other.Table() != *slots.Even(2) {
		t.Errorf("first two owners = %v on the changed node and %v on the other, want [1 1] and [0 0]", view[:2],
			other.Table()[:2])
	}
}

// singleSlot returns the range that contains only slot.
func singleSlot(slot slots.Slot) slots.Range { return slots.Range{First: slot, Last: slot} }

// TestClaimOfImportedSlot checks that a claim wins slots with a lower configEpoch, except for
// importing slots in versions that protect them.
func TestClaimOfImportedSlot(t *testing.T) {
	for version, want := range map[string]int{"redis-7.0": 2, "valkey-9": 3} {
		behavior, _, _ := versions.Lookup(version)
		env := &Env{Config: config(5 * time.Second), Behavior: behavior, Names: make([]Name, 3)}
		s := New(env, 2, &Layout{Slots: slots.Even(3), PrimaryOf: []slots.Owner{0, 1, 2}, Epochs: []uint64{1, 2, 3}})
		s.openSlots.put(1, 0, true)
		claim := *s.claimOf(1)
		claim.Put(slots.Range{First: 0, Last: 2}, true)
		claim.Add(slots.Count - 1)
		if won := s.slotsWon(1, 2, &claim); won.Len() != want || !won.Has(0) || !won.Has(2) {
			t.Errorf("%s: won %v, want %d slots including 0 and 2", version, slices.Collect(won.Ranges), want)
		}
	}
}
