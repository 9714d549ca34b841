package experiment

import (
	"fmt"
	"math"
	"slices"

	"hotslot/internal/run/collect"
	"hotslot/internal/run/compare"
	"hotslot/internal/scenario/threshold"
	"hotslot/result"
)

// Sentinel metric values. The value never stands for the time of an event that did
// not happen. The value unknowable stands for a metric whose window is relative to
// such an event.
var never, unknowable = math.Inf(1), math.Inf(-1)

// rounding is the relative error up to which two floating-point values are equal.
const rounding = 1e-9

// judge evaluates a threshold from its per-seed values and those of its reference, if
// it has one.
//
// The threshold passes if the whole 95% confidence interval satisfies it, fails if none
// of the interval does, and is inconclusive otherwise. "==" passes only if every seed
// equals the limit. If the limit is another metric, the interval is that of the
// per-seed differences. If an event never happened in some seed, there is no mean:
// every seed must then pass on its own, and the reported value is the mean of the other
// seeds.
func judge(mean compare.Estimator, t threshold.Threshold, values, reference []float64) result.Threshold {
	value, verdict, why := evaluate(mean, t, values, reference)
	value.Low = max(0, value.Low) // Metrics are never negative.
	return result.Threshold{
		Strategy:  t.Strategy,
		Condition: t.Condition,
		Line:      t.Line,
		Unit:      string(t.Quantity.Metric.Info().Unit),
		Verdict:   verdict,
		Reason:    why,
		Value:     result.Number(value.Mean),
		CI95:      [2]result.Number{result.Number(value.Low), result.Number(value.High)},
		N:         value.N,
		Values:    comparableValues(values),
		Never:     value.Mean == never,
		Limit:     result.Number(limit(t, value.Mean, reference)),
	}
}

// comparableValues returns values as [result.Threshold.Values] has them.
func comparableValues(values []float64) (finite []float64) {
	for _, v := range values {
		if v == unknowable || math.IsNaN(v) {
			return nil
		}
		finite = append(finite, min(v, math.MaxFloat32))
	}
	return finite
}

// worstCases returns variants of t in which one side is replaced by its upper bound. It
// covers each side on which a larger value could make t fail.
func worstCases(t threshold.Threshold) (all []threshold.Threshold) {
	if left := t; t.EachSeed || !t.Op.IsGreater() {
		left.Quantity = collect.WorstCase(t.Quantity)
		all = append(all, left)
	}
	if right, r := t, t.Reference; r != nil && (t.EachSeed || !t.Op.IsLess()) {
		right.Reference = &result.Reference{Strategy: r.Strategy, Quantity: collect.WorstCase(r.Quantity)}
		all = append(all, right)
	}
	return all
}

// limit returns the value that a threshold is compared with. For a range, it is the end
// nearer to value.
func limit(t threshold.Threshold, value float64, reference []float64) float64 {
	switch {
	case t.Reference != nil:
		return t.Factor * compare.StudentMean(reference).Mean
	case t.Op == result.In && value > float64(t.Low+t.High)/2:
		return float64(t.High)
	}
	return float64(t.Low)
}

// evaluate returns the measured value, the verdict and an optional explanation.
func evaluate(
	mean compare.Estimator, t threshold.Threshold, values, reference []float64,
) (result.Mean, result.Verdict, string) {
	value, why := mean(values), ""
	n := len(values)
	if t.Reference != nil {
		n = min(n, len(reference))
	}
	if n == 0 {
		return value, result.Inconclusive, "no runs completed"
	}
	values = values[:n]
	if slices.ContainsFunc(values, math.IsNaN) || slices.ContainsFunc(reference, math.IsNaN) {
		return value, result.Inconclusive, "unknown: the run produced no data for this metric"
	}
	low, high := float64(t.Low), float64(t.High)
	nevers := count(values, isNever)
	if nevers > 0 {
		value, why = finiteMean(mean, values), explainNever(t, nevers, n)
	}
	if t.Reference != nil {
		nevers += count(reference, isNever)
		values = differences(t, values, reference[:n]) // Both sides have the same seeds, so shared noise cancels.
		low, high = 0, 0
	}
	verdict := compareInterval(mean, t, values, low, high)
	if t.EachSeed || nevers > 0 {
		verdict = compareEachSeed(t, values, low, high)
	}
	if verdict == result.Inconclusive && why == "" {
		why = "the seeds differ too much to tell: add seeds or run longer"
	}
	return value, verdict, why
}

// isNever reports whether v is one of the sentinels never and unknowable.
func isNever(v float64) bool { return math.IsInf(v, 0) }

func count(values []float64, match func(float64) bool) (n int) {
	for _, v := range values {
		if match(v) {
			n++
		}
	}
	return n
}

// finiteMean returns the mean of the finite values, or never if there are none.
func finiteMean(mean compare.Estimator, values []float64) result.Mean {
	values = slices.DeleteFunc(slices.Clone(values), isNever)
	if len(values) == 0 {
		return result.Mean{Mean: never, Low: never, High: never, N: 0}
	}
	return mean(values)
}

// explainNever returns a note giving the number of seeds in which an event
// never happened.
func explainNever(t threshold.Threshold, nevers, seeds int) string {
	what := ""
	for _, event := range []string{t.Quantity.Window.FromEvent, t.Quantity.Window.ToEvent} {
		if event != "" {
			what = ": the window depends on event " + event
		}
	}
	switch {
	case nevers == seeds && what == "":
		return "" // the value is already shown as "never"
	case nevers == seeds:
		return "never" + what
	}
	return fmt.Sprintf("never in %d of %d seeds%s", nevers, seeds, what)
}

// differences returns each seed's value minus its limit, which is the scaled reference.
// The caller compares the differences with 0.
func differences(t threshold.Threshold, values, reference []float64) []float64 {
	d := make([]float64, len(values))
	for i := range d {
		limit := float64(t.Factor * reference[i])
		d[i] = difference(values[i], limit)
		if t.Op == result.Within { // the tolerance is relative
			d[i] /= max(math.Abs(limit), math.SmallestNonzeroFloat64)
		}
	}
	return d
}

// difference returns a-b, treating the sentinel never as later than any finite
// time.
func difference(a, b float64) float64 {
	switch {
	case a == unknowable || b == unknowable:
		return unknowable
	case a == never && b == never:
		return 0
	case b == never:
		return -math.MaxFloat64 // Negative infinity would be the sentinel unknowable.
	}
	return a - b
}

// compareInterval compares the confidence interval of the mean with the limit low, or with
// the range from low to high.
func compareInterval(
	mean compare.Estimator,
	t threshold.Threshold,
	values []float64,
	low, high float64,
) result.Verdict {
	m := mean(values)
	switch t.Op {
	case result.Less:
		return verdictOf(m.High < low, m.Low >= low)
	case result.AtMost:
		return verdictOf(m.High <= low, m.Low > low)
	case result.Greater:
		return verdictOf(m.Low > low, m.High <= low)
	case result.AtLeast:
		return verdictOf(m.Low >= low, m.High < low)
	case result.In:
		return verdictOf(m.Low >= low && m.High <= high, m.High < low || m.Low > high)
	case result.Within:
		tolerance := t.Tolerance
		if t.Reference == nil {
			tolerance *= math.Abs(low)
		}
		return verdictOf(m.Low >= low-tolerance && m.High <= low+tolerance,
			m.High < low-tolerance || m.Low > low+tolerance)
	}
	equal := count(values, func(v float64) bool {
		return v == low || !isNever(low) && math.Abs(v-low) <= rounding*max(1, math.Abs(low))
	}) == len(values)
	// Metrics are never negative, so one nonzero value proves that the mean is not 0.
	different := !equal && (low < m.Low || low > m.High || low == 0 && t.Reference == nil)
	if t.Op == result.NotEqual {
		return verdictOf(different, equal)
	}
	return verdictOf(equal, different)
}

// compareEachSeed compares each seed's value with the limit. All seeds must pass, unless
// the threshold specifies the share that must.
func compareEachSeed(t threshold.Threshold, values []float64, low, high float64) result.Verdict {
	holds := 0
	for i, v := range values {
		if v == unknowable { // satisfies only "== never" and ">= never"
			if math.IsInf(low, 1) && (t.Op == result.Equal || t.Op == result.AtLeast) {
				holds++
			}
			continue
		}
		if compareInterval(compare.StudentMean, t, values[i:i+1], low, high) == result.Pass {
			holds++
		}
	}
	from, to := 1.0, 1.0
	if t.EachSeed {
		from, to = t.SeedsLow, t.SeedsHigh
	}
	share := float64(holds) / float64(len(values))
	return verdictOf(share >= from-rounding && share <= to+rounding, share < from-rounding || share > to+rounding)
}

func verdictOf(passes, fails bool) result.Verdict {
	switch {
	case passes:
		return result.Pass
	case fails:
		return result.Fail
	}
	return result.Inconclusive
}
