package scenario

import (
	"cmp"

	"hotslot/result"
	"hotslot/sim/deployment"
	"hotslot/sim/fault"
)

// Design returns the servers of s, as an operator would order them.
func (s *Settings) Design() result.Design {
	c := &s.Cluster
	shape := c.Topology()
	d := result.Design{
		Kind:      string(c.Kind),
		Version:   c.writtenRelease(),
		Shards:    c.Primaries,
		Replicas:  c.Replicas.Max(),
		Zones:     max(1, c.Zones),
		NodeType:  s.Node.Type,
		IOThreads: s.Node.IOThreads,
		Machines:  min(cmp.Or(c.Machines, shape.InitialNodes()), shape.InitialNodes()),
	}
	if d.NodeType == "" {
		d.Cores, d.PodMemory = s.Node.CPULimit, s.Node.MemoryLimit
	}
	if c.BalancesLoad() || c.BalancesMemory() {
		d.Balance = c.Balance
	}
	d.MonthlyCost = s.Billing.Node.Amount * HoursPerMonth * float64(d.Machines)
	d.PrimaryZones = c.NodeZones()[:c.Primaries]
	return d
}

// NodeZones returns the zone of each node that c starts with, beginning with the primaries.
func (c *Cluster) NodeZones() (zones []int) {
	nodes := fault.Map{System: &deployment.System{Shape: c.Topology()}, Placement: c.NodePlacement()}
	for id := range nodes.Shape.InitialNodes() {
		zones = append(zones, nodes.Zone(id))
	}
	return zones
}

// NodePlacement returns how the nodes of c are assigned to machines and zones.
func (c *Cluster) NodePlacement() fault.Placement {
	return fault.Placement{Machines: c.Machines, Zones: c.Zones, Cores: c.Cores, Overrides: c.Placement}
}
