package client

import (
	"cmp"
	"time"

	"hotslot/sim"
	"hotslot/sim/network"
	"hotslot/sim/wire"
)

// This file handles commands and queries for an address that a node no longer has. Nothing answers them, not even
// with a refusal, so they never enter the network or a pool. They wait until the library would give up connecting.

// OldAddressUse summarizes the commands that processes have sent to old addresses.
type OldAddressUse struct {
	Commands    uint64 // each counts once, however often it is retried
	First, Last sim.Time
	Nodes       sim.Bitset[uint32]
}

// OldAddressUse returns the commands that have been sent to old addresses so far.
func (c *Client) OldAddressUse() OldAddressUse { return c.oldAddresses.use }

// An oldAddressLog holds the state that a client needs only after a node has lost its address.
type oldAddressLog struct {
	use OldAddressUse
	// attemptEnds holds the end of the latest attempt to connect to each old address. It is never iterated over.
	attemptEnds map[endpoint]sim.Time
}

// An endpoint is the address to which a process connects.
type endpoint struct {
	process uint16
	node    sim.ActorID
	address wire.Address
}

// oldAddressTimeout returns how long it takes to give up connecting to an address at which nothing answers.
func (c *Config) oldAddressTimeout() time.Duration {
	attempt := cmp.Or(c.Pool.ConnectTimeout, c.OldAddressTimeout, c.dialTimeout())
	return attempt + time.Duration(c.Pool.ConnectRetries)*(c.Pool.Backoff+attempt)
}

// addressOf returns the address of node in the slot map that k uses.
func (c *Client) addressOf(k call, node sim.ActorID) wire.Address {
	if c.cfg.Stateless {
		return k.batch().slotMap.addresses.Of(node)
	}
	return c.router.maps[k.op.process].addresses.Of(node)
}

// hasOldAddress reports whether the slot map of a process has an old address for node.
func (c *Client) hasOldAddress(process uint16, node sim.ActorID) bool {
	return !c.cfg.Stateless && c.net.Addresses.IsOld(node, c.router.maps[process].addresses.Of(node))
}

// redirectAddress returns the address in a MOVED or ASK reply.
func (c *Client) redirectAddress(m *wire.Message) wire.Address {
	if !c.net.Addresses.Changed() {
		return 0
	}
	return c.refresher.views.Addresses(m.From).Of(sim.ActorID(m.To))
}

// refusesRedirect reports whether Config.KnownAddressesOnly keeps k from following the redirect in m
// (validateClusterNodeMembership in Lettuce).
func (c *Client) refusesRedirect(now sim.Time, k call, m *wire.Message) bool {
	node := sim.ActorID(m.To)
	refuses := c.cfg.KnownAddressesOnly && c.redirectAddress(m) != c.addressOf(k, node)
	if refuses {
		c.countOldAddress(now, k, m.Part, node)
	}
	return refuses
}

// countOldAddress records that an old address of node holds up the given part of k.
func (c *Client) countOldAddress(now sim.Time, k call, index uint16, node sim.ActorID) {
	p, use := &k.parts()[index], &c.oldAddresses.use
	if p.oldAddress {
		return
	}
	p.oldAddress = true
	if use.Commands == 0 {
		use.First = now
	}
	use.Commands++
	use.Last = now
	use.Nodes.Put(uint32(node), true)
}

// sendToOldAddress holds a chain of commands until their connection fails. On a shared connection they count as
// sent, so that their timeout runs. Otherwise it would start only once they had a connection.
func (c *Client) sendToOldAddress(now sim.Time, to endpoint, head sim.Ref) {
	k := c.calls.get(c.sched.At(head).Handle)
	isShared := c.sharesConns(k.gen())
	failsAt := c.oldAddresses.attemptEnd(now, &c.cfg, to, isShared)
	if isShared && c.net.Addresses.EndedInCrash(to.node, to.address) { // The connection still seems to be open.
		failsAt = now.Add(c.net.RetransmitLimit(c.sched.At(head)))
	}
	for ref, m := range chain(c.sched, head) {
		c.countOldAddress(now, k, m.Part, to.node)
		m.Kind, m.From, m.Next = wire.MsgNoAnswer, to.node, ref
		if isShared {
			m.Conn, m.Sent, m.FirstSent = privateConn, now, cmp.Or(m.FirstSent, now)
			c.markInFlight(now, m)
		}
		c.sched.Post(failsAt, c.id, ref)
	}
}

// attemptEnd returns when a process that needs a connection to an old address gives up.
//
// All users of a shared connection wait for the same attempt. With Pool.ConnectRetries, the first attempts use up
// the pool's allowance of failures, and later commands fail at once (dialErrorsNum in go-redis).
func (log *oldAddressLog) attemptEnd(now sim.Time, cfg *Config, to endpoint, isShared bool) sim.Time {
	if log.attemptEnds == nil {
		log.attemptEnds = map[endpoint]sim.Time{}
	}
	end, hasTried := log.attemptEnds[to]
	switch {
	case hasTried && cfg.Pool.ConnectRetries > 0:
		return max(end, now.Add(rejectionTime))
	case end <= now || !isShared:
		log.attemptEnds[to] = now.Add(cfg.oldAddressTimeout())
	}
	return log.attemptEnds[to]
}

// handleNoAnswer fails a command that sendToOldAddress has held.
func (c *Client) handleNoAnswer(now sim.Time, ref sim.Ref, m *wire.Message) {
	if k := c.calls.get(m.Handle); !c.sharesConns(k.gen()) {
		c.failUnsent(now, m.From, ref, wire.Timeout)
		return
	}
	m.Status = wire.ConnectionError
	c.handleReply(now, ref, m)
}

// redirectWaiters hands the commands that wait in a pool for an old address to sendToOldAddress, so that they do not
// get a connection to the new one.
func (c *Client) redirectWaiters(at sim.Time, process uint16, node sim.ActorID) {
	to := endpoint{process, node, c.net.Addresses.Current().Of(node) - 1}
	for p := c.pools.get(process, node); p.hasWaiters(); {
		switch head := p.popWaiter(); {
		case c.dropIfAbandoned(head):
		case c.sched.At(head).Handle == noCall:
			c.refresher.failQuery(at, node, head)
		default:
			c.sendToOldAddress(at, to, head)
		}
	}
}

// leaveOldAddresses drops the shared connections to the addresses that a process has just replaced. Their commands
// fail or are retried, and the connections to the new addresses start without a backoff.
func (c *Client) leaveOldAddresses(now sim.Time, process uint16, before wire.Addresses) {
	if c.router.maps[process].addresses == before {
		return
	}
	hasMoved := func(node sim.ActorID) bool { return before.Of(node) != c.router.maps[process].addresses.Of(node) }
	for node := range sim.ActorID(c.router.nodes) {
		if hasMoved(node) {
			c.links.markUp(process, node)
		}
	}
	for k := range c.calls.outstanding(process) {
		c.failPartsFor(now, k, func(p *part, node sim.ActorID) bool {
			// A command that has followed a redirect to the new address has a connection.
			isWaiting := p.reconnecting || p.oldAddress && k.pipelines()[p.pipeline].conn == privateConn
			isStranded := isWaiting || c.net.Addresses.EndedInCrash(node, before.Of(node))
			return c.sharesConns(k.gen()) && hasMoved(node) && isStranded
		})
	}
}

// seedAddress returns the address at which the application's configuration finds node.
func (c *Config) seedAddress(net *network.Network, node sim.ActorID) wire.Address {
	if c.SeedNodes == SeedsByName {
		return net.Addresses.Current().Of(node)
	}
	return 0
}

// rediscover replaces the addresses that a process knew before its restart. It finds the current ones if any of its
// seed nodes answers.
func (c *Client) rediscover(process uint16) {
	m := &c.router.maps[process]
	m.addresses = wire.Addresses{}
	for _, node := range c.router.seedNodes {
		if c.net.IsRunning(node) && !c.net.Addresses.IsOld(node, c.cfg.seedAddress(c.net, node)) {
			m.addresses = c.refresher.views.Addresses(node)
			return
		}
	}
}

// queryAt sends a query on a private connection to an address of node.
func (r *refresher) queryAt(now sim.Time, node sim.ActorID, address wire.Address, ref sim.Ref) {
	if r.net.Addresses.IsOld(node, address) {
		r.failQuery(now.Add(r.cfg.oldAddressTimeout()), node, ref)
	} else {
		r.net.ToNode(now, node, ref, r.sched.At(ref))
	}
}

// failQuery answers a query to node with a connection error at the given time.
func (r *refresher) failQuery(at sim.Time, node sim.ActorID, ref sim.Ref) {
	m := r.sched.At(ref)
	m.Kind, m.Status, m.From = wire.MsgReply, wire.ConnectionError, node
	r.sched.Post(at, r.actor, ref)
}

// queryOldAddress handles a query of the current round to an old address. The round waits for the query to fail,
// unless the library has one timeout for both connecting and querying.
func (r *refresher) queryOldAddress(now sim.Time, to endpoint, ref sim.Ref) {
	s, failsAt := &r.states[to.process], now.Add(r.cfg.oldAddressTimeout())
	switch connectsFirst := r.cfg.RefreshConnectsFirst; {
	case connectsFirst && !s.connecting:
		// The node has gone since its handshake, and the query waits for a reconnect as any command would.
		failsAt = now.Add(cmp.Or(r.cfg.Timeout, r.cfg.Deadline, r.cfg.oldAddressTimeout()))
	case !connectsFirst && !r.cfg.Pipelined:
		failsAt = r.oldAddresses.attemptEnd(now, r.cfg, to, false)
	}
	if r.cfg.RefreshConnectsFirst || !r.cfg.Pipelined {
		s.round.waitsUntil = max(s.round.waitsUntil, failsAt)
	}
	r.failQuery(failsAt, to.node, ref)
}

// queryNextSeed starts a round that asks the next untried seed node, and reports whether there was one. A name counts
// as one seed, and leads to any running node. As long as no address has changed, the seeds are among the known nodes.
func (r *refresher) queryNextSeed(now sim.Time, process uint16) bool {
	s, seeds := &r.states[process], r.router.seedNodes
	if r.cfg.ForgetsSeeds || !r.net.Addresses.Changed() {
		return false
	}
	if r.cfg.SeedNodes == SeedsByName {
		seeds = r.resolveName(process)
	}
	if s.sources.triedSeeds >= len(seeds) {
		return false
	}
	node := seeds[s.sources.triedSeeds]
	s.sources.triedSeeds++
	s.sources.tried-- // this round does not use up a node from the list
	r.startRound(now, process, 1)
	r.sendQueryTo(now, endpoint{process, node, r.cfg.seedAddress(r.net, node)}, r.command)
	return true
}

// resolveName returns one running node, chosen at random, or nil if there is none.
func (r *refresher) resolveName(process uint16) []sim.ActorID {
	start := sim.Below(r.draws.source.Sub(int(process)).At(r.states[process].queries), r.router.nodes)
	for i := range r.router.nodes {
		if node := sim.ActorID((start + i) % r.router.nodes); r.net.IsRunning(node) {
			return []sim.ActorID{node}
		}
	}
	return nil
}
