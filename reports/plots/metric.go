package plots

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"hotslot/reports"
	"hotslot/reports/text"
	"hotslot/result"
)

// goal returns a metric whose values are given by value. It has no limits.
func (r *run) goal(id, name string, unit text.Unit, value func(strategy) result.Mean) reports.Goal {
	g := reports.Goal{ID: id, Name: name, Unit: unit, Readings: map[string]reports.Reading{}}
	for _, s := range r.strategies {
		if v := value(s); text.Finite(v.Mean) {
			g.Readings[s.Name] = reports.Reading{Value: v, Text: unit.Short(v.Mean)}
		}
	}
	return g
}

func (r *run) throughput() reports.Goal {
	return r.goal("throughput", "throughput", text.Rate, func(s strategy) result.Mean { return s.Throughput })
}

// p99 returns the P99 of all operations, for the strategies in which it is representative.
func (r *run) p99() reports.Goal {
	g := reports.Goal{ID: "p99", Name: "P99", Unit: text.Micros, IsTime: true, Readings: map[string]reports.Reading{}}
	for _, s := range r.strategies {
		if v := s.Latency.P99; isPositive(v.Mean) && s.HasLatency() {
			g.Readings[s.Name] = reports.Reading{
				Value: v,
				Text:  text.Micros.Short(v.Mean),
				Limit: reports.Limit(s.Strategy, result.Quantity{Metric: "p99"}),
			}
		}
	}
	return g
}

// title states the finding about a metric. The only strategy that it names is the winner of the
// whole comparison, which need not have the best value: a strategy that is overloaded or fails
// fast often has the lowest latency.
func (r *run) title(g reports.Goal) string {
	var known []reports.Reading
	for _, s := range r.strategies {
		if v, ok := g.Readings[s.Name]; ok && text.Finite(v.Value.Mean) {
			known = append(known, v)
		}
	}
	format := func(v reports.Reading) string {
		if v.AtLeast {
			return "over " + g.Unit.Short(v.Value.Mean)
		}
		return g.Unit.Short(v.Value.Mean)
	}
	if v, ok := g.Readings[r.winner]; ok && text.Finite(v.Value.Mean) {
		switch was, ok := g.Readings[r.baseline]; {
		case !ok || !text.Finite(was.Value.Mean) || tie(v.Value, was.Value) && v.AtLeast == was.AtLeast:
			return fmt.Sprintf("With %s, %s is %s. %s", r.winner, g.Name, format(v), r.lead)
		case v.Value.Mean < was.Value.Mean:
			return fmt.Sprintf("With %s, %s falls from %s to %s. %s", r.winner, g.Name, format(was), format(v), r.lead)
		default:
			return fmt.Sprintf("With %s, %s rises from %s to %s. %s", r.winner, g.Name, format(was), format(v), r.lead)
		}
	}
	name := g.Title()
	if len(known) == 0 {
		return name + " is unknown, because too few operations succeed"
	}
	if len(known) < len(r.strategies) {
		name += ", where known,"
	}
	byValue := func(a, b reports.Reading) int { return cmp.Compare(a.Value.Mean, b.Value.Mean) }
	lowest, highest := slices.MinFunc(known, byValue), slices.MaxFunc(known, byValue)
	switch {
	case format(lowest) == format(highest):
		return name + " is " + format(highest)
	case tie(lowest.Value, highest.Value) && lowest.AtLeast == highest.AtLeast && !highest.AtLeast:
		return name + " is about " + g.Unit.Short((lowest.Value.Mean+highest.Value.Mean)/2)
	}
	return fmt.Sprintf("%s ranges from %s to %s", name, format(lowest), format(highest))
}

// goalChart plots one value per strategy.
func (r *run) goalChart(g reports.Goal) *Chart {
	title, about := r.title(g), "The value of "+g.Name+" for each strategy"
	switch g.ID {
	case "p99":
		about = "P99 latency, without the operations that failed"
	case "recovery":
		title = r.recoveryTitle(g)
		about = "Time from the first fault until every slot is served and operations no longer fail"
	}
	plot, scale := r.goalPlot(g)
	c := newChart(g.ID, title, about+scale+"."+r.intervalNote())
	plot.draw(c.figure)
	return c.finish(r.source)
}

// goalPlot returns a row for each strategy, and a phrase that describes the scale unless it is linear.
func (r *run) goalPlot(g reports.Goal) (plot *rowChart, scale string) {
	rows := make([]row, len(r.strategies))
	for i, s := range r.strategies {
		rows[i] = row{
			name:      s.Name,
			color:     s.color,
			winner:    s.Name == r.winner,
			valueText: "no data",
		}
		rows[i].note, rows[i].alert = s.note()
		if v, ok := g.Readings[s.Name]; ok {
			rows[i].value, rows[i].valueText, rows[i].reference = v.Value, v.Text, v.Limit
		}
	}
	plot, scale = newBarChart(rows, g.Unit), ""
	if g.IsTime && g.ID != "recovery" {
		plot, scale = newDotChart(rows), ", on a log scale"
	}
	plot.referenceName, plot.referenceColor = "threshold", red
	return plot, scale
}

// recoveryTitle is like title, but says so if clients never recover.
func (r *run) recoveryTitle(g reports.Goal) string {
	var stuck []string
	for _, s := range r.strategies {
		if g.Readings[s.Name].AtLeast {
			stuck = append(stuck, s.Name)
		}
	}
	switch {
	case stuck == nil:
		return r.title(g)
	case len(stuck) == 1 && len(r.strategies) == 1:
		return "Clients have not recovered when the run ends, " + g.Unit.Short(g.Readings[stuck[0]].Value.Mean) +
			" after the fault"
	case len(stuck) == len(r.strategies):
		return "Clients have not recovered with any strategy when the run ends"
	}
	others := fmt.Sprintf("have not recovered with %d of %d strategies when the run ends",
		len(stuck), len(r.strategies))
	if v, ok := g.Readings[r.winner]; ok && !v.AtLeast {
		return fmt.Sprintf("With %s, clients recover after %s. They %s", r.winner, v.Text, others)
	}
	return "Clients " + others
}

// backlogChart plots the number of waiting jobs over time. It returns nil if no jobs ever wait.
func (r *run) backlogChart() *Chart {
	var curves []curve
	final := map[string]float64{}
	for _, s := range r.strategies {
		c := curve{name: s.Name, color: s.color, winner: s.Name == r.winner, noDots: true}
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
	if _, highest := extent(ys); highest < 1 {
		return nil
	}
	g := r.goal("backlog", "the final backlog", text.Compact, func(s strategy) result.Mean {
		return result.One(final[s.Name])
	})
	c := newChart(g.ID, r.title(g),
		"Jobs that wait for a consumer, in all queues. A line that keeps rising means that the consumers "+
			"do not keep up.")
	drawCurves(c.figure, curves, linearAxis(xs, 6, text.Seconds), wholeNumberAxis(ys),
		"Time since the start of the run")
	return c.finish(r.source)
}
