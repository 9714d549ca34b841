package gossip

import (
	"slices"

	"hotslot/sim/slots"
)

// A nodeset is a sorted set of nodes. Apart from the roster, these sets are usually small.
type nodeset []slots.Owner

// add adds node and reports whether the set changed.
func (n *nodeset) add(node slots.Owner) bool {
	if last := len(*n) - 1; last < 0 || (*n)[last] < node { // fast path for nodes added in order, as at startup
		*n = append(*n, node)
		return true
	}
	i, found := slices.BinarySearch(*n, node)
	if !found {
		*n = slices.Insert(*n, i, node)
	}
	return !found
}

// remove removes node if it is present.
func (n *nodeset) remove(node slots.Owner) {
	if i, found := slices.BinarySearch(*n, node); found {
		*n = slices.Delete(*n, i, i+1)
	}
}

// put adds or removes node, so that its membership in the set matches the boolean
// argument.
func (n *nodeset) put(node slots.Owner, in bool) {
	if in {
		n.add(node)
	} else {
		n.remove(node)
	}
}

// has reports whether the set contains node.
func (n nodeset) has(node slots.Owner) bool {
	_, found := slices.BinarySearch(n, node)
	return found
}
