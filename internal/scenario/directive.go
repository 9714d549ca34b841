package scenario

import (
	"cmp"
	"fmt"
	"reflect"
	"strconv"
	"strings"
	"time"

	"hotslot/internal/patch"
	"hotslot/internal/scenario/catalog"
	"hotslot/internal/scenario/schema"
	"hotslot/result"
	"hotslot/sim/network"
	"hotslot/sim/versions"
)

// Directives returns the lines of the servers' configuration that make the changes that led to s.
func (s *Settings) Directives(changes patch.Patch) (lines []string) {
	for _, c := range changes {
		lines = appendNew(lines, s.Directive(c.Path))
	}
	return lines
}

// Directive returns the line of redis.conf (or sentinel.conf) that gives the setting at path the value that it has in
// s, such as "cluster-node-timeout 5000" or "replica-lazy-flush yes". It uses the directive's name in the simulated
// version, and rounds a duration up to the directive's unit.
//
// On a managed service, it returns the provider's parameter instead, which has a single value, with sizes in bytes.
//
// It returns "" if the setting has no directive, or is a switch that s leaves at the version's default.
func (s *Settings) Directive(path patch.Path) string {
	line := Tag(path, "directive")
	name, isRenamed := catalog.ServiceOf(s.Provider()).Parameters[string(path)]
	if line == "" || s.Cluster.GridMembers() > 0 || isRenamed && name == "" {
		return ""
	}
	actual := *s // with the values that 0 stands for
	actual.Node.Maxclients = cmp.Or(s.Node.Maxclients, network.DefaultMaxclients)
	actual.Node.ReplBacklogSize = cmp.Or(s.Node.ReplBacklogSize, s.Cluster.Behavior().Backlog)
	actual.Cluster.Quorum = cmp.Or(s.Cluster.Quorum, s.Cluster.Sentinels/2+1)

	table := reflect.Indirect(reflect.ValueOf(actual.Decoded(string(path.Table()))))
	if !table.IsValid() {
		return ""
	}
	var values []string
	for _, setting := range schema.Settings(table.Type(), "") {
		if setting.Tag("directive") != line || isRenamed && setting.Key != string(path.Base()) {
			continue
		}
		field := reflect.Indirect(table.FieldByIndex(setting.Field.Index))
		if !field.IsValid() {
			return ""
		}
		value := directiveValue(&setting, field.Interface())
		if bytes, isSize := field.Interface().(int64); isSize && s.Provider() != "" {
			value = strconv.FormatInt(bytes, 10)
		}
		values = append(values, value)
	}
	line = cmp.Or(name, line)
	if !versions.AtLeast(s.Cluster.Version, "7.0") {
		line = strings.Replace(line, "busy-reply-threshold", "lua-time-limit", 1)
	}
	if !versions.AtLeast(s.Cluster.Version, "5.0") {
		line = strings.Replace(line, "replica", "slave", 1)
	}
	return line + " " + strings.Join(values, " ")
}

// directiveValue returns the value of a setting in the syntax of redis.conf.
func directiveValue(setting *schema.Setting, value any) string {
	switch value := value.(type) {
	case bool:
		if value {
			return "yes"
		}
		return "no"
	case time.Duration:
		unit, _ := time.ParseDuration("1" + setting.Tag("bare"))
		return strconv.FormatInt(int64((value+unit-1)/unit), 10)
	case int64: // bytes
		unit := ""
		for _, larger := range []string{"kb", "mb", "gb"} {
			if value == 0 || value%1024 != 0 {
				break
			}
			value, unit = value/1024, larger
		}
		return strconv.FormatInt(value, 10) + unit
	}
	return cmp.Or(fmt.Sprint(value), `""`)
}

// Instructions returns what to write in the real system for the changes that led to s.
func (s *Settings) Instructions(changes patch.Patch) result.Instructions {
	out := result.Instructions{Settings: changes, Directives: s.Directives(changes)}
	out.Options, out.Lacking = s.LibraryOptions(changes, nil)
	if out.Options != nil || out.Lacking != nil {
		out.Library = s.LibraryName()
	}
	return out
}

// NeedsRestart reports whether the servers of s must restart for a change of the setting at path.
func (s *Settings) NeedsRestart(path patch.Path) bool {
	if path == "node.io_threads" && s.Cluster.Behavior().IOThreadsAtRuntime {
		return false
	}
	return Tag(path, "restart") == "true"
}
