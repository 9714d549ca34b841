package client

import (
	"cmp"
	"time"

	"hotslot/sim"
	"hotslot/sim/cache"
)

// Config describes the application processes and their client library.
// The about tag of each field documents it.
type Config struct {
	Library       string           `toml:"library" list:"libraries" toml-proxy:"-" about:"client library whose behavior applies where no setting is given"`
	Processes     int              `toml:"processes" default:"10" range:"1 to 10000" also:"clients" toml-proxy:"-" about:"number of application processes"`
	Connections   int              `toml:"connections" default-proxy:"1" range:"0 to 10000" range-proxy:"1 to 1024" also:"pool_size" about:"connections of each process to each node; 0: one for each request in flight" about-proxy:"connections of each worker to each node, shared by all requests"`
	Pipelined     bool             `toml:"pipelined" toml-proxy:"-" about:"requests share connections without waiting for each other's replies"`
	ReadFrom      ReadFrom         `toml:"read_from" default:"primary" choices:"primary, replica, any, nearest, nearest-replica, az-affinity, az-affinity-replicas-and-primary" about:"nodes that serve reads"`
	Timeout       time.Duration    `toml:"timeout" also:"socket_timeout, command_timeout, read_timeout" bare:"ms" about:"longest duration of a command after it is sent; 0: no limit"`
	Deadline      time.Duration    `toml:"deadline" bare:"ms" about:"longest duration of an operation with all its retries; 0: no limit"`
	MaxRedirects  int              `toml:"max_redirects" default:"5" range:"0 to 100" about:"redirections (MOVED, ASK) that a command follows before it fails"`
	OnMoved       OnMoved          `toml:"on_moved" default:"update-slot" choices:"update-slot, update-shard, refresh, ignore" about:"what MOVED corrects: its slot (patch), all slots of a shard that failed over (shard), the whole map (refresh) or nothing (ignore)"`
	RefreshOnAsk  bool             `toml:"refresh_on_ask" about:"ASK makes a process reload the slot map"`
	Asking        Asking           `toml:"asking" default:"each" choices:"each, once" about:"if ASK redirects several commands together, ASKING precedes each of them or only the first"`
	SlotMap       string           `toml:"initial_slot_map" default:"current" about:"slot map at the start: \"current\", \"shifted\" (all wrong) or \"primaries:N\" (as with N primaries)"`
	Split         Split            `toml:"split" default:"per-slot" choices:"none, per-slot, per-slot-sequential, per-node" about:"how an operation on keys of several slots becomes commands"`
	Chunk         int              `toml:"chunk_size" range:"0 to 4096" about:"most keys of a command; 0: no limit"`
	ChunkFirst    bool             `toml:"chunk_first" about:"keys are divided into chunks before they are grouped by slot, not after"`
	CPUPerCommand sim.Distribution `toml:"cpu_per_command" toml-proxy:"-" about:"CPU time of the process for sending a command and reading its reply, or a distribution"`
	CPUPerValue   time.Duration    `toml:"cpu_per_value" toml-proxy:"-" about:"CPU time of the process for encoding or decoding a value, or each element of a collection that it reads whole"`
	CPUPerSlotMap time.Duration    `toml:"cpu_per_slot_map" toml-proxy:"-" about:"CPU time of the process for reading a slot map"`
	Cores         int              `toml:"cores" default:"1" range:"1 to 1024" toml-proxy:"-" about:"cores of each process"`

	Retries         int           `toml:"retries" range:"0 to 1000" about:"how often a failed command is retried"`
	RetryOn         []string      `toml:"retry_on" list:"errors" about:"errors after which a command is retried, such as [\"TIMEOUT\"]; else all but TIMEOUT and POOL"`
	RetryBackoff    time.Duration `toml:"retry_backoff" default:"10ms" bare:"ms" about:"pause before the first retry; it doubles for each further one, less what retry_jitter takes"`
	RetryBackoffMax time.Duration `toml:"retry_backoff_max" default:"1s" bare:"ms" about:"longest pause before a retry; 0: no limit"`
	RetryJitter     Jitter        `toml:"retry_jitter" default:"equal" choices:"equal, full, none" about:"part of each pause that is random: half of it (equal), all of it (full) or nothing"`

	RetryPauses    RetryDelays `toml:"retry_delays" about:"pause after some errors instead of retry_backoff, or a distribution: { CLUSTERDOWN = \"250ms\" }"`
	RetryTogether  bool        `toml:"batch_retries" about:"commands that fail during a pause are retried at its end, with those that began it"`
	MaxAttempts    int         `toml:"max_attempts" range:"0 to 1000" about:"most attempts at a command, with redirections and retries; 0: no further limit"`
	RetryReadsOnly bool        `toml:"retry_reads_only" about:"writes are not retried"`

	WhenDisconnected WhenDisconnected `toml:"when_disconnected" default:"connect" choices:"connect, random-node, wait" about:"a command for a node that broke the connection connects again, goes to a random primary (detour), or waits for retry_backoff"`
	CloseRemoved     bool             `toml:"close_stale_connections" about:"a new slot map closes connections to nodes that it lacks, or that are disconnected; commands there fail with CONNECTION"`

	RefreshOn          RefreshTriggers `toml:"refresh_on" about:"errors after which a process reloads the slot map, such as { MOVED = \"every 10th\", TIMEOUT = \"every 2nd of a command\" }"`
	RefreshOnError     bool            `toml:"refresh_on_error" default:"true" about:"a broken connection, a timeout or CLUSTERDOWN makes a process reload the slot map"`
	RefreshMinInterval time.Duration   `toml:"refresh_min_interval" default:"100ms" about:"shortest time between two reloads of the slot map that errors cause; the second waits for it"`
	RefreshEvery       time.Duration   `toml:"refresh_interval" about:"age at which the slot map is reloaded without a cause; 0: never"`

	RefreshWith         RefreshWith   `toml:"refresh_command" default:"cluster slots" choices:"cluster slots, cluster shards, cluster nodes" about:"command that loads the slot map"`
	RefreshSources      int           `toml:"refresh_sources" default:"1" range:"1 to 11000" about:"number of nodes that are asked for it at a time"`
	RefreshAnswer       RefreshAnswer `toml:"refresh_select" default:"largest" choices:"largest, first" about:"of several answers, the one with the most known nodes counts (largest), or the first"`
	RefreshFrom         RefreshFrom   `toml:"refresh_from" default:"random" choices:"random, first, per-process, seed-nodes" about:"node to ask first: any, one for all processes, or each one's own; start-nodes: one that redirects, else node 0, even if down"`
	RefreshConcurrently bool          `toml:"refresh_concurrently" about:"each error causes a reload, even during another one"`
	RefreshTogether     bool          `toml:"refresh_synchronized" about:"refresh_interval is due for all processes at the same instants"`

	CheckReplicas bool `toml:"check_replicas" about:"when the slot map is loaded, replicas that are not in sync (INFO replication) are left out"`

	ListensToSentinels bool `toml:"subscribe_to_sentinels" default:"true" about:"kind sentinel: processes hear of a new primary at once, not when the old one disconnects"`

	Stateless bool `toml:"stateless" toml-proxy:"-" about:"each operation loads the slot map first, as a new process would"`

	WaitTimeout time.Duration `toml:"wait_timeout" toml-proxy:"-" bare:"ms" about:"longest wait for the replicas of a workload's wait_replicas; 0: no limit"`

	Zones []int `toml:"zones" toml-proxy:"-" about:"zones of the processes in turn, such as [0, 1]; else all are in zone 0"`

	Pool    Pool          `toml:"pool" toml-proxy:"-"`
	Cache   cache.Config  `toml:"cache"`
	Sampler cache.Sampler `toml:"sampler"`
}

// Pool configures pools of connections that carry one request or pipeline at a time.
//
// Forgets follows GenericObjectPool.invalidateObject in Apache Commons Pool, which
// Jedis uses: the pool makes a single attempt to replace a lost connection.
// Without Forgets, each waiting command makes its own attempt in turn.
type Pool struct {
	ConnectTimeout time.Duration `toml:"connect_timeout" bare:"ms" about:"longest attempt to open a connection; 0: connections are open at once and cost nodes nothing"`
	Keep           bool          `toml:"keep_open" about:"all connections are opened at the start, and lost ones are reopened"`
	Backoff        time.Duration `toml:"backoff" default:"10ms" bare:"ms" about:"keep: pause before the second attempt to connect; it doubles for each further one, less up to a half at random"`
	BackoffMax     time.Duration `toml:"backoff_max" default:"1s" bare:"ms" about:"keep: longest pause between attempts to connect; 0: no limit"`
	Wait           time.Duration `toml:"wait_timeout" bare:"ms" about:"longest wait of a command for a free connection before it fails; 0: no limit"`
	Forgets        bool          `toml:"strands_waiters" about:"commands that wait are not told if a lost connection cannot be replaced, as in Apache Commons Pool"`
	Locked         bool          `toml:"lock_during_refresh" about:"a process starts no command while it loads the slot map over a connection of the pool"`
}

// Zone returns the availability zone of a process.
func (c *Config) Zone(process int) int {
	if len(c.Zones) == 0 {
		return 0
	}
	return c.Zones[process%len(c.Zones)]
}

// replyTimeout returns how long a process waits for a reply. Topology queries
// time out after a second even if commands have no timeout.
func (c *Config) replyTimeout() time.Duration { return cmp.Or(c.Timeout, time.Second) }

// dialTimeout returns how long a connection attempt may take. The last resort
// is Linux's limit with the default tcp_syn_retries.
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

// Zonal reports whether r prefers nodes in the process's own zone.
func (r ReadFrom) Zonal() bool { return r == FromZone || r == FromWholeZone }

// OnMoved selects how a MOVED reply updates the slot map.
type OnMoved string

// Reactions to MOVED. The command follows the redirect in every case.
const (
	MovedPatch   OnMoved = "update-slot"  // update the one slot
	MovedShard   OnMoved = "update-shard" // update the one slot or, after a failover, all of the shard's slots
	MovedRefresh OnMoved = "refresh"      // reload the whole map
	MovedIgnore  OnMoved = "ignore"       // leave the map unchanged
)

// RefreshWith is the command that loads the slot map. The zero value means WithSlots.
type RefreshWith string

// Commands that load the slot map.
const (
	WithSlots  RefreshWith = "cluster slots"
	WithShards RefreshWith = "cluster shards"
	WithNodes  RefreshWith = "cluster nodes" // also lists replicas that have no data yet
)

// RefreshFrom selects the node that a process asks first for the slot map.
type RefreshFrom string

// Sources of the slot map.
const (
	RefreshFromAny        RefreshFrom = "random"      // a random node each time
	RefreshFromFirst      RefreshFrom = "first"       // the same node for all processes
	RefreshFromOwn        RefreshFrom = "per-process" // a fixed, randomly chosen node for each process
	RefreshFromStartNodes RefreshFrom = "seed-nodes"  // the node that redirected, or else the first, even if it is down
)

// RefreshAnswer selects which slot map a process uses if it asks several nodes.
// The zero value means AnswerLargest.
type RefreshAnswer string

// Ways to choose among slot maps.
const (
	AnswerLargest RefreshAnswer = "largest" // wait for all, and use the one with the most previously known nodes
	AnswerFirst   RefreshAnswer = "first"   // use the first to arrive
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

// Jitter selects how much of a retry delay is random. The zero value means JitterEqual.
type Jitter string

// Kinds of jitter for a backoff of d.
const (
	JitterEqual Jitter = "equal" // uniform between d/2 and d
	JitterFull  Jitter = "full"  // uniform between 0 and d
	JitterNone  Jitter = "none"  // exactly d
)

// Asking selects how a client sends ASKING when several commands of a pipeline
// get an ASK redirect to the same node.
type Asking string

// Ways to send ASKING.
const (
	// AskingEach sends ASKING before every command, as the protocol requires.
	AskingEach Asking = "each"
	// AskingOnce sends ASKING before the first command only. The others bounce
	// between MOVED and ASK until they reach the redirect limit.
	AskingOnce Asking = "once"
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

// Values of Config.SlotMap, the slot map that processes start with.
const (
	SlotMapCurrent   = "current"    // the correct map
	SlotMapShifted   = "shifted"    // every slot is assigned to the primary after its owner
	SlotMapPrimaries = "primaries:" // followed by N, the map of a cluster with N primaries
)

// Batching describes how a workload's multi-key operations become commands.
type Batching struct {
	Split      Split
	Chunk      int  // maximum number of keys per command, or 0 for no limit
	ChunkFirst bool // divide the keys into chunks before grouping them by slot
	ThenExpire bool // after all of an operation's writes succeed, send EXPIRE for each key
}
