package doc

import (
	"cmp"
	"fmt"
	"io"
	"math"
	"strings"

	"hotslot/internal/text"
)

// Widths of a text report, in terminal columns.
const (
	DefaultWidth = 120
	Unwrapped    = math.MaxInt16
	labelWidth   = 13 // minimum width of the label column
)

// WriteText writes d for a terminal of the given width, or of [DefaultWidth] if width is 0.
// If color is set, it uses ANSI escape sequences.
func (d *Document) WriteText(w io.Writer, width int, color bool) error {
	p := &printer{width: cmp.Or(width, DefaultWidth), color: color}
	p.document(d)
	// Defuse the text last, because wrapping can move untrusted text to the start of a line.
	defuse := text.Defuse
	if color {
		defuse = text.DefuseColored
	}
	_, err := io.WriteString(w, defuse(p.String()))
	return err
}

// A printer builds a text report.
type printer struct {
	strings.Builder
	width int
	color bool
}

func (p *printer) document(d *Document) {
	p.header(d)
	for _, b := range d.Blocks {
		nested := b.Nested
		p.block(&b)
		if nested != nil {
			p.WriteByte('\n')
			p.document(nested)
		}
	}
}

// header writes the title and the subtitle. The aside is right-aligned next to the title,
// or goes on its own line if it does not fit.
func (p *printer) header(d *Document) {
	title, aside := text.Clean(d.Title), text.Clean(d.Aside)
	lines := []string{p.bold(title), aside}
	if between := p.width - text.Width(title) - text.Width(aside); aside != "" && between >= 2 {
		lines = []string{p.bold(title) + strings.Repeat(" ", between) + aside}
	}
	for _, line := range append(lines, text.Clean(d.Subtitle)) {
		if line != "" {
			p.WriteString(line + "\n")
		}
	}
}

// block writes b, separated from the preceding output by a blank line.
func (p *printer) block(b *Block) {
	b.Image, b.Nested = nil, nil
	if b.IsEmpty() {
		return
	}
	if p.Len() > 0 {
		p.WriteByte('\n')
	}
	if b.Heading != "" {
		p.WriteString(p.bold(text.Clean(b.Heading)) + "\n")
	}
	paint := func(s string) string { return s }
	if b.Tone == Warning {
		paint = func(s string) string { return p.paint("31", s) }
	}
	p.wrap("", b.Paragraph.joined(), paint)
	indent := p.lines(b.Lines)
	for _, item := range b.Items {
		p.wrap("- ", item.joined(), paint)
	}
	tableIndent := ""
	if b.Heading != "" || len(b.Lines) > 0 {
		tableIndent = "  "
	}
	b.Table.DropEmpty()
	b.Table.Text(&p.Builder, tableIndent, p.width, p.bold)
	if b.Code != "" && len(b.Lines) > 0 {
		p.WriteByte('\n')
	}
	for line := range strings.Lines(b.Code) {
		p.WriteString(strings.Repeat(" ", indent) + strings.TrimSuffix(line, "\n") + "\n")
	}
}

// lines writes labeled lines. It returns the column in which their text starts, or 0 if there
// are none.
func (p *printer) lines(lines []Line) (column int) {
	for _, l := range lines {
		column = max(column, labelWidth, len(l.Label)+2)
	}
	for _, l := range lines {
		if l.Text == "" {
			p.WriteByte('\n')
		}
		p.wrap(fmt.Sprintf("%-*s", column, l.Label), l.Text, func(s string) string { return s })
	}
	return column
}

// wrap writes s after a bold label, and indents the following lines by as much. It writes
// nothing if s is empty.
func (p *printer) wrap(label, s string, paint func(string) string) {
	if s == "" {
		return
	}
	for _, line := range text.Wrap(text.Clean(s), p.width-len(label)) {
		p.WriteString(p.bold(label) + paint(line) + "\n")
		label = strings.Repeat(" ", len(label))
	}
}

func (p *printer) bold(s string) string { return p.paint("1", s) }

// paint wraps s in the given ANSI style code if color is enabled.
func (p *printer) paint(code, s string) string {
	if !p.color || strings.TrimSpace(s) == "" {
		return s
	}
	return "\x1b[" + code + "m" + s + "\x1b[0m"
}

// joined returns the label and the text as one paragraph.
func (l Line) joined() string { return strings.TrimSpace(l.Label + " " + l.Text) }
