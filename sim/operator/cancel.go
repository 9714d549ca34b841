package operator

import (
	"hotslot/sim"
	"hotslot/sim/migration"
	"hotslot/sim/wire"
)

// timeOut stops the job of a session whose command has timed out.
func (o *Operator) timeOut(now sim.Time, s *session) {
	j := s.job
	j.Failures++
	if j.Failures == 1 {
		j.FirstFailure = migration.AdminReply{Status: wire.Timeout}
	}
	j.At, j.Stopped, j.moves = s.At, true, nil
	o.cancel(now, s)
}

// Interrupt immediately stops the job started by the named scenario event. Slots that are
// being moved key by key stay open, whereas the servers complete an atomic task that has started.
func (o *Operator) Interrupt(now sim.Time, event string) {
	for _, s := range o.sessions {
		if s.job != nil && s.job.Event == event {
			s.job.Stopped = true
			s.job.StopReason = "it was interrupted"
			s.job.moves = nil
			o.cancel(now, s)
		}
	}
}

// cancel detaches s from its job. If a command is in flight, the session is not reused
// until the reply arrives.
func (o *Operator) cancel(now sim.Time, s *session) {
	s.pauseSeq = 0
	if s.inFlightSeq != 0 {
		s.canceled = s.job
	}
	o.leave(now, s)
}
