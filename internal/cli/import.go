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

	"github.com/spf13/cobra"

	"hotslot/internal/experiment"
	"hotslot/internal/importer"
	"hotslot/internal/scenario"
	"hotslot/internal/scenario/schema"
	"hotslot/result"
	"hotslot/sim/gossip"
)

// importFlags are the flags of the verb import.
type importFlags struct {
	flagSet
	importer.Options
	importer.Watch
	out string
}

func isScenario(text string) bool {
	_, err := scenario.Parse("imported.toml", []byte(text), scenario.Options{})
	return err == nil
}

func (m *Main) importCommand() *cobra.Command {
	f := &importFlags{Options: importer.Options{Versions: gossip.Versions(), Libraries: scenario.Libraries(), Valid: isScenario},
		Watch: importer.Watch{For: 30 * time.Second}}
	f.cmd = &cobra.Command{
		Use:   "import SOURCE...",
		Short: "Create a scenario from a real cluster or its diagnostic output",
		Long: `Create a scenario that models a real cluster, and report how closely it matches
the measurements. A source is a file, a directory, "-" for standard input, or the
URL of a live cluster. File formats are detected from their content. For the best
match, provide this redis-cli output:

  CLUSTER NODES   from each primary
  INFO ALL        from each node, twice, 30 seconds apart
  MONITOR         from each primary, for 10 seconds, outside peak hours

Also supported: CLUSTER SHARDS, CLUSTER SLOTS, CLUSTER SLOT-STATS, nodes.conf,
HOTKEYS, CONFIG GET, CLIENT LIST, SLOWLOG, LATENCY HISTOGRAM, MEMORY STATS,
redis-cli --hotkeys, --bigkeys and --latency, commands in CSV, redis_exporter,
Prometheus range queries, CloudWatch get-metric-data, redis-benchmark and
memtier_benchmark. Stored values and passwords are never copied to the scenario.

To import a live cluster, give any one node as redis://HOST:PORT. The import reads
INFO twice from every node, hot slots and hot keys from nodes that report them,
and the configuration and client list from one node. It changes no data and prints
each command before sending it. Put the password in REDISCLI_AUTH. For TLS, use
rediss://HOST:PORT?cacert=FILE, and add &cert=FILE&key=FILE for mutual TLS.`,
		Example: `  simulate import dumps/ --out cluster.toml
  simulate import nodes.txt info-1.txt info-2.txt --anonymize
  simulate import redis://10.0.0.7:6379 --monitor 10s --out cluster.toml`,
		Args: argsBetween(1, noLimit),
		RunE: func(cmd *cobra.Command, sources []string) error { return m.importCluster(cmd.Context(), sources, f) },
	}
	f.add("out", "write the scenario to this new `FILE` instead of standard output", storeIn(&f.out))
	f.add("interval", "wait this much `TIME` between the two INFO samples of a live cluster (default 30s)",
		parseInto(&f.For, schema.ParseDuration))
	f.add("monitor", "also run MONITOR on each primary of a live cluster for this much `TIME`; this finds hot keys but slows the node down",
		parseInto(&f.Monitor, schema.ParseDuration))
	f.addBool("anonymize", "replace node and key names; hot keys stay in the same slots", &f.Anonymous)
	return f.cmd
}

func (m *Main) importCluster(ctx context.Context, sources []string, f *importFlags) error {
	if _, err := os.Lstat(f.out); err == nil { // before a running cluster is asked for minutes
		return errExists(f.out)
	}
	if (f.has("interval") || f.has("monitor")) && !slices.ContainsFunc(sources, importer.IsLive) {
		return errors.New("--interval and --monitor need a running cluster, such as redis://10.0.0.7:6379")
	}
	evidence, err := m.gather(ctx, f.Watch, sources...)
	if err != nil {
		return err
	}
	d := evidence.Draft(f.Options)
	for _, note := range evidence.Notes {
		m.warn("%s", harmless(note))
	}
	now, err := m.calibrate(ctx, d)
	if err != nil {
		return m.fail(err)
	}
	report := harmless(imported{d, now, f.out}.String())
	if f.out == "" {
		fmt.Fprint(m.Stderr, report)
		return m.printData(d.String())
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
		m.warn("%s", harmless(err.Error()))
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
