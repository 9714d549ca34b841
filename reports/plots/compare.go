package plots

import (
	"fmt"
	"net/url"
	"slices"
	"strings"

	"hotslot/internal/text"
	"hotslot/result"
)

// ForChanges returns before-and-after charts for a comparison: "throughput",
// "p99", and one for each other metric that changed by more than noise.
func ForChanges(c *result.Changes) []*Chart {
	c = result.Rounded(c)
	var charts []*Chart
	plotted := map[string]bool{}
	for _, s := range c.Strategies {
		for _, m := range s.Metrics {
			if !plotted[m.Label] &&
				(!m.IsNoise() && m.Verdict != result.IsUnknown || slices.Contains(ChangesNames, m.Metric.String())) {
				plotted[m.Label] = true
				charts = append(charts,
					changeChart(c, m).finish(source(&c.After, false, text.Tolerance(c))))
			}
		}
	}
	return charts
}

// changeChart plots the metric of m for every strategy that has it.
func changeChart(c *result.Changes, m result.MetricChange) *Chart {
	var rows []row
	var changes []result.MetricChange
	var values []float64
	byVerdict := map[result.Difference][]string{}
	for _, s := range c.Strategies {
		at := slices.IndexFunc(s.Metrics, func(mc result.MetricChange) bool { return mc.Label == m.Label })
		if at < 0 {
			continue
		}
		mc := s.Metrics[at]
		changes, byVerdict[mc.Verdict] = append(changes, mc), append(byVerdict[mc.Verdict], s.Name)
		values = append(values, mc.Before.Mean, mc.Before.High, mc.After.Mean, mc.After.High)
		rows = append(rows, row{
			name:      s.Name,
			color:     passColor(mc.WithinTolerance),
			valueText: text.MetricBefore(&mc) + " → " + text.MetricAfter(&mc),
			note:      text.MetricChange(&mc) + ", " + text.MetricVerdict(&mc),
		})
	}

	about := "The pale bar is before the change and the solid bar is after it."
	if load := c.Strategies[0].Offered; isPositive(load[0]) {
		rates := slices.Compact([]string{text.Rate.Short(load[0]), text.Rate.Short(load[1])})
		about = "Load: " + strings.Join(rates, ", then ") + ". " + about
	}
	format := func(v float64) string { return text.MetricMean(&m, result.One(v)) }
	plot := &rowChart{rows: rows, axis: linearAxis(values, 3, format)}
	plot.mark = func(f *figure, i int, area box) {
		middle, thickness := (area.top+area.bottom)/2, 0.36*(area.bottom-area.top)
		plot.drawBar(f, tint(rows[i].color, 0.35), changes[i].Before,
			box{area.left, middle - thickness, area.right, middle})
		plot.drawBar(f, rows[i].color, changes[i].After, box{area.left, middle, area.right, middle + thickness})
	}
	if m.After.N > 1 {
		about += " Error bars are 95% confidence intervals."
	}
	name := m.Metric.String()
	if workload := m.Selector["workload"]; workload != "" {
		name += "-" + url.QueryEscape(workload)
	}
	chart := newChart(name, text.Capitalize(m.Label)+" "+changeFinding(byVerdict, len(rows)), about)
	plot.draw(chart.figure)
	return chart
}

// changeFinding completes a title that starts with the name of a metric.
func changeFinding(byVerdict map[result.Difference][]string, total int) string {
	who := func(names []string) string {
		if len(names) <= 2 {
			return text.List(names)
		}
		return fmt.Sprintf("%d of %d strategies", len(names), total)
	}
	worse, better := byVerdict[result.IsWorse], byVerdict[result.IsBetter]
	switch {
	case worse != nil:
		return "got worse for " + who(worse)
	case better != nil:
		return "improved for " + who(better)
	case len(byVerdict[result.IsSame]) < total:
		return "is not clearly better or worse"
	}
	return "is unchanged"
}
