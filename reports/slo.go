package reports

import (
	"hotslot/internal/metric"
	"hotslot/internal/text"
	"hotslot/result"
)

var verdictWords = map[result.Verdict]string{
	result.Pass: "meets the SLO", result.Fail: "misses the SLO", result.Inconclusive: "is inconclusive",
}

// describeVerdict returns a predicate, such as "misses p99 < 5ms (7 ms)", that names what decides.
func describeVerdict(slo *result.SLO) string {
	switch {
	case slo.IsMet():
		return "meets the SLO" + doubtClause(slo)
	case slo.Verdict == result.Fail:
		return "misses " + listDeciding(slo)
	case decidingLimits(slo) == "":
		return "is inconclusive, because " + listDeciding(slo)
	}
	return "is inconclusive on " + listDeciding(slo)
}

// listDeciding lists the limits and the doubts because of which the SLO is not met.
func listDeciding(slo *result.SLO) string {
	if slo.Verdict == result.Fail {
		return decidingLimits(slo)
	}
	return withVoids(decidingLimits(slo), slo.Doubts.With(result.Voids))
}

// decidingLimits lists the limits that have the verdict of the SLO, with their values.
func decidingLimits(slo *result.SLO) string {
	var all []string
	for _, t := range slo.With(slo.Verdict) {
		if t.VoidedBy != result.InventedInput { // That voids all of them.
			all = append(all, t.Expr+describeMeasured(t))
		}
	}
	return text.List(all)
}

// describeMeasured returns the value of t in parentheses, with a leading space, or "" if it goes without saying.
func describeMeasured(t result.Threshold) string {
	unit := text.MetricUnit(t.Quantity.Metric, t.Unit)
	value := text.About(t.IsProjected, unit.Number(float64(t.Value)))
	switch {
	case t.Never && t.Quantity.IsLatency():
		value = "most operations fail"
	case t.Never:
		value = "not within the run"
	case !text.Finite(float64(t.Value)):
		value = "no data"
	case t.AtLeast && t.Value == 0:
		value = "none in the run, but nothing rules out later ones"
	case t.AtLeast:
		value = "at least " + value + " when the run ends"
	case t.VoidedBy != "" && !t.VoidedBy.IsInValue():
	case t.Verdict == result.Inconclusive && t.N > 1:
		value += ", 95% CI " + unit.Short(float64(t.CI95[0])) + " to " + unit.Short(float64(t.CI95[1]))
	case t.FailedSeeds > 0 && t.FailedSeeds < t.N && t.Caps(metric.Overloaded),
		t.FailedSeeds > 0 && !t.IsExceededBy(float64(t.Value)):
		value = "in " + text.Plural(t.FailedSeeds, "seed")
	case t.Caps(metric.Overloaded):
		return ""
	}
	return " (" + value + ")"
}
