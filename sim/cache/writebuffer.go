package cache

import (
	"time"

	"hotslot/sim"
	"hotslot/sim/wire"
)

// Buffer configures write buffering for one workload. A buffered write is
// acknowledged immediately and is lost if its process crashes before sending it.
// Only single-key writes are buffered.
type Buffer struct {
	// FlushInterval is the interval at which a process merges its INCR and DECR commands
	// for each key into one command and sends it. Zero disables merging.
	FlushInterval time.Duration
	// FlushCount is the number of merged increments at which a key is sent early, or 0 for no limit.
	FlushCount int
	// Rate is the combined limit for all processes, in writes per second, on writes
	// that are not merged. Those writes wait in a queue. Zero disables the queue.
	Rate float64
}

// Enabled reports whether any writes are buffered.
func (b *Buffer) Enabled() bool { return b.FlushInterval > 0 || b.Rate > 0 }

// interval returns the time between two flushes of one process.
func (b *Buffer) interval(processes int) time.Duration {
	if b.FlushInterval > 0 {
		return b.FlushInterval
	}
	return max(1, time.Duration(float64(processes)/b.Rate*float64(time.Second)))
}

// A bufferedWrite is a command that has not been sent yet.
type bufferedWrite struct {
	op     wire.Op
	writes uint32   // number of application writes merged into op
	since  sim.Time // time of the first merged write
}

// A writeBuffer holds one workload's unsent writes in one process.
type writeBuffer struct {
	increments []bufferedWrite // one for each key
	index      table           // position of each key in increments, plus 1
	queue      sim.Ring[bufferedWrite]
	nextFlush  sim.Time
	timerSet   bool
}

// addIncrement merges op with the earlier increments of its key. It returns the number of
// merged increments, including op.
func (b *writeBuffer) addIncrement(now sim.Time, op *wire.Op) uint32 {
	i := b.index.get(op.Key)
	if i == 0 {
		b.increments = append(b.increments,
			bufferedWrite{op: wire.Op{Command: wire.INCR, Key: op.Key, Slot: op.Slot}, since: now})
		i = uint32(len(b.increments))
		b.index.set(op.Key, i)
	}
	b.increments[i-1].writes++
	return b.increments[i-1].writes
}

// takeIncrements removes and returns the merged increments of key, which must exist.
func (b *writeBuffer) takeIncrements(key wire.Key) bufferedWrite {
	i, last := b.index.get(key), len(b.increments)-1
	w := b.increments[i-1]
	b.increments[i-1] = b.increments[last]
	b.index.set(b.increments[last].op.Key, i)
	b.increments = b.increments[:last]
	b.index.remove(key)
	return w
}

// drainIncrements removes the merged increments of every key and passes them to f.
func (b *writeBuffer) drainIncrements(f func(bufferedWrite)) {
	for len(b.increments) > 0 {
		f(b.takeIncrements(b.increments[len(b.increments)-1].op.Key))
	}
}

// workloadBuffers holds one workload's buffers in all processes.
type workloadBuffers struct {
	byProcess   []writeBuffer // nil until the workload's first write
	interval    time.Duration
	numBuffered uint64 // writes buffered so far
}

// A bufferSet holds all write buffers and counts delivered and lost writes.
type bufferSet struct {
	workloads [wire.MaxWorkloads]workloadBuffers
	inFlight  pendingCommands[bufferedWrite]

	flushesByKey []uint32 // successful flush commands per key
	lostByKey    []uint32 // lost application writes per key
	totalLost    uint64   // sum of lostByKey
	maxDelay     time.Duration
}

func newBufferSet(keys int) bufferSet {
	return bufferSet{inFlight: pendingCommands[bufferedWrite]{},
		flushesByKey: make([]uint32, keys), lostByKey: make([]uint32, keys)}
}

// each calls f for every buffer.
func (s *bufferSet) each(f func(*writeBuffer)) {
	for i := range s.workloads {
		for process := range s.workloads[i].byProcess {
			f(&s.workloads[i].byProcess[process])
		}
	}
}

// flushDone records the outcome of a command that carried buffered writes.
func (s *bufferSet) flushDone(id wire.OpID, succeeded bool) {
	w, ok := s.inFlight.take(id)
	switch {
	case ok && succeeded:
		s.flushesByKey[w.op.Key]++
	case ok:
		s.recordLoss(w)
	}
}

func (s *bufferSet) recordLoss(w bufferedWrite) {
	s.lostByKey[w.op.Key] += w.writes
	s.totalLost += uint64(w.writes)
}

// discard empties the buffers of a process and counts their writes as lost.
func (s *bufferSet) discard(process uint16) {
	for i := range s.workloads {
		if s.workloads[i].byProcess == nil {
			continue
		}
		b := &s.workloads[i].byProcess[process]
		b.drainIncrements(s.recordLoss)
		for ; b.queue.Len() > 0; b.queue.Drop() {
			s.recordLoss(*b.queue.First())
		}
	}
}

// buffersFor returns a workload's buffers, creating them on first use.
func (l *Layer) buffersFor(workload int, cfg *Buffer) *workloadBuffers {
	w := &l.buffers.workloads[workload]
	if w.byProcess == nil {
		w.byProcess, w.interval = make([]writeBuffer, l.env.Processes), cfg.interval(l.env.Processes)
		// Processes started at different times, so their flush timers are out of phase.
		phases := sim.NewStream(l.env.Seed, "buffer/phase").Sub(workload)
		for process := range w.byProcess {
			w.byProcess[process].nextFlush = sim.Time(uniformDuration(phases.At(uint64(process)), w.interval))
		}
	}
	return w
}

// bufferWrite buffers and acknowledges req if cfg applies to it, and reports whether it did.
func (l *Layer) bufferWrite(now sim.Time, req *Request, cfg *Buffer) bool {
	if !cfg.Enabled() || req.Keys != 1 || l.disabled[FeatureBuffering] {
		return false
	}
	workload := req.ID.Workload()
	buffers := l.buffersFor(workload, cfg)
	b := &buffers.byProcess[req.Process]
	switch {
	case cfg.FlushInterval > 0 && (req.Command == wire.INCR || req.Command == wire.DECR):
		if n := b.addIncrement(now, &req.Op); cfg.FlushCount > 0 && int(n) >= cfg.FlushCount {
			l.sendBuffered(now, req.Process, b.takeIncrements(req.Key))
		}
		if idle := now.Sub(b.nextFlush); !b.timerSet && idle >= 0 {
			b.nextFlush = b.nextFlush.Add((idle/cfg.FlushInterval + 1) * cfg.FlushInterval)
		}
	case cfg.Rate > 0:
		b.queue.Push(bufferedWrite{op: req.Op, writes: 1, since: now})
	default:
		return false
	}
	l.scheduleFlush(now, workload, req.Process)
	buffers.numBuffered++
	l.finishLocally(req, now, l.env.Backend.UseCPU(now, req.Process, l.cfg.Cost), wire.OK, Value{})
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
	l.buffers.maxDelay = max(l.buffers.maxDelay, now.Sub(w.since))
	id := backgroundID(sim.Mix(uint64(w.since)) ^ uint64(process)<<32 ^ uint64(w.op.Key))
	w.op.ID = l.buffers.inFlight.add(id|flushBit, w)
	l.sendBackground(now, process, w.op, wire.FlagCached)
}
