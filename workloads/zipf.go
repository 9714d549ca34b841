package workloads

import (
	"math"
	"math/bits"

	"hotslot/sim"
	"hotslot/sim/wire"
)

// zipf draws ranks by Zipf's law: rank r, counted from 0, is asked for in proportion to (r+1)^-theta. It inverts the
// cumulative distribution, which is a table: 8 bytes a rank, and 4 to 8 for the guide (Chen and Asau, "On generating
// random variates from an empirical distribution", 1974). The guide cuts the draws into equal cells, at least as many
// as there are ranks, and knows the first rank of each: whatever theta is, the search from there passes less than one
// rank on average.
type zipf struct {
	bounds []uint64 // bounds[r] is the first draw beyond rank r; the last rank needs none
	guide  []uint32 // by cell: rank of the cell's first draw
	shift  uint     // draw >> shift is the cell
}

// zipfShape tells tables apart.
type zipfShape struct {
	count int // at least 1
	theta float64
}

func newZipf(shape zipfShape) *zipf {
	log := bits.Len(uint(shape.count - 1))
	z := &zipf{
		bounds: make([]uint64, shape.count-1),
		guide:  make([]uint32, 1<<log),
		shift:  64 - uint(log),
	}
	z.fillBounds(shape)
	z.fillGuide()
	return z
}

// fillBounds accumulates the weights: first as floats, in the place of the
// bounds, because a share is known only when the sum of all is.
func (z *zipf) fillBounds(shape zipfShape) {
	sum := 0.0
	for first := 0; first < len(z.bounds); first += 1 + first/near {
		rank, weight := float64(first+1), sim.Pow(float64(first+1), -shape.theta)
		for r := first; r <= min(first+first/near, len(z.bounds)-1); r++ {
			sum += float64(weight * binomial(float64(r-first)/rank, -shape.theta))
			z.bounds[r] = math.Float64bits(sum)
		}
	}
	sum += sim.Pow(float64(shape.count), -shape.theta)
	for r, b := range z.bounds {
		z.bounds[r] = fixed(math.Float64frombits(b) / sum)
	}
}

// Ranks that differ by no more than 1/near of the smaller one share a power, which takes long to compute.
const near = 4096

// binomial returns (1+x)^y by its series: to the last bit or two, for x up to 1/near and y from -5 to 0.
func binomial(x, y float64) float64 {
	sum := 1.0
	for _, k := range [...]struct{ less, share float64 }{{3, 1. / 4}, {2, 1. / 3}, {1, 1. / 2}, {0, 1}} {
		sum = 1 + float64(float64(float64(float64(y-k.less)*k.share)*x)*sum)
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

// number returns the rank of a draw.
func (z *zipf) number(draw uint64) int { return z.search(int(z.guide[draw>>z.shift]), draw) }

// search returns the rank of a draw, from one that is not larger.
func (z *zipf) search(rank int, draw uint64) int {
	for rank < len(z.bounds) && z.bounds[rank] <= draw {
		rank++
	}
	return rank
}

// numbers gives operations the ranks of draw n and those that follow it, as their keys. Both tables are too large for
// the processor's caches, so the first steps take no branch that waits for them.
func (z *zipf) numbers(draws sim.Stream, n uint64, ops []wire.Op) {
	for i := range ops {
		ops[i].Key = wire.Key(z.guide[draws.At(n+uint64(i))>>z.shift])
	}
	for i := range ops {
		if rank := int(ops[i].Key); rank < len(z.bounds) {
			_, below := bits.Sub64(draws.At(n+uint64(i)), z.bounds[rank], 0)
			ops[i].Key += wire.Key(1 - below)
		}
	}
	for i := range ops {
		ops[i].Key = wire.Key(z.search(int(ops[i].Key), draws.At(n+uint64(i))))
	}
}

// fixed returns the share p of the 2^64 draws.
func fixed(p float64) uint64 {
	if p >= 1 {
		return math.MaxUint64
	}
	return uint64(p * (1 << 64))
}
