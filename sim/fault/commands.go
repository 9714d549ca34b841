package fault

import (
	"hotslot/sim"
	"hotslot/sim/gossip"
	"hotslot/sim/slots"
	"hotslot/sim/wire"
)

// sendAdminCommand sends e's administrative command to a node or Sentinel. If the process
// is down, it records a rejected command in the timeline instead.
func (s *Schedule) sendAdminCommand(now sim.Time, id int, e *Event) {
	switch {
	case e.Do != DoAddNode && !s.processOf(id).Up():
		s.Observer.Happened(wire.Event{At: now, Kind: wire.EventRefused, Node: slots.Owner(id), About: slots.None,
			A: int64(wire.NodeNotRunning)})
	case id >= len(s.Nodes): // Sentinels support only SENTINEL FAILOVER
		s.Sentinels[id-len(s.Nodes)].Failover(now)
	default:
		s.runAdminCommand(now, id, e)
	}
}

// runAdminCommand runs e's administrative command on node id.
func (s *Schedule) runAdminCommand(now sim.Time, id int, e *Event) {
	n := s.Nodes[id]
	other := slots.None
	if others := s.NodesAt(e.Others); len(others) > 0 {
		other = slots.Owner(others[0])
	}
	switch e.Do {
	case DoFailover:
		n.Admin().Failover(now, e.Mode)
	case DoTakeover:
		n.Admin().Failover(now, gossip.FailoverTakeover)
	case DoAddNode:
		n.Restart(now, false)
		if peer := s.anyPrimary(id); peer != slots.None {
			n.Admin().Meet(now, peer)
		}
		if other != slots.None {
			n.Admin().Replicate(now, other)
		}
	case DoReplicate:
		n.Admin().Replicate(now, other)
	case DoForget:
		n.Admin().Forget(now, other)
	case DoClaimSlots:
		n.Admin().Claim(now, e.Ranges, e.Epoch)
	case DoAddSlots:
		n.Admin().AddSlots(now, e.Ranges)
	case DoDelSlots:
		n.Admin().DelSlots(now, e.Ranges)
	}
}

// anyPrimary returns a running primary, other than the excluded node, for a new
// node to send CLUSTER MEET to. It returns slots.None if there is none.
func (s *Schedule) anyPrimary(except int) slots.Owner {
	for id, n := range s.Nodes {
		if id != except && n.Up() && n.PrimaryOf() == slots.Owner(id) {
			return slots.Owner(id)
		}
	}
	return slots.None
}
