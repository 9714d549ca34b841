package client

import (
	"bytes"
	"iter"
	"slices"

	"hotslot/sim"
	"hotslot/sim/cache"
	"hotslot/sim/wire"
)

// An operation is a request from the application, together with the generator that made it.
type operation struct {
	request
	gen *generator
}

// A request is what an operation asks for, and in which process.
type request struct {
	wire.Op
	relayedRequest sim.Ref      // in a proxy's client, the application's request
	gather         cache.Gather // the cache layer's state, if it takes part in a read of several keys
	process        uint16

	// background marks a command from the cache layer. It is sent like any other,
	// but does not pass through that layer again.
	background bool
	flags      wire.Flags // extra flags for the operation's commands
}

// A call is an operation that has been sent to the cluster. Like a pointer, it is passed by value.
// Messages refer to it by its ID in Message.Handle.
//
// An operation can end, for example with a timeout, while its messages are still
// in flight. The call is reused only after the last of them has come back.
type call struct {
	*callState
	table *callTable
}

// A callState holds no pointers. An outage can leave millions of calls waiting, and every garbage collection would
// scan them, including those that other runs cause.
type callState struct {
	op           request
	id           uint32
	messages     int32 // number of messages that refer to the call
	partsSent    int32 // number of parts sent at least once
	numPipelines int32
	live         bool // the operation has not ended
	batched      bool // the call has a batch

	genIndex        uint16 // in callTable.generators
	batchNumber     uint32 // 1 plus an index in callTable.batches, or 0; kept for reuse
	pipelinesNumber uint32 // likewise, for callTable.pipelines

	start     sim.Time
	timeoutAt sim.Time // when the commands in flight time out, or sim.Never
	deadline  sim.Time // when the whole operation times out, or sim.Never

	// Most calls need only one part and one pipeline.
	onlyPart     [1]part
	onlyPipeline [1]pipeline
}

// gen returns the generator that started k.
func (k call) gen() *generator { return k.table.generators[k.genIndex] }

// operation returns a copy of k's operation.
func (k call) operation() operation { return operation{k.op, k.gen()} }

// batch returns the batch of k, which must be batched.
func (k call) batch() *batch { return k.table.batches[k.batchNumber-1] }

// parts returns the commands of k.
func (k call) parts() []part {
	if k.batched {
		return k.batch().parts
	}
	return k.onlyPart[:]
}

// pipelines returns the pipelines of k, oldest first.
func (k call) pipelines() []pipeline {
	if k.numPipelines > 1 {
		return k.table.pipelines[k.pipelinesNumber-1]
	}
	return k.onlyPipeline[:k.numPipelines]
}

// A part is one command of a call. Message.Part is its index.
type part struct {
	node             sim.ActorID
	firstKey, endKey uint16 // range in batch.keys
	pipeline         uint16 // index of the pipeline that carries the current attempt
	hops             uint16 // redirects plus retries so far; a reply with a different Hops is obsolete
	retries          uint16
	reconnects       uint16 // hops that were spent waiting for a reconnect, and count toward no limit
	lookup           lookup // slot map query before a stateless client's retry

	crossSlot    bool // the keys are in more than one slot
	toReplica    bool // node was chosen as a replica, so the command needs READONLY
	reconnecting bool // the command is waiting for its process to reconnect to node
	redirecting  bool // the command is waiting before it follows a redirect
	oldAddress   bool // the command has been held up by an address that its node no longer has
	duplicate    bool // see wire.FlagDuplicate
	inFlight     bool // the current attempt has been transmitted and is awaiting a reply

	start     sim.Time // when the command was due
	firstSent sim.Time // when its first attempt was transmitted
}

// isOutstanding reports whether p is waiting for a reply or for a reconnect.
func (p part) isOutstanding() bool { return p.inFlight || p.reconnecting }

// A pipeline is a group of a call's commands that travel together on one connection.
type pipeline struct {
	node      sim.ActorID
	conn      uint32
	lastReply sim.Time // latest arrival time of the replies so far
	pending   uint16   // commands not yet answered, or answered too late
	late      uint16   // pending commands whose replies arrived too late
	closed    bool     // the client closed the connection after giving up
	broken    bool     // the node closed the connection
}

// expiry returns the time at which the process stops waiting for the commands in flight.
func (k call) expiry() sim.Time { return min(k.timeoutAt, k.deadline) }

// isLate reports whether reply m, arriving at the given time, belongs to an
// attempt that the process will have given up on.
func (k call) isLate(at sim.Time, m *wire.Message) bool {
	return !k.live || at > k.expiry() || m.Hops != k.parts()[m.Part].hops
}

// firstKey returns the key by which p is routed.
func (k call) firstKey(p *part) wire.KeyRef {
	if k.batched {
		return k.batch().keys[p.firstKey]
	}
	return wire.KeyRef{Key: k.op.Key, Slot: k.op.Slot}
}

// addPipeline starts an empty pipeline to node.
func (k call) addPipeline(node sim.ActorID) {
	k.numPipelines++
	if k.numPipelines == 1 {
		k.onlyPipeline[0] = pipeline{} // see encode for why this is not one literal
		k.onlyPipeline[0].node = node
		return
	}
	if k.pipelinesNumber == 0 {
		k.table.pipelines = append(k.table.pipelines, make([]pipeline, 0, 2))
		k.pipelinesNumber = uint32(len(k.table.pipelines))
	}
	all := &k.table.pipelines[k.pipelinesNumber-1]
	if k.numPipelines == 2 {
		*all = append((*all)[:0], k.onlyPipeline[0])
	}
	*all = append(*all, pipeline{node: node})
}

// joinPipeline adds p to the newest pipeline.
func (k call) joinPipeline(p *part) {
	p.pipeline = uint16(k.numPipelines - 1)
	k.pipelines()[p.pipeline].pending++
}

// pipelineOf returns the pipeline that carried m. For an obsolete attempt, it
// returns nil unless the client closed that attempt's connection.
func (k call) pipelineOf(m *wire.Message) *pipeline {
	if p := &k.parts()[m.Part]; p.hops == m.Hops {
		return &k.pipelines()[p.pipeline]
	}
	for i := range k.pipelines() {
		if pl := &k.pipelines()[i]; pl.closed && pl.conn == m.Conn && pl.late < pl.pending {
			return pl
		}
	}
	return nil
}

// noCall is the Message.Handle of a message that belongs to no operation.
const noCall = 0

// callsPerChunk is the number of calls that a callTable allocates at a time. Go rounds a large allocation up to a
// multiple of 8 KiB, which this many calls fill exactly.
const callsPerChunk = 1024

// A callTable allocates calls and finds them by ID. Their state never moves, so a
// call stays valid while others are added. The zero value is ready to use.
type callTable struct {
	chunks [][]callState
	lastID uint32
	free   []uint32
	// sentBy has a byte for each ID. It is the tag of the call's process at least while a part is outstanding.
	sentBy []byte

	// What the calls refer to by index.
	generators []*generator
	batches    []*batch
	pipelines  [][]pipeline // of calls that have had more than one
}

func (t *callTable) get(id uint32) call {
	return call{&t.chunks[id/callsPerChunk][id%callsPerChunk], t}
}

// indexOf returns the index of g in t.generators, to which it adds g if necessary.
func (t *callTable) indexOf(g *generator) uint16 {
	if int(g.index) >= len(t.generators) || t.generators[g.index] != g {
		g.index = uint16(len(t.generators))
		t.generators = append(t.generators, g)
	}
	return g.index
}

// add returns a new call for op.
func (t *callTable) add(now sim.Time, op *operation) call {
	if len(t.free) == 0 {
		t.grow()
	}
	k := t.get(t.free[len(t.free)-1])
	t.free = t.free[:len(t.free)-1]
	if n := len(t.free); n > 0 {
		sim.Prefetch(t.get(t.free[n-1]).callState)
	}
	k.op, k.genIndex = op.request, t.indexOf(op.gen)
	k.partsSent, k.numPipelines = 0, 0
	k.live = true
	k.batched = false
	k.start, k.timeoutAt, k.deadline = now, sim.Never, sim.Never
	return k
}

// grow adds one call to the free list.
func (t *callTable) grow() {
	t.lastID++
	if int(t.lastID/callsPerChunk) == len(t.chunks) {
		t.chunks = append(t.chunks, make([]callState, callsPerChunk))
		t.sentBy = append(t.sentBy, make([]byte, callsPerChunk)...)
	}
	k := t.get(t.lastID)
	k.id = t.lastID
	t.free = append(t.free, k.id)
}

// recycle makes k available for reuse if it has ended and no message refers to it.
func (t *callTable) recycle(k call) {
	if !k.live && k.messages == 0 {
		t.free = append(t.free, k.id)
	}
}

// unref records that one message no longer refers to k.
func (t *callTable) unref(k call) {
	k.messages--
	t.recycle(k)
}

// live returns an iterator over the calls that have not ended, in order of ID.
func (t *callTable) live() iter.Seq[call] {
	return func(yield func(call) bool) {
		for id, last := uint32(1), t.lastID; id <= last; id++ {
			if k := t.get(id); k.live && !yield(k) {
				return
			}
		}
	}
}

// tagOf returns a nonzero byte that few other processes share.
func tagOf(process uint16) byte { return byte(1 + process%255) }

// markSent records that a part of k is outstanding.
func (t *callTable) markSent(k call) { t.sentBy[k.id] = tagOf(k.op.process) }

// outstanding is like live, but yields only the calls of one process with a part that is outstanding. An outage can
// leave millions of calls waiting, so it does not even visit those of other processes or those that wait for a
// pooled connection.
func (t *callTable) outstanding(process uint16) iter.Seq[call] {
	return func(yield func(call) bool) {
		for id, tags := 0, t.sentBy; ; id++ {
			skipped := bytes.IndexByte(tags[id:], tagOf(process))
			if skipped < 0 {
				return
			}
			id += skipped
			k := t.get(uint32(id))
			if !k.live || !slices.ContainsFunc(k.parts(), part.isOutstanding) {
				t.sentBy[id] = 0
			} else if k.op.process == process && !yield(k) {
				return
			}
		}
	}
}

// chain returns an iterator over the messages of a pipeline. They are linked by
// Message.Next, and the last one links to itself. The loop body may modify or
// free the current message.
func chain(sched *sim.Scheduler[wire.Message], head sim.Ref) iter.Seq2[sim.Ref, *wire.Message] {
	return func(yield func(sim.Ref, *wire.Message) bool) {
		for ref := head; ; {
			m := sched.At(ref)
			next := m.Next
			if !yield(ref, m) || next == ref {
				return
			}
			ref = next
		}
	}
}
