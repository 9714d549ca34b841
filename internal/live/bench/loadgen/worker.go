package loadgen

import (
	"context"
	"sync"
	"time"

	"hotslot/sim"
	"hotslot/workloads"
)

// A Worker is one thread of a closed-loop workload or of a batch job.
type Worker struct {
	*team
	index int
}

// A team holds what the workers of one load share.
type team struct {
	workload  *Workload
	thinkTime *sim.Quantiles
	draws     sim.Stream

	sync.Mutex // guards the source and the job of the load
	load       workloads.Load
}

// Workers returns the workers of all workloads.
func Workers(all []*Workload, seed uint64) (workers []Worker) {
	for w, load := range loads(all, seed) {
		shared := &team{workload: w, load: load, thinkTime: load.ThinkTime.Quantiles(),
			draws: sim.NewStream(seed, "bench/think").Sub(load.Number)}
		for i := range load.Workers {
			workers = append(workers, Worker{shared, i})
		}
	}
	return workers
}

// Run calls send with one pipeline after another until ctx is done. Send must wait for the replies.
// Times count from start. Run returns an error only if its timer fails.
func (w Worker) Run(ctx context.Context, start time.Time, send func([]*Operation)) error {
	timer, err := newTimer()
	if err != nil {
		return err
	}
	defer timer.close()
	var ready, late time.Duration
	var previous *Operation
	for n := 0; ; n++ {
		ops := w.pipeline(n)
		if len(ops) == 0 {
			return nil
		}
		if previous == nil || previous.BurstStart != ops[0].BurstStart {
			late = 0
		}
		// Within a burst, a worker that is late does not exceed the rate limit to catch up.
		due := max(ready, ops[0].Due+late)
		late = due - ops[0].Due
		if err := timer.sleepUntil(ctx, start, due); err != nil || ctx.Err() != nil {
			return err
		}
		for _, op := range ops {
			op.Due = due
		}
		send(ops)
		previous = ops[0]
		ready = time.Since(start) + w.thinkTime.Draw(w.draws, uint64(previous.Number))
	}
}

// pipeline returns the worker's nth pipeline, or nil if a job is too small to need this worker.
// Pipelines are dealt to the workers in turn, starting again with each burst.
func (w Worker) pipeline(n int) (ops []*Operation) {
	w.Lock()
	defer w.Unlock()
	depth := max(1, w.load.Pipeline)
	offset, round := w.index*depth, w.load.Workers*depth
	first := n*round + offset
	if job := w.load.Job; job != nil {
		size := int(job.Size())
		if offset >= size {
			return nil
		}
		perBurst := (size - offset + round - 1) / round
		position := n%perBurst*round + offset
		first = n/perBurst*size + position
		depth = min(depth, size-position)
	}
	for i := range depth {
		ops = append(ops, w.workload.operation(&w.load, first+i))
	}
	return ops
}
