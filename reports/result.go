package reports

import (
	"io"
	"strings"

	"hotslot/internal/text"
	"hotslot/reports/doc"
	"hotslot/result"
)

// A Style controls the content and the layout of a report.
type Style struct {
	Color   bool   // use ANSI escape sequences
	Width   int    // terminal width in columns; 0 means 120
	Details bool   // include the detail sections, not only the summary
	Page    string // where the HTML report is saved, or "" if it is not
}

// Write writes d as text in this style.
func (s Style) Write(w io.Writer, d *doc.Document) error { return d.WriteText(w, s.Width, s.Color) }

// Text writes r as a text report: the problem, the strategies that meet the SLO, and their
// trade-offs. The detail sections follow if style.Details is set.
func Text(w io.Writer, r *result.Result, style Style) error {
	r = result.Rounded(r)
	d := Result(r, style.Details)
	hint := "Add --out DIR for charts, or --details for more."
	if style.Page != "" {
		hint = "Charts and details: " + style.Page
	} else if style.Details {
		hint = ""
	}
	d.Add(doc.Paragraph("", strings.TrimSpace(tally(r)+" "+hint)))
	d.Add(doc.Block{Code: formatDumps(r)})
	return style.Write(w, d)
}

// Markdown writes r as a pull request comment. It starts with pass or fail.
// The rest is the content of [Text], with the details in collapsed sections.
func Markdown(w io.Writer, r *result.Result) error { return Result(r, true).WriteMarkdown(w) }

// Result returns the report on r: the summary and, if withDetails is set, the scenario's
// description and the detail sections.
func Result(r *result.Result, withDetails bool) *doc.Document {
	r = result.Rounded(r)
	d := &doc.Document{Status: runStatus(r), Title: title(r), Aside: provenance(r), Subtitle: model(r)}
	d.Add(doc.Block{Paragraph: doc.Line{Text: partialWarning(r)}, Tone: doc.Warning})
	if !withDetails {
		d.Add(summary(r, false)...)
		return d
	}
	for paragraph := range strings.SplitSeq(r.Scenario.Description, "\n\n") {
		d.Add(doc.Block{Paragraph: doc.Line{Text: paragraph}, TextOnly: true})
	}
	d.Add(summary(r, true)...)
	for _, b := range details(r) {
		b.Folded = true
		d.Add(b)
	}
	return d
}

// Batch returns one report on several results: a summary table, whose first row is the
// header, and in Markdown the report on each result. A report is collapsed unless it is
// partial or did not pass.
func Batch(summary [][]string, results []*result.Result) *doc.Document {
	d := &doc.Document{Status: runStatus(results...), Blocks: []doc.Block{{Table: text.NewTable(summary)}}}
	if missing := len(summary) - 1 - len(results); missing > 0 {
		d.Status = "Failed: " + text.Plural(missing, "scenario") + " did not run"
	}
	for _, r := range results {
		open := r.Partial || r.Outcome() != result.Pass
		d.Add(doc.Block{Name: r.Scenario.File, Folded: true, Open: open, Nested: Result(r, true)})
	}
	return d
}

// line returns a sentence with a label, such as PROBLEM or RESULT.
func line(label, text string) doc.Line { return doc.Line{Label: label, Text: text} }
