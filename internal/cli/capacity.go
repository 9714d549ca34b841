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

	"hotslot/internal/metric"
	"hotslot/internal/patch"
	"hotslot/internal/run/experiment"
	"hotslot/internal/run/lab"
	"hotslot/internal/scenario"
	"hotslot/internal/scenario/threshold"
	"hotslot/internal/search/capacity"
	"hotslot/internal/system/outdir"
	"hotslot/internal/text"
	"hotslot/reports"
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
	f := &capacityFlags{question: capacity.Options{Load: 1, Options: lab.Options{Operations: lab.DefaultOperations}}}
	f.cmd = &cobra.Command{
		Use:   "capacity SCENARIO",
		Short: "Find the maximum throughput of each strategy",
		Long: `Find the highest load at which each strategy still meets its service level
objectives (SLOs), and report the first bottleneck. The SLOs are those that run
prints. The report names any threshold that the search cannot apply.

With --vary, find instead the smallest value of a setting, such as the number of
primaries, that can handle the load. A search for the number of primaries leaves
headroom: by default, no node may exceed 70% CPU.

With --kill, nodes fail during each run. The cluster must recover and meet the
SLOs again within the limit on recovery_time, which is 60s by default.

The answer is confirmed with other seeds and 5% more load. With --out, those runs
are saved as confirm.toml, which simulate run repeats. If they are inconclusive
or would exceed --max-operations, the answer is marked as not confirmed and the
exit status is 6.`,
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
	f.addOperations(&f.question.Operations)
	f.addSeeds(&f.Seeds)
	f.addSet(&f.Set)
	f.addAllowExternalFiles(&f.AllowExternalFiles)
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
	if !ok || patch.Path(path).Keys() == nil || err1 != nil || err2 != nil || lo < 1 || lo > hi {
		return fmt.Errorf("invalid range %q: expected PATH=MIN..MAX with positive integers, "+
			"such as cluster.primaries=3..64", value)
	}
	f.question.Vary, f.question.From, f.question.To = patch.Path(path), lo, hi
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
	return slices.ContainsFunc(s.SLO, func(l threshold.Threshold) bool {
		return l.Quantity.Metric == metric.CPU || l.Quantity.Metric == metric.NodeUtilizationMax
	})
}

// setKill parses the value of --kill.
func (f *capacityFlags) setKill(value string) error {
	if value == "primary" {
		value = result.BusiestPrimary
	}
	f.question.Kill = value
	_, err := scenario.ParseSelector(value)
	return err
}

// part returns the record of a shard of the search, with the question in place of its answer.
func (f *capacityFlags) part(file string, s *scenario.Scenario) savedPart {
	q := &f.question
	asked := &result.Capacity{
		Load:       q.Load,
		Vary:       string(q.Vary),
		From:       q.From,
		To:         q.To,
		MaxCPU:     q.MaxCPU,
		Killed:     q.Kill,
		Operations: q.Operations,
	}
	part := &experiment.Part{Hash: s.Hash, Shard: q.Shard, Capacity: asked}
	return savedPart{sourceVersion(), []string{file}, 0, f.Options, part}
}

// prepareVary sets the default headroom for --vary, warns of the strategies that set that setting themselves, and
// returns the scenario with its largest value. If that is invalid, it returns nil and leaves the error to the search.
func (m *Main) prepareVary(file string, f *capacityFlags) *scenario.Scenario {
	q := &f.question
	s, err := readScenario(file, scenario.Options{
		Strategies:         f.Strategies,
		AllowExternalFiles: f.AllowExternalFiles,
		Set:                patch.Set(q.Vary, q.To).Strings(),
	})
	if err != nil {
		return nil
	}
	m.warnOfOverrides(file, s)
	if !f.has("max-cpu") && !limitsCPU(s) && q.Vary == capacity.Primaries {
		q.MaxCPU = capacity.DefaultMaxCPU
	}
	return s
}

func (m *Main) capacity(ctx context.Context, file string, f *capacityFlags) error {
	if f.has("load") && !f.has("vary") {
		return errors.New("--load requires --vary, such as --vary cluster.primaries=3..64")
	}
	if f.has("shard") && f.out == "" {
		return errors.New("--shard requires --out DIR")
	}
	s, err := m.loadForSearch(ctx, file, f.Options, withEvents)
	if err != nil {
		return err
	}
	m.printNotes(file, f.quiet, s.Notes())
	q, largest := &f.question, s
	if q.Vary != "" {
		if s.Sweeps(q.Vary) { // The names of the strategies would state values that they no longer have.
			return fmt.Errorf("%s: cannot override %s, because the scenario sweeps it in [vary]. Remove it from [vary]",
				strings.Join(f.given("vary"), " "), q.Vary)
		}
		largest = cmp.Or(m.prepareVary(file, f), largest)
	}
	if q.Jobs, err = fitJobs(m.budget, q.Jobs, s); err != nil {
		return m.fail(fmt.Errorf("%s: %w", file, err))
	}
	q.Jobs, _ = fitJobs(m.budget, q.Jobs, largest)
	q.Jobs = max(1, q.Jobs) // the search may succeed with a smaller value that does fit
	q.MaxJobs = m.maxSearchJobs(file, f.quiet, q.Jobs)
	q.Simulate = m.Simulate
	if f.question.Cache, err = m.openCache(f.cache); err != nil {
		return m.fail(err)
	}
	to := destination{format: f.format, out: f.out, inputs: inputFiles([]string{file}, s), quiet: f.quiet}
	saved := f.part(file, s)
	if f.has("shard") {
		if err := saved.checkOutput(outdir.Dir{Path: f.out}); err != nil {
			return m.fail(fmt.Errorf("--out: %w", err))
		}
	} else if err := capacityAnswer.check(to); err != nil {
		return m.fail(err)
	}
	q.Curves = f.out != "" || f.format == htmlFormat || f.format == jsonFormat
	start := time.Now()
	progress := m.newProgress(file, f.quiet)
	q.Progress = progress.update
	found, err := capacity.Search(m.interruptible(ctx), s, f.question)
	progress.clear()
	if errors.Is(err, capacity.ErrUnlimited) {
		err = inputError(err.Error())
	}
	if all, ok := errors.AsType[scenario.Errors](err); ok {
		for i := range all { // The overrides of a search step come from these flags.
			if all[i].File == scenario.PatchSource {
				all[i].File = strings.Join(f.given("vary", "kill"), " ")
			}
		}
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
		return m.printCapacity(file, s, f.Options, found, to)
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

// printCapacity prints the result of a capacity search on s, which was loaded from file with the given options.
func (m *Main) printCapacity(
	file string, s *scenario.Scenario, o scenario.Options, c *result.Capacity, to destination,
) error {
	var runs []result.PlainRun
	for _, strategy := range c.Strategies {
		runs = slices.Concat(runs, strategy.Runs, strategy.LimitRuns)
	}
	if runs != nil {
		if text, err := s.Export(runs...); err != nil {
			m.warn("the plain runs do not fit in one scenario: %v", err)
		} else {
			c.Text = text
		}
	}
	c.AdviseCommand = adviseCommand(c, file, o)
	if err := capacityAnswer.deliver(m, to, c); err != nil {
		return m.fail(err)
	}
	switch {
	case c.Partial:
		return exitInterrupted
	case !c.IsConfirmed():
		return exitInconclusive
	}
	return nil
}

// adviseCommand returns the command that runs advise on the first strategy for which no value of the
// varied setting was enough, or "" if there is none. That command has no equivalent of --kill.
func adviseCommand(c *result.Capacity, file string, o scenario.Options) string {
	for _, s := range c.Strategies {
		if !s.NoLoadPasses() || s.Certainty == result.Bounded || c.Vary == "" || c.Killed != "" {
			continue
		}
		args := []string{"advise", text.FileArg(file)}
		for _, set := range o.Set {
			args = append(args, "--set", set)
		}
		args = append(
			args,
			"--set",
			patch.Change{Path: patch.Path(c.Vary), Value: cmp.Or(s.Limit.Value, c.To)}.String(),
		)
		args = append(args, "--strategy", s.Name, "--load", fmt.Sprint(c.Load))
		for _, limit := range o.SLO {
			args = append(args, "--slo", limit)
		}
		return commandLine(args...)
	}
	return ""
}
