package importer

import (
	"context"
	"fmt"

	"hotslot/internal/scenario"
	"hotslot/result"
)

// calibrationRounds is how many times Calibrate corrects the costs.
const calibrationRounds = 2

// Calibrate simulates the draft and adjusts its costs so that the simulated CPU
// utilization matches the measured one. It returns a report on the last
// simulation, or the first error from simulate.
func (d *Draft) Calibrate(ctx context.Context,
	simulate func(context.Context, *scenario.Scenario) (*result.Result, error)) (*Report, error) {

	for round := 0; ; round++ {
		s, err := scenario.Parse("imported.toml", []byte(d.String()), scenario.Options{Strategies: []string{"now"}})
		if err != nil {
			return nil, fmt.Errorf("internal error: the generated scenario is invalid: %w", err)
		}
		s.Seeds = 1
		if len(d.blockingReads()) > 0 {
			s.Seeds = 6 // big-key reads are rare, so use several seeds to sample enough of them
		}
		r, err := simulate(ctx, s)
		if err != nil {
			return nil, err
		}
		simulated := &r.Strategies[0]
		if round == calibrationRounds || !d.correctCosts(simulated) {
			return &Report{d, simulated}, nil
		}
	}
}

// isValidScenario reports whether the scenario loader accepts text.
func isValidScenario(text string) bool {
	_, err := scenario.Parse("imported.toml", []byte(text), scenario.Options{})
	return err == nil
}
