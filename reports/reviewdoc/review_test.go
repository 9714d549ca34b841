package reviewdoc

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"hotslot/internal/metric"
	"hotslot/reports/doc"
	"hotslot/result"
)

// These tests check the tables and the numbers of a document, and leave its wording to package review's tests.

var (
	p99Limit = result.Condition{Expr: "p99 < 5ms", Label: "P99", Op: result.Less, Low: 5000,
		Quantity: result.Quantity{Metric: metric.P99}}
	cpuLimit = result.Condition{Op: result.Less, Low: 0.8, Label: "CPU", IsDefault: true,
		Quantity: result.Quantity{Metric: metric.NodeUtilizationMax}}
	memoryLimit = result.Condition{Op: result.Less, Low: 0.75, IsDefault: true,
		Quantity: result.Quantity{Metric: metric.MemoryNeeded}}
)

// option returns a cluster whose shards cost $200 each and share 1.5 times the memory of one, after one run.
func option(shards int, cpu, p99 float64) result.Option {
	c := &result.Check{Kind: result.NormalRun, Offered: 300_000, CPU: cpu, P99: result.Number(p99),
		Memory: 1.5 / float64(shards), Monthly: &result.MonthlyCost{Nodes: new(200 * float64(shards))},
		SLO: result.SLO{Verdict: result.Pass, Thresholds: []result.Threshold{
			{Condition: p99Limit, Value: result.Number(p99), Unit: "us"},
			{Condition: cpuLimit, Value: result.Number(cpu), Unit: "%"},
		}}}
	for i := range c.SLO.Thresholds {
		t := &c.SLO.Thresholds[i]
		t.Limit, t.Verdict = t.Low, result.Pass
		if t.Value >= t.Low {
			t.Verdict, c.SLO.Verdict = result.Fail, result.Fail
		}
	}
	return result.Option{Shards: shards, Verdict: c.SLO.Verdict, Checks: result.Checks{c}}
}

// example returns a review that recommends 6 shards instead of today's 3.
func example() *review {
	v := &review{Review: &result.Review{
		Verdict: result.Pass, Currency: "$", Today: option(3, 0.4, 800),
		Target: result.ReviewTarget{Load: 3, DataGrowth: 1, Margin: 1.1,
			Target: result.Target{Limits: []result.Condition{p99Limit, cpuLimit, memoryLimit}, P99Limit: 5000}},
		Options: []result.Option{option(6, 0.67, 1000), option(3, 0.99, 9000), option(5, 0.804, 2000),
			option(10, 0.4, 500)},
	}}
	for i, role := range []result.OptionRole{result.AnswerRole, result.UnchangedRole, result.SmallerRole} {
		v.Options[i].Roles = []result.OptionRole{role}
	}
	v.Options[3].Number = 1
	return v
}

func wantNumbers(t *testing.T, text string, want ...string) {
	t.Helper()
	if got := regexp.MustCompile(`\d+([.,]\d+)?`).FindAllString(text, -1); !slices.Equal(got, want) {
		t.Errorf("%q has the numbers %q, want %q", text, got, want)
	}
}

// The first table has today's cluster, the answer and the next smaller cluster as its columns. The second has a row
// for each other option.
func TestTables(t *testing.T) {
	var got [][]string
	for _, b := range Document(example().Review, false).Blocks {
		for _, row := range b.Table.Rows {
			got = append(got, row[1:])
		}
	}
	want := [][]string{
		{"3", "6", "5"},
		{"0", "0", "0"},
		{"$600", "$1,200", "$1,000"},
		{"9 ms ✗", "1 ms", "2 ms"},
		{"99% ✗", "67%", "80.4% ✗"}, // not 80%, which would look like the limit
		{"50%", "25%", "30%"},
		{"10", "0", "", "$2,000", "500 µs", "40%", "15%", "Passes"},
	}
	if !slices.EqualFunc(got, want, slices.Equal) {
		t.Errorf("got  %q\nwant %q", got, want)
	}
}

func TestOnlyAPassLooksGood(t *testing.T) {
	for verdict, want := range map[result.Verdict]doc.Tone{
		result.Pass: doc.Good, result.Fail: doc.Warning, result.Inconclusive: doc.Warning,
	} {
		v := example()
		v.Verdict = verdict
		if got := v.firstPage()[1].Tone; got != want {
			t.Errorf("%s: the answer has the tone %q, want %q", verdict, got, want)
		}
	}
}

func TestCost(t *testing.T) {
	v := example()
	wantNumbers(t, v.cost(), "1,200", "600", "100", "600") // the cost, the increase in dollars and percent, and today's
	v.Today = option(8, 0.2, 500)
	wantNumbers(t, v.cost(), "1,200", "400", "25", "1,600")
}

// Most of an increase can be traffic that the higher load would cause on any cluster.
func TestCostOfMoreTraffic(t *testing.T) {
	v := example()
	v.Today.Checks[0].Monthly.Transfer, v.Options[0].Checks[0].Monthly.Transfer = new(400.0), new(1200.0)
	wantNumbers(t, v.cost(), "2,400", "1,400", "140", "1,000", "800")
}

// The three extra shards cost $600 a month, and a sale of 73 hours needs them for a tenth of it.
func TestScalingUpForASale(t *testing.T) {
	v := example()
	m := v.Options[0].Checks[0].Monthly
	wantNumbers(t, v.sale()) // The growth lasts.
	m.PeakHours, m.OffPeakLoad, m.IsSurge = 73, 0.33, true
	wantNumbers(t, v.sale(), "73", "660")
	v.Target.DataGrowth = 2 // The data would not fit in today's cluster after the sale.
	wantNumbers(t, v.sale())
}

// The data takes a quarter of the memory, so it reaches the limit at 3 times its size and fills the nodes at 4.
// At 10% a month, those are in the months 12 and 15: 1.1^11 = 2.85, 1.1^12 = 3.14, 1.1^14 = 3.80 and 1.1^15 = 4.18.
func TestHeadroom(t *testing.T) {
	v := example()
	o := &v.Options[0]
	wantNumbers(t, v.headroomOf(o), "75", "3", "4")
	v.Target.Growth = 0.1
	wantNumbers(t, v.headroomOf(o), "75", "3", "4", "15")
	o.Checks[0].CPU = 0.2
	wantNumbers(t, v.horizon(), "10", "12", "12") // the growth, the month, and the suggestion to plan for a year

	// 4.5 times today's load is 50% above the peak. That lasts for four months: 1.1^4 = 1.46 and 1.1^5 = 1.61.
	o.Checks[0].Memory = 0
	o.Capacity = &result.StrategyCapacity{Factor: [2]result.Number{4.5, 5}, Certainty: result.Confirmed}
	wantNumbers(t, v.headroomOf(o), "50", "4", "10")

	// A run with 10% more load has passed, although the search stopped at 5% more.
	o.Capacity.Factor[0], v.Target.Growth = 3.15, 0
	o.Checks = append(o.Checks, &result.Check{Kind: result.MarginRun, SLO: result.SLO{Verdict: result.Pass}})
	wantNumbers(t, v.headroomOf(o), "10")

	wantNumbers(t, v.headroomOf(&v.Options[1])) // It misses the SLO at the peak.
}

func TestLacksOnlyHeadroom(t *testing.T) {
	for _, tt := range []struct {
		cpu, p99 float64
		want     bool
	}{{0.9, 1000, true}, {1, 1000, false}, {0.9, 6000, false}} {
		if got := lacksOnlyHeadroom(option(3, tt.cpu, tt.p99).Checks[0]); got != tt.want {
			t.Errorf("%+v: got %v", tt, got)
		}
	}
}

// The assumption under which the answer misses by the most comes first, and one under which it holds is left out.
func TestAssumptionsToCheck(t *testing.T) {
	v := example()
	assume := func(name string, p99, distance float64) {
		c := option(6, 0.5, p99).Checks[0]
		c.SLO.Distance = distance
		v.Assumptions = append(v.Assumptions, result.Assumption{Name: name, Check: c})
	}
	assume("Holds", 1000, 1)
	assume("Misses", 6000, 1.2)
	assume("Misses by far", 50_000, 10)
	var got []string
	for _, item := range v.toCheck() {
		got = append(got, item.Label)
	}
	if want := []string{"Misses by far.", "Misses."}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

// Whichever of two resources exceeds its limit by more is named first.
func TestLargestMissComesFirst(t *testing.T) {
	for memory, want := range map[float64][]string{0.76: {"99", "80", "76", "75"}, 0.98: {"98", "75", "99", "80"}} {
		c := option(3, 0.99, 1000).Checks[0]
		missed := result.Threshold{
			Condition: memoryLimit, Value: result.Number(memory), Limit: memoryLimit.Low, Verdict: result.Fail,
		}
		missed.Label = "memory"
		c.SLO.Thresholds = append([]result.Threshold{missed}, c.SLO.Thresholds...)
		wantNumbers(t, example().describeMiss(c), want...)
	}
}

func TestAssumedFailureTimeout(t *testing.T) {
	v := example()
	failure := &result.Failure{Nodes: result.BusiestPrimary, Recovered: true, Recovery: 21, FailedRequests: 7, CPU: 0.5}
	v.Options[0].Checks = append(v.Options[0].Checks, &result.Check{Kind: result.FailureRun, Failure: failure})
	wantNumbers(t, v.worstFailure().Text, "21", "7", "50") // The scenario states the timeout.
	v.AssumedDetection = 15
	wantNumbers(t, v.worstFailure().Text, "21", "7", "50", "15")
	failure.Recovery = 3 // It does not wait for the timeout.
	wantNumbers(t, v.worstFailure().Text, "3", "7", "50")
}

func TestRecoveryThatOutlastsTheFailover(t *testing.T) {
	v := example()
	v.Options[0].Checks = append(v.Options[0].Checks, &result.Check{Kind: result.FailureRun, Failure: &result.Failure{
		Recovered: true, Recovery: 21, FailedRequests: 7, CPU: 0.5, Tail: result.Tail{Seconds: 5, StaleS: 5},
	}})
	wantNumbers(t, v.worstFailure().Text, "21", "7", "5", "50")
}

// The nodes cost $1,200.
func TestHintAboutPurpose(t *testing.T) {
	for _, test := range []struct {
		transfer float64
		purpose  string
		want     bool
	}{{1000, "", true}, {1000, "lock", false}, {100, "", false}} {
		v := example()
		v.Options[0].Checks[0].Monthly.Transfer = &test.transfer
		v.Workloads = []result.ReviewWorkload{{Purpose: test.purpose}}
		isHint := func(l doc.Line) bool { return strings.Contains(l.Text, `purpose = "cache"`) }
		if got := slices.ContainsFunc(v.toCheck(), isHint); got != test.want {
			t.Errorf("%+v: got %v", test, got)
		}
	}
}

func TestRowForTransfer(t *testing.T) {
	for transfer, want := range map[float64][][]string{
		0: {{"Cost per month", "$600", "$1,200", "$1,000"}},
		50: {
			{"Cost per month", "$650", "$1,250", "$1,050"},
			{"Of which traffic between zones", "$50", "$50", "$50"},
		},
	} {
		v := example()
		for _, o := range append(v.Options, v.Today) {
			o.Checks[0].Monthly.Transfer = &transfer
		}
		got := slices.DeleteFunc(
			v.comparison().Rows,
			func(row []string) bool { return !strings.HasPrefix(row[1], "$") },
		)
		if !slices.EqualFunc(got, want, slices.Equal) {
			t.Errorf("got  %q\nwant %q", got, want)
		}
	}
}

// A review that is stopped before any option has passed must not claim that none can.
func TestNoAnswerYet(t *testing.T) {
	v := example()
	v.Verdict, v.Options = result.Inconclusive, v.Options[1:3]
	if got := v.answer().Label; !strings.HasPrefix(got, "No option") {
		t.Errorf("a complete review says %q", got)
	}
	v.Unfinished = []string{"confirming the answer"}
	if got := v.answer(); got != (doc.Line{Label: "The review has no answer yet."}) {
		t.Errorf("a stopped review says %q", got)
	}
}
