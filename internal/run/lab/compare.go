package lab

import (
	"context"

	"hotslot/internal/patch"
	"hotslot/result"
)

// Outcomes is [Lab.Run] for trials of one strategy each. The outcome is nil for those that cannot run; see [CannotRun].
func (l *Lab) Outcomes(ctx context.Context, trials ...Trial) ([]*result.Strategy, error) {
	results, err := l.Run(ctx, trials...)
	if err != nil && !CannotRun(err) {
		return nil, err
	}
	outcomes := make([]*result.Strategy, len(trials))
	for i, r := range results {
		if r != nil && !r.Partial {
			outcomes[i] = &r.Strategies[0]
		}
	}
	return outcomes, nil
}

// A Comparison holds the outcomes of a trial without and with a change, on the same seeds.
type Comparison struct {
	Before, After *result.Strategy // After is nil if the changed trial cannot run
	Difference    result.Difference
}

// Compare runs control alone and with each of the changes, and returns what compare says about each. While that is
// [result.IsUnclear], it doubles the seeds, up to eight. It returns nil if control cannot run. Errors are those of
// [Lab.Outcomes].
func (l *Lab) Compare(ctx context.Context, control Trial, changes []patch.Patch,
	compare func(before, after *result.Strategy) result.Difference,
) (all []Comparison, err error) {
	const mostSeeds = 8
	if len(changes) == 0 {
		return nil, nil
	}
	trials := []Trial{control}
	for _, change := range changes {
		trials = append(trials, control.With(change))
	}
	outcomes, err := l.Outcomes(ctx, trials...)
	if err != nil || outcomes[0] == nil {
		return nil, err
	}
	for i, after := range outcomes[1:] {
		c := Comparison{outcomes[0], after, result.IsUnknown}
		if after != nil {
			c.Difference = compare(c.Before, after)
		}
		if more := control; c.Difference == result.IsUnclear && 2*control.Seeds <= mostSeeds {
			more.Seeds *= 2
			again, err := l.Compare(ctx, more, changes[i:i+1], compare)
			if err != nil {
				return nil, err
			} else if again != nil {
				c = again[0]
			}
		}
		all = append(all, c)
	}
	return all, nil
}
