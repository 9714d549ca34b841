// Swarm fuzzes the simulator: it draws whole scenarios from the schema that users write in, runs them, and checks what
// must always hold: no operation is lost or counted twice, no node votes twice in an epoch, no share is above 100%, and
// no verdict contradicts the figures.
//
//	go run ./internal/cmd/swarm -seeds 10000
//
// It prints how often settings, events and rare states were met. Each kind of failure is told with the smallest
// scenario that fails in the same way, and the exit status is 4 then.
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

	"hotslot/internal/experiment"
	"hotslot/internal/outdir"
	"hotslot/internal/validation/swarm"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	status := run(ctx, os.Args[1:], os.Stdout, os.Stderr)
	stop()
	os.Exit(status)
}

// run returns the exit status: those of simulate.
func run(ctx context.Context, args []string, stdout, stderr io.Writer) int {
	fail := func(status int, what any) int {
		fmt.Fprintln(stderr, "swarm:", what)
		return status
	}
	var o swarm.Options
	flags := flag.NewFlagSet("swarm", flag.ContinueOnError)
	flags.SetOutput(stderr)
	flags.IntVar(&o.Seeds, "seeds", 200, "`number` of clusters")
	flags.Uint64Var(&o.Seed, "seed", 1, "first seed")
	flags.DurationVar(&o.Duration, "duration", 0, "virtual `time` of each run (default: drawn from the seed)")
	flags.BoolVar(&o.Twice, "twice", false, "run each seed twice, its runs one by one and side by side, and compare the results")
	var shard experiment.Shard
	flags.Func("shard", "run only part `K/N` of the seeds and write it into -out; auto: as the job array says",
		func(value string) (err error) { shard, err = experiment.ParseShard(value, os.Getenv); return err })
	out := flags.String("out", "", "`folder` for the part of -shard")
	parts := flags.String("merge", "", "print what one machine would have, from the parts in this `folder`")
	switch err := flags.Parse(args); {
	case errors.Is(err, flag.ErrHelp):
		return 0
	case err != nil:
		return 2
	}
	switch {
	case o.Seeds < 1 || o.Duration < 0 || o.Duration > time.Hour || flags.NArg() > 0:
		return fail(2, "-seeds must be at least 1, -duration from 0 to 1h, and there are no arguments")
	case (shard.Of == 0) != (*out == ""), *parts != "" && flags.NFlag() > 1:
		return fail(2, "write -shard K/N together with -out DIR, and then -merge DIR alone")
	case *parts != "":
		all, err := merge(*parts)
		if err != nil {
			return fail(2, err)
		}
		return report(stdout, all)
	case *out != "":
		if err := shard.CheckOutput(outdir.Dir{Path: *out}); err != nil {
			return fail(1, err)
		}
	}
	all, err := swarm.Run(ctx, o, shard, func(f *swarm.Failure) { // a search takes long, and may be ended early
		what, _, _ := strings.Cut(f.String(), "\n")
		fmt.Fprintln(stderr, "swarm:", what)
	})
	if err != nil {
		return fail(1, err)
	}
	status := report(stdout, all)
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

// report prints an outcome and returns its exit status.
func report(w io.Writer, all swarm.Outcome) int {
	fmt.Fprint(w, all.Tally.Text())
	for _, f := range all.Failures {
		fmt.Fprintf(w, "\n%v\n%s\n", f, f.Scenario)
	}
	if all.Failures != nil {
		return 4
	}
	return 0
}

// A part is the outcome of a shard, with what must be equal in all parts.
type part struct {
	experiment.Shard
	Options swarm.Options
	Version string
	Outcome swarm.Outcome
}

// version names the commit that the command was built from, where Go knows it.
func version() string {
	if info, ok := debug.ReadBuildInfo(); ok {
		return info.Main.Version
	}
	return ""
}

// merge returns the outcome of all parts in a folder.
func merge(folder string) (all swarm.Outcome, err error) {
	paths, err := experiment.FindParts(folder)
	if err != nil {
		return all, err
	}
	if paths == nil {
		return all, fmt.Errorf("no parts in %s. Make them with: -shard 1/2 -out %[1]s", folder)
	}
	parts, shards, outcomes := make([]part, len(paths)), []experiment.Shard{}, []swarm.Outcome{}
	for i, path := range paths {
		p := &parts[i]
		if err := experiment.LoadPart(path, p); err != nil {
			return all, err
		}
		if p.Outcome.Tally == nil {
			return all, fmt.Errorf("%s is not a part of a swarm", path)
		}
		if p.Options != parts[0].Options || p.Version != parts[0].Version {
			return all, fmt.Errorf("%s and %s differ in flags or version. Run one of them again", paths[0], path)
		}
		shards, outcomes = append(shards, p.Shard), append(outcomes, p.Outcome)
	}
	return swarm.Merge(outcomes), experiment.CheckShards(shards)
}
