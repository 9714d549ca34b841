package reviewdoc

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"hotslot/internal/text"
	"hotslot/reports"
	"hotslot/reports/doc"
	"hotslot/result"
)

// fixSection returns the change that today's clients need, if any.
func (v *review) fixSection() []doc.Block {
	f := v.Fix
	if f == nil {
		return nil
	}
	intro := doc.Paragraph("", joinSentences(ifSet("The catch: %s.", strings.Join(f.Caveats.Catches(), "; ")),
		ifSet("The price: %s.", strings.Join(f.Caveats.Of(result.SideEffect), "; "))))
	heading := doc.Block{Heading: "Appendix: the change to the clients"}
	code := v.snippets("today's clients", f.Instructions)
	if code == nil {
		heading.Code = strings.Join(f.Settings.Strings(), "\n")
	}
	return slices.Concat([]doc.Block{heading}, code, []doc.Block{intro})
}

// snippets returns the code for the real system.
func (v *review) snippets(name string, in result.Instructions) []doc.Block {
	all := reports.Snippets(v.Provider,
		result.Mitigation{Name: name, Library: in.Library, Options: in.Options, Directives: in.Directives})
	if len(in.Lacking) > 0 {
		all = append(all, doc.Paragraph("",
			fmt.Sprintf("For %s, %s has no option for %s.", name, in.Library, text.List(in.Lacking))))
	}
	return all
}

// settingsSection returns what each option sets, with its code and its slot ranges.
func (v *review) settingsSection() []doc.Block {
	t := text.Table{Headers: []string{"Option", "When", "Description", "Settings", "Primaries by zone"}}
	var details []doc.Block
	for i, p := range v.Plans {
		for _, s := range p.Stages {
			if s.Transition == nil {
				continue
			}
			label, description := reports.PlanLabel(i), ""
			if len(s.Changes) > 0 && p.Kinds[0] == result.StrategyPlan {
				description = s.Changes[0].Action
			}
			t.Add(
				label,
				v.when(&s),
				description,
				strings.Join(s.Transition.Settings.Strings(), ", "),
				byZone(&s.Design),
			)
			name := label + " " + v.when(&s)
			details = append(details, v.snippets(name, s.Transition.Instructions)...)
			details = append(details, doc.Block{Table: rangesTable(name, s.Transition.SlotRanges)})
		}
	}
	if t.Rows == nil {
		return nil
	}
	return append([]doc.Block{{Heading: "Appendix: the settings of each option", Table: t}}, details...)
}

// byZone returns the number of primaries in each zone of d, or "" if it has only one primary.
func byZone(d *result.Design) string {
	counts := make([]int, d.Zones)
	for _, zone := range d.PrimaryZones {
		counts[zone]++
	}
	var words []string
	for _, n := range counts {
		if d.Shards > 1 {
			words = append(words, fmt.Sprint(n))
		}
	}
	return strings.Join(words, ", ")
}

// rangesTable returns the slots of each primary.
func rangesTable(name string, ranges []string) text.Table {
	const most = 10
	t := text.Table{Headers: []string{"Primary", "Slots for " + name}}
	for i, list := range ranges {
		if all := strings.Split(list, ", "); len(all) > most {
			list = fmt.Sprintf("%s, and %d more in review.json", strings.Join(all[:most], ", "), len(all)-most)
		}
		t.Add(fmt.Sprint(i), cmp.Or(list, "none; remove it"))
	}
	return t
}

// assumptionsSection returns the assumptions that are not on the first page.
func (v *review) assumptionsSection() []doc.Block {
	t := text.Table{Headers: []string{"Input", "We assumed", "If it is worse"}}
	for _, a := range v.Assumptions {
		if slices.ContainsFunc(v.doubtful(), func(shown result.Sensitivity) bool { return shown.Name == a.Name }) {
			continue
		}
		worse := ""
		if a.Cell != nil {
			worse = text.Capitalize(a.Worse) + ": " + v.consequence(a)
		}
		t.Add(a.Name, a.Value, worse)
	}
	intro := joinSentences(
		"Only the cheapest option that may pass was run with worse inputs.",
		reports.TailCaveat(&v.Model),
	)
	return []doc.Block{{Heading: "Appendix: assumptions", Paragraph: doc.Line{Text: intro}, Table: t}}
}

// pricesSection returns the parts of the cost of each plan.
func (v *review) pricesSection() []doc.Block {
	if !v.isPriced() {
		return nil
	}
	t := text.Table{Headers: []string{"Option", "One node", "Nodes " + v.period(), "Traffic between zones"}}
	for i, p := range v.Plans {
		if m := p.Peak().Cell.Checks[0].Monthly; m != nil {
			transfer := ""
			if p.Cost.Transfer > 0 {
				transfer = v.money(v.InPeriod(p.Cost.Transfer))
			}
			t.Add(reports.PlanLabel(i), m.NodePrice, v.money(v.InPeriod(p.Cost.Nodes)), transfer)
		}
	}
	m, usual := v.Today.Checks[0].Monthly, v.Phases[len(v.Phases)-1]
	all := []string{ifSet("Today's price is for %s.", m.PriceList)}
	switch {
	case v.unchanged().Cost.Transfer > 0:
		all = append(all, fmt.Sprintf("Traffic between zones costs %s, at a mean load of %s of the usual peak "+
			"(prices.peak_hours).", m.TransferPrice, text.Percent(usual.BusyHours/max(1, usual.Hours))))
	case m.Transfer == nil:
		all = append(all, "Traffic between zones is not included (prices.cross_zone_transfer).")
	}
	all = append(all, "Backups, clients, proxies and support are extra.")
	return []doc.Block{{Heading: "Appendix: prices", Table: t}, doc.Paragraph("", joinSentences(all...))}
}

// runsSection says how to repeat the runs, if they have been saved.
func (v *review) runsSection() (all []doc.Block) {
	add := func(purpose, command string) {
		if command != "" {
			all = append(all, doc.Block{Paragraph: doc.Line{Text: purpose}, Code: command})
			all[0].Heading = "Appendix: the runs"
		}
	}
	add("To repeat the runs, or only one of them with --strategy NAME:", v.Command)
	add("To test the failures at the full rate:", v.FailureTest.Command)
	return all
}
