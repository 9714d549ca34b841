package checker

import (
	"slices"

	"hotslot/sim"
	"hotslot/sim/wire"
)

// Promoted records that node has become a primary, which forks a new history at its
// current position.
func (wh *WriteHistory) Promoted(at sim.Time, node sim.ActorID) {
	wh.now = at
	d := &wh.datasets[node]
	if d.isPrimary {
		return
	}
	sh := d.shard
	if sh == nil {
		sh = wh.newShard()
	}
	wh.promotions++
	wh.startHistory(sh, node, d.position, wh.promotions)
	wh.recordLosses(at, node)
}

// Snapshot records that a source node has taken a snapshot for a replica, which
// gets the snapshot's data when it resynchronizes. Without a snapshot, the replica
// keeps only the prefix that it shares with the source until
// [WriteHistory.Applied] advances it.
func (wh *WriteHistory) Snapshot(node, from sim.ActorID) {
	source := &wh.datasets[from]
	wh.snapshot(node).follow(source, source.position, from)
	wh.recordLosses(wh.now, node)
}

// snapshot returns the pending snapshot for node.
func (wh *WriteHistory) snapshot(node sim.ActorID) *dataset {
	return &wh.datasets[int(node)+len(wh.datasets)/2]
}

// follow makes d follow the same history as source, starting at pos.
func (d *dataset) follow(source *dataset, pos position, sourceID sim.ActorID) {
	d.moveTo(source.shard)
	*d = dataset{position: pos, following: source.following, shard: d.shard, lastWritten: d.lastWritten,
		streaming: true, source: sourceID}
}

// erase empties the dataset.
func (d *dataset) erase() { d.position, d.following, d.streaming = position{}, nil, false }

// Resynced records that node has adopted the source node's history, through a
// partial or full resynchronization.
func (wh *WriteHistory) Resynced(at sim.Time, node, from sim.ActorID) {
	wh.now = at
	d := &wh.datasets[node]
	source := &wh.datasets[from]
	snapshot := wh.snapshot(node)
	pos, oldShard := commonPrefix(d.position, source.position), d.shard
	if snapshot.shard != nil && snapshot.shard == source.shard {
		pos = commonPrefix(snapshot.position, position{source.following, maxOffset})
	}
	if d.isPrimary {
		d.hist.active = false
	}
	d.follow(source, pos, from)
	snapshot.erase()
	snapshot.moveTo(nil)
	oldShard.chooseAuthoritative()
	wh.recordLosses(at, node)
}

// ReplicaDisconnected records that a source node has stopped sending its
// replication stream or snapshot to a replica. The replica may still apply the
// data that was already sent, up to the given offset.
func (wh *WriteHistory) ReplicaDisconnected(node, from sim.ActorID, sent uint64) {
	for _, d := range []*dataset{&wh.datasets[node], wh.snapshot(node)} {
		if d.source == from {
			d.streaming, d.sentOffset = false, sent
		}
	}
}

// Erased records that node has lost all of its data. A primary remains a primary, and
// starts a new, empty history.
func (wh *WriteHistory) Erased(at sim.Time, node sim.ActorID) {
	wh.now = at
	d := &wh.datasets[node]
	switch old, sh := d.hist, d.shard; {
	case sh == nil:
		return
	case d.isPrimary:
		authority := sh.authoritative
		old.active = false
		wh.startHistory(sh, node, position{}, old.promotion)
		if authority != old {
			sh.authoritative = authority
		}
	default:
		d.erase()
	}
	wh.recordLosses(at, node)
}

// chooseAuthoritative makes the history of the most recently promoted primary
// authoritative, if the current authoritative history no longer has a primary.
func (sh *shard) chooseAuthoritative() {
	if sh == nil || sh.authoritative != nil && sh.authoritative.active {
		return
	}
	var newest *history
	for _, g := range sh.histories {
		if g.active && (newest == nil || g.promotion > newest.promotion) {
			newest = g
		}
	}
	if newest != nil {
		sh.authoritative = newest
	}
}

// recordLosses counts the writes lost as a result of node's latest state change.
func (wh *WriteHistory) recordLosses(at sim.Time, node sim.ActorID) {
	event := len(wh.Losses)
	for _, sh := range wh.shards {
		if !sh.updateRetained(event) {
			continue
		}
		if len(wh.Losses) == event {
			wh.Losses = append(wh.Losses, Loss{At: at, Node: node})
		}
		for n := sh.log.Head(); n != sh.log.Tail(); n++ {
			wh.countIfLost(sh.log.At(n))
		}
		for i := range wh.summaries.All {
			if l := &wh.summaries.All[i]; l.hist != nil && l.hist.shard == sh {
				wh.countIfLost(&l.write)
			}
		}
		wh.countLostOrigin(sh)
	}
}

// updateRetained recomputes how much of each history some node still follows. It reports
// whether any history shrank, and attributes the lost ranges to the Loss with the
// given index.
func (sh *shard) updateRetained(event int) (lost bool) {
	for _, g := range sh.histories {
		g.retained, g.prevRetained = 0, g.retained
	}
	for _, d := range sh.datasets {
		for p := (position{d.following, maxOffset}); p.hist != nil; p = p.hist.fork {
			p.hist.retained = max(p.hist.retained, p.offset)
		}
	}
	for _, g := range sh.histories {
		if g.retained < g.prevRetained {
			g.lost, lost = append(g.lost, lostRange{g.retained, event}), true
		}
	}
	if sh.authoritative != nil && sh.authoritative.retained != maxOffset {
		sh.authoritative = nil
	}
	return lost
}

// countIfLost counts w as lost if the current event caused its loss. Writes to
// migrated keys are left to Settle.
func (wh *WriteHistory) countIfLost(w *write) {
	if w.isLost() && w.offset <= w.hist.prevRetained && !wh.movedKeys.Has(w.key) && !wh.Gone(w.key) {
		wh.addLoss(w.key, w.acked.count())
	}
}

// countLostOrigin counts the discarded writes as lost if no node follows the shard's initial
// history any more.
func (wh *WriteHistory) countLostOrigin(sh *shard) {
	initial := position{sh.origin, 0}
	if sh.origin == nil || slices.ContainsFunc(sh.datasets,
		func(d *dataset) bool { return d.following.contains(initial) }) {
		return
	}
	for k, writes := range wh.Writes {
		key := wire.Key(k)
		if writes > 0 && wh.shardOf[k] == sh.number && !wh.movedKeys.Has(key) && !wh.Gone(key) {
			wh.addLoss(key, wh.survivingWrites(key)-wh.trackedWrites(sh, key))
		}
	}
	sh.origin = nil
}

// contains reports whether p is a prefix of g, including the writes that g inherited.
func (g *history) contains(p position) bool { return position{g, maxOffset}.contains(p) }

// trackedWrites returns the number of acknowledged writes to key that are in the
// shard's log or write summaries and are not lost.
func (wh *WriteHistory) trackedWrites(sh *shard, key wire.Key) (n uint32) {
	wh.eachWrite(sh, key, func(w *write) bool {
		if !w.isLost() {
			n += w.acked.count()
		}
		return true
	})
	return n
}

// survivingWrites returns the number of acknowledged writes to key that are not lost.
func (wh *WriteHistory) survivingWrites(key wire.Key) uint32 {
	left := wh.Writes[key]
	if wh.unacked != nil {
		left -= wh.unacked[key]
	}
	if wh.Lost != nil {
		left -= wh.Lost[key]
	}
	return left
}

// addLoss adds n lost writes of key to the latest Loss.
func (wh *WriteHistory) addLoss(key wire.Key, n uint32) {
	if n == 0 {
		return
	}
	if wh.Lost == nil {
		wh.Lost, wh.lastLoss = make([]uint32, len(wh.Writes)), make([]uint32, len(wh.Writes))
	}
	if wh.Lost[key] == 0 {
		wh.LostKeys++
	}
	l := &wh.Losses[len(wh.Losses)-1]
	if number := uint32(len(wh.Losses)); wh.lastLoss[key] != number {
		wh.lastLoss[key] = number
		l.Keys++
	}
	wh.Lost[key] += n
	wh.LostWrites += uint64(n)
	l.Writes += uint64(n)
}

// Settle counts the remaining lost writes. Call it once, at the end of the run. A write is
// lost if the node that serves its key lacks it, even if another node has it. The
// surviving function returns the node that serves a key, or Nobody.
func (wh *WriteHistory) Settle(at sim.Time, surviving func(wire.Key) sim.ActorID) {
	wh.Losses = append(wh.Losses, Loss{At: at, Node: Nobody})
	for k, writes := range wh.Writes {
		key := wire.Key(k)
		if writes == 0 || wh.Gone(key) {
			continue
		}
		if left, has := wh.survivingWrites(key), wh.WritesInCopy(surviving(key), key); has > left {
			// The copy includes an unacknowledged write.
			wh.Unresolved++
		} else {
			wh.addLoss(key, left-has)
		}
	}
}

// WritesInCopy returns the number of acknowledged writes that are included in node's copy of
// key.
func (wh *WriteHistory) WritesInCopy(node sim.ActorID, key wire.Key) uint32 {
	if node == Nobody {
		return 0
	}
	d, moved := &wh.datasets[node], wh.movedKeys.Has(key)
	sh := d.shard
	if !moved {
		sh = wh.shards[wh.shardOf[key]]
	}
	if sh == nil {
		return 0
	}
	sum := writeCount(0)
	wh.eachWrite(sh, key, func(w *write) bool {
		if d.contains(w.position) {
			sum = w.acked.followedBy(sum)
		}
		return sum&absolute == 0
	})
	if !moved && sh.origin != nil && d.contains(position{sh.origin, 0}) {
		sum += writeCount(wh.survivingWrites(key) - wh.trackedWrites(sh, key)) // discarded writes, which all nodes have
	}
	return sum.count()
}
