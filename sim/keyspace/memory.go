package keyspace

import (
	"slices"
	"time"

	"hotslot/sim"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// Memory is how much a process may use and what it evicts, by the names of redis.conf.
type Memory struct {
	Maxmemory        int64  `toml:"maxmemory" unit:"bytes" range:"0 or 1KiB to 1024TiB" also:"memory" about:"bytes that keys and output buffers may take; 0: no limit (maxmemory)"`
	MaxmemoryPolicy  string `toml:"maxmemory_policy" default:"noeviction" list:"policies" about:"which keys are evicted when memory is full; noeviction: writes fail (maxmemory-policy)"`
	MaxmemorySamples int    `toml:"maxmemory_samples" default:"5" range:"1 to 64" about:"keys sampled for each eviction (maxmemory-samples)"`
	EvictionTenacity int    `toml:"maxmemory_eviction_tenacity" default:"10" range:"0 to 100" about:"how long evictions may delay a command; 100: no limit; from Redis 6.2 (maxmemory-eviction-tenacity)"`
	LazyEviction     *bool  `toml:"lazyfree_lazy_eviction" about:"another thread frees evicted collections; else as in the version (lazyfree-lazy-eviction)"`
	LazyDel          *bool  `toml:"lazyfree_lazy_user_del" about:"DEL acts as UNLINK; else as in the version (lazyfree-lazy-user-del)"`
	LFULogFactor     int    `toml:"lfu_log_factor" default:"10" range:"0 to 1000000" about:"how slowly the access counters of LFU policies grow; larger is slower (lfu-log-factor)"`
	LFUDecayTime     int    `toml:"lfu_decay_time" default:"1" range:"0 to 65535" about:"minutes after which these counters decrease by one; 0: never (lfu-decay-time)"`
}

// Policies returns the policies that a node may have when its memory is full.
func Policies() []string {
	return []string{"noeviction", "allkeys-lru", "volatile-lru", "allkeys-random", "volatile-random", "volatile-ttl",
		"allkeys-lfu", "volatile-lfu"}
}

// timeLimit returns for how long evictions may keep a command waiting (evictionTimeLimitUs).
func (m *Memory) timeLimit() time.Duration {
	const linear, whole = 10, 100
	if m.EvictionTenacity >= whole {
		return time.Duration(sim.Never)
	}
	limit := 50 * time.Microsecond * time.Duration(min(m.EvictionTenacity, linear))
	for range m.EvictionTenacity - linear {
		limit += limit * 15 / 100
	}
	return limit
}

// usedMemory is what a primary's keys take, and the keys so that they can be drawn at random. Replicas evict nothing
// and share it, until one is promoted.
type usedMemory struct {
	all      RandomSet
	volatile RandomSet          // those that have a TTL
	bytes    int64              // of all
	lists    map[wire.Key]int64 // of those among them that are lists
	inSlot   []int32            // keys by slot; nil as long as no slot has taken memory
	slots    int64              // bytes of the slots that have keys
	pool     [poolSize]candidate
	samples  []candidate // scratch
	evicting bool        // the last evictions ran into their time limit
	drawn    uint64
}

// newUsedMemory returns that of a node without keys. If slots do not move, no two primaries have a key, so that they
// can share the tables.
func (k *Keys) newUsedMemory() *usedMemory {
	if k.lastUsed == nil {
		k.lastUsed = make([]uint32, k.Count)
	}
	places := k.places
	for i := range places {
		if places[i] == nil {
			places[i] = make([]uint32, k.Count)
		}
	}
	if !k.SlotsMove {
		k.places = places
	}
	return &usedMemory{all: RandomSet{place: places[0]}, volatile: RandomSet{place: places[1]}}
}

// RebuildMemory counts the node's keys anew, because it has lost its data or does not share a primary's memory any
// more.
func (db *DB) RebuildMemory() {
	if db.used == nil {
		return
	}
	u := &usedMemory{all: NewRandomSet(db.Count), volatile: NewRandomSet(db.Count)}
	for i := range db.Count {
		key := wire.Key(i)
		deleted := db.Expires != nil && db.Expires.At[key] == 0 // an expired one takes memory until then
		if !deleted && (db.Index == nil || db.Has(db.SlotOf(key), key)) {
			db.keep(u, key)
		}
	}
	db.used = u
	db.resizeTable(0)
}

// ShareMemory makes the node count its keys with those of its primary.
func (db *DB) ShareMemory(primary *DB) { db.used = primary.used }

// Fill gives primaries the keys of their slots that are there when a run begins. One that has no room for all gets as
// many as fit, at random. A value larger than all memory is there until the next command has it evicted, as when
// maxmemory has been lowered. The nodes stand at their numbers, replicas among them.
func Fill(nodes []*DB, view *slots.Table) {
	k := nodes[0].Keys
	each := func(f func(id slots.Owner, db *DB, key wire.Key)) {
		for i := range k.Count {
			key := wire.Key(i)
			slot := k.SlotOf(key)
			db := nodes[view[slot]]
			if (k.Index == nil || db.Has(slot, key)) && (k.ExpireAt == nil || k.ExpireAt[key] > 0) {
				f(view[slot], db, key)
			}
		}
	}
	const ranks = 1 << 12
	draws := sim.NewStream(k.Seed, "node/held")
	rank := func(key wire.Key) int { return sim.Below(draws.At(uint64(key)), ranks) }
	wanted := make([][ranks]int64, len(nodes))        // bytes of the keys of each rank
	first := slices.Repeat([]int{ranks}, slots.Count) // by slot: the rank of the key that brings its memory
	each(func(id slots.Owner, db *DB, key wire.Key) {
		if size := k.SizeOf(key); size <= db.Memory.Maxmemory {
			r, slot := rank(key), k.SlotOf(key)
			wanted[id][r] += size + k.ttlBytes(key)
			first[slot] = min(first[slot], r)
		}
	})
	for slot, r := range first {
		if r < ranks {
			wanted[view[slot]][r] += k.Slot
		}
	}
	whole := make([]int, len(nodes)) // ranks of which all fit
	for i, db := range nodes {
		for sum := int64(0); whole[i] < ranks; whole[i]++ {
			if sum += wanted[i][whole[i]]; sum > db.Memory.Maxmemory {
				break
			}
		}
	}
	for _, last := range []bool{false, true} {
		each(func(id slots.Owner, db *DB, key wire.Key) {
			r := rank(key)
			size := k.SizeOf(key)
			used := db.used.bytes + int64(db.used.volatile.Len())*db.TTL + k.ttlBytes(key) + db.used.slots
			if db.used.inSlot == nil || db.used.inSlot[k.SlotOf(key)] == 0 {
				used += k.Slot
			}
			fits, alone := used+size <= db.Memory.Maxmemory, size > db.Memory.Maxmemory
			if !last && r < whole[id] && !alone || last && (alone || r >= whole[id] && fits) {
				db.hold(0, key)
			}
		})
	}
	for _, db := range nodes {
		db.ResetTable()
	}
	copies := make([][]*DB, len(nodes)) // of a primary's keys: its own and those of its replicas
	for _, db := range nodes {
		if of := db.keys.of; of != slots.None {
			copies[of] = append(copies[of], db)
		}
	}
	each(func(id slots.Owner, db *DB, key wire.Key) {
		if k.Index != nil && !db.used.all.Has(key) {
			for _, c := range copies[id] {
				c.Put(key, false)
			}
			k.Index.gone.Put(key, true)
		}
	})
}

// SizeOf returns what a key and its value take.
func (k *Keys) SizeOf(key wire.Key) int64 {
	if k.Elements != nil && k.Elements[key] > 0 {
		return k.keyBytes(key) + k.collectionBytes(k.typeOf(key), int64(k.Elements[key]), int64(k.Values[key]))
	}
	return k.keyBytes(key) + stringBytes(int64(k.Values[key]))
}

// ttlBytes returns what it takes that a key expires, if it does when the run begins.
func (k *Keys) ttlBytes(key wire.Key) int64 {
	if k.ExpireAt == nil || k.ExpireAt[key] == sim.Never {
		return 0
	}
	return k.TTL
}

// countedSize returns what a key takes as it was counted: a list may have grown elsewhere since.
func (db *DB) countedSize(key wire.Key) int64 {
	if bytes, is := db.used.lists[key]; is {
		return bytes
	}
	return db.SizeOf(key)
}

// hold counts a key that is used now, unless it is counted already.
func (db *DB) hold(at sim.Time, key wire.Key) {
	if db.used != nil && db.keep(db.used, key) {
		db.lastUsed[key] = secondOf(at)
		db.resizeTable(1)
		if db.lfu != nil {
			db.lfu.counter[key], db.lfu.minute[key] = lfuInit, minuteOf(at)
		}
	}
}

// keep counts a key, and reports whether it was not there.
func (db *DB) keep(u *usedMemory, key wire.Key) (added bool) {
	if added = u.all.Add(key); added {
		bytes := db.SizeOf(key)
		u.bytes += bytes
		db.countInSlot(u, key, 1)
		if db.IsList(key) {
			if u.lists == nil {
				u.lists = map[wire.Key]int64{}
			}
			u.lists[key] = bytes
		}
	}
	if db.Expires != nil && db.Expires.At[key] != sim.Never {
		u.volatile.Add(key)
	} else {
		u.volatile.Remove(key)
	}
	return added
}

// release counts a key no more.
func (db *DB) release(key wire.Key) {
	if u := db.used; u != nil && u.all.Remove(key) {
		u.volatile.Remove(key)
		u.bytes -= db.countedSize(key)
		db.countInSlot(u, key, -1)
		delete(u.lists, key)
	}
}

// countInSlot notes that a slot has got a key, or lost one (-1). Its table comes with the first key and goes with the
// last (KVSTORE_ALLOCATE_DICTS_ON_DEMAND, KVSTORE_FREE_EMPTY_DICTS).
func (db *DB) countInSlot(u *usedMemory, key wire.Key, change int32) {
	if db.Slot == 0 {
		return
	}
	if u.inSlot == nil {
		u.inSlot = make([]int32, slots.Count)
	}
	keys := &u.inSlot[db.SlotOf(key)]
	if *keys == 0 || *keys+change == 0 {
		u.slots += int64(change) * db.Slot
	}
	*keys += change
}

// secondOf returns an instant as the clock of the LRU policies has it (LRU_CLOCK_RESOLUTION).
func secondOf(at sim.Time) uint32 { return uint32(at / sim.Time(time.Second)) }

// otherBytes returns what the hash tables take: that of the keys beyond a bucket for each, those of the slots, and that
// of the TTLs.
func (db *DB) otherBytes() int64 {
	return db.TableBytes() + db.used.slots + int64(db.used.volatile.Len())*db.TTL
}

// UsedMemory returns how many keys the node has, or its primary, and what they take; 0 if memory has no limit.
func (db *DB) UsedMemory() (keys int, bytes int64) {
	if db.used == nil {
		return 0, 0
	}
	return db.used.all.Len(), db.used.bytes + db.otherBytes()
}

// MemoryError returns by how many bytes UsedMemory is wrong about the keys that are there. It is always 0, or the
// simulator has a fault.
func (db *DB) MemoryError(primary bool) int64 {
	if db.used == nil {
		return 0
	}
	bytes := db.used.bytes
	for i := range db.Count {
		key := wire.Key(i)
		there := db.used.all.Has(key)
		if primary && db.Index != nil && (db.Expires == nil || db.Expires.At[key] > 0) {
			there = db.Has(db.SlotOf(key), key)
		}
		if there {
			bytes -= db.countedSize(key)
		}
	}
	return bytes
}
