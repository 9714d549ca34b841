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

// ExplainChanges sets Why for each strategy in c that has a worse metric and whose
// bottleneck description has changed.
func ExplainChanges(c *result.Changes) {
	for i := range c.Strategies {
		s := &c.Strategies[i]
		worse := slices.ContainsFunc(s.Metrics, func(m result.MetricChange) bool { return m.Verdict == result.IsWorse })
		if worse && s.After != nil {
			if is := describeCause(s.After); is != describeCause(s.Before) {
				s.Reason = is
			}
		}
	}
}

// Changes writes the differences between two results as text.
func Changes(w io.Writer, c *result.Changes, style Style) error {
	return changesDocument(c).text(w, style)
}

// ChangesMarkdown is like [Changes] but writes Markdown, for a pull request comment.
func ChangesMarkdown(w io.Writer, c *result.Changes) error { return changesDocument(c).markdown(w) }

func changesDocument(c *result.Changes) document {
	c = result.Rounded(c)
	return document{titleOf(&c.After), changesSubtitle(c), changesSections(c)}
}

// changesSubtitle says what was compared and with what tolerance.
func changesSubtitle(c *result.Changes) string {
	what := "scenario changed"
	if c.Before.Hash == c.After.Hash {
		// A result does not record flags such as --set, so only the file is known to be the same.
		what = "same scenario file"
		if slices.ContainsFunc(c.Strategies, func(s result.StrategyChanges) bool {
			return math.Abs(s.Offered[1]-s.Offered[0]) > loadTolerance*s.Offered[0]
		}) {
			what += ", different load"
		}
		if c.Duration[0] != c.Duration[1] {
			what += ", different duration"
		}
	}
	if c.Before.SimulatorVersion != c.After.SimulatorVersion {
		what += fmt.Sprintf(" · hotslot version changed from %s to %s, which may affect the results", c.Before.SimulatorVersion, c.After.SimulatorVersion)
	}
	return fmt.Sprintf("%s · %s · tolerance: %s", c.After.File, what, text.Percent(c.Tolerance))
}

// loadTolerance is the relative difference above which two offered loads are reported as
// different.
const loadTolerance = 0.05

func changesSections(c *result.Changes) []section {
	var verdict section
	t := text.Table{KeepColumns: 5, Headers: []string{"STRATEGY", "METRIC", "BEFORE", "AFTER", "CHANGE", ""}}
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
				t.Add(s.Name, m.Metric, formatMean(m.Metric, m.Unit, m.Before), formatMean(m.Metric, m.Unit, m.After), formatChange(&m), changeLabel(&m))
			}
		}
		if len(t.Rows) > rows || len(s.NewFindings)+len(s.ResolvedFindings) > 0 {
			different = append(different, s.Name)
		}
		if was, is := s.Offered[0], s.Offered[1]; was > 0 && is > 0 && math.Abs(is-was) > loadTolerance*max(is, was) {
			verdict.lines = append(verdict.lines, line{"LOAD", fmt.Sprintf("%s: the offered load changed from %s to %s.",
				s.Name, text.Rate.Short(was), text.Rate.Short(is))})
		}
		verdict.lines = append(verdict.lines, labelFindings("NEW", s.Name, s.NewFindings)...)
		if s.Reason != "" {
			verdict.lines = append(verdict.lines, line{"CAUSE", s.Name + ": " + s.Reason})
		}
		verdict.lines = append(verdict.lines, labelFindings("RESOLVED", s.Name, s.ResolvedFindings)...)
	}
	msg := "No differences"
	if len(c.Added)+len(c.Removed) > 0 {
		msg += " in the strategies common to both results"
	}
	if c.Verdict == result.Fail {
		msg = "Regression in " + text.List(worse)
	} else if different != nil {
		msg = "No regression beyond the tolerance. Results changed for " + text.List(different)
	}
	verdict.lines = append([]line{{"RESULT", msg + "."}}, verdict.lines...)
	for _, group := range []struct {
		label, where string
		names        []string
	}{{"ADDED", "second", c.Added}, {"REMOVED", "first", c.Removed}} {
		if len(group.names) > 0 {
			verdict.lines = append(verdict.lines, line{group.label, fmt.Sprintf("%s: only in the %s result, so not compared.",
				text.List(group.names), group.where)})
		}
	}
	return []section{verdict, {table: t}}
}

// labelFindings returns a labeled line for each of a strategy's findings.
func labelFindings(label, strategy string, findings []result.Finding) (lines []line) {
	for _, f := range findings {
		lines = append(lines, line{label, strategy + ": " + f.Text + "."})
	}
	return lines
}

// formatMean formats the mean of a metric in its unit.
func formatMean(metric, unit string, m result.Mean) string {
	if unit == "" {
		return text.Exact(m)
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

// formatChange formats a relative change, such as "+12%" or "2.50x".
func formatChange(m *result.MetricChange) string {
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

func changeLabel(m *result.MetricChange) string {
	switch {
	case m.Verdict == result.IsUnclear:
		return "within noise"
	case m.Verdict == result.FollowsOfferedLoad:
		return "follows offered load"
	case m.Verdict == result.IsWorse && m.WithinTolerance:
		return "worse, within tolerance"
	}
	return string(m.Verdict)
}
