package reports

import (
	"fmt"
	"slices"
	"strings"

	"hotslot/internal/text"
	"hotslot/result"
)

// describeCoverage says under which conditions all strategies were compared, after a space. It returns ""
// if no failover was tested, or if neither version recovers from any.
func describeCoverage(c *result.Changes) string {
	var tested []string
	for _, loss := range []result.Loss{result.PrimaryLoss, result.ZoneLoss} {
		lacksTest := func(s result.StrategyChanges) bool {
			return s.IsCompared && !slices.ContainsFunc(s.Recoveries, func(r result.RecoveryChange) bool {
				return r.Loss == loss && !r.NeitherRecovers()
			})
		}
		if !slices.ContainsFunc(c.Strategies, lacksTest) {
			tested = append(tested, "a "+string(loss))
		}
	}
	if tested == nil {
		return ""
	}
	return " at the scenario's load, or in the recovery from the loss of " + strings.Join(tested, " or ")
}

// recoveryNotes returns a function that describes the selected recoveries of a strategy, with the reason for each
// that fails or warns.
func recoveryNotes(selected func(result.RecoveryChange) bool) func(*result.StrategyChanges) []string {
	return func(s *result.StrategyChanges) (descriptions []string) {
		for _, r := range s.Recoveries {
			switch {
			case !selected(r):
			case r.Fails || r.Warns():
				descriptions = append(descriptions, describeRecoveryChange(r)+explainRecovery(r, s.Causes))
			default:
				descriptions = append(descriptions, describeRecoveryChange(r))
			}
		}
		return descriptions
	}
}

// explainRecovery returns the reason for a worse recovery in one clause after a colon, or "" if it is unknown.
// A setting is the reason only if it has changed, or if it places the nodes.
func explainRecovery(r result.RecoveryChange, changed []result.SettingChange) string {
	if r.After.OnlyZone {
		return ": all nodes are in one zone"
	}
	var reasons []string
	if len(changed) == 1 {
		reasons = append(reasons, changed[0].Path+" has changed")
	}
	// If only the outage is longer, the cause is about the clients, which were stuck before too.
	if cause := r.After.Cause; cause != nil && !r.ComparesOutages() {
		for _, s := range cause.Settings {
			isChanged := func(c result.SettingChange) bool { return c.Path == string(s.Path) }
			if slices.ContainsFunc(changed, isChanged) || s.Path == "cluster.placement" {
				return ": " + s.Message
			}
		}
		reasons = append(reasons, cause.Message)
	}
	if reasons == nil {
		return ""
	}
	return ": " + strings.Join(reasons, ", and ")
}

func isRecoveryFailure(r result.RecoveryChange) bool { return r.Fails }

// describeMissingRecoveries describes the failures that have no recovery times to compare.
func describeMissingRecoveries(s *result.StrategyChanges) (descriptions []string) {
	for _, r := range s.Recoveries {
		if !r.NeitherRecovers() {
			continue
		}
		cause := "every slot is served, but requests still fail or wait " +
			"(see client.timeout, refresh_interval and blocking_commands)"
		if r.After.Unserved {
			cause = "slots stay unserved (see cluster.replicas, zones and node_timeout)"
		} else if r.After.LacksReplicas {
			cause = "too few replicas are left for writes (see cluster.replicas)"
		}
		descriptions = append(
			descriptions,
			fmt.Sprintf("after the loss of a %s, neither version recovers within %s: %s",
				r.Loss, text.Seconds(min(r.Before.Seconds, r.After.Seconds)), cause),
		)
	}
	return descriptions
}

// describeOtherRecoveries describes the recoveries that did not regress, in one statement.
func describeOtherRecoveries(s *result.StrategyChanges) []string {
	var descriptions []string
	for _, r := range s.Recoveries {
		if r.IsNoWorse() && (!r.NeitherRecovers() || r.ComparesOutages()) {
			descriptions = append(descriptions, describeRecoveryChange(r))
		}
	}
	if descriptions == nil {
		return nil
	}
	return []string{strings.Join(descriptions, "; ") + ". Recovery times vary between seeds"}
}

func describeRecoveryChange(c result.RecoveryChange) string {
	outcome := func(r result.Recovery) string {
		switch {
		case r.OnlyZone:
			return "no node left"
		case r.Hangs && c.Before.Recovered && !c.Before.Hangs:
			return "some requests are never answered"
		case c.ComparesOutages():
			return "slots unserved for " + text.Seconds(r.OutageSeconds)
		case r.LacksReplicas && !r.Unserved:
			return "too few replicas for writes at " + text.Seconds(r.Seconds)
		case !r.Recovered && !r.Unserved && (c.Before.Unserved || c.After.Unserved):
			return "all slots served, but clients still affected at " + text.Seconds(r.Seconds)
		case !r.Recovered:
			return "no recovery within " + text.Seconds(r.Seconds)
		}
		return "recovery in " + text.Seconds(r.Seconds)
	}
	lost := "the busiest primary"
	switch c.Loss {
	case result.ZoneLoss:
		lost = "the worst zone"
	case result.HostLoss:
		lost = "the busiest primary's host"
	}
	switch {
	case c.WorseSeeds > 0 && c.WorseSeeds < c.Seeds:
		lost += fmt.Sprintf(", in %d of %d seeds", c.WorseSeeds, c.Seeds)
	case c.IsUnclear():
		lost += ", which may be chance"
	}
	before, after := outcome(c.Before), outcome(c.After)
	if before == after {
		return fmt.Sprintf("%s after the loss of %s (unchanged)", after, lost)
	}
	return fmt.Sprintf("%s after the loss of %s (before: %s)", after, lost, before)
}
