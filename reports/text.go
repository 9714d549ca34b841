package reports

import (
	"io"
	"strings"

	"hotslot/reports/text"
	"hotslot/result"
)

// A Style is how a text is laid out.
type Style struct {
	Color   bool // with the escape sequences of a terminal
	Width   int  // in columns; 0 means 120
	Details bool // all there is, not only the first screen
}

const (
	defaultWidth = 120
	labelWidth   = 13 // of PROBLEM, WORKS, THRESHOLDS
)

// Text writes a result for people: what is wrong, what solves it, and what that costs. Details follow if the style
// wants them; else the last line names them.
func Text(w io.Writer, r *result.Result, style Style) error {
	r = result.Rounded(r)
	p := newPage(style)
	p.report(r)
	if names := detailNames(r); names != "" && !style.Details {
		p.section(section{lines: []line{{"MORE", "Add --out DIR to save all reports, or --details to see: " + names + "."}}})
	}
	if told := dumps(r); told != "" {
		p.WriteString("\n" + told)
	}
	_, err := io.WriteString(w, p.String())
	return err
}

// A page is a text in the making.
type page struct {
	strings.Builder
	style Style
}

// String returns the finished text. Every text report passes through here, which
// makes it safe to print even where wrapping moved a name to the start of a line.
func (p *page) String() string {
	if p.style.Color {
		return text.DefuseColored(p.Builder.String())
	}
	return text.Defuse(p.Builder.String())
}

func newPage(style Style) *page {
	if style.Width == 0 {
		style.Width = defaultWidth
	}
	return &page{style: style}
}

// report writes the first screen, and the details if the style wants them.
func (p *page) report(r *result.Result) {
	p.header(r)
	sections := summary(r, p.style.Details)
	if p.style.Details {
		sections = append(sections, details(r)...)
	}
	for _, s := range sections {
		p.section(s)
	}
}

// header writes the title at the left and file, runs and duration at the right, or below if they do not fit; then the
// model.
func (p *page) header(r *result.Result) {
	title, from := text.Clean(title(r)), text.Clean(provenance(r))
	separator := "\n"
	if between := p.style.Width - text.Width(title) - text.Width(from); between >= 2 {
		separator = strings.Repeat(" ", between)
	}
	p.WriteString(p.style.bold(title) + separator + from + "\n")
	if m := model(r); m != "" {
		p.WriteString(text.Clean(m) + "\n")
	}
	if r.Partial {
		p.WriteString("\n" + p.style.paint("31", partial(r)) + "\n")
	}
	if about := strings.TrimSpace(r.Scenario.About); p.style.Details && about != "" {
		for paragraph := range strings.SplitSeq(about, "\n\n") {
			p.WriteString("\n" + strings.Join(text.Wrap(text.Clean(paragraph), p.style.Width), "\n") + "\n")
		}
	}
}

// section writes a section after an empty line, if it holds anything.
func (p *page) section(s section) {
	if len(s.lines)+len(s.table.Rows) == 0 {
		return
	}
	p.WriteByte('\n')
	width := labelWidth
	for _, l := range s.lines {
		width = max(width, len(l.label)+2)
	}
	for _, l := range s.lines {
		if l.text == "" {
			p.WriteByte('\n')
			continue
		}
		label := l.label + strings.Repeat(" ", width-len(l.label))
		for _, t := range text.Wrap(text.Clean(l.text), p.style.Width-width) {
			p.WriteString(p.style.bold(label) + t + "\n")
			label = strings.Repeat(" ", width)
		}
	}
	indent := ""
	if len(s.lines) > 0 {
		indent = "  "
	}
	s.table.DropEmpty()
	s.table.Text(&p.Builder, indent, p.style.Width, p.style.bold)
}

func (s Style) bold(t string) string { return s.paint("1", t) }

// paint puts a text between an escape sequence of a terminal and its end.
func (s Style) paint(code, t string) string {
	if !s.Color || strings.TrimSpace(t) == "" {
		return t
	}
	return "\x1b[" + code + "m" + t + "\x1b[0m"
}
