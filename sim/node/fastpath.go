package node

import (
	"math"
	"time"

	"hotslot/sim"
	"hotslot/sim/network"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// Most cycles are plain: the thread reads commands on one key each, or the replication stream, executes and answers
// them, and has nothing else to do. The fast path computes many such cycles as one batch. The result is the same that
// processEvents comes to.

// A plainCycle is one cycle of a batch. The reply to its first job leaves last, and the stream just before the reply to
// its first write.
type plainCycle struct {
	began, end       sim.Time
	writing, feeding time.Duration // of replies, and of the stream
	bytes            int64         // on the stream
	writes           uint32
	first, last      uint16 // of its jobs
}

// cycleOf returns the cycle of a job.
func (b *batch) cycleOf(j *job) *plainCycle { return &b.cycles[j.cycle%batchCapacity] }

// answered returns when the reply to one of its jobs leaves.
func (c *plainCycle) answered(j *job) sim.Time {
	feeding := c.feeding
	if !j.fed {
		feeding = 0
	}
	return c.end - sim.Time(j.ahead+feeding)
}

// fastPath computes the cycle that begins now, if it is plain, and those that follow as long as everything is known
// that reaches the node. It returns when the last one is over. Requests for later cycles stay.
func (s *server) fastPath(now sim.Time) (end sim.Time, plain bool) {
	if s.nextCycle(now) > now || s.crowded(now) || !s.unoccupied() || s.inbox.Len() > 0 && !s.Net.Indifferent() {
		return 0, false
	}
	follows := s.followsQuietly(now)
	serves := s.servesPlainly() && (s.repl.Primary || !s.db.Index.Sparse()) // the stream changes which keys there are
	if !follows && (!serves || s.stream.Len() > 0 || s.nextTaken(now) == now && !s.firstIsRequest()) {
		return 0, false
	}
	horizon := s.horizon()
	s.take(horizon)
	limit := min(s.process.killAt, s.timers.due-1, s.Meter.steadyUntil(now))
	for end = now; s.nextCycle(end) <= horizon; plain = true {
		if s.stream.Len() > batchLeast {
			if after := s.skipStream(end, min(horizon, s.nextTaken(0)-1, s.nextInInbox(0)-1), limit); after != end {
				end = after
				continue
			}
		}
		began := s.nextCycle(end)
		jobs, known := s.listJobs(serves, began, horizon)
		if s.stream.Len() > 0 {
			jobs, known = s.mergeStream(jobs, began, known)
		}
		again := began == end && (plain || now == s.process.busyUntil)
		jobs = s.planCycles(jobs, s.readOnce(jobs, s.timeJobs(jobs, end), again), end, known, limit)
		if s.batchSize = min(batchTarget, max(2*len(jobs), s.batchSize/2)); len(jobs) == 0 {
			break
		}
		end = s.common.batch.cycleOf(&jobs[len(jobs)-1]).end
		if len(s.conns) > 0 {
			s.notePolled(jobs)
		}
		if measured := s.Meter.measuring(now); s.repl.Primary {
			s.runJobs(jobs, measured)
		} else {
			s.replayJobs(jobs, measured)
		}
	}
	return end, plain
}

// firstIsRequest reports whether the first message that was taken is a request.
func (nw *networking) firstIsRequest() bool {
	return nw.Sched.At(nw.taken[0].Ref()).Kind == wire.Request
}

// unoccupied reports whether earlier cycles have left nothing to do.
func (s *server) unoccupied() bool {
	return len(s.left)+len(s.outputs)+len(s.toNodes)+len(s.links.packets)+s.blocked.waits.Len() == 0 &&
		!s.blocked.resumed && !s.repl.CatchUp && s.cycle.pending == nil && s.script.m == nil && !s.unread.any() &&
		(s.control.state == nil || !s.control.state.Pending())
}

// listJobs returns the priced jobs of the plain requests that come next, if the node serves them. It also returns up to
// when nothing else comes: the horizon, or earlier. The jobs are not many more than the last batch had, so that little
// is in vain if few are plain. Only the first cycle, which begins at an instant, may need more.
func (s *server) listJobs(serves bool, began, horizon sim.Time) (jobs []job, known sim.Time) {
	message, plain := s.nextTaken(0), s.nextInInbox(0)
	least, most := max(batchLeast, s.batchSize), min(batchCapacity, s.readyMost())
	switch {
	case !serves:
	case plain < message:
		if least < s.inbox.Len() && s.inbox.At(least).Due <= began {
			least = s.inbox.Until(began)
		}
		jobs, plain = s.priceJobs(s.listInbox(0, min(least, most, s.inbox.Len()), min(horizon, message))), sim.Never
		if len(jobs) < s.inbox.Len() {
			plain = s.inbox.At(len(jobs)).Due
		}
	default:
		jobs, message = s.priceJobs(s.listTaken(least, most, began)), sim.Never
		if len(jobs) < len(s.taken) {
			message = s.taken[len(jobs)].Due
		}
	}
	return jobs, min(horizon, message-1, plain-1)
}

// listTaken makes jobs of the first messages that were taken: at least so many, and at most so many that have come by
// an instant.
//
//go:noinline
func (nw *networking) listTaken(least, most int, by sim.Time) []job {
	b := &nw.common.batch
	for i, d := range nw.taken {
		m := nw.Sched.At(d.Ref())
		if i == most || i >= least && d.Due > by || !nw.listMessage(i, m) || m.Conn != 0 && len(nw.conns) == 0 {
			return b.jobs[:i]
		}
		b.jobs[i].due, b.copies[i].Delivery = d.Due, d
	}
	return b.jobs[:len(nw.taken)]
}

// timeJobs divides some jobs into the cycles of a thread that is free from an instant on.
//
//go:noinline
func (s *server) timeJobs(jobs []job, free sim.Time) []plainCycle {
	if len(jobs) == 0 {
		return nil
	}
	cycles, n := &s.common.batch.cycles, uint32(0)
	c, at := cycles[0].begin(max(free, jobs[0].due), 0), max(free, jobs[0].due)+sim.Time(s.Costs.Cycle)
	for i := range jobs {
		j := &jobs[i]
		at += sim.Time(s.Costs.Read + j.work)
		j.executed, j.ahead, j.cycle, j.fed = at, c.writing, n, c.writes > 0
		c.writing, c.writes, c.bytes = c.writing+j.writing, c.writes+j.writes, c.bytes+int64(j.stream)
		if i+1 < len(jobs) && jobs[i+1].due <= c.began {
			continue
		}
		if replicas := time.Duration(len(s.repl.Replicas)); replicas > 0 {
			writes := time.Duration(c.writes)
			c.feeding = writes*s.Costs.Feed + min(writes, 1)*replicas*s.streaming(c.bytes)
		}
		c.end, c.last = at+sim.Time(c.writing+c.feeding), uint16(i)
		if n++; i+1 < len(jobs) {
			at = max(c.end, jobs[i+1].due)
			c = cycles[n%batchCapacity].begin(at, i+1)
			at += sim.Time(s.Costs.Cycle)
		}
	}
	return cycles[:n]
}

// begin empties a cycle that begins at an instant with a job.
func (c *plainCycle) begin(at sim.Time, first int) *plainCycle {
	*c = plainCycle{}
	c.began, c.first = at, uint16(first)
	return c
}

// readOnce returns cycles up to the first with a connection that has more to read than one request, is about to be
// closed by a timeout, or would be read out of turn (keepOrder): the cycle before has read it, and the thread has not
// slept since. If again, that is so for the first cycle.
func (nw *networking) readOnce(jobs []job, cycles []plainCycle, again bool) []plainCycle {
	if len(nw.conns) == 0 {
		return cycles
	}
	nw.cycles++
	for i := 0; again && i < len(nw.polled); i++ {
		nw.conns[nw.polled[i]].cycle = nw.cycles
	}
	for n := range cycles {
		c := &cycles[n]
		if nw.cycles++; n > 0 && c.began > cycles[n-1].end {
			nw.cycles++
		}
		for i := c.first; i <= c.last; i++ {
			m := jobs[i].m
			if m == nil || m.Conn == 0 {
				continue
			}
			conn := nw.connection(m.Conn)
			if conn.ready || conn.resumed || nw.cycles-conn.cycle <= uint32(min(i-c.first, 1)) ||
				jobs[i].request > readBytesMax || m.Call != 0 && !nw.Net.Awaited(c.began.Add(2*cycleMax), m) {

				return cycles[:n]
			}
			conn.cycle = nw.cycles
		}
	}
	return cycles
}

// notePolled notes which connections the last cycle of some jobs has read, for keepOrder.
func (nw *networking) notePolled(jobs []job) {
	nw.polled = nw.polled[:0]
	for i := int(nw.common.batch.cycleOf(&jobs[len(jobs)-1]).first); i < len(jobs); i++ {
		if m := jobs[i].m; m != nil && m.Conn != 0 {
			nw.polled = append(nw.polled, m.Conn)
		}
	}
}

// planCycles returns the jobs of the first cycles of a thread that is free from an instant on: those that begin by a
// horizon and are over by a limit. It charges the thread for them.
func (s *server) planCycles(jobs []job, cycles []plainCycle, from, horizon, limit sim.Time) []job {
	room := s.streamRoom()
	if !s.repl.Even() {
		room = 0
	}
	writesUntil := horizon
	if s.WritesSeen {
		writesUntil = s.Sched.Now()
	}
	n, busy := 0, sim.Time(0)
	for ; n < len(cycles); n++ {
		c := &cycles[n]
		if room -= c.bytes; room < 0 || c.began > horizon || c.end > limit || c.end-c.began > sim.Time(cycleMax) ||
			c.began > writesUntil && c.writes > 0 {

			break
		}
		busy += c.end - c.began
	}
	switch {
	case n == 0:
		return nil
	case cycles[n-1].end <= s.usage.ruler.Next(from): // all are in one bucket of the series
		s.usage.busy(from, from+busy)
	default:
		for _, c := range cycles[:n] {
			s.usage.busy(c.began, c.end)
		}
	}
	return jobs[:cycles[n-1].last+1]
}

// streamRoom returns how many bytes of the replication stream plain cycles may write, or read.
func (s *server) streamRoom() int64 {
	if !s.repl.Primary {
		return s.Rules.StreamRead
	}
	if len(s.repl.Replicas) == 0 {
		return math.MaxInt64
	}
	room := s.repl.Room()
	for i := 0; s.Timers && i < len(s.repl.Replicas); i++ {
		room = min(room, s.Net.Room(s.repl.Replicas[i].ID))
	}
	return room
}

// runJobs executes and answers the jobs of a primary as planned.
func (s *server) runJobs(jobs []job, measured bool) {
	offset := s.repl.Offset
	writers := s.executeJobs(jobs, measured)
	feed := func() { s.feedParts(offset, s.listParts(writers)) }
	switch {
	case len(writers) == 0 || len(s.repl.Replicas) == 0:
		s.answerJobs(jobs, measured)
	case jobs[0].m == nil || jobs[0].cycle != jobs[len(jobs)-1].cycle:
		feed()
		s.answerJobs(jobs, measured)
	default: // a network card with a limit sends in order; a batch is one cycle then
		s.answerJobs(jobs[writers[0]+1:], measured)
		feed()
		s.answerJobs(jobs[:writers[0]+1], measured)
	}
	s.dropJobs(jobs)
}

// answerJobs sends the replies to some jobs.
//
//go:noinline
func (s *server) answerJobs(jobs []job, measured bool) {
	b, usage := &s.common.batch, s.usage
	if len(jobs) == 0 || jobs[0].m != nil {
		s.answerMessages(jobs, measured)
		return
	}
	answers := b.answers[:len(jobs)]
	for i := range jobs {
		j := &jobs[i]
		left := b.cycleOf(j).answered(j)
		if answers[i].Plain, answers[i].Left = j.p, left; measured {
			usage.answered(j.p.Command, int64(j.reply), time.Duration(left-j.due))
		}
	}
	s.Net.ToClients(answers)
}

// answerMessages sends the replies to jobs that are messages, in the order in which they leave.
func (s *server) answerMessages(jobs []job, measured bool) {
	for first, next := 0, 0; first < len(jobs); first = next {
		for next < len(jobs) && jobs[next].cycle == jobs[first].cycle {
			next++
		}
		for i := next - 1; i >= first; i-- {
			j := &jobs[i]
			left := s.common.batch.cycleOf(j).answered(j)
			if j.m.Wait = left.Sub(j.due) - j.work; measured {
				s.usage.answered(j.p.Command, int64(j.reply), left.Sub(j.due))
			}
			s.Net.ToClient(left, s.id, j.p.Ref(), j.m, int64(j.reply))
		}
	}
}

// dropJobs removes the requests of some jobs that have been answered.
func (nw *networking) dropJobs(jobs []job) {
	if jobs[0].m != nil {
		nw.dropTaken(len(jobs))
	} else {
		nw.Net.Drop(nw.id, len(jobs))
	}
}

// listParts returns the parts of the stream that some writes make, one for each cycle, as they leave for the last
// replica.
//
//go:noinline
func (s *server) listParts(writers []uint16) []network.Part {
	b, n := &s.common.batch, uint(0)
	var depart sim.Time
	var work time.Duration
	for i, number := range writers {
		j := &b.jobs[number%batchCapacity]
		c := b.cycleOf(j)
		if !j.fed {
			n, work, depart = n+1, 0, c.end-sim.Time(j.ahead+j.writing)
		}
		work += min(j.work, j.replay)
		p := &b.parts[(n-1)%batchCapacity]
		p.Depart, p.Work, p.Bytes, p.Offset = depart, work, uint32(c.bytes), b.writes[i%batchCapacity].Offset
	}
	return b.parts[:n]
}

// feedParts does what feedReplicas does, for the parts that follow an offset.
func (s *server) feedParts(offset uint64, parts []network.Part) {
	bytes := int64(s.repl.Offset - offset)
	s.cycle.feeding = 0
	s.repl.FeedEven()
	lag, constant := s.lag.Constant()
	for i := range parts {
		p := &parts[i]
		if p.ID, p.Lag = streamID(p.Offset), lag; !constant {
			p.Lag = s.lag.At(s.draws.lag.At(p.Offset))
		}
	}
	s.shiftParts(parts, 1-len(s.repl.Replicas))
	for r := range s.repl.Replicas {
		replica := &s.repl.Replicas[r]
		s.shiftParts(parts, min(r, 1))
		if s.Timers {
			s.Net.Fits(replica.ID, bytes)
		}
		s.usage.sent(parts[0].Depart, bytes, 0)
		s.Net.StreamAll(&wire.Message{From: s.id, Owner: slots.Owner(replica.ID), Conn: replica.Conn(), Part: uint16(r)},
			parts)
	}
}

// shiftParts delays parts by the time that it takes to write them to so many replicas.
func (s *server) shiftParts(parts []network.Part, replicas int) {
	for i := 0; replicas != 0 && i < len(parts); i++ {
		parts[i].Depart = parts[i].Depart.Add(time.Duration(replicas) * s.streaming(int64(parts[i].Bytes)))
	}
}
