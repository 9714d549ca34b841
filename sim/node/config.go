package node

import (
	"cmp"
	"math"
	"slices"
	"time"

	"hotslot/sim"
	"hotslot/sim/cost"
	"hotslot/sim/keyspace"
	"hotslot/sim/migration"
	"hotslot/sim/network"
	"hotslot/sim/pubsub"
	"hotslot/sim/replication"
)

// Config holds the settings of a server process. The about tag of each field describes
// it and, where there is one, names the corresponding redis.conf directive.
type Config struct {
	Costs              cost.Spec        `toml:"costs" about:"CPU times: the name of a profile, or a table with the settings below"`
	ReplicationLag     sim.Distribution `toml:"replication_lag" about:"delay of writes to a replica beyond that of the network, or a distribution"`
	MaxWritePerCycle   int64            `toml:"max_write_per_cycle" default:"64KiB" unit:"bytes" about:"most bytes written to a connection in an event loop cycle; 0: no limit (NET_MAX_WRITES_PER_EVENT)"`
	Maxclients         int              `toml:"maxclients" range:"0 to 1000000" about:"clients beyond this are refused; 0: 10000, but a rate without client.connections waits (maxclients)"`
	MaxConnsPerCycle   int              `toml:"max_connections_per_cycle" range:"0 to 1000000" about:"most connections served in an event loop cycle; 0: the size of its table, which is maxclients and 128"`
	IOThreads          int              `toml:"io_threads" default:"1" range:"1 to 256" also:"threads" about:"number of I/O threads, the main thread included; from Redis 6.0 (io-threads)"`
	IOThreadsDoReads   bool             `toml:"io_threads_do_reads" about:"Redis 6 and 7: I/O threads also read (io-threads-do-reads)"`
	PrefetchBatchMax   int              `toml:"prefetch_batch_max_size" default:"16" range:"0 to 128" about:"keys prefetched together with I/O threads; from Redis 8 and Valkey 8 (prefetch-batch-max-size)"`
	TCPBacklog         int              `toml:"tcp_backlog" default:"511" range:"1 to 65535" about:"connections that may wait to be accepted; further ones get no answer (tcp-backlog)"`
	BusyReplyThreshold time.Duration    `toml:"busy_reply_threshold" default:"5s" range:"0 or 10ms to 1h" bare:"ms" about:"time after which a running script makes the node answer BUSY; 0: never (busy-reply-threshold)"`
	keyspace.Memory
	OutputLimit
	PubSubLimit
	Replication
	Persistence
}

// Replication holds the settings for replication and snapshots. Most of them matter only
// if Shared.Timers is set.
type Replication struct {
	replication.Config
	ReplicaLazyFlush *bool `toml:"replica_lazy_flush" about:"replicas free old data in another thread; else as in the version (replica-lazy-flush)"`

	Dataset      int64            `toml:"extra_data" unit:"bytes" about:"bytes that each primary holds beside the keys of the workloads; they are never evicted"`
	ForkStall    sim.Distribution `toml:"fork_stall" about:"how long a fork blocks the node, or a distribution; 0: by fork_per_gib"`
	ForkPerGiB   sim.Distribution `toml:"fork_per_gib" default:"10ms" about:"how long a fork blocks the node for each GiB that it holds, or a distribution"`
	SnapshotRate int64            `toml:"snapshot_rate" default:"200MiB/s" unit:"bytes/s" about:"speed at which a snapshot is written; 0: no limit"`
	LoadRate     int64            `toml:"load_rate" default:"250MiB/s" unit:"bytes/s" about:"speed at which a replica loads a snapshot; 0: no limit"`
	FlushRate    int64            `toml:"flush_rate" default:"2GiB/s" unit:"bytes/s" about:"speed at which a replica frees its old data before it loads; 0: no limit"`

	migration.AtomicConfig
}

// OutputLimit is client-output-buffer-limit for normal clients. A client is disconnected
// as soon as it exceeds Hard, or once it has exceeded Soft for SoftTime.
type OutputLimit struct {
	Hard     int64         `toml:"client_output_buffer_limit_normal" unit:"bytes" about:"bytes of unsent replies at which a client is disconnected; 0: no limit (client-output-buffer-limit)"`
	Soft     int64         `toml:"client_output_buffer_limit_normal_soft" unit:"bytes" about:"the same, if it lasts for the soft time; 0: no limit"`
	SoftTime time.Duration `toml:"client_output_buffer_limit_normal_soft_time" bare:"s" about:"how long a client may exceed the soft limit"`
}

// PubSubLimit is client-output-buffer-limit for subscribers.
type PubSubLimit = pubsub.Limit

// Persistence holds the settings for RDB snapshots and the append-only file.
type Persistence struct {
	Save              string           `toml:"save" also:"rdb, bgsave" about:"seconds and changes after which a snapshot is written, such as \"60 10000\" (save); the last was at a random time before the run"`
	AppendOnly        bool             `toml:"appendonly" also:"aof" about:"writes are appended to a file before they are answered (appendonly)"`
	AppendFsync       string           `toml:"appendfsync" default:"everysec" choices:"always, everysec, no" about:"when that file is synced to disk: before each reply, once per second by another thread, or by the kernel (appendfsync)"`
	NoFsyncOnRewrite  bool             `toml:"no_appendfsync_on_rewrite" about:"the file is not synced while a snapshot is written (no-appendfsync-on-rewrite)"`
	RewritePercentage int              `toml:"auto_aof_rewrite_percentage" default:"100" range:"0 to 1000000" about:"per cent by which the file grows until it is written anew; 0: never (auto-aof-rewrite-percentage)"`
	RewriteMinSize    int64            `toml:"auto_aof_rewrite_min_size" default:"64MiB" unit:"bytes" about:"size below which it is not (auto-aof-rewrite-min-size)"`
	Fsync             sim.Distribution `toml:"fsync_latency" default:"1ms" also:"disk" about:"how long the disk takes to sync a file, or a distribution"`
}

// Durability ranks the settings by how few writes a power failure loses: 0 for no
// persistence, 1 for snapshots only, and 2, 3 or 4 for an append-only file with
// appendfsync no, everysec or always.
func (p *Persistence) Durability() int {
	switch {
	case p.AppendOnly:
		return 2 + slices.Index([]string{"no", "everysec", "always"}, p.AppendFsync)
	case p.Save != "":
		return 1
	}
	return 0
}

// SlowDown adapts c to a run with 1/n of the real load. The core becomes n times slower,
// and a cycle serves 1/n as many connections.
func (c *Config) SlowDown(n float64) {
	c.MaxConnsPerCycle = int(math.Ceil(float64(c.pollSize()) / n))
	c.Costs.SlowDown(n)
}

// pollSize returns the maximum number of connections that one poll returns. The default
// is the size of the event loop's table, which is maxclients plus CONFIG_FDSET_INCR.
func (c *Config) pollSize() int {
	if c.MaxConnsPerCycle > 0 {
		return c.MaxConnsPerCycle
	}
	return cmp.Or(c.Maxclients, network.DefaultMaxclients) + 128
}

// transferTime returns the time to process bytes at the given rate in bytes per second.
// A rate of 0 is unlimited.
func transferTime(bytes, rate int64) time.Duration {
	if rate == 0 {
		return 0
	}
	return time.Duration(bytes/rate)*time.Second + time.Duration(bytes%rate*int64(time.Second)/rate)
}
