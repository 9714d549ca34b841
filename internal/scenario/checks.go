package scenario

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"hotslot/internal/tomlindex"
	"hotslot/sim"
	"hotslot/sim/cache"
	"hotslot/sim/client"
	"hotslot/sim/fault"
	"hotslot/sim/node"
	"hotslot/sim/wire"
	"hotslot/workloads"
)

// Cluster size limits.
const (
	maxPrimaries = 1000
	maxReplicas  = 10
)

// check rejects settings that contradict each other, using tree for error positions.
// Constraints on a single setting belong in its struct tags instead.
func (b *binder) check(tree *value, s *Settings) {
	b.checkCluster(tree, s)
	b.checkNode(tree.at("node"), s)
	b.checkCPULimit(tree.at("node"), s)
	b.checkBurst(tree.at("network"), &s.Network)
	b.checkVersion(tree, s)
	b.checkClient(tree.at("client"), &s.Client, s)
	if s.Proxy.Pods > 0 {
		b.failIf(s.Proxy.Pods*s.Proxy.Workers > 10_000, tree.at("proxy.workers"),
			"%d workers across all pods exceed the limit of 10000", s.Proxy.Pods*s.Proxy.Workers)
		b.checkClient(tree.at("proxy"), &s.Proxy.Config, s)
		b.failIf(s.Client.Cache.Tracks(), tree.at("client.cache.invalidate"), tracksBehindProxy)
	}
	b.checkOrigin(tree.find("origin"), s)
	for i := range s.Workloads {
		w := &s.Workloads[i]
		w.Custom = s.Node.Costs.Custom()
		if t := tree.at("workload").get(w.Name); w.File != "" && w.Kind.Accepts("file") {
			b.readRecording(t, w)
		}
	}
	b.shareLayouts(tree.at("workload"), s)
	s.SampleAbove(workloads.SampleKeys) // see [loader.chooseKeys]
	if !b.needsAllKeys {
		s.sampleApplications()
	}
	for i := range s.Workloads {
		if w := &s.Workloads[i]; b.needsAllKeys && !w.TTL.IsZero() {
			w.Prefill = new(w.PrefillRatio())
		}
	}
	b.checkWorkloads(tree, s)
	b.checkEvents(tree, s)
	b.checkSize(tree, s)
	if len(b.errs) == 0 {
		moveParts(tree.at("event"), s)
	}
}

func (b *binder) checkCluster(tree *value, s *Settings) {
	c, t := &s.Cluster, tree.at("cluster")
	b.failIf(len(c.Replicas) > 1 && len(c.Replicas) != c.Primaries && c.HasSlots(), t.at("replicas"),
		"found %d replica counts for %d primaries. Give one count per primary, or a single count for all",
		len(c.Replicas), c.Primaries)
	if len(c.Slots) > 0 && !b.hasErrors(t.at("slots")) {
		_, err := c.Slots.Table()
		b.failOnError(t.at("slots"), err)
	}
	b.checkIsolate(t, c)
	b.failIf(c.Quorum < 0 || c.Quorum > c.Sentinels, t.at("quorum"),
		"%d is out of range (0 to %d, the number of Sentinels)", c.Quorum, c.Sentinels)
	placed := t.find("placement").table()
	b.failIf(c.gridThreads > 0 && len(c.Placement) > 0, t.at("placement"),
		"a data grid does not support custom placement. Remove this setting")
	for i, e := range c.Placement {
		if len(placed.keys) > len(c.Placement) {
			break // an entry failed to decode, so the indexes do not line up
		}
		where := placed.values[placed.keys[i]]
		for _, p := range []fault.Selector{e.Nodes, e.At} {
			missing := s.MissingTarget(p)
			b.failIf(missing != "", where, "%s", missing)
		}
		b.failIf(e.At.Kind == fault.AtZone && c.Machines > 0 && e.At.I >= c.Machines, where,
			"no machine is in zone %d. Set cluster.machines = %d or more", e.At.I, e.At.I+1)
	}
	rows, zones := s.Network.ZoneLatency, max(1, c.Zones)
	short := func(row []sim.Distribution) bool { return len(row) != zones }
	b.failIf(rows != nil && !tree.has("network.zone_latency") && c.Zones == 0, tree.at("network.latency"),
		"cross-zone latency requires multiple zones. Set cluster.zones = 2 or more")
	b.failIf(rows != nil && (len(rows) != zones || slices.ContainsFunc(rows, short)), tree.at("network.zone_latency"),
		"must be %d lists of %d latencies, with one list per zone", zones, zones)
}

// checkVersion rejects settings that are newer than cluster.version.
func (b *binder) checkVersion(tree *value, s *Settings) {
	since := func(version, path string, values ...any) {
		if v := tree.find(path); v != nil && slices.Contains(values, v.data) {
			b.failIf(s.Cluster.OlderThan(version), v, "not supported by %s. Set cluster.version = %q or later",
				s.Cluster.Version, version)
		}
	}
	for _, w := range s.Workloads {
		since("redis-6.0", tomlindex.Join("workload", w.Name)+".cache.invalidate", "tracking", "broadcast")
	}
	since("redis-4.0", "node.maxmemory_policy", "allkeys-lfu", "volatile-lfu")
	for _, name := range tree.find("event").table().keys {
		since("redis-4.0", tomlindex.Join(tomlindex.Join("event", name), "policy"), "allkeys-lfu", "volatile-lfu")
		since("redis-4.0", tomlindex.Join(tomlindex.Join("event", name), "async"), true)
	}
	since("redis-4.0", "node.lazyfree_lazy_eviction", true)
	since("redis-4.0", "node.lazyfree_lazy_expire", true)
	since("redis-4.0", "node.replica_lazy_flush", true)
	since("redis-4.0", "cluster.replica_no_failover", true)
	since("redis-6.0", "node.lazyfree_lazy_user_del", true)
	since("redis-6.0", "cluster.allow_reads_when_down", true)
	since("redis-6.0", "client.cache.invalidate", "tracking", "broadcast")
	since("redis-6.0", "proxy.cache.invalidate", "tracking", "broadcast")
	since("redis-6.2", "node.lazyfree_lazy_user_flush", true)
	since("redis-6.2", "cluster.allow_replica_migration", false)
	since(node.ShutdownFailoverSince, "node.shutdown_on_sigterm", node.ShutdownFailover)
	const fixed = 5 * time.Second // CLUSTER_MF_TIMEOUT, made configurable by valkey#1690
	if v := tree.find("cluster.manual_failover_timeout"); v != nil && s.Cluster.ManualFailoverTimeout != fixed {
		b.failIf(s.Cluster.OlderThan("valkey-8.1"), v,
			`the timeout is fixed at 5s in %s. Set cluster.version = "valkey-8.1" or later`,
			s.Cluster.Version)
	}
}

func (b *binder) checkNode(t *value, s *Settings) {
	c := &s.Node
	behavior := s.Cluster.Behavior()
	b.failIf(c.IOThreads > 1 && !behavior.IOThreads, t.at("io_threads"),
		`%s does not support I/O threads. Set cluster.version = "redis-6.0" or later`, s.Cluster.Version)
	b.failIf(t.has("maxmemory_eviction_tenacity") && behavior.EvictsWithoutTimeLimit,
		t.at("maxmemory_eviction_tenacity"),
		`%s has no time limit on eviction. Set cluster.version = "redis-6.2" or later`, s.Cluster.Version)
	b.failIf(c.Maxmemory > 0 && !s.Cluster.Gossip, t.at("maxmemory"), needsGossip)
	b.failIf(c.Soft > 0 && !s.Cluster.Gossip, t.at("client_output_buffer_limit_normal_soft"), needsGossip)
	b.failIf((c.AppendOnly || c.Save != "") && !s.Cluster.Gossip, t.at("appendonly"), needsGossip)
	_, err := node.ParseSave(c.Save)
	b.failOnError(t.at("save"), err)
	unreachable := func(limit int64) bool {
		return limit > 0 && (limit < c.MaxWritePerCycle || c.MaxWritePerCycle == 0)
	}
	b.failIf(unreachable(c.Hard), t.at("client_output_buffer_limit_normal"),
		"a limit below max_write_per_cycle is never reached. Raise the limit")
	b.failIf(unreachable(c.Soft), t.at("client_output_buffer_limit_normal_soft"),
		"a limit below max_write_per_cycle is never reached. Raise the limit")
	for _, name := range t.find("costs.commands").table().keys {
		b.checkCommand(t.find("costs.commands").get(name), name, nil, func(wire.Command) bool { return true })
	}
	b.checkCustomCommands(t.find("costs"))
}

// checkClient validates the client settings of applications or proxies.
func (b *binder) checkClient(t *value, c *client.Config, s *Settings) {
	zones, kind := max(1, s.Cluster.Zones), s.Cluster.Kind
	if t.has("read_from") { // a library that prefers replicas also works without them
		b.checkReadFrom(t.at("read_from"), c.ReadFrom, &s.Cluster)
	}
	b.failIf(s.Cluster.HasSlots() && c.RefreshCommand == client.WithShards && !s.Cluster.Has(wire.ClusterShards),
		t.at("refresh_command"),
		"%s does not support CLUSTER SHARDS. Use %q", s.Cluster.Version, client.WithSlots)
	b.failIf(!isSlotMap(c.InitialSlotMap), t.at("initial_slot_map"),
		`unknown value %q. Available: "current", "shifted", "primaries:N" with N from 1 to 1000`, c.InitialSlotMap)
	for i, zone := range c.Zones {
		b.failIf(zone < 0 || zone >= zones, t.at(tomlindex.Element("zones", i)),
			"%d is out of range (0 to %d). Change it or raise cluster.zones", zone, zones-1)
	}

	if s.Proxy.Pods == 0 || c == &s.Proxy.Config { // applications behind a proxy never see the topology
		b.failIf(!s.Cluster.HasSlots() && c.InitialSlotMap != "current", t.at("initial_slot_map"),
			`cluster.kind = %q has no hash slots. Use "current"`, kind)
		b.failIf(!s.Cluster.HasSlots() && c.Stateless, t.at("stateless"),
			"cluster.kind = %q has no hash slots. Set stateless = false", kind)
		b.failIf(kind == KindSentinel && c.Pool.LockDuringRefresh, t.at("pool.lock_during_refresh"),
			"does not apply with Sentinel, which is queried over separate connections. Set it to false")
		b.failIf(kind == KindClientSharded && c.Split == client.SplitNone, t.at("split"),
			"with client-side sharding, a command cannot span servers. Use %q", client.SplitSlot)
	}
	b.checkPool(t, c)
	b.checkCache(t.at("cache"), &c.Cache, c.ReadFrom)
}

// checkPool validates a client's connection pool settings. A wait timeout makes the pool of any library block.
func (b *binder) checkPool(t *value, c *client.Config) {
	p := &c.Pool
	if t.has("pool.wait_timeout") && !t.has("pool.blocking") {
		p.Blocking = true
	}
	b.failIf(c.Pipelined && c.Connections == 0, t.at("pipelined"),
		"requires a fixed number of connections. Set connections = 1 or more")
	for _, setting := range []struct {
		path   string
		used   bool
		opened bool // the setting requires pool.connect_timeout
	}{
		{"pool.connect_timeout", p.ConnectTimeout > 0, false},
		{"pool.keep_open", p.KeepOpen, true},
		{"pool.initial_size", p.InitialSize > 0, true},
		{"pool.keep_on_timeout", p.KeepOnTimeout, true},
		{"pool.connect_retries", p.ConnectRetries > 0, true},
		{"pool.strands_waiters", p.StrandsWaiters, true},
		{"pool.blocking", !p.Blocking, false},
		{"pool.wait_timeout", p.WaitTimeout > 0, false},
		{"pool.lock_during_refresh", p.LockDuringRefresh, false},
	} {
		if !setting.used || !t.has(setting.path) { // values from a library profile are not checked
			continue
		}
		at, waits := t.at(setting.path), c.WhenDisconnected == client.Wait && setting.path == "pool.wait_timeout"
		b.failIf(c.Pipelined && !waits, at, "has no effect with pipelined = true. Remove one of them")
		b.failIf(!c.Pipelined && c.Connections == 0 && !waits, at,
			"requires a connection limit. Set client.connections = 1 or more")
		b.failIf(setting.opened && p.ConnectTimeout == 0, at,
			`requires a connect timeout. Set connect_timeout = "1s", for example`)
	}
	b.failIf(p.LockDuringRefresh && c.RefreshConcurrently, t.at("refresh_concurrently"),
		"pool.lock_during_refresh allows only one topology refresh at a time. Set refresh_concurrently = false")
}

// checkCache validates the local cache settings. A strategy may disable the cache with
// entries = 0 and leave the other settings in place.
func (b *binder) checkCache(local *value, own *cache.Config, readFrom client.ReadFrom) {
	for _, key := range []string{"ttl", "jitter", "policy", "warm", "stale_for", "invalidate"} {
		b.failIf(local.has(key) && !local.has("entries"), local.at(key),
			"requires a cache size. Set entries = 10_000, for example")
	}
	b.failIf(own.Jitter > 0 && !local.has("ttl") && own.Entries > 0, local.at("jitter"),
		`requires a TTL. Set ttl = "30s", for example`)
	b.failIf(own.Coalesce == cache.CoalesceStale && !(local.has("stale_for") && local.has("ttl")), local.at("coalesce"),
		`"stale" requires ttl and stale_for, for example ttl = "30s" and stale_for = "1s"`)
	b.failIf(own.Tracks() && readFrom.UsesReplicas(), local.at("invalidate"), tracksReplicas)
}

// isSlotMap reports whether text is a valid value for initial_slot_map.
func isSlotMap(text string) bool {
	primaries, ok := strings.CutPrefix(text, client.SlotMapPrimaries)
	n, err := strconv.Atoi(primaries)
	return text == client.SlotMapCurrent || text == client.SlotMapShifted ||
		ok && err == nil && n >= 1 && n <= maxPrimaries
}

// checkOrigin validates the settings of the origin database.
func (b *binder) checkOrigin(t *value, s *Settings) {
	o := &s.Origin
	if t == nil || !isTable(t) {
		return
	}
	if !t.has("concurrency") {
		b.fail(t, "concurrency is missing. Set concurrency = 20, for example")
		return
	}
	b.failIf(o.Jitter > 0 && !t.has("ttl"), t.at("jitter"), `requires a TTL. Set ttl = "60s", for example`)
	b.failIf(o.FillTime > 0 && !t.has("ttl"), t.at("fill_time"), `requires a TTL. Set ttl = "60s", for example`)
	b.failIf(o.LockTTL > 0 && o.PollInterval < time.Millisecond, t.at("poll_interval"),
		`%v is out of range (at least 1ms)`, o.PollInterval)
	b.failIf(len(s.Workloads) > 30, t.at("concurrency"),
		"%d workloads exceed the limit of 30 for a scenario with an origin database", len(s.Workloads))
}
