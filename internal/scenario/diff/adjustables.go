package diff

import (
	"fmt"
	"math"
	"slices"
	"time"

	"hotslot/internal/patch"
	"hotslot/internal/resource"
	"hotslot/internal/text"
	"hotslot/result"
	"hotslot/workloads"
)

// An Adjustable is a setting that an operator or a developer can change. It has no preconditions: an experiment
// decides whether it helps. A setting without a row, such as an assumption of the model, can be a cause but not a fix.
type Adjustable struct {
	Path patch.Path
	// Relieves holds the resources that another value is likely to affect. A search tries it first for those.
	Relieves []resource.Kind
	// Values lists those worth trying, in ascending order. By default, a boolean has both, and any other
	// setting can only return to its default.
	Values []any
	Lower  Price // of a lower value, or of false
	Higher Price // of a higher value, or of true
	// IsQuirk marks the behavior of particular client libraries. It is a fix only if the scenario's library has an
	// option for it, or if it undoes a setting of the scenario.
	IsQuirk bool
	IsCount bool // there are fewer or more of it, as with retries

	least       any  // a choice that is below all of the values; any other is taken to be above them
	lowestSafe  any  // a value below this one is a last resort
	zeroIsNever bool // 0 stands for no limit, and so comes after all other values
}

// Lookup returns the row of the setting at path, or nil.
func Lookup(path patch.Path) *Adjustable {
	if i := slices.IndexFunc(Adjustables, func(row Adjustable) bool { return row.Path == path }); i >= 0 {
		return &Adjustables[i]
	}
	return nil
}

// Position places a value of the setting, as [scenario.Settings.Value] returns it, on a scale from its lower values
// to its higher ones. It is infinite for a value that means no limit.
func (a *Adjustable) Position(value any) (x float64) {
	switch value := value.(type) {
	case nil: // It depends on the version, or is a table.
		return 0.5
	case bool:
		if value {
			x = 1
		}
		return x
	case string:
		if i := slices.Index(a.Values, any(value)); i >= 0 || value == patch.Default || value == a.least {
			return float64(i)
		}
		return float64(len(a.Values))
	case int:
		x = float64(value)
	case time.Duration:
		x = float64(value)
	case patch.Bytes:
		x = float64(value)
	}
	if x == 0 && a.zeroIsNever {
		return math.Inf(1)
	}
	return x
}

// prices returns the price of each chosen setting that has changed.
func (v sides) prices(chosen patch.Patch) (all []Price) {
	for _, row := range Adjustables {
		if !chosen.Touches(row.Path) {
			continue
		}
		was, is := row.Position(v.before.Value(row.Path)), row.Position(v.after.Value(row.Path))
		if is > was {
			all = append(all, row.Higher.At(v.after.Value(row.Path)))
		} else if is < was {
			price := row.Lower.At(v.after.Value(row.Path))
			if row.lowestSafe != nil && is < row.Position(row.lowestSafe) {
				price.Kind = result.LastResort
			}
			all = append(all, price)
		}
	}
	return all
}

// A Price is what a change costs beyond what a simulation measures. The zero value is free.
type Price struct {
	result.Caveat
	GivesUp workloads.Guarantee // for all workloads; may be empty

	withAmount string // a format that replaces the text if the new value is a duration or a size; may be empty
}

// At returns the price of a change to the given value.
func (p Price) At(value any) Price {
	if p.withAmount == "" {
		return p
	}
	switch value := value.(type) {
	case time.Duration:
		p.Text = fmt.Sprintf(p.withAmount, text.Seconds(value.Seconds()))
	case patch.Bytes:
		p.Text = fmt.Sprintf(p.withAmount, text.Bytes.Short(float64(value)))
	}
	return p
}

func priced(kind result.CaveatKind, clause string) Price {
	return Price{Caveat: result.Caveat{Kind: kind, Text: clause}}
}

func tradeOff(clause string) Price   { return priced(result.SideEffect, clause) }
func caveat(clause string) Price     { return priced(result.Conditional, clause) }
func lastResort(clause string) Price { return priced(result.LastResort, clause) }

// quantified returns a caveat that states the new value of its setting, once that is known.
func quantified(clause, withAmount string) Price {
	return Price{Caveat: caveat(clause).Caveat, withAmount: withAmount}
}

// losingWrites returns the price of a change that gives up durability.
func losingWrites(clause string) Price {
	return Price{Caveat: tradeOff(clause).Caveat, GivesUp: workloads.Durability}
}

// readingStale returns the price of a change that gives up fresh reads.
func readingStale(clause string) Price {
	return Price{Caveat: tradeOff(clause).Caveat, GivesUp: workloads.FreshReads}
}

const (
	ms       = time.Millisecond
	sec      = time.Second
	mebibyte = patch.Bytes(1 << 20)
)

// Prices that several settings share.
var (
	failsSooner   = quantified("a brief stall now fails commands", "a stall of over %s can now fail commands")
	waitsLonger   = caveat("hides slow replies and dead nodes for longer")
	waitsForPool  = tradeOff("commands wait for a connection when a node is slow")
	givesUpSooner = caveat("commands fail after fewer attempts")
	moreQueries   = tradeOff("the nodes answer more topology queries")
	noticesLater  = tradeOff("clients notice a failover or a new replica later")
	detectsLater  = tradeOff("a real failure takes longer to detect")
	freesLater    = tradeOff("the memory is released a little later")
	detectsSooner = quantified("a stall longer than the failure timeout causes a false failover",
		"a stall of over %s causes a false failover")

	needsSpareMemory = caveat("needs that much spare memory")
	syncsInLoop      = quantified("a full sync starts over sooner under heavy writes",
		"a full sync can start over without end if more than %s is written meanwhile")
)

// Values that several settings share.
var (
	onlyOff         = []any{false}
	failureTimeouts = []any{sec, 2 * sec, 5 * sec, 15 * sec, time.Minute}
)

// Adjustables lists the settings in the order in which they are tried.
var Adjustables = slices.Concat(
	relieving(commandSettings, resource.RecoveryTime, resource.Pool, resource.Freshness),
	relieving(topologySettings, resource.Routing, resource.RecoveryTime),
	relieving(retrySettings, resource.RecoveryTime),
	relieving(poolSettings, resource.Pool, resource.Connections, resource.RecoveryTime),
	relieving(batchSettings, resource.SlotFanOut, resource.ProxyCPU),
	relieving(clusterSettings, resource.RecoveryTime, resource.Redundancy, resource.ClusterBus, resource.Replication),
	relieving(replicationSettings, resource.Replication, resource.Durability),
	relieving(persistenceSettings, resource.NodeStalls, resource.Durability),
	relieving(memorySettings, resource.NodeStalls, resource.Memory),
	relieving(connectionSettings, resource.Connections),
)

// relieving returns the rows with the given [Adjustable.Relieves].
func relieving(rows []Adjustable, resources ...resource.Kind) []Adjustable {
	for i := range rows {
		rows[i].Relieves = resources
	}
	return rows
}

var commandSettings = []Adjustable{
	{Path: "client.timeout", Values: []any{100 * ms, sec, 5 * sec, 30 * sec}, zeroIsNever: true,
		Lower: failsSooner, Higher: waitsLonger},
	{Path: "client.deadline", Values: []any{sec, 10 * sec, time.Minute}, zeroIsNever: true,
		Lower: failsSooner, Higher: waitsLonger},
	{Path: "client.tcp_user_timeout", Values: []any{2 * sec, 5 * sec, 20 * sec}, zeroIsNever: true, IsQuirk: true,
		Lower:  tradeOff("a network outage of that length closes the connections"),
		Higher: tradeOff("clients stay connected to a lost host for longer")},
	{Path: "client.connections", Values: []any{2, 5, 10, 50, 250, 1000}, zeroIsNever: true, IsCount: true,
		Lower: waitsForPool, Higher: caveat("more connections open at once after a failover")},
	{Path: "client.pipelined", IsQuirk: true, Higher: tradeOff("a slow reply delays those behind it")},
	{Path: "client.read_from", Values: []any{"primary"},
		Lower:  tradeOff("the primaries serve all reads"),
		Higher: tradeOff("a read can miss a recent write")},
	{Path: "client.check_replicas"},
	{Path: "client.stateless", Values: onlyOff},
	{Path: "client.subscribe_to_sentinels", Lower: lastResort("clients may never leave a primary that hangs")},
	{Path: "client.blocking_commands", Values: []any{"extended"}, IsQuirk: true},
	{Path: "client.blocking_margin", IsQuirk: true},
	{Path: "client.notification_delay", IsQuirk: true},
}

var topologySettings = []Adjustable{
	{Path: "client.on_moved", Values: []any{"update-shard", "update-slot", "refresh"}, least: "ignore",
		Lower: tradeOff("each process is redirected once for every slot that migrates"), Higher: moreQueries},
	{Path: "client.refresh_interval", Values: []any{sec, 5 * sec, 30 * sec, 5 * time.Minute}, zeroIsNever: true,
		Lower: moreQueries, Higher: noticesLater},
	{Path: "client.refresh_min_interval", Values: []any{100 * ms, sec, 5 * sec},
		Lower: moreQueries, Higher: noticesLater},
	{Path: "client.refresh_on"},
	{Path: "client.refresh_on_error", Lower: noticesLater, Higher: moreQueries},
	{Path: "client.refresh_on_ask", IsQuirk: true, Higher: moreQueries},
	{Path: "client.refresh_sources", Values: []any{1, 3}, IsCount: true,
		Lower: tradeOff("a reload is more likely to get an outdated slot map"), Higher: moreQueries},
	{Path: "client.refresh_from", Values: []any{"random"}},
	{Path: "client.refresh_select", Values: []any{"first", "largest"}, IsQuirk: true},
	{Path: "client.refresh_command", Values: []any{"cluster slots", "cluster shards"}, IsQuirk: true},
	{Path: "client.refresh_concurrently", Values: onlyOff},
	{Path: "client.refresh_synchronized", Values: onlyOff},
	{Path: "client.refresh_drops_early", Values: onlyOff, IsQuirk: true},
	{Path: "client.refresh_connects_first", Values: onlyOff, IsQuirk: true},
	{Path: "client.known_nodes_only", Values: onlyOff, IsQuirk: true},
	{Path: "client.seed_nodes", Values: []any{"name"}},
	{Path: "client.forgets_seeds", Values: onlyOff, IsQuirk: true},
	{Path: "client.known_addresses_only", Values: onlyOff, IsQuirk: true},
	{Path: "client.old_address_timeout", Values: []any{sec, 10 * sec}, zeroIsNever: true, IsQuirk: true,
		Lower: caveat("a busy node may not accept a connection in time"), Higher: waitsLonger},
	{Path: "client.close_stale_connections", Higher: tradeOff("the commands on those connections fail")},
	{Path: "client.when_disconnected", Values: []any{"connect", "random-node", "wait"}, IsQuirk: true},
	{Path: "client.reconnect_tick", IsQuirk: true},
	{Path: "client.asking", Values: []any{"each"}},
}

var retrySettings = []Adjustable{
	{Path: "client.max_redirects", Values: []any{5, 16}, Lower: givesUpSooner},
	{Path: "client.max_attempts", Values: []any{2, 10, 30}, zeroIsNever: true, Lower: givesUpSooner},
	{Path: "client.retries", Values: []any{1, 3, 10, 30}, IsCount: true,
		Lower: givesUpSooner, Higher: tradeOff("requests wait for longer before they fail")},
	{Path: "client.retry_on"},
	{Path: "client.retry_delays"},
	{Path: "client.retry_same_node", Values: onlyOff, IsQuirk: true},
	{Path: "client.retry_reads_only", Values: onlyOff},
	{Path: "client.retry_backoff", Values: []any{10 * ms, 100 * ms, sec},
		Lower: tradeOff("retries add load sooner"), Higher: tradeOff("a retried command takes longer")},
	{Path: "client.retry_backoff_max", Values: []any{500 * ms, 5 * sec}, zeroIsNever: true,
		Lower: tradeOff("retries add load sooner"), Higher: tradeOff("a retried command takes longer")},
	{Path: "client.retry_jitter", Values: []any{"full"}},
	{Path: "client.batch_retries", IsQuirk: true},
	{Path: "client.wait_timeout", Values: []any{100 * ms, sec}, zeroIsNever: true,
		Lower: losingWrites("WAIT can return before a replica has the write")},
}

var poolSettings = []Adjustable{
	{Path: "client.pool.blocking", Lower: failsSooner, Higher: waitsForPool},
	{Path: "client.pool.wait_timeout", Values: []any{100 * ms, sec, 10 * sec}, zeroIsNever: true,
		Lower: failsSooner, Higher: waitsLonger},
	{Path: "client.pool.connect_timeout", Values: []any{250 * ms, sec, 10 * sec},
		Lower: caveat("a busy node may not accept a connection in time"), Higher: waitsLonger},
	{Path: "client.pool.connect_retries", Values: []any{0, 4}, IsQuirk: true},
	{Path: "client.pool.keep_open", Higher: tradeOff("the nodes hold more idle connections")},
	{Path: "client.pool.initial_size", Values: []any{1, 24}, IsQuirk: true},
	{Path: "client.pool.backoff", Values: []any{50 * ms, 500 * ms},
		Higher: tradeOff("clients take longer to reconnect")},
	{Path: "client.pool.backoff_max", Values: []any{sec, 10 * sec}, zeroIsNever: true,
		Higher: tradeOff("clients take longer to reconnect after a long outage")},
	{Path: "client.pool.keep_on_timeout", IsQuirk: true},
	{Path: "client.pool.strands_waiters", Values: onlyOff, IsQuirk: true},
	{Path: "client.pool.lock_during_refresh", Values: onlyOff, IsQuirk: true},
}

var batchSettings = []Adjustable{
	{Path: "client.split"},
	{Path: "client.chunk_size"},
	{Path: "client.chunk_first", Values: onlyOff},
	{Path: "proxy.assign", Values: []any{"even"}},
}

var clusterSettings = []Adjustable{
	{Path: "cluster.node_timeout", Values: failureTimeouts, lowestSafe: sec,
		Lower: detectsSooner, Higher: detectsLater},
	{Path: "cluster.down_after", Values: failureTimeouts, lowestSafe: sec,
		Lower: detectsSooner, Higher: detectsLater},
	{Path: "cluster.failover_timeout", Values: []any{30 * sec, 3 * time.Minute},
		Lower: caveat("a slow failover is abandoned")},
	{Path: "cluster.quorum", Lower: caveat("fewer Sentinels can start a failover")},
	{Path: "cluster.parallel_syncs"},
	{Path: "cluster.require_full_coverage",
		Lower: tradeOff("the application must tolerate some keys being unavailable")},
	{Path: "cluster.allow_reads_when_down", Higher: readingStale("a node that is cut off serves old data")},
	{Path: "cluster.allow_pubsubshard_when_down"},
	{Path: "cluster.replica_no_failover", Values: onlyOff, Lower: caveat("may promote a replica excluded on purpose")},
	{Path: "cluster.replica_validity_factor", Values: []any{0}, zeroIsNever: true,
		Higher: losingWrites("the writes that the replica has missed are lost")},
	{Path: "cluster.allow_replica_migration"},
	{Path: "cluster.migration_barrier", Lower: tradeOff("a primary can lose all but one of its replicas to others")},
	{Path: "cluster.manual_failover_timeout", Values: []any{sec, 30 * sec},
		Higher: tradeOff("a manual failover can pause writes for longer")},
	{Path: "cluster.repl_ping_replica_period"},
	{Path: "cluster.link_sendbuf_limit"},
}

var replicationSettings = []Adjustable{
	{Path: "node.shutdown_on_sigterm", Values: []any{"default", "failover"},
		Higher: tradeOff("writes pause for up to 10 s while the replicas catch up")},
	{Path: "node.min_replicas_to_write", Values: []any{0},
		Lower:  losingWrites("a primary that is cut off accepts writes that are then lost"),
		Higher: caveat("writes fail while no replica is in sync")},
	{Path: "node.min_replicas_max_lag", Values: []any{sec, 10 * sec},
		Lower:  caveat("writes fail when a replica lags briefly"),
		Higher: losingWrites("a primary that is cut off accepts writes for longer")},
	{Path: "node.repl_backlog_size", Values: []any{256 * mebibyte, 1024 * mebibyte},
		Lower:  tradeOff("a replica needs a full resync after a shorter break"),
		Higher: quantified("needs memory for a larger backlog", "needs %s of memory per node for the backlog")},
	{Path: "node.client_output_buffer_limit_replica", zeroIsNever: true, Lower: syncsInLoop, Higher: needsSpareMemory},
	{Path: "node.client_output_buffer_limit_replica_soft", zeroIsNever: true,
		Lower: syncsInLoop, Higher: needsSpareMemory},
	{Path: "node.repl_timeout", Values: []any{time.Minute, 10 * time.Minute},
		Higher: tradeOff("a dead replication link takes longer to detect")},
	{Path: "node.repl_diskless_sync"},
	{Path: "node.repl_diskless_sync_delay", Values: []any{0 * sec},
		Lower: tradeOff("replicas that reconnect together no longer share a snapshot")},
	{Path: "node.replica_lazy_flush", Higher: tradeOff("a replica briefly holds both its old and its new data")},
	{Path: "node.replica_serve_stale_data", Lower: tradeOff("reads from a replica fail while it is disconnected"),
		Higher: readingStale("a disconnected replica serves old data")},
}

var persistenceSettings = []Adjustable{
	{Path: "node.save", Lower: losingWrites("backups must come from a replica; without an append-only file, " +
		"a primary that restarts before a failover loses its data and empties its replicas")},
	{Path: "node.appendonly", Values: onlyOff, Lower: Price{
		Caveat:  lastResort("a restart loses all writes since the last snapshot").Caveat,
		GivesUp: workloads.Durability,
	}},
	{Path: "node.appendfsync", Values: []any{"everysec", "always"}, least: "no",
		Lower:  losingWrites("a host crash loses the writes since the last sync, which is one second with everysec"),
		Higher: tradeOff("writes can wait for the disk")},
	{Path: "node.no_appendfsync_on_rewrite",
		Higher: losingWrites("a host crash during a rewrite can lose up to 30 s of acknowledged writes")},
	{Path: "node.auto_aof_rewrite_percentage", Higher: tradeOff("the file grows larger, and takes longer to load")},
	{Path: "node.auto_aof_rewrite_min_size", Values: []any{4096 * mebibyte},
		Higher: caveat("only postpones the rewrite")},
}

var memorySettings = []Adjustable{
	{Path: "node.lazyfree_lazy_eviction", Higher: freesLater},
	{Path: "node.lazyfree_lazy_expire", Higher: freesLater},
	{Path: "node.lazyfree_lazy_user_del", Higher: freesLater},
	{Path: "node.lazyfree_lazy_user_flush", Higher: freesLater},
	{Path: "node.maxmemory_samples"},
	{Path: "node.maxmemory_eviction_tenacity", Lower: tradeOff("memory can exceed maxmemory for longer")},
	{Path: "node.busy_reply_threshold"},
}

var connectionSettings = []Adjustable{
	{Path: "node.maxclients", Values: []any{10_000, 40_000, 160_000},
		Higher: caveat("only postpones a connection leak")},
	{Path: "node.tcp_backlog", Values: []any{4096}, Higher: tradeOff("net.core.somaxconn must be as high")},
	{Path: "node.io_threads_do_reads"},
	{Path: "node.prefetch_batch_max_size"},
	{Path: "node.tls_certificate", Values: []any{"ecdsa-p256"}},
	{
		Path:   "node.tls_auth_clients",
		Values: onlyOff,
		Lower:  lastResort("clients no longer prove who they are with a certificate"),
	},
	{Path: "node.tls", Values: onlyOff, Lower: lastResort("traffic is no longer encrypted")},
}
