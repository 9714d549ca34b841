package network

import (
	"cmp"
	"fmt"
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"

	"hotslot/sim"
	"hotslot/sim/wire"
)

const us = sim.Time(time.Microsecond)

// A rig is a network of two nodes and two client processes that logs every delivery. For
// example, "node 0: 3 at 100µs" means that node 0 received message number 3.
type rig struct {
	*Network
	sched    *sim.Scheduler[wire.Message]
	complete bool // the client completes replies when they are sent
	log      []string
	calls    []uint32 // message numbers, in the same order as log
	last     sim.Time // time of the latest log entry
}

func newRig(c Config) *rig {
	r := &rig{sched: sim.NewScheduler[wire.Message]()}
	for id := range sim.ActorID(3) {
		r.sched.Register(receiver{r, id})
	}
	r.Network = New(r.sched, c, 1, 2, 2)
	r.SetClient(2, r)
	return r
}

// TryComplete implements Completer.
func (r *rig) TryComplete(arrival sim.Time, m *wire.Message) bool {
	if r.complete {
		r.record("early", arrival, m)
	}
	return r.complete
}

func (r *rig) record(where string, at sim.Time, m *wire.Message) {
	r.log = append(r.log, fmt.Sprintf("%s: %d at %v", where, m.Handle, at))
	r.calls, r.last = append(r.calls, m.Handle), at
}

// A receiver is an actor that logs and frees the messages it receives.
type receiver struct {
	*rig
	id sim.ActorID
}

func (e receiver) Wake(sim.Time) {
	for ref, m, due := e.sched.Take(e.id); m != nil; ref, m, due = e.sched.Take(e.id) {
		e.record([]string{"node 0", "node 1", "client"}[e.id], due, m)
		e.sched.Free(ref)
	}
}

// message returns GET request number n, which is 40 bytes long. If replyBytes is
// positive, the reply has that size.
func (r *rig) message(n, replyBytes int) (sim.Ref, *wire.Message) {
	ref, m := r.sched.New()
	*m = wire.Message{ID: wire.NewOpID(0, uint64(n)), Handle: uint32(n), Keys: 1, Command: wire.GET}
	if replyBytes > 0 {
		m.Size = int64(replyBytes - 7) // subtract the RESP framing
	}
	return ref, m
}

func (r *rig) request(depart sim.Time, node sim.ActorID, process uint16, n int) {
	ref, m := r.message(n, 0)
	m.Process = process
	r.ToNode(depart, node, ref, m)
}

func (r *rig) reply(depart sim.Time, node sim.ActorID, process uint16, n, bytes int) {
	ref, m := r.message(n, bytes)
	m.Kind, m.Process = wire.MsgReply, process
	r.ToClient(depart, node, ref, m, m.Bytes())
}

func (r *rig) check(t *testing.T, want ...string) {
	t.Helper()
	r.sched.Run(sim.Time(time.Second))
	if !slices.Equal(r.log, want) {
		t.Errorf("%q, want %q", r.log, want)
	}
	if n := r.sched.InUse(); n != 0 {
		t.Errorf("%d messages are in use", n)
	}
}

func TestLatency(t *testing.T) {
	r := newRig(Config{Latency: sim.Constant(100 * time.Microsecond)})
	r.request(5*us, 0, 0, 1)
	r.reply(7*us, 1, 0, 2, 1<<30)
	ref, m := r.message(3, 0)
	r.SendStream(9*us, 0, 0, 1, ref, m)
	r.check(t, "node 0: 1 at 105µs", "client: 2 at 107µs", "node 1: 3 at 109µs")
}

// Replication lag delays the arrival but does not keep the NIC busy.
func TestReplicationLag(t *testing.T) {
	r := newRig(Config{Latency: sim.Constant(100 * time.Microsecond), NodeBandwidth: 1e9})
	ref, m := r.message(1, 0)
	m.Size = 1000
	r.SendStream(0, time.Millisecond, 0, 1, ref, m)
	r.reply(7*us, 0, 0, 2, 1000)
	r.check(t, "client: 2 at 108µs", "node 1: 1 at 1.101ms")
}

func TestSendSetsSenderAndKind(t *testing.T) {
	r := newRig(Config{})
	for _, tt := range []struct {
		send func(ref sim.Ref, m *wire.Message)
		from sim.ActorID
		kind wire.Kind
		sent sim.Time
	}{
		{func(ref sim.Ref, m *wire.Message) { r.ToNode(5, 0, ref, m) }, 2, wire.MsgRequest, 5},
		{func(ref sim.Ref, m *wire.Message) {
			m.Kind = wire.MsgReply
			r.ToClient(6, 1, ref, m, 5)
		}, 1, wire.MsgReply, 0},
		{func(ref sim.Ref, m *wire.Message) { r.SendStream(7, 0, 0, 1, ref, m) }, 0, wire.MsgReplicate, 0},
	} {
		ref, m := r.message(0, 0)
		tt.send(ref, m)
		if m.From != tt.from || m.Kind != tt.kind || m.Sent != tt.sent {
			t.Errorf("from %d, kind %d, sent at %v; want %d, %d, %v", m.From, m.Kind, m.Sent, tt.from, tt.kind, tt.sent)
		}
	}
}

// A 40-byte request takes 40 µs at 1 MB/s. Sending and receiving overlap, so the slower
// of the two NICs determines the transfer time.
func TestBandwidth(t *testing.T) {
	for _, tt := range []struct {
		name         string
		client, node int64
		want         []string
	}{
		{"no limit", 0, 0, []string{"node 0: 1 at 100µs", "node 0: 2 at 100µs", "node 0: 3 at 100µs",
			"node 1: 4 at 100µs"}},
		{"the sender's NIC", 1e6, 0, []string{"node 0: 1 at 140µs", "node 0: 3 at 140µs", "node 0: 2 at 180µs",
			"node 1: 4 at 180µs"}},
		{"the receiver's NIC", 0, 1e6, []string{"node 0: 1 at 140µs", "node 1: 4 at 140µs", "node 0: 2 at 180µs",
			"node 0: 3 at 220µs"}},
		{"both", 1e6, 1e6, []string{"node 0: 1 at 140µs", "node 0: 2 at 180µs", "node 1: 4 at 180µs",
			"node 0: 3 at 220µs"}},
		{"a faster receiver", 1e6, 2e6, []string{"node 0: 1 at 140µs", "node 0: 3 at 140µs", "node 0: 2 at 180µs",
			"node 1: 4 at 180µs"}},
		{"a slower receiver", 1e6, 5e5, []string{"node 0: 1 at 180µs", "node 1: 4 at 220µs", "node 0: 2 at 260µs",
			"node 0: 3 at 340µs"}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			r := newRig(Config{Latency: sim.Constant(100 * time.Microsecond),
				ClientBandwidth: tt.client, NodeBandwidth: tt.node})
			r.request(0, 0, 0, 1)
			r.request(0, 0, 0, 2)
			r.request(0, 0, 1, 3)
			r.request(0, 1, 1, 4)
			r.check(t, tt.want...)
		})
	}
}

// A 1 MB reply occupies a 100 MB/s NIC for 10 ms. It delays the node's next reply, even
// to another process, but not a reply from another node.
func TestLargeReplyBlocksSmallOne(t *testing.T) {
	r := newRig(Config{Latency: sim.Constant(100 * time.Microsecond), NodeBandwidth: 1e8})
	r.reply(0, 0, 0, 1, 1_000_000)
	r.reply(0, 0, 1, 2, 100)
	r.reply(0, 1, 1, 3, 100)
	r.check(t, "client: 3 at 101µs", "client: 1 at 10.1ms", "client: 2 at 10.101ms")
	if out, in := r.Hosts.BusyTime(0); out != 10_001*time.Microsecond || in != 0 {
		t.Errorf("the NIC was sending for %v and receiving for %v", out, in)
	}
}

// A partial reply occupies the NIC, but only until it has been sent.
func TestPartialReply(t *testing.T) {
	r := newRig(Config{NodeBandwidth: 1e8})
	r.SendPartialReply(10*us, 0, &wire.Message{Kind: wire.MsgReply}, 1000)
	r.reply(0, 0, 0, 1, 100)
	r.reply(50*us, 0, 0, 2, 100)
	r.check(t, "client: 1 at 21µs", "client: 2 at 51µs")
	if out, _ := r.Hosts.BusyTime(0); out != 12*time.Microsecond {
		t.Errorf("the NIC was sending for %v", out)
	}
}

// A NIC must never be idle while bytes are waiting to be received.
func TestReceiveIsWorkConserving(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var used nicUsage
		c := nic{picosPerByte: 1000, usage: sim.NewTallies(&used, sim.Window{To: sim.Never}, nil)} // 1 ns per byte
		busy := map[sim.Time]bool{}
		for _, first := range rapid.SliceOfN(rapid.IntRange(0, 100), 1, 20).Draw(t, "arrivals") {
			bytes := rapid.Int64Range(1, 20).Draw(t, "bytes")
			at := sim.Time(first)
			for left := bytes; left > 0; at++ {
				if !busy[at] {
					busy[at] = true
					left--
				}
			}
			if got := c.receive(0, sim.Time(first), bytes); got != at {
				t.Fatalf("%d bytes starting at %d are received by %d, want %d", bytes, first, got, at)
			}
		}
		if used[inbound].busy != time.Duration(len(busy)) {
			t.Errorf("busy for %v, want %d ns", used[inbound].busy, len(busy))
		}
		c.receive(1000, 1000, 1)
		if len(c.receiving) != 1 {
			t.Errorf("expired reservations were kept: %v", c.receiving)
		}
	})
}

func TestVeryHighBandwidth(t *testing.T) {
	r := newRig(Config{ClientBandwidth: 1 << 62, NodeBandwidth: 1 << 62}) // rounds to 1 ps per byte
	r.request(0, 0, 0, 1)
	r.reply(0, 0, 0, 2, 1000)
	r.check(t, "node 0: 1 at 0s", "client: 2 at 1ns")
}

// With jitter, messages keep their order within a connection but not across connections.
func TestConnectionsNeverReorder(t *testing.T) {
	overtaken := 0
	rapid.Check(t, func(t *rapid.T) {
		r := newRig(Config{Latency: sim.Exponential(100 * time.Microsecond),
			ClientBandwidth: rapid.SampledFrom([]int64{0, 1e7}).Draw(t, "bandwidth")})
		streams := map[string][]uint32{}
		for n, conn := range rapid.SliceOfN(rapid.Uint32Range(0, 2), 20, 60).Draw(t, "connections") {
			depart := sim.Time(n) * us
			route := rapid.IntRange(0, 2).Draw(t, "route")
			ref, m := r.message(n, 0)
			m.Conn = conn
			switch route {
			case 0:
				r.ToNode(depart, 0, ref, m)
			case 1:
				r.ToClient(depart, 0, ref, m, 0)
			default:
				r.SendStream(depart, 0, 0, 1, ref, m)
			}
			name := []string{"node 0", "client", "node 1"}[route]
			if route < 2 {
				name = fmt.Sprint(name, conn)
			}
			streams[name] = append(streams[name], uint32(n))
		}
		r.sched.Run(sim.Never - 1)
		for name, sent := range streams {
			inOrder := slices.IsSortedFunc(sent, func(a, b uint32) int {
				return cmp.Compare(slices.Index(r.calls, a), slices.Index(r.calls, b))
			})
			switch {
			case name == "node 00" || name == "client0": // Conn 0: each message has its own connection
				if !inOrder {
					overtaken++
				}
			case !inOrder:
				t.Errorf("%s: %v arrived out of order: %q", name, sent, r.log)
			}
		}
	})
	if overtaken == 0 {
		t.Error("no message was ever overtaken, so the test has no jitter")
	}
}

// A message's latency must not depend on what other messages are sent.
func TestLatencyIsIndependentOfOtherTraffic(t *testing.T) {
	arrival := func(others int, n int) sim.Time {
		r := newRig(Config{Latency: sim.Exponential(100 * time.Microsecond)})
		for i := range others {
			r.request(0, 1, 0, 100+i)
		}
		r.complete = true
		r.reply(0, 0, 0, n, 0)
		return r.last
	}
	if arrival(0, 1) != arrival(5, 1) || arrival(0, 1) == arrival(0, 2) {
		t.Errorf("arrival at %v alone, %v with other traffic and %v for a different operation",
			arrival(0, 1), arrival(5, 1), arrival(0, 2))
	}
}

func TestCompletedReplyNeedsNoEvent(t *testing.T) {
	r := newRig(Config{Latency: sim.Constant(100 * time.Microsecond)})
	r.complete = true
	r.reply(0, 0, 0, 1, 0)
	if n := r.sched.InUse(); n != 0 {
		t.Errorf("%d messages are in use", n)
	}
	r.check(t, "early: 1 at 100µs")
	if n := r.sched.Events(); n != 0 {
		t.Errorf("the reply took %d events, want 0", n)
	}
}

func TestUsedCountsDistinctConnectionsPerNode(t *testing.T) {
	r := newRig(Config{})
	for _, request := range []struct {
		node sim.ActorID
		conn uint32
	}{{0, 0}, {0, 5}, {0, 5}, {1, 5}, {0, 5}, {0, 900}} {
		ref, m := r.message(0, 0)
		m.Conn = request.conn
		r.ToNode(0, request.node, ref, m)
	}
	if first, second := r.Clients.Used(0), r.Clients.Used(1); first != 2 || second != 1 {
		t.Errorf("nodes have used %d and %d connections, want 2 and 1", first, second)
	}
}

func TestAssumeBetweenZones(t *testing.T) {
	const micro = time.Microsecond
	for _, shape := range []sim.Shape{
		sim.ShapeConstant, sim.ShapeExponential, sim.ShapeUniform, sim.ShapeLognormal, sim.ShapeShifted,
	} {
		within := sim.Distribution{Shape: shape, A: 100 * micro, B: 300 * micro}
		between := AssumeBetweenZones(within)
		const p50, p99 = 1 << 63, (1 << 64) / 100 * 99
		jitter := func(d sim.Distribution) time.Duration { return d.At(p99) - d.At(p50) }
		if between.At(p50).Round(micro) != 500*micro || (jitter(between)-jitter(within)).Abs() > micro {
			t.Errorf("%v within zones gives %v between them, want a median of 500µs and the same jitter",
				within, between)
		}
	}
}
