package review

import (
	"cmp"
	"context"
	"math"
	"slices"

	"hotslot/internal/capacity"
	"hotslot/result"
)

// maxTested is the most designs whose failures a review tests, not counting their variants.
const maxTested = 4

// choose finds the best design. If that one serves the peak, it has been confirmed with a
// longer run and its failures have been tested. Either step can make a design worse than
// another, which then goes through them in turn.
func (r *reviewer) choose(ctx context.Context) error {
	if err := r.startConfirming(ctx); err != nil {
		return err
	}
	for tested := 0; ; tested++ {
		slices.SortStableFunc(r.tested, r.compare)
		i := 0
		first := r.tested[0]
		if tested == maxTested || tested > 0 && !first.confirmed && r.hasConfirmed() && !r.canAfford(failureBudget) {
			i = slices.IndexFunc(r.tested, func(c *testedDesign) bool { return c.confirmed || !c.passes() })
		}
		if best := r.tested[i]; best.confirmed || !best.passes() {
			r.best = best
			return nil
		}
		c, err := r.confirm(ctx, r.tested[0])
		if err != nil {
			return err
		}
		r.tested = addDistinct([]*testedDesign{c}, r.tested[1:]...)
		if !c.passes() || !c.redundant || !c.fragile() {
			continue
		}
		hardened, err := r.harden(ctx, c)
		if err != nil {
			return err
		}
		if hardened != nil {
			r.tested = addDistinct([]*testedDesign{hardened}, r.tested...)
		}
		// Unless capacity is the reason, a failure that is fatal on one machine is fatal on the others.
		for _, other := range r.tested {
			if !other.confirmed && !lacksCapacity(c.fatalFailure()) && other.replicas == c.replicas {
				other.presumedFragile = true
			}
		}
	}
}

// startConfirming confirms the maximum throughput of the current cluster. That search uses one core,
// so the longer run of the most promising design is done concurrently.
func (r *reviewer) startConfirming(ctx context.Context) error {
	var today *result.StrategyCapacity
	fidelity := r.limitFidelity()
	if fidelity == capacity.Estimated {
		r.roughLimits = append(r.roughLimits, "today's cluster")
	}
	err := inParallel(
		func() (err error) { today, err = r.findLimit(ctx, r.noEvents, 1, fidelity, true); return err },
		func() (err error) {
			if first := slices.MinFunc(r.tested, r.compare); first.passes() {
				_, err = r.searcher.Check(ctx, r.atPeak(first.set, capacity.Confirmed))
			}
			return err
		})
	r.today.capacity = cmp.Or(today, r.today.capacity)
	return err
}

func (r *reviewer) hasConfirmed() bool {
	return slices.ContainsFunc(r.tested, func(c *testedDesign) bool { return c.confirmed })
}

// fatalFailure returns the first failure that c does not survive, or the zero value.
func (c *testedDesign) fatalFailure() result.FailureTest {
	if i := slices.IndexFunc(c.failures, func(f result.FailureTest) bool { return !f.Survives() }); i >= 0 {
		return c.failures[i]
	}
	return result.FailureTest{}
}

// lacksCapacity reports whether a test fails because the remaining nodes are too busy.
func lacksCapacity(test result.FailureTest) bool {
	const busy = 0.8
	if test.Outcome == nil || test.Outcome.After == nil {
		return false
	}
	used := usageOf(test.Outcome.After)
	return max(used.CPU, used.Network) > busy || used.ErrorRate == 0 && test.Outcome.Recovers
}

// compare orders designs from best to worst. In order of importance, a design should
// serve the peak, survive failures, fit the budget, and be cheap.
func (r *reviewer) compare(a, b *testedDesign) int {
	if !a.passes() || !b.passes() {
		return cmp.Or(compareBools(!a.passes(), !b.passes()), cmp.Compare(maxLoadOf(b), maxLoadOf(a)))
	}
	if a.fragile() != b.fragile() {
		return compareBools(a.fragile(), b.fragile())
	}
	if a.fragile() && (a.confirmed != b.confirmed || a.redundant != b.redundant) { // Show how close one can get.
		return cmp.Or(compareBools(!a.redundant, !b.redundant), compareBools(!a.confirmed, !b.confirmed))
	}
	if r.overBudget(a) && r.overBudget(b) {
		return cmp.Compare(monthlyCost(a), monthlyCost(b))
	}
	return cmp.Or(compareBools(r.overBudget(a), r.overBudget(b)),
		compareBools(r.weakensConsistency(a), r.weakensConsistency(b)), cmp.Compare(r.effort(a), r.effort(b)))
}

func maxLoadOf(c *testedDesign) result.Number {
	if c.reach == nil {
		return 0
	}
	return c.reach.Factor[0]
}

// monthlyCost returns the cost of a design that passes, or 0 if it is unknown.
func monthlyCost(c *testedDesign) float64 {
	total, _ := c.peak.Strategy.Cost.Monthly.Total()
	return total
}

func (r *reviewer) overBudget(c *testedDesign) bool { return r.Budget > 0 && monthlyCost(c) > r.Budget }

// effort returns the monthly cost of c, increased for the work of changing anything, and most of
// all the application. Without prices, the number of nodes stands in for the cost.
func (r *reviewer) effort(c *testedDesign) float64 {
	const perMitigation, forAnyChange, forMachine = 1.2, 1.04, 1.01
	effort := monthlyCost(c)
	if !r.settings.Billing.Node.Known() {
		effort = float64(c.peak.Strategy.Cost.Machines)
		if c.nodeType != "" {
			return math.Inf(1) // it may cost anything
		}
	}
	for range c.mitigations {
		effort *= perMitigation
	}
	if !slices.Equal(c.set, r.atTarget) {
		effort *= forAnyChange
	}
	if r.setMachine(c.machine) != nil {
		effort *= forMachine
	}
	return effort
}

// mayBeTooLarge reports whether a noticeably smaller size than that of c missed the target by no
// more than the error of a short run.
func (c *testedDesign) mayBeTooLarge() bool {
	const fewShards = 20
	l := c.limit.Measured
	return c.shards <= fewShards && l != nil && l.Quantity.IsUtilization && l.Value < capacity.ClearMiss*l.Limit
}

// confirm checks a design again with a longer run, and corrects its size if that differs. If
// the result serves the peak, it tests its failures.
func (r *reviewer) confirm(ctx context.Context, estimate *testedDesign) (*testedDesign, error) {
	check, err := r.searcher.Check(ctx, r.atPeak(estimate.set, capacity.Confirmed))
	if err != nil {
		return nil, err
	}
	c := new(*estimate)
	c.peak = check
	if !check.Passed || c.mayBeTooLarge() {
		p := c.design
		if !check.Passed {
			p.minShards, p.minShardsReason = p.shards, "" // Smaller sizes have already failed.
		}
		if c, err = r.size(ctx, p, capacity.Confirmed); err != nil || !c.passes() {
			return c, err
		}
	}
	c.presumedFragile, c.confirmed = false, true
	c.failures = []result.FailureTest{{Kind: result.PrimaryFailure}, {Kind: result.ZoneFailure}}
	return c, inParallel(
		func() error { return r.testFailure(ctx, c, &c.failures[0]) },
		func() error { return r.testFailure(ctx, c, &c.failures[1]) })
}

// failedNodes maps each kind of failure to the nodes that fail.
var failedNodes = map[result.FailureKind]string{
	result.PrimaryFailure: capacity.BusiestPrimary,
	result.ZoneFailure:    capacity.FirstZone,
}

// testFailure fills in the outcome of a failure of c.
func (r *reviewer) testFailure(ctx context.Context, c *testedDesign, test *result.FailureTest) (err error) {
	switch cluster := &c.settings.Cluster; {
	case test.Kind == result.ZoneFailure && cluster.Zones <= 1:
		test.Reason = "All nodes are in one zone."
	case fewestReplicas(cluster) == 0:
		test.Reason = "A primary without a replica stays down until it is restarted, and may lose its data."
	default:
		q := r.atPeak(c.set, capacity.Estimated)
		r.addFailure(&q, test.Kind)
		if test.Outcome, err = r.searcher.CheckFailure(ctx, q); err != nil {
			return err
		}
		if after := test.Outcome.After; after != nil {
			test.Outcome.CPU = usageOf(after).CPU // which allows for a CPU limit
		}
		if !test.Survives() {
			test.Reason = r.explain(test.Outcome.Limit)
		}
	}
	return nil
}

// harden returns a confirmed variant of c that survives every failure, or nil if it finds
// none. If requests keep failing after the failover, it tries mitigations such as client
// timeouts. Otherwise the remaining nodes are too busy, so it adds shards.
func (r *reviewer) harden(ctx context.Context, c *testedDesign) (*testedDesign, error) {
	for range c.failures {
		test := c.fatalFailure()
		if test.Outcome == nil || test.Outcome.After == nil || !r.canAfford(failureBudget) {
			return nil, nil
		}
		p, err := r.remedy(ctx, c, test)
		if p == nil || err != nil {
			return nil, err
		}
		if c, err = r.size(ctx, *p, capacity.Estimated); err != nil || !c.passes() {
			return nil, err
		}
		if c, err = r.confirm(ctx, c); err != nil || !c.passes() {
			return nil, err
		}
		if !c.fragile() {
			return c, nil
		}
	}
	return nil, nil
}

// remedy returns a variant of c's design that passes the test in short runs, or nil.
func (r *reviewer) remedy(ctx context.Context, c *testedDesign, test result.FailureTest) (*design, error) {
	kill := func(q *capacity.Query) { r.addFailure(q, test.Kind) }
	reason := "Without this, the cluster does not survive the loss of a " + string(test.Kind) + ". " + test.Reason
	if lacksCapacity(test) {
		p := c.design
		p.minShards = c.shards
		larger, err := r.size(ctx, p, capacity.Estimated, kill)
		if err != nil {
			return nil, err
		}
		if larger.passes() && larger.shards > c.shards {
			larger.minShards, larger.minShardsReason = larger.shards, reason
			return &larger.design, nil
		}
	}
	afterFailure := func(set []string) (*result.Failure, error) {
		q := r.atPeak(set, capacity.Estimated)
		kill(&q)
		return r.searcher.CheckFailure(ctx, q)
	}
	designs, err := r.search(c, reason, true, failureBudget, r.Load, func(set []string) (*result.Strategy, error) {
		f, err := afterFailure(set)
		if err != nil {
			return nil, err
		}
		return f.After, nil
	})
	if err != nil {
		return nil, err
	}
	for _, p := range designs {
		applied, err := r.resolve(p)
		if err != nil {
			return nil, err
		}
		if f, err := afterFailure(applied.set); err != nil || f.Survives {
			return &p, err
		}
	}
	return nil, nil
}
