package cli

import (
	"fmt"
	"strings"

	"hotslot/internal/scenario"
	"hotslot/internal/scenario/schema"
	"hotslot/reports/text"
)

// settingsHint is printed in place of the settings when all topics are listed,
// because the settings would double the length of the output.
func settingsHint() ([][]string, error) {
	return [][]string{{"simulate list settings", "lists all settings with their defaults"},
		{"simulate list settings client", "lists one table; keywords such as ttl or cluster-node-timeout also work"}}, nil
}

// listSettings prints the settings or tables called name. If there are none, it
// prints the settings whose description mentions name.
func (m *Main) listSettings(name string) error {
	tables := formatSettings(func(s *scenario.Setting) bool {
		return strings.Contains("."+s.Path+".", "."+name+".") || s.Matches(name)
	})
	if tables == nil {
		tables = formatSettings(func(s *scenario.Setting) bool {
			return strings.Contains(strings.ToLower(s.Path+" "+s.Text()), strings.ToLower(name))
		})
	}
	if tables == nil {
		return unknownSetting(name)
	}
	return m.print(strings.Join(tables, "\n"))
}

// formatSettings formats the settings for which wanted returns true, with one string
// per TOML table.
func formatSettings(wanted func(*scenario.Setting) bool) (tables []string) {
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

// unknownSetting returns an error that suggests the closest setting or table.
func unknownSetting(name string) error {
	var parts, paths []string // single names, and dotted paths of settings and tables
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

// nearestPath returns the known path that a misspelled path most likely means. It
// matches the first element and then the last, ignoring workload and event names in
// between.
func nearestPath(path string, known []string) (near string) {
	table, _, dotted := strings.Cut(path, ".")
	if !dotted {
		return ""
	}
	var tables, names []string
	for _, k := range known {
		tables = append(tables, strings.Split(k, ".")[0])
	}
	table = schema.Nearest(table, tables)
	byName := map[string]string{}
	for i, k := range known {
		if name := lastName(k); tables[i] == table && byName[name] == "" {
			names, byName[name] = append(names, name), k
		}
	}
	return byName[schema.Nearest(lastName(path), names)]
}

func lastName(path string) string { return path[strings.LastIndexByte(path, '.')+1:] }
