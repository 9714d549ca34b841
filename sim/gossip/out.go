package gossip

import (
	"hotslot/sim"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// Facts are what only the node knows, and passes to its State with each call.
type Facts struct {
	// Offset is the node's replication offset, in bytes (replicationGetSlaveOffset).
	Offset uint64
	// LinkUp is true for a replica that is connected to its primary and in sync.
	LinkUp bool
	// LastIO is when a connected replica last received anything from its primary
	// (lastinteraction), or when a disconnected one lost its connection
	// (repl_down_since). It is 0 for a replica that never had one.
	LastIO sim.Time
}

// An Out is what a State asks the node to do. The caller empties it before each call, then carries out Actions in
// their order, then Send.
type Out struct {
	Send    []Outgoing
	Actions []Action
	Events  []wire.Event
	Effort
}

// An Effort is what a State has done that takes the node's thread time.
type Effort struct {
	// Built and Entries count the packets that were built and the gossip entries in
	// them; Taken and TakenEntries those that were read. They cost CPU time.
	Built, Entries, Taken, TakenEntries int
	// Copies counts the packets that were sent to several nodes, once for each link.
	// TakenCopies counts the published messages that were read. Built and Taken do
	// not include published messages.
	Copies, TakenCopies int
	// Uneventful counts the packets among those built that are not in Send, and as many among those taken, since nobody
	// can tell them from others. They have UneventfulBytes.
	Uneventful      int
	UneventfulBytes int64
	// Saved is true if nodes.conf was written with fsync, which blocks the thread
	// before anything is sent (clusterSaveConfig).
	Saved bool
}

// Reset empties an Out and keeps its memory.
func (o *Out) Reset() {
	o.Send, o.Actions, o.Events, o.Effort = o.Send[:0], o.Actions[:0], o.Events[:0], Effort{}
}

// An Outgoing is a packet for a node. It travels on the sender's link to that node or, if Back is true, on the
// receiver's link, on which it has sent the packet that this one answers. Link is the generation of that link.
type Outgoing struct {
	To     slots.Owner
	Link   uint8
	Back   bool
	Packet *Packet
}

// An Action is something that the node must do.
type Action struct {
	Kind  ActionKind
	Node  slots.Owner
	Link  uint8    // generation of the link, for Connect and Disconnect
	Until sim.Time // for PauseWrites
	Slots *Claim   // for DropSlots
}

// ActionKind is the kind of an Action.
type ActionKind uint8

// The actions.
const (
	// Connect opens a link to Node. The caller calls Connected or Refused with the
	// same Link, or neither if the connection attempt gets no answer.
	Connect ActionKind = iota
	// Disconnect closes the link to Node. Packets on their way are lost, in both
	// directions.
	Disconnect
	// CloseInbound closes the link of Node to this node, since this node has deleted
	// Node. For Node it looks like the end of the process (Closed).
	CloseInbound
	// Promote makes the node a primary: it continues the replication history and
	// disconnects its replicas (replicationUnsetMaster).
	Promote
	// Follow makes the node a replica of Node, which starts a partial or full sync
	// (replicationSetMaster).
	Follow
	// PauseWrites pauses the writes of clients until an instant at most, for a manual
	// failover (pauseActions).
	PauseWrites
	// ResumeWrites ends the pause (unpauseActions).
	ResumeWrites
	// DropSlots deletes the keys of slots that the node has lost (delKeysInSlot).
	DropSlots
)
