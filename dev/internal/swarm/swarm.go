// Package swarm fuzzes the simulator with random scenarios.
//
// Scenarios are generated from the same schema that users write, so they combine settings,
// cluster kinds, events and strategies in ways that a user would be unlikely to try. Each
// must run without violating an invariant, and its result must be self-consistent: no
// fraction exceeds 100%, totals add up, and the diagnosis agrees with the metrics.
//
// The search continues after a failure. At the end, the first failure of each kind is
// shrunk to a small scenario file that fails in the same way.
package swarm

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"hash/fnv"
	"os"
	"regexp"
	"runtime"
	"runtime/debug"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"hotslot/internal/quote"
	"hotslot/internal/run/experiment"
	"hotslot/internal/scenario"
	"hotslot/result"
	"hotslot/sim/cluster"
)

// Options selects the scenarios to run.
type Options struct {
	Seed     uint64        // first seed
	Seeds    int           // number of seeds
	Duration time.Duration // simulated time per run; 0 means a random duration
	Twice    bool          // run each scenario twice and compare the results
	Advice   bool          // judge the advice on each scenario, instead of checking the simulator
	Fixes    bool          // with Advice, also judge the recommended fixes, which takes far longer
	Doubts   bool          // compare passes with longer runs and other seeds, instead of checking the simulator
	LongWork bool          // compare stretches of long work with whole runs, instead of checking the simulator
	Cache    string        // with LongWork, a directory that keeps the outcomes of the whole runs; may be empty
	Match    string        // regular expression that a scenario's text must match; other seeds are skipped

	// MaxEvents, unless it is 0, abandons a run after this many events. Its scenario counts as too large.
	MaxEvents uint64

	dir string // directory that contains the recording
}

// tooLarge is the entry of a [Tally] for scenarios that exceeded the queue limit or [Options.MaxEvents].
const tooLarge = "scenarios that were too large"

// A Failure is a simulator bug found by one seed.
type Failure struct {
	Seed     uint64
	Message  string // the violated invariant, panic or impossible result
	Scenario string // shrunk scenario file that fails in the same way
}

// String returns the seed and the failure message.
func (f *Failure) String() string { return fmt.Sprintf("seed %d: %s", f.Seed, f.Message) }

// An Outcome summarizes the runs of a set of seeds.
type Outcome struct {
	Tally    Tally
	Failures []*Failure // the lowest-seed failure of each kind, sorted by seed
}

// Merge combines outcomes. The result does not depend on their order.
func Merge(parts []Outcome) Outcome {
	all, known := Outcome{Tally: Tally{}}, map[string]bool{}
	var failures []*Failure
	for _, p := range parts {
		all.Tally.merge(p.Tally)
		failures = append(failures, p.Failures...)
	}
	slices.SortFunc(failures, func(f, g *Failure) int { return cmp.Compare(f.Seed, g.Seed) })
	for _, f := range failures {
		if sig := signature(f.Message); !known[sig] {
			known[sig], all.Failures = true, append(all.Failures, f)
		}
	}
	return all
}

// Run runs the seeds that belong to shard in parallel, stopping early if ctx is canceled.
// The outcome does not depend on the number of cores. Run calls found for each failure as
// soon as it occurs, possibly from several goroutines, and before shrinking it.
func Run(ctx context.Context, o Options, shard experiment.Shard, found func(*Failure)) (_ Outcome, err error) {
	match, err := regexp.Compile(o.Match)
	if err != nil {
		return Outcome{}, err
	}
	o.dir, err = newScenarioDir()
	defer os.RemoveAll(o.dir)
	if err != nil {
		return Outcome{}, err
	}
	outcomes := make([]Outcome, runtime.GOMAXPROCS(0))
	var next atomic.Int64
	var wg sync.WaitGroup
	for core := range outcomes {
		outcome := &outcomes[core]
		outcome.Tally = Tally{}
		wg.Go(func() {
			for i := int(next.Add(1)) - 1; i < o.Seeds; i = int(next.Add(1)) - 1 {
				if !shard.Has(i) {
					continue
				}
				tally, f := o.run(ctx, o.Seed+uint64(i), match)
				if ctx.Err() != nil {
					return
				}
				outcome.Tally.merge(tally)
				if f != nil {
					outcome.Failures = append(outcome.Failures, f)
					found(f)
				}
			}
		})
	}
	wg.Wait()
	all := Merge(outcomes)
	for _, f := range all.Failures {
		f.Scenario = o.shrink(ctx, f)
	}
	return all, nil
}

// draft returns the repaired draft and the scenario for a seed, or nil if the draft cannot
// be repaired.
func (o *Options) draft(seed uint64) (draft, *scenario.Scenario) {
	d := randomDraft(seed)
	if o.Duration > 0 {
		d = d.set(setting{"", "duration", quote.TOML(o.Duration.String())})
	}
	d, s, ok := d.repair(o.dir)
	if !ok {
		return nil, nil
	}
	return d, s
}

// run runs and checks the scenario for one seed, unless its text does not match.
func (o *Options) run(ctx context.Context, seed uint64, match *regexp.Regexp) (Tally, *Failure) {
	if o.LongWork {
		return o.judgeLongWork(ctx, seed, match)
	}
	if o.Doubts {
		return judgeDoubts(ctx, seed, match)
	}
	d, s := o.draft(seed)
	if d == nil {
		return Tally{"invalid scenarios": 1}, nil
	}
	if !match.MatchString(d.String()) {
		return Tally{"skipped scenarios": 1}, nil
	}
	if o.Advice {
		return o.judgeAdvice(ctx, seed, d)
	}
	r, t, err := o.simulate(ctx, s)
	switch {
	case errors.Is(err, cluster.ErrTooLarge):
		return Tally{"scenarios": 1, tooLarge: 1}, nil
	case err != nil:
		return Tally{"scenarios": 1, "failures: " + signature(err.Error()): 1},
			&Failure{Seed: seed, Message: err.Error()}
	}
	t.merge(newTally(d, r))
	return t, nil
}

// simulate runs s and returns the result, and a tally of its checksum and of the invariants that were checked. It
// reports panics and failed checks as errors.
func (o *Options) simulate(ctx context.Context, s *scenario.Scenario) (r *result.Result, t Tally, err error) {
	defer func() {
		if v := recover(); v != nil {
			err = fmt.Errorf("panic: %v\n%s", v, debug.Stack())
		}
	}()
	t = Tally{}
	var sum uint32
	for jobs := range 2 {
		before := sum
		options := experiment.Options{Jobs: 1 + jobs, Events: true, MaxEvents: o.MaxEvents}
		if options.Jobs == 1 {
			options.Checked = t.addCoverage
		}
		r, err = experiment.Run(ctx, s, options)
		if run := new(experiment.RunError); errors.As(err, &run) {
			err = run.Err
		}
		if fault := new(experiment.Panic); errors.As(err, &fault) {
			err = fmt.Errorf("%w\n%s", err, fault.Stack)
		}
		if err != nil {
			return nil, nil, err
		}
		h := fnv.New32a()
		if err := result.Write(h, r); err != nil {
			return nil, nil, err
		}
		sum = h.Sum32()
		if jobs == 1 && sum != before {
			return nil, nil, errors.New("two runs gave different results")
		}
		if !o.Twice {
			break
		}
	}
	if msg := check(r); msg != "" {
		return nil, nil, errors.New(msg)
	}
	t["checksum of all results"] = int(sum)
	return r, t, nil
}

// shrink returns a small scenario file that reproduces f. If ctx is canceled, the file
// starts with a comment saying that it was not fully shrunk.
func (o *Options) shrink(ctx context.Context, f *Failure) string {
	if o.Advice || o.Doubts || o.LongWork { // Each step would take many runs.
		return f.Scenario
	}
	d, _ := o.draft(f.Seed)
	sig := signature(f.Message)
	file := shrink(d, func(smaller draft) bool {
		s, err := smaller.parse(o.dir)
		if err != nil || ctx.Err() != nil {
			return false
		}
		_, _, err = o.simulate(ctx, s)
		return err != nil && signature(err.Error()) == sig
	}).String()
	if ctx.Err() != nil {
		return fmt.Sprintf("# Interrupted before it was shrunk. To shrink it, run with: -seed %d -seeds 1\n%s",
			f.Seed, file)
	}
	return file
}
