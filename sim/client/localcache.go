package client

import (
	"hotslot/sim"
	"hotslot/sim/cache"
	"hotslot/sim/metrics"
	"hotslot/sim/wire"
)

// A Truth knows of the copies that processes keep which of them are old. It is part of
// the measuring: nothing that a process does depends on it.
type Truth interface {
	// Copy returns the number of a copy of a key that is as new as can be.
	Copy(key wire.Key) uint32
	// Missed returns when the first write was executed that a copy lacks.
	Missed(copy uint32) sim.Time
	// Forget tells that a copy, if it is one, is kept no more.
	Forget(copy uint32)
}

// A LocalCache answers reads of single keys (GET) in front of the cluster, where it can: from the local cache of the
// process, or with the answer to the same read that is under way. An operation that it answers is no command.
//
// A process that writes a key gives up its own copy when it sends the write. A copy is
// there from when the reply has come.
type LocalCache struct {
	*Client
	config        *cache.Config
	caches        []*cache.Cache // by process; none where they have none
	reads         []cache.SingleFlight
	invalidations []cache.Invalidations // by process; none where nobody tells them anything
	waiters       waiters
	truth         Truth
	end           metrics.End   // scratch
	keys          []wire.KeyRef // scratch
	lifetimes     sim.Stream
	origin        *origin // nil where there is none
	cacheFills    cacheFills
	background    background
	buffers       buffering
	off           [Parts]bool // that are switched off
}

// A waiter is an operation that waits for the answer to another.
type waiter struct {
	generator *generator
	start     sim.Time
	n         uint64 // of its load
	next      uint32
}

// waiters is a slab of them. Number 0 is nobody.
type waiters struct{ sim.Slab[waiter] }

// Trust gives the client what it has in front of the cluster, and behind it, and the
// truth about that. Keys are numbered from 0 to keys-1.
func (c *Client) Trust(truth Truth, keys int, span metrics.Span, origin cache.Origin) {
	lc := &LocalCache{Client: c, config: &c.Cache, truth: truth, reads: make([]cache.SingleFlight, c.Processes),
		lifetimes: sim.NewStream(c.seed, "cache/lifetime")}
	lc.waiters.New() // number 0 is none
	lc.buffers.deliveries, lc.cacheFills.asking = awaited[delivery]{}, awaited[uint32]{}
	lc.buffers.by = make([][]buffer, 64)
	lc.buffers.sent, lc.buffers.lost = make([]uint32, keys), make([]uint32, keys)
	c.LocalCache = lc
	lc.background.start(c, span)
	if origin.On() {
		lc.origin = newOrigin(origin, c.seed, span)
	}
	if lc.config.Entries == 0 {
		return
	}
	if lc.config.Tracks() {
		lc.invalidations = make([]cache.Invalidations, c.Processes)
	}
	for p := range c.Processes {
		own := cache.NewCache(lc.config)
		lc.caches = append(lc.caches, own)
		for key := 0; lc.config.Warm && key < min(keys, lc.config.Entries); key++ {
			own.Put(0, wire.Key(key), lc.left(p, uint64(key)), truth.Copy(wire.Key(key)))
		}
	}
}

// left returns when an entry ends of a cache that is warm when the run begins: as if it
// had been there for any part of its life.
func (lc *LocalCache) left(process int, key uint64) sim.Time {
	if lc.config.TTL.IsZero() {
		return sim.Never
	}
	draw := lc.lifetimes.Sub(process).At(key)
	return sim.Time(sim.Below(draw, int(cache.Lifetime(lc.config.TTL, 0, draw))))
}

// keeps reports whether what an operation reads is kept.
func (lc *LocalCache) keeps(op *wire.Op) bool { return op.Command == wire.GET && op.Keys == 1 }

// mark says on a command that what it reads is kept, or for how long a value lives that it writes.
func (lc *LocalCache) mark(m *wire.Message) {
	switch {
	case m.Command == wire.GET && m.Keys == 1:
		m.Flags |= wire.Copied
	case m.Command == wire.SET && lc.origin != nil:
		m.TTL = lc.origin.lifetime(m.ID)
	}
}

// serves answers an operation without a command, or lets it wait for one that is under way. It returns false if the
// client must send a command.
func (lc *LocalCache) serves(now sim.Time, g *generator, op *wire.Op, n uint64, process int) bool {
	if !lc.keeps(op) {
		if !op.Command.Writes() {
			return false
		}
		lc.dropOwn(g, op, n, process)
		return lc.takes(now, g, op, process)
	}
	var e *cache.Entry
	if lc.caches != nil && !lc.off[CachePart] {
		if e = lc.caches[process].Get(op.Key); e != nil && e.Expires > now {
			lc.hit(now, g, n, process, e.Copy)
			return true
		}
	}
	if !lc.config.Coalesces() || lc.off[CoalescePart] || lc.reads[process].Open(op.Key) {
		return false
	}
	if e != nil && lc.config.Coalesce == cache.CoalesceStale && e.Expires.Add(lc.config.StaleFor) > now {
		lc.hit(now, g, n, process, e.Copy)
		return true
	}
	lc.wait(now, g, op, n, process)
	return true
}

// dropOwn removes the keys that a process writes from its local cache.
func (lc *LocalCache) dropOwn(g *generator, op *wire.Op, n uint64, process int) {
	switch {
	case lc.caches == nil:
	case op.Keys == 1:
		lc.forget(lc.caches[process].Drop(op.Key))
	default:
		lc.keys = lc.keysOf(g, op, n, lc.keys[:0])
		for _, k := range lc.keys {
			lc.forget(lc.caches[process].Drop(k.Key))
		}
	}
}

// hit ends an operation with what the process has.
func (lc *LocalCache) hit(now sim.Time, g *generator, n uint64, process int, copy uint32) {
	at := lc.Processors.work(now, process, lc.config.Cost)
	if g.Measuring(at) {
		g.Measured.Hits++
	}
	lc.read(g, now, at, copy)
	lc.finish(g, now, at, n, wire.OK, copy, false)
}

// wait puts an operation behind the read of the same key that is under way.
func (lc *LocalCache) wait(now sim.Time, g *generator, op *wire.Op, n uint64, process int) {
	i := lc.waiters.Add(waiter{generator: g, start: now, n: n})
	if before := lc.reads[process].Join(op.Key, i); before != 0 {
		lc.waiters.All[before].next = i
	}
}

// replied takes the answer to an operation of one command, whose end is in c.end. It
// reports whether the operation goes on.
func (lc *LocalCache) replied(at sim.Time, g *generator, m *wire.Message) (goesOn bool) {
	if g.Number == backgroundLoad {
		lc.fillAnswered(at, m)
		return false
	}
	x := cacheFill{generator: g, end: lc.Client.end, process: int(m.Process), copy: m.Copy,
		absent: m.Flags&wire.Nil != 0, sent: m.Sent}
	x.op = wire.Op{ID: m.ID, Command: m.Command, Keys: 1, Key: m.Key, Slot: m.Slot, ValueBytes: uint32(m.Value)}
	if m.Verdict != wire.OK {
		x.copy = 0
	}
	return lc.answered(at, &x)
}

// answered takes the answer to an operation. It reports whether the operation goes on,
// since there was nothing to read and there is an origin; else it keeps what was read.
func (lc *LocalCache) answered(at sim.Time, x *cacheFill) (goesOn bool) {
	if x.end.Verdict == wire.OK && x.absent && lc.origin != nil {
		lc.forget(x.copy)
		x.copy = 0
		number := lc.cacheFills.add(x)
		if lc.origin.Lock > 0 {
			lc.send(at, number, wire.SET)
		} else {
			lc.fetch(at, number)
		}
		return true
	}
	lc.arrived(at, x)
	return false
}

// arrived keeps what was read, and ends all operations that have waited for it.
func (lc *LocalCache) arrived(now sim.Time, x *cacheFill) {
	verdict := x.end.Verdict
	for i := lc.reads[x.process].Close(x.op.Key); i != 0; {
		w := lc.waiters.leave(i)
		if w.generator.Measuring(now) {
			w.generator.Measured.Coalesced++
		}
		if verdict == wire.OK {
			lc.read(w.generator, w.start, now, x.copy)
		}
		lc.finish(w.generator, w.start, now, w.n, verdict, x.copy, x.absent)
		i = w.next
	}
	switch {
	case verdict != wire.OK:
	case lc.caches == nil, lc.off[CachePart], x.absent, lc.invalidations != nil && lc.invalidations[x.process].Since(x.sent,
		x.op.Key):
		lc.forget(x.copy)
	default:
		expires := sim.Never
		if !lc.config.TTL.IsZero() {
			expires = now.Add(cache.Lifetime(lc.config.TTL, lc.config.Jitter, lc.lifetimes.At(uint64(x.op.ID))))
		}
		lc.forget(lc.caches[x.process].Put(now, x.op.Key, expires, x.copy))
	}
}

// invalidated gives up a copy that a node says is old.
func (lc *LocalCache) invalidated(now sim.Time, process int, key wire.Key) {
	lc.invalidations[process].Add(now, key)
	lc.forget(lc.caches[process].Drop(key))
}

// leave takes a waiter off the slab.
func (w *waiters) leave(i uint32) waiter {
	w.Free(i)
	left := w.All[i]
	w.All[i].generator = nil
	return left
}

// read counts a read that ends with a copy. It is stale if the copy lacked a write before the read began.
func (lc *LocalCache) read(g *generator, start, at sim.Time, copy uint32) {
	if missed := lc.truth.Missed(copy); missed <= start && g.Measuring(at) {
		age := start.Sub(missed)
		g.Measured.Stale++
		g.Measured.StaleAge += age
		g.Measured.StaleMax = max(g.Measured.StaleMax, age)
	}
}

// finish ends an operation that was no command, with a copy, or the news that there is nothing.
func (lc *LocalCache) finish(g *generator, start, at sim.Time, n uint64, verdict wire.Verdict, copy uint32,
	absent bool) {
	lc.end = metrics.End{Start: start, At: at, Blame: metrics.Blame{Client: at.Sub(start)}, Kind: wire.ReadOp,
		Verdict: verdict}
	if lc.relay != nil {
		lc.relay.Answered(sim.Ref(n), &lc.end, copy, absent)
	}
	g.End(&lc.end)
	g.ended(at, n)
}

func (lc *LocalCache) forget(copy uint32) { lc.truth.Forget(copy) }

// Cached returns how many entries the caches of all processes hold.
func (lc *LocalCache) Cached() (n int) {
	lc.EachCached(func(int, wire.Key) { n++ })
	return n
}

// EachCached calls f with the key of every entry of the cache of every process.
func (lc *LocalCache) EachCached(f func(process int, key wire.Key)) {
	if lc == nil {
		return
	}
	for process, own := range lc.caches {
		own.Each(func(e *cache.Entry) { f(process, e.Key) })
	}
}
