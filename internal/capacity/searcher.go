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
	read    Reader
	options experiment.Options
	session *experiment.Session

	mu                sync.Mutex
	trials            map[string]func() (*outcome, error) // by trial.key
	slotWork          map[string]func() ([]int64, error)  // likewise
	started, finished int                                 // number of runs
	effort            uint64                              // see [Searcher.Effort]
}

// A Reader loads a scenario that includes the named strategy, with overrides such as
// "cluster.primaries=3" applied. It must be safe for concurrent use.
type Reader func(strategy string, set ...string) (*scenario.Scenario, error)

// NewSearcher returns a Searcher for the scenario that read loads. The total that it
// passes to o.Progress is the number of runs started so far, because a search cannot know
// in advance how many it needs.
func NewSearcher(read Reader, o experiment.Options) *Searcher {
	if o.Jobs <= 0 {
		o.Jobs = runtime.GOMAXPROCS(0)
	}
	return &Searcher{read: read, options: o, session: experiment.NewSession(o.Jobs),
		trials: map[string]func() (*outcome, error){}, slotWork: map[string]func() ([]int64, error){}}
}

// Runs returns the number of runs that s has started.
func (s *Searcher) Runs() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.started
}

// Effort returns the number of events in the runs that s has finished, plus an allowance for setting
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
// in memory unless they can be evicted.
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
	// Kill, if not empty, selects nodes whose loss the cluster must survive, such as
	// [BusiestPrimary] or [FirstZone]. See [Searcher.CheckFailure].
	Kill      string
	Fidelity  Fidelity
	Curve     bool // add short runs at other loads or values, for a latency curve
	Coarse    bool // stop a search at a precision of 2.5%, or of 8% if it is Estimated
	SkipCosts bool // leave out the totals of the whole cluster, such as its cost, which take another run
	// Snapshot requires that the limits also hold while every node writes a snapshot, if the
	// scenario has snapshots or AOF rewrites, but no events. MaxCPU and MaxNetwork do not apply then.
	Snapshot bool

	// The early stages of a search do one run for each probe.
	skipsOverview bool // judge by a close-up alone
	onlySnapshot  bool // assume that the cluster passes between snapshots
}

// DefaultMaxCPU is the customary limit on CPU utilization when sizing a cluster.
const DefaultMaxCPU = 0.7

// A Fidelity says how many operations a [Searcher] may simulate to judge one cluster at one
// load. A scenario that has no more than that is run as written. Otherwise the Searcher runs
// the whole cluster briefly, and a sample of its shards for longer.
type Fidelity int

const (
	// Confirmed locates the answer with Estimated runs, and confirms it with runs of about
	// 55,000 operations for each shard in the sample.
	Confirmed Fidelity = iota
	// Estimated uses runs of about 16,000 operations for each shard in the sample, and one seed. The
	// answer is typically within 5% of the exact one.
	Estimated
	// Exact has no budget: every run is the scenario as written, and failovers are simulated at
	// the full rate.
	Exact
)

// ErrUnlimited is returned for a closed-loop scenario that has no limits, because such
// a scenario passes at any load.
var ErrUnlimited = errors.New("the workload is closed loop, so it never overloads the cluster. " +
	"Set an SLO, such as --slo 'p99 < 5ms'")

// ErrNoOperations reports that a run had nothing to measure.
var ErrNoOperations = errors.New("no operations fall within the measurement window. Increase the duration or the rate")

// A Check is the outcome of simulating one [Query].
type Check struct {
	Passed bool
	// Limit describes the limit that was violated. Its Metric is empty if the check passed.
	Limit result.CapacityLimit
	// Strategy holds the metrics and diagnosis of the healthy cluster. It is nil if the run
	// exceeded the simulator's limits. Callers share it and must not modify it.
	Strategy *result.Strategy
	// Nodes holds the usage of every node. In Strategy, only some of them may have had traffic,
	// and with [Query.SkipCosts] that is true here too.
	Nodes []result.Node
	// Snapshot holds the metrics while the nodes write snapshots. It is nil unless the query asks
	// for that, the scenario has snapshots, and the healthy cluster passes.
	Snapshot *result.Strategy

	Seconds   float64 // measured time of each run
	Shortened bool    // the scenario was too large to run as written
	// seconds that the scenario's slowest effects need; Seconds is less if the budget did not allow that
	Horizon float64
}

// Check simulates the cluster at q.Load and reports whether it meets its limits. With the
// default fidelity, this is the full run that confirms a recommendation. It is free if a
// search has already done that run. Check ignores q.Kill.
func (s *Searcher) Check(ctx context.Context, q Query) (*Check, error) {
	t, err := s.newTrial(q)
	if err != nil {
		return nil, err
	}
	q.Kill, q.skipsOverview = "", q.SkipCosts && !t.couplesShards()
	o, err := s.evaluate(ctx, q, t)
	if err != nil {
		return nil, err
	}
	healthy := cmp.Or(o.healthy, o)
	c := &Check{
		Passed:    o.passed(),
		Limit:     result.CapacityLimit{Slot: -1},
		Strategy:  healthy.strategy,
		Seconds:   healthy.seconds,
		Shortened: healthy.short,
		Horizon:   t.horizon().Seconds(),
	}
	if whole := cmp.Or(healthy.overview, healthy.strategy); whole != nil {
		c.Nodes = whole.Nodes
	}
	if o.duringSnapshot {
		c.Snapshot = o.strategy
	}
	if !c.Passed {
		c.Limit = o.limit()
	}
	return c, nil
}

// newTrial loads the scenario with q's overrides and any extra ones, and returns it as a
// trial at q's load.
func (s *Searcher) newTrial(q Query, extra ...string) (trial, error) {
	loaded, err := s.read(q.Strategy, slices.Concat(q.Set, extra)...)
	if err != nil {
		return trial{}, err
	}
	i := slices.IndexFunc(loaded.Strategies, func(st scenario.Strategy) bool { return st.Name == q.Strategy })
	if i < 0 {
		i = loaded.Baseline()
	}
	own := *loaded
	own.FixSeedCount()
	t := trial{
		scenario: &own,
		strategy: own.Strategies[i],
		unscaled: own.Strategies[i].Settings.Workloads,
		seeds:    own.Seeds,
		load:     1,
	}
	t.limits = append(limitsOf(&own, &t.strategy), headroomLimits(&t.strategy.Settings, q.MaxCPU)...)
	if n := &t.strategy.Settings.Network; q.MaxNetwork > 0 && n.NodeBandwidth > 0 {
		metric := "nic.utilization.max"
		if n.NodeBurst.Bandwidth > 0 { // The utilization is then relative to the burst bandwidth.
			metric = "nic.baseline_load.max"
		}
		t.limits = append(t.limits, upperBound(metric, "<=", q.MaxNetwork, fmt.Sprint(q.MaxNetwork)))
	}
	if q.MaxMemory > 0 && t.strategy.Settings.Node.Maxmemory > 0 { // A lack of memory is reported before its effects.
		t.limits = slices.Insert(t.limits, 0,
			upperBound(memoryLimit.Quantity.Metric, "<=", q.MaxMemory, fmt.Sprintf("%.4g%%", 100*q.MaxMemory)))
	}
	for _, th := range own.Thresholds {
		if th.Strategy == t.strategy.Name && th.IsLimit() && !hasWindow(th) {
			t.observed = append(t.observed, th)
		}
	}
	return t.scaled(cmp.Or(q.Load, 1)), nil
}

// evaluate simulates t and, as long as it passes, the snapshot and the failure that q asks for.
func (s *Searcher) evaluate(ctx context.Context, q Query, t trial) (*outcome, error) {
	hasSnapshot := q.Snapshot && t.strategy.Settings.Node.Forks() && !t.isTimed()
	if hasSnapshot && q.onlySnapshot {
		return s.measureSnapshot(ctx, t, q.Fidelity)
	}
	healthy, err := s.measure(ctx, q, t)
	o := healthy
	if err == nil && o.passed() && hasSnapshot {
		o, err = s.measureSnapshot(ctx, t, q.Fidelity)
	}
	if err == nil && o.passed() && q.Kill != "" {
		o, err = s.measureFailure(ctx, q, t)
	}
	if err == nil && o != healthy {
		o.healthy = healthy
	}
	return o, err
}

// stages returns the queries that a search on t answers in turn, each starting from the answer to
// the previous one. The cheap ones come first. A stage either has a higher fidelity than the
// previous one, or tests further requirements.
func (q Query) stages(t *trial) []Query {
	confirmed := q
	confirmed.skipsOverview = true
	estimated := confirmed
	if q.Fidelity == Confirmed {
		estimated.Fidelity, estimated.Coarse = Estimated, false
	}
	estimated.skipsOverview = !t.couplesShards()
	healthy := estimated
	healthy.Kill = ""
	snapshot := healthy
	snapshot.skipsOverview, snapshot.onlySnapshot = true, q.Snapshot
	first := snapshot
	first.Snapshot, first.onlySnapshot = false, false
	all := []Query{first, snapshot, healthy, estimated}
	if q.Fidelity == Confirmed {
		all = append(all, confirmed)
	}
	if !q.SkipCosts || t.couplesShards() {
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

// inParallel calls f for each index below n and returns the error with the lowest index.
func inParallel(n int, f func(i int) error) error {
	errs := make([]error, n)
	var wg sync.WaitGroup
	for i := range n {
		wg.Go(func() { errs[i] = f(i) })
	}
	wg.Wait()
	return cmp.Or(errs...)
}
