package scenario

import (
	"fmt"
	"strings"

	"hotslot/internal/scenario/schema"
)

// The tables in this file map commonly used wrong names to the names that the user
// probably meant. A synonym of a single setting belongs in that setting's also tag
// instead, and misspellings are found by edit distance.

var settingHints = expandHints(map[string]string{
	"qps rps tps ops ops_per_sec throughput traffic":            "workload.NAME.rate",
	"data data_size dataset dataset_size total_size total_data": "workload.NAME.total_size",
	"tenant tenants tenant_share":                               "a workload with part_of and share",
	"az azs availability_zones":                                 "cluster.zones",
	"lua script scripts eval":                                   "workload.NAME.mix = { eval = 1 } or node.costs.commands.eval",
	"slo sla":                                                   "capacity.slo",
	"faults failures chaos":                                     "event.NAME",
})

var metricHints = expandHints(map[string]string{
	"cpu cpu.max cpu_usage utilization":          `"node.utilization.max"`,
	"qps rps tps ops ops_per_sec rate":           `"throughput" or "offered_load"`,
	"latency rtt response_time latency.p99":      `"p99", "p50" or "mean"`,
	"avg average":                                `"mean"`,
	"median":                                     `"p50"`,
	"p999":                                       `"p99.9"`,
	"errors error_rate availability timeouts":    `"errors.rate" or "errors.count"`,
	"memory used_memory":                         `"memory.max"`,
	"evictions":                                  `"evicted_keys"`,
	"hit_rate hit_ratio":                         `"cache.hit_rate" or "misses"`,
	"downtime outage failover failover_time rto": `"outage.longest" or "failover.recovered"`,
	"data_loss rpo":                              `"lost_writes"`,
	"lag replication_lag":                        `"replication.lag.max"`,
	"bandwidth network":                          `"nic.utilization.max" or "bytes.out"`,
	"moved redirects":                            `"moved.count" or "ask.count"`,
	"connections connected_clients":              `"client.connections"`,
})

var actionHints = expandHints(map[string]string{
	"pause sigstop suspend hang":                 `"freeze"`,
	"sigcont unpause unfreeze":                   `"resume"`,
	"crash stop sigkill terminate shutdown fail": `"kill", "crash-host" or "restart"`,
	"reboot": `"restart"`,
	"upgrade rolling-upgrade rolling-update rollout maintenance": `"rolling-restart"`,
	"netsplit split disconnect":                                  `"partition"`,
	"latency delay packet-loss":                                  `"degrade-link"`,
	"lua script eval keys sleep block slow":                      `"slow-command" or "stall"`,
	"bgsave snapshot":                                            `"fork"`,
	"migrate move":                                               `"move-slots" or "reshard"`,
	"scale-in remove remove-node del-node":                       `"drain"`,
	"scale scale-up add add-shard":                               `"scale-out"`,
	"promote switchover":                                         `"failover"`,
})

// expandHints turns a table whose keys are space-separated lists of guesses
// into one with an entry for each guess.
func expandHints(groups map[string]string) map[string]string {
	hints := map[string]string{}
	for guesses, hint := range groups {
		for guess := range strings.FieldsSeq(guesses) {
			hints[guess] = hint
		}
	}
	return hints
}

// metricHint returns a sentence to append to the error about an unknown metric,
// or "" if there is no hint for name.
func metricHint(name string) string {
	if hint := metricHints[strings.ToLower(name)]; hint != "" {
		return ". Did you mean " + hint + "?"
	}
	return ""
}

// unknownAction returns the error for an action that does not exist.
func unknownAction(name string) error {
	if hint := actionHints[strings.ToLower(name)]; hint != "" {
		return fmt.Errorf("unknown action %q. Did you mean %s?", name, hint)
	}
	if near := schema.Nearest(name, actionNames()); near != "" {
		return fmt.Errorf("unknown action %q. Did you mean %q?", name, near)
	}
	return fmt.Errorf("unknown action %q. Run 'simulate list actions' to see them all", name)
}
