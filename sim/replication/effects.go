package replication

import (
	"slices"
	"sort"
	"time"

	"hotslot/sim"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// An Effect is a replicated command's impact on key existence, TTLs, list sizes or slot
// state. Values are not simulated, so a replica needs only the effects and the size of the
// stream.
type Effect struct {
	Kind      EffectKind
	FlushMode wire.FlushMode // for Flushed
	Slot      slots.Slot
	Key       wire.Key        // unused for SlotSet, Flushed, Executed and FailoverRequested
	Expiry    sim.Time        // for KeyExpires and LockExpires: absolute or relative, as in the command
	Size      [2]uint32       // for ListResized: element count and total bytes; for counted keys: their number
	Action    wire.SlotAction // for SlotSet
	Command   wire.Command    // for Executed
	Node      slots.Owner     // for SlotSet and FailoverRequested
	Event     uint32          // for Flushed: index of the scenario event that sent the command
	Work      time.Duration   // for Executed: the time that a replica needs for the command
	offset    uint64          // stream offset just after the command
}

// EffectKind identifies what an [Effect] changes.
type EffectKind uint8

// Effect kinds.
const (
	KeyAdded          EffectKind = iota // RESTORE, or a write that creates a key
	KeyRemoved                          // DEL, from a client or from the node itself
	KeyExpires                          // SETEX, EXPIRE, or a write that clears a TTL
	LockExpires                         // SET NX PX or DEL on a lock
	ListResized                         // LPUSH, LPOP or any other write to a list
	SlotSet                             // CLUSTER SETSLOT, in versions that replicate it
	Flushed                             // FLUSHALL
	Executed                            // any command; recorded only if the nodes keep command statistics
	FailoverRequested                   // CLUSTER FAILOVER FORCE REPLICAID
	CountedAdded                        // like KeyAdded, for the counted keys of Slot from Key on
	CountedRemoved                      // like KeyRemoved, for such keys
)

// An effectLog holds the effects for one replication ID in stream order. Effects up to
// forkOffset are stored in the log of previousID.
type effectLog struct {
	previousID uint32
	forkOffset uint64
	list       []Effect
}

// RecordEffect records an effect of the command most recently passed to [State.Feed].
func (s *State) RecordEffect(e Effect) {
	e.offset = s.Offset
	h := s.currentEffectLog()
	if len(h.list) == cap(h.list) {
		if applied := h.countUpTo(s.trimOffset()); applied > len(h.list)/2 {
			// compact only if it frees over half, to amortize the copy
			h.list = slices.Delete(h.list, 0, applied)
		}
	}
	h.list = append(h.list, e)
}

// currentEffectLog returns the log for the node's replication ID, creating it if necessary
// and linking it to the previous ID's log.
func (s *State) currentEffectLog() *effectLog {
	for len(s.effects) <= int(s.history.id) {
		s.effects = append(s.effects, effectLog{})
	}
	h := &s.effects[s.history.id]
	h.previousID, h.forkOffset = s.history.previousID, s.history.forkOffset
	return h
}

// trimOffset returns the oldest offset that a replica might still need.
func (s *State) trimOffset() uint64 {
	needed := s.Offset
	if s.Timers {
		needed = s.history.oldest(s.Offset, s.backlogSize())
	}
	for i := range s.Replicas {
		switch r := &s.Replicas[i]; {
		case !s.Timers:
			needed = min(needed, s.states[r.ID].Offset)
		case r.state == online:
			needed = min(needed, r.ackedOffset)
		default:
			needed = min(needed, r.snapshotOffset)
		}
	}
	return needed
}

// countUpTo returns the number of effects at or before offset. The log is as long as the backlog,
// but most replicas are only a few effects behind, so the search widens from the end.
func (h *effectLog) countUpTo(offset uint64) int {
	first := len(h.list)
	for step := 1; first > 0 && h.list[first-1].offset > offset; step *= 2 {
		first = max(0, first-step)
	}
	return first + sort.Search(len(h.list)-first, func(i int) bool { return h.list[first+i].offset > offset })
}

// Effects appends to the given list every effect after the replica's current
// offset, up to and including the end offset.
func (s *State) Effects(end uint64, list []Effect) []Effect {
	return s.effectsOf(s.history.id, s.Offset, end, list)
}

// effectsOf appends the effects recorded under the given replication ID in the
// offset range (from, to], including those inherited from earlier IDs.
func (s *State) effectsOf(id uint32, from, to uint64, list []Effect) []Effect {
	if int(id) >= len(s.effects) {
		return list
	}
	h := &s.effects[id]
	if h.previousID != 0 && from < h.forkOffset {
		list = s.effectsOf(h.previousID, from, min(to, h.forkOffset), list)
	}
	if len(h.list) == 0 || h.list[len(h.list)-1].offset <= from {
		return list
	}
	first, last := h.countUpTo(from), h.countUpTo(to)
	return append(list, h.list[first:max(first, last)]...)
}
