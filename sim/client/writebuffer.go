package client

import (
	"time"

	"hotslot/sim"
	"hotslot/sim/cache"
	"hotslot/sim/metrics"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// A buffer is the writes of one load that wait in one process.
type buffer struct {
	increments cache.WriteBuffer
	queue      sim.Ring[queued]
	next       sim.Time // when something leaves next, if it waits by then
	waits      bool     // a message comes when something leaves
}

// newBuffers returns the buffers of a load, one for each process. Processes were started at
// any time before the run, so each has its own time to send what waits.
func (lc *LocalCache) newBuffers(g *generator) []buffer {
	all, draws := make([]buffer, len(lc.processes)), sim.NewStream(lc.seed, "buffer/phase").Sub(g.Number)
	for process := range all {
		all[process].next = sim.Time(sim.Below(draws.At(uint64(process)), int(lc.pause(g))))
	}
	return all
}

// pause returns how long it is from one flush of a process to the next.
func (lc *LocalCache) pause(g *generator) time.Duration {
	if g.Buffer.Every > 0 {
		return g.Buffer.Every
	}
	return max(1, time.Duration(float64(len(lc.processes))/g.Buffer.Rate*float64(time.Second)))
}

// A queued write.
type queued struct {
	key     wire.Key
	slot    slots.Slot
	command wire.Command
	value   uint32
	life    time.Duration
	since   sim.Time
}

// A delivery is writes of a process that are on their way to the cluster, as one command.
type delivery struct {
	key    wire.Key
	amount uint32
}

// buffering is all that waits, and what became of it.
type buffering struct {
	by         [][]buffer        // by load and process; nil if nothing of a load waits
	deliveries awaited[delivery] // on their way
	ops        [64]uint64        // by load: writes that were acknowledged by their process
	sent       []uint32          // by key: commands that brought them to the cluster
	lost       []uint32          // by key: writes that never got there
	Lost       uint64            // of all keys
	Oldest     time.Duration     // that a write has waited, at most
}

// takes buffers a write, if its load says so. It reports whether it does.
func (lc *LocalCache) takes(now sim.Time, g *generator, op *wire.Op, process int) bool {
	if !g.Buffer.On() || op.Keys != 1 || lc.off[BufferPart] {
		return false
	}
	if lc.buffers.by[g.Number] == nil {
		lc.buffers.by[g.Number] = lc.newBuffers(g)
	}
	b := &lc.buffers.by[g.Number][process]
	switch {
	case g.Buffer.Every > 0 && (op.Command == wire.INCR || op.Command == wire.DECR):
		s := b.increments.Add(now, op.Key, op.Slot)
		if g.Buffer.Count > 0 && int(s.Amount) >= g.Buffer.Count {
			lc.deliver(now, process, b.increments.Remove(op.Key))
		}
		if !b.waits {
			b.waits = true
			if late := now.Sub(b.next); late >= 0 {
				b.next = b.next.Add((late/g.Buffer.Every + 1) * g.Buffer.Every)
			}
			lc.postFlush(b.next, g.Number, process)
		}
	case g.Buffer.Rate > 0:
		b.queue.Push(queued{op.Key, op.Slot, op.Command, op.ValueBytes, op.Life, now})
		if !b.waits {
			b.waits = true
			lc.postFlush(max(now, b.next), g.Number, process)
		}
	default:
		return false
	}
	lc.buffers.ops[g.Number]++
	at := lc.Processors.work(now, process, lc.config.Cost)
	lc.end = metrics.End{Start: now, At: at, Blame: metrics.Blame{Client: at.Sub(now)}, Kind: wire.WriteOp}
	g.End(&lc.end)
	g.ended(at, ordinal(op.ID))
	return true
}

// postFlush schedules the flush of a buffer.
func (lc *LocalCache) postFlush(at sim.Time, generator, process int) {
	ref, m := lc.sched.New()
	*m = wire.Message{Kind: wire.Flush, Call: uint32(generator), Process: uint16(process)}
	lc.sched.Post(at, lc.id, ref)
}

// flush sends the sums of a buffer, and the first of its queue.
func (lc *LocalCache) flush(now sim.Time, number, process int) {
	b := &lc.buffers.by[number][process]
	b.waits = false
	for s := b.increments.Last(); s != nil; s = b.increments.Last() {
		lc.deliver(now, process, b.increments.Remove(s.Key))
	}
	if b.queue.Len() == 0 {
		return
	}
	q := *b.queue.First()
	b.queue.Drop()
	ref, m := lc.consign(now, process, q.key, q.slot, q.command, 1, q.since)
	m.Value, m.TTL = int64(q.value), q.life
	lc.background.send(now, ref, m)
	b.next = now.Add(lc.pause(lc.generators[number]))
	if b.queue.Len() > 0 {
		b.waits = true
		lc.postFlush(b.next, number, process)
	}
}

// deliver sends a sum to the cluster (INCRBY).
func (lc *LocalCache) deliver(now sim.Time, process int, s cache.Sum) {
	ref, m := lc.consign(now, process, s.Key, s.Slot, wire.INCR, s.Amount, s.Since)
	lc.background.send(now, ref, m)
}

// consign writes a command that brings writes which have waited. Its identity is that of the first of them.
func (lc *LocalCache) consign(now sim.Time, process int, key wire.Key, slot slots.Slot, command wire.Command,
	amount uint32,
	since sim.Time) (sim.Ref, *wire.Message) {

	s := &lc.buffers
	s.Oldest = max(s.Oldest, now.Sub(since))
	x := cacheFill{process: process, op: wire.Op{Key: key, Slot: slot}}
	ref, m := lc.background.write(now, &x, command)
	id := backgroundID(sim.Mix(uint64(since)) ^ uint64(process)<<32 ^ uint64(key))
	m.ID = s.deliveries.add(id|deliveryBit, delivery{key, amount})
	m.Flags |= wire.Copied
	return ref, m
}

// delivered takes the answer to a command that brought writes which had waited, or the news that there will be none.
func (lc *LocalCache) delivered(m *wire.Message, arrived bool) {
	s := &lc.buffers
	w, known := s.deliveries.take(m.ID)
	if !known {
		return
	}
	if arrived {
		s.sent[w.key]++
	} else {
		lc.lose(w.key, w.amount)
	}
}

// lose counts writes that never got to the cluster.
func (lc *LocalCache) lose(key wire.Key, amount uint32) {
	lc.buffers.lost[key] += amount
	lc.buffers.Lost += uint64(amount)
}

// Crash ends a process, which is started again at once and knows nothing: its cache is empty, writes that waited in it
// are lost, and operations that waited in it for something fail. It opens its connections and asks for the slot map
// anew. Commands that are on their way are answered all the same.
func (c *Client) Crash(now sim.Time, process int) {
	c.processes[process].crashed = now
	c.startAnew(now, process)
	lc := c.LocalCache
	if lc == nil {
		return
	}
	lc.empty(process)
	for generator := range lc.buffers.by {
		if lc.buffers.by[generator] == nil {
			continue
		}
		b := &lc.buffers.by[generator][process]
		for s := b.increments.Last(); s != nil; s = b.increments.Last() {
			sum := b.increments.Remove(s.Key)
			lc.lose(sum.Key, sum.Amount)
		}
		for ; b.queue.Len() > 0; b.queue.Drop() {
			lc.lose(b.queue.First().key, 1)
		}
	}
	for number := range lc.cacheFills.All {
		if x := &lc.cacheFills.All[number]; x.used && x.process == process {
			gone := lc.cacheFills.remove(uint32(number))
			lc.complete(now, &gone, wire.Connection)
		}
	}
	for key, any := lc.reads[process].Any(); any; key, any = lc.reads[process].Any() {
		lc.arrived(now, &cacheFill{process: process, op: wire.Op{Key: key}, end: metrics.End{Verdict: wire.Connection}})
	}
}

// startAnew resets what a process knows of the nodes.
func (c *Client) startAnew(now sim.Time, process int) {
	if c.balancer != nil {
		c.conns.reopen(process)
		return
	}
	for node := 0; node < c.Nodes() && c.Pool.ConnectTimeout > 0; node++ {
		c.HungUp(now, process, sim.ActorID(node))
	}
	asks := c.By == slots.HashSlots || len(c.refresher.guides) > 0 // nobody else has a map
	if p := &c.processes[process]; asks && !p.fetch.busy && len(p.known) > 0 {
		c.refresher.beginFetch(uint16(process), nobody)
		c.refresher.askSome(now, uint16(process))
	}
}

// empty gives up all entries of a process's cache.
func (lc *LocalCache) empty(process int) {
	if lc.caches == nil {
		return
	}
	for lc.caches[process].Len() > 0 {
		lc.forget(lc.caches[process].Drop(lc.caches[process].Oldest()))
	}
}

// A Part of what is in front of the cluster, that can be switched off and on.
type Part uint8

// The parts.
const (
	CachePart    Part = iota // local caches: they are emptied
	CoalescePart             // coalescing
	BufferPart               // buffers and queues: what waits in them is sent in its time
	Parts                    // how many there are
)

// Switch turns a part off or on, in all processes.
func (lc *LocalCache) Switch(p Part, on bool) {
	if lc == nil {
		return
	}
	if lc.off[p] = !on; p == CachePart && !on {
		for process := range lc.processes {
			lc.empty(process)
		}
	}
}

// Buffered returns how many writes of a load its processes have acknowledged themselves.
func (lc *LocalCache) Buffered(generator int) uint64 {
	if lc == nil || generator >= len(lc.buffers.ops) {
		return 0
	}
	return lc.buffers.ops[generator]
}

// Delivered returns how many commands brought writes of a key to the cluster that had
// waited in a process, and how many such writes were lost.
func (lc *LocalCache) Delivered(key wire.Key) (commands, lost uint32) {
	if lc == nil || lc.buffers.sent == nil {
		return 0, 0
	}
	return lc.buffers.sent[key], lc.buffers.lost[key]
}

// Waited returns how long a write has waited in a process at most, by now, and how many were lost there.
func (lc *LocalCache) Waited() (oldest time.Duration, lost uint64) {
	if lc == nil {
		return 0, 0
	}
	oldest = lc.buffers.Oldest
	for _, buffers := range lc.buffers.by {
		for i := range buffers {
			if q := &buffers[i].queue; q.Len() > 0 {
				oldest = max(oldest, lc.sched.Now().Sub(q.First().since))
			}
		}
	}
	return oldest, lc.buffers.Lost
}

// Queued returns how many writes wait in the queues of all processes.
func (lc *LocalCache) Queued() (n int) {
	if lc == nil {
		return 0
	}
	for _, buffers := range lc.buffers.by {
		for i := range buffers {
			n += buffers[i].queue.Len()
		}
	}
	return n
}
