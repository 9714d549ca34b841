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
	if t.Verdict == result.Inconclusive {
		return fmt.Sprintf("%s is undecided (simulated: %s)", t.Expr, formatValue(t))
	}
	return fmt.Sprintf("%s is not met (simulated: %s)", t.Expr, formatValue(t))
}

func describeThresholds(thresholds []result.Threshold) (descriptions []string) {
	for _, t := range thresholds {
		descriptions = append(descriptions, describeThreshold(t))
	}
	return descriptions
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
		recoveryNotes(c, func(r result.RecoveryChange) bool { return r.Fails && !r.After.Recovered }),
		harmful(result.TagRef),
		harmful(result.KeyRef, result.SlotRef),
		missedThresholds(isAvailability),
		missedThresholds(isOther),
		harmful(),
		regressions(isAvailability),
		recoveryNotes(c, func(r result.RecoveryChange) bool { return r.Fails && r.After.Recovered }),
		regressions(isOther),
		missedThresholds(isCost),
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

// missedThresholds returns a function that describes the thresholds on some topics that have begun to fail.
func missedThresholds(selected func(metric.Topic) bool) func(*result.StrategyChanges) []string {
	return func(s *result.StrategyChanges) []string {
		return describeThresholds(slices.DeleteFunc(slices.Clone(s.NewlyFailing), func(t result.Threshold) bool {
			return !selected(t.Quantity.Topic)
		}))
	}
}

// regressions returns a function that describes the metrics on some topics that got worse by more than the tolerance.
// A loss of availability comes with its cause.
func regressions(selected func(metric.Topic) bool) func(*result.StrategyChanges) []string {
	return func(s *result.StrategyChanges) (descriptions []string) {
		for _, m := range s.Metrics {
			switch {
			case !m.Fails() || !selected(m.Topic):
			case isAvailability(m.Topic) && s.After != nil && s.After.Problem() != nil:
				descriptions = append(descriptions, describeChange(&m)+": "+s.After.Problem().Message)
			default:
				descriptions = append(descriptions, describeChange(&m))
			}
		}
		return descriptions
	}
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
	case result.StatusStillFailing:
		lead = "Still failing: "
		reasons = notes(c, "", func(s *result.StrategyChanges) []string { return describeThresholds(s.StillFailing) })
	case result.StatusInconclusive:
		lead, reasons = "Inconclusive: ", slices.Concat(
			notes(c, "", func(s *result.StrategyChanges) []string { return describeThresholds(s.Inconclusive) }),
			notes(c, "", describeSuspicion),
			notes(c, "", recoveryNotes(c, result.RecoveryChange.IsUnclear)))
	case result.StatusWarned:
		lead, reasons = "Passed with "+text.Plural(len(warnings), "warning")+": ", warnings
		if len(reasons) == 0 {
			lead, reasons = "Passed, but ", notes(c, "", describeMissingRecovery)
		}
	case result.StatusPassed:
		lead, reasons = "Passed: ", acceptedNote(c.Approvals)
		if reasons != nil {
			lead = "Passed with "
		}
	}
	if len(reasons) == 0 {
		return lead + "no regression beyond the tolerance" + describeCoverage(c), ""
	}
	return lead + strings.TrimSuffix(reasons[0].Text, ".") + tail, reasons[0].Text
}

// describeSuspicion describes the most serious regression that the seeds do not confirm, if any.
func describeSuspicion(s *result.StrategyChanges) []string {
	for _, m := range s.Metrics {
		if m.Suspected && !m.Excused {
			return []string{describeChange(&m) + ", which may be chance (add seeds)"}
		}
	}
	return nil
}

func describeChange(m *result.MetricChange) string {
	return fmt.Sprintf("%s went from %s to %s", m.Label, text.MetricMean(m, m.Before), text.MetricMean(m, m.After))
}
