package gossip

import (
	"hotslot/sim"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// A node dials only the addresses in its nodes.conf, and never resolves a name. It learns a new one from a PING
// of the node itself, from gossip about a node that it cannot reach, or from CLUSTER MEET. If all nodes
// have moved, no packet arrives anywhere, and only CLUSTER MEET helps.

// Addresses returns the address of every node in this node's view.
func (ns *nodes) Addresses() wire.Addresses { return ns.addresses }

// Announce sets this node's own address (cluster-announce-ip).
func (ns *nodes) Announce(address wire.Address) { ns.setAddress(ns.self, address) }

func (ns *nodes) addressOf(node slots.Owner) wire.Address { return ns.addresses.Of(sim.ActorID(node)) }

func (ns *nodes) setAddress(node slots.Owner, address wire.Address) {
	ns.addresses = ns.addresses.With(sim.ActorID(node), address)
}

// addressOf returns the address of node in the view of p's sender.
func (p *Packet) addressOf(node slots.Owner) wire.Address { return p.Addresses.Of(sim.ActorID(node)) }

// updateAddress replaces the address of node if it differs, and closes the link to the old one
// (nodeUpdateAddressIfNeeded). If node is this node's primary, replication follows only if redirect is true.
func (b *bus) updateAddress(node slots.Owner, address wire.Address, redirect bool) {
	if address == b.addressOf(node) {
		return
	}
	b.setAddress(node, address)
	b.freeLink(node)
	b.todo |= todoSave
	b.logEvent(wire.Event{Kind: wire.EventAddressUpdated, About: node})
	if redirect && b.peer[b.self].primary == node {
		b.queueAction(Action{Kind: Follow, Node: node})
	}
}
