package scenario

import (
	"slices"
	"strings"

	"hotslot/internal/scenario/threshold"
	"hotslot/sim/client"
	"hotslot/sim/fault"
	"hotslot/sim/wire"
)

// requirements lists the conditions under which settings take effect. A setting is reported
// with the first requirement that it does not meet, so broader requirements come first.
//
// A requirement must never call a setting unused if it could change the result. When in
// doubt, consider it met. Combinations that are invalid, and not just ineffective, are
// rejected in checks.go instead.
var requirements = slices.Concat(clusterRequirements, nodeRequirements, clientRequirements, otherRequirements)

// busSettings lists the cluster settings that configure the cluster bus.
const busSettings = `node_timeout require_full_coverage allow_* replica_no_failover
	replica_validity_factor migration_barrier manual_failover_timeout link_sendbuf_limit`

// Reasons that several requirements share, so that their settings are listed in one note.
const (
	withoutCluster  = `without cluster.kind = "cluster"`
	withoutSentinel = `without cluster.kind = "sentinel"`
	withoutGossip   = "without cluster.gossip = true"
	withoutReplicas = "without cluster.replicas = 1 or more"
)

var clusterRequirements = []requirement{
	{"cluster.", "slots balance isolate " + busSettings, withoutCluster, (*usage).hasSlots},
	{"cluster.", "sentinels quorum down_after failover_timeout parallel_syncs", withoutSentinel, (*usage).usesSentinel},
	{"cluster.", "sentinels quorum down_after failover_timeout parallel_syncs repl_ping_replica_period " + busSettings,
		withoutGossip, (*usage).gossips},
	{"cluster.", "replica_* migration_barrier manual_failover_timeout repl_ping_replica_period parallel_syncs",
		withoutReplicas, (*usage).mayReplicate},
	{"cluster.", "distribution", `without cluster.kind = "client-sharded"`,
		func(u *usage) bool { return u.Cluster.Kind == KindClientSharded }},
	{"cluster.", "replicas", `with cluster.kind = "client-sharded", whose servers have no replicas. Remove it`,
		func(u *usage) bool { return u.Cluster.Kind != KindClientSharded }},
	{"cluster.", "primaries",
		`on a standalone or Sentinel deployment, which has one primary. Set cluster.kind = "cluster" to shard`,
		func(u *usage) bool { return u.Cluster.Kind != KindStandalone && !u.usesSentinel() }},
	{"cluster.", "slots", `with cluster.isolate or cluster.balance, which place the slots anew`,
		func(u *usage) bool { return !u.Cluster.HasPlacementRule() }},
	{"cluster.", "slots", "unless it has one entry per primary. Add entries, or change cluster.primaries",
		func(u *usage) bool { return len(u.Cluster.Slots) == u.Cluster.Primaries }},
	{"cluster.", "balance isolate", "without cluster.primaries = 2 or more",
		func(u *usage) bool { return u.Cluster.Primaries > 1 }},
	{"cluster.", "version machines", "without a cluster.kind that runs Redis or Valkey",
		func(u *usage) bool { return u.Cluster.GridMembers() == 0 }},
	{"cluster.", "link_sendbuf_limit",
		`without cluster.version = "redis-7.2" or later; for older versions, ` +
			`the kernel is assumed to accept every write`,
		func(u *usage) bool { return u.Cluster.Behavior().LimitsLinkWrites }},
	{"cluster.", "allow_pubsubshard_when_down", `without cluster.version = "redis-7.0" or later`,
		func(u *usage) bool { return !u.Cluster.OlderThan("redis-7.0") }},
}

var nodeRequirements = []requirement{
	{"node.", "costs.pause_time", "without a rate in node.costs.pause_rate",
		func(u *usage) bool { costs, _ := u.Node.Costs.Resolve(); return costs.Variability.PauseRate > 0 }},
	{"node.", "costs.slow_factor costs.slow_time", "without a share in node.costs.slow_share",
		func(u *usage) bool { costs, _ := u.Node.Costs.Resolve(); return costs.Variability.SlowShare > 0 }},
	{"node.", "tls_* costs.tls_*", "without node.tls = true", func(u *usage) bool { return u.Node.TLS }},
	{"node.", "cpu_period cpu_burst", "without a limit in node.cpu_limit", func(u *usage) bool {
		return u.Node.CPULimit > 0
	}},

	{"node.", "io_threads_do_reads costs.io_thread_*", "without node.io_threads = 2 or more",
		func(u *usage) bool { return u.Node.IOThreads > 1 }},
	{"node.", "io_threads_do_reads", "in Redis 8 and Valkey, whose I/O threads always read. Remove it",
		func(u *usage) bool { return !u.Cluster.Behavior().IOThreadsOwnConnections }},
	{"node.", "prefetch_batch_max_size", `without cluster.version = "redis-8.4", "valkey-9" or later, ` +
		`or I/O threads on "redis-8.2" or Valkey 8`,
		func(u *usage) bool { return u.Cluster.Behavior().Prefetches(u.Node.IOThreads) }},
	{"node.", "prefetch_batch_max_size", "without node.costs.memory_access, the memory stall that prefetching avoids",
		func(u *usage) bool { costs, _ := u.Node.Costs.Resolve(); return costs.MemoryAccess > 0 }},

	{"node.", "lfu_*", "without an LFU policy in node.maxmemory_policy", func(u *usage) bool {
		return u.usesPolicy("-lfu")
	}},
	// LFU policies count accesses even without a limit
	{"node.", "maxmemory_policy", "without a limit in node.maxmemory",
		func(u *usage) bool { return u.Node.Maxmemory > 0 || strings.HasSuffix(u.Node.MaxmemoryPolicy, "-lfu") }},
	{"node.", "maxmemory_samples maxmemory_eviction_tenacity lazyfree_lazy_eviction costs.evict*",
		"without a limit in node.maxmemory", func(u *usage) bool { return u.Node.Maxmemory > 0 }},
	{"node.", "maxmemory_samples maxmemory_eviction_tenacity lazyfree_lazy_eviction costs.evict*",
		`without a node.maxmemory_policy that evicts, such as "allkeys-lru"`,
		func(u *usage) bool { return u.usesPolicy("allkeys-") || u.usesPolicy("volatile-") }},

	{"node.", "resident_excess", "without a limit in node.memory_limit, or a node.type",
		func(u *usage) bool { return u.TotalMemory() > 0 }},

	{"node.", "client_output_buffer_limit_normal_soft_time", "without node.client_output_buffer_limit_normal_soft",
		func(u *usage) bool { return u.Node.Soft > 0 }},
	{"node.", "client_output_buffer_limit_pubsub* costs.publish_deliver", "without subscribers in a workload",
		func(u *usage) bool { return u.anyWorkload(func(w Workload) bool { return w.Subscribers > 0 }) }},
	{"node.", "busy_reply_threshold", "without EVAL, EVALSHA or FCALL in a workload",
		func(u *usage) bool { return u.hasConsumers() || u.MaySend(wire.Command.IsLua) }},

	{"node.", "repl* client_output_buffer_limit_replica* load_rate flush_rate", withoutReplicas,
		func(u *usage) bool { // a node that restarts loads its own data
			return u.mayReplicate() || u.setting == "node.load_rate" && len(u.Events) > 0
		}},
	{"node.", "repl_backlog_size repl_diskless_* replica_* load_rate flush_rate", withoutGossip, (*usage).gossips},
	{"node.", "repl_diskless_sync_delay", "without node.repl_diskless_sync = true",
		func(u *usage) bool { return u.Node.ReplDisklessSync == nil || *u.Node.ReplDisklessSync }},
	{"node.", "shutdown_on_sigterm", withoutCluster, (*usage).hasSlots},
	{"node.", "shutdown_on_sigterm", `without an event with do = "restart" or "rolling-restart"`,
		func(u *usage) bool { return u.anyEvent(func(e fault.Event) bool { return e.Do.Has(fault.ShutsDown) }) }},
	{"node.", "min_replicas_max_lag", "without node.min_replicas_to_write = 1 or more",
		func(u *usage) bool { return u.Node.MinReplicasToWrite > 0 }},

	{"node.", "*appendfsync* auto_aof_*", "without node.appendonly = true",
		func(u *usage) bool { return u.Node.AppendOnly }},
	{"node.", "fork_* snapshot_rate fsync_latency",
		"without node.save, node.appendonly or replicas",
		func(u *usage) bool {
			return u.Node.AppendOnly || u.Node.Save != "" || u.mayReplicate() || len(u.Events) > 0
		}},
	{"node.", "fork_per_gib", "while node.fork_stall is set. Remove one of the two",
		func(u *usage) bool { return u.Node.ForkStall.IsZero() }},

	{"node.", "slot_snapshot_rate", `without an event with tool = "atomic"`,
		func(u *usage) bool { return u.anyEvent(func(e fault.Event) bool { return e.Tool.Atomic }) }},
	{"node.costs.", "dump_element restore_element", "without an event that migrates slots",
		func(u *usage) bool { return u.anyEvent(func(e fault.Event) bool { return e.Do.Has(fault.Migrates) }) }},
	{"node.costs.", "bus_message gossip_entry", withoutCluster, (*usage).hasSlots},
	{"node.costs.", "*monitor", `without an event with do = "monitor"`,
		func(u *usage) bool { return u.anyEvent(func(e fault.Event) bool { return e.Do == fault.DoMonitor }) }},
}

var clientRequirements = []requirement{
	{"client.", `read_from initial_slot_map on_moved max_redirects asking refresh_* check_replicas when_disconnected
		close_stale_connections subscribe_to_sentinels reconnect_tick known_nodes_only seed_nodes forgets_seeds
		known_addresses_only old_address_timeout notification_delay retry_same_node retries_limit_wait failing_timeout`,
		"behind a proxy, which routes the commands. Use the [proxy] table instead",
		func(u *usage) bool { return u.Proxy.Pods == 0 }},
	{"client.", `stateless cpu_per_slot_map pool.connect_* pool.keep_* pool.initial_size pool.backoff*
		pool.strands_waiters tcp_user_timeout`,
		"behind a proxy, where clients have no slot map and connect instantly. Remove it, or set proxy.pods = 0",
		func(u *usage) bool { return u.Proxy.Pods == 0 }},

	{"client.", "max_redirects on_moved asking refresh_on_ask known_nodes_only", withoutCluster, (*usage).hasSlots},
	{"client.", "refresh_command refresh_connects_first", alwaysAsksSentinel,
		func(u *usage) bool { return u.Cluster.NumSentinels() == 0 }},
	{"client.", "refresh_on_error", alwaysAsksSentinel, func(u *usage) bool {
		return u.Cluster.NumSentinels() == 0 || u.Client.Pipelined || u.Client.Pool.KeepOnTimeout
	}},
	{"client.", "refresh_* cpu_per_slot_map check_replicas close_stale_connections",
		`without cluster.kind = "cluster" or "sentinel"`,
		func(u *usage) bool {
			return u.hasSlots() || u.usesSentinel() ||
				(u.Client.ReadFrom.UsesReplicas() || u.ReadsFromReplicas()) && u.mayReplicate()
		}},
	{"client.", "seed_nodes forgets_seeds known_addresses_only old_address_timeout",
		`without cluster.restart_address = "new"`, func(u *usage) bool { return u.Cluster.RenewsAddresses() }},
	{"client.", "old_address_timeout", "while client.pool.connect_timeout is set. Change that instead",
		func(u *usage) bool { return u.Client.Pool.ConnectTimeout == 0 }},
	{"client.", "subscribe_to_sentinels notification_delay retry_same_node", withoutSentinel, (*usage).usesSentinel},
	{"client.", "notification_delay", "with client.subscribe_to_sentinels = false",
		func(u *usage) bool { return u.Client.SubscribeToSentinels }},
	{"client.", "blocking_*", "without a workload that sends blocking commands", (*usage).hasConsumers},
	{"client.", "blocking_*", "without client.timeout or client.deadline",
		func(u *usage) bool { return u.Client.Timeout > 0 || u.Client.Deadline > 0 }},
	{"client.", "blocking_margin", `without client.timeout and client.blocking_commands = "extended"`,
		func(u *usage) bool {
			return u.Client.Timeout > 0 && u.Client.BlockingCommands == client.BlockingExtended
		}},
	{"client.", "read_from check_replicas failing_timeout", withoutReplicas, (*usage).mayReplicate},
	{"client.", "refresh_synchronized", "without client.refresh_interval", func(u *usage) bool {
		return u.Client.RefreshInterval > 0
	}},
	{"client.", "reconnect_tick retries_limit_wait", `without client.when_disconnected = "wait"`, func(u *usage) bool {
		return u.Client.WhenDisconnected == client.Wait
	}},
	{"client.", "refresh_select", "without client.refresh_sources = 2 or more", func(u *usage) bool {
		return u.Client.RefreshSources > 1
	}},

	{"client.", "retry_delays", "without client.retries = 1 or more", func(u *usage) bool {
		delays := u.Client.RetryDelays
		return u.Client.Retries > 0 || u.hasSlots() && (delays.Has(wire.Moved) || delays.Has(wire.Ask))
	}},
	{"client.", "retry_on retry_reads_only retry_reply_timeouts_only retry_same_node batch_retries failing_timeout",
		"without client.retries = 1 or more",
		func(u *usage) bool { return u.Client.Retries > 0 }},
	{"client.", "retry_backoff* retry_jitter", "without client.retries = 1 or more",
		func(u *usage) bool { return u.Client.Retries > 0 || u.Client.WhenDisconnected != client.Connect }},
	{"client.", "retries", beyondMaxAttempts, func(u *usage) bool { return u.allowsRepeats(u.Client.Retries) }},
	{"client.", "max_redirects", beyondMaxAttempts, func(u *usage) bool {
		return u.allowsRepeats(u.Client.MaxRedirects)
	}},
	{"client.", "retry_backoff", "beyond client.retry_backoff_max. Raise that too",
		func(u *usage) bool {
			return u.Client.RetryBackoffMax == 0 || u.Client.RetryBackoff <= u.Client.RetryBackoffMax
		}},
	{"client.", "pool.backoff", "without client.pool.keep_open = true or connect_retries",
		func(u *usage) bool { return u.Client.Pool.KeepOpen || u.Client.Pool.ConnectRetries > 0 }},
	{"client.", "pool.initial_size", "with client.pool.keep_open = true, which opens all connections",
		func(u *usage) bool { return !u.Client.Pool.KeepOpen }},
	{"client.", "pool.wait_timeout", "with client.pool.blocking = false", func(u *usage) bool {
		return u.Client.Pool.Blocking || u.Client.Pool.KeepOnTimeout || u.Client.WhenDisconnected == client.Wait
	}},
	{"client.", "pool.backoff_max", "without client.pool.keep_open = true", func(u *usage) bool {
		return u.Client.Pool.KeepOpen
	}},

	{"client.", "cores",
		"without client.cpu_per_command, cpu_per_value, cpu_per_slot_map, a local cache or buffered writes",
		func(u *usage) bool {
			c := &u.Client
			buffers := func(w Workload) bool { return w.BuffersWrites() || w.RejectLocally }
			return !c.CPUPerCommand.IsZero() || c.CPUPerValue+c.CPUPerSlotMap > 0 || u.CachesValues() ||
				u.anyWorkload(buffers)
		}},
	{"client.", "wait_timeout",
		"without wait_replicas in a workload. To limit the wait for a connection, set client.pool.wait_timeout",
		func(u *usage) bool { return u.anyWorkload(func(w Workload) bool { return w.WaitReplicas > 0 }) }},
	{"client.", "split chunk_*", `without multi-key operations, such as those of a workload with kind = "batch"`,
		func(u *usage) bool {
			return u.anyWorkload(func(w Workload) bool {
				return w.Copies > 1 || w.Kind.Accepts("split") && !w.Kind.Info().Periodic || w.BatchSize() > 1 ||
					w.Kind.Info().HasConsumers
			})
		}},
	{"client.", "chunk_first", "without client.chunk_size", func(u *usage) bool {
		return u.Client.ChunkSize > 0 || u.anyWorkload(func(w Workload) bool { return w.ChunkSize != nil })
	}},

	{"client.cache.", "*", "without GET, MGET, HGETALL, ZRANGE or a similar read in a workload; other reads bypass it",
		func(u *usage) bool { return u.MaySend(wire.Command.IsCacheable) }},
	{"client.cache.", "ttl jitter policy warm cost stale_for invalidate tracking_*",
		"without client.cache.entries = 1 or more",
		func(u *usage) bool { return u.Client.Cache.Entries > 0 }},
	{"client.cache.", "stale_for", `without client.cache.coalesce = "stale"`, func(u *usage) bool {
		return u.Client.Cache.Coalesce == "stale"
	}},
	{"client.cache.", "tracking_*", `without client.cache.invalidate = "tracking"`,
		func(u *usage) bool { return u.Client.Cache.Invalidate == "tracking" }},
	{"client.sampler.", "sample_ratio", "without client.sampler.counters = 1 or more",
		func(u *usage) bool { return u.Client.Sampler.Counters > 0 }},
}

const alwaysAsksSentinel = "with Sentinel, whose clients ask a Sentinel whenever they reconnect. Remove it"

const beyondMaxAttempts = "beyond client.max_attempts, which counts the first attempt and may come from the library. " +
	"Raise that too"

var otherRequirements = []requirement{
	{"proxy.", "*", "without proxy.pods = 1 or more", func(u *usage) bool { return u.Proxy.Pods > 0 }},
	{"proxy.", "assign", "without proxy.workers = 2 or more", func(u *usage) bool { return u.Proxy.Workers > 1 }},

	{"origin.", "*", "without origin.concurrency = 1 or more", func(u *usage) bool { return u.Origin.Enabled() }},
	{"origin.", "*", "without GET or MGET in a workload; other reads bypass it", (*usage).MayLoadFromOrigin},
	{"origin.", "poll_interval recheck", "without origin.lock_ttl", func(u *usage) bool {
		return u.Origin.LockTTL > 0
	}},
	{"origin.", "fill_time", "with origin.warm = false", func(u *usage) bool { return !u.Origin.StartsEmpty() }},

	{"network.", "node_burst.credit", "without network.node_burst.bandwidth", func(u *usage) bool {
		return u.Network.NodeBurst.Bandwidth > 0
	}},

	{"prices.", "machine",
		"without node.type at the top level. To price the types that strategies choose, set node_types.NAME.price",
		func(u *usage) bool { return u.Billing.ownNodePrice }},
	{"prices.", "peak_hours surge_hours", "without node.type or a price in prices.cross_zone_transfer",
		func(u *usage) bool { return u.Billing.Currency() != "" || u.Node.Hardware != nil }},
	{"prices.", "cross_zone_transfer", "without cluster.zones = 2 or more", func(u *usage) bool {
		return u.Cluster.Zones > 1
	}},

	{"workload.NAME.", "read_from", "behind a proxy, which routes the commands. Set proxy.read_from instead",
		func(u *usage) bool { return u.Proxy.Pods == 0 }},
	{"workload.NAME.", "read_from", withoutReplicas, (*usage).mayReplicate},
	{"workload.NAME.", "write_popularity wait_replicas queue_rate flush_*",
		"on a workload that only reads. Add a write such as set or incr",
		func(u *usage) bool { return u.workload.hasConsumers() || u.workload.MaySend(wire.Command.Writes) }},
	{"workload.NAME.", "flush_*", "without a command that can be added up, such as incr, hincrby or pfadd",
		func(u *usage) bool { return u.workload.MayAccumulate() }},
	{"workload.NAME.", "with_scores", "without a range of a sorted set, such as zrange or zrevrange",
		func(u *usage) bool { return slices.ContainsFunc(u.workload.Executed(), wire.Command.MayReturnScores) }},
	{"workload.NAME.", "hold_time retry_delay", `without purpose = "lock" and workers`,
		func(u *usage) bool { return u.workload.Polls() }},
	{"workload.NAME.", "spread independent_shards", "without shards = 2 or more",
		func(u *usage) bool { return u.workload.Shards > 1 }},
	{"workload.NAME.", "same_slot", "without shards or copies", func(u *usage) bool {
		return u.workload.Kind.Info().Batched || max(u.workload.Shards, u.workload.Copies) > 1
	}},
	{"workload.NAME.", "distinct_integers",
		"without an LFU policy and node.maxmemory = 0, under which shared integers share a counter",
		func(u *usage) bool { return u.usesPolicy("-lfu") && u.Node.Maxmemory == 0 }},
	{"workload.NAME.", "chunk_first", "without chunk_size",
		func(u *usage) bool { return u.Client.ChunkSize > 0 || u.workload.ChunkSize != nil }},

	{"event.NAME.", "batch_size timeout replace", `with tool = "atomic", which does not use MIGRATE. Remove it`,
		func(u *usage) bool { return !u.event.Tool.Atomic }},
	{"event.NAME.", "of", `unless after names a timeline entry type. See simulate list timeline`,
		func(u *usage) bool {
			return u.event.When.Never() || slices.Contains(threshold.EventKinds(), u.event.When.After)
		}},
	{"event.NAME.", "keep_data", `on a node that stays down. Set for = "10s", for example, to restart it`,
		func(u *usage) bool { return u.event.Restarts() }},
}

func (u *usage) hasSlots() bool     { return u.Cluster.HasSlots() }
func (u *usage) usesSentinel() bool { return u.Cluster.Kind == KindSentinel }
func (u *usage) gossips() bool      { return u.Cluster.Gossip }

func (u *usage) anyEvent(f func(fault.Event) bool) bool { return slices.ContainsFunc(u.Events, f) }
func (u *usage) anyWorkload(f func(Workload) bool) bool { return slices.ContainsFunc(u.Workloads, f) }

// mayReplicate reports whether a node may have a replica at some point in the run. A
// migration counts, because a primary that loses its last slot becomes a replica.
func (u *usage) mayReplicate() bool {
	return u.Cluster.Replicas.Max() > 0 ||
		u.anyEvent(func(e fault.Event) bool { return e.Do.Has(fault.ClusterOnly) })
}

// usesPolicy reports whether an eviction policy with part in its name is active at some
// point in the run.
func (u *usage) usesPolicy(part string) bool {
	return strings.Contains(u.Node.MaxmemoryPolicy, part) ||
		u.anyEvent(func(e fault.Event) bool { return strings.Contains(e.Policy, part) })
}

// allowsRepeats reports whether client.max_attempts allows n attempts after the first.
func (u *usage) allowsRepeats(n int) bool {
	return u.Client.MaxAttempts == 0 || n < u.Client.MaxAttempts
}

// MaySend reports whether any workload might send a command that satisfies f.
func (u *usage) MaySend(f func(wire.Command) bool) bool {
	return u.anyWorkload(func(w Workload) bool { return w.MaySend(f) })
}

// MaySend reports whether w might send a command that satisfies f. A workload that does not
// list its commands might send any.
func (w *Workload) MaySend(f func(wire.Command) bool) bool {
	return len(w.Sent()) == 0 || slices.ContainsFunc(w.Sent(), f)
}

// MayLoadFromOrigin reports whether any workload might send a read whose misses reach the origin database.
func (s *Settings) MayLoadFromOrigin() bool {
	return slices.ContainsFunc(s.Workloads, func(w Workload) bool { return w.MaySend(wire.Command.GetsStrings) })
}

// MayAccumulate reports whether w might send a command that a write buffer can add up.
func (w *Workload) MayAccumulate() bool { return w.MaySend(wire.Command.Accumulates) }
