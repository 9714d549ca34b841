package reports

import (
	"slices"
	"strings"

	"hotslot/reports/doc"
	"hotslot/reports/text"
	"hotslot/result"
)

// Advice returns the report on a: that on all simulated strategies, followed by the
// settings of the best mitigations.
func Advice(a *result.Advice, withDetails bool) *doc.Document {
	d := Result(a.Result, withDetails)
	d.Add(ruledOutSection(a), adviceStatus(a))
	for _, m := range recommended(a) {
		d.Add(doc.Block{Lines: mitigationLines(m), Code: m.Settings, Language: "toml"})
	}
	return d
}

// ruledOutSection lists the common mitigations that cannot help, with the reasons.
func ruledOutSection(a *result.Advice) (s doc.Block) {
	label := "RULED OUT"
	for _, r := range a.RuledOut {
		s.Lines, label = append(s.Lines, line(label, text.List(r.Mitigations)+": "+r.Reason+".")), ""
	}
	return s
}

func lostElection(s *result.Strategy) bool {
	return s.Control != nil && s.Control.Elections.Mean > s.Control.ElectionsWon.Mean
}

// adviceStatus returns a note if the search was interrupted, found nothing that helps, or depends
// on chance.
func adviceStatus(a *result.Advice) (s doc.Block) {
	r := a.Result
	problem := len(r.Strategies) > 0 && r.Strategies[r.Baseline].Diagnosis.Outcome == result.HasProblem
	switch {
	case a.Partial:
		s.Lines = []doc.Line{line("PARTIAL", "The search was interrupted before all mitigations were tried.")}
	case problem && len(a.Mitigations) == 0:
		s.Lines = []doc.Line{line("TRY", "There is no known mitigation for this problem. See the guides in docs/guides.")}
	case problem && len(recommended(a)) == 0:
		s.Lines = []doc.Line{line("TRY", "None of the simulated mitigations can be recommended.")}
	}
	if slices.ContainsFunc(r.Strategies, func(s result.Strategy) bool { return s.Seeds == 1 && lostElection(&s) }) {
		s.Lines = append(s.Lines, line("NOTE", "An election failed in one of these runs. That is partly chance, and each strategy ran "+
			"only once, so add --set seeds=5 before you rely on the ranking."))
	}
	return s
}

// maxRecommendations limits the number of mitigations shown with their settings.
const maxRecommendations = 3

// recommended returns the top-ranked mitigations that work or help.
func recommended(a *result.Advice) (best []result.Mitigation) {
	for _, m := range a.Mitigations {
		if m.Recommended && len(best) < maxRecommendations {
			best = append(best, m)
		}
	}
	return best
}

// recommendationNotes qualifies recommendations that are not known to solve the problem.
var recommendationNotes = map[result.Outcome]string{
	result.Helps:     " (partial fix)",
	result.Postpones: " (only postpones the problem)",
	result.NotTested: " (not tested: increase the duration)",
}

// instruction returns a sentence that lists every change that m makes.
func instruction(m result.Mitigation) string {
	return text.Capitalize(strings.Join(m.Changes, "; also ")) + "."
}

// mitigationLines describes a recommendation, its trade-offs and its risks.
func mitigationLines(m result.Mitigation) []doc.Line {
	note := recommendationNotes[m.Outcome]
	if m.Outcome == result.Helps && m.MeetsSLOs {
		note = " (partial fix that meets the SLOs)"
	}
	lines := []doc.Line{line("TRY", m.Name+note+": "+instruction(m))}
	if len(m.TradeOffs) > 0 {
		lines = append(lines, line("", "Trade-off: "+strings.Join(m.TradeOffs, "; ")+"."))
	}
	if len(m.Risks) > 0 {
		lines = append(lines, line("RISK", text.Capitalize(strings.Join(m.Risks, "; "))+"."))
	}
	return lines
}

// recommendationSummary returns the text of [mitigationLines] as one paragraph.
func recommendationSummary(m result.Mitigation) string {
	var sentences []string
	for _, l := range mitigationLines(m) {
		if l.Label == "RISK" {
			sentences = append(sentences, "Risk:")
		}
		sentences = append(sentences, l.Text)
	}
	return strings.Join(sentences, " ")
}
