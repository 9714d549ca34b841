package keyspace

import (
	"math/bits"

	"hotslot/sim/versions"
	"hotslot/sim/wire"
)

// The sizes in this file follow used_memory on servers with jemalloc and default settings (testdata/memory). The
// elements of a collection are taken to be equally long, and not to be integers.

// Overhead holds a server version's memory overheads. Without cluster mode, those of slots must be 0.
type Overhead versions.MemoryOverhead

// objectBytes is the size of a value's object header (robj). Strings of up to embstrLimit
// bytes are embedded in the same allocation (OBJ_ENCODING_EMBSTR_SIZE_LIMIT).
const objectBytes, embstrLimit = 16, 44

// EntryBytes returns the memory used by a key without a TTL, given the length of its name
// and the size of its value. The value is a string if elements is 0, unless it is an empty stream.
func (h *Overhead) EntryBytes(nameLength int, kind Type, elements, valueBytes int64) int64 {
	switch {
	case elements > 0:
		return h.nameBytes(nameLength) + objectBytes + h.collectionBytes(kind, elements, valueBytes/elements)
	case kind == Stream && valueBytes == 0:
		return h.nameBytes(nameLength) + objectBytes + h.Stream
	case !h.isEmbedded(nameLength, valueBytes):
		return h.nameBytes(nameLength) + objectBytes + h.alloc(sdsBytes(valueBytes))
	case h.EmbedLimit > 0:
		return h.tableEntryBytes() + h.alloc(h.EmbedHeader+int64(nameLength)+valueBytes)
	}
	return h.nameBytes(nameLength) + h.alloc(objectBytes+4+valueBytes)
}

// isEmbedded reports whether a string value shares an allocation with its object header.
func (h *Overhead) isEmbedded(nameLength int, length int64) bool {
	if h.EmbedLimit > 0 {
		return h.EmbedHeader+int64(nameLength)+length <= h.EmbedLimit
	}
	return length <= embstrLimit
}

// keyBytes returns the memory used by key, excluding its value.
func (k *Keys) keyBytes(key wire.Key) int64 { return k.nameBytes(k.nameLength(key)) }

// nameBytes returns the memory used by a key whose name has the given length, excluding
// its value.
func (h *Overhead) nameBytes(nameLength int) int64 {
	return h.tableEntryBytes() + h.alloc(sdsBytes(int64(nameLength)))
}

// tableEntryBytes returns the memory used by a key, excluding its name and its value.
func (h *Overhead) tableEntryBytes() int64 {
	const measuredName = 16
	return h.Key + h.InCluster - h.alloc(sdsBytes(measuredName))
}

// sdsBytes returns the size of a string of the given length with its header and terminator.
func sdsBytes(length int64) int64 {
	switch {
	case length < 1<<5:
		return length + 2
	case length < 1<<8:
		return length + 4
	case length < 1<<16:
		return length + 6
	}
	return length + 10
}

// AllocSize rounds size up to a jemalloc size class: a multiple of 16 up to 128 bytes, and
// four classes per power of two above that.
func AllocSize(size int64) int64 {
	step := int64(16)
	if size > 128 {
		step = 1 << (bits.Len64(uint64(size-1)) - 3)
	}
	return (size + step - 1) & -step // step is a power of two
}

// alloc is like [AllocSize], but knows the smallest size classes of the server's build.
func (h *Overhead) alloc(size int64) int64 {
	if h.FineClasses && size <= 64 {
		return (size + 7) &^ 7
	}
	return AllocSize(size)
}

// Default limits of a listpack.
const (
	maxPackedValue   = 64   // hash-, set- and zset-max-listpack-value
	maxPackedFields  = 512  // hash-max-listpack-entries
	maxPackedMembers = 128  // set- and zset-max-listpack-entries
	maxListNode      = 8192 // list-max-listpack-size -2
	maxStreamNode    = 4096 // stream-node-max-bytes
	maxStreamEntries = 100  // stream-node-max-entries
)

// listpackBytes is the size of an empty listpack.
const listpackBytes = 7

// packedExtras holds what a listpack stores with each element: a field's name, a score, or an entry's ID and flags.
var packedExtras = [numTypes]int64{Hash: wire.FieldNameLen + 2, ZSet: 5, Stream: 9}

// packedBytes returns the size in a listpack of an element of the given size, whose length precedes and follows it.
func packedBytes(kind Type, size int64) int64 {
	switch {
	case size < 64:
		size += 2
	case size < 126:
		size += 3
	default:
		size += 4
	}
	return size + packedExtras[kind]
}

// isListpack reports whether a collection of elements of the given size is a single listpack.
func (h *Overhead) isListpack(kind Type, elements, size int64) bool {
	switch {
	case kind == Hash:
		return elements <= maxPackedFields && size <= maxPackedValue
	case kind == ZSet, kind == Set && h.PacksListsAndSets:
		return elements <= maxPackedMembers && size <= maxPackedValue
	}
	return kind == List && h.PacksListsAndSets && listpackBytes+elements*packedBytes(List, size) <= maxListNode
}

// IsCompact reports whether c is a single listpack.
func (h *Overhead) IsCompact(c Collection) bool {
	return h.isListpack(c.Type, int64(c.Elements), int64(c.Bytes/max(1, c.Elements)))
}

// Encoding returns the reply to OBJECT ENCODING for a key that exists and is not an integer.
func (db *DB) Encoding(key wire.Key) string {
	c, isCollection := db.CollectionAt(key)
	switch {
	case !isCollection && db.isEmbedded(db.nameLength(key), int64(db.Values[key])):
		return "embstr"
	case !isCollection:
		return "raw"
	case db.IsCompact(c):
		return "listpack"
	}
	return [numTypes]string{"hashtable", "quicklist", "hashtable", "skiplist", "stream"}[c.Type]
}

// collectionBytes returns the memory used by a collection of at least one element of the given size.
func (h *Overhead) collectionBytes(kind Type, elements, size int64) int64 {
	const nodeBytes = 48 // a quicklist, one of its nodes, or a node in a stream's radix tree
	packed := packedBytes(kind, size)
	switch {
	case h.isListpack(kind, elements, size):
		return h.alloc(listpackBytes + elements*packed)
	case kind == List:
		each := max(1, (maxListNode-listpackBytes)/packed)
		full := (elements - 1) / each
		last := h.alloc(listpackBytes + (elements-full*each)*packed)
		return nodeBytes + full*(nodeBytes+AllocSize(listpackBytes+each*packed)) + nodeBytes + last
	case kind == Stream:
		const header = listpackBytes + 10 + wire.FieldNameLen // with the master entry
		each := min(max(1, (maxStreamNode-header)/packed), maxStreamEntries)
		full := (elements - 1) / each
		last := max(maxStreamNode, AllocSize(header+(elements-full*each)*packed)) // It is preallocated.
		return h.Stream + full*(nodeBytes+AllocSize(header+each*packed)) + nodeBytes + last
	}
	t := h.tableOf(kind)
	buckets := int64(1) << bits.Len64(uint64(max(4, elements)-1))
	element := h.alloc(t.Inline + sdsBytes(size))
	const maxInlineField = 128 // EMBED_VALUE_MAX_ALLOC_SIZE
	if kind == Hash && element > maxInlineField {
		element = h.alloc(t.Inline) + h.alloc(sdsBytes(size))
	}
	return t.Header + buckets*t.Bucket + elements*(t.Entry+element)
}

// tableOf returns the overheads of a hash, a set or a sorted set.
func (h *Overhead) tableOf(kind Type) *versions.TableOverhead {
	switch kind {
	case Hash:
		return &h.Hash
	case Set:
		return &h.Set
	}
	return &h.ZSet
}

// TrendOf returns a size of the collection at key that grows evenly, at about the rate at which its memory does in the
// long run. [Keys.SizeOf] grows in steps, so a short run may see none of its growth, or far too much.
// It is 0 for [Dataset.Bounded] keys.
func (k *Keys) TrendOf(key wire.Key) int64 {
	if k.Bounded.Has(key) {
		return 0
	}
	kind, elements, bytes := k.typeOf(key), int64(k.Elements[key]), int64(k.Values[key])
	switch kind {
	case List:
		return k.keyBytes(key) + bytes + 3*elements
	case Stream:
		return k.keyBytes(key) + bytes + bytes/10 + 14*elements
	}
	const padding = 8 // a string's header, and the rest of its size class
	t := k.tableOf(kind)
	return k.keyBytes(key) + bytes + elements*(t.Entry+t.Inline+t.Bucket*3/2+padding)
}
