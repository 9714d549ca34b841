package workloads

import (
	"slices"

	"hotslot/sim/slots"
)

// Keys is the key table of a workload. Keys are identified by index. Their slots are
// precomputed, and their names are built only on demand. The table is immutable, so any
// number of runs can share it.
type Keys struct {
	Slots     []slots.Slot // hash slot of each key
	InSlot    []SlotKeys   // keys in each hash slot
	NameBytes int          // mean length of a key name
	names     naming
	// by block: the XOR mask that turns the slots of block 1 into its own; nil for small keyspaces
	blockSlots []slots.Slot
}

const (
	blockSize = 100 // a block's key numbers differ only in their last two digits
	// maxCachedKeys is the largest slot table that is expected to stay in the CPU cache.
	maxCachedKeys = 1 << 15
)

// slotOf returns the slot of key i. For large numbered keyspaces it avoids cache misses by
// using blockSlots, which is 100 times smaller than Slots.
func (k *Keys) slotOf(i int) slots.Slot {
	if k.blockSlots == nil || i < blockSize {
		return k.Slots[i]
	}
	return k.blockSlots[uint(i)/blockSize] ^ k.Slots[blockSize+uint(i)%blockSize]
}

// SlotKeys summarizes the keys of a workload that hash to one slot.
type SlotKeys struct {
	Count int32
	First int32 // lowest key index; valid only if Count > 0
}

// newKeys computes the slot of every key.
func newKeys(names naming) *Keys {
	k := &Keys{Slots: make([]slots.Slot, names.len()), names: names}
	find, numbered := names.division.Finder(), names.isNumbered()
	var name []byte
	sum := 0
	for i := 0; i < len(k.Slots); {
		name = names.append(name[:0], i)
		slot, group := find.Of(string(name)), k.Slots[i:i+1]
		if numbered && i >= 2*blockSize {
			group = k.Slots[i:min(i+blockSize, len(k.Slots))]
		}
		group[0] = slot
		for j := 1; j < len(group); j++ { // CRC16 is linear, so the last two digits have the same effect in every block
			group[j] = slot ^ k.Slots[blockSize] ^ k.Slots[blockSize+j]
		}
		i, sum = i+len(group), sum+len(group)*len(name)
	}
	for i := 0; numbered && len(k.Slots) > maxCachedKeys && i < len(k.Slots); i += blockSize {
		k.blockSlots = append(k.blockSlots, k.Slots[i]^k.Slots[blockSize])
	}
	k.InSlot = make([]SlotKeys, slots.Count)
	for i, slot := range slices.Backward(k.Slots) {
		k.InSlot[slot] = SlotKeys{k.InSlot[slot].Count + 1, int32(i)}
	}
	k.NameBytes = roundToInt(float64(sum)/float64(max(1, len(k.Slots))) + names.extraDigits())
	return k
}

// Len returns the number of keys.
func (k *Keys) Len() int { return len(k.Slots) }

// Name returns the name of key i.
func (k *Keys) Name(i int) string {
	return string(k.names.append(nil, i))
}
