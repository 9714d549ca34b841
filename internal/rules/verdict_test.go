package rules_test

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"hotslot/internal/experiment"
	"hotslot/internal/scenario"
	"hotslot/reports"
	"hotslot/result"
)

var expectation = regexp.MustCompile(`(?m)^# (Cause|Says): (.*)$`)

// TestVerdicts runs each incident in testdata. A comment "# Cause: KIND" gives the leading cause
// of the first strategy, and each "# Says: TEXT" gives text that the report must contain.
func TestVerdicts(t *testing.T) {
	files, err := filepath.Glob("testdata/*.toml")
	if err != nil || len(files) == 0 {
		t.Fatal("no scenarios in testdata", err)
	}
	for _, file := range files {
		t.Run(strings.TrimSuffix(filepath.Base(file), ".toml"), func(t *testing.T) {
			text, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			r, report := run(t, file, text)
			causes := r.Strategies[0].Diagnosis.Causes
			for _, m := range expectation.FindAllStringSubmatch(string(text), -1) {
				if m[1] == "Cause" && (len(causes) == 0 || string(causes[0].Kind) != m[2]) || m[1] == "Says" && !strings.Contains(report, m[2]) {
					t.Errorf("%s is not met by causes %+v and report:\n%s", m[0], causes, report)
				}
			}
			checkAccounts(t, &r.Strategies[0])
		})
	}
}

// run simulates a scenario with one seed. It returns the result, and the text report with each
// run of white space replaced by one space.
func run(t *testing.T, file string, text []byte) (*result.Result, string) {
	t.Helper()
	s, err := scenario.Parse(file, append([]byte("seeds = 1\n"), text...), scenario.Options{})
	if err != nil {
		t.Fatal(err)
	}
	r, err := experiment.Run(t.Context(), s, experiment.Options{})
	if err != nil {
		t.Fatal(err)
	}
	var report strings.Builder
	if err := reports.Text(&report, r, reports.Style{}); err != nil {
		t.Fatal(err)
	}
	return r, strings.Join(strings.Fields(report.String()), " ")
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
		busy += u.CPU
	}
	if d := busy - p.Saturation.Utilization; d < -0.01 || d > 0.01 {
		t.Errorf("the work of %s adds up to %v, want its utilization, %v", p.Node, busy, p.Saturation.Utilization)
	}
}

// Waking 50 readers takes less time than a typical operation, which is not worth a sentence.
func TestBriefBlockingIsNotReported(t *testing.T) {
	r, report := run(t, "f.toml", []byte(`duration = "1s"
workload.push = { kind = "keys", keys = "events", rate = "2k/s", mix = { xadd = 1 } }
workload.read = { kind = "keys", keys = "events", workers = 50, mix = { xread = 1 } }`))
	if causes := r.Strategies[0].Diagnosis.Causes; len(causes) > 0 {
		t.Errorf("got causes %+v, want none, in report:\n%s", causes, report)
	}
}
