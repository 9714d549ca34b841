package reports

import (
	"cmp"
	"fmt"
	"strings"

	"hotslot/reports/doc"
	"hotslot/reports/text"
	"hotslot/result"
)

const (
	unknownCost   = "unknown"
	hoursPerMonth = 730
)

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

// monthlyCosts returns a section that splits each strategy's monthly cost into nodes and
// cross-zone transfer, and states what the amounts assume. Strategies with the same split
// share a line.
func monthlyCosts(r *result.Result) (sec doc.Block) {
	var splits, notes messageGroups
	for _, s := range r.Ordered() {
		m := s.Cost.Monthly
		if m == nil || s.Seeds == 0 {
			continue
		}
		splits.add(s.Name, costSplit(m))
		for _, note := range costAssumptions(m) {
			notes.add(s.Name, note)
		}
	}
	for _, split := range splits.messages {
		if len(r.Strategies) > 1 {
			split = strings.Join(splits.strategies[split], ", ") + ": " + split
		}
		sec.Add("", split)
	}
	if len(notes.messages) > 0 {
		sec.Add("", strings.Join(notes.messages, " "))
	}
	if len(sec.Lines) > 0 {
		sec.Lines[0].Label = "COST"
	}
	return sec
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
	case m.PeakHours < hoursPerMonth && m.OffPeakLoad < 1:
		notes = append(notes,
			fmt.Sprintf("Transfer assumes this load for %g hours per month and %s of it for the rest.",
				m.PeakHours, cmp.Or(text.Percent(m.OffPeakLoad), "none")))
	case m.PeakHours < hoursPerMonth:
		notes = append(notes,
			"Transfer assumes this load all month. If the average is lower, set prices.off_peak_load.")
	default:
		notes = append(notes,
			"Transfer assumes this load all month. If it is a peak, set prices.peak_hours and prices.off_peak_load.")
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
