package gossip

import "time"

// Config holds the redis.conf settings that the cluster control plane uses. The fields are
// named after the Redis directives.
type Config struct {
	NodeTimeout              time.Duration `toml:"node_timeout" default:"15s" range:"from 100ms" bare:"ms" about:"silence after which a node is PFAIL (cluster-node-timeout)"`
	PingInterval             time.Duration `toml:"ping_interval" bare:"ms" about:"age of the last PONG at which a node is pinged; 0: half of node_timeout; from Redis 7.2 (cluster-ping-interval)"`
	RequireFullCoverage      bool          `toml:"require_full_coverage" default:"true" about:"one slot without an owner makes the whole cluster refuse commands (cluster-require-full-coverage)"`
	AllowReadsWhenDown       bool          `toml:"allow_reads_when_down" about:"nodes serve reads while the cluster is down (cluster-allow-reads-when-down)"`
	AllowPubsubshardWhenDown bool          `toml:"allow_pubsubshard_when_down" default:"true" about:"nodes accept SPUBLISH while the cluster is down (cluster-allow-pubsubshard-when-down)"`
	ReplicaNoFailover        bool          `toml:"replica_no_failover" about:"replicas never start an election (cluster-replica-no-failover)"`
	ReplicaValidityFactor    int           `toml:"replica_validity_factor" default:"10" range:"0 to 1000000" about:"node timeouts without its primary after which a replica may not be elected; 0: no limit (cluster-replica-validity-factor)"`
	MigrationBarrier         int           `toml:"migration_barrier" default:"1" range:"0 to 10" about:"replicas that a primary keeps when one migrates to another primary (cluster-migration-barrier)"`
	AllowReplicaMigration    bool          `toml:"allow_replica_migration" default:"true" about:"replicas migrate to primaries that have none (cluster-allow-replica-migration)"`
	ManualFailoverTimeout    time.Duration `toml:"manual_failover_timeout" default:"5s" range:"from 100ms" bare:"ms" about:"longest duration of a manual failover; from Valkey 8.1 (cluster-manual-failover-timeout)"`
	ReplPingReplicaPeriod    time.Duration `toml:"repl_ping_replica_period" default:"10s" range:"from 1s" bare:"s" about:"interval at which a primary pings its replicas, whole seconds (repl-ping-replica-period)"`
	LinkSendbufLimit         int64         `toml:"link_sendbuf_limit" unit:"bytes" range:"0 to 1024TiB" about:"bytes that may wait to be sent to another node; 0: no limit (cluster-link-sendbuf-limit)"`
}
