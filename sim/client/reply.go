package client

import (
	"hotslot/sim"
	"hotslot/sim/metrics"
	"hotslot/sim/wire"
)

// Early is told of a reply when it leaves the node. The outcome of most replies is known then: the operation ends when
// they arrive. It returns false for those that make the client do something else.
func (c *Client) Early(at sim.Time, m *wire.Message) bool {
	if m.Command >= wire.ClusterSlots { // no application waits for it
		return false
	}
	if m.Call == 0 && m.Verdict == wire.OK && m.Flags&wire.Copied == 0 {
		c.endCommand(at, m)
		return true
	}
	if m.Call != 0 && c.calls.late(at, m) {
		c.ignore(m)
		return true
	}
	if c.decides(m) {
		return false
	}
	c.settle(at, m)
	return true
}

// decides reports whether the client has to do something when the reply arrives.
func (c *Client) decides(m *wire.Message) bool {
	if m.Flags&wire.Copied != 0 {
		return true // the copy is there from then on
	}
	switch m.Verdict {
	case wire.Moved, wire.Ask, wire.TryAgain:
		return true
	case wire.OK:
		if m.Call != 0 {
			k := &c.calls.All[m.Call]
			return k.sequential() && k.sent < len(k.parts) || k.twice()
		}
		return false
	}
	return c.retries.on[m.Verdict] || c.refresher.causes[m.Verdict].Nth > 0 ||
		c.links.all != nil && m.Verdict == wire.Connection
}

// settle takes a reply for what it is: the end of its command.
func (c *Client) settle(at sim.Time, m *wire.Message) {
	c.count(at, m)
	if m.Call == 0 {
		c.endCommand(at, m)
		return
	}
	c.land(at, m)
	c.answer(at, m)
}

// count adds a reply that is not OK to the counts of its load.
func (c *Client) count(at sim.Time, m *wire.Message) {
	if m.Verdict == wire.OK {
		return
	}
	g := c.generators[m.ID.Load()]
	g.Refused(at, m.Verdict)
}

// endCommand ends an operation of one command.
func (c *Client) endCommand(at sim.Time, m *wire.Message) {
	if m.Conn != 0 {
		c.conns.giveBack(at, m, m.Verdict == wire.Connection)
	}
	g := c.generators[m.ID.Load()]
	if g.Acks > 0 {
		g.countAcks(at, m)
	}
	e := &c.end
	e.Start, e.At, e.Verdict = m.Start, at, m.Verdict
	cost(at, m, e)
	if c.balancer != nil {
		c.balancer.Passed(m, e)
	}
	e.Kind = m.Command.Kind()
	if m.Flags&wire.Copied != 0 && c.LocalCache.replied(at, g, m) {
		return
	}
	g.End(e)
	if g.Closed {
		g.ended(at, uint64(m.ID)&(1<<wire.LoadBits-1))
	}
}

// countAcks counts a write that too few replicas have acknowledged in time. It has succeeded all the same.
func (g *generator) countAcks(at sim.Time, m *wire.Message) {
	if m.Verdict == wire.OK && m.Flags&wire.Unreplicated != 0 && g.Measuring(at) {
		g.Measured.Unreplicated++
	}
}

// cost says what a command has cost that is answered: how its time splits up, and how often it was sent.
func cost(at sim.Time, m *wire.Message, e *metrics.End) {
	b := &e.Blame
	b.Client = m.First.Sub(m.Start)
	b.Redirect = m.Sent.Sub(m.First)
	b.Network = at.Sub(m.Sent) - m.Wait - m.Work
	b.ServerWait = m.Wait
	b.Execution = m.Work
	b.Proxy = 0
	e.Commands = uint32(m.Hops) + 1
	e.RoundTrips = e.Commands
}

// land takes a command that is answered out of its pipeline, and gives the connection back with the last answer. That
// may be known before another is, a redirection, which is dealt with when it arrives.
func (c *Client) land(at sim.Time, m *wire.Message) {
	if c.links.all != nil && m.Verdict < wire.Connection {
		c.links.of(m.Process, m.From).down = false
	}
	k := &c.calls.All[m.Call]
	f := &k.pipelines[k.parts[m.Part].pipeline]
	f.waiting--
	f.last = max(f.last, at)
	f.broken = f.broken || m.Verdict == wire.Connection
	if f.waiting == 0 {
		c.conns.giveBack(f.last, m, f.broken)
	}
}

// Shares reports whether a command travels on a connection that others use at the same time.
func (c *Client) Shares(m *wire.Message) bool {
	return c.Pipelined || c.generators[m.ID.Load()].conns != 0
}

// Wake deals with the replies that make the client do something, with connections that are free, and with timeouts.
func (c *Client) Wake(now sim.Time) {
	c.expire(now)
	for {
		ref, m, _ := c.sched.Take(c.id)
		if m == nil {
			return
		}
		switch {
		case m.Kind == wire.Freed:
			number := int(m.Call)
			c.sched.Free(ref)
			c.conns.freed(now, number)
		case m.Kind == wire.Dialing || m.Command == wire.HELLO:
			c.conns.dialed(now, ref, m)
		case m.Kind == wire.Retry:
			c.again(now, ref, m)
		case m.Kind == wire.Refresh && m.Part == measuring:
			number := m.Process
			c.sched.Free(ref)
			c.refresher.measure(now, number)
		case m.Kind == wire.Refresh && m.Part == wanted:
			c.refresher.paused(now, ref, m)
		case m.Kind == wire.Refresh:
			c.refresher.periodic(now, ref, m)
		case m.Kind == wire.Flush:
			number, process := int(m.Call), int(m.Process)
			c.sched.Free(ref)
			c.LocalCache.flush(now, number, process)
		case m.Kind == wire.CacheFill:
			number, serial := m.Call, m.Serial
			c.sched.Free(ref)
			c.LocalCache.resumeFill(now, number, serial)
		case m.Command == wire.INVALIDATE:
			c.LocalCache.invalidated(now, int(m.Process), m.Key)
			c.sched.Free(ref)
		case m.Command.Surveys() && m.Call != 0:
			c.inquirer.inquired(now, ref, m)
		case m.Command.Surveys():
			c.refresher.fetched(now, m)
			c.sched.Free(ref)
		case m.Call != 0 && c.calls.late(now, m):
			c.ignore(m)
			c.sched.Free(ref)
		case (m.Verdict == wire.Moved || m.Verdict == wire.Ask) && c.mayRedirect(m):
			c.followRedirection(now, ref, m)
		case m.Verdict != wire.OK:
			c.failed(now, ref, m)
		default:
			c.settle(now, m)
			c.sched.Free(ref)
		}
	}
}

// followRedirection follows a redirection. MOVED teaches whose the slot is; ASK is about this
// command alone, and the next one for the slot goes to the old owner first.
func (c *Client) followRedirection(now sim.Time, ref sim.Ref, m *wire.Message) {
	c.count(now, m)
	m.Flags &^= wire.Readonly | wire.Asking
	switch {
	case m.Verdict == wire.Ask:
		c.sendAsking(now, m)
	case c.OnMoved == MovedPatch || c.OnMoved == MovedShard:
		c.refresher.slotMaps.correct(&c.processes[m.Process].slotMap, m.Slot, m.Owner, c.OnMoved == MovedShard)
	}
	c.refresher.want(now, m.Process, m.Verdict, m.From, 0)
	if m.Call != 0 {
		c.land(now, m)
	} else {
		c.conns.giveBack(now, m, false)
	}
	m.Hops++
	m.Verdict, m.Next = wire.OK, ref
	to := sim.ActorID(m.Owner)
	if m.Call != 0 {
		k := &c.calls.All[m.Call]
		k.pipelines = append(k.pipelines, pipeline{node: to, waiting: 1})
		p := &k.parts[m.Part]
		p.pipeline, p.hops, p.sent = uint16(len(k.pipelines)-1), m.Hops, false
	}
	c.send(now, to, ref, m)
}

// mayRedirect reports whether a command may follow a redirection.
func (c *Client) mayRedirect(m *wire.Message) bool {
	return c.redirects(m) < c.MaxRedirects && c.retries.attempt(m.Hops)
}

// redirects returns how many redirections a command has followed.
func (c *Client) redirects(m *wire.Message) int {
	if m.Call == 0 {
		return int(m.Hops)
	}
	p := &c.calls.All[m.Call].parts[m.Part]
	return int(p.hops) - int(p.tries)
}
