// Package lab runs experiments: it changes a scenario, simulates it, and returns the outcome. Every command that asks
// "what if?" does so through it.
//
// A [Trial] is a variant of a scenario, a kind of run and its seeds. The kinds are a plain run, which readers can
// repeat ([Trial.Normal]), a short run that only shows where to look ([Lab.Shortened] and [Trial.ScaledDown]), and a
// run through a failure ([Trial.Losing]). A [Lab] simulates batches of trials on all cores, within one budget, and
// never the same one twice. [Lab.CompareRecoveries] is the one test of whether a change makes the recovery from
// failures worse.
//
// Which trials run, and what they return, depends neither on the number of cores nor on timing.
package lab

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"math"
	"runtime"
	"slices"
	"sync"

	"golang.org/x/sync/errgroup"

	"hotslot/internal/patch"
	"hotslot/internal/run/experiment"
	"hotslot/internal/scenario"
	"hotslot/result"
	"hotslot/sim/cluster"
	"hotslot/workloads"
)

// DefaultOperations is the budget of a search for a capacity. All of it takes about ten CPU-minutes.
const DefaultOperations = 200e6

// ErrOverBudget reports that a batch has more operations than are left.
var ErrOverBudget = errors.New("the runs exceed the budget of operations")

// IsTooLarge reports whether err says that a run exceeds the budget or the limits of the simulator.
func IsTooLarge(err error) bool {
	return errors.Is(err, ErrOverBudget) || errors.Is(err, cluster.ErrTooLarge)
}

// UnlessTooLarge returns err, or nil if [IsTooLarge] holds for it.
func UnlessTooLarge(err error) error {
	if IsTooLarge(err) {
		return nil
	}
	return err
}

// CannotRun reports whether err says that a trial is too large or invalid. A valid scenario can have an invalid
// variation, as when a longer run would repeat an event more often than the loader allows.
func CannotRun(err error) bool { return IsTooLarge(err) || errors.As(err, new(scenario.Errors)) }

// A Simulator runs a scenario, with the same contract as [experiment.Run].
type Simulator func(context.Context, *scenario.Scenario, experiment.Options) (*result.Result, error)

// Options configure a [Lab]. The zero value uses all cores and has no budget.
type Options struct {
	// Options apply to every run. Jobs limits the runs of all trials together. Progress is called with the finished
	// and the total runs of a batch, starting with 0 finished, and with a total of 0 when the batch has ended.
	experiment.Options
	Operations float64   // the budget, as [Trial.Operations] counts it; 0 means no limit
	Simulate   Simulator // nil means [experiment.Run]
	// MaxJobs, if not nil, returns how many runs of a scenario fit in memory at once, or an error if none does.
	MaxJobs func(*scenario.Scenario) (int, error)
}

// A Lab simulates trials. It must be used by one goroutine at a time; see [Lab.Split].
type Lab struct {
	Budget  float64 // operations that are left
	Runs    int     // runs started so far, counting each seed
	Skipped int     // runs that did not fit in the budget

	options Options
	paid    map[trialKey]bool // the trials that it has run to their end
	pilots  map[string]Trial  // by a hash of the traffic, the first trial whose slot loads it was asked for
	*shared
}

// shared holds what a lab has in common with those that it has started.
type shared struct {
	results   memo[trialKey, *result.Result]
	slotLoads memo[trialKey, []int64]
	turns     experiment.Turns // the cores
}

// New returns a lab that has not run anything.
func New(o Options) *Lab {
	if o.Jobs <= 0 {
		o.Jobs = runtime.GOMAXPROCS(0)
	}
	if o.Keys == nil {
		o.Keys = workloads.NewCache()
	}
	if o.Simulate == nil {
		o.Simulate = experiment.Run
	}
	return &Lab{
		Budget:  cmp.Or(o.Operations, math.Inf(1)),
		options: o,
		paid:    map[trialKey]bool{},
		pilots:  map[string]Trial{},
		shared:  &shared{turns: experiment.NewTurns(o.Jobs)},
	}
}

// KeepRuns makes l keep every run, so that trials that differ only in their name, their limits or their further seeds
// share them. That takes as much memory again as the results.
func (l *Lab) KeepRuns() {
	if l.options.Cache == nil {
		l.options.Cache = new(experiment.Cache)
	}
}

// fork returns a lab with the given budget, which shares the cores and the results of l.
func (l *Lab) fork(budget float64) *Lab {
	if l.options.Turns == nil {
		l.options.Turns = l.turns
	}
	return &Lab{
		Budget: budget, options: l.options, paid: maps.Clone(l.paid), pilots: maps.Clone(l.pilots), shared: l.shared,
	}
}

// Split calls n independent searches concurrently, each with a lab that has the same cores and an equal part of the
// budget. With one budget for all, timing would decide which search runs out of it.
//
// If a search fails, Split cancels the others and returns its error.
func (l *Lab) Split(ctx context.Context, n int, search func(ctx context.Context, i int, part *Lab) error) error {
	parts := make([]*Lab, n)
	for i := range parts {
		parts[i] = l.fork(l.Budget / float64(n))
	}
	err := inParallel(ctx, n, n, func(ctx context.Context, i int) error { return search(ctx, i, parts[i]) })
	l.Budget = 0
	for _, part := range parts {
		l.Budget += part.Budget
		l.Runs += part.Runs
		l.Skipped += part.Skipped
	}
	return err
}

// A job is a trial of a batch that has to be simulated.
type job struct {
	key        trialKey
	scenario   *scenario.Scenario
	operations float64
	isProbe    bool
	maxEvents  uint64
	maxBacklog int
	settling   experiment.Settling

	done, total int // runs
	result      *result.Result
	err         error
}

// Run simulates the trials and returns a result for each, in their order. Callers share the results, and must copy
// what they modify.
//
// The operations are counted from the settings before anything starts. If they exceed the budget, Run simulates
// nothing and returns [ErrOverBudget]. An invalid trial gives [scenario.Errors]. Other errors are those of
// [experiment.Run], with nil or partial results for the trials that have not finished. A trial that exceeds the limits
// of the simulator does not stop the others.
func (l *Lab) Run(ctx context.Context, trials ...Trial) ([]*result.Result, error) {
	results := make([]*result.Result, len(trials))
	jobs, err := l.plan(trials)
	if err != nil {
		return results, err
	}
	err = l.simulate(ctx, jobs)
	byKey := map[trialKey]*result.Result{}
	for _, j := range jobs {
		byKey[j.key] = j.result
		l.paid[j.key] = j.err == nil && j.result != nil
		err = cmp.Or(err, j.err)
	}
	for i := range trials {
		key := trials[i].key()
		results[i] = byKey[key]
		if l.paid[key] {
			results[i] = l.results.known(key)
		}
	}
	return results, err
}

// RunOne is [Lab.Run] for a single trial.
func (l *Lab) RunOne(ctx context.Context, t Trial) (*result.Result, error) {
	results, err := l.Run(ctx, t)
	return results[0], err
}

// plan loads the trials that have not been simulated yet, and pays for them.
func (l *Lab) plan(trials []Trial) (jobs []*job, err error) {
	operations, runs := 0.0, 0
	for _, t := range trials {
		j := &job{key: t.key(), isProbe: t.kind == result.LightFailureRun || t.kind == result.ShortRun}
		j.maxEvents, j.maxBacklog = t.MaxEvents, t.MaxBacklog
		j.settling = t.Settling
		if l.paid[j.key] || slices.ContainsFunc(jobs, func(other *job) bool { return other.key == j.key }) {
			continue
		}
		if j.scenario, err = t.load(); err != nil {
			return nil, err
		}
		j.operations, j.total = operationsOf(j.scenario), len(j.scenario.Strategies)*j.scenario.Seeds
		operations += j.operations
		runs += j.total
		jobs = append(jobs, j)
	}
	if operations > l.Budget {
		l.Skipped += runs
		return nil, ErrOverBudget
	}
	l.Budget -= operations
	l.Runs += runs
	return jobs, nil
}

// simulate sets the result and the error of each job that it gets to. It stops at the first error that is not about
// the size of a run, and returns that.
func (l *Lab) simulate(ctx context.Context, jobs []*job) error {
	if len(jobs) == 0 {
		return nil
	}
	options, atOnce, err := l.fit(jobs)
	if err != nil {
		return err
	}
	var mu sync.Mutex
	report := func(j *job, done, total int) {
		mu.Lock()
		defer mu.Unlock()
		j.done, j.total = done, total
		done, total = 0, 0
		for _, j := range jobs {
			done += j.done
			total += j.total
		}
		l.progress(done, total)
	}
	report(jobs[0], 0, jobs[0].total)
	defer l.progress(0, 0)
	// A long trial that started last would leave the other cores idle.
	longestFirst := slices.SortedStableFunc(slices.Values(jobs), func(a, b *job) int {
		return cmp.Compare(b.operations, a.operations)
	})
	return inParallel(ctx, len(jobs), atOnce, func(ctx context.Context, i int) error {
		j, own := longestFirst[i], options
		if j.isProbe { // No page shows it, and its recording would stay in memory.
			own.Playback = nil
		}
		own.MaxEvents, own.MaxBacklog = j.maxEvents, j.maxBacklog
		own.Settling = j.settling
		own.Progress = func(done, total int) { report(j, done, total) }
		j.result, j.err = l.results.get(ctx, j.key, func() (*result.Result, error) {
			return l.options.Simulate(ctx, j.scenario, own)
		})
		return UnlessTooLarge(j.err)
	})
}

func (l *Lab) progress(done, total int) {
	if l.options.Progress != nil {
		l.options.Progress(done, total)
	}
}

// fit returns the options for the runs of a batch, and how many of its jobs may be in progress at once.
func (l *Lab) fit(jobs []*job) (o experiment.Options, atOnce int, err error) {
	o = l.options.Options
	for _, j := range jobs {
		if l.options.MaxJobs != nil {
			most, err := l.options.MaxJobs(j.scenario)
			if err != nil {
				return o, 0, err
			}
			o.Jobs = min(o.Jobs, most)
		}
	}
	// Each job also runs its own seeds in parallel, so several jobs must take turns.
	if o.Turns == nil && len(jobs) > 1 {
		o.Turns = experiment.NewTurns(o.Jobs)
	}
	return o, o.Jobs, nil
}

// inParallel calls task for 0 to n-1 in that order, with the given number of calls at once. The first error cancels
// the other calls and is returned.
func inParallel(ctx context.Context, n, atOnce int, task func(ctx context.Context, i int) error) error {
	if n == 1 {
		return task(ctx, 0)
	}
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(atOnce)
	for i := range n {
		group.Go(func() error { return task(ctx, i) })
	}
	return group.Wait()
}

// AskEachCase answers a question for the other cases of the unknown inputs of s, and stores the answers in e, which is
// the evidence of its result. The answers to s as it is written are given. Errors are those of ask, or
// [scenario.Errors] for an invalid case.
func AskEachCase(s *scenario.Scenario, e *result.Evidence, asWritten []result.Answer,
	ask func(other *scenario.Scenario, changes patch.Patch) ([]result.Answer, error),
) error {
	return e.AskEachCase(asWritten, func(changes patch.Patch) ([]result.Answer, error) {
		other, err := s.Apply(scenario.Variant{Shared: changes})
		if err != nil {
			return nil, err
		}
		return ask(other, changes)
	})
}

// RunCases runs the other cases of the unknown inputs of s, and adds the outcomes to the evidence in
// r, the result of s as it is written.
func (l *Lab) RunCases(ctx context.Context, s *scenario.Scenario, r *result.Result) error {
	return AskEachCase(s, &r.Scenario.Evidence, r.Answers(),
		func(other *scenario.Scenario, _ patch.Patch) ([]result.Answer, error) {
			r, err := l.RunOne(ctx, AsWritten(other))
			if err != nil {
				return nil, err
			}
			return r.Answers(), nil
		})
}
