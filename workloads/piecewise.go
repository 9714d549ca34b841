package workloads

import (
	"math"
	"math/bits"
)

// piecewise is a sampler for a piecewise uniform distribution.
type piecewise struct {
	list  []piece
	guide [256]uint8 // piece at which to start searching, indexed by the draw's top byte
}

// A piece covers the random draws from its from field up to that of the next piece. It
// maps each draw to first + (draw-from)*scale / 2^(64+shift).
type piece struct {
	from  uint64
	first int
	scale uint64
	shift int
}

// A point is a point on a cumulative distribution: the share field is the probability of
// drawing a number less than the end field.
type point struct {
	end   int
	share float64
}

// newPiecewise returns the distribution that passes through points. There may be at most
// 256 points, in ascending order, and the last must cover all numbers with share 1. The
// probability of an empty range goes to the next non-empty one, so that a curve with a
// finely resolved head also works for a small keyspace.
func newPiecewise(points ...point) *piecewise {
	p := new(piecewise)
	var sizes []uint64
	first, from := 0, uint64(0)
	for _, at := range points {
		size, to := uint64(at.end-first), fixedPoint(at.share)
		if size > 0 && (to-from)/2 >= size { // skip ranges that are empty or have negligible probability
			p.list = append(p.list, piece{from: from, first: first})
			sizes = append(sizes, size)
			from = to
		}
		first = at.end
	}
	if len(p.list) == 0 { // fall back to a uniform distribution
		p.list, sizes = []piece{{}}, []uint64{uint64(first)}
	}
	for i := range p.list {
		next := uint64(0) // represents 2^64
		if i+1 < len(p.list) {
			next = p.list[i+1].from
		}
		p.list[i].setScale(sizes[i], next)
	}
	p.fillGuide()
	return p
}

// setScale maps the draws in [c.from, next) onto a range of the given size. The scale uses
// as many bits as fit, and is rounded down so that the last draw stays in range.
func (c *piece) setScale(size, next uint64) {
	width := next - c.from
	if width == 0 { // 2^64 overflowed; 2^64-1 is close enough
		width = math.MaxUint64
	}
	c.shift = bits.Len64(width) - bits.Len64(size) - 1
	c.scale, _ = bits.Div64(size<<c.shift, 0, width)
}

func (p *piecewise) fillGuide() {
	at := 0
	for b := range p.guide {
		for at+1 < len(p.list) && p.list[at+1].from <= uint64(b)<<56 {
			at++
		}
		p.guide[b] = uint8(at)
	}
}

func (p *piecewise) number(draw uint64) int {
	at := int(p.guide[draw>>56])
	for at+1 < len(p.list) && p.list[at+1].from <= draw {
		at++
	}
	c := &p.list[at]
	offset, _ := bits.Mul64(draw-c.from, c.scale)
	return c.first + int(offset>>(c.shift&63))
}
