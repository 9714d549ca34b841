package node

import (
	"testing"
	"time"

	"hotslot/sim/cost"
	"hotslot/sim/wire"
)

func TestCycleWithOver4GiBIsReplicated(t *testing.T) {
	s := bare(cost.Model{})
	s.replicas = 1
	h := newHarness(t, s)
	for range 10 {
		h.send(0, 0, wire.Message{Command: wire.SET, Size: 512 << 20})
	}
	h.run()
	primary, replica := h.nodes[0].Usage().BytesIn, h.nodes[1].Usage().BytesIn
	if primary < 5<<30 || replica != primary {
		t.Errorf("the primary read %d bytes and its replica %d", primary, replica)
	}
}

// A diskless child can write no faster than the replica's connection drains.
func TestDisklessSyncIsLimitedByNetwork(t *testing.T) {
	s := standalone("redis-7.0")
	s.replicas, s.duration, s.ReplDisklessSyncDelay = 1, 10*time.Second, 0
	s.ExtraData, s.network.NodeBandwidth = 100_000_000, 25_000_000
	h := newHarness(t, s)
	h.nodes[1].Restart(0, false)
	h.advance(3 * time.Second)
	if child := &h.nodes[0].child; !child.active || h.nodes[1].InSync() {
		t.Errorf("after 3s: child active = %v, replica in sync = %v; want true, false",
			child.active, h.nodes[1].InSync())
	}
	if h.run(); !h.nodes[1].InSync() || h.count(wire.EventFullResync) != 1 {
		t.Errorf("in sync = %v after %d full resyncs, want true after 1",
			h.nodes[1].InSync(), h.count(wire.EventFullResync))
	}
}
