package cli

import (
	"fmt"
	"slices"
	"strings"

	"hotslot/internal/scenario"
	"hotslot/internal/scenario/schema"
)

// listSettings lists settings with their defaults, by TOML table. A keyword selects the
// settings or tables of that name or, if there are none, the settings whose description
// mentions it. The keyword "advanced" selects the advanced settings.
func listSettings(sel selection) ([]section, error) {
	if sel.isShort() {
		sections := settingSections((*scenario.Setting).Summary, func(s *scenario.Setting) bool { return s.Common })
		sections[0].rows = slices.Insert(sections[0].rows, 0, []string{"SETTING", "DEFAULT", "DESCRIPTION"})
		return append(sections, moreNote("settings", len(slices.Concat(scenario.AllSettings()...)), "retry")), nil
	}
	named := func(s *scenario.Setting) bool {
		isInPath := strings.Contains("."+s.Path+".", "."+sel.keyword+".")
		return isInPath || s.Matches(sel.keyword) || s.Advanced && sel.keyword == "advanced"
	}
	if sections := settingSections((*scenario.Setting).Text, named); sel.keyword != "" && sections != nil {
		return sections, nil
	}
	sections := settingSections((*scenario.Setting).Text, func(s *scenario.Setting) bool {
		return sel.includes(s.Common, s.Path, s.Text())
	})
	if sections == nil {
		return nil, unknownSetting(sel.keyword)
	}
	return sections, nil
}

// settingSections returns the wanted settings, with one section per TOML table and a last one for those that
// are advanced.
func settingSections(
	describe func(*scenario.Setting) string, wanted func(*scenario.Setting) bool,
) (sections []section) {
	advanced := section{title: "Advanced settings, which may change in a minor release"}
	for _, settings := range scenario.AllSettings() {
		var rows [][]string
		for _, s := range settings {
			switch row := []string{s.Path, s.Default, describe(&s)}; {
			case !wanted(&s):
			case s.Advanced:
				advanced.rows = append(advanced.rows, row)
			default:
				rows = append(rows, row)
			}
		}
		if rows != nil {
			sections = append(sections, section{rows: rows})
		}
	}
	if advanced.rows != nil {
		sections = append(sections, advanced)
	}
	return sections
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
