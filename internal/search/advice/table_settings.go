package advice

import (
	"time"

	"hotslot/internal/patch"
	"hotslot/workloads"
)

// An adjustable is a setting that an operator or a developer can change. It has no preconditions: an experiment
// decides whether it helps. A setting without a row, such as an assumption of the model, can be a cause but not a fix.
type adjustable struct {
	path patch.Path
	// values lists those worth trying, in ascending order. By default, a boolean has both, and any other
	// setting can only return to its default.
	values      []any
	least       any   // a choice that is below all of those; any other is taken to be above them
	zeroIsNever bool  // 0 stands for no limit, and so comes after all other values
	lower       price // of a lower value, or of false
	higher      price // of a higher value, or of true
	// isQuirk marks the behavior of particular client libraries. It is a fix only if the scenario's library has an
	// option for it, or if it undoes a setting of the scenario.
	isQuirk bool
}

// A price is what a change costs beyond what a simulation measures.
type price struct {
	tradeOff, caveat string     // as in [mitigation]
	givesUp          guarantees // likewise
	isLastResort     bool       // see [result.Strategy.LastResort]
}

func tradeOff(clause string) price   { return price{tradeOff: clause} }
func caveat(clause string) price     { return price{caveat: clause} }
func lastResort(clause string) price { return price{caveat: clause, isLastResort: true} }

// losingWrites returns the price of a change that gives up durability.
func losingWrites(clause string) price {
	return price{tradeOff: clause, givesUp: guarantees{workloads.Durability}}
}

const (
	ms       = time.Millisecond
	sec      = time.Second
	mebibyte = patch.Bytes(1 << 20)
)

// Prices that several settings share.
var (
	failsSooner   = caveat("a brief stall now fails commands")
	waitsLonger   = caveat("hides slow replies and dead nodes for longer")
	givesUpSooner = caveat("commands fail after fewer attempts")
	moreQueries   = tradeOff("the nodes answer more topology queries")
	noticesLater  = tradeOff("clients notice a failover or a new replica later")
	detectsSooner = caveat("a longer stall causes a false failover")
	detectsLater  = tradeOff("a real failure takes longer to detect")
	freesLater    = tradeOff("the memory is released a little later")
)

// Values that several settings share.
var (
	onlyOff         = []any{false}
	failureTimeouts = []any{sec, 2 * sec, 5 * sec, 15 * sec, time.Minute}
)

// adjustables lists the settings in the order in which they are tried.
var adjustables = []adjustable{
	{path: "client.timeout", values: []any{100 * ms, sec, 5 * sec, 30 * sec}, zeroIsNever: true,
		lower: failsSooner, higher: waitsLonger},
	{path: "client.deadline", values: []any{sec, 10 * sec, time.Minute}, zeroIsNever: true,
		lower: failsSooner, higher: waitsLonger},
	{path: "client.connections", values: []any{2, 5, 10, 50, 250, 1000}, zeroIsNever: true,
		lower:  tradeOff("commands wait for a connection when a node is slow"),
		higher: caveat("more connections open at once after a failover")},
	{path: "client.pipelined", isQuirk: true, higher: tradeOff("a slow reply delays those behind it")},
	{path: "client.read_from", values: []any{"primary"},
		lower:  tradeOff("the primaries serve all reads"),
		higher: price{tradeOff: "a read can miss a recent write", givesUp: guarantees{workloads.FreshReads}}},
	{path: "client.check_replicas"},
	{path: "client.stateless", values: onlyOff},
	{path: "client.subscribe_to_sentinels", lower: noticesLater},

	{path: "client.on_moved", values: []any{"update-shard", "update-slot", "refresh"}, least: "ignore",
		lower: tradeOff("each process is redirected once for every slot that migrates"), higher: moreQueries},
	{path: "client.refresh_interval", values: []any{sec, 5 * sec, 30 * sec, 5 * time.Minute}, zeroIsNever: true,
		lower: moreQueries, higher: noticesLater},
	{path: "client.refresh_min_interval", values: []any{100 * ms, sec, 5 * sec},
		lower: moreQueries, higher: noticesLater},
	{path: "client.refresh_on"},
	{path: "client.refresh_on_error", lower: noticesLater, higher: moreQueries},
	{path: "client.refresh_on_ask", isQuirk: true, higher: moreQueries},
	{path: "client.refresh_sources", values: []any{1, 3},
		lower: tradeOff("a reload is more likely to get an outdated slot map"), higher: moreQueries},
	{path: "client.refresh_from", values: []any{"random"}},
	{path: "client.refresh_select", values: []any{"first", "largest"}, isQuirk: true},
	{path: "client.refresh_command", values: []any{"cluster slots", "cluster shards"}, isQuirk: true},
	{path: "client.refresh_concurrently", values: onlyOff},
	{path: "client.refresh_synchronized", values: onlyOff},
	{path: "client.refresh_drops_early", values: onlyOff, isQuirk: true},
	{path: "client.refresh_connects_first", values: onlyOff, isQuirk: true},
	{path: "client.known_nodes_only", values: onlyOff, isQuirk: true},
	{path: "client.close_stale_connections", higher: tradeOff("the commands on those connections fail")},
	{path: "client.when_disconnected", values: []any{"connect", "random-node", "wait"}, isQuirk: true},
	{path: "client.reconnect_tick", isQuirk: true},
	{path: "client.asking", values: []any{"each"}},

	{path: "client.max_redirects", values: []any{5, 16}, lower: givesUpSooner},
	{path: "client.max_attempts", values: []any{2, 10, 30}, zeroIsNever: true, lower: givesUpSooner},
	{path: "client.retries", values: []any{1, 3, 10, 30},
		lower: givesUpSooner, higher: tradeOff("requests wait for longer before they fail")},
	{path: "client.retry_on"},
	{path: "client.retry_delays"},
	{path: "client.retry_reads_only", values: onlyOff},
	{path: "client.retry_backoff", values: []any{10 * ms, 100 * ms, sec},
		lower: tradeOff("retries add load sooner"), higher: tradeOff("a retried command takes longer")},
	{path: "client.retry_backoff_max", values: []any{500 * ms, 5 * sec}, zeroIsNever: true,
		lower: tradeOff("retries add load sooner"), higher: tradeOff("a retried command takes longer")},
	{path: "client.retry_jitter", values: []any{"full"}},
	{path: "client.batch_retries", isQuirk: true},
	{path: "client.wait_timeout", values: []any{100 * ms, sec}, zeroIsNever: true,
		lower: losingWrites("WAIT can return before a replica has the write")},

	{path: "client.pool.blocking", lower: failsSooner, higher: tradeOff("commands wait when a node is slow")},
	{path: "client.pool.wait_timeout", values: []any{100 * ms, sec, 10 * sec}, zeroIsNever: true,
		lower: failsSooner, higher: waitsLonger},
	{path: "client.pool.connect_timeout", values: []any{250 * ms, sec, 10 * sec},
		lower: caveat("a busy node may not accept a connection in time"), higher: waitsLonger},
	{path: "client.pool.connect_retries", values: []any{0, 4}, isQuirk: true},
	{path: "client.pool.keep_open", higher: tradeOff("the nodes hold more idle connections")},
	{path: "client.pool.initial_size", values: []any{1, 24}, isQuirk: true},
	{path: "client.pool.backoff", values: []any{50 * ms, 500 * ms},
		higher: tradeOff("clients take longer to reconnect")},
	{path: "client.pool.backoff_max", values: []any{sec, 10 * sec}, zeroIsNever: true,
		higher: tradeOff("clients take longer to reconnect after a long outage")},
	{path: "client.pool.keep_on_timeout", isQuirk: true},
	{path: "client.pool.strands_waiters", values: onlyOff, isQuirk: true},
	{path: "client.pool.lock_during_refresh", values: onlyOff, isQuirk: true},

	{path: "client.split"},
	{path: "client.chunk_size"},
	{path: "client.chunk_first", values: onlyOff},
	{path: "proxy.assign", values: []any{"even"}},

	{path: "cluster.node_timeout", values: failureTimeouts, lower: detectsSooner, higher: detectsLater},
	{path: "cluster.down_after", values: failureTimeouts, lower: detectsSooner, higher: detectsLater},
	{path: "cluster.failover_timeout", values: []any{30 * sec, 3 * time.Minute},
		lower: caveat("a slow failover is abandoned")},
	{path: "cluster.quorum", lower: caveat("fewer Sentinels can start a failover")},
	{path: "cluster.parallel_syncs"},
	{path: "cluster.require_full_coverage",
		lower: tradeOff("the application must tolerate some keys being unavailable")},
	{path: "cluster.allow_reads_when_down", higher: price{
		tradeOff: "a node that is cut off serves old data", givesUp: guarantees{workloads.FreshReads}}},
	{path: "cluster.allow_pubsubshard_when_down"},
	{path: "cluster.replica_no_failover", values: onlyOff, lower: caveat("may promote a replica excluded on purpose")},
	{path: "cluster.replica_validity_factor", values: []any{0}, zeroIsNever: true,
		higher: losingWrites("the writes that the replica has missed are lost")},
	{path: "cluster.allow_replica_migration"},
	{path: "cluster.migration_barrier", lower: tradeOff("a primary can lose all but one of its replicas to others")},
	{path: "cluster.manual_failover_timeout", values: []any{sec, 30 * sec},
		higher: tradeOff("a manual failover can pause writes for longer")},
	{path: "cluster.repl_ping_replica_period"},
	{path: "cluster.link_sendbuf_limit"},

	{path: "node.shutdown_on_sigterm", values: []any{"default", "failover"},
		higher: tradeOff("writes pause for up to 10 s while the replicas catch up")},
	{path: "node.min_replicas_to_write", values: []any{0},
		lower:  losingWrites("a primary that is cut off accepts writes that are then lost"),
		higher: caveat("writes fail while no replica is in sync")},
	{path: "node.min_replicas_max_lag", values: []any{sec, 10 * sec},
		lower:  caveat("writes fail when a replica lags briefly"),
		higher: losingWrites("a primary that is cut off accepts writes for longer")},
	{path: "node.repl_backlog_size", values: []any{256 * mebibyte, 1024 * mebibyte},
		lower:  tradeOff("a replica needs a full resync after a shorter break"),
		higher: caveat("needs that much spare memory")},
	{path: "node.repl_timeout", values: []any{time.Minute, 10 * time.Minute},
		higher: tradeOff("a dead replication link takes longer to detect")},
	{path: "node.repl_diskless_sync"},
	{path: "node.repl_diskless_sync_delay", values: []any{0 * sec},
		lower: tradeOff("replicas that reconnect together no longer share a snapshot")},
	{path: "node.replica_lazy_flush", higher: tradeOff("a replica briefly holds both its old and its new data")},
	{path: "node.replica_serve_stale_data", lower: tradeOff("reads from a replica fail while it is disconnected"),
		higher: price{tradeOff: "a disconnected replica serves old data", givesUp: guarantees{workloads.FreshReads}}},

	{path: "node.save", lower: losingWrites("backups must come from a replica; without an append-only file, " +
		"a primary that restarts before a failover loses its data and empties its replicas")},
	{path: "node.appendonly", values: onlyOff, lower: price{isLastResort: true,
		caveat: "a restart loses all writes since the last snapshot", givesUp: guarantees{workloads.Durability}}},
	{path: "node.appendfsync", values: []any{"everysec", "always"}, least: "no",
		lower:  losingWrites("a host crash loses the writes since the last sync, which is one second with everysec"),
		higher: tradeOff("writes can wait for the disk")},
	{path: "node.no_appendfsync_on_rewrite",
		higher: losingWrites("a host crash during a rewrite can lose up to 30 s of acknowledged writes")},
	{path: "node.auto_aof_rewrite_percentage", higher: tradeOff("the file grows larger, and takes longer to load")},
	{path: "node.auto_aof_rewrite_min_size", values: []any{4096 * mebibyte},
		higher: caveat("only postpones the rewrite")},

	{path: "node.lazyfree_lazy_eviction", higher: freesLater},
	{path: "node.lazyfree_lazy_expire", higher: freesLater},
	{path: "node.lazyfree_lazy_user_del", higher: freesLater},
	{path: "node.lazyfree_lazy_user_flush", higher: freesLater},
	{path: "node.maxmemory_samples"},
	{path: "node.maxmemory_eviction_tenacity", lower: tradeOff("memory can exceed maxmemory for longer")},
	{path: "node.busy_reply_threshold"},

	{path: "node.maxclients", values: []any{10_000, 40_000, 160_000},
		higher: caveat("only postpones a connection leak")},
	{path: "node.tcp_backlog", values: []any{4096}, higher: tradeOff("net.core.somaxconn must be as high")},
	{path: "node.io_threads_do_reads"},
	{path: "node.prefetch_batch_max_size"},
	{path: "node.tls_certificate", values: []any{"ecdsa-p256"}},
	{
		path:   "node.tls_auth_clients",
		values: onlyOff,
		lower:  lastResort("clients no longer prove who they are with a certificate"),
	},
	{path: "node.tls", values: onlyOff, lower: lastResort("traffic is no longer encrypted")},
}
