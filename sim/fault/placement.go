package fault

import (
	"slices"
	"time"

	"hotslot/sim/deployment"
	"hotslot/sim/slots"
)

// A Selector selects nodes, Sentinels, client processes or a proxy pod.
type Selector struct {
	Kind SelectorKind
	I, J int    // indexes or a slot number, depending on Kind
	Key  string // if set, selects this key's slot instead of slot number I, or names the workload of AtClient
}

// A SelectorKind determines what a Selector selects and how its I and J fields are interpreted.
type SelectorKind uint8

// Kinds of selectors. Ranges are inclusive, and "initial" refers to a node's role at the
// start of the run.
const (
	AtPrimary       SelectorKind = iota // initial primary I
	AtPrimaries                         // initial primaries I to J
	AtReplicas                          // all initial replicas of primaries I to J
	AtReplica                           // initial replica J of primary I
	AtPrimaryOfSlot                     // current primary of slot I, by majority view
	AtReplicaOfSlot                     // current replica J of the primary of slot I
	AtMachine                           // all nodes and Sentinels on machine I
	AtZone                              // all nodes and Sentinels in zone I
	AtAdded                             // added node I, counting only nodes added during the run
	AtAllAdded                          // added nodes I to J
	AtClients                           // client processes in zone I, or all of them if I is negative
	AtAll                               // all nodes that have been started, and all Sentinels
	AtClient                            // client process I of the group that starts with process J
	AtSentinels                         // all Sentinels
	AtSentinel                          // Sentinel I
	AtProxy                             // proxy pod I
	AtBusiest                           // the primary with the most main-thread CPU time so far
)

// Placement assigns nodes to machines and availability zones. By default, primary i and Sentinel i run on machine i,
// and replica j of that primary on machine i+j+1, all modulo Machines. Machine m is in zone m modulo Zones. If Machines
// is 0, every node has its own machine, and zones are assigned by the same formula.
type Placement struct {
	Machines  int // number of machines; 0 means one per node
	Zones     int // number of zones; 0 means 1
	Cores     int // cores per machine, shared by all threads of its nodes; 0 means unlimited
	Overrides []PlacementOverride
}

// PlacementOverride overrides the default placement of the selected nodes. Its At
// field selects a machine or a zone. For a zone, each node moves to the next
// machine in that zone. If several overrides match a node, the last one wins.
type PlacementOverride struct{ Nodes, At Selector }

// A Map finds the machine and zone of each node in a system, and resolves
// selectors to nodes.
type Map struct {
	*deployment.System
	Placement Placement
}

// Machine returns the index of the machine that runs a node or Sentinel.
func (m *Map) Machine(id int) int {
	machine, _ := m.locate(id)
	return machine
}

// Zone returns the index of the availability zone of a node or Sentinel.
func (m *Map) Zone(id int) int {
	_, zone := m.locate(id)
	return zone
}

// locate returns the machine and zone of a node or Sentinel.
func (m *Map) locate(id int) (machine, zone int) {
	p, zones := &m.Placement, max(1, m.Placement.Zones)
	position := id // position in the round-robin assignment
	if primary, replica := m.Shape.ShardOf(id); primary >= 0 {
		position = primary + replica + 1
	} else if sentinel := id - m.Shape.Nodes(); sentinel >= 0 {
		position = sentinel
	}
	machine = id
	if p.Machines > 0 {
		position %= p.Machines
		machine = position
	}
	zone = position % zones
	for i := range p.Overrides {
		e := &p.Overrides[i]
		switch {
		case !m.matches(e.Nodes, id):
		case e.At.Kind == AtMachine:
			machine, zone = e.At.I, e.At.I%zones
		default:
			zone = e.At.I
			for p.Machines > 0 && machine%zones != zone {
				machine = (machine + 1) % p.Machines
			}
		}
	}
	return machine, zone
}

// NodesAt returns the IDs of the nodes that currently match any of the selectors,
// in ascending order. It excludes Sentinels.
func (m *Map) NodesAt(selectors []Selector) []int {
	all := m.HostsAt(selectors)
	end, _ := slices.BinarySearch(all, len(m.Nodes))
	return all[:end]
}

// HostsAt is like NodesAt but includes Sentinels, whose IDs follow those of the nodes.
func (m *Map) HostsAt(selectors []Selector) (ids []int) {
	selectors = slices.Clone(selectors)
	for i, p := range selectors {
		if p.Key != "" { // key distribution depends on the kind of deployment
			selectors[i].I = int(slots.Division{
				Primaries: m.Shape.Primaries,
				By:        m.Shape.Distribution,
			}.Finder().Of(p.Key))
		}
	}
	for id := range m.Shape.Hosts() {
		if slices.ContainsFunc(selectors, func(p Selector) bool { return m.matches(p, id) }) {
			ids = append(ids, id)
		}
	}
	return ids
}

// CountPrimaries returns how many of the initial primaries the selectors match. It needs only the shape of the
// system, and so counts one primary for each selector that depends on the state of a run.
func (m *Map) CountPrimaries(selectors []Selector) (n int) {
	var fixed []Selector
	for _, p := range selectors {
		switch p.Kind {
		case AtPrimaryOfSlot, AtBusiest:
			n++
		case AtReplicaOfSlot:
		default:
			fixed = append(fixed, p)
		}
	}
	for id := range m.Shape.Primaries {
		if slices.ContainsFunc(fixed, func(p Selector) bool { return m.matches(p, id) }) {
			n++
		}
	}
	return min(n, m.Shape.Primaries)
}

// matches reports whether p currently selects the node or Sentinel id.
func (m *Map) matches(p Selector, id int) bool {
	switch p.Kind {
	case AtPrimary:
		return id == p.I && p.I < m.Shape.Primaries
	case AtPrimaries:
		return id >= p.I && id <= p.J && id < m.Shape.Primaries
	case AtReplica:
		primary, replica := m.Shape.ShardOf(id)
		return primary == p.I && replica == p.J
	case AtReplicas:
		primary, replica := m.Shape.ShardOf(id)
		return primary >= p.I && primary <= p.J && replica >= 0
	case AtPrimaryOfSlot:
		return slots.Owner(id) == m.OwnerOf(slots.Slot(p.I))
	case AtReplicaOfSlot:
		return id == m.ReplicaOf(slots.Slot(p.I), p.J)
	case AtMachine:
		return m.Machine(id) == p.I && m.started(id)
	case AtZone:
		return m.Zone(id) == p.I && m.started(id)
	case AtAdded:
		return id == m.Shape.InitialNodes()+p.I
	case AtAllAdded:
		return id >= m.Shape.InitialNodes()+p.I && id <= m.Shape.InitialNodes()+p.J
	case AtBusiest:
		return slots.Owner(id) == m.busiest()
	case AtAll:
		return m.started(id)
	case AtSentinels:
		return id >= m.Shape.Nodes()
	case AtSentinel:
		return id == m.Shape.Nodes()+p.I
	}
	return false
}

// busiest returns the running primary with the most main-thread CPU time since the start
// of the run, or slots.None if no primary is running.
func (m *Map) busiest() slots.Owner {
	maxBusy, busiest := time.Duration(-1), slots.None
	for _, id := range m.Primaries() {
		busy := time.Duration(0)
		for _, bucket := range m.Nodes[id].Usage().Series {
			busy += bucket
		}
		if busy > maxBusy {
			maxBusy, busiest = busy, id
		}
	}
	return busiest
}

// started reports whether a node or Sentinel has ever been started, even if it is now
// down.
func (m *Map) started(id int) bool { return m.IsInitial(id) || m.Nodes[id].EverStarted() }
