package plots

import (
	"fmt"
	"math"
	"slices"

	"hotslot/reports/palette"
	"hotslot/reports/text"
	"hotslot/result"
)

// A comparedMetric describes how to plot a metric of a comparison.
type comparedMetric struct {
	key, chart, name string
	format           func(float64) string
	isLatency        bool // plotted on a log scale
	alwaysPlot       bool // plotted even if it is unchanged
}

var comparedMetrics = []comparedMetric{
	{"throughput", "throughput", "Throughput", text.Rate.Short, false, true},
	{"p99", "p99", "P99 latency", text.Micros.Short, true, true},
	{"p50", "p50", "Median latency", text.Micros.Short, true, false},
	{"errors.rate", "errors", "The error rate", text.Percent, false, false},
	{"node.utilization.max", "cpu", "The busiest primary's CPU", text.Percent, false, false},
	{"outage.longest", "outage", "The longest outage", text.Micros.Short, false, false},
	{"lost_writes", "lost-writes", "The number of lost writes", text.Compact.Short, false, false},
	{"stale.rate", "stale-reads", "The stale read rate", text.Percent, false, false},
}

// ForChanges returns before-and-after charts for a comparison: "throughput",
// "p99", and one for each other metric that got better or worse.
func ForChanges(c *result.Changes) []*Chart {
	c = result.Rounded(c)
	var charts []*Chart
	for _, m := range comparedMetrics {
		if chart := changeChart(c, m); chart != nil {
			charts = append(charts,
				chart.finish(source(&c.After, false, text.Compact.Short(100*c.Tolerance)+"% worse is allowed")))
		}
	}
	return charts
}

// changeChart plots one metric. It returns nil if there is nothing to show.
func changeChart(c *result.Changes, m comparedMetric) *Chart {
	var rows []row
	var changes []result.MetricChange
	var values []float64
	byVerdict := map[result.Difference][]string{}
	colors := palette.ForChanges(c)
	for i, s := range c.Strategies {
		at := slices.IndexFunc(s.Metrics, func(mc result.MetricChange) bool { return mc.Metric == m.key })
		if at < 0 {
			continue
		}
		mc := s.Metrics[at]
		changes, byVerdict[mc.Verdict] = append(changes, mc), append(byVerdict[mc.Verdict], s.Name)
		values = append(values, mc.Before.Mean, mc.Before.High, mc.After.Mean, mc.After.High)
		rows = append(rows, row{
			name:      s.Name,
			color:     colors[i].Light,
			valueText: m.formatChange(mc),
			note:      changeNote(mc),
			alert:     !mc.WithinTolerance,
		})
	}
	if len(rows) == 0 || !m.alwaysPlot && byVerdict[result.IsWorse] == nil && byVerdict[result.IsBetter] == nil {
		return nil
	}

	about := "The pale bar is before the change and the solid bar is after it."
	plot := &rowChart{rows: rows, axis: linearAxis(values, 3, m.format)}
	plot.mark = func(f *figure, i int, area box) {
		middle, thickness := (area.top+area.bottom)/2, 0.36*(area.bottom-area.top)
		plot.drawBar(f, tint(rows[i].color, 0.35), changes[i].Before,
			box{area.left, middle - thickness, area.right, middle})
		plot.drawBar(f, rows[i].color, changes[i].After, box{area.left, middle, area.right, middle + thickness})
	}
	if m.isLatency {
		about, plot.axis = "Log scale. The ring is before the change and the dot is after it.", latencyAxis(values, 5)
		plot.mark = func(f *figure, i int, area box) {
			before, after := changes[i].Before, changes[i].After
			if isPositive(before.Mean) && isPositive(after.Mean) {
				f.line(pen{color: tint(rows[i].color, 0.5), width: 3}, plot.at(before.Mean, area),
					plot.at(after.Mean, area))
			}
			if isPositive(before.Mean) {
				f.ring(rows[i].color, plot.at(before.Mean, area), 6.5)
			}
			if isPositive(after.Mean) {
				plot.drawInterval(f, after, area)
				f.dot(rows[i].color, plot.at(after.Mean, area), 4.25)
			}
		}
	}
	if slices.ContainsFunc(changes, func(mc result.MetricChange) bool { return hasInterval(mc.After) }) {
		about += " Error bars are 95% confidence intervals."
	}
	chart := newChart(m.chart, m.name+" "+changeFinding(byVerdict, len(rows)), about)
	plot.draw(chart.figure)
	return chart
}

func (m comparedMetric) formatChange(mc result.MetricChange) string {
	format := func(v float64) string {
		if !text.Finite(v) || m.isLatency && v == 0 {
			return "no data"
		}
		return m.format(v)
	}
	if m.key == "throughput" {
		return text.Compact.Short(mc.Before.Mean) + " → " + format(mc.After.Mean)
	}
	return format(mc.Before.Mean) + " → " + format(mc.After.Mean)
}

func changeNote(mc result.MetricChange) string {
	change := float64(mc.Change)
	switch amount := text.Change(change); {
	case mc.Verdict == result.IsSame:
		return "unchanged"
	case mc.Verdict == result.IsUnclear && math.Abs(change) < 0.001:
		return "about the same"
	case mc.Verdict == result.IsUnclear:
		return amount + ", inconclusive"
	case mc.Verdict == result.FollowsOfferedLoad:
		return amount + ", follows the load"
	case mc.Verdict == result.IsWorse && mc.WithinTolerance:
		return amount + ", allowed"
	default:
		return amount + ", " + string(mc.Verdict)
	}
}

// changeFinding completes a sentence that starts with the name of a metric.
func changeFinding(byVerdict map[result.Difference][]string, total int) string {
	who := func(names []string) string {
		switch {
		case len(names) <= 2:
			return text.List(names)
		case len(names) == total:
			return fmt.Sprintf("all %d strategies", total)
		}
		return fmt.Sprintf("%d of %d strategies", len(names), total)
	}
	worse, better := byVerdict[result.IsWorse], byVerdict[result.IsBetter]
	switch {
	case worse != nil && better != nil:
		return "got worse for " + who(worse) + " and better for " + who(better)
	case worse != nil:
		return "got worse for " + who(worse)
	case better != nil:
		return "improved for " + who(better)
	case byVerdict[result.FollowsOfferedLoad] != nil:
		return "follows the change in offered load"
	case byVerdict[result.IsUnclear] != nil:
		return "shows no clear change"
	}
	return "is unchanged"
}
