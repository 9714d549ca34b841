package gate

import (
	"maps"
	"slices"

	"hotslot/internal/patch"
	"hotslot/internal/scenario"
	"hotslot/internal/scenario/diff"
	"hotslot/result"
)

// lostSafeguards returns the warnings about a loss of replicas, voters, persistence or other redundancy.
func lostSafeguards(s *result.StrategyChanges, model result.Model) (all []result.ChangeWarning) {
	add := func(kind result.ChangeWarningKind, setting string, before, after int) {
		all = append(all,
			result.ChangeWarning{Kind: kind, Subject: setting, Before: float64(before), After: float64(after)})
	}
	was, is := s.Before.Cost, s.After.Cost
	if is.Replicas < was.Replicas {
		add(result.ReplicasDropped, "", was.Replicas, is.Replicas)
	}
	holdsElections := model.Kind == "" && model.Members == 0 && is.Replicas > 0
	if holdsElections && was.Primaries >= 3 && is.Primaries < 3 {
		add(result.QuorumLost, "", was.Primaries, is.Primaries)
	}
	if is.Durability < was.Durability {
		add(result.PersistenceWeaker, "", was.Durability, is.Durability)
	}
	earlier := map[string]result.Safeguard{}
	for setting, g := range s.After.Safeguards {
		earlier[setting] = s.Before.Safeguards[g.Parent]
	}
	maps.Copy(earlier, s.Before.Safeguards)
	for _, setting := range slices.Sorted(maps.Keys(earlier)) {
		if old, level := earlier[setting], s.After.Safeguards[setting].Level; level < old.Level {
			add(old.Kind, setting, old.Level, level)
		}
	}
	return all
}

// catches returns the value of [result.StrategyChanges.Catches]. A catch that one setting brings starts with its path.
// It takes what a workload declares about its data at its word, and leaves the risks to data to lostSafeguards.
func catches(before, after *scenario.Settings, changes []result.SettingChange) []string {
	of := func(chosen ...patch.Change) []string {
		c := diff.Of(before, after, chosen).Caveats
		return slices.Concat(c.Of(result.BreaksPurpose), c.Of(result.LastResort), c.Of(result.Conditional))
	}
	all := of()
	for _, c := range changes {
		if path := patch.Path(c.Path); diff.Lookup(path) != nil {
			for _, clause := range of(patch.Change{Path: path}) {
				if !slices.Contains(all, clause) {
					all = append(all, c.Path+": "+clause)
				}
			}
		}
	}
	return all
}

// changedConstants returns a warning if q has given the earlier version any of the settings as a constant of the model.
// A constant that it could not be given counts too, because a cheaper one can then hide a regression.
func changedConstants(settings []result.SettingChange, q diff.Question) []result.ChangeWarning {
	constants := slices.DeleteFunc(slices.Clone(settings), func(s result.SettingChange) bool {
		path := patch.Path(s.Path)
		return !q.CoversConstant(path) && scenario.ClassOf(path) != scenario.ClassAssumption
	})
	if len(constants) == 0 {
		return nil
	}
	return []result.ChangeWarning{{Kind: result.ConstantsChanged, Replacement: newValues("", constants)}}
}

// ignoredChanges returns a warning for each new value that has no effect, so that nothing has judged it.
func ignoredChanges(settings []result.SettingChange, ignored []scenario.IgnoredSetting) (all []result.ChangeWarning) {
	for _, s := range settings {
		holdsIt := func(in scenario.IgnoredSetting) bool { return in.Path.Contains(patch.Path(s.Path)) }
		if i := slices.IndexFunc(ignored, holdsIt); i >= 0 && s.After != "" {
			all = append(all,
				result.ChangeWarning{Kind: result.SettingIgnored, Subject: s.Path, Replacement: ignored[i].Reason})
		}
	}
	return all
}

// unknownRecovery returns a warning if s has harmful traffic, and no recovery from the loss of a primary to compare.
func unknownRecovery(s *result.StrategyChanges) []result.ChangeWarning {
	isUnknown := func(r result.RecoveryChange) bool { return r.Loss == result.PrimaryLoss && r.NeitherRecovers() }
	if !hasHarmfulTraffic(*s) || !slices.ContainsFunc(s.Recoveries, isUnknown) {
		return nil
	}
	return []result.ChangeWarning{{Kind: result.RecoveryUnknown}}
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

// newDoubts returns a warning for each kind of doubt that marks a strategy only in its later version, or for more
// workloads. The earlier one is nil if the strategy is new. A strategy that fails or no longer passes needs no warning.
func newDoubts(was, is *result.Strategy) (all []result.ChangeWarning) {
	isStillOpen := is.SLO.Verdict == result.Inconclusive && was != nil && !was.SLO.IsMet()
	if !is.SLO.IsMet() && !isStillOpen {
		return nil
	}
	for _, d := range is.SLO.Doubts {
		// All doubts that a run has tested get its first miss, so a known miss can stand in for a new one.
		marks := d.Effect == result.Marks || isStillOpen && d.Missed != nil && was.SLO.HiddenMiss() != nil
		covers := func(old result.Doubt) bool { // Count the workloads, because they may have been renamed.
			return old.Kind == d.Kind &&
				(len(d.Subjects) <= len(old.Subjects) || d.Subjects[0].Kind != result.WorkloadRef)
		}
		if marks && (was == nil || !slices.ContainsFunc(was.SLO.Doubts, covers)) {
			all = append(all, result.ChangeWarning{Kind: result.DoubtAdded, Subject: string(d.Kind)})
		}
	}
	return all
}
