package replication

import "time"

// Config holds the replication settings, named as in redis.conf.
type Config struct {
	ReplBacklogSize       int64         `toml:"repl_backlog_size" unit:"bytes" about:"bytes of writes kept for replicas that reconnect; 0: as in the version (repl-backlog-size)"`
	ReplDisklessSync      *bool         `toml:"repl_diskless_sync" about:"full syncs send the snapshot without a file; else as in the version (repl-diskless-sync)"`
	ReplDisklessSyncDelay time.Duration `toml:"repl_diskless_sync_delay" default:"5s" bare:"s" about:"how long a primary waits for more replicas before such a snapshot (repl-diskless-sync-delay)"`
	ReplTimeout           time.Duration `toml:"repl_timeout" default:"1m" bare:"s" about:"silence after which primary and replica disconnect (repl-timeout)"`
	ReplicaServeStale     bool          `toml:"replica_serve_stale_data" default:"true" about:"replicas serve reads without a connection to their primary (replica-serve-stale-data)"`
	MinReplicasToWrite    int           `toml:"min_replicas_to_write" about:"number of replicas that a primary needs to accept writes; 0: none (min-replicas-to-write)"`
	MinReplicasMaxLag     time.Duration `toml:"min_replicas_max_lag" default:"10s" range:"0 or 1s to 240h" bare:"s" about:"silence after which a replica does not count for it, whole seconds (min-replicas-max-lag)"`

	ReplicaBufferHard     int64         `toml:"client_output_buffer_limit_replica" default:"256MiB" unit:"bytes" about:"bytes of unsent writes at which a replica is disconnected; 0: no limit"`
	ReplicaBufferSoft     int64         `toml:"client_output_buffer_limit_replica_soft" default:"64MiB" unit:"bytes" about:"the same, if it lasts for the soft time; 0: no limit"`
	ReplicaBufferSoftTime time.Duration `toml:"client_output_buffer_limit_replica_soft_time" default:"1m" bare:"s" about:"how long a replica may exceed the soft limit"`
}
