package node

import (
	"hotslot/sim"
	"hotslot/sim/serverstats"
	"hotslot/sim/wire"
)

// An outbox holds replication control messages and replies to Sentinels until the
// write phase of the cycle. They are sent before the replies to clients.
type outbox struct {
	proc  *process
	queue []sim.Ref
}

func (o *outbox) reset() { o.queue = nil }

// add queues m for the node m.To.
func (o *outbox) add(m wire.Message) {
	ref, queued := o.proc.env.Sched.New()
	*queued = m
	queued.From, queued.ID = o.proc.id, o.proc.nextMessageID()
	o.queue = append(o.queue, ref)
}

// flush sends the queued messages, each in a write of its own.
func (o *outbox) flush(at sim.Time) sim.Time {
	p := o.proc
	for i, ref := range o.queue {
		at = p.spend(at, serverstats.Replication, p.env.Costs.Write)
		if at > p.killAt {
			o.queue = o.queue[i:]
			return at
		}
		if m := p.env.Sched.At(ref); m.Kind == wire.MsgBus {
			p.usage.RecordWrite(at, m.Size, 0)
			p.env.Net.SendBus(at, ref, m)
		} else {
			p.env.Net.SendReplication(at, ref, m)
		}
	}
	o.queue = o.queue[:0]
	return at
}
