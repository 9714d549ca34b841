package replication

import (
	"hotslot/sim"
	"hotslot/sim/wire"
)

// A Link is a replica's connection to its primary.
type Link struct {
	Primary   sim.ActorID // whom it follows (masterhost)
	LastIO    sim.Time    // when something arrived from the primary (master_last_io_seconds_ago)
	DownSince sim.Time    // repl_down_since; 0: it is in sync, or never was

	conn        uint32 // generation of the connection
	state       linkState
	barredUntil sim.Time // it cannot be opened before
	aliveAt     sim.Time // when KeepAlive last said something

	received, expected int64 // bytes of the snapshot; expected is 0 if it comes from a child directly
	snapshot           wire.Message
}

// linkState is repl_state, the state of replication at a replica.
type linkState uint8

const (
	idle       linkState = iota // the node is a primary, or does not know whom to follow (REPL_STATE_NONE)
	toConnect                   // REPL_STATE_CONNECT
	connecting                  // REPL_STATE_CONNECTING
	handshake                   // REPL_STATE_RECEIVE_PING_REPLY to REPL_STATE_RECEIVE_PSYNC_REPLY
	transfer                    // REPL_STATE_TRANSFER
	connected                   // REPL_STATE_CONNECTED
)

// The handshake before PSYNC has two steps: PING, then all REPLCONFs at once.
const handshakeSteps = 2

// InSync reports whether a replica follows the stream of its primary (master_link_status:up).
func (s *State) InSync() bool { return s.Link.state == connected }

// Idle reports whether the node follows nobody.
func (s *State) Idle() bool { return s.Link.state == idle }

// Hears reports whether the node still reads a connection to a primary.
func (s *State) Hears(primary sim.ActorID, conn uint32) bool {
	return conn == s.Link.conn && primary == s.Link.Primary && s.Link.state >= handshake
}

// IsStale reports whether the node is a replica that must not serve reads (replica-serve-stale-data).
func (s *State) IsStale() bool { return !s.Primary && !s.InSync() && !s.ReplicaServeStale }

// Follow makes the node a replica (replicationSetMaster). Reconnect it then.
func (s *State) Follow(now sim.Time, primary sim.ActorID) {
	s.hangUp(now, wire.RoleChange)
	if s.Primary {
		s.Primary, s.TooFew, s.Link.DownSince = false, false, 0
	}
	if s.ForgetsReplDownSince {
		s.Link.DownSince = 0
	}
	s.Link.Primary, s.Link.state = primary, toConnect
	s.dropReplicas(wire.RoleChange)
	if s.ForgetsHistory {
		s.rename()
	}
}

// Promote makes the node a primary (replicationUnsetMaster). Its replicas have to learn the new replication id, so
// they are disconnected.
func (s *State) Promote(now sim.Time) {
	s.hangUp(now, wire.RoleChange)
	s.Link = Link{conn: s.Link.conn}
	s.Primary, s.noReplicasSince = true, now
	s.rename()
	s.history.createBacklog(s.Offset)
	s.dropReplicas(wire.RoleChange)
	s.countGood(now)
}

// Reconnect opens the connection to the primary, unless that is left to the cron job.
func (s *State) Reconnect(now sim.Time) {
	if !s.ConnectsInReplicationCron {
		s.Connect(now)
	}
}

// Connect opens the connection to the primary (connectWithMaster).
func (s *State) Connect(now sim.Time) {
	l := &s.Link
	l.state = toConnect
	if now < l.barredUntil {
		return
	}
	l.conn++
	l.state, l.LastIO = connecting, now
	s.tell(wire.Message{Kind: wire.Syn})
}

// Break closes the connection to the primary. It cannot be opened again until an instant.
func (s *State) Break(now, until sim.Time) {
	s.Link.barredUntil = until
	if s.Link.state >= connecting {
		s.hangUp(now, wire.Reset)
	}
}

// hangUp closes the connection to the primary, if there is one.
func (s *State) hangUp(now sim.Time, reason wire.Reason) {
	s.lose(now, reason, s.Link.state >= connecting)
}

// lose notes that the connection to the primary is gone; hangUp if the primary does not know.
func (s *State) lose(now sim.Time, reason wire.Reason, hangUp bool) {
	l := &s.Link
	l.received = 0
	if l.state == idle {
		return
	}
	switch l.state {
	case connected:
		l.DownSince = max(now, 1) // 0 means never
		s.happened(now, wire.EventReplicationLost, s.id, l.Primary, reason, 0)
	case transfer:
		s.happened(now, wire.EventReplicationLost, s.id, l.Primary, reason, 1)
	}
	l.state = toConnect
	s.Out.Closed = append(s.Out.Closed, Closed{Replica: s.id, Primary: l.Primary, Conn: l.conn, HangUp: hangUp,
		Reason: reason})
}

// tell sends the primary something.
func (s *State) tell(m wire.Message) { s.send(s.Link.Primary, s.Link.conn, m) }

// acknowledge tells the primary how much of the stream the replica has applied (replicationSendAck).
func (s *State) acknowledge() { s.tell(wire.Message{Kind: wire.Acked, Offset: s.Offset}) }

// connection deals with what has become of the connection to the primary, or of that of a replica which is gone.
func (s *State) connection(now sim.Time, m *wire.Message) {
	l := &s.Link
	switch m.Kind {
	case wire.Opened:
		l.state, l.LastIO = handshake, now
		s.tell(wire.Message{Kind: wire.Handshake})
	case wire.Refused:
		l.state = toConnect
	case wire.Closed:
		if i := s.Find(m.From, m.Conn); i >= 0 {
			s.close(&s.Replicas[i], wire.Reason(m.Part), false)
			s.recount(now)
		} else if m.Conn == l.conn && m.From == l.Primary && l.state >= connecting {
			s.lose(now, wire.Reason(m.Part), false)
			s.Reconnect(now)
		}
	}
}

// fromPrimary deals with what the primary has sent, but for the stream itself.
func (s *State) fromPrimary(now sim.Time, m *wire.Message) {
	l := &s.Link
	if !s.Hears(m.From, m.Conn) {
		return
	}
	l.LastIO = now
	switch m.Kind {
	case wire.Welcome:
		if step := m.Part + 1; step < handshakeSteps {
			s.tell(wire.Message{Kind: wire.Handshake, Part: step})
			return
		}
		s.sendPsync()
	case wire.NotNow:
		s.hangUp(now, wire.NoReason)
	case wire.Continue:
		s.resume(now, m)
	case wire.FullResync:
		l.state, l.received, l.expected, l.snapshot = transfer, 0, m.Value, *m
	case wire.Snapshot:
		if l.state == transfer {
			s.receiveSnapshot(m)
		}
	}
}

// sendPsync asks for what follows in the stream that the replica has. If the primary cannot send that, a full sync
// begins (PSYNC in slaveTryPartialResynchronization).
func (s *State) sendPsync() {
	s.tell(wire.Message{Kind: wire.Psync, Call: s.history.id, Offset: s.Offset})
}

// resume continues the primary's stream, of which the backlog has what the replica lacks
// (slaveTryPartialResynchronization).
func (s *State) resume(now sim.Time, m *wire.Message) {
	if m.Call != s.history.id {
		s.history.rename(m.Call, s.Offset)
	}
	s.history.createBacklog(s.Offset)
	s.synced(now)
	s.happened(now, wire.EventPartialResync, s.id, s.Link.Primary, wire.NoReason, int64(m.Offset-s.Offset))
}

// synced notes that the replica is in sync.
func (s *State) synced(now sim.Time) {
	s.Link.state, s.Link.DownSince, s.Link.LastIO = connected, 0, now
}

// receiveSnapshot takes a piece of a snapshot. When all is there it is loaded (readSyncBulkPayload), and the
// node's own replicas have to start again.
func (s *State) receiveSnapshot(m *wire.Message) {
	s.Link.received += m.Value
	if m.Flags&wire.Last != 0 {
		s.dropReplicas(wire.RoleChange)
		s.snapshot.running, s.Out.Load = false, true
	}
}

// Received returns how many bytes of a snapshot have arrived.
func (s *State) Received() int64 { return s.Link.received }

// KeepAlive tells the primary once a second that the replica is loading its snapshot (replicationSendNewlineToMaster).
func (s *State) KeepAlive(now sim.Time) {
	if SecondsSince(now, s.Link.aliveAt) > 0 {
		s.Link.aliveAt = now
		s.tell(wire.Message{Kind: wire.Alive})
	}
}

// Adopt takes over the stream that a snapshot belongs to, which has been loaded. It returns whose that was.
func (s *State) Adopt() (from sim.ActorID) {
	m := &s.Link.snapshot
	s.Offset = m.Offset
	s.history.adopt(m.Call, m.Offset)
	return m.From
}

// Loaded goes on when the node has loaded a data set: it follows the stream after the snapshot, or connects to its
// primary.
func (s *State) Loaded(now sim.Time) {
	switch s.Link.state {
	case transfer:
		s.happened(now, wire.EventSynced, s.id, s.Link.Primary, wire.NoReason, int64(s.Offset))
		s.synced(now)
		s.acknowledge()
	case toConnect:
		s.Reconnect(now)
	}
}

// Apply notes that the replica has applied a part of the stream, and passes it on to its own replicas.
func (s *State) Apply(now sim.Time, m *wire.Message) {
	s.Link.LastIO = now
	if s.Offset = m.Offset; len(s.Replicas) > 0 {
		s.written.Bytes += m.Value
		s.written.Work += m.Work
	}
	if m.Flags&wire.GetAck != 0 {
		s.acknowledge()
	}
}

// replicaCron connects to the primary, acknowledges, and hangs up if the primary has been silent for repl-timeout.
func (s *State) replicaCron(now sim.Time) {
	l := &s.Link
	if l.state > toConnect && now.Sub(l.LastIO) > s.ReplTimeout {
		s.hangUp(now, wire.Silence)
	}
	switch l.state {
	case toConnect:
		s.Connect(now)
	case connected:
		s.acknowledge()
	}
}
