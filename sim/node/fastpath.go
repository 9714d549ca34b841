package node

import (
	"cmp"
	"math"
	"slices"
	"time"

	"hotslot/sim"
	"hotslot/sim/network"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// Most cycles are plain: the thread reads commands on one key each, or the replication stream, executes and answers
// them, and has nothing else to do. The fast path computes many such cycles together, one step for all of them at a
// time. The result is the same that processEvents comes to.

// A batch is the plain cycles that are computed together. One node is at that at a time.
type batch struct {
	jobs    [batchCapacity]job
	merged  [batchCapacity]job // those of a replica, with the stream between them
	cycles  [batchCapacity]plainCycle
	replies [batchCapacity]wire.Envelope // in the order in which they leave
	writers [batchCapacity]uint16        // the job of each write
	writes  [batchCapacity]Write
	parts   [batchCapacity]network.Part // of the stream
}

// A batch has no more jobs than stay in the processor's nearest cache, but for a single cycle with more.
const (
	batchLeast    = 4 // which is worth it
	batchTarget   = 128
	batchCapacity = 1024
)

// A job is a command of a batch, or a part of the replication stream that a replica reads.
type job struct {
	price
	sim.Delivery
	m        *wire.Message // nil for the stream
	executed sim.Time
	ahead    time.Duration // what the replies to the jobs before it in its cycle take to write
	cycle    uint32
	fed      bool // one of those jobs writes
}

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
	if s.nextCycle(now) > now || s.crowded(now) || !s.unoccupied() {
		return 0, false
	}
	follows := s.followsQuietly(now)
	serves := s.servesPlainly() && (s.repl.Primary || !s.db.Index.Sparse()) // the stream changes which keys there are
	if !follows && (!serves || s.stream.Len() > 0 || s.Sched.At(s.taken[0].Ref()).Kind != wire.Request) {
		return 0, false
	}
	horizon := s.horizon()
	s.take(horizon)
	limit := min(s.process.killAt, s.timers.due-1, s.Meter.steadyUntil(now))
	for end = now; s.nextCycle(end) <= horizon; plain = true {
		if s.stream.Len() > batchLeast {
			if after := s.skipStream(end, min(horizon, s.nextTaken(0)-1), limit); after != end {
				end = after
				continue
			}
		}
		began, known := s.nextCycle(end), horizon
		var jobs []job
		if serves {
			jobs = s.priceJobs(s.listJobs(began))
		}
		if len(jobs) < len(s.taken) {
			known = min(horizon, s.taken[len(jobs)].Due-1)
		}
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

// notePolled notes which connections the last cycle of some jobs has read, for keepOrder.
func (nw *networking) notePolled(jobs []job) {
	nw.polled = nw.polled[:0]
	for i := int(nw.common.batch.cycleOf(&jobs[len(jobs)-1]).first); i < len(jobs); i++ {
		if m := jobs[i].m; m != nil && m.Conn != 0 {
			nw.polled = append(nw.polled, m.Conn)
		}
	}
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

// listJobs makes jobs of the first messages that were taken: not many more than the last batch had, so that little is
// in vain where few are plain, unless the first cycle has more. That begins at an instant.
//
//go:noinline
func (s *server) listJobs(began sim.Time) []job {
	taken := s.taken[:min(len(s.taken), batchCapacity, s.readyMost())]
	if most := max(batchLeast, s.batchSize); len(taken) > most {
		for most < len(taken) && taken[most].Due <= began {
			most++
		}
		taken = taken[:most]
	}
	jobs, sched := s.common.batch.jobs[:len(taken)], s.Sched
	for i, d := range taken {
		j := &jobs[i]
		j.Delivery, j.m = d, sched.At(d.Ref())
	}
	return jobs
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

// priceJobs finds out what jobs cost, and returns them up to the first that is not plain. A plain command is for one
// key that the node has, and wants nothing but its value.
//
//go:noinline
func (s *server) priceJobs(jobs []job) []job {
	for i := 0; s.repl.Primary && s.db.Index.Sparse() && i < len(jobs); i++ {
		m := jobs[i].m
		if m.Kind != wire.Request || m.Keys != 1 || !m.Command.Plain() || !s.db.Has(m.Slot, m.Key) ||
			s.db.Index.Gone(m.Key) {

			jobs = jobs[:i]
		}
	}
	n, unknown := s.lookUpPrices(jobs, 0)
	for ; unknown; n, unknown = s.lookUpPrices(jobs, n) {
		m := jobs[n].m
		s.common.prices[m.Command] = s.newPrice(m.Command, m.Value, m.Longer)
	}
	for i := 0; s.Costs.Shape != sim.ShapeConstant && i < n; i++ {
		jobs[i].work = s.Meter.scale(jobs[i].work, s.draws.cost.At(jobs[i].m.Draw()))
	}
	return jobs[:n]
}

// lookUpPrices gives jobs, from the i-th on, the last price of their command. It returns the first that is not plain,
// or whose price is unknown since it has another size.
//
//go:noinline
func (s *server) lookUpPrices(jobs []job, i int) (first int, unknown bool) {
	prices, view, replica, numbered := s.common.prices[:], s.view[:], !s.repl.Primary, len(s.conns) > 0
	for ; uint(i) < uint(len(jobs)); i++ {
		j := &jobs[i]
		m := j.m
		if m.Kind != wire.Request || m.Keys != 1 || m.Flags&^wire.Readonly != 0 || m.Acks != 0 ||
			m.Sent < s.process.severed || m.Conn != 0 && !numbered {

			break
		}
		p := &prices[m.Command]
		if p.value != m.Value || p.longer != m.Longer {
			return i, true
		}
		if !p.plain || view[m.Slot%slots.Count] != s.shard || replica && (p.writes > 0 || m.Flags == 0) {
			break
		}
		j.price = p.price
	}
	return i, false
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

// timeJobs divides some jobs into the cycles of a thread that is free from an instant on.
//
//go:noinline
func (s *server) timeJobs(jobs []job, free sim.Time) []plainCycle {
	if len(jobs) == 0 {
		return nil
	}
	cycles, n := &s.common.batch.cycles, uint32(0)
	c, at := cycles[0].begin(max(free, jobs[0].Due), 0), max(free, jobs[0].Due)+sim.Time(s.Costs.Cycle)
	for i := range jobs {
		j := &jobs[i]
		at += sim.Time(s.Costs.Read + j.work)
		j.executed, j.ahead, j.cycle, j.fed = at, c.writing, n, c.writes > 0
		c.writing, c.writes, c.bytes = c.writing+j.writing, c.writes+j.writes, c.bytes+int64(j.stream)
		if i+1 < len(jobs) && jobs[i+1].Due <= c.began {
			continue
		}
		if replicas := time.Duration(len(s.repl.Replicas)); replicas > 0 {
			writes := time.Duration(c.writes)
			c.feeding = writes*s.Costs.Feed + min(writes, 1)*replicas*s.streaming(c.bytes)
		}
		c.end, c.last = at+sim.Time(c.writing+c.feeding), uint16(i)
		if n++; i+1 < len(jobs) {
			at = max(c.end, jobs[i+1].Due)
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

// runJobs executes and answers the jobs of a primary as planned.
func (s *server) runJobs(jobs []job, measured bool) {
	offset := s.repl.Offset
	writers := s.executeJobs(jobs, measured)
	replies := s.answerJobs(jobs, measured)
	if len(writers) > 0 && len(s.repl.Replicas) > 0 {
		if !s.Net.Indifferent() { // a network card with a limit sends in order; a batch is one cycle then
			before := slices.IndexFunc(replies, func(e wire.Envelope) bool { return e.M == jobs[writers[0]].m })
			s.Net.ToClients(s.id, replies[:before])
			replies = replies[before:]
		}
		s.feedParts(offset, s.listParts(writers))
	}
	s.Net.ToClients(s.id, replies)
	s.dropTaken(len(jobs))
}

// answerJobs returns the replies to jobs, in the order in which they leave. The envelopes of the stream are empty.
//
//go:noinline
func (s *server) answerJobs(jobs []job, measured bool) []wire.Envelope {
	b, usage := &s.common.batch, s.usage
	for i := range jobs {
		j := &jobs[i]
		c := b.cycleOf(j)
		m, e := j.m, &b.replies[(c.first+c.last-uint16(i))%batchCapacity]
		if e.At, e.M, e.Ref = c.answered(j), m, j.Ref(); m == nil {
			continue
		}
		stay := time.Duration(e.At - j.Due)
		if m.Wait = stay - j.work; measured {
			usage.answered(m, int64(j.reply), stay)
		}
	}
	return b.replies[:len(jobs)]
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
	b, written := &s.common.batch, uint32(0)
	for i := range jobs {
		j := &jobs[i]
		m := j.m
		m.Kind, m.Verdict, m.Owner, m.Work = wire.Reply, wire.OK, s.shard, j.work
		b.writers[written%batchCapacity] = uint16(i) // without a branch, which would be mispredicted
		written += j.writes
	}
	s.usage.executedAll(jobs, measured, true)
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
		j := &b.jobs[number%batchCapacity]
		offset, replay = offset+uint64(j.stream), replay+min(j.work, j.replay)
		j.m.Offset = offset
		writes[i] = Write{b.cycleOf(j).began, j.executed, offset, j.m.Key}
	}
	s.repl.Feed(int64(offset-s.repl.Offset), replay)
	s.disk.changes += int64(len(writes))
	if len(s.repl.Replicas) > 0 {
		s.cycle.feeding += time.Duration(len(writes)) * s.Costs.Feed
	}
	s.Observer.WroteAll(s.id, writes)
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

// readPlain does what readQueries does, in a cycle that is not plain, for connections that follow each other and have
// sent one plain command each. It stops before the first other one, and before a command that would halt the cycle.
func (s *server) readPlain(at sim.Time) sim.Time {
	c := &s.cycle
	if c.whileBlocked || !s.repl.Primary || s.onlyRequest(&s.ready[c.next]) == nil || !s.servesPlainly() {
		return at
	}
	s.common.batch.cycles[0].began = 0 // the cycle is not ahead of the clock
	limit, measured := min(c.limit, s.Meter.steadyUntil(at)), s.Meter.measuring(at)
	for most := batchLeast; ; most = min(4*most, batchTarget) { // so that little is in vain where few are plain
		ready := s.ready[c.next:min(len(s.ready), c.next+most)]
		jobs, n := s.priceJobs(s.listRequests(ready)), 0
		for ; n < len(jobs) && at.Add(s.Costs.Read+jobs[n].work) <= limit; n++ {
			at = at.Add(s.Costs.Read + jobs[n].work)
			jobs[n].cycle, jobs[n].executed = 0, at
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

// listRequests makes jobs of the requests of connections, up to the first that has not sent just one.
func (s *server) listRequests(ready []entry) []job {
	jobs := s.common.batch.jobs[:len(ready)]
	for i := range ready {
		m := ready[i].m
		if m == nil {
			m = s.onlyRequest(&ready[i])
		}
		if m == nil {
			return jobs[:i]
		}
		jobs[i].m = m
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
