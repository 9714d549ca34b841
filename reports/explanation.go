package reports

import (
	"cmp"
	"slices"
	"strings"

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

// fixOf returns the [Winner] if the baseline needs a fix, and otherwise nil.
func fixOf(r *result.Result) *result.Strategy {
	if r.Strategies[r.Baseline].SLO.IsMet() {
		return nil
	}
	return Winner(r)
}

// Explanation returns the lines that let a chart with the given title stand alone: the baseline's problem, the action
// and the price of its fix, the cost of the alternatives, doubts, and a lack of headroom. Each may be missing.
// Conditions are left to the [Footnotes].
func Explanation(r *result.Result, title string) (lines []doc.Line) {
	base := &r.Strategies[r.Baseline]
	if base.Problem() != nil && !causeDependsOnGuess(&r.Scenario.Evidence, base) {
		lines = append(lines, line("Problem", describeCause(base)))
	}
	if s := fixOf(r); s != nil {
		fix := s.Name
		if action, isInWords := describeAction(s, base); isInWords { // Settings would mean nothing to an audience.
			fix += ": " + action
		}
		priced := *s
		priced.Caveats = nil
		priced.TradeOffs = slices.DeleteFunc(slices.Clone(s.TradeOffs), result.TradeOff.IsCondition)
		price := describePrice(&priced, base) + describeAftermath(s, base)
		if price != "" || !strings.HasPrefix(title, fix+" ") {
			lines = append(lines, line("Fix", fix+"."+price))
		}
	}
	lines = append(lines, alternativeCosts(r, cmp.Or(fixOf(r), base))...)
	if s := cmp.Or(Winner(r), base); s.SLO.IsInDoubt() {
		lines = append(lines, line("Doubt", s.Name+" "+describeVerdict(&s.SLO)+"."))
	}
	for _, caution := range headroomLines(r.Ordered()) {
		lines = append(lines, line("Caution", caution.Text))
	}
	return lines
}

// alternativeCosts compares the cost of chosen with that of the first few strategies that meet the SLO at another cost.
func alternativeCosts(r *result.Result, chosen *result.Strategy) []doc.Line {
	const most = 3
	var all []string
	for _, s := range r.Ordered() {
		if passes(s) && extraCost(s, chosen) != 0 && len(all) < most {
			all = append(all, s.Name+" costs "+describeExtraCost(s, chosen))
		}
	}
	if all == nil {
		return nil
	}
	return []doc.Line{line("Cost", "Compared with "+chosen.Name+", "+text.List(all)+".")}
}

// BeyondP99 is the share of operations that are slower than the P99. If more than that fail, the P99 of the others
// hides the worst.
const BeyondP99 = 0.01

// SuccessesOnly is the note on a latency that leaves out more than [BeyondP99] of the operations.
const SuccessesOnly = "Latency covers only the operations that succeed."

// latencyNote returns [SuccessesOnly] if that matters for some strategy of r, and otherwise "".
func latencyNote(r *result.Result) string {
	if anyStrategy(r, func(s *result.Strategy) bool { return s.Errors.Rate >= BeyondP99 }) {
		return SuccessesOnly
	}
	return ""
}

// describeAction says what s does differently from base. If the strategy has no description, it may have to quote
// settings.
func describeAction(s, base *result.Strategy) (action string, isInWords bool) {
	if s.Description != "" {
		return s.Description, true
	}
	phrases, settings := describeChanges(s, base)
	return text.AsWritten(strings.Join(append(phrases, settings...), "; ")), phrases != nil && settings == nil
}

// DescribeLoad returns a sentence with the load that the strategies of r ran at, or "" if they have no workload.
func DescribeLoad(r *result.Result) string {
	var loads []float64
	var jobs []string
	for _, s := range r.Ordered() {
		if s.Seeds == 0 || s.Idle {
			continue
		}
		load := s.Demand()
		for _, w := range jobsOf(s) {
			load -= w.Offered
			if !slices.Contains(jobs, w.Name) {
				jobs = append(jobs, w.Name)
			}
		}
		if s.Peak != nil {
			load = s.Peak.Offered + s.Peak.Refusals
		}
		loads = append(loads, load)
	}
	if loads == nil {
		return ""
	}
	var parts []string
	// Arrivals are random, so measurements of the same load differ slightly.
	switch low, high := slices.Min(loads), slices.Max(loads); {
	case low < 0.95*high && high >= 1:
		parts = []string{text.Compact.Short(max(0, low)) + " to " + text.Rate.Short(high)}
	case high >= 1:
		parts = []string{text.Rate.Short(loads[0])}
	}
	if parts != nil && hasPeak(r) {
		parts[0] += AtPeak
	}
	if anyStrategy(r, (*result.Strategy).IsClosedLoop) {
		parts = append(parts, "a closed loop")
	}
	if jobs != nil {
		parts = append(parts, "bursts of "+text.List(jobs))
	}
	load := cmp.Or(text.List(parts), "none")
	for _, setting := range r.Scenario.Settings {
		if setting.Path == result.LoadFlag {
			load += " (" + strings.TrimSuffix(setting.Value, ".0") + "x the scenario's)"
		}
	}
	return "Load: " + load + "."
}
