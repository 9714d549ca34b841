package page_test

import (
	"bytes"
	"encoding/csv"
	"encoding/json"
	"encoding/xml"
	"io"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"hotslot/internal/testutil/tier"
	"hotslot/reports"
	"hotslot/reports/page"
	"hotslot/reports/plots"
	"hotslot/result"
)

// hostileText contains an injection attempt for every output format. It is long enough to
// be wrapped.
var hostileText = "=1+1\x1b[2J\u009b\u202e\r::error::a\n::error::b ##[error]c <img src=x> ]]> [d](e) " +
	strings.Repeat("::error::f ", 12)

// injected matches any part of hostileText that was left unescaped.
var injected = regexp.MustCompile(`(?m)[\x00-\x08\x0b-\x1f\x7f-\x9f\x{202e}]|^\s*::error::|##\[error`)

// renderEveryFormat renders r in every format and checks that each is well formed
// and safe to print.
func renderEveryFormat(t *testing.T, r *result.Result) {
	t.Helper()
	var stories []reports.Story
	for _, s := range r.Strategies {
		if s.Playback != nil {
			stories = append(stories, reports.Stories(s.Playback, 3)...)
		}
	}
	for _, chart := range plots.ForResult(r) {
		svg, err := chart.SVG()
		if err == nil {
			err = xml.Unmarshal(svg, new(struct{}))
		}
		if err != nil || injected.Match(svg) || bytes.Contains(svg, []byte("<img")) {
			t.Errorf("chart %s is malformed or unsafe: %v %q", chart.Name, err, injected.Find(svg))
		}
	}
	for format, render := range map[string]func(io.Writer) error{
		"text":    func(w io.Writer) error { return reports.Text(w, r, reports.Style{Width: 60}) },
		"details": func(w io.Writer) error { return reports.Text(w, r, reports.Style{Details: true}) },
		"dumps":   func(w io.Writer) error { return reports.Dumps(w, r) },
		"markdown": func(w io.Writer) error {
			return reports.Batch([][]string{{"A"}}, []*result.Result{r}).WriteMarkdown(w)
		},
		"csv":     func(w io.Writer) error { return reports.CSV(w, r) },
		"junit":   func(w io.Writer) error { return reports.JUnit(w, r) },
		"github":  func(w io.Writer) error { return reports.GitHub(w, "::error::"+r.Scenario.File, r) },
		"json":    func(w io.Writer) error { return result.Write(w, r) },
		"html":    func(w io.Writer) error { return page.Report(w, r, nil) },
		"trace":   func(w io.Writer) error { return reports.Trace(stories).WriteText(w, 0, false) },
		"svg":     func(w io.Writer) error { return reports.TraceSVG(w, stories) },
		"stories": func(w io.Writer) error { return reports.TraceJSON(w, stories) },
	} {
		var b bytes.Buffer
		if err := render(&b); err != nil {
			t.Errorf("%s: %v", format, err)
		}
		out := strings.ReplaceAll(b.String(), "\r\n", "\n")
		if at := injected.FindStringIndex(out); at != nil {
			t.Errorf("%s: unsafe output: %q", format, out[max(0, at[0]-40):at[1]])
		}
		switch format {
		case "html", "markdown":
			if strings.Contains(out, "<img src=x") || format == "markdown" && strings.Contains(out, "| [d](e)") {
				t.Errorf("%s: markup is not escaped", format)
			}
		case "junit", "svg":
			if err := xml.Unmarshal(b.Bytes(), new(struct{})); err != nil {
				t.Errorf("%s: %v", format, err)
			}
		case "csv":
			rows, err := csv.NewReader(&b).ReadAll()
			isFormula := func(cell string) bool { return strings.HasPrefix(cell, "=") }
			if err != nil || slices.ContainsFunc(slices.Concat(rows...), isFormula) {
				t.Errorf("csv: has a formula or is malformed: %v", err)
			}
		}
	}
}

// savedResults returns the JSON of the results in ../testdata.
func savedResults(t testing.TB) (all [][]byte) {
	files, _ := filepath.Glob("../testdata/*.json")
	for _, file := range files {
		data, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, data)
	}
	return all
}

// A jsonValue is a value in a decoded JSON document that can be replaced.
type jsonValue struct {
	key   string // key in the nearest enclosing object
	value any
	set   func(any)
}

// jsonValues decodes data and lists the values in it, in a fixed order. It skips
// most elements of lists of numbers, which would crowd out everything else.
func jsonValues(t *testing.T, data []byte) (document any, values []jsonValue) {
	if err := json.Unmarshal(data, &document); err != nil {
		t.Fatal(err)
	}
	var visit func(jsonValue)
	visit = func(v jsonValue) {
		values = append(values, v)
		switch parent := v.value.(type) {
		case map[string]any:
			for _, key := range slices.Sorted(maps.Keys(parent)) {
				visit(jsonValue{key, parent[key], func(x any) { parent[key] = x }})
			}
		case []any:
			for i, element := range parent {
				if _, isNumber := element.(float64); !isNumber || i < 2 {
					visit(jsonValue{v.key, element, func(x any) { parent[i] = x }})
				}
			}
		}
	}
	visit(jsonValue{value: document})
	return document, values[1:]
}

func reread(t *testing.T, document any) (*result.Result, error) {
	data, err := json.Marshal(document)
	if err != nil {
		t.Fatal(err)
	}
	return result.Read(bytes.NewReader(data))
}

func TestHostileTextIsDefusedInEveryFormat(t *testing.T) {
	quick := []string{"failover.json", "recorded.json"}
	enumerated := []string{"schema", "verdict", "outcome", "problems", "severity", "kind", "where", "slot_cpu"}
	tier.Files(t, "../testdata", "*.json", func(t *testing.T, file string) {
		if !slices.Contains(quick, filepath.Base(file)) {
			tier.Slow(t)
		}
		data, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		document, values := jsonValues(t, data)
		for _, v := range values {
			if s, ok := v.value.(string); ok && !slices.Contains(enumerated, v.key) {
				v.set(hostileText + s)
			}
		}
		r, err := reread(t, document)
		if err != nil {
			t.Fatal(err)
		}
		r.Dumps = []result.Dump{{Strategy: hostileText, Node: hostileText, Command: hostileText, Text: hostileText}}
		renderEveryFormat(t, r)
	})
}

// FuzzEditedResult replaces one value in a saved result. The result must then be
// rejected, or render safely in every format.
func FuzzEditedResult(f *testing.F) {
	saved := savedResults(f)
	for i, replacement := range []string{
		`null`, `[]`, `{}`, `[{}]`, `""`, `"problem"`, `-1`, `0`, `1e308`, `1e-300`, `true`,
	} {
		f.Add(uint8(i), uint16(i*997), replacement)
	}
	f.Fuzz(func(t *testing.T, file uint8, index uint16, replacement string) {
		document, values := jsonValues(t, saved[int(file)%len(saved)])
		var value any
		if json.Unmarshal([]byte(replacement), &value) != nil {
			value = replacement
		}
		values[int(index)%len(values)].set(value)
		if r, err := reread(t, document); err == nil {
			renderEveryFormat(t, r)
		}
	})
}
