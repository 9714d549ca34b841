package plots

import (
	"cmp"
	"fmt"
	"image/color"
	"math"
	"slices"
	"strings"

	"hotslot/reports/palette"
	"hotslot/reports/text"
	"hotslot/result"
)

// The colors of the proposed configuration and of the alternatives.
var (
	blue      = palette.At(1).Light
	lightBlue = tint(blue, 0.55)
)

// ForReview returns the charts for a capacity review, except those for which it
// has no data. Their names are in [ReviewNames].
func ForReview(r *result.Review) []*Chart {
	v := review{Review: result.Rounded(r), source: source(&r.Scenario, false, r.Model.Version)}
	v.compared = []plottedOption{{&v.Current, "Today", gray}}
	if v.Proposed != nil && len(v.Proposed.Changes) > 0 {
		role := "Proposed"
		if !v.Verdict.MeetsTarget() {
			role = "Closest"
		}
		v.compared = append(v.compared, plottedOption{v.Proposed, role, blue})
	}
	if c := v.Counterpart; c != nil && v.Proposed != nil && c.Cost() != v.Proposed.Cost() {
		v.Alternatives = slices.Insert(slices.Clone(v.Alternatives), 0, *c)
	}
	if p := v.Current.Peak; p != nil {
		v.peak = p.Offered
	}
	charts := []*Chart{v.alternativesChart(), v.failuresChart(), v.throughputChart(), v.latencyChart()}
	return slices.DeleteFunc(charts, func(c *Chart) bool { return c == nil })
}

// A review is a capacity review, prepared for plotting.
type review struct {
	*result.Review
	compared []plottedOption // today's cluster, followed by the proposed one if it differs
	peak     float64         // offered load at the peak, or 0 for a closed loop
	source   string
}

// A plottedOption is a configuration with its appearance in charts.
type plottedOption struct {
	*result.Configuration
	role  string // "Today", "Proposed", "Closest", or empty for an alternative
	color color.RGBA
}

// size formats the shards and replicas, as in "6 × cache.r7g.large, 1 replica".
func (c plottedOption) size() string {
	shards := text.Plural(c.Shards, "shard")
	if c.Machine() != "" {
		shards = fmt.Sprintf("%d × %s", c.Shards, c.Machine())
	}
	return shards + ", " + text.Plural(c.Replicas, "replica")
}

// alternativesChart has a bar for the cost of today's cluster and of each option that is not ruled out.
func (v review) alternativesChart() *Chart {
	all := slices.Clone(v.compared)
	for i, c := range v.Alternatives {
		if c.Peak != nil && c.Rejected == "" && len(c.Changes) > 0 {
			all = append(all, plottedOption{&v.Alternatives[i], "", lightBlue})
		}
	}
	if len(all) < 2 || slices.ContainsFunc(all, func(c plottedOption) bool { return !text.Finite(c.Cost()) }) {
		return nil
	}
	cost := func(c plottedOption) string { return text.Cost(v.Currency, c.Cost(), c.ExcludesTransfer()) }
	title := "Today's cluster costs " + cost(all[0]) + " per month"
	if all[1].role != "" {
		title += ", and the " + text.Uncapitalize(all[1].role) + " one " + cost(all[1])
	}
	chart := newChart("alternatives", title,
		"Monthly cost of today's cluster at today's load, and of each option that is not ruled out. "+
			"The costs of the other options are estimates.")
	f, most := chart.figure, 1.0
	for _, c := range all {
		most = max(most, c.Cost())
	}
	const left, labelWidth, rowHeight = marginLeft + 270, 110, 20
	for _, c := range all {
		name, style := c.size(), noteStyle.withColor(ink)
		if c.role != "" {
			name, style = c.role+": "+name, style.withBold(true)
		}
		f.height += rowHeight
		right := left + c.Cost()/most*(marginRight-labelWidth-left)
		f.text(style.fit(name, left-marginLeft-8), style, point{left - 8, f.height}, alignRight)
		f.rect(c.color, box{left, f.height - 7, right, f.height + 7})
		f.text(cost(c), style, point{right + 6, f.height}, alignLeft)
	}
	f.height += rowHeight / 2
	return chart.finish(v.source)
}

// newPanel adds a full-width panel with its axes below the content so far.
func newPanel(f *figure, height float64, x, y axis, xTitle string) panel {
	p := panel{box{marginLeft + 52, f.height + 14, marginRight, f.height + 14 + height}, x, y}
	p.drawAxes(f, tickStyle)
	f.text(xTitle, tickStyle, point{(p.left + p.right) / 2, p.bottom + 26}, alignCenter)
	f.height = p.bottom + 30
	return p
}

// labelPoint labels a point at the nearest free position, with a leader line if that is
// not right next to it. It reports whether it found a position.
func labelPoint(f *figure, name string, style textStyle, at point) bool {
	if name == "" {
		return false
	}
	for _, dy := range []float64{0, -14, 14, -28, 28, -42, 42} {
		for _, side := range []struct {
			dx    float64
			align alignment
		}{{1, alignLeft}, {-1, alignRight}} {
			anchor := point{at.x + side.dx*(10+max(dy, -dy)/2), at.y + dy}
			end := anchor.x + side.dx*style.width(name)
			if end > marginRight || end < marginLeft+52 || !f.tryText(name, style, anchor, side.align) {
				continue
			}
			if dy != 0 {
				f.line(pen{color: gray, width: 0.5}, at, point{anchor.x - 2*side.dx, anchor.y})
			}
			return true
		}
	}
	return false
}

// drawPeak marks the peak load on a horizontal axis of ops/s.
func (v review) drawPeak(f *figure, p panel) {
	if v.peak > 0 {
		x := p.at(v.peak, 0).x
		f.line(pen{ink, 1, true}, point{x, p.top - 2}, point{x, p.bottom})
		f.obstacles = append(f.obstacles, box{x, p.top, x + 1, p.bottom})
		f.text("peak load "+text.Rate.Short(v.peak), tickStyle.withColor(ink), point{x, p.top - 9}, alignCenter)
	}
}

// drawLimit draws a labeled horizontal line.
func drawLimit(f *figure, p panel, value float64, name string) {
	y := p.at(0, value).y
	f.line(pen{red, 1.25, true}, point{p.left, y}, point{p.right, y})
	for x := p.left + 4; x < p.right; x += 40 {
		if f.tryText(name, tickStyle.withColor(red), point{x, y - 8}, alignLeft) {
			return
		}
	}
}

// loadCurves returns a metric by offered load for the compared configurations.
func (v review) loadCurves(metric func(result.LoadPoint) float64) (curves []curve) {
	for _, c := range v.compared {
		out := curve{name: c.role, color: c.color}
		if c.MaxCertainty == result.ShortRuns {
			out.name += " (estimate)"
		}
		for _, p := range c.Curve {
			if y := metric(p); isPositive(y) {
				out.points = append(out.points,
					curvePoint{cmp.Or(p.Offered, p.Rate), result.One(y), p.Verdict != result.Pass})
			}
		}
		if len(out.points) > 1 {
			curves = append(curves, out)
		}
	}
	return curves
}

// drawLoadCurves draws curves in one panel, each labeled as near to its end as there is room.
func (v review) drawLoadCurves(f *figure, curves []curve, y axis) panel {
	xs, _ := curveValues(curves)
	p := newPanel(f, 190, linearAxis([]float64{1.1 * max(slices.Max(xs), v.peak)}, 6, text.Compact.Short), y,
		"Offered load (ops/s)")
	v.drawPeak(f, p)
	for _, c := range curves {
		c.draw(f, p)
		points := c.positions(p)
		for i := range len(points) - 1 { // Keep the labels off the lines.
			from, to := points[i], points[i+1]
			for n, step := math.Ceil(math.Hypot(to.x-from.x, to.y-from.y)/4), 0.0; step <= n && n > 0; step++ {
				at := point{from.x + (to.x-from.x)*step/n, from.y + (to.y-from.y)*step/n}
				f.obstacles = append(f.obstacles, box{at.x - 2, at.y - 2, at.x + 2, at.y + 2})
			}
		}
	}
	for _, c := range curves {
		for _, at := range slices.Backward(c.positions(p)) {
			if labelPoint(f, c.name, noteStyle.withBold(true).withColor(c.color), at) {
				break
			}
		}
	}
	return p
}

func (v review) throughputChart() *Chart {
	curves := v.loadCurves(func(p result.LoadPoint) float64 { return p.Rate })
	if curves == nil || v.peak == 0 { // in a closed loop, load and throughput are the same
		return nil
	}
	var limits []string
	for _, c := range v.compared {
		if c.MaxCertainty == result.Confirmed && c.MaxThroughput > 0 {
			limits = append(limits, text.Rate.Short(c.MaxThroughput)+
				map[string]string{
					"Today":    " today",
					"Proposed": " as proposed",
					"Closest":  " with the closest option",
				}[c.role])
		}
	}
	title := "Throughput by load"
	if limits != nil {
		title = "The SLO holds up to " + strings.Join(limits, ", and ")
	}
	chart := newChart("throughput-vs-load", title,
		"Throughput in ops/s as the load increases. Hollow points miss some part of the SLO.")
	_, ys := curveValues(curves)
	v.drawLoadCurves(chart.figure, curves, linearAxis(ys, 5, text.Compact.Short))
	return chart.finish(v.source)
}

func (v review) latencyChart() *Chart {
	curves := v.loadCurves(func(p result.LoadPoint) float64 { return float64(p.P99) })
	if curves == nil {
		return nil
	}
	title := "P99 latency by load"
	last := v.compared[len(v.compared)-1]
	if last.Peak != nil && last.Peak.Run != "" && isPositive(float64(last.Peak.P99)) {
		cluster := map[string]string{
			"Today":    "today's cluster",
			"Proposed": "the proposed cluster",
			"Closest":  "the closest option",
		}[last.role]
		title = fmt.Sprintf("At the peak, %s has a P99 of %s", cluster, text.Micros.Short(float64(last.Peak.P99)))
	}
	chart := newChart("p99-vs-load", title,
		"P99 latency on a log scale as the load increases. Hollow points miss some part of the SLO. "+
			"Once a node is saturated, latency keeps growing for as long as the overload lasts.")
	_, ys := curveValues(curves)
	p := v.drawLoadCurves(chart.figure, curves, latencyAxis(append(ys, v.Target.P99Limit), 6))
	if limit := v.Target.P99Limit; limit > 0 {
		drawLimit(chart.figure, p, limit, "SLO "+text.Micros.Short(limit))
	}
	return chart.finish(v.source)
}

// failuresChart draws throughput over time for each failure of the recommended cluster.
func (v review) failuresChart() *Chart {
	c := v.compared[len(v.compared)-1]
	var tests []result.FailureTest
	var timelines []timeline
	var typical, longest float64
	for _, test := range c.Failures {
		if o := test.Outcome; o != nil && len(o.Throughput) > 0 {
			series := result.Series{Bucket: o.Bucket, Throughput: o.Throughput, Errors: o.Errors}
			t := newTimeline(strategy{Strategy: &result.Strategy{Series: series}, color: blue}, 0, maxSteps/2)
			tests, timelines = append(tests, test), append(timelines, t)
			typical, longest = max(typical, quantile(t.attemptRate, 0.75)), max(longest, o.Recovery)
		}
	}
	if tests == nil {
		return nil
	}
	title := "In the runs shown, the cluster recovers within " + text.Seconds(math.Ceil(longest))
	if slices.ContainsFunc(tests, func(t result.FailureTest) bool { return !t.Outcome.Recovers }) {
		title = "The cluster does not recover from every failure"
	}
	chart := newChart("failures", title,
		"Throughput in ops/s at the peak load. Requests that fail or hang are stacked on top in red.")
	f := chart.figure
	const tickWidth, gap = 40, 20
	width, top := (marginRight-marginLeft+gap)/float64(len(tests)), f.height+34
	for i, t := range timelines {
		left := marginLeft + float64(i)*width
		x := linearAxis([]float64{t.duration}, 6, text.Seconds)
		p := panel{
			box{left + tickWidth, top, left + width - gap, top + 130},
			x,
			linearAxis([]float64{1.15 * typical}, 4, text.Compact.Short),
		}
		f.text("Loss of "+tests[i].Name(), nameStyle.withBold(true), point{p.left, top - 26}, alignLeft)
		p.drawAxes(f, tickStyle)
		t.drawRates(f, p)
		o := tests[i].Outcome
		marks := []result.Mark{{Name: "failure", Seconds: o.At}}
		if o.Recovers {
			marks = append(marks, result.Mark{Name: "recovered", Seconds: o.At + o.Recovery})
		}
		drawEvents(f, p, marks)
		f.height = p.bottom + 16
	}
	return chart.finish(v.source)
}
