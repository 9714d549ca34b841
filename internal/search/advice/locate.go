package advice

import (
	"cmp"
	"slices"

	"hotslot/internal/rule"
	"hotslot/internal/run/experiment"
	"hotslot/internal/run/lab"
	"hotslot/internal/scenario"
	"hotslot/internal/scenario/diff"
	"hotslot/internal/scenario/threshold"
	"hotslot/result"
	"hotslot/sim/fault"
)

// This file is the first stage of the search. Package diagnosis says where the operations of a run waited or failed.
// Runs without an event or a workload then show which of those the problem needs.

// baselineFirst returns the name of the baseline of s, followed by those of the strategies that ask another question.
// The rest are alternatives to the baseline, which nobody has to choose.
func baselineFirst(s *scenario.Scenario) []string {
	baseline := &s.Strategies[s.Baseline()]
	names := []string{baseline.Name}
	isQuestion := func(t result.TradeOff) bool { return t.Kind != result.OtherAssumption }
	for _, other := range s.Strategies {
		if slices.ContainsFunc(diff.Between(baseline, &other).Question, isQuestion) {
			names = append(names, other.Name)
		}
	}
	return names
}

// needsAdvice reports whether s has a problem, or a value beyond a limit of its SLO.
func needsAdvice(s *result.Strategy) bool {
	return s.Problem() != nil || s.SLO.Verdict == result.Fail || s.SLO.Distance > 1 && (s.Idle || !s.NoOperations())
}

// findProblem runs the given strategies one at a time, and selects the first that has a problem. If there is none, it
// selects the first, and returns ErrNoProblem unless its clients notice something that could be improved.
func (a *advisor) findProblem(strategies ...string) error {
	for _, name := range strategies {
		t, err := lab.NewTrial(a.scenario, scenario.Variant{Base: name})
		if err != nil {
			return err
		}
		t, r, err := a.runSettled(t)
		if err != nil {
			return err
		}
		c := &Candidate{Name: name, inherited: t.Written().Strategies[0].Changes, trial: t, isSized: true}
		c.setResult(r)
		if hasProblem := needsAdvice(c.Result); hasProblem || a.original == nil {
			a.original, a.result = c, r
			a.scenario = a.scenario.SettledLike(r) // for the options too
			if hasProblem {
				break
			}
		}
	}
	s := a.original.Result
	a.plain = newControl(a.original.trial, a.result, objective{s, worstMiss(s), a.result.Indicator})
	a.first, a.confirmed = a.plain, newStandings(s)
	load := func(c *Candidate) (*scenario.Settings, error) { return a.load(c, nil) }
	bench := Workbench{Load: load, Run: a.try, Allows: func(Proposal) bool { return true }}
	a.search = newSearch(a.original, a.confirmed, bench)
	if !needsAdvice(s) && (s.Cause() == nil || s.SLO.CannotTell(result.TimeRoot)) {
		return ErrNoProblem
	}
	return nil
}

// runSettled simulates t and settles its doubts, as "simulate run" does. It returns t with the duration and the seeds
// of the result.
func (a *advisor) runSettled(t lab.Trial) (lab.Trial, *result.Result, error) {
	r, err := a.run(t)
	if err != nil {
		return t, nil, err
	}
	settling, hasDoubts := t.TestingDoubts(&r.Strategies[0].SLO)
	if !hasDoubts {
		return t, r, nil
	}
	settling.Settling = experiment.SettleDoubts
	if r, err = a.run(settling); err != nil {
		return t, nil, err
	}
	t, err = lab.NewTrial(a.scenario.SettledLike(r), scenario.Variant{Base: t.Name})
	return t, r, err
}

// Shares of a problem that go away with a suspect; see [objective.relief].
const (
	sufficient = 0.8 // the suspect is enough to explain the problem
	notable    = 0.5 // it accounts for most of the problem
)

// A removal is a run without a suspect. This is how a causal profiler works (Curtsinger and Berger, "Coz", SOSP
// 2015), except that a simulator can really remove the suspect.
type removal struct {
	result.Suspect
	outcome *result.Strategy
}

// newRemoval measures the outcome of a run without a suspect. It returns nil if the run proves nothing.
func (c *control) newRemoval(s result.Suspect, outcome *result.Strategy) *removal {
	if outcome == nil || c.symptom(outcome) == nil || c.mayHideProblem(outcome) {
		return nil
	}
	s.Value, s.Share = *c.symptom(outcome), c.relief(outcome)
	if s.Without == nil && c.lacksTrigger(outcome) { // Leaving out a part is how the trigger is found.
		return nil
	}
	return &removal{s, outcome}
}

// lacksTrigger reports whether an event has set off a failover or a migration in the run with the problem, but not in
// s. Then s avoids the harm without explaining it. A false failover is no trigger, but a problem with its own cause.
func (c *control) lacksTrigger(s *result.Strategy) bool {
	lacksFailover := failsOver(c.was) && !failsOver(s) && c.was.Diagnostic(result.Minor, rule.FalseFailover) == nil
	return slices.ContainsFunc(c.trial.Settings().Events, func(e fault.Event) bool {
		if e.When.Never() || e.When.Alert != nil { // An alert responds to the problem.
			return false
		}
		lacksMigration := movesSlots(c.was, e.Name) && !movesSlots(s, e.Name)
		return lacksMigration || lacksFailover && e.Do.Has(fault.Promotes|fault.CausesOutage)
	})
}

// failsOver reports whether a replica is promoted in s.
func failsOver(s *result.Strategy) bool { return s.Control != nil && s.Control.Promotions.Mean > 0 }

// movesSlots reports whether the named event has slots to move in s.
func movesSlots(s *result.Strategy, event string) bool {
	return slices.ContainsFunc(s.Migrations, func(m result.Migration) bool {
		return m.Event == event && m.SlotsPlanned.Mean > 0
	})
}

func (e *removal) isSufficient() bool { return e != nil && e.Share >= sufficient }

func (e *removal) isSameRun(other *removal) bool { return e.outcome == other.outcome }

func (e *removal) removes(kind result.RefKind) bool {
	return slices.ContainsFunc(e.Without, func(part result.Ref) bool { return part.Kind == kind })
}

// removeParts reruns the original strategy without its events, and then without its workloads and most of its load,
// until that relieves the problem. An event is only the trigger, so the search goes on after one, but only among the
// workloads that the diagnosis names: leaving out the victim of a fault also ends its errors.
func (a *advisor) removeParts() error {
	s := a.original.Result
	cause := cmp.Or(s.Cause(), new(result.Diagnostic))
	// The duration of a migration or a job cannot be measured without it.
	symptom := a.plain.symptom(s)
	isMeasurable := symptom != nil && (symptom.Value > 0 || worstMiss(s) != nil)
	if !needsAdvice(s) || !isMeasurable || cause.Rule == rule.SlowMigration || cause.Rule == rule.SlowJob {
		return nil
	}
	events, workloads := a.removableParts()
	trigger, err := a.removeFewest(events)
	if err != nil {
		return err
	}
	if trigger != nil {
		workloads = slices.DeleteFunc(workloads, func(w result.Ref) bool { return !slices.Contains(cause.Subjects, w) })
		if !isAboutResources(cause) {
			return nil
		}
	}
	if a.original.culprit, err = a.removeFewest(workloads); err != nil || a.original.culprit != nil {
		return err
	}
	_, err = a.without([]result.Ref{{Kind: result.LoadRef}})
	return err
}

// isAboutResources reports whether d concerns a server resource that workloads share, such as CPU or memory.
func isAboutResources(d *result.Diagnostic) bool {
	return d.Area != result.Topology && d.Area != result.Clients
}

// removeFewest returns the first part without which the problem is gone or, if there is none, several that do that
// together. It returns nil if even all of them do not.
func (a *advisor) removeFewest(parts []result.Ref) ([]result.Ref, error) {
	for i := range parts {
		if isEnough, err := a.without(parts[i : i+1]); isEnough || err != nil {
			return parts[i : i+1], err
		}
	}
	if len(parts) > 0 && parts[0].Kind == result.WorkloadRef && len(parts) == len(a.original.Settings.Workloads) {
		parts = parts[:len(parts)-1] // Some traffic must remain.
	}
	return fewest(parts, a.without)
}

// removableParts returns the events and the workloads. Those that the diagnosis names come first, and small workloads
// precede large ones. It omits the only workload and the parts that a missed objective is about, because nothing
// would be left to measure.
func (a *advisor) removableParts() (events, workloads []result.Ref) {
	s := a.original.Result
	for _, e := range a.original.Settings.Events {
		if !e.When.Never() && !a.plain.refersTo(e.Name) {
			events = append(events, result.Ref{Kind: result.EventRef, Name: e.Name})
		}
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
	place := func(part result.Ref) int { return slices.Index(append(s.Cause().Refs(part.Kind), part), part) }
	for _, group := range [][]result.Ref{events, workloads} {
		slices.SortStableFunc(group, func(x, y result.Ref) int { return place(x) - place(y) })
	}
	return events, workloads
}

// without simulates the original strategy without the given parts, records the experiment, and reports whether it
// relieves the problem. If plain runs are long, it makes one only if the screen shows some relief.
func (a *advisor) without(parts []result.Ref) (isEnough bool, err error) {
	e, err := a.tryWithout(parts)
	if err == nil && e != nil && a.isScreened() {
		if e.Share < notable {
			return false, nil
		}
		e, err = a.measure(a.plain, e.Suspect, leaveOut(a.original.trial, parts...))
	}
	if e == nil || err != nil {
		return false, err
	}
	if len(parts) > 1 { // Keep only the smallest group that is enough.
		// Leaving out many of its victims also shrinks a problem, so nothing may be left of it.
		if !e.isSufficient() || !e.outcome.SLO.IsMet() {
			return false, nil
		}
		a.removals = slices.DeleteFunc(a.removals, func(old *removal) bool {
			return len(old.Without) > 1 && old.removes(parts[0].Kind)
		})
	}
	a.removals = append(a.removals, e)
	return e.isSufficient(), nil
}

// tryWithout returns the first run without the given parts. It returns nil if that proves nothing, or if fresh seeds
// do not repeat its relief. The more events there are, the more is left to chance.
func (a *advisor) tryWithout(parts []result.Ref) (*removal, error) {
	const repeatable = 0.75 // of the relief
	suspect, reduced := result.Suspect{Without: parts}, leaveOut(a.first.trial, parts...)
	e, err := a.measure(a.first, suspect, reduced)
	if e == nil || err != nil {
		return nil, err
	}
	if e.removes(result.LoadRef) && a.original.Result.Errors.Kinds["OOM"] > 0 && e.outcome.FirstToFill() != nil {
		return nil, nil // Less load only takes longer to fill the memory.
	}
	if e.Share < notable {
		return e, nil
	}
	again, err := a.runAll(a.first, withFreshSeeds(reduced, min(8, 1+2*len(a.original.Settings.Events))))
	if err != nil || again[0] == nil || a.first.relief(again[0]) < repeatable*e.Share {
		return nil, err
	}
	return e, nil
}

// measure runs t, which is a variation of c without the suspect. It returns nil if the run proves nothing.
func (a *advisor) measure(c *control, s result.Suspect, t lab.Trial) (*removal, error) {
	outcomes, err := a.runAll(c, t)
	if err != nil {
		return nil, err
	}
	return c.newRemoval(s, outcomes[0]), nil
}

// leaveOut returns t with the parts removed: events, workloads and their keys, or 90% of the load. It also drops the
// limits that refer to those parts.
func leaveOut(t lab.Trial, parts ...result.Ref) lab.Trial {
	for _, part := range parts {
		switch part.Kind {
		case result.LoadRef:
			t = t.Scaled(0.1)
			continue
		case result.WorkloadRef:
			t = t.WithoutWorkload(part.Name)
		default:
			t = t.With(lab.EventOff(part.Name))
		}
		t = t.WithoutLimits(func(l threshold.Threshold) bool {
			return l.Quantity.Selector[string(part.Kind)] == part.Name
		})
	}
	return t
}
