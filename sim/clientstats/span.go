package clientstats

import (
	"slices"
	"time"

	"hotslot/sim"
)

// A Span defines the measurement window of a run and the resolution of its time series.
// The whole run, including the warm-up, is divided into buckets of equal width. Each
// bucket is one interval, unless SplitAt has split it into several.
type Span struct {
	From, To sim.Time      // measurement window; no operation of a workload starts after it
	Bucket   time.Duration // bucket width
	Windows  []sim.Window  // further windows for which recorders keep [Counters]; none ends after To
	bounds   []sim.Time    // start of each interval, followed by the end of the last one
}

// maxBuckets limits the length of a time series, so that memory use does not grow with
// the length of a run.
const maxBuckets = 100

// FineBuckets is the maximum number of buckets in a high-resolution time series.
const FineBuckets = 800

// NewSpan returns a span with the measurement window [from, to) and at most 100
// buckets. Their width is 1, 2 or 5 times a power of ten.
func NewSpan(from, to sim.Time) Span { return newSpan(from, to, maxBuckets) }

// NewFineSpan is like NewSpan, but uses up to [FineBuckets] buckets.
func NewFineSpan(from, to sim.Time) Span { return newSpan(from, to, FineBuckets) }

func newSpan(from, to sim.Time, limit time.Duration) Span {
	width := time.Duration(1)
	for steps := 0; time.Duration(to) > limit*width; steps++ {
		width *= [...]time.Duration{2, 5, 2}[steps%3]
		if steps%3 == 1 { // The sequence is 1, 2, 5, 10, so this step multiplies by 2.5.
			width /= 2
		}
	}
	return Span{From: from, To: to, Bucket: width, bounds: sim.EvenBounds(width, to)}
}

// Window returns the measurement window.
func (s *Span) Window() sim.Window { return sim.Window{From: s.From, To: s.To} }

// Buckets returns the number of buckets.
func (s *Span) Buckets() int { return int((time.Duration(s.To)-1)/s.Bucket) + 1 }

// StopAt returns a span with the same bucket width that ends earlier. It discards any
// splits made by SplitAt.
func (s Span) StopAt(end sim.Time) Span {
	s.To, s.bounds = end, sim.EvenBounds(s.Bucket, end)
	return s
}

// SplitAt returns a span whose intervals are split at the given times, so that results
// before and after each time can be separated exactly.
func (s Span) SplitAt(times []sim.Time) Span {
	s.bounds = slices.Clone(s.bounds)
	for _, at := range times {
		if i, _ := slices.BinarySearch(s.bounds, at); !s.IsBoundary(at) {
			s.bounds = slices.Insert(s.bounds, i, at)
		}
	}
	return s
}

// IsBoundary reports whether the given time is an interval boundary or lies
// outside the run.
func (s *Span) IsBoundary(at sim.Time) bool {
	_, found := slices.BinarySearch(s.bounds, at)
	return found || at <= 0 || at >= s.To
}

// Intervals returns the number of intervals.
func (s *Span) Intervals() int { return len(s.bounds) - 1 }

// IntervalAt returns the index of the interval that contains a time. From the end of the run on, it
// returns the number of intervals.
func (s *Span) IntervalAt(at sim.Time) int {
	if at >= s.To {
		return s.Intervals()
	}
	next, _ := slices.BinarySearch(s.bounds, at+1)
	return next - 1
}

// EndOf returns the end of an interval.
func (s *Span) EndOf(interval int) sim.Time { return min(s.bounds[interval+1], s.To) }

// Between returns the half-open index range of the intervals that start in [from, to).
func (s *Span) Between(from, to sim.Time) (first, end int) {
	first, _ = slices.BinarySearch(s.bounds, min(from, s.To))
	end, _ = slices.BinarySearch(s.bounds, min(to, s.To))
	return first, max(first, end)
}

// Overlap returns how much of [from, to) is within the measurement window.
func (s *Span) Overlap(from, to sim.Time) time.Duration {
	return max(0, min(to, s.To).Sub(max(from, s.From)))
}
