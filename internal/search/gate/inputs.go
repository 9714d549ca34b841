package gate

import (
	"slices"
	"strings"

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

// settingsOf returns the settings that apply to one strategy, by their paths within it. Those in [vary] come
// with the whole list of their values.
func settingsOf(r *result.Result, strategy *result.Strategy) (all []result.Setting) {
	var own []result.Setting
	for _, s := range r.Scenario.Settings {
		if path, ok := strings.CutPrefix(s.Path, "strategy."+strategy.Name+"."); ok && path != "expect" {
			own = append(own, result.Setting{Path: path, Value: s.Value})
		} else if path, ok := strings.CutPrefix(s.Path, "vary."); ok {
			own = append(own, result.Setting{Path: path, Value: s.Value})
		} else if !strings.HasPrefix(s.Path, "strategy.") {
			all = append(all, s)
		}
	}
	isReplaced := func(s result.Setting) bool {
		return slices.ContainsFunc(own, func(o result.Setting) bool { return o.Path == s.Path })
	}
	return append(slices.DeleteFunc(all, isReplaced), own...)
}
