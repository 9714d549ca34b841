package node

import (
	"slices"

	"hotslot/sim"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// Info returns the output of an introspection command, which is one of:
//
//	cluster info
//	cluster nodes
//	cluster slots
//	cluster shards
//	cluster slot-stats slotsrange 0 16383
//	cluster slot-stats orderby cpu-usec limit 10
//	info replication
//	info commandstats
//	slowlog get
//	hotkeys (redis-cli --hotkeys)
//	bigkeys (redis-cli --bigkeys)
//
// SLOT-STATS, commandstats and SLOWLOG require an earlier call to [Node.EnableCommandStats].
// If the cluster bus is not simulated, CLUSTER commands return the same error as a
// standalone server.
func (n *Node) Info(now sim.Time, command string) string {
	keys, view, self := &n.db.keys, n.router.view, slots.Owner(n.ID())
	switch command {
	case "hotkeys":
		return keys.HotKeys(now, view, self)
	case "bigkeys":
		return keys.BigKeys(view, self)
	case "info commandstats":
		return n.stats.formatCommandStats(n.env.Costs.CommandName)
	case "slowlog get":
		return n.stats.formatSlowlog(n.env.Costs.CommandName, keys.Name)
	case "info replication":
		return n.repl.state.Info(now)
	}
	state := n.bus.state
	switch {
	case n.loader.active:
		return "LOADING Redis is loading the dataset in memory\r\n"
	case state == nil:
		return "ERR This instance has cluster support disabled\r\n"
	}
	const slotsByNumber = "cluster slot-stats slotsrange 0 16383"
	const slotsByCPU = "cluster slot-stats orderby cpu-usec limit 10"
	switch command {
	case "cluster info":
		return state.ClusterInfo()
	case "cluster nodes":
		return state.ClusterNodes()
	case "cluster slots":
		return state.ClusterSlots(n.bus.facts())
	case "cluster shards":
		return state.ClusterShards(n.bus.facts())
	case slotsByNumber, slotsByCPU:
		if !n.env.Rules.SlotStats {
			return "(error) ERR unknown subcommand 'slot-stats'. Try CLUSTER HELP.\n"
		}
		keyCounts := make([]int, slots.Count)
		keys.EachOwned(view, self, func(key wire.Key) { keyCounts[keys.SlotOf(key)]++ })
		owned := slices.Collect(slots.In(slots.Ranges(view, n.router.shard)...))
		return n.stats.formatSlotStats(owned, keyCounts, command == slotsByCPU)
	}
	return "ERR unknown subcommand\r\n"
}
