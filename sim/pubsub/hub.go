// Package pubsub models subscribers and the work that nodes do for them (pubsub.c).
//
// A subscriber is a client process with one connection to each node on which it has a
// subscription. In a cluster, a classic subscriber (SUBSCRIBE) picks any node, because the
// cluster bus carries each message to all of them. A sharded subscriber (SSUBSCRIBE), and
// any subscriber outside a cluster, uses the primary that owns the channel's slot.
//
// A node copies each message into the output buffer of every subscriber, and writes each
// buffer once at the end of the event loop cycle. Messages that are published in the same
// cycle therefore share a system call, which costs far more than the copy. What the socket
// does not take stays in the buffer, until client-output-buffer-limit closes the connection.
//
// Delivery is at most once. A message is lost to a subscriber if it is in the buffer when
// the connection closes, if it is published while the subscriber is resubscribing, or if it
// never reaches the subscriber's node.
//
// # Limitations
//
// The model leaves out the CPU time of SUBSCRIBE and of the subscribers themselves, random
// packet loss and client crashes. Subscribers do not count toward maxclients, and their
// subscriptions never change except to follow a failure or a slot.
package pubsub

import (
	"time"

	"hotslot/sim"
	"hotslot/sim/clientstats"
	"hotslot/sim/cost"
	"hotslot/sim/network"
	"hotslot/sim/outbuf"
	"hotslot/sim/serverstats"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// Env holds the run's settings and dependencies for a [Hub].
type Env struct {
	Sched   *sim.Scheduler[wire.Message]
	Net     *network.Network
	Costs   *cost.Model
	Meter   *serverstats.Meter
	Cluster Cluster
	Seed    uint64
	Limit   Limit

	Processes    int          // client processes
	Nodes        int          // all nodes, including those that are added later
	InitialNodes int          // nodes that run from the start
	Owners       *slots.Table // initial owner of each slot
	Broadcast    bool         // the cluster bus carries PUBLISH to every node
	Faults       bool         // nodes or links may fail, so subscribers have to ping
}

// A Cluster provides the node state that subscribers depend on.
type Cluster interface {
	// Awake reports whether the node's process is running and not paused.
	Awake(node slots.Owner) bool

	// Owner returns the primary that serves slot according to node, or slots.None.
	Owner(node slots.Owner, slot slots.Slot) slots.Owner

	// Output returns the output buffers of the node's clients.
	Output(node slots.Owner) *outbuf.Buffers
}

// Stats counts the published messages by outcome. Each message counts once for
// every subscriber of its channel. The counts include the warm-up unless noted otherwise.
type Stats struct {
	Expected int64 // messages that a node accepted from a publisher
	Written  int64 // messages written to a socket
	Unread   int64 // written messages that are still unread at the end of the run
	Buffered int64 // messages in output buffers

	// Delivered counts the messages read in the measurement window.
	Delivered int64

	// Latency holds the time from when a publisher was due to send a message until a
	// subscriber reads it, for messages that are read after the warm-up.
	Latency clientstats.Window

	Overflows     int64    // connections closed by client-output-buffer-limit
	FirstOverflow Overflow // the first connection closed by the limit
}

// An Overflow describes a connection that client-output-buffer-limit has closed.
type Overflow struct {
	At       sim.Time
	Node     slots.Owner
	Messages int64 // messages that the node had accepted for the connection
	Hard     bool  // the buffer reached the hard limit rather than the soft one
}

// A Hub holds the subscribers of a run and their connections to all nodes.
type Hub struct {
	Stats Stats

	env      Env
	class    outbuf.Class
	groups   []*group
	servers  []server // by node
	patterns int      // patterns on each node

	id       sim.ActorID
	retries  []retry  // sorted by time
	nextPing sim.Time // sim.Never if subscribers do not ping
	random   sim.Stream
	draws    uint64
	writes   uint64 // number of writes so far; selects each write's random latency
}

// New subscribes to the topics and registers the Hub with the scheduler.
func New(env Env, topics []Topic) *Hub {
	h := &Hub{env: env, servers: make([]server, env.Nodes), nextPing: sim.Never,
		random: sim.NewStream(env.Seed, "pubsub")}
	h.id = env.Sched.Register(h)
	skew := time.Duration(sim.Below(h.draw(), int(time.Second))) // offset of the servers' wall clock within its second
	h.class = outbuf.Class{Category: serverstats.FanOut, Pushed: true,
		Hard: env.Limit.HardBytes, Soft: env.Limit.SoftBytes, SoftTime: env.Limit.PubSubSoftTime,
		// server.unixtime
		Clock: func(at sim.Time) sim.Time { return at.Add(skew) / sim.Time(time.Second) * sim.Time(time.Second) }}
	for _, t := range topics {
		if t.Command == wire.PUBLISH {
			h.patterns += t.Patterns
		}
		if t.Subscribers > 0 {
			h.groups = append(h.groups, newGroup(t, &env))
		}
	}
	for node := range h.servers {
		h.servers[node].buffers = env.Cluster.Output(slots.Owner(node))
	}
	if env.Faults {
		h.nextPing = sim.Time(pingPeriod)
		h.setAlarm()
	}
	return h
}

func (h *Hub) draw() uint64 {
	h.draws++
	return h.random.At(h.draws)
}

// Publish returns the message that PUBLISH or SPUBLISH command m publishes. The caller must
// pass it to [Hub.Deliver] on each node that it reaches, starting with its own.
func (h *Hub) Publish(m *wire.Message) wire.Publication {
	p := wire.NewPublication(m)
	for _, g := range h.groups {
		if g.covers(&p) {
			p.Undelivered += int32(g.Subscribers)
		}
	}
	h.Stats.Expected += int64(p.Undelivered)
	return p
}
