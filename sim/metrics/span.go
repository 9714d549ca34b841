package metrics

import (
	"slices"
	"time"

	"hotslot/sim"
)

// A Span is the part of a run that is measured, and how finely. The run has equal
// buckets, and a bucket has several parts where it is cut: see CutAt.
type Span struct {
	From, To sim.Time
	Bucket   time.Duration // of the series, from the start of the run
	marks    []sim.Time    // where the parts begin, and where the last one ends
}

// buckets bounds the number of buckets of a series, so that memory does not grow with the length of a run.
const buckets = 100

// Fine is as many buckets as a series has where a run is looked at closely.
const Fine = 800

// NewSpan returns the span between two instants, in buckets of a round width.
func NewSpan(from, to sim.Time) Span { return newSpan(from, to, buckets) }

// NewFineSpan returns the span in more and shorter buckets, to find out what happens around an event.
func NewFineSpan(from, to sim.Time) Span { return newSpan(from, to, Fine) }

func newSpan(from, to sim.Time, most time.Duration) Span {
	width := time.Duration(1)
	for steps := 0; time.Duration(to) > most*width; steps++ {
		width *= [...]time.Duration{2, 5, 2}[steps%3]
		if steps%3 == 1 { // 1, 2, 5, 10: the step from 2 to 5 is one of 2.5
			width /= 2
		}
	}
	return Span{from, to, width, sim.EvenBounds(width, to)}
}

// Buckets returns how many buckets the run has.
func (s *Span) Buckets() int { return int((time.Duration(s.To)-1)/s.Bucket) + 1 }

// StopAt returns the span up to an earlier end, with the same buckets.
func (s Span) StopAt(end sim.Time) Span {
	s.To, s.marks = end, sim.EvenBounds(s.Bucket, end)
	return s
}

// CutAt returns the span with buckets cut in two at some instants, so that what is
// before one can be told from what is after it.
func (s Span) CutAt(instants []sim.Time) Span {
	s.marks = slices.Clone(s.marks)
	for _, at := range instants {
		if i, _ := slices.BinarySearch(s.marks, at); !s.Resolves(at) {
			s.marks = slices.Insert(s.marks, i, at)
		}
	}
	return s
}

// Resolves reports whether no part of the run is on both sides of an instant.
func (s *Span) Resolves(at sim.Time) bool {
	_, found := slices.BinarySearch(s.marks, at)
	return found || at <= 0 || at >= s.To
}

// Parts returns how many parts the run has.
func (s *Span) Parts() int { return len(s.marks) - 1 }

// Between returns the numbers of the parts that begin between two instants: the first, and the first behind them.
func (s *Span) Between(from, to sim.Time) (first, end int) {
	first, _ = slices.BinarySearch(s.marks, min(from, s.To))
	end, _ = slices.BinarySearch(s.marks, min(to, s.To))
	return first, max(first, end)
}

// Overlap returns how much of the measured span lies between two instants.
func (s *Span) Overlap(from, to sim.Time) time.Duration {
	return max(0, min(to, s.To).Sub(max(from, s.From)))
}
