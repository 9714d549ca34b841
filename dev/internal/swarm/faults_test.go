package swarm

import (
	"fmt"
	"time"

	"hotslot/sim"
	"hotslot/sim/client"
	"hotslot/sim/cluster"
	"hotslot/sim/fault"
	"hotslot/sim/gossip"
	"hotslot/sim/slots"
)

// addFaults adds up to eight faults, plus any migrations, and returns the time at which the
// last fault ends.
func addFaults(d *rng, c *cluster.Config) (last time.Duration) {
	last = 2 * time.Second
	added := 0
	for i := range d.below(9) {
		e := fault.Event{Name: fmt.Sprint("event ", i)}
		at := d.time(500*time.Millisecond, 8*time.Second+4*c.Control.NodeTimeout)
		e.When = fault.When{At: sim.Time(at), Until: sim.Time(at + pick(d, 0, time.Second))}
		setFault(d, &e, c.Topology, c.Control.NodeTimeout, &added)
		c.Events = append(c.Events, e)
		last = max(last, time.Duration(max(e.When.At, e.When.Until))+e.For+e.Duration)
	}
	return max(last, addMigrations(d, c))
}

// setFault gives e a random action and target.
func setFault(d *rng, e *fault.Event, shape client.Topology, timeout time.Duration, added *int) {
	e.Nodes = []fault.Selector{randomPlace(d, shape)}
	brief, long := d.time(time.Millisecond, timeout), d.time(timeout/2, 4*timeout+2*time.Second)
	switch d.below(16) {
	case 0, 1, 2:
		e.Do, e.For, e.KeepData = fault.DoKill, long, d.oneIn(2)
	case 3:
		e.Do, e.For, e.KeepData = fault.DoCrashHost, long, d.oneIn(2)
	case 4, 5:
		e.Do, e.For = fault.DoFreeze, pick(d, brief, long)
	case 6, 7, 8:
		e.Do, e.For, e.OneWay, e.BusOnly = fault.DoPartition, pick(d, brief, long), d.oneIn(4), d.oneIn(4)
		if d.oneIn(3) {
			e.Nodes = append(e.Nodes, randomPlace(d, shape), fault.Selector{Kind: fault.AtClients, I: -1})
		}
		if d.oneIn(4) {
			e.Others = []fault.Selector{randomPlace(d, shape)}
		}
	case 9:
		e.Do, e.For, e.Duration = fault.DoDegradeLink, long, pick(d, 0, 10*time.Millisecond, 400*time.Millisecond)
		e.Loss, e.OneWay, e.BusOnly = pick(d, 0, 0.01, 0.3), d.oneIn(4), d.oneIn(4)
	case 10:
		e.Do, e.Duration = pick(d, fault.DoSlowCommand, fault.DoStall, fault.DoFork), pick(d, brief, long)
	case 11:
		e.Do, e.For = fault.DoDisconnectReplica, pick(d, brief, long)
		e.Nodes = []fault.Selector{randomReplica(d, shape)}
	case 12, 13:
		e.Do, e.Mode = fault.DoFailover, pick(d, gossip.FailoverDefault, gossip.FailoverDefault, gossip.FailoverForce)
		e.Nodes = []fault.Selector{{Kind: fault.AtReplicaOfSlot, I: d.below(slots.Count)}}
	case 14:
		e.Do = fault.DoTakeover
		e.Nodes = []fault.Selector{{Kind: fault.AtReplicaOfSlot, I: d.below(slots.Count)}}
	case 15:
		e.Do = fault.DoAddNode
		e.Nodes = []fault.Selector{{Kind: fault.AtAdded, I: *added}}
		if *added++; !d.oneIn(3) {
			e.Others = []fault.Selector{{Kind: fault.AtPrimaryOfSlot, I: d.below(slots.Count)}}
		}
	}
}

// randomPlace returns a random node or machine.
func randomPlace(d *rng, shape client.Topology) fault.Selector {
	switch d.below(8) {
	case 0:
		return randomReplica(d, shape)
	case 1:
		return fault.Selector{Kind: fault.AtMachine, I: d.below(3)}
	case 2:
		return fault.Selector{Kind: fault.AtReplicaOfSlot, I: d.below(slots.Count)}
	case 3, 4, 5:
		return fault.Selector{Kind: fault.AtPrimaryOfSlot, I: d.below(slots.Count)}
	}
	return fault.Selector{Kind: fault.AtPrimary, I: d.below(shape.Primaries)}
}

// randomReplica returns one of the initial replicas. The selector matches no node if the
// cluster has no replicas.
func randomReplica(d *rng, shape client.Topology) fault.Selector {
	return fault.Selector{Kind: fault.AtReplica, I: d.below(shape.Primaries), J: d.below(max(1, shape.Replicas))}
}
