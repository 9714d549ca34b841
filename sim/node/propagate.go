package node

import (
	"time"

	"hotslot/sim"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// countKeys adds a command to the counts of its keys.
func (s *server) countKeys(at sim.Time, m *wire.Message) {
	if !m.Command.Tool() && (m.Keys == 1 || m.Command.Keyed()) {
		s.usage.RecordKeys(at, s.keysOf(m), s.repl.Primary)
	}
}

// propagate adds a write to the replication stream, unless it changes nothing.
func (s *server) propagate(at sim.Time, m *wire.Message) {
	if s.db.PopsNothing(at, m) {
		m.Flags |= wire.Nil
		s.usage.RecordMiss(at)
		return
	}
	if m.Command == wire.RESTORE {
		s.restoreCommand(at, m)
		return
	}
	bytes, work := s.replayed(m)
	s.repl.Feed(bytes, work)
	s.disk.changes += int64(m.Keys)
	if m.Command == wire.LPUSH {
		s.db.Push(at, m.Slot, m.Key, uint32(m.Value))
	}
	lock := s.setExpire(at, m)
	m.Offset = s.repl.Offset
	if !lock {
		s.writeKeys(at, m)
	}
	if len(s.repl.Replicas) > 0 {
		s.cycle.feeding += s.Costs.Feed
	}
	s.atomic.Write(m.Slot, bytes, work)
}

// replayed returns what of a write is on the replication stream, and what that costs replicas: the command itself, but
// what a script has written and not the script.
func (s *Shared) replayed(m *wire.Message) (bytes int64, work time.Duration) {
	if m.Command != wire.EVAL || s.Rules.ReplicatesScripts {
		return m.RequestBytes(), m.Work
	}
	written := wire.Message{Command: wire.MSET, Keys: m.Keys, Value: m.Value, Longer: m.Longer}
	return written.RequestBytes(), min(m.Work, s.Costs.Commands[wire.MSET].Of(m))
}

// lookupKeysRead finds out which keys of a read are there. As long as nodes have all keys that they are asked for,
// and the newest values, there is nothing to find out.
func (s *server) lookupKeysRead(at sim.Time, m *wire.Message) {
	if s.repl.Primary && !s.common.superseded && !s.db.Index.Sparse() && s.db.Expires == nil &&
		m.Flags&wire.Copied == 0 {

		return
	}
	counts := (!s.repl.Primary || s.common.superseded) && s.Net.Awaited(at, m)
	if m.Keys == 1 {
		if !s.lookupKeyRead(at, m.Slot, m.Key, counts) {
			m.Flags |= wire.Nil
		}
		if m.Flags&wire.Copied != 0 {
			m.Copy = s.Observer.Copied(at, s.id, m.Key)
		}
		return
	}
	there := int64(0)
	for _, k := range s.Lists.Keys(m) {
		if s.lookupKeyRead(at, k.Slot, k.Key, counts) {
			there++
		}
	}
	m.Value = m.Value * there / int64(m.Keys)
}

// lookupKeyRead reports whether a key that a client reads is found. If the read counts, the observer learns of it.
func (s *server) lookupKeyRead(at sim.Time, slot slots.Slot, key wire.Key, counts bool) bool {
	found, expired := s.db.LookupKey(at, slot, key)
	switch {
	case !found:
		s.usage.RecordMiss(at)
		if expired {
			s.expireIfNeeded(at, key)
		}
	case counts:
		s.Observer.Read(s.Sched.Now(), at, s.id, key)
	}
	return found
}
