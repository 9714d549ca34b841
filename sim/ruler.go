package sim

import (
	"slices"
	"time"
)

// A Ruler tells between which marks of the run an instant lies. It remembers the
// last, so that instants close to each other cost no search.
type Ruler struct {
	marks    []Time
	from, to Time // the mark that was found last, and the next
	mark     int
}

// NewRuler returns a ruler with marks in ascending order, of which the first is 0.
func NewRuler(marks []Time) Ruler { return Ruler{marks: marks} }

// Marks returns marks at equal distances from the beginning of a run to its end, or just behind that.
func Marks(distance time.Duration, end Time) []Time {
	marks := []Time{0}
	for last := Time(0); last < end; {
		last = last.Add(distance)
		marks = append(marks, last)
	}
	return marks
}

// Mark returns the number of the last mark that an instant is not before.
func (r *Ruler) Mark(at Time) int {
	if at < r.from || at >= r.to {
		r.find(at)
	}
	return r.mark
}

// Next returns the first mark after an instant; Never if there is none.
func (r *Ruler) Next(at Time) Time {
	r.Mark(at)
	return r.to
}

func (r *Ruler) find(at Time) {
	next := r.mark + 2 // as a rule
	if next >= len(r.marks) || at < r.marks[next-1] || at >= r.marks[next] {
		next, _ = slices.BinarySearch(r.marks, at+1)
	}
	r.mark, r.from, r.to = next-1, r.marks[next-1], Never
	if next < len(r.marks) {
		r.to = r.marks[next]
	}
}
