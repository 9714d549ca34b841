package reports

import (
	"cmp"
	"fmt"
	"slices"

	"hotslot/internal/text"
	"hotslot/reports/doc"
	"hotslot/result"
)

// changeWarnings describes the warnings of a comparison that are not accepted.
func changeWarnings(c *result.Changes) []doc.Line {
	const label = "WARNING"
	lines := slices.Concat(
		notes(c, label, recoveryNotes(result.RecoveryChange.Warns)),
		notes(c, label, describeWarnings),
		notes(c, label, trafficNotes(result.ChangeWarns)))
	var general []doc.Line
	for _, description := range describeWarnings(&result.StrategyChanges{Warnings: c.Warnings}) {
		general = append(general, line(label, description+"."))
	}
	if c.Partial { // It qualifies everything else.
		return append(general, lines...)
	}
	return append(lines, general...)
}

func describeWarnings(s *result.StrategyChanges) (descriptions []string) {
	for _, w := range s.Warnings {
		if !w.Accepted {
			descriptions = append(descriptions, describeWarning(s, w))
		}
	}
	return descriptions
}

func describeWarning(s *result.StrategyChanges, w result.ChangeWarning) string {
	fromTo := fmt.Sprintf("from %g to %g", w.Before, w.After)
	switch w.Kind {
	case result.RunInterrupted:
		return "a run was interrupted, so only the seeds that had finished are compared"
	case result.ReplicasDropped:
		if w.After == 0 {
			return "a primary no longer has a replica, so it cannot fail over"
		}
		return "replicas per primary drop " + fromTo
	case result.QuorumLost:
		return "Redis Cluster cannot fail over with fewer than three primaries"
	case result.PersistenceWeaker:
		if w.After == 0 {
			return "persistence is turned off, so a restarted node comes back empty"
		}
		return "persistence is weaker, so a crash loses more writes"
	case result.ZonesDropped:
		return "availability zones drop " + fromTo + "; surviving the loss of any zone needs at least 3"
	case result.MachinesShared:
		return "the nodes now share " + text.Plural(w.After, "machine") + ", so a machine failure affects more of them"
	case result.FewerAcks:
		return w.Subject + " drops " + fromTo + ", so a failover can lose more writes"
	case result.GossipOff:
		return "the cluster bus is turned off, so failures are no longer tested"
	case result.FailoverOff:
		return "replicas no longer fail over automatically"
	case result.EventRemoved:
		return "the event " + w.Subject + " is no longer tested"
	case result.CostUnknown:
		return "the costs cannot be compared without prices in the same currency"
	case result.MetricAdded:
		m := s.MetricOf(&w)
		return m.Label + " is " + text.MetricAfter(m) + ", with no earlier value to compare it with"
	case result.LoadLowered:
		if w.After == 0 {
			return "the workload " + w.Subject + " is no longer tested"
		}
		return fmt.Sprintf("%s is now tested at %s of its earlier load",
			cmp.Or(w.Subject, "every workload"), text.Percent(w.After))
	case result.QuestionEasier:
		return "the new conditions make the test easier: on the same system, " + describeChange(s.MetricOf(&w))
	case result.HeadroomLost:
		return fmt.Sprintf("little headroom is left: the busiest resource went from %s to %s in use",
			text.Percent(w.Before), text.Percent(w.After))
	case result.ThresholdLoosened:
		if w.Replacement == "" {
			return "the threshold " + w.Subject + " was removed"
		}
		return "the threshold " + w.Subject + " was loosened to " + w.Replacement
	case result.MissAllowed:
		if s.After != nil && !s.After.SLO.IsMet() {
			return fmt.Sprintf("%s %s, which expect = %q now allows", w.Subject, describeVerdict(&s.After.SLO),
				w.Replacement)
		}
		return w.Subject + " no longer has to meet the SLO"
	case result.AllowedMissWorse:
		return w.Subject + " is missed by more than before, which expect allows"
	case result.StrategyRemoved:
		return "the strategy " + w.Subject + " is no longer tested"
	case result.ConstantsChanged:
		return "the change alters constants of the model, which the check cannot judge: " + w.Replacement
	case result.SettingIgnored:
		return w.Subject + " has changed, but has no effect " + w.Replacement
	case result.DoubtAdded:
		added := s.Doubts.Where(func(d result.Doubt) bool { return string(d.Kind) == w.Subject })
		return "there is a new doubt: " + joinClauses(DescribeDoubts(added)...)
	case result.RecoveryUnknown:
		return "with the new traffic, the recovery from the loss of a primary cannot be compared"
	case result.FewerSeeds:
		return "the seeds drop " + fromTo + ", so a miss or a regression is more likely to go unnoticed"
	case result.DurationChanged:
		return fmt.Sprintf("the run length changed from %g s to %g s, which skews the effect of faults and "+
			"growing queues", w.Before, w.After)
	case result.WarmupChanged:
		return fmt.Sprintf("the warm-up changed from %g s to %g s, so another part of the run is measured",
			w.Before, w.After)
	}
	return string(w.Kind)
}
