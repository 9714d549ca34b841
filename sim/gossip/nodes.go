package gossip

import (
	"bytes"
	"iter"
	"slices"

	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// nodes holds this node's view of every node, including itself, indexed by node (clusterNode
// in cluster.h).
//
// The layout is tuned for the CPU cache. Most gossip entries touch only pong, flags and
// slowPath, which are small enough to stay cached. Handling a packet touches nearly all of its
// sender's other fields, so those are packed together in a peer.
type nodes struct {
	process
	pong     []millis    // last pong time, direct or gossiped; farFuture for unknown nodes (pong_received)
	flags    []NodeFlags // public and local flags
	slowPath []uint64    // bitmap of nodes whose gossip entries must go through readEntry
	peer     []peer
	times    []nodeTimes // allocated on demand; see peer.timesIndex

	addresses wire.Addresses

	reports    reports
	chains     chains
	drawnNodes []uint64 // scratch bitmap of the nodes chosen for a gossip section

	roster       nodeset // all known nodes, including this one
	unlinked     nodeset // nodes without an outbound link
	handshakes   nodeset // nodes in handshake
	awaitingPong nodeset // nodes with a pending ping
	pfail        nodeset // nodes flagged PFAIL
	noInbound    nodeset // nodes without an inbound link
	failedCount  int     // number of nodes flagged FAIL
	pfailNodes   int     // number of PFAIL nodes at the last tick (stats_pfail_nodes)

	dueSoon      nodeset // nodes that may need a ping before dueSoonUntil
	dueSoonUntil millis
	snapshotBuf  nodeset // scratch buffer for snapshot

	replicaCounts         replicaCounts
	replicaCountsOutdated bool
}

// A peer holds the frequently used state of one node. It is kept to 48 bytes.
type peer struct {
	epoch        uint64      // configEpoch
	offset       uint64      // replication offset in the node's last packet (repl_offset)
	claim        *Claim      // cached set of the node's slots; nil if not yet computed
	pingSent     millis      // send time of the pending ping, or never (ping_sent)
	dataReceived millis      // arrival time of the node's last packet (data_received)
	linkAt       millis      // time of the last attempt to connect to the node
	primary      slots.Owner // the node's primary (itself for a primary), or slots.None if unknown
	shard        slots.Owner // shard ID: the index of a current or former primary
	numSlots     uint16
	numReplicas  uint16
	timesIndex   uint16    // 1-based index into nodes.times; 0 if there is no entry
	linkState    linkState // state of the outbound link
	linkGen      uint8     // link generation, incremented on each connection attempt
}

// nodeTimes holds a node's rarely used timestamps. It is allocated only when one of them
// changes during the run.
type nodeTimes struct {
	addedAt       millis // when the node was added (ctime)
	failAt        millis // when the node was flagged FAIL (fail_time)
	votedAt       millis // when this node last voted to replace the peer (voted_time)
	orphanedAt    millis // when the node was found to have no working replicas, or never (orphaned_time)
	metAt         millis // when the node was last sent a MEET (MeetRepair only)
	inboundLostAt millis // when the node's inbound link closed (MeetRepair only)
}

// defaultTimes holds the timestamps of a node that has no entry in nodes.times.
var defaultTimes = nodeTimes{failAt: longAgo, votedAt: longAgo, orphanedAt: never}

// A linkState is the state of an outbound link.
type linkState uint8

const (
	linkNone linkState = iota
	linkOpening
	linkOpen
)

// Local flags, which are never sent in packets.
const (
	inbound     NodeFlags = 1 << 9  // the node has an inbound link to this one
	hasSlots    NodeFlags = 1 << 10 // the node owns at least one slot
	linked      NodeFlags = 1 << 11 // the outbound link is open or connecting
	pingPending NodeFlags = 1 << 12 // a ping is awaiting its pong
	sendMeet    NodeFlags = 1 << 13 // the next link starts with MEET instead of PING
	known       NodeFlags = 1 << 14
	hasReports  NodeFlags = 1 << 15 // there are failure reports about the node
	publicFlags           = inbound - 1
)

func newNodes(env *Env, self slots.Owner) nodes {
	n := len(env.Names)
	words := (n + 63) / 64
	ns := nodes{process: process{env: env, self: self}, pong: make([]millis, n), flags: make([]NodeFlags, n),
		slowPath: make([]uint64, words), peer: make([]peer, n), drawnNodes: make([]uint64, words),
		roster:   make(nodeset, 0, n),
		unlinked: make(nodeset, 0, n), noInbound: make(nodeset, 0, n), dueSoonUntil: longAgo,
		replicaCountsOutdated: true}
	for i := range n {
		ns.clear(slots.Owner(i))
	}
	return ns
}

// clear marks node n as unknown and resets its state. It preserves the link
// generation and the MeetRepair timestamps.
func (ns *nodes) clear(n slots.Owner) {
	ns.pong[n], ns.flags[n] = farFuture, 0
	ns.updateSlowPath(n)
	ns.peer[n] = peer{pingSent: never, dataReceived: longAgo, linkAt: longAgo, primary: slots.None, shard: n,
		timesIndex: ns.peer[n].timesIndex, linkGen: ns.peer[n].linkGen}
	if was := ns.timesOf(n); was != defaultTimes {
		p := ns.mutableTimes(n)
		*p = defaultTimes
		p.metAt, p.inboundLostAt = was.metAt, was.inboundLostAt
	}
}

// timesOf returns a copy of node n's timestamps.
func (ns *nodes) timesOf(n slots.Owner) nodeTimes {
	if i := ns.peer[n].timesIndex; i > 0 {
		return ns.times[i-1]
	}
	return defaultTimes
}

// mutableTimes returns a pointer to node n's timestamps, allocating them if necessary. The
// pointer is valid only until the next call.
func (ns *nodes) mutableTimes(n slots.Owner) *nodeTimes {
	if ns.peer[n].timesIndex == 0 {
		ns.times = append(ns.times, defaultTimes)
		ns.peer[n].timesIndex = uint16(len(ns.times))
	}
	return &ns.times[ns.peer[n].timesIndex-1]
}

// updateSlowPath recomputes node n's bit in slowPath. The bit is set if the node is unknown,
// in handshake, flagged PFAIL or FAIL, or has a pending ping or failure reports.
func (ns *nodes) updateSlowPath(n slots.Owner) {
	word, bit := &ns.slowPath[n/64], uint64(1)<<(n%64)
	*word &^= bit
	if ns.flags[n]&(known|Handshake|PFAIL|FAIL|pingPending|hasReports) != known {
		*word |= bit
	}
}

// count returns the number of nodes in the run, including unknown ones.
func (ns *nodes) count() int { return len(ns.flags) }

func (ns *nodes) hasFlag(n slots.Owner, f NodeFlags) bool { return ns.flags[n]&f != 0 }
func (ns *nodes) isKnown(n slots.Owner) bool              { return ns.hasFlag(n, known) }
func (ns *nodes) isPrimary(n slots.Owner) bool            { return ns.hasFlag(n, Primary) }
func (ns *nodes) isFailed(n slots.Owner) bool             { return ns.hasFlag(n, FAIL) }
func (ns *nodes) set(n slots.Owner, f NodeFlags)          { ns.flags[n] |= f }
func (ns *nodes) unset(n slots.Owner, f NodeFlags)        { ns.flags[n] &^= f }

// isMember reports whether node n is known and has completed its handshake
// (clusterLookupNode).
func (ns *nodes) isMember(n slots.Owner) bool { return ns.flags[n]&(known|Handshake) == known }

// isVoter reports whether node n is a primary with slots, and so has a vote
// (clusterNodeIsVotingPrimary).
func (ns *nodes) isVoter(n slots.Owner) bool {
	return ns.flags[n]&(Primary|hasSlots) == Primary|hasSlots
}

// addNode adds node with an unknown role and no links (clusterAddNode).
func (ns *nodes) addNode(node slots.Owner) {
	if !ns.roster.add(node) {
		return
	}
	ns.set(node, known)
	ns.updateSlowPath(node)
	if ns.nowMs > 0 {
		ns.mutableTimes(node).addedAt = ns.nowMs
	}
	ns.replicaCountsOutdated = true
	if node != ns.self {
		ns.unlinked.add(node)
		ns.noInbound.add(node)
		ns.pong[node] = longAgo
		ns.dueSoonUntil = longAgo
	}
}

// setFlag sets or clears PFAIL, FAIL or Handshake and keeps the derived sets and counts up to
// date.
func (ns *nodes) setFlag(node slots.Owner, flag NodeFlags, on bool) {
	if ns.hasFlag(node, flag) == on {
		return
	}
	ns.flags[node] ^= flag
	ns.updateSlowPath(node)
	ns.replicaCountsOutdated = true
	switch flag {
	case PFAIL:
		ns.pfail.put(node, on)
	case Handshake:
		ns.handshakes.put(node, on)
	case FAIL:
		ns.failedCount--
		if on {
			ns.failedCount += 2
		}
	}
}

// setPing records the send time of the pending ping to node (ping_sent). A time of never means
// that no ping is pending.
func (ns *nodes) setPing(node slots.Owner, at millis) {
	ns.peer[node].pingSent = at
	if on := at != never; ns.hasFlag(node, pingPending) != on {
		ns.flags[node] ^= pingPending
		ns.updateSlowPath(node)
		ns.awaitingPong.put(node, on)
	}
}

// setInbound records whether node has an inbound link to this node (inbound_link).
func (ns *nodes) setInbound(node slots.Owner, on bool) {
	if ns.hasFlag(node, inbound) != on {
		ns.flags[node] ^= inbound
		ns.noInbound.put(node, !on)
	}
}

// setRole makes node a replica of primaryID (clusterNodeAddSlave), or a primary if primaryID
// is node itself (clusterSetNodeAsMaster).
func (ns *nodes) setRole(node, primaryID slots.Owner) {
	was := ns.peer[node].primary
	if was == primaryID {
		return
	}
	ns.removeReplica(node)
	if primaryID == node {
		if was != slots.None && node != ns.self && ns.env.PromotedIsTarget {
			ns.set(node, MigrateTo)
		}
		ns.set(node, Primary)
		ns.todo |= todoUpdateState
	} else {
		ns.unset(node, Primary|MigrateTo)
		ns.peer[primaryID].numReplicas++
		ns.set(primaryID, MigrateTo)
		ns.peer[node].shard = ns.peer[primaryID].shard
	}
	ns.peer[node].primary = primaryID
	ns.todo |= todoSave
	ns.replicaCountsOutdated = true
}

// removeReplica detaches node from its primary (clusterNodeRemoveSlave). A primary that loses
// its last replica this way stops being a target for replica migration.
func (ns *nodes) removeReplica(node slots.Owner) {
	primaryID := ns.peer[node].primary
	if primaryID != slots.None && primaryID != node {
		ns.peer[primaryID].numReplicas--
		if ns.peer[primaryID].numReplicas == 0 {
			ns.unset(primaryID, MigrateTo)
		}
	}
	ns.peer[node].primary = slots.None
	ns.replicaCountsOutdated = true
}

// demote turns a primary into a replica whose primary is not yet known.
func (ns *nodes) demote(node slots.Owner) {
	ns.unset(node, Primary|MigrateTo)
	ns.peer[node].primary = slots.None
	ns.todo |= todoUpdateState | todoSave
	ns.replicaCountsOutdated = true
}

// sameShard reports whether nodes a and b have the same shard ID (areInSameShard).
func (ns *nodes) sameShard(a, b slots.Owner) bool { return ns.peer[a].shard == ns.peer[b].shard }

// hasSmallerID reports whether node a's ID sorts before node b's.
func (ns *nodes) hasSmallerID(a, b slots.Owner) bool {
	return bytes.Compare(ns.env.Names[a].ID[:], ns.env.Names[b].ID[:]) < 0
}

// replicasOf yields the replicas of primary in index order.
func (ns *nodes) replicasOf(primary slots.Owner) iter.Seq[slots.Owner] {
	return func(yield func(slots.Owner) bool) {
		for _, node := range ns.roster {
			if ns.peer[node].primary == primary && node != primary && !yield(node) {
				return
			}
		}
	}
}

// primariesHaveReplicas reports whether any primary has a replica (clusterMastersHaveSlaves).
func (ns *nodes) primariesHaveReplicas() bool {
	return slices.ContainsFunc(ns.roster, func(node slots.Owner) bool {
		return ns.isPrimary(node) && ns.peer[node].numReplicas > 0
	})
}

// IsPrimary reports whether this node is a primary.
func (ns *nodes) IsPrimary() bool { return ns.isPrimary(ns.self) }

// PrimaryOf returns node's primary in this node's view. It returns node itself for a primary,
// and slots.None if the primary is unknown.
func (ns *nodes) PrimaryOf(node slots.Owner) slots.Owner { return ns.peer[node].primary }

// Slots returns the number of slots that node owns in this node's view.
func (ns *nodes) Slots(node slots.Owner) int { return int(ns.peer[node].numSlots) }

// Flags returns node's flags in this node's view.
func (ns *nodes) Flags(node slots.Owner) NodeFlags { return ns.flags[node] & publicFlags }

// Knows reports whether node is known to this node and has completed its handshake.
func (ns *nodes) Knows(node slots.Owner) bool { return ns.isMember(node) }

// snapshot returns a copy of n, for loops that modify the set as they iterate. The next call
// overwrites the copy.
func (ns *nodes) snapshot(n nodeset) nodeset {
	if len(n) == 0 {
		return nil
	}
	ns.snapshotBuf = append(ns.snapshotBuf[:0], n...)
	return ns.snapshotBuf
}
