package reports

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"hotslot/internal/metric"
	"hotslot/internal/text"
	"hotslot/reports/doc"
	"hotslot/result"
)

// Conclusion says which strategy of r to choose, what it achieves, and what it costs.
func Conclusion(r *result.Result) string {
	choice, price := conclude(r)
	return choice + price
}

// conclude returns the two parts of the [Conclusion]. The price starts with a space, unless it is empty.
func conclude(r *result.Result) (choice, price string) {
	base, lead := &r.Strategies[r.Baseline], r.Lead()
	cheaper := cheaperChoice(r)
	switch {
	case base.SLO.Doubts.Has(result.InventedInput):
		return DescribeInvented(&r.Scenario.Evidence), ""
	case cheaper != nil:
		choice = base.Name + " " + describeOutcome(base) + ". So does " + cheaper.Name + doubtClause(&cheaper.SLO) + "."
		return choice, describePrice(cheaper, base)
	case lead == nil && (len(r.Strategies) == 1 || base.SLO.IsMet()):
		return base.Name + " " + describeOutcome(base) + ".", describeRefusals(base)
	case lead == nil, lead.Overloaded && !lead.SLO.IsMet() && !base.SLO.IsMet() && anyStrategy(r, passes):
		return noneMeets(r) + ".", ""
	}
	gain := lead.Name + " " + describeGain(r, lead, base) + doubtClause(&lead.SLO)
	switch {
	case base.SLO.IsMet():
		gain = base.Name + " already meets the SLO" + doubtClause(&base.SLO) + ". " + gain
	case !lead.SLO.IsMet():
		gain = noneMeets(r) + ". " + gain
	}
	if lead.SLO.Verdict == result.Fail { // It is not recommended, and the table has its trade-offs.
		return gain + ".", ""
	}
	return gain + ".", describePrice(lead, base) + describeAftermath(lead, base)
}

// describeRefusals returns a sentence, with a leading space, if s meets the SLO while its rate limits refuse work.
func describeRefusals(s *result.Strategy) string {
	if !s.SLO.IsMet() || s.Throttles() == nil {
		return ""
	}
	return " The price: " + ListTradeOffs(s.Throttles()) + "."
}

// shortfalls says why a strategy comes second, for each term of the order that leaves it a real choice.
var shortfalls = map[result.Term]string{
	result.ByCapacity: "handles less load",
	result.ByRefusals: "refuses more requests",
	result.ByDoubt:    "is in doubt",
	result.ByHeadroom: "has almost no headroom",
	result.ByDataRisk: "can lose or duplicate data",
	result.ByCost:     "costs more",
	result.ByMachines: "takes more machines",
	result.ByMargin:   "leaves a smaller margin",

	result.ByCondition: "has a caveat",
	result.ByLongFault: "does not help if the fault lasts longer",
}

// decisionLines says why the winner of r has won, if the runner-up meets the SLO too.
func decisionLines(r *result.Result) []doc.Line {
	if r.Decision == nil {
		return nil
	}
	s := r.Strategy(r.Decision.RunnerUp)
	if s == nil || !s.SLO.IsMet() {
		return nil
	}
	if lead := r.Lead(); lead != nil && shortfalls[r.Decision.Term] != "" && extraCost(s, lead) > 0 {
		shortfall := "costs " + describeExtraCost(s, lead)
		if r.Decision.Term != result.ByCost {
			shortfall = shortfalls[r.Decision.Term] + " and " + shortfall
		}
		return []doc.Line{line("", "Next is "+s.Name+", which "+shortfall+".")}
	}
	return runnerUpLines(r.Decision)
}

// runnerUpLines says why the runner-up comes second, unless it does not do the work.
func runnerUpLines(d *result.Decision) []doc.Line {
	switch {
	case d.Term == result.ByName:
		return []doc.Line{line("", "It ties with "+d.RunnerUp+".")}
	case shortfalls[d.Term] != "":
		return []doc.Line{line("", "Next is "+d.RunnerUp+", which "+shortfalls[d.Term]+".")}
	}
	return nil
}

// catchesOf lists what speaks against s although it may meet the SLO, apart from its cost.
func catchesOf(s *result.Strategy) (all []string) {
	for _, t := range s.OtherQuestion {
		all = append(all, formatTradeOff(t))
	}
	for _, t := range s.TradeOffs {
		if t.SkipsWork() || t.Kind == result.OtherVersion {
			all = append(all, formatTradeOff(t))
		}
	}
	return append(all, withoutPriced(s, s.Caveats.Catches())...)
}

// passes reports whether s meets the SLO, even if it cannot win.
func passes(s *result.Strategy) bool { return s.SLO.IsMet() && !s.IsRefuted() }

// noneMeets returns a clause for a result whose winner, if it has one, does not meet the SLO.
func noneMeets(r *result.Result) string {
	var others []string
	for _, s := range r.Ordered() {
		if passes(s) {
			others = append(others, withCaveats(s.Name, catchesOf(s)))
		}
	}
	if others != nil {
		return "The SLO is met only by " + text.List(others)
	}
	if slices.ContainsFunc(r.Strategies, func(s result.Strategy) bool { return s.SLO.Verdict != result.Fail }) {
		return "No strategy clearly meets the SLO"
	}
	return "No strategy meets the SLO"
}

// describeOutcome returns a predicate with the verdict on s, and the main reason for a miss.
func describeOutcome(s *result.Strategy) string {
	verdict := verdictWords[s.SLO.Verdict] + doubtClause(&s.SLO)
	switch t := mainMiss(s); {
	case s.NoOperations() && !s.Idle:
		return verdict + ": no operations were scheduled in the measurement window"
	case s.SLO.Verdict != result.Fail || t == nil:
		return verdict
	case t.Caps(metric.RecoveryTime) && (t.Never || t.AtLeast):
		return verdict + ": it does not recover within the run"
	case s.Errors.MostlyFails():
		return verdict + ": " + text.Percent(s.Errors.Rate) + " of operations fail" + topErrorClause(s)
	case t.Caps(metric.Overloaded):
		return verdict + ": it cannot keep up with the load"
	default:
		return verdict + " on " + objectiveName(t) + ": " + formatObjective(s, t)
	}
}

// mainMiss returns the objective that best explains why s does not meet the SLO, or nil.
func mainMiss(s *result.Strategy) *result.Threshold {
	all := decidingObjectives(s)
	if len(all) == 0 {
		return nil
	}
	if i := slices.IndexFunc(all, func(t result.Threshold) bool { return t.Caps(metric.Overloaded) }); i >= 0 {
		return &all[i]
	}
	if i := slices.IndexFunc(all, func(t result.Threshold) bool { return t.AtPeak }); i >= 0 {
		return findAtPeak(s, all[i].Quantity)
	}
	return &all[0]
}

// describeGain returns a predicate that says how s improves on base.
func describeGain(r *result.Result, s, base *result.Strategy) string {
	was := mainMiss(base)
	if base.SLO.IsMet() { // The table shows an objective in place of an indicator with the same metric.
		for _, t := range withoutCalmPeaks(r, base.SLO.Thresholds) {
			if !t.IsDefault && r.Indicator.Metric == (result.MetricKey{ID: t.Quantity.Metric}) {
				was = &t
			}
		}
	}
	if in := r.Indicator; base.SLO.IsMet() && was == nil && in.Name != "" {
		format := text.IndicatorUnit(in).Short
		if in.Metric.ID.Info().IsUtilization {
			format = text.Percent
		}
		return fmt.Sprintf("takes the %s from %s to %s",
			in.Name, format(float64(base.Indicator)), format(float64(s.Indicator)))
	}
	var now *result.Threshold
	if was != nil {
		now = counterpart(s, was)
	}
	switch {
	case now == nil || now.Never || now.AtLeast || s.Overloaded:
	case was.Caps(metric.Overloaded) && (now.Verdict == result.Inconclusive || s.SLO.Gaps(result.TimeRoot) != nil):
		return "may keep up with the load"
	case was.Caps(metric.Overloaded):
		return describeKeepingUp(r, s)
	case isLocal(now) && s.SLO.IsMet():
		return verdictWords[result.Pass] + localClause(now)
	case was.Caps(metric.RecoveryTime) && now.Value == 0:
		return "avoids the outage"
	case was.Caps(metric.RecoveryTime) && (was.Never || was.AtLeast):
		return "recovers in " + formatValue(*now)
	case was.Never || !text.Finite(float64(was.Value)):
		return "brings the " + objectiveName(was) + " to " + formatValue(*now)
	case now.Value != was.Value && (now.Value < was.Value) == was.IsUpperBound():
		verb := "raises"
		if was.IsUpperBound() {
			verb = "lowers"
		}
		return fmt.Sprintf("%s the %s from %s to %s", verb, objectiveName(was), formatValue(*was), formatValue(*now))
	}
	if s.SLO.IsMet() {
		return verdictWords[result.Pass]
	}
	return "comes closer than " + base.Name
}

// describeKeepingUp returns a predicate for a strategy that ends an overload, with its first objective.
func describeKeepingUp(r *result.Result, s *result.Strategy) string {
	msg := "keeps up with the load"
	if s.Throttles() != nil {
		msg = "ends the overload"
	}
	i := slices.IndexFunc(s.SLO.Thresholds, func(t result.Threshold) bool { return t.AtPeak && !isCalmPeak(r, t) })
	if i < 0 {
		i = slices.IndexFunc(s.SLO.Thresholds, func(t result.Threshold) bool {
			return !t.Never && !t.Caps(metric.Overloaded) && (!t.IsDefault || t.Quantity.IsLatency())
		})
	}
	if i >= 0 {
		t := counterpart(s, &s.SLO.Thresholds[i])
		if isLocal(t) {
			return msg + localClause(t)
		}
		if t.IsDefault && t.Quantity.IsLatency() && s.Peak != nil { // The table has only the value at the peak.
			return msg + ", and the " + metric.P99.Info().Label + AtPeak + " is " + formatP99(s)
		}
		if !t.Quantity.IsLatency() { // Its name may be a plural.
			return msg + ", with the " + objectiveName(t) + " at " + formatValue(*t)
		}
		msg += ", and the " + objectiveName(t) + " is " + formatValue(*t)
	}
	return msg
}

// isLocal reports whether t is a latency that is too short for any round trip. It is then the time of a hit in a
// local cache or of a buffered write, which is a constant of the model.
func isLocal(t *result.Threshold) bool {
	return t.Quantity.IsLatency() && isLocalTime(float64(t.Value))
}

func isLocalTime(micros float64) bool { return 0 < micros && micros < 1 }

// localLatency takes the place of a latency for which [isLocal] holds.
const localLatency = "under 1 µs"

// localClause takes the place of the value of t, for which [isLocal] holds.
func localClause(t *result.Threshold) string {
	if name := t.Quantity.Selector["workload"]; name != "" {
		return ", and most operations of " + name + " never leave the client"
	}
	return ", and most operations never leave the client"
}

// describePrice returns sentences, each with a leading space, that say what s saves and costs compared with base.
func describePrice(s, base *result.Strategy) string {
	costs := slowerWorkloads(s, base)
	var after string // the sentences that follow the price
	var conditions []string
	for _, catch := range catchesOf(s) {
		if isCondition(catch) {
			conditions = append(conditions, strings.TrimPrefix(catch, "only "))
		}
	}
	if conditions != nil {
		after = " This works only " + text.List(conditions) + "."
	}
	after += describeSlowerJobs(s, base)
	isNoPrice := func(t result.TradeOff) bool {
		isFreeUpgrade := (t.Kind == result.MoreHardware || t.Kind == result.Memory) && extraCost(s, base) < 0
		return t.IsCondition() || savesMachines(t) || isFreeUpgrade
	}
	own := describeTradeOffs(
		slices.DeleteFunc(slices.Clone(s.TradeOffs), isNoPrice),
		slices.DeleteFunc(s.Caveats.Catches(), isCondition),
	)
	if own != "" {
		costs = slices.Insert(costs, 0, own)
	}
	if extraCost(s, base) > 0 {
		extra := describeExtraCost(s, base)
		is, was := s.Cost.Monthly.Nodes, cmp.Or(base.Cost.Monthly, new(result.MonthlyCost)).Nodes
		if is != nil && was != nil && *is == *was {
			extra += " for traffic between zones"
		}
		costs = append(costs, extra)
	}
	if was, now := migrationTime(base), migrationTime(s); was > 0 && now >= 1.2*was {
		q := result.QuantityOf(metric.MigrationDuration)
		costs = append(costs, "the migration takes "+text.Qualify(s.TimingOf(q), text.Micros.Short(now))+
			" instead of "+text.Qualify(base.TimingOf(q), text.Micros.Short(was)))
	}
	if costs == nil {
		return describeSavings(s, base) + after // A simulation cannot show that there are none.
	}
	return describeSavings(s, base) + " The price: " + strings.Join(costs, ", ") + "." + after
}

func savesMachines(t result.TradeOff) bool { return t.Kind == result.Machines && t.Value < 0 }

// describeSavings returns a sentence, with a leading space, if s takes fewer machines or less money than base.
func describeSavings(s, base *result.Strategy) string {
	var all []string
	if i := slices.IndexFunc(s.TradeOffs, savesMachines); i >= 0 {
		all = append(all, text.Plural(-s.TradeOffs[i].Value, "machine"))
	}
	if extra := extraCost(s, base); extra < 0 {
		all = append(all, text.Money(s.Cost.Monthly.Currency, -extra)+" per month")
	}
	if all == nil {
		return ""
	}
	return " It saves " + text.List(all) + "."
}

// isCondition reports whether a catch is worded as something that must hold, rather than as a price.
func isCondition(catch string) bool { return strings.HasPrefix(catch, "only if ") }

// migrationTime returns the duration in microseconds of the longest slot migration that s finishes, or 0.
func migrationTime(s *result.Strategy) (longest float64) {
	for _, m := range s.Migrations {
		if m.SeedsCompleted > 0 {
			longest = max(longest, m.Duration.Mean)
		}
	}
	return longest
}

// slowerWorkloads describes the workloads whose P99 is much higher than in base.
func slowerWorkloads(s, base *result.Strategy) (all []string) {
	const factor = 2
	for _, old := range base.Workloads {
		w, was := s.Workload(old.Name), old.Latency.P99.Mean
		isComparable := w != nil && w.Job == nil && was > 0 && max(old.Errors.Rate, w.Errors.Rate) < BeyondP99
		if isComparable && w.Latency.P99.Mean >= factor*was {
			from, to := formatLatency(was), formatLatency(w.Latency.P99.Mean)
			all = append(all, fmt.Sprintf("P99 of %s up from %s to %s", w.Name, from, to))
		}
	}
	if len(all) > 1 && len(all) == len(base.Workloads) {
		from, to := formatLatency(base.Latency.P99.Mean), formatLatency(s.Latency.P99.Mean)
		return []string{fmt.Sprintf("P99 of the whole run up from %s to %s", from, to)}
	}
	return all
}

// headroomLines warns of the strategies that meet the SLO only just.
func headroomLines(rows []*result.Strategy) []doc.Line {
	var all []string
	for _, s := range rows {
		if s.SLO.IsMet() && s.LacksHeadroom() {
			resource, utilization := s.BusiestResource()
			all = append(all, fmt.Sprintf("%s (%s at %s)", s.Name, resource, text.Percent(utilization)))
		}
	}
	if all == nil {
		return nil
	}
	return []doc.Line{line("CAUTION", "There is almost no headroom with "+text.List(all)+".")}
}

// tally says how many strategies meet the SLO, and whether the scenario expects that. It returns "" if the
// conclusion has said it all.
func tally(r *result.Result) string {
	var met int
	var missing, outdated []string
	for _, s := range r.Ordered() {
		if s.SLO.IsMet() {
			met++
		}
		if s.Outcome() == result.Fail && s.SLO.IsMet() {
			outdated = append(outdated, s.Name)
		} else if s.Outcome() == result.Fail {
			missing = append(missing, s.Name)
		}
	}
	verb := "meet"
	if met == 1 {
		verb = "meets"
	}
	count := fmt.Sprintf("%d of %d strategies %s the SLO", met, len(r.Strategies), verb)
	isExpected := met < len(r.Strategies) && r.Outcome() == result.Pass
	switch {
	case outdated != nil:
		return `Failed: the SLO is met despite expect = "miss". Remove that from ` + text.List(outdated) + "."
	case slices.ContainsFunc(r.Assertions, func(t result.Threshold) bool { return t.Verdict == result.Fail }):
		return "Failed: an assertion does not hold."
	case len(r.Strategies) == 1 && isExpected:
		return "The file expects this."
	case len(r.Strategies) == 1 || len(r.Seeds) == 0:
		return ""
	case missing != nil:
		return "Failed: the SLO is missed by " + text.List(
			missing,
		) + `. If that is expected, add expect = "miss" there.`
	case isExpected:
		return count + ", as the file expects."
	}
	return count + "."
}

// noteLines explains each of the rows that is inconclusive, or that misses the SLO for another reason than the
// leading one. Rows with the same reason share a line. It ends with what the table leaves out or assumes.
func noteLines(r *result.Result, rows []*result.Strategy) []doc.Line {
	var open, problems messageGroups
	var groups [][]*result.Strategy
	leading := cmp.Or(subjectOf(r).Cause(), new(result.Diagnostic))
	for _, s := range rows {
		switch p := s.Problem(); {
		case s.SLO.Verdict == result.Inconclusive && !s.SLO.Doubts.Has(result.InventedInput): // RESULT says that.
			open.add(s.Name, listDeciding(&s.SLO))
		case s.SLO.Verdict == result.Fail && p != nil && !repeats(p, leading):
			i := slices.IndexFunc(groups, func(g []*result.Strategy) bool { return repeats(p, g[0].Problem()) })
			if i < 0 {
				i, groups = len(groups), append(groups, nil)
			}
			groups[i] = append(groups[i], s)
		}
	}
	for _, group := range groups {
		for _, s := range group {
			problems.add(s.Name, describeReason(group))
		}
	}
	lines := slices.Concat(layoutLines(rows), open.lines("UNDECIDED"), problems.lines("NOTE"))
	if note := latencyNote(r); note != "" {
		lines = append(lines, line("NOTE", note))
	}
	return slices.Concat(lines, assumedLines(r), bandwidthLines(rows))
}

// describeReason says why a group of strategies with the same kind of problem misses the SLO, and names a setting
// that contributes to it in all of them. If their measurements differ, it quotes those of the first.
func describeReason(group []*result.Strategy) string {
	first := group[0].Problem()
	msg := describeDiagnostic(group[0], first)
	if slices.ContainsFunc(group, func(s *result.Strategy) bool { return describeDiagnostic(s, s.Problem()) != msg }) {
		msg = "the problem is " + first.Title + ". With " + group[0].Name + ", " + msg
	}
	for _, c := range first.Settings {
		lacks := func(s *result.Strategy) bool {
			return !slices.ContainsFunc(
				s.Problem().Settings,
				func(o result.Contributor) bool { return o.Path == c.Path },
			)
		}
		if !slices.ContainsFunc(group, lacks) {
			return msg + ". See " + string(c.Path)
		}
	}
	return msg
}
