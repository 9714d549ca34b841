package importer

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"
)

// A gauge is what CloudWatch says of a node for one period, by the names of its metrics.
type gauge map[string]float64

// gaugeNames are the metrics of ElastiCache that tell something. Those with Latency are means in microseconds.
var gaugeNames = []string{"EngineCPUUtilization", "GetTypeCmds", "SetTypeCmds", "GetTypeCmdsLatency", "SetTypeCmdsLatency", "IsMaster"}

// A gaugeSeries is one of the MetricDataResults of get-metric-data.
type gaugeSeries struct {
	ID, Label  string
	Timestamps []string
	Values     []float64
}

// gaugesOf notes what get-metric-data answers. A label holds the metric, and the node if there are several. Without it,
// the first series of each metric is of the first node, and so on.
func (r *reader) gaugesOf(all []gaugeSeries) {
	seen := map[string]int{}
	for _, series := range all {
		metric, node := series.names()
		if metric == "" { // there are many more
			continue
		}
		if len(series.Values) == 0 {
			r.refuse(r.began, "CloudWatch has no "+metric+" for this time")
			continue
		}
		if seen[metric]++; node == "" {
			node = fmt.Sprintf("node-%d", seen[metric])
		}
		if r.gauges[node] == nil {
			r.gauges[node] = map[float64]gauge{}
		}
		for i, text := range series.Timestamps[:min(len(series.Timestamps), len(series.Values))] {
			at, err := time.Parse(time.RFC3339, text)
			if err != nil {
				continue
			}
			seconds := float64(at.Unix())
			if r.gauges[node][seconds] == nil {
				r.gauges[node][seconds] = gauge{}
			}
			r.gauges[node][seconds][metric] = series.Values[i]
		}
	}
	if len(seen) == 0 && len(all) > 0 {
		r.note("%v: no series has the name of a metric such as EngineCPUUtilization. Leave the Label out, or begin the Id "+
			"with it", r.began)
	}
}

// names returns the metric of a series, and what else its label says: the node.
func (s gaugeSeries) names() (metric, node string) {
	words := strings.FieldsFunc(s.Label, func(r rune) bool { return strings.ContainsRune(" ,()/:", r) })
	for i, word := range words {
		if slices.Contains(gaugeNames, word) {
			return word, strings.Join(slices.Delete(words, i, i+1), " ")
		}
	}
	for _, name := range gaugeNames { // the longest that fits is behind the others
		if strings.HasPrefix(strings.ToLower(s.ID), strings.ToLower(name)) {
			metric = name
		}
	}
	return metric, strings.Join(words, " ")
}

// fillGauges turns the values of each period into counters, such as INFO has.
func (e *Evidence) fillGauges() {
	primaries := map[string]string{} // by shard
	for _, node := range slices.Sorted(maps.Keys(e.gauges)) {
		times := slices.Sorted(maps.Keys(e.gauges[node]))
		if len(times) < 2 {
			e.note("CloudWatch has one value for %s. Ask for an hour or a day", node)
			continue
		}
		period := times[1] - times[0]
		for i := range times[1:] {
			period = min(period, times[i+1]-times[i])
		}
		if period > 60 {
			e.note("CloudWatch: GetTypeCmds and SetTypeCmds are taken as sums over %v. If you asked for another statistic, ask for Sum",
				time.Duration(period)*time.Second)
		}
		server := &Server{Words: map[string]string{}, name: node, hints: []string{node}}
		cpu, reads, writes := 0.0, Calls{}, Calls{}
		for i, at := range append(times, times[len(times)-1]+period) {
			s := newSample()
			s.At, s.History, s.source = at, true, "CloudWatch"
			s.Numbers["used_cpu_user_main_thread"] = cpu
			s.Commands["get"], s.Commands["set"] = reads, writes
			if e.infos = append(e.infos, &info{server: server, sample: s}); i == len(times) {
				break
			}
			g, length := e.gauges[node][at], period
			if i+1 < len(times) {
				length = times[i+1] - at // it goes on like this where values are missing
			}
			cpu += g["EngineCPUUtilization"] / 100 * length
			reads = reads.plus(Calls{1, g["GetTypeCmdsLatency"]}.times(g["GetTypeCmds"] * length / period))
			writes = writes.plus(Calls{1, g["SetTypeCmdsLatency"]}.times(g["SetTypeCmds"] * length / period))
			if primary, known := g["IsMaster"]; known && primary > 0.5 {
				server.Words["role"], primaries[shardOf(node)] = "master", node
			} else if known {
				server.Words["role"] = "slave"
			}
		}
	}
	for _, i := range e.infos {
		if s := i.server; s.name != "" && s.Words["role"] == "slave" {
			s.Words["master_host"], s.Words["master_port"] = primaries[shardOf(s.name)], elastiCachePort
		}
	}
}

// elastiCachePort is the port of nodes of which CloudWatch tells the name alone.
const elastiCachePort = "6379"

// shardOf returns the shard of a node of ElastiCache: shop-0001 of shop-0001-002.
func shardOf(node string) string { return node[:max(0, strings.LastIndexByte(node, '-'))] }
