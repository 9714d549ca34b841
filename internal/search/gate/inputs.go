package gate

import (
	"slices"
	"strings"

	"hotslot/internal/patch"
	"hotslot/internal/scenario"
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
func settingsOf(settings []result.Setting, strategy string) (all []result.Setting) {
	var own []result.Setting
	for _, s := range settings {
		if path, ok := strings.CutPrefix(s.Path, "strategy."+strategy+"."); ok && path != "expect" {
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

// isSetBy reports whether the variant v overrides the setting of c, or turns off the event or workload that the
// setting belongs to.
func isSetBy(v scenario.Variant, c result.SettingChange) bool {
	path := patch.Path(c.Path)
	keys := path.Keys()
	if len(keys) < 3 {
		return v.Patch.Touches(path)
	}
	return v.Patch.Touches(path) || keys[0] == "workload" && slices.Contains(v.WithoutWorkloads, keys[1]) ||
		v.Patch.Get(patch.Key(keys[0], keys[1], "at")) == "never"
}
