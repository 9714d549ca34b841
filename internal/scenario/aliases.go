package scenario

import (
	"slices"
	"strings"

	"hotslot/internal/alias"
	"hotslot/result"
)

// Deprecations returns a one-line notice, with file and line, for each use of a
// deprecated name in the scenario file or the options.
func (s *Scenario) Deprecations() []string {
	var notices []string
	for _, e := range s.deprecated.sorted() {
		notices = append(notices, e.Error())
	}
	return notices
}

// deprecate records that a deprecated name was used at v.
func (l *loader) deprecate(v *value, r alias.Rename) {
	notice := Error{File: v.file, Line: v.line, Msg: r.Notice()}
	if !slices.Contains(l.scenario.deprecated, notice) {
		l.scenario.deprecated = append(l.scenario.deprecated, notice)
	}
}

// applyAliases replaces deprecated settings, values and actions in v, in place.
// keys is the path from the root of the file to v.
//
// It must run before tables are merged, so that a strategy or a flag can
// override a setting that the file spells differently.
func (l *loader) applyAliases(v *value, keys []string) {
	switch data := v.data.(type) {
	case *table:
		for i, key := range data.keys {
			child := data.values[key]
			if r, ok := lookupAlias(alias.Setting, keys, key); ok {
				if data.values[r.New] != nil {
					l.fail(child, "%s is the deprecated name of %s, which is also set. Remove %[1]s", key, r.New)
					data.keys = slices.Delete(data.keys, i, i+1)
					delete(data.values, key)
					l.applyAliases(v, keys)
					return
				}
				l.deprecate(child, r)
				delete(data.values, key)
				child.oldKey, key = key, r.New
				data.keys[i], data.values[key] = key, child
			}
			l.applyAliases(child, append(slices.Clip(keys), key))
		}
	case []*value:
		for _, element := range data {
			l.applyAliases(element, keys)
		}
	case string:
		r, ok := lookupAlias(alias.Value, keys, data)
		if aliasScope(keys) == "event.NAME.do" {
			r, ok = alias.Lookup(alias.Action, "", data)
		}
		if ok {
			l.deprecate(v, r)
			v.oldText, v.data = data, r.New
		}
	}
}

// applyTriggerAliases replaces deprecated timeline kinds in the after settings
// of a strategy's events. The name of an event takes precedence over a kind.
func (l *loader) applyTriggerAliases(events *value) {
	for _, name := range events.table().keys {
		event := events.get(name).table()
		after := event.text("after")
		if r, ok := alias.Lookup(alias.TimelineKind, "", after); ok && events.get(after) == nil {
			l.deprecate(event.values["after"], r)
			event.set("after", event.values["after"].with(r.New))
		}
	}
}

// applyWindowAliases replaces deprecated timeline kinds in the window and the
// event selector of q, unless a scenario event has the same name.
func (l *loader) applyWindowAliases(at *value, q *result.Quantity, events []string) {
	resolve := func(name string) string {
		r, ok := alias.Lookup(alias.TimelineKind, "", name)
		if !ok || slices.Contains(events, name) {
			return name
		}
		l.deprecate(at, r)
		return r.New
	}
	q.Window.FromEvent, q.Window.ToEvent = resolve(q.Window.FromEvent), resolve(q.Window.ToEvent)
	if name, ok := q.Selector["event"]; ok {
		q.Selector["event"] = resolve(name)
	}
}

// resolve returns the current spelling of name and records whether it was
// deprecated.
func (p *thresholdParser) resolve(kind alias.Kind, name string) string {
	r, ok := alias.Lookup(kind, "", name)
	if !ok {
		return name
	}
	p.renamed = append(p.renamed, r)
	return r.New
}

// aliasScope converts the keys of a table or setting to a scope of the alias
// table. For example, strategy.a.workload.reads becomes workload.NAME.
func aliasScope(keys []string) string {
	switch {
	case len(keys) > 2 && keys[0] == "strategy":
		keys = keys[2:]
	case len(keys) > 1 && keys[0] == "vary":
		keys = keys[1:]
	}
	if len(keys) > 1 && (keys[0] == "workload" || keys[0] == "event") {
		keys = slices.Concat(keys[:1], []string{"NAME"}, keys[2:])
	}
	return strings.Join(keys, ".")
}

// clientScope returns the client scope that a proxy scope inherits its
// settings from. Other scopes are returned unchanged.
func clientScope(scope string) string {
	if rest, ok := strings.CutPrefix(scope, "proxy"); ok {
		return "client" + rest
	}
	return scope
}

// lookupAlias returns the alias table's entry for name in the table or setting whose path
// is keys.
func lookupAlias(kind alias.Kind, keys []string, name string) (alias.Rename, bool) {
	scope := aliasScope(keys)
	if r, ok := alias.Lookup(kind, scope, name); ok {
		return r, true
	}
	return alias.Lookup(kind, clientScope(scope), name)
}

// originalPath returns the path of a setting as it was spelled before any
// rename. Random streams are named after it, so that renaming a setting does
// not change results.
func originalPath(path string) string {
	keys := strings.Split(path, ".")
	original := make([]string, len(keys))
	for i, key := range keys {
		scope := aliasScope(keys[:i])
		name, _, _ := strings.Cut(key, "[")
		original[i] = alias.Original(clientScope(scope), alias.Original(scope, name)) + key[len(name):]
	}
	return strings.Join(original, ".")
}
