package network

import (
	"time"

	"hotslot/sim"
	"hotslot/sim/wire"
)

// A Completer can process a reply when it is sent rather than when it arrives, which
// saves a scheduler event for most requests.
type Completer interface {
	// TryComplete offers a reply that will arrive at the given time. It returns true if it has
	// finished with the reply, which is safe only if nothing that happens before the
	// arrival could change the outcome. The network then frees the message. Otherwise the
	// reply is delivered to the client's mailbox.
	TryComplete(arrival sim.Time, m *wire.Message) bool
}

// ClientTimeouts is implemented by a client that stops waiting for slow replies.
type ClientTimeouts interface {
	// Deadline returns the time at which the client will close the connection that carries
	// reply m, unless the reply has arrived by then.
	Deadline(m *wire.Message) sim.Time

	// Abandoned reports whether the client has closed the connection that carries request or
	// reply m. If so, the client forgets the message and the network frees it.
	Abandoned(m *wire.Message) bool

	// Awaits reports whether the application is still waiting, at the given time, for the
	// reply to request m.
	Awaits(at sim.Time, m *wire.Message) bool
}

// A Prefetcher is a client that can load its state for a request into the CPU cache
// ahead of the reply. See [sim.Prefetch].
type Prefetcher interface {
	PrefetchReply(node sim.ActorID, m *wire.Message)
}

// endpoints records which actors receive requests and replies.
type endpoints struct {
	ingress     []sim.ActorID // actor that receives each node's requests
	client      sim.ActorID   // receives the replies addressed to any client process
	tool        sim.ActorID   // receives the replies addressed to the operator's tools
	outside     sim.ActorID   // receives the replies to clients outside the simulation
	nodeSockets sim.ActorID   // receives the replies to node-to-node requests, such as RESTORE

	completer  Completer
	timeouts   ClientTimeouts                                   // nil if the client never times out
	prefetcher Prefetcher                                       // may be nil
	dialer     Dialer                                           // nil if the client does not model opening connections
	onReset    func(at sim.Time, process int, node sim.ActorID) // may be nil

	userTimeout time.Duration // see SetUserTimeout
}

func newEndpoints(nodes int) endpoints {
	e := endpoints{ingress: make([]sim.ActorID, nodes)}
	for node := range e.ingress {
		e.ingress[node] = sim.ActorID(node)
	}
	return e
}

// SetClient sets the actor that runs all client processes, and the Completer that is
// offered its replies first. If c also implements [ClientTimeouts], the network stops
// sending on connections that the client has abandoned.
func (n *Network) SetClient(client sim.ActorID, c Completer) {
	n.endpoints.client, n.endpoints.completer = client, c
	n.endpoints.timeouts, _ = c.(ClientTimeouts)
	n.endpoints.prefetcher, _ = c.(Prefetcher)
}

// SetReplyTargets sets the actors that receive replies to requests from the operator's
// tools and from nodes.
func (n *Network) SetReplyTargets(tool, nodeSockets sim.ActorID) {
	n.endpoints.tool, n.endpoints.nodeSockets = tool, nodeSockets
}

// SetOutside sets the actor that receives the replies to clients outside the simulation.
func (n *Network) SetOutside(id sim.ActorID) { n.endpoints.outside = id }

// RouteVia delivers the requests for node to another actor on the same host, such as
// its I/O threads.
func (n *Network) RouteVia(node, actor sim.ActorID) { n.endpoints.ingress[node] = actor }

// ToNode sends request m from the process named by m.Process to a node.
func (n *Network) ToNode(depart sim.Time, node sim.ActorID, ref sim.Ref, m *wire.Message) {
	m.Kind = wire.MsgRequest
	m.From = n.endpoints.client
	m.Sent = depart
	if n.faults.everFaulted {
		m.To = ownerOf(node)
		if n.intercept(depart, ref, m) {
			return
		}
	}
	n.transmitRequest(depart, node, ref, m)
}

// transmitRequest sends a request that no fault has intercepted.
func (n *Network) transmitRequest(depart sim.Time, node sim.ActorID, ref sim.Ref, m *wire.Message) {
	from, to := n.Hosts.requester(m), host(node)
	latency := n.Hosts.latency(m, forward, from, to)
	bytes := m.RequestBytes()
	n.Hosts.attribute(depart, from, to, m, bytes)
	var arrive sim.Time
	if m.Conn == 0 {
		arrive = n.transmit(depart, from, to, latency, bytes)
	} else {
		n.Clients.markUsed(node, m.Conn)
		arrive = n.transmitInOrder(newConnKey(clientConn, to, m.Conn, forward), depart, from, to, latency, bytes)
	}
	if n.Watch != nil {
		n.Watch(depart, arrive, node, m)
	}
	n.sched.Post(arrive, n.endpoints.ingress[node], ref)
}

// ToClient sends reply m from a node to the process named by m.Process. The bytes
// argument is the size of the reply, excluding any part already sent with
// SendPartialReply. ToClient returns the arrival time, or depart if the reply must be
// retransmitted.
func (n *Network) ToClient(depart sim.Time, node sim.ActorID, ref sim.Ref, m *wire.Message, bytes int64) sim.Time {
	m.From = node
	if n.faults.everFaulted && n.intercept(depart, ref, m) {
		return depart
	}
	return n.transmitReply(depart, ref, m, bytes)
}

// PrefetchReply is a hint that node will soon reply to m. It has no effect on results.
func (n *Network) PrefetchReply(node sim.ActorID, m *wire.Message) {
	if m.Conn != 0 {
		n.flights.Prefetch(uint64(newConnKey(clientConn, host(node), m.Conn, backward)))
	}
	if n.endpoints.prefetcher != nil && n.Hosts.fromClient(m) {
		n.endpoints.prefetcher.PrefetchReply(node, m)
	}
}

// SendPartialReply sends some bytes of a reply that is too large for a single write,
// and returns their arrival time.
func (n *Network) SendPartialReply(depart sim.Time, node sim.ActorID, m *wire.Message, bytes int64) sim.Time {
	from, to := host(node), n.Hosts.requester(m)
	bytes, _ = n.truncateReply(depart, from, m, bytes)
	n.Hosts.attribute(depart, from, to, m, bytes)
	return n.transmit(depart, from, to, n.Hosts.latency(m, backward, from, to), bytes)
}

// transmitReply sends a reply that no fault has intercepted.
func (n *Network) transmitReply(depart sim.Time, ref sim.Ref, m *wire.Message, bytes int64) (arrive sim.Time) {
	from, to := host(m.From), n.Hosts.requester(m)
	bytes, closedAt := n.truncateReply(depart, from, m, bytes)
	n.Hosts.attribute(depart, from, to, m, bytes)
	latency := n.Hosts.latency(m, backward, from, to)
	switch {
	case m.Conn != 0:
		arrive = n.transmitInOrder(newConnKey(clientConn, from, m.Conn, backward), depart, from, to, latency, bytes)
	case m.Command == wire.HELLO: // small enough to slip between the packets of large replies
		arrive = depart.Add(latency + n.faults.delay(from, to, false))
	default:
		arrive = n.transmit(depart, from, to, latency, bytes)
	}
	if closedAt > 0 {
		arrive = max(arrive, closedAt+1) // a truncated reply must not arrive before the timeout
	}

	switch {
	case m.Process == n.Hosts.ToolProcess():
		tool := n.endpoints.tool
		if m.IsOutside() {
			tool = n.endpoints.outside
		}
		n.sched.Post(arrive, tool, ref)
	case !n.Hosts.fromClient(m):
		n.sched.Post(arrive, n.endpoints.nodeSockets, ref)
	case closedAt == 0 && n.crashCanLose(m):
		n.holdReply(depart, arrive, ref, m)
	default:
		n.deliverReply(depart, arrive, ref, m)
	}
	return arrive
}

// deliverReply hands a reply to the client: immediately if the client can complete it
// now, and otherwise at its arrival time.
func (n *Network) deliverReply(depart, arrive sim.Time, ref sim.Ref, m *wire.Message) {
	if n.Watch != nil {
		n.Watch(depart, arrive, n.endpoints.client, m)
	}
	if n.endpoints.completer.TryComplete(arrive, m) {
		n.sched.Free(ref)
		return
	}
	n.sched.Post(arrive, n.endpoints.client, ref)
}

// truncateReply returns how many bytes of a reply leave the node before the client times
// out and closes the connection; the kernel discards the rest. If the reply is cut short,
// closedAt is the time of the close. Otherwise it is 0.
func (n *Network) truncateReply(
	depart sim.Time, node host, m *wire.Message, bytes int64,
) (sent int64, closedAt sim.Time) {
	if n.Hosts.unlimitedBandwidth || !n.canTimeOut(m) {
		return bytes, 0
	}
	deadline := n.endpoints.timeouts.Deadline(m)
	if sent, all := n.Hosts.nics[node].sendableBy(deadline, depart, bytes); !all {
		return sent, deadline
	}
	return bytes, 0
}

// Awaited reports whether the sender of request m is still waiting for the reply at the
// given time.
func (n *Network) Awaited(at sim.Time, m *wire.Message) bool {
	return !n.canTimeOut(m) || n.endpoints.timeouts.Awaits(at, m)
}

// canTimeOut reports whether the sender of request m might stop waiting for the reply.
func (n *Network) canTimeOut(m *wire.Message) bool {
	return n.endpoints.timeouts != nil && n.Hosts.fromClient(m)
}
