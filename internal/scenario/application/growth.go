package application

import (
	"strings"

	"hotslot/result"
	"hotslot/sim/wire"
	"hotslot/workloads/keypattern"
	"hotslot/workloads/recording"
)

// remains describes what a test leaves behind in the keys of a pattern.
type remains struct {
	result.Growth
	elements int // mean length of the collections; 0 if unknown
}

// A keyState is the state of a written key after the test.
type keyState struct {
	exists, expires bool
	elements, bytes int
	writes, added   int     // commands that added elements, and those elements
	largest         int     // most elements that one command added
	first, last     float64 // positions of its first write and its last use in the recording, from 0 to 1
}

// finalStates returns the state of each key that the executed calls write. It takes the server's word from the
// [recording.State] rows in all. Without one, as when the test ends with FLUSHALL, it goes by the commands.
func finalStates(executed, all []recording.Call) map[string]*keyState {
	states := map[string]*keyState{}
	for n, c := range executed {
		position := float64(n) / float64(len(executed))
		for i, key := range c.Keys {
			if creates(c, i) && states[key] == nil {
				states[key] = &keyState{first: position}
			}
			if s := states[key]; s != nil {
				s.apply(c, creates(c, i))
				s.last = position
			}
		}
	}
	for _, c := range all {
		if c.Name == recording.State && states[c.Keys[0]] != nil {
			s := states[c.Keys[0]]
			s.exists, s.expires = c.Count > 0, c.TTL > 0
			s.elements, s.bytes = int(c.Count), c.ValueBytes
		}
	}
	return states
}

// creates reports whether c creates its key with index i if that is missing.
func creates(c recording.Call, i int) bool {
	if c.Command.Moves() {
		return i > 0
	}
	return c.Command.Creates() && !c.Command.IsLua() && (i == 0 || c.Command.Overwrites())
}

// apply estimates the effect of c. A write to a hash, and an increment, are taken to update an existing element.
func (s *keyState) apply(c recording.Call, creates bool) {
	s.exists = s.exists || creates
	s.expires = c.TTL > 0 || s.expires && !c.RemovesTTL()
	n := added(c)
	if c.Command.Moves() && creates {
		n = 1
	}
	s.writes += min(n, 1)
	s.added += n
	s.largest = max(s.largest, n)
	switch {
	case c.Command.Deletes():
		*s = keyState{largest: s.largest, first: s.first}
	case c.Command.Removes(), c.Command.Moves() && !creates:
		s.elements = max(0, s.elements-max(1, int(c.Count)))
	case n > 0 && c.Command.ValueType() != "hash" && !c.Command.Accumulates():
		s.elements += n
		s.bytes += c.ValueBytes
	case creates:
		s.elements = max(s.elements, n)
		s.bytes = max(s.bytes, c.ValueBytes)
	}
	if limit := c.LengthLimit(); limit > 0 {
		s.elements = min(s.elements, limit)
	}
}

// measureElements sets p.elements.
func (p *Pattern) measureElements(states map[string]*keyState) {
	var length mean
	for _, key := range p.Keys {
		if s := states[key.Name]; s != nil {
			length.add(int64(max(s.elements, s.largest)), 1)
		}
	}
	p.elements = int(length.value())
}

// measureRemains sets p.Growth.
func (p *Pattern) measureRemains(states map[string]*keyState) {
	for _, c := range p.calls {
		// A test may be too short to reach a limit. Other removals show in what is left.
		trims := c.Command.Complexity() == wire.Trimming && !c.Command.Adds() && c.Count != wire.All
		p.Trimmed = p.Trimmed || c.LengthLimit() > 0 || trims || strings.HasPrefix(c.Name, "zremrange")
		p.MaxLength = max(p.MaxLength, c.LengthLimit())
	}
	var left keyState // totals of the keys that exist
	left.first = 1
	existing, oldest := 0, 0
	lastCreated, lastRemoved := 0.0, 0.0
	for _, key := range p.Keys {
		s := states[key.Name]
		if s == nil {
			continue
		}
		p.Written++
		lastCreated = max(lastCreated, s.first)
		if !s.exists {
			lastRemoved = max(lastRemoved, s.last)
			if existing == 0 {
				oldest++
			}
			continue
		}
		existing++
		left.first, left.last = min(left.first, s.first), max(left.last, s.last)
		left.writes += s.writes
		left.added += s.added
		left.elements += s.elements
		p.Bytes += s.bytes
		if !s.expires {
			p.Persistent++
		}
	}
	p.Elements = left.elements
	const most, setup = 0.8, 0.25
	if removed := p.Written - existing; oldest >= keypattern.Many && float64(oldest) >= most*float64(removed) &&
		lastRemoved >= most*lastCreated {
		p.Persistent = 0 // The application removes the oldest keys, so the others will have their turn.
	}
	if !p.Trimmed && left.last-left.first > setup && left.writes >= max(keypattern.Many, 2*existing) &&
		float64(left.elements) >= most*float64(left.added) {
		p.Appended = left.elements
	}
}
