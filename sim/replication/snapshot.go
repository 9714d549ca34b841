package replication

import (
	"time"

	"hotslot/sim"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// A snapshot is what a child writes for replicas: to a file or, if it is diskless, to their sockets through its parent.
type snapshot struct {
	running bool   // a child writes it
	base    uint64 // replication offset of the data in it
	bytes   int64
	left    int64 // bytes that replicas have not got from the child; diskless only
}

// snapshotPiece is how many bytes of a snapshot are written at once.
const snapshotPiece = 1 << 20

// Diskless returns repl-diskless-sync.
func (s *State) Diskless() bool {
	if d := s.ReplDisklessSync; d != nil {
		return *d
	}
	return !s.Disk
}

// fullSync decides when the i-th replica, which is new, gets a snapshot. It may share one that is being
// written to a file. Else a child is forked for it, at once unless others may come to share that one.
func (s *State) fullSync(now sim.Time, i int) {
	r := &s.Replicas[i]
	if s.snapshot.running && !s.Diskless() {
		for j := range s.Replicas {
			if other := &s.Replicas[j]; j != i && other.state == waitEnd {
				s.promise(now, r)
				r.buffered, r.output = other.buffered, other.output
				return
			}
		}
	}
	s.Out.Fork = !s.Diskless() || s.ReplDisklessSyncDelay == 0
}

// snapshotDue reports whether replicas wait for a snapshot and, if it is diskless, one of them has waited for
// repl-diskless-sync-delay, so that others could join it.
func (s *State) snapshotDue(now sim.Time) bool {
	waiting, longest := false, time.Duration(0)
	for i := range s.Replicas {
		if r := &s.Replicas[i]; r.state == waitStart {
			waiting = true
			longest = max(longest, time.Duration(SecondsSince(now, r.asked))*time.Second)
		}
	}
	return waiting && (!s.Diskless() || longest >= s.ReplDisklessSyncDelay)
}

// Forked promises the child's snapshot to all replicas that wait for one (startBgsaveForReplication). They get the
// stream from here on.
func (s *State) Forked(now sim.Time, bytes int64) {
	s.snapshot = snapshot{running: true, base: s.Offset, bytes: bytes, left: bytes}
	for i := range s.Replicas {
		if r := &s.Replicas[i]; r.state == waitStart {
			s.promise(now, r)
			r.buffered, r.output = s.Offset, Part{}
		}
	}
}

// promise tells a replica that a snapshot follows (replicationSetupSlaveForFullResync). Only the size of a file is
// known.
func (s *State) promise(now sim.Time, r *Replica) {
	r.state, r.base, r.left = waitEnd, s.snapshot.base, s.snapshot.bytes
	size := s.snapshot.bytes
	if s.Diskless() {
		size = 0
	}
	s.send(r.ID, r.conn, wire.Message{Kind: wire.FullResync, Call: s.history.id, Offset: r.base, Value: size})
	s.happened(now, wire.EventFullResync, r.ID, s.id, r.reason, s.snapshot.bytes)
}

// GetsFile reports whether a snapshot is sent to the replica from a file. Its socket is written to when it has room.
func (r *Replica) GetsFile() bool { return r.state == sendBulk }

// piece returns the next piece of a snapshot, of which a replica lacks so many bytes.
func (s *State) piece(r *Replica, left int64) wire.Message {
	m := wire.Message{Kind: wire.Snapshot, Owner: slots.Owner(r.ID), Conn: r.conn,
		Value: min(left, snapshotPiece)}
	if m.Value == left {
		m.Flags = wire.Last
	}
	return m
}

// NextPiece returns the piece that a diskless child has just written, if the i-th replica has still to get it.
func (s *State) NextPiece(i int) (m wire.Message, ok bool) {
	r := &s.Replicas[i]
	if r.state != waitEnd || r.left != s.snapshot.left {
		return m, false
	}
	return s.piece(r, r.left), true
}

// SnapshotSent returns which share of the snapshot a diskless child has written.
func (s *State) SnapshotSent() float64 {
	return 1 - float64(s.snapshot.left)/float64(max(1, s.snapshot.bytes))
}

// PieceSize returns how many bytes a diskless child writes next.
func (s *State) PieceSize() int64 { return min(s.snapshot.left, snapshotPiece) }

// PieceSent notes that all replicas have got the child's piece, so that it writes the next one. It reports whether
// there is one.
func (s *State) PieceSent() bool {
	s.snapshot.left -= s.PieceSize()
	return s.snapshot.left > 0
}

// SnapshotDone goes on when the child has ended (updateSlavesWaitingBgsave): its file is sent now. A replica that
// has got the snapshot directly loads it first.
func (s *State) SnapshotDone(now sim.Time) {
	s.snapshot.running = false
	for i := range s.Replicas {
		r := &s.Replicas[i]
		switch {
		case r.state != waitEnd:
		case s.Diskless():
			r.state, r.onAck, r.ackedAt = online, true, now
		default:
			r.state = sendBulk
		}
	}
}
