// Package wire is the vocabulary of the cluster: what clients want done, and
// the one kind of message that actors send each other.
package wire

import (
	"strconv"
	"strings"
	"time"

	"hotslot/sim"
	"hotslot/sim/slots"
)

// OpID identifies an application's operation: the load it belongs to in the upper bits, and the load's own count below.
// It is the same in every run of a scenario and under every strategy.
type OpID uint64

// IDBits is the width of an OpID: draws use the bits above it to tell the parts and hops of one operation apart.
const IDBits = 46

// LoadBits is the shift of the load's number in an OpID.
const LoadBits = 40

// NewOpID returns the identity of operation n of a load. Both are counted from
// 0; a load may be at most 63 and n below 2^40.
func NewOpID(load int, n uint64) OpID { return OpID(uint64(load)<<LoadBits | n) }

// Load returns the load that the operation belongs to.
func (id OpID) Load() int { return int(id>>LoadBits) & (1<<(IDBits-LoadBits) - 1) }

// Key is a key's number. All keys of a run are numbered through; a key's name matters only for its slot.
type Key uint32

// Op is what an application wants done: one command, or one command to each of
// several parts. It is the workload's word and says nothing of nodes.
type Op struct {
	ID      OpID
	Command Command
	// Kind tells apart the sorts of operations of one workload whose price
	// differs, such as a counter's increments and its reads.
	Kind OpKind
	// Keys is how many keys the operation touches. Where it is 1, Key and Slot
	// tell which; where it is more, the workload is asked for the list.
	Keys uint16
	Slot slots.Slot
	Key  Key
	// ValueBytes is the size of one value: of each value written or read.
	ValueBytes uint32
	// Life is for how long the keys live that the command writes or gives an end; 0 where it does
	// not say.
	Life time.Duration
}

// OpKind sorts the operations of a workload.
type OpKind uint8

// The kinds of operations.
const (
	ReadOp OpKind = iota
	WriteOp
	OpKinds // how many there are
)

// A KeyRef is a key and its slot.
type KeyRef struct {
	Key  Key
	Slot slots.Slot
}

// Kind says what a message tells its receiver.
type Kind uint8

// The kinds of messages. Those from Bus on concern nodes alone: From is who sent them, Owner for whom they are, and
// Conn the generation of the connection that they are about.
const (
	Request   Kind = iota // client to node: a command
	Reply                 // node to client: the same message with Verdict and Owner
	Replicate             // primary to replica: part of the replication stream
	Freed                 // client, to itself: a connection of pool number Call is free
	Next                  // load, to itself: worker number Call goes on
	Retry                 // client, to itself: a command of operation Call has paused, and is tried again
	Refresh               // client, to itself: it is time for a process to fetch the slot map
	Flush                 // client, to itself: it is time to send what waits of load Call
	CacheFill             // client, to itself: cache fill number Call goes on
	Dial                  // client to node: a connection waits to be accepted; back: it is to be tried again
	Dialing               // client, to itself: it is time to see to the opening of connection number Call

	Bus     // a packet of the cluster bus, number Call
	Syn     // the network, to itself: a connection that is to be opened
	Accept  // a connection waits to be accepted
	Opened  // the connection that the node was opening is open
	Refused // nobody listens where the node was connecting to
	Closed  // the other end of a connection is gone; Part: the Reason, if it is known
	Stall   // to oneself: the thread is blocked, on its core for Work and off it for Wait
	Order   // to oneself: an operator's command, number Call

	Handshake  // replica to primary: step Part of what comes before PSYNC
	Psync      // replica to primary: what follows Offset in history Call, please; Call 0: everything
	Welcome    // primary to replica: go on after step Part
	NotNow     // primary to replica: -LOADING or -NOMASTERLINK
	Continue   // primary to replica: that comes; from here on the history is Call
	FullResync // primary to replica: a snapshot comes instead, of history Call up to Offset; Value: its bytes, if known
	Snapshot   // primary to replica: Value bytes of it; with the flag Last, all of it has come
	Newline    // primary to replica: nothing, but a sign of life
	Acked      // replica to primary: REPLCONF ACK Offset
	Alive      // replica to primary: a newline, while it loads the snapshot
	Room       // the network to a primary: the socket to replica From takes more
	Pipe       // primary to itself: the child has written a piece of the snapshot
	Synced     // the answer to SYNCSLOTS, for the thread that has sent it
)

// A Message is anything one actor sends to another. As in etcd's raft package, a single
// flat struct serves every Kind, and each kind leaves the fields it does not need at zero.
//
// A request and its reply are the same Message: the node fills in the result and sends
// it back, and a client that follows a redirect sends it on to the next node.
//
// A Message is 128 bytes, exactly two cache lines, and holds no pointers.
type Message struct {
	ID OpID // operation that the message belongs to; also indexes its random draws

	Start   sim.Time // when the operation was due to start
	First   sim.Time // when the first attempt was sent, before any redirect or retransmission
	Sent    sim.Time // when the current attempt was sent
	Arrived sim.Time // when the current attempt reached the node's socket

	Wait time.Duration // time spent at the node without using its CPU
	Work time.Duration // CPU time that the node's main thread spends executing the message

	TTL    time.Duration // time to live that a write gives its keys; 0 if it sets none
	Offset uint64        // replication offset; in the reply to a write, the offset after that write

	// Value is the payload size in bytes: the size of each value for a command on keys, and
	// of the whole payload for anything else.
	Value int64

	Key    Key         // the command's first key
	From   sim.ActorID // sender
	Conn   uint32      // connection that carries the message; for a request, 0 is a private one
	Call   uint32      // handle of the state that the message refers to (see Kind); 0 for none
	Serial uint32      // generation of the Call handle, to detect that it has been reused
	Copy   uint32      // handle of the cached copy created by a read with the Copied flag
	Next   sim.Ref     // next message in the same Queue or pipeline

	Process uint16      // client process that sent the request
	Slot    slots.Slot  // hash slot of Key
	Owner   slots.Owner // destination node; in a redirect, the node to try next
	Keys    uint16      // number of keys
	Part    uint16      // position within a larger exchange, such as a multi-command operation
	Hops    uint16      // number of earlier attempts, such as redirects followed
	Longer  int16       // mean length of the key names in bytes, minus TypicalName
	Flags   Flags

	Kind    Kind
	Command Command
	Verdict Verdict
	Acks    uint8 // replica acknowledgments to wait for before replying (WAIT); 0 for none
}

// Draw returns the index of draws about this command on this hop: it is different for each command of an operation and
// for each hop. The two lowest of the 64 bits are free for the caller.
func (m *Message) Draw() uint64 {
	return uint64(m.ID)<<2 ^ uint64(m.Part)<<(IDBits+2) ^ uint64(m.Hops)<<60
}

// The sizes of a message on the wire, in bytes: what RESP adds to a command, to
// each key with its length, and to a reply.
const (
	keyBytes     = KeyBytes
	askingBytes  = 16 // ASKING
	valueBytes   = 7  // header of a value of up to 999 bytes
	statusBytes  = 5  // +OK\r\n
	errorBytes   = 40 // -MOVED 3999 127.0.0.1:6381\r\n, say
	controlBytes = 60 // of a line of the replication protocol, or an empty TCP segment
)

// TypicalName is how many bytes the name of a key has where nobody says more, as that of redis-benchmark's.
const TypicalName = 20

// KeyBytes is what such a key takes on the wire and in a snapshot, with its header: $20\r\n and \r\n.
const KeyBytes = TypicalName + 7

// NameBytes returns the same of a key with a name of so many bytes.
func NameBytes(length int) int64 { return int64(length + len(strconv.Itoa(length)) + 5) }

// AddressBytes is what a Sentinel sends of a primary.
const AddressBytes = 120

// InvalidationBytes is what a node sends about one key that is tracked, in RESP3.
const InvalidationBytes = 25 + KeyBytes

// Bytes returns the size of the message on the wire.
func (m *Message) Bytes() int64 {
	switch m.Kind {
	case Request:
		return m.RequestBytes()
	case Reply:
		return m.ReplyBytes()
	case Replicate, Bus, Snapshot:
		return m.Value
	}
	return controlBytes
}

// ReplyBytes returns the size of the answer to the command.
func (m *Message) ReplyBytes() int64 {
	switch {
	case m.Verdict != OK:
		return errorBytes
	case m.Command.Surveys():
		return m.Value
	}
	value := m.Value
	if m.Flags&Nil != 0 {
		value = 0 // it tells what there would have been
	}
	return m.Command.replyBytes(int64(m.Keys), value)
}

// replyBytes returns the size of the OK to the command, for so many keys with values of a size.
func (c Command) replyBytes(keys, value int64) int64 {
	s := &commands[c].sizes
	return s.status + keys*s.returns*(value+valueBytes)
}

// RequestBytes returns the size of the command, whatever has become of it.
func (m *Message) RequestBytes() int64 {
	payload := commands[m.Command].sizes.payload * (m.Value + valueBytes)
	bytes := commandBytes[m.Command] + int64(m.Keys)*(keyBytes+int64(m.Longer)+payload)
	if m.Flags&Asking != 0 {
		bytes += askingBytes
	}
	return bytes
}

// commandBytes are the sizes of the commands without keys and values: *2\r\n$3\r\nGET\r\n.
var commandBytes = func() (sizes [Commands]int64) {
	for c := range commands {
		sizes[c] = 4 + commands[c].sizes.more
		for _, word := range strings.Fields(commands[c].name) {
			sizes[c] += int64(len("$3\r\n\r\n") + len(word) + len(word)/10)
		}
	}
	return sizes
}()

// Flags is a set of options and results attached to a Message.
type Flags uint16

// Flags on requests.
const (
	Mixed    Flags = 1 << iota // the keys are in more than one slot
	Readonly                   // the connection has sent READONLY
	Asking                     // the command is preceded by ASKING
	Unasked                    // the client has stopped sending ASKING for this command
	Replace                    // RESTORE with the REPLACE option
	NX                         // SET NX or DEL of the lock that guards Key, rather than of Key itself
	Refill                     // the write repopulates a cache or its lock, so losing it loses no data
	Copied                     // the client's local cache needs to see the reply
	Taken                      // a host acknowledged the request and then crashed, so TCP never times out

	// Flags on replies.

	Nil          // the key did not exist, or its lock was already held
	Unreplicated // fewer than Acks replicas acknowledged the write in time
	Pushed       // an unsolicited notice from a Sentinel, such as +switch-master

	// Flags on messages between nodes.

	Back     // a bus packet sent on the link that its receiver opened, such as a PONG
	OnStream // a connection event for a replication link rather than a bus link
	GetAck   // this part of the replication stream ends with REPLCONF GETACK
	Last     // the final part of a snapshot
)
