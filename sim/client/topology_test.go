package client

import (
	"slices"
	"testing"

	"hotslot/sim"
	"hotslot/sim/slots"
)

// Place and PrimaryOf agree, and extra replicas are numbered after the regular ones.
func TestShape(t *testing.T) {
	const none = slots.None
	for _, tt := range []struct {
		shape Topology
		want  []slots.Owner
	}{
		{Topology{Primaries: 2}, []slots.Owner{0, 1}},
		{Topology{Primaries: 2, Replicas: 2, Added: 1}, []slots.Owner{0, 1, 0, 0, 1, 1, none}},
		{Topology{Primaries: 3, Replicas: 1, ExtraReplicas: []int{2}}, []slots.Owner{0, 1, 2, 0, 1, 2, 2}},
		{Topology{Primaries: 3, ExtraReplicas: []int{0, 2, 2}, Added: 1}, []slots.Owner{0, 1, 2, 0, 2, 2, none}},
	} {
		s := tt.shape
		if got := s.PrimaryOf(); !slices.Equal(got, tt.want) {
			t.Errorf("%+v: primaries %v, want %v", s, got, tt.want)
		}
		replicas, seen := 0, map[slots.Owner]int{}
		for id, of := range tt.want {
			if of == none || int(of) == id {
				continue
			}
			if p, r := s.ShardOf(id); p != int(of) || r != seen[of] {
				t.Errorf("%+v: node %d is replica %d.%d, want %d.%d", s, id, p, r, of, seen[of])
			}
			seen[of]++
			replicas++
		}
		if s.Primaries+replicas != s.InitialNodes() || s.InitialNodes()+s.Added != s.Nodes() {
			t.Errorf("%+v: %d replicas, %d initial nodes, %d in total", s, replicas, s.InitialNodes(), s.Nodes())
		}
		if s.Added > 0 {
			if p, _ := s.ShardOf(int(sim.ActorID(s.InitialNodes()))); p != -1 {
				t.Errorf("%+v: an added node has primary %d, want -1", s, p)
			}
		}
	}
}
