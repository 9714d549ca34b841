package plots

import (
	"image/color"
	"slices"

	"hotslot/internal/text"
	"hotslot/reports"
	"hotslot/result"
)

// A row is one strategy in a chart that is laid out like a table: the name, a
// graphic, the value and a note. Text has its own columns, so it never collides
// with the graphic.
type row struct {
	name   string
	color  color.RGBA
	winner bool // printed in bold

	value     result.Mean
	openEnded bool    // the value would be higher in a longer run
	reference float64 // position of a dashed line, or 0 for none

	valueText string
	note      string
}

// maxNameWidth is the room for the name of a strategy, in points.
const maxNameWidth = 250

// drawRowText draws the text columns below the content so far. It returns the
// area left for each row's graphic.
func drawRowText(f *figure, rows []row, rowHeight float64) []box {
	if f.width == phoneWidth {
		return drawStackedRowText(f, rows)
	}
	const gap, maxValue, maxNote = 12, 150, 190
	var nameWidth, valueWidth, noteWidth float64
	for _, r := range rows {
		style := nameStyle.withBold(r.winner)
		nameWidth = max(nameWidth, min(maxNameWidth, style.width(printable(r.name))))
		valueWidth = max(valueWidth, min(maxValue, style.width(r.valueText)))
		noteWidth = max(noteWidth, min(maxNote, noteStyle.width(printable(r.note))))
	}
	valueRight := float64(marginRight)
	if noteWidth > 0 {
		valueRight -= noteWidth + gap
	}
	areas := make([]box, len(rows))
	for i, r := range rows {
		style := nameStyle.withBold(r.winner)
		note := noteStyle.withColor(r.color)
		y := f.height + rowHeight/2
		f.text(style.fit(r.name, maxNameWidth), style, point{marginLeft, y}, alignLeft)
		f.text(style.fit(r.valueText, maxValue), style, point{valueRight, y}, alignRight)
		f.text(note.fit(r.note, maxNote), note, point{valueRight + gap, y}, alignLeft)
		areas[i] = box{marginLeft + nameWidth + gap, f.height, valueRight - valueWidth - gap, f.height + rowHeight}
		f.height += rowHeight
	}
	return areas
}

// drawStackedRowText is like drawRowText for a narrow figure. A row's name, value and note share one column.
func drawStackedRowText(f *figure, rows []row) []box {
	const textWidth, gap, lineHeight, rowHeight, markHeight = 108, 8, 14, 54, 32
	areas := make([]box, len(rows))
	for i, r := range rows {
		style, note := nameStyle.withBold(r.winner), noteStyle.withColor(r.color)
		y := f.height + rowHeight/2
		f.text(style.fit(r.name, textWidth), style, point{marginLeft, y - lineHeight}, alignLeft)
		f.text(style.fit(r.valueText, textWidth), style, point{marginLeft, y}, alignLeft)
		f.text(note.fit(r.note, textWidth), note, point{marginLeft, y + lineHeight}, alignLeft)
		areas[i] = box{marginLeft + textWidth + gap, y - markHeight/2, f.right(), y + markHeight/2}
		f.height += rowHeight
	}
	return areas
}

// A rowChart plots one value per row on a shared horizontal axis.
type rowChart struct {
	rows []row
	axis axis

	// mark draws the value of row i into its area.
	mark func(f *figure, i int, area box)

	referenceName   string // such as "offered load"
	referenceFormat func(float64) string
}

// plottedValues returns every number that the axis of a row chart must cover.
func plottedValues(rows []row) []float64 {
	var values []float64
	for _, r := range rows {
		values = append(values, r.value.Mean, r.value.High, r.reference)
	}
	return values
}

// newBarChart returns a row chart with a linear axis.
func newBarChart(rows []row, unit text.Unit) *rowChart {
	c := &rowChart{
		rows:            rows,
		axis:            linearAxis(plottedValues(rows), 4, unit.Short),
		referenceFormat: unit.Short,
	}
	c.mark = func(f *figure, i int, area box) {
		area.top, area.bottom = area.top+0.17*(area.bottom-area.top), area.bottom-0.17*(area.bottom-area.top)
		c.drawBar(f, rows[i].color, rows[i].value, area)
	}
	return c
}

// newDotChart returns a row chart of latencies. It uses dots because the length
// of a bar means nothing on a logarithmic axis.
func newDotChart(rows []row) *rowChart {
	c := &rowChart{
		rows:            rows,
		axis:            latencyAxis(plottedValues(rows), 7),
		referenceFormat: text.Micros.Short,
	}
	c.mark = func(f *figure, i int, area box) {
		if r := rows[i]; isPositive(r.value.Mean) {
			at := c.at(r.value.Mean, area)
			f.line(pen{color: tint(r.color, 0.35), width: 2}, point{area.left, at.y}, at)
			if r.openEnded {
				f.line(pen{color: r.color}, point{at.x - 5, at.y - 7}, point{at.x + 8, at.y}, point{at.x - 5, at.y + 7})
			} else {
				c.drawInterval(f, r.value, area)
				f.dot(r.color, at, 6)
			}
		}
	}
	return c
}

// at returns the position of v on the center line of area.
func (c *rowChart) at(v float64, area box) point {
	return point{c.axis.position(v, area.left, area.right), (area.top + area.bottom) / 2}
}

func (c *rowChart) drawBar(f *figure, fill color.RGBA, m result.Mean, area box) {
	if isPositive(m.Mean) {
		f.rect(fill, box{area.left, area.top, c.at(m.Mean, area).x, area.bottom})
	}
	c.drawInterval(f, m, area)
}

func (c *rowChart) drawInterval(f *figure, m result.Mean, area box) {
	if reports.HasInterval(m) {
		f.errorBar(c.at(m.Low, area), c.at(m.High, area))
	}
}

// draw adds the chart below the content so far. It needs at least one row.
func (c *rowChart) draw(f *figure) {
	rowHeight := 28.0
	if len(c.rows) > 12 {
		rowHeight = 22
	}
	if slices.ContainsFunc(c.rows, func(r row) bool { return isPositive(r.reference) }) {
		f.height += 14 // leave room for the label of the reference line
	}
	areas := drawRowText(f, c.rows, rowHeight)
	for _, t := range c.axis.ticks {
		x := c.at(t.Value, areas[0]).x
		f.line(gridPen, point{x, areas[0].top}, point{x, f.height + 3})
		f.tryText(t.Label, tickStyle, point{x, f.height + 12}, alignCenter)
	}
	for i, area := range areas {
		c.mark(f, i, area)
	}
	c.drawReferences(f, areas)
	f.height += 20
}

// drawRow draws row i by itself, with its own axis and limit.
func (c *rowChart) drawRow(f *figure, i int, area box) {
	panel{box: area, x: c.axis}.drawAxes(f, smallStyle)
	c.mark(f, i, area)
	if limit := c.rows[i].reference; isPositive(limit) {
		x := c.at(limit, area).x
		f.line(limitPen, point{x, area.top}, point{x, area.bottom})
		f.tryText("limit "+c.referenceFormat(limit), smallStyle.withColor(ink), point{x, area.top - 8}, alignCenter)
	}
}

// drawReferences draws a dashed line across each run of rows that share a
// reference value. Rows without one are not crossed.
func (c *rowChart) drawReferences(f *figure, areas []box) {
	style := tickStyle.withColor(ink)
	for first, end := 0, 1; first < len(c.rows); first, end = end, end+1 {
		r := c.rows[first]
		for end < len(c.rows) && reports.WithinFraction(c.rows[end].reference, r.reference, 0.005) {
			end++
		}
		if !isPositive(r.reference) {
			continue
		}
		at := c.at(r.reference, areas[first])
		f.line(limitPen, point{at.x, areas[first].top}, point{at.x, areas[end-1].bottom})

		// A line that starts further down is labeled in its own row if there is room.
		name := c.referenceName + " " + c.referenceFormat(r.reference)
		rowIsClear := max(r.value.Mean, r.value.High) < r.reference && at.x+8+style.width(name) < areas[first].right
		if first > 0 && rowIsClear {
			f.tryText(name, style, point{at.x + 8, at.y}, alignLeft)
		} else {
			f.tryText(name, style, point{at.x, areas[0].top - 9}, alignCenter)
		}
	}
}

// markWinners marks the rows that tie for the best positive value and returns their names
// with that value.
func markWinners(rows []row, lowerIsBetter bool) (names []string, best float64) {
	var candidates []*row
	var leader result.Mean
	for i := range rows {
		v := rows[i].value
		if !isPositive(v.Mean) {
			continue
		}
		if candidates == nil || v.Mean < leader.Mean == lowerIsBetter {
			leader = v
		}
		candidates = append(candidates, &rows[i])
	}
	for _, r := range candidates {
		if reports.Tie(r.value, leader) {
			r.winner = true
			names = append(names, r.name)
		}
	}
	return names, leader.Mean
}
