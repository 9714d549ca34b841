package gate

import (
	"strconv"
	"strings"

	"hotslot/result"
)

// weakenedSetting returns the warning about a change that reduces redundancy.
// It returns a warning without a kind for any other change.
func weakenedSetting(s result.SettingChange) result.ChangeWarning {
	was, _ := strconv.ParseFloat(s.Before, 64) // 0 if not set
	is, _ := strconv.ParseFloat(s.After, 64)
	w := result.ChangeWarning{Subject: s.Path, Before: was, After: is}
	path := strings.Split(s.Path, ".")
	if len(path) < 2 {
		return w
	}
	parent, key := path[len(path)-2], path[len(path)-1]
	switch {
	case parent == "cluster" && key == "zones" && max(is, 1) < was:
		w.Kind, w.After = result.ZonesDropped, max(is, 1)
	case parent == "cluster" && key == "machines" && is > 0 && (was == 0 || is < was):
		w.Kind = result.MachinesShared
	case (key == "wait_replicas" || key == "min_replicas_to_write") && is < was:
		w.Kind = result.FewerAcks
	case parent == "cluster" && key == "gossip" && s.After == "false":
		w.Kind = result.GossipOff
	case key == "replica_no_failover" && s.After == "true":
		w.Kind = result.FailoverOff
	}
	return w
}

// lostSafeguards returns the warnings about a loss of replicas, voters, persistence or other redundancy.
func lostSafeguards(s *result.StrategyChanges, model result.Model) (all []result.ChangeWarning) {
	add := func(kind result.ChangeWarningKind, before, after int) {
		all = append(all, result.ChangeWarning{Kind: kind, Before: float64(before), After: float64(after)})
	}
	was, is := s.Before.Cost, s.After.Cost
	if is.Replicas < was.Replicas {
		add(result.ReplicasDropped, was.Replicas, is.Replicas)
	}
	holdsElections := model.Kind == "" && model.Members == 0 && is.Replicas > 0
	if holdsElections && was.Primaries >= 3 && is.Primaries < 3 {
		add(result.QuorumLost, was.Primaries, is.Primaries)
	}
	if is.Durability < was.Durability {
		add(result.PersistenceWeaker, was.Durability, is.Durability)
	}
	for _, setting := range s.Causes {
		if w := weakenedSetting(setting); w.Kind != "" {
			all = append(all, w)
		}
	}
	return all
}

// incomparableMetrics returns the warnings about metrics that only one version has.
func incomparableMetrics(metrics []result.MetricChange) (all []result.ChangeWarning) {
	for _, m := range metrics {
		if m.Currency != "" && m.Verdict == result.IsUnknown {
			all = append(all, result.ChangeWarning{Kind: result.CostUnknown})
		} else if m.Selector != nil && m.Before.N == 0 && m.After.Mean > 0 {
			all = append(all, result.ChangeWarning{Kind: result.MetricAdded, Subject: m.Quantity, After: m.After.Mean})
		}
	}
	return all
}
