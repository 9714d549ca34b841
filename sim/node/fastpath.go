package node

import (
	"cmp"
	"math"
	"time"

	"hotslot/sim"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// Most cycles are plain: the thread reads commands on one key each, or the replication stream, executes and answers
// them, and has nothing else to do. The fast path computes many such cycles together, one step for all of them at a
// time. The result is the same that processEvents comes to.

// A batch is the plain cycles that are computed together. One node is at that at a time.
type batch struct {
	jobs    [batchCapacity]job
	replies [batchCapacity]wire.Envelope // in the order in which they leave
	writes  [batchCapacity]Write
	writers [batchCapacity]uint16        // the job of each write
	parts   [batchCapacity]wire.Envelope // of the stream, for one replica
}

// A batch has no more jobs than stay in the processor's nearest cache, but for a single cycle with more.
const (
	batchTarget   = 128
	batchCapacity = 1024
)

// A job is a command of a batch, or a part of the replication stream that a replica reads.
type job struct {
	price
	m     *wire.Message
	ref   sim.Ref
	place uint32 // among the replies

	due, began         sim.Time // when it has come, and when its cycle begins
	executed, answered sim.Time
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

// fastPath computes the cycle that begins now, if it is plain, and those that follow as long as everything is known
// that reaches the node. It returns when the last one is over. Messages for later cycles stay.
func (s *server) fastPath(now sim.Time) (end sim.Time, plain bool) {
	if len(s.taken) == 0 || s.taken[0].Due > now || s.clients > 0 || !s.unoccupied() {
		return 0, false
	}
	serves, follows, target := s.servesPlainly(), s.followsPlainly(now), batchTarget
	if s.db.Index.Sparse() { // the stream changes which keys a replica has, and each miss ends a batch
		serves, target = serves && s.repl.Primary, batchTarget/8
	}
	if m := s.Sched.At(s.taken[0].Ref); !(serves && m.Kind == wire.Request || follows) {
		return 0, false
	}
	horizon := s.horizon()
	s.aeApiPoll(horizon)
	limit := min(s.process.killAt, s.timers.due-1, s.Meter.steadyUntil(now))
	for end = now; len(s.taken) > 0 && max(end, s.taken[0].Due) <= horizon; plain = true {
		taken := s.taken[:min(len(s.taken), batchCapacity, s.readyMost())]
		if len(taken) > target && taken[target].Due > max(end, taken[0].Due) {
			taken = taken[:target]
		}
		jobs, known := s.listJobs(taken, serves, follows), horizon
		if len(s.conns) > 0 {
			jobs = s.readOnce(jobs, taken[0].Due <= end && (plain || now == s.process.busyUntil))
		}
		jobs = s.priceJobs(jobs)
		if len(jobs) < len(s.taken) {
			known = min(horizon, s.taken[len(jobs)].Due-1)
		}
		if jobs = s.planCycles(jobs, end, known, limit); len(jobs) == 0 {
			break
		}
		last := jobs[jobs[len(jobs)-1].place:] // the jobs of the last cycle
		end, s.polled = last[0].answered, s.polled[:0]
		for i := range last {
			if m := last[i].m; m.Conn != 0 && m.Kind == wire.Request {
				s.polled = append(s.polled, m.Conn)
			}
		}
		s.runJobs(jobs, s.Meter.measuring(now))
		s.dropTaken(len(jobs))
	}
	return end, plain
}

// unoccupied reports whether earlier cycles have left nothing to do.
func (s *server) unoccupied() bool {
	return len(s.left)+len(s.outputs)+len(s.toNodes)+len(s.links.packets)+s.blocked.waits.Len() == 0 &&
		!s.blocked.resumed && !s.repl.CatchUp && s.cycle.pending == nil && s.script.m == nil && !s.unread.any() &&
		(s.control.state == nil || !s.control.state.Pending())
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

// listJobs makes jobs of the first of some messages: requests, if the node serves plainly, and the stream, if it
// follows plainly.
//
//go:noinline
func (s *server) listJobs(taken []sim.Delivery, serves, follows bool) []job {
	jobs := s.common.batch.jobs[:len(taken)]
	for i, d := range taken {
		m := s.Sched.At(d.Ref)
		if !(serves && m.Kind == wire.Request && int(m.Conn) < max(1, len(s.conns)) || follows && s.isStream(m)) {
			return jobs[:i]
		}
		j := &jobs[i]
		j.m, j.ref, j.due = m, d.Ref, d.Due
	}
	return jobs
}

// readOnce returns jobs up to the first whose connection has more to read than this one request, is about to be closed
// by a timeout, or would be read out of turn (keepOrder): it comes twice or, if the thread has not slept since, was
// read in the last cycle.
func (nw *networking) readOnce(jobs []job, again bool) []job {
	nw.batches++
	for i := 0; again && i < len(nw.polled); i++ {
		nw.conns[nw.polled[i]].batch = nw.batches
	}
	for i := range jobs {
		if m := jobs[i].m; m.Conn != 0 && m.Kind == wire.Request {
			c := &nw.conns[m.Conn]
			if c.ready || c.resumed || c.batch == nw.batches || m.RequestBytes() > readBytesMax ||
				m.Call != 0 && !nw.Net.Awaited(nw.Sched.Now().Add(2*cycleMax), m) {

				return jobs[:i]
			}
			c.batch = nw.batches
		}
	}
	return jobs
}

// priceJobs finds out what jobs cost, and returns them up to the first that is not plain. A plain command is for one
// key that the node has, and wants nothing but its value.
//
//go:noinline
func (s *server) priceJobs(jobs []job) []job {
	for i := 0; s.repl.Primary && s.db.Index.Sparse() && i < len(jobs); i++ {
		if m := jobs[i].m; m.Keys != 1 || !m.Command.Plain() || !s.db.Has(m.Slot, m.Key) || s.db.Index.Gone(m.Key) {
			jobs = jobs[:i]
		}
	}
	n, unknown := s.lookUpPrices(jobs, 0)
	for ; unknown; n, unknown = s.lookUpPrices(jobs, n) {
		m := jobs[n].m
		s.common.prices[m.Command] = s.newPrice(m.Command, m.Value, m.Longer)
	}
	for i := 0; s.Costs.Shape != sim.ShapeConstant && i < n; i++ {
		if j := &jobs[i]; j.m.Kind != wire.Replicate {
			j.work = s.Meter.scale(j.work, s.draws.cost.At(j.m.Draw()))
		}
	}
	return jobs[:n]
}

// lookUpPrices gives jobs, from the i-th on, the last price of their command. It returns the first that is not plain,
// or whose price is unknown since it has another size.
//
//go:noinline
func (s *server) lookUpPrices(jobs []job, i int) (first int, unknown bool) {
	prices, view := s.common.prices[:], s.view[:]
	for ; i < len(jobs); i++ {
		j, m := &jobs[i], jobs[i].m
		if m.Kind == wire.Replicate {
			j.price = price{}
			j.work, j.stream = m.Work, m.Value
			continue
		}
		if m.Keys != 1 || m.Flags&^wire.Readonly != 0 || m.Acks != 0 || m.Sent < s.process.severed {
			break
		}
		p := &prices[m.Command]
		if p.value != m.Value || p.longer != m.Longer {
			return i, true
		}
		if !p.plain || view[m.Slot] != s.shard || !s.repl.Primary && (p.writes > 0 || m.Flags == 0) {
			break
		}
		j.price = p.price
	}
	return i, false
}

// planCycles finds out when jobs are executed and answered by a thread that is free from an instant on, in cycles that
// begin by a horizon and are over by a limit. It charges the thread, and returns the jobs of these cycles.
//
//go:noinline
func (s *server) planCycles(jobs []job, from, horizon, limit sim.Time) []job {
	costs, replicas, room := s.Costs, time.Duration(len(s.repl.Replicas)), s.streamRoom()
	if !s.repl.Even() {
		room = 0
	}
	first, end := 0, from
	busy, bucket := time.Duration(0), s.usage.ruler.Next(from) // in the bucket of the series that ends then
	for first < len(jobs) {
		began := max(end, jobs[first].due)
		at, next := began.Add(costs.Cycle), first
		var writing, writes, feeding time.Duration
		var bytes int64
		for ; next < len(jobs) && jobs[next].due <= began; next++ {
			j := &jobs[next]
			at = at.Add(costs.Read + j.work)
			j.began, j.executed = began, at
			writing, writes, bytes = writing+j.writing, writes+time.Duration(j.writes), bytes+int64(j.stream)
		}
		if replicas > 0 {
			feeding = writes*costs.Feed + min(writes, 1)*replicas*s.streaming(bytes)
		}
		at, room = at.Add(writing+feeding), room-bytes
		if began > horizon || at > limit || at.Sub(began) > cycleMax || room < 0 ||
			s.WritesSeen && writes > 0 && began > s.Sched.Now() {

			break
		}
		if end, busy = at, busy+at.Sub(began); end > bucket {
			s.usage.busy(from, from.Add(busy-end.Sub(began)))
			s.usage.busy(began, end)
			from, busy, bucket = end, 0, s.usage.ruler.Next(end)
		}
		for place := uint32(next); first < next; first++ { // the first reply leaves last
			j := &jobs[first]
			place--
			j.answered, j.place = at, place
			before := feeding * time.Duration(j.writes) // the stream leaves just before the reply to the first write
			at, feeding = at.Add(-j.writing-before), feeding-before
		}
	}
	s.usage.busy(from, from.Add(busy))
	return jobs[:first]
}

// runJobs executes and answers jobs as planned.
//
//go:noinline
func (s *server) runJobs(jobs []job, measured bool) {
	b := &s.common.batch
	replies := b.replies[:len(jobs)]
	if !s.repl.Primary {
		s.Net.ToClients(s.id, s.replayJobs(jobs, measured, replies))
		return
	}
	offset := s.repl.Offset
	writers := s.executeJobs(jobs, measured)
	for i := range jobs {
		s.answerJob(&jobs[i], measured, &replies[jobs[i].place])
	}
	if len(writers) > 0 && len(s.repl.Replicas) > 0 {
		before := jobs[writers[0]].place // which matters to a network card with a limit, where a batch is one cycle
		s.Net.ToClients(s.id, replies[:before])
		s.feedJobs(offset, writers)
		replies = replies[before:]
	}
	s.Net.ToClients(s.id, replies)
}

// answerJob puts the reply to a job into an envelope.
func (s *server) answerJob(j *job, measured bool, e *wire.Envelope) {
	m, stay := j.m, j.answered.Sub(j.due)
	m.Wait = stay - j.work
	e.At, e.M, e.Ref = j.answered, m, j.ref
	if measured {
		s.usage.answered(m, int64(j.reply), stay)
	}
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

// executeJobs does what call does for the commands of a primary, and returns which of them write.
//
//go:noinline
func (s *server) executeJobs(jobs []job, measured bool) (writers []uint16) {
	tallies := s.Meter.tally(len(jobs), measured)[:len(jobs)]
	b, written := &s.common.batch, uint32(0)
	for i := range jobs {
		j := &jobs[i]
		m := j.m
		m.Kind, m.Verdict, m.Owner, m.Work = wire.Reply, wire.OK, s.shard, j.work
		tallies[i] = tally{j.work, m.Key, m.Slot, true}
		b.writers[written] = uint16(i) // without a branch, which would be mispredicted
		written += j.writes
		if measured {
			s.usage.called(j)
		}
	}
	for i := 0; s.Meter.Watch != nil && i < len(jobs); i++ {
		s.watched(jobs[i].executed, jobs[i].m)
	}
	if written > 0 {
		s.propagateJobs(b.writers[:written])
	}
	return b.writers[:written]
}

// propagateJobs does what propagate does.
func (s *server) propagateJobs(writers []uint16) {
	b := &s.common.batch
	writes, offset, replay := b.writes[:len(writers)], s.repl.Offset, time.Duration(0)
	for i, number := range writers {
		j := &b.jobs[number]
		offset, replay = offset+uint64(j.stream), replay+min(j.work, j.replay)
		j.m.Offset = offset
		writes[i] = Write{j.began, j.executed, offset, j.m.Key}
	}
	s.repl.Feed(int64(offset-s.repl.Offset), replay)
	s.disk.changes += int64(len(writes))
	if len(s.repl.Replicas) > 0 {
		s.cycle.feeding += time.Duration(len(writes)) * s.Costs.Feed
	}
	s.Observer.WroteAll(s.id, writes)
}

// feedJobs does what feedReplicas does, for the writes that follow an offset: those of a cycle are one part.
//
//go:noinline
func (s *server) feedJobs(offset uint64, writers []uint16) {
	b, bytes := &s.common.batch, int64(s.repl.Offset-offset)
	s.cycle.feeding = 0
	s.repl.FeedEven()
	for r := range s.repl.Replicas {
		replica, later := &s.repl.Replicas[r], time.Duration(len(s.repl.Replicas)-1-r)
		parts, n := b.parts[:len(writers)], 0
		s.Sched.NewAll(parts)
		for i := 0; i < len(writers); n++ {
			first, m := &b.jobs[writers[i]], parts[n].M
			for ; i < len(writers) && b.writes[i].Began == first.began; i++ {
				j := &b.jobs[writers[i]]
				m.Value, m.Work, m.Offset = m.Value+j.stream, m.Work+min(j.work, j.replay), b.writes[i].Offset
			}
			m.ID, m.Wait = streamID(m.Offset), s.lag.Draw(s.draws.lag, m.Offset)
			m.Owner, m.Conn, m.Part = slots.Owner(replica.ID), replica.Conn(), uint16(r)
			if parts[n].At = first.answered.Add(-first.writing); later > 0 {
				parts[n].At = parts[n].At.Add(-later * s.streaming(int64(m.Value)))
			}
		}
		s.Sched.FreeAll(parts[n:])
		if s.Timers {
			s.Net.Fits(replica.ID, bytes)
		}
		s.usage.sent(parts[0].At, bytes, 0)
		s.Net.StreamAll(s.id, replica.ID, parts[:n])
	}
}

// readPlain does what readQueries does, in a cycle that is not plain, for connections that follow each other and have
// sent one plain command each. It stops before the first other one, and before a command that would halt the cycle.
func (s *server) readPlain(at sim.Time) sim.Time {
	c := &s.cycle
	if c.whileBlocked || !s.repl.Primary || s.onlyRequest(&s.ready[c.next]) == nil || !s.servesPlainly() {
		return at
	}
	limit, measured := min(c.limit, s.Meter.steadyUntil(at)), s.Meter.measuring(at)
	for most := plainLeast; ; most = min(4*most, batchTarget) { // so that little is in vain where few are plain
		ready := s.ready[c.next:min(len(s.ready), c.next+most)]
		jobs, n := s.priceJobs(s.listRequests(ready)), 0
		for ; n < len(jobs) && at.Add(s.Costs.Read+jobs[n].work) <= limit; n++ {
			at = at.Add(s.Costs.Read + jobs[n].work)
			jobs[n].began, jobs[n].executed = 0, at
			if ready[n].m == nil {
				s.takeOnly(&ready[n])
			}
		}
		if n > 0 {
			s.executeJobs(jobs[:n], measured)
		}
		if c.next += n; n < most {
			return at
		}
	}
}

// plainLeast is how many connections of such a cycle are worth a batch.
const plainLeast = 4

// listRequests makes jobs of the requests of connections, up to the first that has not sent just one.
func (s *server) listRequests(ready []entry) []job {
	jobs := s.common.batch.jobs[:len(ready)]
	for i := range ready {
		m := ready[i].m
		if m == nil {
			m = s.onlyRequest(&ready[i])
		}
		if m == nil || m.Kind != wire.Request || m.Sent < s.process.severed {
			return jobs[:i]
		}
		jobs[i].m, jobs[i].due = m, sim.Time(m.Wait)
	}
	return jobs
}

// writePlain does what writeReplies does, from the i-th connection back, for those that get one reply in one write. It
// returns the first that it leaves: that of the stream or number 0 at the latest, or one that would halt the cycle.
//
//go:noinline
func (s *server) writePlain(at sim.Time, i, streamAfter int) (sim.Time, int) {
	stop := max(0, i-batchTarget)
	if streamAfter <= i {
		stop = max(stop, streamAfter)
	}
	ready, replies, n := s.ready[stop+1:i+1], &s.common.batch.replies, 0
	if s.io != nil || s.stats != nil {
		return at, i
	}
	for ; n < len(ready); n++ {
		e := &ready[len(ready)-1-n]
		if e.m == nil || e.m.Kind != wire.Reply || e.m.Conn != 0 {
			break
		}
		replies[n].At, replies[n].M, replies[n].Ref = sim.Time(e.m.Wait), e.m, e.ref
	}
	limit, most := min(s.cycle.limit, s.process.killAt), cmp.Or(s.WriteBytesMax, math.MaxInt64)
	for k := range replies[:n] {
		e := &replies[k]
		bytes := e.M.ReplyBytes()
		written := at.Add(s.Costs.writing(bytes))
		if bytes > most || written > limit {
			n = k
			break
		}
		stay := written.Sub(e.At)
		at, e.At, e.M.Wait = written, written, stay-e.M.Work
		s.usage.replied(at, e.M, bytes, stay)
	}
	s.Net.ToClients(s.id, replies[:n])
	return at, i - n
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
