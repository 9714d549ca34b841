package migration

import (
	"cmp"
	"fmt"
	"math"
	"math/bits"
	"slices"

	"hotslot/sim/slots"
)

// A SlotUsage holds the load on each slot in any one unit, such as commands, CPU
// nanoseconds or bytes. Values must not be negative, and their sum must fit in an int64.
type SlotUsage [slots.Count]int64

// A usageByNode tracks the total usage of each node while a plan is built. Nodes are
// indexes into Layout.Nodes, and the lowest index wins ties.
type usageByNode struct {
	*Layout
	usage  *SlotUsage
	nodeOf []int   // node that each slot is assigned to
	nodes  []int64 // total usage of each node
	total  int64
}

func newUsageByNode(l *Layout, usage *SlotUsage) (*usageByNode, error) {
	if err := l.check(); err != nil {
		return nil, err
	}
	s := &usageByNode{Layout: l, usage: usage, nodeOf: make([]int, slots.Count), nodes: make([]int64, len(l.Nodes))}
	index := l.nodeIndex()
	for slot, owner := range l.Owners {
		switch n := usage[slot]; {
		case n < 0:
			return nil, fmt.Errorf("slot %d has negative usage %d", slot, n)
		case s.total > math.MaxInt64-n:
			return nil, fmt.Errorf("total slot usage overflows int64; use a larger unit")
		}
		s.nodeOf[slot] = index.lookup(owner)
		s.nodes[s.nodeOf[slot]] += usage[slot]
		s.total += usage[slot]
	}
	return s, nil
}

// busiest and idlest return the nodes with the highest and lowest usage.
func (s *usageByNode) busiest() int { return slices.Index(s.nodes, slices.Max(s.nodes)) }
func (s *usageByNode) idlest() int  { return slices.Index(s.nodes, slices.Min(s.nodes)) }

// assign moves slot to node and updates the totals.
func (s *usageByNode) assign(slot slots.Slot, node int) {
	s.nodes[s.nodeOf[slot]] -= s.usage[slot]
	s.nodeOf[slot] = node
	s.nodes[node] += s.usage[slot]
}

// slotsOf returns node's slots with nonzero usage, heaviest first.
func (s *usageByNode) slotsOf(node int) []slots.Slot {
	var own []slots.Slot
	for slot, at := range s.nodeOf {
		if at == node && s.usage[slot] > 0 {
			own = append(own, slots.Slot(slot))
		}
	}
	s.sortByUsage(own)
	return own
}

// sortByUsage sorts slots by descending usage, breaking ties by slot number.
func (s *usageByNode) sortByUsage(own []slots.Slot) {
	slices.SortFunc(own, func(a, b slots.Slot) int {
		return cmp.Or(cmp.Compare(s.usage[b], s.usage[a]), cmp.Compare(a, b))
	})
}

// heaviest returns the slot with the highest usage and whether it alone exceeds the mean
// node usage.
func (s *usageByNode) heaviest() (slot slots.Slot, bottleneck bool) {
	for i, n := range s.usage {
		if n > s.usage[slot] {
			slot = slots.Slot(i)
		}
	}
	return slot, s.exceedsMean(slot)
}

// exceedsMean reports whether the usage of slot exceeds the mean node usage.
func (s *usageByNode) exceedsMean(slot slots.Slot) bool {
	return s.usage[slot] > s.total/int64(len(s.nodes))
}

// usageLimit returns the mean usage per node, increased by the given percentage.
// It rounds up because no plan can bring the busiest node below the rounded-up
// mean.
func usageLimit(usage int64, nodes int, percent Decimal) int64 {
	const whole = uint64(100 * One)
	high, low := bits.Mul64(uint64(usage), whole+uint64(percent))
	n, rest := bits.Div64(high, low, whole*uint64(nodes))
	if rest > 0 {
		n++
	}
	return int64(n)
}

// improvedEnough reports whether the peak node usage is at least 1% lower than before. A
// smaller gain does not justify a migration.
func (s *usageByNode) improvedEnough(before int64) bool {
	return before-s.nodes[s.busiest()] > (before-1)/100
}

// setOutcome sets p.Outcome and returns p.
func (s *usageByNode) setOutcome(p *Plan) *Plan {
	slot, bottleneck := s.heaviest()
	switch {
	case bottleneck:
		p.Outcome, p.Slot = Bottleneck, slot
	case len(p.Moves) == 0:
		p.Outcome = Balanced
	}
	return p
}

// Hottest plans up to maxMoves single-slot moves, each from the currently busiest node to
// the idlest. Each move picks the hottest slot that leaves both nodes below the source's
// previous usage. No slot moves twice, and planning stops early if no slot qualifies. If
// the moves would lower the peak usage by less than 1%, the plan is empty.
//
// It returns an error if maxMoves is less than 1, or if the layout or the usage is invalid.
func Hottest(l *Layout, usage *SlotUsage, maxMoves int) (*Plan, error) {
	s, err := newUsageByNode(l, usage)
	if err != nil {
		return nil, err
	}
	if maxMoves < 1 {
		return nil, fmt.Errorf("the number of moves must be at least 1, not %d", maxMoves)
	}
	before := s.nodes[s.busiest()]
	p := s.hottest(maxMoves)
	if !s.improvedEnough(before) {
		p.Moves = nil
	}
	return s.setOutcome(p), nil
}

func (s *usageByNode) hottest(maxMoves int) *Plan {
	p, moved := new(Plan), make([]bool, slots.Count)
	for range maxMoves {
		source, target := s.busiest(), s.idlest()
		own := s.slotsOf(source)
		i := slices.IndexFunc(own, func(slot slots.Slot) bool {
			return !moved[slot] && s.nodes[target]+s.usage[slot] < s.nodes[source]
		})
		if i < 0 {
			break
		}
		slot := own[i]
		moved[slot] = true
		s.assign(slot, target)
		p.Moves = append(p.Moves, slotMove(slot, s.Nodes[source], s.Nodes[target]))
	}
	return p
}
