package advice

import (
	"errors"
	"os"
	"regexp"
	"strings"
	"testing"

	"hotslot/internal/run/experiment"
	"hotslot/internal/run/lab"
	"hotslot/internal/scenario"
	"hotslot/internal/testutil/tier"
	"hotslot/reports"
	"hotslot/reports/doc"
)

// The advice on each file is short, and follows the file's directives.
func TestReports(t *testing.T) {
	checkFiles(t, "testdata/reports", func(t *testing.T, read reader) (short, detailed *doc.Document) {
		a, err := Find(t.Context(), lab.New(lab.Options{}), read.load(t))
		if err != nil && !errors.Is(err, ErrNoProblem) || a.Invalid != nil {
			t.Fatalf("got %+v, %v", a, err)
		}
		return reports.Advice(a, false), reports.Advice(a, true)
	})
}

// The same goes for the verdict on mitigations that are written as strategies.
func TestVerdicts(t *testing.T) {
	checkFiles(t, "testdata/verdicts", func(t *testing.T, read reader) (short, detailed *doc.Document) {
		s, err := read(scenario.Options{})
		if err != nil {
			t.Fatal(err)
		}
		r, err := experiment.Run(t.Context(), s, experiment.Options{})
		if err != nil {
			t.Fatal(err)
		}
		return reports.Result(r, false), reports.Result(r, true)
	})
}

// checkFiles checks that the report on each file in dir is short, and that it matches the file's "# Want:"
// patterns and none of its "# Never:" patterns. With details, it must match the "# Details:" patterns. Lines are not
// wrapped.
func checkFiles(t *testing.T, dir string, report func(*testing.T, reader) (short, detailed *doc.Document)) {
	const maxLines = 50
	directive := regexp.MustCompile(`(?m)^# (Want|Never|Details): (.*)`)
	tier.Files(t, dir, "*.toml", func(t *testing.T, file string) {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		var out, details strings.Builder
		short, detailed := report(t, reading(string(text)))
		err = errors.Join(
			short.WriteText(&out, doc.Unwrapped, false),
			detailed.WriteText(&details, doc.Unwrapped, false),
		)
		if err != nil {
			t.Fatal(err)
		}
		for _, m := range directive.FindAllStringSubmatch(string(text), -1) {
			got := out.String()
			if m[1] == "Details" {
				got = details.String()
			}
			if regexp.MustCompile("(?m)"+m[2]).MatchString(got) == (m[1] == "Never") {
				t.Errorf("%s does not hold", m[0])
			}
		}
		if n := strings.Count(out.String(), "\n"); n > maxLines {
			t.Errorf("the report has %d lines, want at most %d", n, maxLines)
		}
		if t.Failed() {
			t.Log("\n", &out)
		}
	})
}
