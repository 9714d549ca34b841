package node

import (
	"math"
	"time"

	"hotslot/sim"
	"hotslot/sim/network"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// A batch is plain commands that are computed together, one step for all of them before the next: they are priced,
// executed and answered. Such short loops keep their state in registers, and wait for the memory of many commands at
// once. They are marked noinline, since a loop that the build's profile has inlined loses its registers.
//
// One node works on a batch at a time, so all nodes share its memory.
type batch struct {
	jobs    [batchCapacity]job
	merged  [batchCapacity]job        // those of a replica, with the stream between them
	copies  [batchCapacity]wire.Plain // of requests that are messages
	cycles  [batchCapacity]plainCycle
	answers [batchCapacity]wire.Answer
	writers [batchCapacity]uint16 // the job of each write
	writes  [batchCapacity]Write
	parts   [batchCapacity]network.Part // of the stream
}

// A batch has no more jobs than stay in the processor's nearest cache, but for a single cycle with more.
const (
	batchLeast    = 4 // which is worth it
	batchTarget   = 128
	batchCapacity = 1024
)

// A job is a command of a batch, or a part of the replication stream that a replica reads. The commands of one batch
// are all from the inbox, or all messages.
type job struct {
	price
	p             *wire.Plain   // nil for the stream
	m             *wire.Message // of which p is a copy; else nil
	due, executed sim.Time
	ahead         time.Duration // what the replies to the jobs before it in its cycle take to write
	cycle         uint32
	fed           bool // a job before it in its cycle writes
}

// A price is what a plain command costs, and how large it is.
type price struct {
	work, writing  time.Duration // executing it, and writing the reply
	replay         time.Duration // the most that it costs a replica
	request, reply uint32        // bytes
	stream         uint32        // bytes on the replication stream
	writes         uint32        // 1 if it does
}

// A lastPrice is that of the last command of a name. Most are as large as the one before.
type lastPrice struct {
	price
	value  uint32 // as in its message
	longer int16
	plain  bool // it is such a command, and one write takes the reply
}

// servesPlainly reports whether plain commands have no other effects than those of executeJobs and replayJobs: nothing
// depends on when keys are used, and nobody watches.
func (s *server) servesPlainly() bool {
	return s.refusals == 0 && s.db.Timeless() && !s.AppendOnly && !s.child.active && !s.atomic.Exporting() &&
		s.Input.Design == OneThread && s.tracker == nil && s.stats == nil && s.monitors.clients == 0 &&
		(!s.common.superseded || !s.repl.Primary || s.Observer.UpToDate(s.id))
}

// newPrice returns what a command on one key costs, with a value and a name of some length.
func (s *Shared) newPrice(command wire.Command, value uint32, longer int16) lastPrice {
	m := wire.Message{Command: command, Keys: 1, Value: value, Longer: longer, Work: math.MaxInt64}
	reply := m.ReplyBytes()
	p := price{request: uint32(m.RequestBytes()), reply: uint32(reply), work: s.Costs.Commands[command].Of(&m),
		writing: s.Costs.writing(reply)}
	if command.Writes() {
		stream, replay := s.replayed(&m)
		p.writes, p.stream, p.replay = 1, uint32(stream), replay
	}
	plain := command.Plain() && s.Costs.Drawn[command] == nil
	return lastPrice{p, value, longer, plain && (s.WriteBytesMax == 0 || reply <= s.WriteBytesMax)}
}

// listInbox makes jobs of the requests of the inbox from one place up to before another, as far as they arrive by an
// instant.
//
//go:noinline
func (nw *networking) listInbox(from, to int, until sim.Time) []job {
	jobs := nw.common.batch.jobs[:to-from]
	for n := 0; n < len(jobs); {
		span := nw.inbox.Span(from+n, to)
		for i := range span {
			p, j := &span[i], &jobs[n+i]
			if p.Due > until {
				return jobs[:n+i]
			}
			j.p, j.m, j.due = p, nil, p.Due
		}
		n += len(span)
	}
	return jobs
}

// listMessage makes the i-th job of a message, and reports whether that is a request that a plain one could stand for.
func (nw *networking) listMessage(i int, m *wire.Message) bool {
	b := &nw.common.batch
	j, p := &b.jobs[i], &b.copies[i]
	j.p, j.m = p, m
	p.Start, p.Key, p.Value, p.Slot, p.Longer = m.Sent, m.Key, m.Value, m.Slot, m.Longer
	p.Command, p.Flags = m.Command, m.Flags
	return m.Kind == wire.Request && m.Keys == 1 && m.Acks == 0 && m.Flags&^wire.Readonly == 0 && m.Command.Plain()
}

// priceJobs finds out what jobs cost, and returns them up to the first that is not plain. A plain command is for one
// key that the node has, and wants nothing but its value. If the first is one, the next ones are wanted in the inbox.
func (s *server) priceJobs(jobs []job) []job {
	if len(jobs) == 0 {
		return nil
	}
	for i := 0; s.repl.Primary && s.db.Index.Sparse() && i < len(jobs); i++ {
		if p := jobs[i].p; !s.db.Has(p.Slot, p.Key) || s.db.Index.Gone(p.Key) {
			jobs = jobs[:i]
		}
	}
	n, unknown := s.lookUpPrices(jobs, 0)
	for ; unknown; n, unknown = s.lookUpPrices(jobs, n) {
		p := jobs[n].p
		s.common.prices[p.Command] = s.newPrice(p.Command, p.Value, p.Longer)
	}
	for i := 0; s.Costs.Shape != sim.ShapeConstant && i < n; i++ {
		j, draw := &jobs[i], jobs[i].p.Draw()
		if j.m != nil {
			draw = j.m.Draw()
		}
		j.work = scale(j.work, s.draws.cost.At(draw))
	}
	s.inbox.Wanted = n > 0
	return jobs[:n]
}

// lookUpPrices gives jobs, from the i-th on, the last price of their command. It returns the first that is not plain,
// or whose price is unknown since it has another size.
//
//go:noinline
func (s *server) lookUpPrices(jobs []job, i int) (first int, unknown bool) {
	prices, view, replica := s.common.prices[:], s.view[:], !s.repl.Primary
	for ; uint(i) < uint(len(jobs)); i++ {
		j := &jobs[i]
		p, last := j.p, &prices[j.p.Command]
		if last.value != p.Value || last.longer != p.Longer {
			return i, true
		}
		if !last.plain || view[p.Slot%slots.Count] != s.shard || p.Start < s.process.severed ||
			replica && (last.writes > 0 || p.Flags == 0) {

			break
		}
		j.price = last.price
	}
	return i, false
}

// executeJobs does what call does for the commands of a primary, and returns which of them write.
//
//go:noinline
func (s *server) executeJobs(jobs []job, measured bool) (writers []uint16) {
	b, written := &s.common.batch, uint32(0)
	for i := range jobs {
		j := &jobs[i]
		j.p.Work = j.work
		b.writers[written%batchCapacity] = uint16(i) // without a branch, which would be mispredicted
		written += j.writes
	}
	s.usage.executedAll(jobs, measured, true)
	if written > 0 {
		s.propagateJobs(b.writers[:written])
	}
	for i := 0; i < len(jobs) && jobs[i].m != nil; i++ {
		s.executedMessage(&jobs[i])
	}
	return b.writers[:written]
}

// executedMessage makes a reply of the message of a job.
func (s *server) executedMessage(j *job) {
	m := j.m
	m.Kind, m.Verdict, m.Owner, m.Work = wire.Reply, wire.OK, s.shard, j.work
	if j.writes > 0 {
		m.Offset = j.p.Offset
	}
	if s.Meter.Watch != nil {
		s.watched(j.executed, m)
	}
}

// propagateJobs does what propagate does.
//
//go:noinline
func (s *server) propagateJobs(writers []uint16) {
	b := &s.common.batch
	writes, offset, replay := b.writes[:len(writers)], s.repl.Offset, time.Duration(0)
	for i, number := range writers {
		j := &b.jobs[number%batchCapacity]
		offset, replay = offset+uint64(j.stream), replay+min(j.work, j.replay)
		j.p.Offset = offset
		writes[i] = Write{b.cycleOf(j).began, j.executed, offset, j.p.Key}
	}
	s.repl.Feed(int64(offset-s.repl.Offset), replay)
	s.disk.changes += int64(len(writes))
	if len(s.repl.Replicas) > 0 {
		s.cycle.feeding += time.Duration(len(writes)) * s.Costs.Feed
	}
	s.Observer.WroteAll(s.id, writes)
}
