package review

import (
	"cmp"
	"context"
	"math"
	"slices"

	"hotslot/internal/scenario/catalog"
	"hotslot/internal/search/capacity"
	"hotslot/result"
)

// This file says which plans a review compares, judges them, and chooses one.

// A column is a plan that the review shows.
type column struct {
	*plan // nil until it has plain runs
	kind  result.PlanKind

	isGiven bool // the review has not chosen its servers

	limit   *deadline     // nil until it is known
	smaller *result.Check // see [result.Plan.Smaller]
}

// comparePlans finds and checks all columns, and chooses one. It starts over whenever a failure test finds a fix.
func (r *reviewer) comparePlans(ctx context.Context) error {
	steps := []func(context.Context) error{
		r.testToday, r.addUnchanged, r.addResized, r.addStrategies, r.addCheapest, r.addFewerReplicas,
		r.addLastResort, r.findLifetimes, r.measureEarlyStarts,
	}
	for i := 0; i < len(steps); i++ {
		fixes := len(r.fixes)
		err := r.unlessTooLarge(steps[i](ctx))
		r.columns = slices.DeleteFunc(r.columns, func(c *column) bool { return c.plan == nil })
		if err != nil {
			return err
		}
		if len(r.fixes) > fixes {
			r.columns, r.closest, r.out.LeftOut, i = nil, nil, nil, -1
		}
	}
	r.chosen = r.leader()
	if r.chosen == nil || r.chosen.isGiven {
		return nil
	}
	return r.explainSize(ctx, r.chosen)
}

// add adds c to the columns, with the plan that propose settles on.
func (r *reviewer) add(ctx context.Context, c *column, propose planner) error {
	r.columns = append(r.columns, c)
	return r.settle(ctx, c, propose)
}

// addUnchanged adds the plan that keeps today's cluster, and finds out how long that lasts. The other plans keep it
// for that long too.
func (r *reviewer) addUnchanged(ctx context.Context) error {
	c := &column{kind: result.UnchangedPlan, isGiven: true}
	unchanged := r.planOf(slices.Repeat([]design{r.today}, len(r.phases)))
	if err := r.add(ctx, c, func() *plan { return unchanged }); err != nil || c.plan == nil {
		return err
	}
	return r.findLifetime(ctx, c)
}

func (r *reviewer) addResized(ctx context.Context) error {
	return r.add(ctx, &column{kind: result.ResizedPlan}, func() *plan { return r.bestResized(r.today.approach, 0) })
}

// bestResized returns the best plan for a that changes only the number of its shards. If none is enough, it keeps the
// shards and takes larger machines. A strategy may also add replicas for its reads. It returns nil if nothing helps.
func (r *reviewer) bestResized(a *approach, month int) *plan {
	own, larger := question{month: month}, question{month: month, keepsShards: true}
	replicas := []int{0}
	if a != r.today.approach {
		replicas = a.keptReplicas()
	}
	for _, m := range r.machines(a) {
		for _, n := range replicas {
			f := a.own()
			f.machine, f.replicas = m, n
			if m == (machine{}) {
				own.families = append(own.families, f)
			} else if r.node(a, m) != nil {
				larger.families = append(larger.families, f)
			}
		}
	}
	if p := r.best(own); p != nil {
		return p
	}
	return r.best(larger)
}

// anyServers returns every family of today's approach that needs no downtime, and gives up no replica.
func (r *reviewer) anyServers() []family {
	a := r.today.approach
	return r.families(a, catalog.Undocumented, a.keptReplicas()...)
}

// withFewerReplicas is like anyServers, but for the families that do give some up. A sale keeps today's replicas.
func (r *reviewer) withFewerReplicas() []family {
	if r.forecast.SaleHours > 0 {
		return nil
	}
	a := r.today.approach
	return r.families(a, catalog.Undocumented, a.fewerReplicas()...)
}

func (r *reviewer) addCheapest(ctx context.Context) error {
	return r.addIfCheaper(ctx, result.CheapestPlan, r.anyServers())
}

func (r *reviewer) addFewerReplicas(ctx context.Context) error {
	return r.addIfCheaper(ctx, result.FewerReplicasPlan, r.withFewerReplicas())
}

// addIfCheaper adds the cheapest plan among some families, unless an earlier plan of the review does as well.
func (r *reviewer) addIfCheaper(ctx context.Context, kind result.PlanKind, families []family) error {
	var known *plan
	for _, c := range r.columns {
		isOwn := c.kind == result.ResizedPlan || c.kind.HasAnyServers()
		if verdict, _ := r.judge(c.plan); isOwn && verdict != result.Fail {
			known = c.plan
		}
	}
	return r.add(ctx, &column{kind: kind}, func() *plan {
		if p := r.best(question{families: families}); r.isCheaper(p, known) {
			return p
		}
		return nil
	})
}

// addLastResort adds a plan if no servers are enough. It accepts downtime, and else a change to the application.
func (r *reviewer) addLastResort(ctx context.Context) error {
	hasServers := func(c *column) bool { return !c.isGiven && c.peak().approach == r.today.approach }
	if slices.ContainsFunc(r.columns, hasServers) {
		return nil
	}
	var err error
	r.closest, err = r.findClosest(ctx)
	if err != nil || r.cheapest(result.Pass) != nil {
		return err
	}
	c := &column{kind: result.CheapestPlan}
	r.columns = append(r.columns, c)
	try := func(families []family) error {
		if len(families) == 0 {
			return nil
		}
		// Predictions need a cell to start from.
		if _, err := r.measure(ctx, families[0].asWritten(), now, capacity.Estimated); err != nil {
			return err
		}
		return r.settle(ctx, c, func() *plan { return r.best(question{families: families}) })
	}
	if err := try(r.withDowntime(r.today.approach)); err != nil || c.plan != nil {
		return err
	}
	approaches, err := r.mitigations(ctx)
	for _, a := range approaches {
		if err == nil && c.plan == nil {
			err = try(r.families(a, catalog.Undocumented, a.keptReplicas()...))
		}
	}
	return err
}

// withDowntime returns the families of a that take a move to a new cluster.
func (r *reviewer) withDowntime(a *approach) []family {
	if cluster := r.asCluster(a); cluster != nil {
		return r.families(cluster, catalog.WithDowntime, slices.Concat(cluster.keptReplicas(), a.fewerReplicas())...)
	}
	online := r.families(a, catalog.Undocumented, 0)
	return slices.DeleteFunc(r.families(a, catalog.WithDowntime, 0), func(f family) bool {
		return slices.Contains(online, f)
	})
}

// findClosest returns the servers that come closest to the highest demand, to show why they are not enough. It
// returns nil if those do not miss.
func (r *reviewer) findClosest(ctx context.Context) (*cell, error) {
	const noticeable = 0.9 // A design that is nearly as good shows the same cause, and may be much smaller.
	peak, best := peakOf(r.phases), r.today
	consider := func(d design) {
		if use := r.predict(d, peak); use[cpu] > 0 && r.pressure(use) < noticeable*r.pressure(r.predict(best, peak)) {
			best = d
		}
	}
	for _, c := range r.cells {
		if c.approach == r.today.approach && c.Demand == peak {
			consider(c.design)
		}
	}
	if best == r.today { // Arithmetic has ruled out all others.
		for _, f := range r.families(r.today.approach, catalog.Undocumented, 0) {
			for _, n := range f.shardCounts(r.mostShards(peak)) {
				consider(r.design(f, n))
			}
		}
	}
	c, err := r.measure(ctx, best, peak, capacity.Plain)
	if err != nil || c.checks == nil || !c.hasMissed() {
		return nil, err
	}
	return c, nil
}

// judge returns the verdict on p, and the first of its checks that has the worst outcome.
func (r *reviewer) judge(p *plan) (verdict result.Verdict, flaw result.Flaw) {
	verdict = result.Pass
	note := func(v result.Verdict, kind result.FlawKind, stage int) {
		if v != result.Pass && verdict != result.Fail && v != verdict {
			verdict, flaw = v, result.Flaw{Kind: kind, Stage: stage}
		}
	}
	for i, s := range p.stages {
		note(r.find(s.design, s.Demand).verdict(), result.LoadFlaw, i)
		note(r.find(s.design, s.start).verdict(), result.StartFlaw, i)
	}
	for i, s := range p.stages {
		if c := r.worstFailure(s.duty); c != nil {
			note(c.SLO.Verdict, result.FailureFlaw, i)
		}
	}
	if i := slices.IndexFunc(p.stages, func(s stage) bool { return s.givesUpGuarantee }); i >= 0 {
		note(result.Fail, result.GuaranteeFlaw, i)
	}
	if r.isOverBudget(p) {
		note(result.Fail, result.BudgetFlaw, 0)
	}
	for i, s := range p.stages {
		if r.lacksTestUnderLoad(s.duty) || r.find(s.design, s.Demand).fidelity != capacity.Confirmed {
			note(result.Inconclusive, result.UntestedFlaw, i)
		}
	}
	return verdict, flaw
}

// highestMonth returns the cost of the most expensive month of p.
func (r *reviewer) highestMonth(p *plan) float64 {
	months := make([]float64, r.phases[len(r.phases)-1].Month+1)
	for _, s := range p.stages {
		for _, phase := range r.phases[s.first : s.last+1] {
			months[phase.Month] += r.bill(s.design, phase).Total()
		}
	}
	return math.Round(slices.Max(months))
}

// isAboutSavings reports whether the review asks what can be saved; see [result.Review.IsAboutSavings].
func (r *reviewer) isAboutSavings() bool {
	return !r.forecast.Grows() && r.forecast.SaleHours == 0 && r.mayServe(r.today, peakOf(r.phases))
}

// cheapest returns the cheapest column with the given verdict, or nil. One that may have any servers counts only if
// there is no other, if it costs less than half as much, or if the question is what can be saved.
func (r *reviewer) cheapest(verdict result.Verdict) (best *column) {
	for _, c := range r.columns {
		isReserve := c.kind.HasAnyServers() && best != nil && !r.isAboutSavings() &&
			2*r.cost(c.plan) >= r.cost(best.plan)
		if v, _ := r.judge(c.plan); v != verdict || isReserve {
			continue
		}
		if best == nil || r.isCheaper(c.plan, best.plan) {
			best = c
		}
	}
	return best
}

// leader returns the cheapest column that passes or, if none does, may pass. It returns nil if all fail.
func (r *reviewer) leader() *column {
	return cmp.Or(r.cheapest(result.Pass), r.cheapest(result.Inconclusive))
}

// explainSize finds out why c does not have one shard less at its peak, if the load is not the reason and no other
// column shows it.
func (r *reviewer) explainSize(ctx context.Context, c *column) error {
	s := c.peak()
	d := r.design(s.family, s.shards-1)
	isShown := slices.ContainsFunc(r.columns, func(other *column) bool { return other.peak().shards == d.shards })
	isSkipped := d.shards > quorum && !slices.Contains(d.shardCounts(d.shards), d.shards)
	if !isSkipped || isShown || s.isAsWritten || !r.mayServe(d, s.Demand) {
		return nil
	}
	failure, err := r.worstLoss(ctx, duty{d, s.Demand})
	if err == nil && failure.SLO.Verdict == result.Fail {
		c.smaller = failure
	}
	return err
}
