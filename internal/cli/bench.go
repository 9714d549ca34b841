package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"hotslot/internal/live/bench"
	"hotslot/internal/live/evidence"
	"hotslot/internal/run/experiment"
	"hotslot/internal/run/lab"
	"hotslot/internal/scenario"
	"hotslot/internal/scenario/schema"
	"hotslot/internal/system/outdir"
	"hotslot/internal/text"
	"hotslot/reports"
	"hotslot/result"
)

// benchFlags are the flags of the bench command.
type benchFlags struct {
	flagSet
	overrides   scenario.Options
	options     bench.Options
	to          destination
	calibration string
	maxTime     time.Duration
	dryRun      bool
	clean       bool
}

// calibrationTime is the default length of a calibration.
const calibrationTime = 2 * time.Minute

func (m *Main) benchCommand() *cobra.Command {
	f := &benchFlags{maxTime: 15 * time.Minute, options: bench.Options{Loads: []float64{0.25, 0.5, 0.75, 1}}}
	f.cmd = &cobra.Command{
		Use:   "bench SCENARIO URL",
		Short: "Compare the simulation with a real test cluster (experimental)",
		Long: `Send a scenario's traffic to a real, empty test cluster at several loads, and show
the measured and the simulated throughput and P99 together. Latency counts from
the time at which an operation was due. The SLO is not evaluated.

The simulation uses the nodes of the test cluster. A strategy that needs other
servers is skipped, and a setting or workload that cannot run on real servers is
left out of both. Each is named before anything is sent.

It refuses a cluster that holds or may evict any key, and changes no configuration.
Its keys have a random prefix that leaves them in their hash slots. It removes them
at the end, also after an error or Ctrl-C. If it was killed, use --clean. The URL,
the password and TLS work as in simulate import.

With --calibrate, it measures the CPU costs, the variability and the network latency
of the machines instead. Any scenario can use the result, with calibration = "FILE".

This command and its calibrations are experimental: any release may change or remove
them. Even with a calibration, the load at which a P99 limit breaks is often wrong.`,
		Example: `  simulate init my.toml --from hot-counter
  simulate bench my.toml redis://10.0.0.7:6379 --dry-run
  simulate bench my.toml redis://10.0.0.7:6379 --loads 0.5,1,2 --seeds 5 --out bench
  simulate bench my.toml redis://10.0.0.7:6379 --calibrate machine.toml
  simulate bench --clean redis://10.0.0.7:6379`,
		Args: argsBetween(1, 2),
		RunE: func(cmd *cobra.Command, args []string) error {
			f.options.URL = m.reveal(args[len(args)-1])
			switch {
			case !evidence.IsLive(f.options.URL):
				return errors.New("the last argument must be the URL of a node, such as redis://10.0.0.7:6379")
			case f.clean:
				return m.cleanBench(cmd.Context(), f.options)
			case len(args) == 1:
				return errors.New("missing SCENARIO argument")
			}
			return m.bench(cmd.Context(), args[0], f)
		},
	}
	o := &f.overrides
	f.add("loads", "multiply the offered load by each of these comma-separated `FACTORS` (default 0.25,0.5,0.75,1)",
		parseInto(&f.options.Loads, parseFactors))
	f.add("calibrate", "measure the machines, and write the result to this new `FILE`", storeIn(&f.calibration))
	f.addBool("dry-run", "check the cluster and print what would be sent, but write nothing", &f.dryRun)
	f.addBool("clean", "only remove the keys of all benchmarks, even running ones; needs no scenario", &f.clean)
	f.addStrategy("use only the strategies with these comma-separated `NAMES`", appendList(&o.Strategies))
	f.add("seeds", "measure each load `N` times", parseOptional(&o.Seeds, intBetween(1, noLimit)))
	f.add("duration", "measure each run for this much `TIME`; with --calibrate, the total (default 2m)",
		parseOptional(&o.Duration, schema.ParseDuration))
	f.add("max-time", "never send traffic for longer than this `TIME` (default 15m)",
		parseInto(&f.maxTime, schema.ParseDuration))
	f.addSet(&o.Set)
	f.addAllowExternalFiles(&o.AllowExternalFiles)
	f.addFormat(&f.to.format, answerFormats)
	f.addOut(&f.to.out)
	f.addConnectionFlags(&f.options.Live)
	for _, name := range []string{"loads", "seeds", "format", "out"} {
		f.cmd.MarkFlagsMutuallyExclusive("calibrate", name)
	}
	f.cmd.MarkFlagsMutuallyExclusive("clean", "dry-run")
	f.cmd.MarkFlagsMutuallyExclusive("clean", "calibrate")
	return f.cmd
}

// parseFactors parses a comma-separated list of load multipliers, and sorts it.
func parseFactors(list string) (factors []float64, err error) {
	for s := range strings.SplitSeq(list, ",") {
		factor, err := parseFactor(s)
		if err != nil {
			return nil, err
		}
		factors = append(factors, factor)
	}
	slices.Sort(factors)
	return slices.Compact(factors), nil
}

func (m *Main) bench(ctx context.Context, file string, f *benchFlags) error {
	var length time.Duration
	if f.has("calibrate") {
		length = *cmp.Or(f.overrides.Duration, new(calibrationTime))
		if err := checkCalibration(f.calibration, length); err != nil {
			return err
		}
		// The scenario may already name the file that is about to be written.
		f.overrides.Duration, f.overrides.Uncalibrated = nil, true
	}
	loaded, status := m.load(ctx, []string{file}, f.overrides)
	if status != exitPassed {
		return status
	}
	loaded[0].FixSeedCount()
	f.to.inputs = inputFiles([]string{file}, loaded...)
	if err := benchAnswer.check(f.to); err != nil {
		return m.fail(err)
	}
	f.options.Lab = lab.New(m.labOptions("simulating", false, experiment.Options{}))
	f.options.OnRun = func(strategy string, r result.BenchRun) {
		fmt.Fprintf(m.Stderr, "measured %s at %s\n", strategy, text.Rate.Number(r.Offered))
	}
	b, err := bench.Open(ctx, loaded[0], f.options)
	if err != nil {
		return m.fail(inputError(err.Error()))
	}
	m.printBenchPlan(&b.Plan, length)
	if planned := cmp.Or(length, b.Plan.Time); planned >= f.maxTime {
		return cmp.Or(b.Close(), fmt.Errorf(
			"this takes %v, but the limit is %v. Lower --duration, or raise --max-time", planned, f.maxTime))
	}
	if f.dryRun {
		return b.Close()
	}
	m.outliveReader() // The keys must be removed in any case.
	ctx = m.interruptible(ctx)
	sending, cancel := context.WithTimeoutCause(ctx, f.maxTime,
		fmt.Errorf("%w after %v (--max-time)", context.Canceled, f.maxTime))
	defer cancel()
	if length > 0 {
		return m.calibrate(sending, b, f.calibration, length)
	}
	found, err := b.Measure(sending)
	err = errors.Join(err, b.Close())
	if ctx.Err() == nil {
		err = errors.Join(err, b.Simulate(ctx, found))
	} else {
		found.Partial = true
	}
	if len(found.Strategies) > 0 {
		err = errors.Join(err, benchAnswer.deliver(m, f.to, found))
	}
	if err != nil {
		return m.fail(err)
	}
	return nil
}

// cleanBench removes the keys of earlier benchmarks.
func (m *Main) cleanBench(ctx context.Context, opts bench.Options) error {
	removed, err := bench.Clean(ctx, opts.URL, opts.Live)
	if err != nil {
		return m.fail(err)
	}
	return m.print("Removed " + text.Plural(removed, "key") + " of earlier benchmarks.\n")
}

// checkCalibration returns an error if a calibration would be too short, or could not be saved.
func checkCalibration(file string, length time.Duration) error {
	if _, err := os.Lstat(file); err == nil {
		return errExists(file)
	}
	if file == "" || length < time.Second {
		return errors.New("--calibrate needs a file name, and a --duration of at least 1s")
	}
	return outdir.CheckFile(file)
}

// calibrate writes a calibration to file, and closes b.
func (m *Main) calibrate(ctx context.Context, b *bench.Bench, file string, length time.Duration) error {
	done := m.showWait("calibrating", length)
	measured, err := b.Calibrate(ctx, length)
	done()
	if err := errors.Join(err, b.Close()); err != nil {
		return m.fail(err)
	}
	if err := m.create(outdir.NewFile{Path: file, Data: []byte(measured.Text), Perm: 0o644}); err != nil {
		return err
	}
	if measured.Warning != "" {
		m.warn("%s", measured.Warning)
	}
	return m.print(fmt.Sprintf("%s\nTo use it, put this at the top of a scenario: calibration = %q\n",
		measured.Text, file))
}

// printBenchPlan says what is about to be sent. The length is that of a calibration, or 0.
func (m *Main) printBenchPlan(p *bench.Plan, length time.Duration) {
	var sources []string
	if p.Rate > 0 || p.Workers == 0 {
		sources = append(sources, "at up to "+text.Rate.Number(p.Rate))
	}
	if p.Workers > 0 {
		sources = append(sources, "from "+text.Plural(p.Workers, "worker"))
	}
	load := fmt.Sprintf("%s, in %s and %v in all", strings.Join(sources, " and "), text.Plural(p.Runs, "run"), p.Time)
	if length > 0 {
		load = fmt.Sprintf("as fast as possible for %v, in turn with GET, ZRANGE and TIME on two more keys", length)
	}
	fmt.Fprint(m.Stderr, text.Columns(append([][]string{
		{"TARGET", fmt.Sprintf("%s, without keys: %s", p.Server, strings.Join(p.Nodes, ", "))},
		{"CREATES", fmt.Sprintf("%s (%s) with the prefix %s, and %s to each node", text.Plural(p.Keys, "key"),
			text.Bytes.Number(float64(p.Bytes)), p.Prefix, text.Plural(p.Connections, "connection"))},
		{"SENDS", strings.Join(p.Commands, ", ") + " " + load},
		{"REMOVES", "the keys with that prefix, using SCAN and UNLINK"},
	}, reports.BenchScope(&p.BenchScope)...)))
}
