package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"hotslot/internal/advice"
	"hotslot/internal/capacity"
	"hotslot/internal/experiment"
	"hotslot/internal/scenario"
	"hotslot/reports"
	"hotslot/reports/text"
	"hotslot/result"
)

type compareFlags struct {
	flagSet
	format, out, cache string
	maxRegression      float64 // percent
	quiet              bool
}

func (m *Main) compareCommand() *cobra.Command {
	f := &compareFlags{maxRegression: 5}
	f.cmd = &cobra.Command{
		Use:   "compare BEFORE AFTER",
		Short: "Compare two results and explain what changed",
		Long: `Compare two results strategy by strategy. Each argument is either a saved result
(a directory from "run --out" or a file from "run --format json") or a scenario.
A scenario is run first, with the seeds of the saved result if there is one.
Simulations are deterministic, so identical inputs never show a difference.

The first line says whether the change passed, and why. Fewer replicas, weaker
persistence and loosened thresholds are reported as warnings. If the change fails
and AFTER is a scenario, the report suggests a fix, as advise does. The github format
annotates the lines that changed.

The exit status is 3 if a threshold has begun to fail, a metric regressed by more
than --max-regression, or there is a new harmful finding, such as many keys in
one slot. It is 2 if the results have no strategy in common.`,
		Example: `  simulate init mine.toml --from hot-counter
  simulate run mine.toml --format json >before.json
  simulate compare before.json mine.toml
  simulate compare hot-counter mine.toml --max-regression 10% --format markdown`,
		Args: argsBetween(2, 2),
		RunE: func(cmd *cobra.Command, files []string) error { return m.compare(cmd.Context(), files, f) },
	}
	f.add("max-regression", "fail if a metric gets worse by more than `PERCENT` (default 5%)",
		parseInto(&f.maxRegression, parsePercent))
	f.addFormat(&f.format, append(slices.Clone(answerFormats), githubFormat))
	f.addOut(&f.out)
	f.addCache(&f.cache)
	f.addQuiet(&f.quiet)
	return m.withBudget(f.cmd)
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
	both := make([]*result.Result, 2)
	var seeds scenario.Options // if one argument is a scenario, run it with the saved result's seeds
	for i, file := range files {
		if !isScenarioArg(file) {
			r, err := readResult(file)
			if err != nil {
				return m.fail(err)
			}
			n := len(r.Seeds)
			both[i], seeds.Seed, seeds.Seeds = r, &r.Seeds[0], &n
		}
	}
	ctx = m.interruptible(ctx)
	var after *scenario.Scenario // nil if the second argument is a saved result
	for i, file := range files {
		if both[i] != nil {
			continue
		}
		loaded, status := m.load([]string{file}, seeds)
		if status != exitPassed {
			return status
		}
		r, err := m.simulateWithProgress(file, f.quiet)(ctx, loaded[0], experiment.Options{Cache: cache})
		if err != nil {
			return m.fail(fmt.Errorf("%s: %w", file, err))
		}
		both[i] = result.Rounded(r)
		if i == 1 {
			after = loaded[0]
		}
	}
	c := experiment.Compare(both[0], both[1], f.maxRegression/100)
	if len(c.Strategies) == 0 {
		return m.fail(inputError(
			fmt.Sprintf("%s (%s) and %s (%s) have no strategy in common. Strategies are matched by name",
				files[0], strings.Join(c.Removed, ", "), files[1], strings.Join(c.Added, ", "))))
	}
	for _, s := range c.Strategies {
		switch idle := slices.Index([]bool{s.Before.NoOperations(), s.After.NoOperations()}, true); {
		case s.Before.NoOperations() && s.After.NoOperations():
			m.warn("warning: strategy %s has no operations in either result, "+
				"so throughput and latency are not compared", text.Key(s.Name))
		case idle >= 0:
			return m.fail(fmt.Errorf("%s: strategy %s: %w", files[idle], text.Key(s.Name), capacity.ErrNoOperations))
		}
	}
	reports.ExplainChanges(c)
	if after != nil {
		for i := range c.Settings {
			c.Settings[i].Line = after.Line(c.Settings[i].Path)
		}
		if c.Fix, err = m.findFix(ctx, files[1], c, experiment.Options{Cache: cache}, f.quiet); err != nil {
			m.warn("warning: no fix is suggested, because the search failed: %v", err)
		}
	}
	if f.format == githubFormat {
		err = m.write(func(w io.Writer) error { return reports.GitHubChanges(w, files[1], c) })
	} else {
		err = changesAnswer.deliver(m, to, c, false)
	}
	if err != nil {
		return m.fail(err)
	}
	if c.Verdict == result.Fail {
		return exitFailed
	}
	return nil
}

// findFix searches for a fix for the first strategy of the scenario file that fails the comparison.
// It returns nil if there is no such strategy.
func (m *Main) findFix(
	ctx context.Context, file string, c *result.Changes, o experiment.Options, quiet bool,
) (*result.Advice, error) {
	i := slices.IndexFunc(c.Strategies, func(s result.StrategyChanges) bool { return s.Fails() })
	if i < 0 {
		return nil, nil
	}
	simulate := m.simulateWithProgress(file, quiet)
	read := func(o scenario.Options) (*scenario.Scenario, error) { return readScenario(file, o) }
	return advice.ForRegression(ctx, read, &c.Strategies[i],
		func(ctx context.Context, s *scenario.Scenario) (*result.Result, error) {
			return simulate(ctx, s, o)
		})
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
