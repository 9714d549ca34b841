package keyspace

import (
	"time"

	"hotslot/sim/wire"
)

// A Type is that of a value that has elements.
type Type uint8

// The types.
const (
	Hash Type = iota
	List
	Set
	ZSet
	types // how many there are
)

var typeNames = [types]string{Hash: "hash", List: "list", Set: "set", ZSet: "zset"}

// Types returns the names of the types, in their order.
func Types() []string { return typeNames[:] }

// String returns the type's name as Redis writes it (TYPE).
func (t Type) String() string { return typeNames[t] }

// A CollectionCost is what the elements of a type cost: to read all, and to free them.
type CollectionCost struct{ Read, Free ElementCost }

// An ElementCost is the cost of each element: of the first 16,384, and of those beyond, which the processor's caches do
// not hold.
type ElementCost struct{ Near, Far time.Duration }

// Of returns the cost of so many elements.
func (c ElementCost) Of(n uint32) time.Duration {
	const nearMax = 1 << 14
	near := min(n, nearMax)
	return time.Duration(near)*c.Near + time.Duration(n-near)*c.Far
}

// typeOf returns the type of a key's value, if that is a collection.
func (k *Keys) typeOf(key wire.Key) Type {
	if k.Types == nil {
		return Hash
	}
	return k.Types[key]
}

// elementsOf returns how many elements a key's value has.
func (db *DB) elementsOf(key wire.Key) uint32 {
	if db.Elements == nil || db.Lacks(db.SlotOf(key), key) {
		return 0
	}
	return db.Elements[key]
}

// ReadCost returns what it costs to read all elements of a key's value.
func (db *DB) ReadCost(key wire.Key) time.Duration {
	return db.ofVersion(key, db.Costs.Elements[db.typeOf(key)].Read.Of(db.elementsOf(key)), 45)
}

// ofVersion returns what a walk through a value's hash table costs: so many per cent if the table is compact. With
// 700,000 elements, Valkey 9.1 freed hashes, sets and sorted sets in 30, 25 and 39% of the time of Redis 7.0.15, and
// read them in 38, 33 and 62%.
func (db *DB) ofVersion(key wire.Key, cost, percent time.Duration) time.Duration {
	if !db.CompactTables || db.IsList(key) {
		return cost
	}
	return cost * percent / 100
}

// FreeCost returns what it costs the main thread to free a key's value. If it may be lazy, another thread frees one
// of more than 64 elements (LAZYFREE_THRESHOLD), unless that takes longer: what counts there is pieces of memory, and
// lists and small collections have few.
func (db *DB) FreeCost(key wire.Key, lazy bool) time.Duration {
	const threshold, separate = 64, 64
	elements := db.elementsOf(key)
	free := db.Costs.Elements[db.typeOf(key)].Free
	// Long elements are pieces of memory that lie far apart. A list packs them, whatever their length.
	if elements > 0 && db.Values[key]/elements > separate && !db.IsList(key) {
		free.Far += db.Costs.FreeLong
	}
	cost := db.ofVersion(key, free.Of(elements), 30)
	if lazy && elements > threshold {
		return min(cost, db.Costs.LazyFree)
	}
	return cost
}

// Lazy reports whether another thread frees values, by a setting (lazyfree-lazy-…) or else by the version.
func (db *DB) Lazy(set *bool) bool {
	if set != nil {
		return *set
	}
	return db.LazyFree
}
