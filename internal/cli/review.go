package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"log"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"hotslot/internal/patch"
	"hotslot/internal/scenario"
	"hotslot/internal/search/review"
	"hotslot/internal/text"
	"hotslot/reports/reviewdoc"
	"hotslot/result"
)

// reviewFlags holds the flags of the review command.
type reviewFlags struct {
	flagSet
	review.Options
	overrides          scenario.Options
	format, out, cache string
	quiet, details     bool
}

func (m *Main) reviewCommand() *cobra.Command {
	f := &reviewFlags{Options: review.Options{Load: 1}}
	f.cmd = &cobra.Command{
		Use:   "review SCENARIO",
		Short: "Write a capacity review: how long the cluster lasts, and the options with their cost",
		Long: `Say how long today's cluster lasts and what runs out, and compare the options for
growth, for a sale, or to save money: today's nodes resized, each strategy of the
file as it is written, cheaper servers, and a hot key or hash tag spread. Each has
its cost, disruption and lifetime, and the choice is yours. To pass, an option must
stay within the limits in every month, and recover from the loss of a primary or
of an availability zone. An estimate is printed within seconds.

With --out, write the review as a document: review.md with its chart, and a
printable review.html. The runs are saved as confirm.toml, which simulate run
repeats. Failures are simulated at a reduced load, and failure.toml has the test
at the full rate. To allow a longer recovery than 60s, add
--slo 'recovery_time < 2m'.

The exit status is 3 if no option passes within the budget, or 6 if one might but
is inconclusive. After an interrupt or --max-time, the review keeps the results
that it has.`,
		Example: `  simulate init --from capacity-review my.toml
  simulate review my.toml --growth 4% --out review
  simulate review my.toml --load 3 --surge-hours 6
  simulate review my.toml --headroom 30%`,
		Args:              argsBetween(1, 1),
		ValidArgsFunction: completeScenarios,
		RunE:              func(cmd *cobra.Command, args []string) error { return m.review(cmd.Context(), args[0], f) },
	}
	f.add("growth", "plan for load and data that grow by `PERCENT` per month", parseInto(&f.Growth, parseGrowth))
	f.add("months", "plan for `N` months of growth (default 12)", parseInto(&f.Months, parseMonths))
	f.add("load", "plan for `FACTOR` times today's load (default 1)", parseInto(&f.Load, parseFactor))
	f.add("surge-hours", "treat --load as a sale whose peak lasts this many `HOURS`", f.setSurgeHours)
	f.add(
		"data-growth",
		"plan for this `AMOUNT` of data: a multiple of today's, such as 1.5, or a rate, such as 3%/month",
		f.setDataGrowth,
	)
	f.add("headroom", "lower the limits on CPU, memory and bandwidth, so that `PERCENT` more would fit",
		parseInto(&f.Headroom, parseGrowth))
	f.add("max-cpu", "keep every node below this `PERCENT` of CPU at the peak; 100% means no limit (default 70%)",
		parseInto(&f.MaxCPU, parseUtilization))
	f.add("budget", "spend at most `AMOUNT` in any month, in the currency of the prices",
		parseInto(&f.Budget, parseAmount))
	f.addOperations(&f.Operations)
	f.addStrategy("treat the strategy with this `NAME` as today's cluster (default: the baseline)",
		storeIn(&f.Strategy))
	f.addSLO(&f.overrides.SLO)
	f.addSet(&f.overrides.Set)
	f.addAllowExternalFiles(&f.overrides.AllowExternalFiles)
	f.addFormat(&f.format, answerFormats)
	f.addBool("details", "print the appendix too, with the settings and the assumptions", &f.details)
	f.addOut(&f.out)
	f.addJobs(&f.Jobs)
	f.addCache(&f.cache)
	f.addQuiet(&f.quiet)
	return m.withBudget(f.cmd)
}

// parseUtilization parses a percentage such as "70%" and returns it as a fraction.
func parseUtilization(s string) (float64, error) {
	percent, err := parsePercent(s)
	if err != nil || percent < 5 {
		return 0, fmt.Errorf("%q is not a percentage from 5%% to 100%%, such as 70%%", s)
	}
	return percent / 100, nil
}

const perMonth = "/month"

// parseGrowth parses a percentage such as "5%" and returns it as a fraction.
func parseGrowth(s string) (float64, error) {
	percent, err := parsePercent(strings.TrimSuffix(s, perMonth))
	if err != nil || percent <= 0 {
		return 0, fmt.Errorf("%q is not a percentage above 0%% and up to 100%%, such as 5%%", s)
	}
	return percent / 100, nil
}

// parseAmount parses an amount of money such as "5000" or "$5,000/month".
func parseAmount(s string) (float64, error) {
	digits := strings.ReplaceAll(strings.TrimSuffix(strings.TrimPrefix(s, "$"), perMonth), ",", "")
	amount, err := strconv.ParseFloat(digits, 64)
	if err != nil || !(amount > 0 && amount < 1e12) {
		return 0, fmt.Errorf("%q is not a positive amount, such as 5000", s)
	}
	return amount, nil
}

// parseMonths parses a number of months.
func parseMonths(s string) (int, error) {
	n, err := strconv.Atoi(s)
	if err != nil || n < 1 || n > scenario.MostMonths {
		return 0, fmt.Errorf("%q is not a number of months from 1 to %d, such as 12", s, scenario.MostMonths)
	}
	return n, nil
}

// setDataGrowth parses the value of --data-growth.
func (f *reviewFlags) setDataGrowth(s string) error {
	rate, isRate := strings.CutSuffix(s, "%"+perMonth)
	percent, err := parsePercent(rate)
	if isRate && err == nil {
		f.DataGrowth = new(percent / 100)
		return nil
	}
	if f.Data, err = parseFactor(s); err != nil {
		return fmt.Errorf("%q is neither a factor from 0.001 to 1000, such as 1.5, nor a rate, such as 3%%/month", s)
	}
	if f.Data == 1 { // On top of --growth, this would otherwise have no effect.
		f.DataGrowth = new(0.0)
	}
	return nil
}

// setSurgeHours parses the value of --surge-hours.
func (f *reviewFlags) setSurgeHours(s string) error {
	hours, err := strconv.ParseFloat(strings.TrimSuffix(s, "h"), 64)
	if err != nil || !(hours > 0 && hours <= scenario.HoursPerMonth) {
		return fmt.Errorf("%q is not a number of hours above 0 and up to %d, such as 48", s, scenario.HoursPerMonth)
	}
	f.overrides.Set = append(f.overrides.Set, patch.Set("prices.surge_hours", hours).Strings()...)
	return nil
}

// observe makes the review log its progress. A bar would need the number of runs, which depends on what they find.
func (f *reviewFlags) observe(progress *log.Logger, start time.Time) {
	f.OnStage = func(name string, number, of int) {
		progress.Printf("stage %d of %d, %s (%.0f s so far)", number, of, name, time.Since(start).Seconds())
	}
	f.OnEstimate = func(designs []result.Design) {
		progress.Print("  estimate from one run, which may be wrong: ",
			cmp.Or(reviewdoc.ListDesigns(designs), "more or larger nodes alone are not enough"))
	}
	f.OnPlan = func(designs []result.Design) { progress.Print("  confirming ", reviewdoc.ListDesigns(designs)) }
	f.OnAdvance = logLongRuns(progress)
}

func (m *Main) review(ctx context.Context, file string, f *reviewFlags) error {
	if f.Months > 0 && f.Growth == 0 && (f.DataGrowth == nil || *f.DataGrowth == 0) {
		return errors.New("--months requires --growth, such as --growth 5%")
	}
	if f.cmd.Flags().Changed("surge-hours") && max(f.Load, f.Data) <= 1 {
		return errors.New("--surge-hours requires more --load or data than today, such as --load 3")
	}
	asked := f.overrides
	if f.Strategy != "" {
		asked.Strategies = []string{f.Strategy}
	}
	s, err := m.loadForSearch(ctx, file, asked, withoutEvents)
	if err != nil {
		return err
	}
	m.printNotes(file, f.quiet, s.Notes())
	if err := checkOneStrategy(s, asked.Strategies); err != nil {
		return err
	}
	to := destination{format: f.format, out: f.out, quiet: f.quiet, details: f.details}
	to.inputs = inputFiles([]string{file}, s)
	err = reviewAnswer.check(to)
	if err == nil {
		f.Jobs, err = fitJobs(m.budget, f.Jobs, s)
	}
	if err == nil {
		f.Cache, err = m.openCache(f.cache)
	}
	if err != nil {
		return m.fail(err)
	}
	f.MaxJobs = m.maxSearchJobs(file, f.quiet, f.Jobs)
	f.Simulate = m.Simulate
	start := time.Now()
	progress := log.New(m.Stderr, text.Key(file)+": ", 0)
	if f.quiet {
		progress.SetOutput(io.Discard)
	}
	f.observe(progress, start)
	ctx = m.interruptible(ctx)
	r, err := review.Run(ctx, s, f.Options)
	switch {
	case r != nil:
	case errors.Is(err, review.ErrLacksKeys):
		m.warn("%s: %v", file, review.ErrLacksKeys)
		return exitInconclusive
	case errors.As(err, new(review.InputError)):
		return m.fail(inputError(file + ": " + err.Error()))
	case err != nil:
		return m.fail(fmt.Errorf("%s: %w", file, err))
	}
	to.timing = fmt.Sprintf("%s: %d runs in %.1f s\n", text.Key(file), r.Runs, time.Since(start).Seconds())
	if f.out == "" && f.format == textFormat {
		to.timing += "Add --out DIR for the document with its chart and the failure test, or --details for more.\n"
	}
	if err := reviewAnswer.deliver(m, to, r); err != nil {
		return m.fail(err)
	}
	switch {
	case r.IsPartial():
		return exitInterrupted
	case r.Verdict == result.Inconclusive:
		return exitInconclusive
	case r.Verdict == result.Fail:
		return exitFailed
	}
	return nil
}
