// Package replication models how replicas get the data of their primary: replication.c.
//
// A State is one node's part in it. It has no clock and sends nothing: its caller tells it what has arrived and what
// time it is, and carries out what it leaves in Out. So a test needs neither network nor node.
//
//	primary.go   PSYNC, acknowledgements, WAIT, min-replicas-to-write, the cron job
//	feed.go      the replication stream, and the output buffer of each replica
//	snapshot.go  what a full sync sends before the stream
//	replica.go   the other side: connect, ask for the stream, follow it
//	history.go   which stream it is, and what of it is in the backlog
//	effects.go   what commands on the stream do to keys and slots
//
// It leaves out that a backlog is trimmed by blocks and that replicas share its memory (7.0), and a second
// connection for the snapshot (8.0). The time that the thread spends is the node's matter.
package replication

import (
	"time"

	"hotslot/sim"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// An Env is what the States of a run have in common.
type Env struct {
	Config
	Rules
	// Timers says that nodes run Cron. Without it replicas stay in sync, and acknowledge only if they are asked to.
	Timers           bool
	PingPeriod       time.Duration // repl-ping-replica-period, whole seconds
	PieceBytes       int64         // written to a replica at once, at most
	OnePiecePerCycle bool          // an event loop cycle writes one piece of the stream to a replica
	Seed             uint64
	Address          func(sim.ActorID) (host string, port int)

	Out     Out       // scratch: for whichever State is called, one at a time
	ids     uint32    // replication ids so far
	effects []effects // by replication id
	states  []*State  // by node
}

// Rules are how one version differs from others.
type Rules struct {
	Backlog                   int64 // repl-backlog-size by default, in bytes
	Disk                      bool  // a full sync goes through a file by default; else it is diskless
	ForgetsHistory            bool  // a change of primary takes a full sync (PSYNC before 4.0)
	LoadsHistory              bool  // a primary that was shut down and starts again still has its replication id
	ForgetsReplDownSince      bool  // a replica of another primary forgets since when it has been disconnected
	ConnectsInReplicationCron bool  // a replica connects in its cron job only
}

// An Out is what a State wants done. The caller carries it out in the order of the fields, and empties it.
type Out struct {
	KillChild bool // nobody waits any more for the snapshot that the child writes
	Closed    []Closed
	// Send are messages to replicas and to the primary. They leave before the replies to clients. Syn opens the
	// connection to the primary.
	Send   []wire.Message
	Events []wire.Event
	Fork   bool // replicas wait for a snapshot: call Forked with its size, unless the node has another child
	Load   bool // a snapshot has arrived: load it, and call Loaded
}

// A Closed is a connection between a replica and its primary that is over.
type Closed struct {
	Replica, Primary sim.ActorID
	Conn             uint32 // generation of the connection
	HangUp           bool   // this node closes it; else the other end has
	Reason           wire.Reason
	Sent             uint64 // at the primary: the offset up to which the stream was written to it
}

// Reset empties an Out and keeps its memory.
func (o *Out) Reset() { *o = Out{Closed: o.Closed[:0], Send: o.Send[:0], Events: o.Events[:0]} }

// A State is one node's part in replication. A replica can have replicas, too.
type State struct {
	*Env
	id      sim.ActorID
	Primary bool   // else the node is a replica (masterhost)
	Offset  uint64 // of the stream that the node has written, or applied (master_repl_offset)
	history history
	Link    Link // of a replica to its primary

	Replicas []Replica // in the order in which they have connected
	closed   bool      // some of their connections are over
	CatchUp  bool      // a replica lacks more of the stream than the others
	TooFew   bool      // writes are refused: less than min-replicas-to-write are near enough
	asksAcks bool      // REPLCONF GETACK is on the stream
	written  Part      // by this event loop cycle
	total    Part      // all that was ever written
	snapshot snapshot

	seconds         uint64   // runs of replicationCron
	noReplicasSince sim.Time // since when there has been no replica (repl_no_slaves_since)
}

// New returns the State of a primary. Seconds is how often its cron job has run: every PingPeriod it sends a PING.
func New(env *Env, id sim.ActorID, seconds uint64) *State {
	s := &State{Env: env, id: id, Primary: true, seconds: seconds}
	s.history.id = s.newID()
	env.states = append(env.states, s)
	return s
}

// Join makes the node a replica that is in sync with its primary, as when a run begins.
func (s *State) Join(primary *State) {
	const conn = 1
	primary.history.createBacklog(primary.Offset)
	primary.Replicas = append(primary.Replicas, Replica{ID: s.id, conn: conn, state: online, softSince: sim.Never})
	s.Primary, s.Offset, s.history = false, primary.Offset, primary.history
	s.Link = Link{Primary: primary.id, conn: conn, state: connected}
}

// Step deals with a message from a replica or from the primary, or with news of the connection between them.
func (s *State) Step(now sim.Time, m *wire.Message) {
	switch m.Kind {
	case wire.Handshake:
		s.send(m.From, m.Conn, wire.Message{Kind: wire.Welcome, Part: m.Part})
	case wire.Psync:
		s.syncCommand(now, m)
	case wire.Acked, wire.Alive:
		s.acked(now, m)
	case wire.Opened, wire.Refused, wire.Closed:
		s.connection(now, m)
	default:
		s.fromPrimary(now, m)
	}
}

// Cron does what is due once a second (replicationCron). While writes are paused for a manual failover, there is
// no PING: the replica has to reach the primary's offset.
func (s *State) Cron(now sim.Time, paused bool) {
	s.seconds++
	if !s.Primary {
		s.replicaCron(now)
	} else if len(s.Replicas) > 0 && !paused && s.seconds%uint64(s.PingPeriod/time.Second) == 0 {
		s.Feed(PingBytes, 0)
	}
	s.replicasCron(now)
	s.expireBacklog(now)
	s.countGood(now)
	s.Out.Fork = s.snapshotDue(now)
}

// Stop forgets what the process had in its memory: it has ended.
func (s *State) Stop() {
	for i := range s.Replicas {
		s.close(&s.Replicas[i], wire.Reset, false)
	}
	s.sweep()
	if !s.Primary {
		s.Out.Closed = append(s.Out.Closed, Closed{Replica: s.id, Primary: s.Link.Primary})
	}
	s.Link = Link{conn: s.Link.conn}
	s.CatchUp, s.TooFew, s.asksAcks, s.written, s.snapshot = false, false, false, Part{}, snapshot{}
}

// Restart begins with the data that the process had, or without (loadDataFromDisk). Only a snapshot tells the
// replication id, and it is written when a process is shut down, not when it crashes.
func (s *State) Restart(now sim.Time, keepsData, crashed bool) {
	s.seconds, s.noReplicasSince = 0, now
	if !keepsData {
		s.Offset, s.history = 0, history{id: s.newID()}
		return
	}
	s.history.first = s.Offset
	if crashed || s.Primary && !s.LoadsHistory {
		s.history = history{}
	}
	if s.Primary || s.ForgetsHistory {
		s.rename()
	}
}

// newID returns a replication id that no node has had (changeReplicationId).
func (s *State) newID() uint32 {
	s.ids++
	return s.ids
}

// rename continues the node's stream under a new replication id.
func (s *State) rename() {
	if s.ForgetsHistory {
		s.history = history{}
	}
	s.history.rename(s.newID(), s.Offset)
	if len(s.effects) > 0 {
		s.continueEffects()
	}
}

// send sends a message to the other end of a connection.
func (s *State) send(to sim.ActorID, conn uint32, m wire.Message) {
	m.Owner, m.Conn = slots.Owner(to), conn
	s.Out.Send = append(s.Out.Send, m)
}

// happened adds an event to the timeline.
func (s *State) happened(now sim.Time, kind wire.EventKind, node, about sim.ActorID, reason wire.Reason, a int64) {
	s.Out.Events = append(s.Out.Events, wire.Event{At: now, Kind: kind, Node: slots.Owner(node),
		About: slots.Owner(about), Reason: reason, A: a})
}

// SecondsSince returns how many seconds lie between two instants, as the server's clock counts them: in whole seconds
// (server.unixtime).
func SecondsSince(now, then sim.Time) int64 {
	return int64(now/sim.Time(time.Second)) - int64(then/sim.Time(time.Second))
}
