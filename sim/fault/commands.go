package fault

import (
	"hotslot/sim"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// adminCommand returns a function that sends an administrative command to each node or Sentinel that an
// event selects. If the process is down, it records a rejected command in the timeline instead.
func adminCommand(send func(target)) func(target) {
	return func(t target) {
		for _, id := range t.s.HostsAt(t.Nodes) {
			switch host := t.on(id); {
			case !host.process.Up():
				t.s.Observer.Happened(wire.Event{At: t.now, Kind: wire.EventRefused, Node: slots.Owner(id),
					About: slots.None, A: int64(wire.NodeNotRunning)})
			case host.node == nil: // Sentinels support only SENTINEL FAILOVER
				t.s.Sentinels[id-len(t.s.Nodes)].Failover(t.now)
			default:
				send(host)
			}
		}
	}
}

// slotCommand is like adminCommand, for a command that changes the owner of the event's slots.
func slotCommand(send func(target)) func(target) {
	return adminCommand(func(t target) {
		t.s.Observer.SlotsEdited(t.Ranges...)
		send(t)
	})
}

// meet sends CLUSTER MEET for each running node that Others selects, or for all of them if it is empty.
func (t target) meet() {
	peers := t.Others
	if len(peers) == 0 {
		peers = []Selector{{Kind: AtAll}}
	}
	for _, peer := range t.s.owners(peers) {
		if int(peer) != t.id && t.s.Nodes[peer].Up() {
			t.node.Admin().Meet(t.now, peer)
		}
	}
}

// forget sends CLUSTER FORGET.
func (t target) forget() {
	peer := t.other()
	t.s.Observer.NodeForgotten(peer)
	t.node.Admin().Forget(t.now, peer)
}

// other returns the first node that Others selects, or slots.None if there is none.
func (t target) other() slots.Owner {
	if others := t.s.owners(t.Others); len(others) > 0 {
		return others[0]
	}
	return slots.None
}

// addNode starts an empty node and joins it to the cluster (CLUSTER MEET). Unless primary is slots.None,
// the node becomes its replica.
func (s *Schedule) addNode(now sim.Time, id int, primary slots.Owner) {
	if s.Shape.HasJoined(id) {
		return
	}
	n := s.Nodes[id]
	n.Restart(now, false)
	if peer := s.anyPrimary(id); peer != slots.None {
		n.Admin().Meet(now, peer)
	}
	if primary != slots.None {
		n.Admin().Replicate(now, primary)
	}
}

// anyPrimary returns a running primary, other than the excluded node, for a new
// node to send CLUSTER MEET to. It returns slots.None if there is none.
func (s *Schedule) anyPrimary(except int) slots.Owner {
	for id, n := range s.Nodes {
		if id != except && n.Awake() && n.PrimaryOf() == slots.Owner(id) {
			return slots.Owner(id)
		}
	}
	return slots.None
}
