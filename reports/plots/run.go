package plots

import (
	"fmt"
	"image/color"
	"slices"

	"hotslot/internal/text"
	"hotslot/reports"
	"hotslot/reports/doc"
	"hotslot/result"
)

// ForResult returns the charts for a run. The first one answers the scenario's question: it shows the
// most important objective.
//
//   - "throughput" and "p99", if the scenario has a workload. They are drawn over time if anything changes.
//   - "goal", if the most important objective is on something else
//   - "sweep-goal", "sweep-throughput" and "sweep-p99", if the metric changes with a setting of the [vary] table
//   - "backlog", if jobs pile up in a queue
//   - "cpu", if the load is steady and some node is at least 50% busy
//   - "bandwidth", if that is a limit and "p99" does not show it over time
func ForResult(r *result.Result) []*Chart { return newRun(r).charts() }

// ForAdvice returns the charts of [ForResult] for the [reports.Shortlist] of a.
func ForAdvice(a *result.Advice) []*Chart { return ForResult(reports.Shortlist(a)) }

// ForPhone returns the charts "throughput" and "p99" in a narrow layout, with one row per strategy.
// It suits a result whose load is steady, and in which some strategy has finished a seed.
func ForPhone(r *result.Result) []*Chart {
	run := newRun(r)
	run.width = phoneWidth
	return []*Chart{
		run.goalChart("throughput", reports.Throughput(run.Result)).finish(run.source),
		run.goalChart("p99", reports.P99(run.Result)).finish(run.source),
	}
}

// A run is a result prepared for plotting.
type run struct {
	*result.Result
	strategies []strategy // strategies that finished at least one seed
	winner     string     // see [reports.Winner]; "" for none
	subtitle   string     // the scenario and its load
	source     string
	footnotes  []doc.Line
	width      float64 // of its figures
}

type strategy struct {
	*result.Strategy
	color color.RGBA
	marks string // refer to the footnotes
}

func newRun(r *result.Result) *run {
	r = result.Rounded(r) // draw the same charts from a result and from its JSON
	out := &run{Result: r, width: figureWidth, subtitle: subtitle(&r.Scenario, reports.DescribeLoad(r))}
	out.source = source(&r.Scenario, r.Partial,
		r.Model.Version, text.Plural(len(r.Seeds), "seed"), text.Seconds(r.Duration)+" measured")
	marks, footnotes := reports.Footnotes(r)
	out.footnotes = footnotes
	for _, s := range r.Ordered() {
		if s.Seeds > 0 {
			out.strategies = append(out.strategies, strategy{s, verdictColor(reports.ShownVerdict(s)), marks[s.Name]})
		}
	}
	if s := reports.Winner(r); s != nil {
		out.winner = s.Name
	}
	return out
}

func (r *run) charts() []*Chart {
	if len(r.strategies) == 0 {
		return nil
	}
	charts := r.goalCharts()
	for i, c := range charts {
		if i == 0 || c.Name == "p99" {
			c.explain(reports.Explanation(r.Result, c.Title))
		}
		c.finish(r.source)
	}
	charts = slices.Concat(charts, r.sweepCharts(), []*Chart{r.backlogChart(), r.cpuChart(), r.bandwidthChart()})
	return slices.DeleteFunc(charts, func(c *Chart) bool { return c == nil })
}

// goalCharts returns unfinished charts of [reports.Charted].
func (r *run) goalCharts() (charts []*Chart) {
	throughput, p99 := reports.Throughput(r.Result), reports.P99(r.Result)
	isOverTime := r.hasWorkload() && r.changesOverTime()
	availability := r.availability()
	all := reports.Charted(r.Result)
	// Over time, one chart shows both the throughput and the goal that sums it up.
	isAvailability := func(g reports.Goal) bool {
		return isOverTime && (g.Quantity.Equal(throughput.Quantity) || g.Quantity.Equal(availability.Quantity))
	}
	for i, g := range all {
		isP99 := r.hasWorkload() && g.Quantity.Equal(p99.Quantity)
		switch {
		case isP99 && isOverTime && reports.FailsFast(r.Result, g):
			charts = append(charts, r.errorTimeline(g))
		case isP99 && isOverTime:
			charts = append(charts, r.p99Timeline(g))
		case isP99:
			charts = append(charts, r.goalChart("p99", g))
		case isAvailability(g) && slices.ContainsFunc(all[:i], isAvailability):
		case isAvailability(g) && i == 0:
			charts = append(charts, r.throughputTimeline(throughput, g))
		case isAvailability(g):
			charts = append(charts, r.throughputTimeline(throughput, availability))
		case r.hasWorkload() && g.Quantity.Equal(throughput.Quantity):
			charts = append(charts, r.goalChart("throughput", g))
		default:
			charts = append(charts, r.goalChart("goal", g))
		}
	}
	return charts
}

// newChart starts a chart whose subtitle gives the scenario and its load. The notes go below the plot.
func (r *run) newChart(name, title, notes string) *Chart {
	c := newChartOfWidth(r.width, name, title, r.subtitle)
	c.notes = printable(notes)
	return c
}

// allStrategies names a row that stands for every strategy.
func (r *run) allStrategies() string {
	if len(r.strategies) == 2 {
		return "both strategies"
	}
	return fmt.Sprintf("all %d strategies", len(r.strategies))
}

func (r *run) hasWorkload() bool {
	return slices.ContainsFunc(r.strategies, func(s strategy) bool { return !s.Idle })
}

// intervalNote explains the error bars, if there can be any.
func (r *run) intervalNote() string {
	if len(r.Seeds) < 2 {
		return ""
	}
	return " Error bars, where visible, are 95% confidence intervals."
}
