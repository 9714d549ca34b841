package network

import (
	"slices"
	"time"

	"hotslot/sim"
	"hotslot/sim/wire"
)

// A host is the index of a machine. The nodes come first, then the client
// processes, and finally the machine that runs the operator's tools.
type host int

// A direction distinguishes the two legs of a round trip, so that each gets its
// own random latency.
type direction uint64

const (
	forward  direction = iota // a request, a SYN or any one-way message
	backward                  // a reply or a SYN-ACK
)

// Hosts models the machines on the network: their availability zones, the latency
// between them and their NICs.
type Hosts struct {
	// CrossZoneBytes counts the bytes sent between zones before the end of the
	// measurement window.
	CrossZoneBytes int64
	// CrossZoneClientBytes is the part of CrossZoneBytes that is not between two nodes.
	CrossZoneClientBytes int64

	nodes, processes int

	zones       []uint8            // by host
	multiZone   bool               // some host is outside zone 0
	baseLatency *sim.Quantiles     // latency within zone 0, or between any two hosts
	zoneLatency [][]*sim.Quantiles // indexed by sender and receiver zone; nil if latency is uniform
	draws       sim.Stream

	nics               []*nic     // indexed by host; nodes on one machine share a NIC
	unlimitedBandwidth bool       // no NIC has a bandwidth limit
	window             sim.Window // measurement window
	otherWindows       []sim.Window

	ledger *trafficLedger // nil until AttributeTraffic is called
}

func newHosts(c Config, seed uint64, nodes, processes int) Hosts {
	count := nodes + processes + 1
	h := Hosts{
		nodes:              nodes,
		processes:          processes,
		zones:              make([]uint8, count),
		baseLatency:        c.Latency.Quantiles(),
		draws:              sim.NewStream(seed, "network/latency"),
		nics:               make([]*nic, count),
		unlimitedBandwidth: c.NodeBandwidth == 0 && c.ClientBandwidth == 0,
	}
	for i := range h.nics {
		h.nics[i] = &nic{picosPerByte: picosPerByte(c.ClientBandwidth)}
		if i < nodes {
			h.nics[i] = &nic{picosPerByte: picosPerByte(c.NodeBandwidth),
				creditOut: newCredit(c.NodeBurst, c.NodeBandwidth), creditIn: newCredit(c.NodeBurst, c.NodeBandwidth)}
		}
	}
	for _, row := range c.ZoneLatency {
		var tables []*sim.Quantiles
		for _, d := range row {
			tables = append(tables, d.Quantiles())
		}
		h.zoneLatency = append(h.zoneLatency, tables)
	}
	if h.zoneLatency != nil {
		h.baseLatency = h.zoneLatency[0][0]
	}
	h.SetWindow(0, sim.Never)
	return h
}

// SetZones sets the availability zone of each node and each client process. By default
// all of them are in zone 0.
func (h *Hosts) SetZones(nodes, processes []uint8) {
	copy(h.zones, nodes)
	copy(h.zones[h.nodes:], processes)
	h.multiZone = slices.Max(h.zones) > 0
}

// Zone returns the availability zone of a node.
func (h *Hosts) Zone(node sim.ActorID) int { return int(h.zones[node]) }

// SameZone reports whether a node and a client process are in the same zone.
func (h *Hosts) SameZone(node sim.ActorID, process int) bool {
	return h.zones[node] == h.zones[h.nodes+process]
}

// ShareNIC makes node send and receive through the other node's NIC.
func (h *Hosts) ShareNIC(node, other sim.ActorID) { h.nics[node] = h.nics[other] }

// SameNIC reports whether two nodes share a NIC.
func (h *Hosts) SameNIC(node, other sim.ActorID) bool { return h.nics[node] == h.nics[other] }

// SetWindow sets the measurement window, and any others in which to count the use of the NICs. CrossZoneBytes
// stops counting at the end of the former. The default is the whole run.
func (h *Hosts) SetWindow(from, to sim.Time, others ...sim.Window) {
	h.window, h.otherWindows = sim.Window{From: from, To: to}, others
	for _, c := range h.nics {
		c.usage = sim.NewTallies(new(nicUsage), h.window, others)
	}
}

// BusyTime returns how long a host's NIC spent sending and receiving during the
// measurement window.
func (h *Hosts) BusyTime(node sim.ActorID) (out, in time.Duration) {
	return h.BusyTimeIn(h.window, node)
}

// BusyTimeIn is like BusyTime for any of the windows that were passed to [Hosts.SetWindow].
func (h *Hosts) BusyTimeIn(w sim.Window, node sim.ActorID) (out, in time.Duration) {
	u := h.nics[node].usage.In(w)
	return u[outbound].busy, u[inbound].busy
}

// BaselineLoad returns a node's outgoing and incoming traffic during one of those windows
// as multiples of its baseline bandwidth. They exceed 1 only if the node bursts.
func (h *Hosts) BaselineLoad(w sim.Window, node sim.ActorID) (out, in float64) {
	u := h.nics[node].usage.In(w)
	load := func(side int) float64 { return (u[side].busy + u[side].saved).Seconds() / w.Length().Seconds() }
	return load(outbound), load(inbound)
}

// CreditLeft returns the share of a node's burst credit that remains now, in the direction
// that has less. It returns 0 if the node cannot burst.
func (h *Hosts) CreditLeft(node sim.ActorID, now sim.Time) float64 {
	c := h.nics[node]
	if c.creditOut == nil {
		return 0
	}
	return float64(max(0, min(c.creditOut.left(now), c.creditIn.left(now)))) / float64(max(1, c.creditOut.size))
}

// CreditRunsOutAt returns when a node's burst credit first ran out in either direction, in
// seconds since the start of the run. If the credit outlasted the measurement window, it
// extrapolates from [Hosts.SustainedLoad]. It returns ok == false if the node cannot
// burst or its credit would last forever.
func (h *Hosts) CreditRunsOutAt(node sim.ActorID, weights *Weights) (seconds float64, ok bool) {
	c := h.nics[node]
	if c.creditOut == nil {
		return 0, false
	}
	out, in := h.SustainedLoad(h.window, node, weights)
	seconds, ok = c.creditOut.runsOutAt(h.window.To, out)
	if at, runsOut := c.creditIn.runsOutAt(h.window.To, in); runsOut && (!ok || at < seconds) {
		return at, true
	}
	return seconds, ok
}

// UseBandwidth charges a node's NIC for sending bytes to a receiver that is not
// simulated, and returns when the last one leaves.
func (h *Hosts) UseBandwidth(depart sim.Time, node sim.ActorID, bytes int64) sim.Time {
	if !h.unlimitedBandwidth {
		_, depart = h.nics[node].send(depart, bytes)
	}
	return depart
}

// ToolProcess returns the Message.Process value for requests from the operator's tools.
func (h *Hosts) ToolProcess() uint16 { return uint16(h.processes) }

// NodeProcess returns the Message.Process value for requests that node sends to another
// node, as MIGRATE does.
func (h *Hosts) NodeProcess(node sim.ActorID) uint16 { return uint16(h.processes + 1 + int(node)) }

// NodeOf returns the node that sent request m. It is the inverse of NodeProcess.
func (h *Hosts) NodeOf(m *wire.Message) sim.ActorID {
	return sim.ActorID(int(m.Process) - h.processes - 1)
}

// fromClient reports whether request m came from a client process rather than from a
// tool or a node.
func (h *Hosts) fromClient(m *wire.Message) bool { return int(m.Process) < h.processes }

// requester returns the host that sent request m and receives its reply.
func (h *Hosts) requester(m *wire.Message) host {
	if int(m.Process) > h.processes {
		return host(h.NodeOf(m))
	}
	return host(h.nodes + int(m.Process))
}

// latency draws the one-way latency of m, excluding any delay added by faults.
func (h *Hosts) latency(m *wire.Message, dir direction, from, to host) time.Duration {
	table := h.baseLatency
	if h.multiZone && h.zoneLatency != nil {
		table = h.zoneLatency[h.zones[from]][h.zones[to]]
	}
	return table.Draw(h.draws, m.DrawIndex()^uint64(dir))
}

// canReorder reports whether jitter or queuing at a NIC could let one packet overtake
// another.
func (h *Hosts) canReorder() bool {
	_, constant := h.baseLatency.Constant()
	return !constant || h.zoneLatency != nil || !h.unlimitedBandwidth
}

// transmit passes bytes through the NICs of both hosts and returns the arrival time of
// the last byte.
func (h *Hosts) transmit(now, depart sim.Time, from, to host, latency time.Duration, bytes int64) sim.Time {
	if h.multiZone && h.zones[from] != h.zones[to] && depart < h.window.To {
		h.CrossZoneBytes += bytes
		if int(max(from, to)) >= h.nodes {
			h.CrossZoneClientBytes += bytes
		}
	}
	if h.unlimitedBandwidth {
		return depart.Add(latency)
	}
	sender, receiver := h.nics[from], h.nics[to]
	first, last := sender.send(depart, bytes)
	return max(last.Add(latency), receiver.receive(now, first.Add(latency), bytes))
}
