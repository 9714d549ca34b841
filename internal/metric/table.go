package metric

// This file is the table of metrics. Lists show them in this order.

// Headings under which lists show the metrics.
const (
	throughputGroup  = "Throughput and latency"
	errorGroup       = "Errors and redirections"
	nodeGroup        = "Nodes and network"
	hotSpotGroup     = "Hot slots and keys"
	consistencyGroup = "Stale reads and lost writes"
	workGroup        = "Work and size"
	clientGroup      = "Clients and proxies"
	diagnosisGroup   = "Diagnosis"
	failoverGroup    = "Failover"
	replicationGroup = "Replication"
	busGroup         = "Cluster bus"
	migrationGroup   = "Slot migration"
	cachingGroup     = "Caching and buffering"
	pubSubGroup      = "Pub/Sub"
	originGroup      = "Origin database"
	memoryGroup      = "Memory"
	jobGroup         = "Batch jobs and job queues"
)

// Selector sets shared by several metrics.
var (
	byWorkload = []string{"workload"}
	byNode     = []string{"node"}
	byEvent    = []string{"event"}
	byTimeline = []string{"kind", "node", "reason", "event"}
)

// Throughput and latency.
var (
	Throughput = define(throughputGroup, Info{
		Name: "throughput", Label: "throughput",
		Topic: AboutThroughput, Unit: PerSecond, CountsOperations: true, Span: Series, Selectors: byWorkload,
		HigherIsBetter: true, Common: true, Compare: Comparison{Rank: 8},
		Description: "successful operations per second",
	})
	OfferedLoad = define(throughputGroup, Info{
		Name: "offered_load", Label: "offered load",
		Topic: AboutThroughput, Unit: PerSecond, CountsOperations: true, Span: Series, Selectors: byWorkload,
		Compare:     neutral,
		Description: "offered load: operations per second started by open-loop workloads and batch jobs",
	})
	Work = define(throughputGroup, Info{
		Name: "work", Label: "useful work per second",
		Topic: AboutThroughput, Unit: PerSecond, Selectors: byWorkload, HigherIsBetter: true, Compare: otherStatistic,
		Description: "useful work per second: keys and elements read or written, or jobs taken; misses, retries " +
			"and polls do not count",
	})
	MeanLatency = define(throughputGroup, Info{
		Name: "mean", Label: "mean latency",
		Topic: AboutLatency, Unit: Micros, Span: Series, Selectors: byWorkload, Common: true, Compare: otherStatistic,
	})
	P50 = define(throughputGroup, Info{
		Name: "p50", Label: "median latency",
		Topic: AboutLatency, Unit: Micros, Quantile: 0.5, Span: Series, Selectors: byWorkload, Common: true,
		Compare:     Comparison{Rank: 28},
		Description: "50th percentile (median) latency",
	})
	P90 = define(throughputGroup, Info{
		Name: "p90", Label: "P90 latency",
		Topic: AboutLatency, Unit: Micros, Quantile: 0.9, Span: Series, Selectors: byWorkload, Compare: otherStatistic,
		Description: "90th percentile latency",
	})
	P95 = define(throughputGroup, Info{
		Name: "p95", Label: "P95 latency",
		Topic: AboutLatency, Unit: Micros, Quantile: 0.95, Span: Series, Selectors: byWorkload, Compare: otherStatistic,
		Description: "95th percentile latency",
	})
	P99 = define(throughputGroup, Info{
		Name: "p99", Label: "P99 latency",
		Topic: AboutLatency, Unit: Micros, Quantile: 0.99, Span: Series, Selectors: byWorkload, Common: true,
		Compare:     Comparison{Rank: 10, Scale: tail},
		Description: "99th percentile latency",
	})
	P999 = define(throughputGroup, Info{
		Name: "p99.9", Label: "P99.9 latency",
		Topic: AboutLatency, Unit: Micros, Quantile: 0.999, Span: Series, Selectors: byWorkload, Common: true,
		Compare:     Comparison{Rank: 29, Scale: coarse, Resolution: 1000},
		Description: "99.9th percentile latency",
	})
	P9999 = define(throughputGroup, Info{
		Name: "p99.99", Label: "P99.99 latency",
		Topic: AboutLatency, Unit: Micros, Quantile: 0.9999, Span: Series, Selectors: byWorkload,
		Compare:     otherStatistic,
		Description: "99.99th percentile latency",
	})
	MaxLatency = define(throughputGroup, Info{
		Name: "max", Label: "maximum latency",
		Topic: AboutLatency, Unit: Micros, Quantile: 1, Span: Series, Selectors: byWorkload, Common: true,
		Compare: otherStatistic,
	})
)

// Errors and redirections.
var (
	ErrorsRate = define(errorGroup, Info{
		Name: "errors.rate", Label: "error rate",
		Topic: AboutErrors, Unit: Share, Span: Series, Selectors: []string{"kind", "workload"}, Common: true,
		Compare:     Comparison{Rank: 7},
		Description: "share of operations that failed or never completed",
	})
	ErrorsCount = define(errorGroup, Info{
		Name: "errors.count", Label: "failed operations",
		Topic: AboutErrors, Span: Series, Selectors: []string{"kind", "workload"}, Common: true,
		Compare:     otherStatistic,
		Description: "failed operations, optionally filtered by an error kind such as CLUSTERDOWN",
	})
	WorkloadsFailing = define(errorGroup, Info{
		Name: "workloads.failing", Label: "failing workloads",
		Topic: AboutErrors, Span: Series, Compare: otherStatistic,
		Description: "workloads in which most operations fail",
	})
	Unanswered = define(errorGroup, Info{
		Name: "unanswered", Label: "operations that never completed",
		Topic: AboutOverload, Selectors: byWorkload, Compare: otherStatistic,
	})
	CrossSlotCount = define(errorGroup, Info{
		Name: "crossslot.count", Label: "operations rejected with CROSSSLOT",
		Topic: AboutRedirects, Compare: otherStatistic,
	})
	MovedCount = define(errorGroup, Info{
		Name: "moved.count", Label: "MOVED replies",
		Topic: AboutRedirects, Span: Series, Selectors: byWorkload, Common: true, Compare: partOfLatency,
	})
	AskCount = define(errorGroup, Info{
		Name: "ask.count", Label: "ASK replies",
		Topic: AboutRedirects, Span: Series, Selectors: byWorkload, Compare: partOfLatency,
	})
	TryAgainCount = define(errorGroup, Info{
		Name: "tryagain.count", Label: "TRYAGAIN replies",
		Topic: AboutRedirects, Span: Series, Selectors: byWorkload, Compare: partOfLatency,
	})
)

// Nodes and network.
var (
	NodeUtilization = define(nodeGroup, Info{
		Name: "node.utilization", Label: "CPU",
		Topic: AboutNodeCPU, Unit: Share, Selectors: byNode, RequiredSelector: "node", IsUtilization: true,
		Compare:     otherStatistic,
		Description: "a node's main-thread utilization, including time blocked on disk I/O",
	})
	NodeUtilizationMax = define(nodeGroup, Info{
		Name: "node.utilization.max", Label: "CPU of the busiest primary",
		Topic: AboutNodeCPU, Unit: Share, IsUtilization: true, Common: true, Compare: inPoints(15),
		Description: "main-thread utilization of the busiest primary",
	})
	NodeUtilizationMean = define(nodeGroup, Info{
		Name: "node.utilization.mean", Label: "mean CPU of the primaries",
		Topic: AboutNodeCPU, Unit: Share, IsUtilization: true, Common: true, Compare: otherStatistic,
		Description: "mean main-thread utilization across primaries",
	})
	NodeUtilizationMin = define(nodeGroup, Info{
		Name: "node.utilization.min", Label: "main-thread utilization of the least busy primary",
		Topic: AboutNodeCPU, Unit: Share, IsUtilization: true, Compare: otherStatistic,
	})
	IOThreadsUtilization = define(nodeGroup, Info{
		Name: "io_threads.utilization", Label: "CPU of the I/O threads",
		Topic: AboutIOThreads, Unit: Share, IsUtilization: true, Compare: inPoints(17),
		Description: "I/O thread utilization of the busiest node",
	})
	ReplicaUtilizationMax = define(nodeGroup, Info{
		Name: "replica.utilization.max", Label: "CPU of the busiest replica",
		Topic: AboutReplicas, Unit: Share, IsUtilization: true, Common: true, Compare: inPoints(16),
		Description: "main-thread utilization of the busiest replica",
	})
	ReplicaUtilizationMean = define(nodeGroup, Info{
		Name: "replica.utilization.mean", Label: "mean main-thread utilization across replicas",
		Topic: AboutReplicas, Unit: Share, IsUtilization: true, Compare: otherStatistic,
	})
	NodeCommands = define(nodeGroup, Info{
		Name: "node.commands", Label: "commands executed per second by a node",
		Topic: AboutBalance, Unit: PerSecond, Selectors: byNode, RequiredSelector: "node", Compare: partOfCPU,
	})
	NodeShareMax = define(nodeGroup, Info{
		Name: "node.share.max", Label: "share of all commands executed by the busiest node",
		Topic: AboutBalance, Unit: Share, Compare: leftToDiagnosis,
	})
	NodeMaxOverMean = define(nodeGroup, Info{
		Name: "node.max_over_mean", Label: "ratio of the busiest primary's command count to the mean across primaries",
		Topic: AboutBalance, Common: true, Compare: leftToDiagnosis,
	})
	NodesUsed = define(nodeGroup, Info{
		Name: "nodes.used", Label: "primaries that executed at least one command",
		Topic: AboutBalance, HigherIsBetter: true, Compare: neutral,
	})
	NICUtilizationMax = define(nodeGroup, Info{
		Name: "nic.utilization.max", Label: "use of the busiest link",
		Topic: AboutBandwidth, Unit: Share, IsUtilization: true, Common: true, Compare: otherStatistic,
		Description: "bandwidth utilization of the busiest NIC",
	})
	NICBaselineLoadMax = define(nodeGroup, Info{
		Name: "nic.baseline_load.max", Label: "bandwidth in use",
		Topic: AboutBandwidth, Unit: Share, IsUtilization: true, MayExceedWhole: true, Compare: inPoints(22),
		Description: "traffic of the busiest NIC as a share of network.node_bandwidth; above 100%, it uses up " +
			"burst credit; with credit, bursts are averaged over their interval",
	})
	CoresUtilizationMax = define(nodeGroup, Info{
		Name: "cores.utilization.max", Label: "CPU of the busiest machine",
		Topic: AboutCores, Unit: Share, IsUtilization: true, Compare: inPoints(18),
		Description: "utilization of the cores of the busiest machine, by all threads",
	})
	CoresWaitMax = define(nodeGroup, Info{
		Name: "cores.wait.max", Label: "largest share of time that a main thread lost to other threads on its machine",
		Topic: AboutCores, Unit: Share, Compare: partOfLatency,
	})
	CPULimitUtilizationMax = define(nodeGroup, Info{
		Name: "cpu_limit.utilization.max", Label: "CPU limit in use",
		Topic: AboutCPULimit, Unit: Share, IsUtilization: true, Compare: inPoints(19),
		Description: "largest share of node.cpu_limit that a node used",
	})
	ThrottledPeriods = define(nodeGroup, Info{
		Name: "throttled.periods", Label: "throttled periods",
		Topic: AboutThrottling, Unit: Share, Common: true, Compare: partOfLatency,
		Description: "share of CFS periods in which the most throttled node ran out of quota (nr_throttled / " +
			"nr_periods)",
	})
	ThrottledTime = define(nodeGroup, Info{
		Name: "throttled.time", Label: "time throttled",
		Topic: AboutThrottling, Unit: Share, Compare: partOfLatency,
		Description: "share of time for which the CPU limit stopped the most throttled node",
	})
	BytesOut = define(nodeGroup, Info{
		Name: "bytes.out", Label: "total bytes per second sent by all nodes",
		Topic: AboutTraffic, Unit: BytesPerSecond, Compare: otherStatistic,
	})
	BytesCrossZone = define(nodeGroup, Info{
		Name: "bytes.cross_zone", Label: "bytes per second sent between availability zones",
		Topic: AboutTraffic, Unit: BytesPerSecond, Span: WholeRun, Compare: partOfCost,
		Description: "bytes per second sent between availability zones, including the warm-up; bursts are averaged " +
			"over their interval",
	})
	BytesCrossZoneClients = define(nodeGroup, Info{
		Name: "bytes.cross_zone.clients", Label: "cross-zone traffic of clients",
		Topic: AboutTraffic, Unit: BytesPerSecond, Span: WholeRun, Compare: partOfCost,
		Description: "the part of bytes.cross_zone that clients and proxies send or receive, which excludes " +
			"replication",
	})
)

// Hot slots and keys.
var (
	SlotsUsed = define(hotSpotGroup, Info{
		Name: "slots.used", Label: "slots that received at least one command",
		Topic: AboutSlots, HigherIsBetter: true, Compare: neutral,
	})
	SlotShareMax = define(hotSpotGroup, Info{
		Name: "slot.share.max", Label: "share of the hottest slot",
		Topic: AboutSlots, Unit: Share, Common: true, Compare: leftToDiagnosis,
		Description: "share of all commands that go to the hottest slot",
	})
	SlotCPUShareMax = define(hotSpotGroup, Info{
		Name: "slot.cpu_share.max", Label: "share of total execution time spent on the most expensive slot",
		Topic: AboutSlots, Unit: Share, Compare: leftToDiagnosis,
	})
	SlotKeysMax = define(hotSpotGroup, Info{
		Name: "slot.keys.max", Label: "keys in the largest slot at the end of the run",
		Topic: AboutSlots, Compare: leftToDiagnosis,
	})
	SlotKeysMedian = define(hotSpotGroup, Info{
		Name: "slot.keys.median", Label: "median number of keys per non-empty slot",
		Topic: AboutSlots, Compare: neutral,
	})
	KeyShareMax = define(hotSpotGroup, Info{
		Name: "key.share.max", Label: "share of the hottest key",
		Topic: AboutKeys, Unit: Share, Common: true, Compare: leftToDiagnosis,
		Description: "largest share of any node's commands that go to a single key, measured while the node owns " +
			"the key's slot",
	})
)

// Stale reads and lost writes.
var (
	StaleRate = define(consistencyGroup, Info{
		Name: "stale.rate", Label: "stale reads",
		Topic: AboutStaleness, Unit: Share, Common: true, Compare: Comparison{Rank: 9},
		Description: "share of key reads that returned a stale value",
	})
	StaleCount = define(consistencyGroup, Info{
		Name: "stale.count", Label: "key reads that returned a stale value",
		Topic: AboutStaleness, Compare: otherStatistic,
	})
	StaleAge = define(consistencyGroup, Info{
		Name: "stale.age", Label: "mean age of the stale values that were read",
		Topic: AboutStaleness, Unit: Micros, Compare: otherStatistic,
	})
	StaleAgeMax = define(consistencyGroup, Info{
		Name: "stale.age.max", Label: "age of the stalest read",
		Topic: AboutStaleness, Unit: Micros, Compare: otherStatistic,
		Description: "age of the oldest stale value read from a local cache",
	})
	LostWrites = define(consistencyGroup, Info{
		Name: "lost_writes", Label: "lost writes",
		Topic: AboutDataLoss, Span: Cumulative, Common: true, Compare: Comparison{Rank: 1},
		Description: "acknowledged writes that were lost, in the cluster or in a client's buffer",
	})
	LostKeys = define(consistencyGroup, Info{
		Name: "lost_keys", Label: "keys with lost writes",
		Topic: AboutDataLoss, Span: Cumulative, Compare: otherStatistic,
	})
	CounterLost = define(consistencyGroup, Info{
		Name: "counter.lost", Label: "lost increments",
		Topic: AboutDataLoss, Span: Cumulative, Selectors: byWorkload, Compare: otherStatistic,
		Description: "acknowledged increments missing from the counter",
	})
)

// Work and size.
var (
	CommandsCount = define(workGroup, Info{
		Name: "commands.count", Label: "total commands executed by all nodes",
		Topic: AboutOverhead, Compare: partOfCPU,
	})
	CommandsPerOp = define(workGroup, Info{
		Name: "commands_per_op", Label: "commands per operation",
		Topic: AboutOverhead, Selectors: byWorkload, Compare: partOfCPU,
	})
	CommandsPerRead = define(workGroup, Info{
		Name: "commands_per_read", Label: "commands per read",
		Topic: AboutOverhead, Selectors: byWorkload, Compare: partOfCPU,
	})
	CommandsPerWrite = define(workGroup, Info{
		Name: "commands_per_write", Label: "commands per write",
		Topic: AboutOverhead, Selectors: byWorkload, Compare: partOfCPU,
	})
	RoundTripsPerOp = define(workGroup, Info{
		Name: "round_trips_per_op", Label: "sequential round trips per operation",
		Topic: AboutOverhead, Compare: partOfLatency,
	})
	BytesPerOp = define(workGroup, Info{
		Name: "bytes_per_op", Label: "traffic per operation",
		Topic: AboutOverhead, Unit: Bytes, Compare: Comparison{Rank: 35, Scale: coarse, Resolution: 100},
		Description: "request and reply bytes per operation; unknown if many operations fail",
	})
	StoredKeys = define(workGroup, Info{
		Name: "stored_keys", Label: "stored keys",
		Topic: AboutOverhead, Compare: Comparison{Rank: 34, Scale: inventory, Resolution: 1000},
		Description: "keys stored on primaries at the end of the run, including hot-key copies and counter shards",
	})
	Machines = define(workGroup, Info{
		Name: "machines", Label: "machines",
		Topic: AboutOverhead, Span: WholeRun, Compare: Comparison{Rank: 40, Scale: inventory},
		Description: "number of machines that host nodes",
	})
	Cost = define(workGroup, Info{
		Name: "cost", Label: "monthly cost",
		Topic: AboutCost, Span: WholeRun, Compare: Comparison{Rank: 11},
		Description: "monthly cost in the currency of the prices: nodes, plus cross-zone transfer if it has a price",
	})
)

// Clients and proxies.
var (
	TopologyRequests = define(clientGroup, Info{
		Name: "topology.requests", Label: "topology requests",
		Topic: AboutRefresh, Unit: PerSecond, Selectors: byNode, Compare: partOfCPU,
		Description: "topology requests (such as CLUSTER SLOTS) per second, summed over all nodes",
	})
	TopologyRequestsMax = define(clientGroup, Info{
		Name: "topology.requests.max", Label: "highest rate of topology requests on any node",
		Topic: AboutRefresh, Unit: PerSecond, Compare: partOfCPU,
	})
	TopologyNodes = define(clientGroup, Info{
		Name: "topology.nodes", Label: "nodes that received topology requests",
		Topic: AboutRefresh, Compare: partOfCPU,
	})
	TopologyUtilizationMax = define(clientGroup, Info{
		Name: "topology.utilization.max", Label: "highest share of any node's CPU spent on topology requests",
		Topic: AboutRefresh, Unit: Share, IsUtilization: true, Compare: partOfCPU,
	})
	TopologyUtilizationMean = define(clientGroup, Info{
		Name: "topology.utilization.mean", Label: "mean share of node CPU spent on topology requests",
		Topic: AboutRefresh, Unit: Share, IsUtilization: true, Compare: partOfCPU,
	})
	ClientUtilization = define(clientGroup, Info{
		Name: "client.utilization", Label: "CPU of the clients",
		Topic: AboutClients, Unit: Share, IsUtilization: true, Compare: inPoints(20),
		Description: "CPU utilization of the client processes",
	})
	ProxyConnections = define(clientGroup, Info{
		Name: "proxy.connections", Label: "highest number of connections from the proxy to any one node",
		Topic: AboutProxy, Compare: otherStatistic,
	})
	ProxyUtilizationMax = define(clientGroup, Info{
		Name: "proxy.utilization.max", Label: "CPU of the busiest proxy",
		Topic: AboutProxy, Unit: Share, IsUtilization: true, Compare: inPoints(21),
		Description: "utilization of the busiest proxy worker",
	})
	ProxyUtilizationMean = define(clientGroup, Info{
		Name: "proxy.utilization.mean", Label: "mean utilization across proxy workers",
		Topic: AboutProxy, Unit: Share, IsUtilization: true, Compare: otherStatistic,
	})
	ClientPoolWaits = define(clientGroup, Info{
		Name: "client.pool_waits", Label: "waits for a connection",
		Topic: AboutClients, Unit: Share, Compare: inPoints(24),
		Description: "share of commands that waited for a free connection",
	})
	ClientConnects = define(clientGroup, Info{
		Name: "client.connects", Label: "connection attempts per second",
		Topic: AboutClients, Unit: PerSecond, Span: Series, Compare: partOfCPU,
	})
	ConnectionsMax = define(clientGroup, Info{
		Name: "connections.max", Label: "connections per node",
		Topic: AboutClients, Compare: Comparison{Rank: 23, Scale: coarse, Resolution: 50},
		Description: "most client connections on any node at the end of the run; requires client.connections or " +
			"node.maxclients",
	})
	ClientConnections = define(clientGroup, Info{
		Name: "client.connections", Label: "peak number of connections in the client pools",
		Topic: AboutClients, Span: WholeRun, Compare: otherStatistic,
	})
	LatencyClient = define(clientGroup, Info{
		Name: "latency.client", Label: "mean time per operation spent in the client",
		Topic: AboutClients, Unit: Micros, Compare: partOfLatency,
		Description: "mean time per operation spent in the client, on CPU or waiting for a connection",
	})
	LatencyNetwork = define(clientGroup, Info{
		Name: "latency.network", Label: "mean time per operation spent on the network",
		Topic: AboutClients, Unit: Micros, Compare: partOfLatency,
	})
	LatencyQueue = define(clientGroup, Info{
		Name: "latency.queue", Label: "mean time per operation spent waiting for the node's main thread",
		Topic: AboutClients, Unit: Micros, Compare: partOfLatency,
	})
	LatencyExecution = define(clientGroup, Info{
		Name: "latency.execution", Label: "mean time per operation spent executing commands",
		Topic: AboutClients, Unit: Micros, Compare: partOfLatency,
	})
	LatencyRedirect = define(clientGroup, Info{
		Name: "latency.redirect", Label: "mean time per operation spent on redirects and retries",
		Topic: AboutClients, Unit: Micros, Compare: partOfLatency,
	})
	LatencyProxy = define(clientGroup, Info{
		Name: "latency.proxy", Label: "mean time per operation spent in the proxy",
		Topic: AboutClients, Unit: Micros, Compare: partOfLatency,
	})
	Retries = define(clientGroup, Info{
		Name: "retries", Label: "commands that clients retried",
		Topic: AboutClients, Compare: partOfLatency,
	})
	CounterRepeated = define(clientGroup, Info{
		Name: "counter.repeated", Label: "repeated increments",
		Topic: AboutClients, Span: Cumulative, Selectors: byWorkload, Compare: partOfLatency,
		Description: "increments that were executed again because a client resent them",
	})
	WaitTimeouts = define(clientGroup, Info{
		Name: "wait_timeouts", Label: "writes whose WAIT timed out before enough replicas acknowledged them",
		Topic: AboutClients, Compare: partOfLatency,
	})
	SamplerShare = define(clientGroup, Info{
		Name: "sampler.share", Label: "the hottest key's share of traffic",
		Topic: AboutSampler, Unit: Share, Span: WholeRun, Compare: neutral,
		Description: "the hottest key's share of traffic, as estimated by the client samplers",
	})
	SamplerError = define(clientGroup, Info{
		Name: "sampler.error", Label: "largest error in the estimated traffic share of the samplers' top ten keys",
		Topic: AboutSampler, Unit: Share, Span: WholeRun, Compare: neutral,
	})
	SamplerRecall = define(clientGroup, Info{
		Name: "sampler.recall", Label: "share of the samplers' top ten keys that really are among the ten hottest",
		Topic: AboutSampler, Unit: Share, Span: WholeRun, HigherIsBetter: true, Compare: neutral,
	})
)

// Diagnosis.
var (
	Overloaded = define(diagnosisGroup, Info{
		Name: "overloaded", Label: "overload",
		Topic: AboutOverload, Compare: partOfLatency,
		Description: "1 if latency or a write queue keeps growing, clients give up waiting, or the cluster stops " +
			"serving requests; otherwise 0",
	})
	Findings = define(diagnosisGroup, Info{
		Name: "findings", Label: "findings",
		Topic: AboutDiagnosis, Span: WholeRun, Selectors: []string{"rule", "subject"}, Compare: leftToDiagnosis,
		Description: "number of diagnostics other than plain facts, or of those with a rule or subject",
	})
)

// Failover.
var (
	FailoverPFail = define(failoverGroup, Info{
		Name: "failover.pfail", Label: "time from the fault until the first node flags the failed node as PFAIL",
		Topic: AboutFailover, Unit: Micros, Span: WholeRun, Selectors: byEvent, Compare: partOfDuration,
	})
	FailoverQuorum = define(failoverGroup, Info{
		Name:  "failover.quorum",
		Label: "time from the fault until a majority of primaries flag the failed node as PFAIL",
		Topic: AboutFailover, Unit: Micros, Span: WholeRun, Selectors: byEvent, Compare: partOfDuration,
	})
	FailoverFail = define(failoverGroup, Info{
		Name: "failover.fail", Label: "time from the fault until the first node marks the failed node as FAIL",
		Topic: AboutFailover, Unit: Micros, Span: WholeRun, Selectors: byEvent, Compare: partOfDuration,
	})
	FailoverScheduled = define(failoverGroup, Info{
		Name: "failover.scheduled", Label: "time from the fault until a replica schedules an election",
		Topic: AboutFailover, Unit: Micros, Span: WholeRun, Selectors: byEvent, Compare: partOfDuration,
	})
	FailoverElection = define(failoverGroup, Info{
		Name: "failover.election", Label: "time from the fault until a replica starts an election",
		Topic: AboutFailover, Unit: Micros, Span: WholeRun, Selectors: byEvent, Compare: partOfDuration,
	})
	FailoverPromoted = define(failoverGroup, Info{
		Name: "failover.promoted", Label: "time until promotion",
		Topic: AboutFailover, Unit: Micros, Span: WholeRun, Selectors: byEvent, Compare: partOfDuration,
		Description: "time from the fault until a replica wins the election",
	})
	FailoverConverged = define(failoverGroup, Info{
		Name: "failover.converged", Label: "time from the fault until every node knows the new primary",
		Topic: AboutFailover, Unit: Micros, Span: WholeRun, Selectors: byEvent, Compare: partOfDuration,
	})
	FailoverRecovered = define(failoverGroup, Info{
		Name: "failover.recovered", Label: "failover time",
		Topic: AboutOutage, Unit: Micros, Span: WholeRun, Selectors: byEvent, Common: true, Compare: otherStatistic,
		Description: "time from the fault until all slots are served and every node reports cluster_state:ok; 0 if " +
			"there was no outage",
	})
	OutageSlotSeconds = define(failoverGroup, Info{
		Name: "outage.slot_seconds", Label: "seconds of unavailability",
		Topic: AboutOutage, Span: Cumulative, countsSlots: true, Compare: otherStatistic,
		Description: "seconds of unavailability, summed over all slots",
	})
	OutageSlots = define(failoverGroup, Info{
		Name: "outage.slots", Label: "slots that were unavailable at any point in the run",
		Topic: AboutOutage, Span: WholeRun, countsSlots: true, Compare: otherStatistic,
	})
	OutageLongest = define(failoverGroup, Info{
		Name: "outage.longest", Label: "longest outage",
		Topic: AboutOutage, Unit: Micros, Span: WholeRun, Common: true, Compare: Comparison{Rank: 5},
		Description: "longest continuous outage of a single slot",
	})
	RecoveryTime = define(failoverGroup, Info{
		Name: "recovery_time", Label: "recovery time",
		Topic: AboutOutage, Unit: Micros, Span: WholeRun, Compare: otherStatistic,
		Description: "time from a fault until every slot is served, and operations and flushes no longer fail or " +
			`wait over 1 s; the longest of separate outages, or "never" if the run ends during one`,
	})
	Elections = define(failoverGroup, Info{
		Name: "elections", Label: "elections started",
		Topic: AboutControl, Span: Series, Compare: partOfDuration,
	})
	ElectionsWon = define(failoverGroup, Info{
		Name: "elections.won", Label: "elections won",
		Topic: AboutControl, Span: Series, Compare: partOfDuration,
	})
	Promotions = define(failoverGroup, Info{
		Name: "promotions", Label: "replicas promoted to primary",
		Topic: AboutControl, Span: Series, Common: true, Compare: partOfDuration,
		Description: "replicas promoted to primary, by election or manually",
	})
	VotesDenied = define(failoverGroup, Info{
		Name: "votes.denied", Label: "failover votes that were denied",
		Topic: AboutControl, Span: Series, Selectors: []string{"reason"}, Compare: partOfDuration,
	})
	TimelineCount = define(failoverGroup, Info{
		Name: "timeline.count", Label: "number of timeline events",
		Topic: AboutControl, Span: Series, Selectors: byTimeline, Compare: neutral,
		Description: "number of timeline events, optionally filtered by a kind such as pfail",
	})
	TimelineFirst = define(failoverGroup, Info{
		Name: "timeline.first", Label: "time until the event",
		Topic: AboutControl, Unit: Micros, Span: WholeRun, Selectors: byTimeline, RequiredSelector: "kind",
		Compare: neutral,
		Description: "time from a scenario event (by default the earliest) to the first timeline event of the " +
			"given kind",
	})
	TimelineLast = define(failoverGroup, Info{
		Name: "timeline.last", Label: "time until the final event",
		Topic: AboutControl, Unit: Micros, Span: WholeRun, Selectors: byTimeline, RequiredSelector: "kind",
		Compare: neutral,
		Description: "time from a scenario event (by default the earliest) to the last timeline event of the given " +
			"kind",
	})
	TimelineGapMax = define(failoverGroup, Info{
		Name:  "timeline.gap.max",
		Label: "longest interval between consecutive timeline events of the given kind on one node",
		Topic: AboutControl, Unit: Micros, Span: WholeRun, Selectors: byTimeline, RequiredSelector: "kind",
		Compare: neutral,
	})
	PrimariesDown = define(failoverGroup, Info{
		Name: "primaries.down", Label: "slot owners that are down at the end of the run",
		Topic: AboutControl, Compare: partOfDuration,
	})
	NodesClusterDown = define(failoverGroup, Info{
		Name: "nodes.cluster_down", Label: "nodes that see the cluster down",
		Topic: AboutControl, Compare: partOfDuration,
		Description: "nodes that report cluster_state:fail at the end of the run",
	})
)

// Replication.
var (
	FullResyncs = define(replicationGroup, Info{
		Name: "full_resyncs", Label: "full resyncs",
		Topic: AboutControl, Span: Series, Common: true, Compare: partOfDuration,
		Description: "full resynchronizations",
	})
	PartialResyncs = define(replicationGroup, Info{
		Name: "partial_resyncs", Label: "partial resynchronizations",
		Topic: AboutControl, Span: Series, Compare: partOfDuration,
	})
	ReplicationLagMax = define(replicationGroup, Info{
		Name: "replication.lag.max", Label: "replication lag",
		Topic: AboutReplicas, Unit: Bytes, Common: true, Compare: Comparison{Rank: 36, Scale: coarse, Resolution: 1e6},
		Description: "maximum replication lag in bytes, sampled 256 times per run",
	})
)

// Cluster bus.
var (
	BusBytes = define(busGroup, Info{
		Name: "bus.bytes", Label: "cluster bus bytes per second sent by a node",
		Topic: AboutBus, Unit: BytesPerSecond, Selectors: byNode, Compare: partOfCPU,
		Description: "cluster bus bytes per second sent by a node; the mean across nodes if none is selected",
	})
	BusMessages = define(busGroup, Info{
		Name: "bus.messages", Label: "cluster bus messages per second sent by a node",
		Topic: AboutBus, Unit: PerSecond, Selectors: byNode, Compare: partOfCPU,
		Description: "cluster bus messages per second sent by a node; the mean across nodes if none is selected",
	})
	BusMessageBytes = define(busGroup, Info{
		Name: "bus.message_bytes", Label: "mean size of a cluster bus message",
		Topic: AboutBus, Unit: Bytes, Compare: partOfCPU,
	})
	BusQueueMax = define(busGroup, Info{
		Name: "bus.queue.max", Label: "peak send buffer size of any cluster bus link",
		Topic: AboutBus, Unit: Bytes, Selectors: byNode, Compare: partOfLatency,
	})
	BusConnects = define(busGroup, Info{
		Name: "bus.connects", Label: "cluster bus connection attempts per second",
		Topic: AboutBus, Unit: PerSecond, Selectors: byNode, Compare: partOfCPU,
		Description: "cluster bus connection attempts per second, summed over all nodes",
	})
	BusUtilizationMax = define(busGroup, Info{
		Name: "bus.utilization.max", Label: "highest share of any node's CPU spent on the cluster bus",
		Topic: AboutBus, Unit: Share, IsUtilization: true, Compare: partOfCPU,
	})
	BusUtilizationMean = define(busGroup, Info{
		Name: "bus.utilization.mean", Label: "mean share of node CPU spent on the cluster bus",
		Topic: AboutBus, Unit: Share, IsUtilization: true, Compare: partOfCPU,
	})
)

// Slot migration.
var (
	MigrationDuration = define(migrationGroup, Info{
		Name: "migration.duration", Label: "migration time",
		Topic: AboutMigration, Unit: Micros, Span: WholeRun, Selectors: byEvent, Common: true,
		Compare:     Comparison{Rank: 32, Scale: coarse},
		Description: `duration of a slot migration; "never" if it does not finish`,
	})
	MigrationSlots = define(migrationGroup, Info{
		Name: "migration.slots", Label: "migrated slots",
		Topic: AboutMigration, Span: Cumulative, Selectors: byEvent, Compare: partOfDuration,
	})
	MigrationKeys = define(migrationGroup, Info{
		Name: "migration.keys", Label: "migrated keys",
		Topic: AboutMigration, Span: Cumulative, Selectors: byEvent, Compare: partOfDuration,
	})
	MigrationBytes = define(migrationGroup, Info{
		Name: "migration.bytes", Label: "bytes of migrated values",
		Topic: AboutMigration, Unit: Bytes, Span: Cumulative, Selectors: byEvent, Compare: partOfDuration,
	})
	MigrationRoundTrips = define(migrationGroup, Info{
		Name: "migration.round_trips", Label: "round trips made by the migration tool and by MIGRATE",
		Topic: AboutMigration, Span: Cumulative, Selectors: []string{"event", "command"}, Compare: partOfDuration,
	})
	MigrationFailed = define(migrationGroup, Info{
		Name: "migration.failed", Label: "failed migrations",
		Topic: AboutMigration, Span: Cumulative, Selectors: byEvent, Compare: Comparison{Rank: 6},
		Description: "slot migrations that failed or never started",
	})
	MigrationBlockSource = define(migrationGroup, Info{
		Name: "migration.block.source", Label: "longest time that a migration blocked the source",
		Topic: AboutMigration, Unit: Micros, Span: WholeRun, Selectors: byEvent, Compare: partOfLatency,
	})
	MigrationBlockTarget = define(migrationGroup, Info{
		Name: "migration.block.target", Label: "longest time that a migration blocked the target",
		Topic: AboutMigration, Unit: Micros, Span: WholeRun, Compare: partOfLatency,
	})
	MigrationPause = define(migrationGroup, Info{
		Name: "migration.pause", Label: "longest write pause of an atomic slot migration",
		Topic: AboutMigration, Unit: Micros, Span: WholeRun, Selectors: byEvent, Compare: partOfLatency,
	})
	MigrationBufferMax = define(migrationGroup, Info{
		Name: "migration.buffer.max", Label: "peak size of the writes buffered during an atomic slot migration",
		Topic: AboutMigration, Unit: Bytes, Span: WholeRun, Selectors: byEvent, Compare: partOfDuration,
	})
	MigrationRetries = define(migrationGroup, Info{
		Name: "migration.retries", Label: "migrations that the target retried",
		Topic: AboutMigration, Span: Cumulative, Selectors: byEvent, Compare: partOfDuration,
	})
	SlotsOpen = define(migrationGroup, Info{
		Name: "slots.open", Label: "open slots",
		Topic: AboutSlots, Compare: leftToDiagnosis,
		Description: "open slots (migrating or importing) at the end of the run",
	})
	NodeSlots = define(migrationGroup, Info{
		Name: "node.slots", Label: "slots that a node owns at the end of the run",
		Topic: AboutSlots, Selectors: byNode, RequiredSelector: "node", Compare: neutral,
	})
	NodeSlotsMax = define(migrationGroup, Info{
		Name: "node.slots.max", Label: "highest number of slots owned by any primary at the end of the run",
		Topic: AboutSlots, Compare: neutral,
	})
	NodeSlotsMin = define(migrationGroup, Info{
		Name: "node.slots.min", Label: "lowest number of slots owned by any primary at the end of the run",
		Topic: AboutSlots, Compare: neutral,
	})
	SlotsUncovered = define(migrationGroup, Info{
		Name: "slots.uncovered", Label: "slots that no node serves at the end of the run",
		Topic: AboutSlots, Compare: partOfDuration,
	})
	KeysDuplicated = define(migrationGroup, Info{
		Name:  "keys.duplicated",
		Label: "keys in migrated slots that exist on more than one primary at the end of the run",
		Topic: AboutKeys, Compare: leftToDiagnosis,
	})
	KeysStranded = define(migrationGroup, Info{
		Name:  "keys.stranded",
		Label: "keys in migrated slots that exist only on the wrong primary at the end of the run",
		Topic: AboutKeys, Compare: leftToDiagnosis,
	})
	KeysMissing = define(migrationGroup, Info{
		Name: "keys.missing", Label: "missing keys",
		Topic: AboutKeys, Selectors: []string{"reason"}, Compare: leftToDiagnosis,
		Description: "keys that are not on any running node at the end of the run, excluding deleted, evicted and " +
			"expired keys",
	})
	KeysWithoutExpiry = define(migrationGroup, Info{
		Name: "keys.without_expiry", Label: "keys that should have a TTL but were left without one",
		Topic: AboutKeys, Span: Cumulative, Compare: neutral,
	})
)

// Caching and buffering.
var (
	Misses = define(cachingGroup, Info{
		Name: "misses", Label: "reads of keys that do not exist",
		Topic: AboutCaching, DependsOnExpiry: true, Compare: otherStatistic,
		Description: "reads of keys that do not exist (keyspace_misses)",
	})
	HitRate = define(cachingGroup, Info{
		Name: "hit_rate", Label: "hit ratio",
		Topic: AboutCaching, Unit: Share, HigherIsBetter: true, DependsOnExpiry: true, Compare: inPoints(25),
		Description: "hit ratio of the nodes: the share of key reads that find the key",
	})
	CacheHitRate = define(cachingGroup, Info{
		Name: "cache.hit_rate", Label: "local cache hit ratio",
		Topic: AboutCaching, Unit: Share, Selectors: byWorkload, HigherIsBetter: true, Common: true,
		Compare:     inPoints(26),
		Description: "hit ratio of the local caches",
	})
	CacheHits = define(cachingGroup, Info{
		Name: "cache.hits", Label: "reads served by the local caches",
		Topic: AboutCaching, Selectors: byWorkload, HigherIsBetter: true, Compare: otherStatistic,
	})
	CacheKeys = define(cachingGroup, Info{
		Name: "cache.keys", Label: "entries in all local caches at the end of the run",
		Topic: AboutCaching, Compare: otherStatistic,
	})
	CacheBytes = define(cachingGroup, Info{
		Name: "cache.bytes", Label: "local cache size",
		Topic: AboutCaching, Unit: Bytes, Compare: Comparison{Rank: 39, Scale: coarse, Resolution: 1e6},
		Description: "size of all local caches at the end of the run",
	})
	RefusedRate = define(cachingGroup, Info{
		Name: "refused.rate", Label: "refused operations",
		Topic: AboutCaching, Unit: Share, Selectors: byWorkload, Compare: neutral,
		Description: "share of operations that clients refuse because of reject_locally",
	})
	CoalescedCount = define(cachingGroup, Info{
		Name: "coalesced.count", Label: "reads that shared the result of an identical read in flight",
		Topic: AboutCaching, Selectors: byWorkload, Compare: neutral,
		Description: "reads that shared the result of an identical read in flight (request coalescing)",
	})
	BufferAgeMax = define(cachingGroup, Info{
		Name: "buffer.age.max", Label: "longest time that a client buffered an acknowledged write",
		Topic: AboutCaching, Unit: Micros, Span: WholeRun, Compare: neutral,
	})
	BufferLost = define(cachingGroup, Info{
		Name: "buffer.lost", Label: "lost buffered writes",
		Topic: AboutCaching, Span: Cumulative, Compare: Comparison{Rank: 2},
		Description: "buffered writes lost in a client crash, or in a flush that failed or was never answered",
	})
	BufferPending = define(cachingGroup, Info{
		Name: "buffer.pending", Label: "buffered writes that are still in the clients when the run ends",
		Topic: AboutCaching, Compare: neutral,
	})
	TrackingKeys = define(cachingGroup, Info{
		Name: "tracking.keys", Label: "keys in the tracking tables of all nodes at the end of the run",
		Topic: AboutCaching, Compare: leftToDiagnosis,
	})
	TrackingItems = define(cachingGroup, Info{
		Name: "tracking.items", Label: "tracked pairs of key and client",
		Topic: AboutCaching, Compare: leftToDiagnosis,
		Description: "(key, client) pairs in the tracking tables at the end of the run (tracking_total_items)",
	})
	Invalidations = define(cachingGroup, Info{
		Name: "invalidations", Label: "invalidation messages per second",
		Topic: AboutCaching, Unit: PerSecond, Span: WholeRun, Compare: partOfCPU,
		Description: "invalidation messages per second, including the warm-up",
	})
)

// Pub/Sub.
var (
	PubSubDelivered = define(pubSubGroup, Info{
		Name: "pubsub.delivered", Label: "messages per second that subscribers read",
		Topic: AboutPubSub, Unit: PerSecond, HigherIsBetter: true, Compare: otherStatistic,
		Description: "messages per second that subscribers read, summed over all subscribers",
	})
	PubSubP50 = define(pubSubGroup, Info{
		Name: "pubsub.p50", Label: "median time from publishing a message until a subscriber reads it",
		Topic: AboutPubSub, Unit: Micros, Compare: otherStatistic,
	})
	PubSubP99 = define(pubSubGroup, Info{
		Name: "pubsub.p99", Label: "P99 message delivery",
		Topic: AboutPubSub, Unit: Micros, Compare: Comparison{Rank: 30, Scale: coarse},
		Description: "99th percentile of that delivery latency",
	})
	PubSubMax = define(pubSubGroup, Info{
		Name: "pubsub.max", Label: "longest delivery latency",
		Topic: AboutPubSub, Unit: Micros, Compare: otherStatistic,
	})
	PubSubLost = define(pubSubGroup, Info{
		Name: "pubsub.lost", Label: "undelivered messages",
		Topic: AboutPubSub, Span: Cumulative, Compare: otherStatistic,
		Description: "published messages that never reach a subscriber, counted once for each subscriber",
	})
	PubSubLossRate = define(pubSubGroup, Info{
		Name: "pubsub.loss_rate", Label: "lost messages",
		Topic: AboutPubSub, Unit: Share, Span: WholeRun, Compare: Comparison{Rank: 4},
		Description: "the same, as a share of all messages, warm-up included",
	})
	PubSubBacklog = define(pubSubGroup, Info{
		Name: "pubsub.backlog", Label: "messages still on their way to a subscriber at the end of the run",
		Topic: AboutPubSub, Compare: otherStatistic,
	})
	PubSubDisconnected = define(pubSubGroup, Info{
		Name: "pubsub.disconnected", Label: "subscriber connections closed by client-output-buffer-limit",
		Topic: AboutPubSub, Span: Cumulative, Compare: partOfLatency,
	})
)

// Origin database.
var (
	OriginRate = define(originGroup, Info{
		Name: "origin.rate", Label: "database reads",
		Topic: AboutOrigin, Unit: PerSecond, Span: Series, Compare: otherStatistic,
		Description: "reads per second on the origin database behind the cache",
	})
	OriginPeak = define(originGroup, Info{
		Name: "origin.peak", Label: "peak database reads",
		Topic: AboutOrigin, Unit: PerSecond, Compare: otherStatistic,
		Description: "reads per second on the origin database in its busiest time bucket",
	})
	OriginUtilization = define(originGroup, Info{
		Name: "origin.utilization", Label: "database utilization",
		Topic: AboutOrigin, Unit: Share, IsUtilization: true, Compare: inPoints(27),
		Description: "utilization of the origin database",
	})
	OriginMean = define(originGroup, Info{
		Name: "origin.mean", Label: "mean latency of the origin database",
		Topic: AboutOrigin, Unit: Micros, Compare: partOfLatency,
		Description: "mean latency of the origin database, including queueing",
	})
	OriginP99 = define(originGroup, Info{
		Name: "origin.p99", Label: "99th percentile latency of the origin database",
		Topic: AboutOrigin, Unit: Micros, Compare: partOfLatency,
	})
	OriginMax = define(originGroup, Info{
		Name: "origin.max", Label: "maximum latency of the origin database",
		Topic: AboutOrigin, Unit: Micros, Compare: partOfLatency,
	})
)

// Memory.
var (
	MemoryMax = define(memoryGroup, Info{
		Name: "memory.max", Label: "memory of the fullest primary",
		Topic: AboutMemory, Unit: Bytes, Common: true, Compare: otherStatistic,
		Description: "memory used for keys on the fullest primary at the end of the run; requires maxmemory",
	})
	MemoryUtilizationMax = define(memoryGroup, Info{
		Name: "memory.utilization.max", Label: "memory in use",
		Topic: AboutMemory, Unit: Share, MayExceedWhole: true, Compare: inPoints(12),
		Description: "memory.max as a share of maxmemory",
	})
	MemoryTimeToFull = define(memoryGroup, Info{
		Name: "memory.time_to_full", Label: "time until memory is full",
		Topic: AboutMemory, Unit: Micros, Span: WholeRun, HigherIsBetter: true, Compare: otherStatistic,
		Description: `time until the first node reaches maxmemory, extrapolated from the run; "never" if the data fits`,
	})
	MemoryNeeded = define(memoryGroup, Info{
		Name: "memory.needed", Label: "memory needed",
		Topic: AboutMemory, Unit: Share, Span: WholeRun, MayExceedWhole: true, Compare: otherStatistic,
		Description: "memory needed for the initial keys on the fullest primary, as a share of maxmemory; above " +
			"100% they do not fit",
	})
	EvictedKeys = define(memoryGroup, Info{
		Name: "evicted_keys", Label: "evicted keys",
		Topic: AboutKeys, DependsOnExpiry: true, Common: true,
		Compare: Comparison{Rank: 33, Scale: coarse, Resolution: 100},
	})
	LFUCounterMax = define(memoryGroup, Info{
		Name: "lfu.counter.max", Label: "highest LFU access counter at the end of the run",
		Topic: AboutKeys, Compare: neutral,
	})
	ListLengthMax = define(memoryGroup, Info{
		Name: "list.length.max", Label: "peak length of the longest list",
		Topic: AboutKeys, Span: WholeRun, Compare: neutral,
	})
	ListEvicted = define(memoryGroup, Info{
		Name: "list.evicted", Label: "evicted elements",
		Topic: AboutKeys, Compare: otherStatistic,
		Description: "list elements lost to eviction; not included in lost_writes",
	})
	MemoryCOWMax = define(memoryGroup, Info{
		Name: "memory.cow.max", Label: "copy-on-write memory",
		Topic: AboutBuffers, Unit: Bytes, Span: WholeRun, Compare: Comparison{Rank: 38, Scale: coarse, Resolution: 1e6},
		Description: "peak copy-on-write memory on any node while a forked child was running",
	})
	OutputBuffersMax = define(memoryGroup, Info{
		Name: "output_buffers.max", Label: "output buffers",
		Topic: AboutBuffers, Unit: Bytes, Span: WholeRun, Compare: Comparison{Rank: 37, Scale: coarse, Resolution: 1e6},
		Description: "peak total size of the client output buffers on any node",
	})
	OutputBuffersGrowing = define(memoryGroup, Info{
		Name: "output_buffers.growing", Label: "growing output buffers",
		Topic: AboutBuffers, Span: WholeRun, Compare: otherStatistic,
		Description: "nodes whose client output buffers are still growing at the end of the run",
	})
	OutputBuffersDisconnected = define(memoryGroup, Info{
		Name: "output_buffers.disconnected", Label: "clients disconnected by client-output-buffer-limit",
		Topic: AboutBuffers, Compare: partOfLatency,
	})
)

// Batch jobs and job queues.
var (
	JobDuration = define(jobGroup, Info{
		Name: "job.duration", Label: "job time",
		Topic: AboutJobs, Unit: Micros, Span: WholeRun, Selectors: byWorkload,
		Compare:     Comparison{Rank: 31, Scale: coarse, Resolution: 10_000},
		Description: "time that the longest burst of a batch job takes, until its last reply",
	})
	QueueThroughput = define(jobGroup, Info{
		Name: "queue.throughput", Label: "jobs per second that consumers take",
		Topic: AboutQueues, Unit: PerSecond, Span: Series, Selectors: byWorkload, HigherIsBetter: true,
		Compare: otherStatistic,
	})
	QueueOffered = define(jobGroup, Info{
		Name: "queue.offered", Label: "jobs per second that producers add",
		Topic: AboutQueues, Unit: PerSecond, Span: Series, Selectors: byWorkload, Compare: neutral,
		Description: "jobs per second that producers add, counted once for each group or reader that must take them",
	})
	QueueDropped = define(jobGroup, Info{
		Name: "queue.dropped", Label: "dropped jobs",
		Topic: AboutQueues, Selectors: byWorkload, Compare: Comparison{Rank: 3},
		Description: "jobs that are trimmed or deleted before a consumer takes them",
	})
	QueueDepthMean = define(jobGroup, Info{
		Name: "queue.depth.mean", Label: "mean number of jobs that wait for a consumer",
		Topic: AboutQueues, Selectors: byWorkload, Compare: otherStatistic,
	})
	QueueDepthMax = define(jobGroup, Info{
		Name: "queue.depth.max", Label: "peak backlog",
		Topic: AboutQueues, Selectors: byWorkload, Compare: otherStatistic,
		Description: "peak number of waiting jobs in the queues of one workload",
	})
	QueueWaitMean = define(jobGroup, Info{
		Name: "queue.wait.mean", Label: "mean queue wait",
		Topic: AboutQueues, Unit: Micros, Selectors: byWorkload, Compare: otherStatistic,
		Description: "mean time from adding a job until a consumer takes it or the run ends",
	})
	QueueWaitP50 = define(jobGroup, Info{
		Name: "queue.wait.p50", Label: "median queue wait",
		Topic: AboutQueues, Unit: Micros, Span: Series, Selectors: byWorkload, Compare: otherStatistic,
		Description: "median of that wait",
	})
	QueueWaitP99 = define(jobGroup, Info{
		Name: "queue.wait.p99", Label: "P99 queue wait",
		Topic: AboutQueues, Unit: Micros, Span: Series, Selectors: byWorkload, Common: true,
		Compare:     Comparison{Rank: 14, Scale: coarse, Resolution: 10_000},
		Description: "99th percentile of the time that a job waits for a consumer",
	})
	QueueWaitMax = define(jobGroup, Info{
		Name: "queue.wait.max", Label: "longest queue wait",
		Topic: AboutQueues, Unit: Micros, Span: Series, Selectors: byWorkload, Compare: otherStatistic,
		Description: "longest such wait",
	})
	ConsumersUtilization = define(jobGroup, Info{
		Name: "consumers.utilization", Label: "consumer utilization",
		Topic: AboutQueues, Unit: Share, Selectors: byWorkload, IsUtilization: true, Compare: inPoints(13),
		Description: "share of time that consumers spend processing jobs",
	})
	ConsumersErrors = define(jobGroup, Info{
		Name: "consumers.errors", Label: "failed requests of consumers",
		Topic: AboutQueues, Selectors: byWorkload, Compare: partOfLatency,
		Description: "failed requests of consumers, each followed by a pause of 1 s",
	})
)
