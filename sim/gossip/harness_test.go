package gossip

import (
	"cmp"
	"encoding/binary"
	"slices"
	"time"

	"hotslot/internal/scenario/schema"
	"hotslot/sim"
	"hotslot/sim/slots"
	"hotslot/sim/versions"
	"hotslot/sim/wire"
)

// A world is a test cluster: a set of States connected by a bus with fixed latency. Links
// deliver in order. Packets held up by a partition arrive when it heals, provided that their
// link still exists.
type world struct {
	env     *Env
	nodes   []*State
	facts   []ReplStatus
	down    []bool
	lost    []bool // the host is down, so connections time out instead of being refused
	frozen  []bool
	inbox   [][]event // events waiting for each frozen node
	side    []int     // each node's side of the partition
	held    []event
	holding func(event) bool // selects the packets to keep back until release; may be nil
	kept    []event
	delay   time.Duration
	queue   []event // sorted by time
	now     sim.Time
	out     Out
	events  []wire.Event
	actions []Action
	ticks   sim.Stream
	ticked  []uint64
	bytes   int64
	dials   int
}

// An event is a scheduled tick, event loop cycle, packet arrival or connection event.
type event struct {
	at     sim.Time
	kind   eventKind
	from   slots.Owner
	to     slots.Owner
	link   uint8
	back   bool
	packet *Packet
}

type eventKind uint8

const (
	tick eventKind = iota
	cycle
	arrive
	dial
	connected
	refused
	closed
)

// failer is the subset of methods shared by testing.TB and rapid.T.
type failer interface {
	Fatalf(format string, args ...any)
}

// newWorld returns a healthy cluster with the given number of replicas per primary, plus spare
// nodes that have not joined it.
func newWorld(t failer, version string, seed uint64, primaries, replicas, spare int, c Config) *world {
	behavior, _, ok := versions.Lookup(version)
	if !ok {
		t.Fatalf("unknown version %q", version)
	}
	n := primaries*(1+replicas) + spare
	w := &world{
		env:    &Env{Config: c, Behavior: behavior, Seed: seed},
		facts:  make([]ReplStatus, n),
		down:   make([]bool, n),
		lost:   make([]bool, n),
		frozen: make([]bool, n),
		inbox:  make([][]event, n),
		side:   make([]int, n),
		delay:  100 * time.Microsecond,
		ticks:  sim.NewStream(seed, "test/ticks"),
		ticked: make([]uint64, n),
	}
	layout := &Layout{Slots: slots.Even(primaries), Epochs: make([]uint64, n)}
	for i := range n {
		var name Name
		binary.BigEndian.PutUint64(name.ID[:], sim.NewStream(seed, "test/ids").At(uint64(i)))
		name.Host, name.Port = "127.0.0.1", 7000+i
		w.env.Names = append(w.env.Names, name)
		primaryID := slots.Owner(i)
		switch {
		case i < primaries:
			layout.Epochs[i] = uint64(i) + 1
		case i < n-spare:
			primaryID = slots.Owner((i - primaries) / replicas)
		default:
			primaryID = slots.None
		}
		layout.PrimaryOf = append(layout.PrimaryOf, primaryID)
		w.facts[i].LinkUp = i >= primaries && i < n-spare
	}
	for i := range n {
		w.nodes = append(w.nodes, New(w.env, slots.Owner(i), layout))
		phase := time.Duration(sim.Below(w.ticks.Sub(i).At(0), int(100*time.Millisecond)))
		w.after(phase, event{kind: tick, to: slots.Owner(i)})
	}
	return w
}

// after schedules e after delay d. Events with the same time run in the order they were
// scheduled.
func (w *world) after(d time.Duration, e event) {
	e.at = w.now.Add(d)
	i, _ := slices.BinarySearchFunc(w.queue, e.at, func(other event, at sim.Time) int {
		return cmp.Or(cmp.Compare(other.at, at), -1)
	})
	w.queue = slices.Insert(w.queue, i, e)
}

// run advances the simulation to the given time.
func (w *world) run(until time.Duration) {
	for len(w.queue) > 0 && w.queue[0].at <= sim.Time(until) {
		e := w.queue[0]
		w.queue, w.now = w.queue[1:], e.at
		w.handle(e)
	}
	w.now = sim.Time(until)
}

func (w *world) handle(e event) {
	to := e.to
	if e.kind == tick { // like serverCron, drift by about half a millisecond per tick
		w.ticked[to]++
		drift := sim.Below(w.ticks.Sub(int(to)).At(w.ticked[to]), int(1160*time.Microsecond))
		w.after(100*time.Millisecond+time.Duration(drift), e)
	}
	switch {
	case w.down[to] && e.kind != dial:
		if e.kind == arrive {
			w.env.Release(e.packet)
		}
	case e.kind >= arrive && e.kind != refused && w.side[e.from] != w.side[to]:
		w.held = append(w.held, e)
	case e.kind == arrive && w.holding != nil && w.holding(e):
		w.kept = append(w.kept, e)
	case w.frozen[to]:
		if e.kind != tick {
			w.inbox[to] = append(w.inbox[to], e)
		}
	default:
		w.deliver(e)
	}
}

// deliver passes e to its destination node.
func (w *world) deliver(e event) {
	s := w.nodes[e.to]
	switch e.kind {
	case tick:
		w.call(e.to, func(f *ReplStatus, out *Out) { s.Tick(w.now, f, out) })
	case cycle:
		if s.Pending() {
			w.call(e.to, func(*ReplStatus, *Out) {})
		}
	case arrive:
		if w.isLinked(e) {
			w.call(e.to, func(f *ReplStatus, out *Out) { s.Receive(w.now, e.packet, e.link, e.back, f, out) })
		}
		w.env.Release(e.packet)
	case dial:
		if gen, exists := w.nodes[e.from].Link(e.to); !exists || gen != e.link || w.down[e.from] {
			return
		}
		answer := connected
		if w.down[e.to] {
			answer = refused
		}
		if w.lost[e.to] {
			w.after(time.Second, e) // the kernel retransmits the SYN
		} else {
			w.after(w.delay, event{kind: answer, from: e.to, to: e.from, link: e.link})
		}
	case connected:
		w.call(e.to, func(f *ReplStatus, out *Out) { s.Connected(w.now, e.from, e.link, f, out) })
	case closed:
		w.call(e.to, func(f *ReplStatus, out *Out) { s.Closed(w.now, e.from, out) })
	case refused:
		w.call(e.to, func(f *ReplStatus, out *Out) { s.Refused(w.now, e.from, e.link, out) })
	}
}

// isLinked reports whether the link that carries e still exists.
func (w *world) isLinked(e event) bool {
	primaryID, peer := e.from, e.to
	if e.back {
		primaryID, peer = e.to, e.from
	}
	gen, exists := w.nodes[primaryID].Link(peer)
	return exists && gen == e.link && !w.down[primaryID]
}

// call runs do on node i, finishes the event loop cycle, and performs the resulting actions
// and sends.
func (w *world) call(i slots.Owner, do func(*ReplStatus, *Out)) {
	s, f := w.nodes[i], &w.facts[i]
	if f.LinkUp {
		primaryID := s.PrimaryOf(i)
		if primaryID != slots.None && !w.down[primaryID] && !w.frozen[primaryID] && w.side[primaryID] == w.side[i] {
			f.LastIO = w.now
		}
	}
	w.out.Reset()
	do(f, &w.out)
	if s.Pending() {
		s.BeforeSleep(w.now, f, &w.out)
		if s.Pending() && len(w.out.Send) > 0 {
			w.after(10*time.Microsecond, event{kind: cycle, to: i}) // a writable socket wakes the event loop
		}
	}
	w.events = append(w.events, w.out.Events...)
	for _, a := range w.out.Actions {
		w.actions = append(w.actions, a)
		switch a.Kind {
		case Connect:
			w.dials++
			w.after(w.delay, event{kind: dial, from: i, to: a.Node, link: a.Link})
		case CloseInbound:
			w.after(w.delay, event{kind: closed, from: i, to: a.Node})
		case Promote:
			f.LinkUp = false
		case Follow:
			f.LinkUp, f.LastIO = true, w.now
			f.Offset = w.facts[a.Node].Offset
		}
	}
	for _, o := range w.out.Send {
		w.bytes += w.env.Bytes(o.Packet)
		w.after(w.delay, event{kind: arrive, from: i, to: o.To, link: o.Link, back: o.Back, packet: o.Packet})
	}
}

// kill kills node i's process, which resets its connections.
func (w *world) kill(i int) {
	w.down[i], w.frozen[i] = true, false
	w.inbox[i] = nil
	w.closeLinks(i)
}

// closeLinks notifies all live nodes that their links to node i have closed.
func (w *world) closeLinks(i int) {
	for j := range w.nodes {
		if j != i && !w.down[j] {
			w.call(slots.Owner(j), func(f *ReplStatus, out *Out) { w.nodes[j].Closed(w.now, slots.Owner(i), out) })
		}
	}
}

// lose crashes node i's host, so that it goes silent without closing its connections.
func (w *world) lose(i int) { w.down[i], w.lost[i], w.frozen[i], w.inbox[i] = true, true, false, nil }

// restart restarts node i from its nodes.conf. If its host had crashed, the rebooted kernel
// now resets the stale connections that other nodes still hold.
func (w *world) restart(i int) {
	if w.lost[i] {
		w.closeLinks(i)
	}
	w.down[i], w.lost[i], w.frozen[i] = false, false, false
	w.facts[i].LinkUp = false
	w.call(slots.Owner(i), func(f *ReplStatus, out *Out) { w.nodes[i].Restart(w.now, out) })
}

// thaw resumes a frozen process and delivers the events that arrived in the meantime.
func (w *world) thaw(i int) {
	w.frozen[i] = false
	inbox := w.inbox[i]
	w.inbox[i] = nil
	for _, e := range inbox {
		w.deliver(e)
	}
}

// cut partitions the given nodes from the rest.
func (w *world) cut(nodes ...int) {
	for _, i := range nodes {
		w.side[i] = 1
	}
}

// heal ends the partition and delivers the events that it held up.
func (w *world) heal() {
	clear(w.side)
	held := w.held
	w.held = nil
	for _, e := range held {
		e.at = w.now
		w.after(w.delay, e)
	}
}

// release delivers the n oldest packets that were kept back.
func (w *world) release(n int) {
	for _, e := range w.kept[:n] {
		w.deliver(e)
	}
	w.kept = w.kept[n:]
}

func (w *world) first(kind wire.EventKind, node int) (wire.Event, bool) {
	for _, e := range w.events {
		if e.Kind == kind && (node < 0 || int(e.Node) == node) {
			return e, true
		}
	}
	return wire.Event{}, false
}

func (w *world) sent(t Type) (n uint64) {
	for _, s := range w.nodes {
		n += s.Sent[t]
	}
	return n
}

func config(timeout time.Duration) Config {
	c := schema.Default[Config]()
	c.NodeTimeout = timeout
	return c
}
