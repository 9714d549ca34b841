package figuresim

import (
	"slices"

	"hotslot/result"
	"hotslot/sim/wire"
)

// The flags that a node can set on another.
const (
	flagPFAIL = "PFAIL"
	flagFAIL  = "FAIL"
)

// A clusterState is the state of a cluster at one point in the timeline of a run. It only
// records what the simulated nodes have logged, and takes no decisions of the protocol itself.
type clusterState struct {
	nodes  []*nodeState
	shards []*shardState
}

type shardState struct {
	owner *nodeState // the primary with the newest claim that another node has accepted
	epoch int64      // configEpoch of that claim; 0 for the initial owner
}

type nodeState struct {
	name           string
	shard          *shardState
	primary        bool // in its own view
	down, isolated bool
	hasFailed      bool                  // it has been down or isolated
	rejects        bool                  // it reports cluster_state:fail
	flags          map[*nodeState]string // the nodes that it suspects
	election       *event                // the latest event of its current election, if any
	votes          int                   // granted to it in that election
	vote           *event                // its latest vote, if any
}

// An event is an entry of the timeline with its names resolved.
type event struct {
	result.RunEvent
	kind       wire.EventKind
	node, peer *nodeState // peer may be nil
}

// number returns the argument of e that has the given name, or 0 if there is none.
func (e *event) number(name string) int64 {
	for _, n := range e.Numbers {
		if n.Name == name {
			return n.Value
		}
	}
	return 0
}

// newClusterState returns the state at the start of r.
func newClusterState(r *Run) *clusterState {
	c := new(clusterState)
	for i := range r.Nodes {
		c.nodes = append(c.nodes, &nodeState{name: r.Nodes[i].ID, flags: map[*nodeState]string{}})
	}
	for _, primary := range c.nodes[:r.settings.Cluster.Primaries] {
		primary.primary = true
		primary.shard = &shardState{owner: primary}
		c.shards = append(c.shards, primary.shard)
	}
	for i, n := range c.nodes {
		if primary := c.node(r.Nodes[i].ReplicaOf); primary != nil {
			n.shard = primary.shard
		}
	}
	return c
}

// node returns the node with the given name, or nil if there is none.
func (c *clusterState) node(name string) *nodeState {
	if i := slices.IndexFunc(c.nodes, func(n *nodeState) bool { return n.name == name }); i >= 0 {
		return c.nodes[i]
	}
	return nil
}

func (c *clusterState) apply(e *event) {
	n := e.node
	switch e.kind {
	case wire.EventKill:
		n.down, n.hasFailed = true, true
		n.election, n.vote = nil, nil
	case wire.EventRestart:
		n.down, n.rejects = false, true
		for _, peer := range c.nodes { // A node saves its configuration when it sets FAIL, but not PFAIL.
			if n.flags[peer] == flagPFAIL {
				delete(n.flags, peer)
			}
		}
	case wire.EventPartition:
		n.isolated, n.hasFailed = true, true
	case wire.EventHeal:
		n.isolated = false
	case wire.EventPFAIL:
		n.flags[e.peer] = flagPFAIL
	case wire.EventFAIL:
		n.flags[e.peer] = flagFAIL
	case wire.EventPFAILCleared, wire.EventFAILCleared:
		delete(n.flags, e.peer)
		if n.election != nil && n.election.peer == e.peer {
			n.election = nil
		}
	case wire.EventStateFail, wire.EventStateOK:
		n.rejects = e.kind == wire.EventStateFail
	case wire.EventElectionScheduled, wire.EventElectionStarted, wire.EventNoElection:
		n.election, n.votes = e, 0
	case wire.EventElectionExpired:
		n.election = e
	case wire.EventVoteGranted:
		n.vote = e
		if e.peer.isCandidateIn(e.number("epoch")) {
			e.peer.votes++
		}
	case wire.EventElectionWon:
		n.primary, n.election = true, nil
	case wire.EventBecameReplica:
		n.primary, n.election = false, nil
		n.shard = e.peer.shard
	case wire.EventSlotOwner:
		if epoch := e.number("config_epoch"); e.peer != nil && e.peer != n && epoch > e.peer.shard.epoch {
			*e.peer.shard = shardState{owner: e.peer, epoch: epoch}
		}
	}
}

func (n *nodeState) isReachable() bool { return !n.down && !n.isolated }

// isCandidateIn reports whether n is waiting for votes in the given epoch.
func (n *nodeState) isCandidateIn(epoch int64) bool {
	return n.election != nil && n.election.kind == wire.EventElectionStarted && n.election.number("epoch") == epoch
}

func (n *nodeState) isOwner() bool { return n.shard.owner == n }

// majority returns the number of primaries that it takes to flag a node FAIL or to elect a replica.
func (c *clusterState) majority() int { return len(c.shards)/2 + 1 }

// countOwners returns the number of shards whose owner satisfies f.
func (c *clusterState) countOwners(f func(*nodeState) bool) (count int) {
	for _, s := range c.shards {
		if f(s.owner) {
			count++
		}
	}
	return count
}

// flagging returns the number of reachable nodes that have set the given flag on suspect.
func (c *clusterState) flagging(suspect *nodeState, flag string) (count int) {
	for _, n := range c.nodes {
		if n.isReachable() && n.flags[suspect] == flag {
			count++
		}
	}
	return count
}
