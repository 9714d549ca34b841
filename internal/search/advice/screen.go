package advice

import (
	"cmp"
	"slices"

	"hotslot/internal/run/lab"
	"hotslot/result"
)

// This file is the third stage of the search. The screen is the cheapest run that still shows the problem. It only
// chooses what is worth a plain run: no figure or verdict in a report comes from it.

const (
	screenOperations = 20e3 // in a run on the screen, if so few show the problem
	shortScenario    = 1e6  // most operations of a plain run that every option gets; they take a few CPU-seconds
)

// isScreened reports whether the options and the suspects run on the screen before they get a plain run.
func (a *advisor) isScreened() bool { return a.first != a.plain }

// screenIfLong makes the options and the suspects run on the screen, if that saves much of a long time.
//
// The screen cannot compare ways to make a long migration: it sees only the start, where one that has yet to move
// anything does best.
func (a *advisor) screenIfLong() error {
	if a.plain.cost() <= shortScenario || a.original.Result.HasProjectedMigration() {
		return nil
	}
	if err := a.chooseScreen(); err != nil {
		return err
	}
	if 2*a.screen.cost() <= a.plain.cost() {
		a.first, a.search.standings = a.screen, newStandings(new(*a.screen.was))
	}
	return nil
}

// chooseScreen sets a.screen, unless it is set. If no cheaper run shows the problem, that is the plain one.
func (a *advisor) chooseScreen() error {
	if a.screen != nil {
		return nil
	}
	oneSeed := a.plain.trial
	oneSeed.Seeds = 1
	short, err := a.lab.Shortened(oneSeed)
	if err != nil {
		return err
	}
	cheaper := []lab.Trial{oneSeed.Excerpt(), oneSeed.ScaledDown(screenOperations), short}
	slices.SortStableFunc(cheaper, func(x, y lab.Trial) int { return cmp.Compare(x.Operations(), y.Operations()) })
	for _, t := range cheaper {
		if t.Operations() >= a.plain.trial.Operations() {
			break
		}
		r, err := a.run(a.plain.limited(t))
		if err != nil && !lab.CannotRun(err) {
			return err
		}
		if err == nil && a.showsProblem(&r.Strategies[0]) {
			a.screen = newControl(t, r, a.plain.in(&r.Strategies[0]))
			return nil
		}
	}
	a.screen = a.plain
	return nil
}

// showsProblem reports whether s has the same miss and the same leading finding as the original strategy, and misses
// nothing else.
func (a *advisor) showsProblem(s *result.Strategy) bool {
	was := a.original.Result
	missesMore := slices.ContainsFunc(s.SLO.Thresholds, func(t result.Threshold) bool {
		return isMissed(s, t.Quantity) && !isMissed(was, t.Quantity)
	})
	cause := was.Cause()
	return a.plain.isMissedBy(s) && !missesMore && (cause == nil || s.Cause() != nil && s.Cause().Rule == cause.Rule)
}

// findOptions tries what the second stage proposes, the scenario's own strategies, and combinations of them.
func (a *advisor) findOptions(own ...*Candidate) error {
	if err := a.chooseScreen(); err != nil {
		return err
	}
	a.sweep = &sweep{advisor: a, defaults: a.statedDefaults()}
	a.search.sweep = a.sweep.findHits
	own = slices.DeleteFunc(own, func(c *Candidate) bool { return c.last().isDisallowed() })
	if err := a.search.try(own...); err != nil {
		return err
	}
	return a.search.explore()
}
