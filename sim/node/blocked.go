package node

import (
	"time"

	"hotslot/sim"
	"hotslot/sim/replication"
	"hotslot/sim/wire"
)

// blockedClients holds the commands of clients that are blocked in WAIT or by a
// client pause (BLOCKED_WAIT and BLOCKED_POSTPONE in blocked.c).
type blockedClients struct {
	waiters            sim.Ring[waiter] // in order of replication offset
	minAcks            int              // lower bound on the acknowledgments that any waiter needs
	minDeadline        sim.Time         // lower bound on the deadlines of the waiters
	ackRequestDeferred bool             // send REPLCONF GETACK at the start of the next cycle

	pause          writePause
	postponed      []sim.Ref // commands that arrived during the pause
	retryPostponed bool      // the pause has ended, so the postponed commands can run
}

// A waiter is a client blocked in WAIT.
type waiter struct {
	ref      sim.Ref // the write to be acknowledged
	deadline sim.Time
	done     bool
}

// A writePause is the state of CLIENT PAUSE WRITE, which manual failovers and atomic
// slot migrations use. Older versions pause reads too.
type writePause struct {
	active bool
	until  sim.Time
}

// pauseWrites postpones writes until the given time or until resumeWrites is called.
func (b *blockedClients) pauseWrites(until sim.Time) {
	b.pause = writePause{active: true, until: max(b.pause.until, until)}
}

// resumeWrites ends the pause, if there is one.
func (b *blockedClients) resumeWrites() {
	if b.pause.active {
		b.pause, b.retryPostponed = writePause{}, len(b.postponed) > 0
	}
}

// postpone holds a command until the pause ends (blockPostponeClient).
func (b *blockedClients) postpone(ref sim.Ref) { b.postponed = append(b.postponed, ref) }

// takePostponed removes and returns the postponed commands, unless a new pause has begun.
func (b *blockedClients) takePostponed() []sim.Ref {
	b.retryPostponed = false
	if b.pause.active {
		return nil
	}
	refs := b.postponed
	b.postponed = nil
	return refs
}

func (b *blockedClients) hasWaiters() bool { return b.waiters.Len() > 0 }

// addWaiter blocks a write until the given number of replicas have acknowledged it or the
// deadline passes.
func (b *blockedClients) addWaiter(ref sim.Ref, acks int, deadline sim.Time) {
	if !b.hasWaiters() {
		b.minAcks, b.minDeadline = acks, deadline
	}
	b.minAcks, b.minDeadline = min(b.minAcks, acks), min(b.minDeadline, deadline)
	b.waiters.Push(waiter{ref: ref, deadline: deadline})
}

// nextDeadline returns the earliest deadline of any waiter, or sim.Never.
func (b *blockedClients) nextDeadline() sim.Time {
	first := sim.Never
	for i := b.waiters.Head(); i != b.waiters.Tail(); i++ {
		if w := b.waiters.At(i); !w.done {
			first = min(first, w.deadline)
		}
	}
	return first
}

// expireWaiters makes every WAIT time out at the end of the cycle. It is called when a
// primary becomes a replica (disconnectOrRedirectAllBlockedClients).
func (b *blockedClients) expireWaiters() {
	b.minDeadline = 0
	for i := b.waiters.Head(); i != b.waiters.Tail(); i++ {
		b.waiters.At(i).deadline = 0
	}
}

// releaseWaiters removes each waiter that has enough acknowledgments or has timed out,
// and calls release for it. release returns the thread's clock after its work.
func (b *blockedClients) releaseWaiters(at sim.Time, sched *sim.Scheduler[wire.Message], repl *replication.State,
	release func(at sim.Time, ref sim.Ref, m *wire.Message) sim.Time,
) sim.Time {
	checkDeadlines := at >= b.minDeadline
	if checkDeadlines {
		b.minDeadline = sim.Never
	}
	for i := b.waiters.Head(); i != b.waiters.Tail(); i++ {
		w := b.waiters.At(i)
		if w.done {
			continue
		}
		m := sched.At(w.ref)
		acks := repl.CountAcks(m.Offset)
		if acks < b.minAcks && !checkDeadlines {
			break // Later writes cannot have more acknowledgments.
		}
		if acks < int(m.Acks) {
			if w.deadline > at {
				b.minDeadline = min(b.minDeadline, w.deadline)
				continue
			}
			m.Flags |= wire.FlagUnreplicated
		}
		w.done = true
		at = release(at, w.ref, m)
	}
	for b.hasWaiters() && b.waiters.First().done {
		b.waiters.Drop()
	}
	return at
}

func (b *blockedClients) each(f func(sim.Ref)) {
	for i := b.waiters.Head(); i != b.waiters.Tail(); i++ {
		if w := b.waiters.At(i); !w.done {
			f(w.ref)
		}
	}
	eachRef(b.postponed, f)
}

// waitCommand blocks client c until enough replicas have acknowledged its write.
// A timeout of 0 means no timeout.
func (n *Node) waitCommand(at sim.Time, c *readyConn, ref sim.Ref, timeout time.Duration) {
	deadline := sim.Never
	if timeout > 0 {
		deadline = at.Add(timeout)
	}
	n.blocked.addWaiter(ref, int(n.env.Sched.At(ref).Acks), deadline)
	if n.env.Timers && n.env.Behavior.GetAckBeforeUnblocking && n.conns.wasUnblocked(c) {
		n.blocked.ackRequestDeferred = true
	} else {
		n.repl.state.RequestAcks()
	}
	n.conns.block(c)
}

// processClientsWaitingReplicas queues the replies to clients whose WAIT is over.
func (n *Node) processClientsWaitingReplicas(at sim.Time) sim.Time {
	return n.blocked.releaseWaiters(at, n.env.Sched, n.repl.state,
		func(at sim.Time, ref sim.Ref, m *wire.Message) sim.Time {
			if m.Command == wire.SETSLOT {
				if o := n.env.Orders.Command(m); m.Flags&wire.FlagUnreplicated != 0 {
					m.Status, o.Reply.Status = wire.NoReplicas, wire.NoReplicas
				} else {
					n.bus.setSlot(at, o, &n.db.keys)
					at = n.applyGossip(at)
				}
			}
			n.conns.ready = append(n.conns.ready, n.conns.reattach(ref, m))
			n.conns.unblock(m)
			return at
		})
}

// processUnblockedClients processes the commands that were postponed by a pause. They
// are checked again, because the node may have become a replica. Of these commands, only
// MIGRATE can suspend the cycle.
func (n *Node) processUnblockedClients(at sim.Time) sim.Time {
	l, b := &n.loop, &n.blocked
	if m := l.pending; m != nil {
		l.pending = nil
		n.migrator.finish(at, m, &n.db, n.stats)
		n.conns.unblock(m)
	}
	if !b.retryPostponed || n.router.has(scriptBusy) {
		return at
	}
	refs, limit := b.takePostponed(), l.limit
	l.limit = sim.Never
	for i, ref := range refs {
		m := n.env.Sched.At(ref)
		if at.Add(n.commandCost(m)) > n.proc.killAt {
			b.postponed = append(b.postponed, refs[i:]...)
			break
		}
		c := n.conns.reattach(ref, m)
		at = n.processCommand(at, &c, ref, m)
		n.conns.ready = append(n.conns.ready, c)
		if l.halted {
			b.postponed = append(b.postponed, refs[i+1:]...)
			b.retryPostponed = len(b.postponed) > 0
			break
		}
		if !n.conns.takeBlocked() {
			n.conns.unblock(m)
		}
	}
	l.limit = limit
	return at
}
