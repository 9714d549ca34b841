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

// A patient is a strategy with a problem.
type patient struct {
	settings *scenario.Settings
	outcome  *result.Strategy
	hot      *scenario.Workload // that the bottleneck serves most; empty without workloads
	suspects []result.BottleneckKind
}

// newPatient suspects the bottleneck of a strategy. If none is known, it suspects a fault if operations fail, and the
// resources in use if they are slow.
func newPatient(settings *scenario.Settings, s *result.Strategy) *patient {
	d := &s.Diagnosis
	p := &patient{settings, s, hottest(settings, &d.Bottleneck), []result.BottleneckKind{d.Bottleneck.Kind}}
	if d.Bottleneck.Kind != "" || len(d.Problems) == 0 {
		return p
	}
	suspect := func(is bool, kind result.BottleneckKind) {
		if is {
			p.suspects = append(p.suspects, kind)
		}
	}
	slow := d.Problems[0] == result.MissesLimits || len(settings.Events) == 0 && s.Errors.Kinds["TIMEOUT"] > 0
	suspect(!slow || len(settings.Events) > 0, result.ByFault)
	suspect(slow && !s.Idle, result.ByNode)
	suspect(slow && slices.ContainsFunc(s.Nodes, func(n result.Node) bool { return n.NIC > n.Utilization }),
		result.ByNetwork)
	suspect(slow && p.found("hot-key", "keys-in-few-slots", "oversized-slot"), result.BySlot)
	suspect(slow && settings.Origin.On(), result.ByDatabase)
	suspect(s.Cost.MemoryNeeded > 1, result.ByMemory)
	return p
}

// suffers reports whether one of some bottlenecks is suspected.
func (p *patient) suffers(kinds ...result.BottleneckKind) bool {
	return slices.ContainsFunc(p.suspects, func(k result.BottleneckKind) bool { return slices.Contains(kinds, k) })
}

// found reports whether the patient has a finding of one of some rules.
func (p *patient) found(rules ...string) bool {
	return slices.ContainsFunc(p.outcome.Findings,
		func(f result.Finding) bool { return slices.Contains(rules, f.Rule) })
}

// misses reports whether the patient misses a limit that begins with some text.
func (p *patient) misses(metric string) bool {
	return slices.ContainsFunc(p.outcome.Diagnosis.Missed,
		func(limit string) bool { return strings.HasPrefix(limit, metric) })
}

// ruledOut returns the cures that people think of first, if they cannot help and so were not tried.
func (p *patient) ruledOut(tried []candidate) (all []result.RuledOut) {
	add := func(is bool, why string, names ...string) {
		for _, c := range tried {
			names = slices.DeleteFunc(names, func(name string) bool { return name == c.cures[len(c.cures)-1].name })
		}
		if is && len(names) > 0 {
			all = append(all, result.RuledOut{Cures: names, Why: why})
		}
	}
	add(p.suffers(busyCPU...) && !p.outcome.Idle && !p.reads(), "these only offload reads, and "+p.hot.Name+" is write-heavy",
		"local-cache", "replica-reads", "key-copies", "request-coalescing")
	add(p.suffers(oneKey...) && p.reads() && p.counted(), "the key is a counter, which cannot be copied", "key-copies")
	add(p.suffers(oneKey...) && p.fillsNode(), "the slot would saturate any node that it moved to", "move-hot-slot")
	add(p.suffers(oneKey...) && p.hot.Recording != nil, "recorded traffic is replayed unchanged. To try these, convert it to workloads "+
		"with simulate import", "sharded-counter", "split-key")
	add(p.suffers(result.ByAllNodes), "there is no hot key or hot slot, and no primary has spare CPU", "split-key",
		"move-hot-slot", "balance-slots")
	add(p.suffers(result.ByClient, result.ByProxy, result.ByDatabase, result.ByDisk), "the bottleneck is not server CPU",
		"more-primaries", "io-threads")
	add(p.suffers(longWork...), "slow commands always run on the main thread", "io-threads")
	add(p.misses("outage.") && p.found("failover") && p.settings.Cluster.NodeTimeout <= time.Second,
		"with a timeout below 1 s, a single slow command can trigger a failover", "shorter-node-timeout")
	add(p.suffers(result.ByMemory), "replicas add no memory capacity, because each holds a full copy of its primary's data", "more-replicas")
	return all
}

// hasSetting reports whether the servers have what a line sets. Of Redis's own settings a data grid has only those of
// memory.
func (p *patient) hasSetting(line string) bool {
	ofRedis := strings.HasPrefix(line, "node.") || strings.HasPrefix(line, "cluster.version")
	return p.settings.Cluster.Members() == 0 || !ofRedis || strings.HasPrefix(line, "node.maxmemory")
}

// shorter returns the line that shortens the timeout after which a node counts as down. It goes below 5 s only for the
// sake of a limit that even smooth failovers miss, and never below 1 s: a slow command would then be enough for one.
func (p *patient) shorter(setting string, timeout time.Duration) []string {
	to := 5 * time.Second
	delayed := slices.ContainsFunc(p.outcome.Runs,
		func(f result.SeedFigure) bool { return f.Outage > 1e6*smoothFailover(timeout).Seconds() })
	if timeout <= to && !delayed && p.outcome.Diagnosis.Has(result.MissesLimits) && p.found("failover") {
		to = max(time.Second, timeout/2)
	}
	return lines(to < timeout, quote.TOMLf("%s = %q", setting, to))
}

// smoothFailover returns how long a failover takes at most if its first election is won.
func smoothFailover(timeout time.Duration) time.Duration { return 2*timeout + 2*time.Second }

// restartsEmpty reports whether an event brings a process back without its data.
func restartsEmpty(e *fault.Event) bool {
	return e.Restarts() && !e.KeepData && !e.When.Never()
}

// fillsNode reports whether the hot slot has so many of its node's commands that it would saturate another node too.
func (p *patient) fillsNode() bool { return p.outcome.Diagnosis.Bottleneck.CommandShare >= 0.75 }

// growth returns by what factor the nodes must grow, so that the load and the keys leave a fifth free; 2 at least.
func (p *patient) growth() float64 {
	s := p.outcome
	short := s.Cost.MemoryNeeded
	if p.suffers(result.ByAllNodes) || len(s.Nodes) == 1 {
		short = max(short, s.Offered*(1-s.Errors.Rate)/max(1, s.Throughput.Mean))
	}
	return max(2, short/0.8)
}

// primaries returns how many primaries a larger cluster has.
func (p *patient) primaries() int {
	return int(min(1000, math.Ceil(p.growth()*float64(p.settings.Cluster.Primaries))))
}

// orphans returns a replica of each primary that has died, as TOML, and when the last one died.
func (p *patient) orphans() (replicas []string, last time.Duration) {
	for _, step := range p.outcome.Timeline {
		for node := range strings.SplitSeq(step.Node, ", ") {
			if shard, is := strings.CutPrefix(node, "primary "); is && (step.Kind == "kill" || step.Kind == "host-crash") {
				replicas = append(replicas, "replica "+shard+".0")
				last = time.Duration(math.Ceil(step.Seconds)) * time.Second
			}
		}
	}
	return replicas, last
}

// strikesShard reports whether an event names a primary with its replica, so a further replica would share their fate.
func strikesShard(e *fault.Event) bool {
	return slices.ContainsFunc(e.Nodes, func(at fault.Place) bool {
		return at.Kind == fault.AtReplica && slices.Contains(e.Nodes, fault.Place{Kind: fault.AtPrimary, I: at.I})
	})
}

// hottest returns the workload that a bottleneck serves most: the one that it names, the one with its key, or the one
// with most operations or bytes.
func hottest(s *scenario.Settings, b *result.Bottleneck) *scenario.Workload {
	hot, most := &scenario.Workload{}, -1.0
	for i := range s.Workloads {
		w := &s.Workloads[i]
		if w.Name == b.Workload || b.Key != "" && has(w, b.Key) {
			return w
		}
		load := w.Rate
		if b.Kind == result.ByNetwork {
			load *= float64(w.ValueSize)
		}
		if load > most {
			hot, most = w, load
		}
	}
	return hot
}

// has reports whether a workload has a key.
func has(w *scenario.Workload, key string) bool {
	if w.Key != "" || w.KeyList != nil {
		return w.Key == key || slices.Contains(w.KeyList, key)
	}
	pattern := verbs.ReplaceAllString(regexp.QuoteMeta(w.KeyPattern), ".+")
	is, err := regexp.MatchString("^"+pattern+"$", key)
	return err == nil && is && w.KeyPattern != ""
}

// verbs are what stands for a part of a key in a pattern.
var verbs = regexp.MustCompile(`%[0-9]*[dtf]`)

// crossing returns the line that a cure has for each workload whose operations take keys of several slots: for scripts,
// which cannot be split, or for other commands.
func (p *patient) crossing(scripts bool, line func(*scenario.Workload) string) (all []string) {
	for i := range p.settings.Workloads {
		w := &p.settings.Workloads[i]
		command, _ := wire.ParseCommand(w.Command)
		if p.outcome.Errors.Kinds["CROSSSLOT"] > 0 && w.Kind == "batch" && (command == wire.EVAL) == scripts &&
			(!scripts || w.KeyList != nil) {
			all = append(all, quote.TOMLf("workload.%s.%s", w.Name, line(w)))
		}
	}
	return all
}

// idlest returns the primary with most time to spare; "" if none has twice as much as the busiest one.
func (p *patient) idlest() string {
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

// hotKey returns the key that the bottleneck is about; "" if there are several.
func (p *patient) hotKey() string {
	if p.hot.Count == 1 && p.hot.KeyPattern != "" && !verbs.MatchString(p.hot.KeyPattern) {
		return p.hot.KeyPattern
	}
	const large = 0.25 // of a CPU: too little to be the bottleneck, but the node has time to spare without it
	b := &p.outcome.Diagnosis.Bottleneck
	for _, slot := range p.outcome.Slots.Hottest {
		if b.Kind == result.ByNode && slot.Node == b.Node && slot.CPU >= large {
			return slot.Key
		}
	}
	return b.Key
}

// lasting returns a TTL for which a local cache is of use: each process reads a hot key ten times meanwhile.
func (p *patient) lasting() time.Duration {
	ttl := 100 * time.Millisecond
	if keys := max(p.hot.Count, len(p.hot.KeyList)); keys == 1 && p.hot.Rate > 0 {
		ten := 10 * float64(p.settings.Client.Processes) / p.hot.Rate
		ttl = max(ttl, time.Duration(math.Ceil(ten))*time.Second)
	}
	return ttl
}

// wideTag is a hash tag that all keys of a pattern share, with what follows up to the number.
var wideTag = regexp.MustCompile(`\{([^%}]+)\}([^%]*?):?%d`)

// lines returns lines if a condition is true.
func lines(can bool, all ...string) []string {
	if !can {
		return nil
	}
	return all
}

// set returns a setting of the hot workload if a condition is true.
func (p *patient) set(can bool, format string, value ...any) []string {
	return lines(can, "workload."+p.hot.Name+"."+quote.TOMLf(format, value...))
}

// setForKeys returns a setting for each workload with keys of the hot one: writers must know of the readers' copies.
func (p *patient) setForKeys(can bool, format string, value ...any) []string {
	all := p.set(can, format, value...)
	for i := range p.settings.Workloads {
		if w := &p.settings.Workloads[i]; can && w != p.hot && (namesKeyOf(w, p.hot) || namesKeyOf(p.hot, w)) {
			all = append(all, "workload."+w.Name+"."+quote.TOMLf(format, value...))
		}
	}
	return all
}

// namesKeyOf reports whether a workload names a key of another one, or the same pattern.
func namesKeyOf(w, other *scenario.Workload) bool {
	return slices.ContainsFunc(append([]string{w.Key, w.KeyPattern}, w.KeyList...),
		func(key string) bool { return key != "" && has(other, key) })
}

// copied reports whether copies of the keys of the hot workload would be read. In a burst it is too late for them.
func (p *patient) copied() bool {
	return p.outcome.Diagnosis.Bottleneck.ToS == 0 && p.reads() && !p.counted() && p.hot.Kind != "recorded"
}

// counted reports whether a key of the hot workload is a counter.
func (p *patient) counted() bool {
	return p.hot.Kind == "counter" || slices.ContainsFunc(p.settings.Workloads,
		func(w scenario.Workload) bool { return w.Kind == "counter" && namesKeyOf(&w, p.hot) })
}

// events returns the lines that a cure has for each event.
func (p *patient) events(lines func(*fault.Event) []string) (all []string) {
	for i := range p.settings.Events {
		for _, line := range lines(&p.settings.Events[i]) {
			all = append(all, quote.TOMLf("event.%s.%s", p.settings.Events[i].Name, line))
		}
	}
	return all
}

// reads reports whether the hot workload reads values that could come from elsewhere.
func (p *patient) reads() bool {
	switch p.hot.Kind {
	case "keys":
		return slices.ContainsFunc(p.hot.Mix, func(s workloads.Share) bool { return isRead(s.Command) })
	case "batch", "burst":
		return isRead(p.hot.Command)
	case "counter":
		return p.hot.Workers == 0 && p.hot.Reads > p.hot.Rate
	}
	return p.hot.Kind == "recorded"
}

func isRead(name string) bool {
	c, known := wire.ParseCommand(name)
	return known && !c.Writes() && !c.Publishes()
}
