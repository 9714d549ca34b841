package figuresim

import (
	"fmt"
	"slices"
	"strings"

	"hotslot/internal/text"
	"hotslot/reports/page/figure"
	"hotslot/sim/wire"
)

// reasons explains why a replica starts no election, or a primary refuses its vote.
var reasons = map[string]string{
	wire.DataTooOld.String():    "It has not been in sync with its primary for too long, or not since it restarted.",
	wire.NoFailover.String():    "It has cluster-replica-no-failover set.",
	wire.JustStarted.String():   "It has only just started.",
	wire.OldEpoch.String():      "It already knows of a later epoch.",
	wire.AlreadyVoted.String():  "It has already voted in this epoch.",
	wire.NotReplica.String():    "It does not know the candidate as a replica.",
	wire.PrimaryUp.String():     "It has not flagged the candidate's primary FAIL.",
	wire.VotedForShard.String(): "It has recently voted to replace the same primary.",
	wire.StaleSlots.String():    "It knows of a newer owner of the slots.",
}

// narrate describes e, which has been applied to c. The title is empty if e does not deserve a step.
func (c *clusterState) narrate(e *event) (title, explanation string) {
	n := e.node
	switch e.kind {
	case wire.EventKill:
		return e.Node + " is killed.", ""
	case wire.EventPartition:
		return e.Node + " is isolated.", "It still hears from clients, but not from any other node."
	case wire.EventRestart:
		return e.Node + " restarts.", "It loads its data and its last view of the cluster from disk."
	case wire.EventHeal:
		return e.Node + " is reconnected.", ""
	case wire.EventPFAIL:
		title = fmt.Sprintf("%s flags %s PFAIL.", e.Node, e.Peer)
		switch {
		case n.isolated: // It suspects every node.
		case n.isOwner():
			return title, "A ping has gone unanswered for the node timeout. PFAIL is only one node's view."
		case e.peer == n.shard.owner:
			return title, "A replica's suspicion does not count toward the majority."
		}
	case wire.EventFAIL:
		if reports := e.number("reports"); reports > 0 && c.flagging(e.peer, flagFAIL) == 1 {
			return fmt.Sprintf("%s flags %s FAIL.", e.Node, e.Peer),
				fmt.Sprintf("It knows from heartbeats that %d of %d primaries agree.", reports, len(c.shards))
		}
	case wire.EventPFAILCleared, wire.EventFAILCleared:
		if e.peer.hasFailed && c.flagging(e.peer, flagPFAIL)+c.flagging(e.peer, flagFAIL) == 0 {
			return e.Peer + " is no longer suspected.", ""
		}
	case wire.EventStateFail:
		if n.primary && e.Reason == wire.Minority.String() {
			return e.Node + " starts to reject commands.", "It cannot reach a majority of the primaries."
		}
	case wire.EventStateOK:
		if n.isOwner() && c.countOwners(func(o *nodeState) bool { return o.isReachable() && o.rejects }) == 0 {
			return "All reachable primaries accept commands again.", ""
		}
	case wire.EventBecameReplica:
		return fmt.Sprintf("%s becomes a replica of %s.", e.Node, e.Peer), ""
	case wire.EventWriteLost:
		return fmt.Sprintf("%s loses %s.", e.Node, text.Plural(e.number("writes"), "acknowledged write")),
			"The node that replaced it never received them."
	default:
		return c.narrateElection(e)
	}
	return "", ""
}

func (c *clusterState) narrateElection(e *event) (title, explanation string) {
	switch e.kind {
	case wire.EventNoElection:
		return e.Node + " may not start an election.", reasons[e.Reason]
	case wire.EventElectionScheduled:
		delay := text.Micros.Short(float64(1000 * e.number("delay_ms")))
		return fmt.Sprintf("%s waits %s before it asks for votes.", e.Node, delay),
			"The delay lets FAIL reach all nodes and gives the most up-to-date replica a head start."
	case wire.EventElectionStarted:
		return fmt.Sprintf("%s starts an election in epoch %d.", e.Node, e.number("epoch")), ""
	case wire.EventVoteGranted:
		return fmt.Sprintf("%s votes for %s.", e.Node, e.Peer), "Each primary has one vote per epoch."
	case wire.EventVoteRefused:
		return fmt.Sprintf("%s refuses to vote for %s.", e.Node, e.Peer), reasons[e.Reason]
	case wire.EventElectionExpired:
		return fmt.Sprintf("The election of %s times out.", e.Node), "It can try again later, in a new epoch."
	case wire.EventElectionWon:
		return fmt.Sprintf("%s wins with %s and is promoted.", e.Node, text.Plural(e.node.votes, "vote")),
			"It claims the slots with the epoch of its election, which is higher than the old primary's."
	}
	return "", ""
}

// describe returns what the figure shows of c.
func (c *clusterState) describe() figure.Cluster {
	d := figure.Cluster{Reachable: c.countOwners((*nodeState).isReachable), Majority: c.majority()}
	for _, n := range c.nodes {
		node := figure.NodeState{Name: n.name, Flags: c.describeFlags(n)}
		node.Kind, node.Text = n.describe()
		d.Nodes = append(d.Nodes, node)
	}
	for _, s := range c.shards {
		d.Shards = append(d.Shards, figure.Shard{
			Served: !s.owner.down && !s.owner.rejects,
			Text:   text.Capitalize(c.describeShard(s)),
		})
	}
	return d
}

// describe returns the Kind and Text of a [figure.NodeState].
func (n *nodeState) describe() (kind, state string) {
	switch {
	case n.down:
		return "down", "down"
	case n.isolated:
		return "isolated", "isolated"
	case n.election != nil && n.election.kind == wire.EventElectionStarted:
		return "vote", fmt.Sprint("runs in epoch ", n.election.number("epoch"))
	case n.vote != nil && n.vote.peer.isCandidateIn(n.vote.number("epoch")):
		return "vote", fmt.Sprint("voted in epoch ", n.vote.number("epoch"))
	case !n.primary:
		return "ok", "replica"
	case !n.isOwner():
		return "ok", "claims to be primary"
	case n.shard.epoch > 0:
		return "promoted", fmt.Sprint("primary, epoch ", n.shard.epoch)
	}
	return "ok", "primary"
}

// describeFlags returns, for each flag that n has set, the name of the flagged node or their number.
func (c *clusterState) describeFlags(n *nodeState) map[string]string {
	described := map[string]string{}
	for _, flag := range []string{flagPFAIL, flagFAIL} {
		suspects := slices.DeleteFunc(slices.Clone(c.nodes), func(s *nodeState) bool { return n.flags[s] != flag })
		switch {
		case n.down:
		case len(suspects) == 1:
			described[flag] = suspects[0].name
		case len(suspects) > 1:
			described[flag] = text.Plural(len(suspects), "node")
		}
	}
	return described
}

// describeShard says who serves the slots of s, or what stands in the way.
func (c *clusterState) describeShard(s *shardState) string {
	owner := s.owner
	switch {
	case owner.down:
		return owner.name + " is down. " + c.describeReplicas(s)
	case owner.isolated && owner.rejects:
		return owner.name + " is isolated and replies CLUSTERDOWN. " + c.describeReplicas(s)
	case owner.isolated:
		return owner.name + " is isolated, but still accepts writes. " + c.describeReplicas(s)
	case !owner.rejects:
		return owner.name + " serves its slots."
	case c.countOwners(func(o *nodeState) bool { return owner.flags[o] == "" }) < c.majority():
		return owner.name + " replies CLUSTERDOWN, because it sees no majority."
	case c.countOwners(func(o *nodeState) bool { return owner.flags[o] == flagFAIL }) > 0:
		return owner.name + " replies CLUSTERDOWN, because another primary is flagged FAIL."
	}
	return owner.name + " replies CLUSTERDOWN until it has had time to catch up with the cluster."
}

// describeReplicas says why no replica has replaced the owner of s so far.
func (c *clusterState) describeReplicas(s *shardState) string {
	var sentences []string
	for _, n := range c.nodes {
		if n.shard == s && n.isReachable() {
			sentences = append(sentences, text.Capitalize(n.name)+" "+c.describeCandidacy(n))
		}
	}
	if sentences == nil {
		return "No replica is left to take over."
	}
	return strings.Join(sentences, " ")
}

// describeCandidacy completes a sentence about how far n is from replacing its primary.
func (c *clusterState) describeCandidacy(n *nodeState) string {
	owner := n.shard.owner
	switch {
	case n.primary:
		return "claims the slots, but the other nodes have not accepted that."
	case n.flags[owner] != flagFAIL:
		reports := c.countOwners(func(o *nodeState) bool { return o.isReachable() && o.flags[owner] != "" })
		if reports >= c.majority() {
			return "has yet to learn that a majority suspects its primary."
		}
		return fmt.Sprintf("cannot start an election, because FAIL takes reports from %d primaries (%d so far).",
			c.majority(), reports)
	case n.election == nil || n.election.kind == wire.EventElectionScheduled:
		return "is waiting to ask for votes."
	case n.election.kind == wire.EventNoElection:
		return "may not start an election. " + reasons[n.election.Reason]
	case n.election.kind == wire.EventElectionExpired:
		return fmt.Sprintf("got %s in epoch %d, and needed %d.",
			text.Plural(n.votes, "vote"), n.election.number("epoch"), c.majority())
	}
	return fmt.Sprintf("has %s, and needs %d.", text.Plural(n.votes, "vote"), c.majority())
}
