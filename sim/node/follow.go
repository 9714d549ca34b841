package node

import (
	"hotslot/sim"
	"hotslot/sim/network"
	"hotslot/sim/wire"
)

// A replica that has nothing to do but to follow its primary is not woken for each part of the replication stream.
// What it would have done is computed when it wakes for something else, or when somebody looks.

// followsPlainly reports whether the node is a replica to which the stream does nothing but to keep it busy and to
// change its keys, and nothing is done to it at an instant.
func (s *server) followsPlainly(at sim.Time) bool {
	if len(s.toNodes) > 0 || s.control.state != nil && s.control.state.Pending() {
		return false // its next cycle may send something: an ACK after a full sync, or the start of a manual failover
	}
	return !s.repl.Primary && at < s.Net.Lookahead && s.repl.InSync() && len(s.repl.Replicas) == 0 && s.Cores == nil &&
		!s.persists() && s.process.killAt == sim.Never && !s.unread.any() && !s.loading.active && !s.child.active &&
		s.stats == nil && s.monitors.clients == 0 && s.refusals&^paused == 0 && !s.cycle.halted &&
		s.Input.Design == OneThread && !s.common.setslotReplicated
}

// followsQuietly reports whether the node follows plainly, and quiet parts of the stream wait for it.
func (s *server) followsQuietly(at sim.Time) bool {
	return s.stream.Len() > 0 && s.followsPlainly(at) && s.repl.Hears(s.stream.From, s.stream.Conn)
}

// isStream reports whether a message is a part of the replication stream that wants no answer.
func (s *server) isStream(m *wire.Message) bool {
	return m.Kind == wire.Replicate && m.Flags == 0 && s.repl.Hears(m.From, m.Conn)
}

// ignoreStream says until when the replica need not be woken for what its primary sends: its next timer, or until
// something may be done to it. Its thread sleeps from an instant on, which may be in the past.
func (s *server) ignoreStream(at sim.Time) {
	now, until := s.Sched.Now(), sim.Time(0)
	if s.followsPlainly(now) {
		until = min(s.timers.due, s.Net.Lookahead) - 1
	}
	s.patient = until > now || at < now
	s.Net.Ignore(s.id, until)
}

// catchUp returns when the first cycle begins that has not been computed: now, or in the past.
func (s *server) catchUp(now sim.Time) sim.Time {
	if now >= s.alarm {
		s.alarm = sim.Never
	}
	if s.cycle.halted || s.unread.any() || len(s.left)+len(s.links.packets) > 0 {
		return min(now, s.process.busyUntil) // the thread has not slept since
	}
	s.take(now)
	return min(now, s.nextCycle(s.process.busyUntil), s.writableAt(s.process.busyUntil))
}

// skipStream does what planCycles and replayJobs do, for a replica that gets nothing but the stream until a horizon. It
// returns when the thread is free again.
func (s *server) skipStream(free, horizon, limit sim.Time) sim.Time {
	if !s.db.Timeless() || s.Net.Room(s.id) == 0 {
		return free
	}
	stream, costs := s.stream, s.Costs
	limit = min(limit, s.usage.ruler.Next(free), stream.First().Due.Add(cycleMax))
	parts, bytes, busy, end := 0, int64(0), sim.Time(0), free
	for list := stream.Front(); parts < len(list); {
		began := max(end, list[parts].Due)
		at, next, read := began+sim.Time(costs.Cycle), parts, int64(0)
		for ; next < len(list) && list[next].Due <= began; next++ {
			at, read = at+sim.Time(costs.Read+list[next].Work), read+int64(list[next].Bytes)
		}
		if began > horizon || at > limit || bytes+read > s.Rules.StreamRead || next == len(list) {
			break
		}
		parts, bytes, busy, end = next, bytes+read, busy+at-began, at
	}
	if parts > 0 {
		s.usage.busy(free, free+busy)
		s.polled = s.polled[:0]
		stream.Skip(parts - 1)
		m := stream.Message(stream.First().Content)
		m.Value = uint32(bytes)
		stream.Drop()
		s.apply(end.Add(-m.Work), &m)
	}
	return end
}

// mergeStream returns the reads of a replica with the quiet parts of the stream between them, as far as they are due by
// a horizon. If that makes a batch too large, it returns an earlier horizon. The first cycle begins at an instant.
//
//go:noinline
func (s *server) mergeStream(reads []job, began, horizon sim.Time) ([]job, sim.Time) {
	jobs, stream := s.common.batch.merged[:min(batchCapacity, s.readyMost())], s.stream
	for n, part := 0, stream.Head(); ; n++ {
		var next *network.QuietPart
		due := sim.Never
		if part != stream.Tail() {
			next = stream.At(part)
			due = next.Due
		}
		read := len(reads) > 0 && (next == nil || reads[0].p.Before(next.Delivery))
		if read {
			due = reads[0].due
		}
		switch {
		case due > horizon || n == len(jobs) || n >= batchTarget && due > began:
			return jobs[:n], min(horizon, due-1)
		case read:
			jobs[n], reads = reads[0], reads[1:]
		default:
			j := &jobs[n]
			j.price, j.p, j.m = price{}, nil, nil
			j.due, j.work, j.stream = due, next.Work, next.Bytes
			part++
		}
	}
}

// replayJobs applies the stream at a replica, and executes and answers the reads between its parts. Parts that follow
// each other are applied as one, unless it matters when keys are written, or the primary waits for room.
func (s *server) replayJobs(jobs []job, measured bool) {
	joins, bytes, reads := s.db.Timeless() && s.Net.Room(s.id) > 0, uint32(0), jobs[:0]
	for i := range jobs {
		j := &jobs[i]
		if j.p != nil {
			s.readAtReplica(j)
			reads = append(reads, *j)
			continue
		}
		if bytes += j.stream; !joins || i+1 == len(jobs) || jobs[i+1].p != nil {
			m := s.stream.Message(s.stream.First().Content)
			m.Value, bytes = bytes, 0
			s.apply(j.executed.Add(-j.work), &m)
		}
		s.stream.Drop()
	}
	if len(reads) > 0 {
		s.usage.executedAll(reads, measured, false)
		s.answerJobs(reads, measured)
		s.dropJobs(reads)
	}
}

// readAtReplica does what call does for a job, but for counting it.
func (s *server) readAtReplica(j *job) {
	if j.p.Work = j.work; j.m != nil {
		s.executedMessage(j)
	}
	if j.m == nil || s.Net.Awaited(j.executed, j.m) {
		s.Observer.Read(s.common.batch.cycleOf(j).began, j.executed, s.id, j.p.Key)
	}
}
