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
	"hotslot/sim/client"
	"hotslot/sim/cluster"
)

// A trial is a strategy at one load and size, with the limits that it must meet.
type trial struct {
	scenario *scenario.Scenario // supplies the first seed and the prices
	strategy scenario.Strategy
	load     float64             // multiple of the scenario's load; already applied to strategy
	unscaled []scenario.Workload // the workloads at the scenario's load
	seeds    int
	limits   []threshold.Threshold
	observed []threshold.Threshold // evaluated too, but do not affect the verdict
	shrunkBy float64               // factor by which shrink divided the cluster and its load; 0 if it did not
}

// upperBound returns the threshold "metric op limit", where shown is the limit as text.
func upperBound(metric string, op result.Op, limit float64, shown string) threshold.Threshold {
	return threshold.Threshold{Condition: result.Condition{Expr: fmt.Sprint(metric, " ", op, " ", shown),
		Quantity: collect.QuantityOf(metric), Op: op, Low: result.Number(limit)}}
}

// The implicit limits. The first two apply to an open-loop load, and the third to nodes
// that cannot evict keys.
var (
	overloadLimit = upperBound("overloaded", "==", 0, "0")
	errorLimit    = upperBound("errors.rate", "<", 0.001, "0.1%")
	memoryLimit   = upperBound("memory.needed", "<=", 1, "100%")
)

// limitsOf returns a strategy's limits: those in the scenario, and the implicit ones
// that apply.
func limitsOf(s *scenario.Scenario, strategy *scenario.Strategy) (limits []threshold.Threshold) {
	if n := &strategy.Settings.Node; n.Maxmemory > 0 && n.MaxmemoryPolicy == "noeviction" {
		limits = append(limits, memoryLimit)
	}
	for _, l := range s.Limits {
		if l.Strategy == strategy.Name {
			limits = append(limits, l)
		}
	}
	if !slices.ContainsFunc(strategy.Settings.Workloads, func(w scenario.Workload) bool { return w.Workers == 0 }) {
		return limits
	}
	return withDefaults(limits, errorLimit, overloadLimit)
}

// withDefaults appends each default limit, unless limits already has one on the same metric.
func withDefaults(limits []threshold.Threshold, defaults ...threshold.Threshold) []threshold.Threshold {
	for _, d := range defaults {
		if !slices.ContainsFunc(limits,
			func(l threshold.Threshold) bool { return l.Quantity.Metric == d.Quantity.Metric }) {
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
	shown := fmt.Sprintf("%.4g%%", 100*maxCPU)
	limits := []threshold.Threshold{upperBound("node.utilization.max", "<=", maxCPU, shown)}
	if s.Client.ReadFrom != client.FromPrimary && s.Cluster.Replicas.Max() > 0 {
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
	return experiment.Hash(t.strategy.Name, t.strategy.Settings, t.scenario.Seed, t.seeds, t.limits, t.observed, t.load)
}

// run returns the outcome of a trial, simulating it unless an equal one has been run.
func (s *Searcher) run(ctx context.Context, t trial) (*outcome, error) {
	key := t.key()
	s.mu.Lock()
	run, ok := s.trials[key]
	if !ok {
		run = sync.OnceValues(func() (*outcome, error) { return s.simulate(ctx, t) })
		s.trials[key] = run
		s.started += t.seeds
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

func (s *Searcher) simulate(ctx context.Context, t trial) (*outcome, error) {
	one := *t.scenario
	one.Seeds, one.Strategies, one.Thresholds = t.seeds, []scenario.Strategy{t.strategy},
		slices.Concat(t.limits, t.observed)
	for i := range one.Thresholds {
		one.Thresholds[i].Strategy = t.strategy.Name
	}
	one.Limits = one.Thresholds
	options := s.options
	if options.Progress != nil {
		options.Progress = func(int, int) {
			s.mu.Lock()
			defer s.mu.Unlock()
			s.finished++
			s.options.Progress(s.finished, s.started)
		}
	}
	r, err := s.session.Run(ctx, &one, options)
	o := &outcome{
		verdict: result.Fail,
		load:    t.load,
		seconds: t.strategy.Settings.Duration.Seconds(),
		short:   t.strategy.Settings.Sampling.IsShortened,
	}
	switch {
	case errors.Is(err, cluster.ErrTooLarge):
		return o, nil
	case err != nil:
		return nil, err
	}
	s.mu.Lock()
	s.effort += t.effort(r)
	s.mu.Unlock()
	o.strategy, o.verdict = &r.Strategies[0], result.Pass
	o.limits, o.observed = r.Thresholds[:len(t.limits)], r.Thresholds[len(t.limits):]
	for i, l := range o.limits {
		if l.Verdict != result.Pass && o.verdict != result.Fail {
			o.verdict, o.failedLimit, o.measured = l.Verdict, l.Condition, &o.limits[i]
		}
	}
	// Overload fails even if every limit holds, and so does a load that lasts only as long as
	// the burst credit.
	if s := &t.strategy.Settings; s.Node.CPULimit > 0 && s.Duration < s.Node.CPUPeriod { // The quota is such a credit.
		o.sustained = busiestNode(o.strategy).Utilization / s.Node.CPULimit
	}
	o.sustained = max(o.sustained, baselineLoad(o.strategy))
	if o.short && !t.varies() {
		o.sustained = max(o.sustained, t.consumerLoad())
	}
	overloaded := o.strategy.Diagnosis.Has(result.Overloaded) || o.sustained > 1
	// Requests to a failed node that clients have not noticed only look like overload.
	unnoticed := t.strategy.Settings.AbandonWarmup && o.verdict == result.Fail &&
		maxUtilization(o.strategy) < nearlySaturated
	if overloaded && !unnoticed && !o.failsAtAnyLoad() {
		o.verdict = result.Fail
		o.failedLimit = overloadLimit.Condition
		o.measured = nil
	}
	return o, nil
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
	verdict          result.Verdict
	failedLimit      result.Condition   // the limit that decided the verdict; zero on a pass
	measured         *result.Threshold  // that limit's measured value; nil on a pass or under overload
	strategy         *result.Strategy   // nil if the trial exceeded the simulator's limits, which counts as a failure
	overview         *result.Strategy   // if strategy is from a close-up of some shards, the run with all of them
	nodeWeights      []float64          // for a close-up, the number of nodes that each one stands for
	limits, observed []result.Threshold // parallel to those of the trial
	load             float64            // multiple of the scenario's load
	seconds          float64            // measured time
	short            bool               // the run has been shortened, or covers only some shards
	isOverview       bool               // an overview has decided the verdict
	// highest load on a burstable resource or on consumers, as a multiple of what they can sustain
	sustained float64

	failure        *result.Failure // set if the trial measured the cluster after a failure
	duringSnapshot bool            // the trial measured the cluster while its nodes wrote snapshots
	healthy        *outcome        // with either of those, the same trial without it; may be nil
}

func (o *outcome) passed() bool { return o.verdict == result.Pass }

// idle reports whether the trial violated no limit but at least one of its seeds
// had no operations in the measurement window.
func (o *outcome) idle() bool {
	empty := func(run result.SeedMetrics) bool { return run.Throughput == 0 && run.Errors == 0 }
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
	p := 0.0
	for _, l := range o.limits {
		if l.Limit > 0 && l.Value > 0 &&
			(l.Quantity.IsUtilization || o.outOfMemory() && l.Expr == o.failedLimit.Expr) {
			p = max(p, float64(l.Value/l.Limit))
		}
	}
	if o.overloaded() {
		p = max(max(1, p)*o.overloadRatio(), o.sustained)
	}
	if o.passed() != (p <= 1) {
		return 0
	}
	return p
}

// baselineLoad returns the traffic of the busiest node that can burst, as a multiple of its
// baseline bandwidth.
func baselineLoad(s *result.Strategy) (load float64) {
	for _, n := range s.Nodes {
		load = max(load, n.BaselineLoad)
	}
	return load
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
				return d.Area == result.Topology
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
	}
	if hot := cause.Refs(result.SlotRef); len(hot) == 1 {
		l.Slot = hot[0].ID
	}
	return l
}

// point returns the outcome as a point of the latency curve.
func (o *outcome) point(value int) result.LoadPoint {
	s, healthy := o.strategy, cmp.Or(o.healthy, o).strategy
	rate := s.Throughput.Mean
	if s.Offered > 0 && s != healthy { // The failure may have been simulated with part of the load.
		rate *= healthy.Offered / s.Offered
	}
	return result.LoadPoint{Factor: o.load, Value: value, Offered: healthy.Offered, Rate: rate,
		P99: result.Number(s.Latency.P99.Mean), UtilizationMax: maxUtilization(s), Verdict: o.verdict,
		HasProblem: len(healthy.Diagnosis.Problems) > 0}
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
