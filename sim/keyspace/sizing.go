package keyspace

import (
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// A Sample is a range of simulated keys, [First, End), in which every key represents
// [Sample.Weight] real keys.
type Sample struct {
	First, End wire.Key
	Weight     float64
}

func (s Sample) has(key wire.Key) bool { return s.First <= key && key < s.End }

// WeightOf returns the number of real keys that key represents.
func (d *Dataset) WeightOf(key wire.Key) float64 {
	for _, s := range d.Samples {
		if s.has(key) {
			return s.Weight
		}
	}
	return 1
}

// An Amount is the size of some data. Its numbers of keys may be estimates.
type Amount struct {
	Keys          float64 // of workloads
	ExtraKeys     float64 // of [Extra] data, whose Bytes include their part of the hash table
	Bytes         float64 // in memory
	SnapshotBytes float64
}

// Plus returns a plus n times b, but no less than nothing.
func (a Amount) Plus(n float64, b Amount) Amount {
	return Amount{
		Keys:          max(0, a.Keys+float64(n*b.Keys)),
		ExtraKeys:     max(0, a.ExtraKeys+float64(n*b.ExtraKeys)),
		Bytes:         max(0, a.Bytes+float64(n*b.Bytes)),
		SnapshotBytes: max(0, a.SnapshotBytes+float64(n*b.SnapshotBytes)),
	}
}

// A Need is the size of some of the initial keys, regardless of maxmemory.
type Need struct {
	Simulated Amount
	Unsampled Amount // the keys that a [Sample] leaves out
}

// Bytes returns the memory that the keys need, whether or not they are simulated.
func (n Need) Bytes() int64 { return int64(n.Simulated.Bytes + n.Unsampled.Bytes) }

// Needs holds the [Need] of each slot.
type Needs [slots.Count]Need

// Of returns the sum for the slots of a primary, which is zero for [slots.None].
func (n *Needs) Of(owners *slots.Table, primary slots.Owner) (sum Need) {
	if primary == slots.None {
		return sum
	}
	for slot := range slots.In(slots.Ranges(owners, primary)...) {
		sum.Simulated = sum.Simulated.Plus(1, n[slot].Simulated)
		sum.Unsampled = sum.Unsampled.Plus(1, n[slot].Unsampled)
	}
	return sum
}

// amountOf returns the initial size of key.
func (k *Keys) amountOf(key wire.Key) Amount {
	return Amount{Keys: 1, Bytes: float64(k.SizeOf(key) + k.ttlBytes(key)),
		SnapshotBytes: float64(int64(k.Values[key]) + k.NameBytes(key))}
}

// RequiredMemory returns the memory that each slot needs to hold its initial keys.
func (k *Keys) RequiredMemory() *Needs {
	needs := new(Needs)
	count := func(key wire.Key, sign float64) {
		need := &needs[k.SlotOf(key)]
		one := k.amountOf(key)
		need.Simulated = need.Simulated.Plus(sign, one)
		if others := k.WeightOf(key) - 1; others != 0 {
			need.Unsampled = need.Unsampled.Plus(sign*others, one)
		}
	}
	for key := range wire.Key(k.Count) {
		count(key, 1)
	}
	for _, key := range k.Missing {
		count(key, -1)
	}
	for slot := range needs {
		if simulated := &needs[slot].Simulated; simulated.Keys > 0 {
			simulated.Bytes += float64(k.Slot)
		}
	}
	return needs
}

// UnsampledThatFit returns the part of need.Unsampled that a node holds besides the given bytes of extra data. If only
// a fraction of all keys fits, so does the same fraction of the sample.
func (k *Keys) UnsampledThatFit(need Need, extra float64) Amount {
	if need.Unsampled.Keys == 0 {
		return Amount{}
	}
	if k.Memory.Maxmemory == 0 {
		return need.Unsampled
	}
	room := float64(k.Memory.Maxmemory) - extra
	all := need.Simulated.Plus(1, need.Unsampled)
	if k.SingleTable {
		var table hashTable
		keys := int(all.Keys * min(1, max(0, room)/all.Bytes))
		table.preload(keys)
		room -= float64(table.spareBytes(keys))
	}
	return Amount{}.Plus(min(1, room/all.Bytes), need.Unsampled)
}

// Unsimulated returns the data that the node holds besides its simulated keys.
func (db *DB) Unsimulated() Amount { return db.counted.total }

// setUnsimulated replaces that data. The simulated keys can use only the part of maxmemory that it leaves.
func (db *DB) setUnsimulated(data Amount) {
	db.counted.total = data
	if limit := db.Keys.Memory.Maxmemory; limit > 0 {
		db.Memory.Maxmemory = max(1, limit-int64(data.Bytes))
	}
}

// IsFullOfCounted reports whether the node's counted keys alone use all of maxmemory.
func (db *DB) IsFullOfCounted() bool { return db.Memory.Maxmemory == 1 }

// StandsFor returns the number of the node's real keys that key represents. That is 1 once the node has lost the keys
// that a sample leaves out.
func (db *DB) StandsFor(key wire.Key) float64 {
	if db.counted.total.Keys == 0 {
		return 1
	}
	return db.WeightOf(key)
}
