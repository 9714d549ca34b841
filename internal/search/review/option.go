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

// This file says which plans a review compares, and judges them.

// An option is a plan that the review shows.
type option struct {
	*plan // nil until it has plain runs
	kind  result.PlanKind

	isGiven bool // the review has not chosen its servers

	limit       *deadline                  // nil until it is known
	transitions map[int]*result.Transition // by the index of the stage that they lead to
}

// compareOptions finds and checks all options.
func (r *reviewer) compareOptions(ctx context.Context) error {
	for _, step := range []func(context.Context) error{
		r.testToday, r.addUnchanged, r.addResized, r.addStrategies, r.addOtherServers, r.addLastResort, r.addSpread,
		r.addFewerReplicas, r.findLifetimes, r.measureEarlyStarts,
	} {
		err := r.unlessTooLarge(step(ctx))
		r.options = slices.DeleteFunc(r.options, func(c *option) bool { return c.plan == nil })
		if err != nil {
			return err
		}
	}
	return nil
}

// add adds c to the options, with the plan that propose settles on.
func (r *reviewer) add(ctx context.Context, c *option, propose planner) error {
	r.options = append(r.options, c)
	return r.settle(ctx, c, propose)
}

// addUnchanged adds the plan that keeps today's cluster, and finds out how long that lasts. The other plans keep it
// for that long too.
func (r *reviewer) addUnchanged(ctx context.Context) error {
	c := &option{kind: result.UnchangedPlan, isGiven: true}
	unchanged := r.planOf(slices.Repeat([]design{r.today}, len(r.phases)))
	if err := r.add(ctx, c, func() *plan { return unchanged }); err != nil || c.plan == nil {
		return err
	}
	return r.findLifetime(ctx, c)
}

func (r *reviewer) addResized(ctx context.Context) error {
	return r.add(ctx, &option{kind: result.ResizedPlan}, func() *plan { return r.bestResized(r.today.approach) })
}

// bestResized returns the best plan for a that changes only the number of its shards, or nil if none is enough.
func (r *reviewer) bestResized(a *approach) *plan { return r.best([]family{a.own()}) }

// anyServers returns every family of today's approach that needs no downtime, and gives up no replica.
func (r *reviewer) anyServers() []family {
	a := r.today.approach
	return r.families(a, catalog.Undocumented, a.keptReplicas()...)
}

func (r *reviewer) addOtherServers(ctx context.Context) error {
	return r.addIfCheaper(ctx, result.OtherServersPlan, r.anyServers())
}

func (r *reviewer) addFewerReplicas(ctx context.Context) error {
	if !r.isAboutSavings() {
		return nil
	}
	a := r.today.approach
	return r.addIfCheaper(ctx, result.FewerReplicasPlan, r.families(a, catalog.Undocumented, a.fewerReplicas()...))
}

// changesOnlyServers reports whether the review has chosen the servers of c, and has changed nothing else.
func (c *option) changesOnlyServers() bool {
	return c.kind == result.ResizedPlan || c.kind == result.OtherServersPlan
}

// addIfCheaper adds the cheapest plan among some families, unless the review has found servers that do as well.
func (r *reviewer) addIfCheaper(ctx context.Context, kind result.PlanKind, families []family) error {
	var known *plan
	for _, c := range r.options {
		if verdict, _ := r.judge(c.plan); c.changesOnlyServers() && verdict != result.Fail {
			known = c.plan
		}
	}
	return r.add(ctx, &option{kind: kind}, func() *plan {
		if p := r.best(families); r.isCheaper(p, known) {
			return p
		}
		return nil
	})
}

// addLastResort adds a plan that takes a new cluster, if no servers are enough without that.
func (r *reviewer) addLastResort(ctx context.Context) (err error) {
	if slices.ContainsFunc(r.options, (*option).changesOnlyServers) {
		return nil
	}
	if r.closest, err = r.findClosest(ctx); err != nil {
		return err
	}
	c := &option{kind: result.OtherServersPlan}
	r.options = append(r.options, c)
	return r.settleAmong(ctx, c, r.withDowntime(r.today.approach)...)
}

// settleAmong gives c the best plan among some families of one approach, which may not have had a run yet.
func (r *reviewer) settleAmong(ctx context.Context, c *option, families ...family) error {
	if len(families) == 0 {
		return nil
	}
	// Predictions need a cell to start from. In cluster mode, it is also the first that can show a hot hash tag.
	if _, err := r.measure(ctx, r.withFix(families[0].asWritten()), now, capacity.Normal); err != nil {
		return err
	}
	return r.settle(ctx, c, func() *plan { return r.best(families) })
}

// withDowntime returns the families of a that take a move to a new cluster.
func (r *reviewer) withDowntime(a *approach) []family {
	if cluster := r.asCluster(a); cluster != nil {
		return r.families(cluster, catalog.WithDowntime, cluster.keptReplicas()...)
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

// cheapest returns the option of [result.Review.Cheapest], or nil.
func (r *reviewer) cheapest() *option {
	best := map[result.Verdict]*option{}
	for _, c := range r.options {
		if v, _ := r.judge(c.plan); best[v] == nil || r.isCheaper(c.plan, best[v].plan) {
			best[v] = c
		}
	}
	return cmp.Or(best[result.Pass], best[result.Inconclusive])
}

// unsafeShards returns [result.Plan.UnsafeShards].
func (r *reviewer) unsafeShards(c *option) int {
	s := c.peak()
	d := r.design(s.family, s.shards-1)
	isSkipped := d.shards > quorum && !slices.Contains(d.shardCounts(d.shards), d.shards)
	if c.isGiven || !isSkipped || !r.mayServe(d, s.Demand) || imbalance*r.pressure(r.predict(d, s.Demand)) > 1 {
		return 0
	}
	return d.shards
}
