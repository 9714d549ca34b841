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
	mine := cl.peer[node].claim
	if mine == c {
		return true
	}
	if mine != nil && *mine != *c || mine == nil && !cl.matches(node, c) {
		return false
	}
	cl.peer[node].claim = c // so that the next comparison is one of pointers
	return true
}

// matches compares a claim with the table, range by range. It makes no set of the node's slots: one for each pair of
// nodes takes a gigabyte when 330 of 1,000 primaries fail.
func (cl *cluster) matches(node slots.Owner, c *Claim) bool {
	if c.Len() != int(cl.peer[node].owned) {
		return false
	}
	for claimed := range c.Ranges {
		for _, owner := range cl.table.RunsIn(claimed) {
			if owner != node {
				return false
			}
		}
	}
	return true
}
