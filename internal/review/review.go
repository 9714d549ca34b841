// Package review answers the question of a capacity review: which cluster should serve a
// multiple of today's load, what does it cost, and which failures does it survive?
//
// The package simulates nothing itself. It asks a [capacity.Searcher] to size and test
// clusters, takes mitigations from package advice and node types from package catalog,
// and chooses among the answers. Package reports/review writes the document.
//
// A review first chooses with short runs, and then again with plain runs, which start from the first choice.
// Its time is bounded: a stage starts further designs with short runs only while it has a budget left, and
// the plain runs have an allowance.
package review

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"

	"hotslot/internal/capacity"
	"hotslot/internal/experiment"
	"hotslot/internal/quote"
	"hotslot/internal/scenario"
	"hotslot/internal/scenario/schema"
	"hotslot/result"
)

// Options describe the target of a review.
type Options struct {
	experiment.Options
	Strategy   string  // the strategy that describes today's cluster; empty selects the baseline
	Load       float64 // the peak, as a multiple of today's load; 0 means 1
	DataGrowth float64 // the amount of data at the peak, as a multiple of today's; 0 means 1
	MaxCPU     float64 // highest utilization of any node at the peak; 0 means [capacity.DefaultMaxCPU], and 1 no limit
	Budget     float64 // highest monthly cost; 0 means no limit
	Growth     float64 // by how much the load grows per month, such as 0.05; 0 if unknown
	Operations float64 // limit on the operations in plain runs; 0 means [capacity.DefaultOperations]

	// OnEstimate, if not nil, is called with the answer from short runs, before and after they test its failures.
	OnEstimate func(*result.Review)
	OnRun      func(name string, load, operations float64) // see [capacity.Allowance]
	// OnStage, if not nil, is called as each stage of the review begins. The first has the number 1.
	OnStage func(name string, number, of int)
}

// An InputError says why a valid scenario cannot be reviewed, and what to change.
type InputError string

func (e InputError) Error() string { return string(e) }

// Run reviews a scenario. It is not an error if nothing meets the target;
// the review's verdict says so. Run returns an [InputError] for a scenario that it cannot
// review, and otherwise the errors of [capacity.Searcher]. If ctx is canceled, it returns
// what it knows so far, along with the context's error.
func Run(ctx context.Context, s *scenario.Scenario, o Options) (*result.Review, error) {
	r, err := newReviewer(s, o)
	if err != nil {
		return nil, err
	}
	const confirming = "confirming the answer with plain runs"
	stages := []struct {
		name string
		run  func(context.Context) error
	}{
		{"measuring today's cluster", r.measureToday},
		{"sizing the options", r.explore},
		{"testing failures", r.estimateAnswer},
		{confirming, r.confirmAnswer},
		{"confirming the maximum loads", r.confirmLimits},
		{"varying the assumptions", r.examine},
	}
	var unfinished []string
	for i, stage := range stages {
		if err == nil {
			if o.OnStage != nil {
				o.OnStage(stage.name, i+1, len(stages))
			}
			err = stage.run(ctx)
		}
		if err != nil && ctx.Err() == nil {
			return nil, err
		} else if err != nil {
			unfinished = append(unfinished, stage.name)
		}
	}
	out := r.report()
	out.Unfinished = unfinished
	out.Confirmed = out.Confirmed && !slices.Contains(unfinished, confirming)
	if runs := r.plainRuns(); runs != nil {
		saved, err := r.scenario.Derive(runs...)
		if err != nil {
			return nil, err
		}
		out.Text = saved.Text
	}
	return out, err
}

// defaultMemoryLimit is the share of maxmemory that the keys of a primary may fill. The rest
// is for buffers and for growth beyond the forecast.
const defaultMemoryLimit = 0.8

// loadMargin is the multiple of the peak at which a design must still meet the SLO. A design that only
// just meets it at the peak would miss it with some other seed.
const loadMargin = 1.1

// networkLimit is the share of its baseline bandwidth that a node may use at the peak. The
// rest is for bursts and for the full sync of a replaced replica.
const networkLimit = 0.8

// The budgets of the stages, as the [capacity.Searcher.Effort] since the start of the review. A million
// takes one core a second or two.
const (
	bottleneckBudget = 8e6
	optionBudget     = 12e6
	assumptionBudget = 15e6 // beyond it, the assumptions are only checked
	failureBudget    = 26e6
	minSearchBudget  = 2e6 // for a search for mitigations, once it has begun
)

// canAfford reports whether the review is still within a budget. If not, the document says that the
// search was cut short. To get the same answer every time, call it only while nothing is being simulated.
func (r *reviewer) canAfford(budget uint64) bool {
	ok := r.searcher.Effort() < budget || r.fidelity == capacity.Confirmed // Plain runs have their allowance.
	r.isCurtailed = r.isCurtailed || !ok
	return ok
}

// A reviewer holds the state of one review.
type reviewer struct {
	Options
	// maxCPU is the limit that designs are sized for. It is Options.MaxCPU, or 0 for none.
	maxCPU    float64
	fidelity  capacity.Fidelity   // of the current stage
	allowance *capacity.Allowance // nil until the plain runs begin
	searcher  *capacity.Searcher
	scenario  *scenario.Scenario // as the user wrote it
	settings  *scenario.Settings // of today's cluster
	noEvents  []string           // overrides that turn off the scenario's events
	atTarget  []string           // those, and the ones that grow the data
	required  []string           // overrides that every design needs

	// memoryLimit caps memory.needed for designs. Without it, a cluster that is too small
	// for the data would pass by evicting keys.
	memoryLimit float64

	// The stages fill in the remaining fields.
	today        *testedDesign
	normal, peak *capacity.Check // today's cluster at today's load and at the peak
	tested       []*testedDesign
	best         *testedDesign // nil until the failures have been tested
	assumed      []result.Assumption
	resharding   *result.ReshardingEstimate
	isCurtailed  bool          // some designs were left out for lack of budget
	isMisled     bool          // plain runs have shown that the short ones are far off
	counterpart  *testedDesign // see [result.Review.Counterpart]; may be nil
	waivesCPU    bool
	hotSpot      string // what sets the size of the design with headroom; see hotSpotOf
}

func newReviewer(s *scenario.Scenario, o Options) (*reviewer, error) {
	// Every seed would repeat the failures, which are long. The margins take the place of seeds.
	s, err := s.With(o.Strategy, "seeds=1")
	if err != nil {
		return nil, err
	}
	today := &s.Strategies[s.Baseline()]
	o.Strategy = today.Name
	o.Load = cmp.Or(o.Load, 1)
	o.DataGrowth = cmp.Or(o.DataGrowth, 1)
	o.MaxCPU = cmp.Or(o.MaxCPU, capacity.DefaultMaxCPU)
	if o.MaxCPU == 1 {
		o.MaxCPU = 0
	}
	r := &reviewer{Options: o, maxCPU: o.MaxCPU, fidelity: capacity.Estimated, scenario: s, settings: &today.Settings}
	r.searcher = capacity.NewSearcher(s, o.Options)
	r.required = r.addConsumers()
	for _, e := range r.settings.Events {
		if !e.When.Never() {
			r.noEvents = append(r.noEvents, quote.TOMLKey("event", e.Name, "at")+"=never")
		}
	}
	r.atTarget = slices.Concat(r.noEvents, r.growData(o.DataGrowth))
	r.today = &testedDesign{
		design:   design{strategy: o.Strategy, shards: r.settings.Cluster.Primaries},
		resolved: resolved{set: r.atTarget, settings: r.settings},
	}
	switch {
	case len(r.settings.Workloads) == 0:
		return nil, InputError(
			"the scenario has no workload to plan for. For an example, run: simulate init --from capacity-review")
	case r.settings.Cluster.GridMembers() > 0:
		return nil, InputError(
			fmt.Sprintf("a review covers only Redis and Valkey, not cluster.kind = %q. Use simulate capacity instead",
				r.settings.Cluster.Kind))
	case s.Sweeps("cluster") || s.Sweeps("node"):
		return nil, InputError("a review chooses the cluster and node settings itself. Remove them from [vary]")
	case o.Budget > 0 && !r.settings.Billing.Node.Known():
		return nil,
			InputError(`a budget needs a node price. Set node.type, or a price such as prices.machine = "$0.20/h"`)
	}
	return r, nil
}

// growData returns the overrides that multiply today's data by factor. They leave out small sets
// of keys, such as queues and counters, which hold little data but decide where the load goes.
func (r *reviewer) growData(factor float64) (set []string) {
	const fewKeys = 1000
	if factor == 1 {
		return nil
	}
	grow := func(path string, amount int64) {
		set = append(set, fmt.Sprintf("%s=%.0f", path, float64(amount)*factor))
	}
	for _, w := range r.settings.Workloads {
		path, count := "workload."+w.Name, w.Count
		for _, tenant := range r.settings.Workloads { // The written amount includes them.
			if tenant.PartOf == w.Name {
				count += tenant.Count
			}
		}
		if written, ok := r.scenario.Written(r.Strategy, path+".total_size"); ok {
			size, _ := schema.ParseSize(written.Value) // checked when the scenario was loaded
			grow(quote.TOMLKey("workload", w.Name, "total_size"), size)
		} else if _, ok := r.scenario.Written(r.Strategy, path+".count"); count > fewKeys && (ok || w.PartOf == "") {
			grow(quote.TOMLKey("workload", w.Name, "count"), int64(count))
		}
	}
	if extra := r.settings.Cluster.ExtraData; extra > 0 {
		grow("cluster.extra_data", extra)
	}
	return set
}

// addConsumers returns the overrides that give the consumers of each job queue as much headroom at the peak
// as a node usually has. They need it to clear the backlog of an outage.
func (r *reviewer) addConsumers() (set []string) {
	limit := cmp.Or(r.MaxCPU, capacity.DefaultMaxCPU)
	for i := range r.settings.Workloads {
		w := &r.settings.Workloads[i]
		if load := r.Load * capacity.ConsumerLoad(r.settings, w); load > limit {
			set = append(set, fmt.Sprintf("%s=%.0f", consumersPath(w), math.Ceil(float64(w.Consumers)*load/limit)))
		}
	}
	return set
}

func consumersPath(w *scenario.Workload) string {
	return quote.TOMLKey("workload", w.Name, "consumers")
}

// measureToday runs today's cluster at today's load and at the peak, and estimates its limit.
func (r *reviewer) measureToday(ctx context.Context) error {
	err := capacity.InParallel(
		func() error { return r.checkNormal(ctx) },
		func() error { return r.checkPeak(ctx, nil) },
		func() (err error) {
			r.today.reach, err = r.searcher.MaxThroughput(ctx, r.limitQuery(r.today, r.noEvents, 1))
			r.today.capacity = r.today.reach // until it is confirmed
			return err
		})
	if err != nil {
		r.today.reach, r.today.capacity = nil, nil
		return err
	}
	if r.normal.Strategy == nil || r.peak.Strategy == nil {
		return InputError("today's cluster is too large or too overloaded to simulate. " +
			"Choose a shorter duration or a lower --load")
	}
	r.memoryLimit = defaultMemoryLimit
	if r.settings.Node.MaxmemoryPolicy != "noeviction" { // A cache may be as full as today, or evict as much.
		r.memoryLimit = max(r.memoryLimit, math.Ceil(102*r.normal.Strategy.Cost.MemoryNeeded)/100)
	}
	return nil
}

// checkNormal runs today's cluster at today's load.
func (r *reviewer) checkNormal(ctx context.Context) error {
	return r.checkToday(ctx, &r.normal, capacity.Query{Set: r.noEvents, Allowance: r.allowance})
}

// checkPeak runs today's cluster at the peak.
func (r *reviewer) checkPeak(ctx context.Context, a *capacity.Allowance) error {
	isRepeat := r.peak != nil // Only the estimate needs the totals.
	return r.checkToday(ctx, &r.peak, capacity.Query{
		Set:       r.atTarget,
		Load:      r.Load,
		Snapshot:  true,
		SkipCosts: isRepeat,
		Allowance: a,
	})
}

// checkToday stores the answer to q for today's cluster. An earlier estimate stands unless plain runs replace it.
func (r *reviewer) checkToday(ctx context.Context, into **capacity.Check, q capacity.Query) error {
	q.Strategy, q.AtPeak = r.Strategy, true
	q.Fidelity = r.fidelity
	c, err := r.searcher.Check(ctx, q)
	if err == nil && (c.Confirmed || *into == nil) {
		*into = c
	}
	return err
}

// estimateAnswer chooses the best design with short runs.
func (r *reviewer) estimateAnswer(ctx context.Context) error {
	r.announce(r.leader())
	err := r.choose(ctx)
	if err == nil {
		r.announce(r.best)
	}
	return err
}

// announce passes c to OnEstimate as the answer.
func (r *reviewer) announce(c *testedDesign) {
	if r.OnEstimate != nil {
		draft := *r
		draft.best = c
		r.OnEstimate(draft.report())
	}
}

// confirmAnswer chooses the best design with plain runs.
func (r *reviewer) confirmAnswer(ctx context.Context) error {
	r.fidelity = capacity.Confirmed
	r.allowance = capacity.NewAllowance(cmp.Or(r.Operations, capacity.DefaultOperations))
	r.allowance.OnRun = r.OnRun
	if err := r.checkNormal(ctx); err != nil {
		return err
	}
	for _, c := range r.tested {
		c.isDecided = false
	}
	estimates := slices.Clone(r.tested)
	err := r.reconsiderToday(ctx)
	if err == nil {
		err = r.choose(ctx)
	}
	if err != nil { // The estimate stands, unless it is known to be wrong.
		r.tested = estimates
		if r.isMisled {
			r.best = nil
		}
	}
	return err
}

// reconsiderToday tries today's machines and shards in plain runs if they are so close to the limit on CPU
// that an estimate may have ruled them out wrongly.
func (r *reviewer) reconsiderToday(ctx context.Context) error {
	// The run at the peak lacks the required changes, such as more consumers, which add load.
	if cpu := usageOf(r.peak.Strategy).CPU; cpu <= 0.95*r.maxCPU && r.required == nil || cpu > 1.1*r.maxCPU {
		return nil
	}
	shards := r.today.shards
	return r.sizeAll(ctx, []design{{strategy: r.Strategy, shards: shards, maxShards: shards, redundant: true}})
}

// confirmLimits spends the rest of the allowance on today's cluster at the peak and at its limit, on the
// counterpart, and on the maximum throughput of the best design.
func (r *reviewer) confirmLimits(ctx context.Context) error {
	findLimit := func(c *testedDesign, set []string, start float64, a *capacity.Allowance) error {
		q := r.limitQuery(c, set, start)
		q.Allowance, q.Curve = a, true
		found, err := r.searcher.MaxThroughput(ctx, q)
		if err == nil {
			c.capacity = found
		}
		return err
	}
	best := r.best
	isUnchanged := best.strategy == r.Strategy && slices.Equal(best.set, r.noEvents)
	other := *r // The first task replaces r.peak, which the second reads.
	err := r.allowance.Share(func(a *capacity.Allowance) error {
		if err := r.checkPeak(ctx, a); err != nil {
			return err
		}
		return findLimit(r.today, r.noEvents, 1, a)
	}, func(a *capacity.Allowance) error {
		if err := other.confirmCounterpart(ctx, a); err != nil || !best.passes() || isUnchanged {
			return err
		}
		used := usageOf(best.peak.Strategy)
		return findLimit(best, best.set, r.Load/max(0.1, used.CPU, used.Network), a)
	})
	r.counterpart = other.counterpart
	if isUnchanged {
		best.capacity = r.today.capacity
	}
	return err
}

// examine estimates how the assumptions affect the best design, and how long it takes to get there.
func (r *reviewer) examine(ctx context.Context) error {
	r.fidelity, r.allowance = capacity.Estimated, nil
	resize := r.searcher.Effort() < assumptionBudget
	return capacity.InParallel(
		func() (err error) { r.assumed, err = r.assumptions(ctx, r.best, resize); return err },
		func() (err error) { r.resharding, err = r.estimateResharding(ctx, r.best); return err })
}

// The names of the strategies in the saved scenario start with these.
const (
	todayRun     = "today"
	unchangedRun = "today-at-peak"
)

// bestRun returns the name of the best design in the saved scenario.
func (r *reviewer) bestRun() string {
	if c := r.best; c.passes() && !c.fragile() && !r.overBudget(c) {
		return "proposed"
	}
	return "closest"
}

// counterpartRun returns the name of the counterpart in the saved scenario.
func (r *reviewer) counterpartRun() string {
	if r.waivesCPU {
		return "with-headroom"
	}
	return "cheapest"
}

// plainRuns returns the strategies of the saved scenario: the plain runs behind every confirmed number,
// and those that would confirm the verdict if it is an estimate.
func (r *reviewer) plainRuns() (all []result.PlainRun) {
	if r.best == nil {
		return nil
	}
	add := func(name string, runs ...result.PlainRun) { all = append(all, result.Prefixed(name, runs)...) }
	addLimit := func(name string, c *result.StrategyCapacity) {
		if c != nil && c.Certainty != result.ShortRuns {
			add(name, slices.Concat(c.Runs, c.LimitRuns)...)
		}
	}
	add(todayRun, r.normal.Runs...)
	add(unchangedRun, r.peak.Runs...)
	if r.best.passes() {
		add(r.bestRun(), r.best.peak.Runs...)
	}
	if r.best.limitIsPlain || !r.best.passes() {
		add(r.bestRun(), r.best.limitRuns...)
	}
	for _, test := range r.best.failures {
		for _, f := range append([]*result.Failure{test.Outcome}, test.Milder...) {
			if f != nil {
				add("", f.Run)
			}
		}
	}
	if c := r.counterpart; c != nil && c.peak.Confirmed {
		add(r.counterpartRun(), c.peak.Runs...)
	}
	addLimit(todayRun, r.today.capacity)
	if r.best.capacity != r.today.capacity {
		addLimit(r.bestRun(), r.best.capacity)
	}
	return all
}

// isConfirmed reports whether plain runs show the verdict.
func (r *reviewer) isConfirmed() bool {
	best := r.best
	if !best.passes() {
		return best.limitIsPlain && !r.isOpen() && r.normal.Confirmed
	}
	return r.normal.Confirmed && best.peak.Confirmed && !slices.ContainsFunc(best.failures,
		func(f result.FailureTest) bool { return f.Outcome != nil && !f.Outcome.Confirmed })
}

// isOpen reports whether another size or design may pass, although the best one does not.
func (r *reviewer) isOpen() bool {
	return r.best.isOpen || slices.ContainsFunc(r.tested, (*testedDesign).passes)
}

// report returns what the stages have found.
func (r *reviewer) report() *result.Review {
	out := &result.Review{
		Schema:      result.ReviewSchema,
		Strategy:    r.Strategy,
		Currency:    r.settings.Billing.Currency(),
		Verdict:     result.Incomplete,
		Current:     r.current(),
		Assumptions: r.assumed,
		Resharding:  r.resharding,
		Runs:        r.searcher.Runs(),
		WaivesCPU:   r.waivesCPU,
		Target: result.ReviewTarget{
			Load:       r.Load,
			DataGrowth: r.DataGrowth,
			MaxCPU:     r.MaxCPU,
			Margin:     loadMargin,
			Growth:     r.Growth,
			Budget:     r.Budget,
		},
	}
	out.Scenario, out.Model = experiment.Describe(r.scenario, r.settings)
	if c := r.today.capacity; c != nil {
		out.Target.P99Limit, out.Target.SLO = c.P99Limit, r.objectives()
		out.Target.LeftOut = c.LeftOut
	}
	if r.settings.Node.Maxmemory > 0 {
		out.Target.MaxMemory = r.memoryLimit
	}
	best := r.best
	if cmp.Or(best, r.today).settings.Network.NodeBandwidth > 0 {
		out.Target.MaxNetwork = networkLimit
	}
	for _, c := range r.tested {
		if c == best && c.passes() {
			out.Proposed = new(r.configuration(c, r.bestRun()))
		} else {
			out.Alternatives = append(out.Alternatives, r.configuration(c, ""))
		}
	}
	if r.counterpart != nil {
		out.Counterpart = new(r.configuration(r.counterpart, r.counterpartRun()))
	}
	slices.SortStableFunc(out.Alternatives, func(a, b result.Configuration) int {
		return cmp.Or(compareBools(a.Peak == nil, b.Peak == nil), cmp.Compare(a.Cost(), b.Cost()))
	})
	if best != nil {
		r.addVerdict(out, best)
	}
	return out
}

// addVerdict completes a report with what follows from the best design.
func (r *reviewer) addVerdict(out *result.Review, best *testedDesign) {
	out.Confirmed = r.isConfirmed()
	if check := cmp.Or(best.peak, r.normal); check.Confirmed && check.Needed > 1.01*check.Seconds {
		out.NeededDuration = check.Needed
	}
	out.IdealClient = r.idealClient(best.strategy) != nil
	out.HotSpot = r.hotSpot
	if !r.waivesCPU {
		out.HotSpot = hotSpotOf(best)
	} else if best.passes() && usageOf(best.peak.Strategy).CPU <= r.MaxCPU { // Later changes have brought the headroom.
		out.WaivesCPU, out.HotSpot, out.Counterpart = false, "", nil
	}
	out.Notes, out.Benchmark = r.notes(best), r.benchmarkCommands(best)
	out.Temporary, out.Scheduled = r.temporaryScaling(best), r.scheduledScaling(best)
	switch {
	case !best.passes() && r.isOpen():
		out.Obstacle = "Plain runs contradict the estimate, and the search ended before it had tried every option. " +
			r.bestAttempt(best)
	case !best.passes():
		out.Verdict, out.Obstacle = result.Infeasible, r.rejection(best)
		if r.hotSpotSaturates(best) && best.mitigations == nil {
			out.Obstacle += " " + out.Current.Bottleneck
		}
	case best.fragile():
		out.Verdict = result.Fragile
	case r.overBudget(best):
		out.Verdict = result.OverBudget
	case len(out.Proposed.Changes) > 0:
		out.Verdict = result.ChangeCluster
	default:
		out.Verdict = result.KeepCluster
	}
	if c, p := &out.Current, out.Proposed; p != nil && len(p.Changes) == 0 { // Show one set of numbers for one cluster.
		c.Peak, c.Snapshot, c.Failures = p.Peak, p.Snapshot, p.Failures
		if r.Load == 1 && r.DataGrowth == 1 {
			c.Normal, c.Monthly = p.Peak, p.Monthly
		}
	}
}

// objectives returns the SLO in words that a reader without the scenario understands.
func (r *reviewer) objectives() (all []string) {
	for _, limit := range r.today.capacity.Limits {
		switch {
		case limit.Caps("overloaded"):
			all = append(all, "no overload")
		case limit.Caps("nic.baseline_load.max") && limit.Low == 1:
			all = append(all, "no reliance on burst bandwidth")
		case !limit.Caps("memory.needed") || limit.Low != 1:
			all = append(all, limit.Expr)
		}
	}
	return all
}

// compareBools orders false before true.
func compareBools(a, b bool) int {
	switch {
	case a == b:
		return 0
	case a:
		return 1
	}
	return -1
}
