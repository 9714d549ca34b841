package network

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"

	"hotslot/sim"
	"hotslot/sim/wire"
)

const ms = sim.Time(time.Millisecond)

// newConstantRig returns a rig with a constant one-way latency of 100 µs.
func newConstantRig() *rig { return newRig(Config{Latency: sim.Constant(100 * time.Microsecond)}) }

// nodes returns a Side with the given nodes.
func nodes(numbers ...int) Side {
	s := Side{Nodes: make([]bool, 2)}
	for _, i := range numbers {
		s.Nodes[i] = true
	}
	return s
}

// partition returns a partition between nodes 0 and 1.
func partition() Fault { return Fault{A: nodes(0), B: nodes(1), Cut: true} }

// at advances the clock and then calls do.
func (r *rig) at(at sim.Time, do func()) {
	r.sched.Run(at)
	do()
}

// packet sends bus packet number n.
func (r *rig) packet(depart sim.Time, from, to sim.ActorID, generation uint8, flags wire.Flags, n int) {
	ref, m := r.sched.New()
	*m = wire.Message{ID: wire.NewOpID(63, uint64(n)), From: from, To: ownerOf(to), Conn: uint32(generation),
		Flags: flags, Handle: uint32(n), Size: 2256}
	r.SendBus(depart, ref, m)
}

// logKinds makes the rig also log the kind of each message delivered to a node.
func (r *rig) logKinds() {
	names := map[wire.Kind]string{wire.MsgAccept: "accept", wire.MsgOpened: "opened", wire.MsgRefused: "refused",
		wire.MsgClosed: "closed", wire.MsgBus: "packet", wire.MsgWritable: "writable"}
	r.sched.Trace = func(at sim.Time, to sim.ActorID, m *wire.Message) {
		if name, ok := names[m.Kind]; ok && int(to) < 2 {
			r.log = append(r.log, fmt.Sprintf("%s at node %d at %v", name, to, at))
		}
	}
}

// checkKinds runs until the given time, checks the logged message kinds and clears the log.
func (r *rig) checkKinds(t *testing.T, until sim.Time, want ...string) {
	t.Helper()
	r.sched.Run(until)
	got := slices.DeleteFunc(r.log, func(s string) bool { return s[:4] == "node" })
	if !slices.Equal(got, want) {
		t.Errorf("%q, want %q", got, want)
	}
	r.log = nil
}

// A link opens as soon as the peer's kernel answers, without any action by the peer's
// process. Packets sent earlier wait for it.
func TestLinkOpens(t *testing.T) {
	r := newConstantRig()
	r.logKinds()
	r.OpenBusLink(1*ms, 0, 1, 0, 7, 1)
	r.packet(1*ms, 0, 1, 7, 0, 1)
	r.checkKinds(t, 5*ms, "accept at node 1 at 1.1ms", "opened at node 0 at 1.2ms")
	if !r.Established(5*ms, &wire.Message{From: 0, To: 1, Conn: 7}) {
		t.Error("Established returned false for a current link")
	}
	r.checkKinds(t, 10*ms, "packet at node 1 at 5.1ms")
	r.packet(10*ms, 1, 0, 7, wire.FlagInboundLink, 2)
	r.packet(10*ms, 0, 1, 6, 0, 3) // an earlier generation of the link
	r.checkKinds(t, 20*ms, "packet at node 0 at 10.1ms")
	r.CloseBusLink(0, 1)
	r.packet(20*ms, 1, 0, 7, wire.FlagInboundLink, 4)
	r.checkKinds(t, 30*ms)
}

// A host whose process is dead refuses the connection. An unreachable host does not
// answer, so the SYN is retransmitted after 1, 3, 7 and 15 s.
func TestLinkDoesNotOpen(t *testing.T) {
	r := newConstantRig()
	r.logKinds()
	r.ProcessDied(0, 1)
	r.OpenBusLink(0, 0, 1, 0, 1, 1)
	r.checkKinds(t, 10*ms, "refused at node 0 at 200µs")
	r.ProcessStarted(1)
	for _, tt := range []struct{ lift, accept sim.Time }{
		{500 * ms, 1000 * ms}, {1500 * ms, 3000 * ms}, {3001 * ms, 7000 * ms}, {14999 * ms, 15000 * ms},
	} {
		began := r.sched.Now()
		cut := r.AddFault(partition())
		r.OpenBusLink(began, 0, 1, 0, 2, 2)
		r.packet(began, 0, 1, 2, 0, 1)
		r.at(began+tt.lift, func() { r.RemoveFault(cut) })
		r.checkKinds(t, began+20000*ms, fmt.Sprintf("accept at node 1 at %v", began+tt.accept+100*us),
			fmt.Sprintf("opened at node 0 at %v", began+tt.accept+200*us))
		r.CloseBusLink(0, 1)
	}
	cut := r.AddFault(partition())
	began := r.sched.Now()
	r.OpenBusLink(began, 0, 1, 0, 3, 3)
	r.checkKinds(t, began+200_000*ms, fmt.Sprintf("refused at node 0 at %v", began+127_000*ms))
	r.RemoveFault(cut)
}

// When a process dies, its peers are notified, including one that is still connecting.
func TestProcessDeathClosesLinks(t *testing.T) {
	r := newConstantRig()
	r.logKinds()
	r.PreconnectBusLink(0, 1, 5)
	r.at(1*ms, func() { r.ProcessDied(1*ms, 1) })
	r.checkKinds(t, 2*ms, "closed at node 0 at 1.1ms")
	r.ProcessStarted(1)
	r.OpenBusLink(2*ms, 0, 1, 0, 6, 1)
	r.at(2*ms+150*us, func() { r.ProcessDied(r.sched.Now(), 1) })
	r.checkKinds(t, 3*ms, "accept at node 1 at 2.1ms", "opened at node 0 at 2.2ms", "closed at node 0 at 2.25ms")
}

// A blocked packet is retransmitted after 200, 600, 1400 and 3000 ms, and later packets
// on the same connection wait behind it.
func TestRetransmission(t *testing.T) {
	for _, tt := range []struct{ lift, again sim.Time }{
		{50 * ms, 200 * ms}, {300 * ms, 600 * ms}, {601 * ms, 1400 * ms}, {2 * 1000 * ms, 3000 * ms},
	} {
		r := newConstantRig()
		r.logKinds()
		r.PreconnectBusLink(0, 1, 5)
		r.PreconnectBusLink(1, 0, 9)
		cut := r.AddFault(partition())
		r.packet(0, 0, 1, 5, 0, 1)
		r.at(20*ms, func() { r.packet(20*ms, 0, 1, 5, 0, 2) })
		r.at(tt.lift, func() {
			r.RemoveFault(cut)
			r.packet(tt.lift, 0, 1, 5, 0, 3)
			r.packet(tt.lift, 0, 1, 9, wire.FlagInboundLink, 4) // on another connection
		})
		want := fmt.Sprintf("packet at node 1 at %v", tt.again+100*us)
		r.checkKinds(t, 10_000*ms, fmt.Sprintf("packet at node 1 at %v", tt.lift+100*us), want, want, want)
		if !r.Healthy() || r.sched.InUse() != 0 {
			t.Errorf("Healthy() = %v, %d messages are in use", r.Healthy(), r.sched.InUse())
		}
	}
}

// A packet is not retransmitted once its link is closed.
func TestClosedLinkDropsPackets(t *testing.T) {
	r := newConstantRig()
	r.logKinds()
	r.PreconnectBusLink(0, 1, 5)
	cut := r.AddFault(partition())
	dropped := new(dropCounter)
	r.OnDrop(dropped.count)
	r.packet(0, 0, 1, 5, 0, 1)
	r.at(100*ms, func() { r.CloseBusLink(0, 1); r.RemoveFault(cut) })
	r.checkKinds(t, 1000*ms)
	if *dropped != 1 || r.sched.InUse() != 0 {
		t.Errorf("%d are dropped, %d messages in use", *dropped, r.sched.InUse())
	}
}

type dropCounter int

func (d *dropCounter) count(*wire.Message) { *d++ }

// A fault affects only the hosts, directions and traffic that it names.
func TestFaultScope(t *testing.T) {
	client := Side{Processes: []bool{true}}
	for _, tt := range []struct {
		name  string
		fault Fault
		want  []string
	}{
		{"both ways", partition(), []string{"request"}},
		{"one way", Fault{A: nodes(0), B: nodes(1), Cut: true, OneWay: true}, []string{"request", "1 to 0"}},
		{"the other way", Fault{A: nodes(1), B: nodes(0), Cut: true, OneWay: true}, []string{"request", "0 to 1"}},
		{"the bus", Fault{A: nodes(1), B: Side{Nodes: []bool{true}, Processes: []bool{true, true}}, Cut: true,
			BusOnly: true}, []string{"request"}},
		{"a process", Fault{A: nodes(1), B: client, Cut: true}, []string{"0 to 1", "1 to 0"}},
	} {
		r := newConstantRig()
		r.PreconnectBusLink(0, 1, 5)
		r.PreconnectBusLink(1, 0, 6)
		r.AddFault(tt.fault)
		r.packet(0, 0, 1, 5, 0, 1)
		r.packet(0, 1, 0, 6, 0, 2)
		r.request(0, 1, 0, 3)
		r.sched.Run(150 * ms)
		var got []string
		for _, n := range r.calls {
			got = append(got, []string{"", "0 to 1", "1 to 0", "request"}[n])
		}
		slices.Sort(got)
		slices.Sort(tt.want)
		if !slices.Equal(got, tt.want) {
			t.Errorf("%s: %q gets through, want %q", tt.name, got, tt.want)
		}
	}
}

// Added latency applies to both requests and bus packets, but only between the named
// hosts.
func TestSlowLink(t *testing.T) {
	r := newConstantRig()
	r.PreconnectBusLink(0, 1, 5)
	others := Side{Nodes: []bool{false, true}, Processes: []bool{true, true}}
	r.AddFault(Fault{A: nodes(0), B: others, Latency: time.Millisecond})
	r.packet(0, 0, 1, 5, 0, 1)
	r.request(0, 0, 0, 2)
	r.request(0, 1, 0, 3)
	r.check(t, "node 1: 3 at 100µs", "node 1: 1 at 1.1ms", "node 0: 2 at 1.1ms")
}

// Despite packet loss, every packet eventually arrives, in order.
func TestLoss(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		r := newConstantRig()
		r.PreconnectBusLink(0, 1, 5)
		r.AddFault(Fault{A: nodes(0), B: nodes(1), Loss: 0.3})
		for n := range 200 {
			r.at(sim.Time(n)*1000*ms, func() { r.packet(r.sched.Now(), 0, 1, 5, 0, n) })
		}
		first := rapid.IntRange(0, 1000).Draw(t, "first")
		for n := range 20 { // sent faster than the retransmission timeout
			r.at(200_000*ms+sim.Time(n*10)*ms, func() { r.packet(r.sched.Now(), 0, 1, 5, 0, 1000+first*100+n) })
		}
		r.sched.Run(1_000_000 * ms)
		if !slices.IsSorted(r.calls) || len(r.calls) != 220 {
			t.Fatalf("got %d packets, want 220 in order: %v", len(r.calls), r.calls)
		}
	})
}

// Each ordered pair of zones has its own latency.
func TestZones(t *testing.T) {
	near, far := sim.Constant(10*time.Microsecond), sim.Constant(time.Millisecond)
	r := newRig(Config{ZoneLatency: [][]sim.Distribution{{near, far}, {sim.Constant(2 * time.Millisecond), near}}})
	r.Hosts.SetZones([]uint8{0, 1}, []uint8{0, 1})
	r.request(0, 0, 0, 1)
	r.request(0, 1, 0, 2)
	r.request(0, 0, 1, 3)
	r.request(0, 1, 1, 4)
	r.check(t, "node 0: 1 at 10µs", "node 1: 4 at 10µs", "node 1: 2 at 1ms", "node 0: 3 at 2ms")
}

func TestCrossZoneBytesStopAtWindowEnd(t *testing.T) {
	far := sim.Constant(time.Millisecond)
	r := newRig(Config{ZoneLatency: [][]sim.Distribution{{far, far}, {far, far}}})
	r.Hosts.SetZones([]uint8{0, 1}, []uint8{0, 1})
	r.Hosts.SetWindow(0, ms)
	r.request(0, 1, 0, 1)
	within := r.Hosts.CrossZoneBytes
	if r.request(ms, 1, 0, 2); within == 0 || r.Hosts.CrossZoneBytes != within {
		t.Errorf("CrossZoneBytes = %d within the window and %d after it", within, r.Hosts.CrossZoneBytes)
	}
}

// A socket buffers 10 MiB of unread data. The writer is woken when half has been read.
func TestReplicaFlowControl(t *testing.T) {
	r := newConstantRig()
	r.logKinds()
	r.Replicas.Preconnect(1, 0, 1)
	taken := int64(0)
	for r.Replicas.TryWrite(1, 1<<20) {
		taken += 1 << 20
	}
	if taken != SocketBufferBytes {
		t.Errorf("socket accepted %d bytes, want %d", taken, SocketBufferBytes)
	}
	r.ReplicaRead(5*ms, 1, 4<<20)
	r.checkKinds(t, 10*ms)
	r.ReplicaRead(10*ms, 1, 1<<20)
	r.checkKinds(t, 20*ms, "writable at node 0 at 10.1ms")
}

// A request that reaches a crashed host is retransmitted until the host is back.
func TestBounce(t *testing.T) {
	r := newConstantRig()
	r.at(1*ms, func() { r.HostCrashed(1) })
	ref, m := r.message(4, 0)
	m.Kind = wire.MsgRequest
	r.Bounce(1*ms, 1, ref, m)
	r.at(300*ms, func() { r.ProcessStarted(1) })
	r.check(t, "node 1: 4 at 601.1ms")
}

// The sender's kernel gives up after 924.6 s, on both private and shared connections.
func TestRetransmissionTimesOut(t *testing.T) {
	for _, conn := range []uint32{0, 3} {
		r := newConstantRig()
		r.HostCrashed(1)
		ref, m := r.message(4, 0)
		m.Kind, m.Conn = wire.MsgRequest, conn
		r.Bounce(1*ms, 1, ref, m)
		r.sched.Run(925_000 * ms)
		r.check(t, "client: 4 at 15m24.6011s")
		if !r.backoffs.isEmpty() {
			t.Errorf("connection %d: the retransmission timer is still running", conn)
		}
	}
}
