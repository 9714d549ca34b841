package reports

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"hotslot/reports/doc"
	"hotslot/reports/text"
	"hotslot/result"
)

// outcomeLabel returns the label for the outcome of s or, if there is no problem to solve, for its effect.
func outcomeLabel(s *result.Strategy) string {
	label := string(s.Diagnosis.Outcome)
	switch s.Diagnosis.Outcome {
	case result.WorksAround:
		label = "workaround"
	case result.HasProblem, result.NoProblem:
		label = string(s.Diagnosis.Effect)
	}
	return strings.ToUpper(strings.ReplaceAll(label, "-", " "))
}

// verdict returns the lines at the top of a report. For each offered load, it describes
// the reference strategy and how the other strategies compare with it.
func verdict(r *result.Result) (lines []doc.Line) {
	groups := groupByReference(r)
	for _, g := range groups {
		ref := g[0]
		if len(groups) > 1 {
			if len(lines) > 0 {
				lines = append(lines, doc.Line{})
			}
			lines = append(lines, line("LOAD", describeLoad(ref)))
		}
		lines = append(lines, problemLines(r, ref)...)
		others := g[1:]
		if best := r.Best(ref.Name); best != nil && best.Diagnosis.Outcome.Solves() {
			lines = append(lines, fixLines(outcomeLabel(best), best, ref)...)
			if phrases, settings := describeChanges(best, ref); len(phrases)+len(settings) > 1 {
				// a name can hide some of them
				lines = append(lines, line("", "All of its changes: "+describeRemedy(best, ref)))
			}
			fastest := r.Fastest(best)
			if fastest != nil {
				lines = append(lines, fixLines("FASTEST", fastest, ref)...)
			}
			others = slices.DeleteFunc(others, func(s *result.Strategy) bool { return s == best || s == fastest })
		}
		lines = append(lines, outcomeLines(others, ref)...)
	}
	return slices.Concat(Caveats(&r.Scenario.Evidence), lines, caveats(r))
}

// referenceLines describes the strategy that the others are compared with.
func referenceLines(ref *result.Strategy) (lines []doc.Line) {
	switch cause := describeCause(ref); {
	case ref.Diagnosis.Outcome != result.HasProblem:
		lines = append(lines, line("RESULT", strings.TrimSpace(describePerformance(ref)+". "+cause)))
	case cause == "":
		lines = append(lines, line("PROBLEM", describeProblem(ref)))
	default:
		lines = append(lines, line("PROBLEM", cause), line("", describeProblem(ref)))
	}
	return append(lines, furtherLines(ref)...)
}

// caveats returns warnings about things that the averages hide: an outlier seed, an
// event that never fired, or a run that was too short.
func caveats(r *result.Result) []doc.Line {
	return slices.Concat(worstSeeds(r), findingLines(r, result.MissedEvent, "NOT TESTED"),
		findingLines(r, result.LongCycle, "SHORT RUN"))
}

// highestSeed returns the highest value of a metric in any run, and the seed of that run.
func highestSeed(runs []result.SeedMetrics, metric string) (highest float64, seed uint64) {
	for _, run := range runs {
		if v := run.Values[metric]; v > highest {
			highest, seed = v, run.Seed
		}
	}
	return highest, seed
}

// worstSeeds reports, for each strategy, the seed whose outage is far above the mean. If
// there is none, it looks for a seed with an unusually high error rate.
func worstSeeds(r *result.Result) (lines []doc.Line) {
	const outlierFactor = 1.5
	label := "WORST SEED"
	for _, s := range baselineFirst(r) {
		outage, outageSeed := highestSeed(s.Runs, "outage.longest")
		errorRate, errorSeed := highestSeed(s.Runs, "errors.rate")
		var msg string
		switch {
		case s.Control != nil && outage > max(1e6, outlierFactor*s.Control.Longest.Mean):
			msg = fmt.Sprintf("an outage of %s with seed %d", text.Micros.Number(outage), outageSeed)
		case errorRate > max(0.01, outlierFactor*s.Errors.Rate):
			msg = fmt.Sprintf("%s errors with seed %d", text.Percent(errorRate), errorSeed)
		default:
			continue
		}
		lines, label = append(lines, line(label, s.Name+": "+msg+".")), ""
	}
	return lines
}

// findingLines returns a line for each distinct finding of the given rule. It names the
// affected strategies unless the finding applies to all of them.
func findingLines(r *result.Result, rule result.Rule, label string) (lines []doc.Line) {
	var all messageGroups
	for _, s := range baselineFirst(r) {
		for _, f := range s.Diagnostics {
			if f.Rule == rule {
				all.add(s.Name, f.Message)
			}
		}
	}
	for _, t := range all.messages {
		msg := text.Capitalize(t)
		if names := all.strategies[t]; len(names) < len(r.Strategies) {
			msg += " (in " + text.List(names) + ")"
		}
		lines = append(lines, line(label, msg+"."))
	}
	return lines
}

// groupByReference groups the strategies that were run by their reference. The reference
// is the first element of each group.
func groupByReference(r *result.Result) (groups [][]*result.Strategy) {
	for _, s := range baselineFirst(r) {
		i := slices.IndexFunc(groups, func(g []*result.Strategy) bool { return g[0].Name == s.Diagnosis.Reference })
		switch {
		case s.Seeds == 0:
		case i < 0:
			groups = append(groups, []*result.Strategy{s})
		default:
			groups[i] = append(groups[i], s)
		}
	}
	return groups
}

func describeLoad(s *result.Strategy) string {
	const workers = "closed-loop workers"
	switch offered := text.Rate.Number(s.Offered) + " offered"; {
	case s.Offered == 0 && s.Throughput.Mean == 0 && s.Errors.Rate == 0:
		return "none"
	case s.Offered == 0:
		return workers
	case s.IsClosedLoop():
		return offered + ", plus " + workers
	default:
		return offered
	}
}

// describeProblem states the strategy's most severe problem.
func describeProblem(s *result.Strategy) string {
	msg := ""
	switch s.Diagnosis.Problems[0] {
	case result.NothingSucceeds:
		msg = s.Name + ": all operations fail" + topErrorClause(s)
	case result.LostWrites:
		msg = fmt.Sprintf("%s loses %s", s.Name, text.Plural(s.Cost.LostWrites, "acknowledged write"))
		if s.Diagnosis.Has(result.OperationsFail) {
			msg += ", and " + describeFailures(s)
		}
	case result.Overloaded:
		msg = fmt.Sprintf("%s serves only %s of the %s offered",
			s.Name, text.Rate.Mean(s.Throughput), text.Rate.Number(s.Offered))
		if s.Throughput.Mean > (1-loadTolerance)*s.Offered {
			msg = fmt.Sprintf("%s serves %s, but its latency keeps growing", s.Name, text.Rate.Mean(s.Throughput))
		}
		if s.Client.Queued > 0 {
			msg = fmt.Sprintf("%s accepts %s, but its backlog keeps growing", s.Name, text.Rate.Mean(s.Throughput))
		}
		if s.OverloadedSeeds > 0 && s.OverloadedSeeds < s.Seeds {
			msg += fmt.Sprintf(" in %d of %d runs", s.OverloadedSeeds, s.Seeds)
		}
		if s.Diagnosis.Has(result.OperationsFail) {
			msg += ", and " + describeFailures(s) + topErrorClause(s)
		}
	case result.OperationsFail:
		msg = s.Name + ": " + describeFailures(s) + topErrorClause(s)
	case result.Unavailable:
		msg = fmt.Sprintf("%s: %s, P99 %s", s.Name, describeOutage(s), formatLatency(s.Latency.P99.Mean))
	case result.LostMessages:
		msg = s.Name + ": " + describeLostMessages(s)
	case result.MissesLimits:
		msg = describePerformance(s) + ", but " + describeViolation(s)
	default: // the metrics look normal, and only the cause shows the problem
		msg = describePerformance(s)
	}
	return msg + "."
}

// topErrorClause returns a clause that names the most frequent error, or "" if there
// were no errors.
func topErrorClause(s *result.Strategy) string {
	switch kinds := errorKinds(s.Errors); len(kinds) {
	case 0:
		return ""
	case 1:
		return " with " + kinds[0]
	default:
		return ", mostly with " + kinds[0]
	}
}

// describeFailures states the error rate. If the overall rate is low, it also names any
// workloads in which most operations fail.
func describeFailures(s *result.Strategy) string {
	msg := text.Percent(s.Errors.Rate) + " of operations fail"
	if names := s.Diagnosis.FailingWorkloads; len(names) > 0 && s.Errors.Rate < minNotableShare {
		msg += " (including most of those in " + text.List(names) + ")"
	}
	return msg
}

// describeViolation says that s violates its SLOs, or that it may if each of them is inconclusive and
// met in some run.
func describeViolation(s *result.Strategy) string {
	decided := slices.DeleteFunc(slices.Clone(s.Diagnosis.MissedSLOs), func(slo result.Condition) bool {
		isSame := func(c result.Condition) bool { return c.Expr == slo.Expr }
		inEveryRun := slices.ContainsFunc(s.Accounting.AlwaysMissed, isSame)
		return !inEveryRun && slices.ContainsFunc(s.Diagnosis.SLOs, func(t result.Threshold) bool {
			return isSame(t.Condition) && t.Verdict == result.Inconclusive
		})
	})
	if len(decided) == 0 {
		return "may violate " + listSLOs(s.Diagnosis.MissedSLOs)
	}
	return "violates " + listSLOs(decided)
}

// listSLOs lists SLOs, or counts them if there are more than two.
func listSLOs(slos []result.Condition) string {
	const maxListed = 2
	var all []string
	for _, slo := range slos {
		all = append(all, slo.Expr)
	}
	if len(all) > maxListed {
		return text.Plural(float64(len(all)), "SLO")
	}
	return text.List(all)
}

// longestOutage formats the longest outage. It is marked as a lower bound if some slots
// were still unavailable at the end of a run.
func longestOutage(c *result.Control) string {
	if c.Uncovered > 0 {
		return "≥ " + text.Micros.Mean(c.Longest)
	}
	return text.Micros.Mean(c.Longest)
}

func describeOutage(s *result.Strategy) string {
	what := "slots"
	if s.Slotless {
		what = "keys"
	}
	return what + " are unavailable for " + longestOutage(s.Control)
}

// describePerformance states the strategy's throughput, P99 and error rate.
func describePerformance(s *result.Strategy) string {
	if s.Throughput.Mean == 0 && s.Errors.Rate == 0 {
		return s.Name + ": no operations were scheduled in the measurement window"
	}
	msg := fmt.Sprintf("%s serves %s, P99 %s", s.Name, text.Rate.Mean(s.Throughput), formatLatency(s.Latency.P99.Mean))
	if s.Errors.Rate == 0 {
		return msg + ", no errors"
	}
	return msg + ", " + text.Percent(s.Errors.Rate) + " errors"
}

// p99TradeOffFactor is the increase in P99 at which it is listed as a trade-off.
const p99TradeOffFactor = 2

// describeFix states what a strategy that solves the problem of ref achieves, and what it costs.
func describeFix(s, ref *result.Strategy) string {
	msg := describePerformance(s)
	if n := busiestNode(s); n.Utilization >= minNotableShare {
		msg = strings.TrimSuffix(msg, ", no errors") +
			fmt.Sprintf(", %s at %s CPU", s.Label(n.ID), text.Percent(n.Utilization))
	}
	if s.Control != nil && s.Control.Longest.Mean > 0 {
		msg += ", outage " + longestOutage(s.Control)
	}
	costList := tradeOffs(s)
	if was := ref.Latency.P99.Mean; was > 0 && s.Latency.P99.Mean >= p99TradeOffFactor*was {
		costList = strings.TrimPrefix(costList+", P99 up from "+formatLatency(was), ", ")
	} else {
		costList = strings.TrimPrefix(costList+slowerWorkloads(s, ref), ", ")
	}
	msg += "."
	if costList != "" { // a simulation cannot show that there are none
		msg += " Trade-offs: " + costList + "."
	}
	return msg
}

// slowerWorkloads lists the workloads whose P99 is much higher than in ref, each after a comma.
func slowerWorkloads(s, ref *result.Strategy) (list string) {
	for _, old := range ref.Workloads {
		w, was := s.Workload(old.Name), old.Latency.P99.Mean
		if w != nil && was > 0 && w.Latency.P99.Mean >= p99TradeOffFactor*was {
			list += fmt.Sprintf(
				", P99 of %s up from %s to %s",
				w.Name,
				formatLatency(was),
				formatLatency(w.Latency.P99.Mean),
			)
		}
	}
	return list
}

// fixLines describes a strategy that solves the problem of ref, and what remains of it.
func fixLines(label string, s, ref *result.Strategy) []doc.Line {
	lines := []doc.Line{line(label, describeFix(s, ref))}
	if rest := explainOutcome(s, ref); rest != "" {
		lines = append(lines, line("", "But "+rest+"."))
	}
	return lines
}

// outcomeLines says in one clause how each strategy compares with ref, from best to worst. Strategies with the
// same outcome and explanation share a sentence.
func outcomeLines(all []*result.Strategy, ref *result.Strategy) (lines []doc.Line) {
	var labels []string
	groups := map[string]*messageGroups{}
	slices.SortStableFunc(all, func(a, b *result.Strategy) int { return a.Diagnosis.Rank - b.Diagnosis.Rank })
	for _, s := range all {
		label := outcomeLabel(s)
		if groups[label] == nil {
			labels, groups[label] = append(labels, label), new(messageGroups)
		}
		groups[label].add(s.Name+keyMetric(s, ref), explainOutcome(s, ref))
	}
	for _, label := range labels {
		g := groups[label]
		for _, why := range g.messages {
			lines = append(lines, line(label, strings.TrimSuffix(text.List(g.strategies[why])+": "+why, ": ")+"."))
			label = ""
		}
	}
	return lines
}

// keyMetric returns what to show after a strategy's name: the metric that has changed, in parentheses, or "".
func keyMetric(s, ref *result.Strategy) string {
	const noticeable = 1.2
	differ := func(a, b result.Mean) bool { return max(a.Mean, b.Mean) >= noticeable*min(a.Mean, b.Mean) }
	switch d := &s.Diagnosis; {
	case d.Effect != result.Better && d.Effect != result.Worse:
		return ""
	case d.Outcome == result.NotSolved:
		return " (" + string(d.Effect) + ")"
	case s.IsClosedLoop() && differ(s.Throughput, ref.Throughput):
		return " (" + text.Rate.Mean(s.Throughput) + ")"
	case d.Outcome.Solves() || differ(s.Latency.P99, ref.Latency.P99):
		return " (P99 " + formatLatency(s.Latency.P99.Mean) + ")"
	case d.Effect == result.Better && ref.Cause() != nil && s.Cause() == nil:
		return " (avoids " + ref.Cause().Title + ")"
	}
	return ""
}

// explainOutcome explains why s does not solve the problem of its reference, or what remains if it does. It
// returns "" if there is nothing to add to the outcome's label.
func explainOutcome(s, ref *result.Strategy) string {
	d := &s.Diagnosis
	waiting := s.Unanswered() - s.Errors.Rate
	hasNewCause := s.Cause() != nil && ref.Diagnostic(result.Minor, s.Cause().Rule) == nil
	switch {
	case d.Outcome == result.NotComparable:
		return "the injected fault or the measurement window is not the same as in " + ref.Name
	case d.Outcome == result.NotTested:
		return "the run ends too early to tell"
	case d.Effect == result.NoEffect:
		return "the change had no effect on the run"
	case d.Effect == result.LessWork:
		return fmt.Sprintf("%s does %.0f%% less useful work",
			d.Shortfall.Workload, math.Floor(100*(1-d.Shortfall.Share)))
	case d.Effect == result.Postponed && !d.Has(result.OperationsFail) && !d.Has(result.LostMessages):
		return "memory use is still growing when the run ends, so the problem may only be postponed"
	case d.Has(result.NothingSucceeds):
		return "all operations fail" + topErrorClause(s)
	case d.Has(result.LostWrites) && d.Has(result.OperationsFail):
		return fmt.Sprintf("%s, %s errors", text.Plural(s.Cost.LostWrites, "lost write"), text.Percent(s.Errors.Rate))
	case d.Has(result.LostWrites):
		return text.Plural(s.Cost.LostWrites, "acknowledged write") + " lost"
	case d.Has(result.OperationsFail) && d.Has(result.Unavailable) && waiting >= minNotableShare:
		return describeFailures(s) + ", and " + text.Percent(waiting) + " are still waiting"
	case d.Has(result.OperationsFail) && hasNewCause:
		return describeFailures(s) + " because of " + s.Cause().Title
	case d.Has(result.OperationsFail):
		return describeFailures(s)
	case d.Has(result.Overloaded):
		return remainingCause(s, ref)
	case d.Has(result.Unavailable):
		return describeOutage(s)
	case d.Has(result.LostMessages):
		return describeLostMessages(s)
	case d.Has(result.MissesLimits):
		return describeViolation(s)
	case d.Outcome.Solves() && len(d.Problems) > 0 && s.Cause() != nil:
		return s.Cause().Message
	case d.Outcome == result.WorksAround && ref.Cause() != nil:
		return "the cause, " + ref.Cause().Title + ", remains"
	case len(d.Problems) > 0, hasNewCause && d.Effect != result.Better:
		return remainingCause(s, ref)
	case d.Outcome == result.NotSolved && len(ref.Diagnosis.MissedSLOs) > 0:
		return "not shown to meet " + listSLOs(ref.Diagnosis.MissedSLOs)
	case d.Outcome.Solves() && d.Headroom != result.Ample:
		return "there is little headroom"
	}
	return ""
}

// errorKinds returns the types of error that occurred, most frequent first.
func errorKinds(e result.Errors) (kinds []string) {
	for kind, n := range e.Kinds {
		if n > 0 {
			kinds = append(kinds, kind)
		}
	}
	slices.SortStableFunc(kinds, func(a, b string) int {
		return cmp.Or(cmp.Compare(e.Kinds[b], e.Kinds[a]), cmp.Compare(a, b))
	})
	return kinds
}
