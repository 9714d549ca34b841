package node

import (
	"time"

	"hotslot/sim"
	"hotslot/sim/gossip"
	"hotslot/sim/network"
	"hotslot/sim/replication"
	"hotslot/sim/serverstats"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// A replicator does the socket I/O for a replication.State, on both the primary's and
// the replica's side. Its handlers leave further effects in state.Out, for
// Node.applyReplication to apply.
type replicator struct {
	proc   *process
	state  *replication.State
	outbox *outbox

	primaryAddress wire.Address // the address that a replica dials (masterhost)

	lagRandom sim.Stream
	feedCost  time.Duration        // cost of adding this cycle's writes to the stream
	effects   []replication.Effect // storage for Node.executeStream
}

func (r *replicator) reset() {
	r.feedCost = 0
	r.state.Stop()
}

// countWrite adds the cost of replicating one write. It is charged in the write phase.
func (r *replicator) countWrite() {
	if len(r.state.Replicas) > 0 {
		r.feedCost += r.proc.env.Costs.ReplicationFeed
	}
}

// sendControl closes and opens the links and queues the messages listed in state.Out.
func (r *replicator) sendControl(at sim.Time) sim.Time {
	p, out := r.proc, &r.state.Out
	for _, link := range out.Closed {
		if link.HangUp {
			p.env.Net.CloseReplicaLink(at, p.id, link.Replica, link.Conn, link.Reason)
		}
		p.env.Observer.LinkClosed(p.id, link)
	}
	for _, m := range out.Send {
		if m.Kind != wire.MsgSyn {
			r.outbox.add(m)
			continue
		}
		at = p.spend(at, serverstats.Replication, p.env.Costs.Connect)
		p.env.Net.OpenReplicaLink(at, p.id, sim.ActorID(m.To), r.primaryAddress, m.Conn, p.nextMessageID())
	}
	return at
}

// handleLinkEvent handles the opening, refusal or closing of a replication link. It
// returns false if the event is about an obsolete link.
func (r *replicator) handleLinkEvent(at sim.Time, m *wire.Message) bool {
	net := r.proc.env.Net
	if m.Kind == wire.MsgOpened && !net.Established(at, m) || m.Kind == wire.MsgRefused && !net.ConnectFailed(m) {
		return false
	}
	r.state.HandleMessage(at, m)
	return true
}

// readFromReplica handles a message from a replica. It returns false if it rejected the
// message because the link is closed or the node is loading.
func (r *replicator) readFromReplica(at sim.Time, m *wire.Message, loading bool) bool {
	net := r.proc.env.Net
	switch {
	case m.Sent < r.proc.startedAt || !net.Replicas.Carries(m):
		net.Reset(at, m)
		return false
	case loading && (m.Kind == wire.MsgHandshake || m.Kind == wire.MsgPsync):
		r.outbox.add(wire.Message{Kind: wire.MsgNotReady, Part: m.Part, To: slots.Owner(m.From), Conn: m.Conn})
		return false
	}
	r.state.HandleMessage(at, m)
	return true
}

// readFromPrimary handles a handshake reply or a chunk of a snapshot.
func (r *replicator) readFromPrimary(at sim.Time, m *wire.Message) sim.Time {
	p := r.proc
	at = p.spend(at, serverstats.Replication, p.env.Costs.Read)
	if m.Kind == wire.MsgSnapshot && r.state.IsCurrentLink(m.From, m.Conn) {
		if r.state.UsesSnapshotChannel() {
			p.env.Net.SnapshotRead(at, p.id, m.Size)
		} else {
			p.env.Net.ReplicaRead(at, p.id, m.Size)
		}
		p.usage.RecordRead(at, m.Size)
		costs := p.env.Costs
		toFile := costs.SocketWrite(m.Size) - costs.Encryption(m.Size)
		at = p.spend(at, serverstats.Replication, costs.Decrypt(m.Size)+toFile)
	}
	r.state.HandleMessage(at, m)
	return at
}

// chargeRead charges for reading the given number of bytes of the replication stream.
func (r *replicator) chargeRead(at sim.Time, bytes int64) sim.Time {
	p := r.proc
	at = p.spend(at, serverstats.Replication, p.env.Costs.Read+p.env.Costs.Decrypt(bytes))
	p.usage.RecordRead(at, bytes)
	p.usage.Total.Reads++
	p.usage.Total.ReplBytesIn += bytes
	return at
}

// fillBuffer moves the stream from the socket to the buffer of a full sync, as far as its limit allows.
func (r *replicator) fillBuffer(at sim.Time) sim.Time {
	if bytes := r.state.FillBuffer(); bytes > 0 {
		at = r.chargeRead(at, bytes)
		r.proc.env.Net.ReplicaRead(at, r.proc.id, bytes)
	}
	return at
}

// feed appends this cycle's writes to each replica's output buffer and writes what the
// sockets accept.
func (r *replicator) feed(at sim.Time) sim.Time {
	at = r.proc.spend(at, serverstats.Replication, r.feedCost)
	r.feedCost = 0
	written := r.state.TakePending()
	for i := range r.state.Replicas {
		r.state.FeedReplica(at, i, written)
		if !r.state.Replicas[i].ReceivingFile() {
			at = r.writeToReplica(at, i)
		}
	}
	r.state.FinishFeed(at)
	return at
}

// writeToReplica writes the snapshot file or the stream to replica i until there is
// nothing left or its socket is full (sendBulkToSlave, writeToClient).
func (r *replicator) writeToReplica(at sim.Time, i int) sim.Time {
	p := r.proc
	env := r.proc.env
	replica := r.state.Replicas[i].ID
	for written := int64(0); ; {
		m, ok := r.state.Next(i)
		if !ok {
			return at
		}
		bytes := m.Size
		if m.Kind == wire.MsgReplicate {
			written += bytes
		}
		if env.Timers && written > network.SendBufferBytes {
			env.Net.Replicas.MarkFull(replica)
		}
		if env.Timers && !env.Net.Replicas.TryWrite(replica, bytes) {
			return at
		}
		if m.Kind == wire.MsgSnapshot {
			at = r.sendSnapshotChunk(at, i, &m)
			continue
		}
		at = p.spend(at, serverstats.Replication, env.Costs.StreamWrite(bytes))
		r.state.MarkSent(at, i, &m)
		ref, sent := env.Sched.New()
		*sent = m
		sent.ID = wire.NewOpID(wire.NodeWorkload, m.Offset&(1<<wire.WorkloadShift-1))
		p.usage.RecordWrite(at, bytes, 0)
		p.usage.Total.Writes++
		p.usage.Total.ReplBytesOut += bytes
		env.Net.SendStream(at, env.lag.Draw(r.lagRandom, m.Offset), p.id, replica, ref, sent)
		if r.state.OneWritePerCycle {
			_, more := r.state.Next(i)
			r.state.CatchUp = r.state.CatchUp || more
			return at
		}
	}
}

// sendSnapshotChunk writes a chunk of a snapshot to replica i. That costs the main thread nothing if the child does it.
func (r *replicator) sendSnapshotChunk(at sim.Time, i int, chunk *wire.Message) sim.Time {
	p := r.proc
	if !r.state.UsesSnapshotChannel() {
		at = r.outbox.flush(at) // +FULLRESYNC must go first.
		at = p.spend(at, serverstats.Replication, p.env.Costs.SocketWrite(chunk.Size))
	}
	r.state.MarkSent(at, i, chunk)
	ref, m := p.env.Sched.New()
	*m = *chunk
	m.From, m.ID = p.id, p.nextMessageID()
	p.usage.RecordWrite(at, m.Size, 0)
	p.usage.Total.Writes++
	p.usage.Total.ReplBytesOut += m.Size
	p.env.Net.SendReplication(at, ref, m)
	return at
}

// sendDisklessChunk writes the child's current chunk to every replica that needs it.
// It stops and returns false at the first replica whose socket is full.
func (r *replicator) sendDisklessChunk(at sim.Time, child *childProcess) (end sim.Time, sentToAll bool) {
	links := &r.proc.env.Net.Replicas
	for i := range r.state.Replicas {
		chunk, ok := r.state.NextChunk(i)
		if !ok {
			continue
		}
		if replica := r.state.Replicas[i].ID; r.state.UsesSnapshotChannel() {
			ok = links.TryWriteSnapshot(child.actor, replica, chunk.Size)
		} else {
			ok = links.TryWrite(replica, chunk.Size)
		}
		if !ok {
			return at, false
		}
		at = r.sendSnapshotChunk(at, i, &chunk)
	}
	return at, true
}

// snapshotDone starts sending the child's file to the replicas that are waiting for it
// (updateSlavesWaitingBgsave).
func (r *replicator) snapshotDone(at sim.Time) sim.Time {
	r.state.SnapshotDone(at)
	for i := range r.state.Replicas {
		if r.state.Replicas[i].ReceivingFile() {
			at = r.writeToReplica(at, i)
		}
	}
	return at
}

// applyReplication applies the pending effects of the replication state machine.
func (n *Node) applyReplication(at sim.Time) sim.Time {
	out := &n.repl.state.Out
	if out.KillChild {
		n.child.kill()
	}
	if len(out.Closed) > 0 && n.child.job == syncReplicas { // The child may be waiting for a replica that is gone.
		n.child.unblock(at)
	}
	if out.ApplyBuffer {
		n.proc.scheduleBuffer(at)
	}
	at = n.repl.sendControl(at)
	for _, e := range out.Events {
		n.db.handleSyncEvent(e, &n.child.snapshot)
		n.env.Observer.Happened(e)
	}
	fork, load := out.Fork, out.Load
	out.Reset()
	n.router.replicationChanged(at)
	switch {
	case load:
		n.env.Observer.Erased(at, n.ID())
		n.child.kill()
		n.startLoading(n.repl.state.Received(), true)
	case fork && !n.child.active:
		return n.startBgsaveForReplication(at)
	}
	return at
}

// feedReplicas sends this cycle's writes to the replicas.
func (n *Node) feedReplicas(at sim.Time) sim.Time {
	if at > n.proc.killAt {
		return at
	}
	return n.applyReplication(n.repl.feed(at))
}

// replicaWritable resumes writing to a replica whose socket has drained.
func (n *Node) replicaWritable(at sim.Time, m *wire.Message) sim.Time {
	state := n.repl.state
	i := state.Find(m.From, m.Conn)
	if i < 0 {
		return at
	}
	if _, ok := state.NextChunk(i); ok && !state.UsesSnapshotChannel() {
		n.child.unblock(at)
		return at
	}
	at = n.repl.writeToReplica(at, i)
	state.CheckOutput(at, i)
	return n.applyReplication(at)
}

// applyStream reads from the replication stream and executes the commands in it.
func (n *Node) applyStream(at sim.Time, c *readyConn) sim.Time {
	if !n.ReadsStream(c.msg.From, c.msg.Conn) {
		return at // The link is closed, and its unread data is lost.
	}
	if n.repl.state.BuffersStream() {
		n.repl.state.Buffer(at, c.msg)
		return n.repl.fillBuffer(at)
	}
	var scratch wire.Message
	m := n.conns.readStream(c, &scratch)
	at = n.executeStream(n.repl.chargeRead(at, m.Size), m)
	if n.env.Timers {
		n.env.Net.ReplicaRead(at, n.ID(), m.Size)
	}
	return at
}

// executeStream executes the commands in part m of the replication stream.
func (n *Node) executeStream(at sim.Time, m *wire.Message) sim.Time {
	at = n.proc.spend(at, serverstats.Replication, m.ExecTime)
	n.repl.effects = n.repl.state.Effects(m.Offset, n.repl.effects[:0])
	for _, e := range n.repl.effects {
		switch e.Kind {
		case replication.SlotSet:
			now := n.env.Sched.Now()
			n.bus.applyReplicatedSetSlot(now, e, &n.db.keys)
			n.applyGossip(now)
		case replication.FailoverRequested:
			if e.Node == slots.Owner(n.ID()) {
				now := n.env.Sched.Now()
				n.bus.state.Failover(now, gossip.FailoverForce, n.bus.facts(), n.bus.out())
				n.applyGossip(now)
			}
		case replication.Executed:
			n.stats.recordReplicated(at, e)
		case replication.Flushed:
			at = n.flush(at, e)
		default:
			n.db.applyEffect(at, e)
		}
	}
	n.repl.state.Apply(at, m)
	n.db.dirty = *n.env.payloads[m.From].dirty
	n.disk.clampDirty(n.db.dirty)
	n.env.Observer.Applied(n.ID(), m.Offset)
	if m.Flags&wire.FlagGetAck != 0 {
		n.applyReplication(at)
	}
	return at
}

// follow makes the node a replica of primary (replicationSetMaster). If the node is
// loading, it connects only after it has finished.
func (n *Node) follow(at sim.Time, primary slots.Owner) sim.Time {
	state := n.repl.state
	wasPrimary := state.Primary
	state.Follow(at, sim.ActorID(primary))
	n.repl.primaryAddress = n.bus.addressOf(primary)
	n.router.shard = primary
	at = n.applyReplication(at)
	if wasPrimary {
		at = n.applyMigration(at, n.migrator.atomic.Cancel(at, wire.RoleChange))
		n.blocked.expireWaiters()
		n.onKeys.failAll(at, primary)
		n.db.tracker.invalidateAll()
		if n.env.Standalone { // Sentinel sends CLIENT KILL TYPE pubsub with REPLICAOF.
			n.subs.closeAll(at)
		}
	}
	if n.loader.active {
		return at
	}
	state.Reconnect(at)
	return n.applyReplication(at)
}

// DialsOldAddress reports whether the node is a replica that tries to reach its primary at an address that the
// primary no longer has.
func (n *Node) DialsOldAddress() bool {
	state := n.repl.state
	return !state.Primary && !state.Idle() && n.env.Net.Addresses.IsOld(state.Link.Primary, n.repl.primaryAddress)
}

// promote makes the node a primary (replicationUnsetMaster).
func (n *Node) promote(at sim.Time) {
	if n.repl.state.Primary {
		return
	}
	n.repl.state.Promote(at)
	n.router.shard = slots.Owner(n.ID())
	n.applyReplication(at)
	n.env.primariesMayBeStale = true
	n.db.keys.RevertLists()
	n.db.keys.RebuildMemory()
	n.env.Observer.Promoted(at, n.ID())
}

// CutReplication closes a replica's link to its primary and keeps it from reconnecting for d.
//
// Since Redis 6.2, a replica tries to reconnect as soon as it loses its link
// (replicationHandleMasterDisconnection). That attempt succeeds if the cut is over by the time it
// reaches the primary. Further attempts are made by replicationCron, once per second.
func (n *Node) CutReplication(now sim.Time, d time.Duration) {
	at := max(now, n.proc.busyUntil)
	n.env.Observer.Happened(wire.Event{At: now, Kind: wire.EventReplicationCut, Node: slots.Owner(n.ID()),
		About: slots.Owner(n.repl.state.Link.Primary)})
	state := n.repl.state
	wasOpen := state.Break(at, at.Add(d))
	at = n.applyReplication(at)
	if wasOpen && n.Awake() && !n.loader.active {
		// The reset takes half a round trip to reach the replica, and its SYN the other half.
		at = at.Add(n.env.Net.RoundTrip(n.ID(), state.Link.Primary, wire.NewOpID(wire.NodeWorkload, uint64(n.ID()))))
		state.Reconnect(at)
		n.applyReplication(at)
	}
}

// InSync reports whether the node is a primary, or a replica with master_link_status:up.
func (n *Node) InSync() bool { return n.repl.state.Primary || n.repl.state.InSync() }

// AwaitsResync reports whether the node is a replica whose resynchronization with primary has yet to begin or to
// finish. A full sync is finished only once the replica has caught up with the writes that followed its snapshot.
func (n *Node) AwaitsResync(primary *Node) bool {
	state := n.repl.state
	return !state.Idle() && (!state.InSync() || state.AppliesBuffer() || primary.repl.state.HasBacklogFor(n.ID()))
}

// ReadsStream reports whether the node is awake and still reads from the given
// generation of its link to primary.
func (n *Node) ReadsStream(primary sim.ActorID, conn uint32) bool {
	return n.Awake() && n.repl.state.IsCurrentLink(primary, conn)
}
