package plots

import (
	"math"

	"gonum.org/v1/plot"

	"hotslot/internal/text"
)

// An axis maps values to positions and lists the ticks to label.
type axis struct {
	min, max float64
	scale    plot.Normalizer
	ticks    []plot.Tick
}

// position maps v to the range from start to end. Values outside the axis are
// clamped, and NaN maps to start.
func (a axis) position(v, start, end float64) float64 {
	if !(v > a.min) {
		return start
	}
	return start + (end-start)*a.scale.Normalize(a.min, a.max, min(v, a.max))
}

// extent returns the smallest and largest of the finite, positive values. Both
// are 0 if there are none.
func extent(values []float64) (lowest, highest float64) {
	for _, v := range values {
		if !isPositive(v) {
			continue
		}
		if lowest == 0 || v < lowest {
			lowest = v
		}
		highest = max(highest, v)
	}
	return lowest, highest
}

// isPositive reports whether v is finite and greater than zero.
func isPositive(v float64) bool { return v > 0 && !math.IsInf(v, 1) }

// linearAxis returns an axis from 0 to just beyond the largest value, with at
// most maxSteps intervals between its round ticks.
func linearAxis(values []float64, maxSteps int, format func(float64) string) axis {
	_, highest := extent(values)
	if highest < 1e-9 {
		highest = 1
	}
	a := axis{max: min(1.04*highest, math.MaxFloat64), scale: plot.LinearScale{}}
	step := roundStep(a.max / float64(maxSteps+1))
	for i := 0.0; i <= float64(maxSteps) && i*step <= a.max; i++ {
		a.ticks = append(a.ticks, plot.Tick{Value: i * step, Label: format(i * step)})
	}
	return a
}

// roundStep returns the smallest of 1, 2, 2.5 and 5 times a power of ten that is at least v.
func roundStep(v float64) float64 {
	decade := math.Pow10(text.Exponent(v, 3))
	for _, factor := range []float64{1, 2, 2.5, 5} {
		if factor*decade >= v {
			return factor * decade
		}
	}
	return 10 * decade
}

// latencyAxis returns a logarithmic axis for latencies, which are given in microseconds.
func latencyAxis(micros []float64, maxTicks int) axis {
	return logAxis(micros, maxTicks, text.Micros.Short)
}

// logAxis returns a logarithmic axis that covers the positive values with at most maxTicks
// ticks. It spans at least a factor of ten, so that small differences do not look large.
func logAxis(values []float64, maxTicks int, format func(float64) string) axis {
	lowest, highest := extent(values)
	if highest == 0 {
		lowest, highest = 1000, 1000
	}
	lowest, highest = min(max(lowest, 1e-3), 1e12), min(max(highest, 1e-3), 1e12)
	padding := max(1.5, math.Sqrt(10*lowest/highest))
	a := axis{min: lowest / padding, max: highest * padding, scale: plot.LogScale{}}
	if decade := math.Pow10(text.Exponent(a.min, 3)); a.min < 2.5*decade {
		a.min = min(a.min, decade) // start at a labeled tick if one is near
	}
	a.ticks = logTicks(a, format, 1, 1, 2, 5)
	for stride := 1; len(a.ticks) > maxTicks; stride++ {
		a.ticks = logTicks(a, format, stride, 1)
	}
	return a
}

// logTicks returns ticks at the given multiples of powers of ten. The exponent
// increases in steps of stride.
func logTicks(a axis, format func(float64) string, stride int, multiples ...float64) []plot.Tick {
	var ticks []plot.Tick
	first := text.Exponent(a.min, 3)
	if stride > 1 && math.Pow10(first) < a.min {
		first++
	}
	for exponent := first; math.Pow10(exponent) <= a.max; exponent += stride {
		for _, m := range multiples {
			if v := m * math.Pow10(exponent); v >= a.min && v <= a.max {
				ticks = append(ticks, plot.Tick{Value: v, Label: format(v)})
			}
		}
	}
	return ticks
}

// A panel is a plotting area with two axes.
type panel struct {
	box
	x, y axis
}

// newPanel adds a panel with its axes below the content so far. It extends from the left margin to right.
func newPanel(f *figure, right, height float64, x, y axis, xTitle string) panel {
	p := panel{box{marginLeft + 52, f.height + 14, right, f.height + 14 + height}, x, y}
	p.drawAxes(f, tickStyle)
	f.text(tickStyle.fit(xTitle, p.right-p.left), tickStyle, point{(p.left + p.right) / 2, p.bottom + 26}, alignCenter)
	f.height = p.bottom + 34
	return p
}

func (p panel) at(x, y float64) point {
	return point{p.x.position(x, p.left, p.right), p.y.position(y, p.bottom, p.top)}
}

// drawAxes draws the panel's horizontal grid lines and both sets of tick labels.
func (p panel) drawAxes(f *figure, style textStyle) {
	for _, t := range p.y.ticks {
		y := p.at(0, t.Value).y
		f.line(gridPen, point{p.left, y}, point{p.right, y})
		f.tryText(t.Label, style, point{p.left - 5, y}, alignRight)
	}
	axisPen := pen{color: lightGray, width: 1}
	f.line(axisPen, point{p.left, p.bottom}, point{p.right, p.bottom})
	for _, t := range p.x.ticks {
		x := p.at(t.Value, 0).x
		f.line(axisPen, point{x, p.bottom}, point{x, p.bottom + 3})
		f.tryText(t.Label, style, point{x, p.bottom + 11}, alignCenter)
	}
}
