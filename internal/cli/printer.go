package cli

import (
	"bytes"
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"hotslot/internal/text"
	"hotslot/reports"
	"hotslot/reports/doc"
	"hotslot/reports/page"
	"hotslot/result"
)

// Output formats.
const (
	textFormat     = "text"
	jsonFormat     = "json"
	markdownFormat = "markdown"
	csvFormat      = "csv"
	junitFormat    = "junit"
	htmlFormat     = "html"
	githubFormat   = "github"
)

var formats = []string{textFormat, jsonFormat, markdownFormat, csvFormat, junitFormat, htmlFormat, githubFormat}

// answerFormats are the output formats of capacity, advise and compare.
var answerFormats = []string{textFormat, jsonFormat, markdownFormat, htmlFormat}

// A printer prints the results of one or more scenarios in one format. Text is
// printed as each result arrives. Formats that combine all results into one document
// are printed by finish.
type printer struct {
	w      io.Writer
	format string
	style  reports.Style
	files  []string
	dumps  bool         // print only the output of --dump
	engine *page.Engine // simulator for HTML reports; may be nil

	statuses []exitStatus     // exit status of each file added so far
	results  []*result.Result // result of each of those files, or nil
	printed  bool             // whether anything has been printed yet
}

// add records the outcome of the next file. The result may be nil.
func (p *printer) add(r *result.Result, end exitStatus) error {
	p.statuses, p.results = append(p.statuses, end), append(p.results, r)
	switch {
	case r == nil:
		return nil
	case p.dumps && p.format == textFormat:
		return p.print(p.rule(), func(w io.Writer) error { return reports.Dumps(w, r) })
	case p.format == textFormat:
		return p.print(p.rule(), func(w io.Writer) error { return reports.Text(w, r, p.style) })
	case p.format == markdownFormat && len(p.files) == 1:
		return p.print("", func(w io.Writer) error { return reports.Markdown(w, r) })
	case p.format == githubFormat:
		return reports.GitHub(p.w, p.files[len(p.results)-1], r)
	case p.format == htmlFormat:
		return page.Report(p.w, r, p.engine)
	}
	return nil
}

// finish prints the output that depends on all results.
func (p *printer) finish() error {
	results := slices.DeleteFunc(slices.Clone(p.results), func(r *result.Result) bool { return r == nil })
	switch {
	case p.format == textFormat && len(p.files) > 1 && !p.dumps:
		return p.print(p.rule(), func(w io.Writer) error {
			return reports.Batch(p.summary(), nil).WriteText(w, doc.Unwrapped, false)
		})
	case p.format == markdownFormat && len(p.files) > 1:
		return reports.Batch(p.summary(), results).WriteMarkdown(p.w)
	case len(results) == 0:
		return nil
	case p.format == jsonFormat:
		return p.print("", func(w io.Writer) error { return p.json(w, results) })
	case p.format == csvFormat:
		return p.print("", func(w io.Writer) error { return reports.CSV(w, results...) })
	case p.format == junitFormat:
		return p.print("", func(w io.Writer) error { return reports.JUnit(w, results...) })
	}
	return nil
}

// print prints one section, with line as a separator from the previous one.
func (p *printer) print(line string, render func(io.Writer) error) error {
	var part bytes.Buffer
	if p.printed {
		part.WriteString("\n" + line + "\n\n")
	}
	if err := render(&part); err != nil {
		return err
	}
	p.printed = true
	_, err := p.w.Write(part.Bytes())
	return err
}

// rule returns a horizontal line as wide as the terminal.
func (p *printer) rule() string {
	return strings.Repeat("─", cmp.Or(p.style.Width, doc.DefaultWidth))
}

// json writes results as JSON. If several scenarios were given, the output is an
// array even if only one of them has a result.
func (p *printer) json(w io.Writer, results []*result.Result) error {
	if len(p.files) == 1 || len(results) > 1 {
		return result.Write(w, results...)
	}
	var one strings.Builder
	if err := result.Write(&one, results...); err != nil {
		return err
	}
	_, err := fmt.Fprintf(w, "[\n%s]\n", one.String())
	return err
}

// summary returns a table with the outcome of each scenario.
func (p *printer) summary() [][]string {
	rows := [][]string{{"SCENARIO", "OUTCOME", "REASON"}}
	for i, file := range p.files {
		row := []string{text.Key(file), "not run", ""}
		if i < len(p.statuses) {
			row[1] = p.statuses[i].String()
		}
		if i < len(p.results) && p.results[i] != nil {
			row[2] = reports.FailureReason(p.results[i])
		}
		rows = append(rows, row)
	}
	return rows
}
