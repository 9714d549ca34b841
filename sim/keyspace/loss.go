package keyspace

import (
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// A Loss is how a node lost a key that no client has deleted.
type Loss uint8

// The losses, from those that lose no key if all is well to those that do if no other node has it.
const (
	NotLost   Loss = iota
	GivenAway      // MIGRATE deleted it after the target had confirmed it
	Dropped        // its slot belongs to another node (delKeysInSlot)
	Replaced       // the node took over a snapshot that lacks it
	Erased         // the process was started again without its data
	Down           // the node has it, and is not up
	Losses         // how many there are
)

var lossNames = [Losses]string{"untouched", "given-away", "dropped", "replaced", "erased", "down"}

// String returns a word.
func (l Loss) String() string { return lossNames[l] }

// Reason says why keys are gone that were lost so.
func (l Loss) Reason() string {
	return [Losses]string{
		"nobody knows why",
		"the new owner had a copy and has not lost it",
		"a node dropped its copy, since the slot had become another's",
		"the last node with a copy took over the data of another, which had none",
		"the last node with a copy was started again without its data",
		"the only node with a copy is down",
	}[l]
}

// Loss returns how a copy of a key was lost last. That it was given away counts only if nothing else happened to it.
func (x *Index) Loss(key wire.Key) Loss {
	if x.losses == nil {
		return NotLost
	}
	return x.losses[key]
}

// Lose notes how a copy of a key was lost.
func (x *Index) Lose(key wire.Key, l Loss) {
	if x.losses == nil {
		x.losses = make([]Loss, len(x.slot))
	}
	if l > GivenAway || x.losses[key] == NotLost {
		x.losses[key] = l
	}
}

// Replace gives the node the keys of a snapshot instead of its own, and notes which ones it has lost by that.
func (db *DB) Replace(keys KeySet, l Loss) {
	had, x := db.keys, db.Index
	db.keys = keys
	db.ResetTable()
	if x == nil {
		return
	}
	for slot := range slots.Slot(slots.Count) {
		if had.splitKeys(slot) == nil && keys.splitKeys(slot) == nil && had.of == keys.of || had.count(x, slot) == 0 {
			continue
		}
		for rank, key := range x.In(slot) {
			if had.hasNth(slot, rank) && !keys.hasNth(slot, rank) {
				x.Lose(key, l)
			}
		}
	}
}

// Erase starts the process again without its data.
func (db *DB) Erase() {
	db.Replace(newKeySet(db.Index, slots.None), Erased)
	db.RebuildMemory()
	db.ResetTable()
}
