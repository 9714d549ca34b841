// Package compare decides whether a metric differs between two outcomes, given its value in each seed.
//
// Every command asks [Method.Values]: for a regression, a cause, an improvement or luck. The tolerance of each metric
// is in package metric. While an answer that matters is unclear, [AddSeeds] gets more values.
package compare

import (
	"math"
	"slices"

	"hotslot/internal/metric"
	"hotslot/result"
)

// A Method holds what applies to every metric of two outcomes.
type Method struct {
	Mean      Estimator
	Tolerance float64 // the change that is too small to act on, such as 0.05 for 5%; see [metric.Scale.Allowance]
	Paired    bool    // both outcomes have the same seeds, in the same order

	needsInterval bool // see [Method.Provisional]
}

// A Change is the comparison of one metric.
type Change struct {
	Before, After result.Mean
	// Verdict says whether the seeds show a difference, however small. It is never [result.FollowsOfferedLoad].
	Verdict result.Difference
	// Allowance is the tolerance in the metric's unit, and Gain is how much better the mean has become.
	Allowance, Gain float64
}

// LooksWorse reports whether the mean has become worse by more than the tolerance, whatever the verdict.
func (c Change) LooksWorse() bool { return -c.Gain > c.Allowance }

// Values compares a metric, given its value in each seed. The verdict is [result.IsUnknown] if either outcome has no
// values, or any is NaN.
func (m Method) Values(how metric.Comparison, higherIsBetter bool, before, after []float64) Change {
	c := Change{Before: m.Mean(before), After: m.Mean(after)}
	c.Allowance, c.Gain = how.Allowance(c.Before.Mean, m.Tolerance), c.Before.Mean-c.After.Mean
	if higherIsBetter {
		c.Gain = -c.Gain
	}
	// With different seeds, each of the many metrics is a chance for a false alarm. The intervals
	// must then be further apart than the tolerance, and a single seed proves nothing.
	gap := max(c.After.Low-c.Before.High, c.Before.Low-c.After.High)
	isApart := min(c.Before.N, c.After.N) > 1 && gap > c.Allowance
	switch {
	case math.IsNaN(c.Gain):
		c.Verdict = result.IsUnknown
	case math.Abs(c.Gain) <= how.Resolution:
		c.Verdict = result.IsSame
	case !isApart && !m.pairsDiffer(how.Scale, before, after):
		c.Verdict = result.IsUnclear
	case c.Gain < 0:
		c.Verdict = result.IsWorse
	case how.IsInventory:
		c.Verdict = result.IsLower
	default:
		c.Verdict = result.IsBetter
	}
	return c
}

// pairsDiffer reports whether runs with the same seeds show a real difference: the interval of the
// differences excludes 0 or, because few seeds make it wide, every seed moves in the same direction
// by more than the tolerance.
func (m Method) pairsDiffer(scale metric.Scale, before, after []float64) bool {
	if !m.Paired {
		return false
	}
	var differences []float64
	allRise, allFall := true, true
	for i, was := range before {
		d, allowance := after[i]-was, scale.Allowance(was, m.Tolerance)
		allRise = allRise && d > allowance
		allFall = allFall && d < -allowance
		if !slices.Contains(before, 0) {
			d /= was // gives every seed the same weight
		}
		differences = append(differences, d)
	}
	mean := m.Mean(differences)
	return mean.Low > 0 || mean.High < 0 || !m.needsInterval && (allRise || allFall)
}
