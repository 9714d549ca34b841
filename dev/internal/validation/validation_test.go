package validation

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"hotslot/internal/testutil/published"
	"hotslot/internal/testutil/tier"
	"hotslot/sim/cost"
)

// TestAgainstRealServers runs the same comparison as make validate, with fewer trials. The number of rejections
// and the published figures depend on all cases, so only the full tier checks those.
func TestAgainstRealServers(t *testing.T) {
	tier.Slow(t)
	r, err := Run(t.Context(), Options{Data: sampleOfShipped(t), Trials: tier.Corpus(t, 60, 240)})
	if err != nil {
		t.Fatal(err)
	}
	if !r.Passed() {
		t.Errorf("the simulator disagrees with the measurements:\n%s", r.Text())
	}
	checkGuide(t, r)
	if !tier.IsFull() {
		checkEachCase(t, r)
		return
	}
	checkPublishedLettuce(t, r)
	checkPublishedRedisson(t, r)
	checkPublishedMitigations(t, r)
	if got, want := len(r.knownDifferences()), len(quotaMisses)+len(redisson.misses); got != want {
		t.Errorf("%d known differences remain, but %d are listed", got, want)
	}
	// 137 for client libraries, 144 for Lettuce, 111 for Redisson, 24 for BullMQ, 60 for CPU quotas,
	// 4 for stale UPDATEs
	comparisons, checks := len(Shipped().Designs())*int(Phases)+2*len(sentinelPhases)-1+9, 5+2*23+137+144+111+24+60+4
	if len(r.Comparisons) != comparisons || len(r.Checks) != checks {
		t.Errorf("unexpected totals: %d comparisons and %d checks", len(r.Comparisons), len(r.Checks))
	}
}

func TestPublishedComparisonCounts(t *testing.T) {
	published.Check(t, trustPage,
		fmt.Sprintf("| %d |\n| And with Sentinel?", len(Shipped().Designs())*int(Phases)),
		fmt.Sprintf("| %d |\n| How does a cluster end up", 2*len(sentinelPhases)-1))
}

// The test is sensitive enough to detect a small timing error or one wrong constant.
func TestWrongModelsAreRejected(t *testing.T) {
	tier.Slow(t)
	d := Shipped().Designs()[2]
	sessions, err := Shipped().Measured(d)
	if err != nil {
		t.Fatal(err)
	}
	observed := slices.Concat(sessions...)
	simulated, err := Simulate(t.Context(), d, sessions, 200)
	if err != nil {
		t.Fatal(err)
	}
	other, err := Simulate(t.Context(), Design{Primaries: 3, Replicas: 1, Timeout: time.Second}, sessions, 200)
	if err != nil {
		t.Fatal(err)
	}
	late := func(p Phase, by float64) []float64 {
		var xs []float64
		for _, x := range sample(simulated, p) {
			xs = append(xs, x+by)
		}
		return xs
	}
	for _, c := range []struct {
		name string
		p    Phase
		xs   []float64
	}{
		{"a different node timeout", FirstPFAIL, sample(other, FirstPFAIL)},
		{"suspicion two ticks late", FirstPFAIL, late(FirstPFAIL, 200)},
		{"a replica that acts at once", FailedToScheduled, late(FailedToScheduled, -50)},
		{"a longer election delay", Delay, late(Delay, 150)},
	} {
		if got := compare(d.Name(), c.name, "ms", sample(observed, c.p), c.xs); !got.Rejected() {
			t.Errorf("%s was not rejected: D = %.3f, p = %.4f", c.name, got.D, got.P)
		}
	}
}

// TestMeasured checks the session lengths, the phase order and one known row of the
// built-in measurements.
func TestMeasured(t *testing.T) {
	sizes := [][]int{{110}, {40, 40}, {100}, {80}, {40}, {60, 60, 60, 60, 60, 60}, {90}, {55}, {60}}
	for i, d := range Shipped().Designs() {
		sessions, err := Shipped().Measured(d)
		if err != nil {
			t.Fatal(err)
		}
		var lengths []int
		for _, trials := range sessions {
			lengths = append(lengths, len(trials))
		}
		if !slices.Equal(lengths, sizes[i]) {
			t.Errorf("%s: sessions of %v trials, want %v", d.Name(), lengths, sizes[i])
		}
		for n, trial := range slices.Concat(sessions...) {
			if trial[FirstPFAIL] < float64(d.Timeout.Milliseconds()) || trial[Failed] < trial[FirstPFAIL] ||
				trial[Scheduled] < trial[Failed]-1 || trial[Started] < trial[Scheduled]+trial[Delay] ||
				trial[Won] < trial[Started] || trial[AllOK] < trial[Won] {
				t.Errorf("%s, trial %d: phases are out of order: %v", d.Name(), n+1, trial)
			}
		}
	}
	sessions, _ := Shipped().Measured(Shipped().Designs()[2])
	want := Trial{2761.5, 2822.5, 3282.5, 3313.5, 4222.5, 4223.5, 4264.5 - delayedAck, 460, 31, 869, 40}
	for p, x := range want {
		if got := sessions[0][0][p]; got < x-0.01 || got > x+0.01 {
			t.Errorf("%v: %v, want %v", Phase(p), got, x)
		}
	}
	if _, err := Shipped().Measured(Design{Primaries: 9}); err == nil {
		t.Error("Measured succeeded for a design that has no data")
	}
}

// Run is deterministic, and Options.Only selects experiments by name.
func TestRunIsDeterministic(t *testing.T) {
	var reports []*Report
	for range 2 {
		r, err := Run(t.Context(), Options{Data: Shipped(), Trials: 3, Only: partitionSet})
		if err != nil {
			t.Fatal(err)
		}
		reports = append(reports, r)
	}
	if !reflect.DeepEqual(reports[0], reports[1]) {
		t.Error("two reports differ")
	}
	r, err := Run(t.Context(), Options{Data: Shipped(), Trials: 1, Only: "nothing"})
	if err != nil || len(r.Comparisons) > 0 {
		t.Errorf("Run with an unknown experiment = %v, %v; want an empty report", r, err)
	}
	if names := strings.Join(Shipped().Sets(), " "); !strings.Contains(names, "3x1_2000 3x1_5000") {
		t.Errorf("Sets() = %s, want it to include the 3x1 designs", names)
	}
}

// The report rejects different distributions, missing simulated samples and
// out-of-tolerance values.
func TestText(t *testing.T) {
	r := &Report{Comparisons: []Comparison{
		compare("made-up", "same", "ms", []float64{1, 2, 3}, []float64{1, 2, 3}),
		compare("made-up", "missing", "", []float64{1, 2, 3}, nil),
		compare("more", "far", "ms", []float64{1, 2, 3, 4, 5}, []float64{11, 12, 13, 14, 15, 16}),
	}, Checks: []Check{{Set: "made-up", Quantity: "rate", Measured: 10, Simulated: 10.5, Tolerance: 0.06},
		{Set: "made-up", Quantity: "other", Measured: 10, Simulated: 10.7, Tolerance: 0.06}}}
	if r.Rejected() != 3 {
		t.Errorf("%d rejected, want 3:\n%s", r.Rejected(), r.Text())
	}
	for _, want := range []string{"2 ms", "differs", "2 of 5 agree"} {
		if !strings.Contains(r.Text(), want) {
			t.Errorf("no %q in\n%s", want, r.Text())
		}
	}
}

func TestRangesAndKnownDifferences(t *testing.T) {
	inRange := Check{Measured: 10, Simulated: 20, Low: 5, High: 25}
	known := Check{Set: "made-up", Measured: 10, Simulated: 30, Low: 5, High: 25, KnownCause: "a reason"}
	r := &Report{Checks: []Check{inRange, known}}
	if r.Rejected() != 1 || !r.Passed() || !strings.Contains(r.Text(), "Known difference in made-up: a reason") {
		t.Errorf("want one known difference in a report that passes, got:\n%s", r.Text())
	}
	if r.Checks[1].KnownCause = ""; r.Passed() {
		t.Error("a report with an unexplained difference passed")
	}
}

// Each cluster bus cost lies between the values measured on a busy thread and on one that
// has just woken up.
func TestBusCosts(t *testing.T) {
	table, err := Shipped().table("bus_cost.csv")
	if err != nil {
		t.Fatal(err)
	}
	lowest, highest := map[string]float64{}, map[string]float64{}
	for row := range table.rows {
		what, us := table.text(row, "what"), table.number(row, "us")
		if table.err != nil || us <= 0 {
			t.Fatalf("%s: %v µs, %v", what, us, table.err)
		}
		if what == "ping and pong" { // two messages
			what, us = "message", us/2
		}
		if _, known := lowest[what]; !known {
			lowest[what] = us
		}
		lowest[what], highest[what] = min(lowest[what], us), max(highest[what], us)
	}
	costs, _, _ := cost.Profile("redis-7.0.15")
	for what, cost := range map[string]time.Duration{"cron": costs.Cron, "cron per other node": costs.CronPerNode,
		"message": costs.BusMessage, "entry read": costs.GossipEntry, "connect and be refused": costs.Connect} {
		if us := float64(cost) / 1e3; us < lowest[what] || us > highest[what] {
			t.Errorf("%s costs %v µs, want within the measured range of %v to %v",
				what, us, lowest[what], highest[what])
		}
	}
}

// A report fails if too many comparisons are rejected, if one has a tiny p-value, or
// if a check fails.
func TestReportVerdict(t *testing.T) {
	report := func(ps ...float64) *Report {
		r := &Report{Comparisons: make([]Comparison, 120)}
		for i := range r.Comparisons {
			r.Comparisons[i].P = 0.5
		}
		for i, p := range ps {
			r.Comparisons[i].P = p
		}
		return r
	}
	off := report()
	off.Checks = []Check{{Measured: 1, Simulated: 2, Tolerance: 0.1}}
	for _, tt := range []struct {
		name string
		r    *Report
		want bool
	}{
		{"nothing differs", report(), true}, {"four differ", report(0.002, 0.003, 0.004, 0.005), true},
		{"five differ", report(0.002, 0.003, 0.004, 0.005, 0.006), false}, {"one is far off", report(0.00008), false},
		{"a check fails", off, false}, {"nothing was compared", &Report{}, true},
	} {
		if tt.r.Passed() != tt.want {
			t.Errorf("%s: got %v, want the opposite", tt.name, !tt.want)
		}
	}
}
