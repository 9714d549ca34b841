package scenario

import (
	"slices"
	"strings"
	"sync"

	"hotslot/sim/fault"
)

// An Action is something that an event can do.
type Action struct {
	Name        string
	Keys        []string // settings of the event that it has, beside those for the time
	Example     string   // of a setting that it needs, if any
	Description string   // one line
}

// What several actions have: a target, and how slots migrate.
const (
	targetKeys    = "node nodes "
	linkKeys      = targetKeys + "from for direction bus_only "
	migrationKeys = " tool batch_size timeout reply_timeout replace parallel pause windows pause_above_rate pause_above_p99 stop_above_p99 on_error"
)

// Actions returns what events can do.
func Actions() []Action { return actions() }

var actions = sync.OnceValue(func() []Action {
	row := func(name, keys, example, meaning string) Action {
		return Action{name, strings.Fields(keys), example, meaning}
	}
	return []Action{
		row("kill", targetKeys+"for keep_data", "", "the process is killed (SIGKILL), and restarts after for"),
		row("crash-host", targetKeys+"for keep_data", "", "the host crashes: it sends nothing any more, not even that connections are closed"),
		row("restart", targetKeys+"keep_data", "", "the process shuts down and restarts, empty without persistence or keep_data"),
		row("freeze", targetKeys+"for", "", "the process is paused (SIGSTOP), and resumes after for"),
		row("resume", targetKeys, "", "the process resumes (SIGCONT)"),
		row("slow-command", targetKeys+"block_time", `block_time = "3s"`, "one native command, such as KEYS, takes length"),
		row("stall", targetKeys+"block_time", `block_time = "3s"`, "the node is blocked for length"),
		row("slow-disk", targetKeys+"for block_time", `block_time = "500ms"`, "each fsync takes longer by length"),
		row("fork", targetKeys+"block_time", `block_time = "200ms"`, "the process forks, which blocks it for length"),
		row("partition", linkKeys, "", "the nodes are partitioned from those in from, else from all other nodes, but not from clients"),
		row("degrade-link", linkKeys+"latency loss", "", "more latency and loss between the nodes and those in from, else all others"),
		row("heal", "event", `event = "cut"`, "the partition or link of the event in ends is over"),
		row("disconnect-replica", targetKeys+"for", `for = "60s"`, "a replica loses the connection to its primary, and cannot reconnect before for"),
		row("add-node", targetKeys+"to", "", "an empty node joins, as a replica of the node in to"),
		row("replicate", targetKeys+"to", `to = "primary 0"`, "CLUSTER REPLICATE of the node in to"),
		row("forget", targetKeys+"to", `to = "replica 0"`, "CLUSTER FORGET of the node in to; others that know it bring it back after a minute"),
		row("failover", targetKeys+"mode", "", "CLUSTER FAILOVER in a mode: default, force or takeover; at a Sentinel, SENTINEL FAILOVER"),
		row("takeover", targetKeys, "", "CLUSTER FAILOVER TAKEOVER"),
		row("claim-slots", targetKeys+"slots epoch", `slots = "0-5460"`, "the node claims slots with configEpoch epoch"),
		row("addslots", targetKeys+"slots", `slots = "0-5460"`, "CLUSTER ADDSLOTSRANGE"),
		row("delslots", targetKeys+"slots", `slots = "0-5460"`, "CLUSTER DELSLOTSRANGE"),
		row("move-slots", "node slots key"+migrationKeys, "", "the slots in slots, or that of key, migrate to the node"),
		row("reshard", "node from count"+migrationKeys, "count = 4096", "redis-cli --cluster reshard: count slots migrate to the node, from those in from or from all"),
		row("rebalance", "weights threshold use_empty_primaries planner"+migrationKeys, "", "redis-cli --cluster rebalance, or by the rules of another planner"),
		row("drain", targetKeys+"to threshold planner"+migrationKeys, "", "all slots of the nodes migrate to the others, or to the one in to"),
		row("scale-out", targetKeys+"replicas count weights threshold planner"+migrationKeys, "", "empty nodes join, with those in with as replicas, and get count slots or their share"),
		row("move-hot-slots", "count by"+migrationKeys, "count = 10", "up to count of the hottest slots migrate from the busiest node to the idlest"),
		row("isolate-slot", "slots key by"+migrationKeys, "", "the slot in slots, or that of key, gets a node of its own"),
		row("balance-load", "by tolerance"+migrationKeys, "", "a few slots migrate so that every node's load is near the mean"),
		row("interrupt-migration", "event", `event = "move"`, "the tool that the event in ends has started is stopped, whatever it is doing"),
		row("crash-client", targetKeys, "", "client processes crash and restart: caches are empty, buffered writes are lost"),
		row("disable", "feature", `feature = "cache"`, "the local cache, request coalescing or the write buffer of all processes is turned off"),
		row("enable", "feature", `feature = "cache"`, "the same is turned on; it is on from the start unless another event turns it off at 0s"),
		row("monitor", targetKeys+"for", "", "a client runs MONITOR on the nodes"),
		row("maxmemory-policy", targetKeys+"policy", `policy = "allkeys-lfu"`, "CONFIG SET maxmemory-policy; with an LFU policy nodes count accesses to keys"),
		row("cluster-fix", "batch_size timeout reply_timeout", "", "redis-cli --cluster fix: open slots are closed, and slots without an owner get one"),
	}
})

// lookupAction returns an action by its name; its name is "" if there is none.
func lookupAction(do fault.Do) Action {
	all := Actions()
	if i := slices.IndexFunc(all, func(a Action) bool { return a.Name == string(do) }); i >= 0 {
		return all[i]
	}
	return Action{}
}

// hasSetting reports whether events with an action have a setting.
func (a *Action) hasSetting(key string) bool {
	return slices.Contains(a.Keys, key) || slices.Contains([]string{"at", "when", "after", "of", "delay", "every", "repeat", "do"}, key)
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
