package scenario

import (
	"slices"
	"strings"
	"sync"

	"hotslot/sim/fault"
)

// An Action is something that an event can do.
type Action struct {
	Name    string
	Keys    []string // settings of the event that it has, beside those for the time
	Example string   // of a setting that it needs, if any
	Meaning string   // one line
}

// What several actions have: a target, and how slots migrate.
const (
	target = "node nodes "
	cut    = target + "from for direction bus_only "
	pace   = " tool batch_size timeout reply_timeout replace parallel pause windows pause_above_rate pause_above_p99 stop_above_p99 on_error"
)

// Actions returns what events can do.
func Actions() []Action { return actions() }

var actions = sync.OnceValue(func() []Action {
	row := func(name, keys, example, meaning string) Action {
		return Action{name, strings.Fields(keys), example, meaning}
	}
	return []Action{
		row("kill", target+"for keep_data", "", "the process is killed (SIGKILL), and restarts after for"),
		row("crash-host", target+"for keep_data", "", "the host crashes: it sends nothing any more, not even that connections are closed"),
		row("restart", target+"keep_data", "", "the process shuts down and restarts, empty without persistence or keep_data"),
		row("freeze", target+"for", "", "the process is paused (SIGSTOP), and resumes after for"),
		row("resume", target, "", "the process resumes (SIGCONT)"),
		row("slow-command", target+"block_time", `block_time = "3s"`, "one native command, such as KEYS, takes length"),
		row("stall", target+"block_time", `block_time = "3s"`, "the node is blocked for length"),
		row("slow-disk", target+"for block_time", `block_time = "500ms"`, "each fsync takes longer by length"),
		row("fork", target+"block_time", `block_time = "200ms"`, "the process forks, which blocks it for length"),
		row("partition", cut, "", "the nodes are partitioned from those in from, else from all other nodes, but not from clients"),
		row("degrade-link", cut+"latency loss", "", "more latency and loss between the nodes and those in from, else all others"),
		row("heal", "event", `event = "cut"`, "the partition or link of the event in ends is over"),
		row("disconnect-replica", target+"for", `for = "60s"`, "a replica loses the connection to its primary, and cannot reconnect before for"),
		row("add-node", target+"to", "", "an empty node joins, as a replica of the node in to"),
		row("replicate", target+"to", `to = "primary 0"`, "CLUSTER REPLICATE of the node in to"),
		row("forget", target+"to", `to = "replica 0"`, "CLUSTER FORGET of the node in to; others that know it bring it back after a minute"),
		row("failover", target+"mode", "", "CLUSTER FAILOVER in a mode: default, force or takeover; at a Sentinel, SENTINEL FAILOVER"),
		row("takeover", target, "", "CLUSTER FAILOVER TAKEOVER"),
		row("claim-slots", target+"slots epoch", `slots = "0-5460"`, "the node claims slots with configEpoch epoch"),
		row("addslots", target+"slots", `slots = "0-5460"`, "CLUSTER ADDSLOTSRANGE"),
		row("delslots", target+"slots", `slots = "0-5460"`, "CLUSTER DELSLOTSRANGE"),
		row("move-slots", "node slots key"+pace, "", "the slots in slots, or that of key, migrate to the node"),
		row("reshard", "node from count"+pace, "count = 4096", "redis-cli --cluster reshard: count slots migrate to the node, from those in from or from all"),
		row("rebalance", "weights threshold use_empty_primaries planner"+pace, "", "redis-cli --cluster rebalance, or by the rules of another planner"),
		row("drain", target+"to threshold planner"+pace, "", "all slots of the nodes migrate to the others, or to the one in to"),
		row("scale-out", target+"replicas count weights threshold planner"+pace, "", "empty nodes join, with those in with as replicas, and get count slots or their share"),
		row("move-hot-slots", "count by"+pace, "count = 10", "up to count of the hottest slots migrate from the busiest node to the idlest"),
		row("isolate-slot", "slots key by"+pace, "", "the slot in slots, or that of key, gets a node of its own"),
		row("balance-load", "by tolerance"+pace, "", "a few slots migrate so that every node's load is near the mean"),
		row("interrupt-migration", "event", `event = "move"`, "the tool that the event in ends has started is stopped, whatever it is doing"),
		row("crash-client", target, "", "client processes crash and restart: caches are empty, buffered writes are lost"),
		row("disable", "feature", `feature = "cache"`, "the local cache, request coalescing or the write buffer of all processes is turned off"),
		row("enable", "feature", `feature = "cache"`, "the same is turned on; it is on from the start unless another event turns it off at 0s"),
		row("monitor", target+"for", "", "a client runs MONITOR on the nodes"),
		row("maxmemory-policy", target+"policy", `policy = "allkeys-lfu"`, "CONFIG SET maxmemory-policy; with an LFU policy nodes count accesses to keys"),
		row("cluster-fix", "batch_size timeout reply_timeout", "", "redis-cli --cluster fix: open slots are closed, and slots without an owner get one"),
	}
})

// actionOf returns an action by its name; its name is "" if there is none.
func actionOf(do fault.Do) Action {
	all := Actions()
	if i := slices.IndexFunc(all, func(a Action) bool { return a.Name == string(do) }); i >= 0 {
		return all[i]
	}
	return Action{}
}

// has reports whether events with an action have a setting.
func (a *Action) has(key string) bool {
	return slices.Contains(a.Keys, key) || slices.Contains([]string{"at", "when", "after", "of", "delay", "every", "repeat", "do"}, key)
}

// migrates reports whether an action migrates slots.
func migrates(do fault.Do) bool {
	a := actionOf(do)
	return slices.Contains(a.Keys, "batch_size")
}

// actionNames returns the names of all actions.
func actionNames() (names []string) {
	for _, a := range Actions() {
		names = append(names, a.Name)
	}
	return names
}
