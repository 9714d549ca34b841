package evidence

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

// A gauge is the CloudWatch series of one metric on one node. ElastiCache reports
// metrics once a minute.
type gauge struct {
	statistic string  // such as "Sum"; "" if unknown
	period    float64 // in seconds; 0 means that it must be inferred from the timestamps
	points    []point
}

// A point is the value for the period that starts at the Unix time at.
type point struct{ at, value float64 }

// yieldsMean reports whether the mean can be derived from the statistic. It cannot
// be from Maximum, for example.
func (g gauge) yieldsMean() bool {
	return g.statistic == "" || g.statistic == "Sum" || g.statistic == "Average"
}

// perMinute returns the per-minute value at the given time, or -1 if there is no
// data. The points must be sorted.
func (g gauge) perMinute(at float64) float64 {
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

// cloudWatchMetrics lists the ElastiCache metrics that the importer uses. The
// latency metrics are means in microseconds.
var cloudWatchMetrics = []string{
	"EngineCPUUtilization", "GetTypeCmds", "SetTypeCmds", "GetTypeCmdsLatency", "SetTypeCmdsLatency", "IsMaster",
}

// A metricDataResult is an element of MetricDataResults in the output of
// get-metric-data.
type metricDataResult struct {
	ID, Label  string
	Timestamps []any
	Values     []float64
}

// addCloudWatch records the results of get-metric-data. A label contains the metric
// name and, if several nodes were queried, the node name. Without node names, the
// nth series of each metric is assigned to the nth node.
func (r *reader) addCloudWatch(all []metricDataResult) {
	seen := map[string][]string{} // query IDs by label; a long series spans several pages
	for _, series := range all {
		metric, node, g := series.parseLabel()
		if metric == "" || g.statistic == "SampleCount" {
			r.evidence.ignoredSeries[withoutIDs(cmp.Or(series.Label, series.ID))] = 1
			continue
		}
		if len(series.Values) == 0 {
			r.evidence.reject(r.sectionStart, "CloudWatch returned no "+metric+" data for this time range")
			continue
		}
		label := metric + series.Label
		if !slices.Contains(seen[label], series.ID) {
			seen[label] = append(seen[label], series.ID)
		}
		node = cmp.Or(node, fmt.Sprintf("node-%d", 1+slices.Index(seen[label], series.ID)))
		if r.evidence.cloudWatch[node] == nil {
			r.evidence.cloudWatch[node] = map[string]gauge{}
		}
		if old, has := r.evidence.cloudWatch[node][metric]; old.statistic == g.statistic && old.period == g.period {
			g = old
		} else if has && old.yieldsMean() {
			continue
		}
		for i, stamp := range series.Timestamps[:min(len(series.Timestamps), len(series.Values))] {
			at, ok := unixTime(stamp)
			if !ok {
				r.evidence.reject(r.sectionStart,
					"CloudWatch: a timestamp is not in the form 2026-12-01T00:00:00Z. Run aws with --output json")
				return
			}
			g.points = append(g.points, point{at, series.Values[i]})
		}
		r.evidence.cloudWatch[node][metric] = g
	}
	if len(seen) == 0 && len(all) > 0 {
		r.evidence.reject(r.sectionStart, "no series is named after a known metric such as EngineCPUUtilization. "+
			"Omit the Label, or start the Id with the metric name")
	}
}

// hasCloudWatchData reports whether any CloudWatch series has been accepted.
func (e *Evidence) hasCloudWatchData() bool {
	for _, gauges := range e.cloudWatch {
		if len(gauges) > 0 {
			return true
		}
	}
	return false
}

// unixTime parses a timestamp as written by the CloudWatch API, the aws CLI or
// Python.
func unixTime(stamp any) (float64, bool) {
	if seconds, ok := stamp.(float64); ok {
		return math.Floor(seconds), 0 < seconds && seconds < math.MaxUint32
	}
	at, err := time.Parse(time.RFC3339, strings.Replace(fmt.Sprint(stamp), " ", "T", 1))
	return float64(at.Unix()), err == nil
}

// gaugeLabel matches a default CloudWatch label, which consists of whatever differs
// between the series: namespace, dimensions, metric, statistic and period.
var gaugeLabel = regexp.MustCompile(
	`(?s)^(?:AWS/ElastiCache )?(.*?)(?: (Sum|Average|Maximum|Minimum|SampleCount|p9[\d.]+))?(?: (60|[1-9]\d+0))?$`)

// parseLabel returns the metric and node of s, and an empty gauge with its statistic
// and period. The metric is "" if it is not one that the importer uses.
func (s metricDataResult) parseLabel() (metric, node string, g gauge) {
	parts := gaugeLabel.FindStringSubmatch(s.Label)
	g = gauge{statistic: parts[2], period: parseCount(parts[3])}
	words := strings.FieldsFunc(parts[1], func(r rune) bool { return strings.ContainsRune(" ,()/:", r) })
	if i := slices.Index(words, "0001"); i > 0 && shardOf(words[i-1]) != "" {
		// the CacheNodeId, which is the same for every node
		words = slices.Delete(words, i, i+1)
	}
	for i, word := range words {
		if slices.Contains(cloudWatchMetrics, word) {
			return word, strings.Join(slices.Delete(words, i, i+1), " "), g
		}
	}
	for _, name := range cloudWatchMetrics { // longer names come later, so the longest match wins
		if strings.HasPrefix(strings.ToLower(s.ID), strings.ToLower(name)) {
			metric = name
		}
	}
	return metric, strings.Join(words, " "), g
}

// normalizeGauges sorts the points of a node's gauges, and infers any period or
// statistic that their labels omit. It returns the start times of all periods and
// the length of the shortest, or nil if there are fewer than two.
func (e *Evidence) normalizeGauges(gauges map[string]gauge) (times []float64, period float64) {
	for _, g := range gauges {
		slices.SortStableFunc(g.points, func(a, b point) int { return cmp.Compare(a.at, b.at) })
		for _, p := range g.points {
			times = append(times, p.at)
		}
	}
	slices.Sort(times)
	times = slices.Compact(times)
	if len(times) < 2 {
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
			g.statistic = "Sum"
			if g.period > 60 {
				e.AddNote("CloudWatch: GetTypeCmds and SetTypeCmds are assumed to be sums over %v. "+
					"If you queried another statistic, query Sum instead",
					time.Duration(g.period)*time.Second)
			}
		} else if !g.yieldsMean() && g.period > 60 {
			e.AddNote("CloudWatch: using the %s of %s as if it were the mean. Query Average instead",
				g.statistic, metric)
		}
		gauges[metric] = g
	}
	return times, period
}

// convertCloudWatch turns per-period CloudWatch values into samples with cumulative
// counters, like those from INFO.
func (e *Evidence) convertCloudWatch() {
	primaries := map[string]string{} // primary node of each shard
	for _, node := range slices.Sorted(maps.Keys(e.cloudWatch)) {
		gauges := e.cloudWatch[node]
		times, period := e.normalizeGauges(gauges)
		if times == nil {
			e.AddNote("CloudWatch returned only one data point for %s. Query an hour or a day", node)
			continue
		}
		if !e.HasBothCommandMetrics(node) {
			e.AddNote("CloudWatch: %s lacks GetTypeCmds or SetTypeCmds, so the scenario omits those commands", node)
		}
		server := &Server{Fields: map[string]string{}, Name: node, hints: []string{node}}
		cpu, reads, writes := 0.0, Calls{}, Calls{}
		for i, at := range append(times, times[len(times)-1]+period) {
			s := newSample()
			s.At, s.FromMonitoring, s.source = at, true, "CloudWatch"
			// the metric includes both
			s.Numbers["used_cpu_user_main_thread"], s.Numbers["used_cpu_sys_main_thread"] = cpu, 0
			s.Commands["get"], s.Commands["set"] = reads, writes
			e.infos = append(e.infos, &infoReply{server: server, sample: s})
			if i == len(times) {
				break
			}
			value := func(metric string) float64 { return max(0, gauges[metric].perMinute(at)) }
			length := period
			if i+1 < len(times) {
				length = times[i+1] - at // carry the last value across gaps
			}
			cpu += value("EngineCPUUtilization") / 100 * length
			reads = reads.Plus(Calls{1, value("GetTypeCmdsLatency")}.ScaledBy(value("GetTypeCmds") * length / 60))
			writes = writes.Plus(Calls{1, value("SetTypeCmdsLatency")}.ScaledBy(value("SetTypeCmds") * length / 60))
			if primary := gauges["IsMaster"].perMinute(at); primary > 0.5 {
				server.Fields["role"], primaries[shardOf(node)] = "master", node
			} else if primary >= 0 {
				server.Fields["role"] = "slave"
			}
		}
	}
	for _, i := range e.infos {
		if s := i.server; s.Name != "" && s.Fields["role"] == "slave" {
			s.Fields["master_host"], s.Fields["master_port"] = primaries[shardOf(s.Name)], elastiCachePort
		}
	}
}

// HasBothCommandMetrics reports whether CloudWatch counts the reads and the writes of a node.
func (e *Evidence) HasBothCommandMetrics(node string) bool {
	gauges := e.cloudWatch[node]
	return len(gauges["GetTypeCmds"].points) > 0 && len(gauges["SetTypeCmds"].points) > 0
}

// elastiCachePort is the port assumed for nodes known only by their CloudWatch name.
const elastiCachePort = "6379"

// shardOf returns the shard of an ElastiCache node, such as "shop-0001" for
// "shop-0001-002".
func shardOf(node string) string { return node[:max(0, strings.LastIndexByte(node, '-'))] }

// HasCloudWatchMetrics reports whether any source has CloudWatch metrics.
func (e *Evidence) HasCloudWatchMetrics() bool { return len(e.cloudWatch) > 0 }
