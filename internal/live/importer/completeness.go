package importer

import (
	"slices"

	"hotslot/internal/live/evidence"
	"hotslot/internal/text"
)

// Truncated output usually still parses, so a value is marked as measured only if its sources are
// known to be complete: all slots have an owner, a second source confirms the replica count, every
// node has counters, and those counters add up.

// A gap is a reason to doubt that the sources are complete. The zero value means that there
// is none.
type gap struct{ detail, remedy string }

// limitedBy returns a, downgraded from measured to estimated if g is nonzero.
func (a Assessment) limitedBy(g gap) Assessment {
	if a.Basis == Measured && g.detail != "" {
		a.Basis = Estimated
		a.Detail += ", but " + g.detail
		a.Remedy = g.remedy
	}
	return a
}

// assessReplicas returns the evidence for the number of replicas of each primary.
func (d *Draft) assessReplicas() Assessment {
	a := Assessment{Input: "replicas", Basis: Estimated, Remedy: "run redis-cli info replication on each primary"}
	replicas, _ := d.countNodes(true)
	count := text.Plural(replicas, "replica")
	switch source := d.replicaCountSource(); {
	case source != "":
		a.Basis = Measured
		a.Detail = count + " according to " + source
	case d.HasTopology():
		a.Detail = count + " in the list of nodes, but no other source confirms that the list is complete"
		a.Remedy = "run redis-cli cluster info"
	case replicas > 0:
		a.Detail = "at least " + count + ", but no source counts them all"
	default:
		a.Basis, a.Detail = Unknown, "no source counts them, so none are assumed"
	}
	if d.topology.Basis != Measured {
		return a.limitedBy(gap{"the topology is uncertain", d.topology.Remedy})
	}
	return a
}

// replicaCountSource returns the source that states how many replicas there are, or "" if
// none does or the nodes disagree with it.
func (d *Draft) replicaCountSource() string {
	counts, confirmed := d.ReplicaCounts(), 0
	for i, p := range d.Primaries() {
		connected, known := p.Latest().Numbers["connected_slaves"]
		if known && connected == float64(counts[i]) && p.Fields["role"] != "" {
			confirmed++
		}
	}
	listed := len(d.Nodes) +
		len(slices.DeleteFunc(slices.Clone(d.FailedNodes),
			func(n *evidence.Node) bool { return slices.Contains(d.Nodes, n) }))
	switch {
	case confirmed == len(counts):
		return "INFO"
	case d.Layout.Counted && slices.Equal(counts, d.Layout.Replicas):
		return d.Layout.Source
	case d.HasTopology() && slices.Contains(d.Readings("cluster_known_nodes"), float64(listed)):
		return "the list of nodes and CLUSTER INFO"
	}
	return ""
}

// nodeGap returns the reason why the sources may miss a node that serves clients.
func (d *Draft) nodeGap() gap {
	if d.topology.Basis != Measured {
		return gap{"the topology is uncertain", d.topology.Remedy}
	}
	if d.replicas.Basis != Measured {
		return gap{"there may be other replicas that serve reads", d.replicas.Remedy}
	}
	recorded := d.HasSufficientRecording() && d.CoversAllPrimaries()
	for _, n := range d.Nodes {
		switch {
		case n.Load != nil && (n.Load.Period == evidence.Interval || !recorded):
		case !n.Replica && (recorded || n.SlotCount() == 0):
		case !slices.ContainsFunc(d.Recordings, func(t *evidence.Recording) bool {
			return t.Node == n && t.IsSufficient()
		}):
			return gap{"no source shows the current load of " + d.Label(n), collectInfo}
		}
	}
	return gap{}
}

// trafficGap returns the reason why the sources may miss or misattribute some of the calls.
func (d *Draft) trafficGap() gap {
	if g := d.nodeGap(); g.detail != "" {
		return g
	}
	for _, n := range d.MeasuredNodes() {
		switch l := n.Load; {
		case l.Period != evidence.Interval: // a recording is used instead, or the figure is an estimate already
		case !l.ListsAll:
			return gap{"commandstats of " + d.Label(n) +
				" does not add up to total_commands_processed, or one of them is missing",
				"save the whole output of redis-cli info all"}
		case l.AmbiguousShare > 0 && (!l.CountsReads || l.AmbiguousShare > evidence.MaterialShare):
			return gap{"it is unclear which calls come from scripts", collectMonitor}
		}
	}
	return gap{}
}

// costGap returns the reason why the counters may not show the costs on every node.
func (d *Draft) costGap() gap {
	for _, n := range d.MeasuredNodes() {
		l, missing := n.Load, ""
		switch {
		case l.CPU == 0 || !l.Last.HasSystemCPU():
			missing = "the CPU time"
		case !l.CountsReads:
			missing = "the number of socket reads"
		case slices.ContainsFunc(l.Entries(), func(c evidence.LedgerEntry) bool {
			return c.Usec == 0 && c.Calls.Calls*l.Seconds >= evidence.MinCalls
		}):
			missing = "the execution time of a command"
		default:
			continue
		}
		return gap{missing + " is missing for " + d.Label(n), collectInfo}
	}
	return gap{}
}
