package reports

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"hotslot/reports/doc"
	"hotslot/reports/text"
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

// changesStatus returns the first line of a comparison: pass or fail, with the most specific
// reason. Changed traffic and hot keys or slots come first, because they explain the thresholds and metrics.
// It also returns the text of the note that the line repeats, if any.
func changesStatus(c *result.Changes) (status, note string) {
	harmful := func(kinds ...result.RefKind) func(*result.StrategyChanges) []string {
		return func(s *result.StrategyChanges) []string {
			return findingTexts(slices.DeleteFunc(slices.Clone(s.NewFindings), func(f result.Diagnostic) bool {
				return !s.IsHarmful(f) ||
					kinds != nil && !slices.ContainsFunc(kinds, func(k result.RefKind) bool { return f.Name(k) != "" })
			}))
		}
	}
	candidates := slices.Concat(
		notes(c, "Failed", trafficNotes(result.ChangeFails)),
		notes(c, "Failed", harmful(result.TagRef)),
		notes(c, "Failed", harmful(result.KeyRef, result.SlotRef)),
		notes(c, "Failed", func(s *result.StrategyChanges) []string { return describeThresholds(s.NewlyFailing) }),
		notes(c, "Failed", harmful()),
		notes(c, "Failed", describeRegressions),
		notes(c, "Failed", recoveryNotes(isRecoveryFailure)),
		notes(c, "Still failing", func(s *result.StrategyChanges) []string {
			return describeThresholds(s.StillFailing)
		}),
		notes(c, "Inconclusive", func(s *result.StrategyChanges) []string {
			return describeThresholds(s.Inconclusive)
		}),
		notes(c, "Inconclusive", describeSuspicion),
		notes(c, "Inconclusive", recoveryNotes(isRecoveryUnclear)))
	warnings := changeWarnings(c)
	unrecovered := notes(c, "", describeMissingRecovery)
	switch {
	case c.FailedOnWarnings && len(warnings) > 0:
		return "Failed: warnings count as failures, and " + strings.TrimSuffix(warnings[0].Text, "."), warnings[0].Text
	case len(candidates) > 0:
		return candidates[0].Label + ": " + strings.TrimSuffix(candidates[0].Text, "."), candidates[0].Text
	case len(warnings) > 0:
		return "Passed with " + text.Plural(len(warnings), "warning") + ": " +
			strings.TrimSuffix(warnings[0].Text, "."), warnings[0].Text
	case acceptedNames(c) != nil:
		return "Passed: the scenario accepts " + text.List(acceptedNames(c)), ""
	case len(unrecovered) > 0:
		return "Passed, but " + strings.TrimSuffix(unrecovered[0].Text, "."), unrecovered[0].Text
	}
	return "Passed: no regression beyond the tolerance" + describeCoverage(c), ""
}

// describeRegressions describes the metrics that got worse by more than the tolerance.
func describeRegressions(s *result.StrategyChanges) (descriptions []string) {
	for _, m := range s.Metrics {
		if m.Fails() {
			descriptions = append(descriptions, describeChange(&m))
		}
	}
	return descriptions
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

// changeWarnings returns the changes that weaken the system or the test. They need a
// reviewer's attention because they make the metrics look the same or better.
func changeWarnings(c *result.Changes) []doc.Line {
	const label = "WARNING"
	var lines []doc.Line
	if c.Partial {
		lines = append(lines, line(label, "a run was interrupted, so only the seeds that had finished are compared."))
	}
	lines = append(lines, notes(c, label, recoveryNotes(isRecoveryWarning))...)
	lines = append(lines, notes(c, label, describeLostSafeguards)...)
	lines = append(lines, notes(c, label, trafficNotes(result.ChangeWarns))...)
	for _, s := range c.Settings {
		if consequence := describeWeakenedSetting(s); consequence != "" {
			lines = append(lines, line(label, consequence+"."))
		}
	}
	lines = append(lines, notes(c, label, func(s *result.StrategyChanges) (descriptions []string) {
		for _, m := range s.Metrics {
			if m.Currency != "" && m.Verdict == result.IsUnknown {
				descriptions = append(descriptions, "the costs cannot be compared without prices in the same currency")
			} else if m.Selector != nil && m.Before.N == 0 && m.After.Mean > 0 {
				descriptions = append(descriptions,
					m.Label+" is "+text.MetricMean(&m, m.After)+", with no earlier value to compare it with")
			}
		}
		for _, t := range s.Loosened {
			if t.After == "" {
				descriptions = append(descriptions, "the threshold "+t.Before+" was removed")
			} else {
				descriptions = append(descriptions, "the threshold "+t.Before+" was loosened to "+t.After)
			}
		}
		return descriptions
	})...)
	if len(c.Removed) > 0 {
		lines = append(lines, line(label, text.List(c.Removed)+": only in the first result, so no longer tested."))
	}
	if c.Duration[0] != c.Duration[1] || c.Warmup[0] != c.Warmup[1] {
		lines = append(lines,
			line(label, fmt.Sprintf("the run length changed from %g s (%g s warm-up) to %g s (%g s warm-up), "+
				"which skews the effect of faults and growing queues.", c.Duration[0], c.Warmup[0], c.Duration[1],
				c.Warmup[1])))
	}
	return lines
}

// describeLostSafeguards describes a loss of replicas, voters or persistence, and changes to TTLs.
func describeLostSafeguards(s *result.StrategyChanges) (descriptions []string) {
	if s.Before == nil || s.After == nil {
		return nil
	}
	switch was, is := s.Before.Cost.Replicas, s.After.Cost.Replicas; {
	case is < was && is == 0:
		descriptions = append(descriptions, "a primary no longer has a replica, so it cannot fail over")
	case is < was:
		descriptions = append(descriptions, fmt.Sprintf("replicas per primary drop from %d to %d", was, is))
	}
	if s.LosesQuorum {
		descriptions = append(descriptions, "Redis Cluster cannot fail over with fewer than three primaries")
	}
	for _, w := range s.After.Workloads {
		if old := s.Before.Workload(w.Name); old != nil && old.TTL != w.TTL && !s.OnlyTraffic {
			descriptions = append(descriptions,
				"the TTL of "+w.Name+" changed; only a run that outlasts it shows the effect on hits and memory")
		}
	}
	switch was, is := s.Before.Cost.Durability, s.After.Cost.Durability; {
	case is < was && is == 0:
		descriptions = append(descriptions, "persistence is turned off, so a restarted node comes back empty")
	case is < was:
		descriptions = append(descriptions, "persistence is weaker, so a crash loses more writes")
	}
	return descriptions
}

// describeWeakenedSetting gives the consequence of a change that reduces redundancy or stops
// testing an event. It returns "" for any other change.
func describeWeakenedSetting(s result.SettingChange) string {
	was, _ := strconv.Atoi(s.Before) // 0 if not set
	is, _ := strconv.Atoi(s.After)
	path := strings.Split(s.Path, ".")
	if len(path) < 2 {
		return ""
	}
	parent, key := path[len(path)-2], path[len(path)-1]
	switch {
	case parent == "cluster" && key == "zones" && max(is, 1) < was:
		return fmt.Sprintf("availability zones drop from %d to %d; surviving the loss of any zone needs at least 3",
			was, max(is, 1))
	case parent == "cluster" && key == "machines" && is > 0 && (was == 0 || is < was):
		return fmt.Sprintf("the nodes now share %s, so a machine failure affects more of them",
			text.Plural(is, "machine"))
	case (key == "wait_replicas" || key == "min_replicas_to_write") && is < was:
		return fmt.Sprintf("%s drops from %d to %d, so a failover can lose more writes", s.Path, was, is)
	case parent == "cluster" && key == "gossip" && s.After == "false":
		return "the cluster bus is turned off, so failures are no longer tested"
	case key == "replica_no_failover" && s.After == "true":
		return "replicas no longer fail over automatically"
	case slices.Contains(path, "event") && (key == "do" && s.After == "" || key == "at" && s.After == `""`):
		return "the event " + parent + " is no longer tested"
	}
	return ""
}
