package advice

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"

	"hotslot/internal/scenario"
	"hotslot/result"
)

// Find searches for mitigations for the named strategy. If strategy is empty, it uses
// the first strategy that has a problem, starting with the baseline.
//
// If an input of the scenario is unknown, Find searches each of its cases. An option that does not meet the
// SLO in all of them gets a caveat. The first option for each case is in the result's [result.Evidence].
//
// If ctx is canceled after that strategy has been run, Find returns the advice so far,
// marked as partial, along with the context's error.
func Find(ctx context.Context, read Reader, strategy string, simulate Simulator) (*result.Advice, error) {
	a := &advisor{ctx: ctx, read: read, simulate: simulate}
	outcome := a.findProblem(strategy)
	if outcome != nil && !errors.Is(outcome, ErrNoProblem) {
		return nil, outcome
	}
	var err error
	if outcome == nil {
		err = a.findOptions()
	}
	for _, step := range []func() error{a.retestLeaders, a.searchOtherCases, a.retestLeaders} {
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

// An otherCase is another value of an unknown input, and the advice for it.
type otherCase struct {
	set    []string // see [result.Case.Set]
	advice *result.Advice
}

// searchOtherCases finds the answer for each case of the unknown inputs. The caveats that it adds can change
// the order of the options.
func (a *advisor) searchOtherCases() error {
	err := a.result.Scenario.Evidence.AskEachCase(answersOf(a.report()), func(set []string) ([]result.Answer, error) {
		read := func(o scenario.Options) (*scenario.Scenario, error) {
			o.Assume = set
			return a.read(o)
		}
		other := &advisor{ctx: a.ctx, read: read, simulate: a.simulate}
		if err := other.findProblem(a.original.Name); errors.Is(err, ErrNoProblem) {
			return answersOf(other.report()), nil
		} else if err != nil {
			return nil, err
		}
		if err := other.findOptions(); err != nil {
			return nil, err
		}
		advice := other.report()
		a.otherCases = append(a.otherCases, otherCase{set, advice})
		return answersOf(advice), nil
	})
	for _, c := range a.search.tried {
		c.Result.Caveats = union(a.guessesOf(c), c.Result.Caveats...)
	}
	return err
}

// guessesOf returns a caveat for each unknown input, unless c works in all of their cases.
func (a *advisor) guessesOf(c *Candidate) (caveats []string) {
	depends := slices.ContainsFunc(a.otherCases, func(o otherCase) bool {
		m := c.describe()
		return !worksIn(o.advice, m) || changesGuess(m, o.set)
	})
	for _, in := range a.result.Scenario.Evidence.Inputs {
		if depends && in.Matters() {
			caveats = append(caveats, "only if "+in.Cases[0].Name)
		}
	}
	return caveats
}

// answersOf returns the problem that a describes, and its first option if that meets the SLO.
func answersOf(a *result.Advice) []result.Answer {
	all := a.Result.Answers()[:1]
	if lead := a.Result.Lead(); lead != nil && lead.SLO.IsMet() {
		all = append(all, result.Answer{
			Strategy: lead.Name, Verdict: result.Pass, Changes: a.Mitigations[0].Changes, Caveats: lead.Caveats,
		})
	}
	return all
}

// worksIn reports whether an option with the same settings as m meets the SLO in a.
func worksIn(a *result.Advice, m result.Mitigation) bool {
	return slices.ContainsFunc(a.Mitigations, func(o result.Mitigation) bool {
		return o.Settings == m.Settings && a.Result.Strategy(o.Name).SLO.IsMet()
	})
}

// changesGuess reports whether m changes a table that a case also sets. Such a mitigation is about
// something that the scenario made up, such as a key, so users could not carry it out. A setting of the client
// library needs no such knowledge.
func changesGuess(m result.Mitigation, set []string) bool {
	return slices.ContainsFunc(set, func(setting string) bool {
		path, _, _ := strings.Cut(setting, "=")
		table := path[:strings.LastIndexByte(path, '.')+1]
		return slices.ContainsFunc(m.Paths, func(changed string) bool {
			return strings.HasPrefix(changed, table) && scenario.Takes(changed) != result.TakesClient
		})
	})
}
