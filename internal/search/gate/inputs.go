package gate

import (
	"slices"
	"strings"

	"hotslot/internal/scenario/threshold"
	"hotslot/result"
)

// changedSettings returns the settings that differ, in the order of after, followed by those
// that only before has. It returns nil if either list is missing.
func changedSettings(before, after []result.Setting) (changes []result.SettingChange) {
	if before == nil || after == nil {
		return nil
	}
	old := map[string]string{}
	for _, s := range before {
		old[s.Path] = s.Value
	}
	for _, s := range after {
		if old[s.Path] != s.Value {
			changes = append(changes, result.SettingChange{Path: s.Path, Before: old[s.Path], After: s.Value})
		}
		delete(old, s.Path)
	}
	for _, s := range before {
		if _, removed := old[s.Path]; removed {
			changes = append(changes, result.SettingChange{Path: s.Path, Before: s.Value})
		}
	}
	return changes
}

// renameStrategy returns settings with those of one strategy under another name.
func renameStrategy(settings []result.Setting, from, to string) []result.Setting {
	settings = slices.Clone(settings)
	for i, s := range settings {
		if key, ok := strings.CutPrefix(s.Path, "strategy."+from+"."); ok {
			settings[i].Path = "strategy." + to + "." + key
		}
	}
	return settings
}

// thresholdsOf returns the assertions of the named strategy and, unless it may miss them, its stated objectives
// and the default ones that it misses.
func thresholdsOf(r *result.Result, strategy string) []result.Threshold {
	var all []result.Threshold
	if s := r.Strategy(strategy); s != nil && s.Expect == result.ExpectPass {
		all = s.SLO.Thresholds
	}
	all = slices.DeleteFunc(slices.Concat(all, r.Assertions), func(t result.Threshold) bool {
		return t.Strategy != strategy || t.IsDefault && t.Verdict != result.Fail
	})
	for i, t := range all {
		if t.Reference != nil && t.Reference.Strategy == strategy { // The strategy may have been renamed.
			all[i].Reference = &result.Reference{Strategy: threshold.Self, Quantity: t.Reference.Quantity}
		}
	}
	return all
}

// compareThresholds records in c which thresholds no longer pass and which were loosened.
func compareThresholds(c *result.StrategyChanges, before, after []result.Threshold) {
	for _, t := range after {
		failedBefore := slices.ContainsFunc(before, func(old result.Threshold) bool {
			if old.AtPeak && t.AtPeak { // The peak may have moved.
				old.Quantity.Window = t.Quantity.Window
			}
			return old.Verdict == result.Fail && t.Implies(old.Condition)
		})
		switch {
		case t.Verdict == result.Inconclusive:
			c.Inconclusive = append(c.Inconclusive, t)
		case t.Verdict == result.Fail && failedBefore:
			c.StillFailing = append(c.StillFailing, t)
		case t.IsDefault && (t.N < 2 || t.FailedSeeds < t.N):
			// One unlucky seed is enough to miss a default, so this is no evidence of a change.
		case t.Verdict == result.Fail:
			c.NewlyFailing = append(c.NewlyFailing, t)
		}
	}
	for _, t := range before {
		if t.IsDefault || t.AtPeak ||
			slices.ContainsFunc(after, func(u result.Threshold) bool { return u.Implies(t.Condition) }) {
			continue
		}
		change := result.ChangeWarning{Kind: result.ThresholdLoosened, Subject: t.Expr}
		for _, replacement := range after {
			isNew := !slices.ContainsFunc(before, func(t result.Threshold) bool { return t.Expr == replacement.Expr })
			if isNew && replacement.Quantity.Equal(t.Quantity) {
				change.Replacement = replacement.Expr
			}
		}
		c.Warnings = append(c.Warnings, change)
	}
}
