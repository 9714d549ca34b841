package keyspace

import (
	"math"
	"strings"
	"time"

	"hotslot/sim"
	"hotslot/sim/wire"
)

// A Deletion is a key that the node removed on its own, through expiry or eviction. The
// node replicates it as a DEL (propagateDeletion).
type Deletion struct {
	Key      wire.Key
	Elements uint32        // length of the value if it was a list
	Change   Change        // Unchanged if the DB has no Index
	At       sim.Time      // when the deletion finished
	Duration time.Duration // CPU time, including the search for an eviction victim

	// Counted, unless it is zero, is the counted key that was evicted. Key is then the one that represented it.
	Counted wire.KeyRef
}

// deleteInternal deletes an expired or evicted key. The deletion starts at the given time
// and takes the given CPU time plus the time needed to free the value, which depends on the
// lazyfree-lazy-* setting for that kind of deletion.
func (db *DB) deleteInternal(from sim.Time, work time.Duration, key wire.Key, why wire.MissCause) Deletion {
	d := Deletion{Key: key}
	if db.Elements != nil {
		lazy := db.Memory.LazyExpire
		if why == wire.KeyEvicted {
			lazy = db.Memory.LazyEviction
		}
		work += db.FreeCost(key, db.Lazy(lazy))
		if db.IsList(key) {
			d.Elements = db.Elements[key]
		}
	}
	d.At, d.Duration = from.Add(work), work
	d.Change = db.deleteFor(key, why)
	return d
}

// poolSize is the number of candidates in the eviction pool (EVPOOL_SIZE).
const poolSize = 16

// An evictionPoolEntry is a key that may be evicted. The one with the highest idle score is
// evicted first. Depending on the policy, the score reflects idle time, low access
// frequency or early expiry.
type evictionPoolEntry struct {
	valid bool
	key   wire.Key
	idle  uint64
}

// PerformEvictions evicts keys until memory use is at most the given number of bytes or the
// eviction time limit is reached (performEvictions). It returns the deletions, the time at
// which it finishes, and whether memory is still over the limit with nothing left to evict.
// The next eviction or expire cycle overwrites the returned slice.
func (db *DB) PerformEvictions(at sim.Time, bytes int64) (deleted []Deletion, until sim.Time, full bool) {
	const checkInterval = 16 // evictions between checks of the time limit
	u := db.used
	if u == nil {
		return nil, at, false
	}
	u.evicting = false
	if u.bytes+db.overheadBytes() <= bytes {
		return nil, at, false
	}
	db.deleted = db.deleted[:0]
	limit := sim.Never
	if !db.NoEvictionTimeLimit {
		limit = at.Add(min(db.Memory.timeLimit(), time.Duration(sim.Never-at)))
	}
	reserved := db.Memory.Maxmemory - bytes // The limit rises as counted keys are evicted.
	for u.bytes+db.overheadBytes() > db.Memory.Maxmemory-reserved {
		d, ok := db.evictOne(at)
		if !ok {
			return db.deleted, at, true
		}
		db.deleted, at = append(db.deleted, d), d.At
		if len(db.deleted)%checkInterval == 0 && at > limit {
			u.evicting = true
			break
		}
	}
	return db.deleted, at, false
}

// evictOne evicts a key, and reports whether the policy found one.
func (db *DB) evictOne(at sim.Time) (Deletion, bool) {
	d, ok := db.evictFollower(at)
	if ok {
		return d, true
	}
	key, work, ok := db.pickVictim(at)
	if ok {
		d = db.deleteInternal(at, work+db.Costs.Evict, key, wire.KeyEvicted)
		db.used.followers = db.followersOf(d)
	}
	return d, ok
}

// Evicting reports whether the last call to PerformEvictions hit its time limit and left
// work to do.
func (db *DB) Evicting() bool { return db.used != nil && db.used.evicting }

// pickVictim returns the next key to evict and the CPU time spent finding it.
func (db *DB) pickVictim(at sim.Time) (key wire.Key, work time.Duration, ok bool) {
	u, policy := db.used, db.Memory.MaxmemoryPolicy
	from := &u.all
	if strings.HasPrefix(policy, "volatile-") {
		from = &u.volatile
	}
	if policy == "noeviction" || from.Len() == 0 {
		return 0, 0, false
	}
	if strings.HasSuffix(policy, "-random") {
		return from.Draw(db.nextDraw()), 0, true
	}
	for {
		work += db.Costs.EvictSample * time.Duration(db.Memory.MaxmemorySamples)
		for _, c := range db.sample(at, from) {
			u.addCandidate(c)
		}
		for i := poolSize - 1; i >= 0; i-- {
			if c := &u.pool[i]; c.valid {
				c.valid = false
				if from.Has(c.key) {
					return c.key, work, true
				}
			}
		}
	}
}

func (db *DB) nextDraw() uint64 {
	db.used.draws++
	return db.evict.At(db.used.draws)
}

// sample picks maxmemory-samples random keys and scores them. Picking and scoring are
// separate loops so that the host CPU can overlap the cache misses. The result is valid
// until the next call.
func (db *DB) sample(at sim.Time, from *RandomSet) []evictionPoolEntry {
	samples, policy := db.used.samples[:0], db.Memory.MaxmemoryPolicy
	for range db.Memory.MaxmemorySamples {
		samples = append(samples, evictionPoolEntry{valid: true, key: from.Draw(db.nextDraw())})
	}
	db.used.samples = samples
	lru, lfu := strings.HasSuffix(policy, "-lru"), strings.HasSuffix(policy, "-lfu")
	for i := range samples {
		switch c := &samples[i]; {
		case lru:
			c.idle = uint64(secondOf(at) - db.lastUsed[c.key])
		case lfu:
			c.idle = math.MaxUint8 - uint64(db.lfu.decayed(at, c.key))
		default: // volatile-ttl
			c.idle = math.MaxUint64 - uint64(db.Expires.At[c.key])
		}
	}
	return samples
}

// addCandidate inserts c into the pool, which is filled from the left and sorted with the
// best victim last. If the pool is full, the worst candidate, which may be c, is dropped
// (evictionPoolPopulate).
func (u *usedMemory) addCandidate(c evictionPoolEntry) {
	k := 0
	for k < poolSize && u.pool[k].valid && u.pool[k].idle < c.idle {
		k++
	}
	switch full := u.pool[poolSize-1].valid; {
	case k == 0 && full:
		return
	case k < poolSize && !u.pool[k].valid:
	case !full:
		copy(u.pool[k+1:], u.pool[k:poolSize-1])
	default:
		k--
		copy(u.pool[:k], u.pool[1:])
	}
	u.pool[k] = c
}
