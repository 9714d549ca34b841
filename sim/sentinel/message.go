package sentinel

import (
	"time"

	"hotslot/sim"
	"hotslot/sim/slots"
)

// A Message is a command that a Sentinel sends to a server or another Sentinel, or the reply
// to one.
type Message struct {
	Number uint32 // index in the Messages pool
	Kind   Kind

	Primary     slots.Owner // the monitored primary; in a ReplicaOf, the new primary or slots.None for NO ONE
	Epoch       uint64      // the sender's current epoch; in a vote, the epoch of that vote
	ConfigEpoch uint64      // in a hello, the primary's configuration epoch
	From        slots.Owner // in a hello, the Sentinel that published it
	Candidate   slots.Owner // the Sentinel that requests or receives a vote, or slots.None
	Down        bool        // whether the replying Sentinel considers the primary down

	Info Info // contents of an INFO reply
}

// A Kind identifies the command or reply that a Message carries.
type Kind uint8

// Message kinds.
const (
	Ping          Kind = iota // PING
	Pong                      // a valid reply to PING: PONG, or an error such as LOADING
	Busy                      // a BUSY error from a server that is running a long script
	InfoRequest               // INFO
	InfoReply                 // reply to INFO
	Hello                     // PUBLISH __sentinel__:hello
	HelloReply                // reply to PUBLISH
	HelloDelivery             // a hello message as delivered to subscribers
	IsDownRequest             // SENTINEL is-master-down-by-addr
	IsDownReply               // reply to SENTINEL is-master-down-by-addr
	ReplicaOf                 // REPLICAOF, CONFIG REWRITE and CLIENT KILL, in one transaction
)

// messageBytes holds the size of each kind of message on the wire. The INFO reply was measured
// on Redis 7.0.15.
var messageBytes = [...]uint32{Ping: 14, Pong: 7, Busy: 84, InfoRequest: 14, InfoReply: 5024, Hello: 170, HelloReply: 4,
	HelloDelivery: 190,
	IsDownRequest: 150, IsDownReply: 60, ReplicaOf: 280}

// Bytes returns the size of the message on the wire.
func (m *Message) Bytes() uint32 { return messageBytes[m.Kind] }

// Info holds the fields that a Sentinel uses from a server's INFO reply.
type Info struct {
	RunID       uint64 // identifies the process; breaks ties between replicas
	IsPrimary   bool
	Follows     slots.Owner   // the server's primary, if it is a replica
	LinkUp      bool          // whether the server's replication link is up (master_link_status)
	LinkDownFor time.Duration // master_link_down_since_seconds; 0 while the link is up
	Offset      uint64        // slave_repl_offset
}

// Messages is a pool that holds the messages in flight during a run.
type Messages struct{ slab sim.Slab[*Message] }

// New returns a pooled copy of message with its Number set.
func (m *Messages) New(message Message) *Message {
	message.Number = m.slab.New()
	pooled := &m.slab.All[message.Number]
	if *pooled == nil {
		*pooled = new(Message)
	}
	**pooled = message
	return *pooled
}

// At returns the message with the given number.
func (m *Messages) At(number uint32) *Message { return m.slab.All[number] }

// Release returns a delivered or dropped message to the pool.
func (m *Messages) Release(number uint32) { m.slab.Free(number) }
