package network

import (
	"hotslot/sim"
	"hotslot/sim/wire"
)

// Weights holds a factor for the traffic of each workload number. It converts what a run has measured to a
// long-term mean: a daily job may fill the run, but is idle for the rest of the day.
type Weights [wire.MaxWorkloads]float64

// byWorkload holds a number of bytes for each workload number.
type byWorkload [wire.MaxWorkloads]int64

// sums returns the plain and the weighted sum of b.
func (b *byWorkload) sums(weights *Weights) (plain, weighted float64) {
	for i, bytes := range b {
		plain += float64(bytes)
		weighted += float64(float64(bytes) * weights[i])
	}
	return plain, weighted
}

// weigh applies weights to a total number of bytes, of which those in direct belong to known workloads. The rest,
// which is replication and the delivery of published messages, is divided in proportion to the bytes written.
func weigh(total float64, direct, written *byWorkload, weights *Weights) float64 {
	known, weighted := direct.sums(weights)
	restWeight := 1.0
	if plain, scaled := written.sums(weights); plain > 0 {
		restWeight = scaled / plain
	}
	if known > total { // Some messages are still queued.
		return total * weighted / known
	}
	return weighted + float64((total-known)*restWeight)
}

// A trafficLedger attributes traffic to workloads.
type trafficLedger struct {
	// These cover the same time as Hosts.CrossZoneBytes.
	crossZoneClients, crossZoneNodes, written byWorkload

	windows sim.Tallies[nicTraffic]
}

// A nicTraffic attributes the traffic of one window to workloads.
type nicTraffic struct {
	out, in map[*nic]*byWorkload // for NICs that can burst
	written byWorkload
}

// AttributeTraffic makes h count bytes by workload, without which [Weights] have no effect.
// Call it after [Hosts.SetWindow].
func (h *Hosts) AttributeTraffic() {
	h.ledger = &trafficLedger{windows: sim.NewTallies(new(nicTraffic), h.window, h.otherWindows)}
	for _, w := range h.ledger.windows {
		t := w.Counters
		t.out, t.in = map[*nic]*byWorkload{}, map[*nic]*byWorkload{}
		for _, c := range h.nics {
			if c.creditOut != nil {
				t.out[c], t.in[c] = new(byWorkload), new(byWorkload)
			}
		}
	}
}

// attribute records the given bytes of a request, reply or heartbeat m, if traffic is being attributed.
func (h *Hosts) attribute(depart sim.Time, from, to host, m *wire.Message, bytes int64) {
	if h.ledger != nil {
		h.addToLedger(depart, from, to, m, bytes)
	}
}

func (h *Hosts) addToLedger(depart sim.Time, from, to host, m *wire.Message, bytes int64) {
	if depart >= h.window.To {
		return
	}
	l, workload := h.ledger, m.ID.Workload()
	var written int64
	if m.Kind == wire.MsgRequest && (m.Command.Writes() || m.Command.Publishes()) {
		written = bytes
	}
	l.written[workload] += written
	switch {
	case h.zones[from] == h.zones[to]:
	case int(max(from, to)) >= h.nodes:
		l.crossZoneClients[workload] += bytes
	default:
		l.crossZoneNodes[workload] += bytes
	}
	for t := range l.windows.At(depart) {
		t.written[workload] += written
		for _, side := range [...]*byWorkload{t.out[h.nics[from]], t.in[h.nics[to]]} {
			if side != nil {
				side[workload] += bytes
			}
		}
	}
}

// WeightedCrossZoneBytes returns CrossZoneBytes and CrossZoneClientBytes with the given weights applied.
func (h *Hosts) WeightedCrossZoneBytes(weights *Weights) (all, clients float64) {
	clients, nodes := float64(h.CrossZoneClientBytes), float64(h.CrossZoneBytes-h.CrossZoneClientBytes)
	if l := h.ledger; l != nil {
		clients = weigh(clients, &l.crossZoneClients, &l.written, weights)
		nodes = weigh(nodes, &l.crossZoneNodes, &l.written, weights)
	}
	return clients + nodes, clients
}

// SustainedLoad is like [Hosts.BaselineLoad], but applies the given weights if the node can burst, because its
// credit evens out the traffic.
func (h *Hosts) SustainedLoad(w sim.Window, node sim.ActorID, weights *Weights) (out, in float64) {
	out, in = h.BaselineLoad(w, node)
	l, c := h.ledger, h.nics[node]
	if l == nil || c.creditOut == nil {
		return out, in
	}
	t := l.windows.In(w)
	baseline := float64(w.Length()) * 1000 / float64(c.picosPerByte) // bytes in the window
	return weigh(float64(out*baseline), t.out[c], &t.written, weights) / baseline,
		weigh(float64(in*baseline), t.in[c], &t.written, weights) / baseline
}
