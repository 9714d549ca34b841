package advice

import (
	"cmp"
	"math"
	"slices"

	"hotslot/internal/metric"
	"hotslot/internal/run/ranking"
	"hotslot/internal/text"
	"hotslot/result"
)

// An objective is the measurement by which experiments on a problem are judged.
type objective struct {
	was       *result.Strategy  // the run with the problem
	worst     *result.Threshold // its threshold on that measurement, or nil if it misses none
	indicator result.Indicator  // takes the place of a missed threshold
}

// in returns o for another run with the same problem.
func (o objective) in(s *result.Strategy) objective {
	if o.was = s; o.worst != nil {
		o.worst = s.SLO.Find(o.worst.Quantity)
	}
	return o
}

// isMissedBy reports whether s misses the threshold of o, if that has one.
func (o *objective) isMissedBy(s *result.Strategy) bool {
	return o.worst == nil || isMissed(s, o.worst.Quantity)
}

// isMissed reports whether s is beyond its limit on q.
func isMissed(s *result.Strategy, q result.Quantity) bool { return excess(s, q) > 1 }

// excess is [ranking.Excess] for the limit of s on q. It is 1 if there is none.
func excess(s *result.Strategy, q result.Quantity) float64 {
	if t := s.SLO.Find(q); t != nil {
		return ranking.Excess(s, t)
	}
	return 1
}

// refersTo reports whether the window of o begins or ends with the named event.
func (o *objective) refersTo(event string) bool {
	return o.worst != nil && (o.worst.Quantity.Window.FromEvent == event || o.worst.Quantity.Window.ToEvent == event)
}

// mayHideProblem reports whether s leaves open what the run with the problem has settled. The problem may then merely
// have left the measured period: it comes after the end of the run, or in an outage that never ends.
func (o *objective) mayHideProblem(s *result.Strategy) bool {
	pending := s.SLO.Gaps(result.TimeRoot)
	if pending.NotIn(o.was.SLO.Gaps()) != nil {
		return true
	}
	if o.worst == nil {
		return false
	}
	if pending.Has(result.Resync) && o.worst.Caps(metric.FullResyncs) { // The count can still rise.
		return true
	}
	now, fault := s.SLO.Find(o.worst.Quantity), s.Accounting.Fault
	isUndecided := now != nil && now.Verdict == result.Inconclusive && o.worst.Verdict != result.Inconclusive
	return isUndecided || o.worst.Quantity.OutsideOutages && fault != nil && !fault.Recovered
}

// worstMiss returns the most serious limit that s misses, or nil. The scenario's own objectives come before the
// defaults. Among those, work that is lost or not done comes first, because the other metrics leave it out, and then
// the largest excess.
func worstMiss(s *result.Strategy) *result.Threshold {
	missed := slices.DeleteFunc(slices.Clone(s.SLO.Thresholds), func(t result.Threshold) bool {
		isNever := t.Never && t.Verdict == result.Fail // Otherwise the run was only too short to tell.
		return !isNever && !text.Finite(float64(t.Value)) || ranking.Excess(s, &t) == 1
	})
	if len(missed) == 0 {
		return nil
	}
	isDefault := func(t result.Threshold) bool { return t.IsDefault }
	if stated := slices.DeleteFunc(slices.Clone(missed), isDefault); len(stated) > 0 && !s.Errors.MostlyFails() {
		missed = stated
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

// symptom returns the measurement of s that shows the original strategy's problem, or nil if there is none.
// It is that of the missed threshold or, if there is none, the P99 or the indicator.
func (o *objective) symptom(s *result.Strategy) *result.Measurement {
	const noticeable = 0.05 // share of the operations
	was, worst := o.was, o.worst
	m := result.Measurement{Value: math.NaN()}
	switch in := o.indicator; {
	case worst == nil && (in.HigherIsBetter || was.SLO.Verdict == result.Fail):
	case worst == nil && was.Problem() != nil && was.Problem().Severity == result.Warning && s.HasLatency():
		m = result.Measurement{Name: "P99", Unit: "us", Value: s.Latency.P99.Mean}
	case worst == nil:
		m = result.Measurement{Name: in.Name, Unit: in.Unit, Value: ranking.Measure(s, in.Metric)}
	case worst.Caps(metric.Overloaded) && was.Client.Queued > 0 && was.Unanswered() < noticeable:
		m = result.Measurement{Name: "backlog", Value: s.Client.Queued}
	case worst.Caps(metric.Overloaded):
		m = result.Measurement{Name: "unserved load", Unit: "%", Value: s.Unanswered()}
	case s.SLO.Find(worst.Quantity) != nil:
		t := s.SLO.Find(worst.Quantity)
		m = result.Measurement{
			Name:        cmp.Or(t.Label, t.Quantity.String()),
			Unit:        t.Unit,
			Never:       t.Never,
			AtLeast:     t.AtLeast,
			IsProjected: t.IsProjected,
		}
		if !t.Never {
			m.Value = float64(t.Value)
		}
	case worst.IsDefault && worst.Quantity.Equal(result.Quantity{Metric: worst.Quantity.Metric}):
		// The defaults depend on the settings, so s may not have this one.
		value := ranking.Measure(s, result.MetricKey{ID: worst.Quantity.Metric})
		m = result.Measurement{Name: worst.Label, Unit: worst.Unit, Value: value}
	}
	if !text.Finite(m.Value) {
		return nil
	}
	return &m
}

// relief returns how much of the original strategy's problem is gone in s, from 0 to 1. That is the share of the way
// from its symptom to the limit or, if it misses nothing, to 0. It is 0 unless the symptom is clearly better.
func (o *objective) relief(s *result.Strategy) float64 {
	was, worst := o.was, o.worst
	before, after := o.symptom(was), o.symptom(s)
	if before == nil || after == nil || after.Never || !was.Idle && s.NoOperations() {
		return 0
	}
	change := ranking.Difference(o.indicator.Metric.ID, false, []float64{before.Value}, []float64{after.Value})
	limit := 0.0
	if worst != nil {
		change, limit = ranking.Objective(worst, was, s), float64(worst.Limit)
	}
	// One run can lose a thousand times as many writes as the next, so fewer of them prove nothing.
	losesWrites := worst != nil && worst.Caps(metric.LostWrites) && s.Cost.LostWrites > limit
	switch hasNoDistance := before.Never || before.AtLeast; {
	case change != result.IsBetter, losesWrites:
		return 0
	case hasNoDistance && isMissed(s, worst.Quantity):
		return 0.5
	case hasNoDistance, worst == nil && !needsAdvice(s):
		return 1
	}
	return max(0, min(1, (before.Value-after.Value)/(before.Value-limit)))
}
