package network

import (
	"time"

	"hotslot/sim"
	"hotslot/sim/wire"
)

// Socket buffer sizes of a replication link, in bytes.
const (
	// SendBufferBytes is the largest send buffer in Linux (tcp_wmem), which limits the
	// size of a single write.
	SendBufferBytes = 4 << 20

	// SocketBufferBytes is how much unread data a link can hold: the largest send buffer plus
	// the largest receive buffer (tcp_rmem).
	SocketBufferBytes = SendBufferBytes + 6<<20
)

// ReplicaLinks holds each replica's TCP connection to its primary, and models flow
// control on it. A link's generation changes each time the replica reconnects.
type ReplicaLinks struct {
	links []replicaLink // indexed by replica
}

type replicaLink struct {
	primary    sim.ActorID
	generation uint32
	state      linkState
	main       socket

	// The second connection of a full sync, which the primary's child writes to. It opens and closes
	// together with the main one.
	snapshot socket
	child    sim.ActorID
}

// A socket holds the flow control state of a connection to a replica.
type socket struct {
	unreadBytes int64 // bytes written by the primary but not yet read by the replica
	full        bool  // the primary is waiting for the socket to become writable
}

func (s *socket) tryWrite(bytes int64) bool {
	s.full = s.full || s.unreadBytes+bytes > SocketBufferBytes
	if !s.full {
		s.unreadBytes += bytes
	}
	return !s.full
}

// read removes bytes from the socket, and reports whether that has made it writable again.
func (s *socket) read(bytes int64) bool {
	s.unreadBytes -= bytes
	if !s.full || s.unreadBytes > SocketBufferBytes/2 {
		return false
	}
	s.full = false
	return true
}

// Preconnect opens a replica's link without a handshake, for the start of a run.
func (r *ReplicaLinks) Preconnect(replica, primary sim.ActorID, generation uint32) {
	r.links[replica] = replicaLink{primary: primary, generation: generation, state: open}
}

// Carries reports whether the link that m was sent on has been neither closed nor replaced.
func (r *ReplicaLinks) Carries(m *wire.Message) bool {
	from, to := m.From, sim.ActorID(m.To)
	return r.connected(from, to, m.Conn) || r.connected(to, from, m.Conn)
}

// connected reports whether replica has a link of the given generation to primary.
func (r *ReplicaLinks) connected(replica, primary sim.ActorID, generation uint32) bool {
	l := &r.links[replica]
	return l.primary == primary && l.generation == generation && l.state != closed
}

// connOf returns the connection key that identifies m's link and direction.
func (r *ReplicaLinks) connOf(m *wire.Message) connKey {
	from, to := m.From, sim.ActorID(m.To)
	// After two nodes swap roles, the old, closed link can have the same generation as the
	// new one. In that case the live link decides which end is the replica.
	if l := &r.links[from]; l.primary == to && l.generation == m.Conn &&
		(l.state != closed || !r.connected(to, from, m.Conn)) {
		return toPrimary(from)
	}
	return toReplica(to)
}

// toReplica and toPrimary return the keys for the two directions of a replica's link.
func toReplica(replica sim.ActorID) connKey {
	return newConnKey(replicaConn, host(replica), 0, forward)
}
func toPrimary(replica sim.ActorID) connKey {
	return newConnKey(replicaConn, host(replica), 0, backward)
}

// TryWrite reserves space for bytes in the socket to a replica and reports whether they
// fit. If they do not, it marks the socket as full.
func (r *ReplicaLinks) TryWrite(replica sim.ActorID, bytes int64) bool {
	return r.links[replica].main.tryWrite(bytes)
}

// TryWriteSnapshot is like TryWrite for the second connection of a full sync. The MsgWritable goes to child.
func (r *ReplicaLinks) TryWriteSnapshot(child, replica sim.ActorID, bytes int64) bool {
	l := &r.links[replica]
	l.child = child
	return l.snapshot.tryWrite(bytes)
}

// MarkFull makes the socket to a replica refuse writes until a read leaves it at most
// half full. The primary then receives a MsgWritable.
func (r *ReplicaLinks) MarkFull(replica sim.ActorID) { r.links[replica].main.full = true }

// ReplicaRead records that a replica has read bytes from its link, and wakes the primary
// if the socket has become writable again.
func (n *Network) ReplicaRead(at sim.Time, replica sim.ActorID, bytes int64) {
	l := &n.Replicas.links[replica]
	if l.main.read(bytes) {
		n.postWritable(at, replica, l.primary)
	}
}

// SnapshotRead is like ReplicaRead for the second connection of a full sync.
func (n *Network) SnapshotRead(at sim.Time, replica sim.ActorID, bytes int64) {
	l := &n.Replicas.links[replica]
	if l.snapshot.read(bytes) {
		n.postWritable(at, replica, l.child)
	}
}

// postWritable tells writer, which runs on the primary's host, that its socket to replica has room again.
func (n *Network) postWritable(at sim.Time, replica, writer sim.ActorID) {
	l := &n.Replicas.links[replica]
	ref, m := n.sched.New()
	*m = wire.Message{Kind: wire.MsgWritable, From: replica, To: ownerOf(l.primary), Conn: l.generation}
	n.sched.Post(n.controlArrival(at, m, forward), writer, ref)
}

// OpenReplicaLink starts to open a link from a replica to an address of its primary. The outcome is
// reported as for OpenBusLink, in messages with FlagReplicaLink.
func (n *Network) OpenReplicaLink(
	depart sim.Time, replica, primary sim.ActorID, address wire.Address, generation uint32, id wire.OpID,
) {
	n.Replicas.links[replica] = replicaLink{primary: primary, generation: generation, state: synSent}
	n.connect(depart, wire.Message{
		From:  replica,
		To:    ownerOf(primary),
		Arg:   uint32(address),
		Conn:  generation,
		ID:    id,
		Flags: wire.FlagReplicaLink,
	})
}

// CloseReplicaLink closes a replica's link, if it still has the given generation. The
// closer is either the replica or its primary. The other end receives a MsgClosed
// with the reason, unless it is unreachable or the link was never accepted.
func (n *Network) CloseReplicaLink(at sim.Time, closer, replica sim.ActorID, generation uint32, reason wire.Reason) {
	l := &n.Replicas.links[replica]
	if l.generation != generation || l.state == closed {
		return
	}
	peer := l.primary
	if closer == l.primary {
		peer = replica
	}
	wasAccepted := l.state != synSent
	l.state = closed
	if wasAccepted {
		n.sendReset(at, closer, peer, generation, wire.FlagReplicaLink, reason)
	}
}

// SendReplication sends a replication protocol message, such as PSYNC or part of a
// snapshot, from m.From to m.To on the link of generation m.Conn.
func (n *Network) SendReplication(depart sim.Time, ref sim.Ref, m *wire.Message) {
	m.Sent = depart
	if !n.faults.everFaulted || !n.intercept(depart, ref, m) {
		n.transmitReplication(depart, ref, m)
	}
}

// transmitReplication sends a message on a replication link, bypassing fault checks.
func (n *Network) transmitReplication(depart sim.Time, ref sim.Ref, m *wire.Message) {
	from, to := host(m.From), host(m.To)
	latency := n.Hosts.latency(m, forward, from, to)
	n.sched.Post(n.transmitInOrder(n.Replicas.connOf(m), depart, from, to, latency, m.Bytes()), sim.ActorID(to), ref)
}

// SendStream sends m.Size bytes of the replication stream from a primary to a replica.
// The lag is added to the network latency.
func (n *Network) SendStream(
	depart sim.Time, lag time.Duration, primary, replica sim.ActorID, ref sim.Ref, m *wire.Message,
) {
	m.Kind, m.From = wire.MsgReplicate, primary
	if n.faults.everFaulted {
		m.To = ownerOf(replica)
		if n.intercept(depart, ref, m) {
			return
		}
	}
	from, to := host(primary), host(replica)
	latency := lag + n.Hosts.latency(m, forward, from, to)
	arrive := n.transmitInOrder(toReplica(replica), depart, from, to, latency, m.Size)
	if n.Watch != nil {
		n.Watch(depart, arrive, replica, m)
	}
	n.sched.Post(arrive, replica, ref)
}
