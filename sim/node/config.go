package node

import (
	"cmp"
	"math"
	"slices"
	"time"

	"hotslot/sim"
	"hotslot/sim/cost"
	"hotslot/sim/host"
	"hotslot/sim/keyspace"
	"hotslot/sim/migration"
	"hotslot/sim/network"
	"hotslot/sim/pubsub"
	"hotslot/sim/replication"
)

// Config holds the settings of a server process. The about tag of each field describes
// it and, where there is one, names the corresponding redis.conf directive.
type Config struct {
	Costs              cost.Spec        `toml:"costs" class:"assumption" takes:"environment" about:"CPU cost model: a profile name, or a table of the settings below"`
	ReplicationLag     sim.Distribution `toml:"replication_lag" takes:"environment" about:"replication delay in addition to the network latency; can be a distribution"`
	MaxWritePerCycle   int64            `toml:"max_write_per_cycle" class:"assumption" advanced:"true" default:"64KiB" unit:"bytes" upstream:"NET_MAX_WRITES_PER_EVENT" about:"maximum bytes written to one connection per event loop cycle; 0 means no limit"`
	Maxclients         int              `toml:"maxclients" range:"0 to 1000000" directive:"maxclients" about:"client connection limit; 0 means 10000, but open-loop load without client.connections then waits instead of failing"`
	MaxConnsPerCycle   int              `toml:"max_connections_per_cycle" class:"assumption" advanced:"true" range:"0 to 1000000" about:"maximum connections served per event loop cycle; 0 means the size of the event loop's table, maxclients + 128"`
	IOThreads          int              `toml:"io_threads" default:"1" range:"1 to 256" also:"threads" directive:"io-threads" restart:"true" about:"number of I/O threads, including the main thread; since Redis 6.0"`
	IOThreadsDoReads   bool             `toml:"io_threads_do_reads" directive:"io-threads-do-reads" restart:"true" about:"Redis 6 and 7: use I/O threads for reads as well as writes"`
	PrefetchBatchMax   int              `toml:"prefetch_batch_max_size" default:"16" range:"0 to 128" directive:"prefetch-batch-max-size" about:"maximum keys prefetched together; needs I/O threads on Redis 8.2 and Valkey 8, or a later version"`
	TLS                bool             `toml:"tls" also:"ssl, encryption" upstream:"tls-port, tls-replication, tls-cluster" about:"use TLS for clients, replication and the cluster bus"`
	TLSCertificate     string           `toml:"tls_certificate" default:"rsa-2048" choices:"rsa-2048, ecdsa-p256" about:"type of the nodes' certificates, which determines the cost of a handshake"`
	TLSAuthClients     bool             `toml:"tls_auth_clients" also:"mtls" directive:"tls-auth-clients" about:"require clients to present certificates"`
	TCPBacklog         int              `toml:"tcp_backlog" default:"511" range:"1 to 65535" directive:"tcp-backlog" restart:"true" about:"maximum connections waiting to be accepted; further connection attempts get no response"`
	BusyReplyThreshold time.Duration    `toml:"busy_reply_threshold" default:"5s" range:"0 or 10ms to 1h" bare:"ms" directive:"busy-reply-threshold" about:"how long a script may run before the node starts replying BUSY; 0 means never"`
	ShutdownOnSigterm  string           `toml:"shutdown_on_sigterm" default:"default" choices:"default, failover" directive:"shutdown-on-sigterm" about:"with failover, a restarting primary lets its replicas catch up and asks one to take over; since Valkey 9"`
	host.Limit
	keyspace.Memory
	OutputLimit
	PubSubLimit
	Replication
	Persistence

	// ExtraData is the number of bytes in the whole cluster that belong to no workload. Every slot holds an
	// equal part, which is never evicted.
	ExtraData int64
	// ExtraKeySize is the [keyspace.Extra.KeyBytes] of that data.
	ExtraKeySize int64
}

// Replication holds the settings for replication and snapshots. Most of them matter only
// if Shared.Timers is set.
type Replication struct {
	replication.Config
	ReplicaLazyFlush *bool `toml:"replica_lazy_flush" directive:"replica-lazy-flush" about:"free a replica's old data in a background thread; the default depends on the version"`

	ForkStall    sim.Distribution `toml:"fork_stall" class:"assumption" takes:"environment" range:"0s to 240h" about:"how long a fork blocks the node; 0 derives it from fork_per_gib; can be a distribution"`
	ForkPerGiB   sim.Distribution `toml:"fork_per_gib" class:"assumption" takes:"environment" default:"10ms" range:"0s to 1h" about:"how long a fork blocks the node per GiB of data; can be a distribution"`
	SnapshotRate int64            `toml:"snapshot_rate" class:"assumption" advanced:"true" takes:"environment" default:"200MiB/s" unit:"bytes/s" about:"rate at which a snapshot is written; 0 means no limit"`
	LoadRate     int64            `toml:"load_rate" class:"assumption" advanced:"true" takes:"environment" default:"250MiB/s" unit:"bytes/s" about:"rate at which a replica loads a snapshot; 0 means no limit"`
	FlushRate    int64            `toml:"flush_rate" class:"assumption" advanced:"true" takes:"environment" default:"2GiB/s" unit:"bytes/s" about:"rate at which a node frees its data for FLUSHALL or before loading a snapshot, in addition to a CPU time per key; 0 means no limit"`

	migration.AtomicConfig
}

// OutputLimit is client-output-buffer-limit for normal clients. A client is disconnected
// as soon as it exceeds Hard, or once it has exceeded Soft for SoftTime.
type OutputLimit struct {
	Hard     int64         `toml:"client_output_buffer_limit_normal" unit:"bytes" directive:"client-output-buffer-limit normal" about:"a client is disconnected when its unsent replies reach this size; 0 means no limit"`
	Soft     int64         `toml:"client_output_buffer_limit_normal_soft" unit:"bytes" directive:"client-output-buffer-limit normal" about:"a client is disconnected if its unsent replies exceed this size for too long; 0 means no limit"`
	SoftTime time.Duration `toml:"client_output_buffer_limit_normal_soft_time" bare:"s" directive:"client-output-buffer-limit normal" about:"how long a client may exceed the soft limit"`
}

// PubSubLimit is client-output-buffer-limit for subscribers.
type PubSubLimit = pubsub.Limit

// Persistence holds the settings for RDB snapshots and the append-only file.
type Persistence struct {
	Save              string           `toml:"save" also:"rdb, bgsave" directive:"save" about:"snapshots: a rule as seconds and changes, such as \"60 10000\"; the previous snapshot is at a random time before the run"`
	AppendOnly        bool             `toml:"appendonly" also:"aof" directive:"appendonly" about:"log writes to the append-only file (AOF) before replying"`
	AppendFsync       string           `toml:"appendfsync" default:"everysec" choices:"always, everysec, no" directive:"appendfsync" about:"when the AOF is synced to disk: before each reply, every second in the background, or when the kernel decides"`
	NoFsyncOnRewrite  bool             `toml:"no_appendfsync_on_rewrite" directive:"no-appendfsync-on-rewrite" about:"do not sync the AOF while a snapshot is being written"`
	RewritePercentage int              `toml:"auto_aof_rewrite_percentage" default:"100" range:"0 to 1000000" directive:"auto-aof-rewrite-percentage" about:"percentage of AOF growth that triggers a rewrite; 0 disables automatic rewrites"`
	RewriteMinSize    int64            `toml:"auto_aof_rewrite_min_size" default:"64MiB" unit:"bytes" directive:"auto-aof-rewrite-min-size" about:"minimum AOF size for an automatic rewrite"`
	FsyncLatency      sim.Distribution `toml:"fsync_latency" takes:"hardware" default:"1ms" also:"disk" range:"0s to 240h" about:"time that the disk takes for one fsync; can be a distribution"`
}

// Durability ranks the settings by how well they protect writes from a power failure: 0 for no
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

// Forks reports whether the node regularly forks a child, for a snapshot or an AOF rewrite.
func (p *Persistence) Forks() bool { return p.Save != "" || p.AppendOnly && p.RewritePercentage > 0 }

// SaveInterval returns the least time between two snapshots that the save rule allows, or 0 if there is no valid rule.
func (p *Persistence) SaveInterval() time.Duration {
	points, _ := ParseSave(p.Save)
	if len(points) == 0 {
		return 0
	}
	return shortestInterval(points)
}

// CostModel returns the CPU costs of a node with these settings, including TLS. It returns
// an error if c.Costs names an unknown profile or command.
func (c *Config) CostModel() (cost.Model, error) {
	model, err := c.Costs.Resolve()
	if c.TLS {
		model.EnableTLS(c.TLSCertificate, c.TLSAuthClients)
	}
	return model, err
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

// transferTime returns the time needed to transfer the given number of bytes at a rate in
// bytes per second. A rate of 0 is unlimited.
func transferTime(bytes, rate int64) time.Duration {
	if rate == 0 {
		return 0
	}
	return time.Duration(bytes/rate)*time.Second + time.Duration(bytes%rate*int64(time.Second)/rate)
}
