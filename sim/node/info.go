package node

import (
	"hotslot/sim"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// Info returns what the node answers to CLUSTER INFO, NODES, SLOTS, SHARDS or SLOT-STATS, to INFO replication or
// commandstats, to SLOWLOG GET, or what redis-cli --hotkeys or --bigkeys prints of it, named in lower case.
// Without a control plane, CLUSTER commands get the error of Redis.
func (n *Node) Info(now sim.Time, what string) string {
	s := n.State()
	switch {
	case what == "hotkeys":
		return n.db.HotKeys(now, n.view, slots.Owner(n.id))
	case what == "bigkeys":
		return n.db.BigKeys(n.view, slots.Owner(n.id))
	case what == "info commandstats":
		return n.stats.commandStats()
	case what == "slowlog get":
		return n.stats.slowLog(n.db.Name)
	case what == "info replication":
		return n.repl.Info(now)
	case n.loading.active:
		return "LOADING Redis is loading the dataset in memory\r\n"
	case s == nil:
		return "ERR This instance has cluster support disabled\r\n"
	}
	switch what {
	case "cluster info":
		return s.ClusterInfo()
	case "cluster nodes":
		return s.ClusterNodes()
	case "cluster slots":
		return s.ClusterSlots(n.facts(now))
	case "cluster shards":
		return s.ClusterShards(n.facts(now))
	case "cluster slot-stats slotsrange 0 16383":
		return n.slotStats(false)
	case "cluster slot-stats orderby cpu-usec limit 10":
		return n.slotStats(true)
	}
	return "ERR unknown subcommand\r\n"
}

// slotStats returns what the node answers to CLUSTER SLOT-STATS.
func (n *Node) slotStats(ordered bool) string {
	if !n.Rules.SlotStats {
		return "(error) ERR unknown subcommand 'slot-stats'. Try CLUSTER HELP.\n"
	}
	keys := make([]int, slots.Count)
	n.db.EachOwned(n.view, slots.Owner(n.id), func(key wire.Key) { keys[n.db.SlotOf(key)]++ })
	var own []int
	for slot, owner := range n.view {
		if owner == n.shard {
			own = append(own, slot)
		}
	}
	return n.stats.slotInfo(own, keys, ordered)
}
