package review

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"hotslot/internal/diagnosis"
	"hotslot/internal/scenario"
	"hotslot/reports"
	"hotslot/reports/text"
	"hotslot/result"
	"hotslot/sim/wire"
)

// current describes today's cluster, as far as it has been measured.
func (r *reviewer) current() result.Configuration {
	out := r.outline(r.today)
	if r.normal == nil || r.peak == nil || r.normal.Strategy == nil || r.peak.Strategy == nil {
		return out
	}
	cost := r.normal.Strategy.Cost
	out.Normal, out.Monthly = r.operatingPoint(r.normal.Strategy, r.normal.Limit), cost.Monthly
	out.Nodes, out.Peak = cost.Machines, r.operatingPoint(r.peak.Strategy, r.peak.Limit)
	if r.peak.Snapshot != nil {
		out.Peak, out.Snapshot = r.operatingPoint(r.peak.Strategy, result.CapacityLimit{}),
			r.operatingPoint(r.peak.Snapshot, r.peak.Limit)
	}
	// The run at the peak would understate the traffic if the cluster cannot keep up.
	cost.ZoneBytes, cost.ClientZoneBytes = cost.ZoneBytes*r.Load, cost.ClientZoneBytes*r.Load
	out.PeakMonthly = new(r.settings.ScaleLoad(r.Load)).MonthlyCost(&cost)
	r.addCapacity(&out, r.today.capacity)
	if p := out.Peak; r.Load > out.MaxLoad && r.Load != 1 && out.Curve != nil {
		// show how far the throughput falls short
		out.Curve = append(slices.Clone(out.Curve), result.LoadPoint{Factor: r.Load, Offered: p.Offered,
			Rate: p.Throughput, P99: p.P99, UtilizationMax: p.CPU, Verdict: result.Fail})
		slices.SortStableFunc(out.Curve, func(a, b result.LoadPoint) int { return cmp.Compare(a.Factor, b.Factor) })
	}
	return out
}

// outline returns the part of a configuration that needs no run.
func (r *reviewer) outline(c *testedDesign) result.Configuration {
	cluster, node := &c.settings.Cluster, &c.settings.Node
	out := result.Configuration{
		NodeType:             node.Type,
		Sharded:              isSharded(cluster),
		Shards:               cluster.Primaries,
		Replicas:             cluster.Replicas.Max(),
		Zones:                max(1, cluster.Zones),
		Changes:              r.changes(c),
		Settings:             c.set,
		Failures:             c.failures,
		RequiresFullCoverage: cluster.Kind == scenario.KindCluster && cluster.RequireFullCoverage,
	}
	if node.Type == "" {
		out.Cores, out.PodMemory = node.CPULimit, node.MemoryLimit
	}
	return out
}

// configuration converts a design for the report.
func (r *reviewer) configuration(c *testedDesign) result.Configuration {
	out := r.outline(c)
	out.Rejected = r.rejection(c)
	if !c.passes() {
		return out
	}
	s := c.peak.Strategy
	out.Peak, out.Nodes, out.Monthly, out.SizedBy = usageOf(s), s.Cost.Machines, s.Cost.Monthly, sizedBy(c)
	out.Peak.MeetsSLO = true
	if c.peak.Snapshot != nil {
		out.Snapshot = usageOf(c.peak.Snapshot)
		out.Snapshot.MeetsSLO = true
	}
	if c == r.best {
		r.addCapacity(&out, c.capacity)
	}
	return out
}

// addCapacity adds the maximum throughput to out, unless c is nil.
func (r *reviewer) addCapacity(out *result.Configuration, c *result.StrategyCapacity) {
	if c == nil {
		return
	}
	out.MaxLoad = maxLoad(c)
	out.MaxThroughput = float64(c.Rate[0])
	out.Curve = c.Curve
	// A short run completes a little more or less than it is offered, depending on the backlog
	// at its start and end. Only the offered load corresponds to MaxLoad.
	if !r.hasClosedLoop() {
		out.MaxThroughput = out.MaxLoad * r.normal.Strategy.Offered
	}
	if c.Limit.Strategy != nil {
		out.Bottleneck = r.bottleneck(c, "At the maximum throughput")
	}
}

// maxLoad returns the best estimate of the maximum load, which lies between the highest one that
// passed and the lowest one that did not.
func maxLoad(c *result.StrategyCapacity) float64 {
	if low, high := float64(c.Factor[0]), float64(c.Factor[1]); low > 0 && text.Finite(high) {
		return math.Sqrt(low * high)
	}
	return float64(c.Factor[0])
}

// sizedBy returns what keeps c from having fewer shards.
func sizedBy(c *testedDesign) result.Constraint {
	l, metric := c.limit, c.limit.SLO.Quantity.Metric
	switch {
	case c.shards == c.minShards && c.minShardsReason != "", l.Strategy == nil && c.shards == quorum && c.redundant:
		return result.ByFailover
	case l.Strategy == nil:
		return ""
	case l.DuringSnapshot:
		return result.BySnapshots
	case metric == "memory.needed":
		return result.ByMemory
	case l.SLO.Quantity.Topic == result.AboutBandwidth,
		metric == "overloaded" && usageOf(l.Strategy).Network > usageOf(l.Strategy).CPU:
		return result.ByBandwidth
	case l.SLO.Quantity.IsUtilization, metric == "overloaded":
		return result.ByCPU
	}
	return result.BySLO
}

// hasClosedLoop reports whether some of the throughput is not part of the offered load.
func (r *reviewer) hasClosedLoop() bool {
	return slices.ContainsFunc(r.settings.Workloads, func(w scenario.Workload) bool {
		return w.Workers > 0 && w.ConsumerProtocol() == nil
	})
}

// changes lists every difference between c and today's cluster.
func (r *reviewer) changes(c *testedDesign) (all []result.Change) {
	for _, m := range c.mitigations {
		all = append(all, m.Change)
	}
	if wait := r.longerWait(c); wait != "" && all != nil {
		all[0].TradeOff = strings.TrimPrefix(all[0].TradeOff+"; "+wait, "; ")
	}
	if resize := r.resize(c); resize != "" {
		all = append(all, result.Change{Action: resize, Reason: r.sizingReason(c)})
	}
	if today := r.settings.Cluster.Replicas.Max(); c.replicas > 0 {
		change := result.Change{
			Action: fmt.Sprintf("keep %s per shard instead of %d", text.Plural(c.replicas, "replica"), today),
		}
		if c.replicas == 1 {
			change.TradeOff = "after one failure, a shard has no replica until the node is replaced, " +
				"so a second failure in that time takes it down and can lose its data"
		}
		all = append(all, change)
	}
	for _, s := range c.redundancy {
		all = append(all, s.Change)
	}
	return all
}

// longerWait returns a clause about the jobs that wait far longer in c than they do today, or "".
func (r *reviewer) longerWait(c *testedDesign) string {
	const times, leastMicros = 5, 20e3
	for i := 0; c.passes() && i < len(c.peak.Strategy.Workloads); i++ {
		w := &c.peak.Strategy.Workloads[i]
		if today := r.normal.Strategy.Workload(w.Name); w.Queue != nil && today != nil && today.Queue != nil &&
			w.Queue.WaitP99 > max(leastMicros, times*today.Queue.WaitP99) {

			return fmt.Sprintf("unless you add consumers, the P99 wait in workload %s rises from %s "+
				"today to %s at the peak", w.Name,
				text.Micros.Short(today.Queue.WaitP99), text.Micros.Short(w.Queue.WaitP99))
		}
	}
	return ""
}

// resize returns the action that gives c its shards and machines, or "" if they are today's.
func (r *reviewer) resize(c *testedDesign) string {
	shards, machine := text.Plural(c.shards, "shard"), ""
	if r.setMachine(c.machine) != nil {
		machine = machineName(c.settings)
	}
	switch {
	case !isSharded(&c.settings.Cluster) && machine != "":
		return "move to " + machine
	case !isSharded(&c.settings.Cluster), c.shards == r.today.shards && machine == "" && (c.passes() || c == r.today):
		return ""
	case !c.passes():
		return strings.TrimSuffix("use any number of shards of "+machine, " of ")
	}
	return strings.TrimSuffix("use "+shards+" of "+cmp.Or(machine, c.settings.Node.Type), " of ")
}

// machineName returns the node type or the pod size, or "" if s has neither.
func machineName(s *scenario.Settings) string {
	return (&result.Configuration{
		NodeType:  s.Node.Type,
		Cores:     s.Node.CPULimit,
		PodMemory: s.Node.MemoryLimit,
	}).Machine()
}

// sizingReason says why c has as many shards as it does.
func (r *reviewer) sizingReason(c *testedDesign) string {
	today := fmt.Sprintf("Today's cluster has %s", text.Plural(r.today.shards, "shard"))
	if r.setMachine(c.machine) != nil {
		today += " of " + machineName(r.settings)
	}
	switch {
	case !c.passes():
		return ""
	case !isSharded(&c.settings.Cluster):
		return "Today it runs on " + machineName(r.settings) + "."
	case c.shards == c.minShards && c.minShardsReason != "":
		return today + ". " + c.minShardsReason
	case c.limit.Strategy != nil:
		return fmt.Sprintf("%s. With %s, the cluster would miss the target. %s", today,
			text.Plural(c.limit.Value, "shard"), r.explain(c.limit))
	case sizedBy(c) == result.ByFailover:
		return today + ". A failover needs the votes of a majority of the primaries, which takes at least three."
	}
	return today + "."
}

// mitigationReason says why base is not good enough without another mitigation.
func (r *reviewer) mitigationReason(base *testedDesign) string {
	at := fmt.Sprintf("With %s at their maximum throughput", text.Plural(r.inProportion(base.design).shards, "shard"))
	intro := "Without this, no number of shards meets the target."
	switch {
	case !isSharded(&base.settings.Cluster):
		intro, at = "Without this, a single primary misses the target.", "At the maximum throughput"
	case base.passes():
		intro = fmt.Sprintf("Without this, it takes %d shards to meet the target.", base.shards)
	}
	return intro + " " + r.bottleneck(base.reach, at)
}

// rejection says why c is ruled out. It returns "" if c meets the target and is not known to
// be fragile.
func (r *reviewer) rejection(c *testedDesign) string {
	var fatal []string
	for _, f := range c.failures {
		if !f.Survives() {
			fatal = append(fatal, "a "+string(f.Kind))
		}
	}
	switch cluster := &c.settings.Cluster; {
	case !c.passes() && r.tooSlowWhenIdle():
		return "The latency objective is missed even at the lowest load, so more capacity cannot help. " +
			r.explain(r.today.reach.Limit)
	case !c.passes() && isSharded(cluster) && c.mitigations == nil && r.hotSpotSaturates(c):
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
		return "Not tested, because a similar option does not survive every failure."
	}
	return ""
}

// bestAttempt describes a design that misses the target with any number of shards.
func (r *reviewer) bestAttempt(c *testedDesign) string {
	return fmt.Sprintf("The best result was with %s. %s", text.Plural(c.shards, "shard"), r.explain(c.limit))
}

// bottleneck describes what limits the maximum throughput c. The text refers to that load
// with the phrase given in at.
func (r *reviewer) bottleneck(c *result.StrategyCapacity, at string) string {
	if c.NoLoadPasses() || c.Limit.Strategy == nil || !hasBottleneck(c.Limit.Strategy) {
		return r.explain(c.Limit)
	}
	intro := ""
	for _, w := range r.settings.Workloads {
		hot := hotSpot(c.Limit.Strategy)
		if w.ConsumerProtocol() != nil && hot.Name(result.WorkloadRef) == w.Name &&
			hot.Rule == c.Limit.Strategy.Cause().Rule {
			intro = fmt.Sprintf("The bottleneck is the job queue in workload %s, "+
				"because one primary serves all of a queue. ", w.Name)
		}
	}
	return intro + at + ", " + text.Uncapitalize(cause(c)) + "."
}

// cause is like [reports.ExplainLimit], but does not say when burst credits run out. A node
// type starts with almost none, so the time would not be that of a real node.
func cause(c *result.StrategyCapacity) string {
	s := c.Limit.Strategy
	if s.Diagnostic(result.Degraded, diagnosis.BandwidthCredits) != nil &&
		slices.ContainsFunc(s.Nodes, func(n result.Node) bool { return n.BaselineLoad >= 1 }) {
		return "The busiest node needs more than its baseline bandwidth, and can burst above it only for a limited time"
	}
	return reports.ExplainLimit(c)
}

// explain describes a violated limit in full sentences.
func (r *reviewer) explain(l result.CapacityLimit) string {
	if l.Strategy == nil {
		return "The cluster is too large or too overloaded to simulate."
	}
	if l.DuringSnapshot {
		l.DuringSnapshot = false
		return "While a snapshot is being written, " + text.Uncapitalize(r.explain(l))
	}
	cause := cause(&result.StrategyCapacity{Limit: l})
	metric := l.SLO.Quantity.Metric
	switch {
	case l.SLO.Quantity.Topic == result.AboutBandwidth && l.Measured != nil:
		return "The busiest node uses " + againstLimit(l.Measured, "of its bandwidth", networkLimit)
	case isBusiestCPU(l.SLO.Quantity) && l.Measured != nil && !hasBottleneck(l.Strategy):
		return "The busiest node is at " + againstLimit(l.Measured, "CPU", r.MaxCPU)
	case metric == "memory.needed" && l.Measured != nil:
		return "The fullest primary needs " + againstLimit(l.Measured, "of its memory", r.memoryLimit)
	case cause == "" && metric == "overloaded":
		return "Requests queue up faster than they are served."
	case cause == "":
		return "The cluster violates " + l.SLO.Expr + "."
	case len(l.Strategy.Uncovered) > 0, metric == "overloaded", isBusiestCPU(l.SLO.Quantity):
		return cause + "."
	}
	return "The cluster violates " + l.SLO.Expr + ". " + cause + "."
}

// isBusiestCPU reports whether q is the CPU utilization of the busiest node.
func isBusiestCPU(q result.Quantity) bool {
	return slices.Contains([]string{
		"node.utilization.max", "replica.utilization.max", "cpu_limit.utilization.max", "cores.utilization.max",
	}, q.Metric)
}

// againstLimit completes a sentence on a share that misses a limit. If that is the review's own
// limit less the margin, the sentence names the limit itself.
func againstLimit(t *result.Threshold, of string, own float64) string {
	value, limit := float64(t.Value), float64(t.Limit)
	if limit == margin*own {
		limit = own
	}
	if text.Percent(max(value, limit)) == text.Percent(limit) {
		return fmt.Sprintf("%s %s, which leaves no margin to the limit of %s.",
			text.Percent(value), of, text.Percent(limit))
	}
	return fmt.Sprintf("%s %s, and the limit is %s.", text.Percent(value), of, text.Percent(limit))
}

// usageOf returns the metrics of a run.
func usageOf(s *result.Strategy) *result.OperatingPoint {
	p := &result.OperatingPoint{
		Offered:    s.Offered,
		Throughput: s.Throughput.Mean,
		P99:        result.Number(s.Latency.P99.Mean),
		ErrorRate:  s.Errors.Rate,
		Memory:     s.Cost.MemoryNeeded,
		Overloaded: s.Diagnosis.Has(result.Overloaded),
	}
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

// operatingPoint returns the metrics of a run that was not subject to MaxCPU. The violated argument is
// the limit that the run missed, or has a nil Strategy if it met them all.
func (r *reviewer) operatingPoint(s *result.Strategy, violated result.CapacityLimit) *result.OperatingPoint {
	p := usageOf(s)
	switch p.MeetsSLO = violated.Strategy == nil; {
	case !p.MeetsSLO:
		p.Problem = r.explain(violated)
	case p.CPU > r.MaxCPU:
		p.Problem = fmt.Sprintf("The cluster meets the SLO, but the busiest node is at %s CPU, and the limit is %s.",
			text.Share.Number(p.CPU), text.Percent(r.MaxCPU))
	}
	return p
}

// notes says how the answer was obtained and what it does not cover.
func (r *reviewer) notes(best *testedDesign) []string {
	notes := []string{
		"All figures come from a simulation. Before you commit to a purchase, load-test one shard, or measure " +
			"your nodes with simulate import.",
	}
	if check := cmp.Or(best.peak, r.normal); check.Shortened {
		notes = append(notes, "To save time, the limits are measured on the busiest shards and on a typical one, "+
			"and the costs in a brief run of the whole cluster. Both have the real rate, "+
			"with a load that varies held at its peak. The command below runs the scenario in full.")
		if check.Horizon > 1.01*check.Seconds {
			notes = append(notes, fmt.Sprintf(
				"The runs measure only %s, although this scenario has effects that take about %s to show, such as "+
					"bursts, rare commands or long jobs. Confirm the answer with the full run.",
				text.Seconds(check.Seconds), text.Seconds(check.Horizon)))
		}
	}
	if r.isCurtailed {
		notes = append(notes, "The search reached its limit on simulated work before it had tried every option, "+
			"so a better one may exist.")
	}
	if r.roughLimits != nil {
		notes = append(notes,
			"The limit on simulated work left only short runs for the maximum throughput of "+text.List(r.roughLimits)+
				", which is therefore rough and tends to be too low. To confirm it, use simulate capacity.")
	}
	if r.settings.Node.Forks() {
		notes = append(notes, "Snapshots are tested on their own, without the pause for the fork. The limit on CPU "+
			"does not apply to that test, and the other figures are for the time between snapshots. "+
			"The memory that copy-on-write takes is not checked.")
	}
	if limit := best.settings.Node.CPULimit; limit > 0 {
		notes = append(notes, fmt.Sprintf(
			"CPU utilization is that of the main thread or of the CPU limit (%g cores), whichever is higher.", limit))
	}
	if slices.ContainsFunc(best.failures, func(f result.FailureTest) bool { return f.Outcome != nil }) {
		note := "Each failure is simulated with the open-source failover protocol. A managed service may fail over " +
			"sooner, and also replaces the lost nodes. Clients are assumed to survive the loss of a zone."
		if slices.ContainsFunc(best.failures,
			func(f result.FailureTest) bool { return f.Outcome != nil && f.Outcome.Thinning > 1 }) {
			note += " During the failover, only part of the load is simulated, " +
				"which understates the backlog that clients build up."
		}
		if f := best.failures[0].Outcome; f != nil && f.Shards < best.shards {
			note += fmt.Sprintf(" The failovers are simulated with %d of the shards. With more, "+
				"the loss of a zone starts more elections at once, and some may have to be repeated.", f.Shards)
		}
		notes = append(notes, note)
	}
	if r.noEvents != nil {
		notes = append(notes, "The scenario's own events are turned off, because the review injects its own failures.")
	}
	if len(r.scenario.Strategies) > 1 {
		notes = append(notes, "Only the strategy "+r.Strategy+" was reviewed. To review another one, use --strategy.")
	}
	return append(notes, "The review does not cover the cost of backups, clients and support.")
}

// hasBottleneck reports whether s is limited by something other than its ordinary load being too high
// for a limit.
func hasBottleneck(s *result.Strategy) bool {
	c := s.Cause()
	return c != nil && c.Rule != diagnosis.Unknown &&
		(c.Rule != diagnosis.Load || c.Severity > result.Degraded || s.Diagnosis.Has(result.NearLimit))
}
