package plots

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"gonum.org/v1/plot"

	"hotslot/internal/metric"
	"hotslot/internal/text"
	"hotslot/reports"
	"hotslot/result"
)

// A sweep arranges the variants that a [vary] table generates along one setting.
type sweep struct {
	path   string   // the setting on the x axis
	values []string // its values, in the order of the file
	groups []sweepGroup
}

// A sweepGroup holds variants that differ only in the swept setting.
type sweepGroup struct {
	name     string
	variants []variant
}

type variant struct {
	strategy
	value string
}

// newSweep groups the strategies along the varied setting with the most values.
// The sweep has no groups if no setting has at least two.
func (r *run) newSweep() sweep {
	declared := map[string]result.Declaration{}
	for _, d := range r.Scenario.Strategies {
		declared[d.Name] = d
	}
	var sw sweep
	values := map[string][]string{}
	for _, s := range r.strategies {
		for _, v := range declared[s.Name].Varied {
			if !slices.Contains(values[v.Path], v.Value) {
				values[v.Path] = append(values[v.Path], v.Value)
			}
			if len(values[v.Path]) > max(1, len(sw.values)) {
				sw.path, sw.values = v.Path, values[v.Path]
			}
		}
	}
	for _, s := range r.strategies {
		d := declared[s.Name]
		at := slices.IndexFunc(d.Varied, func(v result.Setting) bool { return v.Path == sw.path })
		if at < 0 {
			continue
		}
		name := d.VariantOf
		for _, v := range d.Varied {
			if v.Path != sw.path {
				name += ", " + lastKey(v.Path) + " " + v.Value
			}
		}
		i := slices.IndexFunc(sw.groups, func(g sweepGroup) bool { return g.name == name })
		if i < 0 {
			i, sw.groups = len(sw.groups), append(sw.groups, sweepGroup{name: name})
		}
		sw.groups[i].variants = append(sw.groups[i].variants, variant{s, d.Varied[at].Value})
	}
	return sw
}

// lastKey returns the last component of a dotted path.
func lastKey(path string) string { return path[strings.LastIndexByte(path, '.')+1:] }

// axis returns an x axis with a tick for each value, in the order of sw.values.
// Numbers are placed to scale unless their labels would crowd together; other
// values are evenly spaced.
func (sw sweep) axis() axis {
	positions := make([]float64, len(sw.values))
	toScale := true
	for i, v := range sw.values {
		n, err := strconv.ParseFloat(v, 64)
		positions[i], toScale = n, toScale && err == nil && text.Finite(n)
	}
	sorted := slices.Sorted(slices.Values(positions))
	for i := 1; i < len(sorted); i++ {
		toScale = toScale && sorted[i]-sorted[i-1] > 0.08*(sorted[len(sorted)-1]-sorted[0])
	}
	a := axis{scale: plot.LinearScale{}}
	for i, v := range sw.values {
		if !toScale {
			positions[i] = float64(i)
		}
		a.ticks = append(a.ticks, plot.Tick{Value: positions[i], Label: tickStyle.fit(v, 70)})
	}
	padding := 0.08 * (slices.Max(positions) - slices.Min(positions))
	a.min, a.max = slices.Min(positions)-padding, slices.Max(positions)+padding
	return a
}

// sweepCharts plots the first goal, throughput and P99 against the varied setting, if there is one.
func (r *run) sweepCharts() (charts []*Chart) {
	sw := r.newSweep()
	if len(sw.groups) == 0 || !r.hasWorkload() {
		return nil
	}
	throughput, p99 := reports.Throughput(r.Result), reports.P99(r.Result)
	if goals := reports.Goals(r.Result); len(goals) > 0 && !goals[0].Quantity.Equal(p99.Quantity) {
		charts = append(charts, r.sweepChart("sweep-goal", sw, goals[0]))
	}
	return append(charts, r.sweepChart("sweep-throughput", sw, throughput), r.sweepChart("sweep-p99", sw, p99))
}

// sweepChart plots one metric. It returns nil if the setting makes no clear difference to it.
func (r *run) sweepChart(name string, sw sweep, g reports.Goal) *Chart {
	x := sw.axis()
	position := func(v variant) float64 { return x.ticks[slices.Index(sw.values, v.value)].Value }
	var curves []curve
	var title string
	var largestChange float64
	for _, group := range sw.groups {
		variants := slices.DeleteFunc(slices.Clone(group.variants), func(v variant) bool {
			y, ok := g.Readings[v.Name]
			return !ok || !text.Finite(y.Value.Mean)
		})
		if len(variants) == 0 {
			continue
		}
		slices.SortStableFunc(variants, func(a, b variant) int { return cmp.Compare(position(a), position(b)) })
		limit := g.Readings[variants[0].Name].Limit
		c := curve{
			name:          group.name,
			color:         gray,
			thresholdY:    limit,
			thresholdText: g.Unit.Short(limit),
		}
		for _, v := range variants {
			c.points = append(c.points, judgedPoint(position(v), g.Readings[v.Name].Value, v.SLO.Verdict))
			if g.Readings[v.Name].Limit != limit {
				c.thresholdY = 0
			}
		}
		var finding string
		var change float64
		c.note, finding, change = sw.trend(g, variants)
		if change > largestChange {
			title, largestChange = g.Title()+" "+finding, change
			if len(sw.groups) > 1 {
				title = "With " + group.name + ", " + g.Name + " " + finding
			}
		}
		curves = append(curves, c)
	}
	if largestChange == 0 {
		return nil
	}
	_, ys := curveValues(curves)
	y := linearAxis(ys, 5, g.Unit.Short)
	if g.IsTime {
		y = latencyAxis(ys, 6)
	} else if g.Quantity.Metric == metric.Throughput {
		y = linearAxis(ys, 5, text.Compact.Short)
	}
	c := r.newChart(name, title, " Hollow points do not meet the SLO."+r.intervalNote())
	drawCurves(c.figure, curves, x, y, sw.path)
	return c.finish(r.source)
}

// trend describes how a metric changes over variants, which are in the order of the axis. It
// returns a short note, the predicate of a sentence, and the size of the change from 0 to 1.
func (sw sweep) trend(g reports.Goal, variants []variant) (note, finding string, change float64) {
	value := func(v variant) result.Mean { return g.Readings[v.Name].Value }
	byValue := func(a, b variant) int { return cmp.Compare(value(a).Mean, value(b).Mean) }
	from := slices.MinFunc(variants, byValue)
	to := slices.MaxFunc(variants, byValue)
	verb := "rises"
	low, high := value(from).Mean, value(to).Mean
	if reports.Tie(value(from), value(to)) {
		return "about " + g.Unit.Short((low+high)/2), "", 0
	}
	if slices.Index(variants, from) > slices.Index(variants, to) {
		from, to, verb = to, from, "falls"
	}
	format := func(v variant) string {
		if reading := g.Readings[v.Name]; reading.Rising || reading.AtLeast {
			return "over " + g.Unit.Short(value(v).Mean)
		}
		return text.About(g.Readings[v.Name].IsProjected, g.Unit.Short(value(v).Mean))
	}
	note = fmt.Sprintf("from %s to %s", format(from), format(to))
	return note, fmt.Sprintf("%s %s as %s goes from %s to %s", verb, note, sw.path, from.value, to.value), 1 - low/high
}
