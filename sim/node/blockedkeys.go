package node

import (
	"time"

	"hotslot/sim"
	"hotslot/sim/serverstats"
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

func (b *blockedOnKeys) reset() { *b = blockedOnKeys{proc: b.proc, db: b.db} }

func (b *blockedOnKeys) each(f func(sim.Ref)) {
	b.waiters.each(func(w *keyWaiter) { f(w.ref) })
	eachRef(b.replies, f)
}

// firstReady returns the first key from which blocking command m can take elements, and their
// number. The number is 0 if all keys are empty.
func (b *blockedOnKeys) firstReady(at sim.Time, m *wire.Message) (key wire.Key, available int) {
	for _, k := range b.proc.keysOf(m) {
		if n := b.proc.env.Queues.Available(at, m.ID, k, b.db); n > 0 {
			return k.Key, n
		}
	}
	return 0, 0
}

// blockingCost reports whether blocking command m will block, and if so returns the mean cost of
// that. It limits the command's count to the number of elements that are available.
func (b *blockedOnKeys) blockingCost(m *wire.Message) (mean time.Duration, blocks bool) {
	env := b.proc.env
	_, available := b.firstReady(env.Sched.Now(), m)
	m.Arg = min(m.Arg, uint32(max(1, available)))
	if available > 0 {
		return 0, false
	}
	// The cost of the value is charged when the client is served.
	c, keys := &env.Costs.Commands[m.Command], time.Duration(m.Keys)
	return c.Base + (keys-1)*c.Key + keys*env.Costs.Queues.Block, true
}

// blockIfEmpty blocks command m if all its keys are empty, and reports whether it did. Otherwise it
// narrows the command to the first key that is not.
func (b *blockedOnKeys) blockIfEmpty(at sim.Time, ref sim.Ref, m *wire.Message) bool {
	if key, available := b.firstReady(at, m); available > 0 {
		m.Key, m.Keys = key, 1
		return false
	}
	w := &keyWaiter{ref: ref, since: at, deadline: at + min(sim.Time(m.TTL), sim.Never-at)}
	b.waiters.add(w, b.proc.env.Queues.Source(m.ID), b.proc.keysOf(m))
	return true
}

// unblock removes waiter w and returns its command. It moves the command's timestamps
// forward by the time spent blocked, which is not latency.
func (b *blockedOnKeys) unblock(at sim.Time, w *keyWaiter) *wire.Message {
	b.waiters.remove(w)
	m, blocked := b.proc.env.Sched.At(w.ref), max(0, at.Sub(w.since))
	m.Sent, m.Arrived = m.Sent.Add(blocked), m.Arrived.Add(blocked)
	return m
}

// fail unblocks waiter w with an error or a redirect to the given node.
func (b *blockedOnKeys) fail(at sim.Time, w *keyWaiter, status wire.Status, to slots.Owner) {
	m := b.unblock(at, w)
	m.Kind, m.Status, m.To = wire.MsgReply, status, to
	b.proc.usage.RecordRejection(at, status)
	b.replies = append(b.replies, w.ref)
}

// failAll unblocks every client when the node becomes a replica of primary
// (disconnectAllBlockedClients).
func (b *blockedOnKeys) failAll(at sim.Time, primary slots.Owner) {
	status := wire.Unblocked
	if env := b.proc.env; env.Behavior.RedirectsBlockedClients && !env.Standalone {
		status = wire.Moved
	}
	b.waiters.each(func(w *keyWaiter) { b.fail(at, w, status, primary) })
}

// redirectStranded unblocks the clients that clientsCron finds waiting for a slot that the
// node does not serve (clusterRedirectBlockedClientIfNeeded). Clients stay blocked while
// their slot is migrating, even though new jobs already go to the target.
func (b *blockedOnKeys) redirectStranded(at sim.Time, r *router) {
	if r.cluster == nil {
		return
	}
	for _, w := range b.waiters.nextForCron() {
		slot := b.proc.env.Sched.At(w.ref).Slot
		_, importing := r.cluster.ImportingFrom(slot)
		switch owner := r.view[slot]; {
		case r.has(clusterDown):
			b.fail(at, w, wire.ClusterDown, owner)
		case owner == r.shard || importing:
		case owner == slots.None:
			b.fail(at, w, wire.SlotNotServed, owner)
		default:
			b.fail(at, w, wire.Moved, owner)
		}
	}
}

// nextToServe returns the client that has waited longest in line l for key k, or nil if there is none
// or the key has nothing for it.
func (b *blockedOnKeys) nextToServe(at sim.Time, l *line, k wire.KeyRef) *keyWaiter {
	for l.Len() > 0 {
		w := l.Front().Value.(*keyWaiter)
		switch m := b.proc.env.Sched.At(w.ref); {
		case b.proc.env.Queues.Available(at, m.ID, k, b.db) == 0:
			return nil
		case b.proc.env.Net.Awaited(at, m):
			return w
		}
		m := b.unblock(at, w) // The client has given up and closed its connection.
		m.Kind, m.Status = wire.MsgReply, wire.ConnectionError
		b.replies = append(b.replies, w.ref)
	}
	return nil
}

// handleClientsBlockedOnKeys serves the clients that are waiting for the keys of write m,
// in the order in which they blocked. They run before any other command.
func (n *Node) handleClientsBlockedOnKeys(at sim.Time, m *wire.Message) sim.Time {
	b, costs := &n.onKeys, n.env.Costs
	for i := 0; i < int(m.Keys) && b.waiters.len() > 0; i++ {
		k := n.proc.keysOf(m)[i] // Serving a client invalidates the slice.
		for _, l := range b.waiters.byKey[k.Key] {
			for first := true; ; first = false {
				w := b.nextToServe(at, l, k)
				if w == nil {
					break
				}
				served := b.unblock(at, w)
				served.Kind, served.Key, served.Keys = wire.MsgReply, k.Key, 1
				command := &costs.Commands[served.Command]
				cost := command.Of(served) - command.Base // cost of transferring the value
				if first {                                // Redis scans the blocked clients only once.
					cost += costs.Queues.Wake(l.Len(), served.Command.AppliesTo("stream"),
						n.env.Behavior.ReprocessesBlockedCommands)
				}
				at = n.proc.spend(at, serverstats.Commands, cost)
				served.ExecTime += cost
				n.proc.usage.ExtendCommand(at, served, cost)

				c := readyConn{msg: served, ref: w.ref}
				at = n.execute(at, &c, w.ref, served)
				if c.msg != nil { // unless it blocks in WAIT
					b.replies = append(b.replies, w.ref)
				}
			}
		}
	}
	return at
}

// handleTimeouts sends a nil reply to the clients whose timeout has passed
// (handleBlockedClientsTimeout). Redis checks this before it sleeps, so on an idle node the
// reply is up to 100 ms late.
func (b *blockedOnKeys) handleTimeouts(at sim.Time) {
	for _, w := range b.waiters.timedOut(at) {
		m := b.unblock(at, w)
		m.Kind = wire.MsgReply
		m.Flags = m.Flags | wire.FlagNil
		m.Keys = 1
		b.replies = append(b.replies, w.ref)
	}
}

// takeReplies moves the replies to unblocked clients to the ready list. Consumers have
// private connections.
func (b *blockedOnKeys) takeReplies(ready []readyConn) []readyConn {
	for _, ref := range b.replies {
		ready = append(ready, readyConn{msg: b.proc.env.Sched.At(ref), ref: ref})
	}
	b.replies = b.replies[:0]
	return ready
}
