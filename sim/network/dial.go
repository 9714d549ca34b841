package network

import (
	"cmp"
	"time"

	"hotslot/sim"
	"hotslot/sim/wire"
)

// A Dialer opens connections to nodes, and is told of those that their hosts close.
type Dialer interface {
	// HungUp tells that a node's host has closed all connections of a process, which learns
	// of it at an instant.
	HungUp(at sim.Time, process int, node sim.ActorID)
}

// Notify says who opens connections. Without it, they are there when they are needed.
func (n *Network) Notify(d Dialer) { n.dialer = d }

// Dial opens a process's connection to a node: the message waits there as the connection
// does, until the process accepts it. Its Start is when the client will have given up, and its Sent
// is before all else, which tells the node to look at it first.
func (n *Network) Dial(depart sim.Time, node sim.ActorID, ref sim.Ref, m *wire.Message) {
	m.Kind, m.From, m.Owner, m.Sent = wire.Dial, n.client, ownerOf(node), -1
	from, to := n.process(m), int(node)
	if n.cut(from, to, false) || n.cut(to, from, false) {
		n.Unanswered(depart, ref, m)
		return
	}
	n.sched.Post(depart.Add(n.oneWay(m, 0, from, to)), node, ref)
}

// oneWay returns how long something small takes from host to host.
func (n *Network) oneWay(m *wire.Message, leg uint64, from, to int) time.Duration {
	d := n.draw(m, leg, from, to)
	if n.disturbed {
		d += n.delay(from, to)
	}
	return d
}

// Unanswered tells that a node's host has not answered a message Dial. It comes back to the client when the process's
// kernel sends it again: a second after the first, then after twice as long each time.
func (n *Network) Unanswered(now sim.Time, ref sim.Ref, m *wire.Message) {
	at := m.First
	for at <= now {
		m.Hops++
		at = m.First.Add(synFirst<<m.Hops - synFirst)
	}
	if at >= m.Start {
		n.sched.Free(ref)
		return
	}
	n.sched.Post(at, n.client, ref)
}

// Clients is how many connections of client pools each node has accepted, and does not know to be closed.
type Clients struct {
	Maxclients int // that a node accepts; 0: DefaultMaxclients
	of         []int
	shared     []map[uint32]bool // by node: connections among them that are not of a pool; see RefusesShared
	refused    []uint64          // by node: such connections that it has refused
}

// DefaultMaxclients is maxclients if redis.conf does not set it.
const DefaultMaxclients = 10_000

// Most returns how many clients a node accepts.
func (c *Clients) Most() int { return cmp.Or(c.Maxclients, DefaultMaxclients) }

// Full reports whether a node refuses further clients.
func (c *Clients) Full(node sim.ActorID) bool { return c.of[node] >= c.Most() }

// Add tells that a node has another client.
func (c *Clients) Add(node sim.ActorID) { c.of[node]++ }

// Remove tells that a client has closed its connection to a node, which may have closed it before.
func (c *Clients) Remove(node sim.ActorID) { c.of[node] = max(0, c.of[node]-1) }

// Refused returns how many connections a node has refused that are not of a pool.
func (c *Clients) Refused(node sim.ActorID) uint64 { return c.refused[node] }

// RefusesShared answers a request with an error if it is on a new connection that is not of a pool, and the node is
// full. Such a connection is opened by its first request, and stays open.
func (n *Network) RefusesShared(depart sim.Time, node sim.ActorID, ref sim.Ref, m *wire.Message) bool {
	c := &n.Clients
	if c.shared[node][m.Conn] || n.dead[node] || n.cut(n.process(m), int(node), false) { // nobody is there to refuse it
		return false
	}
	if !c.Full(node) {
		if c.shared[node] == nil {
			c.shared[node] = map[uint32]bool{}
		}
		c.shared[node][m.Conn] = true
		c.Add(node)
		return false
	}
	if m.Next == ref { // the last command of its pipeline
		c.refused[node]++
	}
	m.Kind, m.Verdict, m.From, m.Sent, m.Wait, m.Work = wire.Reply, wire.Connection, node, depart, 0, 0
	from, to := n.process(m), int(node)
	n.sched.Post(depart.Add(n.oneWay(m, 0, from, to)+n.oneWay(m, 1, to, from)), n.client, ref)
	return true
}

// Accepted tells that a node has accepted a connection. HELLO, which the client has sent when
// the kernel answered it, can be read from now on, or when it arrives.
func (n *Network) Accepted(at sim.Time, node sim.ActorID, ref sim.Ref, m *wire.Message) {
	n.Clients.Add(node)
	from, to := n.process(m), int(node)
	sent := m.Arrived.Add(n.oneWay(m, 1, to, from))
	m.Kind, m.Sent, m.Next = wire.Request, sent, ref
	n.sched.Post(max(at, sent.Add(n.oneWay(m, 0, from, to))), n.door(node), ref)
}

// hangUp tells the clients of a node that its host has closed their connections.
func (n *Network) hangUp(at sim.Time, node sim.ActorID) {
	c := &n.Clients
	if c.of[node], c.shared[node] = c.of[node]-len(c.shared[node]), nil; n.dialer == nil {
		return
	}
	c.of[node] = 0
	const ofClient = 1 << (wire.LoadBits - 1) // and not of a link between nodes
	for process := range n.processes {
		id := wire.NewOpID(closeLoad, ofClient|uint64(process)<<16|uint64(node))
		m := wire.Message{ID: id, Process: uint16(process)}
		n.dialer.HungUp(at.Add(n.oneWay(&m, 1, int(node), n.process(&m))), process, node)
	}
}
