package reviewdoc

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"hotslot/internal/metric"
	"hotslot/internal/text"
	"hotslot/reports"
	"hotslot/result"
)

// This file has the tables of the first page: today's cluster, and the options.

const (
	cross   = " ✗"
	noValue = "–"
)

// A figure is a quantity by which clusters are compared.
type figure struct {
	name, limit string
	in          func(*result.Cell) string // returns "" if the value means nothing
	deadline    *result.Deadline          // of today's cluster; may be nil
}

// figures returns the resources, the hit ratio of a cache, and the limits that the scenario states.
func (v *review) figures() (all []figure) {
	for _, r := range result.ResourcesInReview {
		in := func(c *result.Cell) string { return v.useCell(c, r) }
		all = append(all, figure{string(r), v.limitCell(r), in, v.Deadlines[r]})
	}
	stated := objectives(v.Today)
	if !slices.ContainsFunc(stated, func(o objective) bool { return o.Quantity.Metric == metric.HitRate }) {
		all = append(all, figure{name: "hit ratio", in: hitRateCell})
	}
	for _, o := range stated {
		f := figure{name: o.Label, limit: formatValue(&o.Threshold, o.Limit), in: o.valueIn}
		for _, d := range []*result.Deadline{v.Breakdown, v.unchanged().Limit} {
			if d != nil && d.At != nil && v.Forecast.Grows() &&
				slices.ContainsFunc(d.At.Checks.Deciding().SLO.With(result.Fail), o.is) {
				f.deadline = d
			}
		}
		all = append(all, f)
	}
	return slices.DeleteFunc(all, func(f figure) bool { return f.in(v.Today) == "" })
}

// todayTable returns the figures of today's cluster, now and under the coming demand.
func (v *review) todayTable() text.Table {
	t := text.Table{Headers: []string{
		"Today's busiest node", "Today", text.Capitalize(strings.TrimSpace(v.atPeak())), "Limit", "Reached in",
	}}
	for _, f := range v.figures() {
		today, later := f.in(v.Today), ""
		if v.atPeak() != "" && (!v.Forecast.Grows() || v.Forecast.SaleHours > 0) {
			later = cmp.Or(f.in(v.unchanged().Peak().Cell), noValue)
		}
		name := text.Capitalize(f.name)
		if f.name == string(result.CPUResource) && v.IsCPUMeasured {
			name += " (measured today)"
		}
		t.Add(name, today, later, f.limit, v.markedDeadline(f.deadline))
	}
	return t
}

// options returns the indexes of the plans that have a row. No change has none if the page has said why it fails.
func (v *review) options() (all []int) {
	for i, p := range v.Plans {
		if i > 0 || p.Verdict != result.Fail || p.Flaw.Kind == result.BudgetFlaw || len(p.Strategies) > 0 {
			all = append(all, i)
		}
	}
	return all
}

// optionsTable returns a row for each option.
func (v *review) optionsTable() text.Table {
	cost, lifetime := "Extra cost "+v.period(), v.lifetimeName()
	if !v.isPriced() {
		cost = "Machines"
	}
	if v.Forecast.Grows() {
		lifetime += " (if growth is a third faster)"
	}
	t := text.Table{Headers: []string{"", "Option", cost, "Disruption", lifetime, "Ceiling"}}
	for _, i := range v.options() {
		p := &v.Plans[i]
		label, name := reports.Mark(p.Verdict, p.Doubts()), reports.PlanLabel(i)
		if i > 0 {
			label, name = label+"\u00a0"+name, text.Capitalize(v.name(p))
		} else if v.Fix != nil {
			name = "Only the change to the clients"
		}
		if p.Kinds[0] != result.StrategyPlan || len(p.Strategies) > 1 {
			name += ifSet(" (as in %s)", text.List(p.Strategies))
		}
		t.Add(label, name, v.costCell(p), v.disruptionCell(p), v.lifetimeCell(p), v.ceilingCell(p))
	}
	return t
}

// figuresTable returns the figures of the options under the highest demand.
func (v *review) figuresTable() text.Table {
	t := text.Table{Headers: []string{"Busiest node" + v.atPeak()}}
	for _, f := range v.figures() {
		t.Headers = append(t.Headers, text.Capitalize(f.name))
	}
	for _, i := range v.options() {
		row := []string{reports.PlanLabel(i)}
		for _, f := range v.figures() {
			row = append(row, cmp.Or(f.in(v.Plans[i].Peak().Cell), noValue))
		}
		if i > 0 || v.Forecast.Grows() { // Otherwise the first table has them.
			t.Add(row...)
		}
	}
	return t
}

// atPeak returns a phrase for the time with the highest demand, with a leading space. It is "" if demand is constant.
func (v *review) atPeak() string {
	switch f := &v.Forecast; {
	case f.SaleHours > 0:
		return " in the sale"
	case f.Grows():
		return fmt.Sprint(" in month ", f.Months)
	case f.Start != v.Today.Demand:
		return " at the new peak"
	}
	return ""
}

// name returns what p changes when, as in "5 shards before month 3".
func (v *review) name(p *result.Plan) string {
	var all []string
	before := &v.Today.Design
	for j, s := range p.Stages {
		var actions []string
		for _, c := range s.Changes {
			if p.Kinds[0] == result.StrategyPlan { // The appendix has its description.
				c.Action = "our plan " + c.Name + ifSet(" (%s)", software(&s.Design, before))
			}
			actions = append(actions, c.Action)
		}
		servers, when, phase := sizeAfter(&s.Design, before), v.when(&s), v.Phases[s.First]
		if p.HasEstimatedSpeed && s.Design.NodeType != before.NodeType {
			servers += " (speed estimated)"
		}
		if phase.IsSale && size(&s.Design) != size(&p.Stages[j+1].Design) {
			when = fmt.Sprintf("for the %.0f days around the sale", phase.Hours/24)
		}
		switch isOtherSize := size(&s.Design) != size(before) && size(&s.Design) != size(&v.Today.Design); {
		case isOtherSize:
			all = append(all, ifSet("%s: ", text.List(actions))+servers+" "+when)
		case actions != nil:
			all = append(all, text.List(actions)+", "+when)
		}
		before = &p.Stages[j].Design
	}
	return strings.Join(all, "; then ")
}

// software names the engine and the cluster mode of d, as far as they differ from those of an earlier design.
func software(d, before *result.Design) string {
	var all []string
	if d.Version != before.Version {
		all = append(all, "on "+d.Version)
	}
	if d.Kind != before.Kind {
		all = append(all, "in "+d.Kind+" mode")
	}
	return strings.Join(all, " ")
}

// costCell returns what p adds to the cost of no change, in the period of the review and in each month after it.
func (v *review) costCell(p *result.Plan) string {
	signed := func(amount float64) string {
		if amount < 0 {
			return "−" + v.money(-amount)
		}
		return v.money(math.Abs(amount))
	}
	afterward := math.Round(p.LastMonth - v.unchanged().LastMonth)
	switch {
	case !v.isPriced():
		return fmt.Sprint(p.Peak().Design.Machines)
	case p.Peak().Design.MonthlyCost == 0:
		return "no price"
	case v.StatesMonthlyCosts() || math.Abs(afterward) <= result.CostNoise*p.LastMonth:
		return signed(v.extraCost(p))
	}
	return signed(v.extraCost(p)) + ", then " + signed(afterward) + " a month"
}

var disruptionPhrases = map[result.Disruption]string{
	result.Downtime:          "downtime and a new endpoint",
	result.ApplicationChange: "a change to the application",
	result.LessRedundancy:    "fewer replicas",
	result.NodeReplacement:   "replaces every node",
	result.NodeRelocation:    "moves some nodes",
	result.RollingRestart:    "every node restarts, and every primary fails over",
	result.OnlineResharding:  "online resharding",
	result.ClientChange:      "new client settings",
}

// disruptionCell returns what p takes or risks besides its cost. Each kind is described by its first occurrence.
func (v *review) disruptionCell(p *result.Plan) string {
	var kinds []result.Disruption
	var all []string
	for _, s := range p.Stages {
		for _, d := range cmp.Or(s.Transition, new(result.Transition)).Disruptions {
			isWayBack := s.First > 0 && v.Phases[s.First-1].IsSale && d == result.LessRedundancy
			if !slices.Contains(kinds, d) && !isWayBack {
				kinds, all = append(kinds, d), append(all, disruptionPhrases[d]+extent(d, &s))
			}
		}
	}
	var caveats result.Caveats
	for _, c := range p.Changes() {
		caveats = caveats.With(c.Caveats...)
	}
	catches := slices.Concat(caveats.Catches(), caveats.Of(result.SideEffect))
	// The trade-offs would say the same as the caveats, in other words.
	catch := cmp.Or(strings.Join(catches, "; "), reports.ListTradeOffs(p.TradeOffs))
	if i := slices.Index(kinds, result.ApplicationChange); i >= 0 {
		all[i] += ifSet(" (%s)", catch)
	} else if catch != "" {
		all = append(all, catch)
	}
	if p == v.unchanged() && v.Fix != nil {
		return disruptionPhrases[result.ClientChange]
	}
	if v.gaps().Label != "" && kinds == nil && p != v.unchanged() {
		return "not known"
	}
	return cmp.Or(strings.Join(all, "; "), "none")
}

// extent returns the words that follow the name of a disruption on the way to s.
func extent(d result.Disruption, s *result.Stage) string {
	r := s.Transition.Resharding
	switch {
	case d == result.LessRedundancy && s.Cell.Checks[0].Strategy.Cost.Replicas <= 1:
		return ", so that a shard has none left after a failure"
	case d != result.OnlineResharding:
		return ""
	case r.Check == nil:
		return " of " + text.Bytes.Short(text.Round(r.Bytes, 2))
	case r.Check.Load < 1:
		return ", about " + text.Span(r.Seconds) + " at " + text.Percent(r.Check.Load) + " of the peak load"
	}
	return ", about " + text.Span(r.Seconds)
}

// lifetimeCell says when p reaches a limit, also if demand grows faster.
func (v *review) lifetimeCell(p *result.Plan) string {
	cell := v.markedDeadline(p.Limit)
	if d := p.FasterLimit; d != nil && d.Month > 0 && !d.IsLater {
		cell += fmt.Sprintf(" (~%d)", d.Month)
	}
	return cell
}

// ceilingCell says when p reaches its ceiling. It is "" if no plan has one.
func (v *review) ceilingCell(p *result.Plan) string {
	if p.Ceiling != nil {
		return v.markedDeadline(&p.Ceiling.Deadline)
	}
	if slices.ContainsFunc(v.Plans, func(p result.Plan) bool { return p.Ceiling != nil }) {
		return "none"
	}
	return ""
}

// markedDeadline is like deadlineCell, but marks an estimate.
func (v *review) markedDeadline(d *result.Deadline) string {
	if d != nil && d.At == nil && !d.IsLater && d.Holds != (result.Demand{}) && d.Holds != v.Today.Demand {
		return "~" + v.deadlineCell(d)
	}
	return v.deadlineCell(d)
}

func (v *review) lifetimeName() string {
	switch {
	case v.Forecast.Grows():
		return "Reaches a limit in"
	case v.Headroom > 0:
		return "Keeps its headroom up to"
	}
	return "Within its limits up to"
}

// deadlineCell returns the month of d or, without growth, the demand up to which the limits hold. It is "" if d is nil.
func (v *review) deadlineCell(d *result.Deadline) string {
	if d == nil {
		return ""
	}
	when := fmt.Sprint("month ", d.Month)
	if !v.Forecast.Grows() {
		switch when = "today's load"; {
		case d.Holds.Load != 1 && d.Holds.Load == d.Holds.Data:
			when = text.Factor(text.Round(d.Holds.Load, 2)) + " the load and data"
		case d.Holds.Load > 1 || d.Holds.Load < 1 && d.Holds.Data <= 1:
			when = text.Factor(text.Round(d.Holds.Load, 2)) + " the load"
		case d.Holds.Data != 1:
			when = text.Factor(text.Round(d.Holds.Data, 2)) + " the data"
		}
	}
	switch {
	case d.Holds == result.Demand{}:
		return "already past"
	case d.IsLater:
		return "beyond " + when
	}
	return when
}

// limitCell returns the limit on a resource, with the one that the headroom has tightened.
func (v *review) limitCell(r result.NodeResource) string {
	switch {
	case v.Limits[r] == 0:
		return ""
	case v.Limits[r] < v.UsualLimits[r]:
		return text.Share.Short(v.Limits[r]) + ", from " + text.Share.Short(v.UsualLimits[r])
	}
	return text.Share.Short(v.Limits[r])
}

func hitRateCell(c *result.Cell) string {
	if c.HitRate == 0 {
		return ""
	}
	return text.Share.Short(c.HitRate)
}

// useCell returns the use of a resource in a cell or, past its limit, what follows from that.
func (v *review) useCell(c *result.Cell, r result.NodeResource) string {
	if c.Use[r] == 0 {
		return ""
	}
	use := v.formatUse(c, r)
	const noise = 1.1
	if usual := c.Checks[0].Use(r); c.Checks.Find(result.ZoneDownRun) != nil && c.Use[r] > noise*usual {
		use = text.Percent(usual) + " (" + use + " with a zone down)"
	}
	if r == result.MemoryResource && c.RejectsWrites {
		return "writes fail" + cross
	}
	if slices.Contains(v.overused(c), r) {
		use += cross
	}
	return use
}

// An objective is a limit of the SLO, in any window.
type objective struct{ result.Threshold }

// objectives returns the limits that the scenario states for normal operation, apart from those on resources.
func objectives(c *result.Cell) (all []objective) {
	for _, t := range c.Checks[0].SLO.Thresholds {
		isListed := slices.ContainsFunc(all, func(o objective) bool { return o.is(t) })
		if !t.IsDefault && !isListed && t.Resource() == "" && t.Label != "" {
			all = append(all, objective{t})
		}
	}
	return all
}

// is reports whether t differs from o at most in its window.
func (o objective) is(t result.Threshold) bool {
	t.Quantity.Window = o.Quantity.Window
	return t.Quantity.Equal(o.Quantity) && t.Limit == o.Limit
}

// valueIn returns the worst value of o in a cell.
func (o objective) valueIn(c *result.Cell) string {
	run := c.Checks[0]
	switch {
	case c.RejectsWrites:
		return ""
	case run.Strategy.Overloaded && o.Quantity.IsLatency():
		return "overloaded" + cross
	case run.Strategy.Overloaded:
		return ""
	}
	var worst *result.Threshold
	for _, t := range run.SLO.Thresholds {
		if o.is(t) && (worst == nil || t.Value > worst.Value != t.Op.IsGreater()) {
			worst = &t
		}
	}
	switch {
	case worst == nil:
		return ""
	case worst.Verdict == result.Fail:
		return formatValue(worst, worst.Value) + cross
	}
	return formatValue(worst, worst.Value)
}

// recoveryLimit returns the limit on recovery_time.
func (v *review) recoveryLimit() string {
	lowest := math.Inf(1)
	for _, l := range v.Target.Limits {
		if l.Caps(metric.RecoveryTime) {
			lowest = min(lowest, float64(l.Low))
		}
	}
	return text.Micros.Short(lowest)
}
