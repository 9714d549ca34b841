// Package wire defines the data that the parts of the simulator exchange: operations,
// Redis commands and their replies, the [Message] that carries them between actors, and
// the [Event] records of the timeline.
//
// Command names, flags and error texts follow Redis, and message sizes follow the RESP
// protocol. Nothing is actually encoded: a key is a number and a value is only a size.
// One table describes all commands; see [Command].
package wire

import (
	"time"

	"hotslot/sim"
	"hotslot/sim/slots"
)

// Kind is the type of a Message.
type Kind uint8

// Message kinds.
const (
	// Messages between clients and nodes, and the client's timers.

	MsgRequest   Kind = iota // a command sent to a node
	MsgReply                 // a request returned with its Status
	MsgReplicate             // part of the replication stream; Size is its length, Offset its end and ExecTime its cost
	MsgPoolCheck             // timer: look for an idle connection in the pool identified by Process and From
	MsgNextStep              // timer: the closed-loop worker or operator job in Handle takes its next step
	MsgRetry                 // timer: the retry backoff has ended for the command identified by Handle and Part
	MsgRefresh               // timer: a client process refreshes its slot map
	MsgFlush                 // timer: a client process flushes the write buffer of the workload in Handle
	MsgCacheFill             // timer: the cache fill identified by Handle takes its next step
	MsgDial                  // a client's SYN; it returns to the client when it is due for retransmission
	MsgDialTimer             // timer: the connection attempt identified by Handle has timed out, or its backoff is over
	MsgNoAnswer              // timer: a client gives up sending this command to an old address of the node in From

	// Connections between nodes, and a node's messages to itself. From is the sender, To is
	// the receiver, and Conn is the generation of the link.

	MsgBus          // a cluster bus packet; Handle identifies its contents
	MsgSyn          // internal to the network: a TCP handshake in progress
	MsgAccept       // an incoming connection is ready to be accepted
	MsgOpened       // an outgoing connection is established
	MsgRefused      // an outgoing connection was refused or timed out
	MsgClosed       // the peer has closed the connection; Part is the Reason
	MsgStall        // block the main thread, using the CPU for ExecTime and sleeping for QueueTime
	MsgAdminCommand // execute the operator command identified by Handle
	MsgFlushAll     // execute FLUSHALL; Part is the FlushMode, and Arg the index of the scenario event

	// Replication and atomic slot migration.

	MsgHandshake // replica to primary: one step of the handshake before PSYNC; Part is the step number
	// replica to primary: PSYNC; Handle is the replication ID (0 for a full resync) and Offset the position
	MsgPsync
	MsgHandshakeOK      // primary to replica: the handshake step numbered in Part succeeded
	MsgNotReady         // primary to replica: -LOADING or -NOMASTERLINK
	MsgContinue         // primary to replica: +CONTINUE, with the replication ID in Handle
	MsgFullResync       // primary to replica: +FULLRESYNC Handle Offset; Size is the snapshot's size, or 0 if diskless
	MsgSnapshot         // primary to replica: a chunk of the snapshot; Size is its length
	MsgPrimaryKeepalive // primary to replica: a keepalive newline
	MsgReplconfAck      // replica to primary: REPLCONF ACK Offset
	MsgReplicaKeepalive // replica to primary: a keepalive newline while it loads the snapshot
	MsgWritable         // network to primary: the socket to the replica in From is writable again
	MsgChildProgress    // timer: the forked child has written more of the snapshot
	MsgApplyBuffer      // timer: apply more of the writes that were buffered during a snapshot
	MsgSyncSlotsReply   // the reply to CLUSTER SYNCSLOTS, queued for the main thread of the node that sent it
)

// A Message is anything one actor sends to another. As in etcd's raft package, a single
// flat struct serves every Kind, and each kind leaves the fields it does not need at zero.
//
// A request and its reply are the same Message: the node fills in the result and sends
// it back, and a client that follows a redirect sends it on to the next node.
//
// A Message is 128 bytes, exactly two cache lines, and holds no pointers.
type Message struct {
	ID OpID // operation that the message belongs to; also selects its random numbers

	Start     sim.Time // when the operation was due to start
	FirstSent sim.Time // when the first attempt was sent, before any redirect or retransmission
	Sent      sim.Time // when the current attempt was sent
	Arrived   sim.Time // when the current attempt reached the node's socket

	QueueTime time.Duration // time spent at the node, excluding ExecTime
	ExecTime  time.Duration // CPU time that the node's main thread spends executing the message

	// TTL is the time to live that a write gives its keys, or 0 if it sets none. For a blocking
	// command, it is the timeout instead; see [Message.MayBlock].
	TTL time.Duration

	Offset uint64 // replication offset; in the reply to a write, the offset after that write

	// Size is the payload size in bytes: the size of each value for a command on keys,
	// and of the whole payload for anything else.
	Size int64

	Key    Key         // the command's first key
	From   sim.ActorID // sender
	Conn   uint32      // connection that carries the message; for a request, 0 means a private connection
	Handle uint32      // handle of the state that the message refers to (see Kind); 0 for none
	Arg    uint32      // the Op.Count of a command; for a timer or HELLO, the generation of Handle; else an Address
	// CopyID is the handle of the list of cached copies created by a read with FlagCached. Other commands use
	// the space for [Message.Length] or [Message.AddReply].
	CopyID uint32
	Next   sim.Ref // next message in the same Queue or pipeline

	Process     uint16      // client process that sent the request
	Slot        slots.Slot  // hash slot of Key
	To          slots.Owner // destination node; a redirect sets it to the node to try next
	Keys        uint16      // number of keys
	Part        uint16      // position within a larger exchange, such as a multi-command operation
	Hops        uint16      // number of earlier attempts, such as redirects followed
	KeyLenDelta int16       // mean length of the key names in bytes, minus TypicalKeyLen; includes Op.ExtraBytes
	Flags       Flags

	Kind    Kind
	Command Command
	Status  Status
	Acks    uint8 // replica acknowledgments to wait for before replying (WAIT); 0 for none
}

// DrawIndex returns the index to use for random draws about this message. It differs between
// the commands of an operation and between attempts of a command. The two lowest bits are
// zero, so that callers can use them to make several independent draws.
func (m *Message) DrawIndex() uint64 {
	return uint64(m.ID)<<2 ^ uint64(m.Part)<<(IDBits+2) ^ uint64(m.Hops)<<60
}

// Length returns the [Op.Length] of write m, or the reply to a command that [Command.ReturnsLength].
func (m *Message) Length() uint32 { return m.CopyID }

// SetLength sets the result of [Message.Length].
func (m *Message) SetLength(n uint32) { m.CopyID = n }

// OutsidePart is the Part of a command from a client outside the simulation; see package gateway.
const OutsidePart = 3<<10 + 1

// IsOutside reports whether m is a command from a client outside the simulation, or its reply.
func (m *Message) IsOutside() bool {
	return m.Part == OutsidePart && m.ID.Workload() == ControlWorkload
}

// NoTimeout is the timeout of a blocking command that waits indefinitely.
const NoTimeout = time.Duration(sim.Never)

// MayBlock reports whether m waits for up to m.TTL if its keys are empty. A blocking command with a
// timeout of 0 returns at once, as XREAD does without the BLOCK option.
func (m *Message) MayBlock() bool { return m.TTL != 0 && m.Command.Blocks() }

// Flags is a set of options and results attached to a Message.
type Flags uint16

// Flags on requests.
const (
	FlagCrossSlot   Flags = 1 << iota // the keys are in more than one slot
	FlagReadonly                      // the connection has sent READONLY
	FlagAsking                        // the command is preceded by ASKING
	FlagSkipAsking                    // the client has stopped sending ASKING for this command
	FlagReplace                       // RESTORE with the REPLACE option
	FlagLock                          // SET NX or DEL of the lock that guards Key, rather than of Key itself
	FlagRefill                        // the write repopulates a cache or its lock, so losing it loses no data
	FlagCached                        // the client's local cache needs to see the reply
	FlagAckedByHost                   // a host acknowledged the request and then crashed, so TCP has no timer for it

	// Flags on replies.

	FlagNil          // the key did not exist, or its lock was already held
	FlagUnreplicated // fewer than Acks replicas acknowledged the write in time
	FlagPushed       // an unsolicited notice from a Sentinel, such as +switch-master

	// Flags on messages between nodes.

	FlagInboundLink // a bus packet sent on the link that its receiver opened, such as a PONG
	FlagReplicaLink // a connection event for a replication link rather than a bus link
	FlagGetAck      // this part of the replication stream ends with REPLCONF GETACK
	FlagLastPart    // the final part of a snapshot

	// FlagWithScores is the WITHSCORES option of a request. No command has both it and REPLACE.
	FlagWithScores = FlagReplace
	// FlagDuplicate marks a request of which an earlier attempt timed out on a reachable node, which may execute it
	// too. It affects only the diagnosis.
	FlagDuplicate = FlagLastPart
)
