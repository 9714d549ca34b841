package slots

import (
	"fmt"
	"iter"
	"math"
	"slices"
)

// Owner is the number of a node, counted from 0.
type Owner uint16

// None is no node: the owner of a slot that is not assigned.
const None Owner = math.MaxUint16

// A Table says which node owns each slot, as one node or client sees it. It is 32 KiB.
type Table [Count]Owner

// Even returns the table that redis-cli --cluster create gives to n primaries,
// at least 1: consecutive ranges of 16384/n slots each, rounded.
//
// redis-cli walks the slots with a 32-bit float, and so does Even: up to 2,687 primaries no two ranges differ by more
// than one slot; beyond, what the float lost adds up, and the last primaries get a few slots more or fewer.
func Even(n int) *Table {
	t := new(Table)
	perNode := Count / float32(n)
	cursor := float32(0)
	first := 0
	for owner := range n {
		last := int(math.Round(float64(cursor + perNode - 1)))
		last = min(max(last, first), Count-1)
		if owner == n-1 {
			last = Count - 1
		}
		for s := first; s <= last; s++ {
			t[s] = Owner(owner)
		}
		first = last + 1
		cursor += perNode
	}
	return t
}

// Whole returns the table in which a node has all slots.
func Whole(owner Owner) *Table {
	t := new(Table)
	for s := range t {
		t[s] = owner
	}
	return t
}

// A Range is a run of consecutive slots; both ends belong to it.
type Range struct{ First, Last Slot }

// String returns a range as CLUSTER NODES shows it: "0-5460", or "5461" where it is one slot.
func (r Range) String() string {
	if r.First == r.Last {
		return fmt.Sprint(r.First)
	}
	return fmt.Sprintf("%d-%d", r.First, r.Last)
}

// Len returns how many slots are in a range.
func (r Range) Len() int { return int(r.Last) - int(r.First) + 1 }

// In yields the slots of ranges, one after the other.
func In(ranges ...Range) iter.Seq[Slot] {
	return func(yield func(Slot) bool) {
		for _, r := range ranges {
			for slot := int(r.First); slot <= int(r.Last); slot++ {
				if !yield(Slot(slot)) {
					return
				}
			}
		}
	}
}

// Runs counts, by owner, into how many ranges of consecutive slots a table divides its slots.
// It adds to runs, which must have a place for each owner.
func Runs(table *Table, runs []int) {
	for _, owner := range table.All {
		if owner != None {
			runs[owner]++
		}
	}
}

// All yields each range of consecutive slots that have one owner, or None, in ascending order.
func (t *Table) All(yield func(Range, Owner) bool) { t.RunsIn(Range{0, Count - 1})(yield) }

// RunsIn divides a range into runs of slots that have one owner, or None. The caller may change a run that it has got.
func (t *Table) RunsIn(r Range) iter.Seq2[Range, Owner] {
	return func(yield func(Range, Owner) bool) {
		for first := r.First; first <= r.Last; {
			end := first + Slot(alike(t[first:r.Last+1]))
			if !yield(Range{first, end - 1}, t[first]) {
				return
			}
			first = end
		}
	}
}

// alike returns how many owners are equal to the first, before another one comes. Most ranges are long, so it compares
// many at a time with their neighbours.
func alike(owners []Owner) int {
	n := 1
	reaches := func(step int) bool { return n+step <= len(owners) && owners[n+step-1] == owners[0] }
	for reaches(1024) && *(*[1024]Owner)(owners[n-1:]) == *(*[1024]Owner)(owners[n:]) {
		n += 1024
	}
	for reaches(64) && *(*[64]Owner)(owners[n-1:]) == *(*[64]Owner)(owners[n:]) {
		n += 64
	}
	for n < len(owners) && owners[n] == owners[0] {
		n++
	}
	return n
}

// Ranges returns the slots that a table gives to a node, in ascending order and in as few ranges as possible.
func Ranges(table *Table, node Owner) (ranges []Range) {
	for r, owner := range table.All {
		if owner == node {
			ranges = append(ranges, r)
		}
	}
	return ranges
}

// Join sorts ranges, and returns them with those that touch or overlap as one.
func Join(ranges []Range) (joined []Range) {
	slices.SortFunc(ranges, func(a, b Range) int { return int(a.First) - int(b.First) })
	for _, r := range ranges {
		if last := len(joined) - 1; last >= 0 && r.First <= joined[last].Last+1 {
			joined[last].Last = max(joined[last].Last, r.Last)
		} else {
			joined = append(joined, r)
		}
	}
	return joined
}
