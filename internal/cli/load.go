package cli

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/dustin/go-humanize/english"

	"hotslot/internal/live/evidence"
	"hotslot/internal/run/doubt"
	"hotslot/internal/run/experiment"
	"hotslot/internal/run/lab"
	"hotslot/internal/scenario"
	"hotslot/internal/scenario/schema"
	"hotslot/internal/search/capacity"
	"hotslot/internal/text"
	"hotslot/reports"
	"hotslot/result"
)

// scenarioExt is the file name extension of scenarios.
const scenarioExt = scenario.Extension

// An inputError is an error in the user's input. It results in exitUsage, but the message
// does not suggest --help.
type inputError string

func (m inputError) Error() string { return string(m) }

// readScenario reads the scenario that arg names: a file, or else a built-in scenario.
func readScenario(arg string, opts scenario.Options) (*scenario.Scenario, error) {
	if file, ok := builtinFor(arg); ok {
		return readBuiltin(file, opts)
	}
	s, err := scenario.Read(arg, opts)
	if err != nil {
		return nil, explainFile(arg, err)
	}
	return s, nil
}

// loadingGrace lets an ordinary scenario finish loading, so that a command can say more about why it stopped.
const loadingGrace = 200 * time.Millisecond

// load reads the named scenarios, fits their speeds and prints all their errors. The returned slice
// holds nil for each invalid scenario. If ctx ends the loading, the status is exitInterrupted.
func (m *Main) load(ctx context.Context, files []string, opts scenario.Options,
) (loaded []*scenario.Scenario, status exitStatus) {
	for _, file := range files {
		if _, ok := builtinFor(file); ok {
			m.warn("using the built-in scenario %s", file)
		}
		s, err := await(ctx, loadingGrace, func() (*scenario.Scenario, error) { return readScenario(file, opts) })
		if err == nil {
			s, err = m.fitSpeed(ctx, file, s)
		}
		if errors.Is(err, context.Canceled) || errors.Is(err, context.DeadlineExceeded) {
			return nil, exitInterrupted
		}
		if err != nil {
			m.printScenarioErrors(err, file, len(files) > 1)
			status = worseStatus(status, statusForError(err))
		} else {
			m.warnOfOverrides(file, s)
		}
		loaded = append(loaded, s)
	}
	return loaded, status
}

// An eventUse says whether a search runs the events of its scenario.
type eventUse bool

const withEvents, withoutEvents eventUse = true, false

// printNotes prints notes on the scenario in file, unless quiet is set.
func (m *Main) printNotes(file string, quiet bool, notes []string) {
	if quiet {
		return
	}
	for _, note := range notes {
		fmt.Fprintf(m.Stderr, "%s: note: %s\n", file, text.Key(note))
	}
}

// loadForSearch is like load for the one scenario of a search, but also applies [Main.declineInvented] and
// [Main.declineUndecidable]. It has printed any error that it returns.
func (m *Main) loadForSearch(ctx context.Context, file string, opts scenario.Options, events eventUse) (
	*scenario.Scenario, error) {

	loaded, status := m.load(ctx, []string{file}, opts)
	if status != exitPassed {
		return nil, status
	}
	s := loaded[0]
	if err := m.declineInvented(file, &s.Basis.Evidence); err != nil {
		return s, err
	}
	return s, m.declineUndecidable(file, s, events)
}

// declineUndecidable returns exitInconclusive, and says why, if the settings of the baseline of s raise a doubt that
// voids every verdict and that no run could settle.
func (m *Main) declineUndecidable(file string, s *scenario.Scenario, events eventUse) error {
	baseline := s.Strategies[s.Baseline()]
	if events == withoutEvents {
		baseline.Settings.Events = nil
	}
	slo := doubt.Foresee(s, &baseline)
	gaps := slo.Gaps(result.SampleRoot, result.ModelRoot, result.InputRoot)
	for _, d := range gaps {
		m.warn("%s: no run could decide %s, because %s", file, text.List(d.Limits), reports.DescribeDoubt(d))
	}
	if gaps != nil {
		return exitInconclusive
	}
	return nil
}

// fitSpeed returns s with the speed that gives its measured CPU, if it states one, and prints that speed.
func (m *Main) fitSpeed(ctx context.Context, file string, s *scenario.Scenario) (*scenario.Scenario, error) {
	s, fit, err := lab.New(m.labOptions(file, true, experiment.Options{})).FitSpeed(ctx, s)
	if err == nil && fit != nil {
		m.warn("%s: fitted node.costs.speed = %v, for %s CPU at %s", file, fit.Speed, text.Percent(s.MeasuredCPU),
			text.Rate.Number(fit.Throughput))
	}
	return s, err
}

// declineInvented returns exitInconclusive, and says what to collect, if the evidence for file has an invented input.
// No run of such a scenario has a verdict, so a search or a comparison has nothing to go by.
func (m *Main) declineInvented(file string, e *result.Evidence) error {
	if e.Invented() == nil {
		return nil
	}
	m.warn("%s: %s", file, text.Clean(reports.DescribeInvented(e)))
	return exitInconclusive
}

// printScenarioErrors prints the errors in a scenario in the usual file:line format. If there are
// several scenarios, an error in a flag also names the scenario it applies to.
func (m *Main) printScenarioErrors(err error, file string, several bool) {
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

// explainFile replaces err, from reading file, with a more helpful error if the file
// is missing, empty, a directory or not a scenario at all.
func explainFile(file string, err error) error {
	info, statErr := os.Stat(file)
	switch {
	case errors.As(err, new(scenario.Errors)):
		if statErr == nil && info.Mode().IsRegular() && info.Size() == 0 {
			return inputError(file + " is empty")
		}
		if isClusterNodes(file) {
			return inputError(file + " is CLUSTER NODES output, not a scenario. To write one from it: " +
				commandLine("import", file))
		}
	case errors.Is(err, fs.ErrNotExist) && file == "-":
		return inputError("a scenario cannot be read from standard input. Save it to a file")
	case errors.Is(err, fs.ErrNotExist):
		hint := suggestSibling(file)
		if near := schema.Nearest(scenarioName(file), builtinNames()); hint == "" && near != "" {
			hint = fmt.Sprintf(". Did you mean the built-in scenario %q?", near)
		}
		return inputError(file + " does not exist" + hint)
	case statErr == nil && info.IsDir():
		return inputError(file + " is a directory. To use the scenarios in it: " + filepath.Join(file, "*"+scenarioExt))
	}
	return err
}

// isClusterNodes reports whether a file holds CLUSTER NODES output. It does not read
// pipes and devices, which may block or never end, or files too large to be such output.
func isClusterNodes(file string) bool {
	const maxSize = 4 << 20
	if info, err := os.Stat(file); err != nil || !info.Mode().IsRegular() || info.Size() > maxSize {
		return false
	}
	data, err := os.ReadFile(file)
	e := evidence.New()
	return err == nil && e.ReadFrom("", bytes.NewReader(data)) == nil && len(e.Nodes) > 0
}

// suggestSibling returns a "Did you mean" suffix that names a similar scenario in the
// same directory as file, or "" if there is none.
func suggestSibling(file string) string {
	dir := filepath.Dir(file)
	entries, err := os.ReadDir(dir)
	if err != nil {
		return "" // the directory does not exist either
	}
	var names []string
	for _, e := range entries {
		if filepath.Ext(e.Name()) == scenarioExt {
			names = append(names, scenarioName(e.Name()))
		}
	}
	if near := schema.Nearest(scenarioName(file), names); near != "" {
		return fmt.Sprintf(". Did you mean %q?", filepath.Join(dir, near+scenarioExt))
	}
	return ""
}

// scenarioName returns the base name of file without the .toml extension.
func scenarioName(file string) string { return strings.TrimSuffix(filepath.Base(file), scenarioExt) }

// warnOfOverrides warns about flags that replaced settings that distinguish the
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
		if st := s.Strategy(got.Name); got.NoOperations() && st != nil && len(st.Settings.Workloads) > 0 {
			names = append(names, got.Name)
		}
	}
	return names
}

// warnIfIdle warns about the strategies that idleStrategies returns.
func (m *Main) warnIfIdle(file string, s *scenario.Scenario, r *result.Result) {
	if idle := idleStrategies(s, r); idle != nil {
		m.warn("warning: %s: %s %s: %v", file, english.PluralWord(len(idle), "strategy", ""),
			strings.Join(idle, ", "), capacity.ErrNoOperations)
	}
}

// checkOneStrategy returns an error if --strategy selected more than one strategy
// for a command that runs only one. Even a single name can select several
// strategies if [vary] expands it.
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
		for _, w := range strategy.Settings.Recorded() {
			seen := func(other scenario.Workload) bool { return other.Recording == w.Recording }
			if !slices.ContainsFunc(workloads, seen) {
				workloads = append(workloads, w)
			}
		}
	}
	return workloads
}
