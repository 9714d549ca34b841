package plots

import (
	"cmp"
	"image/color"
	"reflect"
	"slices"

	"gonum.org/v1/plot"

	"hotslot/internal/text"
	"hotslot/result"
)

// ForReview returns the chart for a capacity review, or nothing if it has no data. Its name is in [ReviewNames].
//
// The chart has a panel for each limited resource, which shows its use with and without the plan. The horizontal axis
// is the month or, without growth, the demand.
func ForReview(r *result.Review) []*Chart {
	r = result.Rounded(r)
	if len(r.Today.Trend) == 0 {
		return nil
	}
	trends := []trend{{"Today's cluster", gray, r.Today.Trend}}
	if planned := plannedTrend(r); planned != nil {
		trends = append(trends, trend{"As planned", blue, planned})
	}
	var resources []string
	for _, resource := range result.ResourcesInReview {
		if r.Today.Trend[0].Use[resource] > 0 {
			resources = append(resources, string(resource))
		}
	}
	xTitle, _, _ := trendAxis(r)
	chart := newChart("plan", text.Capitalize(text.List(resources))+" by "+text.Uncapitalize(xTitle),
		"Demand on the busiest node, as a share of what it has. Dots are simulated, and lines are estimated.")
	const above, height, below, indent = 22, 170, 48, 40
	f := chart.figure
	width := (marginRight - marginLeft) / float64(len(resources))
	for i, resource := range resources {
		left, top := marginLeft+float64(float64(i)*width), f.height+above
		drawTrends(
			f,
			box{left + indent, top, left + width - 14, top + height},
			r,
			result.NodeResource(resource),
			trends,
		)
	}
	f.height += above + height + below
	at := point{marginLeft + indent, f.height}
	for _, t := range trends {
		f.line(t.pen(), at, point{at.x + 22, at.y})
		f.text(t.name, nameStyle, point{at.x + 28, at.y}, alignLeft)
		at.x += 56 + nameStyle.width(t.name)
	}
	f.height += 6
	return []*Chart{chart.finish(source(&r.Scenario, r.Partial, r.Today.Now.Design.Version))}
}

// A trend is a line in the chart of a review.
type trend struct {
	name   string
	color  color.RGBA
	points []result.TrendPoint
}

func (t trend) pen() pen { return pen{color: t.color, width: 2} }

// drawTrends draws the panel for one resource.
func drawTrends(f *figure, area box, r *result.Review, resource result.NodeResource, trends []trend) {
	xTitle, x, xAxis := trendAxis(r)
	limit := r.Limits[resource]
	xs, ys := []float64(nil), []float64{1, limit}
	for _, t := range trends {
		for _, p := range t.points {
			xs, ys = append(xs, x(p)), append(ys, p.Use[resource])
		}
	}
	p := panel{area, xAxis(xs), linearAxis(ys, 5, text.Percent)}
	p.drawAxes(f, tickStyle)
	f.text(text.Capitalize(string(resource)), nameStyle.withBold(true), point{p.left, p.top - 13}, alignLeft)
	f.text(xTitle, tickStyle, point{(p.left + p.right) / 2, p.bottom + 26}, alignCenter)
	if limit > 0 {
		y := p.at(0, limit).y
		f.line(limitPen, point{p.left, y}, point{p.right, y})
		f.text("limit "+text.Share.Short(limit), noteStyle, point{p.right, p.top - 13}, alignRight)
	}
	for _, t := range trends {
		var line []point
		for _, tp := range t.points {
			line = append(line, p.at(x(tp), tp.Use[resource]))
		}
		f.line(t.pen(), line...)
		for i, tp := range t.points {
			fill := t.color
			if limit > 0 && tp.Use[resource] > limit {
				fill = red
			}
			if slices.Contains(tp.Measured, resource) {
				f.dot(fill, line[i], 3)
			}
		}
	}
}

// plannedTrend returns the trends of all stages of the plan, or nil if that keeps today's servers throughout.
func plannedTrend(r *result.Review) (all []result.TrendPoint) {
	if r.Plan == nil {
		return nil
	}
	isChanged := false
	for _, s := range r.Plan.Stages {
		all = append(all, s.Trend...)
		today, planned := &r.Today.Now.Design, &s.Cell.Design
		isChanged = isChanged || len(s.Changes) > 0 || !reflect.DeepEqual(today, planned)
	}
	if !isChanged {
		return nil
	}
	return all
}

// trendAxis returns the title of the horizontal axis, the position of a point on it, and the axis for some positions.
func trendAxis(r *result.Review) (title string, x func(result.TrendPoint) float64, of func([]float64) axis) {
	factors := func(xs []float64) axis { return linearAxis(xs, 5, text.Factor) }
	switch last := r.Today.Trend[len(r.Today.Trend)-1]; {
	case r.Forecast.Grows():
		return "Month", func(p result.TrendPoint) float64 { return float64(p.Month) }, monthAxis
	case last.Load == 1:
		return "Data", func(p result.TrendPoint) float64 { return p.Data }, factors
	case last.Data != 1:
		title = "Load, with up to " + text.Factor(last.Data) + " the data"
	}
	return cmp.Or(title, "Load"), func(p result.TrendPoint) float64 { return p.Load }, factors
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
