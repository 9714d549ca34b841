package cost

import (
	"time"

	"hotslot/sim/gossip"
	"hotslot/sim/versions"
	"hotslot/sim/wire"
)

// Reply sizes in bytes, per slot range and per listed node (testdata/topology.csv).
const (
	slotsRangeBytes, slotsNodeBytes   = 20, 77  // CLUSTER SLOTS
	shardsRangeBytes, shardsNodeBytes = 15, 230 // CLUSTER SHARDS
	nodesRangeBytes, nodesNodeBytes   = 11, 117 // CLUSTER NODES
)

// TopologyReply returns the size and cost of the reply to CLUSTER SLOTS, SHARDS
// or NODES. Older versions scan all slots once per node, and newer ones scan
// them once in total.
func (c *Model) TopologyReply(
	query wire.Command, r *versions.Behavior, size gossip.TopologySize,
) (bytes int, d time.Duration) {
	passes := 1
	switch query {
	case wire.ClusterSlots:
		bytes = size.Ranges*slotsRangeBytes + size.Listed*slotsNodeBytes
		if !r.SlotsInOnePass {
			passes = size.Primaries
		}
	case wire.ClusterShards:
		bytes = size.Ranges*shardsRangeBytes + size.Nodes*shardsNodeBytes
	case wire.ClusterNodes:
		bytes = size.Ranges*nodesRangeBytes + size.Nodes*nodesNodeBytes
		if !r.NodesInOnePass {
			passes = size.Nodes
		}
		if r.SlowClusterNodes { // With six nodes, Valkey 9.0.3 took 125 µs and Redis 7.0.15 took 29 µs.
			passes *= 5
		}
	}
	command := &c.Commands[query]
	return bytes, command.Base + time.Duration(passes)*command.Scan + time.Duration(command.Byte*int64(bytes)/1000)
}

// CachedTopologyReply returns what it costs Valkey 8 to validate its cached
// CLUSTER SLOTS reply (detectAndUpdateCachedNodeHealth) and copy it.
func CachedTopologyReply(nodes, bytes int) time.Duration {
	return time.Duration(nodes)*30 + time.Duration(bytes/16)
}
