package checker

import (
	"slices"
	"testing"

	"hotslot/sim/wire"
)

// The order of events must not depend on which node was simulated first, and simultaneous
// events on one node must keep their order.
func TestTimelineOrder(t *testing.T) {
	want := []wire.Event{
		{At: 1, Kind: wire.EventKill, Node: 5},
		{At: 2, Kind: wire.EventStateFail, Node: 3},
		{At: 2, Kind: wire.EventSlotOwner, Node: 3},
		{At: 2, Kind: wire.EventSlotOwner, Node: 4},
		{At: 2, Kind: wire.EventStateFail, Node: 4},
	}
	timeline := Timeline{Events: []wire.Event{want[3], want[4], want[1], want[0], want[2]}}
	if timeline.sort(); !slices.Equal(timeline.Events, want) {
		t.Errorf("got %v, want %v", timeline.Events, want)
	}
}
