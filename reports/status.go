package reports

import (
	"fmt"
	"slices"
	"strings"

	"hotslot/internal/metric"
	"hotslot/internal/text"
	"hotslot/reports/doc"
	"hotslot/result"
)

// firstAndCount returns the first reason, followed by the number of others.
func firstAndCount(reasons []string) string {
	if len(reasons) == 1 {
		return reasons[0]
	}
	return fmt.Sprintf("%s, and %d more", reasons[0], len(reasons)-1)
}

// describeThreshold gives the measured value of a threshold that did not pass.
func describeThreshold(t result.Threshold) string {
	switch {
	case t.Verdict == result.Inconclusive && t.IsDefault:
		return fmt.Sprintf("the default limit %s is undecided (simulated: %s)", t.Expr, formatValue(t))
	case t.Verdict == result.Inconclusive:
		return fmt.Sprintf("%s is undecided (simulated: %s)", t.Expr, formatValue(t))
	case t.Caps(metric.Overloaded):
		return "the system cannot keep up with the load"
	}
	return fmt.Sprintf("%s is not met (simulated: %s)", t.Expr, formatValue(t))
}

// explainMiss says why a strategy fails or is inconclusive.
func explainMiss(m result.Miss) string {
	isGap := func(d result.Doubt) bool { return !d.Kind.IsInValue() }
	statement := ""
	switch {
	case m.Threshold != nil && m.Verdict == result.Inconclusive && m.Threshold.AtLeast:
		statement = describeThreshold(*m.Threshold) + ", because the run ends too early"
	case m.Threshold != nil:
		statement = describeThreshold(*m.Threshold)
	case m.Verdict == result.Fail:
		statement = `the SLO is met, although the file has expect = "miss"`
	case !slices.ContainsFunc(m.Doubts, isGap):
		statement = `the run does not confirm the miss that expect = "miss" declares`
	}
	return withVoids(statement, m.Doubts)
}

// misses returns a function that describes the misses of a strategy that have the given status and, if they are
// about a threshold, one of the selected topics.
func misses(status result.Status, selected func(metric.Topic) bool) func(*result.StrategyChanges) []string {
	return func(s *result.StrategyChanges) (descriptions []string) {
		for _, m := range s.MissesWith(status) {
			if m.Threshold == nil || selected(m.Threshold.Quantity.Topic) {
				descriptions = append(descriptions, explainMiss(m))
			}
		}
		return descriptions
	}
}

func anyTopic(metric.Topic) bool { return true }

// stillLead starts a first line about a verdict that the change has not caused.
func stillLead(v result.Verdict) string {
	if v == result.Inconclusive {
		return "Still inconclusive"
	}
	return "Still failing"
}

// failures describes why a comparison fails, most important first. Changed traffic and hot keys or slots explain the
// thresholds and metrics, so they come before them. Lost availability comes before any other effect, and cost
// comes last, because it is the one effect that the author of a change usually knows about.
func failures(c *result.Changes) (all []doc.Line) {
	harmful := func(kinds ...result.RefKind) func(*result.StrategyChanges) []string {
		return func(s *result.StrategyChanges) []string {
			return findingTexts(slices.DeleteFunc(slices.Clone(s.NewFindings), func(f result.Diagnostic) bool {
				return !s.IsHarmful(f) ||
					kinds != nil && !slices.ContainsFunc(kinds, func(k result.RefKind) bool { return f.Name(k) != "" })
			}))
		}
	}
	isOther := func(t metric.Topic) bool { return !isAvailability(t) && !isCost(t) }
	for _, describe := range []func(*result.StrategyChanges) []string{
		trafficNotes(result.ChangeFails),
		recoveryNotes(func(r result.RecoveryChange) bool { return r.Fails && !r.After.Recovered }),
		harmful(result.TagRef),
		harmful(result.KeyRef, result.SlotRef),
		misses(result.StatusFailed, isAvailability),
		misses(result.StatusFailed, isOther),
		harmful(),
		regressions(isAvailability),
		recoveryNotes(func(r result.RecoveryChange) bool { return r.Fails && r.After.Recovered }),
		regressions(isOther),
		misses(result.StatusFailed, isCost),
		regressions(isCost),
	} {
		all = append(all, notes(c, "", describe)...)
	}
	return all
}

// isAvailability reports whether the metrics of a topic count outages, failed operations or lost writes.
func isAvailability(t metric.Topic) bool {
	return t == metric.AboutOutage || t == metric.AboutErrors || t == metric.AboutDataLoss
}

func isCost(t metric.Topic) bool { return t == metric.AboutCost }

// regressions returns a function that describes the metrics on some topics that got worse by more than the tolerance.
// A loss of availability comes with its cause.
func regressions(selected func(metric.Topic) bool) func(*result.StrategyChanges) []string {
	return func(s *result.StrategyChanges) (descriptions []string) {
		for _, m := range s.Metrics {
			switch cause := causeOfFailures(s.After); {
			case !m.Fails() || !selected(m.Topic):
			case isAvailability(m.Topic) && cause != nil:
				descriptions = append(descriptions, describeChange(&m)+": "+cause.Message)
			default:
				descriptions = append(descriptions, describeChange(&m))
			}
		}
		return descriptions
	}
}

// causeOfFailures returns the first diagnostic of s that makes operations fail or loses data. It returns nil if there
// is none, or if s is nil. The leading diagnostic will not do, because it may only explain a limit on latency.
func causeOfFailures(s *result.Strategy) *result.Diagnostic {
	if s == nil {
		return nil
	}
	fails := func(d result.Diagnostic) bool { return d.Severity >= result.Failing }
	if i := slices.IndexFunc(s.Diagnostics, fails); i >= 0 {
		return &s.Diagnostics[i]
	}
	return nil
}

// warningsFail ends a first line whose reason is only a warning.
const warningsFail = " (warnings count as failures)"

// changesStatus returns the first line of a comparison: its [result.Changes.Status], with the most important reason.
// It also returns the text of the note that the line repeats, if any.
func changesStatus(c *result.Changes) (status, note string) {
	var reasons []doc.Line
	var lead, tail string
	warnings := changeWarnings(c)
	switch c.Status() {
	case result.StatusFailed:
		lead, reasons = "Failed: ", failures(c)
		if len(reasons) == 0 {
			reasons, tail = warnings, warningsFail
		}
	case result.StatusInconclusive:
		lead, reasons = "Inconclusive: ", notes(c, "", misses(result.StatusInconclusive, anyTopic))
	case result.StatusWarned:
		lead, reasons = "Passed with "+text.Plural(len(warnings), "warning")+": ", warnings
		if len(reasons) == 0 {
			lead, reasons = "Passed, but ", slices.Concat(notes(c, "", describeSuspicion),
				notes(c, "", recoveryNotes(result.RecoveryChange.IsUnclear)))
		}
	case result.StatusStillFailing:
		lead, reasons = stillLead(inheritedVerdict(c))+": ", notes(c, "", misses(result.StatusStillFailing, anyTopic))
		tail = ", as before the change"
	}
	if accepted := acceptedNote(c.Approvals); accepted != nil && c.Status() > result.StatusWarned {
		lead, reasons, tail = "Passed with ", accepted, ""
	}
	holds := func(s result.StrategyChanges) bool {
		return hasSharedQuestion(s) && s.After != nil && s.After.SLO.IsMet()
	}
	if len(reasons) == 0 && slices.ContainsFunc(c.Strategies, holds) {
		return "Passed: no regression, and the SLO holds under the new conditions", ""
	} else if len(reasons) == 0 {
		return "Passed: no regression beyond the tolerance" + describeCoverage(c), ""
	}
	return lead + strings.TrimSuffix(reasons[0].Text, ".") + tail, reasons[0].Text
}

func hasSharedQuestion(s result.StrategyChanges) bool { return s.Question == result.SharedQuestion }

// inheritedVerdict returns Fail if any miss in c is a failure, and Inconclusive otherwise.
func inheritedVerdict(c *result.Changes) result.Verdict {
	for _, s := range c.Strategies {
		if slices.ContainsFunc(s.Misses, func(m result.Miss) bool { return m.Verdict == result.Fail }) {
			return result.Fail
		}
	}
	return result.Inconclusive
}

// describeSuspicion describes the most serious regression that the seeds do not confirm, if any.
func describeSuspicion(s *result.StrategyChanges) []string {
	const mayBeChance = ", which may be chance (add seeds)"
	for _, m := range s.Misses {
		if m.IsSuspected {
			return []string{m.Threshold.Expr + " is missed by more than before" + mayBeChance}
		}
	}
	for _, m := range s.Metrics {
		if m.Suspected && !m.Excused {
			return []string{describeChange(&m) + mayBeChance}
		}
	}
	if i := slices.IndexFunc(s.NewFindings, s.MayBeHarmful); i >= 0 {
		return []string{s.NewFindings[i].Message + mayBeChance}
	}
	return nil
}

func describeChange(m *result.MetricChange) string {
	return fmt.Sprintf("%s went from %s to %s", m.Label, text.MetricBefore(m), text.MetricAfter(m))
}
