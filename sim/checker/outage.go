package checker

import (
	"cmp"
	"slices"
	"time"

	"hotslot/sim"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// Outages summarizes the periods in which slots were unavailable.
//
// A slot is available if it is served by a running primary that believes that it
// owns the slot and that the cluster is up. A node that is blocked by a single
// task of at least 100 ms serves nothing, just like a paused process, whereas
// shorter tasks only add latency. Time that MIGRATE spends waiting for the target
// does not count. If a node is blocked at the end of the run but will resume
// within the node timeout, its outage ends when it resumes.
type Outages struct {
	SlotTime time.Duration // unavailable time, summed over all slots
	Slots    int           // number of slots that were ever unavailable
	// Uncovered is the number of slots that are unavailable at the end of the run, and
	// Unserved lists them.
	Uncovered int
	Unserved  []Unserved
	Longest   time.Duration // longest continuous outage of any one slot
	Each      []Outage      // periods in which at least one slot was unavailable, in order
}

// An Outage is a period in which at least one slot was unavailable.
type Outage struct {
	From, To sim.Time // To is sim.Never if the outage lasts until the end of the run
}

// An Unserved describes a range of slots that is still unavailable, and when its
// outage began.
type Unserved struct {
	slots.Range
	Since sim.Time
}

// An outageMeter tracks how many nodes serve each slot.
type outageMeter struct {
	Outages
	servers       [slots.Count]uint16   // number of nodes serving each slot
	downSince     [slots.Count]sim.Time // when each slot last became unavailable
	affectedSlots slots.Set             // slots that were ever unavailable
	servedSlots   []slots.Set           // slots served by each node
	numDown       int                   // number of unavailable slots
	at            sim.Time              // time of the last change
}

func newOutageMeter(nodes int) *outageMeter {
	return &outageMeter{servedSlots: make([]slots.Set, nodes), numDown: slots.Count}
}

// isAffectedBy reports whether e may change the slots that e.Node serves.
func (m *outageMeter) isAffectedBy(e wire.Event) bool {
	switch e.Kind {
	case wire.EventStateFail, wire.EventStateOK, wire.EventBecamePrimary, wire.EventBecameReplica,
		wire.EventLoaded, wire.EventBusy, wire.EventNotBusy:
		return true
	case wire.EventSlotOwner:
		return e.About == e.Node ||
			m.servedSlots[e.Node].HasAny(slots.Range{First: slots.Slot(e.A), Last: slots.Slot(e.B)})
	}
	return false
}

// set records the slots that node serves from the given time on.
func (m *outageMeter) set(at sim.Time, node slots.Owner, served *slots.Set) {
	m.at = max(m.at, at)
	prev := &m.servedSlots[node]
	for slot := range prev.Without(served).All {
		m.servers[slot]--
		if m.servers[slot] == 0 {
			m.markDown(slot)
		}
	}
	for slot := range served.Without(prev).All {
		m.servers[slot]++
		if m.servers[slot] == 1 {
			m.markUp(slot)
		}
	}
	*prev = *served
}

// markDown records that slot has become unavailable.
func (m *outageMeter) markDown(slot slots.Slot) {
	m.downSince[slot] = m.at
	switch last := len(m.Each) - 1; {
	case last < 0 || m.Each[last].To < m.at:
		m.Each = append(m.Each, Outage{m.at, sim.Never})
	default: // extend an outage that is ongoing or has just ended
		m.Each[last].To = sim.Never
	}
	m.affectedSlots.Add(slot)
	m.numDown++
}

// markUp records that slot is available again.
func (m *outageMeter) markUp(slot slots.Slot) {
	m.numDown--
	m.addDowntime(slot, m.at)
	last := len(m.Each) - 1
	switch {
	case m.numDown > 0 || last < 0:
	case m.Each[last].From == m.at: // an instantaneous handover is not an outage
		m.Each = m.Each[:last]
	default:
		m.Each[last].To = m.at
	}
}

// addDowntime adds the downtime of slot up to the given time. It adds nothing if
// the outage started later, in a cycle that ran past the end of the run.
func (m *outageMeter) addDowntime(slot slots.Slot, until sim.Time) {
	downtime := max(0, until.Sub(m.downSince[slot]))
	m.SlotTime += downtime
	m.Longest = max(m.Longest, downtime)
}

// settle returns the outages up to the given end time.
func (m *outageMeter) settle(end sim.Time) Outages {
	for slot := range slots.Slot(slots.Count) {
		if m.servers[slot] == 0 {
			m.addUnserved(slot)
			m.addDowntime(slot, end)
			m.downSince[slot] = end
		}
	}
	m.Slots = m.affectedSlots.Len()
	settled := m.Outages
	settled.Each = slices.Clone(m.Each) // The meter goes on while the last operations end.
	return settled
}

// addUnserved adds slot to the list of slots that are unavailable at the end of the run.
func (m *outageMeter) addUnserved(slot slots.Slot) {
	m.Uncovered++
	if n := len(m.Unserved); n > 0 && m.Unserved[n-1].Last+1 == slot && m.Unserved[n-1].Since == m.downSince[slot] {
		m.Unserved[n-1].Last = slot
		return
	}
	m.Unserved = append(m.Unserved, Unserved{slots.Range{First: slot, Last: slot}, m.downSince[slot]})
}

// reset discards the outage recorded during setup, before any slot was served.
func (m *outageMeter) reset() {
	m.Outages = Outages{}
	m.affectedSlots = slots.Set{}
}

// servedBy returns the slots that node id currently serves.
func (c *Checker) servedBy(id int) *slots.Set {
	if !c.Nodes[id].Serving() {
		return new(slots.Set)
	}
	return c.Nodes[id].SlotMap().Owned(slots.Owner(id))
}

// resumeBlocked ends the outages of nodes that are blocked at the end of the run but will
// resume within the node timeout.
func (c *Checker) resumeBlocked(end sim.Time) {
	var resuming []int
	for id, n := range c.Nodes {
		if n.BlockedUntil() < end.Add(c.NodeTimeout) {
			resuming = append(resuming, id)
		}
	}
	slices.SortStableFunc(resuming, func(a, b int) int {
		return cmp.Compare(c.Nodes[a].BlockedUntil(), c.Nodes[b].BlockedUntil())
	})
	for _, id := range resuming {
		c.outages.set(c.Nodes[id].BlockedUntil(), slots.Owner(id), c.Nodes[id].SlotMap().Owned(slots.Owner(id)))
	}
}
