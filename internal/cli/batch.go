package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"runtime"
	"strconv"
	"time"

	"hotslot/internal/experiment"
	"hotslot/internal/outdir"
	"hotslot/internal/request"
	"hotslot/internal/scenario"
	"hotslot/reports/text"
	"hotslot/result"
	"hotslot/sim/cluster"
)

// A batch is the scenarios of one call of the verb run.
type batch struct {
	*Main
	flags     *runFlags
	files     []string
	scenarios []*scenario.Scenario
	violated  []*result.Result // the timelines of runs in which an invariant did not hold
	dirs      []outdir.Dir     // output directory of each scenario; nil without --out
	written   []string         // paths of the files saved in dirs
	timing    string           // how long the latest scenario took, printed after its result
}

// run runs the scenarios one after another and prints the results. After an interrupt it starts no further one.
func (b *batch) run(ctx context.Context) error {
	out := &printer{w: b.Stdout, format: b.flags.format, files: b.files,
		dumps: b.flags.quiet && b.flags.dumps != nil, style: b.style()}
	out.style.Details = b.flags.details
	if b.writesHTML() && !b.flags.static && b.Engine != nil {
		var err error
		if out.engine, err = b.Engine(b.notes()); err != nil {
			b.warn("the HTML report will not include the interactive simulator: %v (--static silences this warning)", err)
		}
	}
	status := exitPassed
	for i := range b.files {
		if ctx.Err() != nil {
			status = worse(status, b.stopped(ctx, b.files[i]))
			break
		}
		r, end := b.simulate(ctx, i)
		if err := b.saveResult(i, r, out.engine); err != nil {
			end = worse(end, b.fail(err))
		}
		if err := out.add(r, end); err != nil {
			end = worse(end, b.fail(err))
		}
		fmt.Fprint(b.notes(), b.timing)
		b.timing = ""
		status = worse(status, end)
	}
	for i := len(out.results); i < len(b.dirs); i++ {
		b.warnIfOutdated(i)
	}
	if err := errors.Join(out.finish(), b.saveEvents(out.results)); err != nil {
		status = worse(status, b.fail(err))
	}
	fmt.Fprintln(b.notes(), "reproduce:", reproduce(b.files, b.flags.given(decisive...)...))
	listFiles(b.notes(), b.written)
	return status
}

// writesHTML reports whether the command's output includes an HTML report.
func (b *batch) writesHTML() bool { return b.flags.format == htmlFormat || b.dirs != nil }

// notes returns the writer for progress and notes.
func (b *batch) notes() io.Writer {
	if b.flags.quiet {
		return io.Discard
	}
	return b.Stderr
}

// simulate runs the i-th scenario. The result may be nil.
func (b *batch) simulate(ctx context.Context, i int) (*result.Result, exit) {
	s, file := b.scenarios[i], b.files[i]
	for _, note := range s.Notes() {
		fmt.Fprintf(b.notes(), "%s: note: %s\n", file, text.Key(note))
	}
	req := &request.Request{File: file, Options: b.flags.Options, Record: b.writesHTML()}
	jobs, err := b.flags.budget.Jobs(cmp.Or(b.flags.jobs, runtime.GOMAXPROCS(0)), s.MemoryOfRun())
	if err != nil {
		b.warn("%s: %v", file, err)
		return nil, exitInternal
	}
	began := time.Now()
	var r *result.Result
	err = b.guard(b.reproduceFrom(file, s.Seed, s.Seeds, b.flags.given("strategy")...), func() (err error) {
		r, err = req.Run(ctx, s, b.simulateWithProgress(file, b.flags.quiet), experiment.Options{
			Jobs:  jobs,
			Lines: b.flags.events != "",
			Dumps: b.flags.dumps,
			Cache: b.flags.cache,
		})
		return err
	})
	elapsed := time.Since(began)
	cached := int64(0)
	if c := b.flags.cache; c != nil {
		cached = c.Found.Swap(0)
	}
	ended := b.stopped(ctx, file)
	switch {
	case r != nil && r.Partial && len(r.Seeds) == 0:
		b.warn("%s: interrupted before any seed was finished under every strategy", file)
		if b.flags.format != junitFormat { // by which build servers see an error
			r = nil
		}
		return r, ended
	case r == nil:
		b.keepLines(s, err)
		return nil, b.fail(fmt.Errorf("%s: %w%s", file, err, b.hint(file, err)))
	}
	if cached > 0 {
		b.timing = fmt.Sprintf("%s: %d of %d runs were in the cache\n", file, cached, len(r.Strategies)*len(r.Seeds))
	} else {
		b.timing = fmt.Sprintf("%s: %s\n", file, speed(r, elapsed))
	}
	b.warnIfIdle(file, s, r)
	end := exitOfResult(r)
	if r.Partial {
		end = ended
	}
	if errors.Is(err, cluster.ErrOverrun) { // of some strategies, which the result lacks
		end = worse(end, b.fail(fmt.Errorf("%s: %w", file, err)))
	}
	return r, end
}

// keepLines keeps the timeline of a run in which an invariant did not hold, for --events.
func (b *batch) keepLines(s *scenario.Scenario, err error) {
	var run *experiment.RunError
	if errors.As(err, &run) && run.Lines != nil {
		b.violated = append(b.violated, &result.Result{Scenario: result.Scenario{File: s.File}, Lines: run.Lines})
	}
}

// reproduceFrom returns the command that runs one file with some seeds.
func (b *batch) reproduceFrom(file string, seed uint64, seeds int, flags ...string) string {
	flags = append(flags, "--seed", strconv.FormatUint(seed, 10), "--seeds", strconv.Itoa(seeds))
	return reproduce([]string{file}, append(flags, b.flags.given("duration", "load", "set", "allow-external-files")...)...)
}

// hint returns the command that repeats a fault of the simulator.
func (b *batch) hint(file string, err error) string {
	var run *experiment.RunError
	if !errors.As(err, &run) || errors.Is(err, cluster.ErrOverrun) || errors.Is(err, cluster.ErrDemand) {
		return ""
	}
	hint := "; please report this line: " + b.reproduceFrom(file, run.Seed, 1, "--strategy", run.Strategy)
	var fault *experiment.Panic
	if errors.As(err, &fault) && b.Env("HOTSLOT_DEBUG") == "1" {
		hint += "\n" + string(fault.Stack)
	}
	return hint
}

// speed returns how fast the simulation was.
func speed(r *result.Result, elapsed time.Duration) string {
	seconds := max(elapsed, time.Microsecond).Seconds()
	return fmt.Sprintf("%d operations in %.2f s: %.2f million simulated operations per second, "+
		"%.2f virtual seconds per real second", r.Simulated.Operations, seconds,
		float64(r.Simulated.Operations)/1e6/seconds, r.Simulated.Seconds/seconds)
}
