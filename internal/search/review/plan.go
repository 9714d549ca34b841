package review

import (
	"cmp"
	"context"
	"slices"

	"hotslot/internal/scenario"
	"hotslot/internal/scenario/catalog"
	"hotslot/internal/search/capacity"
	"hotslot/result"
)

// The prices of the work and the risk in a plan. They decide the order of plans, and are in no bill.
const (
	// stepPrice is that of each change of the design, in months of today's nodes. With it, a cluster that grows by a
	// few percent per month is resharded about once a quarter.
	stepPrice = 0.25
	// changePrice is that of another node type, and likewise of other threads or slots, as a share of the cost of the
	// nodes. For a sale, it is a share of a month of today's nodes.
	changePrice = 0.15
)

// A plan is a list of stages that covers some phases.
type plan struct {
	stages []stage
	score  float64 // its cost, with the prices of its steps and changes
}

// A stage is a series of phases with one design.
type stage struct {
	duty        // has the demand of the last phase, which is the highest
	first, last int
}

func (p *plan) last() *stage { return &p.stages[len(p.stages)-1] }

// peak returns the first of the stages with the highest demand.
func (p *plan) peak() *stage {
	peak := &p.stages[0]
	for i := range p.stages {
		if !covers(peak.Demand, p.stages[i].Demand) {
			peak = &p.stages[i]
		}
	}
	return peak
}

// tightestStages returns the peak of the plan, followed by each other stage that would use the most of some resource
// in the given phases. A plan takes its steps late, so an early stage can have less to spare than the peak.
func (r *reviewer) tightestStages(phases []result.Phase) []stage {
	all := []stage{*r.plan.peak()}
	for resource := range result.NodeResources {
		use := func(s stage) float64 { return r.predict(s.design, phases[s.last].Demand)[resource] }
		tightest := slices.MaxFunc(r.plan.stages, func(a, b stage) int { return cmp.Compare(use(a), use(b)) })
		if use(tightest) > use(all[0]) && !slices.Contains(all, tightest) {
			all = append(all, tightest)
		}
	}
	return all
}

// A question asks for the best plan among some families.
type question struct {
	families       []family
	phases         []result.Phase
	ignoresChanges bool // it leaves out [changePrice]
	replacesToday  bool // no stage may keep the servers as they are written
	postpones      bool // the first stage may keep today's approach too
}

// ask returns the question of the review for the given families.
func (r *reviewer) ask(families ...family) question {
	return question{families: families, phases: r.phases}
}

// mostShards returns the size of the largest cluster to consider. If several times the proportional number is not
// enough, the load is too uneven for more shards to be the answer.
func (r *reviewer) mostShards(demand result.Demand) int {
	const times, atLeast, atMost = 4, 24, 500 // The last is ElastiCache's limit.
	use := r.predict(r.today, demand)
	growth := max(1, demand.Load, demand.Data, slices.Max(use[:]))
	return min(atMost, max(atLeast, int(times*growth*float64(r.today.shards))))
}

// best returns the plan with the lowest score among those that may serve their phases, or nil if there is none.
func (r *reviewer) best(q question) (best *plan) {
	most := r.mostShards(peakOf(q.phases))
	for _, f := range q.families {
		if p := r.schedule(q, f, f.shardCounts(most)); p != nil && (best == nil || p.score < best.score) {
			best = p
		}
	}
	return best
}

// schedule returns the best plan for q whose designs are today's or in f, or nil if there is none.
func (r *reviewer) schedule(q question, f family, counts []int) *plan {
	hasSale := slices.ContainsFunc(q.phases, func(p result.Phase) bool { return p.IsSale })
	today := f.asWritten()
	if q.postpones && !hasSale { // Nobody would undo such a change after a sale.
		today = r.today
	}
	today.fixes = len(r.fixes)
	step := float64(stepPrice * scenario.HoursPerMonth * r.price(today))
	kept, canKeep := r.closestTo(today)
	best := make([]*plan, len(q.phases)+1) // for each number of phases
	best[0] = new(plan)
	for last, phase := range q.phases {
		// A plan saves money only with a design that lasts, and never for the sake of a sale.
		maySave := last == len(q.phases)-1 && !hasSale
		var designs []design
		if canKeep && !q.replacesToday && r.mayServe(kept, phase.Demand) {
			designs = append(designs, kept)
		}
		if designs == nil || maySave {
			i := slices.IndexFunc(counts, func(n int) bool {
				d := r.design(f, n)
				return (maySave || r.price(d) >= r.price(today) || len(counts) == 1) && r.mayServe(d, phase.Demand)
			})
			if i < 0 && designs == nil {
				return nil
			} else if i >= 0 {
				designs = append(designs, r.design(f, counts[i]))
			}
		}
		for _, d := range designs {
			nodes, transfer, cost := r.price(d), r.transferPerHour(d), 0.0
			if !q.ignoresChanges {
				nodes = r.priceWithChanges(d, phase)
			}
			for first := last; first >= 0 && q.phases[first].IsSale == phase.IsSale; first-- {
				p := &q.phases[first]
				cost += float64(nodes*p.Hours) + float64(transfer*p.Load*p.BusyHours)
				before, score := best[first], best[first].score+cost
				// Except around a sale, a plan never removes shards that it has added.
				if first > 0 && !phase.IsSale && !q.phases[first-1].IsSale &&
					before.last().shards > max(today.shards, d.shards) {
					continue
				}
				if first == 0 && d != today || first > 0 && d != before.last().design {
					score += step
				}
				// Of equal plans, the one with the longest last stage has the fewest.
				if best[last+1] == nil || score <= best[last+1].score*(1+1e-9) {
					best[last+1] = &plan{
						append(slices.Clip(before.stages), stage{duty{d, phase.Demand}, first, last}),
						score,
					}
				}
			}
		}
	}
	return best[len(q.phases)]
}

// closestTo returns the written design d if it can survive a failure, and otherwise the nearest that can. It reports
// false if there is none.
func (r *reviewer) closestTo(d design) (design, bool) {
	if !r.mustRebuild {
		return d, true
	}
	counts := d.shardCounts(d.shards + quorum)
	i, _ := slices.BinarySearch(counts, d.shards)
	if i == len(counts) {
		return d, false
	}
	return r.design(d.family, counts[i]), true
}

// priceWithChanges returns what the machines of d count as in each hour of a phase; see [changePrice].
func (r *reviewer) priceWithChanges(d design, phase result.Phase) float64 {
	nodes, share := r.price(d), float64(changePrice*float64(d.changeCount()))
	if !phase.IsSale {
		return float64(nodes * (1 + share))
	}
	// A change is no less work for lasting only days, and nobody would make one just to have cheaper machines.
	onOwnMachines := float64(d.machines()) * r.node(d.approach, machine{}).price
	return max(nodes, onOwnMachines) + share*r.price(r.today)*scenario.HoursPerMonth/phase.Hours
}

// changeCount returns the number of changes in f that have [changePrice].
func (f family) changeCount() (n int) {
	for _, isChanged := range []bool{f.machine != machine{}, f.threads > 0, f.balance != ""} {
		if isChanged {
			n++
		}
	}
	return n
}

// maxMisses limits the designs that miss in one search, against its predictions. If so many do, the next machine is
// unlikely to help.
const maxMisses = 20

// search returns the best plan for q whose cells pass at the given fidelity, or nil if it finds none. Each cell has a
// short run first.
func (r *reviewer) search(ctx context.Context, q question, f capacity.Fidelity) (*plan, error) {
	for _, family := range q.families { // Predictions need a cell to start from.
		if !slices.ContainsFunc(r.cells, func(c *cell) bool { return c.approach == family.approach }) {
			if _, err := r.measure(ctx, family.asWritten(), now, capacity.Estimated); err != nil {
				return nil, err
			}
		}
	}
	for misses := 0; misses < maxMisses; {
		p := r.best(q)
		if p == nil {
			return nil, nil
		}
		next, fidelity := r.leastMeasured(p, f)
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
		if c.checks != nil && new(result.LimitOf(c.checks.Deciding())).Unattainable() {
			break
		}
	}
	return nil, nil
}

// leastMeasured returns the stage of p that is next to be measured on the way to the given fidelity, and the fidelity
// of that measurement. It returns nil if p has all of its runs.
func (r *reviewer) leastMeasured(p *plan, goal capacity.Fidelity) (*stage, capacity.Fidelity) {
	for _, f := range []capacity.Fidelity{capacity.Estimated, goal} {
		for i := range slices.Backward(p.stages) {
			s := &p.stages[i]
			if c := r.find(s.design, s.Demand); c == nil || c.fidelity > f {
				return s, f
			}
		}
	}
	return nil, goal
}

// findPlan sets the plan of the review. It changes only servers if it can. Otherwise it accepts downtime, and as a last
// resort a change to the application.
func (r *reviewer) findPlan(ctx context.Context) error {
	a := r.today.approach
	replicas := a.keptReplicas()
	// A cluster that needs more capacity does not get it by giving up redundancy.
	if c := r.find(r.today, peakOf(r.phases)); c != nil && !c.hasMissed() && r.forecast.SaleHours == 0 {
		replicas = append(replicas, a.fewerReplicas()...)
	}
	// If too many designs of other families miss, today's still deserves its own search.
	for _, families := range [][]family{r.families(a, catalog.Undocumented, replicas...), {a.own()}} {
		if err := r.settle(ctx, r.ask(families...)); err != nil || r.plan != nil {
			return err
		}
	}
	if err := r.findClosest(ctx); err != nil {
		return err
	}
	lastResort := func(families []family) error {
		q := r.ask(families...)
		q.postpones = true
		return r.settle(ctx, q)
	}
	if err := lastResort(r.withDowntime(a)); err != nil || r.plan != nil {
		return err
	}
	approaches, err := r.otherApproaches(ctx)
	for _, other := range approaches {
		if err == nil && r.plan == nil {
			err = lastResort(r.families(other, catalog.Undocumented, other.keptReplicas()...))
		}
	}
	if err == nil && r.plan == nil && r.lab.Skipped == 0 {
		r.out.Verdict = result.Fail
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

// settle looks for the best plan for q that passes every test. It sets the plan and the verdict of the review, unless
// it finds none that passes in normal operation.
func (r *reviewer) settle(ctx context.Context, q question) (err error) {
	// Each test reports whether it has learned something that may make another plan the best. The cheap ones come
	// first.
	tests := []func(context.Context) (bool, error){
		r.trySmaller, r.tryLater, r.failAtLightLoad, r.confirm, r.failAtPeak,
	}
	for range maxMisses {
		r.out.Verdict = result.Inconclusive
		if r.plan, err = r.search(ctx, q, capacity.Plain); r.plan == nil {
			return err
		}
		isOverBudget := r.Budget > 0 && r.describePlan(r.plan).HighestMonth > r.Budget
		if isOverBudget && !q.ignoresChanges {
			q.ignoresChanges = true
			continue
		}
		isOutdated := false
		for _, test := range tests {
			if isOutdated, err = test(ctx); err != nil || isOutdated || r.out.Verdict == result.Fail {
				break
			}
		}
		if isOutdated {
			r.plan = nil
			continue
		}
		isDecided := !slices.ContainsFunc(r.plan.stages, func(s stage) bool {
			return !r.find(s.design, s.Demand).checks.Passed()
		})
		if isOverBudget {
			r.out.Verdict = result.Fail
		} else if err == nil && isDecided && r.out.Verdict != result.Fail {
			r.out.Verdict = result.Pass
		}
		return err
	}
	return nil
}

// trySmaller measures the plan's peak with the next smaller cluster, and without the balancing of its slots.
// Predictions have ruled those out. The runs either show why less will not do, or correct them.
func (r *reviewer) trySmaller(ctx context.Context) (isOutdated bool, err error) {
	s := r.plan.peak()
	unbalanced := s.family
	unbalanced.balance = ""
	all := []design{r.design(unbalanced, s.shards)}
	if d, ok := r.smaller(s); ok {
		all = append(all, d)
	}
	for _, d := range all {
		if c := r.find(d, s.Demand); d.family == s.family && d.shards == s.shards || c != nil && c.isPlain() {
			continue
		}
		if c, err := r.measure(ctx, d, s.Demand, capacity.Plain); err != nil || !c.hasMissed() {
			return err == nil, err
		}
	}
	return false, nil
}

// tryLater finds how long today's cluster lasts, which may be longer than predictions allow.
func (r *reviewer) tryLater(ctx context.Context) (isOutdated bool, err error) {
	known := len(r.cells)
	err = r.findDeadlines(ctx)
	return err == nil && len(r.cells) > known, err
}

// smaller returns the design of s with fewer shards or, if it has the fewest, on the best of the cheaper machines that
// do not seem to be enough. It reports false if there is none.
func (r *reviewer) smaller(s *stage) (best design, ok bool) {
	fewer := slices.DeleteFunc(s.shardCounts(s.shards), func(n int) bool { return n >= s.shards })
	if len(fewer) > 0 {
		return r.design(s.family, fewer[len(fewer)-1]), true
	}
	for _, m := range r.machines(s.approach) {
		f := s.family
		f.machine = m
		d := r.design(f, s.shards)
		isCheaper := r.node(s.approach, m) != nil && r.price(d) < r.price(s.design)
		if isCheaper && (!ok || r.price(d) > r.price(best)) && !r.mayServe(d, s.Demand) {
			best, ok = d, true
		}
	}
	return best, ok
}

// confirm gives each cell of the plan its runs with other seeds and a margin.
func (r *reviewer) confirm(ctx context.Context) (isOutdated bool, err error) {
	if r.OnPlan != nil {
		var designs []result.Design
		for _, s := range r.describePlan(r.plan).Stages {
			designs = append(designs, s.Cell.Design)
		}
		r.OnPlan(designs)
	}
	for _, s := range slices.Backward(r.plan.stages) {
		c, err := r.measure(ctx, s.design, s.Demand, capacity.Confirmed)
		if err != nil || c.hasMissed() {
			return err == nil, err
		}
	}
	return false, nil
}

// findClosest finds the servers that come closest to the highest demand, to show why they are not enough.
func (r *reviewer) findClosest(ctx context.Context) error {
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
		c = r.find(r.today, peak)
	}
	r.closest = c
	return err
}
