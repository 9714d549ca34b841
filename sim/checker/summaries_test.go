package checker

import (
	"slices"
	"testing"

	"hotslot/sim"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// newTestHistory returns a write history with one primary, node 0, and two replicas.
func newTestHistory(keys int) *WriteHistory {
	return NewWriteHistory([]slots.Owner{0, 0, 0}, keys, 0, sim.Never)
}

// countSummaries returns the number of summaries of key.
func (wh *WriteHistory) countSummaries(key wire.Key) (n int) {
	for x := wh.summaries.newest(key); x != nil; x = wh.summaries.older(x) {
		n++
	}
	return n
}

// runWrites executes count writes on the primary, numbered from n. The given replicas catch
// up after every tenth write.
func (wh *WriteHistory) runWrites(n, count uint64, keys int, replicas ...sim.ActorID) {
	for i := n; i < n+count; i++ {
		wh.Wrote(sim.Time(i), 0, wire.Key(sim.Mix(i)%uint64(keys)), 40*i)
		if i%10 == 0 {
			for _, r := range replicas {
				wh.Applied(r, 40*i)
			}
		}
	}
}

// A disconnected replica costs one summary per key, no matter how long it stays disconnected.
func TestHistoryIsBounded(t *testing.T) {
	const keys = 1000
	l := newTestHistory(keys)
	l.runWrites(1, 1000, keys, 1, 2)
	l.ReplicaDisconnected(2, 0, 0)
	l.runWrites(1001, 10*uint64(l.maxLog), keys, 1)
	remembered, left := l.shards[0].log.Len(), 0
	for key := range wire.Key(keys) {
		left += l.countSummaries(key)
	}
	if remembered > l.maxLog+l.minLog+1 || left != keys {
		t.Errorf("got %d log entries and %d summaries, want a bounded log and %d summaries", remembered, left, keys)
	}
	end := 1000 + 10*uint64(l.maxLog)
	l.Promoted(sim.Time(end), 2)
	l.Resynced(sim.Time(end), 0, 2)
	l.Resynced(sim.Time(end), 1, 2)
	if l.LostWrites != end-1000 || l.LostKeys != keys || l.Imprecise != 0 {
		t.Errorf("lost %d writes to %d keys, want %d writes to all keys", l.LostWrites, l.LostKeys, end-1000)
	}
}

// A connected replica may lag by any number of writes, and may be at any offset when its
// primary dies.
func TestReplicaFarBehind(t *testing.T) {
	const keys = 1000
	l := newTestHistory(keys)
	end := 10 * uint64(l.maxLog)
	l.runWrites(1, end, keys, 1)
	l.Applied(2, 40*(end/2)) // writes 1 through end/2
	l.ReplicaDisconnected(1, 0, 0)
	l.ReplicaDisconnected(2, 0, 0)
	l.Promoted(sim.Time(end), 2)
	l.Resynced(sim.Time(end), 0, 2)
	l.Resynced(sim.Time(end), 1, 2)
	if l.LostWrites != end-end/2 || l.Imprecise != 0 {
		t.Errorf("LostWrites = %d, want %d; Imprecise = %d, want 0", l.LostWrites, end-end/2, l.Imprecise)
	}
}

func TestHistoryAllocatesNothing(t *testing.T) {
	for _, tt := range []struct {
		name     string
		replicas []sim.ActorID
	}{{"all in sync", []sim.ActorID{1, 2}}, {"one disconnected", []sim.ActorID{1}}, {"both disconnected", nil}} {
		l := newTestHistory(1000)
		for r := sim.ActorID(1); r <= 2; r++ {
			if !slices.Contains(tt.replicas, r) {
				l.ReplicaDisconnected(r, 0, 0)
			}
		}
		n := uint64(1)
		write := func() { l.runWrites(n, 1000, 1000, tt.replicas...); n += 1000 }
		for range 200 {
			write()
		}
		if allocs := testing.AllocsPerRun(100, write); allocs != 0 {
			t.Errorf("%s: %g allocations per 1000 writes, want 0", tt.name, allocs)
		}
	}
}

func BenchmarkHistory(b *testing.B) {
	l := newTestHistory(100_000)
	l.runWrites(1, uint64(b.N), 100_000, 1, 2)
}

// Stale reads of migrated keys are detected even though the per-shard index is pruned.
func TestStaleReadsOfManyMovedKeys(t *testing.T) {
	const keys, source, target, replica = 10_000, 0, 1, 2
	l := NewWriteHistory([]slots.Owner{source, target, target}, keys, 0, sim.Never)
	for key := range wire.Key(keys) {
		at, offset := sim.Time(key), 2*uint64(key)+1
		l.Restored(at, target, key, offset, source)
		l.Applied(replica, offset)
		l.Wrote(at, target, key, offset+1)
		l.Read(at, replica, 0, key)
	}
	stale := l.StaleWindows.In(l.measured)[0].Stale
	if remembered := len(l.shards[1].lastWrite); stale != keys || remembered > keys/2 {
		t.Errorf("Stale = %d, want %d; index has %d keys, want at most half", stale, keys, remembered)
	}
}
