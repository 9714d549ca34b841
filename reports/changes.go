package reports

import (
	"fmt"
	"io"
	"math"
	"slices"

	"hotslot/reports/text"
	"hotslot/result"
)

// ExplainChanges fills in what limits each strategy that is worse now, if that has changed.
func ExplainChanges(c *result.Changes) {
	for i := range c.Strategies {
		s := &c.Strategies[i]
		worse := slices.ContainsFunc(s.Metrics, func(m result.MetricChange) bool { return m.Verdict == result.IsWorse })
		if worse && s.After != nil {
			if is := cause(s.After); is != cause(s.Before) {
				s.Why = is
			}
		}
	}
}

// Changes writes for people what differs between two results.
func Changes(w io.Writer, c *result.Changes, style Style) error {
	return changesDocument(c).text(w, style)
}

// ChangesMarkdown writes what Changes writes as the comment of a pull request.
func ChangesMarkdown(w io.Writer, c *result.Changes) error { return changesDocument(c).markdown(w) }

func changesDocument(c *result.Changes) document {
	c = result.Rounded(c)
	return document{titleOf(&c.After), compared(c), changesSections(c)}
}

// compared says what was compared.
func compared(c *result.Changes) string {
	what := "another scenario than before"
	if c.Before.Hash == c.After.Hash {
		what = "the same scenario file as before"
	}
	if c.Before.By != c.After.By {
		what += fmt.Sprintf(" · simulated by hotslot %s, now %s: differences may be due to that", c.Before.By, c.After.By)
	}
	return fmt.Sprintf("%s · %s · allowed: %s worse", c.After.File, what, text.Percent(c.Worse))
}

// otherLoad is the share by which offered loads differ that are not meant to be the same.
const otherLoad = 0.05

func changesSections(c *result.Changes) []section {
	var verdict section
	t := text.Table{Keep: 5, Heads: []string{"STRATEGY", "METRIC", "BEFORE", "AFTER", "CHANGE", ""}}
	if c.Duration[0] != c.Duration[1] || c.Warmup[0] != c.Warmup[1] {
		verdict.lines = []line{{"DURATION", fmt.Sprintf("%g s after %g s of warm-up before, %g s after %g s now. "+
			"A fault or a growing queue weighs differently in each: run both for the same time.",
			c.Duration[0], c.Warmup[0], c.Duration[1], c.Warmup[1])}}
	}
	var different, worse []string
	for i := range c.Strategies {
		s := &c.Strategies[i]
		if s.Fails() {
			worse = append(worse, s.Name)
		}
		rows := len(t.Rows)
		for _, m := range s.Metrics {
			if m.Verdict != result.IsSame {
				t.Add(s.Name, m.Metric, quantity(m.Unit, m.Before), quantity(m.Unit, m.After), changed(&m), judged(&m))
			}
		}
		if len(t.Rows) > rows || len(s.NewFindings)+len(s.Gone) > 0 {
			different = append(different, s.Name)
		}
		if was, is := s.Offered[0], s.Offered[1]; was > 0 && is > 0 && math.Abs(is-was) > otherLoad*max(is, was) {
			verdict.lines = append(verdict.lines, line{"LOAD", fmt.Sprintf("%s: the offered load differs: %s before, %s now.",
				s.Name, text.UnitOf("/s").Short(was), text.UnitOf("/s").Short(is))})
		}
		verdict.lines = append(verdict.lines, found("NEW", s.Name, s.NewFindings)...)
		if s.Why != "" {
			verdict.lines = append(verdict.lines, line{"WHY", s.Name + ": " + s.Why})
		}
		verdict.lines = append(verdict.lines, found("GONE", s.Name, s.Gone)...)
	}
	said := "no difference"
	if len(c.Added)+len(c.Removed) > 0 {
		said += " in the strategies that both have"
	}
	if c.Verdict == result.Fail {
		said = "worse than before: " + text.List(worse)
	} else if different != nil {
		said = "nothing is worse than allowed. Different: " + text.List(different)
	}
	verdict.lines = append([]line{{"RESULT", said + "."}}, verdict.lines...)
	for _, of := range []struct {
		label, where string
		names        []string
	}{{"ADDED", "second", c.Added}, {"REMOVED", "first", c.Removed}} {
		if len(of.names) > 0 {
			verdict.lines = append(verdict.lines, line{of.label, fmt.Sprintf("%s: only in the %s result, so not compared.",
				text.List(of.names), of.where)})
		}
	}
	return []section{verdict, {table: t}}
}

// found lists findings of a strategy.
func found(label, strategy string, findings []result.Finding) (lines []line) {
	for _, f := range findings {
		lines = append(lines, line{label, strategy + ": " + f.Text + "."})
	}
	return lines
}

// quantity tells a mean in a unit of metrics.
func quantity(unit string, m result.Mean) string {
	if unit == "" {
		return text.Exactly(m)
	}
	return text.UnitOf(unit).Mean(m)
}

// changed tells a relative change: "+12%".
func changed(m *result.MetricChange) string {
	change := float64(m.Change)
	switch {
	case !text.Finite(change):
		return "new"
	case change >= 1:
		return text.Ratio(1+change) + "x"
	case change < 0:
		return "-" + text.Percent(-change)
	}
	return "+" + text.Percent(change)
}

func judged(m *result.MetricChange) string {
	switch {
	case m.Verdict == result.IsUnclear:
		return "seeds disagree"
	case m.Verdict == result.IsOffered:
		return "as offered"
	case m.Verdict == result.IsWorse && m.Allowed:
		return "worse, allowed"
	}
	return string(m.Verdict)
}
