package node

import (
	"testing"
	"time"

	"hotslot/sim"
	"hotslot/sim/gossip"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

func TestAutomaticFailover(t *testing.T) {
	for name, fail := range map[string]func(*Node, sim.Time){"kill": (*Node).Kill, "host crash": (*Node).CrashHost} {
		t.Run(name, func(t *testing.T) {
			s := clustered("redis-7.0", 1)
			s.duration = 20 * time.Second
			h := newHarness(t, s)
			h.expect(wire.OK, 0, wire.Message{Command: wire.DEL}, 7)
			fail(h.nodes[0], h.Sched.Now())
			h.advance(5 * time.Second)
			h.checkOwner(3)
			h.expect(wire.OK, 3, set, 8)
			if h.nodes[1].ListsNode(wire.ClusterShards, 0) {
				t.Error("CLUSTER SHARDS lists the failed node as usable")
			}

			// The old primary comes back empty and copies the data of the new one.
			h.nodes[0].Restart(h.Sched.Now(), false)
			h.advance(5 * time.Second)
			if n := h.nodes[0]; n.PrimaryOf() != 3 || !n.InSync() || DivergentSlot(n, h.nodes[3]) != slots.Count {
				t.Errorf("the old primary follows node %d, in sync = %v", n.PrimaryOf(), n.InSync())
			}
			h.checkKeys(keyCount-1, 0, 0, keyCount-1, 0, 0)
			h.checkNoLeaks()
		})
	}
}

// During a manual failover, the old primary postpones writes and then redirects them.
func TestManualFailover(t *testing.T) {
	h := newHarness(t, clustered("redis-7.0", 1))
	h.nodes[3].Admin().Failover(0, gossip.FailoverDefault)
	r := h.do(0, set)
	for r.Status == wire.OK {
		r = h.do(0, set)
	}
	if r.Status != wire.Moved || r.To != 3 {
		t.Errorf("got %v to node %d, want MOVED to node 3", r.Status, r.To)
	}
	h.advance(2 * time.Second)
	if n := h.count(wire.EventFullResync); n != 0 || !h.nodes[0].InSync() {
		t.Errorf("%d full resyncs, old primary in sync = %v; want 0, true", n, h.nodes[0].InSync())
	}
}

// A primary deletes the keys of a slot that it loses. Its replica does so only since Redis 7.2 (measured on 7.0.15 and
// 8.8.0).
func TestLostSlotIsDeleted(t *testing.T) {
	for version, onReplica := range map[string]int{"redis-7.0": 100, "redis-7.2": 0} {
		h := newHarness(t, clustered(version, 1))
		h.nodes[1].Admin().Claim(0, []slots.Range{{First: 0, Last: 0}}, 100)
		h.advance(2 * time.Second)
		h.checkOwner(1)
		h.checkKeys(0, 0, 0, onReplica, 0, 0)
	}
}

// A node that is loading rejects CLUSTER commands, so the operator retries them.
func TestAdminCommandWaitsForLoading(t *testing.T) {
	s := clustered("redis-7.0", 1)
	s.ExtraData, s.LoadRate = 3*20<<20, 20<<20
	h := newHarness(t, s)
	n := h.nodes[3]
	n.Restart(0, true)
	n.Admin().Replicate(0, 1)
	h.advance(500 * time.Millisecond)
	if h.expect(wire.Loading, 3, wire.Message{Command: wire.PING}); n.PrimaryOf() != 0 {
		t.Error("CLUSTER REPLICATE ran while the node was loading")
	}
	h.advance(3 * time.Second)
	if n.PrimaryOf() != 1 {
		t.Errorf("the node follows node %d, want 1", n.PrimaryOf())
	}
}
