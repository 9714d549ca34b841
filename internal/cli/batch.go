package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"time"

	"hotslot/internal/experiment"
	"hotslot/internal/scenario"
	"hotslot/reports"
	"hotslot/result"
	"hotslot/sim/cluster"
	"hotslot/workloads/recording"
)

// A batch is the scenarios of one call of the verb run.
type batch struct {
	*Main
	flags     *runFlags
	files     []string
	scenarios []*scenario.Scenario
	violated  []*result.Result // the timelines of runs in which an invariant did not hold
	folders   []string         // where the reports of each are written; empty without --out
}

// checkOutputs refuses to write over a file that the run reads, and over any scenario: in "--events a.toml b.toml" the
// first file is the flag's value.
func (b *batch) checkOutputs() error {
	inputs := slices.Clone(b.files)
	for _, s := range b.scenarios {
		for _, strategy := range s.Strategies {
			for _, w := range strategy.Settings.Workloads {
				if w.Recording != nil {
					inputs = append(inputs, w.Recording.Path())
				}
			}
		}
	}
	check := func(flag, output string) error {
		info, err := os.Stat(output)
		if err != nil {
			return nil // there is nothing to lose
		}
		for _, input := range inputs {
			if read, err := os.Stat(input); err == nil && os.SameFile(info, read) {
				return fmt.Errorf("--%s would overwrite %s, which the run reads. Choose another name", flag, output)
			}
		}
		if filepath.Ext(output) == extension {
			return fmt.Errorf("--%s would overwrite the scenario %s. Choose another name", flag, output)
		}
		return nil
	}
	if err := check("events", b.flags.events); err != nil {
		return err
	}
	for _, folder := range b.folders {
		for _, output := range reports.Paths(folder) {
			if err := check("out", output); err != nil {
				return err
			}
		}
	}
	return b.checkOthers()
}

// checkOthers refuses a folder with results that the run would not replace: a report of it would mix them.
func (b *batch) checkOthers() error {
	if b.flags.out == "" {
		return nil
	}
	saved, _ := filepath.Glob(filepath.Join(b.flags.out, "*", "result.json"))
	for _, path := range append(saved, filepath.Join(b.flags.out, "result.json")) {
		if _, err := os.Stat(path); err == nil && !slices.Contains(b.folders, filepath.Dir(path)) {
			return fmt.Errorf("--out: %s has results of another run. Delete them, or choose another folder", filepath.Dir(path))
		}
	}
	return nil
}

// clearOthers deletes former results of scenarios that have none now, if others have one.
func (b *batch) clearOthers(results []*result.Result) error {
	there := func(r *result.Result) bool { return r != nil }
	if !slices.ContainsFunc(results, there) {
		return nil
	}
	var errs []error
	for i, folder := range b.folders {
		if i >= len(results) || results[i] == nil {
			errs = append(errs, reports.DeleteFolder(folder))
		}
	}
	return errors.Join(errs...)
}

// tryFolders tries before the simulation to write where the folder of each file will be.
func (b *batch) tryFolders() error {
	for _, folder := range b.folders {
		if err := tryFolder(folder); err != nil {
			return fmt.Errorf("--out: %w", err)
		}
	}
	return nil
}

// makeEvents makes the empty file of --events.
func (b *batch) makeEvents() error {
	if b.flags.events == "" {
		return nil
	}
	if err := os.WriteFile(b.flags.events, nil, 0o644); err != nil {
		return fmt.Errorf("--events: %w", err)
	}
	return nil
}

// writeEvents writes the timelines of all results.
func (b *batch) writeEvents(results []*result.Result) error {
	if b.flags.events == "" {
		return nil
	}
	results = slices.DeleteFunc(slices.Clone(results), func(r *result.Result) bool { return r == nil })
	file, err := os.Create(b.flags.events)
	if err != nil {
		return fmt.Errorf("--events: %w", err)
	}
	return errors.Join(reports.Events(file, results...), file.Close())
}

// tryFolder makes sure that a folder can be written, or made: there is none before it has all reports.
func tryFolder(folder string) error {
	if _, err := os.Stat(folder); errors.Is(err, fs.ErrNotExist) {
		folder = filepath.Dir(folder)
	}
	if err := os.MkdirAll(folder, 0o755); err != nil {
		return err
	}
	probe, err := os.CreateTemp(folder, ".probe-*")
	if err != nil {
		return err
	}
	return errors.Join(probe.Close(), os.Remove(probe.Name()))
}

// foldersOf returns the folder of each file: out itself for a single one, else a folder
// in it with the name of the scenario, and a number if names are equal.
func foldersOf(out string, files []string) []string {
	if len(files) == 1 {
		return []string{filepath.Clean(out)}
	}
	taken := map[string]bool{}
	var folders []string
	for _, file := range files {
		name := stem(file)
		if strings.Trim(name, ".") == "" {
			name = filepath.Base(file) // such as "...toml", whose stem is the folder above
		}
		folder := filepath.Join(out, name)
		for n := 2; taken[folder]; n++ {
			folder = filepath.Join(out, name+"-"+strconv.Itoa(n))
		}
		taken[folder] = true
		folders = append(folders, folder)
	}
	return folders
}

// run runs the scenarios one after another and prints the results. After an interrupt it starts no further one.
func (b *batch) run(ctx context.Context) error {
	out := &printer{w: b.Stdout, format: b.flags.format, files: b.files,
		dumps: b.flags.quiet && b.flags.dumps != nil, style: b.style(), content: b.Content}
	out.style.Details = b.flags.details
	if (b.flags.format == htmlFormat || b.folders != nil) && !b.flags.static && b.Engine != nil {
		var err error
		if out.engine, err = b.Engine(b.notes()); err != nil && b.flags.format == htmlFormat {
			b.warn("the page has no simulator in it: %v", err)
		}
	}
	status := exitPassed
	for i := range b.files {
		if ctx.Err() != nil {
			status = worse(status, b.stopped(ctx, b.files[i]))
			break
		}
		r, end := b.simulate(ctx, i, out.engine)
		if err := out.add(r, end); err != nil {
			end = worse(end, b.fail(err))
		}
		status = worse(status, end)
	}
	err := errors.Join(out.finish(), b.clearOthers(out.results), b.writeEvents(append(out.results, b.violated...)))
	if err != nil {
		status = worse(status, b.fail(err))
	}
	fmt.Fprintln(b.notes(), "reproduce:", reproduce(b.files, b.flags.given(decisive...)...))
	return status
}

// notes returns the writer for progress and notes.
func (b *batch) notes() io.Writer {
	if b.flags.quiet {
		return io.Discard
	}
	return b.Stderr
}

// simulate runs the i-th scenario and writes its folder. The result may be nil.
func (b *batch) simulate(ctx context.Context, i int, engine *reports.Engine) (*result.Result, exit) {
	s, file := b.scenarios[i], b.files[i]
	for _, note := range s.Notes() {
		fmt.Fprintf(b.notes(), "%s: note: %s\n", file, printable(note))
	}
	var record *experiment.Focus
	if b.folders != nil || b.flags.format == htmlFormat {
		record = new(experiment.Focus)
	}
	jobs, err := b.flags.jobsFor(s, runtime.GOMAXPROCS(0))
	if err != nil {
		b.warn("%s: %v", file, err)
		return nil, exitInternal
	}
	progress := b.newBar(s)
	began := time.Now()
	var r *result.Result
	err = b.guard(b.reproduceFrom(file, s.Seed, s.Seeds, b.flags.given("strategy")...), func() (err error) {
		r, err = b.Simulate(ctx, s, experiment.Options{
			Jobs:     jobs,
			Lines:    b.flags.events != "",
			Dumps:    b.flags.dumps,
			Record:   record,
			Cache:    b.flags.cache,
			Progress: func(done, _ int) { progress.set(done) },
		})
		return err
	})
	elapsed := time.Since(began)
	cached := int64(0)
	if c := b.flags.cache; c != nil {
		cached = c.Found.Swap(0)
	}
	progress.clear()
	ended := b.stopped(ctx, file)
	switch {
	case r != nil && r.Partial && len(r.Seeds) == 0:
		b.warn("%s: interrupted before any seed was finished under every strategy", file)
		if b.flags.format != junitFormat { // by which build servers see an error
			r = nil
		}
		return r, ended
	case r == nil:
		b.keepLines(s, err)
		return nil, b.fail(fmt.Errorf("%s: %w%s", file, err, b.hint(file, err)))
	}
	if cached > 0 {
		fmt.Fprintf(b.notes(), "%s: %d of %d runs were in the cache\n", file, cached, len(r.Strategies)*len(r.Seeds))
	} else {
		fmt.Fprintf(b.notes(), "%s: %s\n", file, speed(r, elapsed))
	}
	if r.Scenario.Text != "" {
		r.Scenario.Arguments = append([]string{file},
			b.flags.given("strategy", "seed", "seeds", "duration", "load", "set", "allow-external-files")...)
		r.Scenario.Files, r.Scenario.Absent = recorded(s)
	}
	end := exitOfResult(r)
	if r.Partial {
		end = ended
	}
	if errors.Is(err, cluster.ErrOverrun) { // of some strategies, which the result lacks
		end = worse(end, b.fail(fmt.Errorf("%s: %w", file, err)))
	}
	if b.folders != nil {
		if err := reports.WriteFolder(b.folders[i], r, engine); err != nil {
			end = worse(end, b.fail(err))
		} else if _, err := os.Stat(filepath.Join("cmd", "plots")); err == nil { // in a clone
			fmt.Fprintf(b.notes(), "%s: draw plots with: go run ./cmd/plots %s\n", file, shellQuote(b.folders[i]))
		}
	}
	return r, end
}

// keepLines keeps the timeline of a run in which an invariant did not hold, for --events.
func (b *batch) keepLines(s *scenario.Scenario, err error) {
	var run *experiment.RunError
	if errors.As(err, &run) && run.Lines != nil {
		b.violated = append(b.violated, &result.Result{Scenario: result.Scenario{File: s.File}, Lines: run.Lines})
	}
}

// newBar returns a bar of the runs of a scenario.
func (b *batch) newBar(s *scenario.Scenario) *bar {
	progress := &bar{io.Discard, printable(s.File), len(s.Strategies) * s.Seeds}
	if b.Live && !b.flags.quiet {
		progress.terminal = b.Stderr
		progress.set(0)
	}
	return progress
}

// reproduceFrom returns the command that runs one file with some seeds.
func (b *batch) reproduceFrom(file string, seed uint64, seeds int, flags ...string) string {
	flags = append(flags, "--seed", strconv.FormatUint(seed, 10), "--seeds", strconv.Itoa(seeds))
	return reproduce([]string{file}, append(flags, b.flags.given("duration", "load", "set")...)...)
}

// hint returns the command that repeats a fault of the simulator.
func (b *batch) hint(file string, err error) string {
	var run *experiment.RunError
	if !errors.As(err, &run) || errors.Is(err, cluster.ErrOverrun) || errors.Is(err, cluster.ErrDemand) {
		return ""
	}
	hint := "; please report this line: " + b.reproduceFrom(file, run.Seed, 1, "--strategy", run.Strategy)
	var fault *experiment.Panic
	if errors.As(err, &fault) && b.Env("HOTSLOT_DEBUG") == "1" {
		hint += "\n" + string(fault.Stack)
	}
	return hint
}

// speed returns how fast the simulation was.
func speed(r *result.Result, elapsed time.Duration) string {
	seconds := max(elapsed, time.Microsecond).Seconds()
	return fmt.Sprintf("%d operations in %.2f s: %.2f million simulated operations per second, "+
		"%.2f virtual seconds per real second", r.Simulated.Operations, seconds,
		float64(r.Simulated.Operations)/1e6/seconds, r.Simulated.Seconds/seconds)
}

// recorded returns the recordings of a scenario that a page can carry, by path: small ones without values. Of the
// others it returns the names.
func recorded(s *scenario.Scenario) (files map[string]string, absent []string) {
	const most = 1 << 20
	files = map[string]string{}
	for i := range s.Strategies {
		for _, w := range s.Strategies[i].Settings.Workloads {
			if w.Recording == nil || files[w.Recording.Path()] != "" || slices.Contains(absent, w.File) {
				continue
			}
			info, err := os.Stat(w.Recording.Path())
			if err != nil || info.Size() > most || w.Recording.Format != recording.CSV {
				absent = append(absent, w.File)
				continue
			}
			text, _ := os.ReadFile(w.Recording.Path()) // which has been read once
			files[w.Recording.Path()] = string(text)
		}
	}
	return files, absent
}
