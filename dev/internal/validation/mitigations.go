package validation

import (
	"cmp"
	"context"
	"fmt"

	"gonum.org/v1/gonum/stat"

	hotslot "hotslot/internal/run/experiment"
	"hotslot/internal/scenario"
	"hotslot/sim/clientstats"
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
		runs, err := parallelMap(s.Seeds, func(i int) (completed, error) { return measureCompleted(ctx, *s, i) })
		if err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
		throughput := stat.Mean(collect(runs, func(c completed) float64 { return c.throughput }), nil)
		p99 := stat.Mean(collect(runs, func(c completed) float64 { return c.p99 }), nil)
		r.Checks = append(r.Checks,
			Check{Set: name, Quantity: "throughput, ops/s", Measured: t.number(row, "throughput"),
				Simulated: throughput, Tolerance: loadTolerance},
			Check{Set: name, Quantity: "P99, ms", Measured: t.number(row, "p99_ms"),
				Simulated: p99, Tolerance: latencyTolerance})
	}
	return t.err
}

// completed describes the operations that complete in the measurement window.
type completed struct {
	throughput float64 // ops/s
	p99        float64 // ms
}

// measureCompleted simulates the seed with the given index, and measures it as the load generator did. That left out
// the operations that were still waiting at the end, which a result includes.
func measureCompleted(ctx context.Context, s scenario.Scenario, seed int) (completed, error) {
	s.Seed += uint64(seed)
	cl, err := hotslot.Assemble(&s, nil)
	if err != nil {
		return completed{}, err
	}
	for _, r := range cl.Recorders {
		r.ByEnd = make([]clientstats.Window, r.Intervals())
	}
	if err := cmp.Or(ctx.Err(), cl.RunUntil(cl.Span.To)); err != nil {
		return completed{}, err
	}
	var all clientstats.Window
	first, end := cl.Span.Between(cl.Span.From, cl.Span.To)
	for _, r := range cl.Recorders {
		for i := first; i < end; i++ {
			all.Add(&r.ByEnd[i])
		}
	}
	return completed{float64(all.Count()) / cl.Config.Duration.Seconds(), 1000 * all.Quantile(0.99).Seconds()}, nil
}
