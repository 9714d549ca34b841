package serverstats

import (
	"maps"
	"slices"
	"testing"
	"time"

	"hotslot/sim/wire"
)

func TestCounts(t *testing.T) {
	want := map[wire.Key]uint64{1: 1, 2: 255, 3: 256, 5: 1000}
	c := NewCounts(7)
	for key, n := range want {
		for range n {
			c.Add(key)
		}
	}
	if got := maps.Collect(c.NonZero()); !maps.Equal(got, want) || c.Of(0) != 0 {
		t.Errorf("counts = %v, want %v", got, want)
	}
}

func TestBusyTime(t *testing.T) {
	u := New(5, 35, 10, 0).NewUsage()
	u.AddBusy(0, 12)
	u.AddBusy(28, 50)
	u.CancelBusy(33, 50)
	if want := []time.Duration{10, 2, 2, 3}; u.Busy != 7+5 || !slices.Equal(u.Series, want) {
		t.Errorf("Busy = %v, Series = %v; want 12ns, %v", u.Busy, u.Series, want)
	}
}

func TestDiscardWork(t *testing.T) {
	u := New(0, 40, 10, 1).NewUsage()
	u.AddBusy(0, 35)
	u.AddWork(Replication, 0, 35)
	u.CancelBusy(14, 35)
	u.DiscardWork(14)
	if got, want := u.Accounts()[Replication].Series, []time.Duration{10, 4, 0, 0}; !slices.Equal(got, want) {
		t.Errorf("Series = %v, want %v", got, want)
	}
}

func TestCommandsAtWindowEdges(t *testing.T) {
	m := New(100, 200, 100, 1)
	u, get := m.NewUsage(), &wire.Message{Command: wire.GET, Keys: 1, Slot: 7, ExecTime: 10}
	u.RecordCommand(99, get)  // warm-up
	u.RecordCommand(104, get) // straddles the start of the measurement window
	u.RecordCommand(200, get) // after the measurement window
	if m.WarmUpSlots()[7] != (SlotUsage{1, 10}) || m.Slots()[7] != (SlotUsage{1, 4}) {
		t.Errorf("warm-up usage = %v, measured usage = %v; want {1 10ns}, {1 4ns}", m.WarmUpSlots()[7], m.Slots()[7])
	}
	if got, want := u.Calls[wire.GET], (CallUsage{Count: 1, TotalKeys: 1, Work: 4, Longest: 10, Keys: 1}); got != want {
		t.Errorf("GET usage = %+v, want %+v", got, want)
	}
}

func TestReplicaReadsAreCountedSeparately(t *testing.T) {
	m := New(0, 100, 100, 2)
	u, keys := m.NewUsage(), []wire.KeyRef{{Key: 1}}
	u.RecordKeys(0, keys, true)
	u.RecordKeys(1, keys, false)
	u.RecordKeys(2, keys, false)
	if p, r := m.KeyCommands.Of(1), m.ReplicaReads.Of(1); p != 1 || r != 2 || u.ReplicaCommands != 2 {
		t.Errorf("primary count = %d, replica count = %d, AsReplica = %d; want 1, 2, 2", p, r, u.ReplicaCommands)
	}
}
