package checker

import (
	"fmt"
	"slices"

	"hotslot/sim"
	"hotslot/sim/gossip"
	"hotslot/sim/node"
	"hotslot/sim/slots"
)

// hasOldAddress reports whether n and peer are running, and n has an old address for peer.
func (c *Checker) hasOldAddress(n, peer *node.Node) bool {
	return n.Up() && peer.Up() && n.GossipState().Knows(slots.Owner(peer.ID())) &&
		c.Net.Addresses.IsOld(peer.ID(), n.GossipState().Addresses().Of(peer.ID()))
}

// UnlinkedReplicas returns the running replicas that dial an old address of a running primary, although
// they know its new one. Nothing makes them try that.
func (c *Checker) UnlinkedReplicas() (ids []sim.ActorID) {
	for _, n := range c.Nodes {
		if !n.Up() || !n.DialsOldAddress() || n.PrimaryOf() == slots.None {
			continue
		}
		if primary := c.Nodes[n.PrimaryOf()]; primary.Up() && !c.hasOldAddress(n, primary) {
			ids = append(ids, n.ID())
		}
	}
	return ids
}

// hasLostPeer reports whether any running node has an old address for another.
func (c *Checker) hasLostPeer() bool { return slices.ContainsFunc(c.Nodes, c.missesPeer) }

// missesPeer reports whether n is running, and has an old address for another running node.
func (c *Checker) missesPeer(n *node.Node) bool {
	return c.Net.Addresses.Changed() &&
		slices.ContainsFunc(c.Nodes, func(peer *node.Node) bool { return c.hasOldAddress(n, peer) })
}

// checkAddresses checks that a node has the address of every peer that can send it a PING. Only two nodes that have
// each other's old addresses can stay apart, or two whose links time out before they connect (clusterCron).
func (c *Checker) checkAddresses() string {
	for id, n := range c.Nodes {
		if !n.Awake() || !c.missesPeer(n) {
			continue
		}
		for other, peer := range c.Nodes {
			pings := peer != n && peer.Awake() && peer.GossipState().Knows(slots.Owner(id)) && !c.hasOldAddress(peer, n)
			if pings && c.hasOldAddress(n, peer) && c.Net.RoundTrip(peer.ID(), n.ID(), 0) < c.NodeTimeout {
				return fmt.Sprintf("%s has not learned the address of %s from its PINGs", c.NodeName(id),
					c.NodeName(other))
			}
		}
	}
	return ""
}

// IsScattered reports whether several nodes are running, and none has the address of another.
func (c *Checker) IsScattered() bool {
	return c.hasLostPeer() && !slices.ContainsFunc(c.Nodes, func(n *node.Node) bool {
		return n.Up() && slices.ContainsFunc(c.Nodes, func(peer *node.Node) bool {
			return peer != n && peer.Up() && n.GossipState().Knows(slots.Owner(peer.ID())) && !c.hasOldAddress(n, peer)
		})
	})
}

// suspectsMovedPrimary reports whether node id considers a running primary failed because it has an old address.
func (c *Checker) suspectsMovedPrimary(id slots.Owner) bool {
	n := c.Nodes[id]
	return c.Net.Addresses.Changed() && slices.ContainsFunc(c.Nodes, func(peer *node.Node) bool {
		flags := n.GossipState().Flags(slots.Owner(peer.ID()))
		return flags&gossip.Primary != 0 && flags&(gossip.PFAIL|gossip.FAIL) != 0 && c.hasOldAddress(n, peer)
	})
}
