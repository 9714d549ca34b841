package slots

import (
	"fmt"
	"iter"
	"math"
	"slices"
)

// An Owner is the zero-based index of a node.
type Owner uint16

// None represents the absence of a node. It is the owner of an unassigned slot.
const None Owner = math.MaxUint16

// A Table maps each slot to its owner, as seen by one node or client. It occupies 32 KiB.
type Table [Count]Owner

// Even returns the table that redis-cli --cluster create produces for n primaries: consecutive
// ranges of about 16384/n slots each. n must be at least 1.
//
// Like redis-cli, Even computes the boundaries with 32-bit floats. With up to 2,687 primaries,
// range sizes differ by at most one slot. Beyond that, rounding errors accumulate and the last
// primaries get slightly more or fewer slots.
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

// SingleOwner returns a table in which every slot belongs to owner.
func SingleOwner(owner Owner) *Table {
	t := new(Table)
	for s := range t {
		t[s] = owner
	}
	return t
}

// A Range is an inclusive range of consecutive slots.
type Range struct{ First, Last Slot }

// String formats r as in CLUSTER NODES: "0-5460", or "5461" for a single slot.
func (r Range) String() string {
	if r.First == r.Last {
		return fmt.Sprint(r.First)
	}
	return fmt.Sprintf("%d-%d", r.First, r.Last)
}

// Len returns the number of slots in r.
func (r Range) Len() int { return int(r.Last) - int(r.First) + 1 }

// In yields every slot in the given ranges, in order.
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

// Runs adds the number of contiguous slot ranges that each node owns to runs[node]. The runs
// slice must have an element for every owner in table.
func Runs(table *Table, runs []int) {
	for _, owner := range table.All {
		if owner != None {
			runs[owner]++
		}
	}
}

// All yields each maximal range of consecutive slots with the same owner, in ascending order.
// Unassigned ranges have the owner None.
func (t *Table) All(yield func(Range, Owner) bool) { t.RunsIn(Range{0, Count - 1})(yield) }

// RunsIn is like All but covers only the slots in r. During iteration, the caller may modify
// the owners of a range that has already been yielded.
func (t *Table) RunsIn(r Range) iter.Seq2[Range, Owner] {
	return func(yield func(Range, Owner) bool) {
		for first := r.First; first <= r.Last; {
			end := first + Slot(runLength(t[first:r.Last+1]))
			if !yield(Range{first, end - 1}, t[first]) {
				return
			}
			first = end
		}
	}
}

// runLength returns the number of leading elements that equal owners[0]. Most runs are long,
// so it compares whole blocks with the same blocks shifted by one.
func runLength(owners []Owner) int {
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

// Ranges returns the maximal ranges of slots that node owns in table, in ascending order.
func Ranges(table *Table, node Owner) (ranges []Range) {
	for r, owner := range table.All {
		if owner == node {
			ranges = append(ranges, r)
		}
	}
	return ranges
}

// Join sorts ranges in place and returns a new slice in which adjacent and overlapping ranges
// are merged.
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
