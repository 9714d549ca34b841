package gossip

import "hotslot/sim/slots"

// A Claim is the set of slots that a node claims (the bitmap in the header). Packets share it, so it never
// changes after it was sent; equal pointers are equal sets.
type Claim = slots.Set

// claimOf returns the slots of a node.
func (cl *cluster) claimOf(node slots.Owner) *Claim {
	if cl.peer[node].claim == nil {
		cl.peer[node].claim = cl.table.Owned(node)
	}
	return cl.peer[node].claim
}

// agrees reports whether a claim is equal to the slots of a node in the table.
func (cl *cluster) agrees(node slots.Owner, c *Claim) bool {
	if cl.peer[node].claim == c {
		return true
	}
	if *cl.claimOf(node) != *c {
		return false
	}
	cl.peer[node].claim = c // so that the next comparison is one of pointers
	return true
}
