package checker

import (
	"hotslot/sim"
	"hotslot/sim/wire"
)

// Unacknowledged notes that the client never got the answer to a write. That may be learnt long after it: the write may
// be one of the leftovers by then, forgotten or lost, and copies of its key may have been made.
func (wh *WriteHistory) Unacknowledged(node sim.ActorID, key wire.Key, offset uint64) {
	known := false
	for g := wh.holders[node].wrote; g != nil; g = g.earlier {
		taken, found := wh.takeBackLogged(point{g, offset}, key)
		if taken || offset > g.fork.offset && offset <= g.end && wh.takeBackRetired(point{g, offset}, key) {
			return
		}
		known = known || found
	}
	if known {
		return // it has been taken back before
	}
	wh.Unresolved++
}

// takeBackLogged takes back a write that is remembered by itself. A command may have written a key several times.
func (wh *WriteHistory) takeBackLogged(p point, key wire.Key) (taken, found bool) {
	sh := p.in.shard
	for n := wh.lastOf(sh, key); n > sh.log.Head(); {
		w := sh.log.At(n - 1)
		n = w.before
		if w.point != p {
			if w.in == p.in && w.offset < p.offset {
				break
			}
			continue
		}
		if found = true; w.acked == 1 {
			if w.isLost() && !wh.moved.Has(key) {
				wh.takeBackLost(p, key)
			}
			w.acked = 0
			wh.takeBack(key, w.at)
			return true, true
		}
	}
	return false, found
}

// takeBackRetired takes back a write that is not remembered by itself any more. It returns false if there was none.
func (wh *WriteHistory) takeBackRetired(p point, key wire.Key) bool {
	sh, since := p.in.shard, wh.born[key]
	l := wh.leftovers.of(key)
	for l != nil && !(l.in.shard == sh && l.has(p) && p.has(l.from)) {
		l = wh.leftovers.next(l)
	}
	switch {
	case p.offset > p.in.kept:
		if !wh.moved.Has(key) && !wh.takeBackLost(p, key) {
			return false
		}
	case l == nil: // it was forgotten because all have it
		if wh.moved.Has(key) || sh.origin == nil || !sh.common.has(p) {
			return false
		}
	case l.acked&absolute != 0: // what this node wrote is in copies alone
	case l.acked == 0:
		return false
	default:
		l.acked--
		since = l.at
	}
	wh.takeBack(key, since)
	return true
}

// takeBackLost takes a write to a key out of its Loss.
func (wh *WriteHistory) takeBackLost(p point, key wire.Key) bool {
	if wh.Lost == nil || wh.Lost[key] == 0 {
		return false
	}
	i := 0
	for p.in.lost[i].above >= p.offset {
		i++
	}
	loss := &wh.Losses[p.in.lost[i].loss]
	wh.Lost[key]--
	wh.LostWrites--
	loss.Writes--
	if wh.Lost[key] == 0 {
		wh.LostKeys--
		loss.Keys--
	}
	return true
}

// takeBack counts a write that was not acknowledged, and takes it out of the copies that were made of its key since an
// instant.
func (wh *WriteHistory) takeBack(key wire.Key, since sim.Time) {
	if wh.unacked == nil {
		wh.unacked = make([]uint32, len(wh.Writes))
	}
	wh.unacked[key]++
	for _, sh := range wh.shards {
		if wh.moved.Has(key) {
			wh.each(sh, key, func(w *write) bool {
				if w.acked > absolute && w.at >= since {
					w.acked--
				}
				return true
			})
		}
	}
}
