package scenario

import (
	"fmt"
	"reflect"
	"slices"
	"strings"

	"hotslot/internal/patch"
	"hotslot/internal/tomlindex"
)

// checkOverrides compares what a strategy sets itself (own) with its final
// settings, after command-line overrides.
//
// Overriding a value from [vary] is an error, because the strategy's name would
// state a value that it no longer has. Overriding one of the strategy's own
// settings is allowed, but is recorded for [Scenario.Overrides].
func (l *loader) checkOverrides(strategy string, own, final *value, path string) {
	if isTable(own) {
		for _, key := range own.table().keys {
			l.checkOverrides(strategy, own.get(key), final, tomlindex.Join(path, key))
		}
		return
	}
	now := final.find(path)
	if now == own || now != nil && reflect.DeepEqual(now.data, own.data) {
		return
	}
	if !strings.HasPrefix(own.path, "vary.") {
		l.scenario.overridden = append(l.scenario.overridden, override{path, strategy})
		return
	}
	if !slices.Contains(l.reportedSweeps, path) {
		l.reportedSweeps = append(l.reportedSweeps, path)
		flag := "--set"
		if now != nil && strings.HasPrefix(now.file, "--") {
			flag = now.file
		}
		l.failFlag(flag, "cannot override %s, because the scenario sweeps it in [vary]. "+
			"Remove it from [vary], or choose other values with --set 'vary.%[1]s=[...]'", path)
	}
}

// An override is a strategy's own setting that the command line replaced.
type override struct{ path, strategy string }

// Overrides returns a warning for each setting where the command line changed
// what a strategy sets itself, so that the strategy's name may now mislead.
func (s *Scenario) Overrides() (warnings []string) {
	var paths []string
	strategies := map[string][]string{}
	for _, o := range s.overridden {
		if strategies[o.path] == nil {
			paths = append(paths, o.path)
		}
		strategies[o.path] = append(strategies[o.path], o.strategy)
	}
	for _, path := range paths {
		warnings = append(warnings,
			fmt.Sprintf("the command line overrides %s, which these strategies set themselves: %s",
				path, strings.Join(strategies[path], ", ")))
	}
	for _, path := range s.sweeps {
		if s.scaled && strings.HasPrefix(path, "workload.") &&
			(strings.HasSuffix(path, ".rate") || strings.HasSuffix(path, ".workers")) {

			warnings = append(warnings, fmt.Sprintf(
				"--load also multiplies %s, but the strategy names show the original values from [vary]", path))
		}
	}
	return warnings
}

// Sweeps reports whether [vary] sweeps the setting at path, or a setting in the
// table at path.
func (s *Scenario) Sweeps(path patch.Path) bool {
	return slices.ContainsFunc(s.sweeps, func(swept string) bool { return path.Contains(patch.Path(swept)) })
}
