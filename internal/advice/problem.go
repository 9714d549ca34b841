package advice

import (
	"math"
	"regexp"
	"slices"
	"strings"
	"time"

	"hotslot/internal/quote"
	"hotslot/internal/scenario"
	"hotslot/result"
	"hotslot/sim/fault"
	"hotslot/sim/wire"
	"hotslot/workloads"
)

// A problem is a strategy to be improved, with its results and suspected bottlenecks.
type problem struct {
	settings *scenario.Settings
	outcome  *result.Strategy
	culprit  *scenario.Workload // workload most responsible for the bottleneck; the zero value if there are no workloads
	suspects []result.BottleneckKind
}

// newProblem returns the problem of s. If the diagnosis found no bottleneck, it suspects
// a fault if operations fail, and the resources in use if operations are slow.
func newProblem(settings *scenario.Settings, s *result.Strategy) *problem {
	d := &s.Diagnosis
	p := &problem{settings, s, hotWorkload(settings, &d.Bottleneck), []result.BottleneckKind{d.Bottleneck.Kind}}
	if d.Bottleneck.Kind != "" || len(d.Problems) == 0 {
		return p
	}
	suspect := func(ok bool, kind result.BottleneckKind) {
		if ok {
			p.suspects = append(p.suspects, kind)
		}
	}
	slow := d.Problems[0] == result.MissesLimits || len(settings.Events) == 0 && s.Errors.Kinds["TIMEOUT"] > 0
	suspect(!slow || len(settings.Events) > 0, result.ByFault)
	suspect(slow && !s.Idle, result.ByNode)
	suspect(slow && slices.ContainsFunc(s.Nodes, func(n result.Node) bool { return n.NIC > n.Utilization }),
		result.ByNetwork)
	suspect(slow && p.hasFinding("hot-key", "keys-in-few-slots", "oversized-slot"), result.BySlot)
	suspect(slow && settings.Origin.Enabled(), result.ByDatabase)
	suspect(s.Cost.MemoryNeeded > 1, result.ByMemory)
	return p
}

// limitedBy reports whether any of kinds is a suspected bottleneck.
func (p *problem) limitedBy(kinds ...result.BottleneckKind) bool {
	return slices.ContainsFunc(p.suspects, func(k result.BottleneckKind) bool { return slices.Contains(kinds, k) })
}

// hasFinding reports whether the strategy has a finding with any of the given rules.
func (p *problem) hasFinding(rules ...string) bool {
	return slices.ContainsFunc(p.outcome.Findings,
		func(f result.Finding) bool { return slices.Contains(rules, f.Rule) })
}

// violates reports whether the strategy violates an SLO whose expression starts with
// metric.
func (p *problem) violates(metric string) bool {
	return slices.ContainsFunc(p.outcome.Diagnosis.MissedSLOs,
		func(limit string) bool { return strings.HasPrefix(limit, metric) })
}

// ruledOutMitigations returns the obvious mitigations that were not tried because they cannot help.
func (p *problem) ruledOutMitigations(tried []candidate) (all []result.RuledOut) {
	add := func(cond bool, why string, names ...string) {
		for _, c := range tried {
			names = slices.DeleteFunc(names, func(name string) bool { return name == c.mitigations[len(c.mitigations)-1].name })
		}
		if cond && len(names) > 0 {
			all = append(all, result.RuledOut{Mitigations: names, Reason: why})
		}
	}
	add(p.limitedBy(busyCPU...) && !p.outcome.Idle && !p.hasOffloadableReads(), "these only offload reads, and "+p.culprit.Name+" is write-heavy",
		"local-cache", "replica-reads", "key-copies", "request-coalescing")
	add(p.limitedBy(hotSpot...) && p.hasOffloadableReads() && p.isCounter(), "the key is a counter, which cannot be copied", "key-copies")
	add(p.limitedBy(hotSpot...) && p.slotSaturatesNode(), "the slot would saturate any node that it moved to", "move-hot-slot")
	add(p.limitedBy(hotSpot...) && p.culprit.Recording != nil, "recorded traffic is replayed unchanged. To try these, convert it to workloads "+
		"with simulate import", "sharded-counter", "split-key")
	add(p.limitedBy(result.ByAllNodes), "there is no hot key or hot slot, and no primary has spare CPU", "split-key",
		"move-hot-slot", "balance-slots")
	add(p.limitedBy(result.ByClient, result.ByProxy, result.ByDatabase, result.ByDisk), "the bottleneck is not server CPU",
		"more-primaries", "io-threads")
	add(p.limitedBy(slowCommands...), "slow commands always run on the main thread", "io-threads")
	add(p.violates("outage.") && p.hasFinding("failover") && p.settings.Cluster.NodeTimeout <= time.Second,
		"with a timeout below 1 s, a single slow command can trigger a failover", "shorter-node-timeout")
	add(p.limitedBy(result.ByMemory), "replicas add no memory capacity, because each holds a full copy of its primary's data", "more-replicas")
	return all
}

// supports reports whether the simulated servers have the setting in line. A data grid
// has no Redis version, and no node settings other than those for memory.
func (p *problem) supports(line string) bool {
	isRedisSetting := strings.HasPrefix(line, "node.") || strings.HasPrefix(line, "cluster.version")
	return p.settings.Cluster.GridMembers() == 0 || !isRedisSetting || strings.HasPrefix(line, "node.maxmemory")
}

// shortenTimeout returns the line that lowers a failure detection timeout, or nil if it
// is already low enough. It goes below 5 s only if normal failovers violate an SLO, and
// never below 1 s, where a slow command could trigger a failover.
func (p *problem) shortenTimeout(setting string, timeout time.Duration) []string {
	to := 5 * time.Second
	delayed := slices.ContainsFunc(p.outcome.Runs,
		func(f result.SeedMetrics) bool { return f.Outage > 1e6*maxFailoverTime(timeout).Seconds() })
	if timeout <= to && !delayed && p.outcome.Diagnosis.Has(result.MissesLimits) && p.hasFinding("failover") {
		to = max(time.Second, timeout/2)
	}
	return linesIf(to < timeout, quote.TOMLf("%s = %q", setting, to))
}

// maxFailoverTime returns an upper estimate of the duration of a failover that wins its
// first election.
func maxFailoverTime(timeout time.Duration) time.Duration { return 2*timeout + 2*time.Second }

// restartsEmpty reports whether e restarts a node without its data.
func restartsEmpty(e *fault.Event) bool {
	return e.Restarts() && !e.KeepData && !e.When.Never()
}

// slotSaturatesNode reports whether the hot slot has such a large share of its node's
// commands that it would saturate any other node too.
func (p *problem) slotSaturatesNode() bool {
	return p.outcome.Diagnosis.Bottleneck.CommandShare >= 0.75
}

// scaleFactor returns the factor by which the cluster must grow to leave 20% headroom in
// CPU and memory. It is at least 2.
func (p *problem) scaleFactor() float64 {
	s := p.outcome
	needed := s.Cost.MemoryNeeded
	if p.limitedBy(result.ByAllNodes) || len(s.Nodes) == 1 {
		needed = max(needed, s.Offered*(1-s.Errors.Rate)/max(1, s.Throughput.Mean))
	}
	return max(2, needed/0.8)
}

// scaledPrimaries returns the number of primaries after scaling out, up to 1000.
func (p *problem) scaledPrimaries() int {
	return int(min(1000, math.Ceil(p.scaleFactor()*float64(p.settings.Cluster.Primaries))))
}

// orphanedReplicas returns the first replica of each primary that died, and the time of
// the last death, rounded up to a second.
func (p *problem) orphanedReplicas() (replicas []string, last time.Duration) {
	for _, step := range p.outcome.Timeline {
		for node := range strings.SplitSeq(step.Node, ", ") {
			if shard, ok := strings.CutPrefix(node, "primary "); ok && (step.Kind == "kill" || step.Kind == "host-crash") {
				replicas = append(replicas, "replica "+shard+".0")
				last = time.Duration(math.Ceil(step.Seconds)) * time.Second
			}
		}
	}
	return replicas, last
}

// targetsWholeShard reports whether e targets both a primary and one of its replicas, in
// which case an extra replica would presumably fail with them.
func targetsWholeShard(e *fault.Event) bool {
	return slices.ContainsFunc(e.Nodes, func(at fault.Selector) bool {
		return at.Kind == fault.AtReplica && slices.Contains(e.Nodes, fault.Selector{Kind: fault.AtPrimary, I: at.I})
	})
}

// hotWorkload returns the workload most responsible for b: the one that b identifies by
// name or by key, or else the one with the highest rate. For a network bottleneck, the
// rate is weighted by value size.
func hotWorkload(s *scenario.Settings, b *result.Bottleneck) *scenario.Workload {
	hot, maxLoad := &scenario.Workload{}, -1.0
	for i := range s.Workloads {
		w := &s.Workloads[i]
		if w.Name == b.Workload || b.Key != "" && usesKey(w, b.Key) {
			return w
		}
		load := w.Rate
		if b.Kind == result.ByNetwork {
			load *= float64(w.ValueSize)
		}
		if load > maxLoad {
			hot, maxLoad = w, load
		}
	}
	return hot
}

// usesKey reports whether key is one of w's keys.
func usesKey(w *scenario.Workload, key string) bool {
	if w.Key != "" || w.KeyList != nil {
		return w.Key == key || slices.Contains(w.KeyList, key)
	}
	pattern := placeholder.ReplaceAllString(regexp.QuoteMeta(w.KeyPattern), ".+")
	matched, err := regexp.MatchString("^"+pattern+"$", key)
	return err == nil && matched && w.KeyPattern != ""
}

// placeholder matches the placeholders in a key pattern, such as %d.
var placeholder = regexp.MustCompile(`%[0-9]*[dtf]`)

// forCrossSlotWorkloads returns a setting for each batch workload if the run had
// CROSSSLOT errors. If scripts is set, it considers only scripts with a key list, which
// cannot be split. Otherwise it considers all other commands.
func (p *problem) forCrossSlotWorkloads(scripts bool, line func(*scenario.Workload) string) (all []string) {
	for i := range p.settings.Workloads {
		w := &p.settings.Workloads[i]
		command, _ := wire.ParseCommand(w.Command)
		if p.outcome.Errors.Kinds["CROSSSLOT"] > 0 && w.Kind == "batch" && (command.Complexity() == wire.Scripted) == scripts &&
			(!scripts || w.KeyList != nil) {
			all = append(all, quote.TOMLf("workload.%s.%s", w.Name, line(w)))
		}
	}
	return all
}

// idlestPrimary returns the least utilized primary, or "" if its utilization is more
// than half that of the busiest.
func (p *problem) idlestPrimary() string {
	var idle, busy *result.Node
	for i := range p.outcome.Nodes {
		n := &p.outcome.Nodes[i]
		if n.Role != "primary" {
			continue
		}
		if idle == nil || n.Utilization < idle.Utilization {
			idle = n
		}
		if busy == nil || n.Utilization > busy.Utilization {
			busy = n
		}
	}
	if idle == nil || 2*idle.Utilization > busy.Utilization {
		return ""
	}
	return idle.ID
}

// hotKey returns the key behind the bottleneck, or "" if no single key stands out.
func (p *problem) hotKey() string {
	if p.culprit.Count == 1 && p.culprit.KeyPattern != "" && !placeholder.MatchString(p.culprit.KeyPattern) {
		return p.culprit.KeyPattern
	}
	const large = 0.25 // share of a core at which a key is worth moving, even if it is not the bottleneck
	b := &p.outcome.Diagnosis.Bottleneck
	for _, slot := range p.outcome.Slots.Hottest {
		if b.Kind == result.ByNode && slot.Node == b.Node && slot.CPU >= large {
			return slot.Key
		}
	}
	return b.Key
}

// cacheTTL returns the TTL for a local cache: 100 ms, or for a single key, long enough
// for each process to read it ten times.
func (p *problem) cacheTTL() time.Duration {
	ttl := 100 * time.Millisecond
	if keys := max(p.culprit.Count, len(p.culprit.KeyList)); keys == 1 && p.culprit.Rate > 0 {
		seconds := 10 * float64(p.settings.Client.Processes) / p.culprit.Rate
		ttl = max(ttl, time.Duration(math.Ceil(seconds))*time.Second)
	}
	return ttl
}

// wideTag matches a hash tag that all keys of a pattern share, and the text from there
// up to the key's number.
var wideTag = regexp.MustCompile(`\{([^%}]+)\}([^%]*?):?%d`)

// linesIf returns the given lines if cond is true, and nil otherwise.
func linesIf(cond bool, all ...string) []string {
	if !cond {
		return nil
	}
	return all
}

// set returns a line that changes a setting of the hot workload, or nil if cond is
// false.
func (p *problem) set(cond bool, format string, value ...any) []string {
	return linesIf(cond, "workload."+p.culprit.Name+"."+quote.TOMLf(format, value...))
}

// setForSharedKeys is like set, but also changes every workload that shares keys with
// the hot one, because writers must update the copies that readers use.
func (p *problem) setForSharedKeys(cond bool, format string, value ...any) []string {
	all := p.set(cond, format, value...)
	for i := range p.settings.Workloads {
		if w := &p.settings.Workloads[i]; cond && w != p.culprit && (sharesKeyWith(w, p.culprit) || sharesKeyWith(p.culprit, w)) {
			all = append(all, "workload."+w.Name+"."+quote.TOMLf(format, value...))
		}
	}
	return all
}

// sharesKeyWith reports whether w's key, key list or key pattern overlaps with the keys
// of other.
func sharesKeyWith(w, other *scenario.Workload) bool {
	return slices.ContainsFunc(append([]string{w.Key, w.KeyPattern}, w.KeyList...),
		func(key string) bool { return key != "" && usesKey(other, key) })
}

// canCopyKeys reports whether copies of the hot workload's keys would take load off the
// original. They do not help with bursts, counters or recorded traffic.
func (p *problem) canCopyKeys() bool {
	return p.outcome.Diagnosis.Bottleneck.ToS == 0 && p.hasOffloadableReads() && !p.isCounter() && p.culprit.Kind != "recorded"
}

// isCounter reports whether any key of the hot workload is used as a counter.
func (p *problem) isCounter() bool {
	return p.culprit.Kind == "counter" || slices.ContainsFunc(p.settings.Workloads,
		func(w scenario.Workload) bool { return w.Kind == "counter" && sharesKeyWith(&w, p.culprit) })
}

// forEachEvent calls lines for each event and returns the results as settings of that
// event.
func (p *problem) forEachEvent(lines func(*fault.Event) []string) (all []string) {
	for i := range p.settings.Events {
		for _, line := range lines(&p.settings.Events[i]) {
			all = append(all, quote.TOMLf("event.%s.%s", p.settings.Events[i].Name, line))
		}
	}
	return all
}

// hasOffloadableReads reports whether the hot workload has reads that a cache, replica
// or copy could serve.
func (p *problem) hasOffloadableReads() bool {
	switch p.culprit.Kind {
	case "keys":
		return slices.ContainsFunc(p.culprit.Mix, func(s workloads.Share) bool { return isRead(s.Command) })
	case "batch", "burst":
		return isRead(p.culprit.Command)
	case "counter":
		return p.culprit.Workers == 0 && p.culprit.ReadRate > p.culprit.Rate
	}
	return p.culprit.Kind == "recorded"
}

func isRead(name string) bool {
	c, known := wire.ParseCommand(name)
	return known && !c.Writes() && !c.Publishes()
}
