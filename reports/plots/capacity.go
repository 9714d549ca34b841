package plots

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"hotslot/internal/text"
	"hotslot/reports"
	"hotslot/result"
)

// ForCapacity returns the charts for a capacity search: "max-throughput" and
// "p99-vs-load". A search for the smallest sufficient value of a setting gets
// "required" and "p99-vs-setting" instead.
func ForCapacity(c *result.Capacity) []*Chart {
	if len(c.Strategies) == 0 {
		return nil
	}
	s := search{Capacity: result.Rounded(c)}
	details := []string{c.Model.Version, text.Plural(c.Runs, "run")}
	if c.Killed != "" {
		details = append(details, "after losing: "+c.Killed)
	}
	s.source = source(&c.Scenario, c.Partial, details...)
	charts := []*Chart{s.maxThroughputChart()}
	if c.Vary != "" {
		charts[0] = s.requiredChart()
	}
	if curves := s.curves(); len(curves) > 0 {
		charts = append(charts, s.curvesChart(charts[0].Title, curves))
	}
	return charts
}

// A search is the result of a capacity search, prepared for plotting.
type search struct {
	*result.Capacity
	source string
}

// noAnswerText describes a strategy for which the search found no passing point.
func (s search) noAnswerText(c *result.StrategyCapacity) string {
	switch {
	case s.Partial:
		return "not known yet"
	case c.Certainty == result.Undecided:
		return "inconclusive"
	case s.Vary != "":
		return "none found"
	}
	return "fails at any load"
}

// unansweredRow returns the row of a strategy for which the search found no passing point.
func (s search) unansweredRow(c *result.StrategyCapacity) row {
	r := row{name: c.Name, color: red, note: s.noAnswerText(c)}
	if s.Partial || c.Certainty == result.Undecided {
		r.color = gray
	}
	return r
}

// limitsNote lists the limits that every strategy had to meet, without spelling out the defaults.
func (s search) limitsNote() string {
	var shared []string
	rest := "."
	for _, c := range s.Strategies {
		for _, l := range c.Limits {
			lacks := func(other result.StrategyCapacity) bool { return !other.HasLimit(l.Expr) }
			switch {
			case l.IsDefault || slices.ContainsFunc(s.Strategies, lacks):
				rest = ", and the others in the report."
			case !slices.Contains(shared, reports.DescribeObjective(l)):
				shared = append(shared, reports.DescribeObjective(l))
			}
		}
	}
	if shared == nil {
		return ""
	}
	return " Limits: " + strings.Join(shared, ", ") + rest
}

// maxThroughput formats the highest load that meets a strategy's limits.
func maxThroughput(c *result.StrategyCapacity) string {
	if c.IsUnlimited() {
		return "over " + text.Rate.Short(float64(c.Rate[0]))
	}
	return text.Rate.Short(float64(c.Rate[0]))
}

func (s search) maxThroughputChart() *Chart {
	rows := make([]row, len(s.Strategies))
	for i := range rows {
		c := &s.Strategies[i]
		rows[i] = s.unansweredRow(c)
		if c.NoLoadPasses() {
			continue
		}
		factor := float64(c.Factor[0])
		rows[i].value, rows[i].valueText = result.One(float64(c.Rate[0])), maxThroughput(c)
		rows[i].note, rows[i].color = fmt.Sprintf("%gx the load", factor), passColor(factor >= 1)
		if at := slices.IndexFunc(c.Curve, func(p result.LoadPoint) bool { return p.Factor == factor }); at >= 0 {
			if p := c.Curve[at]; p.Offered >= 0.95*p.Rate { // open loop
				rows[i].reference = p.Offered / factor
			}
		}
		// Arrivals are random, so estimates of the same load differ slightly.
		if i > 0 && reports.WithinFraction(rows[i].reference, rows[i-1].reference, 0.02) {
			rows[i].reference = rows[i-1].reference
		}
	}
	title := "No strategy meets its limits at any load"
	if winners, best := markWinners(rows, false); winners != nil {
		title = capacityTitle(winners, len(rows), text.Rate.Short(best))
		if base := rows[0]; !base.winner && isPositive(base.value.Mean) {
			title += ", " + text.Factor(best/base.value.Mean) + " " + base.name
		}
	} else if s.Partial {
		title = "The search was interrupted before it found a capacity"
	}
	c := newChart("max-throughput", title,
		subtitle(&s.Scenario, "Maximum throughput that meets the SLO."+s.limitsNote()))
	bars := newBarChart(rows, text.Rate)
	bars.referenceName = "scenario's load"
	bars.draw(c.figure)
	return c.finish(s.source)
}

// capacityTitle states which strategies have the highest capacity.
func capacityTitle(winners []string, total int, capacity string) string {
	switch {
	case total == 1:
		return winners[0] + " has a capacity of " + capacity
	case len(winners) == total:
		return reports.Subject(winners, total, "has", "have") + " a similar capacity, about " + capacity
	}
	return reports.Subject(winners, total, "has", "tie for") + " the highest capacity: " + capacity
}

func (s search) requiredChart() *Chart {
	rows := make([]row, len(s.Strategies))
	for i, c := range s.Strategies {
		rows[i] = s.unansweredRow(&c)
		if c.RequiredValue > 0 {
			rows[i].value, rows[i].valueText = result.One(float64(c.RequiredValue)), fmt.Sprint(c.RequiredValue)
			rows[i].note, rows[i].color = text.Plural(c.Cost.Machines, "node"), blue
			if c.Cost.PricePerMonth > 0 {
				rows[i].note += ", " + text.Cost(s.Currency, c.Cost.PricePerMonth, c.Cost.ExcludesTransfer) +
					" per month"
			}
		}
	}
	load := text.Factor(s.Load) + " the load"
	title := fmt.Sprintf("No value of %s that was tried handles %s", s.Vary, load)
	if winners, best := markWinners(rows, true); winners != nil {
		title = fmt.Sprintf("%s %s with %s = %.0f",
			reports.Subject(winners, len(rows), "handles", "handle"), load, s.Vary, best)
	} else if s.Partial {
		title = "The search was interrupted before it found a sufficient value"
	}
	c := newChart("required", title,
		"Smallest value of "+s.Vary+" at which each strategy meets its limits. Lower is better."+s.limitsNote())
	bars := newBarChart(rows, text.Rate)
	bars.axis = wholeNumberAxis(plottedValues(rows))
	bars.draw(c.figure)
	return c.finish(s.source)
}

// wholeNumberAxis returns a linear axis without fractional ticks.
func wholeNumberAxis(values []float64) axis {
	a := linearAxis(values, 5, text.Compact.Short)
	whole := a.ticks[:0]
	for _, t := range a.ticks {
		if t.Value == math.Trunc(t.Value) {
			whole = append(whole, t)
		}
	}
	a.ticks = whole
	return a
}

const overallP99 = "P99 latency"

// curveLabel says what the curves show: the P99 of a workload if every point has a limit on that but none on
// the overall P99, and otherwise the overall P99.
func (s search) curveLabel() (label string) {
	for _, c := range s.Strategies {
		for _, p := range c.Curve {
			if c.P99Limit > 0 || p.WorkloadP99 == nil || label != "" && label != p.WorkloadP99.Label {
				return overallP99
			}
			label = p.WorkloadP99.Label
		}
	}
	return cmp.Or(label, overallP99)
}

// curves returns P99 by load or by setting for each strategy that has measurements.
func (s search) curves() []curve {
	var curves []curve
	for i := range s.Strategies {
		c := &s.Strategies[i]
		out := curve{name: c.Name, note: s.noAnswerText(c), color: gray, thresholdY: c.P99Limit,
			thresholdText: text.Micros.Short(c.P99Limit)}
		switch {
		case c.RequiredValue > 0:
			out.note = fmt.Sprintf("needs %d", c.RequiredValue)
		case !c.NoLoadPasses():
			out.note = "max " + maxThroughput(c)
		}
		for _, p := range c.Curve {
			if t := p.WorkloadP99; s.curveLabel() != overallP99 {
				p.P99, out.thresholdY = t.Value, float64(t.Limit)
				out.thresholdText = text.Micros.Short(out.thresholdY)
			}
			if !isPositive(float64(p.P99)) {
				continue
			}
			next := judgedPoint(max(p.Offered, p.Rate), result.One(float64(p.P99)), p.Verdict)
			if s.Vary != "" {
				next.x = float64(p.Value)
			}
			out.points = append(out.points, next)
		}
		if len(out.points) > 0 {
			curves = append(curves, out)
		}
	}
	return curves
}

// colorNote explains the colors of the points, and those that the limit would not lead a reader to expect.
func colorNote(curves []curve) string {
	var undecided, otherLimit string
	for _, c := range curves {
		for _, p := range c.points {
			switch {
			case p.verdict == result.Inconclusive:
				undecided = " Hollow gray ones are inconclusive."
			case p.verdict == result.Fail && p.y.Mean < c.thresholdY:
				otherLimit = " (below the dashed limit, for another reason)"
			}
		}
	}
	return " Solid blue points meet the SLO, and hollow red ones miss it" + otherLimit + "." + undecided
}

// passesBeyondMaximum reports whether a load above the capacity of c meets the SLO.
func passesBeyondMaximum(c result.StrategyCapacity) bool {
	return slices.ContainsFunc(c.Curve, func(p result.LoadPoint) bool {
		return p.Verdict == result.Pass && p.Factor > float64(c.Factor[0])
	})
}

// curvesChart draws the runs behind the answer, which is its title.
func (s search) curvesChart(title string, curves []curve) *Chart {
	xs, ys := curveValues(curves)
	name, about := "p99-vs-load", s.curveLabel()+" by offered load."
	x, xTitle := linearAxis(xs, 6, text.Compact.Short), "Offered load (ops/s)"
	var capacities []float64
	for _, c := range s.Strategies {
		capacities = append(capacities, float64(c.Rate[0]))
	}
	lowest, _ := extent(capacities)
	switch _, last := extent(xs); {
	case s.Vary != "":
		name, about = "p99-vs-setting", s.curveLabel()+" by "+s.Vary+". At "+text.Factor(s.Load)+" the load."
		x, xTitle = wholeNumberAxis(xs), s.Vary
	case last > 4*lowest: // a linear axis would squeeze the lower curves against the left edge
		x, xTitle = logAxis(xs, 8, text.Compact.Short), "Offered load (ops/s, log scale)"
	}
	c := newChart(name, title, subtitle(&s.Scenario, about))
	c.notes = colorNote(curves)
	if s.Vary == "" && slices.ContainsFunc(s.Strategies, passesBeyondMaximum) {
		c.notes += " A maximum leaves a margin, so a higher load can still pass."
	}
	drawCurves(c.figure, curves, x, latencyAxis(ys, 6), xTitle)
	return c.finish(s.source)
}
