package wire

import (
	"fmt"

	"hotslot/sim/slots"
)

// A Status is the outcome of a request: success, a Redis error, or a failure detected by
// the client. The zero value is OK.
type Status uint8

// The statuses. For Moved and Ask, Message.To is the node to try next.
const (
	OK              Status = iota
	Moved                  // the slot belongs to another node
	Ask                    // the slot is migrating and the key is no longer here
	TryAgain               // the slot is migrating and only some of the keys are here
	CrossSlot              // the keys are in different slots
	ClusterDown            // CLUSTERDOWN: the cluster is down
	SlotNotServed          // CLUSTERDOWN: the slot has no owner
	DownReadonly           // CLUSTERDOWN: the cluster is down and accepts only reads
	ReadOnly               // a write was sent to a replica
	PrimaryDown            // the replica has lost its primary and may not serve stale data
	Loading                // the node is loading its dataset
	BusyScript             // a script has been running for longer than busy-reply-threshold
	NoReplicas             // too few replicas are in sync to accept a write
	OutOfMemory            // the write would exceed maxmemory
	BusyKey                // RESTORE: the key already exists
	IOError                // MIGRATE: the target failed or timed out
	NoKey                  // MIGRATE: none of the keys exist, which is not an error
	Unblocked              // a blocking command ended because its node became a replica
	ConnectionError        // the connection was refused or lost
	Timeout                // client-side: no reply arrived in time
	PoolExhausted          // client-side: no pooled connection became free in time
	Unanswered             // no reply arrived, although the run waited longer than any timeout
	NumStatuses            // the number of statuses
)

var statusCodes = [NumStatuses]string{OK: "OK", Moved: "MOVED", Ask: "ASK", TryAgain: "TRYAGAIN",
	CrossSlot: "CROSSSLOT", ClusterDown: "CLUSTERDOWN", SlotNotServed: "CLUSTERDOWN", DownReadonly: "CLUSTERDOWN",
	ReadOnly: "READONLY", PrimaryDown: "MASTERDOWN", Loading: "LOADING", BusyScript: "BUSY", NoReplicas: "NOREPLICAS",
	OutOfMemory: "OOM",
	BusyKey:     "BUSYKEY", IOError: "IOERR", NoKey: "NOKEY", Unblocked: "UNBLOCKED", ConnectionError: "CONNECTION",
	Timeout: "TIMEOUT", PoolExhausted: "POOL",
	Unanswered: "UNANSWERED"}

// String returns "OK", the Redis error code, or a similar code for a client-side failure.
// The three CLUSTERDOWN statuses share one code.
func (s Status) String() string { return statusCodes[s] }

var statusMessages = [NumStatuses]string{
	TryAgain:      "TRYAGAIN Multiple keys request during rehashing of slot",
	CrossSlot:     "CROSSSLOT Keys in request don't hash to the same slot",
	ClusterDown:   "CLUSTERDOWN The cluster is down",
	SlotNotServed: "CLUSTERDOWN Hash slot not served",
	DownReadonly:  "CLUSTERDOWN The cluster is down and only accepts read commands",
	ReadOnly:      "READONLY You can't write against a read only replica.",
	PrimaryDown:   "MASTERDOWN Link with MASTER is down and replica-serve-stale-data is set to 'no'.",
	Loading:       "LOADING Redis is loading the dataset in memory",
	BusyScript:    "BUSY Redis is busy running a script. You can only call SCRIPT KILL or SHUTDOWN NOSAVE.",
	NoReplicas:    "NOREPLICAS Not enough good replicas to write.",
	OutOfMemory:   "OOM command not allowed when used memory > 'maxmemory'.",
	Unblocked:     "UNBLOCKED force unblock from blocking operation, instance state changed (master -> replica?)",
	BusyKey:       "BUSYKEY Target key name already exists.",
	IOError:       "IOERR error or timeout reading to target instance",
}

// Text returns the full Redis error message, without the leading "-". The slot and
// address are used for MOVED and ASK. For a status that has no such message, Text returns
// the same result as String.
func (s Status) Text(slot slots.Slot, address string) string {
	switch {
	case s == Moved || s == Ask:
		return fmt.Sprintf("%v %d %s", s, slot, address)
	case statusMessages[s] != "":
		return statusMessages[s]
	}
	return s.String()
}
