package client

import (
	"cmp"
	"slices"
	"time"

	"hotslot/sim"
	"hotslot/sim/cache"
	"hotslot/sim/wire"
)

// Config describes the application processes and their client library.
// The about tag of each field documents it.
type Config struct {
	Library        string           `toml:"library" common:"true" list:"libraries" toml-proxy:"-" about:"client library to model, such as \"lettuce\" or \"go-redis\"; its profile supplies defaults for the other client settings"`
	Processes      int              `toml:"processes" common:"true" default:"10" range:"1 to 10000" also:"clients" toml-proxy:"-" about:"number of application processes; does not count those that a workload has to itself"`
	Connections    int              `toml:"connections" common:"true" default-proxy:"1" range:"0 to 10000" range-proxy:"1 to 1024" also:"pool_size" about:"connections from each process to each node; 0 uses a separate connection for every request in flight" about-proxy:"connections from each worker to each node, shared by all requests"`
	Pipelined      bool             `toml:"pipelined" toml-proxy:"-" about:"multiplex requests over shared connections without waiting for earlier replies"`
	ReadFrom       ReadFrom         `toml:"read_from" common:"true" default:"primary" choices:"primary, replica, any, nearest, nearest-replica, az-affinity, az-affinity-replicas-and-primary" about:"which nodes serve reads"`
	Timeout        time.Duration    `toml:"timeout" common:"true" also:"socket_timeout, command_timeout, read_timeout" bare:"ms" about:"how long to wait for a reply after sending a command; 0 means no limit"`
	Deadline       time.Duration    `toml:"deadline" bare:"ms" about:"time limit for a whole operation, including retries; 0 means no limit"`
	MaxRedirects   int              `toml:"max_redirects" default:"5" range:"0 to 100" about:"maximum MOVED and ASK redirections that a command follows before it fails"`
	OnMoved        OnMoved          `toml:"on_moved" default:"update-slot" choices:"update-slot, update-shard, refresh, ignore" about:"what a MOVED reply updates in the slot map: that slot, all slots of a shard that failed over, the whole map, or nothing"`
	RefreshOnAsk   bool             `toml:"refresh_on_ask" advanced:"true" about:"reload the slot map after an ASK redirection; short for that entry of refresh_on"`
	KnownNodesOnly bool             `toml:"known_nodes_only" advanced:"true" toml-proxy:"-" about:"a command that is redirected to a node without slots in the slot map uses up retries until a reload lists that node"`
	Asking         Asking           `toml:"asking" advanced:"true" default:"each" choices:"each, once, never" about:"after ASK, send ASKING before each command, only before the first of those redirected together, or never"`
	InitialSlotMap string           `toml:"initial_slot_map" advanced:"true" default:"current" about:"slot map that clients start with: \"current\", \"shifted\" (every slot is wrong) or \"primaries:N\" (the layout for N primaries)"`
	ColdStart      bool             `toml:"cold_start" takes:"environment" about:"processes start with the run, as after a deployment: pools and local caches are empty, and all workers send at once"`
	Split          Split            `toml:"split" default:"per-slot" choices:"none, per-slot, per-slot-sequential, per-node" about:"how a multi-key operation that spans slots is split into commands"`
	ChunkSize      int              `toml:"chunk_size" range:"0 to 4096" about:"maximum keys per command; 0 means no limit"`
	ChunkFirst     bool             `toml:"chunk_first" advanced:"true" about:"divide keys into chunks before grouping them by slot, instead of after"`
	CPUPerCommand  sim.Distribution `toml:"cpu_per_command" toml-proxy:"-" range:"0s to 1h" about:"client CPU time to send a command and read its reply; can be a distribution"`
	CPUPerValue    time.Duration    `toml:"cpu_per_value" toml-proxy:"-" range:"0s to 1s" about:"client CPU time to encode or decode one value, or one element when a whole collection is read"`
	CPUPerSlotMap  time.Duration    `toml:"cpu_per_slot_map" advanced:"true" toml-proxy:"-" range:"0s to 1h" about:"client CPU time to parse a slot map"`
	Cores          int              `toml:"cores" takes:"hardware" default:"1" range:"1 to 1024" toml-proxy:"-" about:"CPU cores per process"`

	Retries         int           `toml:"retries" common:"true" range:"0 to 1000" about:"maximum number of times that a failed command is retried"`
	RetryOn         []string      `toml:"retry_on" list:"errors" about:"errors that trigger a retry, such as [\"TIMEOUT\"]; by default, all except TIMEOUT and POOL"`
	RetryBackoff    time.Duration `toml:"retry_backoff" default:"10ms" bare:"ms" about:"delay before the first retry; it doubles with each retry and is shortened at random according to retry_jitter"`
	RetryBackoffMax time.Duration `toml:"retry_backoff_max" default:"1s" bare:"ms" about:"maximum delay before a retry; 0 means no limit"`
	RetryJitter     Jitter        `toml:"retry_jitter" default:"equal" choices:"equal, full, none" about:"how much of each retry delay is randomized: half with equal, all of it with full"`

	RetryDelays    RetryDelays `toml:"retry_delays" advanced:"true" about:"delays after specific errors, MOVED or ASK, overriding retry_backoff, such as { CLUSTERDOWN = \"250ms\" }; can be a distribution"`
	BatchRetries   bool        `toml:"batch_retries" advanced:"true" about:"commands that fail while a retry delay is in progress are all retried together when it ends"`
	MaxAttempts    int         `toml:"max_attempts" range:"0 to 1000" about:"maximum attempts per command, counting both redirections and retries; 0 means no combined limit"`
	RetryReadsOnly bool        `toml:"retry_reads_only" about:"retry reads but never writes"`

	RetryReplyTimeoutsOnly bool `toml:"retry_reply_timeouts_only" advanced:"true" toml-proxy:"-" about:"do not retry the timeout of a blocking command, or of a command that waits for a new connection"`

	WhenDisconnected      WhenDisconnected `toml:"when_disconnected" advanced:"true" default:"connect" choices:"connect, random-node, wait" about:"what a command does if its node's connection is broken: reconnect, go to a random primary, or wait for retry_backoff"`
	RetriesLimitWait      bool             `toml:"retries_limit_wait" advanced:"true" toml-proxy:"-" about:"waiting commands fail each time that retries + 1 more attempts to reconnect have failed"`
	ReconnectTick         time.Duration    `toml:"reconnect_tick" advanced:"true" toml-proxy:"-" range:"0 or 10us to 1h" about:"if set, waiting clients reconnect in the background on a timer with this resolution, and replica reads avoid the node"`
	CloseStaleConnections bool             `toml:"close_stale_connections" about:"after a slot map reload, close connections to removed or disconnected nodes; their commands fail with CONNECTION"`

	RefreshOn          RefreshTriggers `toml:"refresh_on" about:"errors that trigger a slot map reload, such as { MOVED = \"0s\", TIMEOUT = \"every 2nd of a command\" }; Lettuce's adaptive refresh"`
	RefreshOnError     bool            `toml:"refresh_on_error" default:"true" about:"reload the slot map after a broken connection, a timeout or CLUSTERDOWN; short for those three entries of refresh_on"`
	RefreshMinInterval time.Duration   `toml:"refresh_min_interval" default:"100ms" about:"minimum time between error-triggered slot map reloads; a reload requested sooner is delayed"`
	RefreshDropsEarly  bool            `toml:"refresh_drops_early" advanced:"true" toml-proxy:"-" about:"drop reloads requested within refresh_min_interval instead of delaying them; periodic reloads then run independently"`
	RefreshInterval    time.Duration   `toml:"refresh_interval" range:"0 or 1ms to 876000h" about:"reload the slot map whenever it reaches this age; 0 disables periodic reloads"`

	RefreshCommand       RefreshCommand `toml:"refresh_command" advanced:"true" default:"cluster slots" choices:"cluster slots, cluster shards, cluster nodes" about:"command used to load the slot map"`
	RefreshSources       int            `toml:"refresh_sources" default:"1" range:"1 to 11000" about:"number of nodes queried in parallel for the slot map; 11000 means all of them"`
	RefreshSelect        RefreshSelect  `toml:"refresh_select" advanced:"true" default:"largest" choices:"largest, first, all" about:"which of several replies to use: the one with the most nodes, the first, or (all) the largest once even frozen nodes have replied"`
	RefreshFrom          RefreshFrom    `toml:"refresh_from" advanced:"true" default:"random" choices:"random, first, per-process, seed-nodes" about:"node to query first: random, the same for all processes, fixed per process, or (seed-nodes) the redirecting node or a seed"`
	RefreshConnectsFirst bool           `toml:"refresh_connects_first" advanced:"true" toml-proxy:"-" about:"connect to all refresh_sources before querying any, so a frozen node delays the reload by timeout or deadline"`
	RefreshConcurrently  bool           `toml:"refresh_concurrently" advanced:"true" about:"start a new slot map reload for every error, even if one is already in progress"`
	RefreshSynchronized  bool           `toml:"refresh_synchronized" advanced:"true" about:"all processes run their periodic slot map reloads at the same time"`

	SeedNodes          SeedNodes     `toml:"seed_nodes" default:"addresses" choices:"addresses, name" also:"startup_nodes, endpoint" about:"how the application finds the cluster: by the first addresses of its nodes, or by a DNS name that lists the running nodes"`
	ForgetsSeeds       bool          `toml:"forgets_seeds" advanced:"true" about:"replace the seed nodes with the discovered ones, instead of returning to them when no known node answers"`
	KnownAddressesOnly bool          `toml:"known_addresses_only" advanced:"true" about:"fail a command that is redirected to a new address of a node, until the slot map has that address"`
	OldAddressTimeout  time.Duration `toml:"old_address_timeout" advanced:"true" bare:"ms" range:"0s to 1h" about:"connect timeout for an address that a node no longer has, unless pool.connect_timeout is set; 0 means timeout, or else 127s"`

	TCPUserTimeout time.Duration `toml:"tcp_user_timeout" toml-proxy:"-" bare:"ms" range:"0s to 24h" about:"close a connection whose host acknowledges nothing for this long (TCP_USER_TIMEOUT); with 0, Linux takes 15 minutes"`

	FailingTimeout time.Duration `toml:"failing_timeout" advanced:"true" toml-proxy:"-" range:"0s to 1h" about:"cluster: with replica reads, retry an unreachable node once, and then read from other nodes for this long"`

	CheckReplicas bool `toml:"check_replicas" about:"when loading the slot map, skip replicas that INFO replication shows are not in sync"`

	SubscribeToSentinels bool `toml:"subscribe_to_sentinels" default:"true" about:"sentinel: subscribe to failover notifications, or find the new primary on reconnecting; off for a library on a managed service"`

	NotificationDelay time.Duration `toml:"notification_delay" advanced:"true" range:"0s to 1h" about:"sentinel: if set, look for the new primary only this long after a notification, and connect to all replicas first"`
	RetrySameNode     bool          `toml:"retry_same_node" advanced:"true" about:"sentinel: a retry goes to the same node as the first attempt, even after a failover"`

	BlockingCommands BlockingCommands `toml:"blocking_commands" toml-proxy:"-" default:"extended" choices:"extended, limited, unlimited" about:"time limit of a command such as BRPOP: its block_timeout plus timeout, the same timeout and deadline as any command, or none"`
	BlockingMargin   time.Duration    `toml:"blocking_margin" advanced:"true" toml-proxy:"-" range:"0s to 1h" about:"if set, this is added to the block_timeout of an extended blocking command, instead of timeout"`

	Stateless bool `toml:"stateless" toml-proxy:"-" about:"load the slot map before every operation, as a short-lived process would"`

	WaitTimeout time.Duration `toml:"wait_timeout" toml-proxy:"-" bare:"ms" about:"timeout of the WAIT command in workloads that set wait_replicas; 0 means no limit"`

	Zones []int `toml:"zones" toml-proxy:"-" about:"availability zones assigned to the processes round-robin, such as [0, 1]; by default, all of the cluster's zones"`

	Pool    Pool          `toml:"pool" toml-proxy:"-"`
	Cache   cache.Config  `toml:"cache" takes:"application" takes-proxy:"deployment"`
	Sampler cache.Sampler `toml:"sampler"`

	// WorkloadReadFrom lists the policies with which workloads override ReadFrom. It is not a setting.
	WorkloadReadFrom []ReadFrom
	// Reserved is the number of Processes, counted from the last, that run only the workloads which name them in
	// [Workload.Own]. It is not a setting.
	Reserved int
	// UsesEndpoint is set if the processes find the primary by a managed service's DNS name, for which the Sentinels
	// stand in. It is not a setting.
	UsesEndpoint bool
}

// Pool configures pools of connections that carry one request or pipeline at a time.
//
// StrandsWaiters models GenericObjectPool.invalidateObject in Apache Commons Pool, which
// Jedis uses: the pool makes a single attempt to replace a lost connection.
// Without StrandsWaiters, each waiting command makes its own attempt in turn.
//
// ConnectRetries models DialerRetries and dialErrorsNum in ConnPool.dialConn of go-redis.
//
// InitialSize models ConnectionsHolder.initConnections in Redisson. A real process sends nothing until all of its
// pools have that size, whereas here its commands share the connections that are open so far.
type Pool struct {
	ConnectTimeout    time.Duration `toml:"connect_timeout" bare:"ms" about:"timeout for opening a connection; with 0, connections open instantly and cost the nodes no CPU"`
	ConnectRetries    int           `toml:"connect_retries" advanced:"true" range:"0 to 100" about:"how often a refused connection attempt is repeated, until as many connections have failed in a row as the pool holds"`
	KeepOpen          bool          `toml:"keep_open" about:"keep the pool full by reopening any connections that are lost"`
	InitialSize       int           `toml:"initial_size" advanced:"true" range:"0 to 10000" about:"connections to each node that a process opens when it starts, one after another; at most connections"`
	KeepOnTimeout     bool          `toml:"keep_on_timeout" advanced:"true" about:"a command that times out leaves its connection in the pool, and waits at most wait_timeout for a new one to open"`
	Backoff           time.Duration `toml:"backoff" default:"10ms" bare:"ms" about:"delay before the next connection attempt: fixed with connect_retries; with keep_open, it doubles each time, minus up to 50% jitter"`
	BackoffMax        time.Duration `toml:"backoff_max" default:"1s" bare:"ms" about:"with keep_open, maximum delay between connection attempts; 0 means no limit"`
	Blocking          bool          `toml:"blocking" default:"true" about:"wait if no connection is free; if false, the command fails at once with POOL. A wait_timeout overrides a library's false"`
	WaitTimeout       time.Duration `toml:"wait_timeout" bare:"ms" about:"how long a command waits for a free connection before it fails; 0 means no limit"`
	StrandsWaiters    bool          `toml:"strands_waiters" advanced:"true" about:"leave commands waiting when a lost connection cannot be replaced, as Apache Commons Pool does"`
	LockDuringRefresh bool          `toml:"lock_during_refresh" advanced:"true" about:"block new commands while the process loads the slot map over a pooled connection"`
}

// Zone returns the availability zone of a process.
func (c *Config) Zone(process int) int {
	if len(c.Zones) == 0 {
		return 0
	}
	return c.Zones[process%len(c.Zones)]
}

// SharedProcesses returns the processes that run the workloads which have none of their own.
func (c *Config) SharedProcesses() wire.ProcessRange {
	return wire.ProcessRange{Count: c.Processes - c.Reserved}
}

// ProcessesOf returns the processes that w may run in.
func (c *Config) ProcessesOf(w *Workload) wire.ProcessRange {
	return cmp.Or(w.Own, c.SharedProcesses())
}

// replyTimeout returns how long a process waits for a reply. Topology queries
// time out after a second even if commands have no timeout.
func (c *Config) replyTimeout() time.Duration { return cmp.Or(c.Timeout, time.Second) }

// InitialConnections returns the number of pooled connections to each node that a process opens when it starts.
func (c *Config) InitialConnections() int {
	switch {
	case c.Pool.KeepOpen:
		return c.Connections
	case c.Pipelined || c.Pool.ConnectTimeout == 0:
		return 0
	}
	return min(c.Pool.InitialSize, c.Connections)
}

// dialTimeout returns how long a connection attempt may take. If no timeout is configured,
// it is Linux's limit with the default tcp_syn_retries.
func (c *Config) dialTimeout() time.Duration {
	return cmp.Or(c.Pool.ConnectTimeout, c.Timeout, 127*time.Second)
}

// ReadFrom selects which node of a shard serves reads.
type ReadFrom string

// Read policies. With the two nearest policies, a process probes the candidate
// nodes whenever it loads a slot map and uses the first in each shard to reply,
// like Lettuce's LOWEST_LATENCY.
const (
	FromPrimary        ReadFrom = "primary"
	FromReplica        ReadFrom = "replica"         // a random replica, or the primary if there is none
	FromAny            ReadFrom = "any"             // a random node, including the primary
	FromNearest        ReadFrom = "nearest"         // the fastest node, including the primary
	FromNearestReplica ReadFrom = "nearest-replica" // the fastest replica

	// FromZone prefers replicas in the process's zone, then other replicas, then
	// the primary, like AZ_AFFINITY in Valkey GLIDE.
	FromZone ReadFrom = "az-affinity"
	// FromWholeZone is like FromZone, but prefers a primary in the process's zone
	// to replicas elsewhere (AZ_AFFINITY_REPLICAS_AND_PRIMARY).
	FromWholeZone ReadFrom = "az-affinity-replicas-and-primary"
)

// probesLatency reports whether r prefers the node that replies fastest.
func (r ReadFrom) probesLatency() bool { return r == FromNearest || r == FromNearestReplica }

// UsesReplicas reports whether r may send a read to a replica.
func (r ReadFrom) UsesReplicas() bool { return r != "" && r != FromPrimary }

// AnyReadFrom reports whether f is true of the client's read policy or that of a workload.
func (c *Config) AnyReadFrom(f func(ReadFrom) bool) bool {
	return f(c.ReadFrom) || slices.ContainsFunc(c.WorkloadReadFrom, f)
}

// Zonal reports whether r prefers nodes in the process's own zone.
func (r ReadFrom) Zonal() bool { return r == FromZone || r == FromWholeZone }

// OnMoved selects how a MOVED reply updates the slot map.
type OnMoved string

// Reactions to MOVED. The command follows the redirect in every case.
const (
	MovedPatch   OnMoved = "update-slot"  // update only the redirected slot
	MovedShard   OnMoved = "update-shard" // update the redirected slot or, after a failover, all of the shard's slots
	MovedRefresh OnMoved = "refresh"      // reload the whole map
	MovedIgnore  OnMoved = "ignore"       // leave the map unchanged
)

// RefreshCommand is the command that loads the slot map. The zero value means WithSlots.
type RefreshCommand string

// Commands that load the slot map.
const (
	WithSlots  RefreshCommand = "cluster slots"
	WithShards RefreshCommand = "cluster shards"
	WithNodes  RefreshCommand = "cluster nodes" // also lists replicas that have no data yet
)

// RefreshFrom selects the node that a process asks first for the slot map.
type RefreshFrom string

// Sources of the slot map.
const (
	RefreshFromAny   RefreshFrom = "random"      // a random node each time
	RefreshFromFirst RefreshFrom = "first"       // the same node for all processes
	RefreshFromOwn   RefreshFrom = "per-process" // a fixed, randomly chosen node for each process
	// the node that sent the redirect, or else the first seed node, even if it is down
	RefreshFromStartNodes RefreshFrom = "seed-nodes"
)

// SeedNodes says how an application names the nodes to which it first connects. The zero value means SeedsByAddress.
type SeedNodes string

// Kinds of seed nodes.
const (
	SeedsByAddress SeedNodes = "addresses" // the addresses that the nodes have at the start of the run
	SeedsByName    SeedNodes = "name"      // a name that resolves to the running nodes, like a headless service
)

// RefreshSelect selects which slot map a process uses if it asks several nodes.
// The zero value means SelectLargest.
type RefreshSelect string

// Ways to choose among slot maps.
const (
	SelectLargest RefreshSelect = "largest" // wait for all replies and use the map that lists the most known nodes
	SelectFirst   RefreshSelect = "first"   // use the first map to arrive

	// SelectAll is like SelectLargest, but gives up only on nodes whose host is unreachable. It
	// models calculate_topology_from_random_nodes in Valkey GLIDE, where nothing but
	// TCP_USER_TIMEOUT ends a query, so a frozen node blocks the refresh.
	SelectAll RefreshSelect = "all"
)

// WhenDisconnected selects what happens to commands for a node that has refused
// or reset the connection. The zero value means Connect.
type WhenDisconnected string

// Policies for a disconnected node.
const (
	Connect WhenDisconnected = "connect"     // try the node again on a new connection
	Detour  WhenDisconnected = "random-node" // send to a random primary, whose MOVED may name a new owner
	Wait    WhenDisconnected = "wait"        // queue until the process has reconnected
)

// BlockingCommands selects how Config.Timeout and Config.Deadline apply to a consumer's blocking command.
// The zero value means BlockingExtended.
type BlockingCommands string

// Time limits of a blocking command.
const (
	BlockingExtended  BlockingCommands = "extended"  // the timeout begins when the command's own timeout ends
	BlockingLimited   BlockingCommands = "limited"   // those of any command, so a long wait for a job fails
	BlockingUnlimited BlockingCommands = "unlimited" // none, so a consumer can wait forever for a node that hangs
)

// CutsShort reports whether a blocking command times out before its own timeout, which is 0 if it has none.
func (c *Config) CutsShort(block time.Duration) bool {
	isShorter := func(limit time.Duration) bool { return limit > 0 && (block == 0 || limit <= block) }
	return c.BlockingCommands == BlockingLimited && (isShorter(c.Timeout) || isShorter(c.Deadline))
}

// Jitter selects how much of a retry delay is random. The zero value means JitterEqual.
type Jitter string

// Kinds of jitter for a backoff of d.
const (
	JitterEqual Jitter = "equal" // uniform between d/2 and d
	JitterFull  Jitter = "full"  // uniform between 0 and d
	JitterNone  Jitter = "none"  // exactly d
)

// Asking selects how a client sends ASKING after an ASK redirect.
type Asking string

// Ways to send ASKING.
const (
	// AskingEach sends ASKING before every command, as the protocol requires.
	AskingEach Asking = "each"
	// AskingOnce sends ASKING before the first command only. The others bounce
	// between MOVED and ASK until they reach the redirect limit.
	AskingOnce Asking = "once"
	// AskingNever follows ASK without ASKING, so every such command bounces.
	AskingNever Asking = "never"
)

// Split selects how an operation with keys in several slots is divided into commands.
type Split string

// Ways to split an operation.
const (
	SplitNone           Split = "none"                // one command, which fails with CROSSSLOT
	SplitSlot           Split = "per-slot"            // one command per slot, sent in parallel
	SplitSlotSequential Split = "per-slot-sequential" // one command per slot, sent one at a time
	SplitNode           Split = "per-node"            // one command per slot, in one pipeline per node
)

// Values of Config.InitialSlotMap, the slot map that processes start with.
const (
	SlotMapCurrent   = "current"    // the correct map
	SlotMapShifted   = "shifted"    // each slot is wrongly mapped to the next primary in order
	SlotMapPrimaries = "primaries:" // "primaries:N" selects the map of a cluster with N primaries
)

// Batching describes how a workload's multi-key operations become commands.
type Batching struct {
	Split      Split
	ChunkSize  int  // maximum number of keys per command, or 0 for no limit
	ChunkFirst bool // divide the keys into chunks before grouping them by slot
	// KeepsAtomic sends all keys of a command together unless it [wire.Command.IsSplittable], as libraries do. Without
	// it, the application itself divides any operation, as it does for the shards of a key.
	KeepsAtomic bool
	ThenExpire  bool // after all of an operation's writes succeed, send EXPIRE for each key
}
