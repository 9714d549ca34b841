package reports

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"hotslot/reports/text"
	"hotslot/result"
)

// A section is a part of a report: labelled sentences, a table, or both.
type section struct {
	name  string // of a detail
	lines []line
	table text.Table
}

const (
	rowsMost      = 12    // strategies on the first screen
	worthTelling  = 0.1   // share of CPU from which on the busiest node is told
	noChangeBelow = 0.995 // ratios between these are no change
	noChangeAbove = 1.005
)

// summary returns the first screen: the verdict, the strategies and the thresholds. A scenario without a workload has
// its failovers and its timeline instead of a verdict.
func summary(r *result.Result, all bool) []section {
	if slices.ContainsFunc(r.Strategies, func(s result.Strategy) bool { return !s.Idle }) {
		return []section{{lines: verdict(r)}, {table: strategies(r, all)}, thresholds(r, all), seeds(r)}
	}
	var t text.Table
	if len(extraMetrics(r)) > 0 {
		t = strategies(r, all)
	}
	if all { // the others are among the details
		return []section{{lines: caveats(r)}, {table: t}, thresholds(r, all)}
	}
	return []section{{lines: caveats(r)}, {table: t}, failovers(r), migrations(r), timeline(r), thresholds(r, all)}
}

// strategies compares the strategies. Metrics that only thresholds name have columns if the table stays within a line.
func strategies(r *result.Result, all bool) text.Table {
	metrics := extraMetrics(r)
	t := strategyTable(r, all, metrics)
	for len(metrics) > 0 && t.Width() > defaultWidth {
		metrics = metrics[:len(metrics)-1]
		t = strategyTable(r, all, metrics)
	}
	return t
}

// A column of the table of strategies. It is shown if the cell of some strategy is neither "" nor "0".
type column struct {
	head string
	idle bool // also of strategies without a workload
	cell func(*result.Strategy) string
}

// columns returns the columns behind the name, with some metrics that thresholds name.
func columns(r *result.Result, metrics []string) []column {
	any := func(is func(*result.Strategy) bool) bool {
		return slices.ContainsFunc(r.Strategies, func(s result.Strategy) bool { return is(&s) })
	}
	unavailable := any(func(s *result.Strategy) bool {
		return s.Diagnosis.Has(result.Unavailable) || len(s.Uncovered) > 0 // which may be for long yet
	})
	busy := any(func(s *result.Strategy) bool { return busiestNode(s).Utilization >= worthTelling })
	versus := ""
	if len(r.Strategies) > 1 {
		versus = "VS " + text.Clean(r.Strategies[r.Baseline].Name)
	}
	width := 0 // of the names of nodes, so that the numbers stand below each other
	for i := range r.Strategies {
		width = max(width, text.Width(spoken(&r.Strategies[i], busiestNode(&r.Strategies[i]).ID)))
	}
	all := []column{
		{head: "THROUGHPUT", cell: func(s *result.Strategy) string { return text.Rate.Mean(s.Throughput) }},
		{head: versus, cell: func(s *result.Strategy) string {
			if s.Diagnosis.Reference != r.Strategies[r.Baseline].Name {
				return "" // another load is offered
			}
			return ratio(s.Comparison)
		}},
		{head: "P50", cell: func(s *result.Strategy) string { return latencyOf(s.Errors, s.Latency.P50) }},
		{head: "P99", cell: func(s *result.Strategy) string {
			return latencyOf(s.Errors, s.Latency.P99.Mean)
		}},
		{head: "ERRORS", cell: func(s *result.Strategy) string { return text.Percent(s.Errors.Rate) }},
		{head: "BUSIEST NODE", cell: func(s *result.Strategy) string {
			if !busy {
				return ""
			}
			n := busiestNode(s)
			return fmt.Sprintf("%-*s %4s", width, spoken(s, n.ID), text.Percent(n.Utilization))
		}},
		{head: "HIT RATIO", cell: func(s *result.Strategy) string { return text.Percent(s.Client.HitRate) }},
		{head: "OUTAGE", cell: func(s *result.Strategy) string {
			if !unavailable || s.Control == nil {
				return ""
			}
			return longestOutage(s.Control)
		}},
		{head: "MIGRATION", cell: func(s *result.Strategy) string { took, _ := migrating(s); return took }},
		{head: "P99 DURING", cell: func(s *result.Strategy) string { _, p99 := migrating(s); return p99 }},
	}
	for _, m := range metrics {
		all = append(all, column{strings.ToUpper(m), true,
			func(s *result.Strategy) string { return measured(r, s.Name, m) }})
	}
	all = append(all, column{"MONTHLY COST", true,
		func(s *result.Strategy) string { return text.Money(r.Currency, s.Cost.PricePerMonth) }})
	return append(all, column{"TRADE-OFFS", true, func(s *result.Strategy) string {
		if s.Idle {
			return costs(s)
		}
		return cmp.Or(costs(s), text.Unknown)
	}})
}

// strategyTable compares the strategies, with columns for some metrics.
func strategyTable(r *result.Result, all bool, metrics []string) text.Table {
	t := text.Table{Keep: 1, Heads: []string{"STRATEGY"}}
	columns := columns(r, metrics)
	for _, c := range columns {
		t.Heads = append(t.Heads, c.head)
	}
	shown := shownStrategies(r, all)
	for _, s := range shown {
		row := make([]string, len(t.Heads))
		if row[0] = s.Name; s.Seeds == 0 {
			row[1] = "not run"
		} else {
			for i, c := range columns {
				if c.idle || !s.Idle {
					row[i+1] = c.cell(s)
				}
			}
		}
		t.Add(row...)
	}
	if left := len(r.Strategies) - len(shown); left > 0 {
		t.Add(append([]string{fmt.Sprintf("%d more in --details", left)}, make([]string, len(t.Heads)-1)...)...)
	}
	t.DropEmpty()
	return t
}

// shownStrategies returns the strategies that fit on the first screen: the baseline, those that work, and then the
// others in the order of the scenario.
func shownStrategies(r *result.Result, all bool) []*result.Strategy {
	shown := baselineFirst(r)
	if all || len(shown) <= rowsMost {
		return shown
	}
	rank := func(s *result.Strategy) int {
		switch {
		case s == shown[0]:
			return 0
		case s.Diagnosis.Outcome == result.Works:
			return 1
		}
		return 2
	}
	order := slices.Clone(shown)
	slices.SortStableFunc(order, func(a, b *result.Strategy) int { return cmp.Compare(rank(a), rank(b)) })
	keep := order[:rowsMost-1]
	return slices.DeleteFunc(shown, func(s *result.Strategy) bool { return !slices.Contains(keep, s) })
}

// ratio tells a ratio of throughputs: "1.07".
func ratio(c *result.Comparison) string {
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

// latency tells microseconds; 0 means that no operation succeeded.
func latency(us float64) string {
	if us == 0 {
		return text.Unknown
	}
	return text.Micros.Number(us)
}

// latencyOf tells a latency of operations, unless most of them fail: that of the others says nothing of them.
func latencyOf(errors result.Errors, us float64) string {
	if errors.Rate > 0.5 {
		return text.Unknown
	}
	return latency(us)
}

// busiestNode returns the node whose CPU is busiest; an empty one if there is none.
func busiestNode(s *result.Strategy) (busiest result.Node) {
	for _, n := range s.Nodes {
		if busiest.ID == "" || n.Utilization > busiest.Utilization {
			busiest = n
		}
	}
	return busiest
}

// migrating tells how long the longest slot migration took, and the P99 meanwhile.
func migrating(s *result.Strategy) (took, p99 string) {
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
	return duration(m), p99
}

// duration tells how long a slot migration took, and in how many runs.
func duration(m result.Migration) string {
	switch m.Done {
	case 0:
		return "not finished"
	case m.Seeds:
		return text.Micros.Mean(m.Duration)
	}
	return fmt.Sprintf("%s (%d of %d seeds)", text.Micros.Mean(m.Duration), m.Done, m.Seeds)
}

// told are metrics that the table has columns for, by their beginnings.
var told = []string{"throughput", "offered_load", "overloaded", "p50", "p9", "mean", "max", "errors", "unanswered",
	"node.utilization", "outage", "migration", "lost_writes", "stale", "commands_per", "machines", "stored_keys",
	"evicted_keys", "cache.bytes", "cache.hit_rate", "invalidations", "origin.rate", "findings", "crossslot", "failover."}

// extraMost is how many metrics become columns.
const extraMost = 3

// extraMetrics returns the metrics that thresholds name of most strategies, that differ between them, and that the
// table lacks: without them, strategies would look alike that differ in what the scenario is about.
func extraMetrics(r *result.Result) (metrics []string) {
	values := map[string]map[string]string{} // by metric and strategy
	var order []string
	for _, t := range r.Thresholds {
		m := metricOf(t)
		if strings.ContainsAny(m, " {") || slices.ContainsFunc(told,
			func(begin string) bool { return strings.HasPrefix(m, begin) }) {
			continue
		}
		if values[m] == nil {
			values[m] = map[string]string{}
			order = append(order, m)
		}
		values[m][t.Strategy] = value(t)
	}
	for _, m := range order {
		different := slices.Compact(slices.Sorted(maps.Values(values[m])))
		if 2*len(values[m]) > len(r.Strategies) && len(different) > 1 && len(metrics) < extraMost {
			metrics = append(metrics, m)
		}
	}
	return metrics
}

// metricOf returns what a threshold is about: all before its comparison.
func metricOf(t result.Threshold) string {
	m := t.Expr
	for _, op := range []string{"<", ">", "=", "!", " in ", " within "} {
		m, _, _ = strings.Cut(m, op)
	}
	return strings.TrimSpace(m)
}

// measured returns the value of a metric that a threshold of a strategy names.
func measured(r *result.Result, strategy, metric string) string {
	for _, t := range r.Thresholds {
		if t.Strategy == strategy && metricOf(t) == metric {
			return value(t)
		}
	}
	return ""
}
