package client

import (
	"hotslot/sim"
	"hotslot/sim/slots"
)

// A Shape says which node is where. Primary i is actor i. Replicas come next: first
// those that all primaries have, in the order of their primaries, then those in More.
// Nodes that join the cluster later come last. Sentinels are no nodes: they follow those.
type Shape struct {
	Primaries int
	Replicas  int   // of each primary
	More      []int // the primary of each further replica
	Added     int
	Sentinels int
	By        slots.Distribution // of keys over primaries
	Owners    *slots.Table       // who owns each slot at first; nil: as redis-cli --cluster create assigns them
}

// Hosts returns how many nodes and Sentinels there are, or will be.
func (s *Shape) Hosts() int { return s.Nodes() + s.Sentinels }

// sentinels returns the addresses of the Sentinels.
func (s *Shape) sentinels() (ids []sim.ActorID) {
	for i := range s.Sentinels {
		ids = append(ids, sim.ActorID(s.Nodes()+i))
	}
	return ids
}

// Table returns who owns each slot at first. It must not be changed.
func (s *Shape) Table() *slots.Table {
	if s.Owners != nil {
		return s.Owners
	}
	return slots.Division{Primaries: s.Primaries, By: s.By}.Table()
}

// Nodes returns how many nodes there are, or will be.
func (s *Shape) Nodes() int { return s.Original() + s.Added }

// Original returns how many nodes there are at the beginning.
func (s *Shape) Original() int { return s.Primaries*(1+s.Replicas) + len(s.More) }

// Place returns whose replica a node is at the beginning, and which one. A primary is
// replica -1 of itself, and a node that joins later is of primary -1.
func (s *Shape) Place(node int) (primary, replica int) {
	i := node - s.Primaries
	switch regular := s.Primaries * s.Replicas; {
	case i < 0:
		return node, -1
	case i < regular:
		return i / s.Replicas, i % s.Replicas
	case i < regular+len(s.More):
		primary, replica = s.More[i-regular], s.Replicas
		for _, earlier := range s.More[:i-regular] {
			if earlier == primary {
				replica++
			}
		}
		return primary, replica
	}
	return -1, -1
}

// PrimaryOf returns the primary of each node at the beginning: itself for a primary,
// slots.None for a node that joins later.
func (s *Shape) PrimaryOf() []slots.Owner {
	of := make([]slots.Owner, s.Nodes())
	for node := range of {
		of[node] = slots.None
		if primary, _ := s.Place(node); primary >= 0 {
			of[node] = slots.Owner(primary)
		}
	}
	return of
}
