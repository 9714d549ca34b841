package gate

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"hotslot/internal/patch"
	"hotslot/internal/run/experiment"
	"hotslot/internal/text"
	"hotslot/result"
)

// causesOf returns the changes to the settings that explain what the runs of s show, or nil if a recording may explain
// some of it. The settings of one table, such as a new workload, are one cause. Its size is their new values.
func causesOf(s *result.StrategyChanges) (all []change) {
	addsWork := func(p *pair) bool { return p.blame(nil) != nil }
	if !s.IsCompared || s.OnlyTraffic || !maps.Equal(s.Before.Question.Replays, s.After.Question.Replays) ||
		slices.ContainsFunc(pairsOf(s.Before.Traffic, s.After.Traffic), addsWork) {
		return nil
	}
	byTable := map[patch.Path][]result.SettingChange{}
	for _, setting := range s.Causes {
		table := topTable(patch.Path(setting.Path))
		byTable[table] = append(byTable[table], setting)
	}
	for _, table := range slices.Sorted(maps.Keys(byTable)) {
		settings := byTable[table]
		name, value := string(table), newValues(table, settings)
		if len(settings) == 1 {
			name, value = settings[0].Path, newValue(settings[0])
		}
		all = append(all, change{name: text.Clean("set " + name), size: size{words: value}})
	}
	return all
}

// topTable returns the workload, the event or else the top-level key that holds the setting at path.
func topTable(path patch.Path) patch.Path {
	keys := path.Keys()
	if len(keys) > 1 && (keys[0] == "workload" || keys[0] == "event") {
		return patch.Key(keys[:2]...)
	}
	return patch.Key(keys[:min(1, len(keys))]...)
}

func newValue(s result.SettingChange) string {
	return text.Clean(cmp.Or(strings.Trim(s.After, `"`), "not set"))
}

// newValues lists the new values of some settings in a table. A list that is too long to read is replaced by a
// checksum, so that an accept line still covers no other values.
func newValues(table patch.Path, settings []result.SettingChange) string {
	const maxWidth = 60
	var values []string
	for _, s := range settings {
		values = append(values, text.Clean(strings.TrimPrefix(s.Path, string(table)+"."))+" = "+newValue(s))
	}
	slices.Sort(values)
	if list := strings.Join(values, ", "); len(list) <= maxWidth || len(values) == 1 {
		return list
	}
	return fmt.Sprintf("%d settings, checksum %.8s", len(values), experiment.Hash(values))
}
