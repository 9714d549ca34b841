// Package swarm fuzzes the simulator. It draws whole scenarios from the schema that users write in: any setting, kinds
// of clusters, events and strategies that nobody would combine. Each must run without breaking an invariant, and its
// result and reports must be possible: no share above 100%, sums that add up, no verdict against the figures.
//
// What fails is shrunk to a scenario file that fails in the same way, and the search goes on.
package swarm

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"hash/fnv"
	"os"
	"runtime"
	"runtime/debug"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"hotslot/internal/experiment"
	"hotslot/internal/quote"
	"hotslot/internal/scenario"
	"hotslot/result"
	"hotslot/sim/cluster"
)

// Options say which scenarios are run.
type Options struct {
	Seed     uint64        // the first one
	Seeds    int           // how many
	Duration time.Duration // virtual time of each run; 0: drawn from the seed
	Twice    bool          // run each scenario twice and compare the results

	folder string // with the recording
}

// A Failure is a fault of the simulator that a seed has found.
type Failure struct {
	Seed     uint64
	What     string // a violated invariant, a panic, or what is impossible in the result
	Scenario string // the smallest scenario file that fails in the same way
}

// String says what is wrong, and with which seed.
func (f *Failure) String() string { return fmt.Sprintf("seed %d: %s", f.Seed, f.What) }

// An Outcome is what happened in some scenarios.
type Outcome struct {
	Tally    Tally
	Failures []*Failure // the first of each kind, by seed
}

// Merge returns the outcome of all scenarios of several outcomes, in whatever order these are.
func Merge(parts []Outcome) Outcome {
	all, known := Outcome{Tally: Tally{}}, map[string]bool{}
	var failures []*Failure
	for _, p := range parts {
		all.Tally.merge(p.Tally)
		failures = append(failures, p.Failures...)
	}
	slices.SortFunc(failures, func(f, g *Failure) int { return cmp.Compare(f.Seed, g.Seed) })
	for _, f := range failures {
		if sort := sortOf(f.What); !known[sort] {
			known[sort], all.Failures = true, append(all.Failures, f)
		}
	}
	return all
}

// Run runs the scenarios of a shard on all cores, until the context ends. The outcome does not depend on the number of
// cores. found gets each failure at once, before it is shrunk.
func Run(ctx context.Context, o Options, shard experiment.Shard, found func(*Failure)) (_ Outcome, err error) {
	o.folder, err = newFolder()
	defer os.RemoveAll(o.folder)
	if err != nil {
		return Outcome{}, err
	}
	outcomes := make([]Outcome, runtime.GOMAXPROCS(0))
	var next atomic.Int64
	var wg sync.WaitGroup
	for core := range outcomes {
		mine := &outcomes[core]
		mine.Tally = Tally{}
		wg.Go(func() {
			for i := int(next.Add(1)) - 1; i < o.Seeds; i = int(next.Add(1)) - 1 {
				if !shard.Has(i) {
					continue
				}
				tally, f := o.run(ctx, o.Seed+uint64(i))
				if ctx.Err() != nil {
					return
				}
				if mine.Tally.merge(tally); f != nil {
					mine.Failures = append(mine.Failures, f)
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

// draft returns the scenario of a seed without contradictions; nil if nothing is left of it.
func (o *Options) draft(seed uint64) (draft, *scenario.Scenario) {
	d := draw(seed)
	if o.Duration > 0 {
		d = d.set(setting{"", "duration", quote.TOML(o.Duration.String())})
	}
	d, s, ok := d.repaired(o.folder)
	if !ok {
		return nil, nil
	}
	return d, s
}

// run runs the scenario of a seed.
func (o *Options) run(ctx context.Context, seed uint64) (Tally, *Failure) {
	d, s := o.draft(seed)
	if d == nil {
		return Tally{"scenarios without anything valid": 1}, nil
	}
	r, sum, err := o.simulate(ctx, s)
	switch {
	case errors.Is(err, cluster.ErrOverrun):
		return Tally{"scenarios": 1, "scenarios whose queues grow too long": 1}, nil
	case err != nil:
		return Tally{"scenarios": 1, "failures: " + sortOf(err.Error()): 1}, &Failure{Seed: seed, What: err.Error()}
	}
	t := tallyOf(d, r)
	t["checksum of all results"] = int(sum)
	return t, nil
}

// simulate runs a scenario and returns its result with a checksum, or what is wrong with it.
func (o *Options) simulate(ctx context.Context, s *scenario.Scenario) (r *result.Result, sum uint32, err error) {
	defer func() {
		if v := recover(); v != nil {
			err = fmt.Errorf("panic: %v\n%s", v, debug.Stack())
		}
	}()
	for jobs := range 2 {
		before := sum
		r, err = experiment.Run(ctx, s, experiment.Options{Jobs: 1 + jobs, Lines: true})
		if run := new(experiment.RunError); errors.As(err, &run) {
			err = run.Err
		}
		if fault := new(experiment.Panic); errors.As(err, &fault) {
			err = fmt.Errorf("%w\n%s", err, fault.Stack)
		}
		if err != nil {
			return nil, 0, err
		}
		h := fnv.New32a()
		if err := result.Write(h, r); err != nil {
			return nil, 0, err
		}
		if sum = h.Sum32(); jobs == 1 && sum != before {
			return nil, 0, errors.New("two runs differ")
		}
		if !o.Twice {
			break
		}
	}
	if what := check(r); what != "" {
		return nil, 0, errors.New(what)
	}
	return r, sum, nil
}

// shrink returns the smallest scenario file that fails as a seed does. If it is interrupted, the file says so.
func (o *Options) shrink(ctx context.Context, f *Failure) string {
	d, _ := o.draft(f.Seed)
	sort := sortOf(f.What)
	file := shrink(d, func(smaller draft) bool {
		s, err := smaller.parse(o.folder)
		if err != nil || ctx.Err() != nil {
			return false
		}
		_, _, err = o.simulate(ctx, s)
		return err != nil && sortOf(err.Error()) == sort
	}).String()
	if ctx.Err() != nil {
		return fmt.Sprintf("# Interrupted before it was shrunk. To shrink it, run with: -seed %d -seeds 1\n%s", f.Seed, file)
	}
	return file
}
