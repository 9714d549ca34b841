package main

import (
	"fmt"
	"image/color"
	"maps"
	"math"
	"slices"
	"strings"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/plotter"
	"gonum.org/v1/plot/vg/draw"

	"hotslot/result"
)

// A curve holds the runs at each load, which is a share of the maximum throughput.
type curve map[float64]result.BenchRuns

func (c curve) add(load float64, runs result.BenchRuns) { c[load] = append(c[load], runs...) }

func (c curve) loads() []float64 { return slices.Sorted(maps.Keys(c)) }

// p99 returns the median P99 at a load, in milliseconds.
func (c curve) p99(load float64) float64 { return c[load].Median().P99 / 1000 }

// breakingLoad returns the load at which P99 first reaches 5 ms, interpolated on a logarithmic scale. It returns
// NaN if that is outside the curve.
func (c curve) breakingLoad() float64 {
	const limit = 5
	loads := c.loads()
	i := slices.IndexFunc(loads, func(load float64) bool { return c.p99(load) >= limit })
	if i <= 0 {
		return math.NaN()
	}
	low, high := loads[i-1], loads[i]
	return low + (high-low)*math.Log(limit/c.p99(low))/math.Log(c.p99(high)/c.p99(low))
}

// A prediction is for one scenario on one server.
type prediction struct {
	name                string
	measured, predicted curve
}

// errorAt returns the factor between the predicted and the measured P99 at a load, and whether they are close:
// within a factor of 2, or with the prediction between the measured quartiles.
func (p prediction) errorAt(load float64) (factor float64, isClose bool) {
	runs := p.measured[load]
	got, want := p.predicted[load].Median().P99, runs.Median().P99
	factor = max(got/want, want/got)
	return factor, factor <= 2 || runs.Quantile(0.25).P99 <= got && got <= runs.Quantile(0.75).P99
}

// A comparison holds the predictions of one method.
type comparison struct {
	name        string
	predictions []prediction
}

// table returns the errors of each method in Markdown.
func table(all []comparison) string {
	var b strings.Builder
	b.WriteString("| Prediction | P99 is close, up to 70% load | Worst factor, up to 70% | " +
		"Load at which `p99 < 5ms` breaks is within 15% |\n|---|--:|--:|--:|\n")
	for _, c := range all {
		var points, closePoints, closeLoads int
		worst := 1.0
		for _, p := range c.predictions {
			if math.Abs(p.predicted.breakingLoad()/p.measured.breakingLoad()-1) <= 0.15 {
				closeLoads++
			}
			for load := range p.measured {
				if load > 0.7 {
					continue
				}
				factor, isClose := p.errorAt(load)
				if isClose {
					closePoints++
				}
				points++
				worst = max(worst, factor)
			}
		}
		fmt.Fprintf(&b, "| %s | %d of %d | %.1f | %d of %d |\n",
			c.name, closePoints, points, worst, closeLoads, len(c.predictions))
	}
	return b.String()
}

// details lists the breaking load and each P99 of the simulated curves, as measured/predicted.
func details(all []comparison) string {
	var b strings.Builder
	for _, c := range all[:len(methods)] {
		fmt.Fprintf(&b, "\n%s", c.name)
		for _, p := range c.predictions {
			fmt.Fprintf(&b, "\n%-28s %.2f/%.2f", p.name, p.measured.breakingLoad(), p.predicted.breakingLoad())
			for _, load := range p.measured.loads() {
				fmt.Fprintf(&b, " %7.1f/%-5.1f", p.measured.p99(load), p.predicted.p99(load))
			}
		}
	}
	return b.String() + "\n"
}

// drawPredictions plots the simulated P99 against the measured one, at all loads.
func drawPredictions(all []comparison, file string) error {
	p := plot.New()
	p.Title.Text = "Predicted and measured P99 at 30% to 100% load. The dashed lines mark a factor of 2."
	p.X.Label.Text, p.Y.Label.Text = "measured P99 (ms)", "predicted P99 (ms)"
	p.Legend.Top, p.Legend.Left = true, true
	p.Legend.Padding, p.Title.Padding = 4, 12
	for i, c := range all[:len(methods)] {
		shape := []draw.GlyphDrawer{draw.CircleGlyph{}, draw.RingGlyph{}, draw.CrossGlyph{}}[i]
		ink := []color.RGBA{{0x5f, 0x6b, 0x76, 0xff}, {0x00, 0x72, 0xb2, 0xff}, {0xc4, 0x82, 0x00, 0xff}}[i]
		dots := &plotter.Scatter{GlyphStyle: draw.GlyphStyle{Color: ink, Radius: 3, Shape: shape}}
		for _, one := range c.predictions {
			for _, load := range one.measured.loads() {
				dots.XYs = append(dots.XYs, plotter.XY{X: one.measured.p99(load), Y: one.predicted.p99(load)})
			}
		}
		p.Add(dots)
		p.Legend.Add(c.name, dots)
	}
	for _, factor := range []float64{0.5, 2} {
		line := plotter.NewFunction(func(x float64) float64 { return factor * x })
		line.Dashes = append(line.Dashes, 3, 3)
		p.Add(line)
	}
	var ticks plot.ConstantTicks
	for _, ms := range []float64{0.3, 1, 3, 10, 30, 100, 300} {
		ticks = append(ticks, plot.Tick{Value: ms, Label: fmt.Sprint(ms)})
	}
	for _, axis := range []*plot.Axis{&p.X, &p.Y} {
		axis.Scale, axis.Tick.Marker = plot.LogScale{}, ticks
		axis.Min, axis.Max = min(p.X.Min, p.Y.Min), max(p.X.Max, p.Y.Max)
	}
	return p.Save(600, 420, file)
}
