// Package advice searches for mitigations to a scenario's problem. It finds the culprit by experiment,
// looks up the scenario's diagnostics in a table of known fixes, simulates those that apply under
// the same load, and ranks them with package score.
//
// A mitigation changes how the application's work is carried out, but not how much of it there is.
// If one only exposes the next bottleneck, the search combines it with others, and then drops the
// parts that add nothing. Before a fix is recommended, it is run again with fresh seeds and for
// longer. A change that depends on what the application needs is stated with its condition,
// and one that gives up a guarantee that a workload's purpose needs is not tried.
//
// Each fix is a strategy that users can paste into their scenario. The search does not try changes
// that settings cannot express, such as redesigning the data model.
package advice

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"hotslot/internal/scenario"
	"hotslot/internal/score"
	"hotslot/internal/threshold"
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

// findOne is [Find] for one case of the unknown inputs.
func findOne(ctx context.Context, read Reader, strategy string, simulate Simulator) (*result.Advice, error) {
	a := &advisor{ctx: ctx, read: read, simulate: simulate}
	if err := a.findProblem(strategy); err != nil {
		if errors.Is(err, ErrNoProblem) {
			return &result.Advice{Schema: result.AdviceSchema, Result: a.result}, err
		}
		return nil, err
	}
	all, err := a.search()
	if err == nil {
		err = a.confirmBest(all)
	}
	if err != nil && !errors.Is(err, context.Canceled) {
		return nil, err
	}
	return a.report(all, err != nil), err
}

// search finds the culprit, and returns the candidates from best to worst.
func (a *advisor) search() (all []*Candidate, err error) {
	s := a.original.Result
	a.reference = s
	if len(a.original.Settings.Events) == 0 && s.Seeds > 1 { // Only events leave much to chance.
		first := &Candidate{Name: s.Name}
		if _, err := a.run(trial{seeds: 1}, first); err != nil {
			return nil, err
		}
		if slices.Equal(first.Result.Diagnosis.Problems, s.Diagnosis.Problems) {
			a.reference = first.Result
		}
	}
	if len(s.Diagnosis.Problems) > 0 && symptom(s, s) != nil {
		if a.original.culprit, err = a.findCulprit(); err != nil {
			return nil, err
		}
		a.unconfirmed = a.original.culprit == nil &&
			s.Cause().Name(result.EventRef)+s.Cause().Name(result.WorkloadRef) != ""
	}
	return Explore(a.original, a.try, func(Proposal) bool { return true })
}

// An advisor holds the state of [Find].
type advisor struct {
	ctx      context.Context
	read     Reader
	simulate Simulator
	declared []result.Declaration // strategies of the file, whose names candidates must avoid

	original    *Candidate            // the strategy that has the problem
	result      *result.Result        // its runs
	reference   *result.Strategy      // the same, with only the seeds that the search uses
	missed      []threshold.Threshold // the SLOs that it misses, which may have been set for it alone
	invalid     []string              // see [result.Advice.Invalid]
	unconfirmed bool                  // see [result.Advice.Unconfirmed]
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
		if hasProblem := len(c.Result.Diagnosis.Problems) > 0; hasProblem || a.original == nil {
			a.original, a.result = c, r
			if hasProblem {
				break
			}
		}
	}
	s := a.original.Result
	a.missed = slices.DeleteFunc(slices.Clone(selected.Limits), func(t threshold.Threshold) bool {
		return t.Strategy != s.Name || !s.Diagnosis.Misses(t.Condition)
	})
	if len(s.Diagnosis.Problems) == 0 && (s.Cause() == nil || len(s.Diagnosis.Untested) > 0) {
		return ErrNoProblem
	}
	return nil
}

// A trial says how a run differs from the scenario as it is written. The zero value changes nothing.
type trial struct {
	seedOffset uint64
	seeds      int
	duration   time.Duration
	without    []result.Ref // workloads and events to leave out
	everySeed  bool         // each seed must meet the SLOs, and not just their mean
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
	if _, err := a.run(trial{seeds: a.reference.Seeds}, all...); err != nil && !errors.Is(err, cluster.ErrTooLarge) {
		return err
	}
	for _, c := range all {
		if c.Result != nil {
			c.Result.Diagnosis.Untested = nil // The confirmation runs events to their end.
			c.evaluate(a.reference)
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
	s.Thresholds = slices.Clone(s.Limits) // The other thresholds are assertions about the file's own strategies.
	for i := range s.Strategies {
		st := &s.Strategies[i]
		st.Settings.Duration = cmp.Or(t.duration, st.Settings.Duration)
		for _, slo := range a.missed {
			if !slices.ContainsFunc(s.Thresholds,
				func(u threshold.Threshold) bool { return u.Strategy == st.Name && u.Expr == slo.Expr }) {
				slo.Strategy = st.Name
				s.Thresholds = append(s.Thresholds, slo)
			}
		}
	}
	for i := range s.Thresholds {
		if slo := &s.Thresholds[i]; t.everySeed && !slo.EachSeed {
			slo.EachSeed, slo.SeedsLow, slo.SeedsHigh = true, 1, 1
		}
	}
	for _, part := range t.without {
		leaveOut(s, part)
	}
	s.Limits = s.Thresholds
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
		}
	}
	return r, nil
}

// evaluate scores the result of c against ref.
func (c *Candidate) evaluate(ref *result.Strategy) {
	score.Evaluate(&result.Result{Duration: c.Settings.Duration.Seconds()}, c.Result, ref)
	if d := &c.Result.Diagnosis; d.Outcome == result.Fixes && c.isGeneric() && c.Proposals[0].Risk != "" {
		d.Outcome = result.WorksAround // A longer timeout, for example, also hides the cause from the rules.
		d.Score[0] = score.Tier(c.Result)
	}
}

// report returns the advice, given the candidates from best to worst.
func (a *advisor) report(all []*Candidate, partial bool) *result.Advice {
	r := a.result
	advice := &result.Advice{Schema: result.AdviceSchema, Partial: partial, Invalid: a.invalid, Result: r}
	advice.Culprit, advice.Unconfirmed = a.original.culprit, a.unconfirmed
	for _, p := range a.original.proposals(true) {
		if p.conflict != "" {
			advice.RuledOut = append(advice.RuledOut, p.Name+": "+p.conflict)
		}
	}
	best := Best(all)
	for _, c := range all {
		m := result.Mitigation{
			Name:         c.Name,
			Outcome:      c.outcome(),
			Settings:     c.patch().strategy(c.Name),
			Changes:      c.each(func(p Proposal) string { return p.Description }),
			TradeOffs:    c.each(func(p Proposal) string { return p.TradeOff }),
			Risks:        c.each(func(p Proposal) string { return p.Risk }),
			Condition:    c.Condition(),
			Generic:      c.isGeneric(),
			Recommended:  slices.Contains(best, c) && c.confirmation != nil,
			Confirmation: c.confirmation,
		}
		for _, p := range c.Proposals {
			for _, s := range p.Settings {
				m.Paths = append(m.Paths, s.Path)
			}
		}
		advice.Mitigations = append(advice.Mitigations, m)
		c.Result.Diagnosis.Rank = len(advice.Mitigations) + 1
		if c.helps() { // It ranks above the original strategy.
			c.Result.Diagnosis.Rank--
			r.Strategies[0].Diagnosis.Rank++
		}
		r.Strategies, r.Thresholds = append(r.Strategies, *c.Result), append(r.Thresholds, c.Result.Diagnosis.SLOs...)
	}
	return advice
}
