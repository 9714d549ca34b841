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
	"hotslot/reports/doc"
	"hotslot/result"
)

// This file has the sentences of the first page. They need a review with at least one option.

func (v *review) firstPage() []doc.Block {
	answer := doc.Block{Paragraph: v.answer(), Tone: doc.Warning}
	if v.Verdict == result.Pass {
		answer.Tone = doc.Good
	}
	all := slices.Concat(
		paragraphs(v.gaps()),
		[]doc.Block{{Paragraph: v.today()}, answer, {Items: v.changeList()}, {Table: v.comparison()}},
		paragraphs(
			doc.Line{Label: "Why less will not do", Text: v.whyNotLess()},
			doc.Line{Label: "Other ways", Text: joinSentences(v.otherWays()...)},
			v.headroom(),
		),
		[]doc.Block{{Paragraph: v.worstFailure()}},
	)
	if items := v.toCheck(); items != nil {
		all = append(all, doc.Block{Paragraph: doc.Line{Label: "Check before you decide:"}, Items: items})
	}
	return all
}

// today returns the verdict on today's cluster at the peak load. It returns an empty line if that cluster is
// the first option or is not among the options.
func (v *review) today() doc.Line {
	o := v.Find(result.UnchangedRole)
	if o == nil || v.keepsToday() {
		return doc.Line{}
	}
	c := o.Checks.Deciding()
	verdict := func(format string, reasons ...string) doc.Line {
		return doc.Line{
			Label: "Today's cluster " + fmt.Sprintf(format, v.targetLoad()),
			Text:  joinSentences(append(reasons, v.deadline())...),
		}
	}
	if c.SLO.IsMet() {
		return verdict("handles %s.")
	}
	why := sentence(v.describeMiss(c))
	if v.Target.Months > 0 {
		why = sentence("by then, " + v.describeMiss(c))
	}
	switch most := v.Today.Capacity; {
	case c.SLO.Verdict != result.Fail:
		return verdict("may not handle %s.", why)
	case c.Failure != nil:
		return verdict("handles %s, but not a failure.", why, sentence(explain(c)))
	case c.Kind == result.MarginRun || lacksOnlyHeadroom(c):
		return verdict("has too little headroom for %s.", why)
	case most != nil && !most.NoLoadPasses() && float64(most.Rate[1]) <= c.Offered && !misses(c, metric.MemoryNeeded):
		limit := text.Rate.Short(float64(most.Rate[0]))
		if load := v.Today.EstimatedMaxLoad; load > 0 {
			limit = "an estimated " + text.Rate.Short(text.Round(load*v.peakRate()/v.Target.Load, 2))
		}
		why = fmt.Sprintf("It meets the SLO up to %s, and the peak is %s.", limit, text.Rate.Short(v.peakRate()))
	case misses(c, metric.Overloaded) && misses(c, metric.MemoryNeeded):
		why = sentence("it cannot keep up: " + v.describeOveruse(c))
	}
	return verdict("will not handle %s.", why, sentence(explain(c)))
}

// answer says what to do and what that costs, or else how the best option falls short.
func (v *review) answer() doc.Line {
	o := v.first()
	todo := steps(o)
	if v.keepsToday() {
		todo = "keep today's " + size(o)
	}
	switch c := o.Checks.Deciding(); {
	case v.changeList() != nil:
		return doc.Line{
			Label: "Use " + size(o) + ", and make " + text.Plural(len(o.Changes), "change") + ", listed below.",
			Text:  joinSentences(v.cost(), v.sale(), v.horizon(), measuredDrawbacks(o)),
		}
	case v.HasAnswer():
		return doc.Line{Label: sentence(todo), Text: joinSentences(v.cost(), v.sale(), v.horizon(), drawbacks(o))}
	case o.IsConfirmed():
		return doc.Line{
			Label: "Nothing that passes fits the budget of " + v.money(v.Target.Budget) + " per month.",
			Text:  joinSentences("The closest is to "+todo+".", v.cost(), drawbacks(o)),
		}
	case v.IsPartial() && o.Verdict != "":
		return doc.Line{Label: "The review has no answer yet."}
	case o.Verdict == "":
		return doc.Line{
			Label: "No option has passed every test yet.",
			Text:  joinSentences("The best so far is to "+todo+".", v.cost(), drawbacks(o)),
		}
	default:
		subject := "No option"
		if v.Verdict == result.Inconclusive {
			subject += " tested so far"
		}
		return doc.Line{
			Label: subject + " meets the target at " + v.targetLoad() + ".",
			Text:  joinSentences("The closest is to "+todo+", but "+v.describeMiss(c)+".", sentence(explain(c))),
		}
	}
}

// Estimate announces the option that short runs suggest.
func Estimate(o *result.Option, currency string) string {
	cost := ""
	if text.Finite(o.Cost()) {
		cost = ", for about " + text.Money(currency, text.Round(o.Cost(), 2)) + " per month"
	}
	return "estimate from short runs, not confirmed yet: " + Describe(o) + cost
}

// Confirmed announces the answer of a draft.
func Confirmed(r *result.Review) string {
	o, cost := &r.Options[0], ""
	if text.Finite(o.Cost()) {
		cost = ", for " + text.Money(r.Currency, o.Cost()) + " per month"
	}
	return "confirmed, apart from a failure at the peak: " + Describe(o) + cost
}

// steps returns what it takes to get o, as an imperative phrase.
func steps(o *result.Option) string {
	var actions []string
	for _, c := range o.Changes {
		actions = append(actions, c.Action)
	}
	return ifSet("%s, and ", strings.Join(actions, ", ")) + "use " + size(o)
}

// changeList returns an item for each change of the recommended option, or nil if they fit in the answer.
func (v *review) changeList() (items []doc.Line) {
	o := v.first()
	// A reader would not guess the reason for a change that only a failure needs.
	isForFailure := len(o.Changes) == 1 && slices.ContainsFunc(v.Options, func(other result.Option) bool {
		isAlike := other.Is(result.ParentRole) || len(other.Changes) == 0 && size(&other) == size(o)
		return isAlike && other.Verdict == result.Fail && other.Checks.Deciding().Failure != nil
	})
	if !v.HasAnswer() || len(o.Changes) < 2 && !isForFailure {
		return nil
	}
	for _, c := range o.Changes {
		items = append(items, doc.Line{
			Label: sentence(c.Action),
			Text:  joinSentences(v.benefit(c), declaredDrawbacks(c)),
		})
	}
	return items
}

// benefit says what one change of the first option saves or prevents, or "" if no other option shows that.
func (v *review) benefit(c result.Change) string {
	first := v.first()
	others := slices.DeleteFunc(changeNames(first), func(name string) bool { return name == c.Name })
	for _, o := range v.Options {
		switch {
		case o.Is(result.ParentRole) && len(changeNames(&o)) == len(others) && !slices.Contains(o.Changes, c):
			return "Without this change, " + v.describeMiss(o.Checks.Deciding()) + "."
		case !slices.Equal(changeNames(&o), others) || o.Is(result.NoHeadroomRole):
		case o.Verdict == result.Fail && size(&o) == size(first):
			return "Without this change, " + v.describeMiss(o.Checks.Deciding()) + "."
		case o.IsConfirmed() && o.Cost() > first.Cost():
			return "This saves " + v.money(math.Round(o.Cost())-math.Round(first.Cost())) + " per month."
		}
	}
	return ""
}

// drawbacks says what o costs besides money.
func drawbacks(o *result.Option) string {
	var all []string
	for _, c := range o.Changes {
		all = append(all, declaredDrawbacks(c))
	}
	return joinSentences(append(all, measuredDrawbacks(o))...)
}

func declaredDrawbacks(c result.Change) string {
	return joinSentences(sentence(c.TradeOff), ifSet("Caveat: %s.", c.Caveat))
}

func measuredDrawbacks(o *result.Option) string {
	return ifSet("Trade-offs: %s.", reports.ListTradeOffs(o.TradeOffs))
}

// cost compares the cost of the first option with that of today's cluster.
func (v *review) cost() string {
	o := v.first()
	if !text.Finite(o.Cost()) {
		return "That is " + v.price(o) + ". To see costs, set node.type or prices.machine."
	}
	msg := "It costs " + v.price(o) + " per month"
	if v.Target.Months > 0 {
		msg += " by then"
	} else if o.Checks[0].Monthly.IsSurge {
		msg = "It costs " + v.price(o) + " in a month with the peak"
	}
	bill := math.Round(v.WithoutAction().Cost())
	if !(bill > 0) {
		return msg + "."
	}
	more := math.Round(o.Cost()) - bill
	difference := fmt.Sprintf("%s (%s)", v.money(math.Abs(more)), text.Percent(math.Abs(more)/bill))
	today := "today's " + v.money(bill)
	if bill != math.Round(v.Today.Cost()) {
		today = "the " + v.money(bill) + " that today's cluster would cost at this load"
	}
	switch {
	case v.keepsToday() && more <= 0:
		return msg + "."
	case v.keepsToday():
		return msg + ", " + difference + " more than now, because the traffic between zones follows the load."
	case more > 0:
		return msg + ", " + difference + " more than " + today + "." + v.addedTransfer(more)
	case more < 0:
		return msg + ", and saves " + difference + " of " + today + "."
	}
	return msg + ", the same as today."
}

// addedTransfer says how much of the first option's extra cost per month is for traffic between zones,
// if that is a notable part of it.
func (v *review) addedTransfer(more float64) string {
	before, after := v.WithoutAction().Checks[0].Monthly.Transfer, v.first().Checks[0].Monthly.Transfer
	if before == nil || after == nil {
		return ""
	}
	added := math.Round(*after) - math.Round(*before)
	if added < more/10 || added > more {
		return ""
	}
	return " Of that increase, " + v.money(added) + " is for more traffic between zones."
}

// whyNotLess says what goes wrong with a smaller cluster, and what it takes to leave the application as it is.
func (v *review) whyNotLess() string {
	const quorum = 3
	first := v.first()
	if !first.IsConfirmed() {
		return ""
	}
	var all []string
	if first.Shards == quorum && first.NeedsQuorum {
		all = append(all, "A cluster needs 3 shards to fail over by itself.")
	}
	if o := v.Find(result.SmallerRole); o != nil {
		less := text.Plural(o.Shards, "shard")
		if o.Shards == first.Shards {
			less = cmp.Or(o.Machine(), "cheaper nodes")
		}
		all = append(all, "With "+less+", "+v.describeMiss(o.Checks.Deciding())+".")
		if first.Shards == quorum+2 && o.Shards == quorum && first.NeedsQuorum {
			all = append(all, "With 4, one zone would hold half of the primaries, and losing it would stop failovers"+
				ifSet(" until %s steps in, which we cannot simulate", v.Provider)+".")
		}
	}
	if o := v.Find(result.NearMissRole); o != nil && !o.Is(result.SmallerRole) {
		all = append(all, "With "+shards(o)+", "+v.describeMiss(o.Checks.Deciding())+".")
	}
	return joinSentences(all...)
}

// otherWays returns a sentence for each alternative that belongs on the first page.
func (v *review) otherWays() (all []string) {
	first := v.first()
	if !first.IsConfirmed() {
		return nil
	}
	saving := func(o *result.Option) string {
		if !text.Finite(o.Cost()) {
			return "take only " + v.price(o)
		}
		less := math.Round(first.Cost()) - math.Round(o.Cost())
		return fmt.Sprintf("save %s per month (%s)", v.money(less), text.Percent(less/first.Cost()))
	}
	if o := v.Find(result.ValkeyRole); o != nil {
		all = append(
			all,
			fmt.Sprintf("Upgrading to Valkey would %s, with %s (option %d).", saving(o), size(o), o.Number),
		)
	}
	if o := v.Find(result.CaveatRole); o != nil {
		c := o.Changes[slices.IndexFunc(o.Changes, func(c result.Change) bool { return c.Caveat != "" })]
		all = append(
			all,
			fmt.Sprintf("Option %d would %s: %s. The catch: %s.", o.Number, saving(o), c.Action, c.Caveat),
		)
	}
	if o := v.Find(result.TodaysReplicasRole); o != nil {
		all = append(all, fmt.Sprintf("Keeping %s per shard takes %s (%s).", text.Plural(o.Replicas, "replica"),
			v.monthly(o), strings.ToLower(reports.OptionName(v.Review, o))))
	}
	return append(all, v.withoutApplicationChange())
}

// withoutApplicationChange describes the best option that leaves the application as it is, if the first does not.
func (v *review) withoutApplicationChange() string {
	changesApplication := func(o *result.Option) bool {
		return slices.ContainsFunc(o.Changes, func(c result.Change) bool { return c.ChangesApplication })
	}
	const without = "Without a change to the application's logic, "
	if !changesApplication(v.first()) {
		return ""
	}
	if o := v.Find(result.NoApplicationChangeRole); o != nil {
		return fmt.Sprintf(
			"%sit takes %s (%s).",
			without,
			v.monthly(o),
			strings.ToLower(reports.OptionName(v.Review, o)),
		)
	}
	most := 0
	for _, o := range v.Options {
		switch {
		case changesApplication(&o) || len(o.Checks) == 0:
		case o.Checks.Passed():
			return "" // It has not had all of its runs.
		case o.Checks.Deciding().Failure == nil:
			most = max(most, o.Shards)
		}
	}
	if v.IsPartial() || v.IsOutOfOperations {
		return ""
	}
	if most > v.first().Shards {
		return fmt.Sprintf("%seven %d shards are not enough.", without, most)
	}
	return without + "nothing that we tried passes."
}

// worstFailure describes the failure of the first option at the peak, or else its worst at a light load.
func (v *review) worstFailure() doc.Line {
	checks := v.first().Checks
	c := cmp.Or(checks.Find(result.FailureRun), checks.Find(result.LightFailureRun))
	if c == nil {
		return doc.Line{}
	}
	msg := "service " + reports.DescribeFailure(c.Failure) + "."
	if v.AssumedDetection > 0 && c.Failure.Recovery >= v.AssumedDetection {
		msg += " We assumed a failure timeout of " + text.Seconds(v.AssumedDetection) + "."
	}
	return doc.Line{Label: "If " + describeLoss(c) + ",", Text: msg}
}

// toCheck lists the assumptions on which the first option depends, starting with the one that can do the most harm.
func (v *review) toCheck() (items []doc.Line) {
	varied := slices.DeleteFunc(slices.Clone(v.Assumptions), func(a result.Assumption) bool { return a.Check == nil })
	slices.SortStableFunc(varied, func(a, b result.Assumption) int {
		return cmp.Compare(b.Check.SLO.Distance, a.Check.SLO.Distance)
	})
	var held []string
	for _, a := range varied {
		if a.Check.SLO.IsMet() {
			held = append(held, a.Worse)
		} else {
			items = append(items, doc.Line{
				Label: a.Name + ".",
				Text:  fmt.Sprintf("We assumed %s. With %s, %s.", a.Value, a.Worse, v.describeMiss(a.Check)),
			})
		}
	}
	if items == nil && len(varied) > 0 {
		items = append(items, doc.Line{
			Label: "Traffic and data.",
			Text:  "Confirm " + v.mainInputs() + ". The answer also holds with " + strings.Join(held, ", or ") + ".",
		})
	}
	if v.TodayAtBest != nil {
		items = append(items, doc.Line{
			Label: "Today's nodes.",
			Text: "If enhanced I/O gains as much as the provider reports, today's cluster meets the target in normal " +
				"operation. Measure a node with simulate import before you replace it.",
		})
	}
	if r := v.Retirement; r != nil {
		items = append(items, doc.Line{Label: "Retirement.", Text: r.String() + "."})
	}
	if check := v.peakHoursCheck(); check != "" {
		items = append(items, doc.Line{Label: "Length of the peak.", Text: check})
	}
	if check := v.purposeCheck(); check != "" {
		items = append(items, doc.Line{Label: "Reads within a zone.", Text: check})
	}
	if check := v.nodeTypeCheck(); check != "" {
		items = append(items, doc.Line{Label: "Node type.", Text: check})
	}
	if v.IdealClient && v.first().Checks.Find(result.LightFailureRun) != nil {
		items = append(items, doc.Line{
			Label: "Client library.",
			Text: "We assumed clients that time out after 2 s and follow a failover. " +
				"Set client.library to test yours.",
		})
	}
	return items
}

// mainInputs returns a phrase with the peak load and, if it is known, today's amount of data.
func (v *review) mainInputs() string {
	data := float64(v.ExtraData)
	for _, w := range v.Workloads {
		data += w.DataSize
	}
	return "the peak of " + text.Rate.Short(v.peakRate()) +
		ifSet(" and today's %s of data", ifPositive(data, text.Bytes.Short))
}

// peakHoursCheck returns a warning if much of the cost rests on a peak that lasts all month, and otherwise "".
func (v *review) peakHoursCheck() string {
	const notable = 0.1
	o := v.first()
	m := o.Checks[0].Monthly
	if m == nil || m.Transfer == nil || m.IsSurge || m.PeakHours < hoursPerMonth || !(*m.Transfer > notable*o.Cost()) {
		return ""
	}
	return "We assumed this load all month, which costs " + v.money(*m.Transfer) +
		" for traffic between zones. For quiet hours, set prices.peak_hours; for a sale, add --surge-hours."
}

// purposeCheck says how to have the review try to save transfer, if that is much of the cost and no workload says
// whether its reads may be stale. Otherwise it returns "".
func (v *review) purposeCheck() string {
	const notable = 0.25
	m := v.first().Checks[0].Monthly
	isDeclared := slices.ContainsFunc(v.Workloads, func(w result.ReviewWorkload) bool { return w.Purpose != "" })
	if m == nil || m.Transfer == nil || isDeclared || !(*m.Transfer > notable*v.first().Cost()) {
		return ""
	}
	return "They could save much of the traffic between zones, but can be stale. " +
		`To have them tried, give a workload purpose = "cache".`
}

// nodeTypeCheck says what to check before moving to the node type of the first option, or "" if it is today's.
func (v *review) nodeTypeCheck() string {
	from, to := v.Today.NodeType, v.first().NodeType
	if from == to || from == "" {
		return ""
	}
	msg := "Check that your region offers " + to + ", and that no reservation ties you to " + from + "."
	if o := v.Find(result.TodaysNodesRole); o != nil {
		msg += fmt.Sprintf(" Option %d stays on it for %s per month.", o.Number, v.price(o))
	}
	return msg
}

// gaps says what could make the answer differ from that of a complete review.
func (v *review) gaps() doc.Line {
	msg := ""
	if v.IsDraft {
		msg = "This is a draft, and the answer can still change."
	} else if len(v.Unfinished) > 0 {
		msg = "The review was stopped while " + v.Unfinished[0] + "."
	}
	if v.HasAnswer() && v.Verdict != result.Pass {
		msg += " The answer has not had its failure at the peak."
	}
	if v.IsOutOfOperations {
		msg += " Some runs were too large for the simulator or for --max-operations."
	}
	if len(v.Options) > 0 && v.Options[0].Checks[0].NeededSeconds > 0 {
		msg += fmt.Sprintf(" The runs are short for this scenario's bursts, rare commands or long jobs. "+
			"To include more of them, set a duration of %.0f s.", math.Ceil(v.Options[0].Checks[0].NeededSeconds))
	}
	return doc.Line{Label: "Incomplete", Text: joinSentences(msg)}
}
