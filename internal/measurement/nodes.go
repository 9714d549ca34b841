package measurement

import (
	"slices"
	"time"

	"hotslot/sim"
	"hotslot/sim/cluster"
	"hotslot/sim/meter"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// nodeStats computes per-node measurements from the nodes' usage counters. Its
// methods identify a node by its index in cl.Nodes.
type nodeStats struct {
	cl *cluster.Cluster
}

// usage returns the counters of a node.
func (ns *nodeStats) usage(i int) *meter.Usage { return ns.cl.Nodes[i].Usage() }

// utilization returns the CPU of a node's main thread.
func (ns *nodeStats) utilization(i int) float64 {
	return ns.usage(i).Busy.Seconds() / measuredSeconds(ns.cl)
}

// coreUtilization returns for each node the utilization of its machine's cores; 0 if every process has a core of its own.
func (ns *nodeStats) coreUtilization() []float64 {
	shared := ns.cl.Nodes[0].Shared()
	if shared.Cores == nil {
		return make([]float64, len(ns.cl.Nodes))
	}
	used := make([]time.Duration, len(shared.Cores))
	for i := range ns.cl.Nodes {
		used[shared.MachineOf[i]] += max(0, ns.usage(i).Busy-ns.usage(i).OffCore)
	}
	return ns.each(func(i int) float64 {
		machine := shared.MachineOf[i]
		return min(1, used[machine].Seconds()/measuredSeconds(ns.cl)/float64(len(shared.Cores[machine])))
	})
}

// nicUtilization returns the utilization of a node's network card, in the busier direction.
func (ns *nodeStats) nicUtilization(i int) float64 {
	out, in := ns.cl.Net.Hosts.BusyTime(ns.cl.Nodes[i].ID())
	return max(out, in).Seconds() / measuredSeconds(ns.cl)
}

// bytesOut returns the bytes that a node sent. With a limited network card they may differ from what its thread wrote.
func (ns *nodeStats) bytesOut(i int) float64 {
	bandwidth, id, written := ns.cl.Config.Network.NodeBandwidth, ns.cl.Nodes[i].ID(), float64(ns.usage(i).BytesOut)
	if bandwidth == 0 {
		return written
	}
	out, _ := ns.cl.Net.Hosts.BusyTime(id)
	sent := out.Seconds() * float64(bandwidth)
	if !ns.cl.Shape.By.IsGrid() {
		return sent
	}
	together := 0.0 // threads of a member have their part of what its card has sent
	for _, n := range ns.cl.Nodes {
		if ns.cl.Net.Hosts.SameNIC(id, n.ID()) {
			together += float64(n.Usage().BytesOut)
		}
	}
	return sent * ratio(written, together)
}

// each returns a quantity of each node.
func (ns *nodeStats) each(of func(int) float64) []float64 {
	x := make([]float64, len(ns.cl.Nodes))
	for i := range x {
		x[i] = of(i)
	}
	return x
}

// commands returns how many commands a node executed.
func (ns *nodeStats) commands(i int) float64 { return float64(ns.usage(i).Commands) }

// memory returns the size of a node's keys.
func (ns *nodeStats) memory(i int) float64 {
	_, bytes := ns.cl.Nodes[i].DB().UsedMemory()
	if bytes > 0 {
		bytes += ns.cl.Config.Node.Dataset
	}
	return float64(bytes)
}

// lookups returns how many keys commands looked up on a node to read them, whether they were there or not
// (keyspace_hits and keyspace_misses).
func (ns *nodeStats) lookups(i int) (keys float64) {
	for c := range wire.Commands {
		if c.Keyed() && !c.Publishes() && (!c.Writes() || c == wire.LPOP) {
			keys += float64(ns.usage(i).Calls[c].AllKeys)
		}
	}
	return keys
}

// topologyUsage returns the topology requests that a node received, and the time that they took.
func (ns *nodeStats) topologyUsage(i int) (requests uint64, work time.Duration) {
	for c := range wire.Commands {
		if c.Surveys() {
			requests += ns.usage(i).Calls[c].Count
			work += ns.usage(i).Calls[c].Work
		}
	}
	return requests, work
}

func (ns *nodeStats) topologyRequests(i int) float64 {
	requests, _ := ns.topologyUsage(i)
	return float64(requests) / measuredSeconds(ns.cl)
}

func (ns *nodeStats) topologyCPU(i int) float64 {
	_, work := ns.topologyUsage(i)
	return work.Seconds() / measuredSeconds(ns.cl)
}

// cpuDuring returns the CPU of a node over time that one piece of work took.
func (ns *nodeStats) cpuDuring(node int, from sim.Time, length time.Duration) []float64 {
	busy := slices.Clone(ns.usage(node).Series)
	for b := range busy {
		begin := sim.Time(b) * sim.Time(ns.cl.Span.Bucket)
		within := min(from.Add(length), begin.Add(ns.cl.Span.Bucket)).Sub(max(from, begin))
		busy[b] = min(max(0, within), busy[b])
	}
	return bucketShares(ns.cl, busy)
}

// proxyConnections returns the connections from the proxy to a node, and proxyWorkers the utilization of each worker.
func (ns *nodeStats) proxyConnections(i int) float64 {
	if ns.cl.Proxy == nil {
		return 0
	}
	return float64(ns.cl.Net.Clients.Used(ns.cl.Nodes[i].ID()))
}

// invalidations returns the invalidation messages per second of all nodes (CLIENT TRACKING).
func (ns *nodeStats) invalidations() float64 {
	pushed := sum(ns.each(func(i int) float64 { return float64(ns.cl.Nodes[i].Tracker().Invalidations()) }))
	return pushed / time.Duration(ns.cl.Span.To).Seconds()
}

// clusterDownCount returns how many running nodes report cluster_state:fail.
func (ns *nodeStats) clusterDownCount() (n int) {
	for _, node := range ns.cl.Nodes {
		if s := node.State(); s != nil && node.Up() && !s.OK() {
			n++
		}
	}
	return n
}

// busBytes and busMessages return what a node sent on the cluster bus.
func (ns *nodeStats) busBytes(i int) float64 { return float64(ns.usage(i).Bus.BytesOut) }

func (ns *nodeStats) busMessages(i int) float64 { return float64(ns.usage(i).Bus.Sent) }

// shardCommands returns how many commands a primary executed, and its replicas if they serve reads: the commands of a slot
// are counted on all of them.
func (ns *nodeStats) shardCommands(primary int) (commands float64, who string) {
	commands, who = ns.commands(primary), ns.cl.NodeName(primary)
	for i, n := range ns.cl.Nodes {
		if i != primary && int(n.PrimaryOf()) == primary && ns.keyedCommands(i, false) > 0 {
			commands += ns.commands(i)
			who = ns.cl.NodeName(primary) + " and its replicas"
		}
	}
	return commands, who
}

// rejectedConns returns how many connections a node has refused.
func (ns *nodeStats) rejectedConns(i int) float64 {
	return float64(ns.usage(i).Rejected + ns.cl.Net.Clients.Refused(ns.cl.Nodes[i].ID()))
}

// isReplicaOf reports whether a node is a replica of another, in its own view at the end of the run.
func (ns *nodeStats) isReplicaOf(i, primary int) bool {
	return i != primary && ns.cl.Nodes[i].PrimaryOf() == slots.Owner(primary)
}

// keyedCommands returns how many reads, or writes, of keys a node executed.
func (ns *nodeStats) keyedCommands(node int, writes bool) (count uint64) {
	for c := range wire.Commands {
		if c.Keyed() && c.Writes() == writes {
			count += ns.usage(node).Calls[c].Count
		}
	}
	return count
}

// total adds up a quantity over all nodes.
func (ns *nodeStats) total(of func(*meter.Usage) float64) float64 {
	return sum(ns.each(func(i int) float64 { return of(ns.usage(i)) }))
}

// longestRestore returns the longest time that incoming keys blocked a main thread.
func (ns *nodeStats) longestRestore() float64 {
	return largest(ns.each(func(i int) float64 { return micros(ns.usage(i).Restored.Longest) }))
}

// role returns the role of a node at the end of the run, or when it died.
func role(cl *cluster.Cluster, i int) string {
	if cl.Nodes[i].PrimaryOf() == slots.Owner(i) {
		return "primary"
	}
	return "replica"
}

// isPrimary returns 1 if a node is a primary at the end of the run, or was one when it died; else 0.
func (ns *nodeStats) isPrimary(i int) float64 {
	if role(ns.cl, i) == "primary" {
		return 1
	}
	return 0
}

// eachRunning returns a quantity of each node whose process exists at the end of the run.
func (ns *nodeStats) eachRunning(of func(int) float64) []float64 {
	var x []float64
	for i, n := range ns.cl.Nodes {
		if n.Up() {
			x = append(x, of(i))
		}
	}
	return x
}

// ioThreadUtilization returns the utilization of a node's I/O threads.
func (ns *nodeStats) ioThreadUtilization(i int) float64 {
	threads := float64(ns.cl.Config.Node.IOThreads - 1)
	return ratio(ns.cl.Nodes[i].Usage().Helped.Seconds(), measuredSeconds(ns.cl)*threads)
}

// machines returns the number of machines of all nodes that ever ran.
func (ns *nodeStats) machines() int {
	nodes := ns.cl.Shape.Original()
	added := map[slots.Owner]bool{}
	for _, e := range ns.cl.Timeline.Events {
		if e.Kind == wire.EventRestart && int(e.Node) >= nodes && int(e.Node) < len(ns.cl.Nodes) {
			added[e.Node] = true
		}
	}
	nodes += len(added)
	if n := ns.cl.Config.Placement.Machines; n > 0 {
		return min(n, nodes)
	}
	return nodes
}
