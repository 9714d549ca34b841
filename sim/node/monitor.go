package node

import (
	"slices"
	"time"

	"hotslot/sim"
	"hotslot/sim/outbuf"
	"hotslot/sim/serverstats"
	"hotslot/sim/wire"
)

// monitors tracks the clients that are running MONITOR.
type monitors struct {
	proc    *process
	buffers *outbuf.Buffers
	clients []*monitor
}

// A monitor is the connection of a client that is running MONITOR. It implements
// [outbuf.Conn]. The client itself is not simulated.
type monitor struct {
	socket
	closed bool
}

// monitorPrefixBytes is the size of the timestamp and client address on a MONITOR line.
const monitorPrefixBytes = 45

// AddMonitors changes the number of clients running MONITOR by delta, down to a minimum of 0.
func (n *Node) AddMonitors(delta int) {
	ms := &n.monitors
	for ; delta > 0; delta-- {
		n.stats.recordEvent(n.env.Sched.Now(), 0, "monitor")
		c := new(monitor)
		c.socket = newSocket(ms.proc, c, &n.env.monitorClass, uint64(len(ms.clients)))
		ms.clients = append(ms.clients, c)
	}
	for ; delta < 0 && len(ms.clients) > 0; delta++ {
		ms.buffers.Discard(&ms.clients[0].Buffer)
		ms.clients = ms.clients[1:]
	}
}

// feed formats command m for the monitors (replicationFeedMonitors).
func (ms *monitors) feed(at sim.Time, m *wire.Message) sim.Time {
	ms.clients = slices.DeleteFunc(ms.clients, func(c *monitor) bool { return c.closed })
	if len(ms.clients) == 0 {
		return at
	}
	for _, c := range ms.clients {
		ms.buffers.Add(at, &c.Buffer, monitorPrefixBytes+m.RequestBytes())
	}
	costs := ms.proc.env.Costs
	return ms.proc.spend(at, serverstats.Monitors, costs.Monitor+time.Duration(len(ms.clients)-1)*costs.ExtraMonitor)
}

// Send uses the node's bandwidth, which is all that limits the client.
func (c *monitor) Send(at sim.Time, bytes int64, _ time.Duration) {
	c.proc.usage.RecordWrite(at, bytes, 0)
	c.fill(bytes, c.proc.env.Net.Hosts.UseBandwidth(at, c.proc.id, bytes))
}

// Close ends the MONITOR command. The client does not reconnect.
func (c *monitor) Close(at sim.Time) {
	c.proc.usage.RecordDisconnect(at)
	c.closed = true
}
