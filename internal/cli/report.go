package cli

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/spf13/cobra"

	"hotslot/internal/run/experiment"
	"hotslot/internal/system/confine"
	"hotslot/internal/system/outdir"
	"hotslot/result"
)

func (m *Main) reportCommand() *cobra.Command {
	var to destination
	cmd := &cobra.Command{
		Use:   "report RESULT...",
		Short: "Print saved results in any format",
		Long: `Print a report of saved results without running the simulation again. A result
is a directory from "run --out" or a file from "run --format json". The exit
status is the same as that of the original run.`,
		Example: `  simulate run hot-counter --out out
  simulate report out --format markdown
  simulate report out/result.json --details`,
		Args: argsBetween(1, noLimit),
		RunE: func(_ *cobra.Command, files []string) error { return m.report(files, to) },
	}
	flags := flagSet{cmd}
	flags.addFormat(&to.format, formats)
	flags.addOut(&to.out)
	flags.addBool("details", "print every limit, finding and table instead of a summary", &to.details)
	return cmd
}

func (m *Main) report(args []string, to destination) error {
	out := &printer{w: m.Stdout, format: to.format, style: m.style()}
	out.style.Details = to.details
	var results []*result.Result // nil for a file that cannot be read
	var ends []exitStatus
	to.inputs = slices.Concat(args, expandResultDirs(args))
	if err := to.checkDistinct(); err != nil {
		return m.fail(fmt.Errorf("--out: %w", err))
	}
	for _, path := range expandResultDirs(args) {
		saved, err := readResults(path)
		if err != nil {
			out.files, results, ends = append(out.files, path), append(results, nil), append(ends, m.fail(err))
		}
		for _, r := range saved {
			name := path
			switch {
			case to.format == githubFormat && len(r.Scenario.Arguments) > 0:
				name = r.Scenario.Arguments[0] // annotations point at lines of the scenario
			case to.format == githubFormat || len(saved) > 1:
				name = r.Scenario.File
			}
			out.files, results, ends = append(out.files, name), append(results, r), append(ends, statusForResult(r))
		}
	}
	if to.format == htmlFormat && len(results) > 1 {
		return fmt.Errorf("--format html supports only one result, but there are %d. Pass a single result",
			len(results))
	}
	names := slices.Clone(out.files)
	for i, r := range results {
		if r != nil {
			names[i] = cmp.Or(r.Scenario.File, names[i])
		}
	}
	return m.deliverResults(to, out, names, results, ends)
}

// deliverResults saves results that already exist, as [Main.saveResults] does, and prints them. Each has the exit
// status at its index in ends. It returns the worst of those and of any error.
func (m *Main) deliverResults(
	to destination, out *printer, names []string, results []*result.Result, ends []exitStatus,
) exitStatus {
	written, saveErr := m.saveResults(to, names, results)
	defer listFiles(m.Stderr, written)
	out.style.Page = pageIn(to.out, len(results))
	status := exitPassed
	for i, r := range results {
		status = worseStatus(status, ends[i])
		if err := out.add(r, ends[i]); err != nil {
			status = worseStatus(status, m.fail(err))
		}
	}
	if err := errors.Join(out.finish(), saveErr); err != nil {
		status = worseStatus(status, m.fail(err))
	}
	return status
}

// readResults reads the results in a JSON file, or in a directory from run --out.
// It rejects a result in which no seed finished.
func readResults(path string) ([]*result.Result, error) {
	var files fs.FS = confine.Anywhere{}
	modified := false
	if info, err := os.Stat(path); err == nil && info.IsDir() {
		if err := explainOtherOutput(path); err != nil {
			return nil, err
		}
		files = confine.Below(path)
		modified = outdir.Dir{Path: path}.Modified(resultFile)
		path = filepath.Join(path, resultFile)
	}
	f, err := files.Open(path)
	if err != nil {
		return nil, explainFile(path, err)
	}
	defer f.Close()
	results, err := result.ReadAll(f)
	switch {
	case err != nil:
	case modified:
		err = errors.New("damaged result: the file has been changed since hotslot wrote it")
	case slices.ContainsFunc(results, func(r *result.Result) bool { return len(r.Seeds) == 0 }):
		err = errors.New("the run was interrupted before any seed finished")
	}
	if err != nil {
		return nil, inputError(fmt.Sprintf("%s: %v. To save a result, use: simulate run FILE --format json", path, err))
	}
	return results, nil
}

// explainOtherOutput returns an error if dir has no result because it holds the output
// of another command.
func explainOtherOutput(dir string) error {
	has := func(name string) bool {
		_, err := os.Stat(filepath.Join(dir, name))
		return err == nil
	}
	if has(resultFile) {
		return nil
	}
	for _, name := range []string{capacityAnswer.jsonFile, adviceAnswer.jsonFile, changesAnswer.jsonFile} {
		if has(name) {
			return inputError(fmt.Sprintf("%s holds %s, not the result of a run. Its report is in %s",
				dir, name, filepath.Join(dir, markdownFile)))
		}
	}
	if parts, _ := experiment.FindParts(dir); parts != nil {
		return inputError(dir + " holds partial results from --shard. To combine them: " + commandLine("merge", dir))
	}
	return nil
}

// readResult is like readResults but requires exactly one result.
func readResult(path string) (*result.Result, error) {
	results, err := readResults(path)
	if err != nil {
		return nil, err
	}
	if len(results) > 1 {
		return nil, inputError(fmt.Sprintf("%s holds %d results. Save one scenario per file", path, len(results)))
	}
	return results[0], nil
}

// expandResultDirs replaces each directory from a run of several scenarios with its
// subdirectories, one per scenario. Other paths are returned unchanged.
func expandResultDirs(paths []string) (expanded []string) {
	for _, path := range paths {
		// A subdirectory that has a manifest but has lost its result must be
		// reported, not skipped.
		results, _ := outdir.Find(path, resultFile)
		manifests, _ := outdir.Find(path, outdir.ManifestName)
		var dirs []string
		for _, file := range results {
			dirs = append(dirs, filepath.Dir(file))
		}
		for _, file := range manifests {
			if dir := filepath.Dir(file); (outdir.Dir{Path: dir}).Modified(resultFile) {
				dirs = append(dirs, dir)
			}
		}
		if dirs == nil || slices.Contains(dirs, filepath.Clean(path)) {
			dirs = []string{path}
		}
		slices.Sort(dirs)
		expanded = append(expanded, slices.Compact(dirs)...)
	}
	return expanded
}
