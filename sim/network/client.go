package network

import (
	"cmp"
	"math/bits"
	"time"

	"hotslot/sim"
	"hotslot/sim/wire"
)

// DefaultMaxclients is the default value of the maxclients setting in redis.conf.
const DefaultMaxclients = 10_000

// Clients counts the client connections at each node and enforces maxclients.
type Clients struct {
	// Maxclients is the number of connections that each node accepts. If it is 0,
	// DefaultMaxclients applies.
	Maxclients int

	nodes []nodeClients

	// pendingUses holds connection uses that have not been added to nodeClients.usedConns yet.
	// In a large cluster each addition is a CPU cache miss, and batching lets the CPU
	// overlap the misses.
	pendingUses []connUse
}

// A connUse records that a connection has carried a request to a node.
type connUse struct {
	node sim.ActorID
	conn uint32
}

// nodeClients describes the client connections of one node.
type nodeClients struct {
	openConns    int                // connections that the node believes to be open
	sharedConns  map[uint32]bool    // the open connections that do not belong to a pool
	refusedConns uint64             // shared connections refused because of maxclients
	usedConns    sim.Bitset[uint32] // connections that have carried a request
}

func newClients(nodes int) Clients { return Clients{nodes: make([]nodeClients, nodes)} }

// Limit returns the number of connections that each node accepts.
func (c *Clients) Limit() int { return cmp.Or(c.Maxclients, DefaultMaxclients) }

// Full reports whether a node has reached maxclients.
func (c *Clients) Full(node sim.ActorID) bool { return c.nodes[node].openConns >= c.Limit() }

// Add counts a new connection to a node.
func (c *Clients) Add(node sim.ActorID) { c.nodes[node].openConns++ }

// Remove records that a client has closed a connection to a node. The count never drops
// below zero, because the node may have closed the connection first.
func (c *Clients) Remove(node sim.ActorID) {
	c.nodes[node].openConns = max(0, c.nodes[node].openConns-1)
}

// Refused returns the number of connections that RejectIfFull has refused for a node.
func (c *Clients) Refused(node sim.ActorID) uint64 { return c.nodes[node].refusedConns }

// markUsed records that a connection has carried a request to a node.
func (c *Clients) markUsed(node sim.ActorID, conn uint32) {
	const batchSize = 128
	c.pendingUses = append(c.pendingUses, connUse{node, conn})
	if len(c.pendingUses) == batchSize {
		c.flushUsed()
	}
}

// flushUsed adds the connections buffered by markUsed to each node's set of used
// connections.
func (c *Clients) flushUsed() {
	for _, u := range c.pendingUses {
		c.nodes[u.node].usedConns.Put(u.conn, true)
	}
	c.pendingUses = c.pendingUses[:0]
}

// Used returns the number of distinct connections that have carried a request to a node.
// It does not count requests whose Conn is 0.
func (c *Clients) Used(node sim.ActorID) int {
	c.flushUsed()
	count := 0
	for _, word := range c.nodes[node].usedConns {
		count += bits.OnesCount64(word)
	}
	return count
}

// Connected returns the number of open connections to a node. If the clients do not model opening
// and closing connections, it counts those that have carried a request.
func (c *Clients) Connected(node sim.ActorID) int {
	if open := c.nodes[node].openConns; open > 0 {
		return open
	}
	return c.Used(node)
}

// A Dialer is a client that opens connections explicitly.
type Dialer interface {
	// ConnectionsClosed is called when a node's host has closed all connections from a
	// process. The process notices the closure at the given time.
	ConnectionsClosed(at sim.Time, process int, node sim.ActorID)
}

// SetDialer sets the Dialer to notify when a node's connections are closed.
func (n *Network) SetDialer(d Dialer) { n.endpoints.dialer = d }

// Dial opens a connection from the process named by m.Process to a node. The message
// waits at the node, like a connection in the listen backlog, until the node accepts it.
//
// The caller sets m.FirstSent to the start of the attempt and m.Start to its deadline. Dial
// sets m.Sent to -1, earlier than any real request, so that the node's kernel inspects
// the message before the event loop does.
func (n *Network) Dial(depart sim.Time, node sim.ActorID, ref sim.Ref, m *wire.Message) {
	m.Kind, m.From, m.To, m.Sent = wire.MsgDial, n.endpoints.client, ownerOf(node), -1
	from, to := n.Hosts.requester(m), host(node)
	if n.faults.separates(from, to) {
		n.RetryDial(depart, ref, m)
		return
	}
	n.sched.Post(depart.Add(n.oneWay(m, forward, from, to)), node, ref)
}

// AnswersSyn reports whether the host of a node is up, and can exchange packets with a client process.
func (n *Network) AnswersSyn(process uint16, node sim.ActorID) bool {
	return !n.faults.separates(n.Hosts.requester(&wire.Message{Process: process}), host(node))
}

// RetryDial handles a MsgDial that the node's host did not answer. It returns the
// message to the client when the next SYN is due, or frees it if that would be past the
// attempt's deadline.
func (n *Network) RetryDial(now sim.Time, ref sim.Ref, m *wire.Message) {
	for synTime(m) <= now {
		m.Hops++
	}
	if synTime(m) >= m.Start {
		n.sched.Free(ref)
		return
	}
	n.sched.Post(synTime(m), n.endpoints.client, ref)
}

// AcceptClient records that a node has accepted the connection requested by the
// MsgDial message m, and turns the message into the HELLO request that the client
// sent when the TCP handshake completed. The node receives the request no earlier
// than the given time.
func (n *Network) AcceptClient(at sim.Time, node sim.ActorID, ref sim.Ref, m *wire.Message) {
	n.Clients.Add(node)
	from, to := n.Hosts.requester(m), host(node)
	sent := m.Arrived.Add(n.oneWay(m, backward, to, from))
	m.Kind = wire.MsgRequest
	m.Sent = sent
	m.Next = ref
	n.sched.Post(max(at, sent.Add(n.oneWay(m, forward, from, to))), n.endpoints.ingress[node], ref)
}

// RejectIfFull applies maxclients to a request on a shared connection, that is, one that
// does not belong to a pool. Such a connection is opened by its first request and then
// stays open. If the connection is new and the node is full, RejectIfFull answers the
// request with a connection error and returns true.
func (n *Network) RejectIfFull(depart sim.Time, node sim.ActorID, ref sim.Ref, m *wire.Message) bool {
	c := &n.Clients.nodes[node]
	from, to := n.Hosts.requester(m), host(node)
	if c.sharedConns[m.Conn] || n.processDown[node] || n.faults.blocks(from, to, false) {
		return false
	}
	if !n.Clients.Full(node) {
		if c.sharedConns == nil {
			c.sharedConns = map[uint32]bool{}
		}
		c.sharedConns[m.Conn] = true
		c.openConns++
		return false
	}
	if m.Next == ref { // count a pipeline once, at its last command
		c.refusedConns++
	}
	failRequest(m, node)
	m.Sent = depart
	n.sched.Post(depart.Add(n.RequestRoundTrip(m, node)), n.endpoints.client, ref)
	return true
}

// RequestRoundTrip returns the time that request m and its reply take to travel between their process and a node,
// apart from any limit on bandwidth.
func (n *Network) RequestRoundTrip(m *wire.Message, node sim.ActorID) time.Duration {
	from, to := n.Hosts.requester(m), host(node)
	return n.oneWay(m, forward, from, to) + n.oneWay(m, backward, to, from)
}

// failRequest turns a request for node into a connection error.
func failRequest(m *wire.Message, node sim.ActorID) {
	m.Kind = wire.MsgReply
	m.Status = wire.ConnectionError
	m.From = node
	m.QueueTime = 0
	m.ExecTime = 0
}

// OnConnectionReset makes the network call f for each process when a node closes its client
// connections, with the time at which the process notices.
func (n *Network) OnConnectionReset(f func(at sim.Time, process int, node sim.ActorID)) {
	n.endpoints.onReset = f
}

// closeClients resets the client connections of a node.
func (n *Network) closeClients(at sim.Time, node sim.ActorID) {
	n.closePools(at, node)
	if n.endpoints.onReset != nil {
		n.notifyProcesses(at, node, n.endpoints.onReset)
	}
}

// closePools stops counting the client connections of a node and notifies the Dialer.
func (n *Network) closePools(at sim.Time, node sim.ActorID) {
	c := &n.Clients.nodes[node]
	c.openConns -= len(c.sharedConns)
	c.sharedConns = nil
	if n.endpoints.dialer != nil {
		c.openConns = 0
		n.notifyProcesses(at, node, n.endpoints.dialer.ConnectionsClosed)
	}
}

// notifyProcesses calls f for each process, with the time at which a reset from node reaches it.
func (n *Network) notifyProcesses(at sim.Time, node sim.ActorID, f func(sim.Time, int, sim.ActorID)) {
	const clientBit = 1 << (wire.WorkloadShift - 1) // prevents collisions with the IDs that sendReset uses
	for process := range n.Hosts.processes {
		id := wire.NewOpID(wire.NodeWorkload, clientBit|uint64(process)<<16|uint64(node))
		m := wire.Message{ID: id, Process: uint16(process)}
		latency := n.oneWay(&m, backward, host(node), n.Hosts.requester(&m))
		f(at.Add(latency), process, node)
	}
}
