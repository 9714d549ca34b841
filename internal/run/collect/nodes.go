package collect

import (
	"time"

	"hotslot/sim"
	"hotslot/sim/cluster"
	"hotslot/sim/network"
	"hotslot/sim/serverstats"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// nodeStats computes per-node measurements from the nodes' usage counters. Its
// methods identify a node by its index in cl.Nodes.
type nodeStats struct {
	cl      *cluster.Cluster
	window  sim.Window       // that the counters cover
	weights *network.Weights // for the traffic in that window
}

// newNodeStats returns the measurements of the nodes in the same window as those of the clients.
func newNodeStats(cs *clientStats) *nodeStats {
	return &nodeStats{cs.cl, cs.window, cs.longTermWeights(cs.window)}
}

// seconds returns the length of the window.
func (ns *nodeStats) seconds() float64 { return ns.window.Length().Seconds() }

// counters returns the counters of node i in the window.
func (ns *nodeStats) counters(i int) *serverstats.Counters { return ns.usage(i).Windows.In(ns.window) }

// usage returns all that was recorded about node i, whatever the window.
func (ns *nodeStats) usage(i int) *serverstats.Usage { return ns.cl.Nodes[i].Usage() }

// utilization returns the main-thread utilization of node i, from 0 to 1.
func (ns *nodeStats) utilization(i int) float64 {
	return ns.counters(i).Busy.Seconds() / ns.seconds()
}

// downtime returns the periods in which node i is dead. The result is not nil.
func (ns *nodeStats) downtime(i int) Window {
	down, isDown := Window{}, false
	for _, e := range ns.cl.Timeline.Events {
		switch {
		case int(e.Node) != i:
		case !isDown && (e.Kind == wire.EventKill || e.Kind == wire.EventHostCrash):
			isDown = true
			down = append(down, Interval{e.At, sim.Never})
		case isDown && e.Kind == wire.EventRestart:
			isDown = false
			down[len(down)-1].To = e.At
		}
	}
	return down
}

// downShare returns the share of the window in which node i is dead, from 0 to 1.
func (ns *nodeStats) downShare(i int) float64 {
	var down time.Duration
	for _, in := range ns.downtime(i) {
		down += ns.window.Overlap(in.From, in.To)
	}
	return ratio(down.Seconds(), ns.seconds())
}

// nicUtilization returns the utilization of node i's NIC in the busier direction.
func (ns *nodeStats) nicUtilization(i int) float64 {
	out, in := ns.cl.Net.Hosts.BusyTimeIn(ns.window, ns.cl.Nodes[i].ID())
	return max(out, in).Seconds() / ns.seconds()
}

// bytesOut returns the number of bytes that node i sent. With limited bandwidth, this can
// differ from the number that it wrote to its sockets.
func (ns *nodeStats) bytesOut(i int) float64 {
	bandwidth := ns.cl.Config.Network.NodeBandwidth
	id := ns.cl.Nodes[i].ID()
	written := float64(ns.counters(i).BytesOut)
	if bandwidth == 0 {
		return written
	}
	out, _ := ns.cl.Net.Hosts.BaselineLoad(ns.window, id)
	sent := out * ns.seconds() * float64(bandwidth)
	if !ns.cl.Shape.Distribution.IsGrid() {
		return sent
	}
	nicTotal := 0.0 // split the NIC's traffic among the member's threads
	for j, n := range ns.cl.Nodes {
		if ns.cl.Net.Hosts.SameNIC(id, n.ID()) {
			nicTotal += float64(ns.counters(j).BytesOut)
		}
	}
	return sent * ratio(written, nicTotal)
}

// each returns the result of value for every node.
func (ns *nodeStats) each(value func(int) float64) []float64 {
	x := make([]float64, len(ns.cl.Nodes))
	for i := range x {
		x[i] = value(i)
	}
	return x
}

// commands returns the number of commands that node i executed.
func (ns *nodeStats) commands(i int) float64 { return float64(ns.counters(i).Commands) }

// memory returns the bytes that node i uses for data at the end of the measured interval.
func (ns *nodeStats) memory(i int) float64 { return ns.cl.Outlooks[i].Used }

// lookups returns the number of key lookups for reads on node i (keyspace_hits plus
// keyspace_misses).
func (ns *nodeStats) lookups(i int) (keys float64) {
	for _, n := range &ns.counters(i).Lookups {
		keys += float64(n)
	}
	return keys
}

// topologyUsage returns the number of topology requests that node i executed, and their
// total execution time.
func (ns *nodeStats) topologyUsage(i int) (requests uint64, work time.Duration) {
	for c := range wire.NumCommands {
		if c.IsTopologyQuery() {
			requests += ns.counters(i).Calls[c].Count
			work += ns.counters(i).Calls[c].Work
		}
	}
	return requests, work
}

func (ns *nodeStats) topologyRequests(i int) float64 {
	requests, _ := ns.topologyUsage(i)
	return float64(requests) / ns.seconds()
}

func (ns *nodeStats) topologyCPU(i int) float64 {
	_, work := ns.topologyUsage(i)
	return work.Seconds() / ns.seconds()
}

// proxyConnections returns the number of connections from the proxy to node i.
func (ns *nodeStats) proxyConnections(i int) float64 {
	if ns.cl.Proxy == nil {
		return 0
	}
	return float64(ns.cl.Net.Clients.Used(ns.cl.Nodes[i].ID()))
}

// invalidations returns the CLIENT TRACKING invalidation messages per second over all
// nodes, including the warm-up.
func (ns *nodeStats) invalidations() float64 {
	pushed := sum(ns.each(func(i int) float64 { return float64(ns.cl.Nodes[i].Tracker().Invalidations()) }))
	return pushed / time.Duration(ns.cl.Span.To).Seconds()
}

// clusterDownCount returns the number of running nodes that report cluster_state:fail.
func (ns *nodeStats) clusterDownCount() (n int) {
	for _, node := range ns.cl.Nodes {
		if s := node.GossipState(); s != nil && node.Up() && !s.OK() {
			n++
		}
	}
	return n
}

// busBytes and busMessages return the traffic that node i sent on the cluster bus.
func (ns *nodeStats) busBytes(i int) float64 { return float64(ns.counters(i).Bus.BytesOut) }

func (ns *nodeStats) busMessages(i int) float64 { return float64(ns.counters(i).Bus.Sent) }

// shardCommands returns the number of commands executed by primary and by any of its
// replicas that served reads. Per-slot counts include all of them.
func (ns *nodeStats) shardCommands(primary int) (commands float64) {
	for i, n := range ns.cl.Nodes {
		if i == primary || int(n.PrimaryOf()) == primary && ns.keyedCommands(i, false) > 0 {
			commands += ns.commands(i)
		}
	}
	return commands
}

// rejectedConns returns the number of connections that node i rejected.
func (ns *nodeStats) rejectedConns(i int) float64 {
	return float64(ns.usage(i).Rejected + ns.cl.Net.Clients.Refused(ns.cl.Nodes[i].ID()))
}

// keyedCommands returns the number of reads or writes with keys that node executed.
func (ns *nodeStats) keyedCommands(node int, writes bool) (count uint64) {
	for c := range wire.NumCommands {
		if c.HasKeys() && c.Writes() == writes {
			count += ns.counters(node).Calls[c].Count
		}
	}
	return count
}

// total sums value over the usage counters of all nodes.
func (ns *nodeStats) total(value func(*serverstats.Counters) float64) float64 {
	return sum(ns.each(func(i int) float64 { return value(ns.counters(i)) }))
}

// longestRestore returns the longest time that importing keys blocked any main thread, in
// microseconds.
func (ns *nodeStats) longestRestore() float64 {
	return largest(ns.each(func(i int) float64 { return micros(ns.usage(i).LongestImport) }))
}

// role returns the role of node i at the end of the run, or at the time it died.
func role(cl *cluster.Cluster, i int) string {
	if cl.Nodes[i].PrimaryOf() == slots.Owner(i) {
		return "primary"
	}
	return "replica"
}

// isPrimary returns 1 if node i's final role is primary, and 0 otherwise.
func (ns *nodeStats) isPrimary(i int) float64 {
	if role(ns.cl, i) == "primary" {
		return 1
	}
	return 0
}

// eachRunning returns the result of value for every node that is running at the end of the
// run.
func (ns *nodeStats) eachRunning(value func(int) float64) []float64 {
	var x []float64
	for i, n := range ns.cl.Nodes {
		if n.Up() {
			x = append(x, value(i))
		}
	}
	return x
}

// ioThreadUtilization returns the mean utilization of node i's I/O threads.
func (ns *nodeStats) ioThreadUtilization(i int) float64 {
	threads := float64(ns.cl.Config.Node.IOThreads - 1)
	return ratio(ns.counters(i).IOThreadBusy.Seconds(), ns.seconds()*threads)
}

// machines returns the number of hosts used by the nodes that are kept.
func (ns *nodeStats) machines() int {
	if n := ns.cl.Config.Placement.Machines; n > 0 {
		return min(n, ns.kept())
	}
	return ns.kept()
}

// kept returns the number of nodes that are needed after the run. Those of a drained shard are not, unless they may
// become replicas in another one. It goes by the plans, because a run may cover only a stretch of a migration.
func (ns *nodeStats) kept() int {
	nodes := ns.started()
	if ns.cl.Config.Control.AllowReplicaMigration {
		return nodes
	}
	shardOf, isEmpty := ns.cl.Shape.PrimaryOf(), map[slots.Owner]bool{}
	for _, g := range ns.cl.Operator.Migrations() {
		for _, node := range g.Drained {
			isEmpty[shardOf[node]] = migrationFailed(g) == 0
		}
		for _, move := range g.Plan {
			isEmpty[shardOf[move.Target]] = false
		}
	}
	for _, shard := range shardOf {
		if shard != slots.None && isEmpty[shard] {
			nodes--
		}
	}
	return nodes
}

// started returns the number of initial and added nodes.
func (ns *nodeStats) started() int {
	nodes := ns.cl.Shape.InitialNodes()
	added := map[slots.Owner]bool{}
	for id := range ns.cl.Nodes {
		if ns.cl.Shape.HasJoined(id) {
			added[slots.Owner(id)] = true
		}
	}
	for _, e := range ns.cl.Timeline.Events {
		if e.Kind == wire.EventRestart && int(e.Node) >= nodes && int(e.Node) < len(ns.cl.Nodes) {
			added[e.Node] = true
		}
	}
	return nodes + len(added)
}
