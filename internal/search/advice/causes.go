package advice

import (
	"cmp"
	"slices"

	"hotslot/internal/rule"
	"hotslot/internal/run/ranking"
	"hotslot/result"
)

// This file confirms the cause, as confirm.go does the options. It mostly chooses among the runs that the search has
// made anyway. Suppose that the P99 is 100 ms with a limit of 10 ms, and that the findings are a hot key in the
// workload views, and a retry storm that follows from it:
//
//	without the workload views   P99  1 ms   both findings are gone
//	with sharded-counter         P99  2 ms   both findings are gone
//	with client.retries = 0      P99 80 ms   the hot key remains
//
// The first two runs cover all the way to the limit, so either confirms the hot key, and the first is quoted. The
// scenario states the retries, so they are tested too. They cover only 22% of the way, and are cleared.

// findCauses decides what the problem is, if the original strategy misses its SLO. It prefers a finding, which says
// the most, then a setting that the scenario has changed, and then whatever else relieves the problem.
func (a *advisor) findCauses() error {
	if a.sweep == nil || a.plain.worst == nil || a.plain.symptom(a.original.Result) == nil {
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
	// A change that disables failover avoids the harm of one, but does not identify its cause.
	hasFault := a.original.Result.Accounting.Fault != nil || failsOver(a.original.Result)
	for _, step := range []struct {
		matches    func(variation) bool
		isNeedless func() bool
	}{
		{variation.mayBeMistake, func() bool { return false }},
		{variation.isStatedLayout, hasSetting},
		{func(v variation) bool { return v.row != nil && !v.isLastResort() }, isExplained},
		{func(v variation) bool { return !hasFault || !v.enablesFailover() }, isExplained},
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
// it adds a combination of options that suffices and removes some of them.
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
	for _, c := range a.confirmed.ranked() {
		if e := a.plain.newRemoval(result.Suspect{Option: c.Name}, c.Result); e.isSufficient() {
			e.Findings = slices.DeleteFunc(
				a.suspectedFindings(),
				func(i int) bool { return !c.removes(&s.Diagnostics[i]) },
			)
			if len(e.Findings) > 0 {
				return append(all, e), nil
			}
		}
	}
	return all, nil
}

// suspectedFindings returns the indexes of the original strategy's findings that may explain its worst miss.
func (a *advisor) suspectedFindings() (indexes []int) {
	s := a.original.Result
	miss := a.plain.worst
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
	for _, c := range a.confirmed.ranked() {
		if len(c.Proposals) == 1 && c.removes(d) {
			all = append(all, a.plain.newRemoval(result.Suspect{Option: c.Name}, c.Result))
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
			return p.mitigation.removes(d) && (!p.mitigation.addsCapacity || d.Rule == rule.Load)
		})
}

// isGone reports whether the finding is no longer a problem in s, or has another culprit.
func isGone(d *result.Diagnostic, s *result.Strategy) bool {
	now := s.Diagnostic(min(result.Warning, d.Severity), d.Rule)
	return now == nil || len(d.Subjects) > 0 && !slices.Contains(now.Subjects, d.Subjects[0])
}

// testSettings repeats a matching test of the sweep as a plain run: the one that has become the leading option, or
// else the best. It skips a change that a retest has refuted, unless that only undoes a setting of the scenario. It
// returns nil if no test matches.
func (a *advisor) testSettings(matches func(test) bool) (*removal, error) {
	ranked := a.confirmed.ranked()
	optionOf := func(t test) int {
		return slices.IndexFunc(ranked, func(c *Candidate) bool { return isSameChange(c.changes(), t.patch()) })
	}
	tests := slices.DeleteFunc(slices.Clone(a.sweep.tests), func(t test) bool {
		isLuck := !t.isHit && a.screen.relief(t.outcome) >= notable && t.outcome.SLO.IsMet()
		isHarmful := optionOf(t) >= 0 && ranked[optionOf(t)].Result.IsRefuted() && !t.changes[0].isStated
		// If a better option exists, one that bridges a brief fault has only kept the problem from starting.
		onlyBridges := optionOf(t) > 0 && ranked[optionOf(t)].Result.Caveats.Has(result.BriefFault) &&
			!ranked[0].Result.Caveats.Has(result.BriefFault)
		return !matches(t) || isLuck || isHarmful || onlyBridges || a.screen.lacksTrigger(t.outcome)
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
		if to := v.values[0]; to != a.sweep.defaults.Get(v.path) || !isOff(to) {
			change.To = v.display(to)
		}
		if action, isInWords := v.action(v.values[0]); isInWords {
			change.Action = action
		}
		suspect.Settings = append(suspect.Settings, change)
	}
	if i := optionOf(t); i >= 0 {
		return a.plain.newRemoval(suspect, ranked[i].Result), nil
	}
	return a.measure(a.plain, suspect, a.original.trial.With(t.patch()))
}
