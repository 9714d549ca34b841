package keyspace

import (
	"cmp"
	"math"
	"slices"
	"strings"
	"time"

	"hotslot/sim"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// Memory holds the memory limit and eviction settings, named as in redis.conf.
type Memory struct {
	Maxmemory        int64  `toml:"maxmemory" grid:"true" takes:"hardware" fixed:"by price" common:"true" unit:"bytes" range:"0 or 1KiB to 1024TiB" also:"memory" directive:"maxmemory" about:"memory limit for keys and output buffers; 0 means no limit"`
	MaxmemoryPolicy  string `toml:"maxmemory_policy" grid:"true" common:"true" default:"noeviction" list:"policies" directive:"maxmemory-policy" about:"which keys to evict when memory is full; with noeviction, writes fail instead"`
	MaxmemorySamples int    `toml:"maxmemory_samples" grid:"true" default:"5" range:"1 to 64" directive:"maxmemory-samples" about:"number of keys sampled for each eviction"`
	EvictionTenacity int    `toml:"maxmemory_eviction_tenacity" grid:"true" default:"10" range:"0 to 100" directive:"maxmemory-eviction-tenacity" about:"higher values let eviction delay commands for longer; 100 means no limit; since Redis 6.2"`
	LazyEviction     *bool  `toml:"lazyfree_lazy_eviction" directive:"lazyfree-lazy-eviction" about:"free evicted collections in a background thread; the default depends on the version"`
	LazyExpire       *bool  `toml:"lazyfree_lazy_expire" directive:"lazyfree-lazy-expire" about:"free expired collections in a background thread; the default depends on the version"`
	LazyDel          *bool  `toml:"lazyfree_lazy_user_del" directive:"lazyfree-lazy-user-del" about:"make DEL behave like UNLINK; the default depends on the version"`
	LazyFlush        *bool  `toml:"lazyfree_lazy_user_flush" directive:"lazyfree-lazy-user-flush" about:"make FLUSHALL behave like FLUSHALL ASYNC; the default depends on the version"`
	LFULogFactor     int    `toml:"lfu_log_factor" default:"10" range:"0 to 1000000" directive:"lfu-log-factor" about:"higher values make LFU access counters grow more slowly"`
	LFUDecayTime     int    `toml:"lfu_decay_time" default:"1" range:"0 to 65535" directive:"lfu-decay-time" about:"minutes after which an LFU access counter is decremented; 0 disables decay"`
}

// Policies returns the valid values of maxmemory-policy.
func Policies() []string {
	return []string{"noeviction", "allkeys-lru", "volatile-lru", "allkeys-random", "volatile-random", "volatile-ttl",
		"allkeys-lfu", "volatile-lfu"}
}

// timeLimit returns how long evictions may delay a command (evictionTimeLimitUs).
func (m *Memory) timeLimit() time.Duration {
	const linear, unlimited = 10, 100
	if m.EvictionTenacity >= unlimited {
		return time.Duration(sim.Never)
	}
	limit := 50 * time.Microsecond * time.Duration(min(m.EvictionTenacity, linear))
	for range m.EvictionTenacity - linear {
		limit += limit * 15 / 100
	}
	return limit
}

// listMemory holds the results of [Keys.SizeOf] and [Keys.TrendOf] for a list.
type listMemory struct{ bytes, trend int64 }

// usedMemory tracks the memory used by a primary's keys and supports random sampling for
// eviction. Replicas do not evict, so they share their primary's usedMemory until they are
// promoted.
type usedMemory struct {
	all       RandomSet
	volatile  RandomSet               // keys with a TTL
	bytes     int64                   // total size of all keys
	lists     map[wire.Key]listMemory // memory currently accounted for each list
	listBytes int64                   // sum of their trends
	inSlot    []int32                 // number of keys in each slot; allocated on first use
	slots     int64                   // number of nonempty slots
	pool      [poolSize]evictionPoolEntry
	samples   []evictionPoolEntry // scratch space
	evicting  bool                // the last eviction pass hit its time limit
	draws     uint64
	inSample  []int // number of keys, by index in Keys.groups; allocated on first use
	followers followers
}

// newUsedMemory returns an empty usedMemory. If slots never move, primaries have disjoint
// keys and can share the position tables.
func (k *Keys) newUsedMemory() *usedMemory {
	if k.lastUsed == nil {
		k.lastUsed = make([]uint32, k.Count)
	}
	positions := k.positions
	for i := range positions {
		if positions[i] == nil {
			positions[i] = make([]uint32, k.Count)
		}
	}
	if !k.SlotsMove {
		k.positions = positions
	}
	return &usedMemory{all: RandomSet{position: positions[0]}, volatile: RandomSet{position: positions[1]}}
}

// RebuildMemory recomputes the node's memory use from its keys. Call it when the node loses
// its data or stops sharing its primary's accounting.
func (db *DB) RebuildMemory() {
	if db.used == nil {
		return
	}
	u := &usedMemory{all: NewRandomSet(db.Count), volatile: NewRandomSet(db.Count)}
	for i := range db.Count {
		key := wire.Key(i)
		if !db.isDeleted(key) && (db.Index == nil || db.Has(db.SlotOf(key), key)) {
			db.account(u, key)
		}
	}
	db.used = u
	db.resizeTable(0)
}

// ShareMemory makes a replica share the memory accounting of its primary.
func (db *DB) ShareMemory(primary *DB) { db.used = primary.used }

// numRanks is the number of ranks that [Keys.ranks] divides the keys into.
const numRanks = 1 << 12

// ranks returns the order in which the keys get a place in memory, lowest rank first. After a long time with
// evictions, a node holds the keys that were used most recently, so the rank is the logarithm of a random time
// since the last use. Keys whose use is unknown are taken to be average. Without any rates, the order is random.
// Keys that a volatile policy cannot evict come before those that it can.
func (k *Keys) ranks() []uint16 {
	var rates []float64
	if k.Rates != nil {
		rates = k.Rates()
	}
	sum, known := 0.0, 0
	for _, rate := range rates {
		if rate > 0 {
			sum, known = sum+rate, known+1
		}
	}
	ranks, draws := make([]uint16, k.Count), sim.NewStream(k.Seed, "node/held")
	uses := 1
	if strings.HasSuffix(k.Memory.MaxmemoryPolicy, "-lfu") { // A counter reflects several uses, not only the last.
		uses = 4
	}
	var jobAge float32
	for _, age := range k.JobAges {
		jobAge = max(jobAge, age)
	}
	unit := sim.Exponential(time.Second).Quantiles()
	protectsPermanent := strings.HasPrefix(k.Memory.MaxmemoryPolicy, "volatile-") && k.ExpireAt != nil
	for key := range ranks {
		if protectsPermanent && k.ExpireAt[key] == sim.Never {
			continue
		}
		draw := draws.At(uint64(key))
		if known == 0 {
			ranks[key] = uint16(sim.Below(draw, numRanks))
			continue
		}
		gap := 0.0
		for i := range uses {
			gap += unit.At(sim.Mix(draw + uint64(i))).Seconds()
		}
		idle := float32(gap / cmp.Or(rates[key], sum/float64(known)))
		switch {
		case k.JobAges == nil:
		case rates[key] == 0: // Only the job has used the key since it began, if at all.
			idle = cmp.Or(k.JobAges[key], jobAge+idle) * float32(uses)
		case k.JobAges[key] > 0:
			idle = min(idle, k.JobAges[key]*float32(uses))
		}
		ranks[key] = uint16(math.Float32bits(idle) >> 19) // the exponent and four bits of the mantissa
	}
	return ranks
}

// Fill loads the initial keys into the primaries that count their memory. A primary
// that cannot hold all of its keys gets those that fit; see [Keys.ranks]. A value larger than
// maxmemory is loaded anyway and stays until a command triggers its eviction, as if
// maxmemory had just been lowered. The nodes slice is indexed by node ID and includes
// replicas, and required is the result of [Keys.RequiredMemory].
func Fill(nodes []*DB, view *slots.Table, required *Needs) {
	k := nodes[0].Keys
	reserve(nodes, view)
	each := func(f func(id slots.Owner, db *DB, key wire.Key)) {
		for i := range k.Count {
			key := wire.Key(i)
			slot := k.SlotOf(key)
			db := nodes[view[slot]]
			if db.used != nil && (k.Index == nil || db.Has(slot, key)) && (k.ExpireAt == nil || k.ExpireAt[key] > 0) {
				f(view[slot], db, key)
			}
		}
	}
	var ranks []uint16 // nil if all keys fit
	rank := func(key wire.Key) int { return int(ranks[key]) }
	rankBytes := make([][]int64, len(nodes)) // bytes of keys in each rank; nil if all keys fit
	allFit := true
	for i, db := range nodes {
		limit := float64(db.Memory.Maxmemory)
		if limit > 0 && required.Of(view, slots.Owner(i)).Simulated.Bytes > limit {
			rankBytes[i] = make([]int64, numRanks)
			allFit = false
		}
	}
	first := slices.Repeat([]int{numRanks}, slots.Count) // lowest rank in each slot, which pays the slot overhead
	if !allFit {
		ranks = k.ranks()
		each(func(id slots.Owner, db *DB, key wire.Key) {
			if rankBytes[id] != nil && k.SizeOf(key) <= db.Memory.Maxmemory {
				r, slot := rank(key), k.SlotOf(key)
				rankBytes[id][r] += k.SizeOf(key) + k.ttlBytes(key)
				first[slot] = min(first[slot], r)
			}
		})
	}
	for slot, r := range first {
		if r < numRanks {
			rankBytes[view[slot]][r] += k.Slot
			if k.ExpireAt != nil {
				rankBytes[view[slot]][r] += k.SlotTTLs
			}
		}
	}
	fullRanks := make([]int, len(nodes)) // number of ranks that fit completely
	for i, db := range nodes {
		for sum := int64(0); fullRanks[i] < len(rankBytes[i]); fullRanks[i]++ {
			sum += rankBytes[i][fullRanks[i]]
			if sum > db.Memory.Maxmemory {
				break
			}
		}
	}
	var partial, others []wire.Key // the keys of the rank that fits only in part, and of the later ones
	each(func(id slots.Owner, db *DB, key wire.Key) {
		switch {
		case rankBytes[id] == nil || rank(key) < fullRanks[id] && k.SizeOf(key) <= db.Memory.Maxmemory:
			db.track(0, key)
		case rank(key) <= fullRanks[id]:
			partial = append(partial, key)
		default:
			others = append(others, key)
		}
	})
	fillRemainder(nodes, view, append(partial, others...))
}

// reserve allocates the primaries' sets at their final size. Growing them would take five times as much memory.
func reserve(nodes []*DB, view *slots.Table) {
	keys := make([]int, len(nodes))
	for slot, n := range nodes[0].SlotKeys {
		if n > 0 {
			keys[view[slot]] += n
		}
	}
	for i, db := range nodes {
		if db.used == nil {
			continue
		}
		db.used.all.grow(keys[i])
		if db.Expires != nil {
			db.used.volatile.grow(keys[i])
		}
	}
}

// fillRemainder adds those of the remaining keys that still fit, in order, and marks the others as gone.
func fillRemainder(nodes []*DB, view *slots.Table, rest []wire.Key) {
	k := nodes[0].Keys
	for _, key := range rest {
		db, size := nodes[view[k.SlotOf(key)]], k.SizeOf(key)
		used := db.used.bytes + db.slotAndTTLBytes() + k.ttlBytes(key)
		if db.used.inSlot == nil || db.used.inSlot[k.SlotOf(key)] == 0 {
			used += k.Slot
		}
		if used+size <= db.Memory.Maxmemory || size > db.Memory.Maxmemory {
			db.track(0, key)
		}
	}
	for _, db := range nodes {
		db.ResetTable()
	}
	copies := make([][]*DB, len(nodes)) // each primary and its replicas
	for _, db := range nodes {
		if primary := db.keys.primary; primary != slots.None {
			copies[primary] = append(copies[primary], db)
		}
	}
	for _, key := range rest {
		if id := view[k.SlotOf(key)]; k.Index != nil && !nodes[id].used.all.Has(key) {
			for _, c := range copies[id] {
				c.Put(key, false)
			}
			k.Index.markGone(key, wire.KeyEvicted)
		}
	}
}

// SizeOf returns the memory used by key and its value, in bytes.
func (k *Keys) SizeOf(key wire.Key) int64 {
	kind, elements := Hash, int64(0)
	if k.Elements != nil {
		kind, elements = k.typeOf(key), int64(k.Elements[key])
	}
	return k.EntryBytes(k.nameLength(key), kind, elements, k.capacityOf(key))
}

// ttlBytes returns the memory used by key's initial TTL, or 0 if it has none.
func (k *Keys) ttlBytes(key wire.Key) int64 {
	if k.ExpireAt == nil || k.ExpireAt[key] == sim.Never {
		return 0
	}
	return k.TTL
}

// countedSize returns the number of bytes that this node has accounted for key. For a list it can
// differ from SizeOf, because another node may have resized the list since.
func (db *DB) countedSize(key wire.Key) int64 {
	if counted, ok := db.used.lists[key]; ok {
		return counted.bytes
	}
	return db.SizeOf(key)
}

// track adds key to the memory accounting. If the key is new, it also initializes its LRU
// and LFU state.
func (db *DB) track(at sim.Time, key wire.Key) {
	if db.used != nil && db.account(db.used, key) {
		db.lastUsed[key] = secondOf(at)
		db.resizeTable(1)
		if db.lfu != nil {
			db.lfu.counter[key], db.lfu.minute[key] = lfuInit, minuteOf(at)
		}
	}
}

// account adds key to u, updates its TTL status, and reports whether it is new.
func (db *DB) account(u *usedMemory, key wire.Key) (added bool) {
	added = u.all.Add(key)
	if added {
		bytes := db.SizeOf(key)
		u.bytes += bytes
		db.countInSlot(u, key, 1)
		db.countInSample(u, key, 1)
		if db.Resizes(key) {
			if u.lists == nil {
				u.lists = map[wire.Key]listMemory{}
			}
			u.lists[key] = listMemory{bytes, db.TrendOf(key)}
			u.listBytes += u.lists[key].trend
		}
	}
	if db.Expires != nil && db.Expires.At[key] != sim.Never {
		u.volatile.Add(key)
	} else {
		u.volatile.Remove(key)
	}
	return added
}

// untrack removes key from the memory accounting.
func (db *DB) untrack(key wire.Key) {
	if u := db.used; u != nil && u.all.Remove(key) {
		u.volatile.Remove(key)
		u.bytes -= db.countedSize(key)
		db.countInSlot(u, key, -1)
		db.countInSample(u, key, -1)
		u.listBytes -= u.lists[key].trend
		delete(u.lists, key)
	}
}

// countInSlot adjusts the number of keys in the given key's slot by 1 or -1. A slot's hash
// table is allocated with its first key and freed with its last
// (KVSTORE_ALLOCATE_DICTS_ON_DEMAND, KVSTORE_FREE_EMPTY_DICTS).
func (db *DB) countInSlot(u *usedMemory, key wire.Key, change int32) {
	if db.Slot == 0 {
		return
	}
	if u.inSlot == nil {
		u.inSlot = make([]int32, slots.Count)
	}
	keys := &u.inSlot[db.SlotOf(key)]
	if *keys == 0 || *keys+change == 0 {
		u.slots += int64(change)
	}
	*keys += change
}

// secondOf converts a time to the LRU clock, which counts seconds (LRU_CLOCK_RESOLUTION).
func secondOf(at sim.Time) uint32 { return uint32(at / sim.Time(time.Second)) }

// overheadBytes returns the memory not included in the keys' sizes: spare buckets in the
// main hash table, the per-slot tables, and the TTL table.
func (db *DB) overheadBytes() int64 {
	return db.TableBytes() + db.slotAndTTLBytes()
}

// slotAndTTLBytes returns the memory of the per-slot tables and of the TTLs, which it takes to be in different slots.
func (db *DB) slotAndTTLBytes() int64 {
	volatile, slots := int64(db.used.volatile.Len()), db.used.slots
	if db.counted.total.Keys > 0 { // A small sample misses some of the slots.
		slots = max(slots, db.counted.nonempty)
	}
	return slots*db.Slot + volatile*db.TTL + min(slots, volatile)*db.SlotTTLs
}

// UsedMemory returns the number of keys and the bytes they use. A replica reports its
// primary's keys. Both results are 0 if maxmemory is not set.
func (db *DB) UsedMemory() (keys int, bytes int64) {
	if db.used == nil {
		return 0, 0
	}
	return db.used.all.Len(), db.used.bytes + db.overheadBytes()
}

// CollectionBytes returns the sum of [Keys.TrendOf] for the collections that change size.
func (db *DB) CollectionBytes() int64 {
	if db.used == nil {
		return 0
	}
	return db.used.listBytes
}

// BytesOf returns the part of [DB.UsedMemory] that key takes. It requires maxmemory, and a key in the node's slots.
func (db *DB) BytesOf(key wire.Key) int64 {
	switch {
	case db.used.volatile.Has(key):
		return db.SizeOf(key) + db.TTL
	case db.used.all.Has(key):
		return db.SizeOf(key)
	}
	return 0
}

// AccountingErrors returns, for each node, the difference in bytes between its running memory total and
// a full recount. A nonzero result indicates a bug in the simulator. The isPrimary function takes
// an index into nodes.
//
// The slots that primaries started with are recounted in one pass over the keys, because visiting them slot by slot
// would miss the CPU cache for every key. In the others, such as those of a promoted replica, it is the lookup by key
// that would.
func AccountingErrors(nodes []*DB, isPrimary func(int) bool) []int64 {
	bytes := make([]int64, len(nodes))
	holders := make([][]int, slots.Count) // the primaries that may have keys in each slot
	for i, db := range nodes {
		if db.used == nil {
			continue
		}
		bytes[i] = db.used.bytes
		// The index says which keys a primary has, except for those without an expiration time.
		indexed := isPrimary(i) && db.Index != nil
		for _, key := range db.used.all.keys {
			if !indexed || db.isDeleted(key) {
				bytes[i] -= db.countedSize(key)
			}
		}
		if indexed {
			for slot := range db.keys.occupied {
				if db.keys.initial.Has(slot) {
					holders[slot] = append(holders[slot], i)
					continue
				}
				for rank, key := range db.Index.KeysIn(slot) {
					if db.HasNth(slot, rank) && !db.isDeleted(key) {
						bytes[i] -= db.countedSize(key)
					}
				}
			}
		}
	}
	for n, slot := range nodes[0].Slots {
		for _, i := range holders[slot] {
			if db, key := nodes[i], wire.Key(n); db.Has(slot, key) && !db.isDeleted(key) {
				bytes[i] -= db.countedSize(key)
			}
		}
	}
	return bytes
}

// isDeleted reports whether the expiry time of key marks it as deleted. An expired key uses memory until then.
func (db *DB) isDeleted(key wire.Key) bool { return db.Expires != nil && db.Expires.At[key] == 0 }
