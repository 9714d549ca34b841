package gossip

import (
	"math/bits"
	"slices"

	"hotslot/sim/slots"
)

// newPacket returns a packet with its header (clusterBuildMessageHdr).
func (b *bus) newPacket(t Type) *Packet {
	b.out.Built++
	return b.newHeader(t)
}

// newHeader returns a packet with its header that does not count as built.
func (b *bus) newHeader(t Type) *Packet {
	p := b.env.New()
	p.Type, p.Sender, p.PrimaryOf = t, b.self, slots.None
	p.Flags = b.flags[b.self] & public
	if of := b.peer[b.self].of; b.env.BestReplicaWithoutDelay && of != b.self && of != slots.None && b.failed(of) {
		p.Flags |= PrimaryIsFAIL
	}
	p.CurrentEpoch, p.About = b.currentEpoch, slots.None
	if b.f != nil {
		p.Offset = b.f.Offset
	}
	owner := b.self
	if b.isPrimary(b.self) {
		p.Paused = b.manual.end != never
	} else if p.PrimaryOf = b.peer[b.self].of; p.PrimaryOf != slots.None {
		owner = p.PrimaryOf
	}
	p.ConfigEpoch, p.Claim = b.peer[owner].epoch, b.claimOf(owner)
	return p
}

// gossipEntries returns how many nodes a gossip section is about, if there are as many beside sender and receiver.
func (e *Env) gossipEntries(nodes int) int {
	if e.ThreeGossipEntries {
		return fewEntries
	}
	return max(fewEntries, nodes/10)
}

// fewEntries are in the gossip sections of small clusters.
const fewEntries = 3

// newHeartbeat returns a PING, PONG or MEET with its gossip section (clusterSendPing).
func (b *bus) newHeartbeat(t Type, to slots.Owner) *Packet {
	p := b.newPacket(t)
	fresh, wanted := len(b.roster)-2, b.env.gossipEntries(len(b.roster))
	p.Entries = slices.Grow(p.Entries, min(wanted, len(b.roster))+min(b.pfailNodes, len(b.pfail)))
	clear(b.drawn)
	b.mark(b.self)
	if b.env.SkipsReceiver {
		b.mark(to)
	}
	b.drawEntries(min(wanted, fresh), fresh)
	b.unmark(b.self)
	if b.env.SkipsReceiver {
		b.unmark(to)
	}
	b.addDrawn(p)
	if b.env.AllPFAILInPings {
		for _, node := range b.pfail[:min(b.pfailNodes, len(b.pfail))] {
			if !b.is(node, Handshake|NoAddr) {
				p.Entries = append(p.Entries, b.entry(node))
			}
		}
	}
	if len(b.blacklist) > 0 && b.env.ForgetSpreads {
		b.addForgotten(p)
	}
	b.out.Entries += len(p.Entries)
	return p
}

// maxDraws is a power of two above the draws that any section needs.
const maxDraws = 1 << 20

// drawEntries marks random nodes for a gossip section. It tries three times as often as nodes are wanted; a
// node that is drawn twice counts once. As long as all nodes are well it reads only the marks: the rest of 2000
// nodes is not in the cache.
func (b *bus) drawEntries(wanted, fresh int) {
	b.draws.section++
	draws := b.draws.section * maxDraws
	tries := 3 * wanted
	if b.env.ThreeGossipEntries {
		tries = maxDraws
	}
	b.rehash()
	drawn, roster := b.drawn, b.roster
	all := len(roster) == len(b.flags)
	well := len(b.unlinked)+len(b.pfail)+len(b.handshakes) == 0 && (!b.env.PFAILBias || b.failedCount == 0)
	try, draw := 0, uint64(0)
	if well && b.env.PFAILBias {
		try = max(0, biasedTries(tries)) // which would find nobody
		draw = b.draws.sections.At(draws + uint64(try/2))
	}
	for ; try < tries && fresh > 0 && wanted > 0; try++ {
		if try&1 == 0 { // a draw is good for two
			draw = b.draws.sections.At(draws + uint64(try/2))
		} else {
			draw <<= 32
		}
		node := slots.Owner(b.chains.pick(draw))
		if !all {
			node = roster[node]
		}
		word, bit := &drawn[node/64], uint64(1)<<(node%64)
		if *word&bit != 0 || !well && !b.mayDraw(b.flags[node], try, tries, &fresh) {
			if b.env.ThreeGossipEntries && node == b.self {
				fresh--
			}
			continue
		}
		*word |= bit
		fresh--
		wanted--
	}
}

// biasedTries returns how many tries take only nodes flagged PFAIL or FAIL, in versions with PFAILBias.
func biasedTries(tries int) int { return tries/3 - 1 }

// mayDraw reports whether a drawn node may be in a gossip section. PFAIL nodes are added anyway in some
// versions, or come first in others. Nodes without an address are left out, and there is one node less to draw.
func (b *bus) mayDraw(flags NodeFlags, try, tries int, fresh *int) bool {
	switch {
	case b.env.AllPFAILInPings && flags&PFAIL != 0:
		return false
	case b.env.PFAILBias && try < biasedTries(tries) && flags&(PFAIL|FAIL) == 0:
		return false
	case flags&(Handshake|NoAddr) != 0 || flags&(linked|slotted) == 0:
		*fresh--
		return false
	}
	return true
}

// addDrawn adds the marked nodes to a packet, in ascending order, which is fast to read.
func (b *bus) addDrawn(p *Packet) {
	n := len(p.Entries)
	entries, flags, pong := p.Entries[:cap(p.Entries)], b.flags, b.pong[:len(b.flags)]
	for w, word := range b.drawn {
		for ; word != 0; word &= word - 1 {
			node := slots.Owner(64*w + bits.TrailingZeros64(word))
			entries[n] = Entry{Node: node, Flags: flags[node] & public, Pong: pong[node]}
			n++
		}
	}
	p.Entries = entries[:n]
}

// entry returns the gossip entry of a node (clusterSetGossipEntry).
func (b *bus) entry(node slots.Owner) Entry {
	return Entry{Node: node, Flags: b.flags[node] & public, Pong: b.pong[node]}
}

func (b *bus) mark(node slots.Owner)   { b.drawn[node/64] |= 1 << (node % 64) }
func (b *bus) unmark(node slots.Owner) { b.drawn[node/64] &^= 1 << (node % 64) }
