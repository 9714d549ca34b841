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

// A mitigation is a common remedy for some kinds of bottleneck.
type mitigation struct {
	name        string
	bottlenecks []result.BottleneckKind
	work        string // any caveat, or engineering work needed beyond changing a setting
	// settings returns the TOML lines that apply the mitigation, main setting first, or nil
	// if it does not apply to p.
	settings func(p *problem) []string
}

// Groups of bottlenecks that the same mitigations apply to.
var (
	hotSpot = []result.BottleneckKind{result.ByKey, result.BySlot}
	busyCPU = []result.BottleneckKind{result.ByKey, result.BySlot, result.ByNode, result.ByAllNodes,
		result.ByBurst, result.ByCores}
	anyNode       = append([]result.BottleneckKind{result.ByCommand, result.ByNetwork, result.ByMemory}, busyCPU...)
	slowCommands  = []result.BottleneckKind{result.ByCommand, result.ByBlocking}
	forks         = []result.BottleneckKind{result.ByFork}
	disks         = []result.BottleneckKind{result.ByDisk}
	database      = []result.BottleneckKind{result.ByDatabase}
	outages       = []result.BottleneckKind{result.ByFault}
	memory        = []result.BottleneckKind{result.ByMemory}
	anyBottleneck []result.BottleneckKind // for mitigations that decide for themselves whether they apply
)

// weakensAtomicity lists the mitigations that split one command into several, or
// separate keys that could be used in one transaction.
var weakensAtomicity = []string{"sharded-counter", "split-key", "narrow-hash-tag", "key-copies", "top-key-copies", "cluster",
	"smaller-batches", "smaller-collections", "split-by-slot", "shorter-commands"}

// mitigations lists all known mitigations, in the order in which they are tried.
var mitigations = []mitigation{
	{"sharded-counter", hotSpot, "increment one of 16 keys at random, and sum them on read", func(p *problem) []string {
		return p.set(p.culprit.Kind == "counter", "shards = %d", 16*max(1, p.culprit.Shards))
	}},
	{"split-key", hotSpot, "split the key by content, for example into one leaderboard per league", func(p *problem) []string {
		return p.set(p.culprit.Kind == "keys" && p.culprit.Count == 1 && placeholder.MatchString(p.culprit.KeyPattern), "count = 16")
	}},
	{"more-queues", append([]result.BottleneckKind{result.ByCommand}, hotSpot...),
		"add each job to one of several queues; jobs are then no longer taken in one order", func(p *problem) []string {
			queues := min(p.culprit.Consumers, 4*max(p.culprit.Count, p.settings.Cluster.Primaries))
			return p.set(p.culprit.Kind == "queue" && queues > p.culprit.Count && placeholder.MatchString(p.culprit.KeyPattern), "count = %d", queues)
		}},
	{"more-consumers", []result.BottleneckKind{result.ByConsumers}, "", func(p *problem) []string {
		for _, w := range p.settings.Workloads {
			if p.outcome.Diagnosis.Bottleneck.Node != "workload "+w.Name {
				continue
			}
			if w.Kind == "queue" {
				return []string{"workload." + w.Name + "." + quote.TOMLf("consumers = %d", 2*w.Consumers)}
			}
			return []string{"workload." + w.Name + "." + quote.TOMLf("workers = %d", 2*w.Workers)}
		}
		return nil
	}},
	{"buffered-counter", hotSpot, "buffer increments in each client process for 10 ms; a crash loses the buffered increments", func(p *problem) []string {
		return p.set(p.culprit.Kind == "counter", `flush_interval = "10ms"`)
	}},
	{"narrow-hash-tag", hotSpot, "rename the keys; transactions can then only use keys with the same hash tag", func(p *problem) []string {
		var all []string
		for _, w := range p.settings.Workloads { // keys with the same number still share a slot
			if narrow := wideTag.ReplaceAllString(w.KeyPattern, "{$1:%d}$2"); narrow != w.KeyPattern {
				all = append(all, quote.TOMLf("workload.%s.keys = %q", w.Name, narrow))
			}
		}
		return linesIf(wideTag.MatchString(p.culprit.KeyPattern), all...)
	}},
	{"key-copies", hotSpot, "write to every copy of a hot key, and read from a random one", func(p *problem) []string {
		return p.setForSharedKeys(p.canCopyKeys(), "copies = %d", 8*max(1, p.culprit.Copies))
	}},
	{"top-key-copies", hotSpot, "write to every copy of the ten hottest keys, and read from a random one", func(p *problem) []string {
		return append(p.setForSharedKeys(p.canCopyKeys() && p.culprit.Count > 10, "copies = %d", 4*max(1, p.culprit.Copies)),
			p.setForSharedKeys(p.canCopyKeys() && p.culprit.Count > 10, "copied_keys = 10")...)
	}},
	{"move-hot-slot", append(slices.Clone(hotSpot), result.ByNode, result.ByBurst), "", func(p *problem) []string {
		idle, key, b := p.idlestPrimary(), p.hotKey(), &p.outcome.Diagnosis.Bottleneck
		before := max(0, b.FromS-1)
		return linesIf(p.settings.Cluster.Gossip && idle != "" && key != "" && !p.slotSaturatesNode(),
			quote.TOMLf(`event.move-hot-slot.at = "%gs"`, before), `event.move-hot-slot.do = "move-slots"`,
			quote.TOMLf("event.move-hot-slot.key = %q", key), quote.TOMLf("event.move-hot-slot.node = %q", idle))
	}},
	{"local-cache", append(slices.Clone(busyCPU), result.ByNetwork), "cache values in each client process", func(p *problem) []string {
		if !p.hasOffloadableReads() || p.settings.Client.Cache.Entries > 0 {
			return nil
		}
		return []string{"client.cache.entries = 10000", quote.TOMLf("client.cache.ttl = %q", p.cacheTTL())}
	}},
	{"replica-reads", append(slices.Clone(busyCPU), result.ByNetwork), "", func(p *problem) []string {
		if !p.hasOffloadableReads() || p.settings.Client.ReadFrom != "primary" {
			return nil
		}
		return []string{`client.read_from = "any"`,
			quote.TOMLf("cluster.replicas = %d", max(1, p.settings.Cluster.Replicas.Max()))}
	}},
	{"balance-slots", append(slices.Clone(hotSpot), result.ByNode, result.ByBurst), "", func(p *problem) []string {
		c := &p.settings.Cluster
		return linesIf(c.Kind == scenario.KindCluster && c.Gossip && c.Primaries > 1,
			`event.balance-slots.when = "node.utilization.max > 80% for 500ms"`, `event.balance-slots.do = "balance-load"`)
	}},
	{"more-primaries", anyNode, "", func(p *problem) []string {
		if p.settings.Cluster.Kind != scenario.KindCluster || p.settings.Cluster.Primaries > 500 {
			return nil
		}
		more := []string{quote.TOMLf("cluster.primaries = %d", p.scaledPrimaries())}
		if r := p.settings.Cluster.Replicas; len(r) > 1 { // a per-primary list would no longer match
			more = append(more, quote.TOMLf("cluster.replicas = %d", r.Max()))
		}
		return more
	}},
	{"cluster", slices.Concat(anyNode, outages), "switch to a cluster client; the keys in a multi-key command must share a hash tag", func(p *problem) []string {
		c := &p.settings.Cluster
		return linesIf(c.Kind != scenario.KindCluster && c.Primaries == 1, `cluster.kind = "cluster"`,
			quote.TOMLf("cluster.primaries = %d", max(3, p.scaledPrimaries())))
	}},
	{"more-memory", memory, "", func(p *problem) []string {
		limit := float64(p.settings.Node.Maxmemory)
		return linesIf(limit > 0, quote.TOMLf(`node.maxmemory = "%dMB"`, 1+int64(p.scaleFactor()*limit/1e6)))
	}},
	{"eviction", memory, "the application must tolerate the eviction of any key", func(p *problem) []string {
		cached := p.settings.Origin.Enabled() || p.culprit.TTL.Mean() > 0 // without an origin or a TTL, Redis may hold the only copy
		return linesIf(cached && p.outcome.Errors.Kinds["OOM"] > 0, `node.maxmemory_policy = "allkeys-lfu"`)
	}},
	{"compact-values", []result.BottleneckKind{result.ByNetwork, result.ByClient}, "halve the value size with compression or a more compact encoding, if possible",
		func(p *problem) []string {
			decoding := p.settings.Client.CPUPerValue
			if decoding == 0 && (p.culprit.ValueSize < 1000 || p.culprit.Count == 1) { // caching is a better fix for a single key
				return nil
			}
			return append(p.set(true, "value_size = %d", p.culprit.ValueSize/2),
				linesIf(decoding > 0, quote.TOMLf("client.cpu_per_value = %q", decoding/2))...)
		}},
	{"read-all-replicas", busyCPU, "", func(p *problem) []string {
		return linesIf(p.settings.Client.ReadFrom == "nearest-replica", `client.read_from = "replica"`)
	}},
	{"same-zone-reads", busyCPU, "", func(p *problem) []string {
		const own = "az-affinity-replicas-and-primary"
		return linesIf(p.hasOffloadableReads() && p.settings.Cluster.Zones > 1 && p.settings.Client.ReadFrom != own, quote.TOMLf("client.read_from = %q", own))
	}},
	{"no-monitor", anyBottleneck, "", func(p *problem) []string {
		return p.forEachEvent(func(e *fault.Event) []string {
			return linesIf(e.Do == fault.DoMonitor && !e.When.Never(), `at = "never"`)
		})
	}},
	{"no-local-cache", anyBottleneck, "", func(p *problem) []string {
		const useful = 0.2                                                          // minimum hit ratio
		written := p.outcome.Cost.StaleRate > 0 || p.outcome.Cost.Invalidations > 0 // a cache of read-only data is harmless
		return linesIf(p.settings.Client.Cache.Entries > 0 && written && p.outcome.Client.HitRate < useful, "client.cache.entries = 0")
	}},
	{"no-key-copies", []result.BottleneckKind{result.ByNode, result.ByAllNodes, result.ByMemory}, "", func(p *problem) []string {
		return p.setForSharedKeys(p.culprit.Copies > 1, "copies = 1")
	}},
	{"no-proxy", outages, "switch to a cluster client that connects to each node directly", func(p *problem) []string {
		return linesIf(p.settings.Proxy.Pods > 0 && p.settings.Cluster.Kind == scenario.KindCluster, "proxy.pods = 0")
	}},
	{"no-retry-on-timeout", anyNode, "", func(p *problem) []string {
		c := &p.settings.Client
		others := slices.DeleteFunc(slices.Clone(c.RetryOn), func(kind string) bool { return kind == "TIMEOUT" })
		line := "client.retry_on = " + quote.TOML(others)
		if len(others) == 0 {
			line = "client.retries = 0"
		}
		return linesIf(c.Retries > 0 && len(others) < len(c.RetryOn) && p.outcome.Errors.Kinds["TIMEOUT"] > 0, line)
	}},
	{"follow-moved", anyBottleneck, "", func(p *problem) []string {
		return linesIf(p.settings.Client.OnMoved == "ignore" && p.outcome.Redirects.Moved > 0, `client.on_moved = "refresh"`)
	}},
	{"asking-per-command", anyBottleneck, "", func(p *problem) []string {
		return linesIf(p.settings.Client.Asking == "once" && p.outcome.Redirects.Ask > 0, `client.asking = "each"`)
	}},
	{"limit-reply-writes", anyBottleneck, "", func(p *problem) []string {
		return linesIf(p.settings.Node.MaxWritePerCycle == 0, `node.max_write_per_cycle = "64KiB"`)
	}},
	{"cache-invalidation", anyBottleneck, "", func(p *problem) []string {
		c := &p.settings.Client.Cache
		return linesIf(p.violates("stale.") && c.Entries > 0 && !c.Tracks(), `client.cache.invalidate = "tracking"`)
	}},
	{"broadcast-invalidation", anyBottleneck, "", func(p *problem) []string {
		return linesIf(p.violates("tracking."), `client.cache.invalidate = "broadcast"`)
	}},
	{"fair-rebalance", anyBottleneck, "generate the slot moves with simulate plan", func(p *problem) []string {
		return p.forEachEvent(func(e *fault.Event) []string {
			return linesIf(e.MovesSlots() && p.violates("node.slots"), `planner = "fair"`)
		})
	}},
	{"primary-reads", anyBottleneck, "", func(p *problem) []string {
		return linesIf(p.violates("stale.") && p.settings.Client.ReadFrom != client.FromPrimary, `client.read_from = "primary"`)
	}},
	{"set-with-ttl", anyBottleneck, "write each key with SET EX", func(p *problem) []string {
		return append(p.set(p.culprit.ThenExpire, `command = "setex"`), p.set(p.culprit.ThenExpire, "then_expire = false")...)
	}},
	{"io-threads", append(slices.Clone(busyCPU), result.ByNetwork), "", func(p *problem) []string {
		return linesIf(p.settings.Node.IOThreads <= 1, "node.io_threads = 4")
	}},
	{"deeper-pipelines", []result.BottleneckKind{result.ByNode, result.ByAllNodes}, "pipeline 16 commands at a time",
		func(p *problem) []string {
			quick := 16*p.outcome.Latency.P50 < diagnosis.MaxTolerableLatency/10 // each command waits for its whole pipeline
			return p.set(quick && p.culprit.Workers > 0 && p.culprit.ThinkTime.Mean() == 0 && p.culprit.Pipeline < 16, "pipeline = 16")
		}},
	{"pipeline-per-node", append(slices.Clone(busyCPU), result.ByClient), "", func(p *problem) []string {
		cond := p.culprit.Kind == "batch" && p.culprit.Size > 1 && cmp.Or(p.culprit.Split, p.settings.Client.Split) != client.SplitNode
		return append(p.set(cond, "split = %q", client.SplitNode), p.set(cond, "chunk_size = 0")...)
	}},
	{"sharded-pubsub", busyCPU, "subscribe with SSUBSCRIBE", func(p *problem) []string {
		return p.set(len(p.culprit.Mix) == 1 && p.culprit.Mix[0].Command == "publish", "mix = { spublish = 1.0 }")
	}},
	{"spread-burst", []result.BottleneckKind{result.ByBurst, result.ByKey, result.BySlot}, "spread the job over its interval",
		func(p *problem) []string {
			return p.set(!p.culprit.Every.IsZero(), "over = %q", p.culprit.Every.Mean()*3/4)
		}},
	{"smaller-batches", slowCommands, "", func(p *problem) []string {
		return linesIf(p.settings.Client.ChunkSize == 0 || p.settings.Client.ChunkSize > 50, "client.chunk_size = 50")
	}},
	{"cache-slot-map", slices.Concat(slowCommands, outages), "reuse client processes or their connections across requests", func(p *problem) []string {
		matters := p.limitedBy(outages...) || strings.HasPrefix(p.outcome.Diagnosis.Bottleneck.Command, "CLUSTER")
		return linesIf(p.settings.Client.Stateless && matters, "client.stateless = false")
	}},
	{"no-periodic-refresh", slowCommands, "", func(p *problem) []string {
		return linesIf(p.settings.Client.RefreshInterval > 0 && strings.HasPrefix(p.outcome.Diagnosis.Bottleneck.Command, "CLUSTER"),
			`client.refresh_interval = "0s"`, "client.refresh_on_error = true")
	}},
	{"staggered-refresh", anyBottleneck, "", func(p *problem) []string {
		c := &p.settings.Client
		return linesIf(c.RefreshSynchronized, "client.refresh_synchronized = false", quote.TOMLf("client.refresh_sources = %d", min(5, c.RefreshSources)))
	}},
	{"throttled-refresh", anyBottleneck, "", func(p *problem) []string {
		return linesIf(p.settings.Client.RefreshConcurrently, "client.refresh_concurrently = false", `client.refresh_min_interval = "1s"`)
	}},
	{"lazy-free", slowCommands, "", func(p *problem) []string {
		return []string{"node.lazyfree_lazy_eviction = true", "node.lazyfree_lazy_user_del = true"}
	}},
	{"smaller-collections", append(slices.Clone(slowCommands), outages...), "split each collection across at least 16 keys; a full read then takes one command per key",
		func(p *problem) (all []string) {
			for _, w := range p.settings.Workloads {
				if w.Elements >= 1000 {
					parts := max(16, w.Elements/10_000) // use enough parts that none of them is still a big key
					all = append(all, quote.TOMLf("workload.%s.elements = %d", w.Name, w.Elements/parts),
						quote.TOMLf("workload.%s.stored_size = %d", w.Name, int64(w.StoredSize)/int64(parts)))
				}
			}
			return all
		}},
	{"no-snapshots", forks, "take snapshots on replicas instead of primaries", func(p *problem) []string {
		return linesIf(p.settings.Node.Save != "", `node.save = ""`)
	}},
	{"smaller-nodes", forks, "", func(p *problem) []string {
		c, n := &p.settings.Cluster, &p.settings.Node
		return linesIf(c.Kind == scenario.KindCluster && len(c.Replicas) <= 1 && n.ExtraData > 1,
			quote.TOMLf("cluster.primaries = %d", 4*c.Primaries), quote.TOMLf("node.extra_data = %d", n.ExtraData/4))
	}},
	{"fsync-everysec", disks, "a host crash can lose about one second of writes", func(p *problem) []string {
		return linesIf(p.settings.Node.AppendFsync == "always", `node.appendfsync = "everysec"`)
	}},
	{"no-fsync", disks, "a host crash loses any writes that the kernel has not flushed", func(p *problem) []string {
		return linesIf(p.settings.Node.AppendFsync != "no", `node.appendfsync = "no"`)
	}},
	{"more-processes", []result.BottleneckKind{result.ByClient, result.ByConnections}, "", func(p *problem) []string {
		return []string{quote.TOMLf("client.processes = %d", 2*p.settings.Client.Processes)}
	}},
	{"more-connections", []result.BottleneckKind{result.ByConnections}, "", func(p *problem) []string {
		n := p.settings.Client.Connections
		return linesIf(n > 0 && n <= 1000, quote.TOMLf("client.connections = %d", 4*n))
	}},
	{"pipelined-connections", []result.BottleneckKind{result.ByConnections}, "", func(p *problem) []string {
		return linesIf(!p.settings.Client.Pipelined, "client.pipelined = true")
	}},
	{"more-proxies", []result.BottleneckKind{result.ByProxy}, "", func(p *problem) []string {
		return []string{quote.TOMLf("proxy.pods = %d", 2*p.settings.Proxy.Pods)}
	}},
	{"request-coalescing", append(database, hotSpot...), "merge concurrent reads of the same key into one request", func(p *problem) []string {
		return linesIf(p.hasOffloadableReads() && p.settings.Client.Cache.Coalesce == "off", `client.cache.coalesce = "wait"`)
	}},
	{"ttl-jitter", database, "add random jitter to each TTL", func(p *problem) []string {
		return linesIf(p.settings.Origin.Jitter == 0 && p.culprit.Count > 1, "origin.jitter = 0.25")
	}},
	{"serve-stale", database, "serve the stale value while a single request refreshes it", func(p *problem) []string {
		return linesIf(p.settings.Client.Cache.Entries == 0, "client.cache.entries = 10000", `client.cache.ttl = "1s"`,
			`client.cache.coalesce = "stale"`, `client.cache.stale_for = "5s"`)
	}},
	{"stampede-lock", database, "acquire a lock with SET NX before querying the database", func(p *problem) []string {
		return linesIf(p.settings.Origin.LockTTL == 0, quote.TOMLf("origin.lock_ttl = %q", 5*p.settings.Origin.QueryTime.Mean()))
	}},
	{"split-by-slot", outages, "", func(p *problem) []string {
		return p.forCrossSlotWorkloads(false, func(*scenario.Workload) string { return `split = "per-slot"` })
	}},
	{"common-hash-tag", outages, "rename each script's keys so that they share a hash tag", func(p *problem) []string {
		return p.forCrossSlotWorkloads(true, func(w *scenario.Workload) string {
			names := make([]string, len(w.KeyList))
			for i, key := range w.KeyList {
				names[i] = "{" + w.Name + "}" + strings.NewReplacer("{", "", "}", "").Replace(key)
			}
			return "keys = " + quote.TOML(names)
		})
	}},
	{"atomic-migration", outages, "requires Valkey 9 or Redis 8.4", func(p *problem) []string {
		all := p.forEachEvent(func(e *fault.Event) []string {
			return linesIf(e.MovesSlots() && !e.Tool.Atomic, `tool = "atomic"`)
		})
		if rules, _, _ := gossip.Version(p.settings.Cluster.Version); all != nil && rules.Atomic == gossip.NotAtomic {
			all = append(all, `cluster.version = "valkey-9"`)
		}
		return all
	}},
	{"shorter-commands", outages, "break the command into small steps, for example by using SCAN instead of KEYS", func(p *problem) []string {
		return p.forEachEvent(func(e *fault.Event) []string {
			const step = 10 * time.Millisecond
			return linesIf(e.Do == fault.DoSlowCommand && e.Duration > 10*step, quote.TOMLf("block_time = %q", step),
				quote.TOMLf("every = %q", 2*step), quote.TOMLf("repeat = %d", e.Duration/step))
		})
	}},
	{"replica-migration", outages, "", func(p *problem) []string {
		c := &p.settings.Cluster
		return append(linesIf(!c.AllowReplicaMigration, "cluster.allow_replica_migration = true"),
			linesIf(c.MigrationBarrier > 1, "cluster.migration_barrier = 1")...)
	}},
	{"partial-coverage", outages, "", func(p *problem) []string {
		return linesIf(p.outcome.Errors.Kinds["CLUSTERDOWN"] > 0 && p.settings.Cluster.RequireFullCoverage,
			"cluster.require_full_coverage = false")
	}},
	{"fix-slots", outages, "run redis-cli --cluster fix", func(p *problem) []string {
		i := slices.IndexFunc(p.settings.Events, func(e fault.Event) bool {
			return e.Do == fault.DoDelSlots || e.Do == fault.DoInterruptMigration
		})
		if i < 0 || p.settings.Cluster.RequireFullCoverage {
			return nil
		}
		return []string{quote.TOMLf("event.fix-slots.after = %q", p.settings.Events[i].Name), `event.fix-slots.delay = "1s"`,
			`event.fix-slots.do = "cluster-fix"`}
	}},
	{"topology-refresh", outages, "", func(p *problem) []string {
		return linesIf(!p.settings.Client.RefreshOnError, "client.refresh_on_error = true", `client.refresh_interval = "15s"`)
	}},
	{"reconnect-backoff", anyBottleneck, "", func(p *problem) []string {
		pool := &p.settings.Client.Pool
		return linesIf(pool.KeepOpen && pool.BackoffMax < 10*time.Second && (p.limitedBy(outages...) || p.hasFinding("connection-storm")),
			`client.pool.backoff = "50ms"`, `client.pool.backoff_max = "1m"`)
	}},
	{"short-pool-wait", append(slices.Clone(outages), result.ByConnections), "respond without the cached value when no connection is available", func(p *problem) []string {
		c := &p.settings.Client
		return linesIf(c.Connections > 0 && !c.Pipelined && (c.Pool.WaitTimeout == 0 || c.Pool.WaitTimeout > time.Second), `client.pool.wait_timeout = "200ms"`)
	}},
	{"larger-backlog", anyBottleneck, "", func(p *problem) []string {
		return linesIf(p.outcome.Control != nil && p.outcome.Control.FullResyncs.Mean > 1, `node.repl_backlog_size = "256MB"`)
	}},
	{"larger-replica-buffer", anyBottleneck, "", func(p *problem) []string {
		limit := p.settings.Node.ReplicaBufferHard
		return linesIf(limit > 0 && p.outcome.Control != nil && p.outcome.Control.FullResyncs.Mean > 0 &&
			(p.hasFinding("resync-loop") || len(p.settings.Events) == 0),
			quote.TOMLf("node.client_output_buffer_limit_replica = %d", 8*limit), "node.client_output_buffer_limit_replica_soft = 0")
	}},
	{"skip-syncing-replicas", outages, "", func(p *problem) []string {
		c := &p.settings.Client
		return linesIf(c.ReadFrom != client.FromPrimary && !c.CheckReplicas, "client.check_replicas = true")
	}},
	{"subscribe-to-sentinels", outages, "", func(p *problem) []string {
		return linesIf(!p.settings.Client.SubscribeToSentinels, "client.subscribe_to_sentinels = true")
	}},
	{"persistence", outages, "store the append-only file on a persistent disk", func(p *problem) []string {
		kept := p.forEachEvent(func(e *fault.Event) []string { return linesIf(restartsEmpty(e), "keep_data = true") })
		if slices.ContainsFunc(p.settings.Events, func(e fault.Event) bool { return e.Do == fault.DoCrashHost }) {
			kept = append(kept, `node.appendfsync = "always"`) // a host crash loses the page cache
		}
		return linesIf(p.hasFinding("empty-restart"), append(kept, "node.appendonly = true")...)
	}},
	{"delayed-restart", outages, "restart a primary only after its replica has been promoted", func(p *problem) []string {
		timeout, _ := p.settings.FailureTimeout()
		failover := maxFailoverTime(timeout)
		cond := p.hasFinding("empty-restart") && timeout > 0 && p.settings.Cluster.Replicas.Max() > 0
		return p.forEachEvent(func(e *fault.Event) []string {
			return linesIf(cond && restartsEmpty(e) && 0 < e.For && e.For < failover, quote.TOMLf("for = %q", failover))
		})
	}},
	{"three-primaries", outages, "", func(p *problem) []string { // with fewer than three primaries, one failure leaves no majority
		c := &p.settings.Cluster
		return linesIf(c.Kind == scenario.KindCluster && c.Primaries < 3 && p.hasFinding("cluster-down"),
			"cluster.primaries = 3", quote.TOMLf("cluster.replicas = %d", max(1, c.Replicas.Max())))
	}},
	{"takeover", outages, "run CLUSTER FAILOVER TAKEOVER, because too few primaries are left to hold an election", func(p *problem) []string {
		c := &p.settings.Cluster
		replicas, last := p.orphanedReplicas()
		return linesIf(c.Kind == scenario.KindCluster && 2*len(replicas) >= c.Primaries, `event.manual-takeover.do = "takeover"`,
			quote.TOMLf("event.manual-takeover.at = %q", last+2*c.NodeTimeout),
			"event.manual-takeover.nodes = "+quote.TOML(replicas))
	}},
	{"longer-node-timeout", outages, "", func(p *problem) []string {
		return linesIf(p.hasFinding("false-failover") && p.settings.Cluster.NodeTimeout.Seconds() < 15, `cluster.node_timeout = "15s"`)
	}},
	{"less-gossip", anyBottleneck, "failovers will take longer", func(p *problem) []string {
		longer := min(3*p.settings.Cluster.NodeTimeout, time.Minute)
		return linesIf(p.violates("bus.") && longer > p.settings.Cluster.NodeTimeout, quote.TOMLf("cluster.node_timeout = %q", longer))
	}},
	{"min-replicas", outages, "", func(p *problem) []string {
		return linesIf(p.outcome.Cost.LostWrites > 0 && p.settings.Node.MinReplicasToWrite == 0,
			"node.min_replicas_to_write = 1", `node.min_replicas_max_lag = "1s"`)
	}},
	{"promote-stale-replicas", outages, "", func(p *problem) []string {
		return linesIf(p.settings.Cluster.Replicas.Max() > 0 && p.hasFinding("cluster-down"),
			"cluster.replica_validity_factor = 0")
	}},
	{"more-replicas", outages, "", func(p *problem) []string {
		n := p.settings.Cluster.Replicas.Max() + 1
		// A new replica could survive a fault merely because the event does not name
		// it.
		shared := slices.ContainsFunc(p.settings.Events, func(e fault.Event) bool {
			return (e.Do == fault.DoPartition || targetsWholeShard(&e)) && !e.When.Never()
		})
		lacking := p.outcome.Diagnosis.Bottleneck.Kind == result.ByFault && (n == 1 || p.hasFinding("cluster-down"))
		noSpare := p.outcome.Errors.Kinds["NOREPLICAS"] > 0 && n == p.settings.Node.MinReplicasToWrite+1
		return linesIf((lacking && n <= 2 || noSpare) && !shared, quote.TOMLf("cluster.replicas = %d", n))
	}},
	{"retries", outages, "make writes idempotent", func(p *problem) []string {
		return linesIf(!p.outcome.Idle && p.settings.Client.Retries < 100, "client.retries = 100", `client.retry_backoff_max = "500ms"`)
	}},
	{"client-timeout", outages, "make writes idempotent", func(p *problem) []string {
		const hangs = 60e6 // µs
		hang := p.outcome.Errors.Kinds["UNANSWERED"] > 0 || p.outcome.Latency.Max > hangs
		return linesIf(hang && p.settings.Client.Timeout == 0, `client.timeout = "1s"`, "client.retries = 100",
			`client.retry_on = ["TIMEOUT", "CONNECTION", "CLUSTERDOWN"]`)
	}},
	{"longer-client-timeout", anyBottleneck, "", func(p *problem) []string {
		healthy := len(p.settings.Events) == 0 && p.outcome.Diagnosis.Bottleneck.Kind == ""
		return linesIf(healthy && p.outcome.Errors.Kinds["TIMEOUT"] > 0 && p.settings.Client.Timeout > 0,
			quote.TOMLf("client.timeout = %q", 10*p.settings.Client.Timeout))
	}},
	{"shorter-node-timeout", outages, "", func(p *problem) []string {
		c := &p.settings.Cluster
		return linesIf(c.NumSentinels() == 0, p.shortenTimeout("cluster.node_timeout", c.NodeTimeout)...)
	}},
	{"shorter-down-after", outages, "", func(p *problem) []string {
		c := &p.settings.Cluster
		return linesIf(c.NumSentinels() > 0 && p.hasFinding("failover"), p.shortenTimeout("cluster.down_after", c.DownAfter)...)
	}},
	{"retries-and-shorter-node-timeout", outages, "make writes idempotent",
		func(p *problem) []string {
			return linesIf(!p.outcome.Idle && p.settings.Client.Retries < 100 && p.settings.Cluster.NodeTimeout.Seconds() > 5, "client.retries = 100",
				`client.retry_backoff_max = "500ms"`, `cluster.node_timeout = "5s"`)
		}},
	{"upgrade", anyBottleneck, "upgrade all nodes", func(p *problem) []string {
		versions := gossip.Versions()
		newest := versions[len(versions)-1]
		// An upgrade can affect failover, replication and eviction, but does not fix a hot key.
		matters := p.limitedBy(result.ByFault, result.ByBackground, result.ByBlocking) ||
			p.outcome.Diagnosis.Has(result.MissesLimits) && !p.limitedBy(hotSpot...)
		return linesIf(matters && p.settings.Cluster.Product() != newest, quote.TOMLf("cluster.version = %q", newest))
	}},
}
