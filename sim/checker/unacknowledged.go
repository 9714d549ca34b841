package checker

import (
	"hotslot/sim"
	"hotslot/sim/wire"
)

// Unacknowledged records that the client never received the reply to a write. The report
// can arrive long after the write, which by then may have been merged into a write
// summary, discarded, counted as lost, or migrated to another shard.
func (wh *WriteHistory) Unacknowledged(node sim.ActorID, key wire.Key, offset uint64) {
	known := false
	for g := wh.datasets[node].lastWritten; g != nil; g = g.prev {
		retracted, found := wh.retractLogged(position{g, offset}, key)
		if retracted || offset > g.fork.offset && offset <= g.end && wh.retractCompacted(position{g, offset}, key) {
			return
		}
		known = known || found
	}
	if known {
		return // already retracted
	}
	wh.Unresolved++
}

// retractLogged retracts a write that is still in the log. One command can write a key
// several times, so it retracts the newest entry at p that is still acknowledged.
// The found result reports whether there is any entry at p.
func (wh *WriteHistory) retractLogged(p position, key wire.Key) (retracted, found bool) {
	sh := p.hist.shard
	for n := wh.lastLogIndex(sh, key); n > sh.log.Head(); {
		w := sh.log.At(n - 1)
		n = w.prev
		if w.position != p {
			if w.hist == p.hist && w.offset < p.offset {
				break
			}
			continue
		}
		found = true
		if w.acked == 1 {
			if w.isLost() && !wh.movedKeys.Has(key) {
				wh.retractLost(p, key)
			}
			w.acked = 0
			wh.retract(key, w.at)
			return true, true
		}
	}
	return false, found
}

// retractCompacted retracts a write that has left the log, and reports whether it found
// one.
func (wh *WriteHistory) retractCompacted(p position, key wire.Key) bool {
	sh, since := p.hist.shard, wh.firstWrite[key]
	l := wh.summaries.newest(key)
	for l != nil && !(l.hist.shard == sh && l.contains(p) && p.contains(l.from)) {
		l = wh.summaries.older(l)
	}
	switch {
	case p.offset > p.hist.retained:
		if !wh.movedKeys.Has(key) && !wh.retractLost(p, key) {
			return false
		}
	case l == nil: // discarded because all nodes have it
		if wh.movedKeys.Has(key) || sh.origin == nil || !sh.lastDiscarded.contains(p) {
			return false
		}
	case l.acked&absolute != 0: // the write survives only in migrated copies
	case l.acked == 0:
		return false
	default:
		l.acked--
		since = l.at
	}
	wh.retract(key, since)
	return true
}

// retractLost removes the write at p from its Loss. It returns false if key has no lost
// writes.
func (wh *WriteHistory) retractLost(p position, key wire.Key) bool {
	if wh.Lost == nil || wh.Lost[key] == 0 {
		return false
	}
	i := 0
	for p.hist.lost[i].above >= p.offset {
		i++
	}
	loss := &wh.Losses[p.hist.lost[i].loss]
	wh.Lost[key]--
	wh.LostWrites--
	loss.Writes--
	if wh.Lost[key] == 0 {
		wh.LostKeys--
		loss.Keys--
	}
	return true
}

// retract counts a write to key as unacknowledged, and subtracts it from the copies that
// were migrated at or after the given time.
func (wh *WriteHistory) retract(key wire.Key, since sim.Time) {
	if wh.unacked == nil {
		wh.unacked = make([]uint32, len(wh.Writes))
	}
	wh.unacked[key]++
	for _, sh := range wh.shards {
		if wh.movedKeys.Has(key) {
			wh.eachWrite(sh, key, func(w *write) bool {
				if w.acked > absolute && w.at >= since {
					w.acked--
				}
				return true
			})
		}
	}
}
