package node

import (
	"hotslot/sim"
	"hotslot/sim/network"
)

// Between two timers, healthy nodes have nothing to tell each other or their clients. They promise that, so clients
// send the requests of some milliseconds at once, and nodes compute the cycles for all of them.

// horizon returns up to when the node knows all that reaches it. It is now at least.
func (s *server) horizon() sim.Time {
	now := s.Sched.Now()
	switch primary := s.repl.Link.Primary; {
	case s.Cores != nil:
		return now
	case s.repl.Primary:
		return s.Net.Horizon(now)
	case s.keepsUp(now) && s.Observer.UpToDate(primary): // no further than its primary has computed
		return max(now, min(s.Net.Horizon(now), s.Sched.Due(primary)-1))
	}
	return now
}

// keepsUp reports whether a replica follows its primary plainly, and so closely that the primary does not wait for it.
func (s *server) keepsUp(now sim.Time) bool {
	return s.followsPlainly(now) && s.Net.Room(s.id) == network.SendBytes
}

// SilentUntil returns an instant before which the node sends nothing but the replication stream and replies that end
// their operations, if it gets no more than network.AheadBytes of plain commands for its own slots meanwhile. A
// process that does not run has no slots.
func (s *server) SilentUntil(now sim.Time) sim.Time {
	switch {
	case !s.Up():
		return s.Sched.Due(s.id)
	case s.cycle.halted || !s.servesPlainly() || !s.unoccupied() || s.persists() || s.OutputLimit != OutputLimit{} ||
		s.process.severed > now,
		s.repl.Primary && s.streamRoom() < 2*network.AheadBytes,
		!s.repl.Primary && !s.keepsUp(now):

		return now
	}
	if s.inbox.Len() > batchCapacity {
		return now
	}
	until, weight := s.timers.due, 0
	jobs := s.listInbox(0, s.inbox.Len(), sim.Never)
	for i := range jobs {
		weight += network.RequestWeight + int(jobs[i].p.Value) + int(jobs[i].p.Longer)
	}
	if plain := len(s.priceJobs(jobs)); plain < len(jobs) {
		until = min(until, jobs[plain].due)
	}
	look := func(d sim.Delivery) bool {
		m := s.Sched.At(d.Ref())
		plain := s.listMessage(0, m) && len(s.priceJobs(s.common.batch.jobs[:1])) > 0
		if !plain && !s.isStream(m) {
			until = min(until, d.Due)
		}
		weight += network.RequestWeight + int(m.Value) + int(m.Longer)
		return until > now && weight <= network.AheadBytes
	}
	for i := 0; i < len(s.taken) && look(s.taken[i]); i++ {
	}
	if s.Sched.Coming(s.id, look); weight > network.AheadBytes {
		return now
	}
	return until
}
