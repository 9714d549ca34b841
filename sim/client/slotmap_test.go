package client

import (
	"slices"
	"testing"

	"pgregory.net/rapid"

	"hotslot/sim"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// uniformViews is a ClusterViews in which all nodes agree.
type uniformViews struct {
	table     slots.Table
	primaryOf []slots.Owner
}

func (s *uniformViews) View(sim.ActorID) *slots.Table { return &s.table }

func (s *uniformViews) PrimaryOf(_, other sim.ActorID, _ wire.Command) slots.Owner {
	return s.primaryOf[other]
}

func (s *uniformViews) InSync(sim.ActorID) bool { return true }

func TestRoles(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		const nodes = 12
		primaryOf := make([]slots.Owner, nodes)
		for i := range primaryOf {
			primaryOf[i] = slots.Owner(i)
			if d := rapid.IntRange(-1, nodes-1).Draw(t, "primary"); d < 0 {
				primaryOf[i] = slots.None
			} else if d < 3 {
				primaryOf[i] = slots.Owner(d)
			}
		}
		r := newRoles(primaryOf)
		for node := range slots.Owner(nodes) {
			var want []sim.ActorID
			for i, primary := range primaryOf {
				if primary == node && i != int(node) {
					want = append(want, sim.ActorID(i))
				}
			}
			if got := r.replicas(node); !slices.Equal(got, want) {
				t.Fatalf("replicas(%d) = %v, want %v", node, got, want)
			}
			_, known := slices.BinarySearch(r.known, sim.ActorID(node))
			if known != (primaryOf[node] != slots.None) {
				t.Fatalf("node %d with primary %d: known = %v", node, primaryOf[node], known)
			}
		}
		for old := range slots.Owner(3) {
			for _, owner := range r.replicas(old) {
				checkFailover(t, r, old, slots.Owner(owner))
			}
		}
	})
}

// checkFailover compares the roles before and after owner replaces old.
func checkFailover(t *rapid.T, r *roles, old, owner slots.Owner) {
	after := r.withFailover(old, owner)
	want := slices.Clone(r.replicas(old))
	want[slices.Index(want, sim.ActorID(owner))] = sim.ActorID(old)
	want = append(want, r.replicas(owner)...)
	if got := after.replicas(owner); !slices.Equal(got, want) {
		t.Fatalf("after node %d replaces %d, its replicas are %v, want %v", owner, old, got, want)
	}
	for node := range slots.Owner(len(r.primaryOf)) {
		if node != owner && !slices.Equal(after.replicas(node), r.replicas(node)) {
			t.Fatalf("replicas of node %d changed to %v from %v", node, after.replicas(node), r.replicas(node))
		}
	}
}

// Processes that load the same view share one slot map, and reloading it does not allocate.
func TestSlotMapsAreShared(t *testing.T) {
	s := &uniformViews{table: *slots.Even(2), primaryOf: []slots.Owner{0, 1, 0, 1}}
	var in mapInterner
	first := in.load(s, 0, 4, wire.ClusterSlots)
	if again := in.load(s, 3, 4, wire.ClusterSlots); again != first {
		t.Error("equal slot maps are not shared")
	}
	if allocs := testing.AllocsPerRun(10, func() { in.load(s, 1, 4, wire.ClusterSlots) }); allocs != 0 {
		t.Errorf("loading a known map took %g allocations", allocs)
	}
	s.primaryOf[0], s.primaryOf[2] = 2, 2
	if changed := in.load(s, 0, 4, wire.ClusterSlots); changed.roles == first.roles || len(changed.replicas(2)) != 1 {
		t.Error("the loaded map does not reflect the failover")
	}
	r := in.afterMoved(first.roles, 0, 2)
	if r == first.roles || r != in.afterMoved(first.roles, 0, 2) || in.afterMoved(r, 0, 2) != r {
		t.Error("roles derived from the same MOVED are not shared")
	}
	if in.afterMoved(first.roles, 0, 3) != first.roles || in.afterMoved(first.roles, slots.None, 2) != first.roles {
		t.Error("moving a slot to another shard changed the roles")
	}
}

func TestInitialTable(t *testing.T) {
	shifted := slots.Even(4)
	for s, owner := range shifted {
		shifted[s] = (owner + 1) % 4
	}
	for name, want := range map[string]*slots.Table{
		SlotMapCurrent:         slots.Even(4),
		SlotMapShifted:         shifted,
		SlotMapPrimaries + "3": slots.Even(3),
		SlotMapPrimaries + "9": slots.Even(4), // limited to the four that exist
	} {
		if *initialTable(name, &Topology{Primaries: 4}) != *want {
			t.Errorf("wrong table for %q", name)
		}
	}
}

func (s *uniformViews) Addresses(sim.ActorID) wire.Addresses { return wire.Addresses{} }
