// Swarm fuzzes the simulator. It generates random scenarios, runs them and checks
// invariants: no operation is lost or counted twice, no node votes twice in an epoch, no
// fraction exceeds 100%, and the diagnosis agrees with the metrics.
//
//	make swarm FLAGS='-seeds 10000'
//
// It prints how often each setting, event and rare state occurred. If any seed fails, it
// also prints a shrunk scenario for each kind of failure and exits with status 4. It does the same
// if an invariant was skipped so often that too few real checks remain.
//
// With -doubts, it compares passing scenarios with longer runs and other seeds instead. With -long-work, it
// compares stretches of reshardings and jobs with whole runs. See README.md.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/signal"
	"runtime/debug"
	"strings"
	"syscall"
	"time"

	"hotslot/dev/internal/swarm"
	"hotslot/internal/run/experiment"
	"hotslot/internal/system/outdir"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	status := run(ctx, os.Args[1:], os.Stdout, os.Stderr)
	stop()
	os.Exit(status)
}

// run runs the command and returns its exit status, using the same codes as simulate.
func run(ctx context.Context, args []string, stdout, stderr io.Writer) int {
	fail := func(status int, what any) int {
		fmt.Fprintln(stderr, "swarm:", what)
		return status
	}
	var o swarm.Options
	flags := flag.NewFlagSet("swarm", flag.ContinueOnError)
	flags.SetOutput(stderr)
	flags.IntVar(&o.Seeds, "seeds", 200, "`number` of scenarios to run")
	flags.Uint64Var(&o.Seed, "seed", 1, "first seed")
	flags.DurationVar(&o.Duration, "duration", 0, "simulated `time` per run (default: random)")
	flags.BoolVar(&o.Twice, "twice", false,
		"run each seed twice, sequentially and in parallel, and compare the results")
	flags.BoolVar(&o.Advice, "advice", false, "judge the advice on each scenario, instead of checking the simulator")
	flags.BoolVar(&o.Fixes, "fixes", false, "with -advice, also check that run repeats every option")
	flags.BoolVar(&o.Doubts, "doubts", false,
		"compare passes with longer runs and other seeds, instead of checking the simulator")
	flags.BoolVar(&o.LongWork, "long-work", false,
		"compare stretches of reshardings and jobs with whole runs, instead of checking the simulator")
	flags.StringVar(&o.Cache, "cache", "", "with -long-work, keep the outcomes of the whole runs in this `directory`")
	printOnly := flags.Bool("print", false, "with -doubts or -long-work, only print the scenario of -seed")
	flags.StringVar(&o.Match, "match", "",
		"run only the scenarios whose text matches this `regexp`, such as subscribers|consumers")
	var shard experiment.Shard
	flags.Func("shard", "run only part `K/N` of the seeds and save it in -out; auto takes K and N from the job array",
		func(value string) (err error) { shard, err = experiment.ParseShard(value, os.Getenv); return err })
	out := flags.String("out", "", "output `directory` for -shard")
	parts := flags.String("merge", "", "merge and print the parts in this `directory`")
	switch err := flags.Parse(args); {
	case errors.Is(err, flag.ErrHelp):
		return 0
	case err != nil:
		return 2
	}
	switch {
	case o.Seeds < 1 || o.Duration < 0 || o.Duration > time.Hour || flags.NArg() > 0:
		return fail(2, "-seeds must be at least 1, -duration must be from 0 to 1h, and arguments are not allowed")
	case (shard.Count == 0) != (*out == ""), *parts != "" && flags.NFlag() > 1:
		return fail(2, "-shard and -out must be used together, and -merge must be used alone")
	case (o.Doubts || o.LongWork) && (o.Advice || o.Twice || o.Duration > 0), o.Doubts && o.LongWork:
		return fail(2, "-doubts and -long-work cannot be used with each other, -advice, -twice or -duration")
	case *printOnly && !o.Doubts && !o.LongWork, o.Cache != "" && !o.LongWork:
		return fail(2, "-print needs -doubts or -long-work, and -cache needs -long-work")
	case *printOnly:
		file, err := scenarioFile(ctx, o)
		if err != nil {
			return fail(1, err)
		}
		fmt.Fprint(stdout, file)
		return 0
	case *parts != "":
		all, o, err := merge(*parts)
		if err != nil {
			return fail(2, err)
		}
		return report(stdout, all, o)
	case *out != "":
		if err := shard.CheckOutput(outdir.Dir{Path: *out}); err != nil {
			return fail(1, err)
		}
	}
	all, err := swarm.Run(ctx, o, shard, func(f *swarm.Failure) {
		// report failures right away, since a long search may be interrupted
		what, _, _ := strings.Cut(f.String(), "\n")
		fmt.Fprintln(stderr, "swarm:", what)
	})
	if err != nil {
		return fail(1, err)
	}
	status := report(stdout, all, o)
	if ctx.Err() != nil {
		return 130
	}
	if *out != "" {
		if _, err := shard.Save(outdir.Dir{Path: *out}, part{shard, o, version(), all}); err != nil {
			return fail(1, err)
		}
	}
	return status
}

// scenarioFile returns the scenario of the first seed.
func scenarioFile(ctx context.Context, o swarm.Options) (string, error) {
	if o.LongWork {
		return swarm.LongWorkFile(ctx, o)
	}
	return swarm.Plausible(ctx, o.Seed)
}

// report prints an outcome and returns its exit status.
func report(w io.Writer, all swarm.Outcome, o swarm.Options) int {
	var shortfalls []string
	switch {
	case o.LongWork: // Some seeds may disagree, and each has had its line.
		fmt.Fprint(w, all.Tally.LongWork())
		all.Failures, shortfalls = nil, all.Tally.LongWorkShortfalls()
	case o.Doubts:
		fmt.Fprint(w, all.Tally.Passes())
	default:
		fmt.Fprint(w, all.Tally.Text())
	}
	for _, f := range all.Failures {
		fmt.Fprintf(w, "\n%v\n%s\n", f, f.Scenario)
	}
	if !o.Advice && !o.Doubts && !o.LongWork && o.Match == "" && o.Duration == 0 {
		shortfalls = all.Tally.Shortfalls()
	}
	for _, shortfall := range shortfalls {
		fmt.Fprintf(w, "\n%s\n", shortfall)
	}
	if all.Failures != nil || shortfalls != nil {
		return 4
	}
	return 0
}

// A part is the saved outcome of one shard. Options and Version must match across all
// parts.
type part struct {
	experiment.Shard
	Options swarm.Options
	Version string
	Outcome swarm.Outcome
}

// version returns the module version of this build, if it is known.
func version() string {
	if info, ok := debug.ReadBuildInfo(); ok {
		return info.Main.Version
	}
	return ""
}

// merge combines the outcomes of all parts in dir, and returns the options that they share.
func merge(dir string) (all swarm.Outcome, o swarm.Options, err error) {
	paths, err := experiment.FindParts(dir)
	if err != nil {
		return all, o, err
	}
	if paths == nil {
		return all, o, fmt.Errorf("no parts in %s; create them with -shard 1/2 -out %[1]s", dir)
	}
	parts := make([]part, len(paths))
	shards := []experiment.Shard{}
	outcomes := []swarm.Outcome{}
	for i, path := range paths {
		p := &parts[i]
		if err := experiment.LoadPart(path, p); err != nil {
			return all, o, err
		}
		if p.Outcome.Tally == nil {
			return all, o, fmt.Errorf("%s was not written by swarm", path)
		}
		if p.Options != parts[0].Options || p.Version != parts[0].Version {
			return all, o, fmt.Errorf("%s and %s differ in flags or version; rerun one of them", paths[0], path)
		}
		shards, outcomes = append(shards, p.Shard), append(outcomes, p.Outcome)
	}
	return swarm.Merge(outcomes), parts[0].Options, experiment.CheckShards(shards)
}
