package gossip

import (
	"math/bits"
	"slices"

	"hotslot/sim/slots"
)

// newPacket returns a packet with its header filled in (clusterBuildMessageHdr) and counts it
// in Effort.Built.
func (b *bus) newPacket(t Type) *Packet {
	b.out.Built++
	return b.newHeader(t)
}

// newHeader is like newPacket but does not count the packet in Effort.Built.
func (b *bus) newHeader(t Type) *Packet {
	p := b.env.New()
	p.Type, p.Sender, p.PrimaryOf = t, b.self, slots.None
	p.Flags = b.flags[b.self] & publicFlags
	primaryID := b.peer[b.self].primary
	if b.env.BestReplicaWithoutDelay && primaryID != b.self && primaryID != slots.None && b.isFailed(primaryID) {
		p.Flags |= PrimaryIsFAIL
	}
	p.CurrentEpoch, p.About = b.currentEpoch, slots.None
	if b.facts != nil {
		p.Offset = b.facts.Offset
	}
	owner := b.self
	if b.isPrimary(b.self) {
		p.Paused = b.manual.end != never
	} else if p.PrimaryOf = b.peer[b.self].primary; p.PrimaryOf != slots.None {
		owner = p.PrimaryOf
	}
	// A replica sends its primary's epoch and slots, which lets a voter check that its view is current.
	p.ConfigEpoch, p.Claim = b.peer[owner].epoch, b.claimOf(owner)
	return p
}

// gossipEntries returns the target number of entries per gossip section in a cluster of the
// given size.
func (e *Env) gossipEntries(nodes int) int {
	if e.ThreeGossipEntries {
		return minGossipEntries
	}
	return max(minGossipEntries, nodes/10)
}

// minGossipEntries is the target number of gossip entries in small clusters.
const minGossipEntries = 3

// newHeartbeat returns a PING, PONG or MEET packet, including its gossip section
// (clusterSendPing).
func (b *bus) newHeartbeat(t Type, to slots.Owner) *Packet {
	p := b.newPacket(t)
	p.Shard, p.Addresses = b.peer[b.self].shard, b.addresses
	fresh, want := len(b.roster)-2, b.env.gossipEntries(len(b.roster))
	p.Entries = slices.Grow(p.Entries, min(want, len(b.roster))+min(b.pfailNodes, len(b.pfail)))
	clear(b.drawnNodes)
	b.mark(b.self)
	if b.env.SkipsReceiver {
		b.mark(to)
	}
	b.drawEntries(min(want, fresh), fresh)
	b.unmark(b.self)
	if b.env.SkipsReceiver {
		b.unmark(to)
	}
	b.addDrawn(p)
	// FAIL needs reports from a majority before the first of them expires, so suspects are not left to the
	// draw.
	if b.env.AllPFAILInPings {
		for _, node := range b.pfail[:min(b.pfailNodes, len(b.pfail))] {
			if !b.hasFlag(node, Handshake|NoAddr) {
				p.Entries = append(p.Entries, b.entry(node))
			}
		}
	}
	if len(b.blacklist) > 0 && b.env.PropagatesForget {
		b.addForgotten(p)
	}
	b.out.Entries += len(p.Entries)
	return p
}

// maxDraws is a power of two greater than the number of random draws that any gossip section
// needs.
const maxDraws = 1 << 20

// drawEntries picks random nodes for a gossip section and marks them in b.drawn.
// Like Redis, it makes at most three attempts per requested entry, and drawing a
// node twice wastes an attempt.
//
// While all nodes are healthy it reads only the bitmap, because the per-node state of a
// 2,000-node cluster does not fit in the CPU cache.
func (b *bus) drawEntries(want, fresh int) {
	b.draws.section++
	draws := b.draws.section * maxDraws
	tries := 3 * want
	if b.env.ThreeGossipEntries {
		tries = maxDraws
	}
	b.rehash()
	drawn, roster := b.drawnNodes, b.roster
	all := len(roster) == len(b.flags)
	healthy := len(b.unlinked)+len(b.pfail)+len(b.handshakes) == 0 && (!b.env.PFAILBias || b.failedCount == 0)
	try, draw := 0, uint64(0)
	if healthy && b.env.PFAILBias {
		try = max(0, biasedTries(tries)) // skip the attempts that accept only failing nodes
		draw = b.draws.sections.At(draws + uint64(try/2))
	}
	for ; try < tries && fresh > 0 && want > 0; try++ {
		if try&1 == 0 { // each 64-bit draw serves two attempts
			draw = b.draws.sections.At(draws + uint64(try/2))
		} else {
			draw <<= 32
		}
		node := slots.Owner(b.chains.pick(draw))
		if !all {
			node = roster[node]
		}
		word, bit := &drawn[node/64], uint64(1)<<(node%64)
		if *word&bit != 0 || !healthy && !b.mayDraw(b.flags[node], try, tries, &fresh) {
			if b.env.ThreeGossipEntries && node == b.self {
				fresh--
			}
			continue
		}
		*word |= bit
		fresh--
		want--
	}
}

// biasedTries returns the number of initial attempts that accept only PFAIL or FAIL nodes, in
// versions with PFAILBias.
func biasedTries(tries int) int { return tries/3 - 1 }

// mayDraw reports whether a randomly drawn node with the given flags may be included in a
// gossip section. It rejects nodes that are in handshake, have no address, or have neither a
// link nor slots, and decrements *fresh, the number of remaining candidates, for
// each of them.
func (b *bus) mayDraw(flags NodeFlags, try, tries int, fresh *int) bool {
	switch {
	case b.env.AllPFAILInPings && flags&PFAIL != 0:
		return false
	case b.env.PFAILBias && try < biasedTries(tries) && flags&(PFAIL|FAIL) == 0:
		return false
	case flags&(Handshake|NoAddr) != 0 || flags&(linked|hasSlots) == 0:
		*fresh--
		return false
	}
	return true
}

// addDrawn appends an entry to p for each node marked in b.drawn. The entries are
// in ascending order so that the receiver accesses memory sequentially.
func (b *bus) addDrawn(p *Packet) {
	n := len(p.Entries)
	entries, flags, pong := p.Entries[:cap(p.Entries)], b.flags, b.pong[:len(b.flags)]
	for w, word := range b.drawnNodes {
		for ; word != 0; word &= word - 1 {
			node := slots.Owner(64*w + bits.TrailingZeros64(word))
			entries[n] = Entry{Node: node, Flags: flags[node] & publicFlags, Pong: pong[node]}
			n++
		}
	}
	p.Entries = entries[:n]
}

// entry returns the gossip entry for node (clusterSetGossipEntry).
func (b *bus) entry(node slots.Owner) Entry {
	return Entry{Node: node, Flags: b.flags[node] & publicFlags, Pong: b.pong[node]}
}

func (b *bus) mark(node slots.Owner)   { b.drawnNodes[node/64] |= 1 << (node % 64) }
func (b *bus) unmark(node slots.Owner) { b.drawnNodes[node/64] &^= 1 << (node % 64) }
