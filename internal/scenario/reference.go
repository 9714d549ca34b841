package scenario

import (
	"reflect"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"hotslot/internal/quote"
	"hotslot/internal/scenario/schema"
	"hotslot/sim"
	"hotslot/sim/fault"
)

// A Setting is something that a scenario file can set.
type Setting struct {
	Path        string   // such as "client.cache.ttl"; NAME stands for a name that the file chooses
	Default     string   // as a file has it; "" if there is none
	Range       string   // such as "1 to 1000", or the choices; "" if any value will do
	Type        string   // "duration", "distribution", "bytes", "bytes/s", "/s", "share", "bool", "int", "float" or "text"; else ""
	Choices     []string // all of them; nil: it is no name
	Only        []string // kinds of workloads, or actions of events, that have it; empty: all
	Synonyms    []string // other words for it
	Description string   // one line
}

// Text returns the meaning with what has the setting before it, if that is not all, and the range behind it.
func (s *Setting) Text() string {
	text := s.Description
	if n := len(s.Only); n > 0 && n <= 3 && !strings.HasPrefix(text, s.Only[0]+":") {
		text = strings.Join(s.Only, ", ") + ": " + text
	}
	if s.Range != "" {
		text += " [" + s.Range + "]"
	}
	return text
}

// Matches reports whether a name means the setting: its path or the end of it, another word for it, or the name in
// parentheses that Redis has for it. Redis has had "slave" for "replica".
func (s *Setting) Matches(name string) bool {
	normalize := func(text string) string {
		return strings.NewReplacer("(--", "(", "-", "_", "slave", "replica").Replace(text)
	}
	name = strings.ToLower(normalize(strings.TrimLeft(name, "-")))
	return strings.HasSuffix("."+s.Path, "."+name) || slices.Contains(s.Synonyms, name) ||
		strings.Contains(normalize(s.Description), "("+name+")")
}

// AllSettings returns the settings of a file, table by table.
func AllSettings() [][]Setting { return slices.Clone(allSettings()) }

var allSettings = sync.OnceValue(func() [][]Setting {
	top := describe("", "", reflect.TypeFor[Scenario]())
	for _, s := range describe("", "", reflect.TypeFor[Settings]()) {
		if !strings.Contains(s.Path, ".") {
			top = append(top, s)
		}
	}
	top = append(top,
		Setting{Path: "strategy.NAME.*",
			Description: "overrides duration, warmup or any setting below for one strategy, using the same path"},
		Setting{Path: "vary.*",
			Description: "list of values for any setting below, such as cluster.primaries = [3, 6]; every strategy runs with each value"},
		Setting{Path: "thresholds.NAME",
			Description: `conditions that the named strategy must meet ("*" for all strategies), such as ["p99 < 2ms"]; see simulate list metrics`})
	tables := [][]Setting{top}
	for _, s := range append(schema.Settings(reflect.TypeFor[Scenario](), ""), schema.Settings(reflect.TypeFor[Settings](), "")...) {
		switch t := s.Field.Type; {
		case t == reflect.TypeFor[[]Workload]():
			tables = append(tables, describe("workload.NAME.", "", reflect.TypeFor[workloadTable]()))
		case t == reflect.TypeFor[[]fault.Event]():
			tables = append(tables, describe("event.NAME.", "", reflect.TypeFor[eventTable]()))
		case schema.IsTable(t):
			tables = append(tables, describe(s.Key+".", s.Key, t))
		}
	}
	return tables
})

// describe returns the settings of a table and of those within it. Of a proxy it leaves out what is the same as for
// clients.
func describe(path, name string, t reflect.Type) (all []Setting) {
	for _, s := range schema.Settings(t, name) {
		inner := s.Field.Type
		if inner.Kind() == reflect.Pointer {
			inner = inner.Elem()
		}
		shared := name == "proxy" && len(s.Field.Index) > 1 && s.Field.Tag.Get("about-proxy") == ""
		if s.Tag("about") != "" && !shared {
			all = append(all, Setting{Path: path + s.Key, Default: formatDefault(&s, path), Range: s.Tag("range"),
				Type: settingType(&s), Choices: settingChoices(&s), Only: s.Words("only"), Synonyms: s.Words("also"), Description: s.Tag("about")})
			last := &all[len(all)-1]
			if choices := settingChoices(&s); len(choices) > 10 {
				last.Range = "simulate list " + s.Tag("list")
			} else if choices != nil {
				last.Range = strings.Join(choices, ", ")
			}
			if path == "event.NAME." {
				last.Only = actionsWith(s.Key)
			}
		}
		if schema.IsTable(inner) && path != "" && !shared {
			all = append(all, describe(path+s.Key+".", s.Key, inner)...)
		}
	}
	if name == "proxy" {
		all = append(all, Setting{Path: "proxy.*",
			Description: "client settings that control how the proxy talks to the nodes, such as read_from, retries or cache"})
	}
	return all
}

// settingType says which values a setting takes; "" if they have a notation of their own.
func settingType(s *schema.Setting) string {
	t := s.Field.Type
	if t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	switch {
	case s.Tag("unit") != "":
		return s.Tag("unit")
	case t == reflect.TypeFor[time.Duration]():
		return "duration"
	case t == reflect.TypeFor[sim.Distribution]():
		return "distribution"
	case t.Kind() == reflect.Bool:
		return "bool"
	case t.Kind() == reflect.Int, t == reflect.TypeFor[Replicas]():
		return "int"
	case t.Kind() == reflect.Float64:
		return "float"
	case t.Kind() == reflect.String:
		return "text"
	}
	return ""
}

// settingChoices returns the names of which a setting is one; none if it is no name.
func settingChoices(s *schema.Setting) []string {
	if topic := s.Tag("list"); topic != "" {
		return listChoices(topic)
	}
	return s.Words("choices")
}

// actionsWith returns the actions that have a setting of events; none if all have it.
func actionsWith(key string) (names []string) {
	for _, a := range Actions() {
		if slices.Contains(a.Keys, key) {
			names = append(names, a.Name)
		}
	}
	return names
}

// formatDefault returns the default of a setting as a file has it. Named tables have too many settings that are off to
// say so of each.
func formatDefault(s *schema.Setting, path string) string {
	text, t := s.Tag("default"), s.Field.Type
	if text == "" && !strings.Contains(path, "NAME") {
		switch t.Kind() {
		case reflect.Bool:
			text = "false"
		case reflect.Int, reflect.Int64, reflect.Float64:
			text = "0"
		}
	}
	if text == "" {
		return ""
	}
	if _, err := strconv.ParseFloat(text, 64); err == nil && t.Kind() != reflect.String || t.Kind() == reflect.Bool {
		return text
	}
	return quote.TOML(text)
}
