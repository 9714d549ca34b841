package wire

import (
	"fmt"

	"hotslot/sim/slots"
)

// An OpenSlot is a slot that a node is migrating to Peer (migrating_slots_to) or
// importing from Peer (importing_slots_from).
type OpenSlot struct {
	Slot      slots.Slot
	Peer      slots.Owner
	Importing bool
}

// A SlotAction is a subcommand of CLUSTER SETSLOT.
type SlotAction uint8

// Subcommands of CLUSTER SETSLOT.
const (
	Migrating    SlotAction = iota // start migrating the slot to a node
	Importing                      // start importing the slot from a node
	Stable                         // clear the migrating or importing state
	AssignToNode                   // NODE: assign the slot to a node
)

var actionNames = [...]string{Migrating: "MIGRATING", Importing: "IMPORTING", Stable: "STABLE", AssignToNode: "NODE"}

// String returns the name of the subcommand.
func (a SlotAction) String() string { return actionNames[a] }

// A FlushMode is the option of a FLUSHALL command.
type FlushMode uint8

// Options of FLUSHALL.
const (
	FlushDefault FlushMode = iota // none, so lazyfree-lazy-user-flush decides
	FlushSync                     // SYNC: free the keys before replying
	FlushAsync                    // ASYNC: free the keys in a background thread
)

// A Refusal is the reason why a node rejects an administrative command, such as CLUSTER
// SETSLOT or CLUSTER REPLICATE.
type Refusal uint8

// Reasons for rejecting an administrative command.
const (
	Accepted           Refusal = iota // the command succeeded
	OnlyPrimaries                     // SETSLOT: the node is a replica
	NotOwner                          // MIGRATING: the node does not own the slot
	AlreadyOwner                      // IMPORTING: the node already owns the slot
	UnknownPeer                       // MIGRATING or IMPORTING: the peer is unknown
	UnknownNode                       // the node named in the command is unknown
	TargetNotPrimary                  // SETSLOT: the peer is a replica
	HoldsKeys                         // NODE: the node would give away a slot that still has keys
	SlotBusy                          // ADDSLOTS: the slot already has an owner
	SlotUnassigned                    // DELSLOTS: the slot has no owner
	ReplicatesSelf                    // REPLICATE: the peer is the node itself
	ReplicatesReplica                 // REPLICATE: the peer is a replica
	HoldsSlots                        // REPLICATE: the node is a primary with slots
	ForgetsSelf                       // FORGET: the peer is the node itself
	ForgetsPrimary                    // FORGET: the peer is the node's primary
	FailoverOnPrimary                 // FAILOVER: the node is a primary
	PrimaryUnknown                    // FAILOVER: the replica does not know its primary
	NeedsForce                        // FAILOVER: the primary is unreachable and FORCE was not given
	FailoverInProgress                // SENTINEL FAILOVER: a failover is already in progress
	ReadOnlyReplica                   // FLUSHALL: the node is a replica
	NodeNotRunning                    // the node is not running
	SlotsOpen                         // MIGRATESLOTS or MIGRATION IMPORT: the node has a migrating or importing slot
)

// Text returns the Redis error message for r, filling in the slot and node ID where the
// message has them.
func (r Refusal) Text(slot slots.Slot, id string) string {
	switch r {
	case OnlyPrimaries:
		return "ERR Please use SETSLOT only with masters."
	case NotOwner:
		return fmt.Sprintf("ERR I'm not the owner of hash slot %d", slot)
	case AlreadyOwner:
		return fmt.Sprintf("ERR I'm already the owner of hash slot %d", slot)
	case UnknownPeer:
		return "ERR I don't know about node " + id
	case UnknownNode:
		return "ERR Unknown node " + id
	case TargetNotPrimary:
		return "ERR Target node is not a master"
	case HoldsKeys:
		return fmt.Sprintf("ERR Can't assign hashslot %d to a different node while I still hold keys "+
			"for this hash slot.", slot)
	case SlotBusy:
		return fmt.Sprintf("ERR Slot %d is already busy", slot)
	case SlotUnassigned:
		return fmt.Sprintf("ERR Slot %d is already unassigned", slot)
	case ReplicatesSelf:
		return "ERR Can't replicate myself"
	case ReplicatesReplica:
		return "ERR I can only replicate a master, not a replica."
	case HoldsSlots:
		return "ERR To set a master the node must be empty and without assigned slots."
	case ForgetsSelf:
		return "ERR I tried hard but I can't forget myself..."
	case ForgetsPrimary:
		return "ERR Can't forget my master!"
	case FailoverOnPrimary:
		return "ERR You should send CLUSTER FAILOVER to a replica"
	case PrimaryUnknown:
		return "ERR I'm a replica but my master is unknown to me"
	case NeedsForce:
		return "ERR Master is down or failed, please use CLUSTER FAILOVER FORCE"
	case FailoverInProgress:
		return "INPROG Failover already in progress"
	case ReadOnlyReplica:
		return "READONLY You can't write against a read only replica."
	case SlotsOpen:
		return "ERR Slots are being manually migrated"
	case NodeNotRunning:
		return "Could not connect to Redis"
	}
	return "OK"
}
