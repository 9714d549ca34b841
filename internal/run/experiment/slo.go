package experiment

import (
	"math"
	"slices"
	"time"

	"hotslot/internal/metric"
	"hotslot/internal/run/compare"
	"hotslot/internal/run/doubt"
	"hotslot/internal/run/ranking"
	"hotslot/internal/scenario"
	"hotslot/internal/scenario/threshold"
	"hotslot/result"
)

// objectivesOf returns the objectives of the named strategy, including the defaults.
func objectivesOf(s *scenario.Scenario, strategy string) (all []result.Condition) {
	for _, t := range s.SLOOf(strategy) {
		all = append(all, t.Condition)
	}
	return all
}

// judgeSLO evaluates the SLO of strategy i, whose seeds have been combined in s. It is the only place that decides
// whether a strategy is acceptable. The baseline must have its verdict, or be nil.
func (e *experiment) judgeSLO(i int, s, baseline *result.Strategy, paired [][]*sample) result.SLO {
	st := &e.specs[i].strategy
	evidence := &doubt.Evidence{Settings: &st.Settings, Outcome: s, Baseline: baseline,
		Invented: e.scenario.Basis.Invented(), IsExcerpt: e.scenario.IsExcerpt()}
	for _, run := range paired[i] {
		evidence.Findings = append(evidence.Findings, run.doubts...)
	}
	// Later traffic can still free the operations that hang in an unfinished outage, so only its length counts.
	isInOutage := s.Accounting.Fault != nil && !s.Accounting.Fault.Recovered
	for _, t := range e.scenario.SLOOf(st.Name) {
		l := doubt.Limit{Threshold: e.judge(t, paired), UntilS: e.timeToJudgeRecovery(t, paired)}
		if t.IsMoot(l.Value) || isInOutage && t.IsDefault && t.Caps(metric.Unanswered) {
			continue
		}
		l.Line = 0 // The outcome of a strategy must not depend on the layout of the file.
		l.AwaitsEvent = slices.Contains(e.values(st.Name, t.Quantity, paired), unknowable)
		t.Quantity = settled(t.Quantity)
		l.Settled = e.judgeAsMeasured(t, paired)
		evidence.Limits = append(evidence.Limits, l)
	}
	slo := doubt.Judge(evidence)
	slo.Distance = 1
	for j := range slo.Thresholds {
		slo.Distance = min(slo.Distance*ranking.Excess(s, &slo.Thresholds[j]), math.MaxFloat32) // JSON has no infinity.
	}
	for j := range slo.Doubts {
		d := &slo.Doubts[j]
		d.Needs = e.needs(d, &st.Settings)
		e.shorten(d, evidence)
	}
	return slo
}

// growth is the factor by which a run or its seeds grow if there is no estimate of what would settle a doubt.
const growth = 4

// needs returns the value of [result.Doubt.Needs] for a doubt about a strategy with the settings s.
func (e *experiment) needs(d *result.Doubt, s *scenario.Settings) result.Extent {
	var duration time.Duration
	switch {
	case d.IsMoot || d.Effect == result.Informs:
	case d.Root == result.ChanceRoot:
		return e.extent(0, max(compare.MinSeeds, growth*e.scenario.Seeds))
	case d.Root == result.StartRoot && d.UntilS > 0:
		return result.Extent{CPUS: e.extent(s.DurationUntil(d.UntilS), 0).CPUS}
	case d.Root == result.TimeRoot && d.UntilS > 0:
		duration = max(s.DurationUntil(d.UntilS), s.FullDuration())
	case d.Root == result.TimeRoot && d.Effect == result.Marks:
		duration = s.DurationUntil((s.Warmup + growth*s.Duration).Seconds())
	}
	if duration <= s.Duration {
		return result.Extent{}
	}
	return e.extent(duration, 0)
}

// shorten makes d ask for a much shorter run that may already show the harm, if the whole one is costly. That run
// can only refute a pass, so d loses its end, and is then tested with ever longer runs.
func (e *experiment) shorten(d *result.Doubt, evidence *doubt.Evidence) {
	first := *d
	first.UntilS = 0
	for _, f := range evidence.Findings {
		if f.Kind == d.Kind && slices.Contains(d.Limits, f.Limit) {
			first.UntilS = max(first.UntilS, f.FirstS)
		}
	}
	whole := *evidence.Settings
	whole.Duration = whole.DurationUntil(d.UntilS)
	if first.UntilS > 0 && 2*first.UntilS < d.UntilS && whole.Work() > leastWork {
		d.UntilS, d.Needs = 0, e.needs(&first, evidence.Settings)
	}
}

// extent prices the experiment with a longer duration or with more seeds. The other argument is 0.
func (e *experiment) extent(duration time.Duration, seeds int) result.Extent {
	s := e.scenario.Lasting(duration)
	s.Seeds = max(s.Seeds, seeds)
	return result.Extent{DurationS: duration.Seconds(), Seeds: seeds, CPUS: s.EstimateCPU().Seconds()}
}

// judgeAssertion evaluates an assertion. It is about what the runs show, so only the doubts that take the meaning from
// their values apply to it: an invented input, and a sample of the keys.
func (e *experiment) judgeAssertion(t threshold.Threshold, paired [][]*sample) result.Threshold {
	judged := e.judge(t, paired)
	sides := []result.Reference{{Strategy: t.Strategy, Quantity: t.Quantity}}
	if t.Reference != nil {
		sides = append(sides, *t.Reference)
	}
	for _, side := range sides {
		st := e.scenario.Strategy(side.Strategy)
		if st == nil { // It has exceeded the simulator's limits.
			continue
		}
		l := doubt.Limit{Threshold: judged}
		l.Quantity = side.Quantity
		if !t.IsObjective() { // A lighter load can also be why it fails.
			l.Verdict = result.Pass
		}
		evidence := &doubt.Evidence{
			Settings: &st.Settings,
			Invented: e.scenario.Basis.Invented(),
			Limits:   []doubt.Limit{l},
		}
		if u := doubt.Judge(evidence).Thresholds[0]; u.VoidedBy == result.InventedInput ||
			u.VoidedBy == result.KeySample {
			judged.Verdict, judged.VoidedBy, judged.Reason = u.Verdict, u.VoidedBy, u.Reason
		}
	}
	return judged
}
