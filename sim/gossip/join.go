package gossip

import (
	"slices"
	"time"

	"hotslot/sim"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// Meet executes CLUSTER MEET with an address of peer. The next tick connects to peer and sends it a MEET packet.
// The peer remains in handshake until it replies.
//
// For a known peer, Redis starts a handshake, keeps only its address, and drops the duplicate. Here the address is
// updated at once, without that round trip.
func (b *bus) Meet(now sim.Time, peer slots.Owner, address wire.Address, out *Out) {
	b.enter(now, nil, out)
	if b.isKnown(peer) {
		b.updateAddress(peer, address, true)
		return
	}
	b.startHandshake(peer, address)
	b.set(peer, sendMeet)
	b.logEvent(wire.Event{Kind: wire.EventMeet, About: peer})
}

// startHandshake adds peer in the handshake state, unless it is already known
// (clusterStartHandshake).
func (b *bus) startHandshake(peer slots.Owner, address wire.Address) {
	if !b.isKnown(peer) {
		b.addNode(peer)
		b.setAddress(peer, address)
		b.setFlag(peer, Handshake, true)
		b.todo |= todoSave
	}
}

// meetAgain resends MEET to a node that has had no inbound link for longer than the handshake
// timeout, since it may not know about this node.
func (b *bus) meetAgain(node slots.Owner) {
	limit, times := b.handshakeTimeout(), b.timesOf(node)
	if b.flags[node]&(Handshake|sendMeet|PFAIL|FAIL) == 0 && b.peer[node].linkState == linkOpen &&
		b.nowMs-times.inboundLostAt > limit && b.nowMs-times.addedAt > limit && b.nowMs-times.metAt > limit {
		b.mutableTimes(node).metAt = b.nowMs
		b.send(node, b.newHeartbeat(Meet, node))
	}
}

// blacklistTTL is how long gossip is prevented from re-adding a forgotten node, in seconds
// (CLUSTER_BLACKLIST_TTL).
const blacklistTTL = 60

// A blacklistEntry holds a forgotten node and the last clock second of its ban.
type blacklistEntry struct {
	node  slots.Owner
	until int32
}

// clockSecond returns the time in whole seconds (server.unixtime). Because bans are counted in these, passing one on
// to another node does not shorten it.
func (b *bus) clockSecond() int32 { return int32(b.now / sim.Time(time.Second)) }

// Forget executes CLUSTER FORGET, deleting node and blacklisting it for one minute. A node
// refuses to forget itself, its primary, or an unknown node.
func (b *bus) Forget(now sim.Time, node slots.Owner, out *Out) {
	b.enter(now, nil, out)
	switch {
	case !b.isMember(node):
		b.refuse(wire.UnknownNode, node, 0)
	case node == b.self:
		b.refuse(wire.ForgetsSelf, node, 0)
	case b.peer[b.self].primary == node:
		b.refuse(wire.ForgetsPrimary, node, 0)
	default:
		b.blacklistNode(node, blacklistTTL)
	}
}

// blacklistNode deletes node and blacklists it for ttl seconds (clusterBlacklistAddNode).
func (b *bus) blacklistNode(node slots.Owner, ttl int32) {
	if !b.isMember(node) || node == b.self || b.peer[b.self].primary == node {
		return
	}
	b.blacklist = slices.DeleteFunc(b.blacklist, func(e blacklistEntry) bool {
		return e.node == node || e.until < b.clockSecond()
	})
	b.blacklist = append(b.blacklist, blacklistEntry{node, b.clockSecond() + ttl})
	b.deleteNode(node)
	b.todo |= todoUpdateState | todoSave
}

// isBlacklisted reports whether node has an unexpired blacklist entry
// (clusterBlacklistExists).
func (b *bus) isBlacklisted(node slots.Owner) bool {
	return slices.ContainsFunc(b.blacklist, func(e blacklistEntry) bool {
		return e.node == node && e.until >= b.clockSecond()
	})
}

// addForgotten attaches the unexpired blacklist entries to p (clusterMsgPingExtForgottenNode).
func (b *bus) addForgotten(p *Packet) {
	b.blacklist = slices.DeleteFunc(b.blacklist, func(e blacklistEntry) bool { return e.until < b.clockSecond() })
	for _, e := range b.blacklist {
		p.Forgotten = append(p.Forgotten, Forgotten{Node: e.node, TTL: e.until - b.clockSecond()})
	}
}

// readForgotten deletes and blacklists the forgotten nodes listed in p.
func (b *bus) readForgotten(p *Packet) {
	for _, f := range p.Forgotten {
		b.blacklistNode(f.Node, f.TTL)
	}
}

// deleteNode removes node along with its slots, migrations, failure reports and links (clusterDelNode).
// Its replicas are left without a primary.
func (b *bus) deleteNode(node slots.Owner) {
	b.freeLink(node)
	b.queueAction(Action{Kind: CloseInbound, Node: node})
	b.openSlots = slices.DeleteFunc(b.openSlots, func(o wire.OpenSlot) bool { return o.Peer == node })
	if b.peer[node].numSlots > 0 {
		b.moveSlots(node, slots.None)
	}
	for _, n := range b.roster {
		b.removeReport(n, node)
		if b.peer[n].primary == node && n != node {
			b.peer[n].primary = slots.None
		}
	}
	b.peer[node].numReplicas = 0
	b.removeReplica(node)
	for _, flag := range []NodeFlags{Handshake, PFAIL, FAIL} {
		b.setFlag(node, flag, false)
	}
	b.setPing(node, never)
	b.removeReports(node)
	b.unlinked.remove(node)
	b.noInbound.remove(node)
	b.roster.remove(node)
	b.clear(node)
	b.replicaCountsOutdated = true
}

// endHandshake completes the handshake with node and marks it as a primary if the
// given flags include Primary.
func (b *bus) endHandshake(node slots.Owner, flags NodeFlags) {
	b.setFlag(node, Handshake, false)
	if flags&Primary != 0 {
		b.setRole(node, node)
	}
	b.todo |= todoSave
}
