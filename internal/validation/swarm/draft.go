package swarm

import (
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"hotslot/internal/scenario"
)

// A draft is a scenario in the making: settings, in the order of the file.
type draft []setting

// conditions is the table whose values are a list of conditions for all strategies.
const conditions = "thresholds"

// A setting is a line of a table. Those without a key stand for a table without settings.
type setting struct{ table, key, value string }

// String returns the draft as a scenario file.
func (d draft) String() string {
	var b strings.Builder
	var tables []string
	for _, s := range d {
		if !slices.Contains(tables, s.table) {
			tables = append(tables, s.table)
		}
	}
	slices.SortStableFunc(tables, func(x, y string) int { return len(strings.Fields(x)) - len(strings.Fields(y)) }) // "" first
	for _, table := range tables {
		if table != "" {
			fmt.Fprintf(&b, "\n[%s]\n", table)
		}
		list := ""
		for _, s := range d {
			switch {
			case s.table != table || s.key == "":
			case table == conditions:
				list += "  " + s.value + ",\n"
			default:
				fmt.Fprintf(&b, "%s = %s\n", s.key, s.value)
			}
		}
		if list != "" {
			fmt.Fprintf(&b, "\"*\" = [\n%s]\n", list)
		}
	}
	return b.String()
}

// path returns the path of a setting, as errors name it.
func (s *setting) path() string { return strings.TrimPrefix(s.table+"."+s.key, ".") }

// in reports whether a setting is at a path, or within it.
func (s *setting) in(path string) bool {
	return s.path() == path || s.table == path || strings.HasPrefix(s.path(), path+".")
}

// without returns the draft without the settings for which a function is true.
func (d draft) without(is func(*setting) bool) draft {
	return slices.DeleteFunc(slices.Clone(d), func(s setting) bool { return is(&s) })
}

// set returns the draft with settings in the place of those with the same path.
func (d draft) set(settings ...setting) draft {
	for _, s := range settings {
		d = append(d.without(func(o *setting) bool { return o.path() == s.path() }), s)
	}
	return d
}

// parse reads the draft as the command reads a file in a folder.
func (d draft) parse(folder string) (*scenario.Scenario, error) {
	const name = "swarm.toml"
	s, err := scenario.Parse(filepath.Join(folder, name), []byte(d.String()), scenario.Options{})
	if err == nil {
		s.File = name // so that results are the same in any folder
	}
	return s, err
}

// repaired returns the draft without what contradicts the rest, and its scenario. Each mistake names a setting, which
// goes; else its table does. It is false if nothing valid is left.
func (d draft) repaired(folder string) (draft, *scenario.Scenario, bool) {
	for range 100 {
		s, err := d.parse(folder)
		var all scenario.Errors
		if !errors.As(err, &all) {
			return d, s, err == nil
		}
		before, refused := len(d), map[int]bool{}
		for _, e := range all {
			if i := 0; strings.HasPrefix(e.Path, conditions) {
				fmt.Sscanf(e.Path, conditions+`."*"[%d]`, &i)
				refused[i] = true
				continue
			}
			path, _, _ := strings.Cut(e.Path, "[")
			for path != "" {
				left := d.without(func(s *setting) bool { return s.in(path) })
				if len(left) < len(d) {
					d = left
					break
				}
				path = path[:max(0, strings.LastIndexByte(path, '.'))]
			}
		}
		nth := -1
		d = d.without(func(s *setting) bool {
			if s.table == conditions {
				nth++
			}
			return s.table == conditions && refused[nth]
		})
		idle := setting{"cluster", "gossip", "true"}
		if len(d) == before && !slices.Contains(d, idle) { // nothing else is left to do
			d = d.set(idle)
			continue
		}
		if len(d) == before {
			return nil, nil, false
		}
	}
	return nil, nil, false
}
