package reviewdoc

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"hotslot/internal/text"
	"hotslot/reports"
	"hotslot/reports/doc"
	"hotslot/result"
)

// This file has the sentences of the first page. They need the plan that changes nothing.

// problem says by when we must act, what runs out, why, and what happens then.
func (v *review) problem() (line doc.Line) {
	p := v.unchanged()
	limit, peak := p.Limit, p.Peak().Cell
	worst := peak
	switch {
	case !v.Today.Checks.Passed():
		state := "is already"
		if v.Today.Checks.Deciding().SLO.Verdict != result.Fail {
			state = "may already be"
		}
		worst = v.Today
		line.Label = "Today's cluster " + state + " past its limits: " + v.describeMiss(v.Today) + "."
		if v.Breakdown != nil && v.Breakdown.Month > 0 {
			line.Text = sentence(v.describeBreakdown())
		}
	case v.Forecast.Grows() && limit != nil && limit.At != nil:
		worst = limit.At
		line = doc.Line{Label: "We must act now.", Text: sentence(v.describeLimit(limit))}
		if limit.Month > 1 {
			line.Label = fmt.Sprintf("We must act by the end of month %d%s.", limit.Month-1, v.trigger(limit))
		}
	case peak.Checks.Deciding().SLO.Verdict == result.Fail:
		line.Label = "Today's cluster is too small" + v.forDemand() + ": " + v.describeMiss(peak) + "."
	case !peak.Checks.Passed():
		line.Label = "Today's cluster may be too small" + v.forDemand() + ": " + v.describeMiss(peak) + "."
	case p.Flaw.Kind == result.FailureFlaw || v.Fix != nil:
		line.Label = "Today's cluster is large enough" + v.forDemand() + ", but is at risk in a failure."
	default:
		line.Label = "Today's cluster is large enough" + v.forDemand() + "."
	}
	if c := p.Ceiling; c == nil || !slices.Contains(v.overused(worst), c.Culprit.Resource) { // That has a paragraph.
		line.Text = joinSentences(line.Text, v.cause(worst))
	}
	return line
}

// forDemand returns a phrase for what a cluster is to serve, with a leading space.
func (v *review) forDemand() string {
	switch f := &v.Forecast; {
	case f.SaleHours > 0:
		return " for the sale"
	case f.Grows():
		return " for " + text.Plural(f.Months, "month")
	case f.Start != v.Today.Demand:
		return " for the new demand"
	}
	return ""
}

// describeLimit returns a clause such as "memory passes its limit in month 2, and writes fail in month 6".
func (v *review) describeLimit(d *result.Deadline) string {
	var names []string
	for _, r := range v.overused(d.At) {
		names = append(names, string(r))
	}
	month := fmt.Sprint("in month ", d.Month)
	clause := text.List(names) + " pass their limits " + month
	switch {
	case names == nil:
		return month + ", " + describeRun(d.At.Checks.Deciding())
	case len(names) == 1:
		clause = names[0] + " passes its limit " + month
	}
	if v.Breakdown == nil {
		return clause
	}
	return clause + ", and " + v.describeBreakdown()
}

// describeBreakdown returns a clause that says when today's cluster breaks down, and what clients see then.
func (v *review) describeBreakdown() string {
	d := v.Breakdown
	month, isFull := fmt.Sprint("in month ", d.Month), d.At.Use[result.MemoryResource] > 1
	switch {
	case isFull && (!v.CanEvict || d.At.RejectsWrites):
		return "writes fail " + month
	case isFull && v.MayStayFull:
		return "the hit ratio falls " + month
	case isFull:
		return "keys are evicted " + month
	case !d.At.IsServing():
		return "requests queue up " + month
	case d.At.Checks.Deciding().Miss().Resource() != "":
		return "the SLO is missed " + month
	}
	return month + ", " + describeRun(d.At.Checks.Deciding())
}

// outcome says what the options that pass cost, or else that none does.
func (v *review) outcome() string {
	closest := ""
	if c := v.Closest; c != nil && c.Name != v.unchanged().Peak().Cell.Name && v.unchanged().Ceiling == nil {
		closest = "Even with " + size(&c.Design) + ", " + v.describeMiss(c) + "."
	}
	switch {
	case v.Verdict == result.Fail:
		return joinSentences("No option passes.", closest)
	case v.Verdict != result.Pass:
		return joinSentences("No option is confirmed.", closest)
	case !v.isPriced():
		return joinSentences(closest, "To see costs, set node.type or prices.machine.")
	}
	return joinSentences(closest, v.costRange())
}

// costRange compares the options that pass with the cost of no change.
func (v *review) costRange() string {
	var extras []float64
	for _, p := range v.Plans[1:] {
		if p.Verdict == result.Pass && p.HighestMonth > 0 {
			extras = append(extras, v.extraCost(&p))
		}
	}
	bill := "Without a change, we pay " + v.money(v.InPeriod(v.unchanged().Cost.Total())) + " " + v.period()
	if extras == nil {
		return bill + "."
	}
	low, high := slices.Min(extras), slices.Max(extras)
	between := func(a, b float64) string {
		return strings.Join(slices.Compact([]string{v.money(math.Abs(a)), v.money(math.Abs(b))}), " to ")
	}
	effect := "save up to " + v.money(-low) + " or add up to " + v.money(high)
	if low >= 0 {
		effect = "add " + between(low, high)
	} else if high <= 0 {
		effect = "save " + between(high, low)
	}
	if len(extras) == 1 {
		return bill + ". The option that passes would " + effect + "."
	}
	return bill + ". The options that pass would " + effect + "."
}

// extraCost returns what p adds to the cost of no change, in the period of the review.
func (v *review) extraCost(p *result.Plan) float64 {
	return v.InPeriod(p.Cost.Total()) - v.InPeriod(v.unchanged().Cost.Total())
}

// ceiling says what no number of today's shards can serve, and from when.
func (v *review) ceiling() doc.Block {
	c := v.unchanged().Ceiling
	if c == nil {
		return doc.Block{}
	}
	when := fmt.Sprint("in about month ", c.Deadline.Month)
	switch {
	case c.Deadline.Holds == result.Demand{}:
		when = "today"
	case c.Deadline.IsLater:
		when = v.deadlineCell(&c.Deadline)
	case !v.Forecast.Grows():
		when = "at about " + v.deadlineCell(&c.Deadline)
	}
	r := c.Culprit.Resource
	return paragraph("A ceiling that more shards cannot lift", sentence(reports.DescribeCeiling(&c.Culprit)),
		fmt.Sprintf("Even alone on one of today's nodes, it would pass %s %s %s.",
			text.Share.Short(cmp.Or(v.Limits[r], 1)), r, when))
}

// risks says which failures today's cluster does not survive.
func (v *review) risks() doc.Block {
	var all []string
	if f := v.Fix; f != nil {
		harm := describeRun(f.Without)
		if failure := f.Without.Failure; f.Without.SLO.Verdict != result.Fail {
			harm = fmt.Sprintf("recovery takes %s if %s fails, which is too close to the limit",
				text.Seconds(failure.Recovery), failure.Name())
		}
		all = append(all, "With the current settings of our "+f.Library+" clients, "+harm+".",
			"The options assume the change to the clients in the appendix.")
	}
	if f := v.unchanged().Stages[0].Failure; f != nil && !f.SLO.IsMet() {
		risk := v.explainFailure(f)
		if v.Fix != nil {
			risk = "Even with that, " + text.Uncapitalize(risk)
		}
		all = append(all, risk)
	}
	return paragraph("A risk today", all...)
}

// trigger returns a phrase such as ", or when memory on the busiest node reaches 80%", with which to time a change if
// demand grows at another rate. It returns "" if there is none that a dashboard would show.
func (v *review) trigger(limit *result.Deadline) string {
	overused, before := v.overused(limit.At), cmp.Or(limit.Before, v.Today)
	switch {
	case overused != nil && v.Limits[overused[0]] < 1:
		r, level := overused[0], v.Limits[overused[0]]
		if limit.At.Checks.Find(result.ZoneDownRun) != nil { // The limit is for that, and a dashboard shows less.
			level *= min(1, limit.At.Checks[0].Use(r)/limit.At.Use[r])
		}
		return fmt.Sprintf(", or when %s on the busiest node reaches %s", r, text.Percent(level))
	case overused != nil && before.HitRate > 0:
		return ", or when the hit ratio falls below " + text.Share.Short(before.HitRate)
	case limit.Holds.Load > 1: // The SLO is missed first, and its metric may give little warning.
		return ", or when the peak reaches " + text.Rate.Short(limit.Holds.Load*v.Today.Rate)
	}
	return ""
}

// reasons returns the sentences that say which checks p does not pass.
func (v *review) reasons(p *result.Plan) (all []string) {
	missIn := func(phase int, c *result.Cell) string {
		return "In " + text.Uncapitalize(v.phaseName(v.Phases[phase])) + ", " + v.describeMiss(c) + "."
	}
	switch s := &p.Stages[p.Flaw.Stage]; p.Flaw.Kind {
	case result.StartFlaw:
		all = append(all, missIn(s.First, s.Start))
	case result.LoadFlaw:
		all = append(all, missIn(s.Last, s.Cell))
	case result.GuaranteeFlaw:
		all = append(all, "It gives up a guarantee.")
	case result.BudgetFlaw:
		all = append(all, "Its highest month costs "+v.money(p.HighestMonth)+" (budget "+v.money(v.Budget)+").")
	case result.UntestedFlaw:
		all = append(all, "It has not had all of its tests.")
	}
	for i, s := range p.Stages {
		switch {
		case s.Failure == nil || s.Failure.SLO.IsMet() || s.Failure.SLO.Verdict != p.Verdict:
		case i == 0 && len(p.Stages) > 1 && len(s.Changes) == 0 && size(&s.Design) == size(&v.Today.Design):
			all = append(all, "Until its first change, it has today's risk.")
		default:
			return append(all, v.explainFailure(s.Failure))
		}
	}
	return all
}

// notes returns the sentences about p that its row has no room for.
func (v *review) notes(p *result.Plan) []string {
	all := v.reasons(p)
	add := func(applies bool, sentence string) {
		if applies && !slices.Contains(all, sentence) {
			all = append(all, sentence)
		}
	}
	add(p.LacksFix, "Its clients have other settings or another mode, and so lack the change in the appendix.")
	isShown := func(other result.Plan) bool { return other.Peak().Design.Shards == p.UnsafeShards }
	add(p.UnsafeShards > 0 && !slices.ContainsFunc(v.Plans, isShown), fmt.Sprintf(
		"The load would fit %d shards, but they cannot fail over if the zone with half of them is lost.",
		p.UnsafeShards,
	))
	for _, s := range p.Stages {
		add(
			s.HasMissedOnce,
			fmt.Sprintf("One of %d runs of a failure missed a limit or came close.", result.FailureSeeds),
		)
		if c := s.ReshardingRun(); c != nil && slices.ContainsFunc(c.SLO.With(result.Fail), v.isMetToday) {
			add(true, "While the slots move, "+describeRun(c)+".")
		}
		if t := s.Transition; t != nil && t.Resharding != nil && p.Verdict != result.Fail {
			add(t.Resharding.DependsOnLayout,
				v.Provider+" chooses the slots to move, so the busiest shard can end up busier than we simulated.")
		}
	}
	return all
}

// isMetToday reports whether today's cluster does not miss the limit t anyway.
func (v *review) isMetToday(t result.Threshold) bool {
	return !slices.ContainsFunc(v.Today.Checks[0].SLO.With(result.Fail), objective{t}.is)
}

// remarks returns the notes on the options, each once, and an item for each strategy that is left out.
func (v *review) remarks() (all []doc.Line) {
	var notes []string
	labels := map[string][]string{} // of the options to which a note applies
	for _, i := range v.options() {
		for _, note := range v.notes(&v.Plans[i]) {
			if labels[note] == nil {
				notes = append(notes, note)
			}
			labels[note] = append(labels[note], reports.PlanLabel(i))
		}
	}
	for _, note := range notes {
		label := text.List(labels[note]) + ":"
		if len(all) == 0 || all[len(all)-1].Label != label {
			all = append(all, doc.Line{Label: label})
		}
		last := &all[len(all)-1]
		last.Text = joinSentences(last.Text, note)
	}
	reasons := map[result.LeftOutReason]string{
		result.AsksOtherQuestion: "it changes the load or an assumption, and not the system",
		result.DoesLessWork:      "it does less work than today's cluster",
		result.ChangesEvents:     "it changes events, which a review turns off",
		result.IsRefused:         v.Provider + " does not allow it",
		result.CannotBeRun:       "it cannot be simulated with this demand",
		result.IsUnfinished:      "the review is incomplete",
	}
	for _, s := range v.LeftOut {
		all = append(all, doc.Line{Label: s.Strategy + ":", Text: "Left out, because " + reasons[s.Reason] + "."})
	}
	return all
}

// basis says what a tick means, and what the table leaves out.
func (v *review) basis() string {
	var all []string
	var recoveries []float64
	for _, p := range v.Plans {
		for _, s := range p.Stages {
			if p.Verdict == result.Pass && s.Failure != nil {
				recoveries = append(recoveries, s.Failure.Failure.Recovery)
			}
		}
	}
	if recoveries != nil {
		all = append(
			all,
			fmt.Sprintf("An option with a tick stays within the limits above, and recovered from the loss "+
				"of a zone or a primary within %s (limit %s) at a reduced load.",
				text.Seconds(math.Ceil(slices.Max(recoveries))), v.recoveryLimit()),
			ifSet("%s reshards and fails over by its own means, which we cannot simulate.", v.Provider),
		)
	}
	if v.options() != nil {
		all = append(all, "Figures with ~ are estimates, which leave out latency.")
	}
	if v.isPriced() && len(v.Plans) > 1 {
		all = append(all, "Downtime and engineering time are not priced.")
	}
	return joinSentences(all...)
}

// doubtful returns the assumptions for the first page: the two with which the plan misses by the most, those that could
// not be checked, and what the runs leave out.
func (v *review) doubtful() []result.Sensitivity {
	const most = 2
	with := func(matches func(result.Sensitivity) bool) []result.Sensitivity {
		return slices.DeleteFunc(slices.Clone(v.Assumptions), func(a result.Sensitivity) bool { return !matches(a) })
	}
	missed := with(func(a result.Sensitivity) bool { return a.Cell != nil && !a.Cell.Checks.Passed() })
	slices.SortStableFunc(missed, func(a, b result.Sensitivity) int {
		return cmp.Compare(b.Cell.Checks.Deciding().SLO.Distance, a.Cell.Checks.Deciding().SLO.Distance)
	})
	return append(missed[:min(most, len(missed))],
		with(func(a result.Sensitivity) bool { return a.LacksKeys || a.Basis == result.Unknown })...)
}

// doubts returns the sentences about what is least certain.
func (v *review) doubts() (all []string) {
	for _, a := range v.doubtful() {
		if a.Basis == result.Unknown {
			all = append(all, a.Name+": "+a.Value+".")
		} else {
			all = append(all, a.Name+": we assumed "+a.Value+". With "+a.Worse+", "+v.consequence(a)+".")
		}
	}
	if r := v.Retirement; r != nil {
		all = append(all, r.String()+".")
	}
	return all
}

// consequence returns a clause that describes the effect on the cheapest plan if a is wrong. It requires
// a.Cell or a.LacksKeys.
func (v *review) consequence(a result.Sensitivity) string {
	plan := "today's cluster"
	if i := slices.IndexFunc(v.Plans, func(p result.Plan) bool { return p.IsCheapest }); i > 0 {
		plan = "option " + reports.PlanLabel(i)
	}
	switch {
	case a.LacksKeys:
		return plan + " has too many keys to be simulated, and may not hold"
	case a.Cell.Checks.Passed():
		return plan + " holds"
	case a.Needed == nil:
		return plan + " misses: " + v.describeMiss(a.Cell)
	}
	clause := fmt.Sprintf("%s needs %s instead of %d for %s", plan, text.Plural(a.Needed.Design.Shards, "shard"),
		a.Cell.Design.Shards, text.Uncapitalize(v.phaseName(v.Phases[a.Phase])))
	if v.Headroom > 0 {
		clause += " to keep its headroom"
	}
	return clause
}

// phaseName returns the name of the busiest time in a phase.
func (v *review) phaseName(p result.Phase) string {
	switch f := &v.Forecast; {
	case p.IsSale:
		return "The sale"
	case f.Grows():
		return fmt.Sprint("Month ", p.Month)
	case f.Start != v.Today.Demand:
		return "The new peak"
	}
	return "The peak"
}
