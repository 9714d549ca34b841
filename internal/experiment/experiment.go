// Package experiment runs a scenario: every strategy with every seed, on as many workers as there are cores. It says
// what differs and how surely, and evaluates the thresholds.
package experiment

import (
	"context"
	"errors"
	"fmt"
	"math"
	"reflect"
	"runtime"
	"runtime/debug"
	"slices"
	"sync"

	"hotslot/internal/diagnosis"
	"hotslot/internal/measurement"
	"hotslot/internal/scenario"
	"hotslot/result"
	"hotslot/sim/cluster"
	"hotslot/sim/cost"
	"hotslot/workloads"
)

// Options say how a scenario is run. They do not change its result.
type Options struct {
	Jobs int // runs at a time; 0 is one for each core
	// Progress, if not nil, is called with the number of finished runs and their
	// total after each run.
	// It is called by one goroutine at a time.
	Progress func(done, of int)
	Lines    bool           // keep the timeline of every run
	Dumps    []cluster.Dump // what nodes are asked in the run of the first seed
	Record   *Focus         // record the run of the first seed, for pictures; nil: do not
	Cache    *Cache         // of runs; nil: none
}

// A Focus says of which commands a recording has the slowest; the zero value means all.
type Focus = measurement.Focus

// Run runs every strategy with every seed. If the context is done before the end, it returns the finished part, marked
// as partial, and the context's error. If some strategies are too large to be run, it returns the result of the
// others, and a cluster.ErrOverrun for each. Other errors are those of cluster.Run, without a result.
func Run(ctx context.Context, s *scenario.Scenario, opts Options) (*result.Result, error) {
	return runWith(ctx, s, opts, workloads.NewCache())
}

// Repeatedly returns a Run that keeps the tables of keys for the next time. To build them takes longer than a short
// run.
func Repeatedly() func(context.Context, *scenario.Scenario, Options) (*result.Result, error) {
	cache := workloads.NewCache()
	return func(ctx context.Context, s *scenario.Scenario, opts Options) (*result.Result, error) {
		return runWith(ctx, s, opts, cache)
	}
}

// runWith is Run with a cache that several experiments share.
func runWith(ctx context.Context, s *scenario.Scenario, opts Options, cache *workloads.Cache) (*result.Result, error) {
	e := &experiment{scenario: s, options: opts, cache: cache, overruns: overruns{of: map[int]*RunError{}}}
	if err := e.prepare(ctx); err != nil {
		return nil, err
	}
	overrun, err := e.runSeeds(ctx)
	if err != nil && !errors.Is(err, context.Canceled) && !errors.Is(err, context.DeadlineExceeded) {
		return nil, err
	}
	if len(e.plans) == 0 {
		return nil, overrun
	}
	return e.result(err != nil), errors.Join(err, overrun)
}

// A RunError says which run failed. It wraps a *checker.Violation, cluster.ErrOverrun or a *Panic.
type RunError struct {
	Strategy string
	Seed     uint64
	Err      error
	Lines    []result.Line // the timeline up to then, if it was asked for and an invariant did not hold
}

// Error returns the strategy, the seed and the error.
func (e *RunError) Error() string {
	return fmt.Sprintf("strategy %s, seed %d: %v", e.Strategy, e.Seed, e.Err)
}

// Unwrap returns the error of the run.
func (e *RunError) Unwrap() error { return e.Err }

// A Panic is a bug of the simulator that ended a run.
type Panic struct {
	Value any
	Stack []byte // of the run's goroutine
}

// Error returns the value of the panic.
func (p *Panic) Error() string { return fmt.Sprintf("internal error: %v", p.Value) }

type experiment struct {
	scenario *scenario.Scenario
	options  Options
	cache    *workloads.Cache
	plans    []*plan
	samples  [][]*sample // by strategy and seed; nil where not finished
	shard    Shard       // whose runs are made
	overruns overruns
	auto     *result.Auto // how the number of seeds came about; nil: it was given
}

// prepare builds the tables that runs share. With a cache of runs it leaves that to the first run that needs them.
func (e *experiment) prepare(ctx context.Context) error {
	for _, s := range e.scenario.Strategies {
		p := &plan{strategy: s, wanted: e.wantedOf(s.Name)}
		p.build = sync.OnceValues(func() (*plan, error) { return newPlan(s, p.wanted, e.cache) })
		e.plans = append(e.plans, p)
		e.samples = append(e.samples, make([]*sample, e.scenario.Seeds))
		if e.options.Cache != nil {
			continue
		}
		_, err := until(ctx, p.build)
		switch fault := (*Panic)(nil); {
		case ctx.Err() != nil: // so no run will begin
		case errors.As(err, &fault):
			return &RunError{Strategy: s.Name, Seed: e.seed(0), Err: err}
		case err != nil:
			return err
		}
	}
	return nil
}

// wantedOf returns the quantities of a strategy that thresholds name.
func (e *experiment) wantedOf(strategy string) []measurement.Quantity {
	var wanted []measurement.Quantity
	add := func(name string, q measurement.Quantity) {
		for _, q := range []measurement.Quantity{q, q.AtMost()} {
			if name == strategy && indexOf(wanted, q) < 0 {
				wanted = append(wanted, q)
			}
		}
	}
	for _, t := range e.scenario.Thresholds {
		add(t.Strategy, t.Quantity)
		if t.Reference != nil {
			add(t.Reference.Strategy, t.Reference.Quantity)
		}
	}
	return wanted
}

func indexOf(all []measurement.Quantity, q measurement.Quantity) int {
	return slices.IndexFunc(all, func(o measurement.Quantity) bool { return reflect.DeepEqual(o, q) })
}

// seed returns the i-th seed.
func (e *experiment) seed(i int) uint64 { return e.scenario.Seed + uint64(i) }

// runAll distributes the runs of all seeds but some first ones by index over the workers. All strategies of a seed come
// before the next seed, so that an interrupted experiment can be compared.
func (e *experiment) runAll(ctx context.Context, from int) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	total := len(e.plans) * e.scenario.Seeds
	workers := e.options.Jobs
	if workers <= 0 {
		workers = runtime.GOMAXPROCS(0)
	}
	var mu sync.Mutex
	next, done := from*len(e.plans), from*len(e.plans)
	take := func() (int, bool) {
		mu.Lock()
		defer mu.Unlock()
		next++
		return next - 1, next <= total && ctx.Err() == nil
	}
	finish := func() {
		mu.Lock()
		defer mu.Unlock()
		if done++; e.options.Progress != nil {
			e.options.Progress(done, total)
		}
	}
	var wg sync.WaitGroup
	for range min(workers, total-done) {
		wg.Go(func() {
			for i, ok := take(); ok; i, ok = take() {
				seed, strategy := i/len(e.plans), i%len(e.plans)
				if e.shard.Has(i) && e.samples[strategy][seed] == nil && !e.overruns.known(strategy) {
					s, err := e.runOne(ctx, e.plans[strategy], e.seed(seed))
					if err != nil && !e.overruns.took(strategy, err) {
						cancel(err)
						return
					}
					e.samples[strategy][seed] = s
				}
				finish()
			}
		})
	}
	wg.Wait()
	if done == total {
		return nil
	}
	return context.Cause(ctx)
}

// runOne runs a plan with a seed. Panics become errors.
func (e *experiment) runOne(ctx context.Context, p *plan, seed uint64) (*sample, error) {
	options, first := e.options, seed == e.seed(0)
	cache, key := options.Cache, ""
	if options.Lines || first && options.Dumps != nil { // which it does not keep
		cache = nil
	}
	if cache != nil {
		key = cache.key(p, seed, first, options.Record)
		if s := cache.load(key, p); s != nil {
			return s, nil
		}
	}
	s, err := until(ctx, func() (*sample, error) {
		whole, err := p.build()
		if p.strategy.Settings.Random() {
			whole, err = planOfSeed(p.strategy, seed, p.wanted, e.cache)
		}
		if err != nil {
			return nil, err
		}
		return whole.run(ctx, seed, options, first)
	})
	if cache != nil && err == nil {
		cache.save(key, s)
	}
	if err != nil && ctx.Err() == nil {
		run := &RunError{Strategy: p.strategy.Name, Seed: seed, Err: err}
		if s != nil {
			run.Lines = s.lines
		}
		return nil, run
	}
	return s, err
}

// result combines the finished runs. A seed counts only if it finished under every strategy.
func (e *experiment) result(partial bool) *result.Result {
	s := e.scenario
	settings := &s.Strategies[0].Settings
	r := &result.Result{Schema: result.Schema, Scenario: scenarioOf(s),
		Duration: settings.Duration.Seconds(), Warmup: settings.Warmup.Seconds(), Partial: partial,
		Wanted: s.Seeds, Auto: e.auto,
		Baseline: s.Baseline(), Model: modelOf(&s.Strategies[s.Baseline()].Settings)}
	if e.options.Record != nil {
		r.Scenario.Text = s.Text
	}
	finished := e.finished()
	for _, i := range finished {
		r.Seeds = append(r.Seeds, e.seed(i))
	}
	paired := e.paired(finished)
	for i, p := range e.plans {
		for _, sample := range paired[i] {
			r.Simulated.Operations += sample.operations
			r.Simulated.Events += sample.events
			r.Simulated.Seconds += (p.strategy.Settings.Warmup + p.strategy.Settings.Duration).Seconds()
			r.Lines = append(r.Lines, sample.lines...)
			r.Dumps = append(r.Dumps, sample.dumps...)
		}
		st := average(e.estimator(), paired[i])
		inOrder(st.Workloads, &s.Strategies[i].Settings)
		st.Name, st.Changes = p.strategy.Name, map[string]any{}
		if rec := st.Recording; rec != nil { // overriding a swept setting is an error
			rec.Levers = slices.DeleteFunc(rec.Levers, func(l result.Lever) bool { return s.Sweeps(l.Path) })
		}
		st.Cost.PricePerMonth, r.Currency = s.Prices.PerMonth(st.Cost.Machines, st.Cost.ZoneBytes)
		for k, j := range finished {
			st.Runs = append(st.Runs, figureOf(e.seed(j), &paired[i][k].Strategy))
		}
		for _, c := range p.strategy.Changes {
			st.Changes[c.Path] = c.Value
		}
		r.Strategies = append(r.Strategies, st)
	}
	for i := range r.Strategies {
		if i != r.Baseline && len(finished) > 0 {
			r.Strategies[i].Comparison = compare(e.estimator(), r.Strategies[r.Baseline].Name, paired[i],
				paired[r.Baseline])
		}
	}
	for _, t := range s.Thresholds {
		r.Thresholds = append(r.Thresholds, e.judge(t, paired))
	}
	diagnosis.Add(r)
	return r
}

// scenarioOf says which scenario was run, and by what.
func scenarioOf(s *scenario.Scenario) result.Scenario {
	return result.Scenario{Title: s.Title, File: s.File, Hash: s.Hash, About: s.About, By: Version(), Strategies: s.Declared}
}

// release is set by the linker, see .ci/release.
var release string

// Version returns the version of the simulator: that of its release, or else what Go knows of the build.
func Version() string {
	if build, ok := debug.ReadBuildInfo(); ok && release == "" {
		return build.Main.Version
	}
	return release
}

// modelOf sums up the simulated cluster.
func modelOf(s *scenario.Settings) result.Model {
	profile := cost.Spec{Profile: s.Node.Costs.Profile}
	costs, _ := s.Node.Costs.Resolve() // an error would have ended the experiment
	changed := !reflect.DeepEqual(s.Node.Costs, profile)
	gets := costs.GetsPerSecond()
	if math.IsInf(gets, 0) {
		gets = 0
	}
	kind := ""
	if !s.Cluster.HasSlots() && s.Cluster.Members() == 0 {
		kind = string(s.Cluster.Kind)
	}
	return result.Model{Gets: gets, Kind: kind, Version: s.Cluster.Rules(), Primaries: s.Cluster.Primaries,
		Replicas: s.Cluster.Replicas.Most(), Costs: profile.Profile, CostsChanged: changed,
		Members: s.Cluster.Members(), Loopback: !changed && cost.IsLoopback(profile.Profile)}
}

// finished returns the indices of the seeds that were run under every strategy.
func (e *experiment) finished() []int {
	var finished []int
	for i := range e.scenario.Seeds {
		if !slices.ContainsFunc(e.samples, func(of []*sample) bool { return of[i] == nil }) {
			finished = append(finished, i)
		}
	}
	return finished
}

// paired returns the samples of some seeds, by strategy.
func (e *experiment) paired(seeds []int) [][]*sample {
	paired := make([][]*sample, len(e.plans))
	for i := range e.plans {
		for _, j := range seeds {
			paired[i] = append(paired[i], e.samples[i][j])
		}
	}
	return paired
}

// judge evaluates a threshold on the seeds that are finished. Where a value is only a lower bound, the threshold
// passes only if it would with any larger one, and does not fail for being too low.
func (e *experiment) judge(t scenario.Threshold, paired [][]*sample) result.Threshold {
	is := e.judgeAsMeasured(t, paired)
	open := !t.EachSeed && is.Value < is.Limit && !is.Never &&
		slices.Contains(e.values(t.Strategy, t.Quantity.AtMost(), paired), never)
	for _, worst := range worstCases(t) {
		open = open || is.Verdict == result.Pass && e.judgeAsMeasured(worst, paired).Verdict != result.Pass
	}
	if open {
		is.Verdict, is.Why = result.Inconclusive, result.CutShort
	}
	return is
}

func (e *experiment) judgeAsMeasured(t scenario.Threshold, paired [][]*sample) result.Threshold {
	values := e.values(t.Strategy, t.Quantity, paired)
	if t.Reference == nil {
		return judge(e.estimator(), t, values, nil)
	}
	return judge(e.estimator(), t, values, e.values(t.Reference.Strategy, t.Reference.Quantity, paired))
}

// values returns a quantity of a strategy, seed by seed.
func (e *experiment) values(strategy string, q measurement.Quantity, paired [][]*sample) []float64 {
	i := slices.IndexFunc(e.plans, func(p *plan) bool { return p.strategy.Name == strategy })
	if i < 0 {
		return nil // it was too large to be run
	}
	j := indexOf(e.plans[i].wanted, q)
	var values []float64
	for _, s := range paired[i] {
		values = append(values, s.values[j])
	}
	return values
}
