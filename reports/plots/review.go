package plots

import (
	"fmt"
	"slices"

	"gonum.org/v1/plot"

	"hotslot/internal/text"
	"hotslot/reports"
	"hotslot/reports/palette"
	"hotslot/result"
)

// ForReview returns the chart for a capacity review, or nothing if it has no plans. Its name is in [ReviewNames].
//
// If the question is what can be saved, the chart shows the cost of each plan. Otherwise it shows what limits today's
// cluster: by month if demand grows, and else at the highest demand.
func ForReview(r *result.Review) []*Chart {
	r = result.Rounded(r)
	if len(r.Plans) == 0 {
		return nil
	}
	var chart *Chart
	switch g := newGauge(r); {
	case r.IsAboutSavings:
		chart = costChart(r)
	case r.Forecast.Grows() && r.Forecast.SaleHours == 0:
		chart = g.byMonth(r)
	default:
		chart = g.atPeak(r)
	}
	return []*Chart{chart.finish(source(&r.Scenario, r.Partial, r.Today.Design.Version))}
}

const planColors = "Blue options pass."

// planRow returns the row of plan i with the given value.
func planRow(r *result.Review, i int, value float64, format func(float64) string) row {
	p := &r.Plans[i]
	return row{
		name: planName(r, i), color: verdictColor(p.Verdict),
		value: result.One(value), valueText: format(value), note: servers(r, p),
	}
}

// planName returns the label of plan i, with the names of its strategies or of its changes to the application.
func planName(r *result.Review, i int) string {
	p := &r.Plans[i]
	names := p.Strategies
	if p.Is(result.SpreadPlan) && len(names) == 0 {
		names = []string{p.Changes()[0].Name}
	}
	if len(names) == 0 {
		return reports.PlanLabel(i)
	}
	return reports.PlanLabel(i) + ": " + text.List(names)
}

// servers returns a phrase such as "5 × cache.r7g.large" for the peak of p.
func servers(r *result.Review, p *result.Plan) string {
	d := &p.Peak().Design
	phrase := fmt.Sprint(d.Shards, " × ", d.Machine())
	if d.Machine() == "" {
		phrase = text.Plural(d.Shards, "shard")
	}
	if d.Replicas != r.Today.Design.Replicas {
		phrase += ", " + text.Plural(d.Replicas, "replica")
	}
	return phrase
}

// costChart returns a bar for the whole cost of each plan or, without prices, for its machines.
func costChart(r *result.Review) *Chart {
	title := "Cost " + reports.ReviewPeriod(r)
	format := func(amount float64) string { return text.Money(r.Currency, amount) }
	cost := func(p *result.Plan) float64 { return r.InPeriod(p.Cost.Total()) }
	if r.Today.Design.MonthlyCost == 0 {
		title, format = "Machines", text.Count.Short
		cost = func(p *result.Plan) float64 { return float64(p.Peak().Design.Machines) }
	}
	var rows []row
	for i := range r.Plans {
		rows = append(rows, planRow(r, i, cost(&r.Plans[i]), format))
	}
	chart, bars := newChart("plan", title, planColors), newBarChart(rows, text.Count)
	bars.axis = linearAxis(plottedValues(rows), 4, format)
	bars.draw(chart.figure)
	return chart
}

// A gauge is a [result.Gauge] that is ready to be plotted.
type gauge struct {
	result.Gauge
	name  string
	unit  text.Unit
	limit float64 // 0 for none
}

func newGauge(r *result.Review) gauge {
	if t := r.Gauge.Objective; t != nil {
		return gauge{r.Gauge, text.Capitalize(t.Label), text.MetricUnit(t.Quantity.Metric, t.Unit), float64(t.Limit)}
	}
	name := text.Capitalize(string(r.Gauge.Resource)) + " of the busiest node"
	return gauge{r.Gauge, name, text.Share, r.Limits[r.Gauge.Resource]}
}

// atPeak returns a bar for each plan under the highest demand.
func (g gauge) atPeak(r *result.Review) *Chart {
	var rows []row
	for i := range r.Plans {
		p := &r.Plans[i]
		own := planRow(r, i, g.In(p.Peak().Cell), g.unit.Short)
		if own.reference = g.limit; own.value.Mean == 0 {
			own.valueText = "overloaded"
		}
		rows = append(rows, own)
	}
	when := " at the peak"
	if r.Forecast.SaleHours > 0 {
		when = " in the sale"
	}
	chart, bars := newChart("plan", g.name+when, planColors), newBarChart(rows, g.unit)
	bars.referenceName = "limit"
	bars.draw(chart.figure)
	return chart
}

// byMonth returns a line for each plan.
func (g gauge) byMonth(r *result.Review) *Chart {
	var curves []curve
	passing := 0
	for i := range r.Plans {
		p := &r.Plans[i]
		c := curve{name: planName(r, i), note: servers(r, p), color: verdictColor(p.Verdict)}
		if p.Verdict == result.Pass {
			c.color = palette.Series(passing)
			passing++
		}
		c.thresholdY, c.thresholdText = g.limit, g.unit.Short(g.limit)
		trend := p.Trend
		for i > 0 && len(trend) > 1 && slices.Contains(r.Plans[0].Trend, trend[1]) { // It is still today's cluster.
			trend = trend[1:]
		}
		for _, point := range trend {
			c.points = append(c.points,
				curvePoint{x: float64(point.Month), y: result.One(point.Value), hollow: !point.IsMeasured})
		}
		curves = append(curves, c)
	}
	about := g.name + ". Red lines fail a check."
	if g.Objective == nil {
		about += " Filled points are simulated, and hollow ones are estimated."
	}
	title := fmt.Sprint("Today's cluster stays within its limits for ", text.Plural(r.Forecast.Months, "month"))
	switch limit := r.Plans[0].Limit; {
	case limit != nil && limit.At != nil && limit.Month > 0:
		title = fmt.Sprint("Without a change, the cluster reaches a limit in month ", limit.Month)
	case limit != nil && limit.At != nil:
		title = "Today's cluster is already past its limit"
	case r.Plans[0].Verdict != result.Pass:
		title = g.name + " by month"
	}
	chart := newChart("plan", title, about)
	xs, ys := curveValues(curves)
	drawCurves(chart.figure, curves, monthAxis(append(xs, 1)), linearAxis(ys, 5, g.unit.Short), "Month")
	return chart
}

// monthAxis returns an axis whose ticks are months, quarters or years apart.
func monthAxis(months []float64) axis {
	a := linearAxis(months, 0, text.Count.Short)
	steps := []float64{1, 3, 6, 12, 24}
	step := steps[slices.IndexFunc(steps, func(step float64) bool { return a.max <= 6.5*step })]
	for month := step; month <= a.max; month += step {
		a.ticks = append(a.ticks, plot.Tick{Value: month, Label: text.Count.Short(month)})
	}
	return a
}
