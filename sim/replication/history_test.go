package replication

import (
	"testing"

	"hotslot/sim/wire"
)

// A partial resync requires the current replication ID, or the previous one up to the
// promotion, and an offset that the backlog still covers.
func TestPartialResync(t *testing.T) {
	var promoted history // a replica that followed stream 7 from offset 200 and was promoted at offset 1000
	promoted.adopt(7, 200)
	promoted.shiftID(8, 1000)
	for _, x := range []struct {
		name    string
		id      uint32
		offset  uint64
		backlog int64
		want    wire.Reason
	}{
		{"up to date", 8, 1500, 1000, wire.NoReason},
		{"within the backlog", 8, 500, 1000, wire.NoReason},
		{"one byte before the backlog", 8, 499, 1000, wire.BacklogTooShort},
		{"before the backlog was created", 8, 199, 1 << 20, wire.BacklogTooShort},
		{"old ID at the promotion", 7, 1000, 1000, wire.NoReason},
		{"old ID past the promotion", 7, 1001, 1000, wire.HistoryDiverged},
		{"ahead of the primary", 8, 1501, 1000, wire.HistoryDiverged},
		{"unknown ID", 6, 900, 1000, wire.HistoryDiverged},
		{"no ID", 0, 0, 1 << 20, wire.NeverSynced},
	} {
		reason, ok := promoted.canPartialResync(x.id, x.offset, 1500, x.backlog)
		if reason != x.want || ok != (x.want == wire.NoReason) {
			t.Errorf("%s: got %v, %v; want %v", x.name, ok, reason, x.want)
		}
	}
}

// A partial resync needs a backlog, and creating the backlog again does not reset it.
func TestBacklog(t *testing.T) {
	h := history{id: 1}
	if reason, _ := h.canPartialResync(1, 90, 100, 1000); reason != wire.BacklogTooShort {
		t.Errorf("without a backlog: got %v, want a backlog miss", reason)
	}
	h.createBacklog(90)
	h.createBacklog(95)
	if got := h.oldest(100, 1000); got != 90 {
		t.Errorf("backlog starts at %d, want 90", got)
	}
}
