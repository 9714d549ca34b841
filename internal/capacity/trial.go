package capacity

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"

	"hotslot/internal/collect"
	"hotslot/internal/diagnosis"
	"hotslot/internal/experiment"
	"hotslot/internal/scenario"
	"hotslot/internal/threshold"
	"hotslot/result"
	"hotslot/sim/cluster"
)

// A trial is a strategy at one load and size, with the limits that it must meet.
type trial struct {
	scenario *scenario.Scenario // supplies the first seed and the prices
	strategy scenario.Strategy
	set      []string            // the overrides that have been applied to strategy
	load     float64             // multiple of the scenario's load; already applied to strategy
	unscaled []scenario.Workload // the workloads at the scenario's load
	seeds    int
	limits   []threshold.Threshold
}

// upperBound returns the threshold "metric op limit", where shown is the limit as text.
func upperBound(metric string, op result.Op, limit float64, shown string) threshold.Threshold {
	return threshold.Threshold{Condition: result.Condition{Expr: fmt.Sprint(metric, " ", op, " ", shown),
		Quantity: collect.QuantityOf(metric), Op: op, Low: result.Number(limit)}}
}

// percent formats a share as a threshold needs it.
func percent(share float64) string { return fmt.Sprintf("%.4g%%", 100*share) }

// The default thresholds that a search treats specially.
var (
	overloadLimit = upperBound("overloaded", "==", 0, "0")
	errorLimit    = upperBound(errorsMetric, "<", 0.001, "0.1%")
	memoryLimit   = upperBound("memory.needed", "<=", 1, "100%")
	// A run is too short to use up the burst credit of a network interface.
	baselineLimit = upperBound("nic.baseline_load.max", "<=", 1, "1")
)

const (
	errorsMetric    = "errors.rate"
	consumersMetric = "consumers.utilization"
)

// isConsumerLimit reports whether l is the implicit limit on the consumers of a workload.
func isConsumerLimit(l threshold.Threshold) bool {
	return l.Quantity.Metric == consumersMetric && l.Low == saturated
}

// limitsOf returns the thresholds of a strategy's SLO that a search can use, and a limit on the utilization of
// each queue's consumers.
func limitsOf(s *scenario.Scenario, strategy *scenario.Strategy) (limits []threshold.Threshold) {
	for _, l := range s.SLOOf(strategy.Name) {
		if canSearch(l) {
			limits = append(limits, l)
		}
	}
	settings := &strategy.Settings
	for i := range settings.Workloads {
		// A backlog can grow too slowly for a run to show it, but the consumers are then always busy.
		if w := &settings.Workloads[i]; ConsumerLoad(settings, w) > 0 {
			l := upperBound(consumersMetric+"{workload: "+w.Name+"}", "<=", saturated, percent(saturated))
			l.Quantity = collect.QuantityOf(consumersMetric)
			l.Quantity.Selector = map[string]string{"workload": w.Name}
			limits = append(limits, l)
		}
	}
	return limits
}

// canSearch reports whether a search can apply l. Of the lower bounds, that is only the nodes' hit ratio. One on
// a rate, a count or the hits of a local cache would fail every light load, and the time until memory is full
// cannot be extrapolated from short runs.
func canSearch(l threshold.Threshold) bool {
	return !l.Op.IsGreater() || l.Quantity.Metric == "hit_rate"
}

// withDefaults appends each default limit, unless limits already has one on the same quantity.
func withDefaults(limits []threshold.Threshold, defaults ...threshold.Threshold) []threshold.Threshold {
	for _, d := range defaults {
		if !slices.ContainsFunc(limits,
			func(l threshold.Threshold) bool { return l.Quantity.Equal(d.Quantity) }) {
			limits = append(limits, d)
		}
	}
	return limits
}

// headroomLimits returns the limits that keep the nodes that serve clients at or below
// maxCPU. There are none if maxCPU is 0.
func headroomLimits(s *scenario.Settings, maxCPU float64) []threshold.Threshold {
	if maxCPU == 0 {
		return nil
	}
	shown := percent(maxCPU)
	limits := []threshold.Threshold{upperBound("node.utilization.max", "<=", maxCPU, shown)}
	if s.ReadsFromReplicas() && s.Cluster.Replicas.Max() > 0 {
		limits = append(limits, upperBound("replica.utilization.max", "<=", maxCPU, shown))
	}
	if s.Node.CPULimit > 0 { // The quota can run out while the main thread is mostly idle.
		limits = append(limits, upperBound("cpu_limit.utilization.max", "<=", maxCPU, shown))
	}
	return limits
}

func hasWindow(t threshold.Threshold) bool { return t.Quantity.HasWindow() }

// scaled returns t with its load multiplied by factor.
func (t trial) scaled(factor float64) trial {
	t.strategy.Settings, t.load = t.strategy.Settings.ScaleLoad(factor), t.load*factor
	return t
}

// hasWorkers reports whether any workload is a closed loop.
func (t *trial) hasWorkers() bool {
	return slices.ContainsFunc(t.strategy.Settings.Workloads, func(w scenario.Workload) bool { return w.Workers > 0 })
}

// key identifies everything that t's outcome depends on.
func (t *trial) key() string {
	return experiment.Hash(t.strategy.Name, t.strategy.Settings, t.scenario.Seed, t.seeds, t.limits, t.load)
}

// once returns the outcome with the given key. It calls simulate, which does the given number of runs,
// only if no earlier call has.
func (s *Searcher) once(key string, runs int, simulate func() (*outcome, error)) (*outcome, error) {
	s.mu.Lock()
	run, ok := s.trials[key]
	if !ok {
		run = sync.OnceValues(simulate)
		s.trials[key] = run
		s.started += runs
	}
	s.mu.Unlock()
	o, err := run()
	if err != nil { // the caller's context may be to blame, so let others try again
		s.mu.Lock()
		delete(s.trials, key)
		s.mu.Unlock()
	}
	return o, err
}

// run returns the outcome of a trial whose settings may take shortcuts.
func (s *Searcher) run(ctx context.Context, t trial) (*outcome, error) {
	return s.once(t.key(), t.seeds, func() (*outcome, error) {
		one := *t.scenario
		one.Seeds = t.seeds
		one.Strategies = []scenario.Strategy{t.strategy}
		one.Thresholds = slices.Clone(t.limits)
		for i := range one.Thresholds {
			l := &one.Thresholds[i]
			l.Strategy = t.strategy.Name
			l.IsDefault = l.IsDefault && l.Quantity.IsLatency() // The diagnosis should explain any other miss.
		}
		one.SLO = one.Thresholds
		o, r, err := s.simulate(ctx, t, &one)
		if r == nil {
			return o, err
		}
		s.mu.Lock()
		s.effort += t.effort(r)
		s.mu.Unlock()

		// A short run lives on the CPU quota of its first period, and on idle consumers.
		if n := &t.strategy.Settings.Node; n.CPULimit > 0 && t.strategy.Settings.Duration < n.CPUPeriod {
			o.sustained = busiestNode(o.strategy).Utilization / n.CPULimit
		}
		if o.sustained > 1 && !o.failsAtAnyLoad() {
			o.blame(overloadLimit)
		}
		for _, l := range t.limits {
			if !isConsumerLimit(l) {
				continue
			}
			if load := t.consumerLoad(l.Quantity.Selector["workload"]) / float64(l.Low); load > max(1, o.sustained) {
				o.sustained = load
				o.blame(l)
			}
		}
		return o, nil
	})
}

// simulate runs one, a scenario whose only strategy and whose thresholds correspond to t. The result is
// nil if the run exceeds the simulator's limits.
func (s *Searcher) simulate(ctx context.Context, t trial, one *scenario.Scenario) (*outcome, *result.Result, error) {
	options := s.options
	if options.Progress != nil {
		options.Progress = func(int, int) {
			s.mu.Lock()
			defer s.mu.Unlock()
			s.finished++
			s.options.Progress(s.finished, s.started)
		}
	}
	r, err := s.session.Run(ctx, one, options)
	o := &outcome{verdict: result.Fail, load: t.load, seconds: t.strategy.Settings.Duration.Seconds()}
	switch {
	case errors.Is(err, cluster.ErrTooLarge):
		return o, nil, nil
	case err != nil:
		return nil, nil, err
	}
	o.strategy = &r.Strategies[0]
	o.limits = r.Thresholds
	o.verdict = result.Pass
	for i := range o.limits {
		l := &o.limits[i]
		if l.Quantity.Equal(t.limits[i].Quantity) {
			l.Expr = t.limits[i].Expr // A plain run spells out that a default applies to every seed.
		}
		if t.limits[i].IsMoot(l.Value) {
			l.Verdict = result.Pass
		}
		if strict := t.limits[i]; l.Verdict == result.Pass && l.Op == result.AtMost && l.Value > strict.Low {
			l.Verdict, l.Limit = result.Inconclusive, strict.Low // See Leeway.
		}
		if l.Verdict != result.Pass && o.verdict != result.Fail {
			o.verdict, o.failedLimit, o.measured = l.Verdict, l.Condition, &o.limits[i]
		}
	}
	// Under overload, latency and errors are only symptoms.
	overloaded := slices.ContainsFunc(o.limits, func(l result.Threshold) bool {
		return l.Verdict == result.Fail && l.Quantity.Equal(overloadLimit.Quantity)
	})
	// Requests to a failed node that clients have not noticed only look like overload.
	unnoticed := t.strategy.Settings.AbandonWarmup && maxUtilization(o.strategy) < nearlySaturated
	if overloaded && !unnoticed && !o.failsAtAnyLoad() {
		o.blame(overloadLimit)
	}
	return o, r, nil
}

// blame makes o fail because of a limit that has no measured value.
func (o *outcome) blame(limit threshold.Threshold) {
	o.verdict = result.Fail
	o.failedLimit = limit.Condition
	o.measured = nil
}

// effort returns the events of t's runs, plus the equivalent of setting up their nodes and keys and
// of generating their operations, which include those that a close-up leaves out.
func (t *trial) effort(r *result.Result) uint64 {
	const eventsPerNode, keysPerEvent, operationsPerEvent = 300, 6, 24
	const doublingNodes = 400 // Each event takes longer in a cluster that does not fit in the CPU's caches.
	nodes := len(r.Strategies[0].Nodes)
	setup := eventsPerNode * nodes
	for _, w := range t.strategy.Settings.Workloads {
		setup += cmp.Or(w.Sample, w.Count) / keysPerEvent
	}
	return r.Simulated.Events*uint64(doublingNodes+nodes)/doublingNodes + r.Simulated.Operations/operationsPerEvent +
		uint64(t.seeds*setup)
}

// nearlySaturated is the utilization below which a resource cannot be the cause of overload.
const nearlySaturated = 0.9

// An outcome is the result of a trial.
type outcome struct {
	verdict     result.Verdict
	failedLimit result.Condition   // the limit that decided the verdict; zero on a pass
	measured    *result.Threshold  // that limit's measured value; nil on a pass or under overload
	strategy    *result.Strategy   // nil if the trial exceeded the simulator's limits, which counts as a failure
	overview    *result.Strategy   // if strategy is from a close-up of some shards, the run with all of them
	nodeWeights []float64          // for a close-up, the number of nodes that each one stands for
	limits      []result.Threshold // parallel to those of the trial
	load        float64            // multiple of the scenario's load
	seconds     float64            // measured time
	isPlain     bool               // the outcome is that of a plain run, not an estimate
	isOverview  bool               // an overview has decided the verdict
	// in an estimate, the highest load on a CPU quota or on consumers, as a multiple of what they can sustain
	sustained float64

	failure        *result.Failure // set if the trial measured the cluster after a failure
	duringSnapshot bool            // the trial measured the cluster while its nodes wrote snapshots
	healthy        *outcome        // with either of those, the same trial without it; may be nil
	withMargin     bool            // the trial measured the cluster at a higher load; see [Query.Margin]

	// the runs of earlier tests of the same trial; see [Check]
	snapshot, written *result.Strategy
	runs              []result.PlainRun // the runs that show this outcome, or that would confirm it
}

func (o *outcome) passed() bool { return o.verdict == result.Pass }

// idle reports whether the trial violated no limit but at least one of its seeds
// had no operations in the measurement window.
func (o *outcome) idle() bool {
	empty := func(run result.SeedMetrics) bool {
		return run.Values["throughput"] == 0 && run.Values["errors.rate"] == 0
	}
	return o.verdict != result.Fail && (o.strategy.NoOperations() || slices.ContainsFunc(o.strategy.Runs, empty))
}

func (o *outcome) overloaded() bool { return o.failedLimit.Quantity.Equal(overloadLimit.Quantity) }

// outOfMemory reports whether the trial failed because the keys need too much memory.
func (o *outcome) outOfMemory() bool {
	return o.failedLimit.Quantity.Metric == memoryLimit.Quantity.Metric
}

// failsAtAnyLoad reports whether the trial failed for a reason that a lower load is unlikely
// to fix: the keys do not fit in memory, or some slots have no primary.
func (o *outcome) failsAtAnyLoad() bool {
	return o.verdict == result.Fail && o.strategy != nil && (o.outOfMemory() || len(o.strategy.Uncovered) > 0)
}

// pressure estimates the load on the busiest node as a multiple of the load at which the
// verdict changes. It returns 0 if the outcome gives no estimate, as when only latency is
// too high.
//
// Under overload the estimate comes from throughput. Otherwise it assumes that utilization
// is proportional to load, which overstates the pressure of a passing trial: CPU time per
// command falls as event loop iterations serve more commands.
func (o *outcome) pressure() float64 {
	if o.strategy == nil || o.failsAtAnyLoad() && !o.outOfMemory() {
		return 0
	}
	if o.passed() && o.healthy != nil {
		return o.healthy.pressure()
	}
	p := 0.0
	for _, l := range o.limits {
		if l.Limit > 0 && l.Value > 0 &&
			(l.Quantity.IsUtilization || o.outOfMemory() && l.Expr == o.failedLimit.Expr) {
			p = max(p, float64(l.Value/l.Limit))
		}
	}
	if o.overloaded() {
		p = max(1, p) * o.overloadRatio()
	}
	p = max(p, o.sustained)
	if o.passed() != (p <= 1) {
		return 0
	}
	return p
}

// saturated is the utilization at which a resource is considered to have no capacity left.
const saturated = 0.98

// overloadRatio returns the offered load of the saturated nodes as a multiple of their
// throughput. The other nodes keep up, so the whole shortfall belongs to these.
func (o *outcome) overloadRatio() float64 {
	var all, limited float64
	s := o.strategy
	for i, n := range s.Nodes {
		if o.nodeWeights != nil {
			n.Commands *= o.nodeWeights[i]
		}
		all += n.Commands
		if max(n.Utilization, n.NIC, n.Cores, n.Quota) >= saturated {
			limited += n.Commands
		}
	}
	served := s.Throughput.Mean
	if limited > 0 {
		served *= limited / all
	}
	return 1 + max(0, s.Offered-s.Throughput.Mean)/max(1, served)
}

// limit describes why the trial did not pass.
func (o *outcome) limit() result.CapacityLimit {
	if o.strategy == nil {
		return result.CapacityLimit{Slot: -1}
	}
	s := *o.strategy
	if o.failure != nil && !o.failsAtAnyLoad() { // the fault is not the bottleneck, because the failover is over
		stale := s.Diagnostic(result.Failing, diagnosis.StaleSlotMap)
		if stale != nil && o.failedLimit.Quantity.Equal(errorLimit.Quantity) {
			s.Diagnostics = []result.Diagnostic{*stale} // except for clients that have not noticed
		} else {
			s.Diagnostics = slices.DeleteFunc(slices.Clone(s.Diagnostics), func(d result.Diagnostic) bool {
				return d.Area == result.Topology || d.Severity < result.Warning && !o.failure.LacksCapacity
			})
		}
	}
	cause := s.Cause()
	l := result.CapacityLimit{
		SLO:            o.failedLimit,
		Node:           cmp.Or(cause.Name(result.NodeRef), busiestNode(&s).ID),
		Slot:           -1,
		Key:            cause.Name(result.KeyRef),
		Strategy:       &s,
		Measured:       o.measured,
		DuringSnapshot: o.duringSnapshot,
		WithMargin:     o.withMargin,
	}
	if hot := cause.Refs(result.SlotRef); len(hot) == 1 {
		l.Slot = hot[0].ID
	}
	return l
}

// point returns the outcome as a point of the latency curve. Its metrics are those of the healthy cluster.
func (o *outcome) point(value int) result.LoadPoint {
	s := cmp.Or(o.healthy, o).strategy
	return result.LoadPoint{
		Factor:         cmp.Or(o.healthy, o).load,
		Value:          value,
		Offered:        s.Offered,
		Rate:           s.Throughput.Mean,
		P99:            result.Number(s.Latency.P99.Mean),
		WorkloadP99:    workloadP99(s),
		UtilizationMax: maxUtilization(s),
		Verdict:        o.verdict,
	}
}

// workloadP99 returns the first limit of s on the P99 of one workload, or nil if it has none.
func workloadP99(s *result.Strategy) *result.Threshold {
	for _, t := range s.SLO.Thresholds {
		if q := t.Quantity; q.Metric == "p99" && q.Selector["workload"] != "" && !q.HasWindow() {
			return &t
		}
	}
	return nil
}

// busiestNode returns the node with the highest main thread utilization.
func busiestNode(s *result.Strategy) result.Node {
	return slices.MaxFunc(s.Nodes, func(a, b result.Node) int { return cmp.Compare(a.Utilization, b.Utilization) })
}

// maxUtilization returns the utilization of the busiest resource.
func maxUtilization(s *result.Strategy) float64 {
	use := max(s.Client.Utilization, s.Proxy.UtilizationMax)
	for _, n := range s.Nodes {
		use = max(use, nodeUtilization(&n))
	}
	return use
}

// nodeUtilization returns the utilization of a node's busiest resource.
func nodeUtilization(n *result.Node) float64 {
	return max(n.Utilization, n.NIC, n.Cores, n.Quota, min(1, n.BaselineLoad))
}
