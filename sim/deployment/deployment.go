// Package deployment holds the parts of one simulated deployment: its nodes,
// Sentinels, clients, proxy and network.
//
// It gives the global view that no real process has. Packages fault and
// operator use it to change the cluster, and package checker uses it to
// observe the cluster, so none of them depends on another for access.
package deployment

import (
	"fmt"

	"hotslot/sim"
	"hotslot/sim/client"
	"hotslot/sim/clientstats"
	"hotslot/sim/keyspace"
	"hotslot/sim/network"
	"hotslot/sim/node"
	"hotslot/sim/proxy"
	"hotslot/sim/serverstats"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// A System is a cluster and its clients. It exposes the true state of every component,
// whereas each node and client has only its own, possibly stale, view.
type System struct {
	Shape     client.Topology
	Span      clientstats.Span // measured interval
	Sched     *sim.Scheduler[wire.Message]
	Net       *network.Network
	Nodes     []*node.Node // initial primaries, then their replicas, then nodes added later
	Sentinels []*node.Sentinel
	Client    *client.Client // the application's client
	// the client that connects to the nodes: the proxy's if there is one, otherwise Client
	Caller    *client.Client
	Proxy     *proxy.Proxy            // nil without a proxy
	Recorders []*clientstats.Recorder // one per workload
	Meter     *serverstats.Meter
	Index     *keyspace.Index // nil if the keys' slots are unknown
	Keys      keyspace.Dataset
}

// IsInitial reports whether id is an initial node or a Sentinel, as opposed to a node that is
// added during the run.
func (s *System) IsInitial(id int) bool {
	return id < s.Shape.InitialNodes() || id >= s.Shape.Nodes() || s.Shape.HasJoined(id)
}

// IsIsolated reports whether node id knows none of the other nodes, for example because its
// CLUSTER MEET handshake timed out. It returns false in a single-node cluster.
func (s *System) IsIsolated(id int) bool {
	for other := range s.Nodes {
		if other != id && s.Nodes[id].GossipState().Knows(slots.Owner(other)) {
			return false
		}
	}
	return len(s.Nodes) > 1
}

// Primaries returns the running primaries in ID order. It omits added nodes that have not
// joined the cluster.
func (s *System) Primaries() (primaries []slots.Owner) {
	for id, n := range s.Nodes {
		if n.Up() && n.PrimaryOf() == slots.Owner(id) && (s.IsInitial(id) || !s.IsIsolated(id)) {
			primaries = append(primaries, slots.Owner(id))
		}
	}
	return primaries
}

// OwnerOf returns the owner of slot, or slots.None if it has none.
//
// Running nodes vote with their slot maps. A node that claims the slot for itself
// takes precedence over any node that does not, because the others may not have
// learned of a move yet. Ties go to the lowest ID. With Sentinels, the owner is
// [System.SentinelPrimary].
func (s *System) OwnerOf(slot slots.Slot) slots.Owner {
	if len(s.Sentinels) > 0 {
		return s.SentinelPrimary()
	}
	votes := append(make([]int, 0, 32), make([]int, len(s.Nodes)+1)...) // avoids allocation in small clusters
	for id, n := range s.Nodes {
		if n.Up() {
			owner := min(int(n.SlotMap()[slot]), len(s.Nodes))
			votes[owner]++
			if owner == id {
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

// SentinelPrimary returns the primary according to the Sentinel with the highest config
// epoch. The system must have at least one Sentinel.
func (s *System) SentinelPrimary() slots.Owner {
	latest := s.Sentinels[0].State()
	for _, other := range s.Sentinels[1:] {
		if other.State().ConfigEpoch() > latest.ConfigEpoch() {
			latest = other.State()
		}
	}
	return latest.Primary()
}

// ReplicaOf returns the ID of the jth running replica of slot's owner, counting from 0 in
// ID order. It returns -1 if there is no such replica.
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

// NodeName returns the name that reports use for a node, such as "primary 0", "replica
// 0.1", "added 0" or "sentinel 2". The name reflects the node's initial role and does not
// change after a failover.
func (s *System) NodeName(id int) string {
	switch primary, replica := s.Shape.ShardOf(id); {
	case id >= s.Shape.Nodes():
		return fmt.Sprintf("sentinel %d", id-s.Shape.Nodes())
	case primary < 0:
		return fmt.Sprintf("added %d", id-s.Shape.InitialNodes())
	case replica < 0:
		return fmt.Sprintf("primary %d", primary)
	default:
		return fmt.Sprintf("replica %d.%d", primary, replica)
	}
}
