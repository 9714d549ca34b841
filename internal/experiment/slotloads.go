package experiment

import (
	"context"
	"fmt"

	"hotslot/internal/scenario"
	"hotslot/sim/migration"
	"hotslot/sim/operator"
	"hotslot/workloads"
)

// SlotLoads returns the usage of each slot under the strategy with the given index.
// Keys and bytes describe the initial dataset. Commands and nanoseconds of CPU time
// come from a run with the first seed. It returns an error if the cluster has no hash
// slots or the run fails.
func SlotLoads(ctx context.Context, s *scenario.Scenario, strategy int, by operator.LoadMetric) (
	*migration.SlotUsage, error) {

	return interruptibly(ctx, func() (*migration.SlotUsage, error) { return slotLoads(ctx, s, strategy, by) })
}

func slotLoads(ctx context.Context, s *scenario.Scenario, strategy int, by operator.LoadMetric) (
	*migration.SlotUsage, error) {

	st := s.Strategies[strategy]
	if c := &st.Settings.Cluster; !c.HasSlots() {
		return nil, fmt.Errorf("strategy %s has no hash slots because its cluster kind is %q", st.Name, c.Kind)
	}
	p, err := newRunSpecForSeed(st, s.Seed, nil, workloads.NewCache())
	if err != nil {
		return nil, err
	}
	load := new(migration.SlotUsage)
	switch by {
	case operator.ByKeys:
		for slot, n := range p.keys.SlotKeys {
			load[slot] = int64(n)
		}
		for _, key := range p.missingKeys(s.Seed) {
			load[p.keys.Slots[key]]--
		}
	case operator.ByBytes:
		copy(load[:], p.keys.SlotBytes)
		for _, key := range p.missingKeys(s.Seed) {
			load[p.keys.Slots[key]] -= int64(p.keys.Values[key]) + p.keys.NameBytes(key)
		}
	default:
		usage, err := p.slotUsage(ctx, s.Seed)
		if err != nil {
			return nil, err
		}
		for slot := range load {
			load[slot] = int64(usage[slot].Work)
			if by == operator.ByCommands {
				load[slot] = int64(usage[slot].Commands)
			}
		}
	}
	return load, nil
}
