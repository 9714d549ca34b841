package reports

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"hotslot/internal/text"
	"hotslot/reports/doc"
	"hotslot/result"
)

const doubtLabel = "DOUBT"

// DescribeDoubt returns clauses that say what d is, and how to settle it.
func DescribeDoubt(d result.Doubt) string {
	return joinClauses(stateDoubt(d), d.Remedy, suggestExtent(d.Needs, d.Missed))
}

// stateDoubt says what d is, and what a test of it has shown.
func stateDoubt(d result.Doubt) string {
	switch {
	case d.Missed != nil && d.Needs.Seeds > 0:
		return d.Message + ": other seeds miss " + d.Missed.Expr + describeMeasured(*d.Missed)
	case d.Missed != nil:
		return d.Message + ": a longer run misses " + d.Missed.Expr + describeMeasured(*d.Missed)
	case d.OutlastsS > 0:
		return d.Message + ", and that is still so after " + text.Span(d.OutlastsS)
	}
	return d.Message
}

// suggestExtent returns a clause with the flag for x and its cost, or "" if x is zero. If that run has missed a
// limit for one period, it would pass without that limit, so the clause adds it.
func suggestExtent(x result.Extent, missed *result.Threshold) string {
	cost := ""
	if x.CPUS > 0 {
		cost = " (about " + text.Span(text.Round(max(1, x.CPUS), 1)) + " of CPU time)"
	}
	switch {
	case x.Seeds > 0:
		return fmt.Sprint("try --seeds ", x.Seeds, cost)
	case x.DurationS > 0 && missed != nil && missed.AtPeak && missed.Quantity.Window.Job == "":
		return fmt.Sprintf("try --duration %.0fs --slo %s%s", x.DurationS, text.ShellQuote(missed.Expr), cost)
	case x.DurationS > 0:
		return fmt.Sprintf("try --duration %.0fs%s", x.DurationS, cost)
	case x.CPUS > 0:
		return "the run is then longer" + cost
	}
	return ""
}

// joinClauses joins the clauses that are not empty with semicolons.
func joinClauses(clauses ...string) string {
	return strings.Join(slices.DeleteFunc(clauses, func(c string) bool { return c == "" }), "; ")
}

// withVoids continues a statement, which may be empty, with the doubts that void a verdict and with the way out. It
// does not repeat what the measured values show.
func withVoids(statement string, doubts result.Doubts) string {
	var messages, remedies []string
	slo := result.SLO{Doubts: doubts}
	needs := slo.Needs()
	for _, d := range doubts {
		if !d.Kind.IsInValue() {
			messages = append(messages, stateDoubt(d))
		}
		remedies, needs = append(remedies, d.Remedy), cmp.Or(needs, d.Needs)
	}
	if statement != "" && messages != nil {
		statement += ", because "
	}
	return joinClauses(
		statement+strings.Join(messages, ", and "),
		joinClauses(remedies...),
		suggestExtent(needs, slo.HiddenMiss()),
	)
}

// standingDoubts returns the doubts that bear on a verdict without being the reason for it.
func standingDoubts(slo *result.SLO) result.Doubts {
	suggested := slo.Needs().DurationS // by an inconclusive verdict
	return slo.Doubts.Where(func(d result.Doubt) bool {
		isCovered := d.Effect == result.Voids || d.Needs.DurationS > 0 && d.Needs.DurationS <= suggested
		return !d.IsMoot && (slo.Verdict == result.Fail || !isCovered)
	})
}

// DescribeDoubts returns the [DescribeDoubt] of each doubt.
func DescribeDoubts(doubts result.Doubts) (all []string) {
	for _, d := range doubts {
		all = append(all, DescribeDoubt(d))
	}
	return all
}

// addDoubts adds the doubts about a strategy or a plan.
func (n *messageGroups) addDoubts(name string, doubts result.Doubts) {
	for _, msg := range DescribeDoubts(doubts) {
		n.add(name, msg)
	}
}

// doubtLines states each of the standing doubts about the rows once. [noteLines] has those that void a verdict.
func doubtLines(rows []*result.Strategy) []doc.Line {
	var all messageGroups
	var standing result.Doubts
	for _, s := range rows {
		standing = append(standing, standingDoubts(&s.SLO)...)
	}
	for _, s := range rows {
		for _, d := range standingDoubts(&s.SLO) {
			all.add(s.Name, DescribeDoubt(withLikeNodeTypes(d, standing)))
		}
	}
	for msg, names := range all.strategies {
		if len(names) == len(rows) && len(rows) > 2 {
			all.strategies[msg] = []string{"All strategies"}
		}
	}
	return all.lines(doubtLabel)
}

// withLikeNodeTypes returns d, extended to the other node types in all if it is about a speed that is as uncertain as
// theirs. They then share a line.
func withLikeNodeTypes(d result.Doubt, all result.Doubts) result.Doubt {
	if d.Kind != result.EstimatedSpeed {
		return d
	}
	own := text.List(result.Names(d.Subjects))
	about := func(types string) string { return strings.Replace(d.Message, " "+own+" ", " "+types+" ", 1) }
	var types []string
	for _, other := range all {
		name := text.List(result.Names(other.Subjects))
		if other.Message == about(name) && !slices.Contains(types, name) {
			types = append(types, name)
		}
	}
	d.Message = about(text.FirstFew(types))
	return d
}

// PlanDoubts states the doubts about the plans of a review that do not fail.
func PlanDoubts(plans []result.Plan) []doc.Line {
	var all messageGroups
	for i, p := range plans {
		doubts := slices.Clone(p.Doubts())
		for j := range doubts {
			if d := &doubts[j]; d.Needs.Seeds > 0 { // A review chooses its own seeds.
				d.Needs, d.Remedy = result.Extent{}, "run failure.toml with more --seeds"
			}
		}
		if p.Verdict != result.Fail {
			all.addDoubts(PlanLabel(i), doubts)
		}
	}
	return all.lines(doubtLabel)
}

// doubtClause names the doubts that mark a pass, after a comma. It returns "" if there are none.
func doubtClause(slo *result.SLO) string {
	if !slo.IsInDoubt() {
		return ""
	}
	var titles []string
	for _, d := range slo.Doubts.With(result.Marks) {
		titles = append(titles, d.Title)
	}
	return ", with a doubt about " + text.List(titles)
}

// describePassesInDoubt says in a clause which strategies of r pass with a doubt. It returns "" if none does.
func describePassesInDoubt(r *result.Result) string {
	var names []string
	var doubts result.Doubts
	for _, s := range r.Ordered() {
		if s.SLO.IsInDoubt() {
			names, doubts = append(names, s.Name), doubts.Plus(s.SLO.Doubts.With(result.Marks))
		}
	}
	if names == nil {
		return ""
	}
	return "the SLO is met by " + text.FirstFew(names) + doubtClause(&result.SLO{Verdict: result.Pass, Doubts: doubts})
}

// Mark returns the symbol for a verdict in a table. A tick is followed by a question mark if a doubt marks it.
func Mark(v result.Verdict, doubts result.Doubts) string {
	if v == result.Pass && doubts.With(result.Marks) != nil {
		return verdictMark(v) + "?"
	}
	return verdictMark(v)
}

// thresholdMark returns the [Mark] of a threshold of r, given the doubts that concern it.
func thresholdMark(r *result.Result, t *result.Threshold) string {
	doubts := cmp.Or(r.Strategy(t.Strategy), new(result.Strategy)).SLO.Doubts
	return Mark(t.Verdict, doubts.Where(func(d result.Doubt) bool { return result.Doubts{d}.Concern(t.Expr) }))
}

// describeKnownDoubts describes the standing doubts about the later version of s, apart from those that are warnings.
func describeKnownDoubts(s *result.StrategyChanges) []string {
	return DescribeDoubts(standingDoubts(&laterVersion(s).SLO).Where(func(d result.Doubt) bool {
		return !slices.Contains(s.Warnings, result.ChangeWarning{Kind: result.DoubtAdded, Subject: string(d.Kind)})
	}))
}

// laterVersion returns a copy of the later version of s that also has the doubts about its failure tests.
func laterVersion(s *result.StrategyChanges) *result.Strategy {
	later := *cmp.Or(s.After, new(result.Strategy))
	later.SLO.Doubts = s.Doubts
	return &later
}

// bandwidthLines says that bandwidth is unlimited, if a strategy that meets the SLO uses more than a small cloud
// machine can sustain.
func bandwidthLines(rows []*result.Strategy) []doc.Line {
	const gigabit = 125e6 // in bytes
	var all []string
	for _, s := range rows {
		if s.SLO.IsMet() && s.UnlimitedTraffic > gigabit {
			all = append(all, text.Count.Short(s.UnlimitedTraffic/gigabit)+" Gbit/s with "+s.Name)
		}
	}
	if all == nil {
		return nil
	}
	return []doc.Line{line("ASSUMED",
		"Bandwidth is unlimited, unless network.node_bandwidth is set. A node peaks at "+text.FirstFew(all)+".")}
}
