package sentinel

import (
	"time"

	"hotslot/sim"
	"hotslot/sim/slots"
)

// A Message is what a Sentinel sends to a server or to another Sentinel, or the answer.
type Message struct {
	Number uint32 // its place among the Messages
	Kind   Kind

	Primary   slots.Owner // Hello, Heard, Ask: the one that it is about; ReplicaOf: the new one, slots.None for NO ONE
	Epoch     uint64      // Hello, Heard, Ask: the sender's current epoch; Vote: that of the vote
	Config    uint64      // Hello, Heard: the configuration epoch of the primary
	From      slots.Owner // Heard: the Sentinel that has published it
	Candidate slots.Owner // Ask: the Sentinel that wants a vote; Vote: the one that has it; or slots.None
	Down      bool        // Vote: the primary is down

	Info Info // Report
}

// Kind is the kind of a Message.
type Kind uint8

// The kinds.
const (
	Ping      Kind = iota // PING
	Pong                  // an answer that counts: "PONG" or an error such as "LOADING"
	Busy                  // the error "BUSY", to anything: a script runs for too long
	AskInfo               // INFO
	Report                // its answer
	Hello                 // PUBLISH __sentinel__:hello
	Published             // its answer
	Heard                 // what subscribers get of it
	Ask                   // SENTINEL "is-master-down-by-addr"
	Vote                  // its answer
	ReplicaOf             // REPLICAOF, CONFIG REWRITE and CLIENT KILL, in one transaction
)

// bytes of a message on the wire. INFO was 5 KB in Redis 7.0.15.
var bytes = [...]uint32{Ping: 14, Pong: 7, Busy: 84, AskInfo: 14, Report: 5024, Hello: 170, Published: 4, Heard: 190,
	Ask: 150, Vote: 60, ReplicaOf: 280}

// Bytes returns the size of the message on the wire.
func (m *Message) Bytes() uint32 { return bytes[m.Kind] }

// Info is what a Sentinel reads in a server's INFO.
type Info struct {
	RunID       uint64 // of the process; decides ties
	IsPrimary   bool
	Follows     slots.Owner   // a replica's primary
	LinkUp      bool          // and whether it is in sync with that (master_link_status)
	LinkDownFor time.Duration // master_link_down_since_seconds; 0 while it is up
	Offset      uint64        // slave_repl_offset
}

// Messages are the messages of a run on their way. Released ones are used again.
type Messages struct{ slab sim.Slab[*Message] }

// New returns a copy of a message, with a number.
func (m *Messages) New(message Message) *Message {
	message.Number = m.slab.New()
	kept := &m.slab.All[message.Number]
	if *kept == nil {
		*kept = new(Message)
	}
	**kept = message
	return *kept
}

// At returns the message of a number.
func (m *Messages) At(number uint32) *Message { return m.slab.All[number] }

// Release frees a message that was read or lost.
func (m *Messages) Release(number uint32) { m.slab.Free(number) }
