package review

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"hotslot/internal/patch"
	"hotslot/internal/scenario"
	"hotslot/internal/scenario/diff"
	"hotslot/internal/search/capacity"
	"hotslot/result"
)

// This file turns the strategies of the scenario into options.

// A strategy is one of the scenario's, other than today's.
type strategy struct {
	*scenario.Strategy
	diff.Difference
	approach *approach // nil if it is left out
	reason   result.LeftOutReason
}

// loadStrategies returns the other strategies of the scenario, or an [InputError] if one starts after the review ends.
func (r *reviewer) loadStrategies() (all []strategy, err error) {
	for _, declared := range r.scenario.Declared {
		if declared.Name == r.Strategy {
			continue
		}
		s := r.loadStrategy(declared.Name)
		if last := r.phases[len(r.phases)-1].Month; s.Month > last {
			return nil, InputError(fmt.Sprintf(
				"strategy.%s.month is %d, but the review ends with month %d. Lower it", s.Name, s.Month, last))
		}
		all = append(all, s)
	}
	return all, nil
}

func (r *reviewer) loadStrategy(name string) strategy {
	loaded, err := r.load(name, nil)
	if err != nil {
		return strategy{Strategy: &scenario.Strategy{Name: name}, reason: result.CannotBeRun}
	}
	own, today := &loaded.Strategies[0], &r.scenario.Strategies[0]
	s := strategy{Strategy: own, Difference: diff.Between(today, own)}
	set := slices.DeleteFunc(slices.Clone(own.Changes), func(c patch.Change) bool {
		return slices.Contains(today.Changes.Strings(), c.String())
	})
	switch {
	case set.Touches("event"):
		s.reason = result.ChangesEvents
	case s.Question != nil:
		s.reason = result.AsksOtherQuestion
	case !r.settings.Allows(set):
		s.reason = result.IsRefused
	default:
		c := newChange(name, own.Description, nil)
		c.Caveats = s.Caveats
		s.approach, err = r.newApproach(name, c)
		if err != nil {
			s.reason = result.CannotBeRun
			break
		}
		s.approach.givesUpGuarantee = s.Caveats.Has(result.BreaksPurpose, result.LastResort)
	}
	return s
}

// addStrategies adds an option for each strategy that can be compared with today's cluster, and lists the others.
func (r *reviewer) addStrategies(ctx context.Context) error {
	for _, s := range r.strategies {
		known := len(r.options)
		reason, err := s.reason, error(nil)
		if reason == "" {
			reason, err = r.addStrategy(ctx, s)
		}
		if errors.Is(err, ErrLacksKeys) {
			reason = result.CannotBeRun
			r.options = r.options[:known]
		} else if err := r.unlessTooLarge(err); err != nil {
			return err
		}
		if reason != "" {
			r.out.LeftOut = append(r.out.LeftOut, result.LeftOut{Strategy: s.Name, Reason: reason})
		}
	}
	return nil
}

// addStrategy adds the option of s, or returns the reason why it has none.
func (r *reviewer) addStrategy(ctx context.Context, s strategy) (result.LeftOutReason, error) {
	written := r.withFix(s.approach.asWritten())
	first, err := r.measure(ctx, written, now, capacity.Normal)
	switch {
	case err != nil:
		return "", err
	case first.checks == nil:
		return result.CannotBeRun, nil
	case slices.ContainsFunc(assess(first, r.baseline).TradeOffs, escapesLimits):
		return result.DoesLessWork, nil
	}
	c := &option{kind: result.StrategyPlan, isGiven: true}
	if err := r.add(ctx, c, func() *plan { return r.asWritten(written, s.Month) }); err != nil {
		return "", err
	}
	if c.plan == nil {
		return result.CannotBeRun, nil
	}
	return "", nil
}

// escapesLimits reports whether t is work that a strategy leaves out, and that no limit accounts for. Those on memory
// or on the hit ratio do so for evicted keys.
func escapesLimits(t result.TradeOff) bool { return t.SkipsWork() && t.Kind != result.MoreMisses }

// asWritten returns the plan that goes from today's cluster to d; see [reviewer.start] for the month. Unless that is
// stated, a lasting saving starts now, and servers that are added for a sale go back after it. It returns nil if the
// scenario rules d out under some demand.
func (r *reviewer) asWritten(d design, month int) *plan {
	start := r.start(month)
	designs := slices.Repeat([]design{d}, len(r.phases))
	unchanged := r.planOf(slices.Repeat([]design{r.today}, len(r.phases)))
	if month == 0 && r.forecast.SaleHours == 0 && r.isCheaper(r.planOf(designs), unchanged) {
		start = 0
	}
	goesBack := month == 0 && r.phases[start].IsSale && r.price(d) > r.price(r.today) && !r.mustRebuild &&
		r.canUndo(d)
	for i, phase := range r.phases {
		if i < start || i > start && goesBack && r.mayServe(r.today, phase.Demand) {
			designs[i] = r.today
		}
	}
	if slices.ContainsFunc(r.cells, func(c *cell) bool { return c.design == d && c.checks == nil }) {
		return nil
	}
	return r.planOf(designs)
}

// canUndo reports whether a team would go back from d to today's cluster after a sale. It would not undo a change of
// the engine, of the cluster mode or of the application.
func (r *reviewer) canUndo(d design) bool {
	own, today := &d.settings.Cluster, &r.settings.Cluster
	changesCode := func(c patch.Change) bool { return scenario.Takes(c.Path) == result.TakesApplication }
	return own.Version == today.Version && own.Kind == today.Kind && !slices.ContainsFunc(d.stated, changesCode)
}
