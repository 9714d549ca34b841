package validation

import (
	"context"
	"fmt"

	hotslot "hotslot/internal/experiment"
	"hotslot/internal/scenario"
	"hotslot/scenarios"
)

// mitigationSet is the name of the experiment.
const mitigationSet = "mitigations"

// How far off simulated mitigations may be. A load generator that wakes late added up to half a millisecond to each
// latency, which shows where they are short.
const (
	loadTolerance    = 0.05
	latencyTolerance = 0.25
)

// compareMitigations runs what was done against hot keys and slots on real clusters.
func compareMitigations(ctx context.Context, data Data, _ int, r *Report) error {
	t, err := data.table(mitigationSet + ".csv")
	if err != nil {
		return err
	}
	for row := range t.rows {
		name := t.text(row, "setup")
		text, err := scenarios.FS.ReadFile("measured/" + name + ".toml")
		if err != nil {
			return err
		}
		s, err := scenario.Parse(name, text, scenario.Options{})
		if err != nil {
			return err
		}
		result, err := hotslot.Run(ctx, s, hotslot.Options{})
		if err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
		got := &result.Strategies[0]
		r.Checks = append(r.Checks,
			Check{Set: name, What: "operations per second", Measured: t.number(row, "throughput"),
				Simulated: got.Throughput.Mean, Tolerance: loadTolerance},
			Check{Set: name, What: "P99, ms", Measured: t.number(row, "p99_ms"),
				Simulated: got.Latency.P99.Mean / 1000, Tolerance: latencyTolerance})
	}
	return t.err
}
