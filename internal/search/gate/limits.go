package gate

import (
	"slices"

	"hotslot/internal/metric"
	"hotslot/internal/run/ranking"
	"hotslot/result"
)

// limits holds the outcome of one strategy, and its thresholds.
type limits struct {
	outcome    *result.Strategy // nil for the earlier version of a new strategy
	assertions []result.Threshold
	thresholds []result.Threshold // the assertions and, unless expect allows a miss, the SLO
}

// limitsOf returns the limits of s, a strategy of r. References to the baseline get the same name in every result.
func limitsOf(r *result.Result, s *result.Strategy) limits {
	if s == nil {
		return limits{}
	}
	all := slices.DeleteFunc(slices.Clone(r.Assertions), func(t result.Threshold) bool { return t.Strategy != s.Name })
	for i, t := range all {
		if t.Reference != nil && t.Reference.Strategy == r.Strategies[r.Baseline].Name {
			all[i].Reference = &result.Reference{Quantity: t.Reference.Quantity}
		}
	}
	l := limits{outcome: s, assertions: all, thresholds: all}
	if s.Expect == result.ExpectPass {
		l.thresholds = slices.Concat(s.SLO.Thresholds, all)
	}
	return l
}

// misses returns everything that keeps the later version from passing. A miss is new unless the earlier version has it
// on its own question, and the later version is no worse.
func (k *comparer) misses(was, is limits) (all []result.Miss) {
	if m, ok := k.missOfSLO(was.outcome, is.outcome); ok {
		all = append(all, m)
	}
	for _, t := range is.thresholds {
		// Between saved results with other seeds, one unlucky run is enough to miss a default.
		mayBeChance := !k.Paired && !k.areScenarios && t.IsDefault && (t.N < 2 || t.FailedSeeds < t.N)
		var isInherited, isSuspected bool
		for _, old := range was.thresholds {
			if isInherited || !isSameMiss(old, &t) {
				continue
			}
			further := k.further(t.Condition, valuesOf(was.outcome, &old), valuesOf(is.outcome, &t))
			isInherited, isSuspected = further != result.IsWorse, further == result.IsUnclear
		}
		if t.Verdict != result.Pass && (isInherited || !mayBeChance) {
			m := result.Miss{Verdict: t.Verdict, Threshold: &t, IsNew: !isInherited, IsSuspected: isSuspected}
			m.Doubts = is.outcome.SLO.Doubts.Where(func(d result.Doubt) bool { return d.Kind == t.VoidedBy })
			all = append(all, m)
		}
	}
	return all
}

// isSameMiss reports whether old is a limit like t, and has failed or has the same verdict.
func isSameMiss(old result.Threshold, t *result.Threshold) bool {
	if old.AtPeak && t.AtPeak { // The peak may have moved.
		old.Quantity.Window = t.Quantity.Window
	}
	isSameLimit := t.Implies(old.Condition) || old.Implies(t.Condition)
	return isSameLimit && (old.Verdict == result.Fail || old.Verdict == t.Verdict)
}

// worseAllowedMiss warns if a new question makes a compared strategy miss the SLO by more, and expect allows the miss
// in both versions. Nothing else would judge that question.
func (k *comparer) worseAllowedMiss(m match, asked result.Asked) []result.ChangeWarning {
	if asked == result.SameQuestion || m.was.Expect == result.ExpectPass || m.is.Expect == result.ExpectPass {
		return nil
	}
	slo := func(s *result.Strategy) limits { return limits{outcome: s, thresholds: s.SLO.Thresholds} }
	for _, miss := range k.misses(slo(m.was), slo(m.is)) {
		if miss.Threshold != nil && miss.Status() == result.StatusFailed {
			return []result.ChangeWarning{{Kind: result.AllowedMissWorse, Subject: miss.Threshold.Expr}}
		}
	}
	return nil
}

// missOfSLO returns a miss that has no threshold: a doubt that voids the whole SLO, or an unconfirmed expect = "miss".
func (k *comparer) missOfSLO(was, is *result.Strategy) (m result.Miss, ok bool) {
	switch gaps := is.SLO.Gaps(result.TimeRoot, result.ChanceRoot); {
	case is.Expect == result.ExpectMiss && is.Outcome() != result.Pass:
		return result.Miss{Verdict: is.Outcome(), Doubts: is.SLO.Doubts.With(result.Voids),
			IsNew: was == nil || was.Outcome() != is.Outcome()}, true
	case is.Expect == result.ExpectPass && gaps != nil:
		isNew := was == nil || slices.ContainsFunc(gaps, func(d result.Doubt) bool { return k.isNewGap(&was.SLO, d) })
		return result.Miss{Verdict: result.Inconclusive, Doubts: gaps, IsNew: isNew}, true
	}
	return m, false
}

// isNewGap reports whether the earlier version lacks the doubt d, which voids the later one, or hides a lesser miss.
func (k *comparer) isNewGap(was *result.SLO, d result.Doubt) bool {
	before, after := was.HiddenMiss(), d.Missed
	switch {
	case after == nil:
		return !was.Gaps().Has(d.Kind, d.Subjects...)
	case before == nil: // If it misses anyway, its doubts have not been tested.
		return was.Verdict != result.Fail || !mayMiss(was, *after, d.Kind)
	case before.AtPeak != after.AtPeak: // A miss of the whole run is worse than that of one period.
		return before.AtPeak
	}
	return before.Quantity.Metric != after.Quantity.Metric ||
		k.further(after.Condition, []float64{float64(before.Value)}, []float64{float64(after.Value)}) != result.IsSame
}

// mayMiss reports whether slo has a limit like missed, and fails it or has a doubt of the given kind about it.
func mayMiss(slo *result.SLO, missed result.Threshold, kind result.DoubtKind) bool {
	doubts := slo.Doubts.Where(func(d result.Doubt) bool { return d.Kind == kind })
	if missed.AtPeak && slo.Find(missed.Quantity) == nil { // It repeats a limit for one period of the longer run.
		missed.Quantity.Window = result.Window{}
	}
	return slices.ContainsFunc(slo.Thresholds, func(t result.Threshold) bool {
		return t.Quantity.Equal(missed.Quantity) && (t.Verdict == result.Fail || doubts.Concern(t.Expr))
	})
}

// valuesOf returns the values by which to tell how far s misses t.
func valuesOf(s *result.Strategy, t *result.Threshold) []float64 {
	switch {
	case t.Caps(metric.Overloaded): // It has no magnitude of its own.
		return []float64{ranking.Excess(s, t)}
	case t.Values == nil:
		return []float64{float64(t.Value)}
	}
	return t.Values
}

// further returns [result.IsWorse] if the values have moved away from the limit of c by more than the tolerance, or
// [result.IsUnclear] if the seeds do not confirm that. Otherwise it returns [result.IsSame].
func (k *comparer) further(c result.Condition, before, after []float64) result.Difference {
	if len(before) != len(after) {
		before, after = []float64{k.Mean(before).Mean}, []float64{k.Mean(after).Mean}
	}
	change := k.Values(c.Quantity.Metric.Info().Compare, c.Op.IsGreater(), before, after)
	if (c.IsUpperBound() || c.Op.IsGreater()) && change.LooksWorse() {
		return change.Verdict
	}
	return result.IsSame
}

// loosened returns a warning if the strategy is now allowed to miss the SLO, and one for each other threshold that was
// removed or relaxed. Defaults come and go with the settings, so one counts only if the file has replaced it.
func loosened(was, is limits) (all []result.ChangeWarning) {
	before := was.thresholds
	if was.outcome != nil && was.outcome.Expect == result.ExpectPass && is.outcome.Expect != result.ExpectPass {
		all = append(all, result.ChangeWarning{Kind: result.MissAllowed, Subject: is.outcome.Name,
			Replacement: string(is.outcome.Expect)})
		before = was.assertions
	}
	added := slices.DeleteFunc(slices.Clone(is.thresholds), func(t result.Threshold) bool {
		isOld := slices.ContainsFunc(before, func(old result.Threshold) bool { return old.Expr == t.Expr })
		return isOld || t.IsDefault || t.AtPeak
	})
	for _, t := range before {
		isKept := slices.ContainsFunc(is.thresholds, func(u result.Threshold) bool { return u.Implies(t.Condition) })
		replacement := looserThan(t, added)
		if !isKept && !t.AtPeak && (!t.IsDefault || replacement != "") {
			all = append(all,
				result.ChangeWarning{Kind: result.ThresholdLoosened, Subject: t.Expr, Replacement: replacement})
		}
	}
	return all
}

// looserThan returns the expression of the first candidate that has a looser limit than t on the same metric and
// window, for whichever operations. It returns "" if there is none.
func looserThan(t result.Threshold, candidates []result.Threshold) string {
	for _, c := range candidates {
		c.Quantity.Selector, c.Quantity.OutsideOutages = t.Quantity.Selector, t.Quantity.OutsideOutages
		if c.Quantity.Equal(t.Quantity) && !c.Implies(t.Condition) {
			return c.Expr
		}
	}
	return ""
}
