package node

import (
	"slices"
	"testing"
	"time"

	"hotslot/sim"
	"hotslot/sim/keyspace"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// withExpiry returns s with a data set whose keys all expire at the given time.
func (s setup) withExpiry(at sim.Time) setup {
	return s.withKeys(func(k *keyspace.Keys) { k.ExpireAt = slices.Repeat([]sim.Time{at}, keyCount) })
}

func TestActiveExpiration(t *testing.T) {
	h := newHarness(t, clustered("redis-7.0", 1).withExpiry(500*ms))
	h.do(0, wire.Message{Command: wire.SET, TTL: time.Hour}, 7)
	h.advance(3 * time.Second)
	h.checkKeys(1, 0, 0, 1, 0, 0)
}

// A pause must stop the replication stream, but old versions still delete expired keys.
func TestExpirationWhilePaused(t *testing.T) {
	for version, wantDeleted := range map[string]bool{"redis-3.0": true, "redis-6.0": false, "valkey-9": false} {
		h := newHarness(t, standalone(version).withExpiry(ms))
		n := h.nodes[0]
		n.blocked.pauseWrites(500 * ms)
		h.advance(400 * time.Millisecond)
		if deleted := n.Offset() > 0; deleted != wantDeleted {
			t.Errorf("%s: keys deleted during the pause = %v, want %v", version, deleted, wantDeleted)
		}
		if h.run(); n.Offset() == 0 {
			t.Errorf("%s: no key was deleted after the pause", version)
		}
	}
}

func TestReplicaWaitsForDel(t *testing.T) {
	h := newHarness(t, clustered("redis-7.0", 1).withExpiry(ms))
	h.nodes[0].Pause(0)
	h.advance(500 * time.Millisecond)
	if r := h.do(3, withFlags(get, wire.FlagReadonly)); r.Flags&wire.FlagNil == 0 {
		t.Error("the replica returns an expired key")
	}
	h.checkKeys(keyCount, 0, 0, keyCount, 0, 0)
}

// Before Redis 7.0, a TTL restarts when the replica applies it.
func TestTTLReplication(t *testing.T) {
	const lag = 200 * time.Millisecond
	for version, want := range map[string]time.Duration{"redis-6.2": lag, "redis-7.0": 0} {
		s := clustered(version, 1).withExpiry(sim.Never)
		s.ReplicationLag = sim.Constant(lag)
		h := newHarness(t, s)
		h.do(0, wire.Message{Command: wire.SET, TTL: time.Hour})
		h.advance(2 * lag)
		got := h.nodes[3].DB().Expires.At[0].Sub(h.nodes[0].DB().Expires.At[0])
		if got.Truncate(time.Millisecond) != want {
			t.Errorf("%s: the key expires %v later on the replica, want %v", version, got, want)
		}
	}
}

func TestLock(t *testing.T) {
	h := newHarness(t, clustered("redis-7.0", 1).withExpiry(sim.Never))
	acquire := func() bool {
		return h.do(0, wire.Message{Command: wire.SET, Flags: wire.FlagLock, TTL: time.Second}).Flags&wire.FlagNil == 0
	}
	first, second := acquire(), acquire()
	h.advance(time.Second)
	if afterTTL := acquire(); !first || second || !afterTTL {
		t.Errorf("SET NX succeeds: %v at first, %v while locked, %v after the TTL", first, second, afterTTL)
	}
}

func TestMaxmemory(t *testing.T) {
	const maxmemory = 5000
	for policy, evicts := range map[string]bool{"allkeys-lru": true, "allkeys-random": true, "noeviction": false} {
		s := clustered("redis-7.0", 1)
		s.Maxmemory, s.MaxmemoryPolicy = maxmemory, policy
		h := newHarness(t, s)
		for key := range wire.Key(keyCount) {
			h.do(0, set, key)
		}
		h.expect(wire.OK, 0, get)
		n := h.nodes[0]
		if u := n.Usage(); (u.Evictions.Count > 0) != evicts || (u.OutOfMemory > 0) == evicts {
			t.Errorf("%s: %d evictions and %d OOM errors", policy, u.Evictions.Count, u.OutOfMemory)
		}
		if _, used := n.DB().UsedMemory(); used > maxmemory+3*valueBytes {
			t.Errorf("%s: the node uses %d bytes", policy, used)
		}
		if slot := DivergentSlot(h.nodes[3], n); slot != slots.Count {
			t.Errorf("%s: the replica has different keys in slot %d", policy, slot)
		}
	}
}
