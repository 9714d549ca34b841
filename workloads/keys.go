package workloads

import (
	"slices"

	"hotslot/sim/slots"
)

// Keys are the keys of a workload. A key is an index here, and its slot is looked up; its name is put together only
// when somebody wants to read it. Keys do not change, so that any number of runs share them.
type Keys struct {
	Slots     []slots.Slot // by key index
	InSlot    []SlotKeys   // by slot
	NameBytes int          // mean length of a name
	names     naming
	hundreds  []slots.Slot // of every hundredth key, if there are many and they are numbered; see slotOf
}

const (
	block = 100 // numbers that differ in their last two digits
	// cachedKeys is how many slots stay in a processor's cache beside all else.
	cachedKeys = 1 << 15
)

// slotOf returns the slot of key i. Of many keys it reads a table that is a hundred times smaller.
func (k *Keys) slotOf(i int) slots.Slot {
	if k.hundreds == nil || i < block {
		return k.Slots[i]
	}
	return k.hundreds[uint(i)/block] ^ k.Slots[block+uint(i)%block]
}

// SlotKeys are the keys of a workload that have one slot.
type SlotKeys struct {
	Count int32
	First int32 // the lowest index, if there is any
}

// newKeys hashes every name.
func newKeys(names naming) *Keys {
	k := &Keys{Slots: make([]slots.Slot, names.len()), names: names}
	find, numbered := names.division.Finder(), names.numbered()
	var name []byte
	sum := 0
	for i := 0; i < len(k.Slots); {
		name = names.append(name[:0], i)
		slot, alike := find.Of(string(name)), k.Slots[i:i+1]
		if numbered && i >= 2*block {
			alike = k.Slots[i:min(i+block, len(k.Slots))]
		}
		alike[0] = slot
		for j := 1; j < len(alike); j++ { // CRC16 is linear: the last two digits change it as in any other hundred
			alike[j] = slot ^ k.Slots[block] ^ k.Slots[block+j]
		}
		i, sum = i+len(alike), sum+len(alike)*len(name)
	}
	for i := 0; numbered && len(k.Slots) > cachedKeys && i < len(k.Slots); i += block {
		k.hundreds = append(k.hundreds, k.Slots[i]^k.Slots[block])
	}
	k.InSlot = make([]SlotKeys, slots.Count)
	for i, slot := range slices.Backward(k.Slots) {
		k.InSlot[slot] = SlotKeys{k.InSlot[slot].Count + 1, int32(i)}
	}
	k.NameBytes = (sum+len(k.Slots)/2)/max(1, len(k.Slots)) + names.furtherDigits()
	return k
}

// Len returns how many keys there are.
func (k *Keys) Len() int { return len(k.Slots) }

// Name returns the name of key i.
func (k *Keys) Name(i int) string { return string(k.names.append(nil, i)) }
