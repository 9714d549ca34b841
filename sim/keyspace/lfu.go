package keyspace

import (
	"math"
	"slices"
	"strings"
	"time"

	"hotslot/sim"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// A lfu is the access frequencies of a node's keys, as it keeps them under an LFU policy: for each a logarithmic
// counter and the minute in which that was made smaller last (evict.c). They belong to the objects that are the keys'
// values. If maxmemory is 0, small integers are one object for all keys that have them, and so share a counter
// (tryObjectEncodingEx).
type lfu struct {
	counter []uint8    // by object: of each key, then of each shared integer
	minute  []uint16   // likewise
	integer []wire.Key // by key: 1 more than its value, where that is such an integer; nil: none is
	factor  uint64     // lfu-log-factor
	decay   uint16     // lfu-decay-time, in minutes; 0: counters never get smaller
	draws   sim.Stream
}

// sharedIntegers is how many integers, from 0, have such objects (OBJ_SHARED_INTEGERS).
const sharedIntegers = 10_000

// lfuInit is the counter of a new key (LFU_INIT_VAL).
const lfuInit = 5

// SetPolicy is CONFIG SET maxmemory-policy. The bits of a key in which an LFU policy keeps its counter have held the
// time of its last use until then, so that at its next use the counter has long got as small as it can.
func (db *DB) SetPolicy(policy string) {
	db.Memory.MaxmemoryPolicy = policy
	switch lfu := strings.HasSuffix(policy, "-lfu"); {
	case !lfu:
		db.lfu = nil
	case db.lfu == nil:
		db.trackFrequency(0)
	}
}

// ForgetFrequencies begins to count anew, because the process has ended.
func (db *DB) ForgetFrequencies() {
	if db.lfu != nil {
		db.trackFrequency(lfuInit)
	}
}

// trackFrequency begins to count, from a counter that all keys have.
func (db *DB) trackFrequency(from uint8) {
	db.lfu = &lfu{counter: slices.Repeat([]uint8{from}, db.Count), minute: make([]uint16, db.Count+sharedIntegers),
		factor: uint64(db.Memory.LFULogFactor), decay: uint16(db.Memory.LFUDecayTime),
		draws: sim.NewStream(db.Seed, "node/lfu").Sub(db.id)}
	db.lfu.counter = append(db.lfu.counter, make([]uint8, sharedIntegers)...)
	if db.Memory.Maxmemory == 0 {
		db.lfu.integer = db.Integers
	}
}

// object returns the number of the object that is a key's value.
func (l *lfu) object(key wire.Key) wire.Key {
	if l.integer == nil || l.integer[key] == 0 {
		return key
	}
	return wire.Key(len(l.integer)) + l.integer[key] - 1
}

// minuteOf returns an instant in minutes (LFUGetTimeInMinutes).
func minuteOf(at sim.Time) uint16 { return uint16(at / sim.Time(time.Minute)) }

// decayed returns a key's counter now (LFUDecrAndReturn).
func (l *lfu) decayed(at sim.Time, key wire.Key) uint8 {
	key = l.object(key)
	if l.decay == 0 {
		return l.counter[key]
	}
	periods := (minuteOf(at) - l.minute[key]) / l.decay
	return uint8(max(0, int(l.counter[key])-int(periods)))
}

// touch counts an access (updateLFU, LFULogIncr).
func (l *lfu) touch(at sim.Time, key wire.Key, draw uint64) {
	c := l.decayed(at, key)
	if c < math.MaxUint8 {
		base := uint64(max(0, int(c)-lfuInit))
		if l.draws.At(draw) <= math.MaxUint64/(base*l.factor+1) {
			c++
		}
	}
	o := l.object(key)
	l.counter[o], l.minute[o] = c, minuteOf(at)
}

// TracksUse reports whether it matters to evictions which keys are used.
func (db *DB) TracksUse() bool { return db.lfu != nil || db.used != nil }

// Touch notes that a command uses a key. The time of its last use is a primary's: replicas share it.
func (db *DB) Touch(at sim.Time, key wire.Key, draw uint64, primary bool) {
	if db.lfu != nil {
		db.lfu.touch(at, key, draw)
	}
	if db.used != nil && primary {
		db.lastUsed[key] = secondOf(at)
	}
}

// Hottest returns the largest LFU counter of the keys of the node's own slots; 0 if it keeps none.
func (db *DB) Hottest(at sim.Time, view *slots.Table, owner slots.Owner) (most uint8) {
	if db.lfu != nil {
		db.EachOwned(view, owner, func(key wire.Key) { most = max(most, db.lfu.decayed(at, key)) })
	}
	return most
}
