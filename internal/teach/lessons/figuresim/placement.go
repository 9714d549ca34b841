package figuresim

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"hotslot/internal/scenario"
	"hotslot/internal/scenario/schema"
	"hotslot/reports/page/figure"
	"hotslot/result"
	"hotslot/sim/migration"
	"hotslot/sim/slots"
)

// maxTenants is the number of colors that the page has for tenants.
const maxTenants = 4

// place returns the slots of the workloads named in tenants, without their loads, and the owner of every slot. The
// slots are where s has them, then rebalanced if the reader has done that, and then where the reader has moved them.
func place(s *scenario.Settings, tenants []string, c *Changes, primaries int) (*figure.Placement, *slots.Table, error) {
	if len(s.Cluster.Slots) > 0 {
		return nil, nil, errors.New("move needs evenly divided slots. Remove cluster.slots from the scenario")
	}
	var names []string
	for i := range s.Workloads {
		names = append(names, s.Workloads[i].Name)
	}
	p := &figure.Placement{Sharing: max(s.Cluster.Primaries, min(c.Sharing, primaries))}
	table, err := rebalance(slots.Even(s.Cluster.Primaries), p.Sharing)
	if err != nil {
		return nil, nil, err
	}
	for _, name := range tenants {
		if err := schema.CheckChoice("workload", name, names); err != nil {
			return nil, nil, fmt.Errorf("move: %w", err)
		}
		tenant := figure.Tenant{Name: name}
		pattern := s.Workloads[slices.Index(names, name)].KeyPattern
		tag, hasTag := slots.Tag(pattern)
		if !hasTag {
			return nil, nil, fmt.Errorf(`move: workload %s needs a hash tag, as in keys = "{acme}:%%d"`, name)
		}
		if !strings.Contains(tag, "%") {
			slot := slots.Of(pattern)
			tenant.Slot = &figure.Slot{Number: int(slot), Home: int(table[slot])}
			if owner, isMoved := c.Owners[name]; isMoved && 0 <= owner && owner < primaries {
				table[slot] = slots.Owner(owner)
			}
		}
		p.Tenants = append(p.Tenants, tenant)
	}
	return p, table, nil
}

// rebalance returns a copy of owners, after redis-cli has evened out the slots among the given number of primaries.
func rebalance(owners *slots.Table, primaries int) (*slots.Table, error) {
	layout := &migration.Layout{Owners: owners}
	for node := range slots.Owner(primaries) {
		layout.Nodes = append(layout.Nodes, node)
	}
	algorithm, _ := migration.LookupAlgorithm("redis-cli") // The name is known.
	plan, err := migration.Rebalance(layout,
		migration.RebalanceOptions{Algorithm: algorithm, UseEmpty: true, Threshold: migration.One})
	if err == nil {
		layout, err = layout.Apply(plan)
	}
	if err != nil {
		return nil, err
	}
	return layout.Owners, nil
}

// measureLoads fills in the loads and the capacity of p from its run.
func measureLoads(r *Run, p *figure.Placement) {
	for _, w := range r.Workloads {
		if i := slices.IndexFunc(p.Tenants, func(t figure.Tenant) bool { return t.Name == w.Name }); i >= 0 {
			p.Tenants[i].Load = w.Offered
		} else {
			p.OtherLoad += w.Offered
		}
	}
	busiest := slices.MaxFunc(r.Nodes, func(a, b result.Node) int { return cmp.Compare(a.Utilization, b.Utilization) })
	if busiest.Utilization > 0 {
		p.Capacity = busiest.Commands / busiest.Utilization
	}
}
