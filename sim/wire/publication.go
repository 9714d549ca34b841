package wire

import (
	"hotslot/sim"
	"hotslot/sim/slots"
)

// A Publication is a pub/sub message on its way to the subscribers of a channel.
type Publication struct {
	Start   sim.Time // when the publisher was due to send it
	Bytes   int64    // size of the message that each subscriber receives
	Channel Key

	// Undelivered is the number of subscribers for which no node has queued the message yet.
	Undelivered int32

	Slot    slots.Slot // hash slot of Channel
	Command Command    // PUBLISH or SPUBLISH
}

// NewPublication returns the message that command m publishes.
func NewPublication(m *Message) Publication {
	const headerBytes = int64(len("*3\r\n$7\r\nmessage\r\n"))
	return Publication{Start: m.Start, Channel: m.Key, Slot: m.Slot, Command: m.Command,
		Bytes: headerBytes + KeyBytes + int64(m.KeyLenDelta) + m.Size + valueHeaderBytes}
}
