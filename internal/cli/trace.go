package cli

import (
	"context"
	"errors"
	"io"

	"github.com/spf13/cobra"

	"hotslot/internal/run/experiment"
	"hotslot/internal/run/runner"
	"hotslot/internal/scenario"
	"hotslot/internal/scenario/schema"
	"hotslot/reports"
	"hotslot/result"
)

// svgFormat is an output format that only trace supports.
const svgFormat = "svg"

type traceFlags struct {
	flagSet
	scenario.Options
	trace  runner.Trace
	format string
}

func (m *Main) traceCommand() *cobra.Command {
	f := &traceFlags{Options: scenario.Options{Seeds: new(1)}, trace: runner.Trace{Slowest: 3}}
	f.cmd = &cobra.Command{
		Use:   "trace SCENARIO",
		Short: "Trace individual operations and a failover step by step",
		Long: `Run one strategy with one seed and trace individual operations: where each one
waited, what it waited for, and how it was redirected.

The slowest operations come first, at most one from each 5% of the run. They are
followed by operations that were redirected or rejected, and by the first
failover.`,
		Example: `  simulate trace hot-counter
  simulate trace hot-counter --key page:view:count --slowest 1
  simulate trace failover --at 25s --format svg >failover.svg`,
		Args:              argsBetween(1, 1),
		ValidArgsFunction: completeScenarios,
		RunE:              func(cmd *cobra.Command, args []string) error { return m.trace(cmd.Context(), args[0], f) },
	}
	f.add("key", "trace only operations on this `KEY`", storeIn(&f.trace.Key))
	f.add("slowest", "show the `N` slowest operations (default 3)", parseInto(&f.trace.Slowest, intBetween(0, 20)))
	f.add("at",
		"trace operations that are in flight at this `TIME` or start just after it, such as 2s; the warm-up counts",
		parseInto(&f.trace.At, schema.ParseDuration))
	f.addStrategy("run the strategy with this `NAME` instead of the baseline", appendTo(&f.Strategies))
	f.addSingleRunOptions(&f.Options)
	f.addFormat(&f.format, []string{textFormat, jsonFormat, svgFormat})
	return f.cmd
}

func (m *Main) trace(ctx context.Context, file string, f *traceFlags) error {
	loaded, status := m.load(ctx, []string{file}, f.Options)
	if status != exitPassed {
		return status
	}
	if err := checkOneStrategy(loaded[0], f.Strategies); err != nil {
		return err
	}
	options := m.labOptions(file, false, experiment.Options{})
	options.Simulate = func(ctx context.Context, s *scenario.Scenario, o experiment.Options) (*result.Result, error) {
		r, err := m.Simulate(ctx, s, o)
		if err == nil {
			m.warnIfIdle(file, s, r)
		}
		return r, err
	}
	req := &runner.Request{File: file, Options: f.Options, Trace: &f.trace}
	stories, err := req.Stories(m.interruptible(ctx), loaded[0], options)
	if errors.As(err, new(runner.UsageError)) {
		return err
	} else if err != nil {
		return m.fail(err)
	}
	return m.write(func(w io.Writer) error {
		switch f.format {
		case jsonFormat:
			return reports.TraceJSON(w, stories)
		case svgFormat:
			return reports.TraceSVG(w, stories)
		}
		return m.style().Write(w, reports.Trace(stories))
	})
}
