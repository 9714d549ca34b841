package checker

import (
	"slices"
	"sort"

	"hotslot/sim"
	"hotslot/sim/wire"
)

// leftovers are writes that are not remembered by themselves any more, though some nodes lack them: what some have and
// others have not is kept apart, key by key.
type leftovers struct {
	head               []uint32 // by key: its last one; nil until there is any
	sim.Slab[leftover]          // 0 is none
}

// A leftover is writes to one key, from one to another. Its write is the last of them, with the instant of the first
// or, if an entry replaced what was before, of that; before is the place of the leftover before it.
type leftover struct {
	write
	from point
}

// of returns the last leftover of a key, or nil.
func (l *leftovers) of(key wire.Key) *leftover {
	if l.head == nil || l.head[key] == 0 {
		return nil
	}
	return &l.All[l.head[key]]
}

// next returns the leftover before another of the same key, or nil.
func (l *leftovers) next(x *leftover) *leftover {
	if x.before == 0 {
		return nil
	}
	return &l.All[x.before]
}

// push adds a leftover of a key, as the last one.
func (l *leftovers) push(keys int, x leftover) {
	if l.head == nil {
		l.head, l.All = make([]uint32, keys), make([]leftover, 1)
	}
	if len(l.All) == cap(l.All) { // append grows by a quarter, and would copy each leftover four times
		l.All = slices.Grow(l.All, len(l.All))
	}
	x.before = uint64(l.head[x.key])
	l.head[x.key] = l.Add(x)
}

// drop removes the last leftover of a key.
func (l *leftovers) drop(key wire.Key) {
	i := l.head[key]
	l.head[key] = uint32(l.All[i].before)
	l.All[i] = leftover{}
	l.Free(i)
}

// clear removes all leftovers of a key.
func (l *leftovers) clear(key wire.Key) {
	for l.head != nil && l.head[key] != 0 {
		l.drop(key)
	}
}

// add makes later writes a part of a leftover.
func (x *leftover) add(w *write) {
	x.point, x.acked = w.point, x.acked.then(w.acked)
	if w.acked&absolute != 0 {
		x.at = w.at
	}
}

// retire takes the first writes out of the log of a shard, up to one that a node may come to stand just before. The
// last ones stay: of most that are not acknowledged that is learnt soon.
func (wh *WriteHistory) retire(sh *shard) {
	all := sh.holders[0].point // that all nodes have
	for _, h := range sh.holders[1:] {
		all = common(all, h.point)
	}
	if old := sh.log.Len() - wh.recent; old > 1 && len(sh.histories) == 1 && sh.origin != nil && wh.moved == nil &&
		wh.leftovers.head == nil { // those that all have come first, and only the last of them matters

		had := sort.Search(old, func(i int) bool { return !all.has(sh.log.At(sh.log.Head() + uint64(i)).point) })
		sh.log.Skip(max(0, had-1))
	}
	forgotten := sh.common
	for sh.log.Len() > wh.recent {
		w := sh.log.First()
		had := all.has(w.point)
		if !had && wh.awaited(sh, w) {
			break
		}
		if had && sh.origin != nil && !wh.moved.Has(w.key) {
			wh.leftovers.clear(w.key)
			forgotten = w.point
		} else if !w.isLost() {
			wh.leave(sh, w)
		}
		sh.log.Drop()
	}
	if forgotten.has(sh.common) {
		sh.common = forgotten
	}
	sh.roof = sh.log.Len() + wh.recent/2
}

// awaited reports whether a node is going to apply a write, or may do so: it is being sent what it lacks, or it lacks
// so little that it can be.
func (wh *WriteHistory) awaited(sh *shard, w *write) bool {
	for _, h := range sh.holders {
		if w.isLost() || h.in == nil && h.tip == nil || h.has(w.point) {
			continue
		}
		follows := h.tip.has(w.point)
		if sh.log.Len() <= wh.most || follows && (h.fed || w.offset <= h.sent) {
			return true
		}
		if follows {
			h.passed = w.offset
		}
	}
	return false
}

// leave adds a write to the leftovers of its key.
func (wh *WriteHistory) leave(sh *shard, w *write) {
	l := &wh.leftovers
	last := l.of(w.key)
	for last != nil && last.in.shard == sh && last.isLost() {
		l.drop(w.key)
		last = l.of(w.key)
	}
	for last != nil { // nodes that have made a difference may have gone
		before := l.next(last)
		if before == nil || !sh.alike(before.point, last.point) {
			break
		}
		before.add(&last.write)
		l.drop(w.key)
		last = before
	}
	if last != nil && sh.alike(last.point, w.point) {
		last.add(w)
		return
	}
	l.push(len(wh.Writes), leftover{*w, w.point})
}

// alike reports whether the same nodes have both of two writes of a shard, and follow their histories.
func (sh *shard) alike(p, q point) bool {
	return p.in.shard == sh && q.in.shard == sh && !slices.ContainsFunc(sh.holders, func(h *holder) bool {
		return h.has(p) != h.has(q) || h.tip.has(p) != h.tip.has(q)
	})
}
