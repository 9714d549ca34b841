package loadgen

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

	BurstStart time.Duration // when its burst was due; 0 unless the workload has bursts
	IsLocal    bool          // a cache or a buffer answers it, so it is not sent; see [Intercept]
	Merged     int           // if not 0, it flushes this many buffered increments, and nobody waits for it
}

// loads yields each load with its workload. The loads have the same numbers as in a simulation.
func loads(all []*Workload, seed uint64) iter.Seq2[*Workload, workloads.Load] {
	return func(yield func(*Workload, workloads.Load) bool) {
		for i, w := range all {
			for _, load := range w.generator.Loads(seed, i*workloads.MaxLoads, 0) {
				if !yield(w, load) {
					return
				}
			}
		}
	}
}

// operation returns operation n of a load. It sets the times only if the load has bursts.
func (w *Workload) operation(load *workloads.Load, n int) *Operation {
	op := &Operation{Workload: w, Number: n}
	load.Source.Op(uint64(n), &op.Op)
	op.Refs = []wire.KeyRef{{Key: op.Key, Slot: op.Slot}}
	if op.Keys > 1 {
		op.Refs = load.Source.Keys(op.Op, nil)
	}
	if job := load.Job; job != nil {
		op.BurstStart = time.Duration(job.Due(uint64(n) / job.Size() * job.Size()))
		op.Due = time.Duration(job.Due(uint64(n)))
	}
	return op
}

// Operations returns the operations that are due in a run of the given length, in order of time.
// It omits those that [Workers] send, and those that a rate limit refuses.
func Operations(all []*Workload, seed uint64, length time.Duration) iter.Seq[*Operation] {
	type cursor struct {
		workload *Workload
		load     workloads.Load
		number   int
	}
	return func(yield func(*Operation) bool) {
		var cursors []cursor
		var due []sim.Time // of the next operation of each cursor
		for w, load := range loads(all, seed) {
			if load.Arrivals != nil {
				cursors = append(cursors, cursor{workload: w, load: load})
				due = append(due, load.Arrivals.Next())
			}
		}
		for len(due) > 0 && slices.Min(due) < sim.Time(length) {
			i := slices.Index(due, slices.Min(due))
			c := &cursors[i]
			op := c.workload.operation(&c.load, c.number)
			op.Due = time.Duration(due[i])
			c.number++
			due[i] = c.load.Arrivals.Next()
			isAdmitted := c.load.Admit == nil || c.load.Admit(sim.Time(op.Due))
			if isAdmitted && !yield(op) {
				return
			}
		}
	}
}

// Play calls begin for each operation when it is due, counted from start, until ctx is done. An operation that
// is overdue begins at once, so begin should not wait for a reply. Play returns an error only if its timer fails.
func Play(ctx context.Context, ops iter.Seq[*Operation], start time.Time, begin func(*Operation)) error {
	timer, err := newTimer()
	if err != nil {
		return err
	}
	defer timer.close()
	for op := range ops {
		if err := timer.sleepUntil(ctx, start, op.Due); err != nil || ctx.Err() != nil {
			return err
		}
		begin(op)
	}
	return nil
}

// sleepUntil waits until due, counted from start, or until ctx is done.
func (t *timer) sleepUntil(ctx context.Context, start time.Time, due time.Duration) error {
	const longestSleep = 50 * time.Millisecond // limits the time that it takes to notice ctx
	for now := time.Since(start); now < due && ctx.Err() == nil; now = time.Since(start) {
		if err := t.sleep(min(due, now+longestSleep) - now); err != nil {
			return err
		}
	}
	return nil
}

// Count returns the number of operations that are due in [from, to), which excludes closed loops and refusals.
// It stops counting if ctx is done.
func Count(ctx context.Context, all []*Workload, seed uint64, from, to time.Duration) (n int) {
	for _, load := range loads(all, seed) {
		schedule := load.Arrivals
		if load.Job != nil {
			schedule = load.Job
		}
		if schedule == nil {
			continue
		}
		for due := schedule.Next(); due < sim.Time(to) && ctx.Err() == nil; due = schedule.Next() {
			if load.Admit != nil && !load.Admit(due) {
				continue
			}
			if due >= sim.Time(from) {
				n++
			}
		}
	}
	return n
}
