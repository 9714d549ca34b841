package reports

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"

	"hotslot/internal/metric"
	"hotslot/internal/rule"
	"hotslot/reports/doc"
	"hotslot/result"
)

// The summary reports an event that never fired, whether or not there is a workload.
func TestMissedEvents(t *testing.T) {
	for _, idle := range []bool{false, true} {
		r := &result.Result{
			Strategies: []result.Strategy{
				{Name: "a", Idle: idle, Seeds: 1, Diagnostics: []result.Diagnostic{
					{Rule: rule.MissedEvent, Seeds: 1, Message: "event kill never happened"}}},
				{Name: "b", Idle: idle, Seeds: 1},
			},
		}
		var b strings.Builder
		if err := Text(&b, r, Style{}); err != nil {
			t.Fatal(err)
		}
		if want := "Event kill never happened (in a)."; strings.Count(b.String(), want) != 1 {
			t.Errorf("idle %t: want %q exactly once in:\n%s", idle, want, &b)
		}
	}
}

// A primary that was only blocked by a fork is not listed as a failover.
func TestNoFailover(t *testing.T) {
	blocked, failed := &result.Control{Longest: result.One(480e3)}, &result.Control{PFAIL: result.One(2e6)}
	r := &result.Result{
		Strategies: []result.Strategy{{Name: "blocked", Control: blocked}, {Name: "failed", Control: failed}},
	}
	if rows := failovers(r).Table.Rows; len(rows) != 1 || rows[0][0] != "failed" {
		t.Errorf("got rows %q, want only the failed strategy", rows)
	}
}

// Latencies are hidden if no operation succeeds. The file name replaces a missing title.
func TestEmptyCells(t *testing.T) {
	r := &result.Result{Scenario: result.Scenario{File: "a.toml"}, Strategies: []result.Strategy{
		{Name: "dead", Seeds: 1, Latency: result.Latency{P50: 77}, Errors: result.Errors{Rate: 1}},
		{Name: "other", Seeds: 1, Throughput: result.One(10)}}}
	var b strings.Builder
	if err := Text(&b, r, Style{}); err != nil {
		t.Fatal(err)
	}
	if got := b.String(); !strings.HasPrefix(got, "a.toml ") || strings.Count(got, "a.toml") != 1 ||
		strings.Contains(got, "77") {
		t.Errorf("want the file name once and no latency; got:\n%s", got)
	}
}

// If the experiment blames another workload than the rules do, only the experiment is reported.
func TestExperimentOverridesRules(t *testing.T) {
	workload := func(name string) []result.Ref { return []result.Ref{{Kind: result.WorkloadRef, Name: name}} }
	r := &result.Result{Strategies: []result.Strategy{{
		SLO:         result.SLO{Verdict: result.Fail},
		Diagnostics: []result.Diagnostic{{Severity: result.Warning, Subjects: workload("app"), Message: "app is slow"}},
	}}}
	for _, findings := range [][]int{{0}, nil} {
		cause := result.Suspect{Role: result.IsCause, Findings: findings, Without: workload("cleanup")}
		a := &result.Advice{Result: r, Symptom: &result.Measurement{Name: "P99"}, Suspects: []result.Suspect{cause}}
		lines := adviceProblemLines(a, false)
		if (lines[0].Text == "App is slow.") != (findings != nil) ||
			!strings.Contains(fmt.Sprint(lines), "Without workload cleanup") {
			t.Errorf("findings %v: got %q", findings, lines)
		}
	}
}

// On the page, the caveats of an import do not push its problem below the comparison.
func TestPageOpensWithCaveatsAndProblem(t *testing.T) {
	r := &result.Result{Strategies: []result.Strategy{{
		Name: "now", Seeds: 1, Diagnostics: []result.Diagnostic{{Severity: result.Warning, Message: "app is slow"}},
	}}}
	r.Scenario.Evidence.Stalls = []string{"MSET takes 20 ms", "KEYS takes 90 ms"}
	c := NewContent(r)
	if len(c.Opening) != 3 || c.Opening[2].Label != "PROBLEM" || c.Closing[0].Label != "RESULT" {
		t.Errorf("the page opens with %q and closes with %q", c.Opening, c.Closing)
	}
}

// However much there is to say, two lines follow the cause and its evidence.
func TestVerdictIsShort(t *testing.T) {
	s := &result.Strategy{}
	for _, message := range []string{"first", "second", "third"} {
		s.Diagnostics = append(s.Diagnostics, result.Diagnostic{
			Rule:     result.Rule(message),
			Area:     result.Clients,
			Severity: result.Failing,
			Weight:   0.3,
			Message:  message,
			Settings: []result.Contributor{{Message: "a setting"}, {Message: "another"}},
		})
	}
	got, want := furtherLines(s), []doc.Line{line("ALSO", "Second."), line("SETTING", "A setting.")}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

// Two shares of one thread's time that add up to far more than all of it describe the same work.
func TestAlsoAddsOtherWork(t *testing.T) {
	finding := func(name result.Rule, node string, share float64) result.Diagnostic {
		return result.Diagnostic{
			Rule: name, Area: result.MainThread, Severity: result.Degraded, Weight: share,
			Subjects: []result.Ref{{Kind: result.WorkloadRef, Name: "job"}, {Kind: result.NodeRef, Name: node}},
			Values:   map[string]float64{result.Share: share},
		}
	}
	for _, test := range []struct {
		node      string
		share, at float64
		want      int
	}{{"primary 0", 0.6, 0, 0}, {"primary 0", 0.4, 0, 1}, {"primary 1", 0.6, 0, 1}, {"primary 0", 0.6, 5, 1}} {
		s := &result.Strategy{Diagnostics: []result.Diagnostic{
			finding(rule.Burst, "primary 0", 0.6), finding(rule.SplitBatches, test.node, test.share),
		}}
		s.Diagnostics[1].Period = result.Period{FromS: test.at, ToS: test.at}
		if got := furtherLines(s); len(got) != test.want {
			t.Errorf("%+v: got %q", test, got)
		}
	}
}

// The nodes can agree that the cluster is ok while the clients have not recovered.
func TestFailoverStepsClaimNoRecovery(t *testing.T) {
	control := &result.Control{PFAIL: result.One(16e6), Recovered: result.One(19.5e6)}
	table := failovers(&result.Result{Strategies: []result.Strategy{{Seeds: 1, Control: control}}}).Table
	if i := slices.Index(table.Rows[0], "19.5 s"); i < 0 || table.Headers[i] != "CLUSTER OK" {
		t.Errorf("got %q under %q", table.Rows[0], table.Headers)
	}
}

// A strategy that only improved is not listed as a regression.
func TestRegressionList(t *testing.T) {
	c := &result.Changes{Verdict: result.Fail, Strategies: []result.StrategyChanges{
		{
			Name: "quicker",
			Metrics: []result.MetricChange{
				{Metric: metric.P99, Unit: "us", Verdict: result.IsBetter, WithinTolerance: true},
			},
		},
		{Name: "slower", Metrics: []result.MetricChange{{Metric: metric.P99, Unit: "us", Verdict: result.IsWorse}}},
		{Name: "wider", NewFindings: []result.Diagnostic{{Message: "a slot holds all keys"}}},
	}}
	var b strings.Builder
	err := Changes(c).WriteText(&b, 0, false)
	if err != nil || !strings.Contains(b.String(), "Failed: a slot holds all keys, with wider") {
		t.Errorf("%v, %s", err, b.String())
	}
}

func TestOngoingOutage(t *testing.T) {
	s := &result.Strategy{Control: &result.Control{Longest: result.One(8e6), Uncovered: 5461}}
	if got := longestOutage(s.Control); got != "≥ 8.00 s" {
		t.Error(got)
	}
}

func TestAnnotationsHaveNoControlCharacters(t *testing.T) {
	if got := githubText("a\x1b[2J\nb"); got != "a [2J%0Ab" {
		t.Errorf("got %q", got)
	}
}

func TestDurationChangeIsReported(t *testing.T) {
	got, _ := changesStatus(&result.Changes{
		Warnings: []result.ChangeWarning{{Kind: result.DurationChanged, Before: 30, After: 15}}})
	if !strings.Contains(got, "warning: the run length changed") {
		t.Errorf("got %q", got)
	}
}

// An event that never happened is not reported as missing data.
func TestNeverInChecks(t *testing.T) {
	r := &result.Result{Assertions: []result.Threshold{{Value: result.Number(math.NaN()), Never: true}}}
	if got := checks(r)[0].summary; !strings.HasSuffix(got, "(not within the run)") {
		t.Errorf("got %q", got)
	}
}

// A small workload can get much slower without showing in the overall P99.
func TestSlowerWorkloadIsATradeOff(t *testing.T) {
	with := func(p99 float64) *result.Strategy {
		return &result.Strategy{
			Workloads: []result.Workload{{Name: "ban", Latency: result.Latency{P99: result.One(p99)}}},
		}
	}
	if got := describePrice(
		with(300e3),
		with(100e3),
	); !strings.Contains(
		got,
		": P99 of ban up from 100 ms to 300 ms.",
	) {
		t.Errorf("got %q", got)
	}
}
