package queue

import (
	"time"

	"hotslot/sim"
	"hotslot/sim/clientstats"
	"hotslot/sim/wire"
)

// A Backlog tracks the jobs that are waiting in a set of queues, to measure the depth
// of the queues and how long jobs wait. It assumes that jobs leave in the order in
// which they were added.
//
// If the protocol fans out, each consumer has a queue of its own, and an entry counts as
// one job for every consumer of its stream. Consumer i reads key i modulo the number of keys.
type Backlog struct {
	Stream bool // the queues are streams, which keep their entries after delivery

	// Results for the measurement window.
	Added, Taken uint64
	Dropped      uint64                 // jobs that a command deleted before they were taken; see [Backlog.Drop]
	Waits        *clientstats.Histogram // time from adding a job to taking it; see also [Backlog.Finish]
	MaxDepth     int

	Depth   int   // number of jobs that are waiting now
	Samples []int // values of Depth recorded by Sample

	span    clientstats.Span
	series  []interval  // by [clientstats.Span.IntervalAt]
	group   *Group      // the first group that uses the backlog
	keys    wire.KeyMap // of all its groups
	queues  []jobs      // by key, or by consumer if the protocol fans out
	longest []int       // by key, an upper bound on the length of a stream's queues
	jobTime float64     // seconds of the measurement window spent waiting, summed over the jobs that have left

	isFinished bool // see Finish
}

// An interval holds the results for one interval of a run.
type interval struct {
	added   uint64
	taken   clientstats.Window // the waits of the jobs that were taken in it
	waiting clientstats.Window // the ages of the jobs that were waiting at its end
}

// jobs is the state of one queue.
type jobs struct {
	addedAt   []sim.Time // when each waiting job was added, oldest first
	lastTaken sim.Time   // when the most recently taken job had been added
	marker    bool
}

func newBacklog(g *Group, keys wire.KeyMap, span clientstats.Span) *Backlog {
	queues := keys.Len()
	if g.Protocol.FansOut {
		queues = g.Consumers
	}
	return &Backlog{Stream: g.Protocol.UsesStream(), Waits: clientstats.NewHistogram(), span: span, group: g,
		keys: keys, queues: make([]jobs, queues), longest: make([]int, keys.Len()),
		series: make([]interval, span.Intervals()+1)}
}

// Has reports whether key is one of the backlog's queues.
func (b *Backlog) Has(key wire.Key) bool { return b.keys.Has(key) }

func (b *Backlog) index(key wire.Key) int { return b.keys.Index(key) }

func (b *Backlog) queue(key wire.Key) *jobs { return &b.queues[b.index(key)] }

// queueFor returns the queue at key for the consumer that sent operation id.
func (b *Backlog) queueFor(id wire.OpID, key wire.Key) *jobs {
	if b.group.Protocol.FansOut {
		consumer, _ := b.group.Decode(id)
		return &b.queues[consumer]
	}
	return b.queue(key)
}

func (b *Backlog) measuring(at sim.Time) bool { return b.span.From <= at && at < b.span.To }

// Len returns the number of jobs that are waiting for operation id in the queue at key.
func (b *Backlog) Len(id wire.OpID, key wire.Key) int { return len(b.queueFor(id, key).addedAt) }

// Add records a new job in the queue at key.
func (b *Backlog) Add(at sim.Time, key wire.Key) {
	b.longest[b.index(key)]++
	for i := b.index(key); i < len(b.queues); i += b.keys.Len() {
		q := &b.queues[i]
		q.addedAt = append(q.addedAt, at)
		b.changeDepth(at, 1)
		b.series[b.span.IntervalAt(at)].added++
		if b.measuring(at) {
			b.Added++
		}
	}
}

// Take records that operation id has taken the oldest job from the queue at key, which
// must not be empty.
func (b *Backlog) Take(at sim.Time, id wire.OpID, key wire.Key) {
	q := b.queueFor(id, key)
	q.lastTaken, q.addedAt = q.addedAt[0], q.addedAt[1:]
	b.leave(at, q.lastTaken)
	b.series[b.span.IntervalAt(at)].taken.Record(max(0, at.Sub(q.lastTaken)))
	if b.measuring(at) {
		b.Taken++
		b.recordWait(at, q.lastTaken)
	}
}

// Sync adjusts the queue at key to the number of elements that the key holds, after changes
// other than Add and Take. A shorter queue has lost its newest jobs, as in a failover, or has
// been deleted. A longer one holds jobs from before the run, or jobs whose removal was never
// replicated. A stream is trimmed at its old end, and its other entries count as delivered.
func (b *Backlog) Sync(at sim.Time, key wire.Key, length int) {
	if b.Stream {
		b.trim(at, key, length)
		return
	}
	q := b.queue(key)
	if missing := length - len(q.addedAt); missing > 0 {
		restored := make([]sim.Time, missing, length)
		for i := range restored {
			restored[i] = q.lastTaken
		}
		q.addedAt = append(restored, q.addedAt...)
		b.changeDepth(at, missing)
	}
	for _, addedAt := range q.addedAt[length:] {
		b.leave(at, addedAt)
	}
	q.addedAt = q.addedAt[:length]
}

// Drop is like [Backlog.Sync], but follows a command such as XADD with MAXLEN, LTRIM or DEL, and
// counts the waiting jobs that the command deleted.
func (b *Backlog) Drop(at sim.Time, key wire.Key, length int) {
	before := b.Depth
	b.Sync(at, key, length)
	if b.Depth < before && b.measuring(at) {
		b.Dropped += uint64(before - b.Depth)
	}
}

// trim drops the oldest jobs of the stream at key until no queue is longer than length.
func (b *Backlog) trim(at sim.Time, key wire.Key, length int) {
	if b.longest[b.index(key)] <= length { // Avoid visiting every reader for each read.
		return
	}
	b.longest[b.index(key)] = length
	for i := b.index(key); i < len(b.queues); i += b.keys.Len() {
		for q := &b.queues[i]; len(q.addedAt) > length; q.addedAt = q.addedAt[1:] {
			b.leave(at, q.addedAt[0])
		}
	}
}

func (b *Backlog) changeDepth(at sim.Time, by int) {
	if b.measuring(at) {
		b.MaxDepth = max(b.MaxDepth, b.Depth, b.Depth+by)
	}
	b.Depth += by
}

// leave records that a job is no longer waiting.
func (b *Backlog) leave(at, addedAt sim.Time) {
	b.changeDepth(at, -1)
	b.recordStay(addedAt, at)
}

// recordStay records that a job was in a queue from one time to another.
func (b *Backlog) recordStay(from, to sim.Time) {
	if b.isFinished {
		return
	}
	b.jobTime += b.span.Overlap(from, to).Seconds()
	for i, last := b.span.IntervalAt(from), b.span.IntervalAt(to); i < last; i++ {
		b.series[i].waiting.Record(b.span.EndOf(i).Sub(from))
	}
}

// A Flow holds the results for part of a run. Its fields are like those of a [Backlog].
type Flow struct {
	Added, Taken uint64
	Waits        clientstats.Window
}

// AddFlow adds the results for [from, to) to f, as if the run ended there. The two times must be different
// boundaries of intervals. Call it after [Backlog.Finish].
func (b *Backlog) AddFlow(f *Flow, from, to sim.Time) {
	first, end := b.span.Between(from, to)
	for i := first; i < end; i++ {
		f.Added += b.series[i].added
		f.Taken += b.series[i].taken.Count()
		f.Waits.Add(&b.series[i].taken)
	}
	f.Waits.Add(&b.series[end-1].waiting)
}

func (b *Backlog) recordWait(at, addedAt sim.Time) {
	wait := max(time.Duration(0), at.Sub(addedAt)) // Nodes run ahead of the clock by different amounts.
	b.Waits.Record(wait, &clientstats.Breakdown{ServerWait: wait})
}

// SyncAll calls Sync for every queue. lengths is indexed by key.
func (b *Backlog) SyncAll(at sim.Time, lengths []uint32) {
	for _, key := range b.keys.All {
		b.Sync(at, key, int(lengths[key]))
	}
}

// Sample appends the current depth to Samples.
func (b *Backlog) Sample() { b.Samples = append(b.Samples, b.Depth) }

// Finish ends the measurement. Each job that is still waiting is recorded with the time it
// has waited so far, so that a queue without consumers does not appear to have short
// waits.
func (b *Backlog) Finish() {
	for i := range b.queues {
		for _, addedAt := range b.queues[i].addedAt {
			b.recordStay(addedAt, b.span.To)
			b.recordWait(b.span.To, addedAt)
		}
	}
	b.MaxDepth = max(b.MaxDepth, b.Depth)
	b.isFinished = true
}

// MeanDepth returns the time average of Depth over the measurement window. Call it after
// [Backlog.Finish].
func (b *Backlog) MeanDepth() float64 { return b.jobTime / b.span.To.Sub(b.span.From).Seconds() }
