package ranking

import (
	"cmp"
	"math"

	"hotslot/internal/run/collect"
	"hotslot/internal/run/diagnosis"
	"hotslot/result"
)

// metricByRule gives the indicator for the rules for which that of their area would not do.
var metricByRule = map[result.Rule]string{
	diagnosis.Burst:           result.LongestBusy,
	diagnosis.LongPipeline:    result.LongestBusy,
	diagnosis.CPUThrottling:   "cpu_limit.utilization.max",
	diagnosis.CoreContention:  "cores.utilization.max",
	diagnosis.Eviction:        "evicted_keys",
	diagnosis.EvictedData:     "evicted_keys",
	diagnosis.SlowReader:      "output_buffers.max",
	diagnosis.SlowSubscriber:  "output_buffers.max",
	diagnosis.LostMessages:    "pubsub.loss_rate",
	diagnosis.NodeDown:        "outage.longest",
	diagnosis.NoReplica:       "outage.longest",
	diagnosis.NoQuorum:        "outage.longest",
	diagnosis.FailoverBlocked: "outage.longest",
	diagnosis.Partition:       "outage.longest",
	diagnosis.SlotUnassigned:  "outage.longest",
	diagnosis.ResyncLoop:      "full_resyncs",
	diagnosis.SlowMigration:   "migration.duration",
	diagnosis.PoolExhausted:   "client.pool_waits",
	diagnosis.ClientCPU:       "client.utilization",
	diagnosis.Proxy:           "proxy.utilization.max",
	diagnosis.Database:        "origin.utilization",
	diagnosis.StaleReads:      "stale.rate",
	diagnosis.MissingKeys:     "hit_rate",
}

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

	"full_resyncs": {"full resyncs", "", func(s *result.Strategy) float64 { return s.FullResyncs }},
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
		in.Metric = "errors.rate"
	}
	if n, ok := otherIndicators[in.Metric]; ok {
		in.Name, in.Unit = n.name, n.unit
	}
	for _, c := range collect.Comparisons(s.Workloads) {
		if c.String() == in.Metric {
			in.Name, in.Unit, in.HigherIsBetter = c.Label, string(c.Unit), c.HigherIsBetter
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
	switch {
	case s.Problem() == nil && s.IsClosedLoop(): // It saturates some resource by design.
		return "throughput"
	case metricByRule[cause.Rule] != "":
		return metricByRule[cause.Rule]
	case cause.Rule == diagnosis.QueueBacklog:
		selector := map[string]string{"workload": cause.Name(result.WorkloadRef)}
		return result.Quantity{Metric: "queue.wait.p99", Selector: selector}.String()
	case cause.Area == result.MainThread && isBlocked:
		return result.LongestStall
	case cause.Area == result.MainThread && isBrief:
		return result.LongestBusy
	case cause.Area == result.MainThread:
		return result.BusiestNode
	case cause.Area == result.NodeMemory:
		return "memory.utilization.max"
	case cause.Area == result.Network:
		return "nic.baseline_load.max"
	case s.Cost.LostWrites > 0:
		return "lost_writes"
	case s.Errors.Rate > 0:
		return "errors.rate"
	}
	return "p99"
}

// Measure returns the value in s of a [result.Indicator]'s metric, or NaN if some run has none.
func Measure(s *result.Strategy, metric string) (value float64) {
	if n, ok := otherIndicators[metric]; ok {
		return n.value(s)
	}
	for _, run := range s.Runs {
		v, ok := run.Values[metric]
		if !ok {
			return math.NaN()
		}
		value += v
	}
	return value / float64(len(s.Runs))
}
