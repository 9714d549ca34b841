package checker

import (
	"testing"

	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// Two nodes may win the same epoch only if the first winner voted for the second, or if one of them
// has lowered its quorum by deleting slots.
func TestTwoWinnersOfOneEpoch(t *testing.T) {
	vote := func(node, about slots.Owner) wire.Event {
		return wire.Event{Kind: wire.EventVoteGranted, Node: node, About: about, A: 5}
	}
	won := func(node slots.Owner) wire.Event { return wire.Event{Kind: wire.EventElectionWon, Node: node, A: 5} }
	wonUncovered := won(5)
	for _, tt := range []struct {
		name   string
		events []wire.Event
		broken bool
	}{
		{"one winner", []wire.Event{vote(0, 3), vote(1, 3), won(3)}, false},
		{"two winners", []wire.Event{vote(0, 3), vote(1, 3), won(3), vote(2, 4), won(4)}, true},
		{"first winner votes for a third node", []wire.Event{won(3), vote(3, 5), won(4)}, true},
		{"first winner votes for the second", []wire.Event{vote(0, 3), won(3), vote(2, 4), vote(3, 4), won(4)}, false},
		{"first winner deleted slots", []wire.Event{wonUncovered, won(4)}, false},
		{"second winner deleted slots", []wire.Event{won(3), wonUncovered}, false},
		{"only a third winner deleted slots", []wire.Event{won(3), wonUncovered, won(4)}, true},
		{"double vote", []wire.Event{vote(0, 3), vote(0, 4)}, true},
	} {
		control := newControlPlane(6, func(node slots.Owner) bool { return node == wonUncovered.Node })
		for _, e := range tt.events {
			control.observe(e)
		}
		if broken := control.violation != ""; broken != tt.broken {
			t.Errorf("%s: violation = %q, want a violation: %v", tt.name, control.violation, tt.broken)
		}
	}
}
