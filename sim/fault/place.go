package fault

import (
	"slices"
	"time"

	"hotslot/sim/slots"
	"hotslot/sim/system"
)

// A Place is one node, or several that belong together.
type Place struct {
	Kind PlaceKind
	I, J int    // numbers: of the primary and its replica, of the slot, machine or zone
	Key  string // whose hash slot I is, if the place was named by a key
}

// PlaceKind is the kind of a Place.
type PlaceKind uint8

// The kinds of places.
const (
	AtPrimary       PlaceKind = iota // the node that was primary I at the beginning
	AtPrimaries                      // those that were primaries I to J
	AtReplicas                       // all replicas that these had
	AtReplica                        // the node that was replica J of primary I at the beginning
	AtPrimaryOfSlot                  // the primary of slot I when the event happens, as a majority sees it
	AtReplicaOfSlot                  // its replica J then
	AtMachine                        // all nodes on machine I
	AtZone                           // all nodes in zone I
	AtAdded                          // the I-th node that is added in the run
	AtAllAdded                       // those that are added as number I to J
	AtClients                        // the client processes: all, or those of zone I if that is not negative
	AtAll                            // all nodes
	AtClient                         // client process I
	AtSentinels                      // all Sentinels
	AtSentinel                       // Sentinel I
	AtProxy                          // pod I of the proxy
	AtBusiest                        // the primary whose main thread has worked most
)

// Placement is where nodes are. Primary i is on machine i, its replica j on
// machine i+j+1, each modulo Machines, and machine m in zone m modulo Zones, unless they
// are told to be elsewhere. Zones are the same where each node has a machine of its own.
type Placement struct {
	Machines  int // 0: one for each node
	Zones     int // 0 or 1: all in one
	Cores     int // of each machine, that its processes share; 0: as many as there are
	Elsewhere []Elsewhere
}

// Elsewhere says where nodes are that are not where they would be: on a machine or, of the
// machines in a zone, on the next. The last word on a node counts.
type Elsewhere struct{ Nodes, At Place }

// A Map knows where the nodes of a system are.
type Map struct {
	*system.System
	Placement Placement
}

// Machine returns the number of the machine that a node or a Sentinel is on.
func (m *Map) Machine(id int) int {
	machine, _ := m.home(id)
	return machine
}

// Zone returns the number of the zone that a node is in.
func (m *Map) Zone(id int) int {
	_, zone := m.home(id)
	return zone
}

// home returns on which machine a node is, and in which zone.
func (m *Map) home(id int) (machine, zone int) {
	p, zones := &m.Placement, max(1, m.Placement.Zones)
	place := id // in the order in which zones take turns
	if primary, replica := m.Shape.Place(id); primary >= 0 {
		place = primary + replica + 1
	}
	machine = id
	if p.Machines > 0 {
		place %= p.Machines
		machine = place
	}
	zone = place % zones
	for i := range p.Elsewhere {
		e := &p.Elsewhere[i]
		switch {
		case !m.at(e.Nodes, id):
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

// NodesAt returns the nodes at places, as things stand, in ascending order.
func (m *Map) NodesAt(places []Place) []int {
	all := m.HostsAt(places)
	end, _ := slices.BinarySearch(all, len(m.Nodes))
	return all[:end]
}

// HostsAt returns the nodes and, after them, the Sentinels at places.
func (m *Map) HostsAt(places []Place) (ids []int) {
	places = slices.Clone(places)
	for i, p := range places {
		if p.Key != "" { // only a cluster finds keys by their hash slot
			places[i].I = int(slots.Division{Primaries: m.Shape.Primaries, By: m.Shape.By}.Finder().Of(p.Key))
		}
	}
	for id := range m.Shape.Hosts() {
		if slices.ContainsFunc(places, func(p Place) bool { return m.at(p, id) }) {
			ids = append(ids, id)
		}
	}
	return ids
}

// at reports whether a node is at a place, as things stand.
func (m *Map) at(p Place, id int) bool {
	switch p.Kind {
	case AtPrimary:
		return id == p.I && p.I < m.Shape.Primaries
	case AtPrimaries:
		return id >= p.I && id <= p.J && id < m.Shape.Primaries
	case AtReplica:
		primary, replica := m.Shape.Place(id)
		return primary == p.I && replica == p.J
	case AtReplicas:
		primary, replica := m.Shape.Place(id)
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
		return id == m.Shape.Original()+p.I
	case AtAllAdded:
		return id >= m.Shape.Original()+p.I && id <= m.Shape.Original()+p.J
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

// busiest returns the primary that is up whose main thread has worked most since the run began; slots.None if none is.
func (m *Map) busiest() slots.Owner {
	most, busiest := time.Duration(-1), slots.None
	for _, id := range m.Primaries() {
		busy := time.Duration(0)
		for _, in := range m.Nodes[id].Usage().Series {
			busy += in
		}
		if busy > most {
			most, busiest = busy, id
		}
	}
	return busiest
}

// started reports whether a node, or a Sentinel, has been started, be it up or not.
func (m *Map) started(id int) bool { return m.Joined(id) || m.Nodes[id].Begun() }
