package transition

import (
	"context"
	"slices"

	"hotslot/internal/patch"
	"hotslot/internal/run/experiment"
	"hotslot/internal/run/lab"
	"hotslot/internal/scenario"
	"hotslot/result"
	"hotslot/sim/slots"
)

// A state is today's cluster after some steps, at today's load.
type state struct {
	done    []*step
	variant scenario.Variant
	trial   lab.Trial

	run   *result.Check // a short one
	use   map[result.NodeResource]float64
	keys  []float64 // of each slot, like bytes; nil if the cluster has no slots
	bytes []int64
}

// load returns the state after the given steps, without measuring it.
func (p *planner) load(done []*step) (s *state, err error) {
	s = &state{done: slices.Clone(done), variant: p.Today}
	// A rule such as cluster.balance would place the slots anew in every state.
	set := p.setShards(p.today, p.today.owners)
	for _, step := range done {
		set = set.Merge(step.set).Merge(step.shards)
	}
	primaries := set.Get("cluster.primaries")
	if r := p.today.cluster().Replicas; len(r) > 1 && primaries != len(r) && !set.Touches("cluster.replicas") {
		set = set.Set("cluster.replicas", r.Max())
	}
	s.variant.Patch = slices.Concat(p.Today.Patch, set)
	s.trial, err = lab.NewTrial(p.Scenario, s.variant)
	return s, err
}

// measure returns the state after the given steps.
func (p *planner) measure(ctx context.Context, done []*step) (*state, error) {
	s, err := p.load(done)
	if err != nil {
		return nil, err
	}
	short, err := p.lab.Shortened(s.trial.WithoutLimits(lab.RefersToEvent).AtPeak().Normal())
	if err != nil {
		return nil, err
	}
	r, err := p.lab.RunOne(ctx, short)
	if err != nil {
		return nil, err
	}
	s.run, s.use = short.Check(&r.Strategies[0]), map[result.NodeResource]float64{}
	for _, resource := range result.NodeResources {
		s.use[resource] = s.run.Use(resource)
	}
	settings := s.trial.Settings()
	if !settings.Cluster.HasSlots() {
		return s, nil
	}
	// The few keys of a short run would overstate the fullest primary.
	key := experiment.Hash(settings.Workloads, settings.Cluster.Version, settings.Cluster.Primaries,
		settings.Cluster.ExtraData)
	if same := p.withData[key]; same != nil {
		s.keys, s.bytes = same.keys, same.bytes
	} else if s.keys, s.bytes, err = p.lab.SlotContents(s.trial); err != nil {
		return nil, err
	}
	p.withData[key] = s
	if settings.Node.Maxmemory > 0 {
		fullest := largest(s.bytes, new(settings.Cluster.Topology()).Table())
		s.use[result.MemoryResource] = float64(fullest) / float64(settings.Node.Maxmemory)
	}
	return s, nil
}

// after returns the state after one more step.
func (p *planner) after(ctx context.Context, now *state, next *step) (*state, error) {
	done := append(slices.Clip(now.done), next)
	if next.kind != result.ClientStep {
		return p.measure(ctx, done)
	}
	s, err := p.load(done) // Timeouts and refreshes need no resources worth a run.
	s.run, s.use, s.keys, s.bytes = now.run, now.use, now.keys, now.bytes
	return s, err
}

// with returns the variant of s with further changes.
func (s *state) with(set patch.Patch) scenario.Variant {
	v := s.variant
	v.Patch = v.Patch.Merge(set)
	return v
}

func (s *state) describe() result.ClusterState {
	return result.ClusterState{Design: s.trial.Settings().Design(), Use: s.use}
}

// containerUse returns the data and the resident excess of the fullest node, as a share of
// [scenario.Settings.TotalMemory], or 0 if there is none. Unlike memory.container.max, it has no copy-on-write memory,
// which a short run cannot measure.
func (s *state) containerUse() float64 {
	settings := s.trial.Settings()
	if settings.TotalMemory() == 0 {
		return 0
	}
	return (s.fullestData() + float64(settings.Node.ResidentExcess)) / float64(settings.TotalMemory())
}

// fullestData returns the bytes of data that the fullest node holds.
func (s *state) fullestData() (bytes float64) {
	settings := s.trial.Settings()
	switch limit := settings.Node.Maxmemory; {
	case limit > 0:
		return float64(min(1, s.use[result.MemoryResource]) * float64(limit))
	case s.bytes != nil:
		return float64(largest(s.bytes, new(settings.Cluster.Topology()).Table()))
	}
	for _, n := range s.run.Strategy.Nodes {
		bytes = max(bytes, n.Memory)
	}
	return bytes
}

// largest returns the most that any primary has of an amount that is given for each slot.
func largest(amounts []int64, owners *slots.Table) int64 {
	totals := make([]int64, slices.Max(owners[:])+1)
	for slot, owner := range owners {
		totals[owner] += amounts[slot]
	}
	return slices.Max(totals)
}
