package workloads

import "hotslot/sim/slots"

// Keys are the keys of a workload. A key is an index here, and its slot is looked up; its name is put together only
// when somebody wants to read it. Keys do not change, so that any number of runs share them.
type Keys struct {
	Slots     []slots.Slot // by key index
	NameBytes int          // mean length of a name
	names     naming
}

// newKeys hashes every name.
func newKeys(names naming) *Keys {
	k := &Keys{Slots: make([]slots.Slot, names.len()), names: names}
	find := names.division.Finder()
	var name, some []byte // one name, and many behind each other: a string for each would take longer than its slot
	var ends [1024]int
	sum := 0
	for first := 0; first < len(k.Slots); first += len(ends) {
		part := k.Slots[first:min(first+len(ends), len(k.Slots))]
		some = some[:0]
		for i := range part {
			name = names.append(name[:0], first+i)
			some = append(some, name...)
			ends[i] = len(some)
		}
		text, begin := string(some), 0
		for i := range part {
			part[i] = find.Of(text[begin:ends[i]])
			begin = ends[i]
		}
		sum += len(some)
	}
	k.NameBytes = (sum+len(k.Slots)/2)/max(1, len(k.Slots)) + names.furtherDigits()
	return k
}

// Len returns how many keys there are.
func (k *Keys) Len() int { return len(k.Slots) }

// Name returns the name of key i.
func (k *Keys) Name(i int) string { return string(k.names.append(nil, i)) }
