package client

import (
	"hotslot/sim"
	"hotslot/sim/slots"
)

// A Topology describes the nodes of a deployment and how they are numbered. The
// primaries come first, starting at 0. They are followed by the regular replicas
// grouped by primary, the extra replicas, the nodes that are added during
// the run, and finally the Sentinels.
type Topology struct {
	Primaries     int
	Replicas      int   // regular replicas per primary
	ExtraReplicas []int // primary of each extra replica
	Added         int   // nodes that join during the run
	Sentinels     int
	Distribution  slots.Distribution // how keys are assigned to primaries
	Owners        *slots.Table       // initial slot owners; if nil, the default assignment
	Known         *slots.Table       // the owners that the clients know at the start; if nil, the actual ones
	// Joined holds the primary of each added node that is in the cluster from the start, and slots.None for the others.
	// A replica must follow its primary. It may be nil.
	Joined []slots.Owner
}

// Hosts returns the number of nodes and Sentinels, including nodes added during the run.
func (s *Topology) Hosts() int { return s.Nodes() + s.Sentinels }

// sentinels returns the actor IDs of the Sentinels.
func (s *Topology) sentinels() (ids []sim.ActorID) {
	for i := range s.Sentinels {
		ids = append(ids, sim.ActorID(s.Nodes()+i))
	}
	return ids
}

// Table returns the initial owner of each slot. The caller must not modify it.
func (s *Topology) Table() *slots.Table {
	if s.Owners != nil {
		return s.Owners
	}
	return slots.Division{Primaries: s.Primaries, By: s.Distribution}.Table()
}

// Nodes returns the number of nodes, including those added during the run.
func (s *Topology) Nodes() int { return s.InitialNodes() + s.Added }

// InitialNodes returns the number of nodes at the start of the run.
func (s *Topology) InitialNodes() int { return s.Primaries*(1+s.Replicas) + len(s.ExtraReplicas) }

// ShardOf returns a node's initial primary and its index among that primary's
// replicas. It returns (node, -1) for a primary and (-1, -1) for a node added later.
func (s *Topology) ShardOf(node int) (primary, replica int) {
	i := node - s.Primaries
	switch regular := s.Primaries * s.Replicas; {
	case i < 0:
		return node, -1
	case i < regular:
		return i / s.Replicas, i % s.Replicas
	case i < regular+len(s.ExtraReplicas):
		primary, replica = s.ExtraReplicas[i-regular], s.Replicas
		for _, earlier := range s.ExtraReplicas[:i-regular] {
			if earlier == primary {
				replica++
			}
		}
		return primary, replica
	}
	return -1, -1
}

// PrimaryOf returns the initial primary of each node. The entry is the node itself
// for a primary, and slots.None for a node added later.
func (s *Topology) PrimaryOf() []slots.Owner {
	primaries := make([]slots.Owner, s.Nodes())
	for node := range primaries {
		primaries[node] = slots.None
		if primary, _ := s.ShardOf(node); primary >= 0 {
			primaries[node] = slots.Owner(primary)
		}
	}
	copy(primaries[s.InitialNodes():], s.Joined)
	return primaries
}

// HasJoined reports whether node is an added node that is in the cluster from the start.
func (s *Topology) HasJoined(node int) bool {
	i := node - s.InitialNodes()
	return i >= 0 && i < len(s.Joined) && s.Joined[i] != slots.None
}
