package experiment

import (
	"slices"
	"time"

	"hotslot/internal/scenario"
	"hotslot/sim"
	"hotslot/sim/cache"
	"hotslot/sim/cluster"
	"hotslot/sim/fault"
	"hotslot/sim/wire"
	"hotslot/workloads"
)

// This file describes the time before a run, from which the simulator derives the initial state.

// keyRates returns the rates of the keys if each workload has the given rate.
func (p *runSpec) keyRates(rateOf func(*scenario.Workload) float64) cache.KeyRates {
	return func(match func(workload int, c wire.Command) bool) []float64 {
		rates := make([]float64, p.keys.Count)
		for i, w := range p.workloads {
			settings := &p.strategy.Settings.Workloads[i]
			w.AddKeyRatesOn(w.IDs, rates, rateOf(settings), func(c wire.Command) bool {
				if settings.ThenExpire && w.HasTTL() {
					c = wire.SETEX // MSET and EXPIRE have the same effect.
				}
				return match(i*workloads.MaxLoads, c)
			})
		}
		return rates
	}
}

// cacheableReads returns the reads in the workloads' mixes that a local cache can answer.
func (p *runSpec) cacheableReads() (all cache.Reads) {
	for i, w := range p.workloads {
		for _, c := range w.Spec.Sent() {
			if c.IsCacheable() {
				form := cache.FormOf(&wire.Op{Command: c, Count: w.Spec.CountOf(c), WithScores: w.Spec.WithScores})
				all = append(all, cache.Read{Form: form, Workload: i * workloads.MaxLoads, Keys: w.IDs})
			}
		}
	}
	return all
}

// describeKeySets returns the description of each range of keys under the current settings.
func (p *runSpec) describeKeySets() (sets []cluster.KeySet) {
	for i, r := range p.strategy.Settings.KeyRanges() {
		set := p.strategy.Settings.KeySet(&r)
		set.First, set.End = p.bounds[i], p.bounds[i+1]
		sets = append(sets, set)
	}
	return sets
}

// usualPoolSizes simulates a moment of the usual load, and returns the size of the largest pool to each node. It
// returns nil if the run shows that by itself before anything disturbs it.
func usualPoolSizes(s *scenario.Settings, cache *workloads.Cache) ([]int32, error) {
	c := &s.Client
	growsOnDemand := c.Pool.ConnectTimeout > 0 && !c.Pool.KeepOpen
	if !growsOnDemand || c.ColdStart || s.Proxy.Pods > 0 {
		return nil, nil
	}
	// A periodic job can make a pool grow, so the usual size does not show until one has run.
	const moment = 200 * time.Millisecond
	length, shownAt := moment, moment
	for i := range s.Workloads {
		if w := &s.Workloads[i]; w.IsUsualJob() {
			length = max(length, min(w.Every.Mean(), time.Second))
			shownAt = max(shownAt, w.Every.Mean()+length)
		}
	}
	shown := sim.Time(min(shownAt, s.Warmup+s.Duration))
	// The time of an event that waits for another is only a delay, so this errs on the side of simulating.
	isEarly := func(e fault.Event) bool { return !e.When.Never() && e.When.At < shown }
	if s.LoadRisesAt() >= shown && !slices.ContainsFunc(s.Events, isEarly) {
		return nil, nil
	}
	usual := s.AsUsual()
	usual.Warmup, usual.Duration = 0, length
	pilot, err := newRunSpec(scenario.Strategy{Settings: usual}, nil, cache)
	if err != nil {
		return nil, err
	}
	cl, _ := pilot.assemble(1, nil, nil)
	err = cl.RunUntil(sim.Time(length))
	return cl.Caller.PoolSizes(), err
}
