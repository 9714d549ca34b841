package importer

import (
	"slices"

	"hotslot/reports/text"
)

// Truncated output usually still parses, so a value is marked as measured only if its sources are
// known to be complete: all slots have an owner, a second source confirms the replica count, every
// node has counters, and those counters add up.

// A gap is a reason to doubt that the sources are complete. The zero value means that there
// is none.
type gap struct{ detail, remedy string }

// limitedBy returns a, downgraded from measured to estimated if g is nonzero.
func (a assessment) limitedBy(g gap) assessment {
	if a.basis == measured && g.detail != "" {
		a.basis = estimated
		a.detail = a.detail + ", but " + g.detail
		a.remedy = g.remedy
	}
	return a
}

// assessReplicas returns the evidence for the number of replicas of each primary.
func (d *Draft) assessReplicas() assessment {
	e := d.Evidence
	a := assessment{figure: "replicas", basis: estimated, remedy: "run redis-cli info replication on each primary"}
	replicas, _ := e.countNodes(true)
	count := text.Plural(replicas, "replica")
	switch source := e.replicaCountSource(); {
	case source != "":
		a.basis = measured
		a.detail = count + " according to " + source
		a.remedy = ""
	case e.hasTopology():
		a.detail = count + " in the list of nodes, but no other source confirms that the list is complete"
		a.remedy = "run redis-cli cluster info"
	case replicas > 0:
		a.detail = "at least " + count + ", but no source counts them all"
	case slices.ContainsFunc(e.ledger(), func(entry ledgerEntry) bool { return entry.name == "replconf" }):
		a.basis, a.detail = unknown, "none are assumed, although calls of REPLCONF show that there has been replication"
	default:
		a.basis, a.detail = unknown, "no source counts them, so none are assumed"
	}
	if d.topology.basis != measured {
		return a.limitedBy(gap{"the topology is uncertain", d.topology.remedy})
	}
	return a
}

// replicaCountSource returns the source that states how many replicas there are, or "" if
// none does or the nodes disagree with it.
func (e *Evidence) replicaCountSource() string {
	counts, confirmed := e.replicaCounts(), 0
	for i, p := range e.Primaries() {
		connected, known := p.latest().Numbers["connected_slaves"]
		if known && connected == float64(counts[i]) && p.Fields["role"] != "" {
			confirmed++
		}
	}
	listed := len(e.Nodes) +
		len(slices.DeleteFunc(slices.Clone(e.failed), func(n *Node) bool { return slices.Contains(e.Nodes, n) }))
	sorted := func(counts []int) []int { return slices.Sorted(slices.Values(counts)) }
	switch {
	case confirmed == len(counts):
		return "INFO"
	case e.layout.counted && slices.Equal(sorted(counts), sorted(e.layout.replicas)):
		return e.layout.source
	case e.hasTopology() &&
		slices.ContainsFunc(e.infos,
			func(i *infoReply) bool { return i.sample.Numbers["cluster_known_nodes"] == float64(listed) }):
		return "the list of nodes and CLUSTER INFO"
	}
	return ""
}

// nodeGap returns the reason why the sources may miss a node that serves clients.
func (d *Draft) nodeGap() gap {
	e := d.Evidence
	if d.topology.basis != measured {
		return gap{"the topology is uncertain", d.topology.remedy}
	}
	if d.replicas.basis != measured {
		return gap{"there may be other replicas that serve reads", d.replicas.remedy}
	}
	recorded := e.hasSufficientRecording() && e.CoversAllPrimaries()
	for _, n := range e.Nodes {
		switch {
		case n.Load != nil && (n.Load.period == interval || !recorded):
		case !n.Replica && (recorded || n.slotCount() == 0):
		case !slices.ContainsFunc(e.Recordings, func(t *Recording) bool { return t.node == n && t.isSufficient() }):
			return gap{"no source shows the current load of " + d.label(n), collectInfo}
		}
	}
	return gap{}
}

// trafficGap returns the reason why the sources may miss or misattribute some of the calls.
func (d *Draft) trafficGap() gap {
	if g := d.nodeGap(); g.detail != "" {
		return g
	}
	e := d.Evidence
	for _, n := range e.measuredNodes() {
		switch l := n.Load; {
		case l.period != interval: // a recording is used instead, or the figure is an estimate already
		case n.name != "" && !e.hasBothCommandMetrics(n.name):
			return gap{"CloudWatch shows only the reads or only the writes of " + d.label(n),
				"query both GetTypeCmds and SetTypeCmds"}
		case n.name == "" && !l.listsAll:
			return gap{"commandstats of " + d.label(n) +
				" does not add up to total_commands_processed, or one of them is missing",
				"save the whole output of redis-cli info all"}
		case l.ambiguousShare > 0 && (!l.countsReads || l.ambiguousShare > materialShare):
			return gap{"it is unclear which calls come from scripts", collectMonitor}
		}
	}
	return gap{}
}

// costGap returns the reason why the counters may not show the costs on every node.
func (d *Draft) costGap() gap {
	for _, n := range d.Evidence.measuredNodes() {
		l, missing := n.Load, ""
		switch {
		case l.CPU == 0 || !l.last.hasSystemCPU():
			missing = "the CPU time"
		case !l.countsReads:
			missing = "the number of socket reads"
		case slices.ContainsFunc(l.entries(), func(c ledgerEntry) bool {
			return c.Usec == 0 && c.Calls.Calls*l.Seconds >= minCalls
		}):
			missing = "the execution time of a command"
		default:
			continue
		}
		return gap{missing + " is missing for " + d.label(n), collectInfo}
	}
	return gap{}
}
