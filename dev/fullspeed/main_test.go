package main

import (
	"math"
	"slices"
	"strings"
	"testing"

	"hotslot/internal/testutil/published"
	"hotslot/internal/testutil/tier"
)

func TestBreakingLoad(t *testing.T) {
	c := curve{0.2: {{P99: 500}}, 0.4: {{P99: 1000}}, 0.6: {{P99: 25_000}}}
	if got := c.breakingLoad(); !(math.Abs(got-0.5) < 1e-9) {
		t.Errorf("got %v, want 0.5", got)
	}
}

// sampledCurves gives, for each curve of the sample, the loads up to 70% at which the predicted P99 is close.
var sampledCurves = map[string][]float64{
	"redis 7.0.15 hot-key": {0.3, 0.5, 0.7},
	"valkey 9.1.0 mixed":   {0.3, 0.5, 0.7},
}

func TestPublishedErrors(t *testing.T) {
	tier.Slow(t)
	groups, err := readRecords("data")
	if err != nil {
		t.Fatal(err)
	}
	sample := slices.DeleteFunc(slices.Clone(groups), func(records []record) bool {
		return sampledCurves[newPrediction(records[0]).name] == nil
	})
	if len(sample) != len(sampledCurves) {
		t.Fatalf("found %d of the %d curves of the sample", len(sample), len(sampledCurves))
	}
	all, err := compare(tier.Corpus(t, sample, groups), methods[:1]) // The other methods would triple the time.
	if err != nil {
		t.Fatal(err)
	}
	for _, p := range all[0].predictions {
		got := slices.DeleteFunc(p.measured.loads(), func(load float64) bool {
			_, isClose := p.errorAt(load)
			return load > 0.7 || !isClose
		})
		if want, ok := sampledCurves[p.name]; ok && !slices.Equal(got, want) {
			t.Errorf("%s: the P99 is close at the loads %v, want %v", p.name, got, want)
		}
	}
	if !tier.IsFull() {
		return
	}

	rows := strings.Split(table(all), "\n")
	published.Check(t, "README.md", rows...)

	heldOut := strings.Split(strings.Trim(rows[2], "| "), " | ")
	worstFactor := heldOut[2]
	closeLoads, loads, _ := strings.Cut(heldOut[3], " of ")
	published.Check(t, "../../docs/design/trust.md",
		"at up to 70% load (held out) | factor of "+worstFactor+" |",
		"Within 15%, with a calibration (held out) | **"+closeLoads+"** | "+loads+" |")
}
