// Package threshold is the language of conditions on metrics, such as "p99{workload: carts} < 5ms".
//
// [Parse] reads a threshold, and [Scope.Check] verifies the names in it against one strategy.
// [ParseAlert] reads the simpler conditions that trigger events. Package scenario finds the
// expressions in a file, and package experiment evaluates them.
package threshold

import (
	"fmt"
	"math"
	"strings"

	"hotslot/internal/metric"
	"hotslot/result"
)

// A Threshold is a condition that a strategy passes or fails.
type Threshold struct {
	Strategy string // strategy that the threshold applies to
	Line     int    // line in the scenario file, or 0 if from the command line
	result.Condition
}

// Default returns a threshold of the default SLO, which every seed must meet. The limit is what follows the
// metric's name in a threshold, such as "< 0.1%" or "outside outages < 1s". Default panics if it is invalid.
func Default(id metric.ID, limit, strategy string) Threshold {
	expr := id.String() + " " + limit
	t, err := Parse(expr+" in every seed", strategy, nil)
	if err != nil {
		panic(err)
	}
	t.Expr, t.Label = expr, t.Quantity.Label()
	t.IsDefault = true
	return t
}

// ForWorkload returns t restricted to one workload. The quantity of t must have no selector.
func (t Threshold) ForWorkload(name string) Threshold {
	metricName := t.Quantity.Metric.String()
	t.Expr = metricName + "{workload: " + name + "}" + strings.TrimPrefix(t.Expr, metricName)
	t.Quantity.Selector = map[string]string{"workload": name}
	t.Label = t.Quantity.Label()
	return t
}

// During returns t restricted to a window between two fixed times, including any outage in it. It must be an
// objective without a window.
func (t Threshold) During(w result.Window) Threshold {
	t.Quantity.OutsideOutages = false
	return t.in(w)
}

// ForPeak returns t repeated for a peak of the load, which is a job or a window between two fixed times. It must be an
// objective without a window. If t leaves out the outages, so does the result.
func (t Threshold) ForPeak(w result.Window) Threshold {
	t.AtPeak = true
	return t.in(w)
}

func (t Threshold) in(w result.Window) Threshold {
	comparison := t.Expr[strings.LastIndex(t.Expr, string(t.Op)):] // in the user's units
	when := fmt.Sprintf(" from %gs to %gs", w.From.Seconds(), w.To.Seconds())
	if w.Job != "" {
		when = result.Quantity{Window: w}.When()
	}
	subject := result.Quantity{Metric: t.Quantity.Metric, Selector: t.Quantity.Selector}
	t.Expr = subject.String() + when + t.Quantity.When() + " " + comparison
	t.Quantity.Window = w
	return t
}

// WithoutOutages returns the expression of t restricted to the time outside outages. It returns t.Expr if t has a
// window, or if its metric does not allow that.
func (t Threshold) WithoutOutages() string {
	if t.Quantity.HasWindow() || t.Quantity.OutsideOutages || !t.Quantity.Metric.Info().AcceptsGaps() {
		return t.Expr
	}
	return fmt.Sprintf("%v outside outages %s", t.Quantity, t.Expr[strings.LastIndex(t.Expr, string(t.Op)):])
}

// IsMoot reports whether t, whose measured value is given, is an implicit limit on a workload or a part of the
// run that has no operations.
func (t *Threshold) IsMoot(value result.Number) bool {
	isPartial := t.Quantity.Selector["workload"] != "" || t.Quantity.OutsideOutages
	return (t.AtPeak || t.IsDefault && isPartial) && math.IsNaN(float64(value))
}

// IsObjective reports whether t can be part of an SLO: it is a fixed limit on how bad a metric may get, such
// as "p99 < 5ms" or "hit_rate > 95%". Other thresholds, such as "p99 > 100ms" or "p99 < baseline", are
// assertions about what a scenario shows.
func (t *Threshold) IsObjective() bool {
	if t.Reference != nil || t.EachSeed && t.SeedsHigh < 1 {
		return false
	}
	info := t.Quantity.Metric.Info()
	if info.HigherIsBetter {
		return t.Op.IsGreater()
	}
	return t.IsUpperBound() || info.TakesEitherBound && t.Op.IsGreater()
}

// ObjectiveHint says what to write in an SLO instead of t, which is not an objective.
func (t *Threshold) ObjectiveHint() string {
	const format = "In an SLO, %s takes only %s. To check the opposite, use [assertions]"
	switch info := t.Quantity.Metric.Info(); {
	case info.HigherIsBetter && t.Op.IsLess():
		return fmt.Sprintf(format, info.Name, "a lower limit, with > or >=")
	case !info.HigherIsBetter && !info.TakesEitherBound && t.Op.IsGreater():
		return fmt.Sprintf(format, info.Name, "an upper limit, with < or <=")
	}
	return `Write a fixed limit, such as "p99 < 5ms" or "hit_rate > 95%"`
}

// checkTrivial returns an error if t always passes or always fails, given that no
// metric is negative and no percentage exceeds 100%.
func (t *Threshold) checkTrivial() error {
	if t.Reference != nil || math.IsInf(float64(t.Low), 1) || t.EachSeed && t.SeedsHigh < 1 {
		return nil // skip comparisons with a reference or "never", and those that must fail in some seeds
	}
	info := t.Quantity.Metric.Info()
	lowest, highest := result.Number(0), result.Number(math.Inf(1))
	if info.Unit == metric.Share && !info.MayExceedWhole {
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
		return fmt.Errorf("always true for any value of %s. Use a different limit", info.Name)
	case never:
		return fmt.Errorf("never true for any value of %s. Use a different limit", info.Name)
	}
	return nil
}
