package cluster

import (
	"testing"
	"time"

	"hotslot/internal/scenario/schema"
	"hotslot/sim"
	"hotslot/sim/checker"
	"hotslot/sim/client"
	"hotslot/sim/fault"
	"hotslot/sim/keyspace"
	"hotslot/sim/sentinel"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

const askedKeys = 300

// losing returns a run of 20 s in which a node is restarted without its data after 5 s. Each of 300 keys is asked for
// three times a second, with GET or, so many times of 1000, with another command.
func losing(shape client.Shape, node fault.PlaceKind, command wire.Command, share uint64) Config {
	c := redis(shape, askedKeys, 20*time.Second)
	if shape.Primaries == 1 {
		clear(c.Keys.Slots)
	}
	c.Client.Timeout, c.Sentinel = time.Second, schema.Default[sentinel.Config]()
	c.Node.Memory = schema.Default[keyspace.Memory]()
	c.Events = []fault.Event{{Name: "empty", When: at(5), Do: fault.DoRestart, Nodes: place(node, 0)}}
	ask(&c, 10, 10*time.Millisecond, func(n uint64, op *wire.Op) {
		op.Command, op.Key = wire.GET, wire.Key(n%askedKeys)
		op.Slot = c.Keys.Slots[op.Key]
		if sim.Mix(n)%1000 < share {
			op.Command = command
		}
	})
	return c
}

func missesOf(cl *Cluster) (n uint64) {
	for _, node := range cl.Nodes {
		n += node.Usage().Misses
	}
	return n
}

// inSync checks that the first primary and its replica have the same keys.
func inSync(t *testing.T, cl *Cluster) {
	t.Helper()
	for key := range wire.Key(askedKeys) {
		slot := cl.Config.Keys.Slots[key]
		if cl.Nodes[0].DB().Has(slot, key) != cl.Nodes[cl.Shape.Primaries].DB().Has(slot, key) {
			t.Errorf("primary and replica do not agree about key %d", key)
		}
	}
}

var threePairs = client.Shape{Primaries: 3, Replicas: 1}

// A primary that comes back empty has no keys, until they are written again. Its replica has
// them until it has resynchronised. A limit that is never reached changes nothing.
func TestEmptyPrimary(t *testing.T) {
	for _, x := range []struct {
		name    string
		command wire.Command
		share   uint64
		least   uint64 // misses
		most    uint64
		missing bool
	}{
		{"nobody writes", wire.GET, 0, 1000, 10_000, true},
		{"half are writes", wire.SET, 500, 50, 500, false},
		{"EXPIRE makes no key", wire.EXPIRE, 500, 500, 10_000, true},
	} {
		var first uint64
		for i, maxmemory := range []int64{0, 10 << 30} {
			c := losing(threePairs, fault.AtPrimary, x.command, x.share)
			c.Node.Maxmemory = maxmemory
			cl := New(c)
			run(t, cl)
			misses, p := missesOf(cl), cl.Places()
			if misses < x.least || misses > x.most || (p.Missing > 0) != x.missing {
				t.Errorf("%s: %d misses, %d keys are missing", x.name, misses, p.Missing)
			}
			inSync(t, cl)
			if i == 0 {
				first = misses
			} else if misses != first {
				t.Errorf("%s: %d misses, and %d with a limit to memory", x.name, first, misses)
			}
		}
	}
}

// A replica that has lost its data has no keys before it has those of its primary.
func TestEmptyReplica(t *testing.T) {
	c := losing(threePairs, fault.AtReplica, wire.GET, 0)
	c.Client.ReadFrom = client.FromReplica
	cl := New(c)
	run(t, cl)
	if misses, p := missesOf(cl), cl.Places(); misses == 0 || misses > 2000 || p != (checker.Places{}) {
		t.Errorf("%d misses, and in the end %+v", misses, p)
	}
	inSync(t, cl)
}

// A replica that is promoted before it has its primary's keys has none, and the old primary follows it.
func TestEmptyReplicaPromoted(t *testing.T) {
	for _, maxmemory := range []int64{0, 10 << 30} {
		c := losing(threePairs, fault.AtReplica, wire.GET, 0)
		c.Node.Maxmemory = maxmemory
		c.Events = append(c.Events, fault.Event{Name: "take", When: at(5.1), Do: fault.DoTakeover,
			Nodes: place(fault.AtReplica, 0)})
		cl := New(c)
		run(t, cl)
		if p := cl.Places(); missesOf(cl) < 1000 || p.Missing < askedKeys/5 ||
			p.Missing != p.Losses[keyspace.Replaced] {
			t.Errorf("%d misses, and in the end %+v", missesOf(cl), p)
		}
	}
}

// Where there is no cluster, a server that has lost its data has no keys either.
func TestEmptyServer(t *testing.T) {
	for _, sentinels := range []int{0, 3} {
		cl := New(losing(client.Shape{Primaries: 1, Replicas: 1, Sentinels: sentinels, By: slots.Modula},
			fault.AtPrimary, wire.GET, 0))
		run(t, cl)
		if misses, p := missesOf(cl), cl.Places(); misses < 5000 || p.Missing != askedKeys {
			t.Errorf("%d sentinels: %d misses, %d keys are missing", sentinels, misses, p.Missing)
		}
	}
}

// A collection that has been deleted costs nothing to delete again or to read, until it is
// written. Replicas that do not run timers follow, too.
func TestDeletedIsGone(t *testing.T) {
	for _, gossip := range []bool{false, true} {
		for _, x := range []struct {
			command wire.Command
			longest bool // a command later than the first takes long
		}{{wire.DEL, false}, {wire.HSET, true}} {
			c := redis(client.Shape{Primaries: 1, Replicas: 1}, 1, 20*time.Second)
			c.Gossip, c.Keys.Elements, c.Warmup = gossip, []uint32{1_000_000}, 5*time.Second
			ask(&c, 1, time.Second, func(n uint64, op *wire.Op) {
				op.Command = []wire.Command{wire.DEL, x.command, wire.HGETALL}[n%3]
				op.Slot = c.Keys.Slots[0]
			})
			cl := New(c)
			run(t, cl)
			if longest := cl.Recorders[0].Latency.Max(); (longest > 100*time.Millisecond) != x.longest {
				t.Errorf("gossip %v, DEL, %s, HGETALL: the longest takes %v", gossip, x.command, longest)
			}
			if n := cl.Nodes; n[0].DB().Has(c.Keys.Slots[0], 0) != n[1].DB().Has(c.Keys.Slots[0], 0) {
				t.Errorf("gossip %v, %s: the replica does not follow", gossip, x.command)
			}
		}
	}
}

// After a RENAME a key is there under its new name alone, at the replica too, and ends when it
// would have ended under the old one.
func TestRename(t *testing.T) {
	for _, end := range []sim.Time{sim.Never, sim.Time(time.Second)} {
		c := redis(client.Shape{Primaries: 1, Replicas: 1}, 2, 2*time.Second)
		clear(c.Keys.Slots)
		c.Keys.Missing, c.Keys.ExpireAt = []wire.Key{1}, []sim.Time{end, sim.Never}
		ask(&c, 1, 10*time.Millisecond, func(n uint64, op *wire.Op) {
			op.Command, op.Key = wire.GET, wire.Key(n%2)
			if n == 0 {
				op.Command, op.Keys = wire.RENAME, 2
			}
		})
		cl := New(c)
		run(t, cl)
		lasts := end == sim.Never
		for i, n := range cl.Nodes {
			if old, renamed := n.DB().Has(0, 0), n.DB().Has(0, 1); old || renamed != lasts {
				t.Errorf("an end at %v: node %d has the old name %v, the new one %v", end, i, old, renamed)
			}
		}
		load := cl.Nodes[0].Usage()
		reads, misses := load.Calls[wire.GET].Count, load.Misses
		if half := reads / 2; lasts && misses-half > 1 || !lasts && misses < 3*half/2-3 {
			t.Errorf("an end at %v: %d of %d reads find nothing", end, misses, reads)
		}
	}
}
