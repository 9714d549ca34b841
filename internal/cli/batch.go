package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strconv"
	"sync"
	"time"

	"hotslot/internal/run/experiment"
	"hotslot/internal/run/runner"
	"hotslot/internal/scenario"
	"hotslot/internal/system/outdir"
	"hotslot/internal/text"
	"hotslot/reports/page"
	"hotslot/result"
	"hotslot/sim/cluster"
)

// A batch is one invocation of the run command, which may cover several scenarios.
type batch struct {
	*Main
	flags     *runFlags
	files     []string
	scenarios []*scenario.Scenario
	violated  []*result.Result    // timelines of the runs that violated an invariant
	dirs      []outdir.Dir        // output directory of each scenario; nil without --out
	omitted   []string            // names of the outputs that are not saved
	written   []string            // paths of the files saved in dirs
	engine    func() *page.Engine // calls loadEngine once
	timing    string              // how long the latest scenario took, printed after its result
}

// run runs the scenarios in order and prints their results. After an interrupt,
// the remaining scenarios are skipped.
func (b *batch) run(ctx context.Context) error {
	out := &printer{w: b.Stdout, format: b.flags.format, files: b.files,
		dumps: b.flags.quiet && b.flags.dumps != nil, style: b.style()}
	out.style.Page = pageIn(b.flags.out, len(b.files))
	out.style.Details = b.flags.details
	b.engine = sync.OnceValue(func() *page.Engine { return b.loadEngine(ctx) })
	if b.flags.format == htmlFormat {
		out.engine = b.engine()
	}
	status := exitPassed
	var results []*result.Result
	saveEvents := sync.OnceValue(func() error { return b.saveEvents(results) })
	for i := range b.files {
		// The first scenario always starts, so that a limit that it cannot fit in is reported as such.
		if i > 0 && ctx.Err() != nil {
			status = worseStatus(status, b.reportStop(ctx, b.files[i]))
			break
		}
		r, end := b.simulate(ctx, i)
		if err := b.saveResult(i, r); err != nil {
			end = worseStatus(end, b.fail(err))
		}
		results = append(results, r)
		if len(results) == len(b.files) {
			_ = saveEvents() // before printing, which may block; the error is reported below
		}
		if err := out.add(r, end); err != nil {
			end = worseStatus(end, b.fail(err))
		}
		fmt.Fprint(b.notes(), b.timing)
		b.timing = ""
		status = worseStatus(status, end)
	}
	for i := len(out.results); i < len(b.dirs); i++ {
		b.warnIfOutdated(i)
	}
	if err := errors.Join(saveEvents(), out.finish()); err != nil {
		status = worseStatus(status, b.fail(err))
	}
	if b.flags.format != textFormat { // The text report points to the files itself.
		listFiles(b.notes(), b.written)
	}
	return status
}

// loadEngine returns the simulator for HTML reports, or nil if they are to be static.
func (b *batch) loadEngine(ctx context.Context) *page.Engine {
	wanted := b.flags.interactive || !b.flags.static && b.EngineIsPrebuilt
	if !wanted || b.Engine == nil {
		return nil
	}
	engine, err := b.Engine(ctx, b.notes())
	if err != nil {
		b.warn("the HTML report will not include the interactive simulator: %v", err)
	}
	return engine
}

// writesHTML reports whether the command's output includes an HTML report.
func (b *batch) writesHTML() bool { return b.flags.format == htmlFormat || b.dirs != nil }

// notes returns the writer for messages that --quiet suppresses.
func (b *batch) notes() io.Writer {
	if b.flags.quiet {
		return io.Discard
	}
	return b.Stderr
}

// jobs returns how many runs of the i-th scenario may be in progress at once. It
// reports an error if not even one fits in --max-memory.
func (b *batch) jobs(i int) (int, exitStatus) {
	jobs, err := b.maxJobs(b.files[i], b.flags.quiet, b.flags.jobs)(b.scenarios[i])
	if err != nil {
		b.warn("%s: %v", b.files[i], err)
		return 0, exitInternal
	}
	return jobs, exitPassed
}

// simulate runs the i-th scenario and reports any error. The result may be nil.
func (b *batch) simulate(ctx context.Context, i int) (*result.Result, exitStatus) {
	s, file := b.scenarios[i], b.files[i]
	b.printNotes(file, b.flags.quiet, s.Notes())
	req := &runner.Request{File: file, Options: b.flags.Options, Record: b.writesHTML()}
	jobs, status := b.jobs(i)
	if status != exitPassed {
		return nil, status
	}
	start := time.Now()
	var r *result.Result
	err := b.recoverPanic(b.commandForSeeds(file, s.Seed, s.Seeds, b.flags.given("strategy")...), func() (err error) {
		r, err = req.Run(ctx, s, b.labOptions(file, b.flags.quiet, experiment.Options{
			Jobs:   jobs,
			Events: b.flags.events != "",
			Dumps:  b.flags.dumps,
			Cache:  b.flags.cache,
		}))
		return err
	})
	elapsed := time.Since(start)
	cached := int64(0)
	if c := b.flags.cache; c != nil {
		cached = c.Hits.Swap(0)
	}
	ended := b.reportStop(ctx, file)
	switch {
	case r != nil && r.Partial && len(r.Seeds) == 0:
		if !isOutOfMemory(ctx) { // That error says it all.
			b.warn("%s: interrupted before any seed had finished for all strategies", file)
		}
		if b.flags.format != junitFormat { // JUnit keeps the empty result so that CI shows an error
			r = nil
		}
		return r, ended
	case r == nil:
		b.saveViolationTimeline(s, err)
		return nil, b.fail(fmt.Errorf("%s: %w%s", file, err, b.bugReportHint(file, err)))
	}
	if cached > 0 {
		b.timing = fmt.Sprintf("%s: %d of %d runs came from the cache\n", file, cached, len(r.Strategies)*len(r.Seeds))
	} else {
		b.timing = fmt.Sprintf("%s: %s\n", file, describeSpeed(r, elapsed))
	}
	b.warnIfIdle(file, s, r)
	end := statusForResult(r)
	if r.Partial || errors.Is(err, context.Canceled) { // The cases of its unknown inputs may be unfinished.
		end = ended
	}
	if errors.Is(err, cluster.ErrTooLarge) { // some strategies were too large and are missing from r
		end = worseStatus(end, b.fail(fmt.Errorf("%s: %w", file, err)))
	}
	return r, end
}

// saveViolationTimeline saves the timeline of a run that violated an invariant, for --events.
func (b *batch) saveViolationTimeline(s *scenario.Scenario, err error) {
	var run *experiment.RunError
	if errors.As(err, &run) && run.Events != nil {
		b.violated = append(b.violated, &result.Result{Scenario: result.Scenario{File: s.File}, Events: run.Events})
	}
}

// commandForSeeds returns the command line that reruns file with the given seeds.
func (b *batch) commandForSeeds(file string, seed uint64, seeds int, flags ...string) string {
	flags = append(flags, "--seed", strconv.FormatUint(seed, 10), "--seeds", strconv.Itoa(seeds))
	return runCommandLine([]string{file},
		append(flags, b.flags.given("duration", "load", "set", "allow-external-files")...)...)
}

// bugReportHint returns a request to report err, with the command line that reproduces it. It
// returns "" if err is not a bug in the simulator.
func (b *batch) bugReportHint(file string, err error) string {
	var run *experiment.RunError
	if !errors.As(err, &run) || errors.Is(err, cluster.ErrTooLarge) || errors.Is(err, cluster.ErrWorkload) {
		return ""
	}
	hint := ". Please report this bug with the command: " +
		b.commandForSeeds(file, run.Seed, 1, "--strategy", run.Strategy)
	var fault *experiment.Panic
	if errors.As(err, &fault) && b.Env("HOTSLOT_DEBUG") == "1" {
		hint += "\n" + string(fault.Stack)
	}
	return hint
}

// describeSpeed describes how fast the simulation ran.
func describeSpeed(r *result.Result, elapsed time.Duration) string {
	seconds := max(elapsed, time.Microsecond).Seconds()
	operations, simulated := r.Simulated.Operations+r.Unreported.Operations, r.Simulated.Seconds+r.Unreported.Seconds
	return fmt.Sprintf("simulated %s operations in %.2f s (%.2f million per second, %.2fx real time)",
		text.Integer(operations), seconds, float64(operations)/1e6/seconds, simulated/seconds)
}
