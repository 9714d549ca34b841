package client

import (
	"hotslot/sim"
	"hotslot/sim/cache"
	"hotslot/sim/clientstats"
	"hotslot/sim/wire"
)

// TryComplete implements [network.Completer]. The network calls it when a reply leaves its
// node, with the time at which the reply will arrive. Most replies need no action beyond
// completing their command, so TryComplete records them right away and saves an event. It
// returns false if the reply must be delivered to Wake instead.
func (c *Client) TryComplete(at sim.Time, m *wire.Message) bool {
	if !isOperation(m) {
		return false
	}
	switch k := c.calls.get(m.Handle); {
	case k.isLate(at, m):
		if c.breaksSharedConn(k, m) {
			return false
		}
		c.dropLateReply(k, m)
	case c.needsAction(k, m):
		return false
	default:
		c.completeCommand(at, k, m)
	}
	return true
}

// PrefetchReply implements [network.Prefetcher].
func (c *Client) PrefetchReply(node sim.ActorID, m *wire.Message) {
	if isOperation(m) && m.Handle != noCall {
		sim.Prefetch(c.calls.get(m.Handle).callState)
		c.pools.prefetch(m.Process, node)
	}
}

// isOperation reports whether m is an application's command, as opposed to a
// topology query, handshake or invalidation.
func isOperation(m *wire.Message) bool { return m.Command.IsApplication() }

// needsAction reports whether reply m may cause the process to do something
// when it arrives, such as send a command or update its cache.
func (c *Client) needsAction(k call, m *wire.Message) bool {
	if m.Flags&wire.FlagCached != 0 {
		return true
	}
	switch m.Status {
	case wire.OK:
		return k.mayContinue()
	case wire.Moved, wire.Ask, wire.TryAgain:
		return true
	}
	return c.retries.retryable[m.Status] || c.refresher.triggers.enabled(m.Status) ||
		c.links.enabled() && m.Status == wire.ConnectionError
}

// breaksSharedConn reports whether reply m is the failure of a shared connection. A process notices that even if all
// commands on the connection have timed out.
func (c *Client) breaksSharedConn(k call, m *wire.Message) bool {
	return m.Status == wire.ConnectionError && m.Conn != privateConn && c.sharesConns(k.gen())
}

// handleReply processes a reply at its arrival time.
func (c *Client) handleReply(now sim.Time, ref sim.Ref, m *wire.Message) {
	switch k := c.calls.get(m.Handle); {
	case k.isLate(now, m):
		if c.breaksSharedConn(k, m) {
			c.noteError(now, m, 0)
		}
		c.dropLateReply(k, m)
		c.sched.Free(ref)
	case m.Status == wire.OK:
		c.completeCommand(now, k, m)
		c.sched.Free(ref)
	case (m.Status == wire.Moved || m.Status == wire.Ask) && c.retries.mayRedirect(&k.parts()[m.Part]) &&
		!c.refusesRedirect(now, k, m):
		c.followRedirect(now, k, ref, m)
	default:
		c.handleError(now, k, ref, m)
	}
}

// completeCommand records the final reply to a command, and ends the call if
// that was its last command. The caller must free m.
func (c *Client) completeCommand(at sim.Time, k call, m *wire.Message) {
	recorder := k.gen().recorder
	if m.Status != wire.OK {
		recorder.RecordError(at, m.Status)
	} else if m.Flags&wire.FlagUnreplicated != 0 {
		for n := range recorder.Tallies.At(at) {
			n.WaitTimeouts++
		}
	}
	if k.op.gather != 0 && m.Status == wire.OK {
		c.LocalCache.Receive(k.op.gather, m)
	}
	c.leavePipeline(at, k, m)
	k.messages--
	k.parts()[m.Part].inFlight = false

	end := &c.end
	measureCommand(at, m, end)
	if c.balancer != nil {
		c.balancer.AddProxyTime(m, end)
	}
	if k.batched {
		if !c.advanceBatch(k, m, end) {
			return
		}
		*end = k.batch().result
	}
	c.endCall(k, end, m)
}

// measureCommand fills in an Outcome with the result and latency breakdown of reply m.
func measureCommand(at sim.Time, m *wire.Message, end *clientstats.Outcome) {
	end.At, end.Verdict = at, m.Status
	end.Commands = uint32(m.Hops) + 1
	end.RoundTrips = end.Commands
	b := &end.Breakdown
	b.Client = m.FirstSent.Sub(m.Start)
	b.Redirect = m.Sent.Sub(m.FirstSent)
	b.Network = at.Sub(m.Sent) - m.QueueTime - m.ExecTime
	b.ServerWait, b.Execution, b.Proxy = m.QueueTime, m.ExecTime, 0
}

// leavePipeline removes an answered command from its pipeline. Once every
// command is answered, the connection returns to its pool as of the latest reply.
func (c *Client) leavePipeline(at sim.Time, k call, m *wire.Message) {
	if c.links.enabled() && m.Status < wire.ConnectionError {
		c.links.markUp(m.Process, m.From)
	}
	pl := &k.pipelines()[k.parts()[m.Part].pipeline]
	pl.pending--
	pl.lastReply = max(pl.lastReply, at)
	pl.broken = pl.broken || m.Status == wire.ConnectionError
	if pl.pending == 0 && m.Conn != privateConn && !c.sharesConns(k.gen()) {
		c.pools.giveBackFrom(m.ID.Workload(), pl.lastReply, m.Process, m.From, m.Conn, pl.broken)
	}
}

// endCall ends k with the given result. reply is the reply that completed it, or
// nil if the process gave up.
func (c *Client) endCall(k call, end *clientstats.Outcome, reply *wire.Message) {
	end.Start, end.Kind = k.start, k.op.Kind
	if k.batched {
		end.Commands += uint32(k.batch().lookups)
		end.RoundTrips += uint32(k.batch().lookups)
	}
	if end.Verdict != wire.OK {
		c.reportFailure(end.At, k, end.Verdict, reply)
	}
	k.live = false
	switch op := k.operation(); {
	case op.gen.consumers != nil:
		op.gen.consumers.finish(op.ID, end, reply)
	case c.LocalCache != nil:
		c.LocalCache.Complete(op.cacheRequest(), end, reply)
	default:
		c.finish(&op, end, cache.Value{})
	}
	c.calls.recycle(k)
}

// finish returns the result of op to the application and records it.
func (c *Client) finish(op *operation, end *clientstats.Outcome, v cache.Value) {
	if c.relay != nil {
		c.relay.Complete(op.relayedRequest, end, v)
	}
	if end.Kind == wire.WriteOp && end.Verdict == wire.OK && c.OnWrite != nil && !op.background && !v.Refused {
		c.OnWrite(op.Op, v.Buffered)
	}
	op.gen.recorder.End(end)
	if !v.Queued {
		op.gen.endJobOp(op.ID.Number(), end.At)
	}
	if len(op.gen.workers) > 0 {
		c.closedLoop.opFinished(op, end)
	}
}
