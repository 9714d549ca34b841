package keyspace

import (
	"maps"
	"math/bits"
	"slices"
	"time"

	"hotslot/sim"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// Expires holds a node's key expiry times and per-key locks. Nodes with disjoint keys can
// share one Expires, so all primaries share one, as do the nth replicas of all primaries.
type Expires struct {
	At        []sim.Time            // expiry time of each key; sim.Never without a TTL, 0 if deleted; see Set
	hasTTL    []uint64              // one bit for each position in the scan order, set if the key there has a TTL
	width     int                   // number of bits in a position
	locks     map[wire.Key]sim.Time // expiry time of each key's lock
	usedSlots []slots.Slot          // the slots that have keys; computed on first use
}

// NewExpires returns an Expires with the given per-key expiry times. It retains the slice.
func NewExpires(at []sim.Time) *Expires {
	x := &Expires{At: at, locks: map[wire.Key]sim.Time{}, width: bits.Len(uint(max(1, len(at)) - 1))}
	x.hasTTL = make([]uint64, (1<<x.width+63)/64)
	for key, expiry := range at {
		if isTTL(expiry) {
			x.toggleTTL(wire.Key(key))
		}
	}
	return x
}

func isTTL(expiry sim.Time) bool { return expiry != 0 && expiry != sim.Never }

func (x *Expires) toggleTTL(key wire.Key) {
	pos := unpermute(uint64(key), x.width)
	x.hasTTL[pos/64] ^= 1 << (pos % 64)
}

// Set sets the expiry time of key. See [Expires.At] for the special values.
func (x *Expires) Set(key wire.Key, expiry sim.Time) {
	if isTTL(expiry) != isTTL(x.At[key]) {
		x.toggleTTL(key)
	}
	x.At[key] = expiry
}

// Clone returns a copy of x for a node that loads a snapshot. It returns nil if x is nil.
func (x *Expires) Clone() *Expires {
	if x == nil {
		return nil
	}
	return &Expires{
		At:        slices.Clone(x.At),
		hasTTL:    slices.Clone(x.hasTTL),
		width:     x.width,
		locks:     maps.Clone(x.locks),
		usedSlots: x.usedSlots,
	}
}

// ExpiresOf returns the Expires shared by the nth replicas, or by the primaries if n is 0.
// It returns nil if the dataset does not use TTLs.
func (k *Keys) ExpiresOf(n int) *Expires {
	if k.ExpireAt == nil {
		return nil
	}
	if k.initialExpires == nil {
		k.initialExpires = NewExpires(k.ExpireAt)
	}
	for len(k.expires) <= n {
		k.expires = append(k.expires, k.initialExpires.Clone())
	}
	return k.expires[n]
}

// SetExpire updates the expiry time of key for the write m. SET without a TTL clears the
// TTL, commands that modify a value in place keep it, and EXPIRE has no effect on a missing
// key.
func (x *Expires) SetExpire(at sim.Time, m *wire.Message, key wire.Key) {
	exists := x.At[key] > at
	switch {
	case m.Command.Deletes():
		x.Set(key, 0)
	case m.TTL > 0 && (m.Command == wire.SET || m.Command.SetsTTL()):
		if exists || m.Command.Creates() {
			x.Set(key, at+min(sim.Time(m.TTL), sim.Never-at))
		}
	case m.Command.Overwrites() || !exists && m.Command.Creates():
		x.Set(key, sim.Never)
	}
}

// Lock acquires (SET NX PX) or releases (DEL) the lock for m.Key. It returns the lock's
// expiry time and whether the command took effect. If the lock is already held, it marks m
// as a nil reply.
func (x *Expires) Lock(at sim.Time, m *wire.Message) (until sim.Time, changed bool) {
	m.Flags &^= wire.FlagNil
	switch {
	case m.Command.Deletes():
	case x.locks[m.Key] > at:
		m.Flags |= wire.FlagNil
		return x.locks[m.Key], false
	default:
		until = at.Add(m.TTL)
	}
	x.locks[m.Key] = until
	return until, true
}

// SetLock sets the expiry time of key's lock to a value replicated from the primary.
func (x *Expires) SetLock(key wire.Key, until sim.Time) { x.locks[key] = until }

// KeyIsExpired reports whether key has expired but has not been deleted yet (keyIsExpired).
func (db *DB) KeyIsExpired(at sim.Time, key wire.Key) bool {
	return db.Expires != nil && db.Expires.At[key] > 0 && db.Expires.At[key] <= at
}

// DeleteExpired deletes key if it has expired, as Redis does when a client accesses it
// (deleteExpiredKeyAndPropagate). It reports whether it deleted the key. The only cost
// charged is that of freeing a collection.
func (db *DB) DeleteExpired(at sim.Time, key wire.Key) (d Deletion, ok bool) {
	if !db.KeyIsExpired(at, key) {
		return d, false
	}
	d = db.deleteInternal(at, 0, key, wire.KeyExpired)
	db.Expires.Set(key, 0)
	return d, true
}

// expireCycle is the state that active expiry keeps between cycles.
type expireCycle struct {
	cursor    uint64   // scan cursor
	timedOut  bool     // the last cycle hit its time limit
	fastAt    sim.Time // start time of the last fast cycle
	foundKeys bool     // the last batch sampled a key
}

// Time limits for the active expire cycles in expire.c, assuming hz 10 and
// active-expire-effort 1.
const (
	SlowCycle = 25 * time.Millisecond // run from serverCron
	FastCycle = time.Millisecond      // run from beforeSleep if the last cycle hit its limit
)

// ActiveExpireCycle deletes expired keys from the given owner's slots
// (activeExpireCycle). It samples keys that have a TTL and repeats while more than 10% of a
// sample has expired, until it reaches the time limit, which should be [SlowCycle] or
// [FastCycle]. It returns the deletions and the time at which it finishes. The next
// eviction or expire cycle overwrites the returned slice.
func (db *DB) ActiveExpireCycle(at sim.Time, limit time.Duration, view *slots.Table, owner slots.Owner) (
	deleted []Deletion, until sim.Time) {

	const checkInterval = 16 // batches between checks of the time limit
	x := &db.expiring
	if db.Expires == nil || limit == FastCycle && (!x.timedOut || at.Sub(x.fastAt) < 2*FastCycle) {
		return nil, at
	}
	if limit == FastCycle {
		x.fastAt = at
	}
	db.deleted, x.timedOut = db.deleted[:0], false
	if !x.foundKeys && !db.ownsKeys(view, owner) {
		return nil, at
	}
	end := at.Add(limit)
	for round := 1; ; round++ {
		sampled, expired := 0, 0
		at, sampled, expired = db.expireBatch(at, view, owner)
		if expired*10 <= sampled {
			return db.deleted, at
		}
		if round%checkInterval == 0 && at > end {
			x.timedOut = true
			return db.deleted, at
		}
	}
}

// expireBatch samples the node's next 20 keys that have a TTL and deletes the expired ones.
// Keys are visited in pseudorandom order, as in a hash table, so keys that expired together
// are found only gradually. Redis keeps the keys with a TTL in a table of their own, so other
// keys do not slow the scan down. The limits below only bound the cost of simulating it.
func (db *DB) expireBatch(at sim.Time, view *slots.Table, owner slots.Owner) (until sim.Time, sampled, expired int) {
	const batchSize, maxSkipped, maxPositions = 20, 20_000, 1 << 20
	expires, x := db.Expires, &db.expiring
	size := uint64(1) << expires.width
	x.foundKeys = false
	for skipped, end := 0, x.cursor+min(size, maxPositions); sampled < batchSize && skipped < maxSkipped &&
		x.cursor < end; {
		pos := x.cursor & (size - 1)
		if word := expires.hasTTL[pos/64] >> (pos % 64); word&1 == 0 {
			x.cursor += min(uint64(bits.TrailingZeros64(word)), 64-pos%64, size-pos, end-x.cursor)
			continue
		}
		x.cursor++
		key, slot := wire.Key(permute(pos, expires.width)), db.slotAt(pos)
		if view[slot] != owner || db.IsMissing(slot, key) {
			skipped++
			continue
		}
		x.foundKeys = true
		sampled++
		at = at.Add(db.Costs.EvictSample)
		if expires.At[key] <= at {
			d := db.deleteInternal(at, db.Costs.Expire, key, wire.KeyExpired)
			db.deleted, at = append(db.deleted, d), d.At
			expires.Set(key, 0)
			expired++
		}
	}
	return at, sampled, expired
}

// slotAt returns the slot of the key at a position in the scan order. Every node scans the keys of
// the whole cluster to find its own, so the first to reach a position stores the slot for the others.
func (db *DB) slotAt(pos uint64) slots.Slot {
	for n := uint64(len(db.scanSlots)); n <= pos; n++ {
		db.scanSlots = append(db.scanSlots, db.SlotOf(wire.Key(permute(n, db.Expires.width))))
	}
	return db.scanSlots[pos]
}

// ownsKeys reports whether any of the given owner's slots has keys. It saves a full
// scan of a large keyspace on nodes that have none.
func (db *DB) ownsKeys(view *slots.Table, owner slots.Owner) bool {
	x := db.Expires
	if x.usedSlots == nil {
		var used slots.Set
		for key := range x.At {
			used.Add(db.SlotOf(wire.Key(key)))
		}
		x.usedSlots = slices.Collect(used.All)
	}
	return slices.ContainsFunc(x.usedSlots, func(slot slots.Slot) bool { return view[slot] == owner })
}

// permute maps pos to a pseudorandom number of the given bit width. Every step is
// invertible, so each number appears exactly once.
func permute(pos uint64, width int) uint64 {
	mask, half := uint64(1)<<width-1, (width+1)/2
	x := pos & mask
	for _, odd := range [...]uint64{0x9e3779b97f4a7c15, 0xbf58476d1ce4e5b9, 0x94d049bb133111eb} {
		x = x * odd & mask
		x ^= x >> half
	}
	return x
}

// unpermute is the inverse of permute. Its constants are those of permute, inverted modulo 2^64.
func unpermute(x uint64, width int) uint64 {
	mask, half := uint64(1)<<width-1, (width+1)/2
	for _, inverse := range [...]uint64{0x319642b2d24d8ec3, 0x96de1b173f119089, 0xf1de83e19937733d} {
		x ^= x >> half
		x = x * inverse & mask
	}
	return x
}
