package clientstats

import "time"

// Each cell of a Window covers several cells of a Histogram.
const (
	cellsPerWindowCell = 4
	windowCells        = histogramCells / cellsPerWindowCell
)

// A Window counts the latencies of one interval of a run. It is coarser than a
// [Histogram]: quantiles are accurate to about 1.5%. The zero value is an empty window.
type Window struct {
	cells [windowCells]uint32
	sum   time.Duration
	count uint64
	max   time.Duration
}

// Record adds a latency.
func (w *Window) Record(latency time.Duration) {
	w.cells[uint(cellOf(latency))/cellsPerWindowCell]++
	w.count++
	w.sum += latency
	w.max = max(w.max, latency)
}

// Add merges o into w.
func (w *Window) Add(o *Window) {
	if o.count == 0 {
		return
	}
	for i, n := range o.cells[:cellOf(o.max)/cellsPerWindowCell+1] {
		w.cells[i] += n
	}
	w.count += o.count
	w.sum += o.sum
	w.max = max(w.max, o.max)
}

// Count returns the number of latencies recorded.
func (w *Window) Count() uint64 { return w.count }

// Max returns the highest latency.
func (w *Window) Max() time.Duration { return w.max }

// Mean returns the mean latency, or 0 for an empty window.
func (w *Window) Mean() time.Duration {
	if w.count == 0 {
		return 0
	}
	return w.sum / time.Duration(w.count)
}

// Quantile returns the p-quantile of the latencies, for p between 0 and 1. The result
// is the midpoint of the cell that contains the quantile, capped at the highest
// latency. It is 0 for an empty window.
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
			middle := (lowerBound(i*cellsPerWindowCell) + lowerBound((i+1)*cellsPerWindowCell) - 1) / 2
			return min(time.Duration(middle), w.max)
		}
		rank -= uint64(n)
	}
	return w.max
}
