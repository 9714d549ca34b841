package keyspace

import (
	"math"
	"strings"
	"time"

	"hotslot/sim"
	"hotslot/sim/wire"
)

// A Deletion is a key that the node has deleted by itself, since it had expired or to make room. The node replicates
// it as a DEL (propagateDeletion).
type Deletion struct {
	Key      wire.Key
	Elements uint32        // of its value, if that was a list
	Change   Change        // Unchanged if it is not known which keys the node has
	At       sim.Time      // when the thread was done with it
	Took     time.Duration // including the search for it
}

// deleteOwn deletes a key that no client has asked to delete. That takes a time, and longer if its value has many
// elements.
func (db *DB) deleteOwn(from sim.Time, work time.Duration, key wire.Key) Deletion {
	d := Deletion{Key: key}
	if db.Elements != nil {
		work += db.FreeCost(key, db.Lazy(db.Memory.LazyEviction))
		if db.IsList(key) {
			d.Elements = db.Elements[key]
		}
	}
	d.At, d.Took = from.Add(work), work
	d.Change = db.Delete(key)
	return d
}

// poolSize is how many keys a node keeps in mind that would be good to evict (EVPOOL_SIZE).
const poolSize = 16

// A candidate is one of them. The larger its idle time, the better: for how long it has not been used, how seldom it
// is, or how soon it expires.
type candidate struct {
	there bool
	key   wire.Key
	idle  uint64
}

// PerformEvictions evicts keys until the others take so many bytes at most, for as long as a command may have to wait
// for that (performEvictions). It returns what it deleted, valid until the next call, when it is done, and whether
// there is nothing to evict though keys take too much.
func (db *DB) PerformEvictions(at sim.Time, bytes int64) (deleted []Deletion, until sim.Time, full bool) {
	const look = 16 // keys between two looks at the time
	u := db.used
	if u == nil {
		return nil, at, false
	}
	u.evicting = false
	if u.bytes+db.otherBytes() <= bytes {
		return nil, at, false
	}
	db.deleted = db.deleted[:0]
	limit := sim.Never
	if !db.EvictsWithoutTimeLimit {
		limit = at.Add(min(db.Memory.timeLimit(), time.Duration(sim.Never-at)))
	}
	for u.bytes+db.otherBytes() > bytes {
		key, work, ok := db.worst(at)
		if !ok {
			return db.deleted, at, true
		}
		d := db.deleteOwn(at, work+db.Costs.Evict, key)
		db.deleted, at = append(db.deleted, d), d.At
		if len(db.deleted)%look == 0 && at > limit {
			u.evicting = true
			break
		}
	}
	return db.deleted, at, false
}

// Evicting reports whether the last evictions stopped because of their time limit, so that more are to be done.
func (db *DB) Evicting() bool { return db.used != nil && db.used.evicting }

// worst returns the key that is evicted next, and what it takes to find it.
func (db *DB) worst(at sim.Time) (key wire.Key, work time.Duration, ok bool) {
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
			u.consider(c)
		}
		for i := poolSize - 1; i >= 0; i-- {
			if c := &u.pool[i]; c.there {
				c.there = false
				if from.Has(c.key) {
					return c.key, work, true
				}
			}
		}
	}
}

func (db *DB) nextDraw() uint64 {
	db.used.drawn++
	return db.evict.At(db.used.drawn)
}

// sample draws maxmemory-samples keys, and finds how good they are to evict. Each step is done for all of them, so
// that the processor waits for their memory at once. The result is valid until the next call.
func (db *DB) sample(at sim.Time, from *RandomSet) []candidate {
	samples, policy := db.used.samples[:0], db.Memory.MaxmemoryPolicy
	for range db.Memory.MaxmemorySamples {
		samples = append(samples, candidate{there: true, key: from.Draw(db.nextDraw())})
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

// consider puts a key into the pool, which begins at its left end and is sorted: the best one to evict is the last.
// If the pool is full the worst one leaves it, or is not added (evictionPoolPopulate).
func (u *usedMemory) consider(c candidate) {
	k := 0
	for k < poolSize && u.pool[k].there && u.pool[k].idle < c.idle {
		k++
	}
	switch full := u.pool[poolSize-1].there; {
	case k == 0 && full:
		return
	case k < poolSize && !u.pool[k].there:
	case !full:
		copy(u.pool[k+1:], u.pool[k:poolSize-1])
	default:
		k--
		copy(u.pool[:k], u.pool[1:])
	}
	u.pool[k] = c
}
