package review

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"hotslot/reports"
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
		add("COST", joinSentences(v.costSummary(), v.scalingSummary()))
		add("HEADROOM", v.headroomPrice())
		add("STRATEGIES", v.ownStrategies())
		c, _ := v.subject()
		add("FAILURES", joinSentences(v.failureSummary(), fatalReasons(c)))
		add("GROWTH", v.growth())
		add("CONFIDENCE", joinSentences(v.confirmation(), v.confidence()))
	}
	if !v.Confirmed && len(v.Unfinished) == 0 {
		add("TO CONFIRM", reports.HowToConfirm(&v.SavedScenario))
	} else if v.Command != "" {
		add("REPEAT", v.Command)
	}
	return b
}

// Headline returns the recommendation of r, without saying whether it is confirmed.
func Headline(r *result.Review) string { return (&review{Review: result.Rounded(r)}).verdict() }

// headline returns the recommendation, after anything that a reader must know first.
func (v *review) headline() string {
	var caveat, hotSpot string
	if !v.Confirmed && v.Verdict != result.Incomplete {
		caveat = "Not confirmed."
	}
	if v.HotSpot != "" && v.WaivesCPU {
		hotSpot = fmt.Sprintf("%s keeps one node above %s CPU, and more shards barely help.",
			text.Capitalize(v.HotSpot), text.Percent(v.Target.MaxCPU))
	} else if v.HotSpot != "" && v.Proposed != nil {
		hotSpot = text.Capitalize(v.HotSpot) + " sets the size, because one node serves all of it."
	}
	return joinSentences(caveat, hotSpot, v.verdict())
}

// verdict returns the recommendation as one sentence.
func (v *review) verdict() string {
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
		return "There is no recommendation, because the review did not get far enough."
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
		return fmt.Sprintf("The cheapest way found to meet the target costs %s per month: %s.",
			text.Cost(v.Currency, v.Proposed.Cost(), v.Proposed.ExcludesTransfer()), changes)
	case v.Verdict == result.Fragile:
		subject = "The closest option is to " + changes + ". While nothing fails, it serves"
	case v.changed():
		subject = "The cluster then serves"
	}
	p, estimated := v.Proposed.Peak, "a"
	if p.Run == "" {
		estimated = "an estimated"
	}
	return fmt.Sprintf("%s %s (%s) with %s P99 of %s and the busiest node at %s CPU.", subject, v.targetLoad(),
		text.Rate.Short(demand(p)), estimated, orUnknown(p.P99, text.Micros.Short), text.Percent(p.CPU))
}

// unfinished describes what is missing from an interrupted review.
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
		sentences = append(sentences, "Surviving a failure sets the number of shards.")
	case result.BySLO:
		sentences = append(sentences, "The SLO, with its margin, sets the number of shards.")
	case result.BySnapshots:
		sentences = append(sentences, "Fewer shards would miss the SLO during snapshots.")
	default:
		sentences = append(sentences, text.Capitalize(string(c.SizedBy))+" sets the number of shards.")
	}
	if v.changed() {
		sentences = append(sentences, limitOf(c, "the new cluster"))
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
	if c.Normal == nil {
		return ""
	}
	state := "Today the busiest node is at " + text.Percent(c.Normal.CPU) + " CPU"
	if c.Normal.Consumers > c.Normal.CPU {
		state += ", and the consumers of its jobs are " + text.Percent(c.Normal.Consumers) + " busy"
	}
	if !c.Normal.MeetsSLO {
		state = "Today's cluster already misses the SLO"
	}
	return joinSentences(state+".", limitOf(c, "the cluster"))
}

// limitOf says up to which load c meets the SLO, and calls it by the given name.
func limitOf(c *result.Configuration, name string) string {
	most := fmt.Sprintf("%s today's load, or %s.", text.Factor(c.MaxLoad), text.Rate.Short(c.MaxThroughput))
	switch isOpen := c.MaxCertainty == result.Bounded; {
	case c.MaxCertainty == "":
		return ""
	case isOpen && c.MaxLoad == 0:
		return "The review cannot tell up to which load " + name + " meets the SLO."
	case isOpen:
		return text.Capitalize(name) + " meets the SLO at least up to " + most
	case c.MaxCertainty == result.ShortRuns && c.MaxLoad == 0:
		return "In short runs, " + name + " misses the SLO at any load."
	case c.MaxCertainty == result.ShortRuns:
		return text.Capitalize(name) + " meets the SLO up to an estimated " + most
	case c.MaxLoad == 0:
		return text.Capitalize(name) + " misses the SLO at any load."
	}
	return text.Capitalize(name) + " meets the SLO up to " + most
}

// growth says when the clusters outgrow their maximum load.
func (v *review) growth() string {
	if v.Target.Growth == 0 {
		return ""
	}
	var clauses []string
	add := func(name string, c *result.Configuration, load float64) {
		if c.MaxLoad >= load {
			months := math.Floor(math.Log(c.MaxLoad/load) / math.Log1p(v.Target.Growth))
			clauses = append(clauses, name+" for an estimated "+text.Plural(months, "month"))
		}
	}
	add("today's cluster meets the SLO at the normal load", &v.Current, 1)
	if _, name := v.subject(); v.changed() || v.grows() {
		add(name+" meets it at the peak", v.Proposed, v.Target.Load)
	}
	if clauses == nil {
		return ""
	}
	return fmt.Sprintf("If the load grows by %s a month and the data does not, %s.",
		text.Percent(v.Target.Growth), strings.Join(clauses, ", and "))
}

// headroomPrice compares the cheapest cluster that meets the SLO with the one that also meets the limit on CPU.
func (v *review) headroomPrice() string {
	limit := "every node below " + text.Percent(v.Target.MaxCPU) + " CPU"
	c := v.Counterpart
	if c == nil && v.WaivesCPU {
		return "No cluster was found that keeps " + limit + ", so this one is sized for the SLO alone."
	} else if c == nil {
		return ""
	}
	cheap, roomy := c, v.Proposed
	if v.WaivesCPU {
		cheap, roomy = roomy, cheap
	}
	extra := text.Plural(roomy.Nodes-cheap.Nodes, "node")
	if difference := roomy.Cost() - cheap.Cost(); difference > 0 {
		extra = v.money(difference) + " per month"
	} else if text.Finite(difference) || roomy.Nodes <= cheap.Nodes {
		return "Keeping " + limit + " costs little or nothing: without that limit, the search found " +
			"no saving that would justify a change."
	}
	other := size(c)
	if c.Peak.Run == "" {
		extra = "an estimated " + extra
	}
	if text.Finite(c.Cost()) {
		other += " for " + v.money(c.Cost())
	}
	for _, change := range c.Changes {
		if change.IsMitigation {
			other += " (if you also " + change.Action + ")"
		}
	}
	if v.WaivesCPU {
		return fmt.Sprintf("This cluster is sized for the SLO alone. Keeping %s would add %s: %s.",
			limit, extra, other)
	}
	return fmt.Sprintf(
		"Keeping %s adds %s. The cheapest cluster found that meets the SLO and is laid out to fail over is %s, "+
			"with its busiest node at %s CPU. Its failures were not tested.",
		limit, extra, other, text.Percent(c.Peak.CPU))
}

// ownStrategies says what the scenario's other strategies would take, unless they are recommended.
func (v *review) ownStrategies() (sentences string) {
	seen := []string{v.Strategy, v.Proposed.Strategy}
	for _, c := range v.Alternatives {
		if slices.Contains(seen, c.Strategy) {
			continue
		}
		seen = append(seen, c.Strategy)
		outcome := "short runs miss the target"
		if c.Peak != nil {
			outcome = "the peak takes an estimated " + size(&c)
		}
		if text.Finite(c.Cost()) {
			outcome += ", for " + v.money(c.Cost()) + " per month"
		}
		sentences = joinSentences(sentences, "With "+c.Strategy+", "+outcome+".")
	}
	return sentences
}

// scalingSummary says what the proposed cluster would cost if it were smaller outside its peak.
func (v *review) scalingSummary() (sentences string) {
	if s := v.Temporary; s != nil {
		sentences = fmt.Sprintf("Scaling up only for the peak, and back to today's nodes afterward, costs an "+
			"estimated %s in that month.", v.money(s.Monthly))
		if r := v.Resharding; r != nil {
			sentences += " Start at least " + text.Span(r.Seconds) + " ahead."
		}
	}
	if s := v.Scheduled; s != nil {
		sentences += fmt.Sprintf(" Scaling on a schedule, down to %s at the lowest load, costs an estimated %s per "+
			"month if resharding keeps up.", text.Plural(s.Shards, "shard"), v.money(s.Monthly))
	}
	return sentences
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
	if c.Peak.Run == "" {
		msg = "about " + msg
	}
	if _, name := v.subject(); !v.Verdict.MeetsTarget() {
		msg = text.Capitalize(name) + " costs " + msg
	}
	msg = text.Capitalize(msg)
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
	return msg
}

// failuresByOutcome names the failures that c survives and those that it does not, as in
// "primary 2 or of zone 1".
func failuresByOutcome(c *result.Configuration) (survived, fatal string) {
	kinds := map[bool][]string{}
	for _, f := range c.Failures {
		kinds[f.Survives()] = append(kinds[f.Survives()], f.Name())
	}
	return strings.Join(kinds[true], " or of "), strings.Join(kinds[false], " or of ")
}

// failureSummary says which failures the proposed cluster survives.
func (v *review) failureSummary() string {
	c, name := v.subject()
	var recovery, backlog float64
	recovers := true
	for _, f := range c.Failures {
		if f.Survives() {
			for _, outcome := range append(slices.Clone(f.Milder), f.Outcome) {
				recovery, backlog = max(recovery, outcome.Recovery), max(backlog, outcome.BacklogTime())
				recovers = recovers && outcome.Recovers
			}
		}
	}
	intro, disruption := "At the peak, ", ", but service is disrupted for up to "+seconds(recovery)
	if !recovers {
		disruption = ", but some requests still fail or hang when a run ends"
	}
	if math.IsInf(backlog, 1) {
		disruption += ", and jobs stay behind"
	} else if backlog > 0 {
		disruption += ", and jobs are behind for about " + text.Span(backlog)
	}
	if slices.ContainsFunc(c.Failures, isEstimate) {
		intro, disruption = "In short runs, which miss the backlog of an outage, ", ""
	}
	var sentences []string
	survived, fatal := failuresByOutcome(c)
	if survived != "" {
		sentences = append(sentences, intro+name+" survives the loss of "+survived+disruption+".", zoneChoice(c))
		if v.IdealClient {
			sentences = append(sentences, "This assumes clients that time out after 2 s and reload the slot map "+
				"every second, because the scenario names no client library.")
		}
	}
	if fatal != "" {
		sentences = append(sentences, intro+name+" does not survive the loss of "+fatal+".")
	}
	return joinSentences(sentences...)
}

// fatalReasons says why c does not survive some failures.
func fatalReasons(c *result.Configuration) string {
	var reasons []string
	for _, f := range c.Failures {
		reasons = append(reasons, f.Reason)
	}
	return joinSentences(slices.Compact(reasons)...)
}

// confirmation says what the answer rests on.
func (v *review) confirmation() string {
	switch {
	case v.NeededDuration > 0:
		return "The simulations are too short for this scenario's bursts, rare commands or long jobs, so the answer " +
			"may not hold with them. To include them, set a duration of " + seconds(v.NeededDuration) + "."
	case v.Confirmed:
		return "Full simulations confirm the answer."
	case v.Proposed.Peak.Run != "":
		return "A full simulation confirms that the cluster serves the peak, but its failures are only estimated."
	}
	return "The answer is only an estimate from short simulations, which can miss rare slow commands and bursts."
}

// confidence says which assumptions could change the recommendation.
func (v *review) confidence() string {
	var names []string
	for _, a := range v.Assumptions {
		if a.Sensitive {
			names = append(names, fmt.Sprintf("%s (%s)", text.Uncapitalize(a.Name), a.Basis))
		}
	}
	switch {
	case !slices.ContainsFunc(v.Assumptions, func(a result.Assumption) bool { return a.Range != "" }):
		return "The assumptions were not varied."
	case names == nil:
		return "In short runs, it holds across the range of every assumption that was varied."
	}
	return "It depends on these assumptions: " + text.List(names) + "."
}

// seconds formats a duration, rounded up to a whole second. Failover times vary too much
// between runs to justify more digits.
func seconds(s float64) string { return fmt.Sprintf("%.0f s", math.Ceil(s)) }
