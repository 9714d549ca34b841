package reports

import (
	"fmt"
	"io"
	"math"
	"slices"
	"strings"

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
	what := "scenario changed"
	if c.Before.Hash == c.After.Hash {
		what = "scenario unchanged"
	}
	if c.Before.By != c.After.By {
		what += fmt.Sprintf(" · hotslot version changed from %s to %s, which may affect the results", c.Before.By, c.After.By)
	}
	return fmt.Sprintf("%s · %s · tolerance: %s", c.After.File, what, text.Percent(c.Worse))
}

// otherLoad is the share by which offered loads differ that are not meant to be the same.
const otherLoad = 0.05

func changesSections(c *result.Changes) []section {
	var verdict section
	t := text.Table{Keep: 5, Heads: []string{"STRATEGY", "METRIC", "BEFORE", "AFTER", "CHANGE", ""}}
	if c.Duration[0] != c.Duration[1] || c.Warmup[0] != c.Warmup[1] {
		verdict.lines = []line{{"DURATION", fmt.Sprintf("The run length changed from %g s (%g s warm-up) to %g s (%g s warm-up). "+
			"This skews the effect of faults and growing queues, so use the same duration for both.",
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
				t.Add(s.Name, m.Metric, quantity(m.Metric, m.Unit, m.Before), quantity(m.Metric, m.Unit, m.After), changed(&m), judged(&m))
			}
		}
		if len(t.Rows) > rows || len(s.NewFindings)+len(s.Gone) > 0 {
			different = append(different, s.Name)
		}
		if was, is := s.Offered[0], s.Offered[1]; was > 0 && is > 0 && math.Abs(is-was) > otherLoad*max(is, was) {
			verdict.lines = append(verdict.lines, line{"LOAD", fmt.Sprintf("%s: the offered load changed from %s to %s.",
				s.Name, text.Rate.Short(was), text.Rate.Short(is))})
		}
		verdict.lines = append(verdict.lines, found("NEW", s.Name, s.NewFindings)...)
		if s.Why != "" {
			verdict.lines = append(verdict.lines, line{"CAUSE", s.Name + ": " + s.Why})
		}
		verdict.lines = append(verdict.lines, found("RESOLVED", s.Name, s.Gone)...)
	}
	said := "No differences"
	if len(c.Added)+len(c.Removed) > 0 {
		said += " in the strategies common to both results"
	}
	if c.Verdict == result.Fail {
		said = "Regression in " + text.List(worse)
	} else if different != nil {
		said = "No regression beyond the tolerance. Results changed for " + text.List(different)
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
func quantity(metric, unit string, m result.Mean) string {
	if unit == "" {
		return text.Exactly(m)
	}
	return metricUnit(metric, unit).Mean(m)
}

// metricUnit returns the display unit for a metric. Throughput and offered load are shown
// in ops/s, and other rates as plain events per second.
func metricUnit(metric, unit string) text.Unit {
	if unit == "/s" && (strings.HasPrefix(metric, "throughput") || strings.HasPrefix(metric, "offered")) {
		return text.Rate
	}
	return text.UnitOf(unit)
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
		return "within noise"
	case m.Verdict == result.IsOffered:
		return "follows offered load"
	case m.Verdict == result.IsWorse && m.Allowed:
		return "worse, within tolerance"
	}
	return string(m.Verdict)
}
