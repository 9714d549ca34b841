package checker

import (
	"slices"

	"hotslot/sim"
	"hotslot/sim/wire"
)

// Promoted notes that a node becomes a primary: its history goes on by itself.
func (wh *WriteHistory) Promoted(at sim.Time, node sim.ActorID) {
	wh.now = at
	h := &wh.holders[node]
	if h.writes {
		return
	}
	sh := h.shard
	if sh == nil {
		sh = wh.newShard()
	}
	wh.promotions++
	wh.begin(sh, node, h.point, wh.promotions)
	wh.lose(at, node)
}

// Snapshot notes that a snapshot of a node's data is taken for another: what that one has once it is resynchronised.
// Without it, a node that resynchronises has what it had in common with the other, until it is told what it has
// applied.
func (wh *WriteHistory) Snapshot(node, from sim.ActorID) {
	of := &wh.holders[from]
	wh.snapshot(node).follow(of, of.point, from)
	wh.lose(wh.now, node)
}

// snapshot returns the snapshot that was taken for a node.
func (wh *WriteHistory) snapshot(node sim.ActorID) *holder {
	return &wh.holders[int(node)+len(wh.holders)/2]
}

// follow makes a holder follow what another one follows, and have what there is up to a point.
func (h *holder) follow(of *holder, now point, feeder sim.ActorID) {
	h.enter(of.shard)
	*h = holder{point: now, tip: of.tip, shard: h.shard, wrote: h.wrote, fed: true, feeder: feeder}
}

// forget makes a holder one that has nothing.
func (h *holder) forget() { h.point, h.tip, h.fed = point{}, nil, false }

// Resynced notes that a node takes over the history of another, by a partial or a full resynchronisation.
func (wh *WriteHistory) Resynced(at sim.Time, node, from sim.ActorID) {
	wh.now = at
	h, of, snapshot := &wh.holders[node], &wh.holders[from], wh.snapshot(node)
	now, before := common(h.point, of.point), h.shard
	if snapshot.shard != nil && snapshot.shard == of.shard {
		now = common(snapshot.point, point{of.tip, endless})
	}
	if h.writes {
		h.in.writing = false
	}
	h.follow(of, now, from)
	snapshot.forget()
	snapshot.enter(nil)
	before.elect()
	wh.lose(at, node)
}

// Parted notes that a primary stops feeding a replica, and the snapshot for it. The replica may still read what
// was sent, up to an offset.
func (wh *WriteHistory) Parted(node, from sim.ActorID, sent uint64) {
	for _, h := range []*holder{&wh.holders[node], wh.snapshot(node)} {
		if h.feeder == from {
			h.fed, h.sent = false, sent
		}
	}
}

// Erased notes that a node has lost all of its data. A primary goes on as one, with a history that begins with nothing.
func (wh *WriteHistory) Erased(at sim.Time, node sim.ActorID) {
	wh.now = at
	h := &wh.holders[node]
	switch old, sh := h.in, h.shard; {
	case sh == nil:
		return
	case h.writes:
		authority := sh.authority
		old.writing = false
		if wh.begin(sh, node, point{}, old.promotion); authority != old {
			sh.authority = authority
		}
	default:
		h.forget()
	}
	wh.lose(at, node)
}

// elect finds the history that counts when its writer is not a primary any more.
func (sh *shard) elect() {
	if sh == nil || sh.authority != nil && sh.authority.writing {
		return
	}
	var newest *history
	for _, g := range sh.histories {
		if g.writing && (newest == nil || g.promotion > newest.promotion) {
			newest = g
		}
	}
	if newest != nil {
		sh.authority = newest
	}
}

// lose counts the writes that have just been lost.
func (wh *WriteHistory) lose(at sim.Time, node sim.ActorID) {
	event := len(wh.Losses)
	for _, sh := range wh.shards {
		if !sh.cut(event) {
			continue
		}
		if len(wh.Losses) == event {
			wh.Losses = append(wh.Losses, Loss{At: at, Node: node})
		}
		for n := sh.log.Head(); n != sh.log.Tail(); n++ {
			wh.loseWrite(sh.log.At(n))
		}
		for i := range wh.leftovers.All {
			if l := &wh.leftovers.All[i]; l.in != nil && l.in.shard == sh {
				wh.loseWrite(&l.write)
			}
		}
		wh.loseOrigin(sh)
	}
}

// cut finds out up to where nodes still follow the histories of a shard, and reports whether a part of any is lost.
func (sh *shard) cut(event int) (lost bool) {
	for _, g := range sh.histories {
		g.kept, g.was = 0, g.kept
	}
	for _, h := range sh.holders {
		for p := (point{h.tip, endless}); p.in != nil; p = p.in.fork {
			p.in.kept = max(p.in.kept, p.offset)
		}
	}
	for _, g := range sh.histories {
		if g.kept < g.was {
			g.lost, lost = append(g.lost, lostPart{g.kept, event}), true
		}
	}
	if sh.authority != nil && sh.authority.kept != endless {
		sh.authority = nil
	}
	return lost
}

// loseWrite counts a write if it has just been lost. Those of keys that have moved are counted at the end.
func (wh *WriteHistory) loseWrite(w *write) {
	if w.isLost() && w.offset <= w.in.was && !wh.moved.Has(w.key) && !wh.Gone(w.key) {
		wh.count(w.key, w.acked.count())
	}
}

// loseOrigin counts the writes that are not remembered because all nodes had them, if now none has.
func (wh *WriteHistory) loseOrigin(sh *shard) {
	began := point{sh.origin, 0}
	if sh.origin == nil || slices.ContainsFunc(sh.holders, func(h *holder) bool { return h.tip.has(began) }) {
		return
	}
	for k, writes := range wh.Writes {
		key := wire.Key(k)
		if writes > 0 && wh.home[k] == sh.number && !wh.moved.Has(key) && !wh.Gone(key) {
			wh.count(key, wh.left(key)-wh.remembered(sh, key))
		}
	}
	sh.origin = nil
}

// has reports whether a point is part of a history, or of what that goes on from.
func (g *history) has(p point) bool { return point{g, endless}.has(p) }

// remembered returns how many acknowledged writes to a key are remembered, by themselves or as leftovers.
func (wh *WriteHistory) remembered(sh *shard, key wire.Key) (n uint32) {
	wh.each(sh, key, func(w *write) bool {
		if !w.isLost() {
			n += w.acked.count()
		}
		return true
	})
	return n
}

// left returns how many of the acknowledged writes to a key are not lost.
func (wh *WriteHistory) left(key wire.Key) uint32 {
	left := wh.Writes[key]
	if wh.unacked != nil {
		left -= wh.unacked[key]
	}
	if wh.Lost != nil {
		left -= wh.Lost[key]
	}
	return left
}

// count adds writes to a key to the last Loss.
func (wh *WriteHistory) count(key wire.Key, n uint32) {
	if n == 0 {
		return
	}
	if wh.Lost == nil {
		wh.Lost, wh.lostIn = make([]uint32, len(wh.Writes)), make([]uint32, len(wh.Writes))
	}
	if wh.Lost[key] == 0 {
		wh.LostKeys++
	}
	l := &wh.Losses[len(wh.Losses)-1]
	if number := uint32(len(wh.Losses)); wh.lostIn[key] != number {
		wh.lostIn[key] = number
		l.Keys++
	}
	wh.Lost[key] += n
	wh.LostWrites += uint64(n)
	l.Writes += uint64(n)
}

// Settle ends the account, once. A write is lost if the node that serves its key lacks it, even if another node
// has it. surviving returns that node, or Nobody.
func (wh *WriteHistory) Settle(at sim.Time, surviving func(wire.Key) sim.ActorID) {
	wh.Losses = append(wh.Losses, Loss{At: at, Node: Nobody})
	for k, writes := range wh.Writes {
		key := wire.Key(k)
		if writes == 0 || wh.Gone(key) {
			continue
		}
		if left, has := wh.left(key), wh.copyOf(surviving(key), key); has > left { // of one not acknowledged
			wh.Unresolved++
		} else {
			wh.count(key, left-has)
		}
	}
}

// copyOf returns how many of the acknowledged writes to a key are in a node's copy of it.
func (wh *WriteHistory) copyOf(node sim.ActorID, key wire.Key) uint32 {
	if node == Nobody {
		return 0
	}
	h, moved := &wh.holders[node], wh.moved.Has(key)
	sh := h.shard
	if !moved {
		sh = wh.shards[wh.home[key]]
	}
	if sh == nil {
		return 0
	}
	sum := amount(0)
	wh.each(sh, key, func(w *write) bool {
		if h.has(w.point) {
			sum = w.acked.then(sum)
		}
		return sum&absolute == 0
	})
	if !moved && sh.origin != nil && h.has(point{sh.origin, 0}) {
		sum += amount(wh.left(key) - wh.remembered(sh, key)) // which all have
	}
	return sum.count()
}
