package keyspace

import (
	"slices"

	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// A Sample is a range of simulated keys, [First, End), in which every key represents
// [Sample.Weight] real keys.
type Sample struct {
	First, End wire.Key
	Weight     float64
}

// WeightOf returns the number of real keys that key represents.
func (d *Dataset) WeightOf(key wire.Key) float64 {
	for _, s := range d.Samples {
		if s.First <= key && key < s.End {
			return s.Weight
		}
	}
	return 1
}

// RealKeys returns the number of initial keys in each slot, with sampled keys extrapolated to the full population.
func (k *Keys) RealKeys() []float64 {
	counts := make([]float64, slots.Count)
	for key := range wire.Key(k.Count) {
		counts[k.SlotOf(key)] += k.WeightOf(key)
	}
	for _, key := range k.Missing {
		counts[k.SlotOf(key)] -= k.WeightOf(key)
	}
	return counts
}

// RequiredMemory returns the bytes that each primary needs to hold its initial keys,
// regardless of maxmemory. The first result extrapolates sampled keys to the full
// population; the second counts only simulated keys.
func (k *Keys) RequiredMemory(owners *slots.Table) (all, simulated []int64) {
	primaries := int(slices.Max(owners[:])) + 1
	total, actual := make([]int64, primaries), make([]int64, primaries)
	inSlot := make([]int64, slots.Count)
	count := func(key wire.Key, sign int64) {
		owner, size := owners[k.SlotOf(key)], sign*(k.SizeOf(key)+k.ttlBytes(key))
		if owner == slots.None {
			return
		}
		inSlot[k.SlotOf(key)] += sign
		actual[owner] += size
		total[owner] += int64(float64(size) * k.WeightOf(key))
	}
	for key := range wire.Key(k.Count) {
		count(key, 1)
	}
	for _, key := range k.Missing {
		count(key, -1)
	}
	for slot, keys := range inSlot {
		if keys > 0 {
			actual[owners[slot]] += k.Slot
			total[owners[slot]] += k.Slot
		}
	}
	return total, actual
}
