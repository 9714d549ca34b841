package advice

// An action is a change to a client in the words of its developers. Most server settings need none, because they
// have a directive.
type action struct {
	name string // of the strategy; by default, it is derived from the setting
	text string // an instruction
}

// clientTerms has the usual term for each client setting that holds an amount or a table.
var clientTerms = map[string]string{
	"timeout":              "command timeout",
	"deadline":             "time limit for an operation with its retries",
	"tcp_user_timeout":     "TCP user timeout",
	"connections":          "number of connections from each process to each node",
	"refresh_interval":     "interval between periodic slot map reloads",
	"refresh_min_interval": "minimum time between slot map reloads",
	"refresh_on":           "errors that trigger a slot map reload",
	"refresh_sources":      "number of nodes to ask for the slot map",
	"refresh_command":      "command that loads the slot map",
	"reconnect_tick":       "resolution of the reconnect timer",
	"max_redirects":        "limit on redirections",
	"max_attempts":         "limit on attempts per command",
	"retries":              "number of retries",
	"retry_on":             "errors that are retried",
	"retry_delays":         "delays after particular errors",
	"retry_backoff":        "delay before the first retry",
	"retry_backoff_max":    "longest delay between retries",
	"retry_jitter":         "jitter of the retry delays",
	"wait_timeout":         "timeout of WAIT",
	"blocking_margin":      "extra time for a blocking command",
	"notification_delay":   "delay after a failover notification",
	"chunk_size":           "limit on keys per command",
	"pool.wait_timeout":    "longest wait for a free connection",
	"pool.connect_timeout": "connect timeout",
	"old_address_timeout":  "connect timeout",
	"pool.connect_retries": "number of retries after a refused connection",
	"pool.initial_size":    "number of connections to open at start-up",
	"pool.backoff":         "delay between connection attempts",
	"pool.backoff_max":     "longest delay between connection attempts",
}

// actions maps "setting=value" to the action that makes the change. Client settings omit the prefix "client.".
// If a boolean is listed only as true, the action for false is "no longer" followed by that text.
var actions = map[string]action{
	"pipelined=true":              {"multiplex", "multiplex commands over shared connections"},
	"read_from=primary":           {"", "read only from primaries"},
	"check_replicas=true":         {"", "skip replicas that are not in sync"},
	"stateless=false":             {"cache-slot-map", "cache the slot map between requests"},
	"subscribe_to_sentinels=true": {"", "subscribe to the failover notifications of Sentinel"},
	"blocking_commands=extended":  {"time-out-blocking-commands", "time out a blocking command soon after it is due"},
	"on_moved=update-shard":       {"", "after MOVED, update all slots of the shard"},
	"on_moved=update-slot":        {"", "after MOVED, update only that slot"},
	"on_moved=refresh":            {"", "after MOVED, reload the whole slot map"},
	"refresh_on_error=true":       {"", "reload the slot map after a broken connection, a timeout or CLUSTERDOWN"},
	"refresh_on_ask=true":         {"", "reload the slot map after ASK"},
	"refresh_from=random":         {"", "ask a random node for the slot map"},
	"refresh_select=first":        {"use-first-slot-map", "use the first slot map that arrives"},
	"refresh_select=largest":      {"use-largest-slot-map", "use the slot map with the most nodes"},
	"refresh_concurrently=false":  {"one-refresh-at-a-time", "run only one slot map reload at a time"},
	"refresh_synchronized=false":  {"stagger-refreshes", "stagger the periodic slot map reloads of the processes"},
	"refresh_drops_early=false": {
		"delay-early-refreshes",
		"delay a reload that comes too soon, and never drop it",
	},
	"refresh_connects_first=false":   {"refresh-at-once", "reload the slot map without waiting for every connection"},
	"known_nodes_only=false":         {"follow-to-new-nodes", "follow redirections to nodes that are not in the map"},
	"seed_nodes=name":                {"connect-by-name", "connect to a DNS name that lists the running nodes"},
	"forgets_seeds=false":            {"keep-seed-nodes", "keep the seed nodes after discovering the cluster"},
	"known_addresses_only=false":     {"follow-to-new-addresses", "follow redirections to unknown addresses"},
	"close_stale_connections=true":   {"", "close connections to failed nodes"},
	"when_disconnected=connect":      {"reconnect-on-demand", "reconnect when a command finds its connection broken"},
	"when_disconnected=random-node":  {"try-another-node", "send commands to another node while one is disconnected"},
	"when_disconnected=wait":         {"wait-for-reconnect", "hold commands until their connection is back"},
	"asking=each":                    {"", "send ASKING before every redirected command"},
	"retry_reads_only=false":         {"retry-writes", "retry writes as well as reads"},
	"retry_same_node=false":          {"retry-on-new-primary", "ask a Sentinel for the primary before each retry"},
	"batch_retries=true":             {"", "retry failed commands together"},
	"pool.blocking=true":             {"wait-for-connection", "wait for a free connection when the pool is exhausted"},
	"pool.keep_open=true":            {"keep-pool-full", "reopen lost connections in the background"},
	"pool.keep_on_timeout=true":      {"keep-connections", "keep a connection after one of its commands times out"},
	"pool.strands_waiters=false":     {"wake-waiters", "let waiting commands reconnect when a connection is lost"},
	"pool.lock_during_refresh=false": {"refresh-in-background", "keep sending commands while the slot map reloads"},
	"split=per-slot":                 {"", "split each batch by slot, and send the parts at the same time"},
	"chunk_first=false":              {"group-before-chunking", "group keys by slot before dividing them into chunks"},

	"node.save=": {"", "turn off snapshots"}, // The default of Redis is not that of the simulator.
}
