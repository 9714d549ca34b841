package reports

import (
	"fmt"
	"html"
	"io"
	"strings"

	"hotslot/internal/text"
)

// Layout of a sequence diagram, in pixels.
const (
	svgColumn = 130 // width per actor
	svgRow    = 40  // height per step
	svgLeft   = 80  // width of the time column
	svgLetter = 8   // generous width of a letter, because the viewer chooses the font
	svgTop    = 60  // height of the title and the names of the actors
)

const svgHead = `<svg xmlns="http://www.w3.org/2000/svg" width="%d" height="%d" font-family="system-ui, ` +
	`sans-serif" font-size="13">
<rect width="100%%" height="100%%" fill="#fcfbf8"/>
<defs><marker id="head" viewBox="0 0 10 10" refX="10" refY="5" markerWidth="8" markerHeight="8" ` +
	`orient="auto"><path d="M0 1L10 5L0 9" fill="none" stroke="#1b1b19" stroke-width="1.5"/></marker></defs>
`

// TraceSVG draws stories as sequence diagrams, one below the other.
func TraceSVG(w io.Writer, stories []Story) error {
	var body strings.Builder
	width, y := 0, 0
	for _, s := range stories {
		s.draw(&body, y)
		width = max(width, s.width())
		y += svgTop + (len(s.Steps)+1)*svgRow
	}
	_, err := fmt.Fprintf(w, svgHead+"%s</svg>\n", width, y, &body)
	return err
}

// textLeft returns the left edge of the steps' descriptions, in pixels.
func (s *Story) textLeft() int { return svgLeft + len(s.Actors)*svgColumn + 10 }

// width returns the width of the diagram and its longest text, in pixels.
func (s *Story) width() int {
	letters := len(s.Name)
	for _, step := range s.Steps {
		letters = max(letters, len(step.Title))
	}
	return s.textLeft() + letters*svgLetter
}

// draw writes the diagram's elements, starting top pixels down the page.
func (s *Story) draw(b *strings.Builder, top int) {
	x := func(actor int) int { return svgLeft + actor*svgColumn + svgColumn/2 }
	write := func(x, y int, style, msg string) {
		fmt.Fprintf(b, "<text x=\"%d\" y=\"%d\" fill=\"#1b1b19\" %s>%s</text>\n",
			x, y, style, html.EscapeString(text.Clean(msg)))
	}
	write(10, top+22, `font-weight="650" font-size="15"`, s.Name)
	end := top + svgTop + len(s.Steps)*svgRow
	for i, name := range s.Actors {
		write(x(i), top+48, `font-weight="650" text-anchor="middle"`, name)
		fmt.Fprintf(b, "<path d=\"M%d %dV%d\" stroke=\"#8a8983\"/>\n", x(i), top+svgTop-4, end)
	}
	for i, step := range s.Steps {
		y := top + svgTop + i*svgRow + svgRow/2
		write(svgLeft-8, y+4, `text-anchor="end"`, step.elapsed())
		for _, at := range step.At {
			fmt.Fprintf(b, "<circle cx=\"%d\" cy=\"%d\" r=\"4.5\" fill=\"#1b1b19\"/>\n", x(at), y)
		}
		for _, a := range step.Arrows {
			fmt.Fprintf(b, "<path d=\"M%d %dL%d %d\" stroke=\"#1b1b19\" stroke-width=\"1.5\" "+
				"marker-end=\"url(#head)\"/>\n", x(a.From), y-7, x(a.To), y+9)
			if a.Label != "" {
				write((x(a.From)+x(a.To))/2, y-8, `text-anchor="middle" font-size="11"`, a.Label)
			}
		}
		write(s.textLeft(), y+4, "", step.Title)
	}
}
