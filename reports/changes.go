package reports

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"hotslot/internal/text"
	"hotslot/reports/doc"
	"hotslot/result"
)

// ExplainChanges sets Reason for each strategy in c that got worse: the bottleneck, if it has changed.
func ExplainChanges(c *result.Changes) {
	for i := range c.Strategies {
		s := &c.Strategies[i]
		worse := slices.ContainsFunc(s.Metrics, func(m result.MetricChange) bool {
			return m.Verdict == result.IsWorse && !m.IsNoise()
		})
		if worse && !s.OnlyTraffic && s.After != nil && describeCause(s.After) != describeCause(s.Before) {
			s.Reason = describeCause(s.After)
		}
	}
}

// Changes returns the report on a comparison: pass or fail with the reason, the warnings,
// the settings that changed, and the metrics that changed.
func Changes(c *result.Changes) *doc.Document {
	c = result.Rounded(c)
	status, reason := changesStatus(c)
	others := slices.DeleteFunc(changeNotes(c), func(l doc.Line) bool { return strings.EqualFold(l.Text, reason) })
	blocks := []doc.Block{{Lines: others}, {Table: settingsTable(c.Settings)}}
	system, effects := doc.Block{Table: metricsTable(c)}, doc.Block{Table: effectsTable(c)}
	if len(effects.Table.Rows) > 0 {
		effects.Paragraph.Text = "What the new conditions change by themselves. Only the SLO judges this:"
	}
	if len(system.Table.Rows) > 0 && slices.ContainsFunc(c.Strategies, hasSharedQuestion) {
		system.Paragraph.Text = "Both versions under the new conditions:"
	}
	return &doc.Document{Title: status, Subtitle: changesSubtitle(c),
		Blocks: slices.Concat(blocks, []doc.Block{system, effects}, linesToCommit(c))}
}

// changesSubtitle says what was compared and with what tolerance.
func changesSubtitle(c *result.Changes) string {
	parts := slices.Compact([]string{titleOf(&c.After), c.After.File})
	if c.Before.SimulatorVersion != c.After.SimulatorVersion {
		parts = append(parts, fmt.Sprintf("hotslot changed from %s to %s, which may affect the results",
			c.Before.SimulatorVersion, c.After.SimulatorVersion))
	}
	if c.Seeds > 1 {
		parts = append(parts, text.Plural(c.Seeds, "seed"))
	}
	switch {
	case c.FailuresSkipped && c.MissesLimit():
		parts = append(parts, "failover tests skipped, because a limit is missed")
	case c.FailuresSkipped:
		parts = append(parts, "failover tests skipped until the traffic is fixed or accepted")
	case !slices.ContainsFunc(c.Strategies, func(s result.StrategyChanges) bool { return len(s.Recoveries) > 0 }):
		parts = append(parts, "no failover tests added")
	}
	return strings.Join(append(parts, text.Tolerance(c)), " · ")
}

// changeNotes returns everything that a reviewer should know besides the two tables, most
// important first.
func changeNotes(c *result.Changes) []doc.Line {
	found := notes(c, "NEW", func(s *result.StrategyChanges) []string { return findingTexts(s.NewFindings) })
	causes := notes(c, "FINDING", func(s *result.StrategyChanges) []string {
		return []string{strings.TrimSuffix(s.Reason, ".")}
	})
	causes = slices.DeleteFunc(causes, func(cause doc.Line) bool {
		return slices.ContainsFunc(found, func(l doc.Line) bool { return strings.EqualFold(l.Text, cause.Text) })
	})
	lines := slices.Concat(
		notes(c, "FAILED", recoveryNotes(isRecoveryFailure)),
		notes(c, "FAILED", misses(result.StatusFailed, anyTopic)),
		notes(c, "FAILED", trafficNotes(result.ChangeFails)),
		notes(c, "ACCEPTED", trafficNotes(result.ChangeAccepted)),
		notes(c, "ACCEPTED", recoveryNotes(func(r result.RecoveryChange) bool { return r.Accepted })),
		notes(c, "TRAFFIC", trafficNotes(result.ChangeNoted)),
		found, causes,
		notes(c, "INCONCLUSIVE", misses(result.StatusInconclusive, anyTopic)),
		notes(c, "AS BEFORE", misses(result.StatusStillFailing, anyTopic)),
		notes(c, "UNCONFIRMED", recoveryNotes(result.RecoveryChange.IsUnclear)),
		changeWarnings(c),
		notes(c, doubtLabel, describeKnownDoubts),
		notes(c, "CATCH", func(s *result.StrategyChanges) []string { return s.Catches }),
		notes(c, "LOAD", describeLoadChange),
		notes(c, "NOTE", describeOwnQuestions),
		notes(c, "FAILOVER", describeMissingRecoveries),
		notes(c, "FAILOVER", describeOtherRecoveries))
	var others []string
	for _, s := range c.Strategies {
		if !s.IsCompared {
			others = append(others, s.Name)
		} else if s.Before != nil && s.Before.Name != s.Name {
			lines = append(lines, line("NOTE", s.Name+" is compared with the earlier "+s.Before.Name+"."))
		}
	}
	if others != nil {
		lines = append(lines, line("NOTE", "new strategies and what-ifs are not compared: "+text.List(others)+"."))
	}
	return append(lines, approvalNotes(c)...)
}

// notes returns a labeled line for each distinct statement that describe makes about the
// strategies. A statement that does not apply to all of them names those that it applies to.
func notes(c *result.Changes, label string, describe func(*result.StrategyChanges) []string) (lines []doc.Line) {
	var all messageGroups
	for i := range c.Strategies {
		for _, statement := range describe(&c.Strategies[i]) {
			if statement != "" {
				all.add(c.Strategies[i].Name, statement)
			}
		}
	}
	for _, statement := range all.messages {
		if names := all.strategies[statement]; len(names) < len(c.Strategies) {
			statement += ", with " + text.List(names)
		}
		lines = append(lines, line(label, statement+"."))
	}
	return lines
}

// findingTexts returns the messages of the findings that the seeds confirm.
func findingTexts(findings []result.Diagnostic) (texts []string) {
	for _, f := range findings {
		if !f.IsSuspected {
			texts = append(texts, f.Message)
		}
	}
	return texts
}

// loadTolerance is the relative difference above which two offered loads are reported as
// different.
const loadTolerance = 0.05

func describeLoadChange(s *result.StrategyChanges) []string {
	was, is := s.Offered[0], s.Offered[1]
	if s.OnlyTraffic || was == 0 || is == 0 || math.Abs(is-was) <= loadTolerance*max(is, was) {
		return nil
	}
	return []string{fmt.Sprintf("the offered load changed from %s to %s", text.Rate.Short(was), text.Rate.Short(is))}
}

func describeOwnQuestions(s *result.StrategyChanges) []string {
	if s.Question != result.OwnQuestions {
		return nil
	}
	return []string{"the earlier version cannot be run under the new conditions, so their effects count as " +
		"part of the change"}
}

// settingsTable lists the first changed settings, and counts the rest.
func settingsTable(changes []result.SettingChange) text.Table {
	const maxRows, maxWidth = 12, 60
	format := func(value string) string {
		if runes := []rune(value); len(runes) > maxWidth {
			return string(runes[:maxWidth]) + "…"
		}
		return cmp.Or(value, "not set")
	}
	t := text.Table{KeepColumns: 3, Headers: []string{"SETTING", "BEFORE", "AFTER"}}
	for i, s := range changes {
		if i == maxRows && len(changes) > maxRows+1 {
			t.Add(fmt.Sprintf("and %d more", len(changes)-i), "", "")
			break
		}
		t.Add(s.Path, format(s.Before), format(s.After))
	}
	return t
}

// metricsTable lists the metrics that the change to the system has moved by more than noise.
func metricsTable(c *result.Changes) text.Table {
	t := text.Table{Headers: []string{"STRATEGY", "METRIC", "BEFORE", "AFTER", "CHANGE", "VERDICT"}}
	for _, s := range c.Strategies {
		for _, m := range s.Metrics {
			if !m.IsNoise() {
				t.Add(append(metricRow(c, s.Name, &m), text.MetricVerdict(&m))...)
			}
		}
	}
	return t
}

// effectsTable lists the metrics that the change to the question has clearly moved.
func effectsTable(c *result.Changes) text.Table {
	t := text.Table{Headers: []string{"STRATEGY", "METRIC", "BEFORE", "AFTER", "CHANGE"}}
	for _, s := range c.Strategies {
		for _, m := range s.Effects {
			if !m.IsNoise() && m.Verdict != result.IsUnclear && m.Verdict != result.IsUnknown {
				t.Add(metricRow(c, s.Name, &m)...)
			}
		}
	}
	return t
}

func metricRow(c *result.Changes, strategy string, m *result.MetricChange) []string {
	if len(c.Strategies) == 1 {
		strategy = "" // drops the column
	}
	change := text.MetricChange(m)
	if m.IsResource && m.Verdict != result.IsUnknown { // Its tolerance is in percentage points.
		change = fmt.Sprintf("%+.1f points", 100*(m.After.Mean-m.Before.Mean))
	}
	return []string{strategy, m.Label, text.MetricBefore(m), text.MetricAfter(m), change}
}
