// Package review answers the question of a capacity review: which cluster should serve a
// multiple of today's load, what does it cost, and which failures does it survive?
//
// The package simulates nothing itself. It asks an [experiment.Searcher] to size and test
// candidate clusters, takes mitigations from package advice and node types from package
// catalog, and chooses among the answers. Package reviewdoc writes the document.
package review

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"
	"sync"

	"hotslot/internal/experiment"
	"hotslot/internal/quote"
	"hotslot/internal/scenario"
	"hotslot/reports/text"
	"hotslot/result"
)

// Options describe the target of a review.
type Options struct {
	experiment.Options
	Strategy string  // the strategy that describes today's cluster; empty selects the baseline
	Load     float64 // the peak, as a multiple of today's load; 0 means 1
	MaxCPU   float64 // highest utilization of any node at the peak; 0 means [experiment.DefaultMaxCPU]
	Budget   float64 // highest monthly cost; 0 means no limit
}

// An InputError says why a valid scenario cannot be reviewed, and what to change.
type InputError string

func (e InputError) Error() string { return string(e) }

// Run reviews the scenario that read loads. It is not an error if nothing meets the target;
// the review's verdict says so. Run returns an [InputError] for a scenario that it cannot
// review, and otherwise the errors of [experiment.Searcher].
func Run(ctx context.Context, read experiment.Reader, o Options) (*result.Review, error) {
	r, err := newReviewer(read, o)
	if err != nil {
		return nil, err
	}
	if err := r.measureToday(ctx); err != nil {
		return nil, err
	}
	candidates, err := r.explore(ctx)
	if err != nil {
		return nil, err
	}
	if candidates, err = r.choose(ctx, candidates); err != nil {
		return nil, err
	}
	return r.report(ctx, candidates)
}

// defaultMemoryLimit is the share of maxmemory that the keys of a primary may fill. The rest
// is for buffers and growth.
const defaultMemoryLimit = 0.9

// networkLimit is the share of its baseline bandwidth that a node may use at the peak. The
// rest is for bursts and for the full sync of a replaced replica.
const networkLimit = 0.8

// A reviewer holds the state of one review.
type reviewer struct {
	Options
	read     experiment.Reader
	searcher *experiment.Searcher
	scenario *scenario.Scenario // as the user wrote it
	settings *scenario.Settings // of today's cluster
	noEvents []string           // overrides that turn off the scenario's events
	// idealClient holds overrides for failure tests if the scenario does not say how clients
	// notice a silent node. Without them, recovery from the loss of a zone would depend on
	// whether an unrelated error happens to reload the slot map at the right moment.
	idealClient []string

	// memoryLimit caps memory.needed for candidates. Without it, a cluster that is too small
	// for the data would pass by evicting keys.
	memoryLimit float64

	today        *candidate
	normal, peak *experiment.Check // today's cluster at today's load and at the peak
}

func newReviewer(read experiment.Reader, o Options) (*reviewer, error) {
	s, err := read(o.Strategy)
	if err != nil {
		return nil, err
	}
	today := &s.Strategies[s.Baseline()]
	o.Strategy, o.Load, o.MaxCPU = today.Name, cmp.Or(o.Load, 1), cmp.Or(o.MaxCPU, experiment.DefaultMaxCPU)
	r := &reviewer{Options: o, read: read, scenario: s, settings: &today.Settings}
	r.searcher = experiment.NewSearcher(r.readWithLimits, o.Options)
	for _, e := range r.settings.Events {
		if !e.When.Never() {
			r.noEvents = append(r.noEvents, quote.TOMLKey("event", e.Name, "at")+"=never")
		}
	}
	if c := &r.settings.Client; c.Library == "" && c.Timeout == 0 && c.RefreshInterval == 0 && r.settings.Cluster.Kind == scenario.KindCluster {
		set := `client.refresh_interval="1s"`
		if _, err := read(o.Strategy, set); err == nil { // it may not apply, as behind a proxy
			r.idealClient = []string{set}
		}
	}
	switch {
	case len(r.settings.Workloads) == 0:
		return nil, InputError("the scenario has no workload to plan for. For an example, run: simulate init --from capacity-review")
	case r.settings.Cluster.GridMembers() > 0:
		return nil, InputError(fmt.Sprintf("a review covers only Redis and Valkey, not cluster.kind = %q. Use simulate capacity instead",
			r.settings.Cluster.Kind))
	case s.Sweeps("cluster") || s.Sweeps("node"):
		return nil, InputError("a review chooses the cluster and node settings itself. Remove them from [vary]")
	case o.Budget > 0 && !r.settings.Billing.Node.Known():
		return nil, InputError(`a budget needs a node price. Set node.type, or a price such as prices.machine = "$0.20/h"`)
	}
	return r, nil
}

// isLarge reports whether the cluster is so slow to simulate that the figures that only
// illustrate the recommendation should take fewer runs.
func (r *reviewer) isLarge() bool {
	const shards = 40
	return float64(r.settings.Cluster.Primaries)*max(1, r.Load) > shards
}

// readWithLimits is like r.read, but adds the memory limit to the scenario's SLO.
func (r *reviewer) readWithLimits(strategy string, set ...string) (*scenario.Scenario, error) {
	s, err := r.read(strategy, set...)
	if err != nil {
		return nil, err
	}
	if r.memoryLimit > 0 && s.Strategies[0].Settings.Node.Maxmemory > 0 {
		s.Limits = append(s.Limits, scenario.Threshold{Strategy: strategy, Condition: result.Condition{
			Expr:     "memory.needed <= " + text.Percent(r.memoryLimit),
			Quantity: result.Quantity{Metric: "memory.needed"}, Op: result.AtMost, Low: result.Number(r.memoryLimit)}})
	}
	return s, nil
}

// measureToday runs today's cluster at today's load and at the peak, and finds its limit.
func (r *reviewer) measureToday(ctx context.Context) (err error) {
	r.today = &candidate{plan: plan{shards: r.settings.Cluster.Primaries}, resolved: resolved{set: r.noEvents, settings: r.settings}}
	q, err := r.query(r.today.plan, experiment.Confirmed)
	if err != nil {
		return err
	}
	q.MaxCPU, q.MaxNetwork = 0, 0
	normal := q
	normal.Load = 1
	if r.Load != 1 { // a long overload is slow to simulate, and a cluster that passes is confirmed later
		q.Fidelity = experiment.Estimated
	}
	err = inParallel(
		func() (err error) { r.normal, err = r.searcher.Check(ctx, normal); return err },
		func() (err error) { r.peak, err = r.searcher.Check(ctx, q); return err },
		func() (err error) {
			curve := normal
			curve.Curve, curve.Coarse, curve.Fidelity = true, r.isLarge(), experiment.Estimated
			r.today.capacity, err = r.searcher.MaxThroughput(ctx, curve)
			return err
		})
	if err != nil {
		return err
	}
	if r.normal.Strategy == nil || r.peak.Strategy == nil {
		return InputError("today's cluster is too large or too overloaded to simulate. Choose a shorter duration or a lower --load")
	}
	// Today's memory use is acceptable if it works, which includes a cache that evicts keys.
	r.memoryLimit = defaultMemoryLimit
	if needed := r.normal.Strategy.Cost.MemoryNeeded; needed <= 1 || r.settings.Node.MaxmemoryPolicy != "noeviction" {
		r.memoryLimit = max(r.memoryLimit, math.Ceil(101*needed)/100)
	}
	return nil
}

// report completes the review, given the candidates from best to worst.
func (r *reviewer) report(ctx context.Context, candidates []*candidate) (*result.Review, error) {
	best := candidates[0]
	out := &result.Review{Schema: result.ReviewSchema, Strategy: r.Strategy, Currency: r.settings.Billing.Currency()}
	out.Scenario, out.Model = experiment.Describe(r.scenario, r.settings)
	out.Target = result.ReviewTarget{Load: r.Load, MaxCPU: r.MaxCPU, Budget: r.Budget, P99Limit: r.today.capacity.P99Limit,
		SLO: r.objectives()}
	if r.settings.Node.Maxmemory > 0 {
		out.Target.MaxMemory = r.memoryLimit
	}
	if best.settings.Network.NodeBandwidth > 0 {
		out.Target.MaxNetwork = networkLimit
	}
	tasks := []func() error{func() (err error) { out.Assumptions, err = r.assumptions(ctx, best); return err }}
	for _, c := range candidates {
		tasks = append(tasks, func() error { return r.findLimit(ctx, c, c == best) })
	}
	if err := inParallel(tasks...); err != nil {
		return nil, err
	}
	if r.Load != 1 {
		out.Assumptions = slices.Insert(out.Assumptions, 1, r.peakLoad(best))
	}
	out.Current = r.configuration(r.today)
	out.Current.Normal, out.Current.Peak = r.operatingPoint(r.normal), r.operatingPoint(r.peak)
	if r.Load > out.Current.MaxLoad && r.Load != 1 { // show how far the throughput falls short
		p := out.Current.Peak
		out.Current.Curve = append(slices.Clone(out.Current.Curve), result.LoadPoint{Factor: r.Load, Offered: p.Offered,
			Rate: p.Throughput, P99: p.P99, UtilizationMax: p.CPU, Verdict: result.Fail})
		slices.SortStableFunc(out.Current.Curve, func(a, b result.LoadPoint) int { return cmp.Compare(a.Factor, b.Factor) })
	}
	out.Current.Nodes, out.Current.Monthly = r.normal.Strategy.Cost.Machines, r.normal.Strategy.Cost.Monthly
	for _, c := range candidates {
		if config := r.configuration(c); c == best && c.passes() {
			out.Proposed = &config
		} else {
			out.Alternatives = append(out.Alternatives, config)
		}
	}
	slices.SortStableFunc(out.Alternatives, func(a, b result.Configuration) int {
		return cmp.Or(compareBools(a.Peak == nil, b.Peak == nil), cmp.Compare(a.Cost(), b.Cost()))
	})
	switch {
	case !best.passes():
		out.Verdict, out.Obstacle = result.Infeasible, r.rejection(best)
		if r.hotSpotSaturates(best.nodeType) && best.mitigations == nil {
			out.Obstacle += " " + out.Current.Bottleneck
		}
	case r.overBudget(best):
		out.Verdict = result.OverBudget
	case len(out.Proposed.Changes) == 0:
		out.Verdict, out.Current.Peak, out.Current.Failures = result.KeepCluster, out.Proposed.Peak, best.failures
		if r.Load == 1 {
			out.Current.Normal, out.Current.Monthly = out.Proposed.Peak, out.Proposed.Monthly
		}
	default:
		out.Verdict = result.ChangeCluster
	}
	out.Notes, out.Runs = r.notes(best), r.searcher.Runs()
	return out, nil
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
