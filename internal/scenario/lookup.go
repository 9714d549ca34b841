package scenario

import (
	"reflect"
	"slices"
	"strings"
	"time"

	"hotslot/internal/patch"
	"hotslot/internal/scenario/schema"
	"hotslot/sim"
)

// Lookup returns the documentation of the setting at path or, for an entry such as "client.refresh_on.MOVED", of the
// setting that contains it. It returns nil if there is none, or if path is that of a workload or an event.
func Lookup(path patch.Path) *Setting {
	for ; strings.Contains(string(path), "."); path = path.Table() {
		for _, table := range allSettings() {
			if i := slices.IndexFunc(table, func(s Setting) bool { return s.Path == string(path) }); i >= 0 {
				return new(table[i])
			}
		}
	}
	return nil
}

// Value returns the value in s of a setting of the cluster, the nodes, the clients or another such table: a bool, an
// int, a float64, a string, a [time.Duration] or [patch.Bytes]. It returns nil if the setting has a syntax of its own,
// or is left to the server version.
func (s *Settings) Value(path patch.Path) any {
	field, unit := fieldAt(reflect.ValueOf(s).Elem(), path)
	switch kind := field.Kind(); {
	case kind == reflect.Bool:
		return field.Bool()
	case kind == reflect.String:
		return field.String()
	case kind == reflect.Int:
		return int(field.Int())
	case kind == reflect.Float64 && unit == "":
		return field.Float()
	case kind == reflect.Int64 && unit == "bytes":
		return patch.Bytes(field.Int())
	case kind == reflect.Int64 && field.Type() == reflect.TypeFor[time.Duration]():
		return time.Duration(field.Int())
	}
	return nil
}

// Decoded returns the field that holds the setting at path or, if it has none of its own, the smallest struct or map
// that it is decoded into. It returns nil if that is not part of s.
func (s *Settings) Decoded(path string) any {
	keys := strings.Split(path, ".")
	v := reflect.ValueOf(s).Elem()
	switch {
	case !isSetting(keys[0]), path == "client.split" && s.Applications != nil: // They have another default.
		return nil
	case keys[0] == "event" && len(keys) > 1:
		for _, e := range s.Events {
			if e.Name == keys[1] {
				return e
			}
		}
		return nil
	case keys[0] == "workload" && len(keys) > 1:
		all := slices.Concat(s.Workloads, s.Recorded())
		i := slices.IndexFunc(all, func(w Workload) bool { return w.Name == keys[1] })
		if i < 0 {
			return nil
		}
		v, keys = reflect.ValueOf(all[i]), keys[2:]
	}
	table := v
	for _, key := range keys {
		inner := reflect.Indirect(v)
		if inner.Kind() != reflect.Struct {
			break
		}
		if inner.Type() == reflect.TypeFor[sim.Distribution]() { // A table in its place sets other fields too.
			return table.Interface()
		}
		settings := schema.Settings(inner.Type(), "")
		i := slices.IndexFunc(settings, func(s schema.Setting) bool { return s.Key == key })
		if i < 0 {
			break
		}
		table, v = v, inner.FieldByIndex(settings[i].Field.Index)
	}
	return v.Interface()
}

// fieldAt returns the setting at path within table, and its unit. It returns the zero Value if there is none.
func fieldAt(table reflect.Value, path patch.Path) (field reflect.Value, unit string) {
	field = table
	name := ""
	for _, key := range path.Keys() {
		switch field.Kind() {
		case reflect.Struct:
			settings := schema.Settings(field.Type(), name)
			i := slices.IndexFunc(settings, func(s schema.Setting) bool { return s.Key == key })
			if i < 0 {
				return reflect.Value{}, ""
			}
			field, unit = field.FieldByIndex(settings[i].Field.Index), settings[i].Tag("unit")
		case reflect.Map:
			field = field.MapIndex(reflect.ValueOf(key))
		case reflect.Slice:
			all, _ := field.Interface().([]Workload)
			field = reflect.ValueOf((&Settings{Workloads: all}).Workload(key))
		default:
			return reflect.Value{}, ""
		}
		field, name = reflect.Indirect(field), key
	}
	return field, unit
}

// Applies reports whether the setting at path, which is not that of a workload or an event, can affect a run of s.
func (s *Settings) Applies(path patch.Path) bool {
	return usage{Settings: s, path: string(path), setting: string(path)}.unmetRequirement() == ""
}
