package wire

import (
	"time"

	"hotslot/sim"
	"hotslot/sim/slots"
)

// A Plain is the most common request, in one cache line: an operation of one plain command for one key, which has left
// when it was due, on a connection of its own. Most are executed and answered in this form. One that has anything else
// happen to it becomes a Message first. Fields mean what they do there.
type Plain struct {
	sim.Delivery // at the node
	ID           OpID
	Start        sim.Time
	Work         time.Duration
	Offset       uint64
	Key          Key
	Value        uint32
	Slot         slots.Slot
	Process      uint16
	Longer       int16
	Command      Command
	Flags        Flags
}

// An Answer is the OK to a Plain request.
type Answer struct {
	*Plain
	Left, Arrives sim.Time // at the node, and at the client
}

// Draw returns what Message.Draw does.
func (p *Plain) Draw() uint64 { return uint64(p.ID) << 2 }

// ReplyBytes returns the size of the answer.
func (p *Plain) ReplyBytes() int64 { return p.Command.replyBytes(1, int64(p.Value)) }

// Unfold writes the request of a client on the message that has a handle, as it is when it reaches its node.
func (p *Plain) Unfold(client sim.ActorID, ref sim.Ref, m *Message) {
	*m = Message{}
	m.Kind, m.From, m.Next, m.Keys = Request, client, ref, 1
	m.ID, m.Start, m.First, m.Sent, m.Wait = p.ID, p.Start, p.Start, p.Start, time.Duration(p.Due)
	m.Work, m.Offset, m.Key, m.Value, m.Slot = p.Work, p.Offset, p.Key, p.Value, p.Slot
	m.Process, m.Longer, m.Command, m.Flags = p.Process, p.Longer, p.Command, p.Flags
}
