package node

import (
	"container/list"
	"slices"

	"hotslot/sim"
	"hotslot/sim/queue"
	"hotslot/sim/wire"
)

// keyWaiters holds the clients that are blocked on keys (db->blocking_keys in blocked.c).
// The zero value is empty.
type keyWaiters struct {
	byKey       map[wire.Key][]*line // never iterated over
	all         list.List            // of *keyWaiter, in the order in which clientsCron visits them
	minDeadline sim.Time             // lower bound on the deadlines
	peak        int                  // peak number of waiters, used as an estimate of their connection count
}

// A line holds the clients that compete for the elements of a key.
type line struct {
	list.List                // of *keyWaiter, longest-waiting first
	group     *queue.Backlog // distinguishes the consumer groups of a stream; may be nil
}

// A keyWaiter is a client that is blocked on one or more keys.
type keyWaiter struct {
	ref      sim.Ref  // the blocking command
	since    sim.Time // when the client blocked
	deadline sim.Time // when the command times out, or sim.Never

	inAll *list.Element
	keys  []waiterEntry
}

// A waiterEntry is a waiter's place in the line for one key.
type waiterEntry struct {
	line  *line
	place *list.Element
}

func (ws *keyWaiters) len() int { return ws.all.Len() }

// add puts w at the back of the line for each of the keys (blockForKeys).
func (ws *keyWaiters) add(w *keyWaiter, group *queue.Backlog, keys []wire.KeyRef) {
	if ws.byKey == nil {
		ws.byKey = map[wire.Key][]*line{}
	}
	ws.minDeadline = min(ws.minDeadline, w.deadline)
	w.inAll = ws.all.PushBack(w)
	ws.peak = max(ws.peak, ws.len())
	for _, k := range keys {
		lines := ws.byKey[k.Key]
		i := slices.IndexFunc(lines, func(l *line) bool { return l.group == group })
		if i < 0 {
			i, lines = len(lines), append(lines, &line{group: group})
			ws.byKey[k.Key] = lines
		}
		w.keys = append(w.keys, waiterEntry{lines[i], lines[i].PushBack(w)})
	}
}

// remove takes w out of every line.
func (ws *keyWaiters) remove(w *keyWaiter) {
	ws.all.Remove(w.inAll)
	for _, e := range w.keys {
		e.line.Remove(e.place)
	}
}

// each calls f for every waiter. f may remove that waiter.
func (ws *keyWaiters) each(f func(*keyWaiter)) {
	for e := ws.all.Front(); e != nil; {
		w := e.Value.(*keyWaiter)
		e = e.Next()
		f(w)
	}
}

// timedOut returns the waiters whose deadline has passed. The caller must remove them.
func (ws *keyWaiters) timedOut(at sim.Time) (expired []*keyWaiter) {
	if at < ws.minDeadline {
		return nil
	}
	ws.minDeadline = sim.Never
	ws.each(func(w *keyWaiter) {
		if w.deadline <= at {
			expired = append(expired, w)
		} else {
			ws.minDeadline = min(ws.minDeadline, w.deadline)
		}
	})
	return expired
}

// nextForCron returns the waiters that one call of clientsCron visits. It takes a tenth of
// the clients in turn, but at least five, so each is visited at least once per second.
func (ws *keyWaiters) nextForCron() (visited []*keyWaiter) {
	const minVisits, callsPerSecond = 5, 10
	for range min(ws.len(), max(minVisits, ws.peak/callsPerSecond)) {
		e := ws.all.Front()
		ws.all.MoveToBack(e)
		visited = append(visited, e.Value.(*keyWaiter))
	}
	return visited
}
