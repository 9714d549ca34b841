package checker

import (
	"cmp"
	"slices"
	"time"

	"hotslot/sim"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// Outages are the times in which clients could not reach slots. A slot is unavailable while no node serves it: none
// whose process runs, that takes the cluster to be up, and that is a primary and owns the slot as it believes. A thread
// that does one thing for node.occupiedMin serves nobody meanwhile, no more than one of a process that is paused; what
// takes less only makes others wait. How long MIGRATE waits for the other node does not count. What a thread does when
// the run ends counts until it is through, if that is before other nodes take it for failed.
type Outages struct {
	SlotTime time.Duration // for how long slots were unavailable, summed up over slots
	Slots    int           // slots that were unavailable at any time
	// Uncovered is how many slots are unavailable when the run ends, and Unserved which, and
	// since when.
	Uncovered int
	Unserved  []Unserved
	Longest   time.Duration // the longest time that any one slot was, at one go
	Each      []Outage      // when any slot was, in order
}

// An Outage is a time in which some slot was not served.
type Outage struct {
	From, To sim.Time // To is sim.Never if it is not over when the run ends
}

// Unserved are slots that no node serves, and since when.
type Unserved struct {
	slots.Range
	Since sim.Time
}

// An outageMeter keeps count of who serves each slot.
type outageMeter struct {
	Outages
	servers [slots.Count]uint16   // nodes that serve the slot
	since   [slots.Count]sim.Time // when it became unavailable
	hit     slots.Set             // slots that were unavailable at any time
	served  []slots.Set           // by node: the slots that it serves
	down    int                   // slots that nobody serves
	at      sim.Time              // of the last change
}

func newOutageMeter(nodes int) *outageMeter {
	return &outageMeter{served: make([]slots.Set, nodes), down: slots.Count}
}

// concerns reports whether an event at a node may change what it serves.
func (m *outageMeter) concerns(e wire.Event) bool {
	switch e.Kind {
	case wire.EventStateFail, wire.EventStateOK, wire.EventBecamePrimary, wire.EventBecameReplica,
		wire.EventLoaded, wire.EventBusy, wire.EventNotBusy:
		return true
	case wire.EventSlotOwner:
		return e.About == e.Node || m.served[e.Node].HasAny(slots.Range{First: slots.Slot(e.A), Last: slots.Slot(e.B)})
	}
	return false
}

// set tells which slots a node serves from an instant on.
func (m *outageMeter) set(at sim.Time, node slots.Owner, now *slots.Set) {
	m.at = max(m.at, at)
	was := &m.served[node]
	for slot := range was.Without(now).All {
		if m.servers[slot]--; m.servers[slot] == 0 {
			m.lost(slot)
		}
	}
	for slot := range now.Without(was).All {
		if m.servers[slot]++; m.servers[slot] == 1 {
			m.found(slot)
		}
	}
	*was = *now
}

// lost notes that nobody serves a slot any more.
func (m *outageMeter) lost(slot slots.Slot) {
	m.since[slot] = m.at
	switch last := len(m.Each) - 1; {
	case last < 0 || m.Each[last].To < m.at:
		m.Each = append(m.Each, Outage{m.at, sim.Never})
	default: // it goes on, or ended at this instant
		m.Each[last].To = sim.Never
	}
	m.hit.Add(slot)
	m.down++
}

// found notes that a slot is served again.
func (m *outageMeter) found(slot slots.Slot) {
	m.down--
	m.took(slot, m.at)
	last := len(m.Each) - 1
	switch {
	case m.down > 0 || last < 0:
	case m.Each[last].From == m.at: // it has only changed hands
		m.Each = m.Each[:last]
	default:
		m.Each[last].To = m.at
	}
}

// took adds what a slot has missed until an instant. It may have been lost in a cycle that ends after the run.
func (m *outageMeter) took(slot slots.Slot, until sim.Time) {
	missed := max(0, until.Sub(m.since[slot]))
	m.SlotTime += missed
	m.Longest = max(m.Longest, missed)
}

// settle returns the outage up to the end of the run.
func (m *outageMeter) settle(end sim.Time) Outages {
	for slot := range slots.Slot(slots.Count) {
		if m.servers[slot] == 0 {
			m.unserved(slot)
			m.took(slot, end)
			m.since[slot] = end
		}
	}
	m.Slots = m.hit.Len()
	return m.Outages
}

// unserved lists a slot that nobody serves.
func (m *outageMeter) unserved(slot slots.Slot) {
	m.Uncovered++
	if n := len(m.Unserved); n > 0 && m.Unserved[n-1].Last+1 == slot && m.Unserved[n-1].Since == m.since[slot] {
		m.Unserved[n-1].Last = slot
		return
	}
	m.Unserved = append(m.Unserved, Unserved{slots.Range{First: slot, Last: slot}, m.since[slot]})
}

// reset forgets what was before the run: that no slot was served.
func (m *outageMeter) reset() {
	m.Outages = Outages{}
	m.hit = slots.Set{}
}

// servedBy returns the slots that a node serves.
func (c *Checker) servedBy(id int) *slots.Set {
	if !c.Nodes[id].Serving() {
		return new(slots.Set)
	}
	return c.Nodes[id].View().Owned(slots.Owner(id))
}

// resumeBlocked ends the outage of nodes that are blocked when the run ends, if they resume within the node timeout.
func (c *Checker) resumeBlocked(end sim.Time) {
	var late []int
	for id, n := range c.Nodes {
		if n.ServesAgain() < end.Add(c.NodeTimeout) {
			late = append(late, id)
		}
	}
	slices.SortStableFunc(late, func(a, b int) int {
		return cmp.Compare(c.Nodes[a].ServesAgain(), c.Nodes[b].ServesAgain())
	})
	for _, id := range late {
		c.outages.set(c.Nodes[id].ServesAgain(), slots.Owner(id), c.Nodes[id].View().Owned(slots.Owner(id)))
	}
}
