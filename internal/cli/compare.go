package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"hotslot/internal/live/evidence"
	"hotslot/internal/run/experiment"
	"hotslot/internal/run/lab"
	"hotslot/internal/scenario"
	"hotslot/internal/search/capacity"
	"hotslot/internal/search/checkout"
	"hotslot/internal/search/gate"
	"hotslot/internal/text"
	"hotslot/reports"
	"hotslot/result"
)

type compareFlags struct {
	flagSet
	scenario.Options
	jobs               int
	format, out, cache string
	maxRegression      float64 // percent
	noFailures         bool
	failOnWarnings     bool
	quiet              bool

	base, server, recording string
	live                    evidence.LiveOptions
}

func (m *Main) compareCommand() *cobra.Command {
	f := &compareFlags{maxRegression: 5, server: "redis://localhost:6379", recording: "traffic.csv"}
	f.cmd = &cobra.Command{
		Use:   "compare {BEFORE AFTER | --base COMMIT SCENARIO... [-- TEST...]}",
		Short: "Compare two results, or a branch with its base, and explain what changed",
		Long: `Compare two results strategy by strategy. Each argument is either a saved result
(a directory from "run --out" or a file from "run --format json") or a scenario.
Flags such as --set and --load apply to each scenario. Both sides use the same
seeds: those of the saved result, or else those of AFTER. The comparison covers
latency, errors, data loss, the use of every resource, and the monthly cost.
For an application that "simulate record" has recorded, it names the command that
adds a hot key, round trips, growth or load. If both arguments are scenarios and more
than their traffic may differ, each also loses its busiest primary, that primary's
host and each zone at a light load, and the worst recoveries are compared.

The first line says whether the change passed, and why. Fewer replicas, weaker
persistence and loosened thresholds are reported as warnings. The github format
annotates the lines that changed. A failure comes with the line that accepts it,
and so does a warning with --fail-on-warnings.

The exit status is 3 if a threshold has begun to fail, a metric regressed by more
than --max-regression, a recovery is slower, or there is a harmful change, such as
many keys in one slot. It is 2 if the results have no strategy in common.

With --base, compare is the whole check of a pull request. It runs each SCENARIO in
the Git working tree, and compares it with its version in the last commit that HEAD
shares with COMMIT, also if it was renamed. Quote patterns such as 'capacity/**/*.toml',
so that deleted scenarios are noticed. A command after -- is recorded first, here and
in a copy of the base. As with run, the status is also 3 for a missed SLO and 6 for an
inconclusive one. --out gets summary.md and the reports on each scenario, and
--max-time defaults to 30m. SECURITY.md says what a checkout cannot make it do.`,
		Example: `  simulate init mine.toml --from hot-counter
  simulate run mine.toml --format json >before.json
  simulate compare before.json mine.toml
  simulate compare hot-counter mine.toml --max-regression 10% --format markdown
  simulate compare --base main mine.toml
  simulate compare --base main mine.toml -- go test -count=1 ./...`,
		Args: f.checkArgs,
		RunE: func(cmd *cobra.Command, args []string) error {
			if !f.has("base") {
				return m.compare(cmd.Context(), args, f)
			}
			patterns, test := splitAtDash(cmd, args)
			return m.compareWithBase(cmd.Context(), patterns, test, f)
		},
	}
	f.add("base", "compare with `COMMIT`, such as main; 'none' only runs the scenarios", func(s string) error {
		if s == "" {
			return errors.New("the name is empty. To run the scenarios without comparing them, write --base " + noBase)
		}
		f.base = s
		return nil
	})
	f.cmd.PreRun = func(*cobra.Command, []string) {
		if f.has("base") && !f.has("max-time") {
			m.budget.Time = defaultBranchTime
		}
	}
	f.add("max-regression", "fail if a metric gets worse by more than `PERCENT` (default 5%)",
		parseInto(&f.maxRegression, parsePercent))
	f.addBool("fail-on-warnings", "exit with status 3 if there is a warning", &f.failOnWarnings)
	f.addBool("no-failures", "do not test the loss of a primary or a zone", &f.noFailures)
	f.addScenarioOptions(&f.Options)
	f.addFormat(&f.format, append(slices.Clone(answerFormats), githubFormat))
	f.addOut(&f.out)
	f.addJobs(&f.jobs)
	f.addCache(&f.cache)
	f.addQuiet(&f.quiet)
	// Unlike other flags, this one may hold a password.
	f.cmd.Flags().StringVar(&f.server, "server", f.server, "record the test on the server at this `URL`")
	f.add("recording", "write the test's recording to `FILE` (default traffic.csv)", func(s string) error {
		f.recording = checkout.Relative(s)
		return nil
	})
	f.addConnectionFlags(&f.live)
	return m.withBudget(f.cmd)
}

// splitAtDash returns the arguments before and after "--".
func splitAtDash(cmd *cobra.Command, args []string) (before, after []string) {
	if n := cmd.ArgsLenAtDash(); n >= 0 && n < len(args) {
		return args[:n], args[n:]
	}
	return args, nil
}

// checkArgs checks the arguments of either form of the command.
func (f *compareFlags) checkArgs(cmd *cobra.Command, args []string) error {
	patterns, test := splitAtDash(cmd, args)
	switch {
	case (!f.has("base") || test == nil) && (f.has("server") || f.has("recording")):
		return errors.New("--server and --recording need --base, and a test command after --")
	case !f.has("base") && len(args) < 2:
		return fmt.Errorf("missing %s argument. To compare with a Git commit, add --base main",
			[]string{"BEFORE", "AFTER"}[len(args)])
	case !f.has("base"):
		return argsBetween(2, 2)(cmd, args)
	case len(patterns) == 0:
		return errors.New("missing SCENARIO argument. Only a test command goes after --")
	case test != nil && !evidence.IsLive(f.server):
		return errors.New("--server must be the URL of a server, such as redis://localhost:6379")
	}
	return nil
}

// A side is one of the two things that are compared.
type side struct {
	name     string
	scenario *scenario.Scenario // nil for a saved result
	result   *result.Result     // nil for a scenario
}

func (s side) evidence() *result.Evidence {
	if s.scenario == nil {
		return &s.result.Scenario.Evidence
	}
	return &s.scenario.Basis.Evidence
}

func (m *Main) compare(ctx context.Context, files []string, f *compareFlags) error {
	to := destination{format: f.format, out: f.out, inputs: files, quiet: f.quiet}
	if f.format == githubFormat && f.out != "" {
		return errors.New("--format github cannot be combined with --out")
	}
	if err := changesAnswer.check(to); err != nil {
		return m.fail(err)
	}
	cache, err := m.openCache(f.cache)
	if err != nil {
		return m.fail(err)
	}
	sides, err := m.loadSides(ctx, files, f)
	if err != nil {
		return err
	}
	for _, s := range sides {
		if err := m.declineInvented(s.name, s.evidence()); err != nil {
			return err
		}
	}
	c, err := m.compareSides(m.interruptible(ctx), sides, f, experiment.Options{Jobs: f.jobs, Cache: cache})
	if err != nil {
		return m.fail(err)
	}
	if f.format == githubFormat {
		err = m.write(func(w io.Writer) error { return reports.GitHubChanges(w, files[1], c) })
	} else {
		err = changesAnswer.deliver(m, to, c)
	}
	if err != nil {
		return m.fail(err)
	}
	if c.Verdict == result.Fail {
		return exitFailed
	}
	return nil
}

// compareSides simulates the sides that are scenarios, and judges the change from the first side to the second.
func (m *Main) compareSides(
	ctx context.Context, sides [2]side, f *compareFlags, options experiment.Options,
) (*result.Changes, error) {
	files := []string{sides[0].name, sides[1].name}
	both := [2]*result.Result{sides[0].result, sides[1].result}
	scenarios, err := gate.Align([2]*scenario.Scenario{sides[0].scenario, sides[1].scenario}, both)
	if err != nil {
		return nil, err
	}
	for i, s := range slices.Backward(scenarios[:]) {
		if s == nil {
			continue
		}
		t := lab.AsWritten(s)
		if other := both[1-i]; other != nil {
			t.Seed, t.Seeds = other.Seeds[0], len(other.Seeds)
		}
		r, err := lab.New(m.labOptions(files[i], f.quiet, options)).RunOne(ctx, t)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", files[i], err)
		}
		both[i] = result.Rounded(r)
	}
	c := gate.Compare(both[0], both[1], f.maxRegression/100)
	if err := m.checkComparable(files, c); err != nil {
		return nil, err
	}
	if !f.noFailures && !slices.Contains(scenarios[:], nil) {
		failures := lab.New(m.labOptions("failures", f.quiet, options))
		if err := gate.AddRecoveries(ctx, failures, c, scenarios); err != nil {
			return nil, fmt.Errorf("testing failures, which --no-failures skips: %w", err)
		}
	}
	reports.ExplainChanges(c)
	if f.failOnWarnings {
		gate.FailOnWarnings(c)
	}
	if after := scenarios[1]; after != nil {
		for i := range c.Settings {
			c.Settings[i].Line = after.Line(c.Settings[i].Path)
		}
	}
	return c, nil
}

// checkComparable returns an error if the two sides have no strategy in common, or if only one has operations.
func (m *Main) checkComparable(files []string, c *result.Changes) error {
	if len(c.Strategies) == 0 {
		return inputError(
			fmt.Sprintf("%s (%s) and %s (%s) have no strategy in common. Strategies are matched by name",
				files[0], strings.Join(c.Removed, ", "), files[1], strings.Join(c.Added, ", ")))
	}
	for _, s := range c.Strategies {
		switch idle := slices.Index([]bool{s.Before.NoOperations(), s.After.NoOperations()}, true); {
		case s.Before.NoOperations() && s.After.NoOperations():
			m.warn("warning: strategy %s has no operations in either result, "+
				"so throughput and latency are not compared", text.Key(s.Name))
		case idle >= 0:
			return fmt.Errorf("%s: strategy %s: %w", files[idle], text.Key(s.Name), capacity.ErrNoOperations)
		}
	}
	return nil
}

// loadSides reads each of two arguments as a saved result or as a scenario.
func (m *Main) loadSides(ctx context.Context, files []string, f *compareFlags) (sides [2]side, err error) {
	for i, file := range files {
		sides[i].name = file
		if !isScenarioArg(file) {
			if sides[i].result, err = readResult(file); err != nil {
				return sides, m.fail(err)
			}
		}
	}
	if err := f.checkOverrides([]*result.Result{sides[0].result, sides[1].result}); err != nil {
		return sides, err
	}
	for i, file := range slices.Backward(files) {
		if sides[i].result != nil {
			continue
		}
		loaded, status := m.load(ctx, []string{file}, f.Options)
		if status != exitPassed {
			return sides, status
		}
		sides[i].scenario = loaded[0]
	}
	return sides, nil
}

// checkOverrides rejects flags that would have no effect. saved holds nil for an argument that is a scenario.
func (f *compareFlags) checkOverrides(saved []*result.Result) error {
	if given := f.given(scenarioFlags...); given != nil && !slices.Contains(saved, nil) {
		return fmt.Errorf("%s applies to scenarios, but both arguments are saved results", given[0])
	}
	if f.given("seed", "seeds") != nil && cmp.Or(saved...) != nil {
		return errors.New("the saved result determines the seeds. Omit --seed and --seeds")
	}
	return nil
}

// isScenarioArg reports whether arg names a scenario rather than a saved result.
// A directory is a saved result even if it is named after a built-in scenario.
func isScenarioArg(arg string) bool {
	if _, err := os.Stat(arg); err != nil {
		if _, ok := findBuiltin(arg); ok {
			return true
		}
	}
	return filepath.Ext(arg) == scenarioExt
}
