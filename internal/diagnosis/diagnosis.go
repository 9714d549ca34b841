// Package diagnosis interprets a result. It identifies each strategy's problems and their
// causes, decides which strategies solve the problem of their reference, and lists their
// trade-offs.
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
	"fmt"
	"math"
	"slices"
	"strings"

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
func Add(r *result.Result) { addWith(r, referenceIndexes(r)) }

// AddAgainstBaseline is like [Add], but compares every strategy with the baseline. Use it if all
// strategies are known to do the same work for the application, even though some divide that
// work into more operations or shift it in time.
func AddAgainstBaseline(r *result.Result) {
	addWith(r, slices.Repeat([]int{r.Baseline}, len(r.Strategies)))
}

// addWith diagnoses each strategy, given the index of its reference.
func addWith(r *result.Result, references []int) {
	for i, ref := range references {
		if s := &r.Strategies[i]; s.Seeds > 0 {
			s.Diagnosis = diagnose(s, violatedSLOs(r, s.Name))
			s.Diagnosis.Reference = r.Strategies[ref].Name
			s.Diagnosis.TradeOffs = costs(s, &r.Strategies[ref])
		}
	}
	works := map[int][]*result.Strategy{} // strategies that solve the problem, by the index of their reference
	for i, ref := range references {
		s := &r.Strategies[i]
		if s.Seeds == 0 {
			continue
		}
		if s.Diagnosis.Outcome = outcome(r, s, &r.Strategies[ref]); s.Diagnosis.Outcome == result.Works {
			works[ref] = append(works[ref], s)
		}
	}
	for _, all := range works {
		slices.SortStableFunc(all, CompareCost)
		for i, s := range all {
			s.Diagnosis.Rank = i + 1
		}
	}
}

// referenceIndexes returns the index of each strategy's reference: the baseline if it
// has the same offered load, and otherwise the first strategy that does.
func referenceIndexes(r *result.Result) []int {
	refs := make([]int, len(r.Strategies))
	firsts := []int{r.Baseline}
	for i := range r.Strategies {
		j := slices.IndexFunc(firsts, func(j int) bool { return haveSameLoad(&r.Strategies[i], &r.Strategies[j]) })
		if j < 0 {
			j = len(firsts)
			firsts = append(firsts, i)
		}
		refs[i] = firsts[j]
	}
	return refs
}

// haveSameLoad reports whether a and b have the same offered load and the same number of
// closed-loop workers.
func haveSameLoad(a, b *result.Strategy) bool {
	return math.Abs(a.Offered-b.Offered) <= loadTolerance*max(a.Offered, b.Offered) && a.IsClosedLoop() == b.IsClosedLoop() &&
		sameChanges(a, b, "workload.", ".workers")
}

// windowDiffers reports whether the scenario has events and s measures a different time
// window than ref. Moving a fault into the warm-up, or running longer, lowers the error
// rate without fixing anything.
func windowDiffers(s, ref *result.Strategy) bool {
	return !s.Idle && ref.Control != nil && len(ref.Control.Marks) > 0 &&
		!(sameChanges(s, ref, "warmup", "") && sameChanges(s, ref, "duration", ""))
}

// sameChanges reports whether a and b agree on every setting whose path has the given
// prefix and suffix.
func sameChanges(a, b *result.Strategy, prefix, suffix string) bool {
	for _, changes := range []map[string]any{a.Changes, b.Changes} {
		for path := range changes {
			if strings.HasPrefix(path, prefix) && strings.HasSuffix(path, suffix) &&
				fmt.Sprint(a.Changes[path]) != fmt.Sprint(b.Changes[path]) {
				return false
			}
		}
	}
	return true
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

// breaksWorkload reports whether a workload mostly fails in s but not in ref.
func breaksWorkload(s, ref *result.Strategy) bool {
	return slices.ContainsFunc(s.Diagnosis.FailingWorkloads, func(name string) bool {
		return !slices.Contains(ref.Diagnosis.FailingWorkloads, name)
	})
}

// outcome classifies s relative to its reference.
func outcome(r *result.Result, s, ref *result.Strategy) result.Outcome {
	problem := len(ref.Diagnosis.Problems) > 0
	switch {
	case s == ref && problem:
		return result.HasProblem
	case s == ref && len(s.Diagnosis.Untested) > 0:
		return result.NotTested
	case s == ref:
		return result.NoProblem
	case faultsDiffer(s, ref) || windowDiffers(s, ref):
		return result.NotComparable
	}
	return Judge(r, s, ref)
}

// Judge classifies s relative to ref, even if the two are subject to different faults.
// Both strategies must already have a diagnosis.
//
// A run that ends before one of its events is over has not faced the whole problem, so it never
// counts as working. It can still count as a partial fix if ref was cut short in the same way.
// Neither does a run that ends while a replica is still resynchronizing or memory is filling up,
// if that is the problem of ref.
func Judge(r *result.Result, s, ref *result.Strategy) result.Outcome {
	o, untested := judge(r, s, ref), s.Diagnosis.Untested
	postponed := slices.ContainsFunc(untested, func(e string) bool { return !slices.Contains(ref.Diagnosis.Untested, e) })
	if o == result.Works && len(untested) > 0 || postponed && o != result.Worse && o != result.LosesData {
		return result.NotTested
	}
	if o != result.Works && o != result.Helps {
		return o
	}
	switch {
	case ref.Diagnosis.Problems[0] == result.ResyncLoop && (s.Diagnosis.Has(result.ResyncLoop) || isResyncing(s) && failedResyncs(s) > 0):
		return result.NoHelp
	case ref.Diagnosis.Has(result.ResyncLoop) && o == result.Works && isResyncing(s):
		return result.NotTested
	case postpones(s, ref, o):
		return result.Postpones
	}
	return o
}

// judge is like Judge, but takes the measurements at face value.
func judge(r *result.Result, s, ref *result.Strategy) result.Outcome {
	switch {
	case breaksWorkload(s, ref):
		return result.Worse
	case len(ref.Diagnosis.Problems) == 0:
		return compareHealthy(s, ref)
	}
	lossy := s.Diagnosis.Has(result.LostWrites) && !ref.Diagnosis.Has(result.LostWrites)
	missed := unmetSLOs(r, s, ref)
	solved := missed == 0 && solves(s, ref)
	switch effect := effect(s, ref, lossy, missed); {
	case lossy && (solved || effect == result.Helps):
		return result.LosesData
	case lossy:
		return result.Worse
	case solved:
		return result.Works
	default:
		return effect
	}
}

// unmetSLOs returns the number of SLOs that s violates. If an SLO violation is ref's
// most severe problem, the SLOs that ref violates also count, unless s is known to meet
// them.
func unmetSLOs(r *result.Result, s, ref *result.Strategy) int {
	n := len(s.Diagnosis.MissedSLOs)
	if ref.Diagnosis.Problems[0] != result.MissesLimits {
		return n
	}
	for _, limit := range ref.Diagnosis.MissedSLOs {
		kept := slices.ContainsFunc(r.Thresholds, func(t result.Threshold) bool {
			return t.Strategy == s.Name && t.Expr == limit.Expr && t.Verdict == result.Pass
		})
		if !kept && !s.Diagnosis.Misses(limit) {
			n++
		}
	}
	return n
}

// solves reports whether s fixes ref's problem without adding a new one. Turning errors
// into long waits does not count as a fix, nor does an outage that never ends. The
// caller checks for lost writes that ref does not have.
func solves(s, ref *result.Strategy) bool {
	if s.Latency.P90 >= MaxTolerableLatency && ref.Latency.P90 < MaxTolerableLatency || keepsHarm(s, ref) {
		return false
	}
	for _, p := range s.Diagnosis.Problems {
		switch p {
		case result.SilentFailure: // see keepsHarm
		case result.LostWrites:
			if ref.Diagnosis.Has(p) {
				return false
			}
		case result.Unavailable:
			if ref.Diagnosis.Problems[0] == p || !ref.Diagnosis.Has(p) || s.Control.Uncovered > 0 ||
				s.Control.Longest.Mean > noticeable*ref.Control.Longest.Mean {
				return false
			}
		case result.NearLimit:
			if ref.Diagnosis.Problems[0] == p {
				return false
			}
		default:
			return false
		}
	}
	return true
}

// effect classifies a strategy that does not solve ref's problem. The most severe
// noticeable difference decides the outcome, but improving a secondary problem does not
// count if the P99 gets worse. If lossy is set, the writes that s loses are ignored. The
// unmet argument is the result of unmetSLOs.
func effect(s, ref *result.Strategy, lossy bool, unmet int) result.Outcome {
	if s.Diagnosis.Has(result.NothingSucceeds) && ref.Diagnosis.Has(result.NothingSucceeds) {
		return result.NoHelp
	}
	outage := func(p *result.Strategy) float64 {
		if p.Control == nil || !(p.Control.Longest.Mean >= minOutage) {
			return 0
		}
		return p.Control.Longest.Mean
	}
	lost := s.Cost.LostWrites
	if lossy {
		lost = 0
	} else if was := ref.Cost.LostWrites; lost > 0 && math.Abs(lost-was) < math.Sqrt((lost+was)/float64(max(1, s.Seeds))) {
		lost = was // the counts are within one standard error
	}
	scale := loadRatio(s, ref)                                                               // extra operations must not dilute the errors or inflate the throughput
	failed := max(min(1, s.Errors.Rate*max(1, scale)), min(s.Unanswered(), ref.Errors.Rate)) // hanging is no better than failing
	if scale == 1 && noticeable*s.Unanswered() <= ref.Unanswered() {
		failed = s.Errors.Rate
	}
	main := ref.Diagnosis.Problems[0]
	failsAsOften := (main == result.OperationsFail || main == result.NothingSucceeds) && failed > (1-loadTolerance)*ref.Errors.Rate
	p99, was := s.Latency.P99.Mean, ref.Latency.P99.Mean
	slower := was > 0 && p99 >= noticeable*was
	if main != result.NearLimit && main != result.MissesLimits {
		p99, was = 0, 0
	}
	maxLatency, refMaxLatency := s.Latency.Max, ref.Latency.Max
	if main != result.Unavailable {
		maxLatency, refMaxLatency = 0, 0
	}
	for _, x := range []struct {
		problem           result.Problem
		value, ref, floor float64
		factor            float64 // smallest factor that counts as a difference
	}{
		{result.LostWrites, lost, ref.Cost.LostWrites, 0, noticeable},
		{result.Overloaded, deliveredRate(ref), deliveredRate(s) / scale, float64(0.1 * ref.Offered), noticeable}, // swapped, because higher is better
		{result.OperationsFail, failed, ref.Errors.Rate, maxErrorRate, noticeable},
		{result.Overloaded, backlogRate(s) / scale, backlogRate(ref), float64(loadTolerance * ref.Offered), 2},
		{result.Unavailable, outage(s), outage(ref), minOutage, noticeable},
		{result.Unavailable, maxLatency, refMaxLatency, MaxTolerableLatency, noticeable},
		{result.LostMessages, s.MessageLossRate(), ref.MessageLossRate(), maxErrorRate, noticeable},
		{result.MissesLimits, float64(unmet), float64(len(ref.Diagnosis.MissedSLOs)), 0, noticeable},
		{result.NearLimit, p99, was, 0, noticeable},
	} {
		switch {
		case max(x.value, x.ref) <= x.floor:
		case x.value*x.factor <= x.ref:
			if slower && x.problem != main || failsAsOften && x.problem != result.Overloaded && x.problem != result.LostWrites {
				continue
			}
			return result.Helps
		case x.value >= x.factor*x.ref:
			return result.Worse
		}
	}
	return result.NoHelp
}

// loadRatio returns the offered load of s as a multiple of that of ref, or 1 if the two count as
// equal or the load is closed loop.
func loadRatio(s, ref *result.Strategy) float64 {
	if s.Offered == 0 || ref.Offered == 0 || ref.IsClosedLoop() || haveSameLoad(s, ref) {
		return 1
	}
	return s.Offered / ref.Offered
}

// deliveredRate returns the throughput, excluding writes that only accumulate in client
// buffers.
func deliveredRate(s *result.Strategy) float64 {
	if s.Client.Queued == 0 {
		return s.Throughput.Mean
	}
	return max(0, s.Throughput.Mean-s.Client.Queued/(s.Series.Bucket*float64(len(s.Series.Throughput))))
}

// backlogRate returns the amount by which the offered load exceeds the delivered rate,
// in ops/s.
func backlogRate(s *result.Strategy) float64 { return max(0, s.Offered-deliveredRate(s)) }

// compareHealthy classifies s when ref has no problem. It compares throughput for
// closed-loop load, and P99 otherwise.
func compareHealthy(s, ref *result.Strategy) result.Outcome {
	ratio := ref.Latency.P99.Mean / s.Latency.P99.Mean
	if ref.IsClosedLoop() {
		ratio = s.Throughput.Mean / ref.Throughput.Mean
	}
	switch {
	case s.Diagnosis.Severe(), ratio <= 1/noticeable:
		return result.Worse
	case ratio >= noticeable, removesMinorHarm(s, ref):
		return result.Better
	}
	return result.Similar
}

// CompareCost is a comparison function that sorts strategies that solve the problem from
// cheapest to most expensive. In order of importance, it prefers: headroom, no buffered
// writes, durability, a lower price, fewer machines, fewer client processes, fewer stale
// reads, fewer evictions, atomicity, no remaining hot slot, fewer trade-offs, and fewer
// commands per operation.
func CompareCost(a, b *result.Strategy) int {
	const priceTolerance = 1.01 // prices within 1% count as equal, because cross-zone transfer costs vary between runs
	least := priceTolerance * min(a.Cost.PricePerMonth, b.Cost.PricePerMonth)
	if least == 0 { // An unknown price is not a low one.
		least = max(a.Cost.PricePerMonth, b.Cost.PricePerMonth)
	}
	rank := func(s *result.Strategy) []float64 {
		amount := map[result.TradeOffKind]float64{}
		for _, c := range s.Diagnosis.TradeOffs {
			amount[c.Kind] = c.Value
		}
		nearLimit, hotSlot := 0.0, 0.0
		if s.Diagnosis.Has(result.NearLimit) {
			nearLimit = 1
		}
		if slices.ContainsFunc(s.Findings, func(f result.Finding) bool { return f.Rule == "hot-slot" }) {
			hotSlot = 1
		}
		return []float64{nearLimit, amount[result.BufferedWrites], amount[result.LostDurability],
			max(least, s.Cost.PricePerMonth), amount[result.Machines],
			amount[result.ClientProcesses], amount[result.StaleReads], amount[result.EvictedKeys], amount[result.LostAtomicity],
			hotSlot, float64(len(s.Diagnosis.TradeOffs)), s.Cost.CommandsPerOp}
	}
	return slices.Compare(rank(a), rank(b))
}
