package checker

import (
	"time"

	"hotslot/sim"
	"hotslot/sim/cache"
	"hotslot/sim/clientstats"
	"hotslot/sim/wire"
)

// BufferedWrites follows the writes that clients have acknowledged from their buffers, until a primary executes them.
// From then on, the [WriteHistory] decides whether they survive. It implements [cache.WriteTracker].
//
// A client that gives up on a flush does not know whether the flush has taken effect. Here, its writes are lost only
// if no attempt was executed. If several were, the writes belong to the last one that the client could have heard of.
type BufferedWrites struct {
	// Writes that have not reached a primary, by cause.
	InCrashes uint64                   // their process stopped
	Failed    [wire.NumStatuses]uint64 // their flush failed with this status

	Hangs clientstats.Hangs // periods in which flushes hung before they succeeded

	history  *WriteHistory
	runEnd   sim.Time
	flushes  map[wire.OpID]flush // those that are under way, or of which an attempt may still be executed
	lost     map[wire.Key]uint64
	stored   uint64                    // writes that a primary has executed
	repeated [wire.MaxWorkloads]uint64 // further executions of those writes
	longest  time.Duration             // see [Checker.BufferAge]
}

// A flush is the state of a command that delivers buffered writes.
type flush struct {
	cache.Flush
	execution position // the execution that counts; zero if there has been none
	lostIn    *uint64  // the total that counts its writes as lost, or nil
	hasEnded  bool     // the client no longer waits for it
	succeeded bool
}

func (f *flush) isExecuted() bool { return f.execution.hist != nil }

func newBufferedWrites(history *WriteHistory, runEnd sim.Time) *BufferedWrites {
	return &BufferedWrites{history: history, runEnd: runEnd,
		flushes: map[wire.OpID]flush{}, lost: map[wire.Key]uint64{}}
}

// Flushing implements [cache.WriteTracker].
func (b *BufferedWrites) Flushing(id wire.OpID, f cache.Flush) wire.OpID {
	b.longest = max(b.longest, f.Sent.Sub(f.Since))
	for b.flushes[id].Writes > 0 {
		id = wire.NewOpID(wire.CacheWorkload, (id+1).Number()|wire.FlushBit)
	}
	b.flushes[id] = flush{Flush: f}
	return id
}

// executed records that node has executed an attempt of flush m.
func (b *BufferedWrites) executed(at sim.Time, node sim.ActorID, key wire.Key, m *wire.Message) {
	f := b.flushes[m.ID.Original()]
	b.history.wrote(at, node, key, m.Offset, f.Writes)
	execution := b.history.datasets[node].position
	switch {
	case f.Writes == 0: // No record is left, so the audit reports the writes as missing.
		return
	case !f.isExecuted():
		b.stored += uint64(f.Writes)
		b.restore(&f)
		f.execution = execution
	case f.succeeded:
		b.retract(&f, execution)
	default:
		b.retract(&f, f.execution)
		f.execution = execution
	}
	b.flushes[m.ID.Original()] = f
}

// retract records that an execution of f is a repetition, which delivers no acknowledged write.
func (b *BufferedWrites) retract(f *flush, execution position) {
	b.repeated[f.Workload] += uint64(f.Writes)
	retracted, _ := b.history.retractAt(execution, f.Key, f.Writes)
	if !retracted {
		b.history.Unresolved++
	}
}

// FlushEnded implements [cache.WriteTracker].
func (b *BufferedWrites) FlushEnded(id wire.OpID, end *clientstats.Outcome, isNil bool) {
	f := b.flushes[id]
	f.hasEnded, f.succeeded = true, end.Verdict == wire.OK
	if f.succeeded {
		b.Hangs.Add(end.Start, min(end.At, b.runEnd))
	}
	wasResent := end.Commands > 1
	switch {
	case !f.succeeded:
		b.lose(&f, &b.Failed[end.Verdict])
	case isNil && !f.isExecuted(): // There was nothing to change, as in a pop from an empty list.
		b.stored += uint64(f.Writes)
		f.Writes = 0
	case wasResent:
		b.longest = max(b.longest, f.Sent.Sub(f.Since)+end.Breakdown.Client+end.Breakdown.Redirect)
	}
	mayRecur := wasResent || end.Verdict == wire.Timeout || end.Verdict == wire.ConnectionError
	if mayRecur && f.Writes > 0 {
		b.flushes[id] = f
	} else {
		delete(b.flushes, id)
	}
}

// Stopped implements [cache.WriteTracker].
func (b *BufferedWrites) Stopped(process uint16, unsent []cache.Flush) {
	for _, f := range unsent {
		b.lose(&flush{Flush: f}, &b.InCrashes)
	}
	for id, f := range b.flushes { // The order does not matter.
		if f.Process == process && !f.hasEnded {
			b.lose(&f, &b.InCrashes)
			b.flushes[id] = f
		}
	}
}

// lose adds the writes of f to total, unless they have been executed or are already lost.
func (b *BufferedWrites) lose(f *flush, total *uint64) {
	if f.isExecuted() || f.lostIn != nil {
		return
	}
	f.lostIn = total
	*total += uint64(f.Writes)
	b.lost[f.Key] += uint64(f.Writes)
}

// restore undoes lose.
func (b *BufferedWrites) restore(f *flush) {
	if f.lostIn == nil {
		return
	}
	*f.lostIn -= uint64(f.Writes)
	b.lost[f.Key] -= uint64(f.Writes)
	f.lostIn = nil
}

// Lost returns the number of buffered writes that never reached a primary.
func (b *BufferedWrites) Lost() uint64 {
	n := b.InCrashes
	for _, failed := range b.Failed {
		n += failed
	}
	return n
}

// LostWrites returns the number of acknowledged writes that were lost, in a client or in the cluster.
func (c *Checker) LostWrites() uint64 { return c.History.LostWrites + c.Buffered.Lost() }

// LostKeys returns the number of keys that those writes were for.
func (c *Checker) LostKeys() int {
	n := c.History.LostKeys
	for key, lost := range c.Buffered.lost {
		if lost > 0 && lost == c.LostWritesOf(key) {
			n++
		}
	}
	return n
}

// LostWritesOf returns the number of acknowledged writes to key that were lost, in a client or in the cluster.
func (c *Checker) LostWritesOf(key wire.Key) uint64 {
	n := c.Buffered.lost[key]
	if c.History.Lost != nil {
		n += uint64(c.History.Lost[key])
	}
	return n
}

// BufferAge returns the longest time that a write has spent in its process, in a buffer or waiting for its flush
// to be retried.
func (c *Checker) BufferAge() time.Duration {
	_, queued := c.Client.LocalCache.UnsentWrites()
	return max(c.Buffered.longest, queued)
}

// PendingWrites returns the number of buffered writes that are neither executed nor lost.
func (c *Checker) PendingWrites() uint64 {
	n, _ := c.Client.LocalCache.UnsentWrites()
	c.Client.EachFlush(func(id wire.OpID) {
		if f := c.Buffered.flushes[id]; !f.isExecuted() && f.lostIn == nil {
			n += uint64(f.Writes)
		}
	})
	return n
}

// eachPendingFlush calls f for each flush that was sent before the end of the measurement window and has not ended.
func (c *Checker) eachPendingFlush(f func(wire.OpID)) {
	c.Client.EachFlush(func(id wire.OpID) {
		if c.Buffered.flushes[id].Sent < c.Span.To {
			f(id)
		}
	})
}

// settleFlushes counts the writes of unanswered flushes as lost.
func (c *Checker) settleFlushes() {
	b := c.Buffered
	c.eachPendingFlush(func(id wire.OpID) {
		if f := b.flushes[id]; !f.isExecuted() {
			b.lose(&f, &b.Failed[wire.Unanswered])
			b.longest = max(b.longest, c.Span.To.Sub(f.Since))
			b.flushes[id] = f
		}
	})
}
