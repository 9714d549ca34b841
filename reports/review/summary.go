package review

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
	add := func(label, sentences string) {
		if sentences != "" {
			b.Add(label, sentences)
		}
	}
	add("ANSWER", joinSentences(v.headline(), v.outcome()))
	add("UNFINISHED", v.unfinished())
	add("TODAY", joinSentences(v.currentHeadroom(), v.Current.Bottleneck))
	if v.Proposed != nil {
		add("SIZE", v.sizeSummary())
		add("TRADE-OFF", v.tradeOffs())
		add("COST", v.costSummary())
		add("FAILURES", v.failureSummary())
		add("CONFIDENCE", v.confidence())
	}
	return b
}

// headline returns the recommendation as one sentence.
func (v *review) headline() string {
	switch v.Verdict {
	case result.KeepCluster:
		return "Keep today's cluster: " + size(&v.Current) + "."
	case result.ChangeCluster:
		if saving := v.Current.Cost() - v.Proposed.Cost(); saving > 0 {
			return fmt.Sprintf("Save %s per month (%s): %s.",
				v.money(saving), text.Percent(saving/v.Current.Cost()), actions(v.Proposed))
		}
		return text.Capitalize(actions(v.Proposed)) + "."
	case result.OverBudget:
		return fmt.Sprintf("Nothing that was tried meets the target at %s within the budget of %s per month.",
			v.targetLoad(), v.money(v.Target.Budget))
	case result.Fragile:
		_, fatal := failuresByOutcome(v.Proposed)
		return fmt.Sprintf("Nothing that was tried meets the target: "+
			"no option is known to survive the loss of %s at %s.", fatal, v.targetLoad())
	case result.Incomplete:
		return "There is no recommendation, because the review was stopped."
	}
	return "Nothing that was tried meets the target at " + v.targetLoad() + "."
}

// outcome says what the recommendation achieves, or why there is none.
func (v *review) outcome() string {
	if v.Proposed == nil {
		return v.Obstacle
	}
	changes, subject := cmp.Or(actions(v.Proposed), "keep today's cluster"), "It serves"
	switch {
	case v.Verdict == result.OverBudget:
		return fmt.Sprintf("The cheapest way to meet the target costs %s per month: %s.",
			text.Cost(v.Currency, v.Proposed.Cost(), v.Proposed.ExcludesTransfer()), changes)
	case v.Verdict == result.Fragile:
		subject = "The closest option is to " + changes + ". While nothing fails, it serves"
	case v.changed():
		subject = "The cluster then serves"
	}
	p := v.Proposed.Peak
	return fmt.Sprintf("%s %s (%s) with a P99 of %s and the busiest node at %s CPU.", subject, v.targetLoad(),
		text.Rate.Short(demand(p)), orUnknown(p.P99, text.Micros.Short), text.Percent(p.CPU))
}

// unfinished says what is missing from a review that was stopped.
func (v *review) unfinished() string {
	if len(v.Unfinished) == 0 {
		return ""
	}
	msg := "The review did not finish " + text.List(v.Unfinished) + "."
	i := slices.IndexFunc(v.Alternatives, func(c result.Configuration) bool { return c.Rejected == "" })
	if i >= 0 && v.Proposed == nil {
		msg += " The cheapest option so far, which is neither confirmed nor tested for failures, is to " +
			cmp.Or(actions(&v.Alternatives[i]), "keep today's cluster") + "."
	}
	return msg
}

// sizeSummary says what sets the size of the proposed cluster, and how full it is.
func (v *review) sizeSummary() string {
	c := v.Proposed
	var sentences []string
	switch c.SizedBy {
	case "":
	case result.ByFailover:
		sentences = append(sentences, "With one shard fewer, it would not survive a failure.")
	case result.BySLO:
		sentences = append(sentences, "Fewer shards would miss the SLO.")
	case result.BySnapshots:
		sentences = append(sentences, "Fewer shards would miss the SLO during snapshots.")
	default:
		sentences = append(sentences, text.Capitalize(string(c.SizedBy))+" sets the number of shards.")
	}
	if c.Peak.Memory > 0 {
		sentences = append(sentences, "The fullest primary needs "+text.Percent(c.Peak.Memory)+" of its memory.")
	}
	if c.Snapshot != nil {
		sentences = append(sentences,
			"While a snapshot is being written, P99 is "+orUnknown(c.Snapshot.P99, text.Micros.Short)+".")
	}
	return joinSentences(sentences...)
}

// tradeOffs says what the proposed changes give up.
func (v *review) tradeOffs() (sentences string) {
	for _, c := range v.Proposed.Changes {
		if c.TradeOff != "" {
			sentences = joinSentences(sentences, text.Capitalize(c.TradeOff)+".")
		}
	}
	return sentences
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
	case c.Normal == nil:
		return ""
	case len(v.Target.SLO) == 0: // The search for the limit was stopped.
		return fmt.Sprintf("Today the busiest node is at %s CPU.", text.Percent(c.Normal.CPU))
	case c.MaxLoad == 0:
		return "Today's cluster misses the SLO at any load."
	case !c.Normal.MeetsSLO && c.MaxLoad >= 1:
		return "Today's cluster is at the limit of the SLO."
	case !c.Normal.MeetsSLO:
		return fmt.Sprintf("Today's cluster already misses the SLO. It can serve %s, which is %s of today's load.",
			text.Rate.Short(c.MaxThroughput), text.Percent(c.MaxLoad))
	}
	return fmt.Sprintf("Today the busiest node is at %s CPU. The cluster meets the SLO up to %s today's load, or %s.",
		text.Percent(c.Normal.CPU), text.Factor(c.MaxLoad), text.Rate.Short(c.MaxThroughput))
}

// costSummary compares the monthly cost of the proposed cluster with today's.
func (v *review) costSummary() string {
	c := v.Proposed
	now, then := v.Current.Cost(), c.Cost()
	switch {
	case !text.Finite(then) && c.Nodes != v.Current.Nodes:
		return fmt.Sprintf("The cost is unknown, because no node price is known. "+
			"The number of nodes goes from %d to %d.", v.Current.Nodes, c.Nodes)
	case !text.Finite(then):
		return "The cost is unknown, because no node price is known."
	}
	msg := v.money(then) + " per month"
	if _, name := v.subject(); !v.Verdict.MeetsTarget() {
		msg = text.Capitalize(name) + " costs " + msg
	}
	switch {
	case !text.Finite(now):
		msg += "; today's cost is unknown."
	case then == now:
		msg += ", as today."
	case then > now:
		msg += fmt.Sprintf(", which is %s more than today.", v.money(then-now))
	default:
		msg += fmt.Sprintf(", which is %s less than today.", v.money(now-then))
	}
	switch m := c.Monthly; {
	case m.Transfer == nil:
		return msg + " This excludes cross-zone transfer, whose price is unknown."
	case *m.Transfer > 0:
		msg += fmt.Sprintf(" Nodes account for %s and cross-zone transfer for %s.",
			v.money(*m.Nodes), v.money(*m.Transfer))
	}
	if unchanged, _ := v.Current.PeakMonthly.Total(); v.changed() && unchanged > now {
		msg += fmt.Sprintf(" The extra traffic would add %s even to today's cluster.", v.money(unchanged-now))
	}
	return msg
}

// failuresByOutcome names the failures that c survives and those that it does not, as in "a
// primary or of a zone".
func failuresByOutcome(c *result.Configuration) (survived, fatal string) {
	kinds := map[bool][]string{}
	for _, f := range c.Failures {
		kinds[f.Survives()] = append(kinds[f.Survives()], "a "+string(f.Kind))
	}
	return strings.Join(kinds[true], " or of "), strings.Join(kinds[false], " or of ")
}

// failureSummary says which failures the proposed cluster survives.
func (v *review) failureSummary() string {
	c, name := v.subject()
	var reasons, sentences []string
	recovery := 0.0
	for _, f := range c.Failures {
		if f.Survives() {
			recovery = max(recovery, f.Outcome.Recovery)
		}
		reasons = append(reasons, f.Reason)
	}
	survived, fatal := failuresByOutcome(c)
	if survived != "" {
		sentences = append(sentences,
			fmt.Sprintf("At the peak, %s survives the loss of %s, but service is disrupted for up to %s.",
				name, survived, seconds(recovery)))
	}
	if fatal != "" {
		sentences = append(sentences, fmt.Sprintf("%s does not survive the loss of %s.", text.Capitalize(name), fatal))
	}
	return joinSentences(append(sentences, slices.Compact(reasons)...)...)
}

// confidence says which assumptions could change the recommendation.
func (v *review) confidence() string {
	var sentences []string
	for _, a := range v.Assumptions {
		if a.Sensitive {
			sentences = append(sentences,
				fmt.Sprintf("The answer depends on %s (%s). %s", text.Uncapitalize(a.Name), a.Basis, a.Effect))
		}
	}
	if len(v.Assumptions) == 0 {
		return "Unknown, because the assumptions were not varied."
	}
	if sentences == nil {
		return "The answer holds across the range of every assumption that was tested."
	}
	return joinSentences(sentences...)
}

// seconds formats a duration, rounded up to a whole second. Failover times vary too much
// between runs to justify more digits.
func seconds(s float64) string { return fmt.Sprintf("%.0f s", math.Ceil(s)) }
