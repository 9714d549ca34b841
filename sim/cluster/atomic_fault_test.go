package cluster

import (
	"testing"
	"time"

	"hotslot/internal/testutil/tier"
	"hotslot/sim"
	"hotslot/sim/checker"
	"hotslot/sim/fault"
	"hotslot/sim/migration"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// atomicMigrationConfig returns a configuration that atomically migrates ten slots (10 MB
// in total) from primary 0 to primary 1 at 5 MB/s. Each primary has a replica, and one of
// the migrating keys is written every millisecond.
func atomicMigrationConfig(version string, bytes uint32) Config {
	tool := migration.RedisCLI()
	tool.Atomic = true
	x := migrationSpec{slots: []slots.Range{{First: 4000, Last: 4009}}, keys: 1000, value: 1000, tool: tool}
	c := x.config()
	c.Version, c.Topology.Replicas = version, 1
	c.Control.NodeTimeout = time.Second
	c.Node.SlotSnapshotRate = 5_000_000
	c.Client.Timeout, c.Client.Retries, c.Client.MaxRedirects = time.Second, 3, 5
	c.Client.RetryBackoff, c.Client.RefreshOnError = 50*time.Millisecond, true
	addPeriodic(&c, time.Millisecond, wire.SET, 500, bytes)
	return c
}

// No matter how an atomic migration is interrupted, every key must end up only on its slot's
// owner, and no slot may be left open. Valkey does not retry. In Redis, the target drives
// the migration and does retry.
func TestAtomicMigrationFaults(t *testing.T) {
	tier.Slow(t)
	for _, m := range []struct {
		name                  string
		do                    fault.Do // fault injected halfway through the snapshot
		to                    fault.SelectorKind
		i                     int
		valkeyDone, redisDone bool // whether the migration completes in Valkey and in Redis, respectively
		reason                wire.Reason
		retries               bool // whether the Redis target retries
	}{
		{"no fault", fault.DoResume, fault.AtPrimary, 0, true, true, wire.NoReason, false},
		{"target restarts", fault.DoKill, fault.AtPrimary, 1, false, false, wire.ConnectionReset, false},
		// loses its migration state
		{"source restarts", fault.DoKill, fault.AtPrimary, 0, false, true, wire.NoReason, true},
		{"target fails over", fault.DoFailover, fault.AtReplica, 1, false, false, wire.PeerUnavailable, false},
		{"source fails over", fault.DoFailover, fault.AtReplica, 0, false, true, wire.SlotsLost, true},
		{"source freezes", fault.DoFreeze, fault.AtPrimary, 0, true, true, wire.NoReason, false},
		{"target freezes", fault.DoFreeze, fault.AtPrimary, 1, true, true, wire.NoReason, false},
		{"source and target are partitioned", fault.DoPartition, fault.AtPrimary, 0, false, true,
			wire.ReplTimeout, true},
	} {
		for _, version := range []string{"valkey-9", "redis-8.4"} {
			c := atomicMigrationConfig(version, 100)
			injected := fault.Event{
				Name:     "trouble",
				When:     at(2),
				Do:       m.do,
				Nodes:    selectNodes(m.to, m.i),
				KeepData: true,
				For:      300 * time.Millisecond,
			}
			c.Duration = 30 * time.Second
			if m.do == fault.DoPartition {
				injected.Others, injected.For = selectNodes(fault.AtPrimary, 1), 70*time.Second
				c.Duration, c.Control.NodeTimeout = 100*time.Second, 200*time.Second
			}
			// The source must still be able to migrate another slot after the fault.
			later := c.Events[0]
			later.Name, later.When.At = "later", sim.Time(c.Duration-5*time.Second)
			later.Ranges, later.Nodes = []slots.Range{{First: 4020, Last: 4020}}, selectNodes(fault.AtPrimary, 2)
			c.Events = append(c.Events, injected, later)
			cl := New(c)
			run(t, cl)
			if last := cl.Operator.Migrations()[1]; last.Moved != 1 {
				t.Errorf("%s, %s: the later migration did not move its slot: %+v", version, m.name, *last)
			}
			g := cl.Operator.Migrations()[0]
			wantDone := m.valkeyDone
			if version == "redis-8.4" {
				wantDone = m.redisDone
			}
			if done := g.Moved == g.Slots; done != wantDone {
				t.Errorf("%s, %s: unexpected outcome: moved %d of %d slots (reason %v)",
					version, m.name, g.Moved, g.Slots, g.Reason)
			}
			bad := cl.OpenSlots() + cl.Outage.Uncovered + int(cl.History.LostWrites)
			if p := cl.LocateKeys(); p != (checker.KeyPlacement{}) || bad > 0 {
				t.Errorf("%s, %s: got misplaced keys %+v, %d open slots, %d lost writes, %d uncovered slots; want none",
					version, m.name, p,
					cl.OpenSlots(), cl.History.LostWrites, cl.Outage.Uncovered)
			}
			isRedis := version == "redis-8.4"
			if !isRedis && g.Reason != m.reason || isRedis && (g.Retries > 0) != m.retries {
				t.Errorf("%s, %s: unexpected reason %v or retry count %d", version, m.name, g.Reason, g.Retries)
			}
		}
	}
}

// Writes that arrive during the snapshot are buffered, subject to the replica output
// buffer limit. Valkey aborts the migration if they exceed it.
func TestAtomicBufferLimit(t *testing.T) {
	for _, limit := range []int64{1 << 20, 64 << 20} {
		c := atomicMigrationConfig("valkey-9", 4000)
		c.Node.ReplicaBufferHard = limit
		cl := New(c)
		run(t, cl)
		g := cl.Operator.Migrations()[0]
		// The snapshot takes 2s, during which 4 KB writes arrive at 1,000 ops/s.
		const buffered = 8_000_000
		over := limit < buffered
		if over != (g.Reason == wire.BufferLimit) || over != (g.Moved == 0) ||
			!over && (g.PeakBuffered < 0.85*buffered || g.PeakBuffered > 1.15*buffered) {
			t.Errorf("limit %d: unexpected outcome: moved %d slots, reason %v, peak buffer %d bytes",
				limit, g.Moved, g.Reason, g.PeakBuffered)
		}
		if p := cl.LocateKeys(); p != (checker.KeyPlacement{}) || cl.OpenSlots() > 0 {
			t.Errorf("limit %d: want no open slots or misplaced keys, got %+v", limit, p)
		}
	}
}

// The source pauses all writes during the ownership handover, but only for as long as it
// takes to send the remaining data and learn of the new owner.
func TestAtomicPause(t *testing.T) {
	for _, version := range []string{"valkey-9", "redis-8.4"} {
		c := atomicMigrationConfig(version, 100)
		addPeriodic(&c, time.Millisecond, wire.SET, addKey(&c, 5), 0)
		cl := New(c)
		run(t, cl)
		g := cl.Operator.Migrations()[0]
		worst := cl.Recorders[1].Latency.Max()
		if g.Moved != g.Slots || g.Pause <= 0 || g.Pause > 50*time.Millisecond || worst < g.Pause/2 ||
			worst > g.Pause+10*time.Millisecond {
			t.Errorf("%s: pause = %v, max latency on another slot = %v; want both similar and about 50ms at most",
				version, g.Pause, worst)
		}
		if lost := cl.History.LostWrites; lost > 0 || cl.Recorders[1].Failed != [wire.NumStatuses]uint64{} {
			t.Errorf("%s: got %d lost writes and errors %v, want none", version, lost, cl.Recorders[1].Failed)
		}
	}
}

// After the handover, the source waits to learn of the new owner over the cluster bus. If
// the bus is partitioned, writes stay paused until the pause times out. The source then
// acts as the owner until the update arrives.
func TestAtomicSourceMissesHandover(t *testing.T) {
	tier.Slow(t)
	for _, x := range []struct {
		partition time.Duration
		reason    wire.Reason
	}{{5 * time.Second, wire.NoReason}, {15 * time.Second, wire.PauseTimeout}} {
		for _, version := range []string{"valkey-9", "redis-8.4"} {
			c := atomicMigrationConfig(version, 100)
			c.Control.NodeTimeout, c.Duration = 200*time.Second, 30*time.Second
			c.Events = append(c.Events, fault.Event{Name: "deaf", When: at(2), Do: fault.DoPartition,
				Nodes: selectNodes(fault.AtPrimary, 0), BusOnly: true, For: x.partition})
			cl := New(c)
			run(t, cl)
			g := cl.Operator.Migrations()[0]
			pause := min(x.partition-time.Second, 10*time.Second)
			if g.Pause < pause-time.Second || g.Pause > pause+2*time.Second {
				t.Errorf("%s, bus partitioned for %v: unexpected write pause of %v", version, x.partition, g.Pause)
			}
			if version == "valkey-9" && g.Reason != x.reason {
				t.Errorf("bus partitioned for %v: unexpected reason %v", x.partition, g.Reason)
			}
			if owner := cl.OwnerOf(4000); owner != 1 || cl.LocateKeys() != (checker.KeyPlacement{}) {
				t.Errorf("%s, bus partitioned for %v: owner of slot 4000 = %d, misplaced keys = %+v; want 1 and none",
					version, x.partition, owner, cl.LocateKeys())
			}
		}
	}
}

// In Redis, the target buffers as much as the hard limit, and only then does the source's buffer fill.
func TestAtomicBufferLimitInRedis(t *testing.T) {
	// About 24 MB are written during the snapshot, and the socket holds 4 MiB.
	for limit, wantsRetry := range map[int64]bool{6 << 20: true, 14 << 20: false} {
		c := atomicMigrationConfig("redis-8.4", 12_000)
		c.Node.ReplicaBufferHard = limit
		cl := New(c)
		run(t, cl)
		g := cl.Operator.Migrations()[0]
		if (g.Retries > 0) != wantsRetry || !wantsRetry && (g.Moved == 0 || g.PeakBuffered < limit) {
			t.Errorf("limit %d: moved %d slots after %d retries, with up to %d bytes buffered",
				limit, g.Moved, g.Retries, g.PeakBuffered)
		}
		if p := cl.LocateKeys(); p != (checker.KeyPlacement{}) || cl.History.LostWrites > 0 {
			t.Errorf("limit %d: want no lost writes or misplaced keys, got %+v", limit, p)
		}
	}
}
