package experiment

import (
	"math"
	"slices"
	"strconv"

	"hotslot/result"
)

// A point is the outcome of a trial at one position on an axis.
type point struct {
	at      float64
	verdict result.Verdict
	// guess is the estimated position at which the verdict changes, namely where
	// this trial's busiest resource would saturate. It is 0 if unknown.
	guess  float64
	spread spread
}

// A spread describes how load is distributed over the nodes. When a value of the varied
// setting fails, the spread tells whether smaller values can still pass.
type spread int

const (
	even        spread = iota // all nodes are alike; smaller values fail too, unless the value itself adds work
	uneven                    // several hot slots share a node; a smaller value may separate them
	indivisible               // one slot is overloaded, or load is not the cause; smaller values fail too
)

// An axis is the range that a search covers. Limits hold at low positions and fail at
// high ones.
type axis struct {
	lowest, highest float64
	// between returns a position between low and high, and false if they are already close
	// enough.
	between func(low, high float64) (float64, bool)
	// step returns the position one step up or down. The step grows with n.
	step func(from float64, n int, up bool) float64
}

// loadAxis returns the axis of load multiples, with the given relative precision.
func loadAxis(precision float64) axis {
	const most = 1 << 10
	return axis{lowest: 1.0 / most, highest: most,
		between: func(low, high float64) (float64, bool) {
			return roundFactor(math.Sqrt(float64(low * high))), high/low-1 > float64(1.1*precision)
		},
		step: func(from float64, n int, up bool) float64 {
			by := 1 + min(15, math.Ldexp(precision, 2*n))
			if up {
				return roundFactor(from * by)
			}
			return roundFactor(from / by)
		}}
}

// roundFactor rounds a load factor to four significant digits, so that it is easy to type.
func roundFactor(x float64) float64 {
	x, _ = strconv.ParseFloat(strconv.FormatFloat(x, 'g', 4, 64), 64)
	return x
}

// settingAxis returns the axis for an integer setting. Positions are negated values, so that
// the largest value, which passes most easily, has the lowest position.
func settingAxis(from, to int) axis {
	return axis{lowest: -float64(to), highest: -float64(from),
		between: func(low, high float64) (float64, bool) { return math.Floor((low + high) / 2), high-low > 1 },
		step: func(at float64, n int, up bool) float64 {
			if up {
				return math.Floor(at) + math.Ldexp(1, n)
			}
			return math.Ceil(at) - math.Ldexp(1, n)
		}}
}

// next returns the positions to try next, or nil if the search is done. It narrows two
// boundaries: where trials stop passing, and where they start failing. The two are the
// same unless some trials were inconclusive.
func (a *axis) next(known []point, stride int) (wanted []float64) {
	for _, holds := range holdTests {
		low, high := boundary(known, holds)
		if at, ok := a.narrow(low, high, max(0, stride+len(known))); ok && !slices.Contains(wanted, at) {
			wanted = append(wanted, at)
		}
	}
	return wanted
}

// overlooked returns the position of a value that bisection skipped but that might
// pass. It returns false if there is none.
//
// It walks down from the smallest passing value until a failure rules out all smaller
// ones. If no value has passed, the largest value may have failed because it is too
// large, so overlooked also tries successive doublings of the smallest.
func (a *axis) overlooked(known []point) (at float64, ok bool) {
	tried := func(at float64) int { return slices.IndexFunc(known, func(p point) bool { return p.at == at }) }
	low, high := boundary(upToSmallestPass(known), holdTests[0])
	if high == nil {
		return 0, false
	}
	if low == nil && high.spread != indivisible {
		for at := a.highest; at > a.lowest; at *= 2 {
			if tried(at) < 0 {
				return at, true
			}
		}
	}
	for at := high.at; at <= a.highest; at++ {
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

// upToSmallestPass drops the points whose value is larger than the smallest passing value.
func upToSmallestPass(known []point) []point {
	return slices.DeleteFunc(slices.Clone(known), func(p point) bool {
		return slices.ContainsFunc(known, func(q point) bool { return q.verdict == result.Pass && q.at > p.at })
	})
}

// holdTests lists two predicates that decide whether the limits hold. The first
// counts an inconclusive verdict as a failure, and the second as a pass.
var holdTests = [2]func(result.Verdict) bool{
	func(v result.Verdict) bool { return v == result.Pass },
	func(v result.Verdict) bool { return v != result.Fail },
}

// boundary returns the two points on either side of the boundary: high is the lowest
// point at which the limits do not hold, and low is the highest point below it at
// which they do. Either is nil if there is no such point.
func boundary(known []point, holds func(result.Verdict) bool) (low, high *point) {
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

// narrow returns a position that narrows the boundary between low and high, and false
// if it cannot be narrowed further. One of the points may be nil.
func (a *axis) narrow(low, high *point, steps int) (at float64, more bool) {
	switch {
	case high == nil:
		at = a.step(low.at, steps, true)
		if low.guess != 0 {
			at = max(a.step(low.at, 0, true), min(a.step(low.guess, 0, true), a.step(low.at, 8, true)))
		}
		return min(at, a.highest), low.at < a.highest
	case low == nil:
		at = a.step(high.at, steps, false)
		if high.guess != 0 && high.guess < a.step(at, 2, false) {
			at = a.step(high.guess, 2, false)
		}
		return max(at, a.lowest), high.at > a.lowest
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
