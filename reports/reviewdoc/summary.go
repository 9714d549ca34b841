package reviewdoc

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"hotslot/reports/doc"
	"hotslot/reports/text"
	"hotslot/result"
)

// This file has the conclusions that both the document and the terminal show.

// conclusions returns the short form of the report.
func (v *review) conclusions() (b doc.Block) {
	b.Add("ANSWER", joinSentences(v.headline(), v.outcome()))
	b.Add("TODAY", joinSentences(v.currentHeadroom(), v.Current.Bottleneck))
	if v.Proposed != nil {
		b.Add("COST", v.costSummary())
		b.Add("FAILURES", v.failureSummary())
		b.Add("CONFIDENCE", v.confidence())
	}
	return b
}

// headline returns the recommendation as one sentence.
func (v *review) headline() string {
	switch v.Verdict {
	case result.KeepCluster:
		return "Keep today's cluster: " + size(&v.Current) + "."
	case result.ChangeCluster:
		return text.Capitalize(actions(v.Proposed)) + "."
	case result.OverBudget:
		return fmt.Sprintf("Nothing that was tried serves %s within the budget of %s per month.", v.targetLoad(), v.money(v.Target.Budget))
	}
	return "Nothing that was tried meets the target at " + v.targetLoad() + "."
}

// outcome says what the recommendation achieves, or why there is none.
func (v *review) outcome() string {
	switch v.Verdict {
	case result.Infeasible:
		return v.Obstacle
	case result.OverBudget:
		return fmt.Sprintf("The cheapest way to meet the target costs %s per month: %s.",
			text.Cost(v.Currency, v.Proposed.Cost(), v.Proposed.ExcludesTransfer()), cmp.Or(actions(v.Proposed), "keep today's cluster"))
	}
	p := v.Proposed.Peak
	subject := "It serves"
	if v.changed() {
		subject = "The cluster then serves"
	}
	return fmt.Sprintf("%s %s (%s) with a P99 of %s and the busiest node at %s CPU.", subject, v.targetLoad(),
		text.Rate.Short(demand(p)), orUnknown(p.P99, text.Micros.Short), text.Percent(p.CPU))
}

// demand returns the offered load, or the throughput of a closed loop.
func demand(p *result.OperatingPoint) float64 {
	if p.Offered == 0 {
		return p.Throughput
	}
	return p.Offered
}

// currentHeadroom says how much load today's cluster can take.
func (v *review) currentHeadroom() string {
	c := &v.Current
	switch {
	case c.MaxLoad == 0:
		return "Today's cluster misses the SLO at any load."
	case !c.Normal.MeetsSLO:
		return fmt.Sprintf("Today's cluster already misses the SLO. It can serve %s, which is %s of today's load.",
			text.Rate.Short(c.MaxThroughput), text.Percent(c.MaxLoad))
	}
	return fmt.Sprintf("Today the busiest node is at %s CPU. The cluster meets the SLO up to %s today's load, or %s.",
		text.Percent(c.Normal.CPU), text.Factor(c.MaxLoad), text.Rate.Short(c.MaxThroughput))
}

// costSummary compares the monthly cost of the proposed cluster with today's.
func (v *review) costSummary() string {
	c, _ := v.subject()
	now, then := v.Current.Cost(), c.Cost()
	switch {
	case !text.Finite(then) && c.Nodes != v.Current.Nodes:
		return fmt.Sprintf("The cost is unknown, because no node price is known. The number of nodes goes from %d to %d.", v.Current.Nodes, c.Nodes)
	case !text.Finite(then):
		return "The cost is unknown, because no node price is known."
	}
	msg := v.money(then) + " per month"
	if v.Verdict == result.OverBudget {
		msg = "The cheapest option costs " + msg
	}
	switch {
	case !v.changed():
		msg += ", as today"
	case !text.Finite(now):
		msg += "; today's cost is unknown"
	case math.Round(then) >= math.Round(now):
		msg += fmt.Sprintf(", which is %s more than today", v.money(math.Round(then)-math.Round(now)))
	default:
		msg += fmt.Sprintf(", which is %s less than today", v.money(math.Round(now)-math.Round(then)))
	}
	if growth := v.transferGrowth(); growth > 0 && v.changed() {
		msg += fmt.Sprintf(". That includes %s of transfer for the extra traffic, which you would pay with any cluster", v.money(growth))
	} else if growth > 0 {
		return fmt.Sprintf("%s, plus %s of cross-zone transfer for the extra traffic.", msg, v.money(growth))
	}
	switch m := c.Monthly; {
	case m.Transfer == nil:
		return msg + ". This excludes cross-zone transfer, whose price is unknown."
	case *m.Transfer >= 0.5:
		return fmt.Sprintf("%s. Nodes account for %s and cross-zone transfer for %s.", msg, v.money(*m.Nodes), v.money(*m.Transfer))
	}
	return msg + "."
}

// hoursPerMonth is the length of the month that a [result.MonthlyCost] covers.
const hoursPerMonth = 730

// transferGrowth returns how much of the increase in the cost of cross-zone transfer is due
// to the higher load, as opposed to changes such as new zones.
func (v *review) transferGrowth() float64 {
	now, then := v.Current.Monthly, v.Proposed.Monthly
	if now == nil || then == nil || now.Transfer == nil || then.Transfer == nil || v.Target.Load <= 1 || now.PeakHours == 0 {
		return 0
	}
	peakShare := now.PeakHours / (now.PeakHours + float64(now.OffPeakLoad*(hoursPerMonth-now.PeakHours)))
	return max(0, math.Round(min(*then.Transfer-*now.Transfer, *now.Transfer*peakShare*(v.Target.Load-1))))
}

// failureSummary says which failures the recommended cluster survives.
func (v *review) failureSummary() string {
	c, name := v.subject()
	var survived, fatal, reasons, sentences []string
	recovery := 0.0
	for _, f := range c.Failures {
		if f.Survives() {
			survived, recovery = append(survived, "a "+string(f.Kind)), max(recovery, f.Outcome.Recovery)
		} else {
			fatal, reasons = append(fatal, "a "+string(f.Kind)), append(reasons, f.Reason)
		}
	}
	if fatal != nil {
		sentences = append([]string{fmt.Sprintf("%s does not survive the loss of %s.", text.Capitalize(name), strings.Join(fatal, " or of "))},
			slices.Compact(reasons)...)
	}
	if survived != nil {
		sentences = slices.Insert(sentences, 0, fmt.Sprintf("At the peak, %s survives the loss of %s, but service is disrupted for up to %s.",
			name, strings.Join(survived, " or of "), seconds(recovery)))
	}
	return joinSentences(sentences...)
}

// confidence says which assumptions could change the recommendation.
func (v *review) confidence() string {
	var sentences []string
	for _, a := range v.Assumptions {
		if a.Sensitive {
			sentences = append(sentences, fmt.Sprintf("The answer depends on %s (%s). %s", text.Uncapitalize(a.Name), a.Basis, a.Effect))
		}
	}
	if sentences == nil {
		return "The answer holds across the range of every assumption that was tested."
	}
	return joinSentences(sentences...)
}

// seconds formats a duration, rounded up to a whole second. Failover times vary too much
// between runs to justify more digits.
func seconds(s float64) string { return fmt.Sprintf("%.0f s", math.Ceil(s)) }
