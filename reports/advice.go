package reports

import (
	"fmt"
	"slices"
	"strings"

	"hotslot/reports/doc"
	"hotslot/reports/text"
	"hotslot/result"
)

// Advice returns the report on a: the cause and the culprit, the best fix with its settings, its
// alternatives, and the other mitigations that were tried. With details, it is the report on all
// simulated strategies instead, followed by the settings of every recommendation.
func Advice(a *result.Advice, withDetails bool) *doc.Document {
	a = result.Rounded(a)
	r, shown := a.Result, a.Recommended()
	d := Result(r, withDetails)
	if withDetails {
		d.Add(doc.Block{Lines: culpritLines(a)})
	} else {
		d.Blocks = []doc.Block{{Lines: adviceLines(a)}}
		shown = shown[:min(1, len(shown))]
	}
	d.Add(doc.Block{Lines: adviceStatus(a)})
	for _, m := range shown {
		d.Add(doc.Block{Lines: mitigationLines(a, m), Code: m.Settings, Language: "toml"})
	}
	return d
}

// culpritLines says what changes without the culprit.
func culpritLines(a *result.Advice) []doc.Line {
	if a.Unconfirmed {
		return []doc.Line{
			line("CULPRIT", "Not confirmed: less traffic and fewer events do not reliably relieve the problem."),
		}
	}
	c := a.Culprit
	if c == nil {
		return nil
	}
	var names []string
	for _, part := range c.Parts {
		name := string(part.Kind) + " " + part.Name
		if part.Kind == result.LoadRef {
			name = "90% of the load"
		}
		names = append(names, name)
	}
	unit := text.UnitOf(c.With.Unit)
	return []doc.Line{line("CULPRIT", fmt.Sprintf("Without %s, %s is %s instead of %s.",
		text.List(names), c.With.Name, unit.Short(c.Without.Value), unit.Short(c.With.Value)))}
}

// adviceLines describes the problem, each recommendation, and then the other single mitigations.
func adviceLines(a *result.Advice) []doc.Line {
	r, best := a.Result, a.Recommended()
	ref := &r.Strategies[0]
	lines := problemLines(r, ref)
	if a.Culprit.Refutes(ref.Cause()) {
		lines = []doc.Line{line("PROBLEM", describeProblem(ref))}
	}
	lines = slices.Concat(Caveats(&r.Scenario.Evidence), lines, culpritLines(a))
	for i, m := range best {
		s := r.Strategy(m.Name)
		label := outcomeLabel(s)
		if s.Diagnosis.Effect == result.LessWork {
			label = "QUESTION"
		} else if s == r.Fastest(r.Strategy(best[0].Name)) {
			label = "FASTEST"
		}
		more := fixLines(label, s, ref)
		if m.Outcome == result.NotSolved && s.Diagnosis.Effect == result.Better {
			more = outcomeLines([]*result.Strategy{s}, ref)
		}
		if i > 0 {
			more = append(more, line("", instruction(m)))
		}
		lines = append(lines, more...)
	}
	var others []*result.Strategy
	for _, m := range a.Mitigations {
		isPartOfBest := best != nil && slices.Contains(best[0].Changes, m.Changes[0])
		// A fix is named only once it is confirmed, and never without its condition.
		isLesser := m.Outcome == result.NotSolved ||
			m.Outcome == result.WorksAround && m.Condition == "" && !r.Scenario.Evidence.IsAmbiguous()
		if isLesser && len(m.Changes) == 1 && !m.Recommended && !isPartOfBest {
			others = append(others, r.Strategy(m.Name))
		}
	}
	lines = append(lines, outcomeLines(others, ref)...)
	for _, why := range a.RuledOut {
		lines = append(lines, line("RULED OUT", why+"."))
	}
	return append(
		lines,
		findingLines(&result.Result{Strategies: r.Strategies[:1]}, result.MissedEvent, "NOT TESTED")...)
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
		slices.ContainsFunc(best, func(m result.Mitigation) bool { return m.Outcome.Solves() }):
		return nil
	case a.Result.Scenario.Evidence.IsAmbiguous():
		return []doc.Line{
			line("NO FIX", "Nothing that was tried works in every case, so find out which one applies first."),
		}
	case len(a.Mitigations) == 0:
		return []doc.Line{
			line("NO FIX", "There is no known mitigation for this problem. See the guides in docs/guides."),
		}
	}
	return []doc.Line{line("NO FIX", "Nothing that was tried solves the problem while doing the same work.")}
}

// instruction returns a sentence that lists every change that m makes, and its condition.
func instruction(m result.Mitigation) string { return sentence(conditional(m.Condition, m.Changes)) }

// conditional joins changes into a clause that starts with their condition, unless that is empty.
func conditional(condition string, changes []string) string {
	if condition != "" {
		condition = "if " + condition + ", then "
	}
	return condition + strings.Join(changes, "; also ")
}

// mitigationLines describes a recommendation, its trade-offs and its risks.
func mitigationLines(a *result.Advice, m result.Mitigation) []doc.Line {
	s, name := a.Result.Strategy(m.Name), m.Name
	if m.Outcome == result.NotSolved && s.Diagnosis.Effect == result.Better {
		name += " (partial fix)"
	}
	b := doc.Block{Lines: []doc.Line{line("TRY", name+": "+instruction(m))}}
	if len(m.TradeOffs) > 0 {
		b.Add("", "Trade-off: "+strings.Join(m.TradeOffs, "; ")+".")
	}
	if len(m.Risks) > 0 {
		b.Add("RISK", sentence(strings.Join(m.Risks, "; ")))
	}
	if c := m.Confirmation; c != nil {
		b.Add("CONFIRMED", fmt.Sprintf("The outcome is the same with %s, in runs of up to %s.",
			text.Plural(float64(c.Seeds), "new seed"), text.Seconds(c.LongestS)))
	}
	return b.Lines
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
