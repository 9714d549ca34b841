package keyspace

import (
	"math/bits"
	"slices"
	"time"

	"hotslot/sim"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// Expires is when keys expire as one node has it, and the locks beside them. Nodes that never have the same keys can
// share it: the primaries of a run, and the n-th replicas of all of them.
type Expires struct {
	At     []sim.Time // by key: from when on it is not there; sim.Never: it has no TTL; 0: it is deleted
	locks  []sim.Time // by key: until when its lock is held
	inSlot []bool     // by slot: it has keys; nil until a node asks
}

// NewExpires returns the times at which keys expire.
func NewExpires(at []sim.Time) *Expires { return &Expires{At: at, locks: make([]sim.Time, len(at))} }

// Clone returns a copy, for a node that gets a snapshot; nil of nil.
func (x *Expires) Clone() *Expires {
	if x == nil {
		return nil
	}
	return &Expires{At: slices.Clone(x.At), locks: slices.Clone(x.locks), inSlot: x.inSlot}
}

// ExpiresOf returns when keys expire as the n-th replicas of all primaries have it; 0 is for the primaries.
func (k *Keys) ExpiresOf(n int) *Expires {
	if k.ExpireAt == nil {
		return nil
	}
	for len(k.expires) <= n {
		k.expires = append(k.expires, NewExpires(slices.Clone(k.ExpireAt)))
	}
	return k.expires[n]
}

// SetExpire changes when a key expires as a write says: SET without a TTL removes it, what only changes a value leaves
// it, and EXPIRE gives none to a key that is not there.
func (x *Expires) SetExpire(at sim.Time, m *wire.Message, key wire.Key) {
	there := x.At[key] > at
	switch {
	case m.Command.Deletes():
		x.At[key] = 0
	case m.TTL > 0 && (m.Command == wire.SET || m.Command.Ends()):
		if there || m.Command.Grows() {
			x.At[key] = at + min(sim.Time(m.TTL), sim.Never-at)
		}
	case m.Command == wire.SET || m.Command == wire.SETEX || m.Command == wire.MSET || !there && m.Command.Grows():
		x.At[key] = sim.Never
	}
}

// Lock executes SET with NX and PX on a key's lock, or DEL. It returns until when the lock is held then, and whether
// that has changed. Else the answer has the flag Nil: somebody holds it.
func (x *Expires) Lock(at sim.Time, m *wire.Message) (until sim.Time, changed bool) {
	m.Flags &^= wire.Nil
	switch {
	case m.Command.Deletes():
	case x.locks[m.Key] > at:
		m.Flags |= wire.Nil
		return x.locks[m.Key], false
	default:
		until = at.Add(m.TTL)
	}
	x.locks[m.Key] = until
	return until, true
}

// SetLock notes until when the lock of a key is held, as the primary has said.
func (x *Expires) SetLock(key wire.Key, until sim.Time) { x.locks[key] = until }

// KeyIsExpired reports whether a key has expired and is not deleted yet (keyIsExpired).
func (db *DB) KeyIsExpired(at sim.Time, key wire.Key) bool {
	return db.Expires != nil && db.Expires.At[key] > 0 && db.Expires.At[key] <= at
}

// DeleteExpired deletes a key that a client has found expired (deleteExpiredKeyAndPropagate). It reports whether the
// key was still there. Only a collection takes the thread any time to free.
func (db *DB) DeleteExpired(at sim.Time, key wire.Key) (d Deletion, is bool) {
	if !db.KeyIsExpired(at, key) {
		return d, false
	}
	d = db.deleteOwn(at, 0, key)
	db.Expires.At[key] = 0
	return d, true
}

// expireCycle is how far a node is with deleting keys that have expired.
type expireCycle struct {
	next      uint64   // place of the key that is looked at next, in the order of a hash table
	timedOut  bool     // the last cycle stopped because of its time limit
	fastAt    sim.Time // when the last fast cycle began
	foundKeys bool     // the last cycle has seen a key of the node's
}

// The time limits of expire cycles in expire.c, with hz 10 and active-expire-effort 1.
const (
	SlowCycle = 25 * time.Millisecond // in serverCron
	FastCycle = time.Millisecond      // before the thread sleeps, if the last cycle ran into its limit
)

// ActiveExpireCycle deletes keys that have expired of the slots that are the node's own in a view. It looks at some
// that have a TTL, and goes on while more than a tenth of them have expired, until its time limit
// (activeExpireCycle). It returns what it deleted, valid until the next call, and when it is done.
func (db *DB) ActiveExpireCycle(at sim.Time, limit time.Duration, view *slots.Table, owner slots.Owner) (
	deleted []Deletion, until sim.Time) {

	const look = 16 // rounds between two looks at the time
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
		at, sampled, expired = db.expireSome(at, view, owner)
		if expired*10 <= sampled {
			return db.deleted, at
		}
		if round%look == 0 && at > end {
			x.timedOut = true
			return db.deleted, at
		}
	}
}

// expireSome looks at the node's next keys that have a TTL, and deletes those that have expired. They come as in a
// hash table, so that keys which expired together are found one by one among the others. If few have a TTL, it gives
// up after as many others as Redis passes empty buckets.
func (db *DB) expireSome(at sim.Time, view *slots.Table, owner slots.Owner) (until sim.Time, sampled, expired int) {
	const some, others = 20, 20 * 20
	expires, x := db.Expires.At, &db.expiring
	width := bits.Len(uint(len(expires) - 1))
	x.foundKeys = false
	for passed, looked := 0, 0; sampled < some && passed < others && looked < 1<<width; looked++ {
		key := wire.Key(scattered(x.next, width))
		x.next++
		if int(key) >= len(expires) {
			continue
		}
		slot := db.SlotOf(key)
		if view[slot] != owner {
			continue
		}
		x.foundKeys = true
		if e := expires[key]; e == 0 || e == sim.Never || db.Lacks(slot, key) {
			passed++
			continue
		}
		sampled++
		at = at.Add(db.Costs.EvictSample)
		if expires[key] <= at {
			d := db.deleteOwn(at, db.Costs.Expire, key)
			db.deleted, at = append(db.deleted, d), d.At
			expires[key] = 0
			expired++
		}
	}
	return at, sampled, expired
}

// ownsKeys reports whether there are keys of the node's slots: to find that out key by key takes long if there are
// many.
func (db *DB) ownsKeys(view *slots.Table, owner slots.Owner) bool {
	x := db.Expires
	if x.inSlot == nil {
		x.inSlot = make([]bool, slots.Count)
		for key := range x.At {
			x.inSlot[db.SlotOf(wire.Key(key))] = true
		}
	}
	for slot, keyed := range x.inSlot {
		if keyed && view[slot] == owner {
			return true
		}
	}
	return false
}

// scattered returns which of the numbers of so many bits comes at a place, in an order that has nothing to do with
// their own. Each comes once: every step can be undone.
func scattered(place uint64, width int) uint64 {
	mask, half := uint64(1)<<width-1, (width+1)/2
	x := place & mask
	for _, odd := range [...]uint64{0x9e3779b97f4a7c15, 0xbf58476d1ce4e5b9, 0x94d049bb133111eb} {
		x = x * odd & mask
		x ^= x >> half
	}
	return x
}
