package validation

import (
	"context"
	"slices"
)

// Simulated returns at least so many trials of a design. They are taken in sessions as
// long as those that were measured, in turn. Session i has seed i+1.
func Simulated(ctx context.Context, d Design, like [][]Trial, trials int) ([]Trial, error) {
	var lengths []int
	for n := 0; n < trials; {
		length := len(like[len(lengths)%len(like)])
		lengths = append(lengths, length)
		n += length
	}
	sessions, err := onAllCores(len(lengths), func(i int) ([]Trial, error) {
		s := session{d, lengths[i]}
		return s.run(ctx, uint64(i)+1)
	})
	return slices.Concat(sessions...), err
}

// compare compares the failovers of a design, phase by phase.
func (d Design) compare(ctx context.Context, data Data, trials int, r *Report) error {
	sessions, err := data.Measured(d)
	if err != nil {
		return err
	}
	simulated, err := Simulated(ctx, d, sessions, trials)
	if err != nil {
		return err
	}
	real := slices.Concat(sessions...)
	for p := range Phases {
		r.Comparisons = append(r.Comparisons,
			compare(d.Name(), p.String(), "ms", sample(real, p), sample(simulated, p)))
	}
	return nil
}
