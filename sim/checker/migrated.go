package checker

import (
	"hotslot/sim"
	"hotslot/sim/wire"
)

// Restored records that node, a primary, has imported the current value of key from
// another node and reached the given replication offset. The writes in the imported value
// replace those in any value that node had before.
//
// Lost writes to migrated or removed keys are counted only at the end of the run, by
// [WriteHistory.Settle]. A read of the old copy is stale if the key has since been written
// in its new shard, and its age is measured from the first such write.
func (wh *WriteHistory) Restored(at sim.Time, node sim.ActorID, key wire.Key, offset uint64, from sim.ActorID) {
	wh.markMoved(key)
	wh.appendMarker(at, node, key, offset, absolute|writeCount(wh.writesInCopy(from, key)))
	wh.shardOf[key] = wh.datasets[node].shard.number
}

// Removed records that node, a primary, has deleted key because the key was migrated or
// its slot was reassigned. The node's replicas keep the key until they reach offset.
func (wh *WriteHistory) Removed(at sim.Time, node sim.ActorID, key wire.Key, offset uint64) {
	wh.markMoved(key)
	wh.appendMarker(at, node, key, offset, absolute)
}

// appendMarker appends an import or removal marker to node's history.
func (wh *WriteHistory) appendMarker(at sim.Time, node sim.ActorID, key wire.Key, offset uint64, acked writeCount) {
	if !wh.datasets[node].isPrimary {
		wh.Promoted(at, node)
	}
	wh.appendEntry(at, &wh.datasets[node], key, offset, acked)
}

// lastLogIndex returns 1 + the log index of the last write to key in sh, or 0 if there is none.
// A migrated key has a separate index in each shard.
func (wh *WriteHistory) lastLogIndex(sh *shard, key wire.Key) uint64 {
	wh.linkWrites(sh)
	switch {
	case wh.movedKeys.Has(key):
		return sh.lastWrite[key]
	case wh.shardOf[key] != sh.number:
		return 0
	}
	return wh.lastWrite[key]
}

// markMoved marks key as migrated. Its discarded writes are turned back into a
// write summary, because the nodes of other shards do not have them.
func (wh *WriteHistory) markMoved(key wire.Key) {
	if wh.movedKeys.Has(key) {
		return
	}
	if wh.Writes[key] == 0 {
		wh.movedKeys.Put(key, true)
		return
	}
	sh := wh.shards[wh.shardOf[key]]
	wh.linkWrites(sh)
	if n := wh.survivingWrites(key) - wh.trackedWrites(sh, key); n > 0 && sh.origin != nil {
		var newer []writeSummary
		for l := wh.summaries.newest(key); l != nil; l = wh.summaries.newest(key) {
			newer = append(newer, *l)
			wh.summaries.drop(key)
		}
		discarded := write{position: sh.lastDiscarded, at: wh.firstWrite[key], key: key, acked: writeCount(n)}
		wh.summaries.push(len(wh.Writes), writeSummary{discarded, position{sh.origin, 0}})
		for i := len(newer) - 1; i >= 0; i-- {
			wh.summaries.push(len(wh.Writes), newer[i])
		}
	}
	wh.movedKeys.Put(key, true)
	sh.lastWrite[key] = wh.lastWrite[key]
}
