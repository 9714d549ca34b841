package replication

import (
	"slices"
	"time"

	"hotslot/sim"
	"hotslot/sim/wire"
)

// A Replica is what a node knows of one that follows it.
type Replica struct {
	ID      sim.ActorID
	conn    uint32 // generation of its connection
	state   replicaState
	onAck   bool        // the stream begins when it says that it has loaded the snapshot (repl_start_cmd_stream_on_ack)
	closed  bool        // the connection is over; sweep takes it out of the list
	acked   uint64      // offset that it has acknowledged (repl_ack_off)
	ackedAt sim.Time    // when it did so last (repl_ack_time)
	asked   sim.Time    // when it asked for a snapshot
	reason  wire.Reason // why it needs one
	base    uint64      // offset of the snapshot
	left    int64       // bytes of the snapshot that have not been written to it

	output    Part     // its output buffer
	buffered  uint64   // offset up to which the stream has been added to that
	softSince sim.Time // since when it is above the soft limit; sim.Never if it is not
}

// replicaState is replstate, the state of a replica at its primary.
type replicaState uint8

const (
	waitStart replicaState = iota // for a child to begin a snapshot (SLAVE_STATE_WAIT_BGSAVE_START)
	waitEnd                       // for the child to finish it (SLAVE_STATE_WAIT_BGSAVE_END)
	sendBulk                      // the file is being sent (SLAVE_STATE_SEND_BULK)
	online                        // SLAVE_STATE_ONLINE
)

// syncCommand answers PSYNC: a replica continues the stream if the backlog has all that it lacks. Else it needs a full
// sync.
func (s *State) syncCommand(now sim.Time, m *wire.Message) {
	if !s.Primary && !s.InSync() {
		s.send(m.From, m.Conn, wire.Message{Kind: wire.NotNow})
		return
	}
	for i := range s.Replicas {
		if r := &s.Replicas[i]; r.ID == m.From { // its former connection
			s.close(r, wire.NoReason, false)
		}
	}
	s.sweep()
	r := Replica{ID: m.From, conn: m.Conn, ackedAt: now, asked: now, buffered: m.Offset, softSince: sim.Never}
	reason, ok := s.history.continues(m.Call, m.Offset, s.Offset, s.backlogSize())
	if !ok {
		r.reason = reason
		s.Replicas = append(s.Replicas, r)
		s.history.createBacklog(s.Offset)
		s.fullSync(now, len(s.Replicas)-1)
		return
	}
	r.state = online
	s.Replicas = append(s.Replicas, r)
	s.send(r.ID, r.conn, wire.Message{Kind: wire.Continue, Call: s.history.id, Offset: s.Offset})
	s.CatchUp = true
	s.countGood(now)
}

// backlogSize returns repl-backlog-size.
func (s *State) backlogSize() int64 {
	if s.ReplBacklogSize > 0 {
		return s.ReplBacklogSize
	}
	return s.Backlog
}

// Find returns the place of a replica among Replicas, or -1 if the connection is not the one that it has now.
func (s *State) Find(id sim.ActorID, conn uint32) int {
	return slices.IndexFunc(s.Replicas, func(r Replica) bool { return r.ID == id && r.conn == conn && !r.closed })
}

// acked takes a REPLCONF ACK, or the newline of a replica that loads a snapshot.
func (s *State) acked(now sim.Time, m *wire.Message) {
	i := s.Find(m.From, m.Conn)
	if i < 0 {
		return
	}
	r := &s.Replicas[i]
	r.ackedAt = now
	if m.Kind == wire.Alive {
		return
	}
	r.acked = max(r.acked, m.Offset)
	if r.state == online && r.onAck { // replicaStartCommandStream
		r.onAck, s.CatchUp = false, true
		s.countGood(now)
	}
}

// AskForAcks asks all replicas for an acknowledgement, for a client that blocks in WAIT
// (replicationRequestAckFromSlaves).
func (s *State) AskForAcks() {
	if !s.asksAcks && s.Primary && len(s.Replicas) > 0 {
		s.asksAcks = true
		s.Feed(getAckBytes, 0)
	}
}

// Acked returns how many replicas have acknowledged the stream up to an offset (replicationCountAcksByOffset).
func (s *State) Acked(offset uint64) (count int) {
	for i := range s.Replicas {
		if r := &s.Replicas[i]; r.state == online && r.acked >= offset {
			count++
		}
	}
	return count
}

// Online returns how many replicas are in sync.
func (s *State) Online() int { return s.Acked(0) }

// countGood decides whether the primary may execute writes (refreshGoodSlavesCount).
func (s *State) countGood(now sim.Time) {
	if s.MinReplicasToWrite == 0 || s.MinReplicasMaxLag == 0 {
		return
	}
	good := 0
	for i := range s.Replicas {
		r := &s.Replicas[i]
		if r.state == online && SecondsSince(now, r.ackedAt) <= int64(s.MinReplicasMaxLag/time.Second) {
			good++
		}
	}
	s.TooFew = s.Primary && good < s.MinReplicasToWrite
}

// replicasCron tells replicas that wait that the primary is alive, and drops those that are silent or too slow.
func (s *State) replicasCron(now sim.Time) {
	for i := range s.Replicas {
		r := &s.Replicas[i]
		switch {
		case r.state == waitStart, r.state == waitEnd && !s.Diskless():
			s.send(r.ID, r.conn, wire.Message{Kind: wire.Newline})
		case r.state == online && !r.onAck && now.Sub(r.ackedAt) > s.ReplTimeout:
			s.close(r, wire.Silence, true)
		case r.state == online:
			s.checkOutput(now, r)
		}
	}
	s.sweep()
}

// dropReplicas closes the connections of all replicas (disconnectSlaves).
func (s *State) dropReplicas(reason wire.Reason) {
	for i := range s.Replicas {
		s.close(&s.Replicas[i], reason, true)
	}
	s.sweep()
}

// close ends the connection of a replica; hangUp if the replica does not know.
func (s *State) close(r *Replica, reason wire.Reason, hangUp bool) {
	r.closed, s.closed = true, true
	s.Out.Closed = append(s.Out.Closed, Closed{Replica: r.ID, Primary: s.id, Conn: r.conn, HangUp: hangUp,
		Reason: reason, Sent: r.buffered - uint64(r.output.Bytes)})
}

// sweep takes out of the list whose connections are over, and reports whether there were any. A child that writes a
// snapshot for nobody else is killed (killRDBChild).
func (s *State) sweep() bool {
	if !s.closed {
		return false
	}
	s.closed = false
	s.Replicas = slices.DeleteFunc(s.Replicas, func(r Replica) bool { return r.closed })
	waits := func(r Replica) bool { return r.state == waitEnd }
	if s.snapshot.running && s.Diskless() && !slices.ContainsFunc(s.Replicas, waits) {
		s.snapshot.running, s.Out.KillChild = false, true
	}
	return true
}

// backlogTTL is for how long a primary without replicas keeps its backlog (repl-backlog-ttl).
const backlogTTL = time.Hour

// expireBacklog frees the backlog if there has been no replica for long. Nobody can continue the stream then, so
// it gets another replication id.
func (s *State) expireBacklog(now sim.Time) {
	switch {
	case len(s.Replicas) > 0 || !s.Primary || !s.history.backlog:
		s.noReplicasSince = now
	case now.Sub(s.noReplicasSince) > backlogTTL:
		s.history = history{id: s.newID()}
	}
}
