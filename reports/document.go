package reports

import (
	"fmt"
	"io"
	"strings"

	"hotslot/reports/text"
)

// A document is what the reports of a search and of a comparison consist of.
type document struct {
	title, about string // a line each
	sections     []section
}

// text writes the document for people.
func (d document) text(w io.Writer, style Style) error {
	p := newPage(style)
	p.WriteString(p.style.bold(text.Clean(d.title)) + "\n" + text.Clean(d.about) + "\n")
	for _, s := range d.sections {
		p.section(s)
	}
	_, err := io.WriteString(w, p.String())
	return err
}

// markdown writes the document as the comment of a pull request.
func (d document) markdown(w io.Writer) error {
	var b strings.Builder
	fmt.Fprintf(&b, "## %s\n\n%s\n", text.Escape(d.title), text.Escape(d.about))
	for _, s := range d.sections {
		s.markdown(&b)
	}
	_, err := io.WriteString(w, b.String())
	return err
}
