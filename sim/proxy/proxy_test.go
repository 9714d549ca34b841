package proxy

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"hotslot/sim"
	"hotslot/sim/client"
	"hotslot/sim/metrics"
	"hotslot/sim/network"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

const ms = sim.Time(time.Millisecond)

// A rig is one pod between an application and two nodes. A worker needs 1 ms for a request and 1 ms for its answer,
// the network takes no time. Node 0 answers after 0.1 ms, node 1 after 10 ms. The log holds each request that
// reaches a node and each reply that reaches the application.
type rig struct {
	*Proxy
	inner *network.Network // between the pod and the nodes
	log   []string
}

func newRig(workers, cpus int) *rig {
	sched, links, apps := sim.NewScheduler[wire.Message](), network.Config{}, client.Config{Processes: 1, Pipelined: true}
	c := Config{Pods: 1, Workers: workers, CPUs: cpus, Time: sim.Constant(2 * time.Millisecond), Assign: Even,
		Config: client.Config{ReadFrom: client.FromPrimary, SlotMap: client.SlotMapCurrent}}
	own, span := c.Client(&apps), metrics.NewSpan(0, 100*ms)
	r := &rig{inner: network.New(sched, links, 1, 2, own.Processes)}
	sched.Register(&node{r, 0, ms / 10})
	sched.Register(&node{r, 1, 10 * ms})
	behind := client.New(sched, r.inner, own, client.Shape{Primaries: 2}, 1, nil)
	r.Proxy = New(sched, c, apps, links, behind, nil, 1, span)
	r.Applications.Add(client.Demand{}, span)
	r.Serve(func(int) client.Batching { return client.Batching{} })
	r.net.SetClient(0, r)
	return r
}

// request sends GET number n on a connection, for a key of a node.
func (r *rig) request(n int, conn uint32, node sim.ActorID) {
	ref, m := r.sched.New()
	*m = wire.Message{ID: wire.NewOpID(0, uint64(n)), Command: wire.GET, Keys: 1, Conn: conn,
		Slot: slots.Slot(node) * (slots.Count - 1)}
	r.net.ToNode(0, r.Node(conn), ref, m)
}

// Early notes a reply to the application.
func (r *rig) Early(at sim.Time, m *wire.Message) bool {
	r.note(at, "reply", m)
	return true
}

func (r *rig) note(at sim.Time, what string, m *wire.Message) {
	r.log = append(r.log, fmt.Sprintf("%v %s %d", at, what, m.ID))
}

// check runs the rig and compares its log.
func (r *rig) check(t *testing.T, want ...string) {
	t.Helper()
	r.sched.Run(100 * ms)
	if !slices.Equal(r.log, want) {
		t.Errorf("got  %q\nwant %q", r.log, want)
	}
}

// A node answers every request after the same time.
type node struct {
	*rig
	id    sim.ActorID
	takes sim.Time
}

func (n *node) Wake(now sim.Time) {
	for ref, m, _ := n.sched.Take(n.id); m != nil; ref, m, _ = n.sched.Take(n.id) {
		n.note(now, "request", m)
		m.Kind = wire.Reply
		n.inner.ToClient(now+n.takes, n.id, ref, m, m.Bytes())
	}
}

// Connections go to the pods in turn, and within a pod to its workers in turn. They stay there.
func TestConnectionsInTurn(t *testing.T) {
	p := &Proxy{Config: Config{Pods: 2, Workers: 2, Assign: Even}}
	want := [][2]int{{0, 0}, {1, 0}, {0, 1}, {1, 1}, {0, 0}} // pod and worker
	for range 2 {
		for conn, want := range want {
			pod := p.Node(uint32(conn))
			if got := [2]int{int(pod), int(p.ends[conn].worker)}; got != want {
				t.Errorf("connection %d ends at pod and worker %d, not %d", conn, got, want)
			}
		}
	}
}

// A reply waits for the replies to earlier requests on its connection, and for no others.
func TestRepliesInOrder(t *testing.T) {
	r := newRig(2, 0)
	r.request(0, 1, 1) // to the slow node
	r.request(1, 1, 0)
	r.request(2, 2, 0)
	r.check(t, "1ms request 0", "1ms request 2", "2ms request 1", "2.1ms reply 2", "12ms reply 0", "12ms reply 1")
}

// Two workers with one core take turns. With two cores they work at the same time.
func TestWorkersShareCores(t *testing.T) {
	for cpus, want := range map[int][]string{
		1: {"1ms request 0", "2ms request 1", "3ms reply 0", "4ms reply 1"},
		2: {"1ms request 0", "1ms request 1", "2.1ms reply 0", "2.1ms reply 1"},
	} {
		r := newRig(2, cpus)
		r.request(0, 1, 0)
		r.request(1, 2, 0)
		r.check(t, want...)
	}
}

// A worker handles the answers of nodes before new requests: request 2, which came at 0 ms, waits for both.
func TestAnswersBeforeRequests(t *testing.T) {
	r := newRig(1, 0)
	for n := range 3 {
		r.request(n, uint32(n+1), 0)
	}
	r.check(t, "1ms request 0", "2ms request 1", "3ms reply 0", "4ms reply 1", "5ms request 2", "6.1ms reply 2")
}
