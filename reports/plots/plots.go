// Package plots draws the charts that compare strategies, as SVG and PNG.
//
// [ForResult], [ForCapacity], [ForAdvice], [ForReview] and [ForChanges] choose and
// lay out the charts for a report, and [Render] encodes them. Each chart's title
// states its finding, and names no winner other than the one that the text report names.
// Strategies are labeled directly. Blue means that one meets its limits, and red that it misses them.
//
// Package reports must not import this package, because gonum/plot and its
// fonts would nearly double the size of the browser engine.
package plots

import (
	"bytes"
	"errors"
	"fmt"
	"html"
	"image/png"
	"strings"
	"sync"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/vgimg"
	"gonum.org/v1/plot/vg/vgsvg"

	"hotslot/internal/metric"
	"hotslot/internal/text"
	"hotslot/reports/doc"
)

// A Chart is a chart that has been laid out and is ready to be rendered.
type Chart struct {
	Name  string // file name without an extension, such as "throughput"
	Title string // the finding, as one sentence without a period
	About string // the subtitle, in full sentences

	figure    *figure
	footnotes []doc.Line // see [reports.Footnotes]
	notes     string     // how to read the marks, in sentences that each follow a space
}

// Alt returns a description for readers who cannot see the chart.
func (c *Chart) Alt() string { return c.Title + ". " + c.About + c.notes }

// Image returns the chart for a document that refers to its file with the given extension,
// ".png" or ".svg".
func (c *Chart) Image(ext string) *doc.Image {
	return &doc.Image{File: c.Name + ext, Alt: c.Alt(), SVG: c.SVG}
}

// The names that the charts for each kind of report can have. They let callers
// check an output directory for conflicts before they simulate anything.
var (
	ResultNames = []string{"throughput", "p99", "goal", "backlog", "cpu", "bandwidth",
		"sweep-goal", "sweep-throughput", "sweep-p99"}
	CapacityNames = []string{"max-throughput", "p99-vs-load", "required", "p99-vs-setting"}
	ReviewNames   = []string{"plan"}
	BenchNames    = []string{"throughput-vs-load", "p99-vs-load"}
	// A comparison adds a chart for each metric that changes.
	ChangesNames = metric.Names([]metric.ID{metric.Throughput, metric.P99})
)

// A File is an encoded chart.
type File struct {
	Name string // the chart's name followed by ".svg" or ".png"
	Data []byte
}

// Render encodes the charts concurrently. It returns an SVG and a PNG file for
// each chart, in the order of the charts.
func Render(charts []*Chart) ([]File, error) {
	files := make([]File, 2*len(charts))
	errs := make([]error, len(files))
	var wg sync.WaitGroup
	encode := func(i int, name string, encoder func() ([]byte, error)) {
		wg.Go(func() {
			data, err := encoder()
			if err != nil {
				errs[i] = fmt.Errorf("drawing %s: %w", name, err)
			}
			files[i] = File{name, data}
		})
	}
	for i, c := range charts {
		encode(2*i, c.Name+".svg", c.SVG)
		encode(2*i+1, c.Name+".png", c.PNG)
	}
	wg.Wait()
	return files, errors.Join(errs...)
}

// PNG encodes the chart at twice its nominal resolution, for print and for
// high-density screens.
func (c *Chart) PNG() ([]byte, error) {
	size := vgimg.UseWH(vg.Length(c.figure.width), vg.Length(c.figure.height))
	canvas := vgimg.NewWith(size, vgimg.UseDPI(2*72))
	c.figure.draw(canvas)
	var b bytes.Buffer
	encoder := png.Encoder{CompressionLevel: png.BestSpeed}
	err := encoder.Encode(&b, canvas.Image())
	return b.Bytes(), err
}

// SVG encodes the chart with selectable text and an opaque background, which
// keeps it readable on dark pages.
func (c *Chart) SVG() ([]byte, error) {
	canvas := vgsvg.New(vg.Length(c.figure.width), vg.Length(c.figure.height))
	c.figure.draw(canvas)
	var b bytes.Buffer
	if _, err := canvas.WriteTo(&b); err != nil {
		return nil, err
	}
	// Arial and Helvetica have the same metrics as Liberation Sans. Where all
	// three are missing, textLength keeps a wider font within the layout.
	const family = "font-family:Liberation Sans"
	svg := strings.ReplaceAll(b.String(), family+";", family+",Arial,Helvetica,sans-serif;")
	parts := strings.Split(svg, "<text ") // one per label; "<" within a label is escaped
	for i, l := range c.figure.labels {
		parts[i+1] = fmt.Sprintf(`textLength="%.1f" lengthAdjust="spacingAndGlyphs" %s`,
			l.style.width(l.text), parts[i+1])
	}
	title := "<title>" + html.EscapeString(c.Alt()) + "</title>\n"
	svg = strings.Replace(strings.Join(parts, "<text "), "<g ", title+"<g ", 1)
	return []byte(text.Defuse(svg)), nil
}
