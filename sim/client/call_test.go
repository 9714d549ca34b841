package client

import (
	"slices"
	"testing"

	"pgregory.net/rapid"

	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// A batch fails with the error that reaches its process first.
func TestFirstErrorCounts(t *testing.T) {
	var k call
	k.keepFirstError(30, wire.Connection)
	k.keepFirstError(10, wire.OK)
	k.keepFirstError(20, wire.ClusterDown)
	k.keepFirstError(25, wire.TryAgain)
	if k.verdict != wire.ClusterDown {
		t.Errorf("it fails with %v", k.verdict)
	}
}

func TestSortBySlot(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var got []wire.KeyRef
		for _, slot := range rapid.SliceOf(rapid.SampledFrom([]slots.Slot{0, 1, slots.Count - 1})).Draw(t, "slots") {
			got = append(got, wire.KeyRef{Key: wire.Key(rapid.Uint32().Draw(t, "key")), Slot: slot})
		}
		want := slices.Clone(got)
		slices.SortStableFunc(want, func(a, b wire.KeyRef) int { return int(a.Slot) - int(b.Slot) })
		if new(Client).sortBySlot(got); !slices.Equal(got, want) {
			t.Fatalf("got %v, want %v", got, want)
		}
	})
}
