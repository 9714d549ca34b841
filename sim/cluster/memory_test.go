package cluster

import (
	"slices"
	"testing"
	"time"

	"hotslot/internal/scenario/schema"
	"hotslot/sim"
	"hotslot/sim/client"
	"hotslot/sim/fault"
	"hotslot/sim/keyspace"
	"hotslot/sim/migration"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// full returns a run whose nodes have room for so many bytes, while clients change keys with all commands that matter
// to memory.
func full(policy string, keys, workers int, maxmemory int64) Config {
	c := redis(client.Shape{Primaries: 2, Replicas: 1}, keys, time.Second)
	c.Node.Memory, c.Node.Maxmemory, c.Node.MaxmemoryPolicy = schema.Default[keyspace.Memory](), maxmemory, policy
	commands := []wire.Command{wire.SET, wire.GET, wire.INCR, wire.DEL, wire.SET, wire.UNLINK, wire.HSET, wire.EXPIRE,
		wire.GET, wire.SETEX}
	ask(&c, workers, 0, func(n uint64, op *wire.Op) {
		draw := sim.Mix(n)
		op.Command, op.Key = commands[draw>>32%10], wire.Key(draw%uint64(keys))
		op.Slot = slotOfKey(op.Key)
	})
	return c
}

// Whatever clients do, a node holds no more than it may and one key, and what it says that it
// holds is what its keys take. With a policy no write is refused.
func TestMemoryHasALimit(t *testing.T) {
	for _, policy := range keyspace.Policies() {
		cl := New(full(policy, 3000, 20, 100_000))
		run(t, cl)
		refused := cl.Recorders[0].Measured.Failed[wire.OutOfMemory]
		volatile := policy[:3] == "vol" || policy == "noeviction"
		if (refused > 0) != volatile {
			t.Errorf("%s: %d writes were refused", policy, refused)
		}
		for i, n := range cl.Nodes {
			const each = 216 // a value of 100 bytes, with its key
			count, held := n.DB().UsedMemory()
			held -= n.DB().TableBytes()
			if held > 100_000+each || held != int64(count)*each || count < 300 {
				t.Errorf("%s: node %d has %d keys that take %d bytes", policy, i, count, held)
			}
		}
		if evicted := cl.Nodes[0].Usage().Evictions.Count; (evicted > 0) == volatile {
			t.Errorf("%s: %d keys were given up", policy, evicted)
		}
	}
}

// A value for which many keys have to go keeps each command waiting for as long as
// maxmemory-eviction-tenacity lets it: half a millisecond by default, of which a turn with five
// commands has some, and until there is room where that is 100, or the version has no such limit.
func TestEvictionTenacity(t *testing.T) {
	for _, x := range []struct {
		version  string
		tenacity int
		whole    bool
	}{{"redis-6.0", 10, true}, {"redis-6.2", 10, false}, {"redis-7.2", 10, false}, {"redis-7.2", 100, true}} {
		// Only small values have a TTL: if the large one were evicted, there would be room at once.
		c := full("volatile-random", 100_000, 5, 20<<20)
		c.Keys.ExpireAt = slices.Repeat([]sim.Time{sim.Time(time.Hour)}, c.Keys.Count)
		c.Version, c.Shape, c.Node.EvictionTenacity = x.version, client.Shape{Primaries: 1}, x.tenacity
		c.Keys.Values[0], c.Keys.Missing = 16<<20, []wire.Key{0}
		ask(&c, 1, time.Minute, func(_ uint64, op *wire.Op) { op.Command, op.Slot = wire.SET, slotOfKey(0) })
		cl := New(c)
		run(t, cl)
		if evicted := cl.Nodes[0].Usage().Evictions.Count; evicted < 20_000 {
			t.Errorf("%d keys were given up", evicted)
		}
		// Some 40,000 keys take 1.4 µs each.
		wait := cl.Recorders[0].Latency.Max()
		if x.whole && wait < 40*time.Millisecond || !x.whole && wait > 5*time.Millisecond {
			t.Errorf("%s with a tenacity of %d: others wait for %v", x.version, x.tenacity, wait)
		}
	}
}

// Slots move between nodes whose memory is full. Where keys may go, both give up some, hold no more than they may, and
// nothing that a client has written is lost but by that. Where none may, the target refuses them as redis-server does:
// MIGRATE says so, and an export of Valkey fails, while Redis lets an import through.
func TestSlotsMoveWhereMemoryIsFull(t *testing.T) {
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
		c := full(x.policy, 3000, 20, 100_000)
		c.Version, c.Duration = x.version, 2*time.Second
		tool := migration.RedisCLI()
		tool.Atomic = x.atomic
		c.Events = []fault.Event{{Name: "move", When: at(0.25), Do: fault.DoMoveSlots, Nodes: place(fault.AtPrimary, 1),
			Ranges: []slots.Range{{First: 0, Last: 500}}, Tool: tool}}
		cl := New(c)
		run(t, cl)
		g := cl.Operator.Migrations()[0]
		if fails := g.Moved < g.Slots; fails != x.fails || !fails && g.Keys == 0 {
			t.Errorf("%s, %s: %d slots and %d keys have moved, %+v", x.version, x.policy, g.Moved, g.Keys, g.Failed)
		}
		if a := g.Failed; x.fails && !x.atomic && (!a.Remote || a.Verdict != wire.OutOfMemory) ||
			x.fails && x.atomic && g.Reason != wire.NoMemory {
			t.Errorf("%s, %s: it fails with %+v, %v", x.version, x.policy, a, g.Reason)
		}
		for i, n := range cl.Nodes[:2] {
			exceeds := x.version == "redis-8.4" && x.policy == "noeviction"
			if _, held := n.DB().UsedMemory(); held > c.Node.Maxmemory+300 && !exceeds {
				t.Errorf("%s, %s: node %d holds %d bytes", x.version, x.policy, i, held)
			}
		}
		if l := cl.History; l.LostWrites > 0 || cl.Places().Missing > 0 {
			t.Errorf("%s, %s: %d writes are lost, %+v", x.version, x.policy, l.LostWrites, cl.Places())
		}
	}
}
