package importer

import (
	"fmt"
	"slices"

	"hotslot/internal/scenario"
	"hotslot/reports/text"
)

// The parsers are lenient, so they can misread unusual input. Most facts have two sources, and the
// checks in this file detect such errors by comparing them.

// isFarFrom reports whether one of a and b is more than twice the other.
func isFarFrom(a, b float64) bool { return a > 2*b || b > 2*a }

// clusterSigns returns the strongest sign that the deployment is a Redis Cluster, and the
// strongest that it is not. Each is "" if there is none.
func (e *Evidence) clusterSigns() (forCluster, against string) {
	add := func(sign *string, present bool, description string) {
		if present && *sign == "" {
			*sign = description
		}
	}
	anyNode := func(property func(*Node) bool) bool { return slices.ContainsFunc(e.Nodes, property) }
	l, enabled := &e.layout, e.Config["cluster-enabled"]
	add(&forCluster, e.hasTopology(), "a source lists the nodes of a cluster")
	add(&forCluster, anyNode(func(n *Node) bool { return n.mode() == "cluster" }), "INFO shows cluster mode")
	add(&forCluster, l.source != "" && l.sentinels == 0 && !l.standalone, l.source+" shows a cluster")
	add(&forCluster, slices.Contains(enabled, "yes"), "cluster-enabled is on")

	add(&against, l.sentinels > 0, "Sentinel monitors the primary")
	add(&against, anyNode(func(n *Node) bool { return n.mode() == "standalone" }), "INFO shows standalone mode")
	add(&against, l.standalone, l.source+" shows that cluster mode is off")
	add(&against, slices.Contains(enabled, "no"), "cluster-enabled is off")
	add(&against, e.hasReplicaOf, "redis.conf sets replicaof")
	add(&against, e.usesDatabases && !anyNode(func(n *Node) bool {
		product, number := n.version()
		return product == "valkey" && !isNewer("9", number) // its clusters have several databases
	}), "a database other than 0 is in use")
	return forCluster, against
}

// findConflicts describes facts on which the sources contradict each other.
func (d *Draft) findConflicts() (all []string) {
	e := d.Evidence
	if forCluster, against := e.clusterSigns(); forCluster != "" && against != "" {
		all = append(all, forCluster+", but "+against)
	}
	var versions []string
	for _, n := range e.Nodes {
		if product, number := n.version(); number != "" {
			versions = append(versions, text.Capitalize(product)+" "+number)
		}
	}
	if distinct := slices.Compact(slices.Sorted(slices.Values(versions))); len(distinct) > 1 {
		all = append(all, "the nodes run different versions: "+abbreviateList(distinct)+". The scenario is based on "+
			versions[0])
	}
	for _, check := range []func(*Node) string{
		d.roleConflict, d.replicationConflict, d.sizeConflict, d.counterConflict,
	} {
		for _, n := range e.Nodes {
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
func (d *Draft) roleConflict(n *Node) string {
	switch replica, known := n.isReplica(); {
	case n.changedRole:
		return d.label(n) + " changed its role between samples, so its counters mix client and replicated writes"
	case known && replica != n.Replica:
		return fmt.Sprintf("INFO shows %s as a %s, but the list of nodes shows a %s. The scenario follows the list, "+
			"so it may misplace the writes",
			d.label(n), roleName(replica), roleName(n.Replica))
	}
	return ""
}

// replicationConflict compares what n reports about replication with its shard.
func (d *Draft) replicationConflict(n *Node) string {
	e := d.Evidence
	if !n.Replica {
		count := len(slices.DeleteFunc(slices.Clone(e.Nodes), func(o *Node) bool {
			return !o.Replica || o.PrimaryID != n.ID
		}))
		connected, known := n.latest().Numbers["connected_slaves"]
		if known && min(connected, maxReplicas) != min(float64(count), maxReplicas) {
			return fmt.Sprintf("INFO of %s shows %s, but other sources show %d",
				d.label(n), text.Plural(int64(connected), "connected replica"), count)
		}
		return ""
	}
	p := e.byID(n.PrimaryID)
	if p == nil {
		return ""
	}
	named := slices.IndexFunc(e.Nodes, func(o *Node) bool { return o.Address() == n.primaryAddress() })
	otherAddress := named >= 0 && e.Nodes[named].Address() != p.Address() && e.hasTopology()
	otherHistory := p.Server != nil && n.Fields["master_link_status"] != "down" &&
		differ(n.Fields["master_replid"], p.Fields["master_replid"])
	if otherAddress || otherHistory {
		return fmt.Sprintf("the scenario makes %s a replica of %s, but INFO shows that it follows another primary",
			d.label(n), d.label(p))
	}
	return ""
}

// sizeConflict compares the number of primaries in n's CLUSTER INFO with the other sources.
func (d *Draft) sizeConflict(n *Node) string {
	serving := len(slices.DeleteFunc(d.Evidence.Primaries(), func(p *Node) bool { return p.slotCount() == 0 }))
	if size := n.latest().Numbers["cluster_size"]; size > 0 && size != float64(serving) {
		return fmt.Sprintf("CLUSTER INFO shows %s with slots, but other sources show %d",
			text.Plural(int64(size), "primary"), serving)
	}
	return ""
}

// counterConflict compares the two ways in which INFO counts commands.
func (d *Draft) counterConflict(n *Node) string {
	if n.Load == nil || n.Load.processed == 0 {
		return ""
	}
	l := n.Load
	listed := l.Rate() + l.total(func(treatment) bool { return true }).Calls
	if listed > 2*l.processed && listed*l.Seconds > minCalls {
		return fmt.Sprintf("commandstats of %s counts %s times as many calls as total_commands_processed, "+
			"so they may be from different servers or times",
			d.label(n), text.Digits(listed/l.processed, 2))
	}
	return ""
}

// findDifferences loads the scenario as it is written, and describes where it departs
// from the sources. [Draft.Calibrate] compares the results of a run.
func (d *Draft) findDifferences() []string {
	s, err := d.parse(maxStoredKeys)
	if err != nil {
		return nil // Calibrate reports it
	}
	loaded := &s.Strategies[0].Settings
	return slices.Concat(d.topologyDifferences(&loaded.Cluster), d.dataDifferences(loaded))
}

func (d *Draft) topologyDifferences(c *scenario.Cluster) (all []string) {
	e, l := d.Evidence, &d.Evidence.layout
	if forCluster, against := e.clusterSigns(); c.HasSlots() && forCluster == "" && against != "" {
		all = append(all, "the scenario is one cluster, but "+against+". Import the servers one at a time, "+
			`or set cluster.kind = "client-sharded" if clients divide the keys among them`)
	}
	if l.others {
		line := "Sentinel monitors several primaries, but the scenario has only the first"
		if !d.Options.Anonymous {
			line += ", " + excerpt(l.monitored)
		}
		all = append(all, line)
	}
	nodes, shown := c.Primaries, len(l.replicas)
	for i := range c.Primaries {
		nodes += c.Replicas.Of(i)
	}
	for _, replicas := range l.replicas {
		shown += replicas
	}
	switch {
	case nodes != len(e.Nodes):
		all = append(all, fmt.Sprintf("the scenario has %s, but the sources show %d",
			text.Plural(nodes, "node"), len(e.Nodes)))
	case l.source != "" && nodes != shown:
		all = append(all, fmt.Sprintf("the scenario has %s, but %s shows %d",
			text.Plural(nodes, "node"), l.source, shown))
	}
	return all
}

func (d *Draft) dataDifferences(s *scenario.Settings) (all []string) {
	const keyOverhead = 100 // bytes; enough to compare within a factor of two
	e := d.Evidence
	keys := 0.0
	bytes := float64(s.Node.ExtraData * int64(s.Cluster.Primaries))
	for _, w := range s.Workloads {
		w.Sample = 0 // count all keys, including those that a sample stands for
		count := float64(w.StoredKeys())
		keys, bytes = keys+count, bytes+float64(count*float64(w.StoredBytes()+keyOverhead))
	}
	if count, _ := e.keyspaceSize(); count > 0 && isFarFrom(keys, float64(count)) {
		all = append(all, fmt.Sprintf("the scenario has %s, but the sources show %s",
			text.Plural(int64(keys), "key"), text.Integer(float64(count))))
	}
	used, shards := 0.0, 0.0
	for _, p := range e.Primaries() {
		if memory := e.shardSample(p).Numbers["used_memory"]; memory > 0 {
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
	for _, n := range e.measuredNodes() {
		if l := n.Load; l.last.has("keyspace_hits", "keyspace_misses") {
			hits, misses = hits+l.hits, misses+l.misses
		}
	}
	if misses > max(hits, minRate) && !d.isLoadGuessed() {
		line := "the scenario starts with all its keys present, but only " + text.Percent(hits/(hits+misses)) +
			" of the real lookups hit"
		if slices.ContainsFunc(d.Workloads, func(w Workload) bool { return w.sizeOrigin == sizeFromOutput }) {
			line += ". A value_size from output bytes is the mean reply, so the real values are larger"
		}
		all = append(all, line)
	}
	return all
}
