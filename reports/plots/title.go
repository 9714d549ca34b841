package plots

import (
	"cmp"
	"fmt"
	"slices"

	"hotslot/internal/text"
	"hotslot/reports"
	"hotslot/result"
)

// title returns the finding on g, or else its name.
func (r *run) title(g reports.Goal) string { return cmp.Or(r.finding(g), g.Title()) }

// finding says what the winner does to a metric, if the baseline needs that, or else how many strategies stay within
// the limit on it. It names no other strategy, because one that fails fast often has the best value. It returns ""
// if there is nothing to say.
func (r *run) finding(g reports.Goal) string {
	base := &r.Strategies[r.Baseline]
	now, hasNow := g.Readings[r.winner]
	was := g.Readings[base.Name]
	isLower := hasNow && now.Value.Mean < was.Value.Mean && !tie(now.Value, was.Value)
	if g.Quantity.IsLatency() && base.Errors.Rate >= reports.BeyondP99 && !isLower {
		// The baseline only looks as fast because its slowest operations fail.
		return g.Title() + ofSuccesses
	}
	if limitVerdict(base, g) == result.Pass {
		return r.describeLimit(g)
	}
	return cmp.Or(r.describeChange(g), r.describeLimit(g))
}

const ofSuccesses = " (successful operations only)"

// describeChange says what the winner does to g. It returns "" if there is no winner, or it makes no difference.
func (r *run) describeChange(g reports.Goal) string {
	now, hasNow := g.Readings[r.winner]
	was, hasWas := g.Readings[r.Strategies[r.Baseline].Name]
	if !hasNow || !hasWas || !text.Finite(now.Value.Mean+was.Value.Mean) || now.AtLeast ||
		tie(now.Value, was.Value) {
		return ""
	}
	if was.Rising {
		return fmt.Sprintf("%s ends the overload, and %s is %s", r.winner, g.Name, now.Text)
	}
	if was.Limit == 0 && withinFraction(now.Value.Mean, was.Value.Mean, 0.1) { // too little to be the message
		return ""
	}
	verb := "lowers"
	if now.Value.Mean > was.Value.Mean {
		verb = "raises"
	}
	return fmt.Sprintf("%s %s %s from %s to %s", r.winner, verb, g.Name, quantityText(g, was), now.Text)
}

// describeLimit says how many strategies stay within the limit on g. It returns "" unless all have the same limit.
func (r *run) describeLimit(g reports.Goal) string {
	first := r.strategies[0]
	limit, t := g.Readings[first.Name].Limit, limitOn(first.Strategy, g)
	if t == nil || !t.Op.IsLess() && !t.Op.IsGreater() {
		return ""
	}
	bound, suffix := "under "+g.Unit.Short(limit), ""
	if t.Op.IsGreater() {
		bound = "above " + g.Unit.Short(limit)
	}
	count := map[result.Verdict]int{}
	for _, s := range r.strategies {
		if g.Readings[s.Name].Limit != limit {
			return ""
		}
		verdict := limitVerdict(s.Strategy, g)
		if verdict == result.Pass &&
			(s.IsRefuted() || s.Overloaded || s.SLO.Gaps(result.TimeRoot, result.ChanceRoot) != nil) {
			verdict = result.Inconclusive
		}
		count[verdict]++
		if verdict == result.Pass && g.Quantity.IsLatency() && s.Errors.Rate >= reports.BeyondP99 {
			suffix = ofSuccesses
		}
	}
	passed, total := count[result.Pass], len(r.strategies)
	var who string
	switch {
	case total == 1:
		verb := "may miss"
		if passed == 1 {
			verb = "meets"
		} else if count[result.Fail] == 1 {
			verb = "misses"
		}
		return fmt.Sprintf("%s %s its limit of %s%s", g.Title(), verb, g.Unit.Short(limit), suffix)
	case passed == 0 && count[result.Inconclusive] > 0:
		who = "No strategy clearly keeps"
	case passed == 0:
		who = "No strategy keeps"
	case passed == 1:
		who = fmt.Sprintf("1 of %d strategies keeps", total)
	case passed < total:
		who = fmt.Sprintf("%d of %d strategies keep", passed, total)
	default:
		who = "Every strategy keeps"
		if !slices.ContainsFunc(r.strategies, func(s strategy) bool { return s.SLO.Verdict != result.Fail }) {
			suffix += ", but none meets the SLO"
		}
	}
	return fmt.Sprintf("%s %s %s%s", who, g.Name, bound, suffix)
}

// describeRange says which values g takes. It returns "" if one is unknown.
func (r *run) describeRange(g reports.Goal) string {
	var all []reports.Reading
	for _, s := range r.strategies {
		v, ok := g.Readings[s.Name]
		if !ok || !text.Finite(v.Value.Mean) {
			return ""
		}
		all = append(all, v)
	}
	slices.SortStableFunc(all, func(a, b reports.Reading) int { return cmp.Compare(a.Value.Mean, b.Value.Mean) })
	low, high := all[0], all[len(all)-1]
	switch {
	case len(all) == 1:
		return fmt.Sprintf("%s is %s", g.Title(), quantityText(g, low))
	case quantityText(g, low) == quantityText(g, high):
		return fmt.Sprintf("%s is %s with every strategy", g.Title(), quantityText(g, low))
	}
	return fmt.Sprintf("%s ranges from %s to %s", g.Title(), quantityText(g, low), quantityText(g, high))
}

// quantityText formats v for a sentence that needs a number, where "not recovered" would not fit.
func quantityText(g reports.Goal, v reports.Reading) string {
	if v.AtLeast {
		return "over " + g.Unit.Short(v.Value.Mean)
	}
	return v.Text
}

// limitOn returns the threshold of s that sets its limit on g, or nil if there is no limit.
func limitOn(s *result.Strategy, g reports.Goal) *result.Threshold {
	v, q := g.Readings[s.Name], g.Quantity
	q.Window = v.Window // The peak can be at another time in each strategy.
	i := slices.IndexFunc(s.SLO.Thresholds, func(t result.Threshold) bool {
		return v.Limit > 0 && float64(t.Limit) == v.Limit && t.Quantity.Equal(q)
	})
	if i < 0 {
		return nil
	}
	return &s.SLO.Thresholds[i]
}

// limitVerdict returns the verdict on the limit that s has on g, or "" if there is none.
func limitVerdict(s *result.Strategy, g reports.Goal) result.Verdict {
	return cmp.Or(limitOn(s, g), new(result.Threshold)).Verdict
}
