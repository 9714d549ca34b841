package ranking

import (
	"math"
	"slices"

	"hotslot/internal/metric"
	"hotslot/internal/run/compare"
	"hotslot/result"
)

// tolerance is the change in a metric from which it counts as progress. With one seed, which is the default,
// percentiles and failover times differ by nearly this much by chance.
const tolerance = 0.2

// Improves reports whether s improves on other, as defined by [result.Strategy.Improves].
func (b *Baseline) Improves(s, other *result.Strategy) bool {
	servesMore := s.Throughput.Mean > (1+tolerance)*other.Throughput.Mean
	switch {
	case s.SLO.IsMet() != other.SLO.IsMet():
		return s.SLO.IsMet()
	case s.SLO.IsMet() && s.RefusesMore() && !other.RefusesMore():
		return false
	case s.SLO.IsMet() && other.LacksHeadroom() && !s.LacksHeadroom() && utilization(other, s) == result.IsBetter:
		return true
	case !s.SLO.IsMet() && other.SLO.Distance <= 1: // There is no miss to measure it by.
		return false
	case !s.SLO.IsMet() && s.Overloaded && !other.Overloaded && !servesMore:
		return false // It may gain only by serving less.
	}
	return b.Progress(other, s) == result.IsBetter
}

// Progress compares two outcomes by the objectives that the earlier one misses or, if there are none, by the
// indicator. A gain in one objective counts only if the miss as a whole has not grown.
func (b *Baseline) Progress(before, after *result.Strategy) result.Difference {
	if slices.Compare(miss(after), miss(before)) > 0 {
		return result.IsWorse
	}
	if before.SLO.Distance <= 1 {
		return b.indicator(before, after)
	}
	var all []result.Difference
	for i := range before.SLO.Thresholds {
		if t := &before.SLO.Thresholds[i]; Excess(before, t) > 1 {
			all = append(all, Objective(t, before, after))
		}
	}
	for _, d := range []result.Difference{result.IsBetter, result.IsUnclear, result.IsWorse} {
		if slices.Contains(all, d) {
			return d
		}
	}
	return result.IsSame
}

// isBetterInAny reports whether x is better than y in some metric of the margin.
func (b *Baseline) isBetterInAny(x, y *result.Strategy) bool {
	isBetter := func(t result.Threshold) bool { return Objective(&t, y, x) == result.IsBetter }
	p99 := result.MetricKey{ID: metric.P99}
	latency := Difference(p99.ID, false, measureSeeds(y, p99), measureSeeds(x, p99))
	return latency == result.IsBetter || utilization(y, x) == result.IsBetter || b.indicator(y, x) == result.IsBetter ||
		slices.ContainsFunc(y.SLO.Thresholds, isBetter)
}

func (b *Baseline) indicator(before, after *result.Strategy) result.Difference {
	in := b.Indicator
	return Difference(in.Metric.ID, in.HigherIsBetter, measureSeeds(before, in.Metric), measureSeeds(after, in.Metric))
}

func utilization(before, after *result.Strategy) result.Difference {
	return Difference(metric.NodeUtilizationMax, false, []float64{before.Utilization()}, []float64{after.Utilization()})
}

// Objective compares two outcomes by t, a threshold of the earlier one.
func Objective(t *result.Threshold, before, after *result.Strategy) result.Difference {
	now := after.SLO.Find(t.Quantity)
	switch {
	case now == nil && t.IsDefault: // A default is left out where it cannot be missed.
		return result.IsBetter
	case now == nil, now.AtLeast, t.Quantity.IsLatency() && failsMore(t, before, after):
		return result.IsUnknown
	case hidesBacklog(after) && (t.Quantity.IsLatency() || t.Caps(metric.Overloaded)):
		return result.IsUnknown
	case t.Caps(metric.Overloaded): // It has no magnitude of its own.
		return Difference(metric.Overloaded, false, []float64{Excess(before, t) - 1}, []float64{Excess(after, now) - 1})
	case t.AtLeast && now.Verdict == result.Pass:
		return result.IsBetter
	}
	return Difference(t.Quantity.Metric, t.Op.IsGreater(), t.Values, now.Values)
}

// hidesBacklog reports whether s is overloaded behind a write buffer, where neither its latency nor its throughput
// shows by how much.
func hidesBacklog(s *result.Strategy) bool {
	return s.Overloaded && s.Cost.Buffered > 0 && !s.Latency.Rising
}

// failsMore reports whether so many more operations fail that they could explain a gain in t, a limit on latency,
// which leaves them out. It returns false if the scenario says that this many may fail.
func failsMore(t *result.Threshold, before, after *result.Strategy) bool {
	limit := after.SLO.Find(result.Quantity{Metric: metric.ErrorsRate})
	isAllowed := limit != nil && !limit.IsDefault && limit.Verdict == result.Pass
	const usuallyFew = 0.001
	few := min(usuallyFew, (1-t.Quantity.Metric.Info().Quantile)/2)
	failures := Difference(metric.ErrorsRate, false, []float64{before.Unanswered()}, []float64{after.Errors.Rate})
	return !isAllowed && after.Errors.Rate > few && failures == result.IsWorse
}

// Difference compares a metric, given its value in each seed of two outcomes. A change within the tolerance is
// [result.IsSame]. If the numbers of seeds differ, it compares only the means.
func Difference(id metric.ID, higherIsBetter bool, before, after []float64) result.Difference {
	if len(before) != len(after) {
		before, after = []float64{compare.StudentMean(before).Mean}, []float64{compare.StudentMean(after).Mean}
	}
	how := metric.Comparison{Scale: id.Info().Compare.Scale} // A limit can make any amount matter, in either direction.
	how.IsInventory = false
	method := compare.Method{Mean: compare.StudentMean, Tolerance: tolerance, Paired: true}
	c := method.Values(how, higherIsBetter, before, after)
	if math.Abs(c.Gain) <= c.Allowance {
		return result.IsSame
	}
	return c.Verdict
}
