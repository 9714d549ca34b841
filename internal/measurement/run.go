// Package measurement says what one run came to: the value of each metric, the findings, the timeline in Redis's words,
// and the run's part of a result. The table of metrics is here too, since each row has its computation.
package measurement

import (
	"hotslot/sim/cluster"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
	"hotslot/workloads"
)

const slotCount = slots.Count

// A Run is a finished simulation, ready for questions.
type Run struct {
	strategy string
	cl       *cluster.Cluster

	clients  *clientStats
	nodes    *nodeStats
	owners   *ownership
	keys     *keyStats
	hot      *hotspots
	timeline *timeline

	Recorder *Recorder // nil unless the run was recorded
}

// A Workload is one workload of a run.
type Workload struct {
	*workloads.Workload
	Spec  *workloads.Spec
	First wire.Key // number of its first key in the run; workloads with equal keys share it
}

// New prepares a finished simulation for questions. of maps its demands to workloads.
func New(strategy string, cl *cluster.Cluster, all []Workload, workloadOf []int) *Run {
	nodes, owners := &nodeStats{cl}, newOwnership(cl)
	return &Run{
		strategy: strategy,
		cl:       cl,
		clients:  newClientStats(cl, all, workloadOf),
		nodes:    nodes,
		owners:   owners,
		keys:     newKeyStats(cl, owners),
		hot:      newHotspots(cl, nodes, owners, all),
		timeline: &timeline{cl},
	}
}

// measuredSeconds returns the measured time in seconds.
func measuredSeconds(cl *cluster.Cluster) float64 { return cl.Span.To.Sub(cl.Span.From).Seconds() }

// nodeByName returns the number of a node or Sentinel by its name.
func nodeByName(cl *cluster.Cluster, name string) (int, bool) {
	for i := range cl.Shape.Hosts() {
		if cl.NodeName(i) == name {
			return i, true
		}
	}
	return 0, false
}

// isSlotless reports whether the servers are no cluster, and know nothing of slots.
func isSlotless(cl *cluster.Cluster) bool { return cl.Shape.By != slots.HashSlots }

// nodeName returns the name of a node that a message says something of.
func nodeName(cl *cluster.Cluster, node slots.Owner) string {
	if node == slots.None {
		return ""
	}
	return cl.NodeName(int(node))
}
