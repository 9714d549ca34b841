package cli

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"hotslot/internal/importer"
	"hotslot/internal/scenario"
	"hotslot/internal/scenario/schema"
)

// extension is that of scenario files.
const extension = ".toml"

// A misuse is an error about an argument that cannot be a scenario.
type misuse string

// Error implements error.
func (m misuse) Error() string { return string(m) }

// read reads a scenario file. Its errors say what to do.
func read(file string, opts scenario.Options) (*scenario.Scenario, error) {
	s, err := scenario.Read(file, opts)
	if err != nil {
		return nil, explainFile(file, err)
	}
	return s, nil
}

// load reads all scenario files and prints all mistakes in them. Scenarios with mistakes are nil.
func (m *Main) load(files []string, opts scenario.Options) (loaded []*scenario.Scenario, status exit) {
	for _, file := range files {
		s, err := read(file, opts)
		if err != nil {
			m.tellOf(err, file, len(files) > 1)
			status = worse(status, exitOf(err))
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
		return misuse("- does not stand for standard input here. Save the scenario in a file")
	case errors.Is(err, fs.ErrNotExist):
		return misuse(file + " does not exist" + siblingOf(file))
	case statErr == nil && info.IsDir():
		return misuse(file + " is a folder. Name the files in it: " + filepath.Join(file, "*"+extension))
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
