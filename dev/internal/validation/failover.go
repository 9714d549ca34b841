package validation

import (
	"context"
	"slices"
)

// Simulate simulates at least the given number of trials of d. The trials are grouped into
// sessions whose lengths cycle through those of the measured sessions. Session i uses seed
// i+1.
func Simulate(ctx context.Context, d Design, measured [][]Trial, trials int) ([]Trial, error) {
	var lengths []int
	for n := 0; n < trials; {
		length := len(measured[len(lengths)%len(measured)])
		lengths = append(lengths, length)
		n += length
	}
	sessions, err := parallelMap(len(lengths), func(i int) ([]Trial, error) {
		s := session{d, lengths[i]}
		return s.run(ctx, uint64(i)+1)
	})
	return slices.Concat(sessions...), err
}

// compare compares measured and simulated failovers of d, phase by phase.
func (d Design) compare(ctx context.Context, data Data, trials int, r *Report) error {
	sessions, err := data.Measured(d)
	if err != nil {
		return err
	}
	simulated, err := Simulate(ctx, d, sessions, trials)
	if err != nil {
		return err
	}
	observed := slices.Concat(sessions...)
	for p := range Phases {
		r.Comparisons = append(r.Comparisons,
			compare(d.Name(), p.String(), "ms", sample(observed, p), sample(simulated, p)))
	}
	return nil
}
