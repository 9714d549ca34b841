package metric

// This file is the table of metrics. Lists show them in this order.

// Selector sets shared by several metrics.
var (
	byWorkload = []string{"workload"}
	byNode     = []string{"node"}
	byEvent    = []string{"event"}
	byTimeline = []string{"kind", "node", "reason", "event"}
)

// Throughput and latency.
var (
	_ = heading("Throughput and latency")

	Throughput = define(Info{
		Name: "throughput", Label: "throughput",
		Topic: AboutThroughput, Unit: PerSecond, CountsOperations: true, Span: Series, Selectors: byWorkload,
		HigherIsBetter: true, Common: true,
		Description:   "successful operations per second",
		OverStretches: Averaged,
	})
	OfferedLoad = define(Info{
		Name: "offered_load", Label: "offered load",
		Topic: AboutThroughput, Unit: PerSecond, CountsOperations: true, Span: Series, Selectors: byWorkload,
		Description: "offered load: operations per second started by open-loop workloads and batch jobs",
	})
	RateLimited = define(Info{
		Name: "rate_limited.rate", Label: "rate-limited share", IsDiluted: true,
		Topic: AboutRateLimits, Unit: Share, Span: Series, Selectors: byWorkload,
		Description: "share of open-loop operations that rate_limit refuses; they are not started, " +
			"so no other metric counts them",
		Compare:       Comparison{Resolution: 0.001},
		OverStretches: Averaged,
	})
	Work = define(Info{
		Name: "work", Label: "useful work per second",
		Topic: AboutThroughput, Unit: PerSecond, Selectors: byWorkload, HigherIsBetter: true,
		Description: "useful work per second: keys and elements read or written, or jobs taken; misses, retries " +
			"and polls do not count",
		NeedsAllKeys: true,
	})
	MeanLatency = define(Info{
		Name: "mean", Label: "mean latency", IsDiluted: true,
		Topic: AboutLatency, Unit: Micros, Span: Series, Selectors: byWorkload, Common: true,
		OverStretches: Averaged,
	})
	P50 = define(Info{
		Name: "p50", Label: "median latency", IsDiluted: true,
		Topic: AboutLatency, Unit: Micros, Quantile: 0.5, Span: Series, Selectors: byWorkload, Common: true,
		Description:   "50th percentile (median) latency",
		OverStretches: Averaged,
	})
	P90 = define(Info{
		Name: "p90", Label: "P90 latency", IsDiluted: true,
		Topic: AboutLatency, Unit: Micros, Quantile: 0.9, Span: Series, Selectors: byWorkload,
		Description:   "90th percentile latency",
		OverStretches: Averaged,
	})
	P95 = define(Info{
		Name: "p95", Label: "P95 latency", IsDiluted: true,
		Topic: AboutLatency, Unit: Micros, Quantile: 0.95, Span: Series, Selectors: byWorkload,
		Description:   "95th percentile latency",
		OverStretches: Averaged,
	})
	P99 = define(Info{
		Name: "p99", Label: "P99 latency", IsDiluted: true,
		Topic: AboutLatency, Unit: Micros, Quantile: 0.99, Span: Series, Selectors: byWorkload, Common: true,
		Compare:       Comparison{Scale: tail},
		Description:   "99th percentile latency",
		OverStretches: Averaged,
	})
	P999 = define(Info{
		Name: "p99.9", Label: "P99.9 latency", IsDiluted: true,
		Topic: AboutLatency, Unit: Micros, Quantile: 0.999, Span: Series, Selectors: byWorkload, Common: true,
		Compare:       Comparison{Scale: coarse, Resolution: 1000},
		Description:   "99.9th percentile latency",
		OverStretches: Averaged,
	})
	P9999 = define(Info{
		Name: "p99.99", Label: "P99.99 latency", IsDiluted: true,
		Topic: AboutLatency, Unit: Micros, Quantile: 0.9999, Span: Series, Selectors: byWorkload,
		Description:   "99.99th percentile latency",
		OverStretches: Averaged,
	})
	MaxLatency = define(Info{
		Name: "max", Label: "maximum latency",
		Topic: AboutLatency, Unit: Micros, Quantile: 1, Span: Series, Selectors: byWorkload, Common: true,
	})
)

// Errors and redirections.
var (
	_ = heading("Errors and redirections")

	ErrorsRate = define(Info{
		Name: "errors.rate", Label: "error rate", IsDiluted: true,
		Topic: AboutErrors, Unit: Share, Span: Series, Selectors: []string{"kind", "workload"}, Common: true,
		Description:   "share of operations that failed or never completed",
		OverStretches: Averaged,
	})
	ErrorsCount = define(Info{
		Name: "errors.count", Label: "failed operations",
		Topic: AboutErrors, Span: Series, Selectors: []string{"kind", "workload"}, Common: true,
		Description:   "failed operations, optionally filtered by an error kind such as CLUSTERDOWN",
		OverStretches: Summed,
	})
	WorkloadsFailing = define(Info{
		Name: "workloads.failing", Label: "failing workloads",
		Topic: AboutErrors, Span: Series,
		Description: "workloads in which most operations fail",
	})
	Unanswered = define(Info{
		Name: "unanswered", Label: "unanswered operations",
		Topic: AboutOverload, Selectors: byWorkload,
	})
	CrossSlotCount = define(Info{
		Name: "crossslot.count", Label: "operations rejected with CROSSSLOT",
		Topic:         AboutRedirects,
		OverStretches: Summed,
	})
	MovedCount = define(Info{
		Name: "moved.count", Label: "MOVED replies",
		Topic: AboutRedirects, Span: Series, Selectors: byWorkload, Common: true,
		OverStretches: Summed,
	})
	AskCount = define(Info{
		Name: "ask.count", Label: "ASK replies",
		Topic: AboutRedirects, Span: Series, Selectors: byWorkload,
		OverStretches: Summed,
	})
	TryAgainCount = define(Info{
		Name: "tryagain.count", Label: "TRYAGAIN replies",
		Topic: AboutRedirects, Span: Series, Selectors: byWorkload,
		OverStretches: Summed,
	})
)

// Nodes and network.
var (
	_ = heading("Nodes and network")

	CPU = define(Info{
		Name: "cpu", Label: "CPU of the busiest node",
		Topic: AboutNodeCPU, Unit: Share, Span: Series, IsUtilization: true, Common: true, OverStretches: Sustained,
		Description: "main-thread utilization of the busiest primary or replica, over the run or after the last " +
			"step or event, whichever is higher",
	})
	NodeUtilization = define(Info{
		Name: "node.utilization", Label: "CPU",
		Topic: AboutNodeCPU, Unit: Share, Span: Counted, Selectors: byNode, RequiredSelector: "node",
		IsUtilization: true,
		Description:   "a node's main-thread utilization, including time blocked on disk I/O",
	})
	NodeUtilizationMax = define(Info{
		Name: "node.utilization.max", Label: "CPU of the busiest primary",
		Topic: AboutNodeCPU, Unit: Share, Span: Counted, IsUtilization: true, Common: true, Compare: inPoints,
		Description: "main-thread utilization of the busiest primary",
	})
	NodeUtilizationMean = define(Info{
		Name: "node.utilization.mean", Label: "mean CPU of the primaries",
		Topic: AboutNodeCPU, Unit: Share, Span: Counted, IsUtilization: true, Common: true,
		Description: "mean main-thread utilization across primaries",
	})
	NodeUtilizationMin = define(Info{
		Name: "node.utilization.min", Label: "main-thread utilization of the least busy primary",
		Topic: AboutNodeCPU, Unit: Share, Span: Counted, IsUtilization: true,
	})
	IOThreadsUtilization = define(Info{
		Name: "io_threads.utilization", Label: "CPU of the I/O threads",
		Topic: AboutIOThreads, Unit: Share, Span: Counted, IsUtilization: true, Compare: inPoints,
		Description: "I/O thread utilization of the busiest node",
	})
	ReplicaUtilizationMax = define(Info{
		Name: "replica.utilization.max", Label: "CPU of the busiest replica",
		Topic: AboutReplicas, Unit: Share, Span: Counted, IsUtilization: true, Common: true, Compare: inPoints,
		Description: "main-thread utilization of the busiest replica",
	})
	ReplicaUtilizationMean = define(Info{
		Name: "replica.utilization.mean", Label: "mean main-thread utilization across replicas",
		Topic: AboutReplicas, Unit: Share, Span: Counted, IsUtilization: true,
	})
	NodeCommands = define(Info{
		Name: "node.commands", Label: "commands executed per second by a node",
		Topic: AboutBalance, Unit: PerSecond, Span: Counted, Selectors: byNode, RequiredSelector: "node",
	})
	NodeShareMax = define(Info{
		Name: "node.share.max", Label: "share of all commands executed by the busiest node",
		Topic: AboutBalance, Unit: Share, Span: Counted,
	})
	NodeMaxOverMean = define(Info{
		Name: "node.max_over_mean", Label: "ratio of the busiest primary's command count to the mean across primaries",
		Topic: AboutBalance, Span: Counted, Common: true,
	})
	NodesUsed = define(Info{
		Name: "nodes.used", Label: "primaries that executed at least one command",
		Topic: AboutBalance, Span: Counted, HigherIsBetter: true,
	})
	NICUtilizationMax = define(Info{
		Name: "nic.utilization.max", Label: "use of the busiest link",
		Topic: AboutBandwidth, Unit: Share, Span: Counted, IsUtilization: true, Common: true,
		Description: "bandwidth utilization of the busiest NIC",
	})
	NICBaselineLoadMax = define(Info{
		Name: "nic.baseline_load.max", Label: "bandwidth in use",
		Topic: AboutBandwidth, Unit: Share, Span: Counted, IsUtilization: true, MayExceedWhole: true, Compare: inPoints,
		Description: "traffic of the busiest NIC as a share of network.node_bandwidth; above 100%, it uses up " +
			"burst credit; with credit, bursts are averaged over their interval",
	})
	CoresUtilizationMax = define(Info{
		Name: "cores.utilization.max", Label: "CPU of the busiest machine",
		Topic: AboutCores, Unit: Share, Span: Counted, IsUtilization: true, Compare: inPoints,
		Description: "utilization of the cores of the busiest machine, by all threads",
	})
	CoresWaitMax = define(Info{
		Name: "cores.wait.max", Label: "largest share of time that a main thread lost to other threads on its machine",
		Topic: AboutCores, Unit: Share,
	})
	CPULimitUtilizationMax = define(Info{
		Name: "cpu_limit.utilization.max", Label: "CPU limit in use",
		Topic: AboutCPULimit, Unit: Share, Span: Counted, IsUtilization: true, Compare: inPoints,
		Description: "largest share of node.cpu_limit that a node used",
	})
	ThrottledPeriods = define(Info{
		Name: "throttled.periods", Label: "throttled periods",
		Topic: AboutThrottling, Unit: Share, Span: Counted, Common: true,
		Description: "share of CFS periods in which the most throttled node ran out of quota (nr_throttled / " +
			"nr_periods)",
	})
	ThrottledTime = define(Info{
		Name: "throttled.time", Label: "time throttled",
		Topic: AboutThrottling, Unit: Share, Span: Counted,
		Description: "share of time for which the CPU limit stopped the most throttled node",
	})
	BytesOut = define(Info{
		Name: "bytes.out", Label: "total bytes per second sent by all nodes",
		Topic: AboutTraffic, Unit: BytesPerSecond, Span: Counted,
	})
	BytesCrossZone = define(Info{
		Name: "bytes.cross_zone", Label: "bytes per second sent between availability zones",
		Topic: AboutTraffic, Unit: BytesPerSecond, Span: WholeRun,
		Description: "bytes per second sent between availability zones, including the warm-up; bursts are averaged " +
			"over their interval",
	})
	BytesCrossZoneClients = define(Info{
		Name: "bytes.cross_zone.clients", Label: "cross-zone traffic of clients",
		Topic: AboutTraffic, Unit: BytesPerSecond, Span: WholeRun,
		Description: "the part of bytes.cross_zone that clients and proxies send or receive, which excludes " +
			"replication",
	})
)

// Hot slots and keys.
var (
	_ = heading("Hot slots and keys")

	SlotsUsed = define(Info{
		Name: "slots.used", Label: "slots that received at least one command",
		Topic: AboutSlots, HigherIsBetter: true,
	})
	SlotShareMax = define(Info{
		Name: "slot.share.max", Label: "share of the hottest slot",
		Topic: AboutSlots, Unit: Share, Common: true,
		Description: "share of all commands that go to the hottest slot",
	})
	SlotCPUShareMax = define(Info{
		Name: "slot.cpu_share.max", Label: "share of total execution time spent on the most expensive slot",
		Topic: AboutSlots, Unit: Share,
	})
	SlotKeysMax = define(Info{
		Name: "slot.keys.max", Label: "keys in the largest slot at the end of the run",
		Topic:        AboutSlots,
		NeedsAllKeys: true,
	})
	SlotKeysMedian = define(Info{
		Name: "slot.keys.median", Label: "median number of keys per non-empty slot",
		Topic:        AboutSlots,
		NeedsAllKeys: true,
	})
	KeyShareMax = define(Info{
		Name: "key.share.max", Label: "share of the hottest key",
		Topic: AboutKeys, Unit: Share, Common: true,
		Description: "largest share of any node's commands that go to a single key, measured while the node owns " +
			"the key's slot",
	})
)

// Stale reads and lost writes.
var (
	_ = heading("Stale reads and lost writes")

	StaleRate = define(Info{
		Name: "stale.rate", Label: "stale reads",
		Topic: AboutStaleness, Selectors: byWorkload, Unit: Share, Span: Counted, Common: true,
		Description:  "share of key reads that returned a stale value",
		NeedsAllKeys: true,
	})
	StaleCount = define(Info{
		Name: "stale.count", Label: "key reads that returned a stale value",
		Topic: AboutStaleness, Selectors: byWorkload, Span: Counted,
		NeedsAllKeys:  true,
		OverStretches: Summed,
	})
	StaleAge = define(Info{
		Name: "stale.age", Label: "mean age of the stale values that were read",
		Topic: AboutStaleness, Selectors: byWorkload, Unit: Micros, Span: Counted,
		NeedsAllKeys: true,
	})
	StaleAgeMax = define(Info{
		Name: "stale.age.max", Label: "age of the stalest read",
		Topic: AboutStaleness, Selectors: byWorkload, Unit: Micros, Span: Counted,
		Description:  "age of the oldest stale value that was read, from a cache or from a node",
		NeedsAllKeys: true,
	})
	LostWrites = define(Info{
		Name: "lost_writes", Label: "lost writes",
		Topic: AboutDataLoss, Span: Cumulative, Common: true,
		Description: "acknowledged writes that were lost, in the cluster or in a client's buffer",
	})
	LostKeys = define(Info{
		Name: "lost_keys", Label: "keys with lost writes",
		Topic: AboutDataLoss, Span: Cumulative,
		NeedsAllKeys: true,
	})
	CounterLost = define(Info{
		Name: "counter.lost", Label: "lost increments",
		Topic: AboutDataLoss, Span: Cumulative, Selectors: byWorkload,
		Description: "acknowledged increments missing from the counter",
	})
)

// Work and size.
var (
	_ = heading("Work and size")

	CommandsCount = define(Info{
		Name: "commands.count", Label: "total commands executed by all nodes",
		Topic: AboutOverhead, Span: Counted,
		OverStretches: Summed,
	})
	CommandsPerOp = define(Info{
		Name: "commands_per_op", Label: "commands per operation",
		Topic: AboutOverhead, Selectors: byWorkload,
	})
	CommandsPerRead = define(Info{
		Name: "commands_per_read", Label: "commands per read",
		Topic: AboutOverhead, Selectors: byWorkload,
	})
	CommandsPerWrite = define(Info{
		Name: "commands_per_write", Label: "commands per write",
		Topic: AboutOverhead, Selectors: byWorkload,
	})
	RoundTripsPerOp = define(Info{
		Name: "round_trips_per_op", Label: "sequential round trips per operation",
		Topic: AboutOverhead,
	})
	BytesPerOp = define(Info{
		Name: "bytes_per_op", Label: "traffic per operation",
		Topic: AboutOverhead, Unit: Bytes, Compare: Comparison{Scale: coarse, Resolution: 100},
		Description: "request and reply bytes per operation; unknown if many operations fail",
	})
	StoredKeys = define(Info{
		Name: "stored_keys", Label: "stored keys",
		Topic: AboutOverhead, Compare: Comparison{Scale: inventory, Resolution: 1000},
		Description: "keys stored on primaries at the end of the run, including hot-key copies and counter shards",
	})
	Machines = define(Info{
		Name: "machines", Label: "machines",
		Topic: AboutOverhead, Span: WholeRun, Compare: Comparison{Scale: inventory},
		Description: "number of machines that host nodes",
	})
	Cost = define(Info{
		Name: "cost", Label: "monthly cost",
		Topic: AboutCost, Span: WholeRun,
		Description: "monthly cost in the currency of the prices: nodes, plus cross-zone transfer if it has a price",
	})
)

// Clients and proxies.
var (
	_ = heading("Clients and proxies")

	TopologyRequests = define(Info{
		Name: "topology.requests", Label: "topology requests",
		Topic: AboutRefresh, Unit: PerSecond, Span: Counted, Selectors: byNode,
		Description: "topology requests (such as CLUSTER SLOTS) per second, summed over all nodes",
	})
	TopologyRequestsMax = define(Info{
		Name: "topology.requests.max", Label: "highest rate of topology requests on any node",
		Topic: AboutRefresh, Unit: PerSecond, Span: Counted,
	})
	TopologyNodes = define(Info{
		Name: "topology.nodes", Label: "nodes that received topology requests",
		Topic: AboutRefresh, Span: Counted,
	})
	TopologyUtilizationMax = define(Info{
		Name: "topology.utilization.max", Label: "highest share of any node's CPU spent on topology requests",
		Topic: AboutRefresh, Unit: Share, Span: Counted, IsUtilization: true,
	})
	TopologyUtilizationMean = define(Info{
		Name: "topology.utilization.mean", Label: "mean share of node CPU spent on topology requests",
		Topic: AboutRefresh, Unit: Share, Span: Counted, IsUtilization: true,
	})
	ClientUtilization = define(Info{
		Name: "client.utilization", Label: "CPU of the clients",
		Topic: AboutClients, Unit: Share, IsUtilization: true, Compare: inPoints,
		Description: "CPU utilization of the client processes; if workloads have their own, that of the busiest group",
	})
	ProxyConnections = define(Info{
		Name: "proxy.connections", Label: "highest number of connections from the proxy to any one node",
		Topic: AboutProxy,
	})
	ProxyUtilizationMax = define(Info{
		Name: "proxy.utilization.max", Label: "CPU of the busiest proxy",
		Topic: AboutProxy, Unit: Share, IsUtilization: true, Compare: inPoints,
		Description: "utilization of the busiest proxy worker",
	})
	ProxyUtilizationMean = define(Info{
		Name: "proxy.utilization.mean", Label: "mean utilization across proxy workers",
		Topic: AboutProxy, Unit: Share, IsUtilization: true,
	})
	ClientPoolWaits = define(Info{
		Name: "client.pool_waits", Label: "pool exhaustion",
		Topic: AboutClients, Unit: Share, Span: Counted, Compare: inPoints,
		Description: "share of commands that found no free connection",
	})
	ClientConnects = define(Info{
		Name: "client.connects", Label: "connection attempts per second",
		Topic: AboutClients, Unit: PerSecond, Span: Series,
	})
	ConnectionsMax = define(Info{
		Name: "connections.max", Label: "connections per node",
		Topic: AboutClients, Compare: Comparison{Scale: coarse, Resolution: 50},
		Description: "most client connections on any node at the end of the run; requires client.connections or " +
			"node.maxclients",
	})
	ClientConnections = define(Info{
		Name: "client.connections", Label: "peak number of connections in the client pools",
		Topic: AboutClients, Span: WholeRun,
	})
	LatencyClient = define(Info{
		Name: "latency.client", Label: "mean time per operation spent in the client",
		Topic: AboutClients, Unit: Micros,
		Description: "mean time per operation spent in the client, on CPU or waiting for a connection",
	})
	LatencyNetwork = define(Info{
		Name: "latency.network", Label: "mean time per operation spent on the network",
		Topic: AboutClients, Unit: Micros,
	})
	LatencyQueue = define(Info{
		Name: "latency.queue", Label: "mean time per operation spent waiting for the node's main thread",
		Topic: AboutClients, Unit: Micros,
	})
	LatencyExecution = define(Info{
		Name: "latency.execution", Label: "mean time per operation spent executing commands",
		Topic: AboutClients, Unit: Micros,
	})
	LatencyRedirect = define(Info{
		Name: "latency.redirect", Label: "mean time per operation spent on redirects and retries",
		Topic: AboutClients, Unit: Micros,
	})
	LatencyProxy = define(Info{
		Name: "latency.proxy", Label: "mean time per operation spent in the proxy",
		Topic: AboutClients, Unit: Micros,
	})
	Retries = define(Info{
		Name: "retries", Label: "commands that clients retried",
		Topic: AboutClients, Span: Counted,
		OverStretches: Summed,
	})
	CounterRepeated = define(Info{
		Name: "counter.repeated", Label: "repeated increments",
		Topic: AboutClients, Span: Cumulative, Selectors: byWorkload,
		Description: "increments that were executed again because a client resent them",
	})
	WaitTimeouts = define(Info{
		Name: "wait_timeouts", Label: "writes whose WAIT timed out before enough replicas acknowledged them",
		Topic: AboutClients, Span: Counted,
		OverStretches: Summed,
	})
	SamplerShare = define(Info{
		Name: "sampler.share", Label: "the hottest key's share of traffic",
		Topic: AboutSampler, Unit: Share, Span: WholeRun,
		Description: "the hottest key's share of traffic, as estimated by the client samplers",
	})
	SamplerError = define(Info{
		Name: "sampler.error", Label: "largest error in the estimated traffic share of the samplers' top ten keys",
		Topic: AboutSampler, Unit: Share, Span: WholeRun,
	})
	SamplerRecall = define(Info{
		Name: "sampler.recall", Label: "share of the samplers' top ten keys that really are among the ten hottest",
		Topic: AboutSampler, Unit: Share, Span: WholeRun, HigherIsBetter: true,
	})
)

// Diagnosis.
var (
	_ = heading("Diagnosis")

	Overloaded = define(Info{
		Name: "overloaded", Label: "overload",
		Topic: AboutOverload,
		Description: "1 if latency, a backlog or the lag of a replica keeps growing, clients give up waiting, or " +
			"the cluster stops serving requests; otherwise 0",
	})
	Findings = define(Info{
		Name: "findings", Label: "findings",
		Topic: AboutDiagnosis, Span: WholeRun, Selectors: []string{"rule", "subject"},
		Description: "number of diagnostics other than plain facts, or of those with a rule or subject",
	})
)

// Failover.
var (
	_ = heading("Failover")

	FailoverPFail = define(Info{
		Name: "failover.pfail", Label: "time from the fault until the first node flags the failed node as PFAIL",
		Topic: AboutFailover, Unit: Micros, Span: WholeRun, Selectors: byEvent,
	})
	FailoverQuorum = define(Info{
		Name:  "failover.quorum",
		Label: "time from the fault until a majority of primaries flag the failed node as PFAIL",
		Topic: AboutFailover, Unit: Micros, Span: WholeRun, Selectors: byEvent,
	})
	FailoverFail = define(Info{
		Name: "failover.fail", Label: "time from the fault until the first node marks the failed node as FAIL",
		Topic: AboutFailover, Unit: Micros, Span: WholeRun, Selectors: byEvent,
	})
	FailoverScheduled = define(Info{
		Name: "failover.scheduled", Label: "time from the fault until a replica schedules an election",
		Topic: AboutFailover, Unit: Micros, Span: WholeRun, Selectors: byEvent,
	})
	FailoverElection = define(Info{
		Name: "failover.election", Label: "time from the fault until a replica starts an election",
		Topic: AboutFailover, Unit: Micros, Span: WholeRun, Selectors: byEvent,
	})
	FailoverPromoted = define(Info{
		Name: "failover.promoted", Label: "time until promotion",
		Topic: AboutFailover, Unit: Micros, Span: WholeRun, Selectors: byEvent,
		Description: "time from the fault until a replica wins the election",
	})
	FailoverConverged = define(Info{
		Name: "failover.converged", Label: "time from the fault until every node knows the new primary",
		Topic: AboutFailover, Unit: Micros, Span: WholeRun, Selectors: byEvent,
	})
	FailoverRecovered = define(Info{
		Name: "failover.recovered", Label: "failover time",
		Topic: AboutOutage, Unit: Micros, Span: WholeRun, Selectors: byEvent, Common: true,
		Description: "time from the fault until all slots are served and every node reports cluster_state:ok; 0 if " +
			"there was no outage",
	})
	OutageSlotSeconds = define(Info{
		Name: "outage.slot_seconds", Label: "seconds of unavailability",
		Topic: AboutOutage, Span: Cumulative, countsSlots: true,
		Description: "seconds of unavailability, summed over all slots",
	})
	OutageSlots = define(Info{
		Name: "outage.slots", Label: "slots that were unavailable at any point in the run",
		Topic: AboutOutage, Span: WholeRun, countsSlots: true,
	})
	OutageLongest = define(Info{
		Name: "outage.longest", Label: "longest outage",
		Topic: AboutOutage, Unit: Micros, Span: WholeRun, Common: true,
		Description: "longest continuous outage of a single slot",
	})
	RecoveryTime = define(Info{
		Name: "recovery_time", Label: "recovery time",
		Topic: AboutOutage, Unit: Micros, Span: WholeRun,
		Description: "time from a fault until every slot is served, and operations and flushes no longer fail or " +
			`wait over 1 s; the longest of separate outages, or "never" if the run ends during one`,
	})
	Elections = define(Info{
		Name: "elections", Label: "elections started",
		Topic: AboutControl, Span: Series,
	})
	ElectionsWon = define(Info{
		Name: "elections.won", Label: "elections won",
		Topic: AboutControl, Span: Series,
	})
	Promotions = define(Info{
		Name: "promotions", Label: "replicas promoted to primary",
		Topic: AboutControl, Span: Series, Common: true,
		Description: "replicas promoted to primary, by election or manually",
	})
	VotesDenied = define(Info{
		Name: "votes.denied", Label: "failover votes that were denied",
		Topic: AboutControl, Span: Series, Selectors: []string{"reason"},
	})
	TimelineCount = define(Info{
		Name: "timeline.count", Label: "number of timeline events",
		Topic: AboutControl, Span: Series, Selectors: byTimeline,
		Description: "number of timeline events, optionally filtered by a kind such as pfail",
	})
	TimelineFirst = define(Info{
		Name: "timeline.first", Label: "time until the event",
		Topic: AboutControl, Unit: Micros, Span: WholeRun, Selectors: byTimeline, RequiredSelector: "kind",
		Description: "time from a scenario event (by default the earliest) to the first timeline event of the " +
			"given kind",
	})
	TimelineLast = define(Info{
		Name: "timeline.last", Label: "time until the final event",
		Topic: AboutControl, Unit: Micros, Span: WholeRun, Selectors: byTimeline, RequiredSelector: "kind",
		Description: "time from a scenario event (by default the earliest) to the last timeline event of the given " +
			"kind",
	})
	TimelineGapMax = define(Info{
		Name:  "timeline.gap.max",
		Label: "longest interval between consecutive timeline events of the given kind on one node",
		Topic: AboutControl, Unit: Micros, Span: WholeRun, Selectors: byTimeline, RequiredSelector: "kind",
	})
	PrimariesDown = define(Info{
		Name: "primaries.down", Label: "slot owners that are down at the end of the run",
		Topic: AboutControl,
	})
	NodesClusterDown = define(Info{
		Name: "nodes.cluster_down", Label: "nodes that see the cluster down",
		Topic:       AboutControl,
		Description: "nodes that report cluster_state:fail at the end of the run",
	})
)

// Replication.
var (
	_ = heading("Replication")

	FullResyncs = define(Info{
		Name: "full_resyncs", Label: "full resyncs",
		Topic: AboutControl, Span: Series, Common: true,
		Description: "full resynchronizations",
	})
	PartialResyncs = define(Info{
		Name: "partial_resyncs", Label: "partial resynchronizations",
		Topic: AboutControl, Span: Series,
	})
	ReplicationLagMax = define(Info{
		Name: "replication.lag.max", Label: "replication lag",
		Topic: AboutReplicas, Unit: Bytes, Common: true, Compare: Comparison{Scale: coarse, Resolution: 1e6},
		Description: "maximum replication lag in bytes, sampled 256 times per run",
	})
)

// Cluster bus.
var (
	_ = heading("Cluster bus")

	BusBytes = define(Info{
		Name: "bus.bytes", Label: "cluster bus bytes per second sent by a node",
		Topic: AboutBus, Unit: BytesPerSecond, Span: Counted, Selectors: byNode,
		Description: "cluster bus bytes per second sent by a node; the mean across nodes if none is selected",
	})
	BusMessages = define(Info{
		Name: "bus.messages", Label: "cluster bus messages per second sent by a node",
		Topic: AboutBus, Unit: PerSecond, Span: Counted, Selectors: byNode,
		Description: "cluster bus messages per second sent by a node; the mean across nodes if none is selected",
	})
	BusMessageBytes = define(Info{
		Name: "bus.message_bytes", Label: "mean size of a cluster bus message",
		Topic: AboutBus, Unit: Bytes, Span: Counted,
	})
	BusQueueMax = define(Info{
		Name: "bus.queue.max", Label: "peak send buffer size of any cluster bus link",
		Topic: AboutBus, Unit: Bytes, Span: Counted, Selectors: byNode,
	})
	BusConnects = define(Info{
		Name: "bus.connects", Label: "cluster bus connection attempts per second",
		Topic: AboutBus, Unit: PerSecond, Span: Counted, Selectors: byNode,
		Description: "cluster bus connection attempts per second, summed over all nodes",
	})
	BusUtilizationMax = define(Info{
		Name: "bus.utilization.max", Label: "highest share of any node's CPU spent on the cluster bus",
		Topic: AboutBus, Unit: Share, IsUtilization: true,
	})
	BusUtilizationMean = define(Info{
		Name: "bus.utilization.mean", Label: "mean share of node CPU spent on the cluster bus",
		Topic: AboutBus, Unit: Share, IsUtilization: true,
	})
)

// Slot migration.
var (
	_ = heading("Slot migration")

	MigrationDuration = define(Info{
		Name: "migration.duration", Label: "migration time",
		Topic: AboutMigration, Unit: Micros, Span: WholeRun, Selectors: byEvent, Common: true,
		Compare:       Comparison{Scale: coarse},
		Description:   `duration of a slot migration; "never" if it fails`,
		OverStretches: Recorded,
	})
	MigrationSlots = define(Info{
		Name: "migration.slots", Label: "migrated slots",
		Topic: AboutMigration, Span: Cumulative, Selectors: byEvent,
		OverStretches: Recorded,
	})
	MigrationKeys = define(Info{
		Name: "migration.keys", Label: "migrated keys",
		Topic: AboutMigration, Span: Cumulative, Selectors: byEvent,
		OverStretches: Recorded,
	})
	MigrationBytes = define(Info{
		Name: "migration.bytes", Label: "bytes of migrated values",
		Topic: AboutMigration, Unit: Bytes, Span: Cumulative, Selectors: byEvent,
		OverStretches: Recorded,
	})
	MigrationRoundTrips = define(Info{
		Name: "migration.round_trips", Label: "round trips made by the migration tool and by MIGRATE",
		Topic: AboutMigration, Span: Cumulative, Selectors: []string{"event", "command"},
		OverStretches: Recorded,
	})
	MigrationFailed = define(Info{
		Name: "migration.failed", Label: "failed migrations",
		Topic: AboutMigration, Span: Cumulative, Selectors: byEvent,
		Description: "slot migrations that failed or never started",
	})
	MigrationBlockSource = define(Info{
		Name: "migration.block.source", Label: "longest time that a migration blocked the source",
		Topic: AboutMigration, Unit: Micros, Span: WholeRun, Selectors: byEvent,
	})
	MigrationBlockTarget = define(Info{
		Name: "migration.block.target", Label: "longest time that a migration blocked the target",
		Topic: AboutMigration, Unit: Micros, Span: WholeRun,
	})
	MigrationPause = define(Info{
		Name: "migration.pause", Label: "longest write pause of an atomic slot migration",
		Topic: AboutMigration, Unit: Micros, Span: WholeRun, Selectors: byEvent,
		OverStretches: Recorded,
	})
	MigrationBufferMax = define(Info{
		Name: "migration.buffer.max", Label: "peak size of the writes buffered during an atomic slot migration",
		Topic: AboutMigration, Unit: Bytes, Span: WholeRun, Selectors: byEvent,
	})
	MigrationRetries = define(Info{
		Name: "migration.retries", Label: "migrations that the target retried",
		Topic: AboutMigration, Span: Cumulative, Selectors: byEvent,
	})
	SlotsOpen = define(Info{
		Name: "slots.open", Label: "open slots",
		Topic:         AboutSlots,
		Description:   "open slots (migrating or importing) at the end of the run",
		OverStretches: Final,
	})
	NodeSlots = define(Info{
		Name: "node.slots", Label: "slots that a node owns at the end of the run",
		TakesEitherBound: true,
		Topic:            AboutSlots, Selectors: byNode, RequiredSelector: "node",
		OverStretches: Final,
	})
	NodeSlotsMax = define(Info{
		Name: "node.slots.max", Label: "highest number of slots owned by any primary at the end of the run",
		Topic:         AboutSlots,
		OverStretches: Final,
	})
	NodeSlotsMin = define(Info{
		Name: "node.slots.min", Label: "fewest slots on a primary",
		Description:      "lowest number of slots owned by any primary at the end of the run",
		TakesEitherBound: true,
		Topic:            AboutSlots,
		OverStretches:    Final,
	})
	SlotsUncovered = define(Info{
		Name: "slots.uncovered", Label: "slots that no node serves at the end of the run",
		Topic: AboutSlots,
	})
	KeysDuplicated = define(Info{
		Name:          "keys.duplicated",
		Label:         "keys in migrated slots that exist on more than one primary at the end of the run",
		Topic:         AboutKeys,
		OverStretches: Final,
	})
	KeysStranded = define(Info{
		Name:          "keys.stranded",
		Label:         "keys in migrated slots that exist only on the wrong primary at the end of the run",
		Topic:         AboutKeys,
		OverStretches: Final,
	})
	KeysMissing = define(Info{
		Name: "keys.missing", Label: "missing keys",
		Topic: AboutKeys, Selectors: []string{"reason"},
		Description: "keys that are not on any running node at the end of the run, excluding deleted, evicted and " +
			"expired keys",
		NeedsAllKeys: true,
	})
	KeysWiped = define(Info{
		Name: "keys.wiped", Label: "wiped keys",
		Topic: AboutKeys, Span: WholeRun,
		Description: "keys whose purpose requires that they are kept, but that FLUSHALL deleted, their shard came " +
			"back without or a repair left behind, even if they were written again; " +
			"excludes the last writes before a failover",
	})
	KeysWithoutExpiry = define(Info{
		Name: "keys.without_expiry", Label: "keys that should have a TTL but were left without one",
		Topic: AboutKeys, Span: Cumulative,
		NeedsAllKeys: true,
	})
)

// Caching and buffering.
var (
	_ = heading("Caching and buffering")

	Misses = define(Info{
		Name: "misses", Label: "reads of keys that do not exist",
		Topic: AboutCaching, Span: Counted,
		Description:   "reads of keys that do not exist (keyspace_misses)",
		NeedsAllKeys:  true,
		OverStretches: Summed,
	})
	HitRate = define(Info{
		Name: "hit_rate", Label: "hit ratio",
		Topic: AboutCaching, Unit: Share, Span: Counted, HigherIsBetter: true, Compare: inPoints,
		Description:   "hit ratio of the nodes: the share of key reads that find the key",
		NeedsAllKeys:  true,
		OverStretches: Averaged,
	})
	CacheHitRate = define(Info{
		Name: "cache.hit_rate", Label: "local cache hit ratio",
		Topic: AboutCaching, Unit: Share, Selectors: byWorkload, HigherIsBetter: true, Common: true, Compare: inPoints,
		Description:  "hit ratio of the local caches, in which each key of an MGET counts as one read",
		NeedsAllKeys: true,
	})
	CacheHits = define(Info{
		Name: "cache.hits", Label: "reads served by the local caches",
		Topic: AboutCaching, Span: Counted, Selectors: byWorkload, HigherIsBetter: true,
		NeedsAllKeys:  true,
		OverStretches: Summed,
	})
	CacheKeys = define(Info{
		Name: "cache.keys", Label: "entries in all local caches",
		Topic:        AboutCaching,
		Description:  "entries at which the local caches settle, including expired ones that have not been replaced",
		NeedsAllKeys: true,
	})
	CacheBytes = define(Info{
		Name: "cache.bytes", Label: "local cache size",
		Topic: AboutCaching, Unit: Bytes, Compare: Comparison{Scale: coarse, Resolution: 1e6},
		Description:  "size at which the local caches of all processes settle",
		NeedsAllKeys: true,
	})
	RefusedRate = define(Info{
		Name: "refused.rate", Label: "refused operations",
		Topic: AboutCaching, Unit: Share, Span: Counted, Selectors: byWorkload,
		Description:  "share of operations that clients refuse because of reject_locally",
		NeedsAllKeys: true,
	})
	CoalescedCount = define(Info{
		Name: "coalesced.count", Label: "reads that shared the result of an identical read in flight",
		Topic: AboutCaching, Span: Counted, Selectors: byWorkload,
		Description:   "reads that shared the result of an identical read in flight (request coalescing)",
		NeedsAllKeys:  true,
		OverStretches: Summed,
	})
	BufferAgeMax = define(Info{
		Name: "buffer.age.max", Label: "longest time that a client buffered an acknowledged write",
		Topic: AboutCaching, Unit: Micros, Span: WholeRun,
	})
	BufferLost = define(Info{
		Name: "buffer.lost", Label: "lost buffered writes",
		Topic: AboutCaching, Span: Cumulative,
		Description: "buffered writes lost in a client crash, or in a flush that failed or was never answered",
	})
	BufferPending = define(Info{
		Name: "buffer.pending", Label: "buffered writes that are still in the clients when the run ends",
		Topic: AboutCaching,
	})
	TrackingKeys = define(Info{
		Name: "tracking.keys", Label: "keys in the tracking tables of all nodes at the end of the run",
		Topic:        AboutCaching,
		NeedsAllKeys: true,
	})
	TrackingItems = define(Info{
		Name: "tracking.items", Label: "tracked pairs of key and client",
		Topic:        AboutCaching,
		Description:  "(key, client) pairs in the tracking tables at the end of the run (tracking_total_items)",
		NeedsAllKeys: true,
	})
	Invalidations = define(Info{
		Name: "invalidations", Label: "invalidation messages per second",
		Topic: AboutCaching, Unit: PerSecond, Span: WholeRun,
		Description:  "invalidation messages per second, including the warm-up",
		NeedsAllKeys: true,
	})
)

// Pub/Sub.
var (
	_ = heading("Pub/Sub")

	PubSubDelivered = define(Info{
		Name: "pubsub.delivered", Label: "messages per second that subscribers read",
		Topic: AboutPubSub, Unit: PerSecond, HigherIsBetter: true,
		Description: "messages per second that subscribers read, summed over all subscribers",
	})
	PubSubP50 = define(Info{
		Name: "pubsub.p50", Label: "median time from publishing a message until a subscriber reads it",
		Topic: AboutPubSub, Unit: Micros,
	})
	PubSubP99 = define(Info{
		Name: "pubsub.p99", Label: "P99 message delivery",
		Topic: AboutPubSub, Unit: Micros, Compare: Comparison{Scale: coarse},
		Description: "99th percentile of that delivery latency",
	})
	PubSubMax = define(Info{
		Name: "pubsub.max", Label: "longest delivery latency",
		Topic: AboutPubSub, Unit: Micros,
	})
	PubSubLost = define(Info{
		Name: "pubsub.lost", Label: "undelivered messages",
		Topic: AboutPubSub, Span: Cumulative,
		Description:   "published messages that never reach a subscriber, counted once for each subscriber",
		OverStretches: Summed,
	})
	PubSubLossRate = define(Info{
		Name: "pubsub.loss_rate", Label: "lost messages",
		Topic: AboutPubSub, Unit: Share, Span: WholeRun,
		Description: "the same, as a share of all messages, warm-up included",
	})
	PubSubBacklog = define(Info{
		Name: "pubsub.backlog", Label: "messages still on their way to a subscriber at the end of the run",
		Topic: AboutPubSub,
	})
	PubSubDisconnected = define(Info{
		Name: "pubsub.disconnected", Label: "subscriber connections closed by client-output-buffer-limit",
		Topic: AboutPubSub, Span: Cumulative,
	})
)

// Origin database.
var (
	_ = heading("Origin database")

	OriginRate = define(Info{
		Name: "origin.rate", Label: "database reads",
		Topic: AboutOrigin, Unit: PerSecond, Span: Series,
		Description:  "reads per second on the origin database behind the cache",
		NeedsAllKeys: true,
	})
	OriginPeak = define(Info{
		Name: "origin.peak", Label: "peak database reads",
		Topic: AboutOrigin, Unit: PerSecond,
		Description:  "reads per second on the origin database in its busiest time bucket",
		NeedsAllKeys: true,
	})
	OriginUtilization = define(Info{
		Name: "origin.utilization", Label: "database utilization",
		Topic: AboutOrigin, Unit: Share, IsUtilization: true, Compare: inPoints,
		Description:  "utilization of the origin database",
		NeedsAllKeys: true,
	})
	OriginMean = define(Info{
		Name: "origin.mean", Label: "mean latency of the origin database",
		Topic: AboutOrigin, Unit: Micros,
		Description:  "mean latency of the origin database, including queueing",
		NeedsAllKeys: true,
	})
	OriginP99 = define(Info{
		Name: "origin.p99", Label: "99th percentile latency of the origin database",
		Topic: AboutOrigin, Unit: Micros,
		NeedsAllKeys: true,
	})
	OriginMax = define(Info{
		Name: "origin.max", Label: "maximum latency of the origin database",
		Topic: AboutOrigin, Unit: Micros,
		NeedsAllKeys: true,
	})
)

// Memory.
var (
	_ = heading("Memory")

	MemoryMax = define(Info{
		Name: "memory.max", Label: "memory of the fullest primary",
		Topic: AboutMemory, Unit: Bytes, Span: Counted, Common: true,
		Description: "memory used for keys on the fullest primary within 24 hours, as projected, or as measured at " +
			"the end of a window; requires maxmemory",
		OverStretches: Final,
	})
	MemoryUtilizationMax = define(Info{
		Name: "memory.utilization.max", Label: "memory in use",
		Topic: AboutMemory, Unit: Share, Span: Counted, MayExceedWhole: true, Compare: inPoints,
		Description:   "memory.max as a share of maxmemory",
		OverStretches: Final,
	})
	MemoryTimeToFull = define(Info{
		Name: "memory.time_to_full", Label: "time until memory is full",
		Topic: AboutMemory, Unit: Micros, Span: WholeRun, HigherIsBetter: true,
		Description:   `time until data that cannot be evicted fills a primary, as projected; "never" if it fits`,
		OverStretches: Final,
	})
	MemoryNeeded = define(Info{
		Name: "memory.needed", Label: "memory needed",
		Topic: AboutMemory, Unit: Share, Span: WholeRun, MayExceedWhole: true,
		Description: "memory that the keys of the fullest primary need within 24 hours if none is evicted, as a " +
			"share of maxmemory; above 100% they do not fit",
		OverStretches: Final,
	})
	EvictedKeys = define(Info{
		Name: "evicted_keys", Label: "evicted keys",
		Topic: AboutKeys, Span: Counted, Common: true, Compare: Comparison{Scale: coarse, Resolution: 100},
		OverStretches: Summed,
	})
	EvictedNeeded = define(Info{
		Name: "evicted_keys.needed", Label: "evicted keys that must be kept",
		Topic: AboutKeys, Span: WholeRun,
		Description: "evicted keys whose purpose requires that they are kept: in the run or, if that is more, " +
			"those that cannot fit within 24 hours",
	})
	LFUCounterMax = define(Info{
		Name: "lfu.counter.max", Label: "highest LFU access counter at the end of the run",
		Topic:        AboutKeys,
		NeedsAllKeys: true,
	})
	ListLengthMax = define(Info{
		Name: "list.length.max", Label: "peak length of the longest list",
		Topic: AboutKeys, Span: WholeRun,
		NeedsAllKeys: true,
	})
	ListEvicted = define(Info{
		Name: "list.evicted", Label: "evicted elements",
		Topic: AboutKeys, Span: Counted,
		Description:   "list elements lost to eviction; not included in lost_writes",
		OverStretches: Summed,
	})
	MemoryCOWMax = define(Info{
		Name: "memory.cow.max", Label: "copy-on-write memory",
		Topic: AboutBuffers, Unit: Bytes, Span: WholeRun, Compare: Comparison{Scale: coarse, Resolution: 1e6},
		Description:  "peak copy-on-write memory on any node while a forked child was running",
		NeedsAllKeys: true,
	})
	MemoryContainerMax = define(Info{
		Name: "memory.container.max", Label: "container memory",
		Topic: AboutContainer, Unit: Share, Span: WholeRun, MayExceedWhole: true,
		Description: "data, node.resident_excess and copy-on-write memory on the fullest node, as a share of " +
			"memory_limit or the node type's memory; with node.save or AOF rewrites, it includes the next snapshot " +
			"even if the run ends before that",
	})
	OutputBuffersMax = define(Info{
		Name: "output_buffers.max", Label: "output buffers",
		Topic: AboutBuffers, Unit: Bytes, Span: WholeRun, Compare: Comparison{Scale: coarse, Resolution: 1e6},
		Description: "peak total size of the client output buffers on any node",
	})
	OutputBuffersGrowing = define(Info{
		Name: "output_buffers.growing", Label: "growing output buffers",
		Topic: AboutBuffers, Span: WholeRun,
		Description: "nodes whose client output buffers are still growing at the end of the run",
	})
	OutputBuffersDisconnected = define(Info{
		Name: "output_buffers.disconnected", Label: "clients disconnected by client-output-buffer-limit",
		Topic: AboutBuffers, Span: Counted,
	})
)

// Batch jobs and job queues.
var (
	_ = heading("Batch jobs and job queues")

	JobDuration = define(Info{
		Name: "job.duration", Label: "job time",
		Topic: AboutJobs, Unit: Micros, Span: WholeRun, Selectors: byWorkload,
		Compare:       Comparison{Scale: coarse, Resolution: 10_000},
		Description:   "time that the longest burst of a batch job takes, until its last reply",
		OverStretches: Recorded,
	})
	QueueThroughput = define(Info{
		Name: "queue.throughput", Label: "jobs per second that consumers take",
		Topic: AboutQueues, Unit: PerSecond, Span: Series, Selectors: byWorkload, HigherIsBetter: true,
	})
	QueueOffered = define(Info{
		Name: "queue.offered", Label: "jobs per second that producers add",
		Topic: AboutQueues, Unit: PerSecond, Span: Series, Selectors: byWorkload,
		Description: "jobs per second that producers add, counted once for each group or reader that must take them",
	})
	QueueDropped = define(Info{
		Name: "queue.dropped", Label: "dropped jobs",
		Topic: AboutQueues, Selectors: byWorkload,
		Description:   "jobs that are trimmed or deleted before a consumer takes them",
		OverStretches: Summed,
	})
	QueueDepthMean = define(Info{
		Name: "queue.depth.mean", Label: "mean number of jobs that wait for a consumer",
		Topic: AboutQueues, Selectors: byWorkload,
	})
	QueueDepthMax = define(Info{
		Name: "queue.depth.max", Label: "peak backlog",
		Topic: AboutQueues, Selectors: byWorkload,
		Description: "peak number of waiting jobs in the queues of one workload",
	})
	QueueWaitMean = define(Info{
		Name: "queue.wait.mean", Label: "mean queue wait",
		Topic: AboutQueues, Unit: Micros, Selectors: byWorkload,
		Description: "mean time from adding a job until a consumer takes it or the run ends",
	})
	QueueWaitP50 = define(Info{
		Name: "queue.wait.p50", Label: "median queue wait", IsDiluted: true,
		Topic: AboutQueues, Unit: Micros, Span: Series, Selectors: byWorkload,
		Description: "median of that wait",
	})
	QueueWaitP99 = define(Info{
		Name: "queue.wait.p99", Label: "P99 queue wait", IsDiluted: true,
		Topic: AboutQueues, Unit: Micros, Span: Series, Selectors: byWorkload, Common: true,
		Compare:     Comparison{Scale: coarse, Resolution: 10_000},
		Description: "99th percentile of the time that a job waits for a consumer",
	})
	QueueWaitMax = define(Info{
		Name: "queue.wait.max", Label: "longest queue wait",
		Topic: AboutQueues, Unit: Micros, Span: Series, Selectors: byWorkload,
		Description: "longest such wait",
	})
	ConsumersUtilization = define(Info{
		Name: "consumers.utilization", Label: "consumer utilization",
		Topic: AboutQueues, Unit: Share, Selectors: byWorkload, IsUtilization: true, Compare: inPoints,
		Description: "share of time that consumers spend processing jobs",
	})
	ConsumersErrors = define(Info{
		Name: "consumers.errors", Label: "failed requests of consumers",
		Topic: AboutQueues, Selectors: byWorkload,
		Description: "failed requests of consumers, each followed by a pause of 1 s",
	})
)

// Measurements that serve only to rank strategies. Each is the highest value of any node.
var (
	BusiestNode = defineUnlisted(Info{
		Name: "busiest-node", Label: "CPU of the busiest node", Unit: Share, IsUtilization: true,
	})
	LongestStall = defineUnlisted(Info{Name: "longest-stall", Label: "longest stall", Unit: Micros})
	LongestBusy  = defineUnlisted(Info{Name: "longest-busy", Label: "longest busy period", Unit: Micros})
)
