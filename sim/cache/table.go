package cache

import (
	"hotslot/sim"
	"hotslot/sim/wire"
)

// A table maps keys to nonzero integers. It is a hash table with linear probing
// and backward-shift deletion. Unlike a Go map, its iteration order is deterministic.
type table struct {
	cells []tableCell // the length is 0 or a power of two
	count int
}

type tableCell struct {
	key   uint32 // the key plus 1; 0 marks an empty cell
	value uint32
}

// get returns the value of key, or 0 if key is absent.
func (t *table) get(key wire.Key) uint32 {
	if t.count == 0 {
		return 0
	}
	return t.cells[t.find(key)].value
}

// set stores value, which must not be 0, under key.
func (t *table) set(key wire.Key, value uint32) {
	if 4*(t.count+1) > 3*len(t.cells) {
		t.grow()
	}
	c := &t.cells[t.find(key)]
	if c.key == 0 {
		t.count++
	}
	*c = tableCell{uint32(key) + 1, value}
}

// remove deletes key, which must be present.
func (t *table) remove(key wire.Key) {
	mask := uint64(len(t.cells) - 1)
	hole := t.find(key)
	for i := (hole + 1) & mask; t.cells[i].key != 0; i = (i + 1) & mask {
		if home := t.home(t.cells[i].key); (i-home)&mask >= (i-hole)&mask {
			t.cells[hole] = t.cells[i]
			hole = i
		}
	}
	t.cells[hole] = tableCell{}
	t.count--
}

// home returns the first cell in the probe sequence of a stored key.
func (t *table) home(key uint32) uint64 { return sim.Mix(uint64(key)) & uint64(len(t.cells)-1) }

// find returns the cell that holds key, or the empty cell where it belongs.
func (t *table) find(key wire.Key) uint64 {
	mask := uint64(len(t.cells) - 1)
	i := t.home(uint32(key) + 1)
	for t.cells[i].key != 0 && t.cells[i].key != uint32(key)+1 {
		i = (i + 1) & mask
	}
	return i
}

func (t *table) grow() {
	old := t.cells
	t.cells, t.count = make([]tableCell, max(16, 2*len(old))), 0
	for _, c := range old {
		if c.key != 0 {
			t.set(wire.Key(c.key-1), c.value)
		}
	}
}
