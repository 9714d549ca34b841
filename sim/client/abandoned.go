package client

import (
	"hotslot/sim"
	"hotslot/sim/wire"
)

// drop takes note of a message that has come too late.
func (c *Client) drop(m *wire.Message) {
	k := &c.calls.All[m.Call]
	k.waiting--
	c.discardCopy(m)
	if f := k.pipelineOf(m); f != nil {
		f.late++
		c.conns.retire(f)
	}
	c.calls.forget(m.Call)
}

// ignore takes note of an answer that has come too late. The application does not know of
// it: a write is done, and is not acknowledged.
func (c *Client) ignore(m *wire.Message) {
	c.net.ReportDrop(m)
	c.drop(m)
}

// pipelineOf returns the pipeline of a command, of one that has been tried again
// since, nil if it was on a connection that nobody else uses.
func (k *call) pipelineOf(m *wire.Message) *pipeline {
	if p := &k.parts[m.Part]; p.hops == m.Hops {
		return &k.pipelines[p.pipeline]
	}
	for i := range k.pipelines {
		if f := &k.pipelines[i]; f.replaced && f.conn == m.Conn && f.late < f.waiting {
			return f
		}
	}
	return nil
}

// dropEnded reports whether the operation of a chain that has waited to be sent
// has ended meanwhile, or the fetch of a question. Its messages are then freed.
func (c *Client) dropEnded(ref sim.Ref) bool {
	m := c.sched.At(ref)
	if m.Command.Surveys() && !c.refresher.expects(m) {
		c.sched.Free(ref)
		return true
	}
	if m.Call == 0 || c.calls.All[m.Call].live {
		return false
	}
	for ref, m := range chain(c.sched, ref) {
		c.drop(m)
		c.sched.Free(ref)
	}
	return true
}

// discardCopy gives up the copy that a reply would have brought.
func (c *Client) discardCopy(m *wire.Message) {
	if m.Flags&wire.Copied != 0 && m.Command == wire.GET && m.Kind == wire.Reply && m.Verdict == wire.OK {
		c.LocalCache.forget(m.Copy)
	}
}

// GaveUp reports whether the client has closed the connection that a request was sent on, or that its reply is to come
// on. The message is then forgotten, and must be freed. A connection that requests share is not closed after a timeout.
func (c *Client) GaveUp(m *wire.Message) bool {
	switch {
	case m.Command == wire.HELLO:
		return !c.conns.dialing(m)
	case m.Command.Surveys() && m.Call == 0:
		return m.Flags&wire.Pushed == 0 && !c.refresher.expects(m) && !c.RefreshConcurrently
	case m.Call == 0:
		return false
	case m.Command.Surveys():
		k := &c.calls.All[m.Call]
		if q := k.inquiry(m.Part); k.live && q.waits && q.number == m.Hops {
			return false
		}
		k.waiting--
		c.calls.forget(m.Call)
		return true
	}
	if c.Until(m) > 0 {
		return false
	}
	c.drop(m)
	return true
}

// Stuck returns how many operations have not ended though nothing is under way that could end them. There must be none.
func (c *Client) Stuck() int {
	return c.calls.stuck(c.sched.Now())
}

// Open returns how many of the operations that are kept track of have not ended.
func (c *Client) Open() int {
	n := 0
	if c.LocalCache != nil {
		n += c.LocalCache.waiters.Len() - 1 + c.LocalCache.cacheFills.Len()
	}
	c.calls.each(func(*call) { n++ })
	return n
}

// TellWaiting tells the records of all operations that are kept track of and have not ended.
func (c *Client) TellWaiting() {
	c.calls.each(func(k *call) { k.generator.Waits(k.start) })
	if c.LocalCache == nil {
		return
	}
	for _, w := range c.LocalCache.waiters.All {
		if w.generator != nil {
			w.generator.Waits(w.start)
		}
	}
	for i := range c.LocalCache.cacheFills.All {
		if x := &c.LocalCache.cacheFills.All[i]; x.used {
			x.generator.Waits(x.end.Start)
		}
	}
}

// Waits tells the records of an operation that is a single command and has not ended.
func (c *Client) Waits(id wire.OpID, since sim.Time) {
	if number := id.Load(); number < len(c.generators) && c.generators[number] != nil {
		c.generators[number].Waits(since)
	}
}
