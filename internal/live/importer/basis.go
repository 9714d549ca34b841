package importer

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"hotslot/internal/live/evidence"
	"hotslot/internal/text"
	"hotslot/result"
)

// A Basis says how much evidence backs a figure. The report states nothing that depends
// on an unknown figure, and qualifies what depends on an estimated one.
type Basis int

// The bases, from weakest to strongest.
const (
	Invented Basis = iota - 1 // unknown, and no verdict is possible without it
	Unknown
	Estimated
	Measured
)

// String returns the name of b in a scenario's [Basis] table.
func (b Basis) String() string {
	return [...]string{"invented", "unknown", "estimated", "measured"}[b-Invented]
}

// An Assessment describes the evidence for one input of the scenario.
type Assessment struct {
	Input string // such as "load" or "CPU costs"
	Basis
	Detail string        // where the figure comes from, or why it is unknown
	Remedy string        // what to collect for a better figure, unless it is measured
	Cases  []result.Case // extremes that fit the evidence; nil if there are no known bounds
}

// Commands that the report recommends.
const (
	collectInfo     = "run redis-cli info all twice on each node, 30 seconds apart"
	collectBusy     = "run redis-cli info all twice, 30 seconds apart, under peak load"
	collectMonitor  = "record 10 seconds of redis-cli monitor on each primary" + monitorWarning
	monitorLive     = "repeat this import with --monitor 10s" + monitorWarning
	collectReplicas = "record 10 seconds of redis-cli monitor on each primary and replica" + monitorWarning
	collectNodes    = "run redis-cli cluster nodes"
)

// monitorWarning follows each recommendation of MONITOR. See docs/guides/find-hot-key.md for the measurements.
const monitorWarning = " (it slows nodes down, so not at peak or with large writes)"

// IsLoadGuessed reports whether the scenario's rate is a placeholder.
func (d *Draft) IsLoadGuessed() bool { return d.load.Basis == Invented }

// Inputs returns the evidence for the main inputs of the scenario, followed by any other inputs that
// are not measured.
func (d *Draft) Inputs() []Assessment { return append(d.assess(), d.assessOthers()...) }

// assess returns the evidence for each main input of the scenario.
func (d *Draft) assess() []Assessment {
	return []Assessment{d.topology, d.replicas, d.load, d.assessMix(), d.AssessCosts(), d.AssessKeys()}
}

// assessTopology returns the evidence for the kind of deployment and the owner of each slot.
func (d *Draft) assessTopology() Assessment {
	a := Assessment{Input: "topology", Basis: Estimated, Remedy: collectNodes}
	forCluster, against := d.ClusterSigns()
	switch primaries := len(d.Primaries()); {
	case d.HasTopology() && d.TopologyErr == nil && d.UnownedSlots() == 0:
		a.Basis, a.Detail = Measured, "from the cluster's list of nodes"
	case d.HasTopology():
		a.Detail = "from a list of nodes that is incomplete, edited or inconsistent"
	case d.Layout.Sentinels > 0:
		a.Basis, a.Detail = Measured, "from "+d.Layout.Source
	case d.Layout.Shards > 0:
		a.Detail = fmt.Sprintf("cluster_connections in INFO shows %d nodes, which makes about %s",
			d.Layout.Nodes, text.Plural(d.Layout.Shards, "shard"))
		if primaries < d.Layout.Shards {
			a.Basis = Unknown
			a.Detail += fmt.Sprintf(", but the scenario has only the %d that the sources show", primaries)
		}
	case d.Layout.Source != "":
		a.Detail = "the number of primaries is from " + d.Layout.Source + ", and the slots are spread evenly"
	case forCluster != "":
		a.Basis, a.Detail = Unknown,
			"the sources show "+text.Plural(primaries, "shard")+" of a cluster that may have more"
	case primaries > 1:
		a.Detail = fmt.Sprintf("%d primaries are treated as the shards of one cluster", primaries)
		a.Remedy = "if they are unrelated, or one server before and after a restart, import them one at a time"
	case against != "" && slices.ContainsFunc(d.Nodes, func(n *evidence.Node) bool { return n.Mode() == "standalone" }):
		a.Basis, a.Detail = Measured, "a standalone server"
	case against != "":
		a.Detail, a.Remedy = "a standalone server, since "+against, "run redis-cli info all"
	default:
		a.Basis, a.Detail = Unknown, "one primary is assumed"
	}
	if a.Basis == Measured && len(d.Conflicts) > 0 {
		a.Basis = Estimated
		a.Detail += ", but the sources conflict"
		a.Remedy = "collect all output at the same time, from one deployment"
	}
	return a
}

// assessLoad returns the evidence for the rate of d.Workloads.
func (d *Draft) assessLoad() Assessment {
	a := Assessment{Input: "load", Basis: Invented, Remedy: collectInfo}
	nodes := d.MeasuredNodes()
	weakest := evidence.Interval
	seconds := 0.0
	for _, n := range nodes {
		weakest, seconds = min(weakest, n.Load.Period), max(seconds, n.Load.Seconds)
	}
	calls := d.rate() * seconds
	switch {
	case d.HasSufficientRecording() && (len(nodes) == 0 || weakest != evidence.Interval):
		a.Basis, a.Detail = Measured, "counted in a recording of "+text.Span(d.Recordings[0].Span())
	case len(nodes) == 0 && len(d.Recordings) > 0:
		a.Detail = text.Plural(len(d.Recordings[0].Calls), "command") + " is too small a sample"
	case len(nodes) == 0:
		a.Detail = "no source counts commands"
	case weakest == evidence.Untimed:
		a.Detail = "the output of a node lacks uptime_in_seconds or follows a reset of the statistics, " +
			"so its counters cannot be converted to rates"
	case d.hasNoCalls:
		a.Detail, a.Remedy = "no client commands to simulate in "+text.Span(seconds), collectBusy
	// An instantaneous rate covers no period, so there is no count of calls to judge it by.
	case weakest != evidence.Instant && calls < evidence.MinCalls, d.rate() < evidence.MinRate:
		a.Detail = fmt.Sprintf("idle, with %s client commands in %s", text.Digits(calls, 3), text.Span(seconds))
		a.Remedy = collectBusy
	case weakest == evidence.Instant:
		a.Basis, a.Detail = Estimated, "the rate at one moment, which may not be typical"
	case weakest == evidence.SinceStartup:
		a.Basis, a.Detail = Estimated,
			"the average over "+text.Span(seconds)+" since startup, which may be far below the peak"
	default:
		a.Basis, a.Detail = Measured, "from the nodes' counters over "+text.Span(seconds)
	}
	if a.Basis != Invented {
		d.qualifyLoad(&a)
	}
	return a.limitedBy(d.trafficGap())
}

// qualifyLoad lowers a, the assessment of a known load, if it is extrapolated to other nodes or may
// include calls from scripts.
func (d *Draft) qualifyLoad(a *Assessment) {
	qualify := func(applies bool, remedy, format string, args ...any) {
		if applies {
			a.Basis, a.Remedy = Estimated, remedy
			a.Detail += "; " + fmt.Sprintf(format, args...)
		}
	}
	nodes := len(d.MeasuredNodes())
	qualify(nodes < len(d.Nodes) && !d.HasSufficientRecording(), collectInfo,
		"extrapolated from %d of %d nodes, so reads on the others may be missing", nodes, len(d.Nodes))
	qualify(!d.CoversAllPrimaries(), collectMonitor, "recorded on only some primaries")
	_, ambiguous := d.WorstLoad(func(l *evidence.Load) float64 { return l.AmbiguousShare })
	qualify(ambiguous > evidence.MaterialShare, collectMonitor,
		"up to %s of the calls may come from scripts, but could be pipelined instead", text.Percent(ambiguous))
}

// countNodes returns the number of replicas or of primaries, and how many of them have counters.
func (d *Draft) countNodes(replicas bool) (all, withLoad int) {
	for _, n := range d.Nodes {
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
func (d *Draft) extrapolation(replicas bool) float64 {
	all, withLoad := d.countNodes(replicas)
	return float64(all) / float64(max(1, withLoad))
}

// extrapolatesReplicas reports whether replicas without counters are assumed to serve as
// many reads as the others.
func (d *Draft) extrapolatesReplicas() bool {
	return len(d.Recordings) == 0 && d.extrapolation(true) > 1 && d.replicaReadShare() > minReplicaShare
}

func (d *Draft) assessMix() Assessment {
	a := Assessment{Input: "commands", Remedy: "run redis-cli info all, which includes commandstats"}
	rates, calls := d.OfferedRates(), 0.0
	for _, n := range d.MeasuredNodes() {
		calls += (n.Load.Rate() + n.Load.Replicated().Calls) * n.Load.Seconds
	}
	var declared []string
	for _, name := range evidence.SortedByValue(rates) {
		if !evidence.IsBuiltIn(name) && !evidence.IsUnidentified(name) {
			declared = append(declared, strings.ToUpper(name))
		}
	}
	switch unlisted := (rates[evidence.UnknownRead] + rates[evidence.UnknownWrite]) / d.rate(); {
	case unlisted > 0.99:
		a.Detail = "INFO counts the calls but does not name them, and may include those of scripts and monitoring"
		if d.AnyLoad(func(l *evidence.Load) bool { return !l.Last.Has("keyspace_hits", "keyspace_misses") }) {
			a.Detail += ". Without keyspace_hits and keyspace_misses, reads are counted as writes"
		}
	case unlisted > 0.01:
		a.Basis, a.Detail = Estimated,
			"commandstats lacks "+text.Percent(unlisted)+" of the calls, and may be truncated"
	case !d.HasSufficientRecording() && (calls < evidence.MinCalls || d.hasNoCalls):
		a.Detail = fmt.Sprintf("the sources identify fewer than %d client commands", evidence.MinCalls)
	case len(declared) > 0:
		a.Basis, a.Remedy = Estimated, "check node.costs.custom_reads and custom_writes"
		a.Detail = "not built in, and declared as reads or writes by their names: " + evidence.AbbreviateList(declared)
	case !d.HasSufficientRecording() && d.AnyLoad(func(l *evidence.Load) bool { return l.Period != evidence.Interval }):
		a.Basis = Estimated
		a.Detail = "from totals since startup, so the mix may have changed, and commandstats may be truncated"
		a.Remedy = collectInfo
	default:
		a.Basis = Measured
		a.Detail = "every call is in the table of commands"
	}
	return a.limitedBy(d.trafficGap())
}

// OfferedRates returns the ops/s of each command in the workloads.
func (d *Draft) OfferedRates() map[string]float64 {
	all := map[string]float64{}
	for _, w := range d.Workloads {
		for name, rate := range w.Calls {
			all[name] += rate
		}
	}
	return all
}

// AssessCosts returns the evidence for the CPU costs.
func (d *Draft) AssessCosts() Assessment {
	a := Assessment{Input: "CPU costs", Basis: Estimated, Remedy: collectInfo}
	speed, benchmark := d.BenchmarkSpeed()
	fitted := "fitted to " + text.Plural(d.Costs.FittedNodes, "node")
	switch {
	case d.DescribeBusyWaiting() != "" && !d.CostsFitted && speed == 0:
		a.Basis, a.Detail, a.Remedy = Unknown, d.DescribeBusyWaiting(), measureActiveTime
	case !d.CostsFitted && speed > 0:
		a.Detail = benchmark
	case !d.CostsFitted && d.AnyLoad(func(l *evidence.Load) bool { return l.CPU > 0 }):
		a.Basis = Unknown
		a.Detail = "no node served enough clients to show what a request costs"
		a.Remedy = collectBusy
	case !d.CostsFitted:
		a.Basis, a.Detail = Unknown, cmp.Or(benchmark, "no source shows CPU time over a known period")
	case d.AnyLoad((*evidence.Load).IsMostlyUnexplained):
		a.Basis = Unknown
		a.Detail = "the commands explain less than half of a node's CPU time"
		a.Remedy = collectBusy
	case max(d.Costs.Commands[evidence.UnknownRead], d.Costs.Commands[evidence.UnknownWrite]) >= slowReadUsec &&
		d.AnyLoad((*evidence.Load).IsMostlyUnidentified):
		a.Basis = Unknown
		a.Detail = "the CPU time is too high for ordinary commands, and no source shows what else uses it"
	case d.AnyLoad(func(l *evidence.Load) bool { return l.WallTimeRatio > MaxWallTimeRatio }):
		a.Detail = fitted + " whose execution times are inflated"
		a.Remedy = "import cpu.stat and cpu.max, and check for other load on the machines"
	case d.AnyLoad(func(l *evidence.Load) bool { return l.IOThreads.BusyWaiting }):
		a.Detail = fitted + ", but with I/O threads, busy waiting counts as CPU time"
		a.Remedy = measureActiveTime
	case d.offloadsIO() && !d.AnyLoad(func(l *evidence.Load) bool { return l.IOThreads.InUse }):
		a.Detail = fitted + " whose I/O threads were idle, so the scenario understates what they add"
		a.Remedy = collectBusy
	case d.AnyLoad(func(l *evidence.Load) bool { return l.CPU > 0 && !l.Last.HasMainThreadCPU() }):
		a.Detail = fitted + ", from CPU time that includes background threads"
		a.Remedy = "import a server with Redis 6.2 or later, which reports the main thread separately"
	case d.AnyLoad(func(l *evidence.Load) bool { return l.Period != evidence.Interval }):
		a.Detail = fitted + ", from totals since startup"
	default:
		a.Basis, a.Detail = Measured, fitted
	}
	if d.CostsFitted && d.AnyLoad(func(l *evidence.Load) bool { return l.IOThreads.IsActiveTime }) {
		a.Detail += "; CPU is the main thread's active time, without busy waiting"
	}
	return a.limitedBy(d.trafficGap()).limitedBy(d.costGap())
}

// MaxWallTimeRatio is how far execution time may exceed CPU time before the report says so.
const MaxWallTimeRatio = 1.2

// omissions describes the measured work that the scenario leaves out, if it matters.
func (d *Draft) omissions() (all []string) {
	entries := d.Ledger()
	total := evidence.ClientTotal(entries)
	var names []string
	var left evidence.Calls
	for _, entry := range entries {
		if entry.IsLeftOut() {
			left = left.Plus(entry.Calls)
			if entry.Significance(total) >= evidence.MaterialShare/10 {
				names = append(names, evidence.FormatCommand(entry.Name))
			}
		}
	}
	// Execution time is a small part of the CPU time, so use the latter if it is known.
	perNode := 1 / float64(max(1, len(d.MeasuredNodes())))
	matters := !d.CostsFitted && d.AnyLoad(func(l *evidence.Load) bool {
		return l.Share(left.ScaledBy(perNode), total.ScaledBy(perNode)) > evidence.MaterialShare
	})
	unexplained := 0.0
	for _, n := range d.MeasuredNodes() {
		if l := n.Load; l.CPU >= evidence.MinCPU {
			matters = matters || l.LeftOutCPU > evidence.MaterialShare*l.CPU
			unexplained = max(unexplained, l.UnexplainedCPU/l.CPU)
		}
	}
	if matters {
		share := text.Percent(left.Calls/total.Calls) + " of the calls"
		if usec := evidence.MeasuredUsec(entries); usec > 0 {
			share += " and " + text.Percent(left.Usec/usec) + " of the execution time"
		}
		all = append(all,
			"the scenario leaves out "+strings.TrimSuffix(share+" ("+evidence.AbbreviateList(names)+")", " ()"))
	}
	if unexplained > evidence.MaterialShare {
		line := "the scenario leaves out up to " + text.Percent(unexplained) +
			" of a node's CPU time, which no command explains"
		if d.AnyLoad(func(l *evidence.Load) bool { return l.Unidentified() > 0 }) {
			line += " at an ordinary cost. Commandstats would show whether slow commands such as KEYS use it"
		}
		all = append(all, line)
	}
	return all
}
