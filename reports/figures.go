package reports

import (
	"fmt"
	"net/url"
	"strings"

	"hotslot/reports/text"
)

// A Figure is an image file in the same directory as a Markdown report.
type Figure struct {
	File string // file name, such as "throughput.png"
	Alt  string // description for readers who cannot see the image
}

// InsertFigures returns a Markdown report with the figures embedded after its
// summary: before the first collapsed section, or at the end if there is none.
func InsertFigures(markdown string, figures []Figure) string {
	end := strings.Index(markdown, "\n<details>")
	if end < 0 {
		end = len(markdown)
	}
	var b strings.Builder
	b.WriteString(markdown[:end])
	for _, f := range figures {
		fmt.Fprintf(&b, "\n![%s](%s)\n", text.Escape(f.Alt), url.PathEscape(f.File))
	}
	b.WriteString(markdown[end:])
	return b.String()
}
