package client

import (
	"iter"
	"time"

	"hotslot/sim"
	"hotslot/sim/wire"
)

// Pool is how a client deals with connections that carry one request at a time. Forgets follows
// GenericObjectPool.invalidateObject of Apache Commons, which Jedis uses: the pool tries once to replace a lost
// connection. Without it the commands that wait open one in turn.
type Pool struct {
	ConnectTimeout time.Duration `toml:"connect_timeout" bare:"ms" about:"longest attempt to open a connection; 0: connections are open at once and cost nodes nothing"`
	Keep           bool          `toml:"keep" about:"all connections are opened at the start, and lost ones are reopened"`
	Backoff        time.Duration `toml:"backoff" default:"10ms" bare:"ms" about:"keep: pause before the second attempt to connect; it doubles for each further one, less up to a half at random"`
	BackoffMax     time.Duration `toml:"backoff_max" default:"1s" bare:"ms" about:"keep: longest pause between attempts to connect; 0: no limit"`
	Wait           time.Duration `toml:"wait" bare:"ms" about:"longest wait of a command for a free connection before it fails; 0: no limit"`
	Forgets        bool          `toml:"forgets" about:"commands that wait are not told if a lost connection cannot be replaced, as in Apache Commons Pool"`
	Locked         bool          `toml:"locked" about:"a process starts no command while it loads the slot map over a connection of the pool"`
}

// connections are those of all processes: of pools, which carry one request at a time, and their numbers.
type connections struct {
	*Client
	pools   []pool // by process and node
	dials   dials
	waiters int      // chains of commands, in all pools
	last    uint32   // numbers given out
	retired []uint32 // of those, that may be given out again
	draws   sim.Stream
}

// newConn returns a number for a connection.
func (c *connections) newConn() uint32 {
	if n := len(c.retired); n > 0 {
		number := c.retired[n-1]
		c.retired = c.retired[:n-1]
		return number
	}
	c.last++
	return c.last
}

// reopen replaces the connections of a process to a balancer: the next may end elsewhere. Their numbers are new, since
// answers to the old ones are still to come.
func (c *connections) reopen(process int) {
	free := c.pools[process].free
	for i := range free {
		c.last++
		free[i].conn = c.last
	}
	if n := max(1, c.Connections); len(c.shared) > 0 {
		for i := range n {
			c.last++
			c.shared[process*n+i] = c.last
		}
	}
}

// A pool is the connections of one process to one node. A connection carries one request, or one pipeline, at a time.
//
// Whether a connection is free is known before it is: a reply is told of when it leaves the node. So a free connection
// is an instant, and no event is spent on giving it back unless somebody waits for it.
type pool struct {
	free    []spare   // a heap, the one that is free first at the top
	open    int       // connections there are, or will be
	waiting []sim.Ref // chains of commands, with the instant since when in Message.Sent
	head    int       // of waiting
	call    sim.Time  // when a message comes that says that one is free, or enough waited for; 0 for never
}

// A spare is a connection and when it is free.
type spare struct {
	at   sim.Time
	conn uint32
}

// pool returns the number of the pool of a process's connections to a node.
func (c *connections) pool(process uint16, node sim.ActorID) int {
	if c.balancer != nil {
		return int(process) // all are behind one address
	}
	return int(process)*c.Nodes() + int(node)
}

// before reports whether a connection is lent before another. Those of one instant go by their numbers, since the order
// in which they were given back depends on which node was computed first.
func (s spare) before(other spare) bool {
	return s.at < other.at || s.at == other.at && s.conn < other.conn
}

// borrow sends a chain on a connection of the pool, now or when one is free.
func (c *connections) borrow(now sim.Time, node sim.ActorID, ref sim.Ref, m *wire.Message) {
	if c.Pool.Locked && c.refresher.locked(node, ref, m) {
		return
	}
	number := c.pool(m.Process, node)
	p := &c.pools[number]
	g := c.generators[m.ID.Load()]
	measuring := g.Measuring(now)
	if measuring {
		g.Measured.Borrows++
	}
	switch {
	case p.idle() && p.hasSpare(now):
		c.lend(now, node, ref, p.pop().conn)
	case c.Connections == 0 || p.open < c.Connections:
		c.grow(p)
		if c.Pool.ConnectTimeout > 0 || c.pooled(g) && c.net.Clients.Full(node) {
			c.connect(now, m.Process, node, ref, true)
			return
		}
		c.net.Clients.Add(node)
		c.lend(now, node, ref, c.newConn())
	case c.Pool.Forgets && !m.Command.Surveys() && c.adopt(m.Process, node, ref):
	default:
		if measuring {
			g.Measured.PoolWaits++
		}
		m.Sent = now
		p.waiting = append(p.waiting, ref)
		c.waiters++
		c.callWhenFree(now, number)
	}
}

// lend sends a chain on a connection of a pool.
func (c *connections) lend(now sim.Time, node sim.ActorID, ref sim.Ref, conn uint32) {
	if m := c.sched.At(ref); m.Command.Surveys() {
		c.refresher.lentToFetch(now, m.Process, node)
	}
	c.transmit(now, node, ref, conn)
}

// idle reports whether nobody waits for a connection of the pool.
func (p *pool) idle() bool { return p.head == len(p.waiting) }

// hasSpare reports whether a connection of the pool is free at an instant.
func (p *pool) hasSpare(at sim.Time) bool { return len(p.free) > 0 && p.free[0].at <= at }

// release gives a connection back to its pool at an instant, now or later.
func (c *connections) release(at sim.Time, process uint16, node sim.ActorID, conn uint32) {
	number := c.pool(process, node)
	p := &c.pools[number]
	p.push(spare{at, conn})
	if !p.idle() {
		c.callWhenFree(c.sched.Now(), number)
	}
}

// giveBack returns the connection of an answered command to its pool, if it is
// from one. If it is broken, another takes its place.
func (c *connections) giveBack(at sim.Time, m *wire.Message, broken bool) {
	if m.Conn == 0 || c.Shares(m) {
		return
	}
	if broken {
		c.replace(at, m.Process, m.From)
		c.retired = append(c.retired, m.Conn)
		return
	}
	c.release(at, m.Process, m.From, m.Conn)
}

// closeAll closes the connections that a call waits on, and replaces them.
func (c *connections) closeAll(now sim.Time, k *call) {
	for i := range k.pipelines {
		f := &k.pipelines[i]
		if f.waiting > 0 && f.conn != 0 && !f.replaced && !c.Pipelined && k.generator.conns == 0 {
			f.replaced = true
			c.hangUp(now, uint16(k.process), f.node)
			c.retire(f)
		}
	}
}

// retire lets the number of a connection that was closed be used again, when nothing is under way on it any more.
func (c *connections) retire(f *pipeline) {
	if f.replaced && f.late == f.waiting {
		c.retired = append(c.retired, f.conn)
	}
}

// callWhenFree wakes the client when the next connection is free or the first waiter times out, unless it wakes
// earlier.
func (c *connections) callWhenFree(now sim.Time, number int) {
	p := &c.pools[number]
	at := sim.Never
	if len(p.free) > 0 {
		at = max(now, p.free[0].at)
	}
	if c.Pool.Wait > 0 {
		at = min(at, c.sched.At(p.waiting[p.head]).Sent.Add(c.Pool.Wait))
	}
	if at == sim.Never {
		return
	}
	if p.call >= now && p.call != 0 && p.call <= at {
		return
	}
	p.call = at
	ref, m := c.sched.New()
	*m = wire.Message{Kind: wire.Freed, Call: uint32(number)}
	c.sched.Post(at, c.id, ref)
}

// freed gives free connections to the first waiters, and fails those that have timed out.
func (c *connections) freed(now sim.Time, number int) {
	p := &c.pools[number]
	p.call = 0
	node := sim.ActorID(number % c.Nodes())
	for !p.idle() && p.hasSpare(now) {
		if ref := c.next(p); !c.dropEnded(ref) {
			c.lend(now, node, ref, p.pop().conn)
		}
	}
	for c.Pool.Wait > 0 && !p.idle() && c.sched.At(p.waiting[p.head]).Sent.Add(c.Pool.Wait) <= now {
		c.unserved(now, node, c.next(p), wire.Exhausted)
	}
	if !p.idle() {
		c.callWhenFree(now, number)
	}
}

// next removes and returns the chain that has waited longest for a pool.
func (c *connections) next(p *pool) sim.Ref {
	c.waiters--
	ref := p.waiting[p.head]
	p.head++
	if p.idle() || p.head > 1024 && p.head > len(p.waiting)/2 {
		p.waiting = p.waiting[:copy(p.waiting, p.waiting[p.head:])]
		p.head = 0
	}
	return ref
}

func (p *pool) push(s spare) {
	p.free = append(p.free, s)
	i := len(p.free) - 1
	for ; i > 0 && s.before(p.free[(i-1)/2]); i = (i - 1) / 2 {
		p.free[i] = p.free[(i-1)/2]
	}
	p.free[i] = s
}

func (p *pool) pop() spare {
	first, last := p.free[0], p.free[len(p.free)-1]
	p.free = p.free[:len(p.free)-1]
	i, n := 0, len(p.free)
	if n == 0 {
		return first
	}
	for child := 1; child < n; child = 2*i + 1 {
		if child+1 < n && p.free[child+1].before(p.free[child]) {
			child++
		}
		if last.before(p.free[child]) {
			break
		}
		p.free[i] = p.free[child]
		i = child
	}
	p.free[i] = last
	return first
}

// Waiting calls f with every command that waits for a connection.
func (c *Client) Waiting(f func(*wire.Message)) {
	var waiting []sim.Ref
	for _, p := range c.conns.pools {
		waiting = append(waiting, p.waiting[p.head:]...)
	}
	for _, d := range c.conns.dials.All {
		if d.needed {
			waiting = append(waiting, d.chain)
		}
	}
	for i := range c.processes {
		waiting = append(waiting, c.processes[i].fetch.held...)
	}
	for _, first := range waiting {
		for _, m := range chain(c.sched, first) {
			f(m)
		}
	}
}

// chain yields the commands that travel together, from the first one. The caller may change or free each.
func chain(sched *sim.Scheduler[wire.Message], first sim.Ref) iter.Seq2[sim.Ref, *wire.Message] {
	return func(yield func(sim.Ref, *wire.Message) bool) {
		for ref := first; ; {
			m := sched.At(ref)
			next := m.Next
			if !yield(ref, m) || next == ref {
				return
			}
			ref = next
		}
	}
}
