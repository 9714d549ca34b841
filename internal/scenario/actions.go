package scenario

import (
	"slices"
	"strings"
	"sync"

	"hotslot/sim/fault"
)

// An Action describes one value of an event's do setting.
type Action struct {
	Name        string
	Keys        []string // event settings that the action accepts, apart from the timing settings
	Example     string   // example of the action's required setting, if it has one
	Description string   // one-line summary
}

// Groups of settings shared by several actions.
const (
	targetKeys    = "node nodes "
	linkKeys      = targetKeys + "from for direction bus_only "
	migrationKeys = " tool batch_size timeout reply_timeout replace parallel pause windows pause_above_rate " +
		"pause_above_p99 stop_above_p99 on_error"
)

// Actions returns all actions. The caller must not modify the result.
func Actions() []Action { return actions() }

var actions = sync.OnceValue(func() []Action {
	row := func(name, keys, example, meaning string) Action {
		return Action{name, strings.Fields(keys), example, meaning}
	}
	return []Action{
		row("kill", targetKeys+"for keep_data", "",
			"kill the process (SIGKILL); with `for`, restart it after that time"),
		row("crash-host", targetKeys+"for keep_data", "",
			"crash the host, which goes silent without closing its connections; with `for`, "+
				"restart it after that time"),
		row("restart", targetKeys+"keep_data", "",
			"shut down and restart the process; its data is lost unless persistence or `keep_data` is enabled"),
		row("rolling-restart", targetKeys+"handover downtime pause keep_data", "",
			"restart the nodes (by default all) one at a time, replicas first, "+
				"and wait for each to be in sync before the next"),
		row("freeze", targetKeys+"for", "",
			"pause the process (SIGSTOP); with `for`, resume it after that time"),
		row("resume", targetKeys, "",
			"resume a paused process (SIGCONT)"),
		row("slow-command", targetKeys+"block_time", `block_time = "3s"`,
			"run one slow built-in command, such as KEYS, that takes `block_time`"),
		row("flushall", targetKeys+"async", "",
			"delete all keys of the target primaries and their replicas (FLUSHALL); unless it is `async`, "+
				"it can block each for as long as freeing its keys takes"),
		row("stall", targetKeys+"block_time", `block_time = "3s"`,
			"block the node's main thread for `block_time`"),
		row("slow-disk", targetKeys+"for block_time", `block_time = "500ms"`,
			"add `block_time` to every fsync"),
		row("fork", targetKeys+"block_time", `block_time = "200ms"`,
			"fork the process, blocking it for `block_time`"),
		row("partition", linkKeys, "",
			"cut the network between the target nodes and those in `from` (by default all other nodes, "+
				"but not clients)"),
		row("degrade-link", linkKeys+"latency loss", "",
			"add latency and packet loss between the target nodes and those in `from` (by default all other nodes)"),
		row("heal", "event", `event = "cut"`,
			"end the partition or link degradation named in `event`"),
		row("disconnect-replica", targetKeys+"for", `for = "60s"`,
			"break a replica's link to its primary and keep it from reconnecting until `for` has elapsed"),
		row("add-node", targetKeys+"to", "",
			"add an empty node to the cluster; with `to`, as a replica of that node"),
		row("replicate", targetKeys+"to", `to = "primary 0"`,
			"make the target nodes replicas of the node in `to` (CLUSTER REPLICATE)"),
		row("forget", targetKeys+"to", `to = "replica 0"`,
			"make the target nodes forget the node in `to` (CLUSTER FORGET); "+
				"gossip from other nodes restores it after a minute"),
		row("failover", targetKeys+"mode", "",
			"run CLUSTER FAILOVER with the given `mode`, or SENTINEL FAILOVER if the target is a Sentinel"),
		row("takeover", targetKeys, "",
			"run CLUSTER FAILOVER TAKEOVER"),
		row("claim-slots", targetKeys+"slots epoch", `slots = "0-5460"`,
			"make the node claim `slots` with the configEpoch in `epoch`, without the agreement of other nodes"),
		row("addslots", targetKeys+"slots", `slots = "0-5460"`,
			"assign `slots` to the node (CLUSTER ADDSLOTSRANGE)"),
		row("delslots", targetKeys+"slots", `slots = "0-5460"`,
			"make the node forget who owns `slots` (CLUSTER DELSLOTSRANGE)"),
		row("move-slots", "node slots key"+migrationKeys, "",
			"migrate `slots`, or the slot that contains `key`, to the target node"),
		row("reshard", "node from count"+migrationKeys, "count = 4096",
			"migrate `count` slots to the target node from those in `from`, "+
				"or from all primaries (redis-cli --cluster reshard)"),
		row("rebalance", "weights threshold use_empty_primaries planner"+migrationKeys, "",
			"even out the slots across primaries, as redis-cli --cluster rebalance or another `planner` would"),
		row("drain", targetKeys+"to threshold planner"+migrationKeys, "",
			"migrate all slots from the target nodes to the other primaries, or to the one in `to`"),
		row("scale-out", targetKeys+"replicas count weights threshold planner"+migrationKeys, "",
			"add empty primaries, with optional `replicas`, and migrate `count` slots or a fair share to each"),
		row("move-hot-slots", "count by"+migrationKeys, "count = 10",
			"migrate up to `count` of the hottest slots from the busiest node to the least busy one"),
		row("isolate-slot", "slots key by"+migrationKeys, "",
			"dedicate a node to one slot, given by `slots` or `key`"),
		row("balance-load", "by tolerance"+migrationKeys, "",
			"migrate a few slots to bring every node's load close to the mean"),
		row("interrupt-migration", "event", `event = "move"`,
			"abruptly stop the migration named in `event`, which may leave slots open"),
		row("crash-client", targetKeys, "",
			"crash and restart client processes, emptying their caches and losing their buffered writes"),
		row("disable", "feature", `feature = "cache"`,
			"turn off the local cache, request coalescing or the write buffer in all client processes"),
		row("enable", "feature", `feature = "cache"`,
			"turn a client feature back on; features start out on, so disable one at 0s to enable it later"),
		row("monitor", targetKeys+"for", "",
			"attach a MONITOR client to the target nodes"),
		row("maxmemory-policy", targetKeys+"policy", `policy = "allkeys-lfu"`,
			"change the eviction policy (CONFIG SET maxmemory-policy); an LFU policy makes nodes count key accesses"),
		row("cluster-fix", "batch_size timeout reply_timeout", "",
			"close open slots and assign owners to uncovered slots (redis-cli --cluster fix)"),
	}
})

// lookupAction returns the named action, or the zero Action if there is none.
func lookupAction(do fault.Do) Action {
	all := Actions()
	if i := slices.IndexFunc(all, func(a Action) bool { return a.Name == string(do) }); i >= 0 {
		return all[i]
	}
	return Action{}
}

// hasSetting reports whether the action accepts the event setting key.
func (a *Action) hasSetting(key string) bool {
	return slices.Contains(a.Keys, key) ||
		slices.Contains([]string{"at", "when", "after", "of", "delay", "every", "repeat", "do"}, key)
}

// migrates reports whether an action migrates slots.
func migrates(do fault.Do) bool {
	a := lookupAction(do)
	return slices.Contains(a.Keys, "batch_size")
}

// actionNames returns the names of all actions.
func actionNames() (names []string) {
	for _, a := range Actions() {
		names = append(names, a.Name)
	}
	return names
}
