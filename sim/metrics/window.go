package metrics

import (
	"time"

	"hotslot/sim"
)

// wide is how many of a Histogram's cells are one of a Window's.
const (
	wide        = 4
	windowCells = blameCells / wide
)

// A Window counts the latencies of a part of the run, in coarser cells than a
// Histogram: a quantile is right to about 1.5 %.
type Window struct {
	cells [windowCells]uint32
	sum   time.Duration
	count uint64
	max   time.Duration
	last  sim.Time // when the last one ended; 0 of operations that did not
}

// Record adds a latency.
func (w *Window) Record(latency time.Duration) { w.add(cellOf(latency), latency) }

// add adds a latency to its cell, that of a Histogram.
func (w *Window) add(cell int, latency time.Duration) {
	w.cells[uint(cell)/wide]++
	w.count++
	w.sum += latency
	w.max = max(w.max, latency)
}

// Add adds all that another window holds.
func (w *Window) Add(o *Window) {
	if o.count == 0 {
		return
	}
	for i, n := range o.cells[:cellOf(o.max)/wide+1] {
		w.cells[i] += n
	}
	w.count += o.count
	w.last = max(w.last, o.last)
	w.sum += o.sum
	w.max = max(w.max, o.max)
}

// Last returns when the last operation in the window ended.
func (w *Window) Last() sim.Time { return w.last }

// Count returns how many operations ended in the window.
func (w *Window) Count() uint64 { return w.count }

// Max returns the longest latency.
func (w *Window) Max() time.Duration { return w.max }

// Mean returns the mean latency, or 0 where there is none.
func (w *Window) Mean() time.Duration {
	if w.count == 0 {
		return 0
	}
	return w.sum / time.Duration(w.count)
}

// Quantile returns the latency that a share p of the operations do not exceed:
// the middle of the cell in which it lies, or 0 for an empty window.
func (w *Window) Quantile(p float64) time.Duration {
	if w.count == 0 {
		return 0
	}
	rank := Rank(p, w.count)
	if rank == w.count {
		return w.max
	}
	for i, n := range w.cells {
		if rank <= uint64(n) {
			middle := (lower(i*wide) + lower((i+1)*wide) - 1) / 2
			return min(time.Duration(middle), w.max)
		}
		rank -= uint64(n)
	}
	return w.max
}
