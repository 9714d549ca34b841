package experiment

import (
	"cmp"
	"context"
	"errors"
	"math"
	"slices"
	"time"

	"hotslot/internal/metric"
	"hotslot/internal/run/compare"
	"hotslot/internal/run/ranking"
	"hotslot/internal/scenario"
	"hotslot/internal/scenario/threshold"
	"hotslot/result"
	"hotslot/sim/cluster"
)

// This file settles the doubts that mark a verdict, by running on for those about time and by adding seeds for those
// about chance. Each such test runs only the strategy in doubt, as part of a larger experiment. If it changes the
// verdict, the other strategies complete that experiment, and it takes the place of the original one.

// Settling says what [Run] does about the doubts that further runs could settle.
type Settling int

const (
	// SettleDoubts tests them. If that changes a verdict, the result is that of the longer runs or of the further
	// seeds, unless the scenario states its own.
	SettleDoubts Settling = iota
	// TestDoubts tests them too, but treats the duration and the seeds as stated.
	TestDoubts
	// KeepDoubts only reports them.
	KeepDoubts
)

// Limits on settling. Work is counted as in [scenario.Settings.Work], so that the results are the same on any machine.
const (
	workFactor  = 5   // the budget, as a multiple of the original work
	leastWork   = 3e6 // the budget if that is more; it takes about ten CPU-seconds
	mostRepeats = 4   // longer runs of one strategy
	mostSeeds   = 16
)

// A settler holds an experiment whose doubts are being settled.
type settler struct {
	*experiment
	outcome   *result.Result
	budget    float64
	simulated result.Simulated // by the original runs and all tests
}

// settle returns r, the result of e, with as many of its doubts settled as the budget allows. If there is an error,
// it returns the result so far.
func (e *experiment) settle(ctx context.Context, r *result.Result) (*result.Result, error) {
	isOpen := func(s result.Strategy) bool { return s.SLO.Testable(result.TimeRoot, result.ChanceRoot) != nil }
	if !slices.ContainsFunc(r.Strategies, isOpen) {
		return r, nil
	}
	s := &settler{experiment: e, outcome: r, simulated: r.Simulated}
	for _, p := range e.specs {
		s.budget += float64(workFactor * p.strategy.Settings.Work() * float64(e.scenario.Seeds))
	}
	s.budget = max(s.budget, leastWork)
	err := s.settleAll(ctx, result.ChanceRoot, "seeds", s.addSeeds)
	if err == nil {
		err = s.settleAll(ctx, result.TimeRoot, "duration", s.runOn)
	}
	reported := s.outcome.Simulated
	s.outcome.Unreported = result.Simulated{Operations: s.simulated.Operations - reported.Operations,
		Events: s.simulated.Events - reported.Events, Seconds: s.simulated.Seconds - reported.Seconds}
	ranking.Order(s.outcome)
	return s.outcome, err
}

// A test settles the doubts of one root about strategy i. It returns the experiment in which the strategy has another
// verdict, or nil.
type test func(ctx context.Context, i int) (*experiment, error)

// settleAll tests each strategy that has a doubt with the given root, the best first. Unless the scenario states
// the given setting, it then adopts the largest experiment that has changed a verdict and fits in the budget.
func (s *settler) settleAll(ctx context.Context, root result.Root, setting string, test test) error {
	var larger []*experiment
	for _, i := range s.inOrderOfRank(root) {
		e, err := test(ctx, i)
		if err != nil {
			return err
		}
		if e != nil {
			larger = append(larger, e)
		}
	}
	if s.options.Settling != SettleDoubts || s.scenario.States(setting) {
		return nil
	}
	slices.SortStableFunc(larger, func(a, b *experiment) int {
		return cmp.Compare(b.scenario.EstimateCPU(), a.scenario.EstimateCPU())
	})
	for _, e := range larger {
		if isAdopted, err := s.adopt(ctx, e, root); isAdopted || err != nil {
			return err
		}
	}
	return nil
}

// inOrderOfRank returns the strategies with a doubt of the given root, in the order that they would have without the
// doubts that can be settled. If the budget runs out, the winner is then still the one that deserves it.
func (s *settler) inOrderOfRank(root result.Root) (open []int) {
	ranked := *s.outcome
	ranked.Strategies = slices.Clone(ranked.Strategies)
	for i := range ranked.Strategies {
		ranked.Strategies[i].SLO.Doubts = s.slo(i).Doubts.Deferred()
		if s.slo(i).Testable(root) != nil {
			open = append(open, i)
		}
	}
	ranking.Order(&ranked)
	rank := func(i int) int { return slices.Index(ranked.Order, ranked.Strategies[i].Name) }
	slices.SortFunc(open, func(i, j int) int { return rank(i) - rank(j) })
	return open
}

func (s *settler) slo(i int) *result.SLO { return &s.outcome.Strategies[i].SLO }

// nextDuration returns the shortest duration that should settle one of the doubts about time, or 0 if there is none.
func nextDuration(slo *result.SLO) time.Duration {
	var seconds float64
	for _, d := range slo.Testable(result.TimeRoot) {
		seconds = min(cmp.Or(seconds, d.Needs.DurationS), d.Needs.DurationS)
	}
	return time.Duration(seconds) * time.Second
}

// runOn repeats the first seed of strategy i for longer, until it misses the SLO or nothing is pending.
func (s *settler) runOn(ctx context.Context, i int) (*experiment, error) {
	slo := s.slo(i)
	for range mostRepeats {
		d := nextDuration(slo)
		if d == 0 {
			break
		}
		longer := s.derive(s.scenario.Lasting(d), s.laterLimits(i, d))
		if isDone, err := s.simulate(ctx, longer, i, 1); !isDone {
			return nil, err
		}
		later, runs := longer.judgeAlone(i, 1)
		if missed := laterMisses(slo, &later, s.timesAsLong(longer, i)); len(missed) > 0 {
			refute(slo, result.TimeRoot, missed[0], s.extent(d, 0))
			return longer, nil
		}
		if missed := longer.worstPeriod(runs); missed != nil { // The whole run dilutes it, so it is of no further use.
			refute(slo, result.TimeRoot, *missed, s.extent(d, 0))
			return nil, nil
		}
		keepPending(slo, &later, s.extent(d, 0), s.extent(growth*d, 0))
	}
	return nil, nil
}

// laterMisses returns the limits that a run misses which is the given times as long as the first, apart from those that
// its length alone explains. For a count, that is what the first run's rate adds in the further time. Any other limit
// that depends on the length counts only if a doubt about time in the first run concerns it.
func laterMisses(first, later *result.SLO, times float64) []result.Threshold {
	aboutTime := first.Doubts.Where(func(d result.Doubt) bool { return d.Root == result.TimeRoot })
	return slices.DeleteFunc(later.With(result.Fail), func(t result.Threshold) bool {
		i := slices.IndexFunc(first.Thresholds, func(u result.Threshold) bool { return u.Expr == t.Expr })
		if i < 0 || !limitsCount(t.Condition) || !hasPeriods(t.Condition) {
			return dependsOnLength(t.Condition) && !aboutTime.Concern(t.Expr)
		}
		usual := float64(first.Thresholds[i].Value)
		usual += float64(3 * math.Sqrt(usual)) // standard deviations of a count
		return !t.IsExceededBy(max(0, float64(t.Value)-float64(usual*(times-1))))
	})
}

// dependsOnLength reports whether a longer run of a healthy system can miss c: it limits a count or the maximum
// latency, or it needs a throughput to which bursts contribute.
func dependsOnLength(c result.Condition) bool {
	info := c.Quantity.Metric.Info()
	return limitsCount(c) || info.Quantile == 1 || info.Topic == metric.AboutThroughput
}

// limitsCount reports whether c allows some number of things, which a longer run has more of.
func limitsCount(c result.Condition) bool {
	info := c.Quantity.Metric.Info()
	return info.Unit == metric.Unitless && info.Span != metric.Interval && c.IsUpperBound() && !c.IsExceededBy(1)
}

// hasPeriods reports whether one run can judge c for each of its periods.
func hasPeriods(c result.Condition) bool {
	info := c.Quantity.Metric.Info()
	return !c.Quantity.HasWindow() && info.AcceptsWindow() && !info.RepeatsRun()
}

// laterLimits repeats the limits that are in doubt about strategy i, and those on counts, for each period of a run
// with duration d. The last periods, where the harm is expected, are as long as the original run, so that they dilute
// it no more. Earlier ones are longer if there would be too many, and then do not suit a count.
func (s *settler) laterLimits(i int, d time.Duration) (all []threshold.Threshold) {
	const mostPeriods = 64 // of each length
	st := &s.specs[i].strategy
	warmup, length := st.Settings.Warmup, st.Settings.Duration
	first, end := warmup+length, warmup+d
	late := max(first, end-mostPeriods*length)
	for _, t := range s.scenario.SLOOf(st.Name) {
		add := func(from, to, length time.Duration) {
			for ; to > from; to -= length {
				all = append(all, t.ForPeak(result.Window{From: max(warmup, to-length), To: to}))
			}
		}
		switch {
		case !hasPeriods(t.Condition):
		case limitsCount(t.Condition):
			add(late, end, length)
		case !dependsOnLength(t.Condition) && s.slo(i).Testable(result.TimeRoot).Concern(t.Expr):
			add(late, end, length)
			add(first, late, max(length, ((late-first)/mostPeriods).Truncate(time.Second)+time.Second))
		}
	}
	return all
}

// timesAsLong returns the duration of strategy i in e, as a multiple of its current one.
func (s *settler) timesAsLong(e *experiment, i int) float64 {
	return e.specs[i].strategy.Settings.Duration.Seconds() / s.specs[i].strategy.Settings.Duration.Seconds()
}

// worstPeriod returns the limit among e.laterPeriods that the runs miss by the most, or nil if they miss none.
func (e *experiment) worstPeriod(runs [][]*sample) (worst *result.Threshold) {
	excess := func(t *result.Threshold) result.Number { return max(t.Value/t.Limit, t.Limit/t.Value) }
	for _, period := range e.laterPeriods {
		if t := e.judge(period, runs); t.Verdict == result.Fail && (worst == nil || excess(&t) > excess(worst)) {
			t.Line, worst = 0, &t
		}
	}
	return worst
}

// keepPending updates the doubts about time in slo, given a later run of the tried extent that has not missed. Those
// that it no longer has go, unless it has no verdict.
func keepPending(slo, later *result.SLO, tried, next result.Extent) {
	isUndecided := len(later.With(result.Inconclusive)) > 0 || later.Gaps() != nil
	var pending result.Doubts
	for _, d := range slo.Doubts {
		switch {
		case !d.IsTestable(result.TimeRoot) || d.Needs.DurationS > tried.DurationS:
		case isUndecided || d.UntilS == 0 && later.Doubts.Has(d.Kind):
			d.Needs = cmp.Or(later.Needs(), next)
		case later.Doubts.Has(d.Kind):
			d.Needs, d.OutlastsS = result.Extent{}, tried.DurationS
		default:
			continue
		}
		pending = append(pending, d)
	}
	isNew := func(d result.Doubt) bool { return d.IsTestable(result.TimeRoot) && !pending.Has(d.Kind) }
	slo.Doubts = append(pending, later.Doubts.Where(isNew)...)
}

// addSeeds gives strategy i more seeds, until they agree on a verdict.
func (s *settler) addSeeds(ctx context.Context, i int) (*experiment, error) {
	more := s.experiment
	err := compare.AddSeeds(compare.MinSeeds, mostSeeds, func(seeds int) (bool, error) {
		next := more.withSeeds(seeds)
		if isDone, err := s.simulate(ctx, next, i, seeds); !isDone {
			return false, err
		}
		more = next
		provisional := more.withSeeds(seeds)
		provisional.scenario.AutoSeeds = true // selects the intervals that stay valid while seeds are added
		slo, _ := provisional.judgeAlone(i, seeds)
		return slo.Doubts.With(result.Voids).Has(result.WideInterval), nil
	})
	if err != nil || more == s.experiment {
		return nil, err
	}
	slo, seeds := s.slo(i), more.scenario.Seeds
	later, _ := more.judgeAlone(i, seeds)
	missed := slices.DeleteFunc(later.With(later.Verdict), func(t result.Threshold) bool { return t.FailedSeeds == 0 })
	switch {
	case later.Verdict == slo.Verdict:
		isChance := func(d result.Doubt) bool { return d.Root == result.ChanceRoot }
		slo.Doubts = append(slices.DeleteFunc(slo.Doubts, isChance), later.Doubts.Where(isChance)...)
		return nil, nil
	case slo.IsMet() && len(missed) == 0: // No seed misses, but they are too few to be sure.
		return nil, nil
	case slo.IsMet():
		refute(slo, result.ChanceRoot, missed[0], s.extent(0, seeds))
	}
	return more, nil
}

// refute voids a pass, because a test of its doubts with the given root has missed a limit.
func refute(slo *result.SLO, root result.Root, missed result.Threshold, tried result.Extent) {
	for j := range slo.Doubts {
		if d := &slo.Doubts[j]; d.IsTestable(root) && d.Needs.DurationS <= tried.DurationS {
			d.Effect, d.Missed, d.Needs = result.Voids, &missed, tried
		}
	}
	slo.Decide()
}

// adopt completes the larger experiment e, which tests doubts with the given root, and makes it the current one. It
// reports false if that exceeds the budget, or if the greater length would distort a verdict.
func (s *settler) adopt(ctx context.Context, e *experiment, root result.Root) (bool, error) {
	if isDone, err := s.simulate(ctx, e, allStrategies, e.scenario.Seeds); !isDone {
		return false, err
	}
	r := e.result(false)
	if root == result.TimeRoot {
		if s.isDistortedBy(e, r) {
			return false, nil
		}
		for i := range r.Strategies {
			now := &r.Strategies[i].SLO
			isSettled := func(d result.Doubt) bool { return d.IsTestable(d.Root) && s.hasSettled(i, d.Kind) }
			now.Doubts = slices.DeleteFunc(now.Doubts, isSettled)
		}
	}
	s.experiment, s.outcome = e, r
	return true, nil
}

// isDistortedBy reports whether r, the result of the longer e, changes anything but to show a miss that comes later.
// It may dilute a miss or the harm of an untested doubt, or miss a limit by its length alone.
func (s *settler) isDistortedBy(e *experiment, r *result.Result) bool {
	for i := range r.Strategies {
		now, was := &r.Strategies[i].SLO, s.slo(i)
		isSame := now.Verdict == was.Verdict && was.Testable(result.TimeRoot).NotIn(now.Doubts) == nil
		if !isSame && len(laterMisses(was, now, s.timesAsLong(e, i))) == 0 {
			return true
		}
	}
	agree := func(a, b result.Threshold) bool { return a.Verdict == b.Verdict }
	return !slices.EqualFunc(r.Assertions, s.outcome.Assertions, agree)
}

// hasSettled reports whether the runs of strategy i raise a doubt of the given kind, which a test has since removed.
func (s *settler) hasSettled(i int, kind result.DoubtKind) bool {
	raised, _ := s.judgeAlone(i, s.scenario.Seeds)
	return raised.Doubts.Has(kind) && !s.slo(i).Doubts.Has(kind)
}

// allStrategies takes the place of the index of a strategy.
const allStrategies = -1

// simulate pays for the first seeds of strategy i in e, and runs those that e lacks. It reports false if they exceed
// the budget, in which case it starts none, or the limits of the simulator.
func (s *settler) simulate(ctx context.Context, e *experiment, i, seeds int) (isDone bool, err error) {
	selects := func(strategy, seed int) bool { return (i == allStrategies || strategy == i) && seed < seeds }
	var work float64
	var lacking [][2]int // indexes of a strategy and a seed
	for strategy, p := range e.specs {
		for seed, run := range e.samples[strategy] {
			if run != nil || !selects(strategy, seed) {
				continue
			}
			if !p.strategy.Settings.CanRun() {
				return false, nil
			}
			work += p.strategy.Settings.Work()
			lacking = append(lacking, [2]int{strategy, seed})
		}
	}
	if work > s.budget {
		return false, nil
	}
	s.budget -= work
	e.selects = selects
	err = cmp.Or(e.runAll(ctx, 0), e.overruns.first())
	for _, at := range lacking {
		if run := e.samples[at[0]][at[1]]; run != nil {
			e.specs[at[0]].addWork(&s.simulated, run)
		}
	}
	if errors.Is(err, cluster.ErrTooLarge) {
		return false, nil
	}
	return err == nil, err
}

// derive returns an experiment like e for a variant of its scenario, without any runs.
func (e *experiment) derive(s *scenario.Scenario, laterPeriods []threshold.Threshold) *experiment {
	derived := newExperiment(s, e.options)
	derived.options.Progress = nil // The runs that it counts have finished.
	derived.auto, derived.laterPeriods = e.auto, laterPeriods
	derived.addSpecs()
	return derived
}

// withSeeds returns e with the given number of seeds, and with the runs that it has.
func (e *experiment) withSeeds(seeds int) *experiment {
	s := *e.scenario
	s.Seeds = seeds
	more := e.derive(&s, nil)
	more.specs = e.specs
	for i := range e.samples {
		copy(more.samples[i], e.samples[i])
	}
	return more
}

// judgeAlone returns the SLO of strategy i in its first seeds, and those runs as [experiment.judge] takes them.
func (e *experiment) judgeAlone(i, seeds int) (result.SLO, [][]*sample) {
	runs := make([][]*sample, len(e.specs))
	runs[i] = e.samples[i][:seeds]
	outcome := average(e.estimator(), runs[i])
	return e.judgeSLO(i, &outcome, nil, runs), runs
}
