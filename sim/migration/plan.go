package migration

import (
	"fmt"
	"slices"

	"hotslot/sim/slots"
)

// A Layout describes slot ownership in a cluster and is the input to every planner. A valid
// layout has at least one node, lists no node twice, and assigns every slot to one of its
// nodes.
type Layout struct {
	// Owners maps each slot to one of Nodes or to slots.None.
	Owners *slots.Table
	// Nodes lists the primaries in redis-cli's order, which breaks ties: first the node
	// given on the command line, then the others as that node's CLUSTER NODES lists them.
	Nodes []slots.Owner
}

// A Move transfers a range of slots from Source to Target in ascending order.
type Move struct {
	slots.Range
	Source, Target slots.Owner
}

// slotMove returns a Move for a single slot.
func slotMove(slot slots.Slot, source, target slots.Owner) Move {
	return Move{slots.Range{First: slot, Last: slot}, source, target}
}

// A Plan is an ordered list of slot moves.
type Plan struct {
	Moves   []Move
	Outcome Outcome
	Slot    slots.Slot // the oversized slot, if Outcome is Bottleneck
}

// Len returns the number of slots that the plan moves.
func (p *Plan) Len() int {
	n := 0
	for _, m := range p.Moves {
		n += m.Len()
	}
	return n
}

// Outcome classifies the result of planning.
type Outcome uint8

// Planning outcomes.
const (
	// Done means that planning completed normally.
	Done Outcome = iota
	// Balanced means that no moves are needed.
	Balanced
	// Bottleneck means that a single slot exceeds a node's fair share of the load, so its
	// owner will be overloaded wherever the slot is placed.
	Bottleneck
	// InfiniteLoop means that redis-trib.rb would loop forever without moving anything.
	InfiniteLoop
)

// Move appends a move of slot to the plan, extending the last move if possible.
func (p *Plan) Move(slot slots.Slot, source, target slots.Owner) {
	if n := len(p.Moves); n > 0 {
		last := &p.Moves[n-1]
		if last.Source == source && last.Target == target && last.Last+1 == slot {
			last.Last = slot
			return
		}
	}
	p.Moves = append(p.Moves, slotMove(slot, source, target))
}

// Apply returns the layout that results from applying p to l, leaving l unchanged. It
// returns an error if the source of a move does not own the slot.
func (l *Layout) Apply(p *Plan) (*Layout, error) {
	owners := *l.Owners
	for _, m := range p.Moves {
		for slot := range slots.In(m.Range) {
			if owners[slot] != m.Source {
				return nil, fmt.Errorf("cannot move slot %d from node %d, which does not own it", slot, m.Source)
			}
			owners[slot] = m.Target
		}
	}
	return &Layout{Owners: &owners, Nodes: l.Nodes}, nil
}

// Counts returns the number of slots that each node owns, in the order of l.Nodes.
func (l *Layout) Counts() []int {
	index, counts := l.nodeIndex(), make([]int, len(l.Nodes))
	for _, owner := range l.Owners {
		if i := index.lookup(owner); i >= 0 {
			counts[i]++
		}
	}
	return counts
}

// A nodeIndex maps a node ID to its index in Layout.Nodes.
type nodeIndex []int32

func (l *Layout) nodeIndex() nodeIndex {
	p := make(nodeIndex, int(slices.Max(append([]slots.Owner{0}, l.Nodes...)))+1)
	for i := range p {
		p[i] = -1
	}
	for i, node := range l.Nodes {
		p[node] = int32(i)
	}
	return p
}

// lookup returns the index of node, or -1 if it is not in the layout.
func (p nodeIndex) lookup(node slots.Owner) int {
	if int(node) >= len(p) {
		return -1
	}
	return int(p[node])
}

// check returns an error if the layout is invalid. Like redis-cli, it requires every slot
// to be covered (clusterManagerCheckCluster).
func (l *Layout) check() error {
	if len(l.Nodes) == 0 {
		return fmt.Errorf("the cluster has no primaries")
	}
	index, seen := l.nodeIndex(), make([]bool, len(l.Nodes))
	for _, node := range l.Nodes {
		if node == slots.None {
			return fmt.Errorf("%d is not a valid node ID", slots.None)
		}
		if seen[index.lookup(node)] {
			return fmt.Errorf("node %d is listed twice", node)
		}
		seen[index.lookup(node)] = true
	}
	for slot, owner := range l.Owners {
		if owner == slots.None {
			return fmt.Errorf("slot %d has no owner; all slots must be covered before any can be moved", slot)
		}
		if index.lookup(owner) < 0 {
			return fmt.Errorf("slot %d belongs to node %d, which is not a primary in this cluster", slot, owner)
		}
	}
	return nil
}

// has reports whether node is in the layout.
func (l *Layout) has(node slots.Owner) bool { return slices.Contains(l.Nodes, node) }
