package cli

import (
	"context"
	"errors"
	"strings"

	"hotslot/internal/experiment"
	"hotslot/internal/scenario"
	"hotslot/internal/scenario/schema"
	"hotslot/reports"
	"hotslot/sim/cluster"
)

// runFlags are the flags of the verb run.
type runFlags struct {
	*verb // knows which of them were given
	scenario.Options
	budget
	format      string
	out, events string
	dumps       []cluster.Dump
	jobs        int
	details     bool
	static      bool
	part        experiment.Shard
	quiet       bool
	cacheFolder string
	cache       *experiment.Cache // nil: none
}

// decisive are the flags that decide what standard output gets, in the order in which they are told.
var decisive = []string{"strategy", "seed", "seeds", "duration", "load", "set", "format", "details", "static", "dump"}

func (m *Main) runVerb() *verb {
	f := &runFlags{format: textFormat, budget: budget{maxMemory: memoryOfMachine()}}
	f.verb = &verb{
		name: "run", args: "FILE...", least: 1, most: unlimited, short: "Run scenarios and compare their strategies",
		long: `Run every strategy of the scenarios with every seed, compare them, and check the
thresholds. Several files are run one after another, and the worst result decides
the exit status.

The first interrupt (Ctrl-C) ends the run and reports what is finished, marked
as partial; the second one kills.`,
		example: `  simulate run scenarios/hot-counter.toml
  simulate run scenarios/hot-counter.toml --strategy baseline,suffix-x16 --seeds 20
  simulate run scenarios/hot-counter.toml --set cluster.primaries=6 --format json
  simulate run scenarios/*.toml --quiet --out out
  simulate run scenarios/failover.toml --seeds 1 --events events.jsonl
  simulate run scenarios/failover.toml --dump 't=12s,node=primary 1,what=cluster nodes'`,
		options: []*option{
			{name: "strategy", value: "NAMES", help: "run only these strategies, such as a,b", set: list(&f.Strategies)},
			{name: "seed", value: "N", help: "first seed, instead of the scenario's", set: optional(&f.Seed, parseSeed)},
			{name: "seeds", value: "N", help: "number of seeds, instead of the scenario's; auto: as many as it takes to decide",
				set: f.setSeeds},
			{name: "duration", value: "TIME", help: "virtual time to measure, such as 10s, instead of the scenario's",
				set: optional(&f.Duration, schema.ParseDuration)},
			{name: "load", value: "FACTOR", help: "times the offered load, such as 1.5", set: parsed(&f.Load, parseFactor)},
			{name: "set", value: "PATH=VALUE", help: "change a setting under every strategy, such as cluster.primaries=6\n" +
				"(repeatable)", set: each(&f.Set)},
			{name: "format", value: "FORMAT", help: "format of standard output", words: formats, set: word(&f.format)},
			{name: "details", help: "print every threshold and every table, however long the text gets",
				set: turnOn(&f.details)},
			{name: "static", help: "with --format html or --out: leave the simulator out, for a small page",
				set: turnOn(&f.static)},
			{name: "out", value: "DIR", help: "also write every report into this folder", set: word(&f.out)},
			m.shardOption(&f.part, "run only part K of N and write it into --out, for simulate merge"),
			{name: "events", value: "FILE", help: "write the timelines of all runs into this file: JSON, one event a line",
				set: word(&f.events)},
			{name: "dump", value: "WHAT", help: "print what a node answers at an instant, in the run of the first seed,\n" +
				"such as 't=12s,node=primary 1,what=cluster nodes' (repeatable);\nwith --quiet print nothing else",
				set: f.addDump},
			{name: "jobs", value: "N", help: "runs at a time (default: one for each core)",
				set: parsed(&f.jobs, number(1, unlimited))},
			cacheOption(&f.cacheFolder),
			{name: "quiet", help: "no progress and no notes on standard error", set: turnOn(&f.quiet)},
		},
		run: func(ctx context.Context, files []string) error { return m.run(ctx, files, f) },
	}
	f.options = append(append(f.options, f.limitOptions()...), anyFileOption(&f.AnyFile))
	return f.verb
}

// setSeeds parses a number of seeds, or auto.
func (f *runFlags) setSeeds(value string) error {
	if f.Auto = value == "auto"; f.Auto {
		return nil
	}
	return optional(&f.Seeds, number(1, unlimited))(value)
}

// annotate prints the mistakes in files for GitHub, which shows them at their lines.
func (m *Main) annotate(files []string, opts scenario.Options) {
	for _, file := range files {
		_, err := read(file, opts)
		var all scenario.Errors
		if err != nil && !errors.As(err, &all) {
			all = scenario.Errors{{File: file, Msg: err.Error()}}
		}
		for _, e := range all {
			if e.File != file { // but a flag
				e.Line = 0
			}
			if err := reports.GitHubError(m.Stdout, file, e.Line, strings.TrimPrefix(e.Path+": "+e.Msg, ": ")); err != nil {
				m.fail(err)
			}
		}
	}
}

// reproduce returns the command that runs files with some flags.
func reproduce(files []string, flags ...string) string {
	words := []string{"run"}
	for _, file := range files {
		if strings.HasPrefix(file, "-") {
			file = "./" + file // or it would be taken for a flag
		}
		words = append(words, file)
	}
	return commandLine(append(words, flags...)...)
}

func (m *Main) run(ctx context.Context, files []string, f *runFlags) error {
	if f.has("out") && f.out == "" {
		return errors.New("--out: the name of the folder is empty")
	}
	if f.format == htmlFormat && len(files) > 1 {
		return errors.New("--format html makes a page of one scenario. For several use --out DIR")
	}
	if f.has("shard") && (f.out == "" || f.events != "" || f.dumps != nil) {
		return errors.New("--shard needs --out DIR, and has neither --events nor --dump")
	}
	loaded, status := m.load(files, f.Options)
	if status != exitPassed {
		if f.format == githubFormat {
			m.annotate(files, f.Options)
		}
		return status
	}
	for _, s := range loaded {
		if err := checkDumps(f.dumps, s); err != nil {
			return err
		}
	}
	var err error
	if f.cache, err = m.cacheIn(f.cacheFolder); err != nil {
		return m.fail(err)
	}
	ctx, stop := f.limited(m.interruptible(ctx))
	defer stop()
	b := &batch{Main: m, flags: f, files: files, scenarios: loaded}
	if f.out != "" {
		b.folders = foldersOf(f.out, files)
	}
	if err := b.checkOutputs(); err != nil {
		return err
	}
	if err := errors.Join(b.tryFolders(), b.makeEvents()); err != nil {
		return m.fail(err)
	}
	if f.has("shard") {
		return b.runPart(ctx)
	}
	return b.run(ctx)
}
