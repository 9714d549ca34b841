package advice

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"hotslot/internal/patch"
	"hotslot/internal/resource"
	"hotslot/internal/rule"
	"hotslot/internal/scenario"
	"hotslot/internal/scenario/schema"
	"hotslot/internal/text"
	"hotslot/result"
	"hotslot/sim"
	"hotslot/sim/cache"
	"hotslot/sim/client"
	"hotslot/sim/fault"
	"hotslot/sim/wire"
	"hotslot/workloads"
)

var topologyMitigations = []mitigation{{
	name:     "topology-refresh",
	relieves: resources{resource.Routing, resource.RecoveryTime},
	when:     "a cluster client does not reload its slot map promptly after MOVED, a lost connection or a timeout",
	change:   "reload the slot map after redirections and errors, and periodically",
	tradeOff: "the nodes answer more topology queries",
	apply: func(p *problem) (e edit) {
		c := &p.Client
		if c.RefreshOn == nil {
			e = e.andIf(c.OnMoved == client.MovedIgnore, "client.on_moved", "refresh").
				andIf(!c.RefreshOnError, "client.refresh_on_error", true)
		}
		for _, status := range []wire.Status{wire.Moved, wire.ConnectionError, wire.Timeout, wire.ClusterDown} {
			prompt := c.RefreshOn == nil ||
				c.RefreshOn[status].Nth == 1 && c.RefreshOn[status].Delay.Mean() <= time.Second
			e = e.andIf(!prompt, entry("client.refresh_on", status.String()), "0s")
		}
		interval := p.affordableRefreshInterval()
		if c.RefreshInterval > 0 {
			interval = min(interval, c.RefreshInterval)
		}
		mayHang := !c.CloseStaleConnections && c.Timeout == 0 && (p.hangs() || c.WhenDisconnected == client.Wait)
		e = e.alsoIf(c.RefreshMinInterval > time.Second, "client.refresh_min_interval", "1s",
			"while errors last, allow one reload per second").
			andIf(c.RefreshInterval != interval, "client.refresh_interval", interval).
			alsoIf(mayHang, "client.close_stale_connections", true, "close connections to failed nodes").
			alsoIf(p.is(rule.OldAddress) && c.Pool.ConnectTimeout > time.Second, "client.pool.connect_timeout", "1s",
				"give up a connection attempt after 1 s")
		// While a primary is down, no slot map has a node that serves its slots. A dead replica can be avoided at once.
		return e.onlyIf(p.usesSlotMap() && !c.Stateless && (p.strains(resource.Routing) || p.isOnReplica())).
			describe("reload the slot map after redirections and errors, and every %s", inWords(interval))
	},
}}

var connectionMitigations = []mitigation{{
	name:     "reconnect-backoff",
	relieves: resources{resource.Connections},
	when:     "clients reopen lost connections with little or no delay",
	change:   "reconnect with exponential backoff and jitter",
	tradeOff: "clients take longer to reconnect after a long outage",
	apply: func(p *problem) edit {
		pool := &p.Client.Pool
		if !pool.KeepOpen { // each command that finds no connection opens one at once
			return set("client.pool.keep_open", true).and("client.pool.backoff", "500ms").
				and("client.pool.backoff_max", "10s").
				onlyIf(pool.ConnectTimeout > 0 && p.Client.Connections > 0 && !p.Client.Pipelined).
				describe("open connections in the background instead of on demand, with exponential backoff and jitter")
		}
		return set("client.pool.backoff_max", "1m").
			andIf(pool.Backoff < 50*time.Millisecond, "client.pool.backoff", "50ms").
			onlyIf(pool.Backoff == 0 || pool.BackoffMax > 0 && pool.BackoffMax < 10*time.Second)
	},
}, {
	name:     "shared-connections",
	relieves: resources{resource.Connections, resource.Pool},
	when:     "each connection carries one command at a time",
	change:   "multiplex all commands over one connection per node",
	tradeOff: "the client library must support it, a slow reply delays those behind it, " +
		"and blocking commands and WATCH need their own connections",
	caveat: "the cost of reconnecting is not simulated",
	apply: func(p *problem) edit {
		// Reopening a shared connection is free in the model, so it would hide a reconnection storm.
		reconnects := len(p.Events) > 0 && p.has(rule.ConnectionStorm, rule.TLSHandshakes)
		defaultPool := schema.Default[client.Config]().Pool
		return set("client.pipelined", true).and("client.connections", 1).
			andIf(p.Client.Pool != defaultPool, "client.pool", "").
			onlyIf(!p.Client.Pipelined && !reconnects)
	},
}, {
	name:     "retry-backoff",
	relieves: resources{resource.NodeCPU, resource.Link},
	when:     "clients retry within 100 ms or without jitter",
	change:   "retry at most twice, with exponential backoff and full jitter",
	tradeOff: "a retried command takes longer, and fails after the second retry",
	apply: func(p *problem) edit {
		c := &p.Client
		return set("client.retry_backoff", "500ms").and("client.retry_backoff_max", "5s").
			and("client.retry_jitter", "full").
			andIf(c.Retries > 2, "client.retries", 2).
			onlyIf(p.outcome.Client.Retries > 0).
			onlyIf(c.Retries > 0 && (c.RetryBackoff < 100*time.Millisecond || c.RetryJitter == client.JitterNone))
	},
}, {
	name:     "client-timeout",
	relieves: resources{resource.RecoveryTime},
	when:     "commands hang because the client has no timeout",
	change:   "time out commands after 1 s, and retry them with backoff for about 40 s",
	tradeOff: "requests wait out an outage, and a reply that takes longer is given up",
	apply: func(p *problem) edit {
		return set("client.timeout", "1s").plus(p.retryThroughOutage("TIMEOUT")).
			onlyIf(p.Client.Timeout == 0 && (p.hangs() || p.has(rule.FailedFlush)))
	},
}, {
	name:      "fail-fast",
	relieves:  resources{resource.Pool, resource.RecoveryTime, resource.NodeStalls},
	isGeneric: true,
	when: "commands wait at least 500 ms for a timeout, which blocks the application's workers " +
		"or misses a latency SLO",
	change:   "time out commands, connection attempts and waits for a connection after 100 ms, and retry at most once",
	tradeOff: "the application must be able to respond without Redis",
	caveat:   "a brief stall now fails commands",
	apply: func(p *problem) edit {
		c := &p.Client
		const limit = 100 * time.Millisecond
		// Failing sooner does not save the commands that time out, so it helps only if their wait does harm.
		matters := p.outcome.IsClosedLoop() || p.missesObjective(result.Quantity.IsLatency)
		waitsLonger := c.Connections > 0 && !c.Pipelined && c.Pool.Blocking &&
			(c.Pool.WaitTimeout == 0 || c.Pool.WaitTimeout > limit)
		return set("client.timeout", limit).
			andIf(c.Pool.ConnectTimeout > limit && !c.Pipelined, "client.pool.connect_timeout", limit).
			andIf(waitsLonger, "client.pool.wait_timeout", limit).
			andIf(c.Retries > 1, "client.retries", 1).andIf(c.MaxAttempts > 2, "client.max_attempts", 2).
			onlyIf(matters && c.Timeout >= 5*limit && p.failsWith("TIMEOUT") && p.outcome.Accounting.Fault != nil)
	},
}, {
	name:     "no-proxy",
	relieves: resources{resource.ProxyCPU, resource.RecoveryTime, resource.NodeStalls},
	when:     "clients reach a cluster through a proxy",
	change:   "connect to the nodes directly instead of through the proxy",
	tradeOff: "the application needs a cluster client",
	apply: func(p *problem) edit {
		return set("proxy.pods", 0).assumingIf(p.is(rule.Proxy), "the application can do without the proxy").
			onlyIf(p.Proxy.Pods > 0 && p.isCluster() && !p.targets(fault.AtProxy))
	},
}, {
	name:         "more-proxies",
	relieves:     resources{resource.ProxyCPU},
	when:         "the proxy is saturated",
	change:       "add proxy instances",
	addsCapacity: true,
	apply: func(p *problem) edit {
		n := int(math.Ceil(p.scaleFactor() * float64(p.Proxy.Pods)))
		return set("proxy.pods", n).describe("run %d proxy instances", n)
	},
}, {
	name:         "more-processes",
	relieves:     resources{resource.ClientCPU, resource.Link},
	when:         "the CPU or the network interface of the client processes is saturated",
	change:       "run at least twice as many client processes",
	tradeOff:     "the nodes get more connections",
	addsCapacity: true,
	apply: func(p *problem) edit {
		path, n := patch.Path("client.processes"), p.Client.Processes
		if w := p.Workload(p.cause.Name(result.WorkloadRef)); w != nil && w.Processes > 0 {
			path, n = patch.Workload(w.Name).Join("processes"), w.Processes
		}
		n = int(math.Ceil(p.scaleFactor() * float64(n)))
		return set(path, n).
			// More processes add bandwidth only if the saturated interface is a client's.
			onlyIf(n <= 10_000 && (p.strains(resource.ClientCPU) || p.cause.Name(result.ClientRef) != "")).
			describe("spread the load over %d client processes", n)
	},
}, {
	name:         "own-processes",
	relieves:     resources{resource.Pool, resource.ClientCPU, resource.NodeCPU},
	when:         "requests wait behind another workload in a shared pool, or share their processes with a job",
	change:       "run that workload in client processes of its own",
	tradeOff:     "the workload needs a deployment of its own, and the nodes get more connections",
	addsCapacity: true,
	apply:        (*problem).ownProcesses,
}}

var cacheMitigations = []mitigation{{
	name:     "warm-cache",
	relieves: resources{resource.Origin},
	when:     "the cache starts empty",
	change:   "load the cache before it receives traffic",
	tradeOff: "loading takes time and database capacity, which is not simulated",
	apply: func(p *problem) edit {
		return set("origin.warm", true).onlyIf(p.Origin.Enabled() && p.Origin.StartsEmpty())
	},
}, {
	name:     "ttl-jitter",
	relieves: resources{resource.Origin, resource.NodeCPU},
	when:     "many keys have the same TTL",
	change:   "vary each TTL at random by 25%",
	apply: func(p *problem) edit {
		lacksJitter := func(c *cache.Config) bool { return c.Entries > 0 && c.TTL.Mean() > 0 && c.Jitter < 0.1 }
		return set("origin.jitter", 0.25).
			onlyIf(p.Origin.Enabled() && p.Origin.TTL.Mean() > 0 && p.Origin.Jitter < 0.1).
			plus(p.setInCaches("cache.jitter", 0.25, lacksJitter)).
			plus(p.eachWorkload(func(w *scenario.Workload) edit {
				ttl := w.TTL.Mean()
				return set("ttl", fmt.Sprintf("uniform(%v, %v)", ttl*3/4, ttl*5/4)).
					providedIf(w.Purpose != workloads.PurposeCache,
						"keys may expire early or late, unlike a lock or a limit").
					onlyIf(ttl > 0 && w.TTL == sim.Constant(ttl))
			})).onlyIf(numKeys(p.culprit) > 1 && (p.strains(resource.Origin) || p.has(rule.Expiration)))
	},
}, {
	name:     "request-coalescing",
	relieves: resources{resource.Origin, resource.NodeCPU, resource.Link},
	when:     "the busy workload reads with GET or MGET; for big values, they must miss a local cache",
	change:   "merge concurrent reads of the same key into one request in each process",
	tradeOff: "a read can share a reply to a request that was sent before it, and so miss a recent write",
	apply: func(p *problem) edit {
		if p.is(rule.Bandwidth, rule.BigValues) && p.CacheOf(p.culprit).Entries == 0 {
			return edit{}
		}
		return p.coalesceReads().onlyIf(isCacheable(p.culprit) && !p.CacheOf(p.culprit).Coalesces()).
			onlyIf(p.strains(resource.Origin) || p.hasKeysToCache())
	},
	perProcess: true,
}, {
	name:     "stampede-lock",
	relieves: resources{resource.Origin},
	when:     "any process that misses queries the database",
	change:   "take a lock with SET NX before querying the database",
	tradeOff: "if the holder of a lock dies, readers wait until the lock expires",
	apply: func(p *problem) edit {
		return set("origin.lock_ttl", max(time.Millisecond, (5*p.Origin.QueryTime.Mean()).Round(time.Millisecond))).
			onlyIf(p.Origin.Enabled() && p.Origin.LockTTL == 0)
	},
}, {
	name:     "no-local-cache",
	relieves: resources{resource.Freshness, resource.NodeCPU},
	when:     "a local cache serves less than 20% of the reads of keys that change",
	change:   "turn off the local cache",
	apply: func(p *problem) edit {
		written := p.outcome.Cost.StaleRate > 0 || p.outcome.Cost.Invalidations > 0
		return p.setInCaches("cache.entries", 0, func(c *cache.Config) bool { return c.Entries > 0 }).
			onlyIf(written && p.outcome.Client.HitRate < 0.2)
	},
}, {
	name:     "shorter-cache-ttl",
	relieves: resources{resource.Freshness},
	when:     "a local cache relies on expiry, and the SLO limits the age of stale reads",
	change:   "lower the TTL of the local cache to half of the age that the SLO allows",
	apply:    (*problem).shortenCacheTTL,
}, {
	name:     "cache-invalidation",
	relieves: resources{resource.Freshness},
	when:     "a local cache relies on expiry",
	change:   "invalidate cached values with CLIENT TRACKING",
	tradeOff: "the nodes keep a table of the keys that each client has read",
	apply: func(p *problem) edit {
		return p.setInCaches("cache.invalidate", "tracking", func(c *cache.Config) bool { return c.Entries > 0 }).
			onlyIf(!p.AnyCache((*cache.Config).Tracks) && !p.Cluster.OlderThan("redis-6.0") &&
				p.Proxy.Pods == 0 && !p.readFromPrimaries().applies())
	},
}, {
	name:     "broadcast-invalidation",
	relieves: resources{resource.Freshness, resource.NodeCPU},
	when:     "a local cache uses CLIENT TRACKING",
	change:   "use the BCAST mode of CLIENT TRACKING",
	tradeOff: "every client is notified of every write",
	apply: func(p *problem) edit {
		return p.setInCaches("cache.invalidate", "broadcast", func(c *cache.Config) bool {
			return c.Invalidate == cache.InvalidateTracking
		})
	},
}, {
	name:     "primary-reads",
	relieves: resources{resource.Freshness, resource.RecoveryTime},
	when:     "clients read from replicas",
	change:   "read only from primaries",
	tradeOff: "the primaries serve all reads",
	apply: func(p *problem) edit {
		// Reads can avoid a replica that is down, but this would only send more of them to a primary that is.
		return p.readFromPrimaries().onlyIf(p.strains(resource.Freshness) || p.isOnReplica())
	},
}, {
	name:     "same-zone-reads",
	relieves: resources{resource.NetworkLatency},
	when:     "reads cross availability zones, and there are replicas",
	change:   "read from a node in the client's own zone",
	tradeOff: "a read can miss a recent write",
	apply: func(p *problem) edit {
		return p.readFrom(client.FromWholeZone).
			onlyIf(isReadHeavy(p.culprit) && p.Proxy.Pods == 0 && p.Cluster.Zones > 1 && p.Cluster.Replicas.Max() > 0)
	},
}}

// ownProcesses separates the workload that holds the shared pool, or else the first batch job, from the others.
func (p *problem) ownProcesses() edit {
	w := p.culprit
	if !p.is(rule.SharedPool) {
		isSharedJob := func(w scenario.Workload) bool { return isJob(&w) && w.Processes == 0 }
		i := slices.IndexFunc(p.Workloads, isSharedJob)
		if i < 0 || len(p.Workloads) == 1 {
			return edit{}
		}
		w = &p.Workloads[i]
	}
	// It keeps as many pools as it uses now, so that it is no slower.
	n := min(p.ProcessesOf(w), cmp.Or(w.Workers, math.MaxInt))
	return set(patch.Workload(w.Name).Join("processes"), n).onlyIf(w.Processes == 0).
		describe("run %s in %s of its own", w.Name, text.Plural(n, "client process"))
}

// usesSlotMap reports whether the application's own clients route commands by slot.
func (p *problem) usesSlotMap() bool { return p.isCluster() && p.Proxy.Pods == 0 }

// shortestRefreshInterval is the shortest time between periodic reloads of the slot map that any library has by
// default, which is Redisson's. Errors trigger reloads of their own, so more frequent ones gain little.
const shortestRefreshInterval = 5 * time.Second

// affordableRefreshInterval returns the shortest whole number of seconds between slot map reloads, from
// shortestRefreshInterval up, at which each node answers at most ten queries per second.
func (p *problem) affordableRefreshInterval() time.Duration {
	nodes := max(1, len(p.outcome.Nodes))
	queries := p.AllProcesses() * min(nodes, p.Client.RefreshSources)
	return max(shortestRefreshInterval, time.Duration(ceilDiv(queries, 10*nodes))*time.Second)
}

// hangs reports whether operations go unanswered or take a minute or more.
func (p *problem) hangs() bool {
	return p.failsWith(result.Unanswered) || p.outcome.Latency.Max >= float64(time.Minute.Microseconds())
}

// retryThroughOutage returns the settings with which clients keep retrying for about 40 s,
// after the errors that they have seen and those in extra. It lifts every limit of the
// client library that would end the retries sooner.
func (p *problem) retryThroughOutage(extra ...string) edit {
	c := &p.Client
	current := c.RetryOn
	if len(current) == 0 {
		current = slices.DeleteFunc(client.RetryableErrorNames(), func(kind string) bool {
			return kind == "TIMEOUT" || kind == "POOL"
		})
	}
	wanted := slices.DeleteFunc(client.RetryableErrorNames(), func(kind string) bool {
		duringFailover := kind == "CONNECTION" || kind == "CLUSTERDOWN" && p.isCluster()
		return !duringFailover && !p.failsWith(kind) && !slices.Contains(current, kind) && !slices.Contains(extra, kind)
	})
	e := set("client.retries", 100).onlyIf(c.Retries < 100).
		alsoIf(len(wanted) > len(current), "client.retry_on", wanted, "retry on "+strings.Join(wanted, ", ")).
		alsoIf(c.MaxAttempts > 0, "client.max_attempts", 0, "lift the limit on attempts").
		alsoIf(c.WhenDisconnected == client.Detour && c.MaxRedirects < 100, "client.max_redirects", 100,
			"allow 100 redirections").
		alsoIf(c.RetryReadsOnly, "client.retry_reads_only", false, "retry writes too").
		alsoIf(c.Deadline > 0 && c.Deadline < time.Minute, "client.deadline", "1m", "raise the deadline to 1 min")
	return e.andIf(e.applies() && c.RetryBackoff == 0, "client.retry_backoff", "10ms").
		andIf(e.applies(), "client.retry_backoff_max", "500ms")
}
