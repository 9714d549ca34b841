package network

import (
	"slices"

	"hotslot/sim"
	"hotslot/sim/wire"
)

// MarkNotStarted records that a node's process is not running at the start of the run.
func (n *Network) MarkNotStarted(node sim.ActorID) { n.processDown[node] = true }

// ProcessStarted records that a node's process is running. If its host had
// crashed, it comes back up and resets the client connections from before the
// crash, unless it has a new address.
func (n *Network) ProcessStarted(node sim.ActorID) {
	n.processDown[node] = false
	if !n.faults.crashed[node] {
		return
	}
	n.faults.crashed[node] = false
	if n.Addresses.Renews {
		n.returnWithNewAddress(n.sched.Now(), node)
	} else {
		n.closeClients(n.sched.Now(), node)
	}
}

// ProcessDied records that a node's process has exited. Its kernel closes all of its
// connections, and refuses new ones unless the node loses its address.
func (n *Network) ProcessDied(at sim.Time, node sim.ActorID) {
	n.processDown[node] = true
	if n.Addresses.Renews {
		n.Addresses.renew(node)
	}
	n.closeClients(at, node)
	for peer := range sim.ActorID(n.Hosts.nodes) {
		if l := n.Bus.link(peer, node); l.state == accepted || l.state == open {
			n.sendReset(at, node, peer, uint32(l.generation), 0, wire.ConnectionReset)
		}
		n.CloseBusLink(node, peer)
		if l := &n.Replicas.links[peer]; peer == node || l.primary == node {
			n.CloseReplicaLink(at, node, peer, l.generation, wire.ConnectionReset)
		}
	}
}

// HostCrashed records that a node's host is down. In contrast to ProcessDied, its
// peers receive no TCP reset: their packets simply go unanswered.
func (n *Network) HostCrashed(node sim.ActorID) {
	n.enableFaults()
	n.faults.crashed[node], n.processDown[node] = true, true
	n.loseUnsentReplies(node)
	for peer := range sim.ActorID(n.Hosts.nodes) {
		n.CloseBusLink(node, peer)
	}
	n.Replicas.links[node].state = closed
}

// IsRunning reports whether a node's process exists.
func (n *Network) IsRunning(node sim.ActorID) bool { return !n.processDown[node] }

// Refuses reports whether a connection attempt from one node to another would be
// refused: the host is reachable, but the process is not running.
func (n *Network) Refuses(from, to sim.ActorID) bool {
	return n.processDown[to] && !n.faults.blocks(host(from), host(to), false)
}

// An unsentReply is a reply that is still queued at its node's NIC.
type unsentReply struct {
	depart, arrive sim.Time
	ref            sim.Ref
	held           bool // false once the reply has been released
	lost           bool // the host crashed before the reply left
}

// replyKey returns a message's key in Network.unsentReplies, which must not be 0.
func replyKey(ref sim.Ref) uint64 { return uint64(ref) + 1 }

// ExpectCrashes must be called before a run in which hosts may crash. The network then
// holds each reply until it has left the node's NIC, so that a crash can lose it. This
// costs one more event per reply if the NIC has a bandwidth limit.
func (n *Network) ExpectCrashes() { n.expectsCrashes = true }

// crashCanLose reports whether m is a reply to an application that a host crash
// could drop from the NIC's queue.
func (n *Network) crashCanLose(m *wire.Message) bool {
	return n.expectsCrashes && n.Hosts.nics[m.From].picosPerByte != 0 &&
		m.Command.IsApplication() && m.Status != wire.ConnectionError
}

// holdReply keeps a reply until its node's NIC has sent it.
func (n *Network) holdReply(depart, arrive sim.Time, ref sim.Ref, m *wire.Message) {
	n.register()
	reply := n.unsentReplies.Insert(replyKey(ref), func(r *unsentReply) bool { return !r.held })
	*reply = unsentReply{depart: depart, arrive: arrive, ref: ref, held: true}
	n.sched.Post(max(n.Hosts.nics[m.From].sending.to, n.sched.Now()), n.id, ref)
}

// releaseReply delivers a held reply. If the host has crashed in the meantime, the
// client sees the same outcome as if its request had been received but never read.
func (n *Network) releaseReply(now sim.Time, ref sim.Ref, m *wire.Message, reply *unsentReply) {
	reply.held = false
	if !reply.lost {
		n.deliverReply(reply.depart, reply.arrive, ref, m)
		return
	}
	node := m.From
	m.Kind = wire.MsgRequest
	m.From = n.endpoints.client
	m.QueueTime = 0
	m.ExecTime = 0
	m.Flags |= wire.FlagAckedByHost
	n.Bounce(now, node, ref, m)
}

// loseUnsentReplies discards the replies queued at a crashed host's NIC.
func (n *Network) loseUnsentReplies(node sim.ActorID) {
	if !n.expectsCrashes {
		return
	}
	var lost []sim.Ref
	for _, reply := range n.unsentReplies.All() {
		if reply.held && !reply.lost && n.sched.At(reply.ref).From == node {
			reply.lost = true
			lost = append(lost, reply.ref)
		}
	}
	slices.Sort(lost)
	for _, ref := range lost {
		n.ReportDrop(n.sched.At(ref)) // report it now, while the node's writes are still known
	}
	n.Hosts.nics[node].abortSending(n.sched.Now())
}
