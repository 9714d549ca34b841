package advice

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"hotslot/internal/diagnosis"
	"hotslot/internal/score"
	"hotslot/reports/text"
	"hotslot/result"
)

// outcomeOrder lists the outcomes that make a mitigation worth recommending, best first.
var outcomeOrder = []result.Outcome{result.Works, result.Better, result.Helps, result.Postpones, result.NotTested}

// grade returns the position of c's outcome in outcomeOrder, or its length if c is not
// worth recommending.
func (c *candidate) grade() int {
	i := slices.Index(outcomeOrder, c.outcome.Diagnosis.Outcome)
	if i < 0 || c.pointless || outcomeOrder[i] == result.NotTested && !c.promising {
		return len(outcomeOrder)
	}
	return i
}

// qualifiedOutcome returns the outcome of c, taking into account what the mitigations do and
// which failures the run shows beyond those that its metrics reflect.
func (c *candidate) qualifiedOutcome(r *result.Result) result.Outcome {
	d, ref := &c.outcome.Diagnosis, &r.Strategies[0]
	switch {
	case d.Outcome == result.Helps && movesAwayFromSLOs(r, c.outcome):
		return result.Worse
	case (d.Outcome == result.Worse || d.Outcome == result.NoHelp) && meetsSLOs(c.outcome, ref) && !c.has(hidesErrors) &&
		c.outcome.Throughput.Mean >= ref.Throughput.Mean && c.outcome.Cost.LostWrites == 0 && d.FailingWorkloads == nil:
		d.Outcome = result.Helps // the user's goals outweigh other metrics, as when failing fast adds errors
	}
	if !slices.Contains(outcomeOrder, d.Outcome) {
		return d.Outcome
	}
	for _, harm := range (causes{falseFailover, emptyRestart, resyncLoop}) {
		switch has, had := d.Cause(harm) != nil, ref.Diagnosis.Cause(harm) != nil; {
		case harm == falseFailover && ref.Diagnosis.Cause(loading) != nil: // replacing a primary that is loading is the goal
		case has && !had && (harm != resyncLoop || d.Has(result.ResyncLoop)):
			return result.Worse
		case has && d.Outcome == result.Works && harm != resyncLoop:
			return result.Helps
		}
	}
	if ref.IsClosedLoop() && c.has(hidesErrors) && d.Cause(poolExhausted) != nil && c.outcome.Throughput.Mean < noticeable*ref.Throughput.Mean {
		return result.NoHelp // the workers are still blocked, and merely report no errors
	}
	onlyHides := !slices.ContainsFunc(c.proposals, func(p Proposal) bool { return !p.Generic || p.traits&hidesErrors == 0 })
	if d.Outcome == result.Works && onlyHides && c.outcome.Latency.Max >= diagnosis.MaxTolerableLatency {
		return result.Helps
	}
	return d.Outcome
}

// meetsSLOs reports whether s meets all SLOs, although ref misses some.
func meetsSLOs(s, ref *result.Strategy) bool {
	return missedSLOs(s, ref) == 0 && len(ref.Diagnosis.MissedSLOs) > 0
}

// missedSLOs returns the number of SLOs that s misses. An overloaded run is assumed to miss those
// that ref misses, because its metrics leave out the operations that are still waiting.
func missedSLOs(s, ref *result.Strategy) int {
	if s.Unanswered() > s.Errors.Rate+0.05 {
		return max(len(s.Diagnosis.MissedSLOs), len(ref.Diagnosis.MissedSLOs))
	}
	return len(s.Diagnosis.MissedSLOs)
}

// movesAwayFromSLOs reports whether s is noticeably further from every SLO that the first strategy
// of r misses, without saving any writes.
func movesAwayFromSLOs(r *result.Result, s *result.Strategy) bool {
	ref := &r.Strategies[0]
	value := func(s *result.Strategy, slo result.Condition) float64 {
		for _, t := range r.Thresholds {
			if t.Strategy == s.Name && t.Expr == slo.Expr {
				return float64(t.Value)
			}
		}
		return math.NaN()
	}
	for _, slo := range ref.Diagnosis.MissedSLOs {
		if !slo.Op.IsLess() || !(value(s, slo) >= noticeable*value(ref, slo)) {
			return false
		}
	}
	return len(ref.Diagnosis.MissedSLOs) > 0 && noticeable*s.Cost.LostWrites >= ref.Cost.LostWrites
}

// dropDistractions marks the partial fixes that leave the main cause in place and do not even
// address it, provided that some other candidate does.
func (s *search) dropDistractions() {
	addresses := func(c *candidate) bool { return c.relevance() == fixesMainCause }
	if !slices.ContainsFunc(s.tried, func(c *candidate) bool { return addresses(c) && c.grade() < len(outcomeOrder) }) {
		return
	}
	ref := &s.advice.Result.Strategies[0]
	for _, c := range s.tried {
		remains := mainCause(c.outcome).Kind == mainCause(ref).Kind && 2*affectedShare(c.outcome) >= affectedShare(ref)
		gains := ref.IsClosedLoop() && c.outcome.Throughput.Mean >= 2*ref.Throughput.Mean || 2*outage(c.outcome) < outage(ref) ||
			len(c.outcome.Diagnosis.MissedSLOs) < len(ref.Diagnosis.MissedSLOs)
		c.pointless = c.pointless || c.outcome.Diagnosis.Outcome == result.Helps && remains && !gains && !addresses(c)
	}
}

// compare orders candidates from best to worst: by outcome, then by relevance, and then by
// how much they help. Among complete fixes for a cause, the order of the table decides.
func (s *search) compare(a, b *candidate) int {
	x, y := a.outcome, b.outcome
	if a.grade() != b.grade() || a.grade() == len(outcomeOrder) {
		return a.grade() - b.grade()
	}
	byRelevance := cmp.Compare(a.relevance(), b.relevance())
	byTable := cmp.Or(len(a.proposals)-len(b.proposals), slices.CompareFunc(a.proposals, b.proposals, func(p, q Proposal) int {
		return cmp.Or(cmp.Compare(p.relevance, q.relevance), p.row-q.row)
	}))
	if a.relevance() == generic {
		byTable = cmp.Or(score.Compare(x, y), byTable)
	}
	closed := s.advice.Result.Strategies[0].IsClosedLoop()
	switch x.Diagnosis.Outcome {
	case result.Works:
		return cmp.Or(trueFirst(a.worksWithHeadroom(), b.worksWithHeadroom()), byRelevance, byTable)
	case result.Postpones:
		return cmp.Or(byRelevance, byTable)
	case result.Better:
		if closed && min(x.Throughput.Mean, y.Throughput.Mean) < targetRate(s.advice.Result) {
			return cmp.Compare(y.Throughput.Mean, x.Throughput.Mean)
		}
		if closed {
			return cmp.Or(byRelevance, score.Compare(x, y), trueFirst(!a.has(changesCode), !b.has(changesCode)), byTable)
		}
		return cmp.Or(byRelevance, byTable)
	}
	ref := &s.advice.Result.Strategies[0]
	if meetsSLOs(x, ref) && meetsSLOs(y, ref) && len(a.proposals) != len(b.proposals) {
		return cmp.Or(logBucket(x.Cost.LostWrites)-logBucket(y.Cost.LostWrites), byRelevance, len(a.proposals)-len(b.proposals))
	}
	first, second := logBucket(affectedShare(x))-logBucket(affectedShare(y)), logBucket(y.Throughput.Mean)-logBucket(x.Throughput.Mean)
	if closed { // blocked workers stop sending, so the error rate understates the impact
		first, second = second, first
	} else if eventuallySucceeds(x) != eventuallySucceeds(y) { // a slow reply is better than none
		first = cmp.Compare(x.Unanswered(), y.Unanswered())
	}
	return cmp.Or(missedSLOs(x, ref)-missedSLOs(y, ref), // the user's own goals come first
		logBucket(x.Cost.LostWrites)-logBucket(y.Cost.LostWrites), byRelevance, first, second, logBucket(outage(x))-logBucket(outage(y)), byTable)
}

// trueFirst is a comparison function that sorts true before false.
func trueFirst(a, b bool) int {
	switch {
	case a == b:
		return 0
	case a:
		return -1
	}
	return 1
}

// ranked returns the candidates in the order in which they are recommended.
func (s *search) ranked() []*candidate {
	s.dropDistractions()
	all := slices.DeleteFunc(slices.Clone(s.tried), s.isRedundant)
	slices.SortStableFunc(all, s.compare)

	// Variations on a recommendation, and generic partial fixes, give way to real alternatives.
	var distinct, variations, useless []*candidate
	for _, c := range all {
		switch {
		case c.grade() == len(outcomeOrder):
			useless = append(useless, c)
		case slices.ContainsFunc(distinct, func(better *candidate) bool { return better.includes(c.proposals[0].Name) }),
			distinct != nil && c.relevance() == generic && c.outcome.Diagnosis.Outcome == result.Helps:
			variations = append(variations, c)
		default:
			distinct = append(distinct, c)
		}
	}

	slices.SortStableFunc(variations, func(a, b *candidate) int { return len(a.proposals) - len(b.proposals) })

	// Move the best fix for the main cause to first or second place, even if it is only partial.
	i := slices.IndexFunc(distinct, func(c *candidate) bool { return c.relevance() == fixesMainCause })
	if i > 0 && distinct[0].relevance() == generic && distinct[i].outcome.Cost.LostWrites <= distinct[0].outcome.Cost.LostWrites &&
		len(distinct[i].outcome.Diagnosis.MissedSLOs) <= len(distinct[0].outcome.Diagnosis.MissedSLOs) {
		distinct = slices.Concat(distinct[i:i+1], distinct[:i], distinct[i+1:])
	} else if i > 1 && distinct[i].outcome.Cost.LostWrites <= distinct[1].outcome.Cost.LostWrites {
		distinct = slices.Concat(distinct[:1], distinct[i:i+1], distinct[1:i], distinct[i+1:])
	}
	return slices.Concat(distinct, variations, useless)
}

// includes reports whether c has the named mitigation.
func (c *candidate) includes(name string) bool {
	return slices.ContainsFunc(c.proposals, func(p Proposal) bool { return p.Name == name })
}

// isPartOf reports whether whole has all of the mitigations of c.
func (c *candidate) isPartOf(whole *candidate) bool {
	return !slices.ContainsFunc(c.proposals, func(p Proposal) bool { return !whole.includes(p.Name) })
}

// isRedundant reports whether c is a combination that does no better than a subset of its
// mitigations. Strong compression is also redundant if mild compression does as well.
func (s *search) isRedundant(c *candidate) bool {
	if c.includes("compress-values") && slices.ContainsFunc(s.tried, func(mild *candidate) bool {
		return mild.includes("compact-values") && len(mild.proposals) <= len(c.proposals) && mild.grade() <= c.grade() && !helpsMoreThan(c.outcome, mild.outcome)
	}) {
		return true
	}
	if c.isReduction { // it is of interest only as a replacement for a combination
		return !slices.ContainsFunc(s.tried, func(whole *candidate) bool { return s.replaces(c, whole) })
	}
	return slices.ContainsFunc(s.tried, func(part *candidate) bool { return s.replaces(part, c) })
}

// replaces reports whether part has only some of the mitigations of whole, and is good enough
// without the rest. Once the SLOs are met, hiding the remaining errors is not worth the risk.
func (s *search) replaces(part, whole *candidate) bool {
	if len(part.proposals) == len(whole.proposals) || !part.isPartOf(whole) {
		return false
	}
	restHides := !slices.ContainsFunc(whole.proposals, func(p Proposal) bool { return !part.includes(p.Name) && p.traits&hidesErrors == 0 })
	switch {
	case restHides && part.grade() < len(outcomeOrder) && meetsSLOs(part.outcome, &s.advice.Result.Strategies[0]):
		return true
	case whole.worksWithHeadroom() && !part.worksWithHeadroom():
		return false
	}
	return whole.grade() > part.grade() || whole.grade() == part.grade() && !helpsMoreThan(whole.outcome, part.outcome)
}

// finish fills in the advice, and sorts the strategies of its result in the same order.
func (s *search) finish() {
	r, rank := s.advice.Result, 0
	strategies := []result.Strategy{r.Strategies[0]}
	for _, c := range s.ranked() {
		d := &c.outcome.Diagnosis
		if c.has(weakensAtomicity) {
			d.TradeOffs = append(d.TradeOffs, result.TradeOff{Kind: result.LostAtomicity, Value: 1})
		}
		if c.has(enlargesNodes) {
			d.TradeOffs = append(d.TradeOffs, result.TradeOff{Kind: result.LargerNodes, Value: 1})
		}
		if c.has(changesCode) {
			d.TradeOffs = append(d.TradeOffs, result.TradeOff{Kind: result.EngineeringWork, Value: 1})
		}
		if d.Rank = 0; d.Outcome == result.Works {
			rank++
			d.Rank = rank
		}
		strategies = append(strategies, *c.outcome)
		s.advice.Mitigations = append(s.advice.Mitigations, result.Mitigation{
			Name:        c.name,
			Outcome:     d.Outcome,
			Changes:     c.each(func(p Proposal) string { return p.Description }),
			Settings:    strategyTOML(c.name, c.lines),
			TradeOffs:   c.each(func(p Proposal) string { return p.TradeOff }),
			Risks:       append(c.each(func(p Proposal) string { return p.Risk }), measuredRisks(c.outcome, &strategies[0])...),
			Recommended: c.grade() < len(outcomeOrder),
			MeetsSLOs:   meetsSLOs(c.outcome, &strategies[0]),
			Generic:     c.relevance() == generic,
		})
	}
	r.Strategies = strategies
	r.Thresholds = slices.DeleteFunc(r.Thresholds, func(t result.Threshold) bool {
		return !slices.ContainsFunc(strategies, func(s result.Strategy) bool { return s.Name == t.Strategy })
	})
}

// measuredRisks describes the harm that the simulation of s shows, compared with ref.
func measuredRisks(s, ref *result.Strategy) (risks []string) {
	if s.Cost.LostWrites > 0 {
		risks = append(risks, "the simulation loses "+text.Plural(s.Cost.LostWrites, "acknowledged write"))
	}
	if slices.ContainsFunc(s.Findings, func(f result.Finding) bool { return f.Rule == "false-failover" }) {
		risks = append(risks, "a primary that is still running is replaced by its replica")
	}
	if s.Diagnosis.Outcome == result.Postpones {
		risks = append(risks, "memory use keeps growing, so the failure returns unless the growth is stopped")
	}
	if s.MessageLossRate() > noticeable*ref.MessageLossRate() {
		risks = append(risks, "subscribers miss "+text.Percent(s.MessageLossRate())+" of the messages")
	}
	if s.Errors.Rate > max(0.001, noticeable*ref.Errors.Rate) {
		risks = append(risks, "the share of operations that fail rises to "+text.Percent(s.Errors.Rate))
	}
	if s.Errors.Rate < ref.Errors.Rate && s.Latency.Max >= max(diagnosis.MaxTolerableLatency, noticeable*ref.Latency.Max) {
		risks = append(risks, fmt.Sprintf("operations wait for up to %s instead of failing", text.Micros.Short(s.Latency.Max)))
	}
	return risks
}

// improvesOn reports whether s is an improvement over from. If from loses writes, s
// must lose noticeably fewer. Otherwise s must lose none, have comparable throughput,
// and do one of the following: remove the main cause, halve the share of affected
// operations, or meet more SLOs while still having errors or overload to fix.
func improvesOn(s, from *result.Strategy) bool {
	if s.Diagnosis.Outcome == result.NotTested {
		return false
	}
	if lost := from.Cost.LostWrites; lost > 0 {
		return noticeable*s.Cost.LostWrites < lost
	}
	was, is := mainCause(from), mainCause(s)
	meetsMore := len(s.Diagnosis.MissedSLOs) < len(from.Diagnosis.MissedSLOs)
	same := is.Kind == was.Kind && is.Key == was.Key && is.Slot == was.Slot
	return s.Cost.LostWrites == 0 && noticeable*s.Throughput.Mean >= from.Throughput.Mean &&
		(!same || 2*affectedShare(s) < affectedShare(from) || meetsMore && !eventuallySucceeds(s))
}

// mainCause returns the first cause of s, or the zero value if it has none.
func mainCause(s *result.Strategy) result.Cause {
	if all := s.Diagnosis.Causes; len(all) > 0 {
		return all[0]
	}
	return result.Cause{}
}

// affectedShare returns the share of operations that fail, go unanswered, or take too
// long to be useful.
func affectedShare(s *result.Strategy) float64 {
	slow := 0.0
	for _, p := range slices.Backward(s.Latency.Curve) {
		if p.Micros < diagnosis.MaxTolerableLatency {
			break
		}
		slow = 1 - p.Quantile
	}
	return s.Unanswered() + slow
}

// eventuallySucceeds reports whether s is free of errors and overload, regardless of
// latency.
func eventuallySucceeds(s *result.Strategy) bool {
	return !s.Diagnosis.Has(result.OperationsFail) && !s.Diagnosis.Has(result.Overloaded)
}

// targetRate returns the throughput that is good enough for a closed-loop workload,
// which has no offered load to meet. It is twice the original throughput or half that of
// the best mitigation, whichever is lower.
func targetRate(r *result.Result) float64 {
	best := 0.0
	for i := range r.Strategies {
		if s := &r.Strategies[i]; s.Diagnosis.Outcome == result.Better {
			best = max(best, s.Throughput.Mean)
		}
	}
	return min(2*r.Strategies[0].Throughput.Mean, best/2)
}

// logBucket maps x to a logarithmic scale, so that similar values usually compare equal.
// Doubling x adds 2.
func logBucket(x float64) int {
	_, exponent := math.Frexp(max(x*x, 1e-6))
	return exponent
}

// outage returns the longest outage in microseconds, or 0 if s has no outage problem.
func outage(s *result.Strategy) float64 {
	if !s.Diagnosis.Has(result.Unavailable) {
		return 0
	}
	return s.Control.Longest.Mean
}

// helpsMoreThan reports whether a is noticeably better than b in throughput, affected
// operations or lost writes, or meets more SLOs.
func helpsMoreThan(a, b *result.Strategy) bool {
	return a.Throughput.Mean >= noticeable*b.Throughput.Mean || affectedShare(b) > noticeable*affectedShare(a) ||
		b.Cost.LostWrites > noticeable*a.Cost.LostWrites || len(a.Diagnosis.MissedSLOs) < len(b.Diagnosis.MissedSLOs)
}
