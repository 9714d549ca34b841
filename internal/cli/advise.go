package cli

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/dustin/go-humanize/english"
	"github.com/spf13/cobra"

	"hotslot/internal/run/experiment"
	"hotslot/internal/run/lab"
	"hotslot/internal/scenario"
	"hotslot/internal/search/advice"
	"hotslot/internal/search/capacity"
	"hotslot/internal/text"
	"hotslot/reports"
	"hotslot/result"
)

type adviseFlags struct {
	flagSet
	strategy, format, out, cache string
	overrides                    scenario.Options
	jobs                         int
	details, quiet               bool
}

func (m *Main) adviseCommand() *cobra.Command {
	f := new(adviseFlags)
	f.cmd = &cobra.Command{
		Use:   "advise SCENARIO",
		Short: "List and simulate options for a scenario's problem",
		Long: `Find the cause of a scenario's problem, simulate the known mitigations for it, and
recommend the best one. If that has a caveat, also show the best one without.
Each row is a plain run with the scenario's seeds, duration and SLO. If such a run
is long, reduced runs choose the options that get one.

A recommendation must also pass a longer run. If it configures the clients or the
servers, it must not break the recovery from the failures that compare tests. It comes
with settings to paste into the scenario. A change that is not always safe has a
caveat, which a workload's purpose can often settle.`,
		Example: `  simulate advise hot-counter
  simulate advise hot-counter --strategy baseline --load 1.5 --slo 'p99 < 2ms'`,
		Args:              argsBetween(1, 1),
		ValidArgsFunction: completeScenarios,
		RunE:              func(cmd *cobra.Command, args []string) error { return m.advise(cmd.Context(), args[0], f) },
	}
	f.addStrategy("improve the strategy with this `NAME` (default: the baseline or, if that has no problem, "+
		"the first with another load or fault that has one)",
		storeIn(&f.strategy))
	f.addSLO(&f.overrides.SLO)
	f.addSeeds(&f.overrides.Seeds)
	f.addDuration(&f.overrides)
	f.addLoad(&f.overrides.Load)
	f.addSet(&f.overrides.Set)
	f.addAllowExternalFiles(&f.overrides.AllowExternalFiles)
	f.addFormat(&f.format, answerFormats)
	f.addBool("details", "print the details and the settings of every option", &f.details)
	f.addOut(&f.out)
	f.addJobs(&f.jobs)
	f.addCache(&f.cache)
	f.addQuiet(&f.quiet)
	return m.withBudget(f.cmd)
}

func (m *Main) advise(ctx context.Context, file string, f *adviseFlags) error {
	if strings.Contains(f.strategy, ",") {
		return fmt.Errorf("--strategy %s: advise works on one strategy at a time", f.strategy)
	}
	start, options := time.Now(), experiment.Options{Jobs: f.jobs}
	asked := f.overrides
	if f.strategy != "" {
		asked.Strategies = []string{f.strategy}
	}
	s, err := m.loadForSearch(ctx, file, asked, withEvents)
	if err != nil {
		return err
	}
	m.printNotes(file, f.quiet, s.Notes())
	to := destination{format: f.format, out: f.out, inputs: []string{file}, quiet: f.quiet, details: f.details}
	if err := adviceAnswer.check(to); err != nil {
		return m.fail(err)
	}
	if options.Jobs, err = fitJobs(m.budget, f.jobs, s); err != nil {
		return m.fail(err)
	}
	if options.Cache, err = m.openCache(f.cache); err != nil {
		return m.fail(err)
	}
	if f.format == htmlFormat || f.out != "" {
		options.Playback = new(experiment.Focus)
	}
	announce := func(r *result.Result) {
		if finding := reports.FirstFinding(r); finding != "" && !f.quiet {
			fmt.Fprintf(m.Stderr, "%s: %s Searching for a fix.\n", text.Key(file), finding)
		}
	}
	a, err := advice.Find(m.interruptible(ctx), lab.New(m.labOptions(file, f.quiet, options)), s, announce)
	if a == nil {
		m.printScenarioErrors(err, file, false)
		return statusForError(err)
	}
	if errors.Is(err, advice.ErrNoProblem) && idleStrategies(s, a.Result) != nil {
		return m.fail(fmt.Errorf("%s: strategy %s: %w", file, a.Result.Strategies[0].Name, capacity.ErrNoOperations))
	}
	for _, problem := range a.Invalid {
		m.warn("%s: a mitigation was skipped because of a bug. Please report it: %s", file, problem)
	}
	to.timing = fmt.Sprintf("%s: tried %s in %.1f s\n", text.Key(file),
		english.Plural(len(a.Mitigations)+len(a.Screened), "mitigation", ""), time.Since(start).Seconds())
	switch {
	case a.Result.Strategies[0].SLO.Verdict == result.Inconclusive && a.Result.Lead() == nil:
		m.warn("%s: the result is inconclusive. Increase the duration or the number of seeds", file)
	case errors.Is(err, advice.ErrNoProblem) && a.Result.Strategies[0].SLO.IsInDoubt():
		m.warn("%s: the SLO is met, but with a doubt. Settle that to find out whether a fix is needed", file)
	case errors.Is(err, advice.ErrNoProblem) && len(a.Result.Scenario.Evidence.Stalls) > 0:
		m.warn(
			"%s: the SLO allows the measured stall. To find fixes for it, add a limit such as --slo 'max < 2ms'",
			file,
		)
	case errors.Is(err, advice.ErrNoProblem):
		m.warn("%s: %v. To set a stricter target, add one such as --slo 'p99 < 1ms'. To find the headroom, run: %s",
			file, err,
			commandLine(append([]string{"capacity", text.FileArg(file)}, f.given("strategy", "slo", "set")...)...))
	}
	if err := adviceAnswer.deliver(m, to, a); err != nil {
		return m.fail(err)
	}
	if a.Partial {
		return exitInterrupted
	}
	return nil
}
