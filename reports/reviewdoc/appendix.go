package reviewdoc

import (
	"fmt"
	"slices"
	"strings"

	"hotslot/internal/text"
	"hotslot/reports"
	"hotslot/reports/doc"
	"hotslot/result"
)

// alternativesSection returns a row for the plan, and one for each alternative that is not on the first page.
func (v *review) alternativesSection() []doc.Block {
	others := slices.DeleteFunc(slices.Clone(v.Alternatives), isOnFirstPage)
	leftOut := ifSet("We left out the strategies %s, which do other work or have no plan.", text.List(v.LeftOut))
	if v.Plan == nil || len(others) == 0 && leftOut == "" {
		return nil
	}
	period, share := v.period()
	t := text.Table{Headers: []string{"Instead", "Cost", "Why not"}}
	cost := func(p *result.Plan) string {
		if !v.isPriced() {
			return text.Plural(p.Peak().Cell.Design.Machines, "machine")
		}
		return v.money(share * p.Cost.Total())
	}
	for _, a := range others {
		action := v.describePlan(&a.Plan, v.Plan.Changes())
		if a.Kind == result.MoreReplicasPlan {
			action += ", and keep " + text.Plural(a.Peak().Cell.Design.Replicas, "replica") + " each"
		}
		t.Add(text.Capitalize(action), cost(&a.Plan), text.Capitalize(v.whyNot(&a)))
	}
	intro := "The plan takes " + cost(v.Plan)
	if v.isPriced() {
		intro = "The plan costs " + cost(v.Plan) + " " + period
	}
	if v.Plan.Cost.Transfer > 0 {
		intro += ", with the traffic between zones"
	}
	intro = joinSentences(intro+". The alternatives have had no failure test.", leftOut)
	return []doc.Block{{Heading: "Alternatives", Paragraph: doc.Line{Text: intro}, Table: t}}
}

// reasons says why a kind of alternative has lost although it passes.
var reasons = map[result.AlternativeKind]string{
	result.MoreReplicasPlan:  "a failover does not need the further replicas",
	result.FewerReplicasPlan: "a shard would have no spare replica after a failure",
	result.DowntimePlan:      "it takes a new cluster, and downtime",
	result.SingleShardPlan:   "a failure hits all keys, and we cannot simulate the failover of a single shard",
}

// whyNot returns the reasons why an alternative is not the plan.
func (v *review) whyNot(a *result.Alternative) string {
	if c := a.Peak().Cell; !c.Checks.Passed() {
		if v.Forecast.Grows() {
			return "in " + text.Uncapitalize(v.peakName()) + ", " + v.describeMiss(c)
		}
		return v.describeMiss(c)
	}
	all := []string{reasons[a.Kind], reports.ListTradeOffs(a.TradeOffs)}
	for _, c := range v.ownChanges(a) {
		all = append(all, c.TradeOff, c.Caveat)
	}
	all = slices.DeleteFunc(all, func(reason string) bool { return reason == "" })
	switch {
	case len(all) > 0:
		return strings.Join(all, "; ")
	case a.Kind == result.StrategyPlan:
		return "the plan needs no such change"
	case a.Cost.Total() > v.Plan.Cost.Total():
		return "it costs more"
	}
	return "it saves too little to be worth the change"
}

// assumptionsSection returns the assumptions that are not on the first page, the prices, and how to repeat the runs.
func (v *review) assumptionsSection() []doc.Block {
	t := text.Table{Headers: []string{"Not stated in the scenario", "We assumed", "If it is worse"}}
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
	all := []doc.Block{{Heading: "Assumptions", Table: t}, paragraph("Prices", v.prices()...)}
	all[0].Paragraph.Text = reports.TailCaveat(&v.Model)
	if v.Plan != nil && v.Plan.Peak().Failure != nil && v.Plan.Peak().Failure.Kind == result.FailureRun {
		f := v.Plan.Peak().Failure.Failure
		all = append(all, paragraph("Failure",
			"If "+f.Name()+" fails at the plan's peak, service "+reports.DescribeFailure(f)+"."))
	}
	if v.Command != "" {
		const repeat = "To repeat the runs, or only one of them with --strategy NAME:"
		all = append(all, doc.Block{Paragraph: doc.Line{Text: repeat}, Code: v.Command})
	}
	return all
}

// prices says how costs are computed.
func (v *review) prices() []string {
	if !v.isPriced() {
		return nil
	}
	c := v.Today.Now
	if v.Plan != nil {
		c = v.Plan.Peak().Cell
	}
	m, usual := c.Checks[0].Monthly, v.Phases[len(v.Phases)-1]
	all := []string{"A node costs " + m.NodePrice + ifSet(" (%s)", m.PriceList) + "."}
	switch {
	case c.TransferPerHour > 0:
		all = append(all, fmt.Sprintf("Traffic between zones costs %s, at a mean load of %s of the usual peak "+
			"(prices.peak_hours).", m.TransferPrice, text.Percent(usual.BusyHours/max(1, usual.Hours))))
	case m.Transfer == nil:
		all = append(all, "Traffic between zones is not included (prices.cross_zone_transfer).")
	}
	return append(all, "Backups, clients and support are extra.")
}
