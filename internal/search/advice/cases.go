package advice

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"hotslot/internal/patch"
	"hotslot/internal/run/lab"
	"hotslot/internal/scenario"
	"hotslot/internal/scenario/diff"
	"hotslot/result"
)

// Find searches for mitigations for the baseline of s. If that has no problem, it takes the first strategy that asks
// another question, such as a higher load, and has one.
//
// If an input of the scenario is unknown, Find searches each of its cases. An option that does not meet the
// SLO in all of them gets a caveat. The first option for each case is in the result's [result.Evidence].
//
// If ctx is canceled after that strategy has been run, Find returns the advice so far,
// marked as partial, along with the context's error.
func Find(ctx context.Context, l *lab.Lab, s *scenario.Scenario) (*result.Advice, error) {
	return (&advisor{ctx: ctx, lab: l, scenario: s, budget: screenBudget}).find()
}

func (a *advisor) find() (*result.Advice, error) {
	outcome := a.findProblem(baselineFirst(a.scenario)...)
	if outcome != nil && !errors.Is(outcome, ErrNoProblem) {
		return nil, outcome
	}
	var steps []func() error
	if outcome == nil {
		findOptions := func() error { return a.findOptions(a.ownStrategies()...) }
		steps = append(steps, a.removeParts, findOptions)
	}
	steps = append(steps, a.retestLeaders, a.searchOtherCases, a.retestLeaders, a.findCauses, a.planMoves)
	var err error
	for _, step := range steps {
		if err == nil {
			err = step()
		}
	}
	if err != nil && !errors.Is(err, context.Canceled) {
		return nil, err
	}
	advice := a.report()
	advice.Partial = err != nil
	return advice, cmp.Or(err, outcome)
}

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

// An otherCase is another value of an unknown input, and the advice for it.
type otherCase struct {
	set    patch.Patch // see [result.Case.Set]
	advice *result.Advice
}

// searchOtherCases finds the answer for each case of the unknown inputs. The caveats that it adds can change
// the order of the options.
func (a *advisor) searchOtherCases() error {
	ask := func(s *scenario.Scenario, set patch.Patch) ([]result.Answer, error) {
		other := &advisor{ctx: a.ctx, lab: a.lab, scenario: s, budget: a.budget}
		if err := other.findProblem(a.original.Name); errors.Is(err, ErrNoProblem) {
			return answersOf(other.report()), nil
		} else if err != nil {
			return nil, err
		}
		if err := other.removeParts(); err != nil {
			return nil, err
		}
		if err := other.findOptions(other.ownStrategies()...); err != nil {
			return nil, err
		}
		advice := other.report()
		a.otherCases = append(a.otherCases, otherCase{set, advice})
		return answersOf(advice), nil
	}
	err := lab.AskEachCase(a.scenario, &a.result.Scenario.Evidence, answersOf(a.report()), ask)
	for _, c := range a.search.tried {
		c.Result.Caveats = a.guessesOf(c).With(c.Result.Caveats...)
	}
	return err
}

// guessesOf returns a caveat for each unknown input, unless c works in all of their cases.
func (a *advisor) guessesOf(c *Candidate) (caveats result.Caveats) {
	depends := slices.ContainsFunc(a.otherCases, func(o otherCase) bool {
		return !worksIn(o.advice, c.describe()) || c.changesGuess(o.set)
	})
	for _, in := range a.result.Scenario.Evidence.Inputs {
		if depends && in.Matters() {
			caveats = caveats.With(condition("only if " + in.Cases[0].Name))
		}
	}
	return caveats
}

// answersOf returns the problem that a describes, and its first option if that meets the SLO.
func answersOf(a *result.Advice) []result.Answer {
	all := a.Result.Answers()[:1]
	if lead := a.Result.Lead(); lead != nil && lead.SLO.IsMet() {
		all = append(all, result.Answer{
			Strategy: lead.Name, Verdict: result.Pass, Changes: a.Mitigations[0].Changes,
			Caveats: lead.Caveats.Catches(),
		})
	}
	return all
}

// worksIn reports whether an option with the same settings as m meets the SLO in a.
func worksIn(a *result.Advice, m result.Mitigation) bool {
	return slices.ContainsFunc(a.Mitigations, func(o result.Mitigation) bool {
		return o.Name == m.Name && o.Settings == m.Settings && a.Result.Strategy(o.Name).SLO.IsMet()
	})
}

// changesGuess reports whether c changes a table that a case also sets. Such a mitigation is about
// something that the scenario made up, such as a key, so users could not carry it out. A setting of the client
// library needs no such knowledge.
func (c *Candidate) changesGuess(set patch.Patch) bool {
	for _, p := range c.Proposals {
		for _, own := range p.Settings {
			isBeside := func(guess patch.Change) bool { return guess.Path.Table().Contains(own.Path) }
			if slices.ContainsFunc(set, isBeside) && scenario.Takes(own.Path) != result.TakesClient {
				return true
			}
		}
	}
	return false
}
