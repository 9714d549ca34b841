package gossip

import (
	"hotslot/sim"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// ReplStatus holds the node's replication status. A State does not track replication itself, so the
// caller passes this in.
type ReplStatus struct {
	// Offset is the node's replication offset, in bytes (replicationGetSlaveOffset).
	Offset uint64
	// LinkUp is true if the node is a replica that is connected to its primary and has
	// finished syncing.
	LinkUp bool
	// LastIO is the time at which a connected replica last received data from its primary
	// (lastinteraction), or at which a disconnected one lost its connection (repl_down_since).
	// It is 0 if the replica has never connected.
	LastIO sim.Time
}

// An Out collects the results of a call to a State. The caller resets it before the call.
// Afterward, the caller performs the Actions in order and then transmits the packets in Send.
type Out struct {
	Send    []Outgoing
	Actions []Action
	Events  []wire.Event
	Effort
}

// Effort counts the work done by a State, so that the caller can charge the node CPU time for
// it.
type Effort struct {
	// Built and Entries count the packets and gossip entries that were built. Received
	// and ReceivedEntries count those that were received. Pub/sub messages are
	// excluded.
	Built, Entries, Received, ReceivedEntries int
	// Copies counts broadcast packets sent, once per recipient. ReceivedCopies counts pub/sub
	// messages received. CopiedBytes and ReceivedBytes are the sizes of their payloads.
	Copies, ReceivedCopies     int
	CopiedBytes, ReceivedBytes int64
	// ElidedPackets is the number of heartbeats that were counted as built and received during
	// the quiet period but left out of Send. ElidedBytes is their total size in one
	// direction.
	ElidedPackets int
	ElidedBytes   int64
	// Saved is true if nodes.conf was written with fsync (clusterSaveConfig). The write blocks
	// the main thread before any packet is sent.
	Saved bool
}

// Reset empties o but keeps its buffers for reuse.
func (o *Out) Reset() {
	o.Send, o.Actions, o.Events, o.Effort = o.Send[:0], o.Actions[:0], o.Events[:0], Effort{}
}

// An Outgoing is a packet addressed to a node. It travels on the sender's outbound link or, if
// Back is true, as a reply on the link that the recipient opened. Link is the generation of
// that link.
type Outgoing struct {
	To     slots.Owner
	Link   uint8
	Back   bool
	Packet *Packet
}

// An Action is a side effect that the caller must perform on behalf of a State.
type Action struct {
	Kind  ActionKind
	Node  slots.Owner
	Link  uint8    // link generation, for Connect and Disconnect
	Until sim.Time // end of the pause, for PauseWrites
	Slots *Claim   // lost slots, for DropSlots
}

// An ActionKind identifies the operation that an Action requests.
type ActionKind uint8

// Kinds of Action.
const (
	// Connect opens a link to Action.Node. The caller reports the outcome by calling
	// Connected or Refused with the same Link, or calls neither if the attempt goes
	// unanswered.
	Connect ActionKind = iota
	// Disconnect closes the link to Action.Node. Packets in flight in either direction
	// are lost.
	Disconnect
	// CloseInbound closes the inbound link from Action.Node, which this node has just
	// deleted. The caller notifies that node by calling Closed, as it would if this process
	// had exited.
	CloseInbound
	// Promote makes the node a primary. It keeps its replication history and disconnects its
	// own replicas (replicationUnsetMaster).
	Promote
	// DiscardOffset precedes a Follow that leads to another shard, where the node's data is of no use
	// (full_sync_required).
	DiscardOffset
	// Follow makes the node a replica of Action.Node and starts a partial or full resync
	// (replicationSetMaster).
	Follow
	// PauseWrites pauses client writes for a manual failover (pauseActions). The pause
	// expires at Action.Until.
	PauseWrites
	// ResumeWrites lifts the write pause (unpauseActions).
	ResumeWrites
	// DropSlots deletes the keys in slots that the node no longer owns (delKeysInSlot).
	DropSlots
)
