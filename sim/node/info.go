package node

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"hotslot/sim"
	"hotslot/sim/resp"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// Info returns the output of an introspection command as redis-cli prints it. The command is one of:
//
//	cluster info
//	cluster nodes
//	cluster slots
//	cluster shards
//	cluster slot-stats slotsrange 0 16383
//	cluster slot-stats orderby cpu-usec limit N
//	config get PATTERN
//	info [SECTION]
//	slowlog get [N]
//	hotkeys (redis-cli --hotkeys)
//	bigkeys (redis-cli --bigkeys)
//
// SLOT-STATS, CONFIG, INFO and SLOWLOG require an earlier call to [Node.EnableCommandStats].
// If the cluster bus is not simulated, CLUSTER commands return the same error as a
// standalone server.
func (n *Node) Info(now sim.Time, command string) string {
	keys := &n.db.keys
	view := n.router.view
	self := slots.Owner(n.ID())
	words := strings.Fields(command)
	limit, err := strconv.Atoi(words[len(words)-1])
	if err != nil {
		limit = DefaultSlowlogCount
	}
	switch words[0] {
	case "hotkeys":
		return keys.HotKeys(now, view, self)
	case "bigkeys":
		return keys.BigKeys(view, self)
	case "info":
		return n.InfoSections(now, words[1:]...)
	case "slowlog":
		return resp.Format(n.Slowlog(limit))
	case "config":
		return resp.Format(n.ConfigGet(words[2:]...))
	}
	switch {
	case n.loader.active:
		return "LOADING Redis is loading the dataset in memory\r\n"
	case n.bus.state == nil:
		return "ERR This instance has cluster support disabled\r\n"
	case words[1] == "slot-stats" && !n.env.Behavior.SlotStats:
		return "(error) ERR unknown subcommand 'slot-stats'. Try CLUSTER HELP.\n"
	case words[1] == "slot-stats":
		list := n.SlotStats()
		if words[2] == "orderby" {
			cpu := slices.Index(SlotMetrics[:], "cpu-usec")
			slices.SortStableFunc(list, func(a, b SlotUsage) int { return cmp.Compare(b.Metrics[cpu], a.Metrics[cpu]) })
			list = list[:min(len(list), limit)]
		}
		return resp.Format(n.SlotStatsReply(list))
	}
	query, ok := wire.ParseCommand(command)
	if !ok {
		return "ERR unknown subcommand\r\n"
	}
	reply := n.Topology(query)
	if text, isText := reply.(string); isText {
		return text
	}
	return resp.FormatRaw(reply)
}

// DefaultSlowlogCount is the number of entries that SLOWLOG GET returns without an argument.
const DefaultSlowlogCount = 10

// Topology returns the reply to query, which is CLUSTER INFO, NODES, SLOTS or SHARDS. The cluster
// bus must be simulated.
func (n *Node) Topology(query wire.Command) any {
	switch state := n.bus.state; query {
	case wire.ClusterInfo:
		return state.ClusterInfo()
	case wire.ClusterNodes:
		return state.ClusterNodes()
	case wire.ClusterSlots:
		return state.ClusterSlots(n.bus.facts())
	default:
		return state.ClusterShards(n.bus.facts())
	}
}

// ConfigGet returns the reply to CONFIG GET with the given lowercase patterns. It knows only the
// main settings of the model, and requires [Node.EnableCommandStats].
func (n *Node) ConfigGet(patterns ...string) resp.Map {
	reply, env := resp.Map{}, n.env
	add := func(name string, value any) {
		if on, isBool := value.(bool); isBool {
			value = [...]string{"no", "yes"}[flag(on)]
		}
		if slices.ContainsFunc(patterns, func(pattern string) bool { return resp.Match(pattern, name) }) {
			reply = append(reply, name, fmt.Sprint(value))
		}
	}
	add("appendfsync", env.AppendFsync)
	add("appendonly", env.AppendOnly)
	add("busy-reply-threshold", env.BusyReplyThreshold.Milliseconds())
	add("cluster-enabled", !env.Standalone)
	if g := env.Gossip; g != nil {
		add("cluster-allow-reads-when-down", g.AllowReadsWhenDown)
		add("cluster-node-timeout", g.NodeTimeout.Milliseconds())
		add("cluster-replica-no-failover", g.ReplicaNoFailover)
		add("cluster-replica-validity-factor", g.ReplicaValidityFactor)
		add("cluster-require-full-coverage", g.RequireFullCoverage)
	}
	if env.Behavior.SlotStats && env.Outside != nil {
		add("cluster-slot-stats-enabled", n.SlotStatsEnabled())
	}
	if slices.Contains(patterns, "cluster-databases") {
		// valkey-cli 9 aborts a reshard without it, whatever the server's version.
		add("cluster-databases", 1)
	}
	add("databases", 1)
	add("io-threads", env.threading.threads)
	if env.Outside != nil {
		add("latency-monitor-threshold", n.proc.latency.threshold.Milliseconds())
	}
	add("maxclients", env.Net.Clients.Limit())
	add("maxmemory", env.Maxmemory)
	add("maxmemory-policy", n.db.keys.Memory.MaxmemoryPolicy)
	add("maxmemory-samples", env.MaxmemorySamples)
	add("min-replicas-max-lag", int64(env.MinReplicasMaxLag/time.Second))
	add("min-replicas-to-write", env.MinReplicasToWrite)
	add("repl-backlog-size", cmp.Or(env.ReplBacklogSize, env.Behavior.Backlog))
	add("repl-timeout", int64(env.ReplTimeout/time.Second))
	add("replica-serve-stale-data", env.ReplicaServeStale)
	add("save", env.Save)
	add("slowlog-log-slower-than", n.stats.slowlogAbove.Microseconds())
	add("slowlog-max-len", slowlogMaxLen)
	add("tcp-backlog", env.TCPBacklog)
	if _, port := env.address(n.ID()); env.TLS {
		add("port", 0)
		add("tls-port", port)
	}
	return reply
}

// Role returns the reply to ROLE.
func (n *Node) Role() []any { return n.repl.state.Role() }

// Time returns the reply to TIME.
func (n *Node) Time(now sim.Time) []any {
	micros := n.env.unixMicros(now)
	return []any{fmt.Sprint(micros / 1e6), fmt.Sprint(micros % 1e6)}
}
