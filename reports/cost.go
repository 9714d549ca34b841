package reports

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"hotslot/internal/metric"
	"hotslot/internal/text"
	"hotslot/reports/doc"
	"hotslot/result"
)

const unknownCost = "unknown"

// totalCost formats the monthly total, such as "$4,269". It returns "" if the scenario has
// no prices.
func totalCost(m *result.MonthlyCost) string {
	switch total, complete := m.Total(); {
	case m == nil:
		return ""
	case m.Nodes == nil:
		return unknownCost
	default:
		return text.Cost(m.Currency, total, !complete)
	}
}

// extraCost returns how much more s costs per month than other, which is negative for a saving. It returns 0 if a price
// is unknown, or the difference is too small to mention.
func extraCost(s, other *result.Strategy) float64 {
	const minIncrease, minSaving = 0.01, 0.05
	is, was := s.Cost.PricePerMonth, other.Cost.PricePerMonth
	isNotable := is-was >= max(1, minIncrease*was) || was-is > minSaving*was
	if s.Cost.Monthly == nil || is == 0 || was == 0 || !isNotable {
		return 0
	}
	return is - was
}

// cheaperChoice returns the first strategy that does the baseline's work for less money, within the SLO and with
// headroom. It returns nil unless the baseline meets the SLO too, and no strategy improves on it.
func cheaperChoice(r *result.Result) *result.Strategy {
	base := &r.Strategies[r.Baseline]
	if r.Lead() != nil || !base.SLO.IsMet() {
		return nil
	}
	for _, s := range r.Ordered() {
		isEquivalent := len(s.OtherQuestion) == 0 && !s.SkipsWork() &&
			!s.Caveats.Has(result.BreaksPurpose, result.LastResort, result.DataRisk)
		if passes(s) && isEquivalent && !s.LacksHeadroom() && extraCost(s, base) < 0 {
			return s
		}
	}
	return nil
}

// describeSaving says what the [cheaperChoice] saves. It returns "" if there is none, or g is not the cost.
func describeSaving(r *result.Result, g Goal) string {
	s := cheaperChoice(r)
	if s == nil || g.Quantity.Metric != metric.Cost {
		return ""
	}
	return fmt.Sprintf("%s lowers %s from %s to %s",
		s.Name, g.Name, totalCost(r.Strategies[r.Baseline].Cost.Monthly), totalCost(s.Cost.Monthly))
}

// describeExtraCost formats an [extraCost] that is not 0, as in "$150 more per month".
func describeExtraCost(s, other *result.Strategy) string {
	extra := extraCost(s, other)
	if extra < 0 {
		return text.Money(s.Cost.Monthly.Currency, -extra) + " less per month"
	}
	return text.Money(s.Cost.Monthly.Currency, extra) + " more per month"
}

// costLines splits the monthly cost of the leading strategy, or of the baseline if the lead misses the SLO, into nodes
// and cross-zone transfer, and states what the amounts assume.
func costLines(r *result.Result) []doc.Line {
	s := r.Lead()
	if s == nil || s.SLO.Verdict == result.Fail {
		s = &r.Strategies[r.Baseline]
	}
	if s.Cost.Monthly == nil || s.Seeds == 0 {
		return nil
	}
	split := costSplit(s.Cost.Monthly)
	if len(r.Strategies) > 1 {
		split = s.Name + ": " + split
	}
	return []doc.Line{line("COST", strings.Join(slices.Insert(costAssumptions(s.Cost.Monthly), 0, split), " "))}
}

// monthlyCosts returns the detail section with the split of each strategy's cost, if there are several.
func monthlyCosts(r *result.Result) doc.Block {
	var splits messageGroups
	for _, s := range r.Ordered() {
		if s.Cost.Monthly != nil && s.Seeds > 0 && len(r.Strategies) > 1 {
			splits.add(s.Name, costSplit(s.Cost.Monthly))
		}
	}
	return splits.section("costs", r)
}

// costSplit returns a sentence that gives the quantity, price and cost of the nodes and of the
// cross-zone transfer.
func costSplit(m *result.MonthlyCost) string {
	nodes := text.Plural(m.Machines, "machine")
	if m.NodeType != "" {
		nodes = text.Plural(m.Machines, m.NodeType+" node")
	}
	split := "Price unknown for " + nodes
	if m.Nodes != nil {
		split = fmt.Sprintf("%s per month for %s at %s", text.Money(m.Currency, *m.Nodes), nodes, m.NodePrice)
	}
	if m.TransferBytes == 0 {
		return split + "."
	}
	transfer := text.Bytes.Number(m.TransferBytes) + " of cross-zone transfer"
	if m.Transfer == nil {
		return split + ", plus " + transfer + " at an unknown price."
	}
	return fmt.Sprintf("%s, plus %s for %s at %s.",
		split, text.Money(m.Currency, *m.Transfer), transfer, m.TransferPrice)
}

// costAssumptions returns sentences that say where the prices come from, how traffic is
// extrapolated to a month, and how to supply what is missing.
func costAssumptions(m *result.MonthlyCost) (notes []string) {
	if m.PriceList != "" {
		notes = append(notes, "List prices are for "+m.PriceList+".")
	}
	switch {
	case m.TransferBytes == 0:
	case m.PeakHours < result.HoursPerMonth && m.OffPeakLoad < 1:
		notes = append(notes,
			fmt.Sprintf("Transfer assumes this load for %g hours per month and %s of it for the rest.",
				m.PeakHours, cmp.Or(text.Percent(m.OffPeakLoad), "none")))
	case m.PeakHours < result.HoursPerMonth:
		notes = append(notes,
			"Transfer assumes this load all month. If the average is lower, set prices.off_peak_load.")
	default:
		notes = append(notes,
			"Transfer assumes this load all month. For quiet hours, set prices.peak_hours and prices.off_peak_load; "+
				"for a sale, prices.surge_hours.")
	}
	switch {
	case m.Nodes == nil && m.NodeType != "":
		notes = append(notes, fmt.Sprintf("To price the nodes, set node_types.%q.price.", m.NodeType))
	case m.Nodes == nil:
		notes = append(notes, "To price the machines, set prices.machine.")
	}
	if m.Transfer == nil {
		notes = append(notes, "To price the transfer, set prices.cross_zone_transfer.")
	}
	return notes
}
