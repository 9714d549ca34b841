package client

import (
	"slices"

	"hotslot/sim"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// followRedirect resends a command to the node named in its MOVED or ASK reply.
// MOVED may also update the slot map, whereas ASK applies to this command only.
func (c *Client) followRedirect(now sim.Time, k call, ref sim.Ref, m *wire.Message) {
	// MOVED can update an address. That may fail other commands of k, so it is handled last.
	defer c.leaveOldAddresses(now, m.Process, c.router.maps[m.Process].addresses)
	recorder := k.gen().recorder
	recorder.RecordError(now, m.Status)
	m.Flags &^= wire.FlagReadonly | wire.FlagAsking
	unknown := c.isUnknownNode(k, m.To)
	address := c.redirectAddress(m)
	switch {
	case m.Status == wire.Moved && unknown: // the slot map stays as it is
	case m.Status == wire.Moved:
		c.router.applyMoved(m.Process, m.Slot, m.To, address, c.cfg.OnMoved)
	case c.cfg.Asking == AskingNever, c.cfg.Asking == AskingOnce && c.asking.omits(now, m):
		m.Flags |= wire.FlagSkipAsking
	default:
		m.Flags |= wire.FlagAsking
		if recorder.Measuring(now) {
			recorder.Measured.Commands[m.Command.Kind()]++
		}
	}
	c.refresher.noteError(now, m.Process, m.Status, m.From, 0)
	c.leavePipeline(now, k, m)

	if unknown || c.cfg.RetryDelays.Has(m.Status) {
		c.delayRedirect(now, k, address, ref, m)
		return
	}
	target, p := sim.ActorID(m.To), &k.parts()[m.Part]
	p.hops++
	p.inFlight = false
	m.Hops, m.Status, m.Next = p.hops, wire.OK, ref
	k.addPipeline(target)
	k.joinPipeline(p)
	c.send(now, k, target, address, ref, m)
}

// delayRedirect suspends a redirected command for its entry in Config.RetryDelays, if any. The timer
// remembers the redirect and whether to send ASKING.
func (c *Client) delayRedirect(now sim.Time, k call, address wire.Address, ref sim.Ref, m *wire.Message) {
	reply := *m
	p := k.suspend(m.Part, ref, m)
	p.redirecting = true
	m.Status, m.To, m.Flags = reply.Status, reply.To, reply.Flags&(wire.FlagAsking|wire.FlagSkipAsking)
	m.Arg = uint32(address)
	at := now
	if c.cfg.RetryDelays.Has(reply.Status) {
		at = now.Add(c.retries.delayAfter(reply.Status, p.hops, m.DrawIndex()))
	}
	c.sched.Post(at, c.id, ref)
}

// resumeRedirect handles a timer created by delayRedirect.
func (c *Client) resumeRedirect(now sim.Time, k call, ref sim.Ref, m *wire.Message) {
	if c.isUnknownNode(k, m.To) {
		c.awaitDiscovery(now, k, ref, m)
		return
	}
	p, asking, address := &k.parts()[m.Part], m.Flags, wire.Address(m.Arg)
	p.node, p.toReplica = sim.ActorID(m.To), false
	p.redirecting = false
	c.newAttempt(k, m.Part, ref, m)
	m.Flags |= asking
	c.send(now, k, p.node, address, ref, m)
}

// isUnknownNode reports whether Config.KnownNodesOnly keeps k from following a redirect to node. It models
// ClusterConnectionManager.getEntry in Redisson, which has a pool for each primary with slots and, if it reads
// from replicas, for their replicas. A stateless client has no lasting slot map, so it knows every node.
//
// Writes cannot use a replica's pool. In Redisson they can, but MasterSlaveEntry.releaseWrite does not return
// the connection to that pool, so only the first 64 writes after a manual failover get through.
func (c *Client) isUnknownNode(k call, node slots.Owner) bool {
	if !c.cfg.KnownNodesOnly || c.cfg.Stateless {
		return false
	}
	m := &c.router.maps[k.op.process]
	if primary := m.primaryOf[node]; primary != slots.None && !c.router.primaryOnly && !k.op.Command.NeedsPrimary() {
		return !m.hasSlots[node] && !m.hasSlots[primary]
	}
	return !m.hasSlots[node]
}

// awaitDiscovery handles the timer of a redirect to an unknown node. It sets the timer again, which uses up
// a retry, or fails k if none is left. Nothing is sent, so the metrics do not count that retry.
func (c *Client) awaitDiscovery(now sim.Time, k call, ref sim.Ref, m *wire.Message) {
	timer := *m
	if !c.retries.hasRetriesLeft(&k.parts()[m.Part]) {
		c.abort(now, k, timer.Status)
		c.sched.Free(ref)
		c.calls.unref(k)
		return
	}
	p := k.suspend(timer.Part, ref, m)
	p.retries++
	m.Status, m.To, m.Flags, m.Arg = timer.Status, timer.To, timer.Flags, timer.Arg
	c.sched.Post(now.Add(c.retries.backoff(p.retries, m.DrawIndex())), c.id, ref)
}

// An askingLog implements [AskingOnce]. It lists the ASKING commands sent at the current time.
type askingLog struct {
	at   sim.Time
	sent []askRoute
}

// An askRoute identifies commands that were redirected together.
type askRoute struct {
	conn   uint32 // connection on which the ASK replies arrived
	target slots.Owner
}

// omits reports whether the client resends m without ASKING. That happens if, on this or
// an earlier redirect, it sent ASKING for another command redirected together with m.
func (l *askingLog) omits(now sim.Time, m *wire.Message) bool {
	if m.Flags&wire.FlagSkipAsking != 0 {
		return true
	}
	if now != l.at {
		l.at, l.sent = now, l.sent[:0]
	}
	route := askRoute{m.Conn, m.To}
	if m.Conn != privateConn && slices.Contains(l.sent, route) {
		return true
	}
	l.sent = append(l.sent, route)
	return false
}
