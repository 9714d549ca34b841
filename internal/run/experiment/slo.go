package experiment

import (
	"cmp"
	"math"
	"slices"

	"hotslot/internal/metric"
	"hotslot/internal/run/ranking"
	"hotslot/internal/scenario"
	"hotslot/result"
)

// objectivesOf returns the objectives of the named strategy, including the defaults.
func objectivesOf(s *scenario.Scenario, strategy string) (all []result.Condition) {
	for _, t := range s.SLOOf(strategy) {
		all = append(all, t.Condition)
	}
	return all
}

// judgeSLO evaluates the SLO of s, whose seeds have been combined. It is the only place that decides
// whether a strategy is acceptable.
func (e *experiment) judgeSLO(s *result.Strategy, settings *scenario.Settings, paired [][]*sample) result.SLO {
	slo := result.SLO{Verdict: result.Pass, Distance: 1, Invented: e.scenario.Basis.Invented()}
	slo.Sampled = settings.Distorted(scenario.DistortsHits)
	// The time that the runs need in all and for their events, in seconds since their start.
	until, lastEvent := 0.0, 0.0
	if !e.scenario.IsExcerpt() {
		objectives := objectivesOf(e.scenario, s.Name)
		for _, u := range s.Accounting.Unfinished {
			if !u.Matters(objectives) {
				continue
			}
			slo.Unfinished = append(slo.Unfinished, u.Subject)
			until = max(until, u.UntilS)
			if u.Subject.Kind == result.EventRef {
				lastEvent = max(lastEvent, u.UntilS)
			}
		}
	}
	for _, t := range e.scenario.SLOOf(s.Name) {
		judged := e.judge(t, paired)
		// Later traffic can still free the operations that hang in an unfinished outage, so only its length counts.
		isInOutage := s.Accounting.Fault != nil && !s.Accounting.Fault.Recovered
		if t.IsMoot(judged.Value) || isInOutage && t.IsDefault && t.Caps(metric.Unanswered) {
			continue
		}
		if e.dependsOnStart(t, judged.Verdict, s, paired) {
			judged.Verdict, judged.DependsOnStart = result.Inconclusive, true
			judged.Reason = "the run has not settled, and its start decides the verdict"
		}
		omitted := settings.Omission(t.Quantity, t.IsDefault)
		if !e.scenario.IsExcerpt() { // An excerpt, such as a failure test, need not complete every job.
			omitted = cmp.Or(omitted, unrepeatedWork(s, t.Quantity))
		}
		if omitted.Kind != "" && judged.Verdict == result.Pass {
			judged.Verdict, judged.Omits = result.Inconclusive, omitted
			judged.Reason = "a run does not measure the whole effect of " + omitted.Subject
		}
		if slo.Unfinished != nil && slices.Contains(e.values(s.Name, t.Quantity, paired), unknowable) {
			judged.Verdict = result.Inconclusive // Its window may be yet to come.
		}
		until = max(until, e.timeToJudgeRecovery(t, paired))
		if lastEvent > 0 && limitsRecovery(t) { // An event that the runs have not reached may cause an outage.
			until = max(until, lastEvent+float64(t.Low)/1e6)
		}
		judged.Line = 0 // The outcome of a strategy must not depend on the layout of the file.
		slo.Thresholds = append(slo.Thresholds, judged)
		slo.Distance = min(slo.Distance*ranking.Excess(s, &judged), math.MaxFloat32) // JSON has no infinity.
	}
	switch {
	case len(slo.With(result.Fail)) > 0:
		slo.Verdict = result.Fail
	case len(slo.With(result.Inconclusive)) > 0, len(slo.Invented) > 0, len(slo.Unfinished) > 0:
		slo.Verdict = result.Inconclusive
	}
	needed := max(settings.DurationUntil(until), settings.FullDuration())
	if slo.Verdict == result.Inconclusive && until > 0 && needed > settings.Duration {
		slo.NeededS = needed.Seconds()
	}
	return slo
}

// unrepeatedWork returns an omission if q is the duration of a job with failed operations, or else the zero value.
func unrepeatedWork(s *result.Strategy, q result.Quantity) result.Omission {
	for i := range s.Workloads {
		w := &s.Workloads[i]
		isTimed := q.Metric == metric.JobDuration && w.Job != nil && cmp.Or(q.Selector["workload"], w.Name) == w.Name
		if isTimed && w.Errors.Rate > 0 {
			return result.Omission{Kind: result.UnrepeatedWork, Subject: w.Name}
		}
	}
	return result.Omission{}
}
