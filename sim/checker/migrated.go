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
	wh.appendMarker(node, key, offset, wh.WritesInCopy(from, key), move{at: at, from: wh.datasets[from].position})
	wh.shardOf[key] = wh.datasets[node].shard.number
}

// Removed records that node, a primary, has deleted key because the key was migrated or
// its slot was reassigned. The node's replicas keep the key until they reach offset.
func (wh *WriteHistory) Removed(at sim.Time, node sim.ActorID, key wire.Key, offset uint64) {
	wh.markMoved(key)
	wh.appendMarker(node, key, offset, 0, move{at: at})
}

// appendMarker appends a marker for m to node's history, after which key has the given number of acknowledged writes.
func (wh *WriteHistory) appendMarker(node sim.ActorID, key wire.Key, offset uint64, writes uint32, m move) {
	d := &wh.datasets[node]
	if !d.isPrimary {
		wh.Promoted(m.at, node)
	}
	wh.appendEntry(m.at, d, key, offset, absolute|writeCount(writes))
	m.to = d.position
	wh.moves.push(len(wh.Writes), key, m)
}

// A move records where the value in a marker came from. A marker only counts the writes in that value, and may be
// merged into a write summary, so it cannot tell which writes they are.
type move struct {
	to   position // of the marker
	from position // of the source of an import; otherwise zero
	at   sim.Time
	prev uint32 // handle of the key's previous move
	// isRecreated is set if the write at the marker's position creates a key that was gone when its slot moved. The
	// marker then counts all earlier writes, since none of them can be lost.
	isRecreated bool
}

// A moveLog lists the moves of each key, newest first.
type moveLog struct {
	head           []uint32 // newest move of each key; nil until first use
	sim.Slab[move]          // index 0 means no move
}

// push adds m as the most recent move of key. The keys argument is the total number of keys.
func (l *moveLog) push(keys int, key wire.Key, m move) {
	if l.head == nil {
		l.head, l.All = make([]uint32, keys), make([]move, 1)
	}
	m.prev = l.head[key]
	l.head[key] = l.Add(m)
}

// includes reports whether w is part of its key's value at p. It traces the value back through the key's imports.
func (l *moveLog) includes(p position, w *write) bool {
	for i := l.head[w.key]; i != 0; i = l.All[i].prev {
		m := &l.All[i]
		if !p.contains(m.to) {
			continue
		}
		isAfterMove := w.contains(m.to) && (w.position != m.to || m.isRecreated)
		switch {
		case isAfterMove:
			return p.contains(w.position)
		case m.isRecreated:
			return w.at <= m.at
		}
		p = m.from
	}
	return p.contains(w.position)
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
