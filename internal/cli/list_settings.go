package cli

import (
	"fmt"
	"strings"

	"hotslot/internal/scenario"
	"hotslot/internal/scenario/schema"
	"hotslot/reports/text"
)

// pointToSettings replaces the settings in the list of all topics, which would be twice as long.
func pointToSettings() ([][]string, error) {
	return [][]string{{"simulate list settings", "all of them, with defaults"},
		{"simulate list settings client", "those of a table, or of a word such as ttl or cluster-node-timeout"}}, nil
}

// listSettings prints the settings: those of a table or of a name or, if there are none, those that speak of it.
func (m *Main) listSettings(name string) error {
	tables := settingsWith(func(s *scenario.Setting) bool {
		return strings.Contains("."+s.Path+".", "."+name+".") || s.Called(name)
	})
	if tables == nil {
		tables = settingsWith(func(s *scenario.Setting) bool {
			return strings.Contains(strings.ToLower(s.Path+" "+s.Text()), strings.ToLower(name))
		})
	}
	if tables == nil {
		return unknownSetting(name)
	}
	return m.print(strings.Join(tables, "\n"))
}

// settingsWith lays out the settings for which a function is true, table by table.
func settingsWith(wanted func(*scenario.Setting) bool) (tables []string) {
	for _, settings := range scenario.AllSettings() {
		var rows [][]string
		for _, s := range settings {
			if wanted(&s) {
				rows = append(rows, []string{s.Path, s.Default, s.Text()})
			}
		}
		if rows != nil {
			tables = append(tables, text.Columns(rows))
		}
	}
	return tables
}

// unknownSetting suggests the nearest setting, or table.
func unknownSetting(name string) error {
	var parts, paths []string // paths: of settings and of the tables that they are in
	for _, settings := range scenario.AllSettings() {
		for _, s := range settings {
			names := strings.Split(s.Path, ".")
			parts = append(parts, names...)
			for i := 2; i <= len(names); i++ {
				paths = append(paths, strings.Join(names[:i], "."))
			}
		}
	}
	if near := nearestPath(name, paths); near != "" {
		return fmt.Errorf("unknown setting %q. Did you mean %q?", name, near)
	}
	return fmt.Errorf("unknown setting %q%s", name, schema.Suggest(name, parts))
}

// nearestPath returns the setting that a path with a mistake means: in the table with the most similar name, the one
// with the most similar name. The names of workloads and events do not matter.
func nearestPath(path string, known []string) (near string) {
	table, _, dotted := strings.Cut(path, ".")
	if !dotted {
		return ""
	}
	var tables, names []string
	for _, k := range known {
		tables = append(tables, strings.Split(k, ".")[0])
	}
	table = schema.Near(table, tables)
	byName := map[string]string{}
	for i, k := range known {
		if name := lastName(k); tables[i] == table && byName[name] == "" {
			names, byName[name] = append(names, name), k
		}
	}
	return byName[schema.Near(lastName(path), names)]
}

func lastName(path string) string { return path[strings.LastIndexByte(path, '.')+1:] }
