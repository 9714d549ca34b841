package keyspace

import (
	"time"

	"hotslot/sim"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// A Census describes the keys that a node holds, including those that are not simulated.
type Census struct {
	Keys, Volatile int64         // all keys, and those with a TTL
	MeanTTL        time.Duration // of the keys with a TTL
	Bytes          int64         // memory used
}

// Census counts the keys of a node that serves the slots of owner. It takes time in
// proportion to the number of keys in the run.
func (db *DB) Census(at sim.Time, view *slots.Table, owner slots.Owner) (c Census) {
	var keys, volatile, ttls float64
	var nonempty, withTTL slots.Set
	for key := range wire.Key(db.Count) {
		slot, expiry := db.SlotOf(key), sim.Never
		if db.Expires != nil {
			expiry = db.Expires.At[key]
		}
		if expiry == 0 || db.Index == nil && view[slot] != owner || db.Index != nil && !db.Has(slot, key) {
			continue
		}
		weight := db.StandsFor(key)
		keys += weight
		if db.Values != nil {
			c.Bytes += db.SizeOf(key)
		}
		if !nonempty.Has(slot) {
			nonempty.Add(slot)
			c.Bytes += db.Slot
		}
		if expiry != sim.Never {
			volatile += weight
			ttls += float64(weight * float64(max(0, expiry.Sub(at))))
			c.Bytes += db.TTL
			if !withTTL.Has(slot) {
				withTTL.Add(slot)
				c.Bytes += db.SlotTTLs
			}
		}
	}
	if db.used != nil {
		_, c.Bytes = db.UsedMemory()
	}
	c.Bytes += int64(db.counted.total.Bytes)
	c.Keys, c.Volatile, c.MeanTTL = int64(keys+0.5), int64(volatile+0.5), time.Duration(ttls/max(1, volatile))
	return c
}
