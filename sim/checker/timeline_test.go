package checker

import (
	"slices"
	"testing"

	"hotslot/sim/wire"
)

// Equal events of one instant stand in the order of their nodes. Others keep theirs, since one may cause the next.
func TestTimelineOrder(t *testing.T) {
	want := []wire.Event{
		{At: 1, Kind: wire.EventKill, Node: 5},
		{At: 1, Kind: wire.EventRestart, Node: 2},
		{At: 2, Kind: wire.EventStateFail, Node: 3},
		{At: 2, Kind: wire.EventStateFail, Node: 4},
		{At: 3, Kind: wire.EventStateFail, Node: 0},
	}
	timeline := Timeline{Events: []wire.Event{want[4], want[3], want[0], want[2], want[1]}}
	if timeline.sort(); !slices.Equal(timeline.Events, want) {
		t.Errorf("got %v, want %v", timeline.Events, want)
	}
}
