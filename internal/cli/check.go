package cli

import (
	"context"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"hotslot/internal/run/doubt"
	"hotslot/internal/scenario"
	"hotslot/internal/text"
	"hotslot/reports"
)

func (m *Main) checkCommand() *cobra.Command {
	var options scenario.Options
	cmd := &cobra.Command{
		Use:   "check SCENARIO...",
		Short: "Check scenarios for errors without running them",
		Long: `Check scenarios for errors without running them. Every error is reported with its
line number, the setting involved and a suggested fix. Conflicts between settings are
reported once every value is valid in itself. If a scenario replays recorded traffic,
the recording is summarized too. For an application, check prints the workloads that its
recording becomes.`,
		Example: `  simulate check hot-counter flash-sale
  simulate init mine.toml
  simulate check mine.toml`,
		Args:              argsBetween(1, noLimit),
		ValidArgsFunction: completeScenarios,
		RunE: func(cmd *cobra.Command, files []string) error {
			return m.check(cmd.Context(), files, options)
		},
	}
	flagSet{cmd}.addScenarioOptions(&options)
	return m.withBudget(cmd)
}

func (m *Main) check(ctx context.Context, files []string, options scenario.Options) error {
	loaded, status := m.load(ctx, files, options)
	var valid strings.Builder
	for i, s := range loaded {
		if s != nil {
			seeds := text.Plural(s.Seeds, "seed")
			if s.AutoSeeds {
				seeds = fmt.Sprintf("%d to %s", scenario.MinAutoSeeds, seeds)
			}
			fmt.Fprintf(&valid, "%s: valid: %s, %s\n", files[i], text.Plural(len(s.Strategies), "strategy"), seeds)
			writeRecordings(&valid, s)
			writeNotes(&valid, s, m.budget.Memory)
			writeDoubts(&valid, s)
			for _, a := range s.Strategies[s.Baseline()].Settings.Applications {
				writeWorkloadsOf(&valid, a)
			}
		}
	}
	if err := m.print(valid.String()); err != nil {
		return err
	}
	return status
}

// writeNotes lists the parts of s that are valid but probably unintended, or that need much of the memory limit.
func writeNotes(b *strings.Builder, s *scenario.Scenario, memory int64) {
	notes := s.Notes()
	if note := s.OutageNote(memory); note != "" {
		notes = append(notes, note)
	}
	for _, note := range notes {
		fmt.Fprintf(b, "  note: %s\n", text.Key(note))
	}
}

// writeDoubts lists the doubts that the settings of s raise, before any run.
func writeDoubts(b *strings.Builder, s *scenario.Scenario) {
	describe := func(st *scenario.Strategy) []string { return reports.DescribeDoubts(doubt.Foresee(s, st).Doubts) }
	for _, description := range s.MergeNotes(describe) {
		fmt.Fprintf(b, "  doubt: %s\n", text.Key(description))
	}
}

// writeRecordings summarizes each recording that s replays.
func writeRecordings(b *strings.Builder, s *scenario.Scenario) {
	for _, w := range recordingsOf(s) {
		if w.Kind.Accepts("patterns") {
			continue
		}
		r := w.Recording
		fmt.Fprintf(b, "  replays %s: %s on %s in %v", text.Key(w.File), text.Plural(r.Commands, "command"),
			text.Plural(len(r.Names()), "key"), r.Length)
		if r.Omitted > 0 {
			fmt.Fprintf(b, "; %s skipped", text.Plural(r.Omitted, "line"))
		}
		if r.Truncated {
			b.WriteString("; the last line is truncated")
		}
		for _, c := range r.Substitutions {
			fmt.Fprintf(b, "; %s is simulated as %v (%s)", c.Name, c.As, text.Plural(c.Commands, "command"))
		}
		b.WriteString("\n")
	}
}

// writeWorkloadsOf writes the workloads of an application, in a form that can replace it in the scenario.
func writeWorkloadsOf(b *strings.Builder, a *scenario.Application) {
	t := a.Traffic
	fmt.Fprintf(b, "\n# %s has %s and %s for %s. In production, they become:\n%s", text.Key(a.File),
		text.Plural(t.Commands, "command"), text.Plural(t.RoundTrips, "round trip"),
		text.Plural(t.Requests, "request"), a.TOML)
}
