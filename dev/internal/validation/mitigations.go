package validation

import (
	"context"
	"fmt"

	hotslot "hotslot/internal/run/experiment"
	"hotslot/internal/scenario"
	"hotslot/testdata/scenarios/measured"
)

// mitigationSet names the hot key and hot slot mitigation experiment.
const mitigationSet = "mitigations"

// Relative tolerances for the mitigation checks. The latency tolerance is wide because late
// wakeups in the load generator added up to 0.5 ms to each measured latency.
const (
	loadTolerance    = 0.05
	latencyTolerance = 0.25
)

// compareMitigations compares the throughput and P99 of each mitigation with those measured
// on real clusters.
func compareMitigations(ctx context.Context, data Data, _ int, r *Report) error {
	t, err := data.table(mitigationSet + ".csv")
	if err != nil {
		return err
	}
	for row := range t.rows {
		name := t.text(row, "setup")
		text, err := measured.FS.ReadFile(name + ".toml")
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
			Check{Set: name, Quantity: "throughput, ops/s", Measured: t.number(row, "throughput"),
				Simulated: got.Throughput.Mean, Tolerance: loadTolerance},
			Check{Set: name, Quantity: "P99, ms", Measured: t.number(row, "p99_ms"),
				Simulated: got.Latency.P99.Mean / 1000, Tolerance: latencyTolerance})
	}
	return t.err
}
