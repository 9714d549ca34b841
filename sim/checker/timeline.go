package checker

import (
	"cmp"
	"slices"

	"hotslot/sim"
	"hotslot/sim/wire"
)

// A Timeline lists the events of a run. After [Checker.Finish], they are sorted by time.
type Timeline struct {
	Events []wire.Event
	// StartTimes holds the start time of each scenario event, indexed like
	// cluster.Config.Events. The time is sim.Never for an event that never occurred.
	StartTimes []sim.Time
	Targets    [][]int // nodes that each scenario event was applied to
}

// First returns the first event of the given kind that occurred on any node at or
// after the given time.
func (t *Timeline) First(kind wire.EventKind, from sim.Time) (wire.Event, bool) {
	for _, e := range t.Events {
		if e.Kind == kind && e.At >= from {
			return e, true
		}
	}
	return wire.Event{}, false
}

// sort orders the events by time and then by node. Events arrive out of order because a
// node reports all events in an event loop cycle when the cycle starts.
func (t *Timeline) sort() {
	slices.SortStableFunc(t.Events, func(a, b wire.Event) int {
		return cmp.Or(cmp.Compare(a.At, b.At), cmp.Compare(a.Node, b.Node))
	})
}

// add appends e. A large failure produces millions of events, so the slice grows by a
// factor of four to limit copying. Unused capacity costs no physical memory.
func (t *Timeline) add(e wire.Event) {
	if len(t.Events) == cap(t.Events) {
		t.Events = append(make([]wire.Event, 0, max(16, 4*len(t.Events))), t.Events...)
	}
	t.Events = append(t.Events, e)
}
