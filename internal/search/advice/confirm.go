package advice

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"hotslot/internal/patch"
	"hotslot/internal/run/lab"
	"hotslot/internal/run/ranking"
	"hotslot/internal/scenario"
	"hotslot/internal/scenario/threshold"
	"hotslot/internal/text"
	"hotslot/result"
	"hotslot/sim/fault"
)

// This file is the fourth stage of the search. An option is recommended only after a plain run, a test of its recovery
// from failures, a longer run with a new seed, and one with a longer fault.

// confirmLeaders puts the options that the report would recommend or name through those runs. The next best takes the
// place of one that fails.
func (a *advisor) confirmLeaders() error {
	for {
		if err := a.runLeaders(); err != nil {
			return err
		}
		leaders := append(a.confirmed.shortlist(), a.confirmed.runnerUp()...)
		i := slices.IndexFunc(leaders, func(c *Candidate) bool { return c.retest == nil })
		if i < 0 {
			return nil
		}
		if err := a.retest(leaders[i]); err != nil {
			return err
		}
	}
}

// runLeaders gives a plain run to each option that the screen would put in the report. If that does not keep the
// screen's promise, the search goes on without the option.
func (a *advisor) runLeaders() error {
	for a.isScreened() {
		shortlist := a.search.shortlist()
		i := slices.IndexFunc(shortlist, func(c *Candidate) bool { return c.plain == nil })
		if i < 0 {
			return a.doubtScreen()
		}
		c := shortlist[i]
		if err := a.runPlain(c); err != nil {
			return err
		}
		if p := c.plain; p.Result == nil || !p.Result.Improves || p.drawback() > max(leavesOutWork, c.drawback()) {
			if err := a.search.refute(c, "does worse in a plain run"); err != nil {
				return err
			}
		}
	}
	return nil
}

// doubtScreen gives plain runs to the scenario's own strategies and to the first two options, unless there is a
// solution. The screen may have underrated them.
func (a *advisor) doubtScreen() error {
	const first = 2
	if slices.ContainsFunc(a.confirmed.tried, (*Candidate).isSolution) {
		return nil
	}
	for i, c := range a.search.ranked() {
		if i >= first && !c.isOwn() {
			continue
		}
		if err := a.runPlain(c); err != nil {
			return err
		}
	}
	return nil
}

// runPlain sets c.plain, unless c has had a plain run. Its Result is nil if the run is too large.
func (a *advisor) runPlain(c *Candidate) error {
	if !a.isScreened() || c.plain != nil {
		return nil
	}
	plain := &Candidate{Name: c.Name, Proposals: c.Proposals, inherited: c.inherited, trial: c.trial, screened: c}
	if err := a.simulate(a.plain, plain); err != nil {
		return err
	}
	if c.plain = plain; plain.Result != nil {
		a.confirmed.record(plain)
	}
	return nil
}

// retest refutes c if it does not hold up in a failure or in a longer run. A test that is too
// large to simulate becomes a caveat.
func (a *advisor) retest(c *Candidate) error {
	var runs result.Retest
	var failure string
	tests := []func(*Candidate, *result.Retest) (string, error){
		a.compareRecoveries, a.rerun, a.testDoubts, a.prolongFaults,
	}
	for _, test := range tests {
		var err error
		if failure, err = test(c, &runs); lab.CannotRun(err) {
			c.addCaveat(condition("too large to retest"))
		} else if err != nil {
			return err
		}
		if failure != "" {
			break
		}
	}
	inSearch := cmp.Or(c.screened, c)
	c.retest, inSearch.retest, inSearch.stuckOn = &runs, &runs, c.stuckOn
	if c.Result.Caveats.Has(result.BriefFault) {
		return a.search.resume()
	}
	if failure == "" {
		return nil
	}
	c.addCaveat(result.Caveat{Kind: result.FailedRetest, Text: failure})
	a.confirmed.baseline.Assess(c.Result)
	return a.search.refute(inSearch, failure)
}

// testDoubts settles the doubts about c. It describes the failure if c only postpones a miss. If other seeds miss, c
// becomes inconclusive but stays in the running, because it is still close to the limit.
func (a *advisor) testDoubts(c *Candidate, _ *result.Retest) (failure string, err error) {
	t, hasDoubts := c.trial.TestingDoubts(&c.Result.SLO)
	if !hasDoubts {
		return "", nil
	}
	r, err := a.run(t)
	if err != nil {
		return "", err
	}
	tested := &r.Strategies[0].SLO
	if tested.Gaps(result.TimeRoot) != nil {
		return missesLater, nil
	}
	isAboutSetup := func(d result.Doubt) bool { return d.Root.IsInSetup() } // It may come from a failure test.
	for _, slo := range []*result.SLO{&c.Result.SLO, &cmp.Or(c.screened, c).Result.SLO} {
		slo.Doubts = tested.Doubts.Plus(slo.Doubts.Where(isAboutSetup))
		slo.Decide()
	}
	return "", nil
}

const missesLater = "misses the SLO in a longer run"

// addCaveat adds what a retest has shown to c, and to its run on the screen, by which the search orders it.
func (c *Candidate) addCaveat(caveat result.Caveat) {
	c.Result.Caveats = c.Result.Caveats.With(caveat)
	if c.screened != nil {
		c.screened.addCaveat(caveat)
	}
}

// longer is how many times the scenario's duration a rerun lasts.
const longer = 3

// rerun runs c for longer and with a new seed, because it may have been lucky or may only postpone the
// problem. These runs have no budget, because a storm in them is what they are meant to find.
// A longer run dilutes an event or a rare burst, so with those it first repeats the original duration.
// It describes the failure if c misses the SLO only in these runs, or has moved the problem to a later time. An option
// that misses the SLO anyway is tested only for the latter.
func (a *advisor) rerun(c *Candidate, runs *result.Retest) (failure string, err error) {
	fresh, later := withFreshSeeds(c.trial, 1), c.laterLimits()
	missesAnyway := c.Result.SLO.Verdict == result.Fail
	if missesAnyway && later == nil {
		return "", nil
	}
	if c.hasEpisodes() && !missesAnyway {
		r, err := a.run(fresh)
		if err != nil {
			return "", err
		}
		if r.Strategies[0].SLO.Verdict == result.Fail {
			return "misses the SLO with another seed", nil
		}
	}
	r, err := a.runLonger(fresh, later)
	if err != nil {
		return "", err
	}
	isLater := func(t result.Threshold) bool {
		return slices.ContainsFunc(later, func(l laterLimit) bool { return l.Expr == t.Expr })
	}
	s := &r.Strategies[0]
	runs.Rerun = &result.Rerun{Seed: r.Seeds[0], Duration: r.Duration, SLO: s.SLO.Without(isLater)}
	switch verdict := runs.Rerun.SLO.Verdict; {
	case verdict == result.Fail && !missesAnyway:
		return missesLater, nil
	case verdict == result.Inconclusive && c.Result.SLO.IsMet():
		c.addCaveat(condition("a longer run is inconclusive"))
	}
	return a.findMovedProblem(c, s, later)
}

// runLonger runs t for the duration of a rerun, with further limits.
func (a *advisor) runLonger(t lab.Trial, later []laterLimit) (*result.Result, error) {
	t = t.Lasting(longer * t.Settings().Duration)
	for _, l := range later {
		t.Limits = append(slices.Clip(t.Limits), l.Threshold)
	}
	return a.run(t)
}

// prolongFaults runs c with longer faults, because it may only bridge those of the scenario, as a backlog does a short
// break. If it then misses the objective and is no better than the original strategy, it gets a caveat that puts it
// behind the options that still help. That is no failure, because a long fault may defeat every option.
func (a *advisor) prolongFaults(c *Candidate, _ *result.Retest) (failure string, err error) {
	extra, worst := extraFaultTime(a.original.Settings), a.plain.worst
	if longerFaults(c.Settings, extra) == nil || worst == nil || a.plain.isMissedBy(c.Result) {
		return "", nil
	}
	run := func(t lab.Trial) (*result.Strategy, error) {
		s := t.Settings()
		t = withFreshSeeds(t, 1).With(longerFaults(s, extra)).Lasting(s.Duration + extra)
		r, err := a.run(a.plain.limited(t))
		if err != nil {
			return nil, err
		}
		return &r.Strategies[0], nil
	}
	now, err := run(c.trial)
	if err != nil || !a.plain.isMissedBy(now) {
		return "", err
	}
	was, err := run(a.original.trial)
	if err != nil {
		return "", err
	}
	if t := was.SLO.Find(worst.Quantity); t == nil || ranking.Objective(t, was, now) != result.IsBetter {
		clause := "the problem returns if the fault lasts " + text.Seconds(extra.Seconds()) + " longer"
		c.addCaveat(result.Caveat{Kind: result.BriefFault, Text: clause})
	}
	return "", nil
}

// extraFaultTime returns by how much to prolong the faults of s: all the time that a rerun adds, but at most half of
// the pause between the occurrences of one that repeats.
func extraFaultTime(s *scenario.Settings) time.Duration {
	extra := (longer - 1) * s.Duration
	for _, e := range s.Events {
		if pause := e.Random.Every.Mean() - e.For; e.For > 0 && pause > 0 && !e.When.Never() {
			extra = min(extra, pause/2)
		}
	}
	return extra
}

// longerFaults returns the patch that delays the end of each unplanned fault of s, or nil if none has an end.
func longerFaults(s *scenario.Settings, extra time.Duration) (p patch.Patch) {
	for _, e := range s.Events {
		endsFault := e.Do == fault.DoHeal || e.Do == fault.DoResume
		switch event := patch.Event(e.Name); {
		case !e.Do.Has(fault.Fault) || e.Planned || e.When.Never():
		case e.For > 0:
			p = p.Set(event.Join("for"), e.For+extra)
		case endsFault && e.When.After == "" && e.When.Alert == nil:
			p = p.Set(event.Join("at"), time.Duration(e.When.At)+extra)
		case endsFault:
			p = p.Set(event.Join("delay"), time.Duration(e.When.At)+extra)
		}
	}
	return p
}

// hasEpisodes reports whether c has an event or a periodic job.
func (c *Candidate) hasEpisodes() bool {
	isPeriodic := func(w scenario.Workload) bool { return w.Kind.Info().Periodic }
	return c.trial.HasEvents() || slices.ContainsFunc(c.Settings.Workloads, isPeriodic)
}

// A laterLimit is a limit of the SLO, repeated for a later period.
type laterLimit struct {
	threshold.Threshold
	first result.Quantity // the quantity of the original limit, with its original window
}

// laterLimits repeats the limits of c for the periods of a rerun that follow the one that they cover. If an option
// delays or stretches work, the harm can move to one of those. Each is as long as the first, so that it is no more
// diluted, unless that would make too many.
func (c *Candidate) laterLimits() (all []laterLimit) {
	const mostPeriods = 30
	s := c.Settings
	end := s.Warmup + longer*s.Duration
	for _, l := range c.trial.Limits {
		info, first := l.Quantity.Metric.Info(), l.Quantity.Window
		if !l.Quantity.HasWindow() && c.hasEpisodes() {
			first = result.Window{From: s.Warmup, To: s.Warmup + s.Duration}
		}
		hasFixedTimes := first == result.Window{From: first.From, To: first.To} && first.To > first.From
		if !hasFixedTimes || l.AtPeak || !l.IsUpperBound() || !info.AcceptsWindow() || info.RepeatsRun() {
			continue
		}
		repeated := l.Quantity
		l.Quantity.Window = result.Window{}
		length := max(first.To-first.From, (end-first.To)/mostPeriods)
		for from := first.To; from < end; from += length {
			to := min(from+length, end) // The last period overlaps the one before, to be as long.
			period := result.Window{From: max(first.To, to-length), To: to}
			all = append(all, laterLimit{l.ForPeak(period), repeated})
		}
	}
	return all
}

// findMovedProblem checks whether c only postpones the problem, given its rerun s. It describes the failure if s is
// clearly worse in a later period than both c in the first period and the original strategy in the later one. If it is
// worse only than the latter, c gets a caveat.
func (a *advisor) findMovedProblem(c *Candidate, s *result.Strategy, later []laterLimit) (failure string, err error) {
	spreadsTo := ""
	for _, l := range later {
		miss := excess(s, l.Quantity)
		if miss <= 1 {
			continue
		}
		// The lab makes this run only once, for all periods and for all options with the same limits.
		r, err := a.runLonger(withFreshSeeds(a.original.trial, 1), later)
		if err != nil {
			return "", err
		}
		was := &r.Strategies[0]
		wasBetter := ranking.Objective(s.SLO.Find(l.Quantity), s, was) == result.IsBetter
		if !wasBetter || !isGreaterMiss(miss, excess(was, l.Quantity)) {
			continue
		}
		period := "the time" + result.Quantity{Window: l.Quantity.Window}.When()
		if isGreaterMiss(miss, excess(c.Result, l.first)) {
			return "only moves the problem to " + period, nil
		}
		spreadsTo = cmp.Or(spreadsTo, period)
	}
	if spreadsTo != "" {
		c.addCaveat(condition("spreads the problem to " + spreadsTo))
	}
	return "", nil
}

// isGreaterMiss reports whether x is a clearly worse miss than y, where both are values of [excess]. If y is also a
// miss, x must be more than twice as large, because smaller differences often arise by chance.
func isGreaterMiss(x, y float64) bool { return x > 1 && (y <= 1 || x > 2*y) }

// lossNames completes "recovers from".
var lossNames = map[result.Loss]string{
	result.PrimaryLoss: "a primary's crash",
	result.ZoneLoss:    "the loss of a zone",
	result.HostLoss:    "a crash of a primary's host",
}

// compareRecoveries tests c as the check of a pull request would. It describes the failure if c ends in a worse state
// than the original strategy. If c only takes longer, that becomes a caveat, because it can be the price of the
// right fix: a longer node timeout stops false failovers, but delays real ones.
func (a *advisor) compareRecoveries(c *Candidate, runs *result.Retest) (failure string, err error) {
	was := a.original.Settings
	timeout, _ := was.FailureTimeout()
	canFailOver := timeout > 0 && was.Cluster.Replicas.Max() > 0
	if !canFailOver || !slices.ContainsFunc(c.Proposals, Proposal.affectsRecovery) {
		return "", nil
	}
	changes, err := a.lab.CompareRecoveries(a.ctx, [2]lab.Version{
		{Scenario: a.scenario, Variant: scenario.Variant{Base: a.original.Name}},
		{Scenario: a.scenario, Variant: c.variant()},
	}, 0)
	if err := cmp.Or(context.Cause(a.ctx), err); err != nil {
		return "", err
	}
	for _, change := range changes {
		c.Result.SLO.Doubts = c.Result.SLO.Doubts.Plus(change.Doubts)
	}
	var slower string
	// Start with the host crash, which comes last, so that a caveat quotes the most familiar failure.
	for _, change := range slices.Backward(changes) {
		if change.Loss == result.HostLoss {
			runs.Crash = &result.Crash{Recovered: change.After.Recovered, RecoveryS: change.After.Seconds}
		}
		switch {
		case !change.Fails:
		case !change.After.Recovered, change.After.Hangs && !change.Before.Hangs:
			c.stuckOn = change.After.Cause
			return "does not recover from " + lossNames[change.Loss], nil
		case slower == "":
			slower = fmt.Sprintf("recovers from %s in %s instead of %s", lossNames[change.Loss],
				text.Seconds(change.After.Seconds), text.Seconds(change.Before.Seconds))
		}
	}
	c.addCaveat(condition(slower))
	return "", nil
}

// affectsRecovery reports whether p configures the client library or the servers. A change to keys, commands or the
// size of the machines alters the load, which a probe at a light load does not show.
func (p Proposal) affectsRecovery() bool {
	return slices.ContainsFunc(p.Settings, func(s patch.Change) bool {
		takes := scenario.Takes(s.Path)
		return takes == result.TakesClient || takes == result.TakesDeployment
	})
}
