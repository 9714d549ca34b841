package wire

import (
	"math"
	"time"

	"hotslot/sim/slots"
)

// An OpID identifies an application operation. It combines the number of the workload
// with the position of the operation in that workload, so it is the same under every
// strategy of a scenario.
type OpID uint64

// IDBits is the number of bits that an OpID uses.
const IDBits = 46

// WorkloadShift is the position of the workload number in an OpID.
const WorkloadShift = 40

// MaxWorkloads is the number of workload numbers that fit in an OpID.
const MaxWorkloads = 1 << (IDBits - WorkloadShift)

// Messages that no workload causes use these reserved workload numbers in their IDs.
const (
	PushWorkload         = 59 + iota // data that a node pushes to a subscriber
	InvalidationWorkload             // invalidations for CLIENT TRACKING
	CacheWorkload                    // a local cache's own commands, such as refills
	ControlWorkload                  // topology queries, connection attempts and the operator's commands
	NodeWorkload                     // messages between nodes, and connection resets
)

// NewOpID returns the ID of operation n of a workload. The workload number must be from 0
// to 63, and n must be below 2^40.
func NewOpID(workload int, n uint64) OpID { return OpID(uint64(workload)<<WorkloadShift | n) }

// Workload returns the number of the workload that the operation belongs to.
func (id OpID) Workload() int { return int(id>>WorkloadShift) & (MaxWorkloads - 1) }

// Number returns the position of the operation in its workload.
func (id OpID) Number() uint64 { return uint64(id) & (1<<WorkloadShift - 1) }

// FlushBit is set in the number of a [CacheWorkload] operation that delivers buffered writes.
const FlushBit = 1 << (WorkloadShift - 1)

// IsFlush reports whether the operation delivers writes that a client has buffered.
func (id OpID) IsFlush() bool { return id&FlushBit != 0 && id.Workload() == CacheWorkload }

// Original returns the ID that the application gave to an operation. A proxy forwards it with further bits set.
func (id OpID) Original() OpID { return id & (1<<IDBits - 1) }

// A Key is the number of a key. The keys of a run are numbered consecutively; their names
// matter only for hash slots and sizes.
type Key uint32

// An Op is an operation requested by the application, before the client library routes
// it. The library may split an operation on several keys into several commands.
type Op struct {
	ID      OpID
	Command Command
	// Kind separates reads from writes in the statistics.
	Kind OpKind
	// Keys is the number of keys. If it is 1, Key and Slot identify the key. Otherwise
	// the workload supplies the list on request.
	Keys uint16
	// Pages is the number of times that the client sends the command, each time after the
	// previous reply, as when it iterates with a cursor. 0 means once.
	Pages uint16
	Slot  slots.Slot
	Key   Key
	// ValueBytes is the size of the data read or written for each key.
	ValueBytes uint32
	// Count is the number of elements that the command reads, adds or removes, or 0 for its
	// default. For a command that trims, including XADD, it is the length to keep. For a
	// script or transaction, it is the number of its [Script], or 0 if there is none.
	Count uint32
	// Length, if it is not 0, is the length that a recorded write leaves its key with: the members of a hash, set or
	// sorted set, or the bytes of a string. The write adds or removes no more than it takes to reach that length.
	Length uint32
	// ExtraBytes is the number of bytes per key by which a recorded request is larger than a typical one.
	ExtraBytes int16
	// WithScores adds the WITHSCORES option to the command, or to those of its script, where they have it.
	WithScores bool
	// TTL is the time to live that the command sets on its keys, or 0 for none. For a blocking
	// command, it is the timeout; see [Message.MayBlock].
	TTL time.Duration
}

// All is the count that selects every element of a collection.
const All = math.MaxUint32

// A Script describes what a Lua script or a transaction does for each of its keys. The scripts
// of a run are numbered from 1.
type Script struct {
	Calls []Call
	// Time is the measured execution time. If it is 0, the time is computed from Calls.
	Time time.Duration
	// AbsentKey means that the script declares a further key, in the same slot, that never exists.
	AbsentKey bool
}

// A Call is one command of a [Script]. Count and ValueBytes are as in an [Op].
type Call struct {
	Command    Command
	OtherKey   bool // the command works on a small key that is not simulated, whatever its type
	Once       bool // the command runs for the first key only
	Count      uint32
	ValueBytes uint32
}

// OpKind classifies an operation as a read or a write.
type OpKind uint8

// The kinds of operations.
const (
	ReadOp OpKind = iota
	WriteOp
	NumOpKinds // the number of kinds
)

// A KeyRef is a key together with its hash slot.
type KeyRef struct {
	Key  Key
	Slot slots.Slot
}
