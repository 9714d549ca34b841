// Package threshold is the language of conditions on metrics, such as "p99{workload: carts} < 5ms".
//
// [Parse] reads a threshold, and [Scope.Check] verifies the names in it against one strategy.
// [ParseAlert] reads the simpler conditions that trigger events. Package scenario finds the
// expressions in a file, and package experiment evaluates them.
package threshold

import (
	"fmt"
	"math"

	"hotslot/internal/collect"
	"hotslot/result"
)

// A Threshold is a condition that a strategy passes or fails.
type Threshold struct {
	Strategy string // strategy that the threshold applies to
	Line     int    // line in the scenario file, or 0 if from the command line
	result.Condition
}

// IsLimit reports whether t is a fixed upper bound on a metric that worsens with load.
func (t *Threshold) IsLimit() bool {
	metric, _ := collect.FindMetric(t.Quantity.Metric)
	return t.IsUpperBound() && t.Reference == nil && metric.RisesWithLoad
}

// checkTrivial returns an error if t always passes or always fails, given that no
// metric is negative and no percentage exceeds 100%.
func (t *Threshold) checkTrivial() error {
	if t.Reference != nil || math.IsInf(float64(t.Low), 1) || t.EachSeed && t.SeedsHigh < 1 {
		return nil // skip comparisons with a reference or "never", and those that must fail in some seeds
	}
	metric, _ := collect.FindMetric(t.Quantity.Metric)
	lowest, highest := result.Number(0), result.Number(math.Inf(1))
	if metric.Unit == collect.Share && !metric.MayExceedWhole {
		highest = 1
	}
	always, never := false, false
	switch t.Op {
	case result.Less:
		always, never = t.Low > highest, t.Low <= lowest
	case result.AtMost:
		always, never = t.Low >= highest, t.Low < lowest
	case result.Greater:
		always, never = t.Low < lowest, t.Low >= highest
	case result.AtLeast:
		always, never = t.Low <= lowest, t.Low > highest
	case result.In:
		always, never = t.Low <= lowest && t.High >= highest, t.High < lowest || t.Low > highest
	default: // ==, != and within
		never = t.Low < lowest || t.Low > highest
	}
	switch {
	case always:
		return fmt.Errorf("always true for any value of %s. Use a different limit", metric.Name)
	case never:
		return fmt.Errorf("never true for any value of %s. Use a different limit", metric.Name)
	}
	return nil
}
