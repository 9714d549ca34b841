package client

import (
	"hotslot/sim"
	"hotslot/sim/wire"
)

// A deadline of a call, or of a process's fetch of the slot map. It does not count if what it is for has ended since,
// or begun anew. All of a kind are equally far ahead, so those set first are due first, and one alarm is enough.
type deadline struct {
	at      sim.Time
	call    uint32
	process uint32 // 1 more than its number, for a fetch
}

// limit sets the deadline of a call that is sending a command now.
func (c *Client) limit(now sim.Time, number uint32) {
	k := &c.calls.All[number]
	k.deadline = now.Add(c.refresher.answerTimeout())
	c.await(&c.deadlines, deadline{at: k.deadline, call: number})
}

// await adds a deadline to those of its kind.
func (c *Client) await(all *sim.Ring[deadline], d deadline) {
	if all.Len() == 0 {
		at := d.at
		for _, others := range []*sim.Ring[deadline]{&c.deadlines, &c.ends} {
			if others.Len() > 0 {
				at = min(at, others.First().at)
			}
		}
		c.sched.SetAlarm(c.id, at)
	}
	all.Push(d)
}

// counts reports whether what a deadline is for is still waited for.
func (c *Client) counts(d deadline) bool {
	if d.process > 0 {
		f := &c.processes[d.process-1].fetch
		return f.busy && f.deadline == d.at
	}
	k := &c.calls.All[d.call]
	return k.live && (k.deadline == d.at || k.end == d.at)
}

// Until returns when the client closes the connection that a reply is to come on, if it has not
// come by then; 0 if it has closed it. One that requests share stays open.
func (c *Client) Until(m *wire.Message) sim.Time {
	if m.Call == 0 || m.Command >= wire.ClusterSlots {
		return sim.Never
	}
	k := &c.calls.All[m.Call]
	switch {
	case m.Conn != 0 && (c.Pipelined || k.generator.conns != 0):
		return sim.Never
	case !k.live || m.Hops != k.parts[m.Part].hops:
		return 0
	}
	return k.until()
}

// until returns when the process stops waiting for the commands that are under way.
func (k *call) until() sim.Time { return min(k.deadline, k.end) }

// Awaits reports whether an operation has not ended at an instant, nor been tried again, that a request is of.
func (c *Client) Awaits(at sim.Time, m *wire.Message) bool {
	return m.Call == 0 || !c.calls.late(at, m)
}

// expire gives up on what has been waited for too long.
func (c *Client) expire(now sim.Time) {
	if next := min(c.expireOf(&c.deadlines, now), c.expireOf(&c.ends, now)); next != sim.Never {
		c.sched.SetAlarm(c.id, next)
	}
}

// expireOf does so for deadlines of a kind, and returns when the next is due.
func (c *Client) expireOf(all *sim.Ring[deadline], now sim.Time) sim.Time {
	for all.Len() > 0 {
		d := *all.First()
		counts := c.counts(d)
		if counts && d.at > now {
			return d.at
		}
		all.Drop()
		switch {
		case !counts:
		case d.process > 0:
			c.refresher.conclude(now, uint16(d.process-1))
		default:
			c.timeOut(now, d.call)
		}
	}
	return sim.Never
}

// timeOut is for a call that has not been answered in time: what it waits for is tried again, or it ends.
func (c *Client) timeOut(now sim.Time, number uint32) {
	k := &c.calls.All[number]
	if now < k.end && c.Stateless && c.inquirer.inquiriesTimeOut(now, number) {
		return
	}
	// An attempt that the operation's deadline cuts short says nothing of its node, if others get their whole timeout.
	short := now < k.deadline && 0 < c.Timeout && c.Timeout < c.Deadline
	for i := range k.parts {
		if p := &k.parts[i]; p.sent && !short {
			c.refresher.want(now, uint16(k.process), wire.Timeout, k.pipelines[p.pipeline].node, p.tries)
		}
	}
	if c.Retries > 0 && now < k.end {
		sent := false
		for i := range k.parts {
			sent = sent || k.parts[i].sent
		}
		if !sent || c.retryLost(now, number) {
			return
		}
	}
	c.giveUp(now, number, wire.Timeout)
}
