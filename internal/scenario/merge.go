package scenario

import (
	"slices"
	"strings"

	"hotslot/internal/patch"
	"hotslot/internal/scenario/schema"
	"hotslot/sim/fault"
	"hotslot/workloads"
	"hotslot/workloads/keypattern"
)

// merge returns base with the changes applied. Tables are merged key by key, and other
// values are replaced. Neither argument is modified.
func merge(base, changes *value) *value {
	states := func(key string) bool { return changes.descend([]string{key}) != nil }
	if base.path == "network.latency" && !isTable(base) && states("between") && !states("within") {
		within, both := *base, newTable() // A single latency remains that within a zone.
		within.path += ".within"
		both.set("within", &within)
		base = changes.with(both)
	}
	below, isTable := base.data.(*table)
	above, patchIsTable := changes.data.(*table)
	if patchIsTable && base.file == PatchSource && base.data == patch.Default {
		changes = changes.with(above)
		changes.isWhole = true
	}
	if !isTable || !patchIsTable || changes.isWhole {
		return changes
	}
	merged, named := newTable(), slices.Contains([]string{"workload", "event", "strategy"}, base.path)
	for _, key := range below.keys {
		isObsolete := superseded(key, above) || key == "rate_limit" && replacesPace(below, above)
		if named || !isObsolete {
			merged.set(key, below.values[key])
		}
	}
	for _, key := range above.keys {
		v := above.values[key]
		if old := merged.values[key]; old != nil && key != "mix" {
			// a mix is replaced as a whole because it must sum to 1
			v = merge(old, v)
		}
		merged.set(key, v)
	}
	return base.with(merged)
}

// dropResets returns v without the settings whose value is "", which resets a setting
// to its default. An event's at = "" is kept because it disables the event.
func dropResets(v *value) *value {
	kept := v.filter(func(key string) bool {
		return v.get(key).data != "" || key == "at" && strings.HasPrefix(v.path, "event.")
	})
	for _, key := range kept.table().keys {
		if inner := kept.get(key); isTable(inner) {
			kept.table().set(key, dropResets(inner))
		}
	}
	return kept
}

// isReset reports whether v is a "" that does nothing but reset a shared setting. As in redis.conf, save = "" turns
// snapshots off, and at = "" disables an event.
func isReset(v *value) bool {
	isEventTime := strings.HasPrefix(v.path, "event.") && strings.HasSuffix(v.path, ".at")
	return v.data == patch.Default && v.path != "node.save" && !isEventTime
}

// checkEmptyValues rejects "" in the shared settings, where there is nothing to reset. It usually comes from an unset
// variable in a template.
func (b *binder) checkEmptyValues(v *value) {
	for _, key := range v.table().keys {
		inner := v.get(key)
		if isReset(inner) {
			b.reject(inner,
				`"" resets a setting only in a strategy. Give a value, or remove the line to use the default`)
		}
		b.checkEmptyValues(inner)
	}
}

// exclusiveSettings lists sets of mutually exclusive alternatives. Each alternative
// starts with its main setting, followed by the settings that depend on it.
var exclusiveSettings = [][][]string{
	{{"rate", "arrivals", "clump", "steps", "ramp", "on_off"}, {"workers", "think_time", "pipeline"}, {"speed"}},
	{{"over"}, {"rate_limit"}},
	{{"value_size"}, {"value_sizes"}},
	{{"count"}, {"template", "per_primary"}},
	{{"count"}, {"total_size"}},
	{{"at"}, {"after", "of", "delay"}, {"when", "delay"}},
	{{"slots"}, {"key"}},
	{{"popularity"}, {"tag_weights"}},
	{{"zone_latency"}, {"latency"}},
}

// superseded reports whether changes make the base setting key obsolete. For example,
// rate supersedes workers, a key list supersedes count, and a new kind or action
// supersedes the settings that it does not accept.
func superseded(key string, changes *table) bool {
	for _, all := range exclusiveSettings {
		if !slices.ContainsFunc(all, func(r []string) bool { return slices.Contains(r, key) }) {
			continue
		}
		for _, group := range all {
			if changes.values[group[0]] != nil && !slices.Contains(group, key) {
				return true
			}
		}
	}
	kind := workloads.Kind(changes.text("kind"))
	action := fault.Do(changes.text("do")).Action()
	dependsOnTags := key == "slots" || key == "tag_weights"
	return supersededByKeys(key, changes.values["keys"]) || dependsOnTags && changes.values["tags"] != nil ||
		kind.IsValid() && !kind.Accepts(key) ||
		action.Do != "" && !acceptsSetting(action, key)
}

// replacesPace reports whether changes turn a workload with a rate, workers or bursts into another of the three, for
// which its rate limit would mean something else.
func replacesPace(base, changes *table) bool {
	isGone := func(key string) bool { return base.values[key] != nil && superseded(key, changes) }
	return isGone("rate") || isGone("every")
}

// supersededByKeys reports whether a new value for keys makes the setting key
// obsolete. A list supersedes count, fields and tags. A pattern supersedes fields and
// tags unless it uses them. Both supersede slots.
func supersededByKeys(key string, keys *value) bool {
	if keys == nil || !slices.Contains([]string{"count", "total_size", "fields", "tags", "tag_weights", "slots"}, key) {
		return false
	}
	switch names := keys.data.(type) {
	case []*value:
		return true
	case string:
		verbs := keypattern.Verbs(names)
		isAboutTags := key == "tags" || key == "tag_weights"
		return key == "slots" || isAboutTags && !strings.Contains(verbs, "t") ||
			key == "fields" && !strings.Contains(verbs, "f")
	}
	return false
}

// checkPatch rejects the top-level keys that a strategy may not set and returns the
// rest of changes. Unknown settings inside tables are reported later, when the merged
// tables are decoded.
func (b *binder) checkPatch(changes, base *value) *value {
	b.failIf(!isTable(changes), changes, "%s is not a table of settings", schema.Describe(changes.data))
	left := newTable()
	for _, key := range changes.table().keys {
		v := changes.get(key)
		switch {
		case b.hasTooManyErrors():
		case key == expectKey, key == descriptionKey, key == monthKey: // see loader.strategies
		case key == "workload":
			left.set(key, b.keepKnownNames(v, base.get(key), key))
		case isSetting(key):
			left.set(key, v)
		case slices.Contains([]string{
			"title", "seed", "seeds", "strategy", "assertions", "slo", "basis", "prices",
			"node_types", "vary", "accept", calibrationKey, MeasuredCPUKey,
		}, key):
			b.fail(v, "this is shared by all strategies and cannot be set in one. Move it to the top level")
		default:
			b.fail(v, "unknown setting%s", nearestSetting("", key, nil))
		}
	}
	return changes.with(left)
}

// keepKnownNames rejects the workloads or strategies in changes that base does not
// define and returns the rest of changes. A workload that has a kind, a preset or a parent is new, not misspelled.
func (b *binder) keepKnownNames(changes, base *value, what string) *value {
	return changes.filter(func(name string) bool {
		if b.hasTooManyErrors() {
			return false
		}
		known := base.get(name) != nil || mayBeRecorded(name, base) ||
			what == "workload" && slices.ContainsFunc([]string{"kind", "preset", "part_of"}, changes.get(name).has)
		hint := ""
		if what == "workload" {
			hint = " (to add one, give it a kind)"
		}
		if !known {
			b.fail(changes.get(name), "unknown %s%s%s", what, hint, schema.Suggest(name, base.table().keys))
		}
		return known
	})
}

// appliedChanges returns the values in own that are still in effect in the final settings. Both are at path.
func appliedChanges(own, settings *value, path patch.Path) (changes patch.Patch) {
	if !isTable(own) && own == settings {
		return patch.Set(path, own.plain())
	}
	for _, key := range own.table().keys {
		value, final := own.get(key), settings.get(key)
		switch {
		case final != nil:
			changes = append(changes, appliedChanges(value, final, path.Join(patch.Key(key)))...)
		case value.data == patch.Default:
			changes = append(changes, patch.Change{Path: path.Join(patch.Key(key)), Value: patch.Default})
		}
	}
	return changes
}

// plain returns v without its positions in the file, and with a map[string]any for each table, as results have it.
func (v *value) plain() any {
	switch data := v.data.(type) {
	case *table:
		all := map[string]any{}
		for _, key := range data.keys {
			all[key] = data.values[key].plain()
		}
		return all
	case []*value:
		var all []any
		for _, element := range data {
			all = append(all, element.plain())
		}
		return all
	}
	return v.data
}
