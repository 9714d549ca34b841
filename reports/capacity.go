package reports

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

// Explain sets Limit.Text for each strategy in c to a sentence that describes its
// bottleneck.
func Explain(c *result.Capacity) {
	for i := range c.Strategies {
		c.Strategies[i].Limit.Text = ExplainLimit(&c.Strategies[i])
	}
}

// ExplainLimit returns a sentence, without a period, that describes the bottleneck of c. It
// returns "" if there is nothing to say.
func ExplainLimit(c *result.StrategyCapacity) string {
	s, t := c.Limit.Strategy, c.Limit.Measured
	switch {
	case s == nil && text.Finite(float64(c.Factor[1])):
		return "Higher loads are too large to simulate"
	case s == nil:
		return ""
	case t != nil && t.Quantity.Metric == "memory.needed":
		return fmt.Sprintf("The fullest primary needs %.1f%% of maxmemory", 100*s.Cost.MemoryNeeded)
	case c.Limit.Unattainable():
		return "Even the fastest operation takes " + text.Micros.Short(s.Latency.Curve[0].Micros)
	case c.Limit.SLO.Quantity.Topic == result.AboutQueues && c.Limit.SLO.Quantity.IsUtilization && s.Cause() == nil:
		return "The consumers have no time to spare"
	case len(s.Uncovered) > 0:
		return "Some slots stay unavailable because no replica is promoted"
	case s.Cause() != nil && s.Cause().Area == result.Topology && len(s.Cause().Settings) > 0:
		return describeCause(s) + " " + text.Capitalize(s.Cause().Settings[0].Message)
	case describeCause(s) != "":
		return strings.TrimSuffix(describeCause(s), ".")
	}
	if n := busiestNode(s); n.Utilization >= minNotableShare {
		return fmt.Sprintf("The busiest node is %s, at %s CPU", s.Label(n.ID), text.Percent(n.Utilization))
	}
	return ""
}

// Capacity returns the report on a capacity search.
func Capacity(c *result.Capacity) *doc.Document {
	c = result.Rounded(c)
	return &doc.Document{Title: titleOf(&c.Scenario), Subtitle: capacityModel(c), Blocks: capacitySections(c)}
}

func capacityModel(c *result.Capacity) string {
	primaries := text.Plural(c.Model.Primaries, "primary")
	if c.Vary == "cluster.primaries" {
		primaries = fmt.Sprintf("%d to %d primaries", c.From, c.To)
	}
	model := modelOf(&c.Model, primaries)
	return strings.Join([]string{model, c.Scenario.File, text.Plural(c.Runs, "run")}, " · ")
}

// capacitySections returns three sections: the search parameters, the result table, and
// suggested follow-up commands.
func capacitySections(c *result.Capacity) []doc.Block {
	s := doc.Block{Lines: Caveats(&c.Scenario.Evidence)}
	if c.Partial {
		s.Add("PARTIAL", "The search was interrupted, so these results are incomplete.")
	}
	if !c.Partial && !c.IsConfirmed() {
		var names []string
		for _, strategy := range c.Strategies {
			if strategy.Certainty != result.Confirmed {
				names = append(names, strategy.Name)
			}
		}
		s.Add("ESTIMATE", "The answer for "+text.List(names)+" is not confirmed. "+HowToConfirm(&c.SavedScenario))
	}
	s.Add("SLO", limitList(c))
	var leftOut messageGroups
	for _, strategy := range c.Strategies {
		if len(strategy.LeftOut) > 0 {
			leftOut.add(strategy.Name, strings.Join(strategy.LeftOut, ", "))
		}
	}
	s.Lines = append(s.Lines, leftOut.lines("LEFT OUT")...)
	if c.Vary != "" {
		s.Lines = append(s.Lines, line("LOAD", fmt.Sprintf("%gx the current load", c.Load)),
			line("ANSWER", sizingAnswer(c)))
	} else if answer := unmetAtAnyLoad(c); answer != "" {
		s.Add("ANSWER", answer)
	}
	if c.Killed != "" {
		s.Add("FAILURE", c.Killed+" (the SLO must be met again after the failover)")
		s.Add("LEFT OUT", "With the failure, the defaults on recovery time, losses, buffers and failing workloads.")
	}
	lossless := false
	for _, strategy := range c.Strategies {
		if f := strategy.Failure; f != nil && f.Survives && f.Confirmed {
			s.Add("RECOVERY", describeRecovery(strategy.Name, f))
			lossless = lossless || f.Outage > 0 && math.Round(f.LostWrites) == 0
		}
	}
	if lossless {
		s.Add("NOTE", "A real failover can still lose the most recent writes, because replication is asynchronous.")
	}
	var hints doc.Block
	if caveat := TailCaveat(&c.Model); caveat != "" {
		hints.Add("ASSUMED", caveat)
	}
	if c.AdviseCommand != "" {
		hints.Add("TRY", "To look for mitigations, run: "+c.AdviseCommand)
	}
	if c.IsConfirmed() && c.Command != "" {
		hints.Add("REPEAT", "To repeat the runs that confirm this answer, run: "+c.Command)
	} else if c.IsConfirmed() {
		hints.Add("REPEAT", "Plain runs confirm this answer. To save them as a scenario, add --out DIR.")
	}
	return []doc.Block{s, {Table: capacityTable(c)}, hints}
}

// HowToConfirm returns the sentences that tell a reader how to confirm an estimate.
func HowToConfirm(saved *result.SavedScenario) string {
	const intro = "Raise --max-operations, or "
	if saved.Command == "" {
		return intro + "add --out DIR to get the plain runs as a scenario."
	}
	return intro + "do the plain runs with this command, which --shard can spread over machines: " + saved.Command
}

func capacityTable(c *result.Capacity) text.Table {
	t := text.Table{KeepColumns: 3, Headers: []string{
		"STRATEGY", "MAX LOAD", "MAX THROUGHPUT", "CPU", "OUTAGE", "MEMORY", "MACHINES", "MONTHLY COST", "BOTTLENECK",
	}}
	if c.Vary != "" {
		t.Headers[1], t.Headers[2] = strings.ToUpper(c.Vary), "THROUGHPUT"
	}
	for i := range c.Strategies {
		s := &c.Strategies[i]
		var cpu, outage, memory, machines, price string
		if c.Vary != "" && s.CPU > 0 {
			cpu = text.Percent(s.CPU)
		}
		if f := s.Failure; f != nil && f.Survives && f.Outage > 0 {
			outage = text.Seconds(f.Outage)
		}
		if s.Memory > 0 {
			memory = text.Percent(s.Memory)
		}
		if s.Cost.Machines > 0 {
			machines = text.Count.Short(float64(s.Cost.Machines))
		}
		if s.Cost.PricePerMonth > 0 {
			price = text.Cost(c.Currency, s.Cost.PricePerMonth, s.Cost.ExcludesTransfer)
		}
		load, rate := capacityCells(c, s)
		if s.Certainty == result.ShortRuns {
			load += " (estimate)"
		}
		t.Add(s.Name, load, rate, cpu, outage, memory, machines, price, bottleneckCell(s))
	}
	return t
}

// describeRecovery summarizes a failure that the named strategy survives.
func describeRecovery(name string, f *result.Failure) string {
	failed, lost := "No requests fail", "no acknowledged writes are lost"
	if f.FailedRequests >= 1 {
		failed = text.Count.Short(f.FailedRequests) + " requests fail"
	}
	if n := math.Round(f.LostWrites); n == 1 {
		lost = "1 acknowledged write is lost"
	} else if n > 1 {
		lost = text.Count.Short(n) + " acknowledged writes are lost"
	}
	outcome := "is not interrupted"
	if f.Recovery > 0 {
		outcome = "recovers in " + text.Seconds(f.Recovery)
	} else if !f.Recovers {
		outcome = "meets its limits again, but some requests still fail or hang when the run ends"
	}
	summary := fmt.Sprintf("After the loss of %s, %s %s. %s, %s, and the busiest node is then at %s CPU.",
		f.Nodes, name, outcome, failed, lost, text.Percent(f.CPU))
	return strings.TrimSpace(summary + " " + DescribeBacklogs(f))
}

// DescribeBacklogs returns a sentence for each job queue that falls behind during a failure.
func DescribeBacklogs(f *result.Failure) string {
	var sentences []string
	for _, b := range f.Backlogs {
		end := "the backlog has cleared " + text.Span(b.Seconds) + " after the failure"
		switch {
		case b.JobsLeft > 0 && b.Seconds == 0:
			end = "the backlog does not shrink"
		case b.JobsLeft > 0:
			end = fmt.Sprintf("%s are left when the run ends. At that rate, the backlog takes an estimated %s to clear",
				text.Count.Short(b.JobsLeft), text.Span(b.Seconds))
		}
		sentences = append(sentences,
			fmt.Sprintf("In workload %s, up to %s jobs wait, and %s.", b.Workload, text.Count.Short(b.Jobs), end))
	}
	return strings.Join(sentences, " ")
}

// limitList lists the SLOs. One that applies to only some strategies is followed by their names.
func limitList(c *result.Capacity) string {
	limits := slices.Clone(c.Limits)
	for i, limit := range limits {
		var names []string
		for _, s := range c.Strategies {
			if s.HasLimit(limit) {
				names = append(names, s.Name)
			}
		}
		if len(names) > 0 && len(names) < len(c.Strategies) {
			limits[i] += " (only " + text.List(names) + ")"
		}
	}
	return strings.Join(limits, ", ")
}

// unmetAtAnyLoad explains which strategies violate their SLO at every load. It returns "" if
// there are none or the search was interrupted.
func unmetAtAnyLoad(c *result.Capacity) string {
	var msg []string
	unmet := groupUnmet(c, func(s *result.StrategyCapacity) string { return s.Limit.SLO.Expr })
	for _, reason := range unmet.messages {
		msg = append(msg, fmt.Sprintf("With %s, the lowest load tried does not meet %s.",
			text.List(unmet.strategies[reason]), cmp.Or(reason, "the SLO")))
	}
	return strings.Join(msg, " ")
}

// groupUnmet groups the strategies for which a finished search found nothing that passes.
func groupUnmet(c *result.Capacity, reasonOf func(*result.StrategyCapacity) string) (groups messageGroups) {
	for _, s := range c.Strategies {
		if s.Certainty != result.Bounded && s.NoLoadPasses() {
			groups.add(s.Name, reasonOf(&s))
		}
	}
	return groups
}

// sizingAnswer states, for each strategy, the smallest value of the varied setting that
// handles the load, or why no value does.
func sizingAnswer(c *result.Capacity) string {
	what, load := "value of "+c.Vary, fmt.Sprintf("%gx the current load", c.Load)
	needs := func(n int) string { return fmt.Sprintf("%s = %d", c.Vary, n) }
	if table, setting, _ := strings.Cut(c.Vary, "."); table == "cluster" || table == "client" {
		what = "number of " + strings.ReplaceAll(setting, "_", " ")
	}
	if c.Vary == "cluster.primaries" {
		needs = func(n int) string { return text.Plural(n, "primary") }
	}
	var msg []string
	for _, s := range c.Strategies {
		switch {
		case s.Certainty == result.Bounded && s.RequiredValue > 0:
			msg = append(msg, fmt.Sprintf("%s needs at most %s for %s.", s.Name, needs(s.RequiredValue), load))
		case s.Certainty == result.Bounded:
			msg = append(msg, fmt.Sprintf("The search for %s did not finish.", s.Name))
		case s.Certainty == result.ShortRuns && s.RequiredValue > 0:
			msg = append(msg, fmt.Sprintf("%s needs an estimated %s for %s.", s.Name, needs(s.RequiredValue), load))
		case s.RequiredValue > 0:
			msg = append(msg, fmt.Sprintf("%s needs %s for %s.", s.Name, needs(s.RequiredValue), load))
		}
	}
	unmet := groupUnmet(c, unmetClause)
	for _, reason := range unmet.messages {
		msg = append(msg, fmt.Sprintf("With %s, no %s up to %d can handle %s%s.",
			text.List(unmet.strategies[reason]), what, c.To, load, reason))
	}
	return strings.Join(msg, " ")
}

// unmetClause returns a clause that says why no value of the varied setting is enough, or ""
// if the largest is simply too small.
func unmetClause(s *result.StrategyCapacity) string {
	switch l := &s.Limit; {
	case l.SLO.Quantity.Metric == "memory.needed":
		return ", because the data does not fit in memory"
	case l.Unattainable():
		return " and meet " + l.SLO.Expr
	case l.Key != "" && l.Slot >= 0:
		return fmt.Sprintf(", because %s is a single hot key", l.Key)
	case l.Slot >= 0:
		return fmt.Sprintf(", because slot %d is a hot slot", l.Slot)
	case l.SLO.Expr == "" || l.SLO.Quantity.Metric == "overloaded":
		return ""
	case s.Failure != nil:
		return " and meet " + l.SLO.Expr + " after the failure"
	}
	return " and meet " + s.Limit.SLO.Expr
}

// capacityCells formats the maximum load as a factor and as a throughput. If a setting
// was varied, load is the smallest sufficient value instead.
func capacityCells(c *result.Capacity, s *result.StrategyCapacity) (load, rate string) {
	low, high := float64(s.Factor[0]), float64(s.Factor[1])
	rate = text.Rate.Number(float64(s.Rate[0]))
	isOpen := s.Certainty == result.Bounded
	switch {
	case isOpen && low == 0 && (c.Vary != "" || !text.Finite(high)):
		return "cannot tell", ""
	case isOpen && low == 0:
		return "below " + text.Ratio(high) + "x", ""
	case isOpen && c.Vary == "" && text.Finite(high) && text.Ratio(low) != text.Ratio(high):
		return text.Ratio(low) + "x to " + text.Ratio(high) + "x", rate
	case c.Vary != "" && s.RequiredValue == 0:
		return fmt.Sprintf("none up to %d", c.To), ""
	case c.Vary != "":
		return text.Count.Short(float64(s.RequiredValue)), rate
	case low == 0:
		return "none", ""
	case !text.Finite(high):
		return "over " + text.Ratio(low) + "x", rate
	}
	return text.Ratio(low) + "x", rate
}

// bottleneckCell says which SLO is not met just beyond the answer, and why.
func bottleneckCell(s *result.StrategyCapacity) string {
	l := &s.Limit
	cell := text.Capitalize(DescribeMiss(l)) + ". " + l.Text
	switch {
	case l.SLO.Expr == "", l.Text != "" && l.SLO.Quantity.Metric == "overloaded":
		cell = l.Text
	case l.Text == "":
		cell = text.Capitalize(DescribeMiss(l))
	}
	if l.Value > 0 && cell != "" {
		return fmt.Sprintf("With %d: %s", l.Value, cell)
	}
	return cell
}

// DescribeMiss returns a predicate for the threshold that l names, such as "misses p99 < 5ms (7 ms)".
func DescribeMiss(l *result.CapacityLimit) string {
	switch t := l.Measured; {
	case t == nil || t.Quantity.Metric != l.SLO.Quantity.Metric:
		return "misses " + l.SLO.Expr
	case t.Verdict == result.Inconclusive && t.N > 1:
		return "is inconclusive on " + l.SLO.Expr + describeMeasured(*t)
	default:
		return "misses " + l.SLO.Expr + describeMeasured(*t)
	}
}
