package node

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"time"

	"hotslot/sim"
	"hotslot/sim/keyspace"
	"hotslot/sim/network"
	"hotslot/sim/replication"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// Package replication decides what to send to replicas and to the primary. This file sends it, and charges the thread
// for it. First what all nodes need, then the side of the primary, then that of the replica.

// replicationEnv returns what replication has in common for all nodes.
func (s *Shared) replicationEnv() *replication.Env {
	e := &replication.Env{Timers: s.Timers, Seed: s.Seed, Address: s.address, PieceBytes: math.MaxUint32,
		PingPeriod: cmp.Or(s.PingPeriod, 10*time.Second), Rules: replication.Rules{Backlog: s.Rules.Backlog, Disk: s.Rules.Disk,
			ForgetsHistory: s.Rules.ForgetsHistory, LoadsHistory: s.Rules.LoadsHistory,
			ForgetsReplDownSince:      s.Rules.ForgetsReplDownSince,
			ConnectsInReplicationCron: s.Rules.ConnectsInReplicationCron}}
	if s.Timers {
		e.Config, e.PieceBytes = s.Replication.Config, 1<<20
		if e.OnePiecePerCycle = s.Rules.LimitsReplicaWrites && s.WriteBytesMax > 0; e.OnePiecePerCycle {
			e.PieceBytes = s.WriteBytesMax
		}
	}
	return e
}

// address returns the host and port of a node.
func (s *Shared) address(id sim.ActorID) (host string, port int) {
	if s.Env == nil {
		return fmt.Sprintf("10.0.%d.%d", id/250, id%250+1), 6379
	}
	return s.Env.Names[id].Host, s.Env.Names[id].Port
}

// streamLoad takes the place of a load in the identity of what nodes send each other.
const streamLoad = 63

// streamID returns the identity of the part of the stream that ends at an offset.
func streamID(offset uint64) wire.OpID { return wire.NewOpID(streamLoad, offset&(1<<wire.LoadBits-1)) }

// carryOutReplication does what replication wants done, in the time that this takes.
func (mb *member) carryOutReplication(at sim.Time) sim.Time {
	o := &mb.repl.Out
	if o.KillChild {
		mb.child.kill()
	}
	for i := range o.Closed {
		mb.disconnected(at, &o.Closed[i])
	}
	for _, m := range o.Send {
		if m.Kind != wire.Syn {
			mb.queueForNode(m)
			continue
		}
		at = at.Add(mb.Costs.Connect)
		mb.Net.OpenReplicaLink(at, mb.id, sim.ActorID(m.Owner), m.Conn, mb.identity())
	}
	for _, e := range o.Events {
		mb.replicationEvent(e)
	}
	fork, load := o.Fork, o.Load
	o.Reset()
	mb.refusals.set(few, mb.repl.TooFew)
	mb.refusals.set(stale, mb.repl.IsStale())
	switch {
	case load:
		mb.Observer.Erased(at, mb.id)
		mb.child.kill()
		mb.beginLoad(mb.repl.Received(), true)
	case fork && !mb.child.active:
		return mb.forkForReplicas(at)
	}
	return at
}

// disconnected closes the connection between a replica and its primary. Unless the replica still reads what was
// sent, it gets nothing more of the stream.
func (nw *networking) disconnected(at sim.Time, c *replication.Closed) {
	if c.HangUp {
		nw.Net.CloseReplicaLink(at, nw.id, c.Replica, c.Conn, c.Reason)
	}
	replica := nw.common.nodes[c.Replica]
	if replica.id == nw.id || !replica.Awake() || !replica.repl.Hears(nw.id, c.Conn) {
		nw.Observer.Parted(c.Replica, c.Primary, c.Sent)
	}
}

// replicationEvent reports an event. When a full sync begins, it keeps the data that the replica will have.
func (mb *member) replicationEvent(e wire.Event) {
	switch e.Kind {
	case wire.EventFullResync:
		mb.common.nodes[e.Node].fullSync = snapshot{mb.child.keys.Clone(), mb.child.expires.Clone(),
			maps.Clone(mb.child.lists), mb.child.moving, mb.otherBytes}
		mb.Observer.Snapshot(sim.ActorID(e.Node), mb.id)
	case wire.EventPartialResync:
		mb.Observer.Resynced(e.At, mb.id, sim.ActorID(e.About))
		mb.db.ShareMemory(&mb.common.nodes[e.About].db)
	case wire.EventSynced:
		mb.db.ShareMemory(&mb.common.nodes[e.About].db)
		mb.db.ResetTable()
	}
	mb.Observer.Happened(e)
}

// queueForNode sends a message to another node, just before the replies to clients.
func (nw *networking) queueForNode(message wire.Message) {
	ref, m := nw.Sched.New()
	*m = message
	m.From, m.ID = nw.id, nw.identity()
	nw.toNodes = append(nw.toNodes, ref)
}

// replicaSent deals with what a replica has sent. While a data set is loaded, commands are refused.
func (mb *member) replicaSent(at sim.Time, m *wire.Message) sim.Time {
	switch {
	case m.Sent < mb.process.born || !mb.Net.Replicas.Carries(m):
		mb.Net.Reset(at, m)
		return at
	case mb.loading.active && (m.Kind == wire.Handshake || m.Kind == wire.Psync):
		mb.queueForNode(wire.Message{Kind: wire.NotNow, Part: m.Part, Owner: slots.Owner(m.From), Conn: m.Conn})
		return at
	}
	mb.repl.Step(at, m)
	return mb.carryOutReplication(at)
}

// feedReplicas sends to the replicas what this event loop cycle has written.
func (mb *member) feedReplicas(at sim.Time) sim.Time {
	if at > mb.process.killAt {
		return at
	}
	at = at.Add(mb.cycle.feeding)
	mb.cycle.feeding = 0
	part := mb.repl.TakeWritten()
	for i := range mb.repl.Replicas {
		mb.repl.FeedReplica(at, i, part)
		if !mb.repl.Replicas[i].GetsFile() {
			at = mb.writeToReplica(at, i)
		}
	}
	mb.repl.Fed(at)
	return mb.carryOutReplication(at)
}

// writeToReplica writes what there is for a replica, as long as its socket takes it (writeToClient, sendBulkToSlave).
func (mb *member) writeToReplica(at sim.Time, i int) sim.Time {
	id := mb.repl.Replicas[i].ID
	for written := int64(0); ; {
		m, ok := mb.repl.Next(i)
		if !ok {
			return at
		}
		bytes := m.Value
		if m.Kind == wire.Replicate {
			written += bytes
		}
		if mb.Timers && written > network.SendBytes {
			mb.Net.Replicas.MarkFull(id)
		}
		if mb.Timers && !mb.Net.Replicas.TryWrite(id, bytes) {
			return at
		}
		if m.Kind == wire.Snapshot {
			at = mb.sendPiece(at, i, &m)
			continue
		}
		at = at.Add(mb.streaming(bytes))
		mb.repl.Wrote(at, i, &m)
		ref, sent := mb.Sched.New()
		*sent = m
		sent.ID = streamID(m.Offset)
		mb.usage.RecordWrite(at, bytes, 0)
		mb.Net.SendStream(at, mb.lag.Draw(mb.draws.lag, m.Offset), mb.id, id, ref, sent)
		if mb.repl.OnePiecePerCycle {
			_, more := mb.repl.Next(i)
			mb.repl.CatchUp = mb.repl.CatchUp || more // in the next cycle
			return at
		}
	}
}

// streaming returns how long it takes to write a part of the stream to a replica.
func (h *host) streaming(bytes int64) time.Duration {
	return h.Costs.Write + time.Duration(uint64(bytes*h.Costs.StreamByte)/1000)
}

// sendPiece writes a piece of a snapshot to a replica, behind FULLRESYNC.
func (mb *member) sendPiece(at sim.Time, i int, piece *wire.Message) sim.Time {
	at = mb.sendToNodes(at).Add(mb.Costs.SocketWrite(int64(piece.Value)))
	mb.repl.Wrote(at, i, piece)
	ref, m := mb.Sched.New()
	*m = *piece
	m.From, m.ID = mb.id, mb.identity()
	mb.usage.RecordWrite(at, m.Value, 0)
	mb.Net.SendReplication(at, ref, m)
	return at
}

// replicaHasRoom goes on writing to a replica whose socket takes more.
func (mb *member) replicaHasRoom(at sim.Time, m *wire.Message) sim.Time {
	i := mb.repl.Find(m.From, m.Conn)
	if i < 0 {
		return at
	}
	if _, ok := mb.repl.NextPiece(i); ok && mb.child.waiting {
		mb.child.waiting = false
		return mb.pipe(at)
	}
	at = mb.writeToReplica(at, i)
	mb.repl.CheckOutput(at, i)
	return mb.carryOutReplication(at)
}

// follow makes the node a replica of another one. While it loads a data set it does not connect.
func (mb *member) follow(at sim.Time, primary slots.Owner) sim.Time {
	wasPrimary := mb.repl.Primary
	mb.repl.Follow(at, sim.ActorID(primary))
	mb.shard = primary
	at = mb.carryOutReplication(at)
	if wasPrimary {
		at = mb.carryOutMigration(mb.atomic.Cancel(at, wire.RoleChange))
		mb.unblockAll()
		mb.tracker.invalidateAll()
	}
	if mb.loading.active {
		return at
	}
	mb.repl.Reconnect(at)
	return mb.carryOutReplication(at)
}

// promote makes the node a primary.
func (mb *member) promote(at sim.Time) {
	if mb.repl.Primary {
		return
	}
	mb.repl.Promote(at)
	mb.shard = slots.Owner(mb.id)
	mb.carryOutReplication(at)
	mb.common.superseded = true
	mb.db.RevertLists()
	mb.db.RebuildMemory()
	mb.Observer.Promoted(at, mb.id)
}

// CutReplication breaks the replica's connection to its primary, which cannot be opened again for a time.
func (n *Node) CutReplication(now sim.Time, d time.Duration) {
	at := max(now, n.process.busyUntil)
	n.Observer.Happened(wire.Event{At: now, Kind: wire.EventReplicationCut, Node: slots.Owner(n.id),
		About: slots.Owner(n.repl.Link.Primary)})
	n.repl.Break(at, at.Add(d))
	n.carryOutReplication(at)
}

// replicationLink deals with what has become of the connection between a replica and its primary.
func (mb *member) replicationLink(at sim.Time, m *wire.Message) sim.Time {
	if m.Kind == wire.Opened && !mb.Net.Established(at, m) || m.Kind == wire.Refused && !mb.Net.ConnectFailed(m) {
		return at
	}
	mb.repl.Step(at, m)
	return mb.carryOutReplication(at)
}

// primarySent deals with what the primary has sent, but for the stream.
func (mb *member) primarySent(at sim.Time, m *wire.Message) sim.Time {
	if m.Kind == wire.Snapshot && mb.repl.Hears(m.From, m.Conn) {
		mb.Net.ReplicaRead(at, mb.id, m.Value)
		mb.usage.RecordRead(at, m.Value)
		at = at.Add(mb.Costs.SocketWrite(m.Value)) // to a file
	}
	mb.repl.Step(at, m)
	return mb.carryOutReplication(at)
}

// readStream applies what one read takes of a part of the replication stream. The rest stays unread.
func (mb *member) readStream(at sim.Time, e *entry) sim.Time {
	m := e.m
	if !mb.repl.Hears(m.From, m.Conn) {
		return at // the connection is closed, and what was unread is gone with it
	}
	at = at.Add(mb.Costs.Read)
	room, bytes := mb.Rules.StreamRead-mb.cycle.streamed, m.Value
	mb.cycle.streamed += bytes
	if !mb.Timers || bytes <= room {
		return mb.apply(at, m)
	}
	first := replication.Cut(m, room)
	mb.unread.putBack(*e)
	e.m = nil
	return mb.apply(at, &first)
}

// apply executes a part of the replication stream.
func (mb *member) apply(at sim.Time, m *wire.Message) sim.Time {
	mb.usage.RecordRead(at, m.Value)
	at = at.Add(m.Work)
	if !mb.repl.Hears(m.From, m.Conn) {
		return at
	}
	if mb.Timers {
		mb.Net.ReplicaRead(at, mb.id, m.Value)
	}
	mb.effects = mb.repl.Effects(m.Offset, mb.effects[:0])
	for _, e := range mb.effects {
		mb.takeEffect(at, e)
	}
	mb.repl.Apply(at, m)
	mb.disk.follow(mb.common.nodes[m.From].disk.changes)
	mb.Observer.Applied(mb.id, m.Offset)
	if m.Flags&wire.GetAck != 0 {
		mb.carryOutReplication(at)
	}
	return at
}

// takeEffect changes keys or open slots as a command on the stream does.
func (mb *member) takeEffect(at sim.Time, e replication.Effect) {
	switch e.Kind {
	case replication.KeyAdded, replication.KeyRemoved:
		mb.db.Put(e.Key, e.Kind == replication.KeyAdded)
	case replication.KeyExpires, replication.LockExpires:
		mb.applyExpire(at, e)
	case replication.ListResized:
		mb.db.SetListSize(e.Key, keyspace.ListSize{Elements: e.Size[0], Bytes: e.Size[1]})
	case replication.SlotSet:
		now := mb.Sched.Now()
		mb.control.state.SetSlot(now, mb.setSlotOf(e), mb.facts(now), &mb.Env.Out)
		mb.carryOutGossip(now)
	}
}

// adoptSnapshot replaces the node's data by a snapshot: its keys and, in versions that replicate them, its open slots.
func (mb *member) adoptSnapshot(at sim.Time, p snapshot) {
	mb.db.Replace(p.keys, keyspace.Replaced)
	if mb.Rules.OpenSlotsReplicate && mb.control.state != nil {
		mb.control.state.AdoptOpen(at, p.moving)
		mb.updateRefusals()
	}
}
