package ranking

import (
	"cmp"
	"math"

	"hotslot/internal/metric"
	"hotslot/internal/rule"
	"hotslot/internal/run/diagnosis"
	"hotslot/result"
)

// otherIndicators are the indicators that are not among the metrics of each run.
var otherIndicators = map[string]struct {
	name, unit string
	value      func(*result.Strategy) float64
}{
	result.BusiestNode: {
		"CPU of the busiest node",
		"%",
		highest(func(n result.Node) float64 { return n.Utilization }),
	},
	result.LongestStall: {"longest stall", "us", highest(func(n result.Node) float64 { return n.LongestUs })},
	result.LongestBusy:  {"longest busy period", "us", highest(func(n result.Node) float64 { return n.LongestBusyUs })},

	metric.FullResyncs.String(): {
		metric.FullResyncs.Info().Label, "", func(s *result.Strategy) float64 { return s.FullResyncs },
	},
}

// highest returns a function that gives the highest value of any node of a strategy.
func highest(value func(result.Node) float64) func(*result.Strategy) float64 {
	return func(s *result.Strategy) (most float64) {
		for _, n := range s.Nodes {
			most = max(most, value(n))
		}
		return most
	}
}

// indicatorFor returns the measurement that goes with the leading finding of s.
func indicatorFor(s *result.Strategy) result.Indicator {
	in := result.Indicator{Strategy: s.Name, Metric: metricFor(s)}
	if math.IsNaN(Measure(s, in.Metric)) {
		in.Metric = metric.ErrorsRate.String()
	}
	if n, ok := otherIndicators[in.Metric]; ok {
		in.Name, in.Unit = n.name, n.unit
	}
	for _, q := range result.ComparedQuantities(s.Workloads) {
		if info := q.Metric.Info(); q.String() == in.Metric {
			in.Name, in.Unit, in.HigherIsBetter = q.ComparedLabel(), string(info.Unit), info.HigherIsBetter
		}
	}
	return in
}

// metricFor returns the metric of the indicator for s.
func metricFor(s *result.Strategy) string {
	cause := cmp.Or(s.Cause(), new(result.Diagnostic))
	wait := cause.Values[result.Longest]
	isBlocked := wait > 0 && Measure(s, result.LongestStall) >= wait/2 // by one piece of work, rather than many
	isBrief := wait > 0 || cause.Period != result.Period{} && !cause.Period.Ongoing
	own, hasOwn := diagnosis.Indicator(cause.Rule)
	switch {
	case s.Problem() == nil && s.IsClosedLoop(): // It saturates some resource by design.
		return metric.Throughput.String()
	case hasOwn:
		return own.String()
	case cause.Rule == rule.Burst, cause.Rule == rule.LongPipeline:
		return result.LongestBusy
	case cause.Rule == rule.QueueBacklog:
		selector := map[string]string{"workload": cause.Name(result.WorkloadRef)}
		return result.Quantity{Metric: metric.QueueWaitP99, Selector: selector}.String()
	// A stall or a burst hardly shows in the mean utilization, so it is measured by its length.
	case cause.Area == result.MainThread && isBlocked:
		return result.LongestStall
	case cause.Area == result.MainThread && isBrief:
		return result.LongestBusy
	case cause.Area == result.MainThread:
		return result.BusiestNode
	case cause.Area == result.NodeMemory:
		return metric.MemoryUtilizationMax.String()
	case cause.Area == result.Network:
		return metric.NICBaselineLoadMax.String()
	case s.Cost.LostWrites > 0:
		return metric.LostWrites.String()
	case s.Errors.Rate > 0:
		return metric.ErrorsRate.String()
	}
	return metric.P99.String()
}

// Measure returns the value in s of a [result.Indicator]'s metric, or NaN if some run has none.
func Measure(s *result.Strategy, name string) (value float64) {
	if n, ok := otherIndicators[name]; ok {
		return n.value(s)
	}
	for _, run := range s.Runs {
		v, ok := run.Values[name]
		if !ok {
			return math.NaN()
		}
		value += v
	}
	return value / float64(len(s.Runs))
}
