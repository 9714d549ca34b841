// Package collect turns a finished simulation into results: metric values, evidence
// for the diagnosis, and a timeline.
//
// [New] wraps a cluster in a [Run]. [Run.Value] evaluates a [result.Quantity], which is one of
// the [Metrics] that thresholds can refer to, optionally restricted by selectors and a
// time window. [Run.Strategy] returns the summary that reports are built from, and other
// methods give package diagnosis its evidence. [Run.Timeline] describes cluster events, using
// the log messages of Redis 7.0 (cluster.c, replication.c and sentinel.c) where they
// exist.
//
// The package covers one run with one seed. Package experiment combines seeds, compares
// strategies and evaluates thresholds.
package collect

import (
	"hotslot/result"
	"hotslot/sim/cluster"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
	"hotslot/workloads"
)

const slotCount = slots.Count

// A Run provides the measurements of one simulation. It is not safe for concurrent use.
type Run struct {
	strategy string
	cl       *cluster.Cluster
	price    Pricer

	clients  *clientStats
	nodes    *nodeStats
	owners   *ownership
	keys     *keyStats
	hot      *hotspots
	timeline *timeline
	queues   queueStats

	projections []projection // by node

	workloadOf map[int]int    // index of the workload for each number in an operation's ID
	work       map[int][]Work // cached results of Work
	cpuStats   *cpuStats      // cached result of cpu

	Diagnostics []result.Diagnostic // what the metric "findings" counts; the caller sets it
	Window      Window              // nil, except in the result of [Run.Within]

	shardKeys [][]int // by workload; see keysPerShard
}

// A Workload is one of a run's workloads, together with its specification.
type Workload struct {
	*workloads.Workload
	Spec    *workloads.Spec
	IDs     wire.KeyMap // of its keys; a key has the same ID in every workload
	KeySets []int       // indexes of the [cluster.Config.KeySets] whose data counts as its own
}

// A Pricer returns the monthly cost of the machines and traffic that a run measured, or nil if
// there are no prices.
type Pricer func(measured *result.Cost) *result.MonthlyCost

// New returns the measurements of cl, which ran the named strategy. workloadOf[i] is the
// index in all of the workload that cl.Recorders[i] belongs to.
func New(strategy string, cl *cluster.Cluster, all []Workload, workloadOf []int, price Pricer) *Run {
	clients := newClientStats(cl, all, workloadOf)
	nodes, owners := newNodeStats(clients), newOwnership(cl)
	byNumber := map[int]int{}
	for i, w := range cl.Config.Workloads {
		byNumber[w.Number] = workloadOf[i]
	}
	r := &Run{
		workloadOf: byNumber,
		work:       map[int][]Work{},
		strategy:   strategy,
		cl:         cl,
		price:      price,
		clients:    clients,
		nodes:      nodes,
		owners:     owners,
		keys:       newKeyStats(cl, owners),
		hot:        newHotspots(cl, nodes, owners, all),
		timeline:   &timeline{cl},
		queues:     newQueueStats(cl, all, workloadOf),
	}
	r.projections = r.project()
	return r
}

// MeasuredSeconds returns the length of the measured interval, which excludes the warm-up.
func MeasuredSeconds(cl *cluster.Cluster) float64 { return cl.Span.To.Sub(cl.Span.From).Seconds() }

// nodeByName returns the ID of the node or Sentinel with the given name.
func nodeByName(cl *cluster.Cluster, name string) (int, bool) {
	for i := range cl.Shape.Hosts() {
		if cl.NodeName(i) == name {
			return i, true
		}
	}
	return 0, false
}

// IsSlotless reports whether the servers run without cluster mode, and so have no hash
// slots.
func IsSlotless(cl *cluster.Cluster) bool { return cl.Shape.Distribution != slots.HashSlots }

// NodeName returns the name of node, or "" for slots.None.
func NodeName(cl *cluster.Cluster, node slots.Owner) string {
	if node == slots.None {
		return ""
	}
	return cl.NodeName(int(node))
}
