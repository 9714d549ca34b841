package importer

import (
	"cmp"
	"fmt"
	"slices"

	"hotslot/internal/live/evidence"
	"hotslot/internal/text"
	"hotslot/result"
)

// The parsers are lenient, so they can misread unusual input. Most facts have two sources, and the
// checks in this file detect such errors by comparing them.

// isFarFrom reports whether one of a and b is more than twice the other.
func isFarFrom(a, b float64) bool { return a > 2*b || b > 2*a }

// findConflicts describes facts on which the sources contradict each other.
func (d *Draft) findConflicts() (all []string) {
	forCluster, against := d.ClusterSigns()
	if forCluster != "" && against != "" {
		all = append(all, forCluster+", but "+against)
	}
	if forCluster == "" && against != "" && len(d.Primaries()) > 1 {
		all = append(all, "there are several primaries, but "+against+". Import the servers one at a time, "+
			`or set cluster.kind = "client-sharded" if clients divide the keys among them`)
	}
	if l := &d.Layout; l.Counted && l.Replicas[0]+1 != len(d.Nodes) {
		all = append(all,
			fmt.Sprintf("%s shows %d nodes, but other sources show %d", l.Source, l.Replicas[0]+1, len(d.Nodes)))
	}
	var versions []string
	for _, n := range d.Nodes {
		if product, number := n.Version(); number != "" {
			versions = append(versions, text.Capitalize(product)+" "+number)
		}
	}
	if distinct := slices.Compact(slices.Sorted(slices.Values(versions))); len(distinct) > 1 {
		all = append(all, "the nodes run different versions: "+evidence.AbbreviateList(distinct)+
			". The scenario is based on "+
			versions[0])
	}
	for _, n := range d.Nodes {
		if n.Server == nil {
			continue
		}
		if conflict := cmp.Or(d.roleConflict(n), d.replicationConflict(n)); conflict != "" {
			return append(all, conflict) // one node is enough to show the problem
		}
	}
	return all
}

// roleConflict compares the role in n's INFO with its role in the list of nodes. Like the
// checks below, it returns "" if they agree.
func (d *Draft) roleConflict(n *evidence.Node) string {
	switch replica, known := n.IsReplica(); {
	case n.ChangedRole():
		return d.Label(n) + " changed its role between samples, so its counters mix client and replicated writes"
	case known && replica != n.Replica:
		return fmt.Sprintf("INFO shows %s as a %s, but the list of nodes shows a %s. The scenario follows the list, "+
			"so it may misplace the writes",
			d.Label(n), evidence.RoleName(replica), evidence.RoleName(n.Replica))
	}
	return ""
}

// replicationConflict compares what n reports about replication with its shard.
func (d *Draft) replicationConflict(n *evidence.Node) string {
	connected, known := n.Latest().Numbers["connected_slaves"]
	i := slices.Index(d.Primaries(), n)
	if known && i >= 0 && int(min(connected, evidence.MaxReplicas)) != d.ReplicaCounts()[i] {
		return fmt.Sprintf("INFO of %s shows %s, but other sources show %d",
			d.Label(n), text.Plural(int64(connected), "connected replica"), d.ReplicaCounts()[i])
	}
	if p := d.NodeByID(n.PrimaryID); p != nil && p.Server != nil && n.Fields["master_link_status"] != "down" &&
		evidence.Differ(n.Fields["master_replid"], p.Fields["master_replid"]) {
		return fmt.Sprintf("the scenario makes %s a replica of %s, but INFO shows that it follows another primary",
			d.Label(n), d.Label(p))
	}
	return ""
}

// CompareTraffic adds to d.Differences if sim, a run of the draft, has errors, or if a node's network
// traffic is large and off by more than a factor of two. d.Fit must be from the same run.
func (d *Draft) CompareTraffic(sim *result.Strategy) {
	const maxErrorRate, minBytes = 0.001, 5e6
	if sim.Errors.Rate > maxErrorRate {
		d.addDifference("%s of the simulated operations fail", text.Percent(sim.Errors.Rate))
	}
	for i, fit := range d.Fit {
		l := d.Nodes[i].Load
		at := slices.IndexFunc(sim.Nodes, func(n result.Node) bool { return n.ID == fit.Node })
		if at < 0 || fit.Ops == 0 || l.BytesOut == 0 || l.WasMonitored() {
			continue
		}
		measured := l.BytesIn + l.RateOf("total_net_output_bytes")
		simulated := sim.Nodes[at].BytesIn + sim.Nodes[at].BytesOut
		if max(measured, simulated) > minBytes && isFarFrom(measured, simulated) {
			d.addDifference("the real %s transferred %s/s, but the scenario has %s/s",
				fit.Address, text.Bytes.Short(measured), text.Bytes.Short(simulated))
			return // one node is enough to show the problem
		}
	}
}

func (d *Draft) addDifference(format string, args ...any) {
	d.Differences = append(d.Differences, fmt.Sprintf(format, args...))
}
