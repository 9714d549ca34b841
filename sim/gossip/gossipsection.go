package gossip

import "hotslot/sim/wire"

// readGossip processes the gossip section of p (clusterProcessGossipSection). Only a known
// sender can report failures or introduce new nodes.
func (d *detector) readGossip(p *Packet, knownSender bool) {
	for entries := p.Entries; ; {
		n := d.readPongs(entries)
		if n == len(entries) {
			break
		}
		d.readEntry(&entries[n], p, knownSender)
		entries = entries[n+1:]
	}
}

// readPongs is the fast path for gossip entries that can only update a pong time. It returns
// the index of the first entry that must go through readEntry, or len(entries) if
// there is none.
func (d *detector) readPongs(entries []Entry) int {
	latest := d.latestPong()
	odd := d.slowPath
	pong := d.pong
	for i := range entries {
		e := &entries[i]
		if e.Flags&(FAIL|PFAIL) != 0 || odd[e.Node/64]>>(e.Node%64)&1 != 0 {
			return i
		}
		pong[e.Node] = newerPong(pong[e.Node], e.Pong, latest)
	}
	return len(entries)
}

// latestPong returns the latest pong time to accept from gossip, allowing for 500 ms of clock
// skew. It returns never in versions that ignore gossiped pong times.
func (d *detector) latestPong() millis {
	if !d.env.PongTimesFromGossip {
		return never
	}
	return d.nowMs + 500
}

// newerPong returns the gossiped pong time, rounded down to whole seconds, if it
// is newer than the known time and within the given limit. Otherwise it returns
// the known time. About half of all gossiped times are newer, so the code avoids
// branching on that.
func newerPong(known, other, latest millis) millis {
	const shift = 1<<31 + 352 // a whole number of seconds that makes every time positive
	at := millis(int64(uint64(int64(other)+shift)/1000*1000) - shift)
	if at > latest {
		at = never
	}
	return max(known, at)
}

// readEntry processes a gossip entry of p in full, handling unknown nodes, failure reports and addresses.
func (d *detector) readEntry(e *Entry, p *Packet, knownSender bool) {
	node, from := e.Node, p.Sender
	if !d.isMember(node) {
		if knownSender && node != d.self && e.Flags&NoAddr == 0 && !d.isBlacklisted(node) {
			d.addFromGossip(e, p.addressOf(node))
		}
		return
	}
	failing := e.Flags&(FAIL|PFAIL) != 0
	if knownSender && node != d.self {
		switch {
		case failing && d.mayReport(from):
			d.addReport(node, from)
			d.markFailingIfNeeded(node)
		case failing && d.env.AnyNodeWithdrawsReport:
			d.markFailingIfNeeded(node)
		case !failing && (d.mayReport(from) || d.env.AnyNodeWithdrawsReport):
			d.removeReport(node, from)
		}
	}
	// Trusting another node's PONG postpones this node's own ping, which saves traffic in a large cluster. A
	// suspected node must be checked directly.
	if d.env.PongTimesFromGossip && !failing && !d.hasFlag(node, pingPending) &&
		!(d.env.PongTimesOfHealthyOnly && d.hasFlag(node, PFAIL|FAIL)) &&
		d.countReports(node) == 0 {
		d.pong[node] = newerPong(d.pong[node], e.Pong, d.latestPong())
	}
	if !failing && d.hasFlag(node, PFAIL|FAIL) { // The sender may reach the node at another address.
		d.updateAddress(node, p.addressOf(node), d.env.GossipRedirectsReplica)
	}
}

// addFromGossip adds the node described by e. In versions with GossipAddsNodes, this also
// completes any handshake with it; older versions start a handshake instead.
func (d *detector) addFromGossip(e *Entry, address wire.Address) {
	node := e.Node
	if !d.env.GossipAddsNodes {
		if !d.isKnown(node) {
			d.startHandshake(node, address)
			d.set(node, sendMeet)
		}
		return
	}
	d.addNode(node)
	d.setAddress(node, address)
	d.endHandshake(node, e.Flags)
	d.set(node, e.Flags&(NoFailover|MigrateTo))
	d.setFlag(node, PFAIL, e.Flags&PFAIL != 0)
	d.setFlag(node, FAIL, e.Flags&FAIL != 0)
	if d.timesOf(node).failAt != longAgo {
		d.mutableTimes(node).failAt = longAgo
	}
}
