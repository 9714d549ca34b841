package client

import (
	"slices"
	"testing"

	"pgregory.net/rapid"

	"hotslot/sim/clientstats"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// A batch fails with the error that reaches its process first, regardless of the order in
// which the replies are merged.
func TestFirstErrorWins(t *testing.T) {
	var b batch
	b.merge(&clientstats.Outcome{At: 30, Verdict: wire.ConnectionError}, false)
	b.merge(&clientstats.Outcome{At: 10, Verdict: wire.OK}, false)
	b.merge(&clientstats.Outcome{At: 20, Verdict: wire.ClusterDown}, false)
	b.merge(&clientstats.Outcome{At: 25, Verdict: wire.TryAgain}, false)
	if b.result.Verdict != wire.ClusterDown || b.result.At != 30 {
		t.Errorf("batch ended with %v at %d, want CLUSTERDOWN at 30", b.result.Verdict, b.result.At)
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
		if new(batch).sortBySlot(got); !slices.Equal(got, want) {
			t.Fatalf("got %v, want %v", got, want)
		}
	})
}
