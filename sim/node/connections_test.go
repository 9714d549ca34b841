package node

import (
	"slices"
	"testing"
	"time"

	"hotslot/sim/cost"
	"hotslot/sim/serverstats"
	"hotslot/sim/wire"
)

func TestPollSizeIsLimited(t *testing.T) {
	for readyMax, want := range map[int]int{0: 10_000 + 128, 5: 5} {
		s := bare(cost.Model{Cycle: time.Microsecond})
		s.MaxConnsPerCycle = readyMax
		h := newHarness(t, s)
		for range want + 1 {
			h.send(0, 0, get)
		}
		h.run()
		if got := slices.IndexFunc(h.replies, func(r reply) bool { return r.at > us }); got != want {
			t.Errorf("ReadyMax = %d: the first cycle answers %d requests, want %d", readyMax, got, want)
		}
	}
}

// A replica's PSYNC is not delayed when more clients are ready than one poll can return.
func TestNodesBypassQueuedClients(t *testing.T) {
	s := standalone("redis-7.0")
	s.replicas, s.MaxConnsPerCycle, s.duration = 1, 5, 5*time.Second
	s.costs.Commands[wire.GET].Base = time.Millisecond
	h := newHarness(t, s)
	for range 4000 {
		h.send(0, 0, get)
	}
	h.nodes[1].CutReplication(0, 0)
	h.advance(2 * time.Second)
	if !h.nodes[1].InSync() || len(h.replies) > 2500 {
		t.Errorf("in sync = %v after %d replies; want the replica to sync while clients are queued",
			h.nodes[1].InSync(), len(h.replies))
	}
}

func TestStreamIsReadOncePerCycle(t *testing.T) {
	const size = 100_000
	s := standalone("redis-7.0")
	s.replicas = 1
	h := newHarness(t, s)
	n, limit := h.nodes[1], uint64(h.Behavior.StreamRead)
	n.readMessage(0, &readyConn{msg: &wire.Message{Kind: wire.MsgReplicate, Conn: 1, Size: size, Offset: size}})
	n.readMessage(0, &readyConn{msg: &wire.Message{Kind: wire.MsgReplicate, Conn: 1, Size: 10, Offset: size + 10}})
	unread := n.conns.fromPrimary.all()
	if n.Offset() != limit || len(unread) != 2 || uint64(unread[0].msg.Size) != size-limit {
		t.Errorf("offset = %d with %d unread messages, want %d with 2", n.Offset(), len(unread), limit)
	}
}

// Redis 4 shifts the rest of the query buffer after each command, so deep pipelines take
// quadratic time.
func TestQueryBufferShift(t *testing.T) {
	h := newHarness(t, bare(cost.Model{QueryBufferMove: 1000}))
	for range 4 {
		h.send(0, 0, wire.Message{Command: wire.GET, Conn: 1})
	}
	h.run()
	if got, want := h.nodes[0].Usage().Busy, time.Duration((3+2+1)*h.replies[0].RequestBytes()); got != want {
		t.Errorf("Busy = %v, want %v", got, want)
	}
}

func TestListenBacklogAndAcceptLimit(t *testing.T) {
	const dials, backlog = 30, 24
	s := standalone("redis-7.0")
	s.TCPBacklog, s.costs.Cycle, s.costs.Accept = backlog, time.Microsecond, 10*time.Microsecond
	s.edit = func(env *Shared) { env.Behavior.AcceptsPerCycle = 10 }
	h := newHarness(t, s)
	for i := range uint64(dials) {
		ref, m := h.Sched.New()
		*m = wire.Message{ID: wire.NewOpID(0, i), Command: wire.HELLO, Start: h.end}
		h.Net.Dial(0, 0, ref, m)
	}
	h.advance(2*oneWay + 10*time.Millisecond)
	// Like Linux, the kernel queues one connection more than the backlog.
	if got, want := h.nodes[0].Usage().Work(serverstats.Accepts), (backlog+1)*s.costs.Accept; got != want {
		t.Errorf("accepting took %v, want %v", got, want)
	}
	h.checkNoLeaks()
}
