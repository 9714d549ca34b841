package measurement

import (
	"math"
	"slices"

	"hotslot/result"
	"hotslot/sim/checker"
	"hotslot/sim/cluster"
	"hotslot/sim/keyspace"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// keyStats describes the keys that exist at the end of a run.
type keyStats struct {
	cl      *cluster.Cluster
	owners  *ownership
	inSlot  []int           // keys per slot, on its owner or its migration target
	stored  int             // sum of inSlot
	located *checker.Places // cached result of locations
}

func newKeyStats(cl *cluster.Cluster, owners *ownership) *keyStats {
	ks := &keyStats{cl: cl, owners: owners, inSlot: make([]int, slotCount)}
	ks.count()
	ks.extrapolateSamples()
	return ks
}

// count counts the keys that there are: those that workloads name, if no node has ever lacked one.
func (ks *keyStats) count() {
	if !ks.cl.Index.Sparse() {
		copy(ks.inSlot, ks.cl.Keys.SlotKeys)
		ks.stored = len(ks.cl.Keys.Slots)
		return
	}
	for slot, owner := range ks.owners.last {
		if owner == slots.None {
			continue
		}
		ks.inSlot[slot] = ks.cl.Nodes[owner].DB().KeysIn(slots.Slot(slot))
		if state := ks.cl.Nodes[owner].State(); state != nil {
			if target, migrating := state.MigratingTo(slots.Slot(slot)); migrating { // which has the others
				ks.inSlot[slot] += ks.cl.Nodes[target].DB().KeysIn(slots.Slot(slot))
			}
		}
		ks.stored += ks.inSlot[slot]
	}
}

// extrapolateSamples adds the keys that those of a sample stand for. A key that a client has added stands for itself.
func (ks *keyStats) extrapolateSamples() {
	for _, s := range ks.cl.Keys.Samples {
		in := make([]float64, slotCount)
		for key := s.First; key < s.End; key++ {
			in[ks.cl.Keys.Slots[key]] += indicator(ks.exists(key))
		}
		for _, key := range ks.cl.Keys.Missing {
			if s.First <= key && key < s.End {
				in[ks.cl.Keys.Slots[key]] -= indicator(ks.exists(key))
			}
		}
		there, added := 0.0, 0
		for slot, keys := range withoutNoise(in) {
			there += float64(keys*s.Each) - in[slot]
			all := int(math.Round(there))
			ks.inSlot[slot] += all - added
			added = all
		}
		ks.stored += added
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
func (ks *keyStats) exists(key wire.Key) bool {
	slot := ks.cl.Keys.Slots[key]
	owner := ks.owners.last[slot]
	return !ks.cl.Index.Sparse() || owner != slots.None && ks.cl.Nodes[owner].DB().Has(slot, key)
}

// misplaced counts the keys that are not, or not only, on the owner of their slot.
func (ks *keyStats) misplaced() []result.MisplacedKeys {
	p := ks.locations()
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
func (ks *keyStats) missing(reason string) float64 {
	for f, n := range ks.locations().Losses {
		if keyspace.Loss(f).String() == reason {
			return float64(n)
		}
	}
	return float64(ks.locations().Missing)
}

// locations locates all keys, once.
func (ks *keyStats) locations() checker.Places {
	if ks.located == nil {
		ks.located = new(ks.cl.Places())
	}
	return *ks.located
}

// nonEmptySlots returns the number of keys of each slot that has any.
func (ks *keyStats) nonEmptySlots() []int {
	return slices.DeleteFunc(slices.Clone(ks.inSlot), func(n int) bool { return n == 0 })
}

// medianPerSlot returns the keys of the median slot, without empty slots.
func (ks *keyStats) medianPerSlot() int {
	used := ks.nonEmptySlots()
	if len(used) == 0 {
		return 0
	}
	slices.Sort(used)
	return used[(len(used)-1)/2]
}
