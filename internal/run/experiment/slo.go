package experiment

import (
	"math"

	"hotslot/internal/run/ranking"
	"hotslot/internal/scenario"
	"hotslot/result"
)

// statedSLO returns the objectives that the scenario states for the named strategy, without the defaults.
func statedSLO(s *scenario.Scenario, strategy string) (all []result.Condition) {
	for _, t := range s.SLOOf(strategy) {
		if !t.IsDefault {
			all = append(all, t.Condition)
		}
	}
	return all
}

// judgeSLO evaluates the SLO of s, whose seeds have been combined. It is the only place that decides
// whether a strategy is acceptable.
func (e *experiment) judgeSLO(s *result.Strategy, paired [][]*sample) result.SLO {
	slo := result.SLO{Verdict: result.Pass, Distance: 1, Invented: e.scenario.Basis.Invented()}
	for _, t := range e.scenario.SLOOf(s.Name) {
		judged := e.judge(t, paired)
		if t.IsMoot(judged.Value) {
			continue
		}
		if e.dependsOnStart(t, judged.Verdict, s, paired) {
			judged.Verdict, judged.DependsOnStart = result.Inconclusive, true
			judged.Reason = "the run has not settled, and its start decides the verdict"
		}
		judged.Line = 0 // The outcome of a strategy must not depend on the layout of the file.
		slo.Thresholds = append(slo.Thresholds, judged)
		slo.Distance = min(slo.Distance*ranking.Excess(s, &judged), math.MaxFloat32) // JSON has no infinity.
	}
	for _, event := range s.Accounting.Events {
		// An event that never began does not count, because the strategy may have removed its trigger.
		if event.Unfinished > 0 && event.Trigger.Action != "" {
			slo.Unfinished = append(slo.Unfinished, event.Event)
		}
	}
	for _, w := range s.Workloads {
		if w.Job != nil && w.Job.Unfinished > 0 {
			slo.UnfinishedJobs = append(slo.UnfinishedJobs, w.Name)
		}
	}
	switch {
	case len(slo.With(result.Fail)) > 0:
		slo.Verdict = result.Fail
	case len(slo.With(result.Inconclusive)) > 0, len(slo.Invented) > 0,
		len(slo.Unfinished) > 0, len(slo.UnfinishedJobs) > 0:
		slo.Verdict = result.Inconclusive
	}
	return slo
}
