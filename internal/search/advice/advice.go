// Package advice searches for mitigations to a scenario's problem. It finds the culprit by experiment,
// looks up the scenario's diagnostics in a table of known fixes, simulates those that apply under
// the same load, and orders them with package ranking.
//
// If no cheap mitigation is enough, the search combines several. Every option is a plain run with the scenario's
// seeds, duration and SLO, and those that are recommended must also pass a retest. A change that is not always
// safe has a caveat, and one that gives up a guarantee that a workload's purpose needs is not tried.
//
// Each option is a strategy that users can paste into their scenario. The search does not try changes
// that settings cannot express, such as redesigning the data model.
package advice

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"

	"hotslot/internal/scenario"
	"hotslot/internal/text"
	"hotslot/result"
	"hotslot/sim/cluster"
)

// ErrNoProblem is returned by [Find], along with the baseline's result, if there is
// nothing to mitigate.
var ErrNoProblem = errors.New("no problem found")

// A Reader loads the scenario with the given options, which can add and select strategies.
type Reader func(scenario.Options) (*scenario.Scenario, error)

// A Simulator runs a scenario, like experiment.Run.
type Simulator func(context.Context, *scenario.Scenario) (*result.Result, error)

// findOptions finds the culprit, and searches for mitigations.
func (a *advisor) findOptions() (err error) {
	if s := a.original.Result; needsAdvice(s) && a.symptom(s) != nil && !isOwnCulprit(s) {
		if a.original.culprit, err = a.findCulprit(); err != nil {
			return err
		}
		a.unconfirmed = a.original.culprit == nil &&
			s.Cause().Name(result.EventRef)+s.Cause().Name(result.WorkloadRef) != ""
	}
	return a.search.explore()
}

// An advisor holds the state of [Find] for one case of the unknown inputs.
type advisor struct {
	ctx      context.Context
	read     Reader
	simulate Simulator
	declared []result.Declaration // strategies of the file, whose names candidates must avoid

	original    *Candidate     // the strategy that has the problem
	result      *result.Result // its runs
	search      *search
	otherCases  []otherCase
	invalid     []string // see [result.Advice.Invalid]
	unconfirmed bool     // see [result.Advice.Unconfirmed]
}

// needsAdvice reports whether s has a problem, or a value beyond a limit of its SLO.
func needsAdvice(s *result.Strategy) bool {
	return s.Problem() != nil || s.SLO.Verdict == result.Fail || s.SLO.Distance > 1 && (s.Idle || !s.NoOperations())
}

// findProblem runs the named strategy, or else all of them one at a time, baseline first, and
// selects the first that has a problem. If there is none, it selects the baseline, and returns
// ErrNoProblem unless its clients notice something that could be improved.
func (a *advisor) findProblem(strategy string) error {
	var chosen []string
	if strategy != "" {
		chosen = []string{strategy}
	}
	selected, err := a.read(scenario.Options{Strategies: chosen})
	if err != nil {
		return err
	}
	a.declared = selected.Declared
	first := selected.Baseline()
	for _, st := range slices.Concat(selected.Strategies[first:first+1], selected.Strategies[:first],
		selected.Strategies[first+1:]) {
		c := &Candidate{Name: st.Name, inherited: patchOf(st.Changes), isSized: true}
		r, err := a.run(trial{}, c)
		if err != nil {
			return err
		}
		if hasProblem := needsAdvice(c.Result); hasProblem || a.original == nil {
			a.original, a.result = c, r
			if hasProblem {
				break
			}
		}
	}
	a.search = newSearch(a.original, a.try, func(Proposal) bool { return true })
	s := a.original.Result
	if !needsAdvice(s) && (s.Cause() == nil || len(s.SLO.Unfinished) > 0) {
		return ErrNoProblem
	}
	return nil
}

// freshSeeds is the offset from the scenario's first seed to those that the search does not use.
const freshSeeds = 100_000

// A trial says how a run differs from the scenario as it is written. The zero value changes nothing.
type trial struct {
	seedOffset uint64
	seeds      int
	change     func(*scenario.Scenario)
}

// try is the [Runner] of the search.
func (a *advisor) try(all []*Candidate) error {
	for _, c := range all {
		for slices.ContainsFunc(a.declared, func(d result.Declaration) bool { return d.Name == c.Name }) {
			c.Name += "-advised"
		}
	}
	all, err := a.valid(all)
	if err != nil || len(all) == 0 {
		return err
	}
	if _, err := a.run(trial{}, all...); err != nil && !errors.Is(err, cluster.ErrTooLarge) {
		return err
	}
	for _, c := range all {
		if c.Result != nil {
			c.Result.Caveats = union(a.guessesOf(c), c.Result.Caveats...)
		}
	}
	return nil
}

// valid returns the candidates whose settings the scenario accepts. A combination may be invalid
// because its parts conflict, but a single mitigation only because of a bug in its preconditions.
func (a *advisor) valid(all []*Candidate) (ok []*Candidate, err error) {
	for _, c := range all {
		var invalid scenario.Errors
		switch _, err := a.load(c); {
		case err == nil:
			ok = append(ok, c)
		case !errors.As(err, &invalid):
			return nil, err
		case len(c.Proposals) == 1:
			a.invalid = append(a.invalid, c.Name+": "+invalid[0].Path+": "+invalid[0].Msg)
		}
	}
	return ok, nil
}

// load reads the scenario with the candidates as its only strategies.
func (a *advisor) load(all ...*Candidate) (*scenario.Scenario, error) {
	var o scenario.Options
	for _, c := range all {
		var added patch // The file already defines the original strategy.
		if c.Proposals != nil {
			added = c.patch()
		}
		o.Strategies, o.ExtraStrategies = append(o.Strategies, c.Name), o.ExtraStrategies+added.strategy(c.Name)
	}
	return a.read(o)
}

// run simulates the candidates, and sets the results of those that are not too large for that.
func (a *advisor) run(t trial, all ...*Candidate) (*result.Result, error) {
	s, err := a.load(all...)
	if err != nil {
		return nil, err
	}
	s.FixSeedCount()
	s.Seed, s.Seeds = s.Seed+t.seedOffset, cmp.Or(t.seeds, s.Seeds)
	s.Assertions = nil // They are about the file's own strategies.
	if t.change != nil {
		t.change(s)
	}
	r, err := a.simulate(a.ctx, s)
	if r == nil || a.ctx.Err() != nil {
		return nil, cmp.Or(context.Cause(a.ctx), err)
	}
	for _, c := range all {
		if outcome := r.Strategy(c.Name); outcome != nil {
			c.Result = outcome
			c.Result.Comparison = nil // The original strategy is not the baseline of every run.
			c.Settings = &s.Strategies[slices.IndexFunc(s.Strategies, func(st scenario.Strategy) bool {
				return st.Name == c.Name
			})].Settings
			c.Result.Caveats = c.guessedProcesses(s)
		}
	}
	return r, nil
}

// guessedProcesses returns a caveat if the effect of c depends on a number of client processes that s guesses.
func (c *Candidate) guessedProcesses(s *scenario.Scenario) []string {
	processes, _ := s.Written(c.Name, "client.processes")
	isPerProcess := slices.ContainsFunc(c.Proposals, func(p Proposal) bool { return p.mitigation.perProcess })
	if !isPerProcess || processes.Basis != result.Guessed {
		return nil
	}
	return []string{"assumes only " + text.Plural(c.Settings.Client.Processes, "client process")}
}

// report returns the advice so far.
func (a *advisor) report() *result.Advice {
	r := *a.result
	r.Strategies = []result.Strategy{*a.original.Result}
	r.Order = []string{a.original.Name}
	advice := &result.Advice{
		Schema:      result.AdviceSchema,
		Culprit:     a.original.culprit,
		Unconfirmed: a.unconfirmed,
		Invalid:     a.invalid,
		Result:      &r,
	}
	for _, p := range a.original.proposals(true) {
		if p.conflict != "" && needsAdvice(a.original.Result) {
			advice.RuledOut = append(advice.RuledOut, p.Name+": "+p.conflict)
		}
	}
	leaders := a.search.leaders()
	for _, c := range a.search.ranked() {
		m := c.describe()
		m.Recommended = slices.Contains(leaders, c)
		m.RestsOnGuess = a.guessesOf(c) != nil
		advice.Mitigations = append(advice.Mitigations, m)
		c.Result.Description = strings.Join(m.Changes, "; ")
		r.Strategies = append(r.Strategies, *c.Result)
		r.Order = append(r.Order, c.Name)
	}
	return advice
}

// describe returns what c changes, and how to add it to the scenario.
func (c *Candidate) describe() result.Mitigation {
	m := result.Mitigation{
		Name:     c.Name,
		Side:     c.side(),
		Settings: c.patch().strategy(c.Name),
		Changes:  c.each(Proposal.instruction),
		Retest:   c.retest,
	}
	for _, p := range c.Proposals {
		for _, s := range p.Settings {
			m.Paths = append(m.Paths, s.Path)
		}
	}
	return m
}
