package cli

import (
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"hotslot/internal/scenario"
	"hotslot/workloads/recording"
)

func (m *Main) checkCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "check SCENARIO...",
		Short: "Check scenarios for errors without running them",
		Long: `Check scenarios for errors without running them. Every error is reported with its
line number, the setting involved and a suggested fix. If a scenario replays
recorded traffic, the recording is summarized too.`,
		Example: `  simulate check hot-counter flash-sale
  simulate check my-scenarios/*.toml`,
		Args:              argsBetween(1, noLimit),
		ValidArgsFunction: completeScenarios,
		RunE:              func(_ *cobra.Command, files []string) error { return m.check(files) },
	}
}

func (m *Main) check(files []string) error {
	loaded, status := m.load(files, scenario.Options{})
	var valid strings.Builder
	for i, s := range loaded {
		if s != nil {
			seeds := plural(s.Seeds, "seed", "seeds")
			if s.Auto {
				seeds = fmt.Sprintf("%d to %s", scenario.AutoLeast, seeds)
			}
			fmt.Fprintf(&valid, "%s: valid: %s, %s, %s\n", files[i],
				plural(len(s.Strategies), "strategy", "strategies"), seeds, plural(len(s.Thresholds), "threshold", "thresholds"))
			tellRecordings(&valid, s)
			tellNotes(&valid, s)
		}
	}
	if err := m.print(valid.String()); err != nil {
		return err
	}
	return status
}

// tellNotes prints what is valid, but probably a mistake.
func tellNotes(to *strings.Builder, s *scenario.Scenario) {
	for _, note := range s.Notes() {
		fmt.Fprintf(to, "  note: %s\n", printable(note))
	}
	if names := s.Unguarded(); len(names) > 0 {
		fmt.Fprintf(to, "  note: latencies count successful operations only; add a threshold for errors.rate to %s\n",
			printable(strings.Join(names, ", ")))
	}
}

// tellRecordings prints what the recordings of a scenario contain.
func tellRecordings(to *strings.Builder, s *scenario.Scenario) {
	told := map[*recording.Recording]bool{nil: true}
	for _, strategy := range s.Strategies {
		for _, w := range strategy.Settings.Workloads {
			r := w.Recording
			if told[r] {
				continue
			}
			told[r] = true
			fmt.Fprintf(to, "  plays %s: %s on %s in %v", printable(w.File), plural(r.Commands, "command", "commands"),
				plural(len(r.Names()), "key", "keys"), r.Length)
			if r.Omitted > 0 {
				fmt.Fprintf(to, "; %s left out", plural(r.Omitted, "line is", "lines are"))
			}
			if r.Cut {
				to.WriteString("; its last line is cut off")
			}
			for _, c := range r.Stands {
				fmt.Fprintf(to, "; %s runs as %v (%d)", c.Name, c.As, c.Commands)
			}
			to.WriteString("\n")
		}
	}
}
