package migration

import (
	"fmt"
	"slices"

	"hotslot/sim/slots"
)

// Balance plans a small number of moves that bring every node's usage down to a
// limit. The limit is the given percentage above the mean node usage or the
// heaviest slot's usage, whichever is greater. It returns an error if percent is
// outside the range 0 to 100, or if the layout or the usage is invalid.
//
// If the heaviest slot alone exceeds the mean, its node remains the bottleneck under any
// plan. In that case slots with less than 0.1% of the total usage stay in place, and
// nothing moves unless the busiest node's usage drops by at least 1%.
//
// Balance uses the greedy algorithm of Aggarwal, Motwani and Zhu, "The load rebalancing
// problem" (2003). It removes as few slots as possible from each overloaded node, heaviest
// first, except that the last slot removed is the lightest one that brings the
// node within the limit. It then assigns the removed slots, heaviest first, to the
// least loaded node. This gives two guarantees:
//
//   - If the result meets the limit, no plan meets it with fewer moves.
//   - No node ends above the greater of the limit and mean + (1 - 1/nodes) * heaviest slot.
//     The latter is less than twice the optimum.
//
// If the result misses the limit, Balance tries again, this time pinning each node's
// heaviest slot if that slot alone exceeds the mean by more than the given
// percentage. The second attempt may use more moves than necessary. Balance
// returns the plan with the lower peak usage, or the shorter plan if they tie.
func Balance(l *Layout, usage *SlotUsage, percent Decimal) (*Plan, error) {
	s, err := newUsageByNode(l, usage)
	if err != nil {
		return nil, err
	}
	if percent < 0 || percent > 100*One {
		return nil, fmt.Errorf("the tolerance above the mean must be between 0%% and 100%%")
	}
	slot, bottleneck := s.heaviest()
	before := s.nodes[s.busiest()]
	fair := usageLimit(s.total, len(s.nodes), percent)
	limit := max(fair, usageLimit(usage[slot], 1, percent))
	retry, _ := newUsageByNode(l, usage)
	p := s.balance(limit, usage[slot])
	if s.nodes[s.busiest()] > limit {
		q := retry.balance(limit, fair)
		peak, retryPeak := s.nodes[s.busiest()], retry.nodes[retry.busiest()]
		if retryPeak < peak || retryPeak == peak && q.Len() < p.Len() {
			s, p = retry, q
		}
	}
	if bottleneck && !s.improvedEnough(before) {
		p.Moves = nil
	}
	return s.setOutcome(p), nil
}

// balance plans moves that bring every node down to limit. A node's heaviest slot stays in
// place if its usage exceeds the keep threshold.
func (s *usageByNode) balance(limit, keep int64) *Plan {
	var removed []slots.Slot
	source := slices.Clone(s.nodeOf)
	for node := range s.nodes {
		for _, slot := range s.surplus(node, limit, keep) {
			removed = append(removed, slot)
			s.nodes[node] -= s.usage[slot]
		}
	}
	s.sortByUsage(removed)
	p := new(Plan)
	for _, slot := range removed {
		target := s.idlest()
		s.nodes[target] += s.usage[slot]
		s.nodeOf[slot] = target
		if target != source[slot] {
			p.Moves = append(p.Moves, slotMove(slot, s.Nodes[source[slot]], s.Nodes[target]))
		}
	}
	return p
}

// surplus returns the fewest slots that node must give up to get down to limit.
func (s *usageByNode) surplus(node int, limit, keep int64) []slots.Slot {
	excess := s.nodes[node] - limit
	if excess <= 0 {
		return nil
	}
	own := s.slotsOf(node)
	if s.usage[own[0]] > keep {
		own = own[1:]
	}
	if _, bottleneck := s.heaviest(); bottleneck {
		own = slices.DeleteFunc(own, func(slot slots.Slot) bool { return s.usage[slot] < s.total/1000 })
	}
	var removed []slots.Slot
	for i := 0; excess > 0 && i < len(own); i++ {
		last := i
		for last+1 < len(own) && s.usage[own[last+1]] >= excess {
			last++
		}
		removed = append(removed, own[last])
		excess -= s.usage[own[last]]
	}
	return removed
}
