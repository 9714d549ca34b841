// Package review answers the questions of a capacity review: how long does today's cluster last, which plans would
// serve the coming demand, and what do they cost?
//
// These words have one meaning here:
//
//   - Demand is a list of phases, each with a length, a load and an amount of data.
//   - An approach is the application with its clients: a strategy of the scenario, with some changes.
//   - A design is an approach with servers. The designs of one family differ only in their number of shards.
//   - A cell is a design under one demand, with the runs that have measured it.
//   - A plan gives each phase a design. Its stages are the series of phases that have the same one.
//   - An option is a plan that the review shows: no change, today's nodes resized, a strategy, other servers, a hot
//     key or hash tag spread, or fewer replicas.
//
// The review has one table of cells, and a line through them predicts every other design. The plan that an option
// would have according to those predictions gets the next run. That repeats until the plan consists of measured cells.
// Every option then has the same checks. The review chooses none, because it cannot price downtime or work.
//
// Package capacity runs and judges the cells, and package reports/reviewdoc writes the document.
package review

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"

	"hotslot/internal/metric"
	"hotslot/internal/patch"
	"hotslot/internal/run/lab"
	"hotslot/internal/scenario"
	"hotslot/internal/scenario/threshold"
	"hotslot/internal/search/capacity"
	"hotslot/result"
	"hotslot/workloads"
)

// Options describe the question of a review. If the scenario has prices.surge_hours, Load and Data are those of a sale.
type Options struct {
	// Options configure the lab. Its budget is [lab.DefaultOperations] if it is zero.
	lab.Options
	Strategy string // the strategy that describes today's cluster; empty selects the baseline

	Load, Data float64  // as multiples of today's, on top of any growth; 0 means 1
	Growth     float64  // of the load per month, such as 0.05
	DataGrowth *float64 // of the data per month; nil means the same as Growth
	Months     int      // of growth; 0 means 12

	// MaxCPU is the highest utilization of any node, and 1 means no limit. If it is 0, the limit is the scenario's, or
	// else [capacity.DefaultMaxCPU].
	MaxCPU   float64
	Headroom float64 // lowers the limits on all resources, so that this much more would fit, such as 0.3
	Budget   float64 // highest cost of a month; 0 means no limit

	// OnStage, if not nil, is called as each stage of the review begins. The first has the number 1.
	OnStage func(name string, number, of int)
	// OnEstimate, if not nil, is called once today's cluster has had its first run, with the designs of a plan that
	// seems to be enough, or with none. They are often wrong if CPU or latency is the limit.
	OnEstimate func([]result.Design)
	// OnPlan, if not nil, is called with the designs of each plan that is about to be confirmed.
	OnPlan func([]result.Design)
}

// An InputError says why a valid scenario cannot be reviewed, and what to change.
type InputError string

func (e InputError) Error() string { return string(e) }

// Run reviews a scenario. It is not an error if no plan passes; the review's verdict says so. Run returns an
// [InputError] for a scenario that it cannot review, and otherwise the errors of [capacity.Searcher]. If ctx is
// canceled, it returns the results so far, along with the context's error.
func Run(ctx context.Context, s *scenario.Scenario, o Options) (*result.Review, error) {
	r, err := newReviewer(s, o)
	if err != nil {
		return nil, err
	}
	stages := []struct {
		name string
		run  func(context.Context) error
	}{
		{"measuring today's cluster", r.measureToday},
		{"comparing the options", r.compareOptions},
		{"finding the disruption", r.describeTransitions},
		{"varying the assumptions", r.varyAssumptions},
	}
	for i, stage := range stages {
		if o.OnStage != nil {
			o.OnStage(stage.name, i+1, len(stages))
		}
		if err = r.unlessTooLarge(stage.run(ctx)); err != nil || r.baseline == nil {
			break
		}
	}
	if err != nil && ctx.Err() == nil {
		return nil, err
	}
	r.out.Partial = err != nil
	if err := r.finishReport(); err != nil {
		return nil, err
	}
	return r.out, err
}

// A reviewer holds the state of one review.
type reviewer struct {
	Options
	scenario *scenario.Scenario // has only today's strategy
	settings *scenario.Settings // of that strategy
	lab      *lab.Lab
	searcher *capacity.Searcher

	strategies []strategy
	forecast   result.Forecast
	phases     []result.Phase
	course     course // of the forecast
	// The share of each resource that the busiest node may use, with and without the headroom; 0 for no limit.
	limits, usualLimits usage
	// memorySlack is the factor by which the predicted memory of a design may exceed its limit, if a run is to decide.
	memorySlack float64

	table
	baseline    *cell  // today's cluster as the scenario describes it, under today's demand
	today       design // the same cluster, with the fix that lets it recover
	mustRebuild bool   // it cannot recover, so no plan that the review makes keeps it
	recoveries

	options   []*option
	breakdown *deadline
	closest   *cell // see [result.Review.Closest]

	assumptions []assumption

	out *result.Review
}

// unlessTooLarge returns err, or nil if it says only that some run is too large. The review then goes on without that.
func (r *reviewer) unlessTooLarge(err error) error {
	r.out.IsOutOfOperations = r.out.IsOutOfOperations || lab.IsTooLarge(err)
	return lab.UnlessTooLarge(err)
}

// measureToday makes the first run of today's cluster, and reports the estimate that follows from it.
func (r *reviewer) measureToday(ctx context.Context) (err error) {
	if err := r.letFullCacheStay(ctx); err != nil {
		return err
	}
	if r.baseline, err = r.measure(ctx, r.today, now, capacity.Plain); err != nil {
		return err
	}
	// The failure test corrects this later.
	r.mustRebuild = r.today.layout != nil || !slices.Contains(r.today.shardCounts(r.today.shards), r.today.shards)
	if r.OnEstimate != nil {
		r.OnEstimate(r.estimate())
	}
	r.memorySlack = imbalance
	return nil
}

// estimate returns the designs that the review would find if its predictions were right, or nil.
func (r *reviewer) estimate() []result.Design {
	p := r.bestResized(r.today.approach)
	if p == nil {
		p = r.best(r.anyServers())
	}
	return r.describeDesigns(cmp.Or(p, new(plan)))
}

// mostGrowth is the highest demand that can be reviewed, as a multiple of today's.
const mostGrowth = 1000

func newReviewer(s *scenario.Scenario, o Options) (*reviewer, error) {
	o.Strategy = cmp.Or(o.Strategy, s.Strategies[s.Baseline()].Name)
	if i := slices.IndexFunc(s.Declared, func(d result.Declaration) bool { return d.VariantOf == o.Strategy }); i >= 0 {
		o.Strategy = s.Declared[i].Name
	}
	// Every seed would repeat the failures, which are long. The run that confirms a cell has several.
	s, err := s.Apply(scenario.Variant{Base: o.Strategy, Shared: patch.Set("seeds", 1)})
	if err != nil {
		return nil, err
	}
	o.Operations = cmp.Or(o.Operations, lab.DefaultOperations)
	r := &reviewer{
		Options:  o,
		scenario: s,
		settings: &s.Strategies[0].Settings,
		lab:      lab.New(o.Options),
		out:      new(result.Review),

		memorySlack: 1,
		recoveries: recoveries{
			atLightLoad: map[design]*result.Check{}, underLoad: map[duty]*result.Check{}, missedOnce: map[design]bool{},
		},
	}
	r.lab.KeepRuns() // A strategy often has the same settings as another option.
	if err := r.checkInput(); err != nil {
		return nil, err
	}
	r.searcher = capacity.NewSearcher(r.lab, s)
	r.forecast = r.newForecast()
	r.phases = r.phasesOf(r.forecast)
	if peak := peakOf(r.phases); max(peak.Load, peak.Data) > mostGrowth {
		return nil, InputError(
			fmt.Sprint("demand grows to over ", mostGrowth, " times today's. Lower --growth or --months"),
		)
	}
	r.setLimits(r.defaultLimits())
	a, err := r.newApproach(o.Strategy)
	if err != nil {
		return nil, err
	}
	r.today, r.course = a.asWritten(), r.courseOf(r.forecast)
	r.strategies, err = r.loadStrategies()
	return r, err
}

func (r *reviewer) checkInput() error {
	asksForData := cmp.Or(r.Data, 1) != 1 || r.DataGrowth != nil && *r.DataGrowth > 0
	switch s := r.settings; {
	case len(s.Workloads) == 0:
		return InputError(
			"the scenario has no workload to plan for. For an example, run: simulate init --from capacity-review")
	case s.Cluster.GridMembers() > 0:
		return InputError(fmt.Sprintf(
			"a review covers only Redis and Valkey, not cluster.kind = %q. Use simulate capacity instead",
			s.Cluster.Kind,
		))
	case r.scenario.Sweeps("cluster") || r.scenario.Sweeps("node"):
		return InputError("a review chooses the cluster and node settings itself. Remove them from [vary]")
	case asksForData && !canGrowData(r.scenario):
		return InputError("--data-growth finds no data to grow: small sets of keys and replays stay as they are. " +
			"Set a workload's total_size, or cluster.extra_data")
	case r.Budget > 0 && !s.Billing.Node.Known():
		return InputError(`a budget needs a node price. Set node.type, or a price such as prices.machine = "$0.20/h"`)
	}
	return nil
}

// defaultLimits returns the limits on the resources. One that the scenario states replaces the default.
func (r *reviewer) defaultLimits() usage {
	limits := usage{capacity.DefaultMaxCPU, result.DefaultMaxMemory, result.DefaultMaxBandwidth}
	stated := r.statedLimits()
	limitsHitRate := slices.ContainsFunc(r.scenario.SLOOf(r.Strategy), func(l threshold.Threshold) bool {
		return !l.IsDefault && l.Quantity.IsOverall() && l.Quantity.Metric == metric.HitRate
	})
	if limitsHitRate && r.isOnlyCache() { // The cache is then sized for its hit ratio.
		limits[memory] = 0
	}
	if r.Headroom == 0 && stated[cpu] == 1 {
		stated[cpu], limits[cpu] = 0, 0
	}
	for i := range limits {
		limits[i] = cmp.Or(stated[i], limits[i])
	}
	return limits
}

// statedLimits returns the strictest limit that the scenario or the options put on each resource, or 0.
func (r *reviewer) statedLimits() usage {
	stated := usage{cpu: r.MaxCPU}
	for _, l := range r.scenario.SLOOf(r.Strategy) {
		if l.IsDefault || !l.Quantity.IsOverall() || l.Quantity.Topic == metric.AboutReplicas {
			continue
		}
		// A higher limit on the quota says nothing about the main thread.
		if l.Caps(metric.CPULimitUtilizationMax) && l.Low > capacity.DefaultMaxCPU {
			continue
		}
		for i, resource := range result.NodeResources {
			if l.Caps(resource.Metrics()...) {
				stated[i] = min(float64(l.Low), cmp.Or(stated[i], math.Inf(1)))
			}
		}
	}
	return stated
}

// setLimits sets the limits, which the headroom then tightens.
func (r *reviewer) setLimits(usual usage) {
	r.usualLimits, r.limits = usual, usual
	if r.Headroom > 0 {
		for i := range usual {
			r.limits[i] = math.Floor(1000*usual[i]/(1+r.Headroom)+1e-9) / 1000
		}
	}
}

// isOnlyCache reports whether every workload is declared a cache, whose keys the nodes can evict.
func (r *reviewer) isOnlyCache() bool {
	isNoCache := func(w scenario.Workload) bool { return w.Purpose != workloads.PurposeCache }
	return r.settings.CanEvict() && !slices.ContainsFunc(r.settings.Workloads, isNoCache)
}

// letFullCacheStay replaces the default limit on memory for a declared cache that exceeds it today. Such a cache may
// stay as full as it is, or evict as much as it does today. Headroom would only make it miss that limit.
func (r *reviewer) letFullCacheStay(ctx context.Context) error {
	if !r.isOnlyCache() || r.limits[memory] == 0 || r.statedLimits()[memory] > 0 {
		return nil
	}
	c, err := r.searcher.CheckNormal(ctx, r.query(r.today, now, capacity.Normal))
	if err != nil || c.Memory <= result.DefaultMaxMemory {
		return err
	}
	r.limits[memory] = math.Ceil(100*imbalance*c.Memory) / 100
	r.usualLimits[memory] = r.limits[memory]
	r.out.MayStayFull = true
	return nil
}
