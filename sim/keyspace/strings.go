package keyspace

import (
	"cmp"

	"hotslot/sim"
	"hotslot/sim/wire"
)

// maxStringBytes is the default of proto-max-bulk-len. A simulated string stops growing there.
const maxStringBytes = 512 << 20

// resizeString applies write m to k, which is one of [Dataset.GrowingStrings].
func (db *DB) resizeString(at sim.Time, m *wire.Message, k wire.KeyRef) {
	c, old := m.Command, int64(db.Values[k.Key])
	length := max(old, int64(m.Length()))
	switch {
	case !c.Creates() || c.ValueType() != "string" || m.Flags&wire.FlagLock != 0:
		return
	case c.Overwrites() || !db.exists(at, k):
		delete(db.lists.capacity, k.Key)
		db.resize(k.Key, 0, cmp.Or(m.Length(), uint32(m.Size)))
		return
	case c.Growth() == wire.ByValue:
		length = max(old, min(old+m.Size, maxStringBytes))
	}
	const maxSpare = 1 << 20           // SDS_MAX_PREALLOC
	if length > db.capacityOf(k.Key) { // sdsMakeRoomFor
		db.lists.capacity[k.Key] = length + min(length, maxSpare)
	}
	db.resize(k.Key, 0, uint32(length))
}

// capacityOf returns the size of the value at key, including the spare bytes of a string that has grown.
func (k *Keys) capacityOf(key wire.Key) int64 {
	if k.lists == nil || len(k.lists.capacity) == 0 {
		return int64(k.Values[key])
	}
	return max(int64(k.Values[key]), k.lists.capacity[key])
}
