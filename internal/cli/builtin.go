package cli

import (
	"io/fs"
	"os"
	"path"
	"slices"
	"strings"

	"hotslot/internal/scenario"
	"hotslot/scenarios"
)

// builtinNames returns the names of the built-in scenarios, such as "hot-counter"
// and "lessons/counter". The examples come first, led by the featured ones.
func builtinNames() []string {
	names := scenarios.Examples()
	nested, _ := fs.Glob(scenarios.FS, "*/*"+scenarioExt) // the pattern is valid
	for _, file := range nested {
		names = append(names, strings.TrimSuffix(file, scenarioExt))
	}
	return names
}

// findBuiltin returns the path in scenarios.FS of the named built-in scenario.
// The directory may be omitted if the rest of the name is unique.
func findBuiltin(name string) (file string, ok bool) {
	names := builtinNames()
	if slices.Contains(names, name) {
		return name + scenarioExt, true
	}
	names = slices.DeleteFunc(names, func(n string) bool { return path.Base(n) != name })
	if len(names) != 1 {
		return "", false
	}
	return names[0] + scenarioExt, true
}

// builtinFor returns the built-in scenario that a command-line argument refers
// to. A local file of the same name takes precedence. An argument that ends in
// .toml never matches, so a deleted file cannot be mistaken for a built-in.
func builtinFor(arg string) (file string, ok bool) {
	if info, err := os.Stat(arg); err == nil && !info.IsDir() {
		return "", false
	}
	return findBuiltin(arg)
}

// readBuiltin reads the scenario at file in scenarios.FS.
func readBuiltin(file string, opts scenario.Options) (*scenario.Scenario, error) {
	text, err := scenarios.FS.ReadFile(file)
	if err != nil {
		return nil, err
	}
	opts.FS = builtinFiles{}
	return scenario.Parse(file, text, opts)
}

// builtinFiles holds the files of the built-in scenarios, and any file that a flag names.
type builtinFiles struct{}

// Open implements [fs.FS].
func (builtinFiles) Open(name string) (fs.File, error) {
	// The only TOML file that is opened here is a calibration, which may be named like a built-in scenario.
	if file, err := scenarios.FS.Open(name); err == nil && path.Ext(name) != scenarioExt {
		return file, nil
	}
	return os.Open(name)
}
