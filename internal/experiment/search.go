package experiment

import (
	"math"
	"slices"
	"strconv"

	"hotslot/result"
)

// A point is what trials at one position of an axis came to.
type point struct {
	at      float64
	verdict result.Verdict
	// guess is where the verdict changes, as far as this trial can tell: the load at which its busiest resource is in
	// use all the time. 0: unknown.
	guess  float64
	spread spread
}

// A spread is how the load lies on the nodes. It tells what a value that fails says of other values.
type spread int

const (
	even        spread = iota // all nodes are alike: smaller values fail too, unless the value itself adds work
	uneven                    // hot slots meet on a node: with a smaller value they may lie apart
	indivisible               // one slot is too much, or the load is not the cause: smaller values fail too
)

// An axis is what a search varies: the limits hold at low positions and fail at high ones.
type axis struct {
	least, most float64
	// between returns a position between two; false if they are close enough to each other.
	between func(low, high float64) (float64, bool)
	// step returns the n-th step from a position, upwards or downwards; steps grow.
	step func(from float64, n int, up bool) float64
}

// factors is the axis of multiples of a load. Neighbours differ by a precision.
func factors(precision float64) axis {
	const most = 1 << 10
	return axis{least: 1.0 / most, most: most,
		between: func(low, high float64) (float64, bool) {
			return short(math.Sqrt(float64(low * high))), high/low-1 > float64(1.1*precision)
		},
		step: func(from float64, n int, up bool) float64 {
			by := 1 + min(15, math.Ldexp(precision, 2*n))
			if up {
				return short(from * by)
			}
			return short(from / by)
		}}
}

// short rounds a factor to four digits, so that it can be typed.
func short(x float64) float64 {
	x, _ = strconv.ParseFloat(strconv.FormatFloat(x, 'g', 4, 64), 64)
	return x
}

// values is the axis of whole numbers from the greatest, with which limits hold most easily, to the least. A position
// is minus the value.
func values(from, to int) axis {
	return axis{least: -float64(to), most: -float64(from),
		between: func(low, high float64) (float64, bool) { return math.Floor((low + high) / 2), high-low > 1 },
		step: func(at float64, n int, up bool) float64 {
			if up {
				return math.Floor(at) + math.Ldexp(1, n)
			}
			return math.Ceil(at) - math.Ldexp(1, n)
		}}
}

// next returns where to try next, given what is known; nothing if both edges are known: between what holds and what may
// not, and between what may hold and what fails. They are one unless trials were inconclusive.
func (a *axis) next(known []point, stride int) (wanted []float64) {
	for _, holds := range holding {
		low, high := edge(known, holds)
		if at, ok := a.closer(low, high, max(0, stride+len(known))); ok && !slices.Contains(wanted, at) {
			wanted = append(wanted, at)
		}
	}
	return wanted
}

// overlooked returns the position of a value that bisection has passed over, and that may be enough; false if there is
// none. It walks down from the smallest value that holds, until one fails that rules out all smaller ones. If no value
// holds, the greatest may be too great, so it also doubles its way up from the least.
func (a *axis) overlooked(known []point) (at float64, is bool) {
	tried := func(at float64) int { return slices.IndexFunc(known, func(p point) bool { return p.at == at }) }
	low, high := edge(fromSmallest(known), holding[0])
	if high == nil {
		return 0, false
	}
	if low == nil && high.spread != indivisible {
		for at := a.most; at > a.least; at *= 2 {
			if tried(at) < 0 {
				return at, true
			}
		}
	}
	for at := high.at; at <= a.most; at++ {
		i := tried(at)
		if i < 0 {
			return at, true
		}
		if known[i].spread != uneven {
			break
		}
	}
	return 0, false
}

// fromSmallest returns the points of the smallest value that holds, and of all smaller ones.
func fromSmallest(known []point) []point {
	return slices.DeleteFunc(slices.Clone(known), func(p point) bool {
		return slices.ContainsFunc(known, func(q point) bool { return q.verdict == result.Pass && q.at > p.at })
	})
}

// holding are the two readings of an inconclusive verdict.
var holding = [2]func(result.Verdict) bool{
	func(v result.Verdict) bool { return v == result.Pass },
	func(v result.Verdict) bool { return v != result.Fail },
}

// edge returns the lowest point that does not hold, and the highest below it that does; nil if there is none.
func edge(known []point, holds func(result.Verdict) bool) (low, high *point) {
	for i := range known {
		if p := &known[i]; !holds(p.verdict) && (high == nil || p.at < high.at) {
			high = p
		}
	}
	for i := range known {
		if p := &known[i]; holds(p.verdict) && (high == nil || p.at < high.at) && (low == nil || p.at > low.at) {
			low = p
		}
	}
	return low, high
}

// closer returns a position that tells more about an edge; false if it is known.
func (a *axis) closer(low, high *point, steps int) (at float64, more bool) {
	switch {
	case high == nil:
		at = a.step(low.at, steps, true)
		if low.guess != 0 {
			at = max(a.step(low.at, 0, true), min(a.step(low.guess, 0, true), a.step(low.at, 8, true)))
		}
		return min(at, a.most), low.at < a.most
	case low == nil:
		at = a.step(high.at, steps, false)
		if high.guess != 0 && high.guess < a.step(at, 2, false) {
			at = a.step(high.guess, 2, false)
		}
		return max(at, a.least), high.at > a.least
	}
	if low.guess != 0 {
		above, below := a.step(low.guess, 0, true), a.step(low.guess, 0, false)
		if low.at < above && above < high.at {
			if _, apart := a.between(above, high.at); apart {
				return above, true
			}
		}
		if low.at < below && below < high.at {
			if _, apart := a.between(low.at, below); apart {
				return below, true
			}
		}
	}
	return a.between(low.at, high.at)
}
