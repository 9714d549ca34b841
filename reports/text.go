package reports

import (
	"io"
	"strings"

	"hotslot/reports/text"
	"hotslot/result"
)

// A Style controls the layout of a text report.
type Style struct {
	Color   bool // use ANSI escape sequences
	Width   int  // terminal width in columns; 0 means 120
	Details bool // include the detail sections, not only the summary
	Saved   bool // the reports are also being saved, so do not suggest --out
}

const (
	defaultWidth = 120
	labelWidth   = 13 // minimum width of the label column
)

// Text writes r as a text report: the problem, the strategies that solve it, and their
// trade-offs. Unless style.Details is set, the detail sections are only listed by name.
func Text(w io.Writer, r *result.Result, style Style) error {
	r = result.Rounded(r)
	p := newPrinter(style)
	p.report(r)
	if names := detailNames(r); names != "" && !style.Details {
		hint := "Add --out DIR to save all reports, or --details to see: "
		if style.Saved {
			hint = "Open the saved report.txt, or add --details, to see: "
		}
		p.section(section{lines: []line{{"MORE", hint + names + "."}}})
	}
	if dumpText := formatDumps(r); dumpText != "" {
		p.WriteString("\n" + dumpText)
	}
	_, err := io.WriteString(w, p.String())
	return err
}

// A printer builds a text report.
type printer struct {
	strings.Builder
	style Style
}

// String returns the finished text. Every text report is sanitized here, after
// wrapping, because wrapping can move untrusted text to the start of a line.
func (p *printer) String() string {
	if p.style.Color {
		return text.DefuseColored(p.Builder.String())
	}
	return text.Defuse(p.Builder.String())
}

func newPrinter(style Style) *printer {
	if style.Width == 0 {
		style.Width = defaultWidth
	}
	return &printer{style: style}
}

// report writes the header, the summary and, if requested, the details.
func (p *printer) report(r *result.Result) {
	p.header(r)
	sections := summary(r, p.style.Details)
	if p.style.Details {
		sections = append(sections, details(r)...)
	}
	for _, s := range sections {
		p.section(s)
	}
}

// header writes the title and the model. The file name, seeds and duration are
// right-aligned next to the title, or go on their own line if they do not fit.
func (p *printer) header(r *result.Result) {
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
		p.WriteString("\n" + p.style.paint("31", partialWarning(r)) + "\n")
	}
	if about := strings.TrimSpace(r.Scenario.Description); p.style.Details && about != "" {
		for paragraph := range strings.SplitSeq(about, "\n\n") {
			p.WriteString("\n" + strings.Join(text.Wrap(text.Clean(paragraph), p.style.Width), "\n") + "\n")
		}
	}
}

// section writes a blank line followed by s. It writes nothing if s is empty.
func (p *printer) section(s section) {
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

// paint wraps t in the given ANSI style code if color is enabled.
func (s Style) paint(code, t string) string {
	if !s.Color || strings.TrimSpace(t) == "" {
		return t
	}
	return "\x1b[" + code + "m" + t + "\x1b[0m"
}
