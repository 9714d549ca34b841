package diagnosis

import (
	"cmp"
	"slices"

	"hotslot/internal/metric"
	"hotslot/internal/rule"
	"hotslot/result"
)

// Merge combines the diagnostics that [Detect] found in each of a strategy's runs, and writes their
// messages.
//
// Diagnostics are matched by their rule and their rank within it, not by their subjects, because the
// same fault can hit another node in each run. The merged diagnostic has the most common wording, with
// its measurements averaged over the runs that share that wording.
func Merge(runs [][]result.Diagnostic) (merged []result.Diagnostic) {
	type match struct {
		rule result.Rule
		rank int
	}
	var order []match
	groups := map[match][]result.Diagnostic{}
	for _, run := range followMajority(runs) {
		ranks := map[result.Rule]int{}
		for _, d := range run {
			m := match{d.Rule, ranks[d.Rule]}
			ranks[d.Rule]++
			if groups[m] == nil {
				order = append(order, m)
			}
			groups[m] = append(groups[m], d)
		}
	}
	for _, m := range order {
		merged = append(merged, mergeOne(groups[m], len(runs)))
	}
	sortDiagnostics(merged)
	return merged
}

// followMajority resolves the SLOs whose cause only some of the runs have found. If most of the runs that miss one have
// not, it stays with the unknown cause alone, and otherwise with the other findings.
func followMajority(runs [][]result.Diagnostic) (resolved [][]result.Diagnostic) {
	lead := map[string]int{} // by SLO, the runs in which its cause is unknown, less those in which it is known
	for _, run := range runs {
		votes := map[string]int{}
		for _, d := range run {
			for _, expr := range d.SLOs {
				votes[expr] = -1
				if d.Rule == rule.Unknown {
					votes[expr] = 1
				}
			}
		}
		for expr, vote := range votes {
			lead[expr] += vote
		}
	}
	for _, run := range runs {
		var kept []result.Diagnostic
		for _, d := range run {
			isUnknown, hadSLOs := d.Rule == rule.Unknown, len(d.SLOs) > 0
			d.SLOs = slices.DeleteFunc(slices.Clone(d.SLOs), func(expr string) bool {
				return (lead[expr] > 0) != isUnknown
			})
			if !isUnknown || !hadSLOs || len(d.SLOs) > 0 {
				kept = append(kept, d)
			}
		}
		resolved = append(resolved, kept)
	}
	return resolved
}

// AddExplanations adds to all those diagnostics of a window that explain a missed SLO. If one of them
// already explains another SLO, the more harmful version remains, with the SLOs of both.
func AddExplanations(all, window []result.Diagnostic) []result.Diagnostic {
	for _, d := range window {
		i := slices.IndexFunc(all, func(o result.Diagnostic) bool {
			return o.Rule == d.Rule && slices.Equal(o.Subjects, d.Subjects)
		})
		switch {
		case len(d.SLOs) == 0:
		case i < 0:
			all = append(all, d)
		default:
			slos := union(all[i].SLOs, d.SLOs)
			if len(all[i].SLOs) == 0 || compareDiagnostics(d, all[i]) < 0 {
				all[i] = d
			}
			all[i].SLOs = slos
		}
	}
	return all
}

// mergeOne combines the occurrences of one diagnostic in some of the given number of runs.
func mergeOne(all []result.Diagnostic, runs int) result.Diagnostic {
	// Occurrences that do less harm than the worst one describe another situation.
	harm := func(d result.Diagnostic) result.Severity {
		if len(d.SLOs) > 0 {
			return max(d.Severity, result.Degraded)
		}
		return d.Severity
	}
	slices.SortStableFunc(all, func(a, b result.Diagnostic) int { return cmp.Compare(harm(b), harm(a)) })
	// The merged severity is the median, which would hide a harm that only a minority of the runs have. A problem
	// that most runs have needs no such help to miss an SLO, and must remain if the mean turns out to meet it.
	median := harm(all[(len(all)-1)/2])
	isCommonProblem := median >= result.Warning && harm(all[0]) == result.Degraded && len(all[0].SLOs) > 0
	if median < result.Degraded && harm(all[0]) >= result.Degraded && !isCommonProblem {
		all = slices.DeleteFunc(all, func(d result.Diagnostic) bool { return harm(d) < result.Degraded })
	}
	var alike []result.Diagnostic
	for _, d := range all {
		same := slices.DeleteFunc(slices.Clone(all), func(o result.Diagnostic) bool {
			return !sameWording(d.Draft, o.Draft)
		})
		if len(same) > len(alike) {
			alike = same
		}
	}
	d := alike[0]
	d.Seeds = len(all)
	d.Severity = all[(len(all)-1)/2].Severity
	d.Weight = 0
	d.Values = map[string]float64{}
	for _, o := range all {
		d.SLOs = union(d.SLOs, o.SLOs)
		d.Weight += o.Weight / float64(runs) // A run without the diagnostic counts as 0.
	}
	var message phrase
	for i, span := range d.Draft {
		if span.Name != "" {
			sum, lowest, highest := 0.0, span.Value, span.Value
			for _, o := range alike {
				sum += o.Draft[i].Value
				lowest = min(lowest, o.Draft[i].Value)
				highest = max(highest, o.Draft[i].Value)
			}
			span.Value = sum / float64(len(alike))
			if span.Max {
				span.Value = highest
			} else if span.Unit == "us" && highest-lowest > notable*span.Value { // a time reads as exact
				message = append(message, result.Span{Text: "about "})
			}
			d.Values[span.Name] = span.Value
		}
		message = append(message, span)
	}
	d.Message, d.Draft = message.String(), nil
	return d
}

// sameWording reports whether a and b differ only in their measurements.
func sameWording(a, b phrase) bool {
	return slices.EqualFunc(a, b, func(x, y result.Span) bool { return x.Name == y.Name && x.Text == y.Text })
}

func sortDiagnostics(all []result.Diagnostic) { slices.SortStableFunc(all, compareDiagnostics) }

// compareDiagnostics defines the order of diagnostics. A cause is at least as severe as its
// symptoms, so it always precedes them.
func compareDiagnostics(a, b result.Diagnostic) int {
	return cmp.Or(cmp.Compare(b.Severity, a.Severity), compareBools(a.CausedBy != "", b.CausedBy != ""),
		compareBools(len(a.SLOs) == 0, len(b.SLOs) == 0), cmp.Compare(b.Weight, a.Weight))
}

// Conclude makes the diagnostics of s that explain a missed threshold of its SLO at least [result.Degraded].
// A mean beyond the limit counts even if the seeds differ too much for the threshold to fail. A diagnostic that
// occurred in at most half of the runs moves to RareDiagnostics, unless it explains a miss or failed operations.
//
// Each threshold that fails has a diagnostic. If the scenario states one of the missed thresholds, the diagnostics that
// explain a miss come first, however severe the others are, and among them the causes of the stated misses.
func Conclude(s *result.Strategy) {
	var missed, stated []string
	for _, t := range s.SLO.Thresholds {
		if t.Verdict == result.Fail || t.IsExceededBy(float64(t.Value)) {
			missed = append(missed, t.Expr)
			if !t.IsDefault {
				stated = append(stated, t.Expr)
			}
		}
		explains := func(d result.Diagnostic) bool { return slices.Contains(d.SLOs, t.Expr) }
		needsCause := t.Verdict == result.Fail && t.Quantity.Metric != metric.Findings
		if needsCause && !slices.ContainsFunc(s.Diagnostics, explains) {
			addCause(s, &t)
		}
	}
	isMissed := func(expr string) bool { return slices.Contains(missed, expr) }
	s.Diagnostics = slices.DeleteFunc(s.Diagnostics, func(d result.Diagnostic) bool { // There is no miss to report.
		return d.Rule == rule.Unknown && d.Severity < result.Warning && !slices.ContainsFunc(d.SLOs, isMissed)
	})
	for i := range s.Diagnostics {
		d := &s.Diagnostics[i]
		d.SLOs = slices.DeleteFunc(d.SLOs, func(expr string) bool { return !isMissed(expr) })
		if len(d.SLOs) > 0 {
			d.Severity = max(d.Severity, result.Degraded)
		}
	}
	sortDiagnostics(s.Diagnostics)
	explainsStated := func(d result.Diagnostic) bool {
		return d.Rule != rule.Unknown &&
			slices.ContainsFunc(d.SLOs, func(expr string) bool { return slices.Contains(stated, expr) })
	}
	if stated != nil {
		slices.SortStableFunc(s.Diagnostics, func(a, b result.Diagnostic) int {
			return cmp.Or(compareBools(explainsStated(b), explainsStated(a)),
				compareBools(len(a.SLOs) == 0, len(b.SLOs) == 0))
		})
	}
	isRare := func(d result.Diagnostic) bool {
		return 2*d.Seeds <= s.Seeds && len(d.SLOs) == 0 && d.Severity < result.Failing
	}
	for _, d := range s.Diagnostics {
		if isRare(d) {
			s.RareDiagnostics = append(s.RareDiagnostics, d)
		}
	}
	s.Diagnostics = slices.DeleteFunc(s.Diagnostics, isRare)
}

// addCause gives s a diagnostic for t, which it misses although no run has found a cause. A projected total can exceed
// a limit that each stretch meets, so its cause is the diagnostic about that metric.
func addCause(s *result.Strategy, t *result.Threshold) {
	for i := range s.Diagnostics {
		if d := &s.Diagnostics[i]; t.IsProjected && slices.Contains(lookup(d.Rule).Metrics, t.Quantity.Metric) {
			d.SLOs = append(d.SLOs, t.Expr)
			return
		}
	}
	s.Diagnostics = append(s.Diagnostics, unexplainedThreshold(t, s.Seeds))
}
