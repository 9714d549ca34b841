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

	"hotslot/internal/experiment"
	"hotslot/internal/scenario"
	"hotslot/reports"
	"hotslot/result"
)

// capacityFlags are the flags of the verb capacity.
type capacityFlags struct {
	*verb
	scenario.Options
	question experiment.Question
	format   string
	quiet    bool
	cache    string
	out      string
}

func (m *Main) capacityVerb() *verb {
	f := &capacityFlags{format: textFormat, question: experiment.Question{Load: 1}}
	f.verb = &verb{
		name: "capacity", args: "FILE", least: 1, most: 1, short: "Find the highest load that each strategy carries",
		long: `Find the highest multiple of the offered load at which each strategy keeps its
limits, and what gives way first. Limits are capacity.keep of the scenario with
those of --keep or, without either, the thresholds that are limits (<, <=, == 0).

With --load and --vary: find the smallest value of a setting that carries a load.

With --lose primary: the busiest primary dies, and the limits must hold again after
the failover. That takes longer, since each run has one.`,
		example: `  simulate capacity scenarios/hot-counter.toml
  simulate capacity scenarios/hot-counter.toml --strategy baseline --keep 'p99 < 5ms'
  simulate capacity scenarios/hot-counter.toml --load 3 --vary cluster.primaries=3..64
  simulate capacity scenarios/hot-counter.toml --strategy baseline --lose primary`,
		options: []*option{
			{name: "strategy", value: "NAMES", help: "only these strategies, such as a,b", set: list(&f.Strategies)},
			keepOption(&f.Keep),
			{name: "load", value: "FACTOR", help: "with --vary: times the scenario's offered load (default 1)",
				set: parsed(&f.question.Load, parseFactor)},
			{name: "vary", value: "PATH=RANGE", help: "find the smallest value of a setting, such as cluster.primaries=3..64",
				set: f.vary},
			{name: "lose", value: "PLACE", help: "what dies: primary (the busiest one), or a place such as 'zone 1'",
				set: f.lose},
			{name: "seeds", value: "N", help: "number of seeds, instead of the scenario's",
				set: optional(&f.Seeds, number(1, unlimited))},
			{name: "set", value: "PATH=VALUE", help: "change a setting under every strategy (repeatable)", set: each(&f.Set)},
			{name: "format", value: "FORMAT", help: "format of standard output",
				words: answerFormats, set: word(&f.format)},
			{name: "jobs", value: "N", help: "runs at a time (default: one for each core)",
				set: parsed(&f.question.Jobs, number(1, unlimited))},
			cacheOption(&f.cache),
			m.shardOption(&f.question.Shard, "search for only part K of N of the strategies, for simulate merge"),
			{name: "out", value: "DIR", help: "with --shard: write the part into this folder", set: word(&f.out)},
			{name: "quiet", help: "no notes on standard error", set: turnOn(&f.quiet)},
		},
		run: func(ctx context.Context, files []string) error { return m.capacity(ctx, files[0], f) },
	}
	return f.verb
}

// keepOption is the flag that adds a limit.
func keepOption(limits *[]string) *option {
	return &option{name: "keep", value: "LIMIT", help: "a limit that must hold, such as 'p99 < 5ms' (repeatable)", set: each(limits)}
}

// parseFactor parses a multiple of a load.
func parseFactor(value string) (float64, error) {
	x, err := strconv.ParseFloat(strings.TrimSuffix(value, "x"), 64)
	if err != nil || !(x >= 0.001 && x <= 1000) {
		return 0, fmt.Errorf("%s is not a factor from 0.001 to 1000", value)
	}
	return x, nil
}

// vary parses a setting with a range of values.
func (f *capacityFlags) vary(value string) error {
	path, values, _ := strings.Cut(value, "=")
	from, to, is := strings.Cut(values, "..")
	least, err1 := strconv.Atoi(from)
	most, err2 := strconv.Atoi(to)
	if !is || err1 != nil || err2 != nil || least < 1 || least > most {
		return fmt.Errorf("%q is no range of a setting, in whole numbers from 1 up. Write one such as cluster.primaries=3..64", value)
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
		return errors.New("--load needs a setting to vary, such as --vary cluster.primaries=3..64")
	}
	if f.has("shard") != (f.out != "") {
		return errors.New("--shard and --out DIR need each other. To save a whole answer: --format json >FILE")
	}
	loaded, status := m.load([]string{file}, f.Options)
	if status != exitPassed {
		return status
	}
	var err error
	if f.question.Cache, err = m.cacheIn(f.cache); err != nil {
		return m.fail(err)
	}
	if f.has("shard") {
		if err := tryFolder(f.out); err != nil {
			return m.fail(fmt.Errorf("--out: %w", err))
		}
	}
	f.question.Read = func(strategy string, set ...string) (*scenario.Scenario, error) { return f.read(file, strategy, set) }
	began := time.Now()
	if m.Live && !f.quiet {
		runs := 0
		f.question.Progress = func(int, int) { runs++; fmt.Fprintf(m.Stderr, "\r%s: %d runs", printable(file), runs) }
	}
	found, err := experiment.Capacity(m.interruptible(ctx), loaded[0], f.question)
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
		fmt.Fprintf(m.Stderr, "\r%s: %d runs in %.1f s%s\n", printable(file), found.Runs, time.Since(began).Seconds(), cached)
	}
	reports.Explain(found)
	switch {
	case !f.has("shard"):
		return m.printCapacity(file, f.Options, found, f.format)
	case found.Partial:
		return exitInterrupted
	}
	saved := savedPart{source(), []string{file}, 0, f.Options,
		&experiment.Part{Hash: loaded[0].Hash, Shard: f.question.Shard, Capacity: found}}
	if _, err := saved.Save(f.out, saved); err != nil {
		return m.fail(err)
	}
	return nil
}

// read reads a strategy with the settings of a trial. Mistakes in these are those of the flags that led to them.
func (f *capacityFlags) read(file, strategy string, set []string) (*scenario.Scenario, error) {
	changed := f.Options
	changed.Set, changed.Strategies = slices.Concat(f.Set, set), []string{strategy}
	s, err := scenario.Read(file, changed)
	var all scenario.Errors
	if errors.As(err, &all) {
		for i := range all {
			if all[i].File == "--set" {
				all[i].File = strings.Join(f.given("vary", "lose"), " ")
			}
		}
	}
	return s, err
}

// printCapacity prints what a search has found.
func (m *Main) printCapacity(file string, o scenario.Options, c *result.Capacity, format string) error {
	if c.Lost == "" { // no other verb kills what --lose does
		addNextSteps(c, file, o)
	}
	if err := answer(m, format, c, reports.Capacity, reports.CapacityMarkdown, reports.CapacityHTML); err != nil {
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
				flags = append(flags, "--keep", limit)
			}
			c.Advised = commandLine(append([]string{"advise", file}, flags...)...)
		}
	}
}
