package reports

import (
	"fmt"
	"slices"
	"strings"

	"hotslot/reports/doc"
	"hotslot/reports/text"
	"hotslot/result"
)

// Advice returns the report on a: the cause, the best fix with its settings, up to two
// alternatives, and the mitigations that do not help. With details, it is the report on all
// simulated strategies instead, followed by the settings of every recommendation and question.
func Advice(a *result.Advice, withDetails bool) *doc.Document {
	a = result.Rounded(a)
	r, best := a.Result, a.Recommended()
	d := Result(r, withDetails)
	shown := slices.Concat(best, a.Questions)
	if !withDetails {
		d.Blocks = []doc.Block{
			{Lines: slices.Concat(Caveats(&r.Scenario.Evidence), problemLines(r, &r.Strategies[0]), adviceLines(a))},
		}
		shown = shown[:min(1, len(shown))]
	}
	d.Add(doc.Block{Lines: adviceStatus(a)})
	for _, m := range shown {
		d.Add(doc.Block{Lines: mitigationLines(a, m), Code: m.Settings, Language: "toml"})
	}
	return d
}

// strategyOf returns the outcome of m, or nil if m is a question.
func strategyOf(a *result.Advice, m result.Mitigation) *result.Strategy {
	if i := slices.IndexFunc(a.Result.Strategies, func(s result.Strategy) bool { return s.Name == m.Name }); i >= 0 {
		return &a.Result.Strategies[i]
	}
	return nil
}

// maxQuestions limits the number of questions in the short report.
const maxQuestions = 2

// adviceLines summarizes the search: a line for each recommendation, one for the mitigations that
// do not help, and the questions.
func adviceLines(a *result.Advice) (lines []doc.Line) {
	ref, best := &a.Result.Strategies[0], a.Recommended()
	for i, m := range best {
		s := strategyOf(a, m)
		l := line(outcomeLabel(s), describeFix(s, ref))
		if m.Outcome == result.Helps {
			l.Text = fmt.Sprintf("%s: %s.", s.Name, explainOutcome(s, ref))
		}
		if i > 0 {
			l.Text += " " + instruction(m)
		}
		lines = append(lines, l)
	}
	var useless, partial, lesser []string
	isPartOfBest := func(m result.Mitigation) bool {
		return best != nil && slices.Contains(best[0].Changes, m.Changes[0])
	}
	for _, m := range a.Mitigations {
		switch {
		case m.Outcome == result.Postpones && best == nil &&
			!slices.ContainsFunc(lines, func(l doc.Line) bool { return l.Label == "POSTPONES" }):
			lines = append(lines, line("POSTPONES", m.Name+": "+describePostponement(strategyOf(a, m))+"."))
		case len(m.Changes) > 1 || m.Recommended || isPartOfBest(m) || ref.Diagnosis.Outcome != result.HasProblem:
		case m.Outcome == result.Helps && best != nil && best[0].Outcome == result.Works:
			partial = append(partial, m.Name)
		case m.Outcome == result.DoesLess:
			lesser = append(lesser, m.Name)
		case m.Outcome != result.Works && m.Outcome != result.Helps:
			useless = append(useless, m.Name)
		}
	}
	if partial != nil {
		lines = append(lines, line("PARTIAL FIX", text.List(partial)+": the problem shrinks, but remains."))
	}
	if lesser != nil {
		lines = append(lines,
			line("DOES LESS", text.List(lesser)+": the problem shrinks, but so does the useful work."))
	}
	if useless != nil {
		lines = append(lines, line("NO HELP", text.List(useless)+": tried, but the problem remains."))
	}
	questions := a.Questions[:min(maxQuestions, len(a.Questions))]
	if best == nil && len(questions) > 0 {
		questions = questions[1:] // The first is shown with its settings.
	}
	for _, m := range questions {
		lines = append(lines, questionLine(m))
	}
	return lines
}

// adviceStatus returns a note if the search was interrupted or found no complete fix.
func adviceStatus(a *result.Advice) []doc.Line {
	best := a.Recommended()
	switch {
	case a.Partial:
		return []doc.Line{
			line("PARTIAL", "The search was interrupted before all mitigations were tried and confirmed."),
		}
	case a.Result.Strategies[0].Diagnosis.Outcome != result.HasProblem ||
		best != nil && best[0].Outcome == result.Works:
		return nil
	case a.Result.Scenario.Evidence.IsAmbiguous():
		return []doc.Line{
			line("NO FIX", "Nothing that was tried works in every case, so find out which one applies first."),
		}
	case len(a.Mitigations)+len(a.Questions) == 0:
		return []doc.Line{
			line("NO FIX", "There is no known mitigation for this problem. See the guides in docs/guides."),
		}
	}
	return []doc.Line{line("NO FIX", "Nothing that was tried solves the problem while doing the same work.")}
}

// instruction returns a sentence that lists every change that m makes.
func instruction(m result.Mitigation) string { return sentence(strings.Join(m.Changes, "; also ")) }

// questionLine describes a change that depends on what the application needs.
func questionLine(m result.Mitigation) doc.Line {
	return line("QUESTION", fmt.Sprintf("%s: If %s, %s.", m.Name, m.Assumption, strings.Join(m.Changes, "; also ")))
}

// mitigationLines describes a recommendation or question, its trade-offs and its risks.
func mitigationLines(a *result.Advice, m result.Mitigation) []doc.Line {
	b, risks := doc.Block{Lines: []doc.Line{questionLine(m)}}, m.Risks
	if s := strategyOf(a, m); s != nil {
		name := m.Name
		if m.Outcome == result.Helps {
			name += " (partial fix)"
		}
		b.Lines[0] = line("TRY", name+": "+instruction(m))
		risks = slices.Concat(risks, measuredRisks(s, &a.Result.Strategies[0]))
	}
	if len(m.TradeOffs) > 0 {
		b.Add("", "Trade-off: "+strings.Join(m.TradeOffs, "; ")+".")
	}
	if len(risks) > 0 {
		b.Add("RISK", sentence(strings.Join(risks, "; ")))
	}
	if m.Migration != nil {
		b.Add("MIGRATION", describeResharding(m.Migration))
	}
	if c := m.Confirmation; c != nil {
		b.Add("CONFIRMED", fmt.Sprintf("The outcome is the same with %s, in runs of up to %s.",
			text.Plural(float64(c.Seeds), "new seed"), text.Seconds(c.LongestS)))
	}
	return b.Lines
}

// measuredRisks describes the harm that the simulation of s shows, compared with ref.
func measuredRisks(s, ref *result.Strategy) (risks []string) {
	const noticeable, tooLateUs = 1.2, 1e6
	if s.Errors.Rate > max(0.001, noticeable*ref.Errors.Rate) {
		risks = append(risks, "the share of operations that fail rises to "+text.Percent(s.Errors.Rate))
	}
	if s.Errors.Rate < ref.Errors.Rate && s.Latency.Max >= max(tooLateUs, noticeable*ref.Latency.Max) {
		risks = append(risks,
			fmt.Sprintf("operations wait for up to %s instead of failing", formatLatency(s.Latency.Max)))
	}
	return risks
}

// describeResharding says what it takes to reach a new slot placement.
func describeResharding(m *result.Resharding) string {
	at := "At this load"
	if m.Load != 1 {
		at = "At " + text.Percent(m.Load) + " of this load"
	}
	moved, took := text.Plural(m.Slots, "slot")+" with "+text.Plural(m.Keys, "key"), text.Micros.Short(m.DurationUs)
	msg := fmt.Sprintf("%s, moving %s takes %s", at, moved, took)
	if !m.Finished {
		msg = fmt.Sprintf("%s, moving the slots takes more than %s, by which time %s have moved", at, took, moved)
	}
	if m.P99Us > 0 {
		msg += ", with a P99 of " + formatLatency(m.P99Us)
	}
	if m.Errors > 0 {
		msg += " and " + text.Plural(m.Errors, "failed operation")
	}
	return msg + "."
}

// recommendationSummary returns the text of [mitigationLines] as one paragraph.
func recommendationSummary(a *result.Advice, m result.Mitigation) string {
	var sentences []string
	for _, l := range mitigationLines(a, m) {
		if l.Label == "RISK" {
			sentences = append(sentences, "Risk:")
		}
		sentences = append(sentences, l.Text)
	}
	return strings.Join(sentences, " ")
}
