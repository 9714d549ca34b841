package text

import (
	"hotslot/internal/metric"
	"hotslot/result"
)

// MetricMean formats a mean of m's metric in its unit.
func MetricMean(m *result.MetricChange, mean result.Mean) string {
	switch {
	case m.Currency != "" && mean.N > 0:
		return Money(m.Currency, mean.Mean)
	case m.Unit == "":
		return Exact(mean)
	case m.IsResource: // Unlike those of an availability, its further nines say nothing.
		mean.Mean = Round(mean.Mean, 3)
	}
	return MetricUnit(m.Metric, m.Unit).Mean(mean)
}

// MetricBefore formats the earlier value of m.
func MetricBefore(m *result.MetricChange) string {
	return Qualify(m.Timing[0], MetricMean(m, m.Before))
}

// MetricAfter formats the later value of m.
func MetricAfter(m *result.MetricChange) string { return Qualify(m.Timing[1], MetricMean(m, m.After)) }

// MetricUnit returns the display unit for a metric, given the unit that a result states for it.
func MetricUnit(id metric.ID, unit string) Unit {
	if id.Info().CountsOperations {
		return Rate
	}
	return UnitOf(unit)
}

// IndicatorUnit returns the display unit for an indicator.
func IndicatorUnit(in result.Indicator) Unit { return MetricUnit(in.Metric.ID, in.Unit) }

// MetricChange formats the size of m, as in "+12%".
func MetricChange(m *result.MetricChange) string {
	if m.Verdict == result.IsUnknown {
		return Unknown
	}
	return Change(float64(m.Change))
}

// MetricVerdict says whether m is for better or worse, as in "worse, allowed up to 336 µs".
func MetricVerdict(m *result.MetricChange) string {
	switch {
	case m.Verdict == result.IsUnclear:
		return "inconclusive; add seeds"
	case m.Verdict == result.IsUnknown:
		return "not comparable"
	case m.Verdict == result.FollowsOfferedLoad:
		return "follows offered load"
	case m.Verdict == result.IsWorse && m.WithinTolerance:
		limit := MetricMean(m, result.One(float64(m.Limit)))
		if m.After.Mean < m.Before.Mean {
			return "worse, allowed down to " + limit
		}
		return "worse, allowed up to " + limit
	}
	return string(m.Verdict)
}

// Tolerance states how much worse the metrics of a comparison may get.
func Tolerance(c *result.Changes) string {
	return "tolerance: " + Percent(c.Tolerance) + " for most metrics"
}
