package plots

import (
	"cmp"
	"math"

	"hotslot/internal/metric"
	"hotslot/internal/text"
	"hotslot/reports"
	"hotslot/result"
)

// availability returns the goal that sums up throughput over time: an objective on errors or outages, or
// else the recovery from a fault, or else the throughput itself.
func (r *run) availability() reports.Goal {
	g, _ := reports.FindObjective(r.Result, func(q result.Quantity) bool {
		return q.IsOutage() || q.Topic == metric.AboutErrors
	})
	if g.IsZero() {
		g = reports.Recovery(r.Result)
	}
	if g.IsZero() {
		g = reports.Throughput(r.Result)
	}
	return g
}

// goalChart plots one value per strategy.
func (r *run) goalChart(name string, g reports.Goal) *Chart {
	comparison := reports.Compare(r.Result, g)
	var rows []row
	for i, s := range comparison.Rows {
		rows = append(rows, row{
			name:      s.Name,
			color:     verdictColor(s.Verdict),
			winner:    s.Name == r.winner,
			value:     s.Value,
			openEnded: s.OpenEnded,
			reference: s.Reference,
			valueText: s.Text,
			note:      s.Note + r.strategies[i].marks,
		})
	}
	if g.Quantity.IsLatency() && g.IsZero() { // An axis would be empty.
		c := r.newChart(name, comparison.Finding, "")
		c.footnotes = r.footnotes
		drawRowText(c.figure, rows, 22)
		return c
	}
	footnotes := r.footnotes
	if reports.IsUniform(r.Result, g) {
		rows, footnotes = rows[:1], nil
		rows[0].name, rows[0].color, rows[0].note = r.allStrategies(), gray, ""
	}
	plot, notes := newBarChart(rows, g.Unit), r.intervalNote()
	if comparison.Log {
		plot, notes = newDotChart(rows), " The scale is logarithmic."+notes
	}
	if comparison.Note != "" {
		notes = " " + comparison.Note + notes
	}
	plot.referenceName = comparison.Reference
	c := r.newChart(name, comparison.Finding, notes)
	c.footnotes = footnotes
	plot.draw(c.figure)
	return c
}

// backlogChart plots the number of waiting jobs over time. It returns nil if jobs never pile up.
func (r *run) backlogChart() *Chart {
	const minBacklog = 100
	var curves []curve
	final := map[string]float64{}
	for _, s := range r.strategies {
		c := curve{name: s.Name, color: s.color, noDots: true}
		for _, w := range s.Workloads {
			for i, jobs := range cmp.Or(w.Queue, new(result.Queue)).Depths {
				if i == len(c.points) {
					c.points = append(c.points, curvePoint{
						x: (r.Warmup + r.Duration) * float64(i+1) / float64(len(w.Queue.Depths)),
					})
				}
				c.points[i].y.Mean += jobs
			}
		}
		if c.points != nil {
			final[s.Name] = math.Round(c.points[len(c.points)-1].y.Mean)
			c.note = text.Plural(int(final[s.Name]), "job") + " at the end"
			curves = append(curves, c)
		}
	}
	xs, ys := curveValues(curves)
	if _, highest := extent(ys); highest < minBacklog {
		return nil
	}
	g := reports.Goal{
		Name: "the backlog of jobs",
		Unit: text.Compact,
	}.Measure(
		r.Result,
		func(s *result.Strategy) result.Mean {
			return result.One(final[s.Name])
		},
	)
	c := r.newChart("backlog", reports.Finding(r.Result, g),
		" The lines count the jobs that wait for a consumer, in all queues. "+reports.SeriesNote(r.Result))
	drawCurves(c.figure, curves, linearAxis(xs, 6, text.Seconds), wholeNumberAxis(ys),
		"Time since the start of the run")
	return c.finish(r.source)
}
