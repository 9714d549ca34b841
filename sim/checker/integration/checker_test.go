package checker_test

import (
	"slices"
	"testing"
	"time"

	"hotslot/sim"
	"hotslot/sim/checker"
	"hotslot/sim/client"
	"hotslot/sim/fault"
	"hotslot/sim/keyspace"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// primary0Slots is the number of slots that primary 0 owns initially.
const primary0Slots = 5461

func TestFailoverEndsOutage(t *testing.T) {
	c := newConfig(10*time.Second, onPrimary(1, fault.DoKill, 0))
	cl := run(t, c)
	promoted, ok := cl.Timeline.First(wire.EventBecamePrimary, 0)
	o := cl.Outage
	if !ok || len(o.Each) != 1 || o.Each[0].From != seconds(1) || o.Each[0].To < promoted.At || o.Uncovered != 0 {
		t.Fatalf("outages = %+v, want one from 1s until the promotion at %v", o, promoted.At)
	}
	if least := promoted.At.Sub(seconds(1)); o.Longest < least || o.SlotTime < primary0Slots*least {
		t.Errorf("Longest = %v, SlotTime = %v; want at least %v for %d slots", o.Longest, o.SlotTime, least,
			primary0Slots)
	}
}

func TestShardWithoutReplicaStaysDown(t *testing.T) {
	c := newConfig(1500*time.Millisecond, onPrimary(1, fault.DoKill, 0))
	c.Topology.Replicas = 0
	cl := run(t, c)
	want := []checker.Unserved{{Range: slots.Range{First: 0, Last: primary0Slots - 1}, Since: seconds(1)}}
	if o := cl.Outage; !slices.Equal(o.Unserved, want) || o.SlotTime != primary0Slots*500*time.Millisecond {
		t.Errorf("Unserved = %v, SlotTime = %v; want %v for 500ms each", o.Unserved, o.SlotTime, want)
	}
	if p := cl.LocateKeys(); p.Missing != numKeys || p.Losses[keyspace.Down] != numKeys {
		t.Errorf("key placement = %+v, want %d keys missing because their node is down", p, numKeys)
	}
}

func TestBlockedNodeResumesAfterRun(t *testing.T) {
	block := onPrimary(0.9, fault.DoSlowCommand, 0)
	block.Duration = 300 * time.Millisecond
	o := run(t, newConfig(time.Second, block)).Outage
	if len(o.Each) != 1 || o.Uncovered != 0 || o.Longest.Round(10*time.Millisecond) != block.Duration {
		t.Errorf("outages = %+v, want one that ends after %v", o, block.Duration)
	}
}

func TestPartitionedPrimaryLosesWrites(t *testing.T) {
	partition := onPrimary(1, fault.DoPartition, 0)
	partition.For = 5 * time.Second
	c := newConfig(15*time.Second, partition)
	addWorker(&c, wire.SET, 0)
	cl := run(t, c)

	// The primary acknowledges about 100 writes per second until it notices the partition,
	// which takes at least the node timeout.
	h := cl.History
	if h.LostWrites < 90 || h.LostWrites > 250 || h.LostKeys != 1 {
		t.Errorf("lost %d writes to %d keys, want 90 to 250 writes to 1 key", h.LostWrites, h.LostKeys)
	}
	if e, ok := cl.Timeline.First(wire.EventWriteLost, 0); !ok || e.Node != 0 || uint64(e.A) != h.LostWrites {
		t.Errorf("timeline event = %+v, want primary 0 losing %d writes", e, h.LostWrites)
	}
}

func TestOwnershipPeriodsFollowMigration(t *testing.T) {
	const writtenKey, readKey = 1, 2
	c := newConfig(3*time.Second, moveTestSlot())
	c.Client.ReadFrom, c.Client.OnMoved = client.FromReplica, client.MovedRefresh
	addWorker(&c, wire.SET, writtenKey)
	addWorker(&c, wire.GET, readKey)
	cl := run(t, c)
	periods := cl.OwnershipPeriods()
	if len(periods) != 2 || periods[0].Commands+periods[1].Commands != cl.Meter.Slots()[testSlot].Commands {
		t.Fatalf("periods = %+v, want two that add up to %d commands", periods, cl.Meter.Slots()[testSlot].Commands)
	}
	for i, p := range periods {
		// Primary 0 owns the slot for one second and primary 1 for two, at about 100 ops/s
		// per worker.
		near := func(n uint64) bool { return n >= uint64(90*(i+1)) && n <= uint64(110*(i+1)) }
		if int(p.Node) != i || p.HotKey != writtenKey || !near(p.KeyCommands) ||
			p.Replicas.HotKey != readKey || !near(p.Replicas.KeyReads) {
			t.Errorf("period %d = %+v, want about %d writes and replica reads on shard %d", i, p, 100*(i+1), i)
		}
	}
}

func TestCachedCopyBecomesStaleAtFirstWrite(t *testing.T) {
	const primary, replica, key = 0, 1, 0
	h := checker.NewWriteHistory([]slots.Owner{primary, primary}, 1, 0, sim.Never)
	h.TrackCopies()
	first, released := h.Copied(1, primary, key, 0), h.Copy(key, sim.Never)
	clone := h.CloneCopy(first, 0)
	h.Forget(released)
	h.Wrote(2, primary, key, 10)
	h.Wrote(3, primary, key, 20)
	fromReplica, fromPrimary := h.Copied(4, replica, key, 0), h.Copied(4, primary, key, 0)

	got := []sim.Time{h.Missed(first), h.Missed(clone), h.Missed(fromReplica), h.Missed(fromPrimary)}
	if want := []sim.Time{2, 2, 2, sim.Never}; !slices.Equal(got, want) {
		t.Errorf("copies are stale since %v, want %v", got, want)
	}
	h.Forget(fromPrimary)
	if n := h.LiveCopies(); n != 3 {
		t.Errorf("got %d live copies, want 3", n)
	}
}
