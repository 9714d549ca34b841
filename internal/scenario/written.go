package scenario

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"hotslot/internal/patch"
	"hotslot/result"
)

// Basis says how the values in a scenario were obtained. It does not affect a run. A
// capacity review tries other values for a guess.
// Every verdict starts with the caveats in its Evidence, and is inconclusive if an input there is invented.
type Basis struct {
	Measured []string `toml:"measured" about:"paths of the settings or tables that were measured, such as [\"node.costs.speed\"]; simulate review does not vary them"`
	Guessed  []string `toml:"guessed" about:"paths of the settings or tables that are guesses, such as [\"network.latency\"]; simulate review tries other values for them"`
	result.Evidence
}

// resolveBasisNames replaces each basis_name in the paths of [basis] with the name of its workload. If a
// table has been copied, the one that still has that name counts, or else the first.
func (l *loader) resolveBasisNames() {
	all, names := l.file.get("workload"), map[string]string{}
	for _, name := range all.table().keys {
		if alias := all.get(name).table().text("basis_name"); alias != "" && (names[alias] == "" || alias == name) {
			names[alias] = name
		}
	}
	resolve := func(path string) string {
		parts := strings.SplitN(path, ".", 3)
		if len(parts) > 1 && parts[0] == "workload" && names[parts[1]] != "" {
			parts[1] = names[parts[1]]
		}
		return strings.Join(parts, ".")
	}
	b := &l.scenario.Basis
	for _, paths := range [][]string{b.Measured, b.Guessed} {
		for i := range paths {
			paths[i] = resolve(paths[i])
		}
	}
	for _, in := range b.Inputs {
		for _, c := range in.Cases {
			for i := range c.Set {
				c.Set[i].Path = patch.Path(resolve(string(c.Set[i].Path)))
			}
		}
	}
}

// checkBasis checks that each path in [basis] is set in the file and listed only once.
func (l *loader) checkBasis() {
	seen := map[string]bool{}
	for _, list := range []struct {
		key   string
		paths []string
	}{{"basis.measured", l.scenario.Basis.Measured}, {"basis.guessed", l.scenario.Basis.Guessed}} {
		for _, path := range list.paths {
			at := l.root.at(list.key)
			l.failIf(!l.root.has(path) && !l.file.has(path), at,
				"the scenario does not set %q. Set it, or remove it from this list", path)
			l.failIf(seen[path], at, "%q is listed twice in [basis]. Remove one", path)
			seen[path] = true
		}
	}
}

// of returns the basis of the setting at path, or else that of the closest table around it.
func (b *Basis) of(path string) result.Basis {
	for ; path != ""; path = path[:max(0, strings.LastIndexByte(path, '.'))] {
		switch {
		case slices.Contains(b.Measured, path):
			return result.Measured
		case slices.Contains(b.Guessed, path):
			return result.Guessed
		}
	}
	return result.Stated
}

// A Written is a setting as the user gave it, in the file or on the command line.
type Written struct {
	Value string       // without quotes; a table or list is shown as its comma-separated entries
	Basis result.Basis // Measured or Guessed if [Basis] says so, and otherwise Stated
}

// Written returns the setting at path in the named strategy. It reports false if the
// setting is left at its default.
func (s *Scenario) Written(strategy string, setting patch.Path) (Written, bool) {
	path := string(setting)
	tree := s.trees[strategy]
	if patch.Path("prices").Contains(setting) { // shared by all strategies
		tree = s.trees[""]
	}
	if tree == nil || !tree.has(path) {
		return Written{}, false
	}
	v := tree.find(path)
	w := Written{Value: v.display(), Basis: result.Stated}
	// A basis describes the value at its own path, not one that replaces it.
	for _, from := range []string{path, "strategy." + cmp.Or(s.input.variant.Base, strategy) + "." + path} {
		if own := s.input.root.find(from); own != nil && own.file == v.file && own.line == v.line {
			w.Basis = s.Basis.of(from)
		}
	}
	if v.isGuess {
		w.Basis = result.Guessed
	}
	if s.Calibration.Path != "" && v.file == s.Calibration.Path {
		w.Basis = result.Measured
	}
	return w, true
}

// Stated returns every setting of the named strategy that is not left at its default. The settings of an application
// appear as those of its workloads.
func (s *Scenario) Stated(strategy string) patch.Patch { return s.trees[strategy].leaves() }

// display formats v for [Written.Value].
func (v *value) display() string {
	var entries []string
	switch data := v.data.(type) {
	case *table:
		for _, key := range data.keys {
			entries = append(entries, key+" "+data.values[key].display())
		}
	case []*value:
		for _, element := range data {
			entries = append(entries, element.display())
		}
	default:
		return fmt.Sprint(data)
	}
	return strings.Join(entries, ", ")
}

// Line returns the line of the file that sets the setting at path, or 0 if none does.
func (s *Scenario) Line(path string) int {
	if v := s.trees[""].find(path); v != nil && !strings.HasPrefix(v.file, "--") {
		return v.line
	}
	return 0
}
