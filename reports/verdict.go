package reports

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"hotslot/reports/text"
	"hotslot/result"
)

// A line is a sentence with the word that it is found by: PROBLEM, WORKS, THRESHOLDS.
type line struct{ label, text string }

// outcomes are the labels of what strategies do about a problem, in the order in which they are told.
var outcomes = []struct {
	outcome result.Outcome
	label   string
}{
	{result.LosesData, "LOSES DATA"}, {result.Helps, "HELPS"}, {result.Better, "BETTER"}, {result.Similar, "SIMILAR"},
	{result.NoHelp, "NO HELP"}, {result.Worse, "WORSE"}, {result.OtherFault, "NOT COMPARABLE"},
}

// verdict says what is wrong with the first strategy of each offered load, and what the others do about it.
func verdict(r *result.Result) (lines []line) {
	groups := groupsOf(r)
	for _, g := range groups {
		ref := g[0]
		if len(groups) > 1 {
			if len(lines) > 0 {
				lines = append(lines, line{})
			}
			lines = append(lines, line{"LOAD", load(ref)})
		}
		if ref.Diagnosis.Outcome == result.HasProblem {
			lines = append(lines, line{"PROBLEM", problem(ref)})
		} else {
			lines = append(lines, line{"RESULT", strings.TrimSpace(served(ref) + ". " + cause(ref))})
		}
		lines = append(lines, works(g)...)
		for _, o := range outcomes {
			for i, said := range reasons(g, o.outcome) {
				label := ""
				if i == 0 {
					label = o.label
				}
				lines = append(lines, line{label, said})
			}
		}
		if slices.ContainsFunc(g, func(s *result.Strategy) bool { return s.Diagnosis.Outcome == result.OtherFault }) {
			lines = append(lines, line{"", "The injected fault or the measurement window is not the same as in " + ref.Name + "."})
		}
	}
	return append(lines, caveats(r)...)
}

// caveats tells what the figures hide: a seed far from the mean, an event that never happened, a run that is too short.
func caveats(r *result.Result) []line {
	return slices.Concat(worstSeeds(r), foundBy(r, missedEvent, "NOT TESTED"), foundBy(r, longCycle, "SHORT RUN"))
}

// worstSeeds names the seed of each strategy whose outage is far above the mean, or else whose errors are.
func worstSeeds(r *result.Result) (lines []line) {
	const far = 1.5
	label := "WORST SEED"
	for _, s := range shownStrategies(r, false) {
		if len(s.Runs) == 0 {
			continue
		}
		longest := slices.MaxFunc(s.Runs, func(a, b result.SeedFigure) int { return cmp.Compare(a.Outage, b.Outage) })
		most := slices.MaxFunc(s.Runs, func(a, b result.SeedFigure) int { return cmp.Compare(a.Errors, b.Errors) })
		var said string
		switch {
		case s.Control != nil && longest.Outage > max(1e6, far*s.Control.Longest.Mean):
			said = fmt.Sprintf("an outage of %s with seed %d", text.Micros.Number(longest.Outage), longest.Seed)
		case most.Errors > max(0.01, far*s.Errors.Rate):
			said = fmt.Sprintf("%s errors with seed %d", text.Percent(most.Errors), most.Seed)
		default:
			continue
		}
		lines, label = append(lines, line{label, s.Name + ": " + said + "."}), ""
	}
	return lines
}

// foundBy tells the findings of a rule, and of which strategies they are true.
func foundBy(r *result.Result, rule, label string) (lines []line) {
	var all noted
	for _, s := range baselineFirst(r) {
		for _, f := range s.Findings {
			if f.Rule == rule {
				all.add(s.Name, f.Text)
			}
		}
	}
	for _, t := range all.texts {
		said := text.Capital(t)
		if names := all.names[t]; len(names) < len(r.Strategies) {
			said += " (in " + text.List(names) + ")"
		}
		lines = append(lines, line{label, said + "."})
	}
	return lines
}

// The rules of findings that are caveats.
const (
	missedEvent = "missed-event"
	longCycle   = "long-cycle"
)

// groupsOf returns the strategies by their reference, which comes first.
func groupsOf(r *result.Result) (groups [][]*result.Strategy) {
	for _, s := range baselineFirst(r) {
		i := slices.IndexFunc(groups, func(g []*result.Strategy) bool { return g[0].Name == s.Diagnosis.Reference })
		switch {
		case s.Seeds == 0:
		case i < 0:
			groups = append(groups, []*result.Strategy{s})
		default:
			groups[i] = append(groups[i], s)
		}
	}
	return groups
}

func load(s *result.Strategy) string {
	const workers = "closed-loop workers"
	switch offered := text.Rate.Number(s.Offered) + " offered"; {
	case s.Offered == 0 && s.Throughput.Mean == 0 && s.Errors.Rate == 0:
		return "none"
	case s.Offered == 0:
		return workers
	case s.Closed():
		return offered + ", plus " + workers
	default:
		return offered
	}
}

// problem says what is wrong with a strategy, and why.
func problem(s *result.Strategy) string {
	said := ""
	switch s.Diagnosis.Problems[0] {
	case result.NothingSucceeds:
		said = s.Name + ": all operations fail" + mostly(s)
	case result.LostWrites:
		said = fmt.Sprintf("%s loses %s", s.Name, text.Plural(s.Cost.LostWrites, "acknowledged write"))
		if s.Diagnosis.Has(result.OperationsFail) {
			said += ", and " + failing(s)
		}
	case result.Overloaded:
		said = fmt.Sprintf("%s serves only %s of the %s offered", s.Name, text.Rate.Mean(s.Throughput), text.Rate.Number(s.Offered))
		if s.Throughput.Mean*noChangeAbove > s.Offered {
			said = fmt.Sprintf("%s serves %s, but its latency keeps growing", s.Name, text.Rate.Mean(s.Throughput))
		}
		if s.Client.Queued > 0 {
			said = fmt.Sprintf("%s accepts %s, but its write queue keeps growing", s.Name, text.Rate.Mean(s.Throughput))
		}
		if s.OverloadedSeeds > 0 && s.OverloadedSeeds < s.Seeds {
			said += fmt.Sprintf(" in %d of %d runs", s.OverloadedSeeds, s.Seeds)
		}
	case result.OperationsFail:
		said = s.Name + ": " + failing(s) + mostly(s)
	case result.Unavailable:
		said = fmt.Sprintf("%s: %s, P99 %s", s.Name, unavailable(s), latency(s.Latency.P99.Mean))
	case result.MissesLimits:
		said = served(s) + ", but violates " + limits(s)
	case result.NearLimit:
		said = served(s)
	}
	return strings.TrimSpace(said + ". " + cause(s))
}

// mostly names the most frequent error.
func mostly(s *result.Strategy) string {
	switch kinds := errorKinds(s.Errors); len(kinds) {
	case 0:
		return ""
	case 1:
		return " with " + kinds[0]
	default:
		return ", mostly with " + kinds[0]
	}
}

// failing says how many operations fail, and which workloads they leave with next to nothing if that figure hides it.
func failing(s *result.Strategy) string {
	said := text.Percent(s.Errors.Rate) + " of operations fail"
	if names := s.Diagnosis.Failing; len(names) > 0 && s.Errors.Rate < worthTelling {
		said += " (including most of those in " + text.List(names) + ")"
	}
	return said
}

// limits names those that a strategy misses, or counts them.
func limits(s *result.Strategy) string {
	const told = 2
	all := s.Diagnosis.Missed
	if len(all) > told {
		return text.Plural(float64(len(all)), "SLO")
	}
	return text.List(all)
}

// longestOutage returns how long slots were unavailable: at least so long, if some still are when a run ends.
func longestOutage(c *result.Control) string {
	if c.Uncovered > 0 {
		return "≥ " + text.Micros.Mean(c.Longest)
	}
	return text.Micros.Mean(c.Longest)
}

func unavailable(s *result.Strategy) string {
	what := "slots"
	if s.Slotless {
		what = "keys"
	}
	return what + " are unavailable for " + longestOutage(s.Control)
}

// served says what a strategy serves, and how fast.
func served(s *result.Strategy) string {
	if s.Throughput.Mean == 0 && s.Errors.Rate == 0 {
		return s.Name + ": no operations were scheduled in the measurement window"
	}
	said := fmt.Sprintf("%s serves %s, P99 %s", s.Name, text.Rate.Mean(s.Throughput), latency(s.Latency.P99.Mean))
	if s.Errors.Rate == 0 {
		return said + ", no errors"
	}
	return said + ", " + text.Percent(s.Errors.Rate) + " errors"
}

// muchSlower is the factor from which on a higher P99 is a cost.
const muchSlower = 2

// works names the cheapest strategy that solves the problem, and the others.
func works(group []*result.Strategy) (lines []line) {
	var all []*result.Strategy
	for _, s := range group {
		if s.Diagnosis.Outcome == result.Works {
			all = append(all, s)
		}
	}
	if len(all) == 0 {
		return nil
	}
	slices.SortStableFunc(all, func(a, b *result.Strategy) int { return a.Diagnosis.Rank - b.Diagnosis.Rank })
	first := all[0]
	said := served(first)
	if n := busiestNode(first); n.Utilization >= worthTelling {
		said = strings.TrimSuffix(said, ", no errors") + fmt.Sprintf(", %s at %s CPU", spoken(first, n.ID), text.Percent(n.Utilization))
	}
	if first.Control != nil && first.Control.Longest.Mean > 0 {
		said += ", outage " + longestOutage(first.Control)
	}
	price := costs(first)
	if was := group[0].Latency.P99.Mean; was > 0 && first.Latency.P99.Mean >= muchSlower*was {
		price = strings.TrimPrefix(price+", P99 up from "+latency(was), ", ")
	}
	if price != "" {
		said += ". Trade-offs: " + price + "."
	} else {
		said += ". No trade-offs."
	}
	label := "WORKS"
	if first.Diagnosis.Has(result.NearLimit) {
		label = "NEAR LIMIT" // with a little more load it is where the others are
	}
	lines = append(lines, line{label, said})
	var also, limited []string
	for _, s := range all[1:] {
		if s.Diagnosis.Has(result.NearLimit) && !first.Diagnosis.Has(result.NearLimit) {
			limited = append(limited, fmt.Sprintf("%s (%s)", s.Name, text.Percent(s.Diagnosis.Bottleneck.Use)))
		} else {
			also = append(also, s.Name)
		}
	}
	if len(also) > 0 {
		lines = append(lines, line{"", "Other strategies that work: " + text.List(also) + "."})
	}
	if len(limited) > 0 {
		lines = append(lines, line{"", "Working, but with little headroom: " + text.List(limited) + "."})
	}
	return append(lines, remains(all)...)
}

// remains says which of the strategies that work still have an outage. Run alone, each has that as its problem.
func remains(working []*result.Strategy) []line {
	var names []string
	for _, s := range working {
		if s.Diagnosis.Has(result.Unavailable) {
			names = append(names, fmt.Sprintf("%s (%s)", s.Name, longestOutage(s.Control)))
		}
	}
	if names == nil {
		return nil
	}
	return []line{{"", "There is still an outage with " + text.List(names) + ", so the affected operations are delayed."}}
}

// reasons returns a sentence for each reason that strategies with an outcome have in common.
func reasons(group []*result.Strategy, outcome result.Outcome) (said []string) {
	ref := group[0]
	var all noted
	for _, s := range group[1:] {
		if s.Diagnosis.Outcome != outcome {
			continue
		}
		why, name := spoken(s, reason(s, ref)), s.Name
		if figure := progress(s, ref); figure != "" {
			name = fmt.Sprintf("%s (%s)", name, figure)
		}
		all.add(name, why)
	}
	for _, why := range all.texts {
		sentence := text.List(all.names[why])
		if why != "" {
			sentence += ": " + why
		}
		said = append(said, sentence+".")
	}
	return said
}

// progress tells the figure that two strategies are compared by, if that is not told as the reason.
func progress(s, ref *result.Strategy) string {
	times := text.Ratio(s.Throughput.Mean/ref.Throughput.Mean) + "x"
	if ref.Throughput.Mean == 0 {
		times = text.Rate.Number(s.Throughput.Mean)
	}
	switch s.Diagnosis.Outcome {
	case result.Helps:
		if ref.Diagnosis.Has(result.LostWrites) && s.Cost.LostWrites == 0 {
			return "no lost writes"
		}
		if s.Throughput.Mean >= 1.2*ref.Throughput.Mean && s.Client.Queued == 0 {
			return times
		}
		if p := ref.Diagnosis.Problems; len(p) > 0 && (p[0] == result.NearLimit || p[0] == result.MissesLimits) {
			return "P99 " + latency(s.Latency.P99.Mean)
		}
	case result.OtherFault:
		if !s.Diagnosis.Severe() {
			return "P99 " + latency(s.Latency.P99.Mean)
		}
	case result.Better, result.Worse:
		switch {
		case ref.Diagnosis.Outcome == result.HasProblem || s.Diagnosis.Severe():
		case s.Closed():
			return times
		default:
			return "P99 " + latency(s.Latency.P99.Mean)
		}
	}
	return ""
}

// blocking are the bottlenecks that a P99 may hide.
var blocking = []result.BottleneckKind{result.ByBlocking, result.ByFork, result.ByDisk}

// reason says why a strategy does not solve the problem of its reference.
func reason(s, ref *result.Strategy) string {
	d := &s.Diagnosis
	waiting := s.Unanswered() - s.Errors.Rate
	switch {
	case d.Has(result.NothingSucceeds):
		return "all operations fail" + mostly(s)
	case d.Has(result.LostWrites) && d.Has(result.OperationsFail):
		return fmt.Sprintf("%s, %s errors", text.Plural(s.Cost.LostWrites, "lost write"), text.Percent(s.Errors.Rate))
	case d.Has(result.LostWrites):
		return text.Plural(s.Cost.LostWrites, "acknowledged write") + " lost"
	case d.Has(result.OperationsFail) && d.Has(result.Unavailable) && waiting >= worthTelling:
		return failing(s) + ", and " + text.Percent(waiting) + " are still waiting"
	case d.Has(result.OperationsFail):
		return failing(s)
	case d.Has(result.Overloaded):
		return limitedBy(s, ref)
	case d.Has(result.Unavailable) && s.Latency.P90 >= 1e6:
		return unavailable(s) + ", and 10% of operations take " + latency(s.Latency.P90) + " or longer"
	case d.Has(result.Unavailable):
		return unavailable(s)
	case d.Has(result.NearLimit) && ref.Diagnosis.Outcome == result.HasProblem,
		d.Outcome == result.Worse && d.Bottleneck.Kind != "",
		d.Outcome == result.Similar && slices.Contains(blocking, d.Bottleneck.Kind) &&
			d.Bottleneck.Kind != ref.Diagnosis.Bottleneck.Kind:
		return limitedBy(s, ref)
	case d.Has(result.MissesLimits) && ref.Diagnosis.Has(result.MissesLimits) && d.Outcome == result.Worse:
		return "P99 " + latency(s.Latency.P99.Mean) + ", and still violates " + limits(s)
	case d.Has(result.MissesLimits) && ref.Diagnosis.Has(result.MissesLimits):
		return "still violates " + limits(s)
	case d.Has(result.MissesLimits):
		return "violates " + limits(s)
	}
	return ""
}

// errorKinds returns the kinds of errors that happened, the most frequent first.
func errorKinds(e result.Errors) (kinds []string) {
	for kind, n := range e.Kinds {
		if n > 0 {
			kinds = append(kinds, kind)
		}
	}
	slices.SortStableFunc(kinds, func(a, b string) int {
		return cmp.Or(cmp.Compare(e.Kinds[b], e.Kinds[a]), cmp.Compare(a, b))
	})
	return kinds
}
