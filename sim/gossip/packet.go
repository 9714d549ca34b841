package gossip

import (
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// A Type is a cluster bus message type.
type Type uint8

// Message types (CLUSTERMSG_TYPE_* in cluster.h).
const (
	Ping Type = iota
	Pong
	Meet
	Fail         // announces that the node in Packet.About has failed
	Publish      // PUBLISH, forwarded to all nodes
	PublishShard // SPUBLISH, forwarded within the shard
	AuthRequest  // a replica's request for votes
	AuthAck      // a granted vote
	Update       // corrects the recipient's stale view of a node's slots
	MFStart      // a replica asks its primary to pause for a manual failover
	AuthNack     // a refused vote
	NumTypes     // number of message types
)

// A Packet is a cluster bus message (clusterMsg). A broadcast shares one Packet among all its
// recipients.
type Packet struct {
	Number uint32 // index in the Packets pool
	refs   int32

	Type         Type
	Sender       slots.Owner
	PrimaryOf    slots.Owner // the sender's primary; slots.None if the sender is a primary
	Shard        slots.Owner // the sender's shard ID, in a Ping, Pong or Meet (clusterMsgPingExtShardId)
	Flags        NodeFlags   // the sender's flags
	Paused       bool        // the sender has paused its clients (CLUSTERMSG_FLAG0_PAUSED)
	ForceAck     bool        // vote even if the primary is up (CLUSTERMSG_FLAG0_FORCEACK)
	CurrentEpoch uint64
	RefusedEpoch uint64 // epoch of the refused election, in an AuthNack
	ConfigEpoch  uint64 // the sender's configEpoch, or its primary's if it is a replica
	Offset       uint64 // the sender's replication offset
	Claim        *Claim // the sender's slots, or its primary's if it is a replica

	// Addresses stands for the packet's source address and for those in its gossip section.
	Addresses wire.Addresses

	About      slots.Owner // the node that a Fail or Update packet describes
	Update     *Claim      // in an Update, the slots of the node that it describes
	ClaimEpoch uint64      // in an Update, the configEpoch of the node that it describes
	Payload    int         // size of channel and message in bytes, in a Publish or PublishShard

	// Publication is the message in a Publish or PublishShard, if the run has subscribers.
	Publication wire.Publication

	Entries   []Entry     // gossip section of a Ping, Pong or Meet
	Forgotten []Forgotten // nodes on the sender's CLUSTER FORGET blacklist
}

// An Entry is the sender's view of one other node, carried in a gossip section
// (clusterMsgDataGossip).
type Entry struct {
	Pong  int32 // time of the node's last pong in ms; the receiver truncates it to seconds
	Node  slots.Owner
	Flags NodeFlags
}

// A Forgotten announces a node that was removed with CLUSTER FORGET
// (clusterMsgPingExtForgottenNode).
type Forgotten struct {
	Node slots.Owner
	TTL  int32 // remaining time on the blacklist, in seconds
}

// NodeFlags describes a node's role and health (CLUSTER_NODE_*).
type NodeFlags uint16

// Node flags. A node with neither Primary nor Handshake set is a replica.
const (
	Primary       NodeFlags = 1 << iota
	PFAIL                   // possibly failed, in one node's opinion
	FAIL                    // failed, as confirmed by a majority of primaries
	NoFailover              // a replica that never fails over automatically
	MigrateTo               // a primary that replicas may migrate to
	Handshake               // the handshake has not completed yet
	NoAddr                  // the node's address is unknown
	PrimaryIsFAIL           // a replica that has flagged its primary FAIL (CLUSTER_NODE_MY_PRIMARY_FAIL)
)

// Sizes of message parts, in bytes (cluster.h).
const (
	headerBytes      = 2256
	entryBytes       = 104
	forgottenBytes   = 56   // clusterMsgPingExtForgottenNode, with its header
	failBytes        = 40   // ID of the failed node
	updateBytes      = 2096 // epoch, node ID and slot bitmap
	publishBytes     = 8    // length fields for the channel and message
	lightHeaderBytes = 16
)

// Bytes returns the size of p on the wire.
func (e *Env) Bytes(p *Packet) int64 {
	switch p.Type {
	case Ping, Pong, Meet:
		return e.heartbeatBytes(len(p.Entries), len(p.Forgotten))
	case Fail:
		return headerBytes + failBytes
	case Update:
		return headerBytes + updateBytes
	case Publish, PublishShard:
		if e.LightPublish {
			return int64(lightHeaderBytes + publishBytes + p.Payload)
		}
		return int64(headerBytes + publishBytes + p.Payload)
	}
	return headerBytes
}

// heartbeatBytes returns the size of a PING, PONG or MEET with the given numbers of gossip
// entries and forgotten nodes.
func (e *Env) heartbeatBytes(entries, forgotten int) int64 {
	return int64(headerBytes + entryBytes*entries + e.ExtensionBytes + forgottenBytes*forgotten)
}
