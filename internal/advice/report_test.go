package advice

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"hotslot/internal/testutil/tier"
	"hotslot/reports"
)

// The report on each file is short. It matches the file's "# Want:" patterns, and none of its
// "# Never:" patterns.
func TestReports(t *testing.T) {
	const maxLines = 30
	directive := regexp.MustCompile(`(?m)^# (Want|Never): (.*)`)
	tier.Files(t, "testdata/reports", "*.toml", func(t *testing.T, file string) {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		a, err := Find(t.Context(), reading(string(text)), "", simulator())
		if err != nil || a.Invalid != nil {
			t.Fatalf("got %+v, %v", a, err)
		}
		var out strings.Builder
		if err := reports.Advice(a, false).WriteText(&out, 0, false); err != nil {
			t.Fatal(err)
		}
		for _, m := range directive.FindAllStringSubmatch(string(text), -1) {
			if regexp.MustCompile("(?m)"+m[2]).MatchString(out.String()) != (m[1] == "Want") {
				t.Errorf("%s does not hold for:\n%s", m[0], &out)
			}
		}
		if n := strings.Count(out.String(), "\n"); n > maxLines {
			t.Errorf("the report has %d lines, want at most %d:\n%s", n, maxLines, &out)
		}
	})
}
