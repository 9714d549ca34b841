package node

import (
	"time"

	"hotslot/sim"
	"hotslot/sim/cost"
	"hotslot/sim/gossip"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// What answers take on the wire, in bytes (testdata/surveys.csv).
const (
	infoBytes, replicaBytes = 360, 700 // CLUSTER INFO, INFO replication
)

// An answer is what a kept answer to CLUSTER SLOTS depends on.
type answer struct{ saves, listed int }

// costOfSurvey returns what a question about the cluster costs, and notes on it how long the answer is.
func (mb *member) costOfSurvey(m *wire.Message) time.Duration {
	switch m.Command {
	case wire.ClusterInfo:
		m.Value = infoBytes
		return mb.Costs.Commands[m.Command].Base
	case wire.InfoReplica:
		m.Value = replicaBytes
		return mb.Costs.Commands[m.Command].Base
	}
	size := mb.topologySize()
	bytes, d := mb.Costs.TopologyReply(m.Command, &mb.Rules, size)
	m.Value = int64(bytes)
	if m.Command != wire.ClusterSlots || !mb.Rules.CachesClusterSlots {
		return d
	}
	last, now := mb.control.answer, answer{listed: size.Listed}
	if state := mb.control.state; state != nil {
		now.saves = state.Saves()
	}
	if mb.control.answer = now; now == last {
		return cost.CachedTopologyReply(size.Nodes, bytes)
	}
	return d
}

// ListsNode reports whether the answer to CLUSTER SLOTS, SHARDS or NODES lists another node as one that clients can
// use.
func (n *Node) ListsNode(question wire.Command, other sim.ActorID) bool {
	return n.control.state.Lists(question, slots.Owner(other), n.facts(n.Sched.Now()))
}

// InSync reports whether the node is a primary or has a link to its own (master_link_status in INFO replication).
func (n *Node) InSync() bool { return n.repl.Primary || n.repl.InSync() }

// topologySize returns how much there is to tell of the cluster. Without a control plane all nodes always know the
// same.
func (mb *member) topologySize() gossip.TopologySize {
	if state := mb.control.state; state != nil {
		return state.TopologySize(mb.facts(mb.Sched.Now()))
	}
	if c := &mb.common.topology; c.Nodes == 0 {
		runs := make([]int, len(mb.common.nodes))
		slots.Runs(mb.view, runs)
		for i, node := range mb.common.nodes {
			if c.Nodes++; runs[i] > 0 {
				c.Primaries++
				c.Ranges += runs[i]
				c.Listed += runs[i] * (1 + len(node.repl.Replicas))
			}
		}
	}
	return mb.common.topology
}
