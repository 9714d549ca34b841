// Package advice finds the cause of a scenario's problem, and searches for mitigations.
//
// The search has four stages. In the example, the host of a primary crashes at 30k ops/s, and the clients should
// recover within 10 s.
//
//  1. Locate (locate.go). A plain run shows that operations fail because a node is down, and then because the slot
//     map is stale. Those findings strain two resources: the time to recover, and routing. A run without the crash
//     meets the SLO, so that is the trigger.
//  2. Propose (propose.go, settings.go). Each mitigation in the table, and each adjustable setting, declares the
//     resources that it relieves. That gives topology-refresh, client-timeout, a shorter node timeout and a few
//     more, besides the scenario's own strategies.
//  3. Screen (screen.go, sweep.go, search.go). A plain run takes ten CPU-seconds, so the options run on a model with
//     1/20 of the load, which has the same problem. None is enough alone, so the search adds to the most promising
//     ones, until it finds that a shorter node timeout and topology-refresh are enough together. In a short scenario,
//     every option gets a plain run instead, and the screen only serves to sweep the settings.
//  4. Confirm (confirm.go, causes.go). The one or two leaders get a plain run, a test of their recovery from other
//     failures, a longer run with a new seed, and one with a longer fault. If one fails, the third stage resumes.
//     Finally, a finding or a setting is called the problem only if a plain run without it covers most of the way to
//     the limit.
//
// Every figure and verdict in the result comes from a plain run, and package ranking orders the options. A change that
// is not always safe has a caveat. One that changes the question, or gives up a guarantee that a workload's purpose
// needs, is not tried. Neither is one that a managed service does not allow, and one for which it needs downtime is a
// last resort.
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

	"hotslot/internal/patch"
	"hotslot/internal/run/lab"
	"hotslot/internal/scenario"
	"hotslot/result"
)

// ErrNoProblem is returned by [Find], along with the baseline's result, if there is
// nothing to mitigate.
var ErrNoProblem = errors.New("no problem found")

// Find searches for mitigations for the baseline of s. If that has no problem, it takes the first strategy that asks
// another question, such as a higher load, and has one. Unless onProblem is nil, Find calls it with the result of that
// strategy before the search begins.
//
// If an input of the scenario is unknown, Find searches each of its cases. An option that does not meet the
// SLO in all of them gets a caveat. The first option for each case is in the result's [result.Evidence].
//
// If ctx is canceled after that strategy has been run, Find returns the advice so far,
// marked as partial, along with the context's error.
func Find(ctx context.Context, l *lab.Lab, s *scenario.Scenario, onProblem func(*result.Result),
) (*result.Advice, error) {
	return (&advisor{ctx: ctx, lab: l, scenario: s, budget: sweepBudget, onProblem: onProblem}).find()
}

// An advisor holds the state of [Find] for one case of the unknown inputs.
type advisor struct {
	ctx       context.Context
	lab       *lab.Lab
	scenario  *scenario.Scenario
	budget    float64 // operations for trying the settings that no finding names
	onProblem func(*result.Result)

	// The first stage sets these.
	original *Candidate     // the strategy that has the problem
	result   *result.Result // its plain run
	plain    *control       // the same, for comparisons
	removals []*removal     // the plain runs without a suspect

	// The third stage sets these.
	screen  *control // nil until it is needed
	first   *control // plain or screen: the kind of run that options and suspects get first
	search  *search  // its standings are those of that kind of run
	sweep   *sweep
	invalid []string // see [result.Advice.Invalid]
	stopped []string // see [result.Advice.Stopped]

	// The fourth stage sets these.
	confirmed  *standings // the options with a plain run; those of the search, unless that uses the screen
	otherCases []*otherCase
}

func (a *advisor) find() (*result.Advice, error) {
	a.lab.KeepRuns()
	outcome := a.findProblem(baselineFirst(a.scenario)...)
	if outcome != nil && !errors.Is(outcome, ErrNoProblem) {
		return nil, outcome
	}
	var steps []func() error
	if outcome == nil {
		if a.onProblem != nil {
			a.onProblem(a.result)
		}
		steps = append(steps, a.screenIfLong, a.removeParts, a.findAllOptions, a.confirmLeaders)
	}
	err := inTurn(append(steps, a.searchOtherCases, a.confirmLeaders, a.findCauses, a.planMoves)...)
	if err != nil && !errors.Is(err, context.Canceled) {
		return nil, err
	}
	advice := a.report()
	if err != nil {
		a.markAsPartial(advice)
	}
	return advice, cmp.Or(err, outcome)
}

// inTurn calls the steps until one fails, and returns its error.
func inTurn(steps ...func() error) error {
	for _, step := range steps {
		if err := step(); err != nil {
			return err
		}
	}
	return nil
}

// findAllOptions is [advisor.findOptions] with the scenario's own strategies.
func (a *advisor) findAllOptions() error { return a.findOptions(a.ownStrategies()...) }

// report returns the advice so far.
func (a *advisor) report() *result.Advice {
	r := *a.result
	r.Strategies = []result.Strategy{*a.original.Result}
	r.Order = []string{a.original.Name}
	advice := &result.Advice{Schema: result.AdviceSchema, Invalid: a.invalid, Result: &r}
	if baseline := a.scenario.Strategies[a.scenario.Baseline()].Name; baseline != a.original.Name {
		advice.InPlaceOf = baseline
	}
	advice.Suspects = judge(a.removals)
	if a.plain.worst != nil || advice.Suspects != nil {
		advice.Symptom = a.plain.symptom(a.original.Result)
	}
	if a.sweep != nil {
		advice.NotTried = slices.Compact(slices.Sorted(slices.Values(a.sweep.notTried)))
	}
	if needsAdvice(a.original.Result) {
		advice.RuledOut = a.search.ruledOut
	}
	if advice.Provider = a.original.Settings.Provider(); advice.Provider != "" && needsAdvice(a.original.Result) {
		advice.Disallowed = a.disallowed(advice.Suspects)
	}
	a.addConfirmed(advice)
	for _, c := range a.search.ranked() {
		if a.isScreened() && c.plain == nil && r.Strategy(c.Name) == nil {
			advice.Screened = append(advice.Screened, c.describe())
		}
	}
	for _, name := range a.stopped { // A smaller amount of the same mitigation may have had its run.
		if !slices.ContainsFunc(a.search.tried, func(c *Candidate) bool { return c.Name == name && c.plain == nil }) {
			advice.Stopped = append(advice.Stopped, name)
		}
	}
	return advice
}

// addConfirmed adds the options that have had a plain run.
func (a *advisor) addConfirmed(advice *result.Advice) {
	r, leaders := advice.Result, a.confirmed.leaders()
	var options []*result.Strategy
	for _, c := range a.confirmed.ranked() {
		options = append(options, c.Result)
		m := c.describe()
		m.Recommended = slices.Contains(leaders, c)
		m.RestsOnGuess = a.guessesOf(c) != nil
		advice.Mitigations = append(advice.Mitigations, m)
		if !c.isOwn() { // A strategy of the file keeps its description, or has none.
			c.Result.Description = strings.Join(m.Changes, "; ")
		}
		r.Strategies = append(r.Strategies, *c.Result)
		r.Order = append(r.Order, c.Name)
	}
	r.Decision = a.confirmed.baseline.Decide(options)
	if c := a.confirmed.stopgap(); c != nil {
		advice.Stopgap = c.Name
	}
}

// markAsPartial records that the search was interrupted. If no plain run has shown an improvement yet, it recommends
// the option that leads on the screen.
func (a *advisor) markAsPartial(advice *result.Advice) {
	advice.Partial = true
	leaders := a.search.leaders()
	if advice.Result.Lead() == nil && len(leaders) > 0 && len(advice.Screened) > 0 {
		advice.Screened[0].Recommended = advice.Screened[0].Name == leaders[0].Name
	}
}

// describe returns what c changes, and how to add it to the scenario.
func (c *Candidate) describe() result.Mitigation {
	m := result.Mitigation{
		Name:       c.Name,
		Side:       c.side(),
		Changes:    c.each(Proposal.instruction),
		Directives: c.Settings.Directives(c.changes()),
		Procedures: c.each(c.procedure),
		Retest:     c.retest,
		Moves:      c.moves,
	}
	if !c.isOwn() {
		m.Settings = patch.TOML(patch.Table{Path: patch.Key("strategy", c.Name), Settings: c.Patch()})
	}
	if options, _ := c.Settings.LibraryOptions(c.changes(), nil); options != nil {
		m.Library, m.Options = c.Settings.LibraryName(), options
	}
	for _, s := range c.changes() {
		m.Paths = append(m.Paths, string(s.Path))
	}
	return m
}
