package reports

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"hotslot/reports/doc"
	"hotslot/reports/text"
	"hotslot/result"
)

const (
	maxHeadingWidth = 20    // a longer heading would make the other columns wrap
	minNotableShare = 0.1   // smaller shares, such as a node's CPU utilization, are not mentioned
	noChangeBelow   = 0.995 // ratios between these two bounds are shown as "no change"
	noChangeAbove   = 1.005
)

// summary returns the sections of the default report: the verdict, the strategy table
// and the thresholds. A scenario without a workload shows its failovers and timeline
// instead of a verdict. If all is set, no thresholds are omitted.
func summary(r *result.Result, all bool) []doc.Block {
	if slices.ContainsFunc(r.Strategies, func(s result.Strategy) bool { return !s.Idle }) {
		return []doc.Block{{Lines: verdict(r)}, {Table: strategies(r)}, {Table: subscribers(r).Table},
			queues(r), monthlyCosts(r), thresholds(r, all), autoSeeds(r)}
	}
	var t text.Table
	if len(extraMetrics(r)) > 0 {
		t = strategies(r)
	}
	if all { // the remaining sections are part of the details
		return []doc.Block{{Lines: caveats(r)}, {Table: t}, thresholds(r, all)}
	}
	return []doc.Block{{Lines: caveats(r)}, {Table: t}, failovers(r), migrations(r), timeline(r), thresholds(r, all)}
}

// strategies returns the strategy comparison table. It adds columns for metrics used in
// thresholds, as long as the table fits in the default width.
func strategies(r *result.Result) text.Table {
	metrics := extraMetrics(r)
	t := strategyTable(r, metrics)
	for len(metrics) > 0 && t.Width() > doc.DefaultWidth {
		metrics = metrics[:len(metrics)-1]
		t = strategyTable(r, metrics)
	}
	return t
}

// A column describes one column of the strategy table. It is dropped if all of its cells
// are "" or "0".
type column struct {
	header     string
	showIfIdle bool // whether to fill the cell for strategies without a workload
	cell       func(*result.Strategy) string
}

// columns returns the columns that follow the strategy name, including one for each of
// the given metrics.
func columns(r *result.Result, metrics []string) []column {
	anyStrategy := func(is func(*result.Strategy) bool) bool {
		return slices.ContainsFunc(r.Strategies, func(s result.Strategy) bool { return is(&s) })
	}
	unavailable := anyStrategy(func(s *result.Strategy) bool {
		// an ongoing outage counts even if it is short so far
		return s.Diagnosis.Has(result.Unavailable) || len(s.Uncovered) > 0
	})
	busy := anyStrategy(func(s *result.Strategy) bool { return busiestNode(s).Utilization >= minNotableShare })
	versus := ""
	if len(r.Strategies) > 1 {
		versus = "VS " + text.Clean(r.Strategies[r.Baseline].Name)
	}
	if text.Width(versus) > maxHeadingWidth {
		versus = "VS baseline"
	}
	recovery := Recovery(r)
	width := 0 // longest node name, used to align the percentages
	for i := range r.Strategies {
		width = max(width, text.Width(r.Strategies[i].Label(busiestNode(&r.Strategies[i]).ID)))
	}
	all := []column{
		{header: "THROUGHPUT", cell: func(s *result.Strategy) string { return text.Rate.Mean(s.Throughput) }},
		{header: versus, cell: func(s *result.Strategy) string {
			if base := &r.Strategies[r.Baseline]; s.Diagnosis.Reference != base.Name {
				return "" // not comparable, because the offered load differs
			}
			return formatRatio(s.Comparison)
		}},
		{header: "P50", cell: func(s *result.Strategy) string { return latencyCell(s.Errors, s.Latency.P50) }},
		{header: "P99", cell: func(s *result.Strategy) string {
			return latencyCell(s.Errors, s.Latency.P99.Mean)
		}},
		{header: "ERRORS", cell: func(s *result.Strategy) string { return text.Percent(s.Errors.Rate) }},
		{header: "BUSIEST NODE", cell: func(s *result.Strategy) string {
			if !busy {
				return ""
			}
			n := busiestNode(s)
			return fmt.Sprintf("%-*s %4s", width, s.Label(n.ID), text.Percent(n.Utilization))
		}},
		{header: "LOCAL HITS", cell: func(s *result.Strategy) string { return text.Percent(s.Client.HitRate) }},
		{header: "OUTAGE", cell: func(s *result.Strategy) string {
			if !unavailable || s.Control == nil {
				return ""
			}
			return longestOutage(s.Control)
		}},
		{header: "RECOVERY", cell: func(s *result.Strategy) string { return recovery.Readings[s.Name].Text }},
		{header: "MIGRATION", cell: func(s *result.Strategy) string { took, _ := migrationCells(s); return took }},
		{header: "P99 DURING", cell: func(s *result.Strategy) string { _, p99 := migrationCells(s); return p99 }},
	}
	for _, m := range metrics {
		all = append(all, column{strings.ToUpper(m), true,
			func(s *result.Strategy) string { return thresholdValue(r, s.Name, m) }})
	}
	all = append(all, column{"MONTHLY COST", true, func(s *result.Strategy) string {
		return totalCost(s.Cost.Monthly)
	}})
	return append(all, column{"TRADE-OFFS", true, func(s *result.Strategy) string {
		if s.Idle {
			return tradeOffs(s)
		}
		return cmp.Or(tradeOffs(s), text.Unknown)
	}})
}

// strategyTable builds the strategy table, with an extra column for each of metrics.
func strategyTable(r *result.Result, metrics []string) text.Table {
	t := text.Table{KeepColumns: 1, Headers: []string{"STRATEGY"}}
	columns := columns(r, metrics)
	for _, c := range columns {
		t.Headers = append(t.Headers, c.header)
	}
	for _, s := range baselineFirst(r) {
		row := make([]string, len(t.Headers))
		row[0] = s.Name
		if s.Seeds == 0 {
			row[1] = "not run"
		} else {
			for i, c := range columns {
				if c.showIfIdle || !s.Idle {
					row[i+1] = c.cell(s)
				}
			}
		}
		t.Add(row...)
	}
	t.DropEmpty()
	return t
}

// formatRatio formats a throughput ratio, such as "1.07x".
func formatRatio(c *result.Comparison) string {
	switch {
	case c == nil || !text.Finite(c.Throughput.Mean):
		return ""
	case c.Throughput.Low >= noChangeBelow && c.Throughput.High <= noChangeAbove:
		return "no change"
	case c.Throughput.High > 4*c.Throughput.Low:
		return "varies by seed"
	}
	return text.Ratio(c.Throughput.Mean) + "x"
}

// formatLatency formats a latency given in microseconds. Zero means that no operation
// succeeded.
func formatLatency(us float64) string {
	if us == 0 {
		return text.Unknown
	}
	return text.Micros.Number(us)
}

// latencyCell is like formatLatency, but hides the value if most operations fail,
// because the few that succeed are not representative.
func latencyCell(errors result.Errors, us float64) string {
	if errors.Rate > 0.5 {
		return text.Unknown
	}
	return formatLatency(us)
}

// busiestNode returns the node with the highest CPU utilization, or the zero Node if
// there are no nodes.
func busiestNode(s *result.Strategy) (busiest result.Node) {
	for _, n := range s.Nodes {
		if busiest.ID == "" || n.Utilization > busiest.Utilization {
			busiest = n
		}
	}
	return busiest
}

// migrationCells formats the duration of the longest slot migration and the P99 during
// it.
func migrationCells(s *result.Strategy) (took, p99 string) {
	if len(s.Migrations) == 0 {
		return "", ""
	}
	m := slices.MaxFunc(s.Migrations, func(a, b result.Migration) int {
		return cmp.Compare(a.Duration.Mean,
			b.Duration.Mean)
	})
	if m.P99During.N > 0 {
		p99 = text.Micros.Mean(m.P99During)
	}
	return migrationDuration(m), p99
}

// migrationDuration formats the duration of m. If m finished in only some seeds, it says
// in how many.
func migrationDuration(m result.Migration) string {
	switch m.SeedsCompleted {
	case 0:
		return "not finished"
	case m.Seeds:
		return text.Micros.Mean(m.Duration)
	}
	return fmt.Sprintf("%s (%d of %d seeds)", text.Micros.Mean(m.Duration), m.SeedsCompleted, m.Seeds)
}

// coveredMetrics lists metrics that the report already shows, so that
// they need no extra column.
var coveredMetrics = []string{
	"throughput", "offered_load", "commands_per_op", "commands_per_read", "commands_per_write", "machines",
	"stored_keys", "lost_writes", "evicted_keys", "cache.bytes", "cache.hit_rate", "invalidations", "origin.rate",
	"crossslot.count", "outage.longest", "outage.slots", "outage.slot_seconds", "failover.recovered",
}

// coveredTopics is like coveredMetrics for all metrics about a topic.
var coveredTopics = []result.Topic{
	result.AboutLatency, result.AboutErrors, result.AboutOverload, result.AboutNodeCPU,
	result.AboutFailover, result.AboutMigration, result.AboutStaleness, result.AboutDiagnosis, result.AboutQueues,
}

// maxExtraColumns limits the number of columns added for threshold metrics.
const maxExtraColumns = 3

// extraMetrics returns the metrics that deserve an extra column: those that appear in
// the thresholds of most strategies, differ between strategies, and are not already
// shown. They are usually what the scenario is about.
func extraMetrics(r *result.Result) (metrics []string) {
	values := map[string]map[string]string{} // by metric and strategy
	var order []string
	for _, t := range r.Thresholds {
		m := t.Quantity.Metric
		isCovered := slices.Contains(coveredMetrics, m) || slices.Contains(coveredTopics, t.Quantity.Topic)
		if isCovered || !t.Quantity.IsOverall() {
			continue
		}
		if values[m] == nil {
			values[m] = map[string]string{}
			order = append(order, m)
		}
		values[m][t.Strategy] = formatValue(t)
	}
	for _, m := range order {
		different := slices.Compact(slices.Sorted(maps.Values(values[m])))
		if 2*len(values[m]) > len(r.Strategies) && len(different) > 1 && len(metrics) < maxExtraColumns {
			metrics = append(metrics, m)
		}
	}
	return metrics
}

// thresholdValue returns the formatted value of metric from one of the strategy's
// thresholds, or "" if none of them uses it.
func thresholdValue(r *result.Result, strategy, metric string) string {
	for _, t := range r.Thresholds {
		if t.Strategy == strategy && t.Quantity.Metric == metric && t.Quantity.IsOverall() {
			return formatValue(t)
		}
	}
	return ""
}
