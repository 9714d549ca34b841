package lab

import (
	"cmp"
	"context"
	"slices"

	"hotslot/internal/patch"
	"hotslot/internal/rule"
	"hotslot/internal/run/compare"
	"hotslot/internal/scenario"
	"hotslot/result"
	"hotslot/sim/fault"
)

// Recovery times depend on random timers, so a slowdown must be large. Whether clients recover at all
// can be luck too, so a regression of either kind must be too frequent to be chance.
const (
	minTolerance = 0.25
	minSeconds   = 1
	minSeeds     = 2 // all that a change gets if they show no regression
	maxSeeds     = 32
)

// significance returns the p-value below which a regression in so many seeds fails. The test is repeated with 4, 8, 16
// and 32 seeds, so these share a level of 5%. The first gets enough of it to stop if all of its seeds regress.
func significance(seeds int) float64 {
	if seeds <= compare.MinSeeds {
		return 0.02
	}
	return 0.01
}

// A Version is one side of a comparison: a strategy of a scenario, possibly changed.
type Version struct {
	Scenario *scenario.Scenario
	scenario.Variant
}

// CompareRecoveries probes how the earlier and the later version recover at a light load, without their own events
// and rare jobs, and compares them with the seeds of the later one. It returns a change for the loss of the busiest
// primary's process, one for the worst zone unless neither version has several, and one for that primary's host.
// It returns nil if either version turns off failure detection, or is a data grid, whose failover is not simulated.
//
// The tolerance is the allowed slowdown, such as 0.3 for 30%; at least 25% is always allowed. Errors are those of
// [Lab.Run], or [scenario.Errors] if a failure cannot be added to a scenario.
func (l *Lab) CompareRecoveries(ctx context.Context, versions [2]Version, tolerance float64) (
	[]result.RecoveryChange, error,
) {
	comparisons := []*comparison{{loss: result.PrimaryLoss}, {loss: result.ZoneLoss}, {loss: result.HostLoss}}
	var firstSeed uint64
	for i, v := range versions {
		healthy, err := v.healthy()
		if err != nil {
			return nil, err
		}
		if c := &healthy.Settings().Cluster; healthy.states("cluster.gossip") && !c.Gossip || c.GridMembers() > 0 {
			return nil, nil
		}
		for _, c := range comparisons {
			if c.probes[i], err = probes(healthy, c.loss); err != nil {
				return nil, err
			}
		}
		firstSeed = v.Scenario.Seed
	}
	comparisons = slices.DeleteFunc(comparisons, func(c *comparison) bool { return c.all() == nil })
	if err := l.settle(ctx, comparisons, firstSeed, tolerance); err != nil {
		return nil, err
	}
	// Clients that outlast the probes of both versions hide what comes after them. The short probes go first, because
	// only they compare the outages, which such clients hide as well.
	var stuck []*comparison
	for _, c := range comparisons {
		if c.change.NeitherRecovers() && outcomeOf(c.change.Before) == clientsStuck {
			c.prolong()
			stuck = append(stuck, c)
		}
	}
	if err := l.settle(ctx, stuck, firstSeed, tolerance); err != nil {
		return nil, err
	}
	var changes []result.RecoveryChange
	for _, c := range comparisons {
		c.change.Loss, c.change.Doubts = c.loss, c.doubts
		changes = append(changes, c.change)
	}
	return changes, nil
}

// settle sets the change of each comparison, and adds seeds to those whose regression may be chance.
func (l *Lab) settle(ctx context.Context, comparisons []*comparison, firstSeed uint64, tolerance float64) error {
	if len(comparisons) == 0 {
		return nil
	}
	finished := 0
	return compare.AddSeeds(minSeeds, maxSeeds, func(n int) (bool, error) {
		if err := l.runSeeds(ctx, comparisons, firstSeed+uint64(finished), n-finished); err != nil {
			return false, err
		}
		finished = n
		var suspects []*comparison
		for _, c := range comparisons {
			var isOpen bool
			c.change, isOpen = judge(c.worst[0], c.worst[1], tolerance)
			if isOpen {
				suspects = append(suspects, c)
			}
		}
		comparisons = suspects
		return len(suspects) > 0, nil
	})
}

// healthy returns v without its own events, which would hide the outcome of a probe.
func (v Version) healthy() (Trial, error) {
	t, err := NewTrial(v.Scenario, v.Variant)
	if err != nil || !t.HasEvents() {
		return t, err
	}
	return NewTrial(v.Scenario, t.With(EventsOff(t.Settings())).variant)
}

// probes returns the runs at a light load whose worst outcome stands for a loss.
func probes(healthy Trial, loss result.Loss) (all []Trial, err error) {
	nodes, action := []string{result.BusiestPrimary}, fault.DoCrashHost
	switch loss {
	case result.PrimaryLoss:
		action = fault.DoKill
	case result.ZoneLoss:
		nodes = Zones(&healthy.Settings().Cluster)
	}
	for _, lost := range nodes {
		t, err := healthy.failing(lost, action)
		if err != nil {
			return nil, err
		}
		t = t.AtLightLoad().withoutRareJobs()
		t.Limits = nil // They are not compared, and some need additional runs.
		// The keys that are only counted still take their time to load and to resynchronize.
		all = append(all, t.WithFewerKeys())
	}
	return all, nil
}

// withoutRareJobs returns t with the bursts that would not recur in its run postponed beyond its end. Like an event,
// such a job is an incident of its own. If it causes a second failover, the redirections can free clients that are
// stuck, and the version without that problem would then seem to recover worse.
func (t Trial) withoutRareJobs() Trial {
	s := &t.forecast
	for _, w := range s.Workloads {
		if w.Every.Mean() > s.Duration {
			t = t.With(patch.Set(patch.Workload(w.Name).Join("from"), 2*(s.Warmup+s.Duration)))
		}
	}
	return t
}

// A comparison holds the probes of both versions for one kind of loss, and their outcomes so far.
type comparison struct {
	loss   result.Loss
	probes [2][]Trial
	worst  [2][]result.Recovery // by seed
	doubts result.Doubts        // about the later version
	change result.RecoveryChange
}

// prolong doubles the duration of the probes, and discards their outcomes. Rare jobs still come after their end.
func (c *comparison) prolong() {
	for i, probes := range c.probes {
		for j := range probes {
			probes[j].forecast.Duration *= 2
		}
		c.worst[i] = nil
	}
}

func (c *comparison) all() []Trial { return slices.Concat(c.probes[0], c.probes[1]) }

// runSeeds adds the outcomes of n seeds to each comparison. Every seed is a trial of its own, because a result with
// several has only their mean.
func (l *Lab) runSeeds(ctx context.Context, comparisons []*comparison, first uint64, n int) error {
	var batch []Trial
	for _, c := range comparisons {
		for seed := range uint64(n) {
			for _, t := range c.all() {
				t.Seed, t.Seeds = first+seed, 1
				batch = append(batch, t)
			}
		}
	}
	results, err := l.Run(ctx, batch...)
	if err != nil {
		return err
	}
	for _, c := range comparisons {
		for range n {
			for i, probes := range c.probes {
				c.worst[i] = append(c.worst[i], worstOf(results[:len(probes)]))
				if i == 1 {
					c.doubts = c.doubts.Plus(doubtsOf(results[:len(probes)]))
				}
				results = results[len(probes):]
			}
		}
	}
	return nil
}

// doubtsOf returns the doubts about the model and the input of some probes. They only inform, because the verdict on
// the SLO does not rest on a probe.
func doubtsOf(results []*result.Result) (all result.Doubts) {
	for _, r := range results {
		for _, d := range r.Strategies[0].SLO.Doubts {
			if d.Root.IsInSetup() && !all.Has(d.Kind) {
				d.Effect, d.IsMoot = result.Informs, false
				all = append(all, d)
			}
		}
	}
	return all
}

// judge compares equally many seeds of each version. It pairs them by rank, so good and bad luck cancel out.
// It also reports whether more seeds are worth their cost: a regression may still be chance, but it shows in half of
// the pairs, or ends in a state that the earlier version never does.
func judge(before, after []result.Recovery, tolerance float64) (change result.RecoveryChange, isOpen bool) {
	before = slices.SortedFunc(slices.Values(before), bySeverity)
	after = slices.SortedFunc(slices.Values(after), bySeverity)
	var worse, slower []int
	for i := range after {
		if hasWorseOutcome(after[i], before[i]) {
			worse = append(worse, i)
		} else if isSlower(after[i], before[i], tolerance) {
			slower = append(slower, i)
		}
	}
	regressions := slices.Sorted(slices.Values(slices.Concat(worse, slower)))
	fails := pValue(before, after, regressions) < significance(len(after))
	last := len(after) - 1
	isOpen = !fails && (2*len(regressions) >= len(after) || hasWorseOutcome(after[last], before[last]))
	shown := len(after) / 2 // Show the median seed, unless it would contradict the verdict.
	if worse != nil {
		shown = worse[len(worse)/2]
	} else if fails && !slices.Contains(slower, shown) {
		shown = slower[len(slower)/2]
	}
	return result.RecoveryChange{
		Before:     before[shown],
		After:      after[shown],
		Seeds:      len(after),
		WorseSeeds: len(worse),
		Slower:     worse == nil && isSlower(after[shown], before[shown], tolerance),
		Fails:      fails,
	}, isOpen
}

// pValue tests whether the regressions, which are ascending indexes into the sorted recoveries, can be chance. For each
// one, it compares how many seeds of either version do at least that badly, and it returns the lowest p-value.
func pValue(before, after []result.Recovery, regressions []int) float64 {
	p, seeds := 1.0, len(after)
	for milder, i := range regressions {
		order := bySeverity
		if hasWorseOutcome(after[i], before[i]) {
			order = byOutcome
		}
		better, _ := slices.BinarySearchFunc(before, after[i], order)
		badBefore := seeds - better
		badAfter := min(seeds-i, badBefore+len(regressions)-milder) // Pairs within the tolerance are no evidence.
		p = min(p, compare.FisherExact(badBefore, badAfter, seeds))
	}
	return p
}

// worstOf returns the worst recovery in the results of one seed. A cluster in one zone has none for a zone's loss.
func worstOf(results []*result.Result) result.Recovery {
	if len(results) == 0 {
		return result.Recovery{OnlyZone: true}
	}
	all := []result.Recovery{{Recovered: true}} // A zone without nodes has no fault.
	hangs := false
	for _, r := range results {
		run := &r.Strategies[0]
		if f := run.Accounting.Fault; f != nil {
			recovery := result.Recovery{
				Recovered:     f.Recovered,
				Seconds:       f.RecoveryS,
				Unserved:      run.Control != nil && run.Control.Uncovered > 0,
				LacksReplicas: f.LacksReplicas,
				OutageSeconds: run.Control.LongestOutage() / 1e6,
			}
			hangs = hangs || run.Errors.Kinds[result.Unanswered] > 0
			recovery.Cause = causeOf(outcomeOf(recovery), run)
			all = append(all, recovery)
		}
	}
	worst := slices.MaxFunc(all, bySeverity)
	worst.Hangs = worst.Recovered && hangs
	return worst
}

// causeOf returns the diagnostic of run that explains its outcome, or nil. The run's leading diagnostic may be about
// the outage before a failover, so those are preferred that say why it has not ended.
func causeOf(o outcome, run *result.Strategy) *result.Diagnostic {
	switch o {
	case slotsUnserved:
		return cmp.Or(run.Diagnostic(result.Minor, rule.NoQuorum, rule.NoReplica, rule.FailoverBlocked),
			run.Cause())
	case replicasLacking:
		return cmp.Or(run.Diagnostic(result.Info, rule.TooFewReplicas), run.Cause())
	case clientsStuck:
		lasting := []result.Rule{rule.StaleSlotMap, rule.OldAddress, rule.TooFewReplicas}
		for i, d := range run.Diagnostics {
			if d.Period.Ongoing && slices.Contains(lasting, d.Rule) {
				return &run.Diagnostics[i]
			}
		}
		return cmp.Or(run.Diagnostic(result.Minor, lasting...), run.Cause())
	}
	return run.Cause()
}

// An outcome is the state at the end of a run.
type outcome int

// Outcomes, from best to worst.
const (
	recovered outcome = iota
	requestsHang
	clientsStuck
	replicasLacking
	slotsUnserved
	noNodeLeft
)

func outcomeOf(r result.Recovery) outcome {
	switch {
	case r.Hangs:
		return requestsHang
	case r.Recovered:
		return recovered
	case r.OnlyZone:
		return noNodeLeft
	case r.Unserved:
		return slotsUnserved
	case r.LacksReplicas:
		return replicasLacking
	}
	return clientsStuck
}

func byOutcome(a, b result.Recovery) int { return cmp.Compare(outcomeOf(a), outcomeOf(b)) }

// bySeverity orders recoveries from best to worst.
func bySeverity(a, b result.Recovery) int {
	return cmp.Or(byOutcome(a, b), cmp.Compare(timeNeeded(a), timeNeeded(b)))
}

// timeNeeded returns the seconds until the recovery or, if the run ends first, those for which a slot is not served.
func timeNeeded(r result.Recovery) float64 {
	if r.Recovered {
		return r.Seconds
	}
	return r.OutageSeconds
}

// hasWorseOutcome reports whether after ends in a worse state, and not merely because its run is shorter.
func hasWorseOutcome(after, before result.Recovery) bool {
	return outcomeOf(after) > outcomeOf(before) && (after.OnlyZone || after.Hangs || after.Seconds > timeNeeded(before))
}

// isSlower reports whether after takes longer to recover by more than the tolerance. If clients outlast the
// run in both versions, it compares the time until every slot is served again.
func isSlower(after, before result.Recovery, tolerance float64) bool {
	allowed := max(minSeconds, timeNeeded(before)*max(minTolerance, tolerance))
	if (result.RecoveryChange{Before: before, After: after}).ComparesOutages() {
		return after.OutageSeconds-before.OutageSeconds > allowed
	}
	return before.Recovered && after.Seconds-before.Seconds > allowed
}
