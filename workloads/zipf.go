package workloads

import (
	"math"
	"math/bits"

	"hotslot/sim"
	"hotslot/sim/wire"
)

// zipf samples ranks from a Zipf distribution, in which the probability of rank r (counting
// from 0) is proportional to (r+1)^-theta.
//
// It inverts a table of the cumulative distribution with the help of a guide table (Chen
// and Asau, "On generating random variates from an empirical distribution", 1974). The
// guide divides the draws into at least as many equal cells as there are ranks and stores
// the first rank of each, so a search takes less than one step on average for any theta.
// The tables take 12 to 16 bytes per rank.
type zipf struct {
	bounds []uint64 // exclusive upper bound of each rank's draws, except for the last rank
	guide  []uint32 // rank of the first draw in each cell
	shift  uint     // draw >> shift is the cell
}

// zipfParams identifies a Zipf table.
type zipfParams struct {
	count int // number of ranks; at least 1
	theta float64
}

func newZipf(params zipfParams) *zipf {
	log := bits.Len(uint(params.count - 1))
	z := &zipf{
		bounds: make([]uint64, params.count-1),
		guide:  make([]uint32, 1<<log),
		shift:  64 - uint(log),
	}
	z.fillBounds(params)
	z.fillGuide()
	return z
}

// fillBounds computes the cumulative distribution. The running sums are first stored in
// bounds as float bits, because they cannot be normalized until the total is known.
func (z *zipf) fillBounds(params zipfParams) {
	sum := 0.0
	for first := 0; first < len(z.bounds); first += 1 + first/seriesRange {
		rank, weight := float64(first+1), sim.Pow(float64(first+1), -params.theta)
		for r := first; r <= min(first+first/seriesRange, len(z.bounds)-1); r++ {
			sum += float64(weight * binomial(float64(r-first)/rank, -params.theta))
			z.bounds[r] = math.Float64bits(sum)
		}
	}
	sum += sim.Pow(float64(params.count), -params.theta)
	for r, b := range z.bounds {
		z.bounds[r] = fixedPoint(math.Float64frombits(b) / sum)
	}
}

// seriesRange limits the use of binomial. Ranks within a relative distance of 1/seriesRange
// share one call to sim.Pow, which is slow, and are extrapolated from its result.
const seriesRange = 4096

// binomial computes (1+x)^y with the binomial series. It is accurate to the last bit or two
// for x up to 1/seriesRange and y from -5 to 0.
func binomial(x, y float64) float64 {
	sum := 1.0
	for _, k := range [...]struct{ offset, inverse float64 }{{3, 1. / 4}, {2, 1. / 3}, {1, 1. / 2}, {0, 1}} {
		sum = 1 + float64(float64(float64(float64(y-k.offset)*k.inverse)*x)*sum)
	}
	return sum
}

func (z *zipf) fillGuide() {
	rank := 0
	for cell := range z.guide {
		first := uint64(cell) << z.shift
		for rank < len(z.bounds) && z.bounds[rank] <= first {
			rank++
		}
		z.guide[cell] = uint32(rank)
	}
}

// number returns the Zipf rank for a random draw.
func (z *zipf) number(draw uint64) int { return z.search(int(z.guide[draw>>z.shift]), draw) }

// search returns the Zipf rank for a random draw. It scans upward from the given rank,
// which must not exceed the result.
func (z *zipf) search(rank int, draw uint64) int {
	for rank < len(z.bounds) && z.bounds[rank] <= draw {
		rank++
	}
	return rank
}

// A bulkSampler is a sampler that is faster for many draws at once.
type bulkSampler interface {
	// fillKeys sets the key of ops[i] to the number for draws[i]. There are at most maxBulk.
	fillKeys(draws []uint64, ops []wire.Op)
}

const maxBulk = 64

// fillKeys sets the key of ops[i] to the rank for draws[i]. Both tables are too large for
// the CPU cache, so the first two passes avoid branching on the values they load.
func (z *zipf) fillKeys(draws []uint64, ops []wire.Op) {
	for i := range ops {
		ops[i].Key = wire.Key(z.guide[draws[i]>>z.shift])
	}
	for i := range ops {
		if rank := int(ops[i].Key); rank < len(z.bounds) {
			_, below := bits.Sub64(draws[i], z.bounds[rank], 0)
			ops[i].Key += wire.Key(1 - below)
		}
	}
	for i := range ops {
		ops[i].Key = wire.Key(z.search(int(ops[i].Key), draws[i]))
	}
}

// fixedPoint scales the probability p to the range of a 64-bit draw.
func fixedPoint(p float64) uint64 {
	if p >= 1 {
		return math.MaxUint64
	}
	return uint64(p * (1 << 64))
}
