package client

import (
	"time"

	"hotslot/sim"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// This file implements Config.ReconnectTick, which models Lettuce's ConnectionWatchdog. A process
// notices at once that a connection is closed, and restores it even if no command is waiting.

// connectionReset is called when a node closes its connections. A process is connected to all
// primaries, and to the replicas if it reads from them.
func (c *Client) connectionReset(at sim.Time, process int, node sim.ActorID) {
	roles := c.router.maps[process].roles
	known := int(node) < c.shape.Nodes() && roles.primaryOf[node] != slots.None
	if known && (roles.isPrimary(node) || !c.router.primaryOnly) {
		c.scheduleReconnect(at, uint16(process), node)
	}
}

func (c *Client) scheduleReconnect(at sim.Time, process uint16, node sim.ActorID) {
	c.refresher.setTimer(at, wire.Message{Process: process, Part: reconnectTag, From: node})
}

// nextTick returns the first tick of a timer with the given period after t.
func nextTick(t sim.Time, period time.Duration) sim.Time {
	return t.Add(period - time.Duration(t)%period)
}

// handleReconnect handles the timer of a connection attempt, or the reply to its handshake.
func (c *Client) handleReconnect(now sim.Time, m wire.Message) {
	switch {
	case m.Kind == wire.MsgRefresh:
		ref, query := c.refresher.newQuery(m.Process, handshake)
		query.Part = reconnectTag
		to := endpoint{m.Process, m.From, c.router.maps[m.Process].addresses.Of(m.From)}
		query.Arg = uint32(to.address)
		if c.net.Addresses.IsOld(to.node, to.address) {
			c.refresher.failQuery(c.oldAddresses.attemptEnd(now, &c.cfg, to, true), to.node, ref)
		} else {
			c.net.ToNode(now, to.node, ref, query)
		}
	case wire.Address(m.Arg) != c.router.maps[m.Process].addresses.Of(m.From): // The process has left that address.
	case m.Status == wire.ConnectionError:
		c.noteDisconnect(now, m.Process, m.From)
	default:
		c.links.markUp(m.Process, m.From)
	}
}

// avoidDisconnected reroutes a read from a disconnected node to the first connected replica of
// its shard, or else to the primary (PooledClusterConnectionProvider.getReadConnection).
func (c *Client) avoidDisconnected(m *slotMap, process uint16, slot slots.Slot, p *part) {
	primary := m.table[slot]
	if primary == slots.None || c.links.down(process, p.node) == nil {
		return
	}
	for _, replica := range m.replicas(primary) {
		if c.links.down(process, replica) == nil {
			p.node, p.toReplica = replica, true
			return
		}
	}
	if c.links.down(process, sim.ActorID(primary)) == nil {
		p.node, p.toReplica = sim.ActorID(primary), false
	}
}
