// Package alias maps deprecated names to their replacements, so that scripts and
// scenarios written before a rename keep working. It is the only place that
// lists the old names.
package alias

import "fmt"

// A Kind is a category of name that users type.
type Kind string

// The kinds of names that have aliases.
const (
	Flag         Kind = "flag"          // a command-line flag, without the leading dashes
	Setting      Kind = "setting"       // a key in a scenario file
	Value        Kind = "value"         // one of the choices of a setting
	Action       Kind = "action"        // the value of an event's do setting
	Metric       Kind = "metric"        // a metric in a threshold
	Rule         Kind = "finding rule"  // the rule selector of the findings metric
	TimelineKind Kind = "timeline kind" // a kind of timeline entry
)

// A Rename records that a name was replaced.
type Rename struct {
	Kind Kind
	// Scope limits where the rename applies. For a flag it is the top-level
	// subcommand, such as "plan", or empty for all subcommands. For a setting
	// it is the path of the enclosing table, such as "workload.NAME", and for
	// a value it is the path of the setting. Other kinds have no scope.
	Scope    string
	Old, New string
}

var renames = []Rename{
	{Flag, "", "any-file", "allow-external-files"},
	{Flag, "", "keep", "slo"},
	{Flag, "capacity", "lose", "kill"},
	{Flag, "compare", "worse", "max-regression"},
	{Flag, "import", "anonymous", "anonymize"},
	{Flag, "import", "for", "interval"},
	{Flag, "init", "template", "from"},
	{Flag, "plan", "count", "max-moves"},
	{Flag, "plan", "empty", "empty-primaries"},
	{Flag, "plan", "load", "slot-stats"},
	{Flag, "plan", "slots-of", "slot-ranges"},
	{Flag, "plan", "via", "tool"},
	{Flag, "plan", "within", "tolerance"},
	{Flag, "validate", "config", "experiment"},

	{Setting, "", "about", "description"},

	{Setting, "capacity", "keep", "slo"},

	{Setting, "prices", "zone_transfer", "cross_zone_transfer"},

	{Setting, "node.costs", "turn", "event_loop"},
	{Setting, "node.costs", "key", "extra_key"},
	{Setting, "node.costs", "byte_ns", "per_byte_ns"},
	{Setting, "node.costs", "move_ns", "query_buffer_move_ns"},
	{Setting, "node.costs", "cron_node", "cron_per_node"},
	{Setting, "node.costs", "bus_entry", "gossip_entry"},
	{Setting, "node.costs", "bus_copy", "publish_send"},
	{Setting, "node.costs", "bus_publish", "publish_receive"},
	{Setting, "node.costs", "far_element", "uncached_element"},
	{Setting, "node.costs", "monitor_copy", "extra_monitor"},
	{Setting, "node.costs", "memory", "memory_access"},
	{Setting, "node.costs", "hand_over", "io_thread_handoff"},
	{Setting, "node.costs", "share_out", "io_thread_dispatch"},
	{Setting, "node.costs", "save", "save_config"},
	{Setting, "node.costs", "append", "aof_append"},
	{Setting, "node.costs", "copy_page", "copy_on_write"},
	{Setting, "node.costs", "scan", "slot_scan"},
	{Setting, "node.costs", "feed", "replication_feed"},
	{Setting, "node.costs", "stream_byte_ns", "replication_byte_ns"},
	{Setting, "node.costs", "connect", "bus_connect"},

	{Setting, "node", "max_write_per_turn", "max_write_per_cycle"},
	{Setting, "node", "max_connections_per_turn", "max_connections_per_cycle"},
	{Setting, "node", "dataset", "extra_data"},
	{Setting, "node", "fsync", "fsync_latency"},

	{Setting, "network", "one_way", "latency"},
	{Setting, "network", "zones", "zone_latency"},

	{Setting, "origin", "one_way", "latency"},
	{Setting, "origin", "load", "query_time"},
	{Setting, "origin", "servers", "concurrency"},
	{Setting, "origin", "lock", "lock_ttl"},
	{Setting, "origin", "poll", "poll_interval"},
	{Setting, "origin", "filled_over", "fill_time"},

	{Setting, "client", "slot_map", "initial_slot_map"},
	{Setting, "client", "chunk", "chunk_size"},
	{Setting, "client", "retry_pauses", "retry_delays"},
	{Setting, "client", "retry_together", "batch_retries"},
	{Setting, "client", "refresh_every", "refresh_interval"},
	{Setting, "client", "refresh_with", "refresh_command"},
	{Setting, "client", "refresh_answer", "refresh_select"},
	{Setting, "client", "refresh_together", "refresh_synchronized"},
	{Setting, "client", "close_removed", "close_stale_connections"},
	{Setting, "client", "listens_to_sentinels", "subscribe_to_sentinels"},

	{Setting, "client.pool", "keep", "keep_open"},
	{Setting, "client.pool", "wait", "wait_timeout"},
	{Setting, "client.pool", "forgets", "strands_waiters"},
	{Setting, "client.pool", "locked", "lock_during_refresh"},

	{Setting, "client.sampler", "share", "sample_ratio"},

	{Setting, "proxy", "time", "cpu_per_request"},
	{Setting, "proxy", "hop", "latency"},
	{Setting, "proxy", "cpus", "cores"},

	{Setting, "workload.NAME", "chunk", "chunk_size"},
	{Setting, "workload.NAME", "think", "think_time"},
	{Setting, "workload.NAME", "reads", "read_rate"},
	{Setting, "workload.NAME", "keep_tag", "same_slot"},
	{Setting, "workload.NAME", "copy_keys", "copied_keys"},
	{Setting, "workload.NAME", "buffer_every", "flush_interval"},
	{Setting, "workload.NAME", "buffer_count", "flush_count"},
	{Setting, "workload.NAME", "exists", "prefill"},
	{Setting, "workload.NAME", "integers", "distinct_integers"},

	{Setting, "event.NAME", "length", "block_time"},
	{Setting, "event.NAME", "ends", "event"},
	{Setting, "event.NAME", "part", "feature"},
	{Setting, "event.NAME", "with", "replicas"},
	{Setting, "event.NAME", "within", "tolerance"},
	{Setting, "event.NAME", "use_empty", "use_empty_primaries"},
	{Setting, "event.NAME", "answer_timeout", "reply_timeout"},
	{Setting, "event.NAME", "batch", "batch_size"},
	{Setting, "event.NAME", "low_traffic", "windows"},
	{Setting, "event.NAME", "below", "pause_above_rate"},
	{Setting, "event.NAME", "slow_at", "pause_above_p99"},
	{Setting, "event.NAME", "stop_at", "stop_above_p99"},
	{Setting, "event.NAME", "times", "repeat"},

	{Value, "cluster.kind", "sharded", "client-sharded"},
	{Value, "client.on_moved", "patch", "update-slot"},
	{Value, "client.on_moved", "shard", "update-shard"},
	{Value, "client.refresh_from", "own", "per-process"},
	{Value, "client.refresh_from", "start-nodes", "seed-nodes"},
	{Value, "client.when_disconnected", "detour", "random-node"},
	{Value, "event.NAME.tool", "thrifty", "minimal"},

	{Action, "", "lose", "crash-host"},
	{Action, "", "crash", "crash-client"},
	{Action, "", "thaw", "resume"},
	{Action, "", "slow", "slow-command"},
	{Action, "", "link", "degrade-link"},
	{Action, "", "cut-replication", "disconnect-replica"},
	{Action, "", "add", "add-node"},
	{Action, "", "claim", "claim-slots"},
	{Action, "", "hottest", "move-hot-slots"},
	{Action, "", "isolate", "isolate-slot"},
	{Action, "", "balance", "balance-load"},
	{Action, "", "turn-off", "disable"},
	{Action, "", "turn-on", "enable"},
	{Action, "", "interrupt", "interrupt-migration"},
	{Action, "", "fix", "cluster-fix"},

	{Metric, "", "blame.client", "latency.client"},
	{Metric, "", "blame.network", "latency.network"},
	{Metric, "", "blame.server_wait", "latency.queue"},
	{Metric, "", "blame.execution", "latency.execution"},
	{Metric, "", "blame.redirect", "latency.redirect"},
	{Metric, "", "blame.proxy", "latency.proxy"},
	{Metric, "", "offered", "offered_load"},
	{Metric, "", "unreplicated", "wait_timeouts"},
	{Metric, "", "time.pfail", "failover.pfail"},
	{Metric, "", "time.quorum", "failover.quorum"},
	{Metric, "", "time.fail", "failover.fail"},
	{Metric, "", "time.scheduled", "failover.scheduled"},
	{Metric, "", "time.election", "failover.election"},
	{Metric, "", "time.won", "failover.promoted"},
	{Metric, "", "time.owner", "failover.converged"},
	{Metric, "", "time.ok", "failover.recovered"},
	{Metric, "", "events", "timeline.count"},
	{Metric, "", "first", "timeline.first"},
	{Metric, "", "last", "timeline.last"},
	{Metric, "", "gap.max", "timeline.gap.max"},
	{Metric, "", "states.down", "nodes.cluster_down"},
	{Metric, "", "keys.doubled", "keys.duplicated"},
	{Metric, "", "memory.copied.max", "memory.cow.max"},
	{Metric, "", "bytes.between_zones", "bytes.cross_zone"},
	{Metric, "", "sampler.found", "sampler.recall"},
	{Metric, "", "votes.refused", "votes.denied"},

	{Rule, "", "node-above-3x-mean", "hot-node"},
	{Rule, "", "cpu-above-80-idle-peers", "cpu-imbalance"},
	{Rule, "", "key-above-20-percent", "hot-key"},
	{Rule, "", "slot-hundreds-of-times-the-keys", "oversized-slot"},
	{Rule, "", "evicts-keys", "evictions"},
	{Rule, "", "refused-order", "rejected-command"},

	{TimelineKind, "", "lose", "host-crash"},
	{TimelineKind, "", "link", "link-degraded"},
	{TimelineKind, "", "vote-refused", "vote-denied"},
}

// All returns every rename. The caller must not modify the result.
func All() []Rename { return renames }

// Lookup returns the rename that applies to name in the given scope.
// It returns false if name is not deprecated there.
func Lookup(kind Kind, scope, name string) (Rename, bool) {
	for _, r := range renames {
		if r.Kind == kind && r.Old == name && (r.Scope == scope || kind == Flag && r.Scope == "") {
			return r, true
		}
	}
	return Rename{}, false
}

// Original returns the name that a setting had before it was renamed, or name
// itself if it never was.
func Original(scope, name string) string {
	for _, r := range renames {
		if r.Kind == Setting && r.Scope == scope && r.New == name {
			return r.Old
		}
	}
	return name
}

// Notice returns the one-line deprecation notice to show to the user.
func (r Rename) Notice() string {
	if r.Kind == Flag {
		return fmt.Sprintf("--%s is deprecated; use --%s instead", r.Old, r.New)
	}
	return fmt.Sprintf("the %s %q is deprecated; use %q instead", r.Kind, r.Old, r.New)
}
