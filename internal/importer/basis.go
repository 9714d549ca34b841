package importer

import (
	"fmt"
	"slices"
	"strings"

	"hotslot/reports/text"
	"hotslot/result"
)

// A basis says how much evidence backs a figure. The report states nothing that depends
// on an unknown figure, and qualifies what depends on an estimated one.
type basis int

const (
	unknown basis = iota
	estimated
	measured
)

func (b basis) String() string { return [...]string{"unknown", "estimated", "measured"}[b] }

// An assessment describes the evidence for one input of the scenario.
type assessment struct {
	figure string
	basis
	detail string        // where the figure comes from, or why it is unknown
	remedy string        // what to collect for a better figure; "" if it is measured
	cases  []result.Case // extremes that fit the evidence; nil if there are no known bounds
}

// The least evidence from which the importer draws conclusions.
const (
	minCalls           = 100          // for a command mix or a rate
	minRate            = 1            // ops/s below which a node counts as idle
	minRecordedSeconds = 0.5          // for a rate from MONITOR
	minUptimeSeconds   = 60           // before that, counters mostly show the startup
	minCPU             = 10 * idleCPU // below that, CPU time is mostly timers and monitoring
)

// Commands that the report recommends.
const (
	collectInfo    = "run redis-cli info all twice on each node, 30 seconds apart"
	collectBusy    = "run redis-cli info all twice, 30 seconds apart, under peak load"
	collectMonitor = "record 10 seconds of redis-cli monitor on each primary"
	collectNodes   = "run redis-cli cluster nodes"
)

// isLoadGuessed reports whether the scenario's rate is a placeholder.
func (d *Draft) isLoadGuessed() bool { return d.load.basis == unknown }

// assess returns the evidence for each input of the scenario.
func (d *Draft) assess() []assessment {
	return []assessment{d.topology, d.replicas, d.load, d.assessMix(), d.assessCosts(), d.assessKeys()}
}

// noClusterInConfig is the reason shown when a standalone server is assumed from redis.conf alone.
const noClusterInConfig = "redis.conf does not set cluster-enabled"

// assessTopology returns the evidence for the kind of deployment and the owner of each slot.
func (d *Draft) assessTopology() assessment {
	e := d.Evidence
	a := assessment{figure: "topology", basis: estimated, remedy: collectNodes}
	forCluster, against := e.clusterSigns()
	switch primaries := len(e.Primaries()); {
	case e.hasTopology() && e.topologyErr == nil && e.unownedSlots() == 0:
		a.basis, a.detail = measured, "from the cluster's list of nodes"
	case e.hasTopology():
		a.detail = "from a list of nodes that is incomplete, edited or inconsistent"
	case e.layout.slots != nil || e.layout.sentinels > 0 || e.layout.standalone:
		a.basis, a.detail = measured, "from "+e.layout.source
	case e.layout.source != "":
		a.detail = "the number of primaries is from " + e.layout.source + ", and the slots are spread evenly"
	case forCluster != "":
		a.basis, a.detail = unknown,
			"the sources show "+text.Plural(primaries, "shard")+" of a cluster that may have more"
	case primaries > 1:
		a.detail = fmt.Sprintf("%d primaries are treated as the shards of one cluster", primaries)
		a.remedy = "if they are unrelated, or one server before and after a restart, import them one at a time"
	case against != "" && slices.ContainsFunc(e.Nodes, func(n *Node) bool { return n.mode() == "standalone" }):
		a.basis, a.detail = measured, "a standalone server"
	case against != "":
		a.detail, a.remedy = "a standalone server, since "+against, "run redis-cli info all"
	case e.configLacksCluster():
		a.basis = unknown
		a.detail = "a standalone server is assumed, since " + noClusterInConfig
		a.remedy = "run redis-cli info all"
	default:
		a.basis, a.detail = unknown, "one primary is assumed"
	}
	if a.basis == measured && len(d.conflicts) > 0 {
		a.basis = estimated
		a.detail = a.detail + ", but the sources conflict"
		a.remedy = "collect all output at the same time, from one deployment"
	} else if a.basis == measured {
		a.remedy = ""
	}
	return a
}

// assessLoad returns the evidence for the rate of d.Workloads.
func (d *Draft) assessLoad() assessment {
	e := d.Evidence
	a := assessment{figure: "load", remedy: collectInfo}
	nodes := e.measuredNodes()
	weakest, seconds, unmeasured := interval, 0.0, 0
	for _, n := range nodes {
		weakest, seconds = min(weakest, n.Load.period), max(seconds, n.Load.Seconds)
	}
	for _, n := range e.Primaries() {
		if n.Load == nil && n.slotCount() > 0 {
			unmeasured++
		}
	}
	calls := d.rate() * seconds
	switch {
	case e.hasSufficientRecording() && (len(nodes) == 0 || weakest != interval):
		a.basis, a.detail = measured, "counted in a recording of "+text.Span(e.Recordings[0].span())
		unmeasured = 0
	case len(nodes) == 0 && len(e.Recordings) > 0:
		t := e.Recordings[0]
		a.detail = text.Plural(t.commands, "command")
		if t.endTime > t.startTime {
			a.detail += " in " + text.Span((t.endTime - t.startTime).Seconds())
		}
		a.detail += " is too small a sample"
	case len(nodes) == 0:
		a.detail = "no source counts commands"
	case weakest == untimed:
		a.detail = "the output"
		if len(nodes) > 1 {
			a.detail += " of " +
				d.label(nodes[slices.IndexFunc(nodes, func(n *Node) bool { return n.Load.period == untimed })])
		}
		if e.anyLoad(func(l *Load) bool { return l.period == untimed && l.last.wasReset() }) {
			a.detail += " follows a reset of the statistics"
		} else {
			a.detail += " lacks uptime_in_seconds"
		}
		a.detail += ", so the counters cannot be converted to rates"
	case !e.hasClientCalls():
		a.detail, a.remedy = "no client commands to simulate in "+text.Span(seconds), collectBusy
	case weakest != instant && (calls < minCalls || d.rate() < minRate):
		a.detail = fmt.Sprintf("idle, with %s client commands in %s", text.Digits(calls, 3), text.Span(seconds))
		a.remedy = collectBusy
	case weakest == instant:
		a.basis, a.detail = estimated, "the rate at one moment, which may not be typical"
	case weakest == sinceStartup:
		a.basis, a.detail = estimated,
			"the average over "+text.Span(seconds)+" since startup, which may be far below the peak"
	default:
		a.basis, a.detail = measured, "from the nodes' counters over "+text.Span(seconds)
	}
	if a.basis != unknown {
		d.qualifyLoad(&a, unmeasured)
	}
	return a.limitedBy(d.trafficGap())
}

// qualifyLoad lowers a, the assessment of a known load, if it is extrapolated to the given
// number of primaries without counters or may include calls from scripts.
func (d *Draft) qualifyLoad(a *assessment, unmeasured int) {
	e, ambiguous, countsReads := d.Evidence, 0.0, true
	for _, n := range e.measuredNodes() {
		ambiguous, countsReads = max(ambiguous, n.Load.ambiguousShare), countsReads && n.Load.countsReads
	}
	switch primaries := len(e.Primaries()); {
	case !e.CoversAllPrimaries() && e.hasSufficientRecording():
		a.basis = estimated
		a.detail = "recorded on some primaries and extrapolated to the rest"
		a.remedy = collectMonitor
	case unmeasured > 0:
		a.basis = estimated
		if shown := e.shardsWithLoad(); shown < primaries {
			a.detail += fmt.Sprintf("; extrapolated from %d of %d primaries", shown, primaries)
		}
		if unmeasured == primaries {
			a.detail += "; only replicas were measured, so reads on primaries are missing"
		} else if primaries-unmeasured < e.shardsWithLoad() {
			a.detail += "; some shards were measured only on replicas, so reads on their primaries are missing"
		}
	case a.basis == measured:
		a.remedy = ""
	}
	switch replicas, shown := e.countNodes(true); {
	case shown == 0 && replicas > 0 && !e.hasSufficientRecording():
		a.basis, a.remedy = estimated, collectInfo
		a.detail += "; replicas are assumed to serve no reads"
	case e.extrapolatesReplicas():
		a.basis, a.remedy = estimated, collectInfo
		a.detail += fmt.Sprintf("; reads extrapolated from %d of %d replicas", shown, replicas)
	}
	if ambiguous > materialShare {
		a.basis, a.remedy = estimated, collectMonitor
		if countsReads {
			a.detail += "; " + text.Percent(ambiguous) +
				" of the calls are attributed to scripts, but could be pipelined instead"
		} else {
			a.detail += "; up to " + text.Percent(ambiguous) +
				" of the calls may come from scripts and be counted twice"
		}
	}
}

// shardsWithLoad returns the number of shards in which any node has counters.
func (e *Evidence) shardsWithLoad() int {
	return len(slices.DeleteFunc(e.Primaries(), func(p *Node) bool {
		return p.Load == nil &&
			!slices.ContainsFunc(e.measuredNodes(), func(n *Node) bool { return n.PrimaryID == p.ID })
	}))
}

// countNodes returns the number of replicas or of primaries, and how many of them have counters.
func (e *Evidence) countNodes(replicas bool) (all, withLoad int) {
	for _, n := range e.Nodes {
		if n.Replica != replicas {
			continue
		}
		all++
		if n.Load != nil {
			withLoad++
		}
	}
	return all, withLoad
}

// extrapolation returns the factor that scales the load of the measured replicas, or of the
// measured primaries, to all of them.
func (e *Evidence) extrapolation(replicas bool) float64 {
	all, withLoad := e.countNodes(replicas)
	return float64(all) / float64(max(1, withLoad))
}

// extrapolatesReplicas reports whether replicas without counters are assumed to serve as
// many reads as the others.
func (e *Evidence) extrapolatesReplicas() bool {
	return len(e.Recordings) == 0 && e.extrapolation(true) > 1 && e.replicaReadShare() > minReplicaShare
}

// anyLoad reports whether the load of any node has the given property.
func (e *Evidence) anyLoad(property func(*Load) bool) bool {
	return slices.ContainsFunc(e.measuredNodes(), func(n *Node) bool { return property(n.Load) })
}

// hasClientCalls reports whether any counters show calls that the workloads are built from.
func (e *Evidence) hasClientCalls() bool {
	return slices.ContainsFunc(e.Nodes, func(n *Node) bool {
		return n.Load != nil && n.Load.Rate() > 0 || len(e.unrecordedCalls(n).Calls) > 0
	})
}

func (d *Draft) assessMix() assessment {
	e, a := d.Evidence, assessment{figure: "commands", remedy: "run redis-cli info all, which includes commandstats"}
	rates, calls := d.offeredRates(), 0.0
	for _, n := range e.measuredNodes() {
		calls += (n.Load.Rate() + n.Load.total(func(t treatment) bool { return t == replication }).Calls) *
			n.Load.Seconds
	}
	var declared []string
	for _, name := range sortedByValue(rates) {
		if !isBuiltIn(name) && !isUnidentified(name) && commandName.MatchString(name) {
			declared = append(declared, strings.ToUpper(name))
		}
	}
	switch unlisted := (rates[unknownRead] + rates[unknownWrite]) / d.rate(); {
	case unlisted > 0.99:
		a.detail = "INFO counts the calls but does not name them, and may include those of scripts and monitoring"
		if e.anyLoad(func(l *Load) bool { return !l.last.has("keyspace_hits", "keyspace_misses") }) {
			a.detail += ". Without keyspace_hits and keyspace_misses, reads are counted as writes"
		}
	case rates[unknownWork] > 0:
		a.detail = "a node's calls cost much more than those of the others, and no source shows why. " +
			"The scenario gives it slow unknown-work calls"
	case unlisted > 0.01:
		a.basis, a.detail = estimated,
			"commandstats lacks "+text.Percent(unlisted)+" of the calls, and may be truncated"
	case !e.hasSufficientRecording() && (calls < minCalls || !e.hasClientCalls()) && len(e.Histogram) == 0:
		a.detail = fmt.Sprintf("the sources identify fewer than %d client commands", minCalls)
	case len(declared) > 0:
		a.basis, a.remedy = estimated, "check node.costs.custom_reads and custom_writes"
		a.detail = "not built in, and declared as reads or writes by their names: " + abbreviateList(declared)
	case len(e.measuredNodes()) == 0 && !e.hasSufficientRecording():
		a.basis, a.detail = estimated, "from LATENCY HISTOGRAM, which counts since startup"
	case len(e.cloudWatch) > 0 && !e.hasSufficientRecording():
		a.basis, a.detail = estimated, "CloudWatch shows only reads and writes, which run as GET and SET"
	case !e.hasSufficientRecording() &&
		e.anyLoad(func(l *Load) bool { return l.period == untimed && l.last.processed() == 0 }):
		a.basis = estimated
		a.detail = "commandstats may be truncated; total_commands_processed would show whether it is"
		a.remedy = "save the whole output of redis-cli info all"
	case !e.hasSufficientRecording() && e.anyLoad(func(l *Load) bool { return l.period != interval }):
		a.basis = estimated
		a.detail = "every call since startup is in the table of commands, but the mix may have changed"
		a.remedy = collectInfo
	default:
		a.basis = measured
		a.detail = "every call is in the table of commands"
		a.remedy = ""
	}
	return a.limitedBy(d.trafficGap())
}

// offeredRates returns the ops/s of each command in the workloads.
func (d *Draft) offeredRates() map[string]float64 {
	all := Workload{Calls: map[string]float64{}}
	for _, w := range d.Workloads {
		all.add(w.Calls, 1)
	}
	return all.Calls
}

func (d *Draft) assessCosts() assessment {
	e, a := d.Evidence, assessment{figure: "CPU costs", basis: estimated, remedy: collectInfo}
	speed, benchmark := e.benchmarkSpeed()
	fitted := "fitted to " + text.Plural(d.Costs.FittedNodes, "node")
	switch {
	case !d.CostsFitted && speed > 0:
		a.detail = benchmark
	case !d.CostsFitted && e.anyLoad(func(l *Load) bool { return l.CPU > 0 }):
		a.basis = unknown
		a.detail = "no node served enough clients to show what a request costs"
		a.remedy = collectBusy
	case !d.CostsFitted:
		a.basis, a.detail = unknown, "no source shows CPU time over a known period"
		if benchmark != "" {
			a.detail = benchmark
		}
	case e.anyLoad((*Load).isMostlyUnexplained):
		a.basis = unknown
		a.detail = "the commands explain less than half of a node's CPU time"
		a.remedy = collectBusy
	case max(d.Costs.Commands[unknownRead], d.Costs.Commands[unknownWrite]) >= slowReadUsec &&
		e.anyLoad((*Load).isMostlyUnidentified):
		a.basis = unknown
		a.detail = "the CPU time is too high for ordinary commands, and no source shows what else uses it"
	case e.anyLoad(func(l *Load) bool { return l.wallTimeRatio > maxWallTimeRatio }):
		a.detail = fitted + " whose execution times are inflated"
		a.remedy = "import cpu.stat and cpu.max, and check for other load on the machines"
	case e.anyLoad(func(l *Load) bool { return l.last.Numbers["io_threads_active"] > 0 }):
		a.detail = fitted + " with I/O threads, whose busy waiting counts as CPU time"
		a.remedy = "confirm the maximum throughput with a load test"
	case e.anyLoad(func(l *Load) bool { return l.CPU > 0 && !l.last.hasMainThreadCPU() }):
		a.detail = fitted + ", from CPU time that includes background threads"
		a.remedy = "import a server with Redis 6.2 or later, which reports the main thread separately"
	case e.anyLoad(func(l *Load) bool { return l.period != interval }):
		a.detail = fitted + ", from totals since startup"
	default:
		a.basis, a.detail, a.remedy = measured, fitted, ""
	}
	return a.limitedBy(d.trafficGap()).limitedBy(d.costGap())
}

// materialShare is the fraction of a node's work, or of its calls, from which an omission
// or an ambiguity changes the conclusions.
const materialShare = 0.1

// maxWallTimeRatio is how far execution time may exceed CPU time before the report says so.
const maxWallTimeRatio = 1.2

// omissions describes the measured work that the scenario leaves out, if it matters.
func (d *Draft) omissions() (all []string) {
	e := d.Evidence
	entries := e.ledger()
	total := clientTotal(entries)
	var names []string
	var left Calls
	for _, entry := range entries {
		if entry.isLeftOut() {
			left = left.plus(entry.Calls)
			if entry.significance(total) >= materialShare/10 {
				names = append(names, strings.ToUpper(entry.name))
			}
		}
	}
	// Execution time is a small part of the CPU time, so use the latter if it is known.
	matters, unexplained := !d.CostsFitted && left.significance(total) > materialShare, 0.0
	for _, n := range e.measuredNodes() {
		if l := n.Load; l.CPU >= minCPU {
			matters = matters || l.leftOutCPU > materialShare*l.CPU
			unexplained = max(unexplained, l.unexplainedCPU/l.CPU)
		}
	}
	if matters {
		share := text.Percent(left.Calls/total.Calls) + " of the calls"
		if usec := measuredUsec(entries); usec > 0 {
			share += " and " + text.Percent(left.Usec/usec) + " of the execution time"
		}
		all = append(all, strings.TrimSuffix(share+" ("+abbreviateList(names)+")", " ()"))
	}
	if unexplained > materialShare {
		line := "up to " + text.Percent(unexplained) + " of a node's CPU time, which no command explains"
		if e.anyLoad(func(l *Load) bool { return l.unidentified() > 0 }) {
			line += " at an ordinary cost. Commandstats would show whether slow commands such as KEYS use it"
		}
		all = append(all, line)
	}
	return all
}
