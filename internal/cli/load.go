package cli

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/dustin/go-humanize/english"

	"hotslot/internal/experiment"
	"hotslot/internal/importer"
	"hotslot/internal/scenario"
	"hotslot/internal/scenario/schema"
	"hotslot/result"
)

// extension is that of scenario files.
const extension = ".toml"

// A misuse is an error about an argument that cannot be a scenario.
type misuse string

// Error implements error.
func (m misuse) Error() string { return string(m) }

// read reads the scenario that arg names: a file, or else a built-in scenario.
func read(arg string, opts scenario.Options) (*scenario.Scenario, error) {
	if file, ok := builtinFor(arg); ok {
		return readBuiltin(file, opts)
	}
	s, err := scenario.Read(arg, opts)
	if err != nil {
		return nil, explainFile(arg, err)
	}
	return s, nil
}

// load reads all scenario files and prints all mistakes in them. Scenarios with mistakes are nil.
func (m *Main) load(files []string, opts scenario.Options) (loaded []*scenario.Scenario, status exit) {
	for _, file := range files {
		if _, ok := builtinFor(file); ok {
			m.warn("using the built-in scenario %s", file)
		}
		s, err := read(file, opts)
		if err != nil {
			m.tellOf(err, file, len(files) > 1)
			status = worse(status, exitOf(err))
		} else {
			m.warnOfOverrides(file, s)
		}
		loaded = append(loaded, s)
	}
	return loaded, status
}

// tellOf prints the mistakes in a file as compilers do. If a flag is wrong for one of
// several files, it names that file.
func (m *Main) tellOf(err error, file string, several bool) {
	var all scenario.Errors
	if !errors.As(err, &all) {
		m.fail(err)
		return
	}
	for _, e := range all {
		if several && e.File != file {
			e.Msg += " (in " + file + ")"
		}
		fmt.Fprintln(m.Stderr, e)
	}
}

// explainFile replaces the error of a file that cannot be a scenario by a remedy.
func explainFile(file string, err error) error {
	info, statErr := os.Stat(file)
	switch {
	case errors.As(err, new(scenario.Errors)):
		if statErr == nil && info.Mode().IsRegular() && info.Size() == 0 {
			return misuse(file + " is empty")
		}
		if text, _ := os.ReadFile(file); isClusterNodes(string(text)) {
			return misuse(file + " is CLUSTER NODES output, not a scenario. To plan slot migrations: " +
				commandLine("plan", "rebalance", "--nodes", file))
		}
	case errors.Is(err, fs.ErrNotExist) && file == "-":
		return misuse("a scenario cannot be read from standard input. Save it to a file")
	case errors.Is(err, fs.ErrNotExist):
		hint := siblingOf(file)
		if near := schema.Near(stem(file), builtinNames()); hint == "" && near != "" {
			hint = fmt.Sprintf(". Did you mean the built-in scenario %q?", near)
		}
		return misuse(file + " does not exist" + hint)
	case statErr == nil && info.IsDir():
		return misuse(file + " is a directory. To use the scenarios in it: " + filepath.Join(file, "*"+extension))
	}
	return err
}

func isClusterNodes(text string) bool {
	e := importer.NewEvidence()
	return e.ReadFrom("", strings.NewReader(text)) == nil && len(e.Nodes) > 0
}

// siblingOf suggests the scenario in a file's folder with the nearest name; "" if none is near.
func siblingOf(file string) string {
	folder := filepath.Dir(file)
	entries, err := os.ReadDir(folder)
	if err != nil {
		return "" // there is no such folder either
	}
	var names []string
	for _, e := range entries {
		if filepath.Ext(e.Name()) == extension {
			names = append(names, stem(e.Name()))
		}
	}
	if near := schema.Near(stem(file), names); near != "" {
		return fmt.Sprintf(". Did you mean %q?", filepath.Join(folder, near+extension))
	}
	return ""
}

// stem returns a scenario's name: that of its file without folder and extension.
func stem(file string) string { return strings.TrimSuffix(filepath.Base(file), extension) }

// warnOfOverrides warns if flags replaced settings that distinguish the
// strategies of s.
func (m *Main) warnOfOverrides(file string, s *scenario.Scenario) {
	for _, warning := range s.Overrides() {
		m.warn("warning: %s: %s", file, warning)
	}
}

// idleStrategies returns the names of the strategies in r that measured no
// operations even though they have workloads in s.
func idleStrategies(s *scenario.Scenario, r *result.Result) (names []string) {
	for i := range r.Strategies {
		got := &r.Strategies[i]
		j := slices.IndexFunc(s.Strategies, func(st scenario.Strategy) bool { return st.Name == got.Name })
		if got.NoOperations() && j >= 0 && len(s.Strategies[j].Settings.Workloads) > 0 {
			names = append(names, got.Name)
		}
	}
	return names
}

// warnIfIdle warns about the strategies that idleStrategies returns.
func (m *Main) warnIfIdle(file string, s *scenario.Scenario, r *result.Result) {
	if idle := idleStrategies(s, r); idle != nil {
		m.warn("warning: %s: %s %s: %v", file, english.PluralWord(len(idle), "strategy", ""),
			strings.Join(idle, ", "), experiment.ErrNoOperations)
	}
}

// checkOneStrategy returns an error if --strategy selected more than one strategy
// for a command that runs only one. A single name does so if [vary] expands it.
func checkOneStrategy(s *scenario.Scenario, selected []string) error {
	if len(selected) == 0 || len(s.Strategies) == 1 {
		return nil
	}
	var names []string
	for _, strategy := range s.Strategies {
		names = append(names, strategy.Name)
	}
	return fmt.Errorf("--strategy: this command runs a single strategy. Choose one of: %s", strings.Join(names, ", "))
}

// recordingsOf returns one workload for each distinct recording that s replays.
func recordingsOf(s *scenario.Scenario) (workloads []scenario.Workload) {
	for _, strategy := range s.Strategies {
		for _, w := range strategy.Settings.Workloads {
			seen := func(other scenario.Workload) bool { return other.Recording == w.Recording }
			if w.Recording != nil && !slices.ContainsFunc(workloads, seen) {
				workloads = append(workloads, w)
			}
		}
	}
	return workloads
}
