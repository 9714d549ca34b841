package network

import (
	"hotslot/sim"
	"hotslot/sim/wire"
)

// Reachable reports whether packets can travel both ways between a node and a client
// process.
func (n *Network) Reachable(node sim.ActorID, process int) bool {
	if !n.faults.everFaulted {
		return true
	}
	server, client := host(node), host(n.Hosts.nodes+process)
	return !n.faults.blocks(server, client, false) && !n.faults.blocks(client, server, false)
}

// Push sends bytes that no request asked for from a node to a client process, and returns
// the arrival time of the last one. No message is delivered. The caller must check
// [Network.Reachable] first. The serial number selects the random latency.
func (n *Network) Push(depart sim.Time, node sim.ActorID, process int, serial uint64, bytes int64) sim.Time {
	m := wire.Message{ID: wire.NewOpID(wire.PushWorkload, serial)}
	from, to := host(node), host(n.Hosts.nodes+process)
	return n.transmit(depart, from, to, n.Hosts.latency(&m, backward, from, to), bytes)
}
