package traffic

import (
	"context"
	"iter"
	"slices"
	"time"

	"hotslot/sim"
	"hotslot/sim/wire"
	"hotslot/workloads"
)

// An Operation is one operation of a workload.
type Operation struct {
	wire.Op
	Workload *Workload
	Refs     []wire.KeyRef // its keys
	Number   int           // position in its load
	Due      time.Duration // when it should start, counted from the start of the run
}

// Operations returns the operations that are due in a run of the given length, in order of time.
func Operations(all []*Workload, seed uint64, length time.Duration) iter.Seq[*Operation] {
	type cursor struct {
		workload *Workload
		load     workloads.Load
		number   int
	}
	return func(yield func(*Operation) bool) {
		var cursors []cursor
		var due []sim.Time // of the next operation of each cursor
		for i, w := range all {
			for _, load := range w.generator.Loads(seed, i*workloads.MaxLoads, 0) {
				cursors = append(cursors, cursor{workload: w, load: load})
				due = append(due, load.Arrivals.Next())
			}
		}
		for len(due) > 0 && slices.Min(due) < sim.Time(length) {
			i := slices.Index(due, slices.Min(due))
			c := &cursors[i]
			op := &Operation{Workload: c.workload, Number: c.number, Due: time.Duration(due[i])}
			c.load.Source.Op(uint64(c.number), &op.Op)
			op.Refs = []wire.KeyRef{{Key: op.Key, Slot: op.Slot}}
			if op.Keys > 1 {
				op.Refs = c.load.Source.Keys(op.Op, nil)
			}
			c.number++
			due[i] = c.load.Arrivals.Next()
			if !yield(op) {
				return
			}
		}
	}
}

// Play calls begin for each operation when it is due, counted from start, until ctx is done. An operation that
// is overdue begins at once, so begin should not wait for a reply. Play returns an error only if its timer fails.
func Play(ctx context.Context, ops iter.Seq[*Operation], start time.Time, begin func(*Operation)) error {
	const longestSleep = 50 * time.Millisecond // limits the time that it takes to notice ctx
	timer, err := newTimer()
	if err != nil {
		return err
	}
	defer timer.close()
	for op := range ops {
		for ctx.Err() == nil {
			wait := op.Due - time.Since(start)
			if wait <= 0 {
				break
			}
			if err := timer.sleep(min(wait, longestSleep)); err != nil {
				return err
			}
		}
		if ctx.Err() != nil {
			break
		}
		begin(op)
	}
	return nil
}

// Count returns the number of operations that are due in [from, to). It stops counting if ctx is done.
func Count(ctx context.Context, all []*Workload, seed uint64, from, to time.Duration) (n int) {
	for i, w := range all {
		for _, load := range w.generator.Loads(seed, i*workloads.MaxLoads, 0) {
			for due := load.Arrivals.Next(); due < sim.Time(to) && ctx.Err() == nil; due = load.Arrivals.Next() {
				if due >= sim.Time(from) {
					n++
				}
			}
		}
	}
	return n
}
