package swarm

import (
	"maps"
	"math"
	"regexp"
	"testing"

	"hotslot/internal/run/experiment"
	"hotslot/internal/testutil/published"
	"hotslot/internal/testutil/tier"
	"hotslot/result"
)

func TestLongDraftsAreValid(t *testing.T) {
	for seed := range uint64(100) {
		l := newLongDraft(1 + seed)
		d := l.draft
		for _, assertion := range l.pilotAssertions() {
			d = d.withAssertion(assertion)
		}
		if _, err := d.parse(""); err != nil {
			t.Errorf("seed %d: %v", 1+seed, err)
		}
	}
}

func TestCompareWithWholeRun(t *testing.T) {
	for name, tt := range map[string]struct {
		whole   wholeRun
		verdict result.Verdict
		seconds float64
		want    Tally
		agrees  bool
	}{
		"false pass": {wholeRun{Miss: "p99"}, result.Pass, 0,
			Tally{wholeMisses: 1, verdicts: 1, falsePasses: 1}, false},
		"false miss": {wholeRun{ClearlyPasses: true}, result.Fail, 0,
			Tally{wholePasses: 1, verdicts: 1, falseMisses: 1}, false},
		"close time": {wholeRun{Time: 20}, result.Pass, 24, Tally{completed: 1, verdicts: 1, goodTimes: 1}, true},
		"wrong time": {wholeRun{Time: 20}, result.Pass, 14, Tally{completed: 1, verdicts: 1}, false},
		"no answer":  {wholeRun{Time: 20}, result.Inconclusive, math.NaN(), Tally{completed: 1}, false},
	} {
		got := Tally{}
		slo := result.SLO{Verdict: tt.verdict, Thresholds: []result.Threshold{{Verdict: tt.verdict}}}
		found := tt.whole.compare(&slo, tt.seconds, got)
		if !maps.Equal(got, tt.want) || (found == nil) != tt.agrees {
			t.Errorf("%s: got %v and %q, want %v", name, got, found, tt.want)
		}
	}
}

func TestLongWork(t *testing.T) {
	tier.Slow(t)
	o := Options{Seed: 1, Seeds: 100, LongWork: true}
	// Even slots, a throttled job, and a drain that reaches a big key late.
	for seed, kind := range map[uint64]string{2: wholePasses, 57: wholePasses, 61: lateMisses} {
		tally, failure := o.judgeLongWork(t.Context(), seed, regexp.MustCompile(""))
		if tally[kind] != 1 {
			t.Errorf("seed %d is not counted under %q", seed, kind)
		}
		if failure != nil {
			t.Error(failure)
		}
	}
	if !tier.IsFull() {
		return
	}
	all, err := Run(t.Context(), o, experiment.Shard{}, func(f *Failure) { t.Log(f) })
	if err != nil {
		t.Fatal(err)
	}
	if n := all.Tally[wholeMisses]; n < 30 {
		t.Errorf("%d whole runs clearly miss, want at least 30", n)
	}
	for _, shortfall := range all.Tally.LongWorkShortfalls() {
		t.Error(shortfall)
	}
	published.Check(t, "../../swarm/README.md", all.Tally.LongWork())
}
