package reports

import (
	"encoding/json"
	"maps"
	"reflect"
	"slices"
	"strings"

	"hotslot/internal/text"
	"hotslot/result"
)

// describeChanges lists the changes from one strategy to another, including those of from
// that to does not have. Changes with a plain-language description are returned as
// phrases, and the rest as "path = value" settings.
func describeChanges(to, from *result.Strategy) (phrases, settings []string) {
	paths := slices.AppendSeq(slices.Collect(maps.Keys(to.Changes)), maps.Keys(from.Changes))
	slices.Sort(paths)
	for _, path := range slices.Compact(paths) {
		value, old := valueIn(to, from, path), valueIn(from, to, path)
		if reflect.DeepEqual(value, old) {
			continue
		}
		switch phrase := knobPhrase(to, from, path); {
		case phrase != "" && !slices.Contains(phrases, phrase):
			phrases = append(phrases, phrase)
		case phrase != "":
		case value == nil || value == "":
			settings = append(settings, path+" to its default")
		default:
			settings = append(settings, path+" = "+formatSetting(value))
		}
	}
	return phrases, settings
}

// formatSetting formats the value of a setting as JSON.
func formatSetting(value any) string {
	var encoded strings.Builder
	e := json.NewEncoder(&encoded)
	e.SetEscapeHTML(false)
	_ = e.Encode(value) // of all TOML values, only nan and inf fail to encode
	return strings.TrimSpace(encoded.String())
}

// valueIn returns the value in s of a setting that s or other changes, or nil if s leaves
// the setting at its default.
func valueIn(s, other *result.Strategy, path string) any {
	if value, ok := s.Changes[path]; ok {
		return value
	}
	return other.Replaced[path]
}

// knobPhrase describes the change to a setting in the words of its knob. It returns "" if
// there is no such knob.
func knobPhrase(to, from *result.Strategy, path string) string {
	k := knobFor(to, path)
	if k.Value == 0 || k.Value == knobFor(from, path).Value {
		return ""
	}
	if k.Value == 1 && k.Singular != "" {
		return k.Singular
	}
	return strings.ReplaceAll(k.Instruction, "%s", text.Count.Short(k.Value))
}

// knobFor returns the knob for a setting, or the zero Knob if there is none.
// A cache's "entries" setting maps to the knob that enables the cache.
func knobFor(s *result.Strategy, path string) result.Knob {
	if s.Playback != nil {
		for _, l := range s.Playback.Knobs {
			if string(l.Path) == strings.TrimSuffix(path, ".entries") {
				return l
			}
		}
	}
	return result.Knob{}
}
