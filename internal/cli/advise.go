package cli

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"hotslot/internal/advice"
	"hotslot/internal/experiment"
	"hotslot/internal/scenario"
	"hotslot/reports"
	"hotslot/result"
)

func (m *Main) adviseVerb() *verb {
	var set, keep []string
	format, strategy, cache, quiet := textFormat, "", "", false
	options, load := experiment.Options{}, 0.0
	var v *verb
	v = &verb{
		name: "advise", args: "FILE", least: 1, most: 1, short: "Find what solves a scenario's problem, the cheapest first",
		long: `Find out what limits a scenario, try the known cures under the same load, and rank
those that work by what they cost: writes at risk, money, machines, stale reads,
lost atomicity, engineering work, extra commands. It says which common cures cannot
help. The settings that it prints can be pasted as strategies.`,
		example: `  simulate advise scenarios/hot-counter.toml
  simulate advise my.toml --strategy today --set workload.sessions.rate=900k/s`,
		options: []*option{
			{name: "strategy", value: "NAME", help: "the strategy to cure (default: the first one with a problem,\nbeginning with the baseline)", set: word(&strategy)},
			keepOption(&keep),
			{name: "load", value: "FACTOR", help: "times the offered load, such as 1.5", set: parsed(&load, parseFactor)},
			{name: "set", value: "PATH=VALUE", help: "change a setting under every strategy (repeatable)", set: each(&set)},
			{name: "format", value: "FORMAT", help: "format of standard output",
				words: answerFormats, set: word(&format)},
			{name: "jobs", value: "N", help: "runs at a time (default: one for each core)",
				set: parsed(&options.Jobs, number(1, unlimited))},
			cacheOption(&cache),
			{name: "quiet", help: "no notes on standard error", set: turnOn(&quiet)},
		},
		run: func(ctx context.Context, files []string) error {
			if strings.Contains(strategy, ",") {
				return fmt.Errorf("--strategy: %s are several. Name one; the others need a call each", strategy)
			}
			file, began := files[0], time.Now()
			reader := func(o scenario.Options) (*scenario.Scenario, error) {
				o.Set, o.Keep, o.Load = set, keep, load
				return read(file, o)
			}
			var err error
			if options.Cache, err = m.cacheIn(cache); err != nil {
				return m.fail(err)
			}
			if format == htmlFormat {
				options.Record = new(experiment.Focus)
			}
			a, err := advice.Find(m.interruptible(ctx), reader, strategy,
				func(ctx context.Context, s *scenario.Scenario) (*result.Result, error) {
					return m.Simulate(ctx, s, options)
				})
			if a == nil {
				m.tellOf(err, file, false)
				return exitOf(err)
			}
			if !quiet {
				fmt.Fprintf(m.Stderr, "%s: %s tried in %.1f s\n", printable(file),
					plural(len(a.Cures), "cure", "cures"), time.Since(began).Seconds())
			}
			open := slices.IndexFunc(a.Result.Thresholds,
				func(t result.Threshold) bool { return t.Why == result.CutShort })
			switch {
			case !errors.Is(err, advice.ErrNoProblem):
			case open >= 0:
				m.complain("%s: the run ends before %s is decided. Set a longer duration", file, a.Result.Thresholds[open].Expr)
			default:
				m.complain("%s: %v. If you see one, name a limit, such as --keep 'p99 < 1ms'. How much more it carries: %s",
					file, err, commandLine(append([]string{"capacity", file}, v.given("strategy", "keep", "set")...)...))
			}
			if err := answer(m, format, a, reports.Advice, reports.AdviceMarkdown, reports.AdviceHTML); err != nil {
				return m.fail(err)
			}
			if a.Partial {
				return exitInterrupted
			}
			return nil
		},
	}
	return v
}
