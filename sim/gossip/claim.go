package gossip

import "hotslot/sim/slots"

// A Claim is the set of slots that a node claims (the bitmap in the packet header). Claims are
// shared between packets and must not be modified once sent, so equal pointers imply equal
// sets.
type Claim = slots.Set

// claimOf returns the slots that node owns in the slot table. The result is cached.
func (cl *cluster) claimOf(node slots.Owner) *Claim {
	if cl.peer[node].claim == nil {
		cl.peer[node].claim = cl.table.Owned(node)
	}
	return cl.peer[node].claim
}

// claimMatches reports whether c is exactly the set of slots that node owns in the slot table.
func (cl *cluster) claimMatches(node slots.Owner, c *Claim) bool {
	cached := cl.peer[node].claim
	if cached == c {
		return true
	}
	if cached != nil && *cached != *c || cached == nil && !cl.claimMatchesTable(node, c) {
		return false
	}
	cl.peer[node].claim = c // the next call then needs only a pointer comparison
	return true
}

// claimMatchesTable compares c with the slot table range by range. It avoids building node's
// slot set, because one set per pair of nodes takes a gigabyte when 330 of 1,000 primaries
// fail.
func (cl *cluster) claimMatchesTable(node slots.Owner, c *Claim) bool {
	if c.Len() != int(cl.peer[node].numSlots) {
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
