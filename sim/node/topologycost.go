package node

import (
	"time"

	"hotslot/sim"
	"hotslot/sim/gossip"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// What answers take on the wire, in bytes (testdata/surveys.csv).
const (
	slotsRange, slotsNode   = 20, 77   // CLUSTER SLOTS: a range, and each node that is listed for it
	shardsRange, shardsNode = 15, 230  // CLUSTER SHARDS
	nodesRange, nodesNode   = 11, 117  // CLUSTER NODES
	infoBytes, replicaBytes = 360, 700 // CLUSTER INFO, INFO replication
)

// keptCost returns what Valkey 8 needs to see that the answer to CLUSTER SLOTS which it has kept is still valid
// (detectAndUpdateCachedNodeHealth), and to copy it.
func keptCost(nodes, bytes int) time.Duration {
	return time.Duration(nodes)*30 + time.Duration(bytes/16)
}

// topologyReply returns how long the answer to CLUSTER SLOTS, SHARDS or NODES is, and what it costs. Until Redis 6.2,
// or 7.0, that took a pass over all slots for each node.
func (c *Costs) topologyReply(question wire.Command, r *gossip.Rules, size gossip.TopologySize) (
	bytes int, d time.Duration) {
	passes := 1
	switch question {
	case wire.ClusterSlots:
		bytes = size.Ranges*slotsRange + size.Listed*slotsNode
		if !r.SlotsInOnePass {
			passes = size.Primaries
		}
	case wire.ClusterShards:
		bytes = size.Ranges*shardsRange + size.Nodes*shardsNode
	case wire.ClusterNodes:
		bytes = size.Ranges*nodesRange + size.Nodes*nodesNode
		if !r.NodesInOnePass {
			passes = size.Nodes
		}
		if r.NodesTakeLong { // measured: 125 µs with Valkey 9.0.3, 29 with Redis 7.0.15, for six nodes
			passes *= 5
		}
	}
	cost := &c.Commands[question]
	return bytes, cost.Base + time.Duration(passes)*cost.Scan + time.Duration(cost.Byte*int64(bytes)/1000)
}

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
	bytes, cost := mb.Costs.topologyReply(m.Command, &mb.Rules, size)
	m.Value = uint32(bytes)
	if m.Command != wire.ClusterSlots || !mb.Rules.CachesClusterSlots {
		return cost
	}
	last, now := mb.control.answer, answer{listed: size.Listed}
	if state := mb.control.state; state != nil {
		now.saves = state.Saves()
	}
	if mb.control.answer = now; now == last {
		return keptCost(size.Nodes, bytes)
	}
	return cost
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
