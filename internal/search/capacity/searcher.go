package capacity

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"hotslot/internal/patch"
	"hotslot/internal/run/lab"
	"hotslot/internal/scenario"
	"hotslot/internal/scenario/threshold"
	"hotslot/result"
)

// DefaultMaxCPU is the customary limit on CPU utilization when sizing a cluster.
const DefaultMaxCPU = result.DefaultMaxCPU

var (
	// ErrUnlimited is returned for a closed-loop scenario that has no limits, because such
	// a scenario passes at any load.
	ErrUnlimited = errors.New("the workload is closed loop, so it never overloads the cluster. " +
		"Set an SLO, such as --slo 'p99 < 5ms'")
	// ErrNoOperations reports that a run had nothing to measure.
	ErrNoOperations = errors.New("no operations fall within the measurement window. Increase the duration or the rate")
)

// A Searcher answers capacity questions about a scenario, with the runs and within the budget of its lab. It must be
// used by one goroutine at a time.
type Searcher struct {
	Lab *lab.Lab

	scenario *scenario.Scenario
	// refuted is the last run in which a doubt has hidden a miss, or nil; see [Searcher.longEnough].
	refuted *result.Check
}

// NewSearcher returns a Searcher for s.
func NewSearcher(l *lab.Lab, s *scenario.Scenario) *Searcher {
	return &Searcher{Lab: l, scenario: s}
}

// A Query describes a cluster, its load, and what it must meet besides the SLO of its strategy.
type Query struct {
	Strategy string      // empty selects the baseline
	Patch    patch.Patch // changes to that strategy
	Load     float64     // multiple of the scenario's load; 0 means 1
	// AtPeak holds steps and ramps at their highest rate, because an average would hide the peak. Another run goes
	// through them as they are written, with the jobs at their own times.
	AtPeak   bool
	Headroom Headroom
	Kill     string // if not empty, nodes from whose loss the cluster must recover; see [Searcher.Lose]
	// RecoveryMargin lowers the limits on the duration of a failure by this share, such as 0.25.
	RecoveryMargin float64
	SeedOffset     uint64 // for a failure; it is added to the scenario's seed
	AtWorstTime    bool   // for a failure; see [lab.Trial.AtWorstTimes]
	Fidelity       Fidelity

	variesLoad bool // the query is a step of a search for the maximum load
	isProbe    bool // its runs only show where to look or draw a curve, so they need only the first seed
}

// trial loads the strategy that q describes, at its load.
func (s *Searcher) trial(q Query) (lab.Trial, error) {
	t, err := s.asWritten(q)
	if err != nil || !q.AtPeak || t.HasEvents() { // Events are timed against the steps and ramps.
		return t, err
	}
	if _, hasOwnRun := t.ThroughSchedule(); hasOwnRun { // A nightly job does not come on top of the evening peak.
		t = t.WithoutDailyJobs()
	}
	return t.AtPeak(), nil
}

// asWritten is like trial, but ignores q.AtPeak.
func (s *Searcher) asWritten(q Query) (lab.Trial, error) {
	t, err := lab.NewTrial(s.scenario, scenario.Variant{Base: q.Strategy, Patch: q.Patch})
	if err != nil {
		return t, err
	}
	t = t.WithoutLimits(q.ignores)
	if q.variesLoad || q.Load > 1 {
		t = t.LimitingRefusals()
	}
	if q.isProbe {
		t = t.WithFirstSeed()
	}
	if !t.HasEvents() {
		t = t.WithoutLimits(lab.RefersToEvent)
	}
	return t.Scaled(cmp.Or(q.Load, 1)), nil
}

// A Headroom limits the share of each resource that the busiest node may use in normal operation. It does not
// apply during snapshots and failures, which is what it is for. Zero means no limit.
type Headroom struct {
	CPU     float64 // of the main thread, and of the CPU limit
	Memory  float64 // of maxmemory, counting the keys that would be evicted; may exceed 1
	Network float64 // of the baseline bandwidth
}

// A Fidelity says which runs answer a [Query].
type Fidelity int

const (
	// Confirmed is like Plain, but the SLO must also hold with [lab.Margin] times the load and with more rare
	// commands, in seeds that no search uses, and in a run that reaches the nodes' save rule.
	Confirmed Fidelity = iota
	// Plain uses ordinary runs with the scenario's seeds.
	Plain
	// Normal is like Plain, but has only its first run.
	Normal
	// Estimated uses one short run. It leaves out rare commands, bursts, snapshots and failures, and is
	// therefore optimistic.
	Estimated
)

// Check simulates the runs that q asks for until one of them does not meet its thresholds. The first is the
// cluster in normal operation. If there is an error, such as [lab.ErrOverBudget], Check also returns the runs so far.
func (s *Searcher) Check(ctx context.Context, q Query) (result.Checks, error) {
	t, err := s.trial(q)
	if err != nil {
		return nil, err
	}
	normal := t.Normal()
	if q.Fidelity == Estimated {
		short, err := s.Lab.Shortened(withHeadroom(normal, q.Headroom))
		if err != nil {
			return nil, err
		}
		return s.runAll(ctx, short)
	}
	first, err := s.longEnough(ctx, withHeadroom(normal, q.Headroom))
	if err != nil {
		return nil, err
	}
	if q.Fidelity == Normal {
		return s.runSettled(ctx, first)
	}
	trials := []lab.Trial{first}
	written, err := s.asWritten(q)
	if err != nil {
		return nil, err
	}
	complete := normal // has all of the load
	if schedule, ok := written.ThroughSchedule(); ok && q.AtPeak {
		trials = append(trials, withHeadroom(schedule, q.Headroom))
		if !schedule.IsExcerpt() { // Otherwise the jobs are at the peak.
			complete = schedule
		}
	}
	if t.Settings().Node.Forks() && !t.HasEvents() { // A run is too short to reach a save rule by itself.
		trials = append(trials, normal.DuringSnapshots())
	}
	if q.Fidelity == Confirmed {
		trials = append(trials, complete.WithMargin())
		if forks, ok := normal.ThroughForks(); ok {
			trials = append(trials, forks)
		}
	}
	var all result.Checks
	for _, next := range trials {
		checks, err := s.runSettled(ctx, next)
		if err == nil && next.Kind() == result.MarginRun && checks[0].SLO.NeedsSeeds() {
			// The interval of a few seeds is very wide, and would cost the answer a step for no reason.
			if more := next.WithMoreSeeds(); more.Operations() <= s.Lab.Budget {
				checks, err = s.runSettled(ctx, more)
			}
		}
		if err == nil && all == nil && q.Fidelity == Confirmed {
			checks, err = s.testDoubts(ctx, next, checks[0])
		}
		all = append(all, checks...)
		if err != nil || !all.Passed() {
			return all, err
		}
	}
	if q.Kill == "" {
		return all, nil
	}
	failure, err := s.Lose(ctx, q, q.Kill)
	if failure != nil {
		all = append(all, failure)
	}
	return all, err
}

// longEnough returns t with the duration that has shown a hidden miss, if t passes with the same doubt and that
// duration refutes it too. Any other trial keeps its duration and its doubts, because a longer run can dilute a miss.
func (s *Searcher) longEnough(ctx context.Context, t lab.Trial) (lab.Trial, error) {
	if s.refuted == nil {
		return t, nil
	}
	checks, err := s.runSettled(ctx, t) // The lab does not repeat these runs for the caller.
	if err != nil {
		return t, err
	}
	hasHiddenMiss := func(d result.Doubt) bool { return s.refuted.SLO.Gaps().Has(d.Kind) }
	isSuspect := checks.Passed() && slices.ContainsFunc(checks[0].SLO.Testable(result.TimeRoot), hasHiddenMiss)
	longer, helps := t.Lengthened(s.refuted)
	if !isSuspect || !helps {
		return t, nil
	}
	checks, err = s.runSettled(ctx, longer)
	if err != nil || checks.Passed() {
		return t, err
	}
	return longer, nil
}

// testDoubts returns c, the outcome of t, with its doubts settled as far as the budget allows. If one of them hides a
// miss, it returns the outcome of the longer run instead, which has the cause.
func (s *Searcher) testDoubts(ctx context.Context, t lab.Trial, c *result.Check) (result.Checks, error) {
	test, hasDoubts := t.TestingDoubts(&c.SLO)
	if !hasDoubts {
		return result.Checks{c}, nil
	}
	tested, err := s.runSettled(ctx, test)
	if err != nil {
		return result.Checks{c}, err
	}
	// A high load must not pass only because its test is too costly, if that of the scenario's load finds a miss.
	if _, isOpen := t.TestingDoubts(&tested[0].SLO); !isOpen || c.Load <= 1 {
		return tested, nil
	}
	lighter, err := s.runAll(ctx, test.Scaled(1/c.Load))
	if err != nil || lighter[0].SLO.HiddenMiss() == nil {
		return tested, err
	}
	if longer, helps := t.Lengthened(lighter[0]); helps {
		return s.runAll(ctx, longer)
	}
	tested[0].SLO.Doubts, tested[0].SLO.Verdict = lighter[0].SLO.Doubts, result.Inconclusive
	return tested, nil
}

// runSettled simulates t. If that is too short for a verdict, it repeats t for longer; see [lab.Trial.Lengthened].
func (s *Searcher) runSettled(ctx context.Context, t lab.Trial) (result.Checks, error) {
	const repeats = 2 // A run can only show a start that ends within it, so the first estimate may be too short.
	checks, err := s.runAll(ctx, t)
	for i := 0; i < repeats && err == nil; i++ {
		longer, helps := t.Lengthened(checks[0])
		if !helps || longer.Operations() > s.Lab.Budget {
			break
		}
		t = longer
		checks, err = s.runAll(ctx, t)
	}
	return checks, err
}

// CheckNormal returns the only run of q at the fidelity Normal.
func (s *Searcher) CheckNormal(ctx context.Context, q Query) (*result.Check, error) {
	q.Fidelity = Normal
	checks, err := s.Check(ctx, q)
	if err != nil {
		return nil, err
	}
	return checks[0], nil
}

// runAll simulates the trials, and returns the outcomes of those that have finished, in order.
func (s *Searcher) runAll(ctx context.Context, trials ...lab.Trial) (checks result.Checks, err error) {
	explained := slices.Clone(trials)
	for i := range explained {
		explained[i].Limits = withStatedHeadroom(trials[i].Limits)
	}
	results, err := s.Lab.Run(ctx, explained...)
	for i, r := range results {
		if r == nil || r.Partial {
			continue
		}
		t := &trials[i]
		c := t.Check(&r.Strategies[0])
		// A light or a short run may well be empty, but one at the scenario's load would pass without proving anything.
		if c.Load >= 1 && c.Kind != result.ShortRun && len(t.Settings().Workloads) > 0 && c.Strategy.NoOperations() {
			return nil, fmt.Errorf("strategy %s: %w", c.Run.Base, ErrNoOperations)
		}
		if c.SLO.HiddenMiss() != nil {
			s.refuted = c
		}
		checks = append(checks, c)
	}
	return checks, err
}

// withStatedHeadroom returns the limits with those on utilization marked as stated. The diagnosis explains a lack of
// headroom only then.
func withStatedHeadroom(limits []threshold.Threshold) []threshold.Threshold {
	limits = slices.Clone(limits)
	for i := range limits {
		limits[i].IsDefault = limits[i].IsDefault && !limits[i].Quantity.IsUtilization
	}
	return limits
}
