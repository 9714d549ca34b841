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
		answers []wire.Status // one per key, in order; missing replies never arrive
		want    wire.Status
		moved   []wire.Key
	}{
		{[]wire.Status{wire.OK, wire.OK, wire.OK}, wire.OK, []wire.Key{5, 6, 7}},
		{[]wire.Status{wire.OK, wire.BusyKey, wire.ConnectionError}, wire.BusyKey, []wire.Key{5}},
		{[]wire.Status{wire.OK, wire.OK}, wire.IOError, []wire.Key{5, 6}},
	} {
		f := Transfer{Keys: []wire.Key{5, 6, 7}}
		f.Begin(0, new(AdminCommand))
		for i, v := range x.answers {
			if last := f.HandleReply(&wire.Message{Handle: uint32(i) + 1, Status: v}); last != (i == 2) {
				t.Errorf("%v: reply %d: got last = %v", x.answers, i, last)
			}
		}
		if o := f.End(); o.Reply.Status != x.want || !slices.Equal(o.Reply.Keys, x.moved) || f.Waiting() {
			t.Errorf("%v: got %v, moved %v; want %v, moved %v",
				x.answers, o.Reply.Status, o.Reply.Keys, x.want, x.moved)
		}
	}
}

// A connection stays cached for 10 seconds after its last use.
func TestConnCacheExpiry(t *testing.T) {
	var c ConnCache
	c.Put(0, 3, 8)
	if conn, ok := c.Get(sim.Time(9*time.Second), 3); !ok || conn != 8 {
		t.Error("connection expired after 9s, want 10s")
	}
	if _, ok := c.Get(sim.Time(10*time.Second), 3); ok {
		t.Error("connection is still cached after 10s")
	}
}
