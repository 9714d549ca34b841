package migration

import (
	"fmt"
	"slices"

	"hotslot/sim/slots"
)

// Drain plans to spread all slots of the given nodes over the remaining primaries. It
// behaves like redis-cli --cluster rebalance with those nodes at weight 0, so it also
// rebalances the remaining primaries according to r. It returns an error if one of the
// nodes is not in the layout, or if [Rebalance] fails.
func Drain(l *Layout, nodes []slots.Owner, r RebalanceOptions) (*Plan, error) {
	r.Weights = slices.Clone(r.Weights)
	if r.Weights == nil {
		r.Weights = slices.Repeat([]Decimal{One}, len(l.Nodes))
	}
	for _, node := range nodes {
		i := slices.Index(l.Nodes, node)
		if i < 0 {
			return nil, fmt.Errorf("node %d is not a primary in this cluster", node)
		}
		if i < len(r.Weights) {
			r.Weights[i] = 0
		}
	}
	if l.slotCount(nodes) == 0 {
		return &Plan{Outcome: Balanced}, l.check()
	}
	return Rebalance(l, r)
}

// DrainTo plans to move all slots of the given nodes to target, like redis-cli --cluster
// reshard with the slot count set to their total. It returns the same errors as [Reshard].
func DrainTo(l *Layout, nodes []slots.Owner, target slots.Owner) (*Plan, error) {
	count := l.slotCount(nodes)
	unknown := func(node slots.Owner) bool { return !l.has(node) }
	if count == 0 && l.has(target) && !slices.ContainsFunc(nodes, unknown) {
		return &Plan{Outcome: Balanced}, l.check()
	}
	return Reshard(l, nodes, target, max(1, count))
}

// slotCount returns the total number of slots owned by nodes.
func (l *Layout) slotCount(nodes []slots.Owner) (count int) {
	for _, owner := range l.Owners {
		if slices.Contains(nodes, owner) {
			count++
		}
	}
	return count
}
