package node

import (
	"time"

	"hotslot/sim"
	"hotslot/sim/meter"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// blockedOnKeys holds the clients whose blocking command, such as BRPOP, found its keys empty.
type blockedOnKeys struct {
	proc *process
	db   *database

	waiters keyWaiters
	replies []sim.Ref // replies to unblocked clients, to be written at the end of the cycle
}

func (q *blockedOnKeys) reset() { *q = blockedOnKeys{proc: q.proc, db: q.db} }

func (q *blockedOnKeys) each(f func(sim.Ref)) {
	q.waiters.each(func(w *keyWaiter) { f(w.ref) })
	eachRef(q.replies, f)
}

// firstReady returns the first key from which blocking command m can take elements, and their
// number. The number is 0 if all keys are empty.
func (q *blockedOnKeys) firstReady(at sim.Time, m *wire.Message) (key wire.Key, available int) {
	for _, k := range q.proc.keysOf(m) {
		if n := q.proc.env.Queues.Available(at, m.ID, k, q.db); n > 0 {
			return k.Key, n
		}
	}
	return 0, 0
}

// blockingCost reports whether blocking command m will block, and if so returns the mean cost of
// that. It limits the command's count to the number of elements that are available.
func (q *blockedOnKeys) blockingCost(m *wire.Message) (mean time.Duration, blocks bool) {
	env := q.proc.env
	_, available := q.firstReady(env.Sched.Now(), m)
	if m.Arg = min(m.Arg, uint32(max(1, available))); available > 0 {
		return 0, false
	}
	// The cost of the value is charged when the client is served.
	c, keys := &env.Costs.Commands[m.Command], time.Duration(m.Keys)
	return c.Base + (keys-1)*c.Key + keys*env.Costs.Queues.Block, true
}

// blockIfEmpty blocks command m if all its keys are empty, and reports whether it did. Otherwise it
// narrows the command to the first key that is not.
func (q *blockedOnKeys) blockIfEmpty(at sim.Time, ref sim.Ref, m *wire.Message) bool {
	if key, available := q.firstReady(at, m); available > 0 {
		m.Key, m.Keys = key, 1
		return false
	}
	w := &keyWaiter{ref: ref, since: at, deadline: at + min(sim.Time(m.TTL), sim.Never-at)}
	q.waiters.add(w, q.proc.env.Queues.Source(m.ID), q.proc.keysOf(m))
	return true
}

// unblock removes waiter w and returns its command. It moves the command's timestamps
// forward by the time spent blocked, which is not latency.
func (q *blockedOnKeys) unblock(at sim.Time, w *keyWaiter) *wire.Message {
	q.waiters.remove(w)
	m, blocked := q.proc.env.Sched.At(w.ref), max(0, at.Sub(w.since))
	m.Sent, m.Arrived = m.Sent.Add(blocked), m.Arrived.Add(blocked)
	return m
}

// fail unblocks waiter w with an error or a redirect to the given node.
func (q *blockedOnKeys) fail(at sim.Time, w *keyWaiter, status wire.Status, to slots.Owner) {
	m := q.unblock(at, w)
	m.Kind, m.Status, m.To = wire.MsgReply, status, to
	q.proc.usage.RecordRejection(at, status)
	q.replies = append(q.replies, w.ref)
}

// failAll unblocks every client when the node becomes a replica of primary
// (disconnectAllBlockedClients).
func (q *blockedOnKeys) failAll(at sim.Time, primary slots.Owner) {
	status := wire.Unblocked
	if env := q.proc.env; env.Rules.RedirectsBlockedClients && !env.Standalone {
		status = wire.Moved
	}
	q.waiters.each(func(w *keyWaiter) { q.fail(at, w, status, primary) })
}

// redirectStranded unblocks the clients that clientsCron finds waiting for a slot that the
// node does not serve (clusterRedirectBlockedClientIfNeeded). Clients stay blocked while
// their slot is migrating, even though new jobs already go to the target.
func (q *blockedOnKeys) redirectStranded(at sim.Time, r *router) {
	if r.cluster == nil {
		return
	}
	for _, w := range q.waiters.nextForCron() {
		slot := q.proc.env.Sched.At(w.ref).Slot
		_, importing := r.cluster.ImportingFrom(slot)
		switch owner := r.view[slot]; {
		case r.has(clusterDown):
			q.fail(at, w, wire.ClusterDown, owner)
		case owner == r.shard || importing:
		case owner == slots.None:
			q.fail(at, w, wire.SlotNotServed, owner)
		default:
			q.fail(at, w, wire.Moved, owner)
		}
	}
}

// nextToServe returns the client that has waited longest in line l for key k, or nil if there is none
// or the key has nothing for it.
func (q *blockedOnKeys) nextToServe(at sim.Time, l *line, k wire.KeyRef) *keyWaiter {
	for l.Len() > 0 {
		w := l.Front().Value.(*keyWaiter)
		switch m := q.proc.env.Sched.At(w.ref); {
		case q.proc.env.Queues.Available(at, m.ID, k, q.db) == 0:
			return nil
		case q.proc.env.Net.Awaited(at, m):
			return w
		}
		m := q.unblock(at, w) // The client has given up and closed its connection.
		m.Kind, m.Status = wire.MsgReply, wire.ConnectionError
		q.replies = append(q.replies, w.ref)
	}
	return nil
}

// handleClientsBlockedOnKeys serves the clients that are waiting for the keys of write m,
// in the order in which they blocked. They run before any other command.
func (n *Node) handleClientsBlockedOnKeys(at sim.Time, m *wire.Message) sim.Time {
	q, costs := &n.queues, n.env.Costs
	for i := 0; i < int(m.Keys) && q.waiters.len() > 0; i++ {
		k := n.proc.keysOf(m)[i] // Serving a client invalidates the slice.
		for _, l := range q.waiters.byKey[k.Key] {
			for first := true; ; first = false {
				w := q.nextToServe(at, l, k)
				if w == nil {
					break
				}
				served := q.unblock(at, w)
				served.Kind, served.Key, served.Keys = wire.MsgReply, k.Key, 1
				command := &costs.Commands[served.Command]
				cost := command.Of(served) - command.Base // cost of transferring the value
				if first {                                // Redis scans the blocked clients only once.
					cost += costs.Queues.Wake(l.Len(), served.Command.AppliesTo("stream"), n.env.Rules.ReprocessesBlockedCommands)
				}
				at = n.proc.spend(at, meter.Commands, cost)
				served.ExecTime += cost
				n.proc.usage.ExtendCommand(at, served, cost)

				c := readyConn{msg: served, ref: w.ref}
				if at = n.execute(at, &c, w.ref, served); c.msg != nil { // unless it blocks in WAIT
					q.replies = append(q.replies, w.ref)
				}
			}
		}
	}
	return at
}

// handleTimeouts sends a nil reply to the clients whose timeout has passed
// (handleBlockedClientsTimeout). Redis checks this before it sleeps, so on an idle node the
// reply is up to 100 ms late.
func (q *blockedOnKeys) handleTimeouts(at sim.Time) {
	for _, w := range q.waiters.timedOut(at) {
		m := q.unblock(at, w)
		m.Kind, m.Flags, m.Keys = wire.MsgReply, m.Flags|wire.FlagNil, 1
		q.replies = append(q.replies, w.ref)
	}
}

// takeReplies moves the replies to unblocked clients to the ready list. Consumers have
// private connections.
func (q *blockedOnKeys) takeReplies(ready []readyConn) []readyConn {
	for _, ref := range q.replies {
		ready = append(ready, readyConn{msg: q.proc.env.Sched.At(ref), ref: ref})
	}
	q.replies = q.replies[:0]
	return ready
}
