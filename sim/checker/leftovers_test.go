package checker

import (
	"slices"
	"testing"

	"hotslot/sim"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// historyOf returns a write history of one primary, node 0, and two replicas.
func historyOf(keys int) *WriteHistory {
	return NewWriteHistory([]slots.Owner{0, 0, 0}, keys, 0, sim.Never)
}

// leftoversOf returns how many leftovers a key has.
func (l *WriteHistory) leftoversOf(key wire.Key) (n int) {
	for x := l.leftovers.of(key); x != nil; x = l.leftovers.next(x) {
		n++
	}
	return n
}

// writes has the primary write, and the replicas apply each tenth write, from write n on.
func (l *WriteHistory) writes(n, count uint64, keys int, replicas ...sim.ActorID) {
	for i := n; i < n+count; i++ {
		l.Wrote(sim.Time(i), 0, wire.Key(sim.Mix(i)%uint64(keys)), 40*i)
		if i%10 == 0 {
			for _, r := range replicas {
				l.Applied(r, 40*i)
			}
		}
	}
}

// A replica that is gone costs a record for each key, and no more with time.
func TestHistoryIsBounded(t *testing.T) {
	const keys = 1000
	l := historyOf(keys)
	l.writes(1, 1000, keys, 1, 2)
	l.Parted(2, 0, 0)
	l.writes(1001, 10*uint64(l.most), keys, 1)
	remembered, left := l.shards[0].log.Len(), 0
	for key := range wire.Key(keys) {
		left += l.leftoversOf(key)
	}
	if remembered > l.most+l.recent+1 || left != keys {
		t.Errorf("%d writes are remembered, and %d leftovers of %d keys", remembered, left, keys)
	}
	end := 1000 + 10*uint64(l.most)
	l.Promoted(sim.Time(end), 2)
	l.Resynced(sim.Time(end), 0, 2)
	l.Resynced(sim.Time(end), 1, 2)
	if l.LostWrites != end-1000 || l.LostKeys != keys || l.Blurred != 0 {
		t.Errorf("%d writes to %d keys are lost, want %d", l.LostWrites, l.LostKeys, end-1000)
	}
}

// A replica that is being sent what it lacks may be behind by any number of writes, and
// stand anywhere in them when its primary dies.
func TestReplicaFarBehind(t *testing.T) {
	const keys = 1000
	l := historyOf(keys)
	end := 10 * uint64(l.most)
	l.writes(1, end, keys, 1)
	l.Applied(2, 40*(end/2)) // of writes 1 to end/2
	l.Parted(1, 0, 0)
	l.Parted(2, 0, 0)
	l.Promoted(sim.Time(end), 2)
	l.Resynced(sim.Time(end), 0, 2)
	l.Resynced(sim.Time(end), 1, 2)
	if l.LostWrites != end-end/2 || l.Blurred != 0 {
		t.Errorf("%d writes are lost, want %d; %d blurred", l.LostWrites, end-end/2, l.Blurred)
	}
}

func TestHistoryAllocatesNothing(t *testing.T) {
	for _, tt := range []struct {
		name     string
		replicas []sim.ActorID
	}{{"all in sync", []sim.ActorID{1, 2}}, {"one of them gone", []sim.ActorID{1}}, {"both gone", nil}} {
		l := historyOf(1000)
		for r := sim.ActorID(1); r <= 2; r++ {
			if !slices.Contains(tt.replicas, r) {
				l.Parted(r, 0, 0)
			}
		}
		n := uint64(1)
		write := func() { l.writes(n, 1000, 1000, tt.replicas...); n += 1000 }
		for range 200 {
			write()
		}
		if allocs := testing.AllocsPerRun(100, write); allocs != 0 {
			t.Errorf("%s: %g allocations for 1000 writes", tt.name, allocs)
		}
	}
}

func BenchmarkHistory(b *testing.B) {
	l := historyOf(100_000)
	l.writes(1, uint64(b.N), 100_000, 1, 2)
}

// However many keys have moved, a replica that lacks the last write to one reads an old value.
func TestStaleReadsOfManyMovedKeys(t *testing.T) {
	const keys, source, target, replica = 10_000, 0, 1, 2
	l := NewWriteHistory([]slots.Owner{source, target, target}, keys, 0, sim.Never)
	for key := range wire.Key(keys) {
		at, offset := sim.Time(key), 2*uint64(key)+1
		l.Restored(at, target, key, offset, source)
		l.Applied(replica, offset)
		l.Wrote(at, target, key, offset+1)
		l.Read(at, at, replica, key)
	}
	if remembered := len(l.shards[1].last); l.Stale != keys || remembered > keys/2 {
		t.Errorf("%d reads of %d are stale, and %d keys are remembered", l.Stale, keys, remembered)
	}
}
