package cli

import (
	"bytes"
	"cmp"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"hotslot/reports"
	"hotslot/reports/page"
	"hotslot/reports/text"
	"hotslot/result"
)

// Formats of standard output.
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

// answerFormats are those of verbs that answer a question beyond a run.
var answerFormats = []string{textFormat, jsonFormat, markdownFormat, htmlFormat}

// A printer prints results in one format: text one by one, the others together at the end.
type printer struct {
	w      io.Writer
	format string
	style  reports.Style
	files  []string
	dumps  bool         // print dumps only, and no report
	engine *page.Engine // for a web page; nil: none

	ends    []exit           // of the files so far
	results []*result.Result // of those; nil where there is none
	printed bool             // something was
}

// add takes the result of the next file; nil if there is none.
func (p *printer) add(r *result.Result, end exit) error {
	p.ends, p.results = append(p.ends, end), append(p.results, r)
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

// finish prints what needs all results.
func (p *printer) finish() error {
	there := slices.DeleteFunc(slices.Clone(p.results), func(r *result.Result) bool { return r == nil })
	switch {
	case p.format == textFormat && len(p.files) > 1 && !p.dumps:
		return p.print(p.rule(), func(w io.Writer) error {
			_, err := io.WriteString(w, text.Defuse(text.Columns(p.summary())))
			return err
		})
	case p.format == markdownFormat && len(p.files) > 1:
		return reports.MarkdownOfAll(p.w, p.summary(), there)
	case len(there) == 0:
		return nil
	case p.format == jsonFormat:
		return p.print("", func(w io.Writer) error { return p.json(w, there) })
	case p.format == csvFormat:
		return p.print("", func(w io.Writer) error { return reports.CSV(w, there...) })
	case p.format == junitFormat:
		return p.print("", func(w io.Writer) error { return reports.JUnit(w, there...) })
	}
	return nil
}

// print prints a part, with a line between it and the part before.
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

// rule returns a line across the page.
func (p *printer) rule() string { return strings.Repeat("─", cmp.Or(p.style.Width, 120)) }

// json renders an array for several files, even if only one of them has a result.
func (p *printer) json(w io.Writer, there []*result.Result) error {
	if len(p.files) == 1 || len(there) > 1 {
		return result.Write(w, there...)
	}
	var one strings.Builder
	if err := result.Write(&one, there...); err != nil {
		return err
	}
	_, err := fmt.Fprintf(w, "[\n%s]\n", one.String())
	return err
}

// summary returns a table with the exit of each file.
func (p *printer) summary() [][]string {
	rows := [][]string{{"SCENARIO", "THRESHOLDS", "PASSED", "FAILED", "INCONCLUSIVE"}}
	for i, file := range p.files {
		row := []string{text.Key(file), "not run", "-", "-", "-"}
		if i < len(p.ends) {
			row[1] = p.ends[i].String()
		}
		if i < len(p.results) && p.results[i] != nil {
			n := verdicts(p.results[i])
			for j, v := range []result.Verdict{result.Pass, result.Fail, result.Inconclusive} {
				row[2+j] = strconv.Itoa(n[v])
			}
		}
		rows = append(rows, row)
	}
	return rows
}
