package cache

import (
	"time"

	"hotslot/sim"
	"hotslot/sim/clientstats"
	"hotslot/sim/wire"
)

// EachTracked calls f for every entry in the caches that receive invalidations.
func (l *Layer) EachTracked(f func(process int, key wire.Key)) {
	if l == nil {
		return
	}
	for _, c := range l.locals {
		if c.cfg.Tracks() {
			c.eachKey(f)
		}
	}
}

// EachPending calls f with the recorder and start time of every unfinished read
// that the Layer has taken over, that is, every coalesced read and cache fill. A read of several keys counts once.
func (l *Layer) EachPending(f func(r *clientstats.Recorder, start sim.Time)) {
	if l == nil {
		return
	}
	for _, c := range l.locals {
		for process := range c.flights {
			for _, waiters := range c.flights[process].flights.All {
				for _, w := range waiters {
					if w.req.Gather == 0 {
						f(w.req.Recorder, w.start)
					}
				}
			}
		}
	}
	for i := range l.fills.slab.All {
		if fill := &l.fills.slab.All[i]; fill.active() && fill.req.Gather == 0 {
			f(fill.req.Recorder, fill.outcome.Start)
		}
	}
	for i := range l.gathers.All {
		if g := &l.gathers.All[i]; g.pending > 0 && len(g.wanted) == 0 { // Otherwise the client has it.
			f(g.req.Recorder, g.outcome.Start)
		}
	}
}

// BackgroundRecorders returns a slice holding the recorder for the Layer's own commands,
// such as write-backs, locks and flushes. It returns nil for a nil Layer.
func (l *Layer) BackgroundRecorders() []*clientstats.Recorder {
	if l == nil {
		return nil
	}
	return []*clientstats.Recorder{l.background}
}

// OriginRecorder returns the recorder for database queries, or nil if there is no database.
func (l *Layer) OriginRecorder() *clientstats.Recorder {
	if l == nil || l.db == nil {
		return nil
	}
	return l.db.recorder
}

// OriginBusy returns the total busy time of the database servers in each time
// bucket, or nil if there is no database.
func (l *Layer) OriginBusy() []time.Duration {
	if l.OriginRecorder() == nil {
		return nil
	}
	return l.db.busy
}

// BufferedWrites returns the number of a workload's writes that were acknowledged
// from a buffer rather than by the cluster.
func (l *Layer) BufferedWrites(workload int) uint64 {
	if l == nil || workload >= len(l.buffers.workloads) {
		return 0
	}
	return l.buffers.workloads[workload].numBuffered
}

// UnsentWrites returns the number of writes in the buffers of all processes, and the longest time that a
// write in a rate-limited queue has been waiting.
func (l *Layer) UnsentWrites() (n uint64, longest time.Duration) {
	if l == nil {
		return 0, 0
	}
	l.buffers.each(func(b *writeBuffer) {
		for _, w := range b.increments {
			n += uint64(w.writes)
		}
		if b.queue.Len() > 0 {
			n += uint64(b.queue.Len())
			longest = max(longest, l.env.Sched.Now().Sub(b.queue.First().since))
		}
	})
	return n, longest
}

// QueuedWrites returns the number of a workload's writes in the rate-limited queues of all processes.
func (l *Layer) QueuedWrites(workload int) (n int) {
	if l == nil || workload >= len(l.buffers.workloads) {
		return 0
	}
	buffers := l.buffers.workloads[workload].byProcess
	for i := range buffers {
		n += buffers[i].queue.Len()
	}
	return n
}
