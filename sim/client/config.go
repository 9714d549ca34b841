package client

import (
	"time"

	"hotslot/sim"
	"hotslot/sim/cache"
)

// Config is the client library in each application process.
type Config struct {
	Library       string           `toml:"library" list:"libraries" toml-proxy:"-" about:"client library whose behavior applies where no setting is given"`
	Processes     int              `toml:"processes" default:"10" range:"1 to 10000" also:"clients" toml-proxy:"-" about:"number of application processes"`
	Connections   int              `toml:"connections" default-proxy:"1" range:"0 to 10000" range-proxy:"1 to 1024" also:"pool_size" about:"connections of each process to each node; 0: one for each request in flight" about-proxy:"connections of each worker to each node, shared by all requests"`
	Pipelined     bool             `toml:"pipelined" toml-proxy:"-" about:"requests share connections without waiting for each other's replies"`
	ReadFrom      ReadFrom         `toml:"read_from" default:"primary" choices:"primary, replica, any, nearest, nearest-replica, az-affinity, az-affinity-replicas-and-primary" about:"nodes that serve reads"`
	Timeout       time.Duration    `toml:"timeout" also:"socket_timeout, command_timeout, read_timeout" bare:"ms" about:"longest duration of a command after it is sent; 0: no limit"`
	Deadline      time.Duration    `toml:"deadline" bare:"ms" about:"longest duration of an operation with all its retries; 0: no limit"`
	MaxRedirects  int              `toml:"max_redirects" default:"5" range:"0 to 100" about:"redirections (MOVED, ASK) that a command follows before it fails"`
	OnMoved       OnMoved          `toml:"on_moved" default:"patch" choices:"patch, shard, refresh, ignore" about:"what MOVED corrects: its slot (patch), all slots of a shard that failed over (shard), the whole map (refresh) or nothing (ignore)"`
	RefreshOnAsk  bool             `toml:"refresh_on_ask" about:"ASK makes a process reload the slot map"`
	Asking        Asking           `toml:"asking" default:"each" choices:"each, once" about:"if ASK redirects several commands together, ASKING precedes each of them or only the first"`
	SlotMap       string           `toml:"slot_map" default:"current" about:"slot map at the start: \"current\", \"shifted\" (all wrong) or \"primaries:N\" (as with N primaries)"`
	Split         Split            `toml:"split" default:"per-slot" choices:"none, per-slot, per-slot-sequential, per-node" about:"how an operation on keys of several slots becomes commands"`
	Chunk         int              `toml:"chunk" range:"0 to 4096" about:"most keys of a command; 0: no limit"`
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

	RetryPauses    Pauses `toml:"retry_pauses" about:"pause after some errors instead of retry_backoff, or a distribution: { CLUSTERDOWN = \"250ms\" }"`
	RetryTogether  bool   `toml:"retry_together" about:"commands that fail during a pause are retried at its end, with those that began it"`
	MaxAttempts    int    `toml:"max_attempts" range:"0 to 1000" about:"most attempts at a command, with redirections and retries; 0: no further limit"`
	RetryReadsOnly bool   `toml:"retry_reads_only" about:"writes are not retried"`

	WhenDisconnected WhenDisconnected `toml:"when_disconnected" default:"connect" choices:"connect, detour, wait" about:"a command for a node that broke the connection connects again, goes to a random primary (detour), or waits for retry_backoff"`
	CloseRemoved     bool             `toml:"close_removed" about:"a new slot map closes connections to nodes that it lacks, or that are disconnected; commands there fail with CONNECTION"`

	RefreshOn          Causes        `toml:"refresh_on" about:"errors after which a process reloads the slot map, such as { MOVED = \"every 10th\", TIMEOUT = \"every 2nd of a command\" }"`
	RefreshOnError     bool          `toml:"refresh_on_error" default:"true" about:"a broken connection, a timeout or CLUSTERDOWN makes a process reload the slot map"`
	RefreshMinInterval time.Duration `toml:"refresh_min_interval" default:"100ms" about:"shortest time between two reloads of the slot map that errors cause; the second waits for it"`
	RefreshEvery       time.Duration `toml:"refresh_every" about:"age at which the slot map is reloaded without a cause; 0: never"`

	RefreshWith         RefreshWith   `toml:"refresh_with" default:"cluster slots" choices:"cluster slots, cluster shards, cluster nodes" about:"command that loads the slot map"`
	RefreshSources      int           `toml:"refresh_sources" default:"1" range:"1 to 11000" about:"number of nodes that are asked for it at a time"`
	RefreshAnswer       RefreshAnswer `toml:"refresh_answer" default:"largest" choices:"largest, first" about:"of several answers, the one with the most known nodes counts (largest), or the first"`
	RefreshFrom         RefreshFrom   `toml:"refresh_from" default:"random" choices:"random, first, own, start-nodes" about:"node to ask first: any, one for all processes, or each one's own; start-nodes: one that redirects, else node 0, even if down"`
	RefreshConcurrently bool          `toml:"refresh_concurrently" about:"each error causes a reload, even during another one"`
	RefreshTogether     bool          `toml:"refresh_together" about:"refresh_every is due for all processes at the same instants"`

	CheckReplicas bool `toml:"check_replicas" about:"when the slot map is loaded, replicas that are not in sync (INFO replication) are left out"`

	ListensToSentinels bool `toml:"listens_to_sentinels" default:"true" about:"kind sentinel: processes hear of a new primary at once, not when the old one disconnects"`

	Stateless bool `toml:"stateless" toml-proxy:"-" about:"each operation loads the slot map first, as a new process would"`

	WaitTimeout time.Duration `toml:"wait_timeout" toml-proxy:"-" bare:"ms" about:"longest wait for the replicas of a workload's wait_replicas; 0: no limit"`

	Zones []int `toml:"zones" toml-proxy:"-" about:"zones of the processes in turn, such as [0, 1]; else all are in zone 0"`

	Pool    Pool          `toml:"pool" toml-proxy:"-"`
	Cache   cache.Config  `toml:"cache"`
	Sampler cache.Sampler `toml:"sampler"`
}

// Zone returns the zone that a process is in.
func (c *Config) Zone(process int) int {
	if len(c.Zones) == 0 {
		return 0
	}
	return c.Zones[process%len(c.Zones)]
}

// OnMoved says what a client does with a MOVED reply beside following it.
type OnMoved string

// RefreshWith is a command that clients learn the cluster from, as Redis writes it; "" is CLUSTER SLOTS.
type RefreshWith string

// RefreshFrom says whom a process asks for the slot map.
type RefreshFrom string

// RefreshAnswer says which of several answers a process takes; "" is AnswerLargest.
type RefreshAnswer string

// WhenDisconnected says where a command goes whose node has refused or broken the connection; "" is Connect.
type WhenDisconnected string

// Jitter says how much of the pause before a retry is random; "" is JitterEqual.
type Jitter string

// Asking says for which of several commands that are sent together, and are redirected
// by ASK to one node, a client sends ASKING.
type Asking string

// Split says how an operation on keys of several slots becomes commands.
type Split string

// The policies.
const (
	MovedPatch   OnMoved = "patch"   // the one slot is corrected
	MovedShard   OnMoved = "shard"   // the one slot; after a failover all slots of the old owner
	MovedRefresh OnMoved = "refresh" // the whole map is fetched again, by one request at a time
	MovedIgnore  OnMoved = "ignore"  // nothing is learnt

	WithSlots  RefreshWith = "cluster slots"
	WithShards RefreshWith = "cluster shards"
	WithNodes  RefreshWith = "cluster nodes" // which has replicas without data, too

	RefreshFromAny        RefreshFrom = "random"      // any node
	RefreshFromFirst      RefreshFrom = "first"       // the one that all ask first
	RefreshFromOwn        RefreshFrom = "own"         // for each process always the same one, chosen at random
	RefreshFromStartNodes RefreshFrom = "start-nodes" // the one that has sent a redirection, else the first, even if that has failed

	AnswerLargest RefreshAnswer = "largest" // the one with the most known nodes, when all have answered
	AnswerFirst   RefreshAnswer = "first"   // the first answer

	Connect WhenDisconnected = "connect" // to that node, on a new connection
	Detour  WhenDisconnected = "detour"  // to any primary, whose MOVED may name a new owner
	Wait    WhenDisconnected = "wait"    // nowhere, until the process has connected again

	JitterEqual Jitter = "equal" // half
	JitterFull  Jitter = "full"  // all, so that clients which failed together spread the most
	JitterNone  Jitter = "none"  // nothing: they return together

	AskingEach Asking = "each" // for each of them
	// AskingOnce: for the first alone, which uses it up. The others come back with MOVED,
	// then with ASK, until there have been too many redirections.
	AskingOnce Asking = "once"

	SplitNone           Split = "none"                // one command, whatever its slots: CROSSSLOT
	SplitSlot           Split = "per-slot"            // one command for each slot, all at once
	SplitSlotSequential Split = "per-slot-sequential" // one after another
	SplitNode           Split = "per-node"            // one pipeline for each node, of one command for each slot
)

// The slot maps that a client may start with, beside SlotMapPrimaries and a
// number: the map as if there were that many primaries.
const (
	SlotMapCurrent   = "current"
	SlotMapShifted   = "shifted" // each slot at the next primary: all of it wrong
	SlotMapPrimaries = "primaries:"
)

// Batching is how operations on several keys become commands.
type Batching struct {
	Split      Split
	Chunk      int // most keys of one command; 0: no limit
	ChunkFirst bool
	// ThenExpire sends EXPIRE for each key when all have been written.
	ThenExpire bool
}
