package gossip

import (
	"hotslot/sim"
	"hotslot/sim/slots"
)

// A bus is a node's end of the cluster bus: its links to other nodes, and what it sends on them.
type bus struct {
	cluster
	manual      manual        // here since headers say that a primary has paused
	blacklist   []blacklisted // nodes that cannot be added again yet
	Sent, Taken [Types]uint64 // packets by type, for CLUSTER INFO
	Overruns    uint64        // links closed by cluster-link-sendbuf-limit
}

// Publish sends a message of so many bytes to all nodes (PUBLISH), or to those of the shard (SPUBLISH).
func (b *bus) Publish(now sim.Time, bytes int, shard bool, f *Facts, out *Out) {
	b.enter(now, f, out)
	kind := Publish
	if shard {
		kind = PublishShard
	}
	p := b.newHeader(kind)
	p.Payload = bytes
	if shard {
		b.broadcastShard(p)
	} else {
		b.broadcast(p)
	}
}

// broadcastShard sends a packet to the other nodes of the shard.
func (b *bus) broadcastShard(p *Packet) {
	primary := b.peer[b.self].of
	for _, node := range b.roster {
		if b.peer[node].of == primary && primary != slots.None && node != b.self && !b.is(node, Handshake) {
			b.sendCopy(node, p)
		}
	}
	b.env.Release(p)
}

// reconnect removes nodes whose handshake has timed out, and opens links that are missing
// (clusterNodeCronHandleReconnect).
func (b *bus) reconnect() {
	for _, node := range b.walk(b.handshakes) {
		if b.t-b.pastOf(node).since > b.handshakeTimeout() {
			b.deleteNode(node)
		}
	}
	if b.env.MeetRepair {
		for _, node := range b.walk(b.noInbound) {
			b.meetAgain(node)
		}
	}
	left := b.connectBudget()
	for _, node := range b.walk(b.unlinked) {
		if !b.is(node, NoAddr) && (left != 0 || b.mayConnect(node)) {
			b.openLink(node)
			left--
		}
	}
}

// The budget for new links, in versions with ReconnectBudget (clusterCron).
const (
	connectTries = 10  // attempts for each link within half the node timeout
	tickMillis   = 100 // between two ticks
)

// connectBudget returns how many links a tick should open; -1 for all. A tick that exceeds its budget has a
// negative rest.
func (b *bus) connectBudget() int {
	if !b.env.ReconnectBudget {
		return -1
	}
	return len(b.roster) * tickMillis / int(b.timeout()/2) * connectTries
}

// mayConnect reports whether to open a link though the budget is used up: the node has a link to this one, or
// the last attempt was a while ago.
func (b *bus) mayConnect(node slots.Owner) bool {
	return b.is(node, inbound) || b.t-b.peer[node].linkAt >= b.timeout()/2/connectTries
}

// openLink opens a link to a node. Connected or Refused reports the outcome.
func (b *bus) openLink(node slots.Owner) {
	b.peer[node].linkGen++
	b.peer[node].linkUp, b.peer[node].linkAt = linkOpening, b.t
	b.set(node, linked)
	b.unlinked.remove(node)
	b.queueAction(Action{Kind: Connect, Node: node, Link: b.peer[node].linkGen})
	if b.env.PingsUnconnected {
		b.sendFirst(node)
	}
}

// freeLink closes the link to a node (freeClusterLink).
func (b *bus) freeLink(node slots.Owner) {
	if b.peer[node].linkUp != linkNone {
		b.queueAction(Action{Kind: Disconnect, Node: node, Link: b.peer[node].linkGen})
		b.dropLink(node)
	}
}

// Overrun closes the link to a node whose send buffer exceeds cluster-link-sendbuf-limit
// (freeClusterLinkOnBufferLimitReached).
func (b *bus) Overrun(now sim.Time, node slots.Owner, f *Facts, out *Out) {
	b.enter(now, f, out)
	b.freeLink(node)
	b.Overruns++
}

// dropLink marks the link to a node as closed.
func (b *bus) dropLink(node slots.Owner) {
	if b.peer[node].linkUp != linkNone {
		b.peer[node].linkUp = linkNone
		b.unset(node, linked)
		b.unlinked.add(node)
	}
}

// sendFirst sends the first message on a link: MEET or PING (clusterLinkConnectHandler). An unanswered ping on
// an earlier link keeps its time: a new link must not delay PFAIL.
func (b *bus) sendFirst(node slots.Owner) {
	if b.is(node, meeting) {
		b.unset(node, meeting)
		b.send(node, b.newHeartbeat(Meet, node))
		if b.env.MeetRepair {
			b.changePast(node).metAt = b.t
		}
		return
	}
	b.send(node, b.newHeartbeat(Ping, node))
	if !b.is(node, pinging) {
		b.setPing(node, b.t)
	}
}

// Connected handles a link that has opened (clusterLinkConnectHandler).
func (b *bus) Connected(now sim.Time, peer slots.Owner, link uint8, f *Facts, out *Out) {
	b.enter(now, f, out)
	if b.peer[peer].linkUp != linkOpening || b.peer[peer].linkGen != link {
		return
	}
	b.peer[peer].linkUp = linkOpen
	if !b.env.PingsUnconnected {
		b.sendFirst(peer)
	}
}

// Refused handles a link that could not open since no process listens. The next tick tries again. A refused
// connection does not make a node PFAIL any sooner than silence.
func (b *bus) Refused(now sim.Time, peer slots.Owner, link uint8, out *Out) {
	b.enter(now, nil, out)
	if b.peer[peer].linkUp == linkOpening && b.peer[peer].linkGen == link {
		b.dropLink(peer)
	}
}

// Closed handles the end of a peer's process: its links in both directions are closed.
func (b *bus) Closed(now sim.Time, peer slots.Owner, out *Out) {
	b.enter(now, nil, out)
	if b.isKnown(peer) {
		b.dropLink(peer)
		b.inboundClosed(peer)
	}
}

// inboundClosed marks a node's link to this one as closed.
func (b *bus) inboundClosed(node slots.Owner) {
	if b.env.MeetRepair && b.is(node, inbound) {
		b.changePast(node).inboundLostAt = b.t
	}
	b.setInbound(node, false)
}

// ping sends a PING and notes when.
func (b *bus) ping(node slots.Owner) {
	b.send(node, b.newHeartbeat(Ping, node))
	b.setPing(node, b.t)
}

// send sends a packet on this node's link to another. Without a link the packet is dropped.
func (b *bus) send(to slots.Owner, p *Packet) {
	if b.peer[to].linkUp == linkNone {
		b.env.Release(p)
		return
	}
	b.Sent[p.Type]++
	b.out.Send = append(b.out.Send, Outgoing{To: to, Link: b.peer[to].linkGen, Packet: p})
}

// reply sends a packet on the link on which another has come.
func (b *bus) reply(to slots.Owner, link uint8, back bool, p *Packet) {
	b.Sent[p.Type]++
	b.out.Send = append(b.out.Send, Outgoing{To: to, Link: link, Back: !back, Packet: p})
}

// broadcast sends a packet to all nodes with a link (clusterBroadcastMessage).
func (b *bus) broadcast(p *Packet) {
	for _, node := range b.roster {
		if node != b.self && b.flags[node]&(linked|Handshake) == linked {
			b.sendCopy(node, p)
		}
	}
	b.env.Release(p)
}

// sendCopy sends a packet that goes to other nodes too.
func (b *bus) sendCopy(to slots.Owner, p *Packet) {
	b.env.Share(p)
	b.send(to, p)
	b.out.Copies++
}

// broadcastPong sends a PONG to all nodes, or only to the replicas of the shard (clusterBroadcastPong).
func (b *bus) broadcastPong(siblings bool) {
	for _, node := range b.roster {
		if node == b.self || b.flags[node]&(linked|Handshake) != linked {
			continue
		}
		of := b.peer[node].of
		if siblings && (b.isPrimary(node) || of == slots.None || of != b.self && of != b.peer[b.self].of) {
			continue
		}
		b.send(node, b.newHeartbeat(Pong, node))
	}
}

// correctSender sends an UPDATE to the sender of a packet that claims a slot whose owner has a larger configEpoch.
func (b *bus) correctSender(p *Packet) {
	if owner := b.newerOwner(p); owner != slots.None {
		b.sendUpdate(p.Sender, owner)
	}
}

// sendUpdate sends an UPDATE with the slots of a node, except those that it does not claim any more
// (clusterSendUpdate).
func (b *bus) sendUpdate(to, about slots.Owner) {
	u := b.newPacket(Update)
	u.About, u.ClaimEpoch, u.Update = about, b.peer[about].epoch, b.claimOf(about)
	if b.unclaimed != (Claim{}) {
		u.Update = u.Update.Without(&b.unclaimed)
	}
	b.send(to, u)
}

// Link returns the generation of this node's link to another, and whether it is open or opening.
func (b *bus) Link(peer slots.Owner) (generation uint8, there bool) {
	return b.peer[peer].linkGen, b.peer[peer].linkUp != linkNone
}
