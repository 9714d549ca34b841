package cache

import (
	"cmp"
	"time"

	"hotslot/sim"
	"hotslot/sim/clientstats"
	"hotslot/sim/wire"
)

// Buffer configures write buffering for one workload. A buffered write is
// acknowledged immediately and is lost if its process crashes or gives up before
// the cluster has it. Only single-key writes are buffered.
type Buffer struct {
	// FlushInterval is the interval at which a process merges its increments of each key or member
	// into one command and sends it; see [wire.Command.Accumulates]. Zero disables merging.
	FlushInterval time.Duration
	// Members is the number of fields or members of each key, or 0 for strings. An increment picks one
	// uniformly at random, and is merged only with others of the same member.
	Members int
	// FlushCount is the number of merged increments at which a key is sent early, or 0 for no limit.
	FlushCount int
	// Rate is the combined limit for all processes, in writes per second, on writes
	// that are not merged. Those writes wait in a queue. Zero disables the queue.
	Rate float64
	// Limit is the number of requests that a rate limiter admits for each key in each second. A process
	// that has seen a key exceed it refuses the key's requests itself until the second ends. Zero sends
	// every request to the cluster.
	Limit float64

	// Processes is the number of processes that run the workload, and so share Rate. Zero means all of them.
	Processes int
}

// Enabled reports whether any writes are buffered or refused.
func (b *Buffer) Enabled() bool { return b.FlushInterval > 0 || b.Rate > 0 || b.Limit > 0 }

// interval returns the time between two flushes of one process.
func (b *Buffer) interval(processes int) time.Duration {
	if b.FlushInterval > 0 {
		return b.FlushInterval
	}
	return max(1, time.Duration(float64(processes)/b.Rate*float64(time.Second)))
}

// A member identifies what an increment adds to: a string, or one element of a collection.
type member struct {
	key     wire.Key
	element int
}

// A bufferedWrite is a command that has not been sent yet.
type bufferedWrite struct {
	op       wire.Op
	member   member
	writes   uint32   // number of application writes merged into op
	isQueued bool     // it waits in the rate-limited queue
	since    sim.Time // time of the first merged write
}

// A Flush describes the acknowledged writes that one command delivers.
type Flush struct {
	Workload int
	Process  uint16
	Key      wire.Key
	Writes   uint32   // number of application writes
	Since    sim.Time // time of the first of them
	Sent     sim.Time // when they left the buffer, if they have
}

// flush describes w, which is buffered in the given process.
func (w *bufferedWrite) flush(process uint16) Flush {
	return Flush{Workload: w.op.ID.Workload(), Process: process, Key: w.op.Key, Writes: w.writes, Since: w.since}
}

// A writeBuffer holds one workload's unsent writes in one process.
type writeBuffer struct {
	increments []bufferedWrite // one for each member
	index      map[member]int  // position in increments
	queue      sim.Ring[bufferedWrite]
	nextFlush  sim.Time
	timerSet   bool
}

// addIncrement merges op with the earlier increments of m. It returns the number of
// merged increments, including op.
func (b *writeBuffer) addIncrement(now sim.Time, op *wire.Op, m member) uint32 {
	i, ok := b.index[m]
	if !ok {
		b.index[m] = len(b.increments)
		b.increments = append(b.increments, bufferedWrite{op: *op, member: m, writes: 1, since: now})
		return 1
	}
	w := &b.increments[i]
	w.writes++
	if op.Command.SendsValues() { // PFADD has to send every element.
		w.op.Count = w.writes * op.Command.Count(op.Count)
		w.op.ValueBytes += op.ValueBytes
	}
	return w.writes
}

// takeIncrements removes and returns the merged increments of m, which must exist.
func (b *writeBuffer) takeIncrements(m member) bufferedWrite {
	i, last := b.index[m], len(b.increments)-1
	w := b.increments[i]
	b.increments[i] = b.increments[last]
	b.index[b.increments[last].member] = i
	b.increments = b.increments[:last]
	delete(b.index, m)
	return w
}

// drainIncrements removes the merged increments of every key and passes them to f.
func (b *writeBuffer) drainIncrements(f func(bufferedWrite)) {
	for len(b.increments) > 0 {
		f(b.takeIncrements(b.increments[len(b.increments)-1].member))
	}
}

// workloadBuffers holds one workload's buffers in all processes.
type workloadBuffers struct {
	byProcess   []writeBuffer // nil until the workload's first write
	interval    time.Duration
	numBuffered uint64 // writes buffered so far
}

// A bufferSet holds all write buffers.
type bufferSet struct {
	workloads [wire.MaxWorkloads]workloadBuffers
	dequeued  map[wire.OpID]wire.OpID // the application's operation for each queued write in flight
}

// each calls f for every buffer.
func (s *bufferSet) each(f func(*writeBuffer)) {
	for i := range s.workloads {
		for process := range s.workloads[i].byProcess {
			f(&s.workloads[i].byProcess[process])
		}
	}
}

// discardBuffers empties the buffers of a process and returns their contents.
func (l *Layer) discardBuffers(now sim.Time, process uint16) (unsent []Flush) {
	s := &l.buffers
	add := func(w bufferedWrite) { unsent = append(unsent, w.flush(process)) }
	for i := range s.workloads {
		if s.workloads[i].byProcess == nil {
			continue
		}
		b := &s.workloads[i].byProcess[process]
		b.drainIncrements(add)
		for ; b.queue.Len() > 0; b.queue.Drop() {
			add(*b.queue.First())
			l.env.Backend.QueuedWriteEnded(b.queue.First().op.ID, now)
		}
	}
	return unsent
}

// buffersFor returns a workload's buffers, creating them on first use.
func (l *Layer) buffersFor(workload int, cfg *Buffer) *workloadBuffers {
	w := &l.buffers.workloads[workload]
	if w.byProcess == nil {
		w.byProcess = make([]writeBuffer, l.env.Processes)
		w.interval = cfg.interval(cmp.Or(cfg.Processes, l.env.Processes))
		// Processes started at different times, so their flush timers are out of phase.
		phases := sim.NewStream(l.env.Seed, "buffer/phase").Sub(workload)
		for process := range w.byProcess {
			w.byProcess[process].index = map[member]int{}
			w.byProcess[process].nextFlush = sim.Time(uniformDuration(phases.At(uint64(process)), w.interval))
		}
	}
	return w
}

// bufferWrite buffers and acknowledges req if cfg applies to it, and reports whether it did.
func (l *Layer) bufferWrite(now sim.Time, req *Request, cfg *Buffer) bool {
	if cfg.FlushInterval == 0 && cfg.Rate == 0 || req.Keys != 1 || l.disabled[FeatureBuffering] {
		return false
	}
	workload := req.ID.Workload()
	buffers := l.buffersFor(workload, cfg)
	b, value := &buffers.byProcess[req.Process], Value{Buffered: true}
	switch {
	case cfg.FlushInterval > 0 && req.Command.Accumulates():
		m := member{req.Key, sim.Below(sim.Mix(uint64(req.ID)), max(1, cfg.Members))}
		n := b.addIncrement(now, &req.Op, m)
		if cfg.FlushCount > 0 && int(n) >= cfg.FlushCount {
			l.sendBuffered(now, req.Process, b.takeIncrements(m))
		}
		if idle := now.Sub(b.nextFlush); !b.timerSet && idle >= 0 {
			b.nextFlush = b.nextFlush.Add((idle/cfg.FlushInterval + 1) * cfg.FlushInterval)
		}
	case cfg.Rate > 0:
		b.queue.Push(bufferedWrite{op: req.Op, writes: 1, isQueued: true, since: now})
		value.Queued = true
	default:
		return false
	}
	l.scheduleFlush(now, workload, req.Process)
	buffers.numBuffered++
	done := l.env.Backend.UseCPU(now, req.Process, l.localOf(req).cfg.Cost)
	l.finishLocally(req, now, done, wire.OK, value)
	return true
}

// scheduleFlush sets a buffer's flush timer unless it is already set.
func (l *Layer) scheduleFlush(now sim.Time, workload int, process uint16) {
	if b := &l.buffers.workloads[workload].byProcess[process]; !b.timerSet {
		b.timerSet = true
		l.setTimer(max(now, b.nextFlush), wire.Message{Kind: wire.MsgFlush, Handle: uint32(workload), Process: process})
	}
}

// flush sends all of a buffer's merged increments and its oldest queued write.
func (l *Layer) flush(now sim.Time, workload int, process uint16) {
	buffers := &l.buffers.workloads[workload]
	b := &buffers.byProcess[process]
	b.timerSet = false
	b.drainIncrements(func(w bufferedWrite) { l.sendBuffered(now, process, w) })
	if b.queue.Len() == 0 {
		return
	}
	l.sendBuffered(now, process, *b.queue.First())
	b.queue.Drop()
	b.nextFlush = now.Add(buffers.interval)
	if b.queue.Len() > 0 {
		l.scheduleFlush(now, workload, process)
	}
}

// sendBuffered sends w to the cluster.
func (l *Layer) sendBuffered(now sim.Time, process uint16, w bufferedWrite) {
	f := w.flush(process)
	f.Sent = now
	id := backgroundID(sim.Mix(uint64(w.since)) ^ uint64(process)<<32 ^ uint64(w.op.Key))
	id = l.env.Writes.Flushing(id|wire.FlushBit, f)
	if w.isQueued {
		if l.buffers.dequeued == nil {
			l.buffers.dequeued = map[wire.OpID]wire.OpID{}
		}
		l.buffers.dequeued[id] = w.op.ID
	}
	w.op.ID = id
	l.sendBackground(now, f.Workload, process, w.op, wire.FlagCached)
}

// flushEnded records the result of a command that [Layer.sendBuffered] has sent.
func (l *Layer) flushEnded(id wire.OpID, end *clientstats.Outcome, isNil bool) {
	l.env.Writes.FlushEnded(id, end, isNil)
	if write, ok := l.buffers.dequeued[id]; ok {
		delete(l.buffers.dequeued, id)
		l.env.Backend.QueuedWriteEnded(write, end.At)
	}
}
