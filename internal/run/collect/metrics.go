package collect

import (
	"math"
	"slices"
	"time"

	"hotslot/result"
	"hotslot/sim"
	"hotslot/sim/clientstats"
	"hotslot/sim/operator"
	"hotslot/sim/serverstats"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// A Metric describes a measurement that thresholds can refer to by name.
type Metric struct {
	Name             string
	Unit             Unit
	Selectors        []string // selectors that the metric accepts
	RequiredSelector string   // required selector, if any
	Description      string   // one-line description
	Group            string   // heading under which lists show the metric
	MayExceedWhole   bool     // a share that can be above 100%
	Common           bool     // most users need the metric, so short lists include it

	Topic result.Topic // what the metric is about
	// HigherIsBetter says that an objective on the metric is a lower bound. For other metrics, it is an upper bound.
	HigherIsBetter bool

	isUtilization bool // the share of a resource's capacity that is in use
	countsSlots   bool // needs hash slots although its topic does not

	value       func(*query) float64 // value for the measured interval
	windowValue func(*query) float64 // value for a window; nil if that needs a separate run

	// denominator returns the denominator of a ratio or mean. If it is 0, the value is NaN.
	denominator func(*query) float64

	// truncated reports whether the end of the run cut the measurement short, which makes the
	// value only a lower bound.
	truncated func(*query) bool

	wholeRun   bool // covers the whole run or the time since an event, and accepts no window
	cumulative bool // accumulates from the start of the run, including the warm-up

	timeline bool // counts timeline events
}

// AcceptsWindow reports whether the metric can be restricted to a time window.
func (m *Metric) AcceptsWindow() bool { return !m.wholeRun }

// AcceptsOutsideOutages reports whether the metric can leave out the outages of a run.
func (m *Metric) AcceptsOutsideOutages() bool {
	return m.IsTimeSeries() && (m.Topic == result.AboutLatency || m.Topic == result.AboutErrors)
}

// IsTimeSeries reports whether the metric is recorded over time. For other metrics, each window takes
// another run.
func (m *Metric) IsTimeSeries() bool { return m.windowValue != nil }

// IsCumulative reports whether the metric accumulates from the start of the run. Its value for a
// window is the increase during that window.
func (m *Metric) IsCumulative() bool { return m.cumulative }

// IsRatio reports whether the metric is a ratio or mean, which is undefined if its
// denominator is 0.
func (m *Metric) IsRatio() bool { return m.denominator != nil }

// NeedsSlots reports whether the metric concerns hash slots or their migration, and
// therefore applies only in cluster mode.
func (m *Metric) NeedsSlots() bool {
	return m.Topic == result.AboutSlots || m.Topic == result.AboutMigration || m.countsSlots
}

// Selector sets shared by several metrics.
var (
	byWorkload = []string{"workload"}
	byNode     = []string{"node"}
	byEvent    = []string{"event"}
	byTimeline = []string{"kind", "node", "reason", "event"}
)

// table defines all metrics, in the order in which "simulate list metrics" prints them.
var table = slices.Concat(inGroup("Throughput and latency", about(result.AboutThroughput, []Metric{
	{
		Name:           "throughput",
		HigherIsBetter: true,
		Common:         true,
		Unit:           PerSecond,
		Selectors:      byWorkload,
		Description:    "successful operations per second",
		value:          func(q *query) float64 { return float64(q.ops.latency.Count()) / MeasuredSeconds(q.cl) },
		windowValue: func(q *query) float64 {
			w := q.ops.window(q.from, q.to)
			return perSecond(w.Count(), q.from, q.to)
		},
	},
	{Name: "offered_load", Unit: PerSecond, Selectors: byWorkload,
		Description: "offered load: operations per second started by open-loop workloads and batch jobs",
		value: func(q *query) float64 {
			return q.clients.offeredLoad(q.ops)
		},
		windowValue: func(q *query) float64 { return perSecond(q.ops.started(q.from, q.to), q.from, q.to) }},
	{
		Name:           "work",
		HigherIsBetter: true,
		Unit:           PerSecond,
		Selectors:      byWorkload,
		value:          usefulWork,
		Description: "useful work per second: keys and elements read or written, or jobs taken; misses, " +
			"retries and polls do not count",
	},
}), about(result.AboutLatency, []Metric{
	common(latencyMetric("mean", "mean latency", 1, meanLatency, (*clientstats.Window).Mean)),
	common(quantileMetric("p50", 0.5, "50th percentile (median) latency")),
	quantileMetric("p90", 0.9, "90th percentile latency"),
	quantileMetric("p95", 0.95, "95th percentile latency"),
	common(quantileMetric("p99", 0.99, "99th percentile latency")),
	common(quantileMetric("p99.9", 0.999, "99.9th percentile latency")),
	quantileMetric("p99.99", 0.9999, "99.99th percentile latency"),
	common(latencyMetric("max", "maximum latency", 1, func(h *clientstats.Histogram) float64 { return micros(h.Max()) },
		(*clientstats.Window).Max)),
})), inGroup("Errors and redirections", about(result.AboutErrors, []Metric{
	{Name: "errors.rate", Common: true, Unit: Share, Selectors: []string{"kind", "workload"},
		Description: "share of operations that failed or never completed",
		value: func(q *query) float64 {
			return float64(q.ops.failed(q.Selector["kind"])) / float64(q.ops.failed("")+q.ops.latency.Count())
		},
		windowValue: func(q *query) float64 {
			w := q.ops.window(q.from, q.to)
			return float64(q.ops.failedIn(q.from, q.to, q.Selector["kind"])) /
				float64(q.ops.failedIn(q.from, q.to, "")+w.Count())
		}},
	{Name: "errors.count", Common: true, Selectors: []string{"kind", "workload"},
		Description: "failed operations, optionally filtered by an error kind such as CLUSTERDOWN",
		value:       func(q *query) float64 { return float64(q.ops.failed(q.Selector["kind"])) },
		windowValue: func(q *query) float64 { return float64(q.ops.failedIn(q.from, q.to, q.Selector["kind"])) }},
	{Name: "workloads.failing", Description: "workloads in which most operations fail",
		value:       func(q *query) float64 { return q.clients.failingWorkloads() },
		windowValue: failingWorkloadsIn},
}), about(result.AboutOverload, []Metric{
	{Name: "unanswered", Selectors: byWorkload, Description: "operations that never completed",
		value: func(q *query) float64 { return float64(q.ops.Failed[wire.Unanswered]) }},
}), about(result.AboutRedirects, []Metric{
	{Name: "crossslot.count", Description: "operations rejected with CROSSSLOT",
		value: func(q *query) float64 { return float64(q.ops.Failed[wire.CrossSlot]) }},
	{Name: "moved.count", Common: true, Selectors: byWorkload, Description: "MOVED replies",
		value:       func(q *query) float64 { return float64(q.ops.Replies[wire.Moved]) },
		windowValue: func(q *query) float64 { return float64(q.ops.redirects(q.from, q.to).Moved) }},
	{Name: "ask.count", Selectors: byWorkload, Description: "ASK replies",
		value:       func(q *query) float64 { return float64(q.ops.Replies[wire.Ask]) },
		windowValue: func(q *query) float64 { return float64(q.ops.redirects(q.from, q.to).Ask) }},
	{Name: "tryagain.count", Selectors: byWorkload, Description: "TRYAGAIN replies",
		value:       func(q *query) float64 { return float64(q.ops.Replies[wire.TryAgain]) },
		windowValue: func(q *query) float64 { return float64(q.ops.redirects(q.from, q.to).TryAgain) }},
})), inGroup("Nodes and network", about(result.AboutNodeCPU, []Metric{
	{
		Name:             "node.utilization",
		isUtilization:    true,
		Unit:             Share,
		Selectors:        byNode,
		RequiredSelector: "node",
		Description:      "a node's main-thread utilization, including time blocked on disk I/O",
		value:            func(q *query) float64 { return q.nodes.utilization(q.node) },
	},
	common(utilizationMetric("node.utilization.max", "main-thread utilization of the busiest primary",
		func(q *query) float64 { return largest(q.owners.eachPrimary(q.nodes.utilization)) })),
	common(utilizationMetric("node.utilization.mean", "mean main-thread utilization across primaries",
		func(q *query) float64 { return mean(q.owners.eachPrimary(q.nodes.utilization)) })),
	utilizationMetric("node.utilization.min", "main-thread utilization of the least busy primary",
		func(q *query) float64 { return smallest(q.owners.eachPrimary(q.nodes.utilization)) }),
}), about(result.AboutIOThreads, []Metric{
	utilizationMetric("io_threads.utilization", "I/O thread utilization of the busiest node",
		func(q *query) float64 { return largest(q.nodes.each(q.nodes.ioThreadUtilization)) }),
}), about(result.AboutReplicas, []Metric{
	common(utilizationMetric("replica.utilization.max", "main-thread utilization of the busiest replica",
		func(q *query) float64 { return largest(q.owners.eachReplica(q.nodes.utilization)) })),
	utilizationMetric("replica.utilization.mean", "mean main-thread utilization across replicas",
		func(q *query) float64 { return mean(q.owners.eachReplica(q.nodes.utilization)) }),
}), about(result.AboutBalance, []Metric{
	{Name: "node.commands", Unit: PerSecond, Selectors: byNode, RequiredSelector: "node",
		Description: "commands executed per second by a node",
		value:       func(q *query) float64 { return q.nodes.commands(q.node) / MeasuredSeconds(q.cl) }},
	{Name: "node.share.max", denominator: allCommands, Unit: Share,
		Description: "share of all commands executed by the busiest node",
		value: func(q *query) float64 {
			return ratio(largest(q.nodes.each(q.nodes.commands)), sum(q.nodes.each(q.nodes.commands)))
		}},
	{Name: "node.max_over_mean", Common: true, denominator: func(q *query) float64 {
		return sum(q.owners.eachPrimary(q.nodes.commands))
	},
		Description: "ratio of the busiest primary's command count to the mean across primaries",
		value: func(q *query) float64 {
			return ratio(largest(q.owners.eachPrimary(q.nodes.commands)), mean(q.owners.eachPrimary(q.nodes.commands)))
		}},
	{Name: "nodes.used", HigherIsBetter: true, Description: "primaries that executed at least one command",
		value: func(q *query) float64 {
			return sum(q.owners.eachPrimary(func(i int) float64 { return indicator(q.nodes.commands(i) > 0) }))
		}},
}), about(result.AboutBandwidth, []Metric{
	common(utilizationMetric("nic.utilization.max", "bandwidth utilization of the busiest NIC",
		func(q *query) float64 { return largest(q.nodes.each(q.nodes.nicUtilization)) })),
	{
		Name:           "nic.baseline_load.max",
		Unit:           Share,
		MayExceedWhole: true,
		isUtilization:  true,
		Description: "traffic of the busiest NIC as a share of network.node_bandwidth; above 100%, " +
			"it uses up burst credit; with credit, bursts are averaged over their interval",
		value: func(q *query) float64 { return largest(q.nodes.each(q.nodes.baselineLoad)) },
	},
}), about(result.AboutCores, []Metric{
	utilizationMetric("cores.utilization.max", "utilization of the cores of the busiest machine, by all threads",
		func(q *query) float64 { return largest(q.nodes.each(q.nodes.coreUtilization)) }),
	{
		Name:        "cores.wait.max",
		Unit:        Share,
		Description: "largest share of time that a main thread lost to other threads on its machine",
		value:       func(q *query) float64 { return largest(q.nodes.each(q.nodes.coreWait)) },
	},
}), about(result.AboutCPULimit, []Metric{
	utilizationMetric("cpu_limit.utilization.max", "largest share of node.cpu_limit that a node used",
		func(q *query) float64 { return largest(q.nodes.each(q.nodes.quotaUtilization)) }),
}), about(result.AboutThrottling, []Metric{
	{
		Name:   "throttled.periods",
		Common: true,
		Unit:   Share,
		Description: "share of CFS periods in which the most throttled node ran out of quota " +
			"(nr_throttled / nr_periods)",
		value: func(q *query) float64 { return largest(q.nodes.each(q.nodes.throttledPeriods)) },
	},
	{
		Name:        "throttled.time",
		Unit:        Share,
		Description: "share of time for which the CPU limit stopped the most throttled node",
		value:       func(q *query) float64 { return largest(q.nodes.each(q.nodes.throttledTime)) },
	},
}), about(result.AboutTraffic, []Metric{
	{Name: "bytes.out", Unit: BytesPerSecond, Description: "total bytes per second sent by all nodes",
		value: func(q *query) float64 { return sum(q.nodes.each(q.nodes.bytesOut)) / MeasuredSeconds(q.cl) }},
	{Name: "bytes.cross_zone", wholeRun: true, Unit: BytesPerSecond,
		Description: "bytes per second sent between availability zones, including the warm-up; " +
			"bursts are averaged over their interval",
		value: func(q *query) float64 {
			all, _ := q.clients.crossZoneRates()
			return all
		}},
	{
		Name:     "bytes.cross_zone.clients",
		wholeRun: true,
		Unit:     BytesPerSecond,
		Description: "the part of bytes.cross_zone that clients and proxies send or receive, " +
			"which excludes replication",
		value: func(q *query) float64 {
			_, clients := q.clients.crossZoneRates()
			return clients
		},
	},
})), inGroup("Hot slots and keys", about(result.AboutSlots, []Metric{
	{Name: "slots.used", HigherIsBetter: true, Description: "slots that received at least one command",
		value: func(q *query) float64 { return float64(q.hot.usedSlots()) }},
	{Name: "slot.share.max", Common: true, denominator: allCommands, Unit: Share,
		Description: "share of all commands that go to the hottest slot",
		value: func(q *query) float64 {
			return q.hot.maxSlotShare(func(usage *serverstats.SlotUsage) float64 { return float64(usage.Commands) })
		}},
	{Name: "slot.cpu_share.max", denominator: allCommands, Unit: Share,
		Description: "share of total execution time spent on the most expensive slot",
		value: func(q *query) float64 {
			return q.hot.maxSlotShare(func(usage *serverstats.SlotUsage) float64 { return float64(usage.Work) })
		}},
	{Name: "slot.keys.max", Description: "keys in the largest slot at the end of the run",
		value: func(q *query) float64 { return float64(slices.Max(q.keys.inSlot)) }},
	{Name: "slot.keys.median", Description: "median number of keys per non-empty slot",
		value: func(q *query) float64 { return float64(q.keys.medianPerSlot()) }},
}), about(result.AboutKeys, []Metric{
	{
		Name:        "key.share.max",
		Common:      true,
		denominator: allCommands,
		Unit:        Share,
		Description: "largest share of any node's commands that go to a single key, " +
			"measured while the node owns the key's slot",
		value: func(q *query) float64 { return q.hot.maxKeyShare() },
	},
})), inGroup("Stale reads and lost writes", about(result.AboutStaleness, []Metric{
	{Name: "stale.rate", Common: true, denominator: allLookups, Unit: Share,
		Description: "share of key reads that returned a stale value",
		value:       func(q *query) float64 { return q.clients.staleReads() / allLookups(q) }},
	{Name: "stale.count",
		Description: "key reads that returned a stale value", value: func(q *query) float64 {
			return q.clients.staleReads()
		}},
	{Name: "stale.age", denominator: func(q *query) float64 {
		return q.clients.staleReads()
	},
		Unit:        Micros,
		Description: "mean age of the stale values that were read",
		value:       func(q *query) float64 { return q.clients.meanStaleAge() }},
	{Name: "stale.age.max", Unit: Micros,
		Description: "age of the oldest stale value read from a local cache",
		value: func(q *query) float64 {
			return micros(q.clients.all.StaleMax)
		}},
}), about(result.AboutDataLoss, []Metric{
	{Name: "lost_writes", Common: true, cumulative: true,
		Description: "acknowledged writes that were lost, in the cluster or in a client's buffer",
		value:       func(q *query) float64 { return float64(q.cl.LostWrites()) }},
	{Name: "lost_keys", cumulative: true, Description: "keys with lost writes",
		value: func(q *query) float64 { return float64(q.cl.LostKeys()) }},
	{Name: "counter.lost", cumulative: true, Selectors: byWorkload,
		Description: "acknowledged increments missing from the counter",
		value: func(q *query) float64 {
			return q.clients.sumOverCounters(q.Selector["workload"], q.clients.lostIncrements)
		}},
})), inGroup("Work and size", about(result.AboutOverhead, []Metric{
	{Name: "commands.count", Description: "total commands executed by all nodes",
		value: func(q *query) float64 { return sum(q.nodes.each(q.nodes.commands)) }},
	{Name: "commands_per_op", denominator: successes, Selectors: byWorkload, Description: "commands per operation",
		value: func(q *query) float64 {
			return q.ops.perSuccess(q.ops.Commands[wire.ReadOp] + q.ops.Commands[wire.WriteOp])
		}},
	{Name: "commands_per_read", denominator: completedOps(wire.ReadOp), Selectors: byWorkload,
		Description: "commands per read",
		value:       func(q *query) float64 { return q.ops.commandsPerOp(wire.ReadOp) }},
	{Name: "commands_per_write", denominator: completedOps(wire.WriteOp), Selectors: byWorkload,
		Description: "commands per write",
		value:       func(q *query) float64 { return q.ops.commandsPerOp(wire.WriteOp) }},
	{Name: "round_trips_per_op", denominator: successes, Description: "sequential round trips per operation",
		value: func(q *query) float64 {
			return q.ops.perSuccess(q.ops.RoundTrips)
		}},
	{Name: "bytes_per_op", denominator: successes, Unit: Bytes,
		Description: "request and reply bytes per operation; unknown if many operations fail",
		value: func(q *query) float64 {
			return q.run.bytesPerOp()
		}},
	{Name: "stored_keys",
		Description: "keys stored on primaries at the end of the run, including hot-key copies and counter shards",
		value:       func(q *query) float64 { return float64(q.keys.stored) }},
	{Name: "machines", wholeRun: true, Description: "number of machines that host nodes",
		value: func(q *query) float64 { return float64(q.nodes.machines()) }},
}), about(result.AboutCost, []Metric{
	{
		Name:        "cost",
		wholeRun:    true,
		denominator: monthlyCost,
		value:       monthlyCost,
		Description: "monthly cost in the currency of the prices: nodes, plus cross-zone transfer if it has a price",
	},
})), inGroup("Clients and proxies", about(result.AboutRefresh, []Metric{
	{Name: "topology.requests", Unit: PerSecond, Selectors: byNode,
		Description: "topology requests (such as CLUSTER SLOTS) per second, summed over all nodes",
		value:       func(q *query) float64 { return sum(q.eachSelectedNode(q.nodes.topologyRequests)) }},
	{Name: "topology.requests.max", Unit: PerSecond,
		Description: "highest rate of topology requests on any node",
		value:       func(q *query) float64 { return largest(q.nodes.each(q.nodes.topologyRequests)) }},
	{Name: "topology.nodes", Description: "nodes that received topology requests",
		value: func(q *query) float64 {
			return sum(q.nodes.each(func(i int) float64 { return indicator(q.nodes.topologyRequests(i) > 0) }))
		}},
	utilizationMetric("topology.utilization.max", "highest share of any node's CPU spent on topology requests",
		func(q *query) float64 { return largest(q.nodes.each(q.nodes.topologyCPU)) }),
	utilizationMetric("topology.utilization.mean", "mean share of node CPU spent on topology requests",
		func(q *query) float64 { return mean(q.nodes.each(q.nodes.topologyCPU)) }),
}), about(result.AboutClients, []Metric{
	utilizationMetric("client.utilization", "CPU utilization of the client processes",
		func(q *query) float64 { return q.clients.utilization() }),
}), about(result.AboutProxy, []Metric{
	{Name: "proxy.connections", Description: "highest number of connections from the proxy to any one node",
		value: func(q *query) float64 { return largest(q.nodes.each(q.nodes.proxyConnections)) }},
	utilizationMetric("proxy.utilization.max", "utilization of the busiest proxy worker",
		func(q *query) float64 { return largest(q.clients.proxyUtilization()) }),
	utilizationMetric("proxy.utilization.mean", "mean utilization across proxy workers",
		func(q *query) float64 { return mean(q.clients.proxyUtilization()) }),
}), about(result.AboutClients, []Metric{
	{Name: "client.pool_waits", denominator: func(q *query) float64 {
		return float64(q.clients.all.Borrows)
	},
		Unit:        Share,
		Description: "share of commands that waited for a free connection",
		value:       func(q *query) float64 { return q.clients.poolWaitRatio() }},
	{Name: "client.connects", Unit: PerSecond, Description: "connection attempts per second",
		value:       func(q *query) float64 { return q.clients.connectRate(q.cl.Span.From, q.cl.Span.To) },
		windowValue: func(q *query) float64 { return q.clients.connectRate(q.from, q.to) }},
	{Name: "connections.max", denominator: mostConnections, value: mostConnections,
		Description: "most client connections on any node at the end of the run; " +
			"requires client.connections or node.maxclients"},
	{Name: "client.connections", denominator: pooledConnections, wholeRun: true,
		Description: "peak number of connections in the client pools", value: pooledConnections},
	breakdownMetric("latency.client", "mean time per operation spent in the client, on CPU or waiting for a connection",
		func(b clientstats.Breakdown) time.Duration { return b.Client }),
	breakdownMetric("latency.network", "mean time per operation spent on the network",
		func(b clientstats.Breakdown) time.Duration { return b.Network }),
	breakdownMetric("latency.queue", "mean time per operation spent waiting for the node's main thread",
		func(b clientstats.Breakdown) time.Duration { return b.ServerWait }),
	breakdownMetric("latency.execution", "mean time per operation spent executing commands",
		func(b clientstats.Breakdown) time.Duration { return b.Execution }),
	breakdownMetric("latency.redirect", "mean time per operation spent on redirects and retries",
		func(b clientstats.Breakdown) time.Duration { return b.Redirect }),
	breakdownMetric("latency.proxy", "mean time per operation spent in the proxy",
		func(b clientstats.Breakdown) time.Duration { return b.Proxy }),
	{Name: "retries", Description: "commands that clients retried",
		value: func(q *query) float64 { return float64(q.clients.all.Retries) }},
	{Name: "counter.repeated", cumulative: true, Selectors: byWorkload,
		Description: "increments that were executed again because a client resent them",
		value: func(q *query) float64 {
			return q.clients.sumOverCounters(q.Selector["workload"], q.clients.repeatedIncrements)
		}},
	{Name: "wait_timeouts", Description: "writes whose WAIT timed out before enough replicas acknowledged them",
		value: func(q *query) float64 { return float64(q.clients.all.WaitTimeouts) }},
}), about(result.AboutSampler, []Metric{
	{Name: "sampler.share", wholeRun: true, Unit: Share,
		Description: "the hottest key's share of traffic, as estimated by the client samplers",
		value: func(q *query) float64 {
			return q.clients.samplerAccuracy().share
		}},
	{Name: "sampler.error", wholeRun: true, Unit: Share,
		Description: "largest error in the estimated traffic share of the samplers' top ten keys",
		value:       func(q *query) float64 { return q.clients.samplerAccuracy().maxError }},
	{Name: "sampler.recall", HigherIsBetter: true, wholeRun: true, Unit: Share,
		Description: "share of the samplers' top ten keys that really are among the ten hottest",
		value: func(q *query) float64 {
			return q.clients.samplerAccuracy().recall
		}},
})), inGroup("Diagnosis", about(result.AboutOverload, []Metric{
	{
		Name: "overloaded",
		Description: "1 if latency or a write queue keeps growing, clients give up waiting, " +
			"or the cluster stops serving requests; otherwise 0",
		value: func(q *query) float64 {
			return indicator(q.run.overloaded())
		},
	},
}), about(result.AboutDiagnosis, []Metric{
	{Name: "findings", wholeRun: true, Selectors: []string{"rule", "subject"},
		Description: "number of diagnostics other than plain facts, or of those with a rule or subject",
		value: func(q *query) float64 {
			return q.run.countDiagnostics(result.Rule(q.Selector["rule"]), q.Selector["subject"])
		}},
})), inGroup("Failover", about(result.AboutFailover, []Metric{
	failoverMetric("failover.pfail",
		"time from the fault until the first node flags the failed node as PFAIL",
		timeUntilFirst(wire.EventPFAIL, wire.EventSDown)),
	failoverMetric("failover.quorum",
		"time from the fault until a majority of primaries flag the failed node as PFAIL",
		timeUntil((*failover).quorum)),
	failoverMetric("failover.fail",
		"time from the fault until the first node marks the failed node as FAIL",
		timeUntilFirst(wire.EventFAIL, wire.EventODown)),
	failoverMetric("failover.scheduled",
		"time from the fault until a replica schedules an election",
		timeUntilFirst(wire.EventElectionScheduled, wire.EventTryFailover)),
	failoverMetric("failover.election",
		"time from the fault until a replica starts an election",
		timeUntilFirst(wire.EventElectionStarted, wire.EventTryFailover)),
	failoverMetric("failover.promoted",
		"time from the fault until a replica wins the election",
		timeUntilFirst(wire.EventElectionWon, wire.EventElectedLeader)),
	failoverMetric("failover.converged",
		"time from the fault until every node knows the new primary",
		timeUntil((*failover).converged)),
}), about(result.AboutOutage, []Metric{
	common(failoverMetric("failover.recovered",
		"time from the fault until all slots are served and every node reports cluster_state:ok; "+
			"0 if there was no outage",
		timeUntil((*failover).recovered))),
	{Name: "outage.slot_seconds", countsSlots: true, truncated: endsInOutage, cumulative: true,
		Description: "seconds of unavailability, summed over all slots",
		value: func(q *query) float64 {
			return q.cl.Outage.SlotTime.Seconds()
		}},
	{Name: "outage.slots", countsSlots: true, wholeRun: true,
		Description: "slots that were unavailable at any point in the run",
		value:       func(q *query) float64 { return float64(q.cl.Outage.Slots) }},
	{Name: "outage.longest", Common: true, truncated: endsInOutage, wholeRun: true, Unit: Micros,
		Description: "longest continuous outage of a single slot",
		value: func(q *query) float64 {
			return micros(q.cl.Outage.Longest)
		}},
	{Name: "recovery_time", wholeRun: true, Unit: Micros,
		Description: "time from a fault until every slot is served, and operations and flushes no longer fail or " +
			`wait over 1 s; the longest of separate outages, or "never" if the run ends during one`,
		value: func(q *query) float64 {
			took, recovered := recoveryTime(q.run.outages())
			if !recovered {
				return never
			}
			return micros(took)
		}},
}), about(result.AboutControl, []Metric{
	eventCountMetric("elections", "elections started", wire.EventElectionStarted, wire.EventTryFailover),
	eventCountMetric("elections.won", "elections won", wire.EventElectionWon, wire.EventElectedLeader),
	common(eventCountMetric("promotions", "replicas promoted to primary, by election or manually",
		wire.EventBecamePrimary, wire.EventBecamePrimary)),
	eventCountMetric("votes.denied", "failover votes that were denied", wire.EventVoteRefused, wire.EventVoteRefused,
		"reason"),
	{Name: "timeline.count", timeline: true, Selectors: byTimeline,
		Description: "number of timeline events, optionally filtered by a kind such as pfail",
		value:       func(q *query) float64 { return float64(q.eventStats().count) },
		windowValue: func(q *query) float64 { return float64(q.eventStats().count) }},
	{
		Name:             "timeline.first",
		wholeRun:         true,
		Unit:             Micros,
		Selectors:        byTimeline,
		RequiredSelector: "kind",
		Description: "time from a scenario event (by default the earliest) to the first timeline " +
			"event of the given kind",
		value: func(q *query) float64 { return q.timeSinceEvent(q.eventStats().first) },
	},
	{
		Name:             "timeline.last",
		wholeRun:         true,
		Unit:             Micros,
		Selectors:        byTimeline,
		RequiredSelector: "kind",
		Description: "time from a scenario event (by default the earliest) to the last timeline " +
			"event of the given kind",
		value: func(q *query) float64 {
			return q.timeSinceEvent(q.eventStats().last)
		},
	},
	{Name: "timeline.gap.max", wholeRun: true, Unit: Micros, Selectors: byTimeline, RequiredSelector: "kind",
		Description: "longest interval between consecutive timeline events of the given kind on one node",
		value: func(q *query) float64 {
			if gap := q.eventStats().maxGap; gap >= 0 {
				return micros(gap)
			}
			return never
		}},
	{Name: "primaries.down", Description: "slot owners that are down at the end of the run",
		value: func(q *query) float64 {
			return float64(q.owners.deadOwners())
		}},
	{Name: "nodes.cluster_down", Description: "nodes that report cluster_state:fail at the end of the run",
		value: func(q *query) float64 { return float64(q.nodes.clusterDownCount()) }},
})), inGroup("Replication", about(result.AboutControl, []Metric{
	common(eventCountMetric("full_resyncs", "full resynchronizations", wire.EventFullResync, wire.EventFullResync)),
	eventCountMetric("partial_resyncs", "partial resynchronizations", wire.EventPartialResync, wire.EventPartialResync),
}), about(result.AboutReplicas, []Metric{
	{
		Name:        "replication.lag.max",
		Common:      true,
		Unit:        Bytes,
		Description: "maximum replication lag in bytes, sampled 256 times per run",
		value: func(q *query) float64 {
			return float64(q.cl.MaxLag)
		},
	},
})), inGroup("Cluster bus", about(result.AboutBus, []Metric{
	{Name: "bus.bytes", Unit: BytesPerSecond, Selectors: byNode,
		Description: "cluster bus bytes per second sent by a node; the mean across nodes if none is selected",
		value: func(q *query) float64 {
			return mean(q.eachSelectedNode(q.nodes.busBytes)) / MeasuredSeconds(q.cl)
		}},
	{Name: "bus.messages", Unit: PerSecond, Selectors: byNode,
		Description: "cluster bus messages per second sent by a node; the mean across nodes if none is selected",
		value: func(q *query) float64 {
			return mean(q.eachSelectedNode(q.nodes.busMessages)) / MeasuredSeconds(q.cl)
		}},
	{Name: "bus.message_bytes", denominator: func(q *query) float64 { return sum(q.nodes.each(q.nodes.busMessages)) },
		Unit: Bytes, Description: "mean size of a cluster bus message",
		value: func(q *query) float64 {
			return ratio(sum(q.nodes.each(q.nodes.busBytes)), sum(q.nodes.each(q.nodes.busMessages)))
		}},
	{
		Name:        "bus.queue.max",
		Unit:        Bytes,
		Selectors:   byNode,
		Description: "peak send buffer size of any cluster bus link",
		value: func(q *query) float64 {
			return largest(q.eachSelectedNode(func(i int) float64 { return float64(q.nodes.usage(i).Bus.QueueMax) }))
		},
	},
	{Name: "bus.connects", Unit: PerSecond, Selectors: byNode,
		Description: "cluster bus connection attempts per second, summed over all nodes",
		value: func(q *query) float64 {
			return sum(q.eachSelectedNode(func(i int) float64 {
				return float64(q.nodes.usage(i).Bus.Connects)
			})) / MeasuredSeconds(q.cl)
		}},
	utilizationMetric("bus.utilization.max", "highest share of any node's CPU spent on the cluster bus",
		func(q *query) float64 {
			return largest(q.busUtilization())
		}),
	utilizationMetric("bus.utilization.mean", "mean share of node CPU spent on the cluster bus",
		func(q *query) float64 {
			return mean(q.busUtilization())
		}),
})), inGroup("Slot migration", about(result.AboutMigration, []Metric{
	{Name: "migration.duration", Common: true, wholeRun: true, Unit: Micros, Selectors: byEvent,
		Description: `duration of a slot migration; "never" if it does not finish`,
		value: func(q *query) float64 {
			if all := q.eachMigration(migrationDuration); len(all) > 0 {
				return largest(all)
			}
			return never
		}},
	{Name: "migration.slots", cumulative: true, Selectors: byEvent, Description: "migrated slots",
		value: overMigrations(sum, func(g *operator.Migration) float64 { return float64(g.Moved) })},
	{Name: "migration.keys", cumulative: true, Selectors: byEvent, Description: "migrated keys",
		value: overMigrations(sum, func(g *operator.Migration) float64 { return float64(g.Keys) })},
	{
		Name:        "migration.bytes",
		cumulative:  true,
		Unit:        Bytes,
		Selectors:   byEvent,
		Description: "bytes of migrated values",
		value:       overMigrations(sum, func(g *operator.Migration) float64 { return float64(g.Bytes) }),
	},
	{Name: "migration.round_trips", cumulative: true, Selectors: []string{"event", "command"},
		Description: "round trips made by the migration tool and by MIGRATE",
		value: func(q *query) float64 {
			return sum(q.eachMigration(func(g *operator.Migration) float64 {
				return roundTrips(g, q.Selector["command"])
			}))
		}},
	{Name: "migration.failed", cumulative: true, Selectors: byEvent,
		Description: "slot migrations that failed or never started",
		value:       overMigrations(sum, migrationFailed)},
	{Name: "migration.block.source", wholeRun: true, Unit: Micros, Selectors: byEvent,
		Description: "longest time that a migration blocked the source",
		value:       overMigrations(largest, longestSourceBlock)},
	{Name: "migration.block.target", wholeRun: true, Unit: Micros,
		Description: "longest time that a migration blocked the target",
		value: func(q *query) float64 {
			return q.nodes.longestRestore()
		}},
	{Name: "migration.pause", truncated: endsMidMigration, wholeRun: true, Unit: Micros, Selectors: byEvent,
		Description: "longest write pause of an atomic slot migration",
		value:       overMigrations(largest, func(g *operator.Migration) float64 { return micros(g.Pause) })},
	{Name: "migration.buffer.max", wholeRun: true, Unit: Bytes, Selectors: byEvent,
		Description: "peak size of the writes buffered during an atomic slot migration",
		value:       overMigrations(largest, func(g *operator.Migration) float64 { return float64(g.PeakBuffered) })},
	{Name: "migration.retries", cumulative: true, Selectors: byEvent, Description: "migrations that the target retried",
		value: overMigrations(sum, func(g *operator.Migration) float64 { return float64(g.Retries) })},
}), about(result.AboutSlots, []Metric{
	{Name: "slots.open", Description: "open slots (migrating or importing) at the end of the run",
		value: func(q *query) float64 { return float64(q.cl.OpenSlots()) }},
	{
		Name:             "node.slots",
		Selectors:        byNode,
		RequiredSelector: "node",
		Description:      "slots that a node owns at the end of the run",
		value:            func(q *query) float64 { return q.owners.slotsOwned(q.node) },
	},
	{Name: "node.slots.max", Description: "highest number of slots owned by any primary at the end of the run",
		value: func(q *query) float64 { return largest(q.owners.eachFinalPrimary(q.owners.slotsOwned)) }},
	{Name: "node.slots.min", Description: "lowest number of slots owned by any primary at the end of the run",
		value: func(q *query) float64 { return smallest(q.owners.eachFinalPrimary(q.owners.slotsOwned)) }},
	{Name: "slots.uncovered", Description: "slots that no node serves at the end of the run",
		value: func(q *query) float64 { return float64(q.cl.Outage.Uncovered) }},
}), about(result.AboutKeys, []Metric{
	{Name: "keys.duplicated",
		Description: "keys in migrated slots that exist on more than one primary at the end of the run",
		value:       func(q *query) float64 { return float64(q.keys.locations().Duplicated) }},
	{Name: "keys.stranded",
		Description: "keys in migrated slots that exist only on the wrong primary at the end of the run",
		value:       func(q *query) float64 { return float64(q.keys.locations().Stranded) }},
	{
		Name:      "keys.missing",
		Selectors: []string{"reason"},
		Description: "keys that are not on any running node at the end of the run, excluding deleted, " +
			"evicted and expired keys",
		value: func(q *query) float64 { return q.keys.missing(q.Selector["reason"]) },
	},
	{
		Name:        "keys.without_expiry",
		cumulative:  true,
		Description: "keys that should have a TTL but were left without one",
		value:       func(q *query) float64 { return float64(q.cl.Client.KeysWithoutTTL()) },
	},
})), inGroup("Caching and buffering", about(result.AboutCaching, []Metric{
	{Name: "misses", Description: "reads of keys that do not exist (keyspace_misses)", value: misses},
	{Name: "hit_rate", HigherIsBetter: true, denominator: nodeLookups, Unit: Share,
		Description: "hit ratio of the nodes: the share of key reads that find the key",
		value:       func(q *query) float64 { return max(0, 1-misses(q)/nodeLookups(q)) }},
	{
		Name:           "cache.hit_rate",
		HigherIsBetter: true,
		Common:         true,
		denominator:    completedOps(wire.ReadOp),
		Unit:           Share,
		Selectors:      byWorkload,
		Description:    "hit ratio of the local caches",
		value:          func(q *query) float64 { return ratio(float64(q.ops.Hits), float64(q.ops.Ops[wire.ReadOp])) },
	},
	{Name: "cache.hits", HigherIsBetter: true, Selectors: byWorkload, Description: "reads served by the local caches",
		value: func(q *query) float64 { return float64(q.ops.Hits) }},
	{Name: "cache.keys", Description: "entries in all local caches at the end of the run",
		value: func(q *query) float64 { return float64(q.cl.Client.LocalCache.CachedEntries()) }},
	{Name: "cache.bytes", Unit: Bytes, Description: "size of all local caches at the end of the run",
		value: func(q *query) float64 { return q.clients.cachedBytes() }},
	{Name: "refused.rate", Unit: Share, Selectors: byWorkload,
		Description: "share of operations that clients refuse because of reject_locally",
		value:       func(q *query) float64 { return ratio(float64(q.ops.Refused), float64(q.ops.Started)) }},
	{Name: "coalesced.count", Selectors: byWorkload,
		Description: "reads that shared the result of an identical read in flight (request coalescing)",
		value: func(q *query) float64 {
			return float64(q.ops.Coalesced)
		}},
	{Name: "buffer.age.max", truncated: endsWithBacklog, wholeRun: true, Unit: Micros,
		Description: "longest time that a client buffered an acknowledged write",
		value:       func(q *query) float64 { return micros(q.cl.BufferAge()) }},
	{Name: "buffer.lost", cumulative: true,
		Description: "buffered writes lost in a client crash, or in a flush that failed or was never answered",
		value:       func(q *query) float64 { return float64(q.cl.Buffered.Lost()) }},
	{Name: "buffer.pending", Description: "buffered writes that are still in the clients when the run ends",
		value: func(q *query) float64 { return float64(q.cl.PendingWrites()) }},
	{Name: "tracking.keys", Description: "keys in the tracking tables of all nodes at the end of the run",
		value: func(q *query) float64 {
			return sum(q.nodes.eachRunning(func(i int) float64 {
				keys, _ := q.cl.Nodes[i].Tracker().Size()
				return float64(keys)
			}))
		}},
	{Name: "tracking.items",
		Description: "(key, client) pairs in the tracking tables at the end of the run (tracking_total_items)",
		value: func(q *query) float64 {
			return sum(q.nodes.eachRunning(func(i int) float64 {
				_, items := q.cl.Nodes[i].Tracker().Size()
				return float64(items)
			}))
		}},
	{Name: "invalidations", wholeRun: true, Unit: PerSecond,
		Description: "invalidation messages per second, including the warm-up",
		value: func(q *query) float64 {
			return q.nodes.invalidations()
		}},
})), inGroup("Pub/Sub", about(result.AboutPubSub, []Metric{
	{
		Name:           "pubsub.delivered",
		HigherIsBetter: true,
		Unit:           PerSecond,
		Description:    "messages per second that subscribers read, summed over all subscribers",
		value:          func(q *query) float64 { return float64(pubsubStats(q.cl).Delivered) / MeasuredSeconds(q.cl) },
	},
	deliveryLatency("pubsub.p50", 0.5, "median time from publishing a message until a subscriber reads it"),
	deliveryLatency("pubsub.p99", 0.99, "99th percentile of that delivery latency"),
	deliveryLatency("pubsub.max", 1, "longest delivery latency"),
	{
		Name:        "pubsub.lost",
		cumulative:  true,
		Description: "published messages that never reach a subscriber, counted once for each subscriber",
		value:       func(q *query) float64 { lost, _ := q.cl.Messages(); return float64(lost) },
	},
	{
		Name:        "pubsub.loss_rate",
		wholeRun:    true,
		Unit:        Share,
		Description: "the same, as a share of all messages, warm-up included",
		denominator: func(q *query) float64 { return float64(pubsubStats(q.cl).Expected) },
		value:       func(q *query) float64 { return lossRate(q.cl) },
	},
	{Name: "pubsub.backlog",
		Description: "messages still on their way to a subscriber at the end of the run",
		value:       func(q *query) float64 { _, pending := q.cl.Messages(); return float64(pending) }},
	{
		Name:        "pubsub.disconnected",
		cumulative:  true,
		Description: "subscriber connections closed by client-output-buffer-limit",
		value:       func(q *query) float64 { return float64(pubsubStats(q.cl).Overflows) },
	},
})), inGroup("Origin database", about(result.AboutOrigin, []Metric{
	{Name: "origin.rate", Unit: PerSecond,
		Description: "reads per second on the origin database behind the cache",
		value: func(q *query) float64 {
			return float64(q.clients.origin().Measured.Started) / MeasuredSeconds(q.cl)
		},
		windowValue: func(q *query) float64 { return q.clients.originRate(q.from, q.to) }},
	{Name: "origin.peak", Unit: PerSecond,
		Description: "reads per second on the origin database in its busiest time bucket",
		value:       func(q *query) float64 { return peakRate(q.clients.origin(), 0, q.clients.origin().Bucket) }},
	utilizationMetric("origin.utilization", "utilization of the origin database",
		func(q *query) float64 { return sum(q.clients.originBusySeconds()) / MeasuredSeconds(q.cl) }),
	{Name: "origin.mean", denominator: originReads, Unit: Micros,
		Description: "mean latency of the origin database, including queueing",
		value:       func(q *query) float64 { return meanLatency(q.clients.origin().Latency) }},
	{Name: "origin.p99", denominator: originReads, Unit: Micros,
		Description: "99th percentile latency of the origin database",
		value:       func(q *query) float64 { return micros(q.clients.origin().Latency.Quantile(0.99)) }},
	{Name: "origin.max", denominator: originReads, Unit: Micros,
		Description: "maximum latency of the origin database",
		value:       func(q *query) float64 { return micros(q.clients.origin().Latency.Max()) }},
})), inGroup("Memory", about(result.AboutMemory, []Metric{
	{Name: "memory.max", Common: true, denominator: func(q *query) float64 {
		return sum(q.nodes.eachRunning(q.nodes.isPrimary))
	},
		Unit:        Bytes,
		Description: "memory used for keys on the fullest primary at the end of the run; requires maxmemory",
		value:       fullestPrimary},
	{Name: "memory.utilization.max", Unit: Share, MayExceedWhole: true,
		Description: "memory.max as a share of maxmemory",
		value:       func(q *query) float64 { return ratio(fullestPrimary(q), float64(q.cl.Config.Node.Maxmemory)) }},
	{Name: "memory.time_to_full", Unit: Micros, HigherIsBetter: true, wholeRun: true,
		Description: `time until the first node reaches maxmemory, extrapolated from the run; "never" if the data fits`,
		value: func(q *query) float64 {
			times := slices.DeleteFunc(q.nodes.each(q.run.memoryFullAt), func(s float64) bool { return s == 0 })
			return 1e6 * slices.Min(append(times, math.Inf(1)))
		}},
	{
		Name:           "memory.needed",
		Unit:           Share,
		wholeRun:       true,
		MayExceedWhole: true,
		Description: "memory needed for the initial keys on the fullest primary, as a share of maxmemory; " +
			"above 100% they do not fit",
		value: func(q *query) float64 {
			return ratio(float64(q.cl.MemoryNeeded), float64(q.cl.Config.Node.Maxmemory))
		},
	},
}), about(result.AboutKeys, []Metric{
	{Name: "evicted_keys", Common: true, Description: "evicted keys",
		value: sumUsage(func(usage *serverstats.Usage) float64 { return float64(usage.Evictions.Count) })},
	{Name: "lfu.counter.max", Description: "highest LFU access counter at the end of the run",
		value: func(q *query) float64 {
			return largest(q.nodes.eachRunning(func(i int) float64 {
				n := q.cl.Nodes[i]
				return float64(n.DB().MaxLFUCounter(q.cl.Span.To, n.SlotMap(), slots.Owner(i)))
			}))
		}},
	{Name: "list.length.max", wholeRun: true, Description: "peak length of the longest list",
		value: func(q *query) float64 { _, longest := q.cl.Nodes[0].DB().ListStats(); return float64(longest) }},
	{Name: "list.evicted", Description: "list elements lost to eviction; not included in lost_writes",
		value: sumUsage(func(usage *serverstats.Usage) float64 { return float64(usage.EvictedElements) })},
}), about(result.AboutBuffers, []Metric{
	{Name: "memory.cow.max", wholeRun: true, Unit: Bytes,
		Description: "peak copy-on-write memory on any node while a forked child was running",
		value: func(q *query) float64 {
			return largest(q.nodes.each(func(i int) float64 { return float64(q.nodes.usage(i).CopyOnWriteMax) }))
		}},
	{Name: "output_buffers.max", wholeRun: true, Unit: Bytes,
		Description: "peak total size of the client output buffers on any node",
		value: func(q *query) float64 {
			return largest(q.nodes.each(func(i int) float64 { return float64(q.nodes.usage(i).OutputBufferMax) }))
		}},
	{Name: "output_buffers.growing", wholeRun: true,
		Description: "nodes whose client output buffers are still growing at the end of the run",
		value: func(q *query) float64 {
			return sum(q.nodes.each(func(i int) float64 { return indicator(q.run.BufferGrowth(i) > 0) }))
		}},
	{Name: "output_buffers.disconnected",
		Description: "clients disconnected by client-output-buffer-limit",
		value:       sumUsage(func(usage *serverstats.Usage) float64 { return float64(usage.Disconnected) })},
})), inGroup("Batch jobs and job queues", about(result.AboutJobs, jobMetrics), about(result.AboutQueues, queueMetrics)))

// inGroup returns the metrics of all topics under the given heading.
func inGroup(heading string, topics ...[]Metric) []Metric {
	all := slices.Concat(topics...)
	for i := range all {
		all[i].Group = heading
	}
	return all
}

// about gives the metrics a topic and returns them.
func about(topic result.Topic, all []Metric) []Metric {
	for i := range all {
		all[i].Topic = topic
	}
	return all
}

// higherIsBetter returns m marked as a metric whose objectives are lower bounds.
func higherIsBetter(m Metric) Metric {
	m.HigherIsBetter = true
	return m
}

// common returns m marked as a common metric.
func common(m Metric) Metric {
	m.Common = true
	return m
}

// utilizationMetric returns a metric for the share of a resource's capacity that is in use.
func utilizationMetric(name, description string, value func(*query) float64) Metric {
	return Metric{Name: name, Unit: Share, isUtilization: true, Description: description, value: value}
}

// failoverMetric returns a metric for the time from a fault until a step of the recovery.
func failoverMetric(name, description string, value func(*query) float64) Metric {
	return Metric{Name: name, wholeRun: true, Unit: Micros, Selectors: byEvent, Description: description, value: value}
}

// breakdownMetric returns a metric for the mean of one part of the operations' latency.
func breakdownMetric(name, description string, part func(clientstats.Breakdown) time.Duration) Metric {
	return Metric{Name: name, denominator: successes, Unit: Micros, Description: description,
		value: func(q *query) float64 { return q.ops.meanMicros(part(q.ops.latency.Sum())) }}
}

// overMigrations returns a metric function that merges value over the selected migrations.
func overMigrations(merge func([]float64) float64, value func(*operator.Migration) float64) func(*query) float64 {
	return func(q *query) float64 { return merge(q.eachMigration(value)) }
}

// sumUsage returns a metric function that sums value over all nodes.
func sumUsage(value func(*serverstats.Usage) float64) func(*query) float64 {
	return func(q *query) float64 { return q.nodes.total(value) }
}

// eventCountMetric returns a metric that counts timeline events of one kind.
func eventCountMetric(name, description string, clusterKind, sentinelKind wire.EventKind, selectors ...string) Metric {
	value := countEvents(clusterKind, sentinelKind)
	return Metric{Name: name, timeline: true, Selectors: selectors, Description: description, value: value,
		windowValue: value}
}

// quantileMetric returns the metric for latency quantile p.
func quantileMetric(name string, p float64, description string) Metric {
	return latencyMetric(name, description, p, func(h *clientstats.Histogram) float64 { return micros(h.Quantile(p)) },
		func(w *clientstats.Window) time.Duration { return w.Quantile(p) })
}

// latencyMetric returns a latency metric that is determined by the fastest fraction p of the
// operations. Unanswered operations count with the time they have waited so far. If most
// operations fail, the value is the sentinel never, because the few successful operations
// are not representative.
func latencyMetric(name, description string, p float64, value func(*clientstats.Histogram) float64,
	inWindow func(*clientstats.Window) time.Duration) Metric {

	known := func(failed, all uint64, latency func() float64) float64 {
		switch {
		case all == 0:
			return math.NaN()
		case failed > all/2:
			return never
		}
		return latency()
	}
	return Metric{Name: name, Unit: Micros, Selectors: byWorkload, Description: description,
		truncated: func(q *query) bool {
			answered, waiting := q.ops.latency.Count(), q.ops.Failed[wire.Unanswered]
			if q.HasWindow() || q.OutsideOutages {
				w := q.ops.window(q.from, q.to)
				answered, waiting = w.Count(), q.ops.failedIn(q.from, q.to, wire.Unanswered.String())
			}
			return waiting > 0 && clientstats.Rank(p, answered+waiting) > answered
		},
		value: func(q *query) float64 {
			failed := q.ops.failed("") - q.ops.Failed[wire.Unanswered]
			all := q.ops.withUnanswered
			return known(failed, failed+all.Count(), func() float64 { return value(all) })
		},
		windowValue: func(q *query) float64 {
			w := q.ops.window(q.from, q.to)
			q.ops.eachUnanswered(q.from, q.to, w.Record)
			failed := q.ops.failedIn(q.from, q.to, "") - q.ops.failedIn(q.from, q.to, wire.Unanswered.String())
			return known(failed, failed+w.Count(), func() float64 { return micros(inWindow(&w)) })
		}}
}

// failingWorkloadsIn counts the workloads in which most of the operations in the window of q fail.
func failingWorkloadsIn(q *query) (n float64) {
	for _, g := range q.clients.groups {
		g.skipped = q.ops.skipped
		succeeded := g.window(q.from, q.to)
		n += indicator(g.failedIn(q.from, q.to, "") > succeeded.Count())
	}
	return n
}

func meanLatency(h *clientstats.Histogram) float64 {
	return ratio(micros(h.Sum().Total()), float64(h.Count()))
}

// The following functions report whether the end of the run cut a measurement short.
func endsInOutage(q *query) bool { return q.cl.Outage.Uncovered > 0 }

func endsWithBacklog(q *query) bool { return q.clients.growingWriteQueue() > 0 }

func endsMidMigration(q *query) bool {
	return sum(q.eachMigration(func(g *operator.Migration) float64 { return indicator(g.Ended == sim.Never) })) > 0
}

// The following functions compute denominators and their terms.
func allCommands(q *query) float64 { return sum(q.nodes.each(q.nodes.commands)) }

func allLookups(q *query) float64 {
	return nodeLookups(q) + float64(q.clients.all.Hits+q.clients.all.Coalesced)
}

func pooledConnections(q *query) float64 { _, open := q.cl.Caller.DialStats(); return float64(open) }

func mostConnections(q *query) float64 {
	return largest(q.nodes.each(func(i int) float64 { return float64(q.cl.Net.Clients.Connected(sim.ActorID(i))) }))
}

func nodeLookups(q *query) float64 { return sum(q.nodes.each(q.nodes.lookups)) }

var misses = sumUsage(func(usage *serverstats.Usage) float64 { return float64(usage.Misses) })

// fullestPrimary returns the bytes of data on the primary that has the most.
func fullestPrimary(q *query) float64 {
	return largest(q.nodes.eachRunning(func(i int) float64 { return q.nodes.isPrimary(i) * q.nodes.memory(i) }))
}

func originReads(q *query) float64 { return float64(q.clients.origin().Latency.Count()) }

func successes(q *query) float64 { return float64(q.ops.latency.Count()) }

func completedOps(kind wire.OpKind) func(*query) float64 {
	return func(q *query) float64 { return float64(q.ops.Ops[kind]) }
}

// Metrics returns all metrics in display order.
func Metrics() []Metric { return slices.Clone(table) }

// Names returns the names of all metrics.
func Names() []string {
	var names []string
	for _, m := range table {
		names = append(names, m.Name)
	}
	return names
}

// FindMetric returns the metric with the given name, and reports whether it exists.
func FindMetric(name string) (m Metric, ok bool) {
	i := slices.IndexFunc(table, func(m Metric) bool { return m.Name == name })
	if i < 0 {
		return Metric{}, false
	}
	return table[i], true
}

// NamesAbout returns the names of the metrics with one of the given topics.
func NamesAbout(topics ...result.Topic) (names []string) {
	for _, m := range table {
		if slices.Contains(topics, m.Topic) {
			names = append(names, m.Name)
		}
	}
	return names
}

// QuantityOf returns the named metric as a quantity without a selector or a window.
func QuantityOf(name string) result.Quantity {
	m, _ := FindMetric(name)
	return result.Quantity{Metric: name, Topic: m.Topic, IsUtilization: m.isUtilization}
}

// A Unit is a metric's unit of measurement, written as the suffix of its values.
type Unit string

// Units of metrics.
const (
	Unitless       Unit = ""   // a count or a ratio
	Micros         Unit = "us" // microseconds
	PerSecond      Unit = "/s"
	Share          Unit = "%" // a fraction from 0 to 1, displayed as a percentage
	Bytes          Unit = "B"
	BytesPerSecond Unit = "B/s"
)
