package measurement

import (
	"hotslot/result"
	"hotslot/sim/keyspace"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// countKeys counts the keys that there are: those that workloads name, if no node has ever lacked one.
func (m *Run) countKeys() {
	if !m.cl.Index.Sparse() {
		copy(m.keysIn, m.cl.Keys.SlotKeys)
		m.stored = len(m.cl.Keys.Slots)
		return
	}
	for slot, owner := range m.owners.last {
		if owner == slots.None {
			continue
		}
		m.keysIn[slot] = m.cl.Nodes[owner].DB().KeysIn(slots.Slot(slot))
		if state := m.cl.Nodes[owner].State(); state != nil {
			if target, migrating := state.MigratingTo(slots.Slot(slot)); migrating { // which has the others
				m.keysIn[slot] += m.cl.Nodes[target].DB().KeysIn(slots.Slot(slot))
			}
		}
		m.stored += m.keysIn[slot]
	}
}

// countUnsampled adds the keys that those of a sample stand for.
func (m *Run) countUnsampled() {
	for _, s := range m.cl.Keys.Samples {
		there, added := 0.0, 0
		for key := s.First; key < s.End; key++ {
			if m.exists(key) {
				there++
				all := int(there * (s.Each - 1))
				m.keysIn[m.cl.Keys.Slots[key]] += all - added
				added = all
			}
		}
		m.stored += added
	}
}

// exists reports whether the owner of a key's slot has it.
func (m *Run) exists(key wire.Key) bool {
	slot := m.cl.Keys.Slots[key]
	owner := m.owners.last[slot]
	return !m.cl.Index.Sparse() || owner != slots.None && m.cl.Nodes[owner].DB().Has(slot, key)
}

// misplacedKeys counts the keys that are not, or not only, on the owner of their slot.
func (m *Run) misplacedKeys() []result.MisplacedKeys {
	p := m.places()
	all := []result.MisplacedKeys{
		{Where: result.Doubled, Keys: p.Doubled, Why: "one copy was not deleted when they moved, or was written anew"},
		{Where: result.Stranded, Keys: p.Stranded, Why: "their slot and they have not moved together"},
	}
	for f, n := range p.Losses {
		all = append(all, result.MisplacedKeys{Where: result.Missing, Keys: n, Why: keyspace.Loss(f).Reason()})
	}
	return all
}

// missing returns how many keys are lost, for one reason or for any.
func (m *Run) missing(reason string) float64 {
	for f, n := range m.places().Losses {
		if keyspace.Loss(f).String() == reason {
			return float64(n)
		}
	}
	return float64(m.places().Missing)
}
