// Package reports writes the result of a scenario: text for people, Markdown for a pull request, CSV for a spreadsheet
// and JUnit for a build server. What it writes depends on the result alone, not on the time, the machine or its
// architecture.
//
// It measures nothing and judges nothing: what limits a strategy and what solves that is the diagnosis in the result.
// It draws nothing: see reports/plots.
package reports

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"hotslot/reports/text"
	"hotslot/result"
)

// files are the reports in a folder: their names, and what writes them.
var files = []struct {
	name   string
	render func(io.Writer, *result.Result) error
}{
	{"report.txt", func(w io.Writer, r *result.Result) error { return Text(w, r, Style{Details: true}) }},
	{"result.json", func(w io.Writer, r *result.Result) error { return result.Write(w, r) }},
	{"report.md", Markdown},
	{"series.csv", func(w io.Writer, r *result.Result) error { return CSV(w, r) }},
	{"report.html", nil}, // HTML, which also takes the simulator
	{"junit.xml", func(w io.Writer, r *result.Result) error { return JUnit(w, r) }},
}

// Paths returns the files that WriteFolder writes.
func Paths(dir string) []string {
	paths := make([]string, len(files))
	for i, f := range files {
		paths[i] = filepath.Join(dir, f.name)
	}
	return paths
}

// WriteFolder writes every report of a result into a folder. A new folder has all files as soon as it is there. In one
// that was there each file is replaced as a whole, and plots of the former result are deleted. Of two runs that
// write at the same time, the files of one stay. The page has the simulator in it, unless that is nil.
func WriteFolder(dir string, r *result.Result, engine *Engine) error {
	dir, err := filepath.Abs(dir)
	if err != nil {
		return err
	}
	_, err = os.Stat(dir)
	isNew := errors.Is(err, fs.ErrNotExist)
	beside := dir // where the files are written first
	if isNew {
		beside = filepath.Dir(dir)
	}
	if err := os.MkdirAll(beside, 0o755); err != nil {
		return err
	}
	fresh, err := os.MkdirTemp(beside, ".hotslot-*")
	if err != nil {
		return err
	}
	defer os.RemoveAll(fresh)
	if err := errors.Join(os.Chmod(fresh, 0o755), writeAll(fresh, r, engine)); err != nil {
		return err
	}
	if isNew && os.Rename(fresh, dir) == nil { // else another run may have been faster
		return nil
	}
	unlock, err := lock(dir)
	if err != nil {
		return err
	}
	defer unlock()
	_, err = os.Stat(filepath.Join(dir, "result.json"))
	had := err == nil // else the pictures there are somebody else's
	for i, path := range Paths(fresh) {
		if err := os.Rename(path, Paths(dir)[i]); err != nil {
			return err
		}
	}
	if !had {
		return nil
	}
	return deletePlots(dir)
}

// writeAll writes the reports into an empty folder.
func writeAll(dir string, r *result.Result, engine *Engine) error {
	for i, path := range Paths(dir) {
		render := files[i].render
		if render == nil {
			render = func(w io.Writer, r *result.Result) error { return HTML(w, r, engine) }
		}
		var body bytes.Buffer
		if err := render(&body, r); err != nil {
			return fmt.Errorf("%s: %w", files[i].name, err)
		}
		if err := os.WriteFile(path, body.Bytes(), 0o644); err != nil {
			return err
		}
	}
	return nil
}

// Plots are the names of the pictures that package plots draws into a folder of reports, without extension.
var Plots = [...]string{"throughput", "p99", "percentiles", "load", "errors", "redirects"}

// deletePlots deletes the plots in a folder.
func deletePlots(dir string) error {
	for _, name := range Plots {
		if err := deleteFiles(filepath.Join(dir, name+".svg"), filepath.Join(dir, name+".png")); err != nil {
			return err
		}
	}
	return nil
}

// deleteFiles deletes those of some files that there are.
func deleteFiles(paths ...string) error {
	for _, path := range paths {
		if err := os.Remove(path); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	return nil
}

// DeleteFolder deletes what WriteFolder wrote, and the plots of it. What else is in the folder stays.
func DeleteFolder(dir string) error {
	if _, err := os.Stat(filepath.Join(dir, "result.json")); err != nil {
		return nil // nothing there is ours
	}
	err := errors.Join(deleteFiles(Paths(dir)...), deletePlots(dir))
	os.Remove(dir) // which fails if there is something else
	return err
}

// baselineFirst returns the strategies in their order, but the one that the others are compared with before all.
func baselineFirst(r *result.Result) []*result.Strategy {
	var all []*result.Strategy
	for i := range r.Strategies {
		all = append(all, &r.Strategies[i])
	}
	if len(all) > 0 {
		baseline := all[r.Baseline]
		all = slices.Insert(slices.Delete(all, r.Baseline, r.Baseline+1), 0, baseline)
	}
	return all
}

// title returns what a scenario is called: by its file if it has no title.
func title(r *result.Result) string { return titleOf(&r.Scenario) }

func titleOf(s *result.Scenario) string { return cmp.Or(s.Title, s.File) }

// provenance says what the numbers of a result were taken from.
func provenance(r *result.Result) string {
	var parts []string
	if r.Scenario.File != "" && r.Scenario.Title != "" {
		parts = append(parts, r.Scenario.File)
	}
	length := text.Micros.Short(r.Duration * 1e6)
	if r.Warmup > 0 {
		length += fmt.Sprintf(" after %s of warm-up", text.Micros.Short(r.Warmup*1e6))
	}
	return strings.Join(append(parts, text.Plural(float64(len(r.Seeds)), "seed"), length), " · ")
}

// model says what was simulated: version, nodes, and the costs of their commands.
func model(r *result.Result) string { return modelOf(&r.Model) }

func modelOf(m *result.Model) string {
	if m.Version == "" {
		return ""
	}
	nodes := fmt.Sprintf("%s, %s each", text.Plural(float64(m.Primaries), "primary"), text.Plural(float64(m.Replicas), "replica"))
	server := "node"
	if m.Members > 0 {
		nodes = fmt.Sprintf("%s of %d threads, %s", text.Plural(float64(m.Members), "member"), m.Primaries/m.Members,
			text.Plural(float64(m.Replicas), "backup"))
		server = "thread"
	}
	if m.Kind != "" {
		nodes = m.Kind + ": " + nodes
	}
	said := fmt.Sprintf("%s · %s · costs %s", m.Version, nodes, m.Costs)
	if m.CostsChanged {
		said += " (changed)"
	}
	if m.Gets > 0 {
		said += fmt.Sprintf(": a %s serves %s GET", server, text.Rate.Number(m.Gets))
	}
	if m.Loopback {
		said += " on loopback, half over a network"
	}
	return said
}

// partial says what is missing of an interrupted result; "" of a whole one.
func partial(r *result.Result) string {
	if !r.Partial {
		return ""
	}
	return fmt.Sprintf("PARTIAL RESULT: interrupted after %d of %s.", len(r.Seeds), text.Plural(float64(r.Wanted),
		"seed"))
}

// dumps returns what nodes told of themselves, each answer with who gave it and when.
func dumps(r *result.Result) string {
	var b strings.Builder
	for _, d := range r.Dumps {
		if b.Len() > 0 {
			b.WriteByte('\n')
		}
		fmt.Fprintf(&b, "%s, %s at %s: %s\n", text.Clean(d.Strategy), text.Clean(d.Node),
			text.Micros.Short(d.Seconds*1e6), d.What)
		for line := range strings.Lines(d.Text) {
			b.WriteString(text.Clean(strings.TrimRight(line, "\r\n")) + "\n")
		}
	}
	return b.String()
}

// Dumps writes what nodes told of themselves, and nothing else. A single answer is written byte for byte as redis-cli
// does, for programs that read that.
func Dumps(w io.Writer, r *result.Result) error {
	told := dumps(r)
	if len(r.Dumps) == 1 {
		var b strings.Builder
		for line := range strings.Lines(r.Dumps[0].Text) {
			content := strings.TrimRight(line, "\r\n")
			b.WriteString(text.Clean(content))
			b.WriteString(line[len(content):])
		}
		told = b.String()
	}
	_, err := io.WriteString(w, told)
	return err
}
