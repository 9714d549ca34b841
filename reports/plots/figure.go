package plots

import (
	"image/color"
	"math"
	"regexp"
	"slices"
	"sort"
	"strings"
	"unicode"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/font"
	"gonum.org/v1/plot/vg"

	xfont "golang.org/x/image/font"

	"hotslot/reports/doc"
	"hotslot/reports/palette"
	"hotslot/result"
)

// Dimensions of a figure, in points.
const (
	figureWidth = 720
	phoneWidth  = 360 // of the figures of ForPhone
	marginLeft  = 24
	marginRight = figureWidth - 24
)

var (
	white       = color.RGBA{0xff, 0xff, 0xff, 0xff}
	ink         = color.RGBA{0x1b, 0x1b, 0x19, 0xff}
	gray        = color.RGBA{0x5c, 0x5b, 0x56, 0xff}
	lightGray   = color.RGBA{0xcf, 0xcf, 0xcb, 0xff}
	gridGray    = color.RGBA{0xe6, 0xe6, 0xe3, 0xff}
	shadeGray   = color.RGBA{0xee, 0xee, 0xeb, 0xff}
	failureGray = tint(gray, 0.25)
	red         = verdictColor(result.Fail)
	blue        = verdictColor(result.Pass)
)

func verdictColor(v result.Verdict) color.RGBA { return palette.Of(v).Light }

func passColor(passes bool) color.RGBA {
	if passes {
		return blue
	}
	return red
}

// tint mixes c with white. A strength of 1 returns c, and 0 returns white.
func tint(c color.RGBA, strength float64) color.RGBA {
	mix := func(v uint8) uint8 { return 0xff - uint8(float64(0xff-v)*strength) }
	return color.RGBA{mix(c.R), mix(c.G), mix(c.B), 0xff}
}

// A textStyle is a font size in points, a weight and a color.
type textStyle struct {
	size  float64
	bold  bool
	color color.RGBA
}

var (
	titleStyle = textStyle{17, true, ink}
	aboutStyle = textStyle{11.5, false, gray}
	nameStyle  = textStyle{12, false, ink}
	noteStyle  = textStyle{11, false, gray}
	tickStyle  = textStyle{10.5, false, gray}
	smallStyle = textStyle{9.5, false, gray}
)

func (s textStyle) withColor(c color.RGBA) textStyle { s.color = c; return s }
func (s textStyle) withBold(bold bool) textStyle     { s.bold = bold; return s }

func (s textStyle) face() font.Face {
	f := font.Font{Typeface: plot.DefaultFont.Typeface, Variant: "Sans"}
	if s.bold {
		f.Weight = xfont.WeightBold
	}
	return font.DefaultCache.Lookup(f, vg.Length(s.size))
}

func (s textStyle) width(text string) float64 {
	face := s.face()
	return float64(face.Width(text))
}

// fit shortens text to at most width points. It cuts out the middle, because
// the names of related strategies usually differ at the end.
func (s textStyle) fit(text string, width float64) string {
	text = printable(text)
	if s.width(text) <= width {
		return text
	}
	runes := []rune(text)
	keep := func(n int) string { return string(runes[:n-n/2]) + "…" + string(runes[len(runes)-n/2:]) }
	tooMany := sort.Search(len(runes), func(n int) bool { return s.width(keep(n)) > width })
	return keep(max(0, tooMany-1))
}

// wrap breaks text into at most maxLines lines of at most width points.
func (s textStyle) wrap(text string, width float64, maxLines int) []string {
	var lines []string
	for word := range strings.FieldsSeq(printable(text)) {
		last := len(lines) - 1
		if last >= 0 && (len(lines) == maxLines || s.width(lines[last]+" "+word) <= width) {
			lines[last] += " " + word
		} else {
			lines = append(lines, word)
		}
	}
	for i, line := range lines {
		lines[i] = s.fit(line, width)
	}
	return lines
}

var nameParts = regexp.MustCompile(`[^- ]*[- ]?`)

// wrapName is like wrap for the name of a strategy, which it can also break after a hyphen.
func (s textStyle) wrapName(name string, width float64) (lines []string) {
	const maxLines = 3
	for _, part := range nameParts.FindAllString(printable(name), -1) {
		if last := len(lines) - 1; last >= 0 && (len(lines) == maxLines || s.width(lines[last]+part) <= width) {
			lines[last] += part
		} else {
			lines = append(lines, part)
		}
	}
	return lines
}

// printable replaces control characters, and anything else that is invalid in
// XML or changes the direction of text, with spaces.
func printable(s string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsPrint(r) {
			return r
		}
		return ' '
	}, s)
}

// A point is a position in points, measured from the top left of a figure.
type point struct{ x, y float64 }

// A box is a rectangle in the coordinates of a figure.
type box struct{ left, top, right, bottom float64 }

func (b box) overlaps(o box) bool {
	return b.left < o.right && o.left < b.right && b.top < o.bottom && o.top < b.bottom
}

// An alignment is the fraction of a label's width that lies left of its anchor.
type alignment float64

const (
	alignLeft   alignment = 0
	alignCenter alignment = 0.5
	alignRight  alignment = 1
)

type label struct {
	text   string
	style  textStyle
	bounds box
}

// A pen describes a stroke. A width of 0 fills the shape instead.
type pen struct {
	color  color.RGBA
	width  float64
	dashed bool
}

var (
	gridPen  = pen{color: gridGray, width: 0.75}
	limitPen = pen{color: ink, width: 1.25, dashed: true}
)

type shape struct {
	path vg.Path
	pen  pen
}

// A figure is a list of shapes and labels. Charts are laid out from the top
// down, so the height is known only at the end; the figure is then replayed
// onto a canvas for each output format.
type figure struct {
	width  float64
	height float64 // height of the content so far
	shapes []shape
	labels []label

	obstacles []box // areas that tryText keeps free, in addition to those of labels
}

// right returns the position of the right margin.
func (f *figure) right() float64 { return f.width - marginLeft }

// newChart starts a chart with its title and description.
func newChart(name, title, about string) *Chart {
	return newChartOfWidth(figureWidth, name, title, about)
}

func newChartOfWidth(width float64, name, title, about string) *Chart {
	c := &Chart{Name: name, Title: printable(title), About: printable(about), figure: &figure{width: width, height: 18}}
	c.figure.paragraph(title, titleStyle, 3)
	c.figure.height += 3
	c.figure.paragraph(about, aboutStyle, 3)
	c.figure.height += 12
	return c
}

// explain adds labeled lines of text below the plot.
func (c *Chart) explain(lines []doc.Line) {
	const indent, lineHeight, maxLines = 58, 15, 3
	f, style := c.figure, aboutStyle.withColor(ink)
	if len(lines) > 0 {
		f.height += 8
	}
	for _, l := range lines {
		f.height += 3
		f.text(l.Label, style.withBold(true), point{marginLeft, f.height + 8}, alignLeft)
		for _, part := range style.wrap(l.Text, f.right()-marginLeft-indent, maxLines) {
			f.text(part, style, point{marginLeft + indent, f.height + 8}, alignLeft)
			f.height += lineHeight
		}
	}
}

// finish ends a chart with its notes, and a line that says where its data comes from.
func (c *Chart) finish(source string) *Chart {
	c.explain(c.footnotes)
	c.figure.height += 10
	c.figure.paragraph(c.notes, smallStyle, 5)
	c.figure.paragraph(source, smallStyle, 2)
	c.figure.height = math.Ceil(c.figure.height + 12)
	return c
}

// paragraph adds wrapped text below the content so far.
func (f *figure) paragraph(text string, style textStyle, maxLines int) {
	lineHeight := math.Round(1.3 * style.size)
	for _, line := range style.wrap(text, f.right()-marginLeft, maxLines) {
		f.text(line, style, point{marginLeft, f.height + lineHeight/2}, alignLeft)
		f.height += lineHeight
	}
}

// newLabel centers text vertically on at, and shifts it horizontally if it
// would extend beyond the figure.
func (f *figure) newLabel(text string, style textStyle, at point, align alignment) label {
	const edge = 6
	width := style.width(text)
	left := max(edge, min(at.x-width*float64(align), f.width-edge-width))
	return label{text, style, box{left, at.y - style.size/2, left + width, at.y + style.size/2}}
}

// text adds a label for which the layout has reserved space.
func (f *figure) text(text string, style textStyle, at point, align alignment) {
	if text != "" {
		f.labels = append(f.labels, f.newLabel(text, style, at, align))
	}
}

// tryText adds a label unless it would touch another or an obstacle, and reports whether it did.
func (f *figure) tryText(text string, style textStyle, at point, align alignment) bool {
	const gap = 4
	l := f.newLabel(text, style, at, align)
	padded := box{l.bounds.left - gap, l.bounds.top, l.bounds.right + gap, l.bounds.bottom}
	for _, other := range f.labels {
		if padded.overlaps(other.bounds) {
			return false
		}
	}
	if slices.ContainsFunc(f.obstacles, padded.overlaps) {
		return false
	}
	f.labels = append(f.labels, l)
	return true
}

// vgPoint converts p to gonum's coordinates, in which y points up. Rounding
// keeps SVG files small and the same on every architecture.
func vgPoint(p point) vg.Point {
	round := func(v float64) vg.Length { return vg.Length(math.Round(v*16+1e-6) / 16) }
	return vg.Point{X: round(p.x), Y: -round(p.y)}
}

// line adds a polyline, or a filled polygon if the pen has no width.
func (f *figure) line(p pen, points ...point) {
	if len(points) < 2 {
		return
	}
	var path vg.Path
	path.Move(vgPoint(points[0]))
	for _, next := range points[1:] {
		path.Line(vgPoint(next))
	}
	if p.width == 0 {
		path.Close()
	}
	f.shapes = append(f.shapes, shape{path, p})
}

func (f *figure) rect(c color.RGBA, b box) {
	f.line(pen{color: c}, point{b.left, b.top}, point{b.right, b.top}, point{b.right, b.bottom},
		point{b.left, b.bottom})
}

func (f *figure) dot(c color.RGBA, at point, radius float64) {
	var path vg.Path
	center := vgPoint(at)
	path.Move(center.Add(vg.Point{X: vg.Length(radius)}))
	path.Arc(center, vg.Length(radius), 0, 2*math.Pi)
	path.Close()
	f.shapes = append(f.shapes, shape{path, pen{color: c}})
}

// markerShapes holds the corners of each marker, in units of its radius. The first one is a circle.
var markerShapes = [][]point{
	nil,
	{{-0.9, -0.9}, {0.9, -0.9}, {0.9, 0.9}, {-0.9, 0.9}},
	{{0, -1.4}, {1.25, 0.8}, {-1.25, 0.8}},
	{{0, -1.3}, {1.3, 0}, {0, 1.3}, {-1.3, 0}},
	{{0, 1.4}, {1.25, -0.8}, {-1.25, -0.8}},
	{{1.4, 0}, {-0.8, 1.25}, {-0.8, -1.25}},
}

// marker adds the point of the i'th curve in a panel.
func (f *figure) marker(i int, c color.RGBA, at point, radius float64) {
	var corners []point
	for _, p := range markerShapes[i%len(markerShapes)] {
		corners = append(corners, point{at.x + radius*p.x, at.y + radius*p.y})
	}
	if corners == nil {
		f.dot(c, at, radius)
	}
	f.line(pen{color: c}, corners...)
}

// errorBar adds a line with a cap at both ends. The line is horizontal or vertical.
func (f *figure) errorBar(from, to point) {
	if math.Hypot(to.x-from.x, to.y-from.y) < 2 {
		return // too short to see
	}
	p, offset := pen{color: ink, width: 1}, point{0, 3.5}
	if from.x == to.x {
		offset = point{3.5, 0}
	}
	f.line(pen{color: white, width: 2}, from, to) // keeps the line visible on a dark bar
	f.line(p, from, to)
	for _, end := range []point{from, to} {
		f.line(p, point{end.x - offset.x, end.y - offset.y}, point{end.x + offset.x, end.y + offset.y})
	}
}

// draw replays the figure onto a canvas of the same size.
func (f *figure) draw(c vg.Canvas) {
	height := vg.Length(f.height)
	c.SetColor(white)
	c.Fill(vg.Rectangle{Max: vg.Point{X: vg.Length(f.width), Y: height}}.Path())
	c.Push()
	defer c.Pop()
	c.Translate(vg.Point{Y: height})
	for _, s := range f.shapes {
		c.SetColor(s.pen.color)
		if s.pen.width == 0 {
			c.Fill(s.path)
			continue
		}
		var dashes []vg.Length
		if s.pen.dashed {
			dashes = []vg.Length{4, 3}
		}
		c.SetLineWidth(vg.Length(s.pen.width))
		c.SetLineDash(dashes, 0)
		c.Stroke(s.path)
	}
	for _, l := range f.labels {
		baseline := point{l.bounds.left, l.bounds.bottom - 0.16*l.style.size}
		c.SetColor(l.style.color)
		c.FillString(l.style.face(), vgPoint(baseline), l.text)
	}
}
