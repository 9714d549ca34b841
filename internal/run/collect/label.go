package collect

import (
	"maps"
	"slices"
	"strings"

	"hotslot/result"
)

// otherLabels names the metrics that are not among those compared, if their description makes a poor name.
var otherLabels = map[string]string{
	"recovery_time":            "recovery time",
	"max":                      "maximum latency",
	"memory.needed":            "memory needed",
	"memory.time_to_full":      "time until memory is full",
	"workloads.failing":        "failing workloads",
	"list.evicted":             "evicted elements",
	"output_buffers.growing":   "growing output buffers",
	"errors.count":             "failed operations",
	"overloaded":               "overload",
	"node.utilization":         "CPU",
	"node.utilization.mean":    "mean CPU of the primaries",
	"nic.utilization.max":      "use of the busiest link",
	"throttled.periods":        "throttled periods",
	"throttled.time":           "time throttled",
	"slot.share.max":           "share of the hottest slot",
	"key.share.max":            "share of the hottest key",
	"counter.repeated":         "repeated increments",
	"counter.lost":             "lost increments",
	"stale.age.max":            "age of the stalest read",
	"failover.promoted":        "time until promotion",
	"failover.recovered":       "failover time",
	"nodes.cluster_down":       "nodes that see the cluster down",
	"keys.missing":             "missing keys",
	"slots.open":               "open slots",
	"refused.rate":             "refused operations",
	"pubsub.lost":              "undelivered messages",
	"origin.rate":              "database reads",
	"origin.peak":              "peak database reads",
	"memory.max":               "memory of the fullest primary",
	"queue.depth.max":          "peak backlog",
	"queue.wait.mean":          "mean queue wait",
	"queue.wait.p50":           "median queue wait",
	"queue.wait.max":           "longest queue wait",
	"bytes.cross_zone.clients": "cross-zone traffic of clients",
	"timeline.first":           "time until the event",
	"timeline.last":            "time until the final event",
	"findings":                 "findings",
	"tracking.items":           "tracked pairs of key and client",
}

// Label names q in words, such as "P99 latency of carts".
func Label(q result.Quantity) string {
	label := metricLabel(q)
	for _, key := range slices.Sorted(maps.Keys(q.Selector)) {
		if key == "workload" || key == "node" {
			label += " of " + q.Selector[key]
		} else {
			label += " (" + q.Selector[key] + ")"
		}
	}
	return label + q.When()
}

// metricLabel names the metric of q. One without a short name goes by the first clause of its description.
func metricLabel(q result.Quantity) string {
	for _, row := range compared {
		if row.metric == q.Metric {
			return row.label
		}
	}
	if label, ok := otherLabels[q.Metric]; ok {
		return label
	}
	if q.IsLatency() {
		return strings.Replace(q.Metric, "p", "P", 1) + " latency"
	}
	m, _ := FindMetric(q.Metric)
	label := m.Description
	for _, end := range []string{"; ", ": ", " (", ", "} {
		label, _, _ = strings.Cut(label, end)
	}
	return label
}
