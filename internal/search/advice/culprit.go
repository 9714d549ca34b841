package advice

import (
	"cmp"
	"math"
	"slices"

	"hotslot/internal/metric"
	"hotslot/internal/rule"
	"hotslot/internal/run/lab"
	"hotslot/internal/run/ranking"
	"hotslot/internal/scenario/threshold"
	"hotslot/internal/text"
	"hotslot/result"
)

// findCulprit looks for the source of the problem by experiment, as a causal profiler does. It reruns the
// scenario without its events, then without its workloads, and last with a tenth of the load, until that
// relieves the problem. It returns nil if nothing does.
//
// All events go before any workload, because leaving out the victim of a fault also ends its errors.
func (a *advisor) findCulprit() (*result.Culprit, error) {
	var all []result.Ref
	for _, group := range a.removableParts() {
		for _, part := range group {
			if found, err := a.without([]result.Ref{part}); found != nil || err != nil {
				return found, err
			}
		}
		if len(group) == 0 {
			continue
		}
		all = append(all, group...)
		if group[0].Kind == result.WorkloadRef && len(group) == len(a.original.Settings.Workloads) {
			all = all[:len(all)-1] // Some traffic must remain.
		}
		if found, err := a.withoutFewest(all); found != nil || err != nil {
			return found, err
		}
	}
	return nil, nil
}

// isOwnCulprit reports whether the problem of s is the duration of a migration or a job, which cannot be
// measured without it.
func isOwnCulprit(s *result.Strategy) bool {
	cause := s.Cause()
	return cause != nil && (cause.Rule == rule.SlowMigration || cause.Rule == rule.SlowJob)
}

// withoutFewest leaves out all parts, none of which is enough on its own. If that relieves the problem, it
// puts back those that make no difference.
func (a *advisor) withoutFewest(parts []result.Ref) (*result.Culprit, error) {
	if len(parts) < 2 {
		return nil, nil
	}
	found, err := a.without(parts)
	for i := len(parts) - 1; i >= 0 && found != nil && err == nil && len(found.Parts) > 2; i-- {
		var fewer *result.Culprit
		fewer, err = a.without(slices.Delete(slices.Clone(found.Parts), i, i+1))
		found = cmp.Or(fewer, found)
	}
	return found, err
}

// removableParts returns the events, the workloads and the load. In each group, those that the diagnosis names
// come first, and small workloads precede large ones. It omits the only workload and those that have a missed
// SLO, because nothing would be left to measure.
func (a *advisor) removableParts() [][]result.Ref {
	s := a.original.Result
	var events, workloads []result.Ref
	for _, e := range a.original.Settings.Events {
		events = append(events, result.Ref{Kind: result.EventRef, Name: e.Name})
	}
	bySize := func(x, y result.Workload) int { return cmp.Compare(x.Throughput, y.Throughput) }
	for _, w := range slices.SortedStableFunc(slices.Values(s.Workloads), bySize) {
		hasSLO := slices.ContainsFunc(s.SLO.Thresholds, func(t result.Threshold) bool {
			return t.Verdict != result.Pass && t.Quantity.Selector["workload"] == w.Name
		})
		if len(s.Workloads) > 1 && !hasSLO {
			workloads = append(workloads, result.Ref{Kind: result.WorkloadRef, Name: w.Name})
		}
	}
	groups := [][]result.Ref{events, workloads, {{Kind: result.LoadRef}}}
	place := func(part result.Ref) int { return slices.Index(append(s.Cause().Refs(part.Kind), part), part) }
	for _, group := range groups {
		slices.SortStableFunc(group, func(x, y result.Ref) int { return place(x) - place(y) })
	}
	return groups
}

// without simulates the original strategy without the given parts. It returns nil unless that relieves the
// main problem, with fresh seeds too. The more events there are, the more is left to chance.
func (a *advisor) without(parts []result.Ref) (found *result.Culprit, err error) {
	was := a.original.Result
	reduced := a.original.trial
	for _, part := range parts {
		reduced = leaveOut(reduced, part)
	}
	for _, t := range []lab.Trial{reduced, withFreshSeeds(reduced, min(8, 1+2*len(a.original.Settings.Events)))} {
		r, err := a.run(t)
		if lab.CannotRun(err) {
			return nil, nil
		} else if err != nil {
			return nil, err
		}
		now := &r.Strategies[0]
		before, after := a.symptom(was), a.symptom(now)
		mayRemain := 0.2       // Its size varies between seeds, so only a large change is evidence.
		if !needsAdvice(now) { // A problem that is only just beyond its limit cannot shrink to a fifth.
			mayRemain = 0.8
		}
		// One run can lose a thousand times as many writes as the next, so fewer of them prove nothing.
		losesWrites := was.Cost.LostWrites > 0 && now.Cost.LostWrites > 0
		isMeasured := after != nil && (was.Idle || !now.NoOperations())
		// Less load only takes longer to fill the memory.
		isPostponed := parts[len(parts)-1].Kind == result.LoadRef && was.Errors.Kinds["OOM"] > 0 &&
			now.FirstToFill() != nil
		isStillDown := len(was.Uncovered) > 0 && len(now.Uncovered) > 0
		if !isMeasured || losesWrites || isPostponed || isStillDown || after.Value >= mayRemain*before.Value {
			return nil, nil
		}
		found = cmp.Or(found, &result.Culprit{Parts: parts, With: *before, Without: *after})
	}
	return found, nil
}

// symptom returns the measurement of s that shows the original strategy's problem, or nil if there is none.
// It is that of its [worstMiss] or, if it misses nothing, its P99 or its indicator.
func (a *advisor) symptom(s *result.Strategy) *result.Measurement {
	const noticeable = 0.05 // share of the operations
	was := a.original.Result
	worst := worstMiss(was)
	m := result.Measurement{Value: math.NaN()}
	switch in := a.result.Indicator; {
	case worst == nil && (in.HigherIsBetter || was.SLO.Verdict == result.Fail):
	case worst == nil && was.Problem() != nil && was.Problem().Severity == result.Warning && s.HasLatency():
		m = result.Measurement{Name: "P99", Unit: "us", Value: s.Latency.P99.Mean}
	case worst == nil:
		m = result.Measurement{Name: in.Name, Unit: in.Unit, Value: ranking.Measure(s, in.Metric)}
	case worst.Caps(metric.Overloaded) && was.Client.Queued > 0 && was.Unanswered() < noticeable:
		m = result.Measurement{Name: "backlog", Value: s.Client.Queued}
	case worst.Caps(metric.Overloaded, metric.ErrorsRate):
		m = result.Measurement{Name: "failed or unserved operations", Unit: "%", Value: s.Unanswered()}
	case s.SLO.Find(worst.Quantity) != nil:
		t := s.SLO.Find(worst.Quantity)
		m = result.Measurement{Name: cmp.Or(t.Label, t.Quantity.String()), Unit: t.Unit, Value: float64(t.Value)}
	}
	if !text.Finite(m.Value) {
		return nil
	}
	return &m
}

// worstMiss returns the most serious upper bound that s exceeds, or nil. Work that is lost or not done comes
// first, because the other metrics leave it out, and then the largest excess.
func worstMiss(s *result.Strategy) *result.Threshold {
	missed := slices.DeleteFunc(slices.Clone(s.SLO.Thresholds), func(t result.Threshold) bool {
		return !t.IsUpperBound() || !text.Finite(float64(t.Value)) || ranking.Excess(s, &t) == 1
	})
	if len(missed) == 0 {
		return nil
	}
	for _, id := range []metric.ID{metric.LostWrites, metric.ErrorsRate, metric.Overloaded, metric.PubSubLossRate} {
		if i := slices.IndexFunc(missed, func(t result.Threshold) bool { return t.Caps(id) }); i >= 0 {
			return &missed[i]
		}
	}
	return new(slices.MaxFunc(missed, func(a, b result.Threshold) int {
		return cmp.Compare(ranking.Excess(s, &a), ranking.Excess(s, &b))
	}))
}

// leaveOut returns t without a part of a [result.Culprit], and without its data and its limits.
func leaveOut(t lab.Trial, part result.Ref) lab.Trial {
	switch part.Kind {
	case result.LoadRef:
		return t.Scaled(0.1)
	case result.WorkloadRef:
		t = t.WithoutWorkload(part.Name)
	default:
		t = t.With(lab.EventOff(part.Name))
	}
	return t.WithoutLimits(func(l threshold.Threshold) bool {
		return l.Quantity.Selector[string(part.Kind)] == part.Name
	})
}
