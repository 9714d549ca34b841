package node

import (
	"slices"

	"hotslot/sim"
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
	s.Sched.Ignore(s.id, until)
}

// catchUp returns when the first cycle begins that has not been computed: now, or in the past.
func (s *server) catchUp(now sim.Time) sim.Time {
	if now >= s.alarm {
		s.alarm = sim.Never
	}
	if s.cycle.halted || s.unread.any() || len(s.left)+len(s.links.packets)+len(s.outputs) > 0 {
		return min(now, s.process.busyUntil) // the thread has not slept since
	}
	s.aeApiPoll(now)
	return min(now, s.nextTaken(s.process.busyUntil))
}

// replayJobs applies the stream at a replica, and executes the reads between its parts. Parts that follow each other
// are applied as one, unless it matters when keys are written, or the primary waits for room. It returns the
// replies, in a list that has a place for each job.
func (s *server) replayJobs(jobs []job, measured bool, replies []wire.Envelope) []wire.Envelope {
	clear(replies)
	reads := false
	joins := s.db.Timeless() && s.Net.Room(s.id) > 0
	for i := range jobs {
		j, m := &jobs[i], jobs[i].m
		switch {
		case m.Kind == wire.Request:
			m.Kind, m.Verdict, m.Owner, m.Work = wire.Reply, wire.OK, s.shard, j.work
			s.Meter.tally(1, measured)[0] = tally{work: j.work, slot: m.Slot}
			if measured {
				s.usage.called(j)
				s.Meter.readAtReplica(m.Key)
			}
			if s.Meter.Watch != nil {
				s.watched(j.executed, m)
			}
			if s.Net.Awaited(j.executed, m) {
				s.Observer.Read(j.began, j.executed, s.id, m.Key)
			}
			s.answerJob(j, measured, &replies[j.place])
			reads = true
			continue
		case joins && i+1 < len(jobs) && jobs[i+1].m.Kind == wire.Replicate:
			jobs[i+1].m.Value += m.Value
		default:
			s.apply(j.executed.Add(-m.Work), m)
		}
		s.Sched.Free(j.ref)
	}
	if !reads {
		return nil
	}
	return slices.DeleteFunc(replies, func(e wire.Envelope) bool { return e.M == nil })
}
