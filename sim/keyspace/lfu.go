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

// An lfu holds the access frequencies that a node tracks under an LFU policy (evict.c).
// Each value object has a logarithmic counter and the minute of its last decay. When
// maxmemory is 0, keys with the same small integer value share one object, and therefore
// one counter (tryObjectEncodingEx).
type lfu struct {
	counter []uint8    // one per key, followed by one per shared integer
	minute  []uint16   // last decay time, indexed like counter
	integer []wire.Key // Dataset.Integers, or nil if integers are not shared
	factor  uint64     // lfu-log-factor
	decay   uint16     // lfu-decay-time in minutes; 0 disables decay
	draws   sim.Stream
}

// sharedIntegers is the number of small integers, starting at 0, that have shared objects
// (OBJ_SHARED_INTEGERS).
const sharedIntegers = 10_000

// lfuInit is the initial counter of a new key (LFU_INIT_VAL).
const lfuInit = 5

// SetPolicy implements CONFIG SET maxmemory-policy. Switching to an LFU policy starts all
// counters at 0. Redis reinterprets each key's LRU timestamp as an LFU counter, which
// appears to have fully decayed by the next access.
func (db *DB) SetPolicy(policy string) {
	db.Memory.MaxmemoryPolicy = policy
	switch lfu := strings.HasSuffix(policy, "-lfu"); {
	case !lfu:
		db.lfu = nil
	case db.lfu == nil:
		db.trackFrequency(0)
	}
}

// ResetLFU resets the LFU counters. Call it when the process exits.
func (db *DB) ResetLFU() {
	if db.lfu != nil {
		db.trackFrequency(lfuInit)
	}
}

// trackFrequency starts LFU tracking with every key's counter set to the given value.
func (db *DB) trackFrequency(initial uint8) {
	db.lfu = &lfu{counter: slices.Repeat([]uint8{initial}, db.Count), minute: make([]uint16, db.Count+sharedIntegers),
		factor: uint64(db.Memory.LFULogFactor), decay: uint16(db.Memory.LFUDecayTime),
		draws: sim.NewStream(db.Seed, "node/lfu").Sub(db.id)}
	db.lfu.counter = append(db.lfu.counter, make([]uint8, sharedIntegers)...)
	if db.Memory.Maxmemory == 0 {
		db.lfu.integer = db.Integers
	}
}

// object returns the index of key's value object.
func (l *lfu) object(key wire.Key) wire.Key {
	if l.integer == nil || l.integer[key] == 0 {
		return key
	}
	return wire.Key(len(l.integer)) + l.integer[key] - 1
}

// minuteOf converts a time to the 16-bit LFU clock (LFUGetTimeInMinutes).
func minuteOf(at sim.Time) uint16 { return uint16(at / sim.Time(time.Minute)) }

// decayed returns key's counter after applying decay (LFUDecrAndReturn).
func (l *lfu) decayed(at sim.Time, key wire.Key) uint8 {
	key = l.object(key)
	if l.decay == 0 {
		return l.counter[key]
	}
	periods := (minuteOf(at) - l.minute[key]) / l.decay
	return uint8(max(0, int(l.counter[key])-int(periods)))
}

// touch records an access to key (updateLFU, LFULogIncr).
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

// TracksAccess reports whether the node tracks key accesses, and so whether [DB.Touch] has any
// effect.
func (db *DB) TracksAccess() bool { return db.lfu != nil || db.used != nil }

// Touch records an access to key. The draw argument selects the random number for the LFU
// increment. Only primaries update the LRU clock, which all nodes share.
func (db *DB) Touch(at sim.Time, key wire.Key, draw uint64, primary bool) {
	if db.lfu != nil {
		db.lfu.touch(at, key, draw)
	}
	if db.used != nil && primary {
		db.lastUsed[key] = secondOf(at)
	}
}

// NoLFUError is the error of OBJECT FREQ without an LFU policy.
const NoLFUError = "ERR An LFU maxmemory policy is not selected, access frequency not tracked. Please note that " +
	"when switching between policies at runtime LRU and LFU data will take some time to adjust."

// Frequency implements OBJECT FREQ. It reports false without an LFU policy.
func (db *DB) Frequency(at sim.Time, key wire.Key) (counter uint8, tracked bool) {
	if db.lfu == nil {
		return 0, false
	}
	return db.lfu.decayed(at, key), true
}

// MaxLFUCounter returns the highest LFU counter among the keys in the given owner's slots,
// or 0 without an LFU policy.
func (db *DB) MaxLFUCounter(at sim.Time, view *slots.Table, owner slots.Owner) (highest uint8) {
	if db.lfu != nil {
		db.EachOwned(view, owner, func(key wire.Key) { highest = max(highest, db.lfu.decayed(at, key)) })
	}
	return highest
}
