package doubt

import (
	"slices"
	"testing"

	"hotslot/internal/metric"
	"hotslot/result"
)

func TestMissedSeeds(t *testing.T) {
	for _, test := range []struct {
		eachSeed bool
		worst    *result.Number
		want     []Finding
	}{
		{false, new(result.Number(12.3e6)),
			[]Finding{{Detail: "5 of 40 seeds miss the limit on recovery time, with 12.3 s at worst"}}},
		{false, nil, nil},
		{true, new(result.Number(12.3e6)), nil}, // The objective allows for them.
	} {
		limit := result.Threshold{
			Condition: result.Condition{Quantity: result.QuantityOf(metric.RecoveryTime), EachSeed: test.eachSeed},
			Unit:      "us", N: 40, FailedSeeds: 5, Worst: test.worst,
		}
		if got := missedSeeds(nil, &Limit{Threshold: limit}); !slices.Equal(got, test.want) {
			t.Errorf("got %v, want %v", got, test.want)
		}
	}
}

func TestWorstSeed(t *testing.T) {
	for worst, want := range map[float64][]Finding{6e6: nil, 17.2e6: {{Detail: "an outage of 17.2 s with seed 11"}}} {
		s := &result.Strategy{Control: &result.Control{Longest: result.One(5.8e6)}, Runs: []result.SeedMetrics{
			{Seed: 1, Values: map[result.MetricKey]float64{{ID: metric.OutageLongest}: 5e6}},
			{Seed: 11, Values: map[result.MetricKey]float64{{ID: metric.OutageLongest}: worst}},
		}}
		if got := worstSeed(&Evidence{Outcome: s}, nil); !slices.Equal(got, want) {
			t.Errorf("got %v, want %v", got, want)
		}
	}
}
