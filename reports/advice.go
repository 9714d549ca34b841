package reports

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"hotslot/internal/rule"
	"hotslot/internal/text"
	"hotslot/reports/doc"
	"hotslot/result"
)

// maxRanges is the number of slot ranges that a recommendation lists.
const maxRanges = 30

const interruptedSearch = "The search was interrupted, so some options may not have been tried."

// Advice returns the report on a: the problem, the recommendations, their table, and the code to paste. With details,
// it describes every option and the experiments behind the answer.
func Advice(a *result.Advice, withDetails bool) *doc.Document {
	a = result.Rounded(a)
	r := a.Result
	var explained []*result.Strategy // The table of all options stands alone.
	if !withDetails {
		r = Shortlist(a)
		explained = recommended(a, r)
	}
	d := Result(r, false)
	d.Blocks = []doc.Block{
		{Lines: adviceProblemLines(a, withDetails)}, {Lines: recommendationLines(a)}, {Lines: disallowedLines(a)},
		{Lines: adviceSLOLines(r)}, {Table: strategies(r, explained)},
	}
	if withDetails {
		d.Add(adviceDetails(a)...)
		return d
	}
	// The reason why an option misses is left to the details, but not that its numbers are incomplete.
	noted := slices.DeleteFunc(r.Ordered(), func(s *result.Strategy) bool {
		return s != &r.Strategies[0] && s.SLO.Needs().DurationS == 0
	})
	d.Add(doc.Block{Lines: append(noteLines(r, noted), untestedLines(a)...)})
	for _, m := range a.Mitigations {
		if m.Recommended && !isDrastic(a, m) || m.Name == a.Stopgap {
			d.Add(codeBlocks(a.Provider, m)...)
		}
	}
	if m := unconfirmed(a); m != nil {
		d.Add(codeBlocks(a.Provider, *m)...)
	}
	if len(a.Result.Strategies)+len(a.Screened)+len(a.Stopped)+len(a.RuledOut)+len(a.NotTried) > len(r.Strategies) {
		d.Add(doc.Paragraph("", "Add --details to see the options that were rejected or not tried."))
	}
	return d
}

// Shortlist returns the result of a with only the strategies that its table, its charts and its HTML report compare:
// the original, the recommended options and the runner-up. It also keeps the options that a longer run might show to
// be better.
func Shortlist(a *result.Advice) *result.Result {
	r, lead := *a.Result, a.Result.Lead()
	r.Partial = r.Partial || a.Partial
	r.Strategies, r.Order = []result.Strategy{r.Strategies[0]}, []string{r.Strategies[0].Name}
	for _, m := range a.Mitigations {
		s := a.Result.Strategy(m.Name)
		isRunnerUp := r.Decision != nil && r.Decision.RunnerUp == m.Name
		isOpen := s.SLO.Needs().DurationS > 0 && couldBeat(s, lead)
		if m.Recommended || m.Name == a.Stopgap || (isRunnerUp || isOpen) && !s.LeavesUnfinished(&r.Strategies[0]) {
			r.Strategies, r.Order = append(r.Strategies, *s), append(r.Order, m.Name)
		}
	}
	return &r
}

// untestedLines names the options for a long migration that did not fit in a run.
func untestedLines(a *result.Advice) []doc.Line {
	original := &a.Result.Strategies[0]
	if !original.HasProjectedMigration() {
		return nil
	}
	var all messageGroups
	for _, m := range a.Mitigations {
		switch s := a.Result.Strategy(m.Name); {
		case !s.LeavesUnfinished(original):
		case s.SLO.Verdict == result.Fail:
			all.add(m.Name, "the migration does not end within the run, but already misses "+listDeciding(&s.SLO))
		default:
			all.add(m.Name, listDeciding(&s.SLO))
		}
	}
	for _, name := range a.Stopped {
		all.add(name, "it is too much work to simulate")
	}
	return all.lines("NOT TESTED")
}

// couldBeat reports whether s would be preferable to lead, which may be nil, if it met the SLO.
func couldBeat(s, lead *result.Strategy) bool {
	return lead == nil || !lead.SLO.IsMet() || s.Cost.Machines < lead.Cost.Machines || lead.HasCatch() && !s.HasCatch()
}

// adviceDetails returns every option with its settings, and the details of the runs.
func adviceDetails(a *result.Advice) []doc.Block {
	notes := doc.Block{Lines: noteLines(a.Result, a.Result.Ordered())}
	for _, why := range a.RuledOut {
		notes.Add("RULED OUT", why+".")
	}
	if len(a.Stopped) > 0 {
		notes.Add("STOPPED", "Too much work to simulate, as in a storm of retries: "+text.List(a.Stopped)+".")
	}
	if len(a.NotTried) > 0 {
		var paths []string
		for _, path := range a.NotTried {
			paths = append(paths, string(path))
		}
		notes.Add("NOT TRIED", "To save time, "+text.List(paths)+".")
	}
	all := []doc.Block{notes}
	for _, m := range a.Mitigations {
		all = append(all, doc.Block{Lines: []doc.Line{line("OPTION", optionSummary(a, m))}})
		all = append(all, codeBlocks(a.Provider, m)...)
	}
	for _, m := range a.Screened {
		summary := m.Name + ": " + sentence(instruction(m.Changes)) + " It had only a reduced run."
		all = append(all, doc.Block{Lines: []doc.Line{line("SCREENED", summary)}})
		all = append(all, codeBlocks(a.Provider, m)...)
	}
	for _, b := range details(a.Result) {
		b.Folded = true
		all = append(all, b)
	}
	return all
}

// adviceSLOLines returns the SLO, the work that is projected, and the events that the runs did not reach.
func adviceSLOLines(r *result.Result) []doc.Line {
	original := &result.Result{Strategies: r.Strategies[:1]}
	return slices.Concat(sloLines(r), projectedLines(r.Ordered()), doubtLines(r.Ordered()),
		findingLines(original, rule.MissedEvent, "NOT TESTED"))
}

var sideWords = map[result.Side]string{
	result.InApplication: "in the application",
	result.OnServers:     "on the servers",
	result.BothSides:     "in the application and on the servers",
}

// recommendationLines says what to try, or that there is nothing to recommend.
func recommendationLines(a *result.Advice) (lines []doc.Line) {
	r := a.Result
	base := &r.Strategies[0]
	caution := headroomLines([]*result.Strategy{base})
	if m := unconfirmed(a); m != nil {
		return []doc.Line{line(unconfirmedLabel, describeMitigation(*m)), line("", "It did best in a reduced run.")}
	}
	if r.Lead() == nil {
		return append(resultLines(r, adviceConclusion(a)), caution...)
	}
	if caution != nil {
		lines = append([]doc.Line{line("RESULT", base.Name+" meets the SLO.")}, caution...)
	} else if base.SLO.IsMet() {
		lines = append(lines, line("RESULT", base.Name+" already meets the SLO, so a change is optional."))
	}
	for i, m := range a.Mitigations {
		if !m.Recommended {
			continue
		}
		s := r.Strategy(m.Name)
		if isDrastic(a, m) {
			lines = append(lines, line("", fmt.Sprintf("Without that catch, it takes %s (%s).",
				text.Plural(s.Cost.Machines-base.Cost.Machines, "more machine"), m.Name)))
			continue
		}
		action := line("TRY", describeMitigation(m))
		if i > 0 {
			action.Label = "OR"
			lines = append(lines, doc.Line{})
		}
		if a.Partial {
			action.Label = unconfirmedLabel
		}
		lines = append(lines, action)
		for _, procedure := range m.Procedures {
			lines = append(lines, line("", "On "+a.Provider+", this "+procedure+"."))
		}
		if moves := describeMoves(m.Moves, maxRanges); moves != "" {
			lines = append(lines, line("", moves))
		}
		lines = append(lines, line("", describeOption(r, s)))
		if catch := describeCatch(s); catch != "" {
			lines = append(lines, line("", catch))
		}
		if d := s.Diagnostic(result.Warning, rule.EvictedData); d != nil { // No default limit covers that.
			lines = append(lines, line("", "Even so, "+describeDiagnostic(s, d)+"."))
		}
		if i == 0 && !isExplained(a, r.Decision) {
			lines = append(lines, decisionLines(r)...)
		}
	}
	if i := slices.IndexFunc(a.Mitigations, func(m result.Mitigation) bool { return m.Name == a.Stopgap }); i >= 0 {
		action := line("STOPGAP", describeMitigation(a.Mitigations[i]))
		if a.Partial {
			action.Label = unconfirmedLabel
		}
		lines = append(lines, doc.Line{}, action,
			line("", "This meets the SLO at no cost and on no condition, but with almost no headroom."))
	}
	return lines
}

// unconfirmedLabel marks the best options of an interrupted search. Even one that has passed its retest may yet fail
// in another case of an unknown input.
const unconfirmedLabel = "UNCONFIRMED"

// unconfirmed returns the option that leads an interrupted search although it has had no plain run, or nil.
func unconfirmed(a *result.Advice) *result.Mitigation {
	if len(a.Screened) > 0 && a.Screened[0].Recommended {
		return &a.Screened[0]
	}
	return nil
}

// isExplained reports whether the runner-up of d has a paragraph of its own. It accepts a nil decision.
func isExplained(a *result.Advice, d *result.Decision) bool {
	return d != nil && slices.ContainsFunc(a.Mitigations, func(m result.Mitigation) bool {
		return m.Name == d.RunnerUp && (m.Recommended || m.Name == a.Stopgap)
	})
}

// describeMitigation says what to do for m, and where.
func describeMitigation(m result.Mitigation) string {
	return sentence(sideWords[m.Side] + " (" + m.Name + "): " + instruction(m.Changes))
}

// isDrastic reports whether m is the alternative to an option that meets the SLO with a caveat, and more than triples
// its machines. One sentence is then enough.
func isDrastic(a *result.Advice, m result.Mitigation) bool {
	first := a.Result.Lead()
	return first.SLO.IsMet() && first.Caveats.Catches() != nil &&
		a.Result.Strategy(m.Name).Cost.Machines > 3*first.Cost.Machines
}

// describeMoves says which slots to move where or, if they form more than limit ranges, how to see them. It returns
// "" if there are none.
func describeMoves(moves []result.SlotMove, limit int) string {
	var clauses []string
	ranges := 0
	for _, m := range moves {
		to := "primary"
		if m.IsNew {
			to = "the new primary"
		}
		clauses = append(clauses, fmt.Sprintf("%s to %s %d", text.List(m.Ranges), to, m.To))
		ranges += len(m.Ranges)
	}
	switch {
	case ranges == 0:
		return ""
	case ranges > limit:
		return "Add --details to see the " + text.Plural(ranges, "slot range") + " to move."
	}
	return "Slots to move: " + strings.Join(clauses, "; ") + "."
}

// disallowedLines names the obvious fixes that the managed service does not allow.
func disallowedLines(a *result.Advice) []doc.Line {
	if len(a.Disallowed) == 0 {
		return nil
	}
	return []doc.Line{line("RULED OUT", "Not possible on "+a.Provider+": "+strings.Join(a.Disallowed, "; ")+".")}
}

// adviceConclusion says why none of the options of a is recommended.
func adviceConclusion(a *result.Advice) string {
	base := &a.Result.Strategies[0]
	outcome := base.Name + " " + describeOutcome(base) + "."
	switch {
	case a.Partial || base.SLO.Verdict != result.Fail && base.Problem() == nil:
		return outcome
	case len(a.Mitigations)+len(a.Screened)+len(a.Stopped) == 0:
		return outcome + " No known mitigation applies."
	case len(a.Screened)+len(a.Stopped) > 0:
		return outcome + " Nothing that was tried helps reliably, but some options had no full run."
	}
	return outcome + " Nothing that was tried helps reliably."
}

// resourceKinds lists the trade-offs that cost money.
var resourceKinds = []result.TradeOffKind{
	result.Machines, result.Nodes, result.Proxies, result.IOThreads, result.ClientProcesses, result.Memory,
	result.MoreHardware,
}

// describeOption says what the option s achieves and costs. It leaves the minor trade-offs to the table.
func describeOption(r *result.Result, s *result.Strategy) string {
	base := &r.Strategies[0]
	msg := "This " + describeGain(r, s, base)
	now, was := mainMiss(s), mainMiss(base)
	switch {
	case s.SLO.Verdict == result.Fail && now != nil && was != nil && now.Quantity.Equal(was.Quantity):
		msg += ", but still misses the SLO"
	case s.SLO.Verdict == result.Fail:
		msg += ", but still " + describeOutcome(s)
	case !s.SLO.IsMet():
		msg += ", but " + describeVerdict(&s.SLO)
	case s.LacksHeadroom():
		msg += ", with almost no headroom"
	}
	priced := *s
	priced.Caveats = nil
	priced.TradeOffs = slices.DeleteFunc(slices.Clone(s.TradeOffs), func(t result.TradeOff) bool {
		isLargerNode := t.Kind == result.MoreHardware || t.Kind == result.Memory
		if isLargerNode && s.Cost.Monthly != nil && base.Cost.Monthly != nil &&
			s.Cost.Monthly.NodePrice != base.Cost.Monthly.NodePrice { // The monthly cost includes it.
			return true
		}
		return !slices.Contains(resourceKinds, t.Kind) && !t.SkipsWork()
	})
	price := describePrice(&priced, base)
	saving := base.Cost.PricePerMonth - s.Cost.PricePerMonth
	isFree := price == "" && saving > -1 && !s.Caveats.Has(result.DataRisk, result.LastResort)
	if isFree && s.SLO.IsMet() && !s.LacksHeadroom() {
		msg += ", at no extra cost"
	}
	return msg + "." + price
}

// describeCatch returns a sentence with the caveats of an option and one with its declared trade-offs, if it has any.
func describeCatch(s *result.Strategy) string {
	var sentences []string
	if catches := s.Caveats.Catches(); catches != nil {
		sentences = append(sentences, "Caveat: "+strings.Join(catches, "; ")+".")
	}
	for _, tradeOff := range s.Caveats.Of(result.SideEffect) {
		sentences = append(sentences, sentence(tradeOff))
	}
	return strings.Join(sentences, " ")
}

// instruction joins the changes of an option.
func instruction(changes []string) string { return text.AsWritten(strings.Join(changes, ". Also, ")) }

// withCaveats returns clause, followed by the caveats in parentheses.
func withCaveats(clause string, caveats []string) string {
	if len(caveats) == 0 {
		return clause
	}
	return clause + " (" + strings.Join(caveats, "; ") + ")"
}

// optionSummary describes an option, its verdict and its retest in one paragraph.
func optionSummary(a *result.Advice, m result.Mitigation) string {
	s := a.Result.Strategy(m.Name)
	msg := m.Name + ": " + sentence(instruction(m.Changes))
	for _, procedure := range m.Procedures {
		msg += " On " + a.Provider + ", this " + procedure + "."
	}
	if moves := describeMoves(m.Moves, math.MaxInt); moves != "" {
		msg += " " + moves
	}
	msg += " It " + describeVerdict(&s.SLO) + "."
	retest := cmp.Or(m.Retest, new(result.Retest))
	if run := retest.Rerun; run != nil {
		msg += fmt.Sprintf(" In a run of %s with seed %d, it %s.",
			text.Seconds(run.Duration), run.Seed, describeVerdict(&run.SLO))
	}
	if crash := retest.Crash; crash != nil && crash.Recovered {
		msg += " After a host crash, it recovers in " + text.Seconds(crash.RecoveryS) + "."
	} else if crash != nil {
		msg += " After a host crash, it does not recover within " + text.Seconds(crash.RecoveryS) + "."
		if !s.IsRefuted() {
			msg += " Neither does " + a.Result.Strategies[0].Name + "."
		}
	}
	return strings.TrimSpace(msg + " " + describeCatch(s))
}
