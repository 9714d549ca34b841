package node

import (
	"cmp"
	"math"
	"time"

	"hotslot/sim"
	"hotslot/sim/cost"
	"hotslot/sim/gossip"
	"hotslot/sim/keyspace"
	"hotslot/sim/migration"
	"hotslot/sim/network"
	"hotslot/sim/replication"
)

// Config is one Redis process, as a scenario sets it.
type Config struct {
	Costs              cost.Spec        `toml:"costs" about:"CPU times: the name of a profile, or a table with the settings below"`
	ReplicationLag     sim.Distribution `toml:"replication_lag" about:"delay of writes to a replica beyond that of the network, or a distribution"`
	WriteBytesMax      int64            `toml:"max_write_per_turn" default:"64KiB" unit:"bytes" about:"most bytes written to a connection in an event loop cycle; 0: no limit (NET_MAX_WRITES_PER_EVENT)"`
	Maxclients         int              `toml:"maxclients" range:"0 to 1000000" about:"clients beyond this are refused; 0: 10000, but a rate without client.connections waits (maxclients)"`
	ReadyMax           int              `toml:"max_connections_per_turn" range:"0 to 1000000" about:"most connections served in an event loop cycle; 0: the size of its table, which is maxclients and 128"`
	IOThreads          int              `toml:"io_threads" default:"1" range:"1 to 256" also:"threads" about:"number of I/O threads, the main thread included; from Redis 6.0 (io-threads)"`
	IOThreadsDoReads   bool             `toml:"io_threads_do_reads" about:"Redis 6 and 7: I/O threads also read (io-threads-do-reads)"`
	PrefetchBatchMax   int              `toml:"prefetch_batch_max_size" default:"16" range:"0 to 128" about:"keys prefetched together with I/O threads; from Redis 8 and Valkey 8 (prefetch-batch-max-size)"`
	TCPBacklog         int              `toml:"tcp_backlog" default:"511" range:"1 to 65535" about:"connections that may wait to be accepted; further ones get no answer (tcp-backlog)"`
	BusyReplyThreshold time.Duration    `toml:"busy_reply_threshold" default:"5s" range:"0 or 10ms to 1h" bare:"ms" about:"time after which a running script makes the node answer BUSY; 0: never (busy-reply-threshold)"`
	keyspace.Memory
	OutputLimit
	Replication
	Persistence
}

// readyMost returns how many connections one poll returns at most: if no setting says so, the size of the event loop's
// table, maxclients and CONFIG_FDSET_INCR.
func (c *Config) readyMost() int {
	if c.ReadyMax > 0 {
		return c.ReadyMax
	}
	return cmp.Or(c.Maxclients, network.DefaultMaxclients) + 128
}

// input returns the threads of a process, by the rules of its version.
func (c *Config) input(r gossip.Rules) Input {
	i := Input{Threads: max(1, c.IOThreads), DoReads: c.IOThreadsDoReads}
	switch {
	case i.Threads == 1:
		return Input{Threads: 1}
	case r.IOThreadsOwnConnections:
		i.Design, i.DoReads, i.Prefetch = HandOver, false, c.PrefetchBatchMax
	default:
		i.Design = FanOut
	}
	return i
}

// Replication is how a process replicates, most of it by the names of redis.conf. It matters where the control plane
// runs; without it, replicas are in sync forever.
type Replication struct {
	replication.Config
	ReplicaLazyFlush *bool `toml:"replica_lazy_flush" about:"replicas free old data in another thread; else as in the version (replica-lazy-flush)"`

	Dataset      int64            `toml:"dataset" unit:"bytes" about:"bytes that each primary holds beside the keys of the workloads; they are never evicted"`
	ForkStall    sim.Distribution `toml:"fork_stall" about:"how long a fork blocks the node, or a distribution; 0: by fork_per_gib"`
	ForkPerGiB   sim.Distribution `toml:"fork_per_gib" default:"10ms" about:"how long a fork blocks the node for each GiB that it holds, or a distribution"`
	SnapshotRate int64            `toml:"snapshot_rate" default:"200MiB/s" unit:"bytes/s" about:"speed at which a snapshot is written; 0: no limit"`
	LoadRate     int64            `toml:"load_rate" default:"250MiB/s" unit:"bytes/s" about:"speed at which a replica loads a snapshot; 0: no limit"`
	FlushRate    int64            `toml:"flush_rate" default:"2GiB/s" unit:"bytes/s" about:"speed at which a replica frees its old data before it loads; 0: no limit"`

	migration.AtomicConfig
}

// transferTime returns how long so many bytes take at a rate.
func transferTime(bytes, rate int64) time.Duration {
	if rate == 0 {
		return 0
	}
	return time.Duration(bytes/rate)*time.Second + time.Duration(bytes%rate*int64(time.Second)/rate)
}

// SlowDown adapts c to a run with 1/n of the real load.
func (c *Config) SlowDown(n float64) {
	c.ReadyMax = int(math.Ceil(float64(c.readyMost()) / n))
	c.Costs.SlowDown(n)
}
