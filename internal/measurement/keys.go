package measurement

import (
	"math"
	"slices"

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

// countUnsampled adds the keys that those of a sample stand for. A key that a client has added stands for itself.
func (m *Run) countUnsampled() {
	for _, s := range m.cl.Keys.Samples {
		in := make([]float64, slotCount)
		for key := s.First; key < s.End; key++ {
			in[m.cl.Keys.Slots[key]] += indicator(m.exists(key))
		}
		for _, key := range m.cl.Keys.Missing {
			if s.First <= key && key < s.End {
				in[m.cl.Keys.Slots[key]] -= indicator(m.exists(key))
			}
		}
		there, added := 0.0, 0
		for slot, keys := range withoutNoise(in) {
			there += float64(keys*s.Each) - in[slot]
			all := int(math.Round(there))
			m.keysIn[slot] += all - added
			added = all
		}
		m.stored += added
	}
}

// withoutNoise returns how many keys of a sample each slot would have without sampling error. Counts vary at random as
// much as their mean (Poisson), and a thousand times the keys would not. Only the variance beyond that is real.
func withoutNoise(counts []float64) []float64 {
	used := slices.DeleteFunc(slices.Clone(counts), func(n float64) bool { return n == 0 })
	usual, squares := mean(used), 0.0
	for _, n := range used {
		squares += float64((n - usual) * (n - usual))
	}
	kept := ratio(max(0, squares-sum(used)), squares)
	even := make([]float64, len(counts))
	for slot, n := range counts {
		if n > 0 {
			even[slot] = usual + float64(kept*(n-usual))
		}
	}
	return even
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
