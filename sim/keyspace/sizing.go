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

// RequiredMemory returns the bytes that the fullest primary needs to hold its initial keys,
// regardless of maxmemory. The first result extrapolates sampled keys to the full
// population; the second counts only simulated keys.
func (k *Keys) RequiredMemory(owners *slots.Table) (all, simulated int64) {
	primaries := int(slices.Max(owners[:])) + 1
	total, actual := make([]int64, primaries), make([]int64, primaries)
	inSlot := make([]int64, slots.Count)
	count := func(key wire.Key, sign int64) {
		owner, size, weight := owners[k.SlotOf(key)], sign*(k.SizeOf(key)+k.ttlBytes(key)), 1.0
		if owner == slots.None {
			return
		}
		for _, s := range k.Samples {
			if s.First <= key && key < s.End {
				weight = s.Weight
			}
		}
		inSlot[k.SlotOf(key)] += sign
		actual[owner] += size
		total[owner] += int64(float64(size) * weight)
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
	all = slices.Max(total)
	return all, actual[slices.Index(total, all)]
}
