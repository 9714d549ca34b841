package migration

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"hotslot/sim/slots"
)

// Reshard plans to move the given number of slots from sources to target, like
// redis-cli --cluster reshard (clusterManagerCommandReshard). If sources is nil,
// all other primaries are used. As in redis-cli, rounding can leave the plan a few
// slots short, and sources that own fewer slots than that in total give up all of
// them.
//
// It returns an error if the layout is invalid, count is not between 1 and 16,384, a node
// is not in the layout, or a source is repeated or is also the target.
func Reshard(l *Layout, sources []slots.Owner, target slots.Owner, count int) (*Plan, error) {
	if err := l.check(); err != nil {
		return nil, err
	}
	switch {
	case !l.has(target):
		return nil, fmt.Errorf("target node %d is not a primary in this cluster", target)
	case count < 1 || count > slots.Count:
		return nil, fmt.Errorf("cannot move %d slots: the count must be between 1 and %d", count, slots.Count)
	}
	if sources == nil {
		sources = slices.DeleteFunc(slices.Clone(l.Nodes), func(n slots.Owner) bool { return n == target })
	}
	for i, source := range sources {
		switch {
		case !l.has(source):
			return nil, fmt.Errorf("source node %d is not a primary in this cluster", source)
		case source == target:
			return nil, fmt.Errorf("node %d cannot be both source and target", source)
		case slices.Contains(sources[:i], source):
			return nil, fmt.Errorf("source node %d is listed twice", source)
		}
	}
	p := new(Plan)
	p.reshard(*l.Owners, sources, target, count)
	return p, nil
}

// reshard appends the moves computed by clusterManagerComputeReshardTable. Sources are
// sorted by slot count, largest first, and ties keep their input order as they do with
// glibc's qsort. Each source gives up its lowest slots, in proportion to the number it
// owns. Shares are computed in float32 and rounded up for the first source and down for the
// rest.
func (p *Plan) reshard(owners slots.Table, sources []slots.Owner, target slots.Owner, count int) {
	type source struct {
		node slots.Owner
		own  []slots.Slot
	}
	sorted, total := make([]source, len(sources)), 0
	for i, node := range sources {
		sorted[i] = source{node, slotsOf(&owners, node)}
		total += len(sorted[i].own)
	}
	if total == 0 {
		return
	}
	slices.SortStableFunc(sorted, func(a, b source) int { return cmp.Compare(len(b.own), len(a.own)) })
	listed := 0
	for i, s := range sorted {
		round := math.Floor
		if i == 0 {
			round = math.Ceil
		}
		share := float32(float32(count)/float32(total)) * float32(len(s.own))
		taken := min(int(round(float64(share))), len(s.own), count-listed)
		for _, slot := range s.own[:taken] {
			p.Move(slot, s.node, target)
		}
		listed += taken
	}
}

// slotsOf returns the slots that node owns, in ascending order.
func slotsOf(owners *slots.Table, node slots.Owner) []slots.Slot {
	return slices.Collect(owners.Owned(node).All)
}
