// Package review answers the question of a capacity review: which clusters serve a multiple of today's load and
// recover from failures, and what do they cost?
//
// A review keeps one list of options, and always takes the next step with the cheapest: it sizes it with short
// runs and then with plain ones, fails its nodes at a light load, confirms its size, and repeats the worst failure at
// the peak. Each step can add options, such as other machines or a remedy for what the step has found.
//
// The search is sequential, so that its outcome does not depend on timing. To use the other cores, copies of the
// reviewer take the likely next steps ahead of it. The failure at the peak runs that way for most of a large review.
//
// These words have one meaning here:
//
//   - An approach is a strategy with some changes, such as "balance the slots and read from replicas".
//   - A design is an approach on a machine, with a number of shards and replicas.
//   - An option is a design with its results so far.
//   - A remedy is a set of changes from package advice, for an option that has missed.
//
// Package capacity does the searches, package lab the runs, and package reports/reviewdoc writes the document.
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

// Options describe the target of a review.
type Options struct {
	// Options configure the lab. Its budget is [lab.DefaultOperations] if it is zero.
	lab.Options
	Strategy   string  // the strategy that describes today's cluster; empty selects the baseline
	Load       float64 // the peak, as a multiple of today's load; 0 means 1
	DataGrowth float64 // the amount of data at the peak, as a multiple of today's; 0 means 1
	// MaxCPU is the highest utilization of any node at the peak, and 1 means no limit. If it is 0, the limit is
	// the scenario's, or else [capacity.DefaultMaxCPU].
	MaxCPU float64
	Budget float64 // highest monthly cost; 0 means no limit
	Growth float64 // by how much the load and the data grow per month, such as 0.05; 0 if unknown
	Months int     // the cluster must last for this many months of Growth, on top of Load and DataGrowth

	Observer
}

// An Observer follows a review. Each function may be nil.
type Observer struct {
	// OnStage is called as each stage of the review begins. The first has the number 1.
	OnStage func(name string, number, of int)
	// OnEstimate is called with the cheapest option that passes in short runs, if there is one.
	OnEstimate func(o *result.Option, currency string)
	// OnTest is called when the plain runs of an option begin.
	OnTest func(*result.Option)
	// OnDraft is called with the review so far when its answer is confirmed, and has only its failure at the peak left
	// to pass. If it misses there, another call follows.
	OnDraft func(*result.Review)
}

// An InputError says why a valid scenario cannot be reviewed, and what to change.
type InputError string

func (e InputError) Error() string { return string(e) }

// Run reviews a scenario. It is not an error if nothing meets the target; the review's verdict says so.
// Run returns an [InputError] for a scenario that it cannot review, and otherwise the errors of
// [capacity.Searcher]. If ctx is canceled, it returns the results so far, along with the context's error.
func Run(ctx context.Context, s *scenario.Scenario, o Options) (*result.Review, error) {
	r, err := newReviewer(s, o)
	if err != nil {
		return nil, err
	}
	defer r.stopScouts()
	if err = r.run(ctx); err != nil && ctx.Err() == nil {
		return nil, err
	}
	out, reportErr := r.report()
	return out, cmp.Or(reportErr, err)
}

// A phase is one of the stages that an [Observer] sees.
type phase struct {
	name string
	run  func(*reviewer, context.Context) error
}

// phases returns the phases of a review in their order.
func phases() []phase {
	return []phase{
		{"estimating the answer", (*reviewer).estimateAnswer},
		{"measuring today's cluster", (*reviewer).measureToday},
		{"confirming the answer", (*reviewer).findAnswer},
		{"testing the alternatives", (*reviewer).findAlternatives},
		{"finding the maximum loads", (*reviewer).findMaxLoads},
		{"varying the assumptions", (*reviewer).varyAssumptions},
		{"planning the steps", (*reviewer).planTransition},
		{"testing a failure at the peak", (*reviewer).finishAnswer},
	}
}

// run goes through the phases, and repeats those that depend on the answer whenever that is overturned.
func (r *reviewer) run(ctx context.Context) error {
	const search = 2 // the index of findAnswer
	all := phases()
	for r.phase < len(all) {
		if r.OnStage != nil {
			r.OnStage(all[r.phase].name, r.phase+1, len(all))
		}
		if err := lab.UnlessTooLarge(all[r.phase].run(r, ctx)); err != nil {
			return err
		}
		r.phase++
		if r.phase > search && r.isOverturned() {
			r.phase = search
		}
	}
	return nil
}

// The default shares of maxmemory and of the baseline bandwidth that a node may use at the peak. The rest is for
// buffers, bursts, growth beyond the forecast, and the full sync of a replaced replica.
const defaultMaxMemory, defaultMaxNetwork = 0.8, 0.8

// A reviewer holds the state of one review.
type reviewer struct {
	Options
	scenario *scenario.Scenario // has only today's strategy
	settings *scenario.Settings // of that strategy

	required []threshold.Threshold // the objectives that the scenario states for today's cluster
	headroom capacity.Headroom
	lab      *lab.Lab
	searcher *capacity.Searcher

	phase       int // index of the current one in [phases]
	options     []*option
	remedies    map[problem][][]change
	mitigations []string  // the names of the remedies that have become approaches
	situations  []string  // the strategies that are not options
	fixed       *option   // the first option that has recovered from its failures thanks to its fixes
	throttled   []*option // copies of the options on pods that have missed during a snapshot
	reserved    float64   // operations taken from the budget for the answer's failure at the peak
	scouts

	today     *option // today's cluster at today's load; not among the options
	unchanged *option // today's cluster at the peak
	answer    *option // the cheapest option that has been confirmed; may be nil
	findings
}

// findings holds what a review has learned about its answer.
type findings struct {
	alternatives []alternative
	varied       map[string]*result.Check // the run for each assumption, by name
	todayAtBest  *result.Check            // see [result.Review.TodayAtBest]
	transition   *result.Transition
}

func newReviewer(s *scenario.Scenario, o Options) (*reviewer, error) {
	o.Strategy = cmp.Or(o.Strategy, s.Strategies[s.Baseline()].Name)
	if i := slices.IndexFunc(s.Declared, func(d result.Declaration) bool { return d.VariantOf == o.Strategy }); i >= 0 {
		o.Strategy = s.Declared[i].Name
	}
	s, err := s.Apply(scenario.Variant{Base: o.Strategy})
	if err != nil {
		return nil, err
	}
	o.Load = cmp.Or(o.Load, 1)
	o.DataGrowth = cmp.Or(o.DataGrowth, 1)
	// Every seed would repeat the failures, which are long. The run that confirms an option has several.
	shared := billSteps(s).Set("seeds", 1).Merge(o.planAhead(s))
	if s, err = s.Apply(scenario.Variant{Base: o.Strategy, Shared: shared}); err != nil {
		return nil, err
	}
	o.Operations = cmp.Or(o.Operations, lab.DefaultOperations)
	r := &reviewer{
		Options:  o,
		scenario: s,
		settings: &s.Strategies[0].Settings,
		required: slices.DeleteFunc(s.SLOOf(o.Strategy), func(l threshold.Threshold) bool { return l.IsDefault }),
		remedies: map[problem][][]change{},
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
	case o.DataGrowth != 1 && growData(s, o.DataGrowth) == nil:
		return nil, InputError(
			"--data-growth finds no data to grow: small sets of keys and replays stay as they are. " +
				"Set a workload's total_size, or cluster.extra_data")
	case o.Budget > 0 && !r.settings.Billing.Node.Known():
		return nil,
			InputError(`a budget needs a node price. Set node.type, or a price such as prices.machine = "$0.20/h"`)
	}
	r.use(lab.New(o.Options))
	r.headroom = r.defaultHeadroom()
	d := design{
		strategy: o.Strategy,
		set:      forFailures(s),
		shards:   r.settings.Cluster.Primaries,
		isFixed:  true,
	}
	if r.today, err = r.newOption(d); err != nil {
		return nil, err
	}
	d.set = slices.Concat(d.set, growData(s, o.DataGrowth))
	r.unchanged, err = r.newOption(d)
	return r, err
}

// use makes r run its trials in l.
func (r *reviewer) use(l *lab.Lab) {
	r.lab, r.searcher = l, capacity.NewSearcher(l, r.scenario)
}

// planAhead adds o.Months of growth to the load and the data. It returns the patch for s that bills this growth all
// month, even if the rest of the load is a surge.
func (o *Options) planAhead(s *scenario.Scenario) patch.Patch {
	growth := 1.0
	for range o.Months {
		growth *= 1 + o.Growth
	}
	if growth == 1 {
		return nil
	}
	o.Load = lab.RoundLoad(o.Load * growth)
	if growData(s, growth) != nil {
		o.DataGrowth = lab.RoundLoad(o.DataGrowth * growth)
	}
	if s.Prices.SurgeHours == 0 {
		return nil
	}
	return patch.Set("prices.usual_load", lab.RoundLoad(s.Prices.UsualLoad*growth))
}

// forFailures returns the patch that prepares the only strategy of s for the failures of a review, which take the
// place of its own events and need the cluster bus.
func forFailures(s *scenario.Scenario) patch.Patch {
	strategy := &s.Strategies[0]
	p := lab.EventsOff(&strategy.Settings)
	if _, isStated := s.Written(strategy.Name, "cluster.gossip"); isStated && !strategy.Settings.Cluster.Gossip {
		p = p.Set("cluster.gossip", true)
	}
	return p
}

// load returns the named strategy of the scenario with a patch. The error is [scenario.Errors] if they conflict.
func (r *reviewer) load(strategy string, p patch.Patch) (*scenario.Scenario, error) {
	return r.scenario.Apply(scenario.Variant{Base: strategy, Patch: p})
}

// defaultHeadroom returns the limits on the resources for which the scenario states none.
func (r *reviewer) defaultHeadroom() capacity.Headroom {
	unlessStated := func(share float64, metrics ...metric.ID) float64 {
		for _, l := range r.required {
			if l.Quantity.IsOverall() && slices.Contains(metrics, l.Quantity.Metric) {
				return 0
			}
		}
		return share
	}
	maxCPU := capacity.DefaultMaxCPU
	for _, l := range r.required {
		if l.Caps(metric.NodeUtilizationMax) { // It extends to replicas and CPU limits.
			maxCPU = float64(l.Low)
		}
	}
	h := capacity.Headroom{
		CPU:     cmp.Or(r.MaxCPU, maxCPU),
		Memory:  unlessStated(defaultMaxMemory, result.MemoryResource.Metrics()...),
		Network: unlessStated(defaultMaxNetwork, result.BandwidthResource.Metrics()...),
	}
	if h.CPU == 1 {
		h.CPU = 0
	}
	needsKeys := func(w scenario.Workload) bool { return w.Purpose != workloads.PurposeCache }
	if r.settings.CanEvict() && !slices.ContainsFunc(r.settings.Workloads, needsKeys) {
		h.Memory = unlessStated(h.Memory, metric.HitRate) // A cache can be sized for its hit ratio.
	}
	return h
}

// billSteps returns the patch that bills the transfer of a load with steps, which runs hold at its peak, as that
// of its mean. It returns nil if the scenario has its own prices.peak_hours, without which it can have no
// prices.off_peak_load.
func billSteps(s *scenario.Scenario) patch.Patch {
	settings := &s.Strategies[0].Settings
	var mean, peak float64
	for i := range settings.Workloads {
		w := &settings.Workloads[i]
		peak += settings.PeakRate(w)
		mean += float64(settings.PeakRate(w) * settings.MeanShareOfPeak(w))
	}
	_, statesHours := s.Written("", "prices.peak_hours")
	if statesHours || mean >= peak {
		return nil
	}
	return patch.Set("prices.peak_hours", whole(scenario.HoursPerMonth*mean/peak)).Set("prices.off_peak_load", 0)
}

// query returns the question of whether o meets the target at the peak.
func (r *reviewer) query(o *option, f capacity.Fidelity) capacity.Query {
	q := capacity.Query{
		Strategy: o.strategy,
		Patch:    o.overrides,
		Load:     r.Load,
		AtPeak:   true,
		Headroom: r.headroom,
		Fidelity: f,
	}
	if o.ignoresMaxCPU {
		q.Headroom.CPU = 0
	}
	return q
}

// sloQuery returns the question of whether o meets the SLO at the given load, with no headroom.
func (r *reviewer) sloQuery(o *option, load float64) capacity.Query {
	q := r.query(o, capacity.Confirmed)
	q.Load, q.Headroom = load, capacity.Headroom{}
	return q
}

// estimateAnswer finds the cheapest option that passes in short runs.
func (r *reviewer) estimateAnswer(ctx context.Context) error {
	r.addApproaches()
	if err := r.allowTodaysMemory(ctx); err != nil {
		return err
	}
	r.ahead(ctx, (*reviewer).measureToday)
	if err := r.checkUnchanged(ctx, capacity.Estimated); err != nil {
		return err
	}
	r.options = append(r.options, r.unchanged)
	o, err := r.findCheapest(ctx, goal{stage: sized, isAnswer: true, isWanted: (*option).canBeAnswer})
	if o != nil && r.OnEstimate != nil {
		r.OnEstimate(new(r.describe(o, "")), r.settings.Billing.Currency())
	}
	return err
}

// allowTodaysMemory raises the limit on memory if today's cluster is a cache that exceeds it. A cache may be as full as
// it is today, or evict as much.
func (r *reviewer) allowTodaysMemory(ctx context.Context) error {
	const nearly = 0.9 // allows for the error of a short run
	mustKeep := func(w scenario.Workload) bool {
		return slices.Contains(workloads.Needs[w.Purpose], workloads.Retention)
	}
	if r.headroom.Memory == 0 || !r.settings.CanEvict() || slices.ContainsFunc(r.settings.Workloads, mustKeep) {
		return nil
	}
	q := r.sloQuery(r.today, 1)
	q.Fidelity = capacity.Estimated
	c, err := deciding(r.searcher.Check(ctx, q))
	if err != nil || c.Memory < nearly*r.headroom.Memory {
		return err
	}
	if c, err = r.searcher.CheckNormal(ctx, q); err == nil {
		r.headroom.Memory = max(r.headroom.Memory, math.Ceil(102*c.Memory)/100)
	}
	return err
}

// measureToday runs today's cluster at today's load and at the peak.
func (r *reviewer) measureToday(ctx context.Context) error {
	normal, err := r.searcher.CheckNormal(ctx, r.sloQuery(r.today, 1))
	if err == nil {
		r.today.healthy = result.Checks{normal}
	} else if !lab.IsTooLarge(err) {
		return err
	}
	return r.checkUnchanged(ctx, capacity.Normal)
}

// checkUnchanged runs today's cluster at the peak.
func (r *reviewer) checkUnchanged(ctx context.Context, f capacity.Fidelity) error {
	o := r.unchanged
	checks, err := r.searcher.Check(ctx, r.query(o, f))
	if err == nil {
		o.healthy, o.stage, o.transfer = checks, sized, transferCost(checks[0])
	}
	return err
}

// findAnswer looks for the cheapest option that meets the target. If its failure at the peak is a long run, that
// continues in the background while the next phases describe the answer.
func (r *reviewer) findAnswer(ctx context.Context) (err error) {
	r.stopScouts() // Any that are left work on an answer that has been overturned.
	r.releaseReserve()
	for _, a := range r.alternatives { // As the answer, it would need all of its failures.
		a.stage = min(a.stage, confirmed)
	}
	r.answer, r.findings = nil, findings{}
	r.answer, err = r.findCheapest(ctx, goal{stage: postponed, isAnswer: true, isWanted: (*option).canBeAnswer})
	if err != nil || r.answer == nil {
		return err
	}
	if o := r.answer; o.stage == postponed && o.failureSize <= r.lab.Budget {
		r.reserved = o.failureSize
		r.lab.Budget -= r.reserved
	}
	r.ahead(ctx, (*reviewer).findMaxLoads)
	r.ahead(ctx, (*reviewer).varyAssumptions)
	r.ahead(ctx, (*reviewer).planTransition)
	return nil
}

func (r *reviewer) releaseReserve() {
	r.lab.Budget += r.reserved
	r.reserved = 0
}

// finishAnswer repeats the worst failure of the answer at the peak, if that has been postponed.
func (r *reviewer) finishAnswer(ctx context.Context) error {
	r.releaseReserve()
	if o := r.answer; o != nil && o.stage == postponed && !o.isTooLarge {
		return r.advance(ctx, o)
	}
	return nil
}

// isOverturned reports whether the answer has missed its failure at the peak, or whether the search for it has given up
// before it came to an alternative that is better.
func (r *reviewer) isOverturned() bool {
	isBetter := func(a alternative) bool {
		o := a.option
		isConfirmed := o.stage >= postponed && !o.hasMissed() && !o.dropsWork
		return isConfirmed && o.canBeAnswer() && (r.answer == nil || r.compare(o, r.answer) < 0)
	}
	return r.answer != nil && r.answer.hasMissed() || slices.ContainsFunc(r.alternatives, isBetter)
}
