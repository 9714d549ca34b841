package wire

import (
	"slices"

	"hotslot/sim"
)

// An Address identifies one of the network addresses that a node has had, counting from 0. No address is
// used twice, so packets for an earlier one reach nobody.
type Address uint32

// Addresses holds the address of each node, as one party knows them. It is immutable, so packets and slot maps
// can share it. In the zero value, every node has its first address.
type Addresses struct{ byNode *[]Address }

// Of returns the address of node.
func (a Addresses) Of(node sim.ActorID) Address {
	if a.byNode == nil || int(node) >= len(*a.byNode) {
		return 0
	}
	return (*a.byNode)[node]
}

// With returns a copy of a in which node has the given address.
func (a Addresses) With(node sim.ActorID, address Address) Addresses {
	if a.Of(node) == address {
		return a
	}
	var byNode []Address
	if a.byNode != nil {
		byNode = slices.Clone(*a.byNode)
	}
	byNode = append(byNode, make([]Address, max(0, int(node)+1-len(byNode)))...)
	byNode[node] = address
	return Addresses{&byNode}
}

// IsZero reports whether a is the zero value.
func (a Addresses) IsZero() bool { return a.byNode == nil }
