// Package review answers the questions of a capacity review: how long does today's cluster last, which servers should
// it have when, and what does that cost?
//
// These words have one meaning here:
//
//   - Demand is a list of phases, each with a length, a load and an amount of data.
//   - An approach is the application with its clients: a strategy of the scenario, with some changes.
//   - A design is an approach with servers. The designs of one family differ only in their number of shards.
//   - A cell is a design under one demand, with the runs that have measured it.
//   - A plan gives each phase a design. Its stages are the series of phases that have the same one.
//
// The review has one table of cells. A line through them predicts every other design, and the best plan according to
// those predictions gets the next run. That repeats until the best plan consists of cells that have passed.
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
	"hotslot/internal/search/capacity"
	"hotslot/internal/text"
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
		{"finding and confirming the plan", r.findPlan},
		{"finding how long today's cluster lasts", r.findLifetime},
		{"ordering the steps", r.orderSteps},
		{"sizing the alternatives", r.findAlternatives},
		{"varying the assumptions", r.varyAssumptions},
	}
	for i, stage := range stages {
		if o.OnStage != nil {
			o.OnStage(stage.name, i+1, len(stages))
		}
		err = stage.run(ctx)
		r.out.IsOutOfOperations = r.out.IsOutOfOperations || lab.IsTooLarge(err)
		if err = lab.UnlessTooLarge(err); err != nil || r.find(r.today, now) == nil {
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

	forecast result.Forecast
	phases   []result.Phase
	limits   usage // the share of each resource that the busiest node may use; 0 for no limit

	today design // as the scenario describes it
	table
	fixes       []change // that a recovery needs; every planned design has them
	mustRebuild bool     // no fix lets today's layout recover, so it is in no plan
	overwhelmed []duty   // that do not recover from a failure at their peak
	plan        *plan    // the best so far whose cells have passed plain runs; may be nil
	findings

	out *result.Review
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
		out:      &result.Review{Verdict: result.Inconclusive},
		findings: findings{failures: map[duty]*result.Check{}},
	}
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
	r.limits = r.defaultLimits()
	a, err := r.newApproach(o.Strategy)
	if err != nil {
		return nil, err
	}
	r.today = a.asWritten()
	return r, nil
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

// The default shares of maxmemory and of the baseline bandwidth that a node may use. The rest is for buffers, bursts,
// growth beyond the forecast, and the full sync of a replaced replica.
const defaultMaxMemory, defaultMaxBandwidth = 0.8, 0.8

// defaultLimits returns the limits on the resources. One that the scenario states replaces the default.
func (r *reviewer) defaultLimits() usage {
	limits := usage{cpu: capacity.DefaultMaxCPU, memory: defaultMaxMemory, bandwidth: defaultMaxBandwidth}
	isNoCache := func(w scenario.Workload) bool { return w.Purpose != workloads.PurposeCache }
	isOnlyCache := r.settings.CanEvict() && !slices.ContainsFunc(r.settings.Workloads, isNoCache)
	var stated usage
	for _, l := range r.scenario.SLOOf(r.Strategy) {
		if l.IsDefault || !l.Quantity.IsOverall() {
			continue
		}
		if isOnlyCache && l.Quantity.Metric == metric.HitRate { // The cache is then sized for its hit ratio.
			limits[memory] = 0
		}
		for i, resource := range result.NodeResources {
			if l.Caps(resource.Metrics()...) && l.Quantity.Topic != metric.AboutReplicas {
				stated[i] = min(float64(l.Low), cmp.Or(stated[i], math.Inf(1)))
			}
		}
	}
	if r.MaxCPU > 0 {
		stated[cpu] = min(r.MaxCPU, cmp.Or(stated[cpu], 1))
	}
	if r.Headroom == 0 && stated[cpu] == 1 {
		stated[cpu], limits[cpu] = 0, 0
	}
	for i := range limits {
		limits[i] = cmp.Or(stated[i], limits[i])
		if r.Headroom > 0 {
			limits[i] = text.Round(limits[i]/(1+r.Headroom), 2)
		}
	}
	return limits
}
