package node

import (
	"cmp"
	"fmt"
	"slices"
	"testing"
	"time"

	"hotslot/internal/scenario/schema"
	"hotslot/sim"
	"hotslot/sim/cost"
	"hotslot/sim/gossip"
	"hotslot/sim/keyspace"
	"hotslot/sim/migration"
	"hotslot/sim/network"
	"hotslot/sim/replication"
	"hotslot/sim/sentinel"
	"hotslot/sim/serverstats"
	"hotslot/sim/slots"
	"hotslot/sim/versions"
	"hotslot/sim/wire"
)

// A setup describes the nodes and the network of a test.
type setup struct {
	Config
	costs       cost.Model
	version     string // if empty, every version-dependent rule is off
	seed        uint64
	shards      int // if nonzero, the nodes form a cluster with a bus
	replicas    int // per primary
	sentinels   int
	timers      bool
	network     network.Config
	duration    time.Duration
	waitTimeout time.Duration
	edit        func(*Shared) // called before the nodes are created
}

const (
	us = sim.Time(time.Microsecond)
	ms = sim.Time(time.Millisecond)

	oneWay = 100 * time.Microsecond

	// Tests that call withKeys have keyCount keys of valueBytes each, all in slot 0.
	keyCount   = 100
	valueBytes = 100
)

// bare returns a primary without timers on a network without latency.
func bare(costs cost.Model) setup { return setup{costs: costs, duration: time.Second} }

// standalone returns a primary with timers and default settings. All its CPU costs are zero.
func standalone(version string) setup {
	return setup{Config: schema.Default[Config](), version: version, seed: 1, timers: true,
		network: network.Config{Latency: sim.Constant(oneWay)}, duration: time.Second}
}

// clustered returns a cluster of three shards. Node 0 owns slot 0, which holds all keys.
func clustered(version string, replicas int) setup {
	s := standalone(version)
	s.shards, s.replicas, s.duration = 3, replicas, 10*time.Second
	s.costs, _, _ = cost.Profile("redis-7.0.15")
	s.ReplDisklessSyncDelay = 0
	return s.withKeys(nil)
}

// withKeys returns s with a data set. If edit is not nil, it can modify the keys.
func (s setup) withKeys(edit func(*keyspace.Keys)) setup {
	s.edit = func(env *Shared) {
		data := keyspace.Dataset{Count: keyCount, Slots: make([]slots.Slot, keyCount),
			Values: slices.Repeat([]uint32{valueBytes}, keyCount)}
		env.Keys = &keyspace.Keys{Dataset: data, Costs: &env.Costs.Costs, Memory: env.Memory, SlotsMove: s.shards > 0,
			Index: keyspace.NewIndex(data.Slots, data.Values, slots.Even(max(1, s.shards)))}
		if edit != nil {
			edit(env.Keys)
		}
	}
	return s
}

// A harness runs nodes and plays the roles of client, admin tool and observer.
type harness struct {
	*Shared
	t         testing.TB
	id        sim.ActorID
	nodes     []*Node
	sentinels []*Sentinel
	end       sim.Time

	actions []action // sorted by time once the run has started
	faults  []int
	orders  []*migration.AdminCommand
	lists   map[uint32][]wire.KeyRef // keys of multi-key requests, by Message.Handle
	conns   uint32

	requests uint32
	replies  []reply
	events   []wire.Event
	resyncs  int

	// Transcripts for the golden tests.
	log, applied []logLine
	quiet        bool // leave successful replies out of log
}

type action struct {
	at sim.Time
	do func(now sim.Time)
}

type reply struct {
	wire.Message
	at sim.Time // time of arrival at the client
}

type logLine struct {
	at   sim.Time
	text string
}

func newHarness(t testing.TB, s setup) *harness {
	shards := max(1, s.shards)
	servers := shards * (1 + s.replicas)
	sched := sim.NewScheduler[wire.Message]()
	h := &harness{t: t, end: sim.Time(s.duration), lists: map[uint32][]wire.KeyRef{}, conns: 1000}
	h.Shared = &Shared{
		Config: &s.Config, Costs: &s.costs, Seed: s.seed, Timers: s.timers, WaitTimeout: s.waitTimeout,
		Sched: sched, Net: network.New(sched, s.network, 1, servers+s.sentinels, 1), Processes: 1,
		Meter: serverstats.New(0, h.end, time.Second, keyCount), Observer: h, Lists: keyLists(h.lists), Orders: h,
	}
	h.Net.Clients.Maxclients = s.Maxclients
	if s.version != "" {
		var ok bool
		if h.Behavior, _, ok = versions.Lookup(s.version); !ok {
			t.Fatalf("unknown version %q", s.version)
		}
	}
	if s.shards > 0 {
		h.enableBus(shards, servers)
	}
	if s.sentinels > 0 {
		h.Standalone = true
		h.Sentinels = &sentinel.Env{Config: schema.Default[sentinel.Config](), Seed: s.seed, Servers: servers}
		h.Sentinels.Sentinels = s.sentinels
	}
	if s.edit != nil {
		s.edit(h.Shared)
	}
	for id := range servers {
		if id < shards {
			h.nodes = append(h.nodes, New(h.Shared, slots.Owner(id), slots.Even(shards)))
		} else {
			h.nodes = append(h.nodes, NewReplica(h.Shared, h.nodes[id%shards]))
		}
	}
	for range s.sentinels {
		h.sentinels = append(h.sentinels, NewSentinel(h.Shared))
	}
	h.id = sched.Register(h)
	h.Net.SetClient(h.id, h)
	h.Net.SetReplyTargets(h.id, NewSockets(sched, h.nodes).ID())
	var dbs []*keyspace.DB
	for _, n := range h.nodes {
		n.StartIOThreads()
		dbs = append(dbs, n.DB())
	}
	if s.Maxmemory > 0 {
		keyspace.Fill(dbs, h.nodes[0].SlotMap(), dbs[0].RequiredMemory())
	}
	return h
}

func (h *harness) enableBus(shards, servers int) {
	h.Gossip = &gossip.Env{Config: schema.Default[gossip.Config](), Behavior: h.Behavior, Seed: h.Seed}
	h.Gossip.NodeTimeout = time.Second
	h.Layout = &gossip.Layout{Slots: slots.Even(shards), Epochs: make([]uint64, servers), Offset: replication.PingBytes}
	for id := range servers {
		name := gossip.Name{Host: fmt.Sprintf("10.0.0.%d", id+1), Port: 6379}
		name.ID[0] = byte(id + 1)
		h.Gossip.Names = append(h.Gossip.Names, name)
		h.Layout.PrimaryOf = append(h.Layout.PrimaryOf, slots.Owner(id%shards))
		if id < shards {
			h.Layout.Epochs[id] = uint64(id + 1)
		}
	}
}

// send sends request m to a node at the given time and returns the request's number.
// keys, if given, are the keys of a multi-key command.
func (h *harness) send(at sim.Time, node int, m wire.Message, keys ...wire.Key) uint32 {
	m.Handle, m.ID, m.Keys = h.requests, wire.NewOpID(0, uint64(h.requests)), uint16(max(1, len(keys)))
	h.requests++
	for _, key := range keys {
		m.Key = keys[0]
		h.lists[m.Handle] = append(h.lists[m.Handle], wire.KeyRef{Key: key, Slot: m.Slot})
	}
	ref, sent := h.Sched.New()
	*sent = m
	h.Net.ToNode(at, sim.ActorID(node), ref, sent)
	return m.Handle
}

// do sends a request, advances the clock until the reply has arrived, and returns the reply.
func (h *harness) do(node int, m wire.Message, keys ...wire.Key) reply {
	h.t.Helper()
	return h.await(h.send(h.Sched.Now(), node, m, keys...))
}

// await advances the clock until the reply to a request has arrived, and returns the reply.
func (h *harness) await(request uint32) reply {
	h.t.Helper()
	for ; h.Sched.Now() < h.end; h.advance(time.Millisecond) {
		for _, r := range h.replies {
			if r.Handle == request && !r.unsolicited() && r.at <= h.Sched.Now() {
				return r
			}
		}
	}
	h.t.Fatalf("no reply to request %d", request)
	return reply{}
}

func (r *reply) unsolicited() bool {
	return r.Command == wire.INVALIDATE || r.Flags&wire.FlagPushed != 0
}

// expect sends a request and checks the status of its reply.
func (h *harness) expect(want wire.Status, node int, m wire.Message, keys ...wire.Key) reply {
	h.t.Helper()
	r := h.do(node, m, keys...)
	if r.Status != want {
		h.t.Errorf("%v on node %d: got %v, want %v", m.Command, node, r.Status, want)
	}
	return r
}

// sendOrder sends an admin tool's command and returns the request's number. The node
// stores its answer in o.
func (h *harness) sendOrder(node int, o *migration.AdminCommand) uint32 {
	h.orders = append(h.orders, o)
	o.To = slots.Owner(node)
	return h.send(h.Sched.Now(), node, wire.Message{Command: o.Command, Slot: o.Slot,
		Process: h.Net.Hosts.ToolProcess(), Part: uint16(len(h.orders) - 1)})
}

// order runs an admin tool's command and returns the answer.
func (h *harness) order(node int, o migration.AdminCommand) migration.AdminReply {
	h.t.Helper()
	h.await(h.sendOrder(node, &o))
	return o.Reply
}

// at schedules do. It must be called before run.
func (h *harness) at(at sim.Time, do func(now sim.Time)) {
	h.actions = append(h.actions, action{at, do})
}

// run runs the scheduled actions and the simulation to the end.
func (h *harness) run() {
	slices.SortStableFunc(h.actions, func(a, b action) int { return cmp.Compare(a.at, b.at) })
	if len(h.actions) > 0 {
		h.Sched.SetAlarm(h.id, max(0, h.actions[0].at))
	}
	h.Sched.Run(h.end)
}

func (h *harness) advance(d time.Duration) { h.Sched.Run(h.Sched.Now().Add(d)) }

// isolate cuts the network between one node and all other nodes until heal is called.
func (h *harness) isolate(node int) {
	a, b := make([]bool, len(h.nodes)), make([]bool, len(h.nodes))
	for i := range h.nodes {
		a[i], b[i] = i == node, i != node
	}
	cut := network.Fault{A: network.Side{Nodes: a}, B: network.Side{Nodes: b}, Cut: true}
	h.faults = append(h.faults, h.Net.AddFault(cut))
}

func (h *harness) heal() {
	for _, fault := range h.faults {
		h.Net.RemoveFault(fault)
	}
}

// count returns the number of events of the given kind.
func (h *harness) count(kind wire.EventKind) (n int) {
	for _, e := range h.events {
		if e.Kind == kind {
			n++
		}
	}
	return n
}

// checkNoLeaks checks that every allocated message is held by the scheduler, the network
// or a node.
func (h *harness) checkNoLeaks() {
	h.t.Helper()
	found := h.Net.Bus.Queued()
	h.Sched.Pending(func(sim.ActorID, sim.Time, *wire.Message) { found++ })
	for _, n := range h.nodes {
		n.EachHeldMessage(func(*wire.Message) { found++ })
	}
	if found != h.Sched.InUse() {
		h.t.Errorf("%d messages are allocated, but %d are accounted for", h.Sched.InUse(), found)
	}
}

// Wake receives the replies to the admin tool and runs the actions that are due.
func (h *harness) Wake(now sim.Time) {
	for {
		ref, m, _ := h.Sched.Take(h.id)
		if m == nil {
			break
		}
		h.TryComplete(now, m)
		h.Sched.Free(ref)
	}
	for len(h.actions) > 0 && h.actions[0].at <= now {
		do := h.actions[0].do
		h.actions = h.actions[1:]
		do(now)
	}
	if len(h.actions) > 0 {
		h.Sched.SetAlarm(h.id, h.actions[0].at)
	}
}

func (h *harness) TryComplete(at sim.Time, m *wire.Message) bool {
	h.replies = append(h.replies, reply{*m, at})
	if m.Status != wire.OK || !h.quiet {
		note := ""
		if m.Flags&wire.FlagUnreplicated != 0 {
			note = ", WAIT timed out"
		}
		h.logf(at, "client: op %d %v on node %d  %v%s", m.Handle, m.Command, m.From, m.Status, note)
	}
	return true
}

func (h *harness) Command(m *wire.Message) *migration.AdminCommand { return h.orders[m.Part] }

func (h *harness) NewConn() uint32 {
	h.conns++
	return h.conns
}

type keyLists map[uint32][]wire.KeyRef

func (l keyLists) Keys(m *wire.Message) []wire.KeyRef { return l[m.Handle] }

func (h *harness) logf(at sim.Time, format string, args ...any) {
	h.log = append(h.log, logLine{at, fmt.Sprintf(format, args...)})
}

func (h *harness) Happened(e wire.Event) {
	h.events = append(h.events, e)
	text := fmt.Sprintf("node %d: %v", e.Node, e.Kind)
	if e.About != slots.None {
		text += fmt.Sprintf(" about node %d", e.About)
	}
	if e.Reason != wire.NoReason {
		text += fmt.Sprintf(", %v", e.Reason)
	}
	if e.A != 0 {
		text += fmt.Sprintf(" (%d)", e.A)
	}
	h.logf(e.At, "%s", text)
}

func (h *harness) Applied(node sim.ActorID, offset uint64) {
	h.applied = append(h.applied,
		logLine{h.Sched.Now(), fmt.Sprintf("replica %d applies up to offset %d", node, offset)})
}

func (h *harness) Unacknowledged(node sim.ActorID, _ wire.Key, m *wire.Message) {
	offset := m.Offset
	h.logf(h.Sched.Now(), "node %d: write at offset %d is never acknowledged", node, offset)
}

func (h *harness) Promoted(at sim.Time, node sim.ActorID) {
	h.logf(at, "node %d: promoted at offset %d", node, h.nodes[node].Offset())
}

func (h *harness) Resynced(at sim.Time, node, from sim.ActorID) {
	h.resyncs++
	h.logf(at, "node %d: adopts the history of node %d", node, from)
}

func (h *harness) Erased(at sim.Time, node sim.ActorID) { h.logf(at, "node %d: data erased", node) }

func (*harness) Wrote(sim.Time, sim.ActorID, wire.Key, *wire.Message)          {}
func (*harness) Read(sim.Time, sim.ActorID, wire.OpID, wire.Key)               {}
func (*harness) Copied(sim.Time, sim.ActorID, wire.Key, uint32) uint32         { return 1 }
func (*harness) Restored(sim.Time, sim.ActorID, wire.Key, uint64, sim.ActorID) {}
func (*harness) Removed(sim.Time, sim.ActorID, wire.Key, uint64)               {}
func (*harness) Snapshot(sim.ActorID, sim.ActorID)                             {}
func (*harness) LinkClosed(sim.ActorID, replication.ClosedConn)                {}
func (*harness) Occupied(sim.Time, sim.ActorID)                                {}

var (
	get = wire.Message{Command: wire.GET, Size: valueBytes}
	set = wire.Message{Command: wire.SET, Size: valueBytes}
)

// withFlags returns m with the given flags added.
func withFlags(m wire.Message, flags wire.Flags) wire.Message {
	m.Flags |= flags
	return m
}

func (*harness) Invalidated(sim.Time, wire.Key) {}
