package client

import (
	"slices"

	"hotslot/sim"
	"hotslot/sim/cache"
	"hotslot/sim/wire"
)

// start begins an operation. Unless the cache layer takes it over, it becomes a call.
func (c *Client) start(now sim.Time, op *operation) {
	consumes := op.gen.consumers != nil
	if !consumes { // see consumerPool.finish
		op.gen.recorder.Begin(now)
	}
	if s := c.Samplers; s != nil && !op.background {
		s.keys = c.appendKeys(s.keys[:0], op)
		s.observe(op.ID, op.process, s.keys)
	}
	var gather cache.Gather
	if c.LocalCache != nil && !op.background && !consumes {
		var takesOver bool
		gather, takesOver = c.LocalCache.Intercept(now, op.cacheRequest(), &op.gen.Buffer)
		if takesOver {
			return
		}
	}
	k := c.calls.add(now, op)
	k.op.gather = gather
	if c.cfg.Deadline > 0 && !c.isExempt(op.gen, op.ID) {
		c.startDeadline(now, k)
	}
	if gather != 0 {
		b := k.startBatch()
		b.keys = c.LocalCache.AppendWanted(b.keys, gather)
	} else if op.Keys != 1 || op.Pages > 1 || op.gen.needsExpire(op.Command) || c.cfg.Stateless {
		b := k.startBatch()
		b.keys = c.appendKeys(b.keys, op)
	}
	if c.cfg.Stateless {
		ref, m := c.newMessage(k)
		c.sendLookup(now, k, lookupForCall, ref, m)
		return
	}
	c.sendCall(now, k)
}

// appendKeys appends the keys of op to buf and returns the result.
func (c *Client) appendKeys(buf []wire.KeyRef, op *operation) []wire.KeyRef {
	switch {
	case op.Keys == 1:
		return append(buf, wire.KeyRef{Key: op.Key, Slot: op.Slot})
	case c.relay != nil:
		return c.relay.Keys(op.relayedRequest, buf)
	}
	return op.gen.Source.Keys(op.Op, buf)
}

// sendCall splits k into commands, routes them, and sends those that need not wait for a reply.
func (c *Client) sendCall(now sim.Time, k call) {
	for range max(1, k.op.Pages) {
		k.split()
	}
	parts := k.parts()[k.partsSent:] // follow-up EXPIREs get new part numbers, and thus their own random draws
	for i := range parts {
		c.route(k, &parts[i])
	}
	if k.sequential() {
		c.sendPipeline(now, k)
		return
	}
	if len(parts) > 1 && k.gen().Batch.Split == SplitNode {
		slices.SortStableFunc(parts, func(a, b part) int { return int(a.node) - int(b.node) })
	}
	for int(k.partsSent) < len(k.parts()) {
		c.sendPipeline(now, k)
	}
}

// route chooses the node for p's next attempt.
func (c *Client) route(k call, p *part) {
	op := new(k.operation())
	slotMap := &c.router.maps[op.process]
	if c.cfg.Stateless {
		slotMap = &k.batch().slotMap
	}
	p.node, p.toReplica = c.router.target(slotMap, op, k.firstKey(p).Slot, p.retries)
	if len(c.failing) > 0 && c.router.mayUseReplica(op) {
		c.avoidFailing(slotMap, op, k.firstKey(p).Slot, p)
	}
	if c.links.reconnects && c.router.policy(op).UsesReplicas() && !op.Command.NeedsPrimary() {
		c.avoidDisconnected(slotMap, op.process, k.firstKey(p).Slot, p)
	}
	if c.links.detours && (p.retries > 0 || c.links.down(op.process, p.node) != nil) {
		p.node, p.toReplica = c.router.randomPrimary(op, p.hops, p.node), false
	}
}

// sendPipeline sends k's next unsent part. With SplitNode, the following parts
// for the same node go with it.
func (c *Client) sendPipeline(now sim.Time, k call) {
	node := k.parts()[k.partsSent].node
	k.addPipeline(node)
	head, first := c.nextCommand(now, k)
	last := first
	for int(k.partsSent) < len(k.parts()) && k.parts()[k.partsSent].node == node && k.gen().Batch.Split == SplitNode &&
		!k.sequential() {
		ref, m := c.nextCommand(now, k)
		last.Next, last = ref, m
	}
	c.send(now, k, node, c.addressOf(k, node), head, first)
}

// nextCommand returns a message for k's next unsent part and adds the part to the newest pipeline.
func (c *Client) nextCommand(now sim.Time, k call) (sim.Ref, *wire.Message) {
	p := &k.parts()[k.partsSent]
	p.start = k.start
	if k.batched && (k.batch().expiring || k.sequential() && k.partsSent > 0) {
		p.start = now
	}
	k.joinPipeline(p)
	ref, m := c.newMessage(k)
	c.encode(k, uint16(k.partsSent), ref, m)
	k.partsSent++
	return ref, m
}

// newMessage allocates an uninitialized message that counts as a reference to k.
func (c *Client) newMessage(k call) (sim.Ref, *wire.Message) {
	k.messages++
	return c.sched.New()
}

// encode overwrites m with the command for the given part of k.
func (c *Client) encode(k call, index uint16, ref sim.Ref, m *wire.Message) {
	op, gen, p := &k.op, k.gen(), &k.parts()[index]
	key := k.firstKey(p)
	*m = wire.Message{} // a literal with values would be built on the stack and copied, which is slower
	m.ID, m.Start, m.FirstSent = op.ID, p.start, p.firstSent
	m.Command = op.Command
	m.Size = int64(op.ValueBytes)
	m.TTL = op.TTL
	m.Flags = op.flags
	m.Arg = op.Count
	m.Key = key.Key
	m.Slot = key.Slot
	m.Keys = p.endKey - p.firstKey
	m.KeyLenDelta = gen.KeyLenDelta + op.ExtraBytes
	m.SetLength(op.Length)
	m.Process, m.Handle, m.Part, m.Hops, m.Next = op.process, k.id, index, p.hops, ref
	if op.WithScores {
		m.Flags |= wire.FlagWithScores
	}
	if p.crossSlot {
		m.Flags |= wire.FlagCrossSlot
	}
	if p.duplicate {
		m.Flags |= wire.FlagDuplicate
	}
	if p.toReplica {
		m.Flags |= wire.FlagReadonly
	}
	if c.relay != nil {
		m.Acks = c.sched.At(op.relayedRequest).Acks
	} else if gen.Acks > 0 && op.Command.Writes() {
		m.Acks = gen.Acks
	}
	if c.LocalCache != nil && !op.background && gen.consumers == nil {
		c.LocalCache.Annotate(&op.Op, m)
	}
}

// send finds a connection to an address of node for the chain of k's commands that starts with m.
func (c *Client) send(now sim.Time, k call, node sim.ActorID, address wire.Address, head sim.Ref, m *wire.Message) {
	switch gen := k.gen(); {
	case c.links.waits && c.links.inBackoff(now, m.Process, node):
		for ref, m := range chain(c.sched, head) {
			k.pipelines()[k.parts()[m.Part].pipeline].pending--
			if c.net.Addresses.IsOld(node, address) {
				c.countOldAddress(now, k, m.Part, node)
			}
			c.awaitReconnect(now, k, node, ref, m)
		}
	case c.net.Addresses.IsOld(node, address):
		c.sendToOldAddress(now, endpoint{m.Process, node, address}, head)
	case gen.consumers != nil:
		c.transmit(now, node, head, privateConn)
	case gen.firstConn != 0:
		c.transmit(now, node, head, gen.firstConn+uint32(gen.workerOf(m.ID)))
	case c.cfg.Pipelined:
		c.transmit(now, node, head, c.shared.pick(m.Process, node, m.ID))
	case c.usesPool(gen) || m.Next != head || m.SpansReads(): // A private connection has no query buffer.
		c.borrow(now, node, head, m)
	default:
		c.transmit(now, node, head, privateConn)
	}
}

// usesPool reports whether gen's connections need an identity, so that they can
// be limited, counted toward maxclients, and polled by the node in a stable order.
// gen is nil for topology queries.
func (c *Client) usesPool(gen *generator) bool {
	return c.cfg.Connections > 0 || c.net.Clients.Maxclients > 0 || gen != nil && gen.Pooled
}

// borrow sends the chain that starts with m on a pooled connection, as soon as one is available.
func (c *Client) borrow(now sim.Time, node sim.ActorID, head sim.Ref, m *wire.Message) {
	if c.cfg.Pool.LockDuringRefresh && c.refresher.block(now, node, head, m) {
		return
	}
	gen := c.generators[m.ID.Workload()]
	queued := c.pools.borrow(now, node, head, m, c.usesPool(gen))
	if gen == nil {
		return
	}
	for n := range gen.recorder.Tallies.At(now) {
		n.Borrows++
		if queued {
			n.PoolWaits++
		}
	}
}

// recordBlocked records that a refresh has blocked the chain that starts with m since the given time.
func (c *Client) recordBlocked(now, since sim.Time, m *wire.Message) {
	gen := c.generators[m.ID.Workload()]
	if gen == nil {
		return
	}
	for n := range gen.recorder.Tallies.At(now) {
		n.RefreshWaits++
		n.RefreshWaitTime += now.Sub(since)
	}
}

// transmit writes a chain of commands to a connection. They leave together, once
// the process has encoded all of them.
func (c *Client) transmit(now sim.Time, node sim.ActorID, head sim.Ref, conn uint32) {
	depart := now
	if c.Processors.enabled {
		for _, m := range chain(c.sched, head) {
			depart = max(depart, c.Processors.run(now, m.Process, c.Processors.commandCost(m)))
		}
	}
	if c.balancer != nil {
		node = c.balancer.Node(conn)
	}
	// Nodes track shared connections only if there are enough of them to exceed maxclients.
	mayRefuse := c.shared.perNode > 0 && c.shared.perNode > c.net.Clients.Limit()
	for ref, m := range chain(c.sched, head) {
		m.Conn = conn
		if m.Hops == 0 {
			m.FirstSent = depart
		}
		if m.Handle == noCall {
			c.refresher.gotConn(now, m.Process, node)
		} else {
			c.markInFlight(now, m)
		}
		if !mayRefuse || !c.UsesSharedConn(m) || !c.net.RejectIfFull(depart, node, ref, m) {
			c.net.ToNode(depart, node, ref, m)
		}
	}
}

// markInFlight records that command m is being transmitted and restarts its call's timeout.
func (c *Client) markInFlight(now sim.Time, m *wire.Message) {
	k := c.calls.get(m.Handle)
	p := &k.parts()[m.Part]
	p.inFlight, p.firstSent = true, m.FirstSent
	c.calls.markSent(k)
	k.pipelines()[p.pipeline].conn = m.Conn
	if c.cfg.Timeout > 0 {
		c.startTimeout(now, k)
	}
}

// UsesSharedConn reports whether m travels on a long-lived connection that carries
// several requests at once, rather than on a pooled or private one.
func (c *Client) UsesSharedConn(m *wire.Message) bool {
	return m.Conn != privateConn && c.sharesConns(c.generators[m.ID.Workload()])
}

func (c *Client) sharesConns(gen *generator) bool {
	return c.cfg.Pipelined || gen != nil && gen.firstConn != 0
}
