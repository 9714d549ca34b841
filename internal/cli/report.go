package cli

import (
	"fmt"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"

	"hotslot/result"
)

func (m *Main) reportCommand() *cobra.Command {
	var format string
	var details bool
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
		RunE: func(_ *cobra.Command, files []string) error { return m.report(files, format, details) },
	}
	flags := flagSet{cmd}
	flags.addFormat(&format, formats)
	flags.addBool("details", "print every threshold and table instead of a summary", &details)
	return cmd
}

func (m *Main) report(files []string, format string, details bool) error {
	out := &printer{w: m.Stdout, format: format, files: savedIn(files), style: m.style()}
	out.style.Details = details
	status := exitPassed
	for _, file := range out.files {
		r, err := readResult(file)
		end := exitPassed
		if err != nil {
			end = m.fail(err)
		} else {
			end = exitOfResult(r)
		}
		if err := out.add(r, end); err != nil {
			end = worse(end, m.fail(err))
		}
		status = worse(status, end)
	}
	if err := out.finish(); err != nil {
		status = worse(status, m.fail(err))
	}
	return status
}

// readResult reads a saved result, or that in a folder of run --out. One without a finished seed says nothing.
func readResult(file string) (*result.Result, error) {
	if info, err := os.Stat(file); err == nil && info.IsDir() {
		file = filepath.Join(file, "result.json")
	}
	f, err := os.Open(file)
	if err != nil {
		return nil, explainFile(file, err)
	}
	defer f.Close()
	r, err := result.Read(f)
	if err == nil && len(r.Seeds) == 0 {
		err = fmt.Errorf("no seed was finished")
	}
	if err != nil {
		return nil, misuse(fmt.Sprintf("%s: %v. Save one with: simulate run FILE --format json", file, err))
	}
	return r, nil
}

// savedIn returns the files, and for a folder without a result of its own those in its folders: run --out makes one for
// each of several scenarios.
func savedIn(files []string) (all []string) {
	for _, file := range files {
		within, _ := filepath.Glob(filepath.Join(file, "*", "result.json"))
		if _, err := os.Stat(filepath.Join(file, "result.json")); err == nil || within == nil {
			within = []string{file}
		}
		all = append(all, within...)
	}
	return all
}
