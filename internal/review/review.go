// Package review answers the question of a capacity review: which cluster should serve a
// multiple of today's load, what does it cost, and which failures does it survive?
//
// The package simulates nothing itself. It asks an [capacity.Searcher] to size and test
// design clusters, takes mitigations from package advice and node types from package
// catalog, and chooses among the answers. Package review writes the document.
//
// The time that a review takes is bounded, because the Searcher has a budget for each run, and
// each stage starts further designs only while it has a budget left.
package review

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"
	"sync"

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
	MaxCPU     float64 // highest utilization of any node at the peak; 0 means [capacity.DefaultMaxCPU]
	Budget     float64 // highest monthly cost; 0 means no limit

	// OnStage, if not nil, is called as each stage of the review begins. The first has the number 1.
	OnStage func(name string, number, of int)
}

// An InputError says why a valid scenario cannot be reviewed, and what to change.
type InputError string

func (e InputError) Error() string { return string(e) }

// Run reviews the scenario that read loads. It is not an error if nothing meets the target;
// the review's verdict says so. Run returns an [InputError] for a scenario that it cannot
// review, and otherwise the errors of [capacity.Searcher]. If ctx is canceled, it returns
// what it knows so far, along with the context's error.
func Run(ctx context.Context, read capacity.Reader, o Options) (*result.Review, error) {
	r, err := newReviewer(read, o)
	if err != nil {
		return nil, err
	}
	stages := []struct {
		name string
		run  func(context.Context) error
	}{
		{"measuring today's cluster", r.measureToday},
		{"removing bottlenecks", r.removeBottlenecks},
		{"sizing the options", r.sizeOptions},
		{"testing failures", r.choose},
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
	return out, err
}

// defaultMemoryLimit is the share of maxmemory that the keys of a primary may fill. The rest
// is for buffers and for growth beyond the forecast.
const defaultMemoryLimit = 0.8

// margin is the share of a limit on utilization that a run may reach. It allows for the
// difference between that run and one with another length or seed.
const margin = 0.985

// networkLimit is the share of its baseline bandwidth that a node may use at the peak. The
// rest is for bursts and for the full sync of a replaced replica.
const networkLimit = 0.8

// The budgets of the stages, as the [capacity.Searcher.Effort] since the start of the review. A million
// takes one core a second or two.
const (
	bottleneckBudget = 8e6
	optionBudget     = 12e6
	assumptionBudget = 15e6 // beyond it, the assumptions are only checked, and the limits only estimated
	failureBudget    = 26e6

	// for the first stage, whose search for the maximum throughput takes three times as much to confirm
	limitBudget     = 5e6
	minSearchBudget = 2e6 // for a search for mitigations, once it has begun
)

// canAfford reports whether the review is still within a budget. If not, the document says that the
// search was cut short. To get the same answer every time, call it only while nothing is being simulated.
func (r *reviewer) canAfford(budget uint64) bool {
	ok := r.searcher.Effort() < budget
	r.isCurtailed = r.isCurtailed || !ok
	return ok
}

// A reviewer holds the state of one review.
type reviewer struct {
	Options
	read     capacity.Reader
	searcher *capacity.Searcher
	scenario *scenario.Scenario // as the user wrote it
	settings *scenario.Settings // of today's cluster
	noEvents []string           // overrides that turn off the scenario's events
	atTarget []string           // those, and the ones that grow the data
	// idealClient holds overrides for failure tests if the scenario does not say how clients
	// notice a silent node. Without them, recovery from the loss of a zone would depend on
	// whether an unrelated error happens to reload the slot map at the right moment.
	idealClient []string

	// memoryLimit caps memory.needed for designs. Without it, a cluster that is too small
	// for the data would pass by evicting keys.
	memoryLimit float64

	// The stages fill in the remaining fields.
	today        *testedDesign
	normal, peak *capacity.Check // today's cluster at today's load and at the peak
	firstEffort  uint64          // of the first stage
	tested       []*testedDesign
	best         *testedDesign // nil until the failures have been tested
	assumed      []result.Assumption
	resharding   *result.ReshardingEstimate
	isCurtailed  bool     // some designs were left out for lack of budget
	roughLimits  []string // the clusters whose maximum throughput was not confirmed, for the same reason
}

func newReviewer(read capacity.Reader, o Options) (*reviewer, error) {
	s, err := read(o.Strategy)
	if err != nil {
		return nil, err
	}
	today := &s.Strategies[s.Baseline()]
	o.Strategy, o.Load, o.MaxCPU = today.Name, cmp.Or(o.Load, 1), cmp.Or(o.MaxCPU, capacity.DefaultMaxCPU)
	o.DataGrowth = cmp.Or(o.DataGrowth, 1)
	r := &reviewer{Options: o, read: read, scenario: s, settings: &today.Settings}
	r.searcher = capacity.NewSearcher(read, o.Options)
	for _, e := range r.settings.Events {
		if !e.When.Never() {
			r.noEvents = append(r.noEvents, quote.TOMLKey("event", e.Name, "at")+"=never")
		}
	}
	r.atTarget = slices.Concat(r.noEvents, r.growData(o.DataGrowth))
	r.today = &testedDesign{
		design:   design{shards: r.settings.Cluster.Primaries},
		resolved: resolved{set: r.atTarget, settings: r.settings},
	}
	c := &r.settings.Client
	if c.Library == "" && c.Timeout == 0 && c.RefreshInterval == 0 && r.settings.Cluster.Kind == scenario.KindCluster {
		set := `client.refresh_interval="1s"`
		if _, err := read(o.Strategy, set); err == nil { // it may not apply, as behind a proxy
			r.idealClient = []string{set}
		}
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
	if extra := r.settings.Node.ExtraData; extra > 0 {
		grow("node.extra_data", extra)
	}
	return set
}

// measureToday runs today's cluster at today's load and at the peak, and finds its limit.
func (r *reviewer) measureToday(ctx context.Context) error {
	normal := capacity.Query{Strategy: r.Strategy, Set: r.noEvents, Fidelity: capacity.Estimated}
	peak := capacity.Query{
		Strategy: r.Strategy,
		Set:      r.atTarget,
		Load:     r.Load,
		Snapshot: true,
		Fidelity: capacity.Estimated,
	}
	err := inParallel(
		func() (err error) { r.normal, err = r.searcher.Check(ctx, normal); return err },
		func() (err error) { r.peak, err = r.searcher.Check(ctx, peak); return err },
		func() (err error) {
			r.today.reach, err = r.findLimit(ctx, r.noEvents, 1, capacity.Estimated, false)
			r.today.capacity = r.today.reach // until it is confirmed
			return err
		})
	if err != nil {
		return err
	}
	if r.normal.Strategy == nil || r.peak.Strategy == nil {
		return InputError("today's cluster is too large or too overloaded to simulate. " +
			"Choose a shorter duration or a lower --load")
	}
	r.memoryLimit, r.firstEffort = defaultMemoryLimit, r.searcher.Effort()
	if r.settings.Node.MaxmemoryPolicy != "noeviction" { // A cache may be as full as today, or evict as much.
		r.memoryLimit = max(r.memoryLimit, math.Ceil(102*r.normal.Strategy.Cost.MemoryNeeded)/100)
	}
	return nil
}

// limitFidelity returns the fidelity that the review can still afford for a maximum throughput.
func (r *reviewer) limitFidelity() capacity.Fidelity {
	if r.searcher.Effort() < assumptionBudget && r.firstEffort < limitBudget {
		return capacity.Confirmed
	}
	return capacity.Estimated
}

// examine finds the limits of the best design, and the way to get there.
func (r *reviewer) examine(ctx context.Context) error {
	best := r.best
	fidelity := r.limitFidelity()
	resize := r.searcher.Effort() < assumptionBudget
	return inParallel(
		func() (err error) {
			switch {
			case !best.passes():
			case slices.Equal(best.set, r.noEvents):
				best.capacity = r.today.capacity
			default:
				if fidelity == capacity.Estimated {
					r.roughLimits = append(r.roughLimits, "the proposed cluster")
				}
				used := usageOf(best.peak.Strategy)
				best.capacity, err = r.findLimit(ctx, best.set, r.Load/max(0.1, used.CPU, used.Network), fidelity, true)
			}
			return err
		},
		func() (err error) {
			r.assumed, err = r.assumptions(ctx, best, resize)
			return err
		},
		func() (err error) { r.resharding, err = r.estimateResharding(ctx, best); return err })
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
		Target:      result.ReviewTarget{Load: r.Load, DataGrowth: r.DataGrowth, MaxCPU: r.MaxCPU, Budget: r.Budget},
	}
	out.Scenario, out.Model = experiment.Describe(r.scenario, r.settings)
	if c := r.today.capacity; c != nil {
		out.Target.P99Limit, out.Target.SLO = c.P99Limit, r.objectives()
	}
	if r.settings.Node.Maxmemory > 0 {
		out.Target.MaxMemory = r.memoryLimit
	}
	best := r.best
	if cmp.Or(best, r.today).settings.Network.NodeBandwidth > 0 {
		out.Target.MaxNetwork = networkLimit
	}
	for _, c := range r.tested {
		if config := r.configuration(c); c == best && c.passes() {
			out.Proposed = &config
		} else {
			out.Alternatives = append(out.Alternatives, config)
		}
	}
	slices.SortStableFunc(out.Alternatives, func(a, b result.Configuration) int {
		return cmp.Or(compareBools(a.Peak == nil, b.Peak == nil), cmp.Compare(a.Cost(), b.Cost()))
	})
	if best == nil {
		return out
	}
	out.Notes, out.Benchmark = r.notes(best), r.benchmarkCommands(best)
	if r.Load != 1 && out.Assumptions != nil {
		out.Assumptions = slices.Insert(out.Assumptions, 1, r.peakLoad(best))
	}
	switch {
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
		c.Peak, c.Snapshot, c.PeakMonthly, c.Failures = p.Peak, p.Snapshot, p.Monthly, p.Failures
		if r.Load == 1 && r.DataGrowth == 1 {
			c.Normal, c.Monthly = p.Peak, p.Monthly
		}
	}
	return out
}

// objectives returns the SLO in words that a reader without the scenario understands.
func (r *reviewer) objectives() (all []string) {
	for _, limit := range r.today.capacity.Limits {
		switch {
		case limit.Caps("overloaded"):
			all = append(all, "no overload")
		case !limit.Caps("memory.needed") || limit.Low != 1:
			all = append(all, limit.Expr)
		}
	}
	return all
}

// inParallel runs the tasks concurrently and returns the first error in their order.
func inParallel(tasks ...func() error) error {
	errs := make([]error, len(tasks))
	var wg sync.WaitGroup
	for i, task := range tasks {
		wg.Go(func() { errs[i] = task() })
	}
	wg.Wait()
	return cmp.Or(errs...)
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
