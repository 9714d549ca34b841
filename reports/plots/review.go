package plots

import (
	"cmp"
	"fmt"
	"image/color"
	"slices"

	"hotslot/internal/text"
	"hotslot/reports"
	"hotslot/result"
)

// ForReview returns the charts for a capacity review, except those for which it
// has no data. Their names are in [ReviewNames].
func ForReview(r *result.Review) []*Chart {
	if len(r.Options) == 0 {
		return nil
	}
	v := review{Review: result.Rounded(r), source: source(&r.Scenario, len(r.Unfinished) > 0, r.Model.Version)}
	v.peak = v.Options[0].Checks[0].Offered
	charts := []*Chart{v.optionsChart(), v.latencyChart(), v.failureChart()}
	return slices.DeleteFunc(charts, func(c *Chart) bool { return c == nil })
}

// A review is a capacity review, prepared for plotting.
type review struct {
	*result.Review
	peak   float64 // offered load at the peak, or 0 for a closed loop
	source string
}

// load returns a sentence with the peak load, followed by a space, or "" for a closed loop.
func (v review) load() string {
	if v.peak == 0 {
		return ""
	}
	return "Peak load: " + text.Rate.Short(v.peak) + ". "
}

// optionsChart plots the cost of each option, next to its verdict and the use of its scarcest resource.
func (v review) optionsChart() *Chart {
	isPriced := !slices.ContainsFunc(v.Options, func(o result.Option) bool { return !text.Finite(o.Cost()) })
	title, format := "Nodes", text.Count.Short
	if isPriced {
		title, format = "Cost per month", func(cost float64) string { return text.Money(v.Currency, cost) }
	}
	var rows []row
	for i, o := range v.Options {
		if !o.IsCompared() && o.Number == 0 {
			continue
		}
		cost := float64(o.Checks[0].Machines)
		if isPriced {
			cost = v.Billed(&o).Cost()
		}
		scarcest := v.scarcest(&o)
		note := fmt.Sprintf("%s at %s", scarcest, text.Percent(o.Checks[0].Use(scarcest)))
		if isPriced && cost != o.Cost() {
			note += "; today's bill"
		}
		if o.Verdict == result.Fail && o.Checks.Deciding().Failure != nil {
			note += "; fails a failover test"
		}
		verdict := o.Verdict
		if o.Checks.Passed() && o.Checks.Find(result.LightFailureRun) != nil {
			verdict = result.Pass
		}
		rows = append(rows, row{
			name:      reports.OptionName(v.Review, &o),
			color:     verdictColor(verdict),
			winner:    i == 0,
			value:     result.One(cost),
			valueText: format(cost),
			note:      note,
		})
	}
	slices.SortStableFunc(rows, func(a, b row) int { return cmp.Compare(a.value.Mean, b.value.Mean) })
	chart := newChart("options", title+" at the peak load, and the scarcest resource",
		v.load()+"Blue options have passed their tests, red ones have missed, and gray ones have not lost a node yet.")
	bars := newBarChart(rows, text.Count)
	bars.axis = linearAxis(plottedValues(rows), 4, format)
	bars.draw(chart.figure)
	return chart.finish(v.source)
}

// scarcest returns the resource of which o uses the largest share. It leaves out the memory of a cache that is
// allowed to overflow.
func (v review) scarcest(o *result.Option) result.NodeResource {
	use := func(r result.NodeResource) float64 {
		if limit := v.Target.Limit(r); r == result.MemoryResource && (limit == 0 || limit > 1) {
			return 0
		}
		return o.Checks[0].Use(r)
	}
	return slices.MaxFunc(
		result.NodeResources,
		func(a, b result.NodeResource) int { return cmp.Compare(use(a), use(b)) },
	)
}

// drawPeak marks the peak load on a horizontal axis of ops/s.
func (v review) drawPeak(f *figure, p panel) {
	if v.peak > 0 {
		x := p.at(v.peak, 0).x
		f.line(pen{ink, 1, true}, point{x, p.top - 2}, point{x, p.bottom})
		f.text("peak load "+text.Rate.Short(v.peak), tickStyle.withColor(ink), point{x, p.top - 9}, alignCenter)
	}
}

// latencyCurve returns the P99 of an option by offered load, or nothing if that was not measured. If the SLO limits
// only the P99 of a workload, it returns that, along with the limit.
func (v review) latencyCurve(o *result.Option, name string, c color.RGBA) (curves []curve, limit *result.Threshold) {
	if o.Capacity == nil || o.Capacity.Certainty == result.ShortRuns && o.EstimatedMaxLoad == 0 {
		return nil, nil
	}
	out := curve{name: name, color: c}
	for _, p := range o.Capacity.Curve {
		if v.Target.P99Limit == 0 && p.WorkloadP99 != nil {
			limit = p.WorkloadP99
			p.P99 = limit.Value
		}
		if y := float64(p.P99); isPositive(y) {
			out.points = append(
				out.points,
				curvePoint{x: cmp.Or(p.Offered, p.Rate), y: result.One(y), hollow: p.Verdict != result.Pass},
			)
		}
	}
	if len(out.points) < 2 {
		return nil, nil
	}
	return []curve{out}, limit
}

func (v review) latencyChart() *Chart {
	today := "Today"
	if v.Target.DataGrowth != 1 {
		today = "Today, with today's data"
	}
	curves, ofWorkload := v.latencyCurve(&v.Today, today, gray)
	if !v.Options[0].Is(result.UnchangedRole) || v.Target.DataGrowth != 1 {
		first, limit := v.latencyCurve(&v.Options[0], reports.OptionName(v.Review, &v.Options[0]), blue)
		curves, ofWorkload = append(curves, first...), cmp.Or(limit, ofWorkload)
	}
	if curves == nil {
		return nil
	}
	label, limit := overallP99, v.Target.P99Limit
	if ofWorkload != nil {
		label, limit = ofWorkload.Label, float64(ofWorkload.Limit)
	}
	chart := newChart("p99-vs-load", label+" against load",
		"Log scale. Hollow points miss some part of the SLO. Once a node is saturated, latency keeps growing.")
	curves[0].thresholdY, curves[0].thresholdText = limit, text.Micros.Short(limit)
	xs, ys := curveValues(curves)
	x := linearAxis(append(xs, v.peak), 6, text.Compact.Short)
	v.drawPeak(chart.figure, drawCurves(chart.figure, curves, x, latencyAxis(ys, 6), "Offered load (ops/s)"))
	return chart.finish(v.source)
}

// failureChart draws the throughput of the first option during its failure at the peak.
func (v review) failureChart() *Chart {
	c := v.Options[0].Checks.Find(result.FailureRun)
	if c == nil || c.Strategy == nil {
		return nil
	}
	t := newTimeline(strategy{Strategy: &result.Strategy{Series: c.Strategy.Series}, color: blue}, 0, maxSteps)
	about := "Throughput in ops/s. Failed requests are stacked on top in dark gray; those still waiting leave a gap."
	top := quantile(t.attemptRate, 1)
	if v.peak > 0 && top > 2*v.peak { // A backlog that drains or fails at once would dwarf the outage.
		about += " Spikes of up to " + text.Rate.Short(top) + " are cut off."
		top = 1.5 * v.peak
	}
	title := "With " + c.Failure.Name() + " lost at the peak, service " + reports.DescribeRecovery(c.Failure)
	chart := newChart("failure", title, v.load()+about)
	f := chart.figure
	f.height += 14
	p := newPanel(f, marginRight, 140, linearAxis([]float64{t.duration}, 8, text.Seconds),
		linearAxis([]float64{top}, 4, text.Compact.Short), "Time")
	t.drawRates(f, p)
	marks := []result.Mark{{Name: "failure", Seconds: c.Failure.At}}
	if c.Failure.Recovered {
		marks = append(marks, result.Mark{Name: "recovered", Seconds: c.Failure.At + c.Failure.Recovery})
	}
	drawEvents(f, p, marks)
	return chart.finish(v.source)
}
