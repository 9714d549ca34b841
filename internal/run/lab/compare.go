package lab

import (
	"context"
	"slices"

	"hotslot/internal/patch"
	"hotslot/internal/run/compare"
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

// Compare runs control alone and with each of the changes, and returns what judge says about each. While that is
// [result.IsUnclear], it adds seeds, up to eight. It returns nil if control cannot run. Errors are those of
// [Lab.Outcomes].
func (l *Lab) Compare(ctx context.Context, control Trial, changes []patch.Patch,
	judge func(before, after *result.Strategy) result.Difference,
) (all []Comparison, err error) {
	const mostSeeds = 8
	open := make([]int, len(changes)) // indexes of the changes that need more seeds
	for i := range open {
		open[i] = i
	}
	if len(open) == 0 {
		return nil, nil
	}
	err = compare.AddSeeds(control.Seeds, mostSeeds, func(seeds int) (bool, error) {
		control.Seeds = seeds
		trials := []Trial{control}
		for _, i := range open {
			trials = append(trials, control.With(changes[i]))
		}
		outcomes, err := l.Outcomes(ctx, trials...)
		if err != nil || outcomes[0] == nil {
			return false, err
		}
		if all == nil {
			all = make([]Comparison, len(changes))
		}
		for j, i := range open {
			all[i] = Comparison{outcomes[0], outcomes[1+j], result.IsUnknown}
			if c := &all[i]; c.After != nil {
				c.Difference = judge(c.Before, c.After)
			}
		}
		open = slices.DeleteFunc(open, func(i int) bool { return all[i].Difference != result.IsUnclear })
		return len(open) > 0, nil
	})
	return all, err
}
