package checker

import (
	"cmp"
	"slices"

	"hotslot/sim"
	"hotslot/sim/wire"
)

// A Timeline is what happened in a run, in order.
type Timeline struct {
	Events []wire.Event
	// Began says when each event of the scenario happened, by its place in
	// Config.Events; sim.Never if it did not.
	Began   []sim.Time
	Targets [][]int // the nodes that each was done to
}

// First returns the first event of a kind at or after an instant, at any node.
func (t *Timeline) First(kind wire.EventKind, from sim.Time) (wire.Event, bool) {
	for _, e := range t.Events {
		if e.Kind == kind && e.At >= from {
			return e, true
		}
	}
	return wire.Event{}, false
}

// sort sorts the events by time, and those of one instant by node. A node reports the events of a cycle when it begins,
// and may work ahead of the clock, so they come out of order.
func (t *Timeline) sort() {
	slices.SortStableFunc(t.Events, func(a, b wire.Event) int {
		return cmp.Or(cmp.Compare(a.At, b.At), cmp.Compare(a.Node, b.Node))
	})
}

// add appends an event. A failure of many nodes has millions, and append would leave many copies of them behind. Room
// that is not written to takes no memory.
func (t *Timeline) add(e wire.Event) {
	if len(t.Events) == cap(t.Events) {
		t.Events = append(make([]wire.Event, 0, max(16, 4*len(t.Events))), t.Events...)
	}
	t.Events = append(t.Events, e)
}
