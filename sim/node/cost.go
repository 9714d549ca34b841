package node

import (
	"time"

	"hotslot/sim/wire"
)

// cost returns what a command costs, with the random numbers of its operation.
func (s *server) cost(m *wire.Message) time.Duration {
	if m.Command.Whole() && s.db.IsList(m.Key) {
		m.Value = int64(s.db.Values[m.Key])
	}
	var mean time.Duration
	switch {
	case m.Command.Surveys():
		mean = s.costOfSurvey(m)
	case m.Command == wire.SYNCSLOTS:
		return s.Costs.Commands[wire.PING].Base + m.Work
	default:
		c := &s.Costs.Commands[m.Command]
		mean = c.Of(m)
		if mean > c.Base && m.Keys == 1 && m.Command.Keyed() && !m.Command.Writes() && s.db.Lacks(m.Slot, m.Key) {
			mean = c.Base // there is no value to read
		}
	}
	if s.Input.Design != OneThread {
		mean = max(0, mean-s.saved(m))
	}
	if s.db.Elements != nil && m.Command.Keyed() {
		mean += s.costOfElements(m)
	}
	if m.Command.Keyed() {
		mean += s.db.RehashStep()
	}
	mean += s.costOfAsking(m)
	return s.Costs.Sample(m.Command, mean, s.draws.cost, m.Draw())
}

// costOfAsking returns what the ASKING before a command costs: as much as PING.
func (h *host) costOfAsking(m *wire.Message) time.Duration {
	if m.Flags&wire.Asking == 0 || m.Kind != wire.Request {
		return 0
	}
	return h.Costs.Commands[wire.PING].Base
}

// costOfElements returns what commands cost in addition that read all elements of a collection, free them, or move
// them.
func (s *server) costOfElements(m *wire.Message) (sum time.Duration) {
	switch m.Command {
	case wire.HGETALL:
		return s.db.ReadCost(m.Key)
	case wire.DEL, wire.UNLINK:
		lazy := m.Command == wire.UNLINK || s.db.Lazy(s.db.Memory.LazyDel)
		for _, k := range s.keysOf(m) {
			sum += s.db.FreeCost(k.Key, lazy)
		}
	case wire.SET, wire.SETEX: // the old value is freed (dbOverwrite)
		if m.Flags&wire.NX == 0 {
			return s.db.FreeCost(m.Key, s.db.LazyFree)
		}
	case wire.RENAME:
		if keys := s.keysOf(m); len(keys) > 1 {
			return s.db.FreeCost(keys[1].Key, s.db.LazyFree)
		}
	case wire.RESTORE:
		return s.Costs.Restore(s.db.Elements[m.Key])
	case wire.MIGRATE:
		for _, key := range s.Orders.Order(m).Keys {
			if s.db.Has(m.Slot, key) {
				sum += s.Costs.Dump(s.db.Elements[key])
			}
		}
	}
	return sum
}
