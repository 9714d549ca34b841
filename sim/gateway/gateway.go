// Package gateway lets clients from outside the simulation send commands to its nodes.
//
// An outside command becomes an ordinary request. It crosses the simulated network, waits for the
// main thread, costs CPU time, and can be redirected, rejected or lost. Its reply is computed when the
// node executes it. Values are not stored: reads return filler of the simulated size.
//
// The gateway has no sockets and no clock. A run is determined by its configuration and its list of
// [Input] values, so it can be replayed exactly. Package internal/teach/serve connects it to real clients.
package gateway

import (
	"cmp"
	"encoding/hex"
	"fmt"
	"maps"
	"slices"
	"strings"

	"hotslot/sim"
	"hotslot/sim/cluster"
	"hotslot/sim/migration"
	"hotslot/sim/node"
	"hotslot/sim/resp"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// Config describes how the nodes appear from outside.
type Config struct {
	Host        string   // the address that all nodes announce
	Port        int      // port of node 0; the others follow
	EpochMillis int64    // Unix time at which the run starts
	Standby     []string // open-loop workloads that send nothing until a Change starts them
}

// An Input is something that happens outside the simulation.
type Input struct {
	At   sim.Time `json:"t_ns"`
	Kind Kind     `json:"kind,omitempty"`
	Conn int      `json:"conn,omitempty"` // the caller's number for the connection, which must not be reused
	Node int      `json:"node,omitempty"` // for Open
	Args []string `json:"-"`              // for Command, its name and arguments; for Change, a description

	// ValueBytes, if not 0, is the length of the value of a SET command, which Args then leaves empty.
	ValueBytes int `json:"value_bytes,omitempty"`

	// For Change, the names of workloads. Start can also name events.
	Stop  []string `json:"stop,omitempty"`
	Start []string `json:"start,omitempty"`
}

// NewCommand returns the Input for a command, which takes over args. It keeps only the length of a value,
// because values are not stored, and it drops the arguments that may be passwords. Logs, MONITOR, SLOWLOG and error
// replies therefore cannot repeat them.
func NewCommand(conn int, args []string) Input {
	redact(args)
	in := Input{Kind: Command, Conn: conn, Args: args}
	if len(args) > 2 && strings.EqualFold(args[0], "set") {
		in.ValueBytes, args[2] = len(args[2]), ""
	}
	return in
}

// Kind is the type of an Input.
type Kind string

// The kinds of input.
const (
	Open    Kind = "open"    // a client connects
	Command Kind = "command" // a client sends a command
	Close   Kind = "close"   // a client disconnects
	Change  Kind = "change"  // the application stops some workloads and starts others
)

// An Output receives what the nodes send to outside clients.
type Output interface {
	// Reply is called once for each command, in order, with one of the types of package resp. The
	// protocol is the version of RESP that the client has chosen, 2 or 3.
	Reply(conn int, reply any, protocol int)
	// Push is called for each line of MONITOR output.
	Push(conn int, line resp.Status)
	// Closed is called when a node has closed a connection. Its remaining commands get no reply.
	Closed(conn int)
}

// An Action is a command that changed the cluster or slowed it down, or a Change.
type Action struct {
	At   sim.Time
	Node int    // -1 for a Change
	Name string // such as "CLUSTER SETSLOT", or the description of a Change
}

// A Gateway is the actor that represents all outside clients.
type Gateway struct {
	Config
	Actions []Action

	// KeySlots holds the slots in which outside clients can use key names of their own. New sets it to all slots.
	// Reducing it before Configure makes short runs several times faster.
	KeySlots *slots.Set

	// DeletedKeys holds the application's keys that outside clients have deleted or overwritten.
	DeletedKeys map[wire.Key]bool
	// DroppedKeys counts the keys that primaries have deleted since the warm-up because they lost the keys' slots.
	DroppedKeys int

	cl       *cluster.Cluster
	out      Output
	id       sim.ActorID
	keys     keyTable
	conns    map[int]*conn
	clients  map[clientKey]*client // all open connections that have sent a command
	idle     [][]uint32            // connection numbers that can be reused, by node
	crashed  []bool                // by node: its host is down
	requests map[uint32]*request   // in flight, by Message.Handle
	serial   uint32

	lastClient  int   // the latest ID in CLIENT LIST
	commandInfo []any // the reply to COMMAND
}

// A conn is an outside client's connection to a node.
type conn struct {
	id, node int
	number   uint32 // Message.Conn
	inFlight int
	closed   bool

	name             string
	protocol         int
	readonly, asking bool
	monitor          *node.Tap

	inMulti, aborted bool
	queued           [][]string // the commands after MULTI
}

// A request is a command on its way through the simulation. The message determines its
// routing and its cost.
type request struct {
	wire.Message
	g     *Gateway
	conn  *conn
	node  *node.Node
	name  string // as in INFO commandstats; "" if the command is unknown
	args  []string
	keys  []wire.KeyRef
	admin migration.AdminCommand

	clientID int // the connection's ID in CLIENT LIST, once the node has executed the command

	reply   any
	execute func(at sim.Time) any // if not nil, computes the reply when the node executes the command
	finish  func() any            // if not nil, computes it when the node's reply arrives
	results *[]any                // for the commands of a transaction, collects their replies
}

// New returns a gateway. Call Configure with the configuration of a cluster that has hash slots and
// a cluster bus, and then Attach with the cluster.
func New(c Config, out Output) *Gateway {
	return &Gateway{Config: c, out: out, conns: map[int]*conn{}, clients: map[clientKey]*client{},
		requests: map[uint32]*request{}, DeletedKeys: map[wire.Key]bool{},
		KeySlots: slots.SingleOwner(0).Owned(0)}
}

// Configure prepares c for outside commands, and adds keys that they can create.
func (g *Gateway) Configure(c *cluster.Config) {
	c.Outside = true
	g.keys.addSpareKeys(&c.Keys, g.KeySlots)
}

// Attach connects g to a cluster that has not started.
func (g *Gateway) Attach(cl *cluster.Cluster) {
	g.commandInfo = commandInfo(cl.Config.Version)
	g.cl, g.id = cl, cl.Sched.Register(g)
	g.idle, g.crashed = make([][]uint32, len(cl.Nodes)), make([]bool, len(cl.Nodes))
	cl.Net.SetOutside(g.id)
	env := cl.Nodes[0].Shared()
	h := hooks{g, env.Lists, env.Orders}
	env.Lists, env.Orders, env.Outside, env.EpochMillis = h, h, h, g.EpochMillis
	for i := range cl.Nodes {
		env.Gossip.Names[i].Host, env.Gossip.Names[i].Port = g.Host, g.Port+i
	}
	cl.Client.SetStopped(g.Standby, true)
	cl.Observe(g.onEvent)
}

// Address returns the host and port of a node.
func (g *Gateway) Address(node int) string { return fmt.Sprintf("%s:%d", g.Host, g.Port+node) }

// Refuses reports whether a node's host refuses connections because the process is not running. A
// crashed host does not refuse them; it stays silent.
func (g *Gateway) Refuses(node int) bool { return !g.cl.Nodes[node].Up() && !g.crashed[node] }

// Pending returns the number of commands that are waiting for a reply.
func (g *Gateway) Pending() int { return len(g.requests) }

// Apply advances the simulation to in.At and applies in. It ignores an input for a closed
// connection. It returns the errors of [cluster.Cluster.RunUntil].
func (g *Gateway) Apply(in Input) error {
	if err := g.cl.RunUntil(in.At); err != nil {
		return err
	}
	switch c := g.conns[in.Conn]; {
	case in.Kind == Change && len(in.Args) == 1:
		g.cl.Client.SetStopped(in.Stop, true)
		g.cl.Client.SetStopped(in.Start, false)
		g.cl.Faults.Start(in.Start)
		g.Actions = append(g.Actions, Action{g.cl.Sched.Now(), -1, in.Args[0]})
	case in.Kind == Open && c == nil && in.Node >= 0 && in.Node < len(g.cl.Nodes):
		c = &conn{id: in.Conn, node: in.Node, protocol: 2}
		if idle := g.idle[c.node]; len(idle) > 0 {
			c.number, g.idle[c.node] = idle[len(idle)-1], idle[:len(idle)-1]
		} else {
			c.number = g.cl.Caller.NewConn()
		}
		g.conns[c.id] = c
	case in.Kind == Command && c != nil && len(in.Args) > 0:
		if in.ValueBytes > 0 && len(in.Args) > 2 {
			in.Args[2] = strings.Repeat("x", min(in.ValueBytes, maxReplyBytes))
		}
		g.submit(c, in.Args)
	case in.Kind == Close && c != nil:
		g.close(c)
	}
	return nil
}

func (g *Gateway) close(c *conn) {
	c.closed = true
	delete(g.conns, c.id)
	delete(g.clients, clientKey{number: c.number})
	if c.inFlight == 0 {
		g.idle[c.node] = append(g.idle[c.node], c.number)
	}
	if c.monitor != nil {
		c.monitor.Until = 0
		g.cl.Nodes[c.node].AddMonitors(-1)
	}
}

// onEvent closes the connections of a process that has ended, and counts dropped keys.
func (g *Gateway) onEvent(e wire.Event) {
	switch e.Kind {
	case wire.EventKeysDropped:
		if e.At >= g.cl.Span.From && g.cl.Nodes[e.Node].GossipState().IsPrimary() {
			g.DroppedKeys += int(e.A)
		}
	case wire.EventHostCrash:
		g.crashed[e.Node] = true
	case wire.EventKill, wire.EventRestart:
		g.crashed[e.Node] = false
		maps.DeleteFunc(g.clients, func(_ clientKey, c *client) bool { return c.node == int(e.Node) })
		for _, id := range slices.Sorted(maps.Keys(g.conns)) {
			if c := g.conns[id]; c.node == int(e.Node) {
				g.close(c)
				g.out.Closed(id)
			}
		}
	}
}

// send puts r on the network. Requests with the same serial number travel together.
func (g *Gateway) send(r *request, serial uint32) {
	g.serial++
	g.requests[g.serial] = r
	r.conn.inFlight++
	now := g.cl.Sched.Now()
	ref, m := g.cl.Sched.New()
	*m = r.Message
	m.ID, m.Part, m.Process = wire.NewOpID(wire.ControlWorkload, uint64(serial)), wire.OutsidePart,
		g.cl.Net.Hosts.ToolProcess()
	m.Start, m.FirstSent, m.Handle, m.Conn, m.Next = now, now, g.serial, r.conn.number, ref
	g.cl.Net.ToNode(now, r.node.ID(), ref, m)
}

// Wake passes on the replies that have arrived. The scheduler calls it.
func (g *Gateway) Wake(sim.Time) {
	sched := g.cl.Sched
	for ref, m, _ := sched.Take(g.id); m != nil; ref, m, _ = sched.Take(g.id) {
		r := g.requests[m.Handle]
		delete(g.requests, m.Handle)
		r.conn.inFlight--
		if !r.conn.closed {
			g.deliver(r, m)
		}
		sched.Free(ref)
	}
}

func (g *Gateway) deliver(r *request, m *wire.Message) {
	switch {
	case m.Status == wire.ConnectionError:
		g.close(r.conn)
		g.out.Closed(r.conn.id)
		return
	case m.Status != wire.OK:
		r.reply = resp.Error(m.Status.Text(m.Slot, g.Address(int(m.To))))
	case r.finish != nil:
		r.reply = r.finish()
	}
	if _, failed := r.reply.(resp.Error); !failed && commands[r.name].flags&action != 0 {
		g.Actions = append(g.Actions, Action{g.cl.Sched.Now(), r.conn.node, displayName(r.name)})
	}
	if r.results != nil {
		*r.results = append(*r.results, r.reply)
		return
	}
	g.out.Reply(r.conn.id, r.reply, r.conn.protocol)
}

func (g *Gateway) nodeID(node int) string {
	return hex.EncodeToString(g.cl.Nodes[0].Shared().Gossip.Names[node].ID[:])
}

// hooks gives the nodes the contents of outside commands, and leaves other commands to the
// embedded sources.
type hooks struct {
	g *Gateway
	node.KeyLister
	node.OrderSource
}

func (h hooks) Keys(m *wire.Message) []wire.KeyRef {
	if m.IsOutside() {
		return h.g.requests[m.Handle].keys
	}
	return h.KeyLister.Keys(m)
}

func (h hooks) Command(m *wire.Message) *migration.AdminCommand {
	if m.IsOutside() {
		return &h.g.requests[m.Handle].admin
	}
	return h.OrderSource.Command(m)
}

func (h hooks) Describe(m *wire.Message) (name string, args []string) {
	r := h.g.requests[m.Handle]
	return r.name, r.args
}

func (h hooks) Execute(at sim.Time, node sim.ActorID, m *wire.Message) {
	if m.Command == wire.INCR || m.Command.Overwrites() {
		h.g.keys.counters.Put(m.Key, m.Command == wire.INCR)
	}
	if !m.IsOutside() {
		h.g.recordCommand(at, int(node), m).command = h.g.cl.Config.Costs.CommandName(m.Command)
		return
	}
	r := h.g.requests[m.Handle]
	if !r.conn.closed {
		c := h.g.recordCommand(at, int(node), m)
		c.name, c.command = r.conn.name, cmp.Or(r.name, "null")
		r.clientID = c.id
	}
	if m.Command.Deletes() || m.Command.Overwrites() {
		r.recordDeletedKeys(at)
	}
	if r.execute != nil {
		r.reply = r.execute(at)
	}
}
