package experiment

import (
	"context"
	"fmt"
	"math"
	"slices"

	"hotslot/internal/run/doubt"
	"hotslot/internal/run/ranking"
	"hotslot/internal/scenario"
	"hotslot/result"
)

// A Part is the output of one shard: either some runs of an experiment or the
// capacity of some strategies. [Merge] and [MergeCapacity] combine parts into
// exactly the result that a single machine would have produced.
type Part struct {
	Hash string `json:"hash"` // hash of the scenario
	Shard
	Runs     []PartRun        `json:"runs"`
	Capacity *result.Capacity `json:"capacity,omitzero"`
}

// A PartRun is one finished run, as stored in a part or a cache entry.
type PartRun struct {
	Strategy    string          `json:"strategy"`
	Seed        int             `json:"seed"` // index among the scenario's seeds
	Outcome     result.Strategy `json:"outcome"`
	Values      []uint64        `json:"values"` // threshold metrics as float64 bits, because JSON has no Inf or NaN
	Doubts      []doubt.Finding `json:"doubts,omitempty"`
	Fingerprint uint64          `json:"fingerprint"`
	Operations  uint64          `json:"operations"`
	Events      uint64          `json:"events"`
}

// toPartRun converts s for storage. It leaves Strategy and Seed unset.
func (s *sample) toPartRun() PartRun {
	r := PartRun{Outcome: s.Strategy, Fingerprint: s.fingerprint, Operations: s.operations, Events: s.events,
		Doubts: s.doubts}
	for _, v := range s.values {
		r.Values = append(r.Values, math.Float64bits(v))
	}
	return r
}

// sample converts a stored run back to a sample.
func (r *PartRun) sample() *sample {
	s := &sample{Strategy: r.Outcome, fingerprint: r.Fingerprint, operations: r.Operations, events: r.Events,
		doubts: r.Doubts}
	for _, bits := range r.Values {
		s.values = append(s.values, math.Float64frombits(bits))
	}
	return s
}

// RunPart simulates the runs that belong to a shard. If the number of seeds is
// automatic, it covers the maximum number, because no shard can tell when to stop.
func RunPart(ctx context.Context, s *scenario.Scenario, shard Shard, o Options) (*Part, error) {
	e := newExperiment(s, o)
	e.selects = func(strategy, seed int) bool { return shard.Has(seed*len(s.Strategies) + strategy) }
	if err := e.prepare(ctx); err != nil {
		return nil, err
	}
	if err := e.runAll(ctx, 0); err != nil {
		return nil, err
	}
	if err := e.overruns.first(); err != nil {
		return nil, err // a strategy exceeded the simulator's limits, so no shard can run it
	}
	p := &Part{Hash: s.Hash, Shard: shard}
	for i, samples := range e.samples {
		for seed, r := range samples {
			if r == nil {
				continue
			}
			run := r.toPartRun()
			run.Strategy, run.Seed = e.specs[i].strategy.Name, seed
			p.Runs = append(p.Runs, run)
		}
	}
	return p, nil
}

// Merge combines the output of [RunPart] into the result that [Run] would have
// returned without further runs. It returns an error if parts are missing, duplicated or inconsistent,
// or belong to a different scenario.
func Merge(s *scenario.Scenario, parts []*Part) (*result.Result, error) {
	e := newExperiment(s, Options{})
	e.addSpecs()
	if err := checkParts(s, parts); err != nil {
		return nil, err
	}
	for _, p := range parts {
		for _, r := range p.Runs {
			i := slices.IndexFunc(s.Strategies, func(st scenario.Strategy) bool { return st.Name == r.Strategy })
			if i < 0 || r.Seed < 0 || r.Seed >= s.Seeds || len(r.Values) != len(e.specs[i].quantities) ||
				!p.Has(r.Seed*len(e.specs)+i) || e.samples[i][r.Seed] != nil {
				return nil, fmt.Errorf("part %d was run with different settings", p.Index)
			}
			e.samples[i][r.Seed] = r.sample()
		}
	}
	if len(e.finishedSeeds()) < s.Seeds {
		return nil, fmt.Errorf("some of the %d seeds are missing because the parts were run with different settings",
			s.Seeds)
	}
	// Every run is finished, so this only finds the seed at which Run would have stopped.
	_, err := e.runSeeds(context.Background())
	return e.result(false), err
}

// MergeCapacity is like [Merge] for the parts of a capacity search.
func MergeCapacity(s *scenario.Scenario, parts []*Part) (*result.Capacity, error) {
	if err := checkParts(s, parts); err != nil {
		return nil, err
	}
	runs, byName := 0, map[string]result.StrategyCapacity{}
	for _, p := range parts {
		if p.Capacity == nil || p.Capacity.Partial {
			return nil, fmt.Errorf("part %d is not a finished capacity search. Run it again", p.Index)
		}
		runs += p.Capacity.Runs
		for _, c := range p.Capacity.Strategies {
			byName[c.Name] = c
		}
	}
	merged := *parts[0].Capacity
	merged.Runs, merged.Strategies = runs, nil
	for _, strategy := range s.Strategies {
		c, ok := byName[strategy.Name]
		if !ok {
			return nil, fmt.Errorf("strategy %s is missing because the parts were run with different settings",
				strategy.Name)
		}
		merged.Strategies = append(merged.Strategies, c)
	}
	ranking.ChooseCapacity(&merged)
	return &merged, nil
}

// checkParts returns an error unless parts is a complete set for the scenario.
func checkParts(s *scenario.Scenario, parts []*Part) error {
	var shards []Shard
	for _, p := range parts {
		if p.Hash != s.Hash {
			return fmt.Errorf("part %d was run with a different version of %s. Run it again", p.Index, s.File)
		}
		shards = append(shards, p.Shard)
	}
	return CheckShards(shards)
}
