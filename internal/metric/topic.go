package metric

// A Topic says what a metric is about. Every metric has exactly one.
type Topic string

// Values of Topic.
const (
	AboutThroughput Topic = "throughput"  // operations and useful work per second
	AboutLatency    Topic = "latency"     // a quantile, the mean or the maximum of the operations' latency
	AboutErrors     Topic = "errors"      // operations that failed
	AboutOverload   Topic = "overload"    // load that the cluster does not keep up with
	AboutRateLimits Topic = "rate-limits" // operations that the rate limit of a workload refuses
	AboutRedirects  Topic = "redirects"   // replies that reject or redirect a command because of its slot
	AboutNodeCPU    Topic = "node-cpu"    // the main threads, mostly of the primaries
	AboutIOThreads  Topic = "io-threads"  // the I/O threads
	AboutReplicas   Topic = "replicas"    // the load and lag of the replicas
	AboutBalance    Topic = "balance"     // how evenly commands are spread over nodes
	AboutBandwidth  Topic = "bandwidth"   // the use of limited network bandwidth
	AboutCores      Topic = "cores"       // the use of the limited cores of a machine
	AboutCPULimit   Topic = "cpu-limit"   // the use of a container's CPU limit
	AboutThrottling Topic = "throttling"  // the stops that a CPU limit imposes
	AboutTraffic    Topic = "traffic"     // bytes sent
	AboutSlots      Topic = "slots"       // the load, size and ownership of hash slots
	AboutKeys       Topic = "keys"        // the load, placement and eviction of keys
	AboutStaleness  Topic = "staleness"   // reads of stale values
	AboutDataLoss   Topic = "data-loss"   // acknowledged writes that were lost
	AboutOverhead   Topic = "overhead"    // the commands, bytes, keys and machines that the work takes
	AboutCost       Topic = "cost"        // the monthly bill
	AboutRefresh    Topic = "refresh"     // topology requests
	AboutClients    Topic = "clients"     // the client processes, and where their time goes
	AboutProxy      Topic = "proxy"       // the proxy
	AboutSampler    Topic = "sampler"     // the clients' estimates of the hottest keys
	AboutDiagnosis  Topic = "diagnosis"   // the diagnostics of the run
	AboutFailover   Topic = "failover"    // the time until a step of a failover
	AboutOutage     Topic = "outage"      // the length and extent of an outage
	AboutControl    Topic = "control"     // events and states of the control plane
	AboutBus        Topic = "bus"         // the cluster bus
	AboutMigration  Topic = "migration"   // slot migrations
	AboutCaching    Topic = "caching"     // misses, local caches and write buffers
	AboutPubSub     Topic = "pubsub"      // the delivery of published messages
	AboutOrigin     Topic = "origin"      // the database behind the cache
	AboutMemory     Topic = "memory"      // the use of maxmemory
	AboutContainer  Topic = "container"   // the use of a container's memory limit
	AboutBuffers    Topic = "buffers"     // memory for output buffers and copy-on-write
	AboutJobs       Topic = "jobs"        // the bursts of batch jobs
	AboutQueues     Topic = "queues"      // job queues and their consumers
)
