package advice

import (
	"cmp"
	"slices"
	"strings"

	"hotslot/internal/patch"
	"hotslot/internal/rule"
	"hotslot/internal/run/lab"
	"hotslot/internal/scenario"
	"hotslot/internal/scenario/diff"
	"hotslot/result"
)

// ownStrategies returns the scenario's other strategies as candidates, if the problem is that of its baseline. It
// leaves out those that ask another question, or change an assumption of the model.
func (a *advisor) ownStrategies() (all []*Candidate) {
	baseline := &a.scenario.Strategies[a.scenario.Baseline()]
	if a.original.Name != baseline.Name {
		return nil
	}
	for _, s := range a.scenario.Strategies {
		changes := slices.DeleteFunc(slices.Clone(s.Changes), func(c patch.Change) bool {
			return slices.Contains(a.original.inherited.Strings(), c.String())
		})
		for _, inherited := range a.original.inherited { // It does not build on the baseline.
			if !s.Changes.Touches(inherited.Path) {
				changes = changes.Set(inherited.Path, patch.Default)
			}
		}
		if len(changes) == 0 || diff.Between(baseline, &s).Question != nil {
			continue
		}
		t, err := lab.NewTrial(a.scenario, scenario.Variant{Base: s.Name})
		if err != nil {
			continue
		}
		p := a.original.adopt(s.Name, changes, t.Settings())
		p.Description = cmp.Or(s.Description, describeChanges(changes))
		all = append(all, &Candidate{Name: s.Name, Proposals: []Proposal{p}, trial: t})
	}
	return all
}

// describeChanges returns the instructions for making the given changes.
func describeChanges(changes patch.Patch) string {
	var all []string
	for _, c := range changes {
		action, _ := variation{path: c.Path}.action(c.Value)
		all = append(all, action)
	}
	return strings.Join(all, "; ")
}

// isOwn reports whether the scenario has c as a strategy.
func (c *Candidate) isOwn() bool { return len(c.Proposals) == 1 && c.Proposals[0].isOwn }

// adopt returns the changes of a strategy in the file as a proposal for c. It has the caveats of each known mitigation
// that they include, so that it does not rank first merely because the file states none.
func (c *Candidate) adopt(name string, changes patch.Patch, after *scenario.Settings) Proposal {
	cause := cmp.Or(c.Result.Cause(), &result.Diagnostic{Rule: rule.Unknown})
	m := &mitigation{name: name}
	own := Proposal{Name: name, Settings: changes, mitigation: m, isOwn: true, Generic: true}
	own.problem = problem{Settings: c.Settings, outcome: c.Result, strength: maxStrength}.withCause(cause)
	own.Caveats = own.Caveats.With(own.problem.repeatedWrite(edit{patch: changes}))
	if after.Provider() == c.Settings.Provider() { // Moving to another provider is a new cluster in any case.
		own.checkProvider()
	}
	for _, like := range c.proposals(true) {
		if changes.Touches(like.main()) {
			own.Caveats = own.Caveats.With(like.Caveats...)
			own.Generic = own.Generic && like.Generic
			m.addsCapacity = m.addsCapacity || like.mitigation.addsCapacity
			m.perProcess = m.perProcess || like.mitigation.perProcess
		}
	}
	shrinksValues := func(w scenario.Workload) bool {
		was := c.Settings.Workload(w.Name)
		return was != nil && w.ValueSize < was.ValueSize
	}
	if slices.ContainsFunc(after.Workloads, shrinksValues) { // Package diff states that condition, with the amount.
		own.Caveats = slices.DeleteFunc(own.Caveats, func(caveat result.Caveat) bool {
			return strings.HasSuffix(caveat.Text, compressible)
		})
	}
	return own
}
