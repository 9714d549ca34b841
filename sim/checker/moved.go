package checker

import (
	"hotslot/sim"
	"hotslot/sim/wire"
)

// Restored notes that a primary has taken in the value of a key as another one has it at this moment, after which its
// replication offset is offset. All writes that are in that copy are in its own from now on, instead of what it had of
// the key before.
//
// Writes to keys that have moved, or been removed, are counted as lost when the run ends (see Settle): those that are
// not in the copy that is served then. Reads of an old copy are stale if the key has been written in its new place
// since it got there, and their age counts from the first such write.
func (wh *WriteHistory) Restored(at sim.Time, node sim.ActorID, key wire.Key, offset uint64, from sim.ActorID) {
	wh.markMoved(key)
	wh.note(at, node, key, offset, absolute|amount(wh.copyOf(from, key)))
	wh.home[key] = wh.holders[node].shard.number
}

// Removed notes that a primary has deleted its copy of a key, because it was moved or because the key's slot is
// another's, after which its replication offset is offset. Its replicas have theirs until they have come to that.
func (wh *WriteHistory) Removed(at sim.Time, node sim.ActorID, key wire.Key, offset uint64) {
	wh.markMoved(key)
	wh.note(at, node, key, offset, absolute)
}

// note adds an entry to a primary's history that is no write.
func (wh *WriteHistory) note(at sim.Time, node sim.ActorID, key wire.Key, offset uint64, acked amount) {
	if !wh.holders[node].writes {
		wh.Promoted(at, node)
	}
	wh.log(at, &wh.holders[node], key, offset, acked)
}

// lastOf returns 1 more than the number of the last write to a key in the log of a shard. Of a key that has moved each
// shard has its own.
func (wh *WriteHistory) lastOf(sh *shard, key wire.Key) uint64 {
	wh.link(sh)
	switch {
	case wh.moved.Has(key):
		return sh.last[key]
	case wh.home[key] != sh.number:
		return 0
	}
	return wh.last[key]
}

// markMoved prepares the first move of a key. Its writes that were forgotten because all nodes have them become a
// leftover, since other shards lack them.
func (wh *WriteHistory) markMoved(key wire.Key) {
	if wh.moved.Has(key) {
		return
	}
	if wh.Writes[key] == 0 {
		wh.moved.Put(key, true)
		return
	}
	sh := wh.shards[wh.home[key]]
	wh.link(sh)
	if n := wh.left(key) - wh.remembered(sh, key); n > 0 && sh.origin != nil {
		var later []leftover
		for l := wh.leftovers.of(key); l != nil; l = wh.leftovers.of(key) {
			later = append(later, *l)
			wh.leftovers.drop(key)
		}
		forgotten := write{point: sh.common, at: wh.born[key], key: key, acked: amount(n)}
		wh.leftovers.push(len(wh.Writes), leftover{forgotten, point{sh.origin, 0}})
		for i := len(later) - 1; i >= 0; i-- {
			wh.leftovers.push(len(wh.Writes), later[i])
		}
	}
	wh.moved.Put(key, true)
	sh.last[key] = wh.last[key]
}
