package keyspace

import (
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

// A Need is the memory that some of the initial keys need, in bytes and regardless of maxmemory.
type Need struct {
	All       int64 // with sampled keys extrapolated to the full population
	Simulated int64 // only for the keys that are simulated
}

// Needs holds the [Need] of each slot.
type Needs [slots.Count]Need

// Of returns the sum for the slots of a primary, which is zero for [slots.None].
func (n *Needs) Of(owners *slots.Table, primary slots.Owner) (sum Need) {
	if primary == slots.None {
		return sum
	}
	for slot := range slots.In(slots.Ranges(owners, primary)...) {
		sum.All += n[slot].All
		sum.Simulated += n[slot].Simulated
	}
	return sum
}

// RequiredMemory returns the memory that each slot needs to hold its initial keys.
func (k *Keys) RequiredMemory() *Needs {
	needs, inSlot := new(Needs), make([]int64, slots.Count)
	count := func(key wire.Key, sign int64) {
		slot, size := k.SlotOf(key), sign*(k.SizeOf(key)+k.ttlBytes(key))
		inSlot[slot] += sign
		needs[slot].Simulated += size
		needs[slot].All += int64(float64(size) * k.WeightOf(key))
	}
	for key := range wire.Key(k.Count) {
		count(key, 1)
	}
	for _, key := range k.Missing {
		count(key, -1)
	}
	for slot, keys := range inSlot {
		if keys > 0 {
			needs[slot].Simulated += k.Slot
			needs[slot].All += k.Slot
		}
	}
	return needs
}
