package review

import (
	"context"
	"math"
	"slices"

	"hotslot/internal/search/capacity"
	"hotslot/result"
)

// This file makes plans from what is known and predicted, and measures them until they stand.

// A plan is a list of stages that covers the phases.
type plan struct{ stages []stage }

// A stage is a series of phases with one design.
type stage struct {
	duty // has the demand of the last phase, which is the highest
	// start is the demand with which it begins. That can be the harder one: a hot key has a larger share of fewer keys,
	// and a cache with a TTL has fewer hits at a lower load.
	start       result.Demand
	first, last int
}

// planOf returns the plan that gives each phase the design with the same index.
func (r *reviewer) planOf(designs []design) *plan {
	p := new(plan)
	for i, d := range designs {
		phase := r.phases[i]
		if i == 0 || d != designs[i-1] || phase.IsSale != r.phases[i-1].IsSale {
			p.stages = append(p.stages, stage{start: phase.Demand, first: i})
		}
		p.last().duty, p.last().last = duty{d, phase.Demand}, i
	}
	if r.forecast.Grows() && r.forecast.Start == now { // A phase has the demand at the end of its month.
		p.stages[0].start = now
	}
	return p
}

func (p *plan) last() *stage { return &p.stages[len(p.stages)-1] }

// peak returns the last of the stages with the highest demand.
func (p *plan) peak() *stage {
	peak := &p.stages[0]
	for i := range p.stages {
		if covers(p.stages[i].Demand, peak.Demand) {
			peak = &p.stages[i]
		}
	}
	return peak
}

// bill returns the cost of d for a phase. Without a price, a machine costs 1 per hour.
func (r *reviewer) bill(d design, p result.Phase) result.Bill {
	nodes, transfer := r.price(d)*p.Hours, r.transferPerHour(d)*p.Load*p.BusyHours
	return result.Bill{Nodes: float64(nodes), Transfer: float64(transfer)}
}

// cost returns the whole cost of p. It is infinite if today's nodes have a price, and some of those of p do not.
func (r *reviewer) cost(p *plan) (sum float64) {
	for _, s := range p.stages {
		if r.isPriced(r.today) && !r.isPriced(s.design) {
			return math.Inf(1)
		}
		for _, phase := range r.phases[s.first : s.last+1] {
			sum += r.bill(s.design, phase).Total()
		}
	}
	return sum
}

func (r *reviewer) isPriced(d design) bool { return r.node(d.approach, d.machine).isPriced }

// isCheaper reports whether a costs less than b, by more than the noise in the measured traffic between zones. Any plan
// is cheaper than a nil one.
func (r *reviewer) isCheaper(a, b *plan) bool {
	return a != nil && (b == nil || r.cost(a) < (1-result.CostNoise)*r.cost(b))
}

// isOverBudget reports whether some month of p costs more than the budget.
func (r *reviewer) isOverBudget(p *plan) bool { return r.Budget > 0 && r.highestMonth(p) > r.Budget }

// isBetter is like isCheaper, but prefers a plan that is within the budget.
func (r *reviewer) isBetter(a, b *plan) bool {
	if a != nil && b != nil && r.isOverBudget(a) != r.isOverBudget(b) {
		return r.isOverBudget(b)
	}
	return r.isCheaper(a, b)
}

// start returns the index of the phase with which another approach takes the place of today's. That is the first of the
// given month or, if month is 0, the first that today's cluster cannot serve. It is 0 if that cluster serves them all,
// or has to be rebuilt anyway.
func (r *reviewer) start(month int) int {
	if month == 0 && r.mustRebuild {
		return 0
	}
	return max(0, slices.IndexFunc(r.phases, func(p result.Phase) bool {
		if month > 0 {
			return p.Month == month
		}
		return !r.mayServe(r.today, p.Demand)
	}))
}

// mostShards returns the size of the largest cluster to consider. If several times the proportional number is not
// enough, the load is too uneven for more shards to be the answer.
func (r *reviewer) mostShards(demand result.Demand) int {
	const times, atLeast, atMost = 4, 24, 500 // The last is ElastiCache's limit.
	use := r.predict(r.today, demand)
	growth := max(1, demand.Load, demand.Data, slices.Max(use[:]))
	return min(atMost, max(atLeast, int(times*growth*float64(r.today.shards))))
}

// best returns the cheapest plan in some families whose designs may serve their phases, or nil if there is none. Of
// plans that cost the same, it returns the one with the earliest family.
func (r *reviewer) best(families []family) (best *plan) {
	most := r.mostShards(peakOf(r.phases))
	for _, f := range families {
		counts := f.shardCounts(most)
		start := 0
		if f.approach != r.today.approach {
			start = r.start(0)
		}
		for _, p := range []*plan{r.schedule(f, counts, start), r.changeOnce(f, counts, start)} {
			if r.isBetter(p, best) && !r.isUnattainable(f.approach) {
				best = p
			}
		}
	}
	return best
}

// isUnattainable reports whether some run of a has shown that no servers can meet the SLO.
func (r *reviewer) isUnattainable(a *approach) bool {
	return slices.ContainsFunc(r.cells, func(c *cell) bool {
		return c.approach == a && c.checks != nil && new(result.LimitOf(c.checks.Deciding())).Unattainable()
	})
}

// schedule returns the plan that keeps each design for as long as it may serve, and then takes the smallest in f that
// lasts for [result.MonthsBetweenChanges]. After a sale, it goes back. The phases before start have today's cluster.
// It returns nil if some phase has no design.
func (r *reviewer) schedule(f family, counts []int, start int) *plan {
	designs := slices.Repeat([]design{r.today}, len(r.phases))
	usual, hasUsual := r.today, f.approach == r.today.approach && !r.mustRebuild // the design outside a sale
	for i := start; i < len(r.phases); i++ {
		phase := r.phases[i]
		if hasUsual && r.mayServe(usual, phase.Demand) {
			designs[i] = usual
			continue
		}
		until := phase
		for _, later := range r.phases[i:min(i+result.MonthsBetweenChanges, len(r.phases))] {
			if phase.IsSale || later.IsSale {
				break
			}
			until = later
		}
		d, ok := r.smallest(f, counts, until.Demand)
		if !ok {
			return nil
		}
		designs[i] = d
		if !phase.IsSale {
			usual, hasUsual = d, true
		}
	}
	return r.planOf(designs)
}

// changeOnce returns the plan that has the smallest design in f that lasts, from the given phase on. It returns nil if
// there is none, or if there is a sale.
func (r *reviewer) changeOnce(f family, counts []int, start int) *plan {
	d, ok := r.smallest(f, counts, peakOf(r.phases))
	if !ok || r.forecast.SaleHours > 0 {
		return nil
	}
	designs := slices.Repeat([]design{d}, len(r.phases))
	for i := range start {
		designs[i] = r.today
	}
	return r.planOf(designs)
}

// smallest returns the design in f that has the first of the given numbers of shards with which it may serve a demand.
// A design may cost less than today's only if it lasts for the whole review.
func (r *reviewer) smallest(f family, counts []int, demand result.Demand) (design, bool) {
	mayShrink := len(counts) == 1 || r.forecast.SaleHours == 0 && covers(demand, peakOf(r.phases))
	for _, n := range counts {
		if d := r.design(f, n); (mayShrink || r.price(d) >= r.price(r.today)) && r.mayServe(d, demand) {
			return d, true
		}
	}
	return design{}, false
}

// maxMisses limits the designs that miss in one search, against its predictions. If so many do, the next machine is
// unlikely to help.
const maxMisses = 20

// A planner returns the plan of an option, as far as the cells so far can tell, or nil if there is none.
type planner func() *plan

// search measures the plans that propose returns, until one has plain runs at both ends of each stage. It returns nil
// if it finds no such plan.
func (r *reviewer) search(ctx context.Context, propose planner) (*plan, error) {
	for misses := 0; misses < maxMisses; {
		p := propose()
		if p == nil {
			return nil, nil
		}
		next, fidelity := r.leastMeasured(p)
		if next == nil {
			return p, nil
		}
		wasPredicted := r.predict(next.design, next.Demand)[cpu] > 0
		c, err := r.measure(ctx, next.design, next.Demand, fidelity)
		if err != nil {
			return nil, err
		}
		if c.hasMissed() && (wasPredicted || c.checks == nil) {
			misses++
		}
	}
	return nil, nil
}

// leastMeasured returns the duty of p that is next to be measured, and the fidelity of that measurement. The highest
// demand of each stage has a short run first. It returns nil if both ends of every stage have plain runs.
func (r *reviewer) leastMeasured(p *plan) (*duty, capacity.Fidelity) {
	needs := func(d duty, f capacity.Fidelity) bool {
		c := r.find(d.design, d.Demand)
		return c == nil || c.fidelity > f && !(c.isPlain() && c.hasMissed())
	}
	for _, f := range []capacity.Fidelity{capacity.Estimated, capacity.Plain} {
		for _, s := range slices.Backward(p.stages) {
			if needs(s.duty, f) {
				return &s.duty, f
			}
		}
	}
	for _, s := range p.stages {
		if start := (duty{s.design, s.start}); needs(start, capacity.Plain) {
			return &start, capacity.Plain
		}
	}
	return nil, capacity.Plain
}

// hasMissed reports whether s has missed at either end. Both must have a cell.
func (r *reviewer) hasMissed(s stage) bool {
	return r.find(s.design, s.Demand).hasMissed() || r.find(s.design, s.start).hasMissed()
}

// settle gives c the plan that propose returns in the end, or nil if there is none. That plan has had its failure tests
// at a light load and, unless it misses anyway, its confirmation and its failure tests under load.
func (r *reviewer) settle(ctx context.Context, c *option, propose planner) (err error) {
	const mostPlans = 20 // that are measured in full, and then turn out too small or too large
	for range mostPlans {
		if c.plan, err = r.search(ctx, propose); c.plan == nil {
			return err
		}
		if !c.isGiven {
			isOutdated, err := r.trySmaller(ctx, c.peak())
			if err != nil {
				return err
			} else if isOutdated {
				continue
			}
		}
		for _, s := range c.stages {
			if err := r.testFailure(ctx, s.duty); err != nil {
				return err
			}
		}
		if slices.ContainsFunc(c.stages, r.hasMissed) {
			return nil
		}
		if err := r.confirm(ctx, c.plan); err != nil {
			return err
		}
		if !slices.ContainsFunc(c.stages, r.hasMissed) {
			return r.testUnderLoad(ctx, c.plan)
		}
	}
	return nil
}

// trySmaller measures a stage with the next fewer shards, and without the balancing of its slots. Predictions have
// ruled those out. It reports whether a run has corrected them.
func (r *reviewer) trySmaller(ctx context.Context, s *stage) (isOutdated bool, err error) {
	var all []design
	if unbalanced := s.family; s.balance != "" {
		unbalanced.balance = ""
		all = append(all, r.design(unbalanced, s.shards))
	}
	if fewer := s.shardCounts(s.shards - 1); len(fewer) > 0 && s.shards > 1 {
		all = append(all, r.design(s.family, fewer[len(fewer)-1]))
	}
	for _, d := range all {
		// Memory is predicted well, and a run that evicts keys has to store them all.
		lacksMemory := r.predict(d, s.Demand)[memory] > imbalance*r.allowance(memory)
		if c := r.find(d, s.Demand); lacksMemory || c != nil && c.isPlain() {
			continue
		}
		if c, err := r.measure(ctx, d, s.Demand, capacity.Plain); err != nil || !c.hasMissed() {
			return err == nil, err
		}
	}
	return false, nil
}

// confirm reruns each stage of p with new seeds and a safety margin on the load. It stops at the first miss.
func (r *reviewer) confirm(ctx context.Context, p *plan) error {
	isNew := func(s stage) bool { return r.find(s.design, s.Demand).fidelity != capacity.Confirmed }
	if r.OnPlan != nil && slices.ContainsFunc(p.stages, isNew) {
		r.OnPlan(r.describeDesigns(p))
	}
	for _, s := range slices.Backward(p.stages) {
		if c, err := r.measure(ctx, s.design, s.Demand, capacity.Confirmed); err != nil || c.hasMissed() {
			return err
		}
	}
	return nil
}
