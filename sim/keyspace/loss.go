package keyspace

import (
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// A Loss is the reason that a node lost its copy of a key that no client deleted.
type Loss uint8

// Causes of loss. [GivenAway] is normally harmless; the later ones lose data unless another
// node has a copy.
const (
	NotLost   Loss = iota
	GivenAway      // MIGRATE deleted it after the target acknowledged it
	Dropped        // its slot passed to another node (delKeysInSlot)
	Replaced       // the node loaded a snapshot without it
	Erased         // the process restarted without its data
	Down           // the node that holds it is down
	Losses         // number of causes
)

var lossNames = [Losses]string{"untouched", "given-away", "dropped", "replaced", "erased", "down"}

// String returns a short name for l.
func (l Loss) String() string { return lossNames[l] }

// Reason returns a phrase for reports that explains why the keys were lost.
func (l Loss) Reason() string {
	return [Losses]string{
		"the cause is unknown",
		"no loss was recorded after the migration to the new owner",
		"a node deleted its copy after losing ownership of the slot",
		"the last node with a copy did a full resync from a node without one",
		"the last node with a copy restarted without its data",
		"the only node with a copy is down",
	}[l]
}

// Loss returns the most recent cause of loss for key. [GivenAway] is returned only if no
// other cause was recorded.
func (x *Index) Loss(key wire.Key) Loss {
	if x.losses == nil {
		return NotLost
	}
	return x.losses[key]
}

// Lose records that a copy of key was lost for reason l.
func (x *Index) Lose(key wire.Key, l Loss) {
	if x.losses == nil {
		x.losses = make([]Loss, len(x.slot))
	}
	if l > GivenAway || x.losses[key] == NotLost {
		x.losses[key] = l
	}
}

// Replace replaces the node's keys with the given set, and records l as the cause for every
// key that is lost as a result.
func (db *DB) Replace(keys KeySet, l Loss) {
	had, x := db.keys, db.Index
	db.keys = keys
	db.ResetTable()
	if x == nil {
		return
	}
	for slot := range slots.Slot(slots.Count) {
		if had.splitKeys(slot) == nil && keys.splitKeys(slot) == nil && had.primary == keys.primary || had.count(x, slot) == 0 {
			continue
		}
		for rank, key := range x.In(slot) {
			if had.hasNth(slot, rank) && !keys.hasNth(slot, rank) {
				x.Lose(key, l)
			}
		}
	}
}

// Erase removes all keys, as when the process restarts without its data.
func (db *DB) Erase() {
	db.Replace(newKeySet(db.Index, slots.None), Erased)
	db.RebuildMemory()
	db.ResetTable()
}
