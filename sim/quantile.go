package sim

import (
	"math/bits"
	"time"
)

// Quantiles is a table of the quantile function of a distribution, for inverse transform
// sampling. A larger random number never yields a shorter duration. Sampling uses only
// integer arithmetic, so it gives the same result on every machine.
//
// The table has three levels. The first divides the probability range into 1024
// equal cells, and each further level subdivides the last cell of the level
// before. This resolves the tail finely: near P99.99 the cells are about 1e-6
// wide, and the largest sample is the quantile at 1 - 2^-31. Samples are
// interpolated linearly within a cell.
type Quantiles struct {
	constant bool                         // all points are equal; shares a cache line with points[0]
	points   [tableSize + 1]time.Duration // each level starts at the last cell of the previous one
}

const (
	cellBits  = 10
	cells     = 1 << cellBits
	levels    = 3
	lastCell  = levels * (cells - 1)
	tableSize = 4 * cells // a power of two, so that indexing modulo it needs no bounds check
	// maxDuration is the largest value in a table: about 146 years, or half the range of
	// Time.
	maxDuration = 1<<62 - 1
)

// Tabulate builds a table from a quantile function, the inverse of a cumulative
// distribution function. It calls quantile with probabilities in [0, 1) and clamps the
// results to between 0 and about 146 years.
func Tabulate(quantile func(p float64) time.Duration) *Quantiles {
	q := new(Quantiles)
	from, width := 0.0, 1.0 // the range of probabilities covered by the current level
	for level := range levels {
		step := float64(width / cells)
		for i := range cells + 1 {
			p := from + float64(float64(i)*step)
			if p >= 1 { // the quantile at 1 may be infinite, so use the middle of the last cell
				p = 1 - float64(step/2)
			}
			q.points[level*(cells-1)+i] = min(max(0, quantile(p)), maxDuration)
		}
		from, width = from+(width-step), step
	}
	q.constant = q.points[0] == q.points[lastCell+1]
	return q
}

// At converts a uniform random number u to a sample: the quantile at u/2^64.
func (q *Quantiles) At(u uint64) time.Duration {
	const rest, fractionBits = 64 - cellBits, 20
	cell := u >> rest
	for tail := uint64(cells - 1); cell == tail && tail < lastCell; tail += cells - 1 {
		u <<= cellBits
		cell += u >> rest
	}
	low := q.points[cell%tableSize]
	offset, _ := bits.Mul64(u>>(rest-fractionBits)<<(64-fractionBits), uint64(q.points[cell%tableSize+1]-low))
	return low + time.Duration(offset)
}

// Draw returns the sample for random number i of stream s.
func (q *Quantiles) Draw(s Stream, i uint64) time.Duration {
	if q.constant {
		return q.points[0]
	}
	return q.At(s.At(i))
}

// Constant returns the smallest sample and reports whether all samples are equal to it.
func (q *Quantiles) Constant() (time.Duration, bool) { return q.points[0], q.constant }
