package node

import (
	"time"

	"hotslot/sim"
	"hotslot/sim/host"
	"hotslot/sim/replication"
	"hotslot/sim/serverstats"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// FlushAll sends FLUSHALL to the node on behalf of the scenario event with the given index.
// The command arrives without network delay and runs in the node's event loop. A replica
// rejects it. Unlike in Redis, it does not stop a snapshot that is being written.
func (n *Node) FlushAll(now sim.Time, mode wire.FlushMode, event int) {
	n.proc.post(now, wire.Message{Kind: wire.MsgFlushAll, Part: uint16(mode), Arg: uint32(event)})
}

// flushallCommand executes the FLUSHALL in m and replicates it. If the node cannot accept
// writes at the moment, the command is sent again in 100 ms.
func (n *Node) flushallCommand(at sim.Time, m *wire.Message) sim.Time {
	p, repl := &n.proc, n.repl.state
	switch {
	case !repl.Primary:
		p.emit(at, wire.EventRefused, int64(wire.ReadOnlyReplica), 0)
		return p.spend(at, serverstats.Commands, n.env.Costs.Refuse)
	case n.loop.whileBlocked || n.blocked.pause.active:
		p.post(at.Add(cronPeriod), *m)
		return p.spend(at, serverstats.Commands, n.env.Costs.Refuse)
	}
	const commandBytes = int64(len("*1\r\n$8\r\nFLUSHALL\r\n"))
	flush := replication.Effect{Kind: replication.Flushed, FlushMode: wire.FlushMode(m.Part), Event: m.Arg}
	repl.Feed(commandBytes, 0)
	repl.RecordEffect(flush)
	end := n.flush(n.applyMigration(at, n.migrator.atomic.Cancel(at, wire.Flushed)), flush)
	n.stats.recordEvent(at, end.Sub(at), "flushall")
	return end
}

// flush deletes all keys for FLUSHALL, on a primary or on a replica. Each node applies its own
// lazyfree-lazy-user-flush setting to a command that has neither SYNC nor ASYNC.
func (n *Node) flush(at sim.Time, e replication.Effect) sim.Time {
	p, db := &n.proc, &n.db
	lazy := e.FlushMode == wire.FlushAsync ||
		e.FlushMode == wire.FlushDefault && db.keys.Lazy(db.keys.Memory.LazyFlush) ||
		n.env.Behavior.FlushBlocksOnlyCaller
	keys, work := db.flushCost()
	db.keys.Flush(at, db.repl.Primary)
	db.otherBytes = 0
	db.dirty += keys
	db.tracker.invalidateAll()
	p.env.Observer.Happened(wire.Event{At: at, Kind: wire.EventFlush, Node: slots.Owner(p.id), About: slots.None,
		A: keys, B: flag(lazy), C: int64(e.Event)})
	end := p.free(at, serverstats.Flushes, work, lazy)
	p.reportBlock(at, end, wire.BlockedByFlush)
	n.loop.haltIfPastLimit(end)
	return end
}

// flushCost returns the number of keys on the node and the CPU time needed to free all of its data.
func (db *database) flushCost() (keys int64, work time.Duration) {
	keys, work = db.keys.FlushCost()
	return keys, work + transferTime(db.snapshotBytes(), db.proc.env.FlushRate)
}

// free charges for freeing a data set, which takes CPU time d. If lazy is true, the main thread only
// hands the data to a background thread (emptyDbAsync).
func (p *process) free(at sim.Time, c serverstats.Category, d time.Duration, lazy bool) sim.Time {
	if lazy {
		handoff := min(d, p.env.Costs.LazyFree)
		p.runInBackground(at, host.LazyFree, d-handoff)
		d = handoff
	}
	return p.spend(at, c, d)
}
