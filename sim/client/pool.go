package client

import (
	"time"

	"hotslot/sim"
	"hotslot/sim/network"
	"hotslot/sim/wire"
)

// A poolUser sends commands on the connections that connPools hands out.
// Commands are passed as the head of a chain.
type poolUser interface {
	// transmit sends commands on conn.
	transmit(now sim.Time, node sim.ActorID, head sim.Ref, conn uint32)
	// failUnsent fails commands that could not get a connection.
	failUnsent(now sim.Time, node sim.ActorID, head sim.Ref, err wire.Status)
	// dropIfAbandoned frees commands that are no longer needed, and reports whether it did.
	dropIfAbandoned(head sim.Ref) bool
	// dialFailed reports a failed connection attempt that no command was waiting for.
	dialFailed(now sim.Time, process uint16, node sim.ActorID, err wire.Status)
	// recordWait records how long commands have waited for the idle connection that they now get.
	recordWait(now sim.Time, m *wire.Message, w poolWait)
}

// connPools manages the connection pools of all processes.
type connPools struct {
	cfg   *Config
	sched *sim.Scheduler[wire.Message]
	net   *network.Network
	actor sim.ActorID // receives the MsgPoolCheck and MsgDialTimer timers
	user  poolUser

	// byNode holds the pools by node and process. A node's row is allocated on
	// first use, so replicas that serve no reads cost nothing.
	byNode     [][]pool
	unused     []pool // preallocated pools not yet assigned to a node; see newRow
	oneAddress bool   // all connections go to a load balancer and share the pools of node 0

	ids            connIDs
	dialer         dialer
	history        poolHistory
	open, peakOpen int // connections in all pools, including those being opened
}

// A pool holds the connections from one process to one node. Each connection
// carries one request or pipeline at a time.
//
// Most replies are processed when they leave the node, so a connection is
// returned early, along with the time at which it becomes idle. No event is
// needed unless a command is waiting for it.
//
// A large cluster has tens of thousands of pools and visits them at random, so a
// pool fits in one 64-byte cache line and keeps rarely used state out of line.
type pool struct {
	inline   [3]idleConn // first entries of a min-heap of the returned connections
	idle     int32       // number of connections in the min-heap
	open     int32       // all connections, including those being opened
	overflow *poolOverflow
}

// A poolOverflow holds the state that only a busy pool needs.
type poolOverflow struct {
	idle    []idleConn        // heap entries that do not fit in pool.inline
	waiters sim.Ring[sim.Ref] // commands waiting for a connection; Message.Sent is when the wait began
	timerAt sim.Time          // time of the pending MsgPoolCheck timer, or 0

	handovers  handoverLog
	unanswered time.Duration // length of the attempts cut short since the last reply; see Client.noteTimeout

	hasLost     bool // a connection has been closed
	filling     bool // the initial connections are being opened, and commands open no others
	failedDials int  // consecutive dials that have failed; counted only for Pool.ConnectRetries
}

// An idleConn is a connection that has been returned to its pool.
type idleConn struct {
	from sim.Time // when the connection can be used again
	id   uint32
	user uint8 // number of the workload that used it last
}

// before reports whether c is handed out before other. Ties go by ID, because the
// order of return depends on which node happened to be simulated first.
func (c idleConn) before(other idleConn) bool {
	return c.from < other.from || c.from == other.from && c.id < other.id
}

// entry returns entry i of the heap.
func (p *pool) entry(i int) *idleConn {
	if i < len(p.inline) {
		return &p.inline[i]
	}
	return &p.overflow.idle[i-len(p.inline)]
}

// ensureOverflow returns p.overflow, allocating it if necessary.
func (p *pool) ensureOverflow() *poolOverflow {
	if p.overflow == nil {
		p.overflow = new(poolOverflow)
	}
	return p.overflow
}

// push adds c to the idle connections.
func (p *pool) push(c idleConn) {
	i := int(p.idle)
	p.idle++
	if i >= len(p.inline) {
		o := p.ensureOverflow()
		o.idle = append(o.idle[:i-len(p.inline)], c)
	}
	for ; i > 0 && c.before(*p.entry((i - 1) / 2)); i = (i - 1) / 2 {
		*p.entry(i) = *p.entry((i - 1) / 2)
	}
	*p.entry(i) = c
}

// pop removes and returns the connection that becomes idle first.
func (p *pool) pop() idleConn {
	p.idle--
	i, n := 0, int(p.idle)
	first, last := p.inline[0], *p.entry(n)
	for child := 1; child < n; child = 2*i + 1 {
		if child+1 < n && p.entry(child+1).before(*p.entry(child)) {
			child++
		}
		if last.before(*p.entry(child)) {
			break
		}
		*p.entry(i) = *p.entry(child)
		i = child
	}
	*p.entry(i) = last
	return first
}

// hasIdle reports whether a connection can be used at the given time.
func (p *pool) hasIdle(at sim.Time) bool { return p.idle > 0 && p.inline[0].from <= at }

func (p *pool) hasWaiters() bool { return p.overflow != nil && p.overflow.waiters.Len() > 0 }

func (p *pool) isFilling() bool { return p.overflow != nil && p.overflow.filling }

// popWaiter removes and returns the chain of commands that has waited longest.
func (p *pool) popWaiter() sim.Ref {
	head := *p.overflow.waiters.First()
	p.overflow.waiters.Drop()
	return head
}

// get returns the pool of connections from process to node.
func (ps *connPools) get(process uint16, node sim.ActorID) *pool {
	if ps.oneAddress {
		node = 0
	}
	if ps.byNode[node] == nil {
		ps.byNode[node] = ps.newRow()
	}
	return &ps.byNode[node][process]
}

// prefetch prefetches the pool of connections from process to node, if there is one.
func (ps *connPools) prefetch(process uint16, node sim.ActorID) {
	if int(node) < len(ps.byNode) && ps.byNode[node] != nil {
		sim.Prefetch(&ps.byNode[node][process])
	}
}

// newRow returns an empty pool for each process. Rows are cut from blocks of at
// least 64 KiB, which the Go allocator aligns, so no pool straddles two cache lines.
func (ps *connPools) newRow() []pool {
	n := ps.cfg.Processes
	if len(ps.unused) < n {
		ps.unused = make([]pool, max(1, 2048/n)*n)
	}
	row := ps.unused[:n]
	ps.unused = ps.unused[n:]
	return row
}

// addOpen changes the number of connections in p by delta.
func (ps *connPools) addOpen(p *pool, delta int) {
	p.open += int32(delta)
	ps.open += delta
	ps.peakOpen = max(ps.peakOpen, ps.open)
}

// borrow transmits the chain that starts with m on an idle connection or a new
// one. If the pool is exhausted, it queues the chain and returns true.
// If checkMaxclients is set, a node at its maxclients limit also refuses connections that
// would open instantly.
func (ps *connPools) borrow(now sim.Time, node sim.ActorID, head sim.Ref, m *wire.Message,
	checkMaxclients bool) (queued bool) {

	switch p := ps.get(m.Process, node); {
	case p.hasIdle(now) && !p.hasWaiters():
		ps.user.transmit(now, node, head, p.pop().id)
	case ps.cfg.Connections == 0 || int(p.open) < ps.cfg.Connections && !p.isFilling():
		ps.addOpen(p, 1)
		isNew := ps.cfg.Pool.ConnectTimeout > 0 && !ps.history.wasOpen(now, p, m.Process, node)
		if isNew || checkMaxclients && ps.net.Clients.Full(node) {
			ps.startDial(now, dial{process: m.Process, node: node, claimed: true, commands: head})
		} else {
			ps.net.Clients.Add(node)
			ps.user.transmit(now, node, head, ps.ids.next())
		}
	case ps.cfg.Pool.StrandsWaiters && !m.Command.IsTopologyQuery() && ps.dialer.claim(m.Process, node, head):
	default:
		m.Sent = now
		p.ensureOverflow().waiters.Push(head)
		ps.setWaiterTimer(m.Process, node)
		return true
	}
	return false
}

// giveBack is like giveBackFrom, for a connection that no workload has used.
func (ps *connPools) giveBack(at sim.Time, process uint16, node sim.ActorID, conn uint32, broken bool) {
	ps.giveBackFrom(wire.ControlWorkload, at, process, node, conn, broken)
}

// giveBackFrom returns a connection that a workload has borrowed as of the given time, which may be in
// the future. A broken connection is replaced instead.
func (ps *connPools) giveBackFrom(workload int, at sim.Time, process uint16, node sim.ActorID, conn uint32,
	broken bool) {

	if broken {
		ps.replace(at, process, node)
		ps.ids.free(conn)
		return
	}
	p := ps.get(process, node)
	p.push(idleConn{at, conn, uint8(workload)})
	if p.hasWaiters() {
		if workload != wire.ControlWorkload {
			p.overflow.unanswered = 0
		}
		ps.setWaiterTimer(process, node)
	}
}

// rejectionTime is how long a pool that does not block takes to fail a command. Without it, a command that is
// retried with no backoff would use up its attempts at one instant.
const rejectionTime = time.Microsecond

// waitDeadline returns the time at which p's oldest waiter gives up, or sim.Never.
func (ps *connPools) waitDeadline(p *pool) sim.Time {
	limit := ps.cfg.Pool.WaitTimeout
	if !ps.cfg.Pool.Blocking {
		limit = rejectionTime
	}
	if limit == 0 {
		return sim.Never
	}
	return ps.sched.At(*p.overflow.waiters.First()).Sent.Add(limit)
}

// setWaiterTimer makes sure that serveWaiters runs by the time a connection
// becomes idle or the oldest waiter gives up. The pool must have waiters.
func (ps *connPools) setWaiterTimer(process uint16, node sim.ActorID) {
	p, now := ps.get(process, node), ps.sched.Now()
	at := ps.waitDeadline(p)
	if p.idle > 0 {
		at = min(at, max(now, p.inline[0].from))
	}
	if pending := p.overflow.timerAt; at == sim.Never || pending != 0 && now <= pending && pending <= at {
		return
	}
	p.overflow.timerAt = at
	if ps.oneAddress {
		node = 0
	}
	ref, m := ps.sched.New()
	*m = wire.Message{Kind: wire.MsgPoolCheck, Process: process, From: node}
	ps.sched.Post(at, ps.actor, ref)
}

// serveWaiters handles and frees a MsgPoolCheck timer. It gives idle connections to the
// oldest waiters and fails those that have waited too long.
func (ps *connPools) serveWaiters(now sim.Time, timer sim.Ref) {
	process, node := ps.sched.At(timer).Process, ps.sched.At(timer).From
	ps.sched.Free(timer)
	p := ps.get(process, node)
	if p.overflow.timerAt != now { // An earlier timer has replaced this one. If it set another, they would multiply.
		return
	}
	p.overflow.timerAt = 0
	for p.hasWaiters() && p.hasIdle(now) {
		if head := p.popWaiter(); !ps.user.dropIfAbandoned(head) {
			conn, m := p.pop(), ps.sched.At(head)
			ps.user.recordWait(now, m, p.overflow.handovers.add(m.Sent, now, conn.user))
			ps.user.transmit(now, node, head, conn.id)
		}
	}
	for p.hasWaiters() && ps.waitDeadline(p) <= now {
		ps.user.failUnsent(now, node, p.popWaiter(), wire.PoolExhausted)
	}
	if p.hasWaiters() {
		ps.setWaiterTimer(process, node)
	}
}

// closeConn closes one borrowed connection. The caller must free its ID.
func (ps *connPools) closeConn(at sim.Time, process uint16, node sim.ActorID) {
	if ps.cfg.Pool.ConnectTimeout > 0 {
		ps.net.Clients.Remove(node)
	}
	ps.replace(at, process, node)
}

// closeIdle closes all connections from process to node that have been returned.
func (ps *connPools) closeIdle(at sim.Time, process uint16, node sim.ActorID) {
	if ps.byNode[node] == nil {
		return
	}
	p := ps.get(process, node)
	closed := make([]idleConn, p.idle)
	for i := range closed {
		closed[i] = *p.entry(i)
	}
	p.idle = 0
	for _, conn := range closed {
		ps.ids.free(conn.id)
		ps.closeConn(max(at, conn.from), process, node)
	}
}

// replace accounts for a closed connection and opens another if the pool needs one.
func (ps *connPools) replace(at sim.Time, process uint16, node sim.ActorID) {
	switch p := ps.get(process, node); {
	case ps.cfg.Pool.ConnectTimeout == 0:
		ps.giveBack(at, process, node, ps.ids.next(), false)
	case ps.cfg.Pool.KeepOpen || ps.cfg.Pool.StrandsWaiters && p.hasWaiters():
		ps.startDial(at, dial{process: process, node: node})
	default:
		ps.addOpen(p, -1)
		p.ensureOverflow().hasLost = true
		ps.dialForWaiters(at, process, node)
	}
}

// renumber gives new IDs to a process's idle connections to a load balancer.
// The old IDs are not reused, because replies may still be in flight on them.
func (ps *connPools) renumber(process uint16) {
	p := ps.get(process, 0)
	for i := range int(p.idle) {
		p.entry(i).id = ps.ids.reserve(1)
	}
}

// Backlog returns the number of commands, counting a pipeline as one, that are waiting in all processes for
// an idle connection to a node.
func (c *Client) Backlog(node sim.ActorID) (n int) {
	for _, p := range c.pools.byNode[node] {
		if p.overflow != nil {
			n += p.overflow.waiters.Len()
		}
	}
	return n
}

// eachWaiting calls f for every chain of commands that is waiting for an idle or new connection.
func (ps *connPools) eachWaiting(f func(head sim.Ref)) {
	for _, row := range ps.byNode {
		for i := range row {
			if o := row[i].overflow; o != nil {
				for n := o.waiters.Head(); n != o.waiters.Tail(); n++ {
					f(*o.waiters.At(n))
				}
			}
		}
	}
	for _, d := range ps.dialer.dials.All {
		if d.claimed {
			f(d.commands)
		}
	}
}
