package ranking

import (
	"cmp"
	"math"
	"slices"

	"hotslot/result"
)

// ChooseCapacity sets the winner of c and the decision for it. The order is that of a run, except that the highest load
// takes the place of the verdict. If c varies a setting, all strategies handle the same load, and their price decides.
func ChooseCapacity(c *result.Capacity) {
	all := slices.DeleteFunc(slices.Clone(c.Strategies), func(s result.StrategyCapacity) bool {
		return s.Certainty != result.Confirmed || s.NoLoadPasses() || !canWin(s.OtherQuestion, s.Caveats)
	})
	c.Winner, c.Decision = "", nil
	if len(all) == 0 {
		return
	}
	highestLoad := 0.0
	for _, s := range all {
		highestLoad = max(highestLoad, float64(s.Factor[0]))
	}
	isBaseline := func(s result.StrategyCapacity) bool { return s.IsBaseline }
	baseline := c.Strategies[max(0, slices.IndexFunc(c.Strategies, isBaseline))] // One part of a job may lack it.
	// As in a run, a throttle comes behind the strategies that handle all of the scenario's load.
	canDoAllWork := slices.ContainsFunc(all, func(s result.StrategyCapacity) bool {
		return len(s.Throttles) == 0 && (s.Factor[0] >= 1 || s.RequiredValue > 0)
	})
	keyOf := func(s result.StrategyCapacity) key {
		shortfall := math.Floor(10 * (1 - float64(s.Factor[0])/highestLoad)) // in steps of 10%
		outcome := key{
			holds(result.ByWork, !isLastResort(s.Caveats)),
			holds(result.ByRefusals, len(s.Throttles) == 0 || !canDoAllWork),
			{result.ByCapacity, []float64{shortfall}},
			doubtTerm(true, s.Doubts),
		}
		return slices.Concat(outcome, priceOf(s.Footprint, baseline.Footprint, s.Caveats).key())
	}
	slices.SortFunc(all, func(x, y result.StrategyCapacity) int {
		order, _ := keyOf(x).compare(keyOf(y))
		return cmp.Or(order, cmp.Compare(y.Factor[0], x.Factor[0]), cmp.Compare(x.Name, y.Name))
	})
	c.Winner = all[0].Name
	if len(all) > 1 {
		_, by := keyOf(all[0]).compare(keyOf(all[1]))
		if by == result.ByCost {
			by = costTerm(all[0].Footprint, all[1].Footprint, baseline.Footprint)
		}
		c.Decision = &result.Decision{RunnerUp: all[1].Name, Term: by}
	}
}
