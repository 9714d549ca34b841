package review

import (
	"context"
	"slices"

	"hotslot/internal/run/lab"
	"hotslot/internal/search/capacity"
	"hotslot/result"
)

// This file finds how long a plan lasts. Plain runs do so within the period of the review, and predictions after it.

// A course is demand that rises in steps.
type course struct {
	at        func(step int) result.Demand
	end, last int // the steps at which the review and the estimates end
}

// courseOf returns the course of f. With growth, a step is a month. Otherwise it is about 10% on the way from today's
// demand to the highest, and 2% beyond it, where steps take no runs. If demand does not rise, both load and data do.
func (r *reviewer) courseOf(f result.Forecast) course {
	const horizon = 36 // months; growth is rarely known for longer
	if f.Grows() {
		at := func(month int) result.Demand {
			if month == 0 {
				return now
			}
			return grown(f.Start, f, month)
		}
		return course{at, f.Months, max(horizon, f.Months)}
	}
	const rise, fineRise, further = 1.1, 1.02, 117 // The further steps multiply demand by ten.
	peak, end := peakOf(r.phases), 0
	for x := 1.0; x < max(peak.Load, peak.Data); x *= rise {
		end++
	}
	// Straight lines keep the steps the same on every processor, which powers with a fraction would not.
	at := func(step int) result.Demand {
		factor := 1.0
		for range min(step, end) {
			factor = min(factor*rise, max(peak.Load, peak.Data))
		}
		for range step - end {
			factor *= fineRise
		}
		if end == 0 {
			return result.Demand{Load: lab.RoundLoad(peak.Load * factor), Data: lab.RoundLoad(peak.Data * factor)}
		}
		if step == end {
			return peak
		}
		share := (factor - 1) / (max(peak.Load, peak.Data) - 1)
		along := func(to float64) float64 { return lab.RoundLoad(max(min(1, to), 1+float64(share*(to-1)))) }
		return result.Demand{Load: along(peak.Load), Data: along(peak.Data)}
	}
	return course{at, end, end + further}
}

// stepsOf returns the first and the last step of the review's course that s serves. It reports false for a stage that
// is not on that course, such as the one after a sale.
func (r *reviewer) stepsOf(s stage) (first, last int, ok bool) {
	switch {
	case !r.forecast.Grows():
		return 0, r.course.end, s.Demand == peakOf(r.phases)
	case s.first > 0:
		first = s.first + 1
	}
	return first, s.last + 1, s.last < r.forecast.Months
}

// A deadline is the first step of a course at which a design misses; see [result.Deadline].
type deadline struct {
	design
	step       int
	resource   int
	isLater    bool
	before, at *cell
}

// findLifetimes finds the deadline of every option, and when today's cluster breaks down.
func (r *reviewer) findLifetimes(ctx context.Context) error {
	for _, c := range r.options {
		if err := r.findLifetime(ctx, c); err != nil {
			return err
		}
	}
	if len(r.options) == 0 || r.options[0].kind != result.UnchangedPlan {
		return nil
	}
	return r.findBreakdown(ctx, r.options[0].limit)
}

// findLifetime sets the limit of c.
func (r *reviewer) findLifetime(ctx context.Context, c *option) (err error) {
	for _, s := range c.stages {
		first, last, ok := r.stepsOf(s)
		if !ok {
			continue
		}
		isExpected := r.expectationOf(s.design)
		if r.hasMissed(s) {
			c.limit, err = r.measureDeadline(ctx, s.design, first, last, (*cell).hasMissed, isExpected)
			return err
		}
		c.limit = estimateDeadline(s.design, r.course, last+1, isExpected)
	}
	return nil
}

// findBreakdown finds the month in which today's cluster misses a limit that is about more than headroom, given the one
// in which it misses any. It finds none after the period of the review: use does not rise in proportion to the load.
func (r *reviewer) findBreakdown(ctx context.Context, limit *deadline) (err error) {
	if !r.forecast.Grows() || limit.at == nil {
		return nil
	}
	exhausted := func(use usage) (int, bool) {
		use[memory] /= max(1, r.allowance(memory))
		highest := slices.Index(use[:], slices.Max(use[:]))
		return highest, use[highest] > 1
	}
	hasFailed := func(c *cell) bool {
		_, isExhausted := exhausted(c.use)
		return c.breaksDown() || c.hasMissed() && isExhausted
	}
	isExpected := func(demand result.Demand) (int, bool) { return exhausted(r.predict(r.today, demand)) }
	if hasFailed(r.find(r.today, r.course.at(r.course.end))) {
		r.breakdown, err = r.measureDeadline(ctx, r.today, limit.step, r.course.end, hasFailed, isExpected)
	}
	return err
}

// An expectation returns the resource that is predicted to run out under a demand, and reports whether there is one.
type expectation func(result.Demand) (resource int, ok bool)

// expectationOf returns a function that predicts whether d misses any limit under a given demand.
func (r *reviewer) expectationOf(d design) expectation {
	return func(demand result.Demand) (int, bool) { return r.expectedMiss(d, r.predict(d, demand), 1) }
}

// estimateDeadline returns the first step of c, from the given one, at which d is expected to miss.
func estimateDeadline(d design, c course, from int, isExpected expectation) *deadline {
	for step := from; step <= c.last; step++ {
		if resource, ok := isExpected(c.at(step)); ok {
			return &deadline{design: d, step: step, resource: resource}
		}
	}
	return &deadline{design: d, step: c.last, isLater: true}
}

// measureDeadline returns the first step at which the cell of d misses, given that it is known to at some step up to
// the last. It measures the step at which a miss is expected and its neighbor, and bisects if that is wrong.
func (r *reviewer) measureDeadline(ctx context.Context, d design, first, last int, misses func(*cell) bool,
	isExpected expectation,
) (*deadline, error) {
	const guesses = 3
	passed, found := first-1, &deadline{design: d, step: last, at: r.find(d, r.course.at(last))}
	for step := last - 1; step >= first; step-- { // The start, or a run with a margin, may have missed sooner.
		if c := r.find(d, r.course.at(step)); c != nil && c.isPlain() && misses(c) {
			found.step, found.at = step, c
		}
	}
	for i := 0; passed+1 < found.step; i++ {
		step := (passed + found.step) / 2
		if i < guesses {
			step = min(found.step-1, estimateDeadline(d, r.course, passed+1, isExpected).step)
		}
		c, err := r.measure(ctx, d, r.course.at(step), capacity.Plain)
		switch {
		case err != nil:
			return nil, err
		case c.checks != nil && misses(c):
			found.step, found.at = step, c
		default:
			passed, found.before = step, c
		}
	}
	found.resource = found.at.suspect()
	if r.pressure(found.at.use) > 1 {
		found.resource = r.tightest(found.at.use)
	}
	return found, nil
}

// withFasterGrowth returns an estimate of the given deadline if growth is a third faster, or nil without growth.
func (r *reviewer) withFasterGrowth(limit *deadline) (*deadline, course) {
	f := r.forecast
	f.LoadGrowth, f.DataGrowth = faster(f.LoadGrowth), faster(f.DataGrowth)
	c := r.courseOf(f)
	if limit == nil || !f.Grows() {
		return nil, c
	}
	return estimateDeadline(limit.design, c, min(1, limit.step), func(demand result.Demand) (int, bool) {
		if !limit.isLater && covers(demand, r.course.at(limit.step)) {
			return limit.resource, true
		}
		return r.expectationOf(limit.design)(demand)
	}), c
}
