package review

import (
	"cmp"
	"context"
	"math"
	"slices"

	"hotslot/internal/experiment"
	"hotslot/result"
)

// choose returns the candidates from best to worst. If the first one meets the target, it
// has been confirmed with a longer run, its failures have been tested and, unless that takes
// too long, it has passed a run without shortcuts. Each of these steps can make a candidate
// worse than another, which then goes through them in turn.
func (r *reviewer) choose(ctx context.Context, all []*candidate) ([]*candidate, error) {
	for {
		slices.SortStableFunc(all, r.compare)
		best, fidelity := all[0], experiment.Confirmed
		if !best.passes() || best.exact || best.confirmed && r.tooLongToRun(best) {
			return all, nil
		}
		if best.confirmed {
			fidelity = experiment.Exact
		}
		c, err := r.confirm(ctx, best, fidelity)
		if err != nil {
			return nil, err
		}
		all = addDistinct([]*candidate{c}, all[1:]...)
		if c.passes() && c.redundant && c.fragile() {
			hardened, err := r.harden(ctx, c)
			if err != nil {
				return nil, err
			}
			if hardened != nil {
				all = addDistinct([]*candidate{hardened}, all...)
			}
			for _, other := range all { // a failure that is fatal for one node type usually is for the others too
				other.presumedFragile = !other.confirmed
			}
		}
	}
}

// tooLongToRun reports whether simulating c at the peak without shortcuts would take more
// than about half a minute. Storing a key takes at most as long as an operation does.
func (r *reviewer) tooLongToRun(c *candidate) bool {
	const maxOperations = 15e6
	operations := float64(c.peak.Throughput.Mean * (c.settings.Warmup + c.settings.Duration).Seconds())
	for i := range c.settings.Workloads {
		operations += float64(c.settings.Workloads[i].StoredKeys())
	}
	return operations*float64(c.peak.Throughput.N) > maxOperations
}

// compare orders candidates from best to worst. In order of importance, a candidate should
// meet the target, fit the budget, survive failures, and be cheap.
func (r *reviewer) compare(a, b *candidate) int {
	if !a.passes() || !b.passes() {
		return cmp.Or(compareBools(!a.passes(), !b.passes()), cmp.Compare(maxLoadOf(b), maxLoadOf(a)))
	}
	if r.overBudget(a) && r.overBudget(b) {
		return cmp.Compare(monthlyCost(a), monthlyCost(b))
	}
	return cmp.Or(compareBools(r.overBudget(a), r.overBudget(b)), compareBools(a.fragile(), b.fragile()),
		compareBools(r.weakensConsistency(a), r.weakensConsistency(b)), cmp.Compare(r.effort(a), r.effort(b)))
}

func maxLoadOf(c *candidate) result.Number {
	if c.capacity == nil {
		return 0
	}
	return c.capacity.Factor[0]
}

// monthlyCost returns the cost of a candidate that passes, or 0 if it is unknown.
func monthlyCost(c *candidate) float64 {
	total, _ := c.peak.Cost.Monthly.Total()
	return total
}

func (r *reviewer) overBudget(c *candidate) bool { return r.Budget > 0 && monthlyCost(c) > r.Budget }

// effort returns the cost of c's nodes, increased for changes that are disruptive. Spending
// less than today earns nothing, so that a cluster that works is left alone. Without
// prices, the number of nodes stands in for their cost.
func (r *reviewer) effort(c *candidate) float64 {
	const perMitigation, forNodeType, forShrinking = 1.2, 1.1, 1.1
	today := &r.settings.Billing.Node
	price := 1.0 // relative to today's
	switch {
	case today.Amount > 0:
		price = c.settings.Billing.Node.Amount / today.Amount
	case c.nodeType != "":
		return math.Inf(1) // it may cost anything
	}
	nodesPerShard := float64(c.peak.Cost.Machines) / float64(c.shards)
	effort := nodesPerShard * max(price*float64(c.shards), float64(r.today.shards))
	for range c.mitigations {
		effort *= perMitigation
	}
	if c.nodeType != "" {
		effort *= forNodeType
	} else if c.shards < r.today.shards {
		effort *= forShrinking
	}
	return effort
}

// confirm checks a candidate again at a higher fidelity, and adds shards if that fails. If
// the result meets the target, it tests its failures.
func (r *reviewer) confirm(ctx context.Context, estimate *candidate, f experiment.Fidelity) (*candidate, error) {
	check, err := r.searcher.Check(ctx, r.atPeak(estimate.set, f))
	if err != nil {
		return nil, err
	}
	c := new(*estimate)
	if c.peak = check.Strategy; !check.Passed {
		if c, err = r.size(ctx, c.plan, f); err != nil || !c.passes() {
			return c, err
		}
	}
	c.presumedFragile = false
	c.confirmed, c.exact = true, f == experiment.Exact
	c.failures = []result.FailureTest{{Kind: result.PrimaryFailure}, {Kind: result.ZoneFailure}}
	return c, inParallel(
		func() error { return r.testFailure(ctx, c, &c.failures[0]) },
		func() error { return r.testFailure(ctx, c, &c.failures[1]) })
}

// failedNodes maps each kind of failure to the nodes that fail.
var failedNodes = map[result.FailureKind]string{
	result.PrimaryFailure: experiment.BusiestPrimary,
	result.ZoneFailure:    experiment.FirstZone,
}

// testFailure fills in the outcome of a failure of c.
func (r *reviewer) testFailure(ctx context.Context, c *candidate, test *result.FailureTest) (err error) {
	switch cluster := &c.settings.Cluster; {
	case test.Kind == result.ZoneFailure && cluster.Zones <= 1:
		test.Reason = "All nodes are in one zone."
	case fewestReplicas(cluster) == 0:
		test.Reason = "A primary without a replica stays down until it is restarted, and may lose its data."
	default:
		q := r.atPeak(c.set, experiment.Estimated)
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
func (r *reviewer) harden(ctx context.Context, c *candidate) (*candidate, error) {
	for range maxMitigations {
		test := c.failures[slices.IndexFunc(c.failures, func(f result.FailureTest) bool { return !f.Survives() })]
		if test.Outcome == nil || test.Outcome.After == nil {
			return nil, nil
		}
		p, err := r.remedy(ctx, c, test)
		if p == nil || err != nil {
			return nil, err
		}
		if c, err = r.size(ctx, *p, experiment.Estimated); err != nil || !c.passes() {
			return nil, err
		}
		if c, err = r.confirm(ctx, c, experiment.Confirmed); err != nil || !c.passes() {
			return nil, err
		}
		if !c.fragile() {
			return c, nil
		}
	}
	return nil, nil
}

// remedy returns a variant of c's plan that passes the test in short runs, or nil.
func (r *reviewer) remedy(ctx context.Context, c *candidate, test result.FailureTest) (*plan, error) {
	const busy = 0.8
	kill := func(q *experiment.Query) { r.addFailure(q, test.Kind) }
	reason := "Without this, the cluster does not survive the loss of a " + string(test.Kind) + ". " + test.Reason
	if used := usageOf(test.Outcome.After); max(used.CPU, used.Network) > busy || used.ErrorRate == 0 && test.Outcome.Recovers {
		larger, err := r.size(ctx, c.plan, experiment.Estimated, kill)
		if err != nil {
			return nil, err
		}
		if larger.passes() && larger.shards > c.shards {
			larger.minShards, larger.minShardsReason = larger.shards, reason
			return &larger.plan, nil
		}
	}
	afterFailure := func(set []string) (*result.Failure, error) {
		q := r.atPeak(set, experiment.Estimated)
		kill(&q)
		return r.searcher.CheckFailure(ctx, q)
	}
	plans, err := r.search(c, reason, true, r.Load, func(set []string) (*result.Strategy, error) {
		f, err := afterFailure(set)
		if err != nil {
			return nil, err
		}
		return f.After, nil
	})
	if err != nil {
		return nil, err
	}
	for _, p := range plans {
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
