package plots

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"hotslot/internal/metric"
	"hotslot/internal/text"
	"hotslot/reports"
	"hotslot/result"
)

// goal returns a metric whose values are given by value. It has no limits.
func (r *run) goal(g reports.Goal, value func(strategy) result.Mean) reports.Goal {
	g.Readings = map[string]reports.Reading{}
	for _, s := range r.strategies {
		g.Readings[s.Name] = g.Read(s.Strategy, value(s))
	}
	return g
}

// objective returns the most important objective of the SLO whose quantity matches.
func (r *run) objective(matches func(result.Quantity) bool) (_ reports.Goal, ok bool) {
	for _, g := range r.objectives {
		if matches(g.Quantity) {
			return g, true
		}
	}
	return reports.Goal{}, false
}

// hasPeak reports whether the load of every strategy has a peak, which says more than its average.
func (r *run) hasPeak() bool {
	return !slices.ContainsFunc(r.strategies, func(s strategy) bool { return s.Peak == nil })
}

// throughput returns the throughput that the SLO names, or else that of all workloads.
func (r *run) throughput() reports.Goal {
	g := reports.Goal{
		Quantity: result.QuantityOf(metric.Throughput),
		Name:     metric.Throughput.Info().Label,
		Unit:     text.Rate,
	}
	if named, ok := r.objective(func(q result.Quantity) bool { return q.Metric == g.Quantity.Metric }); ok {
		return named
	}
	if r.hasPeak() {
		g.Name += reports.AtPeak
		return r.goal(g, func(s strategy) result.Mean { return s.Peak.Throughput })
	}
	return r.goal(g, func(s strategy) result.Mean { return s.Throughput })
}

// p99 returns the P99 that the SLO names, or else that of the workload whose latency it limits in another way,
// or else that of all workloads. It is unknown where most operations fail.
func (r *run) p99() reports.Goal {
	g := reports.Goal{
		Quantity: result.QuantityOf(metric.P99),
		Name:     metric.P99.Info().Label,
		Unit:     text.Micros,
		IsTime:   true,
	}
	if named, ok := r.objective(func(q result.Quantity) bool { return q.Metric == g.Quantity.Metric }); ok {
		return named
	}
	other, _ := r.objective(result.Quantity.IsLatency)
	if name, ok := other.Quantity.Selector["workload"]; ok {
		g.Quantity.Selector = other.Quantity.Selector
		g.Name += ofWorkload(other)
		return r.goal(g, func(s strategy) result.Mean {
			if w := s.Workload(name); w != nil && !w.Errors.MostlyFails() {
				return w.Latency.P99
			}
			return result.One(math.NaN())
		})
	}
	if r.hasPeak() {
		g.Name += reports.AtPeak
	}
	return r.goal(g, func(s strategy) result.Mean {
		if !s.HasLatency() {
			return result.One(math.NaN())
		}
		if r.hasPeak() {
			return s.Peak.P99
		}
		return s.Latency.P99
	})
}

// availability returns the goal that sums up throughput over time: an objective on errors or outages, or
// else the recovery from a fault, or else the throughput itself.
func (r *run) availability() reports.Goal {
	g, _ := r.objective(func(q result.Quantity) bool { return q.IsOutage() || q.Topic == metric.AboutErrors })
	if g.IsZero() {
		g = reports.Recovery(r.Result)
	}
	if g.IsZero() {
		g = r.throughput()
	}
	return g
}

// title says what the winner does to a metric. If there is no winner, or it makes no difference, the title
// is the name of the metric. It names no other strategy, because one that fails fast often has the best value.
func (r *run) title(g reports.Goal) string {
	now, hasNow := g.Readings[r.winner]
	was, hasWas := g.Readings[r.Strategies[r.Baseline].Name]
	if !hasNow || !hasWas || !text.Finite(now.Value.Mean+was.Value.Mean) || now.AtLeast ||
		tie(now.Value, was.Value) {
		return g.Title()
	}
	if was.Rising {
		return fmt.Sprintf("%s ends the overload, and %s is %s", r.winner, g.Name, now.Text)
	}
	verb, before := "lowers", was.Text
	if now.Value.Mean > was.Value.Mean {
		verb = "raises"
	}
	if was.AtLeast {
		before = "over " + g.Unit.Short(was.Value.Mean)
	}
	return fmt.Sprintf("%s %s %s from %s to %s", r.winner, verb, g.Name, before, now.Text)
}

// goalChart plots one value per strategy.
func (r *run) goalChart(name string, g reports.Goal) *Chart {
	showsLoad := g.Quantity.Equal(result.QuantityOf(metric.Throughput)) && r.strategies[0].SLO.Find(g.Quantity) == nil
	rows := make([]row, len(r.strategies))
	for i, s := range r.strategies {
		v := g.Readings[s.Name]
		rows[i] = row{
			name:      s.Name,
			color:     s.color,
			winner:    s.Name == r.winner,
			value:     v.Value,
			openEnded: v.Rising || v.AtLeast,
			reference: v.Limit,
			valueText: v.Text,
			note:      s.verdict(g.Quantity),
		}
		if showsLoad {
			rows[i].reference = s.offeredLoad()
		}
	}
	if g.Quantity.IsLatency() && g.IsZero() { // An axis would be empty.
		c := newChart(name, g.Title(), "Too few operations succeed to measure it.")
		drawRowText(c.figure, rows, 22)
		return c
	}
	plot, about := newBarChart(rows, g.Unit), g.Title()+" by strategy"
	if g.IsTime && !g.Quantity.IsOutage() {
		plot, about = newDotChart(rows), about+", on a log scale"
	}
	plot.referenceName = "limit"
	if showsLoad {
		plot.referenceName, about = "offered load", "Successful operations per second"
	}
	c := newChart(name, r.title(g), about+"."+r.intervalNote())
	plot.draw(c.figure)
	return c
}

// backlogChart plots the number of waiting jobs over time. It returns nil if no jobs ever wait.
func (r *run) backlogChart() *Chart {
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
	if _, highest := extent(ys); highest < 1 {
		return nil
	}
	g := r.goal(reports.Goal{Name: "the backlog of jobs", Unit: text.Compact}, func(s strategy) result.Mean {
		return result.One(final[s.Name])
	})
	c := newChart("backlog", r.title(g),
		"Jobs that wait for a consumer, in all queues. A line that keeps rising means that the consumers "+
			"do not keep up.")
	drawCurves(c.figure, curves, linearAxis(xs, 6, text.Seconds), wholeNumberAxis(ys),
		"Time since the start of the run")
	return c.finish(r.source)
}
