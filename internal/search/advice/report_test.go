package advice

import (
	"errors"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"hotslot/internal/run/experiment"
	"hotslot/internal/run/lab"
	"hotslot/internal/testutil/tier"
	"hotslot/reports"
	"hotslot/reports/doc"
	"hotslot/result"
)

// The advice on each file is short, and follows the file's directives. The search has the settings that users get,
// unless the file says "# Budget: small". The screen then gets to few settings other than the stated and named ones.
func TestReports(t *testing.T) {
	checkFiles(t, "testdata/reports", func(t *testing.T, text string) answer {
		l, s := lab.New(lab.Options{}), reading(text).load(t)
		find := func() (*result.Advice, error) { return Find(t.Context(), l, s, nil) }
		if strings.Contains(text, "\n# Budget: small\n") {
			find = (&advisor{ctx: t.Context(), lab: l, scenario: s, budget: sweepBudget / 100}).find
		}
		a, err := find()
		if err != nil && !errors.Is(err, ErrNoProblem) || a.Invalid != nil {
			t.Fatalf("got %+v, %v", a, err)
		}
		short := render(t, reports.Advice(a, false))
		checkRecommendations(t, a, short)
		return answer{a.Result, adviceFacts(a), short, render(t, reports.Advice(a, true))}
	})
}

// The same goes for the verdict on mitigations that are written as strategies.
func TestVerdicts(t *testing.T) {
	checkFiles(t, "testdata/verdicts", func(t *testing.T, text string) answer {
		r, err := experiment.Run(t.Context(), reading(text).load(t), experiment.Options{})
		if err != nil {
			t.Fatal(err)
		}
		return answer{r, resultFacts(r), render(t, reports.Result(r, false)), render(t, reports.Result(r, true))}
	})
}

// An answer holds the decisions on a file, and the reports on them.
type answer struct {
	result          *result.Result
	facts           []string
	short, detailed string
}

// render returns d as text whose lines are not wrapped.
func render(t *testing.T, d *doc.Document) string {
	t.Helper()
	var out strings.Builder
	if err := d.WriteText(&out, doc.Unwrapped, false); err != nil {
		t.Fatal(err)
	}
	return out.String()
}

// checkFiles checks the answer for each file in dir. The directives "# Has:" and "# Lacks:" are about its decisions;
// see [checkFacts]. The others are for the wording: the report must match the "# Want:" patterns and none of the
// "# Never:" patterns, and with details, it must match the "# Details:" patterns. It must also be short.
func checkFiles(t *testing.T, dir string, ask func(t *testing.T, text string) answer) {
	const maxLines = 50
	directive := regexp.MustCompile(`(?m)^# (Want|Never|Details): (.*)`)
	tier.Files(t, dir, "*.toml", func(t *testing.T, file string) {
		t.Parallel()
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		a := ask(t, string(text))
		checkFacts(t, a.facts, string(text))
		checkMarks(t, a.result, a.detailed)
		for _, m := range directive.FindAllStringSubmatch(string(text), -1) {
			got := a.short
			if m[1] == "Details" {
				got = a.detailed
			}
			if regexp.MustCompile("(?m)"+m[2]).MatchString(got) == (m[1] == "Never") {
				t.Errorf("%s does not hold", m[0])
			}
		}
		if n := strings.Count(a.short, "\n"); n > maxLines {
			t.Errorf("the report has %d lines, want at most %d", n, maxLines)
		}
		if t.Failed() {
			t.Log("\n", a.short)
		}
	})
}

// checkMarks checks that the table of a report has the strategies of r, and marks each row with its verdict.
func checkMarks(t *testing.T, r *result.Result, report string) {
	t.Helper()
	marks := map[result.Verdict]string{result.Pass: "✓", result.Fail: "✗", result.Inconclusive: "?"}
	for _, s := range r.Ordered() {
		want := marks[s.SLO.Verdict]
		if s.IsRefuted() {
			want = "✗"
		} else if s.SLO.IsInDoubt() {
			want = "✓?"
		}
		row := regexp.MustCompile(`(?m)^([✓✗?]+) +` + s.Name + `( |$)`).FindStringSubmatch(report)
		if row == nil && len(r.Strategies) > 1 || row != nil && row[1] != want {
			t.Errorf("the row of %s starts with %q, but its verdict is %s", s.Name, row, want)
		}
	}
}

// checkRecommendations checks that a report recommends the same options as a, and names their caveats.
func checkRecommendations(t *testing.T, a *result.Advice, report string) {
	t.Helper()
	sides := map[result.Side]string{
		result.InApplication: "In the application",
		result.OnServers:     "On the servers",
		result.BothSides:     "In the application and on the servers",
	}
	var got, want []string
	for _, line := range regexp.MustCompile(`(?m)^(TRY|OR) [^(]*\([^)]*\)`).FindAllString(report, -1) {
		got = append(got, strings.Join(strings.Fields(line), " "))
	}
	label := "TRY "
	for _, m := range a.Mitigations {
		if !m.Recommended {
			continue
		}
		want = append(want, label+sides[m.Side]+" ("+m.Name+")")
		label = "OR "
		caveats := a.Result.Strategy(m.Name).Caveats.Catches()
		if caveats != nil && !strings.Contains(report, "Caveat: "+strings.Join(caveats, "; ")) {
			t.Errorf("the report lacks the caveats of %s", m.Name)
		}
		if !strings.Contains(report, m.Changes[0]) {
			t.Errorf("the report does not say how to carry out %s", m.Name)
		}
	}
	if !slices.Equal(got, want) {
		t.Errorf("the report recommends %q, want %q", got, want)
	}
}
