package node

import (
	"time"

	"hotslot/sim"
	"hotslot/sim/cost"
	"hotslot/sim/wire"
)

// monitors are the clients that have sent MONITOR, and what they get in this cycle.
type monitors struct {
	clients int
	bytes   int64 // for each of them
}

// monitorBytes is what MONITOR prints of a command beside its arguments: when, and by whom it was sent.
const monitorBytes = 45

// Monitor adds clients that see every command, or removes some if more is negative.
func (n *Node) Monitor(more int) { n.monitors.clients = max(0, n.monitors.clients+more) }

// feed writes a command down for them (replicationFeedMonitors). It returns when that is done.
func (x *monitors) feed(at sim.Time, m *wire.Message, c *cost.Model) sim.Time {
	if x.clients == 0 || m.Command.Tool() {
		return at
	}
	x.bytes += monitorBytes + m.RequestBytes()
	return at.Add(c.Monitor + time.Duration(x.clients-1)*c.MonitorCopy)
}

// send writes to them what they have to get.
func (x *monitors) send(h *host, at sim.Time) sim.Time {
	if x.bytes == 0 {
		return at
	}
	for range x.clients {
		at = at.Add(h.Costs.SocketWrite(x.bytes))
		h.usage.RecordWrite(at, x.bytes, 0)
		h.Net.Hosts.UseBandwidth(at, h.id, x.bytes)
	}
	x.bytes = 0
	return at
}
