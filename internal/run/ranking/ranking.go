// Package ranking puts strategies in the one order that every command and report uses, and lists their
// trade-offs. It does not judge them: that is up to the thresholds of the SLO.
//
// The order is that of a sort key, whose terms are the values of [result.Term]. A key depends only on its strategy
// and on the [Baseline], so the order is total, and does not depend on that of the file. Measurements enter a key in
// fixed steps, so that noise rarely decides.
package ranking

import (
	"cmp"
	"math"
	"slices"

	"hotslot/internal/metric"
	"hotslot/result"
)

// Order sets the order, the decision and the indicator of r, and assesses each strategy that was run.
func Order(r *result.Result) {
	base := &r.Strategies[r.Baseline]
	var others []*result.Strategy
	for i := range r.Strategies {
		if i != r.Baseline {
			others = append(others, &r.Strategies[i])
		}
	}
	slices.SortFunc(others, func(x, y *result.Strategy) int { return cmp.Compare(x.Name, y.Name) })
	if base.Seeds > 0 {
		b := NewBaseline(base, others...)
		r.Indicator = b.Indicator
		for _, s := range others {
			b.Assess(s)
		}
		slices.SortFunc(others, b.Compare)
		r.Decision = b.Decide(others)
	}
	r.Order = []string{base.Name}
	for _, s := range others {
		r.Order = append(r.Order, s.Name)
	}
}

// A Baseline is the strategy that others are compared with.
type Baseline struct {
	Indicator result.Indicator

	strategy *result.Strategy
}

// NewBaseline assesses base and returns it as a Baseline. The indicator follows the leading finding of base
// or, if that meets the SLO without a problem, of the first other strategy that does not.
func NewBaseline(base *result.Strategy, others ...*result.Strategy) *Baseline {
	all := append([]*result.Strategy{base}, others...)
	first := slices.IndexFunc(all, func(s *result.Strategy) bool { return s.Problem() != nil || !s.SLO.IsMet() })
	b := &Baseline{Indicator: indicatorFor(all[max(0, first)]), strategy: base}
	b.Assess(base)
	return b
}

// Assess sets the indicator and the trade-offs of s, and whether it improves on the baseline.
func (b *Baseline) Assess(s *result.Strategy) {
	s.Indicator = result.Number(Measure(s, b.Indicator.Metric))
	s.TradeOffs = comparison{s, b.strategy}.tradeOffs()
	if len(s.OtherQuestion) == 0 {
		s.OtherQuestion = comparison{s, b.strategy}.skippedMigration()
	}
	s.Improves = canWin(s.OtherQuestion, s.Caveats) && !s.LeavesUnfinished(b.strategy) && b.Improves(s, b.strategy)
}

// canWin reports whether a strategy can be the answer. It cannot if it answers another question, contradicts the
// purpose of a workload, or has failed a retest.
func canWin(otherQuestion []result.TradeOff, c result.Caveats) bool {
	return len(otherQuestion) == 0 && !c.Has(result.BreaksPurpose, result.FailedRetest)
}

// A key holds the terms by which a strategy is sorted, from the most important to the least.
type key []term

// A term has one or more values, which are compared in turn. Lower is better.
type term struct {
	name   result.Term
	values []float64
}

// holds returns a term that prefers the strategies for which something is true.
func holds(name result.Term, isTrue bool) term {
	if isTrue {
		return term{name, []float64{0}}
	}
	return term{name, []float64{1}}
}

// compare returns the order of two keys, and the term that decides it.
func (k key) compare(other key) (int, result.Term) {
	for i, t := range k {
		if order := slices.Compare(t.values, other[i].values); order != 0 {
			return order, t.name
		}
	}
	return 0, result.ByName
}

// key returns the sort key of an assessed strategy.
func (b *Baseline) key(s *result.Strategy) key {
	outcome := key{
		holds(result.ByImprovement, s.Improves),
		holds(result.ByWork, doesTheWork(s)),
		holds(result.ByDuration, !s.SLO.CannotTell(result.TimeRoot)),
		holds(result.ByVerdict, s.SLO.IsMet()),
		{result.ByMiss, miss(s)},
		holds(result.ByRefusals, s.Throttles() == nil),
		doubtTerm(s.SLO.IsMet(), s.SLO.Doubts),
		holds(result.ByHeadroom, !s.SLO.IsMet() || !s.LacksHeadroom()),
		refusalTerm(s),
	}
	return slices.Concat(outcome, b.Price(s).key(), key{{result.ByMargin, b.margin(s)}, latencyTerm(s)})
}

// doubtTerm prefers the pass that fewer doubts mark, so that one that all strategies share does not affect the order.
func doubtTerm(passes bool, doubts result.Doubts) term {
	doubts = doubts.Where(func(d result.Doubt) bool { return passes && !d.IsDeferred })
	return term{result.ByDoubt, []float64{float64(len(doubts.With(result.Marks)))}}
}

// refusalTerm prefers the strategy whose rate limits refuse less, in steps of 5% of a workload.
func refusalTerm(s *result.Strategy) term {
	refused := 0.0
	for _, t := range s.Throttles() {
		refused += t.Value
	}
	return term{result.ByRefusals, []float64{math.Round(20 * refused)}}
}

// latencyTerm breaks a tie in margin by P99 latency, rounded down to a power of 4 so that noise rarely decides.
func latencyTerm(s *result.Strategy) term {
	steps := math.Inf(1)
	if s.HasLatency() {
		steps = math.Floor(math.Log2(max(1, s.Latency.P99.Mean)) / 2)
	}
	return term{result.ByMargin, []float64{steps}}
}

// Compare is a comparison function that sorts assessed strategies from the best to the worst.
func (b *Baseline) Compare(x, y *result.Strategy) int {
	order, _ := b.key(x).compare(b.key(y))
	return cmp.Or(order, cmp.Compare(x.Name, y.Name))
}

// Outranks reports whether x precedes y for a better reason than its margin or its name.
func (b *Baseline) Outranks(x, y *result.Strategy) bool {
	order, by := b.key(x).compare(b.key(y))
	return order < 0 && by != result.ByMargin
}

// Decide says why the first of the sorted strategies precedes the second. It returns nil unless both improve on the
// baseline. A margin that the comparison of their metrics does not confirm is a tie.
func (b *Baseline) Decide(sorted []*result.Strategy) *result.Decision {
	if len(sorted) < 2 || !sorted[1].Improves {
		return nil
	}
	_, by := b.key(sorted[0]).compare(b.key(sorted[1]))
	switch {
	case by == result.ByMargin && !b.isBetterInAny(sorted[0], sorted[1]):
		by = result.ByName
	case by == result.ByVerdict && sorted[1].SLO.Verdict == result.Inconclusive:
		by = result.ByCertainty
	case by == result.ByCost:
		by = costTerm(sorted[0].Footprint(), sorted[1].Footprint(), b.strategy.Footprint())
	}
	return &result.Decision{RunnerUp: sorted[1].Name, Term: by}
}

// costTerm returns the term for a winner whose cost precedes that of the runner-up. If it needs larger machines and
// the runner-up more of them, the order is only a convention, because larger machines may have no price.
func costTerm(winner, runnerUp, baseline result.Footprint) result.Term {
	if moreHardware(winner.Hardware, baseline.Hardware) != nil && runnerUp.Machines > winner.Machines {
		return result.ByMachines
	}
	return result.ByCost
}

// IsSolution reports whether an assessed strategy leaves nothing to improve but its price and its margin.
func IsSolution(s *result.Strategy) bool {
	return s.Improves && doesTheWork(s) && !s.RefusesMore() && s.SLO.IsMet() && !s.LacksHeadroom()
}

// doesTheWork reports whether s does all that was asked for, and is no last resort. Rate limits have their own
// terms, after the verdict, because refusing work is what they are for.
func doesTheWork(s *result.Strategy) bool {
	leavesOut := func(t result.TradeOff) bool { return t.SkipsWork() && !t.IsCondition() && !t.RefusesMore() }
	return !slices.ContainsFunc(s.TradeOffs, leavesOut) && !isLastResort(s.Caveats)
}

func isLastResort(c result.Caveats) bool { return c.Has(result.LastResort, result.BreaksPurpose) }

// miss returns how often the values of s would have to halve to meet the stated objectives, and the default ones.
func miss(s *result.Strategy) []float64 {
	stated, defaults := 1.0, 1.0
	for i, t := range s.SLO.Thresholds {
		if excess := Excess(s, &s.SLO.Thresholds[i]); t.IsDefault {
			defaults *= excess
		} else {
			stated *= excess
		}
	}
	return []float64{math.Ceil(math.Log2(stated)), math.Ceil(math.Log2(defaults))}
}

// margin returns how much s uses of its busiest resource and of each limit, in steps of 10% and starting with the
// most. If the baseline meets the SLO too, the indicator comes first, because that is what there is to improve.
func (b *Baseline) margin(s *result.Strategy) (steps []float64) {
	add := func(share float64) {
		if step := math.Round(10 * share); step > 0 && !math.IsInf(step, 0) {
			steps = append(steps, step)
		}
	}
	if !s.IsClosedLoop() { // It saturates some resource by design.
		add(s.Utilization())
	}
	for _, t := range s.SLO.Thresholds {
		if t.IsUpperBound() {
			add(float64(t.Value / t.Limit))
		} else if t.Op.IsGreater() {
			add(float64(t.Limit / t.Value))
		}
	}
	slices.SortFunc(steps, func(x, y float64) int { return cmp.Compare(y, x) })
	if !b.strategy.SLO.IsMet() {
		return steps
	}
	remains := s.Indicator / b.strategy.Indicator
	if b.Indicator.HigherIsBetter {
		remains = 1 / remains
	}
	return slices.Insert(steps, 0, math.Round(10*float64(remains)))
}

// A Price holds the terms of the order that further changes to a strategy rarely improve.
type Price struct {
	RisksData       bool
	NeedsBriefFault bool // see [result.BriefFault]
	// Cost is in steps of 2% of the baseline's price, because the cost of traffic between zones varies from run to
	// run. Without prices, each machine is a step, and one with more memory or nodes counts as that many times
	// more. Larger machines add half a step.
	Cost     float64
	HasCatch bool // see [result.Strategy.HasCatch]
}

// stepsPerPrice is the number of steps of [Price.Cost] in the baseline's price.
const stepsPerPrice = 50

func (p Price) key() key {
	return key{
		holds(result.ByDataRisk, !p.RisksData),
		holds(result.ByLongFault, !p.NeedsBriefFault),
		{result.ByCost, []float64{p.Cost}},
		holds(result.ByCondition, !p.HasCatch),
	}
}

// Less reports whether p is the better price.
func (p Price) Less(other Price) bool {
	order, _ := p.key().compare(other.key())
	return order < 0
}

// With returns the least that p becomes with more caveats and, if addsCapacity is set, more or larger machines.
func (p Price) With(caveats result.Caveats, addsCapacity bool) Price {
	p.RisksData = p.RisksData || caveats.Has(result.DataRisk)
	p.NeedsBriefFault = p.NeedsBriefFault || caveats.Has(result.BriefFault)
	p.HasCatch = p.HasCatch || caveats.Catches() != nil
	if addsCapacity {
		p.Cost += 0.5
	}
	return p
}

// Price returns the price of an assessed strategy.
func (b *Baseline) Price(s *result.Strategy) Price {
	p := priceOf(s.Footprint(), b.strategy.Footprint(), s.Caveats)
	p.HasCatch = p.HasCatch || s.HasCatch()
	p.RisksData = p.RisksData || s.Cost.RepeatedIncrements > costTolerance*b.strategy.Cost.RepeatedIncrements
	return p
}

// OwnPrice returns the price of the baseline itself.
func (b *Baseline) OwnPrice() Price { return b.Price(b.strategy) }

// IsFree reports whether an assessed strategy costs no more than the baseline, and has no catch.
func (b *Baseline) IsFree(s *result.Strategy) bool {
	p := b.Price(s)
	return !p.RisksData && !p.HasCatch && p.Cost <= b.OwnPrice().Cost && !s.RefusesMore()
}

// priceOf returns the price of a strategy with the footprint is, if that of the baseline is was.
func priceOf(is, was result.Footprint, caveats result.Caveats) Price {
	p := Price{RisksData: is.BuffersWrites, Cost: float64(is.Machines), HasCatch: is.Version != was.Version}
	if was.PricePerMonth > 0 {
		// If only the strategy has no price, assume that its machines cost as much as the baseline's.
		unpriced := p.Cost / float64(max(1, was.Machines))
		p.Cost = math.Round(stepsPerPrice * cmp.Or(is.PricePerMonth/was.PricePerMonth, unpriced))
	} else if factor := memoryPerMachine(is, was); factor > 1 {
		// With the same memory in total, fewer machines are cheaper.
		p.Cost = max(p.Cost, math.Round(p.Cost*factor)-1)
	}
	needsLargerMachines := moreHardware(is.Hardware, was.Hardware) != nil || is.IOThreads > was.IOThreads ||
		is.Processes > was.Processes || nodesPerMachine(is) > nodesPerMachine(was)
	return p.With(caveats, needsLargerMachines)
}

// memoryPerMachine returns the memory that the nodes on one machine may use, as a multiple of that in the baseline.
func memoryPerMachine(is, was result.Footprint) float64 {
	factor := nodesPerMachine(is) / nodesPerMachine(was)
	if memoryOf(is) != memoryOf(was) {
		factor *= memoryOf(is) / memoryOf(was)
	}
	return factor
}

func nodesPerMachine(f result.Footprint) float64 {
	return 1 + float64(f.SharingNodes)/float64(max(1, f.Machines))
}

// memoryOf returns the memory that each node may use, in bytes. It is infinite if there is no limit.
func memoryOf(f result.Footprint) float64 {
	return cmp.Or(f.Hardware["node.memory_limit"], f.Hardware["node.maxmemory"], math.Inf(1))
}

// TrueFirst is a comparison function that sorts true before false.
func TrueFirst(a, b bool) int {
	switch {
	case a == b:
		return 0
	case a:
		return -1
	}
	return 1
}

// Excess returns the factor by which the mean value of t, a threshold of s, is beyond its limit, or 1 if it
// is not. With a limit of 0, each unit of the value adds 1, and the unit of a share is 0.1%. An overload counts
// with the share of the load that still waits at the end of the run.
func Excess(s *result.Strategy, t *result.Threshold) float64 {
	const never, perShare = 1e6, 1000
	value, limit := float64(t.Value), float64(t.Limit)
	switch {
	case t.Verdict == result.Pass:
		return 1
	// There is no value to measure the miss by: the latency of the few operations that succeed says nothing about the
	// rest.
	case t.Never, math.IsNaN(value), t.Quantity.IsLatency() && s.Errors.MostlyFails():
		return never
	case !t.IsExceededBy(value): // It is inconclusive, or fails in only some seeds.
		return 1
	case t.Quantity.Metric == metric.Overloaded:
		return 1 + value + float64(perShare*backlog(s))
	case t.Op.IsGreater() && value == 0:
		return never
	case t.Op.IsGreater():
		return limit / value
	case limit > 0:
		return value / limit
	case t.Unit == "%":
		return 1 + float64(perShare*value)
	}
	return 1 + value
}

// backlog returns the share of the operations that wait in a node, a client or a job queue when the run ends.
func backlog(s *result.Strategy) float64 {
	queued := s.Client.Queued / max(1, s.Offered*s.Series.MeasuredSeconds())
	return min(1, s.Unanswered()-s.Errors.Rate+queued)
}
