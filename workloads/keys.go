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
}

// SlotKeys are the keys of a workload that have one slot.
type SlotKeys struct {
	Count int32
	First int32 // the lowest index, if there is any
}

// newKeys hashes every name.
func newKeys(names naming) *Keys {
	const block = 100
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
