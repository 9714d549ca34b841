package review

import (
	"context"
	"errors"
	"math"
	"slices"

	"hotslot/internal/scenario"
	"hotslot/internal/search/capacity"
	"hotslot/result"
	"hotslot/workloads"
)

// measureToday measures today's cluster now and under the highest demand, and gives it the plan's failure test.
func (r *reviewer) measureToday(ctx context.Context) error {
	if err := r.allowTodaysMemory(ctx); err != nil {
		return err
	}
	fidelity := capacity.Plain
	if r.settings.Node.SaveInterval() > 0 { // Only the confirming runs reach the forks.
		fidelity = capacity.Confirmed
	}
	if _, err := r.measure(ctx, r.today, now, fidelity); err != nil {
		return err
	}
	if _, err := r.measure(ctx, r.today, peakOf(r.phases), capacity.Plain); err != nil {
		return err
	}
	hasFailed, err := r.testFailure(ctx, r.today, now, true)
	// A cluster that is overloaded anyway would not show what the failure does.
	if err == nil && !hasFailed && !r.find(r.today, now).breaksDown() {
		_, err = r.testFailure(ctx, r.today, now, false)
	}
	return err
}

// allowTodaysMemory raises the limit on memory if today's cluster is a cache that exceeds it. A cache may be as full as
// it is today, or evict as much.
func (r *reviewer) allowTodaysMemory(ctx context.Context) error {
	mustKeep := func(w scenario.Workload) bool {
		return slices.Contains(workloads.Needs[w.Purpose], workloads.Retention)
	}
	if r.limits[memory] == 0 || !r.settings.CanEvict() || slices.ContainsFunc(r.settings.Workloads, mustKeep) {
		return nil
	}
	c, err := r.searcher.CheckNormal(ctx, r.query(r.today, now, capacity.Normal))
	if err == nil && c.Memory > max(r.limits[memory], defaultMaxMemory) {
		r.limits[memory] = math.Ceil(102*c.Memory) / 100
	}
	return err
}

// findLifetime finds the months in which today's cluster reaches its limits or, without growth, the load at which it
// does.
func (r *reviewer) findLifetime(ctx context.Context) (err error) {
	if r.forecast.Grows() {
		return r.findDeadlines(ctx)
	}
	if r.find(r.today, now).hasMissed() { // It has no headroom.
		return nil
	}
	const furthest = 4 // times today's load; unless the peak is higher, larger runs would change no decision
	q := r.query(r.today, now, capacity.Confirmed)
	if r.find(r.today, now).checks.Find(result.ZoneDownRun) != nil {
		q.Patch = q.Patch.Merge(r.today.withZoneDown())
	}
	peak := peakOf(r.phases)
	q.MaxLoad = max(furthest, peak.Load)
	if c := r.find(r.today, peak); c != nil && !c.hasMissed() { // The search does not round down past its start.
		q.Load = max(1, peak.Load)
	}
	r.out.Today.MaxLoad, err = r.searcher.MaxThroughput(ctx, q)
	if errors.Is(err, capacity.ErrUnlimited) {
		return nil
	} else if err != nil {
		return err
	}
	// CPU is not proportional to the load, so a straight line in the chart would cross the limit elsewhere.
	if most := float64(r.out.Today.MaxLoad.Factor[0]); most > 1 && most < peak.Load {
		_, err = r.measure(ctx, r.today, result.Demand{Load: most, Data: 1}, capacity.Normal)
	}
	return err
}

// findDeadlines finds the months in which today's cluster misses a limit and breaks down, if demand grows.
func (r *reviewer) findDeadlines(ctx context.Context) (err error) {
	if !r.forecast.Grows() {
		return nil
	}
	const horizon = 36 // months; growth is rarely known for longer
	isOverLimit := func(use usage) bool { return r.pressure(use) > 1 }
	r.limit, err = r.firstMonth(ctx, max(horizon, r.forecast.Months), (*cell).hasMissed, isOverLimit)
	if err != nil {
		return err
	}
	isExhausted := func(use usage) bool {
		return max(use[cpu], use[bandwidth]) > 1 || use[memory] > max(1, r.ceiling(memory))
	}
	breaksDown := func(c *cell) bool { return c.breaksDown() || c.hasMissed() && isExhausted(c.use) }
	r.breakdown, err = r.firstMonth(ctx, r.forecast.Months, breaksDown, isExhausted)
	return err
}

// inMonth returns the lasting demand at the end of a month. Month 0 is today.
func (r *reviewer) inMonth(month int) result.Demand {
	if month == 0 {
		return now
	}
	return grown(r.forecast.Start, r.forecast, month)
}

// firstMonth returns the first month in which the cell of today's cluster misses, or nil if it finds none up to the
// given one. It measures the month for which a miss is expected and its neighbor, and bisects if that is wrong.
func (r *reviewer) firstMonth(ctx context.Context, last int, misses func(*cell) bool, isExpected func(usage) bool,
) (*int, error) {
	const guesses = 3
	passed, missed := -1, last+1
	try := func(month int) error {
		c, err := r.measure(ctx, r.today, r.inMonth(month), capacity.Plain)
		switch {
		case err != nil:
		case lacksKeys(c.checks): // Nothing can be said of the months after the forecast.
			passed, missed = last, last+1
		case misses(c):
			missed = month
		default:
			passed = month
		}
		return err
	}
	for i := 0; passed+1 < missed; i++ {
		month := passed + 1
		for month < missed && !isExpected(r.predict(r.today, r.inMonth(month))) {
			month++
		}
		switch {
		case i < 2: // The review has measured the ends of its period.
			month = i * r.forecast.Months
		case month > last:
			return nil, nil
		case i >= 2+guesses && missed <= last:
			month = (passed + missed) / 2
		}
		if err := try(min(month, missed-1)); err != nil {
			return nil, err
		}
	}
	if missed > last {
		return nil, nil
	}
	return &missed, nil
}
