package advice

import (
	"cmp"
	"slices"

	"hotslot/internal/rule"
	"hotslot/internal/run/lab"
	"hotslot/internal/run/ranking"
	"hotslot/internal/scenario/threshold"
	"hotslot/result"
)

// Shares of a problem that go away with a suspect; see [advisor.relief].
const (
	sufficient = 0.8 // the suspect is enough to explain the problem
	notable    = 0.3 // it is a cause, although not the only one
)

// A removal is a run without a suspect. This is how a causal profiler works (Curtsinger and Berger, "Coz", SOSP
// 2015), except that a simulator can really remove the suspect.
type removal struct {
	result.Suspect
	outcome *result.Strategy
}

// newRemoval measures the outcome of a run without a suspect. It returns nil if the run has no value for the
// original strategy's symptom.
func (a *advisor) newRemoval(s result.Suspect, outcome *result.Strategy) *removal {
	if outcome == nil || a.symptom(outcome) == nil {
		return nil
	}
	s.Value, s.Share = *a.symptom(outcome), a.relief(outcome)
	return &removal{s, outcome}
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
	symptom := a.symptom(s)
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

// isAboutResources reports whether d is about a resource of the servers, which the workloads compete for.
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
// precede large ones. It omits the only workload and those that have a missed SLO, because nothing would be left to
// measure.
func (a *advisor) removableParts() (events, workloads []result.Ref) {
	s := a.original.Result
	for _, e := range a.original.Settings.Events {
		if !e.When.Never() {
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
// relieves the problem, with fresh seeds too. The more events there are, the more is left to chance.
func (a *advisor) without(parts []result.Ref) (isEnough bool, err error) {
	const repeatable = 0.75 // of the relief
	reduced := a.original.trial
	for _, part := range parts {
		reduced = leaveOut(reduced, part)
	}
	outcomes, err := a.runAll(reduced)
	if err != nil {
		return false, err
	}
	e := a.newRemoval(result.Suspect{Without: parts}, outcomes[0])
	// Less load only takes longer to fill the memory.
	if e == nil ||
		e.removes(result.LoadRef) && a.original.Result.Errors.Kinds["OOM"] > 0 && e.outcome.FirstToFill() != nil {
		return false, nil
	}
	if e.Share >= notable {
		again, err := a.runAll(withFreshSeeds(reduced, min(8, 1+2*len(a.original.Settings.Events))))
		if err != nil || again[0] == nil || a.relief(again[0]) < repeatable*e.Share {
			return false, err // It was luck.
		}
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

// leaveOut returns t with the part removed: an event, a workload and its keys, or 90% of the load. It also drops the
// limits that refer to that part.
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

// findCauses decides what the problem is, if the original strategy misses its SLO. It prefers a finding, which says
// the most, then a setting that the scenario has changed, and then whatever else relieves the problem.
func (a *advisor) findCauses() error {
	if a.screen == nil || worstMiss(a.original.Result) == nil || a.symptom(a.original.Result) == nil {
		return nil
	}
	all, err := a.testFindings()
	if err != nil {
		return err
	}
	isExplained := func() bool { return a.original.culprit != nil || slices.ContainsFunc(all, (*removal).isSufficient) }
	hasSetting := func() bool {
		return slices.ContainsFunc(all, func(e *removal) bool { return e.isSufficient() && e.Settings != nil })
	}
	for _, step := range []struct {
		matches    func(variation) bool
		isNeedless func() bool
	}{
		{variation.mayBeMistake, func() bool { return false }},
		{variation.isStatedLayout, hasSetting},
		{func(v variation) bool { return v.row != nil && !v.isLastResort() }, isExplained},
		{func(variation) bool { return true }, isExplained},
	} {
		if step.isNeedless() {
			continue
		}
		e, err := a.testSettings(func(t test) bool {
			return t.isHit && step.matches(t.changes[0]) && !slices.ContainsFunc(all, t.isIn)
		})
		if err != nil {
			return err
		}
		if e != nil {
			all = append(all, e)
		}
	}
	for _, e := range a.removals {
		// That less load would help says little, unless it confirms a finding.
		isTrivial := e.removes(result.LoadRef) && (isExplained() || a.original.Result.Cause() != nil)
		if !isTrivial && !slices.ContainsFunc(all, e.isSameRun) {
			all = append(all, e)
		}
	}
	a.removals = all
	return nil
}

// isIn reports whether e changes the main setting of t.
func (t test) isIn(e *removal) bool {
	return slices.ContainsFunc(e.Settings, func(c result.OtherValue) bool { return c.Path == t.changes[0].path })
}

// judge gives each experiment its role. The first cause that suffices, or else the first cause, is placed first.
func judge(all []*removal) (suspects []result.Suspect) {
	for _, e := range all {
		switch {
		case e.Share < notable:
			e.Role = result.IsCleared
		case e.removes(result.EventRef):
			e.Role = result.IsTrigger
		default:
			e.Role = result.IsCause
		}
		suspects = append(suspects, e.Suspect)
	}
	slices.SortStableFunc(suspects, func(x, y result.Suspect) int {
		return cmp.Or(
			ranking.TrueFirst(x.Role == result.IsCause, y.Role == result.IsCause),
			ranking.TrueFirst(x.Share >= sufficient, y.Share >= sufficient),
		)
	})
	return suspects
}

// testFindings returns a removal for each of the leading findings that can be removed. If none suffices alone,
// it adds a combination of options that removes several.
//
// An experiment confirms only what it alone changed. If other findings go away too, it is credited to all of them
// together, and the diagnosis decides which comes first.
func (a *advisor) testFindings() (all []*removal, err error) {
	const maxFindings = 3
	s := a.original.Result
	for _, i := range a.suspectedFindings() {
		d := &s.Diagnostics[i]
		if len(all) == maxFindings || d.CausedBy != "" && slices.ContainsFunc(all, (*removal).isSufficient) {
			continue
		}
		e, err := a.testFinding(d)
		if err != nil {
			return nil, err
		}
		if e != nil && !slices.ContainsFunc(all, e.isSameRun) {
			e.Findings = slices.Compact(slices.Sorted(slices.Values(append(a.findingsGone(e), i))))
			all = append(all, e)
		}
	}
	if slices.ContainsFunc(all, (*removal).isSufficient) {
		return all, nil
	}
	for _, c := range a.search.ranked() {
		if e := a.newRemoval(result.Suspect{Option: c.Name}, c.Result); e.isSufficient() {
			e.Findings = slices.DeleteFunc(
				a.suspectedFindings(),
				func(i int) bool { return !c.removes(&s.Diagnostics[i]) },
			)
			if len(e.Findings) > 1 {
				return append(all, e), nil
			}
		}
	}
	return all, nil
}

// suspectedFindings returns the indexes of the original strategy's findings that may explain its worst miss.
func (a *advisor) suspectedFindings() (indexes []int) {
	s := a.original.Result
	miss := worstMiss(s)
	for i := range s.Diagnostics {
		if d := &s.Diagnostics[i]; d.Rule != rule.Unknown && (d == s.Cause() || slices.Contains(d.SLOs, miss.Expr)) {
			indexes = append(indexes, i)
		}
	}
	return indexes
}

// findingsGone returns the suspected findings that the run of e does not have, apart from mere symptoms.
func (a *advisor) findingsGone(e *removal) []int {
	return slices.DeleteFunc(a.suspectedFindings(), func(i int) bool {
		d := &a.original.Result.Diagnostics[i]
		return d.CausedBy != "" || !isGone(d, e.outcome)
	})
}

// testFinding returns the experiment that suffices and removes the fewest findings besides d, or else the most
// effective one. A finding is removed by changing a setting that it names, by leaving out its workloads, by an
// option that is aimed at it, or by lowering the load. It returns nil if none of those was possible.
func (a *advisor) testFinding(d *result.Diagnostic) (*removal, error) {
	setting, err := a.testSettings(func(t test) bool { return names(d, t.changes[0].path) && t.changes[0].row != nil })
	if err != nil {
		return nil, err
	}
	all := []*removal{setting}
	var lessLoad *removal
	for _, e := range a.removals {
		isAboutOthers := len(d.Refs(result.WorkloadRef)) > 0 &&
			!slices.ContainsFunc(e.Without, func(part result.Ref) bool { return slices.Contains(d.Subjects, part) })
		if e.removes(result.WorkloadRef) && !isAboutOthers && isGone(d, e.outcome) {
			all = append(all, e)
		} else if e.removes(result.LoadRef) && isGone(d, e.outcome) && a.original.culprit == nil {
			lessLoad = e
		}
	}
	for _, c := range a.search.ranked() {
		if len(c.Proposals) == 1 && c.removes(d) {
			all = append(all, a.newRemoval(result.Suspect{Option: c.Name}, c.Result))
		}
	}
	if !slices.ContainsFunc(all, (*removal).isSufficient) {
		assumption, err := a.testSettings(func(t test) bool { return names(d, t.changes[0].path) && t.isHit })
		if err != nil {
			return nil, err
		}
		all = append(all, assumption, lessLoad)
	}
	all = slices.DeleteFunc(all, func(e *removal) bool { return e == nil })
	if len(all) == 0 { // Then a mistake in the settings may be what brings it about.
		return a.testSettings(
			func(t test) bool { return t.isHit && t.changes[0].mayBeMistake() && isGone(d, t.outcome) },
		)
	}
	return new(*slices.MaxFunc(all, func(x, y *removal) int {
		return cmp.Or(
			cmp.Compare(min(sufficient, x.Share), min(sufficient, y.Share)),
			cmp.Compare(max(1, len(a.findingsGone(y))), max(1, len(a.findingsGone(x)))),
		)
	})), nil
}

// removes reports whether c has a mitigation from the table that is aimed at d, and d is gone in its run. An option
// can avoid a node that is down, but that is the trigger itself.
func (c *Candidate) removes(d *result.Diagnostic) bool {
	return d.Rule != rule.NodeDown && !c.Result.IsRefuted() && isGone(d, c.Result) &&
		slices.ContainsFunc(c.Proposals, func(p Proposal) bool {
			return slices.Contains(p.mitigation.fixes, d.Rule) && (!p.mitigation.addsCapacity || d.Rule == rule.Load)
		})
}

// isGone reports whether the finding is no longer a problem in s, or has another culprit.
func isGone(d *result.Diagnostic, s *result.Strategy) bool {
	now := s.Diagnostic(min(result.Warning, d.Severity), d.Rule)
	return now == nil || len(d.Subjects) > 0 && !slices.Contains(now.Subjects, d.Subjects[0])
}

// testSettings repeats a matching test of the screen as a plain run: the one that has become the leading option, or
// else the best. It skips a change that a retest has refuted, unless that only undoes a setting of the scenario. It
// returns nil if no test matches.
func (a *advisor) testSettings(matches func(test) bool) (*removal, error) {
	ranked := a.search.ranked()
	optionOf := func(t test) int {
		return slices.IndexFunc(ranked, func(c *Candidate) bool { return isSameChange(c.changes(), t.patch()) })
	}
	tests := slices.DeleteFunc(slices.Clone(a.screen.tests), func(t test) bool {
		isLuck := !t.isHit && a.relief(t.outcome) >= notable && t.outcome.SLO.IsMet()
		isHarmful := optionOf(t) >= 0 && ranked[optionOf(t)].Result.IsRefuted() && !t.changes[0].isStated
		return !matches(t) || isLuck || isHarmful
	})
	if len(tests) == 0 {
		return nil, nil
	}
	t := tests[max(0, slices.IndexFunc(tests, func(t test) bool { return optionOf(t) == 0 }))]
	var suspect result.Suspect
	for _, v := range t.changes {
		change := result.OtherValue{Path: v.path, About: meaning(v.path), LackedBy: t.lacking}
		if v.from != nil {
			change.From = v.display(v.from)
		}
		if to := v.values[0]; to != a.screen.defaults.Get(v.path) || !isOff(to) {
			change.To = v.display(to)
		}
		if action, isInWords := v.action(v.values[0]); isInWords {
			change.Action = action
		}
		suspect.Settings = append(suspect.Settings, change)
	}
	if i := optionOf(t); i >= 0 {
		return a.newRemoval(suspect, ranked[i].Result), nil
	}
	outcomes, err := a.runAll(a.original.trial.With(t.patch()))
	if err != nil {
		return nil, err
	}
	return a.newRemoval(suspect, outcomes[0]), nil
}
