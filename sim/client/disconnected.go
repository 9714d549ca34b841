package client

import (
	"slices"

	"hotslot/sim"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// A link is what a process knows of its connection to a node, if WhenDisconnected depends on it.
type link struct {
	down  bool     // the node has refused or broken it
	tries uint16   // attempts to connect again, all of which have failed
	since sim.Time // when it was lost, or when the slot map was loaded for that reason last
	next  sim.Time // when the process tries again
}

// links are the connections of all processes to all nodes; none if it does not matter whether they are there.
type links struct {
	*Client
	all []link // by process and node
}

// of returns what a process knows of its connection to a node.
func (c *links) of(process uint16, node sim.ActorID) *link {
	return &c.all[int(process)*c.Nodes()+int(node)]
}

// disconnected notes that a node has refused or broken the connection of a process, and reports whether commands wait
// until it is there again. The slot map is loaded if attempts to connect have failed for as long as a CONNECTION error
// may last.
func (c *links) disconnected(now sim.Time, process uint16, node sim.ActorID) (wait bool) {
	if c.all == nil {
		return false
	}
	l := c.of(process, node)
	if !l.down {
		*l = link{down: true, since: now, next: now}
	}
	if c.WhenDisconnected != Wait || now < l.next {
		return c.WhenDisconnected == Wait
	}
	l.tries++
	l.next = now.Add(max(pauseMin, c.retries.backoff(l.tries, uint64(process)<<32|uint64(node))))
	if delay, is := c.refresher.caused(process, wire.Connection, 0); is && now >= l.since.Add(delay) {
		l.since = now
		c.refresher.loadAt(now, now, process, wire.Connection, node)
	}
	return true
}

// queue puts a command aside until its process tries to connect to the node again, or has let it wait for too long.
func (c *links) queue(now sim.Time, node sim.ActorID, ref sim.Ref, m *wire.Message) {
	at := c.of(m.Process, node).next
	p := c.setAside(m.Call, m.Part, ref, m)
	p.node, p.waits = node, true
	if p.sentFirst == 0 {
		p.sentFirst = now
	}
	if c.Pool.Wait > 0 {
		at = min(at, p.start.Add(c.Pool.Wait))
	}
	c.sched.Post(max(at, now), c.id, ref)
}

// queued puts a chain of commands aside if their process is not connected to the node, and reports whether it does.
func (c *links) queued(now sim.Time, node sim.ActorID, ref sim.Ref, m *wire.Message) bool {
	if c.WhenDisconnected != Wait || m.Call == 0 {
		return false
	}
	if l := c.of(m.Process, node); !l.down || now >= l.next {
		return false
	}
	for ref, m := range chain(c.sched, ref) {
		k := &c.calls.All[m.Call]
		k.pipelines[k.parts[m.Part].pipeline].waiting--
		c.queue(now, node, ref, m)
	}
	return true
}

// overdue reports whether a command has waited for its node for as long as it may.
func (c *links) overdue(now sim.Time, p *part) bool {
	return p.waits && c.Pool.Wait > 0 && now >= p.start.Add(c.Pool.Wait)
}

// detour returns any primary that a process knows, for a command whose node is disconnected.
func (c *links) detour(k *call, p *part) sim.ActorID {
	roles, primaries := c.processes[k.process].roles, 0
	for _, node := range roles.known {
		if roles.isPrimary(node) {
			primaries++
		}
	}
	left := sim.Below(c.router.draws.stranger.At(uint64(k.op.ID)<<8^uint64(p.hops)), max(1, primaries))
	for _, node := range roles.known {
		if roles.isPrimary(node) {
			if left == 0 {
				return node
			}
			left--
		}
	}
	return p.node
}

// closeRemoved closes the connections of a process to nodes that its new slot map lacks, or that are disconnected. All
// commands fail that wait for those nodes or their answers; what was sent may be tried again.
func (c *links) closeRemoved(now sim.Time, process uint16) {
	for number := range c.calls.All {
		k := &c.calls.All[number]
		if !k.live || k.process != int(process) {
			continue
		}
		for i := range k.parts {
			p := &k.parts[i]
			node := p.node
			if p.sent {
				node = k.pipelines[p.pipeline].node
			}
			if !p.sent && !p.waits || !c.removed(process, node) {
				continue
			}
			if p.sent {
				c.refresher.want(now, process, wire.Connection, node, p.tries)
			}
			if !p.sent || !c.retries.may(wire.Connection, k, uint16(i)) {
				c.giveUp(now, uint32(number), wire.Connection)
				break
			}
			ref, m := c.sched.New()
			k.waiting++
			c.putOff(now, uint32(number), uint16(i), wire.Connection, ref, m)
		}
	}
}

// removed reports whether the slot map of a process lacks a node, or the node is disconnected.
func (c *links) removed(process uint16, node sim.ActorID) bool {
	p := &c.processes[process]
	return c.all != nil && c.of(process, node).down ||
		p.primaryOf[node] == slots.None && !slices.Contains(p.table[:], slots.Owner(node))
}
