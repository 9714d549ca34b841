package capacity

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"reflect"
	"runtime"
	"slices"
	"sync"
	"time"

	"hotslot/internal/experiment"
	"hotslot/internal/scenario"
	"hotslot/result"
)

// A Searcher answers capacity questions about a scenario: how much load a cluster
// handles, how large it must be, and whether it survives a failure.
//
// Its methods are safe for concurrent use. They share key tables and finished runs, and
// together they simulate at most Options.Jobs runs at a time. A single question mostly
// runs one simulation after another, so ask several at once to use more cores. Answers do
// not depend on the order of the questions or the number of cores.
type Searcher struct {
	scenario   *scenario.Scenario
	options    experiment.Options
	session    *experiment.Session
	onEstimate func(*result.StrategyCapacity) // see [Options]

	mu                sync.Mutex
	trials            map[string]func() (*outcome, error) // by trial.key
	slotWork          map[string]func() ([]int64, error)  // likewise
	started, finished int                                 // number of runs
	effort            uint64                              // see [Searcher.Effort]
}

// NewSearcher returns a Searcher for s. The total that it passes to o.Progress is the number
// of runs started so far, because a search cannot know in advance how many it needs.
func NewSearcher(s *scenario.Scenario, o experiment.Options) *Searcher {
	if o.Jobs <= 0 {
		o.Jobs = runtime.GOMAXPROCS(0)
	}
	return &Searcher{
		scenario: s,
		options:  o,
		session:  experiment.NewSession(o.Jobs),
		trials:   map[string]func() (*outcome, error){},
		slotWork: map[string]func() ([]int64, error){},
	}
}

// Fork returns a Searcher that shares the key tables and the limit on concurrent runs with s, but
// counts its runs and its effort separately.
func (s *Searcher) Fork() *Searcher {
	other := NewSearcher(s.scenario, s.options)
	other.session = s.session
	return other
}

// Runs returns the number of runs that s has started.
func (s *Searcher) Runs() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.started
}

// Effort returns the number of events in the short runs that s has finished, plus an allowance for setting
// them up. It follows the time spent, but depends neither on the machine nor, between
// questions, on the order of the runs.
func (s *Searcher) Effort() uint64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.effort
}

// A Query describes a cluster, its load and the limits that it must meet.
//
// The limits are those of the scenario, plus the implicit ones: an open-loop load must not
// overload the cluster, fewer than 0.1% of its operations may fail, and the keys must fit
// in memory unless they can be evicted. Nodes must not depend on burst credit for their bandwidth, and
// the consumers of a job queue must have time to spare.
type Query struct {
	Strategy string   // strategy name; empty selects the baseline
	Set      []string // overrides, such as "cluster.primaries=12"
	Load     float64  // multiple of the scenario's load; 0 means 1
	// MaxCPU, if not 0, reserves headroom by limiting the main-thread utilization of the
	// busiest node, from 0 to 1. It does not apply after a failure, which is what the
	// headroom is for. See [DefaultMaxCPU].
	MaxCPU float64
	// MaxNetwork is like MaxCPU for the share of a node's baseline bandwidth that it uses.
	MaxNetwork float64
	// MaxMemory is like MaxCPU for the share of maxmemory that the keys of a primary need, even if
	// they could be evicted. It may exceed 1.
	MaxMemory float64
	// Margin, if not 0, requires that the limits also hold at that multiple of Load, so that the answer does
	// not depend on the seed. Rare commands get a wider margin, because their number varies more.
	// The limits on CPU, network and memory above do not apply then.
	// Instead, they must be met at Load with a little to spare; see [Leeway].
	Margin float64
	// AtPeak judges a load with steps or a ramp at its highest rate, because an average would hide the peak.
	// Unless SkipCosts is set, plain runs then judge it as written too. MaxCPU implies AtPeak.
	AtPeak bool
	// Kill, if not empty, selects nodes whose loss the cluster must survive, such as
	// [BusiestPrimary] or "zone 1". See [Searcher.CheckFailure].
	Kill      string
	Fidelity  Fidelity
	Allowance *Allowance // pays for the plain runs
	Curve     bool       // add runs at other loads or values, for a latency curve
	Coarse    bool       // stop a search at a precision of 5%, or of 8% if it is Estimated
	SkipCosts bool       // leave out the totals of the whole cluster, such as its cost, which take another run
	// Snapshot requires that the limits also hold while every node writes a snapshot, if the
	// scenario has snapshots or AOF rewrites, but no events. MaxCPU and MaxNetwork do not apply then.
	Snapshot bool

	skipsOverview bool // judge by a close-up alone, as the early stages of a search do
	onlySnapshot  bool // assume that the cluster passes between snapshots, as one of those stages does
}

// Leeway is the share of MaxCPU and MaxNetwork that a run may reach if the query has a Margin. It allows for
// the difference between seeds.
const Leeway = 0.985

// DefaultMaxCPU is the customary limit on CPU utilization when sizing a cluster.
const DefaultMaxCPU = 0.7

// A Fidelity says which runs decide an answer.
type Fidelity int

const (
	// Confirmed locates the answer with short runs, and decides it with plain runs of the whole cluster.
	// If those exceed the Allowance, the answer says that it is only an estimate.
	Confirmed Fidelity = iota
	// Estimated uses only short runs: a brief one of the whole cluster, and about 16,000 operations for
	// each shard in a sample. They can miss rare slow commands, bursts and backlogs altogether.
	Estimated
)

// ErrUnlimited is returned for a closed-loop scenario that has no limits, because such
// a scenario passes at any load.
var ErrUnlimited = errors.New("the workload is closed loop, so it never overloads the cluster. " +
	"Set an SLO, such as --slo 'p99 < 5ms'")

// ErrNoOperations reports that a run had nothing to measure.
var ErrNoOperations = errors.New("no operations fall within the measurement window. Increase the duration or the rate")

// A Check is the outcome of simulating one [Query].
type Check struct {
	Passed    bool
	Confirmed bool              // the outcome is that of plain runs
	Runs      []result.PlainRun // those runs, or the ones that would confirm the estimate
	// Limit describes the limit that was violated. Its Metric is empty if the check passed.
	Limit result.CapacityLimit
	// Strategy holds the metrics and diagnosis of the healthy cluster. It is nil if the run
	// exceeded the simulator's limits. Callers share it and must not modify it.
	Strategy *result.Strategy
	// Nodes holds the usage of every node. In the Strategy of an estimate, only some of them may have had
	// traffic, and with [Query.SkipCosts] that is true here too.
	Nodes []result.Node
	// Snapshot holds the metrics while the nodes write snapshots. It is nil unless the query asks
	// for that, the scenario has snapshots, and the healthy cluster passes.
	Snapshot *result.Strategy
	// Written is like Strategy, but with steps and ramps as they are written. It is nil unless
	// [Query.AtPeak] has made a difference and the check is confirmed.
	Written *result.Strategy
	// Monthly is the cost with the load as it is written, or nil if there are no prices.
	Monthly *result.MonthlyCost

	Seconds float64 // measured time of the healthy cluster
	Needed  float64 // seconds that the scenario's slowest effects need, such as bursts and rare commands
}

// Check simulates the cluster at q.Load and reports whether it meets its limits. It is free if a
// search has already done the same runs. Check ignores q.Kill.
func (s *Searcher) Check(ctx context.Context, q Query) (*Check, error) {
	t, err := s.newTrial(q)
	if err != nil {
		return nil, err
	}
	q.Kill, q.skipsOverview = "", q.SkipCosts && !t.couplesShards()
	o, err := s.evaluate(ctx, q, t)
	if errors.Is(err, errUnaffordable) {
		q.Fidelity = Estimated
		o, err = s.evaluate(ctx, q, t)
	}
	if err != nil {
		return nil, err
	}
	healthy := cmp.Or(o.healthy, o)
	judged, isHeld := q.healthy(t)
	c := &Check{
		Passed:    o.passed(),
		Confirmed: o.isPlain,
		Runs:      o.runs,
		Limit:     result.CapacityLimit{Slot: -1},
		Strategy:  healthy.strategy,
		Seconds:   healthy.seconds,
		Needed:    judged.neededTime().Seconds(),
	}
	if whole := cmp.Or(healthy.overview, healthy.strategy); whole != nil {
		c.Nodes = whole.Nodes
	}
	c.Snapshot, c.Written = o.snapshot, o.written
	if c.Confirmed && isHeld && !q.SkipCosts && c.Written == nil { // A cluster that misses its limits has a cost too.
		run := t.asWritten()
		written, err := s.runPlain(ctx, run, q.Allowance)
		if err != nil {
			return nil, err
		}
		run.Thresholds = nil
		c.Written, c.Runs = written.strategy, append(c.Runs, run.PlainRun)
	}
	if run := cmp.Or(c.Written, c.Strategy); run != nil {
		cost := run.Cost
		if !c.Confirmed && (isHeld || !t.fits()) {
			share := t.work() / new(t.atPeak()).work()
			cost.ZoneBytes, cost.ClientZoneBytes = cost.ZoneBytes*share, cost.ClientZoneBytes*share
		}
		c.Monthly = t.strategy.Settings.MonthlyCost(&cost)
	}
	if !c.Passed {
		c.Limit = o.limit()
	}
	return c, nil
}

// newTrial loads the scenario with q's overrides and any extra ones, and returns it as a
// trial at q's load.
func (s *Searcher) newTrial(q Query, extra ...string) (trial, error) {
	set := slices.Concat(q.Set, extra)
	loaded, err := s.scenario.With(q.Strategy, set...)
	if err != nil {
		return trial{}, err
	}
	i := slices.IndexFunc(loaded.Strategies, func(st scenario.Strategy) bool { return st.Name == q.Strategy })
	if i < 0 {
		i = loaded.Baseline()
	}
	own := *loaded
	own.Strategies = own.Strategies[i : i+1]
	own.FixSeedCount()
	t := trial{
		scenario: &own,
		set:      set,
		strategy: own.Strategies[0],
		unscaled: own.Strategies[0].Settings.Workloads,
		seeds:    own.Seeds,
		load:     1,
	}
	headroom := headroomLimits(&t.strategy.Settings, q.MaxCPU)
	if n := &t.strategy.Settings.Network; q.MaxNetwork > 0 && n.NodeBandwidth > 0 {
		limit := upperBound("nic.utilization.max", "<=", q.MaxNetwork, percent(q.MaxNetwork))
		if n.NodeBurst.Bandwidth > 0 { // The utilization is then relative to the burst bandwidth.
			limit = upperBound(baselineLimit.Quantity.Metric, "<=", q.MaxNetwork, fmt.Sprintf("%.4g", q.MaxNetwork))
		}
		headroom = append(headroom, limit)
	}
	for i := 0; q.Margin > 0 && i < len(headroom); i++ {
		headroom[i].Low *= Leeway // The expression, and so a saved scenario, keeps the limit itself.
	}
	t.limits = append(limitsOf(&own, &t.strategy), headroom...)
	if q.MaxMemory > 0 && t.strategy.Settings.Node.Maxmemory > 0 { // A lack of memory is reported before its effects.
		t.limits = slices.Insert(t.limits, 0,
			upperBound(memoryLimit.Quantity.Metric, "<=", q.MaxMemory, percent(q.MaxMemory)))
	}
	return t.scaled(cmp.Or(q.Load, 1)), nil
}

// A test is one of the conditions under which a cluster must meet its limits.
type test struct {
	plain    plainTrial
	estimate func() (*outcome, error) // judges the same with short runs; nil if that is not worth its time
	mark     func(*outcome)           // records in an outcome which test it is from
}

// evaluate simulates t and, as long as it passes, the margin, the snapshot and the failure that q asks for.
// It returns errUnaffordable if the plain runs for all of them exceed q's allowance.
func (s *Searcher) evaluate(ctx context.Context, q Query, t trial) (o *outcome, err error) {
	tests := s.tests(ctx, q, t)
	plain := make([]plainTrial, len(tests))
	for i := range tests {
		plain[i] = tests[i].plain
	}
	if q.Kill != "" {
		plain = append(plain, t.firstFailureRun(q))
	}
	if q.Fidelity == Confirmed && !q.Allowance.covers(plain...) {
		return nil, errUnaffordable
	}

	var healthy *outcome
	var runs []result.PlainRun
	for i, test := range tests {
		runs = append(runs, test.plain.PlainRun)
		var shared *outcome
		switch {
		case q.Fidelity == Confirmed:
			shared, err = s.runPlain(ctx, test.plain, q.Allowance)
		case test.estimate == nil:
			continue
		default:
			shared, err = test.estimate()
		}
		if err != nil {
			return nil, err
		}
		before := cmp.Or(o, shared)
		o = new(*shared)
		o.healthy, o.snapshot = healthy, before.snapshot
		test.mark(o)
		if i == 0 {
			healthy = o
		}
		if !o.passed() {
			runs[i] = o.missed(runs[i])
			if o.strategy == nil {
				runs = runs[:i]
			}
			break
		}
	}
	if o.passed() && q.Kill != "" {
		if o, err = s.measureFailure(ctx, q, t); err != nil {
			return nil, err
		}
		if q.Fidelity == Confirmed && o.strategy != nil && !o.failure.Confirmed {
			return nil, errUnaffordable
		}
		o.healthy = healthy
	}
	o.runs = append(runs, o.runs...)
	return o, nil
}

// tests returns the tests of t that q asks for, apart from a failure. The first is the healthy cluster.
func (s *Searcher) tests(ctx context.Context, q Query, t trial) []test {
	long, isHeld := q.healthy(t)
	written := t
	if isHeld && t.fits() { // A larger one is held at its peak when it is shortened.
		t = t.atPeak()
	}
	all := []test{{long.plain(""), func() (*outcome, error) { return s.estimate(ctx, q, t) }, func(*outcome) {}}}
	if q.Margin > 0 {
		run := long.withoutHeadroom().scaled(q.Margin).plain("with margin", long.moreRareCommands(q.Margin)...)
		margin := test{run, nil, func(o *outcome) { o.withMargin = true }}
		if q.MaxCPU == 0 { // Otherwise that limit nearly always leaves the margin.
			margin.estimate = func() (*outcome, error) {
				return s.estimate(ctx, q, t.withoutHeadroom().scaled(q.Margin))
			}
		}
		all = append(all, margin)
	}
	if q.Snapshot && t.strategy.Settings.Node.Forks() && !t.isTimed() {
		if q.onlySnapshot {
			all = nil
		}
		all = append(all, test{
			long.plainSnapshot(),
			func() (*outcome, error) { return s.measureSnapshot(ctx, t) },
			func(o *outcome) { o.duringSnapshot, o.snapshot = true, o.strategy },
		})
	}
	if isHeld && !q.SkipCosts && !q.onlySnapshot {
		all = append(all, test{written.asWritten(), nil, func(o *outcome) { o.written = o.strategy }})
	}
	return all
}

// healthy returns t as the plain run of the healthy cluster has it, and reports whether its load is held at the peak.
func (q Query) healthy(t trial) (_ trial, isHeld bool) {
	if !q.AtPeak && q.MaxCPU == 0 || !t.anyWorkload((*scenario.Workload).HasSchedule) || t.isTimed() {
		return t.lengthened(), false
	}
	t = t.atPeak()
	s := &t.strategy.Settings
	if !t.varies() { // The steps need no time now.
		s.Duration = min(s.Duration, max(judgedTime, t.neededTime().Round(time.Second)))
	}
	return t.lengthened(), true
}

// missed returns run, the one that o failed in, with a note on the limit in place of its thresholds.
func (o *outcome) missed(run result.PlainRun) result.PlainRun {
	run.Thresholds, run.Misses = nil, o.failedLimit.Expr
	if o.verdict == result.Inconclusive {
		run.Misses += ", or to meet it only narrowly"
	}
	return run
}

// estimates returns the queries that an estimate on t answers in turn, each starting from the answer to
// the previous one. The cheap ones come first, and each tests further requirements.
func (q Query) estimates(t *trial) []Query {
	estimated := q
	estimated.Fidelity = Estimated
	estimated.Coarse = q.Coarse && q.Fidelity == Estimated
	estimated.skipsOverview = !t.couplesShards()
	healthy := estimated
	healthy.Kill = ""
	snapshot := healthy
	snapshot.skipsOverview, snapshot.onlySnapshot = true, q.Snapshot
	first := snapshot
	first.Snapshot, first.onlySnapshot = false, false
	all := []Query{first, snapshot, healthy, estimated}
	if q.Fidelity == Estimated && !q.SkipCosts {
		all = append(all, q)
	}
	return slices.CompactFunc(all, func(a, b Query) bool { return reflect.DeepEqual(a, b) })
}

// after returns q adjusted to follow a stage that ended with bracket b, which may be nil.
// If an overview found that stage's limit, the returned query does not skip overviews.
func (q Query) after(b *bracket) Query {
	q.skipsOverview = q.skipsOverview && (b == nil || b.high == nil || !b.high.isOverview)
	return q
}

// InParallel runs the tasks concurrently and returns the first error in their order.
func InParallel(tasks ...func() error) error {
	errs := make([]error, len(tasks))
	var wg sync.WaitGroup
	for i, task := range tasks {
		wg.Go(func() { errs[i] = task() })
	}
	wg.Wait()
	return cmp.Or(errs...)
}
