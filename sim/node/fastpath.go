package node

import (
	"slices"
	"time"

	"hotslot/sim"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// A plainCycle is a cycle of the event loop on the fast path.
type plainCycle struct {
	jobs     []job
	executed sim.Time // when the last command is
	end      sim.Time // when all are answered
	writes   int      // commands that write, …
	first    int      // … the first of them, …
	stream   int64    // … and what they add to the replication stream, in bytes
}

// write adds the i-th command, which writes so many bytes.
func (c *plainCycle) write(i int, bytes int64) {
	if c.writes == 0 {
		c.first = i
	}
	c.writes++
	c.stream += bytes
}

// A job is one command of such a cycle.
type job struct {
	m              *wire.Message
	ref            sim.Ref
	request, reply uint32 // bytes
}

// A price is what plain commands of one name cost, and how large they are. Most are as large as the one before.
type price struct {
	value          uint32 // for values of so many bytes, …
	longer         int16  // … and names of keys
	whole          bool   // one write takes the reply
	request, reply uint32 // bytes
	stream         int64  // bytes that a write adds to the replication stream
	work, writing  time.Duration
}

// fastPath computes the cycle that begins now, if it is plain, and those that follow as long as everything is known
// that reaches the node. In a plain cycle the thread reads commands on one key each, every one from its own
// connection, executes and answers them, and has nothing else to do. The result is the same that processEvents
// comes to step by step. It returns when the last cycle is over. Messages for later cycles stay.
func (s *server) fastPath(now sim.Time) (end sim.Time, plain bool) {
	if len(s.taken) == 0 || !s.fastPathApplies() {
		return 0, false
	}
	horizon := now
	if s.Cores == nil {
		horizon = s.Net.Horizon(now)
		s.aeApiPoll(horizon)
	}
	c, arrived := &s.plain, s.taken
	c.jobs = slices.Grow(c.jobs[:0], len(arrived))
	begin, busy, first := now, now, now.Add(s.Costs.Turn)
	limit := min(s.process.killAt, s.timers.due-1, s.Meter.steadyUntil(first))
	measured := s.Meter.measuring(first)
	tallies := s.Meter.tally(len(arrived), measured)
	done := 0
	for done < len(arrived) && now <= horizon {
		if due := arrived[done].Due; due > now {
			s.usage.busy(busy, now)
			now, busy = due, due
		}
		if !s.computeCycle(now, min(limit, now.Add(cycleMax)), arrived[done:]) ||
			c.writes > 0 && now > begin && s.WritesSeen { // a write is for others to see at its time

			break
		}
		s.executeCycle(now.Add(s.Costs.Turn), measured, tallies[done:])
		s.answerCycle(measured)
		done += len(c.jobs)
		now, end = c.end, c.end
	}
	if done == 0 {
		return 0, false
	}
	s.Meter.tallied(done)
	s.usage.busy(busy, max(busy, end)) // a request that the loop has left for later may come after the end
	s.polled = s.polled[:0]
	s.taken, s.clients = append(arrived[:0], arrived[done:]...), max(0, s.clients-done)
	return end, true
}

// fastPathApplies reports whether the thread has nothing to do but to serve clients.
func (s *server) fastPathApplies() bool {
	return s.servesPlainly() && s.process.severed == 0 &&
		len(s.left)+len(s.outputs)+len(s.toNodes)+len(s.links.packets)+s.blocked.waits.Len() == 0 &&
		!s.blocked.resumed && !s.repl.CatchUp && s.cycle.pending == nil && s.script.m == nil &&
		(s.control.state == nil || !s.control.state.Pending())
}

// servesPlainly reports whether plain commands have no other effects than those of executePlain: the node is a primary
// that has all keys of its slots, and nobody watches.
func (s *server) servesPlainly() bool {
	return s.repl.Primary && s.refusals == 0 && !s.common.superseded && s.db.Static() && !s.AppendOnly &&
		!s.child.active && !s.atomic.Exporting() && s.Input.Design == OneThread && s.tracker == nil &&
		s.stats == nil && s.monitors.clients == 0
}

// isPlain reports whether a request is for one key of the node, and wants nothing but its value.
func (s *server) isPlain(m *wire.Message) bool {
	return m.Keys == 1 && m.Flags&^wire.Readonly == 0 && m.Acks == 0 && m.Command.Plain() && s.view[m.Slot] == s.shard
}

// price returns what such a command costs.
func (s *server) price(m *wire.Message) *price {
	p := &s.common.prices[m.Command]
	if p.value != m.Value || p.longer != m.Longer {
		*p = s.newPrice(m.Command, m.Value, m.Longer)
	}
	return p
}

// newPrice returns what a command on one key costs, with a value and a name of some length.
func (s *Shared) newPrice(command wire.Command, value uint32, longer int16) price {
	m := wire.Message{Command: command, Keys: 1, Value: value, Longer: longer}
	reply := m.ReplyBytes()
	stream, _ := s.replayed(&m)
	return price{value: value, longer: longer, whole: s.WriteBytesMax == 0 || reply <= s.WriteBytesMax,
		request: uint32(m.RequestBytes()), reply: uint32(reply), stream: stream,
		work: s.Costs.Commands[command].Of(&m), writing: s.Costs.writing(reply)}
}

// plainWork returns how long a command takes that has a price.
func (s *server) plainWork(m *wire.Message, p *price) time.Duration {
	if s.Costs.Shape == sim.ShapeConstant {
		return p.work
	}
	return s.Meter.scale(p.work, s.draws.cost.At(m.Draw()))
}

// executePlain executes such a command, and leaves it to a tally to count it by slot and key.
func (s *server) executePlain(at sim.Time, m *wire.Message, request uint32, measured bool) tally {
	if measured {
		s.usage.call(m, int64(request))
	}
	if s.Meter.Watch != nil {
		s.watched(at, m)
	}
	m.Kind, m.Verdict, m.Owner = wire.Reply, wire.OK, s.shard
	if m.Command.Writes() {
		s.propagate(at, m)
	}
	return tally{m.Work, m.Key, m.Slot}
}

// readPlain does what readQueries does, for connections that follow each other and have sent one plain command each. It
// stops before the first other one, and before a command that the cycle would be halted by.
func (s *server) readPlain(at sim.Time) sim.Time {
	c := &s.cycle
	if c.whileBlocked || !s.servesPlainly() {
		return at
	}
	limit, measured := min(c.limit, s.Meter.steadyUntil(at)), s.Meter.measuring(at)
	most := min(len(s.ready)-c.next, talliesMax)
	tallies := s.Meter.tally(most, measured)
	done := 0
	for ; done < most; c.next++ {
		e := &s.ready[c.next]
		m := s.onlyRequest(e)
		if m == nil || !s.isPlain(m) {
			break
		}
		p := s.price(m)
		work := s.plainWork(m, p)
		end := at.Add(s.Costs.Read + work)
		if end > limit {
			break
		}
		if e.m == nil {
			s.takeOnly(e)
		}
		at, m.Work = end, work
		tallies[done] = s.executePlain(at, m, p.request, measured)
		done++
	}
	s.Meter.tallied(done)
	return at
}

// onlyRequest returns the request of a connection that has sent just one, which one read takes; else nil.
func (nw *networking) onlyRequest(e *entry) *wire.Message {
	if e.m != nil {
		if e.m.Kind != wire.Request {
			return nil
		}
		return e.m
	}
	c := &nw.conns[e.conn]
	if c.in.Length != 1 || c.read > 0 {
		return nil
	}
	if m := nw.Sched.At(c.in.First); m.RequestBytes() <= readBytesMax {
		return m
	}
	return nil
}

// takeOnly reads that request from a connection that others may share.
func (nw *networking) takeOnly(e *entry) {
	c := &nw.conns[e.conn]
	e.first = uint32(len(nw.replies))
	nw.replies = append(nw.replies, c.in.Pop(nw.Sched))
	e.last, c.ready, c.resumed = e.first+1, false, false
}

// computeCycle finds out when the commands of a cycle are executed and answered. It reports whether the cycle is plain,
// and over by a limit.
func (s *server) computeCycle(now, limit sim.Time, arrived []sim.Delivery) bool {
	c, costs := &s.plain, s.Costs
	arrived = arrived[:min(len(arrived), s.readyMost())]
	jobs := c.jobs[:len(arrived)]
	c.writes, c.stream = 0, 0
	executed, writing := now.Add(costs.Turn), time.Duration(0)
	i := 0
	for ; i < len(arrived) && arrived[i].Due <= now; i++ {
		next := arrived[i]
		m := s.Sched.At(next.Ref)
		if m.Kind != wire.Request || m.Conn != 0 || !s.isPlain(m) || executed > limit {
			return false
		}
		p := s.price(m)
		if !p.whole {
			return false
		}
		if m.Command.Writes() {
			c.write(i, p.stream)
		}
		m.Wait = time.Duration(next.Due)
		m.Work = s.plainWork(m, p)
		executed = executed.Add(costs.Read + m.Work)
		writing += p.writing
		jobs[i] = job{m, next.Ref, p.request, p.reply}
	}
	c.jobs = jobs[:i]
	if c.writes > 0 && len(s.repl.Replicas) > 0 {
		if !s.feedsPlainly(c.stream) {
			return false
		}
		writing += time.Duration(c.writes)*costs.Feed + time.Duration(len(s.repl.Replicas))*s.streaming(c.stream)
	}
	c.executed, c.end = executed, executed.Add(writing)
	return c.end <= limit
}

// feedsPlainly reports whether each replica has been sent all of the stream, and takes so many bytes more at once.
func (s *server) feedsPlainly(bytes int64) bool {
	if !s.repl.Even(bytes) || s.repl.OnePiecePerCycle {
		return false
	}
	for i := 0; s.Timers && i < len(s.repl.Replicas); i++ {
		if !s.Net.HasRoom(s.repl.Replicas[i].ID, bytes) {
			return false
		}
	}
	return true
}

// feedEven is feedReplicas where all replicas have been sent all that was written before, and have room.
func (s *server) feedEven(at sim.Time) sim.Time {
	at = at.Add(s.cycle.feeding)
	s.cycle.feeding = 0
	part := s.repl.FeedEven()
	lag := s.lag.Draw(s.draws.lag, s.repl.Offset)
	for i := range s.repl.Replicas {
		r := &s.repl.Replicas[i]
		if s.Timers {
			s.Net.Fits(r.ID, part.Bytes)
		}
		at = at.Add(s.streaming(part.Bytes))
		ref, m := s.Sched.New()
		*m = wire.Message{}
		m.ID, m.Offset = wire.NewOpID(streamLoad, s.repl.Offset&(1<<wire.LoadBits-1)), s.repl.Offset
		m.Owner, m.Conn, m.Part = slots.Owner(r.ID), r.Conn(), uint16(i)
		m.Value, m.Work = uint32(part.Bytes), part.Work
		s.usage.sent(at, part.Bytes, 0)
		s.Net.Stream(at, lag, s.id, r.ID, ref, m)
	}
	return at
}

// executeCycle executes the commands of a cycle.
func (s *server) executeCycle(at sim.Time, measured bool, tallies []tally) {
	jobs := s.plain.jobs
	tallies = tallies[:len(jobs)]
	for i := range jobs {
		j := &jobs[i]
		at = at.Add(s.Costs.Read + j.m.Work)
		tallies[i] = s.executePlain(at, j.m, j.request, measured)
	}
}

// answerCycle writes the replies, the last one first, and the replication stream just before that of the first write.
func (s *server) answerCycle(measured bool) {
	c := &s.plain
	jobs, at, feeds := c.jobs, c.executed, -1
	if c.writes > 0 && len(s.repl.Replicas) > 0 {
		feeds = c.first
	}
	for i := len(jobs) - 1; i >= 0; i-- {
		if i == feeds {
			at = s.feedEven(at)
		}
		m, bytes := jobs[i].m, int64(jobs[i].reply)
		at = at.Add(s.Costs.writing(bytes))
		stay := at.Sub(sim.Time(m.Wait))
		m.Wait = stay - m.Work
		if measured {
			s.usage.answered(m, bytes, stay)
		}
		s.Net.ToClient(at, s.id, jobs[i].ref, m, bytes)
	}
}
