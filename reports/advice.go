package reports

import (
	"fmt"
	"io"
	"strings"

	"hotslot/reports/text"
	"hotslot/result"
)

// Advice writes for people what is wrong, what solves it, and the settings of the cures that work.
func Advice(w io.Writer, a *result.Advice, style Style) error {
	p := newPage(style)
	p.report(result.Rounded(a.Result))
	p.section(ruledOut(a))
	p.section(untried(a))
	for _, c := range effective(a) {
		p.section(section{lines: cureLines(c)})
		p.WriteString("\n" + indented(c.Settings))
	}
	_, err := io.WriteString(w, p.String())
	return err
}

// AdviceMarkdown writes what Advice writes as the comment of a pull request.
func AdviceMarkdown(w io.Writer, a *result.Advice) error {
	if err := Markdown(w, a.Result); err != nil {
		return err
	}
	var b strings.Builder
	ruledOut(a).markdown(&b)
	untried(a).markdown(&b)
	for _, c := range effective(a) {
		section{lines: cureLines(c)}.markdown(&b)
		fmt.Fprintf(&b, "\n```toml\n%s```\n", text.Defuse(c.Settings))
	}
	_, err := io.WriteString(w, b.String())
	return err
}

// ruledOut says which common cures cannot help, and why.
func ruledOut(a *result.Advice) (s section) {
	label := "RULED OUT"
	for _, r := range a.RuledOut {
		s.lines, label = append(s.lines, line{label, text.List(r.Cures) + ": " + r.Why + "."}), ""
	}
	return s
}

// untried says that cures are missing, if they are, or that none helps.
func untried(a *result.Advice) (s section) {
	r := a.Result
	problem := len(r.Strategies) > 0 && r.Strategies[r.Baseline].Diagnosis.Outcome == result.HasProblem
	switch {
	case a.Partial:
		s.lines = []line{{"PARTIAL", "The search was interrupted before all mitigations were tried."}}
	case problem && len(a.Cures) == 0:
		s.lines = []line{{"TRY", "There is no known mitigation for this problem. See the guides in docs/guides."}}
	case problem && len(effective(a)) == 0:
		s.lines = []line{{"TRY", "None of the simulated mitigations helps."}}
	}
	return s
}

// curesMost is how many cures are told with their settings.
const curesMost = 3

// effective returns the cheapest cures that work, or else those that help.
func effective(a *result.Advice) (cures []result.Cure) {
	for _, outcome := range []result.Outcome{result.Works, result.Better, result.Helps} {
		for _, c := range a.Cures {
			if c.Outcome == outcome && len(cures) < curesMost {
				cures = append(cures, c)
			}
		}
		if cures != nil {
			return cures
		}
	}
	return nil
}

func cureLines(c result.Cure) []line {
	said := c.Name
	if c.Work != "" {
		said += ": " + c.Work
	}
	return []line{{"TRY", said}}
}

// indented shifts lines to where the text of a report begins.
func indented(lines string) string {
	indent := strings.Repeat(" ", labelWidth)
	return indent + strings.ReplaceAll(strings.TrimRight(lines, "\n"), "\n", "\n"+indent) + "\n"
}
