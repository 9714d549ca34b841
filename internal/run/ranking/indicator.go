package ranking

import (
	"cmp"
	"math"

	"hotslot/internal/metric"
	"hotslot/internal/rule"
	"hotslot/internal/run/compare"
	"hotslot/internal/run/diagnosis"
	"hotslot/result"
)

// indicatorFor returns the measurement that goes with the leading finding of s.
func indicatorFor(s *result.Strategy) result.Indicator {
	key := result.MetricKey{ID: metricFor(s)}
	if key.ID.Info().Topic == metric.AboutQueues {
		key.Workload = s.Cause().Name(result.WorkloadRef)
	}
	if math.IsNaN(Measure(s, key)) {
		key = result.MetricKey{ID: metric.ErrorsRate}
	}
	info := key.ID.Info()
	return result.Indicator{Strategy: s.Name, Metric: key, Name: key.Quantity().ComparedLabel(),
		Unit: string(info.Unit), HigherIsBetter: info.HigherIsBetter}
}

// metricFor returns the metric of the indicator for s.
func metricFor(s *result.Strategy) metric.ID {
	cause := cmp.Or(s.Cause(), new(result.Diagnostic))
	wait := cause.Values[result.Longest]
	isBlocked := wait > 0 && longestStall(s) >= wait/2 // by one piece of work, rather than many
	isBrief := wait > 0 || cause.Period != result.Period{} && !cause.Period.Ongoing
	own, hasOwn := diagnosis.Indicator(cause.Rule)
	switch {
	case s.Problem() == nil && s.IsClosedLoop(): // It saturates some resource by design.
		return metric.Throughput
	case hasOwn:
		return own
	case cause.Rule == rule.Burst, cause.Rule == rule.LongPipeline:
		return metric.LongestBusy
	case cause.Rule == rule.QueueBacklog:
		return metric.QueueWaitP99
	// A stall or a burst hardly shows in the mean utilization, so it is measured by its length.
	case cause.Area == result.MainThread && isBlocked:
		return metric.LongestStall
	case cause.Area == result.MainThread && isBrief:
		return metric.LongestBusy
	case cause.Area == result.MainThread:
		return metric.BusiestNode
	case cause.Area == result.NodeMemory:
		return metric.MemoryUtilizationMax
	case cause.Area == result.Network:
		return metric.NICBaselineLoadMax
	case s.Cost.LostWrites > 0:
		return metric.LostWrites
	case s.Errors.Rate > 0:
		return metric.ErrorsRate
	}
	return metric.P99
}

// Measure returns the value in s of a [result.Indicator]'s metric, or NaN if some run has none.
func Measure(s *result.Strategy, key result.MetricKey) float64 {
	return compare.StudentMean(measureSeeds(s, key)).Mean
}

// measureSeeds is like [Measure] for each seed. If the runs do not have the metric, it returns only the mean.
func measureSeeds(s *result.Strategy, key result.MetricKey) []float64 {
	switch key.ID {
	case metric.BusiestNode:
		return []float64{s.BusiestCPU().Utilization}
	case metric.LongestStall:
		return []float64{longestStall(s)}
	case metric.LongestBusy:
		return []float64{highest(s, func(n result.Node) float64 { return n.LongestBusyUs })}
	case metric.FullResyncs:
		return []float64{s.FullResyncs}
	}
	return s.SeedValues(key)
}

func longestStall(s *result.Strategy) float64 {
	return highest(s, func(n result.Node) float64 { return n.LongestUs })
}

// highest returns the highest value of any node of s.
func highest(s *result.Strategy, value func(result.Node) float64) (most float64) {
	for _, n := range s.Nodes {
		most = max(most, value(n))
	}
	return most
}
