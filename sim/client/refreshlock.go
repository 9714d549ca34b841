package client

import (
	"slices"

	"hotslot/sim"
	"hotslot/sim/wire"
)

// A refreshLock implements Pool.LockDuringRefresh, in which a refresh borrows pooled
// connections and blocks the process's commands until it ends.
type refreshLock struct {
	borrowed []sim.ActorID // nodes with a query in flight on a pooled connection
	blocked  []blockedChain
}

// A blockedChain is a chain of commands that is waiting for a refresh to end.
type blockedChain struct {
	head    sim.Ref
	node    sim.ActorID
	address wire.Address
	since   sim.Time
}

// block holds back the chain that starts with m if its process is refreshing,
// and reports whether it did.
func (r *refresher) block(now sim.Time, node sim.ActorID, head sim.Ref, m *wire.Message) bool {
	s := &r.states[m.Process]
	if !s.running || m.Command.IsTopologyQuery() {
		return false
	}
	s.lock.blocked = append(s.lock.blocked, blockedChain{head, node, r.net.Addresses.Current().Of(node), now})
	return true
}

// gotConn records that a query has obtained a pooled connection, and starts its timeout.
func (r *refresher) gotConn(now sim.Time, process uint16, node sim.ActorID) {
	lock := &r.states[process].lock
	lock.borrowed = append(lock.borrowed, node)
	r.startTimeout(now, process)
}

// returnConn returns the connection of reply m to its pool.
func (r *refresher) returnConn(now sim.Time, m *wire.Message) {
	lock := &r.states[m.Process].lock
	i := slices.Index(lock.borrowed, m.From)
	lock.borrowed = slices.Delete(lock.borrowed, i, i+1)
	if !r.cfg.Pipelined {
		r.pools.giveBack(now, m.Process, m.From, m.Conn, m.Status == wire.ConnectionError)
	}
}

// closeBorrowed closes the connections of a process's unanswered queries.
func (r *refresher) closeBorrowed(now sim.Time, process uint16) {
	lock := &r.states[process].lock
	for _, node := range lock.borrowed {
		r.pools.closeConn(now, process, node)
	}
	lock.borrowed = lock.borrowed[:0]
}

// stop ends a refresh and resumes the commands that it blocked.
func (r *refresher) stop(now sim.Time, process uint16) {
	s := &r.states[process]
	blocked := s.lock.blocked
	s.running, s.lock.blocked = false, nil
	for _, b := range blocked {
		r.user.recordBlocked(now, b.since, r.sched.At(b.head))
		switch {
		case r.user.dropIfAbandoned(b.head):
		case r.net.Addresses.IsOld(b.node, b.address):
			r.user.sendToOldAddress(now, endpoint{process, b.node, b.address}, b.head)
		default:
			r.user.borrow(now, b.node, b.head, r.sched.At(b.head))
		}
	}
}

// eachBlocked calls f for every chain of commands that is waiting for a refresh to end.
func (r *refresher) eachBlocked(f func(head sim.Ref)) {
	for i := range r.states {
		for _, b := range r.states[i].lock.blocked {
			f(b.head)
		}
	}
}
