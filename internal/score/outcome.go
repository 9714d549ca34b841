package score

import (
	"cmp"
	"math"
	"slices"

	"hotslot/result"
)

// outcome classifies the strategy relative to its reference.
func (c comparison) outcome() result.Outcome {
	s, ref := c.s, c.ref
	hasProblem := len(ref.Diagnosis.Problems) > 0
	switch {
	case s == ref && hasProblem:
		return result.HasProblem
	case s == ref && len(s.Diagnosis.Untested) > 0:
		return result.NotTested
	case s == ref:
		return result.NoProblem
	}
	o := c.faceValue()
	improves := o == result.Works || o == result.Helps || o == result.Better
	switch {
	case (improves || o == result.Similar) && c.shortfall().Workload != "":
		return result.DoesLess
	case c.endsTooEarly(o):
		return result.NotTested
	case improves && hasProblem && c.fillsMemory():
		return result.Postpones
	}
	return o
}

// faceValue is like outcome, but does not ask how the measurements came about.
func (c comparison) faceValue() result.Outcome {
	d, was := &c.s.Diagnosis, &c.ref.Diagnosis
	if slices.ContainsFunc(d.FailingWorkloads,
		func(name string) bool { return !slices.Contains(was.FailingWorkloads, name) }) {
		return result.Worse
	}
	if len(was.Problems) == 0 {
		return c.compareHealthy()
	}
	o, harms := result.Works, c.harms()
	losesData := d.Has(result.LostWrites) && !was.Has(result.LostWrites)
	if losesData {
		harms = harms[1:]
	}
	if !c.solves() {
		o = effect(harms)
	}
	switch {
	case losesData && (o == result.Works || o == result.Helps):
		return result.LosesData
	case losesData:
		return result.Worse
	}
	return o
}

// solves reports whether the strategy removes the reference's problem without adding another.
// Turning errors into long waits does not count. The caller checks for newly lost writes.
func (c comparison) solves() bool {
	s, ref := c.s, c.ref
	if c.unmetSLOs() > 0 || s.Latency.P90 >= TooLate && ref.Latency.P90 < TooLate {
		return false
	}
	return !slices.ContainsFunc(s.Diagnosis.Problems, func(p result.Problem) bool { return !c.tolerates(p) })
}

// tolerates reports whether a strategy that meets its SLOs can work although it has problem p.
func (c comparison) tolerates(p result.Problem) bool {
	s, was := c.s, &c.ref.Diagnosis
	hasSLO := func(on func(result.Quantity) bool) bool { // The user has said how much is acceptable.
		return len(was.MissedSLOs) > 0 &&
			slices.ContainsFunc(c.slos(s), func(t result.Threshold) bool { return on(t.Quantity) })
	}
	isErrors := func(q result.Quantity) bool { return q.Topic == result.AboutErrors }
	switch p {
	case result.LostWrites:
		return !was.Has(p)
	case result.OperationsFail:
		return was.Has(p) && s.Errors.Rate <= c.ref.Errors.Rate &&
			(hasSLO(isErrors) || hasSLO(result.Quantity.IsOutage))
	case result.SilentFailure: // a lesser harm that has nothing to do with the problem
		cause := s.Cause()
		return cause != nil && cause.Severity < result.DataLoss &&
			c.ref.Diagnostic(result.Degraded, cause.Rule) != nil &&
			c.ref.Cause().Rule != cause.Rule && was.Problems[0] != p
	case result.NearLimit: // A busy event loop that keeps its queue short has capacity left.
		return was.Problems[0] != p || isCongested(c.ref) && !isCongested(s)
	case result.Wasteful: // Without an SLO, this is all that is left to show that the cause remains.
		cause := c.ref.Cause()
		return was.Problems[0] != p &&
			(cause == nil || cause.Area == result.Topology || s.Diagnostic(result.Warning, cause.Rule) == nil)
	case result.Unavailable:
		return was.Has(p) && s.Control.Uncovered == 0 &&
			(outage(s) <= noticeable*outage(c.ref) || was.Has(result.LostWrites)) &&
			(was.Problems[0] != p || hasSLO(result.Quantity.IsOutage))
	}
	return false
}

// slos returns the SLOs of s with their measured values.
func (c comparison) slos(s *result.Strategy) []result.Threshold {
	return slices.DeleteFunc(slices.Clone(c.r.Thresholds), func(t result.Threshold) bool {
		return t.Strategy != s.Name || !t.IsLimit
	})
}

// unmetSLOs returns the number of SLOs that the strategy misses. If a failed threshold is the main
// problem of the reference, it counts as well unless the strategy is known to meet it.
func (c comparison) unmetSLOs() int {
	d, was := &c.s.Diagnosis, &c.ref.Diagnosis
	n := len(d.MissedSLOs)
	for _, slo := range was.MissedSLOs {
		has := func(s *result.Strategy, v result.Verdict) bool {
			return slices.ContainsFunc(c.slos(s), func(t result.Threshold) bool {
				return t.Expr == slo.Expr && t.Verdict == v
			})
		}
		n += count(was.Problems[0] == result.MissesLimits && has(c.ref, result.Fail) && !has(c.s, result.Pass) &&
			!d.Misses(slo))
	}
	return n
}

// sloUse returns the highest ratio of a metric to its SLO. For a limit of 0, it is the value.
func (c comparison) sloUse(s *result.Strategy) (most float64) {
	for _, t := range c.slos(s) {
		if use := float64(t.Value / cmp.Or(t.Limit, 1)); !math.IsNaN(use) && !math.IsInf(use, 0) {
			most = max(most, use)
		}
	}
	return most
}

// A harm is one measure of a problem, for a strategy and for its reference. Lower is better.
type harm struct {
	value, ref float64
	floor      float64 // values up to this one are harmless
	factor     float64 // smallest factor that counts as a difference
}

// harms returns the measures of harm, most severe first. The first is always lost writes.
func (c comparison) harms() []harm {
	s, ref := c.s, c.ref
	lost, wasLost := s.Cost.LostWrites, ref.Cost.LostWrites
	if lost > 0 && math.Abs(lost-wasLost) < math.Sqrt((lost+wasLost)/float64(max(1, s.Seeds))) {
		lost = wasLost // the counts are within one standard error
	}
	unmet, wasUnmet := float64(c.unmetSLOs()), float64(len(ref.Diagnosis.MissedSLOs))
	use := c.sloUse(s)
	longest := s.Latency.Max
	unanswered := s.Unanswered()
	factor := noticeable
	if waiting(s) > loadTolerance || s.Diagnosis.Has(result.Overloaded) {
		// The metrics leave out the operations that are still waiting. Their number is the difference
		// between two large ones, so a small gain in throughput changes it a lot.
		unmet, unanswered = max(unmet, wasUnmet), max(unanswered, min(ref.Unanswered(), loadTolerance))
		if waiting(ref) > ref.Errors.Rate {
			factor = 2
		}
		use, longest = max(use, c.sloUse(ref)), max(longest, ref.Latency.Max)
	}
	p99, wasP99 := s.Latency.P99.Mean, ref.Latency.P99.Mean
	if ref.Diagnosis.Severe() { // the latency of a failing cluster says little
		p99, wasP99 = 0, 0
	}
	return []harm{
		{lost, wasLost, 0, noticeable},
		{1 / max(negligible, c.served()), 1, 1, noticeable},
		{unmet, wasUnmet, 0, noticeable},
		{unanswered, ref.Unanswered(), negligible, factor},
		{waiting(s), waiting(ref), loadTolerance, 2},
		{s.MessageLossRate(), ref.MessageLossRate(), negligible, noticeable},
		{use, c.sloUse(ref), 1, noticeable},
		{outage(s), outage(ref), TooLate, noticeable},
		{longest, ref.Latency.Max, TooLate, 2},
		{p99, wasP99, noticeable * min(p99, wasP99), noticeable},
	}
}

// effect classifies a strategy that does not solve the problem. The most severe noticeable
// difference decides.
func effect(harms []harm) result.Outcome {
	for _, h := range harms {
		switch {
		case max(h.value, h.ref) < h.floor || h.value == h.ref:
		case h.value*h.factor <= h.ref:
			return result.Helps
		case h.value >= h.factor*h.ref:
			return result.Worse
		}
	}
	return result.NoHelp
}

// served returns the useful work of the strategy as a multiple of that of the reference. Workloads
// count in proportion to their operations. It returns 1 if the reference does no useful work.
func (c comparison) served() float64 {
	var sum, weights float64
	for w, was := range c.workloads() {
		sum, weights = sum+float64(was.Throughput*w.Work/was.Work), weights+was.Throughput
	}
	if weights == 0 {
		return 1
	}
	return sum / weights * delivered(c.s) / delivered(c.ref)
}

// delivered returns the share of the acknowledged operations that do not merely accumulate in the
// clients' write buffers.
func delivered(s *result.Strategy) float64 {
	if s.Client.Queued == 0 ||
		slices.ContainsFunc(s.Workloads, func(w result.Workload) bool { return w.Queue != nil }) {
		return 1 // The useful work of a job queue already excludes its backlog.
	}
	return max(negligible, 1-s.Client.Queued/(s.Throughput.Mean*s.Series.Bucket*float64(len(s.Series.Throughput))))
}

// waiting returns the share of operations that are still queued when the run ends.
func waiting(s *result.Strategy) float64 { return s.Unanswered() - s.Errors.Rate }

// outage returns the length of the longest outage in microseconds, or 0.
func outage(s *result.Strategy) float64 {
	if s.Control == nil || !(s.Control.Longest.Mean > 0) {
		return 0
	}
	return s.Control.Longest.Mean
}

// compareHealthy classifies the strategy if the reference has no problem.
func (c comparison) compareHealthy() result.Outcome {
	s, ref := c.s, c.ref
	removes := func(value, was float64) bool { return was > negligible && value == 0 }
	switch gain := c.gain(); {
	case s.Diagnosis.Severe(), gain <= 1/noticeable:
		return result.Worse
	case gain >= noticeable, removes(s.Cost.StaleRate, ref.Cost.StaleRate), removes(s.Cost.Evicted, ref.Cost.Evicted),
		ref.FirstToFill() != nil && s.FirstToFill() == nil && s.Cost.Evicted == 0:
		return result.Better
	}
	return result.Similar
}

// gain returns the factor by which the useful work rises if closed-loop workers do much of it, and
// otherwise the factor by which the P99 falls.
func (c comparison) gain() float64 {
	for w, was := range c.workloads() {
		if was.Offered == 0 && w.Queue == nil && c.ref.IsClosedLoop() {
			return c.served()
		}
	}
	return c.ref.Latency.P99.Mean / c.s.Latency.P99.Mean
}

// endsTooEarly reports whether the run ended before the strategy had faced the whole problem,
// which would otherwise have outcome o. A migration that is merely slower always looks harmless.
func (c comparison) endsTooEarly(o result.Outcome) bool {
	d, was := &c.s.Diagnosis, &c.ref.Diagnosis
	postponed := slices.ContainsFunc(d.Untested, func(event string) bool {
		return !slices.Contains(was.Untested, event)
	})
	slower := slices.ContainsFunc(c.s.Migrations, func(m result.Migration) bool {
		return slices.Contains(d.Untested, m.Event) &&
			slices.ContainsFunc(c.ref.Migrations, func(old result.Migration) bool {
				return old.Event == m.Event && noticeable*m.Keys.Mean < old.Keys.Mean
			})
	})
	if o == result.Works {
		return len(d.Untested) > 0 || was.Has(result.SilentFailure) && isResyncing(c.s) && isResyncing(c.ref)
	}
	return (postponed || slower) && o != result.Worse && o != result.LosesData
}

// isResyncing reports whether the first run ends during a full resynchronization.
func isResyncing(s *result.Strategy) bool {
	var started, finished float64
	for _, step := range s.Timeline {
		switch step.Kind {
		case "full-resync":
			started = max(started, step.Until)
		case "synced":
			finished = max(finished, step.Until)
		}
	}
	return started > finished
}

// fillsMemory reports whether the strategy merely runs out of memory later than the reference.
func (c comparison) fillsMemory() bool {
	s, ref := c.s, c.ref
	buffersGrow := func(s *result.Strategy) bool {
		return slices.ContainsFunc(s.Nodes, func(n result.Node) bool { return n.BuffersGrow })
	}
	wasFull := ref.Errors.Kinds["OOM"] > 0 || ref.Cost.Evicted > 0
	return wasFull && (s.Errors.Kinds["OOM"] > 0 || s.FirstToFill() != nil && s.Cost.Evicted == 0) ||
		buffersGrow(s) &&
			(wasFull || buffersGrow(ref) || ref.MessageLossRate() > 0 || ref.Errors.Kinds["CONNECTION"] > 0) &&
			waiting(s) == 0
}
