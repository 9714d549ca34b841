package client

import (
	"slices"
	"time"

	"hotslot/sim"
	"hotslot/sim/wire"
)

// A downLink is the state of a process that has lost its connection to a node.
type downLink struct {
	attempts       uint16   // consecutive failures, with WhenDisconnected set to Wait
	since          sim.Time // when the connection was lost, or when the outage last triggered a refresh
	attemptsBefore uint16   // the value of attempts at that time
	nextAttempt    sim.Time
}

// A linkTable tracks which nodes each process is disconnected from. Only the
// Detour and Wait policies need it.
type linkTable struct {
	detours, waits bool                        // Config.WhenDisconnected
	reconnects     bool                        // in the background; see Config.ReconnectTick
	byProcess      []map[sim.ActorID]*downLink // never iterated over
}

func newLinkTable(cfg *Config) linkTable {
	return linkTable{detours: cfg.WhenDisconnected == Detour, waits: cfg.WhenDisconnected == Wait,
		reconnects: cfg.WhenDisconnected == Wait && cfg.ReconnectTick > 0,
		byProcess:  make([]map[sim.ActorID]*downLink, cfg.Processes)}
}

func (t *linkTable) enabled() bool { return t.detours || t.waits }

// down returns the state of a lost connection, or nil if the process is connected to node.
func (t *linkTable) down(process uint16, node sim.ActorID) *downLink {
	return t.byProcess[process][node]
}

// inBackoff reports whether a process is waiting to reconnect to node.
func (t *linkTable) inBackoff(now sim.Time, process uint16, node sim.ActorID) bool {
	l := t.down(process, node)
	return l != nil && now < l.nextAttempt
}

// markDown records that a connection is lost, if that is not known yet, and returns its state.
func (t *linkTable) markDown(now sim.Time, process uint16, node sim.ActorID) *downLink {
	if t.down(process, node) == nil {
		if t.byProcess[process] == nil {
			t.byProcess[process] = map[sim.ActorID]*downLink{}
		}
		t.byProcess[process][node] = &downLink{since: now, nextAttempt: now}
	}
	return t.down(process, node)
}

func (t *linkTable) markUp(process uint16, node sim.ActorID) { delete(t.byProcess[process], node) }

func (t *linkTable) markAllUp(process uint16) { clear(t.byProcess[process]) }

// noteDisconnect records that node refused or reset a process's connection, and
// reports whether commands should wait for a reconnect. If so, the process
// reloads its slot map once the outage has outlasted the delay of the
// CONNECTION trigger.
func (c *Client) noteDisconnect(now sim.Time, process uint16, node sim.ActorID) (wait bool) {
	if !c.links.enabled() {
		return false
	}
	l := c.links.markDown(now, process, node)
	if !c.links.waits || now < l.nextAttempt {
		return c.links.waits
	}
	l.attempts++
	l.nextAttempt = now.Add(max(minRedialDelay, c.retries.backoff(l.attempts, uint64(process)<<32|uint64(node))))
	if c.links.reconnects {
		l.nextAttempt = nextTick(l.nextAttempt, c.cfg.ReconnectTick)
		c.scheduleReconnect(l.nextAttempt, process, node)
	}
	delay, fired := c.refresher.countError(process, wire.ConnectionError, 0)
	if fired && c.outageLength(now, process, node) >= delay {
		l.since, l.attemptsBefore = now, l.attempts
		c.refresher.request(now, now, process, wire.ConnectionError, node)
	}
	return true
}

// stopsWaiting reports whether the latest failed attempt to connect to node fails the commands that waited for it. It
// models maxRetriesPerRequest in closeHandler of ioredis, which counts per connection and not per command.
func (c *Client) stopsWaiting(process uint16, node sim.ActorID) bool {
	return c.cfg.RetriesLimitWait && int(c.links.down(process, node).attempts)%(c.cfg.Retries+1) == 0
}

// outageLength returns how long a process has been disconnected from node, as the delay of the CONNECTION trigger
// counts it. With Config.ReconnectTick, that delay stands for a number of attempts, which take a tick each if they
// are refused. Attempts that run into the connect timeout count no more.
func (c *Client) outageLength(now sim.Time, process uint16, node sim.ActorID) time.Duration {
	l := c.links.down(process, node)
	if c.links.reconnects && c.hasOldAddress(process, node) {
		return time.Duration(l.attempts-l.attemptsBefore) * c.cfg.ReconnectTick
	}
	return now.Sub(l.since)
}

// awaitReconnect suspends command m until its process next tries to connect to
// node, or until Pool.WaitTimeout runs out.
func (c *Client) awaitReconnect(now sim.Time, k call, node sim.ActorID, ref sim.Ref, m *wire.Message) {
	p := k.suspend(m.Part, ref, m)
	p.node, p.reconnecting = node, true
	p.reconnects++
	c.calls.markSent(k)
	if p.firstSent == 0 {
		p.firstSent = now
	}
	at := min(c.links.down(k.op.process, node).nextAttempt, c.reconnectDeadline(p))
	c.sched.Post(max(at, now), c.id, ref)
}

// reconnectDeadline returns the time at which p stops waiting for a reconnect, or sim.Never.
func (c *Client) reconnectDeadline(p *part) sim.Time {
	if c.cfg.Pool.WaitTimeout == 0 {
		return sim.Never
	}
	return p.start.Add(c.cfg.Pool.WaitTimeout)
}

// slotMapLoaded is called after a process has received a new slot map.
func (c *Client) slotMapLoaded(now sim.Time, process uint16, before slotMap) {
	c.Processors.run(now, process, c.cfg.CPUPerSlotMap)
	c.leaveOldAddresses(now, process, before.addresses)
	if c.shape.Sentinels > 0 && before.onlyPrimary() != c.router.maps[process].onlyPrimary() {
		c.leavePrimary(now, process, before.onlyPrimary())
	}
	if c.cfg.CloseStaleConnections {
		c.closeStaleConnections(now, process)
	}
	if c.links.detours {
		c.links.markAllUp(process) // the library reconnects to every node in the new map
	}
}

// closeStaleConnections implements Config.CloseStaleConnections for one process.
func (c *Client) closeStaleConnections(now sim.Time, process uint16) {
	isListed := c.router.maps[process].listed
	// Until a failover, a process may reload the same map thousands of times while its calls pile up.
	if !slices.Contains(isListed, false) && len(c.links.byProcess[process]) == 0 {
		return
	}
	isStale := func(p *part, node sim.ActorID) bool {
		awaitsFailover := c.shape.Sentinels > 0 && !p.toReplica // see leavePrimary
		return !awaitsFailover && (c.links.down(process, node) != nil || !isListed[node])
	}
	for k := range c.calls.outstanding(process) {
		c.failPartsFor(now, k, isStale)
	}
}

// failPartsFor fails the commands of k for the nodes whose connections the process closes. Commands that
// were in flight may be retried.
func (c *Client) failPartsFor(now sim.Time, k call, closes func(p *part, node sim.ActorID) bool) {
	process := k.op.process
	for i := range k.parts() {
		p := &k.parts()[i]
		node := p.node
		if p.inFlight {
			node = k.pipelines()[p.pipeline].node
		} else if !p.reconnecting {
			continue
		}
		if !closes(p, node) {
			continue
		}
		if p.inFlight {
			c.refresher.noteError(now, process, wire.ConnectionError, node, p.retries)
		}
		if !p.inFlight || !c.retries.mayRetry(&k.op, p, wire.ConnectionError) {
			c.abort(now, k, wire.ConnectionError)
			return
		}
		ref, m := c.newMessage(k)
		c.scheduleRetry(now, k, uint16(i), wire.ConnectionError, ref, m)
	}
}
