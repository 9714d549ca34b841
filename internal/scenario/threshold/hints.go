package threshold

import (
	"strings"

	"hotslot/internal/scenario/schema"
)

// metricHints maps commonly used wrong names to the metrics that the user probably meant.
var metricHints = schema.ExpandHints(map[string]string{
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

// metricHint returns a sentence to append to the error about an unknown metric,
// or "" if there is no hint for name.
func metricHint(name string) string {
	if hint := metricHints[strings.ToLower(name)]; hint != "" {
		return ". Did you mean " + hint + "?"
	}
	return ""
}
