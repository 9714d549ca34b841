package network

import (
	"math"
	"slices"
	"time"

	"hotslot/sim"
	"hotslot/sim/wire"
)

// A Side is a set of nodes and client processes, each indexed by its number. Numbers
// beyond the end of a slice are not in the set.
type Side struct{ Nodes, Processes []bool }

// A Fault disrupts the traffic between two sets of hosts.
type Fault struct {
	A, B    Side
	OneWay  bool          // affect only traffic from A to B
	BusOnly bool          // affect only the cluster bus
	Cut     bool          // block all traffic
	Latency time.Duration // extra one-way latency
	Loss    float64       // fraction of transmissions that are lost, from 0 to 1
}

// AddFault puts a fault into effect and returns a handle for RemoveFault.
func (n *Network) AddFault(f Fault) int {
	n.enableFaults()
	return n.faults.add(f, len(n.Hosts.nics))
}

// RemoveFault ends a fault. Messages that it blocked are delivered at their next
// retransmission.
func (n *Network) RemoveFault(handle int) {
	n.faults.active = slices.DeleteFunc(n.faults.active, func(f activeFault) bool { return f.handle == handle })
}

// Healthy reports whether no fault is in effect, no host is down and no shared connection
// is waiting to retransmit.
func (n *Network) Healthy() bool {
	return len(n.faults.active) == 0 && !slices.Contains(n.faults.crashed, true) && n.backoffs.isEmpty()
}

// enableFaults makes the network check each message for faults from now on.
func (n *Network) enableFaults() {
	n.faults.everFaulted = true
	n.Bus.enforceOrder()
	n.register()
}

// A faultSet holds the faults in effect and the hosts that are down.
type faultSet struct {
	everFaulted bool // a fault or host crash has occurred during this run
	active      []activeFault
	nextHandle  int    // number of faults added so far, which is the next handle
	crashed     []bool // whether each node's host is down
	draws       sim.Stream
}

// An activeFault is a Fault prepared for fast lookups.
type activeFault struct {
	Fault
	handle    int
	sides     []uint8 // each host's membership bits: sideA, sideB or both
	lossBelow uint64  // a transmission is lost if its random draw is below this
}

const (
	sideA = 1 << iota
	sideB
)

func newFaultSet(seed uint64, nodes int) faultSet {
	return faultSet{crashed: make([]bool, nodes), draws: sim.NewStream(seed, "network/loss")}
}

// add puts f into effect on a network with the given number of hosts.
func (s *faultSet) add(f Fault, hosts int) (handle int) {
	a := activeFault{Fault: f, handle: s.nextHandle, sides: make([]uint8, hosts), lossBelow: math.MaxUint64}
	if f.Loss < 1 {
		a.lossBelow = uint64(f.Loss*(1<<63)) * 2
	}
	mark := func(sides []uint8, members []bool, side uint8) {
		for i, member := range members {
			if member {
				sides[i] |= side
			}
		}
	}
	nodes := len(s.crashed)
	mark(a.sides, f.A.Nodes, sideA)
	mark(a.sides, f.B.Nodes, sideB)
	mark(a.sides[nodes:], f.A.Processes, sideA)
	mark(a.sides[nodes:], f.B.Processes, sideB)
	s.active = append(s.active, a)
	s.nextHandle++
	return a.handle
}

// affects reports whether f applies to a packet between two hosts. The bus argument says
// whether the packet is on the cluster bus.
func (f *activeFault) affects(from, to host, bus bool) bool {
	if f.BusOnly && !bus {
		return false
	}
	src, dst := f.sides[from], f.sides[to]
	return src&sideA != 0 && dst&sideB != 0 || !f.OneWay && src&sideB != 0 && dst&sideA != 0
}

// isDown reports whether h is the host of a node and has crashed.
func (s *faultSet) isDown(h host) bool { return int(h) < len(s.crashed) && s.crashed[h] }

// separates reports whether the clients' packets between two hosts are blocked in either direction.
func (s *faultSet) separates(a, b host) bool { return s.blocks(a, b, false) || s.blocks(b, a, false) }

// blocks reports whether a partition or a crashed host stops all packets between two hosts.
func (s *faultSet) blocks(from, to host, bus bool) bool {
	if s.isDown(from) || s.isDown(to) {
		return true
	}
	for i := range s.active {
		if f := &s.active[i]; f.Cut && f.affects(from, to, bus) {
			return true
		}
	}
	return false
}

// delay returns the latency that faults add between two hosts. If busOnly is true,
// it considers the faults that affect only the cluster bus; otherwise it considers
// those that affect all traffic.
func (s *faultSet) delay(from, to host, busOnly bool) time.Duration {
	var d time.Duration
	for i := range s.active {
		if f := &s.active[i]; f.BusOnly == busOnly && f.affects(from, to, busOnly) {
			d += f.Latency
		}
	}
	return d
}

// drops reports whether a transmission of m is blocked or randomly lost. Attempts are
// counted from 0.
func (s *faultSet) drops(r route, m *wire.Message, attempt int) bool {
	if s.blocks(r.from, r.to, r.bus) {
		return true
	}
	for i := range s.active {
		f := &s.active[i]
		if f.lossBelow > 0 && f.affects(r.from, r.to, r.bus) &&
			s.draws.Sub(f.handle<<8|attempt).At(m.DrawIndex()^uint64(r.dir)) < f.lossBelow {
			return true
		}
	}
	return false
}
