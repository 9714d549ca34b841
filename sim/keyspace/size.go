package keyspace

import (
	"math/bits"

	"hotslot/sim/wire"
)

// What keys and values take of a process's memory is that of redis-server 7.0.15 (used_memory) with
// the allocator that it comes with, jemalloc (testdata/redis-7.0.15/memory.csv).

// Overhead is what a version takes beside the text of keys' values, in bytes.
type Overhead struct {
	Key    int64        // a key with a name of 15 to 30 bytes, with its place in the hash table
	TTL    int64        // when a key expires
	Slot   int64        // a slot that has keys
	Tabled [types]int64 // an element of a collection that is not packed
}

// keyBytes returns what a key takes without its value.
func (k *Keys) keyBytes(key wire.Key) int64 {
	const terminator, typical = 1, 32
	length := int64(k.nameLength(key)) + terminator
	switch {
	case length <= 1<<5:
		length++ // its header, by its length
	case length <= 1<<8:
		length += 3
	default:
		length += 5
	}
	return k.Key + allocated(length) - typical
}

// object is the size of the object that a key's value is (robj). It has a string of up to so many bytes within itself
// (OBJ_ENCODING_EMBSTR_SIZE_LIMIT).
const object, embedded = 16, 44

// stringBytes returns what a string of some length takes: the object and the text behind its header.
func stringBytes(length int64) int64 {
	switch {
	case length <= embedded:
		return allocated(object + 4 + length)
	case length < 1<<8:
		return object + allocated(4+length)
	case length < 1<<16:
		return object + allocated(6+length)
	}
	return object + allocated(10+length)
}

// allocated returns what jemalloc allocates for so many bytes: up to 128 a multiple of 16,
// then one of four sizes between two powers of two.
func allocated(size int64) int64 {
	step := int64(16)
	if size > 128 {
		step = 1 << (bits.Len64(uint64(size-1)) - 3)
	}
	return (size + step - 1) / step * step
}

// An elementOverhead is what each element of a collection takes beside its own bytes if it is packed: as long as there
// are few and none is long (hash-max-listpack-entries and its like, -value). Else see Overhead.
type elementOverhead struct{ few, packed int64 }

var elementOverheads = [types]elementOverhead{Hash: {512, 8}, List: {0, 3}, ZSet: {128, 8}}

// collectionBytes returns what so many elements take that have so many bytes in all.
func (h *Overhead) collectionBytes(kind Type, elements, bytes int64) int64 {
	const short = 64
	o := &elementOverheads[kind]
	if elements <= o.few && bytes <= short*elements {
		return bytes + elements*o.packed
	}
	return bytes + elements*h.Tabled[kind]
}
