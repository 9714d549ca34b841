package review

import (
	"fmt"
	"slices"
	"strings"

	"hotslot/internal/experiment"
	"hotslot/internal/rules"
	"hotslot/internal/scenario"
	"hotslot/reports"
	"hotslot/reports/text"
	"hotslot/result"
	"hotslot/sim/wire"
)

// configuration converts a candidate for the report.
func (r *reviewer) configuration(c *candidate) result.Configuration {
	cluster := &c.settings.Cluster
	out := result.Configuration{NodeType: c.settings.Node.Type, Sharded: isSharded(cluster), Shards: cluster.Primaries,
		Replicas: cluster.Replicas.Max(), Zones: max(1, cluster.Zones), Changes: r.changes(c), Settings: c.set, Failures: c.failures,
		RequiresFullCoverage: cluster.Kind == scenario.KindCluster && cluster.RequireFullCoverage}
	if c != r.today {
		if out.Rejected = r.rejection(c); !c.passes() {
			out.Changes = slices.DeleteFunc(out.Changes, func(change result.Change) bool { return change.Reason == "" })
			if isSharded(cluster) {
				out.Changes = append(out.Changes, result.Change{Action: strings.TrimSuffix("add shards of "+out.NodeType, " of ")})
			} else if c.nodeType != "" {
				out.Changes = append(out.Changes, result.Change{Action: "move to " + c.nodeType})
			}
			return out
		}
		out.Peak, out.Nodes, out.Monthly = usageOf(c.peak), c.peak.Cost.Machines, c.peak.Cost.Monthly
		out.Peak.MeetsSLO = true
	}
	if c.capacity == nil {
		return out
	}
	out.MaxLoad, out.MaxThroughput, out.Curve = float64(c.capacity.Factor[0]), float64(c.capacity.Rate[0]), c.capacity.Curve
	// A short run completes a little more or less than it is offered, depending on the backlog
	// at its start and end. Only the offered load corresponds to MaxLoad.
	if s := c.capacity.Strategy; s != nil && s.Offered > 0 && !r.hasClosedLoop() {
		out.MaxThroughput = s.Offered
	}
	if c.capacity.Limit.Strategy != nil {
		out.Bottleneck = r.bottleneck(c.capacity)
	}
	return out
}

// hasClosedLoop reports whether some of the throughput is not part of the offered load.
func (r *reviewer) hasClosedLoop() bool {
	return slices.ContainsFunc(r.settings.Workloads, func(w scenario.Workload) bool { return w.Workers > 0 })
}

// changes lists every difference between c and today's cluster.
func (r *reviewer) changes(c *candidate) (all []result.Change) {
	for _, m := range c.mitigations {
		all = append(all, m.Change)
	}
	shards, nodeType := text.Plural(c.shards, "shard"), c.settings.Node.Type
	resize := result.Change{Reason: r.sizingReason(c)}
	switch {
	case !isSharded(&c.settings.Cluster) && c.nodeType != "":
		resize.Action = "move to " + nodeType
	case !isSharded(&c.settings.Cluster), c.shards == r.today.shards && c.nodeType == "":
	case nodeType == "":
		resize.Action = "use " + shards
	default:
		resize.Action = "use " + shards + " of " + nodeType
	}
	if resize.Action != "" {
		all = append(all, resize)
	}
	for _, s := range c.redundancy {
		all = append(all, s.Change)
	}
	return all
}

// sizingReason says why c has as many shards as it does.
func (r *reviewer) sizingReason(c *candidate) string {
	today := fmt.Sprintf("Today's cluster has %s", text.Plural(r.today.shards, "shard"))
	if t := r.settings.Node.Type; c.nodeType != "" {
		today += " of " + t
	}
	switch {
	case !c.passes():
		return ""
	case !isSharded(&c.settings.Cluster):
		return "Today's node is a " + r.settings.Node.Type + "."
	case c.shards == c.minShards:
		return today + ". " + c.minShardsReason
	case c.limit.Strategy != nil:
		return fmt.Sprintf("%s. With %s, the cluster would miss the target. %s", today,
			text.Plural(c.limit.Value, "shard"), r.explain(c.limit))
	case c.shards == quorum && r.today.shards < quorum:
		return today + ". A failover needs the votes of a majority of the primaries, which takes at least three."
	}
	return today + "."
}

// mitigationReason says why base is not good enough without another mitigation.
func (r *reviewer) mitigationReason(base *candidate) string {
	intro := "Without this, no number of shards meets the target."
	switch {
	case !isSharded(&base.settings.Cluster):
		intro = "Without this, a single primary misses the target."
	case base.passes():
		intro = fmt.Sprintf("Without this, it takes %d shards to meet the target.", base.shards)
	}
	return intro + " " + r.bottleneck(base.capacity)
}

// rejection says why c is ruled out. It returns "" if c meets the target and is not known to
// be fragile.
func (r *reviewer) rejection(c *candidate) string {
	var fatal []string
	for _, f := range c.failures {
		if !f.Survives() {
			fatal = append(fatal, "a "+string(f.Kind))
		}
	}
	switch cluster := &c.settings.Cluster; {
	case !c.passes() && r.tooSlowWhenIdle():
		return "The latency objective is missed even at the lowest load, so more capacity cannot help. " + r.explain(r.today.capacity.Limit)
	case !c.passes() && isSharded(cluster) && c.mitigations == nil && r.hotSpotSaturates(c.nodeType):
		return "More shards do not help: at the peak, the hottest slot alone would saturate a node."
	case !c.passes() && isSharded(cluster):
		return "More shards do not help. " + r.bestAttempt(c)
	case !c.passes():
		return "A single primary is not enough. " + r.explain(c.limit)
	case fatal != nil:
		return "Does not survive the loss of " + strings.Join(fatal, " or ") + "."
	case fewestReplicas(cluster) == 0:
		return "Does not survive the loss of a primary."
	case cluster.Zones <= 1 || zoneHoldsHalf(cluster, c.shards):
		return "Does not survive the loss of a zone."
	case c.presumedFragile:
		return "Meets the target, but failures were not tested."
	}
	return ""
}

// bestAttempt describes a candidate that misses the target with any number of shards.
func (r *reviewer) bestAttempt(c *candidate) string {
	return fmt.Sprintf("The best result was with %s. %s", text.Plural(c.shards, "shard"), r.explain(c.limit))
}

// bottleneck describes what limits the maximum throughput.
func (r *reviewer) bottleneck(c *result.StrategyCapacity) string {
	if c.NoLoadPasses() || c.Limit.Strategy == nil || !hasBottleneck(c.Limit.Strategy) {
		return r.explain(c.Limit)
	}
	return "At the maximum throughput, " + text.Uncapitalize(cause(c)) + "."
}

// cause is like [reports.ExplainLimit], but does not say when burst credits run out. A node
// type starts with almost none, so the time would not be that of a real node.
func cause(c *result.StrategyCapacity) string {
	s := c.Limit.Strategy
	if s.Diagnostic(result.Degraded, rules.BandwidthCredits) != nil && slices.ContainsFunc(s.Nodes, func(n result.Node) bool { return n.BaselineLoad >= 1 }) {
		return "The busiest node needs more than its baseline bandwidth, and can burst above it only for a limited time"
	}
	return reports.ExplainLimit(c)
}

// explain describes a violated limit in full sentences.
func (r *reviewer) explain(l result.CapacityLimit) string {
	if l.Strategy == nil {
		return "The cluster is too large or too overloaded to simulate."
	}
	cause := cause(&result.StrategyCapacity{Limit: l})
	metric := l.SLO.Quantity.Metric
	switch {
	case strings.HasPrefix(metric, "nic.") && l.Measured != nil:
		return fmt.Sprintf("The busiest node uses %s of its bandwidth, and the limit is %s.",
			text.Share.Number(float64(l.Measured.Value)), text.Percent(float64(l.Measured.Limit)))
	case strings.HasSuffix(metric, "utilization.max") && l.Measured != nil && !hasBottleneck(l.Strategy):
		return fmt.Sprintf("The busiest node is at %s CPU, and the limit is %s.",
			text.Share.Number(float64(l.Measured.Value)), text.Percent(float64(l.Measured.Limit)))
	case cause == "" && metric == "overloaded":
		return "Requests queue up faster than they are served."
	case cause == "":
		return "The cluster violates " + l.SLO.Expr + "."
	case metric == "overloaded", metric == "memory.needed", strings.HasSuffix(metric, "utilization.max"):
		return cause + "."
	}
	return "The cluster violates " + l.SLO.Expr + ". " + cause + "."
}

// usageOf returns the metrics of a run.
func usageOf(s *result.Strategy) *result.OperatingPoint {
	p := &result.OperatingPoint{Offered: s.Offered, Throughput: s.Throughput.Mean, P99: result.Number(s.Latency.P99.Mean),
		ErrorRate: s.Errors.Rate, Memory: s.Cost.MemoryNeeded, Overloaded: s.Diagnosis.Has(result.Overloaded)}
	for _, n := range s.Nodes {
		p.CPU, p.Network = max(p.CPU, n.Utilization, n.Quota), max(p.Network, n.NIC, n.BaselineLoad)
		writes := 0.0
		for _, call := range n.Calls {
			if command, ok := wire.ParseCommand(call.Command); ok && !call.Internal && command.Writes() {
				writes += call.Rate
			}
		}
		p.Writes = max(p.Writes, writes)
	}
	return p
}

// operatingPoint returns the metrics and the verdict of a check without a CPU limit.
func (r *reviewer) operatingPoint(check *experiment.Check) *result.OperatingPoint {
	p := usageOf(check.Strategy)
	switch p.MeetsSLO = check.Passed; {
	case !check.Passed:
		p.Problem = r.explain(check.Limit)
	case p.CPU > r.MaxCPU:
		p.Problem = fmt.Sprintf("The cluster meets the SLO, but the busiest node is at %s CPU, and the limit is %s.",
			text.Share.Number(p.CPU), text.Percent(r.MaxCPU))
	}
	return p
}

// notes says how the answer was obtained and what it does not cover.
func (r *reviewer) notes(best *candidate) []string {
	notes := []string{"All figures come from a simulation. Before you commit to a purchase, load-test one shard, or measure " +
		"your nodes with simulate import."}
	const shortcuts = "a sample of a large keyspace and, if the load is steady, as few as a million operations"
	const others = " The other figures come from shorter runs, and are typically within 5%."
	name := "recommended cluster"
	if best.passes() && r.overBudget(best) {
		name = "cheapest option"
	}
	switch {
	case best.exact:
		notes = append(notes, "The "+name+" was confirmed at the peak with the command below, which takes no shortcuts. "+
			"The run for today's load covers "+shortcuts+"."+others)
	case best.passes():
		notes = append(notes, "The "+name+" was not confirmed by a run without shortcuts, because that would take too long. "+
			"To confirm it, run the command below. The runs for today's load and for the "+name+" at the peak have the "+
			"real rate, but cover "+shortcuts+"."+others)
	}
	if limit := best.settings.Node.CPULimit; limit > 0 {
		notes = append(notes, fmt.Sprintf("CPU utilization is that of the main thread or of the CPU limit (%g cores), whichever is higher.", limit))
	}
	if r.isLarge() {
		notes = append(notes, "To save time with a cluster of this size, the search for each maximum throughput stops within 6% of it.")
	}
	if slices.ContainsFunc(best.failures, func(f result.FailureTest) bool { return f.Outcome != nil }) {
		note := "Each failure is simulated with the open-source failover protocol. A managed service may fail over sooner, " +
			"and also replaces the lost nodes. Clients are assumed to survive the loss of a zone."
		if slices.ContainsFunc(best.failures, func(f result.FailureTest) bool { return f.Outcome != nil && f.Outcome.SlowMotion > 1 }) {
			note += " Recovery times and failed requests come from a run with proportionally lower load and slower nodes."
		}
		notes = append(notes, note)
	}
	if r.noEvents != nil {
		notes = append(notes, "The scenario's own events are turned off, because the review injects its own failures.")
	}
	if len(r.scenario.Strategies) > 1 {
		notes = append(notes, "Only the strategy "+r.Strategy+" was reviewed. To review another one, use --strategy.")
	}
	return append(notes, "The amount of data stays the same at the peak. The review does not cover the migration to a new cluster, "+
		"nor the cost of backups, clients and support.")
}

// hasBottleneck reports whether s is limited by something other than its ordinary load being too high
// for a limit.
func hasBottleneck(s *result.Strategy) bool {
	c := s.Cause()
	return c != nil && c.Rule != rules.Unknown && (c.Rule != rules.Load || c.Severity > result.Degraded || s.Diagnosis.Has(result.NearLimit))
}
