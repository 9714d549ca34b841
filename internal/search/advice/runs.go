package advice

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"hotslot/internal/patch"
	"hotslot/internal/run/lab"
	"hotslot/internal/scenario"
	"hotslot/internal/text"
	"hotslot/result"
)

// freshSeeds is the offset from the scenario's first seed to those that the search does not use.
const freshSeeds = 100_000

// eventsPerOperation is about the number of events that an ordinary operation takes.
const eventsPerOperation = 4

// A control is a run with which variations of it are compared, and by which their work is limited.
type control struct {
	objective
	trial      lab.Trial
	operations float64 // of each seed, as the lab estimates them
	events     float64 // of each seed
	projects   bool    // it also simulates stretches of long work, which those two leave out
}

func newControl(t lab.Trial, r *result.Result, o objective) *control {
	seeds := float64(t.Seeds)
	return &control{o, t, t.Operations() / seeds, float64(r.Simulated.Events) / seeds,
		r.Strategies[0].ProjectedWork() != nil}
}

// cost returns the work of c in operations, including that of a storm of connections or gossip.
func (c *control) cost() float64 {
	cost := max(c.operations, c.events/eventsPerOperation)
	if c.projects {
		const factor, setup = 2, 300e3 // Each stretch builds its own cluster, which takes about a second in all.
		cost = float64(factor*cost) + setup
	}
	return cost * float64(c.trial.Seeds)
}

// limited returns t, a variation of c, with a budget. A run that takes many times the work that its settings explain
// has a storm of retries or connections. That is no fix, and could take minutes to simulate.
//
// Nor is one in which more commands wait at once than c sends in all. That happens if a split turns each read into a
// hundred, and their backlog would take gigabytes.
func (c *control) limited(t lab.Trial) lab.Trial {
	const factor, least = 8, 2_000_000 // The latter is in events, and takes a second or two.
	// Workers that a problem holds back do more once it is cured, which only the estimate of the operations allows for.
	operations := t.Operations() / float64(t.Seeds)
	explained := max(c.events, c.events*operations/c.operations, eventsPerOperation*operations)
	t.MaxEvents = uint64(max(least, factor*explained))
	const leastBacklog = 1_000_000 // messages, which take about 300 MB
	t.MaxBacklog = int(max(leastBacklog, c.operations, c.events/eventsPerOperation))
	return t
}

// runAll is [lab.Lab.Outcomes] for variations of c. It returns the cause if the search has been canceled.
func (a *advisor) runAll(c *control, trials ...lab.Trial) ([]*result.Strategy, error) {
	limited := make([]lab.Trial, len(trials))
	for i, t := range trials {
		limited[i] = c.limited(t)
	}
	outcomes, err := a.lab.Outcomes(a.ctx, limited...)
	return outcomes, cmp.Or(context.Cause(a.ctx), err)
}

// try is [Workbench.Run] for [Find].
func (a *advisor) try(all []*Candidate) error {
	all = slices.DeleteFunc(slices.Clone(all), func(c *Candidate) bool { return !c.isOwn() && !a.declare(c) })
	return a.simulate(a.first, all...)
}

// trialFor returns the run of c that corresponds to the control. If that would be invalid, it returns the plain one.
func (a *advisor) trialFor(c *Candidate, like *control) lab.Trial {
	t := like.trial.With(c.changes())
	if c.isOwn() {
		t = like.trial.Of(c.Name)
	}
	if like == a.plain || t.Operations() == 0 {
		return c.trial
	}
	return t
}

// simulate gives the candidates the kind of run that the control has had. If it is canceled, it keeps what has ended.
func (a *advisor) simulate(like *control, all ...*Candidate) error {
	var trials []lab.Trial
	for _, c := range all {
		if like == a.plain {
			if err := a.runInOtherCases(c); err != nil {
				return err
			}
		}
		trials = append(trials, like.limited(a.trialFor(c, like)))
	}
	results, err := a.lab.Run(a.ctx, trials...)
	err = cmp.Or(context.Cause(a.ctx), lab.UnlessTooLarge(err))
	for i, c := range all {
		if r := results[i]; r != nil && !r.Partial {
			c.setResult(r)
			c.Result.Caveats = a.guessesOf(c).With(c.Result.Caveats...)
			a.checkLibrary(c)
		} else if err == nil {
			a.stopped = union(a.stopped, c.Name)
		}
	}
	return err
}

// load returns the settings of base with further changes.
func (a *advisor) load(base *Candidate, p patch.Patch) (*scenario.Settings, error) {
	t, err := lab.NewTrial(a.scenario, scenario.Variant{Name: "variant", Patch: base.Patch().Merge(p)})
	if err != nil {
		return nil, err
	}
	return t.Settings(), nil
}

// declare makes c a new strategy of the scenario, as pasting it would, and reports whether it is valid. A combination
// may be invalid because its parts conflict, and a split because some workload cannot follow it. Any other single one
// from the table is invalid only because of a bug in its preconditions.
func (a *advisor) declare(c *Candidate) bool {
	for slices.ContainsFunc(a.scenario.Declared, func(d result.Declaration) bool { return d.Name == c.Name }) {
		c.Name += "-advised"
	}
	var err error
	c.trial, err = lab.NewTrial(a.scenario, c.variant())
	invalid, isInvalid := errors.AsType[scenario.Errors](err)
	if isInvalid && !invalid[0].IsConflict && len(c.Proposals) == 1 && !c.last().mitigation.isVariation {
		a.invalid = append(a.invalid, c.Name+": "+invalid[0].Path+": "+invalid[0].Msg)
	}
	return err == nil
}

// variant returns c as a strategy of the scenario.
func (c *Candidate) variant() scenario.Variant {
	if c.isOwn() {
		return scenario.Variant{Base: c.Name}
	}
	return scenario.Variant{Name: c.Name, Patch: c.Patch()}
}

// checkLibrary makes c a last resort if the client library has no option for one of its changes.
func (a *advisor) checkLibrary(c *Candidate) {
	var defaults patch.Patch
	if a.sweep != nil {
		defaults = a.sweep.defaults
	}
	if _, lacking := c.Settings.LibraryOptions(c.changes(), defaults); lacking != nil {
		clause := c.Settings.LibraryName() + " has no option for " + text.List(lacking)
		c.Result.Caveats = c.Result.Caveats.With(result.Caveat{Kind: result.LastResort, Text: clause})
	}
}

// setResult gives c its own copy of the outcome of its trial.
func (c *Candidate) setResult(r *result.Result) {
	c.Result, c.Settings = new(r.Strategies[0]), c.trial.Settings()
	c.Result.Name = c.Name
	c.Result.SLO.Doubts = c.Result.SLO.Doubts.Deferred() // see [advisor.testDoubts]
	c.Result.Caveats = c.guessedProcesses(c.trial.Written())
}

// run simulates a variation of a candidate's trial. It returns the cause if the search has been canceled.
func (a *advisor) run(t lab.Trial) (*result.Result, error) {
	r, err := a.lab.RunOne(a.ctx, t)
	return r, cmp.Or(context.Cause(a.ctx), err)
}

// withFreshSeeds returns t with n seeds that the search does not use.
func withFreshSeeds(t lab.Trial, n int) lab.Trial {
	t.Seed, t.Seeds = t.Seed+freshSeeds, n
	return t
}

// guessedProcesses returns a caveat if the effect of c depends on a number of client processes that s guesses.
func (c *Candidate) guessedProcesses(s *scenario.Scenario) result.Caveats {
	processes, _ := s.Written(c.Name, "client.processes")
	isPerProcess := slices.ContainsFunc(c.Proposals, func(p Proposal) bool { return p.mitigation.perProcess })
	if !isPerProcess || processes.Basis != result.Guessed {
		return nil
	}
	return result.Caveats{condition("assumes only " + text.Plural(c.Settings.Client.Processes, "client process"))}
}
