// Package system holds the parts of one simulated deployment: its nodes,
// Sentinels, clients, proxy and network.
//
// It gives the global view that no real process has. Packages fault and
// operator use it to change the cluster, and package checker uses it to
// observe the cluster, so none of them depends on another for access.
package system

import (
	"fmt"

	"hotslot/sim"
	"hotslot/sim/client"
	"hotslot/sim/keyspace"
	"hotslot/sim/meter"
	"hotslot/sim/metrics"
	"hotslot/sim/network"
	"hotslot/sim/node"
	"hotslot/sim/proxy"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// A System is a cluster with its clients, as it is and not as anybody in it believes. Faults strike it, operators
// change it, and the checker watches it.
type System struct {
	Shape     client.Shape
	Span      metrics.Span // what is measured
	Sched     *sim.Scheduler[wire.Message]
	Net       *network.Network
	Nodes     []*node.Node // primaries, then the replicas of each, then those that join later
	Sentinels []*node.Sentinel
	Client    *client.Client      // of the applications
	Caller    *client.Client      // that talks to the nodes: the applications' or, if there is a proxy, the proxy's
	Proxy     *proxy.Proxy        // nil if there is none
	Recorders []*metrics.Recorder // by workload
	Meter     *meter.Meter
	Index     *keyspace.Index // nil if the slots of keys are not known
	Keys      keyspace.Dataset
}

// Joined reports whether a node, or a Sentinel, is there from the beginning.
func (s *System) Joined(id int) bool { return id < s.Shape.Original() || id >= s.Shape.Nodes() }

// Alone reports whether a node knows no other: its MEET has not been answered in time, and it has given up.
func (s *System) Alone(id int) bool {
	for other := range s.Nodes {
		if other != id && s.Nodes[id].State().Knows(slots.Owner(other)) {
			return false
		}
	}
	return len(s.Nodes) > 1
}

// Primaries returns the primaries of the cluster that are up, in the order of their numbers.
func (s *System) Primaries() (primaries []slots.Owner) {
	for id, n := range s.Nodes {
		if n.Up() && n.PrimaryOf() == slots.Owner(id) && (s.Joined(id) || !s.Alone(id)) {
			primaries = append(primaries, slots.Owner(id))
		}
	}
	return primaries
}

// OwnerOf returns the owner of a slot: the node that says so itself, or of several the one that most of the nodes which
// are up believe. Others may not have heard yet that a slot has moved, so they decide only where nobody says so. If
// opinions are divided evenly, it is the one with the smallest number. With Sentinels, it is the primary of their
// latest configuration.
func (s *System) OwnerOf(slot slots.Slot) slots.Owner {
	if len(s.Sentinels) > 0 {
		return s.SentinelPrimary()
	}
	votes := append(make([]int, 0, 32), make([]int, len(s.Nodes)+1)...) // on the stack, in most clusters
	for id, n := range s.Nodes {
		if n.Up() {
			owner := min(int(n.View()[slot]), len(s.Nodes))
			if votes[owner]++; owner == id {
				votes[owner] += len(s.Nodes)
			}
		}
	}
	best := 0
	for id, n := range votes {
		if n > votes[best] {
			best = id
		}
	}
	if best == len(s.Nodes) {
		return slots.None
	}
	return slots.Owner(best)
}

// SentinelPrimary returns the primary of the latest configuration that a Sentinel has.
func (s *System) SentinelPrimary() slots.Owner {
	latest := s.Sentinels[0].State()
	for _, other := range s.Sentinels[1:] {
		if other.State().ConfigEpoch() > latest.ConfigEpoch() {
			latest = other.State()
		}
	}
	return latest.Primary()
}

// ReplicaOf returns replica number j of the owner of a slot, in the order of their numbers, or -1 if there is none.
func (s *System) ReplicaOf(slot slots.Slot, j int) int {
	owner := s.OwnerOf(slot)
	for id, n := range s.Nodes {
		if n.Up() && slots.Owner(id) != owner && n.PrimaryOf() == owner {
			if j == 0 {
				return id
			}
			j--
		}
	}
	return -1
}

// NodeName returns how reports call a node: "primary 0", "replica 0.1", "added 0". It is what the node was at the
// beginning, whatever it has become.
func (s *System) NodeName(id int) string {
	switch primary, replica := s.Shape.Place(id); {
	case id >= s.Shape.Nodes():
		return fmt.Sprintf("sentinel %d", id-s.Shape.Nodes())
	case primary < 0:
		return fmt.Sprintf("added %d", id-s.Shape.Original())
	case replica < 0:
		return fmt.Sprintf("primary %d", primary)
	default:
		return fmt.Sprintf("replica %d.%d", primary, replica)
	}
}
