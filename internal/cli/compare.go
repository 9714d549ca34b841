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

	"github.com/spf13/cobra"

	"hotslot/internal/live/evidence"
	"hotslot/internal/run/experiment"
	"hotslot/internal/run/lab"
	"hotslot/internal/scenario"
	"hotslot/internal/search/gate"
	"hotslot/internal/system/outdir"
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
		Long: `Compare two results. Each argument is either a scenario or a saved result (a
directory from "run --out" or a file from "run --format json"). Flags such as --set
and --load apply to each scenario. The systems are compared on the same seeds: those
of the saved result, or else of AFTER. Two scenarios get more seeds if chance could
decide the result. Baselines are paired, other strategies by name.

A change to the system is compared by latency, errors, data loss, the use of every
resource, the monthly cost, and the recovery from the loss of a primary, its host
and each zone. For an application that "simulate record" has recorded, compare names
the command that adds a hot key, round trips, growth or load. A change to the load,
the faults, the duration or a constant of the model is given to both scenarios, and
only the SLO judges it.

The first line says whether the change passed, and why. Less redundancy, an easier
test and a loosened threshold are warnings. A failure comes with the line that
accepts it, and so does a warning with --fail-on-warnings. The github format
annotates the lines that changed.

The exit status is 3 for a regression, a harmful change or a newly missed limit, and
6 if the change leaves a limit inconclusive. A limit that BEFORE misses too does not
count, unless the change makes it worse.

With --base, compare is the whole check of a pull request. It runs each SCENARIO in
the Git working tree, and compares it with its version in the last commit that HEAD
shares with COMMIT, also if it was renamed. Quote patterns such as 'capacity/**/*.toml',
so that deleted scenarios are noticed. A command after -- is recorded first, here and
in a copy of the base. --out gets summary.md, junit.xml and the reports on each
scenario, and --max-time defaults to 30m. SECURITY.md says what a checkout cannot
make it do.`,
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
	f.Compared = true
	f.addFormat(&f.format, append(slices.Clone(answerFormats), githubFormat))
	f.addOut(&f.out)
	f.addJobs(&f.jobs)
	f.addCache(&f.cache)
	f.addQuiet(&f.quiet)
	// Unlike other flags, this one may hold a password.
	f.cmd.Flags().StringVar(&f.server, "server", f.server, "record the test on the server at this `URL`")
	f.add("recording", "write the test's recording to `FILE` (default traffic.csv)", func(s string) error {
		f.recording = s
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
	// With a cache, adding seeds does not repeat the earlier ones. Without one, it only takes longer.
	scratch, removeScratch, err := outdir.TempDir()
	if err == nil {
		defer removeScratch()
	}
	cache, err := m.openCache(cmp.Or(f.cache, m.Env(cacheEnv), scratch))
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
	if after := sides[1]; after.scenario != nil {
		m.printNotes(after.name, f.quiet, after.scenario.Notes())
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
	return statusForChange(c.Status())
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
		if other := sides[1-i].result; other != nil {
			t.Seed, t.Seeds = other.Seeds[0], len(other.Seeds)
		}
		if i == 0 && scenarios[1] != nil { // The later version has chosen the duration and the seeds.
			t.Settling = experiment.TestDoubts
		}
		r, err := lab.New(m.labOptions(files[i], f.quiet, options)).RunOne(ctx, t)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", files[i], err)
		}
		both[i] = result.Rounded(r)
		hasGrown := len(r.Seeds) > s.Seeds || r.Duration > s.Strategies[0].Settings.Duration.Seconds()
		if i == 1 && scenarios[0] != nil && hasGrown {
			scenarios[0], scenarios[1] = scenarios[0].SettledLike(r), s.SettledLike(r)
		}
	}
	c, err := gate.Judge(ctx, lab.New(m.labOptions("comparison", f.quiet, options)), scenarios, both,
		gate.Options{Tolerance: f.maxRegression / 100, WarningsFail: f.failOnWarnings, NoFailures: f.noFailures})
	if err != nil {
		return nil, err
	}
	reports.ExplainChanges(c)
	if after := scenarios[1]; after != nil {
		for i := range c.Settings {
			c.Settings[i].Line = after.Line(c.Settings[i].Path)
		}
	}
	return c, nil
}

// loadSides reads each of two arguments as a saved result or as a scenario.
func (m *Main) loadSides(ctx context.Context, files []string, f *compareFlags) (sides [2]side, err error) {
	for i, file := range files {
		sides[i].name = file
		if !isScenarioArg(file) {
			sides[i].result, err = await(ctx, loadingGrace, func() (*result.Result, error) { return readResult(file) })
			if err != nil && ctx.Err() != nil {
				return sides, exitInterrupted
			}
			if err != nil {
				return sides, m.fail(err)
			}
			if slices.ContainsFunc(sides[i].result.Scenario.Settings, isMeasuredCPU) {
				return sides, m.fail(inputError(file + ": " + scenario.MeasuredCPUKey + ": " + scenario.RefitProblem))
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

func isMeasuredCPU(s result.Setting) bool { return s.Path == scenario.MeasuredCPUKey }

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
