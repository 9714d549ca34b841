// Package experiment runs scenarios and draws statistical conclusions from them.
//
// [Run] simulates every strategy with every seed, in parallel, combines the runs into
// means with confidence intervals, and evaluates the thresholds. A [Cache] avoids
// repeating runs, and [RunPart] and [Merge] split the work across machines. Every run
// simulates the settings that it is given; searches and their shortcuts are in package lab.
//
// All strategies use the same seeds, so comparisons are paired by seed. Results do not
// depend on the number of cores. The cluster model itself is in package sim and its
// subpackages.
package experiment

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"reflect"
	"runtime"
	"runtime/debug"
	"slices"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"hotslot/internal/metric"
	"hotslot/internal/run/collect"
	"hotslot/internal/run/diagnosis"
	"hotslot/internal/run/playback"
	"hotslot/internal/run/ranking"
	"hotslot/internal/scenario"
	"hotslot/internal/scenario/diff"
	"hotslot/internal/scenario/threshold"
	"hotslot/result"
	"hotslot/sim/checker"
	"hotslot/sim/cluster"
	"hotslot/sim/cost"
	"hotslot/workloads"
)

// Options control how a scenario is run and what is recorded. They do not change the
// simulated behavior.
type Options struct {
	Jobs int // number of concurrent runs; 0 means one per core
	// Progress, if not nil, is called with the number of finished runs and their
	// total after each run.
	// It is called by one goroutine at a time.
	Progress func(done, of int)
	Events   bool           // keep every run's events in Result.Events
	Outside  Outside        // may be nil; needs one strategy, one seed, no thresholds and no cache
	Dumps    []cluster.Dump // introspection commands to send in the first seed's run
	Playback *Focus         // if not nil, the result includes a playback of the first seed's run
	Cache    *Cache         // if not nil, reuse and store finished runs
	// Keys, if not nil, holds the key tables of earlier runs, which can take longer to build than a short run does.
	Keys     *workloads.Cache
	Turns    Turns
	Settling Settling
	// MaxEvents, unless it is 0, ends a run that has had more events than this with [cluster.ErrTooLarge].
	MaxEvents uint64
	// MaxBacklog does the same for the messages that are in flight or waiting at one time, which bounds their memory.
	MaxBacklog int
	// OnAdvance, if not nil, is called now and then during each simulation, with the name of its strategy, the share
	// of it that is done, and the wall-clock time that this has taken. Concurrent runs call it concurrently.
	OnAdvance func(strategy string, share float64, elapsed time.Duration)
	// Checked, if not nil, is called after each simulation with the invariants that were checked and skipped.
	// Concurrent runs call it concurrently.
	Checked func(checker.Coverage)
}

// A Focus selects the commands whose slowest operations are recorded. The zero value
// selects all commands.
type Focus = playback.Focus

// Run simulates every strategy of a scenario with every seed.
//
// If ctx is canceled, Run returns the finished seeds as a partial result, along with
// the context's error. If some strategies exceed the simulator's limits, it returns the
// result of the others, along with an error that wraps [cluster.ErrTooLarge]. For any
// other error, the result is nil.
//
// If s states no duration and a verdict is inconclusive for lack of time, Run repeats the experiment with a longer
// one; see [scenario.Scenario.Extended]. It then settles the doubts that remain; see [Settling].
func Run(ctx context.Context, s *scenario.Scenario, opts Options) (*result.Result, error) {
	const maxExtensions = 3 // A fault that repeats can leave any run unfinished.
	for extensions := 0; ; extensions++ {
		e := newExperiment(s, opts)
		e.mayExtend = extensions < maxExtensions
		r, err := e.run(ctx)
		if err != nil || opts.Outside != nil {
			return r, err
		}
		if r.NeededDuration() > 0 && e.mayExtend {
			if longer, isLonger := s.Extended(r.NeededDuration()); isLonger {
				s = longer
				continue
			}
		}
		if opts.Settling == KeepDoubts || s.IsExcerpt() {
			return r, nil
		}
		r, err = e.settle(ctx, r)
		if err != nil && ctx.Err() == nil {
			return nil, err
		}
		r.Partial = err != nil
		return r, err
	}
}

func newExperiment(s *scenario.Scenario, opts Options) *experiment {
	return &experiment{scenario: s, options: opts, overruns: overruns{byStrategy: map[int]*RunError{}}}
}

// run is like [Run], but keeps the duration, the seeds and the doubts.
func (e *experiment) run(ctx context.Context) (*result.Result, error) {
	if err := e.prepare(ctx); err != nil {
		return nil, err
	}
	overrun, err := e.runSeeds(ctx)
	if err != nil && !errors.Is(err, context.Canceled) && !errors.Is(err, context.DeadlineExceeded) {
		return nil, err
	}
	if len(e.specs) == 0 {
		return nil, overrun
	}
	return e.result(err != nil), errors.Join(err, overrun)
}

// Turns limits the runs that concurrent calls to [Run] simulate at a time. Nil means no limit.
type Turns chan struct{}

// NewTurns returns a limit of n runs.
func NewTurns(n int) Turns { return make(Turns, n) }

// take waits for a turn and returns the function that ends it.
func (t Turns) take() (end func()) {
	if t == nil {
		return func() {}
	}
	t <- struct{}{}
	return func() { <-t }
}

// A RunError identifies the run that failed. Err is typically a [*checker.Violation], a
// [*Panic] or [cluster.ErrTooLarge].
type RunError struct {
	Strategy string
	Seed     uint64
	Err      error
	Events   []result.RunEvent // events up to an invariant violation, if Options.Events is set
}

func (e *RunError) Error() string {
	return fmt.Sprintf("strategy %s, seed %d: %v", e.Strategy, e.Seed, e.Err)
}

// Unwrap returns e.Err.
func (e *RunError) Unwrap() error { return e.Err }

// A Panic is a recovered panic from a run. It indicates a bug in the simulator.
type Panic struct {
	Value any
	Stack []byte // stack trace of the goroutine that panicked
}

func (p *Panic) Error() string { return fmt.Sprintf("internal error: %v", p.Value) }

// An experiment holds the state of one call to [Run], [RunPart] or [Merge].
type experiment struct {
	scenario *scenario.Scenario
	options  Options
	specs    []*runSpec                    // one per strategy
	samples  [][]*sample                   // indexed by strategy and seed; nil for an unfinished run
	selects  func(strategy, seed int) bool // the runs to simulate, by index; nil for all
	overruns overruns
	auto     *result.AutoSeeds // nil if the number of seeds is fixed

	mayExtend    bool                  // it is repeated with a longer duration if it needs one
	laterPeriods []threshold.Threshold // are measured too, but not reported; see [settler.laterLimits]
}

// prepare creates a runSpec for each strategy and builds its key tables. With a run cache,
// the tables are built lazily because they may not be needed. The same goes for a run that
// may have to wait for its turn, to save memory.
func (e *experiment) prepare(ctx context.Context) error {
	if err := e.scenario.CheckFitted(); err != nil {
		return err
	}
	if e.options.Keys == nil {
		e.options.Keys = workloads.NewCache()
	}
	e.addSpecs()
	if e.options.Cache != nil || e.options.Turns != nil {
		return nil
	}
	for _, p := range e.specs {
		_, err := interruptibly(ctx, p.build)
		switch fault := (*Panic)(nil); {
		case ctx.Err() != nil: // no run will start, so the tables are not needed
		case errors.As(err, &fault):
			return &RunError{Strategy: p.strategy.Name, Seed: e.seed(0), Err: err}
		case err != nil:
			return err
		}
	}
	return nil
}

// addSpecs creates a runSpec for each strategy, without its key tables.
func (e *experiment) addSpecs() {
	for _, s := range e.scenario.Strategies {
		p := &runSpec{strategy: s, quantities: e.requiredQuantities(s.Name), slos: objectivesOf(e.scenario, s.Name)}
		switch {
		case e.scenario.IsExcerpt() || e.options.Outside != nil:
			p.longWork = leaveUnfinished
		case e.mayExtend && !e.scenario.StatesDuration(s.Name):
			p.longWork = projectIfLong
		default:
			p.longWork = projectAlways
		}
		p.build = sync.OnceValues(func() (*runSpec, error) { return newRunSpec(s, p.quantities, e.options.Keys) })
		e.specs = append(e.specs, p)
		e.samples = append(e.samples, make([]*sample, e.scenario.Seeds))
	}
}

// requiredQuantities returns the quantities that thresholds need from a strategy, including their
// upper bounds.
func (e *experiment) requiredQuantities(strategy string) []result.Quantity {
	var wanted []result.Quantity
	add := func(name string, q result.Quantity) {
		for _, q := range []result.Quantity{q, collect.WorstCase(q)} {
			if name == strategy && indexOf(wanted, q) < 0 {
				wanted = append(wanted, q)
			}
		}
	}
	for _, t := range slices.Concat(e.scenario.Assertions, e.scenario.SLO, e.laterPeriods) {
		add(t.Strategy, t.Quantity)
		if t.Reference != nil {
			add(t.Reference.Strategy, t.Reference.Quantity)
		}
	}
	for _, t := range e.scenario.SLOOf(strategy) {
		if q := settled(t.Quantity); indexOf(wanted, q) < 0 {
			wanted = append(wanted, q)
		}
	}
	return wanted
}

func indexOf(all []result.Quantity, q result.Quantity) int {
	return slices.IndexFunc(all, q.Equal)
}

// seed returns the i-th seed.
func (e *experiment) seed(i int) uint64 { return e.scenario.Seed + uint64(i) }

// runAll simulates every strategy on a pool of workers, starting at the seed with
// index from. Runs are ordered by seed, so that an interrupted experiment still has
// complete seeds to compare.
func (e *experiment) runAll(ctx context.Context, from int) error {
	total, done := len(e.specs)*e.scenario.Seeds, from*len(e.specs)
	var mu sync.Mutex
	finish := func() {
		mu.Lock()
		defer mu.Unlock()
		done++
		if e.options.Progress != nil {
			e.options.Progress(done, total)
		}
	}
	workers := e.options.Jobs
	if workers <= 0 {
		workers = runtime.GOMAXPROCS(0)
	}
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(workers)
	for i := from * len(e.specs); i < total; i++ {
		seed, strategy := i/len(e.specs), i%len(e.specs)
		group.Go(func() error {
			if ctx.Err() != nil {
				return context.Cause(ctx)
			}
			isSelected := e.selects == nil || e.selects(strategy, seed)
			if isSelected && e.samples[strategy][seed] == nil && !e.overruns.has(strategy) {
				s, err := e.runOne(ctx, e.specs[strategy], e.seed(seed))
				if err != nil && !e.overruns.record(strategy, err) {
					return cmp.Or(context.Cause(ctx), err)
				}
				e.samples[strategy][seed] = s
			}
			finish()
			return nil
		})
	}
	return group.Wait()
}

// runOne simulates one run or loads it from the cache. A panic is returned as an error.
func (e *experiment) runOne(ctx context.Context, p *runSpec, seed uint64) (*sample, error) {
	options, first := e.options, seed == e.seed(0)
	cache := options.Cache
	if options.Events || first && options.Dumps != nil { // the cache stores neither events nor dumps
		cache = nil
	}
	var finished *sample
	if cache != nil {
		key := cache.key(p, seed, first, options.Playback)
		if s := cache.load(key, p); s != nil {
			return s, nil
		}
		defer func() { cache.save(key, finished) }()
	}
	defer e.options.Turns.take()()
	s, err := interruptibly(ctx, func() (*sample, error) {
		full, err := p.build()
		if p.strategy.Settings.IsRandom() {
			full, err = newRunSpecForSeed(p.strategy, seed, p.quantities, e.options.Keys)
		}
		if err != nil {
			return nil, err
		}
		return full.run(ctx, seed, p.slos, p.longWork, options, first)
	})
	if err == nil {
		finished = s
	}
	if err != nil && ctx.Err() == nil {
		run := &RunError{Strategy: p.strategy.Name, Seed: seed, Err: err}
		if s != nil {
			run.Events = s.lines
		}
		return nil, run
	}
	return s, err
}

// result combines the finished runs. A seed counts only if it finished under every
// strategy.
func (e *experiment) result(partial bool) *result.Result {
	s := e.scenario
	settings := &s.Strategies[0].Settings
	r := &result.Result{Schema: result.Schema, Scenario: scenarioOf(s),
		Duration: settings.Duration.Seconds(), Warmup: settings.Warmup.Seconds(), Partial: partial,
		SeedsRequested: s.Seeds, Auto: e.auto,
		Baseline: s.Baseline(), Model: modelOf(s.Calibration, &s.Strategies[s.Baseline()].Settings)}
	for i := range s.Strategies {
		if other := &s.Strategies[i].Settings; r.Model.Zones == 0 && other.AssumesZoneLatency {
			r.Model.ZoneLatency, r.Model.ZoneLatencyAssumed = modelOf(s.Calibration, other).ZoneLatency, true
		}
	}
	if e.options.Playback != nil {
		r.Scenario.Text = s.Text
	}
	finished := e.finishedSeeds()
	for _, i := range finished {
		r.Seeds = append(r.Seeds, e.seed(i))
	}
	paired := e.samplesFor(finished)
	for i, p := range e.specs {
		for _, sample := range paired[i] {
			p.addWork(&r.Simulated, sample)
			r.Events = append(r.Events, sample.lines...)
			r.Dumps = append(r.Dumps, sample.dumps...)
		}
		st := average(e.estimator(), paired[i])
		sortInFileOrder(st.Workloads, &s.Strategies[i].Settings)
		st.Name = p.strategy.Name
		st.Description = p.strategy.Description
		st.Expect = p.strategy.Expect
		st.Replaced = p.strategy.Replaced
		if rec := st.Playback; rec != nil { // remove the knobs for swept settings, which cannot be overridden
			rec.Knobs = slices.DeleteFunc(rec.Knobs, func(l result.Knob) bool { return s.Sweeps(l.Path) })
		}
		st.Cost.Monthly = p.strategy.Settings.MonthlyCost(&st.Cost)
		st.Cost.PricePerMonth, _ = st.Cost.Monthly.Total()
		r.Currency = s.Currency()
		p.strategy.Settings.RecordChanges(&st, p.strategy.Changes)
		d := diff.Between(&s.Strategies[r.Baseline], &s.Strategies[i])
		st.OtherQuestion, st.Caveats = d.Question, d.Caveats
		st.Layouts = p.strategy.Settings.Layouts()
		st.Traffic, st.Data = p.strategy.Settings.Traffic(), p.strategy.Settings.Data()
		st.Question = diff.Version{Scenario: s, Strategy: &s.Strategies[i]}.Summary()
		st.Safeguards = p.strategy.Settings.Safeguards()
		r.Strategies = append(r.Strategies, st)
	}
	if len(finished) > 0 {
		e.judgeStrategies(r, paired)
	}
	for _, t := range s.Assertions {
		r.Assertions = append(r.Assertions, e.judgeAssertion(t, paired))
	}
	ranking.Order(r)
	return r
}

// addWork adds the size of one run of p to the total.
func (p *runSpec) addWork(total *result.Simulated, run *sample) {
	total.Operations += run.operations
	total.Events += run.events
	total.Seconds += (p.strategy.Settings.Warmup + p.strategy.Settings.Duration).Seconds()
}

// judgeStrategies gives each strategy of r its verdict, and compares it with the baseline.
func (e *experiment) judgeStrategies(r *result.Result, paired [][]*sample) {
	base := &r.Strategies[r.Baseline]
	base.SLO = e.judgeSLO(r.Baseline, base, nil, paired)
	for i := range r.Strategies {
		s := &r.Strategies[i]
		if s != base {
			s.SLO = e.judgeSLO(i, s, base, paired)
			s.Comparison = baselineRatios(e.estimator(), base.Name, paired[i], paired[r.Baseline])
		}
		diagnosis.Conclude(s)
	}
}

// scenarioOf identifies the scenario and the simulator version for a result.
func scenarioOf(s *scenario.Scenario) result.Scenario {
	return result.Scenario{
		Title:            s.Title,
		File:             s.File,
		Hash:             s.Hash,
		Description:      s.Description,
		SimulatorVersion: Version(),
		SLOLine:          s.SLOLine(),
		Strategies:       s.Declared,
		Settings:         s.Inputs,
		Accept:           s.Accept,
		Evidence:         s.Basis.Evidence,
	}
}

// release is the version of a release build. It is set with the linker's -X flag.
var release string

// Version returns the release version, or else the module version that Go recorded in
// the binary.
func Version() string {
	if build, ok := debug.ReadBuildInfo(); ok && release == "" {
		return build.Main.Version
	}
	return release
}

// modelOf summarizes the simulated cluster.
func modelOf(calibration scenario.Calibration, s *scenario.Settings) result.Model {
	profile := cost.Spec{Profile: s.Node.Costs.Profile}
	costs, _ := s.Node.CostModel() // already checked when the scenario was loaded
	changed := !reflect.DeepEqual(s.Node.Costs, profile)
	gets := costs.GetsPerSecond()
	if math.IsInf(gets, 0) {
		gets = 0
	}
	kind := ""
	if !s.Cluster.HasSlots() && s.Cluster.GridMembers() == 0 {
		kind = string(s.Cluster.Kind)
	}
	replicas := s.Cluster.Replicas
	m := result.Model{GetsPerSecond: gets, Kind: kind, Version: s.Cluster.Product(), Primaries: s.Cluster.Primaries,
		Replicas: replicas.Max(), ReplicasVary: len(replicas) > 1 && slices.Min(replicas) < replicas.Max(),
		Costs: profile.Profile, CostsChanged: changed, TLS: s.Node.TLS, Calibration: calibration.Name,
		Members: s.Cluster.GridMembers(), Loopback: !changed && cost.IsLoopback(profile.Profile)}
	if s.Cluster.Zones > 1 {
		m.Zones, m.ZoneLatencyAssumed = s.Cluster.Zones, s.AssumesZoneLatency
		m.ZoneLatency = float64(s.Network.BetweenZones()) / float64(time.Microsecond)
	}
	return m
}

// finishedSeeds returns the indexes of the seeds that finished under every strategy.
func (e *experiment) finishedSeeds() []int {
	var finished []int
	for i := range e.scenario.Seeds {
		if !slices.ContainsFunc(e.samples, func(of []*sample) bool { return of[i] == nil }) {
			finished = append(finished, i)
		}
	}
	return finished
}

// samplesFor returns each strategy's samples for the given seed indexes.
func (e *experiment) samplesFor(seeds []int) [][]*sample {
	paired := make([][]*sample, len(e.specs))
	for i := range e.specs {
		for _, j := range seeds {
			paired[i] = append(paired[i], e.samples[i][j])
		}
	}
	return paired
}

// judge evaluates a threshold over the finished seeds.
//
// A value is only a lower bound if the run ended first, as with an outage that is still
// in progress. The verdict is then inconclusive if a larger value could change it.
func (e *experiment) judge(t threshold.Threshold, paired [][]*sample) result.Threshold {
	measured := e.judgeAsMeasured(t, paired)
	for i, p := range e.specs {
		isProjected := func(s *sample) bool { return indexOf(s.Projected, t.Quantity) >= 0 }
		if p.strategy.Name == t.Strategy {
			measured.IsProjected = slices.ContainsFunc(paired[i], isProjected)
		}
	}
	if t.IsObjective() {
		values := e.values(t.Strategy, t.Quantity, paired)
		measured.FailedSeeds = count(values, t.IsExceededBy)
		if measured.FailedSeeds > 0 && measured.Verdict == result.Pass {
			worst := slices.Min(values)
			if t.IsUpperBound() {
				worst = slices.Max(values)
			}
			measured.Worst = new(result.Number(worst))
		}
	}
	isCutShort := !measured.Never && slices.Contains(e.values(t.Strategy, collect.WorstCase(t.Quantity), paired), never)
	measured.AtLeast = isCutShort && measured.Verdict == result.Fail && !t.Quantity.IsLatency()
	// A lower bound that is below the limit may still cross it, so it can neither pass nor fail.
	undecided := !t.EachSeed && measured.Value < measured.Limit && isCutShort
	for _, worst := range worstCases(t) {
		undecided = undecided ||
			measured.Verdict == result.Pass && e.judgeAsMeasured(worst, paired).Verdict != result.Pass
	}
	if undecided || e.timeToJudgeRecovery(t, paired) > 0 {
		measured.Verdict, measured.AtLeast = result.Inconclusive, true
		measured.Reason = "only a lower bound: still in progress when the run ended"
	}
	return measured
}

// limitsRecovery reports whether t is a fixed, finite limit on the recovery time.
func limitsRecovery(t threshold.Threshold) bool {
	return t.Caps(metric.RecoveryTime) && t.IsObjective() && !isNever(float64(t.Low))
}

// timeToJudgeRecovery returns how long the runs must last, in seconds since their start, to decide a limit on the
// recovery time. It returns 0 unless t is such a limit, some run ends without a recovery, and none is
// certain to exceed it.
func (e *experiment) timeToJudgeRecovery(t threshold.Threshold, paired [][]*sample) (until float64) {
	const spare = 1.1 // A recovery counts only once it has lasted for a while.
	i := slices.IndexFunc(e.specs, func(p *runSpec) bool { return p.strategy.Name == t.Strategy })
	if i < 0 || !limitsRecovery(t) {
		return 0
	}
	for _, run := range paired[i] {
		f := run.Accounting.Fault
		if f != nil && (f.Permanent || t.IsExceededBy(1e6*f.RecoveryS)) {
			return 0
		}
		if f != nil && !f.Recovered {
			until = max(until, spare*(f.Outages[len(f.Outages)-1].FromS+float64(t.Low)/1e6))
		}
	}
	return until
}

// judgeAsMeasured evaluates a threshold without regard to lower bounds.
func (e *experiment) judgeAsMeasured(t threshold.Threshold, paired [][]*sample) result.Threshold {
	values := e.values(t.Strategy, t.Quantity, paired)
	if t.Reference == nil {
		return judge(e.estimator(), t, values, nil)
	}
	return judge(e.estimator(), t, values, e.values(t.Reference.Strategy, t.Reference.Quantity, paired))
}

// values returns a strategy's value of q for each seed.
func (e *experiment) values(strategy string, q result.Quantity, paired [][]*sample) []float64 {
	i := slices.IndexFunc(e.specs, func(p *runSpec) bool { return p.strategy.Name == strategy })
	if i < 0 {
		return nil // the strategy exceeded the simulator's limits
	}
	j := indexOf(e.specs[i].quantities, q)
	var values []float64
	for _, s := range paired[i] {
		values = append(values, s.values[j])
	}
	return values
}
