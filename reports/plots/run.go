package plots

import (
	"fmt"
	"image/color"
	"slices"

	"hotslot/internal/metric"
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

// ForAdvice returns the charts of [ForResult] for the options that were tried.
func ForAdvice(a *result.Advice) []*Chart {
	r := *a.Result
	r.Partial = r.Partial || a.Partial
	return ForResult(&r)
}

// A run is a result prepared for plotting.
type run struct {
	*result.Result
	strategies []strategy // strategies that finished at least one seed
	winner     string     // see [reports.Winner]; "" for none
	objectives []reports.Goal
	source     string
}

type strategy struct {
	*result.Strategy
	color color.RGBA
}

func newRun(r *result.Result) *run {
	r = result.Rounded(r) // draw the same charts from a result and from its JSON
	out := &run{Result: r, objectives: reports.Objectives(r)}
	out.source = source(&r.Scenario, r.Partial,
		r.Model.Version, text.Plural(len(r.Seeds), "seed"), text.Seconds(r.Duration)+" measured")
	for _, s := range r.Ordered() {
		if s.Seeds > 0 {
			out.strategies = append(out.strategies, strategy{s, verdictColor(s.SLO.Verdict)})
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
	var shown []result.Quantity // by chart
	add := func(g reports.Goal, c *Chart) {
		shown = append(shown, g.Quantity)
		charts = append(charts, c)
	}
	throughput, p99 := r.throughput(), r.p99()
	switch {
	case !r.hasWorkload():
	case r.changesOverTime():
		availability := r.availability()
		add(p99, r.p99Timeline(p99))
		add(availability, r.throughputTimeline(throughput, availability))
	default:
		add(p99, r.goalChart("p99", p99))
		add(throughput, r.goalChart("throughput", throughput))
	}
	goals, count := reports.Goals(r.Result), 0
	for _, g := range goals {
		if count < maxGoalCharts && !slices.ContainsFunc(shown, g.Quantity.Equal) {
			count++
			add(g, r.goalChart(fmt.Sprint("goal-", count), g))
		}
	}
	for _, g := range slices.Concat(r.objectives, goals) {
		if i := slices.IndexFunc(shown, g.Quantity.Equal); i >= 0 {
			return slices.Concat(charts[i:i+1], charts[:i], charts[i+1:])
		}
	}
	return charts
}

func (r *run) hasWorkload() bool {
	return slices.ContainsFunc(r.strategies, func(s strategy) bool { return !s.Idle })
}

// offeredLoad returns the offered load, or 0 if the load is mostly closed-loop.
func (s strategy) offeredLoad() float64 {
	if s.IsClosedLoop() {
		return 0
	}
	return s.Offered
}

// verdict returns the verdict on the strategy for a chart of q. If q is not why it misses the SLO, the
// verdict says what is.
func (s strategy) verdict(q result.Quantity) string {
	missed := s.SLO.With(result.Fail)
	isShown := slices.ContainsFunc(missed, func(t result.Threshold) bool { return t.Quantity.Equal(q) })
	missesErrors := slices.ContainsFunc(missed, func(t result.Threshold) bool {
		return t.Quantity.Topic == metric.AboutErrors
	})
	switch {
	case s.SLO.IsMet() && s.SkipsWork():
		return "meets SLO with less work"
	case s.SLO.IsMet() && len(s.Caveats) > 0:
		return "meets SLO, conditional"
	case s.SLO.IsMet():
		return "meets SLO"
	case s.SLO.Verdict != result.Fail:
		return "inconclusive"
	case s.Overloaded && !s.Errors.MostlyFails():
		return "misses: overloaded"
	case missesErrors && !isShown, s.Errors.MostlyFails():
		return "misses: " + text.Percent(s.Errors.Rate) + " errors" + soleKind(s.Errors)
	case isShown || len(missed) == 0:
		return "misses SLO"
	}
	return "misses: " + missed[0].Label
}

// soleKind returns the kind of the errors in parentheses, after a space, or "" unless they are all of one kind.
func soleKind(e result.Errors) string {
	for kind, n := range e.Kinds {
		if n > 0 && n == e.Count() {
			return " (" + kind + ")"
		}
	}
	return ""
}

// intervalNote explains the error bars, if there can be any.
func (r *run) intervalNote() string {
	if len(r.Seeds) < 2 {
		return ""
	}
	return " Error bars, where visible, are 95% confidence intervals."
}
