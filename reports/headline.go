package reports

import (
	"fmt"
	"slices"
	"strings"

	"hotslot/internal/text"
	"hotslot/reports/doc"
	"hotslot/result"
)

// setAnswer makes the first of the lines the headline of c, and the rest of its group the paragraph below. It
// returns the others, or all of them if the evidence does not support an answer.
func (c *Content) setAnswer(r *result.Result, lines []doc.Line) (rest []doc.Line) {
	c.Headline, c.Answer = "", ""
	switch e := &r.Scenario.Evidence; {
	case DescribeMisfit(e) != "":
		c.Headline = "The scenario does not reproduce the real cluster."
	case e.IsAmbiguous():
		c.Headline = "The answer depends on something that was not measured."
	case len(r.Seeds) > 0 && !r.Strategies[r.Baseline].Idle && len(lines) > 0:
		c.Headline, lines = text.Clean(lines[0].Text), lines[1:]
		for len(lines) > 0 && lines[0] != (doc.Line{}) {
			c.Answer, lines = strings.TrimSpace(c.Answer+" "+text.Clean(lines[0].Text)), lines[1:]
		}
	}
	return lines
}

// answerLines returns the conclusion of r for the HTML report. A fix is named only after the reader has been told what
// it does, unless only its settings could say that.
func answerLines(r *result.Result) []doc.Line {
	base := &r.Strategies[r.Baseline]
	choice, price := conclude(r)
	parts := []string{choice, strings.TrimSpace(price)}
	if s := Winner(r); s != nil && !base.SLO.IsMet() && !base.SLO.Doubts.Has(result.InventedInput) {
		if action, isInWords := describeAction(s, base); isInWords {
			parts = slices.Insert(parts, 0, text.Capitalize(action))
		}
	}
	return append(resultLines(r, parts[0], parts[1:]...), decisionLines(r)...)
}

// explainMechanism explains the principle behind a strategy's problem. It returns "" if the verdict
// needs no further explanation.
func explainMechanism(s *result.Strategy) string {
	if n := s.BusiestCPU(); s.Cause() == nil && !s.Idle && n.Node != "" {
		return fmt.Sprintf("The busiest node, %s, is at %s CPU.", s.FinalLabel(n.Node), text.Percent(n.Utilization))
	}
	switch c := s.Cause(); {
	case c == nil:
		return ""
	case s.Members > 0 && c.Area == result.MainThread:
		return "Each key belongs to one partition, and each partition is served by one thread that executes " +
			"one command at a time."
	default:
		return c.Principle
	}
}
