package migration

import (
	"fmt"
	"slices"

	"hotslot/sim/slots"
)

// Isolate plans to give slot a dedicated node. If the slot shares its node and some node
// owns no slots, the slot moves to the first empty node. Otherwise all other slots move off
// its current node.
//
// In the second case, slots with nonzero usage move heaviest first, each to the least
// loaded node. Unused slots are then handed out in ascending order to even out the slot
// counts.
//
// Isolate returns an error if slot is out of range, there is only one primary, or the
// layout or the usage is invalid.
func Isolate(l *Layout, usage *SlotUsage, slot slots.Slot) (*Plan, error) {
	s, err := newUsageByNode(l, usage)
	switch {
	case err != nil:
		return nil, err
	case slot >= slots.Count:
		return nil, fmt.Errorf("slot %d is out of range: slots are numbered 0 to %d", slot, slots.Count-1)
	case len(l.Nodes) < 2:
		return nil, fmt.Errorf("cannot isolate a slot in a cluster with only one primary")
	}
	counts, home := l.Counts(), s.nodeOf[slot]
	p := new(Plan)
	if empty := slices.Index(counts, 0); counts[home] > 1 && empty >= 0 {
		p.Move(slot, l.Nodes[home], l.Nodes[empty])
	} else {
		s.moveOthers(slot, counts)
		for target, node := range l.Nodes {
			for other := range slots.Slot(slots.Count) {
				if s.nodeOf[other] == target && l.Owners[other] == l.Nodes[home] && target != home {
					p.Move(other, l.Nodes[home], node)
				}
			}
		}
	}
	switch {
	case s.exceedsMean(slot):
		p.Outcome, p.Slot = Bottleneck, slot
	case len(p.Moves) == 0:
		p.Outcome = Balanced
	}
	return p, nil
}

// moveOthers moves all other slots off the isolated slot's node. The counts slice
// holds the number of slots on each node.
func (s *usageByNode) moveOthers(isolated slots.Slot, counts []int) {
	home := s.nodeOf[isolated]
	// Give the home node an impossibly high usage so that it is never chosen as a target.
	rest := &usageByNode{Layout: s.Layout, usage: s.usage, nodeOf: s.nodeOf, nodes: slices.Clone(s.nodes)}
	rest.nodes[home] = s.total + 1
	for _, slot := range s.slotsOf(home) {
		if slot != isolated {
			target := rest.idlest()
			s.assign(slot, target)
			rest.nodes[target] += s.usage[slot]
			counts[target]++
			counts[home]--
		}
	}
	assigned := make([]int, len(counts)) // unused slots to assign to each node
	for range counts[home] - 1 {
		fewest := -1
		for node := range counts {
			if node != home && (fewest < 0 || counts[node]+assigned[node] < counts[fewest]+assigned[fewest]) {
				fewest = node
			}
		}
		assigned[fewest]++
	}
	target := 0
	for slot := range slots.Slot(slots.Count) {
		if s.nodeOf[slot] != home || slot == isolated {
			continue
		}
		for assigned[target] == 0 {
			target++
		}
		assigned[target]--
		s.assign(slot, target)
	}
}
