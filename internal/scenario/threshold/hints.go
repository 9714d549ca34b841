package threshold

import (
	"strconv"
	"strings"

	"hotslot/internal/metric"
	"hotslot/internal/scenario/schema"

	"github.com/dustin/go-humanize/english"
)

// metricHints maps commonly used wrong names to the metrics that the user probably meant.
var metricHints = schema.ExpandHints(map[string]string{
	"busiest_cpu cpu.max cpu_usage utilization":  oneOf(metric.CPU),
	"qps rps tps ops ops_per_sec rate":           oneOf(metric.Throughput, metric.OfferedLoad),
	"latency rtt response_time latency.p99":      oneOf(metric.P99, metric.P50, metric.MeanLatency),
	"avg average":                                oneOf(metric.MeanLatency),
	"median":                                     oneOf(metric.P50),
	"p999":                                       oneOf(metric.P999),
	"errors error_rate availability timeouts":    oneOf(metric.ErrorsRate, metric.ErrorsCount),
	"memory used_memory":                         oneOf(metric.MemoryMax),
	"evictions":                                  oneOf(metric.EvictedKeys),
	"hit_rate hit_ratio":                         oneOf(metric.CacheHitRate, metric.Misses),
	"downtime outage failover failover_time rto": oneOf(metric.OutageLongest, metric.FailoverRecovered),
	"data_loss rpo":                              oneOf(metric.LostWrites),
	"lag replication_lag":                        oneOf(metric.ReplicationLagMax),
	"bandwidth network":                          oneOf(metric.NICUtilizationMax, metric.BytesOut),
	"moved redirects":                            oneOf(metric.MovedCount, metric.AskCount),
	"connections connected_clients":              oneOf(metric.ClientConnections),
})

// oneOf lists the quoted names of metrics as alternatives.
func oneOf(ids ...metric.ID) string {
	var names []string
	for _, id := range ids {
		names = append(names, strconv.Quote(id.String()))
	}
	return english.WordSeries(names, "or")
}

// metricHint returns a sentence to append to the error about an unknown metric,
// or "" if there is no hint for name.
func metricHint(name string) string {
	if hint := metricHints[strings.ToLower(name)]; hint != "" {
		return ". Did you mean " + hint + "?"
	}
	return ""
}
