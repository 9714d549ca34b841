package node

import (
	"testing"
	"time"

	"hotslot/sim"
	"hotslot/sim/gossip"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// Since Redis 7.2, a cycle stops writing to a link after 64 KiB. The remaining messages are
// queued and arrive later.
func TestPublishedMessagesAreQueued(t *testing.T) {
	const (
		messages    = 2000
		packetBytes = 2264 + valueBytes + 20
		perCycle    = (linkWriteLimit + packetBytes - 1) / packetBytes
		pingBytes   = 3000 // A ping may be queued behind the messages.
	)
	for version, want := range map[string]int64{"redis-7.0": 0, "redis-7.2": (messages - perCycle) * packetBytes} {
		h := newHarness(t, clustered(version, 1))
		for range messages {
			h.send(1000*ms, 0, wire.Message{Command: wire.PUBLISH, Size: valueBytes})
		}
		h.advance(3 * time.Second)
		if got := h.nodes[0].Usage().Bus.QueueMax; got < want || got > want+pingBytes || want == 0 && got > 0 {
			t.Errorf("%s: the longest queue has %d bytes, want %d", version, got, want)
		}
		for _, n := range h.nodes[1:] {
			if got := n.GossipState().Received[gossip.Publish]; got != messages {
				t.Errorf("%s: node %d received %d of %d messages", version, n.ID(), got, messages)
			}
		}
	}
}

// A link whose queue exceeds cluster-link-sendbuf-limit is closed, loses its messages, and
// is reopened.
func TestLinkSendBufferLimit(t *testing.T) {
	for _, limit := range []int64{0, 2 << 20} {
		h := newHarness(t, clustered("redis-7.2", 1))
		h.quiet, h.Gossip.NodeTimeout, h.Gossip.LinkSendbufLimit = true, 15*time.Second, limit
		for i := range sim.Time(10 * 4000) {
			h.send(1000*ms+i/4000*10*ms, 0, wire.Message{Command: wire.PUBLISH, Size: valueBytes})
		}
		h.advance(5 * time.Second)
		state, limited := h.nodes[0].GossipState(), limit > 0
		if (state.Overruns > 0) != limited || !state.OK() {
			t.Errorf("limit %d: %d links were closed, cluster up = %v", limit, state.Overruns, state.OK())
		}
		sent := state.Sent[gossip.Publish] / uint64(len(h.nodes)-1)
		for _, n := range h.nodes[1:] {
			if got := n.GossipState().Received[gossip.Publish]; (got < sent) != limited {
				t.Errorf("limit %d: node %d received %d of %d messages", limit, n.ID(), got, sent)
			}
			if _, open := state.Link(slots.Owner(n.ID())); !open {
				t.Errorf("limit %d: the link to node %d is still closed", limit, n.ID())
			}
		}
	}
}
