package advice

import (
	"cmp"
	"slices"
	"strings"

	"hotslot/internal/patch"
	"hotslot/internal/rule"
	"hotslot/internal/run/lab"
	"hotslot/internal/scenario"
	"hotslot/result"
	"hotslot/sim/fault"
)

// ownStrategies returns the scenario's other strategies as candidates, if the problem is that of its baseline. It
// leaves out those that ask another question, by changing the load, the faults or what is measured.
func (a *advisor) ownStrategies() (all []*Candidate) {
	if a.original.Name != a.scenario.Strategies[a.scenario.Baseline()].Name {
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
		if len(changes) == 0 || slices.ContainsFunc(changes, a.altersTheTest) {
			continue
		}
		t, err := lab.NewTrial(a.scenario, scenario.Variant{Base: s.Name})
		if err != nil {
			continue
		}
		p := a.original.adopt(s.Name, changes, t.Settings())
		p.Description = cmp.Or(s.Description, "set "+strings.Join(changes.Strings(), ", "))
		all = append(all, &Candidate{Name: s.Name, Proposals: []Proposal{p}, trial: t, isOwn: true})
	}
	return all
}

// altersTheTest reports whether c changes what nobody can choose: the environment, the measurement, or a fault other
// than how the servers go through it.
func (a *advisor) altersTheTest(c patch.Change) bool {
	takes := scenario.Takes(c.Path)
	isFault := slices.ContainsFunc(a.original.Settings.Events, func(e fault.Event) bool {
		return patch.Event(e.Name).Contains(c.Path) && (e.Do.Has(fault.Fault) || c.Value == "never")
	})
	isProcedure := slices.Contains([]string{"handover", "keep_data", "async"}, string(c.Path.Base()))
	return takes == result.TakesEnvironment || takes == result.TakesMeasurement || isFault && !isProcedure
}

// isOwn reports whether p is a strategy of the scenario, which may have the name of a mitigation.
func (p Proposal) isOwn() bool { return p.row < 0 }

// adopt returns the changes of a strategy in the file as a proposal for c. It has the price of each known mitigation
// and each setting that they include, so that it does not rank first merely because the file states no caveats.
func (c *Candidate) adopt(name string, changes patch.Patch, after *scenario.Settings) Proposal {
	cause := cmp.Or(c.Result.Cause(), &result.Diagnostic{Rule: rule.Unknown})
	m := &mitigation{name: name}
	own := Proposal{Name: name, Settings: changes, mitigation: m, row: -1, Generic: true}
	own.problem = problem{Settings: c.Settings, outcome: c.Result, strength: maxStrength}.withCause(cause)
	own.Caveats = union(nil, own.problem.repeatedWrite(edit{patch: changes}))
	if after.Provider() == c.Settings.Provider() { // Moving to another provider is a new cluster in any case.
		own.checkProvider()
	}
	known := c.proposals(true)
	for _, change := range changes {
		i := slices.IndexFunc(known, func(p Proposal) bool { return p.Settings[0].Path == change.Path })
		v := variation{path: change.Path, row: rowFor(change.Path), values: []any{after.Value(change.Path)}}
		v.isHigher = v.position(v.values[0]) > v.position(c.Settings.Value(v.path))
		var like Proposal
		switch {
		case i >= 0:
			like = known[i]
		case v.row != nil && v.values[0] != nil:
			like, _ = v.propose(c)
		}
		if like.mitigation == nil {
			continue
		}
		own.Caveats = union(union(own.Caveats, like.Caveats...), like.conflict)
		own.TradeOff = strings.Join(union(nil, own.TradeOff, like.TradeOff), "; ")
		own.Generic = own.Generic && like.Generic
		m.addsCapacity = m.addsCapacity || like.mitigation.addsCapacity
		m.isLastResort = m.isLastResort || like.mitigation.isLastResort || like.conflict != ""
	}
	return own
}
