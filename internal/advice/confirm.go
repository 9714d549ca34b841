package advice

import (
	"context"
	"errors"
	"slices"
	"time"

	"hotslot/internal/score"
	"hotslot/result"
	"hotslot/sim/cluster"
)

// Sizes of simulations, in operations plus events. One core does about 5 million per second.
const (
	largeRun = 2e6  // a run of this size has little sampling noise
	maxRun   = 30e6 // runs are not extended beyond this size
)

// Offsets from the scenario's first seed to those that the search has not seen.
const (
	freshSeeds = 100_000
	longSeed   = 200_000
)

// runSize returns the size of one run of the original strategy.
func (a *advisor) runSize() float64 {
	return float64(a.result.Simulated.Operations+a.result.Simulated.Events+1) / float64(len(a.result.Seeds))
}

// confirmBest reruns the leading candidates until all that are recommended have been confirmed. It
// keeps all sorted.
func (a *advisor) confirmBest(all []*Candidate) error {
	for {
		open := slices.DeleteFunc(Best(all), func(c *Candidate) bool { return c.confirmation != nil })
		if len(open) == 0 {
			return nil
		}
		seemedDone := slices.DeleteFunc(slices.Clone(open), func(c *Candidate) bool { return !c.isDone() })
		if err := a.confirm(open); err != nil {
			return err
		}
		for _, c := range seemedDone {
			if err := a.strengthen(all, c); err != nil {
				return err
			}
		}
		slices.SortStableFunc(all, func(x, y *Candidate) int { return score.Compare(x.Result, y.Result) })
	}
}

// strengthen replaces c in all with a larger amount of its last mitigation, if c turned out to fall
// short and that does better.
func (a *advisor) strengthen(all []*Candidate, c *Candidate) error {
	next := c.stronger()
	if c.isDone() || next == nil {
		return nil
	}
	err := a.try([]*Candidate{next})
	if err == nil && next.Result != nil && next.improvesOn(c) {
		all[slices.Index(all, c)] = next
	}
	return err
}

// confirm runs the candidates with fresh seeds, and then for three times as long or until their
// events are over. A candidate keeps the worst of its results.
//
// These are separate runs, because a longer one dilutes a problem that occurs only once.
func (a *advisor) confirm(all []*Candidate) error {
	const longer, maxLonger = 3, 250
	settings, size := a.original.Settings, a.runSize()
	fresh := trial{seedOffset: freshSeeds, seeds: min(5, max(2, int(largeRun/2/size))), everySeed: true}
	if len(settings.Events) > 0 {
		fresh.seeds = max(fresh.seeds, len(a.result.Seeds))
	}
	unfinished, err := a.rerun(fresh, all, false)
	if err != nil {
		return err
	}
	pending := slices.DeleteFunc(slices.Clone(all), func(c *Candidate) bool { return !c.helps() })
	if size >= largeRun && settings.Node.Maxmemory == 0 {
		pending = unfinished
	}
	longest := map[*Candidate]time.Duration{}
	for factor := longer; len(pending) > 0; factor *= longer {
		t := trial{seedOffset: longSeed, seeds: 1, duration: time.Duration(factor) * settings.Duration}
		for _, c := range pending {
			longest[c] = t.duration
		}
		isLast := float64(factor*longer)*size > maxRun || factor*longer > maxLonger
		if pending, err = a.rerun(t, pending, isLast); err != nil {
			return err
		}
	}
	for _, c := range all {
		c.confirmation = &result.Confirmation{
			Seeds:    fresh.seeds,
			LongestS: max(settings.Duration, longest[c]).Seconds(),
		}
	}
	return nil
}

// rerun simulates the candidates again, and gives each the new result if that is worse. It returns
// those that still help but whose events did not end. If isLast is set, they count as not tested.
func (a *advisor) rerun(t trial, all []*Candidate, isLast bool) (unfinished []*Candidate, err error) {
	var runs []*Candidate
	for _, c := range append(slices.Clone(all), a.original) {
		runs = append(runs, &Candidate{Name: c.Name, Proposals: c.Proposals, inherited: c.inherited})
	}
	ref := runs[len(all)]
	if t.duration == 0 && !slices.ContainsFunc(all, func(c *Candidate) bool { return c.outcome() != result.Works }) {
		runs = runs[:len(all)] // Working is a property of the candidate alone.
	}
	if _, err := a.run(t, runs...); err != nil && !errors.Is(err, cluster.ErrTooLarge) {
		return nil, err
	}
	for i, c := range all {
		run := runs[i]
		if run.Result == nil {
			c.Result.Diagnosis.Untested = []string{"the longer run"}
			a.evaluate(c, a.original)
			continue
		}
		isRunning := hasRunningEvent(run.Result)
		if !isRunning || !isLast {
			run.Result.Diagnosis.Untested = nil
		}
		a.evaluate(run, a.referenceFor(run, ref))
		order := score.CompareOutcomes(run.outcome(), c.outcome())
		if order > 0 || order == 0 && c.isDone() && !run.isDone() {
			c.Result, c.Settings, c.slos = run.Result, run.Settings, run.slos
		}
		if isRunning && !isLast && c.helps() {
			unfinished = append(unfinished, c)
		}
	}
	return unfinished, nil
}

// referenceFor returns what to compare a rerun with. That is ref, the original strategy in the same
// trial, unless it was left out or the trial dilutes its problem.
func (a *advisor) referenceFor(run, ref *Candidate) *Candidate {
	was := &a.original.Result.Diagnosis
	if s := ref.Result; s != nil && len(s.Diagnosis.MissedSLOs) >= len(was.MissedSLOs) &&
		(was.Problems == nil || s.Diagnosis.Has(was.Problems[0])) {
		return ref
	}
	ref, s := new(*a.original), *a.original.Result
	s.Workloads = run.Result.Workloads // Useful work cannot be compared between different trials.
	ref.Result = &s
	return ref
}

// hasRunningEvent reports whether the run ended during an event such as a migration. An event that
// never began does not count, because the mitigation may have removed its trigger.
func hasRunningEvent(s *result.Strategy) bool {
	return slices.ContainsFunc(s.Accounting.Events, func(e result.EventRecord) bool {
		return e.Unfinished > 0 && e.Trigger.Action != ""
	})
}

// measureMigration simulates the resharding that leads to the slot placement of c, if it has a new
// one. A saturated node cannot migrate slots in reasonable time, so an overloaded cluster is first
// relieved of some load, as it would be off-peak.
func (a *advisor) measureMigration(c *Candidate) error {
	const maxKeys, longer, offPeak = 5e6, 4, 0.6
	today := a.original.Result
	i := slices.IndexFunc(c.Proposals, func(p Proposal) bool { return p.migration != nil })
	if i < 0 || today.Cost.StoredKeys > maxKeys {
		return nil
	}
	move := &Candidate{
		Name:      c.Name,
		inherited: c.inherited,
		Proposals: []Proposal{{Settings: c.Proposals[i].migration}},
	}
	for _, e := range a.original.Settings.Events {
		move.inherited = move.inherited.merge(set("at", "never").under("event", e.Name).patch)
	}
	if _, err := a.load(move); err != nil {
		return nil // The placement builds on another mitigation, or the deployment cannot migrate slots.
	}
	t := trial{seeds: 1, duration: 10 * time.Second, load: 1}
	if today.Diagnosis.Has(result.Overloaded) || today.Diagnosis.Has(result.NearLimit) {
		t.load = max(0.1, float64(int(10*offPeak/max(1, demandOnBusiest(today))))/10)
	}
	perSecond := t.load * a.runSize() / (a.original.Settings.Warmup + a.original.Settings.Duration).Seconds()
	t.duration = min(t.duration, time.Duration(largeRun/perSecond*float64(time.Second)))
	for ; ; t.duration *= longer {
		if _, err := a.run(t, move); err != nil || move.Result == nil {
			return context.Cause(a.ctx)
		}
		if isRunning := hasRunningEvent(move.Result); !isRunning || longer*t.duration.Seconds()*perSecond > 2*largeRun {
			c.migration = summarizeMigrations(move.Result, t)
			return nil
		}
	}
}

// summarizeMigrations adds up the migrations of s, which run one after another.
func summarizeMigrations(s *result.Strategy, t trial) *result.Resharding {
	sum := &result.Resharding{
		Load:     t.load,
		Finished: !hasRunningEvent(s),
		Errors:   s.Errors.Rate * s.Throughput.Mean * t.duration.Seconds(),
	}
	for _, m := range s.Migrations {
		sum.Slots, sum.Keys = sum.Slots+m.Slots.Mean, sum.Keys+m.Keys.Mean
		sum.Finished = sum.Finished && m.SeedsCompleted > 0
		if m.Duration.N > 0 {
			sum.DurationUs += m.Duration.Mean
		}
		if m.P99During.N > 0 {
			sum.P99Us = max(sum.P99Us, m.P99During.Mean)
		}
	}
	if !sum.Finished {
		sum.DurationUs = float64(t.duration.Microseconds())
	}
	return sum
}
