package node

import (
	"time"

	"hotslot/sim/replication"
	"hotslot/sim/wire"
)

// Propagate adds write m to the replication stream and to any atomic migration of its slot, and
// sets m.Offset. If m is a script or transaction, calls lists its commands, or is empty if they
// are unknown.
//
// Versions before 5.0 replicate a Lua script itself. Later ones replicate its writes, which
// are modeled as one MSET if they are unknown.
func (db *database) Propagate(m *wire.Message, calls []wire.Call) {
	env := db.proc.env
	var part replication.Part
	changes := int64(m.Keys)
	switch isLua := m.Command.IsLua(); {
	case isLua && env.Behavior.ReplicatesScripts:
		part = db.feed(m, m.ExecTime)
	case len(calls) > 0:
		part, changes = db.feedCalls(m, calls)
	case isLua:
		effects := wire.Message{Command: wire.MSET, Keys: m.Keys, Size: m.Size, KeyLenDelta: m.KeyLenDelta}
		part = db.feed(&effects, min(m.ExecTime, env.Costs.Commands[wire.MSET].Of(m)))
	case m.MayBlock(): // A replica does not pay for blocking and waking the client.
		part = db.feed(m, min(m.ExecTime, env.Costs.Commands[m.Command].Of(m)))
	default:
		part = db.feed(m, m.ExecTime)
	}
	m.Offset = db.repl.Offset
	db.dirty += changes
	db.atomic.BufferWrite(m.Slot, part.Bytes, part.Work)
}

// feedCalls adds the writes among the calls of script m to the replication stream, and returns their
// size and cost and their number. Redis wraps several writes in MULTI and EXEC.
func (db *database) feedCalls(m *wire.Message, calls []wire.Call) (all replication.Part, writes int64) {
	const wrapperBytes = int64(len("*1\r\n$5\r\nMULTI\r\n*1\r\n$4\r\nEXEC\r\n"))
	for sub, onKey := range db.expand(m, calls) {
		if sub.Command.Writes() {
			part := db.feed(sub, min(db.callCost(sub, onKey), m.ExecTime-all.Work))
			all.Bytes = all.Bytes + part.Bytes
			all.Work = all.Work + part.Work
			writes = writes + 1
		}
	}
	if writes > 1 {
		db.repl.Feed(wrapperBytes, 0)
		all.Bytes += wrapperBytes
	}
	return all, writes
}

// feedDel adds a DEL to the replication stream and returns its size and cost. See [keyspace.Dataset.NameBytes].
func (db *database) feedDel(nameBytes int64) replication.Part {
	del := wire.Message{Command: wire.DEL, Keys: 1, KeyLenDelta: int16(nameBytes - wire.KeyBytes)}
	return db.feed(&del, db.proc.env.Costs.Commands[wire.DEL].Base)
}

// feed adds command m to the replication stream and returns its size and cost. The work argument is
// the time that a replica needs to execute it.
func (db *database) feed(m *wire.Message, work time.Duration) replication.Part {
	bytes := m.ReplicatedBytes()
	db.repl.Feed(bytes, work)
	if db.listsCommands {
		db.repl.RecordEffect(replication.Effect{Kind: replication.Executed, Command: m.Command, Work: work})
	}
	return replication.Part{Bytes: bytes, Work: work}
}
