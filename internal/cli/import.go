package cli

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"
	"unicode"

	"hotslot/internal/experiment"
	"hotslot/internal/importer"
	"hotslot/internal/scenario"
	"hotslot/internal/scenario/schema"
	"hotslot/result"
	"hotslot/sim/gossip"
)

// importFlags are the flags of the verb import.
type importFlags struct {
	*verb
	importer.Options
	importer.Watch
	out string
}

func isScenario(text string) bool {
	_, err := scenario.Parse("imported.toml", []byte(text), scenario.Options{})
	return err == nil
}

func (m *Main) importVerb() *verb {
	f := &importFlags{Options: importer.Options{Versions: gossip.Versions(), Libraries: scenario.Libraries(), Valid: isScenario},
		Watch: importer.Watch{For: 30 * time.Second}}
	f.verb = &verb{
		name: "import", args: "SOURCE...", least: 1, most: unlimited, short: "Make a scenario of a real cluster's dumps",
		long: `Make a scenario of what you have of a real cluster, and show how well it fits
what was measured. A source is a file or a folder; what is in it is recognized by
its content. Best are, as redis-cli prints them:

  cluster nodes     of each primary
  info all          of each node, twice, 30 seconds apart
  monitor           of each primary, for 10 seconds, not at the peak

Also understood: CLUSTER SHARDS and SLOTS, nodes.conf, CLUSTER SLOT-STATS, HOTKEYS,
--hotkeys, --bigkeys, --latency, CONFIG GET, CLIENT LIST, SLOWLOG, LATENCY HISTOGRAM,
MEMORY STATS, CSV of commands, redis_exporter, Prometheus range queries, CloudWatch
get-metric-data, redis-benchmark, memtier_benchmark.
Values and passwords are never kept.

Or redis://HOST:PORT, one node of a running cluster: redis-cli asks all nodes for
INFO twice, newer ones for hot slots and keys (CLUSTER SLOT-STATS, HOTKEYS), and
one for its settings and clients. No data is changed, and each command is printed
before it is sent. Put the password into REDISCLI_AUTH. With TLS write
rediss://HOST:PORT?cacert=FILE, and &cert=FILE&key=FILE if clients need one.`,
		example: `  simulate import dumps/ --out cluster.toml
  simulate import nodes.txt info-1.txt info-2.txt --out cluster.toml
  simulate import redis://10.0.0.7:6379 --monitor 10s --out cluster.toml
  simulate import dumps/ --anonymous`,
		options: []*option{
			{name: "out", value: "FILE", help: "write the scenario into this new file, and the comparison to standard output;\n" +
				"else the scenario goes there", set: word(&f.out)},
			{name: "for", value: "TIME", help: "time between the two INFOs of a running cluster (default 30s)",
				set: parsed(&f.For, schema.ParseDuration)},
			{name: "monitor", value: "TIME", help: "also run MONITOR at each primary of a running cluster for so long;\n" +
				"it finds hot keys, and slows the node down", set: parsed(&f.Monitor, schema.ParseDuration)},
			{name: "anonymous", help: "hide the names of nodes and keys; hot keys keep their slots", set: turnOn(&f.Anonymous)},
		},
		run: func(ctx context.Context, sources []string) error { return m.importCluster(ctx, sources, f) },
	}
	return f.verb
}

func (m *Main) importCluster(ctx context.Context, sources []string, f *importFlags) error {
	if _, err := os.Lstat(f.out); err == nil { // before a running cluster is asked for minutes
		return errExists(f.out)
	}
	if (f.has("for") || f.has("monitor")) && !slices.ContainsFunc(sources, importer.IsLive) {
		return errors.New("--for and --monitor need a running cluster, such as redis://10.0.0.7:6379")
	}
	evidence, err := m.gather(ctx, f.Watch, sources...)
	if err != nil {
		return err
	}
	d := evidence.Draft(f.Options)
	for _, note := range evidence.Notes {
		m.complain("%s", harmless(note))
	}
	now, err := m.calibrate(ctx, d)
	if err != nil {
		return m.fail(err)
	}
	report := harmless(imported{d, now, f.out}.String())
	if f.out == "" {
		fmt.Fprint(m.Stderr, report)
		return m.print(d.String())
	}
	if err := m.create(f.out, []byte(d.String())); err != nil {
		return err
	}
	return m.print(report)
}

// gather reads the sources of a real cluster, and tells what is wrong with them.
func (m *Main) gather(ctx context.Context, w importer.Watch, sources ...string) (e *importer.Evidence, err error) {
	e = importer.NewEvidence()
	w.Say = func(command string) { fmt.Fprintln(m.Stderr, harmless(command)) }
	// A signal ends the reading of files at once, but MONITOR must not outlive the command.
	if slices.ContainsFunc(sources, importer.IsLive) {
		ctx = m.interruptible(ctx)
	}
	for _, source := range sources {
		switch {
		case err != nil:
		case source == "-":
			err = e.ReadFrom("standard input", m.Stdin)
		case importer.IsLive(source):
			err = e.ReadLive(ctx, source, w)
		default:
			err = e.ReadPath(source)
		}
	}
	if err == nil {
		err = e.Settle()
	}
	switch {
	case ctx.Err() != nil:
		return nil, exitInterrupted
	case err != nil:
		m.complain("%s", harmless(err.Error()))
		return nil, exitUsage
	}
	return e, nil
}

// harmless replaces what a terminal would obey in a text that quotes sources.
func harmless(text string) string {
	return strings.Map(func(r rune) rune {
		if r != '\n' && unicode.IsControl(r) {
			return '?'
		}
		return r
	}, text)
}

// corrections is how often the costs of an imported cluster are corrected by a simulation.
const corrections = 2

// calibrate simulates the draft and corrects its costs, until they explain the CPU of the measured nodes. It returns
// the last result.
func (m *Main) calibrate(ctx context.Context, d *importer.Draft) (*result.Strategy, error) {
	for round := 0; ; round++ {
		s, err := scenario.Parse("imported.toml", []byte(d.String()), scenario.Options{Strategies: []string{"now"}})
		if err != nil {
			return nil, fmt.Errorf("internal error: the scenario is not valid: %w", err)
		}
		if s.Seeds = 1; len(d.Blocks()) > 0 { // one run has too few of them
			s.Seeds = 6
		}
		r, err := m.Simulate(ctx, s, experiment.Options{})
		if err != nil {
			return nil, err
		}
		now := &r.Strategies[0]
		if round == corrections || !d.Correct(now) {
			return now, nil
		}
	}
}
