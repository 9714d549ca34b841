package plots

import (
	"fmt"
	"image/color"
	"slices"

	"hotslot/internal/text"
	"hotslot/reports"
	"hotslot/result"
)

// maxGoalCharts is the number of charts that a run can have for goals other than throughput and P99.
const maxGoalCharts = 3

// ForResult returns the charts for a run. The first one answers the scenario's question: it shows the
// most important objective, and states the problem and the fix.
//
//   - "throughput" and "p99", if the scenario has a workload. They are drawn over time if anything changes.
//   - "goal-1" to "goal-3", for the metrics of [reports.Goals] that those two do not show
//   - "backlog", if jobs wait in a queue
//   - "sweep-goal", "sweep-throughput" and "sweep-p99", if the scenario has a [vary] table
//   - "cpu", if some node is at least 5% busy
func ForResult(r *result.Result) []*Chart { return newRun(r).charts() }

// ForAdvice returns the charts of [ForResult] for the options that were tried and, if there were experiments on the
// cause, "causes".
func ForAdvice(a *result.Advice) []*Chart {
	r := *a.Result
	r.Partial = r.Partial || a.Partial
	charts := ForResult(&r)
	if a.Symptom != nil && len(a.Suspects) > 0 {
		charts = append(charts, causesChart(result.Rounded(a)).finish(newRun(&r).source))
	}
	return charts
}

// A run is a result prepared for plotting.
type run struct {
	*result.Result
	strategies []strategy // strategies that finished at least one seed
	winner     string     // see [reports.Winner]; "" for none
	source     string
}

type strategy struct {
	*result.Strategy
	color color.RGBA
}

func newRun(r *result.Result) *run {
	r = result.Rounded(r) // draw the same charts from a result and from its JSON
	out := &run{Result: r}
	out.source = source(&r.Scenario, r.Partial,
		r.Model.Version, text.Plural(len(r.Seeds), "seed"), text.Seconds(r.Duration)+" measured")
	for _, s := range r.Ordered() {
		if s.Seeds > 0 {
			out.strategies = append(out.strategies, strategy{s, verdictColor(reports.ShownVerdict(s))})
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
		if i == 0 {
			c.explain(reports.Explanation(r.Result))
		}
		c.finish(r.source)
	}
	charts = slices.Concat(charts, r.sweepCharts(), []*Chart{r.backlogChart(), r.cpuChart()})
	return slices.DeleteFunc(charts, func(c *Chart) bool { return c == nil })
}

// goalCharts returns unfinished charts of throughput, P99 and the other goals, the most important first.
func (r *run) goalCharts() (charts []*Chart) {
	throughput, p99 := reports.Throughput(r.Result), reports.P99(r.Result)
	isOverTime := r.hasWorkload() && r.changesOverTime()
	availability := r.availability()
	all, count := reports.Charted(r.Result), 0
	// Over time, one chart shows both the throughput and the goal that sums it up.
	isAvailability := func(g reports.Goal) bool {
		return isOverTime && (g.Quantity.Equal(throughput.Quantity) || g.Quantity.Equal(availability.Quantity))
	}
	for i, g := range all {
		isP99 := r.hasWorkload() && g.Quantity.Equal(p99.Quantity)
		switch {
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
		case count < maxGoalCharts:
			count++
			charts = append(charts, r.goalChart(fmt.Sprint("goal-", count), g))
		}
	}
	return charts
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
