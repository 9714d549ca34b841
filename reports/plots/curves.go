package plots

import (
	"image/color"

	"hotslot/reports/text"
	"hotslot/result"
)

// A curve is one strategy's metric as a function of load or of a setting.
type curve struct {
	name, note string
	color      color.RGBA
	points     []curvePoint // in order of x
	thresholdY float64      // y of a threshold line, or 0 for none
	answer     float64      // result of a capacity search, or 0 for none
	markerX    float64      // x of a vertical line, or 0 for none
}

type curvePoint struct {
	x       float64
	y       result.Mean
	failing bool // drawn hollow
}

// curveValues returns every x and y that the axes must cover.
func curveValues(curves []curve) (xs, ys []float64) {
	for _, c := range curves {
		ys = append(ys, c.thresholdY)
		for _, p := range c.points {
			xs, ys = append(xs, p.x), append(ys, p.y.Mean, p.y.High)
		}
	}
	return xs, ys
}

// drawCurves draws a panel for each curve, on shared axes and with the other
// curves in gray. Similar strategies would hide each other in a single panel,
// and each strategy can have its own threshold.
func drawCurves(f *figure, curves []curve, x, y axis, xTitle string) {
	const tickWidth, gap, headingHeight = 46, 14, 36
	columns := min(len(curves), 3)
	if len(curves) == 4 {
		columns = 2
	}
	width := (marginRight - marginLeft + gap) / float64(columns)
	height := [...]float64{1: 230, 2: 180, 3: 120}[columns]
	for i, c := range curves {
		left, top := marginLeft+float64(i%columns)*width, f.height+headingHeight
		p := panel{box{left + tickWidth, top, left + width - gap, top + height}, x, y}
		heading := nameStyle.withBold(true)
		f.text(heading.fit(c.name, p.right-p.left), heading, point{p.left, top - 28}, alignLeft)
		f.text(noteStyle.fit(c.note, p.right-p.left), noteStyle, point{p.left, top - 13}, alignLeft)
		p.drawAxes(f, tickStyle)
		for j, other := range curves {
			if j != i && len(curves) <= 24 {
				f.line(pen{color: lightGray, width: 1}, other.positions(p)...)
			}
		}
		c.draw(f, p)
		if i+columns >= len(curves) { // the last panel of its column
			f.text(tickStyle.fit(xTitle, p.right-p.left), tickStyle, point{(p.left + p.right) / 2, p.bottom + 26}, alignCenter)
		}
		if i%columns == columns-1 || i == len(curves)-1 {
			f.height = p.bottom + 34
		}
	}
}

func (c curve) positions(p panel) []point {
	points := make([]point, len(c.points))
	for i, cp := range c.points {
		points[i] = p.at(cp.x, cp.y.Mean)
	}
	return points
}

func (c curve) draw(f *figure, p panel) {
	if c.markerX > 0 {
		x := p.at(c.markerX, 0).x
		f.line(pen{c.color, 1, true}, point{x, p.top}, point{x, p.bottom})
	}
	points := c.positions(p)
	if c.thresholdY > 0 {
		y := p.at(0, c.thresholdY).y
		f.line(pen{red, 1.25, true}, point{p.left, y}, point{p.right, y})
		// Put the label at whichever end of the line is farther above the curve.
		at, align := point{p.left + 3, y - 8}, alignLeft
		if len(points) > 0 && points[0].y < points[len(points)-1].y {
			at.x, align = p.right, alignRight
		}
		f.tryText("threshold "+text.Micros.Short(c.thresholdY), smallStyle.withColor(red), at, align)
	}
	f.line(pen{color: c.color, width: 2}, points...)
	for i, cp := range c.points {
		if hasInterval(cp.y) {
			f.errorBar(p.at(cp.x, cp.y.Low), p.at(cp.x, cp.y.High))
		}
		if cp.failing {
			f.ring(c.color, points[i], 3.25)
		} else {
			f.dot(c.color, points[i], 3)
		}
	}
}
