package cli

import (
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
	"hotslot/internal/search/capacity"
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
	quiet              bool
}

func (m *Main) reviewCommand() *cobra.Command {
	f := &reviewFlags{Options: review.Options{Load: 1}}
	f.cmd = &cobra.Command{
		Use:   "review SCENARIO",
		Short: "Write a capacity review: tested options, their costs and their failures",
		Long: `Test clusters, cheapest first, until one serves a multiple of today's load with
headroom and recovers from the loss of a primary or of an availability zone. The
review tries shards, replicas, node types or pod sizes, slots balanced by load or
memory, a shard for the hottest slot, replica and same-zone reads, I/O threads,
the scenario's other strategies, and the mitigations that advise knows, as far as
the provider allows them. It prints an estimate first, and then tests it.

With --out, write the review as a document: review.md with its charts, and a
printable review.html. A draft appears in DIR/draft once the answer is confirmed.
The runs are saved as confirm.toml, which simulate run repeats. To allow a longer
recovery than 60s, add --slo 'recovery_time < 2m'.

The exit status is 3 if no option meets the target within the budget, and 6 if
some are then left untested. After an interrupt or --max-time, the review
keeps the results that it has.`,
		Example: `  simulate init --from capacity-review my.toml
  simulate review my.toml --load 3 --surge-hours 96 --out review
  simulate review my.toml --growth 4% --months 12
  simulate review my.toml --load 3 --data-growth 1.5 --budget 9000`,
		Args:              argsBetween(1, 1),
		ValidArgsFunction: completeScenarios,
		RunE:              func(cmd *cobra.Command, args []string) error { return m.review(cmd.Context(), args[0], f) },
	}
	f.add(
		"load",
		"plan for `FACTOR` times today's load, as lasting growth (default 1)",
		parseInto(&f.Load, parseFactor),
	)
	f.add("surge-hours", "bill --load for only this many `HOURS` per month, as in a sale", f.setSurgeHours)
	f.add("data-growth", "plan for `FACTOR` times today's data (default 1)", parseInto(&f.DataGrowth, parseFactor))
	f.add("max-cpu", "keep every node below this `PERCENT` of CPU at the peak; 100% means no limit (default 70%)",
		parseInto(&f.MaxCPU, parseUtilization))
	f.add("budget", "spend at most `AMOUNT` per month, in the currency of the prices",
		parseInto(&f.Budget, parseAmount))
	f.add("growth", "say how long the cluster lasts if load and data grow by `PERCENT` per month",
		parseInto(&f.Growth, parseGrowth))
	f.add("months", "with --growth, find a cluster that lasts `N` months", parseInto(&f.Months, parseMonths))
	f.addOperations(&f.Operations)
	f.addStrategy("treat the strategy with this `NAME` as today's cluster (default: the baseline)",
		storeIn(&f.Strategy))
	f.addSLO(&f.overrides.SLO)
	f.addSet(&f.overrides.Set)
	f.addAllowExternalFiles(&f.overrides.AllowExternalFiles)
	f.addFormat(&f.format, answerFormats)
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

// parseGrowth parses a percentage such as "5%" and returns it as a fraction.
func parseGrowth(s string) (float64, error) {
	percent, err := parsePercent(s)
	if err != nil || percent <= 0 {
		return 0, fmt.Errorf("%q is not a percentage above 0, such as 5%%", s)
	}
	return percent / 100, nil
}

// parseAmount parses an amount of money such as "5000" or "$5,000/month".
func parseAmount(s string) (float64, error) {
	digits := strings.ReplaceAll(strings.TrimSuffix(strings.TrimPrefix(s, "$"), "/month"), ",", "")
	amount, err := strconv.ParseFloat(digits, 64)
	if err != nil || !(amount > 0 && amount < 1e12) {
		return 0, fmt.Errorf("%q is not a positive amount, such as 5000", s)
	}
	return amount, nil
}

// parseMonths parses a number of months.
func parseMonths(s string) (int, error) {
	n, err := strconv.Atoi(s)
	if err != nil || n < 1 || n > 120 {
		return 0, fmt.Errorf("%q is not a number of months from 1 to 120, such as 12", s)
	}
	return n, nil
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

// observe makes the review write its drafts and, unless it is quiet, log its progress. A bar would need the number of
// runs, which depends on what they find.
func (m *Main) observe(f *reviewFlags, to destination, progress *log.Logger, start time.Time) {
	f.OnStage = func(name string, number, of int) {
		progress.Printf("stage %d of %d, %s (%.0f s so far)", number, of, name, time.Since(start).Seconds())
	}
	f.OnEstimate = func(o *result.Option, currency string) { progress.Print(reviewdoc.Estimate(o, currency)) }
	f.OnTest = func(o *result.Option) { progress.Print("  testing ", reviewdoc.Describe(o)) }
	f.OnAdvance = logLongRuns(progress)
	f.OnDraft = func(r *result.Review) {
		progress.Print(reviewdoc.Confirmed(r))
		if page, err := reviewAnswer.saveDraft(m, to, r); err != nil {
			m.warn("cannot write the draft: %v", err)
		} else if page != "" {
			progress.Print("wrote a draft: ", text.Key(page))
		}
	}
}

func (m *Main) review(ctx context.Context, file string, f *reviewFlags) error {
	if f.Months > 0 && f.Growth == 0 {
		return errors.New("--months requires --growth, such as --growth 5%")
	}
	asked := f.overrides
	if f.Strategy != "" {
		asked.Strategies = []string{f.Strategy}
	}
	loaded, status := m.load(ctx, []string{file}, asked)
	if status != exitPassed {
		return status
	}
	if err := m.declineInvented(file, &loaded[0].Basis.Evidence); err != nil {
		return err
	}
	if err := checkOneStrategy(loaded[0], asked.Strategies); err != nil {
		return err
	}
	to := destination{format: f.format, out: f.out, inputs: inputFiles([]string{file}, loaded), quiet: f.quiet}
	err := reviewAnswer.check(to)
	if err == nil {
		f.Jobs, err = fitJobs(m.budget, f.Jobs, loaded[0])
	}
	if err == nil {
		f.Cache, err = m.openCache(f.cache)
	}
	if err != nil {
		return m.fail(err)
	}
	start := time.Now()
	progress := log.New(m.Stderr, text.Key(file)+": ", 0)
	if f.quiet {
		progress.SetOutput(io.Discard)
	}
	m.observe(f, to, progress, start)
	ctx = m.interruptible(ctx)
	r, err := review.Run(ctx, loaded[0], f.Options)
	switch {
	case r != nil:
	case errors.Is(err, capacity.ErrUnlimited), errors.As(err, new(review.InputError)):
		return m.fail(inputError(file + ": " + err.Error()))
	case err != nil:
		return m.fail(fmt.Errorf("%s: %w", file, err))
	}
	to.timing = fmt.Sprintf("%s: %d runs in %.1f s\n", text.Key(file), r.Runs, time.Since(start).Seconds())
	if f.out == "" && f.format == textFormat {
		to.timing += "To write the full review with its charts, add --out DIR.\n"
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
