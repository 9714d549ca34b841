package proxy

import (
	"time"

	"hotslot/sim"
	"hotslot/sim/metrics"
	"hotslot/sim/wire"
)

// A stay is the time that a request spends between its arrival at a pod and its answer.
type stay struct {
	from     sim.Time
	place    int           // among those that its pod has sent on
	own      bool          // the worker's own cache has the answer, so it gives it there and then
	commands uint32        // that it became
	trips    uint32        // that it waited for, one after another
	behind   time.Duration // the pod: on the network to nodes, and there
	redirect time.Duration
	inside   time.Duration // the rest

	answered bool    // the reply waits for those before it, where requests share the connection; …
	next     sim.Ref // … the next request of that connection
}

// stay returns what is known of a request's stay.
func (p *Proxy) stay(request sim.Ref) *stay {
	for int(request) >= len(p.stays) {
		p.stays = append(p.stays, stay{})
	}
	return &p.stays[request]
}

// Keys appends the keys of a request to buf.
func (p *Proxy) Keys(request sim.Ref, buf []wire.KeyRef) []wire.KeyRef {
	m := p.sched.At(request)
	if m.Keys == 1 {
		return append(buf, wire.KeyRef{Key: m.Key, Slot: m.Slot})
	}
	return append(buf, p.Applications.Keys(m)...)
}

// Answered takes the answer that the nodes have given to a request. It reaches the request's worker at its instant.
func (p *Proxy) Answered(request sim.Ref, e *metrics.End, copy uint32, absent bool) {
	m, s := p.sched.At(request), p.stay(request)
	d := p.pods[p.ends[m.Conn].pod]
	d.back(s.place)
	if m.Kind == wire.Closed { // nobody waits for it any more
		p.sched.Free(request)
		return
	}
	m.Kind, m.Verdict = wire.Reply, e.Verdict
	m.Wait, m.Work = e.Blame.ServerWait, e.Blame.Execution
	s.commands, s.trips = e.Commands, e.RoundTrips
	s.redirect = e.Blame.Redirect
	s.behind = e.Blame.Network + e.Blame.ServerWait + e.Blame.Execution
	if m.Flags&wire.Copied != 0 {
		m.Flags &^= wire.Nil
		if absent {
			m.Flags |= wire.Nil
		}
		if m.Command == wire.GET {
			m.Copy = 0
			if copy != 0 && e.Verdict == wire.OK {
				m.Copy = p.truth.Again(copy)
			}
		}
	}
	p.sched.Post(e.At, d.id, request)
}

// reply sends the reply to a request back to its application.
func (d *pod) reply(now sim.Time, request sim.Ref, m *wire.Message) {
	s := d.stay(request)
	s.inside = now.Sub(s.from) - s.behind - s.redirect
	m.Next = request
	d.net.ToClient(now, sim.ActorID(d.number), request, m, m.Bytes())
}

// Passed takes a command's time in its pod, and in redirections behind it, out of what it
// has spent on the network, and counts what it became instead of it.
func (p *Proxy) Passed(m *wire.Message, e *metrics.End) {
	s := p.stay(m.Next)
	e.Blame.Network -= s.inside + s.redirect
	e.Blame.Redirect += s.redirect
	e.Blame.Proxy = s.inside
	e.Commands += s.commands - 1
	e.RoundTrips += s.trips - 1
}
