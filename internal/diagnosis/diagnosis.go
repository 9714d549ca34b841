// Package diagnosis interprets a result. It identifies each strategy's problems and their
// causes.
//
// Causes come from accounting rather than from symptoms. The simulator records what every
// main thread spent its time on and why every operation failed (see [result.Accounting]).
// Failures are ranked by cause, and a timeout on a running node is traced to the resource that
// was saturated or the work that blocked the node. If the evidence explains nothing, the
// cause is [result.CauseUnknown].
//
// The diagnosis depends only on the measurements in the result, not on the state of a
// simulation. Package reports turns it into sentences.
package diagnosis

import (
	"slices"

	"hotslot/result"
)

const (
	loadTolerance = 0.05  // relative difference up to which offered loads count as equal
	noticeable    = 1.2   // smallest factor that counts as a real change
	maxErrorRate  = 0.001 // highest error rate that is not a problem
	minOutage     = 1e6   // shortest outage that is a problem, in microseconds
)

// MaxTolerableLatency is the latency, in microseconds, at which a reply is assumed to
// come too late to be useful.
const MaxTolerableLatency = 1e6

// Add sets the Diagnosis of every strategy in r that was run.
func Add(r *result.Result) {
	for i := range r.Strategies {
		if s := &r.Strategies[i]; s.Seeds > 0 {
			s.Diagnosis = diagnose(s, violatedSLOs(r, s.Name))
		}
	}
}

// violatedSLOs returns the SLO thresholds that the named strategy fails.
func violatedSLOs(r *result.Result, strategy string) (limits []result.Condition) {
	for _, t := range r.Thresholds {
		if t.Strategy == strategy && t.IsLimit && t.Verdict == result.Fail {
			limits = append(limits, t.Condition)
		}
	}
	return limits
}

// diagnose determines the problems of s and their causes, given the SLOs that it
// violates.
func diagnose(s *result.Strategy, missed []result.Condition) result.Diagnosis {
	resources, resource := resourceCauses(s, hasTimeouts(s)), result.Cause{}
	if len(resources) > 0 {
		resource = resources[0]
	}
	d := result.Diagnosis{FailingWorkloads: failingWorkloads(s), MissedSLOs: missed}
	add := func(cond bool, p result.Problem) {
		if cond {
			d.Problems = append(d.Problems, p)
		}
	}
	add(!(s.Throughput.Mean > 0) && s.Errors.Rate > 0, result.NothingSucceeds)
	add(s.Cost.LostWrites > 0, result.LostWrites)
	completed := s.Throughput.Mean / (1 - s.Errors.Rate)
	broken := s.Errors.Rate > maxErrorRate && resource.Utilization < saturated && (resource.Kind == "" || faultSteps(s) != nil)
	add(2*s.OverloadedSeeds > s.Seeds && !broken || completed < (1-loadTolerance)*s.Offered, result.Overloaded)
	add(s.Errors.Rate > maxErrorRate || len(d.FailingWorkloads) > 0, result.OperationsFail)
	add(s.Control != nil && s.Control.Longest.Mean >= minOutage, result.Unavailable)
	add(s.MessageLossRate() > maxErrorRate, result.LostMessages)
	add(findingOf(s, findingRules[result.CauseResyncLoop]) != nil && failedResyncs(s) > 0, result.ResyncLoop)
	if credits, ok := creditCause(s); ok && !d.Severe() {
		add(true, result.Unsustainable)
		resources = slices.Insert(resources, 0, credits)
	}
	add(losesDataSilently(s), result.SilentFailure)
	add(len(missed) > 0, result.MissesLimits)
	// An injected stall that already counts as an outage says nothing about headroom.
	stalled := d.Has(result.Unavailable) && len(resources) > 0 && resources[0].Kind == result.CauseStall
	add(resource.Utilization >= saturated && !s.IsClosedLoop() && !stalled || isThrottled(s, resource), result.NearLimit)
	_, harmed := worstHarm(s)
	add(harmed && len(d.Problems) == 0, result.SilentFailure)
	explain(s, &d, resources)
	return d
}

// isThrottled reports whether the leading cause is a CPU limit that stops a node so often that it
// needs attention, however low the node's average CPU use is.
func isThrottled(s *result.Strategy, leading result.Cause) bool {
	const minPeriods = 0.1 // share of CFS periods
	return leading.Kind == result.CauseCPUThrottling &&
		slices.ContainsFunc(s.Nodes, func(n result.Node) bool { return n.ThrottledPeriods >= minPeriods })
}

// failingWorkloads returns the workloads in which at least half of the operations fail,
// however small their share of the total load.
func failingWorkloads(s *result.Strategy) (names []string) {
	for _, w := range s.Workloads {
		if w.Errors.Rate >= dominant {
			names = append(names, w.Name)
		}
	}
	return names
}
