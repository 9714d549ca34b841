package node

import (
	"time"

	"hotslot/sim"
	"hotslot/sim/cost"
	"hotslot/sim/serverstats"
	"hotslot/sim/wire"
)

// processCommand rejects, postpones or executes command m from connection c. If the
// execution ends beyond the lookahead limit, the cycle halts, and resumeCommand
// applies the command's effects later.
func (n *Node) processCommand(at sim.Time, c *readyConn, ref sim.Ref, m *wire.Message) sim.Time {
	readEarlier := n.conns.budget.readEarlier
	n.conns.budget.readEarlier = 0
	paused := n.blocked.pause.active
	if paused && n.env.Behavior.PausesReads {
		n.blocked.postpone(ref)
		n.conns.block(c)
		return at
	}
	m.Status = n.router.check(m)
	if m.Status == wire.OK && n.db.keys.Memory.Maxmemory != 0 {
		buffers := n.bufferBytes()
		n.proc.usage.BuffersMax = max(n.proc.usage.BuffersMax, buffers)
		at, m.Status = n.db.makeRoom(at, m, buffers)
	}
	if m.Status != wire.OK { // rejectCommand
		m.ExecTime = n.env.Costs.Refuse + askingCost(n.env.Costs, m)
		m.Kind = wire.MsgReply
		n.stats.recordRejection(m)
		n.proc.usage.RecordRejection(at, m.Status)
		return n.proc.spend(at, serverstats.Commands, m.ExecTime)
	}
	if paused && m.Command.NeedsPrimary() {
		n.blocked.postpone(ref)
		n.conns.block(c)
		return at
	}
	m.ExecTime = n.proc.core.Stretch(at, n.commandCost(m))
	unpaid := m.ExecTime
	if readEarlier > 0 {
		unpaid = max(0, unpaid-n.proc.core.Stretch(at, n.parseCost(m, readEarlier)))
	}
	at = n.proc.charge(at, serverstats.Executing(m.Command), unpaid)
	if at > n.loop.limit {
		n.loop.haltOn(ref, m)
		return at.Add(-n.env.scriptOvertime(m)) // A script resumes at busy-reply-threshold.
	}
	return n.call(at, c, ref, m)
}

// call completes command m at the end of its execution time. It counts the command, and then either
// blocks the client or executes the command and serves the clients that were waiting for it.
func (n *Node) call(at sim.Time, c *readyConn, ref sim.Ref, m *wire.Message) sim.Time {
	p := &n.proc
	p.usage.RecordCommand(at, m)
	p.reportActivity(at, m.ExecTime, wire.BlockedByCommand(m.Command), m.Key)
	if watch := p.env.Meter.OnExecute; watch != nil {
		watch(p.id, at, m)
	}
	if n.stats != nil {
		n.stats.recordCall(at, m, len(n.repl.state.Replicas))
	}
	if !m.Command.IsAdmin() {
		if len(n.monitors.clients) > 0 {
			at = n.monitors.feed(at, m)
		}
		at = n.db.accessKeys(at, m, n.child.active)
	}
	if m.MayBlock() && n.onKeys.blockIfEmpty(at, ref, m) {
		n.conns.block(c)
		return at
	}
	at = n.execute(at, c, ref, m)
	if n.onKeys.waiters.len() > 0 && m.Command.Writes() && m.Command != wire.MIGRATE {
		at = n.handleClientsBlockedOnKeys(at, m)
	}
	return at
}

// execute applies the effects of command m and turns m into its reply. Every command from a client
// connection takes effect here, including one that was blocked.
func (n *Node) execute(at sim.Time, c *readyConn, ref sim.Ref, m *wire.Message) sim.Time {
	m.Kind = wire.MsgReply
	switch {
	case m.Command.IsAdmin() && m.Command != wire.RESTORE || m.Command == wire.SYNCSLOTS:
		return n.clusterCommand(at, c, ref, m)
	case m.Command.Writes() && n.env.Queues.Has(m.Key):
		at = n.finishWrite(at, c, ref, m, n.env.Queues.Write(at, m, &n.db))
	case m.Command.Writes():
		at = n.finishWrite(at, c, ref, m, n.db.Write(at, m))
	case m.MayBlock(): // XREAD
		n.env.Queues.Deliver(at, m)
	case m.Command.Publishes():
		var p wire.Publication
		at, p = n.subs.publish(at, m)
		if n.bus.publish(at, m, &p) {
			at = n.applyGossip(at)
		}
	case m.Command.HasKeys():
		n.db.read(at, m)
		n.out.cycleBytes += max(0, m.ReplyBytes()-replyBufferBytes)
		if m.Flags&wire.FlagCached != 0 {
			at = n.db.tracker.trackRead(at, m)
		}
	}
	if m.Command.ReturnsLength() {
		m.SetLength(n.db.keys.LengthOf(m.Key))
	}
	return at
}

// finishWrite does the work that follows write command m. The replicated argument reports
// whether m was added to the replication stream.
func (n *Node) finishWrite(at sim.Time, c *readyConn, ref sim.Ref, m *wire.Message, replicated bool) sim.Time {
	if replicated {
		n.repl.countWrite()
	}
	if n.child.active {
		at = n.child.copyOnWrite(at, m, n.repl.state)
	}
	if m.Acks > 0 {
		n.waitCommand(at, c, ref, n.env.WaitTimeout)
	}
	return at
}

// commandCost returns the execution time of command m. Where the size of the reply
// depends on the node's state, it also stores that size in m.Size.
func (n *Node) commandCost(m *wire.Message) time.Duration {
	costs := n.env.Costs
	var mean time.Duration
	priced := false
	if m.MayBlock() {
		mean, priced = n.onKeys.blockingCost(m)
	} else if n.env.Queues != nil {
		mean, priced = n.env.Queues.ScriptTime(n.env.Sched.Now(), m, &n.db)
		if priced {
			mean = n.db.baseCost(m) + costs.Queues.Script(mean)
		}
	}
	switch {
	case priced:
	case m.Command.IsTopologyQuery():
		mean = n.bus.topologyQueryCost(m, n.router.view)
	case m.Command == wire.SYNCSLOTS && n.migrator.atomic.Buffers(m):
		return costs.Commands[wire.PING].Base
	case m.Command == wire.SYNCSLOTS:
		return costs.Commands[wire.PING].Base + m.ExecTime
	default:
		mean = n.dataCost(m)
	}
	if n.env.threading.mode != singleThreaded {
		mean = max(0, mean-n.io.savings(m, &n.conns))
	}
	if n.env.threading.prefetchBatch > 1 && m.Command.HasKeys() {
		mean = max(0, mean-n.prefetcher.savings(m, &n.conns))
	}
	if m.Command.HasKeys() {
		mean += n.db.keys.RehashStep()
	}
	return costs.Sample(m.Command, mean+askingCost(costs, m), n.costRandom, m.DrawIndex())
}

// dataCost returns the mean execution time of a command on the node's data.
func (n *Node) dataCost(m *wire.Message) time.Duration {
	var mean time.Duration
	switch {
	case m.Command.Complexity() == wire.Constant && !n.db.maySizeValue(m):
		mean = n.db.baseCost(m)
	case m.Command.HasKeys():
		mean = n.db.variableCost(m)
	default:
		mean = n.db.keyspaceCost(m, n.router.view, n.router.shard)
	}
	if n.db.keys.Elements != nil && m.Command.HasKeys() {
		mean += n.db.elementCost(m)
	}
	return n.db.statedOr(m, mean)
}

// statedOr returns the modeled cost of m, unless the scenario states a time that includes the elements. The model has
// to run either way, because it also sizes the reply and gives the background thread its work.
func (db *database) statedOr(m *wire.Message, modeled time.Duration) time.Duration {
	if db.proc.env.Costs.IncludesElements[m.Command] {
		return db.baseCost(m)
	}
	return modeled
}

// MeanCost returns the mean time that the node would take to execute op, which has one key, on its data as it is now.
// Call it only after the run, because pricing a deletion gives the background thread work.
func (n *Node) MeanCost(op wire.Op) time.Duration {
	m := &wire.Message{Command: op.Command, Key: op.Key, Slot: op.Slot, Keys: 1, Arg: op.Count,
		Size: int64(op.ValueBytes)}
	return n.dataCost(m)
}

// askingCost returns the cost of the ASKING command that precedes m, if there is one.
func askingCost(costs *cost.Model, m *wire.Message) time.Duration {
	if m.Flags&wire.FlagAsking == 0 {
		return 0
	}
	return costs.Commands[wire.PING].Base
}
