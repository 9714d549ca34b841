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

// problem says how long today's cluster lasts, what runs out, why, and what happens then.
func (v *review) problem() (line doc.Line) {
	p := v.unchanged()
	limit, peak := p.Limit, p.Peak().Cell
	switch {
	case !v.Today.Checks.Passed():
		state := "is already"
		if v.Today.Checks.Deciding().SLO.Verdict != result.Fail {
			state = "may already be"
		}
		line.Label = "Today's cluster " + state + " past its limits: " + v.describeMiss(v.Today) + "."
		if v.Breakdown != nil && v.Breakdown.Month > 0 {
			line.Text = sentence(v.describeBreakdown())
		}
		line.Text = joinSentences(line.Text, v.cause(v.Today))
	case v.Forecast.Grows() && limit != nil && limit.At != nil:
		line = doc.Line{Label: sentence(v.describeLimit(limit)), Text: v.cause(limit.At)}
	case peak.Checks.Deciding().SLO.Verdict == result.Fail:
		line.Label = "Today's cluster is too small" + v.forDemand() + ": " + v.describeMiss(peak) + "."
		line.Text = v.cause(peak)
	case !peak.Checks.Passed():
		line.Label = "Today's cluster may be too small" + v.forDemand() + ": " + v.describeMiss(peak) + "."
	default:
		line.Label = "Today's cluster is large enough" + v.forDemand() + "."
		if limit != nil && !limit.IsLater {
			line.Text = sentence(ifSet(string(limit.Resource)+" runs out first: %s",
				reports.DescribeCulprit(peak.Checks[0], limit.Resource)))
		}
	}
	if f := p.Stages[0].Failure; f != nil && f.SLO.Verdict == result.Fail {
		line.Text = joinSentences(line.Text, v.explainFailure(f))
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
		return " for that"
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

// answer says what to do when and what that costs, or else that no plan passes.
func (v *review) answer() doc.Line {
	p, closest := v.Plan(), ""
	if c := v.Closest; c != nil && c.Name != v.unchanged().Peak().Cell.Name {
		closest = "Servers alone are not enough: even with " + size(&c.Design) + ", " + v.describeMiss(c) + "."
	}
	switch {
	case p == nil && v.Verdict == result.Fail:
		return doc.Line{Label: "No plan passes.", Text: closest}
	case p == nil:
		return doc.Line{Label: "The review has no plan yet."}
	}
	action := sentence(v.describePlan(p))
	notes := joinSentences(v.cost(p), v.whyOtherServers(), closest, v.smaller(p),
		ifSet("The catch: %s.", v.catches(p)))
	if v.Verdict == result.Pass {
		return doc.Line{Label: action, Text: notes}
	}
	reason := cmp.Or(joinSentences(v.reasons(p)...), "It has not had all of its tests.")
	action = "The best would be to " + text.Uncapitalize(action)
	return doc.Line{Label: "No plan is confirmed.", Text: joinSentences(action, notes, reason)}
}

// describePlan returns what to do when, as an imperative phrase.
func (v *review) describePlan(p *result.Plan) string {
	var all []string
	today := &v.Today.Design
	before, hasTrigger := today, false
	for i := range p.Stages {
		s := &p.Stages[i]
		var actions []string
		for _, c := range s.Changes {
			actions = append(actions, c.Action)
		}
		d, when, phase := &s.Design, v.when(s), v.Phases[s.First]
		to, isForSale := sizeAfter(d, before), phase.IsSale && size(d) != size(&p.Stages[i+1].Design)
		if isForSale {
			when = fmt.Sprintf("for the %.0f days around the sale", phase.Hours/24)
		}
		switch {
		case to == sizeAfter(before, before):
		case actions != nil && p.Is(result.StrategyPlan) && !p.IsResized: // The strategy says it in its own words.
		case isForSale:
			actions = append(actions, "run "+to)
		case i > 0 && size(d) == size(today):
			actions, when = append(actions, "then go back to today's size"), ""
		default:
			actions = append(actions, "go to "+to)
		}
		if actions != nil {
			if !hasTrigger && s.First > 0 && s.First < v.Forecast.Months {
				when, hasTrigger = when+v.trigger(all == nil), true
			}
			all = append(all, listClauses(actions)+ifSet(" %s", when))
		}
		before = d
	}
	return cmp.Or(listClauses(all), "keep today's "+text.Plural(today.Shards, "shard"))
}

// listClauses joins clauses as in "a, b, and c".
func listClauses(all []string) string {
	if len(all) <= 1 {
		return cmp.Or(all...)
	}
	return strings.Join(all[:len(all)-1], ", ") + ", and " + all[len(all)-1]
}

// trigger returns a phrase such as ", or when memory on the busiest node reaches 80%", with which to time a change if
// demand grows at another rate. It returns "" if there is none that a dashboard would show.
func (v *review) trigger(leavesToday bool) string {
	if len(v.Plans) == 0 || !v.Forecast.Grows() {
		return ""
	}
	limit := v.unchanged().Limit
	if limit == nil || limit.At == nil {
		return ""
	}
	overused, before := v.overused(limit.At), cmp.Or(limit.Before, v.Today)
	switch {
	case overused != nil && v.Limits[overused[0]] < 1:
		r, level := overused[0], v.Limits[overused[0]]
		if limit.At.Checks.Find(result.ZoneDownRun) != nil { // The limit is for that, and a dashboard shows less.
			level *= min(1, limit.At.Checks[0].Use(r)/limit.At.Use[r])
		}
		return fmt.Sprintf(", or when %s on the busiest node reaches %s", r, text.Percent(level))
	case !leavesToday:
	case overused != nil && before.HitRate > 0:
		return ", or when the hit ratio falls below " + text.Share.Short(before.HitRate)
	case limit.Holds.Load > 1: // The SLO is missed first, and its metric may give little warning.
		return ", or when the peak reaches " + text.Rate.Short(limit.Holds.Load*v.Today.Rate)
	}
	return ""
}

// cost compares the whole cost of p with that of no change.
func (v *review) cost(p *result.Plan) string {
	if !v.isPriced() {
		return "To see costs, set node.type or prices.machine."
	}
	planned, unchanged := v.InPeriod(p.Cost.Total()), v.InPeriod(v.unchanged().Cost.Total())
	bill := "the " + v.money(unchanged) + " " + v.period()
	switch {
	case p.Peak().Design.MonthlyCost == 0:
		return "Those nodes have no price."
	case planned > unchanged:
		return "That adds " + v.money(planned-unchanged) + " to " + bill + v.perMonth(p) + "."
	case planned < unchanged:
		share := text.Percent(1 - planned/unchanged)
		return fmt.Sprintf("That saves %s (%s) of %s.", v.money(unchanged-planned), share, bill)
	}
	return "The cost stays at " + v.money(unchanged) + " " + v.period() + "."
}

// perMonth returns a phrase for what the only change of p adds to each month after it. It is "" for other plans.
func (v *review) perMonth(p *result.Plan) string {
	last := &p.Stages[len(p.Stages)-1]
	keepsToday := size(&p.Stages[0].Design) == size(&v.Today.Design) && len(p.Stages[0].Changes) == 0
	hasOneChange := len(p.Stages) == 1 || len(p.Stages) == 2 && keepsToday
	if !hasOneChange || !v.Forecast.Grows() || last.First == last.Last {
		return ""
	}
	added := (p.Cost.Total() - v.unchanged().Cost.Total()) / float64(last.Last+1-last.First)
	return ", or " + v.money(math.Round(added)) + " a month from then on"
}

// whyOtherServers compares the chosen plan with those of the review that change less, if it has other servers.
func (v *review) whyOtherServers() string {
	if !v.isPriced() || !slices.ContainsFunc(v.Plan().Kinds, result.PlanKind.HasAnyServers) {
		return ""
	}
	var all []string
	for i := range v.Plans {
		p, kept := &v.Plans[i], "With today's nodes and replicas, "
		if !p.Is(result.ResizedPlan) {
			kept = "With today's replicas, "
		}
		saving := v.InPeriod(v.unchanged().Cost.Total()) - v.InPeriod(p.Cost.Total())
		switch {
		case i == *v.Chosen || !p.Is(result.ResizedPlan) && !p.Is(result.CheapestPlan):
		case p.Verdict != result.Pass: // Its column says why.
		case !v.IsAboutSavings && p.Cost.Total() > 2*v.Plan().Cost.Total():
			return kept + "it would cost over twice as much."
		case v.IsAboutSavings && saving > 0:
			all = append(all, fmt.Sprintf("%sgoing to %s saves %s.",
				kept, sizeAfter(&p.Peak().Design, &v.Today.Design), v.money(saving)))
		}
	}
	return joinSentences(all...)
}

// smaller says why p cannot have one shard less, if the load is not the reason.
func (v *review) smaller(p *result.Plan) string {
	if p.Smaller == nil {
		return ""
	}
	return fmt.Sprintf("With %d shards, %s", p.Peak().Design.Shards-1, text.Uncapitalize(v.explainFailure(p.Smaller)))
}

// catches returns what p takes or risks besides its cost, as clauses.
func (v *review) catches(p *result.Plan) string {
	var all []string
	add := func(applies bool, clause string) {
		if applies && clause != "" && !slices.Contains(all, clause) {
			all = append(all, clause)
		}
	}
	today, peak := &v.Today.Design, p.Peak()
	d := &peak.Design
	add(p.NeedsDowntime, "it takes a new cluster, and downtime")
	add(!p.NeedsDowntime && d.Machine() != today.Machine(), "it replaces every node")
	add(p.HasEstimatedSpeed, "the speed of "+d.NodeType+" is only an estimate")
	replicas, before := fewestReplicas(peak.Cell), fewestReplicas(v.Today)
	if replicas >= before { // Other shards may still give some up.
		replicas, before = d.Replicas, today.Replicas
	}
	add(replicas < before, fmt.Sprintf("with %s instead of %d, a shard has %s left after a failure",
		text.Plural(replicas, "replica"), before, replicasLeft(replicas)))
	isSizedForReads := (p.IsResized || p.Is(result.CheapestPlan)) && peak.Cell.Checks.Find(result.ZoneDownRun) != nil
	add(isSizedForReads && d.Replicas > today.Replicas,
		"it needs the further replica to serve reads while a zone is down")
	known := len(all)
	for _, c := range p.Changes() {
		add(true, c.TradeOff)
		add(true, c.Caveat)
	}
	tradeOffs := slices.DeleteFunc(slices.Clone(p.TradeOffs), func(t result.TradeOff) bool {
		return t.Kind == result.FewerReplicas && replicas < before // That is said above.
	})
	add(len(all) == known, reports.ListTradeOffs(tradeOffs)) // They would say the same in other words.
	isUntested := func(s result.Stage) bool { return s.Failure == nil }
	add(p.Verdict == result.Pass && slices.ContainsFunc(p.Stages, isUntested), "its failover is not simulated")
	add(p.LacksFix, "it keeps its own settings, and so lacks the fix below")
	return strings.Join(all, "; ")
}

// fewestReplicas returns the replicas of the shard of c that has the fewest, if its runs can tell.
func fewestReplicas(c *result.Cell) int {
	if run := c.Checks[0].Strategy; run != nil {
		return run.Cost.Replicas
	}
	return c.Design.Replicas
}

func replicasLeft(replicas int) string {
	if replicas <= 1 {
		return "none"
	}
	return fmt.Sprint(replicas - 1)
}

// reasons returns the sentences that say why p does not pass, as far as the table does not.
func (v *review) reasons(p *result.Plan) (all []string) {
	missIn := func(phase int, c *result.Cell) string {
		return "In " + text.Uncapitalize(v.phaseName(v.Phases[phase])) + ", " + v.describeMiss(c) + "."
	}
	switch s := &p.Stages[p.Flaw.Stage]; {
	case p.Flaw.Kind == result.StartFlaw:
		all = append(all, missIn(s.First, s.Start))
	case p.Flaw.Kind != result.LoadFlaw:
	case s != p.Peak() || p.Verdict != result.Fail:
		all = append(all, missIn(s.Last, s.Cell))
	case v.overused(s.Cell) == nil:
		all = append(all, v.cause(s.Cell))
	case s.Cell.Checks[0].SLO.IsMet(): // The table does not show that normal operation is within the limits.
		all = append(all, missIn(s.Last, s.Cell))
	}
	for _, s := range p.Stages {
		if s.Failure != nil && !s.Failure.SLO.IsMet() && s.Failure.SLO.Verdict == p.Verdict {
			return append(all, v.explainFailure(s.Failure))
		}
	}
	return all
}

// remarks returns an item for each plan of which the table and the text above it do not say everything, and for each
// strategy that is left out.
func (v *review) remarks() (all []doc.Line) {
	said := v.reasons(v.unchanged()) // The paragraph about today's cluster has these.
	for i := 1; i < len(v.Plans); i++ {
		p := &v.Plans[i]
		var sentences []string
		if p.IsResized {
			sentences = append(sentences, "It does not pass with today's servers, so we resized it.")
		}
		if p != v.Plan() {
			for _, reason := range v.reasons(p) {
				if !slices.Contains(said, reason) {
					sentences, said = append(sentences, reason), append(said, reason)
				}
			}
			sentences = append(sentences, sentence(v.catches(p)))
		}
		if remark := joinSentences(sentences...); remark != "" {
			all = append(all, doc.Line{Label: p.Name() + ":", Text: remark})
		}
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

// basis says what the figures in the table rest on.
func (v *review) basis() string {
	all := []string{"Percentages are those of the busiest node."}
	if p := cmp.Or(v.Plan(), v.unchanged()); v.InPeriod(p.Cost.Transfer) > 0 {
		all = append(all, "Costs include the traffic between zones, about "+
			v.money(text.Round(v.InPeriod(p.Cost.Transfer), 2))+" for "+p.Name()+".")
	}
	isEstimate := func(p result.Plan) bool { return p.FasterLimit != nil || p.Limit != nil && p.Limit.At == nil }
	if slices.ContainsFunc(v.Plans, isEstimate) {
		all = append(all, `"About" and "beyond" are estimates from memory, CPU and bandwidth;`,
			"latency may end a plan sooner.")
	}
	isPassedOver := func(p result.Plan) bool {
		return p.Kinds[0].HasAnyServers() && p.Verdict == result.Pass && p.Cost.Total() < v.Plan().Cost.Total()
	}
	if v.isPriced() && !v.IsAboutSavings && slices.ContainsFunc(v.Plans, isPassedOver) {
		all = append(all, "We recommend a plan with other servers than today's or yours only if it halves the cost.")
	}
	if v.Forecast.Grows() {
		all = append(all, fmt.Sprintf("Our own plans change as late as is safe, and at most once in %d months.",
			result.MonthsBetweenChanges))
	}
	return joinSentences(all...)
}

// fix returns the blocks that say without which settings a cluster does not recover in time, and what to write.
func (v *review) fix(f *result.Fix) []doc.Block {
	lead, cause, harm := "Fix now, in every plan", "settings", describeRun(f.Without)
	var names []string
	for _, i := range f.Plans {
		names = append(names, v.Plans[i].Name())
	}
	if names != nil {
		lead = "Fix, with " + text.List(names)
	} else if len(v.Fixes) > 1 || slices.ContainsFunc(v.Plans, func(p result.Plan) bool { return p.LacksFix }) {
		lead = "Fix now"
	}
	if f.OnClients {
		cause = cmp.Or(ifSet("options of %s", f.Library), "client options")
	}
	if failure := f.Without.Failure; f.Without.SLO.Verdict != result.Fail {
		harm = fmt.Sprintf("recovery takes %s if %s fails, which is too close to the limit",
			text.Seconds(failure.Recovery), failure.Name())
	}
	code := reports.Snippets(v.Provider, result.Mitigation{
		Name: "the fix", Library: f.Library, Options: f.Options, Directives: f.Directives,
	})
	if code == nil {
		code = []doc.Block{{Code: strings.Join(f.Settings.Strings(), "\n")}}
	}
	why := paragraph(lead, "With today's "+cause+", "+harm+".", "The table assumes the change below.",
		ifSet("The catch: %s.", f.Caveat), ifSet("The price: %s.", f.TradeOff))
	return append([]doc.Block{why}, code...)
}

// failureTest says what the recovery times rest on, and how to test them at the full rate.
func (v *review) failureTest() doc.Block {
	if !slices.ContainsFunc(v.Plans, func(p result.Plan) bool { return recoveryCell(&p) != "" }) {
		return doc.Block{}
	}
	next := ""
	if v.FailureTest.Command != "" {
		next = "To test the plan at the full rate, run:"
	}
	b := paragraph("Failures", "The recovery times come from tests at a reduced load, and not at the full rate.",
		ifSet("%s may fail over by its own means, which we cannot simulate.", v.Provider), next)
	b.Code = v.FailureTest.Command
	return b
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

// consequence returns a clause that describes the effect on the plan if a is wrong. It requires a.Cell or a.LacksKeys.
func (v *review) consequence(a result.Sensitivity) string {
	switch {
	case a.LacksKeys:
		return "the plan has too many keys to be simulated, and may not hold"
	case a.Cell.Checks.Passed():
		return "the plan holds"
	case a.Needed == nil:
		return v.describeMiss(a.Cell)
	}
	clause := fmt.Sprintf("%s needs %s instead of %d", text.Uncapitalize(v.phaseName(v.Phases[a.Phase])),
		text.Plural(a.Needed.Design.Shards, "shard"), a.Cell.Design.Shards)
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
