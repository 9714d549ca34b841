package reports

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"hotslot/internal/text"
	"hotslot/reports/doc"
	"hotslot/result"
)

// conditionsOf returns what must be true or acceptable for s to be an option: its caveats, and the trade-offs that
// are conditions.
func conditionsOf(s *result.Strategy) (all []string) {
	for _, t := range s.TradeOffs {
		if t.IsCondition() {
			all = append(all, formatTradeOff(t))
		}
	}
	return append(all, s.Caveats.Catches()...)
}

// withoutPriced leaves out the conditions that a trade-off of s already states with an amount.
func withoutPriced(s *result.Strategy, conditions []string) (rest []string) {
	buffers := slices.ContainsFunc(s.TradeOffs, func(t result.TradeOff) bool { return t.Kind == result.BufferedWrites })
	for _, c := range conditions {
		if !buffers || !strings.HasSuffix(c, result.AffordsLostWrites) {
			rest = append(rest, c)
		}
	}
	return rest
}

// conditionCells returns the [conditionsOf] each row, by name. A row refers to the text above the table if it is one
// of the explained, and otherwise to any strategy whose conditions have been given and are all among its own.
func conditionCells(rows, explained []*result.Strategy) map[string][]string {
	cells := map[string][]string{}
	given := slices.Clone(explained)
	for _, s := range rows {
		own := withoutPriced(s, conditionsOf(s))
		if own != nil && slices.Contains(explained, s) {
			cells[s.Name] = []string{nameConditions(own) + " as above"}
			continue
		}
		var references []string
		for _, other := range given {
			shared := withoutPriced(other, conditionsOf(other))
			rest := slices.DeleteFunc(slices.Clone(own), func(c string) bool { return slices.Contains(shared, c) })
			if shared != nil && len(rest)+len(shared) == len(own) {
				own = rest
				references = append(references, "same "+nameConditions(shared)+" as "+other.Name)
			}
		}
		cells[s.Name] = append(references, own...)
		if len(own) > 0 {
			given = slices.Insert(given, 0, s) // It may include the earlier ones.
		}
	}
	return cells
}

// nameConditions returns the noun that stands for all.
func nameConditions(all []string) string {
	noun := "condition"
	if slices.ContainsFunc(all, func(c string) bool { return !isCondition(c) }) {
		noun = "caveat"
	}
	if len(all) > 1 {
		noun += "s"
	}
	return noun
}

// concluded returns the strategy whose conditions the [Conclusion] gives, if any.
func concluded(r *result.Result) []*result.Strategy {
	s := cmp.Or(r.Lead(), cheaperChoice(r))
	if _, price := conclude(r); price != "" && s != nil && !s.Idle {
		return []*result.Strategy{s}
	}
	return nil
}

// recommended returns the strategies of r whose conditions the recommendations of a give.
func recommended(a *result.Advice, r *result.Result) (all []*result.Strategy) {
	if unconfirmed(a) != nil || a.Result.Lead() == nil {
		return nil
	}
	for _, m := range a.Mitigations {
		if m.Recommended && !isDrastic(a, m) {
			all = append(all, r.Strategy(m.Name))
		}
	}
	return all
}

// Footnotes numbers the conditions of the strategies that meet the SLO, for a chart. It returns the marks that follow
// the verdict of each strategy, such as " [1] [2]", and a line for each number.
func Footnotes(r *result.Result) (marks map[string]string, lines []doc.Line) {
	marks = map[string]string{}
	for _, s := range r.Ordered() {
		if ShownVerdict(s) != result.Pass {
			continue
		}
		var own []string
		conditions := conditionsOf(s)
		if s == fixOf(r) { // The chart states its price.
			conditions = withoutPriced(s, conditions)
		}
		for _, c := range conditions {
			note := text.Capitalize(c) + "."
			i := slices.IndexFunc(lines, func(l doc.Line) bool { return l.Text == note })
			if i < 0 {
				i = len(lines)
				lines = append(lines, line(fmt.Sprintf("[%d]", i+1), note))
			}
			own = append(own, " "+lines[i].Label)
		}
		slices.Sort(own)
		marks[s.Name] = strings.Join(own, "")
	}
	return marks, lines
}
