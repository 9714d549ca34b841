package sim

import (
	"slices"
	"time"
)

// Buckets divides time into consecutive intervals, such as the points of a time series.
// It caches the latest lookup, so nearby times need no search.
type Buckets struct {
	bounds []Time // start of each bucket; the last bucket never ends

	// The bucket found by the latest lookup.
	index      int
	start, end Time
}

// NewBuckets returns buckets that start at the given times, which must be in ascending
// order and begin with 0.
func NewBuckets(bounds []Time) Buckets { return Buckets{bounds: bounds} }

// EvenBounds returns the multiples of width, from 0 through the first one at or
// after the end time.
func EvenBounds(width time.Duration, end Time) []Time {
	bounds := []Time{0}
	for last := Time(0); last < end; {
		last = last.Add(width)
		bounds = append(bounds, last)
	}
	return bounds
}

// Index returns the index of the bucket that contains t.
func (b *Buckets) Index(t Time) int {
	if t < b.start || t >= b.end {
		b.find(t)
	}
	return b.index
}

func (b *Buckets) find(t Time) {
	next := b.index + 2 // usually t is in the following bucket
	if next >= len(b.bounds) || t < b.bounds[next-1] || t >= b.bounds[next] {
		next, _ = slices.BinarySearch(b.bounds, t+1)
	}
	b.index = next - 1
	b.start = b.bounds[next-1]
	b.end = Never
	if next < len(b.bounds) {
		b.end = b.bounds[next]
	}
}
