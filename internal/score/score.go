// Package score compares strategies with each other. It decides which of them solve the problem
// of their reference, lists their trade-offs, and ranks them. Every command and report takes its
// winner from this ranking.
//
// A strategy's score is a list of numbers that is compared in order, and lower is better. It
// depends only on the result, and not on what the strategy or its mitigation is called. The first
// part says what the strategy achieves:
//
//  1. Its outcome: works, is better, helps, postpones, and so on. A strategy that completes less
//     useful work than its reference comes after the reference itself.
//  2. The harm that remains: lost writes, unserved load, missed SLOs, failed operations, lost
//     messages, the distance from the SLOs, the length of the outage, and the longest wait.
//  3. Whether a resource is still saturated.
//
// The second part says what that costs:
//
//  4. Guarantees given up: durability, replicas, or writes that are buffered in the clients.
//  5. A lack of headroom. A fix is marginal if a resource is more than 85% utilized, or if a metric is
//     within 10% of its SLO.
//  6. Hiding the cause, so that operations still queue up at times, or wait for a second or more.
//  7. Money: the price if it is known, and otherwise more machines or threads, or better hardware.
//  8. Concessions, which count one each: changing the application, stale reads, extra commands or
//     keys, and leaving the cause in place.
//  9. Savings.
//
// Measurements are rounded coarsely, so that noise rarely decides. Strategies with equal scores
// keep their order.
package score

import (
	"cmp"
	"math"
	"slices"

	"hotslot/result"
)

const (
	loadTolerance  = 0.05  // relative difference up to which offered loads count as equal
	noticeable     = 1.2   // smallest factor that counts as a real change
	negligible     = 0.001 // share of operations, reads or messages that does not matter
	maxUtilization = 0.85  // highest utilization of a resource that leaves enough headroom
	maxSLOUse      = 0.9   // highest ratio of a metric to its SLO that leaves enough headroom
)

// TooLate is the latency, in microseconds, at which a reply is assumed to be useless.
const TooLate = 1e6

// Add compares every strategy in r that was run with its reference, and ranks it. The reference is
// the baseline if that has the same offered load, and otherwise the first strategy that does.
// The strategies must have been diagnosed.
func Add(r *result.Result) {
	references := []*result.Strategy{&r.Strategies[r.Baseline]}
	for i := range r.Strategies {
		s := &r.Strategies[i]
		if s.Seeds == 0 {
			continue
		}
		j := slices.IndexFunc(references, func(ref *result.Strategy) bool { return haveSameLoad(s, ref) })
		if j < 0 {
			j, references = len(references), append(references, s)
		}
		ref := references[j]
		if faultsDiffer(s, ref) || windowDiffers(s, ref) {
			comparison{r, s, ref}.record(result.NotComparable)
		} else {
			Evaluate(r, s, ref)
		}
	}
	Rank(r)
}

// Evaluate sets the reference, outcome, trade-offs and score of s. It assumes that s and ref face
// the same load and the same faults, even if their settings differ. Their thresholds and the
// length of the run are taken from r.
func Evaluate(r *result.Result, s, ref *result.Strategy) {
	c := comparison{r, s, ref}
	c.record(c.outcome())
}

// Rank numbers the strategies of r that have the same reference by their scores, starting with 1.
func Rank(r *result.Result) {
	var all []*result.Strategy
	for i := range r.Strategies {
		if r.Strategies[i].Seeds > 0 {
			all = append(all, &r.Strategies[i])
		}
	}
	slices.SortStableFunc(all, Compare)
	ranks := map[string]int{}
	for _, s := range all {
		ranks[s.Diagnosis.Reference]++
		s.Diagnosis.Rank = ranks[s.Diagnosis.Reference]
	}
}

// Compare is a comparison function that sorts evaluated strategies from best to worst.
func Compare(a, b *result.Strategy) int { return slices.Compare(a.Diagnosis.Score, b.Diagnosis.Score) }

// Improves reports whether s achieves noticeably more than other, whatever that costs. Both must
// have been evaluated against the same reference. The last arguments are their thresholds.
func Improves(s, other *result.Strategy, slos, otherSLOs []result.Threshold) bool {
	o := s.Diagnosis.Outcome
	if order := CompareOutcomes(o, other.Diagnosis.Outcome); order != 0 {
		return order < 0
	}
	if o == result.Works || o == result.Better {
		const leastRelief = 0.05 // of the utilization; near saturation, chance decides whether requests queue up
		d, was := &s.Diagnosis, &other.Diagnosis
		relieves := d.Headroom < was.Headroom &&
			(d.Headroom == result.Ample || s.Utilization() < other.Utilization()-leastRelief)
		benefit := len(d.Score) - numCosts - 1 // without the step for saturation
		order := slices.Compare(d.Score[:benefit], was.Score[:benefit])
		return order < 0 || order == 0 && relieves
	}
	renamed := *other // The two may be versions of one strategy.
	renamed.Name = ""
	r := &result.Result{Thresholds: slices.Concat(otherSLOs, slos)}
	for i := range otherSLOs {
		r.Thresholds[i].Strategy = ""
	}
	return effect(comparison{r, s, &renamed}.harms()) == result.Helps
}

// outcomes lists all outcomes from best to worst.
var outcomes = []result.Outcome{
	result.Works, result.Better, result.NoProblem, result.Similar, result.Helps, result.Postpones,
	result.HasProblem, result.NoHelp, result.NotTested, result.DoesLess, result.NotComparable, result.LosesData,
	result.Worse,
}

// CompareOutcomes is a comparison function that sorts outcomes from best to worst.
func CompareOutcomes(a, b result.Outcome) int {
	return slices.Index(outcomes, a) - slices.Index(outcomes, b)
}

// A comparison is a strategy and its reference.
type comparison struct {
	r      *result.Result
	s, ref *result.Strategy
}

// record completes the diagnosis of c.s, given its outcome.
func (c comparison) record(o result.Outcome) {
	d := &c.s.Diagnosis
	d.Reference, d.Outcome, d.Shortfall, d.TradeOffs = c.ref.Name, o, c.shortfall(), tradeOffs(c.s, c.ref)
	d.Headroom, d.Score = c.headroom(), []int{slices.Index(outcomes, o)}
	for _, h := range c.harms() {
		step := 0
		if o != result.Works && h.value > h.floor {
			step = 1 + steps(h.value/cmp.Or(h.floor, min(1, h.value)), 2)
		}
		d.Score = append(d.Score, step)
	}
	costs := c.costs()
	d.Score = slices.Concat(d.Score, []int{-c.gainStep(o), count(d.Headroom == result.Saturated)}, costs[:])
}

// steps returns how many whole times factor goes into x, or 0 if x is below 1.
func steps(x, factor float64) (n int) {
	for ; x >= factor && !math.IsInf(x, 0); x /= factor {
		n++
	}
	return n
}

// count returns the number of conditions that are true.
func count(conditions ...bool) (n int) {
	for _, c := range conditions {
		if c {
			n++
		}
	}
	return n
}

// gainStep grades a strategy that improves on a reference without a problem. Doubling the
// throughput or halving the P99 is worth any cost, but beyond that the cheaper strategy wins.
func (c comparison) gainStep(o result.Outcome) int {
	return count(o == result.Better && c.gain() >= 2)
}

// headroom grades the distance of the strategy from its limits.
//
// Utilization alone does not show saturation, because a busy event loop serves larger batches, and
// so can take more load at 99%. A resource counts as saturated only if requests also queue up for
// it. The CPU that closed-loop workers use up by design does not count at all.
func (c comparison) headroom() result.Headroom {
	s := c.s
	busy := !s.IsClosedLoop() && s.Utilization() > maxUtilization
	switch {
	case busy && isCongested(s):
		return result.Saturated
	case busy || c.sloUse(s) > maxSLOUse:
		return result.Marginal
	}
	return result.Ample
}

// isCongested reports whether requests queue up for a saturated resource, at least at times.
func isCongested(s *result.Strategy) bool {
	const harmlessUs, longQueue = 20_000, 10 // An M/M/1 queue has that mean length at 91%.
	return s.Diagnosis.Has(result.NearLimit) &&
		(s.Latency.Max >= harmlessUs ||
			slices.ContainsFunc(s.Nodes, func(n result.Node) bool { return n.QueueMean > longQueue }))
}

// numCosts is the number of entries at the end of a score that are costs.
const numCosts = 6

// costs returns the second part of the score.
func (c comparison) costs() [numCosts]int {
	s, was := c.s, &c.ref.Cost
	has := func(kinds ...result.TradeOffKind) bool {
		return slices.ContainsFunc(s.Diagnosis.TradeOffs, func(t result.TradeOff) bool {
			return slices.Contains(kinds, t.Kind)
		})
	}
	fewerReplicas := len(s.Nodes)*was.Primaries < len(c.ref.Nodes)*s.Cost.Primaries
	risks := count(s.Cost.Buffered > was.Buffered, has(result.LostDurability), fewerReplicas)

	const pricePrecision = 1.05 // cross-zone transfer costs vary between runs
	spending := float64(max(1, s.Cost.Machines+s.Cost.Proxies)) / float64(max(1, was.Machines+was.Proxies))
	priced := s.Cost.PricePerMonth > 0 && was.PricePerMonth > 0
	if priced {
		spending = s.Cost.PricePerMonth / was.PricePerMonth
	}
	priceCoversHardware := priced && c.changes("node.type")
	if s.Hardware.Exceeds(c.ref.Hardware) && !priceCoversHardware {
		spending *= 1.5
	}
	if has(result.IOThreads, result.ClientProcesses) {
		spending *= 1.25
	}

	changesApplication := c.takes(result.TakesApplication) || c.takes(result.TakesWorkers)
	concessions := count(changesApplication, s.Cost.StaleRate > max(negligible, noticeable*was.StaleRate),
		has(result.CommandsPerOperation, result.CommandsPerRead, result.CommandsPerWrite, result.StoredKeys),
		c.keepsCause())
	hides := c.keepsCause() && (s.Latency.Max >= TooLate || isCongested(s))
	return [...]int{
		risks, int(s.Diagnosis.Headroom), count(hides), steps(spending, pricePrecision), concessions,
		-steps(1/spending, pricePrecision),
	}
}

// keepsCause reports whether the strategy only works around the cause of the reference's problem.
func (c comparison) keepsCause() bool {
	cause := c.ref.Cause()
	return cause != nil && c.s.Diagnostic(result.Suspicious, cause.Rule) != nil
}
