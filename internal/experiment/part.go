package experiment

import (
	"context"
	"fmt"
	"math"
	"slices"

	"hotslot/internal/scenario"
	"hotslot/result"
	"hotslot/workloads"
)

// A Part is what a shard has found: some runs of an experiment, or the capacity of some strategies. It is plain data,
// from which Merge and MergeCapacity make the whole to the last bit.
type Part struct {
	Hash string `json:"hash"` // of the scenario
	Shard
	Runs     []PartRun        `json:"runs"`
	Capacity *result.Capacity `json:"capacity,omitzero"`
}

// A PartRun is the outcome of one run.
type PartRun struct {
	Strategy    string          `json:"strategy"`
	Seed        int             `json:"seed"` // its index
	Outcome     result.Strategy `json:"outcome"`
	Values      []uint64        `json:"values"` // that thresholds ask for, as bits: some never happened
	Fingerprint uint64          `json:"fingerprint"`
	Operations  uint64          `json:"operations"`
	Events      uint64          `json:"events"`
}

// plain returns an outcome as plain data, which says nothing of the strategy and the seed.
func (s *sample) plain() PartRun {
	r := PartRun{Outcome: s.Strategy, Fingerprint: s.fingerprint, Operations: s.operations, Events: s.events}
	for _, v := range s.values {
		r.Values = append(r.Values, math.Float64bits(v))
	}
	return r
}

// sample returns the outcome that plain made the data of.
func (r *PartRun) sample() *sample {
	s := &sample{Strategy: r.Outcome, fingerprint: r.Fingerprint, operations: r.Operations, events: r.Events}
	for _, bits := range r.Values {
		s.values = append(s.values, math.Float64frombits(bits))
	}
	return s
}

// RunPart makes the runs of a shard. If results decide how many seeds there are, it runs all that may be needed.
func RunPart(ctx context.Context, s *scenario.Scenario, shard Shard, o Options) (*Part, error) {
	e := &experiment{scenario: s, options: o, cache: workloads.NewCache(), overruns: overruns{of: map[int]*RunError{}},
		shard: shard}
	if err := e.prepare(ctx); err != nil {
		return nil, err
	}
	if err := e.runAll(ctx, 0); err != nil {
		return nil, err
	}
	if err := e.overruns.first(); err != nil {
		return nil, err // of one strategy, which no part could run
	}
	p := &Part{Hash: s.Hash, Shard: shard}
	for i, samples := range e.samples {
		for seed, r := range samples {
			if r == nil {
				continue
			}
			one := r.plain()
			one.Strategy, one.Seed = e.plans[i].strategy.Name, seed
			p.Runs = append(p.Runs, one)
		}
	}
	return p, nil
}

// Merge returns the result that one machine would have made of the scenario. An error names the parts that are missing,
// doubled, or of another scenario.
func Merge(s *scenario.Scenario, parts []*Part) (*result.Result, error) {
	e := &experiment{scenario: s}
	for _, st := range s.Strategies {
		e.plans = append(e.plans, &plan{strategy: st, wanted: e.wantedOf(st.Name)})
		e.samples = append(e.samples, make([]*sample, s.Seeds))
	}
	if err := complete(s, parts); err != nil {
		return nil, err
	}
	for _, p := range parts {
		for _, r := range p.Runs {
			i := slices.IndexFunc(s.Strategies, func(st scenario.Strategy) bool { return st.Name == r.Strategy })
			if i < 0 || r.Seed < 0 || r.Seed >= s.Seeds || len(r.Values) != len(e.plans[i].wanted) {
				return nil, fmt.Errorf("part %d was run with other settings", p.Index)
			}
			e.samples[i][r.Seed] = r.sample()
		}
	}
	if len(e.finished()) < s.Seeds {
		return nil, fmt.Errorf("the parts lack some of %d seeds: they were run with other settings", s.Seeds)
	}
	_, err := e.runSeeds(context.Background()) // runs nothing, but stops at the seed at which one machine would
	return e.result(false), err
}

// MergeCapacity is Merge for the parts of a search.
func MergeCapacity(s *scenario.Scenario, parts []*Part) (*result.Capacity, error) {
	if err := complete(s, parts); err != nil {
		return nil, err
	}
	whole, found := *parts[0].Capacity, map[string]result.Carried{}
	whole.Runs, whole.Strategies = 0, nil
	for _, p := range parts {
		whole.Runs += p.Capacity.Runs
		for _, one := range p.Capacity.Strategies {
			found[one.Name] = one
		}
	}
	for _, strategy := range s.Strategies {
		one, is := found[strategy.Name]
		if !is {
			return nil, fmt.Errorf("the parts lack strategy %s: they were run with other settings", strategy.Name)
		}
		whole.Strategies = append(whole.Strategies, one)
	}
	return &whole, nil
}

// complete reports parts that are missing, doubled, or of something else.
func complete(s *scenario.Scenario, parts []*Part) error {
	var shards []Shard
	for _, p := range parts {
		if p.Hash != s.Hash {
			return fmt.Errorf("part %d is of another version of %s. Run it again", p.Index, s.File)
		}
		shards = append(shards, p.Shard)
	}
	return CheckShards(shards)
}
