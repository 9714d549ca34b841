package reports

import (
	"cmp"
	"slices"

	"hotslot/internal/rule"
	"hotslot/internal/text"
	"hotslot/reports/doc"
	"hotslot/result"
)

// answer returns the lines at the top of a report: the leading finding, the result and the SLO.
func answer(r *result.Result) []doc.Line {
	return slices.Concat(openingLines(r), resultLines(r, Conclusion(r)), decisionLines(r), closingLines(r))
}

// openingLines returns the caveats of an import and the problem.
func openingLines(r *result.Result) []doc.Line {
	return append(Caveats(&r.Scenario.Evidence), problemLines(r)...)
}

// closingLines returns the SLO and the caveats of the run.
func closingLines(r *result.Result) []doc.Line {
	rows := r.Ordered()
	return slices.Concat(headroomLines(rows), sloLines(r), caveats(r))
}

// subjectOf returns the strategy whose finding leads the report.
func subjectOf(r *result.Result) *result.Strategy {
	return cmp.Or(r.Strategy(r.Indicator.Strategy), &r.Strategies[r.Baseline])
}

// problemLines describes the leading finding. It names no cause if that depends on an unknown input.
func problemLines(r *result.Result) []doc.Line {
	s := subjectOf(r)
	if s.Cause() == nil {
		return furtherLines(s)
	}
	if causeDependsOnGuess(&r.Scenario.Evidence, s) {
		return nil
	}
	first := line("FINDING", describeCause(s))
	if s.Problem() != nil {
		first.Label = "PROBLEM"
	}
	if s != &r.Strategies[r.Baseline] {
		first.Text = "With " + s.Name + ", " + describeDiagnostic(s, s.Cause()) + "."
	} else if s.Problem() != nil && isPlainFailover(s, s.Cause()) {
		first.Text = faultStory(s)
	}
	return append([]doc.Line{first}, furtherLines(s)...)
}

// resultLines returns a line for each part of the conclusion, and its limits if the scenario was imported.
func resultLines(r *result.Result, conclusion string, more ...string) []doc.Line {
	base := &r.Strategies[r.Baseline]
	if base.Seeds == 0 {
		return nil
	}
	lines := []doc.Line{line("RESULT", conclusion)}
	for _, part := range more {
		if part != "" {
			lines = append(lines, line("", part))
		}
	}
	if len(r.Scenario.Evidence.Nodes) > 0 && base.SLO.IsMet() && base.Problem() == nil {
		lines = append(lines, line("", "That covers the servers at their average load. "+
			"An import cannot see problems in the clients or the network, or brief spikes in the load."))
	}
	return lines
}

// caveats returns the PROJECTED, DOUBT, NOT TESTED and SHORT RUN lines of a report.
func caveats(r *result.Result) []doc.Line {
	return slices.Concat(projectedLines(r.Ordered()), doubtLines(r.Ordered()),
		findingLines(r, rule.MissedEvent, "NOT TESTED"), findingLines(r, rule.LongCycle, "SHORT RUN"))
}

// findingLines returns a line for each distinct finding of the given rule. It names the
// affected strategies unless the finding applies to all of them.
func findingLines(r *result.Result, rule result.Rule, label string) (lines []doc.Line) {
	var all messageGroups
	for _, s := range r.Ordered() {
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

// longestOutage formats the longest outage. It is marked as a lower bound if some slots
// were still unavailable at the end of a run.
func longestOutage(c *result.Control) string {
	if c.Uncovered > 0 {
		return "≥ " + text.Micros.Mean(c.Longest)
	}
	return text.Micros.Mean(c.Longest)
}

// describePerformance states the strategy's throughput, P99 and error rate, calling the strategy subject.
func describePerformance(subject string, s *result.Strategy) string {
	switch {
	case s.NoOperations():
		return subject + ": no operations were scheduled in the measurement window"
	case s.Errors.MostlyFails():
		return subject + ": " + text.Percent(s.Errors.Rate) + " of operations fail" + topErrorClause(s)
	}
	served, offered := text.Rate.Number(s.Throughput.Mean), text.Rate.Number(s.Offered)
	msg := subject + " serves " + served
	if s.Overloaded && s.Throughput.Mean < s.Offered && served != offered {
		msg += " of the " + offered + " offered"
	}
	if s.HasLatency() {
		msg += ", P99 " + formatP99(s)
	}
	if s.Client.Queued > 0 {
		msg += ", with a growing backlog of " + text.Count.Short(s.Client.Queued)
	}
	if s.Errors.Rate == 0 {
		return msg
	}
	return msg + ", and " + text.Percent(s.Errors.Rate) + " of operations fail" + topErrorClause(s)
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
