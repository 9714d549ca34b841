package importer

import (
	"fmt"
	"slices"

	"hotslot/internal/importer/evidence"
	"hotslot/internal/scenario"
	"hotslot/reports/text"
)

// The parsers are lenient, so they can misread unusual input. Most facts have two sources, and the
// checks in this file detect such errors by comparing them.

// isFarFrom reports whether one of a and b is more than twice the other.
func isFarFrom(a, b float64) bool { return a > 2*b || b > 2*a }

// findConflicts describes facts on which the sources contradict each other.
func (d *Draft) findConflicts() (all []string) {
	if forCluster, against := d.ClusterSigns(); forCluster != "" && against != "" {
		all = append(all, forCluster+", but "+against)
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
	for _, check := range []func(*evidence.Node) string{
		d.roleConflict, d.replicationConflict, d.sizeConflict, d.counterConflict,
	} {
		for _, n := range d.Nodes {
			if n.Server == nil {
				continue
			}
			if conflict := check(n); conflict != "" {
				all = append(all, conflict)
				break // one node is enough to show the problem
			}
		}
	}
	return all
}

// roleConflict compares the role in n's INFO with its role in the list of nodes. Like the
// checks below, it returns "" if they agree.
func (d *Draft) roleConflict(n *evidence.Node) string {
	switch replica, known := n.IsReplica(); {
	case n.ChangedRole:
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
	if !n.Replica {
		count := len(slices.DeleteFunc(slices.Clone(d.Nodes), func(o *evidence.Node) bool {
			return !o.Replica || o.PrimaryID != n.ID
		}))
		connected, known := n.Latest().Numbers["connected_slaves"]
		if known && min(connected, evidence.MaxReplicas) != min(float64(count), evidence.MaxReplicas) {
			return fmt.Sprintf("INFO of %s shows %s, but other sources show %d",
				d.Label(n), text.Plural(int64(connected), "connected replica"), count)
		}
		return ""
	}
	p := d.NodeByID(n.PrimaryID)
	if p == nil {
		return ""
	}
	named := slices.IndexFunc(d.Nodes, func(o *evidence.Node) bool { return o.Address() == n.PrimaryAddress() })
	otherAddress := named >= 0 && d.Nodes[named].Address() != p.Address() && d.HasTopology()
	otherHistory := p.Server != nil && n.Fields["master_link_status"] != "down" &&
		evidence.Differ(n.Fields["master_replid"], p.Fields["master_replid"])
	if otherAddress || otherHistory {
		return fmt.Sprintf("the scenario makes %s a replica of %s, but INFO shows that it follows another primary",
			d.Label(n), d.Label(p))
	}
	return ""
}

// sizeConflict compares the number of primaries in n's CLUSTER INFO with the other sources.
func (d *Draft) sizeConflict(n *evidence.Node) string {
	serving := len(slices.DeleteFunc(d.Primaries(), func(p *evidence.Node) bool { return p.SlotCount() == 0 }))
	if size := n.Latest().Numbers["cluster_size"]; size > 0 && size != float64(serving) {
		return fmt.Sprintf("CLUSTER INFO shows %s with slots, but other sources show %d",
			text.Plural(int64(size), "primary"), serving)
	}
	return ""
}

// counterConflict compares the two ways in which INFO counts commands.
func (d *Draft) counterConflict(n *evidence.Node) string {
	if n.Load == nil || n.Load.Processed == 0 {
		return ""
	}
	l := n.Load
	listed := l.Rate() + l.Total(func(evidence.Treatment) bool { return true }).Calls
	if listed > 2*l.Processed && listed*l.Seconds > evidence.MinCalls {
		return fmt.Sprintf("commandstats of %s counts %s times as many calls as total_commands_processed, "+
			"so they may be from different servers or times",
			d.Label(n), text.Digits(listed/l.Processed, 2))
	}
	return ""
}

// FindDifferences loads the scenario as it is written, and sets d.Differences to where it departs
// from the sources. Call it again after changing the draft.
func (d *Draft) FindDifferences() {
	s, err := d.Scenario(maxStoredKeys)
	if err != nil {
		d.Differences = nil // calibration reports the error
		return
	}
	loaded := &s.Strategies[0].Settings
	d.Differences = slices.Concat(d.topologyDifferences(&loaded.Cluster), d.dataDifferences(loaded))
}

func (d *Draft) topologyDifferences(c *scenario.Cluster) (all []string) {
	l := &d.Layout
	if forCluster, against := d.ClusterSigns(); c.HasSlots() && forCluster == "" && against != "" {
		all = append(all, "the scenario is one cluster, but "+against+". Import the servers one at a time, "+
			`or set cluster.kind = "client-sharded" if clients divide the keys among them`)
	}
	if l.Others {
		line := "Sentinel monitors several primaries, but the scenario has only the first"
		if !d.Options.Anonymous {
			line += ", " + evidence.Excerpt(l.Monitored)
		}
		all = append(all, line)
	}
	nodes, shown := c.Primaries, len(l.Replicas)
	for i := range c.Primaries {
		nodes += c.Replicas.Of(i)
	}
	for _, replicas := range l.Replicas {
		shown += replicas
	}
	switch {
	case nodes != len(d.Nodes):
		all = append(all, fmt.Sprintf("the scenario has %s, but the sources show %d",
			text.Plural(nodes, "node"), len(d.Nodes)))
	case l.Source != "" && nodes != shown:
		all = append(all, fmt.Sprintf("the scenario has %s, but %s shows %d",
			text.Plural(nodes, "node"), l.Source, shown))
	}
	return all
}

func (d *Draft) dataDifferences(s *scenario.Settings) (all []string) {
	const keyOverhead = 100 // bytes; enough to compare within a factor of two
	keys := 0.0
	bytes := float64(s.Node.ExtraData * int64(s.Cluster.Primaries))
	for _, w := range s.Workloads {
		w.Sample = 0 // count all keys, including those that a sample stands for
		count := float64(w.StoredKeys())
		keys, bytes = keys+count, bytes+float64(count*float64(w.StoredBytes()+keyOverhead))
	}
	if count, _ := d.keyspaceSize(); count > 0 && isFarFrom(keys, float64(count)) {
		all = append(all, fmt.Sprintf("the scenario has %s, but the sources show %s",
			text.Plural(int64(keys), "key"), text.Integer(float64(count))))
	}
	used, shards := 0.0, 0.0
	for _, p := range d.Primaries() {
		if memory := d.ShardSample(p).Numbers["used_memory"]; memory > 0 {
			used, shards = used+memory, shards+1
		}
	}
	mean, simulated := used/max(1, shards), bytes/float64(s.Cluster.Primaries)
	if mean > 0 && max(mean, simulated) >= significantBytes && isFarFrom(mean, simulated) {
		all = append(all, fmt.Sprintf("the scenario stores about %s per primary, but the real ones use %s, "+
			"which affects forks, full syncs and resharding",
			text.Bytes.Short(simulated), text.Bytes.Short(mean)))
	}
	hits, misses := 0.0, 0.0
	for _, n := range d.MeasuredNodes() {
		if l := n.Load; l.Last.Has("keyspace_hits", "keyspace_misses") {
			hits, misses = hits+l.Hits, misses+l.Misses
		}
	}
	if misses > max(hits, evidence.MinRate) && !d.IsLoadGuessed() {
		line := "the scenario starts with all its keys present, but only " + text.Percent(hits/(hits+misses)) +
			" of the real lookups hit"
		if slices.ContainsFunc(d.Workloads, func(w Workload) bool { return w.sizeOrigin == sizeFromOutput }) {
			line += ". A value_size from output bytes is the mean reply, so the real values are larger"
		}
		all = append(all, line)
	}
	return all
}
