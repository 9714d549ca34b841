package capacity

import (
	"math"
	"slices"
)

// A probe is a trial at one position of a search. The position is proportional to the load
// on the busiest node, so trials pass at low positions and fail at high ones.
type probe struct {
	at         float64
	value      int // value of the varied setting, if any
	passed     bool
	pressure   float64 // estimate of at divided by the position of the boundary; 0 if unknown
	saturated  bool    // pressure comes from throughput under overload, not from utilization
	memoryOnly bool    // the trial only checked whether the keys fit in memory
	*outcome
}

// A bracket encloses the boundary between passing and failing positions.
type bracket struct {
	precision float64 // relative width at which the bracket is narrow enough
	// step is the least relative distance by which the next probe moves while one end is
	// still unknown. It grows with every probe, in case the estimates are too cautious.
	step      float64
	mayJump   bool     // a search without an estimate may try the far end of its range
	low, high *probe   // the highest pass and the lowest failure; nil until there is one
	probes    []*probe // in the order in which they were added
}

// maxStep is the largest factor between successive probes. It limits the cost of a run that
// overshoots.
const maxStep = 16

// add records a probe, which must lie between low and high.
func (b *bracket) add(p *probe) {
	b.probes = append(b.probes, p)
	if p.passed {
		b.low = p
	} else {
		b.high = p
	}
	// A plain run that misses a limit by far has refuted the estimate, so small steps would be wasted.
	const byFar, largeStep = 2, 0.5
	if o := p.outcome; o != nil && o.isPlain && p.pressure == 0 && o.measured != nil &&
		o.measured.Value > byFar*o.measured.Limit {
		b.step = max(b.step, largeStep)
	}
}

// isNarrow reports whether both ends are known and within the precision of each other.
func (b *bracket) isNarrow() bool {
	return b.low != nil && b.high != nil && b.high.at <= b.low.at*(1+b.precision)
}

// next returns the position to try next. There must be at least one probe.
func (b *bracket) next() float64 {
	n := len(b.probes)
	last, guess := b.probes[n-1], b.estimate()
	// Aim just past the estimate, so that two probes can close the bracket around it.
	margin := 1 + float64(0.45*b.precision)
	if !last.passed {
		margin = 1 / margin
	}
	guess *= margin
	step := min(maxStep, 1+math.Ldexp(b.step, max(0, n-2)))
	switch {
	case b.high == nil:
		return min(max(guess, last.at*step), last.at*maxStep)
	case b.low == nil && guess > 0:
		return max(min(guess, last.at/step), last.at/maxStep)
	case b.low == nil:
		return last.at / step
	}
	// Bisect if the estimates keep landing on the same side of the boundary.
	const maxStreak = 4
	stalled := n >= maxStreak &&
		!slices.ContainsFunc(b.probes[n-maxStreak:], func(p *probe) bool { return p.passed != last.passed })
	if stalled || guess < b.low.at/(1+b.precision) || guess > b.high.at*(1+b.precision) {
		return math.Sqrt(float64(b.low.at * b.high.at))
	}
	near := min(1+float64(0.9*b.precision), math.Sqrt(b.high.at/b.low.at))
	return min(max(guess, b.low.at*near), b.high.at/near)
}

// estimate returns the position at which the pressure reaches 1, or 0 if it is unknown. It
// uses the secant through the last two probes, because pressure is not quite proportional
// to position.
func (b *bracket) estimate() float64 {
	if b.high != nil && b.high.pressure == 0 {
		return 0 // the limit that failed is not one that pressure predicts
	}
	var p, q *probe
	for _, next := range b.probes {
		if next.pressure > 0 {
			p, q = next, p
		}
	}
	if p == nil {
		return 0
	}
	slope := p.pressure / p.at
	if q != nil && p.saturated == q.saturated {
		// A secant far from proportional is noise, or spans two different limits.
		if secant := (p.pressure - q.pressure) / (p.at - q.at); secant > slope/4 && secant < 2*slope {
			slope = secant
		}
	}
	// Far from the boundary a secant overshoots. Pressure grows at least as fast as the square
	// root of the position, which bounds the estimate.
	guess, bound := p.at+(1-p.pressure)/slope, p.at/(p.pressure*p.pressure)
	if p.pressure > 1 {
		return max(guess, bound)
	}
	return min(guess, bound)
}
