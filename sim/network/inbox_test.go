package network

import (
	"slices"
	"testing"
	"time"

	"hotslot/sim"
	"hotslot/sim/wire"
)

// sink is a node that never reads, and a client that records nothing.
type sink struct{}

func (sink) Wake(sim.Time)        {}
func (sink) EndAll([]wire.Answer) {}

// flood returns a network of one node, and a function that sends it so many requests more, a microsecond apart.
func flood(latency sim.Distribution) (*Network, func(requests int)) {
	sched := sim.NewScheduler[wire.Message]()
	sched.Register(sink{})
	n, sent := New(sched, Config{OneWay: latency}, 1, 1, 1), 0
	n.Answered, n.Inbox(0).Wanted = sink{}, true
	return n, func(requests int) {
		list := make([]wire.Plain, requests)
		for i := range list {
			list[i].ID, list[i].Start = wire.OpID(sent), sim.Time(sent)*1000
			sent++
		}
		n.ToNodes(list, make([]sim.ActorID, requests))
	}
}

// Requests lie in the order in which they arrive, across pages. Those that overtake too many are messages.
func TestInboxIsInOrder(t *testing.T) {
	const requests = 10 * pageSize
	n, send := flood(sim.Exponential(30 * time.Microsecond))
	send(requests)
	b, messages := n.Inbox(0), n.sched.InUse()
	var order []sim.Delivery
	for i := range b.Len() {
		order = append(order, b.At(i).Delivery)
	}
	if !slices.IsSortedFunc(order, sim.Delivery.Compare) || messages == 0 || b.Len()+messages != requests {
		t.Errorf("%d requests in the inbox and %d messages; or they are out of order", b.Len(), messages)
	}
	if n.Unfold(0, sim.Never); b.Len() != 0 || n.sched.InUse() != requests {
		t.Errorf("%d requests are left, and there are %d messages", b.Len(), n.sched.InUse())
	}
}

// Pages are used again, and a queue that needs too many ends the run.
func TestInboxHasALimit(t *testing.T) {
	n, send := flood(sim.Constant(time.Millisecond))
	n.pages.left = 2
	for range 10 {
		send(pageSize)
		n.Drop(0, pageSize)
	}
	defer func() {
		if r := recover(); r != sim.ErrTooManyMessages || n.Inbox(0).Len() != 2*pageSize {
			t.Errorf("%d requests end with %v", n.Inbox(0).Len(), r)
		}
	}()
	send(3 * pageSize)
}
