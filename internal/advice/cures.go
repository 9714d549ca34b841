package advice

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"hotslot/internal/diagnosis"
	"hotslot/internal/quote"
	"hotslot/internal/scenario"
	"hotslot/result"
	"hotslot/sim/client"
	"hotslot/sim/fault"
	"hotslot/sim/gossip"
)

// A cure is one row: what people do about a bottleneck.
type cure struct {
	name    string
	against []result.BottleneckKind
	work    string // for people, beside changing a setting
	// settings returns the lines of the strategy, the main one first; none if the patient cannot have the cure.
	settings func(p *patient) []string
}

// What limits a node, in groups of bottlenecks.
var (
	oneKey  = []result.BottleneckKind{result.ByKey, result.BySlot}
	busyCPU = []result.BottleneckKind{result.ByKey, result.BySlot, result.ByNode, result.ByAllNodes,
		result.ByBurst, result.ByCores}
	anyNode  = append([]result.BottleneckKind{result.ByCommand, result.ByNetwork, result.ByMemory}, busyCPU...)
	longWork = []result.BottleneckKind{result.ByCommand, result.ByBlocking}
	forks    = []result.BottleneckKind{result.ByFork}
	disks    = []result.BottleneckKind{result.ByDisk}
	database = []result.BottleneckKind{result.ByDatabase}
	outages  = []result.BottleneckKind{result.ByFault}
	memory   = []result.BottleneckKind{result.ByMemory}
	anything []result.BottleneckKind // the cure looks for its own symptom
)

// lessAtomic are the cures that make several commands of one, or part keys that one transaction could take.
var lessAtomic = []string{"sharded-counter", "split-key", "narrow-hash-tag", "key-copies", "top-key-copies", "cluster",
	"smaller-batches", "smaller-collections", "split-by-slot", "shorter-commands"}

// cures are tried in this order.
var cures = []cure{
	{"sharded-counter", oneKey, "increment one of 16 keys at random, and sum them on read", func(p *patient) []string {
		return p.set(p.hot.Kind == "counter", "shards = %d", 16*max(1, p.hot.Shards))
	}},
	{"split-key", oneKey, "split the key by content, for example into one leaderboard per league", func(p *patient) []string {
		return p.set(p.hot.Kind == "keys" && p.hot.Count == 1 && verbs.MatchString(p.hot.KeyPattern), "count = 16")
	}},
	{"buffered-counter", oneKey, "buffer increments in each client process for 10 ms; a crash loses the buffered increments", func(p *patient) []string {
		return p.set(p.hot.Kind == "counter", `flush_interval = "10ms"`)
	}},
	{"narrow-hash-tag", oneKey, "rename the keys; transactions can then only use keys with the same hash tag", func(p *patient) []string {
		var all []string
		for _, w := range p.settings.Workloads { // keys that shared a slot still do, number by number
			if narrow := wideTag.ReplaceAllString(w.KeyPattern, "{$1:%d}$2"); narrow != w.KeyPattern {
				all = append(all, quote.TOMLf("workload.%s.keys = %q", w.Name, narrow))
			}
		}
		return lines(wideTag.MatchString(p.hot.KeyPattern), all...)
	}},
	{"key-copies", oneKey, "write to every copy of a hot key, and read from a random one", func(p *patient) []string {
		return p.setForKeys(p.copied(), "copies = %d", 8*max(1, p.hot.Copies))
	}},
	{"top-key-copies", oneKey, "write to every copy of the ten hottest keys, and read from a random one", func(p *patient) []string {
		return append(p.setForKeys(p.copied() && p.hot.Count > 10, "copies = %d", 4*max(1, p.hot.Copies)),
			p.setForKeys(p.copied() && p.hot.Count > 10, "copied_keys = 10")...)
	}},
	{"move-hot-slot", append(slices.Clone(oneKey), result.ByNode, result.ByBurst), "", func(p *patient) []string {
		idle, key, b := p.idlest(), p.hotKey(), &p.outcome.Diagnosis.Bottleneck
		before := max(0, b.FromS-1)
		return lines(p.settings.Cluster.Gossip && idle != "" && key != "" && !p.fillsNode(),
			quote.TOMLf(`event.move-hot-slot.at = "%gs"`, before), `event.move-hot-slot.do = "move-slots"`,
			quote.TOMLf("event.move-hot-slot.key = %q", key), quote.TOMLf("event.move-hot-slot.node = %q", idle))
	}},
	{"local-cache", append(slices.Clone(busyCPU), result.ByNetwork), "cache values in each client process", func(p *patient) []string {
		if !p.reads() || p.settings.Client.Cache.Entries > 0 {
			return nil
		}
		return []string{"client.cache.entries = 10000", quote.TOMLf("client.cache.ttl = %q", p.lasting())}
	}},
	{"replica-reads", append(slices.Clone(busyCPU), result.ByNetwork), "", func(p *patient) []string {
		if !p.reads() || p.settings.Client.ReadFrom != "primary" {
			return nil
		}
		return []string{`client.read_from = "any"`,
			quote.TOMLf("cluster.replicas = %d", max(1, p.settings.Cluster.Replicas.Most()))}
	}},
	{"balance-slots", append(slices.Clone(oneKey), result.ByNode, result.ByBurst), "", func(p *patient) []string {
		c := &p.settings.Cluster
		return lines(c.Kind == scenario.KindCluster && c.Gossip && c.Primaries > 1,
			`event.balance-slots.when = "node.utilization.max > 80% for 500ms"`, `event.balance-slots.do = "balance-load"`)
	}},
	{"more-primaries", anyNode, "", func(p *patient) []string {
		if p.settings.Cluster.Kind != scenario.KindCluster || p.settings.Cluster.Primaries > 500 {
			return nil
		}
		more := []string{quote.TOMLf("cluster.primaries = %d", p.primaries())}
		if r := p.settings.Cluster.Replicas; len(r) > 1 { // one number for each of the primaries that there are
			more = append(more, quote.TOMLf("cluster.replicas = %d", r.Most()))
		}
		return more
	}},
	{"cluster", slices.Concat(anyNode, outages), "switch to a cluster client; the keys in a multi-key command must share a hash tag", func(p *patient) []string {
		c := &p.settings.Cluster
		return lines(c.Kind != scenario.KindCluster && c.Primaries == 1, `cluster.kind = "cluster"`,
			quote.TOMLf("cluster.primaries = %d", max(3, p.primaries())))
	}},
	{"more-memory", memory, "", func(p *patient) []string {
		limit := float64(p.settings.Node.Maxmemory)
		return lines(limit > 0, quote.TOMLf(`node.maxmemory = "%dMB"`, 1+int64(p.growth()*limit/1e6)))
	}},
	{"eviction", memory, "the application must tolerate the eviction of any key", func(p *patient) []string {
		cached := p.settings.Origin.On() || p.hot.TTL.Mean() > 0 // other keys may be the only copy
		return lines(cached && p.outcome.Errors.Kinds["OOM"] > 0, `node.maxmemory_policy = "allkeys-lfu"`)
	}},
	{"compact-values", []result.BottleneckKind{result.ByNetwork, result.ByClient}, "halve the value size with compression or a more compact encoding, if possible",
		func(p *patient) []string {
			decoding := p.settings.Client.CPUPerValue
			if decoding == 0 && (p.hot.ValueSize < 1000 || p.hot.Count == 1) { // a single value is better cached
				return nil
			}
			return append(p.set(true, "value_size = %d", p.hot.ValueSize/2),
				lines(decoding > 0, quote.TOMLf("client.cpu_per_value = %q", decoding/2))...)
		}},
	{"read-all-replicas", busyCPU, "", func(p *patient) []string {
		return lines(p.settings.Client.ReadFrom == "nearest-replica", `client.read_from = "replica"`)
	}},
	{"same-zone-reads", busyCPU, "", func(p *patient) []string {
		const own = "az-affinity-replicas-and-primary"
		return lines(p.reads() && p.settings.Cluster.Zones > 1 && p.settings.Client.ReadFrom != own, quote.TOMLf("client.read_from = %q", own))
	}},
	{"no-monitor", anything, "", func(p *patient) []string {
		return p.events(func(e *fault.Event) []string {
			return lines(e.Do == fault.DoMonitor && !e.When.Never(), `at = "never"`)
		})
	}},
	{"no-local-cache", anything, "", func(p *patient) []string {
		const useful = 0.2                                                          // hit rate
		written := p.outcome.Cost.StaleRate > 0 || p.outcome.Cost.Invalidations > 0 // else it is harmless
		return lines(p.settings.Client.Cache.Entries > 0 && written && p.outcome.Client.HitRate < useful, "client.cache.entries = 0")
	}},
	{"no-key-copies", []result.BottleneckKind{result.ByNode, result.ByAllNodes, result.ByMemory}, "", func(p *patient) []string {
		return p.setForKeys(p.hot.Copies > 1, "copies = 1")
	}},
	{"no-proxy", outages, "switch to a cluster client that connects to each node directly", func(p *patient) []string {
		return lines(p.settings.Proxy.Pods > 0 && p.settings.Cluster.Kind == scenario.KindCluster, "proxy.pods = 0")
	}},
	{"no-retry-on-timeout", anyNode, "", func(p *patient) []string {
		c := &p.settings.Client
		others := slices.DeleteFunc(slices.Clone(c.RetryOn), func(kind string) bool { return kind == "TIMEOUT" })
		line := "client.retry_on = " + quote.TOML(others)
		if len(others) == 0 {
			line = "client.retries = 0"
		}
		return lines(c.Retries > 0 && len(others) < len(c.RetryOn) && p.outcome.Errors.Kinds["TIMEOUT"] > 0, line)
	}},
	{"follow-moved", anything, "", func(p *patient) []string {
		return lines(p.settings.Client.OnMoved == "ignore" && p.outcome.Redirects.Moved > 0, `client.on_moved = "refresh"`)
	}},
	{"asking-per-command", anything, "", func(p *patient) []string {
		return lines(p.settings.Client.Asking == "once" && p.outcome.Redirects.Ask > 0, `client.asking = "each"`)
	}},
	{"limit-reply-writes", anything, "", func(p *patient) []string {
		return lines(p.settings.Node.WriteBytesMax == 0, `node.max_write_per_cycle = "64KiB"`)
	}},
	{"cache-invalidation", anything, "", func(p *patient) []string {
		c := &p.settings.Client.Cache
		return lines(p.misses("stale.") && c.Entries > 0 && !c.Tracks(), `client.cache.invalidate = "tracking"`)
	}},
	{"broadcast-invalidation", anything, "", func(p *patient) []string {
		return lines(p.misses("tracking."), `client.cache.invalidate = "broadcast"`)
	}},
	{"fair-rebalance", anything, "generate the slot moves with simulate plan", func(p *patient) []string {
		return p.events(func(e *fault.Event) []string { return lines(e.Moves() && p.misses("node.slots"), `planner = "fair"`) })
	}},
	{"primary-reads", anything, "", func(p *patient) []string {
		return lines(p.misses("stale.") && p.settings.Client.ReadFrom != client.FromPrimary, `client.read_from = "primary"`)
	}},
	{"set-with-ttl", anything, "write each key with SET EX", func(p *patient) []string {
		return append(p.set(p.hot.ThenExpire, `command = "setex"`), p.set(p.hot.ThenExpire, "then_expire = false")...)
	}},
	{"io-threads", append(slices.Clone(busyCPU), result.ByNetwork), "", func(p *patient) []string {
		return lines(p.settings.Node.IOThreads <= 1, "node.io_threads = 4")
	}},
	{"deeper-pipelines", []result.BottleneckKind{result.ByNode, result.ByAllNodes}, "pipeline 16 commands at a time",
		func(p *patient) []string {
			quick := 16*p.outcome.Latency.P50 < diagnosis.Patience/10 // each command waits for all of its pipeline
			return p.set(quick && p.hot.Workers > 0 && p.hot.Think.Mean() == 0 && p.hot.Pipeline < 16, "pipeline = 16")
		}},
	{"pipeline-per-node", append(slices.Clone(busyCPU), result.ByClient), "", func(p *patient) []string {
		can := p.hot.Kind == "batch" && p.hot.Size > 1 && cmp.Or(p.hot.Split, p.settings.Client.Split) != client.SplitNode
		return append(p.set(can, "split = %q", client.SplitNode), p.set(can, "chunk_size = 0")...)
	}},
	{"sharded-pubsub", busyCPU, "subscribe with SSUBSCRIBE", func(p *patient) []string {
		return p.set(len(p.hot.Mix) == 1 && p.hot.Mix[0].Command == "publish", "mix = { spublish = 1.0 }")
	}},
	{"spread-burst", []result.BottleneckKind{result.ByBurst, result.ByKey, result.BySlot}, "spread the job over its interval",
		func(p *patient) []string { return p.set(!p.hot.Every.IsZero(), "over = %q", p.hot.Every.Mean()*3/4) }},
	{"smaller-batches", longWork, "", func(p *patient) []string {
		return lines(p.settings.Client.Chunk == 0 || p.settings.Client.Chunk > 50, "client.chunk_size = 50")
	}},
	{"cache-slot-map", slices.Concat(longWork, outages), "reuse client processes or their connections across requests", func(p *patient) []string {
		matters := p.suffers(outages...) || strings.HasPrefix(p.outcome.Diagnosis.Bottleneck.Command, "CLUSTER")
		return lines(p.settings.Client.Stateless && matters, "client.stateless = false")
	}},
	{"no-periodic-refresh", longWork, "", func(p *patient) []string {
		return lines(p.settings.Client.RefreshEvery > 0 && strings.HasPrefix(p.outcome.Diagnosis.Bottleneck.Command, "CLUSTER"),
			`client.refresh_interval = "0s"`, "client.refresh_on_error = true")
	}},
	{"staggered-refresh", anything, "", func(p *patient) []string {
		c := &p.settings.Client
		return lines(c.RefreshTogether, "client.refresh_synchronized = false", quote.TOMLf("client.refresh_sources = %d", min(5, c.RefreshSources)))
	}},
	{"throttled-refresh", anything, "", func(p *patient) []string {
		return lines(p.settings.Client.RefreshConcurrently, "client.refresh_concurrently = false", `client.refresh_min_interval = "1s"`)
	}},
	{"lazy-free", longWork, "", func(p *patient) []string {
		return []string{"node.lazyfree_lazy_eviction = true", "node.lazyfree_lazy_user_del = true"}
	}},
	{"smaller-collections", append(slices.Clone(longWork), outages...), "split each collection across at least 16 keys; a full read then takes one command per key",
		func(p *patient) (all []string) {
			for _, w := range p.settings.Workloads {
				if w.Elements >= 1000 {
					parts := max(16, w.Elements/10_000) // so that no part is a big key itself
					all = append(all, quote.TOMLf("workload.%s.elements = %d", w.Name, w.Elements/parts),
						quote.TOMLf("workload.%s.stored_size = %d", w.Name, int64(w.StoredSize)/int64(parts)))
				}
			}
			return all
		}},
	{"no-snapshots", forks, "take snapshots on replicas instead of primaries", func(p *patient) []string {
		return lines(p.settings.Node.Save != "", `node.save = ""`)
	}},
	{"smaller-nodes", forks, "", func(p *patient) []string {
		c, n := &p.settings.Cluster, &p.settings.Node
		return lines(c.Kind == scenario.KindCluster && len(c.Replicas) <= 1 && n.Dataset > 1,
			quote.TOMLf("cluster.primaries = %d", 4*c.Primaries), quote.TOMLf("node.extra_data = %d", n.Dataset/4))
	}},
	{"fsync-everysec", disks, "a host crash can lose about one second of writes", func(p *patient) []string {
		return lines(p.settings.Node.AppendFsync == "always", `node.appendfsync = "everysec"`)
	}},
	{"no-fsync", disks, "a host crash loses any writes that the kernel has not flushed", func(p *patient) []string {
		return lines(p.settings.Node.AppendFsync != "no", `node.appendfsync = "no"`)
	}},
	{"more-processes", []result.BottleneckKind{result.ByClient, result.ByConnections}, "", func(p *patient) []string {
		return []string{quote.TOMLf("client.processes = %d", 2*p.settings.Client.Processes)}
	}},
	{"more-connections", []result.BottleneckKind{result.ByConnections}, "", func(p *patient) []string {
		n := p.settings.Client.Connections
		return lines(n > 0 && n <= 1000, quote.TOMLf("client.connections = %d", 4*n))
	}},
	{"pipelined-connections", []result.BottleneckKind{result.ByConnections}, "", func(p *patient) []string {
		return lines(!p.settings.Client.Pipelined, "client.pipelined = true")
	}},
	{"more-proxies", []result.BottleneckKind{result.ByProxy}, "", func(p *patient) []string {
		return []string{quote.TOMLf("proxy.pods = %d", 2*p.settings.Proxy.Pods)}
	}},
	{"request-coalescing", append(database, oneKey...), "merge concurrent reads of the same key into one request", func(p *patient) []string {
		return lines(p.reads() && p.settings.Client.Cache.Coalesce == "off", `client.cache.coalesce = "wait"`)
	}},
	{"ttl-jitter", database, "add random jitter to each TTL", func(p *patient) []string {
		return lines(p.settings.Origin.Jitter == 0 && p.hot.Count > 1, "origin.jitter = 0.25")
	}},
	{"serve-stale", database, "serve the stale value while a single request refreshes it", func(p *patient) []string {
		return lines(p.settings.Client.Cache.Entries == 0, "client.cache.entries = 10000", `client.cache.ttl = "1s"`,
			`client.cache.coalesce = "stale"`, `client.cache.stale_for = "5s"`)
	}},
	{"stampede-lock", database, "acquire a lock with SET NX before querying the database", func(p *patient) []string {
		return lines(p.settings.Origin.Lock == 0, quote.TOMLf("origin.lock_ttl = %q", 5*p.settings.Origin.Load.Mean()))
	}},
	{"split-by-slot", outages, "", func(p *patient) []string {
		return p.crossing(false, func(*scenario.Workload) string { return `split = "per-slot"` })
	}},
	{"common-hash-tag", outages, "rename each script's keys so that they share a hash tag", func(p *patient) []string {
		return p.crossing(true, func(w *scenario.Workload) string {
			names := make([]string, len(w.KeyList))
			for i, key := range w.KeyList {
				names[i] = "{" + w.Name + "}" + strings.NewReplacer("{", "", "}", "").Replace(key)
			}
			return "keys = " + quote.TOML(names)
		})
	}},
	{"atomic-migration", outages, "requires Valkey 9 or Redis 8.4", func(p *patient) []string {
		all := p.events(func(e *fault.Event) []string {
			return lines(e.Moves() && !e.Tool.Atomic, `tool = "atomic"`)
		})
		if rules, _, _ := gossip.Version(p.settings.Cluster.Version); all != nil && rules.Atomic == gossip.NotAtomic {
			all = append(all, `cluster.version = "valkey-9"`)
		}
		return all
	}},
	{"shorter-commands", outages, "break the command into small steps, for example by using SCAN instead of KEYS", func(p *patient) []string {
		return p.events(func(e *fault.Event) []string {
			const step = 10 * time.Millisecond
			return lines(e.Do == fault.DoSlow && e.Length > 10*step, quote.TOMLf("block_time = %q", step),
				quote.TOMLf("every = %q", 2*step), quote.TOMLf("repeat = %d", e.Length/step))
		})
	}},
	{"replica-migration", outages, "", func(p *patient) []string {
		c := &p.settings.Cluster
		return append(lines(!c.AllowReplicaMigration, "cluster.allow_replica_migration = true"),
			lines(c.MigrationBarrier > 1, "cluster.migration_barrier = 1")...)
	}},
	{"partial-coverage", outages, "", func(p *patient) []string {
		return lines(p.outcome.Errors.Kinds["CLUSTERDOWN"] > 0 && p.settings.Cluster.RequireFullCoverage,
			"cluster.require_full_coverage = false")
	}},
	{"fix-slots", outages, "run redis-cli --cluster fix", func(p *patient) []string {
		i := slices.IndexFunc(p.settings.Events, func(e fault.Event) bool {
			return e.Do == fault.DoDelSlots || e.Do == fault.DoInterrupt
		})
		if i < 0 || p.settings.Cluster.RequireFullCoverage {
			return nil
		}
		return []string{quote.TOMLf("event.fix-slots.after = %q", p.settings.Events[i].Name), `event.fix-slots.delay = "1s"`,
			`event.fix-slots.do = "cluster-fix"`}
	}},
	{"topology-refresh", outages, "", func(p *patient) []string {
		return lines(!p.settings.Client.RefreshOnError, "client.refresh_on_error = true", `client.refresh_interval = "15s"`)
	}},
	{"reconnect-backoff", anything, "", func(p *patient) []string {
		pool := &p.settings.Client.Pool
		return lines(pool.Keep && pool.BackoffMax < 10*time.Second && (p.suffers(outages...) || p.found("connection-storm")),
			`client.pool.backoff = "50ms"`, `client.pool.backoff_max = "1m"`)
	}},
	{"short-pool-wait", append(slices.Clone(outages), result.ByConnections), "respond without the cached value when no connection is available", func(p *patient) []string {
		c := &p.settings.Client
		return lines(c.Connections > 0 && !c.Pipelined && (c.Pool.Wait == 0 || c.Pool.Wait > time.Second), `client.pool.wait_timeout = "200ms"`)
	}},
	{"larger-backlog", anything, "", func(p *patient) []string {
		return lines(p.outcome.Control != nil && p.outcome.Control.FullResyncs.Mean > 1, `node.repl_backlog_size = "256MB"`)
	}},
	{"larger-replica-buffer", anything, "", func(p *patient) []string {
		limit := p.settings.Node.ReplicaBufferHard
		return lines(limit > 0 && p.outcome.Control != nil && p.outcome.Control.FullResyncs.Mean > 0 &&
			(p.found("resync-loop") || len(p.settings.Events) == 0),
			quote.TOMLf("node.client_output_buffer_limit_replica = %d", 8*limit), "node.client_output_buffer_limit_replica_soft = 0")
	}},
	{"skip-syncing-replicas", outages, "", func(p *patient) []string {
		c := &p.settings.Client
		return lines(c.ReadFrom != client.FromPrimary && !c.CheckReplicas, "client.check_replicas = true")
	}},
	{"subscribe-to-sentinels", outages, "", func(p *patient) []string {
		return lines(!p.settings.Client.ListensToSentinels, "client.subscribe_to_sentinels = true")
	}},
	{"persistence", outages, "store the append-only file on a persistent disk", func(p *patient) []string {
		kept := p.events(func(e *fault.Event) []string { return lines(restartsEmpty(e), "keep_data = true") })
		if slices.ContainsFunc(p.settings.Events, func(e fault.Event) bool { return e.Do == fault.DoLose }) {
			kept = append(kept, `node.appendfsync = "always"`) // the kernel's buffers go with the host
		}
		return lines(p.found("empty-restart"), append(kept, "node.appendonly = true")...)
	}},
	{"delayed-restart", outages, "restart a primary only after its replica has been promoted", func(p *patient) []string {
		timeout, _ := p.settings.FailureTimeout()
		failover := smoothFailover(timeout)
		can := p.found("empty-restart") && timeout > 0 && p.settings.Cluster.Replicas.Most() > 0
		return p.events(func(e *fault.Event) []string {
			return lines(can && restartsEmpty(e) && 0 < e.For && e.For < failover, quote.TOMLf("for = %q", failover))
		})
	}},
	{"three-primaries", outages, "", func(p *patient) []string { // of fewer, no majority is left when one fails
		c := &p.settings.Cluster
		return lines(c.Kind == scenario.KindCluster && c.Primaries < 3 && p.found("cluster-down"),
			"cluster.primaries = 3", quote.TOMLf("cluster.replicas = %d", max(1, c.Replicas.Most())))
	}},
	{"takeover", outages, "run CLUSTER FAILOVER TAKEOVER, because too few primaries are left to hold an election", func(p *patient) []string {
		c := &p.settings.Cluster
		replicas, last := p.orphans()
		return lines(c.Kind == scenario.KindCluster && 2*len(replicas) >= c.Primaries, `event.manual-takeover.do = "takeover"`,
			quote.TOMLf("event.manual-takeover.at = %q", last+2*c.NodeTimeout),
			"event.manual-takeover.nodes = "+quote.TOML(replicas))
	}},
	{"longer-node-timeout", outages, "", func(p *patient) []string {
		return lines(p.found("false-failover") && p.settings.Cluster.NodeTimeout.Seconds() < 15, `cluster.node_timeout = "15s"`)
	}},
	{"less-gossip", anything, "failovers will take longer", func(p *patient) []string {
		longer := min(3*p.settings.Cluster.NodeTimeout, time.Minute)
		return lines(p.misses("bus.") && longer > p.settings.Cluster.NodeTimeout, quote.TOMLf("cluster.node_timeout = %q", longer))
	}},
	{"min-replicas", outages, "", func(p *patient) []string {
		return lines(p.outcome.Cost.LostWrites > 0 && p.settings.Node.MinReplicasToWrite == 0,
			"node.min_replicas_to_write = 1", `node.min_replicas_max_lag = "1s"`)
	}},
	{"promote-stale-replicas", outages, "", func(p *patient) []string {
		return lines(p.settings.Cluster.Replicas.Most() > 0 && p.found("cluster-down"),
			"cluster.replica_validity_factor = 0")
	}},
	{"more-replicas", outages, "", func(p *patient) []string {
		n := p.settings.Cluster.Replicas.Most() + 1
		// Some faults would spare a new replica only because they do not name it.
		shared := slices.ContainsFunc(p.settings.Events, func(e fault.Event) bool {
			return (e.Do == fault.DoPartition || strikesShard(&e)) && !e.When.Never()
		})
		lacking := p.outcome.Diagnosis.Bottleneck.Kind == result.ByFault && (n == 1 || p.found("cluster-down"))
		noSpare := p.outcome.Errors.Kinds["NOREPLICAS"] > 0 && n == p.settings.Node.MinReplicasToWrite+1
		return lines((lacking && n <= 2 || noSpare) && !shared, quote.TOMLf("cluster.replicas = %d", n))
	}},
	{"retries", outages, "make writes idempotent", func(p *patient) []string {
		return lines(!p.outcome.Idle && p.settings.Client.Retries < 100, "client.retries = 100", `client.retry_backoff_max = "500ms"`)
	}},
	{"client-timeout", outages, "make writes idempotent", func(p *patient) []string {
		const hangs = 60e6 // µs
		hang := p.outcome.Errors.Kinds["UNANSWERED"] > 0 || p.outcome.Latency.Max > hangs
		return lines(hang && p.settings.Client.Timeout == 0, `client.timeout = "1s"`, "client.retries = 100",
			`client.retry_on = ["TIMEOUT", "CONNECTION", "CLUSTERDOWN"]`)
	}},
	{"longer-client-timeout", anything, "", func(p *patient) []string {
		healthy := len(p.settings.Events) == 0 && p.outcome.Diagnosis.Bottleneck.Kind == ""
		return lines(healthy && p.outcome.Errors.Kinds["TIMEOUT"] > 0 && p.settings.Client.Timeout > 0,
			quote.TOMLf("client.timeout = %q", 10*p.settings.Client.Timeout))
	}},
	{"shorter-node-timeout", outages, "", func(p *patient) []string {
		c := &p.settings.Cluster
		return lines(c.Watching() == 0, p.shorter("cluster.node_timeout", c.NodeTimeout)...)
	}},
	{"shorter-down-after", outages, "", func(p *patient) []string {
		c := &p.settings.Cluster
		return lines(c.Watching() > 0 && p.found("failover"), p.shorter("cluster.down_after", c.DownAfter)...)
	}},
	{"retries-and-shorter-node-timeout", outages, "make writes idempotent",
		func(p *patient) []string {
			return lines(!p.outcome.Idle && p.settings.Client.Retries < 100 && p.settings.Cluster.NodeTimeout.Seconds() > 5, "client.retries = 100",
				`client.retry_backoff_max = "500ms"`, `cluster.node_timeout = "5s"`)
		}},
	{"upgrade", anything, "upgrade all nodes", func(p *patient) []string {
		versions := gossip.Versions()
		newest := versions[len(versions)-1]
		// Versions differ in failovers, replication and eviction, not in what a hot key does.
		matters := p.suffers(result.ByFault, result.ByBackground, result.ByBlocking) ||
			p.outcome.Diagnosis.Has(result.MissesLimits) && !p.suffers(oneKey...)
		return lines(matters && p.settings.Cluster.Rules() != newest, quote.TOMLf("cluster.version = %q", newest))
	}},
}
