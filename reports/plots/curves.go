package plots

import (
	"image/color"
	"slices"

	"hotslot/reports"
	"hotslot/result"
)

const markerRadius = 4

// A curve is one strategy's metric as a function of load or of a setting.
type curve struct {
	name, note    string
	color         color.RGBA
	noDots        bool         // there are too many points, so only the last is marked
	points        []curvePoint // in order of x
	thresholdY    float64      // y of a threshold line, or 0 for none
	thresholdText string
	marker        int // index of the shape of its points; see [figure.marker]
}

type curvePoint struct {
	x       float64
	y       result.Mean
	hollow  bool
	verdict result.Verdict // if set, the point has its color rather than that of the curve
}

// judgedPoint returns a point in the color of its verdict, which is hollow unless it passes.
func judgedPoint(x float64, y result.Mean, v result.Verdict) curvePoint {
	return curvePoint{x, y, v != result.Pass, v}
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

// drawCurves draws all curves in one panel, and returns that. Color is taken by the verdicts, so each curve has its
// own marker, and a legend names them.
func drawCurves(f *figure, curves []curve, x, y axis, xTitle string) panel {
	const legendWidth, height, lineHeight = 190, 250, 14
	p := newPanel(f, marginRight-legendWidth, height, x, y, xTitle)
	at, width := point{p.right + 42, p.top + 4}, float64(legendWidth-42)
	for i, c := range curves {
		c.marker = i
		c.draw(f, p)
		f.line(c.pen(), point{at.x - 28, at.y}, point{at.x - 6, at.y})
		f.marker(i, c.color, point{at.x - 17, at.y}, markerRadius)
		for _, line := range nameStyle.wrapName(c.name, width) {
			f.text(nameStyle.fit(line, width), nameStyle, at, alignLeft)
			at.y += lineHeight
		}
		f.text(noteStyle.fit(c.note, width), noteStyle, at, alignLeft)
		at.y += lineHeight + 8
	}
	for i, c := range curves {
		if !slices.ContainsFunc(curves[:i], func(other curve) bool { return other.thresholdY == c.thresholdY }) {
			c.labelThreshold(f, p)
		}
	}
	f.height = max(f.height, at.y)
	return p
}

// pen returns the pen for the line of c. It is dashed once the markers repeat.
func (c curve) pen() pen { return pen{c.color, 1.5, c.marker >= len(markerShapes)} }

func (c curve) positions(p panel) []point {
	points := make([]point, len(c.points))
	for i, cp := range c.points {
		points[i] = p.at(cp.x, cp.y.Mean)
	}
	return points
}

func (c curve) draw(f *figure, p panel) {
	points := c.positions(p)
	if c.thresholdY > 0 {
		y := p.at(0, c.thresholdY).y
		f.line(limitPen, point{p.left, y}, point{p.right, y})
	}
	f.line(c.pen(), points...)
	for i, cp := range c.points {
		if reports.HasInterval(cp.y) {
			f.errorBar(p.at(cp.x, cp.y.Low), p.at(cp.x, cp.y.High))
		}
		fill := c.color
		if cp.verdict != "" {
			fill = verdictColor(cp.verdict)
		}
		if !c.noDots || i == len(points)-1 {
			f.marker(c.marker, fill, points[i], markerRadius)
		}
		if cp.hollow {
			f.marker(c.marker, white, points[i], markerRadius-1.5)
		}
	}
}

// labelThreshold names the threshold line of c at the first of its corners that the curve leaves free.
func (c curve) labelThreshold(f *figure, p panel) {
	if c.thresholdY <= 0 {
		return
	}
	points := c.positions(p)
	for i := 1; i < len(points); i++ {
		a, b := points[i-1], points[i]
		f.obstacles = append(f.obstacles, box{a.x, min(a.y, b.y), b.x, max(a.y, b.y)})
	}
	name, y := "limit "+c.thresholdText, p.at(0, c.thresholdY).y
	for _, dy := range []float64{-8, 9} {
		if f.tryText(name, smallStyle.withColor(ink), point{p.left + 3, y + dy}, alignLeft) ||
			f.tryText(name, smallStyle.withColor(ink), point{p.right, y + dy}, alignRight) {
			return
		}
	}
}
