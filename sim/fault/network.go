package fault

import (
	"slices"

	"hotslot/sim/network"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// addNetworkFault partitions the event's two sides, or adds latency and packet loss
// between them.
func (t target) addNetworkFault() {
	f := network.Fault{
		Latency: t.Duration,
		OneWay:  t.OneWay,
		BusOnly: t.BusOnly,
		Loss:    t.Loss,
		Cut:     t.Do == DoPartition,
	}
	f.A, f.B = t.s.side(t.Nodes), t.s.side(t.Others)
	if len(t.Others) == 0 {
		f.B = t.s.complement(f.A)
	}
	t.s.networkFaults[t.index] = t.s.Net.AddFault(f)
	kind := wire.EventPartition
	if t.Do == DoDegradeLink {
		kind = wire.EventLinkChange
	}
	betweenNodes := int64(0)
	if slices.Contains(f.A.Nodes, true) && slices.Contains(f.B.Nodes, true) {
		betweenNodes = 1
	}
	t.s.Observer.Happened(wire.Event{At: t.now, Kind: kind, Node: slots.None, About: slots.None, A: int64(t.index),
		B: betweenNodes})
}

// removeNetworkFault ends the event's partition or link degradation, if it is in effect.
func (t target) removeNetworkFault() {
	id := t.s.networkFaults[t.index]
	if id < 0 {
		return
	}
	t.s.Net.RemoveFault(id)
	t.s.networkFaults[t.index] = -1
	t.s.Observer.Happened(wire.Event{At: t.now, Kind: wire.EventHeal, Node: slots.None, About: slots.None,
		A: int64(t.index)})
}

// heal ends the network fault named by EndsEvent.
func (t target) heal() {
	for i := range t.s.Events {
		if t.s.Events[i].Name == t.EndsEvent {
			t.s.target(t.now, i).removeNetworkFault()
		}
	}
}

// side converts a list of selectors to one side of a network fault.
func (s *Schedule) side(selectors []Selector) network.Side {
	side := network.Side{Nodes: make([]bool, s.Shape.Hosts()), Processes: selectProcesses(selectors, s.Caller.Config())}
	for _, id := range s.HostsAt(selectors) {
		side.Nodes[id] = true
	}
	for _, p := range selectors {
		for i := 0; p.Kind == AtProxy && i < s.Proxy.Workers; i++ {
			side.Processes[p.I*s.Proxy.Workers+i] = true
		}
	}
	return side
}

// complement returns a side with every node and Sentinel that is not in a. It includes no
// clients, which are affected only if they are selected explicitly.
func (s *Schedule) complement(a network.Side) network.Side {
	b := network.Side{Nodes: make([]bool, len(a.Nodes)), Processes: make([]bool, len(a.Processes))}
	for i := range a.Nodes {
		b.Nodes[i] = !a.Nodes[i]
	}
	return b
}
