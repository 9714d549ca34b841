package fault

import (
	"slices"
	"testing"

	"hotslot/sim/client"
	"hotslot/sim/deployment"
)

// An override moves nodes to the given machine, or to the next machine in the given zone.
// If every node has its own machine, only the zone changes.
func TestPlacement(t *testing.T) {
	primaries, replicas := Selector{Kind: AtPrimaries, I: 0, J: 2}, Selector{Kind: AtReplicas, I: 0, J: 2}
	zone := func(i int) Selector { return Selector{Kind: AtZone, I: i} }
	for _, tt := range []struct {
		place           Placement
		machines, zones []int // for primaries 0 to 2, then their replicas
	}{
		{Placement{}, []int{0, 1, 2, 3, 4, 5}, []int{0, 0, 0, 0, 0, 0}},
		{Placement{Machines: 4, Zones: 2}, []int{0, 1, 2, 1, 2, 3}, []int{0, 1, 0, 1, 0, 1}},
		{Placement{Machines: 4, Zones: 2, Overrides: []PlacementOverride{{primaries, zone(0)}, {replicas, zone(1)},
			{Selector{Kind: AtReplica, I: 2}, Selector{Kind: AtMachine, I: 0}}}},
			[]int{0, 2, 2, 1, 3, 0}, []int{0, 0, 0, 1, 1, 0}},
		{Placement{Zones: 2, Overrides: []PlacementOverride{{primaries, zone(1)}}}, []int{0, 1, 2, 3, 4, 5},
			[]int{1, 1, 1, 1, 0, 1}},
		{Placement{Zones: 3}, []int{0, 1, 2, 3, 4, 5}, []int{0, 1, 2, 1, 2, 0}},
	} {
		m := Map{System: &deployment.System{Shape: client.Topology{Primaries: 3, Replicas: 1}}, Placement: tt.place}
		var machines, zones []int
		for id := range 6 {
			machines, zones = append(machines, m.Machine(id)), append(zones, m.Zone(id))
		}
		if !slices.Equal(machines, tt.machines) || !slices.Equal(zones, tt.zones) {
			t.Errorf("%+v: got machines %v and zones %v, want %v and %v",
				tt.place, machines, zones, tt.machines, tt.zones)
		}
	}
}
