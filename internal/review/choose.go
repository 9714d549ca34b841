package review

import (
	"cmp"
	"context"
	"math"
	"reflect"
	"slices"

	"hotslot/internal/capacity"
	"hotslot/reports/text"
	"hotslot/result"
)

// maxRounds is the number of steps after which a choice starts on no further design. A step sizes a design
// with plain runs, or tests its failures.
const maxRounds = 4

// choose finds the best design at the current fidelity. If that one serves the peak, its failures
// have been tested. A test can make a design worse than another, which then goes through it in turn.
func (r *reviewer) choose(ctx context.Context) error {
	for round := 0; ; round++ {
		slices.SortStableFunc(r.tested, r.compare)
		c := r.tested[0]
		started := slices.IndexFunc(r.tested, func(c *testedDesign) bool { return c.isDecided || c.isResized })
		if started > 0 && (round >= maxRounds || !r.canAfford(failureBudget)) {
			c = r.tested[started]
		}
		var err error
		switch {
		case r.fidelity == capacity.Confirmed && !c.isResized:
			err = r.confirmSize(ctx, c)
		case c.passes() && !c.isDecided:
			err = r.decide(ctx, c)
		default:
			r.best = c
			return nil
		}
		if err != nil {
			return err
		}
	}
}

// confirmSize sizes a design again, with plain runs. If they show that its estimate was far off, the other
// estimates are no better. They give way to mitigations for what the plain runs have found.
func (r *reviewer) confirmSize(ctx context.Context, estimate *testedDesign) error {
	const farOff = 1.25
	c, err := r.sizeWithReserve(ctx, estimate)
	if err != nil {
		return err
	}
	if c.shards == estimate.shards {
		c.failures, c.presumedFragile = estimate.failures, estimate.presumedFragile
	}
	c.reach = estimate.reach
	others := slices.DeleteFunc(r.tested, func(other *testedDesign) bool { return other == estimate })
	r.tested = addDistinct([]*testedDesign{c}, others...)
	isFarOff := !c.passes() || float64(c.shards) > farOff*float64(estimate.shards+1)
	if !estimate.passes() || !c.limitIsPlain || !isFarOff || r.isMisled {
		return nil
	}
	r.isMisled, r.counterpart, r.hotSpot = true, nil, ""
	r.tested = slices.DeleteFunc(r.tested, func(c *testedDesign) bool { return !c.isResized })
	reason := "Without this, " + text.Plural(estimate.shards, "shard") + " miss the target. " + r.explain(c.limit)
	designs, err := r.search(estimate, goal{reason: reason, load: r.Load, allowsRisk: true}, r.healthyRun(ctx, r.Load))
	for i := 0; i < min(len(designs), optionsPerRound) && err == nil; i++ {
		if c, err = r.size(ctx, designs[i]); err == nil && c.passes() && c.peak.Confirmed {
			r.tested = addDistinct(r.tested, c)
			break
		}
	}
	return err
}

// sizeWithReserve sizes a design with plain runs, reserving enough of the allowance to confirm its two
// failures. If it confirms no size that way, it continues with the reserve.
func (r *reviewer) sizeWithReserve(ctx context.Context, estimate *testedDesign) (*testedDesign, error) {
	q := r.atPeak(estimate)
	r.addFailure(&q, capacity.BusiestPrimary)
	if share := 2 * r.searcher.FailureShare(q); share < 1 {
		reserve := r.allowance.Take(share)
		c, err := r.size(ctx, estimate.design)
		r.allowance.Return(reserve)
		if err != nil || c.passes() && c.peak.Confirmed {
			return c, err
		}
	}
	return r.size(ctx, estimate.design) // The runs so far are not paid for again.
}

// decide tests the failures of c. If c does not survive them, it adds a variant that does.
func (r *reviewer) decide(ctx context.Context, c *testedDesign) error {
	if err := r.testFailures(ctx, c); err != nil || !c.redundant || !c.fragile() {
		return err
	}
	hardened, err := r.harden(ctx, c)
	if hardened != nil {
		r.tested = addDistinct([]*testedDesign{hardened}, r.tested...)
	}
	// Unless capacity is the reason, a failure that is fatal on one machine is fatal on the others.
	fatal := c.fatalFailure().Outcome
	for _, other := range r.tested {
		hasSameClients := other.strategy == c.strategy || reflect.DeepEqual(other.settings.Client, c.settings.Client)
		isSimilar := hasSameClients && other.replicas == c.replicas
		if isSimilar && !other.isDecided && (fatal == nil || !fatal.LacksCapacity) {
			other.presumedFragile = true
		}
	}
	return err
}

// fatalFailure returns the first failure that c does not survive, or the zero value.
func (c *testedDesign) fatalFailure() result.FailureTest {
	if i := slices.IndexFunc(c.failures, func(f result.FailureTest) bool { return !f.Survives() }); i >= 0 {
		return c.failures[i]
	}
	return result.FailureTest{}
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
	if a.fragile() && (a.isDecided != b.isDecided || a.redundant != b.redundant) { // Show how close one can get.
		return cmp.Or(compareBools(!a.redundant, !b.redundant), compareBools(!a.isDecided, !b.isDecided))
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
	total, _ := c.peak.Monthly.Total()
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
	if c.strategy != r.Strategy {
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

// testFailures finds out whether c survives the loss of its busiest primary and of its worst zone.
// Plain runs try every zone if the allowance then has enough left for another try.
// Otherwise only the riskiest one fails.
func (r *reviewer) testFailures(ctx context.Context, c *testedDesign) error {
	c.presumedFragile, c.isDecided = false, true
	c.failures = []result.FailureTest{{Kind: result.PrimaryFailure}, {Kind: result.ZoneFailure}}
	primary, zone := &c.failures[0], &c.failures[1]
	q := r.atPeak(c)
	kills, err := r.searcher.ZonesByRisk(q, c.peak.Nodes)
	if err != nil {
		return err
	}
	share := r.searcher.FailureShare(q)
	if r.fidelity == capacity.Estimated || float64(len(kills)+3)*share > 1 {
		kills = kills[:1]
	}
	if cluster := &c.settings.Cluster; fewestReplicas(cluster) == 0 {
		primary.Reason = "A primary without a replica stays down until it is restarted, and may lose its data."
		zone.Reason = primary.Reason
		return nil
	} else if cluster.Zones <= 1 {
		zone.Reason, kills = "All nodes are in one zone.", nil
	}

	kills = slices.Insert(kills, 0, capacity.BusiestPrimary)
	required := min(2, len(kills))
	outcomes, err := r.checkFailures(ctx, q, kills[:required])
	// If a slow recovery has taken more than half of the allowance, the other zones would not fit.
	if err == nil && r.searcher.FailureShare(q) < 2*share {
		var others []*result.Failure
		others, err = r.checkFailures(ctx, q, kills[required:])
		outcomes = append(outcomes, others...)
	}
	if err != nil {
		c.failures = nil
		return err
	}
	r.recordFailure(primary, outcomes[:1])
	r.recordFailure(zone, outcomes[1:])
	return nil
}

// checkFailures returns the outcome of q for each of the given values of [capacity.Query.Kill].
func (r *reviewer) checkFailures(ctx context.Context, q capacity.Query, kills []string) ([]*result.Failure, error) {
	outcomes := make([]*result.Failure, len(kills))
	var tasks []func(*capacity.Allowance) error
	for i, nodes := range kills {
		tasks = append(tasks, func(a *capacity.Allowance) (err error) {
			q := q
			q.Allowance = a
			r.addFailure(&q, nodes)
			outcomes[i], err = r.searcher.CheckFailure(ctx, q)
			return err
		})
	}
	err := r.allowance.Share(tasks...)
	for i := 0; err == nil && i < len(tasks); i++ {
		if !outcomes[i].Confirmed { // It may fit in what the others have left.
			err = tasks[i](r.allowance)
		}
	}
	return outcomes, err
}

// recordFailure fills in test with the worst of the outcomes, if there are any.
func (r *reviewer) recordFailure(test *result.FailureTest, outcomes []*result.Failure) {
	if len(outcomes) == 0 {
		return
	}
	slices.SortStableFunc(outcomes, func(a, b *result.Failure) int {
		return cmp.Or(
			compareBools(a.Survives, b.Survives),
			cmp.Compare(b.BacklogTime(), a.BacklogTime()),
			cmp.Compare(b.FailedRequests, a.FailedRequests))
	})
	test.Outcome, test.Milder = outcomes[0], outcomes[1:]
	if !test.Survives() {
		test.Reason = r.explain(test.Outcome.Limit)
	}
	if !test.Survives() && test.Outcome.Confirmed {
		test.Reason = text.Seconds(test.Outcome.Observed) + " after the failure, " + text.Uncapitalize(test.Reason)
	}
}

// harden returns a variant of c that survives every failure, or nil if it finds
// none. If the remaining nodes are too busy, it adds shards. Otherwise it tries mitigations, such as
// client timeouts.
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
		if c, err = r.size(ctx, *p); err != nil || !c.passes() {
			return nil, err
		}
		if err := r.testFailures(ctx, c); err != nil {
			return nil, err
		}
		if !c.fragile() {
			return c, nil
		}
	}
	return nil, nil
}

// remedy returns a variant of c's design that may pass the test, or nil.
func (r *reviewer) remedy(ctx context.Context, c *testedDesign, test result.FailureTest) (*design, error) {
	nodes := capacity.BusiestPrimary
	if test.Kind == result.ZoneFailure {
		nodes = test.Outcome.Nodes
	}
	reason := "Without this, the cluster does not survive the loss of " + test.Name() + ". " + test.Reason
	if !test.Outcome.Confirmed {
		reason = "In short runs, the cluster does not survive the loss of " + test.Name() +
			" without this. " + test.Reason
	}
	if test.Outcome.LacksCapacity && isSharded(&c.settings.Cluster) {
		p := c.design
		p.minShards = c.shards + 1
		larger, err := r.size(ctx, p, func(q *capacity.Query) {
			q.Fidelity = capacity.Estimated
			r.addFailure(q, nodes)
		})
		if err != nil {
			return nil, err
		}
		if larger.passes() {
			larger.minShards, larger.minShardsReason = larger.shards, reason
			return &larger.design, nil
		}
	}
	fidelity := capacity.Estimated
	afterFailure := func(c *testedDesign, a *capacity.Allowance) (*result.Failure, error) {
		q := r.atPeak(c)
		q.Allowance, q.Fidelity = a, fidelity
		r.addFailure(&q, nodes)
		return r.searcher.CheckFailure(ctx, q)
	}
	estimate, err := afterFailure(c, nil)
	if err != nil {
		return nil, err
	}
	if estimate.Survives { // Only plain runs show the problem, so only they can show what solves it.
		fidelity = r.fidelity
	}
	designs, err := r.search(c,
		goal{reason: reason, budget: failureBudget, load: r.Load, allowsRisk: true, isRecovery: true},
		func(c *testedDesign, a *capacity.Allowance) (*result.Strategy, bool, error) {
			f, err := afterFailure(c, a)
			if err != nil || f.Confirmed != estimate.Survives {
				return nil, false, err
			}
			return f.After, f.Survives, nil
		})
	if err != nil {
		return nil, err
	}
	for _, p := range designs {
		applied, err := r.resolve(p)
		if err != nil {
			return nil, err
		}
		if f, err := afterFailure(&testedDesign{design: p, resolved: applied}, r.allowance); err != nil || f.Survives {
			return &p, err
		}
	}
	return nil, nil
}
