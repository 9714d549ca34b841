package capacity

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"runtime"
	"slices"
	"sync"

	"hotslot/internal/run/experiment"
	"hotslot/internal/scenario"
	"hotslot/result"
	"hotslot/sim/cluster"
)

// DefaultOperations is the default budget of a [Searcher]. All of it takes about ten CPU-minutes.
const DefaultOperations = 200e6

// DefaultMaxCPU is the customary limit on CPU utilization when sizing a cluster.
const DefaultMaxCPU = 0.7

var (
	// ErrTooLarge reports that a run exceeds what is left of the budget, or the limits of the simulator.
	ErrTooLarge = errors.New("the run is too large")
	// ErrUnlimited is returned for a closed-loop scenario that has no limits, because such
	// a scenario passes at any load.
	ErrUnlimited = errors.New("the workload is closed loop, so it never overloads the cluster. " +
		"Set an SLO, such as --slo 'p99 < 5ms'")
	// ErrNoOperations reports that a run had nothing to measure.
	ErrNoOperations = errors.New("no operations fall within the measurement window. Increase the duration or the rate")
)

// A Searcher answers capacity questions about a scenario. It must be used by one goroutine at a time.
//
// All of its runs share one budget of operations. Their number is computed from the settings before a run
// starts, so answers depend neither on the machine nor on timing. A run is never simulated or paid for twice.
type Searcher struct {
	Budget  float64 // operations that are left, with one for each key of a multi-key operation
	Runs    int     // runs started so far, counting each seed
	Skipped int     // runs that did not fit in the budget
	// Curve holds the shares of the maximum throughput at which [Searcher.MaxThroughput] also measures latency.
	Curve []float64

	scenario  *scenario.Scenario
	options   experiment.Options
	session   *experiment.Session
	finished  map[string]*result.Check // by trial.key
	slotLoads map[string][]int64       // by a hash of the traffic
}

// NewSearcher returns a Searcher for s with a budget of [DefaultOperations].
func NewSearcher(s *scenario.Scenario, o experiment.Options) *Searcher {
	return &Searcher{
		Budget:    DefaultOperations,
		Curve:     []float64{0.25, 0.5, 0.75},
		scenario:  s,
		options:   o,
		session:   experiment.NewSession(cmp.Or(o.Jobs, runtime.GOMAXPROCS(0))),
		finished:  map[string]*result.Check{},
		slotLoads: map[string][]int64{},
	}
}

// A Query describes a cluster, its load, and what it must meet besides the SLO of its strategy.
type Query struct {
	Strategy string   // empty selects the baseline
	Set      []string // overrides, such as "cluster.primaries=12"
	Load     float64  // multiple of the scenario's load; 0 means 1
	MaxLoad  float64  // if not 0, [Searcher.MaxThroughput] stops once it has confirmed this load
	AtPeak   bool     // hold steps and ramps at their highest rate, because an average would hide the peak
	Headroom Headroom
	Kill     string // if not empty, nodes from whose loss the cluster must recover; see [Searcher.Lose]
	Fidelity Fidelity

	variesLoad bool // the query is a step of a search for the maximum load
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
	// Confirmed is like Plain, but the SLO must also hold with [Margin] times the load and with more rare
	// commands, in seeds that no search uses.
	Confirmed Fidelity = iota
	// Plain uses ordinary runs with the scenario's seeds.
	Plain
	// Normal is like Plain, but leaves out snapshots and failures.
	Normal
	// Estimated uses one short run. It leaves out rare commands, bursts, snapshots and failures, and is
	// therefore optimistic.
	Estimated
)

// Check simulates the runs that q asks for until one of them does not meet its thresholds. The first is the
// cluster in normal operation. If there is an error, such as [ErrTooLarge], Check also returns the runs so far.
func (s *Searcher) Check(ctx context.Context, q Query) (result.Checks, error) {
	t, err := newTrial(s.scenario, q)
	if err != nil {
		return nil, err
	}
	normal := t.normal()
	if q.Fidelity == Estimated {
		short, err := s.shortened(normal.withHeadroom(q.Headroom))
		if err != nil {
			return nil, err
		}
		return s.runAll(ctx, short)
	}
	trials := []trial{normal.withHeadroom(q.Headroom)}
	if q.Fidelity == Normal {
		return s.runSettled(ctx, trials[0])
	}
	if t.settings.Node.Forks() && !t.hasEvents() {
		trials = append(trials, normal.duringSnapshots())
	}
	if q.Fidelity == Confirmed {
		trials = append(trials, normal.withMargin())
	}
	var all result.Checks
	for _, next := range trials {
		checks, err := s.runSettled(ctx, next)
		more := next.withMoreSeeds() // The interval of a few seeds is very wide.
		if err == nil && next.kind == result.MarginRun && isLikelyMet(&checks[0].SLO) && more.operations() <= s.Budget {
			checks, err = s.runSettled(ctx, more)
		}
		all = append(all, checks...)
		if err != nil || !all.Passed() {
			return all, err
		}
	}
	if q.Kill == "" {
		return all, nil
	}
	failure, err := s.Lose(ctx, q, q.Kill, math.Inf(1))
	if failure != nil {
		all = append(all, failure)
	}
	return all, err
}

// runSettled simulates t. If its verdict depends on its start, it repeats t with longer warm-ups, unless the
// scenario states the warm-up or has something at a fixed time.
func (s *Searcher) runSettled(ctx context.Context, t trial) (result.Checks, error) {
	const repeats = 2
	checks, err := s.runAll(ctx, t)
	for range repeats {
		if err != nil || !checks[0].SLO.DependsOnStart() || t.states("warmup") || t.isTimed() || t.varies() {
			break
		}
		u := checks[0].Strategy.Unsettled
		t.settings.Warmup = u.Warmup()
		if !u.EndsWithWarmup() || t.operations() > s.Budget {
			break
		}
		checks, err = s.runAll(ctx, t)
	}
	return checks, err
}

// isLikelyMet reports whether the means over the seeds meet an SLO, but their confidence intervals do not.
func isLikelyMet(slo *result.SLO) bool {
	return slo.Verdict == result.Inconclusive && slo.Distance <= 1 && !slo.DependsOnStart()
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

// runAll simulates the trials concurrently if the budget covers all of them. It returns the results of those
// that have finished, in order. Callers share them and must not modify them.
func (s *Searcher) runAll(ctx context.Context, trials ...trial) (result.Checks, error) {
	checks := make(result.Checks, len(trials))
	var tasks []func() error
	operations, runs := 0.0, 0
	for i, t := range trials {
		if checks[i] = s.finished[t.key()]; checks[i] != nil {
			continue
		}
		operations += t.operations()
		runs += t.seeds
		tasks = append(tasks, func() (err error) {
			checks[i], err = s.simulate(ctx, t)
			return err
		})
	}
	if operations > s.Budget {
		s.Skipped += runs
		return nil, ErrTooLarge
	}
	s.Budget -= operations
	s.Runs += runs
	err := inParallel(tasks)
	for i, t := range trials {
		s.finished[t.key()] = checks[i]
	}
	return slices.DeleteFunc(checks, func(c *result.Check) bool { return c == nil }), err
}

// simulate runs t with its limits as the SLO. A plain run is first written as an ordinary scenario and loaded
// again, so that it cannot have a setting that a file could not.
func (s *Searcher) simulate(ctx context.Context, t trial) (*result.Check, error) {
	one := *t.scenario
	one.Strategies = []scenario.Strategy{{Name: t.name(), Settings: t.settings}}
	if t.kind != result.ShortRun {
		derived, err := s.scenario.Derive(t.plainRun())
		if err != nil {
			return nil, err
		}
		one = *derived
	}
	one.Seed, one.Seeds = t.seed, t.seeds
	one.Assertions, one.SLO = nil, slices.Clone(t.limits)
	for i := range one.SLO {
		l := &one.SLO[i]
		l.Strategy = t.name()
		if l.Quantity.IsUtilization { // The diagnosis explains a lack of headroom only if its limit counts as stated.
			l.IsDefault = false
		}
	}
	r, err := s.session.Run(ctx, &one, s.options)
	if errors.Is(err, cluster.ErrTooLarge) {
		return nil, ErrTooLarge
	} else if err != nil {
		return nil, err
	}
	if t.load >= 1 && len(t.settings.Workloads) > 0 && r.Strategies[0].NoOperations() && t.kind != result.ShortRun {
		return nil, fmt.Errorf("strategy %s: %w", t.written().Name, ErrNoOperations)
	}
	return t.summarize(&r.Strategies[0]), nil
}

// inParallel runs the tasks concurrently and returns the first error in their order.
func inParallel(tasks []func() error) error {
	errs := make([]error, len(tasks))
	var wg sync.WaitGroup
	for i, task := range tasks {
		wg.Go(func() { errs[i] = task() })
	}
	wg.Wait()
	return cmp.Or(errs...)
}

// UnlessTooLarge returns err, or nil if it is [ErrTooLarge].
func UnlessTooLarge(err error) error {
	if errors.Is(err, ErrTooLarge) {
		return nil
	}
	return err
}
