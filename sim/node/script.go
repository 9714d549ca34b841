package node

import (
	"time"

	"hotslot/sim"
	"hotslot/sim/wire"
)

// A script is one that has run for longer than busy-reply-threshold and still runs. The thread interrupts it again
// and again: packets of the bus are read and answered, so that nobody takes the node for dead, and clients get the
// error BUSY. Timers do not run.
type script struct {
	m      *wire.Message // nil: there is none
	ref    sim.Ref       // its message
	left   time.Duration // what it has still to compute, when the thread goes on with it
	look   sim.Time      // when the thread looks up next
	budget readBudget    // of its connection
}

// lookPeriod is how long a script computes between two interruptions. The interpreter counts instructions: 100,000
// of them took 0.2 ms without calls of commands, and 3 to 6 ms with them (redis-server 7.0.15).
const lookPeriod = time.Millisecond

// overtime returns for how much longer than the threshold a command runs. Only scripts are interrupted.
func (h *host) overtime(m *wire.Message) time.Duration {
	if m.Command != wire.EVAL || h.BusyReplyThreshold == 0 {
		return 0
	}
	return max(0, m.Work-h.BusyReplyThreshold)
}

// becomeBusy continues a script that has reached the threshold. Nothing more is read from its connection meanwhile.
func (s *server) becomeBusy(at sim.Time, e *entry, ref sim.Ref, m *wire.Message) {
	s.script = script{m: m, ref: ref, left: s.overtime(m), budget: s.budget}
	s.refusals.set(busy, true)
	s.happened(at, wire.EventBusy, int64(s.BusyReplyThreshold))
	s.block(e)
}

// compute continues the script from an instant on, until the next interruption or its end.
func (nw *networking) compute(at sim.Time) {
	s := &nw.script
	s.look = at.Add(lookPeriod)
	nw.process.busyUntil = at.Add(s.left)
	wake := nw.process.busyUntil
	if len(nw.outputs) > 0 {
		wake = min(wake, max(s.look, nw.writableAt(at)))
	}
	if len(nw.left)+len(nw.links.packets) > 0 {
		wake = min(wake, s.look)
	}
	nw.keepTaken()
	nw.Sched.Hold(nw.id, min(s.look, nw.process.busyUntil))
	nw.setAlarm(wake)
}

// scriptInterrupt serves others for a moment while a script runs.
func (s *server) scriptInterrupt(now sim.Time) {
	x, through := &s.script, s.process.busyUntil
	next := x.look
	if now > next {
		next = now.Add((lookPeriod - now.Sub(next)%lookPeriod) % lookPeriod)
	}
	if next > now {
		s.wakeAt(min(next, through))
		return
	}
	at := s.processEventsWhileBlocked(now)
	s.usage.AddBusy(through, through.Add(at.Sub(now)))
	x.left = through.Sub(now)
	s.compute(at)
}

// concludeScript begins the next cycle with the end of the script.
func (nw *networking) concludeScript() {
	x := &nw.script
	e := entry{m: x.m, ref: x.ref}
	if x.m.Conn != 0 {
		e = entry{conn: x.m.Conn, last: 1}
		nw.replies = append(nw.replies, x.ref)
	}
	nw.ready = append(nw.ready, e)
	nw.cycle.pending, nw.cycle.ref, nw.budget = x.m, x.ref, x.budget
}

// endScript ends the BUSY state: the node executes commands again.
func (s *server) endScript(at sim.Time) {
	s.script = script{}
	s.refusals.set(busy, false)
	s.happened(at, wire.EventNotBusy, 0)
}
