package node

import (
	"testing"
	"time"

	"hotslot/sim/cost"
	"hotslot/sim/wire"
)

// Reading together takes as long as the longest list does, after all connections are on one.
func TestReadShared(t *testing.T) {
	costs := cost.Model{Read: 1000, Parse: 100, ShareOut: 1}
	for _, x := range []struct {
		clients, others int
		want            time.Duration
	}{
		{7, 0, 0}, // too few: each is read from when its turn has come
		{7, 5, 0}, // messages from other nodes are no clients
		{8, 0, 2*1100 + 8},
		{9, 0, 3*1100 + 9},
		{12, 3, 3*1100 + 12},
		{13, 0, 4*1100 + 13},
	} {
		n := new(Node)
		n.Costs, n.Input = &costs, Input{Design: FanOut, Threads: 4, DoReads: true}
		for range x.clients {
			n.ready = append(n.ready, entry{m: &wire.Message{Kind: wire.Request}})
		}
		for range x.others {
			n.ready = append(n.ready, entry{m: &wire.Message{Kind: wire.Bus}})
		}
		if got := n.readUsingThreads(0); time.Duration(got) != x.want {
			t.Errorf("%d clients, %d others: %v, want %v", x.clients, x.others, time.Duration(got), x.want)
		}
		if want := map[bool]time.Duration{true: 0, false: costs.Read}[x.want > 0]; n.reading() != want {
			t.Errorf("%d clients: then a read takes %v, want %v", x.clients, n.reading(), want)
		}
	}
}

// Of what a connection has sent, the threads parse the first command; the main thread parses the others.
func TestParseShared(t *testing.T) {
	n := new(Node)
	n.Costs, n.Input = &cost.Model{Parse: 100}, Input{Design: FanOut, Threads: 4, DoReads: true}
	n.cycle.parsed = true
	n.budget.first = 5
	for _, x := range []struct {
		conn    uint32
		replies int
		want    time.Duration
	}{{0, 9, 100}, {1, 6, 100}, {1, 7, 0}} {
		n.replies = n.replies[:0]
		for range x.replies {
			n.replies = append(n.replies, 0)
		}
		if got := n.saved(&wire.Message{Conn: x.conn}); got != x.want {
			t.Errorf("connection %d, reply %d: %v saved, want %v", x.conn, x.replies, got, x.want)
		}
	}
}
