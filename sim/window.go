package sim

import (
	"iter"
	"slices"
	"time"
)

// A Window is the half-open period [From, To).
type Window struct{ From, To Time }

// Length returns the duration of w.
func (w Window) Length() time.Duration { return w.To.Sub(w.From) }

// Contains reports whether at is in w.
func (w Window) Contains(at Time) bool { return uint64(at-w.From) < uint64(w.To-w.From) }

// Overlap returns how much of [from, to) is in w.
func (w Window) Overlap(from, to Time) time.Duration {
	return max(0, min(to, w.To).Sub(max(from, w.From)))
}

// A Tally holds the counters of one window.
type Tally[T any] struct {
	Window
	Counters *T
}

// Tallies holds one set of counters for each window in which a run is measured. The windows may overlap.
//
// Components record their work in advance, so reading a single set of counters when the clock reaches the edge of
// a window would include work that lies beyond it.
type Tallies[T any] []Tally[T]

// NewTallies returns the given counters for the main window, and zeroed ones for each of the others.
func NewTallies[T any](counters *T, main Window, others []Window) Tallies[T] {
	all := Tallies[T]{{main, counters}}
	for _, w := range others {
		all = append(all, Tally[T]{w, new(T)})
	}
	return all
}

// In returns the counters of w. It panics if t has no such window.
func (t Tallies[T]) In(w Window) *T {
	return t[slices.IndexFunc(t, func(tally Tally[T]) bool { return tally.Window == w })].Counters
}

// At yields the counters of the windows that contain the given time.
func (t Tallies[T]) At(at Time) iter.Seq[*T] {
	return func(yield func(*T) bool) {
		for i := range t {
			if t[i].Contains(at) && !yield(t[i].Counters) {
				return
			}
		}
	}
}
