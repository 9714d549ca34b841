package replication

import (
	"slices"

	"hotslot/sim"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// An Effect is what a command on the replication stream does to which keys exist and until when, or to which slots are
// open. Values are not simulated, so a replica needs no more of the stream than this and its size.
type Effect struct {
	Kind   EffectKind
	Slot   slots.Slot
	Key    wire.Key        // but of SlotSet
	End    sim.Time        // KeyExpires, LockExpires: as the command says it, an instant or a length
	Size   [2]uint32       // ListResized: elements and bytes
	Action wire.SlotAction // SlotSet
	Node   slots.Owner     // SlotSet
	offset uint64          // of the stream after the command
}

// EffectKind says what an Effect changes.
type EffectKind uint8

// The kinds of effects.
const (
	KeyAdded    EffectKind = iota // RESTORE, or a write to a key that did not exist
	KeyRemoved                    // DEL, by clients or by the node
	KeyExpires                    // SETEX, EXPIRE, or a write that ends a TTL
	LockExpires                   // SET with NX and PX, or DEL of a lock
	ListResized                   // LPUSH, LPOP, or any other write to a list
	SlotSet                       // CLUSTER SETSLOT, in versions that replicate it
)

// effects are those of one replication id, in the order of the stream. What it shares with the id before is there.
type effects struct {
	before uint32
	fork   uint64
	list   []Effect
}

// Note adds an effect of the command that the node has just added to the stream.
func (s *State) Note(e Effect) {
	e.offset = s.Offset
	h := s.continueEffects()
	if len(h.list) == cap(h.list) {
		if applied := h.upTo(s.needed()); applied > len(h.list)/2 { // else it grows: to copy it costs
			h.list = slices.Delete(h.list, 0, applied)
		}
	}
	h.list = append(h.list, e)
}

// continueEffects returns the effects of the node's replication id, which follow those of the one before it.
func (s *State) continueEffects() *effects {
	for len(s.effects) <= int(s.history.id) {
		s.effects = append(s.effects, effects{})
	}
	h := &s.effects[s.history.id]
	h.before, h.fork = s.history.previous, s.history.fork
	return h
}

// needed returns the offset up to which no replica will need the node's stream again.
func (s *State) needed() uint64 {
	needed := s.Offset
	if s.Timers {
		needed = s.history.oldest(s.Offset, s.backlogSize())
	}
	for i := range s.Replicas {
		switch r := &s.Replicas[i]; {
		case !s.Timers:
			needed = min(needed, s.states[r.ID].Offset)
		case r.state == online:
			needed = min(needed, r.acked)
		default:
			needed = min(needed, r.base)
		}
	}
	return needed
}

// upTo returns how many effects there are up to an offset.
func (h *effects) upTo(offset uint64) int {
	i, _ := slices.BinarySearchFunc(h.list, offset+1, func(e Effect, offset uint64) int {
		if e.offset < offset {
			return -1
		}
		return 1
	})
	return i
}

// Effects appends to a list what the stream does between the replica's offset and another one.
func (s *State) Effects(to uint64, list []Effect) []Effect {
	return s.effectsOf(s.history.id, s.Offset, to, list)
}

// effectsOf appends the effects of a replication id, and those of the one before it first.
func (s *State) effectsOf(id uint32, from, to uint64, list []Effect) []Effect {
	if int(id) >= len(s.effects) {
		return list
	}
	h := &s.effects[id]
	if h.before != 0 && from < h.fork {
		list = s.effectsOf(h.before, from, min(to, h.fork), list)
	}
	if len(h.list) == 0 || h.list[len(h.list)-1].offset <= from {
		return list
	}
	first, last := h.upTo(from), h.upTo(to)
	return append(list, h.list[first:max(first, last)]...)
}
