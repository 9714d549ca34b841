package reports

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"hotslot/internal/metric"
	"hotslot/internal/rule"
	"hotslot/internal/text"
	"hotslot/reports/doc"
	"hotslot/result"
)

// Explain sets Limit.Text for each strategy in c to its bottleneck, in a few words. Where no load passes, it also
// sets Limit.Explanation.
func Explain(c *result.Capacity) {
	for i := range c.Strategies {
		s := &c.Strategies[i]
		s.Limit.Text = describeBottleneck(s)
		if s.NoLoadPasses() && c.Vary == "" && ExplainLimit(s) != NameBottleneck(s) {
			s.Limit.Explanation = ExplainLimit(s)
		}
	}
}

// describeBottleneck is like [NameBottleneck], but includes the clause of [DescribeCulprit] if there is one.
func describeBottleneck(c *result.StrategyCapacity) string {
	l := &c.Limit
	name := NameBottleneck(c)
	if l.Culprit == nil || l.IsVoid() {
		return name
	}
	clause := describeCulprit(l.Strategy, l.Culprit)
	if d := l.Cause(); d != nil && d.Area == result.MainThread && slices.Contains(d.Subjects, l.Culprit.Subject) {
		return text.Capitalize(d.Title) + ": " + clause // The name would repeat the culprit and its node.
	}
	return strings.TrimPrefix(name+". "+text.Capitalize(clause), ". ")
}

// NameBottleneck is like [ExplainLimit], but shortens a cause to its title, its node and its culprit, as in "A hot key
// on primary 2: page:view:count".
func NameBottleneck(c *result.StrategyCapacity) string {
	l := &c.Limit
	if l.Strategy == nil || l.Unattainable() || l.SLO.Quantity.Metric == metric.MemoryNeeded {
		return ExplainLimit(c)
	}
	d := l.Cause()
	if d == nil || len(l.Strategy.Uncovered) > 0 || l.IsVoid() {
		return ExplainLimit(c)
	}
	nodes, where := d.Refs(result.NodeRef), ""
	if len(nodes) > 0 && d.Area != result.Topology {
		where = " on " + l.Strategy.Label(nodes[0].Name)
		if len(nodes) > 1 {
			where += " and " + text.Plural(len(nodes)-1, "other node")
		}
	}
	if len(nodes) == 0 || d.Area != result.MainThread {
		return text.Capitalize(d.Title) + where
	}
	culprit := d.Subjects[0]
	switch n := len(d.Refs(culprit.Kind)); {
	case d.Rule == rule.Load:
		return "Main thread CPU" + where
	case n > 1 && d.Rule == rule.HotKey:
		return text.Plural(n, "hot key") + where
	case n > 1 && d.Rule == rule.HotSlot:
		return text.Plural(n, "hot slot") + where
	case n > 1 || culprit.Kind == result.NodeRef:
		return text.Capitalize(d.Title) + where
	case culprit.Kind == result.TagRef:
		culprit.Name = "the hash tag {" + culprit.Name + "}"
	}
	return text.Capitalize(d.Title) + where + ": " + culprit.Name
}

// ExplainLimit returns a sentence, without a period, that describes the bottleneck of c. It
// returns "" if there is nothing to say.
func ExplainLimit(c *result.StrategyCapacity) string {
	s, t := c.Limit.Strategy, c.Limit.Measured
	switch {
	case s == nil:
		return ""
	case c.Limit.IsVoid():
		return "Not found: the run " + describeVerdict(&s.SLO)
	case t != nil && t.Quantity.Metric == metric.MemoryNeeded:
		return fmt.Sprintf("The fullest primary needs %.1f%% of maxmemory", 100*s.Cost.MemoryNeeded)
	case c.Limit.Unattainable():
		return "Even the fastest operation takes " + text.Micros.Short(s.Latency.Curve[0].Micros)
	case c.Limit.SLO.Quantity.Topic == metric.AboutQueues && c.Limit.SLO.Quantity.IsUtilization && s.Cause() == nil:
		return "The consumers have no time to spare"
	case len(s.Uncovered) > 0:
		return "Some slots stay unavailable because no replica is promoted"
	case s.Cause() != nil && s.Cause().Area == result.Topology && len(s.Cause().Settings) > 0:
		return describeCause(s) + " " + text.Capitalize(s.Cause().Settings[0].Message)
	case describeCause(s) != "":
		return strings.TrimSuffix(describeCause(s), ".")
	}
	if n := s.BusiestCPU(); n.Utilization >= minNotableShare {
		return fmt.Sprintf("The busiest node is %s, at %s CPU", s.FinalLabel(n.Node), text.Percent(n.Utilization))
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

// capacitySections returns three sections: the answer and its conditions, the result table, and
// suggested follow-up commands.
func capacitySections(c *result.Capacity) []doc.Block {
	var s doc.Block
	if c.Vary != "" {
		s.Add("ANSWER", sizingAnswer(c))
	} else if answer := loadAnswer(c); answer != "" {
		s.Add("ANSWER", answer)
	}
	if c.Vary != "" && c.Decision != nil { // That answer lists all strategies.
		s.Add("", "The best choice is "+c.Winner+".")
	}
	for _, strategy := range c.Strategies {
		if c.Decision != nil && c.Decision.RunnerUp == strategy.Name {
			s.Lines = append(s.Lines, runnerUpLines(c.Decision)...)
		}
	}
	var causes messageGroups
	for _, strategy := range c.Strategies {
		if why := strategy.Limit.Explanation; why != "" && strategy.Certainty == result.Confirmed {
			causes.add(strategy.Name, why)
		}
	}
	s.Lines = slices.Concat(s.Lines, causes.lines("WHY"), Caveats(&c.Scenario.Evidence))
	if c.Partial {
		s.Add("PARTIAL", "The search was interrupted, so these results are incomplete.")
	}
	var tooLarge []string
	for _, strategy := range c.Strategies {
		if strategy.Certainty == result.StartDependent {
			s.Add("UNSETTLED", "The answer for "+strategy.Name+" is not confirmed, because it depends on the start "+
				"of the run.")
		} else if strategy.Certainty != result.Confirmed && strategy.Certainty != result.Undecided {
			tooLarge = append(tooLarge, strategy.Name)
		}
	}
	if !c.Partial && tooLarge != nil {
		s.Add("ESTIMATE", "The answer for "+text.List(tooLarge)+" is not confirmed, because its runs are too large. "+
			"Raise --max-operations.")
	}
	s.Add("SLO", limitList(c))
	s.Lines = append(s.Lines, reservedHeadroom(c)...)
	var leftOut, catches, doubts messageGroups
	for _, strategy := range c.Strategies {
		all := capacityCatches(&strategy)
		isInAnswer := strategy.Name == c.Winner && c.Vary == ""
		if all != nil && !isInAnswer {
			catches.add(strategy.Name, strings.Join(all, "; "))
		}
		if list := LeftOut(&strategy.Target); list != "" {
			leftOut.add(strategy.Name, list)
		}
		doubts.addDoubts(strategy.Name, strategy.Doubts)
	}
	s.Lines = slices.Concat(s.Lines, doubts.lines(doubtLabel), catches.lines("CAVEAT"), leftOut.lines("LEFT OUT"))
	if c.Killed != "" {
		s.Add("FAILURE", c.Killed+" (the SLO must be met again within the limit on recovery_time)")
	}
	for _, strategy := range c.Strategies {
		if f := strategy.Failure; f != nil && !strategy.NoLoadPasses() {
			s.Add("RECOVERY", strategy.Name+" "+DescribeFailure(f)+".")
		}
	}
	dependsOnIO := enhancedIOLines(c)
	s.Lines = append(s.Lines, dependsOnIO...)
	var hints doc.Block
	if caveat := TailCaveat(&c.Model); caveat != "" {
		hints.Add("ASSUMED", caveat)
	}
	if c.AdviseCommand != "" {
		hints.Add("TRY", "To look for mitigations, run: "+c.AdviseCommand)
	}
	if c.IsConfirmed() && c.Command != "" {
		hints.Add("REPEAT", "To repeat the runs that confirm this answer, run: "+c.Command)
	} else if c.IsConfirmed() && len(dependsOnIO) > 0 {
		hints.Add("REPEAT", "To save the runs behind this answer as a scenario, add --out DIR.")
	} else if c.IsConfirmed() {
		hints.Add("REPEAT", "Plain runs confirm this answer. To save them as a scenario, add --out DIR.")
	}
	return []doc.Block{s, {Table: capacityTable(c)}, hints}
}

// enhancedIOLines names the strategies whose answer is not known to hold with the least gain from enhanced I/O.
func enhancedIOLines(c *result.Capacity) []doc.Line {
	var groups messageGroups
	for _, s := range c.Strategies {
		a := s.EnhancedIO
		if a == nil || a.Check != nil && a.Check.SLO.IsMet() {
			continue
		}
		outcome := "may not hold"
		if a.Check != nil && a.Check.SLO.Verdict == result.Fail {
			outcome = "does not hold"
		}
		groups.add(s.Name, fmt.Sprintf("The answer %s with %s. We assumed %s. "+
			"Measure a node with simulate import, or set node.costs.io_speedup. Source of the range: %s",
			outcome, a.Worse, a.Value, a.URL))
	}
	return groups.lines("DEPENDS")
}

func capacityTable(c *result.Capacity) text.Table {
	t := text.Table{KeepColumns: 3, Headers: []string{
		"STRATEGY", "MAX LOAD", "MAX THROUGHPUT", "CPU", "OUTAGE", "MEMORY", "MACHINES", "MONTHLY COST", "BOTTLENECK",
	}}
	if c.Vary == "" { // The cost of transfer follows the load.
		t.Headers[slices.Index(t.Headers, "MONTHLY COST")] = "MONTHLY COST AT MAX"
	} else {
		t.Headers[1], t.Headers[2] = strings.ToUpper(c.Vary), "THROUGHPUT"
	}
	for i := range c.Strategies {
		s := &c.Strategies[i]
		var cpu, outage, memory, machines, price string
		if c.Vary != "" && s.CPU > 0 {
			cpu = text.Percent(s.CPU)
		}
		if f := s.Failure; f != nil && f.Recovered && f.Outage > 0 {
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
		if s.Certainty == result.ShortRuns || s.Certainty == result.Bounded && !s.NoLoadPasses() {
			load += " (estimate)"
		}
		t.Add(s.Name, load, rate, cpu, outage, memory, machines, price, bottleneckCell(s))
	}
	return t
}

// DescribeRecovery returns a predicate such as "recovers after 21 s".
func DescribeRecovery(f *result.Failure) string {
	switch {
	case !f.Recovered:
		return "has not recovered after " + text.Seconds(f.Recovery)
	case f.Recovery == 0:
		return "is not interrupted"
	}
	return "recovers after " + text.Seconds(f.Recovery)
}

// DescribeFailure returns the predicate of [DescribeRecovery], followed by the other measurements of f.
func DescribeFailure(f *result.Failure) string {
	msg := DescribeRecovery(f) + ", with " + text.Plural(math.Round(f.FailedRequests), "failed request")
	if lost := math.Round(f.LostWrites); lost > 0 {
		msg += " and " + text.Plural(lost, "lost write")
	}
	if tail := explainTail(f.Tail); f.Recovered && tail != "" {
		msg += ". " + text.Capitalize(tail)
	}
	if f.LongestWait > max(1, f.Recovery/2) { // Clients that wait out the outage have few errors to show for it.
		msg += ". Requests hang for up to " + text.Seconds(f.LongestWait)
	}
	msg += ". The busiest node is then at " + text.Percent(f.CPU) + " CPU"
	if f.Backlog > 0 {
		msg += fmt.Sprintf(". The backlog of jobs reaches %s, and is %s when the run ends",
			text.Count.Short(f.Backlog), text.Count.Short(f.FinalBacklog))
	}
	return msg
}

// LeftOut lists the thresholds that a search does not apply. It returns "" if there are none.
func LeftOut(t *result.Target) string {
	all := slices.Clone(t.LeftOut)
	if len(t.LeftOutOfFailures) > 0 {
		all = append(all, "during failures, "+text.List(t.LeftOutOfFailures))
	}
	return strings.Join(all, ", ")
}

// limitList states the SLO. It mentions a default only if that is some strategy's bottleneck. A limit that applies to
// only some strategies is followed by their names.
func limitList(c *result.Capacity) string {
	var stated, defaults []string
	for _, expr := range c.Limits {
		var limit result.Condition
		var names []string
		isReached := false
		for _, s := range c.Strategies {
			if i := slices.IndexFunc(s.Limits, func(l result.Condition) bool { return l.Expr == expr }); i >= 0 {
				limit = s.Limits[i]
				names = append(names, s.Name)
			}
			isReached = isReached || s.Limit.SLO.Expr == expr
		}
		words := cmp.Or(DescribeObjective(limit), expr)
		if len(names) > 0 && len(names) < len(c.Strategies) {
			words += " (only " + text.List(names) + ")"
		}
		if slices.Contains(stated, words) { // A limit is repeated for each peak.
			continue
		}
		// See [reservedHeadroom] for the resources of a node.
		decidesSize := c.Vary != "" && limit.Quantity.IsUtilization && limit.Resource() == ""
		if !limit.IsDefault {
			stated = append(stated, words)
		} else if isReached || decidesSize {
			defaults = append(defaults, words)
		}
	}
	return describeSLO(stated, defaults)
}

// reservedHeadroom says how much of its resources a node may use, and how much a review allows.
func reservedHeadroom(c *result.Capacity) []doc.Line {
	var groups messageGroups
	for i := range c.Strategies {
		groups.add(c.Strategies[i].Name, describeHeadroom(&c.Strategies[i].Target))
	}
	review := fmt.Sprintf("By default, a review allows %s CPU, %s memory and %s bandwidth.",
		text.Percent(result.DefaultMaxCPU), text.Percent(result.DefaultMaxMemory),
		text.Percent(result.DefaultMaxBandwidth))
	switch len(groups.messages) {
	case 0:
		return nil
	case 1:
		return []doc.Line{line("HEADROOM", text.Capitalize(groups.messages[0])+". "+review)}
	}
	return append(groups.lines("HEADROOM"), line("", review))
}

// describeHeadroom returns a phrase such as "at most 70% CPU; none is reserved for memory and bandwidth".
func describeHeadroom(t *result.Target) string {
	var limited, others []string
	for _, r := range result.NodeResources {
		most := result.FullUtilization
		for _, l := range t.Limits {
			if l.Resource() == r {
				most = min(most, float64(l.Low))
			}
		}
		if most < result.FullUtilization {
			limited = append(limited, text.Share.Short(most)+" "+string(r))
		} else {
			others = append(others, string(r))
		}
	}
	switch {
	case limited == nil:
		return "none is reserved"
	case others == nil:
		return "at most " + text.List(limited)
	}
	return "at most " + text.List(limited) + "; none is reserved for " + text.List(others)
}

// capacityCatches is like [catchesOf] for the answer of a search.
func capacityCatches(s *result.StrategyCapacity) []string {
	return catchesOf(&result.Strategy{OtherQuestion: s.OtherQuestion, TradeOffs: s.Throttles, Caveats: s.Caveats})
}

// loadAnswer names the winner and its maximum load, and explains the strategies that have none. It returns "" if
// no search has finished.
func loadAnswer(c *result.Capacity) string {
	var winner string
	if i := slices.IndexFunc(c.Strategies, func(s result.StrategyCapacity) bool { return s.Name == c.Winner }); i >= 0 {
		best, bound := &c.Strategies[i], "up to"
		if best.IsUnlimited() || best.Limit.IsVoid() {
			bound = "at least"
		}
		winner = withCaveats(fmt.Sprintf("%s handles %s %s, which is %gx the current load",
			best.Name, bound, text.Rate.Number(float64(best.Rate[0])), best.Factor[0]), capacityCatches(best)) + "."
	}
	msg := []string{winner}
	unmet := groupUnmet(c, func(s *result.StrategyCapacity) string { return DescribeObjective(s.Limit.SLO) })
	for _, reason := range unmet.messages {
		msg = append(msg, fmt.Sprintf("With %s, no load that was tried meets the SLO%s.",
			text.List(unmet.strategies[reason]), strings.TrimSuffix(": "+reason, ": ")))
	}
	for _, s := range c.Strategies {
		if s.Certainty == result.Undecided {
			msg = append(msg, describeUndecided(&s))
		}
	}
	return strings.TrimSpace(strings.Join(msg, " "))
}

// describeUndecided returns the sentences for a strategy whose runs are inconclusive, and what to do about it.
func describeUndecided(s *result.StrategyCapacity) string {
	about, remedy := "", ""
	if s.Limit.SLO.Expr != "" {
		about = " on " + DescribeObjective(s.Limit.SLO)
	}
	if t := s.Limit.Measured; t != nil && t.VoidedBy == result.WideInterval {
		remedy = " Add seeds with --seeds, or raise the duration."
	} else if run := s.Limit.Strategy; run != nil {
		return "The run of " + s.Name + " " + describeVerdict(&run.SLO) + "."
	}
	return fmt.Sprintf("The runs of %s are inconclusive%s.%s", s.Name, about, remedy)
}

// groupUnmet groups the strategies for which a finished search found nothing that passes.
func groupUnmet(c *result.Capacity, reasonOf func(*result.StrategyCapacity) string) (groups messageGroups) {
	for _, s := range c.Strategies {
		if s.Certainty != result.Bounded && s.Certainty != result.Undecided && s.NoLoadPasses() {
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
			msg = append(msg, fmt.Sprintf("%s passes with %s at %s (not confirmed).",
				s.Name, needs(s.RequiredValue), load))
		case s.Certainty == result.Bounded:
			msg = append(msg, fmt.Sprintf("The search for %s did not finish.", s.Name))
		case s.Certainty == result.Undecided:
			msg = append(msg, describeUndecided(&s))
		case s.Certainty == result.ShortRuns && s.RequiredValue > 0:
			msg = append(msg, fmt.Sprintf("%s needs an estimated %s for %s.", s.Name, needs(s.RequiredValue), load))
		case s.RequiredValue > 0:
			msg = append(msg, fmt.Sprintf("%s needs %s for %s.", s.Name, needs(s.RequiredValue), load))
		}
	}
	unmet := groupUnmet(c, unmetClause)
	for _, reason := range unmet.messages {
		msg = append(msg, fmt.Sprintf("With %s, no %s that was tried handles %s%s.",
			text.List(unmet.strategies[reason]), what, load, reason))
	}
	return strings.Join(msg, " ")
}

// unmetClause returns a clause that names the threshold that no value met, or "" if that goes without saying.
func unmetClause(s *result.StrategyCapacity) string {
	switch l := &s.Limit; {
	case l.SLO.Expr == "" || l.SLO.Caps(metric.Overloaded):
		return ""
	case s.Failure != nil:
		return " with " + DescribeObjective(l.SLO) + " after the failure"
	}
	return " with " + DescribeObjective(s.Limit.SLO)
}

// capacityCells formats the maximum load as a factor and as a throughput. If a setting
// was varied, load is the smallest sufficient value instead.
func capacityCells(c *result.Capacity, s *result.StrategyCapacity) (load, rate string) {
	low, high := float64(s.Factor[0]), float64(s.Factor[1])
	rate = text.Rate.Number(float64(s.Rate[0]))
	isOpen := s.Certainty == result.Bounded
	if s.Certainty != result.Confirmed { // Only a confirmed load is a round number.
		low = text.Round(low, 2)
	}
	switch {
	case s.Certainty == result.Undecided, isOpen && low == 0 && (c.Vary != "" || !text.Finite(high)):
		return "cannot tell", ""
	case isOpen && low == 0:
		return "below " + text.Ratio(high) + "x", ""
	case c.Vary != "" && s.RequiredValue == 0:
		return "none found", ""
	case c.Vary != "":
		return text.Count.Short(float64(s.RequiredValue)), rate
	case low == 0:
		return "none", ""
	case s.IsUnlimited():
		return fmt.Sprintf("at least %gx", low), rate
	}
	return fmt.Sprintf("%gx", low), rate
}

// bottleneckCell says what stops s just beyond the answer. It names the limit unless that goes without saying.
func bottleneckCell(s *result.StrategyCapacity) string {
	l := &s.Limit
	isOnlyStated := !slices.ContainsFunc(s.Limits, func(other result.Condition) bool {
		return !other.IsDefault && other.Expr != l.SLO.Expr
	})
	isObvious := l.SLO.Quantity.Metric == metric.Overloaded || isOnlyStated && !l.SLO.IsDefault && !s.NoLoadPasses() ||
		s.NoLoadPasses() && l.Value == 0 // The answer names it.
	cell := l.Text
	switch {
	case l.SLO.Expr == "" || cell != "" && isObvious:
	case cell != "" && l.Value == 0: // Its value at a load that the report does not show would mean nothing.
		cell += " (limit on " + cmp.Or(l.SLO.Label, l.SLO.Expr) + ")"
	default:
		cell = strings.TrimSuffix(describeReached(l)+". "+cell, ". ")
	}
	if when := RunConditions[l.Kind]; when != "" && l.Kind != result.ShortRun {
		cell = text.Capitalize(when) + ": " + cell
	}
	if l.Value > 0 && cell != "" {
		return fmt.Sprintf("With %d: %s", l.Value, cell)
	}
	return cell
}

// describeReached names the limit that ends a search, as in "Misses the limit on P99 latency (7 ms)".
func describeReached(l *result.CapacityLimit) string {
	name := "the limit on " + l.SLO.Label
	if l.SLO.Label == "" {
		name = l.SLO.Expr
	}
	switch t := l.Measured; {
	case l.SLO.Caps(metric.Overloaded):
		return "Cannot keep up with the load"
	case t == nil || t.Quantity.Metric != l.SLO.Quantity.Metric:
		return "Misses " + name
	case t.Verdict == result.Inconclusive:
		return "Reaches " + name
	default:
		return "Misses " + name + describeMeasured(*t)
	}
}

// describeMiss returns a predicate for the threshold that l names, such as "misses p99 < 5ms (7 ms)".
func describeMiss(l *result.CapacityLimit) string {
	switch t := l.Measured; {
	case t == nil || t.Quantity.Metric != l.SLO.Quantity.Metric:
		return "misses " + l.SLO.Expr
	case t.Verdict == result.Inconclusive:
		return "is inconclusive on " + l.SLO.Expr + describeMeasured(*t)
	default:
		return "misses " + l.SLO.Expr + describeMeasured(*t)
	}
}

// RunConditions holds a phrase for each kind of run other than a normal one.
var RunConditions = map[result.CheckKind]string{
	result.ShortRun:        "in a short run",
	result.ZoneDownRun:     "with a zone down",
	result.ScheduleRun:     "when the steps and jobs run",
	result.SnapshotRun:     "during a snapshot",
	result.ForkRun:         "when the nodes fork for their snapshots",
	result.MarginRun:       "with the margin",
	result.LightFailureRun: "after a failure at a light load",
	result.FailureRun:      "after a failure",
}

// DescribeCheck returns a predicate for a run that does not meet its SLO, such as "misses p99 < 5ms (7 ms) during
// a snapshot".
func DescribeCheck(c *result.Check) string {
	t := c.Miss()
	if t == nil {
		return describeVerdict(&c.SLO)
	}
	return DescribeLimit(&result.CapacityLimit{SLO: t.Condition, Measured: t, Kind: c.Kind})
}

// DescribeLimit is like [DescribeCheck] for the run at the limit of a search.
func DescribeLimit(l *result.CapacityLimit) string {
	return strings.TrimSpace(describeMiss(l) + " " + RunConditions[l.Kind])
}
