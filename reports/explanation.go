package reports

import (
	"maps"
	"slices"

	"hotslot/internal/text"
	"hotslot/reports/doc"
	"hotslot/result"
)

// Winner returns the strategy that improves on the baseline and meets the SLO, or nil if the
// [result.Result.Lead] does not.
func Winner(r *result.Result) *result.Strategy {
	if lead := r.Lead(); lead != nil && lead.SLO.IsMet() {
		return lead
	}
	return nil
}

// Explanation returns the lines that let a chart stand alone: the title, the baseline's problem, and the action
// and the price of the [Winner]. Each may be missing.
func Explanation(r *result.Result) (lines []doc.Line) {
	base := &r.Strategies[r.Baseline]
	if base.SLO.IsMet() {
		return nil
	}
	if r.Scenario.Title != "" {
		lines = append(lines, line("Scenario", r.Scenario.Title))
	}
	if base.Problem() != nil && !causeDependsOnGuess(&r.Scenario.Evidence, base) {
		lines = append(lines, line("Problem", describeCause(base)))
	}
	s := Winner(r)
	if s == nil || len(s.Changes) == 0 {
		return lines
	}
	if s.Description != "" {
		return append(lines, line("Fix", s.Name+": "+s.Description+"."+describePrice(s, base)))
	}
	var settings []string
	for _, path := range slices.Sorted(maps.Keys(s.Changes)) {
		setting := path + " = " + formatSetting(s.Changes[path])
		if old := valueIn(base, s, path); old != nil && formatSetting(old) != formatSetting(s.Changes[path]) {
			setting += " (was " + formatSetting(old) + ")"
		}
		settings = append(settings, setting)
	}
	return append(lines, line("Fix", s.Name+" sets "+text.List(settings)+"."+describePrice(s, base)))
}
