package cli

import (
	"cmp"
	"context"
	"fmt"
	"os"

	"github.com/spf13/cobra"

	"hotslot/internal/outdir"
	"hotslot/internal/scenario/schema"
	"hotslot/internal/validation"
	"hotslot/internal/validation/plots"
)

type validateFlags struct {
	validation.Options
	data, out string
	quiet     bool
}

func (m *Main) validateCommand() *cobra.Command {
	f := &validateFlags{Options: validation.Options{Data: validation.Shipped(), Trials: 500}}
	cmd := &cobra.Command{
		Use:   "validate",
		Short: "Compare the simulator with measurements of real servers",
		Long: `Compare the simulator with measurements of real Redis servers, such as clusters
in which a primary was killed, paused or partitioned many times. Each experiment
is repeated in simulation, and the two distributions are compared with a
two-sample Kolmogorov-Smirnov test at the 1% level.

At that level, 1% of comparisons are rejected even if the simulator is correct.
The exit status is 3 if more are rejected than chance explains.

To check a scenario file for errors, use "simulate check" instead.`,
		Example: `  simulate validate
  simulate validate --experiment 3x1_2000 --trials 2000 --out validation`,
		Args:              argsBetween(0, 0),
		ValidArgsFunction: cobra.NoFileCompletions,
		RunE:              func(cmd *cobra.Command, _ []string) error { return m.validate(cmd.Context(), f) },
	}
	flags := flagSet{cmd}
	flags.add("trials", "simulate at least `N` trials of each experiment (default 500)",
		parseInto(&f.Trials, intBetween(1, noLimit)))
	flags.addCompleted("experiment", "run only the experiment with this `NAME`", storeIn(&f.Only),
		func(_ *cobra.Command, _ []string, prefix string) ([]string, cobra.ShellCompDirective) {
			return withPrefix(f.Data.Sets(), prefix), cobra.ShellCompDirectiveNoFileComp
		})
	flags.add("data", "compare with your own measurements in `DIR` instead of the built-in ones", storeIn(&f.data))
	flags.add("out", "write plots of the measured and simulated distributions to `DIR`", storeIn(&f.out))
	flags.addQuiet(&f.quiet)
	return cmd
}

func (m *Main) validate(ctx context.Context, f *validateFlags) error {
	if f.data != "" {
		f.Data = validation.Data{FS: os.DirFS(f.data)}
	}
	experiments := f.Data.Sets()
	if len(experiments) == 0 {
		return fmt.Errorf("--data: %s has no measurements. Expected files such as failover_3x1_2000.csv", f.data)
	}
	if f.Only != "" {
		if err := schema.CheckChoice("experiment", f.Only, experiments); err != nil {
			return fmt.Errorf("--experiment: %w", err)
		}
	}
	if f.out != "" {
		if f.Only != "" {
			experiments = []string{f.Only}
		}
		if err := (outdir.Dir{Path: f.out}).Check(plots.FileNames(experiments)...); err != nil {
			return m.fail(fmt.Errorf("--out: %w", err))
		}
	}
	ctx = m.interruptible(ctx)
	progress := m.newProgress("experiments", f.quiet)
	f.Progress = progress.update
	report, err := validation.Run(ctx, f.Options)
	progress.clear()
	if err != nil || ctx.Err() != nil {
		return m.fail(cmp.Or(ctx.Err(), err))
	}
	if err := m.print(report.Text()); err != nil {
		return err
	}
	if f.out != "" {
		if _, err := plots.Write(report, f.out); err != nil {
			return m.fail(err)
		}
	}
	if !report.Passed() {
		return exitFailed
	}
	return nil
}
