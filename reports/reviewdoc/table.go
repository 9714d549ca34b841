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

// This file has the table of the first page, with a column for each plan.

const cross = " ✗"

// comparison returns the table.
func (v *review) comparison() text.Table {
	t := text.Table{Headers: []string{""}, KeepColumns: 1}
	var peaks []*result.Cell
	for i := range v.Plans {
		t.Headers, peaks = append(t.Headers, v.Plans[i].Name()), append(peaks, v.Plans[i].Peak().Cell)
	}
	t.Headers = append(t.Headers, "Limit")
	add := func(name, limit string, value func(*result.Plan) string) {
		row := []string{name}
		for i := range v.Plans {
			row = append(row, value(&v.Plans[i]))
		}
		if slices.ContainsFunc(row[1:], func(cell string) bool { return cell != "" }) {
			t.Add(append(row, limit)...)
		}
	}
	addAtPeak := func(name, limit string, value func(*result.Cell) string) {
		add(name+v.atPeak(), limit, func(p *result.Plan) string { return value(p.Peak().Cell) })
	}
	add("Verdict", "", v.verdictCell)
	add("Shards", "", v.shardsCell)
	add("Changes", "", v.changesCell)
	if v.isPriced() {
		add("Cost "+v.period(), "", v.costCell)
	} else {
		add("Machines", "", func(p *result.Plan) string { return fmt.Sprint(p.Peak().Design.Machines) })
	}
	if v.Budget > 0 {
		add("Highest month", v.money(v.Budget), func(p *result.Plan) string { return v.amount(p.HighestMonth) })
	}
	add(v.lifetimeName(), "", func(p *result.Plan) string { return v.deadlineCell(p.Limit) })
	add("At "+text.Share.Short(v.Forecast.FasterGrowth)+" a month", "",
		func(p *result.Plan) string { return v.deadlineCell(p.FasterLimit) })
	hasZoneDown := slices.ContainsFunc(peaks, func(c *result.Cell) bool {
		return c.Checks.Find(result.ZoneDownRun) != nil
	})
	for _, r := range result.ResourcesInReview {
		name := text.Capitalize(string(r))
		if r != result.MemoryResource && hasZoneDown {
			name += " (zone down)"
		}
		addAtPeak(name, v.limitCell(r), func(c *result.Cell) string { return v.useCell(c, r) })
	}
	all := objectives(peaks)
	if !slices.ContainsFunc(all, func(o objective) bool { return o.Quantity.Metric == metric.HitRate }) {
		addAtPeak("Hit ratio", "", hitRateCell)
	}
	for _, o := range all {
		addAtPeak(text.Capitalize(o.Label)+o.condition, formatValue(&o.Threshold, o.Limit), o.valueIn)
	}
	add("Recovery from a lost zone or primary", v.recoveryLimit(), recoveryCell)
	return t
}

// atPeak returns a phrase for the time with the highest demand, with a leading space. It is "" if demand is constant.
func (v *review) atPeak() string {
	switch f := &v.Forecast; {
	case f.SaleHours > 0:
		return " in the sale"
	case f.Grows():
		return fmt.Sprint(" in month ", f.Months)
	}
	return ""
}

// verdictCell returns the mark of p, with the check that it does not pass.
func (v *review) verdictCell(p *result.Plan) string {
	mark := reports.Mark(p.Verdict, p.Doubts())
	switch s := &p.Stages[p.Flaw.Stage]; p.Flaw.Kind {
	case result.LoadFlaw:
		return mark + " " + v.nameMiss(s.Cell)
	case result.StartFlaw:
		return mark + " " + v.nameMiss(s.Start)
	case result.FailureFlaw:
		return mark + " loss of " + s.Failure.Failure.Name()
	case result.GuaranteeFlaw:
		return mark + " gives up a guarantee"
	case result.BudgetFlaw:
		return mark + " budget"
	case result.UntestedFlaw:
		return mark + " not fully tested"
	}
	if p == v.Plan() {
		return mark + " recommended"
	}
	return mark
}

// nameMiss returns the name of what a cell lacks, such as "memory" or "P99 latency".
func (v *review) nameMiss(c *result.Cell) string {
	if overused := v.overused(c); overused != nil {
		return string(overused[0])
	}
	if t := c.Checks.Deciding().Miss(); t != nil && !t.Caps(metric.Overloaded) {
		return cmp.Or(t.Label, "SLO")
	}
	return "load"
}

// shardsCell returns a phrase such as "5, then 8 × cache.r7g.large, 2 replicas" for the servers that p changes to, or
// for today's if it keeps those.
func (v *review) shardsCell(p *result.Plan) string {
	today, peak := &v.Today.Design, &p.Peak().Design
	var counts []string
	for _, s := range p.Stages {
		if s.First <= p.Peak().First && (size(&s.Design) != size(today) || s.First == p.Peak().First) {
			counts = append(counts, fmt.Sprint(s.Design.Shards))
		}
	}
	cell := strings.Join(slices.Compact(counts), ", then ") + ifSet(" × %s", peak.Machine())
	before := *today
	if slices.ContainsFunc(v.Plans, func(p result.Plan) bool { return p.Peak().Design.Replicas != today.Replicas }) {
		before.Replicas = -1
	}
	return cell + ifSet(", %s", strings.ReplaceAll(extras(peak, &before), " each", ""))
}

// changesCell says when p changes something.
func (v *review) changesCell(p *result.Plan) string {
	var all []string
	before := &v.Today.Design
	for i := range p.Stages {
		s := &p.Stages[i]
		switch {
		case len(s.Changes) == 0 && size(&s.Design) == size(before):
		case i > 0 && v.Phases[s.First-1].IsSale && slices.Contains(all, v.when(&p.Stages[i-1])):
			all[len(all)-1] = "around the sale"
		default:
			all = append(all, v.when(s))
		}
		before = &s.Design
	}
	return text.List(all)
}

// costCell returns the whole cost of p.
func (v *review) costCell(p *result.Plan) string {
	if p.Peak().Design.MonthlyCost == 0 {
		return "no price"
	}
	return v.money(v.InPeriod(p.Cost.Total()))
}

// amount formats a cost, or returns "" if it is 0.
func (v *review) amount(cost float64) string {
	if math.Round(cost) == 0 {
		return ""
	}
	return v.money(cost)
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
	case d.At == nil:
		return "about " + when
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
	if r == result.MemoryResource && c.RejectsWrites {
		return "writes fail" + cross
	}
	if slices.Contains(v.overused(c), r) {
		use += cross
	}
	return use
}

// An objective is a row of the table for a limit of the SLO.
type objective struct {
	result.Threshold
	kind      result.CheckKind // of the runs in which it is measured
	condition string           // describes that kind
}

// objectives returns the limits that the scenario states, and any other that a cell misses. A miss in another run than
// the normal one has its own row, because a cell that misses earlier does not have that run.
func objectives(cells []*result.Cell) (all []objective) {
	for _, c := range cells {
		for _, run := range []*result.Check{c.Checks[0], c.Checks.Deciding()} {
			for _, t := range run.SLO.Thresholds {
				isShown := !t.IsDefault && run == c.Checks[0] || t.Verdict == result.Fail && c.IsServing()
				isListed := slices.ContainsFunc(all, func(o objective) bool { return o.kind == run.Kind && o.is(t) })
				if isShown && !isListed && t.Resource() == "" && t.Label != "" {
					all = append(all, objective{t, run.Kind, condition(run)})
				}
			}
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
	run := c.Checks.Find(o.kind)
	switch {
	case run == nil || c.RejectsWrites:
		return ""
	case !c.IsServing() && o.Quantity.IsLatency():
		return "overloaded" + cross
	case !c.IsServing():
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

// recoveryCell returns the worst recovery of any stage of p.
func recoveryCell(p *result.Plan) string {
	var worst *result.Check
	for _, s := range p.Stages {
		if s.Failure != nil && (worst == nil || timeToRecover(s.Failure) > timeToRecover(worst)) {
			worst = s.Failure
		}
	}
	switch {
	case worst == nil:
		return ""
	case !worst.Failure.Recovered:
		return "not in time" + cross
	case misses(worst, metric.RecoveryTime):
		return text.Seconds(worst.Failure.Recovery) + cross
	case worst.SLO.Verdict == result.Fail:
		return text.Seconds(worst.Failure.Recovery) + ", but misses the SLO" + cross
	}
	return text.Seconds(worst.Failure.Recovery)
}

// timeToRecover returns the seconds until the recovery from a failure, which are infinite if the run has ended first.
func timeToRecover(c *result.Check) float64 {
	if !c.Failure.Recovered {
		return math.Inf(1)
	}
	return c.Failure.Recovery
}
