// Package ranking puts strategies in the one order that every command and report uses, and lists their
// trade-offs. It does not judge them: that is up to the thresholds of the SLO.
//
// After the baseline, strategies are ordered by how well they meet the SLO, then by cost, then by how much of the
// problem they remove, and then by what they give up. None is placed below one that it [Baseline.Beats].
package ranking

import (
	"cmp"
	"math"
	"slices"

	"hotslot/internal/metric"
	"hotslot/result"
)

// Ratios of a better value to a worse one. Finer steps would let noise decide.
const (
	noticeable = 1 / 1.2
	relieved   = 0.9 // enough to give a saturated resource some headroom
)

// Order sets the order and the indicator of r, and assesses each strategy that was run.
func Order(r *result.Result) {
	base := &r.Strategies[r.Baseline]
	var others []*result.Strategy
	for i := range r.Strategies {
		if i != r.Baseline {
			others = append(others, &r.Strategies[i])
		}
	}
	if base.Seeds > 0 {
		b := NewBaseline(base, others...)
		r.Indicator = b.Indicator
		for _, s := range others {
			b.Assess(s)
		}
		Sort(b, others, func(s *result.Strategy) *result.Strategy { return s })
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
	s.Improves = !s.Refuted && b.Improves(s, b.strategy)
}

// Improves reports whether s improves on other, as defined by [result.Strategy.Improves]. Both must have
// been assessed.
func (b *Baseline) Improves(s, other *result.Strategy) bool {
	switch {
	case s.SLO.IsMet() != other.SLO.IsMet():
		return s.SLO.IsMet()
	case s.SLO.IsMet():
		// The SLO cannot tell them apart, so s must be further from its limits.
		gainsHeadroom := other.LacksHeadroom() && !s.LacksHeadroom() && s.Utilization() <= relieved*other.Utilization()
		return gainsHeadroom || b.hasBetterIndicator(s, other, noticeable)
	}
	// A distance of 1 is the limit itself, so compare the parts beyond it.
	return other.SLO.Distance > 1 && s.SLO.Distance-1 <= noticeable*(other.SLO.Distance-1)
}

// hasBetterIndicator reports whether the indicator of s is better than that of other by the given ratio or more.
func (b *Baseline) hasBetterIndicator(s, other *result.Strategy, ratio result.Number) bool {
	low, high := s.Indicator, other.Indicator
	if b.Indicator.HigherIsBetter {
		low, high = high, low
	}
	return high > 0 && low <= ratio*high
}

// Compare is a comparison function that sorts assessed strategies by the criteria in the package comment.
func (b *Baseline) Compare(x, y *result.Strategy) int {
	return cmp.Or(
		cmp.Compare(GradeOf(x), GradeOf(y)),
		cmp.Compare(statedDistance(x), statedDistance(y)),
		cmp.Compare(x.SLO.Distance, y.SLO.Distance),
		cmp.Compare(b.cost(x), b.cost(y)),
		TrueFirst(b.avoidsOutage(x), b.avoidsOutage(y)),
		TrueFirst(b.removesProblem(x), b.removesProblem(y)),
		TrueFirst(b.hasBetterIndicator(x, b.strategy, relieved), b.hasBetterIndicator(y, b.strategy, relieved)),
		cmp.Compare(drawbacks(x), drawbacks(y)),
	)
}

// statedDistance is [result.SLO.Distance] for the objectives that the scenario states, which matter more to its author
// than the defaults. Lost writes always matter that much.
func statedDistance(s *result.Strategy) float64 {
	distance := 1.0
	for i, t := range s.SLO.Thresholds {
		if !t.IsDefault || t.Caps(metric.LostWrites) {
			distance *= Excess(s, &s.SLO.Thresholds[i])
		}
	}
	return distance
}

// ComesClose reports whether the outcome of x is about as good as that of best, whatever it costs.
func (b *Baseline) ComesClose(x, best *result.Strategy) bool {
	const factor = 2
	return GradeOf(x) <= GradeOf(best) && (b.avoidsOutage(x) || !b.avoidsOutage(best)) &&
		statedDistance(x) <= factor*statedDistance(best) && x.SLO.Distance <= factor*best.SLO.Distance &&
		(b.removesProblem(x) || !b.removesProblem(best))
}

// removesProblem reports whether s leaves little of the problem. If the baseline misses the SLO, it is enough to meet
// it with ample headroom. Otherwise that takes such headroom in the indicator, or a fifth of the baseline's value.
func (b *Baseline) removesProblem(s *result.Strategy) bool {
	const ample, little = 0.7, 0.2
	if s.SLO.IsMet() && !b.strategy.SLO.IsMet() {
		return s.Utilization() <= ample
	}
	isUtilization := b.Indicator.Metric.ID.Info().IsUtilization
	hasHeadroom := isUtilization && s.Indicator <= ample && b.hasBetterIndicator(s, b.strategy, relieved)
	return hasHeadroom || b.hasBetterIndicator(s, b.strategy, little)
}

// avoidsOutage reports whether s does not have the outage of the baseline. That does not count if s has to assume
// something about it, such as that it is planned.
func (b *Baseline) avoidsOutage(s *result.Strategy) bool {
	return HasOutage(b.strategy) && !HasOutage(s) && !s.IsQuestion
}

// HasOutage reports whether the clients of s notice a fault for a second or more.
func HasOutage(s *result.Strategy) bool { return recoveryTime(s) >= 1 }

// recoveryTime returns how long the clients of s notice a fault, in seconds.
func recoveryTime(s *result.Strategy) float64 {
	if f := s.Accounting.Fault; f != nil {
		return f.RecoveryS
	}
	return 0
}

// Sort puts items in the order of [Baseline.Compare], and then moves each ahead of those that it beats. Equal items
// keep their order.
func Sort[T any](b *Baseline, items []T, strategy func(T) *result.Strategy) {
	slices.SortStableFunc(items, func(x, y T) int { return b.Compare(strategy(x), strategy(y)) })
	for i, item := range items {
		isBeaten := func(earlier T) bool { return b.Beats(strategy(item), strategy(earlier)) }
		if first := slices.IndexFunc(items[:i], isBeaten); first >= 0 {
			copy(items[first+1:], items[first:i])
			items[first] = item
		}
	}
}

// Beats reports whether x is clearly better than y in its outcome, its cost or its caveats, and no worse in any of
// them. Different kinds of trade-offs cannot be weighed, so x must have none that y lacks. Both must have been
// assessed.
func (b *Baseline) Beats(x, y *result.Strategy) bool {
	const clearly = 0.5
	hasOwnTradeOff := slices.ContainsFunc(x.TradeOffs, func(t result.TradeOff) bool {
		return !slices.ContainsFunc(y.TradeOffs, func(other result.TradeOff) bool { return other.Kind == t.Kind })
	})
	if GradeOf(x) > GradeOf(y) || b.cost(x) > b.cost(y) || len(x.Caveats) > len(y.Caveats) || hasOwnTradeOff ||
		b.hasBetterIndicator(y, x, noticeable) {
		return false
	}
	isBetter := GradeOf(x) < GradeOf(y) || b.cost(x) < b.cost(y) || len(x.Caveats) < len(y.Caveats) ||
		b.hasBetterIndicator(x, y, clearly)
	others := harms(y)
	for i, harm := range harms(x) {
		if others[i] < noticeable*harm {
			return false
		}
		isBetter = isBetter || harm < clearly*others[i]
	}
	return isBetter
}

// harms returns the measurements of an outcome. Lower is better, and each is raised to a level below which nobody
// would choose by it.
func harms(s *result.Strategy) [7]float64 {
	const utilization, p99, errorRate, recovery = 0.1, 1000, 1e-5, 0.5 // p99 in µs, recovery in seconds
	return [...]float64{
		statedDistance(s) - 1,
		s.SLO.Distance - 1,
		max(utilization, s.Utilization()),
		max(p99, s.Latency.P99.Mean),
		max(errorRate, s.Errors.Rate),
		max(recovery, recoveryTime(s)),
		s.Cost.LostWrites,
	}
}

// A Grade says how well a strategy meets the SLO. Lower is better.
type Grade int

// Values of Grade. Those before Unchanged improve on the baseline.
const (
	Solves            Grade = iota // it meets the SLO with headroom
	Meets                          // it meets the SLO without headroom
	MeetsWithLess                  // it meets the SLO, but skips work
	MeetsAsLastResort              // it meets the SLO, but is a [result.Strategy.LastResort]
	Closer                         // it misses the SLO by less than the baseline
	CloserWithLess                 // likewise, but it skips work or is a last resort
	Unchanged                      // it meets the SLO, but so does the baseline, or a further test has refuted it
	Misses
)

// GradeOf returns the grade of an assessed strategy.
func GradeOf(s *result.Strategy) Grade {
	switch isMet := s.SLO.IsMet(); {
	case !s.Improves && isMet:
		return Unchanged
	case !s.Improves:
		return Misses
	case !isMet && (s.SkipsWork() || s.LastResort):
		return CloserWithLess
	case !isMet:
		return Closer
	case s.LastResort:
		return MeetsAsLastResort
	case s.SkipsWork():
		return MeetsWithLess
	case s.LacksHeadroom():
		return Meets
	}
	return Solves
}

// drawbacks measures what s gives up. One caveat weighs more than all trade-offs together.
func drawbacks(s *result.Strategy) int {
	return 2*len(s.Caveats) + min(1, len(s.TradeOffs)+len(s.DeclaredTradeOffs))
}

// cost returns the cost of s in steps of 2% of the baseline's price, because the cost of traffic between zones
// varies from run to run. Without prices, each machine is a step. Larger machines add half a step.
func (b *Baseline) cost(s *result.Strategy) float64 {
	is, was := &s.Cost, &b.strategy.Cost
	const stepsPerBaseline = 50
	steps := float64(is.Machines + is.Proxies)
	if was.PricePerMonth > 0 {
		// If only s has no price, assume that its machines cost as much as the baseline's.
		unpriced := steps / float64(max(1, was.Machines+was.Proxies))
		steps = math.Round(stepsPerBaseline * cmp.Or(is.PricePerMonth/was.PricePerMonth, unpriced))
	}
	if needsLargerMachines(s) {
		steps += 0.5
	}
	return steps
}

// needsLargerMachines reports whether s needs resources that the number of machines does not show.
func needsLargerMachines(s *result.Strategy) bool {
	kinds := []result.TradeOffKind{result.Memory, result.MoreHardware, result.IOThreads, result.ClientProcesses}
	return slices.ContainsFunc(s.TradeOffs, func(t result.TradeOff) bool { return slices.Contains(kinds, t.Kind) })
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
