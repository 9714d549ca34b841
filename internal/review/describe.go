package review

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"hotslot/internal/capacity"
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
	out.Nodes, out.Monthly = r.normal.Strategy.Cost.Machines, r.normal.Monthly
	out.Normal, _ = r.operatingPoints(r.normal, todayRun)
	out.Peak, out.Snapshot = r.operatingPoints(r.peak, unchangedRun)
	r.addCapacity(&out, r.today.capacity)
	reconcile(&out, out.Normal, 1)
	if r.DataGrowth == 1 {
		reconcile(&out, out.Peak, r.Load)
	}
	return out
}

// outline returns the part of a configuration that needs no run.
func (r *reviewer) outline(c *testedDesign) result.Configuration {
	cluster, node := &c.settings.Cluster, &c.settings.Node
	out := result.Configuration{
		Strategy:             c.strategy,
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

// configuration converts a design for the report. If the saved scenario has its plain runs, run is their name.
func (r *reviewer) configuration(c *testedDesign, run string) result.Configuration {
	out := r.outline(c)
	out.Rejected = r.rejection(c)
	if !c.passes() {
		return out
	}
	out.Nodes, out.Monthly = c.peak.Strategy.Cost.Machines, c.peak.Monthly
	if !c.isOpen { // Otherwise a smaller size may not have been tried.
		out.SizedBy = sizedBy(c)
	}
	out.Peak, out.Snapshot = r.operatingPoints(c.peak, run)
	r.addCapacity(&out, c.capacity)
	reconcile(&out, out.Peak, r.Load)
	return out
}

// addCapacity adds the maximum throughput to out, unless c is nil.
func (r *reviewer) addCapacity(out *result.Configuration, c *result.StrategyCapacity) {
	if c == nil {
		return
	}
	out.MaxLoad, out.MaxThroughput = float64(c.Factor[0]), float64(c.Rate[0])
	out.MaxCertainty, out.Curve = c.Certainty, c.Curve
	if c.Limit.Strategy != nil {
		out.Bottleneck = marked(r.bottleneck(c, "Beyond the maximum throughput"), c.Certainty != result.ShortRuns)
	}
}

// reconcile withdraws the maximum load of c if a plain run contradicts it, which can happen if it is an estimate or
// if the SLO holds only by chance. That run is p, at the given load.
func reconcile(c *result.Configuration, p *result.OperatingPoint, load float64) {
	if p.Run == "" || c.MaxCertainty == "" || p.MeetsSLO == (load <= c.MaxLoad) {
		return
	}
	c.MaxCertainty = result.Bounded
	c.MaxLoad, c.MaxThroughput = 0, 0
	if p.MeetsSLO {
		c.MaxLoad, c.MaxThroughput = load, p.Throughput
	}
}

// marked returns sentences, with a caveat unless they describe a plain run.
func marked(sentences string, isPlain bool) string {
	if isPlain {
		return sentences
	}
	return sentences + " This is an estimate."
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

// changes lists every difference between c and today's cluster.
func (r *reviewer) changes(c *testedDesign) (all []result.Change) {
	if c == r.today {
		return nil
	}
	steps := slices.Clone(c.mitigations)
	for _, today := range r.settings.Workloads {
		for _, w := range c.settings.Workloads {
			if w.Name == today.Name && w.Consumers > today.Consumers {
				steps = slices.DeleteFunc(steps, func(s step) bool { return s.path == consumersPath(&w) })
				steps = append(steps, step{Change: r.moreConsumers(&today, w.Consumers)})
			}
		}
	}
	slices.SortStableFunc(steps, func(a, b step) int { return compareBools(b.isForFailure, a.isForFailure) })
	for _, s := range steps {
		all = append(all, s.Change)
	}
	if c.strategy != r.Strategy {
		all = append(all, result.Change{
			Action:       "switch to " + c.strategy,
			Reason:       "This is the strategy of that name in the scenario.",
			IsMitigation: true,
		})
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

// moreConsumers describes the change from today's consumers of w to n of them.
func (r *reviewer) moreConsumers(w *scenario.Workload, n int) result.Change {
	return result.Change{
		Action: fmt.Sprintf("run %d consumers for %s instead of %d", n, w.Name, w.Consumers),
		Reason: fmt.Sprintf("At the peak, the jobs need %s of the time of today's consumers, which leaves "+
			"too little to clear a backlog.", text.Percent(r.Load*capacity.ConsumerLoad(r.settings, w))),
		TradeOff:     "the cost of the consumers is not included",
		IsMitigation: true,
	}
}

// resize returns the action that gives c its shards and machines, or "" if they are today's.
func (r *reviewer) resize(c *testedDesign) string {
	shards, machine := text.Plural(c.shards, "shard"), ""
	if machineName(c.settings) != machineName(r.settings) {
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
	if machineName(c.settings) != machineName(r.settings) {
		today += " of " + machineName(r.settings)
	}
	switch {
	case !c.passes():
		return ""
	case !isSharded(&c.settings.Cluster):
		return "Today it runs on " + machineName(r.settings) + "."
	case c.shards == c.minShards && c.minShardsReason != "":
		return today + ". " + c.minShardsReason
	case c.limit.Strategy != nil && c.limitIsPlain:
		return fmt.Sprintf("%s. With %s, the cluster misses the target. %s", today,
			text.Plural(c.limit.Value, "shard"), r.explain(c.limit))
	case sizedBy(c) == result.ByFailover:
		return today + ". A failover needs the votes of a majority of the primaries, which takes at least three."
	}
	return today + "."
}

// mitigationReason says why base is not good enough without another mitigation.
func (r *reviewer) mitigationReason(base *testedDesign) string {
	at := fmt.Sprintf("With %s at their maximum throughput", text.Plural(r.inProportion(base.design).shards, "shard"))
	intro := "In short runs, no number of shards meets the target without this."
	switch {
	case !isSharded(&base.settings.Cluster):
		intro, at = "In short runs, a single primary misses the target without this.", "At the maximum throughput"
	case base.passes():
		intro = fmt.Sprintf("In short runs, it takes %d shards to meet the target without this.", base.shards)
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
		return "In short runs, the latency objective is missed even at the lowest load, so capacity cannot help. " +
			r.explain(r.today.reach.Limit)
	case !c.passes() && isSharded(cluster) && c.mitigations == nil && r.hotSpotSaturates(c):
		return "More shards do not help: at the peak, the hottest slot alone would saturate a node, " +
			"by an estimate from today's limit."
	case !c.passes() && isSharded(cluster):
		return "No number of shards that was tried is enough. " + r.bestAttempt(c)
	case !c.passes():
		return "A single primary is not enough. " + r.explain(c.limit)
	case fatal != nil:
		return "Does not survive the loss of " + strings.Join(fatal, " or ") + "."
	case fewestReplicas(cluster) == 0:
		return "Does not survive the loss of a primary."
	case cluster.Zones < quorum || zoneHoldsHalf(cluster, c.shards):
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
	if l.WithMargin {
		l.WithMargin = false
		return "With the margin above the peak, " + text.Uncapitalize(r.explain(l))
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
	case metric == "queue.throughput":
		return strings.TrimSuffix("The consumers take fewer jobs than are added. "+cause, ". ") + "."
	case l.SLO.Quantity.Topic == result.AboutQueues && l.SLO.Quantity.IsUtilization:
		return cause + "."
	case cause == "" && metric == "overloaded":
		return "Requests queue up faster than they are served."
	case cause == "":
		return "The cluster " + reports.DescribeMiss(&l) + "."
	case len(l.Strategy.Uncovered) > 0, metric == "overloaded", isBusiestCPU(l.SLO.Quantity):
		return cause + "."
	}
	return "The cluster " + reports.DescribeMiss(&l) + ". " + cause + "."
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
	if limit == capacity.Leeway*own {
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
		Overloaded: s.Overloaded,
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
	for _, w := range s.Workloads {
		if q := w.Queue; q != nil {
			p.Consumers, p.QueueWait = max(p.Consumers, q.Utilization), max(p.QueueWait, q.WaitP99)
		}
	}
	return p
}

// operatingPoints returns the metrics of a check, and those during a snapshot, which may be nil. If the saved
// scenario has the plain runs of the check, run is their name.
func (r *reviewer) operatingPoints(c *capacity.Check, run string) (usual, snapshot *result.OperatingPoint) {
	usual = usageOf(c.Strategy)
	usual.MeetsSLO = c.Passed || c.Limit.DuringSnapshot
	if c.Confirmed {
		usual.Run = run
	}
	last := usual
	if c.Snapshot != nil {
		snapshot = usageOf(c.Snapshot)
		snapshot.MeetsSLO = !c.Limit.DuringSnapshot
		if usual.Run != "" {
			snapshot.Run = run + "-snapshot"
		}
		if !snapshot.MeetsSLO {
			last = snapshot
		}
	}
	if !c.Passed {
		last.Problem = marked(r.explain(c.Limit), c.Confirmed)
	} else if r.MaxCPU > 0 && usual.CPU > r.MaxCPU {
		usual.Problem = fmt.Sprintf(
			"The cluster meets the SLO, but the busiest node is at %s CPU, and the limit is %s.",
			text.Share.Number(usual.CPU), text.Percent(r.MaxCPU))
	}
	return usual, snapshot
}

// notes says how the answer was obtained and what it does not cover.
func (r *reviewer) notes(best *testedDesign) []string {
	notes := []string{
		"All figures come from a simulation. Before you commit to a purchase, load-test one shard, or measure " +
			"your nodes with simulate import.",
		"Each run has one seed. A maximum load has no margin, so another seed may miss the SLO slightly below it.",
	}
	if slices.ContainsFunc(r.settings.Workloads, func(w scenario.Workload) bool { return w.HasSchedule() }) {
		notes = append(notes, "The load changes over time. Sizes, limits and failures are for its highest rate, "+
			"and the cost of transfer is for the load as it is written.")
	}
	if r.isMisled {
		notes = append(notes,
			"Short runs miss an effect that plain runs show, so there are no estimates for other options.")
	}
	if r.isCurtailed {
		notes = append(notes, "The search reached its limit on simulated work before it had tried every option, "+
			"so a better one may exist.")
	}
	if r.settings.Node.Forks() {
		notes = append(notes, "Snapshots are tested on their own, one right after another. The limit on CPU "+
			"does not apply to that test, and the other figures are for the time between snapshots. "+
			"The memory that copy-on-write takes is not checked.")
	}
	if limit := best.settings.Node.CPULimit; limit > 0 {
		notes = append(notes, fmt.Sprintf(
			"CPU utilization is that of the main thread or of the CPU limit (%g vCPU), whichever is higher.", limit))
	}
	if slices.ContainsFunc(best.failures, func(f result.FailureTest) bool { return f.Outcome != nil }) {
		notes = append(notes, "Each failure is simulated with the open-source failover protocol. A managed service "+
			"may fail over sooner, and also replaces the lost nodes. "+
			"Clients are assumed to survive the loss of a zone.")
	}
	if r.noEvents != nil {
		notes = append(notes, "The scenario's own events are turned off, because the review injects its own failures.")
	}
	return append(notes, "The review does not cover the cost of backups, clients and support.")
}

// hasBottleneck reports whether s is limited by something other than its ordinary load being too high
// for a limit.
func hasBottleneck(s *result.Strategy) bool {
	c := s.Cause()
	return c != nil && c.Rule != diagnosis.Unknown &&
		(c.Rule != diagnosis.Load || c.Severity > result.Degraded || s.Utilization() >= 0.9)
}
