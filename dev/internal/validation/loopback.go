package validation

import (
	"time"

	"hotslot/internal/scenario/schema"
	"hotslot/sim"
	"hotslot/sim/client"
	"hotslot/sim/cluster"
	"hotslot/sim/cost"
	"hotslot/sim/fault"
	"hotslot/sim/gossip"
	"hotslot/sim/network"
	"hotslot/sim/node"
)

// loopbackConfig returns the configuration of the measured clusters: Redis 7.0.15 on one two-core
// machine, with no workload. All settings are Redis defaults except for the node timeout
// and a repl-diskless-sync-delay of 0.
func loopbackConfig(seed uint64, shape client.Topology, timeout, duration time.Duration) cluster.Config {
	costs, _, _ := cost.Profile("redis-7.0.15")
	control := schema.Default[gossip.Config]()
	control.NodeTimeout = timeout
	replication := schema.Default[node.Replication]()
	replication.ReplDisklessSyncDelay = 0
	return cluster.Config{
		Seed: seed, Topology: shape, Costs: costs,
		Node:    node.Config{MaxWritePerCycle: 64 << 10, Replication: replication},
		Network: network.Config{Latency: sim.Constant(20 * time.Microsecond)},
		Client: client.Config{Processes: 1, Cores: 1, InitialSlotMap: client.SlotMapCurrent,
			ReadFrom: client.FromPrimary},
		Duration: duration, Gossip: true, Version: "redis-7.0", Control: control,
		Placement: fault.Placement{Machines: 1, Cores: 2},
	}
}
