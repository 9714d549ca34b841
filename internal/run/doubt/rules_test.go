package doubt_test

import (
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"hotslot/internal/run/doubt"
	"hotslot/internal/run/experiment"
	"hotslot/internal/scenario"
	"hotslot/internal/testutil/tier"
	"hotslot/reports"
	"hotslot/result"
)

var expectation = regexp.MustCompile(`(?m)^# (Outcome|Says): (.*)$`)

// TestRules runs each testdata/KIND.toml and KIND.CASE.toml. The strategy "safe" must pass without a doubt of that
// kind, and the last of the others must raise one. A comment "# Says: TEXT" gives text that the report must contain
// before the doubt is settled, and "# Outcome:" gives the [outcomeOf] that strategy afterward.
func TestRules(t *testing.T) {
	tier.Files(t, "testdata", "*.toml", func(t *testing.T, file string) {
		t.Parallel()
		s, err := scenario.Read(file, scenario.Options{})
		if err != nil {
			t.Fatal(err)
		}
		cache := new(experiment.Cache)
		raised, report := run(t, s, experiment.Options{Cache: cache, Settling: experiment.KeepDoubts})
		settled, finalReport := run(t, s, experiment.Options{Cache: cache})

		kind, _, _ := strings.Cut(filepath.Base(file), ".")
		var name string
		for _, st := range raised.Strategies {
			if st.Name != "safe" {
				name = st.Name
			} else if st.SLO.Doubts.Has(result.DoubtKind(kind)) || !settled.Strategy("safe").SLO.IsMet() {
				t.Errorf("the control has the doubt, or does not pass:\n%s", finalReport)
			}
		}
		if !raised.Strategy(name).SLO.Doubts.Has(result.DoubtKind(kind)) {
			t.Fatalf("%s lacks the doubt:\n%s", name, report)
		}
		for _, m := range expectation.FindAllStringSubmatch(s.Text, -1) {
			if got := outcomeOf(&settled.Strategy(name).SLO); m[1] == "Outcome" && got != m[2] {
				t.Errorf("got the outcome %s, want %s:\n%s", got, m[2], finalReport)
			}
			if m[1] == "Says" && !strings.Contains(strings.Join(strings.Fields(report), " "), m[2]) {
				t.Errorf("the report lacks %q:\n%s", m[2], report)
			}
		}
	})
}

// outcomeOf returns "marked" for a pass that is in doubt, "refuted" for one that hides a miss, or else the verdict.
func outcomeOf(slo *result.SLO) string {
	switch {
	case slo.IsInDoubt():
		return "marked"
	case slo.HiddenMiss() != nil && slo.Verdict == result.Inconclusive:
		return "refuted"
	}
	return string(slo.Verdict)
}

// run returns the result of s, and its text report.
func run(t *testing.T, s *scenario.Scenario, o experiment.Options) (*result.Result, string) {
	t.Helper()
	r, err := experiment.Run(t.Context(), s, o)
	if err != nil {
		t.Fatal(err)
	}
	var report strings.Builder
	if err := reports.Text(&report, r, reports.Style{}); err != nil {
		t.Fatal(err)
	}
	return r, report.String()
}

func TestEveryRuleHasAScenario(t *testing.T) {
	for _, r := range doubt.Rules() {
		quick, _ := filepath.Glob("testdata/" + string(r.Kind) + ".*toml")
		slow, _ := filepath.Glob("testdata/slow/" + string(r.Kind) + ".*toml")
		if len(slices.Concat(quick, slow)) == 0 {
			t.Errorf("testdata/%s.toml is missing", r.Kind)
		}
	}
}
