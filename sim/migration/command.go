package migration

import (
	"slices"
	"time"

	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// An AdminCommand is an administrative command sent to a node by a tool such as redis-cli,
// together with the node's reply.
type AdminCommand struct {
	// Command is one of SETSLOT, ADDSLOTS, DELSLOTS, BUMPEPOCH, CLUSTER NODES,
	// GETKEYSINSLOT, COUNTKEYSINSLOT, MIGRATE, MIGRATESLOTS, MIGRATION IMPORT and
	// GETSLOTMIGRATIONS.
	Command wire.Command
	To      slots.Owner // node that receives the command
	Slot    slots.Slot
	Action  wire.SlotAction // SETSLOT subcommand
	Node    slots.Owner     // node named in the command: the migration peer or the new owner
	Count   int             // key limit for GETKEYSINSLOT; task number for GETSLOTMIGRATIONS
	Keys    []wire.Key      // keys to MIGRATE
	Ranges  []slots.Range   // slots for MIGRATESLOTS and MIGRATION IMPORT
	Copy    bool            // MIGRATE COPY: keep the keys on the source
	Replace bool            // MIGRATE REPLACE: overwrite existing keys on the target
	// Timeout limits how long MIGRATE waits for each reply, or how long SETSLOT waits for
	// replicas to acknowledge it. Zero selects the node's default.
	Timeout time.Duration

	Reply AdminReply
}

// An AdminReply is a node's reply to an [AdminCommand].
type AdminReply struct {
	// Status is wire.OK or the reason that the command failed in whole or in part. For
	// MIGRATE it can be the target's error, an I/O error, or NOKEY.
	Status  wire.Status
	Remote  bool         // the MIGRATE error came from the target
	Refusal wire.Refusal // why a slot command was rejected
	Keys    []wire.Key   // keys listed by GETKEYSINSLOT or moved by MIGRATE
	Count   int          // result of COUNTKEYSINSLOT
	Bytes   int64        // total size of the moved values
	View    View         // result of CLUSTER NODES
	Task    Task         // result of MIGRATESLOTS, MIGRATION IMPORT or GETSLOTMIGRATIONS
}

// A View is a node's own line in CLUSTER NODES: the slots it owns and the slots it is
// migrating or importing.
type View struct {
	Owned []slots.Range
	Open  []wire.OpenSlot
}

// owns reports whether the node claims slot.
func (v *View) owns(slot slots.Slot) bool {
	return slices.ContainsFunc(v.Owned, func(r slots.Range) bool { return r.First <= slot && slot <= r.Last })
}

// openPeer reports whether the node is importing slot (or migrating it, if importing is
// false), and returns the peer.
func (v *View) openPeer(slot slots.Slot, importing bool) (peer slots.Owner, ok bool) {
	for _, o := range v.Open {
		if o.Slot == slot && o.Importing == importing {
			return o.Peer, true
		}
	}
	return slots.None, false
}

// Failed reports whether the reply is an error. NOKEY is not an error.
func (a *AdminReply) Failed() bool {
	return a.Refusal != wire.Accepted || a.Status != wire.OK && a.Status != wire.NoKey
}
