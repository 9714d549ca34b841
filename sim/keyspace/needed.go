package keyspace

import (
	"slices"

	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// A Sample is a range of keys of which each stands for several.
type Sample struct {
	First, End wire.Key
	Each       float64
}

// Needed returns the bytes that the fullest primary needs for the keys that exist when a run begins, whether they fit
// or not: for all of them, and for those that are simulated.
func (k *Keys) Needed(owners *slots.Table) (all, simulated int64) {
	primaries := int(slices.Max(owners[:])) + 1
	whole, own := make([]int64, primaries), make([]int64, primaries)
	inSlot := make([]int64, slots.Count)
	count := func(key wire.Key, sign int64) {
		owner, size, each := owners[k.SlotOf(key)], sign*(k.SizeOf(key)+k.ttlBytes(key)), 1.0
		if owner == slots.None {
			return
		}
		for _, s := range k.Samples {
			if s.First <= key && key < s.End {
				each = s.Each
			}
		}
		inSlot[k.SlotOf(key)] += sign
		own[owner] += size
		whole[owner] += int64(float64(size) * each)
	}
	for key := range wire.Key(k.Count) {
		count(key, 1)
	}
	for _, key := range k.Missing {
		count(key, -1)
	}
	for slot, keys := range inSlot {
		if keys > 0 {
			own[owners[slot]] += k.Slot
			whole[owners[slot]] += k.Slot
		}
	}
	all = slices.Max(whole)
	return all, own[slices.Index(whole, all)]
}
