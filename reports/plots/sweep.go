package plots

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"gonum.org/v1/plot"

	"hotslot/reports/text"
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

// A sweepMetric is a metric that is plotted against the swept setting.
type sweepMetric struct {
	chart, name, description string
	isLatency                bool
	format                   func(float64) string
	value                    func(strategy) result.Mean
}

var sweepMetrics = []sweepMetric{
	{"sweep-throughput", "Throughput", "Successful operations per second", false, text.Rate.Short,
		func(s strategy) result.Mean { return s.Throughput }},
	{"sweep-p99", "P99", "P99 latency on a log scale", true, text.Micros.Short,
		func(s strategy) result.Mean { return s.Latency.P99 }},
}

// sweepCharts plots throughput and P99 against the varied setting, if there is one.
func (r *run) sweepCharts() []*Chart {
	sw := r.newSweep()
	var charts []*Chart
	for _, m := range sweepMetrics {
		if c := sw.chart(m, r.intervalNote()); c != nil {
			charts = append(charts, c.finish(r.source))
		}
	}
	return charts
}

// chart plots one metric. It returns nil if the metric has no values.
func (sw sweep) chart(m sweepMetric, intervalNote string) *Chart {
	if len(sw.groups) == 0 {
		return nil
	}
	x := sw.axis()
	var curves []curve
	var title string
	largestChange := 0.0
	for _, g := range sw.groups {
		position := func(v variant) float64 { return x.ticks[slices.Index(sw.values, v.value)].Value }
		variants := slices.DeleteFunc(slices.Clone(g.variants), func(v variant) bool {
			y := m.value(v.strategy).Mean
			return !text.Finite(y) || m.isLatency && y <= 0
		})
		if len(variants) == 0 {
			continue
		}
		slices.SortStableFunc(variants, func(a, b variant) int { return cmp.Compare(position(a), position(b)) })
		c := curve{name: g.name, color: g.variants[0].color}
		for _, v := range variants {
			c.points = append(c.points, curvePoint{position(v), m.value(v.strategy), v.Diagnosis.Severe()})
		}
		if limit := variants[0].p99Limit; m.isLatency &&
			!slices.ContainsFunc(variants, func(v variant) bool { return v.p99Limit != limit }) {
			c.thresholdY = limit
		}
		byValue := func(a, b variant) int { return cmp.Compare(m.value(a.strategy).Mean, m.value(b.strategy).Mean) }
		worst, best := slices.MinFunc(variants, byValue), slices.MaxFunc(variants, byValue)
		low, high := m.value(worst.strategy).Mean, m.value(best.strategy).Mean
		from, to, verb := low, high, "rises"
		if m.isLatency {
			worst, best, from, to, verb = best, worst, high, low, "falls"
		}
		c.note = "about " + m.format((low+high)/2) + ", no clear change"
		if !tie(m.value(worst.strategy), m.value(best.strategy)) {
			c.note = fmt.Sprintf("best: %s at %s", m.format(to), best.value)
			if change := high / low; change > largestChange {
				largestChange = change
				title = fmt.Sprintf("%s %s from %s to %s as %s goes from %s to %s",
					m.name, verb, m.format(from), m.format(to), sw.path, worst.value, best.value)
				if len(sw.groups) > 1 {
					title = g.name + ": " + title
				}
			}
		}
		curves = append(curves, c)
	}
	if curves == nil {
		return nil
	}
	_, ys := curveValues(curves)
	y := linearAxis(ys, 5, text.Compact.Short)
	if m.isLatency {
		y = latencyAxis(ys, 6)
	}
	about := m.description + " for each value of " + sw.path + ". Hollow points are overloaded, have failures or miss a threshold."
	if len(curves) > 1 {
		about += " Gray lines are the other strategies."
	}
	c := newChart(m.chart, cmp.Or(title, m.name+" shows no clear change with "+sw.path), about+intervalNote)
	drawCurves(c.figure, curves, x, y, sw.path)
	return c
}
