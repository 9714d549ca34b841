package importer

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"regexp"
	"slices"
	"strings"
	"time"
)

// A gauge is what CloudWatch says of one metric of a node. ElastiCache reports once a minute.
type gauge struct {
	statistic string  // "": unknown
	period    float64 // seconds; 0: that of all others
	points    []point
}

// A point is the value of the period that begins at a Unix time.
type point struct{ at, value float64 }

// mean reports whether the statistic tells the mean of a period, as Maximum does not.
func (g gauge) mean() bool {
	return g.statistic == "" || g.statistic == "Sum" || g.statistic == "Average"
}

// minute returns the value for a minute at a time; -1 if there is none. The points are in order.
func (g gauge) minute(at float64) float64 {
	i, found := slices.BinarySearchFunc(g.points, at, func(p point, at float64) int { return cmp.Compare(p.at, at) })
	if !found {
		i--
	}
	switch {
	case i < 0 || at >= g.points[i].at+g.period:
		return -1
	case g.statistic == "Sum":
		return g.points[i].value * 60 / g.period
	}
	return g.points[i].value
}

// gaugeNames are the metrics of ElastiCache that tell something. Those with Latency are means in microseconds.
var gaugeNames = []string{"EngineCPUUtilization", "GetTypeCmds", "SetTypeCmds", "GetTypeCmdsLatency", "SetTypeCmdsLatency", "IsMaster"}

// A gaugeSeries is one of the MetricDataResults of get-metric-data.
type gaugeSeries struct {
	ID, Label  string
	Timestamps []any
	Values     []float64
}

// gaugesOf notes what get-metric-data answers. A label holds the metric, and the node if there are several. Without it,
// the first series of each metric is of the first node, and so on.
func (r *reader) gaugesOf(all []gaugeSeries) {
	seen := map[string][]string{} // ids by label: a long series comes in several pages
	for _, series := range all {
		metric, node, g := series.names()
		if metric == "" || g.statistic == "SampleCount" { // there are many more
			continue
		}
		if len(series.Values) == 0 {
			r.refuse(r.began, "CloudWatch has no "+metric+" for this time")
			continue
		}
		label := metric + series.Label
		if !slices.Contains(seen[label], series.ID) {
			seen[label] = append(seen[label], series.ID)
		}
		node = cmp.Or(node, fmt.Sprintf("node-%d", 1+slices.Index(seen[label], series.ID)))
		if r.gauges[node] == nil {
			r.gauges[node] = map[string]gauge{}
		}
		if old, has := r.gauges[node][metric]; old.statistic == g.statistic && old.period == g.period {
			g = old
		} else if has && old.mean() {
			continue
		}
		for i, stamp := range series.Timestamps[:min(len(series.Timestamps), len(series.Values))] {
			at, ok := unixTime(stamp)
			if !ok {
				r.refuse(r.began, "CloudWatch: a time is not like 2026-12-01T00:00:00Z. Save what aws prints with --output json")
				return
			}
			g.points = append(g.points, point{at, series.Values[i]})
		}
		r.gauges[node][metric] = g
	}
	if len(seen) == 0 && len(all) > 0 {
		r.note("%v: no series has the name of a metric such as EngineCPUUtilization. Leave the Label out, or begin the Id "+
			"with it", r.began)
	}
}

// unixTime reads a time as the API, aws or Python writes it.
func unixTime(stamp any) (float64, bool) {
	if seconds, is := stamp.(float64); is {
		return math.Floor(seconds), 0 < seconds && seconds < math.MaxUint32
	}
	at, err := time.Parse(time.RFC3339, strings.Replace(fmt.Sprint(stamp), " ", "T", 1))
	return float64(at.Unix()), err == nil
}

// gaugeLabel matches a label. CloudWatch makes one of all that differs between the series: namespace, dimensions,
// metric, statistic and period.
var gaugeLabel = regexp.MustCompile(`(?s)^(?:AWS/ElastiCache )?(.*?)(?: (Sum|Average|Maximum|Minimum|SampleCount|p9[\d.]+))?(?: (60|[1-9]\d+0))?$`)

// names returns the metric of a series, and what else its label says: the node, and a gauge without points.
func (s gaugeSeries) names() (metric, node string, g gauge) {
	parts := gaugeLabel.FindStringSubmatch(s.Label)
	g = gauge{statistic: parts[2], period: number(parts[3])}
	words := strings.FieldsFunc(parts[1], func(r rune) bool { return strings.ContainsRune(" ,()/:", r) })
	if i := slices.Index(words, "0001"); i > 0 && shardOf(words[i-1]) != "" { // the CacheNodeId of every node
		words = slices.Delete(words, i, i+1)
	}
	for i, word := range words {
		if slices.Contains(gaugeNames, word) {
			return word, strings.Join(slices.Delete(words, i, i+1), " "), g
		}
	}
	for _, name := range gaugeNames { // the longest that fits is behind the others
		if strings.HasPrefix(strings.ToLower(s.ID), strings.ToLower(name)) {
			metric = name
		}
	}
	return metric, strings.Join(words, " "), g
}

// periods returns when the periods of a node's gauges begin, and how long the shortest is. It puts their points in order,
// and fills in what their labels leave out.
func (e *Evidence) periods(gauges map[string]gauge) (times []float64, period float64) {
	for _, g := range gauges {
		slices.SortStableFunc(g.points, func(a, b point) int { return cmp.Compare(a.at, b.at) })
		for _, p := range g.points {
			times = append(times, p.at)
		}
	}
	slices.Sort(times)
	if times = slices.Compact(times); len(times) < 2 {
		return nil, 0
	}
	period = times[1] - times[0]
	for i := range times[1:] {
		period = min(period, times[i+1]-times[i])
	}
	for _, metric := range slices.Sorted(maps.Keys(gauges)) {
		g := gauges[metric]
		g.period = cmp.Or(g.period, period)
		if g.statistic == "" && strings.HasSuffix(metric, "Cmds") {
			if g.statistic = "Sum"; g.period > 60 {
				e.note("CloudWatch: GetTypeCmds and SetTypeCmds are taken as sums over %v. If you asked for another statistic, ask for Sum",
					time.Duration(g.period)*time.Second)
			}
		} else if !g.mean() && g.period > 60 {
			e.note("CloudWatch: the %s of %s is taken as its mean. Ask for Average", g.statistic, metric)
		}
		gauges[metric] = g
	}
	return times, period
}

// fillGauges turns the values of each period into counters, such as INFO has.
func (e *Evidence) fillGauges() {
	primaries := map[string]string{} // by shard
	for _, node := range slices.Sorted(maps.Keys(e.gauges)) {
		gauges := e.gauges[node]
		times, period := e.periods(gauges)
		if times == nil {
			e.note("CloudWatch has one value for %s. Ask for an hour or a day", node)
			continue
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
			of := func(metric string) float64 { return max(0, gauges[metric].minute(at)) }
			length := period
			if i+1 < len(times) {
				length = times[i+1] - at // it goes on like this where values are missing
			}
			cpu += of("EngineCPUUtilization") / 100 * length
			reads = reads.plus(Calls{1, of("GetTypeCmdsLatency")}.times(of("GetTypeCmds") * length / 60))
			writes = writes.plus(Calls{1, of("SetTypeCmdsLatency")}.times(of("SetTypeCmds") * length / 60))
			if primary := gauges["IsMaster"].minute(at); primary > 0.5 {
				server.Words["role"], primaries[shardOf(node)] = "master", node
			} else if primary >= 0 {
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
