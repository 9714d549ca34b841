package cache

import (
	"hotslot/sim"
	"hotslot/sim/clientstats"
	"hotslot/sim/wire"
)

// A fill is a read that missed in the cluster and is still getting its value.
//
// Without a stampede lock, the process queries the database and writes the
// value back. With one, it first tries SET NX. The winner queries the database,
// while the losers poll with GET and retry the lock after each miss.
type fill struct {
	req       Request
	outcome   clientstats.Outcome // result of the first read, plus the commands sent since
	serial    uint32              // distinguishes fills that reuse a slab entry; 0 if the entry is free
	awaitedID wire.OpID           // command whose reply the fill is waiting for, or 0
	holdsLock bool
	polling   bool // another read holds the lock
}

func (f *fill) active() bool { return f.serial != 0 }

// command returns a command for the fill's key, with an ID derived from the original read.
func (f *fill) command(c wire.Command) wire.Op {
	id := backgroundID(uint64(f.req.ID) ^ uint64(f.outcome.Commands)<<wire.IDBits)
	return wire.Op{ID: id, Command: c, Key: f.req.Key, Slot: f.req.Slot}
}

// A fillTable holds the fills in progress in all processes.
type fillTable struct {
	slab       sim.Slab[fill]
	lastSerial uint32
	pending    pendingCommands[uint32] // slab index of the fill that sent each command
}

func (t *fillTable) add(f fill) uint32 {
	t.lastSerial++
	f.serial = t.lastSerial
	return t.slab.Add(f)
}

func (t *fillTable) remove(i uint32) fill {
	f := t.slab.All[i]
	t.slab.All[i].serial = 0
	t.slab.Free(i)
	delete(t.pending, f.awaitedID)
	return f
}

// startFill starts a fill for a read that has just missed in the cluster.
func (l *Layer) startFill(req *Request, end *clientstats.Outcome) {
	i := l.fills.add(fill{req: *req, outcome: *end})
	if l.db.cfg.LockTTL > 0 {
		l.sendForFill(end.At, i, wire.SET)
	} else {
		l.queryDatabase(end.At, i)
	}
}

// sendForFill sends a GET for the value or a SET NX for the lock, and makes fill i wait for the reply.
func (l *Layer) sendForFill(now sim.Time, i uint32, command wire.Command) {
	f := &l.fills.slab.All[i]
	f.outcome.Commands++
	f.outcome.RoundTrips++
	op, flags := f.command(command), wire.FlagCached
	if command == wire.SET {
		op.TTL = l.db.cfg.LockTTL
		flags |= wire.FlagLock | wire.FlagRefill
	}
	op.ID = l.fills.pending.add(op.ID, i)
	f.awaitedID = op.ID
	l.sendBackground(now, f.req.ID.Workload(), f.req.Process, op, flags)
}

// handleFillReply advances a fill after the reply to a command from sendForFill.
func (l *Layer) handleFillReply(now sim.Time, req *Request, status wire.Status, v Value, sent sim.Time) {
	i, ok := l.fills.pending.take(req.ID)
	isGet := req.Command == wire.GET
	if !ok { // The process has crashed in the meantime.
		l.env.Copies.Forget(v.Copy)
		return
	}
	f := &l.fills.slab.All[i]
	f.awaitedID = 0
	switch {
	case status != wire.OK:
		l.finishFill(now, l.fills.remove(i), status, Value{}, 0)
	case isGet && !v.Missing:
		l.releaseLock(now, f)
		l.finishFill(now, l.fills.remove(i), wire.OK, v, sent)
	case isGet && f.holdsLock:
		l.queryDatabase(now, i)
	case isGet:
		l.sendForFill(now, i, wire.SET)
	case v.Missing: // SET NX returned nil, so the lock is taken
		f.polling = true
		l.resumeFillAt(now.Add(l.db.cfg.PollInterval), i)
	default:
		f.holdsLock, f.polling = true, false
		if l.db.cfg.Recheck {
			l.sendForFill(now, i, wire.GET)
		} else {
			l.queryDatabase(now, i)
		}
	}
}

// queryDatabase loads the value for fill i and resumes the fill when it arrives.
func (l *Layer) queryDatabase(now sim.Time, i uint32) {
	l.resumeFillAt(l.db.query(now, l.fills.slab.All[i].req.ID), i)
}

func (l *Layer) resumeFillAt(at sim.Time, i uint32) {
	l.setTimer(at, wire.Message{Kind: wire.MsgCacheFill, Handle: i, Arg: l.fills.slab.All[i].serial})
}

// resumeFill continues fill i after a polling interval or a database query.
func (l *Layer) resumeFill(now sim.Time, i, serial uint32) {
	f := &l.fills.slab.All[i]
	if f.serial != serial {
		return // the process has crashed in the meantime
	}
	if f.polling {
		l.sendForFill(now, i, wire.GET)
		return
	}
	// Write the value back, but return it to the application without waiting for the reply.
	op := f.command(wire.SET)
	op.ValueBytes, op.TTL = f.req.ValueBytes, l.db.ttl(f.req.ID)
	l.sendBackground(now, f.req.ID.Workload(), f.req.Process, op, wire.FlagRefill)
	f.outcome.Commands++
	f.outcome.RoundTrips++ // the database query
	l.releaseLock(now, f)
	v := Value{Copy: l.env.Copies.Copy(f.req.Key, sim.Never)}
	l.finishFill(now, l.fills.remove(i), wire.OK, v, now)
}

// releaseLock deletes the stampede lock if f holds it.
func (l *Layer) releaseLock(now sim.Time, f *fill) {
	if f.holdsLock {
		l.sendBackground(now, f.req.ID.Workload(), f.req.Process, f.command(wire.DEL), wire.FlagLock|wire.FlagRefill)
		f.outcome.Commands++
	}
}

// finishFill finishes the read that started f. The time since its first reply counts as client time.
func (l *Layer) finishFill(now sim.Time, f fill, status wire.Status, v Value, sent sim.Time) {
	l.outcome = f.outcome
	l.outcome.Breakdown.Client += now.Sub(f.outcome.At)
	l.outcome.At, l.outcome.Verdict = now, status
	l.finishRead(&f.req, &l.outcome, v, sent)
}
