package cli

import (
	"context"
	"errors"
	"fmt"
	"io"

	"hotslot/internal/experiment"
	"hotslot/internal/scenario"
	"hotslot/internal/scenario/schema"
	"hotslot/reports"
)

// Formats of traces, beside text and JSON.
const (
	svgFormat      = "svg"
	perfettoFormat = "perfetto"
)

func (m *Main) traceVerb() *verb {
	var focus experiment.Focus
	one := 1
	options := scenario.Options{Seeds: &one}
	slowest, format := 3, textFormat
	return &verb{
		name: "trace", args: "FILE", least: 1, most: 1, short: "Show single operations and a failover step by step",
		long: `Run a scenario once, under one strategy, and tell the way of single operations:
where each waited and behind what, and how it was redirected. The slowest come
first, each from another twentieth of the run; then those that were redirected or
refused; then the first failover.`,
		example: `  simulate trace scenarios/hot-counter.toml
  simulate trace scenarios/hot-counter.toml --key product:1 --slowest 1
  simulate trace scenarios/failover.toml --at 25s --format svg >failover.svg`,
		options: []*option{
			{name: "key", value: "KEY", help: "operations for this key only", set: word(&focus.Key)},
			{name: "slowest", value: "N", help: "number of slow operations (default 3)", set: parsed(&slowest, number(0, 20))},
			{name: "at", value: "TIME", help: "operations that are under way then or begin next,\n" +
				"warm-up included, such as 2s",
				set: parsed(&focus.At, schema.ParseDuration)},
			{name: "strategy", value: "NAME", help: "strategy to run, instead of the baseline", set: each(&options.Strategies)},
			{name: "seed", value: "N", help: "seed of the run", set: optional(&options.Seed, parseSeed)},
			{name: "duration", value: "TIME", help: "virtual time to measure, instead of the scenario's",
				set: optional(&options.Duration, schema.ParseDuration)},
			{name: "load", value: "FACTOR", help: "times the offered load, such as 1.5",
				set: parsed(&options.Load, parseFactor)},
			{name: "set", value: "PATH=VALUE", help: "change a setting, such as cluster.primaries=6 (repeatable)",
				set: each(&options.Set)},
			anyFileOption(&options.AnyFile),
			{name: "format", value: "FORMAT", help: "format of standard output; perfetto is for ui.perfetto.dev",
				words: []string{textFormat, jsonFormat, svgFormat, perfettoFormat}, set: word(&format)},
		},
		run: func(ctx context.Context, files []string) error {
			loaded, status := m.load(files, options)
			if status != exitPassed {
				return status
			}
			s := loaded[0]
			s.Strategies, s.Thresholds = s.Strategies[s.Baseline():][:1], nil
			if end := s.Strategies[0].Settings.Warmup + s.Strategies[0].Settings.Duration; focus.At > end {
				return fmt.Errorf("--at: the run ends at %v, warm-up included. Write an earlier time than %v", end, focus.At)
			}
			r, err := m.Simulate(m.interruptible(ctx), s, experiment.Options{Record: &focus})
			if err != nil {
				return m.fail(fmt.Errorf("%s: %w", files[0], err))
			}
			recording := r.Strategies[0].Recording
			if recording.NoKey {
				return fmt.Errorf("--key: no workload of %s has the key %s", files[0], printable(focus.Key))
			}
			stories := reports.Stories(recording, slowest)
			if len(stories) == 0 {
				return m.fail(errors.New("no such operation was answered"))
			}
			return m.write(func(w io.Writer) error { return writeStories(w, stories, format, m.style()) })
		},
	}
}

func writeStories(w io.Writer, stories []reports.Story, format string, style reports.Style) error {
	switch format {
	case jsonFormat:
		return reports.TraceJSON(w, stories)
	case svgFormat:
		return reports.SVG(w, stories)
	case perfettoFormat:
		return reports.Perfetto(w, stories)
	}
	return reports.Trace(w, stories, style)
}
