package diagnosis_test

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"hotslot/internal/run/experiment"
	"hotslot/internal/scenario"
	"hotslot/internal/testutil/tier"
	"hotslot/reports"
	"hotslot/result"
)

var expectation = regexp.MustCompile(`(?m)^# (Cause|Verdict|Says|Never): (.*)$`)

// TestVerdicts runs each incident in ../testdata. A comment "# Cause: RULE" gives the leading cause of the first
// strategy, and "# Verdict: STRATEGY VERDICT" says whether a strategy meets the SLO. Each "# Says: TEXT" gives text
// that the report must contain, in any case. "# Never: TEXT" gives text that it must not contain.
func TestVerdicts(t *testing.T) {
	tier.Files(t, "../testdata", "*.toml", func(t *testing.T, file string) {
		t.Parallel()
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		r := run(t, file, text)
		report := reportOn(t, r)
		for _, m := range expectation.FindAllStringSubmatch(string(text), -1) {
			if !holds(m[1], m[2], r, report) {
				t.Errorf("%s is not met by the report:\n%s", m[0], report)
			}
		}
		checkAccounts(t, &r.Strategies[0])
		checkSettings(t, &r.Strategies[0])
		checkMissesAreExplained(t, &r.Strategies[0])
	})
}

// holds reports whether r and its report meet an expectation.
func holds(kind, want string, r *result.Result, report string) bool {
	switch kind {
	case "Cause":
		cause := r.Strategies[0].Cause()
		return cause != nil && string(cause.Rule) == want
	case "Verdict":
		name, verdict, _ := strings.Cut(want, " ")
		return string(r.Strategy(name).SLO.Verdict) == verdict
	}
	return strings.Contains(strings.ToLower(report), strings.ToLower(want)) == (kind == "Says")
}

// run simulates a scenario with one seed.
func run(t *testing.T, file string, text []byte) *result.Result {
	t.Helper()
	s, err := scenario.Parse(file, append([]byte("seeds = 1\n"), text...), scenario.Options{})
	if err != nil {
		t.Fatal(err)
	}
	r, err := experiment.Run(t.Context(), s, experiment.Options{})
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// reportOn returns the text report on r, with each run of white space replaced by one space.
func reportOn(t *testing.T, r *result.Result) string {
	t.Helper()
	var report strings.Builder
	if err := reports.Text(&report, r, reports.Style{}); err != nil {
		t.Fatal(err)
	}
	return strings.Join(strings.Fields(report.String()), " ")
}

// checkAccounts verifies that every failed operation has a cause, and that the profile accounts
// for the node's busy time.
func checkAccounts(t *testing.T, s *result.Strategy) {
	t.Helper()
	var failed, attributed, busy float64
	for _, n := range s.Errors.Kinds {
		failed += n
	}
	for _, f := range s.Accounting.Failures {
		attributed += f.Operations
	}
	if failed != attributed {
		t.Errorf("%v operations failed, but %v have a cause", failed, attributed)
	}
	p := &s.Accounting.Profile
	for _, u := range p.Work {
		busy += u.Share
	}
	if busy < 0.9 || busy > 1.001 { // shares below 1% are left out
		t.Errorf("the work of %s adds up to %v of its busy time", p.Node, busy)
	}
}

// Waking 50 readers takes less time than a typical operation, which is not worth a sentence.
func TestBriefBlockingIsNotReported(t *testing.T) {
	r := run(t, "f.toml", []byte(`duration = "200ms"
warmup = "50ms"
cluster.primaries = 1
workload.push = { kind = "keys", keys = "events", rate = "2k/s", mix = { xadd = 1 } }
workload.read = { kind = "keys", keys = "events", workers = 50, mix = { xread = 1 } }`))
	if cause := r.Strategies[0].Cause(); cause != nil {
		t.Errorf("got the cause %+v, want none, in report:\n%s", cause, reportOn(t, r))
	}
}

// checkSettings verifies that the settings that the diagnostics name exist.
func checkSettings(t *testing.T, s *result.Strategy) {
	t.Helper()
	named := regexp.MustCompile(`^(workload|event)\.[^.]+`)
	for _, d := range s.Diagnostics {
		for _, c := range d.Settings {
			path := named.ReplaceAllString(string(c.Path), "$1.NAME")
			if !slices.ContainsFunc(slices.Concat(scenario.AllSettings()...),
				func(s scenario.Setting) bool { return s.Path == path }) {
				t.Errorf("%s names the unknown setting %s", d.Rule, c.Path)
			}
		}
	}
}
