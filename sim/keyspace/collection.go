package keyspace

import (
	"time"

	"hotslot/sim/wire"
)

// A Type is a collection type: hash, list, set, sorted set or stream.
type Type uint8

// Collection types.
const (
	Hash Type = iota
	List
	Set
	ZSet
	Stream
	numTypes
)

var typeNames = [numTypes]string{Hash: "hash", List: "list", Set: "set", ZSet: "zset", Stream: "stream"}

// Types returns the names of the collection types, indexed by [Type].
func Types() []string { return typeNames[:] }

// String returns the name that the TYPE command reports.
func (t Type) String() string { return typeNames[t] }

// isSequence reports whether t packs its elements in order of arrival, as lists and streams do.
func (t Type) isSequence() bool { return t == List || t == Stream }

// A CollectionCost holds the per-element CPU costs of reading and freeing a collection.
type CollectionCost struct{ Read, Free ElementCost }

// An ElementCost is a per-element CPU cost. Near applies to the first 16,384 elements, and
// Far to the rest, which do not fit in the CPU caches.
type ElementCost struct{ Near, Far time.Duration }

// Of returns the total cost of n elements.
func (c ElementCost) Of(n uint32) time.Duration {
	const nearMax = 1 << 14
	near := min(n, nearMax)
	return time.Duration(near)*c.Near + time.Duration(n-near)*c.Far
}

// typeOf returns the collection type of key. The result is meaningless for a string.
func (k *Keys) typeOf(key wire.Key) Type {
	if k.Types == nil {
		return Hash
	}
	return k.Types[key]
}

// elementsOf returns the number of elements in key, or 0 if it is a string or is missing.
func (db *DB) elementsOf(key wire.Key) uint32 {
	if db.Elements == nil || db.Elements[key] == 0 || db.IsMissing(db.SlotOf(key), key) {
		return 0
	}
	return db.Elements[key]
}

// ReadCost returns the CPU time needed to read every element of key.
func (db *DB) ReadCost(key wire.Key) time.Duration {
	return db.scaleForCompactTables(key, db.Costs.Elements[db.typeOf(key)].Read.Of(db.elementsOf(key)), 45)
}

// UncachedCost returns the time lost to cache misses in visiting n elements of a collection
// of type t, compared with the same number of cached elements.
func (c *Costs) UncachedCost(t Type, n uint32) time.Duration {
	read := c.Elements[t].Read
	return ElementCost{Far: max(0, read.Far-read.Near)}.Of(n)
}

// A Collection is the type and current size of a key's value.
type Collection struct {
	Type            Type
	Elements, Bytes uint32
}

// CollectionAt returns the collection at key, which is empty if the key is missing. It
// returns false if the key's value is a string.
func (db *DB) CollectionAt(key wire.Key) (Collection, bool) {
	if db.Elements == nil || db.Elements[key] == 0 && !db.resizesCollection(key) {
		return Collection{}, false
	}
	if n := db.elementsOf(key); n > 0 {
		return Collection{db.typeOf(key), n, db.Values[key]}, true
	}
	return Collection{Type: db.typeOf(key)}, true
}

// MakeString changes the collection at key to a string of the given size, on every node. Call it just before
// the [DB.Write] that overwrites the key. The collection must not be one that [Dataset.Resizes], and no other
// run may share the dataset.
func (db *DB) MakeString(key wire.Key, bytes uint32) {
	db.untrack(key)
	db.Elements[key], db.Values[key] = 0, bytes
}

// compactFreePercent is the time needed to free the entries of a compact hash table, as a percentage of
// that for a classic one.
const compactFreePercent = 30

// scaleForCompactTables reduces cost to the given percentage if key is stored in a compact
// hash table. With 700,000 elements, Valkey 9.1 freed hashes, sets and sorted sets in 30%,
// 25% and 39% of the time that Redis 7.0.15 took, and read them in 38%, 33% and 62%.
func (db *DB) scaleForCompactTables(key wire.Key, cost, percent time.Duration) time.Duration {
	if !db.CompactTables || db.typeOf(key).isSequence() {
		return cost
	}
	return cost * percent / 100
}

// FreeCost returns the main-thread CPU time needed to free the value of key. If lazy is
// set, a collection with more than 64 elements (LAZYFREE_THRESHOLD) is handed to a
// background thread, unless freeing it directly is cheaper. That exception approximates
// Redis, which counts allocations rather than elements; lists and small collections have
// few.
func (db *DB) FreeCost(key wire.Key, lazy bool) time.Duration {
	const threshold, largeElement = 64, 64
	elements := db.elementsOf(key)
	free := db.Costs.Elements[db.typeOf(key)].Free
	// Large elements are separate allocations scattered in memory. Lists and streams pack
	// their elements regardless of size.
	if elements > 0 && db.Values[key]/elements > largeElement && !db.typeOf(key).isSequence() {
		free.Far += db.Costs.FreeLong
	}
	cost := db.scaleForCompactTables(key, free.Of(elements), compactFreePercent)
	if lazy && elements > threshold {
		db.lazyWork += max(0, cost-db.Costs.LazyFree)
		return min(cost, db.Costs.LazyFree)
	}
	return cost
}

// TakeLazyWork returns the CPU time that [DB.FreeCost] has left to the background thread
// since the previous call.
func (db *DB) TakeLazyWork() (d time.Duration) {
	d, db.lazyWork = db.lazyWork, 0
	return d
}

// Lazy reports whether values are freed in the background, given a lazyfree-lazy-* setting.
// A nil setting selects the server version's default.
func (db *DB) Lazy(setting *bool) bool {
	if setting != nil {
		return *setting
	}
	return db.LazyFree
}
