package node

import (
	"strings"
	"testing"
	"time"

	"hotslot/sim/wire"
)

func TestInfo(t *testing.T) {
	s := clustered("valkey-8.0", 1)
	s.costs.Commands[wire.SET] = wire.Cost{Base: 20 * time.Millisecond}
	h := newHarness(t, s)
	n := h.nodes[0]
	n.EnableCommandStats()
	h.do(0, wire.Message{Command: wire.SET, Slot: 9})
	h.do(0, withFlags(get, wire.FlagCrossSlot))
	for _, tt := range [][2]string{
		{"info commandstats", "cmdstat_set:calls=1,usec=20000,usec_per_call=20000.00,rejected_calls=0"},
		{"info commandstats", "cmdstat_get:calls=0,usec=0,usec_per_call=0.00,rejected_calls=1"},
		{"info replication", "connected_slaves:1"},
		{"slowlog get", "3) (integer) 20000\n   4) 1) \"set\""},
		{"cluster info", "cluster_known_nodes:6"},
		{"cluster nodes", "myself,master"},
		{"cluster slots", "10.0.0.4"},
		{"cluster shards", "10.0.0.4"},
		{"cluster slot-stats orderby cpu-usec limit 10", " 1) 1) (integer) 9\n"},
		{"cluster slot-stats slotsrange 0 16383", "(integer) 100\n"},
		{"cluster nonsense", "ERR unknown subcommand"},
	} {
		if got := n.Info(h.Sched.Now(), tt[0]); !strings.Contains(got, tt[1]) {
			t.Errorf("%s does not contain %q:\n%.500s", tt[0], tt[1], got)
		}
	}
	if got := newHarness(t, standalone("redis-7.0")).nodes[0].Info(0, "cluster info"); !strings.Contains(got,
		"disabled") {
		t.Errorf("CLUSTER INFO on a standalone server = %q", got)
	}
}

// Redis 7.0.15 counts replicated commands in a replica's INFO commandstats.
func TestReplicaCountsReplicatedCommands(t *testing.T) {
	s := clustered("redis-7.0", 1)
	s.costs.Commands[wire.SET] = wire.Cost{Base: 5 * time.Microsecond}
	h := newHarness(t, s)
	primary, replica := h.nodes[0], h.nodes[3]
	primary.EnableCommandStats()
	replica.EnableCommandStats()
	for _, command := range []wire.Command{wire.SET, wire.GET, wire.SET} {
		h.do(0, wire.Message{Command: command})
	}
	h.advance(10 * time.Millisecond)
	got := replica.Info(h.Sched.Now(), "info commandstats")
	if !strings.Contains(got, "cmdstat_set:calls=2,usec=10,") || strings.Contains(got, "cmdstat_get") {
		t.Errorf("want two SETs of 5 µs each and no GET, got:\n%s", got)
	}
}
