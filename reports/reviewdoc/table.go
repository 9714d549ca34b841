package reviewdoc

import (
	"fmt"
	"math"
	"slices"

	"hotslot/internal/metric"
	"hotslot/internal/text"
	"hotslot/result"
)

// A column is a cell in the table of the first page.
type column struct {
	*result.Cell
	heading string
	failure *result.Check // may be nil
	phase   result.Phase  // for which it is billed; zero if it is not
}

const cross = " ✗"

// columns returns today's cluster now and under the highest demand, and the plan under that.
func (v *review) columns() []column {
	billed := v.Phases[len(v.Phases)-1] // an ordinary phase
	peak := v.Phases[0]
	for _, p := range v.Phases {
		if p.Load > peak.Load || p.Data > peak.Data {
			peak = p
		}
	}
	usual := result.Phase{Demand: v.Today.Now.Demand, Hours: peak.Hours}
	usual.BusyHours = peak.Hours * billed.BusyHours / max(1, billed.Hours)
	all := []column{{v.Today.Now, "Today", v.Today.Failure, usual}}
	name := v.peakName() + ", "
	if v.Today.AtPeak != nil && v.Today.AtPeak.Demand == v.Today.Now.Demand {
		name = ""
	} else if v.Today.AtPeak != nil {
		all = append(all, column{Cell: v.Today.AtPeak, heading: name + "unchanged"})
	}
	if v.Plan == nil {
		return all
	}
	s := v.Plan.Peak()
	planned := column{s.Cell, text.Capitalize(name + "as planned"), s.Failure, peak}
	switch last := len(all) - 1; {
	case s.Cell.Name == v.Today.Now.Name:
	case last > 0 && size(&s.Cell.Design) == size(&all[last].Design) && all[last].Checks.Passed():
		all[last] = planned
	default:
		all = append(all, planned)
	}
	return all
}

// comparison returns the table of the first page.
func (v *review) comparison() text.Table {
	columns := v.columns()
	t := text.Table{Headers: []string{""}, KeepColumns: 1}
	for _, c := range columns {
		t.Headers = append(t.Headers, c.heading)
	}
	t.Headers = append(t.Headers, "Limit")
	add := func(name, limit string, value func(column) string) {
		row := []string{name}
		for _, c := range columns {
			row = append(row, value(c))
		}
		if slices.ContainsFunc(row[1:], func(cell string) bool { return cell != "" }) {
			t.Add(append(row, limit)...)
		}
	}
	add("Peak load", "", func(c column) string { return text.Rate.Short(c.Rate) })
	add("Shards", "", func(c column) string { return fmt.Sprint(c.Design.Shards) + ifSet(" × %s", c.Design.Machine()) })
	add("Replicas per shard", "", func(c column) string { return fmt.Sprint(c.Design.Replicas) })
	for _, r := range result.ResourcesInReview {
		name, limit := text.Capitalize(string(r))+", busiest node", ""
		hasZoneDown := func(c column) bool { return c.Checks.Find(result.ZoneDownRun) != nil }
		if r != result.MemoryResource && slices.ContainsFunc(columns, hasZoneDown) {
			name += " with a zone down"
		}
		if v.Limits[r] > 0 {
			limit = text.Share.Short(v.Limits[r])
		}
		add(name, limit, func(c column) string { return v.useCell(c.Cell, r) })
	}
	for _, o := range objectives(columns) {
		add(text.Capitalize(o.Label)+o.condition, formatValue(&o.Threshold, o.Limit), o.valueIn)
	}
	add("Recovery from a lost zone or primary", v.recoveryLimit(), column.recovery)
	period := " per month"
	if hours := columns[0].phase.Hours; hours != result.HoursPerMonth {
		period = fmt.Sprintf(" for %.0f days", hours/24)
	}
	add("Nodes"+period, "", func(c column) string { return v.amount(c.Bill(c.phase).Nodes) })
	add("Traffic between zones"+period, "", func(c column) string { return v.amount(c.Bill(c.phase).Transfer) })
	return t
}

// amount formats a cost, or returns "" if it is 0.
func (v *review) amount(cost float64) string {
	if math.Round(cost) == 0 {
		return ""
	}
	return v.money(cost)
}

// useCell returns the use of a resource in a cell or, past its limit, what follows from that.
func (v *review) useCell(c *result.Cell, r result.NodeResource) string {
	if c.Use[r] == 0 {
		return ""
	}
	use := v.formatUse(c, r)
	switch {
	case r == result.MemoryResource && c.RejectsWrites:
		return "writes fail" + cross
	case r == result.MemoryResource && c.HitRate > 0:
		use += ", hit ratio " + text.Share.Short(c.HitRate)
	}
	if slices.Contains(v.overused(c), r) {
		use += cross
	}
	return use
}

// isServing reports whether the cluster in a cell does all of its work, so that its latency means something.
func isServing(c *result.Cell) bool {
	return !c.RejectsWrites &&
		!slices.ContainsFunc(c.Checks, func(c *result.Check) bool { return misses(c, metric.Overloaded) })
}

// An objective is a row of the table for a limit of the SLO.
type objective struct {
	result.Threshold
	kind      result.CheckKind // of the runs in which it is measured
	condition string           // describes that kind
}

// objectives returns the limits that the scenario states, and any other that a cell misses. A miss in another run than
// the normal one has its own row, because a cell that misses earlier does not have that run.
func objectives(columns []column) (all []objective) {
	for _, c := range columns {
		for _, run := range []*result.Check{c.Checks[0], c.Checks.Deciding()} {
			for _, t := range run.SLO.Thresholds {
				isShown := !t.IsDefault && run == c.Checks[0] || t.Verdict == result.Fail && isServing(c.Cell)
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

// valueIn returns the worst value of o in a column.
func (o objective) valueIn(c column) string {
	run := c.Checks.Find(o.kind)
	switch {
	case run == nil || c.RejectsWrites:
		return ""
	case !isServing(c.Cell) && o.Quantity.IsLatency():
		return "overloaded" + cross
	case !isServing(c.Cell):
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

// recovery returns the outcome of the failure of c, if it has had one.
func (c column) recovery() string {
	switch f := c.failure; {
	case f == nil:
		return ""
	case !f.Failure.Recovered:
		return "not in time" + cross
	case misses(f, metric.RecoveryTime):
		return text.Seconds(f.Failure.Recovery) + cross
	case !f.SLO.IsMet():
		return text.Seconds(f.Failure.Recovery) + ", but misses the SLO" + cross
	}
	return text.Seconds(c.failure.Failure.Recovery)
}
