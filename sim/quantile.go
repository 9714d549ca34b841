package sim

import (
	"math/bits"
	"time"
)

// Quantiles is a distribution of durations, tabulated for sampling by inversion: one draw gives one duration, and a
// larger draw never gives a shorter one. Sampling uses integers only, so it is exact on every machine.
//
// The table has three levels. The first cuts the probabilities into 1024 equal cells; the last cell of a level, the
// tail, is cut again into 1024 by the next. So P99.99 lies on a grid of a millionth, not of a thousandth, and the
// longest sample is that of probability 1 - 2^-31. Between grid points samples are interpolated in a straight line.
type Quantiles struct {
	constant bool                    // in one cache line with the first point
	points   [room + 1]time.Duration // each level begins in the last cell of the one before
}

const (
	cellBits = 10
	cells    = 1 << cellBits
	levels   = 3
	lastCell = levels * (cells - 1)
	room     = 4 * cells // a power of two above that saves the checks of bounds
	// longest is the longest duration in a table: 146 years, half of what a time can be.
	longest = 1<<62 - 1
)

// Tabulate fills a table from a quantile function, the inverse of a cumulative distribution. The function is asked for
// probabilities from 0 up to, and never as much as, 1; what it returns below 0 counts as 0, above longest as longest.
func Tabulate(quantile func(p float64) time.Duration) *Quantiles {
	q := new(Quantiles)
	from, width := 0.0, 1.0 // the probabilities that a level covers
	for level := range levels {
		step := float64(width / cells)
		for i := range cells + 1 {
			p := from + float64(float64(i)*step)
			if p >= 1 { // the very end of the last level: its middle stands for it
				p = 1 - float64(step/2)
			}
			q.points[level*(cells-1)+i] = min(max(0, quantile(p)), longest)
		}
		from, width = from+(width-step), step
	}
	q.constant = q.points[0] == q.points[lastCell+1]
	return q
}

// At returns the duration at rank u of 2^64. It is short enough to be inlined.
func (q *Quantiles) At(u uint64) time.Duration {
	const rest, fractionBits = 64 - cellBits, 20
	cell := u >> rest
	for tail := uint64(cells - 1); cell == tail && tail < lastCell; tail += cells - 1 {
		u <<= cellBits
		cell += u >> rest
	}
	low := q.points[cell%room]
	more, _ := bits.Mul64(u>>(rest-fractionBits)<<(64-fractionBits), uint64(q.points[cell%room+1]-low))
	return low + time.Duration(more)
}

// Draw returns draw i of a stream.
func (q *Quantiles) Draw(s Stream, i uint64) time.Duration {
	if q.constant {
		return q.points[0]
	}
	return q.At(s.At(i))
}

// Constant reports whether every sample is the same, and which.
func (q *Quantiles) Constant() (time.Duration, bool) { return q.points[0], q.constant }
