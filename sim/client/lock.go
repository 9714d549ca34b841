package client

import (
	"slices"

	"hotslot/sim"
	"hotslot/sim/metrics"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// A lock is what a fetch has where Pool.Locked is set: its questions take connections of pools, as
// commands do, and no command is sent until it is over.
type lock struct {
	lent []sim.ActorID // the nodes whose connections have questions on them
	held []sim.Ref     // chains of commands that wait, with their nodes in Message.Owner
}

// locked keeps a chain of commands back while its process fetches the slot map, and reports whether it does.
func (c *refresher) locked(node sim.ActorID, ref sim.Ref, m *wire.Message) bool {
	f := &c.processes[m.Process].fetch
	if !f.busy || m.Command.Surveys() {
		return false
	}
	m.Owner = slots.Owner(node)
	f.held = append(f.held, ref)
	return true
}

// lentToFetch notes that a question has got a connection. The time for answers begins with that.
func (c *refresher) lentToFetch(now sim.Time, number uint16, node sim.ActorID) {
	f := &c.processes[number].fetch
	f.lent = append(f.lent, node)
	c.limitFetch(now, number)
}

// takeBack returns the connection that an answer has come on to its pool.
func (c *refresher) takeBack(now sim.Time, m *wire.Message) {
	f := &c.processes[m.Process].fetch
	i := slices.Index(f.lent, m.From)
	f.lent = slices.Delete(f.lent, i, i+1)
	c.conns.giveBack(now, m, m.Verdict == wire.Connection)
}

// hangUp closes the connections on which no answer has come in time.
func (c *refresher) hangUp(now sim.Time, number uint16) {
	f := &c.processes[number].fetch
	for _, node := range f.lent {
		c.conns.hangUp(now, number, node)
	}
	f.lent = f.lent[:0]
}

// unlock ends a fetch, and resumes the commands that waited for it.
func (c *refresher) unlock(now sim.Time, number uint16) {
	f := &c.processes[number].fetch
	f.busy = false
	held := f.held
	f.held = nil
	for _, ref := range held {
		if !c.dropEnded(ref) {
			m := c.sched.At(ref)
			c.conns.borrow(now, sim.ActorID(m.Owner), ref, m)
		}
	}
}

// lockedFetches makes a load for the questions of fetches: what goes on connections of pools belongs to one.
func (c *refresher) lockedFetches(span metrics.Span) {
	d := Demand{Name: "fetches", Number: refreshLoad}
	c.enlist(&generator{Demand: d, Recorder: metrics.NewRecorder(span), client: c.Client})
}
