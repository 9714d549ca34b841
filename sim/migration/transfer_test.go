package migration

import (
	"slices"
	"testing"
	"time"

	"hotslot/sim"
	"hotslot/sim/wire"
)

// Only keys acknowledged by the target count as moved, and the first error is the one
// reported.
func TestTransfer(t *testing.T) {
	for _, x := range []struct {
		answers []wire.Verdict // one per key, in order; missing replies never arrive
		want    wire.Verdict
		moved   []wire.Key
	}{
		{[]wire.Verdict{wire.OK, wire.OK, wire.OK}, wire.OK, []wire.Key{5, 6, 7}},
		{[]wire.Verdict{wire.OK, wire.BusyKey, wire.Connection}, wire.BusyKey, []wire.Key{5}},
		{[]wire.Verdict{wire.OK, wire.OK}, wire.IOError, []wire.Key{5, 6}},
	} {
		f := Transfer{Keys: []wire.Key{5, 6, 7}}
		f.Begin(0, new(Order))
		for i, v := range x.answers {
			if last := f.Answered(&wire.Message{Call: uint32(i) + 1, Verdict: v}); last != (i == 2) {
				t.Errorf("%v: reply %d: got last = %v", x.answers, i, last)
			}
		}
		if o := f.End(); o.Answer.Verdict != x.want || !slices.Equal(o.Answer.Keys, x.moved) || f.Waiting() {
			t.Errorf("%v: got %v, moved %v; want %v, moved %v", x.answers, o.Answer.Verdict, o.Answer.Keys, x.want, x.moved)
		}
	}
}

// A connection stays cached for 10 seconds after its last use.
func TestConnCacheExpiry(t *testing.T) {
	var c Connections
	c.Use(0, 3, 8)
	if conn, ok := c.Open(sim.Time(9*time.Second), 3); !ok || conn != 8 {
		t.Error("connection expired after 9s, want 10s")
	}
	if _, ok := c.Open(sim.Time(10*time.Second), 3); ok {
		t.Error("connection is still cached after 10s")
	}
}
