package cluster

import (
	"slices"
	"testing"
	"time"

	"hotslot/internal/scenario/schema"
	"hotslot/internal/testutil/tier"
	"hotslot/sim"
	"hotslot/sim/client"
	"hotslot/sim/fault"
	"hotslot/sim/keyspace"
	"hotslot/sim/migration"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// maxmemoryConfig returns a configuration with the given maxmemory and policy. Its
// clients send a mix of commands that create, read, modify, expire and delete keys.
func maxmemoryConfig(policy string, keys, workers int, maxmemory int64) Config {
	c := redisConfig(client.Topology{Primaries: 2, Replicas: 1}, keys, 200*time.Millisecond)
	c.Node.Memory, c.Node.Maxmemory, c.Node.MaxmemoryPolicy = schema.Default[keyspace.Memory](), maxmemory, policy
	commands := []wire.Command{wire.SET, wire.GET, wire.INCR, wire.DEL, wire.SET, wire.UNLINK, wire.HSET, wire.EXPIRE,
		wire.GET, wire.SETEX}
	addClosedLoop(&c, workers, 0, func(n uint64, op *wire.Op) {
		draw := sim.Mix(n)
		op.Command, op.Key = commands[draw>>32%10], wire.Key(draw%uint64(keys))
		op.Slot = slotOfKey(op.Key)
	})
	return c
}

// A node may exceed maxmemory by at most one key, and its reported memory usage must
// match its keys. Writes fail only under noeviction and the volatile policies, which find
// nothing to evict here.
func TestMaxmemoryIsEnforced(t *testing.T) {
	tier.Slow(t)
	for _, policy := range keyspace.Policies() {
		cl := New(maxmemoryConfig(policy, 3000, 20, 100_000))
		run(t, cl)
		refused := cl.Recorders[0].Measured.Failed[wire.OutOfMemory]
		volatile := policy[:3] == "vol" || policy == "noeviction"
		if (refused > 0) != volatile {
			t.Errorf("%s: unexpected number of rejected writes: %d", policy, refused)
		}
		for i, n := range cl.Nodes {
			const bytesPerKey = 200 // measured on Redis 7.2 for a 100-byte value, including its key
			count, used := n.DB().UsedMemory()
			used -= n.DB().TableBytes()
			if used > 100_000+bytesPerKey || used != int64(count)*bytesPerKey || count < 300 {
				t.Errorf("%s: node %d: unexpected usage: %d keys in %d bytes", policy, i, count, used)
			}
		}
		if evicted := cl.Nodes[0].Usage().Evictions.Count; (evicted > 0) == volatile {
			t.Errorf("%s: unexpected number of evictions: %d", policy, evicted)
		}
	}
}

// When a large value forces many evictions, maxmemory-eviction-tenacity limits how long
// each command spends evicting: 0.5ms by default. With a tenacity of 100, or before Redis
// 6.2, the server blocks until it has freed enough memory.
func TestEvictionTenacity(t *testing.T) {
	tier.Slow(t)
	for _, x := range []struct {
		version  string
		tenacity int
		blocks   bool
	}{{"redis-6.0", 10, true}, {"redis-6.2", 10, false}, {"redis-7.2", 10, false}, {"redis-7.2", 100, true}} {
		// Only small values have a TTL, since evicting the large one would free enough
		// memory at once.
		c := maxmemoryConfig("volatile-random", 100_000, 5, 20<<20)
		c.Keys.ExpireAt = slices.Repeat([]sim.Time{sim.Time(time.Hour)}, c.Keys.Count)
		c.Version, c.Topology, c.Node.EvictionTenacity = x.version, client.Topology{Primaries: 1}, x.tenacity
		c.Keys.Values[0], c.Keys.Missing = 16<<20, []wire.Key{0}
		addClosedLoop(&c, 1, time.Minute, func(_ uint64, op *wire.Op) { op.Command, op.Slot = wire.SET, slotOfKey(0) })
		cl := New(c)
		run(t, cl)
		if evicted := cl.Nodes[0].Usage().Evictions.Count; evicted < 20_000 {
			t.Errorf("evicted %d keys, want at least 20000", evicted)
		}
		// Evicting about 40,000 keys takes 1.4 µs per key.
		wait := cl.Recorders[0].Latency.Max()
		if x.blocks && wait < 40*time.Millisecond || !x.blocks && wait > 5*time.Millisecond {
			t.Errorf("%s, tenacity %d: unexpected max latency %v", x.version, x.tenacity, wait)
		}
	}
}

// This test migrates slots between nodes that are at maxmemory. With an eviction policy,
// both nodes stay within the limit and lose keys only to eviction. With noeviction,
// MIGRATE returns an OOM error and a Valkey atomic migration fails, but a Redis atomic
// import is allowed to exceed the limit.
func TestMigrationAtMaxmemory(t *testing.T) {
	tier.Slow(t)
	for _, x := range []struct {
		version, policy string
		atomic, fails   bool
	}{
		{"redis-7.2", "allkeys-lru", false, false},
		{"valkey-9", "allkeys-lfu", true, false},
		{"redis-8.4", "allkeys-random", true, false},
		{"redis-7.2", "noeviction", false, true},
		{"valkey-9", "noeviction", true, true},
		{"redis-8.4", "noeviction", true, false},
	} {
		c := maxmemoryConfig(x.policy, 3000, 20, 100_000)
		c.Version, c.Duration = x.version, 2*time.Second
		tool := migration.RedisCLI()
		tool.Atomic = x.atomic
		c.Events = []fault.Event{
			{Name: "move", When: at(0.25), Do: fault.DoMoveSlots, Nodes: selectNodes(fault.AtPrimary, 1),
				Ranges: []slots.Range{{First: 0, Last: 500}}, Tool: tool},
		}
		cl := New(c)
		run(t, cl)
		g := cl.Operator.Migrations()[0]
		if fails := g.Moved < g.Slots; fails != x.fails || !fails && g.Keys == 0 {
			t.Errorf("%s, %s: unexpected outcome: moved %d slots and %d keys, failure %+v",
				x.version, x.policy, g.Moved, g.Keys, g.FirstFailure)
		}
		if a := g.FirstFailure; x.fails && !x.atomic && (!a.Remote || a.Status != wire.OutOfMemory) ||
			x.fails && x.atomic && g.Reason != wire.NoMemory {
			t.Errorf("%s, %s: failed with %+v and reason %v, want out of memory", x.version, x.policy, a, g.Reason)
		}
		for i, n := range cl.Nodes[:2] {
			exceeds := x.version == "redis-8.4" && x.policy == "noeviction"
			lastKey := 300 + n.DB().Slot // The last write may add a key, and with it a slot's hash table.
			if _, held := n.DB().UsedMemory(); held > c.Node.Maxmemory+lastKey && !exceeds {
				t.Errorf("%s, %s: node %d uses %d bytes, which exceeds maxmemory", x.version, x.policy, i, held)
			}
		}
		if l := cl.History; l.LostWrites > 0 || cl.LocateKeys().Missing > 0 {
			t.Errorf("%s, %s: got %d lost writes and key state %+v, want no losses",
				x.version, x.policy, l.LostWrites, cl.LocateKeys())
		}
	}
}
