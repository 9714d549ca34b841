package node

import (
	"testing"
	"time"

	"hotslot/internal/scenario/schema"
	"hotslot/sim"
	"hotslot/sim/cost"
	"hotslot/sim/gossip"
	"hotslot/sim/keyspace"
	"hotslot/sim/replication"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// While writes are paused for a manual failover, the stream of the old primary must not go on. Old versions delete
// expired keys all the same.
func TestExpiryWhilePaused(t *testing.T) {
	for version, want := range map[string]bool{"redis-3.0": true, "redis-6.0": false, "valkey-9": false} {
		s := Shared{Config: new(Config), Costs: new(cost.Model), common: new(common)}
		s.Rules, _, _ = gossip.Version(version)
		for _, refusals := range []refusal{paused, 0} {
			k := &keyspace.Keys{Dataset: keyspace.Dataset{Count: 1, ExpireAt: []sim.Time{1000}},
				Costs: new(keyspace.Costs)}
			n := new(Node)
			n.Shared, n.refusals, n.view = s, refusals, new(slots.Table)
			n.repl, n.db = replication.New(new(replication.Env), 0, 0), keyspace.New(k, 0, 0)
			n.expireIfNeeded(2000, 0)
			if deleted := n.repl.Offset > 0; deleted != (want || refusals == 0) {
				t.Errorf("%s, refusals %d: the key is deleted: %v", version, refusals, deleted)
			}
			n.repl.Primary = false
			if n.activeExpireCycle(2000, keyspace.SlowCycle) != 2000 {
				t.Error("a replica deletes keys")
			}
		}
	}
}

// What is taken from a list that is not there is nothing, and no replica hears of it.
func TestPopsNothing(t *testing.T) {
	p := newPlayer(cast{Replication: schema.Default[Replication](), until: time.Second, version: "redis-7.0",
		quiet: true})
	n := p.nodes[0]
	k := &keyspace.Keys{Dataset: keyspace.Dataset{Count: 1, Values: []uint32{0}, Elements: []uint32{0},
		Types: []keyspace.Type{keyspace.List}}, Index: keyspace.NewIndex([]slots.Slot{0}, nil, slots.Even(1))}
	n.db = keyspace.New(k, 0, 0)
	n.db.Delete(0)
	p.request(0, 0, wire.Message{Command: wire.LPOP, Value: 1000})
	p.run()
	if n.Offset() != 0 {
		t.Errorf("the stream has grown by %d bytes", n.Offset())
	}
}
