package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"hotslot/internal/capacity"
	"hotslot/internal/experiment"
	"hotslot/internal/outdir"
	"hotslot/internal/quote"
	"hotslot/internal/scenario"
	"hotslot/internal/threshold"
	"hotslot/reports"
	"hotslot/reports/text"
	"hotslot/result"
)

// capacityFlags holds the flags of the capacity command.
type capacityFlags struct {
	flagSet
	scenario.Options
	question capacity.Options
	format   string
	quiet    bool
	cache    string
	out      string
}

func (m *Main) capacityCommand() *cobra.Command {
	f := &capacityFlags{question: capacity.Options{Load: 1}}
	f.cmd = &cobra.Command{
		Use:   "capacity SCENARIO",
		Short: "Find the maximum throughput of each strategy",
		Long: `Find the highest load at which each strategy still meets its service level
objectives (SLOs), and report the first bottleneck. The SLOs come from --slo and
from the scenario's [capacity] table. If neither has any, the scenario's
upper-bound thresholds (<, <= and == 0) are used.

With --vary, find instead the smallest value of a setting, such as the number of
primaries, that can handle the load. A search for the number of primaries leaves
headroom: by default, no node may exceed 70% CPU.

With --kill, nodes fail during each run and the SLOs must be met again after the
failover.

Short runs locate the answer and longer ones confirm it. Failovers are simulated
at a reduced rate. Use --exact to turn these shortcuts off.`,
		Example: `  simulate capacity hot-counter --out out-capacity
  simulate capacity hot-counter --strategy baseline --slo 'p99 < 5ms'
  simulate capacity hot-counter --load 3 --vary cluster.primaries=3..64
  simulate capacity hot-counter --strategy baseline --kill primary`,
		Args:              argsBetween(1, 1),
		ValidArgsFunction: completeScenarios,
		RunE: func(cmd *cobra.Command, args []string) error {
			return m.capacity(cmd.Context(), args[0], f)
		},
	}
	f.addStrategy("test only the strategies with these comma-separated `NAMES`", appendList(&f.Strategies))
	f.addSLO(&f.SLO)
	f.addCompleted("vary",
		"find the smallest sufficient value of a setting, as `PATH=MIN..MAX`, such as cluster.primaries=3..64",
		f.setVary, completeSettings)
	f.add("load", "with --vary, multiply the offered load by `FACTOR` (default 1)",
		parseInto(&f.question.Load, parseFactor))
	f.add("kill", "kill these `NODES` in each run: 'primary' for the busiest primary, or a selector such as 'zone 1'",
		f.setKill)
	f.add("max-cpu", "keep every node at or below `PERCENT` CPU; 100% means no limit (default 70% with "+
		"--vary cluster.primaries)", f.setMaxCPU)
	f.addBool("exact", "simulate every run in full, which can take much longer", &f.question.Exact)
	f.add("seeds", "run `N` seeds instead of the scenario's number", parseOptional(&f.Seeds, intBetween(1, noLimit)))
	f.addSet(&f.Set)
	f.addFormat(&f.format, answerFormats)
	f.addOut(&f.out)
	f.addShard(&f.question.Shard, m.Env)
	f.addJobs(&f.question.Jobs)
	f.addCache(&f.cache)
	f.addQuiet(&f.quiet)
	return m.withBudget(f.cmd)
}

// setVary parses the value of --vary.
func (f *capacityFlags) setVary(value string) error {
	path, values, _ := strings.Cut(value, "=")
	from, to, ok := strings.Cut(values, "..")
	lo, err1 := strconv.Atoi(from)
	hi, err2 := strconv.Atoi(to)
	if !ok || err1 != nil || err2 != nil || lo < 1 || lo > hi {
		return fmt.Errorf("invalid range %q: expected PATH=MIN..MAX with positive integers, "+
			"such as cluster.primaries=3..64", value)
	}
	f.question.Vary, f.question.From, f.question.To = path, lo, hi
	return nil
}

// setMaxCPU parses the value of --max-cpu.
func (f *capacityFlags) setMaxCPU(value string) error {
	percent, err := parsePercent(value)
	if err != nil || percent < 1 {
		return fmt.Errorf("%q is not a percentage from 1 to 100, such as 70%%", value)
	}
	f.question.MaxCPU = percent / 100
	if percent == 100 {
		f.question.MaxCPU = 0
	}
	return nil
}

// limitsCPU reports whether the scenario has its own limit on the CPU of the busiest node.
func limitsCPU(s *scenario.Scenario) bool {
	return slices.ContainsFunc(s.Limits, func(l threshold.Threshold) bool {
		return l.Quantity.Metric == "node.utilization.max"
	})
}

// setKill parses the value of --kill.
func (f *capacityFlags) setKill(value string) error {
	if value == "primary" {
		value = capacity.BusiestPrimary
	}
	f.question.Kill = value
	_, err := scenario.ParseSelector(value)
	return err
}

func (m *Main) capacity(ctx context.Context, file string, f *capacityFlags) error {
	if f.has("load") && !f.has("vary") {
		return errors.New("--load requires --vary, such as --vary cluster.primaries=3..64")
	}
	if f.has("shard") && f.out == "" {
		return errors.New("--shard requires --out DIR")
	}
	loaded, status := m.load([]string{file}, f.Options)
	if status != exitPassed {
		return status
	}
	q, largest := &f.question, loaded[0]
	if q.Vary != "" {
		// Ignore errors here. The search will hit the same error and report it.
		s, err := readScenario(file, scenario.Options{
			Strategies: f.Strategies,
			Set:        []string{fmt.Sprintf("%s=%d", q.Vary, q.To)},
		})
		if err == nil {
			m.warnOfOverrides(file, s)
			largest = s
			if !f.has("max-cpu") && !limitsCPU(s) && q.Vary == capacity.Primaries {
				q.MaxCPU = capacity.DefaultMaxCPU
			}
		}
	}
	var err error
	if q.Jobs, err = fitJobs(m.budget, q.Jobs, loaded[0]); err != nil {
		return m.fail(fmt.Errorf("%s: %w", file, err))
	}
	q.Jobs, _ = fitJobs(m.budget, q.Jobs, largest)
	q.Jobs = max(1, q.Jobs) // the search may succeed with a smaller value that does fit
	if f.question.Cache, err = m.openCache(f.cache); err != nil {
		return m.fail(err)
	}
	to := destination{format: f.format, out: f.out, inputs: inputFiles([]string{file}, loaded), quiet: f.quiet}
	saved := savedPart{sourceVersion(), []string{file}, 0, f.Options,
		&experiment.Part{
			Hash:  loaded[0].Hash,
			Shard: q.Shard,
			Capacity: &result.Capacity{
				Load:   q.Load,
				Vary:   q.Vary,
				From:   q.From,
				To:     q.To,
				MaxCPU: q.MaxCPU,
				Killed: q.Kill,
				Exact:  q.Exact,
			},
		}}
	if f.has("shard") {
		if err := saved.checkOutput(outdir.Dir{Path: f.out}); err != nil {
			return m.fail(fmt.Errorf("--out: %w", err))
		}
	} else if err := capacityAnswer.check(to); err != nil {
		return m.fail(err)
	}
	f.question.Read = func(strategy string, set ...string) (*scenario.Scenario, error) {
		return f.read(file, strategy, set)
	}
	start := time.Now()
	progress := m.newProgress(file, f.quiet)
	f.question.Progress = progress.update
	found, err := capacity.Search(m.interruptible(ctx), loaded[0], f.question)
	progress.clear()
	if errors.Is(err, capacity.ErrUnlimited) {
		err = inputError(err.Error())
	}
	if found == nil {
		return m.fail(fmt.Errorf("%s: %w", file, err))
	}
	if !f.quiet {
		cached := ""
		if c := f.question.Cache; c != nil {
			cached = fmt.Sprintf(", %d of them from the cache", c.Hits.Load())
		}
		to.timing = fmt.Sprintf("%s: %d runs in %.1f s%s\n",
			text.Key(file), found.Runs, time.Since(start).Seconds(), cached)
	}
	reports.Explain(found)
	switch {
	case !f.has("shard"):
		return m.printCapacity(file, f.Options, found, to)
	case found.Partial:
		return exitInterrupted
	}
	fmt.Fprint(m.Stderr, to.timing)
	saved.Capacity = found
	if _, err := saved.Save(outdir.Dir{Path: f.out}, saved); err != nil {
		return m.fail(err)
	}
	return nil
}

// read loads one strategy with the extra settings of a search step. Errors in those
// settings are attributed to --vary or --kill, which produced them.
func (f *capacityFlags) read(file, strategy string, set []string) (*scenario.Scenario, error) {
	changed := f.Options
	changed.Set, changed.Strategies = slices.Concat(f.Set, set), []string{strategy}
	s, err := readScenario(file, changed)
	var all scenario.Errors
	if errors.As(err, &all) {
		for i := range all {
			if all[i].File == "--set" {
				all[i].File = strings.Join(f.given("vary", "kill"), " ")
			}
		}
	}
	return s, err
}

// printCapacity prints the result of a capacity search.
func (m *Main) printCapacity(file string, o scenario.Options, c *result.Capacity, to destination) error {
	if c.Killed == "" { // run and advise have no equivalent of --kill
		addNextSteps(c, file, o)
	}
	if err := capacityAnswer.deliver(m, to, c, c.Partial); err != nil {
		return m.fail(err)
	}
	if c.Partial {
		return exitInterrupted
	}
	return nil
}

// addNextSteps suggests two follow-up commands. One runs the first strategy that met
// its SLOs, at a load or setting where the report finds no problem. The other runs advise
// on the first strategy for which no value of the varied setting was enough.
func addNextSteps(c *result.Capacity, file string, o scenario.Options) {
	for _, s := range slices.Backward(c.Strategies) {
		flags := func(value int, load float64) (all []string) {
			for _, set := range o.Set {
				all = append(all, "--set", set)
			}
			if c.Vary != "" {
				all = append(all, "--set", fmt.Sprintf("%s=%d", c.Vary, value))
			}
			return append(all, "--strategy", s.Name, "--load", fmt.Sprint(load))
		}
		if p, ok := pointToShow(&s); ok {
			args := flags(p.Value, p.Factor)
			if o.Seeds != nil {
				args = append(args, "--seeds", strconv.Itoa(*o.Seeds))
			}
			c.RunCommand = runCommandLine([]string{file}, args...)
		} else if s.NoLoadPasses() && c.Vary != "" && !c.Partial {
			args := flags(cmp.Or(s.Limit.Value, c.To), c.Load)
			for _, limit := range o.SLO {
				args = append(args, "--slo", limit)
			}
			c.AdviseCommand = commandLine(append([]string{"advise", quote.FileArg(file)}, args...)...)
		}
	}
}

// pointToShow returns the point that is worth a full report: the required value, or the
// highest load up to the maximum. It skips points that such a report might call a problem,
// as it does a node above 90% CPU.
func pointToShow(s *result.StrategyCapacity) (result.LoadPoint, bool) {
	const maxUtilization = 0.87 // leaves a margin, because some points come from short runs
	for _, p := range slices.Backward(s.Curve) {
		if p.Value == s.RequiredValue && p.Factor <= float64(s.Factor[0]) && p.Verdict == result.Pass &&
			!p.HasProblem &&
			(p.UtilizationMax <= maxUtilization || p.Offered == 0) {

			return p, true
		}
	}
	return result.LoadPoint{}, false
}
