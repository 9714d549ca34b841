package recording

import (
	"encoding/binary"
	"strings"

	"hotslot/sim"
)

// A keyTable numbers key names in order of first appearance. It is an open-addressing hash
// table that is at most 75% full.
type keyTable struct {
	names         []string
	cells         []uint64 // upper 32 hash bits and key index + 1, or 0 if empty; len is a power of two
	arena         strings.Builder
	hasCollisions bool // two names in one probe sequence have the same upper hash bits
}

// arenaBytes is the size of the blocks in which names are stored.
const arenaBytes = 64 << 10

// find returns the index of the named key, or -1 if it is not found. To avoid cache misses it
// compares names only if the table has collisions, so it can return a false match for a
// name that was never added.
func (k *keyTable) find(name []byte) int {
	h := hashName(name)
	mask := uint64(len(k.cells) - 1)
	for i := h & mask; k.cells[i] != 0; i = (i + 1) & mask {
		if cell := k.cells[i]; cell>>32 == h>>32 && (!k.hasCollisions || k.names[uint32(cell)-1] == string(name)) {
			return int(uint32(cell)) - 1
		}
	}
	return -1
}

// add returns the index of the named key, inserting it if necessary.
func (k *keyTable) add(name []byte) int {
	if 4*(len(k.names)+1) > 3*len(k.cells) {
		k.grow()
	}
	h := hashName(name)
	mask := uint64(len(k.cells) - 1)
	i, collided := h&mask, false
	for ; k.cells[i] != 0; i = (i + 1) & mask {
		if cell := k.cells[i]; cell>>32 == h>>32 {
			if k.names[uint32(cell)-1] == string(name) {
				return int(uint32(cell)) - 1
			}
			collided = true
		}
	}
	k.hasCollisions = k.hasCollisions || collided
	k.names = append(k.names, k.store(name))
	k.cells[i] = h>>32<<32 | uint64(len(k.names))
	return len(k.names) - 1
}

// store copies name into the arena and returns it as a string. A strings.Builder does not
// reallocate while it has spare capacity, so many names share one allocation.
func (k *keyTable) store(name []byte) string {
	if k.arena.Cap()-k.arena.Len() < len(name) {
		k.arena = strings.Builder{}
		k.arena.Grow(max(arenaBytes, len(name)))
	}
	from := k.arena.Len()
	k.arena.Write(name)
	return k.arena.String()[from:]
}

// grow doubles the table.
func (k *keyTable) grow() {
	k.cells = make([]uint64, max(1024, 2*len(k.cells)))
	mask := uint64(len(k.cells) - 1)
	for n, name := range k.names {
		h := hashName([]byte(name))
		i := h & mask
		for ; k.cells[i] != 0; i = (i + 1) & mask {
			k.hasCollisions = k.hasCollisions || k.cells[i]>>32 == h>>32
		}
		k.cells[i] = h>>32<<32 | uint64(n+1)
	}
}

// hashName hashes name eight bytes at a time.
func hashName(name []byte) uint64 {
	h := uint64(len(name))
	for ; len(name) >= 8; name = name[8:] {
		h = sim.Mix(h ^ binary.LittleEndian.Uint64(name))
	}
	var last [8]byte
	copy(last[:], name)
	return sim.Mix(h ^ binary.LittleEndian.Uint64(last[:]))
}
