package score

import (
	"cmp"
	"math"
	"slices"

	"hotslot/result"
)

// judge classifies the strategy relative to its reference.
func (c comparison) judge() (result.Outcome, result.Effect) {
	d := &c.s.Diagnosis
	hasProblem := len(c.ref.Diagnosis.Problems) > 0
	solves := hasProblem && c.solves()
	effect := result.Better
	switch {
	case c.s == c.ref:
		effect = ""
	case !hasProblem:
		effect = c.compareHealthy()
	case !solves:
		effect = c.compareHarm()
	}
	switch {
	case effect == result.Similar && c.s.Fingerprint != "" && c.s.Fingerprint == c.ref.Fingerprint:
		effect = result.NoEffect
	case d.Shortfall.Workload != "" && !d.Severe():
		effect = result.LessWork
	case effect == result.Better && hasProblem && FillsMemory(c.s, c.ref):
		effect = result.Postponed
	}
	switch {
	case len(d.Untested) > 0 && (effect == result.Better || len(d.Problems) == 0), solves && c.keepsResyncing():
		return result.NotTested, "" // A migration that is merely slower always looks harmless.
	case !hasProblem && len(d.Problems) == 0:
		return result.NoProblem, effect
	case !hasProblem || c.s == c.ref:
		return result.HasProblem, effect
	case effect == result.Better && d.Shortfall.Workload != "":
		return result.NotSolved, result.LessWork
	case !solves || effect != result.Better:
		return result.NotSolved, effect
	case c.keepsCause():
		return result.WorksAround, effect
	}
	return result.Fixes, effect
}

// solves reports whether the strategy meets its SLOs and is rid of the reference's main problem. A lesser
// problem may remain if no operation fails because of it. Turning errors into long waits does not count.
func (c comparison) solves() bool {
	s, was := c.s, &c.ref.Diagnosis
	isUnacceptable := func(p result.Problem) bool {
		switch p {
		case result.OperationsFail:
			return s.Errors.Rate > c.ref.Errors.Rate || !c.allows(result.AboutErrors)
		case result.Unavailable:
			return !was.Has(p) || s.Control.Uncovered > 0 || was.Problems[0] == p && !c.allows("")
		}
		return p.IsSevere() || was.Problems[0] == p
	}
	return c.unmetSLOs() == 0 && (s.Latency.P90 < TooLate || c.ref.Latency.P90 >= TooLate) &&
		!c.breaksWorkload() && !slices.ContainsFunc(s.Diagnosis.Problems, isUnacceptable)
}

// allows reports whether the aim is to meet SLOs, and one of them says how much of an outage, or of a
// metric with the given topic, is acceptable.
func (c comparison) allows(topic result.Topic) bool {
	return len(c.ref.Diagnosis.MissedSLOs) > 0 &&
		slices.ContainsFunc(c.s.Diagnosis.SLOs, func(t result.Threshold) bool {
			return t.Quantity.Topic == topic || t.Quantity.IsOutage()
		})
}

// breaksWorkload reports whether most operations fail in a workload that works in the reference.
func (c comparison) breaksWorkload() bool {
	return slices.ContainsFunc(c.s.Diagnosis.FailingWorkloads, func(name string) bool {
		return !slices.Contains(c.ref.Diagnosis.FailingWorkloads, name)
	})
}

// keepsCause reports whether the cause of the reference's problem is still there, even if it no longer
// shows in the overall metrics.
func (c comparison) keepsCause() bool {
	cause := c.ref.Cause()
	if cause == nil {
		return false
	}
	// A node that is blocked for as long as before may merely get fewer of the operations.
	wait, block := cause.Values[result.Longest], longestBlock(c.ref)
	blocks := wait < 2*block && block < 2*wait
	now := c.s.Diagnostic(result.Minor, cause.Rule)
	remains := now != nil && slices.Equal(traffic(now), traffic(cause))
	if blocks {
		remains = block < 2*longestBlock(c.s) || remains && now.Severity >= result.Warning
	}
	// Capacity does not change what the application sends.
	isTraffic := traffic(cause) != nil || cause.Rule == result.Burst
	isDiluted := isTraffic && c.spending() > noticeable && !c.takes(result.TakesApplication)
	return remains || isDiluted
}

// traffic returns the sorted names of the keys, hash tags and commands that d blames.
func traffic(d *result.Diagnostic) (names []string) {
	for _, r := range slices.Concat(d.Refs(result.KeyRef), d.Refs(result.TagRef), d.Refs(result.CommandRef)) {
		names = append(names, r.Name)
	}
	slices.Sort(names)
	return names
}

// longestBlock returns the longest uninterrupted piece of work on any node, in microseconds.
func longestBlock(s *result.Strategy) (us float64) {
	for _, n := range s.Nodes {
		us = max(us, n.LongestUs)
	}
	return us
}

// unmetSLOs returns the number of SLOs that the strategy misses. If a failed threshold is the main
// problem of the reference, it counts as well unless the strategy is known to meet it.
func (c comparison) unmetSLOs() int {
	d, was := &c.s.Diagnosis, &c.ref.Diagnosis
	n := len(d.MissedSLOs)
	for _, slo := range was.SLOs {
		isDecided := d.Misses(slo.Condition) || slices.ContainsFunc(d.SLOs, func(t result.Threshold) bool {
			return t.Expr == slo.Expr && t.Verdict == result.Pass
		})
		n += count(was.Misses(slo.Condition) && !isDecided && was.Problems[0] == result.MissesLimits)
	}
	return n
}

// sloUse returns the highest ratio of a metric to its SLO. For a limit of 0, it is the value.
func sloUse(s *result.Strategy) (most float64) {
	for _, t := range s.Diagnosis.SLOs {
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

// harms returns the measures of harm, most severe first.
func (c comparison) harms() []harm {
	s, ref := c.s, c.ref
	lost, wasLost := s.Cost.LostWrites, ref.Cost.LostWrites
	if lost > 0 && math.Abs(lost-wasLost) < math.Sqrt((lost+wasLost)/float64(max(1, s.Seeds))) {
		lost = wasLost // the counts are within one standard error
	}
	unmet, wasUnmet := float64(c.unmetSLOs()), float64(len(ref.Diagnosis.MissedSLOs))
	use := sloUse(s)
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
		use, longest = max(use, sloUse(ref)), max(longest, ref.Latency.Max)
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
		{use, sloUse(ref), 1, noticeable},
		{Outage(s), Outage(ref), TooLate, noticeable},
		{longest, ref.Latency.Max, TooLate, 2},
		{p99, wasP99, noticeable * min(p99, wasP99), noticeable},
	}
}

// compareHarm classifies a strategy that does not solve the problem. The most severe noticeable
// difference decides.
func (c comparison) compareHarm() result.Effect {
	if c.breaksWorkload() || c.s.Cost.LostWrites > 0 && c.ref.Cost.LostWrites == 0 {
		return result.Worse
	}
	for _, h := range c.harms() {
		switch {
		case max(h.value, h.ref) < h.floor || h.value == h.ref:
		case h.value*h.factor <= h.ref:
			return result.Better
		case h.value >= h.factor*h.ref:
			return result.Worse
		}
	}
	return result.Similar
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

// Outage returns the length of the longest outage in microseconds, or 0.
func Outage(s *result.Strategy) float64 {
	if s.Control == nil || !(s.Control.Longest.Mean > 0) {
		return 0
	}
	return s.Control.Longest.Mean
}

// compareHealthy classifies the strategy if the reference has no problem.
func (c comparison) compareHealthy() result.Effect {
	switch gain := c.gain(); {
	case c.s.Diagnosis.Severe(), gain <= 1/noticeable:
		return result.Worse
	case gain >= noticeable, c.ref.Cause() != nil && c.s.Cause() == nil:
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

// keepsResyncing reports whether both runs end during a full resynchronization, which in the reference never succeeds.
func (c comparison) keepsResyncing() bool {
	return c.ref.Diagnosis.Has(result.SilentFailure) && isResyncing(c.s) && isResyncing(c.ref)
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

// FillsMemory reports whether s merely runs out of memory later than ref.
func FillsMemory(s, ref *result.Strategy) bool {
	buffersGrow := func(s *result.Strategy) bool {
		return slices.ContainsFunc(s.Nodes, func(n result.Node) bool { return n.BuffersGrow })
	}
	wasFull := ref.Errors.Kinds["OOM"] > 0 || ref.Cost.Evicted > 0
	return wasFull && (s.Errors.Kinds["OOM"] > 0 || s.FirstToFill() != nil && s.Cost.Evicted == 0) ||
		buffersGrow(s) &&
			(wasFull || buffersGrow(ref) || ref.MessageLossRate() > 0 || ref.Errors.Kinds["CONNECTION"] > 0) &&
			waiting(s) == 0
}
