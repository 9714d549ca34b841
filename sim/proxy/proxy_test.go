package proxy

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"hotslot/sim"
	"hotslot/sim/client"
	"hotslot/sim/clientstats"
	"hotslot/sim/network"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

const ms = sim.Time(time.Millisecond)

// A harness runs one pod between an application and two nodes. A worker spends 1 ms on a
// request and 1 ms on its reply, and the network has no latency. Node 0 replies after 0.1
// ms and node 1 after 10 ms. The log lists the requests that reach a node and the replies
// that reach the application.
type harness struct {
	*Proxy
	inner *network.Network // between the pod and the nodes
	log   []string
}

func newHarness(workers, cpus int) *harness {
	sched := sim.NewScheduler[wire.Message]()
	links := network.Config{}
	apps := client.Config{Processes: 1, Pipelined: true}
	c := Config{Pods: 1, Workers: workers, Cores: cpus, CPUPerRequest: sim.Constant(2 * time.Millisecond), Assign: Even,
		Config: client.Config{ReadFrom: client.FromPrimary, InitialSlotMap: client.SlotMapCurrent}}
	backendConfig, span := c.ClientConfig(&apps), clientstats.NewSpan(0, 100*ms)
	h := &harness{inner: network.New(sched, links, 1, 2, backendConfig.Processes)}
	sched.Register(&node{h, 0, ms / 10})
	sched.Register(&node{h, 1, 10 * ms})
	backend := client.New(sched, h.inner, backendConfig, client.Topology{Primaries: 2}, 1, nil)
	h.Proxy = New(sched, c, apps, links, backend, nil, 1, span)
	h.Applications.Add(client.Workload{}, span)
	h.AttachWorkloads(func(int) client.Batching { return client.Batching{} })
	h.net.SetClient(0, h)
	return h
}

// request sends GET number n on conn, for a key that node owns.
func (h *harness) request(n int, conn uint32, node sim.ActorID) {
	ref, m := h.sched.New()
	*m = wire.Message{ID: wire.NewOpID(0, uint64(n)), Command: wire.GET, Keys: 1, Conn: conn,
		Slot: slots.Slot(node) * (slots.Count - 1)}
	h.net.ToNode(0, h.Node(conn), ref, m)
}

// TryComplete logs a reply to the application.
func (h *harness) TryComplete(at sim.Time, m *wire.Message) bool {
	h.record(at, "reply", m)
	return true
}

func (h *harness) record(at sim.Time, event string, m *wire.Message) {
	h.log = append(h.log, fmt.Sprintf("%v %s %d", at, event, m.ID))
}

// check runs the simulation and compares the log with want.
func (h *harness) check(t *testing.T, want ...string) {
	t.Helper()
	h.sched.Run(100 * ms)
	if !slices.Equal(h.log, want) {
		t.Errorf("got  %q\nwant %q", h.log, want)
	}
}

// A node replies to every request after a fixed delay.
type node struct {
	*harness
	id    sim.ActorID
	delay sim.Time
}

func (n *node) Wake(now sim.Time) {
	for ref, m, _ := n.sched.Take(n.id); m != nil; ref, m, _ = n.sched.Take(n.id) {
		n.record(now, "request", m)
		m.Kind = wire.MsgReply
		n.inner.ToClient(now+n.delay, n.id, ref, m, m.Bytes())
	}
}

// Connections are assigned round-robin to pods, then to workers, and stay with their worker.
func TestRoundRobinAssignment(t *testing.T) {
	p := &Proxy{Config: Config{Pods: 2, Workers: 2, Assign: Even}}
	want := [][2]int{{0, 0}, {1, 0}, {0, 1}, {1, 1}, {0, 0}} // pod and worker
	for range 2 {
		for conn, want := range want {
			pod := p.Node(uint32(conn))
			if got := [2]int{int(pod), int(p.conns[conn].worker)}; got != want {
				t.Errorf("connection %d: pod and worker = %d, want %d", conn, got, want)
			}
		}
	}
}

// A reply waits for the replies to earlier requests on its connection, and for no others.
func TestRepliesInOrder(t *testing.T) {
	h := newHarness(2, 0)
	h.request(0, 1, 1) // to the slow node
	h.request(1, 1, 0)
	h.request(2, 2, 0)
	h.check(t, "1ms request 0", "1ms request 2", "2ms request 1", "2.1ms reply 2", "12ms reply 0", "12ms reply 1")
}

// Two workers with one core take turns. With two cores they work at the same time.
func TestWorkersShareCores(t *testing.T) {
	for cpus, want := range map[int][]string{
		1: {"1ms request 0", "2ms request 1", "3ms reply 0", "4ms reply 1"},
		2: {"1ms request 0", "1ms request 1", "2.1ms reply 0", "2.1ms reply 1"},
	} {
		h := newHarness(2, cpus)
		h.request(0, 1, 0)
		h.request(1, 2, 0)
		h.check(t, want...)
	}
}

// A worker handles replies before new requests, so request 2 waits for replies 0 and 1.
func TestRepliesBeforeRequests(t *testing.T) {
	h := newHarness(1, 0)
	for n := range 3 {
		h.request(n, uint32(n+1), 0)
	}
	h.check(t, "1ms request 0", "2ms request 1", "3ms reply 0", "4ms reply 1", "5ms request 2", "6.1ms reply 2")
}
