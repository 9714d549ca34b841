package checker

import (
	"testing"

	"hotslot/sim"
	"hotslot/sim/client"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// That a write was not acknowledged may be learnt when its history has been folded, or
// is over, and the node that wrote it a replica.
func TestUnacknowledgedLate(t *testing.T) {
	const key, writes = wire.Key(0), 100
	shape := client.Shape{Primaries: 1, Replicas: 1}
	primary, replica := sim.ActorID(0), sim.ActorID(1)
	write := func(l *WriteHistory) {
		for i := range uint64(writes) {
			l.Wrote(sim.Time(i), primary, key, 10*(i+1))
		}
	}
	for _, c := range []struct {
		name string
		do   func(*WriteHistory)
		lost uint64 // of the 99 that were acknowledged
	}{
		{"lost by then, with what a primary has written that was replaced", func(l *WriteHistory) {
			l.Promoted(0, replica)
			write(l)
			l.Resynced(writes, primary, replica)
		}, writes - 1},
		{"lost by then, and the primary writes again", func(l *WriteHistory) {
			write(l)
			l.Erased(writes, primary)
			l.Erased(writes, replica)
			l.Wrote(writes, primary, 1, 5)
		}, writes - 1},
		{"on the replica alone", func(l *WriteHistory) {
			write(l)
			l.Applied(replica, 10*writes)
			l.Erased(writes, primary)
			l.Promoted(writes, replica)
		}, 0},
		{"folded, and on both", func(l *WriteHistory) {
			write(l)
			l.Applied(replica, 10*writes)
		}, 0},
		{"of a primary that is none any more", func(l *WriteHistory) {
			write(l)
			l.Applied(replica, 10*writes)
			l.Promoted(writes, replica)
			l.Resynced(writes, primary, replica)
		}, 0},
		{"and lost with all others", func(l *WriteHistory) {
			write(l)
			l.Applied(replica, 10*writes)
			l.Promoted(writes, replica)
			l.Erased(writes, primary)
			l.Erased(writes, replica)
		}, writes - 1},
	} {
		l := NewWriteHistory(shape.PrimaryOf(), 2, 0, sim.Never)
		l.recent, l.most = 2, 8
		c.do(l)
		l.Unacknowledged(primary, key, 10)
		if l.Unresolved > 0 || l.LostWrites != c.lost || l.left(key) != uint32(writes-1-c.lost) {
			t.Errorf("%s: %d unresolved, %d lost, %d left", c.name, l.Unresolved, l.LostWrites, l.left(key))
		}
	}
}

// The same of a write to a key that is at another node by then: it is in the copy that
// was made of the key, whether that is remembered by itself or folded.
func TestUnacknowledgedAfterMove(t *testing.T) {
	const key, writes = wire.Key(0), 100
	shape := client.Shape{Primaries: 2, Replicas: 1}
	for _, c := range []struct {
		name          string
		remove, later bool // the old owner has deleted its copy; the new one has written many times since
		busy          bool // the old owner has written many other keys since
	}{
		{name: "copied"}, {name: "moved", remove: true}, {name: "moved long ago", remove: true, later: true},
		{name: "moved and forgotten", remove: true, busy: true},
	} {
		l := NewWriteHistory(shape.PrimaryOf(), 2, 0, sim.Never)
		l.recent, l.most = 2, 8
		now, offset := sim.Time(0), uint64(0)
		write := func(node sim.ActorID) {
			for range writes {
				now, offset = now+1, offset+10
				l.Wrote(now, node, key, offset)
			}
			l.Applied(sim.ActorID(shape.Primaries)+node, offset)
		}
		write(0)
		l.Restored(now+1, 1, key, offset+10, 0)
		if c.remove {
			l.Removed(now+2, 0, key, offset+10) // when it has heard that the new one has it
		}
		now, offset = now+2, offset+10
		for i := range uint64(writes) {
			if c.busy {
				l.Wrote(now, 0, key+1, offset+10*i)
				l.Applied(sim.ActorID(shape.Primaries), offset+10*i)
			}
		}
		want := writes - 1
		if c.later {
			write(1)
			want += writes
		}
		l.Unacknowledged(0, key, 10)
		l.Settle(now, func(k wire.Key) sim.ActorID { return sim.ActorID(1 - k) })
		if left := int(l.left(key)); l.Unresolved > 0 || l.LostWrites > 0 || left != want {
			t.Errorf("%s: %d unresolved, %d lost, %d left, want %d", c.name, l.Unresolved, l.LostWrites, left, want)
		}
	}
}

// The same of a write to a key that has moved away from a node whose history is lost since,
// and with it nothing that counts, while others lose writes later.
func TestUnacknowledgedAfterMoveAndLoss(t *testing.T) {
	const key = wire.Key(0)
	l := NewWriteHistory([]slots.Owner{0, 1, 0, 1}, 2, 0, sim.Never)
	l.Wrote(1, 0, key, 10)
	l.Restored(2, 1, key, 10, 0)
	l.Removed(2, 0, key, 20)
	l.Promoted(3, 2)    // a replica that has nothing of it …
	l.Resynced(4, 0, 2) // … and that the old primary follows
	l.Unacknowledged(0, key, 10)
	l.Settle(5, func(wire.Key) sim.ActorID { return 1 })
	if l.Unresolved > 0 || l.LostWrites > 0 || l.left(key) != 0 {
		t.Errorf("%d unresolved, %d lost, %d left", l.Unresolved, l.LostWrites, l.left(key))
	}
}
