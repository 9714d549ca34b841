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

	"hotslot/internal/experiment"
	"hotslot/internal/outdir"
	"hotslot/internal/quote"
	"hotslot/internal/scenario"
	"hotslot/reports"
	"hotslot/reports/text"
	"hotslot/result"
)

// capacityFlags are the flags of the verb capacity.
type capacityFlags struct {
	flagSet
	scenario.Options
	question experiment.Question
	format   string
	quiet    bool
	cache    string
	out      string
}

func (m *Main) capacityCommand() *cobra.Command {
	f := &capacityFlags{question: experiment.Question{Load: 1}}
	f.cmd = &cobra.Command{
		Use:   "capacity SCENARIO",
		Short: "Find the maximum throughput of each strategy",
		Long: `Find the highest load at which each strategy still meets its service level
objectives (SLOs), and report the first bottleneck. The SLOs come from --slo and
from the scenario's [capacity] table. If neither has any, the scenario's
upper-bound thresholds (<, <= and == 0) are used.

With --vary, find instead the smallest value of a setting, such as the number of
primaries, that can handle the load.

With --kill, nodes fail during each run and the SLOs must be met again after the
failover. This takes longer, because every run includes a failover.`,
		Example: `  simulate capacity hot-counter --out out
  simulate capacity hot-counter --strategy baseline --slo 'p99 < 5ms'
  simulate capacity hot-counter --load 3 --vary cluster.primaries=3..64
  simulate capacity hot-counter --strategy baseline --kill primary`,
		Args:              argsBetween(1, 1),
		ValidArgsFunction: completeScenarios,
		RunE:              func(cmd *cobra.Command, args []string) error { return m.capacity(cmd.Context(), args[0], f) },
	}
	f.addStrategy("test only the strategies with these comma-separated `NAMES`", appendList(&f.Strategies))
	f.addSLO(&f.Keep)
	f.addCompleted("vary", "find the smallest sufficient value of a setting, as `PATH=MIN..MAX`, such as cluster.primaries=3..64",
		f.vary, completeSettings)
	f.add("load", "with --vary, multiply the offered load by `FACTOR` (default 1)", parseInto(&f.question.Load, parseFactor))
	f.add("kill", "kill these `NODES` in each run: 'primary' for the busiest primary, or a selector such as 'zone 1'", f.lose)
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

// vary parses a setting with a range of values.
func (f *capacityFlags) vary(value string) error {
	path, values, _ := strings.Cut(value, "=")
	from, to, is := strings.Cut(values, "..")
	least, err1 := strconv.Atoi(from)
	most, err2 := strconv.Atoi(to)
	if !is || err1 != nil || err2 != nil || least < 1 || least > most {
		return fmt.Errorf("invalid range %q: expected PATH=MIN..MAX with positive integers, such as cluster.primaries=3..64", value)
	}
	f.question.Vary, f.question.From, f.question.To = path, least, most
	return nil
}

// lose parses the place whose nodes die.
func (f *capacityFlags) lose(value string) error {
	if value == "primary" {
		value = "busiest primary"
	}
	f.question.Lose = value
	_, err := scenario.ParsePlace(value)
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
	if q := &f.question; q.Vary != "" {
		// An error here recurs in the search, which reports it.
		if s, err := read(file, scenario.Options{Strategies: f.Strategies, Set: []string{fmt.Sprintf("%s=%d", q.Vary, q.To)}}); err == nil {
			m.warnOfOverrides(file, s)
		}
	}
	var err error
	if f.question.Cache, err = m.cacheIn(f.cache); err != nil {
		return m.fail(err)
	}
	to := destination{format: f.format, out: f.out, inputs: inputFiles([]string{file}, loaded), quiet: f.quiet}
	if f.has("shard") {
		if err := f.question.Shard.CheckOutput(outdir.Dir{Path: f.out}); err != nil {
			return m.fail(fmt.Errorf("--out: %w", err))
		}
	} else if err := capacityAnswer.check(to); err != nil {
		return m.fail(err)
	}
	f.question.Read = func(strategy string, set ...string) (*scenario.Scenario, error) { return f.read(file, strategy, set) }
	began := time.Now()
	progress := m.newProgress(file, f.quiet)
	f.question.Progress = progress.update
	found, err := experiment.Capacity(m.interruptible(ctx), loaded[0], f.question)
	progress.clear()
	if errors.Is(err, experiment.ErrUnlimited) {
		err = misuse(err.Error())
	}
	if found == nil {
		return m.fail(fmt.Errorf("%s: %w", file, err))
	}
	if !f.quiet {
		cached := ""
		if c := f.question.Cache; c != nil {
			cached = fmt.Sprintf(", %d of them from the cache", c.Found.Load())
		}
		to.timing = fmt.Sprintf("%s: %d runs in %.1f s%s\n", text.Key(file), found.Runs, time.Since(began).Seconds(), cached)
	}
	reports.Explain(found)
	switch {
	case !f.has("shard"):
		return m.printCapacity(file, f.Options, found, to)
	case found.Partial:
		return exitInterrupted
	}
	fmt.Fprint(m.Stderr, to.timing)
	saved := savedPart{source(), []string{file}, 0, f.Options,
		&experiment.Part{Hash: loaded[0].Hash, Shard: f.question.Shard, Capacity: found}}
	if _, err := saved.Save(outdir.Dir{Path: f.out}, saved); err != nil {
		return m.fail(err)
	}
	return nil
}

// read reads a strategy with the settings of a trial. Mistakes in these are those of the flags that led to them.
func (f *capacityFlags) read(file, strategy string, set []string) (*scenario.Scenario, error) {
	changed := f.Options
	changed.Set, changed.Strategies = slices.Concat(f.Set, set), []string{strategy}
	s, err := read(file, changed)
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

// printCapacity prints what a search has found.
func (m *Main) printCapacity(file string, o scenario.Options, c *result.Capacity, to destination) error {
	if c.Lost == "" { // no other verb kills what --kill does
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

// addNextSteps adds two commands. One runs the first strategy that carries something, at its highest load or with the
// value that it needs. The other seeks a cure for the first strategy for which no value is enough.
func addNextSteps(c *result.Capacity, file string, o scenario.Options) {
	for _, s := range slices.Backward(c.Strategies) {
		var flags []string
		for _, set := range o.Set {
			flags = append(flags, "--set", set)
		}
		load := float64(s.Factor[0])
		if c.Vary != "" {
			load, flags = c.Load, append(flags, "--set", fmt.Sprintf("%s=%d", c.Vary, cmp.Or(s.Needs, c.To)))
		}
		flags = append(flags, "--strategy", s.Name, "--load", fmt.Sprint(load))
		switch {
		case !s.Nothing():
			if o.Seeds != nil {
				flags = append(flags, "--seeds", strconv.Itoa(*o.Seeds))
			}
			c.Shown = reproduce([]string{file}, flags...)
		case c.Vary != "" && !c.Partial:
			for _, limit := range o.Keep {
				flags = append(flags, "--slo", limit)
			}
			c.Advised = commandLine(append([]string{"advise", quote.FileArg(file)}, flags...)...)
		}
	}
}
