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
	"hotslot/sim/slots"
)

// maxTenants is the number of colors that the page has for tenants.
const maxTenants = 4

// place returns the slots of the workloads named in tenants, without their loads. A slot is on the primary
// that owners gives for its workload, if that is one of the primaries, and otherwise where s has it.
func place(s *scenario.Settings, tenants []string, owners map[string]int, primaries int) (*figure.Placement, error) {
	if len(s.Cluster.Slots) > 0 {
		return nil, errors.New("move needs evenly divided slots. Remove cluster.slots from the scenario")
	}
	var names []string
	for i := range s.Workloads {
		names = append(names, s.Workloads[i].Name)
	}
	p := &figure.Placement{Sharing: s.Cluster.Primaries}
	table := slots.Even(p.Sharing)
	for _, name := range tenants {
		if err := schema.CheckChoice("workload", name, names); err != nil {
			return nil, fmt.Errorf("move: %w", err)
		}
		tenant := figure.Tenant{Name: name}
		pattern := s.Workloads[slices.Index(names, name)].KeyPattern
		tag, hasTag := slots.Tag(pattern)
		if !hasTag {
			return nil, fmt.Errorf(`move: workload %s needs a hash tag, as in keys = "{acme}:%%d"`, name)
		}
		if !strings.Contains(tag, "%") {
			slot := slots.Of(pattern)
			tenant.Slot = &figure.Slot{Number: int(slot), Owner: int(table[slot]), Home: int(table[slot])}
			if owner, isMoved := owners[name]; isMoved && 0 <= owner && owner < primaries {
				tenant.Slot.Owner = owner
			}
		}
		p.Tenants = append(p.Tenants, tenant)
	}
	return p, nil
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

// ownersOf returns the owner of each slot in p.
func ownersOf(p *figure.Placement) *slots.Table {
	table := *slots.Even(p.Sharing)
	for _, t := range p.Tenants {
		if t.Slot != nil {
			table[t.Slot.Number] = slots.Owner(t.Slot.Owner)
		}
	}
	return &table
}
