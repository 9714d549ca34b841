package cluster

import (
	"testing"
	"time"

	"hotslot/internal/scenario/schema"
	"hotslot/internal/testutil/tier"
	"hotslot/sim"
	"hotslot/sim/checker"
	"hotslot/sim/client"
	"hotslot/sim/fault"
	"hotslot/sim/keyspace"
	"hotslot/sim/sentinel"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

const datasetKeys = 300

// emptyRestartConfig returns a 20s run in which the given node restarts without its data
// at 5s. Each of 300 keys is accessed about three times per second. Of every 1000
// operations, perMille use command and the rest use GET.
func emptyRestartConfig(shape client.Topology, node fault.SelectorKind, command wire.Command, perMille uint64) Config {
	c := redisConfig(shape, datasetKeys, 20*time.Second)
	if shape.Primaries == 1 {
		clear(c.Keys.Slots)
	}
	c.Client.Timeout, c.Sentinel = time.Second, schema.Default[sentinel.Config]()
	c.Node.Memory = schema.Default[keyspace.Memory]()
	c.Events = []fault.Event{{Name: "empty", When: at(5), Do: fault.DoRestart, Nodes: selectNodes(node, 0)}}
	addClosedLoop(&c, 10, 10*time.Millisecond, func(n uint64, op *wire.Op) {
		op.Command, op.Key = wire.GET, wire.Key(n%datasetKeys)
		op.Slot = c.Keys.Slots[op.Key]
		if sim.Mix(n)%1000 < perMille {
			op.Command = command
		}
	})
	return c
}

func totalMisses(cl *Cluster) (n uint64) {
	for _, node := range cl.Nodes {
		n += node.Usage().Misses
	}
	return n
}

// checkInSync checks that the first primary and its replica hold the same keys.
func checkInSync(t *testing.T, cl *Cluster) {
	t.Helper()
	for key := range wire.Key(datasetKeys) {
		slot := cl.Config.Keys.Slots[key]
		if cl.Nodes[0].DB().Has(slot, key) != cl.Nodes[cl.Shape.Primaries].DB().Has(slot, key) {
			t.Errorf("primary and replica disagree on whether key %d exists", key)
		}
	}
}

var threePairs = client.Topology{Primaries: 3, Replicas: 1}

// A primary that restarts empty has no keys until they are written again, and its replica
// loses them when it resynchronizes. A maxmemory that is never reached must not change
// the result.
func TestEmptyPrimary(t *testing.T) {
	tier.Slow(t)
	for _, x := range []struct {
		name    string
		command wire.Command
		share   uint64
		least   uint64 // minimum number of misses
		most    uint64
		missing bool
	}{
		{"reads only", wire.GET, 0, 1000, 10_000, true},
		{"half are writes", wire.SET, 500, 50, 500, false},
		{"EXPIRE does not create keys", wire.EXPIRE, 500, 500, 10_000, true},
	} {
		var first uint64
		for i, maxmemory := range []int64{0, 10 << 30} {
			c := emptyRestartConfig(threePairs, fault.AtPrimary, x.command, x.share)
			c.Node.Maxmemory = maxmemory
			cl := New(c)
			run(t, cl)
			misses, p := totalMisses(cl), cl.LocateKeys()
			if misses < x.least || misses > x.most || (p.Missing > 0) != x.missing {
				t.Errorf("%s: unexpected result: %d misses, %d missing keys", x.name, misses, p.Missing)
			}
			checkInSync(t, cl)
			if i == 0 {
				first = misses
			} else if misses != first {
				t.Errorf("%s: %d misses without maxmemory and %d with it, want equal", x.name, first, misses)
			}
		}
	}
}

// A replica that restarts empty misses on reads until it has resynchronized.
func TestEmptyReplica(t *testing.T) {
	c := emptyRestartConfig(threePairs, fault.AtReplica, wire.GET, 0)
	c.Client.ReadFrom = client.FromReplica
	cl := New(c)
	run(t, cl)
	if misses, p := totalMisses(cl), cl.LocateKeys(); misses == 0 || misses > 2000 || p != (checker.KeyPlacement{}) {
		t.Errorf("unexpected result: %d misses, final key state %+v", misses, p)
	}
	checkInSync(t, cl)
}

// If an empty replica is promoted before it resynchronizes, the shard's keys are lost,
// because the old primary then replicates from it.
func TestEmptyReplicaPromoted(t *testing.T) {
	for _, maxmemory := range []int64{0, 10 << 30} {
		c := emptyRestartConfig(threePairs, fault.AtReplica, wire.GET, 0)
		c.Node.Maxmemory = maxmemory
		c.Events = append(c.Events, fault.Event{Name: "take", When: at(5.1), Do: fault.DoTakeover,
			Nodes: selectNodes(fault.AtReplica, 0)})
		cl := New(c)
		run(t, cl)
		if p := cl.LocateKeys(); totalMisses(cl) < 1000 || p.Missing < datasetKeys/5 ||
			p.Missing != p.Losses[keyspace.Replaced] {
			t.Errorf("unexpected result: %d misses, final key state %+v", totalMisses(cl), p)
		}
	}
}

// A standalone server that restarts empty also loses its keys, with or without Sentinels.
func TestEmptyServer(t *testing.T) {
	for _, sentinels := range []int{0, 3} {
		cl := New(emptyRestartConfig(client.Topology{
			Primaries:    1,
			Replicas:     1,
			Sentinels:    sentinels,
			Distribution: slots.Modula,
		},
			fault.AtPrimary, wire.GET, 0))
		run(t, cl)
		if misses, p := totalMisses(cl), cl.LocateKeys(); misses < 5000 || p.Missing != datasetKeys {
			t.Errorf("%d Sentinels: got %d misses and %d missing keys; want at least 5000 and all keys",
				sentinels, misses, p.Missing)
		}
	}
}

// A deleted collection is cheap to read or delete again until it is recreated. The
// deletion reaches replicas even when timers are disabled.
func TestDeletedCollectionIsCheap(t *testing.T) {
	for _, gossip := range []bool{false, true} {
		for _, x := range []struct {
			command wire.Command
			slow    bool // whether any command after the warm-up is slow
		}{{wire.DEL, false}, {wire.HSET, true}} {
			c := redisConfig(client.Topology{Primaries: 1, Replicas: 1}, 1, 20*time.Second)
			c.Gossip, c.Keys.Elements, c.Warmup = gossip, []uint32{1_000_000}, 5*time.Second
			addClosedLoop(&c, 1, time.Second, func(n uint64, op *wire.Op) {
				op.Command = []wire.Command{wire.DEL, x.command, wire.HGETALL}[n%3]
				op.Slot = c.Keys.Slots[0]
			})
			cl := New(c)
			run(t, cl)
			if longest := cl.Recorders[0].Latency.Max(); (longest > 100*time.Millisecond) != x.slow {
				t.Errorf("gossip=%v, DEL, %s, HGETALL: unexpected max latency %v", gossip, x.command, longest)
			}
			if n := cl.Nodes; n[0].DB().Has(c.Keys.Slots[0], 0) != n[1].DB().Has(c.Keys.Slots[0], 0) {
				t.Errorf("gossip=%v, %s: replica differs from its primary", gossip, x.command)
			}
		}
	}
}

// After RENAME, the key exists only under its new name, on the replica too, and keeps its
// expiration time.
func TestRename(t *testing.T) {
	for _, expiry := range []sim.Time{sim.Never, sim.Time(time.Second)} {
		c := redisConfig(client.Topology{Primaries: 1, Replicas: 1}, 2, 2*time.Second)
		clear(c.Keys.Slots)
		c.Keys.Missing, c.Keys.ExpireAt = []wire.Key{1}, []sim.Time{expiry, sim.Never}
		addClosedLoop(&c, 1, 10*time.Millisecond, func(n uint64, op *wire.Op) {
			op.Command, op.Key = wire.GET, wire.Key(n%2)
			if n == 0 {
				op.Command, op.Keys = wire.RENAME, 2
			}
		})
		cl := New(c)
		run(t, cl)
		persistent := expiry == sim.Never
		for i, n := range cl.Nodes {
			if old, renamed := n.DB().Has(0, 0), n.DB().Has(0, 1); old || renamed != persistent {
				t.Errorf("expiry %v: node %d: unexpected keys: old name exists = %v, new name exists = %v",
					expiry, i, old, renamed)
			}
		}
		load := cl.Nodes[0].Usage()
		reads, misses := load.Calls[wire.GET].Count, load.Misses
		if half := reads / 2; persistent && misses-half > 1 || !persistent && misses < 3*half/2-3 {
			t.Errorf("expiry %v: unexpected miss count: %d of %d reads", expiry, misses, reads)
		}
	}
}
