package cache

import (
	"hotslot/sim"
	"hotslot/sim/clientstats"
	"hotslot/sim/wire"
)

// backgroundID derives a command's ID from a number that identifies its cause.
// Random numbers are looked up by ID, so sequential IDs would make them depend on
// unrelated commands and differ between strategies.
func backgroundID(cause uint64) wire.OpID {
	return wire.NewOpID(wire.CacheWorkload, sim.Mix(cause)&(wire.FlushBit-1))
}

// pendingCommands holds state for background commands that await a reply. It is
// never iterated over, so map order cannot affect results.
type pendingCommands[T any] map[wire.OpID]T

// add stores state under id, or under the next free ID if id is taken, and returns the ID used.
func (p pendingCommands[T]) add(id wire.OpID, state T) wire.OpID {
	for {
		if _, taken := p[id]; !taken {
			p[id] = state
			return id
		}
		id = id&^(wire.FlushBit-1) | (id+1)&(wire.FlushBit-1)
	}
}

// take removes and returns the state stored under id.
func (p pendingCommands[T]) take(id wire.OpID) (state T, ok bool) {
	state, ok = p[id]
	delete(p, id)
	return state, ok
}

// sendBackground sends a single-key command on behalf of a workload in a process. If flags
// includes wire.FlagCached, handleBackgroundReply acts on the reply.
func (l *Layer) sendBackground(now sim.Time, workload int, process uint16, op wire.Op, flags wire.Flags) {
	op.Keys, op.Kind = 1, op.Command.Kind()
	l.env.Backend.SendBackground(now, workload,
		Request{Op: op, Process: process, Recorder: l.background, Background: true, Flags: flags})
}

// handleBackgroundReply passes a reply to the buffer flush or cache fill that is waiting for it.
func (l *Layer) handleBackgroundReply(req *Request, end *clientstats.Outcome, v Value, sent sim.Time) {
	switch {
	case req.Flags&wire.FlagCached == 0:
	case req.ID.IsFlush():
		l.flushEnded(req.ID, end, v.Missing)
	default:
		l.handleFillReply(end.At, req, end.Verdict, v, sent)
	}
}
